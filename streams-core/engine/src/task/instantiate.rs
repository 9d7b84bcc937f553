//! Builds a task: first the stores, then the nodes in reverse order, so that each node's children already exist.

mod layouts;

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use streams_state::{StoreId, StoreKind, TaskState};

use super::choice::{IdleClock, Ties};
use super::drop_rules::drop_rules;
use super::fences::{Fences, LOAD_FIRST_POLL_MS};
use super::lineage::{KnownRestores, Lineage};
use super::order::Order;
use super::purge::ChangelogPurge;
use super::queue::PartitionQueue;
use super::{Task, TaskLimits};
use crate::calls::CallRunner;
use crate::codec::{CommitMetadata, MetadataKey, advance_position};
use crate::dead_letters::passes::{Passes, predates_passes};
use crate::error::{Error, ProcessResult, bug};
use crate::fetch::PartitionId;
use crate::metrics::meters::{Direction, TaskMeters};
use crate::order::OrderPlan;
use crate::partitioning::JoinChecks;
use crate::processor::context::clocks::may_repeat;
use crate::processor::context::progress::held::report_held;
use crate::processor::{AnyNode, BuiltGraph, ErrorHandlers, NodeBuilder, Schedules, SourceNode, TaskContext, operator};
use crate::query::{Position, QueryRegistry};
use crate::record::GLOBAL_TASK;
use crate::stores::{CacheBudget, Changelog, GlobalStores, StoreBuilder, TaskStores};
use crate::topics::Topics;
use crate::topology::{NodeDefinition, NodeKind, SubtopologyPlan, Topology, TopologyPlan, find_store, nodes_of};
use crate::{TaskId, TopicPartition};

/// The offsets at which the reading of inputs ends.
pub(crate) type Ends = BTreeMap<TopicPartition, i64>;

/// An input partition of a task, as the start-up found it.
#[derive(Clone, Debug)]
pub(crate) struct TaskInput {
    pub(crate) topic_partition: TopicPartition,
    pub(crate) id: PartitionId,
    /// Where to start: the committed offset, or the result of the reset policy.
    pub(crate) start_offset: i64,
    /// The committed offset and its metadata string, if the group has one.
    pub(crate) committed: Option<(i64, String)>,
}

impl TaskInput {
    /// Returns the committed metadata, if there is any that can be read.
    pub(crate) fn metadata(&self) -> Option<CommitMetadata> {
        CommitMetadata::decode(&self.committed.as_ref()?.1).ok()
    }
}

/// Everything needed to create a task.
pub(crate) struct TaskSeed<'a> {
    pub(crate) id: TaskId,
    pub(crate) topology: &'a Topology,
    pub(crate) plan: &'a SubtopologyPlan,
    pub(crate) state: TaskState,
    pub(crate) inputs: Vec<TaskInput>,
    /// The number of the first store's acknowledged offsets; the others follow.
    pub(crate) first_slot: u32,
    pub(crate) budget: Rc<CacheBudget>,
    pub(crate) handlers: Arc<ErrorHandlers>,
    pub(crate) tracing: Option<crate::trace::Tracing>,
    pub(crate) topics: Arc<Topics>,
    pub(crate) globals: Arc<GlobalStores>,
    pub(crate) limits: TaskLimits,
    pub(crate) now_ms: i64,
    /// The punctuation schedules as of the last commit, for rebuilding the nodes after an abort.
    pub(crate) schedules: Schedules,
    /// The task's meters, which outlive it.
    pub(crate) meters: Rc<TaskMeters>,
    /// Whether records are claimed before they are processed (at most once).
    pub(crate) claims: bool,
    /// The registry that exposes the task's state to queries.
    pub(crate) queries: Option<&'a Arc<QueryRegistry>>,
    /// Where reading ends, if the application ends somewhere.
    pub(crate) ends: Option<&'a Ends>,
    /// Whether records may be reprocessed after their rows were written (at-least-once).
    pub(crate) repeats: bool,
    pub(crate) call_runner: Option<&'a Arc<dyn CallRunner>>,
    pub(crate) join_checks: Option<&'a Arc<JoinChecks>>,
    /// `None` in arrival order.
    pub(crate) order: Option<(&'a Arc<OrderPlan>, &'a TopologyPlan)>,
    /// `None` unless the order is log time.
    pub(crate) cutover_ms: Option<i64>,
    pub(crate) known_restores: &'a KnownRestores,
    /// The repartition topics that a sub-topology with stores reads.
    pub(crate) stateful_topics: Vec<Arc<str>>,
}

impl Task {
    /// Creates the stores and nodes and runs the processors' `init`.
    pub(crate) fn new(seed: TaskSeed<'_>) -> ProcessResult<Task> {
        let TaskSeed {
            id,
            topology,
            plan,
            state,
            inputs,
            first_slot,
            budget,
            handlers,
            tracing,
            topics,
            globals,
            limits,
            now_ms,
            schedules,
            meters,
            claims,
            queries,
            ends,
            repeats,
            call_runner,
            join_checks,
            order: order_plan,
            cutover_ms,
            known_restores,
            stateful_topics,
        } = seed;
        let span = tracing::info_span!("task", task_id = %id);
        let entered = span.clone().entered();
        let mut cx = TaskContext::new(id, handlers, topics, globals, state, now_ms);
        cx.traces.tracing = tracing;
        cx.meters = meters;
        cx.stateful_topics = stateful_topics;
        cx.source.plan = order_plan.map(|(order, _)| Arc::clone(order));
        cx.source.cutover_ms = cutover_ms;
        cx.source.max_time_ahead_ms = topology.time.max_time_ahead_ms;
        let lineages = Vec::from_iter(inputs.iter().map(|input| Lineage::of(input, topology, known_restores)));
        let restores = lineages.iter().filter_map(|lineage| lineage.restore);
        cx.restore = restores.max_by_key(|marks| (marks.restored_ms, marks.generation));
        let (mut partition_times, mut operator_times) = committed_times(&inputs, &cx.state)?;
        // Only the last transaction proves that every row has the timer of its TTL. Without one, a crash can keep a row and lose
        // its timer. And a version without the TTL may have written rows since the state's copy of the entries was made.
        let is_proven = |key: &str| {
            let mut committed = inputs.iter().filter_map(TaskInput::metadata);
            !repeats && !claims && committed.any(|metadata| metadata.entries.contains_key(key))
        };
        operator_times.retain(|key, _| MetadataKey::RowsHaveTimers.suffix_of(key).is_none() || is_proven(key));
        Order::forget_future_times(&cx, &inputs, &mut partition_times);
        let stream_time_ms = partition_times.iter().copied().max().unwrap_or(-1);
        cx.set_committed_times(operator_times, stream_time_ms, repeats);
        let mut order = Order::restore(&mut cx, &inputs)?;
        for input in &inputs {
            if let Some((committed, _)) = input.committed.as_ref().filter(|(at, _)| *at < input.start_offset) {
                cx.count_skipped_input(input.start_offset - committed);
            }
        }
        // A global store has the bytes of its topic.
        if id != GLOBAL_TASK {
            layouts::check_and_mark(topology, plan, &inputs, &mut cx)?;
        }
        let (stores, changelogs, source_changelogs) = make_stores(topology, plan, &mut cx, first_slot, &budget)?;
        let mut graph = BuiltGraph::default();
        let sources = make_nodes(topology, plan, &stores, &mut cx, &mut graph)?;
        let has_new_delays = cx.start_extra_holds(plan.operator_clocks.iter().map(|key| &**key));
        let begun = begun(&inputs);
        let mut queues = make_queues(topology, plan, inputs.clone(), &partition_times, &cx.meters)?;
        if let (Some(order), Some((_, whole))) = (&mut order, order_plan) {
            order.connect(&cx, (topology, whole), &inputs, &mut queues);
        }
        for (queue, input) in queues.iter_mut().zip(&inputs).filter(|_| id != GLOBAL_TASK) {
            let metadata = input.metadata().unwrap_or_default();
            let application_id = operator::topics(&cx).application_id();
            let passes = Passes::open(&metadata, application_id, input.start_offset, now_ms);
            cx.add_routed_input(&input.topic_partition.topic, passes, queue.is_repartition);
            cx.restore_repeats(&input.topic_partition, &metadata);
            // A redrive waits for this commit, which shows that no earlier release reads the partition.
            queue.start_is_uncommitted |= predates_passes(&metadata);
        }
        if claims {
            queues.iter_mut().for_each(PartitionQueue::claim_first);
        }
        for (queue, lineage) in queues.iter_mut().zip(lineages) {
            queue.lineage = lineage;
            if sources.get(queue.source).is_some_and(|source| source.waits_until_due()) {
                queue.wait_until_due();
                queue.set_wall_clock(now_ms);
            }
            if let Some(end) = ends.and_then(|ends| ends.get(&queue.topic_partition)) {
                queue.end_at(*end);
            }
            queue.partition_check =
                join_checks.and_then(|checks| checks.of_partition(&queue.topic_partition, operator::topics(&cx)));
            let topic = &queue.topic_partition.topic;
            let is_input = id != GLOBAL_TASK && !plan.reads_repartition(topic);
            queue.checks_future = is_input && topology.time.max_time_ahead_ms < i64::MAX;
            queue.is_changelog = source_changelogs.iter().any(|(_, changelog)| changelog == topic);
            if order.is_none() && topology.history.loaded_first.contains(topic) {
                queue.max_event_time_ms = -1;
            }
            // In event-time order, a table is waited for like any other input.
            let mut loaded_first = topology.joins.loaded_first.iter().filter(|_| order.is_none());
            queue.is_loaded_first = loaded_first.any(|first| operator::topics(&cx).internal(first) == **topic);
        }
        if queues.iter().any(|queue| queue.is_loaded_first) {
            operator::track_input_progress(&mut cx, LOAD_FIRST_POLL_MS);
            let others = queues.iter_mut().filter(|queue| !queue.is_loaded_first);
            others.for_each(|queue| queue.held_from = Some(0));
        }
        let calls = super::calls::connect(&graph.calls, (topology, plan), &sources, &mut queues, call_runner)?;
        let close_hooks = graph.close;
        for init in graph.init {
            init(&mut cx)?;
        }
        cx.punctuations.reset_to(&schedules);
        if let Some(order) = &mut order {
            order.refresh_timer(&mut cx)?;
        }
        let committed_schedules = cx.punctuations.next_times();
        // Writes and forwards made by `init` belong to the next commit, with this task's offsets.
        let touched = !cx.outbox.is_empty() || cx.state.is_dirty() || stores.is_dirty() || has_new_delays;
        let purge = ChangelogPurge::restore(topology.time.changelog_margin_ms, &cx, &inputs);
        drop(entered);
        Ok(Task {
            served: queries.map(|queries| queries.serve(id, cx.state.reader(), begun)),
            id,
            span,
            cx,
            sources,
            queues,
            calls,
            stores,
            budget,
            changelogs,
            source_changelogs,
            close_hooks,
            idle: IdleClock::default(),
            ties: Ties::of(limits.order_seed),
            fences: Fences::default(),
            order,
            purge,
            kept_records: super::KeptRecords::default(),
            offset_copy: None,
            counted_outputs: 0,
            horizon: super::Horizon::OPEN,
            limits,
            touched,
            ahead: false,
            committed_schedules,
        })
    }
}

/// Returns the input position that the state includes at start-up, according to the committed offsets.
fn begun(inputs: &[TaskInput]) -> Position {
    let mut position = Position::default();
    for input in inputs {
        let at = &input.topic_partition;
        advance_position(&mut position, &at.topic, at.partition, input.start_offset - 1);
    }
    position
}

/// Returns the partition time of each input and the operator clocks, merged by maximum, from the commit metadata. A
/// missing clock is taken from the copy in the state: manually set offsets have no metadata, and a clock that restarted
/// would emit final results again. The copy is never ahead of the group's offsets, because such a task does not start.
pub(super) fn committed_times(
    inputs: &[TaskInput],
    state: &TaskState,
) -> ProcessResult<(Vec<i64>, BTreeMap<String, i64>)> {
    let mut partition_times = Vec::new();
    let mut operator_times: BTreeMap<String, i64> = BTreeMap::new();
    for input in inputs {
        let text = input.committed.as_ref().map_or("", |(_, metadata)| metadata);
        let metadata = CommitMetadata::decode(text).unwrap_or_else(|error| {
            // Another program wrote it, because damaged metadata has stopped the start-up. As in Java, the times are unknown.
            tracing::warn!(topic_partition = %input.topic_partition, %error, "cannot parse the offset commit metadata; resetting partition time and operator times");
            CommitMetadata::default()
        });
        partition_times.push(metadata.partition_time_ms.unwrap_or(-1));
        for (key, time) in metadata.entries {
            let known = operator_times.entry(key.to_string()).or_insert(time);
            *known = time.max(*known);
        }
    }
    let is_committed = std::collections::BTreeSet::from_iter(operator_times.keys().cloned());
    for (key, time) in state.operator_times() {
        // A store's name is the key of what it has emitted on close. If the commit has only its clock, it now emits updates.
        // Likewise, it has stopped keeping rows for revisions.
        let store = MetadataKey::Revisable.suffix_of(key).unwrap_or(key);
        if !is_committed.contains(&MetadataKey::Clock.with(store)) {
            operator_times.entry(key.clone()).or_insert(*time);
        }
    }
    Ok((partition_times, operator_times))
}

/// Returns a task's committed stream time, or -1 if there is none.
pub(crate) fn committed_stream_time(inputs: &[TaskInput]) -> i64 {
    let times = inputs.iter().filter_map(|input| input.metadata()?.partition_time_ms);
    times.max().unwrap_or(-1)
}

pub(super) type CreatedStores = (TaskStores, Vec<(StoreId, u32)>, Vec<(StoreId, Arc<str>)>);

pub(super) fn make_stores(
    topology: &Topology,
    plan: &SubtopologyPlan,
    cx: &mut TaskContext,
    first_slot: u32,
    budget: &Rc<CacheBudget>,
) -> ProcessResult<CreatedStores> {
    let mut stores = Vec::new();
    let mut changelogs = Vec::new();
    let mut source_changelogs = Vec::new();
    for (slot, name) in (first_slot..).zip(&plan.stores) {
        let definition =
            find_store(topology, name).ok_or_else(|| bug(format!("store {name} is planned but not defined")))?;
        let id = cx
            .state
            .store_id(name)
            .ok_or_else(|| bug(format!("store {name} is not in the task's state")))?;
        let own_topic = operator::topics(cx).internal(&format!("{name}-changelog"));
        let topic: Arc<str> = match &definition.changelog {
            Some(changelog) => changelog.source_topic.clone().unwrap_or_else(|| own_topic.into()),
            None => Arc::clone(name),
        };
        // A source topic that serves as the changelog holds the records already.
        let logged = definition
            .changelog
            .as_ref()
            .is_some_and(|changelog| changelog.source_topic.is_none());
        if let Some(source) = definition
            .changelog
            .as_ref()
            .and_then(|changelog| changelog.source_topic.clone())
        {
            source_changelogs.push((id, source));
        }
        let changelog = logged.then(|| {
            changelogs.push((id, slot));
            if may_repeat(cx) {
                cx.postponed.add_store(Arc::clone(name), slot);
            }
            Changelog {
                topic: operator::output_topic(cx, &topic),
                partition: cx.task().partition,
                slot,
            }
        });
        let builder = StoreBuilder {
            name: Arc::clone(name),
            id,
            persistent: definition.spec.persistent,
            headers_of_deletes: definition.headers_of_deletes,
            changelog,
            topic,
            budget: Rc::clone(budget),
            meter: cx.meters.store(name, scope_of(&cx.state, id)),
        };
        let is_ordered = (cx.source.plan.as_ref()).is_some_and(|order| order.immediate_stores.contains(name));
        let store = if is_ordered || topology.needs_every_update(name) {
            definition.factory.build_forwarding_immediately(builder)
        } else {
            definition.factory.build(builder)
        };
        store.open(cx);
        store.check_stored_keys(cx)?;
        stores.push((Arc::clone(name), store));
    }
    Ok((TaskStores::new(stores), changelogs, source_changelogs))
}

/// Returns a store's metrics scope, as in Java (`…BytesStoreSupplier.metricsScope`).
pub fn scope_of(state: &TaskState, id: StoreId) -> &'static str {
    let kind = state.specs().find_map(|(of, spec)| (of == id).then_some(spec.kind));
    match (state.is_persistent(id), kind) {
        (true, Some(StoreKind::Window { .. })) => "rocksdb-window",
        (true, Some(StoreKind::Session { .. })) => "rocksdb-session",
        (true, _) => "rocksdb",
        (false, Some(StoreKind::Window { .. })) => "in-memory-window",
        (false, Some(StoreKind::Session { .. })) => "in-memory-session",
        (false, _) => "in-memory",
    }
}

pub(super) fn make_nodes(
    topology: &Topology,
    plan: &SubtopologyPlan,
    stores: &TaskStores,
    cx: &mut TaskContext,
    graph: &mut BuiltGraph,
) -> ProcessResult<Vec<Rc<dyn SourceNode>>> {
    let definitions: Vec<&NodeDefinition> = plan.nodes.iter().filter_map(|at| nodes_of(topology).get(*at)).collect();
    let mut made: BTreeMap<Arc<str>, AnyNode> = BTreeMap::new();
    let mut sources: Vec<Rc<dyn SourceNode>> = Vec::new();
    cx.drops.rules = drop_rules(topology, operator::topics(cx), cx.task());
    cx.drops.routing.graph = plan.routes.clone();
    cx.progress.holders.waits = topology.wall_clock_waits();
    for (number, node) in plan.nodes.iter().zip(&definitions).rev() {
        let children = definitions.iter().filter(|child| child.parents.contains(&node.name));
        // Children run in wiring order, which is the order in which they were added.
        let mut children: Vec<_> = children.collect();
        children.sort_by_key(|child| nodes_of(topology).iter().position(|n| n.name == child.name));
        let children: Vec<_> = children
            .into_iter()
            .filter_map(|child| Some((Arc::clone(&child.name), made.get(&child.name)?.clone())))
            .collect();
        let is_read = topology.keeps_records(node) || children.iter().any(|(_, child)| child.is_read);
        let mut builder = NodeBuilder::new(Arc::clone(&node.name), children, node.stores.clone(), stores, cx, graph);
        match &node.kind {
            NodeKind::Source { factory, .. } => sources.push(factory.build(&mut builder).map_err(Error::from)?),
            NodeKind::Processor { factory } | NodeKind::Sink { factory, .. } => {
                let mut any = factory.build(&mut builder).map_err(Error::from)?;
                report_held(&mut builder);
                any.is_read |= is_read;
                any.reached = cx.meters.reached(&node.name);
                any.number = *number;
                cx.drops.routing.add_node(&any);
                made.insert(Arc::clone(&node.name), any);
            }
        }
    }
    // Nodes were created last to first; processors are initialized first to last.
    graph.init.reverse();
    sources.reverse();
    Ok(sources)
}

fn make_queues(
    topology: &Topology,
    plan: &SubtopologyPlan,
    inputs: Vec<TaskInput>,
    partition_times: &[i64],
    meters: &TaskMeters,
) -> ProcessResult<Vec<PartitionQueue>> {
    let is_source = |at: &&usize| {
        matches!(
            nodes_of(topology).get(**at).map(|node| &node.kind),
            Some(NodeKind::Source { .. })
        )
    };
    let sources: Vec<usize> = plan.nodes.iter().filter(is_source).copied().collect();
    let mut queues = Vec::new();
    for (input, time) in inputs.into_iter().zip(partition_times) {
        let topic = &*input.topic_partition.topic;
        let node = plan.source_topics.get(topic);
        let source = node.and_then(|node| sources.iter().position(|source| source == node));
        let source = source.ok_or_else(|| bug(format!("no source reads {topic}")))?;
        let node = node.and_then(|node| nodes_of(topology).get(*node));
        let name = node.map_or("", |node| &*node.name);
        let meters = (meters.node(name), meters.topic(name, topic, Direction::Consumed));
        let is_repartition = plan.reads_repartition(topic);
        let mut queue = PartitionQueue::new(input.topic_partition, input.id, source, input.start_offset, meters);
        (queue.partition_time_ms, queue.is_repartition) = (*time, is_repartition);
        queue.future_rows = node.map(|node| topology.future_rows(node)).unwrap_or_default();
        queue.committed = input.committed.map(|(offset, _)| offset);
        queues.push(queue);
    }
    Ok(queues)
}
