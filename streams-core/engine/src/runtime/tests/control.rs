//! Tests runtime controls: pauses lose and duplicate nothing, the rate limit is enforced and shared, and handlers
//! change immediately.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::World;
use super::nodes::{BILL_MS, billing, copy, counting};
use crate::TaskId;
use crate::config::ProcessingGuarantee;
use crate::processor::operator;
use crate::runtime::{Controls, ResetTo};

fn paused() -> Controls {
    Controls {
        paused: true,
        ..Controls::default()
    }
}

fn at_rate(per_second: u32) -> Controls {
    Controls {
        records_per_second: Some(per_second),
        ..Controls::default()
    }
}

fn processed(world: &mut World) -> Vec<u64> {
    let tasks = world.core().status().tasks;
    tasks.iter().map(|task| task.counters.processed_records).collect()
}

#[test]
fn pause_at_any_point_commits_work_and_preserves_results() {
    let feed = || (0..30).map(|time| (["a", "b", "c"][time as usize % 3], time));
    let mut whole = World::new(counting(), 0);
    whole.feed(feed());
    whole.start();
    whole.run_to_end();
    let expected = whole.all("out");
    for after in 0.. {
        let mut world = World::new(counting(), 0);
        world.feed(feed());
        world.start();
        world.pause_after = Some(after);
        // The run ends once everything is committed.
        world.run_to_end();
        if world.pause_after.is_some() {
            assert!(after > 10, "the run is too short to prove anything");
            break;
        }
        let before = processed(&mut world);
        world.now_ms += 60_000;
        world.run_to_end();
        assert_eq!(processed(&mut world), before, "paused after {after} effects");
        if after % 2 == 0 {
            // Progress must not depend on the process's memory.
            world.kill();
            world.start();
        }
        world.core().control(Controls::default());
        world.run_to_end();
        assert_eq!(world.all("out"), expected, "paused after {after} effects");
    }
}

#[test]
fn pause_stops_punctuation_only_in_paused_subtopologies() {
    let mut world = World::new(billing(), 1 << 20);
    world.settings.reset = Some(ResetTo::Latest);
    world.start();
    world.run_to_end();
    let bills = |world: &World| world.all("out").len();
    let only = |subtopology| Controls {
        paused_subtopologies: BTreeSet::from([subtopology]),
        ..Controls::default()
    };
    for (controls, expected) in [(paused(), 0), (only(0), 0), (only(1), 2), (Controls::default(), 4)] {
        world.core().control(controls);
        world.now_ms += BILL_MS;
        world.run_to_end();
        assert_eq!(bills(&world), expected);
    }
}

#[test]
fn claimed_records_are_processed_during_a_pause() {
    for after in 0..20 {
        let mut world = World::new(copy(), 0);
        world.settings.guarantee = ProcessingGuarantee::AtMostOnce;
        world.feed((0..40).map(|time| ("a", time)));
        world.start();
        world.pause_after = Some(after);
        world.run_to_end();
        world.kill();
        world.start();
        world.run_to_end();
        assert_eq!(world.all("out").len(), 40, "paused after {after} effects");
    }
}

#[test]
fn rate_limit_holds_and_every_task_finishes() {
    const PER_SECOND: u32 = 100;
    let mut world = World::new(copy(), 0);
    world.feed((0..400).map(|time| (["a", "b"][time as usize % 2], time)));
    world.start();
    world.core().control(at_rate(PER_SECOND));
    let begun_ms = world.now_ms;
    let mut shares = Vec::new();
    world.run(|_, _| false).map(|stopped| assert!(!stopped)).unwrap();
    let took_ms = world.now_ms - begun_ms;
    assert!((3_800..4_500).contains(&took_ms), "400 records took {took_ms} ms");
    shares.extend(processed(&mut world));
    assert_eq!(shares, [200, 200]);
}

#[test]
fn a_slow_rate_starves_no_task() {
    let mut world = World::new(copy(), 0);
    world.feed((0..200).map(|time| (["a", "b"][time as usize % 2], time)));
    world.start();
    // Every other round has room for one record.
    world.core().control(at_rate(70));
    let stopped = world.run(|effects, _| effects > 100).unwrap();
    assert!(stopped);
    let shares = processed(&mut world);
    assert!(shares[0].abs_diff(shares[1]) <= 2, "{shares:?}");
    let wait_ms = world.core().throttled_ms();
    assert!(wait_ms.is_none_or(|wait_ms| (1..=15).contains(&wait_ms)), "{wait_ms:?}");
}

#[test]
fn running_tasks_take_new_handlers() {
    let mut world = World::new(copy(), 0);
    world.start();
    world.run_to_end();
    let handlers = Arc::default();
    world.core().set_handlers(&handlers);
    for partition in 0..2 {
        let (_, context) = world.core().task_parts(TaskId::new(0, partition)).unwrap();
        assert!(Arc::ptr_eq(operator::handlers(context), &handlers));
    }
}
