//! The `try_` forms of the joins, `filter`, `reduce` and `collect`.

use std::sync::{Arc, Mutex};

use streams_dsl::prelude::*;
use streams_dsl::{Decision, ErrorContext, ErrorHandlers, HandlerResponse, ProcessingHandler};

use super::orders::{T, numbers, send, skipping, start};
use crate::common::{built, driver, driver_with, ms, pipe};

type Stream = KStream<String, i64>;

#[derive(Debug, thiserror::Error)]
#[error("{0} is more than 100")]
struct TooLarge(i64);

fn sum(one: &i64, other: &i64) -> Result<i64, BoxError> {
    if one + other > 100 {
        return Err(Box::new(TooLarge(one + other)));
    }
    Ok(one + other)
}

fn sum_opt(one: Option<&i64>, other: Option<&i64>) -> Result<i64, BoxError> {
    sum(one.unwrap_or(&0), other.unwrap_or(&0))
}

/// Skips every failure, and keeps the number in its error.
#[derive(Default)]
struct Failures(Mutex<Vec<i64>>);

impl ProcessingHandler for Failures {
    fn handle(&self, _: &ErrorContext, error: &(dyn std::error::Error + Send + Sync + 'static)) -> HandlerResponse {
        self.0.lock().unwrap().push(error.downcast_ref::<TooLarge>().unwrap().0);
        Decision::Resume.into()
    }
}

/// Joins "in" with "other". Returns the results and the numbers in the errors.
fn outcome(build: impl FnOnce(&StreamsBuilder, Stream) -> Stream, records: &[(&str, &str, i64, i64)]) -> [Vec<i64>; 2] {
    let failures = Arc::new(Failures::default());
    let handlers = ErrorHandlers {
        processing: failures.clone(),
        ..ErrorHandlers::default()
    };
    let options = DriverOptions {
        handlers: Arc::new(handlers),
        ..DriverOptions::default()
    };
    let mut driver = driver_with(|b| drop(build(b, b.stream("in")).to("out")), options);
    for (topic, key, value, time_ms) in records {
        pipe(&mut driver, topic, key, *value, *time_ms);
    }
    let failed = failures.0.lock().unwrap().clone();
    [numbers(&driver, "out"), failed]
}

fn windows() -> JoinWindows {
    JoinWindows::of(ms(10)).grace(Duration::ZERO)
}

const INNER: [fn(&StreamsBuilder, Stream) -> Stream; 3] = [
    |b, s| s.try_join_table(&b.table("other"), |_, one, other| sum(one, other)),
    |b, s| {
        s.try_join_global(
            &b.global_table("other"),
            |key: &String, _| key.clone(),
            |_, one, other| sum(one, other),
        )
    },
    |b, s| s.try_join(&b.stream("other"), |_, one, other| sum(one, other), windows()),
];

const LEFT: [fn(&StreamsBuilder, Stream) -> Stream; 4] = [
    |b, s| s.try_left_join_table(&b.table("other"), |_, one, other| sum_opt(Some(one), other)),
    |b, s| {
        let table = b.global_table("other");
        s.try_left_join_global(
            &table,
            |key: &String, _| key.clone(),
            |_, one, other| sum_opt(Some(one), other),
        )
    },
    |b, s| s.try_left_join(&b.stream("other"), |_, one, other| sum_opt(Some(one), other), windows()),
    |b, s| s.try_outer_join(&b.stream("other"), |_, one, other| sum_opt(one, other), windows()),
];

const RECORDS: [(&str, &str, i64, i64); 6] = [
    ("other", "ann", 60, 0),
    ("in", "ann", 50, 1),
    ("in", "ann", 1, 2),
    ("in", "bob", 200, 3),
    ("in", "eve", 7, 4),
    ("other", "zoe", 0, 1_000),
];

#[test]
fn a_join_reports_the_closures_own_error() {
    for join in INNER {
        assert_eq!(outcome(join, &RECORDS), [vec![61], vec![110]]);
    }
    for join in LEFT {
        assert_eq!(outcome(join, &RECORDS), [vec![61, 7], vec![110, 200]]);
    }
}

#[test]
fn a_failed_join_stops_by_default() {
    for join in INNER.into_iter().chain(LEFT) {
        let mut driver = driver(|b| drop(join(b, b.stream("in"))));
        pipe(&mut driver, "other", "ann", 60, 0);
        let error = TestInput::<String, i64>::of("in")
            .pipe(&mut driver, "ann", 50, 1)
            .unwrap_err();
        assert!(error.to_string().contains("110 is more than 100"), "{error}");
    }
}

#[test]
fn a_failed_pair_keeps_the_other_pairs() {
    let records = [
        ("in", "ann", 60, 0),
        ("in", "ann", 1, 1),
        ("other", "ann", 50, 2),
        ("in", "zoe", 0, 1_000),
    ];
    for join in [INNER[2], LEFT[2], LEFT[3]] {
        assert_eq!(outcome(join, &records), [vec![51], vec![110]]);
    }
}

#[test]
fn try_filter_reports_the_closures_own_error() {
    let filter = |_: &StreamsBuilder, s: Stream| s.try_filter(|_, value| Ok(sum(value, &0)? > 1));
    assert_eq!(outcome(filter, &RECORDS[1..5]), [vec![50, 7], vec![200]]);
}

#[test]
fn try_reduce_skips_only_the_failed_record() {
    let reductions: [fn(KGroupedStream<String, i64>) -> Stream; 4] = [
        |grouped| grouped.try_reduce(|_, new, old| sum(new, old), "sums").values(),
        |grouped| {
            let hours = grouped.windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
            inner_keys(&hours.try_reduce(|_, new, old| sum(new, old), "sums").values())
        },
        |grouped| {
            let sessions = grouped.windowed_by(SessionWindows::of(MINUTE).grace(Duration::ZERO));
            inner_keys(&sessions.try_reduce(|_, new, old| sum(new, old), "sums").values())
        },
        |grouped| {
            grouped
                .count_windowed(2)
                .try_reduce(|_, new, old| sum(new, old), "sums")
        },
    ];
    for reduce in reductions {
        for cache_bytes in [0, 1 << 20] {
            let build = |b: &StreamsBuilder| drop(reduce(b.stream("in").group_by_key()).to("out"));
            let mut driver = start(ProcessingOrder::EventTime, skipping(cache_bytes), build);
            send(&mut driver, &[("ann", 60, 0), ("ann", 50, 1), ("ann", 1, 2)]);
            assert_eq!(numbers(&driver, "out").last(), Some(&61));
            assert_eq!(numbers(&driver, "dead"), [50]);
        }
    }
}

#[test]
fn try_reduce_takes_the_new_value_first() {
    let digits = |_: &StreamsBuilder, s: Stream| {
        let sessions = s.group_by_key().windowed_by(SessionWindows::of(ms(10)).grace(MINUTE));
        inner_keys(&sessions.try_reduce(|_, new, old| Ok(old * 10 + new), "digits").values())
    };
    let records = [("in", "ann", 1, 0), ("in", "ann", 2, 20), ("in", "ann", 3, 10)];
    assert_eq!(outcome(digits, &records), [vec![1, 2, 123], vec![]]);
}

#[test]
fn try_collect_skips_only_the_failed_window() {
    let collections: [fn(&StreamsBuilder, Stream) -> Stream; 2] = [
        |_, s| {
            let windowed = s
                .group_by_key()
                .windowed_by(TimeWindows::of(ms(10)).grace(Duration::ZERO));
            inner_keys(&windowed.try_collect(|_, values| sum(&values.sum(), &0), "values"))
        },
        |_, s| {
            let windowed = s
                .group_by_key()
                .windowed_by(SessionWindows::of(ms(10)).grace(Duration::ZERO));
            inner_keys(&windowed.try_collect(|_, values| sum(&values.sum(), &0), "values"))
        },
    ];
    let records = [&RECORDS[1..5], &[("in", "zoe", 0, T)]].concat();
    for collect in collections {
        assert_eq!(outcome(collect, &records), [vec![51, 7], vec![200]]);
    }
}

#[test]
fn try_forms_rename_nothing() {
    let plain = built(|b| {
        b.stream::<String, i64>("in")
            .filter(|_, _| true)
            .join_table(&b.table::<String, i64>("table"), |_, _, _| 1_i64)
            .left_join(&b.stream::<String, i64>("other"), |_, _, _| 1_i64, windows())
            .group_by_key()
            .reduce(|_, _, _| 1, Materialized::unnamed());
    });
    let fallible = built(|b| {
        b.stream::<String, i64>("in")
            .try_filter(|_, _| Ok(true))
            .try_join_table(&b.table::<String, i64>("table"), |_, _, _| Ok(1_i64))
            .try_left_join(&b.stream::<String, i64>("other"), |_, _, _| Ok(1_i64), windows())
            .group_by_key()
            .try_reduce(|_, _, _| Ok(1), Materialized::unnamed());
    });
    assert_eq!(fallible.describe(), plain.describe());
}

fn inner_keys(stream: &KStream<Windowed<String>, i64>) -> Stream {
    stream.select_key(|window, _| window.key.clone())
}
