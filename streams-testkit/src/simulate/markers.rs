//! Transaction markers that are lost or have the wrong outcome, and outputs that the checks may not read.
//!
//! Every run has the [checks](super::checks), so that an ordinary fault must raise no alarm. After an alarm, an operator stops all
//! instances and [repairs](super::repair) the commit. A fault that goes unnoticed leaves a wrong result.

use std::collections::BTreeSet;

use streams_core::TopicPartition;
use streams_core::test_driver::{Marker, MarkerFate, MemoryBroker, MemoryTransactions};

use super::checks::Checks;
use super::scenario::{APPLICATION_ID, Scenario};
use super::world::World;
use crate::Seeded;

/// How long an operator leaves a lost marker to a producer that is not running, in ms.
pub(super) const OPERATOR_MS: i64 = 20_000;
/// How long a torn commit may go unnoticed after the faults have ended, in ms. Slow user code can take most of that.
const FOUND_WITHIN_MS: i64 = 240_000;
/// For how long the outputs may not be read at the start of some runs, in ms.
const DENIED_MS: i64 = 5_000;

/// `repartition.purge.interval.ms`, a tenth of its default.
pub(super) const PURGE_INTERVAL_MS: i64 = 3_000;

/// The marker faults of a run.
#[derive(Debug, Default)]
pub(super) struct MarkerFaults {
    /// Present in the runs that have such faults. It is separate, so that the other draws are unaffected.
    pub(super) rng: Option<Seeded>,
    /// When the last fault was injected.
    last_ms: i64,
    /// Delays and fails the checks, also in the runs without marker faults.
    pub(super) check_rng: Option<Seeded>,
    /// When the operator grants Read on the outputs, if the application lacks it.
    grant_ms: Option<i64>,
    /// Whether commits are also torn in the topics that the application reads. Such a repair is often not exact, and ends the run.
    tears_sources: bool,
    /// The changelogs whose history lacks expired rows, because their commit was aborted there unnoticed.
    pub(super) with_gaps: BTreeSet<String>,
    /// Whether the instances were restarted to end offsets that had stayed pending.
    has_restarted: bool,
}

impl MarkerFaults {
    /// Returns whether a commit may be torn at this marker.
    fn may_tear(&self, marker: &Marker, scenario: &Scenario, broker: &MemoryBroker) -> bool {
        let Some(at) = &marker.at else {
            // Only the audit of the Kafka shell finds the loss of first offsets.
            return scenario.sources.iter().all(|topic| {
                (0..broker.partitions(topic).unwrap_or(0))
                    .all(|partition| broker.committed(&TopicPartition::new(&**topic, partition)).is_some())
            });
        };
        // For the repair, the topic of a global table is an output.
        let is_global = scenario.plan.global.iter().any(|global| global.topic == at.topic);
        !is_global && (self.tears_sources || !scenario.sources.contains(&at.topic))
    }
}

impl World<'_> {
    /// Chooses the faults of a run with transactions.
    pub(super) fn draw_marker_faults(&mut self, seed: u64) {
        let mut rng = Seeded::new(seed ^ 0xC4EC);
        if self.profile.calamity.is_none() && seed % 2 == 1 {
            self.markers.rng = Some(Seeded::new(seed ^ 0x3A2C));
            self.markers.tears_sources = rng.below(3) == 0;
        }
        if rng.below(10) == 0 {
            MemoryTransactions(&mut self.broker).deny_read(self.scenario.outputs.iter().map(|topic| &**topic));
            self.markers.grant_ms = Some(self.now_ms + DENIED_MS);
        }
        self.markers.check_rng = Some(rng);
    }

    /// Returns whether a torn commit could go unnoticed, because Read is missing or a thread has not noticed the grant.
    pub(super) fn has_unchecked_topic(&self) -> bool {
        let threads = self
            .instances
            .iter()
            .flat_map(|machine| machine.threads.iter().flatten());
        self.markers.grant_ms.is_some()
            || threads
                .filter_map(|thread| thread.checks.as_ref())
                .any(Checks::skip_a_topic)
    }

    /// Returns whether the brokers may clean up records. On a real cluster they are older than any torn commit that is not repaired yet.
    pub(super) fn may_clean(&mut self) -> bool {
        self.markers.rng.is_none() || !(self.has_marker_fault() || self.broker.waiting_markers() > 0)
    }

    /// Returns whether a purge takes effect. Readers keep the records of a torn commit for ten intervals, and the manual requires a
    /// crashed writer to start again within that time. The simulator's intervals are too short for that.
    pub(super) fn may_purge(&mut self) -> bool {
        self.now_ms - self.markers.last_ms < 10 * PURGE_INTERVAL_MS || !self.has_marker_fault()
    }

    /// Returns whether a marker was lost or is wrong, and nobody has repaired that yet.
    pub(super) fn has_marker_fault(&mut self) -> bool {
        let transactions = MemoryTransactions(&mut self.broker);
        !transactions.lost().is_empty() || transactions.wrong().next().is_some()
    }

    /// Sends one of the waiting markers.
    pub(super) fn send_marker(&mut self, which: usize) {
        let may_fail = self.markers.rng.is_some()
            && self.now_ms < self.profile.until_ms
            && !self.has_marker_fault()
            && !self.has_unchecked_topic();
        let drawn = self.markers.rng.as_mut().filter(|_| may_fail).map(|rng| rng.below(24));
        let mut fault = None;
        MemoryTransactions(&mut self.broker).send_marker(which, |marker, broker| {
            let fate = match (drawn, marker.commits) {
                _ if !marker.transactional_id.starts_with(APPLICATION_ID) => None,
                (Some(0..12), false) if marker.at.is_some() => Some((MarkerFate::Lost, "abort marker lost")),
                _ if !self.markers.may_tear(marker, self.scenario, broker) => None,
                (Some(0..12), false) => Some((MarkerFate::Lost, "abort marker lost")),
                (Some(0), true) => Some((MarkerFate::Lost, "commit marker lost")),
                (Some(1), true) => Some((MarkerFate::Reversed, "commit torn")),
                _ => None,
            };
            fault = fate.map(|(_, name)| (name, format!("{name}: {} in {:?}", marker.transactional_id, marker.at)));
            fate.map_or(MarkerFate::Written, |(fate, _)| fate)
        });
        if let Some((name, text)) = fault {
            self.markers.last_ms = self.now_ms;
            self.profile.count(name);
            self.note(|| text);
            // A savepoint must notice the fault even before the application does.
            self.start_savepoint();
        }
    }

    /// Returns whether a commit may be aborted there unnoticed: in offsets that it has not changed, or in window rows
    /// that expired and were purged before its check.
    fn may_be_harmless(&self, wrong: &Marker) -> bool {
        let Some(at) = &wrong.at else { return wrong.commits };
        let is_changelog = self.scenario.changelogs.iter().any(|it| *it.topic == *at.topic);
        wrong.commits && is_changelog && self.broker.log(at).is_some_and(|log| wrong.is_purged_in(log))
    }

    /// Returns whether the only lost markers are in the offsets of transactions without records. Those have no manifest,
    /// so they stay pending until their thread commits or starts again.
    fn has_only_pending_offsets(&mut self) -> bool {
        let lost = MemoryTransactions(&mut self.broker).lost().to_vec();
        let mut producers = Vec::new();
        for machine in &self.instances {
            producers.extend(machine.threads.iter().flatten().map(|thread| &thread.producer));
        }
        producers.retain(|producer| producer.outputs.is_empty());
        let has_no_records = |lost: &Marker| producers.iter().any(|it| it.transactional_id == lost.transactional_id);
        !lost.is_empty() && lost.iter().all(|lost| lost.at.is_none() && has_no_records(lost))
    }

    /// Acts as the operator whom an open transaction has alerted, and fails the run if a torn commit stays unnoticed.
    pub(super) fn watch_markers(&mut self) {
        if self
            .markers
            .grant_ms
            .take_if(|grant_ms| *grant_ms <= self.now_ms)
            .is_some()
        {
            MemoryTransactions(&mut self.broker).deny_read([]);
            self.profile.count("Read granted while running");
        }
        if self.markers.rng.is_none() || !self.has_marker_fault() {
            return;
        }
        let threads = self
            .instances
            .iter()
            .flat_map(|machine| machine.threads.iter().flatten());
        // Without tasks, a thread neither commits nor reads offsets, so it never ends its pending ones.
        let idle = threads.clone().filter(|thread| thread.core.status().tasks.is_empty());
        let idle = Vec::from_iter(idle.map(|thread| &thread.producer.transactional_id));
        let running = Vec::from_iter(threads.map(|thread| (&thread.producer.transactional_id, thread.busy_until_ms)));
        let mut since_ms = (running.iter().map(|(_, until_ms)| *until_ms)).fold(self.profile.until_ms, i64::max);
        if self.markers.has_restarted {
            since_ms = since_ms.max(self.markers.last_ms);
        }
        let mut transactions = MemoryTransactions(&mut self.broker);
        let is_orphan = |lost: &Marker| {
            running.iter().all(|(id, _)| **id != lost.transactional_id)
                || (lost.at.is_none() && idle.contains(&&lost.transactional_id))
        };
        if self.now_ms - self.markers.last_ms > OPERATOR_MS && transactions.lost().iter().any(is_orphan) {
            transactions.abort_lost();
            if !transactions.lost().is_empty() {
                self.markers.last_ms = self.now_ms;
                self.repair();
            }
        } else if self.healed && self.now_ms - since_ms > FOUND_WITHIN_MS {
            let wrong = Vec::from_iter(transactions.wrong().cloned());
            if !self.markers.has_restarted && self.has_only_pending_offsets() {
                (self.markers.has_restarted, self.markers.last_ms) = (true, self.now_ms);
                self.profile.count("restart with pending offsets");
                return self.crash_all();
            }
            let may_be_harmless = wrong.iter().all(|marker| self.may_be_harmless(marker));
            let mut transactions = MemoryTransactions(&mut self.broker);
            if transactions.lost().is_empty() && may_be_harmless {
                // If it is not, this restart raises an alarm or changes a result, or a store differs from its changelog.
                // Each of those fails the run.
                transactions.forget_torn();
                let changelogs = wrong.iter().filter_map(|marker| marker.at.as_ref());
                self.markers.with_gaps.extend(changelogs.map(|at| at.topic.to_string()));
                self.repairs.read_offsets = None;
                self.profile.count("restart after an unnoticed abort");
                return self.crash_all();
            }
            let faults = Vec::from_iter(transactions.wrong().chain(transactions.lost()));
            let faults = Vec::from_iter(faults.iter().map(|marker| (marker.at.clone(), marker.commits)));
            self.fail(format!("a marker fault was neither repaired nor reported: {faults:?}"));
        }
    }
}
