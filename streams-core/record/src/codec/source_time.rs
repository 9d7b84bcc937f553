//! The byte formats of event-time and log-time order: a header on repartition records, and entries in the offset metadata.

use super::CommitMetadata;
use super::commit_metadata::keys::MetadataKey;
use super::pack::Address;
use crate::TaskId;

/// The header that carries a [`SourceTime`]. Sinks of ordered repartition topics add it, and their sources remove it.
pub const SOURCE_TIME_HEADER: &str = "__streams.time";
const VERSION: u8 = 1;
/// The prefix of the metadata entries. No store name contains it.
const PREFIX: char = '@';
/// The entry of `log.time.cutover`. It belongs to the whole application, so it has no prefix.
const CUTOVER: &str = MetadataKey::Cutover.text();
/// The entry with the indexes of a cursor's two addresses, if either is in a pack.
const INDEXES: &str = MetadataKey::CursorIndexes.text();

/// The position of a repartition record in event-time order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SourceTime {
    /// The time that the source partition had reached at the input record or timer that caused this record.
    pub time_ms: i64,
    /// The task that wrote the record.
    pub writer: TaskId,
}

impl SourceTime {
    /// Returns the header's value: the version, the time, the sub-topology and the partition, all big-endian.
    #[must_use]
    #[inline]
    pub fn encode(self) -> [u8; 17] {
        let (time, writer) = (self.time_ms.to_be_bytes(), pack(self.writer).to_be_bytes());
        let mut bytes = [VERSION; 17];
        for (byte, value) in bytes.iter_mut().skip(1).zip(time.into_iter().chain(writer)) {
            *byte = value;
        }
        bytes
    }

    /// Reads a header's value. Returns `None` for any other length or version.
    #[must_use]
    #[inline]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (time, writer) = bytes.strip_prefix(&[VERSION])?.split_first_chunk()?;
        Some(SourceTime {
            time_ms: i64::from_be_bytes(*time),
            writer: unpack(i64::from_be_bytes(writer.try_into().ok()?)),
        })
    }
}

fn pack(task: TaskId) -> i64 {
    i64::from(task.subtopology) << 32 | i64::from(task.partition.cast_unsigned())
}

fn unpack(packed: i64) -> TaskId {
    TaskId::new((packed >> 32) as u32, packed as i32)
}

/// A task's progress in event time. The task commits it with each of its offsets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TaskProgress {
    /// The source time of the last record or timer, or -1.
    pub time_ms: i64,
    /// The rank of that record's input among the task's inputs.
    pub rank: i64,
    /// The task's watermark: it writes nothing with a lower source time, unless its input is out of order.
    pub watermark_ms: i64,
    /// A lower bound for the source time of its next timer, or `i64::MAX`.
    pub timer_ms: i64,
    /// The highest source time that it has seen, including waiting records.
    pub highest_ms: i64,
    /// The number of records that it has processed after their source time had passed.
    pub out_of_order: i64,
}

/// Identifies the processed records of an ordered repartition partition: those below `read_to` whose key is at most `key`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cursor {
    /// One past the highest processed offset.
    pub read_to: i64,
    /// The highest processed source time and offset.
    pub key: (SourceTime, i64),
}

/// A [`Cursor`] that can point into a [pack](super::pack).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Processed {
    /// The highest processed address.
    pub last: Address,
    /// The highest processed source time and address.
    pub key: (SourceTime, Address),
}

/// The records of a partition that a task has read but not processed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pending {
    /// The next offset to read.
    pub read_to: i64,
    /// Their lowest source time.
    pub time_ms: i64,
}

/// When the processed records of an input partition had been written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Written {
    /// A wall-clock time by which all of them were in the log.
    pub by_ms: i64,
    /// Whether they were there at the application's first start.
    pub is_history: bool,
}

impl CommitMetadata {
    fn entry(&self, name: &str) -> Option<i64> {
        self.entries.get(name).copied()
    }

    /// Adds the task's progress.
    pub fn set_progress(&mut self, progress: TaskProgress) {
        let TaskProgress {
            time_ms,
            rank,
            watermark_ms,
            timer_ms,
            highest_ms,
            out_of_order,
        } = progress;
        let entries = [
            (MetadataKey::SourceTime.text(), time_ms),
            (MetadataKey::Rank.text(), rank),
            (MetadataKey::Watermark.text(), watermark_ms),
            (MetadataKey::NextTimer.text(), timer_ms),
            (MetadataKey::Highest.text(), highest_ms),
            (MetadataKey::OutOfOrder.text(), out_of_order),
        ];
        self.entries.extend(entries.map(|(name, value)| (name.into(), value)));
    }

    /// Returns the task's progress, or `None` if it was committed in arrival order.
    #[must_use]
    pub fn progress(&self) -> Option<TaskProgress> {
        Some(TaskProgress {
            time_ms: self.entry(MetadataKey::SourceTime.text())?,
            rank: self.entry(MetadataKey::Rank.text())?,
            watermark_ms: self.entry(MetadataKey::Watermark.text())?,
            timer_ms: self.entry(MetadataKey::NextTimer.text())?,
            highest_ms: self.entry(MetadataKey::Highest.text())?,
            out_of_order: self.entry(MetadataKey::OutOfOrder.text())?,
        })
    }

    /// Adds the cursor of the partition whose committed offset is `offset`. It is stored relative to that offset, so that
    /// the metadata of a drained partition stays valid when a tool moves the offset.
    pub fn set_cursor(&mut self, cursor: Cursor, offset: i64) {
        let Cursor {
            read_to,
            key: (time, last),
        } = cursor;
        let ahead = (read_to - offset).max(0);
        let entries = [
            (MetadataKey::ProcessedAhead.text(), ahead),
            (MetadataKey::CursorTime.text(), time.time_ms),
            (MetadataKey::CursorWriter.text(), pack(time.writer)),
            (MetadataKey::CursorOffset.text(), last - offset),
        ];
        self.entries.extend(entries.map(|(name, value)| (name.into(), value)));
    }

    /// Returns the cursor of the partition whose committed offset is `offset`.
    #[must_use]
    pub fn cursor(&self, offset: i64) -> Option<Cursor> {
        let (time_ms, writer) = (
            self.entry(MetadataKey::CursorTime.text())?,
            unpack(self.entry(MetadataKey::CursorWriter.text())?),
        );
        Some(Cursor {
            read_to: offset.saturating_add(self.entry(MetadataKey::ProcessedAhead.text())?),
            key: (
                SourceTime { time_ms, writer },
                offset.saturating_add(self.entry(MetadataKey::CursorOffset.text())?),
            ),
        })
    }

    /// Like [`set_cursor`](Self::set_cursor), with the indexes of packed records.
    pub fn set_processed(&mut self, Processed { last, key: (time, at) }: Processed, offset: i64) {
        let (read_to, key) = (last.offset + 1, (time, at.offset));
        self.set_cursor(Cursor { read_to, key }, offset);
        if last.is_packed() || at.is_packed() {
            self.entries
                .insert(INDEXES.into(), last.index * Address::INDEXES + at.index);
        }
    }

    /// Like [`cursor`](Self::cursor), with the indexes of packed records.
    #[must_use]
    pub fn processed(&self, offset: i64) -> Option<Processed> {
        let Cursor {
            read_to,
            key: (time, at),
        } = self.cursor(offset)?;
        let [mut last, mut at] = [read_to.saturating_sub(1), at].map(Address::whole);
        if let Some(indexes) = self.entry(INDEXES) {
            (last.index, at.index) = (indexes / Address::INDEXES, indexes % Address::INDEXES);
        }
        Some(Processed { last, key: (time, at) })
    }

    /// Adds the pending records of the partition whose committed offset is `offset`.
    pub fn set_pending(&mut self, pending: Pending, offset: i64) {
        self.set_if_they_fit(&[
            (MetadataKey::ReadAhead.text(), pending.read_to - offset),
            (MetadataKey::FirstPending.text(), pending.time_ms),
        ]);
    }

    /// Returns the pending records of the partition whose committed offset is `offset`.
    #[must_use]
    pub fn pending(&self, offset: i64) -> Option<Pending> {
        Some(Pending {
            read_to: offset.saturating_add(self.entry(MetadataKey::ReadAhead.text())?),
            time_ms: self.entry(MetadataKey::FirstPending.text())?,
        })
    }

    /// Adds when the records below the committed offset had been written.
    pub fn set_written(&mut self, written: Written) {
        self.set_if_they_fit(&[(
            if written.is_history {
                MetadataKey::HistoryWrittenBy.text()
            } else {
                MetadataKey::WrittenBy.text()
            },
            written.by_ms,
        )]);
    }

    /// Returns when the records below the committed offset had been written.
    #[must_use]
    pub fn written(&self) -> Option<Written> {
        let of = |name, is_history| self.entry(name).map(|by_ms| Written { by_ms, is_history });
        of(MetadataKey::HistoryWrittenBy.text(), true).or_else(|| of(MetadataKey::WrittenBy.text(), false))
    }

    /// Marks the offset as committed in log-time order, with the instant from which that order applies.
    pub fn set_cutover_ms(&mut self, cutover_ms: i64) {
        self.entries.insert(CUTOVER.into(), cutover_ms);
    }

    /// Returns that instant, or `None` if the offset was committed in another order.
    #[must_use]
    pub fn cutover_ms(&self) -> Option<i64> {
        self.entry(CUTOVER)
    }

    /// Adds the size of the partition's reorder buffer, for tools.
    pub fn set_buffered_bytes(&mut self, bytes: usize) {
        self.entries.insert(
            MetadataKey::BufferedBytes.text().into(),
            i64::try_from(bytes).unwrap_or(i64::MAX),
        );
    }

    /// Returns the size of the partition's reorder buffer at the commit, or `None` if it has none.
    #[must_use]
    pub fn buffered_bytes(&self) -> Option<i64> {
        self.entry(MetadataKey::BufferedBytes.text())
    }

    /// Returns whether records at or above the committed offset have been processed. Only an application that orders by event
    /// time can continue from such an offset.
    #[must_use]
    pub fn is_processed_ahead(&self) -> bool {
        self.entry(MetadataKey::ProcessedAhead.text())
            .is_some_and(|offsets| offsets > 0)
    }

    /// Returns the metadata without progress and cursor, which belong to one task and partition.
    #[must_use]
    pub fn without_order(mut self) -> Self {
        self.entries.retain(|name, _| !name.starts_with(PREFIX));
        self
    }
}

/// Adds the progress of the whole task, for an input whose [progress](CommitMetadata::progress) is that of its own timeline.
pub fn set_task_progress(metadata: &mut CommitMetadata, progress: TaskProgress) {
    let entries = [
        (MetadataKey::TaskSourceTime.text(), progress.time_ms),
        (MetadataKey::TaskWatermark.text(), progress.watermark_ms),
        (MetadataKey::TaskNextTimer.text(), progress.timer_ms),
        (MetadataKey::TaskHighest.text(), progress.highest_ms),
    ];
    metadata
        .entries
        .extend(entries.map(|(name, value)| (name.into(), value)));
}

/// Returns the progress of the whole task, whether or not the input has a timeline of its own.
#[must_use]
pub fn task_progress(metadata: &CommitMetadata) -> Option<TaskProgress> {
    let own = metadata.progress()?;
    let Some(time_ms) = metadata.entry(MetadataKey::TaskSourceTime.text()) else {
        return Some(own);
    };
    Some(TaskProgress {
        time_ms,
        watermark_ms: metadata.entry(MetadataKey::TaskWatermark.text())?,
        timer_ms: metadata.entry(MetadataKey::TaskNextTimer.text())?,
        highest_ms: metadata.entry(MetadataKey::TaskHighest.text())?,
        ..own
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const TIME: SourceTime = SourceTime {
        time_ms: 0x0102_0304_0506,
        writer: TaskId {
            subtopology: 7,
            partition: 258,
        },
    };

    #[test]
    fn the_header_has_fixed_bytes_and_rejects_others() {
        let bytes = [1, 0, 0, 1, 2, 3, 4, 5, 6, 0, 0, 0, 7, 0, 0, 1, 2];
        assert_eq!((TIME.encode(), SourceTime::decode(&bytes)), (bytes, Some(TIME)));
        for other in [&bytes[..16], &bytes[1..], &[&bytes[..], &[0]].concat(), &[]] {
            assert_eq!(SourceTime::decode(other), None);
        }
    }

    #[test]
    fn progress_and_cursor_survive_encoding_and_can_be_removed() {
        let progress = TaskProgress {
            time_ms: 5,
            rank: 1,
            watermark_ms: 6,
            timer_ms: i64::MAX,
            highest_ms: 9,
            out_of_order: 2,
        };
        let cursor = Cursor {
            read_to: 120,
            key: (TIME, 90),
        };
        let mut metadata = CommitMetadata::default();
        metadata.set_progress(progress);
        metadata.set_cursor(cursor, 100);
        let read = CommitMetadata::decode(&metadata.encode().unwrap()).unwrap();
        assert_eq!((read.progress(), read.cursor(100)), (Some(progress), Some(cursor)));
        assert!(read.is_processed_ahead());
        assert_eq!(task_progress(&read), Some(progress));
        let whole = TaskProgress {
            time_ms: 20,
            watermark_ms: 21,
            timer_ms: 22,
            highest_ms: 23,
            ..progress
        };
        set_task_progress(&mut metadata, whole);
        let stored = ["@@time", "@@next", "@@due", "@@top"].map(|name| metadata.entry(name));
        assert_eq!(stored, [20, 21, 22, 23].map(Some));
        assert_eq!(
            (metadata.progress(), task_progress(&metadata)),
            (Some(progress), Some(whole))
        );
        metadata.set_cursor(cursor, 120);
        assert!(!metadata.is_processed_ahead());
        assert_eq!(metadata.without_order(), CommitMetadata::default());
    }
}
