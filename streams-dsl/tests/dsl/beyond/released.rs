//! Results that a record releases by closing their window are not that record.

use std::sync::Arc;

use streams_dsl::prelude::*;
use streams_dsl::{ErrorHandlers, LogAndContinue};

/// The third record releases a result for each of the first two. These fail, and then it fails itself.
fn check<K: 'static, V: 'static>(results: impl FnOnce(&StreamsBuilder, &KStream<String, i64>) -> KStream<K, V>) {
    let builder = StreamsBuilder::new();
    let input = builder.stream::<String, i64>("in");
    let _ = results(&builder, &input).map_values_with_id(|_, _, id| -> i64 { panic!("<{id}>") });
    let _ = input
        .filter(|key, _| key == "c")
        .map_values_with_id(|_, _, id| -> i64 { panic!("<{id}>") });
    let handlers = ErrorHandlers {
        processing: Arc::new(LogAndContinue),
        dead_letter_topic: Some("dead".into()),
        ..ErrorHandlers::default()
    };
    let options = DriverOptions {
        handlers: Arc::new(handlers),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    for (key, time_ms) in [("a", 5_000), ("b", 5_000), ("c", 60_000)] {
        TestInput::<String, i64>::of("in")
            .pipe(&mut driver, key, 1, time_ms)
            .unwrap();
    }
    for (id, key) in [("<in-0@2#1>", b'a'), ("<in-0@2#2>", b'b'), ("<in-0@2>", b'c')] {
        let letter = driver.read_record("dead").unwrap();
        let message = letter.headers.last("__streams.errors.message").unwrap();
        let message = String::from_utf8_lossy(message.value.as_deref().unwrap());
        assert!(message.contains(id), "{id}: {message}");
        assert_eq!(letter.key.unwrap()[0], key, "{id}");
        assert_eq!(letter.value, Some(1_i64.to_be_bytes().to_vec()), "{id}");
    }
}

#[test]
fn closed_windows_get_their_own_ids_and_bytes() {
    check(|_, input| {
        let windows = input.group_by_key().windowed_by(TimeWindows::of(SECOND));
        windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("counts")
            .to_stream()
    });
    check(|_, input| {
        let windows = input.group_by_key().windowed_by(SlidingWindows::of(SECOND));
        windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("counts")
            .to_stream()
    });
    check(|_, input| {
        let windows = input.group_by_key().windowed_by(SessionWindows::of(SECOND));
        windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("counts")
            .to_stream()
    });
}

#[test]
fn unmatched_records_get_their_own_ids_and_bytes() {
    check(|builder, input| {
        let other = builder.stream::<String, i64>("other");
        input.left_join_with(
            &other,
            |_, left, _| *left,
            JoinWindows::of(SECOND),
            StreamJoined::named("j").store_named("j"),
        )
    });
}
