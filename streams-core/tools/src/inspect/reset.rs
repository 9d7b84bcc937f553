//! Plans an application reset from the brokers' state.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::upgrade::GroupOffset;

/// The next offset of a partition, before and after.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MovedOffset {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The committed offset, if any.
    pub from: Option<i64>,
    /// The offset after the reset.
    pub to: i64,
}

/// The changes that a reset makes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ResetPlan {
    /// The application id, which is also the group id.
    pub application_id: String,
    /// The offsets of its inputs.
    pub offsets: Vec<MovedOffset>,
    /// The internal topics to delete. The application recreates them.
    pub deleted_topics: BTreeSet<String>,
    /// Topics that are named like internal topics but may belong to another application. They are kept.
    pub doubtful_topics: BTreeSet<String>,
    /// The tasks whose state on this host is removed.
    pub local_tasks: Vec<String>,
}

/// An application's input and internal topics.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OwnTopics {
    /// Its external input topics.
    pub inputs: BTreeSet<String>,
    /// Its changelogs and repartition topics.
    pub own: BTreeSet<String>,
    /// Topics that are only named like its internal topics.
    pub doubtful: BTreeSet<String>,
}

impl OwnTopics {
    /// Classifies topics. `outline` is the topology from the group or lockfile ([`outline`](crate::upgrade::outline)),
    /// or empty if unknown. `named` lists the topics that the operator declares internal.
    #[must_use]
    pub fn of(
        application_id: &str,
        outline: &[String],
        committed: &[GroupOffset],
        existing: &BTreeSet<String>,
        named: &BTreeSet<String>,
    ) -> Self {
        let prefix = format!("{application_id}-");
        let looks_own = |topic: &str| {
            (topic.starts_with(&prefix) && topic.ends_with("-changelog"))
                || crate::topology::is_repartition_name(application_id, topic)
        };
        let mut sorted = OwnTopics::default();
        let (mut changelogs, mut has_pattern) = (BTreeSet::new(), false);
        for line in outline {
            let mut words = line.split(' ').skip(1);
            match (words.next(), words.next()) {
                (Some("reads"), Some(pattern)) if pattern.starts_with('/') => has_pattern = true,
                (Some("reads"), Some(topic)) => drop(sorted.inputs.insert(topic.to_owned())),
                (Some("changelog" | "repartition"), Some(topic)) => drop(changelogs.insert(topic.to_owned())),
                _ => {}
            }
        }
        if outline.is_empty() || has_pattern {
            let inputs = committed
                .iter()
                .map(|offset| &offset.topic)
                .filter(|topic| !looks_own(topic));
            sorted.inputs.extend(inputs.cloned());
        }
        // An input that serves as a changelog is not an internal topic.
        sorted.own = changelogs
            .difference(&sorted.inputs)
            .filter(|topic| looks_own(topic))
            .cloned()
            .collect();
        sorted.own.extend(named.iter().cloned());
        sorted.own.retain(|topic| existing.contains(topic));
        let doubtful = existing
            .iter()
            .filter(|topic| looks_own(topic) && !sorted.own.contains(*topic));
        sorted.doubtful = doubtful.cloned().collect();
        sorted
    }
}

impl ResetPlan {
    /// Returns `true` if there is nothing to change.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.offsets.iter().all(|offset| offset.from == Some(offset.to))
            && self.deleted_topics.is_empty()
            && self.local_tasks.is_empty()
    }

    /// Pairs each target offset with the currently committed one.
    #[must_use]
    pub fn moves(committed: &[GroupOffset], to: &[(String, i32, i64)]) -> Vec<MovedOffset> {
        let committed: BTreeMap<(&str, i32), i64> = committed
            .iter()
            .map(|offset| ((&*offset.topic, offset.partition), offset.offset))
            .collect();
        let moved = |(topic, partition, to): &(String, i32, i64)| MovedOffset {
            topic: topic.clone(),
            partition: *partition,
            from: committed.get(&(&**topic, *partition)).copied(),
            to: *to,
        };
        to.iter().map(moved).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(names: &[&str]) -> BTreeSet<String> {
        names.iter().map(|name| (*name).to_owned()).collect()
    }

    #[test]
    fn topics_of_an_application_with_a_similar_id_are_kept() {
        let outline = [
            "0 reads usage",
            "0 reads names",
            "0 changelog billing-bill-changelog",
            "0 changelog names",
        ];
        let outline = outline.map(str::to_owned);
        let existing = set(&[
            "usage",
            "names",
            "billing-bill-changelog",
            "billing-eu-bill-changelog",
            "billing-dlq",
        ]);
        let topics = OwnTopics::of("billing", &outline, &[], &existing, &set(&[]));
        assert_eq!(topics.inputs, set(&["names", "usage"]));
        assert_eq!(
            topics.own,
            set(&["billing-bill-changelog"]),
            "an input that is a changelog is no own topic"
        );
        assert_eq!(topics.doubtful, set(&["billing-eu-bill-changelog"]));
    }

    #[test]
    fn the_topics_of_a_foreign_key_join_are_internal() {
        let names = [
            "billing-plan-subscription-registration-topic",
            "billing-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic",
        ];
        let outline = names.map(|name| format!("0 repartition {name}"));
        let existing = &set(&names) | &set(&["billing-input-topic"]);
        let topics = OwnTopics::of("billing", &outline, &[], &existing, &set(&[]));
        assert_eq!((topics.own, topics.doubtful), (set(&names), set(&[])));
    }

    #[test]
    fn without_a_topology_only_listed_topics_are_deleted() {
        let offset = |topic: &str| GroupOffset {
            topic: topic.to_owned(),
            partition: 0,
            offset: 7,
            leader_epoch: -1,
            metadata: String::new(),
        };
        let existing = set(&["usage", "billing-r-repartition", "billing-bill-changelog"]);
        let committed = [offset("usage"), offset("billing-r-repartition")];
        let named = set(&["billing-bill-changelog"]);
        let topics = OwnTopics::of("billing", &[], &committed, &existing, &named);
        assert_eq!((topics.inputs, topics.own), (set(&["usage"]), named));
        assert_eq!(topics.doubtful, set(&["billing-r-repartition"]));
    }
}
