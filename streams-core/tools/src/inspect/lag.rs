//! A group's consumer lag.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::TopicPartition;
use crate::upgrade::GroupOffset;

/// The offsets of a log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct LogEnds {
    /// The log start offset.
    pub start: i64,
    /// The offset below which every transaction is resolved. A `read_committed` consumer cannot pass it.
    pub last_stable_offset: i64,
    /// The end, open transactions included.
    pub high_watermark: i64,
}

/// A group's lag in one partition. It counts offsets, so it includes transaction markers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PartitionLag {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The committed offset, if any.
    pub committed: Option<i64>,
    /// The partition's offsets.
    #[serde(flatten)]
    pub ends: LogEnds,
    /// The number of offsets between the committed offset and the end.
    pub lag: i64,
    /// How many of those an open transaction hides from `read_committed` consumers.
    pub held_back: i64,
    /// The timestamp of the oldest unprocessed record, in milliseconds since the Unix epoch; `None` if there is none or
    /// it is unknown.
    pub oldest_waiting_ms: Option<i64>,
}

/// A group's lag.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LagReport {
    /// The application, which is the group's id.
    pub application_id: String,
    /// All partitions that it reads.
    pub partitions: Vec<PartitionLag>,
    /// The total lag.
    pub lag: i64,
}

impl LagReport {
    /// Computes the lag from the committed offsets and the log ends.
    ///
    /// # Example
    /// ```
    /// use streams_core::inspect::{LagReport, LogEnds};
    /// use streams_core::TopicPartition;
    /// let ends = LogEnds { start: 10, last_stable_offset: 14, high_watermark: 20 };
    /// let report = LagReport::of("billing", &[(TopicPartition::new("usage", 0), ends)], &[]);
    /// assert_eq!((report.lag, report.partitions[0].held_back), (10, 6)); // nothing is committed: all that is there waits
    /// ```
    #[must_use]
    pub fn of(application_id: &str, read: &[(TopicPartition, LogEnds)], committed: &[GroupOffset]) -> Self {
        let committed: BTreeMap<(&str, i32), i64> = committed
            .iter()
            .map(|offset| ((&*offset.topic, offset.partition), offset.offset))
            .collect();
        let partition = |(partition, ends): &(TopicPartition, LogEnds)| {
            let committed = committed.get(&(&*partition.topic, partition.partition)).copied();
            // Records that were deleted before they were read do not count as lag.
            let next = committed.unwrap_or(ends.start).max(ends.start);
            PartitionLag {
                topic: partition.topic.to_string(),
                partition: partition.partition,
                committed,
                ends: *ends,
                lag: (ends.high_watermark - next).max(0),
                held_back: (ends.high_watermark - next.max(ends.last_stable_offset)).max(0),
                oldest_waiting_ms: None,
            }
        };
        let partitions: Vec<PartitionLag> = read.iter().map(partition).collect();
        LagReport {
            application_id: application_id.to_owned(),
            lag: partitions.iter().map(|partition| partition.lag).sum(),
            partitions,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lag_splits_at_last_stable_offset_and_excludes_deleted_records() {
        let committed = |offset| GroupOffset {
            topic: "in".to_owned(),
            partition: 0,
            offset,
            leader_epoch: -1,
            metadata: String::new(),
        };
        let ends = LogEnds {
            start: 10,
            last_stable_offset: 15,
            high_watermark: 20,
        };
        let lag = |offset| {
            let report = LagReport::of("app", &[(TopicPartition::new("in", 0), ends)], &[committed(offset)]);
            let partition = report.partitions.first().cloned();
            partition.map(|partition| (partition.lag, partition.held_back))
        };
        assert_eq!(lag(3), Some((10, 5)));
        assert_eq!(lag(12), Some((8, 5)));
        assert_eq!(lag(15), Some((5, 5)));
        assert_eq!(lag(20), Some((0, 0)));
    }
}
