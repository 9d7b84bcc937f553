//! An application's task assignment.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::membership::codec::consumer_protocol::read_assignment;
use crate::membership::codec::describe::{DescribedGroup, DescribedMember, DescribedTopology};
use crate::membership::codec::describe_classic::{ClassicGroup, ClassicMember};
use crate::membership::codec::describe_consumer::{ConsumerGroupState, ConsumerMember};
use crate::membership::codec::structs::{TaskIds, TopicPartitions};
use crate::record::TaskId;

/// A group and its members.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct GroupReport {
    /// The application, which is the group's id.
    pub application_id: String,
    /// The group's protocol: `streams`, `consumer` or `classic`.
    pub protocol: &'static str,
    /// The state: `Stable`, `Reconciling`, `Assigning`, `NotReady`, `Empty` or `Dead`. A classic group can also be
    /// `PreparingRebalance` or `CompletingRebalance`.
    pub state: String,
    /// The epoch of the group; `None` in a classic one.
    pub epoch: Option<i32>,
    /// Its members.
    pub members: Vec<MemberReport>,
    /// Active tasks that no member has now.
    pub without_member: Vec<String>,
}

/// A member: a stream thread.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct MemberReport {
    /// Its id.
    pub member_id: String,
    /// Its static identity.
    pub instance_id: Option<String>,
    /// Its `client.id`.
    pub client_id: String,
    /// Its host.
    pub host: String,
    /// Its process id, shared by the stream threads of one process.
    pub process_id: Option<String>,
    /// Its member epoch, which lags the group epoch while tasks move.
    pub epoch: Option<i32>,
    /// Active tasks.
    pub active: Vec<String>,
    /// Standby tasks.
    pub standby: Vec<String>,
    /// Warm-up tasks, which will become active here or replace a standby.
    pub warmup: Vec<String>,
    /// Active tasks that it must release.
    pub leaving: Vec<String>,
    /// Active tasks that it will receive.
    pub coming: Vec<String>,
    /// The assigned partitions, if the member does not report tasks.
    pub partitions: Vec<String>,
}

impl GroupReport {
    /// Creates the report for a streams group. `partitions` has the partition counts of its input topics.
    #[must_use]
    pub fn of_streams(group: &DescribedGroup, partitions: &BTreeMap<String, i32>) -> Self {
        let all = group.topology.as_ref().map(|topology| tasks_of(topology, partitions));
        let taken: BTreeSet<TaskId> = group
            .members
            .iter()
            .flat_map(|member| ids(&member.assignment.active))
            .collect();
        GroupReport {
            application_id: group.group_id.clone(),
            protocol: "streams",
            state: group.state.clone(),
            epoch: Some(group.group_epoch),
            members: group.members.iter().map(streams_member).collect(),
            without_member: texts(all.unwrap_or_default().difference(&taken).copied()),
        }
    }

    /// Creates the report for a consumer group (KIP-848), which assigns partitions rather than tasks.
    #[must_use]
    pub fn of_consumer(group: &ConsumerGroupState) -> Self {
        let member = |member: &ConsumerMember| MemberReport {
            member_id: member.member_id.clone(),
            instance_id: member.instance_id.clone(),
            client_id: member.client_id.clone(),
            host: member.client_host.clone(),
            epoch: Some(member.epoch),
            partitions: names(&member.assignment),
            ..MemberReport::default()
        };
        GroupReport {
            application_id: group.group_id.clone(),
            protocol: "consumer",
            state: group.state.clone(),
            epoch: Some(group.epoch),
            members: group.members.iter().map(member).collect(),
            without_member: Vec::new(),
        }
    }

    /// Creates the report for a classic group.
    #[must_use]
    pub fn of_classic(group: &ClassicGroup) -> Self {
        let mut members = Vec::from_iter(group.members.iter().map(classic_member));
        let moving = BTreeSet::from_iter(members.iter().flat_map(|member| member.coming.clone()));
        for member in &mut members {
            member.leaving = (member.active.iter().filter(|task| moving.contains(*task)).cloned()).collect();
        }
        GroupReport {
            application_id: group.group_id.clone(),
            protocol: "classic",
            state: group.state.clone(),
            epoch: None,
            members,
            without_member: Vec::new(),
        }
    }

    /// Returns `true` if the group is stable, has members and has no unassigned task.
    #[must_use]
    pub fn is_fine(&self) -> bool {
        self.state == "Stable" && self.without_member.is_empty() && !self.members.is_empty()
    }
}

fn streams_member(member: &DescribedMember) -> MemberReport {
    let [has, shall] = [&member.assignment, &member.target_assignment].map(|lists| ids(&lists.active));
    MemberReport {
        member_id: member.member_id.clone(),
        instance_id: member.instance_id.clone(),
        client_id: member.client_id.clone(),
        host: member.client_host.clone(),
        process_id: Some(member.process_id.clone()),
        epoch: Some(member.member_epoch),
        active: texts(has.iter().copied()),
        standby: texts(ids(&member.assignment.standby)),
        warmup: texts(ids(&member.assignment.warmup)),
        leaving: texts(has.difference(&shall).copied()),
        coming: texts(shall.difference(&has).copied()),
        partitions: Vec::new(),
    }
}

fn classic_member(member: &ClassicMember) -> MemberReport {
    // Empty while the group rebalances.
    let (assignment, advice) = read_assignment(&member.assignment).unwrap_or_default();
    let advice = advice.unwrap_or_default();
    let mut report = MemberReport {
        member_id: member.member_id.clone(),
        instance_id: member.instance_id.clone(),
        client_id: member.client_id.clone(),
        host: member.client_host.clone(),
        ..MemberReport::default()
    };
    match assignment.data {
        Some(data) => {
            report.active = texts(ids(&data.active));
            report.standby = texts(ids(&data.standby).difference(&advice.warm_ups).copied());
            report.warmup = texts(advice.warm_ups);
            report.coming = texts(advice.target.incoming);
        }
        None => report.partitions = names(&assignment.partitions),
    }
    report
}

fn names(topics: &[TopicPartitions]) -> Vec<String> {
    let of = |of: &TopicPartitions| {
        let name = |partition| format!("{}-{partition}", of.topic);
        of.partitions.iter().map(name).collect::<Vec<String>>()
    };
    topics.iter().flat_map(of).collect()
}

/// Returns the tasks. A sub-topology has one for each partition of its largest topic.
fn tasks_of(topology: &DescribedTopology, partitions: &BTreeMap<String, i32>) -> BTreeSet<TaskId> {
    let subtopologies = topology.subtopologies.iter().flatten();
    let tasks = subtopologies.flat_map(|subtopology| {
        let sources = subtopology
            .source_topics
            .iter()
            .filter_map(|topic| partitions.get(topic));
        let repartitions = subtopology
            .repartition_source_topics
            .iter()
            .map(|topic| &topic.partitions);
        let count = sources.chain(repartitions).copied().max().unwrap_or(0);
        let id = subtopology.id.parse().ok();
        id.into_iter()
            .flat_map(move |id| (0..count).map(move |partition| TaskId::new(id, partition)))
    });
    tasks.collect()
}

fn ids(tasks: &[TaskIds]) -> BTreeSet<TaskId> {
    let of = |tasks: &TaskIds| {
        let id: Option<u32> = tasks.subtopology_id.parse().ok();
        let partitions = tasks.partitions.clone();
        id.into_iter().flat_map(move |id| {
            partitions
                .clone()
                .into_iter()
                .map(move |partition| TaskId::new(id, partition))
        })
    };
    tasks.iter().flat_map(of).collect()
}

fn texts(tasks: impl IntoIterator<Item = TaskId>) -> Vec<String> {
    tasks.into_iter().map(|task| task.to_string()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::membership::codec::consumer_protocol::{AssignedData, Assignment};
    use crate::membership::codec::describe::DescribedSubtopology;
    use crate::membership::codec::structs::TaskLists;

    fn lists(active: &[i32]) -> TaskLists {
        TaskLists {
            active: vec![TaskIds {
                subtopology_id: "0".to_owned(),
                partitions: active.to_vec(),
            }],
            ..TaskLists::default()
        }
    }

    fn group(members: Vec<DescribedMember>) -> GroupReport {
        let subtopology = DescribedSubtopology {
            id: "0".to_owned(),
            source_topics: vec!["in".to_owned(), "names".to_owned()],
            ..DescribedSubtopology::default()
        };
        let group = DescribedGroup {
            state: "Stable".to_owned(),
            topology: Some(DescribedTopology {
                epoch: 0,
                subtopologies: Some(vec![subtopology]),
            }),
            members,
            ..DescribedGroup::default()
        };
        GroupReport::of_streams(&group, &[("in".to_owned(), 3), ("names".to_owned(), 1)].into())
    }

    #[test]
    fn unassigned_and_moving_tasks_are_reported() {
        let member = |has: &[i32], shall: &[i32]| DescribedMember {
            assignment: lists(has),
            target_assignment: lists(shall),
            ..DescribedMember::default()
        };
        let report = group(vec![member(&[0, 1], &[0]), member(&[], &[1, 2])]);
        assert_eq!(report.without_member, ["0_2"]);
        assert!(!report.is_fine());
        let moves: Vec<_> = report
            .members
            .iter()
            .map(|member| (member.leaving.join(" "), member.coming.join(" ")))
            .collect();
        assert_eq!(
            moves,
            [("0_1".to_owned(), String::new()), (String::new(), "0_1 0_2".to_owned())]
        );
        assert!(group(vec![member(&[0, 1, 2], &[0, 1, 2])]).is_fine());
        assert!(!group(Vec::new()).is_fine(), "nobody runs");
    }

    #[test]
    fn classic_members_show_tasks_for_rust_and_partitions_for_java() {
        let member = |data| {
            let assignment = Assignment {
                partitions: vec![TopicPartitions {
                    topic: "in".to_owned(),
                    partitions: vec![1],
                }],
                data,
            };
            ClassicMember {
                assignment: assignment.to_bytes(),
                ..ClassicMember::default()
            }
        };
        let ours = AssignedData {
            active: lists(&[1]).active,
            ..AssignedData::default()
        };
        let group = ClassicGroup {
            members: vec![member(Some(ours)), member(None)],
            ..ClassicGroup::default()
        };
        let found: Vec<_> = GroupReport::of_classic(&group)
            .members
            .into_iter()
            .map(|member| (member.active, member.partitions))
            .collect();
        assert_eq!(
            found,
            [(vec!["0_1".to_owned()], vec![]), (vec![], vec!["in-1".to_owned()])]
        );
    }
}
