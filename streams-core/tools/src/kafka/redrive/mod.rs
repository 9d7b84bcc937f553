//! Redrives dead-letter records: sends them back to the topics in which they failed.

mod outcome;
pub(super) mod replay;
mod report;
mod rows;

use std::collections::{BTreeMap, BTreeSet};

use self::rows::LastRows;
use super::admin::OffsetSpec;
use super::appender::Appender;
use super::clock::Clock;
use super::group::offsets_so_far;
use super::upgrade::{Clients, UpgradeError};
use crate::codec::CommitMetadata;
use crate::config::StreamsConfig;
use crate::dead_letters::{
    CommittedInput, FailedRecord, LetterFilter, LossTally, RedriveDecision, RedriveNotes, RedrivePlanner, RedrivenCopy,
    place_in_generation,
};
use crate::fetch::FetchedRecord;
use crate::inspect::RedriveCheck;
use crate::redrive_notes::Note;
use crate::topology::{Topology, check_name};
use crate::{BoxError, Headers, TopicPartition};

pub use crate::dead_letters::RedriveObstacle;
pub use crate::inspect::RedriveRisk;
pub use outcome::RedriveOutcome;
pub use replay::{redriven_after_reset, redriven_in, with_live_redrives};
pub use report::{RedriveError, RedriveReport};

/// The maximum size of one transaction, in bytes.
const TRANSACTION_BYTES: usize = 8 << 20;

/// A tool that sends failed and dropped records back to where they were lost. Each loss is sent once: a note of it is written
/// to the dead-letter topic in the same transaction. The tool can crash or be interrupted and then rerun, even with another
/// filter. The dead-letter records are not deleted.
///
/// A record is appended to its partition with its original bytes, headers and event time, and with its route. The application
/// delivers it only to the stores and topics that lack it, and a replay skips it. A record for which that is impossible is
/// held back, with a [`RedriveObstacle`].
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
/// Not in Java, which only writes the dead-letter topic.
#[derive(Clone)]
pub struct Redrive {
    config: StreamsConfig,
    filter: LetterFilter,
    topology: Option<Topology>,
}

impl std::fmt::Debug for Redrive {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Redrive")
            .field("config", &self.config)
            .field("filter", &self.filter)
            .finish_non_exhaustive()
    }
}

impl Redrive {
    /// Creates a redrive of the application's [dead-letter topic](StreamsConfig::effective_dead_letter_topic).
    #[must_use]
    pub fn new(config: StreamsConfig) -> Self {
        Redrive {
            config,
            filter: LetterFilter::default(),
            topology: None,
        }
    }

    /// Sends only the records that match `filter`.
    #[must_use]
    pub fn only(mut self, filter: LetterFilter) -> Self {
        self.filter = filter;
        self
    }

    /// Checks a record's lateness only against the steps that it can reach in this topology. Without it, the steps of
    /// the record's own task and all steps after a repartition topic count.
    #[must_use]
    pub fn topology(mut self, topology: &Topology) -> Self {
        self.topology = Some(topology.clone());
        self
    }

    /// Passes every dead-letter record and its decision to `visit`, without changing anything.
    ///
    /// # Errors
    /// Fails if the dead-letter topic is not set or does not exist, or if a broker request fails.
    pub fn list(&self, mut visit: impl FnMut(&FailedRecord, RedriveDecision)) -> Result<RedriveReport, RedriveError> {
        Ok(self.plan(|letter, fate, _| visit(letter, fate))?.report)
    }

    /// Returns what [`run`](Self::run) would send, without changing anything.
    ///
    /// # Errors
    /// As [`list`](Self::list); [`RedriveError::HeldBack`].
    pub fn preview(&self) -> Result<RedriveReport, RedriveError> {
        self.plan(|_, _, _| {})?.into_report()
    }

    /// Sends the records.
    ///
    /// # Errors
    /// As [`apply`](Self::apply); [`RedriveError::HeldBack`], after the other records were sent.
    pub fn run(&self) -> Result<RedriveReport, RedriveError> {
        self.apply()?.into_report()
    }

    /// Returns what [`apply`](Self::apply) would do, and changes nothing. `visit` is called for each dead-letter
    /// record, with the risk of sending it.
    ///
    /// # Errors
    /// As [`list`](Self::list).
    pub fn plan(
        &self,
        visit: impl FnMut(&FailedRecord, RedriveDecision, Option<&RedriveRisk>),
    ) -> Result<RedriveOutcome, RedriveError> {
        self.execute(None, visit)
    }

    /// Sends the records that are not held back, and returns what was sent and what was not.
    ///
    /// # Errors
    /// As [`list`](Self::list); also if a topic rejects a record or a concurrent run takes over. Records that were
    /// already committed are not sent again.
    pub fn apply(&self) -> Result<RedriveOutcome, RedriveError> {
        // Create the sender first. That resolves any transaction left open by an earlier run, and keeps a concurrent
        // run from committing afterwards.
        let mut sender = Sender::new(self, &self.config.effective_dead_letter_topic())?;
        let outcome = self.execute(Some(&mut sender), |_, _, _| {})?;
        sender.commit()?;
        Ok(outcome)
    }

    fn execute(
        &self,
        mut sender: Option<&mut Sender>,
        mut visit: impl FnMut(&FailedRecord, RedriveDecision, Option<&RedriveRisk>),
    ) -> Result<RedriveOutcome, RedriveError> {
        let letters = DeadLetterLog::of(self)?;
        let mut outcome = RedriveOutcome::of(RedriveReport::of(&letters.topic, sender.is_some()));
        let mut planner = RedrivePlanner {
            application_id: &self.config.application_id,
            filter: &self.filter,
            committed: &letters.committed,
            topics: &letters.topics,
            sent: letters.sent.clone(),
            tally: &letters.tally,
        };
        let rows = letters.last_rows(planner.clone())?;
        letters.for_each(|letter| {
            let check = |copy| rows.check(letter, copy).map_err(RedriveDecision::HeldBack);
            let copy = match planner.plan(letter).and_then(check) {
                Ok(copy) => copy,
                Err(fate) => {
                    outcome.count(letter, fate);
                    visit(letter, fate, None);
                    return Ok(());
                }
            };
            let partition = letter.place.partition;
            let (fate, risk) = (RedriveDecision::Send { partition }, letters.check.check(letter));
            outcome.count(letter, fate);
            visit(letter, fate, risk.as_ref());
            if let Some(risk) = risk {
                *outcome.sent_at_risk.entry(risk).or_default() += 1;
            }
            sender.as_mut().map_or(Ok(()), |sender| sender.add(letter, &copy))
        })?;
        Ok(outcome)
    }
}

/// The current contents of a dead-letter topic.
struct DeadLetterLog {
    clients: Clients,
    topic: String,
    starts: Vec<(TopicPartition, i64)>,
    sent: RedriveNotes,
    tally: LossTally,
    /// Those of the dead letters' topics that exist.
    topics: BTreeSet<String>,
    committed: BTreeMap<TopicPartition, CommittedInput>,
    check: RedriveCheck,
}

/// Returns the application's offsets. A listing needs no permission to read them.
fn committed_inputs(clients: &Clients) -> BTreeMap<TopicPartition, CommittedInput> {
    let offsets = offsets_so_far(&clients.target);
    let offsets = offsets.inspect_err(|error| tracing::warn!(%error, "cannot read the application's offsets"));
    let mut inputs = BTreeMap::new();
    for offset in offsets.unwrap_or_default() {
        let input = CommittedInput {
            offset: offset.offset,
            metadata: CommitMetadata::decode(&offset.metadata).unwrap_or_default(),
            is_at_end: false,
        };
        inputs.insert(TopicPartition::new(offset.topic, offset.partition), input);
    }
    inputs
}

impl DeadLetterLog {
    /// Reads the topic to collect its notes and the topics to which records are sent back.
    fn of(redrive: &Redrive) -> Result<Self, RedriveError> {
        let topic = redrive.config.effective_dead_letter_topic();
        let clients = Clients::new(&redrive.config, "redrive")?;
        let partitions = clients.partitions_of(std::iter::once(&*topic))?;
        if partitions.is_empty() {
            return Err(RedriveError::MissingTopic(topic));
        }
        let starts = clients.offsets(&partitions, OffsetSpec::Earliest)?;
        let mut committed = committed_inputs(&clients);
        let metadata = committed.iter().map(|(at, input)| (at.clone(), input.metadata.clone()));
        let check = RedriveCheck::new(
            &redrive.config.application_id,
            metadata.collect(),
            redrive.topology.as_ref(),
        );
        let (mut sent, mut tally, mut names) = (RedriveNotes::default(), LossTally::default(), BTreeSet::new());
        clients.read(&starts, |_, record| {
            let headers: Headers = record.headers.clone().collect();
            if !Note::of(&record).is_some_and(|note| check.is_undone(&note, record.timestamp_ms))
                && !sent.read(&headers)
                && let Some(letter) = letter(&record, &headers)
            {
                tally.add(&letter);
                names.insert(letter.place.topic.to_string());
            }
            Ok(())
        })?;
        // The names come from headers. A broker rejects the request for an invalid one, which no topic can have.
        names.retain(|name| check_name(name).is_ok());
        let inputs = clients.partitions_of(names.iter().map(String::as_str))?;
        if !inputs.is_empty() {
            for (at, end) in clients.offsets(&inputs, OffsetSpec::Latest)? {
                committed
                    .entry(at)
                    .and_modify(|input| input.is_at_end = input.offset >= end);
            }
        }
        Ok(DeadLetterLog {
            clients,
            topic,
            starts,
            sent,
            tally,
            topics: inputs.iter().map(|at| at.topic.to_string()).collect(),
            committed,
            check,
        })
    }

    /// Returns the last records of the keys whose rows the planner's copies could replace.
    fn last_rows(&self, mut planner: RedrivePlanner<'_>) -> Result<LastRows, RedriveError> {
        let mut rows = LastRows::of(&self.clients, &self.topics)?;
        self.for_each(|letter| {
            if let Ok(copy) = planner.plan(letter) {
                rows.add(letter, copy);
            }
            Ok(())
        })?;
        rows.read(&self.clients)?;
        Ok(rows)
    }

    /// Reads the topic again, and calls `visit` for each dead-letter record.
    fn for_each(&self, mut visit: impl FnMut(&FailedRecord) -> Result<(), RedriveError>) -> Result<(), RedriveError> {
        let mut stopped = None;
        let read = self.clients.read(&self.starts, |_, record| {
            let headers: Headers = record.headers.clone().collect();
            let Some(letter) = letter(&record, &headers) else {
                return Ok(());
            };
            visit(&letter).map_err(|error| {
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

/// Parses a dead-letter record. Returns `None` for notes and other records.
fn letter(record: &FetchedRecord<'_>, headers: &Headers) -> Option<FailedRecord> {
    let (key, value) = (record.key.map(<[u8]>::to_vec), record.value.map(<[u8]>::to_vec));
    FailedRecord::of(key, value, record.timestamp_ms, headers)
}

/// A sender that uses transactions of bounded size, each including the notes about the records that it sends.
struct Sender {
    appender: Appender,
    sent: RedriveNotes,
    topic: String,
}

impl Sender {
    fn new(redrive: &Redrive, topic: &str) -> Result<Self, RedriveError> {
        let clients = Clients::new(&redrive.config, "redrive")?;
        Ok(Sender {
            appender: Appender::new(&clients, &format!("redrive-{topic}")).map_err(sending)?,
            sent: RedriveNotes::default(),
            topic: topic.to_owned(),
        })
    }

    fn add(&mut self, letter: &FailedRecord, copy: &RedrivenCopy) -> Result<(), RedriveError> {
        let headers = copy
            .headers
            .iter()
            .map(|header| (&*header.key, header.value.as_deref()));
        let content = [&copy.key, &copy.value].map(Option::as_deref);
        self.appender
            .push((&letter.place, letter.timestamp_ms), content, headers)
            .map_err(sending)?;
        self.sent
            .insert(&copy.scope, &place_in_generation(letter), letter.offset);
        match self.appender.bytes() > TRANSACTION_BYTES {
            true => self.commit(),
            false => Ok(()),
        }
    }

    fn commit(&mut self) -> Result<(), RedriveError> {
        if self.appender.is_empty() {
            return Ok(());
        }
        // A note must outlive the dead-letter records that it covers, whose timestamps are event time.
        let (notes, now_ms) = (TopicPartition::new(&*self.topic, 0), Clock::new().now_ms());
        for note in std::mem::take(&mut self.sent).records() {
            let headers = note.iter().map(|header| (&*header.key, header.value.as_deref()));
            self.appender
                .push((&notes, now_ms), [None; 2], headers)
                .map_err(sending)?;
        }
        self.appender
            .send()
            .and_then(|()| self.appender.commit())
            .map_err(sending)
    }
}

fn sending(error: BoxError) -> RedriveError {
    RedriveError::Sending(error.to_string())
}
