//! Final results of several inputs whose clocks follow no watermark.

use std::time::Duration;

use streams_core::TopicPartition;
use streams_core::codec::{CommitMetadata, WindowKey};
use streams_core::fetch::{PartitionBatch, PartitionId};
use streams_core::reshard::{Facts, Plan, ReshardBlocker};
use streams_core::topology::{InternalTopicDefaults, plan_of};
use streams_core::upgrade::GroupOffset;

use super::processors::with_store;
use super::window_joins::{add, sums, suppressed};
use super::*;
use crate::common::pipe;

type Combination = fn(&Stream, &Stream) -> Sums;

/// Each adds up two streams by the hour, with four hours of grace for the second.
const COMBINATIONS: [Combination; 5] = [
    |a, b| final_sums(hours(a, 0), "a").outer_join(&final_sums(hours(b, 4), "b"), add),
    |a, b| suppressed(&sums(a, 0, "a")).outer_join(&suppressed(&sums(b, 4, "b")), add),
    |a, b| suppressed(&sums(a, 0, "a").outer_join(&sums(b, 4, "b"), add)),
    |a, b| suppressed(&sums(a, 0, "a").outer_join(&final_sums(hours(b, 4), "b"), add)),
    |a, b| {
        let sum = |_: &String, units: &i64, sum: i64| sum + units;
        let both = a.group_by_key().cogroup(sum).cogroup(&b.group_by_key(), sum);
        let windows = TimeWindows::of(HOUR).grace(4 * HOUR);
        suppressed(&both.windowed_by(windows).aggregate(|| 0, "both"))
    },
];

fn topology(combine: Combination) -> impl FnOnce(&StreamsBuilder) {
    move |b| drop(units(&combine(&b.stream("in"), &b.stream("other"))).to("out"))
}

fn wait(driver: &mut TopologyTestDriver, seconds: i64) {
    for _ in 0..seconds / 10 {
        driver.advance_wall_clock_ms(10_000).unwrap();
    }
}

#[test]
fn a_slower_input_repeats_no_final_result() {
    for (at, combine) in COMBINATIONS.into_iter().enumerate() {
        let mut driver = start(&arrival(), topology(combine));
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "in", "acme", 0, time(20, 0));
        driver.restart().unwrap();
        for _ in 0..10 {
            pipe(&mut driver, "other", "acme", 10, time(10, 0));
            wait(&mut driver, 50);
        }
        pipe(&mut driver, "other", "acme", 0, time(20, 0));
        assert_eq!(results(&driver), [107], "combination {at}");
    }
}

#[test]
fn a_silent_input_blocks_no_final_result() {
    for (at, combine) in COMBINATIONS.into_iter().enumerate() {
        let mut driver = start(&arrival(), topology(combine));
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        pipe(&mut driver, "in", "acme", 5, time(20, 0));
        wait(&mut driver, 120);
        assert_eq!(results(&driver), [7], "combination {at}");
        driver.restart().unwrap();
        pipe(&mut driver, "other", "acme", 100, time(10, 10));
        wait(&mut driver, 120);
        assert_eq!(results(&driver), [7], "combination {at}");
        assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)], "combination {at}");
    }
}

#[test]
fn a_silent_input_is_awaited_while_it_holds_units_upstream() {
    for held in [Some(100), None] {
        let mut driver = start(&arrival(), |b| {
            let delayed = units(&final_sums(hours(&b.stream("other"), 0), "first"));
            units(&COMBINATIONS[0](&b.stream("in"), &delayed)).to("out");
        });
        pipe(&mut driver, "in", "acme", 7, time(10, 10));
        if let Some(units) = held {
            pipe(&mut driver, "other", "acme", units, time(10, 10));
        }
        pipe(&mut driver, "in", "acme", 0, time(20, 0));
        wait(&mut driver, 120);
        if held.is_some() {
            pipe(&mut driver, "other", "acme", 0, time(20, 0));
            wait(&mut driver, 120);
        }
        assert_eq!(
            (results(&driver), driver.dropped_records()),
            (vec![7 + held.unwrap_or(0)], 0)
        );
    }
}

#[test]
fn an_input_of_late_records_repeats_and_blocks_no_final_result() {
    for (at, combine) in COMBINATIONS.into_iter().enumerate() {
        let mut driver = start(&defaults(), |b| {
            let input = b.stream::<String, i64>("in");
            let punctual = input.drop_duplicates(DuplicatesWithin::of(MILLISECOND), "seen");
            units(&combine(&punctual, &input.late(&punctual))).to("out");
        });
        for (units, hour, minute) in [(7, 10, 10), (0, 12, 0), (100, 10, 20), (0, 20, 0), (5, 10, 30)] {
            pipe(&mut driver, "in", "acme", units, time(hour, minute));
        }
        assert_eq!(results(&driver), [107], "combination {at}");
        assert_eq!(dropped_units(&driver), [(DropReason::Late, 5)], "combination {at}");
    }
}

#[test]
fn a_suppress_that_cannot_follow_its_windows_is_rejected_in_arrival_order() {
    let build = |b: &StreamsBuilder| {
        let limited = sums(&b.stream("in"), 0, "sums").suppress(Suppressed::until_time_limit(HOUR));
        units(&suppressed(&limited)).to("out");
    };
    let error = try_start(&arrival(), 1, build).err().unwrap().to_string();
    assert!(error.contains("processing.order=event_time"), "{error}");
    assert!(try_start(&defaults(), 1, build).is_ok());
}

#[test]
fn a_reshard_skips_no_window_that_a_join_awaits() {
    let topology = built(topology(COMBINATIONS[0])).with_time_settings(&defaults());
    let planned = plan_of(&topology, "new", &InternalTopicDefaults::default()).unwrap();
    let mut facts = Facts {
        application_id: "old".into(),
        ..Facts::default()
    };
    for (topic, partitions) in [("in", 3), ("other", 3), ("old-a-changelog", 2), ("old-b-changelog", 2)] {
        facts.partitions.insert(topic.into(), partitions);
    }
    // `a` has emitted the hour that ends at 11:00 in both tasks, and `b` only in the second.
    for (partition, hour) in [(0, 14), (1, 15)] {
        let mut clocks = CommitMetadata::default();
        clocks.raise("a", time(hour, 30));
        clocks.raise("b", time(hour - 4, 30));
        facts.offsets.extend(["in", "other"].map(|topic| GroupOffset {
            topic: topic.into(),
            partition,
            offset: 1,
            leader_epoch: -1,
            metadata: clocks.encode().unwrap(),
        }));
    }
    let plan = Plan::of(&topology, &planned, &facts).unwrap();
    let moved = plan.moves.iter().find(|it| it.from == "old-a-changelog").unwrap();
    let is_refused = |hour| {
        let key = WindowKey {
            key: keys_of_two_partitions()[0].as_bytes(),
            start_ms: time(hour, 0),
            sequence: 0,
        };
        let mut batch = PartitionBatch::new(PartitionId(0), 0);
        assert!(batch.push(0, T, -1, Some(&key.to_changelog_key()), Some(b"7"), []));
        let routed = moved
            .rows()
            .next(&TopicPartition::new("log", 0), &batch.get(0).unwrap());
        matches!(routed, Err(ReshardBlocker::OpenWindow { .. }))
    };
    assert_eq!([9, 10, 11].map(is_refused), [false, true, false]);
}

#[test]
fn a_final_result_overtakes_no_buffering_processor() {
    let error = |config: StreamsConfig, connect: &Connect, combine: Combination| {
        let started = try_start(&config, 1, |b| {
            let held = with_store(b, connect.clone());
            units(&combine(&held, &b.stream("other"))).to("out");
        });
        started.err().map(|error| error.to_string()).unwrap_or_default()
    };
    let [at_once, bounded, unbounded] =
        [Duration::ZERO, 5 * MINUTE, Duration::MAX].map(|delay| Connect::default().with_max_delay(delay));
    for combine in COMBINATIONS {
        assert!(error(defaults(), &unbounded, combine).contains("with_max_delay"));
        for connect in [&bounded, &unbounded, &Connect::default()] {
            assert!(error(arrival(), connect, combine).contains("processing.order=event_time"));
        }
        for (config, connect) in [(defaults(), &bounded), (arrival(), &at_once)] {
            assert_eq!(error(config, connect, combine), "");
        }
    }
}
