//! Rejects the topologies that cannot run in their order of processing.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{read_topics, written_topic};
use crate::TaskId;
use crate::codec::pack::Address;
use crate::codec::{CommitMetadata, MetadataKey, Processed, SourceTime, TaskProgress, set_task_progress};
use crate::config::ProcessingOrder;
use crate::order::OrderPlan;
use crate::topology::collisions::KEEP_ROWS;
use crate::topology::{STANDING, SubtopologyPlan, Topology, TopologyError, TopologyPlan};

impl Topology {
    /// Checks that the entries which a task must commit fit into the offset metadata.
    pub(super) fn check_metadata_size(
        &self,
        sub: &SubtopologyPlan,
        plan: Option<&OrderPlan>,
    ) -> Result<(), TopologyError> {
        let mut metadata = plan
            .map(|plan| order_entries(self.time.order, plan))
            .unwrap_or_default();
        for clock in &sub.operator_clocks {
            let Some(store) = MetadataKey::Clock.suffix_of(clock) else {
                continue;
            };
            metadata.raise(&MetadataKey::Closed.with(store), 0);
            let Some(delays) = plan.and_then(|plan| plan.clock_delays.get(clock)) else {
                continue;
            };
            let waits = [MetadataKey::EarlierHold, MetadataKey::ExtraHold].map(|key| key.with(store));
            for key in delays.keys().chain(&waits) {
                metadata.raise(key, 0);
            }
        }
        let keys = sub.operator_clocks.iter().chain(metadata.entries.keys());
        let length = CommitMetadata::encoded_length(keys.map(|key| &**key).chain([STANDING]));
        if length <= CommitMetadata::MAX_CHARACTERS {
            return Ok(());
        }
        Err(TopologyError::Invalid(format!(
            "with processing.order={}, the offset metadata of sub-topology {} needs {length} characters, but brokers accept \
             {}; use shorter names for its windowed stores. {KEEP_ROWS}",
            self.time.order.name(),
            sub.id,
            CommitMetadata::MAX_CHARACTERS
        )))
    }

    /// Rejects event-time operators downstream of a cycle. Retries are allowed, because they declare their delays.
    pub(super) fn check_cycles(&self, plan: &TopologyPlan, order: &OrderPlan) -> Result<(), TopologyError> {
        // The nodes and topics downstream of a cyclic topic, each with that topic.
        let mut tainted: [BTreeMap<Arc<str>, Arc<str>>; 2] = Default::default();
        let [nodes, topics] = &mut tainted;
        for node in self.in_order(plan, &order.subtopologies) {
            let cause = read_topics(node, plan).find_map(|topic| match order.cyclic_topics.contains(&topic) {
                true => (!node.reads_retries()).then_some(topic),
                false => topics.get(&topic).cloned(),
            });
            let Some(cause) = cause.or_else(|| node.parents.iter().find_map(|parent| nodes.get(parent).cloned()))
            else {
                continue;
            };
            if !self.timing(node).clocks.is_empty() {
                return Err(TopologyError::Invalid(format!(
                    "processing.order={} cannot order the input of {}: it depends on {cause}, whose records \
                     return to the tasks that caused them. If two branches of one stream are joined or merged, call \
                     `repartition()` on both. After a foreign-key join, write the result to a topic and read that in \
                     another application; or use processing.order=arrival",
                    self.time.order.name(),
                    node.name
                )));
            }
            topics.extend(written_topic(node, plan).map(|topic| (topic, Arc::clone(&cause))));
            nodes.insert(Arc::clone(&node.name), cause);
        }
        Ok(())
    }
}

/// Returns the entries that an order needs in every commit.
fn order_entries(order: ProcessingOrder, plan: &OrderPlan) -> CommitMetadata {
    let mut metadata = CommitMetadata::default();
    let progress = TaskProgress {
        time_ms: 0,
        rank: 0,
        watermark_ms: 0,
        timer_ms: 0,
        highest_ms: 0,
        out_of_order: 0,
    };
    metadata.set_progress(progress);
    if !plan.timelines.own().is_empty() {
        set_task_progress(&mut metadata, progress);
    }
    let packs = !plan.packed_topics.is_empty();
    let (time_ms, writer, last) = (0, TaskId::new(0, 0), Address::of(if packs { i64::MAX } else { 0 }));
    let key = (SourceTime { time_ms, writer }, last);
    metadata.set_processed(Processed { last, key }, 0);
    metadata.set_buffered_bytes(0);
    if order == ProcessingOrder::LogTime {
        metadata.set_cutover_ms(0);
    }
    metadata
}
