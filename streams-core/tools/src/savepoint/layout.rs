//! The topics in which an application keeps its state and its position.

use std::collections::BTreeMap;

use super::index::Role;
use super::{Result, SavepointError};
use crate::topology::{
    InternalTopicDefaults, LockedTopic, Topology, TopologyError, TopologyLock, dynamic_sinks, locked_changelogs,
    locked_repartitions, outputs_of, plan_of,
};

/// What a savepoint of an application consists of.
#[derive(Clone)]
pub struct Layout {
    pub(super) application_id: String,
    /// With the topics that its patterns match now, and as it is declared.
    pub(super) topology: Topology,
    pub(super) declared: Topology,
    pub(super) lock: TopologyLock,
    pub(super) topics: BTreeMap<String, Role>,
    pub(super) outputs: Vec<String>,
    pub(super) unlogged_stores: Vec<String>,
    pub(super) global_topics: Vec<String>,
    /// The id of the cluster, if it has one.
    pub(crate) cluster: Option<String>,
}

impl Layout {
    /// Describes an application. In `matched`, the patterns of its topology are replaced by the cluster's topics.
    ///
    /// # Errors
    /// Fails if the topology is invalid.
    pub fn new(application_id: &str, topology: &Topology, matched: &Topology) -> Result<Self> {
        let invalid = |error: TopologyError| SavepointError::Refused(error.to_string());
        let plan = plan_of(matched, application_id, &InternalTopicDefaults::default());
        let (plan, outputs) = (plan.map_err(invalid)?, outputs_of(matched));
        let mut layout = Layout {
            application_id: application_id.to_owned(),
            topology: matched.clone(),
            declared: topology.clone(),
            lock: TopologyLock::of(topology).map_err(invalid)?,
            topics: BTreeMap::new(),
            outputs: outputs.iter().map(ToString::to_string).collect(),
            unlogged_stores: Vec::new(),
            global_topics: plan.global.iter().map(|global| global.topic.to_string()).collect(),
            cluster: None,
        };
        for sink in dynamic_sinks(matched) {
            layout.outputs.push(format!("the topics of the sink {sink}"));
        }
        for sub in &plan.subtopologies {
            for topic in sub.external_sources() {
                let table = sub.changelogs.iter().find(|log| log.topic.name == *topic);
                let role = Role::Input {
                    table: table.map(|log| log.store.to_string()),
                    is_written: outputs.contains(topic),
                };
                layout.topics.insert(topic.to_string(), role);
            }
            for store in &sub.stores {
                if sub.changelogs.iter().all(|log| log.store != *store) {
                    layout.unlogged_stores.push(store.to_string());
                }
            }
        }
        Ok(layout.clone().with_version(layout.lock))
    }

    /// Adds the topics of the version with this lockfile, and takes it for the one that has written the state.
    #[must_use]
    pub(super) fn with_version(mut self, lock: TopologyLock) -> Self {
        let id = &self.application_id;
        let mut read = Vec::new();
        for log in locked_changelogs(&lock) {
            let role = Role::Changelog { store: log.store };
            self.topics.insert(format!("{id}-{}", log.topic), role);
            read.extend(log.reads);
        }
        for repartition in locked_repartitions(&lock) {
            self.topics
                .insert(format!("{id}-{}", repartition.topic), Role::Repartition);
            read.extend(repartition.fed_by);
        }
        for topic in read {
            // A pattern is between slashes.
            if let LockedTopic::Source(name) = topic
                && !name.starts_with('/')
            {
                self.topics.entry(name).or_insert(Role::PLAIN_INPUT);
            }
        }
        self.lock = lock;
        self
    }

    /// Fails if the deployed version has internal topics that a savepoint with this layout would lack, or other formats.
    ///
    /// # Errors
    /// Returns the differences.
    pub fn check_deployed(&self, deployed: &TopologyLock) -> Result<()> {
        let report = self.lock.compare(deployed);
        let has_all = self.clone().with_version(deployed.clone()).topics == self.topics;
        if has_all && report.verdict() <= Some(crate::topology::LockVerdict::Compatible) {
            return Ok(());
        }
        Err(SavepointError::Refused(format!(
            "another version of {} is deployed; create the savepoint with that version's binary. The differences are {report}",
            self.application_id
        )))
    }

    /// Returns whether any store has a changelog of its own.
    #[must_use]
    pub fn has_changelogs(&self) -> bool {
        !locked_changelogs(&self.lock).is_empty()
    }

    pub(super) fn changelog_of(&self, store: &str) -> String {
        format!("{}-{store}-changelog", self.application_id)
    }

    pub(super) fn names(&self) -> Vec<&str> {
        self.topics.keys().map(String::as_str).collect()
    }
}
