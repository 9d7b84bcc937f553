//! Executes the fault-free run and the run of each seed, and compares them.

use streams_core::Error;
use streams_core::config::{ProcessingGuarantee, ProcessingOrder};
use streams_core::dead_letters::dropped_records_topic;

use super::Simulation;
use super::failure::lateness;
use super::fatal_faults::FatalFault;
use super::fault_profile::{FaultCounts, FaultProfile};
use super::fault_sequences::FaultSequence;
use super::laws::Logs;
use super::oracle::{self, Written};
use super::paced::Pace;
use super::scenario::{APPLICATION_ID, Compare, Phases, Scenario};
use super::world::{START_MS, World};
use crate::Seeded;

impl Simulation {
    pub(super) fn scenario(&self) -> Result<Scenario, Box<Error>> {
        let handlers = self.handlers.clone();
        let mut topology = self.topology.clone();
        topology.time = topology.time.or_production_defaults(self.guarantee);
        topology.time.check_guarantee(self.guarantee).map_err(Error::from)?;
        let mut scenario = Scenario::new(&topology, &self.partitions, self.settle_ms, handlers, self.guarantee)?;
        if self.pace.is_some() {
            // A crash test also compares the outputs that the application reads again.
            let written = scenario.plan.subtopologies.iter().flat_map(|sub| &sub.sink_topics);
            let external = written.filter(|topic| !scenario.plan.reads_repartition(topic));
            scenario.outputs.extend(external.cloned());
        }
        let checks_future = topology.time.max_time_ahead_ms < i64::MAX;
        let inputs = self.phases.iter().flatten().filter(|_| checks_future);
        let latest_ms = inputs.map(|input| input.timestamp_ms).fold(START_MS, i64::max);
        Ok(Scenario {
            is_classic: self.is_classic,
            live_within_ms: self.live_within_ms,
            pace: self.pace,
            start_ms: self.start_ms.unwrap_or(latest_ms),
            ..scenario
        })
    }

    pub(super) fn comparison(&self, topic: &str) -> Compare {
        if let Some(compare) = self.compare_of.get(topic) {
            return *compare;
        }
        if topic != dropped_records_topic(APPLICATION_ID) {
            return self.compare;
        }
        // Only the runs with faults get the harmless records, and a cache decides how many updates there are to drop.
        if self.compare == Compare::ByLaw || !self.harmless.is_empty() || self.may_cache() {
            Compare::ByLaw
        } else {
            Compare::AnyOrder
        }
    }

    /// Returns whether runs may use a cache. A cache skips intermediate results, so only final ones can be compared.
    pub(super) fn may_cache(&self) -> bool {
        let mut all = self.compare_of.values().chain([&self.compare]);
        all.clone().any(|compare| *compare == Compare::Latest)
            && all.all(|compare| matches!(compare, Compare::Latest | Compare::ByLaw))
    }

    pub(super) fn expected(&self, scenario: &Scenario) -> Result<Written, String> {
        if scenario.is_log_time() && self.expected.is_empty() {
            // Each run has its own log times, and is compared with its own replay.
            return Ok(Written::default());
        }
        let mut profile = FaultProfile::calm();
        if self.at_once {
            profile.preload_inputs();
        }
        let mut world = World::new(scenario, &self.phases, 0, profile, false);
        world.run();
        match world.failure.take() {
            Some(what) => Err(format!("the run without faults fails: {what}")),
            None => {
                let written = self.as_expected(Written::of(&world), scenario)?;
                if let Some(what) = self.broken_law(&world) {
                    return Err(format!("the run without faults violates an invariant: {what}"));
                }
                self.as_exact(&written).map_or(Ok(written), Err)
            }
        }
    }

    fn broken_law(&self, world: &World<'_>) -> Option<String> {
        if self.laws.is_empty() {
            return None;
        }
        let logs = Logs::of(world);
        self.laws.iter().find_map(|law| law(&logs).err())
    }

    /// Checks that without faults, every guarantee produces the same result.
    fn as_exact(&self, written: &Written) -> Option<String> {
        if self.guarantee == ProcessingGuarantee::ExactlyOnceV2 {
            return None;
        }
        let mut exact = self.clone().guarantee(ProcessingGuarantee::ExactlyOnceV2);
        // The default order depends on the guarantee, and both runs need the same.
        exact.topology.time = self.topology.time.or_production_defaults(self.guarantee);
        let scenario = exact.scenario().map_err(|error| error.to_string());
        let difference = match scenario.and_then(|scenario| exact.expected(&scenario)) {
            Ok(exact) => written.difference(&exact, |topic| self.comparison(topic)),
            Err(what) => Some(what),
        };
        difference.map(|what| format!("the run without faults differs from the exactly-once run: {what}"))
    }

    /// Checks that the fault-free run matches the model.
    fn as_expected(&self, written: Written, scenario: &Scenario) -> Result<Written, String> {
        let compare = |topic: &str| match self.comparison(topic) {
            Compare::Latest => Compare::Latest,
            _ => Compare::AnyOrder,
        };
        match written.differs_from_model(&self.expected, scenario, compare) {
            Some(what) => Err(format!(
                "the run without faults does not produce the expected output: {what}"
            )),
            None => Ok(written),
        }
    }

    pub(super) fn run_one(&self, scenario: &Scenario, expected: &Written, seed: u64, traced: bool) -> Run {
        let mut profile = FaultProfile::draw(&mut Seeded::new(seed), self.may_cache());
        if !scenario.is_transactional() || self.recovery.is_some() {
            // Detecting these relies on the atomicity of transactions, and undoing them on the same cluster.
            profile.calamity = None;
        }
        if scenario.is_classic && profile.calamity == Some(FatalFault::IdentityCopied) {
            // The group itself removes one of the two, which then reports it.
            profile.calamity = None;
        }
        // Drawn separately, so that the other seeds are unaffected.
        let mut rng = Seeded::new(seed ^ 0x30FE);
        let may_move = scenario.is_classic && scenario.pace.is_none();
        if may_move && profile.plot.is_none() && profile.calamity.is_none() && rng.below(5) == 0 {
            profile.plot = Some(FaultSequence::Moves);
            FaultSequence::Moves.set(&mut profile, &mut rng);
        }
        if scenario.pace.is_some() {
            Pace::shorten(&mut profile);
            self.choose_cache(&mut profile, seed);
        }
        if self.at_once {
            profile.preload_inputs();
        }
        let phases = self.mixed_phases(seed);
        let mut world = World::new(scenario, &phases, seed, profile, traced);
        if let Some(pace) = scenario.pace {
            world.plan_paced_run(pace);
        } else if scenario.is_transactional() {
            world.draw_marker_faults(seed);
        }
        if scenario.is_log_time() {
            world.draw_log_time_faults();
        }
        self.finish(world, expected)
    }

    /// Returns the inputs with the harmless records inserted at random positions.
    pub(super) fn mixed_phases(&self, seed: u64) -> Phases {
        let mut phases = self.phases.clone();
        let mut rng = Seeded::new(seed ^ 0x01BE);
        for record in &self.harmless {
            let chosen = usize::try_from(rng.below(phases.len() as u64)).unwrap_or(0);
            if let Some(phase) = phases.get_mut(chosen) {
                let at = usize::try_from(rng.below(phase.len() as u64 + 1)).unwrap_or(0);
                phase.insert(at.min(phase.len()), record.clone());
            }
        }
        phases
    }

    pub(super) fn finish(&self, mut world: World<'_>, expected: &Written) -> Run {
        world.user_faults.clone_from(&self.user_faults);
        world.arm_user_faults();
        match self.recovery.filter(|_| world.scenario.is_transactional()) {
            Some(recovery) => {
                world.plan_savepoint();
                world.run();
                let mut profile = FaultProfile::draw(&mut world.rng, self.may_cache());
                (profile.calamity, profile.plot) = (None, None);
                (profile.at_once, profile.stays_slow) = (world.profile.at_once, false);
                if self.at_once {
                    profile.preload_inputs();
                }
                let keeps_inputs = !self.laws.is_empty() || world.scenario.is_log_time();
                world = world.recover(recovery, profile, keeps_inputs);
                world.run();
            }
            None => world.run(),
        }
        world.end_user_faults();
        let is_compared = !world.repairs.is_inexact;
        let is_replayed = world.scenario.is_log_time() && world.failure.is_none() && is_compared;
        let replayed = is_replayed.then(|| world.replay());
        let replayed = replayed.and_then(|replayed| replayed.map_err(|what| world.fail(what)).ok());
        let expected = replayed.as_ref().unwrap_or(expected);
        if world.failure.is_none() && is_compared {
            let written = Written::of(&world);
            let has_cache = world.profile.cache_bytes > 0;
            let compare = |topic: &str| self.comparison_in_run(topic, has_cache);
            let wrong = match self.guarantee {
                ProcessingGuarantee::ExactlyOnceV2 => written.difference(expected, compare),
                guarantee => {
                    for (what, count) in written.more_and_less(expected) {
                        *world.profile.counts.entry(what).or_default() += count;
                    }
                    written.breaks(expected, compare, guarantee, world.given_up > 0)
                }
            };
            let wrong = match is_replayed {
                true => wrong.map(|what| format!("the run differs from its replay: {what}")),
                false => wrong,
            };
            let wrong = wrong.or_else(|| self.broken_law(&world));
            // In an ordered backlog, the same records are late in every run.
            let is_ordered_backlog = self.pace.is_some() && self.topology.time.order != ProcessingOrder::Arrival;
            let note = (!is_replayed && !is_ordered_backlog).then(|| lateness(written.late, expected.late));
            let wrong = wrong.map(|what| what + &note.unwrap_or_default());
            let wrong = wrong.or_else(|| oracle::copy_differs(&world));
            if let Some(what) = wrong.or_else(|| oracle::stores_differ(&mut world)) {
                world.fail(what);
            }
        }
        Run {
            result: world.failure.take().map_or(Ok(()), Err),
            faults: std::mem::take(&mut world.profile.counts),
            records: if is_compared { expected.records() as u64 } else { 0 },
            late: expected.late,
            virtual_ms: world.now_ms - world.scenario.start_ms,
            trace: world.trace.into_lines(),
        }
    }
}

/// How a run ended.
pub(super) struct Run {
    pub(super) result: Result<(), String>,
    pub(super) faults: FaultCounts,
    /// The output records that were compared, and the records that the reference run dropped as late.
    pub(super) records: u64,
    pub(super) late: u64,
    pub(super) virtual_ms: i64,
    pub(super) trace: Vec<String>,
}
