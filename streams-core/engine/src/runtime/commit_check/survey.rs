//! Reads the manifests that are not checked yet, and compares them with the group's offsets.

use std::collections::{BTreeMap, BTreeSet};

use streams_core_record::__private::{CommitMarks, InputRange, Manifest};

use super::commit::{Commit, End};
use super::logs::{LogCopy, Missing, TransactionLogs};
use super::probe::Prober;
use crate::TopicPartition;
use crate::codec::CommitMetadata;

/// How far back from the end of the copy the last manifest of an input without marks is searched for, in offsets.
const UNMARKED_OFFSETS: i64 = 20_000;
/// The same for new inputs without records, as after a change of the topology. No commit can have lost or repeated one of theirs.
const EMPTY_OFFSETS: i64 = 1_000;

/// Committed offsets, with what their metadata says about the copy.
#[derive(Debug, Default)]
pub struct Offsets {
    /// Each partition with an offset: that offset, whether the copy has it, and its marks.
    known: BTreeMap<TopicPartition, (i64, bool, Option<CommitMarks>)>,
    /// The partitions of interest; `None` means all.
    only: Option<BTreeSet<TopicPartition>>,
    pending: BTreeSet<TopicPartition>,
}

impl Offsets {
    pub(super) fn of_inputs(committed: &[(TopicPartition, Option<(i64, String)>)], copy: &LogCopy) -> Self {
        let mut offsets = Offsets {
            only: Some(committed.iter().map(|(at, _)| at.clone()).collect()),
            ..Offsets::default()
        };
        for (at, found) in committed {
            (found.iter()).for_each(|(offset, metadata)| offsets.add(at.clone(), *offset, metadata, copy));
        }
        offsets
    }

    fn of_group(copy: &LogCopy, logs: &mut dyn TransactionLogs) -> Result<Self, Missing> {
        let (found, pending) = logs.offsets()?;
        let mut offsets = Offsets {
            pending: pending.into_iter().collect(),
            ..Offsets::default()
        };
        for found in found {
            let at = TopicPartition::new(found.topic, found.partition);
            offsets.add(at, found.offset, &found.metadata, copy);
        }
        Ok(offsets)
    }

    fn add(&mut self, at: TopicPartition, offset: i64, metadata: &str, copy: &LogCopy) {
        let metadata = CommitMetadata::decode(metadata).unwrap_or_default();
        let is_copied = metadata.is_copied_to(copy.id);
        let marks = CommitMarks::of(&metadata).filter(|_| is_copied);
        self.known.insert(at, (offset, is_copied, marks));
    }

    pub(super) fn offset(&self, at: &TopicPartition) -> Option<i64> {
        self.known.get(at).map(|(offset, ..)| *offset)
    }

    /// Returns the marks of a partition's offset, if they refer to the current copy.
    #[must_use]
    pub fn marks(&self, at: &TopicPartition) -> Option<CommitMarks> {
        self.known.get(at)?.2
    }

    /// Returns whether the offsets were committed by a version that writes manifests, or there are none.
    pub(super) fn have_manifests(&self) -> bool {
        self.known.is_empty() || self.known.values().any(|(.., marks)| marks.is_some())
    }

    /// Returns whether the partitions of interest that have no marks have neither an offset nor a record.
    fn are_unmarked_empty(&self, logs: &mut dyn TransactionLogs) -> bool {
        let Some(only) = &self.only else { return false };
        let unmarked = Vec::from_iter(only.iter().filter(|at| self.marks(at).is_none()).cloned());
        unmarked.iter().all(|at| self.offset(at).is_none()) && logs.are_empty(&unmarked)
    }

    fn includes(&self, at: &TopicPartition) -> bool {
        self.only.as_ref().is_none_or(|only| only.contains(at))
    }

    /// Returns how a transaction has ended for the offset of one of its inputs.
    #[must_use]
    pub fn end_of(&self, position: i64, input: &InputRange) -> End {
        let is_behind = match self.known.get(&input.at) {
            Some((.., Some(marks))) if marks.commit == position => return End::Committed,
            Some((.., Some(marks))) => marks.commit < position,
            // A release without manifests has committed it.
            Some((offset, true, None)) => *offset < input.to,
            // The audit reports offsets that are lost or were set manually.
            Some((_, false, None)) | None => false,
        };
        match is_behind {
            true if self.pending.contains(&input.at) => End::Open,
            true => End::Aborted,
            false => End::Unknown,
        }
    }

    fn judge(&self, commit: &mut Commit) {
        let Manifest { position, inputs, .. } = &commit.manifest;
        let has = |end: &End| inputs.iter().any(|input| self.end_of(*position, input) == *end);
        let found = [End::Aborted, End::Committed, End::Open].into_iter().find(has);
        if !commit.is_replaced {
            commit.offsets = found.unwrap_or(End::Unknown);
        }
    }
}

/// Returns the unchecked transactions of these offsets in the order of the copy, and the end of the copy.
pub(super) fn read(
    copy: &LogCopy,
    offsets: &Offsets,
    logs: &mut dyn TransactionLogs,
) -> Result<(Vec<Commit>, i64), Missing> {
    let end = logs.end_of(&copy.at)?;
    let unmarked = match end > EMPTY_OFFSETS && offsets.are_unmarked_empty(logs) {
        true => end - EMPTY_OFFSETS,
        false => end - UNMARKED_OFFSETS,
    };
    let from_of = |at| offsets.marks(at).map_or(unmarked, |marks| marks.checked);
    let from = match &offsets.only {
        Some(only) => only.iter().map(from_of).min().unwrap_or(end),
        None => offsets.known.keys().map(from_of).fold(unmarked, i64::min),
    };
    let mut manifests = match from.max(0)..end {
        range if range.is_empty() => Vec::new(),
        range => logs.manifests(&copy.at, range)?,
    };
    manifests.sort_by_key(|manifest| manifest.position);
    let (mut built_on, mut last) = (BTreeSet::new(), BTreeMap::new());
    for manifest in &manifests {
        for input in &manifest.inputs {
            built_on.insert(input.previous);
            last.insert(input.at.clone(), manifest.position);
        }
    }
    manifests.retain(|manifest| {
        let mut inputs = manifest.inputs.iter().filter(|input| offsets.includes(&input.at));
        inputs.any(|input| match offsets.marks(&input.at) {
            Some(marks) => marks.checked <= manifest.position,
            None => last.get(&input.at) == Some(&manifest.position),
        })
    });
    let commits = manifests.into_iter().map(|manifest| {
        let mut commit = Commit::new(manifest);
        commit.has_succeeded = built_on.contains(&commit.manifest.position);
        commit.is_urgent = true;
        offsets.judge(&mut commit);
        commit
    });
    let mut commits = Vec::from_iter(commits);
    for index in 0..commits.len() {
        let (earlier, later) = commits.split_at_mut(index);
        if let Some(later) = later.first().filter(|later| later.is_committed()) {
            let doubtful = earlier.iter_mut().filter(|commit| !commit.has_succeeded);
            doubtful.for_each(|commit| commit.compare_with(&later.manifest));
        }
    }
    Ok((commits, end))
}

/// Reads the offsets again if they would make one of these probed commits torn or open. A thread that has lost its tasks
/// without knowing it has offsets from before their new owner's commits. Returns whether any were outdated.
pub(super) fn confirm_offsets(commits: &mut [Commit], copy: &LogCopy, logs: &mut dyn TransactionLogs) -> bool {
    let is_doubtful = |commit: &&mut Commit| {
        commit.is_committed() && !commit.is_replaced && matches!(commit.offsets, End::Aborted | End::Open)
    };
    let (mut offsets, mut are_outdated) = (None, false);
    for commit in commits.iter_mut().filter(is_doubtful) {
        match offsets.get_or_insert_with(|| Offsets::of_group(copy, logs)) {
            Ok(offsets) => offsets.judge(commit),
            Err(_) => commit.offsets = End::Open,
        }
        are_outdated |= commit.offsets != End::Aborted;
    }
    are_outdated
}

/// Probes the unchecked transactions of a whole group, which may be running. Also returns its offsets.
///
/// # Errors
/// Fails if the manifests or the offsets cannot be read, or a broker does not answer.
pub fn survey_group(
    copy: &LogCopy,
    prober: &mut Prober,
    logs: &mut dyn TransactionLogs,
) -> Result<(Vec<Commit>, Offsets), Missing> {
    let (mut commits, _) = read(copy, &Offsets::of_group(copy, logs)?, logs)?;
    if let Some(cause) = prober.probe(&mut commits, &copy.at, logs) {
        return Err(Missing::Unavailable(cause));
    }
    // A transaction may have committed since the offsets were read.
    let offsets = Offsets::of_group(copy, logs)?;
    commits.iter_mut().for_each(|commit| offsets.judge(commit));
    Ok((commits, offsets))
}
