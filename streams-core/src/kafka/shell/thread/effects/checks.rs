//! Connects the checks for torn commits and lost markers to the clients. Commits are probed on a thread of their own.

use std::sync::mpsc::{self, Receiver, Sender};
use std::time::Duration;

use streams_core_client::deadline::Deadline;
use streams_core_engine::__private::{Blocked, Check, CommitChecks, LostMarkers, Prober};
use streams_core_record::__private::OutputRange;
use streams_core_tools::kafka::__private::ClusterTransactions;

use super::{Clients, no_producer};
use crate::TopicPartition;
use crate::codec::offset_copy::topic_name;
use crate::config::StreamsConfig;
use crate::error::{Error, ProcessResult};
use crate::kafka::group::GroupTarget;
use crate::kafka::shell::cluster::failure_of;
use crate::output::OutputBuffer;
use crate::runtime::{CallFailure, CommittedOffset, FailureClass, StreamThreadCore};

/// How long records wait for a partition whose state is unknown before their transaction is aborted, in milliseconds.
const WAIT_MS: u64 = 5_000;
const PAUSE: Duration = Duration::from_millis(20);

/// The checks of one stream thread.
pub(crate) struct Checks {
    pub(super) commits: CommitChecks,
    pub(super) lost: LostMarkers,
    /// What the flushed transaction has written.
    pub(super) outputs: Vec<OutputRange>,
    prober: Prober,
    config: StreamsConfig,
    target: GroupTarget,
    requests: Sender<Check>,
    /// Each finished check, with the topics that were skipped so far.
    results: Receiver<(Check, Vec<String>)>,
    is_checking: bool,
}

impl Checks {
    /// Starts the thread. It exits when this handle is dropped and any check in progress has ended.
    pub(crate) fn start(
        (name, transactional_id): (&str, &str),
        written: Vec<&str>,
        config: &StreamsConfig,
        target: &GroupTarget,
    ) -> ProcessResult<Self> {
        let ((requests, asked), (answers, results)) = (mpsc::channel::<Check>(), mpsc::channel());
        let (mut logs, mut prober) = (ClusterTransactions::new(config, target), Prober::default());
        let work = move || {
            for mut check in asked {
                check.run(&mut prober, &mut logs);
                let _ = answers.send((check, prober.skipped().keys().cloned().collect()));
            }
        };
        let thread = std::thread::Builder::new().name(format!("{name}-checks")).spawn(work);
        thread.map_err(|error| Error::bug(format!("failed to start the thread that checks commits: {error}")))?;
        let copy = topic_name(&config.application_id);
        Ok(Checks {
            commits: CommitChecks::new(transactional_id),
            lost: LostMarkers::new(written.into_iter().chain([&*copy])),
            outputs: Vec::new(),
            prober: Prober::default(),
            config: config.clone(),
            target: target.clone(),
            requests,
            results,
            is_checking: false,
        })
    }

    /// Returns a client for the stream thread, which needs one too rarely to keep its connections.
    fn logs(&self) -> ClusterTransactions {
        ClusterTransactions::new(&self.config, &self.target)
    }
}

fn failure(class: FailureClass, message: String) -> CallFailure {
    let code = "UNCHECKED_TRANSACTION".to_owned();
    CallFailure { class, code, message }
}

impl Clients {
    /// Fails if the tasks with these offsets would build on a torn commit. The inner error means that there is no verdict yet.
    pub(super) fn check_start(
        &mut self,
        committed: &[(TopicPartition, Option<(i64, String)>)],
        core: &StreamThreadCore,
        now_ms: i64,
    ) -> ProcessResult<Result<(), CallFailure>> {
        let Some(checks) = &mut self.checks else {
            return Ok(Ok(()));
        };
        let mut logs = checks.logs();
        match logs.find_copy(self.cluster.admin()) {
            Ok(copy) => checks.commits.set_copy(copy),
            Err(error) => return Ok(Err(failure_of(&error))),
        }
        let verdict = (checks.commits).check_start(core, committed, (&mut checks.prober, &mut logs), now_ms);
        let verdict = verdict.inspect_err(|_| self.auditor.history.stop_application())?;
        Ok(verdict.map_err(|cause| failure(FailureClass::Retriable, cause)))
    }

    /// Takes the result of a check, starts the next, and ends transactions that have lost their markers.
    pub(in crate::kafka::shell::thread) fn run_checks(
        &mut self,
        core: &mut StreamThreadCore,
        now_ms: i64,
    ) -> ProcessResult {
        let Some(checks) = &mut self.checks else { return Ok(()) };
        if checks.is_checking {
            if let Ok((check, skipped)) = checks.results.try_recv() {
                checks.is_checking = false;
                let finished = checks.commits.finish(check, core, now_ms);
                finished.inspect_err(|_| self.auditor.history.stop_application())?;
                let skipped = checks.prober.skipped().keys().chain(&skipped);
                self.auditor.history.warn_of_unchecked(skipped);
            }
        } else if let Some(check) = checks.commits.due(now_ms) {
            checks.is_checking = true;
            let sent = checks.requests.send(check);
            sent.map_err(|_| Error::bug("the thread that checks commits has exited"))?;
        }
        self.settle(now_ms)
    }

    fn settle(&mut self, now_ms: i64) -> ProcessResult {
        let Some(checks) = (self.checks.as_mut()).filter(|checks| checks.lost.is_due(&checks.commits, now_ms)) else {
            return Ok(());
        };
        let mut logs = checks.logs();
        let settled = (checks.lost).settle(&checks.commits, (&mut checks.prober, &mut logs), now_ms);
        self.auditor.history.warn_of_unchecked(checks.prober.skipped().keys());
        match settled {
            // No task has looked for the manifests yet.
            Err(Blocked::Unprovable(message)) => match logs.find_copy(self.cluster.admin()) {
                Ok(copy) if copy.as_ref() == checks.commits.copy() => return Err(Box::new(Error::Topics { message })),
                Ok(copy) => checks.commits.set_copy(copy),
                Err(error) => tracing::debug!(%error, "failed to look for the copy of the offsets"),
            },
            Err(blocked) => tracing::debug!(?blocked, "an earlier transaction may still be open"),
            Ok(()) => {}
        }
        Ok(())
    }

    /// Ends this producer's pending offsets if they have lost their marker.
    pub(super) fn settle_offsets(&mut self) {
        let Some(checks) = &mut self.checks else { return };
        let mut logs = checks.logs();
        let Ok(copy) = logs.find_copy(self.cluster.admin()) else {
            return;
        };
        checks.commits.set_copy(copy);
        if let Err(blocked) = (checks.lost).settle_offsets(&checks.commits, (&mut checks.prober, &mut logs)) {
            tracing::debug!(?blocked, "pending offsets may have lost their marker");
        }
    }

    /// Prepares a transaction. Returns a failure if it must not begin.
    pub(super) fn before_begin(&mut self, now_ms: i64) -> ProcessResult<Option<CallFailure>> {
        self.settle(now_ms)?;
        Ok(match self.checks.as_mut().map(|checks| checks.lost.begin()) {
            Some(Err(Blocked::Interrupted(cause))) => Some(failure(FailureClass::Fatal, cause)),
            _ => None,
        })
    }

    /// Waits until the records would join no earlier transaction. Returns a failure if they must not be sent.
    #[allow(clippy::disallowed_methods, reason = "a pause between questions to another machine")]
    pub(super) fn before_send(&mut self, core: &StreamThreadCore) -> Option<CallFailure> {
        let checks = self.checks.as_mut()?;
        let is_held = |lost: &mut LostMarkers| core.outboxes().any(|outbox| lost.holds_back(outbox));
        if !is_held(&mut checks.lost) {
            return None;
        }
        let (deadline, mut logs, mut pause) = (Deadline::after_ms(WAIT_MS), checks.logs(), PAUSE);
        loop {
            let inspected = checks.lost.inspect(&checks.commits, (&mut checks.prober, &mut logs));
            match inspected {
                _ if !is_held(&mut checks.lost) => return None,
                Err(Blocked::Waiting(_)) if !deadline.has_passed() => std::thread::sleep(pause),
                Err(Blocked::Waiting(cause) | Blocked::Open(cause)) => {
                    return Some(failure(FailureClass::Abortable, cause));
                }
                _ => {}
            }
            pause = (pause * 2).min(PAUSE * 25);
        }
    }

    /// Marks the offsets of the flushed transaction, and enqueues its manifest.
    pub(super) fn send_manifest(
        &mut self,
        offsets: &mut [CommittedOffset],
        now_ms: i64,
    ) -> ProcessResult<Option<CallFailure>> {
        let Some(checks) = &mut self.checks else {
            return Ok(None);
        };
        let Some((key, value)) = checks
            .commits
            .prepare(&checks.outputs, offsets)
            .map(|manifest| manifest.encode())
        else {
            return Ok(None);
        };
        let mut outbox = OutputBuffer::default();
        let topic = outbox.topic(&topic_name(&self.group_id));
        let pushed = outbox.push(topic, 0, now_ms, Some(key.as_bytes()), Some(&value), [], 0);
        pushed.map_err(|error| Error::bug(error.to_string()))?;
        let sent = self.producer.as_mut().ok_or_else(no_producer)?.send_all(&outbox);
        Ok(sent
            .err()
            .map(|error| failure(FailureClass::Abortable, error.to_string())))
    }
}
