//! However an instance comes to its end, it gets there, and lets go of its state directory.

use std::sync::Arc;
use std::sync::mpsc::channel;

use streams_dsl::State;
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, stop};

fn copying(case: &str) -> Local {
    Local::new(case, &[("in", 1), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    })
}

#[test]
fn an_instance_whose_handle_is_dropped_ends_with_and_without_threads() {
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
fn a_start_that_failed_is_not_in_the_way_of_the_next() {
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
