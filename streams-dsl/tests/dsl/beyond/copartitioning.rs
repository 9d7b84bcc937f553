//! Join inputs that disagree about a key's partition stop the application instead of missing records.

use streams_core::test_driver::join_misses;
use streams_dsl::prelude::*;
use streams_dsl::serdes::{Long, Serde, SerdeError, Utf8};
use streams_dsl::{Partitions, Repartitioned};

use crate::common::built;

const KEYS: usize = 40;

type Stream = KStream<String, i64>;
type Table = KTable<String, i64>;

fn by_last_digit(_: &str, key: &String, _: &Option<i64>, count: i32) -> Partitions {
    Partitions::One(i32::from(*key.as_bytes().last().unwrap()) % count)
}

/// Copies `raw-NAME` to `NAME` with a custom partitioner, as another application would.
fn misplace(builder: &StreamsBuilder, name: &str) {
    let raw = builder.stream::<String, Option<i64>>(format!("raw-{name}").as_str());
    raw.to_with(name, Produced::default().partitioned_by(by_last_digit));
}

/// Pipes a price and then an event for each key, and returns the number of results.
fn charged(topology: &Topology, prices: &str, events: &str) -> Result<usize, String> {
    let options = DriverOptions {
        partitions: ["prices", "events"].map(|topic| (topic.to_owned(), 4)).into(),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(topology, options).unwrap();
    for (time_ms, topic) in [(0, prices), (1, events)] {
        for number in 0..KEYS {
            let piped = TestInput::<String, i64>::of(topic).pipe(&mut driver, format!("item-{number}"), 1, time_ms);
            piped.map_err(|error| error.to_string())?;
        }
    }
    Ok(driver.read_all("out").len())
}

fn charge(events: &Stream, prices: &Table) {
    events.join_table(prices, |_, units, price| units * price).to("out");
}

/// Every operation that matches two inputs by key, with the results it emits for each key.
const JOINS: [(fn(&StreamsBuilder), usize); 6] = [
    (|b| charge(&b.stream("events"), &b.table("prices")), 1),
    (
        |b| {
            charge(
                &b.stream("events").select_key(|key: &String, _| key.clone()),
                &b.table("prices"),
            )
        },
        1,
    ),
    (
        |b| {
            let (events, prices): (Stream, Stream) = (b.stream("events"), b.stream("prices"));
            events
                .join(
                    &prices,
                    |_, units, price| units * price,
                    JoinWindows::of(HOUR).grace(Duration::ZERO),
                )
                .to("out");
        },
        1,
    ),
    (
        |b| {
            let (events, prices): (Table, Table) = (b.table("events"), b.table("prices"));
            events
                .join(&prices, |_, units, price| units * price)
                .to_stream()
                .to("out");
        },
        1,
    ),
    (
        |b| {
            let (events, prices): (Table, Table) = (b.table("events"), b.table("prices"));
            let joined = events.join_foreign_key(&prices, |key, _| Some(key.clone()), |_, units, price| units * price);
            joined.to_stream().to("out");
        },
        1,
    ),
    (
        |b| {
            let (events, prices): (Stream, Stream) = (b.stream("events"), b.stream("prices"));
            let add = |_: &String, value: &i64, sum: i64| sum + value;
            let both = events.group_by_key().cogroup(add).cogroup(&prices.group_by_key(), add);
            both.aggregate(|| 0, "sums").to_stream().to("out");
        },
        2,
    ),
];

#[test]
fn every_join_stops_when_one_input_has_another_partitioner() {
    for (number, (join, results)) in JOINS.into_iter().enumerate() {
        assert_eq!(
            charged(&built(join), "prices", "events"),
            Ok(KEYS * results),
            "join {number}"
        );
        let topology = built(|b| {
            misplace(b, "prices");
            join(b);
        });
        let error = charged(&topology, "raw-prices", "events").expect_err(&format!("join {number}"));
        assert!(error.contains("the keys of prices do not fit murmur2"), "{error}");
    }
}

#[test]
fn inputs_that_share_a_custom_partitioner_are_joined() {
    let topology = built(|b| {
        misplace(b, "prices");
        misplace(b, "events");
        charge(&b.stream("events"), &b.table("prices"));
    });
    assert_eq!(charged(&topology, "raw-prices", "raw-events"), Ok(KEYS));
}

#[test]
fn each_printed_remedy_works() {
    let topology = |misplaced: &str, join: fn(Stream, Table)| {
        built(|b| {
            misplace(b, misplaced);
            join(b.stream("events"), b.table("prices"));
        })
    };
    let mut unfixed = topology("prices", |events, prices| charge(&events, &prices));
    let error = charged(&unfixed, "raw-prices", "events").unwrap_err();
    assert!(
        error.contains(r#"`.repartition("prices-by-key")` on the table of prices"#),
        "{error}"
    );
    let fixed = topology("prices", |events, prices| {
        charge(&events, &prices.repartition("prices-by-key"))
    });
    assert_eq!(charged(&fixed, "raw-prices", "events"), Ok(KEYS));

    assert!(error.contains(r#"`assume_copartitioned("prices")`"#), "{error}");
    unfixed.assume_copartitioned("prices");
    assert!(charged(&unfixed, "raw-prices", "events").unwrap() < KEYS);

    let unfixed = topology("events", |events, prices| charge(&events, &prices));
    let error = charged(&unfixed, "prices", "raw-events").unwrap_err();
    assert!(error.contains("`.repartition()` on the stream of events"), "{error}");
    let fixed = topology("events", |events, prices| charge(&events.repartition(), &prices));
    assert_eq!(charged(&fixed, "prices", "raw-events"), Ok(KEYS));
}

#[test]
fn a_custom_partitioner_on_one_repartition_topic_stops_unless_it_sends_copies() {
    let with = |partitioner: fn(&str, &String, &Option<i64>, i32) -> Partitions| {
        let topology = built(|b| {
            let prices = b
                .stream("prices")
                .repartition_with(Repartitioned::named("own").partitioned_by(partitioner));
            charge(&b.stream("events"), &prices.to_table("table"));
        });
        charged(&topology, "prices", "events")
    };
    let error = with(by_last_digit).unwrap_err();
    assert!(
        error.contains("give repartition topic app-own-repartition the same partitioner"),
        "{error}"
    );
    assert_eq!(with(|_, _, _, _| Partitions::Default), Ok(KEYS));
    assert_eq!(with(|_, _, _, count| Partitions::Each((0..count).collect())), Ok(KEYS));
}

/// Writes the same keys as `Utf8` with other bytes.
struct Quoted;

impl Serde<String> for Quoted {
    fn serialize(&self, topic: &str, key: &String, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        Utf8.serialize(topic, &format!("'{key}'"), out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<String, SerdeError> {
        let quoted: String = Utf8.deserialize(topic, bytes)?;
        Ok(quoted.trim_matches('\'').to_owned())
    }
}

#[test]
fn different_key_formats_stop_although_both_inputs_use_murmur2() {
    let external = built(|b| {
        b.stream("raw-events").to_with("events", Produced::with(Quoted, Long));
        charge(
            &b.stream_with("events", Consumed::with(Quoted, Long)),
            &b.table("prices"),
        );
    });
    let error = charged(&external, "prices", "raw-events").unwrap_err();
    assert!(error.contains("the keys of events do not fit murmur2"), "{error}");
    let internal = built(|b| {
        let events = b.stream("events").repartition_with(Repartitioned::with(Quoted, Long));
        charge(&events, &b.table("prices"));
    });
    let error = charged(&internal, "prices", "events").unwrap_err();
    assert!(error.contains("the same partitioner and key serde"), "{error}");
}

#[test]
fn records_without_a_row_are_counted() {
    let topology = built(|b| {
        let events: Stream = b.stream("events");
        charge(&events, &b.table("prices"));
        let taxes = b.global_table::<String, i64>("taxes");
        events
            .left_join_global(&taxes, |key, _| key.clone(), |_, units, _| *units)
            .to("taxed");
    });
    let mut driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap();
    for (topic, key) in [
        ("prices", "tea"),
        ("taxes", "tea"),
        ("events", "tea"),
        ("events", "ink"),
    ] {
        TestInput::<String, i64>::of(topic)
            .pipe(&mut driver, key, 1, 0)
            .unwrap();
    }
    assert_eq!(join_misses(&driver), 2);
}

#[test]
fn merged_aggregation_inputs_stop_only_if_they_share_keys() {
    let counted = |prefix: &'static str| {
        let topology = built(|b| {
            let raw = b.stream::<String, Option<i64>>("raw-prices");
            let renamed = raw.select_key(move |key, _| format!("{prefix}{key}"));
            renamed.to_with("prices", Produced::default().partitioned_by(by_last_digit));
            let (events, prices): (Stream, Stream) = (b.stream("events"), b.stream("prices"));
            events
                .merge(&prices)
                .group_by_key()
                .count("counts")
                .to_stream()
                .to("out");
        });
        charged(&topology, "raw-prices", "events")
    };
    assert_eq!(counted("other-"), Ok(2 * KEYS));
    let error = counted("").unwrap_err();
    assert!(error.contains("aggregation counts would miss records"), "{error}");
}

#[test]
fn heartbeats_in_every_partition_of_a_stream_are_no_mismatch() {
    let topology = built(|b| {
        let raw = b.stream::<String, i64>("raw-events");
        raw.to("events");
        let everywhere = Produced::default().partitioned_by(|_, _, _, count| Partitions::Each((0..count).collect()));
        raw.select_key(|_, _| "heartbeat".to_owned())
            .to_with("events", everywhere);
        let events: Stream = b.stream("events");
        charge(&events.filter(|key, _| key != "heartbeat"), &b.table("prices"));
    });
    assert_eq!(charged(&topology, "prices", "raw-events"), Ok(KEYS));
}

#[test]
fn repartitioned_table_loads_first_even_in_the_task_that_feeds_it() {
    let topology = built(|b| {
        // Both sides use the taxes, which puts the table's source and its reader in one sub-topology.
        let (prices, taxes): (Table, Table) = (b.table("prices"), b.table("taxes"));
        let gross = prices.left_join(&taxes, |_, price, _| *price).repartition("gross");
        let events: Stream = b.stream("events");
        charge(&events.left_join_table(&taxes, |_, units, _| *units), &gross);
    });
    // The price and the event wait for the silent taxes, and then are read together.
    let mut options = DriverOptions {
        commit_each: false,
        ..DriverOptions::default()
    };
    options.settings.max_task_idle_ms = 1_000;
    let mut driver = TopologyTestDriver::new(&topology, options).unwrap();
    for (topic, time_ms) in [("prices", 0), ("events", 1)] {
        TestInput::<String, i64>::of(topic)
            .pipe(&mut driver, "tea", 1, time_ms)
            .unwrap();
    }
    for _ in 0..4 {
        driver.advance_wall_clock_time(2 * SECOND).unwrap();
    }
    assert_eq!(driver.read_all("out").len(), 1);
}
