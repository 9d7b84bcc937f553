//! Repeats the redrives of repartitioned records in a reprocessing run, whose own repartition topics lack the copies.
//!
//! The live task notes its time when it processes such a copy. If the run loses that record too, it creates a copy itself, and
//! processes it after all input up to that time.
//!
//! The waiting copies are in no topic. A commit has their checksum, and the process keeps them under it for the task's next start.
//! A run that cannot repeat a redrive stops, because its results would lack the record.

use std::any::Any;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::sync::{Arc, Mutex, PoisonError};

use crate::TopicPartition;
use crate::codec::{CommitMetadata, MetadataKey};
use crate::dead_letters::DELIVERY_HEADER;
use crate::dead_letters::route::{COPY_HEADER, Ticket};
use crate::error::{Error, ProcessResult};
use crate::fetch::PartitionBatch;
use crate::murmur3::hash128;
use crate::processor::TaskContext;

/// The number of different commits of one partition whose copies a process keeps. At most two are undecided.
const MAX_SAVED_COMMITS: usize = 4;

/// The result of a call. `None` means that there was nothing to look up.
type Answer = Option<Rc<dyn Any>>;

/// The copies that a task has created.
#[derive(Default)]
pub(super) struct Repeats {
    waiting: BTreeMap<Turn, Waiting>,
    /// Set while one of them is processed.
    running: Option<Turn>,
    /// The results of the current record's calls, by step, if it is lost or a copy.
    pub(super) answers: BTreeMap<Arc<str>, Answer>,
}

/// The time of the live delivery, and the loss that a copy makes up for.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, PartialOrd, Ord)]
struct Turn {
    time_ms: i64,
    pass: i64,
    offset: i64,
    record_id: u64,
    index: u32,
}

struct Waiting {
    topic: Arc<str>,
    /// `None` if another process had it.
    batch: Option<Arc<PartitionBatch>>,
    answers: BTreeMap<Arc<str>, Answer>,
}

/// The copies that wait at one commit of a partition.
type Copies = BTreeMap<Turn, Option<Arc<PartitionBatch>>>;

/// The copies of each partition's last commits, oldest first. All threads share them, because a task can move.
#[derive(Debug, Default)]
pub(crate) struct SavedRepeats(Mutex<BTreeMap<TopicPartition, VecDeque<Copies>>>);

impl SavedRepeats {
    fn add(&self, at: &TopicPartition, copies: Copies) {
        let mut partitions = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let commits = partitions.entry(at.clone()).or_default();
        commits.retain(|other| !other.keys().eq(copies.keys()));
        commits.push_back(copies);
        if commits.len() > MAX_SAVED_COMMITS {
            commits.pop_front();
        }
    }

    fn find(&self, at: &TopicPartition, checksum: i64) -> Option<Copies> {
        let partitions = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut commits = partitions.get(at)?.iter();
        commits.find(|copies| checksum_of(copies) == checksum).cloned()
    }
}

fn checksum_of(copies: &Copies) -> i64 {
    let mut bytes = Vec::new();
    for turn in copies.keys() {
        let (record_id, index) = (turn.record_id.cast_signed(), i64::from(turn.index));
        for number in [turn.time_ms, turn.pass, turn.offset, record_id, index] {
            bytes.extend(number.to_be_bytes());
        }
    }
    i64::try_from(u128::from_be_bytes(hash128(&bytes)) >> 65).unwrap_or(0)
}

fn cannot_repeat(topic: &str, cause: &str) -> Box<Error> {
    let message = format!(
        "cannot repeat the live application's redrive of a record in {topic}, so the results would lack it: {cause}. Start the \
         run again under another application id, with empty outputs"
    );
    Box::new(Error::Config { message })
}

/// A copy, as the only record of a batch.
pub(crate) struct Repeat {
    pub(crate) topic: Arc<str>,
    pub(crate) batch: Rc<PartitionBatch>,
}

impl Repeats {
    /// Returns the index of a loss of the current record. A created copy has its original's offset, so its losses must differ
    /// from the one that its note covers.
    pub(super) fn index_of(&self, index: u32) -> u32 {
        self.running.map_or(index, |turn| {
            crc32fast::hash([turn.index, index].map(u32::to_be_bytes).as_flattened())
        })
    }
}

/// Identifies a record in all runs. Its offset differs between them, and a fix can change its value.
fn record_id(batch: &PartitionBatch, index: usize) -> u64 {
    let key = u128::from_be_bytes(hash128(batch.key(index).unwrap_or_default()));
    key as u64 ^ batch.timestamp_ms(index).cast_unsigned()
}

impl TaskContext {
    /// Returns the time by which the task orders its input.
    pub(crate) fn input_time_ms(&self) -> i64 {
        match self.source.plan {
            Some(_) => self.source.time_ms,
            None => self.stream_time_ms,
        }
    }

    /// Writes the note that the task processes a copy from a repartition topic now.
    pub(super) fn note_delivery(&mut self, ticket: &Ticket, batch: &PartitionBatch, index: usize) -> ProcessResult {
        let Some(topic) = self.dead_letter_topic() else {
            return Ok(());
        };
        let delivery = format!("{}/{}", record_id(batch, index), self.input_time_ms());
        let mut note = self.note_of(ticket, topic);
        note.headers.add(DELIVERY_HEADER, Some(delivery.as_bytes()));
        self.emit_dead_letter(&note)
    }

    /// Creates a copy of the current record, if the live application has processed one.
    pub(super) fn plan_repeat(&mut self, ticket: &Ticket) {
        let (Some((batch, at)), repeats) = (&self.current.raw, &mut self.drops.routing.repeats) else {
            return;
        };
        let (record_id, after_ms) = (record_id(batch, *at), repeats.running.map_or(i64::MIN, |it| it.time_ms));
        let Some(time_ms) = self.drops.rules.replay.redrives.next_delivery_ms(record_id, after_ms) else {
            return;
        };
        let (mut copy, header) = (PartitionBatch::new(batch.partition, 0), ticket.encode());
        let own = batch.headers(*at).filter(|(name, _)| *name != COPY_HEADER);
        let headers = own.chain([(COPY_HEADER, Some(&*header))]);
        let (key, value) = (batch.key(*at), batch.value(*at));
        if copy.push(ticket.offset, batch.timestamp_ms(*at), -1, key, value, headers) {
            let turn = Turn {
                time_ms,
                pass: ticket.pass,
                offset: ticket.offset,
                record_id,
                index: ticket.index,
            };
            let waiting = Waiting {
                topic: Arc::clone(&self.current.topic),
                batch: Some(Arc::new(copy)),
                answers: repeats.answers.clone(),
            };
            repeats.waiting.insert(turn, waiting);
        }
    }

    /// Keeps the result of a call for the current record's copy. Calls are made only for queued records.
    #[cold]
    pub(in crate::processor) fn keep_answer(&mut self, step: &Arc<str>, answer: Answer) {
        self.drops.routing.repeats.answers.insert(Arc::clone(step), answer);
    }

    /// Returns the result of the original's call, if the current record is a created copy.
    #[cold]
    pub(in crate::processor) fn kept_answer(&self, step: &str) -> ProcessResult<Option<Answer>> {
        let repeats = &self.drops.routing.repeats;
        match repeats.answers.get(step) {
            _ if repeats.running.is_none() => Ok(None),
            Some(answer) => Ok(Some(answer.clone())),
            None => {
                let cause = format!("its call in `{step}` has failed in this run, or the task has restarted since");
                Err(cannot_repeat(&self.current.topic, &cause))
            }
        }
    }

    /// Adds the waiting copies of an input to its offset's metadata. A commit fails if they do not fit.
    pub(crate) fn save_repeats(&self, at: &TopicPartition, metadata: &mut CommitMetadata) {
        let mut copies = Copies::new();
        for (turn, waiting) in &self.drops.routing.repeats.waiting {
            if waiting.topic == at.topic {
                copies.insert(*turn, waiting.batch.clone());
            }
        }
        if let Some(first) = copies.keys().next() {
            metadata.raise(MetadataKey::RepeatTime.text(), first.time_ms);
            metadata.raise(MetadataKey::Repeats.text(), checksum_of(&copies));
            self.drops.rules.replay.repeats.add(at, copies);
        }
    }

    /// Takes over the copies that were waiting at an input's last commit.
    pub(crate) fn restore_repeats(&mut self, at: &TopicPartition, metadata: &CommitMetadata) {
        let entry = |key: MetadataKey| metadata.entries.get(key.text()).copied();
        let (Some(time_ms), Some(checksum)) = (entry(MetadataKey::RepeatTime), entry(MetadataKey::Repeats)) else {
            return;
        };
        let replay = &self.drops.rules.replay;
        // The run continues as an ordinary application, whose own dead letters can be redriven.
        if !replay.redrives.has_deliveries() {
            return;
        }
        // A run that ends before this time does not need the copies.
        let unknown = Turn {
            time_ms,
            ..Turn::default()
        };
        let copies = replay.repeats.find(at, checksum);
        let copies = copies.unwrap_or_else(|| Copies::from([(unknown, None)]));
        // However many commits are aborted from now on, this one must stay.
        replay.repeats.add(at, copies.clone());
        for (turn, batch) in copies {
            let (topic, answers) = (Arc::clone(&at.topic), BTreeMap::new());
            let waiting = Waiting { topic, batch, answers };
            self.drops.routing.repeats.waiting.insert(turn, waiting);
        }
    }

    /// Returns the earliest time of input that must follow a waiting copy.
    #[inline]
    pub(crate) fn repeat_due_ms(&self) -> Option<i64> {
        let (turn, _) = self.drops.routing.repeats.waiting.first_key_value()?;
        Some(turn.time_ms.saturating_add(1))
    }

    /// Passes the first waiting copy to `process`.
    pub(crate) fn with_next_repeat(
        &mut self,
        process: impl FnOnce(&mut Self, Repeat) -> ProcessResult,
    ) -> ProcessResult {
        let repeats = &mut self.drops.routing.repeats;
        let Some((turn, Waiting { topic, batch, answers })) = repeats.waiting.pop_first() else {
            return Ok(());
        };
        let Some(batch) = batch else {
            let cause = "the process that held the record has ended, or has handed its task to another";
            return Err(cannot_repeat(&topic, cause));
        };
        (repeats.running, repeats.answers) = (Some(turn), answers);
        let batch = Rc::new(Arc::unwrap_or_clone(batch));
        let processed = process(self, Repeat { topic, batch });
        self.drops.routing.repeats.running = None;
        processed
    }
}
