//! The local layout of versions. Changelogs use Java's format instead: the key, the bare value, and the version's start
//! as the timestamp.
//!
//! | row | key | value |
//! |---|---|---|
//! | a version that has ended | bucket of its end 8, `01`, key, end 8 | start 8, `01` and the value, or `00` |
//! | mark of a tombstone that was the newest version | bucket of its start 8, `00`, key, start 8 | nothing |
//! | the highest time written | seven bytes `ff`, `fe` | time 8 |
//! | the newest version | eight bytes `ff`, key | start 8, `01` and the value, or `00` |
//!
//! Rows that expire therefore sort first, bucket by bucket, and are dropped as one key range.

use crate::codec::window_key::bucket_of;

/// The key of the row that holds the highest time written.
pub(super) const OBSERVED: [u8; 8] = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xfe];
const LATEST: [u8; 8] = [0xff; 8];
const TOMBSTONE: u8 = 0;
pub(crate) const HISTORY: u8 = 1;

/// How a versioned store lays out its rows, and how long it keeps them. Times are milliseconds of event time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VersionLayout {
    /// How long a version can be queried after it has ended, and how late an update may arrive.
    pub history_retention_ms: i64,
    /// Width of a bucket, at least 1.
    pub segment_interval_ms: i64,
}

impl VersionLayout {
    pub(super) fn bucket_of(&self, time_ms: i64) -> u64 {
        bucket_of(time_ms, self.segment_interval_ms)
    }

    /// Returns the first bucket to keep if versions that end at or after `live_from_ms` are live.
    pub(crate) fn first_live_bucket(&self, live_from_ms: i64) -> u64 {
        self.bucket_of(live_from_ms)
    }

    pub(crate) fn history_key(&self, key: &[u8], to_ms: i64) -> Vec<u8> {
        local_key(self.bucket_of(to_ms), HISTORY, key, to_ms)
    }

    pub(crate) fn tombstone_key(&self, key: &[u8], from_ms: i64) -> Vec<u8> {
        local_key(self.bucket_of(from_ms), TOMBSTONE, key, from_ms)
    }

    /// Returns the smallest possible key, within a bucket, of a version that ends at or after `to_ms`.
    pub(super) fn first_in_bucket(&self, key: &[u8], bucket: u64, to_ms: i64) -> Vec<u8> {
        local_key(bucket, HISTORY, key, to_ms.max(self.start_of(bucket)))
    }

    /// Returns the first key after a bucket's versions of `key`.
    pub(super) fn end_of_bucket(&self, key: &[u8], bucket: u64) -> Vec<u8> {
        match self.start_of(bucket).checked_add(self.segment_interval_ms) {
            Some(end_ms) => local_key(bucket, HISTORY, key, end_ms),
            None => {
                let mut last = local_key(bucket, HISTORY, key, i64::MAX);
                last.push(0);
                last
            }
        }
    }

    fn start_of(&self, bucket: u64) -> i64 {
        i64::try_from(bucket)
            .unwrap_or(i64::MAX)
            .saturating_mul(self.segment_interval_ms)
    }
}

pub(crate) fn local_key(bucket: u64, kind: u8, key: &[u8], time_ms: i64) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(key.len() + 17);
    bytes.extend_from_slice(&bucket.to_be_bytes());
    bytes.push(kind);
    bytes.extend_from_slice(key);
    bytes.extend_from_slice(&time_ms.to_be_bytes());
    bytes
}

pub(crate) fn latest_key(key: &[u8]) -> Vec<u8> {
    [&LATEST, key].concat()
}

/// A parsed local key from the expiring part of the store.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum VersionKey<'a> {
    History { bucket: u64, key: &'a [u8], to_ms: i64 },
    Tombstone { key: &'a [u8], from_ms: i64 },
}

impl<'a> VersionKey<'a> {
    pub(crate) fn decode(bytes: &'a [u8]) -> Option<Self> {
        let (bucket, rest) = bytes.split_first_chunk::<8>()?;
        let (kind, rest) = rest.split_first()?;
        let (key, time) = rest.split_last_chunk::<8>()?;
        let time_ms = i64::from_be_bytes(*time);
        match *kind {
            HISTORY => Some(Self::History {
                bucket: u64::from_be_bytes(*bucket),
                key,
                to_ms: time_ms,
            }),
            TOMBSTONE => Some(Self::Tombstone { key, from_ms: time_ms }),
            _ => None,
        }
    }
}

/// Encodes a version as its start, a flag for whether it has a value, and the value.
pub(crate) fn encode_row(from_ms: i64, value: Option<&[u8]>) -> Vec<u8> {
    let mut row = Vec::with_capacity(9 + value.map_or(0, <[u8]>::len));
    row.extend_from_slice(&from_ms.to_be_bytes());
    row.push(u8::from(value.is_some()));
    row.extend_from_slice(value.unwrap_or_default());
    row
}

/// Decodes the start and value of a stored version.
pub(crate) fn decode_row(row: &[u8]) -> Option<(i64, Option<&[u8]>)> {
    let (from, rest) = row.split_first_chunk::<8>()?;
    let (has_value, value) = rest.split_first()?;
    Some((i64::from_be_bytes(*from), (*has_value != 0).then_some(value)))
}

/// Parses a stored version. Returns `None` for a row that is not a version.
#[cfg(feature = "rocksdb")]
pub(crate) fn stored_version<'a>(key: &'a [u8], row: &'a [u8]) -> Option<crate::StoredRow<'a>> {
    let (key, to_ms) = match key.strip_prefix(&LATEST) {
        Some(key) => (key, None),
        None if key == OBSERVED => return None,
        None => match VersionKey::decode(key)? {
            VersionKey::History { key, to_ms, .. } => (key, Some(to_ms)),
            VersionKey::Tombstone { .. } => return None,
        },
    };
    let (from_ms, value) = decode_row(row)?;
    Some(crate::StoredRow {
        key,
        from_ms: Some(from_ms),
        to_ms,
        value,
    })
}
