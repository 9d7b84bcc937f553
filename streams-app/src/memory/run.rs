//! Feeds spooled events to a test driver, and knows where each of them came from.

use std::cell::RefCell;
use std::collections::BTreeMap;

use streams_core::progress_bar::ProgressBar;
use streams_core::test_driver::{Backlog, LogRecord, MemoryBroker, close_windows, process_backlog};
use streams_dsl::{BoxError, DriverOptions, Error, StreamsConfig, TopicPartition, Topology, TopologyTestDriver};

use super::dead_letters::DeadLetters;
use super::files::{Files, NO_TIMESTAMP};
use super::spool::Spool;
use super::{driver, formats, note};
use crate::args::AppArgs;
use crate::error::AppError;

/// Larger input shows its progress.
pub(super) const LARGE_BYTES: u64 = 32 << 20;
/// `--crash` comes after half of the events, but no later than this, because the changelogs are kept until then.
const MAX_RECORDS_BEFORE_CRASH: usize = 100_000;

/// A run in memory that has processed its events. See [`App::after_events`](crate::internal::after_events).
pub struct EventsRun {
    pub(super) driver: TopologyTestDriver,
    input: Spool,
    /// Output that was moved out of the driver.
    pub(super) output: Spool,
    /// The origins in the chunk that was read last.
    origins: RefCell<BTreeMap<(TopicPartition, i64), Option<String>>>,
    pub(super) notes: Vec<String>,
    pub(super) failure: Option<String>,
}

struct Feed<'a> {
    input: &'a Spool,
    /// The timestamp of the records without one.
    now_ms: i64,
    output: &'a mut Spool,
    /// The topics to move to `output`, or `None` if a report reads them from the driver.
    printed: Option<Vec<String>>,
    letters: &'a mut DeadLetters,
    bar: Option<ProgressBar>,
    /// The records that were read, and all records.
    progress: (u64, u64),
}

impl Backlog for Feed<'_> {
    fn partitions(&self) -> Vec<(TopicPartition, i64)> {
        self.input
            .partitions()
            .map(|(at, records)| (at.clone(), records))
            .collect()
    }

    fn read(&mut self, at: &TopicPartition, offset: i64) -> Result<Vec<LogRecord>, BoxError> {
        let records = self.input.read(at, offset)?;
        self.progress.0 += records.len() as u64;
        self.bar
            .iter_mut()
            .for_each(|bar| bar.set(self.progress.0, self.progress.1));
        let mut records = Vec::from_iter(records.into_iter().map(|(record, _)| record));
        let unstated = records.iter_mut().filter(|record| record.timestamp_ms == NO_TIMESTAMP);
        unstated.for_each(|record| record.timestamp_ms = self.now_ms);
        Ok(records)
    }

    fn on_commit(&mut self, broker: &mut MemoryBroker) -> Result<bool, BoxError> {
        for topic in self.printed.iter().flatten() {
            for partition in 0..broker.partitions(topic).unwrap_or(0) {
                let at = TopicPartition::new(&**topic, partition);
                let Some(log) = broker.log_mut(&at) else { continue };
                let (records, end) = log.read_committed(0, usize::MAX);
                log.discard_before(end);
                let mut records = records.iter();
                records.try_for_each(|record| self.output.push(at.clone(), record, None))?;
            }
        }
        self.letters.drain(broker);
        Ok(self.input.bytes() > LARGE_BYTES)
    }
}

impl EventsRun {
    /// Processes `input` as a backlog that is already in its topics when the application starts.
    pub(super) fn process(
        (topology, config, args): (&Topology, &StreamsConfig, &AppArgs),
        input: Files,
        printed: Option<Vec<String>>,
        letters: &mut DeadLetters,
    ) -> Result<Self, AppError> {
        let is_unread = |(at, _): &(&TopicPartition, i64)| formats::of_input(topology, &at.topic).is_none();
        if let Some((unread, _)) = input.spool.partitions().find(is_unread) {
            return Err(AppError::invalid(formats::not_an_input(topology, &unread.topic)));
        }
        let options = DriverOptions {
            partitions: input.partitions,
            // A record cannot be read before it is written. Log time passes up to this clock.
            now_ms: match input.is_log_time {
                true => input.latest_ms.unwrap_or(0),
                false => input.now_ms.max(input.latest_ms.unwrap_or(0)),
            },
            commit_each: false,
            ..DriverOptions::of(config)
        };
        let mut run = EventsRun {
            driver: driver(topology, config, options)?,
            input: input.spool,
            output: Spool::default(),
            origins: RefCell::default(),
            notes: Vec::new(),
            failure: None,
        };
        let records: u64 = run.input.partitions().map(|(_, records)| records.unsigned_abs()).sum();
        let crash_after = (records.div_ceil(2) as usize).min(MAX_RECORDS_BEFORE_CRASH);
        if args.crash {
            run.driver.crash_after(crash_after);
        }
        let is_large = run.input.bytes() > LARGE_BYTES;
        let mut feed = Feed {
            input: &run.input,
            now_ms: input.now_ms,
            output: &mut run.output,
            printed: printed.filter(|_| is_large),
            letters,
            bar: is_large.then(|| ProgressBar::new("processing")),
            progress: (0, records),
        };
        let processed = process_backlog(&mut run.driver, &mut feed);
        // This removes the progress bar.
        drop(feed);
        processed.map_err(|error| run.located(&error))?;
        match run.driver.crashes() {
            0 if args.crash => note("no crash was simulated: too few records reached a task"),
            0 => {}
            _ => note(&format!(
                "simulated a crash after {crash_after} records: aborted the open transaction, restored the state from the changelogs and resumed"
            )),
        }
        Ok(run)
    }

    pub(super) fn close_windows(&mut self) -> Result<(), AppError> {
        close_windows(&mut self.driver).map_err(|error| self.located(&error))
    }

    /// Returns the driver, to read its stores or to pipe more records. After more than 32 MiB of events, its topics are
    /// incomplete.
    pub fn driver(&mut self) -> &mut TopologyTestDriver {
        &mut self.driver
    }

    /// Returns the [origin](super::Event::origin) of the event at an offset, such as its file and line.
    #[must_use]
    pub fn origin(&self, at: &TopicPartition, offset: i64) -> Option<String> {
        let (mut known, key) = (self.origins.borrow_mut(), (at.clone(), offset));
        if !known.contains_key(&key) {
            let records = self.input.read(at, offset).ok()?.into_iter();
            *known = records
                .map(|(record, origin)| ((at.clone(), record.offset), origin))
                .collect();
        }
        known.get(&key)?.clone()
    }

    /// Adds a line for standard error, which is written after the output.
    pub fn note(&mut self, text: impl Into<String>) {
        self.notes.push(text.into());
    }

    /// Makes the run end with this error and exit code 1, after its output.
    pub fn fail(&mut self, message: impl Into<String>) {
        self.failure = Some(message.into());
    }

    /// Returns `ORIGIN: `, or an empty string for a record that is not an event with an origin.
    pub(super) fn prefix(&self, at: &TopicPartition, offset: i64) -> String {
        self.origin(at, offset)
            .map(|origin| format!("{origin}: "))
            .unwrap_or_default()
    }

    /// Adds the file and line of the failed record to an error.
    fn located(&self, error: &Error) -> AppError {
        let origin = error.record().map(|(at, offset)| self.prefix(at, offset));
        let message = format!("{}{error}", origin.unwrap_or_default());
        match error {
            Error::Deserialize { what: "key", .. } => {
                AppError::invalid(format!("{message}; set the key with \"key\" or --key-field"))
            }
            Error::Deserialize { .. } | Error::Timestamp { .. } => AppError::invalid(message),
            _ => AppError::failed(message),
        }
    }
}
