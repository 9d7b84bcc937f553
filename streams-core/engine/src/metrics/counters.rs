//! A task's counters. They are single-threaded; the runtime publishes them under Kafka Streams' metric names.

use crate::dead_letters::{DROP_REASONS, DropReason, ERROR_STAGES, ErrorStage};

/// The counters of one task, since it was created.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TaskCounters {
    /// Records taken from the input queues (`process-total`).
    pub processed_records: u64,
    /// Records dropped for a null key or value, for being late, or by an error handler. Counted like Java's
    /// `dropped-records-total`.
    pub dropped_records: u64,
    /// The same by [`DropReason`] (`dropped-records-total`), plus the records that Java's operators lose without counting them.
    pub dropped_by: [u64; DROP_REASONS.len()],
    /// The part of `dropped_by` that needs no attention: what a `late` stream has handled, and a record's further windows.
    pub handled_by: [u64; DROP_REASONS.len()],
    /// Records that found no match in an inner join. Joins of two streams count only in a run over files.
    pub unmatched_records: u64,
    /// Records that no branch of a `split` has taken.
    pub unbranched_records: u64,
    /// Records with a null key that were dropped before a repartition topic. They are not in `dropped_records`, because
    /// Java drops them silently.
    pub unpartitioned_records: u64,
    /// Punctuations run (`punctuate-total`).
    pub punctuations: u64,
    /// Rounds in which a task ran although an input was empty, after `max.task.idle.ms` (`enforced-processing-total`).
    pub enforced_processing: u64,
    /// Records written to output and repartition topics (`records-produced-total`).
    pub produced_records: u64,
    /// Records written to changelogs.
    pub changelog_records: u64,
    /// Records that failed, whatever the handler decided, by [`ErrorStage`].
    pub record_errors: [u64; ERROR_STAGES.len()],
    /// Dead-letter records written.
    pub dead_letters: u64,
    /// Failed records written to a topic where they wait for another attempt (`retried-records-total`).
    pub retried_records: u64,
    /// Attempts that `map_async` and `lookup_join` have started (`calls-total`).
    pub calls: u64,
    /// Attempts that ended with an error, a panic or a time-out (`failed-calls-total`).
    pub failed_calls: u64,
    /// Attempts that paused the input, as an open circuit breaker does (`paused-calls-total`).
    pub paused_calls: u64,
    /// Records for which `lookup_join` needed no separate call (`lookup-hits-total`).
    pub lookup_hits: u64,
    /// Changelog records applied by finished restores (`restore-total`).
    pub restored_records: u64,
}

impl TaskCounters {
    /// Returns the number of records dropped for a reason.
    #[must_use]
    pub fn dropped_for(&self, reason: DropReason) -> u64 {
        self.dropped_by.get(reason as usize).copied().unwrap_or(0)
    }

    /// Counts a dropped record.
    pub(crate) fn count_dropped(&mut self, reason: DropReason) {
        self.dropped_records += 1;
        self.count_reason(reason);
    }

    pub(crate) fn count_reason(&mut self, reason: DropReason) {
        if let Some(count) = self.dropped_by.get_mut(reason as usize) {
            *count += 1;
        }
    }

    pub(crate) fn count_handled(&mut self, reason: DropReason) {
        if let Some(count) = self.handled_by.get_mut(reason as usize) {
            *count += 1;
        }
    }

    /// Counts a failed record.
    pub(crate) fn count_error(&mut self, stage: ErrorStage) {
        if let Some(count) = self.record_errors.get_mut(stage as usize) {
            *count += 1;
        }
    }

    /// Adds the counters of another incarnation of the task.
    pub fn add(&mut self, other: TaskCounters) {
        let TaskCounters {
            processed_records,
            dropped_records,
            dropped_by,
            handled_by,
            unmatched_records,
            unbranched_records,
            unpartitioned_records,
            punctuations,
            enforced_processing,
            produced_records,
            changelog_records,
            record_errors,
            dead_letters,
            retried_records,
            calls,
            failed_calls,
            paused_calls,
            lookup_hits,
            restored_records,
        } = other;
        self.processed_records += processed_records;
        self.dropped_records += dropped_records;
        for (sum, more) in self.dropped_by.iter_mut().zip(dropped_by) {
            *sum += more;
        }
        for (sum, more) in self.handled_by.iter_mut().zip(handled_by) {
            *sum += more;
        }
        self.unmatched_records += unmatched_records;
        self.unbranched_records += unbranched_records;
        self.unpartitioned_records += unpartitioned_records;
        self.punctuations += punctuations;
        self.enforced_processing += enforced_processing;
        self.produced_records += produced_records;
        self.changelog_records += changelog_records;
        for (sum, more) in self.record_errors.iter_mut().zip(record_errors) {
            *sum += more;
        }
        self.dead_letters += dead_letters;
        self.retried_records += retried_records;
        self.calls += calls;
        self.failed_calls += failed_calls;
        self.paused_calls += paused_calls;
        self.lookup_hits += lookup_hits;
        self.restored_records += restored_records;
    }
}
