//! Failed calls: retried, aborted and rewound, or a new producer, never a lost or doubled record.

use std::sync::Arc;

use super::nodes::{copy, counting};
use super::{World, failure};
use crate::error::Error;
use crate::processor::{ErrorHandlers, LogAndContinue};
use crate::runtime::{AbortReason, Effect, FailureClass, GroupIdentity, Outcome};

fn world(counts: bool) -> World {
    let mut world = World::new(if counts { counting() } else { copy() }, 1 << 20);
    world.feed((0..30).map(|at| (["a", "b", "c"][at as usize % 3], i64::from(at))));
    world.start();
    world
}

/// Runs to the first effect that matches `is`, and fails it instead of executing it.
pub(super) fn fail_at(world: &mut World, class: FailureClass, is: impl Fn(&Effect) -> bool) {
    world.respond_at(is, failure(class)).unwrap();
}

fn totals(world: &World) -> crate::runtime::CoreTotals {
    world.process.as_ref().unwrap().core.status().totals
}

#[test]
fn an_abortable_failure_of_any_step_rewinds_and_loses_nothing() {
    let steps: [fn(&Effect) -> bool; 4] = [
        |effect| matches!(effect, Effect::Send { .. }),
        |effect| matches!(effect, Effect::Flush { .. }),
        |effect| matches!(effect, Effect::SendOffsets { .. }),
        |effect| matches!(effect, Effect::CommitTransaction { .. }),
    ];
    for (at, is) in steps.into_iter().enumerate() {
        for counts in [false, true] {
            let mut world = world(counts);
            fail_at(&mut world, FailureClass::Abortable, is);
            world.run_to_end();
            match counts {
                false => assert_eq!(world.all("out").len(), 30, "step {at}"),
                true => assert!(
                    world.latest("out").values().all(|v| v.as_deref() == Some(b"10")),
                    "step {at}"
                ),
            }
            assert_eq!(totals(&world).aborts, 1, "step {at}");
            assert_eq!(totals(&world).aborts_by(AbortReason::Refused), 1, "step {at}");
        }
    }
}

#[test]
fn rule_1_7_an_unknown_commit_outcome_needs_no_decision() {
    for committed in [false, true] {
        let mut world = world(true);
        assert!(
            world
                .run(|_, effect| matches!(effect, Effect::CommitTransaction { .. }))
                .unwrap()
        );
        let now_ms = world.now_ms;
        let process = world.process.as_mut().unwrap();
        if committed {
            // The broker committed; only the response was lost.
            process.shell.end_transaction(&mut world.broker, true);
        }
        process.core.on_outcome(failure(FailureClass::Fatal), now_ms).unwrap();
        world.run_to_end();
        assert!(
            world
                .latest("out")
                .values()
                .all(|value| value.as_deref() == Some(b"10")),
            "committed: {committed}"
        );
        assert_eq!(totals(&world).producers, 1);
    }
}

#[test]
fn retriable_failure_repeats_the_call() {
    for (name, is) in [
        (
            "flush",
            (|effect| matches!(effect, Effect::Flush { .. })) as fn(&Effect) -> bool,
        ),
        ("send-offsets", |effect| matches!(effect, Effect::SendOffsets { .. })),
    ] {
        let mut world = world(false);
        fail_at(&mut world, FailureClass::Retriable, is);
        let next = world.process.as_mut().unwrap().core.next_effect(world.now_ms).unwrap();
        assert_eq!(next.map(|effect| effect.name()), Some(name));
    }
}

/// librdkafka aborts the process if a commit or abort that is still in progress is retried at the wrong moment.
#[test]
fn rule_1_7_commit_and_abort_are_called_only_once() {
    for aborts in [false, true] {
        let mut world = world(true);
        if aborts {
            fail_at(&mut world, FailureClass::Abortable, |effect| {
                matches!(effect, Effect::Flush { .. })
            });
        }
        fail_at(&mut world, FailureClass::Retriable, |effect| match aborts {
            true => matches!(effect, Effect::AbortTransaction),
            false => matches!(effect, Effect::CommitTransaction { .. }),
        });
        let mut names = Vec::new();
        world
            .run(|_, effect| {
                names.push(effect.name());
                false
            })
            .unwrap();
        assert_eq!(names[0], "recreate-producer", "aborts: {aborts}");
        assert_eq!(totals(&world).producers, 1, "aborts: {aborts}");
        assert!(
            world.latest("out").values().all(|v| v.as_deref() == Some(b"10")),
            "aborts: {aborts}"
        );
    }
}

#[test]
fn retries_past_transaction_timeout_replace_the_producer() {
    let mut world = world(false);
    assert!(
        world
            .run(|_, effect| matches!(effect, Effect::CommitTransaction { .. }))
            .unwrap()
    );
    world.now_ms += 20_000;
    let now_ms = world.now_ms;
    world
        .process
        .as_mut()
        .unwrap()
        .core
        .on_outcome(failure(FailureClass::Retriable), now_ms)
        .unwrap();
    world.run_to_end();
    assert_eq!(world.all("out").len(), 30);
    assert_eq!(totals(&world).producers, 1);
}

#[test]
fn stale_member_heartbeats_immediately_and_commits_nothing() {
    let mut world = world(false);
    fail_at(&mut world, FailureClass::StaleMember, |effect| {
        matches!(effect, Effect::SendOffsets { .. })
    });
    assert!(world.run(|_, effect| matches!(effect, Effect::HeartbeatNow)).unwrap());
    assert!(world.all("out").is_empty());
    assert_eq!(totals(&world).aborts_by(AbortReason::StaleMember), 1);
}

#[test]
fn rule_1_1_commit_uses_the_last_applied_member_identity() {
    let mut world = world(false);
    world.process.as_mut().unwrap().core.on_epoch(GroupIdentity {
        member_id: "m".to_owned(),
        member_epoch: 9,
    });
    let mut seen = None;
    world
        .run(|_, effect| {
            if let Effect::SendOffsets { group, .. } = effect {
                seen = Some(group.member_epoch);
            }
            false
        })
        .unwrap();
    assert_eq!(seen, Some(9));
}

#[test]
fn rule_1_4_nothing_of_a_lost_incarnation_is_ever_sent() {
    let mut world = world(true);
    assert!(
        world
            .run(|_, effect| matches!(effect, Effect::SendOffsets { .. }))
            .unwrap()
    );
    let now_ms = world.now_ms;
    let process = world.process.as_mut().unwrap();
    process.core.on_outcome(Outcome::Done, now_ms).unwrap();
    process.core.on_lost().unwrap();
    world.run_to_end();
    assert!(world.all("out").is_empty());
    assert!(world.process.as_ref().unwrap().core.status().tasks.is_empty());
    assert_eq!(totals(&world).aborts_by(AbortReason::TasksLost), 1);
}

#[test]
fn rule_1_5_revoked_task_is_committed_and_applied_before_acknowledgement() {
    let mut world = world(true);
    assert!(world.run(|_, effect| matches!(effect, Effect::Send { .. })).unwrap());
    let now_ms = world.now_ms;
    let group = GroupIdentity {
        member_id: "m".to_owned(),
        member_epoch: 2,
    };
    let process = world.process.as_mut().unwrap();
    let core = &mut process.core;
    core.on_outcome(Outcome::Done, now_ms).unwrap();
    core.on_assigned(group, [crate::TaskId::new(0, 0)]);
    let mut order = Vec::new();
    world
        .run(|_, effect| {
            order.push(match effect {
                Effect::CommitTransaction { .. } => "commit",
                Effect::Apply { .. } => "apply",
                Effect::Unassign { .. } => "unassign",
                Effect::Acknowledge { tasks, .. } => {
                    assert_eq!(tasks.len(), 1);
                    "acknowledge"
                }
                _ => return false,
            });
            false
        })
        .unwrap();
    assert_eq!(order[..4], ["commit", "apply", "unassign", "acknowledge"]);
}

#[test]
fn rule_4_1_failing_record_stops_thread_without_committing_its_epoch() {
    let mut world = World::new(counting(), 1 << 20);
    world.feed([("a", 1), ("a", 2)]);
    let log = world.broker.log_mut(&crate::TopicPartition::new("in", 1)).unwrap();
    let mut bad = log.read_committed(0, 1).0.remove(0);
    bad.value = Some(b"boom".to_vec());
    log.append(bad, None);
    world.start();
    let error = world.run(|_, _| false).unwrap_err();
    assert!(matches!(*error, Error::Processing { .. }), "{error}");
    assert!(error.to_string().contains("in-1 at offset 2"), "{error}");
}

#[test]
fn unguarded_panic_fails_the_current_record() {
    let mut world = World::new(copy(), 0);
    world.feed([("a", 1)]);
    let log = world.broker.log_mut(&crate::TopicPartition::new("in", 1)).unwrap();
    let mut bad = log.read_committed(0, 1).0.remove(0);
    // The hand-made source unwraps it.
    bad.key = None;
    log.append(bad, None);
    world.start();
    let error = world.run(|_, _| false).unwrap_err();
    assert!(matches!(*error, Error::Processing { .. }), "{error}");
    assert_eq!(error.record(), Some((&crate::TopicPartition::new("in", 1), 1)));
}

#[test]
fn rule_3_1_skipped_failure_leaves_a_dirty_aggregate_unchanged() {
    for cache_bytes in [0, 1 << 20] {
        let mut world = World::new(counting(), cache_bytes);
        world.handlers = Arc::new(ErrorHandlers {
            processing: Arc::new(LogAndContinue),
            ..ErrorHandlers::default()
        });
        world.feed([("a", 1), ("a", 2)]);
        let log = world.broker.log_mut(&crate::TopicPartition::new("in", 1)).unwrap();
        let good = log.read_committed(0, 1).0.remove(0);
        let mut bad = good.clone();
        bad.value = Some(b"boom".to_vec());
        log.append(bad, None);
        log.append(good, None);
        world.start();
        world.run_to_end();
        assert_eq!(
            world.latest("out")[&b"a"[..]].as_deref(),
            Some(&b"3"[..]),
            "cache {cache_bytes}"
        );
    }
}

#[test]
fn nested_recovery_still_discards_fetched_records() {
    for second in [FailureClass::Fatal, FailureClass::Fenced] {
        let mut world = world(true);
        fail_at(&mut world, FailureClass::Abortable, |effect| {
            matches!(effect, Effect::Flush { .. })
        });
        fail_at(&mut world, second, |effect| matches!(effect, Effect::AbortTransaction));
        world.run_to_end();
        assert!(
            world
                .latest("out")
                .values()
                .all(|value| value.as_deref() == Some(b"10")),
            "{second:?}"
        );
    }
}

#[test]
fn tasks_lost_during_recovery_can_be_reassigned() {
    let mut world = world(true);
    fail_at(&mut world, FailureClass::StaleMember, |effect| {
        matches!(effect, Effect::SendOffsets { .. })
    });
    assert!(
        world
            .run(|_, effect| matches!(effect, Effect::Unassign { .. } | Effect::HeartbeatNow))
            .unwrap()
    );
    let now_ms = world.now_ms;
    let core = &mut world.process.as_mut().unwrap().core;
    core.on_outcome(failure(FailureClass::Retriable), now_ms).ok();
    core.on_lost().unwrap();
    let group = GroupIdentity {
        member_id: "m".to_owned(),
        member_epoch: 3,
    };
    core.on_assigned(group, [crate::TaskId::new(0, 0), crate::TaskId::new(0, 1)]);
    world.run_to_end();
    assert!(
        world
            .latest("out")
            .values()
            .all(|value| value.as_deref() == Some(b"10"))
    );
}

/// Returns a world after a run, with its state on disk and its process dead.
fn world_with_state() -> World {
    let mut world = World::new(counting(), 0);
    world.disk = Some(streams_state::MemoryDisk::default());
    world.feed([("a", 1), ("b", 2), ("a", 3)]);
    world.start();
    world.run_to_end();
    world.kill();
    world
}

#[test]
fn rule_2_4_state_seemingly_ahead_of_changelog_is_rechecked() {
    let mut world = world_with_state();
    world.feed([("a", 4)]);
    world.start();
    let listing = |_, effect: &Effect| matches!(effect, Effect::ListChangelogs { .. });
    assert!(world.run(listing).unwrap());
    // Another thread of the process had the state, and applied more after the ends were listed.
    let listed = (0..2).map(|partition| {
        let at = crate::TopicPartition::new("app-counts-changelog", partition);
        let facts = streams_state::ChangelogFacts {
            high_watermark: 0,
            ..crate::test_driver::facts(&world.broker, &at)
        };
        (at, facts)
    });
    let listed = Outcome::Changelogs(listed.collect());
    let core = &mut world.process.as_mut().unwrap().core;
    core.on_outcome(listed, world.now_ms).unwrap();
    world.run_to_end();
    assert_eq!(world.latest("out")[&b"a".to_vec()].as_deref(), Some(&b"3"[..]));
}

#[test]
fn rule_2_4_state_ahead_of_changelog_stops_the_thread() {
    let mut world = world_with_state();
    let log = world
        .broker
        .log_mut(&crate::TopicPartition::new("app-counts-changelog", 1));
    log.unwrap().truncate(0);
    world.start();
    let error = world.run(|_, _| false).unwrap_err().to_string();
    assert!(error.contains("the log ends at 0"), "{error}");
}
