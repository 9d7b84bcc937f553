//! Transactions that are open for too long: our own, and another producer's.

use super::nodes::{COPIES, copy, counting, fanning_out};
use super::{Process, World, failure};
use crate::config::ProcessingGuarantee;
use crate::fetch::FetchErrorKind;
use crate::runtime::{CoreStatus, Effect, FailureClass, Outcome};
use crate::test_driver::LogRecord;
use crate::topology::Topology;
use crate::{Headers, TopicPartition};

const RECORDS: i64 = 400;

fn slow_world(topology: Topology) -> World {
    let mut world = World::new(topology, 1 << 20);
    // One epoch for everything, unless something limits its size.
    world.settings.commit_interval_ms = 5_000;
    world.settings.commit_adaptive = false;
    world.settings.transaction_timeout_ms = 60_000;
    world.feed((0..RECORDS).map(|at| (["a", "b", "c", "d"][at as usize % 4], at)));
    world.start();
    world
}

fn status(world: &World) -> CoreStatus {
    world.process.as_ref().unwrap().core.status()
}

/// Runs to the next commit, lets the transaction time out, and fails the commit.
fn overrun(world: &mut World, class: FailureClass) {
    let stopped = world.run(|_, effect| matches!(effect, Effect::CommitTransaction { .. }));
    assert!(stopped.unwrap(), "no commit any more");
    world.now_ms += 61_000;
    world.respond(failure(class)).unwrap();
}

fn is_abort(effect: &Effect) -> bool {
    matches!(effect, Effect::AbortTransaction)
}

/// Runs to the end and returns the number of input records in each transaction.
fn transactions(world: &mut World) -> Vec<i64> {
    let (mut sizes, mut before) = (Vec::new(), 0);
    let mut offsets = std::collections::BTreeMap::new();
    world
        .run(|_, effect| {
            if let Effect::SendOffsets { offsets: sent, .. } = effect {
                offsets.extend(sent.iter().map(|o| (o.topic_partition.clone(), o.offset)));
                let stands: i64 = offsets.values().sum();
                sizes.push(stands - before);
                before = stands;
            }
            false
        })
        .unwrap();
    sizes
}

#[test]
fn rule_1_11_timeout_halves_the_transaction_size() {
    for class in [FailureClass::Fenced, FailureClass::Retriable, FailureClass::Abortable] {
        let mut world = slow_world(counting());
        assert_eq!(status(&world).most_records, None);
        overrun(&mut world, class);
        let first = status(&world).most_records.unwrap() as i64;
        assert!(first > 10, "{class:?}: {first}");
        let sizes = transactions(&mut world);
        assert_eq!(sizes.iter().sum::<i64>(), RECORDS, "{class:?}: {sizes:?}");
        assert_eq!(sizes.iter().max(), Some(&first), "{class:?}: {sizes:?}");
        assert_eq!(status(&world).totals.transaction_timeouts, 1);
        let counts = world.latest("out");
        assert!(
            counts.values().all(|count| count.as_deref() == Some(b"100")),
            "{class:?}"
        );
    }
}

#[test]
fn a_failed_abort_does_not_count_the_timeout_again() {
    let mut world = slow_world(counting());
    overrun(&mut world, FailureClass::Abortable);
    let limit = status(&world).most_records;
    assert!(limit > Some(10), "{limit:?}");
    world.respond_at(is_abort, failure(FailureClass::Fatal)).unwrap();
    assert_eq!(status(&world).most_records, limit);
    assert_eq!(status(&world).totals.transaction_timeouts, 1);
}

#[test]
fn a_timeout_before_or_during_the_abort_halves_the_next_transaction() {
    let mut expected = slow_world(counting());
    overrun(&mut expected, FailureClass::Abortable);
    for (before_ms, during_ms) in [(61_000, 0), (0, 61_000)] {
        let mut world = slow_world(counting());
        world.run_to(|effect| matches!(effect, Effect::Flush { .. }));
        let out = TopicPartition::new("out", 0);
        world.core().on_undelivered(&out, "_MSG_TIMED_OUT", "", true).unwrap();
        world.now_ms += before_ms;
        world.run_to(is_abort);
        if during_ms > 0 {
            world.now_ms += during_ms;
            world.respond(failure(FailureClass::Fatal)).unwrap();
        }
        assert_eq!(status(&world).most_records, status(&expected).most_records);
        assert_eq!(status(&world).totals.transaction_timeouts, 1);
    }
}

#[test]
fn rule_1_11_single_slow_record_commits() {
    let mut world = slow_world(copy());
    for at in 1..=10 {
        overrun(&mut world, FailureClass::Fenced);
        assert_eq!(status(&world).totals.transaction_timeouts, at);
    }
    assert_eq!(status(&world).most_records, Some(1));
    let sizes = transactions(&mut world);
    assert_eq!(sizes[..4], [1, 2, 4, 8]);
    assert_eq!(world.all("out").len(), RECORDS as usize);
}

#[test]
fn a_record_whose_output_always_times_out_stops_the_thread() {
    let mut world = slow_world(fanning_out());
    // The first record of partition 1 is the large one. The other task has a backlog, and commits in between.
    let has_large =
        |offset: &crate::record::CommittedOffset| offset.topic_partition.partition == 1 && offset.offset > 0;
    let mut is_large = false;
    for _ in 0..25 {
        let is_due = world.run(|_, effect| {
            if let Effect::SendOffsets { offsets, .. } = effect {
                is_large = offsets.iter().any(has_large);
            }
            is_large && matches!(effect, Effect::CommitTransaction { .. })
        });
        assert!(is_due.unwrap(), "no commit any more");
        world.now_ms += 61_000;
        if let Err(error) = world.respond(failure(FailureClass::Fenced)) {
            let text = error.to_string();
            assert!(
                text.contains("offset 0") && text.contains("transaction.timeout.ms"),
                "{text}"
            );
            let committed = world.broker.committed(&TopicPartition::new("in", 0));
            assert!(
                committed.is_some_and(|(offset, _)| *offset < RECORDS / 2),
                "{committed:?}"
            );
            return;
        }
    }
    panic!("the thread has not stopped");
}

#[test]
fn a_revoked_task_sends_all_portions_of_its_claimed_records() {
    let mut world = World::new(fanning_out(), 1 << 20);
    world.settings.guarantee = ProcessingGuarantee::AtMostOnce;
    world.settings.max_uncommitted_bytes = 1 << 20;
    world.feed((0..3).map(|at| ("a", at)));
    world.start();
    world.run_to(|effect| matches!(effect, Effect::Send { .. }));
    let core = world.core();
    // The output buffers stay as they are, as if the send had not been planned yet.
    core.in_flight = None;
    let group = crate::runtime::GroupIdentity {
        member_id: "m".to_owned(),
        member_epoch: 2,
    };
    core.on_assigned(group, []);
    assert!(core.has_claimed() && core.has_remainder());
    world.run_to_end();
    assert_eq!(world.all("out").len(), COPIES + 2);
}

#[test]
fn a_large_output_is_sent_in_portions_and_in_order() {
    let mut world = World::new(fanning_out(), 1 << 20);
    world.settings.max_uncommitted_bytes = 1 << 20;
    world.feed((0..3).map(|at| ("a", at)));
    world.start();
    let mut peak_bytes = 0;
    while world.run(|_, effect| matches!(effect, Effect::Send { .. })).unwrap() {
        peak_bytes = peak_bytes.max(status(&world).outbox_bytes);
        let Process { core, shell } = world.process.as_mut().unwrap();
        let send = Effect::Send {
            epoch: core.commit.parts().0,
        };
        shell.perform(send, core, &mut world.broker, world.now_ms).unwrap();
    }
    assert!((1..300_000).contains(&peak_bytes), "{peak_bytes}");
    let values = Vec::from_iter(
        world
            .broker
            .read_committed("out")
            .into_iter()
            .map(|(_, record)| record.value),
    );
    assert_eq!(values.len(), COPIES + 2);
    assert!(values.is_sorted());
}

#[test]
fn abort_without_a_timeout_does_not_limit_transaction_size() {
    let mut world = slow_world(copy());
    assert!(
        world
            .run(|_, effect| matches!(effect, Effect::CommitTransaction { .. }))
            .unwrap()
    );
    world.respond(failure(FailureClass::Abortable)).unwrap();
    world.run_to_end();
    assert_eq!(status(&world).most_records, None);
    assert_eq!(status(&world).totals.transaction_timeouts, 0);
}

/// Leaves another producer's transaction open on `in-0`.
fn leave_open(world: &mut World) {
    let session = world.broker.init_producer("another");
    let record = LogRecord {
        offset: 0,
        timestamp_ms: 0,
        key: Some(b"b".to_vec()),
        value: Some(b"v".to_vec()),
        headers: Headers::default(),
    };
    world
        .broker
        .send(&session, &TopicPartition::new("in", 0), record, world.now_ms)
        .unwrap();
}

fn wait(world: &mut World, ms: i64) {
    for _ in 0..ms / 30_000 {
        world.now_ms += 30_000;
        world.run_to_end();
    }
}

#[test]
fn rule_5_2_input_blocked_for_15_minutes_is_reported_with_offset() {
    let mut world = World::new(copy(), 0);
    world.feed([("b", 1), ("b", 2), ("a", 3)]);
    world.start();
    world.run_to_end();
    leave_open(&mut world);
    wait(&mut world, 840_000);
    assert_eq!(status(&world).hanging, []);
    wait(&mut world, 120_000);
    let found = status(&world).hanging;
    // `in-1` is as quiet, but it has reached its end.
    assert_eq!(found.len(), 1, "{found:?}");
    assert_eq!(found[0].topic_partition, TopicPartition::new("in", 0));
    assert_eq!((found[0].offset, found[0].end), (2, 3));
}

#[test]
fn rule_5_2_advancing_input_is_no_longer_reported_as_hanging() {
    let mut world = World::new(copy(), 0);
    world.feed([("b", 1)]);
    world.start();
    world.run_to_end();
    leave_open(&mut world);
    wait(&mut world, 1_080_000);
    assert_eq!(status(&world).hanging.len(), 1);
    // A new session of the same producer aborts it.
    world.broker.init_producer("another");
    wait(&mut world, 120_000);
    assert_eq!(status(&world).hanging, []);
    wait(&mut world, 1_800_000);
    assert_eq!(status(&world).hanging, []);
}

#[test]
fn rule_5_2_idle_input_costs_one_request_per_15_minutes() {
    let mut world = World::new(copy(), 0);
    world.feed([("b", 1)]);
    world.start();
    wait(&mut world, 7_200_000);
    // Two partitions, each checked once every 15 minutes after the first 15.
    let questions = world
        .trace
        .iter()
        .filter(|effect| effect.starts_with("ListEnds"))
        .count();
    assert!((7..=14).contains(&questions), "{questions} questions in two hours");
    assert_eq!(status(&world).hanging, []);
}

/// For example, its host was suspended. Without transactions, nothing would reject its output for tasks that have new
/// owners.
#[test]
fn rule_6_3_stalled_non_transactional_thread_checks_group_before_send() {
    for guarantee in [ProcessingGuarantee::AtLeastOnce, ProcessingGuarantee::AtMostOnce] {
        let mut world = World::new(counting(), 0);
        world.settings.guarantee = guarantee;
        world.feed((0..20).map(|at| ("b", at)));
        world.start();
        let sends = |effect: &Effect| matches!(effect, Effect::Send { .. });
        world.run_to(sends);
        let (now_ms, sent) = (world.now_ms, world.all("out").len());
        world.core().on_outcome(Outcome::Done, now_ms).unwrap();
        let now_ms = now_ms + 60_000;
        let effect = world.core().next_effect(now_ms).unwrap();
        assert!(
            matches!(effect, Some(Effect::HeartbeatNow)),
            "{guarantee:?}: {effect:?}"
        );
        world.core().on_outcome(Outcome::Done, now_ms).unwrap();
        // However long the response takes.
        for ms in [1, 1_000, 9_000, 18_000, 27_000, 36_000, 44_999] {
            assert!(world.core().next_effect(now_ms + ms).unwrap().is_none());
        }
        let group = world.core().group().clone();
        world.core().on_epoch(group);
        world.now_ms = now_ms + 45_000;
        assert!(world.core().waits_until_ms(now_ms + 44_999).is_none(), "{guarantee:?}");
        world.run_to_end();
        assert!(world.all("out").len() > sent);
    }
}

/// Returns an at-least-once world with a backlog, whose group does not respond.
fn waiting_for_a_word() -> World {
    let mut world = World::new(copy(), 0);
    world.settings.guarantee = ProcessingGuarantee::AtLeastOnce;
    world.settings.max_uncommitted_bytes = 1_000;
    world.start();
    world.run_to_end();
    world.feed((0..RECORDS).map(|at| ("b", at)));
    world.now_ms += 60_000;
    let asks = |effect: &Effect| matches!(effect, Effect::HeartbeatNow);
    world.respond_at(asks, Outcome::Done).unwrap();
    let process = world.process.as_mut().unwrap();
    let mut fetched = process.shell.fetch(&world.broker, 1_000);
    process.core.accept(&mut fetched).unwrap();
    world
}

#[test]
fn rule_1_12_thread_awaiting_the_group_respects_its_memory_limit() {
    let mut world = waiting_for_a_word();
    let now_ms = world.now_ms;
    while world.core().process(now_ms, 1).unwrap() > 0 {}
    assert!(world.core().buffered() > 0);
    assert!(world.core().waits_for_group(now_ms));
    let group = world.core().group().clone();
    world.core().on_epoch(group);
    world.run_to_end();
    assert_eq!(world.all("out").len(), RECORDS as usize);
}

#[test]
fn rule_6_3_recovery_does_not_end_waiting_for_the_group() {
    let mut world = waiting_for_a_word();
    world.fetch_fails(0, FetchErrorKind::OutOfRange { offset: 0 }).unwrap();
    let asks = |effect: &Effect| matches!(effect, Effect::HeartbeatNow);
    let now_ms = world.now_ms;
    assert!(
        world
            .core()
            .next_effect(now_ms)
            .unwrap()
            .is_some_and(|effect| asks(&effect))
    );
    world.core().on_outcome(Outcome::Done, now_ms).unwrap();
    assert!(world.core().next_effect(now_ms + 1_000).unwrap().is_none());
}
