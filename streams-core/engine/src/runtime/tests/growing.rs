//! Topics get more partitions while their tasks run.

use std::sync::Arc;

use super::World;
use super::nodes::merge;
use super::pipeline::is_of_a_commit;
use crate::config::ProcessingGuarantee;
use crate::runtime::Effect;
use crate::test_driver::LogRecord;
use crate::topics::Topics;
use crate::{Headers, TaskId, TopicPartition};

const RECORDS: usize = 20;

/// Notifies the core that the second input has `partitions` partitions.
fn report_partitions(world: &mut World, partitions: i32) {
    let mut topics = Topics::clone(world.core().topics());
    topics.set_partitions("other", partitions);
    world.core().set_topics(Arc::new(topics));
}

/// Creates two inputs with two non-empty partitions each. The core knows only one partition of the second.
fn merging(guarantee: ProcessingGuarantee) -> World {
    let mut world = World::new(merge(), 0);
    world.settings.guarantee = guarantee;
    world.settings.buffered_records_per_partition = 4;
    world.broker.create_topic("other", 2);
    world.feed((0..RECORDS).map(|at| (["a", "b"][at % 2], 2 * at as i64)));
    for at in 0..RECORDS {
        let record = LogRecord {
            offset: 0,
            timestamp_ms: 2 * at as i64 + 1,
            key: Some(b"other".to_vec()),
            value: Some(Vec::new()),
            headers: Headers::default(),
        };
        let partition = TopicPartition::new("other", i32::from(at % 2 == 0));
        world.broker.log_mut(&partition).unwrap().append(record, None);
    }
    world.start();
    report_partitions(&mut world, 1);
    world
}

/// Runs `turns` turns, each an effect or a few records. Returns the commit call then in flight, and whether there is
/// more to do.
fn take_turns(world: &mut World, turns: usize) -> (Option<Effect>, bool) {
    let process = world.process.as_mut().unwrap();
    let (shell, core) = (&mut process.shell, &mut process.core);
    for turn in 1..=turns {
        match core.next_effect(world.now_ms).unwrap() {
            Some(effect) if turn == turns && is_of_a_commit(&effect) => return (Some(effect), true),
            Some(effect) => shell.perform(effect, core, &mut world.broker, world.now_ms).unwrap(),
            None => {
                let mut fetched = shell.fetch(&world.broker, 3);
                let got = !fetched.is_empty();
                core.accept(&mut fetched).unwrap();
                core.process(world.now_ms, 2).unwrap();
                world.now_ms += 7;
                if !got && core.buffered() == 0 && !core.has_uncommitted() {
                    return (None, false);
                }
            }
        }
    }
    (None, true)
}

/// The number of tasks is unchanged, so there is no rebalance.
#[test]
fn new_partition_of_existing_task_is_read_without_loss() {
    for guarantee in [
        ProcessingGuarantee::ExactlyOnceV2,
        ProcessingGuarantee::AtLeastOnce,
        ProcessingGuarantee::AtMostOnce,
    ] {
        for cut in 0.. {
            let mut world = merging(guarantee);
            let (held, stopped) = take_turns(&mut world, cut);
            report_partitions(&mut world, 2);
            if let Some(effect) = held {
                let (process, now_ms) = (world.process.as_mut().unwrap(), world.now_ms);
                let (shell, core) = (&mut process.shell, &mut process.core);
                shell.perform(effect, core, &mut world.broker, now_ms).unwrap();
            }
            world.run_to_end();
            let mut times: Vec<i64> = world.all("out").iter().map(|(_, time, ..)| *time).collect();
            times.sort_unstable();
            let all: Vec<i64> = (0..2 * RECORDS as i64).collect();
            assert_eq!(times, all, "{guarantee:?}, after {cut} turns");
            if !stopped {
                assert!(cut > 20, "the run is too short to prove anything: {cut}");
                break;
            }
        }
    }
}

#[test]
fn unchanged_partition_counts_recreate_no_task() {
    let mut world = merging(ProcessingGuarantee::ExactlyOnceV2);
    world.run_to_end();
    report_partitions(&mut world, 1);
    world.run_to_end();
    assert_eq!(world.core().status().totals.tasks_created, 2);
}

#[test]
fn stale_partition_counts_do_not_explain_assigned_tasks() {
    let plan = World::new(merge(), 0).parts().plan;
    let explain = |counts: &[(&str, i32)], partition| {
        let mut topics = Topics::new("app");
        for (topic, count) in counts {
            topics.set_partitions(topic, *count);
        }
        plan.has_task(TaskId::new(0, partition), &topics)
    };
    assert!(explain(&[("in", 3), ("other", 1)], 2));
    assert!(!explain(&[("in", 2), ("other", 1)], 2), "the task would read nothing");
    assert!(!explain(&[("in", 3)], 0), "an input was made a moment ago");
}
