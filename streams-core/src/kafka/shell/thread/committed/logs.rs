//! Reads the facts about logs that an audit needs from the brokers.

use crate::TopicPartition;
use crate::config::StreamsConfig;
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::shell::cluster::{Cluster, QUESTION_MS, failure_of};
use crate::kafka::upgrade::{Clients, UpgradeError};
use crate::runtime::{CallFailure, FailureClass, Logs, Ranges};

pub(super) struct ClusterLogs<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) config: &'a StreamsConfig,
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

    /// The ranges end at the last stable offset, so no open transaction is waited for.
    fn with_record(&mut self, ranges: &Ranges) -> Result<Option<TopicPartition>, CallFailure> {
        let filled = ranges.iter().filter(|(_, range)| !range.is_empty());
        let (from, ends): (Vec<_>, Vec<_>) = filled.map(|(at, range)| ((at.clone(), range.start), range.end)).unzip();
        let mut found = None;
        if from.is_empty() {
            return Ok(found);
        }
        let read = Clients::new(self.config, "audit").and_then(|clients| {
            clients.read_between(&from, &ends, Isolation::ReadCommitted, |at, _| {
                found.get_or_insert_with(|| at.clone());
                Ok(false)
            })
        });
        match read {
            Ok(()) => Ok(found),
            Err(UpgradeError::Topics(error)) => Err(failure_of(&error)),
            Err(error) => Err(retry(error.to_string())),
        }
    }

    fn topics(&mut self) -> Result<Vec<(String, i32)>, CallFailure> {
        let listed = self.cluster.admin().list_topics(QUESTION_MS);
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
