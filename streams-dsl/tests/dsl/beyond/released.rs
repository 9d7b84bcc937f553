//! The result of a closed window has its own id and bytes, and not those of the record that closed the window.

use std::collections::BTreeSet;

use streams_dsl::OnError;
use streams_dsl::prelude::*;

use crate::common::{driver, pipe};

/// The third record releases a result for each of the first two. These fail, and then it fails itself. Returns the id in
/// each dead letter.
fn ids<K: 'static, V: 'static>(
    order: ProcessingOrder,
    restarts: bool,
    results: impl FnOnce(&StreamsBuilder, &KStream<String, i64>) -> KStream<K, V>,
) -> Vec<String> {
    let builder = StreamsBuilder::new();
    let input = builder.stream::<String, i64>("in");
    let _ = results(&builder, &input).map_values_with_id(|_, _, id| -> i64 { panic!("<{id}>") });
    let _ = input
        .filter(|key, _| key == "c")
        .map_values_with_id(|_, _, id| -> i64 { panic!("<{id}>") });
    let config = StreamsConfig::new("app", "")
        .processing_order(order)
        .processing_exception_handler(OnError::Continue)
        .errors_dead_letter_queue_topic_name("dead");
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::of(&config)).unwrap();
    for (key, time_ms) in [("a", 5_000), ("b", 5_000), ("c", 60_000)] {
        pipe(&mut driver, "in", key, 1, time_ms);
        if restarts {
            driver.restart().unwrap();
        }
    }
    let mut ids = Vec::new();
    for key in *b"abc" {
        let letter = driver.read_record("dead").unwrap();
        let message = letter.headers.last("__streams.errors.message").unwrap();
        let message = String::from_utf8_lossy(message.value.as_deref().unwrap()).into_owned();
        assert_eq!(letter.key.unwrap()[0], key, "{message}");
        assert_eq!(letter.value, Some(1_i64.to_be_bytes().to_vec()), "{message}");
        ids.push(message.split(['<', '>']).nth(1).expect(&message).to_owned());
    }
    ids
}

fn check<K: 'static, V: 'static>(results: impl Fn(&StreamsBuilder, &KStream<String, i64>) -> KStream<K, V>) {
    let by_position = ids(ProcessingOrder::Arrival, false, &results);
    assert_eq!(by_position, ["in-0@2#1", "in-0@2#2", "in-0@2"]);

    let derived = ids(ProcessingOrder::EventTime, false, &results);
    assert_eq!(derived, ids(ProcessingOrder::EventTime, true, &results));
    assert_ne!(derived[0], derived[1]);
    assert_eq!(derived[2], "in-0@2");
    for id in &derived[..2] {
        let topic = id.parse::<EventId>().unwrap().topic_partition().topic;
        assert!(topic.starts_with("app-") && topic.ends_with("-changelog"), "{id}");
    }
}

#[test]
fn closed_windows_get_their_own_ids_and_bytes() {
    check(|_, input| {
        let windows = input
            .group_by_key()
            .windowed_by(TimeWindows::of(SECOND).grace(Duration::ZERO));
        windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("counts")
            .to_stream()
    });
    check(|_, input| {
        let windows = input
            .group_by_key()
            .windowed_by(SlidingWindows::of(SECOND).grace(Duration::ZERO));
        windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .count("counts")
            .to_stream()
    });
    check(|_, input| {
        let windows = input
            .group_by_key()
            .windowed_by(SessionWindows::of(SECOND).grace(Duration::ZERO));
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
            JoinWindows::of(SECOND).grace(Duration::ZERO),
            StreamJoined::named("j").store_named("j"),
        )
    });
}

fn final_counts(b: &StreamsBuilder, name: &str) -> KTable<Windowed<String>, i64> {
    let windows = b
        .stream::<String, i64>(name)
        .group_by_key()
        .windowed_by(TimeWindows::of(SECOND).grace(Duration::ZERO));
    windows.emit_strategy(EmitStrategy::OnWindowClose).count(name)
}

/// Other systems store the id, so it must be the same in every release.
#[test]
fn a_step_with_retries_gets_the_id_of_a_final_result() {
    let mut driver = driver(|b| {
        let charge = |_: &Windowed<String>, _: &i64, attempt: &Attempt| Ok::<_, BoxError>(attempt.event_id.to_string());
        let counts = final_counts(b, "in").values();
        counts
            .map_values_with_retries(Retries::named("pay", [MINUTE]), charge)
            .to("out");
    });
    pipe(&mut driver, "in", "a", 1, 5_000);
    pipe(&mut driver, "in", "b", 1, 60_000);
    let ids = TestOutput::<Windowed<String>, String>::of("out").read_values_to_list(&mut driver);
    assert_eq!(
        ids.unwrap(),
        ["app-in-changelog-0@3212574467503699118:2315339289450564071"]
    );
}

#[test]
fn equal_results_have_different_ids() {
    let mut driver = driver(|b| {
        let (left, right) = (final_counts(b, "left"), final_counts(b, "right"));
        for table in [&left.join(&right, |_, left, _| *left), &left, &right] {
            let results = table.values().select_key(|window, _| window.key.clone());
            results.map_values_with_id(|_, _, id| id.to_string()).to("out");
        }
        let (one, other) = (b.stream::<String, i64>("one"), b.stream::<String, i64>("other"));
        let unmatched = one.left_join(&other, |_, one, _| *one, JoinWindows::of(SECOND).grace(Duration::ZERO));
        unmatched.map_values_with_id(|_, _, id| id.to_string()).to("out");
    });
    for time_ms in [5_000, 7_000, 60_000] {
        for topic in ["left", "right", "one", "one"] {
            pipe(&mut driver, topic, "a", 1, time_ms);
        }
    }
    let ids = TestOutput::<String, String>::of("out")
        .read_values_to_list(&mut driver)
        .unwrap();
    assert_eq!((ids.len(), BTreeSet::from_iter(&ids).len()), (10, 10), "{ids:?}");
}

/// Returns the ids that the final counts of `in` have after `buffer`.
fn ids_after<K: 'static>(
    restarts: bool,
    buffer: impl Fn(&StreamsBuilder, KTable<Windowed<String>, i64>) -> KStream<K, i64>,
) -> Vec<String> {
    let mut driver = driver(|b| {
        let results = buffer(b, final_counts(b, "in")).select_key(|_, _| String::new());
        results.map_values_with_id(|_, _, id| id.to_string()).to("out");
    });
    for (key, time_ms) in [
        ("a", 5_000),
        ("b", 5_000),
        ("c", 6_500),
        ("d", 600_000),
        ("e", 1_200_000),
    ] {
        pipe(&mut driver, "in", key, 1, time_ms);
        if restarts {
            driver.restart().unwrap();
        }
    }
    TestOutput::<String, String>::of("out")
        .read_values_to_list(&mut driver)
        .unwrap()
}

fn check_buffer<K: 'static>(buffer: impl Fn(&StreamsBuilder, KTable<Windowed<String>, i64>) -> KStream<K, i64>) {
    let own = ids_after(false, |_, counts| counts.values());
    for restarts in [false, true] {
        assert_eq!(ids_after(restarts, &buffer)[..3], own[..3]);
    }
}

#[test]
fn final_results_keep_their_ids_in_a_suppress() {
    check_buffer(|_, counts| counts.suppress(Suppressed::until_time_limit(10 * SECOND)).values());
}

#[test]
fn final_results_keep_their_ids_in_a_join_with_grace() {
    check_buffer(|b, counts| {
        let prices = Materialized::named("prices").versioned(HOUR);
        let prices = b.table_with::<String, i64>("prices", Consumed::default(), prices);
        let grace = Joined::named("priced").grace(10 * SECOND);
        counts
            .values()
            .left_join_table_with(&prices, |_, count, _| *count, grace)
    });
}
