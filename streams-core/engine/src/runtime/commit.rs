//! The commit sequence: close the epoch, send, flush, add the offsets, commit, apply. Each is one step, so a test can
//! stop after any of them.

pub(super) mod adaptive;
pub(super) mod epoch_size;
pub(super) mod non_transactional;
mod overruns;
pub(super) mod pipelining;
mod purge;
pub(super) mod rebuild;
pub(super) mod recovery;
mod schedule;
mod undelivered;

use std::collections::BTreeMap;

use super::core::StreamThreadCore;
use super::effect::{Effect, Outcome};
use super::slot::Slot;
use super::status::meter::CommitSample;
use super::step::Step;
use super::uncaught::guarded;
use crate::error::{ProcessResult, bug};
use crate::record::CommittedOffset;
use crate::task::TaskEpoch;
use crate::{TaskId, TopicPartition};
use adaptive::Pace;
use epoch_size::EpochSize;
use non_transactional::NonTransactionalState;
use non_transactional::Offsets;
use pipelining::Pipelining;

/// The data that a commit in progress has collected.
#[derive(Default)]
struct ClosedEpoch {
    tasks: Vec<(TaskId, TaskEpoch)>,
    reports: super::Reports,
    started_ms: i64,
    /// Its offsets are committed after it is applied (at least once).
    offsets_follow: bool,
    /// How long its transaction was open, once it is committed.
    open_ms: i64,
    /// The `commit{epoch}` span, which lasts from the close of the epoch until it is applied or abandoned.
    span: Option<tracing::Span>,
    /// The same for the application's tracer.
    traced: Option<crate::trace::CommitSpan>,
}

impl ClosedEpoch {
    fn add_reports(&mut self, mut reports: super::Reports) {
        self.reports.highest.append(&mut reports.highest);
        self.reports.acknowledged += reports.acknowledged;
        self.reports.bytes += reports.bytes;
        self.reports.partitions += reports.partitions;
    }
}

/// The state of the commit protocol.
#[derive(Default)]
pub(super) struct CommitState {
    epoch: u32,
    closed: Option<ClosedEpoch>,
    /// The tasks' parts of an epoch that was abandoned while its commit was in flight, and may be committed nevertheless.
    undecided: BTreeMap<TaskId, TaskEpoch>,
    is_requested: bool,
    /// The last planned work was a commit.
    had_turn: bool,
    last_commit_ms: i64,
    pace: Pace,
    epoch_size: EpochSize,
    pub(super) overruns: overruns::Overruns,
    pipelining: Pipelining,
    non_transactional: NonTransactionalState,
    last_purge_ms: i64,
    /// The offsets below which repartition topics and window changelogs can be deleted.
    purgeable: BTreeMap<TopicPartition, i64>,
}

impl CommitState {
    pub(super) fn new(now_ms: i64) -> Self {
        CommitState {
            epoch: 1,
            last_commit_ms: now_ms,
            last_purge_ms: now_ms,
            ..CommitState::default()
        }
    }

    pub(super) fn request(&mut self) {
        self.is_requested = true;
    }

    /// Returns whether an epoch is closed and not yet applied.
    pub(super) fn is_closed(&self) -> bool {
        self.closed.is_some()
    }

    /// Returns whether the closed epoch has yet to send [postponed rows](crate::stores::postponed). Nothing may be processed
    /// until then, because the next epoch's output would be sent with them.
    pub(super) fn has_postponed_rows(&self) -> bool {
        let mut tasks = self.closed.iter().flat_map(|closed| &closed.tasks);
        tasks.any(|(_, epoch)| !epoch.postponed.is_empty())
    }

    pub(super) fn take_undecided(&mut self, task: TaskId) -> Option<TaskEpoch> {
        self.undecided.remove(&task)
    }

    /// Records whether the next work is a commit, and returns whether the last was.
    pub(super) fn replace_turn(&mut self, is_commit: bool) -> bool {
        std::mem::replace(&mut self.had_turn, is_commit)
    }

    pub(super) fn last_commit_ms(&self) -> i64 {
        self.last_commit_ms
    }

    pub(super) fn last_took_ms(&self) -> i64 {
        self.pace.took_ms
    }

    pub(super) fn epoch_size(&self) -> &EpochSize {
        &self.epoch_size
    }

    pub(super) fn observe_time(&mut self, now_ms: i64) {
        self.pipelining.on_time_update(now_ms);
    }

    pub(super) fn processed(&mut self, records: usize, now_ms: i64) {
        if records > 0 {
            self.pipelining.processed(now_ms);
        }
        self.is_requested |= self.epoch_size.processed(records);
    }

    /// Returns whether user code is too slow to run while a commit is in flight.
    pub(super) fn is_too_slow_to_pipeline(&self, transaction_timeout_ms: i64) -> bool {
        !self.pipelining.may(transaction_timeout_ms) || self.epoch_size.limit().is_some()
    }

    #[cfg(test)]
    pub(super) fn parts(&mut self) -> (u32, &mut EpochSize) {
        (self.epoch, &mut self.epoch_size)
    }
}

/// Returns whether the current flush is its commit's last. Under at-least-once, the changelogs follow the results.
#[must_use]
pub fn is_last_flush(core: &StreamThreadCore) -> bool {
    !core.commit.has_postponed_rows()
}

impl StreamThreadCore {
    /// Closes the epoch and plans its steps.
    pub(super) fn plan_commit(&mut self, now_ms: i64, offsets: Offsets) -> ProcessResult {
        self.check_lag(now_ms);
        let span = tracing::info_span!("commit", epoch = self.commit.epoch);
        let _commit = span.clone().entered();
        let mut closed = ClosedEpoch {
            started_ms: now_ms,
            span: Some(span),
            ..ClosedEpoch::default()
        };
        self.note_closed_epoch(now_ms);
        let outcome_counts = self.is_transactional();
        for (id, slot) in &mut self.tasks {
            if let Slot::Running(task) = slot {
                if task.is_touched() || task.has_passed_markers() {
                    closed.tasks.push((*id, task.close_epoch(outcome_counts)?));
                }
            }
        }
        self.budget
            .make_room(self.running().flat_map(|task| task.stores().iter()));
        self.commit.is_requested = false;
        if closed.tasks.is_empty() && self.producer.began_ms().is_none() {
            return Ok(());
        }
        if offsets == Offsets::Named {
            closed.traced = self.trace_commit();
        }
        self.commit.closed = Some(closed);
        self.commit.epoch_size.closed();
        if self.has_unclaimed_clocks() {
            self.steps.push_back(Step::ClaimClocks);
        }
        self.plan_send();
        if !self.is_transactional() {
            self.plan_plain_commit(offsets);
            return Ok(());
        }
        if self.producer.began_ms().is_none() && self.steps.is_empty() {
            self.steps.push_back(Step::Begin);
        }
        self.steps
            .extend([Step::Flush, Step::SendOffsets, Step::Commit, Step::Apply]);
        Ok(())
    }

    fn trace_commit(&mut self) -> Option<crate::trace::CommitSpan> {
        let tracing = self.settings.tracing.as_ref()?;
        let mut processed = Vec::new();
        for slot in self.tasks.values_mut() {
            if let Slot::Running(task) = slot {
                processed.append(&mut task.parts().1.traces.uncommitted);
            }
        }
        Some(tracing.commit(processed))
    }

    /// Returns the span of the commit in progress, or a disabled span if there is none.
    pub(super) fn commit_span(&self) -> tracing::Span {
        let span = self.commit.closed.as_ref().and_then(|closed| closed.span.clone());
        span.unwrap_or_else(tracing::Span::none)
    }

    /// Plans sending the output buffers. A transaction begins only at the first send, so that slow user code does not
    /// run inside an open transaction.
    pub(super) fn plan_send(&mut self) {
        if self.outbox_bytes() == 0 && self.outboxes().next().is_none() {
            return;
        }
        if self.is_transactional() && self.producer.began_ms().is_none() {
            self.steps.push_back(Step::Begin);
        }
        self.steps.push_back(Step::Send);
    }

    /// Refills the output buffers of the tasks whose record has more output, and sends them before any other step.
    fn plan_next_portion(&mut self) -> ProcessResult {
        if !self.has_remainder() {
            return Ok(());
        }
        for slot in self.tasks.values_mut() {
            if let Slot::Running(task) = slot {
                guarded(task, |task| task.parts().1.forward_next_portion())?;
            }
        }
        self.steps.push_front(Step::Send);
        Ok(())
    }

    pub(super) fn commit_effect(&mut self, step: &Step) -> ProcessResult<Option<Effect>> {
        let epoch = self.commit.epoch;
        Ok(Some(match step {
            Step::Begin => Effect::BeginTransaction,
            Step::Send => Effect::Send { epoch },
            Step::Flush => Effect::Flush { epoch },
            Step::CommitOffsets => Effect::CommitOffsets {
                offsets: self.closed_offsets()?,
                group: self.group().clone(),
            },
            Step::SendOffsets => {
                let offsets = self.closed_offsets()?;
                if offsets.is_empty() {
                    return Err(bug(
                        "attempted to commit a transaction without offsets, which would bypass fencing",
                    ));
                }
                Effect::SendOffsets {
                    epoch,
                    offsets,
                    group: self.group().clone(),
                }
            }
            Step::Commit => Effect::CommitTransaction { epoch },
            Step::Apply => Effect::Apply { epoch },
            _ => return Err(bug(format!("{step:?} is not a commit step"))),
        }))
    }

    fn closed_offsets(&self) -> ProcessResult<Vec<CommittedOffset>> {
        let closed = self
            .commit
            .closed
            .as_ref()
            .ok_or_else(|| bug("requested the offsets of a commit epoch that is not closed"))?;
        let offsets = closed.tasks.iter().flat_map(|(_, task)| task.offsets.iter().cloned());
        Ok(offsets.collect())
    }

    pub(super) fn commit_step_done(&mut self, step: &Step, outcome: Outcome, now_ms: i64) -> ProcessResult {
        match (step, outcome) {
            (Step::Begin, Outcome::Done) => {
                self.producer.begin_transaction(now_ms);
                self.commit.overruns.begin_transaction();
            }
            (Step::Flush, Outcome::Flushed(reports)) => {
                if self.abort_if_clock_was_wrong() {
                    return Ok(());
                }
                if let Some(closed) = &mut self.commit.closed {
                    closed.add_reports(reports);
                    for (id, epoch) in &mut closed.tasks {
                        if let Some(Slot::Running(task)) = self.tasks.get(id) {
                            task.mark_flushed(epoch, &|slot| closed.reports.highest.get(&slot).copied())?;
                        }
                    }
                }
                self.plan_postponed_rows()?;
            }
            (Step::Commit, Outcome::Done) => {
                let began_ms = self.producer.committed();
                if let (Some(closed), Some(began_ms)) = (&mut self.commit.closed, began_ms) {
                    closed.open_ms = now_ms - began_ms;
                }
                self.totals.commits += 1;

                self.note_purgeable();
                self.on_abandoned_commit();
            }
            (Step::Apply, Outcome::Done) if self.commit.closed.as_ref().is_some_and(|closed| closed.offsets_follow) => {
            }
            (Step::Apply, Outcome::Done) => self.epoch_ended(now_ms),
            (Step::CommitOffsets, Outcome::Done) => self.offsets_committed(now_ms),
            (Step::Send, Outcome::Done) => self.plan_next_portion()?,
            (Step::SendOffsets, Outcome::Done) => {}
            (step, outcome) => return Err(bug(format!("unexpected outcome {outcome:?} for step {step:?}"))),
        }
        Ok(())
    }

    /// Handles an epoch that was abandoned while its commit was in flight, and whose commit then succeeded. Keeps its
    /// punctuation schedules, so that those punctuations do not run again.
    fn on_abandoned_commit(&mut self) {
        for (id, epoch) in std::mem::take(&mut self.commit.undecided) {
            if let Some(Slot::Waiting { schedules, .. }) = self.tasks.get_mut(&id) {
                *schedules = epoch.schedules;
            }
        }
    }

    /// Finishes the closed epoch once it is applied and, if the commit comes last, committed.
    pub(super) fn epoch_ended(&mut self, now_ms: i64) {
        let mut closed = self.commit.closed.take().unwrap_or_else(|| ClosedEpoch {
            started_ms: now_ms,
            ..ClosedEpoch::default()
        });
        if let Some(traced) = &mut closed.traced {
            traced.confirm();
        }
        for slot in self.tasks.values_mut() {
            if let Slot::Running(task) = slot {
                self.commit.purgeable.extend(task.take_purgeable());
            }
        }
        let (took_ms, timeout_ms) = (
            now_ms - self.commit.last_commit_ms,
            self.settings.transaction_timeout_ms,
        );
        self.commit.epoch_size.committed(took_ms, timeout_ms);
        if self.commit.overruns.keeps_single() {
            self.commit.epoch_size.limit_to_one();
        } else if self.commit.epoch_size.limit().is_none() {
            self.commit.overruns.clear();
        }
        self.commit.pipelining.committed(timeout_ms);
        let epoch = self.commit.epoch;
        self.commit.epoch = epoch.wrapping_add(1).max(1);
        if self.is_at_least_once() && !closed.offsets_follow {
            return; // Applied early because memory was short; it is committed when the commit is due.
        }
        self.commit.last_commit_ms = now_ms;
        self.commit.pace.committed(now_ms - closed.started_ms);
        let records = closed.reports.acknowledged;
        self.reports.committed(CommitSample {
            took_ms: self.commit.pace.took_ms,
            open_ms: closed.open_ms,
            records,
            bytes: closed.reports.bytes,
            partitions: closed.reports.partitions,
        });
        tracing::debug!(
            epoch,
            tasks = closed.tasks.len(),
            records,
            took_ms = self.commit.pace.took_ms,
            result = "committed",
            "committed"
        );
    }

    /// Executes [`Effect::Apply`]: writes the closed epoch to the stores, one batch per task. A store that cannot be
    /// written (disk full) only lags behind its changelog, so its task is closed, reopened after a delay and replays
    /// the changelog's tail.
    ///
    /// # Errors
    /// Fails if no epoch is closed.
    pub fn apply(&mut self, now_ms: i64) -> ProcessResult {
        const REOPEN_AFTER_MS: i64 = 1_000;
        let span = self.commit_span();
        let _commit = span.enter();
        let Some(closed) = &self.commit.closed else {
            return Err(bug("no closed commit epoch to apply"));
        };
        let acked = |slot: u32| closed.reports.highest.get(&slot).copied();
        let applied = self.applied();
        let mut failed = Vec::new();
        for (id, epoch) in &closed.tasks {
            if let Some(Slot::Running(task)) = self.tasks.get_mut(id) {
                if let Err(error) = task.apply(epoch, now_ms, &acked, applied) {
                    tracing::error!(task_id = %id, %error, "failed to write a commit epoch to the local store; it is in the changelog and will be replayed from there");
                    failed.push((*id, epoch.schedules.clone()));
                }
            }
        }
        for (id, schedules) in failed {
            self.partitions.release(id);
            let old = self.tasks.insert(id, Slot::Waiting { state: None, schedules });
            if let Some(Slot::Running(task)) = old {
                self.retire(id, task.counters());
            }
            self.start_ups.delay_until(now_ms + REOPEN_AFTER_MS);
        }
        Ok(())
    }
}
