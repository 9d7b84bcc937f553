//! The manifest of a transaction: a record in the [copy of the offsets](super::offset_copy) that lists what the transaction has
//! read and written. It is acknowledged after all other records and before the offsets are sent, so a transaction without one was
//! never asked to commit.
//!
//! The key is `manifest <first input>:0:delta`, which a reader of the copy skips as a delta without a snapshot. The value is:
//!
//! | field | encoding |
//! |---|---|
//! | versions | the copy's version 1, then the manifest's version 1 |
//! | transactional id | a length and UTF-8 |
//! | position | a number |
//! | inputs | a count, then each partition, `from`, `to - from` and `position - previous` |
//! | outputs | a count, then each partition, `first`, `run_end - first`, `last - first` and `records` |
//! | repairs | a count, then each position |
//!
//! Numbers are varints. A partition is its topic (a length and UTF-8, or -1 for that of the previous entry) and its number. A
//! missing position is -1.
//!
//! The optional header `topics` has version 1, then 8 bytes of each output topic's id, in the order of the outputs. An unknown
//! id is 0.

use std::sync::Arc;

use super::CommitMetadata;
use super::commit_metadata::keys::MetadataKey;
use super::io::{CodecError, Reader, invalid, put_field, put_length, put_varlong};
use crate::TopicPartition;
use crate::fetch::FetchedRecord;

const WHAT: &str = "manifest of a transaction";
const VERSIONS: [u8; 2] = [1, 1];
const TOPIC_IDS_VERSION: u8 = 1;
const NO_POSITION: i64 = -1;
const KEY: &str = "manifest ";
/// The entries of [`CommitMarks`] in the offset metadata.
pub(super) const MARKS: [&str; 2] = [MetadataKey::Commit.text(), MetadataKey::Checked.text()];

/// What a transaction has read and written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Manifest {
    /// The id of its producer.
    pub transactional_id: String,
    /// The offset of its last copy of an offset. It identifies the transaction.
    pub position: i64,
    /// The partitions whose offsets it commits.
    pub inputs: Vec<InputRange>,
    /// The partitions that it wrote to, including that of the copy.
    pub outputs: Vec<OutputRange>,
    /// The positions of the torn transactions that it repairs.
    pub repairs: Vec<i64>,
}

/// A transaction's part of an input partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputRange {
    /// The partition.
    pub at: TopicPartition,
    /// The committed offset before the transaction, or 0.
    pub from: i64,
    /// The offset that it commits.
    pub to: i64,
    /// The position of the commit whose results it builds on.
    pub previous: Option<i64>,
}

/// A transaction's records in a partition. Those of other producers may lie between them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutputRange {
    /// The partition.
    pub at: TopicPartition,
    /// The offset of the first record, or -1 if no offset was reported.
    pub first: i64,
    /// The end of the consecutive offsets that start there. No marker can lie before it.
    pub run_end: i64,
    /// The offset of the last record.
    pub last: i64,
    /// The number of records.
    pub records: i64,
    /// The [stored part](super::offset_copy::short_id) of the id that its topic had shortly before.
    pub topic_id: Option<i64>,
}

impl OutputRange {
    /// Creates a range without records.
    #[must_use]
    pub fn new(at: TopicPartition) -> Self {
        OutputRange {
            at,
            first: -1,
            run_end: -1,
            last: -1,
            records: 0,
            topic_id: None,
        }
    }

    /// Returns whether both ids are known and differ.
    #[must_use]
    pub fn is_of_another_topic(&self, topic_id: Option<i64>) -> bool {
        self.topic_id.zip(topic_id).is_some_and(|(own, other)| own != other)
    }

    /// Adds an acknowledged record. Its offset is negative if the broker did not report it.
    #[inline]
    pub fn add(&mut self, offset: i64) {
        self.records += 1;
        if offset >= 0 && (self.first < 0 || offset < self.first) {
            (self.first, self.run_end) = (offset, offset);
        } else if offset == self.run_end + 1 {
            self.run_end = offset;
        }
        self.last = self.last.max(offset);
    }
}

impl Manifest {
    /// The name of the header with the ids of the output topics.
    pub const TOPIC_IDS_HEADER: &'static str = "topics";

    /// Returns its part of an input partition.
    #[must_use]
    pub fn input(&self, at: &TopicPartition) -> Option<&InputRange> {
        self.inputs.iter().find(|input| input.at == *at)
    }

    /// Returns its records in a partition.
    #[must_use]
    pub fn output(&self, at: &TopicPartition) -> Option<&OutputRange> {
        self.outputs.iter().find(|output| output.at == *at)
    }

    /// Returns the value of [the header](Self::TOPIC_IDS_HEADER).
    #[must_use]
    pub fn encode_topic_ids(&self) -> Vec<u8> {
        let mut out = vec![TOPIC_IDS_VERSION];
        for topic in self.outputs.chunk_by(|a, b| a.at.topic == b.at.topic) {
            let id = topic.first().and_then(|output| output.topic_id);
            out.extend(id.unwrap_or(0).to_be_bytes());
        }
        out
    }

    /// Sets the ids of the output topics from the value of that header. They stay unknown if it has another version.
    pub fn decode_topic_ids(&mut self, header: &[u8]) {
        let [TOPIC_IDS_VERSION, ids @ ..] = header else { return };
        let topics = self.outputs.chunk_by_mut(|a, b| a.at.topic == b.at.topic);
        for (topic, id) in topics.zip(ids.as_chunks().0) {
            for output in topic {
                output.topic_id = Some(i64::from_be_bytes(*id)).filter(|id| *id != 0);
            }
        }
    }

    /// Like [`decode`](Self::decode), with the ids of the output topics.
    ///
    /// # Errors
    /// As `decode`.
    pub fn of_record(record: &FetchedRecord<'_>) -> Result<Option<Self>, CodecError> {
        let mut manifest = Self::decode(record.key.unwrap_or_default(), record.value.unwrap_or_default())?;
        let header = record.headers.clone().find(|(name, _)| *name == Self::TOPIC_IDS_HEADER);
        if let (Some(manifest), Some((_, Some(header)))) = (&mut manifest, header) {
            manifest.decode_topic_ids(header);
        }
        Ok(manifest)
    }

    /// Returns the record's key and value. A later manifest of the same input replaces it, but none replaces a repair.
    #[must_use]
    pub fn encode(&self) -> (String, Vec<u8>) {
        let key = match self.inputs.first().filter(|_| self.repairs.is_empty()) {
            Some(input) => format!("{KEY}{}:0:delta", input.at),
            None => format!("{KEY}{}:0:delta", self.position),
        };
        let mut out = VERSIONS.to_vec();
        put_field(Some(self.transactional_id.as_bytes()), &mut out);
        put_varlong(self.position, &mut out);
        let inputs = self.inputs.iter().map(|input| {
            let [length, back] = [
                (input.to, input.from),
                (self.position, input.previous.unwrap_or(NO_POSITION)),
            ];
            let numbers = [input.from, difference(length), difference(back)];
            (&input.at, numbers)
        });
        put_partitions(inputs, &mut out);
        let outputs = self.outputs.iter().map(|output| {
            let [run, length] = [output.run_end, output.last].map(|end| difference((end, output.first)));
            (&output.at, [output.first, run, length, output.records])
        });
        put_partitions(outputs, &mut out);
        put_length(self.repairs.len(), &mut out);
        (self.repairs.iter()).for_each(|position| put_varlong(*position, &mut out));
        (key, out)
    }

    /// Decodes a record of the copy. Returns `None` if it is no manifest.
    ///
    /// # Errors
    /// Fails if the manifest is malformed or has an unknown version.
    pub fn decode(key: &[u8], value: &[u8]) -> Result<Option<Self>, CodecError> {
        if !key.starts_with(KEY.as_bytes()) {
            return Ok(None);
        }
        let mut reader = Reader::new(WHAT, value);
        match reader.array()? {
            VERSIONS => {}
            [_, version] => return Err(invalid(WHAT, format!("unsupported version {version}"))),
        }
        let transactional_id = name(&mut reader)?.unwrap_or_default().to_owned();
        let position = reader.varlong()?;
        let inputs = partitions(&mut reader, |at, [from, length, back]| InputRange {
            at,
            from,
            to: from.wrapping_add(length),
            previous: known(position.wrapping_sub(back)),
        })?;
        let outputs = partitions(&mut reader, |at, [first, run, length, records]| OutputRange {
            at,
            first,
            run_end: first.wrapping_add(run),
            last: first.wrapping_add(length),
            records,
            topic_id: None,
        })?;
        let repairs = (0..reader.varint()?).map(|_| reader.varlong());
        let repairs = repairs.collect::<Result<_, _>>()?;
        reader.end()?;
        Ok(Some(Manifest {
            transactional_id,
            position,
            inputs,
            outputs,
            repairs,
        }))
    }
}

fn known(position: i64) -> Option<i64> {
    (position != NO_POSITION).then_some(position)
}

fn difference((to, from): (i64, i64)) -> i64 {
    to.wrapping_sub(from)
}

fn put_partitions<'p, const N: usize>(
    entries: impl ExactSizeIterator<Item = (&'p TopicPartition, [i64; N])>,
    out: &mut Vec<u8>,
) {
    put_length(entries.len(), out);
    let mut previous = None;
    for (at, numbers) in entries {
        let is_new = previous.replace(&at.topic) != Some(&at.topic);
        put_field(is_new.then(|| at.topic.as_bytes()), out);
        put_varlong(at.partition.into(), out);
        numbers.into_iter().for_each(|number| put_varlong(number, out));
    }
}

fn name<'a>(reader: &mut Reader<'a>) -> Result<Option<&'a str>, CodecError> {
    let text = reader.field()?.map(std::str::from_utf8).transpose();
    text.map_err(|cause| invalid(WHAT, cause.to_string()))
}

fn partitions<T, const N: usize>(
    reader: &mut Reader<'_>,
    entry: impl Fn(TopicPartition, [i64; N]) -> T,
) -> Result<Vec<T>, CodecError> {
    let (mut entries, mut topic) = (Vec::new(), Arc::from(""));
    for _ in 0..reader.varint()? {
        topic = name(reader)?.map_or(topic, Arc::from);
        let (at, mut numbers) = (TopicPartition::new(Arc::clone(&topic), reader.varint()?), [0; N]);
        for number in &mut numbers {
            *number = reader.varlong()?;
        }
        entries.push(entry(at, numbers));
    }
    Ok(entries)
}

/// The entries that tie a committed offset to the manifests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommitMarks {
    /// The position of the last transaction with a manifest that committed this partition's offset.
    pub commit: Option<i64>,
    /// Every transaction of this partition with a lower position was checked, as far as its outcomes could be read.
    pub checked: i64,
}

impl CommitMarks {
    /// Returns the marks in the metadata of an offset.
    #[must_use]
    pub fn of(metadata: &CommitMetadata) -> Option<Self> {
        let [commit, checked] = MARKS.map(|name| metadata.entries.get(name).copied());
        Some(CommitMarks {
            commit: known(commit?),
            checked: checked?,
        })
    }

    /// Adds the marks, unless they would make the metadata too long for a broker.
    pub fn add_to(self, metadata: &mut CommitMetadata) {
        let [commit, checked] = MARKS;
        metadata.set_if_they_fit(&[(commit, self.commit.unwrap_or(NO_POSITION)), (checked, self.checked)]);
    }

    /// Removes the marks.
    pub fn remove_from(metadata: &mut CommitMetadata) {
        metadata.entries.retain(|name, _| !MARKS.contains(&&**name));
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::codec::offset_copy::CopyReader;

    fn output(partition: i32, offsets: &[i64]) -> OutputRange {
        let mut range = OutputRange::new(TopicPartition::new("out", partition));
        offsets.iter().for_each(|offset| range.add(*offset));
        range
    }

    fn manifest() -> Manifest {
        Manifest {
            transactional_id: "t".to_owned(),
            position: 9,
            inputs: vec![InputRange {
                at: TopicPartition::new("in", 3),
                from: 5,
                to: 7,
                previous: Some(6),
            }],
            outputs: vec![output(0, &[10, 11, 14]), output(1, &[2])],
            repairs: Vec::new(),
        }
    }

    #[test]
    fn version_1_has_fixed_bytes() {
        let (key, value) = manifest().encode();
        assert_eq!(key, "manifest in-3:0:delta");
        assert_eq!(
            value,
            b"\x01\x01\x02t\x12\x02\x04in\x06\x0a\x04\x06\x04\x06out\x00\x14\x02\x08\x06\x01\x02\x04\x00\x00\x02\x00"
        );
        assert_eq!(Manifest::decode(key.as_bytes(), &value).unwrap(), Some(manifest()));
        assert_eq!(Manifest::decode(b"in:3", &value).unwrap(), None);
    }

    #[test]
    fn the_header_of_topic_ids_has_fixed_bytes() {
        let mut read = manifest();
        read.outputs.push(OutputRange::new(TopicPartition::new("unknown", 0)));
        let header = b"\x01\0\0\0\0\0\0\x01\x02\0\0\0\0\0\0\0\0";
        read.decode_topic_ids(header);
        let ids = Vec::from_iter(read.outputs.iter().map(|output| output.topic_id));
        assert_eq!(ids, [Some(258), Some(258), None]);
        assert_eq!(read.encode_topic_ids(), header);
    }

    #[test]
    fn a_reader_of_the_copy_skips_manifests() {
        let (mut reader, (key, value)) = (CopyReader::default(), manifest().encode());
        reader.read(key.as_bytes(), &value).unwrap();
        assert!(reader.finish().unwrap().is_empty());
    }

    #[test]
    fn a_record_without_an_offset_is_only_counted() {
        let range = output(0, &[-1001, 4, 5, -1001, 7, 8]);
        assert_eq!((range.first, range.run_end, range.last, range.records), (4, 5, 8, 6));
    }
}
