//! Late records of deduplication, joins, cogroups and versioned tables as streams.

use streams_core::metrics::DroppedRecords;
use streams_core::test_driver::core_of;
use streams_dsl::prelude::*;
use streams_dsl::testing::{At, at, run, session, window};

use crate::common::{driver_with, in_arrival_order, longs, pipe};

const NONE: [(&str, i64, At); 0] = [];

fn versioned<V: DefaultSerde>(name: &str) -> Materialized<String, V> {
    Materialized::named(name).versioned(MINUTE)
}

/// Pipes the records and returns the drops by reason.
fn drops(build: impl FnOnce(&StreamsBuilder), records: &[(&str, i64)]) -> Vec<(&'static str, u64)> {
    let builder = StreamsBuilder::new();
    build(&builder);
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
    for (topic, time_ms) in records {
        let input = TestInput::<String, i64>::of(topic);
        input.pipe(&mut driver, "a", 1, *time_ms).unwrap();
    }
    DroppedRecords::by_reason(&core_of(&driver).status().counters).collect()
}

#[test]
fn deduplication_offers_late_records_and_no_duplicates() {
    run(|b| {
        let moved = b.stream::<String, i64>("in").select_key(|key, _| key.to_uppercase());
        let unique = moved.drop_duplicates_by(DuplicatesWithin::of(MINUTE).per_partition(), |_, value| *value, "seen");
        unique.to("out");
        moved.late(&unique).to("late");
    })
    .pipe("in", [("a", 1, at(120_000)), ("a", 1, at(120_001))])
    .restart()
    .pipe("in", [("b", 2, at(60_000)), ("b", 3, at(60_001))])
    .gives("out", [("A", 1, at(120_000)), ("B", 3, at(60_001))])
    .gives("late", [("B", 2, at(60_000))])
    .dropped(1);
}

#[test]
fn a_join_of_streams_offers_the_late_records_of_each_side() {
    run(|b| {
        let (left, right) = (b.stream::<String, i64>("left"), b.stream::<String, i64>("right"));
        let joined = left.join(&right, |_, l, r| l + r, JoinWindows::of(SECOND).grace(SECOND));
        joined.to("out");
        left.late(&joined).to("late-left");
        right.late(&joined).to("late-right");
    })
    .pipe("right", [("a", 10, at(1_000)), ("b", 20, at(500_000))])
    // The first one's match has expired, although its own side has seen nothing newer.
    .pipe(
        "left",
        [("a", 1, at(1_000)), ("c", 2, at(497_999)), ("c", 3, at(498_000))],
    )
    .pipe("right", [("a", 30, at(1_001)), ("c", 40, at(498_000))])
    .gives("late-left", [("a", 1, at(1_000)), ("c", 2, at(497_999))])
    .gives("late-right", [("a", 30, at(1_001))])
    .gives("out", [("c", 43, at(498_000))]);
}

#[test]
fn a_self_join_offers_late_records_with_one_store_and_with_two() {
    for optimization in [Optimization::default(), Optimization::ALL] {
        let builder = StreamsBuilder::new();
        let (left, right) = (builder.stream::<String, i64>("in"), builder.stream::<String, i64>("in"));
        let joined = left.join(&right, |_, l, r| l + r, JoinWindows::of(SECOND).grace(Duration::ZERO));
        left.late(&joined).to("late-left");
        right.late(&joined).to("late-right");
        let config = TopologyConfig {
            optimization,
            ..TopologyConfig::default()
        };
        let topology = builder.build_with(&config).unwrap();
        let mut driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap();
        for (value, time_ms) in [(1, 500_000), (2, 498_999), (3, 499_000), (4, 0)] {
            let input = TestInput::<String, i64>::of("in");
            input.pipe(&mut driver, "a", value, time_ms).unwrap();
        }
        for topic in ["late-left", "late-right"] {
            let late = TestOutput::<String, i64>::of(topic).read_values_to_list(&mut driver);
            assert_eq!(late.unwrap(), [2, 4], "{topic} {optimization:?}");
        }
    }
}

fn charge_as_of(b: &StreamsBuilder) {
    let (orders, prices) = (
        b.stream::<String, i64>("orders"),
        b.stream::<String, Option<i64>>("prices"),
    );
    let as_of = AsOf::stored_in("history", MINUTE).grace(SECOND);
    let charged = orders.join_as_of(&prices, |_, count, price| count * price.unwrap_or(0), as_of);
    charged.to("out");
    orders.late(&charged).to("late-orders");
    prices.late(&charged).to("late-prices");
}

#[test]
fn an_as_of_join_offers_records_and_values_from_before_its_history() {
    run(charge_as_of)
        .pipe("prices", [("a", Some(2), at(0)), ("b", Some(5), at(0))])
        // It leaves the join's buffer before a later price moves the history past it.
        .pipe("orders", [("a", 1, at(10))])
        .pipe(
            "prices",
            [("a", Some(3), at(500_000)), ("a", Some(4), at(1)), ("a", None, at(2))],
        )
        .pipe(
            "orders",
            [
                ("c", 7, at(500_000)),
                ("b", 2, at(20)),
                ("a", 6, at(30)),
                ("c", 8, at(502_000)),
            ],
        )
        .gives("late-orders", [("a", 6, at(30))])
        .gives("late-prices", [("a", Some(4), at(1)), ("a", None, at(2))])
        .gives("out", [("a", 2, at(10)), ("b", 10, at(20))]);
}

#[test]
fn in_arrival_order_an_as_of_join_offers_a_buffered_record_that_the_history_has_passed() {
    let mut driver = driver_with(charge_as_of, in_arrival_order());
    pipe(&mut driver, "prices", "a", 2, 0);
    pipe(&mut driver, "orders", "a", 1, 10);
    pipe(&mut driver, "prices", "a", 3, 500_000);
    pipe(&mut driver, "orders", "c", 7, 500_000);
    assert_eq!(longs(&driver, "late-orders"), [("a".to_owned(), Some(1), 10)]);
    assert_eq!(longs(&driver, "out"), []);
}

#[test]
fn versioned_tables_offer_updates_from_before_their_history() {
    run(|b| {
        let table = b.table_with("in", Consumed::default(), versioned::<i64>("source"));
        table.late().to("late-source");
        let plain = b.table::<String, i64>("plain");
        let doubled = plain.map_values_with(|_, value| value * 2, versioned("doubled"));
        doubled.late().to("late-doubled");
        let grouped = b.stream::<String, i64>("events").group_by_key();
        let counts = grouped.count(versioned("counts"));
        grouped.late(&counts).to("late-events");
        counts.late().to("late-counts");
    })
    .pipe(
        "in",
        [("a", Some(1), at(60_001)), ("a", Some(2), at(1)), ("a", None, at(0))],
    )
    .gives("late-source", [("a", None::<i64>, at(0))])
    .pipe("plain", [("a", 1, at(60_001)), ("a", 2, at(0))])
    .gives("late-doubled", [("a", 4, at(0))])
    .pipe("events", [("a", 5, at(60_001)), ("a", 6, at(0)), ("b", 7, at(0))])
    .gives("late-events", [("b", 7, at(0))])
    .gives("late-counts", [("b", 1, at(0))]);
}

#[test]
fn cogroups_offer_the_late_records_of_each_input() {
    run(|b| {
        let bought = b.stream::<String, i64>("bought").group_by_key();
        let notes = b
            .stream::<String, String>("notes")
            .group_by(|key, _| key.to_uppercase());
        let both = bought
            .cogroup(|_, n, sum: i64| sum + n)
            .cogroup(&notes, |_, _, sum| sum);
        let hourly = both.windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
        let hours = hourly.aggregate(|| 0, "hours");
        hourly.late(&hours, &bought).to("late-bought");
        hourly.late(&hours, &notes).to("late-notes");
        let visits = both.windowed_by(SessionWindows::of(MINUTE).grace(Duration::ZERO));
        let sessions = visits.aggregate(|| 0, |_, one, other| one + other, "sessions");
        visits.late(&sessions, &bought).to("late-visits");
        bought.late(&both.aggregate(|| 0, versioned("stock"))).to("late-stock");
    })
    .pipe("bought", [("a", 1, at(3_600_000))])
    .gives("late-bought", NONE)
    .pipe("bought", [("b", 2, at(5))])
    .pipe("notes", [("a", "x", at(3_600_000)), ("a", "y", at(7))])
    .gives("late-bought", [(window("b", 0), 2, at(5))])
    .gives("late-notes", [(window("A", 0), "y", at(7))])
    .gives("late-visits", [(session("b", 5, 5), 2, at(5))])
    .gives("late-stock", [("b", 2, at(5))]);
}

#[test]
fn late_needs_a_step_that_has_late_records_of_that_stream() {
    let error = |build: fn(&StreamsBuilder)| {
        let builder = StreamsBuilder::new();
        build(&builder);
        builder.build().err().unwrap().to_string()
    };
    let after_a_filter = error(|b| {
        let input = b.stream::<String, i64>("in");
        let unique = input.drop_duplicates(MINUTE, "seen");
        input.late(&unique.filter(|_, _| true)).to("late");
    });
    let of_another_stream = error(|b| {
        let unique = b.stream::<String, i64>("in").drop_duplicates(MINUTE, "seen");
        b.stream::<String, i64>("other").late(&unique).to("late");
    });
    for error in [after_a_filter, of_another_stream] {
        assert!(error.contains("`late` requires the direct result"), "{error}");
    }
    let unversioned = error(|b| drop(b.table::<String, i64>("in").late().to("late")));
    assert!(unversioned.contains("Materialized::versioned"), "{unversioned}");
}

#[test]
fn losses_that_java_does_not_count_are_counted_by_reason() {
    let join = |b: &StreamsBuilder| {
        let (left, right) = (b.stream::<String, i64>("left"), b.stream::<String, i64>("right"));
        left.join(&right, |_, l, r| l + r, JoinWindows::of(SECOND).grace(Duration::ZERO))
            .to("out");
    };
    assert_eq!(
        drops(join, &[("right", 0), ("right", 900_000), ("left", 0)]),
        [("late", 1)]
    );
    assert_eq!(
        drops(join, &[("left", 900_000), ("right", 900_000), ("left", 0)]),
        [("late", 1)]
    );
    let as_of = |b: &StreamsBuilder| {
        let (left, right) = (b.stream::<String, i64>("left"), b.stream::<String, i64>("right"));
        left.join_as_of(&right, |_, l, r| l + r, AsOf::stored_in("history", MINUTE))
            .to("out");
    };
    assert_eq!(
        drops(as_of, &[("right", 0), ("right", 900_000), ("left", 0)]),
        [("late", 1)]
    );
    let unlimited = |b: &StreamsBuilder| {
        let grouped = b.stream::<String, i64>("in").group_by_key();
        grouped.windowed_by(UnlimitedWindows::from_ms(5)).count("counts");
    };
    assert_eq!(drops(unlimited, &[("in", 4), ("in", 5)]), [("invalid-timestamp", 1)]);
    let regrouped = |b: &StreamsBuilder| {
        let table = b.table_with("in", Consumed::default(), versioned::<i64>("rows"));
        table.group_by(|_, value| (None::<String>, *value)).count("counts");
    };
    assert_eq!(
        drops(regrouped, &[("in", 5), ("in", 4)]),
        [("null-key", 1), ("outdated", 1)]
    );
}
