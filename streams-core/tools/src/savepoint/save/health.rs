//! Finds the reasons why an application's state must not become a savepoint. A restore would hide them from the start-up guards.

use std::collections::{BTreeMap, BTreeSet};

use streams_core_engine::__private::{Missing, Survey};
use streams_core_record::__private::{MOVED, MetadataKind, UNFINISHED_RESTORE};

use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::savepoint::cluster::{ClusterGroup, ClusterTopic, Edge, SaveCluster, offset_in, partitions_of};
use crate::savepoint::index::Role;
use crate::savepoint::layout::Layout;
use crate::savepoint::{Result, SavepointError};

/// How long the markers of a commit may take, in milliseconds.
const MARKERS_MS: i64 = 20_000;
const PAUSE_MS: u32 = 200;
const RESTORE_OFFSETS: &str = "run `streams restore-offsets --apply`, or let the application commit first";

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
    let mut defects = BTreeSet::new();
    let mut internal = Vec::new();
    for (name, role) in &layout.topics {
        match topics.get(name) {
            Some(topic) if role.is_internal() => internal.extend(partitions_of(name, topic.settings.partitions)),
            Some(_) => {}
            None => drop(defects.insert(format!(
                "its topic {name} does not exist; use the deployed version's binary"
            ))),
        }
    }
    let ends = cluster.list(&internal, Edge::End)?;
    let mut unread = BTreeSet::new();
    for (at, committed) in &group.offsets {
        if !layout.topics.contains_key(&*at.topic) {
            unread.insert(format!(
                "The offsets of {} are not saved, because the topology does not read it.",
                at.topic
            ));
            continue;
        }
        if MetadataKind::of(&committed.metadata) != MetadataKind::Readable {
            let topic = &at.topic;
            defects.insert(format!(
                "an offset of {topic} has no usable metadata; {RESTORE_OFFSETS}"
            ));
        }
        let metadata = CommitMetadata::decode(&committed.metadata).unwrap_or_default();
        defects.extend(match metadata.successor() {
            None | Some(MOVED) => None,
            Some(UNFINISHED_RESTORE) => Some("a restore has not finished; run it again".to_owned()),
            Some(successor) => Some(format!("it is retired; save {successor} instead")),
        });
        for mark in metadata.changelog_marks() {
            let changelog = layout.changelog_of(mark.store);
            let end = offset_in(&ends, &TopicPartition::new(&*changelog, at.partition));
            if !layout.topics.contains_key(&changelog) {
                let store = mark.store;
                defects.insert(format!(
                    "this topology lacks its store {store}; use the deployed version's binary"
                ));
            } else if mark.is_of_another_topic(topics.get(&changelog).map(|topic| topic.id)) || end < mark.end {
                defects.insert(format!(
                    "{changelog} has lost committed rows; restore an earlier savepoint"
                ));
            }
        }
    }
    notes.extend(unread);
    if group.members.is_empty() {
        internal.retain(|at| layout.topics.get(&*at.topic) == Some(&Role::Repartition));
        for (at, start) in cluster.list(&internal, Edge::Start)? {
            if start > group.offsets.get(&at).map_or(0, |committed| committed.offset) {
                defects.insert(format!("{} was purged beyond its offset; {RESTORE_OFFSETS}", at.topic));
            }
        }
        if let Some(survey) = settled_survey(cluster, i64::MAX)? {
            defects.extend(repair_needed(&survey, i64::MAX));
            let unchecked = survey.skipped().into_keys().chain(survey.unknown());
            notes.extend(unchecked.map(|what| format!("A torn commit would have gone unnoticed in {what}.")));
        }
    }
    Ok(defects.into_iter().collect())
}

/// Probes the latest transactions, and gives those below a position time to get their markers.
pub(super) fn settled_survey(cluster: &mut dyn SaveCluster, end: i64) -> Result<Option<Survey>> {
    let deadline_ms = cluster.now_ms() + MARKERS_MS;
    loop {
        let surveyed = cluster.survey();
        let is_waiting = match &surveyed {
            Ok(Some(survey)) => survey.unfinished().any(|commit| commit.position() < end),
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
