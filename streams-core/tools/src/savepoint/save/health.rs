//! Finds the reasons why an application's state must not become a savepoint. A restore would hide them from the start-up guards.

use std::collections::{BTreeMap, BTreeSet};

use super::cut::read_copies;
use crate::TopicPartition;
use crate::codec::offset_copy::topic_name;
use crate::codec::{CommitMetadata, MOVED, MetadataKind, UNFINISHED_RESTORE};
use crate::runtime::commit_check::{Missing, Survey};
use crate::savepoint::cluster::{
    ClusterGroup, ClusterTopic, Edge, Offsets, SaveCluster, list_one, offset_in, partitions_of,
};
use crate::savepoint::index::Role;
use crate::savepoint::layout::Layout;
use crate::savepoint::{Result, SavepointError};

/// How long the markers of a commit may take, in milliseconds.
const MARKERS_MS: i64 = 20_000;
const PAUSE_MS: u32 = 200;
const USE_DEPLOYED: &str = "use the deployed version's binary";
const RESTORE_OFFSETS: &str = "run `streams restore-offsets --apply`, or let the application commit first";

/// What is known about an application, and what is wrong with it.
struct Inspection<'i> {
    layout: &'i Layout,
    group: &'i ClusterGroup,
    topics: &'i BTreeMap<String, ClusterTopic>,
    /// The end offsets of all its partitions.
    ends: Offsets,
    defects: BTreeSet<String>,
}

/// Returns each defect with its remedy. Adds what a savepoint cannot vouch for to `notes`.
pub(super) fn defects(
    cluster: &mut dyn SaveCluster,
    layout: &Layout,
    group: &ClusterGroup,
    topics: &BTreeMap<String, ClusterTopic>,
    notes: &mut Vec<String>,
) -> Result<Vec<String>> {
    if group.offsets.is_empty() {
        return Ok(vec![format!(
            "it has no committed offsets; check the application id, {RESTORE_OFFSETS}"
        )]);
    }
    let partitions = topics
        .iter()
        .flat_map(|(name, topic)| partitions_of(name, topic.settings.partitions));
    let mut inspection = Inspection {
        layout,
        group,
        topics,
        ends: cluster.list(&Vec::from_iter(partitions), Edge::End)?,
        defects: BTreeSet::new(),
    };
    for (name, role) in &layout.topics {
        if topics.contains_key(name) || is_new_store(role, group) {
            continue;
        }
        inspection
            .defects
            .insert(format!("its topic {name} does not exist; {USE_DEPLOYED}"));
    }
    for topic in BTreeSet::from_iter(group.offsets.keys().map(|at| &*at.topic)) {
        if layout.topics.contains_key(topic) {
            inspection.check_metadata(cluster, topic)?;
        } else {
            notes.push(format!(
                "The offsets of {topic} are not saved, because the topology does not read it."
            ));
        }
    }
    if group.members.is_empty() {
        inspection.check_offsets(cluster)?;
        if let Some(survey) = settled_survey(cluster, i64::MAX)? {
            inspection.defects.extend(repair_needed(&survey, i64::MAX));
            let unchecked = survey.skipped().into_keys().chain(survey.unknown());
            notes.extend(unchecked.map(|what| format!("A torn commit would have gone unnoticed in {what}.")));
        }
    }
    Ok(inspection.defects.into_iter().collect())
}

/// Returns whether the offsets show that a changelog's store has never run, as after the restore of an older savepoint.
fn is_new_store(role: &Role, group: &ClusterGroup) -> bool {
    let all = Vec::from_iter(
        group
            .offsets
            .values()
            .filter_map(|it| CommitMetadata::decode(&it.metadata).ok()),
    );
    let Role::Changelog { store } = role else { return false };
    all.iter().any(CommitMetadata::accounts_for_stores)
        && all
            .iter()
            .flat_map(CommitMetadata::changelog_marks)
            .all(|mark| mark.store != store)
}

impl Inspection<'_> {
    /// Compares the metadata of a topic's offsets with the changelogs.
    fn check_metadata(&mut self, cluster: &mut dyn SaveCluster, topic: &str) -> Result<()> {
        let offsets = Vec::from_iter(self.group.offsets.values().filter(|committed| committed.topic == topic));
        let mut unknown_changelogs = BTreeMap::<String, usize>::new();
        for committed in &offsets {
            if MetadataKind::of(&committed.metadata) == MetadataKind::Damaged {
                self.defects
                    .insert(format!("an offset of {topic} has damaged metadata; {RESTORE_OFFSETS}"));
            }
            let metadata = CommitMetadata::decode(&committed.metadata).unwrap_or_default();
            self.defects.extend(match metadata.successor() {
                None | Some(MOVED) => None,
                Some(UNFINISHED_RESTORE) => Some("a restore has not finished; run it again".to_owned()),
                Some(successor) => Some(format!("it is retired; save {successor} instead")),
            });
            for mark in metadata.changelog_marks() {
                let changelog = self.layout.changelog_of(mark.store);
                let end = offset_in(&self.ends, &TopicPartition::new(&*changelog, committed.partition));
                match self.topics.get(&changelog) {
                    Some(found) if mark.is_of_another_topic(Some(found.id)) || end < mark.end => {
                        self.defects.insert(format!(
                            "{changelog} has lost committed rows; restore an earlier savepoint"
                        ));
                    }
                    Some(_) => {}
                    None => *unknown_changelogs.entry(changelog).or_default() += 1,
                }
            }
        }
        // An idle task still has the mark of a store that was dropped.
        for (changelog, marks) in unknown_changelogs {
            if marks == offsets.len() && !cluster.describe(&[&changelog])?.is_empty() {
                self.defects.insert(format!(
                    "this topology lacks the store of {changelog}; {USE_DEPLOYED}, or delete that topic"
                ));
            }
        }
        Ok(())
    }

    /// Finds offsets of a stopped application that were lost, or set by another program.
    fn check_offsets(&mut self, cluster: &mut dyn SaveCluster) -> Result<()> {
        let role_of = |at: &TopicPartition| self.layout.topics.get(&*at.topic);
        let read = Vec::from_iter(
            self.ends
                .keys()
                .filter(|at| role_of(at).is_some_and(Role::is_read))
                .cloned(),
        );
        let mut doubtful = Vec::new();
        for (at, start) in cluster.list(&read, Edge::Start)? {
            let committed = self.group.offsets.get(&at);
            if role_of(&at) == Some(&Role::Repartition) && start > committed.map_or(0, |committed| committed.offset) {
                self.defects
                    .insert(format!("{} was purged beyond its offset; {RESTORE_OFFSETS}", at.topic));
            }
            let is_own =
                committed.is_some_and(|committed| MetadataKind::of(&committed.metadata) == MetadataKind::Readable);
            if !is_own && offset_in(&self.ends, &at) > 0 {
                doubtful.push(at);
            }
        }
        let copy = TopicPartition::new(topic_name(&self.layout.application_id), 0);
        if doubtful.is_empty() || cluster.describe(&[&copy.topic])?.is_empty() {
            // Without transactions, an application with internal topics commits all its offsets before it processes.
            let has_state = self.layout.topics.values().any(Role::is_internal);
            doubtful.retain(|at| has_state && !self.group.offsets.contains_key(at));
        } else {
            let end = list_one(cluster, &copy, Edge::Stable)?;
            let copies = read_copies(cluster, &copy, end)?
                .finish()
                .map_err(SavepointError::unreadable)?;
            doubtful.retain(|at| copies.get(at).is_some_and(|saved| saved.processed_to() > 0));
        }
        for at in doubtful {
            self.defects.insert(format!(
                "an offset of {} was lost or set manually; {RESTORE_OFFSETS}",
                at.topic
            ));
        }
        Ok(())
    }
}

/// Probes the latest transactions, and gives repairs and those below a position time to get their markers.
pub(super) fn settled_survey(cluster: &mut dyn SaveCluster, end: i64) -> Result<Option<Survey>> {
    let deadline_ms = cluster.now_ms() + MARKERS_MS;
    loop {
        let surveyed = cluster.survey();
        let is_waiting = match &surveyed {
            Ok(Some(survey)) => {
                let may_be_repaired = survey
                    .torn()
                    .any(|commit| Some(commit.position()) < survey.last_repair());
                may_be_repaired || survey.unfinished().any(|commit| commit.position() < end)
            }
            other => matches!(other, Err(Missing::Unavailable(_))),
        };
        if !is_waiting || cluster.now_ms() >= deadline_ms {
            return surveyed.map_err(SavepointError::missing);
        }
        cluster.pause(PAUSE_MS);
    }
}

pub(super) fn repair_needed(survey: &Survey, end: i64) -> Option<String> {
    let mut commits = survey.torn().chain(survey.unfinished());
    let commit = commits.find(|commit| commit.position() < end)?;
    Some(format!(
        "{commit}; stop all instances and run `streams txn repair --apply`"
    ))
}
