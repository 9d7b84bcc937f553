//! Parses the headers of record batches, as producers write them and as the log cleaner rewrites them. Checksums are not verified.
//!
//! Source: `DefaultRecordBatch`, `DefaultRecord`, `ControlRecordType`, KIP-534 (the delete horizon).

use super::fetch::{BatchHead, BatchKind};
use super::wire::{Reader, WireError};

const COMPRESSION: i16 = 0x07;
const LOG_APPEND_TIME: i16 = 0x08;
const TRANSACTIONAL: i16 = 0x10;
const CONTROL: i16 = 0x20;
/// The base timestamp is the time at which the cleaner may delete the batch's tombstones or its marker.
const DELETE_HORIZON: i16 = 0x40;

const ABORT: i16 = 0;
const COMMIT: i16 = 1;

/// The batches in a range of a log.
#[derive(Default)]
pub(super) struct Batches {
    pub(super) heads: Vec<BatchHead>,
    /// The offsets of the markers without an outcome.
    pub(super) empty_markers: Vec<i64>,
}

/// Parses a range of a log. Omits the last batch if it is truncated.
pub(super) fn read_batches(log: &[u8]) -> Result<Batches, WireError> {
    let (mut batches, mut log) = (Batches::default(), Reader::new(log));
    while let (Ok(offset), Ok(length)) = (log.i64(), log.i32()) {
        let length = usize::try_from(length).map_err(|_| log.impossible("batch length", length))?;
        let Ok(batch) = log.take(length) else { break };
        let bytes = &mut Reader::new(batch);
        let _leader_epoch_or_checksum = bytes.i32()?;
        match bytes.i8()? {
            format @ (0 | 1) => batches.heads.push(read_legacy(offset, format, bytes)?),
            2 => batches.read(offset, bytes)?,
            format => return Err(bytes.impossible("batch format", format)),
        }
    }
    Ok(batches)
}

/// Parses a format from before transactions. Its only offset is that of its last record.
fn read_legacy(offset: i64, format: i8, bytes: &mut Reader<'_>) -> Result<BatchHead, WireError> {
    let _attributes = bytes.i8()?;
    Ok(BatchHead {
        first_offset: offset,
        last_offset: offset,
        timestamp_ms: if format == 0 { -1 } else { bytes.i64()? },
        producer_id: -1,
        producer_epoch: -1,
        kind: BatchKind::Plain,
    })
}

impl Batches {
    /// Adds a batch of the current format, starting at its checksum.
    fn read(&mut self, first_offset: i64, bytes: &mut Reader<'_>) -> Result<(), WireError> {
        let _checksum = bytes.i32()?;
        let attributes = bytes.i16()?;
        let last_offset = first_offset.saturating_add(i64::from(bytes.i32()?));
        let (base_ms, max_ms) = (bytes.i64()?, bytes.i64()?);
        let (mut producer_id, producer_epoch) = (bytes.i64()?, bytes.i16()?);
        let _first_sequence = bytes.i32()?;
        let records = bytes.i32()?;
        if records < 0 {
            return Err(bytes.impossible("record count", records));
        }
        let has = |attribute: i16| attributes & attribute != 0;

        let timestamp_ms = if records == 0 && !has(CONTROL) {
            -1
        } else if has(CONTROL) || has(LOG_APPEND_TIME) || (has(DELETE_HORIZON) && has(COMPRESSION)) {
            max_ms
        } else if has(DELETE_HORIZON) {
            base_ms.saturating_add(read_time_delta(bytes)?)
        } else {
            base_ms
        };

        let kind = if has(CONTROL) {
            let control_type = if records == 0 {
                None
            } else {
                Some(read_control_type(attributes, bytes)?)
            };
            if !matches!(control_type, Some(ABORT | COMMIT)) {
                self.empty_markers.push(first_offset);
                if control_type.is_some() {
                    // Kafka's consumers ignore other types, so the producer's transaction stays open.
                    producer_id = -1;
                }
            }
            BatchKind::Marker {
                commits: control_type == Some(COMMIT),
            }
        } else if has(TRANSACTIONAL) {
            BatchKind::Transactional
        } else {
            BatchKind::Plain
        };
        self.heads.push(BatchHead {
            first_offset,
            last_offset,
            timestamp_ms,
            producer_id,
            producer_epoch,
            kind,
        });
        Ok(())
    }
}

/// Reads the start of a record, and returns the difference of its time from the base timestamp.
fn read_time_delta(bytes: &mut Reader<'_>) -> Result<i64, WireError> {
    let _length = bytes.varlong()?;
    let _attributes = bytes.i8()?;
    bytes.varlong()
}

/// Reads a control record. Every version of its key starts with the version and the type.
fn read_control_type(attributes: i16, bytes: &mut Reader<'_>) -> Result<i16, WireError> {
    if attributes & COMPRESSION != 0 {
        return Err(bytes.impossible("marker compression", attributes & COMPRESSION));
    }
    read_time_delta(bytes)?;
    let _offset_delta = bytes.varlong()?;
    let key_length = bytes.varlong()?;
    if key_length < 4 {
        return Err(bytes.impossible("marker key length", key_length));
    }
    let version = bytes.i16()?;
    if version < 0 {
        return Err(bytes.impossible("marker key version", version));
    }
    bytes.i16()
}
