//! Event-time order on offsets that another order or topology has committed.

use super::World;
use super::nodes::{copy, merge};
use super::windows::by_minute;
use crate::TopicPartition;
use crate::codec::{CommitMetadata, Cursor, SourceTime};
use crate::config::{ProcessingOrder, StreamsConfig};
use crate::topology::Topology;

fn ordered(topology: Topology) -> World {
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::EventTime);
    World::new(topology.with_time_settings(&config), 0)
}

fn commit(world: &mut World, topic: &str, metadata: &CommitMetadata) {
    let committed = Some((0, metadata.encode().unwrap()));
    world.broker.set_committed(&TopicPartition::new(topic, 1), committed);
}

fn committed(world: &World, topic: &str) -> CommitMetadata {
    let (_, metadata) = world.broker.committed(&TopicPartition::new(topic, 1)).unwrap();
    CommitMetadata::decode(metadata).unwrap()
}

#[test]
fn formerly_ordered_topic_is_rejected_until_drained() {
    let (mut world, mut metadata) = (ordered(copy()), CommitMetadata::default());
    let (time_ms, writer) = (5, world.tasks[0]);
    let key = (SourceTime { time_ms, writer }, 1);
    metadata.set_cursor(Cursor { read_to: 2, key }, 0);
    commit(&mut world, "in", &metadata);
    world.start();
    let error = world.run(|_, _| false).unwrap_err().to_string();
    assert!(error.contains("already processed"), "{error}");
}

#[test]
fn a_window_changelog_is_purged_of_expired_rows_only() {
    const DAY_MS: i64 = 86_400_000;
    let mut world = ordered(by_minute());
    (world.now_ms, world.settings.purge_interval_ms) = (100 * DAY_MS, 0);
    world.start();
    // The changelog keeps a row for a day after it has expired.
    for (time_ms, kept_ms) in [
        (DAY_MS, vec![DAY_MS]),
        (DAY_MS + 3_600_000, vec![DAY_MS, DAY_MS + 3_600_000]),
        (3 * DAY_MS, vec![3 * DAY_MS]),
    ] {
        world.feed([("a", time_ms)]);
        world.run_to_end();
        world.run_to_end();
        let rows = world.all("app-counts-changelog");
        assert_eq!(Vec::from_iter(rows.iter().map(|row| row.1)), kept_ms);
    }
}

#[test]
fn switch_to_event_time_order_discards_future_partition_time() {
    let mut world = ordered(copy());
    let metadata = CommitMetadata {
        partition_time_ms: Some(1 << 42),
        ..CommitMetadata::default()
    };
    commit(&mut world, "in", &metadata);
    world.feed([("a", 7)]);
    world.start();
    world.run_to_end();
    assert_eq!(committed(&world, "in").progress().unwrap().time_ms, 7);
}

#[test]
fn progress_is_recommitted_after_a_manual_offset_change() {
    let mut world = ordered(merge());
    world.broker.create_topic("other", 2);
    for _ in 0..2 {
        commit(&mut world, "other", &CommitMetadata::default());
        world.start();
        world.run_to_end();
        world.now_ms += 60_000;
        world.run_to_end();
        assert!(committed(&world, "other").progress().is_some());
        world.kill();
    }
}
