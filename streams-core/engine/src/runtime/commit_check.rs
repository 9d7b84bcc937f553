//! Checks that every partition of a transaction ends the same way, which Kafka does not always ensure.
//!
//! [`CommitChecks`] owns the checks of one stream thread, and [`repair`] completes a torn commit. Both rely on these invariants:
//!
//! 1. A transaction's [`Manifest`](crate::codec::Manifest) is acknowledged after all its records, and before
//!    its offsets are sent. A transaction with a manifest can therefore always be completed.
//! 2. An outcome is committed, aborted, or [unknown with a reason](End). Unknown counts as neither of the others. It raises no
//!    alarm, writes no marker, gives up no record, and is never called exact.
//! 3. A commit is torn if it is committed in one place and aborted in another.
//! 4. An offset's `checked` mark passes a commit when no outcome is left to wait for. It does not prove an outcome.
//! 5. A task starts only after the commits from its `checked` mark on were probed.
//! 6. After an abort or a restart, a producer writes to a partition only when none of its transactions is open there.
//!    That includes the group's offsets, unless their outcome is unknown.

mod background;
mod commit;
mod logs;
mod lost_markers;
mod offsets;
mod open_records;
mod pending_offsets;
mod probe;
mod refusals;
pub mod repair;
mod survey;
#[cfg(test)]
mod tests;
mod unchecked;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};

pub use background::Check;
pub use commit::{Commit, End};
pub use logs::{Decision, GroupState, LogCopy, Missing, Reach, TopicIds, TransactionLogs, walk};
pub use survey::Survey;

use super::core::StreamThreadCore;
use super::slot::Slot;
use super::{CallFailure, FailureClass};
use crate::TopicPartition;
use crate::codec::offset_copy::topic_name;
use crate::codec::{CommitMarks, CommitMetadata, OutputRange};
use crate::error::{Error, ProcessResult};
use crate::log_record::LogRecord;
use crate::record::CommittedOffset;
use crate::topology::TopologyPlan;
use logs::Blocked;
use lost_markers::LostMarkers;
use offsets::{Committed, Offsets};
use pending_offsets::Occasion;
use refusals::Refusals;
use unchecked::Unchecked;

/// How long a transaction waits to begin, or its records to be sent, while an earlier one may be open, in milliseconds.
const WAIT_MS: i64 = 5_000;

/// The growing pauses between the attempts of such a wait.
struct Backoff {
    deadline_ms: i64,
    pause_ms: u32,
}

impl Backoff {
    fn new(logs: &dyn TransactionLogs) -> Self {
        Backoff {
            deadline_ms: logs.now_ms() + WAIT_MS,
            pause_ms: 20,
        }
    }

    /// Pauses, or returns `false` if the time is up.
    fn pause(&mut self, logs: &mut dyn TransactionLogs) -> bool {
        if logs.now_ms() >= self.deadline_ms {
            return false;
        }
        logs.pause(self.pause_ms);
        self.pause_ms = (self.pause_ms * 2).min(500);
        true
    }
}

/// What a driver provides for the checks.
pub trait CheckIo {
    /// Returns a client whose requests block the stream thread.
    fn logs(&mut self) -> &mut dyn TransactionLogs;

    /// [Runs](Check::run) a check in the background.
    ///
    /// # Errors
    /// Fails if no check can run any more.
    fn submit(&mut self, check: Check) -> ProcessResult;

    /// Returns that check once it has run.
    fn finished(&mut self) -> Option<Check>;
}

/// What has happened to the thread's producer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProducerEvent {
    /// It has initialized its transactions.
    Initialized,
    /// Its commit has returned success.
    Committed,
    /// Its abort has returned success.
    Aborted,
    /// It was destroyed.
    Destroyed,
}

/// Whether the checks of a thread work.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CheckStatus {
    /// The age of the oldest commit that is not checked yet, in milliseconds, or 0.
    pub oldest_ms: i64,
    /// The reason why that commit is still waiting.
    pub cause: Option<String>,
    /// The topics that cannot be checked, each with the reason.
    pub skipped: BTreeMap<String, String>,
}

/// The checks of one stream thread, for torn commits and for lost markers.
pub struct CommitChecks {
    application_id: String,
    /// The last plan whose topics were added to `inputs`.
    plan: Weak<TopologyPlan>,
    /// The topics that the thread reads, or has read.
    inputs: BTreeSet<Arc<str>>,
    unchecked: Unchecked,
    lost: LostMarkers,
    refusals: Refusals,
    /// The ids of the written topics, as last read.
    topic_ids: TopicIds,
    /// What the flushed transaction has written.
    outputs: Vec<OutputRange>,
    is_checking: bool,
    checked_ms: i64,
    refreshed_ms: i64,
    /// The reason why the last check was incomplete.
    failure: Option<Missing>,
}

impl CommitChecks {
    /// Creates the checks of a producer that is not initialized yet, and that writes at least these topics.
    #[must_use]
    pub fn new(application_id: &str, transactional_id: &str, topics: &[&str]) -> Self {
        let copy_topic = topic_name(application_id);
        CommitChecks {
            unchecked: Unchecked::new(transactional_id),
            lost: LostMarkers::new(topics.iter().copied().chain([&*copy_topic])),
            application_id: application_id.to_owned(),
            plan: Weak::new(),
            inputs: BTreeSet::new(),
            refusals: Refusals::default(),
            topic_ids: TopicIds::new(),
            outputs: Vec::new(),
            is_checking: false,
            checked_ms: 0,
            refreshed_ms: 0,
            failure: None,
        }
    }

    /// Sets the topic that receives the manifests, after it was created. Without one, nothing is checked.
    pub fn set_copy(&mut self, copy: LogCopy) {
        self.unchecked.set_copy(Some(copy));
    }

    /// Adds the inputs of a plan, which changes with the topics that match a pattern.
    fn add_inputs(&mut self, plan: &Arc<TopologyPlan>) {
        if self.plan.as_ptr() != Arc::as_ptr(plan) {
            self.plan = Arc::downgrade(plan);
            for sub in &plan.subtopologies {
                self.inputs.extend(sub.source_topics.keys().cloned());
            }
        }
    }

    fn find_copy(&mut self, logs: &mut dyn TransactionLogs) -> Result<(), Missing> {
        let copy_topic = topic_name(&self.application_id);
        // An output whose metadata is unavailable must not keep the copy from being found.
        self.topic_ids = match logs.topic_ids(&Vec::from_iter(self.lost.topics())) {
            Ok(ids) => ids,
            Err(_) => logs.topic_ids(&[&copy_topic])?,
        };
        self.unchecked.set_copy(LogCopy::among(&copy_topic, &self.topic_ids));
        Ok(())
    }

    /// Checks the transactions that the tasks with these stable offsets would build on. The inner error means that there is no
    /// verdict yet.
    ///
    /// # Errors
    /// Fails if one of them is torn.
    pub fn check_start(
        &mut self,
        core: &StreamThreadCore,
        committed: &[Committed],
        logs: &mut dyn TransactionLogs,
        now_ms: i64,
    ) -> ProcessResult<Result<(), CallFailure>> {
        self.add_inputs(&core.plan);
        let retry = |cause: String| Ok(Err(failure(FailureClass::Retriable, cause)));
        let (survey, unanswered) = match self.survey_start(committed, logs) {
            Ok(found) => found,
            Err(missing) => (Survey::default(), Some(missing)),
        };
        if let Some(torn) = survey.torn().next() {
            return Err(torn_error(core, torn));
        }
        if let Some(cause) = unanswered {
            return retry(format!("cannot check the last transactions: {cause}"));
        }
        if let Some(open) = survey.unfinished().next() {
            return retry(format!(
                "{open}. If that lasts, Kafka has lost a marker; {}",
                remedy(core)
            ));
        }
        self.refusals.extend(&survey.refusals);
        self.unchecked.start(committed, survey, now_ms);
        Ok(Ok(()))
    }

    /// Probes the transactions of starting tasks. Also returns the reason if some must be probed again.
    fn survey_start(
        &mut self,
        committed: &[Committed],
        logs: &mut dyn TransactionLogs,
    ) -> Result<(Survey, Option<Missing>), Missing> {
        self.find_copy(logs)?;
        let Some(copy) = self.unchecked.copy() else {
            return Ok((Survey::default(), None));
        };
        let mut survey = Survey::read(copy, Offsets::of_inputs(committed, copy), logs)?;
        self.unchecked.add_reports(&mut survey.commits);
        let mut unanswered = probe::probe(&mut survey.commits, &copy.at, &mut survey.refusals, logs).err();
        if offsets::confirm(&mut survey.commits, copy, logs) {
            unanswered.get_or_insert(Missing::Unavailable("the offsets have changed".to_owned()));
        }
        Ok((survey, unanswered))
    }

    /// Removes the marks from offsets that were read, so that no task takes them for clocks.
    pub fn remove_marks(committed: &mut [(TopicPartition, Option<(i64, String)>)]) {
        for (_, text) in committed.iter_mut().filter_map(|(_, found)| found.as_mut()) {
            if CommitMetadata::decode(text).is_ok_and(|metadata| CommitMarks::of(&metadata).is_some()) {
                offsets::edit(text, CommitMarks::remove_from);
            }
        }
    }

    /// Ends this producer's pending offsets if they have lost their marker. Call it when offsets have been pending for seconds.
    pub fn on_pending_offsets(&mut self, logs: &mut dyn TransactionLogs) {
        let found = self.find_copy(logs).map_err(Blocked::from);
        if let Err(blocked) = found.and_then(|()| self.settle_offsets(Occasion::LongPending, logs)) {
            tracing::debug!(%blocked, "pending offsets may have lost their marker");
        }
    }

    /// Ends this producer's pending offsets, if it has any and their outcome is proven.
    fn settle_offsets(&mut self, occasion: Occasion, logs: &mut dyn TransactionLogs) -> Result<(), Blocked> {
        if !self.lost.may_have_pending_offsets(occasion) {
            return Ok(());
        }
        let found = pending_offsets::find(&self.application_id, &self.inputs, &self.unchecked, occasion, logs)?;
        self.lost.end_offsets(found, occasion, logs)
    }

    /// Records what has happened to the producer.
    pub fn on_producer(&mut self, event: ProducerEvent, now_ms: i64) {
        self.unchecked.on_producer(event, now_ms);
        self.lost.on_producer(event);
    }

    /// Prepares a transaction. The inner error means that it must not begin.
    ///
    /// # Errors
    /// Fails if a marker is lost and its outcome is unknown.
    pub fn before_begin(&mut self, io: &mut dyn CheckIo, now_ms: i64) -> ProcessResult<Result<(), CallFailure>> {
        self.settle_if_due(io, now_ms)?;
        let logs = io.logs();
        let mut backoff = Backoff::new(logs);
        while let Err(Blocked::Waiting(cause)) = self.settle_offsets(Occasion::AbortOrRestart, logs) {
            if !backoff.pause(logs) {
                return Ok(Err(failure(FailureClass::Retriable, cause)));
            }
        }
        // This also fails if a marker for the offsets was interrupted.
        let begun = self.lost.begin();
        Ok(begun.map_err(|blocked| failure(FailureClass::Fatal, blocked.to_string())))
    }

    /// Waits until the core's records would join no earlier transaction.
    ///
    /// # Errors
    /// Fails if they must not be sent.
    pub fn before_send(&mut self, core: &StreamThreadCore, io: &mut dyn CheckIo) -> Result<(), CallFailure> {
        if !self.holds_back(core) {
            return Ok(());
        }
        let logs = io.logs();
        let mut backoff = Backoff::new(logs);
        loop {
            let inspected = self.lost.inspect(&mut self.unchecked, &mut self.refusals, logs);
            match inspected {
                _ if !self.holds_back(core) => return Ok(()),
                Err(Blocked::Waiting(_)) if backoff.pause(logs) => {}
                Err(blocked) => return Err(failure(FailureClass::Abortable, blocked.to_string())),
                // The records go to a topic that was not listed yet.
                Ok(()) => {}
            }
        }
    }

    fn holds_back(&mut self, core: &StreamThreadCore) -> bool {
        core.outboxes().any(|outbox| self.lost.holds_back(outbox))
    }

    /// Records what the transaction has written, after its flush.
    pub fn on_flushed(&mut self, outputs: &[OutputRange]) {
        outputs.clone_into(&mut self.outputs);
    }

    /// Marks the offsets of the flushed transaction, and returns its manifest if it needs one. That record must be acknowledged
    /// in the copy of the offsets before the offsets are sent.
    pub fn before_offsets(&mut self, offsets: &mut [CommittedOffset], now_ms: i64) -> Option<LogRecord> {
        let manifest = self.unchecked.prepare(&self.outputs, offsets, &self.topic_ids)?;
        Some(survey::record_of(manifest, now_ms))
    }

    /// Takes the result of a check, starts the next, and ends transactions that have lost their markers. Call it in every round.
    ///
    /// # Errors
    /// Fails if a commit is torn, or if a marker is lost and its outcome is unknown.
    pub fn poll(&mut self, core: &mut StreamThreadCore, io: &mut dyn CheckIo, now_ms: i64) -> ProcessResult {
        self.add_inputs(&core.plan);
        if let Some(check) = self.next_check(now_ms) {
            io.submit(check)?;
        }
        if self.is_checking
            && let Some(check) = io.finished()
        {
            self.finish(check, now_ms).map_err(|torn| torn_error(core, &torn))?;
            if self.unchecked.take_recommit(now_ms) {
                for slot in core.tasks.values_mut() {
                    if let Slot::Running(task) = slot {
                        task.commit_offsets_again();
                    }
                }
            }
        }
        self.settle_if_due(io, now_ms)
    }

    fn settle_if_due(&mut self, io: &mut dyn CheckIo, now_ms: i64) -> ProcessResult {
        if self.lost.is_due(&self.unchecked, now_ms) {
            let settled = self.settle(io.logs(), now_ms);
            match settled.and_then(|()| self.settle_offsets(Occasion::AbortOrRestart, io.logs())) {
                Err(Blocked::Unproven(message)) => return Err(Box::new(Error::Topics { message })),
                Err(blocked) => tracing::debug!(%blocked, "an earlier transaction may still be open"),
                Ok(()) => {}
            }
        }
        Ok(())
    }

    /// Ends the producer's earlier transactions that have lost their markers. The error says why a partition is still in doubt.
    fn settle(&mut self, logs: &mut dyn TransactionLogs, now_ms: i64) -> Result<(), Blocked> {
        let Some(open) = self
            .lost
            .find_lost(&mut self.unchecked, &mut self.refusals, logs, now_ms)?
        else {
            return Ok(());
        };
        // No task may have looked for the copy yet.
        self.find_copy(logs)?;
        self.lost.replace(&open, &self.unchecked, logs, now_ms)
    }

    /// Returns whether the checks work.
    #[must_use]
    pub fn status(&self, now_ms: i64) -> CheckStatus {
        let mut status = CheckStatus {
            skipped: self.refusals.by_topic(),
            ..CheckStatus::default()
        };
        if let Some(oldest) = self.unchecked.oldest() {
            status.oldest_ms = (now_ms - oldest.since_ms).max(0);
            status.cause = Some(match &self.failure {
                Some(failure) => failure.to_string(),
                None => oldest.commit.to_string(),
            });
        }
        status
    }
}

fn failure(class: FailureClass, message: String) -> CallFailure {
    let code = "UNCHECKED_TRANSACTION".to_owned();
    CallFailure { class, code, message }
}

fn remedy(core: &StreamThreadCore) -> String {
    let command = core.guards().command("txn repair", &core.plan);
    format!("stop all instances, run `{command} --apply`, and start them again")
}

fn torn_error(core: &StreamThreadCore, commit: &Commit) -> Box<Error> {
    Box::new(Error::TornCommit {
        transaction: commit.to_string(),
        remedy: remedy(core) + commit.rewind_advice(),
    })
}
