//! Simulates a crash and restart in the test driver.

use std::sync::Arc;

use streams_state::{MemoryDisk, StoreSpec, TaskState};

use super::driver::TopologyTestDriver;
use super::shell::MemoryShell;
use crate::error::ProcessResult;
use crate::metrics::TaskCounters;
use crate::processor::ErrorHandlers;
use crate::query::QueryRegistry;
use crate::runtime::{CoreParts, GroupIdentity, RuntimeSettings, StreamThreadCore};
use crate::stores::GlobalStores;
use crate::topics::Topics;
use crate::topology::{Topology, TopologyPlan, raised_compaction_lag, versioned_changelogs};
use crate::{TaskId, TopicPartition};

/// Everything needed to start each incarnation of the driver's process.
pub(super) struct ProcessSeed {
    pub(super) application_id: String,
    pub(super) settings: RuntimeSettings,
    pub(super) topology: Arc<Topology>,
    pub(super) plan: Arc<TopologyPlan>,
    pub(super) topics: Arc<Topics>,
    pub(super) handlers: Arc<ErrorHandlers>,
    pub(super) globals: Arc<GlobalStores>,
    pub(super) tasks: Vec<TaskId>,
    pub(super) queries: Arc<QueryRegistry>,
    /// [`DriverOptions::partitions`](super::DriverOptions::partitions).
    pub(super) partitions: std::collections::BTreeMap<String, i32>,
    pub(super) disk: Disk,
}

/// Where the tasks keep their state.
#[derive(Clone)]
pub(super) enum Disk {
    /// In memory, so a restart loses it.
    Lost,
    /// On a disk whose tasks always read ahead. A restart loses it too.
    Slow(MemoryDisk),
    Lasting(MemoryDisk),
}

impl ProcessSeed {
    /// Returns the components of a new core.
    pub(super) fn parts(&self) -> CoreParts {
        let disk = self.disk.clone();
        let opener = move |task: TaskId, specs: Vec<StoreSpec>| match &disk {
            Disk::Lost => TaskState::in_memory(&task.to_string(), specs),
            Disk::Lasting(disk) => TaskState::on_memory_disk(disk, &task.to_string(), specs),
            Disk::Slow(disk) => {
                disk.bring(&task.to_string(), None);
                TaskState::on_memory_disk(disk, &task.to_string(), specs)
            }
        };
        CoreParts {
            settings: self.settings.clone(),
            topology: Arc::clone(&self.topology),
            plan: Arc::clone(&self.plan),
            topics: Arc::clone(&self.topics),
            handlers: Arc::clone(&self.handlers),
            globals: Arc::clone(&self.globals),
            opener: Box::new(opener),
            kept: Arc::default(),
            queries: Arc::clone(&self.queries),
        }
    }

    /// Creates a process with all tasks assigned. Its first effects have not been executed yet.
    pub(super) fn start(&self, now_ms: i64) -> (StreamThreadCore, MemoryShell) {
        let mut core = StreamThreadCore::new(self.parts(), now_ms);
        let group = GroupIdentity {
            member_id: "driver".to_owned(),
            member_epoch: 1,
        };
        core.on_assigned(group, self.tasks.iter().copied());
        (core, MemoryShell::new(&format!("{}-driver-1", self.application_id)))
    }
}

/// The state of [`TopologyTestDriver::crash_after`].
#[derive(Default)]
pub(super) struct Crashes {
    /// The number of records to process before the planned crash.
    remaining: Option<usize>,
    happened: usize,
    /// The records that were dropped in committed work, by all processes and by those that have crashed.
    counted_at_commit: TaskCounters,
    counted_by_crashed: TaskCounters,
}

impl Crashes {
    pub(super) fn is_planned(&self) -> bool {
        self.remaining.is_some()
    }

    /// Reduces a round's budget so that the round ends where the crash is planned.
    pub(super) fn limit(&self, budget: usize) -> usize {
        self.remaining.map_or(budget, |remaining| remaining.clamp(1, budget))
    }

    pub(super) fn count(&mut self, processed: usize) {
        self.remaining = self.remaining.map(|remaining| remaining.saturating_sub(processed));
    }
}

impl TopologyTestDriver {
    /// Plans a crash in the middle of a transaction. Once `records` more records have been processed, including those
    /// of repartition topics, the process dies after sending its output but before committing it. It then
    /// [restarts](Self::restart) and continues.
    ///
    /// ```
    /// # fn test(driver: &mut streams_core::test_driver::TopologyTestDriver) -> streams_core::ProcessResult {
    /// driver.crash_after(1);
    /// driver.pipe("usage", Some(b"ann"), Some(b"7"), 1_000, streams_core::Headers::empty())?;
    /// assert_eq!(driver.crashes(), 1);
    /// # Ok(()) }
    /// ```
    pub fn crash_after(&mut self, records: usize) {
        self.crashes.remaining = Some(records);
        self.crashes.counted_at_commit = self.counted_by_tasks();
    }

    /// Returns the number of [planned crashes](Self::crash_after) that have happened.
    #[must_use]
    pub fn crashes(&self) -> usize {
        self.crashes.happened
    }

    /// Replaces the process if a planned crash is due, and returns whether it did. Call it before each commit.
    pub(super) fn crash_if_due(&mut self) -> bool {
        match self.crashes.remaining {
            None => return false,
            Some(1..) => self.crashes.counted_at_commit = self.counted_by_tasks(),
            Some(0) => {
                self.crashes.remaining = None;
                self.crashes.happened += 1;
                self.crashes.counted_by_crashed = self.crashes.counted_at_commit;
                (self.core, self.shell) = self.process.start(self.now_ms);
            }
        }
        !self.crashes.is_planned()
    }

    /// Returns the sum of the tasks' counters. A record that is processed again after a planned crash counts once.
    pub(super) fn counted_by_tasks(&self) -> TaskCounters {
        let mut sum = self.crashes.counted_by_crashed;
        for task in self.core.status().tasks {
            sum.add(task.counters);
        }
        sum
    }

    /// Simulates a crash and a restart on another host: topics and committed offsets survive, local state does not.
    /// Stores are restored from their changelogs, operator clocks come from the commits, and uncommitted input is
    /// reprocessed. Global stores and the wall clock are unchanged.
    ///
    /// Not in Java, whose driver cannot restart.
    ///
    /// # Errors
    /// Fails if the topology cannot restart or fails while reprocessing.
    pub fn restart(&mut self) -> ProcessResult {
        if !self.can_restart {
            let message = "cannot restart: the changelogs of this large input were discarded".to_owned();
            return Err(Box::new(crate::error::Error::Config { message }));
        }
        (self.core, self.shell) = self.process.start(self.now_ms);
        self.run_until_idle()
    }

    /// Like [`restart`](Self::restart), but with other code. The topology must have the same nodes, stores and topics.
    ///
    /// # Errors
    /// As [`restart`](Self::restart).
    pub fn restart_with(&mut self, mut topology: Topology) -> ProcessResult {
        topology.time = self.process.topology.time;
        self.process.topology = Arc::new(topology);
        self.restart()
    }
}

/// Restarts the driver on a disk whose tasks always read ahead, and returns that disk.
///
/// # Errors
/// As [`TopologyTestDriver::restart`].
pub fn restart_on_slow_disk(driver: &mut TopologyTestDriver) -> ProcessResult<MemoryDisk> {
    let disk = MemoryDisk::default();
    disk.read_ahead_immediately();
    driver.process.disk = Disk::Slow(disk.clone());
    driver.restart().map(|()| disk)
}

/// Restarts the driver on a disk that keeps its state through later restarts.
///
/// # Errors
/// As [`TopologyTestDriver::restart`].
pub fn restart_on_lasting_disk(driver: &mut TopologyTestDriver) -> ProcessResult {
    driver.process.disk = Disk::Lasting(MemoryDisk::default());
    driver.restart()
}

/// Compacts each changelog as far as its `cleanup.policy` and `min.compaction.lag.ms` allow a broker to. Returns the
/// number of records removed.
pub fn compact_changelogs(driver: &mut TopologyTestDriver) -> usize {
    let mut removed = 0;
    let versioned = versioned_changelogs(&driver.process.topology, &driver.process.plan);
    let changelogs = driver.process.plan.subtopologies.iter().flat_map(|sub| &sub.changelogs);
    for topic in changelogs.filter(|it| !it.source_topic).map(|it| &it.topic) {
        let config = |name: &str| topic.configs.get(name).map_or("", String::as_str);
        if !config("cleanup.policy").contains("compact") {
            continue;
        }
        // An instance raises the lag of these topics when it starts.
        let raised = raised_compaction_lag(|name| Some(config(name))).filter(|_| versioned.contains(&topic.name));
        let lag = raised.as_ref().map_or(config("min.compaction.lag.ms"), |(_, lag)| lag);
        let lag_ms: i64 = lag.parse().unwrap_or(0);
        for partition in 0..driver.broker.partitions(&topic.name).unwrap_or(0) {
            if let Some(log) = driver.broker.log_mut(&TopicPartition::new(&*topic.name, partition)) {
                // Brokers compare the lag with the records' timestamps.
                let young = log.offset_of_time(driver.now_ms.saturating_sub(lag_ms).saturating_add(1));
                removed += log.compact(if lag_ms > 0 { young } else { i64::MAX }, false);
            }
        }
    }
    removed
}
