//! Tests that assigning and revoking tasks does not disturb the remaining ones.

use super::nodes::counting;
use super::{Process, World};
use crate::config::ProcessingGuarantee;
use crate::runtime::{Effect, GroupIdentity, Outcome, TaskPhase, TaskStatus};
use crate::{TaskId, TopicPartition};

const STAYS: TaskId = TaskId {
    subtopology: 0,
    partition: 0,
};
const OTHER: TaskId = TaskId {
    subtopology: 0,
    partition: 1,
};
/// Of partition 0: its first byte is even.
const KEY: &str = "b";

fn process(world: &mut World) -> &mut Process {
    world.process.as_mut().unwrap()
}

fn assign(world: &mut World, epoch: i32, tasks: &[TaskId]) {
    let group = GroupIdentity {
        member_id: "m".to_owned(),
        member_epoch: epoch,
    };
    process(world).core.on_assigned(group, tasks.iter().copied());
}

fn status(world: &mut World, task: TaskId) -> TaskStatus {
    let tasks = process(world).core.status().tasks;
    tasks.into_iter().find(|status| status.id == task).unwrap()
}

fn committed(world: &World) -> Option<i64> {
    world
        .broker
        .committed(&TopicPartition::new("in", 0))
        .map(|committed| committed.0)
}

#[test]
fn rule_1_15_retained_task_commits_while_a_new_one_restores() {
    let mut world = World::new(counting(), 1 << 20);
    world.feed([("a", 1), (KEY, 2), ("a", 3)]);
    world.start();
    world.run_to_end();
    world.kill();
    // The next process has one of the tasks; its state in memory is restored.
    world.start();
    assign(&mut world, 2, &[STAYS]);
    world.run_to_end();
    assign(&mut world, 3, &[STAYS, OTHER]);
    // The new task's restore is slow: it never completes here.
    let restores = |effect: &Effect| matches!(effect, Effect::Restore(job) if job.task == OTHER);
    assert!(world.run(|_, effect| restores(effect)).unwrap());
    let (before, offset) = (
        status(&mut world, STAYS).counters.processed_records,
        committed(&world).unwrap(),
    );
    world.feed([(KEY, 5), (KEY, 6)]);
    let mut commits = 0;
    let stopped = world.run(|_, effect| {
        commits += u32::from(matches!(effect, Effect::Apply { .. }));
        commits == 1
    });
    assert!(stopped.unwrap());
    assert_eq!(status(&mut world, OTHER).phase, TaskPhase::Restoring);
    assert_eq!(status(&mut world, STAYS).counters.processed_records, before + 2);
    assert!(committed(&world).unwrap() >= offset + 2);
}

#[test]
fn rule_1_5_revocation_does_not_rewind_retained_tasks() {
    let mut world = World::new(counting(), 0);
    let feed = |world: &mut World| world.feed([(KEY, 1), ("a", 2), (KEY, 3), (KEY, 4)]);
    feed(&mut world);
    world.start();
    assert!(world.run(|_, effect| matches!(effect, Effect::Send { .. })).unwrap());
    let now_ms = world.now_ms;
    // In the middle of a transaction with records of both tasks.
    process(&mut world)
        .core
        .on_outcome(crate::runtime::Outcome::Done, now_ms)
        .unwrap();
    assign(&mut world, 2, &[STAYS]);
    world.run_to_end();
    feed(&mut world);
    world.run_to_end();
    let totals = process(&mut world).core.status().totals;
    assert_eq!((totals.tasks_created, totals.tasks_closed, totals.aborts), (2, 1, 0));
    let counts: Vec<_> = world
        .all("out")
        .into_iter()
        .filter(|(partition, ..)| *partition == 0)
        .filter_map(|(.., value)| value)
        .collect();
    let expected: Vec<Vec<u8>> = (1..=6).map(|count: i64| count.to_string().into_bytes()).collect();
    assert_eq!(counts, expected);
}

#[test]
fn a_thread_with_less_memory_evicts_at_once_and_loses_nothing() {
    const KEYS: [&str; 8] = ["b", "d", "f", "h", "a", "c", "e", "g"];
    let mut world = World::new(counting(), 1 << 20);
    world.settings.commit_interval_ms = 1_000_000;
    world.settings.commit_adaptive = false;
    world.feed(KEYS.map(|key| (key, 1)));
    world.start();
    let full = |world: &mut World| process(world).core.status().cache_bytes;
    for _ in 0..40 {
        // Everything is processed and nothing committed.
        let now_ms = world.now_ms;
        let World {
            process: Some(process),
            broker,
            ..
        } = &mut world
        else {
            panic!()
        };
        while let Some(effect) = process.core.next_effect(now_ms).unwrap() {
            process
                .shell
                .perform(effect, &mut process.core, broker, now_ms)
                .unwrap();
        }
        let mut fetched = process.shell.fetch(broker, 3);
        process.core.accept(&mut fetched).unwrap();
        process.core.process(now_ms, 2).unwrap();
    }
    let before = full(&mut world);
    assert!(before > 500, "{before}");
    process(&mut world).core.set_memory(before / 2, 1 << 20);
    let now_ms = world.now_ms;
    process(&mut world).core.process(now_ms, 0).unwrap();
    assert!(full(&mut world) <= before / 2);
    process(&mut world).core.request_commit();
    world.run_to_end();
    assert_eq!(world.latest("out").len(), KEYS.len());
}

/// Returns a busy thread that has acknowledged a rebalance notification, and the time of that notification.
fn rebalancing(guarantee: ProcessingGuarantee) -> (World, i64) {
    let mut world = World::new(counting(), 0);
    world.settings.guarantee = guarantee;
    begin_rebalance(world)
}

fn begin_rebalance(mut world: World) -> (World, i64) {
    world.feed([("a", 1), (KEY, 2)]);
    world.start();
    world.run_to_end();
    let now_ms = world.now_ms;
    world.core().on_rebalancing(now_ms);
    world.feed([("a", 3), (KEY, 4)]);
    let is_answer = |effect: &Effect| matches!(effect, Effect::Acknowledge { .. });
    world.respond_at(is_answer, Outcome::Done).unwrap();
    (world, now_ms)
}

const GUARANTEES: [ProcessingGuarantee; 3] = [
    ProcessingGuarantee::ExactlyOnceV2,
    ProcessingGuarantee::AtLeastOnce,
    ProcessingGuarantee::AtMostOnce,
];

fn names_offsets(effect: &Effect) -> bool {
    matches!(effect, Effect::SendOffsets { .. } | Effect::CommitOffsets { .. })
}

#[test]
fn rule_1_1_pending_epoch_change_delays_commits_for_a_bounded_time() {
    for guarantee in GUARANTEES {
        let (mut world, logged_ms) = rebalancing(guarantee);
        world.run_to(names_offsets);
        let waited_ms = world.now_ms - logged_ms;
        assert!((2_500..2_700).contains(&waited_ms), "{guarantee:?}: {waited_ms}");
    }
}

#[test]
fn a_short_transaction_timeout_shortens_the_hold() {
    let mut world = World::new(counting(), 0);
    world.settings.transaction_timeout_ms = 4_000;
    let (mut world, logged_ms) = begin_rebalance(world);
    world.run_to(names_offsets);
    let waited_ms = world.now_ms - logged_ms;
    assert!((1_000..1_200).contains(&waited_ms), "{waited_ms}");
}

#[test]
fn commits_resume_with_the_new_member_epoch() {
    for guarantee in GUARANTEES {
        let (mut world, logged_ms) = rebalancing(guarantee);
        world.core().on_epoch(GroupIdentity {
            member_id: "m".to_owned(),
            member_epoch: 9,
        });
        let mut epoch = 0;
        let stopped = world.run(|_, effect| {
            if let Effect::SendOffsets { group, .. } | Effect::CommitOffsets { group, .. } = effect {
                epoch = group.member_epoch;
            }
            names_offsets(effect)
        });
        assert!(stopped.unwrap());
        assert_eq!(epoch, 9, "{guarantee:?}");
        assert!(world.now_ms - logged_ms < 500, "{guarantee:?}");
    }
}

/// Otherwise the shell would poll in a busy loop for the entire rebalance.
#[test]
fn thread_may_sleep_while_records_await_the_next_epoch() {
    let bounds: [fn(&mut crate::runtime::StreamThreadCore); 2] = [
        |core| core.set_memory(0, 100),
        |core| core.commit.parts().1.limit_to_one(),
    ];
    for (guarantee, bound) in GUARANTEES
        .into_iter()
        .flat_map(|guarantee| bounds.map(|bound| (guarantee, bound)))
    {
        let (mut world, _) = rebalancing(guarantee);
        world.feed((0..100).map(|at| ("a", at)));
        let process = world.process.as_mut().unwrap();
        let (core, now_ms) = (&mut process.core, world.now_ms);
        core.accept(&mut process.shell.fetch(&world.broker, 100)).unwrap();
        bound(core);
        while core.process(now_ms, 1).unwrap() > 0 {}
        assert!(core.buffered() > 0 && core.wait_ms(now_ms, 100) > 0, "{guarantee:?}");
        core.on_epoch(core.group().clone());
        assert_eq!(core.wait_ms(now_ms, 100), 0, "{guarantee:?}");
    }
}
