//! What the group's offsets show about the transactions that have committed them.

use std::collections::{BTreeMap, BTreeSet};

use super::commit::{Commit, End, Unknown};
use super::logs::{LogCopy, Missing, TransactionLogs};
use crate::TopicPartition;
use crate::codec::{CommitMarks, CommitMetadata, InputRange, Manifest};

/// A partition with its committed offset and metadata, if it has any.
pub(super) type Committed = (TopicPartition, Option<(i64, String)>);

/// The point from which an input continues.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Head {
    pub(super) offset: i64,
    /// The position of its last commit with a manifest.
    pub(super) commit: Option<i64>,
}

impl Head {
    pub(super) fn after(position: i64, input: &InputRange) -> Self {
        Head {
            offset: input.to,
            commit: Some(position),
        }
    }
}

/// One committed offset.
#[derive(Debug)]
pub(super) struct Offset {
    pub(super) offset: i64,
    /// Its metadata, as it is stored.
    pub(super) text: String,
    /// The same decoded, unless another program has written it.
    pub(super) metadata: Option<CommitMetadata>,
    /// Whether the current copy has it.
    is_copied: bool,
    /// Its marks, if they refer to the current copy.
    pub(super) marks: Option<CommitMarks>,
}

/// Committed offsets, with what their metadata says about the copy.
#[derive(Debug, Default)]
pub(super) struct Offsets {
    pub(super) known: BTreeMap<TopicPartition, Offset>,
    /// The partitions of interest; `None` means all.
    pub(super) only: Option<BTreeSet<TopicPartition>>,
    pub(super) pending: BTreeSet<TopicPartition>,
}

impl Offsets {
    pub(super) fn of_inputs(committed: &[Committed], copy: &LogCopy) -> Self {
        let mut offsets = Offsets {
            only: Some(committed.iter().map(|(at, _)| at.clone()).collect()),
            ..Offsets::default()
        };
        for (at, found) in committed {
            if let Some((offset, text)) = found {
                offsets.add(at.clone(), *offset, text.clone(), copy);
            }
        }
        offsets
    }

    pub(super) fn of_group(copy: &LogCopy, logs: &mut dyn TransactionLogs) -> Result<Self, Missing> {
        let group = logs.offsets()?;
        let mut offsets = Offsets {
            pending: group.pending.into_iter().collect(),
            ..Offsets::default()
        };
        for found in group.committed {
            let at = TopicPartition::new(found.topic, found.partition);
            offsets.add(at, found.offset, found.metadata, copy);
        }
        Ok(offsets)
    }

    /// Reads the group's offsets, of which only the pending ones are of interest.
    pub(super) fn of_pending(
        inputs: &[TopicPartition],
        copy: &LogCopy,
        logs: &mut dyn TransactionLogs,
    ) -> Result<Self, Missing> {
        let mut offsets = Offsets::of_group(copy, logs)?;
        let without_offset = Vec::from_iter(inputs.iter().filter(|at| !offsets.known.contains_key(at)).cloned());
        if !without_offset.is_empty() {
            offsets.pending.extend(logs.pending_among(&without_offset)?);
        }
        offsets.only = Some(offsets.pending.clone());
        Ok(offsets)
    }

    fn add(&mut self, at: TopicPartition, offset: i64, text: String, copy: &LogCopy) {
        let metadata = CommitMetadata::decode(&text).ok().filter(|_| !text.is_empty());
        let copied = metadata.as_ref().filter(|metadata| metadata.is_copied_to(copy.id));
        let found = Offset {
            offset,
            is_copied: copied.is_some(),
            marks: copied.and_then(CommitMarks::of),
            text,
            metadata,
        };
        self.known.insert(at, found);
    }

    pub(super) fn is_wanted(&self, at: &TopicPartition) -> bool {
        self.only.as_ref().is_none_or(|only| only.contains(at))
    }

    pub(super) fn marks(&self, at: &TopicPartition) -> Option<CommitMarks> {
        self.known.get(at)?.marks
    }

    /// Returns whether the next start of a task will check this transaction.
    pub(super) fn is_unchecked(&self, manifest: &Manifest) -> bool {
        let mut marks = manifest.inputs.iter().filter_map(|input| self.marks(&input.at));
        marks.any(|marks| marks.checked <= manifest.position)
    }

    /// Returns how a transaction has ended for the offset of one of its inputs.
    fn end_of(&self, position: i64, input: &InputRange) -> End {
        let is_pending = self.pending.contains(&input.at);
        let found = match self.known.get(&input.at) {
            Some(found) => found,
            None if is_pending => return End::Open,
            None => return End::Unknown(Unknown::NoOffset),
        };
        let is_behind = match found.marks {
            Some(marks) if marks.commit == Some(position) => return End::Committed,
            Some(marks) => marks.commit < Some(position),
            // A release without manifests has committed it.
            None if found.is_copied && found.offset < input.to => true,
            // The audit reports offsets that were set manually.
            None => is_pending && found.offset == input.from,
        };
        match is_behind {
            true if is_pending => End::Open,
            true => End::Aborted,
            false => End::Unknown(Unknown::Overwritten),
        }
    }

    /// Sets how a transaction has ended for its offsets.
    pub(super) fn judge(&self, commit: &mut Commit) {
        let Manifest { position, inputs, .. } = &commit.manifest;
        let ends = Vec::from_iter(inputs.iter().map(|input| self.end_of(*position, input)));
        let by_weight = [
            End::Aborted,
            End::Committed,
            End::Open,
            End::Unknown(Unknown::Overwritten),
        ];
        let found = by_weight.into_iter().find(|end| ends.contains(end));
        commit.set_offsets(found.unwrap_or(End::Unknown(Unknown::NoOffset)));
    }
}

/// Reads the offsets again if they would make one of these probed commits torn or open. A thread that has lost its tasks
/// without knowing it has offsets from before their new owner's commits. Returns whether any were outdated.
pub(super) fn confirm(commits: &mut [Commit], copy: &LogCopy, logs: &mut dyn TransactionLogs) -> bool {
    let is_doubtful =
        |commit: &&mut Commit| commit.is_committed() && matches!(commit.offsets(), End::Aborted | End::Open);
    let (mut offsets, mut are_outdated) = (None, false);
    for commit in commits.iter_mut().filter(is_doubtful) {
        match offsets.get_or_insert_with(|| Offsets::of_group(copy, logs)) {
            Ok(offsets) => offsets.judge(commit),
            Err(_) => commit.set_offsets(End::Open),
        }
        are_outdated |= commit.offsets() != End::Aborted;
    }
    are_outdated
}

/// Changes the metadata of an offset.
pub(super) fn edit(text: &mut String, change: impl FnOnce(&mut CommitMetadata)) {
    if let Ok(mut metadata) = CommitMetadata::decode(text) {
        change(&mut metadata);
        if let Ok(changed) = metadata.encode() {
            *text = changed;
        }
    }
}
