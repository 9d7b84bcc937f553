//! A simulator: the shipped core, several instances with threads and tasks, in a seeded world where things go wrong.
//!
//! [`CrashTest`](crate::CrashTest) runs it with an application's settings and a file of events.
//!
//! Brokers (with transactions, markers and fencing), the group coordinator, disks, clocks and the network are
//! simulated. The decisions are made by the production core ([`streams_core::runtime`], [`streams_core::membership`]).
//! Time is virtual and every choice derives from the seed, so a seed reproduces its run.
//!
//! Injected faults: processes crash at or between effects, lose power or their disk, stay down for a long time, or
//! pause for longer than any timeout and wake up as zombies. Requests and responses are lost, delayed or duplicated,
//! commits end with an unknown outcome, and requests arrive long after their sender died. Transactions time out,
//! coordinators and tasks move, threads fail and are replaced, disks are full, slow or reject writes, and clocks are
//! skewed. User code is slow, and fails at the points that you choose ([`UserFaults`]). Input arrives in other
//! producers' transactions that commit late, abort or hang. Changelogs are compacted and trimmed, and inputs are
//! trimmed behind their readers.
//!
//! Checks: outputs and changelogs match a fault-free run, committed offsets never go back, every task runs on one
//! thread, stores equal their changelogs, and the run finishes. An application that is not done within 20 minutes of
//! virtual time after the last fault counts as stuck.
//!
//! In every third run with several instances, each stateful task has a standby in another process. The standby is
//! repeatedly compared with its changelog: it must be a prefix of the committed records, never ahead of them.
//!
//! The same faults are injected without transactions ([`Simulation::guarantee`]). At-least-once must lose nothing,
//! at-most-once must duplicate nothing, and a run that discarded no uncommitted work must be exact.
//!
//! In log-time order, the input's timestamps say when it is written, and each run must equal a replay of its input.
//!
//! Some runs lose transaction markers or tear commits. The application must repair that or report it, and never report a whole commit.
//!
//! Some runs inject one fatal fault that an application must not silently survive: its offsets expire or are reset, a
//! changelog is truncated or recreated, or input is deleted before it was read. The application must then stop with an
//! explanation, change nothing, and reach the exact result once the damage is undone.
//!
//! # Example
//! ```
//! use streams_dsl::StreamsBuilder;
//! use streams_testkit::simulate::{Compare, InputRecord, Simulation};
//!
//! let builder = StreamsBuilder::new();
//! builder.stream::<String, String>("in").filter(|_, value| value != "skip").to("out");
//! let inputs: Vec<_> = ["one", "skip", "two"]
//!     .iter()
//!     .enumerate()
//!     .map(|(at, value)| InputRecord::new("in", "key", *value, 1_000 + at as i64))
//!     .collect();
//! let report = Simulation::new(builder.build()?, vec![inputs]).compare(Compare::Exact).run(0..5)?;
//! assert_eq!(report.seeds, 5);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod calls;
mod checks;
mod coordinator;
mod disruption;
mod drive;
mod effects;
mod ends;
mod failure;
mod fatal_faults;
mod fates;
mod fault_profile;
mod fault_sequences;
mod feed;
mod foreign;
mod group;
mod heartbeats;
mod inject;
mod laws;
mod liveness;
mod log_time;
mod machines;
mod markers;
mod moves;
pub(crate) mod oracle;
mod paced;
mod process;
mod reads;
mod repair;
mod report;
mod restorer;
mod retention;
mod run;
mod savepoint;
mod scenario;
mod serve;
mod trace;
mod user_faults;
mod watch;
mod world;

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use streams_core::config::ProcessingGuarantee;
use streams_core::processor::{ErrorHandlers, LogAndContinue};
use streams_core::topology::Topology;

use self::laws::Law;
pub(crate) use self::paced::LOST_DISK;
use self::paced::Pace;

pub use self::failure::SimulationFailure;
pub use self::fault_profile::FaultCounts;
pub use self::laws::Logs;
pub use self::report::SimulationReport;
pub use self::savepoint::Recovery;
pub use self::scenario::{Compare, InputRecord, Phases};
pub use self::user_faults::UserFaults;
pub use self::world::START_MS;

/// A topology to be simulated.
#[derive(Clone)]
pub struct Simulation {
    topology: Topology,
    phases: Phases,
    partitions: BTreeMap<String, i32>,
    compare: Compare,
    /// Of topics that are compared in another way.
    compare_of: BTreeMap<String, Compare>,
    guarantee: ProcessingGuarantee,
    is_classic: bool,
    recovery: Option<Recovery>,
    live_within_ms: Option<i64>,
    start_ms: Option<i64>,
    settle_ms: i64,
    at_once: bool,
    handlers: ErrorHandlers,
    user_faults: Option<UserFaults>,
    /// Records that must not affect the results.
    harmless: Vec<InputRecord>,
    /// The expected output records.
    expected: Vec<InputRecord>,
    /// The invariants that must hold at the end of each run.
    laws: Vec<Law>,
    pace: Option<Pace>,
    /// If the odd seeds of a paced simulation have a cache: the outputs from which it can omit updates.
    cached_outputs: Option<BTreeSet<String>>,
}

/// Runs a topology with injected faults, once per seed, and compares the output with a fault-free run.
///
/// The input is a single phase, topics have two partitions, and outputs are compared by the last value of each key. Use
/// [`Simulation`] for other options. A seed takes tens of milliseconds in an optimized build, so a test can run
/// hundreds.
///
/// # Errors
/// Returns the first failed run. Its message includes the seed and the trace.
///
/// # Example
/// ```
/// use streams_dsl::StreamsBuilder;
/// use streams_testkit::simulate::{InputRecord, simulate};
///
/// let builder = StreamsBuilder::new();
/// builder.stream::<String, String>("words").group_by_key().count("counts").to_stream().to("totals");
/// let inputs = (0..20).map(|at| InputRecord::new("words", ["tea", "milk"][at % 2], "sold", 1_000 + at as i64)).collect();
/// match simulate(&builder.build()?, inputs, 0..10) {
///     Ok(report) => assert_eq!(report.seeds, 10),
///     Err(failure) => panic!("{failure}"), // the seed, the violation and the trace
/// }
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn simulate(
    topology: &Topology,
    inputs: Vec<InputRecord>,
    seeds: Range<u64>,
) -> Result<SimulationReport, SimulationFailure> {
    Simulation::new(topology.clone(), vec![inputs]).run(seeds)
}

impl Simulation {
    /// Creates a simulation of a topology with its input.
    #[must_use]
    pub fn new(topology: Topology, phases: Phases) -> Self {
        Simulation {
            topology,
            phases,
            partitions: BTreeMap::new(),
            compare: Compare::Latest,
            compare_of: BTreeMap::new(),
            guarantee: ProcessingGuarantee::ExactlyOnceV2,
            is_classic: false,
            recovery: None,
            live_within_ms: None,
            start_ms: None,
            settle_ms: 1_000,
            at_once: false,
            handlers: ErrorHandlers::default(),
            user_faults: None,
            harmless: Vec::new(),
            expected: Vec::new(),
            laws: Vec::new(),
            pace: None,
            cached_outputs: None,
        }
    }

    /// Sets the partition count of an external topic. The default is 2. Topics that `to_dynamic` chooses must be listed
    /// here, and are compared like any other output.
    #[must_use]
    pub fn partitions(mut self, topic: &str, count: i32) -> Self {
        self.partitions.insert(topic.to_owned(), count);
        self
    }

    /// Sets how outputs are compared. The default is [`Compare::Latest`], the only mode in which runs use the record
    /// cache.
    #[must_use]
    pub fn compare(mut self, compare: Compare) -> Self {
        self.compare = compare;
        self
    }

    /// Overrides how one output topic is compared.
    #[must_use]
    pub fn compare_topic(mut self, topic: &str, compare: Compare) -> Self {
        self.compare_of.insert(topic.to_owned(), compare);
        self
    }

    /// Sets `processing.guarantee`. The default is exactly-once. Without transactions, a run that discards uncommitted
    /// work (after a crash, a failed commit or a lost membership) may duplicate or lose records:
    ///
    /// - At-least-once: every record of the fault-free run must be present, and no others. Outputs compared by
    ///   [`Compare::Latest`] must end with the same values, so use it only for results that a duplicate does not
    ///   change.
    /// - At-most-once: no record may appear more often than in the fault-free run. Outputs compared by
    ///   [`Compare::Latest`] are not checked.
    ///
    /// A run that discarded no work must be exact, and stores must always equal their changelogs.
    #[must_use]
    pub fn guarantee(mut self, guarantee: ProcessingGuarantee) -> Self {
        self.guarantee = guarantee;
        self
    }

    /// Uses a classic group, in which one member assigns the tasks, as with `group.protocol=classic` or brokers before
    /// 4.2. The default is a streams group (KIP-1071).
    #[must_use]
    pub fn classic_group(mut self) -> Self {
        self.is_classic = true;
        self
    }

    /// Creates a savepoint at a random moment of each run, and continues on a new cluster without the old disks. The results must
    /// equal those of an uninterrupted run. This has no effect without exactly-once.
    #[must_use]
    pub fn recovery(mut self, recovery: Recovery) -> Self {
        self.recovery = Some(recovery);
        self
    }

    /// Sets how long nothing may change before the input counts as fully processed, in milliseconds. It must be longer
    /// than the topology's wall-clock punctuation intervals. The default is 1000.
    #[must_use]
    pub fn settle_ms(mut self, settle_ms: i64) -> Self {
        self.settle_ms = settle_ms;
        self
    }

    /// In event-time order, requires that every record and timer that all inputs have passed is processed within this many
    /// milliseconds, once the faults have ended. A run then ends when nothing more is allowed, even if records wait for a
    /// quiet input. The event times must be the records' Kafka timestamps.
    ///
    /// In log-time order, the time counts from the log time of a record or timer plus `max.input.delay.ms`, and an idle
    /// application must not commit. Both are checked from 12 s after the last fault, so `settle_ms` must be longer.
    #[must_use]
    pub fn live_within_ms(mut self, bound_ms: i64) -> Self {
        self.live_within_ms = Some(bound_ms);
        self
    }

    /// Sets the virtual wall clock at the start, to test records from the future. See [`START_MS`] for the default. In
    /// log-time order, input records with a later timestamp are written when the clock reaches it.
    #[must_use]
    pub fn start_ms(mut self, start_ms: i64) -> Self {
        self.start_ms = Some(start_ms);
        self
    }

    /// Writes all records of a phase together and without transactions, so that the first phase is a backlog. By
    /// default they arrive over a period that depends on the seed.
    #[must_use]
    pub fn at_once(mut self) -> Self {
        self.at_once = true;
        self
    }

    /// Records that cannot be read or processed are dropped, as with the `continue` handlers, instead of ending the thread.
    #[must_use]
    pub fn continue_on_errors(mut self) -> Self {
        self.handlers.deserialization = Arc::new(LogAndContinue);
        self.handlers.processing = Arc::new(LogAndContinue);
        self
    }

    /// Registers the faults that the topology's code consults to decide whether to fail.
    #[must_use]
    pub fn user_faults(mut self, faults: &UserFaults) -> Self {
        self.user_faults = Some(faults.clone());
        self
    }

    /// Adds records that must not affect the results, such as malformed ones that the topology drops. They are mixed
    /// into the input of runs with faults, but not of the fault-free run.
    #[must_use]
    pub fn harmless(mut self, records: Vec<InputRecord>) -> Self {
        self.harmless = records;
        self
    }

    /// Sets the expected output according to a model of the application: each record's topic, key, value and event
    /// time. Each output topic listed here must have exactly these records, in any order; with [`Compare::Latest`],
    /// these final values per key. The fault-free run is compared with them, and all other runs with that one.
    ///
    /// ```
    /// use streams_dsl::StreamsBuilder;
    /// use streams_testkit::simulate::{InputRecord, Simulation};
    ///
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, String>("in").map_values(|_, value| value.to_uppercase()).to("out");
    /// let inputs = vec![InputRecord::new("in", "key", "tea", 1_000)];
    /// let simulation = Simulation::new(builder.build()?, vec![inputs]);
    /// assert!(simulation.clone().expect(vec![InputRecord::new("out", "key", "TEA", 1_000)]).run(0..3).is_ok());
    /// assert!(simulation.expect(vec![InputRecord::new("out", "key", "MILK", 1_000)]).run(0..3).is_err());
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[must_use]
    pub fn expect(mut self, records: Vec<InputRecord>) -> Self {
        self.expected = records;
        self
    }

    /// Adds an invariant that the topics must satisfy at the end of every run, whatever its faults. Use it for results
    /// that differ between runs because they include the wall clock or offsets; see [`Compare::ByLaw`].
    ///
    /// ```
    /// use streams_dsl::StreamsBuilder;
    /// use streams_testkit::simulate::{Compare, InputRecord, Simulation};
    ///
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, String>("in").map_values_with_id(|_, value, id| format!("{id}: {value}")).to("out");
    /// let inputs = ["one", "two"].map(|value| InputRecord::new("in", "key", value, 1_000));
    /// let simulation = Simulation::new(builder.build()?, vec![inputs.to_vec()]).compare(Compare::ByLaw).check(|logs| {
    ///     match logs.of_topic("out").len() {
    ///         2 => Ok(()),
    ///         many => Err(format!("two payments have {many} ids")),
    ///     }
    /// });
    /// assert_eq!(simulation.run(0..3)?.seeds, 3);
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[must_use]
    pub fn check(mut self, law: impl Fn(&Logs) -> Result<(), String> + Send + Sync + 'static) -> Self {
        self.laws.push(Arc::new(law));
        self
    }

    /// Runs each seed.
    ///
    /// # Errors
    /// Returns the first failed run, with its seed and trace. Also fails if nothing would be tested: there is no seed,
    /// or there is no input and the topology writes nothing by itself.
    pub fn run(&self, seeds: Range<u64>) -> Result<SimulationReport, SimulationFailure> {
        let first = seeds.start;
        let failed = |seed, what: String| SimulationFailure {
            seed,
            what,
            faults: FaultCounts::new(),
            trace: Vec::new(),
        };
        let scenario = self.scenario().map_err(|error| failed(first, error.to_string()))?;
        let expected = self.expected(&scenario).map_err(|what| failed(first, what))?;
        if seeds.is_empty() {
            return Err(failed(
                first,
                format!("nothing to simulate: the seed range {seeds:?} is empty"),
            ));
        }
        if self.phases.iter().all(Vec::is_empty) && expected.records() == 0 {
            return Err(failed(
                first,
                "nothing to simulate: there are no input records".to_owned(),
            ));
        }
        let mut report = SimulationReport::default();
        for seed in seeds {
            let run = self.run_one(&scenario, &expected, seed, false);
            if let Err(what) = run.result {
                return Err(self.explain(&scenario, &expected, seed, what, run.faults));
            }
            report.add(&SimulationReport {
                seeds: 1,
                faults: run.faults,
                records: run.records,
                late_records: run.late,
                virtual_ms: run.virtual_ms,
            });
        }
        Ok(report)
    }

    /// Returns the complete trace of one seed.
    ///
    /// # Errors
    /// Fails if the topology cannot be run at all.
    pub fn trace(&self, seed: u64) -> Result<Vec<String>, String> {
        let scenario = self.scenario().map_err(|error| error.to_string())?;
        let expected = self.expected(&scenario)?;
        Ok(self.run_one(&scenario, &expected, seed, true).trace)
    }
}
