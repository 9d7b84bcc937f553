//! Connects the engine's commit checks to the clients. Commits are probed on a separate thread.

use std::sync::mpsc::{self, Receiver, Sender};

use super::{Clients, no_producer};
use crate::TopicPartition;
use crate::codec::offset_copy::topic_name;
use crate::error::{Error, ProcessResult, bug};
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::conditions::{ConditionKind, Conditions};
use crate::kafka::transaction_logs::ClusterTransactions;
use crate::metrics::RecordingLevel;
use crate::output::OutputBuffer;
use crate::publish::CheckMetrics;
use crate::runtime::commit_check::{Check, CheckIo, CheckStatus, CommitChecks, ProducerEvent, TransactionLogs};
use crate::runtime::{CallFailure, CommittedOffset, FailureClass, StreamThreadCore};

/// The age of an unchecked commit at which the checks count as stalled, in milliseconds.
const STALLED_MS: i64 = 60_000;

/// The checks of one stream thread.
pub(crate) struct Checks {
    pub(super) commits: CommitChecks,
    pub(super) io: CheckClients,
    thread: String,
    metrics: CheckMetrics,
    /// The skipped topics that the status page shows for this thread.
    shown: Vec<String>,
}

pub(super) struct CheckClients {
    /// The stream thread's client.
    logs: ClusterTransactions,
    requests: Sender<Check>,
    results: Receiver<Check>,
}

impl CheckIo for CheckClients {
    fn logs(&mut self) -> &mut dyn TransactionLogs {
        &mut self.logs
    }

    fn submit(&mut self, check: Check) -> ProcessResult {
        // The stream thread needs its connections only around a start or an abort.
        self.logs.disconnect();
        let sent = self.requests.send(check);
        sent.map_err(|_| bug("the thread that checks commits has exited"))
    }

    fn finished(&mut self) -> Option<Check> {
        self.results.try_recv().ok()
    }
}

impl Checks {
    /// Starts the thread. It exits when this handle is dropped and any check in progress has ended.
    pub(crate) fn start(
        thread: String,
        level: RecordingLevel,
        commits: CommitChecks,
        new_client: impl Fn() -> ClusterTransactions,
    ) -> ProcessResult<Self> {
        let ((requests, submitted), (finished, results)) = (mpsc::channel::<Check>(), mpsc::channel());
        let mut logs = new_client();
        let work = move || {
            for mut check in submitted {
                check.run(&mut logs);
                let _ = finished.send(check);
            }
        };
        let spawned = std::thread::Builder::new().name(format!("{thread}-checks")).spawn(work);
        spawned.map_err(|error| bug(format!("failed to start the thread that checks commits: {error}")))?;
        Ok(Checks {
            commits,
            io: CheckClients {
                logs: new_client(),
                requests,
                results,
            },
            metrics: CheckMetrics::new(level, &thread),
            thread,
            shown: Vec::new(),
        })
    }

    /// Publishes whether the checks work, in the metrics, on the status page and in the log.
    pub(crate) fn publish(&mut self, conditions: &Conditions, now_ms: i64) {
        let status = self.commits.status(now_ms);
        // Readers of a condition compare its time with the system clock.
        let system_ms = Clock::new().now_ms();
        for topic in self.shown.iter().filter(|topic| !status.skipped.contains_key(*topic)) {
            conditions.clear(ConditionKind::TopicUnchecked, topic);
        }
        self.shown = status.skipped.keys().cloned().collect();
        for (topic, cause) in &status.skipped {
            let message = format!(
                "cannot check {topic} ({cause}), so a torn commit or a lost marker can go unnoticed; the checks need Read on \
                 every written topic"
            );
            conditions.raise(ConditionKind::TopicUnchecked, topic, &message, system_ms);
        }
        show_stall(&status, &self.thread, conditions, system_ms);
        self.metrics.publish(&status);
    }
}

fn show_stall(status: &CheckStatus, thread: &str, conditions: &Conditions, system_ms: i64) {
    if let Some(cause) = status.cause.as_ref().filter(|_| status.oldest_ms >= STALLED_MS) {
        let seconds = status.oldest_ms / 1_000;
        let message = format!("a commit has been waiting for its check for {seconds} s: {cause}");
        conditions.raise(ConditionKind::CommitChecksStalled, thread, &message, system_ms);
    } else {
        conditions.clear(ConditionKind::CommitChecksStalled, thread);
    }
}

impl Clients {
    /// Fails if the tasks with these offsets would build on a torn commit. The inner error means that there is no verdict yet.
    pub(super) fn check_start(
        &mut self,
        committed: &[(TopicPartition, Option<(i64, String)>)],
        core: &StreamThreadCore,
        now_ms: i64,
    ) -> ProcessResult<Result<(), CallFailure>> {
        let Some(Checks { commits, io, .. }) = &mut self.checks else {
            return Ok(Ok(()));
        };
        let verdict = commits.check_start(core, committed, io.logs(), now_ms);
        verdict.inspect_err(|error| self.stop_all_if_torn(error))
    }

    pub(in crate::kafka::shell::thread) fn run_checks(
        &mut self,
        core: &mut StreamThreadCore,
        now_ms: i64,
    ) -> ProcessResult {
        let Some(Checks { commits, io, .. }) = &mut self.checks else {
            return Ok(());
        };
        commits
            .poll(core, io, now_ms)
            .inspect_err(|error| self.stop_all_if_torn(error))
    }

    fn stop_all_if_torn(&self, error: &Error) {
        if let Error::TornCommit { .. } = error {
            self.auditor.history.stop_application();
        }
    }

    /// Ends this producer's pending offsets if they have lost their marker.
    pub(super) fn settle_offsets(&mut self) {
        if let Some(Checks { commits, io, .. }) = &mut self.checks {
            commits.on_pending_offsets(io.logs());
        }
    }

    pub(super) fn on_producer(&mut self, event: ProducerEvent, now_ms: i64) {
        if let Some(checks) = &mut self.checks {
            checks.commits.on_producer(event, now_ms);
        }
    }

    /// Marks the offsets of the flushed transaction, and enqueues its manifest.
    pub(super) fn send_manifest(
        &mut self,
        offsets: &mut [CommittedOffset],
        now_ms: i64,
    ) -> ProcessResult<Option<CallFailure>> {
        let checks = self.checks.as_mut();
        let Some(record) = checks.and_then(|checks| checks.commits.before_offsets(offsets, now_ms)) else {
            return Ok(None);
        };
        let mut outbox = OutputBuffer::default();
        let topic = outbox.topic(&topic_name(&self.group_id));
        let headers = record
            .headers
            .iter()
            .map(|header| (&*header.key, header.value.as_deref()));
        let pushed = outbox.push(
            topic,
            0,
            now_ms,
            record.key.as_deref(),
            record.value.as_deref(),
            headers,
            0,
        );
        pushed.map_err(|error| bug(error.to_string()))?;
        let sent = self.producer.as_mut().ok_or_else(no_producer)?.send_all(&outbox);
        Ok(sent.err().map(|error| CallFailure {
            class: FailureClass::Abortable,
            code: "UNCHECKED_TRANSACTION".to_owned(),
            message: error.to_string(),
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stalled_checks_are_shown_after_a_minute_until_they_resume() {
        let conditions = Conditions::default();
        let shown = [59_999, 60_000, 0].map(|oldest_ms| {
            let status = CheckStatus {
                oldest_ms,
                cause: Some("no leader".to_owned()),
                ..CheckStatus::default()
            };
            show_stall(&status, "thread-1", &conditions, 0);
            String::from_iter(conditions.current(0).into_iter().map(|condition| condition.message))
        });
        assert_eq!(
            shown,
            ["", "a commit has been waiting for its check for 60 s: no leader", ""]
        );
    }
}
