//! Packs: Kafka records of an ordered repartition topic that each hold many records, because the client's cost is per record.
//!
//! A pack has a null key, and one header: [`SOURCE_TIME_HEADER`] with the value 2. Its value is the records in their order:
//!
//! | field | encoding |
//! |---|---|
//! | timestamp, source time | two varints: the differences from the previous record, or from 0 |
//! | the writer's sub-topology and partition | two varints |
//! | key, value | each a varint length (-1 for null) and the bytes |
//! | other headers | a varint count, then each name and value like the key |

use super::io::{CodecError, Reader, invalid, put_field, put_length, put_varlong};
use super::{SOURCE_TIME_HEADER, SourceTime};
use crate::TaskId;
use crate::fetch::{FetchedRecord, PartitionBatch};
use crate::output::OutRecord;

const WHAT: &str = "packed repartition record";
/// The only header of a pack.
pub const HEADER: (&str, Option<&[u8]>) = (SOURCE_TIME_HEADER, Some(&[2]));
/// The most records in a pack.
pub const MAX_RECORDS: usize = Address::WHOLE as usize;

/// Where a record is in its partition. Addresses sort in the order of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Address {
    /// The offset of the record, or of its pack.
    pub offset: i64,
    pub(super) index: i64,
}

impl Address {
    pub(super) const INDEXES: i64 = 10_000;
    /// The index of a record that is not packed.
    pub(super) const WHOLE: i64 = Self::INDEXES - 1;
    /// No Kafka offset gets this high.
    const FIRST_PACKED: i64 = 1_000_000_000_000_000_000;

    /// Returns the address of a record that is not packed. It follows all records of a pack at that offset.
    #[must_use]
    #[inline]
    pub fn whole(offset: i64) -> Self {
        let index = Self::WHOLE;
        Address { offset, index }
    }

    /// Decodes the number that a record has as its offset. For a packed record, that is 10^18 plus 10,000 times the pack's offset
    /// plus its index, so whatever identifies a record by its offset still does.
    #[must_use]
    #[inline]
    pub fn of(number: i64) -> Self {
        if number < Self::FIRST_PACKED {
            return Address::whole(number);
        }
        Address {
            offset: (number - Self::FIRST_PACKED) / Self::INDEXES,
            index: number % Self::INDEXES,
        }
    }

    /// Returns whether the record is in a pack.
    #[must_use]
    pub fn is_packed(self) -> bool {
        self.index != Self::WHOLE
    }

    fn number(self) -> Option<i64> {
        let first = self
            .offset
            .checked_mul(Self::INDEXES)?
            .checked_add(Self::FIRST_PACKED)?;
        first
            .checked_add(self.index)
            .filter(|_| self.offset >= 0 && self.index < Self::WHOLE)
    }
}

/// Builds the value of a pack.
#[derive(Debug, Default)]
pub struct PackWriter {
    bytes: Vec<u8>,
    records: usize,
    /// The timestamp and source time of the last record.
    last_ms: (i64, i64),
}

impl PackWriter {
    /// Appends a record. Returns `false` and changes nothing if the value would exceed `max_bytes`, or if the record's last
    /// header is not its source time.
    pub fn push(&mut self, record: &OutRecord<'_>, max_bytes: usize) -> bool {
        let Some((others, (SOURCE_TIME_HEADER, Some(time)))) = record.headers.clone().enumerate().last() else {
            return false;
        };
        let length = self.bytes.len();
        let payload = record.key.map_or(0, <[u8]>::len) + record.value.map_or(0, <[u8]>::len);
        let has_room = self.records < MAX_RECORDS && length + payload < max_bytes;
        let Some(SourceTime { time_ms, writer }) = SourceTime::decode(time).filter(|_| has_room) else {
            return false;
        };
        let out = &mut self.bytes;
        put_varlong(record.timestamp_ms.wrapping_sub(self.last_ms.0), out);
        put_varlong(time_ms.wrapping_sub(self.last_ms.1), out);
        put_varlong(writer.subtopology.cast_signed().into(), out);
        put_varlong(writer.partition.into(), out);
        put_field(record.key, out);
        put_field(record.value, out);
        put_length(others, out);
        for (name, value) in record.headers.clone().take(others) {
            put_field(Some(name.as_bytes()), out);
            put_field(value, out);
        }
        if out.len() > max_bytes {
            out.truncate(length);
            return false;
        }
        (self.records, self.last_ms) = (self.records + 1, (record.timestamp_ms, time_ms));
        true
    }

    /// Returns the number of records.
    #[must_use]
    pub fn records(&self) -> usize {
        self.records
    }

    /// Returns the value.
    #[must_use]
    pub fn value(&self) -> &[u8] {
        &self.bytes
    }

    /// Starts the next pack.
    pub fn clear(&mut self) {
        self.bytes.clear();
        (self.records, self.last_ms) = (0, (0, 0));
    }
}

/// Returns whether a record is a pack. A sender cannot forge one, because an ordered sink adds its own header.
#[must_use]
#[inline]
pub fn is_pack(record: &FetchedRecord<'_>) -> bool {
    record.key.is_none() && record.headers.clone().eq([HEADER])
}

/// Appends the records of a pack to `batch`, as they were before they were packed, or the record itself if it is no pack.
///
/// # Errors
/// Fails if the pack is malformed or the batch is full. The batch may then have a part of the records.
pub fn unpack_into(record: &FetchedRecord<'_>, batch: &mut PartitionBatch) -> Result<(), CodecError> {
    let pushed = |fits: bool| {
        fits.then_some(())
            .ok_or_else(|| invalid(WHAT, "the batch is too large"))
    };
    let (offset, epoch) = (record.offset, record.leader_epoch);
    if !is_pack(record) {
        let headers = record.headers.clone();
        return pushed(batch.push(offset, record.timestamp_ms, epoch, record.key, record.value, headers));
    }
    let mut reader = Reader::new(WHAT, record.value.unwrap_or_default());
    let (mut timestamp_ms, mut time_ms, mut headers) = (0_i64, 0_i64, Vec::new());
    for index in 0.. {
        timestamp_ms = timestamp_ms.wrapping_add(reader.varlong()?);
        time_ms = time_ms.wrapping_add(reader.varlong()?);
        let writer = TaskId::new(reader.varint()?.cast_unsigned(), reader.varint()?);
        let (key, value, count) = (reader.field()?, reader.field()?, reader.varint()?);
        headers.clear();
        for _ in 0..reader.length(count)? {
            let length = reader.varint()?;
            headers.push((reader.utf8(reader.length(length)?)?, reader.field()?));
        }
        let number = Address { offset, index }.number();
        let number = number.ok_or_else(|| invalid(WHAT, "it has too many records, or too high an offset"))?;
        let time = SourceTime { time_ms, writer }.encode();
        let headers = headers.iter().copied().chain([(SOURCE_TIME_HEADER, Some(&time[..]))]);
        pushed(batch.push(number, timestamp_ms, epoch, key, value, headers))?;
        if reader.is_empty() {
            break;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use proptest::prelude::*;

    use super::*;
    use crate::fetch::PartitionId;
    use crate::output::OutputBuffer;

    type Field = Option<Vec<u8>>;
    /// The timestamp, source time, key, value and other headers.
    type Row = (i64, i64, Field, Field, Vec<(String, Field)>);

    fn outbox(rows: &[Row]) -> OutputBuffer {
        let mut outbox = OutputBuffer::default();
        for (timestamp_ms, time_ms, key, value, headers) in rows {
            let (time_ms, writer) = (*time_ms, TaskId::new(1, 2));
            let time = SourceTime { time_ms, writer }.encode();
            let headers = headers.iter().map(|(name, value)| (&**name, value.as_deref()));
            let headers = headers.chain([(SOURCE_TIME_HEADER, Some(&time[..]))]);
            let pushed = outbox.push(0, 0, *timestamp_ms, key.as_deref(), value.as_deref(), headers, 0);
            pushed.unwrap();
        }
        outbox
    }

    fn unpacked(value: &[u8]) -> Result<PartitionBatch, CodecError> {
        let [mut fetched, mut batch] = [(); 2].map(|()| PartitionBatch::new(PartitionId(0), 0));
        assert!(fetched.push(7, 0, 3, None, Some(value), [HEADER]));
        unpack_into(&fetched.get(0).unwrap(), &mut batch).map(|()| batch)
    }

    #[test]
    fn version_2_has_fixed_bytes() {
        let first = (5, 6, Some(b"k".to_vec()), None, vec![("h".to_owned(), Some(vec![]))]);
        let (outbox, mut pack) = (
            outbox(&[first, (4, 8, None, Some(b"v".to_vec()), vec![])]),
            PackWriter::default(),
        );
        assert!(outbox.iter().all(|record| pack.push(&record, 19)));
        let bytes = [10, 12, 2, 4, 2, b'k', 1, 2, 2, b'h', 0, 1, 4, 2, 4, 1, 2, b'v', 0];
        assert_eq!(pack.value(), bytes);
        assert!(!pack.push(&outbox.last().unwrap(), 26));
        assert_eq!((pack.value(), pack.records()), (&bytes[..], 2));

        let batch = unpacked(&bytes).unwrap();
        let numbers = [1_000_000_000_000_070_000, 1_000_000_000_000_070_001];
        assert_eq!([batch.offset(0), batch.offset(1)], numbers);
        let in_order = [6, numbers[0], numbers[1], 8].map(Address::of);
        assert!(in_order.is_sorted() && in_order.map(|at| at.offset) == [6, 7, 7, 8]);
        for length in (0..bytes.len()).filter(|length| *length != 11) {
            assert!(unpacked(bytes.split_at(length).0).is_err(), "{length} bytes");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(7), ..ProptestConfig::default() })]

        #[test]
        fn records_are_unpacked_as_they_were(rows in prop::collection::vec(any::<Row>(), 1..4)) {
            let (outbox, mut pack) = (outbox(&rows), PackWriter::default());
            prop_assert!(outbox.iter().all(|record| pack.push(&record, usize::MAX)));
            let batch = unpacked(pack.value()).unwrap();
            prop_assert_eq!(batch.len(), rows.len());
            for (read, sent) in batch.iter().zip(outbox.iter()) {
                prop_assert_eq!((read.timestamp_ms, read.key, read.value), (sent.timestamp_ms, sent.key, sent.value));
                prop_assert!(read.headers.eq(sent.headers));
            }
        }
    }
}
