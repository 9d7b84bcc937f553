//! Errors, panics, time-outs and pauses.

use super::*;

use streams_core::test_driver::core_of;

#[test]
fn timed_out_call_is_retried_then_becomes_a_dead_letter() {
    let mut app = App::mapping(
        with_dead_letters(),
        calls().concurrency(1).timeout(SECOND).retries([MINUTE]),
    );
    app.pipe("in", &["a0", "b1"]);
    app.wait_ms(999);
    assert_eq!(app.open(), ["a0"]);
    app.wait_ms(1);
    assert_eq!(core_of(&app.driver).next_wall_clock_ms(), Some(61_000));
    app.wait_ms(59_999);
    assert_eq!(app.open(), NOTHING, "it keeps its place");
    app.wait_ms(1);
    assert_eq!(app.open(), ["a0"]);
    app.wait_ms(1_000);
    app.respond(&["b1"]);
    assert_eq!([app.read("dead"), app.read("out")], [["a0"], ["B1"]]);
    let counters = core_of(&app.driver).status().counters;
    assert_eq!(
        (counters.calls, counters.failed_calls, counters.dropped_records),
        (3, 2, 1)
    );
}

#[test]
fn failed_call_stops_at_its_offset_and_preserves_key_order() {
    let calls = calls()
        .retries([SECOND])
        .retry_only_if(|error| error.to_string() != "invalid card");
    let mut app = App::mapping(DriverOptions::default(), calls);
    app.pipe("in", &["a0", "b1", "b2"]);
    app.end("b1", Err("invalid card".into())).unwrap();
    assert_eq!(app.open(), ["a0"]);
    let error = app.end("a0", Ok("A0".into())).unwrap_err().to_string();
    assert!(
        ["ask", "in-0", "offset 1", "invalid card"]
            .iter()
            .all(|part| error.contains(part)),
        "{error}"
    );
    assert_eq!(app.open(), NOTHING);
    app.driver.restart().unwrap();
    app.respond(&["b1", "b2"]);
    assert_eq!(app.read("out"), ["A0", "B1", "B2"]);
}

#[test]
fn panics_before_and_inside_the_future_are_failures_of_their_records() {
    let mut app = App::new(with_dead_letters(), |b, _| {
        let ask = |_, value: String, _| {
            assert_ne!(value, "a0");
            async move {
                assert_ne!(value, "a1");
                Ok::<_, BoxError>(value)
            }
        };
        b.stream::<String, String>("in").map_async("ask", ask).to("out")
    });
    app.pipe("in", &["a0", "a1", "a2"]);
    assert_eq!(app.read("dead"), ["a0", "a1"]);
    assert_eq!(app.read("out"), ["a2"]);
}

#[test]
fn dropped_source_records_are_counted_once_and_cause_no_call() {
    let mut app = App::new(with_dead_letters(), |b, service| {
        let consumed =
            Consumed::<String, String>::named("source").timestamps_by(|key, _, _| if key == "x" { -1 } else { 5 });
        service
            .map(&b.stream_with("in", consumed), calls().look_ahead(1))
            .to("out")
    });
    app.pipe("in", &["a0"]);
    app.driver.pipe("in", Some(b"a"), None, 1, Headers::empty()).unwrap();
    app.pipe("in", &["x2", "x3", "x4", "a5"]);
    app.respond(&["a0", "a5"]);
    assert_eq!(app.read("out"), ["A0", "A5"]);
    let counters = core_of(&app.driver).status().counters;
    assert_eq!(
        (counters.calls, counters.dropped_records, counters.dead_letters),
        (2, 4, 1)
    );
}

#[test]
fn repeated_pauses_hold_new_calls_without_failing_any() {
    for guarantee in GUARANTEES {
        let mut app = App::mapping(under(guarantee), calls().concurrency(2));
        app.pipe("in", &["a0", "b1", "c2"]);
        let open = || Err(PauseInput::new(HOUR, "the breaker is open").into());
        app.end("b1", open()).unwrap();
        app.respond(&["a0"]);
        for _ in 0..3 {
            app.wait_ms(3_599_999);
            assert_eq!((app.open().len(), app.committed()), (0, 1));
            app.wait_ms(1);
            app.end("b1", open()).unwrap();
            app.end("c2", open()).unwrap();
        }
        app.wait_ms(3_600_000);
        app.respond(&["b1", "c2"]);
        assert_eq!(app.read("out"), ["A0", "B1", "C2"]);
        let status = core_of(&app.driver).status();
        assert_eq!(
            (
                status.counters.paused_calls,
                status.counters.failed_calls,
                status.totals.aborts
            ),
            (7, 0, 0)
        );
    }
}

#[test]
fn unavailable_serde_at_call_time_creates_no_dead_letter() {
    use std::sync::atomic::{AtomicBool, Ordering};
    use streams_core::serde::{Serde, SerdeError, Utf8};

    struct AwayOnce(AtomicBool);
    impl Serde<String> for AwayOnce {
        fn serialize(&self, topic: &str, value: &String, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
            Utf8.serialize(topic, value, out)
        }

        fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<String, SerdeError> {
            match self.0.swap(false, Ordering::Relaxed) {
                true => Err(SerdeError::Unavailable {
                    message: "no registry".into(),
                }),
                false => Utf8.deserialize(topic, bytes),
            }
        }
    }
    let mut app = App::new(with_dead_letters(), |b, service| {
        let input = b.stream_with("in", Consumed::with(Utf8, AwayOnce(true.into())));
        service.map(&input, calls()).to("out")
    });
    let piped = TestInput::<String, String>::of("in").pipe(&mut app.driver, "a", "a0".to_owned(), 0);
    assert!(piped.unwrap_err().to_string().contains("no registry"));
    app.driver.restart().unwrap();
    app.respond(&["a0"]);
    assert_eq!(app.read("out"), ["A0"]);
    assert_eq!(app.read("dead"), NOTHING);
}
