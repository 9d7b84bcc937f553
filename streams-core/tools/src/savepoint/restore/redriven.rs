//! Finds the redriven records that a restore would skip, or would process twice because their copies have no route.

use std::cmp::Ordering;
use std::ops::Range;

use super::write::metadata_of;
use super::{InputStart, RestorePlan};
use crate::TopicPartition;
use crate::codec::RestoreMarks;
use crate::redrive_notes::{ALL_OFFSETS, Note, Originals};
use crate::runtime::Ranges;
use crate::runtime::commit_check::Reach;
use crate::savepoint::Result;
use crate::savepoint::cluster::{Edge, SaveCluster, list_one};
use crate::savepoint::index::Role;

/// What the dead-letter topic shows.
#[derive(Default)]
pub(super) struct Redrives {
    pub(super) doubled: Originals,
    /// Those whose copies are in a topic that only the application writes.
    pub(super) skipped: Originals,
    /// Those whose copies are in a repartition topic.
    pub(super) undone: Originals,
    /// Why the topic may lack some redrives.
    pub(super) incomplete: Option<&'static str>,
    /// Why it cannot be read.
    pub(super) failure: Option<String>,
}

impl RestorePlan<'_> {
    pub(super) fn find_redrives(&self, cluster: &mut dyn SaveCluster) -> Redrives {
        let mut redrives = Redrives::default();
        if let Some(topic) = &self.options.dead_letters
            && let Err(error) = self.read_notes(cluster, topic, &mut redrives)
        {
            redrives.failure = Some(error.to_string());
        }
        redrives
    }

    fn read_notes(&self, cluster: &mut dyn SaveCluster, topic: &str, redrives: &mut Redrives) -> Result<()> {
        let Some(found) = cluster.describe(&[topic])?.remove(topic) else {
            redrives.incomplete = Some("does not exist here");
            return Ok(());
        };
        let at = TopicPartition::new(topic, 0);
        let log = list_one(cluster, &at, Edge::Start)?..list_one(cluster, &at, Edge::End)?;
        let age_ms = self.now_ms - self.index.time_ms;
        if self.starts.values().any(|start| start.is_renumbered) {
            redrives.incomplete = Some("has only the records that were mirrored");
        } else if log.start > 0 && found.retention_ms().is_none_or(|retention_ms| retention_ms < age_ms) {
            redrives.incomplete = Some("has lost records");
        }
        cluster.read(&Ranges::from([(at, log)]), Reach::Stable, &mut |_, record| {
            if Note::hides_copies(record) {
                redrives.doubled.add_unknown(record.offset);
            }
            let Some(mut note) = Note::of(record) else {
                return Ok(());
            };
            if let Some(new) = self.options.renames.get(&*note.at.topic) {
                note.at.topic = new.as_str().into();
            }
            let (is_newer, mut topics) = (record.timestamp_ms >= self.index.time_ms, self.index.topics.iter());
            let read_to = self.unprocessed_from(&note).unwrap_or(i64::MAX);
            if topics.any(|it| *it.name == *note.at.topic && matches!(it.role, Role::Repartition)) {
                note.retain_before(if is_newer { read_to } else { 0 });
                redrives.undone.add(&note, &ALL_OFFSETS);
            } else if self.options.inputs.get(&*note.at.topic) != Some(&InputStart::Own) {
                let replayed = self.replayed(&note).filter(|_| !note.is_routed);
                redrives.doubled.add(&note, &replayed.unwrap_or_default());
            } else if is_newer {
                redrives.skipped.add(&note, &(0..read_to));
            }
            Ok(())
        })
    }

    /// Returns the first offset that the savepoint has not processed, in the note's generation, unless none is replayed.
    fn unprocessed_from(&self, note: &Note) -> Option<i64> {
        let topic = self.index.topics.iter().find(|topic| *topic.name == *note.at.topic)?;
        let Some(position) = topic.position(note.at.partition) else {
            return Some(0);
        };
        let metadata = metadata_of(&position.metadata);
        let (marks, cursor) = (RestoreMarks::of(&metadata), metadata.cursor(position.offset));
        match note.generation.cmp(&marks.map_or(0, |marks| marks.generation)) {
            Ordering::Less => None,
            Ordering::Equal if self.options.inputs.get(&topic.name) == Some(&InputStart::Beginning) => None,
            Ordering::Equal => Some(cursor.map_or(position.offset, |cursor| cursor.read_to)),
            Ordering::Greater => Some(0),
        }
    }

    /// Returns the offsets that the application will process again, in the note's generation.
    fn replayed(&self, note: &Note) -> Option<Range<i64>> {
        let (start, first) = (self.starts.get(&note.at)?, self.unprocessed_from(note)?);
        Some(if start.is_renumbered {
            first..ALL_OFFSETS.end
        } else {
            start.offset..start.log.end
        })
    }
}
