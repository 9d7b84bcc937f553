//! The guarantees without transactions: `at_least_once` and `at_most_once`.
//!
//! Both send with an idempotent producer and commit with this library's own `OffsetCommit`, which carries the member's
//! id and epoch. Neither requests a transactional effect. They differ in order:
//!
//! | | first | then | last |
//! |---|---|---|---|
//! | at least once | process, send, all delivery reports in | apply to the stores | commit the offsets |
//! | at most once | commit the offsets: the claim | process, send, all delivery reports in | apply to the stores |
//!
//! Under every guarantee, stores hold only what their changelogs hold. If an epoch is abandoned after part of it was
//! sent, start-up replays that part.
//!
//! Java counterpart of at-least-once: `TaskExecutor.commitOffsetsOrTransaction`, `StreamTask.postCommit`. Java has no
//! at-most-once.

mod claim;
mod codes;
mod offsets;

use super::recovery::stop;
use crate::config::ProcessingGuarantee;
use crate::error::{Error, ProcessResult, bug};
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::{CallFailure, FailureClass, Outcome};
use crate::runtime::status::meter::AbortReason;
use crate::runtime::step::Step;
use crate::task::Applied;

use claim::Claim;
pub use codes::class_of_offset_commit;

/// The delay before retrying a call that was temporarily rejected, in milliseconds.
const PAUSE_MS: i64 = 100;

/// A thread that has had no response for this long may have lost its tasks, in milliseconds.
const STALL_MS: i64 = 10_000;
/// How long such a thread waits for a response from the group, in milliseconds. A coordinator that is down for longer
/// reassigns no tasks. A member that is only cut off from the coordinator then continues, as in Java.
const GROUP_TIMEOUT_MS: i64 = 45_000;

/// Whether a commit includes the offsets, or only applies the epoch to the stores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::runtime) enum Offsets {
    /// It names them.
    Named,
    /// The offsets are committed later, when they are due. Used under at-least-once when memory runs short.
    Later,
}

/// The state that a non-transactional core keeps between steps.
#[derive(Debug, Default)]
pub(in crate::runtime) struct NonTransactionalState {
    /// The time at which calls started failing, in milliseconds since the Unix epoch.
    failing_since_ms: Option<i64>,
    /// The in-flight commit was rejected once because of a stale member epoch.
    refused_as_stale: bool,
    /// The in-flight claim.
    claim: Option<Claim>,
    /// The number of claims made, used to give each a unique number.
    claims: u64,
    /// An old claim may still take effect, so nothing is processed or claimed until the thread has joined as a new
    /// member.
    rejoining: bool,
    /// The claimed records cannot be processed until more records are claimed.
    stalled: bool,
    /// The last time passed to the thread, in milliseconds since the Unix epoch.
    logged_ms: Option<i64>,
    /// The thread stalled and has not contacted the group since.
    stood_still: bool,
}

impl StreamThreadCore {
    pub(in crate::runtime) fn is_transactional(&self) -> bool {
        self.settings.guarantee == ProcessingGuarantee::ExactlyOnceV2
    }

    pub(in crate::runtime) fn is_at_least_once(&self) -> bool {
        self.settings.guarantee == ProcessingGuarantee::AtLeastOnce
    }

    /// Returns whether records are claimed before they are processed.
    pub fn claims(&self) -> bool {
        self.settings.guarantee == ProcessingGuarantee::AtMostOnce
    }

    /// Records the current time and detects a long pause of the thread or its host. After such a pause the thread may
    /// have lost its membership and its tasks. A transactional producer is then fenced, but nothing would reject the
    /// writes of a non-transactional one.
    pub(in crate::runtime) fn notice_stillness(&mut self, now_ms: i64) {
        let logged_ms = self
            .commit
            .non_transactional
            .logged_ms
            .replace(now_ms)
            .unwrap_or(now_ms);
        self.commit.non_transactional.stood_still |=
            now_ms - logged_ms > STALL_MS && !self.is_transactional() && !self.tasks.is_empty();
    }

    /// Plans the wait for the group again after it was dropped with the other steps. Without tasks, nothing could be
    /// sent.
    pub(super) fn replan_group_wait(&mut self) {
        self.commit.non_transactional.stood_still |= !self.tasks.is_empty();
    }

    /// After a stall, contacts the group and waits for its response before anything else.
    pub(in crate::runtime) fn confirm_after_stall(&mut self, now_ms: i64) {
        if std::mem::take(&mut self.commit.non_transactional.stood_still) {
            self.steps.push_front(Step::Hear {
                until_ms: now_ms + GROUP_TIMEOUT_MS,
                heard: self.membership.event_count(),
            });
            self.steps.push_front(Step::HeartbeatNow);
        }
    }

    /// Returns the status of the input offsets at the time an epoch is applied.
    pub(in crate::runtime) fn applied(&self) -> Applied {
        match self.settings.guarantee {
            ProcessingGuarantee::ExactlyOnceV2 => Applied::Committed,
            ProcessingGuarantee::AtLeastOnce => Applied::Ahead,
            ProcessingGuarantee::AtMostOnce => Applied::Claimed,
        }
    }

    /// Returns the step that initializes a producer.
    pub(in crate::runtime) fn producer_step(&self) -> Step {
        if self.is_transactional() {
            Step::InitTransactions
        } else {
            Step::OpenProducer
        }
    }

    /// Returns whether a step is still waiting for its time or for a new member epoch.
    pub(in crate::runtime) fn still_waits(&self, step: &Step, now_ms: i64) -> bool {
        match step {
            Step::Wait { until_ms, member_epoch } => {
                now_ms < *until_ms && member_epoch.is_none_or(|epoch| epoch == self.group().member_epoch)
            }
            Step::Hear { until_ms, heard } => now_ms < *until_ms && *heard == self.membership.event_count(),
            _ => false,
        }
    }

    /// Returns the time until which the next step waits, if it does, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn waits_until_ms(&self, now_ms: i64) -> Option<i64> {
        let step = self.steps.front().filter(|step| self.still_waits(step, now_ms));
        match step {
            Some(Step::Wait { until_ms, .. } | Step::Hear { until_ms, .. }) => Some(*until_ms),
            _ => None,
        }
    }

    /// Handles a failed step of a non-transactional core, other than start-up steps and optional steps.
    pub(super) fn plain_step_failed(&mut self, step: Step, failure: CallFailure, now_ms: i64) -> ProcessResult {
        match step {
            Step::CommitOffsets => self.offsets_refused(failure, now_ms),
            Step::Claim | Step::ClaimClocks => self.claim_refused(&step, failure, now_ms),
            Step::ReadBack => self.read_back_failed(failure, now_ms),
            _ => self.producer_failed(&step, failure, now_ms),
        }
    }

    /// Handles a failed producer call.
    fn producer_failed(&mut self, step: &Step, failure: CallFailure, now_ms: i64) -> ProcessResult {
        match failure.class {
            FailureClass::Stop => return Err(stop(step, failure)),
            FailureClass::Retriable if self.may_try_again(now_ms) => {
                // No backoff is needed, because the call itself waits for the brokers.
                self.steps.push_front(step.clone());
                return Ok(());
            }
            _ if *step == Step::OpenProducer => return Err(stop(step, failure)),
            _ => {}
        }
        if self.commit.closed.is_none() && matches!(step, Step::Flush | Step::Settle) {
            // The epoch was abandoned, so there is nothing to read again for it.
            self.settle_failed(&failure);
            return Ok(());
        }
        tracing::warn!(
            ?step,
            code = failure.code,
            message = failure.message,
            epoch = self.commit.epoch,
            "discarding the work since the last commit; resuming from the committed offsets"
        );
        match failure.class {
            FailureClass::Abortable => self.abort_and_rebuild(AbortReason::Refused),
            _ => self.recreate_and_rebuild(),
        }
        Ok(())
    }

    /// Handles a failure to resolve the sent records. Unless only individual records failed, the producer is replaced.
    fn settle_failed(&mut self, failure: &CallFailure) {
        if failure.class == FailureClass::Abortable {
            return;
        }
        tracing::warn!(
            code = failure.code,
            message = failure.message,
            "recreating the producer"
        );
        self.steps.retain(|step| *step != Step::Settle);
        self.steps.push_front(Step::RecreateProducer);
        self.producer.set_ready(false);
    }

    /// Returns whether a failed call may be retried, which is for `task.timeout.ms` after its first failure.
    fn may_try_again(&mut self, now_ms: i64) -> bool {
        let since_ms = *self.commit.non_transactional.failing_since_ms.get_or_insert(now_ms);
        now_ms - since_ms < self.settings.task_timeout_ms
    }

    fn waited_too_long(&self, what: &str, failure: &CallFailure, now_ms: i64) -> Box<Error> {
        Box::new(Error::Timeout {
            what: format!("{what} ({}: {})", failure.code, failure.message),
            waited_ms: now_ms - self.commit.non_transactional.failing_since_ms.unwrap_or(now_ms),
            setting: "task.timeout.ms",
        })
    }

    /// Clears earlier failures after a call succeeds.
    pub(in crate::runtime) fn plain_call_succeeded(&mut self, step: &Step) {
        if step.is_of_commit() || matches!(step, Step::Claim | Step::ClaimClocks | Step::ReadBack | Step::Settle) {
            self.commit.non_transactional.failing_since_ms = None;
        }
    }

    /// Handles the loss of all tasks by discarding the state of in-flight work.
    pub(in crate::runtime) fn plain_lost(&mut self) {
        self.commit.non_transactional = NonTransactionalState {
            claims: self.commit.non_transactional.claims,
            logged_ms: self.commit.non_transactional.logged_ms,
            ..NonTransactionalState::default()
        };
    }

    /// Discards unapplied work, including an in-flight claim. The claim's records may be lost: they are not read again,
    /// because the next owner starts at the committed offset.
    pub(super) fn plain_dropped(&mut self) {
        self.commit.non_transactional = NonTransactionalState {
            claims: self.commit.non_transactional.claims,
            rejoining: self.commit.non_transactional.rejoining,
            logged_ms: self.commit.non_transactional.logged_ms,
            stood_still: self.commit.non_transactional.stood_still,
            ..NonTransactionalState::default()
        };
    }

    pub(super) fn plain_step_done(&mut self, step: &Step, outcome: Outcome) -> ProcessResult {
        match (step, outcome) {
            (Step::OpenProducer, Outcome::Done) => self.producer.set_ready(true),
            (Step::Claim | Step::ClaimClocks, Outcome::Done) => return self.claim_succeeded(),
            (Step::ReadBack, Outcome::Committed(offsets)) => return self.read_back(&offsets),
            (Step::Rejoin, Outcome::Done) | (Step::Settle, _) => {}
            (step, outcome) => return Err(bug(format!("unexpected outcome {outcome:?} for step {step:?}"))),
        }
        Ok(())
    }
}
