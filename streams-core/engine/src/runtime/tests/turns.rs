//! Tests how much a thread buffers, and how it schedules tasks.

use super::World;
use super::nodes::{copy, copy_through, merge};
use super::pipeline::is_of_a_commit;
use crate::TaskId;
use crate::config::ProcessingGuarantee;
use crate::runtime::Effect;

fn processed(world: &mut World, partition: i32) -> u64 {
    let tasks = world.core().status().tasks;
    let task = tasks.iter().find(|task| task.id == TaskId::new(0, partition));
    task.unwrap().counters.processed_records
}

/// Slow user code processes few records per turn, so one task could take all of them until its backlog ends.
#[test]
fn backlog_of_one_task_does_not_starve_others() {
    const BACKLOG: u64 = 300;
    for (backlog, other) in [("b", "a"), ("a", "b")] {
        let mut world = World::new(copy(), 0);
        world.feed((0..BACKLOG as i64).map(|at| (backlog, at)));
        world.feed([(other, 1)]);
        world.start();
        let mut sent = 0;
        let stopped = world.run(|_, effect| {
            sent += u32::from(matches!(effect, Effect::Send { .. }));
            sent > 10
        });
        assert!(stopped.unwrap());
        let partition = |key: &str| i32::from(key.as_bytes()[0]) % 2;
        assert!(
            processed(&mut world, partition(backlog)) < BACKLOG / 2,
            "it is not done yet"
        );
        assert_eq!(processed(&mut world, partition(other)), 1);
    }
}

/// The shell ends a turn when its time is up or the thread must stop.
#[test]
fn interrupted_turn_finishes_its_record_and_switches_tasks() {
    let mut world = World::new(copy(), 0);
    world.start();
    world.run_to_end();
    world.feed((0..20).map(|at| (["a", "b"][at as usize % 2], at)));
    let now_ms = world.now_ms;
    let process = world.process.as_mut().unwrap();
    let mut fetched = process.shell.fetch(&world.broker, 20);
    process.core.accept(&mut fetched).unwrap();
    for _ in 0..4 {
        assert_eq!(process.core.process_while(now_ms, 100, &mut || false).unwrap(), 1);
    }
    assert_eq!([0, 1].map(|partition| processed(&mut world, partition)), [2, 2]);
    world.run_to_end();
    assert_eq!(world.all("out").len(), 20);
}

/// The coordinator may be down for 30 s. The thread keeps fetching for tasks that have run out of records.
#[test]
fn queues_stay_bounded_however_long_a_commit_takes() {
    assert!(peak_buffered(|settings| settings.buffered_records_per_partition = 20) <= 30);
    assert!(peak_buffered(|settings| settings.max_uncommitted_bytes = 16_000) <= 400);
    assert!(peak_buffered(|_| {}) > 800);
}

/// Returns the peak number of buffered records during a long commit.
fn peak_buffered(limit: fn(&mut crate::runtime::RuntimeSettings)) -> usize {
    let mut world = World::new(copy(), 0);
    limit(&mut world.settings);
    world.settings.send_bytes = 1_000;
    world.feed((0..2_000).map(|at| ("b", at)));
    world.start();
    world.run_to(|effect| matches!(effect, Effect::CommitTransaction { .. }));
    let now_ms = world.now_ms;
    let (mut ahead, mut most) = (0, 0);
    for _ in 0..100 {
        let process = world.process.as_mut().unwrap();
        assert!(!process.core.waits_for_commit());
        assert!(process.core.next_effect(now_ms).unwrap().is_none());
        process.shell.hold_back(&mut process.core);
        let mut fetched = process.shell.fetch(&world.broker, 10);
        process.core.accept(&mut fetched).unwrap();
        ahead += process.core.process(now_ms, 1).unwrap();
        most = most.max(process.core.buffered());
    }
    assert_eq!(ahead, 100);
    most
}

/// Works on a backlog for `rounds` rounds and returns the names of the effects. A record is processed during every call
/// of a commit; with `asks`, each such record requests a commit.
fn work_beside_commits(world: &mut World, rounds: usize, asks: bool) -> Vec<&'static str> {
    let process = world.process.as_mut().unwrap();
    let (shell, core) = (&mut process.shell, &mut process.core);
    let mut names = Vec::new();
    for _ in 0..rounds {
        let effect = core.next_effect(world.now_ms).unwrap();
        if effect.as_ref().is_none_or(is_of_a_commit) {
            core.accept(&mut shell.fetch(&world.broker, 3)).unwrap();
            if core.process(world.now_ms, 1).unwrap() > 0 && asks {
                core.request_commit();
            }
            world.now_ms += 1;
        }
        if let Some(effect) = effect {
            names.push(effect.name());
            shell.perform(effect, core, &mut world.broker, world.now_ms).unwrap();
        }
    }
    names
}

/// Records processed during one commit make the next one due, with `commit.interval.ms=0` or a processor that always
/// requests commits.
#[test]
fn rule_1_15_continuous_commits_block_neither_task_startup_nor_purging() {
    for guarantee in [ProcessingGuarantee::ExactlyOnceV2, ProcessingGuarantee::AtLeastOnce] {
        for (commit_interval_ms, asks) in [(0, false), (100, true)] {
            let what = format!("{guarantee:?}, every {commit_interval_ms} ms");
            let mut world = World::new(copy_through(), 0);
            world.broker.create_topic("app-through", 2);
            world.settings.guarantee = guarantee;
            world.settings.commit_interval_ms = commit_interval_ms;
            world.settings.purge_interval_ms = 50;
            world.feed((0..2_000).map(|at| ("b", at)));
            world.feed([("a", 1)]);
            world.tasks = vec![TaskId::new(0, 0), TaskId::new(1, 0)];
            world.start();
            work_beside_commits(&mut world, 100, asks);
            let (group, tasks) = (world.core().group().clone(), world.tasks.clone());
            world
                .core()
                .on_assigned(group, tasks.into_iter().chain([TaskId::new(0, 1)]));
            let effects = work_beside_commits(&mut world, 400, asks);
            assert!(world.core().buffered() > 0, "{what}: the backlog is gone");
            assert_eq!(processed(&mut world, 1), 1, "{what}");
            assert!(effects.contains(&"purge"), "{what}");
        }
    }
}

/// A thread that counted them as work would poll again immediately and keep a CPU busy.
#[test]
fn thread_sleeps_while_records_await_another_input() {
    let mut world = World::new(merge(), 0);
    world.broker.create_topic("other", 2);
    world.settings.max_task_idle_ms = 5_000;
    world.start();
    world.run_to_end();
    let began_ms = world.now_ms;
    assert_eq!(world.core().idle_ms(began_ms), None);
    let arrives = |world: &mut World, key, now_ms| {
        world.feed([(key, 1)]);
        let process = world.process.as_mut().unwrap();
        let mut fetched = process.shell.fetch(&world.broker, 3);
        process.core.accept(&mut fetched).unwrap();
        assert_eq!(process.core.process(now_ms, 10).unwrap(), 0);
    };
    arrives(&mut world, "a", began_ms);
    arrives(&mut world, "b", began_ms + 1_000);
    assert_eq!(world.core().idle_ms(began_ms + 2_000), Some(3_000));
    assert_eq!(
        world.core().idle_ms(began_ms + 5_000),
        None,
        "one of the tasks may go on"
    );
}
