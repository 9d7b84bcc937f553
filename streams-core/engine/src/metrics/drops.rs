//! Dropped records by reason, for the status page and `streams doctor`.

use serde::{Deserialize, Serialize};

use super::{Severity, TaskCounters};
use crate::dead_letters::{DROP_REASONS, DropReason};

/// The reason of records with a null key that were dropped before a repartition topic.
pub(crate) const UNPARTITIONED: &str = "unpartitioned";
/// The reason of input that was deleted before it was read. It counts offsets, which may include transaction markers.
pub const SKIPPED_INPUT: &str = "skipped-input";
/// The reason of records that could not be sent and that the production handler skipped.
const REFUSED: &str = "refused";

/// The records that were dropped for one reason.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DroppedRecords {
    /// A [`DropReason::name`], `unpartitioned`, `refused` or `skipped-input`.
    pub reason: String,
    /// The number of records.
    pub records: u64,
    /// When the last one was dropped: wall clock, milliseconds since the Unix epoch.
    pub last_ms: i64,
}

impl DroppedRecords {
    /// How long a drop counts as a problem by default, in milliseconds. Older drops are shown as notes.
    pub const RECENT_MS: i64 = 24 * 3_600_000;

    /// Returns the non-zero counts of a task by reason, without the records that a `late` stream has handled.
    pub fn by_reason(counters: &TaskCounters) -> impl Iterator<Item = (&'static str, u64)> {
        let mut unhandled = counters.dropped_by;
        for (count, handled) in unhandled.iter_mut().zip(counters.handled_by) {
            *count = count.saturating_sub(handled);
        }
        let dropped = DROP_REASONS.map(DropReason::name).into_iter().zip(unhandled);
        let all = dropped.chain([(UNPARTITIONED, counters.unpartitioned_records)]);
        all.filter(|(_, records)| *records > 0)
    }

    /// Returns how serious the drops are. They are a note if the last one was at or before `since_ms`.
    #[must_use]
    pub fn severity(&self, since_ms: i64) -> Severity {
        match &*self.reason {
            _ if self.last_ms <= since_ms => Severity::Note,
            "outdated" => Severity::Note,
            "null-key" | "null-value" | "no-partition" | UNPARTITIONED => Severity::Warning,
            _ => Severity::Error,
        }
    }

    /// Returns what happened to the records.
    #[must_use]
    pub fn cause(&self) -> &'static str {
        self.advice().0
    }

    /// Returns what to do about them.
    #[must_use]
    pub fn remedy(&self) -> &'static str {
        self.advice().1
    }

    fn advice(&self) -> (&'static str, &'static str) {
        const LATE: &str = "lengthen the grace period or history, and route late records to a topic with `late`";
        const FAILED: &str = "fix the cause named in the log; `streams dlq list` shows the records";
        const NULL: &str = "fix the producer or the step that creates the nulls, or filter them out explicitly";
        match &*self.reason {
            "late" => ("arrived after the grace period", LATE),
            "expired" => ("older than the store's retention or history", LATE),
            "null-key" => ("no key", NULL),
            "null-value" => ("no value", NULL),
            UNPARTITIONED => ("no key before a repartition topic", NULL),
            "invalid-timestamp" => ("no usable event time", "fix the producer or the timestamp extractor"),
            "no-partition" => (
                "the partitioner chose no partition",
                "fix the partitioner, or filter them out explicitly",
            ),
            "outdated" => (
                "replaced by a newer version of the row",
                "nothing, unless updates should arrive in order",
            ),
            "unread" => (
                "sent to a side output that nothing reads",
                "write that stream to a topic, or discard it with `for_each`",
            ),
            "unreadable" => ("could not be deserialized", FAILED),
            "failed" => ("the application's code failed", FAILED),
            "unwritable" => ("could not be serialized or written", FAILED),
            "too-large" => ("larger than the topic accepts", FAILED),
            SKIPPED_INPUT => (
                "deleted from the input before they were read",
                "have the producer resend the records whose offsets were logged, and raise the topic's retention",
            ),
            REFUSED => ("could not be sent", "fix the cause named in the log"),
            _ => ("see the log", "see the runbook"),
        }
    }

    /// Adds drops to a list that is sorted by reason.
    pub fn add(list: &mut Vec<Self>, reason: &str, records: u64, at_ms: i64) {
        let at = list.partition_point(|known| *known.reason < *reason);
        match list.get_mut(at).filter(|known| known.reason == reason) {
            Some(known) => {
                known.records = known.records.saturating_add(records);
                known.last_ms = known.last_ms.max(at_ms);
            }
            None => list.insert(
                at,
                DroppedRecords {
                    reason: reason.to_owned(),
                    records,
                    last_ms: at_ms,
                },
            ),
        }
    }
}

/// The totals of one thread that are already in its instance's list.
#[derive(Debug, Default)]
pub struct ReportedDrops(std::collections::BTreeMap<&'static str, u64>);

impl ReportedDrops {
    /// Adds the growth of the thread's totals to `list`.
    pub fn report(&mut self, counters: &TaskCounters, refused: u64, list: &mut Vec<DroppedRecords>, now_ms: i64) {
        for (reason, total) in DroppedRecords::by_reason(counters).chain([(REFUSED, refused)]) {
            let reported = self.0.entry(reason).or_default();
            if total > *reported {
                DroppedRecords::add(list, reason, total - std::mem::replace(reported, total), now_ms);
            }
        }
    }
}
