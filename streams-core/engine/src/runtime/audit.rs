//! Validates an entire application before a stream thread starts tasks.
//!
//! From its own partitions, a task cannot distinguish a first start from lost offsets, or a new store from a renamed
//! one. The audit compares all of the group's offsets with all internal topics, so every thread of every instance
//! reaches the same verdict and none commits. It only decides; the shell supplies the facts.

mod copy;
mod cutover;
mod offsets;
mod replay;
mod stores;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Range;

use streams_state::InputHistory;

use super::effect::CallFailure;
use super::guards::{GuardSettings, retired_reason};
use crate::GroupOffset;
use crate::codec::offset_copy::SavedOffsets;
use crate::codec::{AcceptedMarks, CommitMetadata, MetadataKind};
use crate::config::ProcessingGuarantee;
use crate::error::{Error, INPUTS};
use crate::topology::{SubtopologyPlan, TopologyPlan};
use crate::{TaskId, TopicPartition};

/// The facts about logs that an audit requests when the offsets leave a doubt.
pub trait Logs {
    /// Returns the start and the last stable offset of each partition.
    fn ranges(&mut self, partitions: &[TopicPartition]) -> Result<Ranges, CallFailure>;
    /// Returns one of the partitions that has a committed record in its range, if any has.
    fn with_record(&mut self, ranges: &Ranges) -> Result<Option<TopicPartition>, CallFailure>;
    /// Returns the name and the partition count of every topic.
    fn topics(&mut self) -> Result<Vec<(String, i32)>, CallFailure>;
    /// Like [`with_record`](Self::with_record), for records that carry a source time.
    fn with_ordered_record(&mut self, _: &Ranges) -> Result<Option<TopicPartition>, CallFailure> {
        Ok(None)
    }
    /// Returns the [copy](crate::codec::offset_copy) of the application's offsets.
    fn saved_offsets(&mut self) -> Result<SavedOffsets, CallFailure> {
        Ok(SavedOffsets::new())
    }
}

/// Offset ranges by partition.
pub type Ranges = BTreeMap<TopicPartition, Range<i64>>;

/// A topic that exists.
#[derive(Clone, Copy, Debug)]
pub struct TopicFacts {
    /// The topic's id.
    pub id: [u8; 16],
    /// Its partition count.
    pub partitions: i32,
}

/// Where the evidence for a finding is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// In the group's offsets and the topics' descriptions.
    Group,
    /// In records of internal topics. Without transactions their writer may be about to commit.
    Records,
    /// In this instance's state directory. Other instances cannot see it.
    Local,
}

/// A reason not to start.
#[derive(Debug)]
pub struct Finding {
    /// What the audit found.
    pub evidence: Evidence,
    /// The error that stops the start.
    pub error: Box<Error>,
    /// When `allow.input.replay` is a remedy, as the start of a sentence.
    replay_if: Option<&'static str>,
}

impl Finding {
    /// Creates a finding that is the same on every instance, and that no replay resolves.
    #[must_use]
    pub fn of_group(error: Box<Error>) -> Self {
        Finding {
            evidence: Evidence::Group,
            error,
            replay_if: None,
        }
    }

    fn new(evidence: Evidence, task: TaskId, reason: String) -> Self {
        let store = INPUTS.to_owned();
        let error = Box::new(Error::TaskCorrupted { task, store, reason });
        Finding {
            evidence,
            ..Finding::of_group(error)
        }
    }

    fn or_replay(mut self, condition: &'static str) -> Self {
        self.replay_if = Some(condition);
        self
    }
}

type Verdict = Result<Option<Finding>, CallFailure>;

/// A committed offset.
#[derive(Clone)]
struct Committed {
    offset: i64,
    /// `None` if the offset was set manually: Kafka's tools write no metadata.
    metadata: Option<CommitMetadata>,
    kind: MetadataKind,
}

/// The offsets of a group.
pub struct GroupOffsets(BTreeMap<TopicPartition, Committed>);

impl GroupOffsets {
    /// Parses the metadata of the committed offsets.
    pub fn new(offsets: &[GroupOffset]) -> Self {
        let entry = |found: &GroupOffset| {
            let kind = MetadataKind::of(&found.metadata);
            let text = (kind != MetadataKind::Absent).then_some(&*found.metadata);
            let committed = Committed {
                offset: found.offset,
                metadata: text.map(|text| CommitMetadata::decode(text).unwrap_or_default()),
                kind,
            };
            (TopicPartition::new(&*found.topic, found.partition), committed)
        };
        GroupOffsets(offsets.iter().map(entry).collect())
    }

    /// Returns the topics that the offsets refer to: those that were read, and the marked changelogs.
    pub fn topics(&self, plan: &TopologyPlan) -> Vec<String> {
        let marks = self.metadata().flat_map(CommitMetadata::changelog_marks);
        let changelogs = marks.map(|mark| changelog_of(plan, mark.store));
        self.0.keys().map(|at| at.topic.to_string()).chain(changelogs).collect()
    }

    /// Returns whether the application itself has committed this partition.
    pub fn is_live(&self, at: &TopicPartition) -> bool {
        self.0.get(at).is_some_and(|committed| committed.metadata.is_some())
    }

    /// Returns whether both have the same partitions, set in the same way. The offsets themselves may have advanced.
    pub fn has_shape_of(&self, other: &GroupOffsets) -> bool {
        self.0.keys().eq(other.0.keys()) && self.0.keys().all(|at| self.is_live(at) == other.is_live(at))
    }

    fn metadata(&self) -> impl Iterator<Item = &CommitMetadata> {
        self.0.values().filter_map(|committed| committed.metadata.as_ref())
    }

    /// Returns the number of the last accepted loss of `store`, according to the tasks that had it at their last commit.
    fn accepted_loss_of(&self, store: &str) -> i64 {
        let mut used = 0;
        for metadata in self.metadata() {
            if metadata.changelog_marks().any(|mark| mark.store == store) {
                used = used.max(AcceptedMarks::of(metadata).of_store(store));
            }
        }
        used
    }

    fn has(&self, at: &TopicPartition) -> bool {
        self.0.contains_key(at)
    }

    /// Returns the offsets of the topics that `sub` reads.
    fn of<'a>(&'a self, sub: &'a SubtopologyPlan) -> impl Iterator<Item = (&'a TopicPartition, &'a Committed)> {
        self.0
            .iter()
            .filter(|(at, _)| sub.source_topics.contains_key(&at.topic))
    }
}

fn changelog_of(plan: &TopologyPlan, store: &str) -> String {
    format!("{}-{store}-changelog", plan.application_id)
}

/// One audit, with all facts that are known in advance.
pub struct Audit<'a> {
    /// The application's topics and sub-topologies.
    pub plan: &'a TopologyPlan,
    /// The settings of the checks.
    pub settings: &'a GuardSettings,
    /// `processing.guarantee`.
    pub guarantee: ProcessingGuarantee,
    /// The existing topics of the plan and of [`GroupOffsets::topics`].
    pub topics: &'a BTreeMap<String, TopicFacts>,
    /// The group's committed offsets.
    pub offsets: &'a GroupOffsets,
    /// `None` if an earlier run has left a state directory without a history.
    pub history: Option<&'a InputHistory>,
}

impl Audit<'_> {
    /// Returns the first reason why `task`, or any other, must not start.
    ///
    /// The offsets are older than what `logs` returns, so a finding holds only if they have not changed since.
    pub fn run(&self, task: TaskId, logs: &mut dyn Logs) -> Verdict {
        // The other checks rely on the metadata, and running tasks read their watermarks from it.
        for (at, committed) in &self.offsets.0 {
            if committed.kind == MetadataKind::Damaged && self.reader_of(&at.topic).is_some() {
                let reason = self.settings.damaged_metadata(self.plan, at);
                return Ok(Some(Finding::new(Evidence::Group, self.task_of(at), reason)));
            }
        }
        // The setting counts only if it names the replay that is found without it.
        let mut settings = self.settings.clone();
        settings.accepted.replays.0.clear();
        let strict = Audit {
            settings: &settings,
            ..*self
        };
        match strict.examine(task, logs)? {
            Some(finding) if finding.replay_if.is_some() => self.accept_or_offer_replay(finding, task, logs),
            verdict => Ok(verdict),
        }
    }

    fn examine(&self, task: TaskId, logs: &mut dyn Logs) -> Verdict {
        match self.completed_by_copy(logs)? {
            Some(offsets) => Audit {
                offsets: &offsets,
                ..*self
            }
            .run_checks(task, logs),
            None => self.run_checks(task, logs),
        }
    }

    fn run_checks(&self, task: TaskId, logs: &mut dyn Logs) -> Verdict {
        let checks: [fn(&Self, TaskId, &mut dyn Logs) -> Verdict; 10] = [
            |audit, task, _| Ok(audit.retired(task)),
            |audit, _, _| Ok(audit.recreated_changelog()),
            Self::renamed_store,
            Self::dropped_repartition,
            Self::deleted_repartition,
            Self::lost_by_history,
            |audit, _, logs| audit.lost_by_changelogs(logs),
            |audit, _, logs| audit.lost_by_repartitions(logs),
            |audit, _, logs| audit.set_wrongly_by_hand(logs),
            |audit, _, logs| audit.contradicted_by_copy(logs),
        ];
        for check in checks {
            if let Some(finding) = check(self, task, logs)? {
                return Ok(Some(finding));
            }
        }
        Ok(None)
    }

    fn retired(&self, task: TaskId) -> Option<Finding> {
        let successor = self.offsets.metadata().find_map(CommitMetadata::successor)?;
        let reason = retired_reason(&self.plan.application_id, successor);
        Some(Finding::new(Evidence::Group, task, reason))
    }

    fn partitions_of(&self, topic: &str) -> impl Iterator<Item = TopicPartition> {
        let count = self.topics.get(topic).map_or(0, |topic| topic.partitions);
        (0..count).map(move |partition| TopicPartition::new(topic, partition))
    }

    fn inputs_of(&self, sub: &SubtopologyPlan) -> Vec<TopicPartition> {
        let topics = sub.source_topics.keys();
        topics.flat_map(|topic| self.partitions_of(topic)).collect()
    }

    /// Returns every partition that the application reads.
    pub fn inputs(&self) -> Vec<TopicPartition> {
        let subs = self.plan.subtopologies.iter();
        subs.flat_map(|sub| self.inputs_of(sub)).collect()
    }

    fn reader_of(&self, topic: &str) -> Option<&SubtopologyPlan> {
        let mut subs = self.plan.subtopologies.iter();
        subs.find(|sub| sub.source_topics.contains_key(topic))
    }

    /// Returns the topics with offsets that the topology does not read.
    fn former_inputs(&self) -> impl Iterator<Item = &str> {
        let topics = self.topics.keys().map(String::as_str);
        topics.filter(|topic| self.reader_of(topic).is_none() && self.offsets.0.keys().any(|at| *at.topic == **topic))
    }

    /// Returns whether `topic` is named like a repartition topic of this application.
    fn is_repartition(&self, topic: &str) -> bool {
        crate::topology::is_repartition_name(&self.plan.application_id, topic)
    }

    /// Returns the instructions for an upgrade.
    fn upgrade(&self) -> String {
        format!(
            "stop all instances and run `{} --from topology.lock.before --to topology.lock --apply` with the lockfiles of the \
             old and the new version (after a rolling deploy, run it from the new version's binary without --from and --to)",
            self.settings.command("upgrade", self.plan)
        )
    }
}
