//! Predicts whether the application would discard a dead-letter record that is sent back: as a duplicate, or as late.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use crate::codec::reports::{DEDUPLICATES_FROM, LATE_BEFORE};
use crate::codec::{CommitMetadata, MetadataKey, RestoreMarks};
use crate::dead_letters::deduplication::{BYPASS_HEADER, DEDUPLICATED_HEADER, listed};
use crate::dead_letters::{DETAIL_HEADERS, FailedRecord, GENERATION_HEADER, RESTORE_HEADER, place_in_generation};
use crate::processor::ErrorStage;
use crate::topology::{NodeDefinition, NodeKind, SinkTopic, SourceTopic, Topology, nodes_of};
use crate::{Headers, TopicPartition};

/// Why the application may discard a redriven record. A step is identified by its store's name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum RedriveRisk {
    /// The record failed after this `drop_duplicates` step had recorded its id.
    Duplicate(String),
    /// The dead-letter record does not say whether it failed before or after this `drop_duplicates` step.
    PossibleDuplicate(String),
    /// The record's event time is before this step's grace period or history.
    Late(String),
    /// The application's committed offsets cannot be read, or do not say which records are late.
    Unknown,
    /// The record failed before the restore of a savepoint, so it may have been processed again since.
    BeforeRestore,
}

impl fmt::Display for RedriveRisk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Duplicate(step) => write!(f, "will be discarded as duplicates: they failed after passing `{step}`"),
            Self::PossibleDuplicate(step) => write!(
                f,
                "will be discarded as duplicates if they failed after passing `{step}`, which cannot be determined"
            ),
            Self::Late(step) => write!(f, "are late for `{step}`, and will be dropped if they reach it"),
            Self::BeforeRestore => f.write_str(
                "may be processed twice: they failed before a restore, which repeats the input after its savepoint",
            ),
            Self::Unknown => f.write_str(
                "may be dropped as late or as duplicates: the application's committed offsets are unreadable or have no cutoffs",
            ),
        }
    }
}

/// The event-time steps of an application and the dead-letter records that have passed them.
#[derive(Debug)]
pub struct RedriveCheck {
    application_id: String,
    /// The metadata of the group's offsets; `None` if they could not be read.
    committed: Option<BTreeMap<TopicPartition, CommitMetadata>>,
    /// The stores downstream of each topic; `None` without the topology.
    downstream: Option<BTreeMap<String, BTreeSet<Arc<str>>>>,
    /// The [`DEDUPLICATED_HEADER`] entries of each input record. One input record can fail several times.
    passed: BTreeMap<(TopicPartition, i64), BTreeSet<String>>,
}

impl RedriveCheck {
    /// Creates a check from the metadata of the group's offsets (`None` if unreadable) and, if available, the topology.
    #[must_use]
    pub fn new(
        application_id: &str,
        committed: Option<BTreeMap<TopicPartition, CommitMetadata>>,
        topology: Option<&Topology>,
    ) -> Self {
        RedriveCheck {
            application_id: application_id.to_owned(),
            committed,
            downstream: topology.map(|topology| downstream_stores(application_id, topology)),
            passed: BTreeMap::new(),
        }
    }

    /// Registers a dead-letter record. All of them must be registered before the first is checked.
    pub fn add(&mut self, letter: &FailedRecord) {
        for id in listed(&letter.headers, DEDUPLICATED_HEADER).into_iter().flatten() {
            let origin = (place_in_generation(letter), letter.offset);
            self.passed.entry(origin).or_default().insert(id.to_owned());
        }
    }

    /// Returns the risk of sending a record back, and the headers to send it with. `bypass` lets it through the
    /// deduplication steps that it has passed.
    #[must_use]
    pub fn check(&self, letter: &FailedRecord, bypass: bool) -> (Option<RedriveRisk>, Headers) {
        let mut headers = letter.headers.clone();
        for name in DETAIL_HEADERS {
            headers.remove(name);
        }
        headers.remove(DEDUPLICATED_HEADER);
        headers.remove(BYPASS_HEADER);
        headers.remove(GENERATION_HEADER);
        headers.remove(RESTORE_HEADER);
        let ids = self.passed_ids(letter);
        let steps: BTreeSet<&str> = ids.iter().filter_map(|id| id.split('/').next()).collect();
        let duplicate = steps
            .first()
            .filter(|_| !bypass)
            .map(|step| match ids.contains(&format!("{step}/*")) {
                true => RedriveRisk::PossibleDuplicate((*step).to_owned()),
                false => RedriveRisk::Duplicate((*step).to_owned()),
            });
        if bypass && !ids.is_empty() {
            let value = ids.iter().map(String::as_str).collect::<Vec<_>>().join(" ");
            headers.add(BYPASS_HEADER, Some(value.as_bytes()));
        }
        let failed_after = letter
            .headers
            .last(RESTORE_HEADER)
            .and_then(|header| header.value.as_deref());
        if let Some(marks) = self.restore_of(&letter.place)
            && failed_after != Some(marks.restored_ms.to_string().as_bytes())
        {
            return (Some(RedriveRisk::BeforeRestore), headers);
        }
        (duplicate.or_else(|| self.lateness(letter, &steps)), headers)
    }

    fn restore_of(&self, at: &TopicPartition) -> Option<RestoreMarks> {
        RestoreMarks::of(self.committed.as_ref()?.get(at)?)
    }

    /// Returns whether the last restore has discarded the records that a note of this time lists: those that were sent to an
    /// internal topic after the savepoint.
    #[cfg(feature = "kafka")]
    pub(crate) fn is_undone(&self, note: &crate::redrive_notes::Note, time_ms: i64) -> bool {
        let marks = self.restore_of(&note.at);
        note.at.topic.starts_with(&format!("{}-", self.application_id))
            && marks.is_some_and(|marks| (marks.saved_ms..marks.generation).contains(&time_ms))
    }

    fn passed_ids(&self, letter: &FailedRecord) -> BTreeSet<String> {
        if let Some(ids) = self.passed.get(&(place_in_generation(letter), letter.offset)) {
            return ids.clone();
        }
        if letter.headers.last(DEDUPLICATED_HEADER).is_some() || letter.stage == Some(ErrorStage::Deserialization) {
            return BTreeSet::new();
        }
        // Written without the header: the record may have passed any such step of its task.
        let own = self.committed.as_ref().and_then(|all| all.get(&letter.place));
        let steps = own.into_iter().flat_map(|metadata| metadata.entries.keys());
        let steps = steps.filter_map(|key| key.strip_prefix(DEDUPLICATES_FROM));
        let steps = steps.filter(|step| self.is_downstream(letter, step).unwrap_or(true));
        steps.map(|step| format!("{step}/*")).collect()
    }

    /// Returns whether a record can reach a step; `None` without the topology.
    fn is_downstream(&self, letter: &FailedRecord, step: &str) -> Option<bool> {
        let stores = self.downstream.as_ref()?.get(&*letter.place.topic)?;
        // Each input of a cogroup has a clock named `<store>-<number>`.
        let cogroup = step.rsplit_once('-').filter(|(_, input)| input.parse::<u32>().is_ok());
        Some(stores.contains(step) || cogroup.is_some_and(|(store, _)| stores.contains(store)))
    }

    fn lateness(&self, letter: &FailedRecord, bypassed: &BTreeSet<&str>) -> Option<RedriveRisk> {
        let Some(committed) = &self.committed else {
            return Some(RedriveRisk::Unknown);
        };
        let own = committed.get(&letter.place);
        let mut unknown = None;
        for (place, metadata) in committed {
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
                    if !step.is_empty() && !bypassed.contains(step) && is_in_reach(key, step) {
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
    let feeds = |parent: &NodeDefinition, child: &NodeDefinition| match &parent.kind {
        NodeKind::Sink {
            topic: SinkTopic::Static(topic),
            ..
        } => topics(child).contains(topic),
        _ => child.parents.contains(&parent.name),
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
