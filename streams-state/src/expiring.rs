//! Rows with individual expiry times, on top of any ordered byte store.
//!
//! | row | key | value |
//! |---|---|---|
//! | expiry index | `00`, time 8, key | nothing |
//! | the row | `01`, key | time 8, value; or the [compact format](row) |
//! | a pack | `02`, time 8, the first key | in memory, its keys, each after a length of 4 bytes |
//!
//! A *packed* row has the top bit of its time set, and no entry in the index. It belongs to a pack, which expires with the last of
//! its rows. RocksDB drops such rows when it compacts, and a store in memory drops them with their pack.

#[cfg(all(test, feature = "rocksdb"))]
mod disk_tests;
mod row;

use std::ops::Bound;

use crate::error::StateError;
use crate::range::{Direction, KeyRange, RangeIter};
use crate::store::KeyValueStore;

pub(crate) use row::{RowFormat, stored_time, to_plain};

/// The expiry time of rows that never expire.
pub const NEVER_MS: i64 = i64::MAX;
const INDEX: u8 = 0;
pub(crate) const ROW: u8 = 1;
pub(crate) const PACK: u8 = 2;
/// The mark in the stored time of a packed row.
pub(crate) const PACKED: i64 = i64::MIN;

type PackKeys = Box<dyn Iterator<Item = Result<Box<[u8]>, StateError>>>;

/// A store of expiring rows on top of a dedicated [`KeyValueStore`]. Times are milliseconds of event time, and the
/// caller supplies the current time.
#[derive(Debug)]
pub struct Expiring<S> {
    rows: S,
    /// Whether compactions drop the packed rows.
    pub(crate) is_compacted: bool,
    pub(crate) format: RowFormat,
}

impl<S: KeyValueStore> Expiring<S> {
    /// Creates an expiring store on top of `rows`.
    pub fn new(rows: S) -> Self {
        Self {
            rows,
            is_compacted: false,
            format: RowFormat::Compact,
        }
    }

    /// Writes a row that expires at `dies_at_ms` (at least 0; [`NEVER_MS`] for never), replacing its previous value and
    /// expiry time. `None` deletes it.
    ///
    /// # Errors
    /// The storage could not be read or written.
    pub fn put(&mut self, key: &[u8], value: Option<&[u8]>, dies_at_ms: i64) -> Result<(), StateError> {
        let before = self.stored_time(key)?.filter(|time_ms| time_ms & PACKED == 0);
        self.replace(key, before, value, dies_at_ms)
    }

    /// Like [`put`](Self::put), without its lookup, for a key that has no row, not even an expired one.
    pub fn insert(&mut self, key: &[u8], value: Option<&[u8]>, dies_at_ms: i64) -> Result<(), StateError> {
        self.replace(key, None, value, dies_at_ms)
    }

    /// Deletes a row that [`DeadKeys`] has just returned. That knows its expiry time, so this needs no lookup.
    ///
    /// # Errors
    /// The storage could not be written.
    pub fn remove_expired(&mut self, key: &[u8], expires_ms: i64) -> Result<(), StateError> {
        self.replace(key, Some(expires_ms), None, 0)
    }

    /// Like [`insert`](Self::insert), for a row that the caller then lists in a [pack](Self::put_pack).
    pub fn insert_packed(&mut self, key: &[u8], value: &[u8], dies_at_ms: i64) -> Result<(), StateError> {
        let row = self.format.encode(dies_at_ms.max(0) | PACKED, value);
        self.rows.put(&row_key(key), Some(&row))
    }

    /// Records a pack of these rows. Its key starts with the time by which all of them have expired.
    pub fn put_pack<'k>(&mut self, pack: &[u8], keys: impl Iterator<Item = &'k [u8]>) -> Result<(), StateError> {
        let mut listed = Vec::new();
        for key in keys.take_while(|_| !self.is_compacted) {
            listed.extend(u32::try_from(key.len()).unwrap_or(u32::MAX).to_be_bytes());
            listed.extend(key);
        }
        self.rows.put(&pack_key(pack), Some(&listed))
    }

    /// Removes a pack and, in memory, those of its rows that have not been written again.
    pub fn remove_pack(&mut self, pack: &[u8]) -> Result<(), StateError> {
        let mut listed = Vec::new();
        if !self.is_compacted {
            let mut read = |keys: Option<&[u8]>| listed.extend(keys.unwrap_or_default());
            self.rows.get(&pack_key(pack), &mut read)?;
        }
        let mut rest = &listed[..];
        while let Some((length, keys)) = rest.split_first_chunk()
            && let Some((key, after)) = keys.split_at_checked(u32::from_be_bytes(*length) as usize)
        {
            if self
                .stored_time(key)?
                .is_some_and(|time_ms| is_packed_until(time_ms, pack_time_ms(pack)))
            {
                self.rows.put(&row_key(key), None)?;
            }
            rest = after;
        }
        self.rows.put(&pack_key(pack), None)
    }

    /// Returns the keys of the packs that expire at or after `from_ms`, earliest first.
    pub fn packs_from(&mut self, from_ms: i64) -> Result<PackKeys, StateError> {
        let start = pack_key(&from_ms.max(0).to_be_bytes());
        let rows = self
            .rows
            .range(Bound::Included(&start), Bound::Unbounded, Direction::Forward)?;
        Ok(Box::new(rows.map(|row| {
            row.map(|(key, _)| key.get(1..).unwrap_or_default().into())
        })))
    }

    fn stored_time(&self, key: &[u8]) -> Result<Option<i64>, StateError> {
        let mut time_ms = None;
        self.rows
            .get(&row_key(key), &mut |row| time_ms = row.and_then(stored_time))?;
        Ok(time_ms)
    }

    /// `before` is the time of the key's entry in the index.
    fn replace(
        &mut self,
        key: &[u8],
        before: Option<i64>,
        value: Option<&[u8]>,
        dies_at_ms: i64,
    ) -> Result<(), StateError> {
        let (dies_at_ms, row_key) = (dies_at_ms.max(0), row_key(key));
        if let Some(before_ms) = before.filter(|before| *before != NEVER_MS)
            && (value.is_none() || before_ms != dies_at_ms)
        {
            self.rows.put(&index_key(before_ms, key), None)?;
        }
        let Some(value) = value else {
            return self.rows.put(&row_key, None);
        };
        if dies_at_ms != NEVER_MS && before != Some(dies_at_ms) {
            self.rows.put(&index_key(dies_at_ms, key), Some(&[]))?;
        }
        self.rows.put(&row_key, Some(&self.format.encode(dies_at_ms, value)))
    }

    /// Calls `read` once with a row's value and expiry time. Expired rows remain visible until they are deleted.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn get(&self, key: &[u8], read: &mut dyn FnMut(Option<(&[u8], i64)>)) -> Result<(), StateError> {
        self.rows.get(&row_key(key), &mut |row| {
            let plain = row.map(to_plain);
            let parts = plain.as_deref().and_then(split_row);
            read(parts.map(|(dies_at_ms, value)| (value, dies_at_ms)));
        })
    }

    /// Returns a snapshot of the rows between two inclusive keys (`None` is unbounded), as [`ExpiringRows`].
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn range(
        &mut self,
        from: Option<&[u8]>,
        to: Option<&[u8]>,
        direction: Direction,
    ) -> Result<ExpiringRows, StateError> {
        let lower = row_key(from.unwrap_or_default());
        let upper = to.map(row_key);
        let end = KeyRange::prefix(&[ROW]).until.unwrap_or_default();
        let upper = upper
            .as_deref()
            .map_or(Bound::Excluded(end.as_slice()), Bound::Included);
        let rows = self.rows.range(Bound::Included(&lower), upper, direction)?;
        Ok(ExpiringRows { rows })
    }

    /// Returns the keys of the rows that expire at or before `now_ms`, earliest first.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn dead(&mut self, now_ms: i64) -> Result<DeadKeys, StateError> {
        self.expired_between(0, now_ms)
    }

    /// Like [`dead`](Self::dead), but starts at the expiry time `from_ms`. RocksDB steps over deleted entries one by
    /// one, so a caller that deletes rows should resume at [`DeadKeys::reached_ms`].
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn expired_between(&mut self, from_ms: i64, now_ms: i64) -> Result<DeadKeys, StateError> {
        let end_ms = now_ms.saturating_add(1).max(0);
        let reached_ms = from_ms.clamp(0, end_ms);
        let (start, end) = (index_key(reached_ms, &[]), index_key(end_ms, &[]));
        let rows = self
            .rows
            .range(Bound::Included(&start), Bound::Excluded(&end), Direction::Forward)?;
        Ok(DeadKeys { rows, reached_ms })
    }
}

/// The rows of [`Expiring::range`]: key, value and expiry time.
#[derive(Debug)]
pub struct ExpiringRows {
    rows: RangeIter,
}

impl Iterator for ExpiringRows {
    type Item = Result<(Box<[u8]>, Box<[u8]>, i64), StateError>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            match self.rows.next()? {
                Err(error) => return Some(Err(error)),
                Ok((key, row)) => {
                    let row = to_plain(&row);
                    if let (Some(key), Some((dies_at_ms, value))) = (key.get(1..), split_row(&row)) {
                        return Some(Ok((key.into(), value.into(), dies_at_ms)));
                    }
                }
            }
        }
    }
}

/// The keys of [`Expiring::dead`].
#[derive(Debug)]
pub struct DeadKeys {
    rows: RangeIter,
    reached_ms: i64,
}

impl DeadKeys {
    /// Returns the expiry time of the last key, or the start of the scan before the first one.
    #[must_use]
    pub fn reached_ms(&self) -> i64 {
        self.reached_ms
    }
}

impl Iterator for DeadKeys {
    type Item = Result<Box<[u8]>, StateError>;

    fn next(&mut self) -> Option<Self::Item> {
        let row = self.rows.next()?;
        Some(row.map(|(entry, _)| {
            let (expires_ms, key) = entry.get(1..).and_then(split_row).unwrap_or_default();
            self.reached_ms = expires_ms;
            key.into()
        }))
    }
}

fn row_key(key: &[u8]) -> Vec<u8> {
    [&[ROW], key].concat()
}

pub(crate) fn index_key(dies_at_ms: i64, key: &[u8]) -> Vec<u8> {
    [&[INDEX], dies_at_ms.to_be_bytes().as_slice(), key].concat()
}

/// Splits a plain row into its expiry time and value.
pub(crate) fn split_row(row: &[u8]) -> Option<(i64, &[u8])> {
    let (dies_at, value) = row.split_first_chunk::<8>()?;
    Some((i64::from_be_bytes(*dies_at) & !PACKED, value))
}

pub(crate) fn pack_key(pack: &[u8]) -> Vec<u8> {
    [&[PACK], pack].concat()
}

/// Returns the time by which all rows of a pack have expired.
#[must_use]
pub fn pack_time_ms(pack: &[u8]) -> i64 {
    pack.first_chunk().copied().map_or(0, i64::from_be_bytes)
}

/// Returns whether a stored time is that of a packed row which has expired by `now_ms`.
pub(crate) fn is_packed_until(stored_ms: i64, now_ms: i64) -> bool {
    stored_ms & PACKED != 0 && stored_ms & !PACKED <= now_ms
}

/// Parses a plain row. Returns `None` for an entry of the expiry index.
#[cfg(feature = "rocksdb")]
pub(crate) fn stored_row<'a>(key: &'a [u8], row: &'a [u8]) -> Option<crate::StoredRow<'a>> {
    let key = key.strip_prefix(&[ROW])?;
    let (dies_at_ms, value) = split_row(row)?;
    Some(crate::StoredRow {
        key,
        from_ms: None,
        to_ms: (dies_at_ms != NEVER_MS).then_some(dies_at_ms),
        value: Some(value),
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;
    use crate::memory::MemoryStore;

    type Rows = Vec<(Vec<u8>, Vec<u8>, i64)>;

    fn all(store: &mut Expiring<MemoryStore>, direction: Direction) -> Rows {
        let rows = store.range(None, None, direction).unwrap();
        rows.map(|row| {
            row.map(|(key, value, dies)| (key.into_vec(), value.into_vec(), dies))
                .unwrap()
        })
        .collect()
    }

    fn dead(store: &mut Expiring<MemoryStore>, now_ms: i64) -> Vec<Vec<u8>> {
        store.dead(now_ms).unwrap().map(|key| key.unwrap().into_vec()).collect()
    }

    #[test]
    fn a_row_dies_at_its_last_end_only() {
        let mut store = Expiring::new(MemoryStore::new());
        store.put(b"a", Some(b"1"), 10).unwrap();
        store.put(b"a", Some(b"2"), 30).unwrap();
        store.put(b"b", Some(b"3"), 20).unwrap();
        store.put(b"c", Some(b"4"), NEVER_MS).unwrap();
        assert_eq!(dead(&mut store, 19), Vec::<Vec<u8>>::new());
        assert_eq!(dead(&mut store, 30), [b"b".to_vec(), b"a".to_vec()]);
        store.put(b"a", None, 0).unwrap();
        assert_eq!(dead(&mut store, NEVER_MS), [b"b".to_vec()]);
        assert_eq!(dead(&mut store, -1), Vec::<Vec<u8>>::new());
    }

    #[test]
    fn a_pack_takes_only_its_unchanged_rows_with_it() {
        let (mut store, pack) = (Expiring::new(MemoryStore::new()), 20_i64.to_be_bytes());
        let keys: [&[u8]; 4] = [b"a", b"b", b"c", b"d"];
        store.format = RowFormat::Plain;
        keys.iter().for_each(|key| store.insert_packed(key, b"1", 20).unwrap());
        store.format = RowFormat::Compact;
        store.insert_packed(b"d", &5_i64.to_be_bytes(), 20).unwrap();
        store.put_pack(&pack, keys.into_iter()).unwrap();
        store.put(b"b", Some(b"2"), 20).unwrap();
        store.insert_packed(b"c", b"3", 21).unwrap();
        assert_eq!(dead(&mut store, 30), [b"b".to_vec()]);
        assert_eq!(
            [20, 21].map(|from_ms| store.packs_from(from_ms).unwrap().count()),
            [1, 0]
        );
        store.remove_pack(&pack).unwrap();
        let left = [(b"b".to_vec(), b"2".to_vec(), 20), (b"c".to_vec(), b"3".to_vec(), 21)];
        assert_eq!(
            (
                all(&mut store, Direction::Forward),
                store.packs_from(0).unwrap().count()
            ),
            (left.to_vec(), 0)
        );
    }

    proptest! {
        #[test]
        fn rows_and_ends_are_those_of_a_map(ops in proptest::collection::vec((0_u8..5, proptest::option::of(any::<u8>()), 0_i64..50, any::<bool>()), 1..80)) {
            let (mut store, mut model) = (Expiring::new(MemoryStore::new()), BTreeMap::new());
            for (key, value, end, is_compact) in ops {
                store.format = if is_compact { RowFormat::Compact } else { RowFormat::Plain };
                let (key, end) = (vec![0xff; usize::from(key)], if end > 40 { NEVER_MS } else { end });
                let value = value.map(|value| i64::from(value / 8).to_be_bytes().to_vec());
                store.put(&key, value.as_deref(), end).unwrap();
                match value {
                    Some(value) => model.insert(key, (value, end)),
                    None => model.remove(&key),
                };
                let mut rows: Rows = model.iter().map(|(key, (value, end))| (key.clone(), value.clone(), *end)).collect();
                prop_assert_eq!(&all(&mut store, Direction::Forward), &rows);
                rows.reverse();
                prop_assert_eq!(&all(&mut store, Direction::Reverse), &rows);
                let mut ends: Vec<_> = model.iter().filter(|(_, (_, end))| *end <= 20).map(|(key, (_, end))| (*end, key.clone())).collect();
                ends.sort();
                let ends: Vec<_> = ends.into_iter().map(|(_, key)| key).collect();
                prop_assert_eq!(dead(&mut store, 20), ends);
            }
        }
    }
}
