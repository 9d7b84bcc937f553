//! Findings about input topics whose settings keep a replay from reproducing the live run.

use std::collections::BTreeMap;

use super::rules::finding;
use super::{Finding, Severity};
use crate::topics::alter_command;
use crate::topology::{Topology, TopologyPlan, required_history};

const TYPE: &str = "message.timestamp.type";
/// The settings with which a topic keeps all records.
const KEEPING: [(&str, &str); 3] = [
    ("cleanup.policy", "delete"),
    ("retention.ms", "-1"),
    ("retention.bytes", "-1"),
];

/// What an application needs of an input topic.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct InputNeeds {
    /// The input topic's name.
    pub topic: String,
    append_time: bool,
    history: bool,
}

impl InputNeeds {
    /// Returns the inputs that need anything.
    #[must_use]
    pub fn of(topology: &Topology, plan: &TopologyPlan, is_log_time: bool) -> Vec<Self> {
        let sources = plan.subtopologies.iter().flat_map(|sub| sub.external_sources());
        let ordered = sources
            .filter(|_| is_log_time)
            .map(|topic| (&**topic, Self::in_log_time(topic)));
        let mut all: BTreeMap<&str, Self> = ordered.collect();
        for topic in required_history(topology) {
            let needs = all.entry(topic).or_default();
            (needs.topic, needs.history) = (topic.to_owned(), true);
        }
        all.into_values().collect()
    }

    pub(crate) fn in_log_time(topic: &str) -> Self {
        InputNeeds {
            topic: topic.to_owned(),
            append_time: true,
            history: false,
        }
    }

    /// Returns the settings of a new topic.
    #[cfg(feature = "kafka")]
    pub(crate) fn settings(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        let time = self.append_time.then_some((TYPE, "LogAppendTime"));
        KEEPING.into_iter().filter(|_| self.history).chain(time)
    }

    /// Returns the findings for a topic with this configuration. A setting that is unknown causes none.
    pub fn findings<'c>(&self, config: impl Fn(&str) -> Option<&'c str>) -> Vec<Finding> {
        let (topic, mut found) = (&self.topic, Vec::new());
        if self.append_time && config(TYPE).is_some_and(|kind| kind != "LogAppendTime") {
            let reason = "the senders set the timestamps of this input, so in log-time order their clocks and delays can make a \
                          replay differ from the live run";
            let remedy = format!("run {}", alter_command(topic, &[(TYPE, "LogAppendTime")]));
            let link = "event-time.md#log-time-order";
            found.push(finding("create-time", Severity::Warning, topic, reason, remedy, link));
        }
        found.extend(self.history_at_risk(config));
        found
    }

    /// Returns whether a replay needs every record of the topic.
    #[must_use]
    pub fn needs_history(&self) -> bool {
        self.history
    }

    /// Returns the finding for a topic whose history is required, if this configuration lets the brokers remove records.
    pub fn history_at_risk<'c>(&self, config: impl Fn(&str) -> Option<&'c str>) -> Option<Finding> {
        // An empty policy neither deletes nor compacts.
        let loses = |(key, keeps): &(&str, &str)| config(key).is_some_and(|value| value != *keeps && !value.is_empty());
        let changes = Vec::from_iter(KEEPING.into_iter().filter(loses));
        if !self.history || changes.is_empty() || config("cleanup.policy") == Some("") {
            return None;
        }
        let actual = changes
            .iter()
            .map(|(key, _)| format!("{key}={}", config(key).unwrap_or_default()));
        let reason = format!(
            "a replay needs the whole history of this input, but the brokers remove records because of {}",
            Vec::from_iter(actual).join(" and ")
        );
        let remedy = format!("run {}", alter_command(&self.topic, &changes));
        let link = "event-time.md#inputs-that-must-be-kept";
        Some(finding("history", Severity::Error, &self.topic, reason, remedy, link))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn remedies(changed: &[(&'static str, &'static str)]) -> String {
        let needs = InputNeeds {
            history: true,
            ..InputNeeds::in_log_time("in")
        };
        let findings = needs.findings(|key| Some(changed.iter().find(|(name, _)| *name == key)?.1));
        findings.into_iter().map(|finding| finding.remedy).collect()
    }

    #[test]
    fn the_remedy_changes_only_the_unsafe_settings() {
        assert_eq!(remedies(&[("cleanup.policy", "delete"), ("retention.ms", "-1")]), "");
        assert_eq!(remedies(&[("cleanup.policy", ""), ("retention.ms", "5")]), "");
        assert!(remedies(&[("retention.bytes", "9")]).ends_with("--add-config 'retention.bytes=-1'`"));
        let compacted = remedies(&[("cleanup.policy", "compact"), ("retention.ms", "5")]);
        assert!(compacted.ends_with("'cleanup.policy=delete,retention.ms=-1'`"));
        assert!(remedies(&[("message.timestamp.type", "CreateTime")]).contains("type=LogAppendTime"));
    }
}
