//! An instance always finishes shutting down and releases its state directory.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use streams_dsl::State;
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, stop};

fn copying(case: &str) -> Local {
    Local::new(case, &[("in", 1), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    })
}

/// Records that wait for an application whose user code is slow.
const WAITING: usize = 100;

/// Copies records and counts those that it starts. Each takes the given time until the sender is dropped.
fn slow(case: &str, each: Duration) -> (Local, Arc<AtomicUsize>, Sender<()>) {
    let (slow, released) = channel::<()>();
    let (begun, released) = (Arc::new(AtomicUsize::new(0)), Arc::new(Mutex::new(released)));
    let counts = Arc::clone(&begun);
    let app = Local::new(case, &[("in", 1), ("out", 1)], move |builder, names| {
        let (counts, released) = (Arc::clone(&counts), Arc::clone(&released));
        let stream = builder.stream::<String, String>(names.of("in")).filter(move |_, _| {
            counts.fetch_add(1, Ordering::Relaxed);
            released.lock().unwrap().recv_timeout(each).is_err()
        });
        stream.to(names.of("out"));
    });
    app.produce("in", &[("k", Some("v"), 1); WAITING]);
    (app, begun, slow)
}

#[test]
fn close_finishes_the_current_record_and_leaves_the_backlog() {
    let (app, begun, slow) = slow("close-slow", LIMIT);
    let streams = app.start();
    wait_until("the first record", LIMIT, || Ok(begun.load(Ordering::Relaxed) > 0)).unwrap();
    // As a close, and without waiting for the record.
    let state = streams.state_changes();
    drop(streams);
    drop(slow);
    wait_until("the end", LIMIT, || Ok(state.borrow().is_final())).unwrap();
    assert_eq!((*state.borrow(), begun.load(Ordering::Relaxed)), (State::NotRunning, 1));
    let streams = app.start_running();
    app.wait_committed(&streams, "in", WAITING.try_into().unwrap());
    stop(&streams);
    assert_eq!(
        (begun.load(Ordering::Relaxed), app.rows("out").len()),
        (WAITING, WAITING)
    );
}

#[test]
fn slow_records_are_committed_before_the_backlog_ends() {
    let (app, begun, slow) = slow("commit-slow", Duration::from_millis(300));
    let streams = app.start();
    app.wait_committed(&streams, "in", 1);
    assert!(begun.load(Ordering::Relaxed) < WAITING);
    drop(slow);
    stop(&streams);
}

#[test]
fn dropping_the_handle_stops_an_instance_with_or_without_threads() {
    let app = copying("dropped");
    for without_threads in [true, false] {
        let streams = app.start_running();
        if without_threads {
            assert!(streams.remove_stream_thread(LIMIT).unwrap().is_some());
        }
        let state = streams.state_changes();
        drop(streams);
        wait_until("the end", LIMIT, || Ok(state.borrow().is_final())).unwrap();
        assert_eq!(*state.borrow(), State::NotRunning);
    }
}

#[test]
fn a_state_listener_may_close_its_instance() {
    let app = copying("closing-listener");
    let streams = Arc::new(app.instance_at(app.state.path()));
    let (weak, (tell, told)) = (Arc::downgrade(&streams), channel());
    streams.set_state_listener(move |new, _| {
        if new == State::Running {
            tell.send(weak.upgrade().unwrap().close(LIMIT * 2)).unwrap();
        }
    });
    streams.start().unwrap();
    assert_eq!(told.recv_timeout(LIMIT), Ok(false));
    assert!(streams.wait_for(LIMIT, |state| state == State::NotRunning));
}

#[test]
fn failed_start_does_not_block_the_next_instance() {
    let mut app = Local::new("failed-start", &[("in", 1), ("out", 1)], |builder, names| {
        let prices = builder.global_table::<String, String>(names.of("prices"));
        let stream = builder.stream::<String, String>(names.of("in"));
        stream
            .join_global(&prices, |key, _| key.clone(), |_, _, price| price.clone())
            .to(names.of("out"));
    });
    let prices = app.name_topic("prices");
    let failed = app.instance_at(app.state.path());
    assert!(failed.start().unwrap_err().to_string().contains(&prices));
    app.kafka().create_topic(&prices, 1, &[]).unwrap();
    stop(&app.start_running());
    assert_eq!(failed.state(), State::Error);
}
