//! Input is deleted while an application with state is down.

use std::time::Duration;

use super::World;
use super::nodes::counting;
use crate::TopicPartition;
use crate::config::ProcessingGuarantee::{self, AtLeastOnce, AtMostOnce, ExactlyOnceV2};
use crate::runtime::ResetTo;

fn input() -> TopicPartition {
    TopicPartition::new("in", 1)
}

/// Processes two records, and then receives `unread` more while it is down.
fn stopped(guarantee: ProcessingGuarantee, unread: usize) -> World {
    let mut world = World::new(counting(), 0);
    world.settings.guarantee = guarantee;
    world.feed([("a", 1), ("a", 2)]);
    restart(&mut world, "").unwrap();
    world.kill();
    world.feed(vec![("a", 3); unread]);
    world
}

fn cut(world: &mut World, offset: i64) {
    world.broker.log_mut(&input()).unwrap().delete_before(offset);
}

/// Runs a new process to the end, and returns the committed offset.
fn restart(world: &mut World, accepted: &str) -> Result<i64, String> {
    world.kill();
    world.start();
    world.core().start_ups.accept("allow.lost.input", accepted);
    world.run(|_, _| false).map_err(|error| error.to_string())?;
    Ok(world.broker.committed(&input()).unwrap().0)
}

#[test]
fn a_gap_stops_the_task_under_every_policy_until_it_is_named() {
    let recent = ResetTo::ByDuration(Duration::ZERO);
    for guarantee in [ExactlyOnceV2, AtLeastOnce, AtMostOnce] {
        for policy in [Some(ResetTo::Earliest), Some(ResetTo::Latest), Some(recent), None] {
            let mut world = stopped(guarantee, 8);
            cut(&mut world, 6);
            // The other partition needs a start too.
            world
                .broker
                .set_committed(&TopicPartition::new("in", 0), Some((0, String::new())));
            world.settings.reset = policy;
            for other_loss in ["", "in:0:6", "in:1:5", "in:1:7", "other:1:6"] {
                let error = restart(&mut world, other_loss).unwrap_err();
                assert!(error.contains("offsets 2 to 5 of in-1"), "{error}");
                assert!(error.contains("`allow.lost.input=in:1:6`"), "{error}");
            }
            assert_eq!(world.all("out").len(), 2);
            assert_eq!(restart(&mut world, "in:1:6"), Ok(10));
            assert_eq!(world.all("out").len(), 2 + 4, "only the named records are skipped");
        }
    }
}

#[test]
fn an_accepted_gap_is_committed_without_input_and_accepts_no_later_one() {
    let mut world = stopped(ExactlyOnceV2, 4);
    cut(&mut world, 6);
    assert_eq!(restart(&mut world, "in:1:6"), Ok(6));
    assert_eq!(restart(&mut world, ""), Ok(6));
    world.feed([("a", 4); 2]);
    cut(&mut world, 7);
    let error = restart(&mut world, "in:1:6").unwrap_err();
    assert!(error.contains("`allow.lost.input=in:1:7`"), "{error}");
}

#[test]
fn deleting_only_processed_records_stops_nothing() {
    let mut world = stopped(ExactlyOnceV2, 4);
    cut(&mut world, 2);
    assert_eq!(restart(&mut world, ""), Ok(6));
}
