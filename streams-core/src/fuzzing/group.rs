//! Responses from the group coordinator.

use super::Target;
use crate::TaskId;
use crate::membership::codec::api_versions::ApiVersionsRequest;
use crate::membership::codec::classic::{
    ClassicHeartbeatRequest, JoinGroupRequest, JoinGroupResponse, JoinedMember, LeaveGroupRequest, SyncGroupRequest,
    SyncGroupResponse,
};
use crate::membership::codec::consumer_heartbeat::{ConsumerHeartbeatRequest, ConsumerHeartbeatResponse, IdPartitions};
use crate::membership::codec::consumer_protocol::{
    AssignedData, Assignment, MemberData, Subscription, read_assignment, read_subscription, write_assignment,
    write_subscription,
};
use crate::membership::codec::coordinator::{Coordinator, FindCoordinatorRequest};
use crate::membership::codec::delete_groups::{DeleteGroupsRequest, DeletedGroup};
use crate::membership::codec::describe::{DescribeRequest, DescribedGroup};
use crate::membership::codec::describe_classic::{ClassicGroup, ClassicMember, DescribeClassicRequest};
use crate::membership::codec::heartbeat::{HeartbeatRequest, HeartbeatResponse};
use crate::membership::codec::offset_commit::{CommittedPartition, CommittedTopic, OffsetCommitRequest};
use crate::membership::codec::offset_fetch::{FetchedGroup, FetchedPartition, FetchedTopic, OffsetFetchRequest};
use crate::membership::codec::structs::{TaskIds, TaskLists, TopicPartitions};
use crate::membership::codec::warm_up::{Advice, Report, StateCopy};
use crate::membership::codec::wire::{Wire, WireError, Writer};
use crate::membership::codec::{Request, decode_response};

/// Frames that a 4.4 broker sent.
const RECORDED: &str = include_str!("frames.txt");

pub(super) const TARGETS: &[Target] = &[
    Target {
        name: "api_versions_v0",
        check: check_response::<ApiVersionsRequest, 0>,
        seeds: || vec![vec![0, 0, 0, 1, 0, 0, 0, 0, 0, 1, 0, 88, 0, 0, 0, 1]],
    },
    Target {
        name: "api_versions_v3",
        check: check_response::<ApiVersionsRequest, 3>,
        seeds: || recorded("18"),
    },
    Target {
        name: "find_coordinator_v4",
        check: check_response::<FindCoordinatorRequest, 4>,
        seeds: find_coordinator,
    },
    Target {
        name: "find_coordinator_v3",
        check: check_response::<FindCoordinatorRequest, 3>,
        seeds: find_coordinator_v3,
    },
    Target {
        name: "join_group_v7",
        check: check_response::<JoinGroupRequest, 7>,
        seeds: || join_group(7),
    },
    Target {
        name: "join_group_v9",
        check: check_response::<JoinGroupRequest, 9>,
        seeds: || join_group(9),
    },
    Target {
        name: "sync_group_v5",
        check: check_response::<SyncGroupRequest, 5>,
        seeds: sync_group,
    },
    Target {
        name: "classic_heartbeat_v4",
        check: check_response::<ClassicHeartbeatRequest, 4>,
        seeds: || vec![frame(|out| out.raw(&[0, 0, 0, 0, 0, 27, 0]))],
    },
    Target {
        name: "leave_group_v4",
        check: check_response::<LeaveGroupRequest, 4>,
        seeds: || vec![frame(|out| out.raw(b"\0\0\0\0\0\0\x02\x03m1\0\0\x19\0\0"))],
    },
    Target {
        name: "consumer_heartbeat_v1",
        check: check_response::<ConsumerHeartbeatRequest, 1>,
        seeds: consumer_heartbeat,
    },
    Target {
        name: "member_subscription",
        check: |bytes| {
            keeps(bytes, read_subscription, |(subscription, report)| {
                write_subscription(subscription, report.as_ref())
            })
        },
        seeds: || Vec::from([None, Some(report())].map(|report| write_subscription(&subscription(), report.as_ref()))),
    },
    Target {
        name: "member_assignment",
        check: |bytes| {
            keeps(bytes, read_assignment, |(assignment, advice)| {
                write_assignment(assignment, advice.as_ref())
            })
        },
        seeds: || Vec::from([None, Some(advice())].map(|advice| write_assignment(&assignment(), advice.as_ref()))),
    },
    Target {
        name: "heartbeat_v0",
        check: check_response::<HeartbeatRequest, 0>,
        seeds: || heartbeats(0),
    },
    Target {
        name: "heartbeat_v1",
        check: check_response::<HeartbeatRequest, 1>,
        seeds: || recorded("88").into_iter().chain(heartbeats(1)).collect(),
    },
    Target {
        name: "describe_v0",
        check: check_response::<DescribeRequest, 0>,
        seeds: || describe(0),
    },
    Target {
        name: "describe_v1",
        check: check_response::<DescribeRequest, 1>,
        seeds: || recorded("89").into_iter().chain(describe(1)).collect(),
    },
    Target {
        name: "offset_commit_v9",
        check: check_response::<OffsetCommitRequest, 9>,
        seeds: offset_commit,
    },
    Target {
        name: "offset_fetch_v8",
        check: check_response::<OffsetFetchRequest, 8>,
        seeds: offset_fetch,
    },
    Target {
        name: "delete_groups_v2",
        check: check_response::<DeleteGroupsRequest, 2>,
        seeds: delete_groups,
    },
    Target {
        name: "describe_groups_v5",
        check: check_response::<DescribeClassicRequest, 5>,
        seeds: describe_classic,
    },
];

/// Decodes a response using the correlation id that it contains, because a mismatch would be rejected immediately.
#[allow(clippy::unnecessary_wraps, reason = "the shape of all checks")]
pub(super) fn check_response<R: Request, const VERSION: i16>(bytes: &[u8]) -> Result<(), String> {
    let correlation_id = bytes.first_chunk().map_or(0, |id| i32::from_be_bytes(*id));
    let _ = decode_response::<R>(VERSION, correlation_id, bytes);
    Ok(())
}

/// Checks that a decoded value survives a round trip.
fn keeps<T: PartialEq>(
    bytes: &[u8],
    read: impl Fn(&[u8]) -> Result<T, WireError>,
    write: impl Fn(&T) -> Vec<u8>,
) -> Result<(), String> {
    match read(bytes) {
        Ok(value) if read(&write(&value)).as_ref() != Ok(&value) => Err("what is written reads as it was".to_owned()),
        _ => Ok(()),
    }
}

/// Returns the recorded responses for an API key.
fn recorded(key: &str) -> Vec<Vec<u8>> {
    let frames = RECORDED.lines().filter(|line| !line.starts_with('#'));
    let answers = frames.filter_map(|line| match line.split(' ').collect::<Vec<_>>()[..] {
        [_, "answer", of, hex] if of == key => Some(hex),
        _ => None,
    });
    answers.map(from_hex).collect()
}

fn from_hex(text: &str) -> Vec<u8> {
    let digits: Vec<u8> = text
        .chars()
        .filter_map(|digit| u8::try_from(digit.to_digit(16)?).ok())
        .collect();
    digits
        .as_chunks::<2>()
        .0
        .iter()
        .map(|pair| pair.iter().fold(0, |byte, digit| byte << 4 | digit))
        .collect()
}

/// Builds a frame with correlation id 1 and no tags in its header.
pub(super) fn frame(write: impl FnOnce(&mut Writer)) -> Vec<u8> {
    let mut out = Writer::new();
    out.i32(1);
    out.no_tags();
    write(&mut out);
    out.into_bytes()
}

fn find_coordinator() -> Vec<Vec<u8>> {
    let coordinator = Coordinator {
        key: "billing".to_owned(),
        node_id: 1,
        host: "localhost".to_owned(),
        port: 9_092,
        error_code: 0,
        error_message: None,
    };
    vec![frame(|out| {
        out.i32(0);
        out.list(&[coordinator]);
        out.no_tags();
    })]
}

fn find_coordinator_v3() -> Vec<Vec<u8>> {
    vec![frame(|out| {
        out.i32(0);
        out.i16(0);
        out.opt_string(None);
        out.i32(1);
        out.string("localhost");
        out.i32(9_092);
        out.no_tags();
    })]
}

fn join_group(version: i16) -> Vec<Vec<u8>> {
    let response = JoinGroupResponse {
        generation: 3,
        protocol: Some("streams-rust".to_owned()),
        leader: "m1".to_owned(),
        member_id: "m1".to_owned(),
        members: vec![JoinedMember {
            member_id: "m1".to_owned(),
            instance_id: Some("p-1".to_owned()),
            metadata: subscription().to_bytes(),
        }],
        ..JoinGroupResponse::default()
    };
    vec![frame(|out| response.write(version, out))]
}

fn sync_group() -> Vec<Vec<u8>> {
    let response = SyncGroupResponse {
        assignment: assignment().to_bytes(),
        ..SyncGroupResponse::default()
    };
    vec![frame(|out| response.write(out))]
}

fn consumer_heartbeat() -> Vec<Vec<u8>> {
    let response = ConsumerHeartbeatResponse {
        member_id: Some("m1".to_owned()),
        member_epoch: 3,
        heartbeat_interval_ms: 5_000,
        assignment: Some(vec![IdPartitions {
            topic_id: [7; 16],
            partitions: vec![0, 1],
        }]),
        ..ConsumerHeartbeatResponse::default()
    };
    vec![frame(|out| response.write(out))]
}

fn subscription() -> Subscription {
    Subscription {
        topics: vec!["usage".to_owned()],
        data: Some(MemberData {
            process_id: "p".to_owned(),
            topology: 7,
            active: task_lists().active,
            ..MemberData::default()
        }),
        generation: 3,
    }
}

fn report() -> Report {
    let (position, is_warm) = (900, true);
    Report {
        copies: [(
            TaskId::new(0, 1),
            StateCopy {
                position,
                is_warm,
                is_stalled: false,
            },
        )]
        .into(),
        rack: Some("a".to_owned()),
        ..Report::default()
    }
}

fn advice() -> Advice {
    Advice {
        warm_ups: [TaskId::new(0, 1)].into(),
        best_elsewhere: [(TaskId::new(0, 2), 900)].into(),
        ..Advice::default()
    }
}

fn assignment() -> Assignment {
    Assignment {
        partitions: vec![TopicPartitions {
            topic: "usage".to_owned(),
            partitions: vec![0, 1, 2],
        }],
        data: Some(AssignedData {
            topology: 7,
            active: task_lists().active,
            join_again: true,
            ..AssignedData::default()
        }),
    }
}

fn heartbeats(version: i16) -> Vec<Vec<u8>> {
    let response = HeartbeatResponse {
        member_id: "member".to_owned(),
        member_epoch: 3,
        heartbeat_interval_ms: 5_000,
        tasks: Some(task_lists()),
        ..HeartbeatResponse::default()
    };
    vec![frame(|out| response.write(version, out))]
}

fn task_lists() -> TaskLists {
    TaskLists {
        active: vec![TaskIds {
            subtopology_id: "0".to_owned(),
            partitions: vec![0, 1, 2],
        }],
        ..TaskLists::default()
    }
}

fn describe(version: i16) -> Vec<Vec<u8>> {
    let group = DescribedGroup {
        group_id: "billing".to_owned(),
        state: "Stable".to_owned(),
        group_epoch: 4,
        ..DescribedGroup::default()
    };
    vec![frame(|out| {
        out.i32(0);
        // A list of one.
        out.raw(&[2]);
        group.write(version, out);
        out.no_tags();
    })]
}

fn offset_commit() -> Vec<Vec<u8>> {
    let partitions = [(0, 0), (1, 113)].map(|(partition, error_code)| CommittedPartition { partition, error_code });
    let topic = CommittedTopic {
        name: "usage".to_owned(),
        partitions: partitions.into(),
    };
    vec![frame(|out| {
        out.i32(0);
        out.list(&[topic]);
        out.no_tags();
    })]
}

/// Builds a response with a throttle time and a one-element list.
pub(super) fn list_of(element: impl Wire) -> Vec<Vec<u8>> {
    vec![frame(|out| {
        out.i32(0);
        out.list(&[element]);
        out.no_tags();
    })]
}

fn offset_fetch() -> Vec<Vec<u8>> {
    let partition = FetchedPartition {
        partition: 3,
        offset: 258,
        leader_epoch: 1,
        metadata: Some("Av//////////".to_owned()),
        error_code: 0,
    };
    let topic = FetchedTopic {
        name: "usage".to_owned(),
        partitions: vec![partition],
    };
    list_of(FetchedGroup {
        group_id: "billing".to_owned(),
        topics: vec![topic],
        error_code: 0,
    })
}

fn delete_groups() -> Vec<Vec<u8>> {
    list_of(DeletedGroup {
        group_id: "billing".to_owned(),
        error_code: 68,
    })
}

fn describe_classic() -> Vec<Vec<u8>> {
    let member = ClassicMember {
        member_id: "member".to_owned(),
        instance_id: None,
        client_id: "client".to_owned(),
        client_host: "/127.0.0.1".to_owned(),
        assignment: Vec::new(),
    };
    list_of(ClassicGroup {
        error_code: 0,
        group_id: "billing".to_owned(),
        state: "Stable".to_owned(),
        members: vec![member],
    })
}
