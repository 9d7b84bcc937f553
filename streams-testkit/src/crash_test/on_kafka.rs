//! The crash test on a real broker. The application runs in a copy of the test's process, because an `App` cannot be sent to
//! another program.

mod child;

use std::collections::BTreeMap;
use std::time::Duration;

use streams_core::Headers;
use streams_core::config::ProcessingGuarantee;
use streams_core::dead_letters::ROUTE_HEADER;
use streams_core::test_driver::LogRecord;

use self::child::{Instance, Role};
use super::rehearsal::Rehearsal;
use super::subject::{Counts, Subject};
use super::{CrashTest, CrashTestError};
use crate::simulate::InputRecord;
use crate::simulate::oracle::{Written, without_circumstances};
use crate::wait::{Deadline, poll};
use crate::{Backlog, Error, Kafka, KafkaOptions, NewRecord, Record, Result, RunningApp, Seeded};

/// What happens to the state directory after each kill. A few events may be enough for only the first.
const KILLS: [Disk; 4] = [Disk::Lost, Disk::Kept, Disk::Lost, Disk::Kept];
/// How long the throttled application would take for its input, in seconds.
const WORK_SECONDS: u64 = 10;
/// How long a process may continue after its first commit. The four together must leave work for the last one.
const DELAY: std::ops::RangeInclusive<Duration> = Duration::ZERO..=Duration::from_secs(2);
/// How long a process may take for a commit, or for all of its input.
const PATIENCE: Duration = Duration::from_secs(300);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Disk {
    Kept,
    Lost,
}

type Outputs = BTreeMap<String, Vec<(i32, LogRecord)>>;

impl CrashTest {
    /// Runs the test on a real broker, which needs Java 25 and Maven 3.10, or `KAFKA_HOME`. It takes a minute or two.
    ///
    /// The application processes the events twice, each time on a new broker. The second time, it is throttled and killed with
    /// SIGKILL up to four times, and its state directory is deleted after every other kill. `STREAMS_TEST_SEED` repeats the delays
    /// before the kills. The test never uses a running cluster, whatever the settings or `KAFKA_BOOTSTRAP` say. The application's
    /// `before_start` hooks run, but not its companions or its HTTP server.
    ///
    /// Call it on the thread of a `#[test]`. Each process of the application is a new run of that test, which ends in this call.
    /// So any code before the call runs several times, and earlier calls of `on_kafka` then return `Ok`.
    ///
    /// # Errors
    /// Returns the first difference with its seed, the reason why the test would prove nothing, or the end of the log of a process
    /// that has failed.
    pub fn on_kafka(self) -> Result<(), CrashTestError> {
        let instance = match Role::of_this_call()? {
            Role::Test(instance) => instance,
            Role::Application => child::run(self.app),
            Role::Passed => return Ok(()),
        };
        let subject = Subject::new(self.app, self.options)?;
        // The driver has no hooks and no async runtime, so the application may well run where the driver fails.
        let rehearsal = Rehearsal::of(&subject).ok();
        rehearsal.as_ref().map_or(Ok(()), Rehearsal::check_windows)?;
        let records = rehearsal.map_or(subject.inputs.len() as u64, |rehearsal| rehearsal.records);

        let expected = Run::new(&subject, &instance).and_then(|run| run.finish());
        let expected = expected.map_err(|error| CrashTestError::new(format!("the undisturbed run fails: {error}")))?;
        let counts: Counts = expected.iter().map(|(topic, all)| (topic.clone(), all.len())).collect();
        subject.check_output(&counts)?;

        let (mut rng, mut kills) = (Seeded::from_env()?, Vec::new());
        let run = Run::new(&subject, &instance)?;
        let found = run.kill(records, &mut rng, &mut kills).and_then(|()| run.finish());
        let lost = kills.iter().filter(|disk| **disk == Disk::Lost).count();
        let faults = format!("kill -9 ({}), lost disk ({lost})", kills.len());
        let difference = match found {
            Ok(found) => difference(found, expected, &subject),
            Err(error) => Some(error.to_string()),
        };
        if let Some(what) = difference {
            return Err(CrashTestError::of_seed(rng.seed(), &what, &faults));
        }
        if lost == 0 {
            return Err(CrashTestError::no_fault());
        }
        eprintln!("passed {faults}, with {}", subject.summary(&counts));
        Ok(())
    }
}

fn difference(found: Outputs, expected: Outputs, subject: &Subject) -> Option<String> {
    let (found, expected) = (Written::of_outputs(found), Written::of_outputs(expected));
    let compare = |topic: &str| subject.comparison(topic);
    match subject.config.processing_guarantee {
        ProcessingGuarantee::ExactlyOnceV2 => found.difference(&expected, compare),
        guarantee => found.breaks(&expected, compare, guarantee, true),
    }
}

/// One run of the application, with its own broker and disk.
struct Run<'a> {
    subject: &'a Subject,
    instance: &'a Instance,
    kafka: Kafka,
    disk: tempfile::TempDir,
}

impl<'a> Run<'a> {
    /// Starts a broker with the application's topics and input.
    fn new(subject: &'a Subject, instance: &'a Instance) -> Result<Self> {
        // By default, a streams group waits 45 s for an instance that has lost its identity with its disk.
        let options = KafkaOptions::own_broker()
            .for_busy_host()
            .setting("group.streams.session.timeout.ms", "6000")
            .setting("group.streams.heartbeat.interval.ms", "1000");
        let kafka = Kafka::start(options)?;
        let mut partitions = subject.partitions.clone();
        partitions
            .entry(subject.config.effective_dead_letter_topic())
            .or_insert(1);
        for (topic, count) in &partitions {
            kafka.create_topic(topic, *count, &[("retention.ms", "-1")])?;
        }
        for inputs in subject.inputs.chunk_by(|one, next| one.topic == next.topic) {
            if let Some(first) = inputs.first() {
                kafka.produce(&first.topic, inputs.iter().map(new_record))?;
            }
        }
        let disk = tempfile::tempdir().map_err(Error::io("create a directory in", std::env::temp_dir()))?;
        Ok(Run {
            subject,
            instance,
            kafka,
            disk,
        })
    }

    fn start(&self, records_per_second: Option<u64>) -> Result<RunningApp> {
        self.instance.start(
            self.kafka.bootstrap(),
            &self.disk.path().join("state"),
            records_per_second,
        )
    }

    /// Starts and kills the application while it has work left. Adds to `kills` those that came between two commits of it.
    fn kill(&self, records: u64, rng: &mut Seeded, kills: &mut Vec<Disk>) -> Result<()> {
        let (rate, mut backlog, mut progress) = ((records / WORK_SECONDS).max(1), None, 0);
        // A handful of records takes less time than planned, at one per second.
        let share = (records / rate).min(WORK_SECONDS) as f64 / WORK_SECONDS as f64;
        for disk in KILLS {
            let mut running = self.start(Some(rate))?;
            let backlog = match &mut backlog {
                Some(backlog) => backlog,
                None => backlog.insert(self.backlog(&mut running)?),
            };
            await_or_exit(&mut running, "a commit", || Ok(backlog.progress()? > progress))?;
            crate::wait::pause(rng.duration(&DELAY).mul_f64(share));
            if backlog.remaining()? == 0 {
                return succeed(running);
            }
            progress = backlog.progress()?;
            if running.exit()?.is_some() {
                return succeed(running);
            }
            running.kill()?;
            kills.push(disk);
            if disk == Disk::Lost {
                let state = self.disk.path().join("state");
                std::fs::remove_dir_all(&state).map_err(Error::io("delete", &state))?;
            }
        }
        Ok(())
    }

    /// Returns a monitor of the topics that the tasks read, once the application has created them.
    fn backlog(&self, running: &mut RunningApp) -> Result<Backlog> {
        let subtopologies = self.subject.plan.subtopologies.iter();
        let sources = Vec::from_iter(subtopologies.flat_map(|sub| sub.source_topics.keys()));
        await_or_exit(running, "the repartition topics", || {
            let existing = self.kafka.topics().list()?;
            Ok(sources
                .iter()
                .all(|topic| existing.iter().any(|name| **name == ***topic)))
        })?;
        Backlog::open(self.kafka.bootstrap(), &self.subject.config.application_id, sources)
    }

    /// Lets the application process the rest of its input, and returns the committed outputs.
    fn finish(&self) -> Result<Outputs> {
        succeed(self.start(None)?)?;
        let (mut outputs, dead_letters) = (Outputs::new(), self.subject.config.effective_dead_letter_topic());
        for topic in self.subject.outputs.iter().chain([&dead_letters]) {
            let mut records = Vec::from_iter(self.kafka.collect(topic)?.into_iter().map(log_record));
            if *topic == dead_letters {
                records.iter_mut().for_each(|(_, record)| without_circumstances(record));
            }
            outputs.insert(topic.clone(), records);
        }
        Ok(outputs)
    }
}

/// Waits for a condition, or until the process has finished its input.
fn await_or_exit(running: &mut RunningApp, what: &str, mut condition: impl FnMut() -> Result<bool>) -> Result<()> {
    let reached = poll(Deadline::after(PATIENCE), || match running.exit()? {
        Some(exit) if !exit.is_success() => Err(running.failed(format!("failed ({exit})"))),
        Some(_) => Ok(Some(())),
        None => Ok(condition()?.then_some(())),
    })?;
    reached.ok_or_else(|| running.failed(format!("did not get to {what} within {PATIENCE:?}")))
}

fn succeed(mut running: RunningApp) -> Result<()> {
    await_or_exit(&mut running, "the end of its input", || Ok(false))
}

fn new_record(input: &InputRecord) -> NewRecord {
    let mut record = NewRecord::nullable(input.key.clone(), input.value.clone()).at(input.timestamp_ms);
    if input.key.is_none() {
        // The producer would choose another partition in each run.
        record = record.partition(0);
    }
    for header in input.headers.iter() {
        record = match &header.value {
            Some(value) => record.header(&*header.key, &**value),
            None => record.null_header(&*header.key),
        };
    }
    record
}

fn log_record(record: Record) -> (i32, LogRecord) {
    let mut headers = Headers::default();
    for (name, value) in &record.headers {
        headers.add(name, value.as_deref());
    }
    // It names the run.
    headers.remove(ROUTE_HEADER);
    // A record without a key can be in any partition.
    let partition = if record.key.is_some() { record.partition } else { 0 };
    let record = LogRecord {
        offset: record.offset,
        timestamp_ms: record.timestamp,
        key: record.key,
        value: record.value,
        headers,
    };
    (partition, record)
}
