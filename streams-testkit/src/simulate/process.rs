//! Processes and their stream threads: the state that a crash loses.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use streams_core::runtime::{CopyTracker, ThreadLoop};

use streams_core::TopicPartition;
use streams_core::codec::{OutputRange, offset_copy};
use streams_core::membership::classic::ProcessInventory;
use streams_core::membership::{MembershipCommand, MembershipEvent};
use streams_core::output::ANY_PARTITION;
use streams_core::runtime::{FailureLog, GlobalCore, Reports, RetainedStores, StreamThreadCore, Undelivered};
use streams_core::stores::GlobalStores;
use streams_core::test_driver::{
    LogRecord, MemoryBroker, MemoryConsumer, ProducerSession, TransactionError, any_partition, log_record,
};
use streams_state::MemoryDisk;

use super::checks::Checks;
use super::ends::SIMULATED;
use super::group::Membership;
use super::restorer::Restorer;
use super::scenario::APPLICATION_ID;
use crate::Seeded;

/// Names a stream thread in one life of its process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Key {
    pub(super) instance: usize,
    pub(super) life: u32,
    pub(super) thread: usize,
    /// How often the thread was replaced in this life.
    pub(super) turn: u32,
}

impl std::fmt::Display for Key {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "i{}t{}.{}", self.instance, self.thread, self.life)?;
        match self.turn {
            0 => Ok(()),
            turn => write!(f, ".{turn}"),
        }
    }
}

/// A machine: its disk and identity outlive the processes on it.
pub(super) struct Instance {
    pub(super) number: usize,
    pub(super) life: u32,
    pub(super) disk: MemoryDisk,
    /// Of the identity, which is new when the disk is.
    pub(super) identity: u32,
    /// An identity copied from another instance.
    pub(super) borrowed: Option<String>,
    pub(super) up: bool,
    pub(super) stopping: bool,
    pub(super) start_planned: bool,
    /// It starts no earlier.
    pub(super) starts_after_ms: i64,
    pub(super) paused_until_ms: i64,
    pub(super) threads_stalled_until_ms: i64,
    /// How far its clock is off, ms.
    pub(super) clock_offset_ms: i64,
    pub(super) disk_is_full: bool,
    /// Writes of it fail now and then.
    pub(super) writes_fail: bool,
    /// The disk was full or failed during this incarnation, which may explain later failures.
    pub(super) disk_was_bad: bool,
    /// Until this time, every write is slow.
    pub(super) disk_slow_until_ms: i64,
    pub(super) global: Option<GlobalRun>,
    pub(super) globals: Arc<GlobalStores>,
    pub(super) kept: Arc<RetainedStores>,
    pub(super) inventory: Arc<ProcessInventory>,
    /// `None` while a thread is being driven, and after its end.
    pub(super) threads: Vec<Option<Box<Thread>>>,
    /// Threads that have ended and will be replaced.
    pub(super) replacing: BTreeSet<usize>,
    /// The failures of this incarnation.
    pub(super) failures: FailureLog,
}

impl Instance {
    pub(super) fn new(number: usize) -> Self {
        Instance {
            number,
            life: 0,
            disk: MemoryDisk::default(),
            identity: 0,
            borrowed: None,
            up: false,
            stopping: false,
            start_planned: false,
            starts_after_ms: 0,
            paused_until_ms: 0,
            threads_stalled_until_ms: 0,
            clock_offset_ms: 0,
            disk_is_full: false,
            writes_fail: false,
            disk_was_bad: false,
            disk_slow_until_ms: 0,
            global: None,
            globals: Arc::default(),
            kept: Arc::default(),
            inventory: Arc::default(),
            threads: Vec::new(),
            replacing: BTreeSet::new(),
            failures: FailureLog::default(),
        }
    }

    pub(super) fn process_id(&self) -> String {
        let own = || format!("p{}-{}", self.number, self.identity);
        self.borrowed.clone().unwrap_or_else(own)
    }
}

/// The global task of a process.
pub(super) struct GlobalRun {
    pub(super) core: GlobalCore,
    pub(super) consumer: MemoryConsumer,
}

/// A stream thread: its core, its clients, its membership.
pub(super) struct Thread {
    pub(super) key: Key,
    pub(super) core: StreamThreadCore,
    pub(super) consumer: MemoryConsumer,
    pub(super) producer: Producer,
    /// Present only with transactions.
    pub(super) checks: Option<Checks>,
    pub(super) member: Membership,
    pub(super) beating: bool,
    /// A classic member's last request, and whether its response may be delayed.
    pub(super) request: u64,
    pub(super) listens: bool,
    /// Commands for the membership, handled between requests, as with the shell's mailbox.
    pub(super) commands: Vec<MembershipCommand>,
    pub(super) alive_at_ms: i64,
    pub(super) beat_token: u64,
    pub(super) member_ended: bool,
    pub(super) events: VecDeque<MembershipEvent>,
    pub(super) assignment: u64,
    pub(super) thread_loop: ThreadLoop,
    pub(super) round_token: u64,
    pub(super) wakes_at_ms: i64,
    /// The number of consecutive rounds in which the thread neither worked nor slept.
    pub(super) vain_rounds: u32,
    pub(super) idle: super::paced::Idle,
    pub(super) call: Option<u64>,
    pub(super) called_at_ms: i64,
    /// Whether the thread is blocked waiting for a response.
    pub(super) blocked: bool,
    /// A commit call that completed while the thread kept processing.
    pub(super) answered: Option<u64>,
    pub(super) restorer: Restorer,
    pub(super) copies: CopyTracker,
    /// Whether one of its standbys has not caught up.
    pub(super) has_warm_up: bool,
    /// The thread is in user code until this time.
    pub(super) busy_until_ms: i64,
    pub(super) closing: bool,
    /// Set if the thread cannot continue, with the delay until its replacement starts, if there is one.
    pub(super) dying: Option<Option<i64>>,
    pub(super) leaving: bool,
}

/// A record queued for the broker.
#[derive(Clone)]
pub(super) struct Queued {
    pub(super) topic_partition: TopicPartition,
    pub(super) record: LogRecord,
    slot: u32,
    epoch: u32,
    taken_ms: i64,
}

/// The delivery timeout without transactions. It is less than a session, so that records of a process that slept
/// through its session cannot arrive after those of its tasks' next owner. Like the simulated session, it is half the
/// shell's value.
const RECORD_MS: i64 = 8_000;

/// The producer: it sends in the background, in order within a partition.
pub(super) struct Producer {
    pub(super) transactional_id: String,
    pub(super) session: Option<ProducerSession>,
    /// Whether the producer is open and non-transactional.
    pub(super) plain: bool,
    pub(super) queue: VecDeque<Queued>,
    /// Without transactions: records that ran out of their time.
    expired: Vec<Undelivered>,
    reports: Reports,
    reports_of: u32,
    /// When the last copy of the offsets among those reports was appended.
    pub(super) copied_ms: Option<i64>,
    /// The offsets of the open transaction's records.
    pub(super) outputs: Vec<OutputRange>,
    pub(super) fenced: bool,
    /// Whether a commit or abort ended with an unknown outcome. Any further call may make librdkafka abort the process.
    pub(super) spent: bool,
}

impl Producer {
    pub(super) fn new(transactional_id: String) -> Self {
        Producer {
            transactional_id,
            session: None,
            plain: false,
            queue: VecDeque::new(),
            expired: Vec::new(),
            reports: Reports::default(),
            reports_of: 0,
            copied_ms: None,
            outputs: Vec::new(),
            fenced: false,
            spent: false,
        }
    }

    /// Queues all of the core's buffered output.
    pub(super) fn take(
        &mut self,
        core: &mut StreamThreadCore,
        broker: &MemoryBroker,
        epoch: u32,
        now_ms: i64,
    ) -> Result<(), String> {
        for outbox in core.outboxes() {
            for record in outbox.iter() {
                let topic = outbox.topic_names().get(record.topic as usize).map_or("", |name| name);
                let partition = match record.partition {
                    ANY_PARTITION => any_partition(record.key, broker.partitions(topic)),
                    partition => partition,
                };
                let topic_partition = TopicPartition::new(topic, partition);
                if broker.log(&topic_partition).is_none() {
                    return Err(format!("{topic_partition} does not exist"));
                }
                self.queue.push_back(Queued {
                    topic_partition,
                    record: log_record(&record),
                    slot: record.slot,
                    epoch,
                    taken_ms: now_ms,
                });
            }
        }
        core.outboxes_sent();
        Ok(())
    }

    /// Delivers one record of the queue: the first of the partition of the record at `which`.
    pub(super) fn deliver(
        &mut self,
        which: usize,
        broker: &mut MemoryBroker,
        now_ms: i64,
    ) -> Result<(), TransactionError> {
        if self.session.is_none() && !self.plain {
            return Err(TransactionError::Fenced);
        }
        self.expire(now_ms);
        let Some(partition) = self.queue.get(which).map(|queued| queued.topic_partition.clone()) else {
            return Ok(());
        };
        let first = self
            .queue
            .iter()
            .position(|queued| queued.topic_partition == partition)
            .unwrap_or(0);
        let Some(queued) = self.queue.get(first) else {
            return Ok(());
        };
        let (at, record) = (&queued.topic_partition, queued.record.clone());
        let offset = match &self.session {
            Some(session) => broker.send(session, at, record, now_ms)?,
            None => broker.log_mut(at).map(|log| log.append(record, None)),
        };
        let (slot, epoch) = (queued.slot, queued.epoch);
        let is_copy = *at.topic == offset_copy::topic_name(APPLICATION_ID);
        if self.session.is_some() {
            if self.outputs.iter().all(|output| output.at != *at) {
                self.outputs.push(OutputRange::new(at.clone()));
            }
            let output = self.outputs.iter_mut().filter(|output| output.at == *at);
            output.for_each(|output| output.add(offset.unwrap_or(-1)));
        }
        self.queue.remove(first);
        if self.reports_of != epoch {
            self.reports_of = epoch;
            (self.reports, self.copied_ms) = (Reports::default(), None);
        }
        self.copied_ms = is_copy.then_some(now_ms).or(self.copied_ms);
        self.reports.acknowledged += 1;
        if let (Some(offset), 1..) = (offset, slot) {
            self.reports.highest.insert(slot, offset);
        }
        Ok(())
    }

    pub(super) fn deliver_some(
        &mut self,
        rng: &mut Seeded,
        broker: &mut MemoryBroker,
        now_ms: i64,
        most: u64,
    ) -> Result<(), TransactionError> {
        for _ in 0..most.min(self.queue.len() as u64) {
            let which = usize::try_from(rng.below(self.queue.len() as u64)).unwrap_or(0);
            self.deliver(which, broker, now_ms)?;
        }
        Ok(())
    }

    pub(super) fn reports(&self, epoch: u32) -> Reports {
        if self.reports_of == epoch {
            self.reports.clone()
        } else {
            Reports::default()
        }
    }

    fn expire(&mut self, now_ms: i64) {
        if !self.plain {
            return;
        }
        let (expired, kept): (VecDeque<Queued>, _) = std::mem::take(&mut self.queue)
            .into_iter()
            .partition(|queued| now_ms - queued.taken_ms > RECORD_MS);
        self.queue = kept;
        self.expired.extend(expired.into_iter().map(undelivered));
    }

    /// Returns the records that timed out since the last call. Only without transactions.
    pub(super) fn take_expired(&mut self) -> Vec<Undelivered> {
        std::mem::take(&mut self.expired)
    }

    /// Permanently rejects the first record and all later ones of its partition. Only without transactions.
    pub(super) fn reject_first(&mut self) -> Vec<Undelivered> {
        let Some(first) = self.queue.front().map(|queued| queued.topic_partition.clone()) else {
            return Vec::new();
        };
        let (refused, kept): (VecDeque<Queued>, _) = std::mem::take(&mut self.queue)
            .into_iter()
            .partition(|queued| queued.topic_partition == first);
        self.queue = kept;
        refused.into_iter().map(undelivered).collect()
    }

    /// Drops the unsent records and returns those that may have been in flight.
    pub(super) fn purge(&mut self) -> Vec<Queued> {
        self.expired.clear();
        self.copied_ms = None;
        self.queue.drain(..).collect()
    }
}

fn undelivered(queued: Queued) -> Undelivered {
    Undelivered {
        topic_partition: queued.topic_partition,
        code: "_MSG_TIMED_OUT".to_owned(),
        message: SIMULATED.to_owned(),
        retriable: true,
        changelog: queued.slot > 0,
        bystander: false,
    }
}
