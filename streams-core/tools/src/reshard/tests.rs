#![allow(clippy::unwrap_used, clippy::indexing_slicing)]

use proptest::prelude::*;
use streams_state::StoreSpec;

use streams_core_engine::topology::NodeKind;

use super::*;
use crate::codec::{CommitMetadata, SessionKey};
use crate::fetch::{PartitionBatch, PartitionId};
use crate::murmur2::partition_for_key;
use crate::test_support::topology;
use crate::topology::timing::{Lookups, Timing, add_operator};
use crate::topology::{InternalTopicDefaults, Placement, Topology, nodes_of, plan_of};
use crate::upgrade::GroupOffset;
use crate::{DefaultSerde, TopicPartition};

fn with_store(spec: StoreSpec) -> Topology {
    let mut topology = topology(&["source source: in", "proc node < source [s]"]);
    let store = topology.stores.get_mut("s").unwrap();
    (store.spec, store.placement) = (spec, Placement::by_key(&String::shared()));
    topology
}

/// Returns facts for two tasks that have emitted up to 100 and 200, and an input that now has `partitions` partitions.
fn facts(partitions: i32) -> Facts {
    let offset = |partition, time_ms| GroupOffset {
        topic: "in".into(),
        partition,
        offset: 7,
        leader_epoch: -1,
        metadata: clocks(time_ms).encode().unwrap(),
    };
    Facts {
        application_id: "old".into(),
        partitions: [("in".into(), partitions), ("old-s-changelog".into(), 2)].into(),
        offsets: vec![offset(0, 100), offset(1, 200)],
        ..Facts::default()
    }
}

fn clocks(time_ms: i64) -> CommitMetadata {
    CommitMetadata {
        partition_time_ms: Some(time_ms),
        entries: [("s".into(), time_ms)].into(),
    }
}

fn plan(topology: &Topology, facts: &Facts) -> Plan {
    let planned = plan_of(topology, "new", &InternalTopicDefaults::default()).unwrap();
    Plan::of(topology, &planned, facts).unwrap()
}

fn key_of(task: i32) -> Vec<u8> {
    (0..=255)
        .map(|byte| vec![byte])
        .find(|key| partition_for_key(key, 2) == task)
        .unwrap()
}

/// Returns the number of partitions that a record goes to, and the order.
fn take(rows: &mut Rows<'_>, task: i32, key: &[u8], time_ms: i64) -> Result<(usize, Option<i64>), ReshardBlocker> {
    let mut batch = PartitionBatch::new(PartitionId(0), 0);
    assert!(batch.push(0, time_ms, -1, Some(key), Some(b"v"), []));
    let moved = rows.next(&TopicPartition::new("log", task), &batch.iter().next().unwrap())?;
    Ok((moved.partitions.len(), moved.order_ms))
}

proptest! {
    #[test]
    fn every_key_goes_from_a_parent_to_its_child(key: Vec<u8>, old in 1..50, new in 1..50) {
        let (from, to) = (partition_for_key(&key, old), partition_for_key(&key, new));
        let counts = Counts { old, new };
        prop_assert!(counts.parents_of(to).any(|parent| parent == from));
        prop_assert!(counts.children_of(from).any(|child| child == to));
        prop_assert_eq!(counts.parents_of(to).count() == 1, new % old == 0);
    }
}

#[test]
fn a_task_begins_with_the_latest_clocks_of_its_parents() {
    let topology = with_store(StoreSpec::key_value("s"));
    let (split, merged) = (plan(&topology, &facts(4)), plan(&topology, &facts(3)));
    assert_eq!(split.inputs[0].clocks, [100, 200, 100, 200].map(clocks));
    assert_eq!(merged.inputs[0].clocks, [200; 3].map(clocks));
    assert_eq!((split.clocks_apart_ms, merged.clocks_apart_ms), (0, 100));
    assert_eq!((split.obstacles, merged.obstacles), (vec![], vec![]));
}

#[test]
fn window_whose_final_result_would_be_skipped_blocks_a_merge() {
    let topology = with_store(StoreSpec::session("s", 1_000));
    let is_refused = |partitions, task, end_ms| {
        let row = SessionKey {
            key: &key_of(task),
            start_ms: 0,
            end_ms,
        }
        .to_changelog_key();
        let taken = take(&mut plan(&topology, &facts(partitions)).moves[0].rows(), task, &row, 0);
        matches!(taken, Err(ReshardBlocker::OpenWindow { .. }))
    };
    assert_eq!(
        [99, 100, 150, 200, 201].map(|end_ms| is_refused(3, 0, end_ms)),
        [false, true, true, true, false]
    );
    assert!(!is_refused(3, 1, 200), "its own task is the latest");
    assert!(!is_refused(4, 0, 150), "nothing is merged");
}

#[test]
fn versions_keep_task_time_order_and_exclude_late_records() {
    let plan = plan(&with_store(StoreSpec::versioned("s", 10)), &facts(3));
    let mut rows = plan.moves[0].rows();
    let records = [(0, 100), (0, 90), (0, 89), (1, 5)];
    let taken = records.map(|(task, time_ms)| take(&mut rows, task, &key_of(task), time_ms).unwrap());
    assert_eq!(taken, [(1, Some(100)), (1, Some(100)), (0, Some(100)), (1, Some(5))]);
}

#[test]
fn ambiguous_or_incomplete_facts_block_resharding() {
    let known = with_store(StoreSpec::key_value("s"));
    let in_the_way = |topology: &Topology, facts: &Facts| plan(topology, facts).obstacles;
    let misplaced = take(&mut plan(&known, &facts(4)).moves[0].rows(), 0, &key_of(1), 0);
    assert!(matches!(misplaced, Err(ReshardBlocker::MisplacedRow { .. })));
    assert_eq!(in_the_way(&known, &facts(2)), [ReshardBlocker::NothingChanged]);

    let unknown = topology(&["source source: in", "proc node < source [s more]"]);
    let expected = [
        ReshardBlocker::MissingTopic("old-more-changelog".into()),
        ReshardBlocker::UnknownKeys("s".into()),
    ];
    assert_eq!(in_the_way(&unknown, &facts(4)), expected);

    let mut reusing = known.clone();
    reusing
        .stores
        .get_mut("s")
        .unwrap()
        .changelog
        .as_mut()
        .unwrap()
        .source_topic = Some("in".into());
    assert!(in_the_way(&reusing, &facts(4)).contains(&ReshardBlocker::SourceTopic("s".into())));

    assert!(!in_the_way(&reusing, &facts(2)).contains(&ReshardBlocker::SourceTopic("s".into())));

    let (mut windowed, mut by_hand) = (known.clone(), facts(4));
    let factory = nodes_of(&known).iter().find_map(|node| match &node.kind {
        NodeKind::Processor { factory } => Some(factory.clone()),
        _ => None,
    });
    let timing = Timing::clocked(vec!["s".into()], Lookups::None);
    add_operator(&mut windowed, "window", &["source"], factory.unwrap(), timing);
    by_hand.offsets[1].metadata.clear();
    assert_eq!(
        in_the_way(&windowed, &by_hand),
        [ReshardBlocker::NoClocks(TopicPartition::new("in", 1))]
    );

    let mut renamed = facts(4);
    renamed.partitions.insert("before".into(), 2);
    let two = topology(&["source source: in before", "proc node < source [s]"]);
    assert!(matches!(
        in_the_way(&two, &renamed)[0],
        ReshardBlocker::UnequalInputs(_)
    ));
    renamed
        .offsets
        .iter_mut()
        .for_each(|offset| offset.topic = "before".into());
    assert!(matches!(
        in_the_way(&known, &renamed)[..],
        [ReshardBlocker::UnnamedInput { .. }]
    ));
    renamed.instead_of.insert("in".into(), "misspelt".into());
    assert!(matches!(
        in_the_way(&known, &renamed)[0],
        ReshardBlocker::WrongInput { .. }
    ));
    renamed.instead_of.insert("in".into(), "before".into());
    assert_eq!(in_the_way(&known, &renamed), []);
}

#[test]
fn the_cutover_moves_to_the_new_id() {
    let (mut facts, mut metadata) = (facts(4), clocks(100));
    metadata.set_cutover_ms(50);
    facts.offsets[0].metadata = metadata.encode().unwrap();
    let plan = plan(&with_store(StoreSpec::key_value("s")), &facts);
    assert_eq!(plan.inputs[0].clocks[0].cutover_ms(), Some(50));
}

#[test]
fn drop_counts_stay_with_the_old_tasks() {
    let mut facts = facts(4);
    let mut metadata = clocks(100);
    metadata.entries.insert("~drop/0_0/late".into(), 9);
    facts.offsets[0].metadata = metadata.encode().unwrap();
    let plan = plan(&with_store(StoreSpec::key_value("s")), &facts);
    assert_eq!(plan.inputs[0].clocks[0], clocks(100));
}

#[test]
fn an_input_that_bypasses_the_stores_may_have_any_count() {
    let mut topology = topology(&[
        "source a: in",
        "source b: side",
        "proc node < a [s]",
        "sink k: out < node b",
    ]);
    topology.stores.get_mut("s").unwrap().placement = Placement::by_key(&String::shared());
    for side in [2, 6] {
        let mut facts = facts(4);
        facts.partitions.insert("side".into(), side);
        let plan = plan(&topology, &facts);
        assert_eq!(plan.obstacles, []);
        assert_eq!(plan.moves[0].counts, Counts { old: 2, new: 4 });
        assert_eq!(plan.topics["new-s-changelog"].1.new, side.max(4));
        assert!(
            plan.inputs
                .iter()
                .all(|input| input.meets_moved_rows == (input.topic == "in"))
        );
    }
}
