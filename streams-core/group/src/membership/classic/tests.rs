//! Tests a member against a scripted coordinator, and entire groups against a model coordinator.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    missing_docs
)]

mod group;

use std::collections::BTreeMap;

use super::*;
use crate::membership::codec::classic::{CodeResponse, JoinGroupResponse, SyncGroupResponse};
use crate::membership::codec::consumer_protocol::{AssignedData, Assignment};
use crate::membership::codec::structs::TaskIds;
use crate::membership::{MembershipError, StatusCode, Subtopology};

fn topology() -> GroupTopology {
    GroupTopology {
        subtopologies: vec![Subtopology {
            source_topics: vec!["in".to_owned()],
            ..Subtopology::default()
        }],
    }
}

fn config(process: &str) -> ClassicConfig {
    ClassicConfig {
        group_id: "app".to_owned(),
        bootstrap: "localhost:9092".to_owned(),
        process_id: process.to_owned(),
        instance_id: format!("{process}-1"),
        endpoint: Some((process.to_owned(), 7_171)),
        comes_back: false,
        session_timeout_ms: 10_000,
        heartbeat_interval_ms: 1_000,
        rebalance_timeout_ms: 60_000,
        max_poll_interval_ms: 60_000,
        standby_replicas: 0,
        yields: false,
        topology: topology(),
    }
}

pub(super) fn layout(tasks: i32) -> TaskLayout {
    let sub = SubtopologyLayout {
        tasks,
        is_stateful: true,
        sources: BTreeMap::from([("in".to_owned(), tasks)]),
    };
    TaskLayout {
        subtopologies: BTreeMap::from([(0, sub)]),
        ..TaskLayout::default()
    }
}

fn joined(member: &str, generation: i32, leader: &str) -> JoinGroupResponse {
    JoinGroupResponse {
        generation,
        member_id: member.to_owned(),
        leader: leader.to_owned(),
        ..JoinGroupResponse::default()
    }
}

fn assigned(partitions: &[i32], join_again: bool) -> SyncGroupResponse {
    let data = AssignedData {
        topology: fingerprint(&topology()),
        active: vec![TaskIds {
            subtopology_id: "0".to_owned(),
            partitions: partitions.to_vec(),
        }],
        join_again,
        ..AssignedData::default()
    };
    let assignment = Assignment {
        data: Some(data),
        ..Assignment::default()
    };
    SyncGroupResponse {
        assignment: assignment.to_bytes(),
        ..SyncGroupResponse::default()
    }
}

fn code(error_code: i16) -> CodeResponse {
    CodeResponse {
        error_code,
        ..CodeResponse::default()
    }
}

pub(super) fn task(partition: i32) -> TaskId {
    TaskId::new(0, partition)
}

fn events(member: &mut ClassicMember) -> Vec<MembershipEvent> {
    std::iter::from_fn(|| member.pop_event()).collect()
}

/// Returns the next join request and its member data.
fn join(member: &mut ClassicMember, now_ms: i64) -> (JoinGroupRequest, Subscription) {
    match member.next(now_ms) {
        ClassicStep::Join(request) => {
            let subscription = Subscription::read(&request.metadata).unwrap();
            (request, subscription)
        }
        step => panic!("{step:?}"),
    }
}

/// Returns a follower that owns these tasks in generation 4.
pub(super) fn follower(partitions: &[i32]) -> ClassicMember {
    let mut member = ClassicMember::new(config("p"), 0);
    join(&mut member, 0);
    member.on_joined(joined("m1", 4, "other"), 0);
    assert!(matches!(member.next(0), ClassicStep::Sync(_)));
    member.on_synced(&assigned(partitions, false), 0);
    let told = events(&mut member);
    let MembershipEvent::Assigned { assignment, active, .. } = told.last().unwrap() else {
        panic!("{told:?}")
    };
    let (assignment, active) = (*assignment, active.clone());
    member.on_command(owned(assignment, &active), 0);
    member
}

fn owned(assignment: u64, active: &[TaskId]) -> MembershipCommand {
    MembershipCommand::Owned {
        assignment,
        active: active.to_vec(),
        standby: Vec::new(),
    }
}

/// Starts a rebalance, which the thread acknowledges.
fn rebalance(member: &mut ClassicMember, active: &[TaskId], now_ms: i64) {
    assert!(matches!(member.next(now_ms), ClassicStep::Heartbeat(_)));
    member.on_heartbeat(code(27), now_ms);
    let [MembershipEvent::Rebalancing { assignment }] = events(member)[..] else {
        panic!("the thread is not told")
    };
    member.on_command(owned(assignment, active), now_ms);
}

#[test]
fn rebalance_waits_a_bounded_time_for_the_thread() {
    let mut member = follower(&[0, 1]);
    assert!(matches!(member.next(1_000), ClassicStep::Heartbeat(_)));
    member.on_heartbeat(code(27), 1_000);
    assert_eq!(member.next(1_000), ClassicStep::Wait { until_ms: 1_500 });
    let (request, said) = join(&mut member, 1_500);
    assert_eq!(request.member_id, "m1");
    assert_eq!(said.generation, 4);
    assert_eq!(said.data.unwrap().active[0].partitions, [0, 1]);
}

#[test]
fn tasks_keep_running_while_the_group_rebalances() {
    let mut member = follower(&[0, 1]);
    rebalance(&mut member, &[task(0), task(1)], 1_000);
    join(&mut member, 1_000);
    member.on_joined(joined("m1", 5, "other"), 1_100);
    let told = events(&mut member);
    assert!(
        matches!(&told[..], [MembershipEvent::Epoch { member }] if member.epoch == 5),
        "{told:?}"
    );
}

#[test]
fn missed_generation_reports_lost_tasks_before_the_new_epoch() {
    let mut member = follower(&[0, 1]);
    rebalance(&mut member, &[task(0), task(1)], 1_000);
    join(&mut member, 1_000);
    member.on_joined(joined("m1", 6, "other"), 1_100);
    let told = events(&mut member);
    assert!(
        matches!(&told[..], [MembershipEvent::Lost { .. }, MembershipEvent::Epoch { .. }]),
        "{told:?}"
    );
}

#[test]
fn a_generation_number_that_is_used_again_counts_as_missed() {
    // The coordinator moved before it had persisted generation 4, and starts that generation again.
    let mut member = follower(&[0]);
    rebalance(&mut member, &[task(0)], 1_000);
    join(&mut member, 1_000);
    member.on_joined(joined("m1", 4, "other"), 1_100);
    assert!(matches!(events(&mut member)[0], MembershipEvent::Lost { .. }));
}

#[test]
fn member_rejoins_only_after_releasing_its_revoked_task() {
    let mut member = follower(&[0, 1]);
    rebalance(&mut member, &[task(0), task(1)], 1_000);
    join(&mut member, 1_000);
    member.on_joined(joined("m1", 5, "other"), 1_000);
    assert!(matches!(member.next(1_000), ClassicStep::Sync(_)));
    member.on_synced(&assigned(&[0], true), 1_000);
    let told = events(&mut member);
    let MembershipEvent::Assigned { assignment, .. } = told[1] else {
        panic!("{told:?}")
    };
    // An acknowledgement that was in flight when the assignment arrived.
    member.on_command(owned(assignment, &[task(0), task(1)]), 1_001);
    assert!(events(&mut member).is_empty());
    member.on_command(owned(assignment, &[task(0)]), 1_002);
    assert!(matches!(events(&mut member)[..], [MembershipEvent::Rebalancing { .. }]));
}

#[test]
fn stale_acknowledgement_does_not_release_newly_assigned_tasks() {
    let mut member = follower(&[0]);
    rebalance(&mut member, &[task(0)], 1_000);
    join(&mut member, 1_000);
    member.on_joined(joined("m1", 5, "other"), 1_000);
    member.next(1_000);
    member.on_synced(&assigned(&[0, 1], false), 1_000);
    let told = events(&mut member);
    let MembershipEvent::Assigned { assignment, .. } = told[1] else {
        panic!("{told:?}")
    };
    member.on_command(owned(assignment, &[task(0)]), 1_001);
    rebalance(&mut member, &[task(0)], 2_000);
    let (_, said) = join(&mut member, 2_000);
    assert_eq!(said.data.unwrap().active[0].partitions, [0, 1]);
}

#[test]
fn duplicate_identity_is_fatal_and_reports_the_remedy() {
    let mut member = follower(&[0]);
    member.next(1_000);
    member.on_heartbeat(code(82), 1_000);
    let told = events(&mut member);
    let [MembershipEvent::Fatal { error }] = &told[..] else {
        panic!("{told:?}")
    };
    assert!(error.to_string().contains("state.dir"), "{error}");
    assert_eq!(member.next(1_000), ClassicStep::End);
}

#[test]
fn java_members_are_reported_and_awaited_until_sessions_expire() {
    let mut member = ClassicMember::new(config("p"), 0);
    let mut now_ms = 0;
    let mut told = Vec::new();
    loop {
        match member.next(now_ms) {
            ClassicStep::Join(_) => {
                let refused = JoinGroupResponse {
                    error_code: 23,
                    ..JoinGroupResponse::default()
                };
                member.on_joined(refused, now_ms);
            }
            ClassicStep::Wait { until_ms } => now_ms = until_ms,
            ClassicStep::End => break,
            step => panic!("{step:?}"),
        }
        told.extend(events(&mut member));
    }
    assert!((15_000..20_000).contains(&now_ms), "{now_ms}");
    let error = MembershipError::OtherProtocol {
        group: "app".to_owned(),
    };
    assert!(
        matches!(&told[..], [MembershipEvent::Refused { error: first }, MembershipEvent::Fatal { error: last }]
        if *first == error && *last == error),
        "{told:?}"
    );
}

#[test]
fn member_unknown_to_a_new_coordinator_rejoins() {
    let mut member = ClassicMember::new(config("p"), 0);
    join(&mut member, 0);
    member.on_joined(joined("m2", 5, "other"), 0);
    assert!(matches!(member.next(0), ClassicStep::Sync(_)));
    let fenced = SyncGroupResponse {
        error_code: 82,
        ..SyncGroupResponse::default()
    };
    member.on_synced(&fenced, 0);
    let (request, said) = join(&mut member, 1_000);
    assert_eq!((request.member_id.as_str(), said.generation), ("", -1));
    let told = events(&mut member);
    assert!(
        !told.iter().any(|event| matches!(event, MembershipEvent::Fatal { .. })),
        "{told:?}"
    );
}

fn refused(error_code: i16) -> JoinGroupResponse {
    JoinGroupResponse {
        error_code,
        ..JoinGroupResponse::default()
    }
}

#[test]
fn protocol_mismatch_makes_the_member_lose_its_tasks() {
    let mut member = follower(&[0]);
    rebalance(&mut member, &[task(0)], 1_000);
    join(&mut member, 1_000);
    member.on_joined(refused(23), 1_100);
    let told = events(&mut member);
    assert!(
        matches!(
            &told[..],
            [MembershipEvent::Lost { .. }, MembershipEvent::Refused { .. }]
        ),
        "{told:?}"
    );
}

/// `group.protocol=auto`: the brokers were upgraded, and all other members have rejoined as a streams group.
#[test]
fn auto_protocol_member_probes_for_streams_until_its_deadline() {
    let config = ClassicConfig {
        yields: true,
        ..config("p")
    };
    let mut member = ClassicMember::new(config, 0);
    let mut now_ms = 0;
    let mut looks = 0;
    loop {
        match member.next(now_ms) {
            ClassicStep::Join(_) => drop(member.on_joined(refused(23), now_ms)),
            ClassicStep::Wait { until_ms } => now_ms = until_ms,
            ClassicStep::Elsewhere => {
                looks += 1;
                member.take_over(0);
            }
            ClassicStep::End => break,
            step => panic!("{step:?}"),
        }
    }
    assert!(looks > 5, "{looks}");
    assert!((15_000..20_000).contains(&now_ms), "{now_ms}");
    let told = events(&mut member);
    assert!(
        matches!(
            &told[..],
            [MembershipEvent::Refused { .. }, MembershipEvent::Fatal { .. }]
        ),
        "{told:?}"
    );
}

#[test]
fn assignment_numbers_continue_after_a_protocol_switch() {
    let mut member = ClassicMember::new(config("p"), 0);
    member.take_over(7);
    join(&mut member, 0);
    member.on_joined(joined("m1", 1, "other"), 0);
    member.next(0);
    member.on_synced(&assigned(&[0], false), 0);
    let told = events(&mut member);
    assert!(
        matches!(told.last(), Some(MembershipEvent::Assigned { assignment: 8, .. })),
        "{told:?}"
    );
}

#[test]
fn stalled_thread_leaves_and_rejoins_as_a_new_member() {
    let mut member = follower(&[0]);
    assert!(matches!(member.next(60_000), ClassicStep::Leave(request) if request.member_id == "m1"));
    assert!(matches!(events(&mut member)[..], [MembershipEvent::Lost { .. }]));
    member.on_left(code(0));
    assert!(matches!(member.next(60_001), ClassicStep::Wait { .. }));
    member.on_command(MembershipCommand::Alive { at_ms: 70_000 }, 70_000);
    let (request, said) = join(&mut member, 70_000);
    assert_eq!((request.member_id.as_str(), said.generation), ("", -1));
}

#[test]
fn closed_member_leaves_the_group_unless_it_is_static() {
    let mut member = follower(&[0]);
    let leave = MembershipCommand::Leave {
        shutdown_application: false,
    };
    member.on_command(leave.clone(), 0);
    assert!(matches!(member.next(0), ClassicStep::Leave(request) if request.instance_id.as_deref() == Some("p-1")));
    member.on_left(code(0));
    assert!(matches!(events(&mut member)[..], [MembershipEvent::Left]));

    let mut static_member = ClassicMember::new(
        ClassicConfig {
            comes_back: true,
            ..config("p")
        },
        0,
    );
    static_member.on_command(leave, 0);
    assert_eq!(static_member.next(0), ClassicStep::End);
}

#[test]
fn claim_in_doubt_resets_the_member_during_a_pending_join() {
    let mut member = follower(&[0]);
    rebalance(&mut member, &[task(0)], 1_000);
    join(&mut member, 1_000);
    let member_id = "unused".to_owned();
    member.on_command(MembershipCommand::Rejoin { member_id }, 1_100);
    assert!(member.gives_up(1_100));
    let (request, said) = join(&mut member, 1_100);
    assert_eq!(request.member_id, "");
    assert!(said.data.unwrap().active.is_empty());
}

/// Returns the leader of a one-member group, and its assignment for the topics in `report`.
fn leader(report: TopicsReport) -> (ClassicMember, Assignment) {
    let mut member = ClassicMember::new(config("p"), 0);
    let (request, _) = join(&mut member, 0);
    let response = JoinGroupResponse {
        members: vec![JoinedMember {
            member_id: "m1".to_owned(),
            instance_id: None,
            metadata: request.metadata,
        }],
        ..joined("m1", 1, "m1")
    };
    member.on_joined(response, 0);
    assert!(matches!(member.next(0), ClassicStep::Topics { timeout_ms: 3_333 }));
    member.on_topics(report, 0);
    let ClassicStep::Sync(request) = member.next(0) else {
        panic!("no sync")
    };
    let assignment = Assignment::read(&request.assignments[0].assignment).unwrap();
    let response = SyncGroupResponse {
        assignment: request.assignments[0].assignment.clone(),
        ..SyncGroupResponse::default()
    };
    member.on_synced(&response, 0);
    (member, assignment)
}

#[test]
fn assignment_lists_task_partitions_for_kafka_tools() {
    let (_, assignment) = leader(TopicsReport::Ready(layout(3)));
    assert_eq!(assignment.partitions[0].topic, "in");
    assert_eq!(assignment.partitions[0].partitions, [0, 1, 2]);
}

#[test]
fn members_receive_query_endpoints_and_their_partitions() {
    let (mut member, _) = leader(TopicsReport::Ready(layout(3)));
    let told = events(&mut member);
    let Some(MembershipEvent::Endpoints { endpoints }) = told.last() else {
        panic!("{told:?}")
    };
    assert_eq!((&*endpoints[0].endpoint.host, endpoints[0].endpoint.port), ("p", 7_171));
    assert_eq!(endpoints[0].active[0].partitions, [0, 1, 2]);
}

#[test]
fn leader_polls_for_missing_topics_and_rebalances_when_they_exist() {
    let missing = Status {
        code: StatusCode::MissingSourceTopics,
        detail: "Source topics in are missing.".to_owned(),
    };
    let report = TopicsReport::NotReady(vec![missing.clone()]);
    let (mut member, _) = leader(report.clone());
    let told = events(&mut member);
    let is_assigned = |event: &&MembershipEvent| matches!(event, MembershipEvent::Assigned { .. });
    let Some(MembershipEvent::Assigned { ready, status, .. }) = told.iter().find(is_assigned) else {
        panic!("{told:?}")
    };
    assert_eq!((*ready, &status[..]), (false, &[missing][..]));
    assert!(matches!(member.next(500), ClassicStep::Topics { .. }));
    member.on_topics(report, 500);
    assert!(events(&mut member).is_empty());
    assert!(matches!(member.next(1_000), ClassicStep::Topics { .. }));
    member.on_topics(TopicsReport::Ready(layout(2)), 1_000);
    assert!(matches!(events(&mut member)[..], [MembershipEvent::Rebalancing { .. }]));
}

#[test]
fn added_partitions_trigger_a_rebalance_but_unavailable_metadata_does_not() {
    let (mut member, _) = leader(TopicsReport::Ready(layout(2)));
    events(&mut member);
    let unconfirmed = Status {
        code: StatusCode::StaleTopology,
        detail: String::new(),
    };
    for (at_ms, report, changes) in [
        (10_000, TopicsReport::Unknown("no answer".to_owned()), false),
        (15_000, TopicsReport::NotReady(vec![unconfirmed]), false),
        (20_000, TopicsReport::Ready(layout(2)), false),
        (30_000, TopicsReport::Ready(layout(3)), true),
    ] {
        while !matches!(member.next(at_ms), ClassicStep::Topics { .. }) {
            member.on_heartbeat(code(0), at_ms);
        }
        member.on_topics(report, at_ms);
        assert_eq!(!events(&mut member).is_empty(), changes, "at {at_ms}");
    }
}

#[test]
fn returning_leader_does_not_reassign_tasks() {
    let mut member = ClassicMember::new(config("p"), 0);
    join(&mut member, 0);
    let response = JoinGroupResponse {
        skip_assignment: true,
        ..joined("m2", 4, "m2")
    };
    member.on_joined(response, 0);
    assert!(matches!(member.next(0), ClassicStep::Sync(request) if request.assignments.is_empty()));
    member.on_synced(&assigned(&[0, 1], false), 0);
    assert!(matches!(member.next(0), ClassicStep::Topics { .. }));
    events(&mut member);
    assert!(member.inherits_assignment());
    let assignments = [leader(TopicsReport::Ready(layout(2))).1.to_bytes()];
    member.on_inherited(&layout(2), assignments.iter().map(Vec::as_slice), 0);
    member.on_topics(TopicsReport::Ready(layout(2)), 0);
    assert!(events(&mut member).is_empty());
    member.on_inherited(&layout(3), assignments.iter().map(Vec::as_slice), 0);
    assert!(!events(&mut member).is_empty(), "unless a partition was added");
}

#[test]
fn rejected_session_timeout_falls_back_to_a_longer_one() {
    let mut member = ClassicMember::new(config("p"), 0);
    member.prefer_session_timeout(7_000);
    assert_eq!(join(&mut member, 0).0.session_timeout_ms, 7_000);
    member.on_joined(refused(26), 0);
    assert_eq!(join(&mut member, 0).0.session_timeout_ms, 10_000);
    member.on_joined(refused(26), 0);
    assert!(matches!(events(&mut member)[..], [MembershipEvent::Fatal { .. }]));
}

#[test]
fn tasks_of_another_topology_are_not_started() {
    let mut changed = config("p");
    changed.topology.subtopologies[0].source_topics.push("more".to_owned());
    let mut member = ClassicMember::new(changed, 0);
    join(&mut member, 0);
    member.on_joined(joined("m2", 4, "other"), 0);
    member.next(0);
    member.on_synced(&assigned(&[0, 1], false), 0);
    let told = events(&mut member);
    let Some(MembershipEvent::Assigned { assignment, active, .. }) = told.last() else {
        panic!("{told:?}")
    };
    assert!(active.is_empty());
    let assignment = *assignment;
    member.on_command(owned(assignment, &[]), 0);
    assert!(matches!(events(&mut member)[..], [MembershipEvent::Rebalancing { .. }]));
}
