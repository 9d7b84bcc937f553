//! What a thread takes in, and whose turn it is.

use super::World;
use super::nodes::copy;
use crate::TaskId;
use crate::runtime::Effect;

fn processed(world: &mut World, partition: i32) -> u64 {
    let tasks = world.core().status().tasks;
    let task = tasks.iter().find(|task| task.id == TaskId::new(0, partition));
    task.unwrap().counters.processed_records
}

/// Slow user code gets few records a turn: then one task alone would take all of them for as long as its backlog lasts.
#[test]
fn a_backlog_of_one_task_does_not_keep_the_others_from_their_records() {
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

/// The coordinator may be away for half a minute. The thread fetches on, for tasks that have nothing left.
#[test]
fn queues_stay_bounded_however_long_a_commit_takes() {
    assert!(most_buffered(|settings| settings.buffered_records_per_partition = 20) <= 30);
    assert!(most_buffered(|settings| settings.max_uncommitted_bytes = 16_000) <= 400);
    assert!(most_buffered(|_| {}) > 800);
}

/// How many records wait at most during a long commit.
fn most_buffered(limit: fn(&mut crate::runtime::RuntimeSettings)) -> usize {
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
