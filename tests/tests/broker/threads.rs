//! Stream threads that are added and removed while the instance runs (KIP-663).

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::Duration;

use streams_dsl::{Error, KafkaStreams, State};
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, stop, wait_running};

pub(crate) const PARTITIONS: i32 = 4;

fn counting(case: &str) -> Local {
    let app = Local::new(case, &[("in", PARTITIONS), ("out", PARTITIONS)], |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("c").to_stream().to(names.of("out"));
    });
    app.with("streams.heartbeat.max.ms", "500")
}

/// One record to each partition.
pub(crate) fn feed(app: &Local, time: i64) {
    for partition in 0..PARTITIONS {
        app.produce_to("in", partition, &[(&format!("p{partition}"), Some("x"), time)]);
    }
}

/// Running tasks of each thread, by name.
fn tasks(streams: &KafkaStreams) -> Vec<usize> {
    let running = |thread: streams_dsl::ThreadMetadata| {
        let tasks = thread.status.map(|status| status.tasks).unwrap_or_default();
        let runs = |task: &&streams_core::runtime::TaskStatus| task.phase == streams_core::runtime::TaskPhase::Running;
        tasks.iter().filter(runs).count()
    };
    streams.threads().into_iter().map(running).collect()
}

pub(crate) fn wait_tasks(streams: &KafkaStreams, expected: &[usize]) {
    let shared = wait_until("the tasks to be shared out", LIMIT, || Ok(tasks(streams) == expected));
    shared.unwrap_or_else(|error| panic!("{error}: {:?}, {:?}", streams.threads(), streams.error()));
    wait_running(streams);
}

#[test]
fn counts_stay_exact_as_threads_are_added_and_removed() {
    let app = counting("threads");
    let streams = app.instance_at(app.state.path());
    assert_eq!(streams.add_stream_thread().unwrap(), None, "not started");
    assert_eq!(streams.remove_stream_thread(LIMIT).unwrap(), None, "not started");
    streams.start().unwrap();
    wait_tasks(&streams, &[4]);
    feed(&app, 1);
    let added = streams.add_stream_thread().unwrap().unwrap();
    assert!(added.ends_with("-StreamThread-2"), "{added}");
    wait_tasks(&streams, &[2, 2]);
    feed(&app, 2);
    assert_eq!(streams.remove_stream_thread(LIMIT).unwrap(), Some(added));
    wait_tasks(&streams, &[4]);
    feed(&app, 3);
    // Without any thread it waits for one.
    let last = streams.remove_stream_thread(LIMIT).unwrap().unwrap();
    assert!(last.ends_with("-StreamThread-1"), "{last}");
    assert_eq!((streams.threads().len(), streams.state()), (0, State::Running));
    assert_eq!(streams.remove_stream_thread(LIMIT).unwrap(), None);
    feed(&app, 4);
    assert_eq!(
        streams.add_stream_thread().unwrap(),
        Some(last),
        "the smallest free number"
    );
    wait_tasks(&streams, &[4]);
    for partition in 0..PARTITIONS {
        app.wait_committed_of(&streams, "in", partition, 4);
    }
    stop(&streams);
    assert_eq!(streams.add_stream_thread().unwrap(), None, "closed");
    let counts = app.counts("out");
    for partition in 0..PARTITIONS {
        let key = format!("p{partition}");
        let of_key: Vec<&str> = counts.iter().filter(|row| row.0 == key).map(|row| &*row.1).collect();
        assert_eq!(of_key, ["1", "2", "3", "4"], "{key}");
    }
}

#[test]
fn an_instance_without_threads_closes_at_once() {
    let app = counting("no-threads");
    let streams = app.start_running();
    streams.remove_stream_thread(LIMIT).unwrap().unwrap();
    // Shorter than the timeouts of a session, a request or a transaction, so it has waited for none of them.
    assert!(streams.close(Duration::from_secs(5)));
    assert_eq!(streams.state(), State::NotRunning);
}

#[test]
fn timed_out_thread_removal_is_reported_and_still_completes() {
    let app = counting("slow-removal");
    let streams = app.start_running();
    let error = streams.remove_stream_thread(Duration::ZERO).unwrap_err();
    assert!(
        matches!(&*error, Error::Timeout { what, .. } if what.ends_with("-StreamThread-1")),
        "{error}"
    );
    wait_until("its end", LIMIT, || Ok(streams.threads().is_empty())).unwrap();
    stop(&streams);
}

#[test]
fn rule_6_3_thread_stuck_in_user_code_is_not_ready() {
    let door = Arc::new(Mutex::new(()));
    let (in_closure, entered) = (Arc::clone(&door), Arc::new(AtomicBool::new(false)));
    let enters = Arc::clone(&entered);
    let app = Local::new("stuck", &[("in", 1), ("out", 1)], move |builder, names| {
        let (door, enters) = (Arc::clone(&in_closure), Arc::clone(&enters));
        let stream = builder.stream::<String, String>(names.of("in"));
        let waits = stream.peek(move |_, _| {
            enters.store(true, Ordering::SeqCst);
            drop(door.lock());
        });
        waits.to(names.of("out"));
    })
    .with("max.poll.interval.ms", "2000");
    let streams = app.start_running();
    let shut = door.lock().unwrap();
    wait_until("readiness", LIMIT, || Ok(streams.is_ready())).unwrap();
    app.produce("in", &[("a", Some("x"), 1)]);
    wait_until("the record", LIMIT, || Ok(entered.load(Ordering::SeqCst))).unwrap();
    wait_until("the end of readiness", LIMIT, || Ok(!streams.health().is_ready())).unwrap();
    wait_until("its reason", LIMIT, || Ok(streams.threads()[0].is_stuck)).unwrap();
    drop(shut);
    app.wait_committed(&streams, "in", 1);
    wait_until("readiness again", LIMIT, || Ok(streams.is_ready())).unwrap();
    stop(&streams);
}

/// The result of a closure on a stream thread: the thread that it removed, and its own.
type Removed = Arc<Mutex<Option<(Option<String>, String)>>>;

#[test]
fn stream_thread_removes_another_thread_instead_of_itself() {
    let (handle, removed): (Arc<OnceLock<Weak<KafkaStreams>>>, Removed) = Default::default();
    let (in_closure, told) = (Arc::clone(&handle), Arc::clone(&removed));
    let app = Local::new("remove-inside", &[("in", 2), ("out", 2)], move |builder, names| {
        let (handle, removed) = (Arc::clone(&in_closure), Arc::clone(&told));
        let stream = builder.stream::<String, String>(names.of("in"));
        let stream = stream.peek(move |_, value| {
            if value == "remove" {
                let streams = handle.get().and_then(Weak::upgrade).unwrap();
                let own = std::thread::current().name().unwrap().to_owned();
                let name = streams.remove_stream_thread(LIMIT).unwrap();
                *removed.lock().unwrap() = Some((name, own));
            }
        });
        stream.to(names.of("out"));
    })
    .with("num.stream.threads", "2")
    .with("streams.heartbeat.max.ms", "500");
    let streams = Arc::new(app.instance_at(app.state.path()));
    handle.set(Arc::downgrade(&streams)).unwrap();
    streams.start().unwrap();
    wait_tasks(&streams, &[1, 1]);
    app.produce("in", &[("k", Some("remove"), 1)]);
    app.wait_committed(&streams, "in", 1);
    let (name, own) = removed.lock().unwrap().take().unwrap();
    assert!(name.is_some() && name.as_deref() != Some(&*own), "{name:?} by {own}");
    wait_tasks(&streams, &[2]);
    stop(&streams);
}

/// Its last commit may take too long, for example: that must not end the threads that stay.
#[test]
fn thread_failure_during_removal_does_not_stop_the_instance() {
    let (held, removed) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicBool::new(false)));
    let (holds, goes) = (Arc::clone(&held), Arc::clone(&removed));
    let app = Local::new("failing-removal", &[("in", 2), ("out", 2)], move |builder, names| {
        let (held, removed) = (Arc::clone(&holds), Arc::clone(&goes));
        let stream = builder.stream::<String, String>(names.of("in"));
        let stream = stream.peek(move |_, _| {
            let name = std::thread::current().name().unwrap_or_default().to_owned();
            if name.ends_with("-StreamThread-2") {
                held.store(true, Ordering::Relaxed);
                wait_until("the removal", LIMIT, || Ok(removed.load(Ordering::Relaxed))).unwrap();
                panic!("told to fail");
            }
        });
        stream.to(names.of("out"));
    })
    .with("num.stream.threads", "2")
    .with("streams.heartbeat.max.ms", "500");
    let streams = app.instance_at(app.state.path());
    streams.start().unwrap();
    wait_tasks(&streams, &[1, 1]);
    for partition in 0..2 {
        app.produce_to("in", partition, &[("k", Some("x"), 1)]);
    }
    wait_until("a record", LIMIT, || Ok(held.load(Ordering::Relaxed))).unwrap();
    streams.remove_stream_thread(Duration::ZERO).unwrap_err();
    removed.store(true, Ordering::Relaxed);
    wait_tasks(&streams, &[2]);
    for partition in 0..2 {
        app.wait_committed_of(&streams, "in", partition, 1);
    }
    stop(&streams);
}

#[test]
fn state_listener_cannot_add_a_thread() {
    let app = counting("listener");
    let streams = Arc::new(app.instance_at(app.state.path()));
    let (weak, answer) = (Arc::downgrade(&streams), Arc::new(Mutex::new(None)));
    let told = Arc::clone(&answer);
    streams.set_state_listener(move |new, _| {
        if new == State::Running {
            let refused = weak.upgrade().unwrap().add_stream_thread().unwrap_err();
            told.lock().unwrap().get_or_insert(refused.to_string());
        }
    });
    streams.start().unwrap();
    wait_running(&streams);
    wait_until("the answer", LIMIT, || Ok(answer.lock().unwrap().is_some())).unwrap();
    assert!(answer.lock().unwrap().as_deref().unwrap().contains("another thread"));
    stop(&streams);
}

/// Commits follow each other faster here than the status is renewed by the clock.
#[test]
fn the_status_has_counted_every_record_that_is_committed() {
    let app = counting("status").with("commit.interval.ms", "1");
    let streams = app.start_running();
    for records in 1..=10 {
        app.produce("in", &[("a", Some("x"), records)]);
        app.wait_committed(&streams, "in", records);
        let counters = streams.threads()[0].status.as_ref().unwrap().counters;
        assert_eq!(counters.processed_records, records.unsigned_abs());
    }
    stop(&streams);
}
