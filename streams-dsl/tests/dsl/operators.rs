//! Rules of the operators that their examples do not show, on the test driver.

use std::sync::Arc;

use streams_core::config::parse_optimization;
use streams_core::processor::{ErrorHandlers, LogAndContinue};
use streams_core::serde::{Long, Utf8};
use streams_dsl::{
    Consumed, DriverOptions, HOUR, Headers, MILLISECOND, Materialized, StreamsBuilder, TimeWindows, TopologyError,
    TopologyTestDriver,
};

use crate::common::{cached, longs, pipe, start, start_with};

#[test]
fn cached_and_uncached_aggregates_have_equal_final_rows() {
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, i64>("in")
        .group_by_key()
        .reduce(|_, new, sum| sum + new, "sum")
        .to_stream()
        .to("out");
    let mut last = Vec::new();
    for options in [DriverOptions::default(), cached()] {
        let mut driver = start_with(&builder, options);
        for (key, value, time) in [("a", 1, 5), ("b", 2, 1), ("a", 4, 3)] {
            pipe(&mut driver, "in", key, value, time);
        }
        last.push(
            longs(&driver, "out")
                .into_iter()
                .map(|(key, value, time)| (key, (value, time)))
                .collect::<std::collections::BTreeMap<_, _>>(),
        );
    }
    assert_eq!(last[0], last[1]);
    assert_eq!(last[0]["a"], (Some(5), 5));
}

#[test]
fn failing_function_keeps_the_row_and_stops_the_record() {
    for options in [DriverOptions::default(), cached()] {
        let builder = StreamsBuilder::new();
        let sums = builder.stream::<String, i64>("in").group_by_key().aggregate(
            || 0,
            |_, new, sum: i64| {
                assert!(*new != 13, "unlucky");
                sum + new
            },
            "sum",
        );
        sums.to_stream().to("out");
        let handlers = ErrorHandlers {
            processing: Arc::new(LogAndContinue),
            ..ErrorHandlers::default()
        };
        let mut driver = start_with(
            &builder,
            DriverOptions {
                handlers: Arc::new(handlers),
                ..options
            },
        );
        for value in [1, 13, 4] {
            pipe(&mut driver, "in", "a", value, 0);
        }
        assert_eq!(longs(&driver, "out").last(), Some(&("a".to_owned(), Some(5), 0)));
        assert_eq!(driver.dropped_records(), 1);
    }
}

#[test]
fn only_windowed_counts_include_null_values() {
    let builder = StreamsBuilder::new();
    let grouped = builder.stream::<Option<String>, Option<i64>>("in").group_by_key();
    grouped.count("plain").to_stream().to("plain-out");
    grouped
        .windowed_by(TimeWindows::of(HOUR).grace(std::time::Duration::ZERO))
        .count("windowed")
        .to_stream()
        .to("windowed-out");
    let mut driver = start(&builder);
    driver.pipe("in", Some(b"a"), None, 0, Headers::empty()).unwrap();
    driver
        .pipe("in", None, Some(&1i64.to_be_bytes()), 0, Headers::empty())
        .unwrap();
    assert_eq!(driver.read_all("plain-out").len(), 0);
    assert_eq!(driver.read_all("windowed-out").len(), 1);
    assert_eq!(driver.dropped_records(), 3);
}

#[test]
fn rule_9_time_jump_expires_only_closed_windows() {
    let builder = StreamsBuilder::new();
    let windows = TimeWindows::of(100 * MILLISECOND).grace(1_000_000 * MILLISECOND);
    builder
        .stream::<String, i64>("in")
        .group_by_key()
        .windowed_by(windows)
        .count("w")
        .to_stream()
        .to("out");
    let mut driver = start(&builder);
    pipe(&mut driver, "in", "a", 1, 0);
    pipe(&mut driver, "in", "b", 1, 1_000_099);
    pipe(&mut driver, "in", "a", 1, 0);
    let counts: Vec<_> = driver
        .read_all("out")
        .into_iter()
        .map(|r| r.value.unwrap()[7])
        .collect();
    assert_eq!(counts, [1, 1, 2]);
    pipe(&mut driver, "in", "b", 1, 10_000_000);
    pipe(&mut driver, "in", "a", 1, 0);
    assert_eq!((driver.read_all("out").len(), driver.dropped_records()), (4, 1));
}

#[test]
fn materialized_table_filter_emits_no_tombstone_for_absent_rows() {
    let builder = StreamsBuilder::new();
    let table = builder.table_with("in", Consumed::<String, i64>::default(), "t");
    table.filter(|_, value| *value > 0).to_stream().to("out");
    let mut driver = start(&builder);
    for (value, time) in [(-1, 0), (5, 1), (-2, 2), (-3, 3)] {
        pipe(&mut driver, "in", "a", value, time);
    }
    let expected = [("a".to_owned(), Some(5), 1), ("a".to_owned(), None, 2)];
    assert_eq!(longs(&driver, "out"), expected);
}

#[test]
fn aggregator_returning_none_deletes_the_row() {
    let builder = StreamsBuilder::new();
    let open = builder.stream::<String, i64>("in").group_by_key();
    let open = open.aggregate_opt(
        |_, delta, count: Option<i64>| Some(count.unwrap_or(0) + delta).filter(|count| *count != 0),
        "open",
    );
    open.to_stream().to("out");
    let mut driver = start(&builder);
    pipe(&mut driver, "in", "a", 1, 0);
    pipe(&mut driver, "in", "a", -1, 1);
    assert_eq!(
        longs(&driver, "out"),
        [("a".to_owned(), Some(1), 0), ("a".to_owned(), None, 1)]
    );
    assert_eq!(driver.key_value::<String, i64>("open", &"a".to_owned()).unwrap(), None);
}

#[test]
fn build_reports_every_finding() {
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, i64>("in")
        .group_by_key()
        .windowed_by(
            TimeWindows::of(HOUR)
                .advance_by(2 * HOUR)
                .grace(std::time::Duration::ZERO),
        )
        .count("a b");
    builder.stream::<String, String>("in").to("out").named("not a name");
    let Err(TopologyError::Several(findings)) = builder.build() else {
        panic!("several things are wrong")
    };
    let text = TopologyError::Several(findings).to_string();
    for part in ["the window advance must be", "`a b`", "`not a name`", "is read as"] {
        assert!(text.contains(part), "{part} is not in: {text}");
    }
}

#[test]
fn building_twice_gives_the_same_topology() {
    let builder = StreamsBuilder::new();
    let mapped = builder
        .stream::<String, String>("in")
        .map(|key, value| (value.clone(), key.clone()));
    mapped.group_by_key().count(Materialized::with(Utf8, Long));
    let config = streams_dsl::TopologyConfig {
        optimization: parse_optimization("all").unwrap(),
        ..streams_dsl::TopologyConfig::default()
    };
    let (first, second) = (
        builder.build_with(&config).unwrap(),
        builder.build_with(&config).unwrap(),
    );
    assert_eq!(first.describe(), second.describe());
    assert!(parse_optimization("single.store.self.joins").is_err());
}

#[test]
fn pipe_drains_repartition_topics_without_per_record_commits() {
    let builder = StreamsBuilder::new();
    let by_value = builder
        .stream::<String, String>("in")
        .group_by(|_, value| value.clone());
    by_value.count("counts").to_stream().to("out");
    let options = DriverOptions {
        commit_each: false,
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    driver.pipe("in", Some(b"k"), Some(b"v"), 1, Headers::empty()).unwrap();
    assert_eq!(driver.read_all("out").len(), 1);
    let more: [(Option<&[u8]>, Option<&[u8]>, i64); 2] = [(Some(b"k"), Some(b"v"), 2), (Some(b"l"), Some(b"v"), 3)];
    driver.pipe_all("in", more).unwrap();
    let last = driver.read_all("out").pop().unwrap();
    assert_eq!(
        (last.key.as_deref(), last.value.as_deref()),
        (Some(&b"v"[..]), Some(&3_i64.to_be_bytes()[..]))
    );
}

#[test]
fn late_delete_does_not_rewind_the_aggregate_timestamp() {
    let builder = StreamsBuilder::new();
    let open = builder.stream::<String, i64>("in").group_by_key();
    let row =
        |_: &String, delta: &i64, count: Option<i64>| Some(count.unwrap_or(0) + delta).filter(|count| *count != 0);
    open.aggregate_opt(row, "open").to_stream().to("out");
    let mut driver = start(&builder);
    pipe(&mut driver, "in", "a", 1, 5);
    pipe(&mut driver, "in", "a", -1, 2);
    assert_eq!(longs(&driver, "out").last(), Some(&("a".to_owned(), None, 5)));
}
