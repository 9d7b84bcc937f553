//! Tests that a bounded run commits exactly its end offsets and resumes from them.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::World;
use super::nodes::counting;
use crate::TopicPartition;

const ENDS: [i64; 2] = [7, 3];

fn at(partition: i32) -> TopicPartition {
    TopicPartition::new("in", partition)
}

fn world(ends: Option<[i64; 2]>) -> World {
    let mut world = World::new(counting(), 0);
    let ends = ends.map(|ends| Arc::new(BTreeMap::from([(at(0), ends[0]), (at(1), ends[1])])));
    world.settings.ends = ends;
    world.feed((0..40).map(|time| (["a", "b", "c", "d"][time as usize % 4], time)));
    world
}

fn committed(world: &World) -> [Option<i64>; 2] {
    [0, 1].map(|partition| Some(world.broker.committed(&at(partition))?.0))
}

#[test]
fn records_past_end_offsets_are_neither_processed_nor_committed() {
    let mut world = world(Some(ENDS));
    world.start();
    world.run_to_end();
    assert_eq!(committed(&world), ENDS.map(Some));
    assert_eq!(world.all("out").len(), 10);
}

#[test]
fn input_with_nothing_to_read_commits_its_start_offset() {
    let mut world = world(Some([0, 5]));
    world.start();
    world.run_to_end();
    for _ in 0..20 {
        world.now_ms += 10;
        world.run_to_end();
    }
    assert_eq!(committed(&world), [Some(0), Some(5)]);
}

#[test]
fn killed_bounded_run_ends_at_the_same_offsets() {
    let mut whole = world(None);
    whole.start();
    whole.run_to_end();
    let expected = whole.all("out");
    assert_eq!(expected.len(), 40);
    for cut in 0.. {
        let mut world = world(Some(ENDS));
        world.start();
        let reached = world.run(|effects, _| effects == cut).unwrap();
        world.kill();
        world.start();
        world.run_to_end();
        assert_eq!(committed(&world), ENDS.map(Some), "killed before effect {cut}");
        world.kill();
        world.settings.ends = None;
        world.start();
        world.run_to_end();
        assert_eq!(world.all("out"), expected, "killed before effect {cut}");
        if !reached {
            assert!(cut > 10, "the run is too short to prove anything");
            break;
        }
    }
}
