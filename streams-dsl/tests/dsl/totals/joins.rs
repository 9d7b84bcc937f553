//! A record of a join is in all its pairs, or alone in one result, or a dropped record.

use std::time::Duration;

use super::*;
use crate::common::pipe;

fn windows() -> JoinWindows {
    JoinWindows::of(10 * MINUTE).grace(Duration::ZERO)
}

fn add(_: &String, left: Option<&i64>, right: Option<&i64>) -> i64 {
    left.unwrap_or(&0) + right.unwrap_or(&0)
}

fn sorted_drops(driver: &TopologyTestDriver) -> Vec<i64> {
    let mut units = Vec::from_iter(dropped_units(driver).into_iter().map(|(_, units)| units));
    units.sort_unstable();
    units
}

/// Sends 7 and 100 units that match, and closes their window.
fn send_pair(join: fn(&Stream, &Stream) -> Stream) -> TopologyTestDriver {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        join(&b.stream("in"), &b.stream("other")).to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 0));
    pipe(&mut driver, "other", "acme", 100, time(10, 1));
    pipe(&mut driver, "in", "zeta", 0, time(20, 0));
    driver
}

fn reject_pair(sum: i64) -> Result<i64, BoxError> {
    if sum == 107 { Err("no price".into()) } else { Ok(sum) }
}

#[test]
fn both_records_of_a_pair_whose_joiner_fails_are_dead_letters() {
    let driver = send_pair(|a, b| a.outer_join(b, |key, a, b| reject_pair(add(key, a, b)).unwrap(), windows()));
    assert_eq!((results(&driver), sorted_drops(&driver)), (vec![], vec![7, 100]));
}

#[test]
fn both_records_of_a_pair_that_fails_downstream_are_dead_letters() {
    let driver = send_pair(|a, b| {
        let pairs = a.outer_join(b, add, windows());
        pairs.try_map_values(|_, sum| reject_pair(*sum))
    });
    assert_eq!((results(&driver), sorted_drops(&driver)), (vec![], vec![7, 100]));
}

type Join = fn(&Stream, &Stream) -> Stream;

const JOINS: [Join; 2] = [
    |a, b| a.join(b, |_, a, b| a + b, windows()),
    |a, b| a.left_join(b, |_, a, b| a + b.unwrap_or(&0), windows()),
];

/// Sends 100 units when the first of their two matches has expired.
fn send_late(config: &StreamsConfig, join: Join) -> TopologyTestDriver {
    let mut driver = start(config, |b| drop(join(&b.stream("in"), &b.stream("other")).to("out")));
    pipe(&mut driver, "other", "acme", 1, time(10, 0));
    pipe(&mut driver, "other", "acme", 2, time(10, 15));
    pipe(&mut driver, "other", "zeta", 0, time(10, 30));
    pipe(&mut driver, "in", "acme", 100, time(10, 8));
    pipe(&mut driver, "other", "zeta", 0, time(20, 0));
    driver
}

#[test]
fn a_late_record_that_finds_some_matches_is_only_a_dropped_record() {
    for join in JOINS {
        let driver = send_late(&defaults(), join);
        assert_eq!((results(&driver), sorted_drops(&driver)), (vec![], vec![100]));
    }
}

#[test]
fn in_arrival_order_it_also_has_the_results_of_java() {
    for join in JOINS {
        let driver = send_late(&arrival(), join);
        assert_eq!((results(&driver), sorted_drops(&driver)), (vec![102], vec![100]));
    }
}

#[test]
fn a_required_distance_makes_no_punctual_record_late() {
    let earlier = JoinWindows::of(HOUR)
        .earlier_by_at_least(10 * MINUTE)
        .grace(Duration::ZERO);
    let later = JoinWindows::of(HOUR)
        .later_by_at_least(10 * MINUTE)
        .grace(Duration::ZERO);
    for (windows, first, second) in [(earlier, "other", "in"), (later, "in", "other")] {
        let mut driver = start(&defaults(), |b| {
            let (left, right) = (b.stream::<String, i64>("in"), b.stream::<String, i64>("other"));
            left.join(&right, |_, a, b| a + b, windows.grace(Duration::ZERO))
                .to("out");
        });
        pipe(&mut driver, first, "acme", 7, time(10, 0));
        pipe(&mut driver, first, "zeta", 1, time(10, 30));
        pipe(&mut driver, second, "zeta", 2, time(10, 30));
        pipe(&mut driver, second, "acme", 100, time(10, 30));
        assert_eq!((results(&driver), sorted_drops(&driver)), (vec![107], vec![]));
    }
}

#[test]
fn a_late_record_of_a_self_join_is_written_once() {
    let mut driver = start(&defaults(), |b| {
        let usage = b.stream::<String, i64>("in");
        usage.join(&usage, |_, a, b| a + b, windows().before(MINUTE)).to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "in", "acme", 100, time(10, 5));
    assert_eq!((results(&driver), sorted_drops(&driver)), (vec![14], vec![100]));
}

#[test]
fn a_lookup_before_the_history_is_a_dropped_record_in_a_left_join_too() {
    for (config, expected) in [(defaults(), vec![]), (arrival(), vec![100])] {
        let mut driver = start(&config, |b| {
            let store = Materialized::<String, i64>::named("versions").versioned(HOUR);
            let prices = b.table_with("prices", Consumed::default(), store);
            let usage = b.stream::<String, i64>("in");
            usage
                .left_join_table(&prices, |_, units, price| units * price.unwrap_or(&1))
                .to("out");
        });
        pipe(&mut driver, "prices", "acme", 3, time(9, 0));
        pipe(&mut driver, "prices", "acme", 5, time(12, 0));
        pipe(&mut driver, "prices", "acme", 7, time(20, 0));
        pipe(&mut driver, "in", "acme", 100, time(10, 0));
        assert_eq!((results(&driver), sorted_drops(&driver)), (expected, vec![100]));
    }
}

#[test]
fn later_records_release_an_unmatched_one_after_a_delay_without_a_bound() {
    let mut driver = start(&log_time(), |b| {
        let other = b.stream::<String, i64>("other");
        let late = other.late(&other.drop_duplicates(MINUTE, "seen"));
        let store = Materialized::<String, i64>::named("versions").versioned(DAY);
        let prices = b.table_with("prices", Consumed::default(), store);
        let held = late.left_join_table_with(&prices, |_, units, _| *units, Joined::default().grace(HOUR));
        let usage = b.stream::<String, i64>("in");
        usage.left_join(&held, |_, units, _| *units, windows()).to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(72, 0));
    wait_until(&mut driver, time(75, 0));
    pipe(&mut driver, "in", "acme", 0, time(75, 0));
    wait_until(&mut driver, time(75, 1));
    assert_eq!(results(&driver), [7]);
}

#[test]
fn a_foreign_row_whose_bytes_are_empty_is_joined() {
    let mut driver = start(&defaults(), |b| {
        let (orders, prices) = (b.table::<String, i64>("in"), b.table::<String, String>("prices"));
        let plan = |_: &String, _: &i64| Some("free".to_owned());
        let joined = orders.join_foreign_key(&prices, plan, |_, units, _| *units);
        joined.to_stream().to("out");
    });
    let prices = TestInput::<String, String>::of("prices");
    prices.pipe(&mut driver, "free", String::new(), T).unwrap();
    pipe(&mut driver, "in", "order", 7, T);
    assert_eq!(results(&driver), [7]);
}
