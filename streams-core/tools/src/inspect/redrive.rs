//! Predicts whether a failed record is late by the time that it is redriven.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use crate::TopicPartition;
use crate::codec::reports::{DEDUPLICATES_FROM, LATE_BEFORE};
use crate::codec::{CommitMetadata, MetadataKey};
use crate::dead_letters::{FailedRecord, has_passed};
use crate::topology::{NodeDefinition, NodeKind, SourceTopic, Topology, nodes_of, written_topic};

/// Why the application may drop a redriven record. It then writes a new dead letter. A step is identified by its store's name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum RedriveRisk {
    /// The record's event time is before this step's grace period or history.
    Late(String),
    /// The application's committed offsets do not say which records are late.
    Unknown,
}

impl fmt::Display for RedriveRisk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Late(step) => write!(f, "are late for `{step}`, if their route leads there"),
            Self::Unknown => f.write_str("may be late: the application's committed offsets have no cutoffs"),
        }
    }
}

/// The event-time steps of an application.
#[derive(Debug)]
pub struct RedriveCheck {
    application_id: String,
    /// The metadata of the group's offsets.
    committed: BTreeMap<TopicPartition, CommitMetadata>,
    /// The stores downstream of each topic; `None` without the topology.
    downstream: Option<BTreeMap<String, BTreeSet<Arc<str>>>>,
}

impl RedriveCheck {
    /// Creates a check from the metadata of the group's offsets and, if available, the topology.
    #[must_use]
    pub fn new(
        application_id: &str,
        committed: BTreeMap<TopicPartition, CommitMetadata>,
        topology: Option<&Topology>,
    ) -> Self {
        RedriveCheck {
            application_id: application_id.to_owned(),
            committed,
            downstream: topology.map(|topology| downstream_stores(application_id, topology)),
        }
    }

    /// Returns whether the last restore has discarded the records that a note of this time lists: those that were sent to an
    /// internal topic after the savepoint.
    #[cfg(feature = "kafka")]
    pub(crate) fn is_undone(&self, note: &crate::redrive_notes::Note, time_ms: i64) -> bool {
        let marks = self.committed.get(&note.at).and_then(crate::codec::RestoreMarks::of);
        note.at.topic.starts_with(&format!("{}-", self.application_id))
            && marks.is_some_and(|marks| (marks.saved_ms..marks.generation).contains(&time_ms))
    }

    /// Returns whether a record can reach a step; `None` without the topology.
    fn is_downstream(&self, letter: &FailedRecord, step: &str) -> Option<bool> {
        let stores = self.downstream.as_ref()?.get(&*letter.place.topic)?;
        // Each input of a cogroup has a clock named `<store>-<number>`.
        let cogroup = step.rsplit_once('-').filter(|(_, input)| input.parse::<u32>().is_ok());
        Some(stores.contains(step) || cogroup.is_some_and(|(store, _)| stores.contains(store)))
    }

    /// Returns the risk of sending a record back.
    #[must_use]
    pub fn check(&self, letter: &FailedRecord) -> Option<RedriveRisk> {
        let own = self.committed.get(&letter.place);
        let mut unknown = None;
        for (place, metadata) in &self.committed {
            let is_own = *place == letter.place;
            let is_repartition = place.topic != letter.place.topic
                && crate::topology::is_repartition_name(&self.application_id, &place.topic);
            // The steps of the record's own sub-topology see it in its own partition only.
            let is_in_reach = |key: &str, step: &str| {
                let is_other_task = !is_own && own.is_some_and(|own| own.entries.contains_key(key));
                let is_other_task = is_other_task || (!is_own && place.topic == letter.place.topic);
                !is_other_task && self.is_downstream(letter, step).unwrap_or(is_own || is_repartition)
            };
            let has_cutoffs = metadata.entries.contains_key(LATE_BEFORE);
            for (key, _) in metadata
                .entries
                .iter()
                .filter(|(_, time_ms)| letter.timestamp_ms < **time_ms)
            {
                let step = [LATE_BEFORE, DEDUPLICATES_FROM].map(|prefix| key.strip_prefix(prefix));
                if let Some(step) = step.into_iter().flatten().next() {
                    if !step.is_empty() && !has_passed(letter, step) && is_in_reach(key, step) {
                        return Some(RedriveRisk::Late(step.to_owned()));
                    }
                } else if let Some(clock) = MetadataKey::Clock.suffix_of(key).filter(|clock| !clock.contains('/'))
                    && !has_cutoffs
                    && is_in_reach(key, clock)
                {
                    unknown = Some(RedriveRisk::Unknown);
                }
            }
        }
        unknown
    }
}

/// Returns, for each topic that the topology reads, the stores that its records can reach.
fn downstream_stores(application_id: &str, topology: &Topology) -> BTreeMap<String, BTreeSet<Arc<str>>> {
    fn topics(node: &NodeDefinition) -> &[SourceTopic] {
        match &node.kind {
            NodeKind::Source { topics, .. } => topics,
            _ => &[],
        }
    }
    let feeds = |parent: &NodeDefinition, child: &NodeDefinition| match written_topic(parent) {
        Some(topic) => topics(child).contains(topic),
        None => child.parents.contains(&parent.name),
    };
    let mut by_topic = BTreeMap::new();
    for source in nodes_of(topology).iter().filter(|node| !topics(node).is_empty()) {
        let (mut pending, mut seen, mut stores) = (vec![source], BTreeSet::new(), BTreeSet::new());
        while let Some(node) = pending.pop() {
            if seen.insert(&node.name) {
                stores.extend(node.stores.iter().cloned());
                pending.extend(nodes_of(topology).iter().filter(|child| feeds(node, child)));
            }
        }
        for topic in topics(source) {
            let name = match topic.internal {
                true => format!("{application_id}-{}", topic.name),
                false => topic.name.to_string(),
            };
            by_topic.insert(name, stores.clone());
        }
    }
    by_topic
}
