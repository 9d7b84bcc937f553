//! One producer's commits that are not checked yet, and the marks that record them in its offsets.

use std::collections::{BTreeMap, BTreeSet};

use super::ProducerEvent;
use super::commit::{Commit, End, Search};
use super::logs::{Decision, LogCopy, TopicIds};
use super::offsets::{Committed, Head, edit};
use super::survey::Survey;
use crate::TopicPartition;
use crate::codec::{CommitMarks, InputRange, Manifest, OutputRange};
use crate::record::CommittedOffset;

/// The age below which a commit is not probed, in milliseconds. Its markers are usually not written yet.
const FRESH_MS: i64 = 100;
/// The age at which a commit's missing marker is searched for, in milliseconds.
const OVERDUE_MS: i64 = 10_000;
/// How long a former owner's transaction that is committed nowhere is watched, in milliseconds. Its markers may never come.
const ABANDONED_MS: i64 = 120_000;
/// The interval at which idle tasks commit how far the checks have got, in milliseconds.
const RECOMMIT_MS: i64 = 30_000;
/// They commit sooner when the copy has grown by this many offsets, because their next owner must read those before it starts.
const RECOMMIT_OFFSETS: i64 = 1_000;
/// The most commits in one check.
const MAX_COMMITS: usize = 1_000;
/// The most commits that wait for a check.
pub(super) const MAX_UNCHECKED: usize = 10_000;

/// A commit that waits for a check.
pub(super) struct Waiting {
    pub(super) commit: Commit,
    pub(super) since_ms: i64,
}

/// What a producer knows about its own commits, and about those that its tasks build on.
#[derive(Default)]
pub(super) struct Unchecked {
    transactional_id: String,
    copy: Option<LogCopy>,
    inputs: BTreeMap<TopicPartition, Head>,
    /// The manifest of the transaction in flight.
    committing: Option<Manifest>,
    /// The commits by position.
    waiting: BTreeMap<i64, Waiting>,
    /// The transactions that have a manifest but did not succeed, until none of them can be open.
    failed: BTreeMap<i64, Commit>,
    /// The partitions in which every commit of this producer has its marker, except those in `waiting` and `failed`.
    accounted: BTreeSet<TopicPartition>,
    /// Future transactions get this position or a higher one.
    next_position: i64,
    /// The lowest `checked` mark in the tasks' offsets.
    lowest_mark: Option<i64>,
    /// When the tasks started, or last had to commit their marks.
    recommitted_ms: i64,
}

impl Unchecked {
    pub(super) fn new(transactional_id: &str) -> Self {
        Unchecked {
            transactional_id: transactional_id.to_owned(),
            ..Unchecked::default()
        }
    }

    pub(super) fn transactional_id(&self) -> &str {
        &self.transactional_id
    }

    pub(super) fn copy(&self) -> Option<&LogCopy> {
        self.copy.as_ref()
    }

    pub(super) fn set_copy(&mut self, copy: Option<LogCopy>) {
        if self.copy == copy {
            return;
        }
        // Positions in another topic mean nothing.
        for head in self.inputs.values_mut() {
            head.commit = None;
        }
        if self.copy.is_some() {
            self.accounted.clear();
        }
        self.waiting.clear();
        self.failed.clear();
        self.lowest_mark = (!self.inputs.is_empty()).then_some(0);
        (self.copy, self.next_position) = (copy, 0);
    }

    /// Adds the inputs of starting tasks, and their transactions that are still open.
    pub(super) fn start(&mut self, committed: &[Committed], survey: Survey, now_ms: i64) {
        for commit in survey.commits.into_iter().filter(Commit::is_open) {
            let entry = self.waiting.entry(commit.manifest.position);
            entry.or_insert(Waiting {
                commit,
                since_ms: now_ms,
            });
        }
        self.next_position = self.next_position.max(survey.end);
        for (at, found) in committed {
            let marks = survey.offsets.marks(at);
            let checked = marks.map_or(survey.end, |marks| marks.checked);
            self.lowest_mark = Some(self.lowest_mark.unwrap_or(checked).min(checked));
            let head = Head {
                offset: found.as_ref().map_or(0, |(offset, _)| *offset),
                commit: marks.and_then(|marks| marks.commit),
            };
            self.inputs.insert(at.clone(), head);
        }
        self.recommitted_ms = now_ms;
    }

    /// Returns the transactions in memory.
    pub(super) fn known(&self) -> impl Iterator<Item = &Commit> {
        let waiting = self.waiting.values().map(|waiting| &waiting.commit);
        waiting.chain(self.failed.values())
    }

    /// Adds the results that the coordinator has reported to this producer.
    pub(super) fn add_reports(&self, commits: &mut [Commit]) {
        for commit in commits {
            let position = commit.manifest.position;
            let waiting = self.waiting.get(&position).map(|waiting| &waiting.commit);
            if let Some(known) = self.failed.get(&position).or(waiting) {
                commit.reported = commit.reported.or(known.reported);
            }
        }
    }

    /// Marks the offsets of a transaction that has written `written`, and returns its manifest if it needs one.
    pub(super) fn prepare(
        &mut self,
        written: &[OutputRange],
        offsets: &mut [CommittedOffset],
        topic_ids: &TopicIds,
    ) -> Option<&Manifest> {
        self.committing = None;
        let mut outputs = Vec::from_iter(written.iter().filter(|output| output.first >= 0).cloned());
        outputs.sort_by(|a, b| a.at.cmp(&b.at));
        let copy = self.copy.as_ref().map(|copy| &copy.at);
        let position = outputs
            .iter()
            .find(|output| Some(&output.at) == copy)
            .map(|own| own.last);
        for unlisted in written.iter().filter(|output| position.is_none() || output.first < 0) {
            self.accounted.remove(&unlisted.at);
        }
        copy?;
        let checked = self.checked().min(position.unwrap_or(i64::MAX));
        let mut inputs = Vec::new();
        for offset in offsets {
            let head = self.inputs.get(&offset.topic_partition).copied().unwrap_or_default();
            let commit = position.or(head.commit);
            edit(&mut offset.metadata, |metadata| {
                CommitMarks { commit, checked }.add_to(metadata);
            });
            inputs.push(InputRange {
                at: offset.topic_partition.clone(),
                from: head.offset,
                to: offset.offset,
                previous: head.commit,
            });
        }
        for output in &mut outputs {
            output.topic_id = topic_ids.get(&*output.at.topic).copied();
        }
        Some(self.committing.insert(Manifest {
            transactional_id: self.transactional_id.clone(),
            position: position?,
            inputs,
            outputs,
            repairs: Vec::new(),
        }))
    }

    pub(super) fn on_producer(&mut self, event: ProducerEvent, now_ms: i64) {
        let Some(manifest) = self.committing.take() else { return };
        let mut commit = Commit::new(manifest);
        match event {
            ProducerEvent::Committed => return self.committed(commit, now_ms),
            ProducerEvent::Aborted => commit.reported = Some(Decision::Abort),
            ProducerEvent::Initialized | ProducerEvent::Destroyed => {}
        }
        self.failed.insert(commit.manifest.position, commit);
        if self.failed.len() > MAX_COMMITS {
            self.failed.pop_first();
            self.accounted.clear();
        }
    }

    fn committed(&mut self, mut commit: Commit, now_ms: i64) {
        let position = commit.manifest.position;
        commit.reported = Some(Decision::Commit);
        for input in &commit.manifest.inputs {
            self.inputs.insert(input.at.clone(), Head::after(position, input));
        }
        self.next_position = self.next_position.max(position + 1);
        for earlier in self.waiting.values_mut() {
            earlier.commit.compare_with(&commit.manifest);
        }
        self.waiting.insert(
            position,
            Waiting {
                commit,
                since_ms: now_ms,
            },
        );
        if self.waiting.len() > MAX_UNCHECKED {
            let from = self.checked();
            for _ in 0..MAX_COMMITS {
                self.waiting.pop_first();
            }
            self.accounted.clear();
            tracing::warn!(
                from,
                before = self.checked(),
                "too many commits wait for a check, so the oldest stay unchecked; a torn one among them goes unnoticed"
            );
        }
    }

    fn checked(&self) -> i64 {
        self.waiting.keys().next().copied().unwrap_or(self.next_position)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Returns the oldest commit that anyone can have seen committed.
    pub(super) fn oldest(&self) -> Option<&Waiting> {
        self.waiting.values().find(|waiting| waiting.commit.is_committed())
    }

    /// Returns the commits for the next check.
    pub(super) fn ready(&mut self, now_ms: i64) -> Vec<Commit> {
        let mut ready = Vec::new();
        for Waiting { commit, since_ms } in self.waiting.values_mut().take(MAX_COMMITS) {
            let age_ms = now_ms - *since_ms;
            commit.search = if age_ms >= OVERDUE_MS {
                Search::WholeLog
            } else {
                Search::Stable
            };
            if age_ms >= FRESH_MS {
                ready.push(commit.clone());
            }
        }
        ready
    }

    /// Takes the commits of a check, none of which is torn.
    pub(super) fn update(&mut self, commits: Vec<Commit>, copy_end: Option<i64>, now_ms: i64) {
        for commit in commits {
            let position = commit.manifest.position;
            let Some(known) = self.waiting.get_mut(&position) else {
                continue;
            };
            if commit.is_open() && (commit.is_committed() || now_ms - known.since_ms < ABANDONED_MS) {
                known.commit.take_results(commit);
                continue;
            }
            self.waiting.remove(&position);
            for (output, end) in commit.outputs() {
                if !matches!(end, End::Committed | End::Aborted) {
                    self.accounted.remove(&output.at);
                }
            }
        }
        self.next_position = self.next_position.max(copy_end.unwrap_or(0));
    }

    /// Returns whether idle tasks must now commit how far the checks have got, which keeps the check at their next start short.
    /// That commit also replaces offsets that a successful commit has lost.
    pub(super) fn take_recommit(&mut self, now_ms: i64) -> bool {
        let growth = self.lowest_mark.map_or(0, |lowest| self.checked() - lowest);
        let is_due = growth >= RECOMMIT_OFFSETS || (growth > 0 && now_ms - self.recommitted_ms >= RECOMMIT_MS);
        if is_due {
            (self.lowest_mark, self.recommitted_ms) = (Some(self.checked()), now_ms);
        }
        is_due
    }

    /// Returns the partitions in which a successful commit should have had its marker long ago.
    pub(super) fn overdue(&self) -> impl Iterator<Item = &TopicPartition> {
        let commits = self.waiting.values().map(|waiting| &waiting.commit);
        let overdue = commits.filter(|commit| commit.has_succeeded() && commit.search == Search::WholeLog);
        overdue.flat_map(|commit| commit.partitions(End::Open))
    }

    /// Returns whether only the [known](Self::known) transactions can be committed and still open in a partition.
    pub(super) fn accounts_for(&self, at: &TopicPartition) -> bool {
        self.accounted.contains(at)
    }

    /// Records that a partition has no open transaction of this producer.
    pub(super) fn found_closed(&mut self, at: TopicPartition) {
        self.accounted.insert(at);
    }

    /// Records that it is unknown whether a partition has one.
    pub(super) fn lost_sight_of(&mut self, at: &TopicPartition) {
        self.accounted.remove(at);
    }

    /// Forgets the failed transactions, after each partition was inspected.
    pub(super) fn forget_failed(&mut self) {
        self.failed.clear();
    }
}
