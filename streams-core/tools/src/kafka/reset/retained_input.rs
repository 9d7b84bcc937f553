//! Determines whether the inputs still have the records from which the state was computed.

use std::collections::{BTreeMap, BTreeSet};

use crate::TopicPartition;
use crate::codec::{CommitMetadata, HistoryMark, MetadataKey, RestoreMarks};
use crate::inspect::ResetPlan;
use crate::kafka::admin::OffsetSpec;
use crate::kafka::errors::ClientErrorKind;
use crate::kafka::mirrored::{Mirrored, metadata_of};
use crate::kafka::upgrade::{Clients, UpgradeError};
use crate::topology::{
    InternalTopicDefaults, Topology, inputs_feeding_stores, inputs_of_state, plan_of, unmatched_patterns,
};
use crate::upgrade::GroupOffset;

/// Metering of 0.1.3 and earlier commits no [`HistoryMark`]. It is recognized by these internal topics.
const METERING_TOPICS: [&str; 2] = ["metering-ledger-changelog", "metering-by-customer-repartition"];

/// The inputs that a topology's state depends on.
#[derive(Clone, Debug)]
pub(super) struct NeededInputs {
    /// Those of which it needs every record, so that they may be neither compacted nor copied.
    pub(super) declared: BTreeSet<String>,
    /// Those whose records reach a store. `None` if patterns select them.
    pub(super) feeding: Option<BTreeSet<String>>,
}

impl NeededInputs {
    pub(super) fn of(topology: &Topology, application_id: &str) -> Self {
        let owned = |topics: BTreeSet<&str>| topics.into_iter().map(str::to_owned).collect();
        let plan = plan_of(topology, application_id, &InternalTopicDefaults::default()).ok();
        let plan = plan.filter(|_| unmatched_patterns(topology).is_empty());
        NeededInputs {
            declared: owned(inputs_of_state(topology)),
            feeding: plan.map(|plan| owned(inputs_feeding_stores(&plan))),
        }
    }
}

/// Returns the offsets that a reset to `starts` commits for an application that has none.
#[must_use]
pub fn first_offsets(starts: &BTreeMap<TopicPartition, i64>) -> Vec<GroupOffset> {
    Vec::from_iter(
        starts
            .iter()
            .map(|(at, offset)| Past::default().offset_after(at, *offset)),
    )
}

/// What an application has committed before a reset.
#[derive(Default)]
pub(super) struct Past {
    offsets: Vec<GroupOffset>,
    /// The metadata of those offsets, or of their copy where the group has lost it.
    metadata: BTreeMap<TopicPartition, CommitMetadata>,
    cutover_ms: Option<i64>,
}

impl Past {
    pub(super) fn read(clients: &Clients, offsets: Vec<GroupOffset>) -> Result<Self, UpgradeError> {
        let mut metadata = BTreeMap::new();
        for offset in &offsets {
            metadata.insert(
                TopicPartition::new(&*offset.topic, offset.partition),
                metadata_of(offset),
            );
        }
        if metadata.is_empty() || metadata.values().any(|found| found.entries.is_empty()) {
            metadata.retain(|_, found| !found.entries.is_empty());
            for (at, saved) in if_permitted(clients.saved_offsets_so_far())? {
                metadata.entry(at).or_insert_with(|| saved.metadata());
            }
        }
        let cutover_ms = metadata.values().filter_map(CommitMetadata::cutover_ms).max();
        Ok(Past {
            offsets,
            metadata,
            cutover_ms,
        })
    }

    /// Returns what a reset commits to start an input at `offset`.
    pub(super) fn offset_after(&self, at: &TopicPartition, offset: i64) -> GroupOffset {
        // This tells the start-up guards that the offsets were moved, and the stores emptied, on purpose.
        let mut metadata = CommitMetadata::default();
        metadata.account_for_stores();
        // The replay must order the history as the first run did.
        if let Some(cutover_ms) = self.cutover_ms {
            metadata.set_cutover_ms(cutover_ms);
        }
        // The records must keep their event ids.
        if let Some(marks) = self.metadata.get(at).and_then(RestoreMarks::of) {
            marks.add_to(&mut metadata);
        }
        // A reset does not bring back the statements that another cluster has issued.
        let unreconciled = MetadataKey::Unreconciled.text();
        if self
            .metadata
            .values()
            .any(|found| found.entries.contains_key(unreconciled))
        {
            metadata.raise(unreconciled, 1);
        }
        GroupOffset {
            topic: at.topic.to_string(),
            partition: at.partition,
            offset,
            leader_epoch: -1,
            metadata: metadata.encode().unwrap_or_default(),
        }
    }

    /// Describes an input of a store whose replay would start at a log start above 0. `feeding` has the inputs of stores, if they
    /// are known.
    pub(super) fn cut_input(
        &self,
        clients: &Clients,
        plan: &ResetPlan,
        feeding: Option<&BTreeSet<String>>,
    ) -> Result<Option<String>, UpgradeError> {
        let is_marked = |metadata: &CommitMetadata| metadata.changelog_marks().next().is_some();
        let is_changelog = |topic: &String| topic.ends_with("-changelog");
        if !self.metadata.values().any(is_marked) && !plan.deleted_topics.iter().any(is_changelog) {
            return Ok(None);
        }
        let mut replayed = BTreeMap::new();
        for moved in &plan.offsets {
            if moved.to > 0 && feeding.is_none_or(|feeding| feeding.contains(&moved.topic)) {
                replayed.insert(TopicPartition::new(&*moved.topic, moved.partition), moved.to);
            }
        }
        if replayed.is_empty() {
            return Ok(None);
        }
        let partitions = Vec::from_iter(replayed.keys().cloned());
        for (at, start) in clients.offsets(&partitions, OffsetSpec::Earliest)? {
            // A reset to a time finds a later offset if the log still reaches back before that time.
            if replayed.get(&at).is_some_and(|offset| *offset <= start) {
                return Ok(Some(deleted_below(&at, start)));
            }
        }
        Ok(None)
    }

    /// Describes why the state cannot be computed again, if an input of which it needs every record may be incomplete. `declared`
    /// has those inputs, if the topology is known.
    pub(super) fn missing_history(
        &self,
        clients: &Clients,
        plan: &ResetPlan,
        declared: Option<&BTreeSet<String>>,
    ) -> Result<Option<String>, UpgradeError> {
        let marked = self
            .metadata
            .iter()
            .filter(|(_, found)| HistoryMark::of(found).is_some());
        let mut needed = BTreeSet::from_iter(marked.map(|(at, _)| &*at.topic));
        if let Some(declared) = declared {
            needed = declared.iter().map(String::as_str).collect();
        } else if needed.is_empty() && is_metering(plan) {
            needed.extend(plan.offsets.iter().map(|offset| &*offset.topic));
            if needed.is_empty() {
                let cause =
                    "the inputs are unknown, so they cannot be checked without --lock or the application's binary";
                return Ok(Some(cause.to_owned()));
            }
        }
        let partitions = clients.partitions_of(needed.iter().copied())?;
        if partitions.is_empty() {
            return Ok(None);
        }
        let is_mirror = if_permitted(Mirrored::find(clients, &self.offsets))?.is_some();
        for (at, start) in clients.offsets(&partitions, OffsetSpec::Earliest)? {
            let metadata = self.metadata.get(&at);
            if start > 0 {
                return Ok(Some(deleted_below(&at, start)));
            }
            if metadata.and_then(HistoryMark::of) == Some(HistoryMark::EarlierTopic) {
                return Ok(Some(format!(
                    "{} has replaced another input, whose records it lacks",
                    at.topic
                )));
            }
            if is_mirror
                || metadata
                    .and_then(RestoreMarks::of)
                    .is_some_and(|marks| marks.generation != 0)
            {
                return Ok(Some(format!(
                    "{at} is a copy, which starts at offset 0 even if the original had lost records"
                )));
            }
        }
        for topic in BTreeSet::from_iter(partitions.iter().map(|at| &*at.topic)) {
            let configs = if_permitted(
                clients
                    .admin
                    .describe_configs(topic, clients.timeout_ms)
                    .map_err(Into::into),
            )?;
            let policy = configs.get("cleanup.policy").and_then(|config| config.value.as_deref());
            if policy.is_some_and(|policy| policy.contains("compact")) {
                return Ok(Some(format!("{topic} is compacted")));
            }
        }
        Ok(None)
    }
}

fn deleted_below(at: &TopicPartition, start: i64) -> String {
    format!("the records of {at} below offset {start} were deleted")
}

fn is_metering(plan: &ResetPlan) -> bool {
    let names = METERING_TOPICS.map(|name| format!("{}-{name}", plan.application_id));
    names
        .iter()
        .any(|name| plan.deleted_topics.contains(name) || plan.doubtful_topics.contains(name))
}

/// A reset does not need permission to read the copy of the offsets or the inputs' settings.
fn if_permitted<T: Default>(result: Result<T, UpgradeError>) -> Result<T, UpgradeError> {
    match result {
        Err(UpgradeError::Topics(error)) if matches!(error.kind, ClientErrorKind::Denied(_)) => Ok(T::default()),
        Err(error @ UpgradeError::Read { .. }) => {
            tracing::warn!(%error, "the reset ignores the copy of the offsets");
            Ok(T::default())
        }
        result => result,
    }
}
