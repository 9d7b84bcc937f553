//! `count_distinct`.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use streams_dsl::prelude::*;
use streams_dsl::testing::{at, run, window};

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn counts_equal_the_sizes_of_sets_across_restarts(
        records in prop::collection::vec((0..3_usize, 0..5_i64, 0..40_i64, any::<bool>()), 1..40),
    ) {
        // The keys are prefixes of each other, as are the items.
        let keys = ["", "1", "11"];
        let mut test = run(|b| {
            let grouped = b.stream::<String, i64>("in").select_key(|key, _| key.clone()).group_by_key();
            let item = |_: &String, ones: &i64| "1".repeat(*ones as usize);
            grouped.count_distinct(item, "all").to_stream().to("all");
            let hopping = TimeWindows::of(10 * MILLISECOND).advance_by(5 * MILLISECOND).grace(10 * MILLISECOND);
            grouped.windowed_by(hopping).count_distinct(item, "hopping").to_stream().to("hopping");
        });
        let mut sets = BTreeMap::<_, (BTreeSet<i64>, i64)>::new();
        let mut stream_time_ms = 0;
        for (key, item, time_ms, restarts) in records {
            let key = keys[key];
            stream_time_ms = time_ms.max(stream_time_ms);
            let mut add = |start_ms: Option<i64>| {
                let (set, latest_ms) = sets.entry((key, start_ms)).or_default();
                set.insert(item).then(|| {
                    *latest_ms = time_ms.max(*latest_ms);
                    (set.len() as i64, at(*latest_ms))
                })
            };
            let all = add(None).map(|(count, time)| (key, count, time));
            let is_open = |start_ms: &i64| *start_ms >= 0 && start_ms + 20 > stream_time_ms;
            let starts = [time_ms / 5 * 5 - 5, time_ms / 5 * 5].into_iter().filter(is_open);
            let hopping = starts.filter_map(|start_ms| add(Some(start_ms)).map(|(count, time)| (window(key, start_ms), count, time)));
            test = test.pipe("in", [(key, item, at(time_ms))]).gives("all", all).gives("hopping", hopping);
            if restarts {
                test = test.restart();
            }
        }
    }
}

#[test]
fn final_count_is_emitted_once_and_late_items_are_diverted() {
    run(|b| {
        let windows = b
            .stream::<String, i64>("in")
            .group_by_key()
            .windowed_by(TimeWindows::of(SECOND).grace(Duration::ZERO));
        let windows = windows.emit_strategy(EmitStrategy::OnWindowClose);
        let counts = windows.count_distinct(|_, item| *item, "counts");
        counts.to_stream().to("out");
        windows.late(&counts).to("late");
    })
    .pipe("in", [("a", 1, at(0)), ("a", 2, at(1)), ("a", 1, at(2))])
    .restart()
    .pipe("in", [("a", 1, at(1_000)), ("a", 1, at(3))])
    .gives("out", [(window("a", 0), 2, at(1))])
    .gives("late", [(window("a", 0), 1, at(3))]);
}

#[test]
fn items_expire_with_their_window() -> Result<(), BoxError> {
    let builder = StreamsBuilder::new();
    let windows = builder
        .stream::<String, i64>("in")
        .group_by_key()
        .windowed_by(TimeWindows::of(SECOND).grace(Duration::ZERO));
    windows.count_distinct(|_, item| *item, "counts");
    let mut driver = TopologyTestDriver::new(&builder.build()?, DriverOptions::default())?;
    let input = TestInput::<String, i64>::of("in");
    for (item, time_ms) in [(1, 0), (2, 1), (3, 86_400_000)] {
        input.pipe(&mut driver, "a", item, time_ms)?;
    }
    let rows = driver
        .window_store::<(String, i64), bool>("counts-items")?
        .fetch_all(..)?;
    let items: Result<Vec<i64>, _> = rows.map(|row| row.map(|(key, _)| key.key.1)).collect();
    assert_eq!(items?, [3]);
    Ok(())
}

#[test]
fn a_null_value_is_dropped_and_counted_but_a_null_item_counts() {
    run(|b| {
        let grouped = b.stream::<String, Option<i64>>("in").group_by_key();
        let item = |_: &String, value: &Option<i64>| value.filter(|value| *value > 0).map(|_| String::new());
        grouped.count_distinct(item, "counts").to_stream().to("out")
    })
    .pipe("in", [("a", None, at(0)), ("a", Some(0), at(1)), ("a", Some(1), at(2))])
    .gives("out", [("a", 1, at(1)), ("a", 2, at(2))])
    .dropped(1);
}

#[test]
fn sliding_windows_are_rejected() {
    let builder = StreamsBuilder::new();
    let windows = builder
        .stream::<String, i64>("in")
        .group_by_key()
        .windowed_by(SlidingWindows::of(SECOND).grace(Duration::ZERO));
    windows.count_distinct(|_, item| *item, "counts");
    let error = builder.build().err().unwrap().to_string();
    assert!(error.contains("does not support sliding windows"), "{error}");
}

#[test]
fn a_versioned_result_is_rejected() {
    let builder = StreamsBuilder::new();
    let grouped = builder.stream::<String, i64>("in").group_by_key();
    grouped.count_distinct(|_, item| *item, Materialized::named("counts").versioned(HOUR));
    let error = builder.build().err().unwrap().to_string();
    assert!(error.contains("`count_distinct` cannot be versioned"), "{error}");
}

#[test]
fn a_named_grouping_is_shared_with_other_aggregations() {
    run(|b| {
        let grouped = b
            .stream::<String, i64>("in")
            .group_by_with(|_, _| "k".to_owned(), Grouped::named("g"));
        grouped.count("records").to_stream().to("records");
        grouped.count_distinct(|_, item| *item, "items").to_stream().to("items");
    })
    .pipe("in", [("a", 7, at(0)), ("b", 7, at(1))])
    .gives("records", [("k", 1, at(0)), ("k", 2, at(1))])
    .gives("items", [("k", 1, at(0))]);
}
