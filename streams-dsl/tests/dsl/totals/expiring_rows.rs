//! A table with a TTL deletes its rows in event time, and emits their tombstones.

mod edits;
mod formats;
mod model;

use super::*;
use crate::common::{longs, pipe};

type Change = (String, Option<i64>, i64);

fn orders() -> [StreamsConfig; 3] {
    [defaults(), log_time(), arrival()]
}

/// Pipes a record at the moment that it happens.
fn send(driver: &mut TopologyTestDriver, topic: &str, key: &str, value: impl Into<Option<i64>>, minute: i64) {
    wait_until(driver, time(72, minute));
    pipe(driver, topic, key, value, time(72, minute));
}

fn change(key: &str, value: impl Into<Option<i64>>, minute: i64) -> Change {
    (key.to_owned(), value.into(), time(72, minute))
}

fn for_an_hour(name: &str) -> Materialized<String, i64> {
    Materialized::named(name).ttl(HOUR)
}

fn prices(b: &StreamsBuilder) -> KTable<String, i64> {
    b.table_with("prices", Consumed::default(), for_an_hour("rows"))
}

fn sums(b: &StreamsBuilder, stored: Materialized<String, i64>) -> KTable<String, i64> {
    let grouped = b.stream::<String, i64>("in").group_by_key();
    grouped.reduce(|_, units, sum| sum + units, stored)
}

#[test]
fn a_row_of_a_quiet_table_is_gone_for_joins_groups_outputs_and_queries() {
    for config in orders() {
        let mut driver = start(&config, |b| {
            let (prices, usage) = (prices(b), b.stream::<String, i64>("in"));
            prices.to_stream().to("changes");
            let priced = usage.left_join_table(&prices, |_, units, price| units * price.unwrap_or(&-1));
            priced.to("out");
            let all = prices.group_by(|_, price| ("all".to_owned(), *price));
            all.count("known").to_stream().to("known");
            let names = b.table::<String, i64>("other");
            names
                .join(&prices, |_, name, price| name + price)
                .to_stream()
                .to("both");
        });
        send(&mut driver, "other", "gb", 100, 0);
        send(&mut driver, "prices", "gb", 3, 1);
        send(&mut driver, "in", "gb", 7, 60);
        driver.restart().unwrap();
        assert!(driver.key_value::<String, i64>("rows", &"gb".into()).unwrap().is_some());
        send(&mut driver, "in", "gb", 7, 61);
        assert_eq!(results(&driver), [21, -7]);
        assert_eq!(longs(&driver, "changes"), [change("gb", 3, 1), change("gb", None, 61)]);
        assert_eq!(longs(&driver, "known"), [change("all", 1, 1), change("all", 0, 61)]);
        assert_eq!(longs(&driver, "both"), [change("gb", 103, 1), change("gb", None, 61)]);
        let store = driver.store::<String, i64>("rows").unwrap();
        assert_eq!(store.get(&"gb".into()).unwrap().result, None);
    }
}

#[test]
fn in_log_time_order_a_row_expires_without_input() {
    let mut driver = start(&log_time(), |b| {
        prices(b).to_stream().to("out");
    });
    send(&mut driver, "prices", "gb", 3, 0);
    wait_until(&mut driver, time(72, 59));
    assert_eq!(longs(&driver, "out"), [change("gb", 3, 0)]);
    wait_until(&mut driver, time(72, 61));
    assert_eq!(longs(&driver, "out"), [change("gb", 3, 0), change("gb", None, 60)]);
}

#[test]
fn a_cache_hides_neither_the_last_sum_nor_its_tombstone() {
    for config in [defaults(), arrival()] {
        let mut options = DriverOptions::of(&config);
        (options.commit_each, options.settings) = (false, crate::common::cached().settings);
        let topology = built(|b| {
            sums(b, for_an_hour("sums")).to_stream().to("out");
        });
        let mut driver = TopologyTestDriver::new(&topology, options).unwrap();
        // All records are in one commit.
        let write = |driver: &mut TopologyTestDriver| {
            for (units, minute) in [(1, 0), (2, 10), (4, 70), (8, 80)] {
                pipe(driver, "in", "acme", units, time(72, minute));
            }
            Ok(())
        };
        driver.with_backlog(write).unwrap();
        let expected = [change("acme", 3, 10), change("acme", None, 70), change("acme", 12, 80)];
        assert_eq!(longs(&driver, "out"), expected);
    }
}

#[test]
fn every_step_that_stores_a_table_takes_a_ttl() {
    type Build = fn(&StreamsBuilder) -> KTable<String, i64>;
    fn plain(b: &StreamsBuilder) -> KTable<String, i64> {
        b.table("in")
    }
    fn unnamed() -> Materialized<String, i64> {
        Materialized::unnamed().ttl(HOUR)
    }
    let steps: [Build; 8] = [
        |b| b.table_with("in", Consumed::default(), unnamed()),
        |b| b.stream::<String, Option<i64>>("in").to_table(unnamed()),
        |b| plain(b).map_values_with(|_, value| *value, unnamed()),
        |b| plain(b).filter_with(|_, _| true, for_an_hour("kept")),
        |b| plain(b).repartition(for_an_hour("moved")),
        |b| plain(b).left_join_with(&b.table::<String, i64>("other"), |_, left, _| *left, unnamed()),
        |b| {
            let (other, joined) = (b.table::<String, i64>("other"), TableJoined::default());
            plain(b).left_join_foreign_key_with(
                &other,
                |key, _| Some(key.clone()),
                |_, left, _| *left,
                joined,
                unnamed(),
            )
        },
        |b| {
            let [one, other] = ["other", "in"].map(|topic| b.stream::<String, i64>(topic).group_by_key());
            let add = |_: &String, units: &i64, sum: i64| sum + units;
            one.cogroup(add).cogroup(&other, add).aggregate(|| 0, unnamed())
        },
    ];
    for config in orders() {
        for (at, step) in steps.into_iter().enumerate() {
            let mut driver = start(&config, |b| {
                step(b).to_stream().to("out");
            });
            send(&mut driver, "in", "acme", 7, 0);
            driver.restart().unwrap();
            send(&mut driver, "in", "zeta", 1, 90);
            let expected = [change("acme", 7, 0), change("acme", None, 60), change("zeta", 1, 90)];
            assert_eq!(longs(&driver, "out"), expected, "step {at}");
        }
    }
}

#[test]
fn a_distinct_item_counts_until_an_hour_after_its_latest_record() {
    for config in orders() {
        let mut driver = start(&config, |b| {
            let logins = b.stream::<String, i64>("in").group_by_key();
            let active = logins.count_distinct(|_, user| *user, for_an_hour("active"));
            active.to_stream().to("out");
        });
        for (user, minute) in [(1, 0), (2, 10), (1, 30), (2, 80)] {
            send(&mut driver, "in", "acme", user, minute);
        }
        driver.restart().unwrap();
        send(&mut driver, "in", "zeta", 1, 100);
        send(&mut driver, "in", "zeta", 1, 150);
        let counts = [
            (Some(1), 0),
            (Some(2), 10),
            (Some(1), 70),
            (Some(2), 80),
            (Some(1), 90),
            (None, 140),
        ];
        let mut found = longs(&driver, "out");
        found.retain(|(key, ..)| key == "acme");
        assert_eq!(found, counts.map(|(count, minute)| change("acme", count, minute)));
    }
}

#[test]
fn a_total_of_final_results_waits_for_the_hours_that_are_still_open() {
    let mut driver = start(&defaults(), |b| {
        let hourly = units(&final_sums(hours(&b.stream("in"), 2), "hourly")).group_by_key();
        let total = hourly.reduce(|_, units, sum| sum + units, for_an_hour("total"));
        total.to_stream().to("out");
    });
    for (units, minute) in [(7, 50), (100, 70), (0, 180), (0, 240), (0, 600)] {
        send(&mut driver, "in", "acme", units, minute);
    }
    let expected = [
        change("acme", 7, 50),
        change("acme", 107, 70),
        change("acme", None, 130),
    ];
    assert_eq!(longs(&driver, "out")[..3], expected);
}

#[test]
fn updates_write_no_timers_and_no_search_passes_a_fired_one() {
    for config in [defaults(), arrival()] {
        let mut driver = start(&config, |b| drop(prices(b)));
        for minute in 0..50 {
            send(&mut driver, "prices", "hot", (minute % 2 == 0).then_some(1), minute);
        }
        assert_eq!(driver.read_all("app-rows-expiry-changelog").len(), 2);
        // A snapshot of rows that are overdue, in descending order.
        for number in (0..20).rev() {
            pipe(&mut driver, "prices", &format!("old-{number:02}"), 1, time(0, number));
        }
        let (mut fired, timers) = (Vec::new(), driver.read_all("app-rows-expiry-changelog"));
        for record in timers.into_iter().filter(|record| record.key.as_ref().unwrap()[0] == 1) {
            assert!(record.key > fired.last().cloned());
            fired.extend(record.key.filter(|_| record.value.is_none()));
        }
        assert_eq!(fired.len(), 20);
    }
}

#[test]
fn a_ttl_that_would_give_wrong_results_is_rejected() {
    fn grouped(b: &StreamsBuilder) -> streams_dsl::KGroupedStream<String, i64> {
        b.stream::<String, i64>("in").group_by_key()
    }
    fn regrouped(b: &StreamsBuilder) -> streams_dsl::KGroupedTable<String, i64> {
        b.table::<String, i64>("in")
            .group_by(|key, value| (key.clone(), *value))
    }
    type Build = fn(&StreamsBuilder);
    let cases: [(&str, Build); 7] = [
        ("it is versioned", |b| {
            drop(b.table_with("in", Consumed::default(), for_an_hour("rows").versioned(DAY)));
        }),
        ("expire with their windows", |b| {
            drop(hours(&b.stream("in"), 0).count(for_an_hour("rows")))
        }),
        ("a global table", |b| {
            drop(b.global_table_with("in", Consumed::default(), for_an_hour("rows")))
        }),
        ("before `group_by`", |b| drop(regrouped(b).count(for_an_hour("rows")))),
        ("before `group_by`", |b| {
            drop(regrouped(b).top_n(1, |value| (*value, ()), Materialized::named("rows").ttl(HOUR)));
        }),
        ("`spread_over`", |b| {
            drop(grouped(b).spread_over(2).count(for_an_hour("rows")))
        }),
        ("at least 1 ms", |b| {
            drop(grouped(b).count(Materialized::named("rows").ttl(Duration::ZERO)))
        }),
    ];
    for (reason, build) in cases {
        let builder = StreamsBuilder::new();
        build(&builder);
        let error = builder.build().err().unwrap().to_string();
        assert!(error.contains("cannot have a TTL") && error.contains(reason), "{error}");
    }
}

struct SetsPrice;

impl Processor<String, i64, String, i64> for SetsPrice {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let rows = cx.key_value_store::<String, i64>("rows")?;
        rows.put(cx, record.key, Some(*record.value), record)?;
        Ok(())
    }
}

#[test]
fn a_row_that_a_processor_writes_expires() {
    for config in orders() {
        let mut driver = start(&config, |b| {
            prices(b).to_stream().to("out");
            let _ = b
                .stream::<String, i64>("in")
                .process_with(|| SetsPrice, Connect::stores(["rows"]));
        });
        send(&mut driver, "prices", "tb", 1, 0);
        send(&mut driver, "in", "gb", 3, 1);
        send(&mut driver, "prices", "tb", 1, 59);
        assert!(driver.key_value::<String, i64>("rows", &"gb".into()).unwrap().is_some());
        send(&mut driver, "prices", "tb", 1, 62);
        assert!(driver.key_value::<String, i64>("rows", &"gb".into()).unwrap().is_none());
        assert!(longs(&driver, "out").contains(&change("gb", None, 61)));
    }
}
