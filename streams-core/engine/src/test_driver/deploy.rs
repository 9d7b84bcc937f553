//! Deploys another topology in the test driver, with the checks of a rolling deploy.

use std::sync::Arc;

use super::driver::{DriverOptions, TopologyTestDriver, make_topics};
use crate::TopicPartition;
use crate::dead_letters::DeadLetter;
use crate::error::{Error, ProcessResult};
use crate::topology::{
    InternalTopicDefaults, LockVerdict, OwedRecords, Topology, TopologyLock, locked_repartitions, plan_of,
    rolling_hazards,
};

/// What a deploy does with the records of a removed store that still owe a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnOwed {
    /// It is refused, like a rolling deploy.
    Refuse,
    /// They become dropped records, as with `streams upgrade --give-up`.
    GiveUp,
}

/// The outcome of [`deploy`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Deploy {
    /// The new topology runs. These are the dropped records that were given up.
    Applied(Vec<DeadLetter>),
    /// The old topology still runs, for these reasons.
    Refused(Vec<String>),
}

/// Restarts the driver with a topology that has the same global stores, unless that could lose or repeat a result.
///
/// # Errors
/// Fails if the topology is invalid, or fails while it starts.
pub fn deploy(driver: &mut TopologyTestDriver, mut topology: Topology, on_owed: OnOwed) -> ProcessResult<Deploy> {
    topology.time = driver.process.topology.time;
    let id = driver.process.application_id.clone();
    let old = TopologyLock::of(&driver.process.topology).map_err(Error::from)?;
    let new = TopologyLock::of(&topology).map_err(Error::from)?;
    let mut problems = rolling_hazards(&new, &old);
    for finding in new.compare(&old).findings {
        if finding.verdict != LockVerdict::Compatible {
            problems.push(finding.to_string());
        }
    }
    for removed in locked_repartitions(&old) {
        let is_kept = locked_repartitions(&new).iter().any(|kept| kept.topic == removed.topic);
        if !is_kept && has_unread(driver, &format!("{id}-{}", removed.topic)) {
            problems.push(format!(
                "the repartition topic `{}` has unprocessed records",
                removed.topic
            ));
        }
    }
    let mut dropped = Vec::new();
    for owing in read_owed(driver, OwedRecords::of(&new, &old, &id)).owing() {
        if on_owed == OnOwed::GiveUp && owing.obstacle.is_none() {
            dropped.extend(
                owing
                    .records
                    .iter()
                    .map(|it| it.dropped(&owing.store, "", driver.now_ms)),
            );
        } else {
            problems.push(owing.to_string());
        }
    }
    if !problems.is_empty() {
        return Ok(Deploy::Refused(problems));
    }
    let plan = plan_of(&topology, &id, &InternalTopicDefaults::default()).map_err(Error::from)?;
    let options = DriverOptions {
        application_id: id,
        handlers: Arc::clone(&driver.process.handlers),
        partitions: driver.process.partitions.clone(),
        ..DriverOptions::default()
    };
    let topics = make_topics(&plan, &options, &mut driver.broker)?;
    let tasks = plan.resolve(|topic| topics.partitions(topic)).map_err(Error::from)?;
    let process = &mut driver.process;
    process.tasks = tasks.task_ids().collect();
    (process.topology, process.plan, process.topics) = (Arc::new(topology), Arc::new(plan), Arc::new(topics));
    driver.restart()?;
    Ok(Deploy::Applied(dropped))
}

fn partitions_of(driver: &TopologyTestDriver, topic: &str) -> Vec<TopicPartition> {
    let count = driver.broker.partitions(topic).unwrap_or(0);
    Vec::from_iter((0..count).map(|partition| TopicPartition::new(topic, partition)))
}

fn has_unread(driver: &TopologyTestDriver, topic: &str) -> bool {
    partitions_of(driver, topic).iter().any(|at| {
        let offset = driver.broker.committed(at).map_or(0, |(offset, _)| *offset);
        driver
            .broker
            .log(at)
            .is_some_and(|log| !log.read_committed(offset, 1).0.is_empty())
    })
}

fn read_owed(driver: &TopologyTestDriver, mut owed: OwedRecords) -> OwedRecords {
    for topic in driver.broker.topic_names() {
        for at in partitions_of(driver, topic) {
            if let Some((_, metadata)) = driver.broker.committed(&at) {
                owed.add_offset(at.partition, metadata);
            }
        }
    }
    for topic in owed.changelogs() {
        for (partition, row) in driver.broker.read_committed(&topic) {
            let (at, key) = (
                TopicPartition::new(Arc::clone(&topic), partition),
                row.key.unwrap_or_default(),
            );
            owed.add_row(&at, row.offset, row.timestamp_ms, &key, row.value.as_deref());
        }
    }
    owed
}
