//! Finds the records that failed after the savepoint and were redriven to an input. The replay would process them twice.

use std::cmp::Ordering;
use std::ops::Range;

use streams_core_engine::__private::Reach;
use streams_core_record::__private::RestoreMarks;

use super::write::metadata_of;
use super::{InputStart, RestorePlan};
use crate::TopicPartition;
use crate::redrive_notes::{ALL_OFFSETS, Note, Originals};
use crate::runtime::Ranges;
use crate::savepoint::Result;
use crate::savepoint::cluster::{Edge, SaveCluster, list_one};

impl RestorePlan<'_> {
    pub(super) fn check_redriven(&mut self, cluster: &mut dyn SaveCluster) {
        let Some(topic) = &self.options.dead_letters else {
            return;
        };
        if let Err(error) = self.read_notes(cluster, topic) {
            self.blockers.push(format!(
                "cannot check {topic} for redriven records, which would be processed twice: {error}. The check needs Read and \
                 DescribeConfigs; pass --accept-redriven to skip it"
            ));
        }
    }

    fn read_notes(&mut self, cluster: &mut dyn SaveCluster, topic: &str) -> Result<()> {
        let Some(found) = cluster.describe(&[topic])?.remove(topic) else {
            self.note_unknown(topic, "does not exist here");
            return Ok(());
        };
        let at = TopicPartition::new(topic, 0);
        let log = list_one(cluster, &at, Edge::Start)?..list_one(cluster, &at, Edge::End)?;
        let age_ms = cluster.now_ms() - self.index.time_ms;
        if self.starts.values().any(|start| start.is_renumbered) {
            self.note_unknown(topic, "has only the records that were mirrored");
        } else if log.start > 0 && found.retention_ms().is_none_or(|retention_ms| retention_ms < age_ms) {
            self.note_unknown(topic, "has lost records");
        }
        let (mut doubled, mut skipped) = (Originals::default(), Originals::default());
        cluster.read(&Ranges::from([(at, log)]), Reach::Stable, &mut |_, record| {
            let Some(note) = Note::of(record) else { return Ok(()) };
            if self.options.inputs.get(&*note.at.topic) != Some(&InputStart::Own) {
                doubled.add(&note, &self.replayed(&note).unwrap_or_default());
            } else if record.timestamp_ms >= self.index.time_ms {
                skipped.add(&note, &(0..self.unprocessed_from(&note).unwrap_or(i64::MAX)));
            }
            Ok(())
        })?;
        if !doubled.is_empty() {
            self.blockers.push(format!(
                "these records failed after the savepoint and were redriven, so the replay would process both them and their \
                 copies: {doubled}. Restore a savepoint from after the redrive, or pass --accept-redriven"
            ));
        }
        if !skipped.is_empty() {
            self.blockers.push(format!(
                "these records failed before the savepoint and were redriven after it, so --own would skip their copies: \
                 {skipped}. Restore a savepoint from after the redrive, or pass --accept-redriven and send them again"
            ));
        }
        Ok(())
    }

    fn note_unknown(&mut self, topic: &str, cause: &str) {
        self.notes.push(format!(
            "The dead-letter topic {topic} {cause}, so a redrive can go unnoticed. Any record that failed after the savepoint and \
             was redriven is processed twice."
        ));
    }

    /// Returns the first offset that the savepoint has not processed, in the note's generation, unless none is replayed.
    fn unprocessed_from(&self, note: &Note) -> Option<i64> {
        let topic = self.index.topics.iter().find(|topic| *topic.name == *note.at.topic)?;
        let Some(position) = topic.position(note.at.partition) else {
            return Some(0);
        };
        let marks = RestoreMarks::of(&metadata_of(&position.metadata));
        match note.generation.cmp(&marks.map_or(0, |marks| marks.generation)) {
            Ordering::Less => None,
            Ordering::Equal if self.options.inputs.get(&topic.name) == Some(&InputStart::Beginning) => None,
            Ordering::Equal => Some(position.offset),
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
