//! Restores a group's offsets from the copy that exactly-once applications keep in `<application.id>-committed-offsets`.

use std::collections::{BTreeMap, BTreeSet};

use super::admin::OffsetSpec;
use super::errors::ClientErrorKind;
use super::upgrade::{Clients, Topics as _, UpgradeError};
use crate::TopicPartition;
use crate::codec::offset_copy::{CopyReader, SavedOffsets, topic_name};
use crate::codec::{CodecError, MetadataKind};
use crate::config::StreamsConfig;
use crate::inspect::{MovedOffset, ResetPlan};
use crate::topology::is_repartition_name;
use crate::upgrade::GroupOffset;

/// A tool that restores the offsets of an application whose group was deleted, has expired, or had its offsets set
/// manually. Offsets that the application has committed itself are kept, unless their metadata is damaged. Stop all instances first.
///
/// # Example
/// ```no_run
/// use streams_core::config::StreamsConfig;
/// use streams_core::kafka::restore_offsets::{RestoreError, RestoreOffsets};
/// # fn run() -> Result<(), RestoreError> {
/// let restore = RestoreOffsets::new(StreamsConfig::new("billing", "localhost:9092"));
/// println!("{:?}", restore.plan()?); // changes nothing
/// restore.apply()?;
/// # Ok(()) }
/// ```
#[derive(Clone, Debug)]
pub struct RestoreOffsets {
    config: StreamsConfig,
}

/// The reason why offsets cannot be restored.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum RestoreError {
    /// A broker request failed, or instances are running.
    #[error(transparent)]
    Brokers(#[from] UpgradeError),
    /// The topic is missing or empty.
    #[error(
        "found no copy of the offsets in {0}. An application writes it under exactly_once_v2, if it may create and write the \
         topic. Check application.id; otherwise set the offsets manually, use `streams savepoint restore`, or \
         process all input again with `streams reset`"
    )]
    NoCopy(String),
    /// The topic has a record that this version cannot read.
    #[error("cannot read the copy of the offsets: {0}. Use the version of `streams` that belongs to the application")]
    Unreadable(#[from] CodecError),
    /// The topics have changed since the copy was written.
    #[error(
        "the copy of the offsets is outdated: {0}. Restoring it would skip or repeat records. Set the offsets manually, \
         use `streams savepoint restore`, or process all input again with `streams reset`"
    )]
    Outdated(String),
}

impl RestoreOffsets {
    /// Creates the tool for the application with these settings.
    #[must_use]
    pub fn new(config: StreamsConfig) -> Self {
        RestoreOffsets { config }
    }

    /// Returns the offsets that [`apply`](Self::apply) would set, without changing anything.
    ///
    /// # Errors
    /// Fails if instances are running, a broker request fails, or there is no usable copy.
    pub fn plan(&self) -> Result<Vec<MovedOffset>, RestoreError> {
        self.run(false)
    }

    /// Sets the offsets with their metadata, and returns them.
    ///
    /// # Errors
    /// As [`plan`](Self::plan).
    pub fn apply(&self) -> Result<Vec<MovedOffset>, RestoreError> {
        self.run(true)
    }

    fn run(&self, applies: bool) -> Result<Vec<MovedOffset>, RestoreError> {
        let clients = Clients::new(&self.config, "restore-offsets")?;
        let group = clients.whole_group()?;
        let mut copies = clients.saved_offsets()?;
        if copies.is_empty() {
            return Err(RestoreError::NoCopy(topic_name(&self.config.application_id)));
        }
        for found in &group.offsets {
            let at = TopicPartition::new(&*found.topic, found.partition);
            match MetadataKind::of(&found.metadata) {
                MetadataKind::Readable | MetadataKind::Foreign => drop(copies.remove(&at)),
                MetadataKind::Damaged if copies.get(&at).is_some_and(|saved| saved.offset < found.offset) => {
                    let cause = format!("the group has since committed offset {} of {at}", found.offset);
                    return Err(RestoreError::Outdated(cause));
                }
                MetadataKind::Absent | MetadataKind::Damaged => {}
            }
        }
        // The offsets of a topic are deleted with it.
        let ids = clients.topic_ids(copies.keys())?;
        copies.retain(|at, saved| ids.get(&*at.topic).is_some_and(|id| !saved.is_of_another_topic(*id)));
        clients.check_inputs(&copies)?;
        clients.check_changelogs(&copies)?;
        let mut offsets = Vec::new();
        for (at, saved) in &copies {
            offsets.push(GroupOffset {
                topic: at.topic.to_string(),
                partition: at.partition,
                offset: saved.offset,
                leader_epoch: -1,
                metadata: saved.metadata().encode()?,
            });
        }
        if applies {
            clients.set_offsets(&offsets)?;
        }
        let targets = offsets.into_iter().map(|at| (at.topic, at.partition, at.offset));
        Ok(ResetPlan::moves(&group.offsets, &Vec::from_iter(targets)))
    }
}

impl Clients {
    /// Reads the copy of the application's offsets, which is empty if its topic does not exist. Waits for open transactions.
    fn saved_offsets(&self) -> Result<SavedOffsets, RestoreError> {
        let mut starts = self.behind(&[&topic_name(&self.config.application_id)], &[])?;
        starts.retain(|(at, _)| at.partition == 0);
        let partitions = Vec::from_iter(starts.iter().map(|(at, _)| at.clone()));
        let ends = self.offsets(&partitions, OffsetSpec::Latest)?;
        match starts.into_iter().zip(ends).next() {
            Some(((_, start), (_, end))) => self.read_saved_offsets(start..end),
            None => Ok(SavedOffsets::new()),
        }
    }

    /// Reads the copy without waiting for open transactions. One that is missing or cannot be decoded is empty.
    pub(super) fn saved_offsets_so_far(&self) -> Result<SavedOffsets, UpgradeError> {
        let mut at = self.partitions_of([&*topic_name(&self.config.application_id)].into_iter())?;
        at.truncate(1);
        if at.is_empty() {
            return Ok(SavedOffsets::new());
        }
        let offset = |which| {
            let listed = self
                .admin
                .list_offsets(&at, which, super::admin::Isolation::ReadCommitted, self.timeout_ms);
            listed.map(|listed| listed.first().map_or(0, |(_, found)| found.offset))
        };
        match self.read_saved_offsets(offset(OffsetSpec::Earliest)?..offset(OffsetSpec::Latest)?) {
            Err(RestoreError::Brokers(error)) => Err(error),
            read => Ok(read.unwrap_or_default()),
        }
    }

    /// Reads this range of the copy.
    pub fn read_saved_offsets(&self, range: std::ops::Range<i64>) -> Result<SavedOffsets, RestoreError> {
        let at = TopicPartition::new(topic_name(&self.config.application_id), 0);
        let (mut reader, mut result) = (CopyReader::default(), Ok(()));
        let isolation = super::admin::Isolation::ReadCommitted;
        self.read_between(&[(at, range.start)], &[range.end], isolation, |_, record| {
            result = reader.read(record.key.unwrap_or_default(), record.value.unwrap_or_default());
            Ok(result.is_ok())
        })?;
        Ok(result.and_then(|()| reader.finish())?)
    }

    /// Deletes the copy after a tool has changed the offsets. The application writes a new one when it starts.
    pub(super) fn delete_saved_offsets(&self) -> Result<(), UpgradeError> {
        let topic = topic_name(&self.config.application_id);
        match self.partitions_of([&*topic].into_iter()) {
            // A principal that may not see the topic has not created it either.
            Err(UpgradeError::Topics(error)) if matches!(error.kind, ClientErrorKind::Denied(_)) => Ok(()),
            Ok(partitions) if partitions.is_empty() => Ok(()),
            found => found.and_then(|_| self.delete_everywhere(&topic)),
        }
    }

    /// Returns the ids of those topics that exist.
    pub(super) fn topic_ids<'p>(
        &self,
        partitions: impl Iterator<Item = &'p TopicPartition>,
    ) -> Result<BTreeMap<String, [u8; 16]>, UpgradeError> {
        let names = Vec::from_iter(BTreeSet::from_iter(partitions.map(|at| &*at.topic)));
        let mut ids = BTreeMap::new();
        for (name, topic) in self.admin.describe_topics(&names, self.timeout_ms)? {
            match topic {
                Ok(topic) => drop(ids.insert(name, topic.topic_id)),
                Err(error) if error.kind == ClientErrorKind::UnknownTopic => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(ids)
    }

    /// Fails if an input was truncated, or if a repartition topic was purged beyond the copy.
    fn check_inputs(&self, copies: &SavedOffsets) -> Result<(), RestoreError> {
        let partitions = Vec::from_iter(copies.keys().cloned());
        let starts = BTreeMap::from_iter(self.offsets(&partitions, OffsetSpec::Earliest)?);
        let ends = BTreeMap::from_iter(self.offsets(&partitions, OffsetSpec::Latest)?);
        for (at, saved) in copies {
            let is_purged = is_repartition_name(&self.config.application_id, &at.topic);
            let cause = match (starts.get(at), ends.get(at)) {
                (_, Some(end)) if *end < saved.offset => format!("ends at offset {end}"),
                (Some(start), _) if is_purged && *start > saved.offset => format!("was processed up to offset {start}"),
                _ => continue,
            };
            let cause = format!("its offset of {at} is {}, but that partition {cause}", saved.offset);
            return Err(RestoreError::Outdated(cause));
        }
        Ok(())
    }

    /// Fails if a changelog was recreated, or was written to after the copy's transaction.
    fn check_changelogs(&self, copies: &SavedOffsets) -> Result<(), RestoreError> {
        let changelog_of = |store: &str| format!("{}-{store}-changelog", self.config.application_id);
        let metadata = Vec::from_iter(copies.iter().map(|(at, saved)| (at.partition, saved, saved.metadata())));
        let marks = metadata.iter().flat_map(|(partition, saved, metadata)| {
            let marks = metadata.changelog_marks();
            marks.map(|mark| {
                (
                    TopicPartition::new(changelog_of(mark.store), *partition),
                    mark,
                    saved.rows(mark.store),
                )
            })
        });
        // The copy of a former input has older marks, which the later ones replace.
        let mut marks = Vec::from_iter(marks);
        marks.sort_by_key(|(_, mark, rows)| (mark.end, *rows));
        let marks = BTreeMap::from_iter(marks.into_iter().map(|(at, mark, rows)| (at, (mark, rows))));
        // The application reports a missing changelog if it still has the store.
        let ids = self.topic_ids(marks.keys())?;
        let existing = Vec::from_iter(marks.keys().filter(|at| ids.contains_key(&*at.topic)).cloned());
        let mut from = Vec::new();
        for (at, start) in self.offsets(&existing, OffsetSpec::Earliest)? {
            let Some((mark, _)) = marks.get(&at) else { continue };
            if mark.is_of_another_topic(ids.get(&*at.topic).copied()) {
                return Err(RestoreError::Outdated(format!(
                    "{} was deleted and recreated",
                    at.topic
                )));
            }
            from.push((at, mark.end.max(start)));
        }
        // The records of one transaction have consecutive offsets.
        let (mut firsts, mut later) = (BTreeMap::new(), None);
        self.read_while(&from, |at, record| {
            let first = *firsts.entry(at.clone()).or_insert(record.offset);
            if marks.get(at).is_some_and(|(_, rows)| record.offset - first >= *rows) {
                later = Some(format!(
                    "{at} was written to afterwards, by a version or a guarantee that keeps no copy"
                ));
            }
            Ok(later.is_none())
        })?;
        later.map_or(Ok(()), |cause| Err(RestoreError::Outdated(cause)))
    }
}
