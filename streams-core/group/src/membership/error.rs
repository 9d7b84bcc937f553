//! Membership errors and their remedies.

use super::KEEP_ARRIVAL_ORDER;

/// A membership error that needs an operator's action.
///
/// Reported by [`MembershipEvent::Fatal`](super::MembershipEvent::Fatal), or by
/// [`MembershipEvent::Refused`](super::MembershipEvent::Refused) if the member keeps retrying.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum MembershipError {
    /// The broker does not support streams groups, or they are disabled (error 35).
    #[error(
        "the brokers cannot host the streams group `{group}`: {reason}. Use Kafka 4.2 or newer with the feature \
         streams.version=1 (bin/kafka-features.sh --bootstrap-server … upgrade --feature streams.version=1), or set \
         group.protocol=classic"
    )]
    StreamsGroupsUnsupported {
        /// The group.
        group: String,
        /// How this was detected.
        reason: String,
    },
    /// The group has another topology (error 42). It keeps it even when all members have left.
    #[error(
        "the topology differs from that of the streams group `{group}`, which cannot change its topology: {}. Stop \
         all members and run `streams upgrade --bootstrap … --application-id {group} --from topology.lock.before --to \
         topology.lock --apply` with the lockfiles of the old and the new version (without lockfiles, omit --from and --to; without --apply it is a dry run). \
         This updates the group's topology and keeps the committed offsets and the rows of renamed stores. Changing \
         processing.order also requires it. {KEEP_ARRIVAL_ORDER}. Alternatively, use a new application.id, which starts without state or \
         offsets. Broker: {broker_message}",
        describe_differences(differences)
    )]
    TopologyChanged {
        /// The group.
        group: String,
        /// The differences; empty if the broker does not report its topology.
        differences: Vec<String>,
        /// The broker's error message.
        broker_message: String,
    },
    /// The group id belongs to a group of another type (error 69).
    #[error(
        "the group `{group}` has a different type: {broker_message} If it is in use, choose another application.id. \
         If its consumers are stopped, delete it (bin/kafka-groups.sh shows its type; deleting it loses its offsets). \
         An empty classic group is converted automatically"
    )]
    NotAStreamsGroup {
        /// The group.
        group: String,
        /// The broker's error message.
        broker_message: String,
    },
    /// Live members of the group have another protocol (error 23): Java's Kafka Streams, plain consumers, or a streams
    /// group.
    #[error(
        "the group `{group}` has live members that are incompatible with this application: members of a Java \
         application, plain consumers, or instances with a different group.protocol or processing.order. Stop them \
         all (bin/kafka-consumer-groups.sh --bootstrap-server … --describe --group {group} --members lists them), and \
         this application will resume from their committed offsets. Alternatively, choose another application.id. \
         {KEEP_ARRIVAL_ORDER}"
    )]
    OtherProtocol {
        /// The group.
        group: String,
    },
    /// The brokers are too old for any supported protocol.
    #[error("the brokers are too old for the group `{group}`: {reason}. Kafka 2.8 or newer is required")]
    BrokersTooOld {
        /// The group.
        group: String,
        /// How this was detected.
        reason: String,
    },
    /// A permission on the group is missing (error 30).
    #[error(
        "not authorized for the group `{group}`: allow READ on the group to the principal of this client{}. Broker: {broker_message}",
        grant_text("Read on the group", &["Read"], &format!("--group {group}"))
    )]
    GroupAuthorization {
        /// The group.
        group: String,
        /// The broker's error message.
        broker_message: String,
    },
    /// The permission to delete the group is missing (error 30).
    #[error(
        "not authorized to delete the group `{group}`: allow DELETE on the group to the principal of this client{}",
        grant_text("Delete on the group", &["Delete"], &format!("--group {group}"))
    )]
    GroupDeletion {
        /// The group.
        group: String,
    },
    /// A permission on topics is missing (error 29).
    #[error(
        "not authorized for topics of the group `{group}`: allow DESCRIBE and READ on its source topics and CREATE, READ and \
         WRITE on its internal topics (prefix `{group}-`) to the principal of this client{}. Broker: {broker_message}",
        grant_text("Describe and Read on the topics", &["Describe", "Read"], "--topic TOPIC")
    )]
    TopicAuthorization {
        /// The group.
        group: String,
        /// The broker's error message.
        broker_message: String,
    },
    /// The group has as many members as the brokers allow (error 81).
    #[error(
        "the group `{group}` is full: raise group.streams.max.size on the brokers, or start fewer stream threads. \
         Broker: {broker_message}"
    )]
    GroupFull {
        /// The group.
        group: String,
        /// The broker's error message.
        broker_message: String,
    },
    /// The topology was rejected (errors 130, 131, 132).
    #[error("the brokers rejected the topology of the group `{group}` (error {code}): {broker_message}")]
    InvalidTopology {
        /// The group.
        group: String,
        /// Error code.
        code: i16,
        /// The broker's error message.
        broker_message: String,
    },
    /// The topology cannot be encoded for a coordinator.
    #[error("cannot encode the topology for the group coordinator: {reason}")]
    TopologyNotDescribable {
        /// The problem with it.
        reason: String,
    },
    /// A request or response violated the protocol, which is a bug on one side.
    #[error(
        "protocol error between this client and the coordinator of the group `{group}`: {reason}. Please report this, \
         including the broker version"
    )]
    Protocol {
        /// The group.
        group: String,
        /// What happened.
        reason: String,
    },
    /// The coordinator returned an unexpected error.
    #[error("the coordinator of the group `{group}` returned error {code}: {broker_message}")]
    Unexpected {
        /// The group.
        group: String,
        /// Error code.
        code: i16,
        /// The broker's error message.
        broker_message: String,
    },
    /// No coordinator responds. The member keeps retrying.
    #[error(
        "could not reach the coordinator of the group `{group}` for {failing_ms} ms (bootstrap.servers {bootstrap}): \
         {cause}. Check the address and the network, and that the brokers are running"
    )]
    Unreachable {
        /// The group.
        group: String,
        /// The bootstrap servers.
        bootstrap: String,
        /// How long requests have been failing, in milliseconds.
        failing_ms: i64,
        /// The last failure.
        cause: String,
    },
    /// The broker or this client rejected the other because of certificates, credentials or mismatched security
    /// protocols.
    #[error("cannot establish a secure connection to {server} for the group `{group}`: {reason}")]
    Security {
        /// The group.
        group: String,
        /// The broker.
        server: String,
        /// The cause and its remedy.
        reason: String,
    },
    /// The permission to end the transaction of another producer is missing (error 31).
    #[error(
        "not authorized to abort another producer's transaction: allow ALTER on the cluster to the principal of this \
         client{}",
        grant_text("Alter on the cluster", &["Alter"], "--cluster")
    )]
    ClusterAuthorization,
    /// A broker does not support a request that only operators need.
    #[error(
        "{server} does not support version {version} of the request {}; listing and describing transactions \
         requires Kafka 3.0 or newer, and other requests require Kafka 2.8",
        super::codec::requirements::request_name(*request)
    )]
    RequestUnknown {
        /// The broker.
        server: String,
        /// The key of the request.
        request: i16,
        /// The version that is needed.
        version: i16,
    },
    /// A setting cannot be used for group membership.
    #[error("{key} = `{value}` cannot be used for group membership: {reason}")]
    Setting {
        /// The setting.
        key: &'static str,
        /// Its value.
        value: String,
        /// The problem and its remedy.
        reason: String,
    },
}

fn describe_differences(differences: &[String]) -> String {
    if differences.is_empty() {
        return "the parts that the broker reports are identical, so the difference is in a part that it does not report (co-partitioned topics, or the order of topics or configs)"
            .to_owned();
    }
    differences.join("; ")
}

/// Returns a message suffix, `; grant …`, with a permission and the command that grants it.
pub fn grant_text(permission: &str, operations: &[&str], resource: &str) -> String {
    let operations: String = operations
        .iter()
        .map(|operation| format!(" --operation {operation}"))
        .collect();
    format!(
        "; grant {permission} to the principal of this client: kafka-acls.sh --bootstrap-server SERVER --add \
         --allow-principal User:NAME{operations} {resource}"
    )
}
