//! Drives the shipped commit checks of one thread. A check can finish late, or fail.

use streams_core::TopicPartition;
use streams_core::codec::offset_copy::topic_name;
use streams_core::error::ProcessResult;
use streams_core::runtime::commit_check::{Check, CheckIo, CommitChecks, ProducerEvent, TransactionLogs};
use streams_core::runtime::{CallFailure, CommittedOffset, Outcome};
use streams_core::test_driver::{MemoryBroker, MemoryTransactions, TransactionError};

use super::calls::Request;
use super::process::Thread;
use super::scenario::APPLICATION_ID;
use super::world::World;
use crate::Seeded;

/// The longest time for which a check is delayed before its requests, and again after them, in ms.
const DELAY_MS: u64 = 2_000;

/// The checks of one thread.
pub(super) struct Checks {
    commits: CommitChecks,
    background: Option<Background>,
}

/// A submitted check.
struct Background {
    check: Check,
    /// When it sends its requests, unless it has.
    runs_ms: Option<i64>,
    returns_ms: i64,
    fails: bool,
}

struct Io<'w> {
    logs: MemoryTransactions<'w>,
    background: &'w mut Option<Background>,
    /// Present while faults are injected.
    rng: Option<&'w mut Seeded>,
    now_ms: i64,
}

impl CheckIo for Io<'_> {
    fn logs(&mut self) -> &mut dyn TransactionLogs {
        &mut self.logs
    }

    fn submit(&mut self, check: Check) -> ProcessResult {
        let (mut runs_ms, mut returns_ms, mut fails) = (self.now_ms, self.now_ms, false);
        if let Some(rng) = &mut self.rng
            && rng.below(3) == 0
        {
            runs_ms += rng.below(DELAY_MS).cast_signed();
            returns_ms = runs_ms + rng.below(DELAY_MS).cast_signed();
            fails = rng.below(3) == 0;
        }
        *self.background = Some(Background {
            check,
            runs_ms: Some(runs_ms),
            returns_ms,
            fails,
        });
        Ok(())
    }

    fn finished(&mut self) -> Option<Check> {
        let background = self.background.as_mut()?;
        if background.runs_ms.take_if(|runs_ms| *runs_ms <= self.now_ms).is_some() {
            self.logs.set_down(background.fails);
            background.check.run(&mut self.logs);
            self.logs.set_down(false);
        }
        let finished = self
            .background
            .take_if(|background| background.returns_ms <= self.now_ms);
        finished.map(|background| background.check)
    }
}

impl Checks {
    pub(super) fn new(transactional_id: &str, broker: &MemoryBroker) -> Self {
        Checks {
            commits: CommitChecks::new(APPLICATION_ID, transactional_id, &Vec::from_iter(broker.topic_names())),
            background: None,
        }
    }

    /// Returns whether they still skip a topic that was denied.
    pub(super) fn skip_a_topic(&self) -> bool {
        !self.commits.status(0).skipped.is_empty()
    }
}

impl World<'_> {
    fn check_io<'w>(&'w mut self, background: &'w mut Option<Background>) -> Io<'w> {
        Io {
            logs: MemoryTransactions(&mut self.broker),
            background,
            rng: self
                .markers
                .check_rng
                .as_mut()
                .filter(|_| self.now_ms < self.profile.until_ms),
            now_ms: self.now_ms,
        }
    }

    pub(super) fn poll_checks(&mut self, thread: &mut Thread, clock_ms: i64) -> ProcessResult {
        let Some(Checks { commits, background }) = &mut thread.checks else {
            return Ok(());
        };
        commits.poll(&mut thread.core, &mut self.check_io(background), clock_ms)
    }

    pub(super) fn before_begin(&mut self, thread: &mut Thread, clock_ms: i64) -> ProcessResult<Outcome> {
        let Some(Checks { commits, background }) = &mut thread.checks else {
            return Ok(Outcome::Done);
        };
        let begun = commits.before_begin(&mut self.check_io(background), clock_ms)?;
        Ok(begun.map_or_else(Outcome::Failed, |()| Outcome::Done))
    }

    pub(super) fn before_send(&mut self, thread: &mut Thread) -> Result<(), CallFailure> {
        let Some(Checks { commits, background }) = &mut thread.checks else {
            return Ok(());
        };
        commits.before_send(&thread.core, &mut self.check_io(background))
    }
}

impl Thread {
    pub(super) fn on_producer(&mut self, event: ProducerEvent, clock_ms: i64) {
        if let Some(checks) = &mut self.checks {
            checks.commits.on_producer(event, clock_ms);
        }
    }

    /// Passes a response to the checks, which may turn it into a failure.
    pub(super) fn check_outcome(
        &mut self,
        request: &Request,
        outcome: &mut Outcome,
        broker: &mut MemoryBroker,
        clock_ms: i64,
    ) -> ProcessResult {
        let Some(Checks { commits, .. }) = &mut self.checks else {
            return Ok(());
        };
        let logs = &mut MemoryTransactions(broker);
        match (request, &mut *outcome) {
            (_, Outcome::Committed(offsets)) => match commits.check_start(&self.core, offsets, logs, clock_ms)? {
                Ok(()) => CommitChecks::remove_marks(offsets),
                Err(failure) => *outcome = Outcome::Failed(failure),
            },
            (Request::Committed(_), _) => commits.on_pending_offsets(logs),
            (_, Outcome::Failed(_)) => {}
            (Request::Init { .. }, _) => commits.on_producer(ProducerEvent::Initialized, clock_ms),
            (Request::Flush { .. }, _) => commits.on_flushed(&self.producer.outputs),
            (Request::End { committed: false, .. }, _) => commits.on_producer(ProducerEvent::Aborted, clock_ms),
            (Request::End { committed: true, .. }, _) => commits.on_producer(ProducerEvent::Committed, clock_ms),
            _ => {}
        }
        Ok(())
    }

    /// Marks the offsets of the flushed transaction, and writes its manifest.
    pub(super) fn write_manifest(
        &mut self,
        offsets: &mut [CommittedOffset],
        broker: &mut MemoryBroker,
        now_ms: i64,
    ) -> Result<(), TransactionError> {
        if let Some((checks, session)) = self.checks.as_mut().zip(self.producer.session.as_ref())
            && let Some(record) = checks.commits.before_offsets(offsets, now_ms)
        {
            broker.send(
                session,
                &TopicPartition::new(topic_name(APPLICATION_ID), 0),
                record,
                now_ms,
            )?;
        }
        Ok(())
    }
}
