//! Keeps a transaction whose marker was lost from being joined to the next one of its producer.
//!
//! After an abort or a restart, a partition is written to only when it has no open transaction of this producer. One that the
//! coordinator has finished is ended by a transaction without records, with the outcome that [`open_records`] has proven.
//! Every transaction writes to the group's offsets, so none begins until the same is known about those.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::ProducerEvent;
use super::logs::{Blocked, Decision, Missing, TransactionLogs, available, is_finished};
use super::open_records::{self, OpenRecords};
use super::pending_offsets::{Occasion, PendingOffsets};
use super::refusals::{Refusals, Request};
use super::unchecked::Unchecked;
use crate::TopicPartition;
use crate::membership::codec::transactions::DescribedTransaction;
use crate::output::{ANY_PARTITION, OutputBuffer};

/// The pause after an attempt that has left a partition in doubt, in milliseconds.
const RETRY_MS: i64 = 2_000;

/// The transactions of a producer that its coordinator has finished, but that are still open in some partitions.
pub(super) struct Lost {
    producer: DescribedTransaction,
    open: Vec<OpenRecords>,
}

/// Whether a transaction without records can run under the producer's id.
#[derive(Debug, Default, PartialEq, Eq)]
enum Turn {
    /// The producer is in a transaction, or not initialized.
    #[default]
    Busy,
    Free,
    /// Such a transaction has failed, so the producer must be replaced.
    Interrupted(Missing),
}

/// Whether an earlier transaction may have left its offsets pending.
#[derive(Debug, Default, PartialEq, Eq)]
enum OffsetsDoubt {
    /// Nothing suggests it, but even a successful commit can lose its marker.
    #[default]
    Possible,
    /// No transaction may begin until it is ruled out.
    Blocking,
    /// They were ended because they stayed pending, and no transaction has run since.
    Ended,
}

/// The partitions in which an earlier transaction of one producer may be open.
#[derive(Debug, Default)]
pub(super) struct LostMarkers {
    /// The topics that it writes, each with whether its partitions were listed since the last abort or restart.
    topics: BTreeMap<Arc<str>, bool>,
    doubtful: BTreeSet<TopicPartition>,
    offsets: OffsetsDoubt,
    turn: Turn,
    /// Whether all partitions become doubtful after the current transaction.
    doubts_again: bool,
    next_ms: i64,
}

impl LostMarkers {
    pub(super) fn new<'t>(topics: impl IntoIterator<Item = &'t str>) -> Self {
        LostMarkers {
            topics: topics.into_iter().map(|topic| (topic.into(), false)).collect(),
            ..LostMarkers::default()
        }
    }

    /// Returns the topics that the producer writes.
    pub(super) fn topics(&self) -> impl Iterator<Item = &str> {
        self.topics.keys().map(|topic| &**topic)
    }

    pub(super) fn on_producer(&mut self, event: ProducerEvent) {
        if matches!(event, ProducerEvent::Initialized | ProducerEvent::Aborted) {
            self.doubt_all();
            self.next_ms = i64::MIN;
        }
        if self.offsets == OffsetsDoubt::Ended {
            self.offsets = OffsetsDoubt::Possible;
        }
        match (event, &self.turn) {
            (ProducerEvent::Destroyed, _) => self.turn = Turn::Busy,
            (ProducerEvent::Initialized, _) | (_, Turn::Busy) => self.turn = Turn::Free,
            _ => {}
        }
    }

    fn doubt_all(&mut self) {
        self.doubts_again = false;
        self.offsets = OffsetsDoubt::Blocking;
        for is_listed in self.topics.values_mut() {
            *is_listed = false;
        }
    }

    /// Inspects all partitions again, as soon as the producer is between two transactions.
    pub(super) fn doubt_again(&mut self) {
        self.doubts_again = true;
    }

    /// Records that a transaction begins. Fails if the producer must be replaced first.
    pub(super) fn begin(&mut self) -> Result<(), Blocked> {
        if let Turn::Interrupted(cause) = &self.turn {
            return Err(Blocked::Interrupted(cause.clone()));
        }
        self.turn = Turn::Busy;
        Ok(())
    }

    /// Returns whether it is time to [look for lost markers](Self::find_lost).
    pub(super) fn is_due(&self, own: &Unchecked, now_ms: i64) -> bool {
        let has_doubts = self.has_doubts() || self.offsets == OffsetsDoubt::Blocking || self.doubts_again;
        self.turn == Turn::Free && now_ms >= self.next_ms && (has_doubts || own.overdue().next().is_some())
    }

    fn has_doubts(&self) -> bool {
        !self.doubtful.is_empty() || self.topics.values().any(|is_listed| !is_listed)
    }

    /// Like [`find_open`](Self::find_open), between two transactions.
    pub(super) fn find_lost(
        &mut self,
        own: &mut Unchecked,
        refusals: &mut Refusals,
        logs: &mut dyn TransactionLogs,
        now_ms: i64,
    ) -> Result<Option<Lost>, Blocked> {
        self.next_ms = now_ms + RETRY_MS;
        if self.doubts_again {
            self.doubt_all();
        }
        self.doubtful.extend(own.overdue().cloned());
        self.find_open(own, refusals, logs)
    }

    /// Writes the lost markers whose outcome is proven. The partitions stay in doubt until the markers are seen there.
    pub(super) fn replace(
        &mut self,
        lost: &Lost,
        own: &Unchecked,
        logs: &mut dyn TransactionLogs,
        now_ms: i64,
    ) -> Result<(), Blocked> {
        let verdicts = open_records::judge(&lost.open, lost.producer.producer_id, own, logs)?;
        let (mut committed, mut aborted, mut unknown) = (Vec::new(), Vec::new(), Vec::new());
        for (OpenRecords { at, first }, verdict) in lost.open.iter().zip(verdicts) {
            match verdict {
                Ok(Decision::Commit) => committed.push(at.clone()),
                Ok(Decision::Abort) => aborted.push(at.clone()),
                Err(reason) => unknown.push(format!("{at} from offset {first} ({reason})")),
            }
        }
        // The coordinator takes one transaction at a time, so the rest waits for the next attempt.
        let (partitions, decision, verb) = if !committed.is_empty() {
            (committed, Decision::Commit, "committing")
        } else if !aborted.is_empty() {
            (aborted, Decision::Abort, "aborting")
        } else {
            return Err(unproven(&lost.producer, &unknown));
        };
        let names = Vec::from_iter(partitions.iter().map(ToString::to_string)).join(", ");
        tracing::warn!("Kafka has lost the marker of an earlier transaction in {names}; {verb} it there");
        self.write_markers(&lost.producer, &partitions, decision, logs)?;
        self.next_ms = now_ms + RETRY_MS / 20;
        Err(Blocked::Waiting(format!("the markers in {names} are not written yet")))
    }

    /// Returns whether the producer's pending offsets must be looked for.
    pub(super) fn may_have_pending_offsets(&self, occasion: Occasion) -> bool {
        self.turn == Turn::Free
            && match occasion {
                Occasion::AbortOrRestart => self.offsets == OffsetsDoubt::Blocking,
                Occasion::LongPending => self.offsets != OffsetsDoubt::Ended,
            }
    }

    /// Writes the marker of the pending offsets that were found, if their outcome is proven.
    pub(super) fn end_offsets(
        &mut self,
        found: Option<PendingOffsets>,
        occasion: Occasion,
        logs: &mut dyn TransactionLogs,
    ) -> Result<(), Blocked> {
        if let Some(PendingOffsets {
            producer,
            outcome,
            open,
        }) = found
        {
            match outcome {
                Ok(decision) => {
                    self.write_markers(&producer, &[], decision, logs)?;
                    if occasion == Occasion::LongPending {
                        self.offsets = OffsetsDoubt::Ended;
                    }
                }
                // Its partitions get their markers first, or stop the thread.
                Err(reason) if open.iter().any(|at| self.doubts(&at.topic, at.partition)) => {
                    return Err(Blocked::Waiting(format!("the last transaction is open, and {reason}")));
                }
                // They may also belong to another producer, whose transaction is about to time out.
                Err(reason) => tracing::warn!(
                    %reason,
                    "the outcome of pending offsets is unknown; if they stay pending, Kafka has lost their marker, and \
                     `streams txn list --topic __consumer_offsets` shows their transaction"
                ),
            }
        }
        if self.offsets == OffsetsDoubt::Blocking {
            self.offsets = OffsetsDoubt::Possible;
        }
        Ok(())
    }

    /// Returns whether a partition is in doubt. [`ANY_PARTITION`] stands for all of its topic.
    fn doubts(&self, topic: &str, partition: i32) -> bool {
        let is_hit = |at: &TopicPartition| *at.topic == *topic && [at.partition, ANY_PARTITION].contains(&partition);
        self.topics.get(topic) == Some(&false) || self.doubtful.iter().any(is_hit)
    }

    fn write_markers(
        &mut self,
        producer: &DescribedTransaction,
        partitions: &[TopicPartition],
        decision: Decision,
        logs: &mut dyn TransactionLogs,
    ) -> Result<(), Blocked> {
        if let Err(cause) = logs.write_markers(producer, partitions, decision) {
            self.turn = Turn::Interrupted(cause.clone());
            return Err(Blocked::Interrupted(cause));
        }
        Ok(())
    }

    /// Returns whether an output buffer has a record for a partition that is in doubt.
    pub(super) fn holds_back(&mut self, outbox: &OutputBuffer) -> bool {
        for topic in outbox.topic_names() {
            if !self.topics.contains_key(topic) {
                self.topics.insert(Arc::clone(topic), false);
            }
        }
        self.has_doubts()
            && outbox.iter().any(|record| {
                let topic = outbox.topic_names().get(record.topic as usize);
                topic.is_some_and(|topic| self.doubts(topic, record.partition))
            })
    }

    /// Inspects the doubtful partitions within a transaction. The error says why one is still in doubt.
    pub(super) fn inspect(
        &mut self,
        own: &mut Unchecked,
        refusals: &mut Refusals,
        logs: &mut dyn TransactionLogs,
    ) -> Result<(), Blocked> {
        match self
            .find_open(own, refusals, logs)?
            .and_then(|mut lost| lost.open.pop())
        {
            Some(open) => Err(Blocked::Open(open.at)),
            None => Ok(()),
        }
    }

    /// Clears the partitions without an open transaction. Returns those with one that the coordinator has finished, or `None` if
    /// no doubt is left.
    fn find_open(
        &mut self,
        own: &mut Unchecked,
        refusals: &mut Refusals,
        logs: &mut dyn TransactionLogs,
    ) -> Result<Option<Lost>, Blocked> {
        self.list_partitions(logs)?;
        // The coordinator comes before the partitions, so that every marker that it has written is seen.
        let producer = match logs.describe(own.transactional_id()) {
            Ok(producer) => producer,
            Err(Missing::Unavailable(cause)) => return Err(Blocked::Waiting(cause)),
            Err(missing) => {
                refusals.note(Request::Describe(own.transactional_id().to_owned()), &missing);
                for at in std::mem::take(&mut self.doubtful) {
                    own.lost_sight_of(&at);
                }
                own.forget_failed();
                return Ok(None);
            }
        };
        let (mut open, mut cause) = (Vec::new(), "a partition's leader has not responded".to_owned());
        for (at, answer) in logs.producers(&Vec::from_iter(self.doubtful.iter().cloned())) {
            match answer.map(|all| all.into_iter().find(|one| one.producer_id == producer.producer_id)) {
                Ok(Some(found)) if found.txn_start_offset >= 0 => open.push(OpenRecords {
                    at,
                    first: found.txn_start_offset,
                }),
                Ok(_) => {
                    self.doubtful.remove(&at);
                    own.found_closed(at);
                }
                Err(Missing::Unavailable(reason)) => cause = reason,
                Err(missing) => {
                    refusals.note(Request::Producers(Arc::clone(&at.topic)), &missing);
                    self.doubtful.remove(&at);
                    own.lost_sight_of(&at);
                }
            }
        }
        match open.first() {
            None if self.doubtful.is_empty() => {
                own.forget_failed();
                Ok(None)
            }
            None => Err(Blocked::Waiting(cause)),
            Some(_) if is_finished(&producer) => Ok(Some(Lost { producer, open })),
            Some(_) if producer.state.starts_with("Prepare") => Err(Blocked::Waiting(
                "the markers of the last transaction are not written yet".to_owned(),
            )),
            Some(first) => Err(Blocked::Open(first.at.clone())),
        }
    }

    /// Adds the partitions of the topics that are not listed yet to the doubtful ones.
    fn list_partitions(&mut self, logs: &mut dyn TransactionLogs) -> Result<(), Blocked> {
        let unlisted = self.topics.iter().filter(|(_, is_listed)| !**is_listed);
        let listed = available(logs.partitions(&Vec::from_iter(unlisted.map(|(topic, _)| &**topic))))?;
        self.doubtful.extend(listed.unwrap_or_default());
        for is_listed in self.topics.values_mut() {
            *is_listed = true;
        }
        Ok(())
    }
}

fn unproven(producer: &DescribedTransaction, places: &[String]) -> Blocked {
    Blocked::Unproven(format!(
        "Kafka has lost the marker of a transaction of {}, and its outcome is unknown in {}. The next transaction would decide \
         its records. Read them with `read_uncommitted`, and see the runbook \"Torn commit\". Aborting them with \
         `streams txn abort` loses them, even if the rest of the transaction is committed",
        producer.transactional_id,
        places.join(", ")
    ))
}
