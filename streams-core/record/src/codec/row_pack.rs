//! Row packs: changelog records of a TTL store that each hold many new rows, and get one tombstone when all have expired.
//!
//! A pack and its tombstone have [`HEADER`]. The key is the latest expiry time (8 bytes) and the first row's key. The value is the
//! rows, each with:
//!
//! | field | encoding |
//! |---|---|
//! | timestamp, expiry time | two varints: the differences from the previous row, or from 0 |
//! | key, value | each a varint length and the bytes |

use super::io::{CodecError, Reader, invalid, put_field, put_varlong};
use crate::fetch::{FetchedRecord, PartitionBatch, PartitionId};

const WHAT: &str = "pack of changelog rows";
/// The name and value of the header. The value is the version.
pub const HEADER: (&str, Option<&[u8]>) = ("__streams.rows", Some(&[1]));
/// The header with the expiry time of a row that is not packed.
pub const EXPIRY_HEADER: &str = "dies-at";

/// A row of a pack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PackedRow<'a> {
    /// The key.
    pub key: &'a [u8],
    /// The value, without its timestamp.
    pub value: &'a [u8],
    /// The row's timestamp, in milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// When it expires.
    pub expires_ms: i64,
}

/// Builds a pack.
#[derive(Debug, Default)]
pub struct RowPack {
    value: Vec<u8>,
    first_key: Vec<u8>,
    /// The timestamp and expiry time of the last row.
    last_ms: (i64, i64),
    expires_ms: i64,
}

impl RowPack {
    /// Appends a row.
    pub fn push(&mut self, row: PackedRow<'_>) {
        if self.value.is_empty() {
            self.first_key = row.key.to_vec();
        }
        put_varlong(row.timestamp_ms.wrapping_sub(self.last_ms.0), &mut self.value);
        put_varlong(row.expires_ms.wrapping_sub(self.last_ms.1), &mut self.value);
        put_field(Some(row.key), &mut self.value);
        put_field(Some(row.value), &mut self.value);
        self.last_ms = (row.timestamp_ms, row.expires_ms);
        self.expires_ms = self.expires_ms.max(row.expires_ms);
    }

    /// Returns the record's key.
    #[must_use]
    pub fn key(&self) -> Vec<u8> {
        [&self.expires_ms.to_be_bytes()[..], &self.first_key].concat()
    }

    /// Returns the record's value, which is empty until a row is added.
    #[must_use]
    pub fn value(&self) -> &[u8] {
        &self.value
    }

    /// Returns the record's timestamp, which is that of the last row.
    #[must_use]
    pub fn timestamp_ms(&self) -> i64 {
        self.last_ms.0
    }
}

/// Returns whether a changelog record with these headers is a pack, or the tombstone of one.
pub fn is_pack<'h>(mut headers: impl Iterator<Item = (&'h str, Option<&'h [u8]>)>) -> bool {
    headers.next() == Some(HEADER) && headers.next().is_none()
}

/// Reads the rows of a pack.
///
/// # Errors
/// Fails if the value is malformed.
pub fn rows(value: &[u8]) -> Result<Vec<PackedRow<'_>>, CodecError> {
    let (mut reader, mut rows) = (Reader::new(WHAT, value), Vec::new());
    let (mut timestamp_ms, mut expires_ms) = (0_i64, 0_i64);
    while !reader.is_empty() {
        timestamp_ms = timestamp_ms.wrapping_add(reader.varlong()?);
        expires_ms = expires_ms.wrapping_add(reader.varlong()?);
        let (key, value) =
            (reader.field()?.zip(reader.field()?)).ok_or_else(|| invalid(WHAT, "a key or value is null"))?;
        rows.push(PackedRow {
            key,
            value,
            timestamp_ms,
            expires_ms,
        });
    }
    Ok(rows)
}

/// Returns the rows of a pack as the changelog records that they would be on their own, and none for the tombstone of a pack.
/// Returns `None` for any other record, and for a malformed pack.
#[must_use]
pub fn as_records(record: &FetchedRecord<'_>) -> Option<PartitionBatch> {
    is_pack(record.headers.clone()).then_some(())?;
    let mut batch = PartitionBatch::new(PartitionId(0), 0);
    for row in rows(record.value.unwrap_or_default()).ok()? {
        let (expires, key, value) = (row.expires_ms.to_be_bytes(), Some(row.key), Some(row.value));
        let headers = [(EXPIRY_HEADER, Some(&expires[..]))];
        batch
            .push(
                record.offset,
                row.timestamp_ms,
                record.leader_epoch,
                key,
                value,
                headers,
            )
            .then_some(())?;
    }
    Some(batch)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_1_has_fixed_bytes() {
        let row = |key, timestamp_ms, expires_ms| PackedRow {
            key,
            value: b"v",
            timestamp_ms,
            expires_ms,
        };
        let (written, mut pack) = ([row(b"a", 5, 20), row(b"b", 6, 18)], RowPack::default());
        written.into_iter().for_each(|row| pack.push(row));
        assert_eq!(pack.key(), [0, 0, 0, 0, 0, 0, 0, 20, b'a']);
        assert_eq!(pack.value(), [10, 40, 2, b'a', 2, b'v', 2, 3, 2, b'b', 2, b'v']);
        assert_eq!(rows(pack.value()), Ok(written.to_vec()));
        assert!(rows(&[10, 40, 2, b'a', 2]).is_err() && rows(&[10, 40, 1, 1]).is_err());
    }
}
