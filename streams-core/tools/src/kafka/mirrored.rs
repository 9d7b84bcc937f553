//! Recognizes an application's offsets and internal topics that a tool such as `MirrorMaker` has copied from another cluster.

use std::collections::BTreeSet;

use streams_core_record::murmur2::murmur2;

use super::group::cluster_metadata;
use super::upgrade::{Clients, UpgradeError};

use crate::TopicPartition;
use crate::codec::offset_copy::{short_id, topic_name};
use crate::codec::{CommitMetadata, MetadataKey, RestoreMarks};
use crate::config::StreamsConfig;
use crate::topics::changelog_topic;
use crate::topology::is_repartition_name;
use crate::upgrade::GroupOffset;

/// The start of the name of a mark that ties an offset to its topic.
pub const TOPIC_MARK: &str = MetadataKey::Topic.text();

/// Returns the start of the name that the marks of a topic have in a cluster.
#[must_use]
pub fn topic_mark_prefix(cluster_id: &str, topic: &str) -> String {
    format!(
        "{TOPIC_MARK}{:08x}:",
        murmur2(format!("{cluster_id}:{topic}").as_bytes())
    )
}

/// Evidence that the cluster is a mirror of the one on which the application ran.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mirrored {
    /// The offset of this input was committed on another cluster.
    Offset(TopicPartition),
    /// This topic has the copy of the offsets of another cluster.
    Copy(String),
}

impl Mirrored {
    /// Finds an offset from another cluster that the changelogs here do not belong to. `id_of` returns a changelog's id.
    pub fn in_offsets(
        application_id: &str,
        cluster_id: &str,
        offsets: &[GroupOffset],
        id_of: impl Fn(&str) -> Option<[u8; 16]>,
    ) -> Option<Self> {
        let all = Vec::from_iter(offsets.iter().map(metadata_of));
        if cluster_id.is_empty() || all.iter().any(|metadata| metadata.successor().is_some()) {
            return None;
        }
        let has_state_here = all.iter().flat_map(CommitMetadata::changelog_marks).any(|mark| {
            let id = id_of(&changelog_topic(application_id, mark.store));
            id.is_some() && !mark.is_of_another_topic(id)
        });
        let restored_ms = |metadata: &CommitMetadata| RestoreMarks::of(metadata).map(|marks| marks.restored_ms);
        let last_restore_ms = all.iter().filter_map(restored_ms).max();
        // Java copies marks between the inputs of a task.
        let own = BTreeSet::from_iter(
            offsets
                .iter()
                .map(|offset| topic_mark_prefix(cluster_id, &offset.topic)),
        );
        let is_own = |name: &str| own.contains(name.trim_end_matches(|digit| digit != ':'));
        for (offset, metadata) in offsets.iter().zip(&all) {
            let marks = Vec::from_iter(metadata.entries.keys().filter(|name| name.starts_with(TOPIC_MARK)));
            let is_foreign = !marks.is_empty() && !marks.iter().any(|name| is_own(name));
            // A mirror that is still running can overwrite the offsets of a restore.
            let fits_state = has_state_here && restored_ms(metadata) == last_restore_ms;
            if is_foreign && !fits_state && !is_repartition_name(application_id, &offset.topic) {
                return Some(Mirrored::Offset(TopicPartition::new(&*offset.topic, offset.partition)));
            }
        }
        None
    }

    /// Finds a copy of the offsets whose records were written to another topic.
    ///
    /// # Errors
    /// Fails if a broker request fails.
    pub fn in_copy(clients: &Clients, offsets: &[GroupOffset]) -> Result<Option<Self>, UpgradeError> {
        let at = TopicPartition::new(topic_name(&clients.config.application_id), 0);
        let Some(id) = clients.topic_ids([&at].into_iter())?.into_values().next().map(short_id) else {
            return Ok(None);
        };
        if offsets.iter().any(|offset| metadata_of(offset).is_copied_to(id)) {
            return Ok(None);
        }
        let copies = clients.saved_offsets_so_far()?;
        let ids = clients.topic_ids(copies.keys())?;
        // Only one of the two ids differs if an input, or the copy of a running application, was recreated.
        let is_foreign = copies.iter().any(|(input, saved)| {
            !saved.metadata().is_copied_to(id)
                && ids.get(&*input.topic).is_some_and(|id| saved.is_of_another_topic(*id))
        });
        Ok(is_foreign.then(|| Mirrored::Copy(at.topic.to_string())))
    }

    /// Searches for both kinds of evidence.
    ///
    /// # Errors
    /// Fails if a broker request fails.
    pub fn find(clients: &Clients, offsets: &[GroupOffset]) -> Result<Option<Self>, UpgradeError> {
        if let Some(found) = Self::in_copy(clients, offsets)? {
            return Ok(Some(found));
        }
        let application_id = &clients.config.application_id;
        let mut changelogs = BTreeSet::new();
        for metadata in offsets.iter().map(metadata_of) {
            for mark in metadata.changelog_marks() {
                changelogs.insert(TopicPartition::new(changelog_topic(application_id, mark.store), 0));
            }
        }
        let ids = clients.topic_ids(changelogs.iter())?;
        let cluster_id = cluster_metadata(&clients.target, &[], false)?
            .cluster_id
            .unwrap_or_default();
        Ok(Self::in_offsets(application_id, &cluster_id, offsets, |topic| {
            ids.get(topic).copied()
        }))
    }

    /// Returns the problem and its consequence.
    #[must_use]
    pub fn reason(&self) -> String {
        match self {
            Mirrored::Offset(at) => format!(
                "the committed offset of {at} was copied from another cluster, for example by MirrorMaker. The state here does \
                 not belong to it, so the stores would miss records"
            ),
            Mirrored::Copy(topic) => format!(
                "the internal topic {topic} was copied from another cluster, for example by MirrorMaker. A mirror has other \
                 offsets and no transactions, so the internal topics and the group's offsets do not belong together"
            ),
        }
    }

    /// Returns what must be done before a restore or a reset.
    #[must_use]
    pub fn first_step(&self) -> String {
        let exclude = "exclude the application's group and internal topics from the mirror";
        match self {
            Mirrored::Offset(_) => exclude.to_owned(),
            Mirrored::Copy(topic) => {
                format!("{exclude} (an application without stores starts once {topic} is deleted)")
            }
        }
    }
}

/// Returns the offsets in an application's copy, without waiting for open transactions.
///
/// # Errors
/// Fails if a broker request fails.
pub fn copied_offsets(config: &StreamsConfig) -> Result<Vec<GroupOffset>, UpgradeError> {
    let copies = Clients::new(config, "audit")?.saved_offsets_so_far()?;
    let offsets = copies.into_iter().map(|(at, saved)| GroupOffset {
        topic: at.topic.to_string(),
        partition: at.partition,
        offset: saved.offset,
        leader_epoch: -1,
        metadata: saved.metadata().encode().unwrap_or_default(),
    });
    Ok(offsets.collect())
}

pub(super) fn metadata_of(offset: &GroupOffset) -> CommitMetadata {
    CommitMetadata::decode(&offset.metadata).unwrap_or_default()
}
