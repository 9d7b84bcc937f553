//! Executes a core's effects on the in-memory broker, as `kafka/` does with librdkafka, without threads or clocks.

use std::collections::BTreeMap;

use streams_state::{ChangelogFacts, Cleanup};

use super::LogRecord;
use super::batch_of;
use super::broker::{MemoryBroker, ProducerSession, TransactionError};
use super::consumer::MemoryConsumer;
use crate::error::{ProcessResult, bug};
use crate::fetch::{Fetched, PartitionId};
use crate::murmur2::partition_for_key;
use crate::output::{ANY_PARTITION, OutRecord};
use crate::restore::ChangelogReader;
use crate::runtime::{
    CallFailure, Effect, FailureClass, Outcome, Reports, RestoreFailure, RestoreJob, Restored, StartAt,
    StreamThreadCore,
};
use crate::{Headers, TopicPartition};

/// The shell of one stream thread over a [`MemoryBroker`].
pub struct MemoryShell {
    transactional_id: String,
    session: Option<ProducerSession>,
    consumer: MemoryConsumer,
    reports: BTreeMap<u32, Reports>,
    /// Whether records are sent without transactions.
    plain: bool,
    rejoins: bool,
    /// Standbys and the consumer that fetches for them.
    standbys: ChangelogReader,
    standby_consumer: MemoryConsumer,
}

impl MemoryShell {
    /// Creates a shell whose producer has this transactional id.
    #[must_use]
    pub fn new(transactional_id: &str) -> Self {
        MemoryShell {
            transactional_id: transactional_id.to_owned(),
            session: None,
            consumer: MemoryConsumer::default(),
            reports: BTreeMap::new(),
            plain: false,
            rejoins: false,
            standbys: ChangelogReader::default(),
            standby_consumer: MemoryConsumer::default(),
        }
    }

    /// Runs one round of the standbys: fetches up to `max` records, applies them, and returns the state of jobs that
    /// the core no longer wants. Returns whether anything arrived.
    ///
    /// # Errors
    /// Returns the core's errors.
    pub fn follow(
        &mut self,
        core: &mut StreamThreadCore,
        broker: &MemoryBroker,
        max: usize,
        now_ms: i64,
    ) -> ProcessResult<bool> {
        for at in self.standbys.limits_wanted(now_ms) {
            if let Some((offset, metadata)) = broker.committed(&at) {
                self.standbys.limit_known(&at, *offset, metadata);
            }
        }
        let (pause, resume) = self.standbys.pauses(now_ms);
        self.standby_consumer.set_paused(&pause, true);
        self.standby_consumer.set_paused(&resume, false);
        let fetched = self.standby_consumer.fetch(broker, max);
        let came = !fetched.is_empty();
        fetched.into_iter().for_each(|item| self.standbys.take(item));
        let waits = |task, lease| core.waits_for_restore(task, lease);
        let ended = self.standbys.round(now_ms, waits, || {});
        for ended in ended {
            self.standby_consumer.unassign(&ended.partitions);
            core.on_restored(ended.restored, now_ms)?;
        }
        Ok(came)
    }

    /// Returns the reader that follows the standbys.
    pub fn standbys(&mut self) -> &mut ChangelogReader {
        &mut self.standbys
    }

    /// Returns whether the core has requested to rejoin as a new member since the last call.
    pub fn take_rejoin(&mut self) -> bool {
        std::mem::take(&mut self.rejoins)
    }

    /// Ends the transaction at the broker without notifying the core, as if the response were lost.
    pub fn end_transaction(&mut self, broker: &mut MemoryBroker, committed: bool) {
        let _ = self.with_session(|session| broker.end_transaction(session, committed));
    }

    /// Executes one effect and reports its outcome to the core.
    ///
    /// # Errors
    /// Returns the core's errors.
    pub fn perform(
        &mut self,
        effect: Effect,
        core: &mut StreamThreadCore,
        broker: &mut MemoryBroker,
        now_ms: i64,
    ) -> ProcessResult {
        if let Effect::Restore(job) = effect {
            let restored = match job.standby {
                false => restore(job, broker),
                true => match self.standbys.start(job, now_ms) {
                    Ok(assignments) => {
                        self.standby_consumer.assign(assignments);
                        return Ok(());
                    }
                    Err(ended) => ended.restored,
                },
            };
            return core.on_restored(restored, now_ms);
        }
        let outcome = self.outcome_of(effect, core, broker, now_ms)?;
        core.on_outcome(outcome, now_ms)
    }

    fn outcome_of(
        &mut self,
        effect: Effect,
        core: &mut StreamThreadCore,
        broker: &mut MemoryBroker,
        now_ms: i64,
    ) -> ProcessResult<Outcome> {
        Ok(match effect {
            Effect::InitTransactions => {
                self.session = Some(broker.init_producer(&self.transactional_id));
                Outcome::Done
            }
            Effect::OpenProducer => {
                self.plain = true;
                Outcome::Done
            }
            Effect::RecreateProducer => {
                self.session = None;
                self.plain = false;
                Outcome::Done
            }
            Effect::FetchCommitted { partitions } if !partitions.iter().all(|tp| broker.is_stable(tp)) => {
                let message = format!("offsets of {} partitions are not stable", partitions.len());
                failed(FailureClass::Retriable, "UNSTABLE_OFFSET_COMMIT", &message)
            }
            Effect::FetchCommitted { partitions } => Outcome::Committed(
                partitions
                    .into_iter()
                    .map(|tp| (tp.clone(), broker.committed(&tp).cloned()))
                    .collect(),
            ),
            Effect::ResolveReset { partitions } => Outcome::Started(
                partitions
                    .into_iter()
                    .map(|(tp, reset)| start_of(broker, tp, reset))
                    .collect(),
            ),
            Effect::ListChangelogs { partitions } => Outcome::Changelogs(
                partitions
                    .into_iter()
                    .map(|tp| (tp.clone(), facts(broker, &tp)))
                    .collect(),
            ),
            Effect::ListEnds { partitions } => {
                let end = |tp: TopicPartition| {
                    let end = broker.log(&tp).map_or(0, super::log::Log::high_watermark);
                    (tp, end)
                };
                Outcome::Ends(partitions.into_iter().map(end).collect())
            }
            Effect::Assign { partitions } => self.consumer.assign(partitions),
            Effect::Unassign { partitions } => {
                self.consumer.unassign(&partitions);
                Outcome::Done
            }
            Effect::Pause { partitions } => {
                self.consumer.set_paused(&partitions, true);
                Outcome::Done
            }
            Effect::Resume { partitions } => {
                self.consumer.set_paused(&partitions, false);
                Outcome::Done
            }
            // A broker only learns of a transaction from its first send.
            Effect::BeginTransaction => self.with_session(|_| Ok(())),
            Effect::Send { epoch } => self.send(epoch, core, broker, now_ms),
            Effect::Flush { epoch } => Outcome::Flushed(self.reports.remove(&epoch).unwrap_or_default()),
            Effect::SendOffsets { offsets, .. } => {
                let offsets = offsets
                    .into_iter()
                    .map(|o| (o.topic_partition, o.offset, o.metadata))
                    .collect();
                self.with_session(|session| broker.send_offsets(session, offsets, now_ms))
            }
            Effect::CommitOffsets { offsets, .. } => {
                broker.commit_offsets(
                    offsets
                        .into_iter()
                        .map(|o| (o.topic_partition, o.offset, o.metadata))
                        .collect(),
                );
                Outcome::Done
            }
            Effect::Rejoin => {
                self.rejoins = true;
                Outcome::Done
            }
            Effect::CommitTransaction { .. } => self.with_session(|session| broker.end_transaction(session, true)),
            Effect::AbortTransaction => {
                self.reports.clear();
                self.with_session(|session| broker.end_transaction(session, false))
            }
            Effect::Apply { .. } => {
                core.apply(now_ms)?;
                Outcome::Done
            }
            Effect::Purge { before } => {
                for (topic_partition, offset) in before {
                    if let Some(log) = broker.log_mut(&topic_partition) {
                        log.delete_before(offset);
                    }
                }
                Outcome::Done
            }
            Effect::Acknowledge { .. } => Outcome::Done,
            Effect::HeartbeatNow => {
                // The group immediately confirms the current epoch.
                core.on_epoch(core.group().clone());
                Outcome::Done
            }
            Effect::Restore(_) => return Err(bug("a restore was executed as an ordinary effect")),
        })
    }

    fn with_session(&self, call: impl FnOnce(&ProducerSession) -> Result<(), TransactionError>) -> Outcome {
        let result = self.session.as_ref().ok_or(TransactionError::Fenced).and_then(call);
        result.map_or_else(
            |error| failed(FailureClass::Fenced, "_FENCED", &error.to_string()),
            |()| Outcome::Done,
        )
    }

    fn send(&mut self, epoch: u32, core: &mut StreamThreadCore, broker: &mut MemoryBroker, now_ms: i64) -> Outcome {
        let session = self.session.clone();
        if session.is_none() && !self.plain {
            return failed(FailureClass::Fenced, "_FENCED", "no producer");
        }
        let reports = self.reports.entry(epoch).or_default();
        for outbox in core.outboxes() {
            for record in outbox.iter() {
                let topic = outbox
                    .topic_names()
                    .get(record.topic as usize)
                    .cloned()
                    .unwrap_or_default();
                let partition = match record.partition {
                    ANY_PARTITION => any_partition(record.key, broker.partitions(&topic)),
                    partition => partition,
                };
                let (at, record_sent) = (TopicPartition::new(topic, partition), log_record(&record));
                let taken = match &session {
                    Some(session) => broker.send(session, &at, record_sent, now_ms),
                    None => Ok(broker.log_mut(&at).map(|log| log.append(record_sent, None))),
                };
                match taken {
                    Err(error) => return failed(FailureClass::Fenced, "_FENCED", &error.to_string()),
                    Ok(None) => {
                        return failed(
                            FailureClass::Stop,
                            "UNKNOWN_TOPIC_OR_PART",
                            &format!("topic {} does not exist: create it", at.topic),
                        );
                    }
                    Ok(Some(offset)) => {
                        reports.acknowledged += 1;
                        if record.slot > 0 {
                            reports.highest.insert(record.slot, offset);
                        }
                    }
                }
            }
        }
        core.outboxes_sent();
        Outcome::Done
    }

    /// Applies the core's [`backpressure`](StreamThreadCore::backpressure).
    pub fn hold_back(&mut self, core: &mut StreamThreadCore) {
        let (pause, resume) = core.backpressure();
        self.consumer.set_paused(&pause, true);
        self.consumer.set_paused(&resume, false);
    }

    /// Returns each partition's next offset to fetch.
    pub(super) fn positions(&self) -> impl Iterator<Item = (&TopicPartition, i64)> {
        self.consumer.positions()
    }

    /// Fetches committed records, followed by an EOF for each partition whose end has moved.
    pub fn fetch(&mut self, broker: &MemoryBroker, max: usize) -> Vec<Fetched> {
        self.consumer.fetch(broker, max)
    }
}

/// Returns the partition that the client's partitioner chooses. Records without a key go to the first.
#[must_use]
pub fn any_partition(key: Option<&[u8]>, count: Option<i32>) -> i32 {
    key.zip(count).map_or(0, |(key, count)| partition_for_key(key, count))
}

/// Converts an output record to a log record whose offset is not assigned yet.
#[must_use]
pub fn log_record(record: &OutRecord<'_>) -> LogRecord {
    LogRecord {
        offset: -1,
        timestamp_ms: record.timestamp_ms,
        key: record.key.map(<[u8]>::to_vec),
        value: record.value.map(<[u8]>::to_vec),
        headers: record.headers.clone().collect::<Headers>(),
    }
}

/// Returns where a partition without a committed offset starts.
#[must_use]
pub fn start_of(broker: &MemoryBroker, topic_partition: TopicPartition, place: StartAt) -> (TopicPartition, i64) {
    let log = broker.log(&topic_partition);
    let offset = match place {
        StartAt::Beginning => log.map_or(0, super::log::Log::log_start),
        StartAt::End => log.map_or(0, super::log::Log::high_watermark),
        StartAt::Time(time_ms) => log.map_or(0, |log| log.offset_of_time(time_ms)),
    };
    (topic_partition, offset)
}

/// Returns the broker's information about a changelog whose cleanup removes nothing.
#[must_use]
pub fn facts(broker: &MemoryBroker, topic_partition: &TopicPartition) -> ChangelogFacts {
    let log = broker.log(topic_partition);
    ChangelogFacts {
        topic_id: None,
        log_start: log.map_or(0, super::log::Log::log_start),
        high_watermark: log.map_or(0, super::log::Log::high_watermark),
        cleanup: Cleanup::Compact,
        delete_retention_ms: i64::MAX,
        source_topic_committed: None,
        store: streams_state::StoreKind::KeyValue,
    }
}

fn failed(class: FailureClass, code: &str, message: &str) -> Outcome {
    Outcome::Failed(CallFailure {
        class,
        code: code.to_owned(),
        message: message.to_owned(),
    })
}

/// Replays changelogs into a task's state, up to the target position.
fn restore(mut job: RestoreJob, broker: &MemoryBroker) -> Restored {
    let mut counts = BTreeMap::new();
    let mut failure = None;
    for (number, changelog) in (0..).zip(&job.changelogs) {
        let replayed = crate::restore::replay_all(&mut job.state, changelog, |from| {
            let log = broker.log(&changelog.topic_partition);
            let (records, next) = log.map(|log| log.read_committed(from, 1_000)).unwrap_or_default();
            (batch_of(PartitionId(number), job.incarnation, &records), next)
        });
        match replayed {
            Ok(replayed) => {
                counts.insert(changelog.name.clone(), replayed.rows);
                if !replayed.ended {
                    failure = Some(RestoreFailure::Call(CallFailure {
                        class: FailureClass::Retriable,
                        code: "OPEN_TRANSACTION".to_owned(),
                        message: format!("{} is blocked by an open transaction", changelog.topic_partition),
                    }));
                }
            }
            Err(error) => failure = Some(RestoreFailure::Fatal(error)),
        }
    }
    Restored {
        task: job.task,
        incarnation: job.incarnation,
        state: job.state,
        records: counts,
        stores: Vec::new(),
        failure,
    }
}
