//! Collects cluster facts for the doctor: broker features, this client's permissions and partition counts.

use super::Inspector;
use crate::config::ClientIds;
use crate::inspect::Permission;
use crate::inspect::doctor::{BrokerFacts, Facts, Role};
use crate::kafka::group::{may_read_group, may_write_transactions, offers_of};
use crate::membership::codec::api_versions::ApiVersionsResponse;
use crate::membership::codec::metadata::{Metadata, NOT_ASKED, TopicMetadata};
use crate::membership::codec::requirements::{BASIC_REQUESTS, TRANSACTION_REQUESTS};
use crate::topology::{Topology, TopologyError, TopologyPlan, check_for_streams_group, resolve_existing};

pub(super) const TOPIC_AUTHORIZATION_FAILED: i16 = 29;

/// An `AclOperation`'s name and code.
type Operation = (&'static str, u32);
pub(super) const READ: Operation = ("Read", 3);
const WRITE: Operation = ("Write", 4);
const CREATE: Operation = ("Create", 5);
const DELETE: Operation = ("Delete", 6);
const DESCRIBE_CONFIGS: Operation = ("DescribeConfigs", 10);

impl Inspector {
    pub(super) fn examine_cluster(&self, metadata: &Metadata, facts: &mut Facts) {
        let (config, target) = (&self.clients.config, &self.clients.target);
        for broker in &metadata.brokers {
            let name = format!("broker {} ({}:{})", broker.id, broker.host, broker.port);
            match offers_of(target, broker) {
                Ok(offers) => facts.offers.push(broker_facts(name, &offers, facts.is_exactly_once)),
                Err(error) => facts.silent_brokers.push((name, error.to_string())),
            }
        }
        if matches!(may_read_group(target), Ok(false)) {
            facts.lacking.push(Permission::on_group(&config.application_id));
        }
        // If the process has a fixed id, the permission may have been granted only for that id.
        let id = ClientIds::new(config, config.process_id.as_deref().unwrap_or("doctor")).transactional_id(1);
        if facts.is_exactly_once && matches!(may_write_transactions(target, &id), Ok(false)) {
            facts.lacking.push(Permission::on_transactions(&config.application_id));
        }
    }
}

/// Derives a broker's features from its API versions. Brokers do not report their release.
fn broker_facts(name: String, offers: &ApiVersionsResponse, is_exactly_once: bool) -> BrokerFacts {
    let mut requirements = BASIC_REQUESTS.to_vec();
    if is_exactly_once {
        requirements.extend(TRANSACTION_REQUESTS);
    }
    requirements.retain(|requirement| !requirement.is_met_by(offers));
    let missing = Vec::from_iter(requirements.iter().map(ToString::to_string));
    let mut features = offers.finalized_features.iter().flatten();
    BrokerFacts {
        name: match missing.is_empty() {
            true => name,
            false => format!("{name}, without {}", missing.join(", ")),
        },
        is_supported: missing.is_empty(),
        has_consumer_groups: features.any(|feature| feature.name == "group.version" && feature.level > 0),
        has_streams_groups: offers.streams_version() > Some(0),
        requests: offers.api_keys.iter().map(|offer| (offer.api_key, offer.max)).collect(),
    }
}

/// Returns the error that startup would report for the partition counts. Missing topics have a separate rule.
pub(super) fn partition_mismatch(topology: &Topology, plan: &TopologyPlan, metadata: &Metadata) -> Option<String> {
    // The metadata lacks the topics of patterns.
    check_for_streams_group(topology).ok()?;
    let count = |name: &str| {
        let topic = metadata.topics.iter().find(|topic| topic.name == name)?;
        i32::try_from(topic.partitions.len()).ok().filter(|count| *count > 0)
    };
    match resolve_existing(topology, plan, count) {
        Ok(_) | Err(TopologyError::MissingTopics { .. }) => None,
        Err(error) => Some(error.to_string()),
    }
}

/// Returns the operations on a topic that the application needs and this client may not perform.
pub(super) fn lacking(role: Role, topic: &TopicMetadata, plan: Option<&TopologyPlan>) -> Vec<&'static str> {
    let (name, is_own) = (topic.name.as_str(), role == Role::Own);
    let parts = || plan.into_iter().flat_map(|plan| &plan.subtopologies);
    let is_written = parts().flat_map(|part| &part.sink_topics).any(|sink| **sink == *name);
    let is_changelog = parts()
        .flat_map(|part| &part.changelogs)
        .any(|log| *log.topic.name == *name);
    let is_purged = plan.map_or(name.ends_with("-repartition"), |plan| plan.reads_repartition(name));
    let needs = [
        (READ, role != Role::Output),
        (WRITE, role != Role::Input || is_written),
        (CREATE, is_own && topic.partitions.is_empty()),
        (DELETE, is_own && is_purged),
        (DESCRIBE_CONFIGS, role != Role::Input || is_written || is_changelog),
    ];
    let lacking = needs
        .into_iter()
        .filter(|(operation, is_needed)| *is_needed && !may(topic, *operation));
    lacking.map(|((name, _), _)| name).collect()
}

/// Returns whether the operation is allowed, or `true` if the broker does not report it.
pub(super) fn may(topic: &TopicMetadata, (_, bit): Operation) -> bool {
    topic.error_code != TOPIC_AUTHORIZATION_FAILED
        && (topic.operations == NOT_ASKED || topic.operations & (1 << bit) != 0)
}
