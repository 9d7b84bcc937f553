//! A versioned store on top of any ordered byte store: each key's values with their validity intervals (KIP-889).
//!
//! Java counterpart: `RocksDBVersionedStore`. The rules are Java's, but the local layout differs. A tombstone that is
//! the latest version is kept, so that an older update arriving later is recognized as older. (Java forgets the
//! tombstone if it replaces a value with the same time.)

pub(crate) mod layout;

use std::ops::Bound;

use crate::error::StateError;
use crate::range::Direction;
use crate::store::KeyValueStore;

pub use layout::VersionLayout;
#[cfg(feature = "rocksdb")]
pub(crate) use layout::stored_version;
use layout::{OBSERVED, VersionKey, decode_row, encode_row, latest_key};

/// A changelog record of a versioned store. Times are event time, in milliseconds since the Unix epoch.
pub struct RestoredVersion<'r> {
    /// The key.
    pub key: &'r [u8],
    /// When the version became known.
    pub known_ms: i64,
    /// The start of its validity.
    pub from_ms: i64,
    /// The value; `None` is a tombstone.
    pub value: Option<&'r [u8]>,
    /// Whether the repair of a torn commit has written it again, after newer records.
    pub is_repaired: bool,
}

/// A version of a key's value. Times are milliseconds of event time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Version<'a> {
    /// The value; `None` = the key was deleted.
    pub value: Option<&'a [u8]>,
    /// The start of its validity (inclusive).
    pub from_ms: i64,
    /// The end of its validity (exclusive); `None` for the latest version.
    pub to_ms: Option<i64>,
}

/// A version that owns its value, which is never a tombstone.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VersionRow {
    /// The value.
    pub value: Box<[u8]>,
    /// The start of its validity (inclusive).
    pub from_ms: i64,
    /// The end of its validity (exclusive); `None` for the latest version.
    pub to_ms: Option<i64>,
}

/// The outcome of a put. Java: the `long` that `VersionedKeyValueStore.put` returns.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VersionPut {
    /// It is older than the history that is kept: nothing was done (`PUT_RETURN_CODE_NOT_PUT`).
    Expired,
    /// It is the newest version of its key (`PUT_RETURN_CODE_VALID_TO_UNDEFINED`).
    Latest,
    /// It was inserted before a newer version, which starts at this time.
    Before(i64),
}

/// A versioned store on top of a dedicated [`KeyValueStore`].
#[derive(Debug)]
pub struct Versioned<S> {
    rows: S,
    layout: VersionLayout,
    /// The latest time from which the history counts.
    latest_ms: i64,
}

/// A version found in the history, with its local key.
struct Found {
    local_key: Vec<u8>,
    from_ms: i64,
    to_ms: i64,
    value: Option<Box<[u8]>>,
}

impl<S: KeyValueStore> Versioned<S> {
    /// Creates a versioned store on top of `rows`.
    pub fn new(rows: S, layout: VersionLayout) -> Self {
        let latest_ms = i64::MAX;
        Self {
            rows,
            layout,
            latest_ms,
        }
    }

    /// Makes the history count as if nothing later than `latest_ms` (event time) had been written.
    #[must_use]
    pub fn counted_from(self, latest_ms: i64) -> Self {
        Self { latest_ms, ..self }
    }

    /// Returns the highest time written, or -1 if there is none. It is stored as a row, so it rolls back with the epoch
    /// and survives the process.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn observed_ms(&self) -> Result<i64, StateError> {
        let mut observed = -1;
        self.rows.get(&OBSERVED, &mut |value| {
            observed = value
                .and_then(|value| value.try_into().ok())
                .map_or(-1, i64::from_be_bytes);
        })?;
        Ok(observed)
    }

    /// Returns the oldest time that can still be queried or written.
    fn history_from(&self, observed_ms: i64) -> i64 {
        observed_ms
            .min(self.latest_ms)
            .saturating_sub(self.layout.history_retention_ms)
    }

    /// Adds a version that is valid from `from_ms` (at least 0) until the next one. `None` is a tombstone. A version
    /// with the same time is replaced.
    ///
    /// # Errors
    /// A negative time, or the storage could not be read or written.
    pub fn put(&mut self, key: &[u8], from_ms: i64, value: Option<&[u8]>) -> Result<VersionPut, StateError> {
        self.put_scheduled(key, (from_ms, from_ms), value)
    }

    /// Like [`put`](Self::put), for a version that became known at `known_ms`, before it is valid. The history counts
    /// from that time, so a version in the future does not expire the current ones.
    ///
    /// # Errors
    /// As [`put`](Self::put).
    pub fn put_scheduled(
        &mut self,
        key: &[u8],
        (known_ms, from_ms): (i64, i64),
        value: Option<&[u8]>,
    ) -> Result<VersionPut, StateError> {
        if from_ms < 0 {
            let reason = format!("a version cannot start at {from_ms} ms: negative event times are not supported");
            return Err(StateError::InvalidWindowKey {
                store: String::new(),
                reason,
            });
        }
        let observed_ms = self.observed_ms()?;
        if from_ms < self.history_from(observed_ms) {
            return Ok(VersionPut::Expired);
        }
        if known_ms > observed_ms {
            self.rows.put(&OBSERVED, Some(&known_ms.to_be_bytes()))?;
        }
        let latest_key = latest_key(key);
        let latest = self.latest_row(&latest_key)?;
        match latest {
            Some((latest_ms, _)) if from_ms < latest_ms => {
                return self.put_before(key, from_ms, value, latest_ms).map(VersionPut::Before);
            }
            Some((latest_ms, old)) if latest_ms < from_ms => {
                let local_key = self.layout.history_key(key, from_ms);
                self.rows
                    .put(&local_key, Some(&encode_row(latest_ms, old.as_deref())))?;
            }
            _ => {}
        }
        self.rows.put(&latest_key, Some(&encode_row(from_ms, value)))?;
        if value.is_none() {
            // The latest version expires with its bucket only if it is a tombstone.
            self.rows.put(&self.layout.tombstone_key(key, from_ms), Some(&[]))?;
        }
        Ok(VersionPut::Latest)
    }

    /// Applies a changelog record. One that `was_accepted` before is accepted even if it is older than the history, because it
    /// can still be its key's latest version. Returns whether that was the case.
    pub(crate) fn restore(&mut self, record: &RestoredVersion<'_>, was_accepted: bool) -> Result<bool, StateError> {
        let times_ms = (record.known_ms.max(0), record.from_ms.max(0));
        if self.put_scheduled(record.key, times_ms, record.value)? != VersionPut::Expired || !was_accepted {
            return Ok(false);
        }
        let latest_ms = std::mem::replace(&mut self.latest_ms, 0);
        let put = self.put_scheduled(record.key, times_ms, record.value);
        self.latest_ms = latest_ms;
        put.map(|_| true)
    }

    /// Inserts a version into the history. Returns the end of its validity.
    fn put_before(
        &mut self,
        key: &[u8],
        from_ms: i64,
        value: Option<&[u8]>,
        latest_ms: i64,
    ) -> Result<i64, StateError> {
        let row = encode_row(from_ms, value);
        let Some(next) = self.first_ending_after(key, from_ms)? else {
            // It precedes all known versions.
            let local_key = self.layout.history_key(key, latest_ms);
            self.rows.put(&local_key, Some(&row))?;
            return Ok(latest_ms);
        };
        if next.from_ms > from_ms {
            let local_key = self.layout.history_key(key, next.from_ms);
            self.rows.put(&local_key, Some(&row))?;
            return Ok(next.from_ms);
        }
        if next.from_ms < from_ms {
            // It falls inside that version, which now ends here.
            let local_key = self.layout.history_key(key, from_ms);
            let first_part = encode_row(next.from_ms, next.value.as_deref());
            self.rows.put(&local_key, Some(&first_part))?;
        }
        self.rows.put(&next.local_key, Some(&row))?;
        Ok(next.to_ms)
    }

    /// Calls `read` once with the latest version, or `None` if the key is absent or deleted.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn get(&self, key: &[u8], read: &mut dyn FnMut(Option<Version<'_>>)) -> Result<(), StateError> {
        self.rows.get(&latest_key(key), &mut |row| {
            let version = row.and_then(decode_row).filter(|(_, value)| value.is_some());
            read(version.map(|(from_ms, value)| Version {
                value,
                from_ms,
                to_ms: None,
            }));
        })
    }

    /// Returns the version valid at `as_of_ms`, or `None` if the key was absent or deleted then. For a time before the
    /// retained history, only the latest version can be found, if it was already valid.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn get_as_of(&mut self, key: &[u8], as_of_ms: i64) -> Result<Option<VersionRow>, StateError> {
        let Some((latest_ms, latest)) = self.latest_row(&latest_key(key))? else {
            return Ok(None);
        };
        if latest_ms <= as_of_ms {
            return Ok(latest.map(|value| VersionRow {
                value,
                from_ms: latest_ms,
                to_ms: None,
            }));
        }
        if as_of_ms < self.history_from(self.observed_ms()?) {
            return Ok(None);
        }
        let found = self.first_ending_after(key, as_of_ms)?;
        let found = found.filter(|found| found.from_ms <= as_of_ms);
        Ok(found.and_then(row_of))
    }

    /// Returns the versions valid at any time from `from_ms` to `to_ms` (inclusive), ordered by time. Omits tombstones
    /// and versions that ended before the retained history (Java returns those until they are dropped). If `to_ms` is
    /// before that history, only the latest version can be returned.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn versions(
        &mut self,
        key: &[u8],
        from_ms: i64,
        to_ms: i64,
        direction: Direction,
    ) -> Result<Vec<VersionRow>, StateError> {
        let mut versions = Vec::new();
        let Some((latest_ms, latest)) = self.latest_row(&latest_key(key))? else {
            return Ok(versions);
        };
        let history_from = self.history_from(self.observed_ms()?);
        if to_ms >= history_from {
            let mut after_ms = from_ms.max(history_from.saturating_sub(1)).max(0);
            while let Some(found) = self.first_ending_after(key, after_ms)? {
                if found.from_ms > to_ms {
                    break;
                }
                after_ms = found.to_ms;
                versions.extend(row_of(found));
            }
        }
        if let (Some(value), true) = (latest, latest_ms <= to_ms) {
            versions.push(VersionRow {
                value,
                from_ms: latest_ms,
                to_ms: None,
            });
        }
        if direction == Direction::Reverse {
            versions.reverse();
        }
        Ok(versions)
    }

    /// Drops the buckets in which every version ended before `live_from_ms`, and latest versions that are tombstones
    /// from that period. The dropped rows were already invisible.
    ///
    /// # Errors
    /// The storage could not be read or written.
    pub fn expire(&mut self, live_from_ms: i64) -> Result<(), StateError> {
        let bound = self.layout.first_live_bucket(live_from_ms);
        self.drop_tombstones(bound)?;
        self.rows.delete_below(&bound.to_be_bytes())
    }

    fn drop_tombstones(&mut self, bound: u64) -> Result<(), StateError> {
        let until = bound.to_be_bytes();
        let mut rows = self
            .rows
            .range(Bound::Unbounded, Bound::Excluded(&until), Direction::Forward)?;
        let mut dead = Vec::new();
        while let Some((local_key, _)) = rows.next_row()? {
            match VersionKey::decode(local_key) {
                Some(VersionKey::Tombstone { key, from_ms }) => dead.push((key.to_vec(), from_ms)),
                Some(VersionKey::History { bucket, .. }) => rows.seek(&(bucket + 1).to_be_bytes())?,
                None => {}
            }
        }
        drop(rows);
        for (key, from_ms) in dead {
            let latest_key = latest_key(&key);
            if let Some((latest_ms, None)) = self.latest_row(&latest_key)?
                && latest_ms == from_ms
            {
                self.rows.put(&latest_key, None)?;
            }
        }
        Ok(())
    }

    /// Returns the start and value of the latest version.
    #[allow(clippy::type_complexity, reason = "one private answer")]
    fn latest_row(&self, latest_key: &[u8]) -> Result<Option<(i64, Option<Box<[u8]>>)>, StateError> {
        let mut latest = None;
        self.rows.get(latest_key, &mut |row| {
            latest = row
                .and_then(decode_row)
                .map(|(from_ms, value)| (from_ms, value.map(Into::into)));
        })?;
        Ok(latest)
    }

    /// Returns the first version in the history that ends after `after_ms`. Costs one seek per non-empty bucket.
    fn first_ending_after(&mut self, key: &[u8], after_ms: i64) -> Result<Option<Found>, StateError> {
        let wanted_ms = after_ms.saturating_add(1);
        let mut bucket = self.layout.bucket_of(wanted_ms);
        let first = self.layout.first_in_bucket(key, bucket, wanted_ms);
        let mut rows = self
            .rows
            .range(Bound::Included(&first), Bound::Excluded(&OBSERVED), Direction::Forward)?;
        loop {
            let end = self.layout.end_of_bucket(key, bucket);
            loop {
                let Some((local_key, row)) = rows.peek()? else {
                    return Ok(None);
                };
                if local_key >= end.as_slice() {
                    break;
                }
                // Rows of longer keys may be interleaved with this key's.
                if let Some(VersionKey::History { key: of, to_ms, .. }) = VersionKey::decode(local_key)
                    && of == key
                {
                    let (from_ms, value) = decode_row(row).unwrap_or((to_ms, None));
                    return Ok(Some(Found {
                        local_key: local_key.to_vec(),
                        from_ms,
                        to_ms,
                        value: value.map(Into::into),
                    }));
                }
                rows.next_row()?;
            }
            let Some(next) = rows.peek()?.and_then(|(local_key, _)| local_key.first_chunk::<8>()) else {
                return Ok(None);
            };
            bucket = u64::from_be_bytes(*next).max(bucket + 1);
            let first = self.layout.first_in_bucket(key, bucket, wanted_ms);
            rows.seek(&first)?;
        }
    }
}

fn row_of(found: Found) -> Option<VersionRow> {
    found.value.map(|value| VersionRow {
        value,
        from_ms: found.from_ms,
        to_ms: Some(found.to_ms),
    })
}

#[cfg(test)]
mod tests;
