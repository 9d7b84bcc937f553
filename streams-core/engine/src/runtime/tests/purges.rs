//! Processed repartition records are kept for five minutes, within a run and across runs.

use std::collections::BTreeMap;

use super::World;
use super::nodes::copy_through;
use crate::TaskId;

const MINUTE_MS: i64 = 60_000;

fn world() -> World {
    let mut world = World::new(copy_through(), 0);
    world.broker.create_topic("app-through", 2);
    world.broker.create_topic("app-committed-offsets", 1);
    world.tasks = vec![
        TaskId::new(0, 0),
        TaskId::new(0, 1),
        TaskId::new(1, 0),
        TaskId::new(1, 1),
    ];
    restart(&mut world);
    world
}

fn restart(world: &mut World) {
    world.kill();
    world.start();
    world.core().set_offset_copy(Some([1; 16]), &BTreeMap::new());
}

/// Processes a record after a pause, and returns how many the repartition topic then has.
fn kept_after(world: &mut World, pause_ms: i64) -> usize {
    world.now_ms += pause_ms;
    world.feed([("b", 1)]);
    world.run_to_end();
    world.all("app-through").len()
}

#[test]
fn rule_1_14_a_long_run_keeps_five_minutes() {
    let mut world = world();
    let kept = [2 * MINUTE_MS; 6].map(|pause_ms| kept_after(&mut world, pause_ms));
    assert_eq!(kept, [1, 2, 3, 3, 3, 3]);
}

#[test]
fn rule_1_14_short_runs_keep_five_to_ten_minutes() {
    for (pause_minutes, expected) in [(1, 5..=11), (3, 2..=4), (60, 1..=1)] {
        let mut world = world();
        for run in 1..30 {
            let kept = kept_after(&mut world, pause_minutes * MINUTE_MS);
            assert!(
                expected.contains(&kept) || (run < 5 && kept == run),
                "every {pause_minutes} minutes: {kept} in run {run}"
            );
            restart(&mut world);
        }
    }
}

#[test]
fn rule_1_14_other_threads_get_time_to_find_a_torn_commit() {
    let mut world = world();
    assert_eq!(kept_after(&mut world, 0), 1);
    world.tasks.retain(|task| task.subtopology == 1);
    restart(&mut world);
    assert_eq!(kept_after(&mut world, 60 * MINUTE_MS), 1);
    assert_eq!(kept_after(&mut world, MINUTE_MS / 2), 0);
}
