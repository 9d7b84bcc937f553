//! Tests when the transaction after an adaptive commit begins, and when it is committed.

use std::collections::BTreeMap;

use super::World;
use super::nodes::{copy, counting};
use crate::runtime::Effect;
use crate::topology::Topology;

/// Returns a world just after its first commit, during which `beside` records were processed.
fn applied(topology: Topology, beside: usize) -> World {
    let mut world = World::new(topology, 1 << 20);
    world.settings.commit_interval_ms = 60_000;
    world.start();
    world.feed([("a", 1)]);
    world.run_to(|effect| matches!(effect, Effect::Apply { .. }));
    world.feed((0..beside).map(|_| ("a", 2)));
    let process = world.process.as_mut().unwrap();
    let (core, shell) = (&mut process.core, &mut process.shell);
    let apply = Effect::Apply {
        epoch: core.commit.parts().0,
    };
    shell.perform(apply, core, &mut world.broker, world.now_ms).unwrap();
    core.accept(&mut shell.fetch(&world.broker, 10)).unwrap();
    assert_eq!(core.process(world.now_ms, 10).unwrap(), beside);
    world
}

/// Returns how long after that commit each effect of the next one occurs, in a thread that sleeps as instructed and
/// receives no records.
fn times_ms(world: &mut World, from_ms: i64) -> BTreeMap<&'static str, i64> {
    let process = world.process.as_mut().unwrap();
    let (core, shell) = (&mut process.core, &mut process.shell);
    let (mut now_ms, mut times_ms) = (world.now_ms + from_ms, BTreeMap::new());
    while core.has_uncommitted() {
        while let Some(effect) = core.next_effect(now_ms).unwrap() {
            times_ms.entry(effect.name()).or_insert(now_ms - world.now_ms);
            shell.perform(effect, core, &mut world.broker, now_ms).unwrap();
        }
        let wait_ms = core.wait_ms(now_ms, 1_000);
        assert!(wait_ms > 0, "the thread would not sleep: {times_ms:?}");
        now_ms += wait_ms;
    }
    assert_eq!(world.all("out").len(), 2);
    times_ms
}

#[test]
fn transaction_begins_before_its_adaptive_commit_without_new_records() {
    let times_ms = times_ms(&mut applied(copy(), 1), 0);
    assert!(
        0 < times_ms["send"] && times_ms["send"] < times_ms["flush"],
        "{times_ms:?}"
    );
}

#[test]
fn transaction_begins_once_previous_markers_are_reported_written() {
    for written_ms in [1, 30] {
        let mut world = applied(copy(), 1);
        let now_ms = world.now_ms + written_ms;
        world.core().watch_markers(|| true);
        assert!(world.core().next_effect(now_ms).unwrap().is_none());
        world.core().on_markers(true, now_ms);
        assert_eq!(times_ms(&mut world, written_ms)["begin"], written_ms);
    }
}

/// This includes a cache, whose output is emitted at the commit.
#[test]
fn missing_marker_report_delays_a_commit_only_briefly() {
    for topology in [copy(), counting()] {
        let mut world = applied(topology, 1);
        world.core().watch_markers(|| true);
        assert_eq!(times_ms(&mut world, 0)["flush"], 51);
    }
}

#[test]
fn markers_are_not_polled_unless_a_commit_waits_for_them() {
    let changes: [(usize, fn(&mut World)); 3] = [
        (0, |_| {}),
        (1, |world| world.core().settings.commit_adaptive = false),
        (1, |world| world.core().settings.commit_pipelined = false),
    ];
    for (beside, change) in changes {
        let (mut world, mut is_asked) = (applied(copy(), beside), false);
        change(&mut world);
        world.core().watch_markers(|| std::mem::replace(&mut is_asked, true));
        assert!(!is_asked);
    }
}
