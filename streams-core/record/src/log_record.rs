//! A record that owns its bytes, as read from a log.

use crate::Headers;
use crate::fetch::{PartitionBatch, PartitionId};

/// A record in a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogRecord {
    /// Its offset.
    pub offset: i64,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// The key; `None` is null.
    pub key: Option<Vec<u8>>,
    /// The value; `None` is null.
    pub value: Option<Vec<u8>>,
    /// The headers.
    pub headers: Headers,
}

/// Builds a batch of records as a consumer delivers it. It leaves out those that exceed a batch's size limit.
#[must_use]
pub fn batch_of(id: PartitionId, incarnation: u64, records: &[LogRecord]) -> PartitionBatch {
    let mut batch = PartitionBatch::new(id, incarnation);
    for record in records {
        let headers = record
            .headers
            .iter()
            .map(|header| (&*header.key, header.value.as_deref()));
        let _ = batch.push(
            record.offset,
            record.timestamp_ms,
            -1,
            record.key.as_deref(),
            record.value.as_deref(),
            headers,
        );
    }
    batch
}
