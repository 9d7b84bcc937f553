//! The status that a stream thread's core reports.

pub(super) mod hanging;
pub(super) mod meter;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::core::StreamThreadCore;
use super::slot::Slot;
use crate::TaskId;
use crate::metrics::meters::TaskMeters;
use crate::processor::TaskCounters;
use crate::task::Task;
use hanging::HangingTransaction;
use meter::AbortReason;

/// A core's totals since its creation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CoreTotals {
    /// Successful commits, of transactions or of offsets only.
    pub commits: u64,
    /// Transactions aborted.
    pub aborts: u64,
    /// The same by [`AbortReason`], see [`aborts_by`](Self::aborts_by).
    pub(crate) aborts_by: [u64; AbortReason::ALL.len()],
    /// Producers recreated.
    pub producers: u64,
    /// How many of those producers were fenced.
    pub producers_fenced: u64,
    /// Tasks created.
    pub tasks_created: u64,
    /// Assignment changes.
    pub rebalances: u64,
    /// The number of times that the membership and all tasks were lost.
    pub memberships_lost: u64,
    /// Tasks revoked or closed.
    pub tasks_closed: u64,
    /// States opened: a task that becomes a standby, or a standby that becomes a task, keeps its state open.
    pub states_opened: u64,
    /// Standbys that became active tasks.
    pub standbys_promoted: u64,
    /// Changelog records applied by standbys that have ended.
    pub standby_records: u64,
    /// Records that the client rejected and the production handler skipped.
    pub dropped_at_send: u64,
    /// Changelog records applied by restores.
    pub restored_records: u64,
    /// Records of an older incarnation that were discarded.
    pub outdated_records: u64,
    /// Transactions that exceeded `transaction.timeout.ms`.
    pub transaction_timeouts: u64,
    /// Tasks whose stream time lagged the wall clock by more than the retention of one of their changelogs.
    pub lagging_tasks: u64,
}

/// The lifecycle phase of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskPhase {
    /// Waits for its start-up, or for the group's committed offsets.
    Starting,
    /// Replays its changelogs.
    Restoring,
    /// Processes.
    Running,
}

/// The status of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaskStatus {
    /// The task.
    pub id: TaskId,
    /// Its lifecycle phase.
    pub phase: TaskPhase,
    /// Its counters on this thread, including earlier incarnations and assignments.
    pub counters: TaskCounters,
    /// Records waiting in its queues.
    pub buffered: usize,
    /// Its stream time, milliseconds since the Unix epoch; -1 before the first record.
    pub stream_time_ms: i64,
}

/// The status of a stream thread's core.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CoreStatus {
    /// Its active tasks.
    pub tasks: Vec<TaskStatus>,
    /// Its standby tasks.
    pub standbys: Vec<TaskId>,
    /// Its totals.
    pub totals: CoreTotals,
    /// The counters of all its tasks, including closed ones.
    pub counters: TaskCounters,
    /// When the open transaction began, in milliseconds since the Unix epoch. `None` if there is none.
    pub transaction_began_ms: Option<i64>,
    /// How long the last commit took, milliseconds.
    pub last_commit_took_ms: i64,
    /// Bytes charged for cached entries.
    pub cache_bytes: usize,
    /// Bytes of rows that are not committed yet.
    pub overlay_bytes: usize,
    /// Bytes of records that wait to be sent.
    pub outbox_bytes: usize,
    /// Bytes of records that were fetched and are not processed yet.
    pub queue_bytes: usize,
    /// Whether every assigned task is running and the clients can log in.
    pub settled: bool,
    /// The inputs that are blocked by another producer's hanging transaction.
    pub hanging: Vec<HangingTransaction>,
    /// The limit on records per commit epoch after a transaction or a delivery timed out; `None` if unlimited.
    pub most_records: Option<usize>,
}

/// Measurements. No decision depends on them.
#[derive(Default)]
pub(super) struct Measurements {
    commits: meter::CommitLog,
    /// The counters of tasks that have ended or were recreated. One entry for each task that has ever run here.
    retired: BTreeMap<TaskId, TaskCounters>,
    meters: BTreeMap<TaskId, Rc<TaskMeters>>,
    /// Tasks whose lagging stream time has been logged.
    lagging: BTreeSet<TaskId>,
    hanging: hanging::HangingWatch,
}

impl Measurements {
    pub(super) fn committed(&mut self, sample: meter::CommitSample) {
        self.commits.note(sample);
    }
}

impl StreamThreadCore {
    pub(crate) fn join_misses(&self) -> u64 {
        let nodes = self.reports.meters.values().flat_map(|meters| meters.nodes());
        nodes.map(|node| node.join_misses.get()).sum()
    }

    /// Returns the current status.
    #[must_use]
    pub fn status(&self) -> CoreStatus {
        let task = |(id, slot): (&TaskId, &Slot)| {
            let (phase, counters, buffered, stream_time_ms) = match slot {
                Slot::Running(task) => (
                    TaskPhase::Running,
                    task.counters(),
                    task.buffered(),
                    task.stream_time_ms(),
                ),
                Slot::Waiting { .. } | Slot::Recalled { .. } | Slot::Starting { .. } => {
                    (TaskPhase::Starting, TaskCounters::default(), 0, -1)
                }
                Slot::Restorable { .. } | Slot::Restoring { .. } | Slot::Restored { .. } => {
                    (TaskPhase::Restoring, TaskCounters::default(), 0, -1)
                }
            };
            let counters = self.counters_of(*id, counters);
            TaskStatus {
                id: *id,
                phase,
                counters,
                buffered,
                stream_time_ms,
            }
        };
        let tasks: Vec<_> = self.tasks.iter().map(task).collect();
        let settled = self.status_settled() && !self.logins.is_failing();
        let counters = self.all_counters();
        CoreStatus {
            tasks,
            standbys: self.standbys.tasks().collect(),
            totals: self.totals,
            counters,
            transaction_began_ms: self.producer.began_ms(),
            last_commit_took_ms: self.commit.last_took_ms(),
            cache_bytes: self.budget.used_bytes(),
            overlay_bytes: self.running().map(Task::overlay_bytes).sum(),
            outbox_bytes: self.outbox_bytes(),
            queue_bytes: self.running().map(Task::queue_bytes).sum(),
            settled,
            hanging: self.reports.hanging.found(),
            most_records: self.commit.epoch_size().limit(),
        }
    }
}
