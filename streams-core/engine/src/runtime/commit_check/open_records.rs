//! Proves the outcome of records whose transaction has ended at the coordinator, but has no marker in their partition.
//!
//! Records that a manifest lists have the outcome of that transaction's other parts. Other records are aborted only if a commit
//! of theirs would have had a manifest, and the copy of the offsets would still have it.

use super::commit::{Commit, End, Producer, Unknown};
use super::logs::{Decision, LogCopy, Missing, Reach, TransactionLogs, walk};
use super::offsets::Offsets;
use super::probe::{marker_end, probe};
use super::refusals::Refusals;
use super::survey::{Manifests, UNMARKED_OFFSETS};
use super::unchecked::Unchecked;
use crate::TopicPartition;
use crate::codec::Manifest;
use crate::membership::codec::fetch::{BatchHead, BatchKind};

/// A producer's open transaction in one partition.
#[derive(Debug)]
pub(super) struct OpenRecords {
    pub(super) at: TopicPartition,
    pub(super) first: i64,
}

/// The marker to write, or the reason why none may be written.
pub(super) type Verdict = Result<Decision, Unknown>;

/// Returns a verdict for each of a producer's open transactions. Reads as much of the copy as that takes.
pub(super) fn judge(
    open: &[OpenRecords],
    producer_id: i64,
    own: &Unchecked,
    logs: &mut dyn TransactionLogs,
) -> Result<Vec<Verdict>, Missing> {
    let mut length = UNMARKED_OFFSETS;
    loop {
        let history = History::read(length, producer_id, own, logs)?;
        let mut verdicts = Vec::new();
        for records in open {
            verdicts.push(match history.judge(records, logs) {
                Err(Missing::Refused(_) | Missing::Unsupported(_)) => Err(Unknown::Unreadable),
                verdict => verdict?,
            });
        }
        if history.from == 0 || verdicts.iter().any(Result::is_ok) {
            return Ok(verdicts);
        }
        length = length.saturating_mul(10);
    }
}

/// The end of the copy, as far as it concerns one producer.
struct History<'o> {
    own: &'o Unchecked,
    producer_id: i64,
    /// The first offset that was read.
    from: i64,
    /// No batch from this offset on was removed.
    intact_from: i64,
    manifests: Manifests,
    /// The producer's batches of records, each with the outcome that the next marker states.
    batches: Vec<CopyBatch>,
    offsets: Offsets,
}

struct CopyBatch {
    head: BatchHead,
    /// `None` unless a marker follows directly among the producer's batches.
    end: Option<End>,
}

impl<'o> History<'o> {
    fn read(
        length: i64,
        producer_id: i64,
        own: &'o Unchecked,
        logs: &mut dyn TransactionLogs,
    ) -> Result<Self, Missing> {
        let mut history = History {
            own,
            producer_id,
            from: 0,
            intact_from: 0,
            manifests: Manifests::default(),
            batches: Vec::new(),
            offsets: Offsets::default(),
        };
        if let Some(copy) = own.copy() {
            match history.read_copy(copy, length, logs) {
                Err(refused @ Missing::Refused(_)) => history.manifests.refusal = Some(refused),
                read => read?,
            }
        }
        for Commit { manifest, .. } in own.known() {
            history
                .manifests
                .by_position
                .insert(manifest.position, manifest.clone());
        }
        Ok(history)
    }

    fn read_copy(&mut self, copy: &LogCopy, length: i64, logs: &mut dyn TransactionLogs) -> Result<(), Missing> {
        // The offsets come first, so that the manifests explain them.
        self.offsets = Offsets::of_group(copy, logs)?;
        let end = logs.end_of(&copy.at)?;
        self.from = (end - length).max(0);
        self.manifests = Manifests::read(copy, self.from..end, logs)?;
        // The batches come last, so that a manifest that was removed in the meantime shows as a gap.
        let mut next = self.from;
        self.intact_from = next;
        walk(logs, &copy.at, self.from..end, Reach::All, |slice, batch| {
            if batch.first_offset > next {
                self.intact_from = batch.first_offset;
            }
            next = batch.last_offset + 1;
            if batch.producer_id == self.producer_id {
                match (marker_end(slice, batch), self.batches.last_mut()) {
                    (None, _) => self.batches.push(CopyBatch {
                        head: *batch,
                        end: None,
                    }),
                    (end, Some(last)) => last.end = last.end.or(end),
                    (_, None) => {}
                }
            }
        })?;
        if next < end {
            self.intact_from = end;
        }
        Ok(())
    }

    fn judge(&self, open: &OpenRecords, logs: &mut dyn TransactionLogs) -> Result<Verdict, Missing> {
        let (end, mut batches) = (logs.end_of(&open.at)?, Vec::new());
        walk(logs, &open.at, open.first..end, Reach::All, |_, batch| {
            if batch.producer_id == self.producer_id && batch.kind == BatchKind::Transactional {
                batches.push(*batch);
            }
        })?;
        let lists_any = |manifest: &Manifest| batches.iter().any(|batch| self.lists(manifest, &open.at, batch));
        let mut commits = self.manifests.commits(&self.offsets, lists_any);
        let mut listed = commits.iter().filter_map(|commit| commit.manifest.output(&open.at));
        if listed.any(|output| output.last >= end) {
            return Ok(Err(Unknown::OtherLog));
        }
        self.own.add_reports(&mut commits);
        if let Some(copy) = self.own.copy() {
            probe(&mut commits, &copy.at, &mut Refusals::default(), logs)?;
        }
        Ok(self.verdict(open, &batches, &commits))
    }

    /// Returns whether a manifest of this producer lists a batch's offsets, or is in that batch.
    fn lists(&self, manifest: &Manifest, at: &TopicPartition, batch: &BatchHead) -> bool {
        let is_copy = self.own.copy().is_some_and(|copy| copy.at == *at);
        let is_in_batch = is_copy && self.manifest_in(batch) == Some(manifest.position);
        let is_listed = manifest
            .output(at)
            .is_some_and(|own| (own.first..=own.last).contains(&batch.last_offset));
        manifest.transactional_id == self.own.transactional_id() && (is_listed || is_in_batch)
    }

    fn manifest_in(&self, batch: &BatchHead) -> Option<i64> {
        self.manifests.positions.get(&batch.last_offset).copied()
    }

    fn verdict(&self, open: &OpenRecords, batches: &[BatchHead], commits: &[Commit]) -> Verdict {
        let (mut committed, mut has_aborted, mut unlisted) = (Vec::new(), false, Vec::new());
        for batch in batches {
            let has_batch = |commit: &&Commit| {
                self.lists(&commit.manifest, &open.at, batch)
                    && commit.producer.is_none_or(|own| own.has_written(batch))
            };
            let Some(commit) = commits.iter().rfind(has_batch) else {
                unlisted.push(Producer::of(batch));
                continue;
            };
            // Its offsets may refer to an earlier topic of the same name.
            if let Some(End::Unknown(reason)) = commit.end_in(&open.at) {
                return Err(reason);
            }
            match self.outcome_of(commit)? {
                Decision::Commit => committed.push(&commit.manifest),
                Decision::Abort => has_aborted = true,
            }
        }
        unlisted.dedup();
        for producer in unlisted {
            self.prove_abort(open, producer)?;
            has_aborted = true;
        }
        if !has_aborted && !committed.is_empty() {
            return Ok(Decision::Commit);
        }
        // One marker decides all the records. An abort tears the commits among them, so the checks must still find those.
        if committed.iter().all(|manifest| self.offsets.is_unchecked(manifest)) {
            return Ok(Decision::Abort);
        }
        Err(Unknown::Mixed)
    }

    /// Returns the outcome of a transaction. If it has no marker anywhere, the group's offsets can still show an abort.
    fn outcome_of(&self, commit: &Commit) -> Verdict {
        let Manifest {
            position,
            inputs,
            outputs,
            ..
        } = &commit.manifest;
        let is_abandoned = match commit.offsets() {
            // It has written only the copies of offsets that the group does not have.
            End::Unknown(Unknown::NoOffset) => outputs.len() == 1,
            // Its input has later commits, and none of them has built on it.
            End::Unknown(Unknown::Overwritten) => {
                let mut marks = inputs.iter().filter_map(|input| self.offsets.marks(&input.at));
                let is_complete = self.intact_from <= *position && self.manifests.refusal.is_none();
                is_complete
                    && marks.any(|marks| marks.commit > Some(*position))
                    && !self.has_unlisted_progress(*position)
            }
            _ => false,
        };
        match commit.outcome() {
            Err(_) if is_abandoned => Ok(Decision::Abort),
            outcome => outcome,
        }
    }

    /// Proves that open records which no manifest lists were never committed.
    fn prove_abort(&self, open: &OpenRecords, producer: Producer) -> Result<(), Unknown> {
        if self.own.accounts_for(&open.at) {
            return Ok(());
        }
        self.own.copy().ok_or(Unknown::NoManifest)?;
        if self.manifests.refusal.is_some() {
            return Err(Unknown::Unreadable);
        }
        let before = self.position_before(open, producer);
        if before.map_or(0, |position| position + 1) < self.intact_from {
            return Err(Unknown::Deleted);
        }
        let mut writes_manifests = false;
        for CopyBatch { head, end } in self.batches.iter().filter(|batch| producer.has_written(&batch.head)) {
            let has_manifest = self.manifest_in(head).is_some();
            writes_manifests |= has_manifest;
            if Some(head.last_offset) > before && !has_manifest && end.is_some_and(|end| end != End::Aborted) {
                return Err(Unknown::NoManifest);
            }
        }
        if !(writes_manifests && before.is_some()) && self.has_unlisted_progress(before.unwrap_or(0)) {
            return Err(Unknown::NoManifest);
        }
        Ok(())
    }

    /// Returns the highest offset of the copy that is known to have been written before the open records.
    fn position_before(&self, open: &OpenRecords, producer: Producer) -> Option<i64> {
        let mut heads = self.batches.iter().map(|batch| batch.head);
        let of_earlier_run = heads.rfind(|head| head.producer_epoch < producer.epoch);
        let mut before = of_earlier_run.map(|head| head.last_offset);
        for manifest in self.manifests.by_position.values() {
            if manifest.output(&open.at).is_none_or(|output| output.last >= open.first) {
                continue;
            }
            if manifest.transactional_id == self.own.transactional_id() {
                before = before.max(Some(manifest.position));
            }
            // The commits that it builds on came before its records.
            before = before.max(manifest.inputs.iter().filter_map(|input| input.previous).max());
        }
        before
    }

    /// Returns whether input may have been committed without a manifest since this position.
    fn has_unlisted_progress(&self, position: i64) -> bool {
        let later = self.manifests.by_position.range(position..);
        let mut inputs = later.flat_map(|(_, manifest)| &manifest.inputs);
        inputs.any(|input| input.previous.is_none() && input.from > 0)
            || self
                .offsets
                .known
                .values()
                .any(|found| found.marks.is_none() && found.offset > 0)
    }
}
