//! A record that fails in `try_aggregate` is dead-lettered once and changes nothing.

use std::collections::BTreeMap;

use streams_dsl::prelude::*;

use super::orders::{ORDERS, T, numbers, options, send, skipping, start};
use crate::common::ms;

type Grouped = KGroupedStream<String, i64>;

#[allow(
    clippy::ptr_arg,
    clippy::trivially_copy_pass_by_ref,
    reason = "the signature of an adder"
)]
fn add(_: &String, units: &i64, sum: &i64) -> Result<i64, BoxError> {
    Ok(Some(sum + units).filter(|sum| *sum <= 100).ok_or("more than 100")?)
}

/// Checks that the record with 50 units fails, and that the results are those of `aggregate` without it.
fn check<K: DefaultSerde>(
    records: &[(i64, i64)],
    fallible: impl Fn(&Grouped) -> KTable<K, i64>,
    plain: impl Fn(&Grouped) -> KTable<K, i64>,
) {
    let mut all = Vec::from_iter(records.iter().map(|(units, time_ms)| ("ann", *units, *time_ms)));
    all.push(("bob", 1, 60_000));
    let good = Vec::from_iter(all.iter().copied().filter(|(_, units, _)| *units != 50));
    for (order, cache_bytes) in ORDERS.into_iter().flat_map(|order| [(order, 0), (order, 1 << 20)]) {
        let run = |build: &dyn Fn(&Grouped) -> KTable<K, i64>, records: &[(&str, i64, i64)]| {
            let mut driver = start(order, skipping(cache_bytes), |b| {
                build(&b.stream::<String, i64>("in").group_by_key())
                    .to_stream()
                    .to("out");
            });
            send(&mut driver, records);
            let results = driver.read_all("out").into_iter();
            let rows = BTreeMap::from_iter(results.map(|result| (result.key, (result.value, result.timestamp_ms))));
            (rows, numbers(&driver, "dead"))
        };
        let (expected, _) = run(&plain, &good);
        assert!(!expected.is_empty());
        assert_eq!(run(&fallible, &all), (expected, vec![50]), "{order:?} {cache_bytes}");
    }
}

fn sums(grouped: &Grouped) -> KTable<String, i64> {
    grouped.reduce(|_, units, sum| sum + units, "sums")
}

#[test]
fn a_row_stays_unchanged() {
    let records = [(60, 0), (50, 9), (1, 2)];
    check(&records, |grouped| grouped.try_aggregate(|| 0, add, "sums"), sums);
    check(
        &records,
        |grouped| grouped.try_cogroup(add).aggregate(|| 0, "sums"),
        sums,
    );
    check(
        &records,
        |grouped| grouped.spread_over(1).try_aggregate(|| 0, add, |_, a, b| a + b, "sums"),
        sums,
    );
}

#[test]
fn overlapping_windows_take_a_record_together() {
    let kinds: [fn(&Grouped) -> TimeWindowedKStream<String, i64>; 2] = [
        |grouped| grouped.windowed_by(TimeWindows::of(ms(30)).advance_by(ms(10)).grace(SECOND)),
        |grouped| grouped.windowed_by(SlidingWindows::of(ms(20)).grace(SECOND)),
    ];
    for windows in kinds {
        for emit in [EmitStrategy::OnWindowUpdate, EmitStrategy::OnWindowClose] {
            // The full windows are the record's first ones, or its last.
            for records in [
                [(60, 100), (2, 125), (50, 115), (1, 116)],
                [(2, 100), (60, 125), (50, 115), (1, 116)],
            ] {
                check(
                    &records,
                    |grouped| windows(grouped).emit_strategy(emit).try_aggregate(|| 0, add, "sums"),
                    |grouped| {
                        windows(grouped)
                            .emit_strategy(emit)
                            .reduce(|_, units, sum| sum + units, "sums")
                    },
                );
            }
        }
    }
}

#[test]
fn sessions_are_neither_extended_nor_merged() {
    let windows = SessionWindows::of(ms(10)).grace(SECOND);
    // `add` fails in one session, `add` fails after a merge, and `merge` fails.
    for records in [
        [(60, 0), (50, 10), (1, 20)],
        [(30, 0), (30, 20), (50, 10)],
        [(60, 0), (60, 20), (50, 10)],
    ] {
        let sessions = |grouped: &Grouped| grouped.windowed_by(windows).emit_strategy(EmitStrategy::OnWindowClose);
        check(
            &records,
            |grouped| sessions(grouped).try_aggregate(|| 0, add, add, "sums"),
            |grouped| sessions(grouped).reduce(|_, units, sum| sum + units, "sums"),
        );
        check(
            &records,
            |grouped| {
                grouped
                    .try_cogroup(add)
                    .windowed_by(windows)
                    .try_aggregate(|| 0, add, "sums")
            },
            |grouped| grouped.windowed_by(windows).reduce(|_, units, sum| sum + units, "sums"),
        );
    }
}

#[test]
fn a_failed_record_does_not_fill_a_count_window() {
    let mut driver = start(ProcessingOrder::EventTime, skipping(1 << 20), |b| {
        let pairs = b.stream::<String, i64>("in").group_by_key().count_windowed(2);
        pairs.try_aggregate(|| 0, add, "sums").to("out");
    });
    send(&mut driver, &[("ann", 60, 0), ("ann", 50, 1), ("ann", 1, 2)]);
    assert_eq!(
        (numbers(&driver, "out"), numbers(&driver, "dead")),
        (vec![61], vec![50])
    );
}

#[test]
fn a_failed_add_of_a_grouped_table_stops_without_its_subtraction() {
    let mut driver = start(ProcessingOrder::EventTime, skipping(1 << 20), |b| {
        let all = b
            .table::<String, i64>("in")
            .group_by(|_, units| (String::new(), *units));
        all.try_aggregate(|| 0, add, |_, units, sum| Ok(sum - units), "sums")
            .to_stream()
            .to("out");
    });
    send(&mut driver, &[("ann", 70, 0), ("ann", 60, 0), ("bob", 10, 1)]);
    let piped = TestInput::<String, i64>::of("in").pipe(&mut driver, "bob", 50, T + 2);
    let error = piped.unwrap_err().to_string();
    assert!(error.contains("more than 100; the update cannot be skipped"), "{error}");
    assert_eq!(
        (numbers(&driver, "out").pop(), driver.read_all("dead").len()),
        (Some(70), 0)
    );
}

#[test]
fn an_error_stops_the_application_by_default() {
    let mut driver = start(ProcessingOrder::EventTime, options(), |b| {
        b.stream::<String, i64>("in")
            .group_by_key()
            .try_aggregate(|| 0, add, "sums")
            .to_stream()
            .to("out");
    });
    let input = TestInput::<String, i64>::of("in");
    let error = driver
        .with_backlog(|driver| input.pipe_all(driver, [("ann", 60, T), ("ann", 50, T)]))
        .unwrap_err();
    assert!(error.to_string().contains("more than 100"), "{error}");
    assert!(driver.read_all("out").is_empty());
}
