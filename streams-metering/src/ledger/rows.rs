//! The layout of a customer's rows, and access to them from a task or a query.

use std::ops::RangeInclusive;

use serde::Serialize;
use serde::de::DeserializeOwned;
use streams_core::query::TaskRows;
use streams_core::stores::put_uncached;
use streams_dsl::TaskContext;
use streams_dsl::prelude::*;

use super::Fallible;
use crate::Time;
use crate::binary;

/// All rows of an account besides its head. A key is the customer, a zero byte, the byte of a table and the rest.
pub const LEDGER_STORE: &str = "metering-ledger";

/// The kinds of rows. Times and numbers in keys are big-endian. A period's key is its start, its subscription and a zero byte.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub(super) enum Table {
    /// The one [`Progress`](super::book::Progress).
    Progress = b'a',
    /// The clauses for re-ratings that were overridden, as JSON. Earlier releases do not read them.
    Overridden = b'b',
    /// The other clauses of the contract, as JSON.
    Contract = b'c',
    /// The digest of each command, by the digest of its id. A preview's own digest follows that.
    CommandIds = b'd',
    /// What has become of the last records of each command, by the digest of its id. Earlier releases do not read them.
    Outcomes = b'e',
    /// Pages of facts, by slice and number.
    Facts = b'f',
    /// The date, cause and calculations of each statement, by its key and a part number. Earlier releases do not read them.
    Remarks = b'g',
    /// Final statements and corrections, by the end of their period, its key and their number, as JSON.
    Statements = b'h',
    /// The lines of a final statement with its corrections, by period and page, as JSON.
    Issued = b'i',
    /// The number of statements and the time of the last approval that a period has adopted. Earlier releases do not read them.
    Adopted = b'j',
    /// The calculations of large statements, by period, number, page and part. Earlier releases do not read them.
    Calculations = b'k',
    /// The value of each level after all changes, by the digest of its line.
    Levels = b'l',
    /// The periods under which each slice was emitted as counted usage.
    Counted = b'n',
    /// The number of each statement in the account, by period, its name and a zero byte. The extents of its lines follow by
    /// their digests, unless they are the whole period.
    Extents = b'o',
    /// What has been emitted for each period. A large row continues under its key and a number.
    Periods = b'p',
    /// Commands that wait for the time at which they were written, for their next step, or for another command.
    Deferred = b'q',
    /// The one list of the last rejects.
    Rejects = b'r',
    /// Slices by their start.
    Slices = b's',
    /// Tallies by slice and the digest of their line. Each is followed by the counts of its distinct values.
    Tallies = b't',
    /// The last duplicates, and further rejects, by list and slot. Earlier releases do not read them.
    Recent = b'v',
    /// The stated terms of grants that are spent or have expired, by id, as JSON.
    PastGrants = b'x',
}

/// A set of tables, by their bytes.
#[derive(Clone, Copy, Default)]
pub(super) struct TableSet(u32);

impl TableSet {
    pub(super) const ALL: TableSet = TableSet(u32::MAX);

    fn bit(table: u8) -> u32 {
        1 << (u32::from(table) % u32::BITS)
    }

    fn contains(self, table: u8) -> bool {
        self.0 & Self::bit(table) != 0
    }

    fn remove(&mut self, table: u8) {
        self.0 &= !Self::bit(table);
    }
}

pub(crate) type Keys = (RangeInclusive<Vec<u8>>, Direction);
pub(crate) type Visit<'a> = &'a mut dyn FnMut(&[u8], &[u8]) -> Fallible<bool>;

/// The rows of [`LEDGER_STORE`].
#[allow(clippy::ptr_arg, reason = "the store takes a reference to its key type")]
pub(crate) trait Rows {
    /// Passes keys and values to `visit` until it returns `false`.
    fn scan(&mut self, keys: Keys, visit: Visit<'_>) -> Fallible;

    fn get(&mut self, key: &Vec<u8>) -> Fallible<Option<Vec<u8>>> {
        let mut found = None;
        self.scan((key.clone()..=key.clone(), Direction::Forward), &mut |_, value| {
            found = Some(value.to_vec());
            Ok(false)
        })?;
        Ok(found)
    }

    fn put(&mut self, _key: &Vec<u8>, _value: Option<Vec<u8>>) -> Fallible {
        Err("a query cannot change the ledger".into())
    }

    /// Writes a row that is not worth caching, without reading it first.
    fn put_uncached(&mut self, key: &Vec<u8>, value: Vec<u8>) -> Fallible {
        self.put(key, Some(value))
    }
}

impl Rows for TaskRows<'_> {
    fn scan(&mut self, keys: Keys, visit: Visit<'_>) -> Fallible {
        TaskRows::scan(self, LEDGER_STORE, keys, visit)
    }
}

pub(super) struct StoreRows<'a> {
    pub(super) cx: &'a mut TaskContext,
    pub(super) store: &'a KeyValueStore<Vec<u8>, Vec<u8>>,
    pub(super) now: Time,
}

impl Rows for StoreRows<'_> {
    fn scan(&mut self, (keys, direction): Keys, visit: Visit<'_>) -> Fallible {
        for row in self
            .store
            .range(self.cx, Some(keys.start()), Some(keys.end()), direction)?
        {
            let (key, row) = row?;
            if !visit(&key, &row.value)? {
                break;
            }
        }
        Ok(())
    }

    fn get(&mut self, key: &Vec<u8>) -> Fallible<Option<Vec<u8>>> {
        Ok(self.store.get(self.cx, key)?.map(|row| row.value))
    }

    fn put(&mut self, key: &Vec<u8>, value: Option<Vec<u8>>) -> Fallible {
        self.store.put(self.cx, key, value, Record::new(&(), &(), self.now.0))?;
        Ok(())
    }

    fn put_uncached(&mut self, key: &Vec<u8>, value: Vec<u8>) -> Fallible {
        Ok(put_uncached(self.store, self.cx, key, value, self.now.0)?)
    }
}

pub(super) fn time_key(time: Time) -> [u8; 8] {
    time.0.max(0).to_be_bytes()
}

/// One customer's rows.
pub(super) struct Tables<'a> {
    rows: &'a mut dyn Rows,
    customer: &'a str,
    /// Tables that are known to have no rows, and so are not scanned.
    pub(super) empty: TableSet,
}

impl<'a> Tables<'a> {
    pub(super) fn new(rows: &'a mut dyn Rows, customer: &'a str, empty: TableSet) -> Self {
        Tables { rows, customer, empty }
    }

    fn note_write(&mut self, key: &[u8]) {
        if let Some([0, table, ..]) = key.strip_prefix(self.customer.as_bytes()) {
            self.empty.remove(*table);
        }
    }

    /// Returns a key. A customer's name has no zero byte.
    pub(super) fn key(&self, table: Table, parts: &[&[u8]]) -> Vec<u8> {
        let length: usize = parts.iter().map(|part| part.len()).sum();
        let mut key = Vec::with_capacity(self.customer.len() + 2 + length);
        key.extend_from_slice(self.customer.as_bytes());
        key.extend([0, table as u8]);
        parts.iter().for_each(|part| key.extend_from_slice(part));
        key
    }

    pub(super) fn get_bytes(&mut self, key: &Vec<u8>) -> Fallible<Option<Vec<u8>>> {
        self.rows.get(key)
    }

    /// `None` deletes the row.
    pub(super) fn put_bytes(&mut self, key: &Vec<u8>, value: Option<Vec<u8>>) -> Fallible {
        self.note_write(key);
        self.rows.put(key, value)
    }

    /// Writes a row that is not worth caching.
    pub(super) fn put_uncached(&mut self, key: &Vec<u8>, value: Vec<u8>) -> Fallible {
        self.note_write(key);
        self.rows.put_uncached(key, value)
    }

    pub(super) fn get<T: DeserializeOwned>(&mut self, key: &Vec<u8>) -> Fallible<Option<T>> {
        Ok(self.rows.get(key)?.map(|bytes| binary::decode(&bytes)).transpose()?)
    }

    pub(super) fn put<T: Serialize>(&mut self, key: &Vec<u8>, value: &T) -> Fallible {
        self.put_bytes(key, Some(binary::encode(value)?))
    }

    /// Visits the rows from the key `from` to the last one that starts with `through`, with the part of each key after its
    /// table.
    pub(super) fn scan(
        &mut self,
        table: Table,
        (from, through): (&[u8], &[u8]),
        direction: Direction,
        mut visit: impl FnMut(&[u8], &[u8]) -> Fallible<bool>,
    ) -> Fallible {
        if self.empty.contains(table as u8) {
            return Ok(());
        }
        // No key continues with more than a digest's length of these bytes, because text has none.
        let keys = self.key(table, &[from])..=self.key(table, &[through, &[u8::MAX; 24]]);
        let skipped = self.customer.len() + 2;
        let mut visit = |key: &[u8], value: &[u8]| visit(key.get(skipped..).unwrap_or_default(), value);
        self.rows.scan((keys, direction), &mut visit)
    }

    /// Visits the values in consecutive tables.
    pub(super) fn scan_tables(
        &mut self,
        tables: RangeInclusive<Table>,
        mut visit: impl FnMut(&[u8]) -> Fallible,
    ) -> Fallible {
        if (*tables.start() as u8..=*tables.end() as u8).all(|table| self.empty.contains(table)) {
            return Ok(());
        }
        let keys = self.key(*tables.start(), &[])..=self.key(*tables.end(), &[&[u8::MAX]]);
        self.rows
            .scan((keys, Direction::Forward), &mut |_, value| visit(value).map(|()| true))
    }

    /// Returns the rows whose keys start with `prefix`.
    pub(super) fn all(&mut self, table: Table, prefix: &[u8]) -> Fallible<Vec<(Vec<u8>, Vec<u8>)>> {
        let mut rows = Vec::new();
        self.scan(table, (prefix, prefix), Direction::Forward, |key, value| {
            rows.push((key.to_vec(), value.to_vec()));
            Ok(true)
        })?;
        Ok(rows)
    }

    /// Deletes the rows whose keys start with `prefix`, and returns their number.
    pub(super) fn delete_all(&mut self, table: Table, prefix: &[u8]) -> Fallible<usize> {
        let mut keys = Vec::new();
        self.scan(table, (prefix, prefix), Direction::Forward, |key, _| {
            keys.push(key.to_vec());
            Ok(true)
        })?;
        for key in &keys {
            self.rows.put(&self.key(table, &[key]), None)?;
        }
        Ok(keys.len())
    }
}
