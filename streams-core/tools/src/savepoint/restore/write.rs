//! Replaces an application's state. In this order, it can be killed at any point and run again:
//!
//! 1. Keep the present state as a savepoint.
//! 2. Commit offsets which say that a restore is unfinished. No instance starts on those.
//! 3. Recreate the internal topics, and write the records.
//! 4. Commit the real offsets, those of the inputs last.

use std::collections::BTreeMap;

use super::{RestorePlan, RestoreReport};
use crate::codec::{CommitMetadata, MOVED, MetadataKey, Processed, RestoreMarks, UNFINISHED_RESTORE};
use crate::dead_letters::keep_released_losses;
use crate::savepoint::cluster::{ClusterTopic, Edge, Offsets, RestoreCluster, offset_in, partitions_of};
use crate::savepoint::index::{Position, SavedTopic};
use crate::savepoint::save::{Purpose, save};
use crate::savepoint::{OnProgress, Result, SavepointError, chunks};
use crate::topology::cumulative_inputs;
use crate::{GroupOffset, TopicPartition};

const UNRECONCILED: &str = MetadataKey::Unreconciled.text();

/// What was written of one saved partition.
#[derive(Clone, Debug, Default)]
struct Counts {
    /// The saved offset and cursor of its reader.
    read_from: Option<i64>,
    cursor: Option<Processed>,
    rows: i64,
    in_flight: i64,
    /// How many of the records in flight are at or below the two addresses of the cursor.
    through_last: i64,
    through_key: i64,
}

impl Counts {
    fn of(position: Option<&Position>) -> Self {
        Counts {
            read_from: position.map(|position| position.offset),
            cursor: position.and_then(|position| metadata_of(&position.metadata).processed(position.offset)),
            ..Counts::default()
        }
    }

    fn add_in_flight(&mut self, offset: i64) {
        self.in_flight += 1;
        if let Some(cursor) = self.cursor {
            self.through_last += i64::from(offset <= cursor.last.offset);
            self.through_key += i64::from(offset <= cursor.key.1.offset);
        }
    }

    /// Returns the cursor for the copy of the records in flight, which starts at offset 0 and has no gaps.
    fn renumbered_cursor(&self) -> Option<Processed> {
        let mut cursor = self.cursor?;
        cursor.last.offset = self.through_last - 1;
        cursor.key.1.offset = self.through_key - 1;
        Some(cursor)
    }
}

/// The result of writing the records.
#[derive(Default)]
pub(super) struct Written {
    /// By the topic's position in the index, and the partition.
    counts: Vec<Vec<Counts>>,
    topics: BTreeMap<String, ClusterTopic>,
    ends: Offsets,
}

pub(super) fn metadata_of(text: &str) -> CommitMetadata {
    CommitMetadata::decode(text).unwrap_or_default()
}

fn group_offset(at: &TopicPartition, offset: i64, metadata: &CommitMetadata) -> Result<GroupOffset> {
    Ok(GroupOffset {
        topic: at.topic.to_string(),
        partition: at.partition,
        offset,
        leader_epoch: -1,
        metadata: metadata.encode().map_err(SavepointError::unreadable)?,
    })
}

impl RestorePlan<'_> {
    /// Restores the savepoint.
    ///
    /// # Errors
    /// Fails if the target is running or has state that may not be replaced, or if a request fails.
    pub fn apply(mut self, cluster: &mut dyn RestoreCluster, progress: OnProgress<'_>) -> Result<RestoreReport> {
        self.check_target()?;
        let mut report = self.report();
        for topic in &self.taken_over {
            cluster.use_append_time(topic)?;
        }
        if self.has_state {
            let own = self.savepoints.of(self.target);
            let kept = save(cluster, &self.current, &own, Purpose::Replace, progress).map_err(|error| {
                SavepointError::Refused(format!(
                    "cannot keep the present state, so nothing was changed: {error}. If a transaction hangs, run `streams txn \
                     repair`. A restore to a new id with --as does not read that state"
                ))
            })?;
            report.replaced = Some(kept.name);
            own.supersede_after(self.name, self.index.time_ms)?;
        }
        if cluster.group()? != self.group {
            let refusal = "an instance or another command has run; make sure that none does, and try again";
            return Err(SavepointError::Refused(refusal.to_owned()));
        }
        let replaced = self.replace_state(cluster, progress);
        replaced.map_err(|error| SavepointError::Unfinished(Box::new(error)))?;
        report.applied = true;
        Ok(report)
    }

    fn replace_state(&mut self, cluster: &mut dyn RestoreCluster, progress: OnProgress<'_>) -> Result<()> {
        let restored_ms = self.next_restore_ms(cluster.now_ms());
        let markers = self.markers(restored_ms)?;
        cluster.commit(&markers)?;
        for name in self.current_internal_topics() {
            if !self.created.contains_key(name) {
                cluster.delete(name)?;
            }
        }
        let group = cluster.group()?;
        let is_restored = |at: &TopicPartition| self.starts.contains_key(at) || self.created.contains_key(&*at.topic);
        if group.has_topology || !group.offsets.keys().all(is_restored) {
            // For a moment, only the guards against lost offsets keep an instance from starting.
            cluster.delete_group()?;
            cluster.commit(&markers)?;
        }
        for (name, settings) in &self.created {
            cluster.recreate(name, settings)?;
        }
        let written = self.write_records(cluster, progress)?;
        let group = cluster.group()?;
        let is_own = |marker: &GroupOffset| {
            group
                .offsets
                .get(&TopicPartition::new(&*marker.topic, marker.partition))
                == Some(marker)
        };
        if !markers.iter().all(is_own) {
            return Err(SavepointError::Refused(
                "another command has changed the offsets".to_owned(),
            ));
        }
        cluster.restart_history((!self.options.is_subset).then_some(&self.target.lock))?;
        cluster.commit(&self.offsets(&written, restored_ms)?)
    }

    /// Returns whether a metering application may have issued statements on another cluster, and has not been reconciled since.
    pub(super) fn needs_reconcile(&self) -> bool {
        if self.options.is_subset || cumulative_inputs(&self.target.declared).next().is_none() {
            return false;
        }
        let current = self.group.offsets.values().map(|it| metadata_of(&it.metadata));
        let has_moved = current.clone().any(|metadata| metadata.successor() == Some(MOVED));
        let mut all = current.chain(self.index.metadata());
        // A rebuilt cluster can have the id of the lost one, but not its topics.
        self.index.is_foreign(self.target.cluster.as_deref()) == Some(true)
            || self.starts.values().any(|start| start.is_renumbered)
            || has_moved
            || self.evidence.has_run_elsewhere
            || all.any(|metadata| metadata.entries.contains_key(UNRECONCILED))
    }

    /// Instances recognize their outdated local state by this time, so it must exceed that of every earlier restore.
    fn next_restore_ms(&self, now_ms: i64) -> i64 {
        now_ms.max(self.last_restore_ms() + 1)
    }

    /// Returns the time of the last restore that the saved or the present state stems from, or 0.
    pub(super) fn last_restore_ms(&self) -> i64 {
        let saved = self
            .index
            .topics
            .iter()
            .flat_map(|topic| &topic.positions)
            .map(|it| &it.metadata);
        let all = saved.chain(self.group.offsets.values().map(|it| &it.metadata));
        let marks = all.filter_map(|text| RestoreMarks::of(&metadata_of(text)));
        marks.map(|marks| marks.restored_ms).max().unwrap_or(0)
    }

    /// Returns the offsets that keep instances from starting. They name the changelogs to delete, for a second attempt.
    fn markers(&self, restored_ms: i64) -> Result<Vec<GroupOffset>> {
        let mut markers = self.offsets(&Written::default(), restored_ms)?;
        markers.retain(|marker| !self.created.contains_key(&marker.topic));
        for marker in &mut markers {
            // The entries about the whole application stay, because a reset may follow instead of a second attempt.
            let mut metadata = metadata_of(&marker.metadata);
            metadata.entries.retain(|name, _| name.ends_with(':'));
            metadata.retire(UNFINISHED_RESTORE);
            for (name, role) in self
                .current
                .topics
                .iter()
                .filter(|(name, _)| !self.created.contains_key(*name))
            {
                if let Some((store, topic)) = role.store().filter(|_| role.is_internal()).zip(self.existing.get(name)) {
                    metadata.mark_changelog(store, topic.id, 0);
                }
            }
            marker.metadata = metadata.encode().map_err(SavepointError::unreadable)?;
        }
        Ok(markers)
    }

    fn write_records(&mut self, cluster: &mut dyn RestoreCluster, progress: OnProgress<'_>) -> Result<Written> {
        let mut counts = Vec::<Vec<Counts>>::new();
        for topic in &self.index.topics {
            counts.push(
                topic
                    .partitions()
                    .map(|at| Counts::of(topic.position(at.partition)))
                    .collect(),
            );
        }
        chunks::read(
            self.savepoints,
            self.name,
            &self.index,
            "restoring",
            progress,
            |record| {
                let counts = counts
                    .get_mut(record.topic)
                    .and_then(|topic| topic.get_mut(record.partition as usize));
                let Some((route, counts)) = self.routes.get_mut(record.topic).zip(counts) else {
                    return Err(SavepointError::damaged(
                        self.name,
                        "it has a record of an unknown partition",
                    ));
                };
                let is_in_flight = counts.read_from.is_some_and(|offset| record.offset >= offset);
                match (&route.in_flight, &route.rows, &mut route.table) {
                    (Some(topic), ..) if is_in_flight => {
                        counts.add_in_flight(record.offset);
                        cluster.append(topic, record)
                    }
                    (_, Some(topic), None) => {
                        counts.rows += 1;
                        cluster.append(topic, record)
                    }
                    (_, Some(topic), Some(table)) if !is_in_flight => {
                        let Some(row) = table.convert(record)? else {
                            return Ok(());
                        };
                        counts.rows += 1;
                        cluster.append(topic, &row)
                    }
                    _ => Ok(()),
                }
            },
        )?;
        cluster.flush()?;
        let ends = self.expected_ends(&counts);
        for (at, end) in cluster.list(&Vec::from_iter(ends.keys().cloned()), Edge::End)? {
            let expected = offset_in(&ends, &at);
            if end != expected {
                let refusal =
                    format!("{at} ends at offset {end} instead of {expected}; stop whatever else writes to it");
                return Err(SavepointError::Refused(refusal));
            }
        }
        let topics = cluster.describe(&Vec::from_iter(self.created.keys().map(String::as_str)))?;
        Ok(Written { counts, topics, ends })
    }

    fn expected_ends(&self, counts: &[Vec<Counts>]) -> Offsets {
        let mut ends = Offsets::new();
        for (route, counts) in self.routes.iter().zip(counts) {
            for (partition, counts) in (0..).zip(counts) {
                for (topic, records) in [(&route.rows, counts.rows), (&route.in_flight, counts.in_flight)] {
                    let Some(topic) = topic else { continue };
                    let at = TopicPartition::new(&**topic, partition);
                    let first = self.starts.get(&at).map_or(0, |start| start.offset);
                    ends.insert(at, first + records);
                }
            }
        }
        ends
    }

    /// Returns the offsets to commit, those of the inputs last.
    pub(super) fn offsets(&self, written: &Written, restored_ms: i64) -> Result<Vec<GroupOffset>> {
        let cutover_ms = self.index.metadata().filter_map(|metadata| metadata.cutover_ms()).max();
        let needs_reconcile = self.needs_reconcile();
        let mut offsets = Vec::new();
        for (number, topic) in self
            .index
            .topics
            .iter()
            .enumerate()
            .filter(|(_, topic)| topic.role.is_read())
        {
            for (at, offset) in self.first_offsets(topic) {
                let saved = metadata_of(topic.position(at.partition).map_or("", |position| &position.metadata));
                let mut metadata = saved.clone().without_marks();
                if let Some(position) = topic.position(at.partition) {
                    keep_released_losses(&mut metadata, &self.index.application_id, position.offset);
                }
                // The task has yet to read its pending records again.
                metadata
                    .entries
                    .retain(|name, _| !["@read", "@held", UNRECONCILED].contains(&&**name));
                let counts = written
                    .counts
                    .get(number)
                    .and_then(|topic| topic.get(at.partition as usize));
                if let Some(cursor) = counts.and_then(Counts::renumbered_cursor) {
                    metadata.set_processed(cursor, 0);
                }
                metadata.before_reports(|metadata| {
                    if let Some(cutover_ms) = cutover_ms {
                        metadata.set_cutover_ms(cutover_ms);
                    }
                    self.marks(&at, &saved, restored_ms).add_to(metadata);
                    if needs_reconcile {
                        metadata.entries.insert(UNRECONCILED.into(), 1);
                    }
                    metadata.account_for_stores();
                    if self.starts.get(&at).is_some_and(|start| !start.is_renumbered) {
                        for (sink, next_offset) in saved.sink_marks() {
                            metadata.mark_sink(sink, next_offset);
                        }
                    }
                    for mark in saved.changelog_marks() {
                        let changelog = TopicPartition::new(self.target.changelog_of(mark.store), at.partition);
                        if let Some(created) = written.topics.get(&*changelog.topic) {
                            metadata.mark_changelog(mark.store, created.id, offset_in(&written.ends, &changelog));
                        }
                    }
                });
                offsets.push(group_offset(&at, offset, &metadata)?);
            }
        }
        offsets.sort_by_key(|offset| !self.created.contains_key(&offset.topic));
        Ok(offsets)
    }

    fn first_offsets(&self, topic: &SavedTopic) -> Offsets {
        let name = self.name_of(topic);
        if let Some(settings) = self.created.get(&name) {
            return partitions_of(&name, settings.partitions).map(|at| (at, 0)).collect();
        }
        let starts = self.starts.iter().filter(|(at, _)| *at.topic == *name);
        starts.map(|(at, start)| (at.clone(), start.offset)).collect()
    }

    fn marks(&self, at: &TopicPartition, saved: &CommitMetadata, restored_ms: i64) -> RestoreMarks {
        let generation_in = |metadata: &CommitMetadata| RestoreMarks::of(metadata).map_or(0, |marks| marks.generation);
        let current = self
            .group
            .offsets
            .get(at)
            .map_or(0, |it| generation_in(&metadata_of(&it.metadata)));
        let generation = match self.starts.get(at) {
            Some(start) if !start.is_renumbered => generation_in(saved),
            // An earlier restore has moved the application to this mirror.
            Some(_) if current > generation_in(saved) => current,
            _ => restored_ms,
        };
        RestoreMarks {
            restored_ms,
            saved_ms: self.index.time_ms,
            generation,
        }
    }
}
