//! The runs of a crash test. Its input is a backlog, so that the results do not depend on when a record is written. A backlog
//! would be done before the first fault, so the threads are throttled, and some kills are timed by their progress.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::config::{GroupProtocol, StreamsConfig};
use streams_core::processor::ErrorHandlers;
use streams_core::runtime::{Controls, timers_due_by};
use streams_core::topology::Topology;

use super::disruption::Disruption;
use super::fault_profile::FaultProfile;
use super::world::World;
use super::{Compare, InputRecord, Simulation};

/// The name under which a run counts the disks that it has lost between two commits of its work.
pub(crate) const LOST_DISK: &str = "disk lost in the middle of the input";
const CACHED: &str = "record cache";
const KILLED: &str = "killed in the middle of the input";
/// How long the processing takes without faults, in seconds of virtual time.
const WORK_SECONDS: u64 = 4;
/// How long random faults are injected, in ms. It includes the time that the group takes to replace an instance.
const FAULTS_MS: i64 = 30_000;

/// What a paced simulation knows about the application.
#[derive(Clone, Copy)]
pub(super) struct Pace {
    /// The records that a run without faults processes, including those of repartition topics.
    records: u64,
    pub(super) max_task_idle_ms: i64,
}

/// The state of a paced run. The default has no effect.
#[derive(Default)]
pub(super) struct PacedRun {
    pub(super) controls: Controls,
    processed: u64,
    /// The instance that has processed the latest record.
    busy_instance: usize,
    /// The next one is last.
    kills: Vec<Kill>,
}

/// The last sleep of a thread that has nothing to process, in ms. Such a thread polls for watermarks many times a second, which
/// would take most of a debug build's CPU time. So it oversleeps, as on a busy host.
#[derive(Default)]
pub(super) struct Idle(i64);

impl Idle {
    pub(super) fn next_ms(&mut self) -> i64 {
        // A thread that sleeps for more than 500 ms does not count as settled.
        self.0 = (2 * self.0).clamp(60, 480);
        self.0
    }
}

struct Kill {
    after_records: u64,
    disruption: Disruption,
    name: &'static str,
}

impl Pace {
    /// Leaves out the faults that take minutes of virtual time, or that need an operator.
    pub(super) fn shorten(profile: &mut FaultProfile) {
        (profile.calamity, profile.plot) = (None, None);
        profile.until_ms = profile.until_ms.min(FAULTS_MS);
        profile.stays_slow = false;
    }
}

impl PacedRun {
    pub(super) fn note_processed(&mut self, instance: usize, records: usize) {
        self.processed += records as u64;
        self.busy_instance = instance;
    }
}

impl Simulation {
    /// Creates a simulation of an application's backlog. `records` is the number that a run without faults processes.
    pub(crate) fn paced(
        topology: &Topology,
        config: &StreamsConfig,
        inputs: Vec<InputRecord>,
        partitions: BTreeMap<String, i32>,
        records: u64,
    ) -> Self {
        let mut handlers = ErrorHandlers::of(config);
        handlers.dead_letter_topic = Some(config.effective_dead_letter_topic().into());
        Simulation {
            partitions,
            compare: Compare::AnyOrder,
            guarantee: config.processing_guarantee,
            is_classic: config.group_protocol != GroupProtocol::Streams,
            at_once: true,
            handlers,
            pace: Some(Pace {
                records,
                max_task_idle_ms: config.max_task_idle_ms,
            }),
            ..Simulation::new(topology.clone().with_time_settings(config), vec![inputs])
        }
    }

    /// Gives the odd seeds a record cache, which can omit updates from `outputs`.
    pub(crate) fn cache_in_odd_seeds(mut self, outputs: BTreeSet<String>) -> Self {
        self.cached_outputs = Some(outputs);
        self
    }

    /// Sets the cache of a paced run. Every other cache is so small that it evicts rows.
    pub(super) fn choose_cache(&self, profile: &mut FaultProfile, seed: u64) {
        profile.cache_bytes = match seed % 4 {
            1 if self.cached_outputs.is_some() => 1 << 20,
            3 if self.cached_outputs.is_some() => 1_000,
            _ => 0,
        };
        if profile.cache_bytes > 0 {
            profile.count(CACHED);
        }
    }

    /// Returns how an output or a changelog of a run is compared.
    pub(super) fn comparison_in_run(&self, topic: &str, has_cache: bool) -> Compare {
        let compare = self.comparison(topic);
        let Some(outputs) = self.cached_outputs.as_ref().filter(|_| has_cache) else {
            return compare;
        };
        // After a `filter` or a new key, not even the last update of a key is certain. A cache also decides how many are dropped.
        let is_cached = outputs.contains(topic) || self.handlers.dead_letter_topic.as_deref() == Some(topic);
        match is_cached && compare != Compare::Latest {
            true => Compare::ByLaw,
            false => compare,
        }
    }
}

impl World<'_> {
    pub(super) fn plan_paced_run(&mut self, pace: Pace) {
        let threads = (self.profile.instances * self.profile.threads).max(1) as u64;
        let rate = (pace.records / WORK_SECONDS / threads).max(1);
        self.paced.controls.records_per_second = Some(u32::try_from(rate).unwrap_or(u32::MAX));
        for (disruption, name) in [(Disruption::Crash, KILLED), (Disruption::DiskLost, LOST_DISK)] {
            self.paced.kills.push(Kill {
                // Nearer to the end, the work could be done before the next check.
                after_records: 1 + self.rng.below(pace.records * 3 / 4),
                disruption,
                name,
            });
        }
        self.paced
            .kills
            .sort_by_key(|kill| std::cmp::Reverse(kill.after_records));
    }

    /// Executes the next kill once it can do harm: some work is committed, and more is left.
    pub(super) fn kill_if_due(&mut self) {
        let (processed, instance) = (self.paced.processed, self.paced.busy_instance);
        if self
            .paced
            .kills
            .last()
            .is_none_or(|kill| kill.after_records > processed)
        {
            return;
        }
        let is_up = self.instances.get(instance).is_some_and(|machine| machine.up);
        let has_committed = self.committed_seen.values().any(|offset| *offset > 0);
        if !(is_up && has_committed && self.has_unprocessed_records()) {
            return;
        }
        if let Some(kill) = self.paced.kills.pop() {
            self.note(|| format!("instance {instance}: {}", kill.name));
            self.befalls_process(kill.disruption, instance);
            self.profile.count(kill.name);
        }
    }

    /// Returns whether a window or timer that the input has passed is still waiting for its watermark.
    pub(super) fn has_due_timers(&self) -> bool {
        let partitions = self.source_partitions();
        let committed = partitions
            .iter()
            .filter_map(|at| Some((&*at.topic, &*self.broker.committed(at)?.1)));
        timers_due_by(&self.scenario.topology, &self.scenario.plan, committed, None) > 0
    }
}
