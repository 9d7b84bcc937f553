//! Executes the core's effects with librdkafka.

mod checks;
mod delivery;
mod failures;
mod starts;

use streams_state::StateDirectory;

pub(crate) use checks::Checks;
use failures::{done, ended, failed, refused};

use super::committed::{Auditor, CommittedReader};
use super::committer::{CommitCall, Committer, GRACE_MS, ProducerCall, Returned, SLICE_MS};
use super::markers::MarkersWatch;
use super::offsets;
use super::purger::Purger;
use super::size_limits::Sizes;
use crate::error::{Error, ProcessResult, bug};
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::consumer::{AssignedPartition, BatchConsumer};
use crate::kafka::errors::TxnError;
use crate::kafka::group::CommandSender;
use crate::kafka::producer::{GroupIdentity, OffsetCommit, TransactionalProducer};
use crate::kafka::properties::ClientProperties;
use crate::kafka::shell::clock::{Clock, Watch};
use crate::kafka::shell::cluster::Cluster;
use crate::kafka::shell::hooks;
use crate::kafka::shell::restore::restorer::Restorer;
use crate::membership::MembershipCommand;
use crate::runtime::commit_check::ProducerEvent;
use crate::runtime::{CallFailure, CommittedOffset, Effect, FailureClass, Outcome, StreamThreadCore};
use streams_core_client::logins::Logins;
use streams_core_engine::publish::BufferMetrics;

/// The clients of one stream thread.
pub(crate) struct Clients {
    pub(crate) group_id: String,
    pub(crate) consumer: BatchConsumer,
    /// `None` while the committer is using it.
    pub(crate) producer: Option<TransactionalProducer>,
    /// The failed logins of the latest producer.
    pub(crate) producer_logins: Logins,
    pub(crate) committer: Committer,
    pub(crate) purger: Purger,
    /// Present only with transactions.
    pub(crate) markers: Option<MarkersWatch>,
    /// Present only with transactions.
    pub(crate) checks: Option<Checks>,
    /// Whether there are transactions (exactly once).
    pub(crate) transactional: bool,
    pub(crate) producer_config: ClientProperties,
    pub(crate) buffer_metrics: BufferMetrics,
    pub(crate) sizes: Sizes,
    pub(crate) cluster: Cluster,
    /// Whether dropped records were written since this was last taken.
    pub(crate) has_written_drops: bool,
    pub(crate) restorer: Restorer,
    pub(crate) committed: CommittedReader,
    pub(crate) auditor: Auditor,
    pub(crate) membership: CommandSender,
    /// The assignment that is being applied.
    pub(crate) assignment: u64,
    /// The committer's finished calls and their durations in nanoseconds, until they are taken.
    pub(crate) took_ns: Vec<(&'static str, u64)>,
    /// The producer's number for the open epoch.
    pub(crate) producer_epoch: u32,
    /// The core's epoch that `producer_epoch` belongs to. Needed without transactions, where there is no begin step.
    pub(crate) sent_epoch: Option<u32>,
    /// The core's epoch that is being flushed.
    pub(crate) flushing_epoch: u32,
}

impl Clients {
    /// Executes one effect and reports its outcome to the core.
    pub(super) fn perform(&mut self, effect: Effect, core: &mut StreamThreadCore, clock: Clock) -> ProcessResult {
        if let Effect::Restore(job) = effect {
            tracing::trace!(effect = "restore", task_id = %job.task, "submitted an effect");
            self.restorer.submit(job);
            return Ok(());
        }
        // Trace each step, to help diagnose slow commits.
        let traced = tracing::enabled!(tracing::Level::TRACE).then(|| (effect.name(), Watch::start()));
        let now_ms = clock.now_ms();
        let applies = matches!(effect, Effect::Apply { .. });
        let outcome = self.outcome_of(effect, core, now_ms)?;
        if let Some((effect, watch)) = traced {
            tracing::trace!(effect, took_us = watch.elapsed_us(), "executed an effect");
        }
        if let Some(outcome) = outcome {
            // A failed call has often waited, so measure the retry backoff and the transaction's age from when it
            // returned.
            let has_failed = matches!(outcome, Outcome::Failed(_));
            core.on_outcome(outcome, if has_failed { clock.now_ms() } else { now_ms })?;
            if let Some(markers) = self.markers.as_mut().filter(|_| applies && !has_failed) {
                core.watch_markers(|| markers.request_check());
            }
        }
        Ok(())
    }

    /// Returns `None` if the core already has the outcome, or gets it when the committer finishes.
    fn outcome_of(
        &mut self,
        effect: Effect,
        core: &mut StreamThreadCore,
        now_ms: i64,
    ) -> ProcessResult<Option<Outcome>> {
        let outcome = match effect {
            Effect::InitTransactions => self.init(now_ms),
            Effect::OpenProducer => self.open(),
            Effect::RecreateProducer => {
                self.producer = None;
                self.sent_epoch = None;
                self.on_producer(ProducerEvent::Destroyed, now_ms);
                Outcome::Done
            }
            Effect::FetchCommitted { partitions } => self.committed(&partitions, core, now_ms)?,
            Effect::ResolveReset { partitions } => self.starts(&partitions, core),
            Effect::ListChangelogs { partitions } => match self.auditor.check_local_state()? {
                Ok(()) => (self.cluster.changelogs(&partitions)).map_or_else(|e| failed(&e), Outcome::Changelogs),
                Err(failure) => Outcome::Failed(failure),
            },
            Effect::ListEnds { partitions } => self
                .cluster
                .offsets(&partitions, OffsetSpec::Latest, Isolation::ReadUncommitted)
                .map_or_else(|e| failed(&e), |ends| Outcome::Ends(ends.into_iter().collect())),
            Effect::Assign { partitions } => {
                let assigned = partitions.into_iter().map(|a| AssignedPartition {
                    topic: a.topic_partition.topic.to_string(),
                    partition: a.topic_partition.partition,
                    start_offset: a.start_offset,
                    id: a.id,
                    incarnation: a.incarnation,
                });
                done(self.consumer.incremental_assign(&assigned.collect::<Vec<_>>()))
            }
            Effect::Unassign { partitions } => {
                hooks::reach("during-revoke");
                done(self.consumer.incremental_unassign(&partitions))
            }
            Effect::Pause { partitions } => {
                self.consumer.pause(&partitions);
                Outcome::Done
            }
            Effect::Resume { partitions } => {
                self.consumer.resume(&partitions);
                Outcome::Done
            }
            Effect::BeginTransaction => self.begin(now_ms)?,
            Effect::Send { epoch } => {
                if !self.transactional && self.sent_epoch != Some(epoch) {
                    match self.producer()?.begin() {
                        Ok(number) => (self.producer_epoch, self.sent_epoch) = (number, Some(epoch)),
                        Err(error) => return Ok(Some(refused(&error))),
                    }
                }
                return self.send(core);
            }
            Effect::Flush { epoch } => {
                self.flushing_epoch = epoch;
                return self.hand_over(ProducerCall::Flush);
            }
            Effect::SendOffsets { mut offsets, group, .. } => {
                if let Some(failure) = self.send_manifest(&mut offsets, now_ms)? {
                    return Ok(Some(Outcome::Failed(failure)));
                }
                self.auditor.committing(&offsets);
                let identity = GroupIdentity {
                    group_id: self.group_id.clone(),
                    member_id: group.member_id,
                    member_epoch: group.member_epoch,
                    instance_id: None,
                };
                let offsets: Vec<OffsetCommit> = offsets.into_iter().map(commit_of).collect();
                return self.hand_over(ProducerCall::SendOffsets(offsets, identity));
            }
            Effect::CommitTransaction { .. } => return self.hand_over(ProducerCall::Commit),
            Effect::CommitOffsets { offsets, group } => {
                hooks::reach("before-offsets");
                self.auditor.committing(&offsets);
                let request = offsets::request_of(&self.group_id, offsets, group);
                let call = CommitCall::Offsets(self.membership.offsets(), request);
                return self.committer.submit(call).map(|()| None);
            }
            Effect::Rejoin => {
                let member_id = StateDirectory::fresh_member_id();
                self.membership.send(MembershipCommand::Rejoin { member_id });
                Outcome::Done
            }
            Effect::AbortTransaction => {
                let aborted = self.producer()?.abort(SLICE_MS);
                ended(aborted.inspect(|()| self.on_producer(ProducerEvent::Aborted, now_ms)))
            }
            Effect::Apply { .. } => {
                core.apply(now_ms)?;
                hooked("after-apply", Outcome::Done)
            }
            Effect::Acknowledge { tasks, standbys } => {
                hooks::reach("before-acknowledge");
                self.membership.owned(self.assignment, tasks, standbys);
                Outcome::Done
            }
            Effect::HeartbeatNow => {
                self.membership.send(MembershipCommand::HeartbeatNow);
                Outcome::Done
            }
            Effect::Purge { before } => {
                self.purger.purge(self.cluster.admin(), before);
                Outcome::Done
            }
            Effect::Restore(_) => return Err(bug("a restore effect has no outcome")),
        };
        Ok(Some(outcome))
    }

    /// Submits a call to the committer. [`await_commit`](Self::await_commit) collects the result.
    fn hand_over(&mut self, call: ProducerCall) -> ProcessResult<Option<Outcome>> {
        let producer = self.producer.take().ok_or_else(no_producer)?;
        self.committer
            .submit(CommitCall::Producer(producer, call))
            .map(|()| None)
    }

    /// Waits up to `timeout_ms` for the committer's call and reports its outcome to the core. Returns whether a call
    /// finished. Also reports the status of the last commit's markers.
    pub(super) fn await_commit(
        &mut self,
        core: &mut StreamThreadCore,
        timeout_ms: u64,
        now_ms: impl Fn() -> i64,
    ) -> ProcessResult<bool> {
        if let Some(are_written) = self.markers.as_mut().and_then(MarkersWatch::take_result) {
            core.on_markers(are_written, now_ms());
        }
        let mut finished = match timeout_ms {
            0 => self.committer.try_finished()?,
            _ => self.committer.wait_finished(timeout_ms)?,
        };
        if let Some(call) = self.committer.overdue() {
            finished = self.committer.wait_finished(GRACE_MS)?;
            if finished.is_none() {
                return core.on_outcome(self.give_up(call)?, now_ms()).map(|()| true);
            }
        }
        let Some(finished) = finished else { return Ok(false) };
        self.took_ns.push((finished.name, finished.took_ns));
        let outcome = match finished.returned {
            Returned::Producer(producer, call, result) => {
                self.producer = Some(producer);
                match (call, result) {
                    (ProducerCall::Flush, Ok(())) => self.flushed(core, now_ms())?,
                    // librdkafka holds back the remaining records of a failed transaction until they time out.
                    (ProducerCall::Flush, Err(_)) if self.has_failed_delivery()? => self.flushed(core, now_ms())?,
                    (ProducerCall::SendOffsets(..), Ok(())) => {
                        Some(hooked("after-offsets-sent-before-commit", Outcome::Done))
                    }
                    (ProducerCall::Commit, Ok(())) => {
                        self.auditor.committed();
                        self.on_producer(ProducerEvent::Committed, now_ms());
                        Some(hooked("after-commit-before-apply", Outcome::Done))
                    }
                    (_, Err(error)) => Some(self.refused(&error)),
                }
            }
            Returned::Offsets(Ok(())) => {
                self.auditor.committed();
                Some(hooked("after-offsets", Outcome::Done))
            }
            Returned::Offsets(Err(failure)) => Some(Outcome::Failed(failure)),
        };
        if let Some(outcome) = outcome {
            core.on_outcome(outcome, now_ms())?;
        }
        Ok(true)
    }

    /// Abandons the call in flight. A producer that is stuck in it is replaced. For an offset commit without a
    /// producer, the outcome is simply unknown.
    fn give_up(&mut self, call: &str) -> ProcessResult<Outcome> {
        self.committer.give_up()?;
        Ok(Outcome::Failed(CallFailure {
            class: match self.producer {
                Some(_) => FailureClass::Unknown,
                None => FailureClass::Fatal,
            },
            code: "_TIMED_OUT".to_owned(),
            message: format!("{call} did not return in time and was abandoned"),
        }))
    }

    fn producer(&self) -> ProcessResult<&TransactionalProducer> {
        self.producer.as_ref().ok_or_else(no_producer)
    }

    fn new_producer(&mut self) -> Result<TransactionalProducer, TxnError> {
        let config = self.sizes.producer(&mut self.cluster, &self.producer_config);
        let producer = TransactionalProducer::new(self.producer_config.with(config))?;
        self.producer_logins = producer.logins().clone();
        Ok(producer.with_buffer_metrics(&self.buffer_metrics))
    }

    fn init(&mut self, now_ms: i64) -> Outcome {
        let made = match self.producer.take() {
            Some(producer) => Ok(producer),
            None => self.new_producer(),
        };
        match made {
            Ok(producer) => {
                let ready = producer.init_transactions(SLICE_MS);
                let ready = ready.inspect(|()| self.on_producer(ProducerEvent::Initialized, now_ms));
                self.producer = Some(producer);
                ready.map_or_else(|error| self.refused(&error), |()| Outcome::Done)
            }
            Err(error) => refused(&error),
        }
    }

    fn begin(&mut self, now_ms: i64) -> ProcessResult<Outcome> {
        if let Some(Checks { commits, io, .. }) = &mut self.checks
            && let Err(failure) = commits.before_begin(io, now_ms)?
        {
            return Ok(Outcome::Failed(failure));
        }
        let begun = self.producer()?.begin();
        Ok(ended(begun.map(|epoch| self.producer_epoch = epoch)))
    }

    /// Creates the producer if there is none. A non-transactional producer needs no further initialization.
    fn open(&mut self) -> Outcome {
        if self.producer.is_some() {
            return Outcome::Done;
        }
        match self.new_producer() {
            Ok(producer) => {
                self.producer = Some(producer);
                Outcome::Done
            }
            Err(error) => refused(&error),
        }
    }
}

fn no_producer() -> Box<Error> {
    bug("the stream thread has no producer")
}

fn commit_of(offset: CommittedOffset) -> OffsetCommit {
    OffsetCommit {
        topic: offset.topic_partition.topic.to_string(),
        partition: offset.topic_partition.partition,
        offset: offset.offset,
        leader_epoch: offset.leader_epoch,
        metadata: offset.metadata,
    }
}

fn hooked(point: &str, outcome: Outcome) -> Outcome {
    if !hooks::reach(point) {
        return outcome;
    }
    Outcome::Failed(CallFailure {
        class: FailureClass::Fatal,
        code: "TEST_HOOK".to_owned(),
        message: format!("injected failure at {point}"),
    })
}
