//! Dropped records. Each is counted by reason, logged, and added to the totals that the task commits. [`loss`] also writes it.

pub(crate) mod deduplication;
pub(crate) mod history_start;
pub(crate) mod loss;
pub(crate) mod parts;
pub(crate) mod released;
pub(crate) mod routing;
pub(crate) mod serdes;

use std::sync::Arc;

use self::loss::{Counter, DropRules, Loss, lose};
use self::released::{Origin, Unwritten};
use super::{OperatorTime, TaskContext, operator};
use crate::Headers;
use crate::codec::reports::drop_keys;
use crate::dead_letters::{COPY_HEADER, DROP_REASONS, DropReason, GENERATION_HEADER, RESTORE_HEADER, ROUTE_HEADER};
use crate::metrics::drops::{SKIPPED_INPUT, UNPARTITIONED};
use crate::record::GLOBAL_TASK;

/// Each reason is logged once immediately, then once a minute with a count, so that late records cannot fill a disk.
const LOG_INTERVAL_MS: i64 = 60_000;

/// The records dropped for one reason that have not been logged yet.
#[derive(Clone, Debug)]
struct UnloggedDrops {
    records: u64,
    /// When the last line was written, ms since the Unix epoch.
    logged_ms: Option<i64>,
    topic: Arc<str>,
    partition: i32,
    offset: i64,
    /// The committed entries of the reason: its total and the time of its last drop.
    committed: Option<[OperatorTime; 2]>,
    remedy: Option<&'static str>,
}

/// A task's state for dropped records.
pub(crate) struct DropLog {
    pub(crate) rules: DropRules,
    pub(crate) routing: routing::Routing,
    pub(super) origin: Origin,
    serdes: serdes::SerdesByType,
    /// The drops that wait for the bytes of a released row or a part.
    unwritten: Vec<Unwritten>,
    /// Those that have not been logged yet.
    reasons: [UnloggedDrops; DROP_REASONS.len()],
    /// Records dropped before repartition topics, which `dropped-records-total` does not count.
    unpartitioned: UnloggedDrops,
    waits: bool,
    deduplication: deduplication::Deduplication,
}

impl Default for DropLog {
    fn default() -> Self {
        let none = UnloggedDrops {
            records: 0,
            logged_ms: None,
            topic: Arc::from(""),
            partition: -1,
            offset: -1,
            committed: None,
            remedy: None,
        };
        DropLog {
            rules: DropRules::default(),
            routing: routing::Routing::default(),
            origin: Origin::default(),
            serdes: serdes::SerdesByType::default(),
            unwritten: Vec::new(),
            reasons: std::array::from_fn(|_| none.clone()),
            unpartitioned: none,
            waits: false,
            deduplication: deduplication::Deduplication::default(),
        }
    }
}

impl DropLog {
    fn of(&mut self, reason: Option<DropReason>) -> &mut UnloggedDrops {
        match reason.and_then(|reason| self.reasons.get_mut(reason as usize)) {
            Some(untold) => untold,
            None => &mut self.unpartitioned,
        }
    }
}

impl UnloggedDrops {
    /// Logs a line if there are unlogged drops and the previous line is old enough. Returns whether any remain
    /// unlogged.
    fn log_drops(&mut self, reason: &str, now_ms: i64) -> bool {
        if self.records == 0 {
            return false;
        }
        if self
            .logged_ms
            .is_some_and(|logged_ms| now_ms.saturating_sub(logged_ms) < LOG_INTERVAL_MS)
        {
            return true;
        }
        tracing::warn!(
            reason,
            records = self.records,
            topic = &*self.topic,
            partition = self.partition,
            offset = self.offset,
            remedy = self.remedy,
            "records were dropped; the topic, partition and offset identify the last one"
        );
        (self.records, self.logged_ms) = (0, Some(now_ms));
        false
    }
}

impl TaskContext {
    /// Counts the current record in `dropped-records-total`. The first drop for each reason is logged immediately, and
    /// later ones as a count once a minute.
    ///
    /// The record is also written to the topic of dropped records, unless it is
    /// [outdated](DropReason::Outdated). If that is not possible, the thread stops after the current record.
    pub fn drop_record(&mut self, reason: DropReason) {
        self.lose_or_stop(Loss::anonymous(reason));
    }

    /// Returns the headers of the current input record as error handlers and dead-letter records get them.
    #[must_use]
    pub(crate) fn headers_of_failed_record(&self) -> Headers {
        let mut headers = self.current.headers.clone();
        for name in [COPY_HEADER, ROUTE_HEADER, RESTORE_HEADER, GENERATION_HEADER] {
            headers.remove(name);
        }
        if let Some(marks) = self.restore {
            headers.add(RESTORE_HEADER, Some(marks.restored_ms.to_string().as_bytes()));
        }
        if self.current.generation() != 0 {
            headers.add(
                GENERATION_HEADER,
                Some(self.current.generation().to_string().as_bytes()),
            );
        }
        headers
    }

    /// Drops a record for a caller that cannot return an error.
    pub(crate) fn lose_or_stop(&mut self, loss: Loss<'_>) {
        if let Err(error) = lose(self, loss) {
            self.stop_after_record(error);
        }
    }

    fn count(&mut self, counter: Counter, reason: DropReason) {
        match counter {
            Counter::Dropped => self.counters.count_dropped(reason),
            Counter::ByReason => self.counters.count_reason(reason),
            Counter::Unpartitioned => self.counters.unpartitioned_records += 1,
            Counter::None => {}
        }
    }

    /// Counts offsets that the task's input had lost before they were read.
    pub(crate) fn count_skipped_input(&mut self, offsets: i64) {
        for count in [&self.meters.skipped_input, &self.meters.unreported_skipped_input] {
            count.set(count.get().saturating_add(offsets.unsigned_abs()));
        }
        let [total, last] = drop_keys(self.task(), SKIPPED_INPUT).map(|key| operator::operator_time(self, &key));
        operator::advance_clock(
            self,
            total,
            operator::observed(self, total).max(0).saturating_add(offsets),
        );
        operator::advance_clock(self, last, self.now_ms);
    }

    /// Logs a drop, and adds it to the committed totals. `None` is a record without a key before a repartition topic.
    fn note_dropped(&mut self, reason: Option<DropReason>) {
        let name = reason.map_or(UNPARTITIONED, DropReason::name);
        let is_written = self.writes_drops() && reason != Some(DropReason::Outdated);
        let untold = self.drops.of(reason);
        untold.records += 1;
        if is_written {
            untold.remedy = Some(
                "`streams dlq list` shows them, each with the step that dropped it; other steps may have counted them",
            );
        }
        if !Arc::ptr_eq(&untold.topic, &self.current.topic) {
            untold.topic = Arc::clone(&self.current.topic);
        }
        (untold.partition, untold.offset) = (self.current.partition, self.current.offset);
        let committed = untold.committed;
        self.drops.waits |= untold.log_drops(name, self.now_ms);
        if self.task() == GLOBAL_TASK {
            return;
        }
        let [total, last] =
            committed.unwrap_or_else(|| drop_keys(self.task(), name).map(|key| operator::operator_time(self, &key)));
        self.drops.of(reason).committed = Some([total, last]);
        operator::advance_clock(self, total, operator::observed(self, total).max(0).saturating_add(1));
        operator::advance_clock(self, last, self.now_ms);
    }

    /// Logs the drops of each reason whose previous line is a minute old, or of all reasons if `at_the_end` is set.
    pub(crate) fn log_dropped(&mut self, at_the_end: bool) {
        if !self.drops.waits {
            return;
        }
        let now_ms = if at_the_end { i64::MAX } else { self.now_ms };
        let mut waits = self.drops.unpartitioned.log_drops(UNPARTITIONED, now_ms);
        for (untold, reason) in self.drops.reasons.iter_mut().zip(DROP_REASONS) {
            waits |= untold.log_drops(reason.name(), now_ms);
        }
        self.drops.waits = waits;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_reason_has_its_own_number_and_name() {
        for (number, reason) in DROP_REASONS.into_iter().enumerate() {
            assert_eq!(reason as usize, number, "{reason}");
            assert_eq!(
                DROP_REASONS
                    .iter()
                    .filter(|other| other.name() == reason.name())
                    .count(),
                1
            );
        }
    }
}
