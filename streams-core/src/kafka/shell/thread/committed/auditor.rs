//! Runs the [audit](crate::runtime::Audit) of the application before a stream thread starts tasks.

mod gaps;
mod moved;
mod recreated;
mod starts;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::audit_state::SharedHistory;
use super::logs::{ClusterLogs, retry};
use super::topic_ids::TopicIds;
use super::{Committed, OWN_MS};
use crate::TaskId;
use crate::TopicPartition;
use crate::codec::offset_copy::SavedOffsets;
use crate::codec::{CommitMetadata, MetadataKind};
use crate::config::{AcceptedLosses, ProcessingGuarantee, ProcessingOrder, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::kafka::errors::ClientErrorKind;
use crate::kafka::group::{GroupTarget, committed_offsets, offsets_so_far};
use crate::kafka::shell::cluster::inputs::Inputs;
use crate::kafka::shell::cluster::{Cluster, REQUEST_TIMEOUT_MS, failure_of};
use crate::kafka::shell::safeguards::Safeguard;
use crate::kafka::upgrade::{Clients, UpgradeError};
use crate::membership::MembershipError;
use crate::runtime::{
    Audit, CallFailure, CommittedOffset, Evidence, Finding, GroupOffsets, GuardSettings, Logs, TopicFacts,
};
use crate::topology::TopologyPlan;
use streams_core_client::deadline::Deadline;

/// How long other at-least-once members get for their first commit, milliseconds. Java's default interval is 30 s.
const FIRST_COMMIT_MS: u64 = 35_000;
/// The pause between audits during that time, milliseconds.
const PAUSE_MS: u64 = 2_000;

/// The audits of one stream thread.
pub(crate) struct Auditor {
    config: StreamsConfig,
    plan: Arc<TopologyPlan>,
    /// The matching topics that have appeared while the instance was running.
    new_topics: BTreeSet<String>,
    target: GroupTarget,
    pub(crate) settings: GuardSettings,
    pub(crate) history: Arc<SharedHistory>,
    /// Whether an audit has passed since this thread became a member.
    has_passed: bool,
    /// Whether the group had no offsets at the last audit.
    pub(crate) is_first_start: bool,
    topics: BTreeMap<String, TopicFacts>,
    ids: TopicIds,
    /// The inputs whose offsets belonged to a deleted topic of the same name, as of the last audit.
    recreated: BTreeSet<String>,
    /// The partitions of starting tasks that have no offset.
    missing: BTreeSet<TopicPartition>,
    /// The offsets of the commit in flight.
    committing: Vec<(TopicPartition, i64)>,
    /// While other members may be about to commit: the end of the wait, and of the current pause.
    waiting: Option<(Deadline, Deadline)>,
    /// The copies of manually set offsets, as of the last audit.
    recovered: SavedOffsets,
    awaited_copy_end: Option<i64>,
    /// Whether the copy of the offsets is known not to be mirrored.
    has_own_copy: bool,
    /// The inputs for which this thread has warned that they start without an offset.
    reset_topics: BTreeSet<Arc<str>>,
    /// The cut-over to log time that the application has stored.
    cutover_ms: Option<i64>,
}

impl Auditor {
    pub(crate) fn new(
        config: &StreamsConfig,
        plan: Arc<TopologyPlan>,
        mut target: GroupTarget,
        history: Arc<SharedHistory>,
    ) -> Self {
        target.request_timeout_ms = OWN_MS;
        Auditor {
            settings: GuardSettings {
                bootstrap: config.bootstrap_servers.clone(),
                state_dir: config.state_dir.display().to_string(),
                // The start has validated the settings.
                accepted: AcceptedLosses::of(config).unwrap_or_default(),
            },
            config: config.clone(),
            plan,
            new_topics: BTreeSet::new(),
            target,
            history,
            has_passed: false,
            is_first_start: false,
            topics: BTreeMap::new(),
            ids: TopicIds::new(),
            recreated: BTreeSet::new(),
            missing: BTreeSet::new(),
            committing: Vec::new(),
            waiting: None,
            recovered: SavedOffsets::new(),
            awaited_copy_end: None,
            has_own_copy: false,
            reset_topics: BTreeSet::new(),
            cutover_ms: None,
        }
    }

    pub(crate) fn set_inputs(&mut self, inputs: &Inputs) {
        self.plan = Arc::clone(&inputs.plan);
        self.new_topics.clone_from(&inputs.new_topics);
        self.ids.retain(|topic| recreated::is_input(&inputs.plan, topic));
    }

    /// Returns whether a partition of a starting task has no offset because its topic has just appeared.
    pub(crate) fn is_new(&self, at: &TopicPartition) -> bool {
        self.missing.contains(at) && self.new_topics.contains(&*at.topic)
    }

    /// Returns whether all records of such a partition are still to be processed, whatever `auto.offset.reset` is.
    pub(crate) fn starts_at_beginning(&self, at: &TopicPartition) -> bool {
        self.is_new(at) || (self.missing.contains(at) && self.recreated.contains(&*at.topic))
    }

    /// Requires another audit, because the group may have been deleted or retired while the thread was not a member.
    pub(crate) fn membership_lost(&mut self) {
        self.has_passed = false;
    }

    /// Audits the application before `task` and others start from `committed`, and removes the offsets of deleted
    /// topics from it. The inner error means that there is no verdict yet.
    ///
    /// # Errors
    /// Fails if the audit finds a problem.
    pub(crate) fn check(
        &mut self,
        cluster: &Cluster,
        task: TaskId,
        committed: &mut [Committed],
    ) -> ProcessResult<Result<(), CallFailure>> {
        // Only an audit has current topic ids, and another instance may have committed for a newer topic.
        self.has_passed &= !committed.iter().any(|found| self.is_stale(found));
        let verdict = self.verdict(cluster, task, committed)?;
        if verdict.is_ok() {
            for found in committed {
                if self.is_stale(found) {
                    found.1 = None;
                    self.missing.insert(found.0.clone());
                }
            }
        }
        Ok(verdict)
    }

    fn verdict(
        &mut self,
        cluster: &Cluster,
        task: TaskId,
        committed: &[Committed],
    ) -> ProcessResult<Result<(), CallFailure>> {
        let missing = committed.iter().filter(|(_, offset)| offset.is_none());
        self.missing = missing.map(|(at, _)| at.clone()).collect();
        let is_manual = |(_, offset): &Committed| {
            offset
                .as_ref()
                .is_some_and(|(_, metadata)| MetadataKind::of(metadata) == MetadataKind::Absent)
        };
        // The group has not lost offsets while this thread was a member. After the last topic of a pattern was deleted, an audit
        // would conclude that it has.
        if self.has_passed && self.missing.iter().all(|at| self.is_new(at)) && !committed.iter().any(is_manual) {
            // Another thread may have committed the first offsets of a new topic.
            let is_described = |(at, _): &Committed| !self.new_topics.contains(&*at.topic);
            if committed.iter().all(is_described) {
                return Ok(Ok(()));
            }
            let described = self.describe(cluster, &GroupOffsets::new(&[]));
            return Ok(described.map(|topics| self.topics.extend(topics)));
        }
        let waits = || Ok(Err(retry("waiting for the first commit of another member".to_owned())));
        if self.waiting.is_some_and(|(_, pause)| !pause.has_passed()) {
            return waits();
        }
        let finding = match self.audit(cluster, task) {
            Ok(Some(finding)) => finding,
            Ok(None) => {
                (self.has_passed, self.waiting) = (true, None);
                return Ok(Ok(()));
            }
            Err(failure) => return Ok(Err(failure)),
        };
        if finding.evidence == Evidence::Records && self.writes_ahead() && self.has_other_members() {
            let end = self.waiting.map_or(Deadline::after_ms(FIRST_COMMIT_MS), |(end, _)| end);
            if !end.has_passed() {
                self.waiting = Some((end, Deadline::after_ms(PAUSE_MS)));
                return waits();
            }
        }
        if finding.evidence == Evidence::Local {
            self.history.stop_application();
        }
        Err(finding.error)
    }

    /// Gives each manually set offset the metadata of its copy, after [`check`](Self::check) has passed.
    pub(crate) fn recover_metadata(&mut self, committed: &mut [Committed]) {
        let recovered = std::mem::take(&mut self.recovered);
        for (at, found) in committed {
            if let (Some((offset, metadata)), Some(saved)) = (found, recovered.get(at))
                && MetadataKind::of(metadata) == MetadataKind::Absent
                && *offset == saved.offset
            {
                tracing::info!(topic_partition = %at, offset, "recovered the metadata of a manually set offset from its copy");
                let mut recovered = saved.metadata();
                // The task must commit the metadata, because other tasks read their watermarks from it.
                recovered.forget_copy();
                *metadata = recovered.encode().unwrap_or_default();
            }
        }
    }

    /// Returns the stored cut-over. `committed` has it if the audit could not see it: in a copy, for example.
    pub(crate) fn stored_cutover_ms(&mut self, committed: &[Committed]) -> Option<i64> {
        let of = |(_, found): &Committed| CommitMetadata::decode(&found.as_ref()?.1).ok()?.cutover_ms();
        self.cutover_ms = self.cutover_ms.or_else(|| committed.iter().filter_map(of).max());
        self.cutover_ms
    }

    /// Returns the application's topics as of the last audit.
    pub(crate) fn topics(&self) -> &BTreeMap<String, TopicFacts> {
        &self.topics
    }

    /// Returns the id of the topic that receives the copy of the offsets, or `None` if no copy is kept.
    pub(crate) fn copy_topic(&mut self, cluster: &Cluster) -> Result<Option<[u8; 16]>, CallFailure> {
        if self.config.processing_guarantee != ProcessingGuarantee::ExactlyOnceV2 {
            return Ok(None);
        }
        let topic = super::copy_topic::prepare(cluster.admin(), &self.config)?;
        let (conditions, application) = (cluster.conditions(), &self.config.application_id);
        match &topic {
            Ok(_) => conditions.safeguard_works(Safeguard::WritingOffsetCopy, application),
            Err(cause) => conditions.safeguard_fails(Safeguard::WritingOffsetCopy, application, cause),
        }
        Ok(topic.ok())
    }

    fn audit(&mut self, cluster: &Cluster, task: TaskId) -> Result<Option<Finding>, CallFailure> {
        // Read the history first, so that everything in it was committed before the offsets are read.
        let history = self.history.get();
        // Stable offsets of all partitions might never arrive while other members commit.
        let mut found = match offsets_so_far(&self.target) {
            Ok(found) => found,
            Err(error @ MembershipError::Unreachable { .. }) => return Err(retry(error.to_string())),
            Err(error) => {
                cluster
                    .conditions()
                    .safeguard_fails(Safeguard::OffsetAudit, &self.config.application_id, error);
                return Ok(None);
            }
        };
        cluster
            .conditions()
            .safeguard_works(Safeguard::OffsetAudit, &self.config.application_id);
        self.is_first_start = found.is_empty();
        let offsets = GroupOffsets::new(&found);
        if let Err(message) = offsets.check_cutover(&self.config) {
            return Ok(Some(Finding::of_group(Box::new(Error::Config { message }))));
        }
        self.cutover_ms = offsets.cutover_ms();
        if self.cutover_ms.is_some() && self.config.processing_order != ProcessingOrder::LogTime {
            tracing::warn!(
                cutover_ms = self.cutover_ms,
                "the application has run in log-time order, but processing.order is not log_time; it forgets its cut-over, \
                 and a replay can differ from the results so far"
            );
        }
        self.topics = self.describe(cluster, &offsets)?;
        self.ids.find_cluster(&self.target)?;
        if let Err(error) = self.check_origin(task, &found) {
            return Ok(Some(Finding::of_group(error)));
        }
        self.recreated = self.remove_stale(&mut found);
        let replaced = self.replaced_inputs(&found, history.as_ref(), &SavedOffsets::new());
        self.recreated.extend(replaced);
        let offsets = GroupOffsets::new(&found);
        let audit = Audit {
            plan: &self.plan,
            settings: &self.settings,
            guarantee: self.config.processing_guarantee,
            topics: &self.topics,
            offsets: &offsets,
            history: history.as_ref(),
        };
        let mut logs = ClusterLogs {
            cluster,
            config: &self.config,
            saved: None,
            awaited_copy_end: &mut self.awaited_copy_end,
        };
        let Some(finding) = audit.run(task, &mut logs)? else {
            self.recovered = audit.recovered_offsets(&mut logs)?;
            let found = found.iter();
            let found = found.map(|at| (TopicPartition::new(&*at.topic, at.partition), at.offset));
            self.history.accept(&self.settings.accepted.replays);
            self.history.record(&self.topics, &Vec::from_iter(found));
            return Ok(None);
        };
        let has_offset = |at: &TopicPartition| found.iter().any(|found| found.topic == *at.topic);
        let copies = match audit.inputs().iter().all(has_offset) {
            true => SavedOffsets::new(),
            false => logs.saved_offsets()?,
        };
        let replaced = self.replaced_inputs(&found, None, &copies);
        // The records that were found may belong to a commit that is newer than the offsets.
        let failed = |error: MembershipError| retry(error.to_string());
        let pending = committed_offsets(&self.target, Some(&audit.inputs())).map_err(failed)?;
        let mut now = offsets_so_far(&self.target).map_err(failed)?;
        self.remove_stale(&mut now);
        if pending.undecided.iter().all(|at| offsets.is_live(at)) && GroupOffsets::new(&now).has_shape_of(&offsets) {
            self.recreated.extend(replaced);
            return Ok(Some(finding));
        }
        Err(retry("the group's offsets changed during the audit".to_owned()))
    }

    fn describe(
        &mut self,
        cluster: &Cluster,
        offsets: &GroupOffsets,
    ) -> Result<BTreeMap<String, TopicFacts>, CallFailure> {
        let mut names: BTreeSet<String> = offsets.topics(&self.plan).into_iter().collect();
        for sub in &self.plan.subtopologies {
            let changelogs = sub.changelogs.iter().map(|log| &log.topic.name);
            names.extend(sub.source_topics.keys().chain(changelogs).map(ToString::to_string));
        }
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let described = cluster.admin().describe_topics(&names, REQUEST_TIMEOUT_MS);
        let mut topics = BTreeMap::new();
        for (name, topic) in described.map_err(|error| failure_of(&error))? {
            match topic {
                Ok(topic) => {
                    let (id, partitions) = (topic.topic_id, topic.partitions);
                    if recreated::is_input(&self.plan, &name) {
                        self.ids.observe(&name, id);
                    }
                    topics.insert(name, TopicFacts { id, partitions });
                }
                // The task that needs such a topic reports it.
                Err(error) if matches!(error.kind, ClientErrorKind::UnknownTopic | ClientErrorKind::Denied(_)) => {}
                Err(error) => return Err(failure_of(&error)),
            }
        }
        match self.ids.has_changed() {
            true => Err(retry("an input was deleted and created again".to_owned())),
            false => Ok(topics),
        }
    }

    fn writes_ahead(&self) -> bool {
        self.config.processing_guarantee == ProcessingGuarantee::AtLeastOnce
    }

    /// Members of Java and of the first release write to internal topics before their first commit.
    fn has_other_members(&self) -> bool {
        let threads = usize::try_from(self.config.num_stream_threads).unwrap_or(1);
        let group = Clients::new(&self.config, "audit").and_then(|clients| clients.group_now());
        matches!(group, Err(UpgradeError::Live { members, .. }) if members.len() > threads)
    }

    /// Notes the offsets of a commit that is about to be sent.
    pub(crate) fn committing(&mut self, offsets: &[CommittedOffset]) {
        self.committing.clear();
        let offsets = offsets.iter().map(|sent| (sent.topic_partition.clone(), sent.offset));
        self.committing.extend(offsets);
    }

    /// Records them in the input history: the commit has succeeded.
    pub(crate) fn committed(&self) {
        self.history.record(&self.topics, &self.committing);
    }
}

impl Drop for Auditor {
    fn drop(&mut self) {
        self.history.flush();
    }
}
