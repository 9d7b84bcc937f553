//! The part of the audit that concerns inputs which were deleted and created again.

use std::collections::BTreeSet;

use streams_state::InputHistory;

use super::Auditor;
use crate::codec::offset_copy::SavedOffsets;
use crate::error::Error;
use crate::kafka::admin::AdminClient;
use crate::kafka::shell::cluster::Cluster;
use crate::kafka::shell::thread::committed::Committed;
use crate::kafka::shell::thread::committed::topic_ids::remove_marks;
use crate::record::GroupOffset;
use crate::runtime::{CommittedOffset, StreamThreadCore, blame_recreated_input, restart_for_recreated_input};
use crate::topology::TopologyPlan;

/// Returns whether the application reads a topic that is not one of its repartition topics.
pub(super) fn is_input(plan: &TopologyPlan, topic: &str) -> bool {
    plan.subtopologies
        .iter()
        .any(|sub| sub.source_topics.contains_key(topic))
        && !plan.reads_repartition(topic)
}

impl Auditor {
    /// Restarts the tasks if an input was recreated. `metadata_responses` counts those of the consumer, if it has fetched
    /// anything.
    pub(crate) fn watch_inputs(
        &mut self,
        admin: &AdminClient,
        metadata_responses: Option<u64>,
        core: &mut StreamThreadCore,
    ) {
        if let Some(responses) = metadata_responses {
            self.ids.compare(admin, responses);
        }
        for (topic, id) in self.ids.take_changed() {
            tracing::warn!(
                topic,
                "an input was deleted and created again; the records of the deleted topic that were not processed are lost"
            );
            self.topics.entry(topic.clone()).and_modify(|facts| facts.id = id);
            self.committing.clear();
            restart_for_recreated_input(core, &topic);
            self.recreated.insert(topic);
        }
    }

    /// Adds its topic's id to each offset of a commit.
    pub(crate) fn mark_topics(&self, offsets: &mut [CommittedOffset]) {
        offsets.iter_mut().for_each(|offset| self.ids.mark(offset));
    }

    /// Removes those marks from offsets that were read.
    pub(crate) fn unmark_topics(committed: &mut [Committed]) {
        let found = committed.iter_mut().filter_map(|(_, found)| found.as_mut());
        found.for_each(|(_, metadata)| remove_marks(metadata));
    }

    pub(super) fn is_stale(&self, (at, found): &Committed) -> bool {
        (found.as_ref()).is_some_and(|(offset, metadata)| self.ids.is_stale(&at.topic, *offset, metadata))
    }

    /// Removes the offsets of deleted topics, and returns the names of those topics.
    pub(super) fn remove_stale(&self, offsets: &mut Vec<GroupOffset>) -> BTreeSet<String> {
        let is_stale = |found: &mut GroupOffset| self.ids.is_stale(&found.topic, found.offset, &found.metadata);
        offsets.extract_if(.., is_stale).map(|found| found.topic).collect()
    }

    /// Returns the inputs without offsets for which the history or the copy has another topic id.
    pub(super) fn replaced_inputs(
        &self,
        offsets: &[GroupOffset],
        history: Option<&InputHistory>,
        copies: &SavedOffsets,
    ) -> BTreeSet<String> {
        let is_replaced = |topic: &str, id| {
            let mut copies = copies.iter().filter(|(at, _)| *at.topic == *topic);
            history.is_some_and(|history| history.knows_another(topic, id))
                || copies.any(|(_, copy)| copy.is_of_another_topic(id))
        };
        let topics = self.topics.iter().filter(|(topic, facts)| {
            is_input(&self.plan, topic)
                && offsets.iter().all(|found| found.topic != **topic)
                && is_replaced(topic, facts.id)
        });
        topics.map(|(topic, _)| topic.clone()).collect()
    }

    /// Completes an error about missing input or offsets with what one task cannot know.
    pub(crate) fn explain(&self, mut error: Box<Error>, cluster: &Cluster, core: &StreamThreadCore) -> Box<Error> {
        if let Some(gap) = core.refused_gap() {
            self.name_all_gaps(&mut error, cluster, gap);
        } else if let Some(topic) = self.recreated.first() {
            blame_recreated_input(core, &mut error, topic);
        }
        error
    }
}
