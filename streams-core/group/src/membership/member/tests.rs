//! Tests sequences of joins, assignments, failures and leaves, with a manual clock.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    missing_docs
)]

mod refusals;
mod static_members;

use super::*;
use crate::membership::codec::describe::{DescribedGroup, DescribedMember, DescribedSubtopology, DescribedTopology};
use crate::membership::codec::heartbeat::HeartbeatResponse;
use crate::membership::codec::structs::{TaskIds, TaskLists, TaskOffset, WireStatus};
use crate::membership::{StatusCode, Subtopology};

const MAX_POLL_MS: i64 = 300_000;

fn config() -> MemberConfig {
    MemberConfig {
        group_id: "app".into(),
        member_id: "m1".into(),
        process_id: "p1".into(),
        rack_id: None,
        instance_id: None,
        client_tags: vec![("zone".into(), "a".into())],
        endpoint: Some(("host".into(), 80)),
        rebalance_timeout_ms: 300_000,
        max_poll_interval_ms: MAX_POLL_MS,
        heartbeat_max_ms: None,
        topology: GroupTopology {
            subtopologies: vec![Subtopology {
                source_topics: vec!["in".into()],
                ..Subtopology::default()
            }],
        },
        bootstrap: "localhost:9092".into(),
    }
}

fn member() -> Member {
    Member::new(config(), 0).unwrap()
}

fn task(partition: i32) -> TaskId {
    TaskId {
        subtopology: 0,
        partition,
    }
}

fn lists(active: &[i32]) -> TaskLists {
    let ids = TaskIds {
        subtopology_id: "0".into(),
        partitions: active.to_vec(),
    };
    TaskLists {
        active: if active.is_empty() { vec![] } else { vec![ids] },
        ..TaskLists::default()
    }
}

fn response_with(epoch: i32, active: Option<&[i32]>) -> HeartbeatResponse {
    HeartbeatResponse {
        member_id: "m1".into(),
        member_epoch: epoch,
        heartbeat_interval_ms: 5_000,
        status: Some(vec![]),
        tasks: active.map(lists),
        ..HeartbeatResponse::default()
    }
}

fn error(code: i16, message: &str) -> HeartbeatResponse {
    HeartbeatResponse {
        error_code: code,
        error_message: Some(message.into()),
        ..HeartbeatResponse::default()
    }
}

fn with_status(code: i8, detail: &str, response: HeartbeatResponse) -> HeartbeatResponse {
    HeartbeatResponse {
        status: Some(vec![WireStatus {
            code,
            detail: detail.into(),
        }]),
        ..response
    }
}

/// Returns the heartbeat that is due at `now_ms`.
fn heartbeat(member: &mut Member, now_ms: i64) -> HeartbeatRequest {
    match member.next(now_ms) {
        Step::Heartbeat(request) => *request,
        other => panic!("no heartbeat at {now_ms} but {other:?}"),
    }
}

fn events(member: &mut Member) -> Vec<MembershipEvent> {
    std::iter::from_fn(|| member.pop_event()).collect()
}

/// Returns the only pending event.
fn event(member: &mut Member) -> MembershipEvent {
    let mut events = events(member);
    assert_eq!(events.len(), 1, "{events:?}");
    events.remove(0)
}

fn assigned(event: &MembershipEvent) -> (u64, i32, Vec<i32>) {
    match event {
        MembershipEvent::Assigned {
            assignment,
            member,
            active,
            ..
        } => (
            *assignment,
            member.epoch,
            active.iter().map(|task| task.partition).collect(),
        ),
        other => panic!("not an assignment: {other:?}"),
    }
}

fn owned(assignment: u64, active: &[i32]) -> MembershipCommand {
    MembershipCommand::Owned {
        assignment,
        active: active.iter().map(|&partition| task(partition)).collect(),
        standby: vec![],
    }
}

/// Returns a member at epoch 3 and time 0 that owns and has acknowledged `active`, with no pending event.
fn settled(active: &[i32]) -> Member {
    let mut member = member();
    heartbeat(&mut member, 0);
    member.on_answer(response_with(3, Some(active)), 0);
    let (assignment, ..) = assigned(&event(&mut member));
    member.on_command(owned(assignment, active), 0);
    assert_eq!(heartbeat(&mut member, 0).tasks, Some(lists(active)));
    member.on_answer(response_with(3, None), 0);
    assert!(events(&mut member).is_empty());
    member
}

/// Waits for the next heartbeat and returns it.
fn later(member: &mut Member, now_ms: &mut i64) -> HeartbeatRequest {
    match member.next(*now_ms) {
        Step::Heartbeat(request) => *request,
        Step::Wait { until_ms } => {
            *now_ms = until_ms;
            heartbeat(member, until_ms)
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn join_sends_all_fields_and_later_heartbeats_only_changes() {
    let mut member = member();
    let join = heartbeat(&mut member, 0);
    assert_eq!(
        (join.member_epoch, join.endpoint_epoch, join.rebalance_timeout_ms),
        (0, -1, 300_000)
    );
    assert_eq!(join.tasks, Some(TaskLists::default()));
    assert!(join.topology.is_some() && join.process_id.is_some() && join.endpoint.is_some());
    assert_eq!(join.client_tags.as_ref().map(Vec::len), Some(1));
    member.on_answer(
        HeartbeatResponse {
            endpoint_epoch: 7,
            ..response_with(3, Some(&[0, 1]))
        },
        0,
    );
    assert_eq!(assigned(&event(&mut member)), (1, 3, vec![0, 1]));
    let next = heartbeat(&mut member, 200);
    assert_eq!(
        (next.member_epoch, next.endpoint_epoch, next.rebalance_timeout_ms),
        (3, 7, -1)
    );
    assert_eq!(
        (next.topology, next.tasks, next.process_id, next.client_tags),
        (None, None, None, None)
    );
}

#[test]
fn acknowledgement_is_sent_immediately_and_only_once() {
    let mut member = settled(&[0, 1]);
    assert_eq!(heartbeat(&mut member, 10_000).tasks, None);
}

#[test]
fn rule_1_1_every_change_of_the_epoch_is_an_event() {
    let mut member = settled(&[0]);
    heartbeat(&mut member, 10_000);
    member.on_answer(response_with(4, None), 10_000);
    match event(&mut member) {
        MembershipEvent::Epoch { member } => assert_eq!(
            member,
            MemberEpoch {
                member_id: "m1".into(),
                epoch: 4
            }
        ),
        other => panic!("{other:?}"),
    }
}

#[test]
fn rule_1_5_revocation_keeps_the_old_epoch_until_acknowledged() {
    let mut member = settled(&[0, 1]);
    heartbeat(&mut member, 10_000);
    member.on_answer(response_with(3, Some(&[0])), 10_000);
    assert_eq!(assigned(&event(&mut member)), (2, 3, vec![0]));
    assert_eq!(heartbeat(&mut member, 20_000).tasks, None, "not released yet");
    member.on_answer(response_with(3, None), 20_000);
    member.on_command(owned(2, &[0]), 20_001);
    assert_eq!(heartbeat(&mut member, 20_001).tasks, Some(lists(&[0])));
    member.on_answer(response_with(4, None), 20_002);
    assert!(matches!(event(&mut member), MembershipEvent::Epoch { .. }));
}

#[test]
fn acknowledging_an_older_assignment_releases_no_task() {
    let mut member = settled(&[]);
    let mut now = 10_000;
    for tasks in [&[0][..], &[0, 1], &[0]] {
        later(&mut member, &mut now);
        member.on_answer(response_with(3, Some(tasks)), now);
    }
    let events = events(&mut member);
    assert_eq!(
        events.iter().map(|event| assigned(event).0).collect::<Vec<_>>(),
        [2, 3, 4]
    );
    // The thread has applied number 2 and may be about to apply 3, so this acknowledgement does not release task 1.
    member.on_command(owned(2, &[0]), now);
    assert_eq!(later(&mut member, &mut now).tasks, None);
    member.on_answer(response_with(3, None), now);
    member.on_command(owned(4, &[0]), now);
    assert_eq!(heartbeat(&mut member, now).tasks, Some(lists(&[0])));
}

#[test]
fn revocation_is_acknowledged_even_if_task_lists_are_unchanged() {
    let mut member = member();
    heartbeat(&mut member, 0);
    member.on_answer(response_with(3, Some(&[0])), 0);
    heartbeat(&mut member, 200);
    member.on_answer(response_with(3, Some(&[])), 200);
    assert_eq!(events(&mut member).len(), 2);
    // The join already sent empty lists, but the coordinator waits for them to be sent again.
    member.on_command(owned(2, &[]), 210);
    assert_eq!(heartbeat(&mut member, 210).tasks, Some(TaskLists::default()));
}

#[test]
fn heartbeat_after_an_error_lists_all_possibly_owned_tasks() {
    let mut member = member();
    heartbeat(&mut member, 0);
    member.on_answer(response_with(3, Some(&[0, 1])), 0);
    heartbeat(&mut member, 200);
    member.on_answer(response_with(3, Some(&[1])), 200);
    // Nothing is acknowledged, so the thread may run task 0. Sending lists without it would release it.
    let mut now = 400;
    heartbeat(&mut member, now);
    assert_eq!(
        member.on_answer(error(16, "not coordinator"), now),
        Coordination::FindAgain
    );
    assert_eq!(later(&mut member, &mut now).tasks, Some(lists(&[0, 1])));
    assert_eq!(member.on_answer(error(14, "loading"), now), Coordination::Keep);
    let retried_at = now;
    assert_eq!(later(&mut member, &mut now).tasks, Some(lists(&[0, 1])));
    assert!(now - retried_at >= 200, "backs off");
}

#[test]
fn fenced_member_loses_tasks_and_rejoins_with_its_id() {
    for code in [25, 110] {
        let mut member = settled(&[0, 1]);
        heartbeat(&mut member, 10_000);
        member.on_answer(error(code, "fenced"), 10_000);
        match event(&mut member) {
            MembershipEvent::Lost { assignment, reason } => assert_eq!((assignment, reason), (2, LostReason::Fenced)),
            other => panic!("{other:?}"),
        }
        // The thread's acknowledgement of the lost assignment arrives too late.
        member.on_command(owned(1, &[0, 1]), 10_001);
        let join = heartbeat(&mut member, 10_001);
        assert_eq!(
            (join.member_id.as_str(), join.member_epoch, join.tasks),
            ("m1", 0, Some(TaskLists::default()))
        );
        member.on_answer(response_with(8, Some(&[0])), 10_002);
        assert_eq!(assigned(&event(&mut member)), (3, 8, vec![0]));
    }
}

#[test]
fn repeatedly_fenced_member_backs_off() {
    let mut member = settled(&[0]);
    let mut now = 10_000;
    let mut pauses = Vec::new();
    for _ in 0..4 {
        let before = now;
        later(&mut member, &mut now);
        member.on_answer(error(25, "unknown"), now);
        pauses.push(now - before);
    }
    assert_eq!(pauses[..2], [0, 0]);
    assert!(pauses[2] >= 100 && pauses[3] >= 200, "{pauses:?}");
}

#[test]
fn a_deleted_group_is_joined_again() {
    let mut member = settled(&[0]);
    heartbeat(&mut member, 10_000);
    member.on_answer(error(69, "Group app not found."), 10_000);
    assert!(matches!(
        event(&mut member),
        MembershipEvent::Lost {
            reason: LostReason::GroupDeleted,
            ..
        }
    ));
    assert_eq!(heartbeat(&mut member, 10_000).member_epoch, 0);
}

/// Returns a description with this member's entry.
fn entry(epoch: i32, active: &[i32]) -> DescribedGroup {
    let member = DescribedMember {
        member_id: "m1".into(),
        member_epoch: epoch,
        assignment: lists(active),
        ..DescribedMember::default()
    };
    DescribedGroup {
        members: vec![DescribedMember::default(), member],
        ..DescribedGroup::default()
    }
}

/// Returns a member whose heartbeat succeeded after a lost response, so that a describe request is due.
fn in_doubt(epoch: i32) -> (Member, i64) {
    let mut member = settled(&[0]);
    let mut now = 10_000;
    heartbeat(&mut member, now);
    member.on_failure("connection reset", now);
    assert_eq!(later(&mut member, &mut now).tasks, Some(lists(&[0])));
    member.on_answer(response_with(epoch, None), now);
    // Under the newer epoch, a commit would be accepted for tasks that now belong to another member.
    assert!(events(&mut member).is_empty());
    assert!(matches!(member.next(now), Step::Describe(_)));
    (member, now)
}

#[test]
fn assignment_is_recovered_after_a_lost_response() {
    let (mut member, now) = in_doubt(4);
    member.on_described(&entry(4, &[0, 1]), now);
    assert_eq!(assigned(&event(&mut member)), (2, 4, vec![0, 1]));
    assert!(matches!(member.next(now), Step::Wait { .. }));
}

#[test]
fn lost_response_without_changes_emits_no_event() {
    let (mut member, now) = in_doubt(3);
    member.on_described(&entry(3, &[0]), now);
    assert!(events(&mut member).is_empty());
    assert!(matches!(member.next(now), Step::Wait { .. }));
}

#[test]
fn rule_1_1_uncertain_epoch_is_reported_once_tasks_are_known() {
    let (mut member, now) = in_doubt(4);
    member.on_described(&entry(4, &[0]), now);
    assert!(matches!(event(&mut member), MembershipEvent::Epoch { member } if member.epoch == 4));
}

/// Tasks that are waiting for their topics must not start based on the state before the lost response, which may have
/// revoked them.
#[test]
fn readiness_after_a_lost_response_is_reported_once_tasks_are_known() {
    let mut member = member();
    let mut now = 0;
    heartbeat(&mut member, now);
    let missing = with_status(3, "Internal topics are missing.", response_with(1, Some(&[0, 1])));
    member.on_answer(missing, now);
    events(&mut member);
    later(&mut member, &mut now);
    member.on_failure("no answer", now);
    later(&mut member, &mut now);
    let ready = HeartbeatResponse {
        status: Some(Vec::new()),
        ..response_with(2, None)
    };
    member.on_answer(ready, now);
    assert!(events(&mut member).is_empty());
    member.on_described(&entry(2, &[0]), now);
    assert!(matches!(
        event(&mut member),
        MembershipEvent::Assigned { active, ready: true, .. } if active.len() == 1
    ));
}

#[test]
fn member_rejoins_if_described_as_missing_or_at_another_epoch() {
    for group in [DescribedGroup::default(), entry(9, &[0])] {
        let (mut member, now) = in_doubt(3);
        member.on_described(&group, now);
        assert!(matches!(
            event(&mut member),
            MembershipEvent::Lost {
                reason: LostReason::OutOfStep,
                ..
            }
        ));
        assert_eq!(heartbeat(&mut member, now).member_epoch, 0);
    }
}

#[test]
fn response_with_tasks_makes_a_describe_request_unnecessary() {
    let mut member = settled(&[0]);
    let mut now = 10_000;
    heartbeat(&mut member, now);
    member.on_failure("time-out", now);
    later(&mut member, &mut now);
    member.on_answer(response_with(4, Some(&[0, 2])), now);
    assert_eq!(assigned(&event(&mut member)).2, [0, 2]);
    assert!(matches!(member.next(now), Step::Wait { .. }));
}

#[test]
fn join_is_repeated_after_a_lost_response() {
    let mut member = member();
    let mut now = 0;
    heartbeat(&mut member, now);
    member.on_failure("connection reset", now);
    assert_eq!(later(&mut member, &mut now).member_epoch, 0);
    member.on_answer(response_with(1, Some(&[0])), now);
    assert_eq!(assigned(&event(&mut member)).2, [0]);
    assert!(
        matches!(member.next(now), Step::Wait { .. }),
        "nothing is in doubt after a join"
    );
}

#[test]
fn rule_6_3_stalled_thread_leaves_and_rejoins_on_resume() {
    let mut member = settled(&[0]);
    member.on_command(MembershipCommand::Alive { at_ms: 1_000 }, 1_000);
    let mut now = 10_000;
    while now < MAX_POLL_MS + 1_000 {
        match member.next(now) {
            Step::Heartbeat(request) => {
                assert_eq!(request.member_epoch, 3);
                member.on_answer(response_with(3, None), now);
            }
            Step::Wait { until_ms } => now = until_ms,
            other => panic!("{other:?}"),
        }
    }
    assert_eq!(now, MAX_POLL_MS + 1_000, "no wait beyond the deadline");
    assert_eq!(heartbeat(&mut member, now).member_epoch, -1);
    assert!(matches!(
        event(&mut member),
        MembershipEvent::Lost {
            reason: LostReason::PollIntervalExceeded,
            ..
        }
    ));
    member.on_answer(response_with(-1, None), now);
    assert!(
        matches!(member.next(now + 60_000), Step::Wait { .. }),
        "no heartbeat while it stands still"
    );
    member.on_command(MembershipCommand::Alive { at_ms: 1_000 }, now + 60_000);
    assert!(
        matches!(member.next(now + 60_000), Step::Wait { .. }),
        "an old stamp is no sign of life"
    );
    member.on_command(MembershipCommand::Alive { at_ms: now + 60_001 }, now + 60_001);
    assert_eq!(heartbeat(&mut member, now + 60_001).member_epoch, 0);
    assert!(events(&mut member).is_empty());
}

/// The old member's requests may still arrive. They must find either a removed member or an owner that has not been
/// replaced.
#[test]
fn rule_7_a_member_in_doubt_leaves_and_joins_under_another_id() {
    let mut member = settled(&[0]);
    member.on_command(MembershipCommand::Rejoin { member_id: "m2".into() }, 10);
    assert!(matches!(
        event(&mut member),
        MembershipEvent::Lost {
            reason: LostReason::ClaimInDoubt,
            ..
        }
    ));
    let leave = heartbeat(&mut member, 10);
    assert_eq!((leave.member_id.as_str(), leave.member_epoch), ("m1", LEAVE_EPOCH));
    // This holds whether or not the response arrives.
    member.on_failure("no answer", 20);
    member.on_command(MembershipCommand::Alive { at_ms: 30 }, 30);
    let join = heartbeat(&mut member, 1_000);
    assert_eq!((join.member_id.as_str(), join.member_epoch), ("m2", JOIN_EPOCH));
    assert!(join.topology.is_some());
    member.on_answer(response_with(9, Some(&[0])), 1_000);
    let events = events(&mut member);
    let identity = events.iter().find_map(|event| match event {
        MembershipEvent::Assigned { member, .. } => Some(member.clone()),
        _ => None,
    });
    let expected = MemberEpoch {
        member_id: "m2".into(),
        epoch: 9,
    };
    assert_eq!(identity, Some(expected));
}

#[test]
fn a_leave_is_sent_at_once_and_ends_the_member() {
    let mut member = settled(&[0]);
    member.on_command(
        MembershipCommand::Leave {
            shutdown_application: true,
        },
        5,
    );
    let leave = heartbeat(&mut member, 5);
    assert_eq!(
        (leave.member_epoch, leave.shutdown_application, leave.tasks),
        (-1, true, None)
    );
    member.on_answer(response_with(-1, None), 6);
    assert!(matches!(event(&mut member), MembershipEvent::Left));
    assert_eq!(member.next(6), Step::End);
}

#[test]
fn unanswered_leave_is_sent_only_twice() {
    let mut member = settled(&[0]);
    member.on_command(
        MembershipCommand::Leave {
            shutdown_application: false,
        },
        5,
    );
    for _ in 0..2 {
        assert_eq!(heartbeat(&mut member, 5).member_epoch, -1);
        member.on_failure("connection refused", 5);
    }
    assert!(matches!(event(&mut member), MembershipEvent::Left));
    assert_eq!(member.next(5), Step::End);
}

#[test]
fn status_changes_are_reported_and_only_some_block_tasks() {
    let mut member = member();
    heartbeat(&mut member, 0);
    member.on_answer(
        with_status(1, "Source topics in are missing.", response_with(1, Some(&[]))),
        0,
    );
    match event(&mut member) {
        MembershipEvent::Assigned { ready, status, .. } => {
            assert!(!ready);
            assert_eq!(
                (status[0].code, status[0].detail.as_str()),
                (StatusCode::MissingSourceTopics, "Source topics in are missing.")
            );
        }
        other => panic!("{other:?}"),
    }
    heartbeat(&mut member, 100);
    member.on_answer(
        with_status(1, "Source topics in are missing.", response_with(1, None)),
        100,
    );
    assert!(events(&mut member).is_empty(), "nothing new");
    heartbeat(&mut member, 200);
    member.on_answer(with_status(5, "delayed", response_with(1, None)), 200);
    assert!(matches!(
        event(&mut member),
        MembershipEvent::Status { ready: true, .. }
    ));
    heartbeat(&mut member, 300);
    member.on_answer(
        HeartbeatResponse {
            status: None,
            ..response_with(1, None)
        },
        300,
    );
    assert!(events(&mut member).is_empty(), "null leaves the statuses");
}

#[test]
fn warm_ups_run_as_standbys_and_are_acknowledged_as_warm_ups() {
    let one = |partition| {
        vec![TaskIds {
            subtopology_id: "0".into(),
            partitions: vec![partition],
        }]
    };
    let tasks = TaskLists {
        active: one(0),
        standby: one(1),
        warmup: one(2),
    };
    let mut member = member();
    heartbeat(&mut member, 0);
    member.on_answer(
        HeartbeatResponse {
            tasks: Some(tasks.clone()),
            ..response_with(1, None)
        },
        0,
    );
    match event(&mut member) {
        MembershipEvent::Assigned { standby, .. } => assert_eq!(standby, [task(1), task(2)]),
        other => panic!("{other:?}"),
    }
    let owned = MembershipCommand::Owned {
        assignment: 1,
        active: vec![task(0)],
        standby: vec![task(1), task(2)],
    };
    let offsets = vec![(task(0), 1, 1), (task(2), 40, 70)];
    member.on_command(MembershipCommand::TaskOffsets { offsets }, 1);
    member.on_command(owned, 1);
    let said = heartbeat(&mut member, 1);
    assert_eq!(said.tasks, Some(tasks));
    // These are standby positions, not processing progress.
    let offsets = |lists: Option<Vec<TaskOffset>>| {
        lists.map(|lists| lists.iter().map(|one| (one.partition, one.offset)).collect())
    };
    assert_eq!(offsets(said.task_offsets), Some(vec![(2, 40)]));
    assert_eq!(offsets(said.task_end_offsets), Some(vec![(2, 70)]));
}

#[test]
fn requested_heartbeat_is_sent_immediately() {
    let mut member = settled(&[0]);
    heartbeat(&mut member, 20_000);
    member.on_answer(response_with(3, None), 20_000);
    assert_eq!(member.next(20_001), Step::Wait { until_ms: 25_000 });
    member.on_command(MembershipCommand::HeartbeatNow, 20_002);
    heartbeat(&mut member, 20_002);
    member.on_answer(response_with(3, None), 20_002);
    assert_eq!(member.next(20_003), Step::Wait { until_ms: 20_202 });
}

#[test]
fn broker_throttle_time_delays_the_next_heartbeat() {
    let mut member = settled(&[0]);
    heartbeat(&mut member, 10_000);
    member.on_answer(
        HeartbeatResponse {
            throttle_time_ms: 30_000,
            ..response_with(3, None)
        },
        10_000,
    );
    assert_eq!(member.next(10_001), Step::Wait { until_ms: 40_000 });
}
