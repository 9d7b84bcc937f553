//! Creates the input and output topics of an application.

use std::collections::BTreeMap;

use super::Inspector;
use crate::BoxError;
use crate::config::ProcessingOrder;
use crate::inspect::doctor::InputNeeds;
use crate::kafka::admin::TopicSpec;
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::upgrade::Topics as _;
use crate::topology::{InternalTopicDefaults, NodeKind, Topology, nodes_of, outputs_of, plan_of};

/// The choices for topics that are missing.
pub struct NewTopics {
    /// The partition count of a topic that is not joined with an existing one.
    pub partitions: i32,
    /// The retention of an input that need not keep everything; -1 is unlimited.
    pub retention_ms: i64,
    /// Whether to create them, instead of only asking the brokers to validate them.
    pub applies: bool,
}

/// Returns the topics that are missing, and creates them if `wanted` says so. It then waits until every broker has them.
///
/// # Errors
/// Fails if the topology is invalid, or the brokers reject a topic. Others may have been created.
pub fn create_topics(
    inspector: &Inspector,
    topology: &Topology,
    wanted: &NewTopics,
) -> Result<Vec<TopicSpec>, BoxError> {
    let (clients, config) = (&inspector.clients, &inspector.clients.config);
    let plan = plan_of(topology, &config.application_id, &InternalTopicDefaults::default())?;
    let subs = || plan.subtopologies.iter();
    let (outputs, inputs) = (outputs_of(topology), subs().flat_map(|sub| sub.external_sources()));
    // Outputs carry the times of their events, so any limit could delete a late result at once.
    let names = inputs
        .map(|name| (name, wanted.retention_ms))
        .chain(outputs.iter().map(|name| (name, -1)));
    let mut topics = BTreeMap::from_iter(
        names.map(|(name, ms)| (name.to_string(), BTreeMap::from([("retention.ms", ms.to_string())]))),
    );
    let changelogs = subs().flat_map(|sub| &sub.changelogs).filter(|log| log.source_topic);
    for table in (changelogs.map(|log| &log.topic.name)).chain(plan.global.iter().map(|global| &global.topic)) {
        topics.insert(table.to_string(), [("cleanup.policy", "compact".to_owned())].into());
    }
    if let Some(letters) = &config.errors_dead_letter_queue_topic_name {
        topics.insert(letters.clone(), [("retention.ms", "-1".to_owned())].into());
    }
    for needs in InputNeeds::of(topology, &plan, config.processing_order == ProcessingOrder::LogTime) {
        let settings = needs.settings().map(|(key, value)| (key, value.to_owned()));
        topics.entry(needs.topic.clone()).or_default().extend(settings);
    }

    // The event time is in the value, so the broker may stamp these. A sender's fast clock then cannot make the others late.
    for node in nodes_of(topology) {
        if let NodeKind::Source {
            topics: read, factory, ..
        } = &node.kind
            && factory.extracts_time()
        {
            for topic in read {
                if let Some(configs) = topics.get_mut(&*topic.name) {
                    configs.insert("message.timestamp.type", "LogAppendTime".to_owned());
                }
            }
        }
    }

    let existing = BTreeMap::from_iter(clients.admin.list_topics(clients.timeout_ms)?);
    topics.retain(|name, _| !existing.contains_key(name));
    let specs = Vec::from_iter(topics.into_iter().map(|(name, configs)| {
        let groups = plan.copartition_groups.iter();
        let mut joined = groups
            .filter(|group| group.iter().any(|topic| **topic == name))
            .flatten();
        TopicSpec {
            partitions: joined
                .find_map(|topic| existing.get(&**topic).copied())
                .unwrap_or(wanted.partitions),
            replication_factor: config.replication_factor,
            configs: configs
                .into_iter()
                .map(|(key, value)| (key.to_owned(), value))
                .collect(),
            name,
        }
    }));
    let specs = clients.admin.choose_replicas(&specs, clients.timeout_ms)?;
    if wanted.applies {
        for spec in &specs {
            clients.create_everywhere(spec)?;
        }
        return Ok(specs);
    }
    match validate(inspector, &specs)? {
        Some(error) => Err(error.into()),
        None => Ok(specs),
    }
}

/// Returns the first reason why the brokers would not create these topics.
fn validate(inspector: &Inspector, specs: &[TopicSpec]) -> Result<Option<ClientError>, ClientError> {
    let clients = &inspector.clients;
    let results = clients.admin.validate_topics(specs, clients.timeout_ms)?;
    let mut errors = results.into_iter().filter_map(|(_, result)| result.err());
    Ok(errors.find(|error| error.kind != ClientErrorKind::TopicExists))
}
