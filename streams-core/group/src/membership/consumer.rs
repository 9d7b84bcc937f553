//! `group.protocol=consumer`: adapts a streams group member to a KIP-848 consumer group.
//!
//! Both protocols have one heartbeat, member epochs and acknowledged revocations; only the unit of assignment differs.
//! So [`Member`](super::member::Member) decides here too, and this module translates its tasks to partitions.
//!
//! The member subscribes to every source topic, because the coordinator expires the offsets of others. But a task
//! follows only its topic with the most partitions, so a task's topics stay together under any assignor, even if their
//! partition counts differ. There are no standby tasks.

use std::collections::{BTreeMap, BTreeSet};

use super::Status;
use super::classic::{TaskLayout, TopicsReport};
use super::codec::consumer_heartbeat::{ConsumerHeartbeatRequest, ConsumerHeartbeatResponse, IdPartitions, TopicId};
use super::codec::heartbeat::{HeartbeatRequest, HeartbeatResponse, JOIN_EPOCH};
use super::codec::structs::{TaskLists, WireStatus};
use super::member::tasks::{grouped, ids};
use crate::record::TaskId;

/// The coordinator's assignor: equal ranges of all topics, so that tasks are spread evenly.
const ASSIGNOR: &str = "range";
/// How often the topics are checked while some are missing, and afterwards, in milliseconds.
const RECHECK_MS: i64 = 500;
const CHECK_INTERVAL_MS: i64 = 10_000;

/// The state needed to translate between the two protocols.
#[derive(Debug)]
pub struct ConsumerGroup {
    /// All source topics.
    topics: Vec<String>,
    report: Option<TopicsReport>,
    check_at_ms: i64,
    /// The newest assignment.
    assigned: BTreeMap<TopicId, BTreeSet<i32>>,
    /// The tasks and statuses last reported to the member.
    reported: Option<(BTreeSet<TaskId>, Vec<WireStatus>)>,
}

impl ConsumerGroup {
    /// Creates the adapter. `topics` lists every topic that is read, including repartition topics.
    #[must_use]
    pub fn new(topics: Vec<String>) -> Self {
        Self {
            topics,
            report: None,
            check_at_ms: i64::MIN,
            assigned: BTreeMap::new(),
            reported: None,
        }
    }

    /// Returns whether to check the topics before the next heartbeat. A member must create missing internal topics.
    #[must_use]
    pub fn wants_topics(&self, now_ms: i64) -> bool {
        now_ms >= self.check_at_ms
    }

    /// Handles the result of a topic check.
    pub fn on_topics(&mut self, report: TopicsReport, now_ms: i64) {
        let is_ready = matches!(report, TopicsReport::Ready(_));
        self.check_at_ms = now_ms + if is_ready { CHECK_INTERVAL_MS } else { RECHECK_MS };
        let is_known = matches!(self.report, Some(TopicsReport::Ready(_)));
        if !(is_known && matches!(report, TopicsReport::Unknown(_))) {
            self.report = Some(report);
        }
    }

    fn layout(&self) -> Option<&TaskLayout> {
        match &self.report {
            Some(TopicsReport::Ready(layout)) => Some(layout),
            _ => None,
        }
    }

    /// Translates the member's heartbeat to a consumer group heartbeat.
    #[must_use]
    pub fn request(&self, request: &HeartbeatRequest) -> ConsumerHeartbeatRequest {
        let joins = request.member_epoch == JOIN_EPOCH;
        let owned = request.tasks.as_ref().map(|tasks| {
            if joins {
                return Vec::new();
            }
            self.owned(&ids(&tasks.active).unwrap_or_default())
        });
        ConsumerHeartbeatRequest {
            group_id: request.group_id.clone(),
            member_id: request.member_id.clone(),
            member_epoch: request.member_epoch,
            instance_id: request.instance_id.clone(),
            rack_id: request.rack_id.clone(),
            rebalance_timeout_ms: request.rebalance_timeout_ms,
            topics: joins.then(|| self.topics.clone()),
            assignor: joins.then(|| ASSIGNOR.to_owned()),
            owned,
        }
    }

    /// Returns the partitions that a member with these tasks owns: the tasks' partitions of the topics that tasks
    /// follow, and the assigned partitions of other topics.
    fn owned(&self, tasks: &BTreeSet<TaskId>) -> Vec<IdPartitions> {
        let leading = self.layout().map(leading).unwrap_or_default();
        let mut owned = self.assigned.clone();
        owned.retain(|topic, _| !leading.contains_key(topic));
        for (topic, subtopology) in leading {
            let of = tasks.iter().filter(|task| task.subtopology == subtopology);
            let partitions: BTreeSet<i32> = of.map(|task| task.partition).collect();
            if !partitions.is_empty() {
                owned.insert(topic, partitions);
            }
        }
        let owned = owned.into_iter().map(|(topic_id, partitions)| IdPartitions {
            topic_id,
            partitions: partitions.into_iter().collect(),
        });
        owned.collect()
    }

    /// Translates the coordinator's response to a streams group response.
    pub fn response(&mut self, response: ConsumerHeartbeatResponse) -> HeartbeatResponse {
        let joined = response.assignment.is_some();
        if let Some(assignment) = response.assignment {
            let assigned = assignment.into_iter();
            let assigned = assigned.map(|of| (of.topic_id, of.partitions.into_iter().collect()));
            self.assigned = assigned.collect();
        }
        let mut answer = HeartbeatResponse {
            throttle_time_ms: response.throttle_time_ms,
            error_code: response.error_code,
            error_message: response.error_message,
            member_id: response.member_id.unwrap_or_default(),
            member_epoch: response.member_epoch,
            heartbeat_interval_ms: response.heartbeat_interval_ms,
            endpoint_epoch: -1,
            ..HeartbeatResponse::default()
        };
        if response.error_code != 0 {
            // A member that was removed must be sent everything again.
            self.reported = None;
            return answer;
        }
        let (tasks, status) = (self.tasks(), self.status());
        let reported = self.reported.replace((tasks.clone(), status.clone()));
        let tasks_changed = reported.as_ref().is_none_or(|(before, _)| *before != tasks);
        let status_changed = reported.as_ref().is_none_or(|(_, before)| *before != status);
        if joined || tasks_changed {
            answer.tasks = Some(TaskLists {
                active: grouped(&tasks),
                ..TaskLists::default()
            });
        }
        if joined || status_changed {
            answer.status = Some(status);
        }
        answer
    }

    fn tasks(&self) -> BTreeSet<TaskId> {
        let leading = self.layout().map(leading).unwrap_or_default();
        let assigned = self.assigned.iter();
        let of_topic = |(topic, partitions): (&TopicId, &BTreeSet<i32>)| {
            let subtopology = leading.get(topic).copied();
            let tasks: Vec<TaskId> = subtopology
                .into_iter()
                .flat_map(|subtopology| {
                    partitions
                        .iter()
                        .map(move |partition| TaskId::new(subtopology, *partition))
                })
                .collect();
            tasks
        };
        assigned.flat_map(of_topic).collect()
    }

    fn status(&self) -> Vec<WireStatus> {
        let wire = |status: &Status| WireStatus {
            code: status.code.number(),
            detail: status.detail.clone(),
        };
        match &self.report {
            Some(TopicsReport::NotReady(statuses)) => statuses.iter().map(wire).collect(),
            _ => Vec::new(),
        }
    }
}

/// Returns the topic that each sub-topology's tasks follow: the one with the most partitions, with ties broken by name.
/// It has one partition per task.
fn leading(layout: &TaskLayout) -> BTreeMap<TopicId, u32> {
    let of_subtopology = |(id, sub): (&u32, &super::classic::SubtopologyLayout)| {
        let leading = sub.sources.iter().rev().max_by_key(|(_, count)| **count);
        leading.and_then(|(topic, _)| Some((*layout.topic_ids.get(topic)?, *id)))
    };
    layout.subtopologies.iter().filter_map(of_subtopology).collect()
}

#[cfg(test)]
#[path = "consumer_tests.rs"]
mod tests;
