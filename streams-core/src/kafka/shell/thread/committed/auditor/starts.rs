//! The part of the audit that concerns inputs which start without a committed offset.

use std::sync::Arc;

use super::Auditor;
use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::shell::cluster::Cluster;
use crate::runtime::{CommittedOffset, StartAt};

impl Auditor {
    /// Returns the start offsets that must be committed before any record is processed. Under at-least-once, records in
    /// internal topics would otherwise look like those of a run whose offsets are lost.
    pub(crate) fn first_offsets(&self, starts: &[(TopicPartition, i64)]) -> Vec<CommittedOffset> {
        if !self.writes_ahead() || self.plan.internal_topics().is_empty() {
            return Vec::new();
        }
        let first = |(at, offset): &(TopicPartition, i64)| CommittedOffset {
            topic_partition: at.clone(),
            offset: *offset,
            leader_epoch: -1,
            metadata: CommitMetadata::default().encode().unwrap_or_default(),
        };
        starts
            .iter()
            .filter(|(at, _)| self.missing.contains(at))
            .map(first)
            .collect()
    }

    /// Warns once of each input that has records and starts by `auto.offset.reset`: nothing proves that this is its first
    /// start.
    pub(crate) fn warn_of_resets(
        &mut self,
        cluster: &Cluster,
        places: &[(TopicPartition, StartAt)],
        starts: &[(TopicPartition, i64)],
    ) {
        let is_reset = |at: &&TopicPartition| {
            self.missing.contains(at) && !self.is_new(at) && !self.plan.reads_repartition(&at.topic)
        };
        let reset: Vec<_> = places.iter().map(|(at, _)| at).filter(is_reset).cloned().collect();
        if reset.is_empty() {
            return;
        }
        let ends = cluster.offsets(&reset, OffsetSpec::Latest, Isolation::ReadCommitted);
        let ends = ends.unwrap_or_default();
        for (at, place) in places {
            let end = ends.get(at).copied();
            let start = starts.iter().find(|(known, _)| known == at);
            let Some((_, offset)) = start.filter(|_| reset.contains(at) && end != Some(0)) else {
                continue;
            };
            let policy = match place {
                StartAt::Beginning => "earliest",
                StartAt::End => "latest",
                StartAt::Time(_) => "by_duration",
            };
            if self.recreated.contains(&*at.topic) {
                tracing::warn!(topic_partition = %at, "the input was deleted and created again; reading it from its start");
                continue;
            }
            if self.reset_topics.insert(Arc::clone(&at.topic)) {
                tracing::warn!(
                    topic = %at.topic,
                    "the group has no committed offset; using auto.offset.reset={policy}. This is expected when an \
                     application first reads a topic. If it has read this one before, records will be reprocessed or skipped"
                );
            }
            tracing::info!(topic_partition = %at, offset, end, "starting without a committed offset");
        }
    }
}
