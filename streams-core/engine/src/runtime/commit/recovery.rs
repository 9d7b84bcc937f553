//! Turns steps into effects, outcomes into progress, and failures into a recovery. Every recovery is the same: discard
//! uncommitted work, recreate the nodes and run the normal startup. It never needs to know the outcome of a commit.

use crate::error::{Error, ProcessResult, bug};
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::{CallFailure, Effect, FailureClass, Outcome};
use crate::runtime::startup::Failing;
use crate::runtime::startup::failing;
use crate::runtime::status::meter::AbortReason;
use crate::runtime::step::Step;

const INIT: Failing = Failing::Call("init-transactions");
/// This many consecutive fences, each before the transaction's timeout, mean that two processes share a transactional
/// id. A classic group's leader also fences an evicted member, once per rebalance and possibly after it has rejoined.
const DUEL_FENCES: u32 = 5;

impl StreamThreadCore {
    pub(in crate::runtime) fn effect_of(&mut self, step: &Step, now_ms: i64) -> ProcessResult<Option<Effect>> {
        match step {
            Step::InitTransactions => Ok(Some(Effect::InitTransactions)),
            Step::RecreateProducer => Ok(Some(Effect::RecreateProducer)),
            Step::Abort => {
                // Expired records cause an abort although no call has failed.
                self.check_transaction_timeout(now_ms)?;
                Ok(self.producer.began_ms().map(|_| Effect::AbortTransaction))
            }
            Step::Unassign => {
                let partitions = self.partitions.start_unassign();
                Ok((!partitions.is_empty()).then_some(Effect::Unassign { partitions }))
            }
            Step::Pause(partitions) => Ok(Some(Effect::Pause {
                partitions: partitions.clone(),
            })),
            Step::Resume(partitions) => Ok(Some(Effect::Resume {
                partitions: partitions.clone(),
            })),
            Step::Rewind(task) => Ok(self.rewind_effect(*task)),
            Step::HeartbeatNow => Ok(Some(Effect::HeartbeatNow)),
            Step::OpenProducer => Ok(Some(Effect::OpenProducer)),
            Step::Settle => Ok(Some(Effect::Flush {
                epoch: self.commit.epoch,
            })),
            Step::Claim => self.claim_effect(),
            Step::ClaimClocks => self.claim_clocks_effect(),
            Step::ReadBack => Ok(self.read_back_effect()),
            Step::Rejoin => Ok(Some(Effect::Rejoin)),
            Step::Wait { .. } | Step::Hear { .. } => Ok(None),
            Step::Release => self.release_and_take_up().map(|()| None),
            Step::Acknowledge => Ok(Some(Effect::Acknowledge {
                tasks: self.tasks.keys().copied().collect(),
                standbys: self.standbys.tasks().collect(),
            })),
            Step::Purge => Ok(Some(self.purge_effect(now_ms))),
            Step::ListEnds => Ok(self.ends_effect(now_ms)),
            Step::Begin
            | Step::Send
            | Step::Flush
            | Step::SendOffsets
            | Step::Commit
            | Step::Apply
            | Step::CommitOffsets => self.commit_effect(step),
            Step::FetchCommitted | Step::ResolveReset | Step::ListChangelogs | Step::Restore(_) | Step::Assign(_) => {
                self.start_up_effect(step, now_ms)
            }
            Step::StandbyOffsets | Step::StandbyChangelogs | Step::Follow(_) => Ok(self.standby_effect(step, now_ms)),
        }
    }

    pub(in crate::runtime) fn step_done(&mut self, step: Step, outcome: Outcome, now_ms: i64) -> ProcessResult {
        match step {
            Step::InitTransactions => {
                self.producer.set_ready(true);
                self.start_ups.succeeded(INIT);
                self.refetch_offsets();
                Ok(())
            }
            Step::Abort => {
                self.producer.end_transaction();
                self.totals.count_abort(self.producer.abort_reason);
                tracing::info!(
                    result = "aborted",
                    abort_reason = self.producer.abort_reason.name(),
                    "transaction ended"
                );
                Ok(())
            }
            Step::RecreateProducer => {
                self.producer.end_transaction();
                self.totals.producers += 1;
                Ok(())
            }
            Step::Unassign
            | Step::Rewind(_)
            | Step::Pause(_)
            | Step::Resume(_)
            | Step::HeartbeatNow
            | Step::Acknowledge
            | Step::Purge
            | Step::Release => Ok(()),
            Step::ListEnds => {
                let Outcome::Ends(ends) = outcome else {
                    return Err(bug(format!("unexpected outcome {outcome:?} for step {step:?}")));
                };
                self.ends_known(&ends.into_iter().collect(), now_ms);
                Ok(())
            }
            Step::Flush if matches!(outcome, Outcome::PartlyFlushed { .. }) => {
                let Outcome::PartlyFlushed {
                    reports,
                    undelivered,
                    total,
                } = outcome
                else {
                    return Ok(());
                };
                self.partly_flushed(reports, &undelivered, total, now_ms)
            }
            Step::Begin
            | Step::Send
            | Step::Flush
            | Step::SendOffsets
            | Step::Commit
            | Step::Apply
            | Step::CommitOffsets => self.commit_step_done(&step, outcome, now_ms),
            Step::OpenProducer
            | Step::Settle
            | Step::Claim
            | Step::ClaimClocks
            | Step::ReadBack
            | Step::Rejoin
            | Step::Wait { .. }
            | Step::Hear { .. } => self.plain_step_done(&step, outcome),
            Step::FetchCommitted | Step::ResolveReset | Step::ListChangelogs | Step::Restore(_) | Step::Assign(_) => {
                self.start_up_step_done(&step, outcome, now_ms)
            }
            Step::StandbyOffsets | Step::StandbyChangelogs | Step::Follow(_) => {
                self.standby_step_done(&step, outcome, now_ms)
            }
        }
    }

    pub(in crate::runtime) fn step_failed(&mut self, step: Step, failure: CallFailure, now_ms: i64) -> ProcessResult {
        tracing::debug!(?step, code = failure.code, message = failure.message, class = ?failure.class, attempt = self.producer.retries() + 1, "step failed");
        if failure.class == FailureClass::StaleMember {
            self.producer.evicted();
        }
        if step == Step::Unassign {
            self.partitions.unassign_failed();
        }
        if let Step::Assign(id) = step {
            self.not_assigned(id);
            return self.start_up_failed(failing(&step), failure, now_ms);
        }
        if let Step::Rewind(_) = step {
            self.abort_and_rebuild(AbortReason::Refused);
            return self.start_up_failed(failing(&step), failure, now_ms);
        }
        if step.is_start_up() {
            return self.start_up_failed(failing(&step), failure, now_ms);
        }
        if step.is_of_standbys() {
            self.standbys.failed(&failure, now_ms);
            return Ok(());
        }
        if self.is_transactional() && step.is_in_background() && self.commit.closed.is_none() {
            return self.orphan_failed(&step, failure, now_ms);
        }
        if matches!(
            step,
            Step::Purge | Step::HeartbeatNow | Step::Pause(_) | Step::Resume(_) | Step::ListEnds
        ) {
            tracing::warn!(
                ?step,
                code = failure.code,
                message = failure.message,
                "step failed; skipping it"
            );
            return Ok(());
        }
        if !self.is_transactional() {
            return self.plain_step_failed(step, failure, now_ms);
        }
        self.check_transaction_timeout(now_ms)?;
        match failure.class {
            FailureClass::Retriable if self.may_retry(&step, now_ms) => {
                self.producer.retry();
                self.steps.push_front(step);
                Ok(())
            }
            FailureClass::Stop => Err(stop(&step, failure)),
            _ if step == Step::InitTransactions => Err(stop(&step, failure)),
            // No transaction began, so there is nothing to abort.
            FailureClass::Abortable if !matches!(step, Step::Abort | Step::Begin) => {
                tracing::warn!(
                    ?step,
                    code = failure.code,
                    message = failure.message,
                    epoch = self.commit.epoch,
                    "aborting the transaction; its records will be reprocessed"
                );
                self.abort_and_rebuild(AbortReason::Refused);
                Ok(())
            }
            FailureClass::StaleMember if step != Step::Abort => {
                tracing::info!(
                    code = failure.code,
                    epoch = self.commit.epoch,
                    "aborting the transaction: the group no longer recognizes this member or its epoch"
                );
                self.abort_and_rebuild(AbortReason::StaleMember);
                // A fenced member would otherwise learn it only at its next heartbeat.
                self.steps.push_back(Step::HeartbeatNow);
                Ok(())
            }
            FailureClass::Fenced => self.fenced(failure, now_ms),
            FailureClass::Fatal
            | FailureClass::Retriable
            | FailureClass::Abortable
            | FailureClass::StaleMember
            | FailureClass::Unknown => {
                /// After this many consecutive producers are abandoned, the failure is considered permanent.
                const MAX_ABANDONED: u32 = 100;
                if self.producer.abandon() > MAX_ABANDONED {
                    return Err(stop(&step, failure));
                }
                tracing::warn!(
                    ?step,
                    code = failure.code,
                    message = failure.message,
                    epoch = self.commit.epoch,
                    "recreating the producer; uncommitted records will be reprocessed"
                );
                self.recreate_and_rebuild();
                Ok(())
            }
        }
    }

    /// Checks whether the failed transaction exceeded its timeout. If so, the timeout counts as the cause and the next
    /// transaction gets fewer records.
    fn check_transaction_timeout(&mut self, now_ms: i64) -> ProcessResult {
        let timeout_ms = self.settings.transaction_timeout_ms;
        let Some(open_ms) = self.producer.take_overrun(now_ms, timeout_ms) else {
            return Ok(());
        };
        self.totals.transaction_timeouts += 1;
        let records = self.commit.epoch_size.timed_out();
        self.commit.pipelining.timed_out();
        self.commit.overruns.count(records, self.tasks.len(), timeout_ms)?;
        tracing::warn!(
            open_ms,
            timeout_ms,
            records,
            next = self.commit.epoch_size.limit(),
            "the transaction was open for longer than transaction.timeout.ms; its records will be reprocessed in \
             smaller transactions. Raise transaction.timeout.ms if records take this long to process"
        );
        Ok(())
    }

    /// Handles the failure of a commit call whose epoch was dropped while it was in flight, because the tasks were lost
    /// or must be rebuilt. An abort is already planned; if it cannot resolve the transaction, a new producer does.
    fn orphan_failed(&mut self, step: &Step, failure: CallFailure, now_ms: i64) -> ProcessResult {
        let abort_settles = match failure.class {
            FailureClass::Stop => return Err(stop(step, failure)),
            FailureClass::Abortable | FailureClass::StaleMember => true,
            // The outcome of a commit with no response is unknown, and no other call may follow it.
            FailureClass::Retriable => *step != Step::Commit,
            FailureClass::Fenced => {
                self.detect_duplicate(&failure, now_ms)?;
                false
            }
            FailureClass::Fatal | FailureClass::Unknown => false,
        };
        if !abort_settles {
            self.steps.retain(|step| *step != Step::Abort);
            self.steps.push_front(Step::RecreateProducer);
            self.producer.set_ready(false);
        }
        Ok(())
    }

    /// Returns whether the call may be retried, which is only while the broker's transaction timeout cannot have
    /// expired. A commit or abort is never retried: a client that is still working on the first call may confuse the
    /// two (librdkafka then aborts the process), and a new producer resolves the transaction either way.
    fn may_retry(&mut self, step: &Step, now_ms: i64) -> bool {
        const MAX_RETRIES: u32 = 10_000;
        if matches!(step, Step::Commit | Step::Abort) {
            return false;
        }
        if *step == Step::InitTransactions {
            let since_ms = self.start_ups.failed(INIT, now_ms);
            return now_ms - since_ms < self.settings.task_timeout_ms;
        }
        self.producer.retries() < MAX_RETRIES && self.producer.is_in_time(now_ms, self.settings.transaction_timeout_ms)
    }

    /// Handles a fenced producer: its transaction timed out, the group's leader has evicted the member, or another
    /// process has the same identity. Only the last would go on indefinitely, so it stops the thread.
    fn fenced(&mut self, failure: CallFailure, now_ms: i64) -> ProcessResult {
        let in_time = self.detect_duplicate(&failure, now_ms)?;
        tracing::warn!(
            code = failure.code,
            message = failure.message,
            in_time,
            "the producer was fenced; recreating it and reprocessing uncommitted records"
        );
        self.recreate_and_rebuild();
        Ok(())
    }

    /// Returns whether the producer was fenced before the timeout expired by the local clock.
    fn detect_duplicate(&mut self, failure: &CallFailure, now_ms: i64) -> ProcessResult<bool> {
        let in_time = self.producer.is_in_time(now_ms, self.settings.transaction_timeout_ms);
        if in_time && self.producer.record_fence(now_ms) >= DUEL_FENCES {
            let reason = format!(
                "another process is using the same transactional id ({}); give each process its own state.dir or \
                 process.id",
                failure.message
            );
            return Err(Box::new(Error::TaskMigrated { reason }));
        }

        self.totals.producers_fenced += 1;
        Ok(in_time)
    }

    /// Aborts the transaction and recreates every task from its factories, which also rolls back state outside the
    /// stores.
    pub(in crate::runtime) fn abort_and_rebuild(&mut self, reason: AbortReason) {
        self.producer.abort_reason = reason;
        let kept = self.clear_steps();
        self.drop_uncommitted();
        self.plan_settling(kept);
    }

    pub(super) fn recreate_and_rebuild(&mut self) {
        let kept = self.clear_steps();
        self.drop_uncommitted();
        self.plan_settling(kept.and_recreate());
    }
}

pub(in crate::runtime) fn stop(step: &Step, failure: CallFailure) -> Box<Error> {
    Box::new(Error::Kafka {
        what: format!("{step:?}"),
        code: failure.code,
        message: failure.message,
    })
}
