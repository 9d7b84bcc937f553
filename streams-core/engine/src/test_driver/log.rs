//! One partition's log in memory, with transactions: records, markers, last stable offset.

mod batches;

use std::collections::BTreeMap;

use super::LogRecord;

#[derive(Clone, Debug)]
enum Entry {
    Record(LogRecord, Option<u64>),
    /// The end of a transaction, with that transaction's first offset.
    Marker(u64, i64),
    /// Removed by compaction; its offset is not reused.
    Removed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    Open,
    Committed,
    Aborted,
}

/// A partition's log. Offsets start at 0 and each marker takes one, as on a broker.
#[derive(Clone, Debug, Default)]
pub struct Log {
    entries: Vec<Entry>,
    fates: BTreeMap<u64, Fate>,
    /// The first offsets of open transactions; there are few, however long the log is.
    open: BTreeMap<u64, i64>,
    start: i64,
    /// The offset of the first entry.
    first: i64,
    /// The number of records after the entries that are still to be loaded.
    unloaded: i64,
}

impl Log {
    /// Returns the log end offset, which the next entry gets.
    #[must_use]
    pub fn high_watermark(&self) -> i64 {
        self.loaded_end() + self.unloaded
    }

    pub(super) fn loaded_end(&self) -> i64 {
        self.first + self.entries.len() as i64
    }

    /// Adds records to the log's end offset. Nothing can be appended until they are loaded.
    pub(super) fn announce(&mut self, records: i64) {
        self.unloaded += records;
    }

    pub(super) fn is_incomplete(&self) -> bool {
        self.unloaded > 0
    }

    pub(super) fn load(&mut self, records: Vec<LogRecord>) {
        self.unloaded -= records.len() as i64;
        self.entries
            .extend(records.into_iter().map(|record| Entry::Record(record, None)));
    }

    /// Frees the memory of committed entries that will not be read again. The log's offsets do not change.
    pub fn discard_before(&mut self, offset: i64) {
        let end = offset
            .min(self.loaded_end())
            .min(self.last_stable_offset())
            .max(self.first);
        self.entries.drain(..usize::try_from(end - self.first).unwrap_or(0));
        self.first = end;
    }

    /// Discards all entries, and leaves a gap up to `offset`, as compaction does.
    pub(super) fn skip_to(&mut self, offset: i64) {
        self.entries.clear();
        self.first = offset;
    }

    /// Returns the first readable offset.
    #[must_use]
    pub fn log_start(&self) -> i64 {
        self.start
    }

    /// Forgets everything below `offset`, as `DeleteRecords` does.
    pub fn delete_before(&mut self, offset: i64) {
        self.start = self.start.max(offset.min(self.high_watermark()));
    }

    /// Returns whether an ended transaction has records below the log start.
    pub(super) fn has_purged(&self, transaction: u64) -> bool {
        self.entries
            .iter()
            .any(|entry| matches!(*entry, Entry::Marker(ended, first) if ended == transaction && first < self.start))
    }

    /// Returns whether the log still has every record that was written to it.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.start == 0 && !self.entries.iter().any(|entry| matches!(entry, Entry::Removed))
    }

    /// Returns the log including everything that [`delete_before`](Self::delete_before) removed, for comparisons.
    #[must_use]
    pub fn with_history(&self) -> Log {
        Log {
            start: 0,
            ..self.clone()
        }
    }

    /// Loses everything from `end` on, as after the election of a replica that was behind. Call it while no transaction is
    /// open. The remaining records stay committed or aborted.
    pub fn truncate(&mut self, end: i64) {
        self.entries.truncate(usize::try_from(end - self.first).unwrap_or(0));
        self.start = self.start.min(self.high_watermark());
    }

    /// Like [`truncate`](Self::truncate), but a transaction that loses its marker is open again, as on a broker. Returns
    /// each of those, with whether it was committed.
    pub fn truncate_and_reopen(&mut self, end: i64) -> Vec<(u64, bool)> {
        let mut reopened = Vec::new();
        for entry in self.entries.iter().skip(usize::try_from(end - self.first).unwrap_or(0)) {
            if let Entry::Marker(transaction, first) = *entry
                && first < end
            {
                let fate = self.fates.insert(transaction, Fate::Open);
                reopened.push((transaction, fate == Some(Fate::Committed)));
                self.open.insert(transaction, first);
            }
        }
        self.open.retain(|_, first| *first < end);
        self.truncate(end);
        reopened
    }

    /// Returns the first offset of the oldest open transaction, or the log end offset.
    #[must_use]
    pub fn last_stable_offset(&self) -> i64 {
        let first = self.open.values().min();
        first.copied().unwrap_or_else(|| self.high_watermark())
    }

    /// Appends a record, in a transaction if one is specified, and returns its offset.
    pub fn append(&mut self, mut record: LogRecord, transaction: Option<u64>) -> i64 {
        let offset = self.high_watermark();
        record.offset = offset;
        self.entries.push(Entry::Record(record, transaction));
        if let Some(transaction) = transaction {
            self.fates.entry(transaction).or_insert(Fate::Open);
            self.open.entry(transaction).or_insert(offset);
        }
        offset
    }

    /// Ends a transaction; a log that it did not touch gets no marker.
    pub fn end(&mut self, transaction: u64, committed: bool) {
        if let Some(first) = self.open.remove(&transaction) {
            let fate = if committed { Fate::Committed } else { Fate::Aborted };
            self.fates.insert(transaction, fate);
            self.entries.push(Entry::Marker(transaction, first));
        }
    }

    /// Compacts the records below `below` and below the last stable offset, as the log cleaner does. Aborted records
    /// are removed, the last record of each key is kept, and tombstones are kept only with `keep_deletions`. Returns
    /// the number removed.
    pub fn compact(&mut self, below: i64, keep_deletions: bool) -> usize {
        let end = below.min(self.last_stable_offset());
        let mut latest: BTreeMap<Option<Vec<u8>>, i64> = BTreeMap::new();
        for entry in &self.entries {
            if let Entry::Record(record, transaction) = entry
                && self.is_committed(*transaction)
            {
                latest.insert(record.key.clone(), record.offset);
            }
        }
        let fates = &self.fates;
        let mut removed = 0;
        for (entry, offset) in self.entries.iter_mut().zip(self.first..end) {
            let Entry::Record(record, transaction) = entry else {
                continue;
            };
            let fate = transaction.and_then(|transaction| fates.get(&transaction));
            let aborted = fate.is_some_and(|fate| *fate != Fate::Committed);
            let overwritten = latest.get(&record.key).is_some_and(|last| *last > offset);
            if aborted || overwritten || (record.value.is_none() && !keep_deletions) {
                *entry = Entry::Removed;
                removed += 1;
            }
        }
        removed
    }

    /// Returns the first readable offset whose timestamp is at or after `timestamp_ms`, or the end if there is none.
    #[must_use]
    pub fn offset_of_time(&self, timestamp_ms: i64) -> i64 {
        let found = self.entries.iter().find_map(|entry| match entry {
            Entry::Record(record, _) if record.timestamp_ms >= timestamp_ms && record.offset >= self.start => {
                Some(record.offset)
            }
            _ => None,
        });
        found.unwrap_or_else(|| self.high_watermark())
    }

    fn is_committed(&self, transaction: Option<u64>) -> bool {
        let fate = transaction.and_then(|transaction| self.fates.get(&transaction));
        fate.is_none_or(|fate| *fate == Fate::Committed)
    }

    /// Returns up to `max` committed records starting at `from`, and the next position. The position skips markers and
    /// aborted records, but never passes the last stable offset.
    #[must_use]
    pub fn read_committed(&self, from: i64, max: usize) -> (Vec<LogRecord>, i64) {
        let (mut records, mut position) = (Vec::new(), from.max(self.start).max(self.first));
        for record in self.stable_entries(from) {
            if records.len() >= max {
                break;
            }
            records.extend(record.cloned());
            position += 1;
        }
        (records, position)
    }

    /// Returns an item for each offset from `from` to the last stable offset: its record, if it has a committed one.
    pub(super) fn stable_entries(&self, from: i64) -> impl Iterator<Item = Option<&LogRecord>> {
        let index = |offset: i64| usize::try_from(offset - self.first).unwrap_or(0);
        let range = index(from.max(self.start))..index(self.last_stable_offset()).min(self.entries.len());
        self.entries
            .get(range)
            .unwrap_or_default()
            .iter()
            .map(|entry| match entry {
                Entry::Record(record, transaction) if self.is_committed(*transaction) => Some(record),
                _ => None,
            })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Headers;

    fn record(value: &str) -> LogRecord {
        LogRecord {
            offset: 0,
            timestamp_ms: 0,
            key: None,
            value: Some(value.as_bytes().to_vec()),
            headers: Headers::default(),
        }
    }

    #[test]
    fn an_open_transaction_holds_the_last_stable_offset() {
        let mut log = Log::default();
        log.append(record("a"), None);
        log.append(record("b"), Some(1));
        log.append(record("c"), None);
        assert_eq!((log.last_stable_offset(), log.high_watermark()), (1, 3));
        assert_eq!(log.read_committed(0, 10).0.len(), 1);
        log.end(1, true);
        let (records, position) = log.read_committed(0, 10);
        assert_eq!((records.len(), position, log.high_watermark()), (3, 4, 4));
    }

    #[test]
    fn compaction_keeps_the_last_record_of_each_key_and_every_offset() {
        let keyed = |key: &str, value: Option<&str>| LogRecord {
            key: Some(key.as_bytes().to_vec()),
            value: value.map(|value| value.as_bytes().to_vec()),
            ..record("")
        };
        let mut log = Log::default();
        for (key, value) in [("a", Some("1")), ("b", Some("1")), ("a", Some("2")), ("b", None)] {
            log.append(keyed(key, value), None);
        }
        log.append(keyed("a", Some("aborted")), Some(1));
        log.end(1, false);
        log.append(keyed("a", Some("open")), Some(2));
        assert_eq!(log.compact(i64::MAX, true), 3);
        assert_eq!((log.high_watermark(), log.last_stable_offset()), (7, 6));
        let offsets = |log: &Log| log.read_committed(0, 10).0.iter().map(|r| r.offset).collect::<Vec<_>>();
        assert_eq!(offsets(&log), [2, 3]);
        assert_eq!(log.compact(i64::MAX, false), 1);
        assert_eq!(offsets(&log), [2]);
    }

    #[test]
    fn history_keeps_deleted_records_but_not_truncated_ones() {
        let mut log = Log::default();
        for value in ["a", "b", "c"] {
            log.append(record(value), None);
        }
        log.delete_before(2);
        assert_eq!(log.read_committed(0, 10).0.len(), 1);
        assert_eq!(log.with_history().read_committed(0, 10).0.len(), 3);
        log.truncate(1);
        assert_eq!((log.log_start(), log.high_watermark()), (1, 1));
        assert_eq!(log.with_history().read_committed(0, 10).0.len(), 1);
    }

    #[test]
    fn a_transaction_whose_marker_is_truncated_is_open() {
        for commits in [false, true] {
            let mut log = Log::default();
            log.append(record("a"), None);
            log.append(record("b"), Some(1));
            log.end(1, commits);
            assert_eq!(log.truncate_and_reopen(2), [(1, commits)]);
            assert_eq!((log.last_stable_offset(), log.read_committed(0, 10).0.len()), (1, 1));
            log.truncate_and_reopen(1);
            log.append(record("c"), None);
            assert_eq!(log.last_stable_offset(), 2);
        }
    }

    #[test]
    fn read_committed_skips_aborted_records_and_their_marker() {
        let mut log = Log::default();
        log.append(record("a"), Some(1));
        log.end(1, false);
        assert_eq!(log.read_committed(0, 10), (Vec::new(), 2));
    }

    #[test]
    fn only_transactions_below_the_start_are_purged() {
        let mut log = Log::default();
        for transaction in [1, 2] {
            log.append(record("a"), Some(transaction));
            log.end(transaction, false);
        }
        log.delete_before(2);
        assert!(log.has_purged(1) && !log.has_purged(2));
        log.delete_before(3);
        assert!(log.has_purged(2) && !log.has_purged(3));
    }
}
