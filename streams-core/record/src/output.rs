//! The output buffer: the records that tasks want to send, in one growing buffer per poll. No allocation per record.
//!
//! Nothing in it has been sent, so it can be truncated to a mark (to undo a record's effects) or discarded (an aborted
//! epoch). The caller enforces its soft size limit, between records and never during one.

use std::sync::Arc;

use hashbrown::HashMap;

pub use crate::packed_headers::HeaderIter;

use crate::packed_headers;

/// Let the client's partitioner choose (murmur2 of the key, random without one).
pub const ANY_PARTITION: i32 = -1;

const NULL: u32 = u32::MAX;

/// Records waiting to be sent, in the order in which they were written.
///
/// # Example
/// ```
/// use streams_core::output::OutputBuffer;
/// let mut outbox = OutputBuffer::default();
/// let invoices = outbox.topic("invoices");
/// let mark = outbox.mark();
/// outbox.push(invoices, 2, 1_700_000_000_000, Some(b"tenant"), Some(b"12.50"), [], 0)?;
/// assert_eq!((outbox.len(), outbox.bytes()), (1, 11));
/// outbox.truncate(mark);
/// assert!(outbox.is_empty());
/// # Ok::<(), streams_core::output::RecordTooLarge>(())
/// ```
#[derive(Debug, Default)]
pub struct OutputBuffer {
    topics: Vec<Arc<str>>,
    indexes: HashMap<Arc<str>, u32>,
    arena: Vec<u8>,
    entries: Vec<OutEntry>,
}

#[derive(Clone, Copy, Debug)]
struct OutEntry {
    start: usize,
    timestamp_ms: i64,
    topic: u32,
    partition: i32,
    slot: u32,
    key_len: u32,
    value_len: u32,
    headers_len: u32,
}

/// A place in an [`OutputBuffer`] to go back to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OutboxMark {
    entries: usize,
    bytes: usize,
}

/// A key, value or set of headers longer than Kafka's own limit of 2 GiB.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a record for topic {topic} exceeds Kafka's limit of 2147483647 bytes per field; reduce its size")]
pub struct RecordTooLarge {
    /// The topic the record was meant for.
    pub topic: String,
}

/// One record of an [`OutputBuffer`], borrowed from it.
#[derive(Clone, Debug)]
pub struct OutRecord<'a> {
    /// The topic's index in [`OutputBuffer::topic_names`].
    pub topic: u32,
    /// The partition, or [`ANY_PARTITION`].
    pub partition: i32,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// The key; `None` is null.
    pub key: Option<&'a [u8]>,
    /// The value; `None` is null.
    pub value: Option<&'a [u8]>,
    /// The headers, in order.
    pub headers: HeaderIter<'a>,
    /// The slot number under which acknowledged offsets are reported (a store's changelog partition). 0 disables
    /// reporting.
    pub slot: u32,
}

impl OutputBuffer {
    /// Returns a topic's index in this buffer, assigning the next one to a new name. Indexes stay valid for the
    /// buffer's lifetime.
    #[inline]
    pub fn topic(&mut self, name: &str) -> u32 {
        if let Some(index) = self.indexes.get(name) {
            return *index;
        }
        let name: Arc<str> = name.into();
        // There cannot be more than u32::MAX topics, because each has its own name in memory.
        let index = u32::try_from(self.topics.len()).unwrap_or(u32::MAX);
        self.topics.push(Arc::clone(&name));
        self.indexes.insert(name, index);
        index
    }

    /// Returns the known topics, by index.
    #[must_use]
    pub fn topic_names(&self) -> &[Arc<str>] {
        &self.topics
    }

    /// Appends a record. `partition` may be [`ANY_PARTITION`]; `timestamp_ms` is milliseconds since the Unix epoch;
    /// `None` is a null key or value; `slot` is the number under which acknowledged offsets are reported, 0 = none.
    ///
    /// # Errors
    /// Returns [`RecordTooLarge`] if a field exceeds Kafka's limit. The buffer is then unchanged.
    #[allow(
        clippy::too_many_arguments,
        reason = "a record has this many parts, and a struct would be built per record"
    )]
    pub fn push<'h>(
        &mut self,
        topic: u32,
        partition: i32,
        timestamp_ms: i64,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
        headers: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>,
        slot: u32,
    ) -> Result<(), RecordTooLarge> {
        let start = self.arena.len();
        self.arena.extend_from_slice(key.unwrap_or_default());
        self.arena.extend_from_slice(value.unwrap_or_default());
        let headers_start = self.arena.len();
        let fits = headers
            .into_iter()
            .all(|(name, value)| packed_headers::append(&mut self.arena, name, value));
        let lengths = (
            key.map_or(Some(NULL), packed_headers::length),
            value.map_or(Some(NULL), packed_headers::length),
            fits.then(|| u32::try_from(self.arena.len() - headers_start).ok())
                .flatten(),
        );
        let (Some(key_len), Some(value_len), Some(headers_len)) = lengths else {
            self.arena.truncate(start);
            let topic = self
                .topics
                .get(topic as usize)
                .map(ToString::to_string)
                .unwrap_or_default();
            return Err(RecordTooLarge { topic });
        };
        self.entries.push(OutEntry {
            start,
            timestamp_ms,
            topic,
            partition,
            slot,
            key_len,
            value_len,
            headers_len,
        });
        Ok(())
    }

    /// Returns the number of buffered records.
    #[must_use]
    #[inline]
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns whether the buffer is empty.
    #[must_use]
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns the size of the buffered keys, values and packed headers.
    #[must_use]
    #[inline]
    pub fn bytes(&self) -> usize {
        self.arena.len()
    }

    /// Returns the allocated memory in bytes, which [`clear`](Self::clear) does not free.
    #[must_use]
    #[inline]
    pub fn heap_bytes(&self) -> usize {
        self.arena.capacity() + self.entries.capacity() * size_of::<OutEntry>()
    }

    /// Returns a mark to truncate to in order to undo later pushes.
    #[must_use]
    #[inline]
    pub fn mark(&self) -> OutboxMark {
        OutboxMark {
            entries: self.entries.len(),
            bytes: self.arena.len(),
        }
    }

    /// Returns the last record pushed.
    #[inline]
    pub fn last(&self) -> Option<OutRecord<'_>> {
        self.entries.last().map(|entry| self.view(entry))
    }

    /// Returns the number of bytes pushed since `mark`.
    #[inline]
    pub fn bytes_since(&self, mark: OutboxMark) -> usize {
        self.arena.len().saturating_sub(mark.bytes)
    }

    /// Drops everything pushed since `mark`. A mark from before the last [`clear`](Self::clear) changes nothing.
    #[inline]
    pub fn truncate(&mut self, mark: OutboxMark) {
        if mark.entries < self.entries.len() {
            self.entries.truncate(mark.entries);
            self.arena.truncate(mark.bytes);
        }
    }

    /// Drops all records and keeps the memory and the topic indexes.
    #[inline]
    pub fn clear(&mut self) {
        self.entries.clear();
        self.arena.clear();
    }

    /// Frees memory above `max_bytes`. Call it after a burst, when the buffer is empty.
    #[inline]
    pub fn shrink(&mut self, max_bytes: usize) {
        if self.heap_bytes() > max_bytes {
            self.arena.shrink_to(max_bytes / 2);
            self.entries.shrink_to(max_bytes / 2 / size_of::<OutEntry>());
        }
    }

    /// Returns the buffered records from index `first`, in the order they were pushed.
    pub fn iter_from(&self, first: usize) -> impl ExactSizeIterator<Item = OutRecord<'_>> {
        self.entries
            .get(first..)
            .unwrap_or_default()
            .iter()
            .map(|entry| self.view(entry))
    }

    /// Returns the buffered records in the order they were pushed.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = OutRecord<'_>> {
        self.iter_from(0)
    }

    #[inline]
    fn view(&self, entry: &OutEntry) -> OutRecord<'_> {
        let value_start = entry.start + stored(entry.key_len);
        let headers_start = value_start + stored(entry.value_len);
        OutRecord {
            topic: entry.topic,
            partition: entry.partition,
            timestamp_ms: entry.timestamp_ms,
            key: self.slice(entry.start, entry.key_len),
            value: self.slice(value_start, entry.value_len),
            headers: HeaderIter::new(self.slice(headers_start, entry.headers_len).unwrap_or_default()),
            slot: entry.slot,
        }
    }

    #[inline]
    fn slice(&self, start: usize, len: u32) -> Option<&[u8]> {
        if len == NULL {
            None
        } else {
            self.arena.get(start..start + len as usize)
        }
    }
}

fn stored(len: u32) -> usize {
    if len == NULL { 0 } else { len as usize }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing)]
    use super::*;

    fn values(outbox: &OutputBuffer) -> Vec<Option<Vec<u8>>> {
        outbox.iter().map(|record| record.value.map(<[u8]>::to_vec)).collect()
    }

    #[test]
    fn records_come_back_as_they_were_pushed() {
        let mut outbox = OutputBuffer::default();
        let (a, b) = (outbox.topic("a"), outbox.topic("b"));
        outbox
            .push(a, 0, 5, None, Some(b"x"), [("h", None), ("h", Some(&b"2"[..]))], 9)
            .unwrap();
        outbox.push(b, ANY_PARTITION, 6, Some(b""), None, [], 0).unwrap();
        let all: Vec<_> = outbox.iter().collect();
        assert_eq!(
            (all[0].topic, all[0].partition, all[0].timestamp_ms, all[0].slot),
            (a, 0, 5, 9)
        );
        assert_eq!((all[0].key, all[0].value), (None, Some(&b"x"[..])));
        assert_eq!(
            all[0].headers.clone().collect::<Vec<_>>(),
            [("h", None), ("h", Some(&b"2"[..]))]
        );
        assert_eq!((all[1].topic, all[1].key, all[1].value), (b, Some(&b""[..]), None));
    }

    #[test]
    fn truncate_undoes_what_came_after_the_mark() {
        let mut outbox = OutputBuffer::default();
        let topic = outbox.topic("t");
        outbox.push(topic, 0, 0, None, Some(b"keep"), [], 0).unwrap();
        let mark = outbox.mark();
        outbox.push(topic, 0, 0, None, Some(b"drop"), [("h", None)], 0).unwrap();
        outbox.truncate(mark);
        outbox.push(topic, 0, 0, None, Some(b"next"), [], 0).unwrap();
        assert_eq!(values(&outbox), [Some(b"keep".to_vec()), Some(b"next".to_vec())]);
    }

    #[test]
    fn clear_keeps_memory_and_topic_indexes() {
        let mut outbox = OutputBuffer::default();
        let topic = outbox.topic("t");
        outbox.push(topic, 0, 0, None, Some(&[1; 1000]), [], 0).unwrap();
        let held = outbox.heap_bytes();
        outbox.clear();
        assert_eq!((outbox.len(), outbox.bytes(), outbox.heap_bytes()), (0, 0, held));
        assert_eq!(outbox.topic("t"), topic);
        outbox.shrink(0);
        assert_eq!(outbox.heap_bytes(), 0);
    }
}
