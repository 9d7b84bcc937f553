//! The global task, which reads every partition of the global topics into the global stores. It uses no transactions:
//! rows are applied with their positions in one batch, so a restart resumes where it stopped.

pub(super) mod age;

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_state::{StateReader, TaskState};

use super::settings::CoreParts;
use crate::TopicPartition;
use crate::error::{Error, ProcessResult};
use crate::fetch::{FetchError, FetchErrorKind, Fetched, PartitionId};
use crate::query::{Position, QueryRegistry, ServedTask, StoreSerdes};
use crate::record::GLOBAL_TASK;
use crate::restore::{CheckTimer, LogCheck, LogStatus, LogsNow};
use crate::runtime::Assignment;
use crate::stores::{CacheBudget, GlobalStores};
use crate::task::{Applied, Task, TaskInput, TaskLimits, TaskSeed};
use crate::topology::{SubtopologyPlan, TopologyPlan, find_store};
use age::remade;

/// The sub-topology number of the global task, which no sub-topology can have.
const GLOBAL: u32 = GLOBAL_TASK.subtopology;

/// The global stores' bytes, opened before anything reads them.
pub struct GlobalState {
    pub(super) state: TaskState,
    serdes: BTreeMap<Arc<str>, StoreSerdes>,
}

impl GlobalState {
    /// Opens the global stores; `None` if the topology has none.
    ///
    /// # Errors
    /// Fails if the state cannot be opened.
    pub fn open(parts: &CoreParts) -> ProcessResult<Option<Self>> {
        let stores = parts
            .plan
            .global
            .iter()
            .filter_map(|global| find_store(&parts.topology, &global.store));
        let specs: Vec<_> = stores.map(|store| store.spec.clone()).collect();
        if specs.is_empty() {
            return Ok(None);
        }
        let task = GLOBAL_TASK;
        let state = parts.opener.open(task, specs).map_err(|source| Error::State {
            task: "the global stores".to_owned(),
            source,
        })?;
        let mut serdes = BTreeMap::new();
        for global in &parts.plan.global {
            if let Some(found) = find_store(&parts.topology, &global.store).and_then(|store| store.factory.serdes()) {
                serdes.insert(Arc::clone(&global.store), found);
            }
        }
        Ok(Some(GlobalState { state, serdes }))
    }

    /// Returns the handles through which stream threads read the global stores.
    #[must_use]
    pub fn readers(&self, plan: &TopologyPlan) -> GlobalStores {
        let reader: StateReader = self.state.reader();
        let readers: BTreeMap<_, _> = plan
            .global
            .iter()
            .map(|global| (Arc::clone(&global.store), reader.clone()))
            .collect();
        GlobalStores::new(readers).with_serdes(self.serdes.clone())
    }
}

/// The global task's core.
pub struct GlobalCore {
    task: Task,
    positions: Vec<Assignment>,
    ends: BTreeMap<TopicPartition, i64>,
    /// Topics with their stores, and the ids that they had when these were filled.
    topic_ids: Vec<(Arc<str>, Arc<str>, [u8; 16])>,
    looks: CheckTimer,
    queries: Arc<QueryRegistry>,
    /// Set once the initial contents are applied. Before that, a missing row would be meaningless.
    served: Option<ServedTask>,
}

impl GlobalCore {
    /// Creates the global task. `logs` has the start offset and committed end offset of every partition of the global
    /// topics.
    ///
    /// # Errors
    /// Fails if its nodes cannot be created.
    pub fn new(
        parts: &CoreParts,
        global: GlobalState,
        logs: &[(TopicPartition, i64, i64)],
        now_ms: i64,
    ) -> ProcessResult<Self> {
        let state = global.state;
        let mut inputs = Vec::new();
        let mut positions = Vec::new();
        for (number, (topic_partition, start, end)) in (0..).zip(logs) {
            let key = (topic_partition.topic.to_string(), topic_partition.partition);
            let start_offset = state.input_offsets().get(&key).copied().unwrap_or(*start).max(*start);
            if start_offset > *end {
                return Err(Box::new(Error::TaskCorrupted {
                    task: GLOBAL_TASK,
                    store: topic_partition.topic.to_string(),
                    reason: format!(
                        "the global store has applied {topic_partition} up to offset {start_offset}, but the topic \
                         ends at {end}, so it was truncated or recreated; delete the local state of the global stores \
                         to rebuild them"
                    ),
                }));
            }
            let id = PartitionId(number);
            inputs.push(TaskInput {
                topic_partition: topic_partition.clone(),
                id,
                start_offset,
                committed: None,
            });
            positions.push(Assignment {
                topic_partition: topic_partition.clone(),
                start_offset,
                id,
                incarnation: 0,
            });
        }
        let topic_ids = parts.plan.global.iter().filter_map(|global| {
            let id = state
                .store_metadata(state.store_id(&global.store)?)?
                .changelog_topic_id?;
            Some((Arc::clone(&global.topic), Arc::clone(&global.store), id))
        });
        let topic_ids = topic_ids.collect();
        let plan = global_plan(&parts.plan);
        // Each partition is applied as it arrives; there is nothing to wait for.
        let limits = TaskLimits {
            max_idle_ms: -1,
            buffered_per_partition: usize::MAX,
            order_seed: 0,
            names_every_input: false,
        };
        let task = Task::new(TaskSeed {
            stateful_topics: Vec::new(),
            order: None,
            cutover_ms: None,
            known_restores: &std::collections::BTreeMap::new(),
            id: GLOBAL_TASK,
            // Every instance reads these records, again at each restore.
            tracing: None,
            topology: &parts.topology,
            plan: &plan,
            state,
            inputs,
            first_slot: 0,
            budget: CacheBudget::new(0),
            handlers: Arc::clone(&parts.handlers),
            topics: Arc::clone(&parts.topics),
            globals: Arc::default(),
            limits,
            now_ms,
            meters: std::rc::Rc::default(),
            schedules: Vec::new(),
            claims: false,
            queries: None,
            ends: None,
            repeats: false,
            call_runner: None,
            join_checks: None,
        })?;
        let ends = logs
            .iter()
            .map(|(topic_partition, _, end)| (topic_partition.clone(), *end))
            .collect();
        let mut core = GlobalCore {
            task,
            positions,
            ends,
            topic_ids,
            looks: CheckTimer::default(),
            queries: Arc::clone(&parts.queries),
            served: None,
        };
        core.serve();
        Ok(core)
    }

    fn serve(&mut self) {
        if self.served.is_none() && self.is_restored() {
            let reader = self.task.state().reader();
            let served = self.queries.serve(GLOBAL_TASK, reader, Position::default());
            self.served = Some(served);
        }
    }

    /// Replaces the error handlers.
    pub fn set_handlers(&mut self, handlers: &Arc<crate::processor::ErrorHandlers>) {
        self.task.parts().1.set_handlers(handlers);
    }

    /// Returns the partitions to fetch.
    #[must_use]
    pub fn assignments(&self) -> &[Assignment] {
        &self.positions
    }

    /// Applies the fetched records and returns their number.
    ///
    /// # Errors
    /// Fails if a record cannot be read and its handler returns `Fail`, or if the store cannot be written.
    pub fn apply(&mut self, fetched: &mut Vec<Fetched>, now_ms: i64) -> ProcessResult<usize> {
        for item in fetched.drain(..) {
            match item {
                Fetched::Records(batch) => self.task.accept(batch, 0)?,
                Fetched::Eof { partition, offset, .. } => self.task.accept_eof(partition, offset)?,
                Fetched::Error(error) => fetch_failed(&error)?,
            }
        }
        let done = self.task.process(now_ms, usize::MAX, &mut || true)?;
        if done > 0 || self.task.has_passed_markers() || self.task.is_touched() {
            let epoch = self.task.close_epoch(false)?;
            self.task.apply(&epoch, now_ms, &|_| None, Applied::Committed)?;
            self.task.outbox_sent(0);
        }
        self.serve();
        Ok(done)
    }

    /// Returns the logs to check with the brokers now: all partitions every few seconds, otherwise none. `now_ms` is
    /// the wall clock.
    pub fn logs_wanted(&mut self, now_ms: i64) -> Vec<LogCheck> {
        match self.looks.take_due(now_ms) {
            true => self.logs(),
            false => Vec::new(),
        }
    }

    /// Returns a check for every partition, including the end offset of those that are still loading.
    #[must_use]
    pub fn logs(&self) -> Vec<LogCheck> {
        let question = |(at, position): (&TopicPartition, i64)| LogCheck {
            topic_partition: at.clone(),
            with_end: self.ends.get(at).is_some_and(|end| position < *end),
        };
        self.task.positions().map(question).collect()
    }

    /// Handles the results of the checks. A truncated log is loaded up to its new end, as at start-up. A missing log is
    /// left to the consumer, which gives the brokers time to agree on that.
    ///
    /// # Errors
    /// Fails if a topic was deleted and recreated, because the consumer would continue at the old topic's offset.
    pub fn logs_known(&mut self, logs: &LogsNow) -> ProcessResult {
        for (at, log) in logs {
            let LogStatus::There { topic_id, end } = log else {
                continue;
            };
            let mut known = self.topic_ids.iter();
            if let Some((topic, store, _)) = known.find(|(topic, _, id)| *topic == at.topic && id != topic_id) {
                return Err(remade(store, topic));
            }
            if let (Some(target), Some(end)) = (self.ends.get_mut(at), end) {
                *target = (*target).min(*end);
            }
        }
        self.serve();
        Ok(())
    }

    /// Returns the global stores and the context they are read in, for the test driver.
    pub(crate) fn task_parts(&mut self) -> (&crate::stores::TaskStores, &mut crate::processor::TaskContext) {
        self.task.parts()
    }

    /// Returns whether everything that was in the topics at start-up is applied. Stream threads must not start before
    /// that.
    #[must_use]
    pub fn is_restored(&self) -> bool {
        self.task
            .positions()
            .all(|(topic_partition, position)| self.ends.get(topic_partition).is_none_or(|end| position >= *end))
    }

    /// Records dropped since the start: null keys and skipped bad records (`dropped-records-total`).
    #[must_use]
    pub fn dropped_records(&self) -> u64 {
        self.task.counters().dropped_records
    }

    /// Returns the global task's counters.
    pub fn counters(&self) -> crate::processor::TaskCounters {
        self.task.counters()
    }

    pub(crate) fn state(&self) -> &TaskState {
        self.task.state()
    }

    /// Records that are still to be applied before stream threads may start.
    #[must_use]
    pub fn remaining(&self) -> i64 {
        let left = |(tp, position): (&TopicPartition, i64)| self.ends.get(tp).map_or(0, |end| (end - position).max(0));
        self.task.positions().map(left).sum()
    }
}

/// Stops the instance if a partition can no longer be read, because its rows would silently go stale.
fn fetch_failed(error: &FetchError) -> ProcessResult {
    match error.kind {
        // `LoginWatch` bounds logins that keep failing.
        FetchErrorKind::Transport | FetchErrorKind::Authentication | FetchErrorKind::Other(_) => {
            tracing::debug!(%error, "fetch for the global stores failed; the client will retry automatically");
            Ok(())
        }
        _ => Err(Box::new(Error::Topics {
            message: format!(
                "cannot read a global table: {error}; fix the topic or its ACLs, or delete the local state of the \
                 global stores to rebuild them"
            ),
        })),
    }
}

/// Merges all global sub-topologies into the plan of the global task.
fn global_plan(plan: &TopologyPlan) -> SubtopologyPlan {
    let source =
        |global: &crate::topology::GlobalPlan| global.nodes.first().map(|node| (Arc::clone(&global.topic), *node));
    SubtopologyPlan {
        id: GLOBAL,
        nodes: plan
            .global
            .iter()
            .flat_map(|global| global.nodes.iter().copied())
            .collect(),
        source_topics: plan.global.iter().filter_map(source).collect(),
        sink_topics: Default::default(),
        repartition_sources: Vec::new(),
        repartition_sinks: Default::default(),
        changelogs: Vec::new(),
        stores: plan.global.iter().map(|global| Arc::clone(&global.store)).collect(),
        copartition_groups: Vec::new(),
        operator_clocks: Vec::new(),
        routes: Default::default(),
    }
}
