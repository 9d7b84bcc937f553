//! The check of one input that an aggregation groups by its key, without a repartition.

use std::sync::{Arc, Mutex, PoisonError};

use super::side::Side;
use super::split::{KeyPlaces, Proof};
use super::{Conflict, Placed, serde_topic};
use crate::processor::TaskContext;
use crate::topology::{KeyedJoin, Topology, TopologyPlan, nodes_of};

pub(super) struct GroupingCheck {
    aggregation: KeyedJoin,
    serde_topic: Arc<str>,
    /// The nodes that use the aggregation's store.
    nodes: Vec<Arc<str>>,
    input: Side,
    places: Mutex<KeyPlaces>,
}

impl GroupingCheck {
    pub(super) fn all(topology: &Topology, plan: &TopologyPlan) -> Vec<GroupingCheck> {
        let mut checks = Vec::new();
        for (aggregation, topics) in &topology.joins.grouped {
            let users = nodes_of(topology)
                .iter()
                .filter(|node| node.stores.contains(&aggregation.store));
            let nodes = Vec::from_iter(users.map(|node| Arc::clone(&node.name)));
            for input in Side::all(topology, plan, aggregation, std::slice::from_ref(topics)) {
                // The topology itself decides how a repartition topic is partitioned, and a table may have a copy of its
                // rows in every partition.
                if input.sink.is_none() && !input.is_table {
                    checks.push(GroupingCheck {
                        aggregation: aggregation.clone(),
                        serde_topic: serde_topic(plan, aggregation),
                        nodes: nodes.clone(),
                        input,
                        places: Mutex::default(),
                    });
                }
            }
        }
        checks
    }

    pub(super) fn reads(&self, topic: &str) -> bool {
        &*self.input.topic == topic
    }

    /// Returns a number that changes whenever a record reaches the aggregation in this task.
    pub(super) fn records(&self, cx: &TaskContext) -> u64 {
        let counts = self.nodes.iter().map(|node| cx.meters.reached(node).get());
        counts.fold(0, u64::wrapping_add)
    }

    /// Adds a record that has reached the aggregation. The input has `count` partitions.
    pub(super) fn add(&self, record: &Placed<'_>, count: i32) -> Option<Conflict> {
        let row_key = match self.input.is_placed_by_part(record.key) {
            true => record.key.to_vec(),
            false => self.input.key_of(record, count, &self.aggregation, &self.serde_topic)?,
        };
        let mut places = self.places.lock().unwrap_or_else(PoisonError::into_inner);
        places.add(&row_key, record, count).map(|proof| self.conflict(proof))
    }

    fn conflict(&self, proof: Proof) -> Conflict {
        let Side {
            topic, declared_name, ..
        } = &self.input;
        let evidence = match proof {
            Proof::Partitioners(one, other) => {
                format!(
                    "some keys of {topic} follow {}, and others {}",
                    one.label(),
                    other.label()
                )
            }
            Proof::Keys(keys) => format!(
                "{keys} keys of {topic} are each in more than one partition (its senders use different partitioners or key \
                 formats, or partitions were added)"
            ),
        };
        Conflict {
            topic: Arc::clone(topic),
            reason: format!(
                "aggregation {} would split the total of a key, because each partition has its own result: {evidence}",
                self.aggregation.store
            ),
            remedy: format!(
                "call `.repartition()` on the stream of {topic} before `group_by_key`, and reprocess the input if results \
                 were already written. If those keys are heartbeats, filter them out first. To accept one result for each \
                 partition instead, call `assume_copartitioned({declared_name:?})` on the topology"
            ),
        }
    }
}
