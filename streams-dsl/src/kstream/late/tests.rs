//! The cutoffs that tasks commit predict which redriven records are late.
#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;

use streams_core::TopicPartition;
use streams_core::codec::CommitMetadata;
use streams_core::inspect::{RedriveCheck, RedriveRisk};
use streams_core::processor::DEAD_LETTER_HEADERS;
use streams_core::test_driver::broker_of;

use crate::prelude::*;

const NOW_MS: i64 = 10_000_000;

/// Returns the risk of redriving a record of `in` at each time, after `in` and `other` have reached `NOW_MS`.
fn risks<const N: usize>(
    build: impl FnOnce(&StreamsBuilder),
    (has_cutoffs, has_topology): (bool, bool),
    times_ms: [i64; N],
) -> [Option<RedriveRisk>; N] {
    let builder = StreamsBuilder::new();
    for topic in ["in", "other"] {
        builder.stream::<String, i64>(topic).for_each(|_, _| ());
    }
    build(&builder);
    let topology = builder.build().unwrap();
    let mut driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap();
    for topic in ["other", "in"] {
        let input = TestInput::<String, i64>::of(topic);
        input.pipe(&mut driver, "a", 1, NOW_MS).unwrap();
    }
    let committed = broker_of(&driver).topic_names().filter_map(|topic| {
        let partition = TopicPartition::new(topic, 0);
        let mut metadata = CommitMetadata::decode(&broker_of(&driver).committed(&partition)?.1).unwrap();
        // Earlier releases committed them only with a dead-letter topic.
        metadata
            .entries
            .retain(|key, _| has_cutoffs || !key.starts_with("~late/"));
        Some((partition, metadata))
    });
    let committed: BTreeMap<_, _> = committed.collect();
    let check = RedriveCheck::new("app", committed, has_topology.then_some(&topology));
    let values = ["ProcessingException", "", "", "in", "0", "0"].map(|value| Some(value.as_bytes()));
    let headers: Headers = DEAD_LETTER_HEADERS.into_iter().zip(values).collect();
    times_ms.map(|time_ms| check.check(&FailedRecord::of(None, None, time_ms, &headers).unwrap()))
}

fn grouped(builder: &StreamsBuilder) -> KGroupedStream<String, i64> {
    builder.stream::<String, i64>("in").group_by_key()
}

#[test]
fn each_kind_of_step_commits_its_cutoff() {
    let cases: [(fn(&StreamsBuilder), i64); 5] = [
        (
            |b| {
                drop(
                    grouped(b)
                        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
                        .count("step"),
                )
            },
            7_200_000,
        ),
        (
            |b| {
                drop(
                    grouped(b)
                        .windowed_by(SessionWindows::of(SECOND).grace(Duration::ZERO))
                        .count("step"),
                )
            },
            NOW_MS - 1_000,
        ),
        (
            |b| {
                drop(
                    grouped(b)
                        .windowed_by(SlidingWindows::of(SECOND).grace(Duration::ZERO))
                        .count("step"),
                )
            },
            NOW_MS,
        ),
        (
            |b| {
                let (left, right) = (b.stream::<String, i64>("in"), b.stream::<String, i64>("other"));
                drop(left.join(&right, |_, l, r| l + r, JoinWindows::of(SECOND).grace(Duration::ZERO)));
            },
            NOW_MS - 1_000,
        ),
        (
            |b| {
                let (left, right) = (b.stream::<String, i64>("in"), b.stream::<String, i64>("other"));
                drop(left.join_as_of(&right, |_, l, r| l + r, AsOf::stored_in("step", MINUTE)));
            },
            NOW_MS - 60_000,
        ),
    ];
    for (at, (build, cutoff_ms)) in cases.into_iter().enumerate() {
        for has_topology in [false, true] {
            let found = risks(build, (true, has_topology), [cutoff_ms - 1, cutoff_ms]);
            assert!(
                matches!(found, [Some(RedriveRisk::Late(_)), None]),
                "case {at}: {found:?}"
            );
        }
    }
}

#[test]
fn the_topology_rules_out_steps_that_a_record_cannot_reach() {
    let build = |b: &StreamsBuilder| {
        let other = b.stream::<String, i64>("other").group_by(|_, value| *value);
        drop(
            other
                .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
                .count("step"),
        );
    };
    assert_eq!(
        risks(build, (true, false), [0]),
        [Some(RedriveRisk::Late("step".to_owned()))]
    );
    assert_eq!(risks(build, (true, true), [0]), [None]);
}

#[test]
fn missing_information_is_reported() {
    let hours = |b: &StreamsBuilder| {
        drop(
            grouped(b)
                .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
                .count("step"),
        )
    };
    assert_eq!(
        risks(hours, (false, false), [0, NOW_MS]),
        [Some(RedriveRisk::Unknown), None]
    );
}
