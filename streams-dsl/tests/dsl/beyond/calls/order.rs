//! Bounds, order, offsets and time.

use super::*;

use streams_core::test_driver::{broker_of, core_of};

#[test]
fn calls_are_bounded_serialized_per_key_and_emitted_in_order() {
    let mut app = App::mapping(DriverOptions::default(), calls().concurrency(2).look_ahead(4));
    app.pipe("in", &["a0", "b1", "b2", "c3", "d4"]);
    assert_eq!(app.open(), ["a0", "b1"]);
    app.respond(&["b1", "b2", "c3"]);
    assert_eq!(app.open(), ["a0"], "d4 is too far ahead");
    assert_eq!(app.read("out"), NOTHING);
    app.pipe("in", &["d5", "e6"]);
    app.respond(&["a0"]);
    assert_eq!(app.read("out"), ["A0", "B1", "B2", "C3"]);
    assert_eq!(app.open(), ["d4", "e6"], "d5 waits for d4");
}

#[test]
fn commits_exclude_pending_calls_and_a_kill_repeats_only_calls() {
    for guarantee in GUARANTEES {
        let mut app = App::new(under(guarantee), |b, service| {
            let stream = b.stream("in");
            stream.to("beside");
            service.map(&stream, "ask").to("out")
        });
        app.pipe("in", &["a0", "b1", "c2"]);
        app.respond(&["c2", "a0"]);
        app.wait_ms(20_000);
        assert_eq!(app.committed(), 1, "{guarantee:?}");
        assert!(!broker_of(&app.driver).has_open_transaction());
        app.driver.restart().unwrap();
        assert_eq!(app.open(), ["b1", "c2"]);
        app.respond(&["c2", "b1"]);
        assert_eq!(app.read("out"), ["A0", "B1", "C2"]);
        assert_eq!(app.read("beside"), ["a0", "b1", "c2"]);
        assert_eq!(app.committed(), 3);
    }
}

#[test]
fn each_upstream_update_is_called_with_its_own_stable_id() {
    let mut app = App::new(crate::common::cached(), |b, service| {
        let service = service.clone();
        let counts = b.stream::<String, String>("in").group_by_key().count("counts");
        let ask = move |_, _, attempt: Attempt| service.call(attempt.event_id.to_string());
        counts.to_stream().map_async("ask", ask).to("out")
    });
    app.pipe("in", &["a0", "a1"]);
    let mut ids = Vec::new();
    for _ in 0..2 {
        let open = app.open();
        app.driver.restart().unwrap();
        assert_eq!(app.open(), open);
        app.respond(&[&open[0]]);
        ids.extend(open);
    }
    assert!(ids.len() == 2 && ids[0] != ids[1], "{ids:?}");
    assert_eq!(app.read("out").len(), 2);
}

#[test]
fn cached_upstream_update_is_called_with_one_stable_id() {
    for guarantee in GUARANTEES {
        // The other orders pass every update through a repartition topic.
        let mut options = crate::common::in_arrival_order();
        options.settings.guarantee = guarantee;
        (options.settings.cache_bytes, options.commit_each) = (1 << 20, false);
        let mut app = App::new(options, |b, service| {
            let service = service.clone();
            let counts = b
                .stream::<String, String>("in")
                .group_by_key()
                .count("counts")
                .to_stream();
            let ask = move |_, count: Option<i64>, attempt: Attempt| {
                service.call(format!("{} {}", count.unwrap(), attempt.event_id))
            };
            counts.map_async("ask", ask).to("out")
        });
        app.pipe("in", &["a0", "a1"]);
        let request = "2 app-ask-repartition-0@0";
        assert_eq!(app.open(), [request], "{guarantee:?}");
        app.driver.restart().unwrap();
        app.respond(&[request]);
        assert_eq!(app.read("out").len(), 1);
        app.pipe("in", &["a2"]);
        assert!(app.open()[0].starts_with("3 "), "{:?}", app.open());
    }
}

#[test]
fn table_and_stream_time_do_not_overtake_a_waiting_record() {
    for guarantee in GUARANTEES {
        let mut app = App::new(under(guarantee), |b, service| {
            let (asked, rows) = (service.map(&b.stream("in"), "ask"), b.table::<String, String>("rows"));
            asked
                .join_table(&rows, |_, value, row| format!("{value} {row}"))
                .to("out")
        });
        app.pipe("rows", &["a1"]);
        app.pipe("in", &["a2", "a4"]);
        app.pipe("rows", &["a3", "a5"]);
        app.wait_ms(5_000);
        assert_eq!(core_of(&app.driver).status().tasks[0].stream_time_ms, 1);
        assert_eq!(core_of(&app.driver).buffered(), 0, "the thread would spin");
        app.respond(&["a2"]);
        app.wait_ms(5_000);
        app.respond(&["a4"]);
        assert_eq!(app.read("out"), ["A2 a1", "A4 a3"], "{guarantee:?}");
    }
}

#[test]
fn two_steps_call_concurrently_without_blocking_other_tasks() {
    let mut app = App::new(DriverOptions::default(), |b, service| {
        service.map(&b.stream("in"), "one").to("out");
        service.map(&b.stream("in"), "two").to("out");
        b.stream::<String, String>("other").to("out")
    });
    app.pipe("in", &["a0"]);
    assert_eq!(app.open(), ["a0", "a0"]);
    app.respond(&["a0"]);
    app.pipe("other", &["x1"]);
    assert_eq!(app.read("out"), ["x1"]);
    app.respond(&["a0"]);
    assert_eq!(app.read("out"), ["A0", "A0"]);
}

#[test]
fn null_key_records_keep_timestamp_and_headers_through_the_call() {
    let mut app = App::new(DriverOptions::default(), |b, service| {
        let (service, stream) = (service.clone(), b.stream::<Option<String>, String>("in"));
        stream
            .filter(|_, _| true)
            .map_async("ask", move |_, value, _| service.call(value))
            .to("out")
    });
    let headers: Headers = [("trace", Some(&b"7"[..]))].into_iter().collect();
    for value in [b"x", b"y"] {
        app.driver.pipe("in", None, Some(value), 42, &headers).unwrap();
    }
    app.respond(&["y", "x"]);
    let first = app.driver.read_record("out").unwrap();
    assert_eq!((first.key, first.timestamp_ms, first.headers), (None, 42, headers));
    assert_eq!(app.read("out"), ["Y"]);
}

#[test]
fn revoked_task_drops_its_calls_without_waiting() {
    for guarantee in GUARANTEES {
        let mut app = App::mapping(under(guarantee), calls());
        app.pipe("in", &["a0"]);
        app.driver.close().unwrap();
        assert_eq!(app.service.0.lock().unwrap()[0].1.strong_count(), 0);
    }
}

#[test]
fn zero_concurrency_fails_the_build() {
    let builder = StreamsBuilder::new();
    Service::default()
        .map(&builder.stream("in"), calls().concurrency(0))
        .to("out");
    let error = builder.build().err().unwrap().to_string();
    assert!(error.contains("`ask`: `concurrency` must be greater than 0"), "{error}");
}

#[test]
fn full_claim_awaiting_another_input_does_not_loop_forever() {
    let mut options = under(ProcessingGuarantee::AtMostOnce);
    options.settings.max_task_idle_ms = 100;
    options.settings.buffered_records_per_partition = 2;
    let mut app = App::new(options, |b, _| {
        b.stream::<String, String>("in").merge(&b.stream("other")).to("out")
    });
    app.pipe("in", &["a0", "a1", "a2"]);
    assert_eq!(app.committed(), 2);
    app.wait_ms(100);
    assert_eq!(app.read("out"), ["a0", "a1", "a2"]);
}
