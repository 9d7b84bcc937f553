//! A version that arrives after a join has looked up its time is counted, and can be read as a stream.

use super::formats::entry;
use super::*;
use crate::common::{longs, pipe};

/// A price's value is `minute * 100 + cents`: it applies from that minute on.
fn by_minute() -> Consumed<String, i64> {
    Consumed::default().timestamps_by(|_, price, _| time(72, price / 100))
}

fn versions() -> Materialized<String, i64> {
    Materialized::named("versions").versioned(DAY)
}

fn bill(b: &StreamsBuilder, prices: &KTable<String, i64>, joined: Joined<String, i64>) {
    let (usage, cents) = (b.stream::<String, i64>("in"), prices.map_values(|_, price| price % 100));
    let amounts = usage.join_table_with(&cents, |_, units, cents| units * cents, joined);
    amounts.to("out");
    prices.late_versions().to("late");
}

fn versioned(b: &StreamsBuilder) {
    bill(b, &b.table_with("prices", by_minute(), versions()), Joined::default());
}

fn scheduled(b: &StreamsBuilder) {
    bill(
        b,
        &b.scheduled_table("prices", by_minute(), versions()),
        Joined::default(),
    );
}

fn send(driver: &mut TopologyTestDriver, topic: &str, key: &str, value: i64, minute: i64) {
    wait_until(driver, time(72, minute));
    pipe(driver, topic, key, value, time(72, minute));
}

fn counted(driver: &TopologyTestDriver) -> u64 {
    let problems = driver.problems().into_iter();
    problems
        .filter(|it| it.name == "late-versions")
        .map(|it| it.count)
        .sum()
}

fn late_values(driver: &TopologyTestDriver) -> Vec<Option<i64>> {
    longs(driver, "late").into_iter().map(|(_, value, _)| value).collect()
}

#[test]
fn a_backdated_price_is_reported_once_in_every_order() {
    for config in [defaults(), log_time(), arrival()] {
        for build in [versioned, scheduled] {
            let mut driver = start(&config, build);
            send(&mut driver, "prices", "gb", 3, 0);
            send(&mut driver, "in", "gb", 7, 60);
            driver.restart().unwrap();
            wait_until(&mut driver, time(72, 90));
            driver.crash_after(1);
            send(&mut driver, "prices", "gb", 3_005, 90);
            send(&mut driver, "in", "gb", 7, 100);
            assert_eq!((results(&driver), driver.crashes()), (vec![21, 35], 1));
            assert_eq!(longs(&driver, "late"), [("gb".to_owned(), Some(3_005), time(72, 30))]);
            assert_eq!((counted(&driver), dropped(&driver)), (1, vec![]));
        }
    }
}

#[test]
fn a_version_that_changes_no_lookup_is_not_reported() {
    for config in [defaults(), log_time(), arrival()] {
        for build in [versioned, scheduled] {
            let mut driver = start(&config, build);
            send(&mut driver, "prices", "gb", 3, 0);
            send(&mut driver, "in", "gb", 7, 60);
            // It is sent again, belongs to a new key, is delayed but follows the lookup, is on time, or applies tomorrow.
            for (key, price) in [("gb", 3), ("cpu", 1_002), ("gb", 6_104), ("gb", 9_005), ("gb", 150_006)] {
                send(&mut driver, "prices", key, price, 90);
            }
            send(&mut driver, "in", "gb", 7, 100);
            assert_eq!(
                (results(&driver), late_values(&driver), counted(&driver)),
                (vec![21, 35], vec![], 0)
            );
        }
    }
}

#[test]
fn a_row_that_was_missed_a_deletion_and_an_expired_version_are_reported() {
    for config in [defaults(), log_time(), arrival()] {
        let mut driver = start(&config, |b| {
            // Zero cents delete the row.
            let rows = b.stream_with("prices", by_minute());
            let rows = rows.map_values(|_, price| Some(*price).filter(|price| price % 100 != 0));
            let stored = Materialized::named("versions").versioned(HOUR);
            bill(b, &rows.to_table(stored), Joined::default());
        });
        send(&mut driver, "prices", "gb", 3, 0);
        send(&mut driver, "in", "gb", 7, 40);
        send(&mut driver, "in", "cpu", 7, 50);
        for (key, price) in [
            ("cpu", 5_002),
            ("gb", 3_000),
            ("never", 3_000),
            ("disk", 20_001),
            ("gb", 1_004),
        ] {
            send(&mut driver, "prices", key, price, 200);
        }
        assert_eq!(
            (late_values(&driver), counted(&driver)),
            (vec![Some(5_002), None, Some(1_004)], 3)
        );
        assert_eq!(dropped_units(&driver), [(DropReason::Expired, 1_004)]);
    }
}

#[test]
fn a_grace_period_keeps_a_slow_table_from_being_late() {
    for config in [defaults(), log_time(), arrival()] {
        let mut driver = start(&config, |b| {
            let prices = b.table_with("prices", by_minute(), versions());
            bill(b, &prices, Joined::default().grace(10 * MINUTE));
        });
        send(&mut driver, "prices", "gb", 3, 0);
        send(&mut driver, "in", "gb", 7, 60);
        send(&mut driver, "prices", "gb", 5_905, 65);
        send(&mut driver, "in", "gb", 0, 80);
        send(&mut driver, "prices", "gb", 6_006, 85);
        assert_eq!((results(&driver), late_values(&driver)), (vec![35], vec![Some(6_006)]));
    }
}

#[test]
fn a_late_version_is_counted_without_a_stream() {
    let mut driver = start(&log_time(), |b| {
        let (usage, prices) = (b.stream::<String, i64>("in"), b.stream_with("prices", by_minute()));
        let as_of = AsOf::stored_in("versions", DAY);
        usage
            .join_as_of(&prices, |_, units, price| units * price, as_of)
            .to("out");
    });
    send(&mut driver, "prices", "gb", 3, 0);
    send(&mut driver, "in", "cpu", 7, 50);
    send(&mut driver, "in", "gb", 7, 60);
    send(&mut driver, "prices", "gb", 3_005, 90);
    assert_eq!(counted(&driver), 1);
    // The fixture of the entries. Never change them.
    let entries = ["looked~versions", "missed~versions"].map(|key| entry(&driver, "in", key));
    assert_eq!(entries, [Some(time(72, 60)), Some(time(72, 50))]);
}

#[test]
fn neither_the_current_row_nor_a_record_s_own_lookup_makes_a_version_late() {
    let mut driver = start(&defaults(), |b| {
        let readings = b.stream::<String, i64>("in");
        let delayed = readings.map_values(|_, reading| *reading);
        let last = readings.map_values(|_, reading| Some(*reading)).to_table(versions());
        let used = delayed.left_join_table(&last, |_, reading, last| reading - last.unwrap_or(&0));
        used.to("out");
        let names = b.table_with("prices", by_minute(), Materialized::named("names").versioned(DAY));
        readings.join_table(&names.latest(), |_, _, name| *name).to("named");
    });
    send(&mut driver, "prices", "gb", 3, 0);
    send(&mut driver, "in", "gb", 7, 10);
    send(&mut driver, "in", "gb", 9, 20);
    send(&mut driver, "prices", "gb", 504, 30);
    assert_eq!((results(&driver), counted(&driver)), (vec![7, 2], 0));
}
