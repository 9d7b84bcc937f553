//! An operator who saves the application at a random moment, loses the cluster and all disks, and restores it on a new one.
//!
//! The new cluster starts with the outputs from before the cut. Its run must then end like one that was never interrupted.

mod changes;
mod cluster;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_core::codec::{CommitMetadata, Manifest, UNFINISHED_RESTORE, offset_copy};
use streams_core::savepoint::{
    InputStart, Layout, MemoryStorage, Purpose, RestoreOptions, RestorePlan, RestoreReport, SavepointError, Savepoints,
    save,
};
use streams_core::test_driver::{Log, LogRecord, MemoryTransactions};
use streams_core::topology::TopologyLock;
use streams_core::{Headers, TopicPartition};

use super::fault_profile::FaultProfile;
use super::scenario::APPLICATION_ID;
use super::world::{Event, World};
use changes::{Attempt, Operator};
use cluster::{Application, SimulatedCluster, batches};
use streams_core::runtime::commit_check::{Reach, TransactionLogs as _};

/// A transaction number that no broker reaches.
const COPY_TRANSACTION: u64 = u64::MAX / 4;

/// What is left of the inputs after the loss of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Recovery {
    /// The topics themselves. Choose this if results contain the offsets of input records.
    SameInputs,
    /// A mirror of their committed records, with other offsets.
    Mirror,
}

/// How far the operator has come.
#[derive(Default)]
pub(super) enum Backup {
    #[default]
    None,
    /// Saving begins after this many more input records.
    Planned(u64),
    Saving,
    Saved(Saved),
}

pub(super) struct Saved {
    savepoints: Savepoints,
    storage: Arc<MemoryStorage>,
    /// The number of records in global topics when saving began.
    global_records: usize,
    name: String,
    /// The end of the manifests that it includes.
    cut: i64,
}

fn copy_partition() -> TopicPartition {
    TopicPartition::new(offset_copy::topic_name(APPLICATION_ID), 0)
}

/// Returns an input's committed records, also the trimmed ones. It is no clone, because the new broker reuses the numbers of the
/// old one's transactions.
fn copy_of(log: &Log, recovery: Recovery) -> Log {
    let mut copy = Log::default();
    for record in log.with_history().read_committed(0, usize::MAX).0 {
        match recovery {
            Recovery::SameInputs => {
                fill_gap(&mut copy, record.offset);
                copy.append(record, None);
            }
            Recovery::Mirror => {
                // A transaction for each record shifts the offsets.
                copy.append(record, Some(COPY_TRANSACTION));
                copy.end(COPY_TRANSACTION, true);
            }
        }
    }
    if recovery == Recovery::SameInputs {
        fill_gap(&mut copy, log.high_watermark());
    }
    copy
}

/// Appends aborted records up to `end`.
fn fill_gap(log: &mut Log, end: i64) {
    while log.high_watermark() < end {
        let record = LogRecord {
            offset: 0,
            timestamp_ms: 0,
            key: None,
            value: None,
            headers: Headers::default(),
        };
        log.append(record, Some(COPY_TRANSACTION));
    }
    log.end(COPY_TRANSACTION, false);
    log.truncate(end);
}

impl<'s> World<'s> {
    pub(super) fn plan_savepoint(&mut self) {
        let inputs = self.phases.iter().map(Vec::len).sum::<usize>() as u64;
        self.backup = Backup::Planned(self.rng.below(inputs + 1));
        self.count_down_to_savepoint();
    }

    pub(super) fn count_down_to_savepoint(&mut self) {
        match self.backup {
            Backup::Planned(0) => self.start_savepoint(),
            Backup::Planned(left) => self.backup = Backup::Planned(left - 1),
            _ => {}
        }
    }

    /// Starts a planned savepoint now.
    pub(super) fn start_savepoint(&mut self) {
        if let Backup::Planned(_) = self.backup {
            self.backup = Backup::Saving;
            self.after(0, Event::Save);
        }
    }

    /// Returns whether the savepoint is due, and there is anything to save.
    pub(super) fn is_saving(&self) -> bool {
        matches!(self.backup, Backup::Saving)
            && self
                .source_partitions()
                .iter()
                .any(|at| self.broker.committed(at).is_some())
    }

    fn layout(&self) -> Result<Layout, SavepointError> {
        Layout::new(APPLICATION_ID, &self.scenario.topology, &self.scenario.topology)
    }

    /// Tries to create the savepoint, and ends this world if that succeeds.
    pub(super) fn save(&mut self) {
        let retry_ms = 20 + self.random_ms(300);
        if !self.is_saving() {
            return self.after(retry_ms, Event::Save);
        }
        let mut application = Application::Running;
        if self.rng.below(8) == 0 && !self.has_marker_fault() {
            application = Application::Stopped;
            self.stop_for_savepoint();
        }
        let (storage, global_records) = (Arc::new(MemoryStorage::default()), self.global_records());
        let (savepoints, layout) = (Savepoints::new(storage.clone(), APPLICATION_ID), self.layout());
        let mut cluster = SimulatedCluster::new(self, application);
        let saved = layout.and_then(|layout| save(&mut cluster, &layout, &savepoints, Purpose::Backup, &mut |_| {}));
        let (cut, has_met_fault) = (cluster.cut, cluster.has_met_fault);
        match saved {
            _ if self.done => {}
            Ok(info) => {
                self.note(|| format!("saved {} records with the manifests below {cut}", info.records));
                self.profile.count(match application {
                    Application::Running => "savepoint of a running application",
                    Application::Stopped => "savepoint of a stopped application",
                });
                self.backup = Backup::Saved(Saved {
                    savepoints,
                    storage,
                    global_records,
                    name: info.name,
                    cut,
                });
                self.done = true;
            }
            Err(error @ SavepointError::Refused(_)) if !has_met_fault => {
                self.fail(format!("a needless refusal: {error}"))
            }
            Err(error) => {
                self.note(|| format!("saving fails: {error}"));
                self.profile.count("savepoint refused");
                self.after(retry_ms, Event::Save);
            }
        }
    }

    fn stop_for_savepoint(&mut self) {
        for instance in 0..self.instances.len() {
            self.crash(instance);
        }
        self.calls.clear();
        self.end_foreign();
        self.broker.end_overdue(self.now_ms + 1, 0);
        while self.broker.write_marker(0) {}
    }

    /// Returns the new cluster with the restored application, or this world if it has no savepoint.
    pub(super) fn recover(mut self, recovery: Recovery, mut profile: FaultProfile, keeps_inputs: bool) -> World<'s> {
        let Backup::Saved(saved) = std::mem::take(&mut self.backup) else {
            return self;
        };
        self.end_foreign();
        while self.broker.write_marker(0) {}
        profile.until_ms += self.now_ms - self.scenario.start_ms;
        let mut new = World::new(self.scenario, self.phases, self.rng.next_u64(), profile, false);
        self.hand_over_history(&mut new, saved.cut);
        self.hand_over_inputs(&mut new, recovery);
        new.continue_after(&mut self);
        let attempt = Attempt {
            recovery,
            options: RestoreOptions::default(),
            compacted: None,
        };
        let mut operator = Operator {
            old: &self,
            new: &mut new,
            saved: &saved,
            attempt,
        };
        match operator.run(keeps_inputs) {
            Ok(()) => new.count_what_is_restored(),
            Err(error) => new.fail(error.replace(&saved.name, "the savepoint")),
        }
        new
    }

    fn global_records(&self) -> usize {
        let mut partitions = self.all_partitions();
        partitions.retain(|at| self.scenario.plan.global.iter().any(|global| global.topic == at.topic));
        let logs = partitions.iter().filter_map(|at| self.broker.log(at));
        logs.map(|log| log.read_committed(0, usize::MAX).0.len()).sum()
    }

    /// Nothing identifies a position among equal records, or in a partition whose records are all gone.
    fn may_be_ambiguous(&self) -> bool {
        for at in self
            .source_partitions()
            .iter()
            .filter(|at| self.scenario.is_input(&at.topic))
        {
            let Some(log) = self.broker.log(at) else { continue };
            let records = log.read_committed(0, usize::MAX).0;
            let distinct = BTreeSet::from_iter(records.iter().map(|it| (it.timestamp_ms, &it.key, &it.value)));
            if log.log_start() > 0 || distinct.len() < records.len() {
                return true;
            }
        }
        false
    }

    fn all_partitions(&self) -> Vec<TopicPartition> {
        let mut partitions = Vec::new();
        for (topic, count) in self.scenario.topics.iter() {
            partitions.extend((0..count).map(|partition| TopicPartition::new(topic, partition)));
        }
        partitions
    }

    fn hand_over_inputs(&self, new: &mut World<'_>, recovery: Recovery) {
        for at in self
            .all_partitions()
            .iter()
            .filter(|at| self.scenario.is_input(&at.topic))
        {
            let Some((log, copy)) = self.broker.log(at).zip(new.broker.log_mut(at)) else {
                continue;
            };
            *copy = copy_of(log, recovery);
        }
    }

    /// Gives the new world what only its oracle needs: the outputs below the cut, and the expired rows.
    fn hand_over_history(&mut self, new: &mut World<'_>, cut: i64) {
        let above_cut = self.offsets_above(cut);
        for at in self.all_partitions() {
            let Some(log) = self.broker.log(&at) else { continue };
            if self
                .scenario
                .changelogs
                .iter()
                .any(|changelog| *changelog.topic == *at.topic)
            {
                let mut trimmed = log.with_history().read_committed(0, usize::MAX).0;
                trimmed.retain(|record| record.offset < log.log_start());
                new.trimmed_rows.insert(at, trimmed);
            } else if self.scenario.outputs.contains(&at.topic) {
                let mut records = self.committed_records(&at);
                records.retain(|record| {
                    above_cut
                        .get(&at)
                        .is_none_or(|offsets| !offsets.contains(&record.offset))
                });
                self.repairs.restore_order(&at, &mut records);
                for record in records {
                    new.broker.log_mut(&at).map(|log| log.append(record, None));
                }
            }
        }
    }

    /// Returns the committed records, also those behind an open transaction.
    fn committed_records(&mut self, at: &TopicPartition) -> Vec<LogRecord> {
        let mut records = Vec::new();
        let read = MemoryTransactions(&mut self.broker).read(at, 0..i64::MAX, Reach::Stable, &mut |record| {
            records.push(LogRecord {
                offset: record.offset,
                timestamp_ms: record.timestamp_ms,
                key: record.key.map(Vec::from),
                value: record.value.map(Vec::from),
                headers: record.headers.clone().collect(),
            });
        });
        read.map(|()| records).unwrap_or_default()
    }

    /// Returns the offsets of the records whose manifests lie above the cut.
    fn offsets_above(&mut self, cut: i64) -> BTreeMap<TopicPartition, BTreeSet<i64>> {
        let (mut logs, mut manifests) = (MemoryTransactions(&mut self.broker), BTreeMap::new());
        logs.deny_read([]);
        let _ = logs.read(&copy_partition(), 0..i64::MAX, Reach::All, &mut |record| {
            if let Ok(Some(manifest)) = Manifest::of_record(record) {
                manifests
                    .entry(manifest.position)
                    .or_insert((record.offset >= cut).then_some(manifest));
            }
        });
        let mut offsets = BTreeMap::<_, BTreeSet<i64>>::new();
        for output in manifests.into_values().flatten().flat_map(|manifest| manifest.outputs) {
            let batches = batches(&mut self.broker, &output.at, output.first..output.last + 1).unwrap_or_default();
            let producer = batches.first().map(|batch| batch.producer_id);
            let own = batches.iter().filter(|batch| Some(batch.producer_id) == producer);
            offsets
                .entry(output.at)
                .or_default()
                .extend(own.map(|batch| batch.first_offset));
        }
        offsets
    }

    /// Restores the savepoint, after an attempt that is killed at a random request.
    fn restore_savepoint(&mut self, saved: &Saved, attempt: &Attempt) -> Result<RestoreReport, SavepointError> {
        let (layout, mut options) = (self.layout()?, attempt.options.clone());
        let lock = TopologyLock::of(&self.scenario.topology).ok();
        for topic in self
            .scenario
            .sources
            .iter()
            .filter(|topic| !self.scenario.plan.reads_repartition(topic))
        {
            if !self.scenario.is_input(topic) {
                options.inputs.insert(topic.to_string(), InputStart::Own);
            }
        }
        let mut requests_left = Some(self.rng.below(60));
        loop {
            let mut cluster = SimulatedCluster::new(self, Application::Stopped);
            (cluster.recovery, cluster.requests_left) = (attempt.recovery, requests_left.take());
            cluster.compacted.clone_from(&attempt.compacted);
            let plan = RestorePlan::new(
                &mut cluster,
                &saved.savepoints,
                &saved.name,
                &layout,
                &options,
                &mut |_| {},
            )?;
            let result = plan.apply(&mut cluster, &mut |_| {});
            if result.is_ok() || cluster.requests_left != Some(0) {
                if result.is_ok() && cluster.deployed != lock {
                    self.fail("the restored version does not count as deployed".to_owned());
                }
                return result;
            }
            self.profile.count("restore killed");
            self.check_half_restore();
        }
    }

    fn check_half_restore(&mut self) {
        let is_marked = |(_, text): &(i64, String)| {
            CommitMetadata::decode(text).is_ok_and(|it| it.successor() == Some(UNFINISHED_RESTORE))
        };
        let offsets = Vec::from_iter(
            self.source_partitions()
                .iter()
                .filter_map(|at| self.broker.committed(at)),
        );
        let mut changelogs = self.trimmed_rows.keys().filter_map(|at| self.broker.log(at));
        let has_begun = !offsets.is_empty() || changelogs.any(|log| log.high_watermark() > 0);
        if has_begun && !offsets.into_iter().any(is_marked) {
            self.fail("an instance could start on half a restore".to_owned());
        }
    }

    fn count_what_is_restored(&mut self) {
        self.profile.count("savepoint restored");
        for at in self.source_partitions() {
            let Some((offset, text)) = self.broker.committed(&at) else {
                continue;
            };
            let has_records = self.broker.log(&at).map(Log::high_watermark) > Some(*offset);
            if CommitMetadata::decode(text).is_ok_and(|metadata| metadata.is_processed_ahead()) {
                self.profile.count("restored: partly processed reorder buffer");
            } else if has_records && !self.scenario.is_input(&at.topic) {
                self.profile.count("restored: records in flight");
            } else if has_records {
                self.profile.count("restored: unprocessed input");
            }
        }
    }
}
