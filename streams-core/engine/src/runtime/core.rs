//! The core of a stream thread. Each part's fields are private to the module that implements it.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::sync::Arc;

use super::commit::CommitState;
use super::membership::Membership;
use super::packing::Packer;
use super::partitions::Partitions;
use super::processing::Processing;
use super::producer::ProducerState;
use super::settings::{CoreParts, RuntimeSettings};
use super::slot::Slot;
use super::standby::Standbys;
use super::startup::StartUps;
use super::status::{CoreTotals, Measurements};
use super::step::Step;
use crate::TaskId;
use crate::order::OrderPlan;
use crate::partitioning::JoinChecks;
use crate::processor::ErrorHandlers;
use crate::query::QueryRegistry;
use crate::stores::CacheBudget;
use crate::task::Task;
use crate::topics::Topics;
use crate::topology::{Topology, TopologyPlan};

/// The core of one stream thread.
pub struct StreamThreadCore {
    pub(crate) settings: RuntimeSettings,
    pub(super) topology: Arc<Topology>,
    pub(super) plan: Arc<TopologyPlan>,
    /// `None` in arrival order.
    pub(super) order: Option<Arc<OrderPlan>>,
    pub(super) topics: Arc<Topics>,
    pub(super) handlers: Arc<ErrorHandlers>,
    pub(super) budget: Rc<CacheBudget>,
    pub(super) queries: Arc<QueryRegistry>,
    pub(super) tasks: BTreeMap<TaskId, Slot>,
    pub(super) steps: VecDeque<Step>,
    pub(super) in_flight: Option<Step>,
    pub(super) totals: CoreTotals,

    pub(super) commit: CommitState,
    pub(super) logins: super::LoginWatch,
    pub(super) membership: Membership,
    pub(super) packer: Packer,
    pub(super) partitions: Partitions,
    pub(super) processing: Processing,
    pub(super) producer: ProducerState,
    pub(super) reports: Measurements,
    pub(super) standbys: Standbys,
    pub(super) start_ups: StartUps,
}

impl StreamThreadCore {
    /// Creates a core without tasks.
    #[must_use]
    pub fn new(parts: CoreParts, now_ms: i64) -> Self {
        parts.queries.know_topics(&parts.plan, &parts.topics);
        let order = parts.topology.order_plan(&parts.plan).map(Arc::new);
        let budget = CacheBudget::new(parts.settings.cache_bytes);
        budget.limit_listed_keys(parts.settings.max_uncommitted_bytes);
        StreamThreadCore {
            commit: CommitState::new(now_ms),
            logins: super::LoginWatch::default(),
            membership: Membership::new(parts.queries.join()),
            packer: Packer::new(order.as_deref()),
            partitions: Partitions::default(),
            processing: Processing::new(&parts.plan, parts.settings.ends.is_some() && order.is_none()),
            order,
            producer: ProducerState::default(),
            reports: Measurements::default(),
            standbys: Standbys::new(parts.kept),
            start_ups: StartUps::new(
                parts.opener,
                parts.globals,
                JoinChecks::new(&parts.topology, &parts.plan),
            ),
            budget,
            settings: parts.settings,
            topology: parts.topology,
            plan: parts.plan,
            topics: parts.topics,
            handlers: parts.handlers,
            queries: parts.queries,
            tasks: BTreeMap::new(),
            steps: VecDeque::new(),
            in_flight: None,
            totals: CoreTotals::default(),
        }
    }

    /// Sets the thread's share of the instance's memory after stream threads were added or removed: the bytes for its
    /// caches and for uncommitted data. An oversized cache shrinks when its task next runs. Java: `resizeCache`.
    pub fn set_memory(&mut self, cache_bytes: usize, max_uncommitted_bytes: usize) {
        self.budget.set_max_bytes(cache_bytes);
        self.budget.limit_listed_keys(max_uncommitted_bytes);
        self.settings.cache_bytes = cache_bytes;
        self.settings.max_uncommitted_bytes = max_uncommitted_bytes;
    }

    /// Records that the output buffers were passed to the producer.
    pub fn outboxes_sent(&mut self) {
        self.count_in_flight();
        // One task may have used the entire budget, but the tasks cannot all keep a buffer of that size.
        let keep_bytes = self.settings.max_uncommitted_bytes / self.tasks.len().max(1);
        self.packer.clear(keep_bytes);
        for slot in self.tasks.values_mut() {
            if let Slot::Running(task) = slot {
                task.outbox_sent(keep_bytes);
            }
        }
    }

    pub(super) fn outbox_bytes(&self) -> usize {
        self.running().map(|task| task.outbox().bytes()).sum()
    }

    pub(super) fn running(&self) -> impl Iterator<Item = &Task> {
        self.tasks.values().filter_map(|slot| match slot {
            Slot::Running(task) => Some(&**task),
            _ => None,
        })
    }

    /// Returns when the next wall-clock punctuation or delayed record is due (ms since the Unix epoch).
    #[must_use]
    pub fn next_wall_clock_ms(&self) -> Option<i64> {
        self.working().filter_map(Task::next_wall_clock_ms).min()
    }

    /// Returns the number of records queued in tasks that are not [paused](super::Controls). Excludes records that are
    /// not due yet (retries) or are waiting for a call.
    #[must_use]
    pub fn buffered(&self) -> usize {
        self.working().map(Task::workable).sum()
    }

    /// Requests a commit at the next opportunity, for example before a shutdown.
    pub fn request_commit(&mut self) {
        self.commit.request();
    }

    /// Requests a new producer because its settings have changed. It is replaced as soon as all sent records are
    /// committed.
    pub fn renew_producer(&mut self) {
        self.producer.set_needs_renewal(true);
    }

    /// Returns whether any processed work is uncommitted.
    #[must_use]
    pub fn has_uncommitted(&self) -> bool {
        self.commit.is_closed() || self.producer.began_ms().is_some() || self.running().any(|task| task.is_touched())
    }

    /// Returns whether a task has a position or a watermark to commit that other tasks may be waiting for.
    pub(crate) fn has_awaited_progress(&self) -> bool {
        self.order.is_some() && self.running().any(Task::has_passed_markers)
    }

    /// Returns a running task's stores and context, for the test driver.
    pub fn task_parts(
        &mut self,
        task: TaskId,
    ) -> Option<(&crate::stores::TaskStores, &mut crate::processor::TaskContext)> {
        match self.tasks.get_mut(&task) {
            Some(Slot::Running(task)) => Some(task.parts()),
            _ => None,
        }
    }

    /// Returns whether every assigned task is running and no reassignment is pending.
    #[must_use]
    pub fn status_settled(&self) -> bool {
        !self.changes_tasks() && self.tasks.values().all(|slot| matches!(slot, Slot::Running(_)))
    }

    /// Returns whether no step is planned or in flight.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.steps.is_empty() && self.in_flight.is_none()
    }
}
