//! The operator who runs the shipped repair, and the oracle of what that repair reports.
//!
//! After a repair that is called exact, the run continues and must give the results of a run without faults. Any other report must
//! have its cause in the injected fault, and ends the run.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::runtime::commit_check::repair::{IfUnknown, RepairError, RepairOptions, RepairReport, repair};
use streams_core::test_driver::{LogRecord, Marker, MemoryRepair, MemoryTransactions};
use streams_core::{Error, TopicPartition};

use super::scenario::APPLICATION_ID;
use super::world::World;

const APPLY: RepairOptions = RepairOptions {
    applies: true,
    if_unknown: IfUnknown::Stop,
};

/// What the repairs of a run have reported.
#[derive(Debug, Default)]
pub(super) struct Repairs {
    /// The first offset of each record that was written again, by its partition and new offset.
    origins: BTreeMap<(TopicPartition, i64), i64>,
    /// The partitions whose records are out of order.
    reordered: BTreeSet<String>,
    /// The wrong markers that the current repair has met.
    causes: Vec<Marker>,
    /// A wrong marker of offsets that a task may have started from. Later offsets then do not undo its effect.
    pub(super) read_offsets: Option<Marker>,
    /// Whether the results may be wrong.
    pub(super) is_inexact: bool,
}

impl Repairs {
    /// Returns an output's records to their original order, unless a repair has changed a key's order without reporting it.
    pub(super) fn restore_order(&self, at: &TopicPartition, records: &mut [LogRecord]) {
        let (mut last, mut keeps_key_order) = (BTreeMap::new(), true);
        for record in records.iter().filter(|record| record.key.is_some()) {
            let origin = self.origin(at, record.offset);
            keeps_key_order &= last.insert(record.key.clone(), origin) < Some(origin);
        }
        if keeps_key_order || self.reordered.contains(&at.to_string()) {
            records.sort_by_key(|record| self.origin(at, record.offset));
        }
    }

    fn origin(&self, at: &TopicPartition, offset: i64) -> i64 {
        self.origins.get(&(at.clone(), offset)).copied().unwrap_or(offset)
    }
}

impl World<'_> {
    /// Repairs the commit that an instance has reported.
    pub(super) fn on_torn_commit(&mut self, error: &Error) {
        if self.torn_markers().is_empty() {
            return self.fail(format!("a false alarm: {error}"));
        }
        self.repair();
    }

    /// Returns whether a changelog lacks the rows of a torn commit below a position. The store that wrote them has them.
    pub(super) fn lacks_torn_rows(&mut self, at: &TopicPartition, position: i64) -> bool {
        let mut repaired_later = self
            .repairs
            .origins
            .range((at.clone(), position)..(at.clone(), i64::MAX));
        repaired_later.any(|(_, origin)| *origin < position)
            || self.torn_markers().iter().any(|marker| marker.at.as_ref() == Some(at))
    }

    fn torn_markers(&mut self) -> Vec<Marker> {
        let transactions = MemoryTransactions(&mut self.broker);
        let mut markers = Vec::from_iter(transactions.wrong().cloned());
        if markers.iter().all(|marker| marker.at.is_some()) {
            markers.extend(self.repairs.read_offsets.clone());
        }
        markers
    }

    pub(super) fn note_offsets_read(&mut self, partitions: &[streams_core::TopicPartition]) {
        if let Some(marker) = self
            .torn_markers()
            .into_iter()
            .find(|marker| marker.has_offset_of(partitions))
        {
            self.repairs.read_offsets = Some(marker);
        }
    }

    pub(super) fn crash_all(&mut self) {
        for instance in 0..self.instances.len() {
            self.crash(instance);
        }
        self.calls.clear();
    }

    /// Stops all instances, and runs `streams txn repair --apply` as its messages advise.
    pub(super) fn repair(&mut self) {
        self.crash_all();
        // The repair replaces the offsets, which hides their wrong markers.
        self.repairs.causes = self.torn_markers();
        let drawn = self.markers.rng.as_mut().map(|rng| rng.below(24));
        let mut result = self.run_repair(drawn.and_then(|records| usize::try_from(records).ok()));
        if let Err(RepairError::Write(_)) = result {
            self.profile.count("repair killed");
            result = self.run_repair(None);
        }
        if let Err(RepairError::Blocked { at, offset, .. }) = &result
            && self
                .broker
                .log(at)
                .is_some_and(|log| log.last_stable_offset() == *offset && *offset < log.high_watermark())
        {
            self.profile.count("repair blocked by an open transaction");
            self.end_foreign();
            self.broker.end_overdue(self.now_ms, 0);
            MemoryTransactions(&mut self.broker).abort_lost();
            result = self.run_repair(None);
        }
        // Ending the open transactions can tear one that has lost its marker.
        for marker in self.torn_markers() {
            if self.repairs.causes.iter().all(|known| known.at != marker.at) {
                self.repairs.causes.push(marker);
            }
        }
        match result {
            Ok(report) => self.take_report(report),
            Err(RepairError::Unknown { reason, .. }) => self.accept_problem(&reason),
            Err(error) => self.fail(format!("the repair failed: {error}")),
        }
    }

    fn run_repair(&mut self, killed_after: Option<usize>) -> Result<RepairReport, RepairError> {
        let mut client = MemoryRepair::new(&mut self.broker);
        client.killed_after = killed_after;
        let result = repair(APPLICATION_ID, APPLY, &mut client);
        for ((at, offset), from) in client.origins {
            let origin = self.repairs.origin(&at, from);
            self.repairs.origins.insert((at, offset), origin);
        }
        self.note(|| format!("the repair returns {result:?}"));
        result
    }

    fn take_report(&mut self, report: RepairReport) {
        if report.torn.is_empty() {
            return self.profile.count("lost marker written by the repair");
        }
        for commit in report.torn {
            for problem in &commit.problems {
                self.accept_problem(problem);
            }
            self.repairs.reordered.extend(commit.reordered);
        }
        if !self.repairs.is_inexact {
            self.profile.count("torn commit repaired");
            for marker in &self.repairs.causes {
                self.profile.count(self.name_of_repair(marker));
            }
        }
        MemoryTransactions(&mut self.broker).forget_torn();
        self.repairs.read_offsets = None;
    }

    fn name_of_repair(&self, marker: &Marker) -> &'static str {
        let Some(at) = &marker.at else {
            return "repaired: offsets";
        };
        match self.scenario.changelogs.iter().find(|log| *log.topic == *at.topic) {
            Some(log) if log.keeps_versions => "repaired: versioned changelog",
            Some(log) if log.store.starts_with("metering") => "repaired: changelog of metering",
            Some(_) if self.group.standbys() => "repaired: changelog with standbys",
            Some(_) => "repaired: changelog",
            None if self.scenario.sources.contains(&at.topic) => "repaired: repartition topic",
            None if self.scenario.outputs.contains(&at.topic) => "repaired: output",
            None => "repaired: copy of the offsets",
        }
    }

    /// A torn commit's records can be purged before the alarm: window rows that have expired, and repartition records that were
    /// read. The repair then cannot tell that they were committed.
    fn names_purged_topic(&self, problem: &str, torn: &Marker) -> bool {
        let changelogs = self.scenario.changelogs.iter().map(|changelog| &*changelog.topic);
        for topic in changelogs.chain(self.scenario.sources.iter().map(|topic| &**topic)) {
            for partition in 0..self.broker.partitions(topic).unwrap_or(0) {
                let at = TopicPartition::new(topic, partition);
                if problem.ends_with(&format!(" in {at} are already deleted")) {
                    return self.broker.log(&at).is_some_and(|log| torn.is_purged_in(log));
                }
            }
        }
        false
    }

    /// Ends the run, because the repair has reported that it is not exact. Fails unless the injected fault explains that.
    fn accept_problem(&mut self, problem: &str) {
        let explains = |marker: &Marker| match &marker.at {
            _ if self.names_purged_topic(problem, marker) => true,
            Some(at) => self.scenario.sources.contains(&at.topic) && problem.contains(&format!("reader of {at} ")),
            None if marker.commits => problem.contains("input was processed again"),
            // Only the offsets are committed, so the transaction is aborted in all its topics.
            None => problem.contains("reader of "),
        };
        if !self.repairs.causes.iter().any(explains) {
            return self.fail(format!("the repair reports a problem without a cause: {problem}"));
        }
        if !self.repairs.is_inexact {
            self.profile.count("repair reported as not exact");
        }
        (self.repairs.is_inexact, self.done) = (true, true);
    }
}
