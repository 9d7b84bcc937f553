//! The topic `<application.id>-committed-offsets`: a compacted copy of the group's offsets, written in the transactions
//! that commit them.
//!
//! | key | value |
//! |---|---|
//! | `<topic>:<partition>` | a snapshot: version 1, the offset, the partition time, then each entry's name and value |
//! | `<topic>:<partition>:delta` | version 1, then the difference of each of those numbers from the snapshot |
//!
//! Numbers are varints, and a name is its length followed by UTF-8. A delta belongs to the last snapshot before it in the
//! log. Most commits write only a delta, which is about a tenth of the size. The topic also has each transaction's
//! manifest, whose layout is in `manifest.rs`.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::CommitMetadata;
use super::commit_metadata::keys::MetadataKey;
use super::io::{CodecError, Reader, invalid, put_varlong};
use crate::TopicPartition;

const WHAT: &str = "copy of a committed offset";
const VERSION: u8 = 1;
const DELTA: &str = ":delta";
/// An entry of the committed metadata. Its value identifies the topic that has a copy of the offset.
pub(super) const COPIED: &str = MetadataKey::Copied.text();
/// An entry of the copy. A store's name follows, and the value is the number of changelog records in the transaction.
const ROWS: &str = MetadataKey::ChangelogRows.text();
/// An entry of the copy. Its value identifies the topic that the offset refers to.
const INPUT: &str = MetadataKey::InputTopic.text();

/// Returns the part of a topic id that is stored.
#[must_use]
pub fn short_id(topic_id: [u8; 16]) -> i64 {
    u128::from_be_bytes(topic_id) as i64
}

/// Returns the name of an application's topic.
#[must_use]
pub fn topic_name(application_id: &str) -> String {
    format!("{application_id}-committed-offsets")
}

impl CommitMetadata {
    /// Records that the topic with this id has a copy of the offset.
    pub fn mark_copied(&mut self, topic_id: i64) {
        self.set_if_they_fit(&[(COPIED, topic_id)]);
    }

    /// Removes that record.
    pub fn forget_copy(&mut self) {
        self.entries.remove(COPIED);
    }

    /// Returns whether the topic with this id has a copy of the offset.
    #[must_use]
    pub fn is_copied_to(&self, topic_id: i64) -> bool {
        self.entries.get(COPIED) == Some(&topic_id)
    }
}

/// The copy of one committed offset.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SavedOffset {
    /// The next offset to process.
    pub offset: i64,
    metadata: CommitMetadata,
}

impl SavedOffset {
    /// Creates a copy. `rows` is the number of changelog records that the same transaction writes for each store.
    pub fn new<'s>(offset: i64, mut metadata: CommitMetadata, rows: impl IntoIterator<Item = (&'s str, i64)>) -> Self {
        let rows = rows.into_iter();
        let rows = rows.map(|(store, count)| (format!("{ROWS}{store}").into(), count));
        metadata.entries.extend(rows);
        SavedOffset { offset, metadata }
    }

    /// Adds the [id](short_id) of the topic that the offset refers to.
    #[must_use]
    pub fn of_topic(mut self, id: Option<i64>) -> Self {
        self.metadata.entries.extend(id.map(|id| (INPUT.into(), id)));
        self
    }

    /// Returns whether the offset refers to an earlier topic of the same name.
    #[must_use]
    pub fn is_of_another_topic(&self, topic_id: [u8; 16]) -> bool {
        self.metadata
            .entries
            .get(INPUT)
            .is_some_and(|id| *id != short_id(topic_id))
    }

    /// Returns the metadata to commit. Its changelog marks are the end offsets before the transaction.
    #[must_use]
    pub fn metadata(&self) -> CommitMetadata {
        let mut metadata = self.metadata.clone();
        metadata
            .entries
            .retain(|name, _| !name.starts_with(ROWS) && **name != *INPUT);
        metadata
    }

    /// Returns the number of records that the transaction wrote to a store's changelog.
    #[must_use]
    pub fn rows(&self, store: &str) -> i64 {
        let rows = self.metadata.entries.get(&*format!("{ROWS}{store}"));
        rows.copied().unwrap_or(0)
    }

    /// Returns the offset after the last processed record, which is above the committed one in event-time order.
    #[must_use]
    pub fn processed_to(&self) -> i64 {
        let cursor = self.metadata.cursor(self.offset);
        cursor.map_or(self.offset, |cursor| cursor.read_to.max(self.offset))
    }

    fn numbers(&self) -> impl Iterator<Item = i64> {
        let first = [self.offset, self.metadata.partition_time_ms.unwrap_or(-1)];
        first.into_iter().chain(self.metadata.entries.values().copied())
    }

    fn encode(&self, out: &mut Vec<u8>) {
        self.numbers().take(2).for_each(|number| put_varlong(number, out));
        for (name, value) in &self.metadata.entries {
            put_varlong(i64::try_from(name.len()).unwrap_or(i64::MAX), out);
            out.extend_from_slice(name.as_bytes());
            put_varlong(*value, out);
        }
    }

    fn decode(mut reader: Reader<'_>) -> Result<Self, CodecError> {
        let (offset, time_ms, mut entries) = (reader.varlong()?, reader.varlong()?, BTreeMap::new());
        while !reader.is_empty() {
            let length = reader.varint()?;
            entries.insert(reader.utf8(reader.length(length)?)?.into(), reader.varlong()?);
        }
        Ok(Self::of_parts(offset, time_ms, entries))
    }

    fn with_delta(&self, mut reader: Reader<'_>) -> Result<Self, CodecError> {
        let mut next = |base: i64| reader.varlong().map(|delta| base.wrapping_add(delta));
        let (offset, time_ms) = (next(self.offset)?, next(self.metadata.partition_time_ms.unwrap_or(-1))?);
        let entries = self.metadata.entries.iter();
        let entries = entries.map(|(name, base)| Ok((Arc::clone(name), next(*base)?)));
        let entries = entries.collect::<Result<_, CodecError>>()?;
        reader.end().map(|()| Self::of_parts(offset, time_ms, entries))
    }

    fn of_parts(offset: i64, time_ms: i64, entries: BTreeMap<Arc<str>, i64>) -> Self {
        let metadata = CommitMetadata {
            partition_time_ms: (time_ms != -1).then_some(time_ms),
            entries,
        };
        SavedOffset { offset, metadata }
    }
}

/// Encodes the successive offsets of one partition. Discard it if a transaction is aborted.
#[derive(Debug, Default)]
pub struct CopyWriter {
    snapshot: Option<SavedOffset>,
}

impl CopyWriter {
    /// Returns the key and the value of the next record.
    pub fn encode(&mut self, at: &TopicPartition, saved: SavedOffset) -> (String, Vec<u8>) {
        let (key, mut value) = (format!("{}:{}", at.topic, at.partition), vec![VERSION]);
        let has_same_names =
            |snapshot: &&SavedOffset| snapshot.metadata.entries.keys().eq(saved.metadata.entries.keys());
        if let Some(snapshot) = self.snapshot.as_ref().filter(has_same_names) {
            for (number, base) in saved.numbers().zip(snapshot.numbers()) {
                put_varlong(number.wrapping_sub(base), &mut value);
            }
            return (key + DELTA, value);
        }
        saved.encode(&mut value);
        self.snapshot = Some(saved);
        (key, value)
    }
}

/// The latest copy of each partition's offset.
pub type SavedOffsets = BTreeMap<TopicPartition, SavedOffset>;

/// Decodes the topic's committed records, in log order.
#[derive(Debug, Default)]
pub struct CopyReader {
    /// Each snapshot, with the last delta after it.
    records: BTreeMap<TopicPartition, (SavedOffset, Option<Vec<u8>>)>,
}

impl CopyReader {
    /// Adds a record.
    ///
    /// # Errors
    /// Fails if the record is malformed or has an unknown version.
    pub fn read(&mut self, key: &[u8], value: &[u8]) -> Result<(), CodecError> {
        let key = String::from_utf8_lossy(key);
        let delta_of = key.strip_suffix(DELTA);
        let parts = delta_of.unwrap_or(&key).rsplit_once(':');
        let at = parts.and_then(|(topic, partition)| Some(TopicPartition::new(topic, partition.parse().ok()?)));
        let at = at.ok_or_else(|| invalid(WHAT, "the key is not TOPIC:PARTITION"))?;
        let mut reader = Reader::new(WHAT, value);
        match reader.u8()? {
            VERSION => {}
            other => return Err(invalid(WHAT, format!("unsupported version {other}"))),
        }
        if delta_of.is_none() {
            self.records.insert(at, (SavedOffset::decode(reader)?, None));
        } else if let Some((_, delta)) = self.records.get_mut(&at) {
            // Compaction can leave a delta whose snapshot has been replaced by a later one.
            *delta = Some(reader.rest().to_vec());
        }
        Ok(())
    }

    /// Returns the latest offsets.
    ///
    /// # Errors
    /// Fails if a delta does not match its snapshot.
    pub fn finish(self) -> Result<SavedOffsets, CodecError> {
        let latest = |(at, (snapshot, delta)): (_, (SavedOffset, Option<Vec<u8>>))| match delta {
            Some(delta) => Ok((at, snapshot.with_delta(Reader::new(WHAT, &delta))?)),
            None => Ok((at, snapshot)),
        };
        self.records.into_iter().map(latest).collect()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn saved(offset: i64, entries: &[(&str, i64)]) -> SavedOffset {
        let entries = entries.iter().map(|(name, value)| ((*name).into(), *value));
        SavedOffset::of_parts(offset, 7, entries.collect())
    }

    fn read(records: &[(String, Vec<u8>)]) -> Result<SavedOffsets, CodecError> {
        let mut reader = CopyReader::default();
        for (key, value) in records {
            reader.read(key.as_bytes(), value)?;
        }
        reader.finish()
    }

    #[test]
    fn version_1_has_fixed_bytes() {
        let (at, mut writer) = (TopicPartition::new("in", 3), CopyWriter::default());
        let with_rows =
            |offset, time_ms, rows| SavedOffset::new(offset, saved(0, &[("w", time_ms)]).metadata, [("s", rows)]);
        let records = [with_rows(5, 100, 1), with_rows(6, 99, 2)].map(|saved| writer.encode(&at, saved));
        assert_eq!(
            records[0],
            ("in:3".to_owned(), b"\x01\x0a\x0e\x0crows:s\x02\x02w\xc8\x01".to_vec())
        );
        assert_eq!(records[1], ("in:3:delta".to_owned(), vec![1, 2, 0, 2, 1]));
        let found = &read(&records).unwrap()[&at];
        assert_eq!((found.offset, found.rows("s")), (6, 2));
        assert_eq!(found.metadata(), saved(0, &[("w", 99)]).metadata);
    }

    #[test]
    fn foreign_records_are_errors() {
        for (key, value) in [
            ("in", &[1, 0, 0][..]),
            ("in:0", &[2, 0, 0]),
            ("in:0", &[1, 0]),
            ("in:0", &[]),
        ] {
            assert!(read(&[(key.to_owned(), value.to_vec())]).is_err(), "{key} {value:?}");
        }
    }

    proptest! {
        #[test]
        fn the_last_offset_survives_compaction(commits in prop::collection::vec(any::<(i64, i64, u8, bool)>(), 1..20)) {
            let (at, mut writer, mut log) = (TopicPartition::new("in", 0), CopyWriter::default(), Vec::new());
            for (offset, value, shape, is_new_owner) in commits {
                if is_new_owner {
                    writer = CopyWriter::default();
                }
                let expected = saved(offset, &[(if shape < 200 { "a" } else { "b" }, value)]);
                let record = writer.encode(&at, expected.clone());
                log.retain(|(key, _)| shape % 2 == 0 || *key != record.0);
                log.push(record);
                prop_assert_eq!(&read(&log).unwrap()[&at], &expected);
            }
        }
    }
}
