//! Rules about the cluster's features and permissions.

use super::rules::finding;
use super::{BrokerFacts, Facts, Finding, Role, Severity};
use crate::config::GroupProtocol;
use crate::inspect::Permission;

impl Finding {
    /// Creates the note about a check whose facts could not be read.
    #[must_use]
    pub fn of_skipped_check(application_id: &str, check: &str) -> Self {
        let remedy = "run the command as a principal that may read these";
        let reason = format!("not checked: {check}");
        finding(
            "skipped-check",
            Severity::Note,
            application_id,
            reason,
            remedy,
            "security.md#permissions",
        )
    }
}

pub(super) fn brokers(facts: &Facts) -> Vec<Finding> {
    let silent = facts.silent_brokers.iter().map(|(broker, cause)| {
        let reason = format!("the broker is in the cluster metadata but does not respond: {cause}");
        let remedy = "start the broker, or make its advertised.listeners reachable from this host";
        finding(
            "broker",
            Severity::Error,
            broker,
            reason,
            remedy,
            "runbooks.md#replicas-are-missing",
        )
    });
    silent.collect()
}

pub(super) fn versions(facts: &Facts) -> Vec<Finding> {
    const LINK: &str = "groups.md";
    let too_old = |broker: &BrokerFacts| {
        let (reason, remedy) = match facts.group_protocol {
            _ if !broker.is_supported => (
                "the application cannot run without these request versions",
                "upgrade the broker to Kafka 2.8 or later, or use another service",
            ),
            Some(GroupProtocol::Streams) if !broker.has_streams_groups => (
                "the broker does not support streams groups, which group.protocol requires; the application will not \
                 start",
                "set group.protocol=auto, or upgrade to Kafka 4.2 with the feature streams.version=1",
            ),
            Some(GroupProtocol::Consumer) if !broker.has_consumer_groups => (
                "the broker does not support KIP-848 consumer groups, which group.protocol requires; the application \
                 will not start",
                "set group.protocol=auto, or upgrade to Kafka 4.0 with the feature group.version=1",
            ),
            _ => return None,
        };
        Some(finding("version", Severity::Error, &broker.name, reason, remedy, LINK))
    };
    let mut found: Vec<Finding> = facts.offers.iter().filter_map(too_old).collect();
    if let Some((first, others)) = facts.offers.split_first() {
        found.extend(
            others
                .iter()
                .find(|other| other.requests != first.requests)
                .map(|other| {
                    let reason = format!(
                        "its API versions differ from those of {}, so the brokers run different releases",
                        first.name
                    );
                    let remedy = "finish upgrading the brokers before changing group.protocol";
                    finding("mixed-versions", Severity::Note, &other.name, reason, remedy, LINK)
                }),
        );
    }
    found
}

pub(super) fn partition_counts(facts: &Facts) -> Vec<Finding> {
    let found = facts.partition_mismatch.iter().map(|reason| {
        let remedy =
            "give joined topics the same number of partitions, or repartition() one side; if partitions were added to \
             an input, move the state with `streams reshard` or discard it with `streams reset`";
        finding("partition-counts", Severity::Error, &facts.application_id, reason, remedy, "reshard.md")
    });
    found.collect()
}

pub(super) fn permissions(facts: &Facts) -> Vec<Finding> {
    let is_output = |name: &str| facts.topics_of(Role::Output).any(|topic| topic.name == name);
    let of_topics = facts.topics.iter().filter(|topic| !topic.lacking.is_empty());
    let of_topics = of_topics.map(|topic| Permission::on_topic(&topic.name, &topic.lacking));
    let found = of_topics.chain(facts.lacking.iter().cloned()).map(|permission| {
        let operations: Vec<&str> = permission.operations.iter().copied().collect();
        // Brokers report the operations allowed on a topic without considering cluster permissions.
        let (severity, unless) = match operations.as_slice() {
            ["Create"] => (
                Severity::Warning,
                ", which it needs unless it has Create on the cluster",
            ),
            ["DescribeConfigs"] if is_output(&permission.name) => (
                Severity::Warning,
                ", so it cannot check records against the topic's limits and retention",
            ),
            _ => (Severity::Error, ""),
        };
        let (operations, resource) = (operations.join(" and "), permission.resource.option());
        let reason = format!("this client lacks {operations} on the {resource}{unless}");
        let remedy = permission.command("SERVER", "User:NAME");
        finding(
            "permission",
            severity,
            permission.name,
            reason,
            remedy,
            "runbooks.md#authorization-failure",
        )
    });
    found.collect()
}
