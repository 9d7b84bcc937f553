//! Finds the part of an application's input from which its results after a time can be computed again.

use std::collections::BTreeSet;

use super::{InspectError, Inspector, ReadFrom};
use crate::TopicPartition;
use crate::config::effective_max_time_ahead_ms;
use crate::inspect::Lineage;
use crate::runtime::EndingInputs;
use crate::topology::{
    InternalTopicDefaults, NodeKind, Topology, nodes_of, plan_of, unmatched_patterns, with_cluster_topics,
};

/// Where a replay starts to read an input topic.
#[derive(Clone, Debug)]
pub struct ReplayInput {
    /// The topic.
    pub topic: String,
    /// Whether it fills a global store.
    pub is_global: bool,
    /// The start in every partition.
    pub from: ReadFrom,
    /// The same as offsets.
    pub begins: Vec<(TopicPartition, i64)>,
    /// The partitions whose deleted records the replay may need, with their log start offsets.
    pub deleted: Vec<(TopicPartition, i64)>,
}

impl Inspector {
    /// Returns the topology with the topics that its patterns match.
    ///
    /// # Errors
    /// Fails if the topics cannot be listed.
    pub fn with_matched_topics(&self, topology: &Topology) -> Result<Topology, InspectError> {
        if unmatched_patterns(topology).is_empty() {
            return Ok(topology.clone());
        }
        let listed = self.clients.admin.list_topics(self.clients.timeout_ms)?;
        let topics = listed.iter().map(|(topic, _)| &**topic);
        Ok(with_cluster_topics(topology, &self.clients.config, topics))
    }

    /// Returns the input that gives all results from the event time `from_ms` on, or all results without it. Topics that the
    /// topology writes itself are left out.
    ///
    /// # Errors
    /// [`InspectError::NoTopic`]; also if the topology is invalid or a broker request fails.
    pub fn replay_inputs(&self, lineage: &Lineage<'_>, from_ms: Option<i64>) -> Result<Vec<ReplayInput>, InspectError> {
        let (config, topology) = (&self.clients.config, lineage.topology);
        let plan = plan_of(topology, &config.application_id, &InternalTopicDefaults::default());
        let plan = plan.map_err(|error| InspectError::Topology(error.to_string()))?;
        let since = from_ms.map(|from_ms| lineage.needed_since(from_ms));
        let global = BTreeSet::from_iter(plan.global.iter().map(|global| global.topic.clone()));
        let mut inputs = Vec::new();
        for topic in EndingInputs::of(&plan).given.iter().chain(&global) {
            let is_global = global.contains(topic);
            let mut since_ms = since.as_ref().and_then(|since| since.get(topic).copied());
            if extracts_time(topology, topic) {
                // A record can be written shortly before its event time.
                since_ms = since_ms.map(|since_ms| since_ms.saturating_sub(effective_max_time_ahead_ms(config)));
            }
            let since_ms = since_ms.filter(|since_ms| *since_ms > 0 && !is_global);
            let from = since_ms.map_or(ReadFrom::Beginning, ReadFrom::Since);
            let ends = self.ends(&self.existing(topic)?)?;
            let begins = self.starts(from, &ends)?;
            let mut deleted = Vec::new();
            for (at, ends) in ends {
                if ends.start > 0 && begins.contains(&(at.clone(), ends.start)) {
                    deleted.push((at, ends.start));
                }
            }
            inputs.push(ReplayInput {
                topic: topic.to_string(),
                is_global,
                from,
                begins,
                deleted,
            });
        }
        Ok(inputs)
    }
}

fn extracts_time(topology: &Topology, topic: &str) -> bool {
    nodes_of(topology).iter().any(|node| match &node.kind {
        NodeKind::Source { topics, factory, .. } => {
            factory.extracts_time() && topics.iter().any(|it| *it.name == *topic)
        }
        _ => false,
    })
}
