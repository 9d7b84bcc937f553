//! Backs up an application while it runs, and restores it under any id on any cluster.
//!
//! ```no_run
//! use std::sync::Arc;
//! use streams_core::config::StreamsConfig;
//! use streams_core::kafka::savepoint::{Restore, Save, SavepointError, SavepointStorage, Savepoints};
//! # fn run(topology: streams_core::topology::Topology, storage: Arc<dyn SavepointStorage>) -> Result<(), SavepointError> {
//! // let storage = streams_snapshots::savepoint_storage("s3://backups/streams")?;
//! let savepoints = Savepoints::new(storage, "billing");
//! let saved = Save::new(&savepoints, &topology, &StreamsConfig::new("billing", "east:9092")).run(|_| {})?;
//!
//! let restore = Restore::new(&savepoints, &saved.name, &topology, &StreamsConfig::new("billing", "west:9092"));
//! println!("{:?}", restore.plan(|_| {})?); // changes nothing
//! restore.apply(|progress| eprintln!("{}: {} of {}", progress.step, progress.done, progress.total))?;
//! # Ok(()) }
//! ```
//!
//! Not in Java.

mod cluster;
pub(super) mod inspect;

use super::upgrade::Clients;
use crate::TopicPartition;
use crate::codec::{CommitMetadata, MOVED};
use crate::config::{ProcessingGuarantee, StreamsConfig, is_ordered};
use crate::topology::Topology;
use cluster::KafkaCluster;

use crate::savepoint::{InputStart, Purpose, RestoreOptions, RestorePlan, save};
pub use crate::savepoint::{
    Keep, OutputOffset, Progress, RestoreReport, Risk, RiskKind, SavepointError, SavepointInfo, SavepointKind,
    SavepointStorage, Savepoints,
};
pub use inspect::{expired_savepoints, on_cluster_of};

/// Creates a savepoint. Under exactly-once, the application can keep running.
#[derive(Clone)]
pub struct Save {
    savepoints: Savepoints,
    topology: Topology,
    config: StreamsConfig,
    purpose: Purpose,
    is_backup: bool,
}

impl Save {
    /// Prepares a savepoint of the application with this topology and these settings.
    #[must_use]
    pub fn new(savepoints: &Savepoints, topology: &Topology, config: &StreamsConfig) -> Self {
        Save {
            savepoints: savepoints.clone(),
            topology: topology.clone(),
            config: config.clone(),
            purpose: Purpose::Backup,
            is_backup: true,
        }
    }

    /// Also retires the application, for a planned move. It must be stopped, and cannot start again until it is restored.
    #[must_use]
    pub fn retire(mut self) -> Self {
        self.purpose = Purpose::Move;
        self
    }

    /// Declares that the savepoint will not be kept, so that it does not count for the metric of the newest one's age.
    #[must_use]
    pub fn temporary(mut self) -> Self {
        self.is_backup = false;
        self
    }

    /// Creates the savepoint, and reads it back.
    ///
    /// # Errors
    /// Fails if the application's state is damaged, no consistent point is found, or a request fails.
    pub fn run(&self, mut progress: impl FnMut(&Progress)) -> Result<SavepointInfo, SavepointError> {
        let clients = Clients::new(&self.config, "savepoint")?;
        let mut cluster = KafkaCluster::new(&clients);
        let layout = cluster.layout(&self.topology)?;
        if let Some(deployed) = clients.deployed_lock()? {
            layout.check_deployed(&deployed)?;
        }
        if layout.has_changelogs() {
            cluster.refuse_mirror()?;
        }
        let stopped = (self.purpose == Purpose::Move)
            .then(|| clients.group_now())
            .transpose()?;
        let mut info = save(&mut cluster, &layout, &self.savepoints, self.purpose, &mut progress)?;
        self.savepoints.check(&info.name, progress)?;
        if let Some(mut group) = stopped {
            if clients.group_now()?.offsets != group.offsets {
                return Err(SavepointError::NoCut(
                    "an instance has run, so the application is not retired".to_owned(),
                ));
            }
            for offset in &mut group.offsets {
                let mut metadata = CommitMetadata::decode(&offset.metadata).unwrap_or_default();
                metadata.retire(MOVED);
                offset.metadata = metadata.encode().map_err(SavepointError::cluster)?;
            }
            clients.commit(&group.offsets)?;
        }
        if self.is_backup
            && let Err(error) = cluster.announce(&info)
        {
            info.left_out.push(format!(
                "The metrics and `streams doctor` do not know of this savepoint: {error}."
            ));
        }
        Ok(info)
    }
}

/// Restores a savepoint. The application then continues from there, and writes its later results again.
#[derive(Clone)]
pub struct Restore {
    savepoints: Savepoints,
    name: String,
    topology: Topology,
    config: StreamsConfig,
    options: RestoreOptions,
}

impl Restore {
    /// Prepares the restore of the savepoint `name` to the `application.id` and the cluster of `config`.
    #[must_use]
    pub fn new(savepoints: &Savepoints, name: &str, topology: &Topology, config: &StreamsConfig) -> Self {
        Restore {
            savepoints: savepoints.clone(),
            name: name.to_owned(),
            topology: topology.clone(),
            config: config.clone(),
            options: RestoreOptions {
                needs_complete_copy: is_ordered(config.processing_order),
                dead_letters: Some(config.effective_dead_letter_topic()),
                order: config.processing_order,
                lacks_transactions: config.processing_guarantee != ProcessingGuarantee::ExactlyOnceV2,
                ..RestoreOptions::default()
            },
        }
    }

    /// Allows a target that has offsets or state. They are kept as a [savepoint](SavepointKind::Replaced).
    #[must_use]
    pub fn replace(mut self) -> Self {
        self.options.replaces = true;
        self
    }

    /// Continues at this offset of an input partition, instead of the position that the restore would find.
    #[must_use]
    pub fn offset(mut self, partition: TopicPartition, offset: i64) -> Self {
        self.options.offsets.insert(partition, offset);
        self
    }

    /// Declares that the savepoint includes no record of this input, because the original was lost without a mirror.
    #[must_use]
    pub fn new_input(mut self, topic: impl Into<String>) -> Self {
        self.options.inputs.insert(topic.into(), InputStart::Beginning);
        self
    }

    /// Declares that only the application writes this input. The records that were in flight are appended, and all others skipped.
    #[must_use]
    pub fn own(mut self, topic: impl Into<String>) -> Self {
        self.options.inputs.insert(topic.into(), InputStart::Own);
        self
    }

    /// Declares that the mirror has finished. Event-time and log-time order need that, unless the inputs have `LogAppendTime`.
    #[must_use]
    pub fn copy_complete(mut self) -> Self {
        self.options.needs_complete_copy = false;
        self
    }

    /// Like [`copy_complete`](Self::copy_complete), and also gives the mirrored inputs `LogAppendTime` if the originals had it.
    /// The mirror must be stopped permanently, because its later copies would lose their timestamps.
    #[must_use]
    pub fn take_over(mut self) -> Self {
        self.options.takes_over = true;
        self.copy_complete()
    }

    /// Declares that the application reads a copy of the saved input `old` under the name `new`. The other options use the new name.
    #[must_use]
    pub fn input(mut self, old: impl Into<String>, new: impl Into<String>) -> Self {
        self.options.renames.insert(old.into(), new.into());
        self
    }

    /// Restores despite evidence of this risk. The report still lists it.
    #[must_use]
    pub fn accept(mut self, risk: RiskKind) -> Self {
        self.options.accepted.insert(risk);
        self
    }

    /// Allows state that was already damaged when an earlier restore replaced it.
    #[must_use]
    pub fn accept_damage(self) -> Self {
        self.accept(RiskKind::DamagedState)
    }

    /// Skips the check for records that failed after the savepoint and were redriven. The replay processes them twice.
    #[must_use]
    pub fn accept_redriven(mut self) -> Self {
        self.options.dead_letters = None;
        self
    }

    /// Restores only the stores and topics that the topology has, for a temporary run of a part of the saved topology beside the
    /// application. It does not compare the lockfiles.
    #[must_use]
    pub fn subset(mut self) -> Self {
        self.options.is_subset = true;
        self.options
            .accepted
            .extend([RiskKind::CompactedInput, RiskKind::ChangedGlobalTable]);
        self.copy_complete().accept_redriven()
    }

    /// Checks the whole savepoint and returns what [`apply`](Self::apply) would do, without changing anything.
    ///
    /// # Errors
    /// Fails if the savepoint is damaged or does not fit the topology, an input lacks its position, a
    /// [risk](Risk::stops) stops it, or a request fails.
    pub fn plan(&self, mut progress: impl FnMut(&Progress)) -> Result<RestoreReport, SavepointError> {
        self.with_plan(&mut progress, |plan, _, _| Ok(plan.report()))
    }

    /// Restores the savepoint. If that is interrupted, no instance starts until it is run again.
    ///
    /// # Errors
    /// As [`plan`](Self::plan); also if the target is running, or has state without [`replace`](Self::replace).
    pub fn apply(&self, mut progress: impl FnMut(&Progress)) -> Result<RestoreReport, SavepointError> {
        self.with_plan(&mut progress, |plan, cluster, progress| plan.apply(cluster, progress))
    }

    fn with_plan(
        &self,
        progress: &mut dyn FnMut(&Progress),
        then: impl FnOnce(
            RestorePlan<'_>,
            &mut KafkaCluster<'_>,
            &mut dyn FnMut(&Progress),
        ) -> Result<RestoreReport, SavepointError>,
    ) -> Result<RestoreReport, SavepointError> {
        let clients = Clients::new(&self.config, "restore")?.for_topology(&self.topology);
        let mut cluster = KafkaCluster::new(&clients);
        let layout = cluster.layout(&self.topology)?;
        let options = RestoreOptions {
            deployed: clients.deployed_lock()?,
            ..self.options.clone()
        };
        let plan = RestorePlan::new(&mut cluster, &self.savepoints, &self.name, &layout, &options, progress)?;
        then(plan, &mut cluster, progress)
    }
}
