//! The minimal ACLs that an application needs.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::doctor::InputNeeds;
use crate::config::{ProcessingGuarantee, ProcessingOrder, StreamsConfig};
use crate::topology::{
    InternalTopicDefaults, Topology, TopologyError, matches_pattern, outputs_of, plan_of, versioned_changelogs,
};

/// The resource type of a permission.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Resource {
    /// A topic.
    Topic,
    /// A group.
    Group,
    /// A transactional id.
    TransactionalId,
}

impl Resource {
    /// Returns the resource's option for `kafka-acls.sh`.
    pub(crate) fn option(self) -> &'static str {
        match self {
            Resource::Topic => "topic",
            Resource::Group => "group",
            Resource::TransactionalId => "transactional-id",
        }
    }
}

/// A permission that an application's principal needs. Read, Write and Delete imply Describe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Permission {
    /// The resource type.
    pub resource: Resource,
    /// The resource name.
    pub name: String,
    /// Whether the name is a prefix.
    pub is_prefix: bool,
    /// The allowed operations, by their `AclOperation` names.
    pub operations: BTreeSet<&'static str>,
}

impl Permission {
    /// Returns an application's permissions, one per resource.
    ///
    /// ```
    /// use streams_core::config::StreamsConfig;
    /// use streams_core::inspect::Permission;
    /// use streams_core::topology::{Topology, TopologyError};
    /// # fn show(topology: Topology) -> Result<(), TopologyError> {
    /// for permission in Permission::all_of(&topology, &StreamsConfig::new("billing", "localhost:9092"))? {
    ///     println!("{}", permission.command("localhost:9092", "User:billing"));
    /// }
    /// # Ok(()) }
    /// ```
    ///
    /// # Errors
    /// Returns all problems that [`Topology::validate`] finds.
    pub fn all_of(topology: &Topology, config: &StreamsConfig) -> Result<Vec<Self>, TopologyError> {
        let plan = plan_of(topology, &config.application_id, &InternalTopicDefaults::default())?;
        let internal: BTreeSet<&str> = plan.internal_topics().iter().map(|topic| &*topic.name).collect();
        let mut topics: BTreeMap<String, BTreeSet<&'static str>> = BTreeMap::new();
        let mut may = |topic: &str, operation| {
            topics.entry(topic.to_owned()).or_default().insert(operation);
        };
        // The checks for torn commits and lost markers read what was written.
        let checks_commits = config.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2;
        for subtopology in &plan.subtopologies {
            subtopology.external_sources().for_each(|topic| may(topic, "Read"));
            let written = subtopology
                .sink_topics
                .iter()
                .filter(|topic| !internal.contains(&***topic));
            for topic in written {
                may(topic, "Write");
                may(topic, "DescribeConfigs");
                checks_commits.then(|| may(topic, "Read"));
            }
            let lent = subtopology.changelogs.iter().filter(|changelog| changelog.source_topic);
            lent.for_each(|changelog| may(&changelog.topic.name, "DescribeConfigs"));
        }
        for input in InputNeeds::of(topology, &plan, config.processing_order == ProcessingOrder::LogTime) {
            may(&input.topic, "DescribeConfigs");
        }
        // The application raises their compaction lag.
        for changelog in versioned_changelogs(topology, &plan) {
            may(&changelog, "AlterConfigs");
        }
        for global in &plan.global {
            may(&global.topic, "Read");
            // `delete.retention.ms` determines whether a local copy has missed tombstones.
            may(&global.topic, "DescribeConfigs");
        }
        // The application's prefix covers the default topic of dropped records.
        if let Some(letters) = &config.errors_dead_letter_queue_topic_name {
            // The topic is created if it is missing.
            for operation in ["Create", "DescribeConfigs", "Write"] {
                may(letters, operation);
            }
            if checks_commits {
                may(letters, "Read");
            }
        }
        let mut all: Vec<Permission> = topics
            .into_iter()
            .map(|(name, operations)| Permission {
                resource: Resource::Topic,
                name,
                is_prefix: false,
                operations,
            })
            .collect();
        all.push(Self::on_internal_topics(&config.application_id));
        all.push(Self::on_group(&config.application_id));
        if config.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2 {
            all.push(Self::on_transactions(&config.application_id));
        }
        Ok(all)
    }

    /// Returns the permissions for creating and restoring an application's savepoints, one per resource.
    ///
    /// # Errors
    /// As [`all_of`](Self::all_of).
    pub fn for_savepoints(topology: &Topology, config: &StreamsConfig) -> Result<Vec<Self>, TopologyError> {
        // The commands write in transactions, whatever the application's guarantee is.
        let mut all = Self::all_of(
            topology,
            &config.clone().processing_guarantee(ProcessingGuarantee::ExactlyOnceV2),
        )?;
        // `restore --own` appends the records that were in flight to an output that is also an input.
        let plan = plan_of(topology, &config.application_id, &InternalTopicDefaults::default())?;
        let inputs = BTreeSet::from_iter(plan.subtopologies.iter().flat_map(|sub| sub.external_sources()));
        let mut appended = outputs_of(topology);
        appended.retain(|topic| inputs.contains(topic) || matches_pattern(topology, topic));
        for permission in &mut all {
            if permission.resource == Resource::Group {
                permission.operations.insert("Delete");
            } else if !permission.is_prefix && appended.contains(&*permission.name) {
                permission.operations = ["DescribeConfigs", "Read", "Write"].into();
            } else if !permission.is_prefix {
                permission.operations = ["DescribeConfigs", "Read"].into();
            }
        }
        Ok(all)
    }

    /// Returns the permission on an application's internal topics. These include its progress and the history of rolling
    /// deploys, so a topology without stores needs it too.
    #[must_use]
    pub(crate) fn on_internal_topics(application_id: &str) -> Self {
        let operations = ["Create", "Delete", "DescribeConfigs", "Read", "Write"];
        Self::new(Resource::Topic, &format!("{application_id}-"), true, &operations)
    }

    pub(crate) fn on_topic(topic: &str, operations: &[&'static str]) -> Self {
        Self::new(Resource::Topic, topic, false, operations)
    }

    pub(crate) fn on_group(application_id: &str) -> Self {
        Self::new(Resource::Group, application_id, false, &["Read"])
    }

    pub(crate) fn on_transactions(application_id: &str) -> Self {
        Self::new(
            Resource::TransactionalId,
            &format!("{application_id}-"),
            true,
            &["Write"],
        )
    }

    fn new(resource: Resource, name: &str, is_prefix: bool, operations: &[&'static str]) -> Self {
        Permission {
            resource,
            name: name.to_owned(),
            is_prefix,
            operations: operations.iter().copied().collect(),
        }
    }

    /// Returns the `kafka-acls.sh` command that grants the permission.
    #[must_use]
    pub fn command(&self, bootstrap: &str, principal: &str) -> String {
        let operations: String = self
            .operations
            .iter()
            .map(|operation| format!(" --operation {operation}"))
            .collect();
        let resource = self.resource.option();
        let pattern = if self.is_prefix {
            " --resource-pattern-type prefixed"
        } else {
            ""
        };
        format!(
            "kafka-acls.sh --bootstrap-server {bootstrap} --add --allow-principal {principal}{operations} --{resource} {}{pattern}",
            self.name
        )
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::test_support::topology;

    #[test]
    fn permissions_cover_inputs_outputs_and_the_application_prefix() {
        let topology = topology(&[
            "repartition r",
            "source s: in",
            "sink k: =r < s",
            "source s2: =r",
            "sink o: out < s2",
        ]);
        let config = StreamsConfig::new("app", "b:1").errors_dead_letter_queue_topic_name("letters");
        let all = Permission::all_of(&topology, &config).unwrap();
        let found: Vec<String> = all
            .iter()
            .map(|one| {
                let star = if one.is_prefix { "*" } else { "" };
                let operations: Vec<&str> = one.operations.iter().copied().collect();
                format!("{:?} {}{star} {}", one.resource, one.name, operations.join(" "))
            })
            .collect();
        let expected = [
            "Topic in Read",
            "Topic letters Create DescribeConfigs Read Write",
            "Topic out DescribeConfigs Read Write",
            "Topic app-* Create Delete DescribeConfigs Read Write",
            "Group app Read",
            "TransactionalId app-* Write",
        ];
        assert_eq!(found, expected);
        let plain = config.processing_guarantee(ProcessingGuarantee::AtLeastOnce);
        assert_eq!(
            Permission::all_of(&topology, &plain).unwrap().len(),
            5,
            "no transactions"
        );
        let command = all.last().unwrap().command("b:1", "User:app");
        assert!(
            command.ends_with("--operation Write --transactional-id app- --resource-pattern-type prefixed"),
            "{command}"
        );
    }
}
