//! A crash test in one call.

mod error;
#[cfg(feature = "kafka")]
mod on_kafka;
mod rehearsal;
mod subject;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::PathBuf;

use streams_app::App;

pub use self::error::CrashTestError;
use self::rehearsal::Rehearsal;
use self::subject::Subject;
use crate::simulate::{Compare, LOST_DISK, Simulation, SimulationFailure};
use crate::{SEED_VARIABLE, Seeded};

/// A test that an application's outputs are the same with and without crashes.
///
/// ```
/// use streams_app::prelude::*;
/// use streams_testkit::CrashTest;
///
/// fn app() -> App {
///     let builder = StreamsBuilder::new();
///     builder.stream::<String, i64>("clicks").group_by_key().count("counts").to_stream().to("totals");
///     App::new("clicks", builder.build())
/// }
///
/// # let events = tempfile::NamedTempFile::new()?;
/// # std::fs::write(&events, "{\"key\": \"ann\", \"value\": 1}\n".repeat(9))?;
/// # let events = events.path();
/// CrashTest::new(app(), events).simulate(0..6)?;
/// # Ok::<(), BoxError>(())
/// ```
///
/// The events are a backlog that is in the topics before the application starts, as with `--events`. In log-time order, they are
/// history. The end of the file closes no window.
///
/// The settings are those of [`App::test_driver`], and extensions apply with their default flags. The simulator's odd seeds
/// run with the record cache, unless the application turns it off. A cache omits updates, so those seeds compare a table's changelog
/// instead of its updates. The other seeds, and the test on Kafka, compare every update.
///
/// Every output, including the dead letters, must have the same records as in the undisturbed run, in any order. Under
/// at-least-once a record may be repeated. Under at-most-once, which only the simulator supports, it may be missing.
///
/// The test also fails if:
///
/// - A store has no changelog.
/// - The undisturbed run has no output.
/// - A topic stays empty because its windows are still open at the end.
/// - There are too few events to lose a disk between two of them.
#[must_use = "call `simulate` or `on_kafka` to run the test"]
pub struct CrashTest {
    app: App,
    options: Options,
}

#[derive(Default)]
struct Options {
    files: Vec<PathBuf>,
    key_field: Option<String>,
    time_field: Option<String>,
    partitions: BTreeMap<String, i32>,
    comparisons: BTreeMap<String, Compare>,
}

impl CrashTest {
    /// Creates a test of `app`. `events` is `FILE` or `TOPIC=FILE`, as for `--events`. Cargo runs a test in its package's
    /// directory.
    pub fn new(app: App, events: impl Into<PathBuf>) -> Self {
        let options = Options::default();
        CrashTest { app, options }.events(events)
    }

    /// Adds another file of events.
    pub fn events(mut self, events: impl Into<PathBuf>) -> Self {
        self.options.files.push(events.into());
        self
    }

    /// Names the JSON field of a `TOPIC=FILE` that holds the record key, like `--key-field`.
    pub fn key_field(mut self, field: &str) -> Self {
        self.options.key_field = Some(field.to_owned());
        self
    }

    /// Names the JSON field of a `TOPIC=FILE` that holds the timestamp, like `--time-field`.
    pub fn time_field(mut self, field: &str) -> Self {
        self.options.time_field = Some(field.to_owned());
        self
    }

    /// Sets a topic's partition count, or creates an output that `to_dynamic` chooses. The default is 2. In arrival order it is 1,
    /// because results would depend on how the partitions interleave.
    pub fn partitions(mut self, topic: &str, count: i32) -> Self {
        self.options.partitions.insert(topic.to_owned(), count);
        self
    }

    /// Sets how an output is compared. The default is [`Compare::AnyOrder`]. Use [`Compare::Latest`] for a table whose intermediate
    /// rows depend on timing, as those of a foreign-key join do.
    pub fn compare(mut self, topic: &str, compare: Compare) -> Self {
        self.options.comparisons.insert(topic.to_owned(), compare);
        self
    }

    /// Runs the test in the [simulator](crate::simulate), once for each seed. It needs no broker or C++.
    ///
    /// Each run plans a crash and a lost disk in the middle of the input, and other faults that depend on its seed. The changelogs
    /// are compared too. If `STREAMS_TEST_SEED` is set, only that seed runs. The application's hooks and companions do not run.
    ///
    /// # Errors
    /// Returns the first difference with its seed, or the reason why the test would prove nothing.
    pub fn simulate(self, mut seeds: Range<u64>) -> Result<(), CrashTestError> {
        let subject = Subject::new(self.app, self.options)?;
        let rehearsal = Rehearsal::of(&subject)?;
        rehearsal.check_windows()?;
        subject.check_output(&rehearsal.counts)?;
        // All runs share the topology's closures. Once such state is filled, they could agree on a wrong output.
        let repeated = Rehearsal::of(&subject)?;
        if repeated.counts != rehearsal.counts {
            return Err(CrashTestError::new(format!(
                "two undisturbed runs differ: the first has {}, and the second {}. A closure or a static variable probably keeps \
                 state, which a crash loses; keep it in a store",
                subject.summary(&rehearsal.counts),
                subject.summary(&repeated.counts)
            )));
        }
        if std::env::var_os(SEED_VARIABLE).is_some() {
            let seed = Seeded::from_env()?.seed();
            seeds = seed..seed.saturating_add(1);
        }
        let (inputs, partitions) = (subject.inputs.clone(), subject.partitions.clone());
        let mut simulation = Simulation::paced(
            &subject.topology,
            &subject.config,
            inputs,
            partitions,
            rehearsal.records,
        )
        .start_ms(subject.start_ms);
        for (topic, compare) in &subject.comparisons {
            simulation = simulation.compare_topic(topic, *compare);
        }
        if subject.has_cache {
            simulation = simulation.cache_in_odd_seeds(subject.updated_outputs());
        }
        let report = simulation.run(seeds).map_err(|failure| explain(&failure))?;
        if !report.faults.contains_key(LOST_DISK) {
            return Err(CrashTestError::no_fault());
        }
        eprintln!(
            "{} seeds passed, with {}",
            report.seeds,
            subject.summary(&rehearsal.counts)
        );
        Ok(())
    }
}

fn explain(failure: &SimulationFailure) -> CrashTestError {
    // The undisturbed run has failed, or there is no seed.
    if failure.faults.is_empty() {
        return CrashTestError::new(&failure.what);
    }
    let faults = Vec::from_iter(failure.faults.iter().map(|(what, count)| format!("{what} ({count})")));
    CrashTestError::of_seed(failure.seed, &failure.what, &faults.join(", "))
}
