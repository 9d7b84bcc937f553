//! Measures a group's uncommitted input, to detect when an application is done.

use std::collections::BTreeMap;
use std::time::Duration;

use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rdkafka::error::KafkaError;
use rdkafka::{ClientConfig, Offset, TopicPartitionList};

use crate::error::{Error, Result};
use crate::topics::{REQUEST_LIMIT, committed, partitions_of, settled, watermarks};
use crate::wait::Deadline;

/// Within this many offsets of the end, check whether the remainder contains any records.
const MARKERS: i64 = 64;
const POLL_SLICE: Duration = Duration::from_millis(100);

/// A monitor of a group's uncommitted input. It keeps one connection open.
///
/// # Example
/// ```no_run
/// # use streams_testkit::Backlog;
/// let mut backlog = Backlog::open("localhost:9092", "billing", ["usage", "billing-by-tail-repartition"])?;
/// while backlog.remaining()? > 0 { /* … */ }
/// # Ok::<(), streams_testkit::Error>(())
/// ```
pub struct Backlog {
    consumer: BaseConsumer,
    partitions: Vec<(String, i32)>,
}

impl std::fmt::Debug for Backlog {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Backlog")
            .field("partitions", &self.partitions)
            .finish_non_exhaustive()
    }
}

impl Backlog {
    /// Opens a monitor for a group and all topics that it reads, including repartition topics. Waits up to 30 s for
    /// newly created topics to appear.
    ///
    /// # Errors
    /// [`Error::Client`] if a topic does not exist.
    pub fn open<T: AsRef<str>>(bootstrap: &str, group: &str, topics: impl IntoIterator<Item = T>) -> Result<Self> {
        let consumer: BaseConsumer = ClientConfig::new()
            .set("bootstrap.servers", bootstrap)
            .set("group.id", group)
            .set("enable.auto.commit", "false")
            .set("enable.partition.eof", "true")
            .set("isolation.level", "read_committed")
            .set("fetch.wait.max.ms", "20")
            .create()
            .map_err(Error::client(format!("describe group {group}")))?;
        let mut partitions = Vec::new();
        for topic in topics {
            let count = settled(|| partitions_of(&consumer, topic.as_ref()))?;
            partitions.extend((0..count).map(|partition| (topic.as_ref().to_owned(), partition)));
        }
        Ok(Self { consumer, partitions })
    }

    /// Returns an upper bound on the number of uncommitted records, which is 0 exactly if everything is committed.
    /// Trailing transaction markers and aborted records do not count.
    ///
    /// A result of 0 holds until new input is produced. Committed offsets are fetched before end offsets, so records
    /// that the application concurrently wrote to its own inputs are included. Waits up to 120 s while a transactional
    /// offset commit is pending.
    ///
    /// # Errors
    /// [`Error::Client`].
    pub fn remaining(&mut self) -> Result<i64> {
        let committed = self.committed()?;
        let mut remaining = 0;
        let mut close = Vec::new();
        for (topic, partition) in &self.partitions {
            let (start, end) = watermarks(&self.consumer, topic, *partition)?;
            // Without a committed offset, count from the log start.
            let from = committed.get(&(topic.clone(), *partition)).copied().unwrap_or(start);
            let behind = (end - from).max(0);
            remaining += behind;
            if behind > 0 {
                close.push((topic.clone(), *partition, from));
            }
        }
        if remaining == 0 || remaining > MARKERS {
            return Ok(remaining);
        }
        let records = self.has_records_after(&close)?;
        Ok(if records { remaining } else { 0 })
    }

    /// Returns the sum of the committed offsets, which grows with the group's progress.
    #[cfg(feature = "simulate")]
    pub(crate) fn progress(&self) -> Result<i64> {
        Ok(self.committed()?.values().sum())
    }

    fn committed(&self) -> Result<BTreeMap<(String, i32), i64>> {
        let mut asked = TopicPartitionList::new();
        for (topic, partition) in &self.partitions {
            asked.add_partition(topic, *partition);
        }
        committed(&self.consumer, &asked, "fetch the committed offsets")
    }

    /// Returns whether any partition has a record after the given offset.
    fn has_records_after(&self, from: &[(String, i32, i64)]) -> Result<bool> {
        let what = || "read the uncommitted records".to_owned();
        let mut assignment = TopicPartitionList::new();
        for (topic, partition, offset) in from {
            let added = assignment.add_partition_offset(topic, *partition, Offset::Offset(*offset));
            added.map_err(Error::client(what()))?;
        }
        self.consumer.assign(&assignment).map_err(Error::client(what()))?;
        let deadline = Deadline::after(REQUEST_LIMIT);
        let mut ends = 0;
        let mut found = false;
        while !found && ends < from.len() && !deadline.expired() {
            match self.consumer.poll(POLL_SLICE) {
                None => {}
                Some(Ok(_)) => found = true,
                Some(Err(KafkaError::PartitionEOF(_))) => ends += 1,
                Some(Err(error)) => return Err(Error::client(what())(error)),
            }
        }
        self.consumer.unassign().map_err(Error::client(what()))?;
        // A partition whose end was not reached in time may have a record.
        Ok(found || ends < from.len())
    }
}
