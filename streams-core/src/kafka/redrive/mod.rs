//! Sends dead letters back to the topics that their records failed in.

mod report;

use std::collections::{BTreeMap, BTreeSet};

use super::admin::OffsetSpec;
use super::producer::TransactionalProducer;
use super::shell::Clock;
use super::upgrade::{Clients, UpgradeError};
use crate::config::StreamsConfig;
use crate::dead_letters::{FailedRecord, LetterFate, LetterFilter, LetterSorter, REDRIVEN_HEADER, Redriven};
use crate::fetch::FetchedRecord;
use crate::kafka::errors::TxnError;
use crate::outbox::Outbox;
use crate::{Headers, TopicPartition};

pub use report::{RedriveError, RedriveReport};

/// The most that one transaction sends, bytes.
const TRANSACTION_BYTES: usize = 8 << 20;
/// How long a call of a transaction may take, milliseconds.
const CALL_MS: u64 = 60_000;

/// Sends the records of dead letters back to the topics that they failed in, each once: the dead-letter topic gets a note
/// about what was sent, in the same transaction, and a record with several letters goes once. It may be stopped at any moment, by
/// a crash too, and run again, with another filter too. The letters stay where they are.
///
/// Records go back with their bytes, headers, event time and partition, behind what is there by now: the application processes them
/// as new ones, so what an earlier step had done with them before the failure is done again. One that failed for good in
/// `map_values_with_retries` goes back to its last tier, which repeats that step alone.
///
/// # Example
/// ```no_run
/// use streams_core::config::StreamsConfig;
/// use streams_core::dead_letters::LetterFilter;
/// use streams_core::kafka::redrive::Redrive;
/// # fn run() -> Result<(), streams_core::kafka::redrive::RedriveError> {
/// let config = StreamsConfig::new("billing", "localhost:9092").errors_dead_letter_queue_topic_name("billing.dlq");
/// let redrive = Redrive::new(config).only(LetterFilter::default().topic("orders").error("timed out"));
/// println!("{}", redrive.preview()?); // changes nothing
/// println!("{}", redrive.run()?);
/// # Ok(()) }
/// ```
///
/// Not in Java, where the topic is written and what becomes of it is the user's affair.
#[derive(Clone, Debug)]
pub struct Redrive {
    config: StreamsConfig,
    filter: LetterFilter,
}

impl Redrive {
    /// For the dead letters of the application with these settings: `errors.dead.letter.queue.topic.name` names the topic.
    #[must_use]
    pub fn new(config: StreamsConfig) -> Self {
        Redrive {
            config,
            filter: LetterFilter::default(),
        }
    }

    /// Sends only those that the filter takes.
    #[must_use]
    pub fn only(mut self, filter: LetterFilter) -> Self {
        self.filter = filter;
        self
    }

    /// Hands out every letter with what would become of it, and changes nothing.
    ///
    /// # Errors
    /// No dead-letter topic is set, or it does not exist; brokers that do not answer or refuse.
    pub fn list(&self, mut visit: impl FnMut(&FailedRecord, LetterFate)) -> Result<RedriveReport, RedriveError> {
        let letters = Letters::of(self)?;
        let mut report = RedriveReport::of(&letters.topic, false);
        letters.sort(&self.filter, |letter, fate| {
            report.count(letter, fate);
            visit(letter, fate);
            Ok(())
        })?;
        Ok(report)
    }

    /// Says what [`run`](Self::run) would send, and changes nothing.
    ///
    /// # Errors
    /// As [`list`](Self::list).
    pub fn preview(&self) -> Result<RedriveReport, RedriveError> {
        self.list(|_, _| {})
    }

    /// Does it.
    ///
    /// # Errors
    /// As [`list`](Self::list); a record that a topic refuses; another run at the same time, which takes over. What was sent
    /// before is committed and is not sent again.
    pub fn run(&self) -> Result<RedriveReport, RedriveError> {
        let topic = self.topic()?;
        // First: it settles what an earlier run left open, and nothing of another one is committed afterwards.
        let mut sender = Sender::new(self, topic)?;
        let letters = Letters::of(self)?;
        let mut report = RedriveReport::of(&letters.topic, true);
        letters.sort(&self.filter, |letter, fate| {
            if let LetterFate::Send { partition } = fate {
                sender.add(letter, partition)?;
            }
            report.count(letter, fate);
            Ok(())
        })?;
        sender.commit()?;
        Ok(report)
    }

    fn topic(&self) -> Result<&str, RedriveError> {
        let topic = self.config.errors_dead_letter_queue_topic_name.as_deref();
        topic.ok_or(RedriveError::NoTopic)
    }
}

/// A dead-letter topic as it is now.
struct Letters {
    clients: Clients,
    topic: String,
    starts: Vec<(TopicPartition, i64)>,
    sent: Redriven,
    topics: BTreeMap<String, i32>,
}

impl Letters {
    /// Reads the topic once, for its notes and for the topics that records go back to.
    fn of(redrive: &Redrive) -> Result<Self, RedriveError> {
        let topic = redrive.topic()?;
        let clients = Clients::new(&redrive.config, "redrive")?;
        let partitions = clients.partitions_of(std::iter::once(topic))?;
        if partitions.is_empty() {
            return Err(RedriveError::MissingTopic(topic.to_owned()));
        }
        let starts = clients.offsets(&partitions, OffsetSpec::Earliest)?;
        let (mut sent, mut names) = (Redriven::default(), BTreeSet::new());
        clients.read(&starts, |_, record| {
            let headers: Headers = record.headers.clone().collect();
            if !sent.read(&headers) {
                names.extend(letter(&record, &headers).map(|letter| letter.place.topic.to_string()));
            }
            Ok(())
        })?;
        names.remove("");
        let mut topics: BTreeMap<String, i32> = BTreeMap::new();
        for partition in clients.partitions_of(names.iter().map(String::as_str))? {
            *topics.entry(partition.topic.to_string()).or_default() += 1;
        }
        Ok(Letters {
            clients,
            topic: topic.to_owned(),
            starts,
            sent,
            topics,
        })
    }

    /// Reads it again, and says of each letter what becomes of it.
    fn sort(
        &self,
        filter: &LetterFilter,
        mut visit: impl FnMut(&FailedRecord, LetterFate) -> Result<(), RedriveError>,
    ) -> Result<(), RedriveError> {
        let mut sorter = LetterSorter::new(filter, self.sent.clone(), self.topics.clone());
        let mut stopped = None;
        let read = self.clients.read(&self.starts, |_, record| {
            let headers: Headers = record.headers.clone().collect();
            let Some(letter) = letter(&record, &headers) else {
                return Ok(());
            };
            let fate = sorter.sort(&letter);
            visit(&letter, fate).map_err(|error| {
                let reason = error.to_string();
                stopped = Some(error);
                UpgradeError::Config(reason)
            })
        });
        match stopped {
            Some(error) => Err(error),
            None => Ok(read?),
        }
    }
}

/// The letter that a record is; notes and what others write there are none.
fn letter(record: &FetchedRecord<'_>, headers: &Headers) -> Option<FailedRecord> {
    let (key, value) = (record.key.map(<[u8]>::to_vec), record.value.map(<[u8]>::to_vec));
    FailedRecord::of(key, value, record.timestamp_ms, headers)
}

/// Sends in transactions of a bounded size, each with the notes about what it sends.
struct Sender {
    producer: TransactionalProducer,
    outbox: Outbox,
    sent: Redriven,
    topic: String,
}

impl Sender {
    fn new(redrive: &Redrive, topic: &str) -> Result<Self, RedriveError> {
        let clients = Clients::new(&redrive.config, "redrive")?;
        // Of two runs at the same time the second ends the first.
        let id = format!("{}-redrive-{topic}", redrive.config.application_id);
        let producer = TransactionalProducer::new(clients.transactional_properties(&id)).map_err(sending)?;
        producer.init_transactions(CALL_MS).map_err(sending)?;
        Ok(Sender {
            producer,
            outbox: Outbox::default(),
            sent: Redriven::default(),
            topic: topic.to_owned(),
        })
    }

    fn add(&mut self, letter: &FailedRecord, partition: i32) -> Result<(), RedriveError> {
        let topic = self.outbox.topic(&letter.place.topic);
        let headers = letter
            .headers
            .iter()
            .map(|header| (&*header.key, header.value.as_deref()));
        let (key, value) = (letter.key.as_deref(), letter.value.as_deref());
        let pushed = self
            .outbox
            .push(topic, partition, letter.timestamp_ms, key, value, headers, 0);
        pushed.map_err(|error| RedriveError::Sending(error.to_string()))?;
        self.sent.insert(&letter.place, letter.offset);
        match self.outbox.bytes() > TRANSACTION_BYTES {
            true => self.commit(),
            false => Ok(()),
        }
    }

    fn commit(&mut self) -> Result<(), RedriveError> {
        if self.outbox.is_empty() {
            return Ok(());
        }
        let sent = std::mem::take(&mut self.sent);
        let notes = self.outbox.topic(&self.topic);
        // A note has to outlive the letters that it is about: theirs is event time.
        let now_ms = Clock::new().now_ms();
        for note in sent.notes() {
            let header = [(REDRIVEN_HEADER, Some(note.as_bytes()))];
            let pushed = self.outbox.push(notes, 0, now_ms, None, None, header, 0);
            pushed.map_err(|error| RedriveError::Sending(error.to_string()))?;
        }
        let epoch = self.producer.begin().map_err(sending)?;
        let taken = self.producer.send_all(&self.outbox);
        taken.map_err(|error| RedriveError::Sending(error.to_string()))?;
        self.producer.flush(CALL_MS).map_err(sending)?;
        if let Some(failed) = self.producer.reports(epoch).cause() {
            return Err(RedriveError::Sending(failed.to_string()));
        }
        self.producer.commit(CALL_MS).map_err(sending)?;
        self.outbox.clear();
        Ok(())
    }
}

fn sending(error: TxnError) -> RedriveError {
    RedriveError::Sending(error.to_string())
}
