//! Tests with recorded frames: responses from a 4.4 broker are decoded, and requests are encoded byte for byte.

use super::*;
use crate::membership::GroupTopology;

const FRAMES: &str = include_str!("../frames.txt");
const HEADER: usize = 8;

/// Returns a frame from `frames.txt`.
fn frame(name: &str) -> Vec<u8> {
    let line = FRAMES
        .lines()
        .find(|line| line.split(' ').next() == Some(name))
        .expect(name);
    hex(line.rsplit(' ').next().unwrap())
}

fn correlation(frame: &[u8]) -> i32 {
    i32::from_be_bytes(frame[..4].try_into().unwrap())
}

fn recorded_response<R: Request>(name: &str, version: i16) -> R::Response {
    let frame = frame(name);
    decode_response::<R>(version, correlation(&frame), &frame).unwrap()
}

/// Returns the body of a recorded heartbeat.
fn heartbeat(name: &str) -> HeartbeatRequest {
    let frame = frame(name);
    let client_id = frame[HEADER..HEADER + 2]
        .iter()
        .fold(0, |len, &byte| len * 256 + usize::from(byte));
    HeartbeatRequest::read(&mut Reader::new(&frame[HEADER + 2 + client_id + 1..])).unwrap()
}

const JAVAS_FRAMES: &str = include_str!("../javas-frames.txt");

/// Covers both of Java's heartbeat versions and the coordinator's responses.
#[test]
fn recorded_java_heartbeats_round_trip_byte_for_byte() {
    let mut seen = std::collections::BTreeMap::new();
    for line in JAVAS_FRAMES.lines().filter(|line| !line.starts_with('#')) {
        let [java, direction, version, bytes] = line.split(' ').collect::<Vec<_>>()[..] else {
            panic!("{line}");
        };
        let (version, bytes): (i16, _) = (version.parse().unwrap(), hex(bytes));
        let mut reader = Reader::new(&bytes);
        let written = if direction == "request" {
            let head = (reader.i16().unwrap(), reader.i16().unwrap(), reader.i32().unwrap());
            assert_eq!((head.0, head.1), (HeartbeatRequest::API_KEY, version));
            let client_id = reader.short_string().unwrap().unwrap();
            reader.skip_tags().unwrap();
            let request = HeartbeatRequest::read(&mut reader).unwrap();
            encode_request(&request, version, head.2, &client_id)[4..].to_vec()
        } else {
            let correlation_id = correlation(&bytes);
            let answer = decode_response::<HeartbeatRequest>(version, correlation_id, &bytes).unwrap();
            response_frame(correlation_id, true, &{
                let mut out = Writer::new();
                answer.write(version, &mut out);
                out.into_bytes()
            })
        };
        assert_eq!(written, bytes, "{line}");
        *seen.entry((java, direction, version)).or_insert(0) += 1;
    }
    let kinds: Vec<_> = seen.into_iter().collect();
    assert!(
        kinds.iter().all(|(_, count)| *count >= 4) && kinds.len() == 4,
        "two versions, both ways: {kinds:?}"
    );
}

#[test]
fn recorded_requests_are_reencoded_byte_for_byte() {
    for name in ["join", "acknowledge-nothing", "release", "after-lost-answer", "leave"] {
        let sent = frame(name);
        let correlation_id = i32::from_be_bytes(sent[4..8].try_into().unwrap());
        let request = heartbeat(name);
        let written = encode_request(&request, 1, correlation_id, &request.group_id);
        assert_eq!(written[4..], sent, "{name}");
    }
    assert_eq!(
        (heartbeat("join").member_epoch, heartbeat("leave").member_epoch),
        (JOIN_EPOCH, LEAVE_EPOCH)
    );
}

#[test]
fn recorded_heartbeat_responses_round_trip_byte_for_byte() {
    for name in [
        "joined",
        "assigned",
        "revoked",
        "next-epoch",
        "answer-without-tasks",
        "left",
    ] {
        let read: HeartbeatResponse = recorded_response::<HeartbeatRequest>(name, 1);
        let mut out = Writer::new();
        read.write(1, &mut out);
        assert_eq!(out.into_bytes(), frame(name)[5..], "{name}");
    }
    let joined = recorded_response::<HeartbeatRequest>("joined", 1);
    assert_eq!(joined.tasks, Some(TaskLists::default()));
    let status = &joined.status.unwrap()[0];
    assert!(
        status.code == 3 && status.detail.starts_with("Internal topics are missing: "),
        "{status:?}"
    );
    let assigned = recorded_response::<HeartbeatRequest>("assigned", 1);
    assert_eq!(
        (assigned.member_epoch, assigned.tasks.unwrap().active),
        (3, vec![tasks("0", &[0, 1, 2, 3])])
    );
    let revoked = recorded_response::<HeartbeatRequest>("revoked", 1);
    assert_eq!(
        (revoked.member_epoch, revoked.tasks.unwrap().active),
        (3, vec![tasks("0", &[0, 1])])
    );
    assert_eq!(recorded_response::<HeartbeatRequest>("next-epoch", 1).member_epoch, 4);
    assert_eq!(recorded_response::<HeartbeatRequest>("left", 1).member_epoch, -1);
}

#[test]
fn recorded_api_versions_and_coordinator_responses_decode() {
    let offers = recorded_response::<ApiVersionsRequest>("api-versions", 3);
    assert_eq!(offers.streams_version(), Some(1));
    assert_eq!(
        (
            offers.highest(88, 1),
            offers.highest(89, 1),
            offers.highest(10, 4),
            offers.highest(8, 9)
        ),
        (Some(1), Some(1), Some(4), Some(9))
    );
    assert_eq!(
        recorded_response::<FindCoordinatorRequest>("no-coordinator-yet", 4)[0].error_code,
        15
    );
    let coordinator = recorded_response::<FindCoordinatorRequest>("coordinator", 4).remove(0);
    assert_eq!(
        (coordinator.host.as_str(), coordinator.node_id, coordinator.error_code),
        ("127.0.0.1", 1, 0)
    );
}

#[test]
fn group_description_has_the_assignment_of_the_lost_response() {
    let group = recorded_response::<DescribeRequest>("described", 1).remove(0);
    assert_eq!(
        (group.state.as_str(), group.assignor_name.as_deref()),
        ("Stable", Some("sticky"))
    );
    let member = &group.members[0];
    assert_eq!((member.member_id.as_str(), member.member_epoch), ("m1", 5));
    assert_eq!(member.assignment.active, [tasks("0", &[0, 1, 2, 3])]);
    let next = recorded_response::<HeartbeatRequest>("answer-without-tasks", 1);
    assert_eq!(
        (next.member_epoch, next.tasks),
        (5, None),
        "the heartbeat does not repeat it"
    );
    let stored = GroupTopology::from_described(group.topology.as_ref().unwrap()).unwrap();
    assert_eq!(stored.subtopologies[0].state_changelog_topics[0].partitions, 4);
    let sent = frame("describe");
    assert_eq!(
        encode_request(
            &DescribeRequest {
                group_id: group.group_id.clone()
            },
            1,
            4,
            &group.group_id
        )[4..],
        sent
    );
}
