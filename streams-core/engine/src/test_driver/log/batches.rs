//! A log as the commit checks see it. Each record is a batch of its own.

use std::ops::Range;

use super::{Entry, Log, LogRecord};
use crate::membership::codec::fetch::{BatchHead, BatchKind, FetchedLog};
use crate::membership::codec::probe::LogSlice;
use crate::runtime::commit_check::Reach;

impl Log {
    fn entries_in(&self, range: Range<i64>) -> impl Iterator<Item = (i64, &Entry)> {
        let index = |offset: i64| {
            usize::try_from(offset - self.first)
                .unwrap_or(0)
                .min(self.entries.len())
        };
        let entries = self.entries.get(index(range.start)..index(range.end));
        (range.start.max(self.first)..).zip(entries.unwrap_or_default())
    }

    pub(in crate::test_driver) fn records(&self, range: Range<i64>, reach: Reach) -> impl Iterator<Item = &LogRecord> {
        let entries = self.entries_in(range.start.max(self.start)..range.end);
        entries.filter_map(move |(_, entry)| match entry {
            Entry::Record(record, transaction) if reach == Reach::All || self.is_committed(*transaction) => {
                Some(record)
            }
            _ => None,
        })
    }

    /// Returns each open transaction with its first offset, the oldest first.
    pub(in crate::test_driver) fn open_transactions(&self) -> impl Iterator<Item = (u64, i64)> {
        self.open.iter().map(|(number, first)| (*number, *first))
    }

    /// Returns a few batches from `from` on, or `None` if that is out of range.
    pub(in crate::test_driver) fn slice(
        &self,
        from: i64,
        reach: Reach,
        producer_of: fn(u64) -> i64,
        epoch_of: impl Fn(u64) -> i16,
    ) -> Option<LogSlice> {
        let (high_watermark, last_stable_offset) = (self.high_watermark(), self.last_stable_offset());
        (self.start..=high_watermark).contains(&from).then_some(())?;
        let (end, count) = match reach {
            Reach::Stable => (last_stable_offset, 6),
            Reach::All => (high_watermark, 20),
        };
        let batches = self.entries_in(from..end).filter_map(|(offset, entry)| {
            let (transaction, kind) = match entry {
                Entry::Record(_, None) => (None, BatchKind::Plain),
                Entry::Record(_, transaction) => (*transaction, BatchKind::Transactional),
                Entry::Marker(transaction, _) => {
                    let commits = self.is_committed(Some(*transaction));
                    (Some(*transaction), BatchKind::Marker { commits })
                }
                Entry::Removed => return None,
            };
            Some(BatchHead {
                first_offset: offset,
                last_offset: offset,
                timestamp_ms: 0,
                producer_id: transaction.map_or(-1, producer_of),
                producer_epoch: transaction.map_or(-1, &epoch_of),
                kind,
            })
        });
        let batches = Vec::from_iter(batches.take(count));
        let last = batches.last().map_or(-1, |batch| batch.last_offset);
        let aborted = self
            .entries_in(from..high_watermark)
            .filter_map(|(_, entry)| match entry {
                Entry::Marker(transaction, first) if *first <= last && !self.is_committed(Some(*transaction)) => {
                    Some((producer_of(*transaction), *first))
                }
                _ => None,
            });
        Some(LogSlice {
            aborted: aborted.collect(),
            empty_markers: Vec::new(),
            log: FetchedLog {
                error_code: 0,
                high_watermark,
                last_stable_offset,
                start: self.start,
                batches,
            },
        })
    }
}
