//! Diagnostic rules that detect current and future problems of an application and its topics.
//!
//! Each rule is a function from [`Facts`] to findings (`rules`). Unknown facts are left empty and produce no findings.

mod cluster;
mod drops;
mod inputs;
mod rules;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use serde::Serialize;

use super::{BlockingProducer, GroupReport, Permission, TransactionReport};
use crate::config::GroupProtocol;
#[doc(inline)]
pub use crate::metrics::Severity;
pub use inputs::InputNeeds;

/// A problem or observation for an operator to review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// The rule that found it.
    pub rule: &'static str,
    /// Its severity.
    pub severity: Severity,
    /// The topic, setting, member or transaction that it is about.
    pub subject: String,
    /// The problem and its consequence.
    pub reason: String,
    /// The remedy.
    pub remedy: String,
    /// The relevant section of the guide.
    pub link: &'static str,
}

/// The facts about an application that the rules check.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    /// The application id, which is also the group id.
    pub application_id: String,
    /// Whether `processing.guarantee` is `exactly_once_v2`.
    pub is_exactly_once: bool,
    /// The longest time between commits, milliseconds.
    pub commit_interval_ms: i64,
    /// The transaction timeout, in milliseconds.
    pub transaction_timeout_ms: i64,
    /// Settings that are ignored or adjusted, each with its key and actual effect.
    pub settings: Vec<(String, String)>,
    /// How many brokers there are; 0 = unknown.
    pub brokers: usize,
    /// The features of the brokers that responded.
    pub offers: Vec<BrokerFacts>,
    /// The brokers that did not respond, each with its name and the cause.
    pub silent_brokers: Vec<(String, String)>,
    /// `group.protocol`.
    pub group_protocol: Option<GroupProtocol>,
    /// Permissions on the group and on transactional ids that this client does not have.
    pub lacking: Vec<Permission>,
    /// Why the partition counts of the topics do not fit the topology.
    pub partition_mismatch: Option<String>,
    /// The brokers' maximum transaction timeout, in milliseconds.
    pub transaction_max_timeout_ms: Option<i64>,
    /// The group.
    pub group: Option<GroupReport>,
    /// Open transactions of the cluster.
    pub transactions: Vec<TransactionReport>,
    /// Topics of the application.
    pub topics: Vec<TopicFacts>,
    /// Groups that read its outputs.
    pub readers: Vec<ReaderFacts>,
    /// The time, milliseconds since the Unix epoch.
    pub now_ms: i64,
}

/// A broker's features.
#[derive(Clone, Debug, Default)]
pub struct BrokerFacts {
    /// Its id and address, and the request versions that it lacks.
    pub name: String,
    /// Whether it has the request versions that the application needs.
    pub is_supported: bool,
    /// Whether consumer groups (KIP-848) are enabled.
    pub has_consumer_groups: bool,
    /// Whether streams groups (KIP-1071) are enabled.
    pub has_streams_groups: bool,
    /// The highest version of each request, by its key.
    pub requests: BTreeMap<i16, i16>,
}

/// A topic's role in the application.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub enum Role {
    /// An input topic.
    #[default]
    Input,
    /// An output topic.
    Output,
    /// A changelog or a repartition topic.
    Own,
}

/// The facts about a topic.
#[derive(Clone, Debug, Default)]
pub struct TopicFacts {
    /// Its name.
    pub name: String,
    /// Its role in the application.
    pub role: Role,
    /// Its partition count; 0 if the topic does not exist.
    pub partitions: usize,
    /// The smallest replica count of any partition.
    pub replicas: usize,
    /// The smallest in-sync replica count of any partition.
    pub in_sync: usize,
    /// Its settings.
    pub configs: BTreeMap<String, String>,
    /// Permissions on it that the application needs and this client does not have, by the names of `AclOperation`.
    pub lacking: Vec<&'static str>,
    /// Producers with an open transaction in it.
    pub holders: Vec<BlockingProducer>,
    /// Its last records.
    pub sample: Sample,
}

/// Statistics from the latest records of a topic.
#[derive(Clone, Debug, Default)]
pub struct Sample {
    /// The number of records.
    pub records: u64,
    /// The number of transactions that ended among them.
    pub transactions: u64,
    /// The time between the first and the last record, in milliseconds.
    pub span_ms: i64,
    /// The earliest event time, including that of the next unprocessed records, in milliseconds since the Unix epoch.
    pub oldest_ms: Option<i64>,
    /// The latest event time.
    pub newest_ms: Option<i64>,
    /// Examples of keys that occur in several partitions.
    pub split_keys: Vec<String>,
    /// How many events have an id.
    pub ids: u64,
    /// How many of those ids are random (version 4 UUIDs).
    pub random_ids: u64,
}

/// The position of a group that reads an output.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReaderFacts {
    /// The group.
    pub group: String,
    /// The partition.
    pub partition: String,
    /// Its committed offset.
    pub committed: i64,
    /// The last stable offset, which a `read_committed` consumer cannot pass.
    pub last_stable_offset: i64,
}

impl Facts {
    /// Returns the findings, most severe first.
    ///
    /// ```
    /// use streams_core::inspect::doctor::{Facts, Severity};
    /// let facts = Facts { is_exactly_once: true, transaction_timeout_ms: 900_001, ..Facts::default() };
    /// assert!(facts.findings().is_empty());
    /// let facts = Facts { transaction_max_timeout_ms: Some(900_000), ..facts };
    /// assert_eq!(facts.findings()[0].severity, Severity::Error);
    /// ```
    #[must_use]
    pub fn findings(&self) -> Vec<Finding> {
        let mut findings: Vec<Finding> = rules::ALL.iter().flat_map(|rule| rule(self)).collect();
        findings.sort_by_key(|finding| std::cmp::Reverse(finding.severity));
        findings
    }

    fn topics_of(&self, role: Role) -> impl Iterator<Item = &TopicFacts> {
        self.topics.iter().filter(move |topic| topic.role == role)
    }
}
