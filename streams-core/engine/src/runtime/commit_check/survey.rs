//! Reads the manifests in the copy of the offsets, and selects those that are not checked yet.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use super::commit::{Commit, End, Search, Unknown};
use super::logs::{Decision, LogCopy, Missing, Reach, TransactionLogs};
use super::offsets::Offsets;
use super::probe::probe;
use super::refusals::{Refusals, Request};
use crate::codec::Manifest;
use crate::log_record::LogRecord;
use crate::{Headers, TopicPartition};

/// How far back from the end of the copy the last manifest of an input without marks is searched for, in offsets.
pub(super) const UNMARKED_OFFSETS: i64 = 20_000;
/// The same for new inputs without records, as after a change of the topology. No commit can have lost or repeated one of theirs.
const EMPTY_OFFSETS: i64 = 1_000;

/// Returns a manifest as a record for the copy.
pub(super) fn record_of(manifest: &Manifest, now_ms: i64) -> LogRecord {
    let (key, value) = manifest.encode();
    LogRecord {
        offset: 0,
        timestamp_ms: now_ms,
        key: Some(key.into_bytes()),
        value: Some(value),
        headers: Headers::from_iter([(Manifest::TOPIC_IDS_HEADER, Some(&manifest.encode_topic_ids()[..]))]),
    }
}

/// The manifests in a part of the copy, committed or not.
#[derive(Debug, Default)]
pub(super) struct Manifests {
    pub(super) by_position: BTreeMap<i64, Manifest>,
    /// The position of the manifest at each offset. A retry writes a manifest twice.
    pub(super) positions: BTreeMap<i64, i64>,
    /// The reason why some cannot be read.
    pub(super) refusal: Option<Missing>,
}

impl Manifests {
    pub(super) fn read(copy: &LogCopy, range: Range<i64>, logs: &mut dyn TransactionLogs) -> Result<Self, Missing> {
        let mut found = Manifests::default();
        if range.is_empty() {
            return Ok(found);
        }
        let read = logs.read(
            &copy.at,
            range,
            Reach::All,
            &mut |record| match Manifest::of_record(record) {
                Ok(Some(manifest)) => {
                    found.positions.insert(record.offset, manifest.position);
                    found.by_position.insert(manifest.position, manifest);
                }
                Ok(None) => {}
                Err(error) => found.refusal = Some(Missing::Refused(format!("offset {}: {error}", record.offset))),
            },
        );
        match read {
            Err(unavailable @ Missing::Unavailable(_)) => return Err(unavailable),
            Err(missing) => found.refusal = Some(missing),
            Ok(()) => {}
        }
        Ok(found)
    }

    /// Returns the selected transactions in the order of the copy, with what the offsets and the other manifests show.
    pub(super) fn commits(&self, offsets: &Offsets, is_selected: impl Fn(&Manifest) -> bool) -> Vec<Commit> {
        let inputs = self.by_position.values().flat_map(|manifest| &manifest.inputs);
        let built_on = BTreeSet::from_iter(inputs.filter_map(|input| input.previous));
        let found_at = BTreeMap::from_iter(self.positions.iter().map(|(offset, position)| (*position, *offset)));
        let mut commits = Vec::<Commit>::new();
        for manifest in self.by_position.values().filter(|manifest| is_selected(manifest)) {
            let mut commit = Commit::new(manifest.clone());
            commit.reported = built_on.contains(&manifest.position).then_some(Decision::Commit);
            commit.manifest_offset = found_at.get(&manifest.position).copied();
            commit.search = Search::WholeLog;
            offsets.judge(&mut commit);
            if commit.is_committed() {
                for earlier in &mut commits {
                    earlier.compare_with(manifest);
                }
            }
            commits.push(commit);
        }
        commits
    }

    /// Returns the positions that the offsets' marks have not passed, and the last one of each input without marks.
    fn unchecked(&self, offsets: &Offsets) -> BTreeSet<i64> {
        let (mut positions, mut last) = (BTreeSet::new(), BTreeMap::new());
        for manifest in self.by_position.values() {
            if offsets.is_unchecked(manifest) {
                positions.insert(manifest.position);
            }
            for input in &manifest.inputs {
                if offsets.is_wanted(&input.at) && offsets.marks(&input.at).is_none() {
                    last.insert(&input.at, manifest.position);
                }
            }
        }
        positions.extend(last.into_values());
        positions
    }

    /// Returns the positions of the repairs, and of each producer's last transaction in each partition. A marker that is still
    /// missing belongs to one of those, even if the checks have passed it while they could not read its partition.
    fn latest(&self) -> BTreeSet<i64> {
        let (mut positions, mut last) = (BTreeSet::new(), BTreeMap::new());
        for manifest in self.by_position.values() {
            if !manifest.repairs.is_empty() {
                positions.insert(manifest.position);
            }
            for output in &manifest.outputs {
                last.insert((&manifest.transactional_id, &output.at), manifest.position);
            }
        }
        positions.extend(last.into_values());
        positions
    }
}

/// The transactions of a group, or of some of its inputs, that may be torn.
#[derive(Debug, Default)]
pub struct Survey {
    /// In the order of the copy.
    pub(super) commits: Vec<Commit>,
    pub(super) manifests: Manifests,
    pub(super) offsets: Offsets,
    pub(super) refusals: Refusals,
    /// The end of the copy.
    pub(super) end: i64,
}

impl Survey {
    /// Reads the unchecked transactions of these offsets, without probing them.
    pub(super) fn read(copy: &LogCopy, offsets: Offsets, logs: &mut dyn TransactionLogs) -> Result<Self, Missing> {
        let mut survey = Survey {
            offsets,
            ..Survey::default()
        };
        match logs.end_of(&copy.at) {
            Ok(end) => {
                survey.end = end;
                survey.manifests = Manifests::read(copy, survey.first_position(logs).max(0)..end, logs)?;
            }
            Err(unavailable @ Missing::Unavailable(_)) => return Err(unavailable),
            Err(missing) => survey.manifests.refusal = Some(missing),
        }
        if let Some(refusal) = &survey.manifests.refusal {
            survey
                .refusals
                .note(Request::Manifests(Arc::clone(&copy.at.topic)), refusal);
        }
        survey.select(&survey.manifests.unchecked(&survey.offsets));
        Ok(survey)
    }

    /// Adds each producer's last transactions to the unchecked ones, and returns the positions of the latter.
    fn add_latest(&mut self) -> BTreeSet<i64> {
        let unchecked = self.manifests.unchecked(&self.offsets);
        self.select(&(&unchecked | &self.manifests.latest()));
        unchecked
    }

    fn select(&mut self, positions: &BTreeSet<i64>) {
        let is_selected = |manifest: &Manifest| positions.contains(&manifest.position);
        self.commits = self.manifests.commits(&self.offsets, is_selected);
    }

    fn first_position(&self, logs: &mut dyn TransactionLogs) -> i64 {
        let Survey { offsets, end, .. } = self;
        let mut back = UNMARKED_OFFSETS;
        if let Some(only) = &offsets.only {
            let unmarked = Vec::from_iter(only.iter().filter(|at| offsets.marks(at).is_none()).cloned());
            let are_new = unmarked.iter().all(|at| !offsets.known.contains_key(at));
            if unmarked.is_empty() {
                back = 0;
            } else if *end > EMPTY_OFFSETS && are_new && logs.are_empty(&unmarked) {
                back = EMPTY_OFFSETS;
            }
        }
        let wanted = offsets.known.iter().filter(|(at, _)| offsets.is_wanted(at));
        let marks = wanted.filter_map(|(_, found)| found.marks);
        marks.map(|marks| marks.checked).fold(end - back, i64::min)
    }

    /// Probes a producer's last transaction, if its offsets are among the pending ones. The survey has no other.
    pub(super) fn of_last_pending(
        transactional_id: &str,
        inputs: &[TopicPartition],
        copy: &LogCopy,
        logs: &mut dyn TransactionLogs,
    ) -> Result<Self, Missing> {
        let mut survey = Survey::read(copy, Offsets::of_pending(inputs, copy, logs)?, logs)?;
        survey.add_latest();
        let mut commits = std::mem::take(&mut survey.commits).into_iter();
        if let Some(last) = commits.rfind(|commit| commit.manifest.transactional_id == transactional_id)
            && last.offsets() == End::Open
        {
            survey.commits.push(last);
            probe(&mut survey.commits, &copy.at, &mut survey.refusals, logs)?;
        }
        Ok(survey)
    }

    /// Probes the transactions of a whole group, which may be running.
    ///
    /// # Errors
    /// Fails if the offsets cannot be read, or a broker does not respond.
    pub fn of_group(copy: &LogCopy, logs: &mut dyn TransactionLogs) -> Result<Self, Missing> {
        let mut survey = Survey::read(copy, Offsets::of_group(copy, logs)?, logs)?;
        let unchecked = survey.add_latest();
        probe(&mut survey.commits, &copy.at, &mut survey.refusals, logs)?;
        // A transaction may have committed since the offsets were read.
        survey.offsets = Offsets::of_group(copy, logs)?;
        for commit in &mut survey.commits {
            survey.offsets.judge(commit);
        }
        let matters = |commit: &Commit| commit.is_committed() || unchecked.contains(&commit.manifest.position);
        survey.commits.retain(matters);
        Ok(survey)
    }

    /// Returns the torn commits that are not repaired.
    pub fn torn(&self) -> impl Iterator<Item = &Commit> {
        Commit::torn(&self.commits)
    }

    /// Returns the transactions that are committed in one place and still open in another.
    pub fn unfinished(&self) -> impl Iterator<Item = &Commit> {
        self.open().filter(|commit| commit.is_committed())
    }

    /// Returns the position of the last repair.
    #[must_use]
    pub fn last_repair(&self) -> Option<i64> {
        let mut manifests = self.manifests.by_position.values();
        Some(manifests.rfind(|manifest| !manifest.repairs.is_empty())?.position)
    }

    pub(super) fn open(&self) -> impl Iterator<Item = &Commit> {
        self.commits.iter().filter(|commit| commit.is_open())
    }

    /// Describes the outcomes that no check has seen, and that can no longer be seen.
    #[must_use]
    pub fn unknown(&self) -> Vec<String> {
        let mut unknown = BTreeSet::new();
        let is_unchecked = |commit: &&Commit| commit.is_committed() && self.offsets.is_unchecked(&commit.manifest);
        for commit in self.commits.iter().filter(is_unchecked) {
            let position = commit.manifest.position;
            for (output, end) in commit.outputs() {
                match end {
                    End::Unknown(reason) if reason != Unknown::Unreadable => {
                        unknown.insert(format!("transaction {position} in {} ({reason})", output.at));
                    }
                    _ => {}
                }
            }
            for input in &commit.manifest.inputs {
                if let (Some(previous), Some(marks)) = (input.previous, self.offsets.marks(&input.at))
                    && marks.checked <= previous
                    && !self.manifests.by_position.contains_key(&previous)
                {
                    unknown.insert(format!("transaction {previous} ({})", Unknown::Deleted));
                }
            }
        }
        for at in &self.offsets.pending {
            if self.open().all(|commit| commit.manifest.input(at).is_none()) {
                unknown.insert(format!("the pending offset of {at} (no manifest lists it)"));
            }
        }
        unknown.into_iter().collect()
    }

    /// Returns the topics that cannot be checked, each with the reason.
    #[must_use]
    pub fn skipped(&self) -> BTreeMap<String, String> {
        self.refusals.by_topic()
    }
}
