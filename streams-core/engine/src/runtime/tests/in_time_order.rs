//! Tests that in a bounded run, records bound for windows reach the repartition topic in event-time order.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::nodes::copy_through_one;
use super::{World, failure};
use crate::config::ProcessingGuarantee;
use crate::runtime::{Effect, FailureClass};
use crate::{TaskId, TopicPartition};

/// One partition has a record every second and the other every ten, so with equal-sized turns the latter runs far
/// ahead.
fn times() -> impl Iterator<Item = (&'static str, i64)> {
    let (dense, sparse) = (
        (0..40).map(|at| ("a", at * 1_000)),
        (0..12).map(|at| ("b", at * 10_000)),
    );
    dense.chain(sparse)
}

fn world(has_ends: bool) -> World {
    let mut topology = copy_through_one();
    topology.declare_operator_clock("sink", "windows");
    let mut world = World::new(topology, 0);
    world.broker.create_topic("app-through", 1);
    world.tasks.push(TaskId::new(1, 0));
    // Output size never triggers a send.
    world.settings.send_bytes = 1 << 20;
    world.feed(times());
    let ends = [(TopicPartition::new("in", 0), 12), (TopicPartition::new("in", 1), 40)];
    world.settings.ends = has_ends.then(|| Arc::new(BTreeMap::from(ends)));
    world
}

fn handed_on(world: &mut World) -> Vec<i64> {
    world.run_to_end();
    world
        .all("app-through")
        .into_iter()
        .map(|(_, time_ms, ..)| time_ms)
        .collect()
}

fn in_order() -> Vec<i64> {
    let mut times: Vec<i64> = times().map(|(_, time_ms)| time_ms).collect();
    times.sort_unstable();
    times
}

#[test]
fn no_task_runs_ahead_of_another_in_a_run_with_an_end() {
    let run = |has_ends, guarantee| {
        let mut world = world(has_ends);
        world.settings.guarantee = guarantee;
        world.start();
        handed_on(&mut world)
    };
    for guarantee in [ProcessingGuarantee::ExactlyOnceV2, ProcessingGuarantee::AtLeastOnce] {
        assert_eq!(run(true, guarantee), in_order(), "{guarantee:?}");
        assert_ne!(run(false, guarantee), in_order(), "this input needs no order");
    }
}

#[test]
fn the_order_outlives_a_kill_after_any_effect() {
    for cut in 0.. {
        let mut world = world(true);
        world.start();
        let reached = world.run(|effects, _| effects == cut).unwrap();
        world.kill();
        world.start();
        assert_eq!(handed_on(&mut world), in_order(), "killed at effect {cut}");
        if !reached {
            break;
        }
    }
}

#[test]
fn the_order_outlives_an_abort() {
    let mut world = world(true);
    world.start();
    let is_commit = |effect: &Effect| matches!(effect, Effect::CommitTransaction { .. });
    world.respond_at(is_commit, failure(FailureClass::Abortable)).unwrap();
    assert_eq!(handed_on(&mut world), in_order());
}

#[test]
fn a_partition_that_has_nothing_for_the_run_holds_nobody_up() {
    let mut world = world(true);
    let ends = [(TopicPartition::new("in", 0), 0), (TopicPartition::new("in", 1), 40)];
    world.settings.ends = Some(Arc::new(BTreeMap::from(ends)));
    world.start();
    assert_eq!(handed_on(&mut world).len(), 40);
}
