//! Transaction markers that are lost or have the wrong outcome, and the shipped checks that find them.
//!
//! Every run has the checks, so that an ordinary fault must raise no alarm. After an alarm, an operator stops all instances and
//! repairs the commit. A fault that goes unnoticed leaves a wrong result.

use streams_core::__private::{
    Blocked, CommitChecks, LogCopy, LostMarkers, Marker, MarkerFate, MemoryTransactions, OutputRange, Prober,
};
use streams_core::error::ProcessResult;
use streams_core::runtime::{CommittedOffset, FailureClass, Outcome, StreamThreadCore};
use streams_core::test_driver::{LogRecord, MemoryBroker, TransactionError};
use streams_core::{Error, Headers, TopicPartition};

use super::calls::{Request, failed};
use super::process::{Producer, Thread};
use super::scenario::APPLICATION_ID;
use super::world::World;
use crate::Seeded;

/// The id of the topic with the copy of the offsets.
pub(super) const COPY_ID: [u8; 16] = [1; 16];
/// How long an operator leaves a lost marker to a producer that is not running, in ms.
pub(super) const OPERATOR_MS: i64 = 20_000;
/// How long a torn commit may go unnoticed after the faults have ended, in ms. Slow user code can take most of that.
const FOUND_WITHIN_MS: i64 = 240_000;

/// The checks of one thread.
pub(super) struct Checks {
    commits: CommitChecks,
    pub(super) lost: LostMarkers,
    prober: Prober,
    /// What the flushed transaction has written.
    outputs: Vec<OutputRange>,
}

impl Checks {
    pub(super) fn new(transactional_id: &str, broker: &MemoryBroker) -> Self {
        let mut commits = CommitChecks::new(transactional_id);
        commits.set_copy(Some(copy()));
        Checks {
            commits,
            lost: LostMarkers::new(broker.topic_names()),
            prober: Prober::default(),
            outputs: Vec::new(),
        }
    }

    /// Checks the commits that are due, and ends transactions that have lost their markers.
    pub(super) fn run(&mut self, core: &mut StreamThreadCore, broker: &mut MemoryBroker, now_ms: i64) -> ProcessResult {
        let logs = &mut MemoryTransactions(broker);
        if let Some(mut check) = self.commits.due(now_ms) {
            check.run(&mut self.prober, logs);
            self.commits.finish(check, core, now_ms)?;
        }
        if self.lost.is_due(&self.commits, now_ms)
            && let Err(Blocked::Unprovable(message)) = self.lost.settle(&self.commits, (&mut self.prober, logs), now_ms)
        {
            return Err(Box::new(Error::Topics { message }));
        }
        Ok(())
    }

    /// Returns whether the core's records may be sent.
    pub(super) fn may_send(&mut self, core: &StreamThreadCore, broker: &mut MemoryBroker) -> bool {
        let is_held = |lost: &mut LostMarkers| core.outboxes().any(|outbox| lost.holds_back(outbox));
        for _ in 0..2 {
            if !is_held(&mut self.lost) {
                return true;
            }
            let logs = &mut MemoryTransactions(broker);
            if let Err(Blocked::Waiting(_)) = self.lost.inspect(&self.commits, (&mut self.prober, logs)) {
                // The thread waits for them.
                while broker.write_marker(0) {}
            }
        }
        !is_held(&mut self.lost)
    }

    /// Learns from a response, and may turn it into a failure.
    pub(super) fn on_outcome(
        &mut self,
        (request, outcome): (&Request, &mut Outcome),
        (core, producer): (&StreamThreadCore, &Producer),
        broker: &mut MemoryBroker,
        now_ms: i64,
    ) -> ProcessResult {
        match (request, &outcome) {
            (Request::Committed(_), _) => self.on_offsets(outcome, core, broker, now_ms)?,
            (_, Outcome::Failed(_)) => {}
            (Request::Init { .. }, _) => self.lost.restarted(),
            (Request::Flush { .. }, _) => self.outputs.clone_from(&producer.outputs),
            (Request::End { committed: false, .. }, _) => self.lost.aborted(),
            (Request::End { committed: true, .. }, _) => {
                self.commits.committed(now_ms);
                self.lost.committed();
            }
            _ => {}
        }
        Ok(())
    }

    /// Checks the start of tasks after their offsets were requested.
    fn on_offsets(
        &mut self,
        outcome: &mut Outcome,
        core: &StreamThreadCore,
        broker: &mut MemoryBroker,
        now_ms: i64,
    ) -> ProcessResult {
        let logs = &mut MemoryTransactions(broker);
        let Outcome::Committed(offsets) = outcome else {
            let _ = self.lost.settle_offsets(&self.commits, (&mut self.prober, logs));
            return Ok(());
        };
        match self
            .commits
            .check_start(core, offsets, (&mut self.prober, logs), now_ms)?
        {
            Ok(()) => CommitChecks::remove_marks(offsets),
            Err(cause) => *outcome = failed(FailureClass::Retriable, &cause),
        }
        Ok(())
    }
}

fn copy() -> LogCopy {
    LogCopy::new(APPLICATION_ID, COPY_ID)
}

impl Thread {
    /// Marks the offsets of the flushed transaction, and writes its manifest.
    pub(super) fn write_manifest(
        &mut self,
        offsets: &mut [CommittedOffset],
        broker: &mut MemoryBroker,
        now_ms: i64,
    ) -> Result<(), TransactionError> {
        let Some((checks, session)) = self.checks.as_mut().zip(self.producer.session.as_ref()) else {
            return Ok(());
        };
        let Some((key, value)) = (checks.commits.prepare(&checks.outputs, offsets)).map(|found| found.encode()) else {
            return Ok(());
        };
        let record = LogRecord {
            offset: 0,
            timestamp_ms: now_ms,
            key: Some(key.into_bytes()),
            value: Some(value),
            headers: Headers::default(),
        };
        broker.send(session, &copy().at, record, now_ms).map(drop)
    }
}

/// The marker faults of a run.
#[derive(Debug, Default)]
pub(super) struct MarkerFaults {
    /// Present in the runs that have such faults. It is separate, so that the other draws are unaffected.
    pub(super) rng: Option<Seeded>,
    /// When the last fault was injected.
    last_ms: i64,
}

impl World<'_> {
    /// Returns whether a marker was lost or is wrong, and nobody has repaired that yet.
    pub(super) fn has_marker_fault(&mut self) -> bool {
        let transactions = MemoryTransactions(&mut self.broker);
        !transactions.lost().is_empty() || transactions.wrong().next().is_some()
    }

    /// Sends one of the waiting markers.
    pub(super) fn send_marker(&mut self, which: usize) {
        let may_fail = self.markers.rng.is_some() && self.now_ms < self.profile.until_ms && !self.has_marker_fault();
        let drawn = self.markers.rng.as_mut().filter(|_| may_fail).map(|rng| rng.below(24));
        let (profile, scenario) = (&self.profile, self.scenario);
        // The simulated repair cannot help a reader or a standby that has passed aborted records.
        let is_repairable = |marker: &Marker, broker: &MemoryBroker| match &marker.at {
            Some(at) if scenario.changelogs.iter().any(|log| *log.topic == *at.topic) => profile.has_one_instance(),
            Some(at) => !(scenario
                .sources
                .iter()
                .chain(scenario.plan.global.iter().map(|global| &global.topic)))
            .any(|topic| *topic == at.topic),
            // Only the audit of the Kafka shell finds the loss of first offsets.
            None => {
                let is_committed = |topic: &std::sync::Arc<str>| {
                    (0..broker.partitions(topic).unwrap_or(0))
                        .all(|partition| broker.committed(&TopicPartition::new(&**topic, partition)).is_some())
                };
                profile.has_one_instance() && profile.threads == 1 && scenario.sources.iter().all(is_committed)
            }
        };
        let mut fault = None;
        MemoryTransactions(&mut self.broker).send_marker(which, |marker, broker| {
            let fate = match (drawn, marker.commits) {
                _ if !marker.transactional_id.starts_with(APPLICATION_ID) => None,
                (Some(0..12), false) if marker.at.is_some() => Some((MarkerFate::Lost, "abort marker lost")),
                _ if !is_repairable(marker, broker) => None,
                (Some(0..12), false) => Some((MarkerFate::Lost, "abort marker lost")),
                (Some(0), true) => Some((MarkerFate::Lost, "commit marker lost")),
                (Some(1), true) => Some((MarkerFate::Reversed, "commit torn")),
                _ => None,
            };
            fault = fate.map(|(_, name)| (name, format!("{name}: {} in {:?}", marker.transactional_id, marker.at)));
            fate.map_or(MarkerFate::Written, |(fate, _)| fate)
        });
        if let Some((name, text)) = fault {
            self.markers.last_ms = self.now_ms;
            self.profile.count(name);
            self.note(|| text);
        }
    }

    /// Acts as the operator whom an open transaction has alerted, and fails the run if a torn commit stays unnoticed.
    pub(super) fn watch_markers(&mut self) {
        if self.markers.rng.is_none() || !self.has_marker_fault() {
            return;
        }
        let threads = self
            .instances
            .iter()
            .flat_map(|machine| machine.threads.iter().flatten());
        let running = Vec::from_iter(threads.map(|thread| (&thread.producer.transactional_id, thread.busy_until_ms)));
        let since_ms = (running.iter().map(|(_, until_ms)| *until_ms)).fold(self.profile.until_ms, i64::max);
        let mut transactions = MemoryTransactions(&mut self.broker);
        let is_orphan = |lost: &Marker| running.iter().all(|(id, _)| **id != lost.transactional_id);
        if self.now_ms - self.markers.last_ms > OPERATOR_MS && transactions.lost().iter().any(is_orphan) {
            transactions.write_lost();
        } else if self.healed && self.now_ms - since_ms > FOUND_WITHIN_MS {
            let faults = Vec::from_iter(transactions.wrong().chain(transactions.lost()));
            let faults = Vec::from_iter(faults.iter().map(|marker| (marker.at.clone(), marker.commits)));
            self.fail(format!("a marker fault was neither repaired nor reported: {faults:?}"));
        }
    }

    /// Stops all instances and repairs the commit that one of them has reported.
    pub(super) fn repair_commit(&mut self, error: &Error) {
        if !(MemoryTransactions(&mut self.broker).wrong()).any(|marker| marker.commits) {
            return self.fail(format!("a false alarm: {error}"));
        }
        self.profile.count("torn commit repaired");
        (0..self.instances.len()).for_each(|instance| self.crash(instance));
        // Like the command, the operator first ends what is open.
        self.calls.clear();
        self.end_foreign();
        self.broker.end_overdue(self.now_ms, 0);
        while self.broker.write_marker(0) {}
        let mut transactions = MemoryTransactions(&mut self.broker);
        transactions.write_lost();
        transactions.repair();
    }
}
