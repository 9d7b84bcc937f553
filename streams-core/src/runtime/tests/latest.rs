//! `auto.offset.reset=latest`: the end is looked up once, and what comes behind it is not skipped.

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
        world.answer_at(is_commit, failure(class)).unwrap();
        world.feed([("b", 2), ("a", 3)]);
        assert_eq!(copied_times(&mut world), [2, 3], "{class:?}");
        assert!(world.core().latest_starts.is_empty());
    }
}

#[test]
fn the_start_is_committed_before_any_record_comes() {
    for guarantee in [ProcessingGuarantee::ExactlyOnceV2, ProcessingGuarantee::AtLeastOnce] {
        let mut world = world(guarantee);
        world.run_to_end();
        world.kill();
        world.feed([("b", 2), ("a", 3)]);
        world.start();
        assert_eq!(copied_times(&mut world), [2, 3], "{guarantee:?}");
    }
}
