//! Finds the redriven records that a replay does not handle by itself: those in repartition topics, and those that a release
//! before 0.2.0 has sent.

use crate::TopicPartition;
use crate::codec::RestoreMarks;
use crate::config::StreamsConfig;
use crate::dead_letters::RedriveNotes;
use crate::inspect::ResetPlan;
use crate::kafka::group::offsets_so_far;
use crate::kafka::mirrored::metadata_of;
use crate::kafka::upgrade::{Clients, UpgradeError};
use crate::redrive_notes::{ALL_OFFSETS, Note, Originals};
use crate::runtime::Ranges;
use crate::topology::{Topology, repartition_topic_names, replay_options};

/// Makes a replay of the live application's input repeat the redrives of repartitioned records. Those that the topology already
/// has are kept.
#[must_use]
pub fn with_live_redrives(mut topology: Topology, live: &StreamsConfig) -> Topology {
    if repartition_topic_names(&topology).next().is_none() {
        return topology;
    }
    let topic = live.effective_dead_letter_topic();
    let mut notes = RedriveNotes::clone(&replay_options(&mut topology).redrives);
    let read = Clients::new(live, "redrive").and_then(|clients| {
        clients.read(&clients.behind(&[&topic], &[])?, |_, record| {
            notes.read(&record.headers.collect());
            Ok(())
        })
    });
    // A replay needs no permission on the dead-letter topic.
    if let Err(error) = read {
        tracing::warn!(topic, %error, "cannot check for records that were redriven to a repartition topic, which the replay can drop again");
    }
    replay_options(&mut topology).redrives = notes.into();
    topology
}

/// Names the records in these ranges of an application's inputs that a release before 0.2.0 has redriven, if there are any.
#[must_use]
pub fn redriven_in(config: &StreamsConfig, ranges: &Ranges) -> Option<String> {
    let topic = config.effective_dead_letter_topic();
    match find(config, &topic, ranges) {
        Ok(found) => (!found.is_empty()).then(|| found.to_string()),
        // A replay needs no permission on the dead-letter topic.
        Err(error) => {
            tracing::warn!(topic, %error, "cannot check for records that a release before 0.2.0 has redriven, which a replay processes twice");
            None
        }
    }
}

/// Like [`redriven_in`], for the input that is processed again after a reset.
#[must_use]
pub fn redriven_after_reset(config: &StreamsConfig, plan: &ResetPlan) -> Option<String> {
    let mut ranges = Ranges::new();
    for moved in &plan.offsets {
        ranges.insert(TopicPartition::new(&*moved.topic, moved.partition), moved.to..i64::MAX);
    }
    redriven_in(config, &ranges)
}

fn find(config: &StreamsConfig, topic: &str, ranges: &Ranges) -> Result<Originals, UpgradeError> {
    let clients = Clients::new(config, "redrive")?;
    let offsets = offsets_so_far(&clients.target).unwrap_or_default();
    let (mut starts, mut found) = (clients.behind(&[topic], &[])?, Originals::default());
    starts.retain(|(at, _)| at.partition == 0);
    clients.read(&starts, |_, record| {
        if Note::hides_copies(&record) {
            found.add_unknown(record.offset);
        } else if let Some(note) = Note::of(&record).filter(|note| !note.is_routed)
            && let Some(range) = ranges.get(&note.at)
        {
            let own = offsets
                .iter()
                .find(|it| *it.topic == *note.at.topic && it.partition == note.at.partition);
            let marks = own.and_then(|offset| RestoreMarks::of(&metadata_of(offset)));
            // Offsets from before a move cannot be compared with the range.
            let is_comparable = marks.is_none_or(|marks| marks.generation == note.generation);
            found.add(&note, if is_comparable { range } else { &ALL_OFFSETS });
        }
        Ok(())
    })?;
    Ok(found)
}
