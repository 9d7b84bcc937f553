//! Decides what a repair writes, and whether that is exact. This is a pure function of the evidence.

use std::collections::{BTreeMap, BTreeSet};

use super::super::commit::Unknown;
use super::super::offsets::Head;
use super::evidence::{Aborted, Evidence, Role, TornCommit};
use super::lineage::Lineage;
use super::report::{RepairError, RepairedCommit};
use super::{IfUnknown, rewrite};
use crate::TopicPartition;
use crate::codec::offset_copy::{CopyReader, SavedOffset};
use crate::codec::{CommitMarks, InputRange};
use crate::log_record::LogRecord;

/// The contents of the repairing transaction.
#[derive(Default)]
pub(super) struct Plan {
    pub(super) commits: Vec<RepairedCommit>,
    /// The records to append, each with its original offset.
    pub(super) records: BTreeMap<TopicPartition, Vec<LogRecord>>,
    pub(super) offsets: Vec<PlannedOffset>,
}

/// An offset of a torn commit. It is committed even if it stays the same, because it must name the repair.
pub(super) struct PlannedOffset {
    /// From the group's offset to the repaired one.
    pub(super) input: InputRange,
    pub(super) metadata: String,
    pub(super) saved: SavedOffset,
    /// The `checked` mark that it has now.
    pub(super) checked: Option<i64>,
}

struct Planner<'e> {
    evidence: &'e Evidence<'e>,
    if_unknown: IfUnknown,
    plan: Plan,
    /// The offsets that the repair advances.
    heads: BTreeMap<TopicPartition, Head>,
    /// The records of the copy by offset, as they would be if the completed commits had not been aborted there.
    copied: BTreeMap<i64, &'e LogRecord>,
}

impl Plan {
    pub(super) fn new(evidence: &Evidence<'_>, if_unknown: IfUnknown) -> Result<Self, RepairError> {
        let mut planner = Planner {
            evidence,
            if_unknown,
            plan: Plan::default(),
            heads: BTreeMap::new(),
            copied: evidence.copied.iter().map(|record| (record.offset, record)).collect(),
        };
        let mut inputs = BTreeSet::new();
        for torn in &evidence.torn {
            let mut report = RepairedCommit::new(torn.commit);
            planner.add_commit(torn, &mut report)?;
            planner.plan.commits.push(report);
            inputs.extend(torn.commit.manifest.inputs.iter().map(|input| &input.at));
        }
        for at in inputs {
            planner.add_offset(at)?;
        }
        let mut plan = planner.plan;
        for (at, records) in &mut plan.records {
            if let Some(tail) = evidence.tails.get(at).filter(|tail| tail.role == Role::Changelog) {
                rewrite::replay_rows(records, tail);
            }
        }
        match plan.commits.first() {
            Some(commit) if plan.offsets.is_empty() => Err(RepairError::NoOffsets(commit.transaction.clone())),
            _ => Ok(plan),
        }
    }
}

impl<'e> Planner<'e> {
    /// Records what is unknown about a commit, and returns the operator's decision. Fails if there is none.
    fn unknown(&self, reason: String, report: &mut RepairedCommit) -> Result<IfUnknown, RepairError> {
        if self.if_unknown == IfUnknown::Stop {
            let transaction = report.transaction.clone();
            return Err(RepairError::Unknown { transaction, reason });
        }
        report.problems.push(reason);
        Ok(self.if_unknown)
    }

    fn add_commit(&mut self, torn: &'e TornCommit<'e>, report: &mut RepairedCommit) -> Result<(), RepairError> {
        let Evidence { survey, copy, .. } = self.evidence;
        let (mut lineages, mut behind) = (Vec::new(), Vec::new());
        for input in &torn.commit.manifest.inputs {
            let planned = self.heads.get(&input.at).copied();
            let lineage = Lineage::of(torn.commit, input, planned, survey);
            let offset = survey.offsets.known.get(&input.at).map(|found| found.offset);
            let offset = planned.map(|head| head.offset).or(offset);
            if lineage == Lineage::Next || (lineage == Lineage::Unknown && offset < Some(input.to)) {
                behind.push(input);
            }
            lineages.push(lineage);
        }
        if !self.should_complete(torn, &lineages, report)? {
            return Ok(());
        }
        let in_copy = torn.parts.get(&copy.at).and_then(|part| part.as_ref().ok());
        if !behind.is_empty() && in_copy.is_none_or(|part| part.deleted > 0) {
            let problem = "the copy of its offsets is gone, so its input will be processed again";
            report.problems.push(problem.to_owned());
            return Ok(());
        }
        for input in behind {
            report.steps.push(format!("commit offset {} of {}", input.to, input.at));
            self.heads.insert(input.at.clone(), Head::after(report.position, input));
        }
        for (at, part) in torn.parts.iter().filter(|(at, _)| **at != copy.at) {
            match part {
                Ok(aborted) => self.add_part(torn, at, aborted, &lineages, report)?,
                // Its records may well exist, so only `skip` gives them up.
                Err(Unknown::Unreadable) if self.if_unknown == IfUnknown::Write => {
                    let (transaction, reason) = (report.transaction.clone(), format!("{at} cannot be read"));
                    return Err(RepairError::Unknown { transaction, reason });
                }
                Err(reason) => {
                    self.unknown(format!("its outcome in {at} is unknown, because {reason}"), report)?;
                }
            }
        }
        if let Some(aborted) = in_copy.filter(|part| !part.records.is_empty()) {
            self.copied
                .extend(aborted.records.iter().map(|record| (record.offset, record)));
            report.steps.push("write the copy of the offsets again".to_owned());
        }
        Ok(())
    }

    /// Returns whether a commit's aborted parts are still missing from the results.
    fn should_complete(
        &self,
        torn: &TornCommit<'_>,
        lineages: &[Lineage],
        report: &mut RepairedCommit,
    ) -> Result<bool, RepairError> {
        if lineages.iter().all(|lineage| *lineage == Lineage::Repeated) {
            let problem = "its input was processed again, so the records that it has committed exist twice";
            report.problems.push(problem.to_owned());
            return Ok(false);
        }
        let mut tails = torn.parts.keys().filter_map(|at| self.evidence.tails.get(at));
        let reason = if lineages.contains(&Lineage::Unknown) {
            "its input may have been processed again, because the offsets are lost or have moved without a manifest: under \
             at-least-once, in an earlier release, or by a tool"
        } else if lineages.contains(&Lineage::Repeated) {
            "a part of its input was processed again, and nothing shows which records belong to that part"
        } else if lineages.contains(&Lineage::Next) && tails.any(|tail| tail.has_plain_twin) {
            "its input may have been processed again, because records with the same keys were written without a transaction"
        } else {
            return Ok(true);
        };
        Ok(self.unknown(reason.to_owned(), report)? == IfUnknown::Write)
    }

    /// Adds a commit's aborted records of one partition.
    fn add_part(
        &mut self,
        torn: &TornCommit<'_>,
        at: &TopicPartition,
        aborted: &Aborted,
        lineages: &[Lineage],
        report: &mut RepairedCommit,
    ) -> Result<(), RepairError> {
        if aborted.deleted > 0 {
            report.problems.push(format!(
                "{} of its records in {at} are already deleted",
                aborted.deleted
            ));
        }
        let Some(tail) = self.evidence.tails.get(at).filter(|_| !aborted.records.is_empty()) else {
            return Ok(());
        };
        let (mut records, newest) = (aborted.records.clone(), rewrite::newest(&aborted.records, tail));
        let offsets = &self.evidence.survey.offsets;
        match tail.role {
            Role::Changelog if lineages.contains(&Lineage::TakenOver) => {
                report
                    .problems
                    .push(format!("its task may have continued without the aborted rows of {at}"));
            }
            Role::Repartition | Role::Input if rewrite::is_late(&torn.commit.manifest, at, &records, tail, offsets) => {
                let problem = format!(
                    "the reader of {at} or another task has moved on, so these records may arrive late and be dropped"
                );
                report.problems.push(problem);
            }
            _ => {}
        }
        match &tail.is_compacted {
            _ if newest.len() == records.len() => {}
            Ok(true) => records = newest,
            Ok(false) if tail.role == Role::Output => report.reordered.push(at.to_string()),
            Ok(false) => {}
            Err(cause) => {
                let reason =
                    format!("its records would replace newer ones if {at} is compacted, which is unknown: {cause}");
                if self.unknown(reason, report)? == IfUnknown::Skip {
                    records = newest;
                }
            }
        }
        report
            .steps
            .push(format!("write {} records to {at} again", records.len()));
        self.plan.records.entry(at.clone()).or_default().extend(records);
        Ok(())
    }

    fn add_offset(&mut self, at: &TopicPartition) -> Result<(), RepairError> {
        let current = self.evidence.survey.offsets.known.get(at);
        let (to, metadata, saved) = match (self.heads.get(at), current) {
            (Some(head), _) => {
                // A group that has lost its offsets may have been further.
                let saved = self.saved_offset(at, head.commit.filter(|_| current.is_some()))?;
                let saved = saved.filter(|saved| saved.offset >= head.offset);
                let saved = saved.ok_or_else(|| RepairError::NoOffsets(at.to_string()))?;
                (saved.offset, saved.metadata().encode()?, saved)
            }
            (None, Some(current)) => {
                let mut metadata = current.metadata.clone().unwrap_or_default();
                CommitMarks::remove_from(&mut metadata);
                let mut saved = SavedOffset::new(current.offset, metadata, []);
                // The audit compares an offset that was set manually with its copy.
                if current.metadata.is_none() {
                    saved = self.saved_offset(at, None)?.unwrap_or(saved);
                }
                (current.offset, current.text.clone(), saved)
            }
            (None, None) => return Ok(()),
        };
        let marks = current.and_then(|current| current.marks);
        let input = InputRange {
            at: at.clone(),
            from: current.map_or(0, |current| current.offset),
            to,
            previous: marks.and_then(|marks| marks.commit),
        };
        let checked = marks.map(|marks| marks.checked);
        self.plan.offsets.push(PlannedOffset {
            input,
            metadata,
            saved,
            checked,
        });
        Ok(())
    }

    /// Returns the copy of an offset as of a position, or the latest.
    fn saved_offset(&self, at: &TopicPartition, position: Option<i64>) -> Result<Option<SavedOffset>, RepairError> {
        let mut reader = CopyReader::default();
        for (_, record) in self.copied.range(..=position.unwrap_or(i64::MAX)) {
            let key = record.key.as_deref().unwrap_or_default();
            // Another input's delta may lack its snapshot, if that commit is not completed.
            if is_copy_of(key, at) {
                reader.read(key, record.value.as_deref().unwrap_or_default())?;
            }
        }
        Ok(reader.finish()?.remove(at))
    }
}

fn is_copy_of(key: &[u8], at: &TopicPartition) -> bool {
    let mut fields = str::from_utf8(key).unwrap_or_default().split(':');
    fields.next() == Some(&*at.topic) && fields.next().and_then(|number| number.parse().ok()) == Some(at.partition)
}
