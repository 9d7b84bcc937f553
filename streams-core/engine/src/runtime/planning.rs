//! Schedules the shell's next step, in order of urgency, with one in flight at a time.

use super::core::StreamThreadCore;
use super::effect::{Effect, Outcome};
use super::step::Step;
use crate::error::{ProcessResult, bug};

impl StreamThreadCore {
    /// Returns the next effect for the shell to execute, or `None` if there is none now. The outcome must be reported
    /// before the next call. It must be reported immediately, except for the calls of a commit (flush, send offsets,
    /// commit): while those are in flight, records may be [accepted](Self::accept) and [processed](Self::process).
    ///
    /// # Errors
    /// Fails if the thread cannot continue.
    pub fn next_effect(&mut self, now_ms: i64) -> ProcessResult<Option<Effect>> {
        self.commit.observe_time(now_ms);
        self.notice_stillness(now_ms);
        self.standbys.kept.expire(now_ms);
        if self.in_flight.is_some() {
            return Ok(None);
        }
        self.forget_committed_starts();
        self.confirm_after_stall(now_ms);
        loop {
            if self.steps.is_empty() {
                self.plan_steps(now_ms)?;
            }
            let Some(step) = self.steps.pop_front() else {
                return Ok(None);
            };
            if self.still_waits(&step, now_ms) {
                self.steps.push_front(step);
                return Ok(None);
            }
            if let Some(effect) = self.effect_of(&step, now_ms)? {
                if step == Step::Send {
                    let records = self.running().map(|task| task.outbox().len()).sum();
                    let bytes = self.outbox_bytes();
                    self.commit.overruns.note_output(records, bytes);
                    self.pack(now_ms)?;
                }
                if !matches!(effect, Effect::Restore(_)) {
                    self.in_flight = Some(step);
                }
                return Ok(Some(effect));
            }
        }
    }

    /// Reports the outcome of the last effect.
    ///
    /// # Errors
    /// Fails if the thread cannot continue.
    pub fn on_outcome(&mut self, outcome: Outcome, now_ms: i64) -> ProcessResult {
        self.commit.observe_time(now_ms);
        let Some(step) = self.in_flight.take() else {
            return Err(bug("received an outcome while no effect was in flight"));
        };
        let span = match step.is_of_commit() {
            true => self.commit_span(),
            false => tracing::Span::none(),
        };
        let _commit = span.enter();
        match outcome {
            Outcome::Failed(failure) => self.step_failed(step, failure, now_ms),
            outcome => {
                self.producer.call_succeeded();
                self.plain_call_succeeded(&step);
                self.step_done(step, outcome, now_ms)
            }
        }
    }

    /// Plans the steps that are due, in order of urgency.
    fn plan_steps(&mut self, now_ms: i64) -> ProcessResult {
        if self.partitions.has_released() {
            self.steps.push_back(Step::Unassign);
        } else if !self.producer.is_ready() {
            self.producer.set_needs_renewal(false);
            self.steps.push_back(self.producer_step());
        } else if self.may_renew_producer() {
            self.producer.set_needs_renewal(false);
            self.producer.set_ready(false);
            self.steps.push_back(Step::RecreateProducer);
        } else if !self.plan_membership(now_ms)? {
            return self.plan_work(now_ms);
        }
        Ok(())
    }

    /// Plans the next work. A commit has priority, but not twice in a row: records processed during one commit can make
    /// the next one due immediately, which would starve the other steps for as long as records arrive.
    fn plan_work(&mut self, now_ms: i64) -> ProcessResult {
        let commit_is_due = self.is_commit_due(now_ms);
        let others_may = self.commit.replace_turn(false) || !commit_is_due;
        if let Some(step) = others_may.then(|| self.next_chore(now_ms)).flatten() {
            self.steps.push_back(step);
        } else if commit_is_due {
            self.commit.replace_turn(true);
            self.plan_commit(now_ms, self.offsets_due(now_ms))?;
        } else if self.is_send_due(now_ms) {
            self.plan_send();
        } else if self.is_claim_due(now_ms) {
            self.steps.push_back(Step::Claim);
        } else {
            self.plan_backpressure();
        }
        Ok(())
    }

    /// Returns the next housekeeping step, which is independent of the current records.
    fn next_chore(&mut self, now_ms: i64) -> Option<Step> {
        self.next_start_up_step(now_ms)
            .or_else(|| self.next_rewind_step())
            .or_else(|| self.next_standby_step(now_ms))
            .or_else(|| self.is_purge_due(now_ms).then_some(Step::Purge))
            .or_else(|| self.is_check_due(now_ms).then_some(Step::ListEnds))
    }

    fn may_renew_producer(&self) -> bool {
        let sent = self.commit.is_closed() || self.producer.began_ms().is_some();
        self.producer.needs_renewal() && !sent && (self.is_transactional() || !self.has_uncommitted())
    }
}
