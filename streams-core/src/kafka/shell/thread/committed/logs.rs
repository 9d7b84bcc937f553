//! Reads the facts about logs that an audit needs from the brokers.

use crate::TopicPartition;
use crate::codec::SOURCE_TIME_HEADER;
use crate::codec::offset_copy::{SavedOffsets, topic_name};
use crate::config::StreamsConfig;
use crate::fetch::FetchedRecord;
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::restore_offsets::RestoreError;
use crate::kafka::shell::cluster::{Cluster, REQUEST_TIMEOUT_MS, failure_of};
use crate::kafka::shell::safeguards::Safeguard;
use crate::kafka::upgrade::{Clients, UpgradeError};
use crate::runtime::{CallFailure, FailureClass, Logs, Ranges};

pub(super) struct ClusterLogs<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) config: &'a StreamsConfig,
    /// The copy of the offsets, once it is read.
    pub(super) saved: Option<SavedOffsets>,
    /// The copy's high watermark at the first attempt to read it, while a transaction below that is open.
    pub(super) awaited_copy_end: &'a mut Option<i64>,
}

impl ClusterLogs<'_> {
    /// The ranges end at the last stable offset, so no open transaction is waited for.
    fn with_match(
        &self,
        ranges: &Ranges,
        matches: impl Fn(&FetchedRecord<'_>) -> bool,
    ) -> Result<Option<TopicPartition>, CallFailure> {
        let filled = ranges.iter().filter(|(_, range)| !range.is_empty());
        let (from, ends): (Vec<_>, Vec<_>) = filled.map(|(at, range)| ((at.clone(), range.start), range.end)).unzip();
        let mut found = None;
        if from.is_empty() {
            return Ok(found);
        }
        let read = Clients::new(self.config, "audit").and_then(|clients| {
            clients.read_between(&from, &ends, Isolation::ReadCommitted, |at, record| {
                if found.is_none() && matches(&record) {
                    found = Some(at.clone());
                }
                Ok(found.is_none())
            })
        });
        read.map(|()| found).map_err(read_failure)
    }

    /// Reads the copy. It does not wait for an open transaction, which could be this thread's own.
    fn read_saved_offsets(&mut self) -> Result<SavedOffsets, CallFailure> {
        let at = [TopicPartition::new(topic_name(&self.config.application_id), 0)];
        let described = self
            .cluster
            .admin()
            .describe_topics(&[&at[0].topic], REQUEST_TIMEOUT_MS);
        match described.map_err(|error| failure_of(&error))?.pop() {
            Some((_, Ok(_))) => {}
            Some((_, Err(error))) if error.kind.is_transient() => return Err(failure_of(&error)),
            _ => return Ok(SavedOffsets::new()),
        }
        let ends = self
            .cluster
            .offsets(&at, OffsetSpec::Latest, Isolation::ReadUncommitted);
        let end = ends
            .map_err(|error| failure_of(&error))?
            .into_values()
            .next()
            .unwrap_or(0);
        let end = end.min(*self.awaited_copy_end.get_or_insert(end));
        let stable = self.ranges(&at)?.into_values().next().unwrap_or(0..0);
        if stable.end < end {
            return Err(retry(format!("waiting for an open transaction in {}", at[0])));
        }
        *self.awaited_copy_end = None;
        if stable.is_empty() {
            return Ok(SavedOffsets::new());
        }
        let clients = Clients::new(self.config, "audit").map_err(read_failure)?;
        let (conditions, application) = (self.cluster.conditions(), &self.config.application_id);
        match clients.read_saved_offsets(stable) {
            Ok(saved) => {
                conditions.safeguard_works(Safeguard::ReadingOffsetCopy, application);
                Ok(saved)
            }
            Err(RestoreError::Brokers(error)) => Err(read_failure(error)),
            Err(error) => {
                conditions.safeguard_fails(Safeguard::ReadingOffsetCopy, application, error);
                Ok(SavedOffsets::new())
            }
        }
    }
}

fn read_failure(error: UpgradeError) -> CallFailure {
    match error {
        UpgradeError::Topics(error) => failure_of(&error),
        error => retry(error.to_string()),
    }
}

impl Logs for ClusterLogs<'_> {
    fn ranges(&mut self, partitions: &[TopicPartition]) -> Result<Ranges, CallFailure> {
        if partitions.is_empty() {
            return Ok(Ranges::new());
        }
        let list = |which| {
            let listed = self.cluster.offsets(partitions, which, Isolation::ReadCommitted);
            listed.map_err(|error| failure_of(&error))
        };
        let (starts, ends) = (list(OffsetSpec::Earliest)?, list(OffsetSpec::Latest)?);
        let range = |(at, start): (TopicPartition, i64)| {
            let end = ends.get(&at).copied().unwrap_or(start);
            (at, start..end)
        };
        Ok(starts.into_iter().map(range).collect())
    }

    fn with_record(&mut self, ranges: &Ranges) -> Result<Option<TopicPartition>, CallFailure> {
        self.with_match(ranges, |_| true)
    }

    fn with_ordered_record(&mut self, ranges: &Ranges) -> Result<Option<TopicPartition>, CallFailure> {
        let mut ranges = ranges.clone();
        ranges.retain(|at, _| at.topic.starts_with(&self.config.application_id));
        self.with_match(&ranges, |record| {
            record.headers.clone().any(|(name, _)| name == SOURCE_TIME_HEADER)
        })
    }

    fn saved_offsets(&mut self) -> Result<SavedOffsets, CallFailure> {
        if self.saved.is_none() {
            self.saved = Some(self.read_saved_offsets()?);
        }
        Ok(self.saved.clone().unwrap_or_default())
    }

    fn topics(&mut self) -> Result<Vec<(String, i32)>, CallFailure> {
        let listed = self.cluster.admin().list_topics(REQUEST_TIMEOUT_MS);
        listed.map_err(|error| failure_of(&error))
    }
}

/// Returns a failure after which the start-up is tried again.
pub(super) fn retry(message: String) -> CallFailure {
    CallFailure {
        class: FailureClass::Retriable,
        code: "START_UP_AUDIT".to_owned(),
        message,
    }
}
