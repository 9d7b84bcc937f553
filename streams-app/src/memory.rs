//! Runs an application on a file of events, with the production engine and an in-memory log.

mod dead_letters;
mod event_time;
mod file;
mod files;
mod formats;
pub(crate) mod lines;
mod output;
mod run;
mod sort;
mod spool;
mod timestamps;

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use streams_core::config;
use streams_core::test_driver::{LeftOut, broker_of, left_out};
use streams_core::text::Abridged;
use streams_core::topology::check_config;
use streams_dsl::{
    BoxError, DriverOptions, FailedRecord, Headers, ProcessingOrder, StreamsConfig, TopicPartition, Topology,
    TopologyTestDriver,
};

use self::dead_letters::DeadLetters;
pub use self::files::Files;
pub use self::run::EventsRun;
use crate::App;
use crate::args::AppArgs;
use crate::error::{AppError, one_line};

/// An input record for a run in memory.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Event {
    /// The input topic.
    pub topic: String,
    /// The serialized key; `None` is null.
    pub key: Option<Vec<u8>>,
    /// The serialized value; `None` is null.
    pub value: Option<Vec<u8>>,
    /// The Kafka timestamp, in milliseconds since the Unix epoch; `None` is the start of the run.
    pub timestamp_ms: Option<i64>,
    /// The headers.
    pub headers: Headers,
    /// Where the event came from, such as a file and line, for error messages.
    pub origin: Option<String>,
}

impl Event {
    /// Creates an event from a serialized key and value, timestamped when the run starts.
    pub fn new(topic: impl Into<String>, key: impl Into<Vec<u8>>, value: impl Into<Vec<u8>>) -> Self {
        Event {
            topic: topic.into(),
            key: Some(key.into()),
            value: Some(value.into()),
            timestamp_ms: None,
            headers: Headers::default(),
            origin: None,
        }
    }

    /// Sets the Kafka timestamp, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn at(mut self, timestamp_ms: i64) -> Self {
        self.timestamp_ms = Some(timestamp_ms);
        self
    }
}

const REPORT_CACHE_BYTES: i64 = 16 << 20;

type Events = Result<Vec<Event>, BoxError>;
type After = Box<dyn FnOnce(&mut EventsRun) -> Result<(), BoxError>>;
type Arrange = Box<dyn FnOnce(&mut Files, &StreamsConfig) -> Result<(), BoxError>>;
type Report = Box<dyn FnOnce(&mut TopologyTestDriver) -> Result<(), BoxError>>;

#[derive(Default)]
pub(crate) struct InMemory {
    sample: Option<Box<dyn FnOnce() -> Events>>,
    pub(crate) read: FileReader,
    report: Option<Report>,
    pub(crate) arrange: Vec<Arrange>,
    after: Vec<After>,
}

/// Reads files of events in the application's format.
#[derive(Clone, Default)]
pub struct FileReader(Option<Rc<dyn Fn(&Path) -> Events>>);

impl FileReader {
    /// Adds the events of files to `input`. `fields` are those of `--key-field` and `--time-field`.
    ///
    /// # Errors
    /// Fails if a file or a line cannot be read.
    pub fn read(
        &self,
        (topology, config): (&Topology, &StreamsConfig),
        paths: &[PathBuf],
        [key_field, time_field]: [Option<&str>; 2],
        input: &mut Files,
    ) -> Result<(), BoxError> {
        let latest_ms = input.now_ms.saturating_add(config::effective_max_time_ahead_ms(config));
        let reader = file::Reader {
            topology,
            key_field,
            time_field,
            timestamps: timestamps::Timestamps::until(latest_ms),
        };
        paths.iter().try_for_each(|path| match &self.0 {
            Some(read) => read(path)?.into_iter().try_for_each(|event| input.push(event)),
            None => reader.read(path, input),
        })
    }
}

/// These hooks apply to runs in memory.
impl App {
    /// Sets events to process in memory when neither `--events` nor `bootstrap.servers` is given, as a demonstration.
    /// `--crash` and `--topic` select them even if brokers are configured.
    pub fn sample(mut self, events: impl FnOnce() -> Result<Vec<Event>, BoxError> + 'static) -> Self {
        self.closures
            .change(|closures| closures.memory.sample = Some(Box::new(events)));
        self
    }

    /// Replaces the reader of `--events` files, to support another format. Its error gives exit code 2.
    pub fn read_events(mut self, read: impl Fn(&Path) -> Result<Vec<Event>, BoxError> + 'static) -> Self {
        self.closures
            .change(|closures| closures.memory.read = FileReader(Some(Rc::new(read))));
        self
    }

    /// Replaces the printing of output records. Read them from the driver with `TestOutput`. An error gives exit code 1.
    ///
    /// It also enables the record cache, so a table may skip intermediate updates, as it does on brokers.
    pub fn report(mut self, report: impl FnOnce(&mut TopologyTestDriver) -> Result<(), BoxError> + 'static) -> Self {
        self.closures
            .change(|closures| closures.memory.report = Some(Box::new(report)));
        self
    }
}

/// Calls `hook` when the events are processed and before the output is written, for example to add a summary. An error gives
/// exit code 1 and no output.
pub fn after_events(mut app: App, hook: impl FnOnce(&mut EventsRun) -> Result<(), BoxError> + 'static) -> App {
    app.closures
        .change(|closures| closures.memory.after.push(Box::new(hook)));
    app
}

impl InMemory {
    pub(crate) fn has_sample(&self) -> bool {
        self.sample.is_some()
    }

    /// Returns the default log filter. It hides the failures that the run reports itself, with their file and line.
    pub(crate) fn log_filter(args: &AppArgs) -> &'static str {
        if args.events.is_empty() {
            // A sample may contain bad records on purpose.
            "error"
        } else {
            "warn,streams_core_engine::processor::failure_log=off"
        }
    }

    /// Returns the events of files as a run would process them, one topic after another.
    pub(crate) fn events(
        &mut self,
        (topology, config): (&Topology, &StreamsConfig),
        paths: &[PathBuf],
        fields: [Option<&str>; 2],
        now_ms: i64,
    ) -> Events {
        let mut input = Files {
            now_ms,
            ..Files::default()
        };
        self.read.read((topology, config), paths, fields, &mut input)?;
        for hook in std::mem::take(&mut self.arrange) {
            hook(&mut input, config)?;
        }
        let mut events = Vec::new();
        for topic in input.partitions.keys() {
            if formats::of_input(topology, topic).is_none() {
                return Err(formats::not_an_input(topology, topic).into());
            }
            input.visit(topic, |_, event| {
                events.push(event);
                Ok(())
            })?;
        }
        Ok(events)
    }

    pub(crate) fn run(self, topology: &Topology, config: &StreamsConfig, args: &AppArgs) -> Result<(), AppError> {
        let (mut input, mut config) = (Files::now(), config.clone());
        (input.partitions, input.is_log_time) = (args.topic.iter().cloned().collect(), args.log_time);
        let fields = [&args.key_field, &args.time_field].map(Option::as_deref);
        let read = self.read.read((topology, &config), &args.events, fields, &mut input);
        read.map_err(AppError::invalid)?;
        if let Some(sample) = self.sample.filter(|_| args.events.is_empty()) {
            let read = sample().and_then(|events| events.into_iter().try_for_each(|event| input.push(event)));
            read.map_err(AppError::invalid)?;
        }
        if args.sort {
            event_time::sort(&mut input, topology).map_err(AppError::failed)?;
        }
        if args.log_time {
            config.processing_order = ProcessingOrder::LogTime;
            // A dump has one partition after another.
            for topic in Vec::from_iter(input.partitions.keys().cloned()) {
                let sorted = input.sort(&topic, |event| Ok(event.timestamp_ms.unwrap_or(0)));
                sorted.map_err(AppError::failed)?;
            }
        } else if config.processing_order == ProcessingOrder::LogTime {
            // A file is history: it does not say when its events became known.
            config.log_time_cutover = Some(jiff::Timestamp::MAX.try_into().map_err(AppError::failed)?);
        }
        for hook in self.arrange {
            hook(&mut input, &config).map_err(AppError::failed)?;
        }
        if self.report.is_some() {
            config.statestore_cache_max_bytes.get_or_insert(REPORT_CACHE_BYTES);
        }
        let (outputs, dead_letters) = (
            output::topics(topology, &args.topic),
            config.effective_dead_letter_topic(),
        );
        let is_only_printed = |topic: &&str| formats::of_input(topology, topic).is_none() && dead_letters != *topic;
        let printed = outputs.keys().copied().filter(is_only_printed).map(str::to_owned);
        let printed = self.report.is_none().then(|| printed.collect());
        let is_unused =
            |topic: &String| formats::of_input(topology, topic).is_none() && !outputs.contains_key(&**topic);
        let drained = Some(dead_letters.clone()).filter(is_unused);
        let mut letters = DeadLetters::new(drained);
        let array_advice = input.array_advice.take();
        let advise = || array_advice.iter().for_each(|advice| note(advice));
        let run = EventsRun::process((topology, &config, args), input, printed, &mut letters);
        let mut run = run.inspect_err(|_| advise())?;
        for hook in self.after {
            hook(&mut run).map_err(AppError::failed)?;
        }
        if !args.events.is_empty() && !args.leave_open {
            run.close_windows()?;
        }
        let (left_out, retrying) = (left_out(&run.driver), waiting_retry_topic(&run.driver));
        for record in run.driver.read_all(&dead_letters) {
            letters.add(FailedRecord::of(None, None, record.timestamp_ms, &record.headers));
        }
        letters.print(&run);
        let dropped = left_out.dropped.max(letters.records);
        if dropped > 0 {
            advise();
        }
        let remedy = if letters.has_old && !args.sort {
            "; if the file is not in the order of event time, add --sort"
        } else {
            ""
        };
        let reported = match self.report {
            Some(report) => report(&mut run.driver),
            None => output::print(&run, &outputs),
        };
        run.notes.iter().for_each(|text| note(text));
        if !args.events.is_empty() {
            note_left_out(left_out);
        }
        reported.map_err(AppError::failed)?;
        // A sample may contain bad records on purpose.
        if args.events.is_empty() {
            return Ok(());
        }
        run.failure.map_or(Ok(()), |message| Err(AppError::failed(message)))?;
        if let Some(topic) = retrying {
            let message = format!("records wait for a retry in {topic}, so the output is incomplete");
            return Err(AppError::failed(message));
        }
        match dropped == 0 {
            true => Ok(()),
            false => Err(AppError::failed(format!(
                "{dropped} record(s) were dropped or dead-lettered, so the output is incomplete{remedy}"
            ))),
        }
    }
}

/// Reports the records that the topology has left out by design, because that is easily overlooked.
fn note_left_out(left_out: LeftOut) {
    let LeftOut {
        unmatched, unbranched, ..
    } = left_out;
    if unmatched > 0 {
        note(&format!(
            "{unmatched} record(s) found no match in an inner join, and have no result; a left or outer join would keep them"
        ));
    }
    if unbranched > 0 {
        note(&format!(
            "{unbranched} record(s) matched no branch of a split, and have no result; a default branch would keep them"
        ));
    }
}

/// Returns a retry topic with unprocessed records. They are never due, because the driver's clock does not advance.
fn waiting_retry_topic(driver: &TopologyTestDriver) -> Option<String> {
    let broker = broker_of(driver);
    let has_records = |at: TopicPartition| {
        let from = broker.committed(&at).map_or(0, |(offset, _)| *offset);
        broker
            .log(&at)
            .is_some_and(|log| !log.read_committed(from, 1).0.is_empty())
    };
    let mut topics = broker
        .topic_names()
        .filter(|topic| topic.contains("-retry-") && topic.ends_with("-repartition"));
    let partitions = |topic: &str| 0..broker.partitions(topic).unwrap_or(0);
    let waiting =
        topics.find(|topic| partitions(topic).any(|partition| has_records(TopicPartition::new(*topic, partition))));
    waiting.map(str::to_owned)
}

/// Creates a driver that orders records as `config` does on brokers, and rejects the same topologies.
pub(crate) fn driver(
    topology: &Topology,
    config: &StreamsConfig,
    options: DriverOptions,
) -> Result<TopologyTestDriver, AppError> {
    check_config(topology, config).map_err(AppError::invalid)?;
    let mut driver = TopologyTestDriver::new(topology, options).map_err(AppError::invalid)?;
    streams_core::test_driver::count_unmatched(&mut driver);
    Ok(driver)
}

fn note(text: &str) {
    let _ = writeln!(std::io::stderr(), "{}", Abridged(one_line(text)));
}

#[cfg(test)]
mod tests {
    use streams_dsl::{MINUTE, Retries, StreamsBuilder};

    use super::*;

    #[test]
    fn record_awaiting_a_retry_is_detected() -> Result<(), BoxError> {
        let builder = StreamsBuilder::new();
        let orders = builder.stream::<String, String>("orders");
        let pay = |_: &String, order: &String, _: &streams_dsl::Attempt| order.parse::<i64>();
        orders
            .map_values_with_retries(Retries::named("pay", [MINUTE]), pay)
            .to("receipts");
        let mut driver = TopologyTestDriver::new(&builder.build()?, DriverOptions::default())?;
        let input = streams_dsl::TestInput::<String, String>::of("orders");
        for (order, waits) in [("7", false), ("seven", true)] {
            input.pipe(&mut driver, "ann", order.to_owned(), 0)?;
            assert_eq!(waiting_retry_topic(&driver).is_some(), waits);
        }
        Ok(())
    }
}
