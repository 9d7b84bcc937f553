//! At least once: the state follows its changelog, the offsets follow the state.

use super::{Offsets, PAUSE_MS};
use crate::error::{Error, ProcessResult, is_unknown_topic};
use crate::processor::ProductionDecision;
use crate::runtime::commit::recovery::stop;
use crate::runtime::commit::undelivered::not_produced;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::{CallFailure, FailureClass, Outcome, Reports, Undelivered};
use crate::runtime::slot::Slot;
use crate::runtime::status::meter::AbortReason;
use crate::runtime::step::Step;

/// How long a commit that was rejected for a stale member epoch waits for a newer one, in milliseconds.
const EPOCH_WAIT_MS: i64 = 1_000;

impl StreamThreadCore {
    /// Plans the steps after a closed epoch was sent: wait for all delivery reports, write the stores and, under
    /// at-least-once, commit the offsets. A crash in between repeats records but loses none. State is then ahead of the
    /// offsets, which is always possible without transactions.
    pub(in crate::runtime) fn plan_plain_commit(&mut self, offsets: Offsets) {
        let follow = self.is_at_least_once() && offsets == Offsets::Named;
        if let Some(closed) = &mut self.commit.closed {
            closed.offsets_follow = follow;
        }
        self.commit.non_transactional.refused_as_stale = false;
        self.steps.extend([Step::Flush, Step::Apply]);
        if follow {
            self.steps.push_back(Step::CommitOffsets);
        }
    }

    /// Plans the next send of the closed epoch's [postponed rows](crate::stores::postponed), now that the last one is acknowledged.
    pub(in crate::runtime) fn plan_postponed_rows(&mut self) -> ProcessResult {
        if !self.commit.has_postponed_rows() {
            return Ok(());
        }
        for (id, epoch) in self.commit.closed.iter_mut().flat_map(|closed| &mut closed.tasks) {
            let rows = epoch.postponed.pop_front().unwrap_or_default();
            if let Some(Slot::Running(task)) = self.tasks.get_mut(&*id) {
                for row in rows {
                    row.log(task.parts().1)?;
                }
            }
        }
        // Delivery reports are counted by this number, and those of earlier sends must not count again.
        self.commit.epoch = self.commit.epoch.wrapping_add(1).max(1);
        self.steps.push_front(Step::Flush);
        self.steps.push_front(Step::Send);
        Ok(())
    }

    /// Returns whether to commit offsets with this epoch. If it closes only because memory is short, the offsets can
    /// wait until they are due.
    pub(in crate::runtime) fn offsets_due(&self, now_ms: i64) -> Offsets {
        if self.is_at_least_once() && !self.is_commit_due_by_time(now_ms) {
            Offsets::Later
        } else {
            Offsets::Named
        }
    }

    pub(in crate::runtime) fn offsets_committed(&mut self, now_ms: i64) {
        let Some(closed) = &self.commit.closed else {
            return; // The tasks were lost while the call was in flight.
        };
        for (id, epoch) in &closed.tasks {
            if let Some(Slot::Running(task)) = self.tasks.get_mut(id) {
                task.offsets_committed(epoch);
            }
        }
        self.totals.commits += 1;
        self.note_purgeable();
        self.epoch_ended(now_ms);
    }

    /// Handles a rejected offset commit. It can be retried whatever the outcome of the first attempt: the offsets are
    /// the same, and the group identity sent with them determines whether they are still valid. The processed work is
    /// already applied and is not discarded for a transient rejection.
    pub(super) fn offsets_refused(&mut self, failure: CallFailure, now_ms: i64) -> ProcessResult {
        if self.commit.closed.is_none() {
            // The epoch was abandoned while the call was in flight.
            return match failure.class {
                FailureClass::Stop => Err(stop(&Step::CommitOffsets, failure)),
                _ => Ok(()),
            };
        }
        match failure.class {
            FailureClass::Retriable | FailureClass::Unknown => {
                if !self.may_try_again(now_ms) {
                    return Err(self.waited_too_long("committing offsets", &failure, now_ms));
                }
                tracing::info!(
                    code = failure.code,
                    message = failure.message,
                    "retrying the offset commit"
                );
                self.steps.push_front(Step::CommitOffsets);
                self.steps.push_front(wait(now_ms + PAUSE_MS, None));
                Ok(())
            }
            // A member epoch older than that of the tasks is rejected. The current one may not have reached this thread
            // yet.
            FailureClass::StaleMember if !self.commit.non_transactional.refused_as_stale => {
                self.commit.non_transactional.refused_as_stale = true;
                self.steps.push_front(Step::CommitOffsets);
                self.request_epoch(now_ms);
                Ok(())
            }
            FailureClass::StaleMember => {
                tracing::info!(
                    code = failure.code,
                    epoch = self.commit.epoch,
                    "the group no longer recognizes this member or its epoch; resuming from the committed offsets, so \
                     later records will be processed again"
                );
                self.abort_and_rebuild(AbortReason::StaleMember);
                self.steps.push_back(Step::HeartbeatNow);
                Ok(())
            }
            _ => Err(stop(&Step::CommitOffsets, failure)),
        }
    }

    /// Requests this member's epoch from the group and makes the next step wait for it.
    pub(super) fn request_epoch(&mut self, now_ms: i64) {
        let member_epoch = Some(self.group().member_epoch);
        self.steps.push_front(wait(now_ms + EPOCH_WAIT_MS, member_epoch));
        self.steps.push_front(Step::HeartbeatNow);
    }

    /// Passes the records that a flush failed to deliver to the production handler. `Resume` skips them, which is
    /// possible because there is no transaction for them to invalidate. A changelog record cannot be skipped, because
    /// the store would be ahead of its changelog.
    pub(in crate::runtime) fn partly_flushed(
        &mut self,
        reports: Reports,
        undelivered: &[Undelivered],
        total: u64,
        now_ms: i64,
    ) -> ProcessResult {
        if self.commit.closed.is_none() {
            return Ok(()); // The report belongs to an abandoned epoch.
        }
        let (mut again, mut fails) = (false, None);
        let causes = || undelivered.iter().filter(|failed| !failed.bystander);
        let bystanders = || undelivered.iter().filter(|failed| failed.bystander);
        for failed in causes().chain(bystanders()) {
            let topic = &failed.topic_partition.topic;
            // Under at-most-once a retry loses the records, and for a missing topic it would lose every record.
            let retriable = failed.retriable && !(self.claims() && is_unknown_topic(&failed.code));
            let decision = self.production_decision(topic, &failed.code, &failed.message, retriable);
            match decision {
                ProductionDecision::Resume if !failed.changelog && self.must_keep_records() => {
                    return Err(undelivered_error(failed, super::super::undelivered::NOT_KEPT));
                }
                ProductionDecision::Resume if !failed.changelog => {}
                // At-most-once never sends twice: the records are lost, and the store is reset to its changelog.
                ProductionDecision::Resume | ProductionDecision::Retry if self.claims() => again |= failed.changelog,
                ProductionDecision::Retry if failed.retriable => again = true,
                _ => fails = fails.or(Some(failed)),
            }
        }
        if let Some(failed) = fails {
            return Err(undelivered_error(failed, ""));
        }
        // Valid records must not be skipped, and every retry would put them in the same batch as the invalid one.
        if let Some(good) = bystanders().next().filter(|_| !self.claims()) {
            let is_bad =
                |failed: &&Undelivered| !failed.retriable && failed.topic_partition.topic == good.topic_partition.topic;
            let failed = causes().find(is_bad).unwrap_or(good);
            let hint = " (it cannot be skipped, because the broker also rejected valid records in its batch; filter it out before the sink)";
            return Err(undelivered_error(failed, hint));
        }
        if self.claims() || !again {
            self.count_dropped(total);
        }
        if again && !self.claims() && undelivered.iter().any(|failed| failed.code.ends_with("MSG_TIMED_OUT")) {
            let records = self.commit.epoch_size.timed_out();
            tracing::warn!(
                records,
                next = self.commit.epoch_size.limit(),
                "output was not delivered within delivery.timeout.ms; reprocessing its input with fewer records per \
                 commit"
            );
        }
        if again {
            self.abort_and_rebuild(AbortReason::Undelivered);
            return Ok(());
        }
        self.commit_step_done(&Step::Flush, Outcome::Flushed(reports), now_ms)
    }
}

fn undelivered_error(failed: &Undelivered, hint: &str) -> Box<Error> {
    not_produced(
        &failed.topic_partition,
        &failed.code,
        format!("{}{hint}", failed.message),
    )
}

pub(super) fn wait(until_ms: i64, member_epoch: Option<i32>) -> Step {
    Step::Wait { until_ms, member_epoch }
}
