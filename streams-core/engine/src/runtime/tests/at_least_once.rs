//! Tests at-least-once: no failure loses a record, and only records since the last commit are repeated. No
//! transactional effect is ever requested.

use std::sync::Arc;

use streams_state::MemoryDisk;

use super::nodes::{copy, counting};
use super::{World, failure, is_flush};
use crate::config::ProcessingGuarantee;
use crate::error::Error;
use crate::processor::{ErrorHandlers, LogAndContinue};
use crate::runtime::{CoreTotals, Effect, FailureClass, GroupIdentity, Outcome, Reports, Undelivered};
use crate::topology::Topology;
use crate::{TaskId, TopicPartition};

const KEYS: [&str; 5] = ["a", "b", "c", "d", "e"];
const RECORDS: usize = 40;

fn world(topology: &Topology, cache_bytes: usize) -> World {
    let mut world = World::new(topology.clone(), cache_bytes);
    world.settings.guarantee = ProcessingGuarantee::AtLeastOnce;
    world.feed((0..RECORDS).map(|at| (KEYS[at * 7 % 5], 100 + at as i64)));
    world
}

fn started(counts: bool) -> World {
    let mut world = world(&if counts { counting() } else { copy() }, 1 << 20);
    world.start();
    world
}

pub(super) fn is_of_a_transaction(effect: &Effect) -> bool {
    matches!(
        effect,
        Effect::InitTransactions
            | Effect::BeginTransaction
            | Effect::SendOffsets { .. }
            | Effect::CommitTransaction { .. }
            | Effect::AbortTransaction
    )
}

fn run_to_end(world: &mut World) {
    let stopped = world.run(|_, effect| {
        assert!(!is_of_a_transaction(effect), "{effect:?}");
        false
    });
    assert!(!stopped.unwrap());
}

fn is_offsets(effect: &Effect) -> bool {
    matches!(effect, Effect::CommitOffsets { .. })
}

fn totals(world: &World) -> CoreTotals {
    world.process.as_ref().unwrap().core.status().totals
}

/// Returns how often each input record was copied.
fn copies(world: &World) -> Vec<usize> {
    let mut copies = vec![0; RECORDS];
    for (_, _, _, value) in world.all("out") {
        let place: usize = String::from_utf8(value.unwrap()).unwrap().parse().unwrap();
        copies[place] += 1;
    }
    copies
}

fn counted(world: &World) -> Vec<i64> {
    let number = |value: Option<Vec<u8>>| String::from_utf8(value.unwrap()).unwrap().parse().unwrap();
    let counts: Vec<i64> = world.latest("out").into_values().map(number).collect();
    assert_eq!(counts.len(), KEYS.len());
    counts
}

#[test]
fn a_run_without_a_crash_is_exact_and_has_no_transactions() {
    let mut world = world(&copy(), 0);
    world.start();
    run_to_end(&mut world);
    assert_eq!(copies(&world), [1; RECORDS]);
    let mut world = started(true);
    run_to_end(&mut world);
    assert_eq!(counted(&world), [8; 5]);
    assert!(totals(&world).commits > 1);
}

/// The results are acknowledged first, and then the changelogs of both tasks together. The offsets are committed last.
#[test]
fn rule_2_7_commit_order_is_changelog_then_state_then_offsets() {
    let mut world = started(true);
    let mut order = Vec::new();
    world
        .run(|_, effect| {
            if let "send" | "flush" | "apply" | "commit-offsets" = effect.name() {
                order.push(effect.name());
            }
            false
        })
        .unwrap();
    let mut rest = &order[..];
    while !rest.is_empty() {
        let sends = rest.iter().take_while(|name| **name == "send").count();
        let commit = ["flush", "send", "flush", "apply", "commit-offsets"];
        assert_eq!(rest[sends..][..commit.len()], commit, "{order:?}");
        rest = &rest[sends + commit.len()..];
    }
}

#[test]
fn kill_at_any_effect_repeats_only_uncommitted_records() {
    let mut whole = world(&copy(), 0);
    whole.start();
    run_to_end(&mut whole);
    assert!(whole.effects > 40, "the run is too short to prove anything");
    let mut repeated = 0;
    for cut in 0..whole.effects {
        let mut world = world(&copy(), 0);
        world.start();
        assert!(world.run(|effects, _| effects == cut).unwrap());
        let sent = world.all("out").len();
        let committed: i64 = (0..2)
            .filter_map(|partition| world.broker.committed(&TopicPartition::new("in", partition)))
            .map(|(offset, _)| *offset)
            .sum();
        world.kill();
        world.start();
        run_to_end(&mut world);
        let copies = copies(&world);
        assert!(
            copies.iter().all(|times| (1..=2).contains(times)),
            "killed before effect {cut}: {copies:?}"
        );
        let twice = copies.iter().filter(|times| **times == 2).count();
        assert_eq!(
            twice,
            sent - usize::try_from(committed).unwrap(),
            "killed before effect {cut}"
        );
        repeated += twice;
    }
    assert!(repeated > 0, "no cut hit the gap between outputs and offsets");
}

#[test]
fn kill_at_any_effect_never_undercounts_with_any_cache_size() {
    for cache_bytes in [0, 1, 1 << 20] {
        let mut whole = world(&counting(), cache_bytes);
        whole.start();
        run_to_end(&mut whole);
        for cut in 0..whole.effects {
            let mut world = world(&counting(), cache_bytes);
            world.disk = (cut % 2 == 0).then(MemoryDisk::default);
            world.start();
            assert!(world.run(|effects, _| effects == cut).unwrap());
            world.kill();
            world.start();
            run_to_end(&mut world);
            let counts = counted(&world);
            let what = format!("cache {cache_bytes}, killed before effect {cut}: {counts:?}");
            assert!(counts.iter().all(|count| (8..=16).contains(count)), "{what}");
            assert_eq!(changelog_counts(&world), counts, "{what}");
        }
    }
}

/// Returns the counts in the changelog, as a restored store would have them.
fn changelog_counts(world: &World) -> Vec<i64> {
    // The timestamp travels in the record, the row is the number.
    let number = |value: Option<Vec<u8>>| i64::from_be_bytes(value.unwrap().try_into().unwrap());
    world.latest("app-counts-changelog").into_values().map(number).collect()
}

/// When memory is short and no commit is due, acknowledged changelog rows are applied to the stores repeatedly, without
/// committing offsets. After a kill the stores are ahead of the offsets, but never record uncommitted input offsets,
/// which would block the next start.
#[test]
fn rule_2_7_memory_pressure_applies_state_without_committing_offsets() {
    let short_of_memory = |disk: &MemoryDisk| {
        let mut world = world(&counting(), 1);
        world.settings.max_uncommitted_bytes = 1;
        world.settings.commit_interval_ms = 1_000_000;
        world.settings.commit_adaptive = false;
        world.disk = Some(disk.clone());
        world.start();
        world
    };
    let disk = MemoryDisk::default();
    let mut world = short_of_memory(&disk);
    let mut applies = 0;
    let stopped = world.run(|_, effect| {
        assert!(!is_offsets(effect), "no commit is due");
        applies += usize::from(matches!(effect, Effect::Apply { .. }));
        applies == 6
    });
    assert!(stopped.unwrap());
    assert!(disk.writes() >= 5);
    assert_eq!(world.broker.committed(&TopicPartition::new("in", 0)), None);
    world.kill();
    world.settings.commit_adaptive = true;
    world.start();
    run_to_end(&mut world);
    let counts = counted(&world);
    assert!(counts.iter().all(|count| *count >= 8), "{counts:?}");
    assert!(
        counts.iter().any(|count| *count > 8),
        "the state was not ahead: {counts:?}"
    );
}

#[test]
fn retriable_commit_is_retried_with_the_same_offsets() {
    for class in [FailureClass::Retriable, FailureClass::Unknown] {
        for carried_out in [false, true] {
            let mut world = started(false);
            let mut first = None;
            world
                .run(|_, effect| match effect {
                    Effect::CommitOffsets { offsets, .. } => {
                        first = Some(offsets.clone());
                        true
                    }
                    _ => false,
                })
                .unwrap();
            let first = first.unwrap();
            if carried_out {
                let offsets = first.iter().cloned();
                world
                    .broker
                    .commit_offsets(offsets.map(|o| (o.topic_partition, o.offset, o.metadata)).collect());
            }
            world.respond(failure(class)).unwrap();
            let mut second = None;
            world
                .run(|_, effect| match effect {
                    Effect::CommitOffsets { offsets, .. } => {
                        second = Some(offsets.clone());
                        true
                    }
                    _ => false,
                })
                .unwrap();
            assert_eq!(second, Some(first), "{class:?}");
            world.respond(Outcome::Done).unwrap();
            run_to_end(&mut world);
            assert_eq!(copies(&world), [1; RECORDS], "{class:?}, carried out: {carried_out}");
        }
    }
}

#[test]
fn commit_failing_past_task_timeout_stops_and_names_the_setting() {
    let mut world = started(false);
    world.settings.task_timeout_ms = 5_000;
    world.kill();
    world.start();
    let error = loop {
        assert!(world.run(|_, effect| is_offsets(effect)).unwrap());
        world.now_ms += 1_000;
        if let Err(error) = world.respond(failure(FailureClass::Retriable)) {
            break error;
        }
    };
    assert!(matches!(*error, Error::Timeout { .. }), "{error}");
    assert!(error.to_string().contains("task.timeout.ms"), "{error}");
}

fn epoch(member_epoch: i32) -> GroupIdentity {
    GroupIdentity {
        member_id: "m1".to_owned(),
        member_epoch,
    }
}

#[test]
fn stale_member_epoch_is_refreshed_and_the_commit_retried() {
    let mut world = started(false);
    world
        .respond_at(is_offsets, failure(FailureClass::StaleMember))
        .unwrap();
    let now_ms = world.now_ms;
    let core = &mut world.process.as_mut().unwrap().core;
    assert!(matches!(core.next_effect(now_ms).unwrap(), Some(Effect::HeartbeatNow)));
    core.on_outcome(Outcome::Done, now_ms).unwrap();
    assert!(
        core.next_effect(now_ms).unwrap().is_none(),
        "the newer epoch is waited for"
    );
    assert_eq!(core.waits_until_ms(now_ms), Some(now_ms + 1_000));
    core.on_epoch(epoch(7));
    let effect = core.next_effect(now_ms).unwrap();
    let Some(Effect::CommitOffsets { group, .. }) = &effect else {
        panic!("{effect:?}")
    };
    assert_eq!(group.member_epoch, 7);
    core.on_outcome(Outcome::Done, now_ms).unwrap();
    run_to_end(&mut world);
    // The commit never took effect, so the next one covers the same inputs; nothing is processed twice.
    assert_eq!(copies(&world), [1; RECORDS]);
}

#[test]
fn repeated_stale_member_error_heartbeats_once_and_loses_nothing() {
    for counts in [false, true] {
        let mut world = started(counts);
        world
            .respond_at(is_offsets, failure(FailureClass::StaleMember))
            .unwrap();
        world
            .respond_at(is_offsets, failure(FailureClass::StaleMember))
            .unwrap();
        let mut heartbeats = 0;
        world
            .run(|_, effect| {
                heartbeats += usize::from(matches!(effect, Effect::HeartbeatNow));
                false
            })
            .unwrap();
        assert_eq!(heartbeats, 1);
        match counts {
            false => assert!(copies(&world).iter().all(|times| (1..=2).contains(times))),
            true => assert!(counted(&world).iter().all(|count| *count >= 8)),
        }
    }
}

#[test]
fn fatal_offset_commit_error_stops_the_thread() {
    let mut world = started(false);
    assert!(world.run(|_, effect| is_offsets(effect)).unwrap());
    let error = world.respond(failure(FailureClass::Stop)).unwrap_err();
    assert!(matches!(*error, Error::Kafka { .. }), "{error}");
}

#[test]
fn failures_of_the_producer_rewind_and_lose_nothing() {
    let steps: [fn(&Effect) -> bool; 2] = [
        |effect| matches!(effect, Effect::Send { .. }),
        |effect| matches!(effect, Effect::Flush { .. }),
    ];
    for class in [FailureClass::Abortable, FailureClass::Fatal, FailureClass::Fenced] {
        for is in steps {
            for counts in [false, true] {
                let mut world = started(counts);
                world.respond_at(is, failure(class)).unwrap();
                run_to_end(&mut world);
                match counts {
                    false => assert!(copies(&world).iter().all(|times| *times >= 1), "{class:?}"),
                    true => assert!(counted(&world).iter().all(|count| *count >= 8), "{class:?}"),
                }
                assert_eq!(totals(&world).producers, u64::from(class != FailureClass::Abortable));
            }
        }
    }
}

/// Sent records cannot be recalled. They must be delivered or abandoned before the log end offset is requested, or a
/// late changelog record would be missing from the store.
#[test]
fn rewind_flushes_the_producer_before_reading_changelogs() {
    let mut world = started(true);
    world.respond_at(is_flush, failure(FailureClass::Abortable)).unwrap();
    let mut order = Vec::new();
    world
        .run(|_, effect| {
            order.push(effect.name());
            effect.name() == "list-changelogs"
        })
        .unwrap();
    assert_eq!(
        order,
        [
            "unassign",
            "flush",
            "fetch-committed",
            "resolve-reset",
            "list-changelogs"
        ]
    );
}

#[test]
fn task_loss_during_an_offset_commit_loses_no_records() {
    for outcome in [
        None,
        Some(FailureClass::StaleMember),
        Some(FailureClass::Unknown),
        Some(FailureClass::Retriable),
    ] {
        let mut world = started(true);
        assert!(world.run(|_, effect| is_offsets(effect)).unwrap());
        world.process.as_mut().unwrap().core.on_lost().unwrap();
        world.respond(outcome.map_or(Outcome::Done, failure)).unwrap();
        let core = &mut world.process.as_mut().unwrap().core;
        core.on_assigned(epoch(2), [TaskId::new(0, 0), TaskId::new(0, 1)]);
        run_to_end(&mut world);
        assert!(counted(&world).iter().all(|count| *count >= 8), "{outcome:?}");
    }
}

#[test]
fn revoked_task_is_committed_before_acknowledgement() {
    let mut world = started(true);
    assert!(world.run(|_, effect| matches!(effect, Effect::Send { .. })).unwrap());
    world.respond(Outcome::Done).unwrap();
    let core = &mut world.process.as_mut().unwrap().core;
    core.on_assigned(epoch(2), [TaskId::new(0, 0)]);
    let mut order = Vec::new();
    world
        .run(|_, effect| {
            if let "apply" | "commit-offsets" | "unassign" | "acknowledge" = effect.name() {
                order.push(effect.name());
            }
            false
        })
        .unwrap();
    assert_eq!(order[..4], ["apply", "commit-offsets", "unassign", "acknowledge"]);
}

fn undelivered(changelog: bool, retriable: bool) -> Outcome {
    let topic = if changelog { "app-counts-changelog" } else { "out" };
    Outcome::PartlyFlushed {
        reports: Reports {
            acknowledged: 2,
            ..Reports::default()
        },
        undelivered: vec![Undelivered {
            topic_partition: TopicPartition::new(topic, 0),
            code: "TEST".to_owned(),
            message: "told to fail".to_owned(),
            retriable,
            changelog,
            bystander: false,
        }],
        total: 1,
    }
}

#[test]
fn production_handler_decides_the_outcome_of_undelivered_output() {
    let lenient = || {
        Arc::new(ErrorHandlers {
            production: Arc::new(LogAndContinue),
            ..ErrorHandlers::default()
        })
    };
    // Retry: processed again from the last commit.
    let mut world = started(true);
    world.respond_at(is_flush, undelivered(false, true)).unwrap();
    run_to_end(&mut world);
    assert_eq!(totals(&world).tasks_created, 4);
    assert!(counted(&world).iter().all(|count| *count >= 8));
    // Fail. A record cannot be left out either, because it is too late to keep it as a dropped record.
    for (handlers, outcome) in [
        (Arc::default(), undelivered(false, false)),
        (lenient(), undelivered(false, false)),
        (lenient(), undelivered(true, false)),
    ] {
        let mut world = started(true);
        world.handlers = handlers;
        world.kill();
        world.start();
        assert!(world.run(|_, effect| is_flush(effect)).unwrap());
        let error = world.respond(outcome).unwrap_err();
        assert!(matches!(*error, Error::Produce { .. }), "{error}");
    }
}

/// Every record would be rejected in the same way, and each start would drop more of them.
#[test]
fn no_handler_can_drop_records_for_unauthorized_or_invalid_topics() {
    for guarantee in [ProcessingGuarantee::AtLeastOnce, ProcessingGuarantee::AtMostOnce] {
        for code in [
            "TOPIC_AUTHORIZATION_FAILED",
            "CLUSTER_AUTHORIZATION_FAILED",
            "TOPIC_EXCEPTION",
        ] {
            let mut world = world(&copy(), 0);
            world.settings.guarantee = guarantee;
            world.handlers = Arc::new(ErrorHandlers {
                production: Arc::new(LogAndContinue),
                ..ErrorHandlers::default()
            });
            world.start();
            let mut refused = undelivered(false, false);
            if let Outcome::PartlyFlushed { undelivered, .. } = &mut refused {
                undelivered[0].code = code.to_owned();
            }
            let answered = world.respond_at(is_flush, refused);
            let error = answered.expect_err(code).to_string();
            assert!(error.contains(code) && error.contains("out-0"), "{error}");
            assert_eq!(totals(&world).dropped_at_send, 0);
        }
    }
}

#[test]
fn rule_1_16_a_delivery_timeout_makes_epochs_smaller() {
    let mut world = started(false);
    let timed_out = Undelivered {
        topic_partition: TopicPartition::new("out", 0),
        code: "_MSG_TIMED_OUT".to_owned(),
        message: "timed out".to_owned(),
        retriable: true,
        changelog: false,
        bystander: false,
    };
    let outcome = Outcome::PartlyFlushed {
        reports: Reports::default(),
        undelivered: vec![timed_out],
        total: 1,
    };
    world.respond_at(is_flush, outcome).unwrap();
    let limit = world.core().status().most_records.unwrap();

    // The thread sleeps if the next epoch fills up during a commit.
    world.run_to(is_offsets);
    let process = world.process.as_mut().unwrap();
    let mut fetched = process.shell.fetch(&world.broker, RECORDS);
    process.core.accept(&mut fetched).unwrap();
    assert!(!process.core.waits_for_commit());
    assert_eq!(process.core.process(world.now_ms, RECORDS).unwrap(), limit);
    assert!(process.core.waits_for_commit());
    world.respond(Outcome::Done).unwrap();
    run_to_end(&mut world);
    assert!(copies(&world).iter().all(|copies| *copies >= 1));
}
