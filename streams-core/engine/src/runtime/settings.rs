//! The settings of a stream thread's core.

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_state::{ChangelogFacts, StateError, StoreSpec, TaskState};

use super::{ResetTo, RetainedStores};
use crate::calls::CallRunner;
use crate::config::ProcessingGuarantee;
use crate::metrics::meters::Recording;
use crate::processor::ErrorHandlers;
use crate::query::QueryRegistry;
use crate::stores::GlobalStores;
use crate::topics::Topics;
use crate::topology::{Topology, TopologyPlan};
use crate::trace::Tracing;
use crate::{TaskId, TopicPartition};

/// The settings of a stream thread's core. Times are milliseconds.
#[derive(Clone, Debug)]
pub struct RuntimeSettings {
    /// `processing.guarantee`.
    pub guarantee: ProcessingGuarantee,
    /// `commit.interval.ms`.
    pub commit_interval_ms: i64,
    /// `commit.adaptive`: also commit when the input is drained.
    pub commit_adaptive: bool,
    /// `commit.pipelined`: the thread continues processing while a commit is in flight.
    pub commit_pipelined: bool,
    /// `max.task.idle.ms`.
    pub max_task_idle_ms: i64,
    /// `buffered.records.per.partition`.
    pub buffered_records_per_partition: usize,
    /// `transaction.timeout.ms`.
    pub transaction_timeout_ms: i64,
    /// `task.timeout.ms`: how long start-up calls are retried.
    pub task_timeout_ms: i64,
    /// `repartition.purge.interval.ms`.
    pub purge_interval_ms: i64,
    /// `statestore.cache.max.bytes`, this thread's share; 0 turns caching off.
    pub cache_bytes: usize,
    /// Uncommitted bytes (overlays and outbox) that close an epoch early.
    pub max_uncommitted_bytes: usize,
    /// Outbox bytes that are sent while the epoch is still open.
    pub send_bytes: usize,
    /// `auto.offset.reset`; `None` = fail.
    pub reset: Option<ResetTo>,
    /// `metrics.recording.level`, and the clock of latencies.
    pub recording: Recording,
    /// [`StreamsConfig::tracer`](crate::config::StreamsConfig::tracer).
    pub tracing: Option<Tracing>,
    /// Breaks ties between a task's inputs whose records have the same event time, where any order is valid. 0 always
    /// takes the first input; other seeds give other orders. For tests, whose results should not depend on it.
    pub order_seed: u64,
    /// Reads each of these inputs only below the offset, and commits exactly that; other inputs have no end. `None` if
    /// the run is unbounded.
    pub ends: Option<Arc<BTreeMap<TopicPartition, i64>>>,
    /// Runs [calls](crate::calls) concurrently with the thread. With `None`, they are polled in place.
    pub call_runner: Option<Arc<dyn CallRunner>>,
}

impl Default for RuntimeSettings {
    fn default() -> Self {
        RuntimeSettings {
            guarantee: ProcessingGuarantee::ExactlyOnceV2,
            commit_interval_ms: 100,
            commit_adaptive: true,
            commit_pipelined: true,
            max_task_idle_ms: 0,
            buffered_records_per_partition: 1_000,
            transaction_timeout_ms: 30_000,
            task_timeout_ms: 300_000,
            purge_interval_ms: 30_000,
            cache_bytes: 10 << 20,
            max_uncommitted_bytes: 64 << 20,
            send_bytes: 128 << 10,
            reset: Some(ResetTo::Earliest),
            recording: Recording::default(),
            tracing: None,
            order_seed: 0,
            ends: None,
            call_runner: None,
        }
    }
}

/// Opens the state of a task.
pub trait StateOpener: Send {
    /// Opens it; the stores are in the order of `specs`.
    ///
    /// # Errors
    /// As [`TaskState::open`].
    fn open(&self, task: TaskId, specs: Vec<StoreSpec>) -> Result<TaskState, StateError>;

    /// Opens the states of several tasks, possibly in parallel, and returns a result for each.
    fn open_all(&self, tasks: Vec<(TaskId, Vec<StoreSpec>)>) -> BTreeMap<TaskId, Result<TaskState, StateError>> {
        let open = |(task, specs)| (task, self.open(task, specs));
        tasks.into_iter().map(open).collect()
    }

    /// Starts fetching a task's state from elsewhere if there is none locally. Returns `true` while the fetch is in
    /// progress; call it again before opening the state. The default has nowhere to fetch from.
    fn bring(&self, task: TaskId, specs: &[StoreSpec], changelogs: &[(String, ChangelogFacts)], now_ms: i64) -> bool {
        let _ = (task, specs, changelogs, now_ms);
        false
    }

    /// Removes fetched state that does not match the group's offsets and the changelogs. No state is fetched again for
    /// the task.
    ///
    /// # Errors
    /// Fails if the state cannot be removed.
    fn refuse_brought(&self, task: TaskId) -> Result<(), StateError> {
        let _ = task;
        Ok(())
    }
}

impl<F: Fn(TaskId, Vec<StoreSpec>) -> Result<TaskState, StateError> + Send> StateOpener for F {
    fn open(&self, task: TaskId, specs: Vec<StoreSpec>) -> Result<TaskState, StateError> {
        self(task, specs)
    }
}

/// The components of a stream thread's core.
pub struct CoreParts {
    /// The settings.
    pub settings: RuntimeSettings,
    /// The topology.
    pub topology: Arc<Topology>,
    /// Its sub-topologies and internal topics.
    pub plan: Arc<TopologyPlan>,
    /// The topics' partition counts.
    pub topics: Arc<Topics>,
    /// The application's handlers.
    pub handlers: Arc<ErrorHandlers>,
    /// The global stores, to be read.
    pub globals: Arc<GlobalStores>,
    /// Opens tasks' state.
    pub opener: Box<dyn StateOpener>,
    /// Where the threads of a process retain the in-memory stores of revoked standbys.
    pub kept: Arc<RetainedStores>,
    /// The registry that exposes tasks to queries from other threads.
    pub queries: Arc<QueryRegistry>,
}
