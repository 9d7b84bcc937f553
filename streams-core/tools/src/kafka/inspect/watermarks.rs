//! Reads the watermarks that tasks commit with their offsets in event-time and log-time order.

use serde::Serialize;

use super::{InspectError, Inspector};
use crate::codec::CommitMetadata;
use crate::kafka::group::offsets_so_far;

/// An input partition, with the progress of its task as of the last commit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct InputWatermark {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The task's watermark in milliseconds since the Unix epoch; `None` before its first record.
    pub watermark_ms: Option<i64>,
    /// The number of offsets between the committed one and the end of the partition.
    pub lag: i64,
    /// The size of the partition's reorder buffer; `None` if it has none.
    pub buffered_bytes: Option<i64>,
    /// The number of records that the task has ever processed out of order.
    pub out_of_order_records: i64,
}

impl Inspector {
    /// Returns the watermark of every input partition, or nothing if the application has committed only in arrival
    /// order. No instance has to be running.
    ///
    /// # Errors
    /// Fails if the group's offsets or the partitions' end offsets cannot be read.
    pub fn watermarks(&self) -> Result<Vec<InputWatermark>, InspectError> {
        let offsets = offsets_so_far(&self.clients.target)?;
        let decode = |text: &str| CommitMetadata::decode(text).unwrap_or_default();
        if !offsets
            .iter()
            .any(|offset| decode(&offset.metadata).progress().is_some())
        {
            return Ok(Vec::new());
        }
        let topics = std::collections::BTreeSet::from_iter(offsets.iter().map(|offset| &*offset.topic));
        let ends = self.ends(&self.clients.partitions_of(topics.into_iter())?)?;
        let rows = ends.into_iter().map(|(at, ends)| {
            let committed = offsets
                .iter()
                .find(|offset| offset.partition == at.partition && *offset.topic == *at.topic);
            let metadata = committed.map(|offset| decode(&offset.metadata)).unwrap_or_default();
            let progress = metadata.progress();
            InputWatermark {
                topic: at.topic.to_string(),
                partition: at.partition,
                watermark_ms: progress
                    .map(|progress| progress.watermark_ms)
                    .filter(|time_ms| *time_ms >= 0),
                lag: (ends.high_watermark - committed.map_or(ends.start, |offset| offset.offset)).max(0),
                buffered_bytes: metadata.buffered_bytes(),
                out_of_order_records: progress.map_or(0, |progress| progress.out_of_order),
            }
        });
        Ok(rows.collect())
    }
}
