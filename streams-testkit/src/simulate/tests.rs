//! Tests the simulator itself: equal seeds produce equal runs, a run reports what it did, and broken adapters are
//! detected.
#![allow(clippy::expect_used, clippy::panic)]

#[path = "tests/reads.rs"]
mod reads;
#[path = "tests/standbys.rs"]
mod standbys;
#[path = "../../examples/simulate/topologies.rs"]
mod topologies;

use streams_core::fetch::Fetched;
use streams_core::runtime::commit_check::CommitChecks;
use streams_core::runtime::{Assignment, CommittedOffset, GroupIdentity, Outcome, Reports};
use streams_core::test_driver::TransactionError;
use streams_core::{Error, TopicPartition};
use streams_state::ChangelogFacts;

use super::disruption::Disruption;
use super::fault_profile::FaultProfile;
use super::process::{Queued, Thread};
use super::run::Run;
use super::world::World;
use super::{Compare, InputRecord, Simulation};
use crate::Seeded;

/// A shell or broker that breaks one rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mutation {
    /// The thread receives the group's events only after its commit. On its own, that must do no harm.
    HearsLate,
    /// Group events arrive late, and commits use the current member epoch instead of that of the last applied event.
    NewestEpoch,
    /// Transactions that move no offset commit without offsets, so the group does not fence them.
    NoOffsets,
    /// Committed offsets are read while a transaction that includes them is open.
    UnstableOffsets,
    /// A task starts before the markers of its last commit have arrived. That does no harm unless the commit is torn.
    StartsEarly,
    /// A task starts early, and changelog end offsets are listed with `read_committed`. Waiting would hide that fault.
    StableEnds,
    /// A partition resumes at its fetch position instead of the assigned offset.
    KeepsPosition,
    /// Acknowledged changelog offsets are too high by two, past the marker and the next record.
    PositionOff,
    /// Records are sent twice.
    Duplicates,
    /// Records are silently lost in flight.
    Losses,
    /// Standbys apply a source topic up to its end instead of the committed offset.
    StandbyAhead,
}

impl World<'_> {
    pub(super) fn mutate_fetched(&mut self, fetched: &mut [Fetched], _: &Thread) {
        if self.mutation == Some(Mutation::KeepsPosition) {
            for item in fetched {
                if let Fetched::Records(batch) = item {
                    let end = batch.offset(batch.len().saturating_sub(1)) + 1;
                    self.fetched_to.insert(batch.partition.0, end);
                }
            }
        }
    }

    pub(super) fn mutate_assignments(&mut self, partitions: &mut [Assignment]) {
        if self.mutation != Some(Mutation::KeepsPosition) {
            return;
        }
        for assignment in partitions {
            // The number that the partition had before in this thread.
            if let Some((_, end)) = self
                .fetched_to
                .iter()
                .next_back()
                .filter(|(id, _)| **id < assignment.id.0)
            {
                assignment.start_offset = assignment.start_offset.max(*end).min(
                    self.broker
                        .log(&assignment.topic_partition)
                        .map_or(0, streams_core::test_driver::Log::high_watermark),
                );
            }
        }
    }

    /// `None`: the call is left out.
    pub(super) fn mutate_offsets(&mut self, offsets: Vec<CommittedOffset>) -> Option<Vec<CommittedOffset>> {
        let known = |offset: &CommittedOffset| {
            let committed = self.broker.committed(&offset.topic_partition);
            committed.is_some_and(|(known, _)| *known == offset.offset)
        };
        let nothing_moved = offsets.iter().all(known);
        (self.mutation != Some(Mutation::NoOffsets) || !nothing_moved).then_some(offsets)
    }

    /// A client ends an empty transaction without contacting the broker.
    pub(super) fn mutate_ended(&self, result: Result<(), TransactionError>) -> Result<(), TransactionError> {
        match (self.mutation, result) {
            (Some(Mutation::NoOffsets), Err(TransactionError::NotOpen)) => Ok(()),
            (_, result) => result,
        }
    }

    pub(super) fn hears_late(&self, thread: &Thread) -> bool {
        matches!(self.mutation, Some(Mutation::HearsLate | Mutation::NewestEpoch)) && thread.core.has_uncommitted()
    }

    /// Uses the member epoch at the time the request is sent.
    pub(super) fn mutate_group(&self, group: &GroupIdentity) -> GroupIdentity {
        let newest = self.group.epoch_of(&group.member_id);
        match self.mutation {
            Some(Mutation::NewestEpoch) => GroupIdentity {
                member_epoch: newest.unwrap_or(group.member_epoch),
                ..group.clone()
            },
            _ => group.clone(),
        }
    }

    pub(super) fn mutate_queue(&mut self, queue: &mut std::collections::VecDeque<Queued>) {
        if self.mutation == Some(Mutation::Duplicates) {
            let again = queue.back().cloned();
            queue.extend(again);
        }
        if self.mutation == Some(Mutation::Losses) {
            queue.pop_back();
        }
    }

    pub(super) fn mutate_reports(&mut self, reports: &mut Reports) {
        if self.mutation == Some(Mutation::PositionOff) {
            reports.highest.values_mut().for_each(|offset| *offset += 2);
        }
    }

    /// Returns how far a standby applies a source topic if it ignores the committed offset.
    pub(super) fn ahead_of_commits(&self, at: &TopicPartition) -> Option<i64> {
        let end = self
            .broker
            .log(at)
            .map(streams_core::test_driver::Log::last_stable_offset);
        end.filter(|_| self.mutation == Some(Mutation::StandbyAhead))
    }

    /// Returns the committed offsets for a task that starts although the check of its last commit has no verdict.
    pub(super) fn mutate_start(&self, outcome: &Outcome) -> Option<Outcome> {
        let (Some(Mutation::StartsEarly | Mutation::StableEnds), Outcome::Committed(offsets)) =
            (self.mutation, outcome)
        else {
            return None;
        };
        let mut offsets = offsets.clone();
        CommitChecks::remove_marks(&mut offsets);
        Some(Outcome::Committed(offsets))
    }

    pub(super) fn mutate_facts(&self, facts: &mut ChangelogFacts, topic_partition: &TopicPartition) {
        if self.mutation == Some(Mutation::StableEnds) {
            let log = self.broker.log(topic_partition);
            facts.high_watermark = log.map_or(0, streams_core::test_driver::Log::last_stable_offset);
        }
    }
}

fn entry(name: &str, seed: u64) -> Simulation {
    let mut all = topologies::all();
    let found = all.find(|entry| entry.name == name).expect("a topology of this name");
    (found.make)(&mut Seeded::new(seed))
}

fn run_mutated(simulation: &Simulation, seed: u64, mutation: Mutation) -> Result<Run, Box<Error>> {
    let scenario = simulation.scenario()?;
    let expected = simulation.expected(&scenario).expect("a run without faults");
    let profile = FaultProfile::draw(&mut Seeded::new(seed), simulation.may_cache());
    let phases = simulation.mixed_phases(seed);
    let mut world = World::new(&scenario, &phases, seed, profile, false);
    world.mutation = Some(mutation);
    Ok(simulation.finish(world, &expected))
}

/// Runs topologies with a broken adapter until a seed finds it.
fn found_within(mutation: Mutation, names: &[&str], seeds: u64) -> Option<(u64, String)> {
    for seed in 0..seeds {
        let name = names.get((seed % names.len() as u64) as usize).expect("a name");
        let run = run_mutated(&entry(name, seed), seed, mutation).expect("a topology that can be planned");
        if let Err(what) = run.result {
            return Some((seed, format!("{name}: {what}")));
        }
    }
    None
}

#[test]
fn the_same_seed_gives_the_same_trace() {
    for (seed, topology) in topologies::all().enumerate() {
        let seed = 40 + seed as u64;
        let traces = [(); 2].map(|()| entry(topology.name, seed).trace(seed).expect("a trace"));
        let [first, second] = traces;
        assert!(first.len() > 100, "{}: {} lines", topology.name, first.len());
        assert_eq!(first, second, "{} with seed {seed}", topology.name);
    }
}

#[test]
fn seeds_that_once_caused_false_failures_pass() {
    for (name, seed, what) in [
        ("outbox", 5_267, "a thread waits for a lost answer when the faults end"),
        (
            "sessions",
            7_784,
            "retention meets an open session whose last record came late",
        ),
        (
            "wall-clock",
            14_933,
            "a standby was restored by the committed operator time",
        ),
        (
            "cached-count",
            18_253,
            "the reader of a hanging transaction gets its task late",
        ),
        (
            "bad-records",
            22_939,
            "slow user code comes late to a hanging transaction",
        ),
        ("logged-metering", 911, "idle commits of several pauses add up"),
    ] {
        let run = entry(name, seed).run(seed..seed + 1);
        run.unwrap_or_else(|failure| panic!("{what}: {failure}"));
    }
}

#[test]
fn a_task_may_forget_its_losses_in_a_commit_without_a_copy() {
    let run = entry("logged-joins", 379).classic_group().run(379..380);
    run.unwrap_or_else(|failure| panic!("{failure}"));
}

#[test]
fn harmless_marker_faults_fail_no_run() {
    for (name, seed, outcome) in [
        ("ordered-windows", 15, "repair reported as not exact"),
        ("global-join", 975, "restart after an unnoticed abort"),
        ("copy", 15, "restart after an unnoticed abort"),
        ("global-join", 17, "restart with pending offsets"),
    ] {
        let run = topologies::in_group_of(seed, entry(name, seed)).run(seed..seed + 1);
        let report = run.unwrap_or_else(|failure| panic!("{failure}"));
        assert!(report.faults.contains_key(outcome), "{name}: {:?}", report.faults);
    }
}

#[test]
fn dynamic_output_topics_are_checked_like_static_ones() {
    let builder = streams_dsl::StreamsBuilder::new();
    let stream = builder.stream::<String, String>("in");
    stream.to_dynamic(|tenant, _, _| format!("out-{tenant}"));
    let inputs = (0..20).map(|at| InputRecord::new("in", if at % 2 == 0 { "a" } else { "b" }, at.to_string(), at));
    let simulation = Simulation::new(builder.build().expect("a topology"), vec![inputs.collect()])
        .partitions("out-a", 1)
        .partitions("out-b", 3)
        .compare(Compare::Exact);
    let report = simulation.run(0..3).unwrap_or_else(|failure| panic!("{failure}"));
    assert_eq!(report.records, 3 * 20);
    let run = run_mutated(&simulation, 0, Mutation::Losses).expect("a topology that can be planned");
    assert!(run.result.is_err_and(|what| what.starts_with("out-")));
}

#[test]
fn different_seeds_give_different_traces() {
    let simulation = entry("count", 1);
    assert_ne!(simulation.trace(1), simulation.trace(2));
}

#[test]
fn failure_reports_its_seed_trace_and_faults() {
    let (seed, _) = found_within(Mutation::Duplicates, &["copy"], 50).expect("a seed finds it");
    let failure = super::SimulationFailure {
        faults: [("crash", 2)].into(),
        seed,
        what: "a record is there twice".to_owned(),
        trace: entry("copy", seed).trace(seed).expect("a trace"),
    };
    let text = failure.to_string();
    assert!(
        text.starts_with(&format!("seed {seed} fails: a record is there twice")),
        "{text}"
    );
    assert!(text.contains("CommitTransaction"), "{text}");
    assert!(text.contains("injected faults: crash (2)"), "{text}");
}

const COUNTS: &[&str] = &["count", "copy", "outbox"];
const STORES: &[&str] = &["count", "outbox"];

// Several tests, so that they run side by side.

#[test]
fn adapters_that_duplicate_or_lose_records_are_detected() {
    assert_found(&[
        (Mutation::Duplicates, COUNTS, 20),
        (Mutation::Duplicates, &["at-most-once"], 20),
        (Mutation::Losses, &["at-least-once"], 20),
        (Mutation::NoOffsets, &["outbox"], 1_500),
    ]);
}

#[test]
fn adapters_with_wrong_positions_are_detected() {
    assert_found(&[
        (Mutation::KeepsPosition, COUNTS, 50),
        (Mutation::PositionOff, STORES, 600),
        (Mutation::UnstableOffsets, COUNTS, 600),
    ]);
}

#[test]
fn an_adapter_listing_stable_end_offsets_is_detected() {
    let (seed, what) = found_within(Mutation::StableEnds, STORES, 600).expect("a seed that finds it");
    println!("seed {seed} finds it: {}", what.lines().next().unwrap_or_default());
    assert_eq!(found_within(Mutation::StartsEarly, STORES, seed + 1), None);
}

#[test]
fn an_adapter_committing_with_the_newest_epoch_is_detected() {
    assert_found(&[(Mutation::NewestEpoch, &["copy"], 100)]);
    assert_eq!(found_within(Mutation::HearsLate, &["copy"], 100), None);
}

fn assert_found(mutations: &[(Mutation, &[&str], u64)]) {
    let mut missed = Vec::new();
    for (mutation, names, seeds) in mutations {
        match found_within(*mutation, names, *seeds) {
            Some((seed, what)) => println!(
                "{mutation:?} is found by seed {seed}: {}",
                what.lines().next().unwrap_or_default()
            ),
            None => missed.push(mutation),
        }
    }
    assert!(missed.is_empty(), "no seed finds {missed:?}");
}

/// Returns the faults injected in these runs, by counter name.
fn faults_of(seeds: impl IntoIterator<Item = u64>) -> super::FaultCounts {
    let mut report = super::SimulationReport::default();
    for seed in seeds {
        let name = topologies::of_seed(seed).name;
        let one = topologies::in_group_of(seed, entry(name, seed)).run(seed..seed + 1);
        report.add(&one.unwrap_or_else(|failure| panic!("{name}: {failure}")));
    }
    report.faults
}

/// Every change runs the seeds below this.
const SEEDS: u64 = 150;

/// Runs the combinations that those seeds leave out.
#[test]
fn every_topology_passes_under_both_group_protocols() {
    let combination = |seed| (topologies::of_seed(seed).name, topologies::is_classic(seed));
    let mut covered = std::collections::BTreeSet::from_iter((0..SEEDS).map(combination));
    faults_of((SEEDS..2 * SEEDS).filter(|seed| covered.insert(combination(*seed))));
    assert_eq!(covered.len(), 2 * topologies::all().count());
}

#[test]
fn restored_runs_equal_uninterrupted_ones() {
    let mut faults = super::FaultCounts::new();
    for (name, seeds) in [
        ("chain", 0..12),
        ("ordered-live", 0..8),
        ("logged-metering", 0..2),
        ("reused-table", 0..2),
        ("global-join", 0..6),
        ("count", 0..6),
        ("revised-bills", 0..3),
    ] {
        for seed in seeds {
            let simulation = topologies::in_group_of(seed, entry(name, seed));
            let report = topologies::with_recovery(name, simulation).run(seed..seed + 1);
            faults.extend(report.unwrap_or_else(|failure| panic!("{name}: {failure}")).faults);
        }
    }
    for name in [
        "savepoint of a running application",
        "restore killed",
        "restore stopped: compacted input",
        "restore stopped: changed global table",
        "restore stopped: renamed input",
        "restore stopped: incompatible version",
        "restored: records in flight",
    ] {
        assert!(faults.contains_key(name), "no run met {name}");
    }
}

#[test]
fn every_kind_of_fault_is_injected_by_some_seed() {
    // On one thread, this test would be the last of a CI run to end.
    let mut faults = std::thread::scope(|scope| {
        let odd = scope.spawn(|| faults_of((1..SEEDS).step_by(2)));
        let mut faults = faults_of((0..SEEDS).step_by(2));
        faults.extend(odd.join().unwrap());
        faults
    });
    // Few topologies have code that fails.
    for seed in 0..20 {
        let report = entry("failing", seed).run(seed..seed + 1);
        faults.extend(report.unwrap_or_else(|failure| panic!("{failure}")).faults);
    }
    // Few seeds tear a changelog of metering, a versioned store or a repartition topic, or end with a hanging transaction.
    for (name, seed) in [
        ("logged-metering", 29),
        ("timed-rows", 1),
        ("count", 125),
        ("optimized", 79),
        ("sessions", 284),
    ] {
        let report = topologies::in_group_of(seed, entry(name, seed)).run(seed..seed + 1);
        faults.extend(report.unwrap_or_else(|failure| panic!("{failure}")).faults);
    }
    let disruptions = Disruption::ALL.iter().map(|disruption| disruption.name());
    let others = [
        "abort marker lost",
        "commit marker lost",
        "torn commit repaired",
        "repair blocked by an open transaction",
        "repair killed",
        "repaired: changelog with standbys",
        "repaired: changelog of metering",
        "repaired: offsets",
        "repaired: output",
        "repaired: repartition topic",
        "repaired: versioned changelog",
        "Read granted while running",
        "explained: hanging transaction",
        "explained: offsets expired",
        "input in a transaction",
        "input of an aborted transaction",
        "hanging transaction in an input",
        "request outlives its process",
        "restore consumer failed",
        "slow user code",
        "thread replaced",
        "user code failed",
    ];
    let missing: Vec<&str> = disruptions
        .chain(others)
        .filter(|name| !faults.contains_key(name))
        .collect();
    assert!(missing.is_empty(), "no run met {missing:?}");
}
