//! The lag of local stores (KIP-535), and the restore and standby listeners.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::streams::KafkaStreams;
use crate::TopicPartition;
use crate::config::ClientIds;
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::shell::cluster::Cluster;
use crate::kafka::shell::cluster::admin;
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::with_tokens;
use crate::restore::{StandbyUpdateListener, StateRestoreListener};
use crate::runtime::TaskPhase;

/// The lag of a local store partition behind its changelog. Java: `org.apache.kafka.streams.LagInfo`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LagInfo {
    /// The next changelog offset to apply; the end offset for a running task.
    pub current_offset_position: i64,
    /// The changelog's end offset, including open transactions.
    pub end_offset_position: i64,
    /// The difference between the two, including transaction markers. Never negative.
    pub offset_lag: i64,
}

impl KafkaStreams {
    /// Sets the listener for the progress of standby tasks (KIP-988). Call it before [`start`](Self::start). Java:
    /// `setStandbyUpdateListener`.
    ///
    /// # Errors
    /// [`Error::Config`] if the instance has already started.
    pub fn set_standby_update_listener(&self, listener: impl StandbyUpdateListener + 'static) -> ProcessResult {
        self.check_not_started()?;
        lock(&self.inner.restore_listeners).standbys = Some(Arc::new(listener));
        Ok(())
    }

    /// Sets the listener for store restores, before [`start`](Self::start). Java: `setGlobalStateRestoreListener`.
    ///
    /// It is notified of the start, the batches and the end of every store's restore.
    ///
    /// With or without a listener, every ten seconds the log reports `restored`, `remaining`, `per_second` and
    /// `left_ms`. `KafkaStreams::threads()` returns the same figures in `restores`, and sets `waiting` if another
    /// producer's open transaction blocks the changelog.
    ///
    /// # Errors
    /// [`Error::Config`] if the instance has already started.
    pub fn set_global_state_restore_listener(&self, listener: impl StateRestoreListener + 'static) -> ProcessResult {
        self.check_not_started()?;
        lock(&self.inner.restore_listeners).restores = Some(Arc::new(listener));
        Ok(())
    }

    pub(super) fn check_not_started(&self) -> ProcessResult {
        if self.state() == State::Created {
            return Ok(());
        }
        Err(Box::new(Error::Config {
            message: format!(
                "the listener must be set before the instance starts; its state is {}",
                self.state()
            ),
        }))
    }

    /// Returns the changelog lag of each local store, by store and partition, for running (no lag), restoring and
    /// standby tasks. Requests the changelog end offsets from the cluster. Omits stores without a changelog and tasks
    /// that have not started to restore.
    ///
    /// ```no_run
    /// # fn run(streams: &streams_core::kafka::KafkaStreams) -> Result<(), Box<streams_core::Error>> {
    /// for (store, partitions) in streams.all_local_store_partition_lags()? {
    ///     for (partition, lag) in partitions {
    ///         println!("{store} {partition}: {} behind", lag.offset_lag);
    ///     }
    /// }
    /// # Ok(()) }
    /// ```
    ///
    /// Java: `allLocalStorePartitionLags` (KIP-535).
    ///
    /// # Errors
    /// [`Error::Kafka`] if the request fails; [`Error::Config`] if the instance has not started.
    pub fn all_local_store_partition_lags(&self) -> ProcessResult<BTreeMap<String, BTreeMap<i32, LagInfo>>> {
        let mut copies: BTreeMap<(String, i32), (TopicPartition, Option<i64>)> = BTreeMap::new();
        for thread in self.threads() {
            for (task, stores) in &thread.stores {
                for store in stores {
                    let at = (store.topic_partition.clone(), Some(store.position));
                    copies.insert((store.store.clone(), task.partition), at);
                }
            }
            let tasks = thread.status.iter().flat_map(|status| &status.tasks);
            for task in tasks.filter(|task| task.phase == TaskPhase::Running) {
                let plan = self.inner.plan.subtopology(task.id.subtopology);
                for changelog in plan.into_iter().flat_map(|plan| &plan.changelogs) {
                    let at = TopicPartition::new(&*changelog.topic.name, task.id.partition);
                    copies.insert((changelog.store.to_string(), task.id.partition), (at, None));
                }
            }
        }
        // The tasks for partitions that were added to an input which bypasses the stores have no changelog.
        copies.retain(|_, (at, _)| self.inner.queries.has_changelog(at));
        let partitions: Vec<TopicPartition> = copies.values().map(|(at, _)| at.clone()).collect();
        let ends = self.ends(&partitions)?;
        let mut lags: BTreeMap<String, BTreeMap<i32, LagInfo>> = BTreeMap::new();
        for ((store, partition), (at, position)) in copies {
            let Some(end) = ends.get(&at).copied() else { continue };
            let position = position.unwrap_or(end);
            let lag = LagInfo {
                current_offset_position: position,
                end_offset_position: end.max(position),
                offset_lag: end.saturating_sub(position).max(0),
            };
            lags.entry(store).or_default().insert(partition, lag);
        }
        Ok(lags)
    }

    fn ends(&self, partitions: &[TopicPartition]) -> ProcessResult<BTreeMap<TopicPartition, i64>> {
        if partitions.is_empty() {
            return Ok(BTreeMap::new());
        }
        let process_id = self.process_id().ok_or_else(|| Error::Config {
            message: "store lags are not available until the instance has started".to_owned(),
        })?;
        let config = &self.inner.config;
        let ids = ClientIds::new(config, &process_id);
        let admin = admin(with_tokens(config, config.admin_properties(&ids)))?;
        let cluster = Cluster::new(admin, &self.inner.uncaught.recent.conditions);
        let listed = cluster.offsets(partitions, OffsetSpec::Latest, Isolation::ReadUncommitted);
        listed.map_err(|error| {
            Box::new(Error::Kafka {
                what: "listing the end offsets of the changelogs".to_owned(),
                code: error.name.clone(),
                message: error.to_string(),
            })
        })
    }
}
