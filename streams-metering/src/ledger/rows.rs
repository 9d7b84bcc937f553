//! The layout of a customer's rows, and access to them from a task or a query.

use std::ops::RangeInclusive;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use streams_dsl::TaskContext;
use streams_dsl::prelude::*;
use streams_dsl::queries::TaskRows;

use super::Fallible;
use super::slices::Slice;
use crate::pipeline::Metering;
use crate::pipeline::wire::Binary;
use crate::rating::Headroom;
use crate::{Counts, Time};

/// All rows of an account besides its head. A key is the customer, a zero byte, the byte of a table and the rest.
pub const LEDGER_STORE: &str = "metering-ledger";

/// The kinds of rows. Times and numbers in keys are big-endian. A period's key is its start, its subscription and a zero byte.
#[derive(Clone, Copy)]
#[repr(u8)]
pub(super) enum Table {
    /// The one [`Progress`].
    Progress = b'a',
    /// The clauses of the contract, as JSON.
    Contract = b'c',
    /// The digests of the ids of commands.
    CommandIds = b'd',
    /// Pages of facts, by slice and number.
    Facts = b'f',
    /// Final statements and corrections, by the end of their period, its key and their number, as JSON.
    Statements = b'h',
    /// The lines of a final statement with its corrections, by period and page, as JSON.
    Issued = b'i',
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
    /// The stated terms of grants that are spent or have expired, by id, as JSON.
    PastGrants = b'x',
}

/// The part of an account that each event changes: the row of [`ACCOUNTS_STORE`](crate::ACCOUNTS_STORE).
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Head {
    pub(super) as_of: Time,
    /// The slice of the last event. It is newer than that slice's row.
    pub(super) slice: Option<Slice>,
    /// The number of slices that were ever created.
    pub(super) slices: u32,
    /// The number of its drafts, final statements and corrections.
    pub(super) statements: u32,
    /// The end of the last period with a final statement.
    pub(super) final_until: Time,
    /// The earliest change that waits for its correction.
    pub(super) changed_from: Option<Time>,
    pub(super) headroom: Headroom,
}

/// How far time has moved an account.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Progress {
    /// All periods that start earlier are final.
    pub(super) open_from: Time,
    /// What happened earlier can no longer be changed.
    pub(super) kept_from: Time,
    /// The counts of the events outside periods whose slices are gone.
    pub(super) outside: Counts,
    /// The counts of the events in periods whose slices are gone.
    pub(super) expired: Counts,
    /// From when on the stream of counted usage has yet to follow a change of the contract.
    pub(super) recount_from: Option<Time>,
    /// When to look for pending usage that has reached the horizon.
    pub(super) pending_at: Option<Time>,
    /// When to look for expired periods.
    pub(super) expires_at: Option<Time>,
    /// When to look for old statements and rejects.
    pub(super) history_at: Option<Time>,
    /// When the first deferred command is due.
    pub(super) deferred_at: Option<Time>,
    pub(super) timer: Option<Time>,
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

    /// Writes a page of facts, which is not worth caching.
    fn put_page(&mut self, key: &Vec<u8>, page: Vec<u8>) -> Fallible {
        self.put(key, Some(page))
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

    fn put_page(&mut self, key: &Vec<u8>, page: Vec<u8>) -> Fallible {
        Ok(self.store.put_uncached(self.cx, key, page, self.now.0)?)
    }
}

/// One customer's rows during one record, timer or query.
pub(super) struct Book<'a> {
    pub(super) rows: &'a mut dyn Rows,
    pub(super) settings: &'a Metering,
    pub(super) customer: &'a str,
    pub(super) head: &'a mut Head,
    pub(super) output: &'a mut Vec<super::Output>,
    /// Whether time passes without input, so that work can wait for a timer.
    pub(super) can_wait: bool,
    pub(super) memo: Option<&'a mut super::tallies::Memo>,
}

impl<'a> Book<'a> {
    /// Opens an account that will not be changed.
    pub(super) fn reading(
        rows: &'a mut dyn Rows,
        settings: &'a Metering,
        customer: &'a str,
        head: &'a mut Head,
        output: &'a mut Vec<super::Output>,
    ) -> Self {
        Book {
            rows,
            settings,
            customer,
            head,
            output,
            can_wait: false,
            memo: None,
        }
    }
}

pub(super) fn time_key(time: Time) -> [u8; 8] {
    time.0.max(0).to_be_bytes()
}

impl Book<'_> {
    pub(super) fn now(&self) -> Time {
        self.head.as_of
    }

    /// Returns a key. A customer's name has no zero byte.
    pub(super) fn key(&self, table: Table, parts: &[&[u8]]) -> Vec<u8> {
        let mut key = Vec::with_capacity(self.customer.len() + 24);
        key.extend_from_slice(self.customer.as_bytes());
        key.extend([0, table as u8]);
        parts.iter().for_each(|part| key.extend_from_slice(part));
        key
    }

    pub(super) fn get<T: DeserializeOwned>(&mut self, key: &Vec<u8>) -> Fallible<Option<T>> {
        Ok(self
            .rows
            .get(key)?
            .map(|bytes| postcard::from_bytes(&bytes))
            .transpose()?)
    }

    pub(super) fn put<T: Serialize>(&mut self, key: &Vec<u8>, value: &T) -> Fallible {
        self.rows.put(key, Some(postcard::to_stdvec(value)?))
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
        // No key continues with more than a digest's length of these bytes, because text has none.
        let keys = self.key(table, &[from])..=self.key(table, &[through, &[u8::MAX; 24]]);
        let skipped = self.customer.len() + 2;
        let mut visit = |key: &[u8], value: &[u8]| visit(key.get(skipped..).unwrap_or_default(), value);
        self.rows.scan((keys, direction), &mut visit)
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
        let rows = self.all(table, prefix)?;
        for (key, _) in &rows {
            self.rows.put(&self.key(table, &[key]), None)?;
        }
        Ok(rows.len())
    }

    pub(super) fn progress(&mut self) -> Fallible<Progress> {
        Ok(self.get(&self.key(Table::Progress, &[]))?.unwrap_or_default())
    }

    /// Stores the progress, and sets the account's timer to the first time that it names.
    pub(super) fn put_progress(&mut self, mut progress: Progress) -> Fallible {
        let (stored, due) = (
            self.progress()?,
            [
                progress.timer,
                progress.pending_at,
                progress.expires_at,
                progress.history_at,
                progress.deferred_at,
            ],
        );
        // A timer that is no longer needed fires without effect.
        progress.timer = due.into_iter().flatten().min().map(|due| due.max(self.now().plus(1)));
        if let Some(due) = progress.timer.filter(|due| stored.timer != Some(*due)) {
            self.output.push(super::Output::Timer(Timer::event_time(due.0)));
        }
        match progress == stored {
            true => Ok(()),
            false => self.put(&self.key(Table::Progress, &[]), &progress),
        }
    }
}

/// A row of [`ACCOUNTS_STORE`](crate::ACCOUNTS_STORE).
#[derive(Clone)]
pub(crate) enum AccountRow {
    Head(Box<Head>),
    /// A whole account in format 1, which its next change migrates.
    Json(Vec<u8>),
}

pub(crate) struct AccountRowSerde;

const HEAD_VERSION: u8 = 2;

impl Serde<AccountRow> for AccountRowSerde {
    fn serialize(&self, topic: &str, row: &AccountRow, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        match row {
            AccountRow::Head(head) => return Binary::<_, HEAD_VERSION>::default().serialize(topic, head, out),
            AccountRow::Json(json) => out.extend_from_slice(json),
        }
        Ok(true)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<AccountRow, SerdeError> {
        match bytes {
            Some(json @ [b'{', ..]) => Ok(AccountRow::Json(json.to_vec())),
            _ => Binary::<_, HEAD_VERSION>::default()
                .deserialize(topic, bytes)
                .map(AccountRow::Head),
        }
    }

    fn heap_bytes(&self, row: &AccountRow) -> Option<usize> {
        let AccountRow::Head(head) = row else { return None };
        let tail = head.slice.as_ref().map_or(0, |slice| slice.tail.capacity());
        Some(size_of::<Head>() + tail + head.headroom.heap_bytes())
    }

    fn format(&self) -> String {
        format!("metering {HEAD_VERSION}")
    }

    fn older_formats(&self) -> Vec<String> {
        vec![crate::Account::shared().format()]
    }
}
