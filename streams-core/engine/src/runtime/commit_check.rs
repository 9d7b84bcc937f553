//! Checks that every partition of a transaction ends the same way, which Kafka does not always ensure.
//!
//! Each transaction writes a [`Manifest`]. A thread checks its own commits in the background, and its offsets record how far it
//! has got. Before a task starts, the manifests after that point are checked, so no task builds on a torn commit.

mod commit;
mod logs;
mod lost_markers;
mod probe;
mod survey;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

pub use commit::{Commit, End};
pub use logs::{LogCopy, Missing, Reach, TransactionLogs};
pub use lost_markers::{Blocked, LostMarkers};
pub use probe::{Prober, aborted_ranges};
use streams_core_record::__private::{CommitMarks, InputRange, Manifest, OutputRange};
pub use survey::{Offsets, survey_group};

use super::core::StreamThreadCore;
use super::slot::Slot;
use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::error::{Error, ProcessResult};
use crate::task::CommittedOffset;

/// The interval between two checks, in milliseconds.
const CHECK_MS: i64 = 1_000;
/// The interval between two looks at the end of the copy while there is nothing to check, in milliseconds.
const IDLE_MS: i64 = 10_000;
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

/// The commits of one stream thread that are not known to be whole.
pub struct CommitChecks {
    transactional_id: String,
    copy: Option<LogCopy>,
    /// Each input's committed offset, and the position of its last manifest.
    inputs: BTreeMap<TopicPartition, (i64, i64)>,
    /// The manifest of the transaction in flight.
    committing: Option<Manifest>,
    /// The commits by position, each with the time since which it is known.
    unchecked: BTreeMap<i64, (Commit, i64)>,
    /// Future transactions get this position or a higher one.
    next_position: i64,
    checked_ms: i64,
    /// The lowest `checked` mark that the tasks have, and when they were last asked to commit it.
    recommitted: (i64, i64),
}

/// A check that can run on another thread.
#[derive(Debug)]
pub struct Check {
    copy: LogCopy,
    commits: Vec<Commit>,
    copy_end: Option<i64>,
}

impl Check {
    /// Asks the brokers. What they do not answer is asked again in the next check.
    pub fn run(&mut self, prober: &mut Prober, logs: &mut dyn TransactionLogs) {
        prober.probe(&mut self.commits, &self.copy.at, logs);
        survey::confirm_offsets(&mut self.commits, &self.copy, logs);
        self.copy_end = logs.end_of(&self.copy.at).ok();
    }
}

impl CommitChecks {
    /// Creates the checks of the thread with this transactional id.
    #[must_use]
    pub fn new(transactional_id: &str) -> Self {
        CommitChecks {
            transactional_id: transactional_id.to_owned(),
            copy: None,
            inputs: BTreeMap::new(),
            committing: None,
            unchecked: BTreeMap::new(),
            next_position: 0,
            checked_ms: 0,
            recommitted: (i64::MAX, 0),
        }
    }

    /// Sets the topic that receives the manifests. Without one, nothing is checked.
    pub fn set_copy(&mut self, copy: Option<LogCopy>) {
        if self.copy != copy {
            // Positions in another topic mean nothing.
            self.inputs.values_mut().for_each(|(_, position)| *position = -1);
            self.unchecked.clear();
            self.recommitted.0 = if self.inputs.is_empty() { i64::MAX } else { 0 };
            (self.copy, self.next_position) = (copy, 0);
        }
    }

    /// Returns that topic.
    #[must_use]
    pub fn copy(&self) -> Option<&LogCopy> {
        self.copy.as_ref()
    }

    /// Checks the transactions that the tasks with these stable offsets would build on. The inner error means that there is no
    /// verdict yet.
    ///
    /// # Errors
    /// Fails if one of them is torn.
    pub fn check_start(
        &mut self,
        core: &StreamThreadCore,
        committed: &[(TopicPartition, Option<(i64, String)>)],
        (prober, logs): (&mut Prober, &mut dyn TransactionLogs),
        now_ms: i64,
    ) -> ProcessResult<Result<(), String>> {
        let Some(copy) = &self.copy else {
            let offset_of = |(at, found): &(TopicPartition, Option<(i64, String)>)| {
                (at.clone(), (found.as_ref().map_or(0, |(offset, _)| *offset), -1))
            };
            self.inputs.extend(committed.iter().map(offset_of));
            self.recommitted.1 = now_ms;
            return Ok(Ok(()));
        };
        let offsets = Offsets::of_inputs(committed, copy);
        let (mut commits, end) = match survey::read(copy, &offsets, logs) {
            Ok(found) => found,
            Err(Missing::Unavailable(cause)) => return Ok(Err(cause)),
            Err(missing) => {
                prober.skip(&copy.at.topic, &missing);
                (Vec::new(), 0)
            }
        };
        self.add_successes(&mut commits);
        let unavailable = prober.probe(&mut commits, &copy.at, logs);
        let are_outdated = survey::confirm_offsets(&mut commits, copy, logs);
        if let Some(torn) = Commit::torn(&commits).next() {
            return Err(torn_error(core, torn));
        }
        if let Some(cause) = unavailable.or_else(|| are_outdated.then(|| "the offsets have changed".to_owned())) {
            return Ok(Err(format!("cannot check the last transactions: {cause}")));
        }
        if let Some(open) = commits.iter().find(|found| found.is_committed() && found.is_open()) {
            return Ok(Err(format!(
                "{open}. If that lasts, Kafka has lost a marker; {}",
                repair(core)
            )));
        }
        for open in commits.into_iter().filter(Commit::is_open) {
            self.unchecked.entry(open.manifest.position).or_insert((open, now_ms));
        }
        self.next_position = self.next_position.max(end);
        let mut lowest = self.recommitted.0;
        for (at, _) in committed {
            let marks = offsets.marks(at);
            lowest = lowest.min(marks.map_or(end, |marks| marks.checked));
            let known = (offsets.offset(at).unwrap_or(0), marks.map_or(-1, |marks| marks.commit));
            self.inputs.insert(at.clone(), known);
        }
        self.recommitted = (lowest, now_ms);
        Ok(Ok(()))
    }

    /// Notes which of these commits have returned success to this thread.
    fn add_successes(&self, commits: &mut [Commit]) {
        for commit in commits {
            let own = self.unchecked.get(&commit.manifest.position);
            commit.has_succeeded |= own.is_some_and(|(own, _)| own.has_succeeded);
        }
    }

    /// Removes the marks from offsets that were read, so that no task takes them for clocks.
    pub fn remove_marks(committed: &mut [(TopicPartition, Option<(i64, String)>)]) {
        for (_, text) in committed.iter_mut().filter_map(|(_, found)| found.as_mut()) {
            if CommitMetadata::decode(text).is_ok_and(|metadata| CommitMarks::of(&metadata).is_some()) {
                edit(text, CommitMarks::remove_from);
            }
        }
    }

    /// Marks the offsets of a transaction that has written `outputs`, and returns its manifest if it needs one. That must be
    /// acknowledged before the offsets are sent.
    pub fn prepare(&mut self, outputs: &[OutputRange], offsets: &mut [CommittedOffset]) -> Option<&Manifest> {
        self.committing = None;
        let copy = self.copy.as_ref()?;
        let mut outputs = Vec::from_iter(outputs.iter().filter(|output| output.first >= 0).cloned());
        outputs.sort_by(|a, b| a.at.cmp(&b.at));
        let position = outputs.iter().find(|output| output.at == copy.at).map(|own| own.last);
        let checked = self.checked().min(position.unwrap_or(i64::MAX));
        let mut inputs = Vec::new();
        for offset in offsets {
            let (at, to) = (offset.topic_partition.clone(), offset.offset);
            let (from, previous) = self.inputs.get(&at).copied().unwrap_or((0, -1));
            let commit = position.unwrap_or(previous);
            edit(&mut offset.metadata, |metadata| {
                CommitMarks { commit, checked }.add_to(metadata);
            });
            inputs.push(InputRange { at, from, to, previous });
        }
        self.committing = Some(Manifest {
            transactional_id: self.transactional_id.clone(),
            position: position?,
            inputs,
            outputs,
            repairs: Vec::new(),
        });
        self.committing.as_ref()
    }

    /// Records that the commit of that transaction has returned success.
    pub fn committed(&mut self, now_ms: i64) {
        let Some(manifest) = self.committing.take() else { return };
        for input in &manifest.inputs {
            self.inputs.insert(input.at.clone(), (input.to, manifest.position));
        }
        self.next_position = self.next_position.max(manifest.position + 1);
        let foreign = self.unchecked.values_mut().filter(|(commit, _)| !commit.has_succeeded);
        foreign.for_each(|(commit, _)| commit.compare_with(&manifest));
        let mut commit = Commit::new(manifest);
        commit.has_succeeded = true;
        self.unchecked.insert(commit.manifest.position, (commit, now_ms));
    }

    fn checked(&self) -> i64 {
        self.unchecked.keys().next().copied().unwrap_or(self.next_position)
    }

    /// Returns the next check if it is due. Pass it to [`finish`](Self::finish) before asking again.
    pub fn due(&mut self, now_ms: i64) -> Option<Check> {
        let interval_ms = if self.unchecked.is_empty() { IDLE_MS } else { CHECK_MS };
        let copy = self.copy.as_ref().filter(|_| now_ms - self.checked_ms >= interval_ms)?;
        self.checked_ms = now_ms;
        // The markers of the latest commit are usually not written yet.
        let ready = self.unchecked.values_mut();
        let ready = ready.filter(|(_, since_ms)| now_ms - *since_ms >= CHECK_MS / 10);
        let commits = ready.take(MAX_COMMITS).map(|(commit, since_ms)| {
            commit.is_urgent = now_ms - *since_ms >= OVERDUE_MS;
            commit.clone()
        });
        Some(Check {
            copy: copy.clone(),
            commits: commits.collect(),
            copy_end: None,
        })
    }

    /// Takes the results of a check. Periodically, it makes idle tasks commit them, which keeps the check at their next start short.
    /// That commit also replaces offsets that a successful commit has lost.
    ///
    /// # Errors
    /// Fails if a commit is torn.
    pub fn finish(&mut self, check: Check, core: &mut StreamThreadCore, now_ms: i64) -> ProcessResult {
        if self.copy.as_ref() != Some(&check.copy) {
            return Ok(());
        }
        if let Some(torn) = Commit::torn(&check.commits).next() {
            return Err(torn_error(core, torn));
        }
        for commit in check.commits {
            let position = commit.manifest.position;
            let is_awaited = |(_, since_ms): &&mut (Commit, i64)| {
                commit.is_open() && (commit.is_committed() || now_ms - *since_ms < ABANDONED_MS)
            };
            match self.unchecked.get_mut(&position).filter(is_awaited) {
                Some((known, _)) if known.is_replaced => {
                    (known.ends, known.producer_id) = (commit.ends, commit.producer_id)
                }
                Some((known, _)) => *known = commit,
                None => drop(self.unchecked.remove(&position)),
            }
        }
        self.next_position = self.next_position.max(check.copy_end.unwrap_or(0));
        let (lowest, last_ms) = self.recommitted;
        let growth = self.checked() - lowest;
        if growth >= RECOMMIT_OFFSETS || (growth > 0 && now_ms - last_ms >= RECOMMIT_MS) {
            self.recommitted = (self.checked(), now_ms);
            for slot in core.tasks.values_mut() {
                if let Slot::Running(task) = slot {
                    task.commit_offsets_again();
                }
            }
        }
        Ok(())
    }

    /// Returns the partitions in which a successful commit of this thread should have had its marker long ago.
    fn overdue(&self) -> impl Iterator<Item = &TopicPartition> {
        let commits = self.unchecked.values().map(|(commit, _)| commit);
        let overdue = commits.filter(|commit| commit.has_succeeded && commit.is_urgent);
        overdue.flat_map(|commit| commit.partitions(End::Open))
    }
}

fn edit(text: &mut String, change: impl FnOnce(&mut CommitMetadata)) {
    if let Ok(mut metadata) = CommitMetadata::decode(text) {
        change(&mut metadata);
        if let Ok(changed) = metadata.encode() {
            *text = changed;
        }
    }
}

fn repair(core: &StreamThreadCore) -> String {
    let command = core.guards().command("txn repair", &core.plan);
    format!("stop all instances, run `{command} --apply`, and start them again")
}

fn torn_error(core: &StreamThreadCore, commit: &Commit) -> Box<Error> {
    Box::new(Error::TornCommit {
        transaction: commit.to_string(),
        remedy: repair(core),
    })
}
