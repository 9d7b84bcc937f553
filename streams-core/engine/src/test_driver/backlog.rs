//! Processes a backlog that need not fit in memory.

use super::broker::MemoryBroker;
use super::driver::TopologyTestDriver;
use super::{LogRecord, planned_topology};
use crate::TopicPartition;
use crate::config::ProcessingOrder;
use crate::error::{BoxError, Error, ProcessResult};
use crate::runtime::TaskPhase;
use crate::topology::dynamic_sinks;

/// The records per partition that a round of the driver fetches.
pub(super) const FETCH_RECORDS: usize = 100;

/// Input records that are kept outside the driver until it needs them.
pub trait Backlog {
    /// Returns each partition with its number of records.
    fn partitions(&self) -> Vec<(TopicPartition, i64)>;

    /// Returns some records of a partition, from `offset` on.
    ///
    /// # Errors
    /// An error ends the run.
    fn read(&mut self, at: &TopicPartition, offset: i64) -> Result<Vec<LogRecord>, BoxError>;

    /// Is called after commits, to take output from the broker. Returns whether the driver may discard processed input and
    /// changelogs, after which it cannot restart.
    ///
    /// # Errors
    /// An error ends the run.
    fn on_commit(&mut self, broker: &mut MemoryBroker) -> Result<bool, BoxError>;
}

fn failed(error: BoxError) -> Box<Error> {
    let message = error.to_string();
    Box::new(Error::Topics { message })
}

impl TopologyTestDriver {
    /// Returns whether only the backlog writes a topic, and only tasks read it.
    fn can_defer(&self, topic: &str) -> bool {
        let (plan, handlers) = (planned_topology(self), &self.process.handlers);
        plan.global.iter().all(|global| *global.topic != *topic)
            && plan.subtopologies.iter().all(|sub| !sub.sink_topics.contains(topic))
            && handlers.dead_letter_topic.as_deref() != Some(topic)
            && dynamic_sinks(&self.process.topology).next().is_none()
    }

    /// Loads more than the next fetch reads, so that it does not see an end.
    pub(super) fn load(&mut self, backlog: &mut dyn Backlog) -> ProcessResult {
        self.shell.hold_back(&mut self.core);
        for (at, next) in self.shell.positions() {
            let Some(log) = self.broker.log_mut(at) else { continue };
            while log.is_incomplete() && log.loaded_end() <= next + FETCH_RECORDS as i64 {
                log.load(backlog.read(at, log.loaded_end()).map_err(failed)?);
            }
        }
        Ok(())
    }

    /// Frees the records that only a restart would read.
    pub(super) fn discard_processed(&mut self, backlog: &mut dyn Backlog) -> ProcessResult {
        let is_running = || {
            self.core
                .status()
                .tasks
                .iter()
                .all(|task| task.phase == TaskPhase::Running)
        };
        if !backlog.on_commit(&mut self.broker).map_err(failed)? || self.crashes.is_planned() || !is_running() {
            return Ok(());
        }
        self.can_restart = false;
        for topic in Vec::from_iter(self.broker.topic_names().map(str::to_owned)) {
            let mut subs = planned_topology(self).subtopologies.iter();
            let is_read = subs.any(|sub| sub.source_topics.contains_key(&*topic));
            let is_changelog = !is_read && topic.ends_with("-changelog") && self.can_defer(&topic);
            let is_input = is_read && (planned_topology(self).reads_repartition(&topic) || self.can_defer(&topic));
            for partition in 0..self.broker.partitions(&topic).unwrap_or(0) {
                let at = TopicPartition::new(&*topic, partition);
                let committed = self.broker.committed(&at).map(|(offset, _)| *offset);
                let end = committed.filter(|_| is_input).or(is_changelog.then_some(i64::MAX));
                if let (Some(end), Some(log)) = (end, self.broker.log_mut(&at)) {
                    log.discard_before(end);
                }
            }
        }
        Ok(())
    }
}

/// Like [`with_backlog`](TopologyTestDriver::with_backlog), for a driver that has had no input yet.
///
/// # Errors
/// Fails if the topology or the backlog fails.
pub fn process_backlog(driver: &mut TopologyTestDriver, backlog: &mut dyn Backlog) -> ProcessResult {
    for (at, count) in backlog.partitions() {
        if driver.can_defer(&at.topic) {
            let missing = driver.no_topic(&at.topic);
            driver.broker.log_mut(&at).ok_or(missing)?.announce(count);
            continue;
        }
        let mut offset = 0;
        while offset < count {
            for record in backlog.read(&at, offset).map_err(failed)? {
                let (key, value) = (record.key.as_deref(), record.value.as_deref());
                driver.append(&at.topic, key, value, record.timestamp_ms, &record.headers)?;
                offset += 1;
            }
        }
    }
    if driver.process.topology.time.order == ProcessingOrder::EventTime {
        // As in a bounded run, no table update waits for a window that only further input would close.
        driver.process.settings.ends.get_or_insert_default();
        driver.core.settings.ends.get_or_insert_default();
    }
    driver.run(Some(backlog))?;
    let is_unread = |(at, _): &(TopicPartition, i64)| driver.broker.log(at).is_some_and(|log| log.is_incomplete());
    match backlog.partitions().into_iter().find(is_unread) {
        Some((at, _)) => Err(failed(format!("the topology has stopped reading {at}").into())),
        None => Ok(()),
    }
}
