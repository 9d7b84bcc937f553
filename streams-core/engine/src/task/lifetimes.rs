//! Determines, before a task is built, which of its rows have expired, so that a restore can skip them. The changelog
//! retains them for a day longer than the store does.

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_state::{StoreKind, StoreSpec, TaskState};

use super::instantiate::{TaskInput, committed_times, make_nodes, make_stores};
use crate::TaskId;
use crate::error::{Error, ProcessResult};
use crate::processor::{BuiltGraph, ErrorHandlers, TaskContext};
use crate::stores::{CacheBudget, GlobalStores};
use crate::topics::Topics;
use crate::topology::{SubtopologyPlan, Topology, find_store};

/// The inputs that determine how long rows are needed.
pub(crate) struct Lifetimes<'a> {
    pub(crate) id: TaskId,
    pub(crate) topology: &'a Topology,
    pub(crate) plan: &'a SubtopologyPlan,
    pub(crate) inputs: &'a [TaskInput],
    pub(crate) handlers: Arc<ErrorHandlers>,
    pub(crate) topics: Arc<Topics>,
    pub(crate) globals: Arc<GlobalStores>,
    /// Whether records may be reprocessed after their rows were written (at-least-once).
    pub(crate) repeats: bool,
}

impl Lifetimes<'_> {
    /// Returns the time from which each store's users still need its rows, according to the committed operator clocks.
    /// The task's first flush would drop older rows. Covers only stores with time buckets and a user that reports this
    /// time.
    ///
    /// Returns the time from which each store's rows are needed. Only the operators know that, so they are created over
    /// an empty state and dropped before they are initialized.
    pub(crate) fn needed_from(self, state: &TaskState) -> ProcessResult<BTreeMap<Arc<str>, i64>> {
        let stores = self
            .plan
            .stores
            .iter()
            .filter_map(|name| find_store(self.topology, name));
        let specs: Vec<StoreSpec> = stores.map(|store| store.spec.clone().in_memory()).collect();
        let has_buckets = |spec: &StoreSpec| matches!(spec.kind, StoreKind::Window { .. } | StoreKind::Session { .. });
        if !specs.iter().any(has_buckets) {
            return Ok(BTreeMap::new());
        }
        let (partition_times, operator_times) = committed_times(self.inputs, state)?;
        let stream_time_ms = partition_times.iter().copied().max().unwrap_or(-1);
        let empty = TaskState::in_memory(&self.id.to_string(), specs).map_err(|error| Error::state(self.id, error))?;
        let mut cx = TaskContext::new(self.id, self.handlers, self.topics, self.globals, empty, stream_time_ms);
        cx.set_committed_times(operator_times, stream_time_ms, self.repeats);
        let budget = CacheBudget::new(0);
        let (stores, _, _) = make_stores(self.topology, self.plan, &mut cx, 0, &budget)?;
        let mut graph = BuiltGraph::default();
        let _sources = make_nodes(self.topology, self.plan, &stores, &mut cx, &mut graph)?;
        Ok(stores.needed_from(&mut cx))
    }
}
