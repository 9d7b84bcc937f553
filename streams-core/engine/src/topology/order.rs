//! A topology's plan in event-time and log-time order: the topics that are ordered, how far each node's input can
//! lag behind source time, and the caches that must be off.

mod checks;
pub(crate) mod outputs;
pub(super) mod stores;
#[cfg(test)]
mod tests;
mod timelines;

use std::collections::BTreeSet;
use std::sync::Arc;

use super::timing::Results;
use super::timing::delays::{Delays, Reference};
use super::{
    InternalTopicDefaults, NodeDefinition, NodeKind, SourceTopic, SubtopologyPlan, Topology, TopologyError,
    TopologyPlan,
};
use crate::codec::MetadataKey;
use crate::config::{ProcessingGuarantee, ProcessingOrder, StreamsConfig, is_ordered};
use crate::membership::ORDER_MARK;
use crate::order::{CENTURY_MS, OrderPlan};
use crate::topics::Topics;
use crate::{TaskId, config};

/// The settings that decide the order of processing. [`Topology::with_time_settings`] lists them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeSettings {
    /// `processing.order`.
    pub order: ProcessingOrder,
    /// `max.input.delay.ms`. A negative value means that an input is complete whenever it is drained.
    pub max_input_delay_ms: i64,
    /// `max.time.ahead.ms`.
    pub max_time_ahead_ms: i64,
    /// An upper limit for each partition's reorder buffer, in addition to its share of the memory.
    pub max_buffer_bytes: usize,
    /// How long window changelogs keep rows after they have expired.
    pub changelog_margin_ms: i64,
    /// `log.time.cutover`.
    pub(crate) cutover_ms: Option<i64>,
    /// `repartition.packing`.
    pub(crate) is_packing: bool,
    /// Whether a configuration has set these values.
    pub(crate) is_configured: bool,
}

/// The settings of a topology that is not about to run. Its plan has only what all orders share, which is what a lockfile
/// records, and no check of an order applies to it.
impl Default for TimeSettings {
    fn default() -> Self {
        TimeSettings {
            is_configured: false,
            ..TimeSettings::of(&StreamsConfig::new("", "").processing_order(ProcessingOrder::Arrival))
        }
    }
}

impl TimeSettings {
    /// Returns these settings, or the defaults of [`StreamsConfig`] if no configuration has set them. At-most-once then gets
    /// arrival order, the only one that it supports.
    #[must_use]
    pub fn or_production_defaults(self, guarantee: ProcessingGuarantee) -> Self {
        if self.is_configured {
            return self;
        }
        let mut config = StreamsConfig::new("", "");
        if guarantee == ProcessingGuarantee::AtMostOnce {
            config.processing_order = ProcessingOrder::Arrival;
        }
        TimeSettings::of(&config)
    }

    /// Checks that the order supports `guarantee`, for a run that has no [`StreamsConfig`] to validate.
    ///
    /// # Errors
    /// Fails for at-most-once in event-time or log-time order.
    pub fn check_guarantee(&self, guarantee: ProcessingGuarantee) -> Result<(), TopologyError> {
        if is_ordered(self.order) && guarantee == ProcessingGuarantee::AtMostOnce {
            return Err(TopologyError::Invalid(format!(
                "`processing.order={}` cannot be combined with `at_most_once`, which commits before it processes; use \
                 another guarantee or `processing.order=arrival`",
                self.order.name()
            )));
        }
        Ok(())
    }

    pub(crate) fn of(config: &StreamsConfig) -> Self {
        TimeSettings {
            order: config.processing_order,
            max_input_delay_ms: config.max_input_delay_ms,
            max_time_ahead_ms: match is_ordered(config.processing_order) {
                true => config::effective_max_time_ahead_ms(config).min(CENTURY_MS),
                false => config::effective_max_time_ahead_ms(config),
            },
            changelog_margin_ms: config.windowstore_changelog_additional_retention_ms,
            max_buffer_bytes: usize::MAX,
            cutover_ms: config::log_time_cutover_ms(config),
            is_packing: config.repartition_packing,
            is_configured: true,
        }
    }
}

impl OrderPlan {
    /// Returns the other tasks that `task` does not run far ahead of: those that write to the same ordered topics, from its own
    /// sub-topology or, like it, straight from the input. None of them can be waiting for `task`.
    pub(crate) fn peers_of(&self, task: TaskId, plan: &TopologyPlan, topics: &Topics) -> Vec<TaskId> {
        let Some(own) = plan.subtopology(task.subtopology) else {
            return Vec::new();
        };
        let is_peer = |sub: &&SubtopologyPlan| {
            let mut shared = sub.repartition_sinks.intersection(&own.repartition_sinks);
            let are_first = sub.repartition_sources.is_empty() && own.repartition_sources.is_empty();
            (sub.id == own.id || are_first) && shared.any(|topic| self.ordered_topics.contains(topic))
        };
        let peers = plan.subtopologies.iter().filter(is_peer);
        peers
            .flat_map(|sub| Self::tasks_of(sub, topics))
            .filter(|peer| *peer != task)
            .collect()
    }

    pub(crate) fn tasks_of(sub: &SubtopologyPlan, topics: &Topics) -> impl Iterator<Item = TaskId> {
        let count = sub
            .source_topics
            .keys()
            .filter_map(|topic| topics.partitions(topic))
            .max();
        // A writer that is not known must not count as absent.
        (0..count.unwrap_or(1)).map(|partition| TaskId::new(sub.id, partition))
    }

    /// Returns the tasks that write to a repartition topic.
    pub(crate) fn writers_of(topic: &str, plan: &TopologyPlan, topics: &Topics) -> impl Iterator<Item = TaskId> {
        let writers = plan
            .subtopologies
            .iter()
            .filter(move |sub| sub.repartition_sinks.contains(topic));
        writers.flat_map(|sub| Self::tasks_of(sub, topics))
    }
}

impl Topology {
    /// Returns the topology with the time settings of `config`: `processing.order`, `log.time.cutover`, `max.input.delay.ms`,
    /// `max.time.ahead.ms` and `repartition.packing`. Use it to simulate other settings than the defaults. `KafkaStreams` and
    /// [`DriverOptions::of`](crate::test_driver::DriverOptions::of) apply their own configuration.
    #[must_use]
    pub fn with_time_settings(mut self, config: &StreamsConfig) -> Self {
        self.time = TimeSettings::of(config);
        self
    }

    /// Returns `None` in arrival order.
    pub(crate) fn order_plan(&self, plan: &TopologyPlan) -> Option<OrderPlan> {
        is_ordered(self.time.order).then_some(())?;
        let cyclic_topics = cyclic_topics(plan);
        let repartitions = plan.subtopologies.iter().flat_map(|sub| &sub.repartition_sources);
        let ordered = repartitions.filter(|topic| !cyclic_topics.contains(&topic.name));
        let mut order = OrderPlan {
            ordered_topics: ordered.map(|topic| Arc::clone(&topic.name)).collect(),
            cyclic_topics,
            ..OrderPlan::default()
        };
        if self.time.is_packing {
            order.packed_topics = order.ordered_topics.clone();
        }
        order.subtopologies = sorted(plan, &order.ordered_topics);
        let cyclic = order.cyclic_topics.iter();
        let cyclic = cyclic
            .map(|topic| SourceTopic::internal(own_name(topic, plan)))
            .collect();
        let mut delays = Delays::new(self, Reference::SourceTime { cyclic: &cyclic });
        for node in self.in_order(plan, &order.subtopologies) {
            let mut hold = delays.hold(node);
            if self.timing(node).results == Results::Combined {
                hold.is_unbounded = false;
            }
            order.holds.insert(Arc::clone(&node.name), hold);
            for clock in &self.timing(node).clocks {
                let known = order.clock_holds.entry(Arc::clone(clock)).or_default();
                *known = hold.max(*known);
                if MetadataKey::Clock.suffix_of(clock).is_none() {
                    continue;
                }
                for (key, delay_ms) in delays.entries(node) {
                    order
                        .clock_delays
                        .entry(Arc::clone(clock))
                        .or_default()
                        .insert(key, delay_ms);
                }
            }
        }
        order.lookup_stages = self.lookup_stages(plan);
        order.immediate_stores = self.immediate_stores(plan, &order.ordered_topics);
        order.purged_stores = self.purged_stores();
        if self.time.order == ProcessingOrder::EventTime {
            order.timelines = self.timelines(plan, &order);
        }
        Some(order)
    }

    fn in_order<'t>(&'t self, plan: &TopologyPlan, subtopologies: &[(u32, u32)]) -> Vec<&'t NodeDefinition> {
        let subtopologies = subtopologies.iter().filter_map(|(id, _)| plan.subtopology(*id));
        let nodes = subtopologies.flat_map(|sub| &sub.nodes);
        nodes.filter_map(|at| self.nodes.get(*at)).collect()
    }

    /// Rejects what cannot be ordered, and marks the ordered topics so that a group admits only members that order them.
    pub(super) fn apply_order(
        &self,
        plan: &mut TopologyPlan,
        defaults: &InternalTopicDefaults,
    ) -> Result<(), TopologyError> {
        let order = self.order_plan(plan);
        for sub in &plan.subtopologies {
            self.check_metadata_size(sub, order.as_ref())?;
        }
        let Some(order) = order else { return Ok(()) };
        self.check_cycles(plan, &order)?;
        let is_omitted = defaults.topic_configs.get(ORDER_MARK.0).is_some_and(String::is_empty);
        let mark = if is_omitted { "" } else { ORDER_MARK.1 };
        for sub in &mut plan.subtopologies {
            let topics = sub.repartition_sources.iter_mut();
            for topic in topics.filter(|topic| order.ordered_topics.contains(&topic.name)) {
                topic.configs.insert(ORDER_MARK.0.to_owned(), mark.to_owned());
            }
            for log in sub
                .changelogs
                .iter_mut()
                .filter(|log| order.purged_stores.contains(&log.store))
            {
                log.topic.configs.insert("retention.ms".to_owned(), "-1".to_owned());
            }
        }
        Ok(())
    }
}

/// Returns a warning if results can depend on the speed of the application's tasks.
#[must_use]
pub fn order_warning(topology: &Topology, plan: &TopologyPlan) -> Option<String> {
    let Some(order) = topology.order_plan(plan) else {
        let compares_times = |sub: &&SubtopologyPlan| {
            !sub.operator_clocks.is_empty() || sub.copartition_groups.iter().any(|group| group.len() > 1)
        };
        let cyclic = cyclic_topics(plan);
        let readers = plan.subtopologies.iter().filter(compares_times);
        let mut topics = readers.flat_map(|sub| &sub.repartition_sources);
        let topic = &topics.find(|topic| !cyclic.contains(&topic.name))?.name;
        return Some(format!(
            "a window, join or deduplication reads the repartition topic {topic}, so a backlog can make records late or \
             join them with the wrong row; set processing.order=event_time to make results independent of processing speed"
        ));
    };
    let topics = Vec::from_iter(order.cyclic_topics.iter().map(|topic| &**topic)).join(", ");
    let of_cycles = (!topics.is_empty()).then(|| {
        format!("records of {topics} are processed in arrival order, because they return to the tasks that caused them")
    });
    let unrelieved = topology
        .partial_result_topics(plan)
        .into_iter()
        .filter(|(_, only_merges)| !only_merges);
    let of_spreads = unrelieved.map(|(topic, _)| {
        format!(
            "spread_over sends every update through {topic} and so relieves no hot key, because a store, processor or \
             repartition downstream depends on their order; write its result to a topic and read that"
        )
    });
    of_cycles
        .into_iter()
        .chain(of_spreads)
        .reduce(|all, next| format!("{all}. Also, {next}"))
}

/// Returns the order plan as text, with which tests detect a change of it. It is empty in arrival order.
#[must_use]
pub fn describe_order(topology: &Topology, plan: &TopologyPlan) -> String {
    let Some(order) = topology.order_plan(plan) else {
        return String::new();
    };
    let parts: [&dyn std::fmt::Debug; 10] = [
        &order.ordered_topics,
        &order.packed_topics,
        &order.cyclic_topics,
        &order.lookup_stages,
        &order.immediate_stores,
        &order.subtopologies,
        &order.holds,
        &order.clock_holds,
        &order.purged_stores,
        &order.timelines,
    ];
    parts.map(|part| format!("{part:?}\n")).concat()
}

fn read_topics(node: &NodeDefinition, plan: &TopologyPlan) -> impl Iterator<Item = Arc<str>> {
    let topics = match &node.kind {
        NodeKind::Source { topics, .. } => topics.as_slice(),
        _ => &[],
    };
    topics.iter().map(|topic| topic.full_name(&plan.application_id))
}

fn written_topic(node: &NodeDefinition, plan: &TopologyPlan) -> Option<Arc<str>> {
    Some(super::written_topic(node)?.full_name(&plan.application_id))
}

fn cyclic_topics(plan: &TopologyPlan) -> BTreeSet<Arc<str>> {
    let mut cyclic = BTreeSet::new();
    for writer in &plan.subtopologies {
        let upstream = plan.feeding(|sub| sub.id == writer.id);
        let readers = plan.subtopologies.iter();
        for reader in readers.filter(|sub| sub.id == writer.id || upstream.contains(&sub.id)) {
            let topics = writer.repartition_sinks.iter();
            cyclic.extend(topics.filter(|topic| reader.reads_repartition(topic)).cloned());
        }
    }
    cyclic
}

/// Sorts the sub-topologies along the ordered topics, which form no cycle, and finds the connected ones.
fn sorted(plan: &TopologyPlan, ordered_topics: &BTreeSet<Arc<str>>) -> Vec<(u32, u32)> {
    let feeds = |writer: &SubtopologyPlan, reader: &SubtopologyPlan| {
        let mut topics = writer.repartition_sinks.intersection(ordered_topics);
        topics.any(|topic| reader.reads_repartition(topic))
    };
    let (mut left, mut done) = (
        Vec::from_iter(&plan.subtopologies),
        Vec::<(&SubtopologyPlan, u32)>::new(),
    );
    while let Some(at) = left
        .iter()
        .position(|sub| !left.iter().any(|writer| feeds(writer, sub)))
    {
        let sub = left.remove(at);
        let writers = done.iter().filter(|(writer, _)| feeds(writer, sub));
        let joined: BTreeSet<u32> = writers.map(|(_, group)| *group).chain([sub.id]).collect();
        done.push((sub, sub.id));
        for (_, group) in done.iter_mut().filter(|(_, group)| joined.contains(group)) {
            *group = joined.first().copied().unwrap_or(sub.id);
        }
    }
    done.into_iter().map(|(sub, group)| (sub.id, group)).collect()
}

/// Returns the name of an internal topic without the application id.
fn own_name<'t>(topic: &'t str, plan: &TopologyPlan) -> &'t str {
    topic.get(plan.application_id.len() + 1..).unwrap_or_default()
}
