//! The group's coordinator as the broker has it (KIP-1071): epochs, target assignment, revocation before assignment,
//! session and rebalance timeouts, and the check of offset commits.
//!
//! Source: `GroupMetadataManager.streamsGroupHeartbeat`, `CurrentAssignmentBuilder`, `StreamsGroup.validateOffsetCommit`.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::membership::codec::describe::{DescribedGroup, DescribedMember};
use streams_core::membership::codec::heartbeat::{HeartbeatRequest, HeartbeatResponse, JOIN_EPOCH, LEAVE_EPOCH};
use streams_core::membership::codec::structs::{TaskIds, TaskLists, WireStatus};
use streams_core::runtime::{CommittedOffset, GroupIdentity};
use streams_core::topology::TopologyPlan;
use streams_core::{TaskId, TopicPartition};

mod assignment;

const UNKNOWN_MEMBER_ID: i16 = 25;
const FENCED_MEMBER_EPOCH: i16 = 110;
const MISSING_INTERNAL_TOPICS: i8 = 3;
const ASSIGNMENT_DELAYED: i8 = 5;

/// Why a commit is rejected (`ILLEGAL_GENERATION` or `UNKNOWN_MEMBER_ID`).
pub(super) struct Refusal(pub(super) &'static str);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Stable,
    Unrevoked,
    Unreleased,
}

#[derive(Debug)]
struct Member {
    epoch: i32,
    previous_epoch: i32,
    /// Active tasks, with the member epoch at which each was assigned.
    active: BTreeMap<TaskId, i32>,
    revoking: BTreeMap<TaskId, i32>,
    standby: BTreeSet<TaskId>,
    process_id: String,
    state: State,
    session_until_ms: i64,
    rebalance_until_ms: Option<i64>,
    rebalance_timeout_ms: i64,
}

/// The coordinator of one group.
#[derive(Debug)]
pub(super) struct Coordinator {
    plan: std::sync::Arc<TopologyPlan>,
    tasks: BTreeSet<TaskId>,
    epoch: i32,
    assignment_epoch: i32,
    assigned_at_ms: i64,
    target: BTreeMap<String, BTreeSet<TaskId>>,
    standby_target: BTreeMap<String, BTreeSet<TaskId>>,
    members: BTreeMap<String, Member>,
    /// The next assignment is drawn with this seed instead of being sticky.
    shuffle: Option<u64>,
    pub(super) session_timeout_ms: i64,
    pub(super) heartbeat_interval_ms: i32,
    pub(super) assignment_interval_ms: i64,
    /// Until this time, internal topics are reported as being created.
    pub(super) ready_at_ms: i64,
    /// Whether tasks are assigned while their topics are still being created.
    pub(super) assigns_early: bool,
    /// `streams.num.standby.replicas`: 1 instead of 0.
    pub(super) standbys: bool,
}

impl Coordinator {
    pub(super) fn new(plan: std::sync::Arc<TopologyPlan>, tasks: BTreeSet<TaskId>) -> Self {
        Coordinator {
            plan,
            tasks,
            epoch: 0,
            assignment_epoch: 0,
            assigned_at_ms: i64::MIN / 2,
            target: BTreeMap::new(),
            standby_target: BTreeMap::new(),
            members: BTreeMap::new(),
            shuffle: None,
            session_timeout_ms: 12_000,
            heartbeat_interval_ms: 1_000,
            assignment_interval_ms: 200,
            ready_at_ms: 0,
            assigns_early: false,
            standbys: false,
        }
    }

    pub(super) fn tasks(&self) -> &BTreeSet<TaskId> {
        &self.tasks
    }

    /// Returns whether every member has its target assignment.
    pub(super) fn is_stable(&self) -> bool {
        let settled = |member: &Member| member.state == State::Stable && member.epoch == self.assignment_epoch;
        self.epoch == self.assignment_epoch && self.members.values().all(settled)
    }

    /// Reassigns the tasks randomly, starting with the next heartbeat.
    pub(super) fn reshuffle(&mut self, seed: u64) {
        self.epoch += 1;
        self.shuffle = Some(seed);
    }

    /// Removes members that were silent for the session timeout, or kept revoked tasks for too long.
    pub(super) fn expire(&mut self, now_ms: i64) -> Vec<String> {
        let overdue = |member: &Member| {
            member.session_until_ms <= now_ms || member.rebalance_until_ms.is_some_and(|until_ms| until_ms <= now_ms)
        };
        let gone: Vec<String> = self
            .members
            .iter()
            .filter(|(_, member)| overdue(member))
            .map(|(id, _)| id.clone())
            .collect();
        for id in &gone {
            self.remove(id);
        }
        gone
    }

    /// Simulates a new coordinator, which loads the group from its log and restarts every session.
    pub(super) fn restart_sessions(&mut self, now_ms: i64) {
        for member in self.members.values_mut() {
            member.session_until_ms = now_ms + self.session_timeout_ms;
        }
    }

    /// Removes the members whose ids start with `prefix`.
    pub(super) fn leave(&mut self, prefix: &str) {
        let all = self.members.keys().filter(|id| id.starts_with(prefix));
        for id in all.cloned().collect::<Vec<_>>() {
            self.remove(&id);
        }
    }

    /// Removes all members.
    pub(super) fn forget_members(&mut self) {
        for id in self.members.keys().cloned().collect::<Vec<_>>() {
            self.remove(&id);
        }
    }

    fn remove(&mut self, id: &str) {
        if self.members.remove(id).is_some() {
            self.target.remove(id);
            self.standby_target.remove(id);
            self.epoch += 1;
        }
    }

    /// Returns a member's current epoch. Only a broken client looks it up at commit time.
    #[cfg(test)]
    pub(super) fn epoch_of(&self, member: &str) -> Option<i32> {
        self.members.get(member).map(|member| member.epoch)
    }

    /// Checks whether the group accepts a commit. The current member epoch is valid for every partition; an older one
    /// only for tasks that the member has owned since then.
    pub(super) fn check_commit(&self, group: &GroupIdentity, offsets: &[CommittedOffset]) -> Result<(), Refusal> {
        let member = self.members.get(&group.member_id).ok_or(Refusal("UNKNOWN_MEMBER_ID"))?;
        if group.member_epoch == member.epoch {
            return Ok(());
        }
        if group.member_epoch > member.epoch {
            return Err(Refusal("ILLEGAL_GENERATION"));
        }
        let held = |offset: &CommittedOffset| {
            let task = self.task_of(&offset.topic_partition)?;
            member.active.get(&task).or_else(|| member.revoking.get(&task)).copied()
        };
        let taken = |offset: &CommittedOffset| held(offset).is_some_and(|since| since <= group.member_epoch);
        if offsets.iter().all(taken) {
            Ok(())
        } else {
            Err(Refusal("ILLEGAL_GENERATION"))
        }
    }

    fn task_of(&self, topic_partition: &TopicPartition) -> Option<TaskId> {
        let reads =
            |sub: &&streams_core::topology::SubtopologyPlan| sub.source_topics.contains_key(&topic_partition.topic);
        let sub = self.plan.subtopologies.iter().find(reads)?;
        Some(TaskId::new(sub.id, topic_partition.partition))
    }

    /// Responds to a heartbeat.
    pub(super) fn heartbeat(&mut self, request: &HeartbeatRequest, now_ms: i64) -> HeartbeatResponse {
        let id = &request.member_id;
        if request.member_epoch == LEAVE_EPOCH {
            self.remove(id);
            return self.heartbeat_response(id, LEAVE_EPOCH, None, now_ms);
        }
        let owned = request.tasks.as_ref().map(ids_of);
        if let Err(code) = self.check_epoch(request, owned.as_ref()) {
            return HeartbeatResponse {
                error_code: code,
                error_message: Some("the coordinator rejects this member epoch".to_owned()),
                member_id: id.clone(),
                ..HeartbeatResponse::default()
            };
        }
        let joins = request.member_epoch == JOIN_EPOCH;
        if joins && !self.members.contains_key(id) {
            self.epoch += 1;
            self.members.insert(id.clone(), Member::new());
        }
        if let (Some(process_id), Some(member)) = (&request.process_id, self.members.get_mut(id)) {
            member.process_id.clone_from(process_id);
        }
        let waits = now_ms < self.ready_at_ms && !self.assigns_early;
        let delayed = waits || !self.assign_if_due(now_ms);
        let before = self.members.get(id).map(Member::tasks);
        self.reconcile(id, owned.as_ref(), now_ms);
        let session_until_ms = now_ms + self.session_timeout_ms;
        let Some(member) = self.members.get_mut(id) else {
            return HeartbeatResponse::default();
        };
        member.session_until_ms = session_until_ms;
        if joins {
            member.rebalance_timeout_ms = i64::from(request.rebalance_timeout_ms);
        }
        let changed = joins || before != Some(member.tasks());
        let tasks = changed.then(|| member.lists());
        let epoch = member.epoch;
        let mut response = self.heartbeat_response(id, epoch, tasks, now_ms);
        if delayed && now_ms >= self.ready_at_ms {
            response.status = Some(vec![status(
                ASSIGNMENT_DELAYED,
                "Assignment delayed due to the configured assignment interval.",
            )]);
        }
        response
    }

    fn heartbeat_response(&self, id: &str, epoch: i32, tasks: Option<TaskLists>, now_ms: i64) -> HeartbeatResponse {
        let missing = status(MISSING_INTERNAL_TOPICS, "Internal topics are missing.");
        HeartbeatResponse {
            member_id: id.to_owned(),
            member_epoch: epoch,
            heartbeat_interval_ms: self.heartbeat_interval_ms,
            status: Some(if now_ms < self.ready_at_ms {
                vec![missing]
            } else {
                Vec::new()
            }),
            tasks,
            ..HeartbeatResponse::default()
        }
    }

    fn check_epoch(&self, request: &HeartbeatRequest, owned: Option<&BTreeSet<TaskId>>) -> Result<(), i16> {
        if request.member_epoch == JOIN_EPOCH {
            return Ok(());
        }
        let member = self.members.get(&request.member_id).ok_or(UNKNOWN_MEMBER_ID)?;
        if request.member_epoch == member.epoch {
            return Ok(());
        }
        // The response with the newer epoch was lost.
        let lost_answer = request.member_epoch == member.previous_epoch
            && owned.is_some_and(|owned| owned.iter().all(|task| member.active.contains_key(task)));
        if lost_answer { Ok(()) } else { Err(FENCED_MEMBER_EPOCH) }
    }

    /// Returns the result of `StreamsGroupDescribe`.
    pub(super) fn describe(&self, group_id: &str) -> DescribedGroup {
        let members = self.members.iter().map(|(id, member)| DescribedMember {
            member_id: id.clone(),
            member_epoch: member.epoch,
            assignment: member.lists(),
            ..DescribedMember::default()
        });
        DescribedGroup {
            group_id: group_id.to_owned(),
            group_epoch: self.epoch,
            assignment_epoch: self.assignment_epoch,
            members: members.collect(),
            ..DescribedGroup::default()
        }
    }

    /// Returns a one-line summary for the trace.
    pub(super) fn show(&self) -> String {
        let members = self.members.iter().map(|(id, member)| {
            let tasks: Vec<String> = member.active.keys().map(ToString::to_string).collect();
            let revoking: Vec<String> = member.revoking.keys().map(ToString::to_string).collect();
            format!(
                "{id}@{} {:?} [{}] revoking [{}]",
                member.epoch,
                member.state,
                tasks.join(" "),
                revoking.join(" ")
            )
        });
        format!(
            "group epoch {} of {}: {}",
            self.assignment_epoch,
            self.epoch,
            members.collect::<Vec<_>>().join("; ")
        )
    }
}

impl Member {
    fn new() -> Self {
        Member {
            epoch: 0,
            previous_epoch: -1,
            active: BTreeMap::new(),
            revoking: BTreeMap::new(),
            standby: BTreeSet::new(),
            process_id: String::new(),
            state: State::Stable,
            session_until_ms: i64::MAX,
            rebalance_until_ms: None,
            rebalance_timeout_ms: 300_000,
        }
    }

    fn tasks(&self) -> (Vec<TaskId>, BTreeSet<TaskId>) {
        (self.active.keys().copied().collect(), self.standby.clone())
    }

    fn lists(&self) -> TaskLists {
        TaskLists {
            active: lists_of(self.active.keys().copied()),
            standby: lists_of(self.standby.iter().copied()),
            ..TaskLists::default()
        }
    }

    fn move_to(&mut self, epoch: i32) {
        self.previous_epoch = self.epoch;
        self.epoch = epoch;
    }
}

fn status(code: i8, detail: &str) -> WireStatus {
    WireStatus {
        code,
        detail: detail.to_owned(),
    }
}

fn ids_of(lists: &TaskLists) -> BTreeSet<TaskId> {
    let of_list = |list: &TaskIds| {
        let subtopology = list.subtopology_id.parse().unwrap_or(u32::MAX);
        list.partitions
            .iter()
            .map(move |partition| TaskId::new(subtopology, *partition))
            .collect::<Vec<_>>()
    };
    lists.active.iter().flat_map(of_list).collect()
}

fn lists_of(tasks: impl Iterator<Item = TaskId>) -> Vec<TaskIds> {
    let mut by_subtopology: BTreeMap<u32, Vec<i32>> = BTreeMap::new();
    for task in tasks {
        by_subtopology.entry(task.subtopology).or_default().push(task.partition);
    }
    let lists = by_subtopology.into_iter().map(|(id, partitions)| TaskIds {
        subtopology_id: id.to_string(),
        partitions,
    });
    lists.collect()
}
