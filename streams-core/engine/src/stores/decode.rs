//! Deserializes stored values.

use crate::processor::GuardedSerde;
use std::sync::Arc;

use super::managed::ValueAndTimestamp;
use crate::TaskId;
use crate::error::{Error, ProcessResult};
use crate::serde::{Serde, SerdeError, SharedSerde};

/// Decodes stored values independently of their store, for lists of rows that outlive the lookup.
pub(super) struct Decoder<V> {
    pub(super) value: SharedSerde<V>,
    pub(super) topic: Arc<str>,
    pub(super) store: Arc<str>,
    pub(super) task: TaskId,
    pub(super) timestamped: bool,
    /// The timestamp for rows that are stored without one, in milliseconds since the Unix epoch.
    pub(super) timestamp_ms: i64,
}

impl<V: 'static> Decoder<V> {
    pub(super) fn decode(&self, bytes: &[u8]) -> ProcessResult<ValueAndTimestamp<V>> {
        read_stored_value(&*self.value, &self.topic, self.timestamped, self.timestamp_ms, bytes)
            .map_err(|source| self.unreadable(&source))
    }

    pub(super) fn decode_key<K: 'static>(&self, serde: &SharedSerde<K>, bytes: &[u8]) -> ProcessResult<K> {
        let key = serde.deserialize_guarded(&self.topic, Some(bytes));
        key.map_err(|source| self.unreadable(&source))
    }

    pub(super) fn unreadable(&self, source: &SerdeError) -> Box<Error> {
        unreadable(self.task, &self.store, source)
    }
}

/// Decodes a stored value: `ts8 ++ value` in a timestamped store. A value without a timestamp gets the context's time.
pub fn read_stored_value<V: 'static>(
    serde: &dyn Serde<V>,
    topic: &str,
    timestamped: bool,
    context_ms: i64,
    bytes: &[u8],
) -> Result<ValueAndTimestamp<V>, SerdeError> {
    let (timestamp_ms, bytes) = match (timestamped, bytes.split_first_chunk::<8>()) {
        (true, Some((time, rest))) => (i64::from_be_bytes(*time), rest),
        (true, None) => (-1, bytes),
        (false, _) => (context_ms, bytes),
    };
    let value = serde.deserialize_guarded(topic, Some(bytes))?;
    Ok(ValueAndTimestamp { value, timestamp_ms })
}

/// Creates the error for a stored row that cannot be deserialized.
pub(super) fn unreadable(task: TaskId, store: &str, source: &SerdeError) -> Box<Error> {
    if let Some(stop) = Error::if_unavailable(task, format_args!("store {store}"), source) {
        return stop.noted();
    }
    let reason = format!(
        "cannot deserialize a stored row ({source}): either the serde or the type changed after the row was written, \
         or the serde wrote a value that it cannot read; use a type and serde that can read the stored bytes"
    );
    let store = store.to_owned();
    Error::TaskCorrupted { task, store, reason }.noted()
}
