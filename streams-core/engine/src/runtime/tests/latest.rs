//! Tests `auto.offset.reset=latest` and `by_duration`: the start offset is looked up once, and later records are not
//! skipped.

use std::time::Duration;

use super::nodes::copy;
use super::{World, failure};
use crate::config::ProcessingGuarantee;
use crate::runtime::{Effect, FailureClass, ResetTo};

/// One partition has an old record, the other is empty.
fn world(guarantee: ProcessingGuarantee) -> World {
    let mut world = World::new(copy(), 0);
    world.settings.reset = Some(ResetTo::Latest);
    world.settings.guarantee = guarantee;
    world.feed([("a", 1)]);
    world.start();
    world
}

fn copied_times(world: &mut World) -> Vec<i64> {
    world.run_to_end();
    world.all("out").into_iter().map(|(_, time_ms, ..)| time_ms).collect()
}

#[test]
fn an_abort_of_the_first_transaction_skips_nothing() {
    for class in [FailureClass::Abortable, FailureClass::Fenced] {
        let mut world = world(ProcessingGuarantee::ExactlyOnceV2);
        let is_commit = |effect: &Effect| matches!(effect, Effect::CommitTransaction { .. });
        world.respond_at(is_commit, failure(class)).unwrap();
        world.feed([("b", 2), ("a", 3)]);
        assert_eq!(copied_times(&mut world), [2, 3], "{class:?}");
        assert!(world.core().start_ups.is_empty());
    }
}

#[test]
fn start_offset_is_committed_before_the_first_record() {
    for guarantee in [ProcessingGuarantee::ExactlyOnceV2, ProcessingGuarantee::AtLeastOnce] {
        let mut world = world(guarantee);
        world.run_to_end();
        world.kill();
        world.feed([("b", 2), ("a", 3)]);
        world.start();
        assert_eq!(copied_times(&mut world), [2, 3], "{guarantee:?}");
    }
}

/// At 10 s by the wall clock, with records of 1 s, 9.5 s and 2 s in one partition and an old one in the other.
fn by_duration(duration: Duration) -> World {
    let mut world = World::new(copy(), 0);
    world.settings.reset = Some(ResetTo::ByDuration(duration));
    world.now_ms = 10_000;
    world.feed([("a", 1_000), ("a", 9_500), ("a", 2_000), ("b", 3_000)]);
    world.start();
    world
}

#[test]
fn reset_by_duration_starts_at_the_first_recent_record() {
    let times = |duration| {
        let mut times = copied_times(&mut by_duration(duration));
        times.sort_unstable();
        times
    };
    assert_eq!(times(Duration::from_secs(1)), [2_000, 9_500]);
    assert_eq!(times(Duration::ZERO), [0_i64; 0]);
    for before_the_epoch in [Duration::from_millis(10_001), Duration::MAX] {
        assert_eq!(times(before_the_epoch), [1_000, 2_000, 3_000, 9_500]);
    }
}

#[test]
fn a_start_by_duration_does_not_move_with_the_clock() {
    let is_commit = |effect: &Effect| matches!(effect, Effect::CommitTransaction { .. });
    let mut aborted = by_duration(Duration::from_secs(1));
    aborted.respond_at(is_commit, failure(FailureClass::Abortable)).unwrap();
    aborted.now_ms += 5_000;
    assert_eq!(copied_times(&mut aborted), [9_500, 2_000]);

    let mut killed = by_duration(Duration::ZERO);
    killed.run_to_end();
    killed.kill();
    killed.feed([("b", 10_500)]);
    killed.now_ms += 5_000;
    killed.start();
    assert_eq!(copied_times(&mut killed), [10_500]);
}
