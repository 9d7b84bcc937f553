//! Tests of the heartbeat thread and the transaction client against scripted brokers.
#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    missing_docs
)]

use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, Sender, channel};

use super::*;
use crate::membership::codec::api_versions::{ApiVersion, Feature};
use crate::membership::codec::coordinator::Coordinator;
use crate::membership::codec::heartbeat::{HeartbeatRequest, HeartbeatResponse};
use crate::membership::codec::metadata::{Broker as Node, PartitionMetadata, TopicMetadata};
use crate::membership::codec::structs::{TaskIds, TaskLists};
use crate::membership::codec::wire::{Reader, Writer};
use crate::membership::{MembershipError, Subtopology};
use crate::runtime::commit_check::{Missing, Reach};

const LIMIT: Duration = Duration::from_secs(20);
const API_VERSIONS: i16 = 18;
const FIND_COORDINATOR: i16 = 10;
const HEARTBEAT: i16 = 88;
const SASL_HANDSHAKE: i16 = 17;
const SASL_AUTHENTICATE: i16 = 36;

/// A received request.
#[derive(Debug)]
struct ReceivedRequest {
    key: i16,
    version: i16,
    body: Vec<u8>,
}

/// A broker that responds by calling `script`, where `None` sends no response. It also sends each heartbeat to the
/// channel, and `None` when a connection closes.
struct Broker {
    port: i32,
    heartbeats: Receiver<Option<HeartbeatRequest>>,
}

impl Broker {
    fn start(script: impl Fn(i32, &ReceivedRequest) -> Option<Vec<u8>> + Send + 'static) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let port = i32::from(listener.local_addr().unwrap().port());
        let (sender, heartbeats) = channel();
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                serve(stream.unwrap(), port, &script, &sender);
            }
        });
        Self { port, heartbeats }
    }

    fn address(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }
}

fn serve(
    mut stream: TcpStream,
    port: i32,
    script: &dyn Fn(i32, &ReceivedRequest) -> Option<Vec<u8>>,
    heartbeats: &Sender<Option<HeartbeatRequest>>,
) {
    while let Some((correlation, asked)) = read_request(&mut stream) {
        if asked.key == HEARTBEAT {
            let request = HeartbeatRequest::read(&mut Reader::new(&asked.body)).unwrap();
            let _gone = heartbeats.send(Some(request));
        }
        let Some(body) = script(port, &asked) else { continue };
        let mut frame = correlation.to_be_bytes().to_vec();
        if !matches!(asked.key, API_VERSIONS | SASL_HANDSHAKE) {
            frame.push(0);
        }
        frame.extend(body);
        let len = (frame.len() as u32).to_be_bytes();
        stream.write_all(&[&len[..], &frame].concat()).unwrap();
    }
    let _gone = heartbeats.send(None);
}

fn read_request(stream: &mut TcpStream) -> Option<(i32, ReceivedRequest)> {
    let mut len = [0; 4];
    stream.read_exact(&mut len).ok()?;
    let mut frame = vec![0; u32::from_be_bytes(len) as usize];
    stream.read_exact(&mut frame).ok()?;
    let mut bytes = Reader::new(&frame);
    let (key, version, correlation) = (bytes.i16().unwrap(), bytes.i16().unwrap(), bytes.i32().unwrap());
    let header = 8 + 2 + bytes.short_string().unwrap().unwrap().len();
    let flexible = (key != API_VERSIONS || version >= 3) && key != SASL_HANDSHAKE;
    Some((
        correlation,
        ReceivedRequest {
            key,
            version,
            body: frame[header + usize::from(flexible)..].to_vec(),
        },
    ))
}

fn api_versions(keys: &[(i16, i16)], streams_version: Option<i16>) -> Vec<u8> {
    let keys: Vec<ApiVersion> = keys
        .iter()
        .map(|&(api_key, max)| ApiVersion { api_key, min: 0, max })
        .collect();
    let mut out = Writer::new();
    out.i16(0);
    out.list(&keys);
    out.i32(0);
    let Some(level) = streams_version else {
        out.no_tags();
        return out.into_bytes();
    };
    let mut features = Writer::new();
    features.list(&[Feature {
        name: "streams.version".into(),
        level,
    }]);
    let features = features.into_bytes();
    out.uvarint(1);
    out.uvarint(2);
    out.uvarint(features.len() as u32);
    out.raw(&features);
    out.into_bytes()
}

const ALL_KEYS: &[(i16, i16)] = &[(API_VERSIONS, 4), (FIND_COORDINATOR, 6), (HEARTBEAT, 1), (89, 1)];

fn coordinator(port: i32, error_code: i16) -> Vec<u8> {
    let coordinator = Coordinator {
        key: "app".into(),
        node_id: 1,
        host: "127.0.0.1".into(),
        port,
        error_code,
        error_message: None,
    };
    let mut out = Writer::new();
    out.i32(0);
    out.list(&[coordinator]);
    out.no_tags();
    out.into_bytes()
}

fn heartbeat_response(response: &HeartbeatResponse) -> Vec<u8> {
    let mut out = Writer::new();
    response.write(1, &mut out);
    out.into_bytes()
}

fn one_task() -> TaskLists {
    TaskLists {
        active: vec![TaskIds {
            subtopology_id: "0".into(),
            partitions: vec![0],
        }],
        ..TaskLists::default()
    }
}

/// A coordinator that assigns one task on join and accepts every request.
fn friendly(port: i32, asked: &ReceivedRequest) -> Option<Vec<u8>> {
    match asked.key {
        API_VERSIONS => Some(api_versions(ALL_KEYS, Some(1))),
        FIND_COORDINATOR => Some(coordinator(port, 0)),
        _ => {
            let request = HeartbeatRequest::read(&mut Reader::new(&asked.body)).unwrap();
            let tasks = (request.member_epoch == 0).then(one_task);
            let member_epoch = if request.member_epoch == -1 { -1 } else { 3 };
            let (heartbeat_interval_ms, status) = (60_000, Some(vec![]));
            Some(heartbeat_response(&HeartbeatResponse {
                member_epoch,
                heartbeat_interval_ms,
                status,
                tasks,
                ..Default::default()
            }))
        }
    }
}

fn config(bootstrap: String) -> MembershipConfig {
    let topology = GroupTopology {
        subtopologies: vec![Subtopology {
            source_topics: vec!["in".into()],
            ..Subtopology::default()
        }],
    };
    MembershipConfig::new(GroupTarget::new(bootstrap, "app"), "m1", "p1", topology)
}

fn fatal(bootstrap: String) -> String {
    let (events, _commands) = StreamsMembership::start(config(bootstrap)).unwrap();
    match events.recv_timeout(LIMIT).unwrap() {
        MembershipEvent::Fatal {
            error: error @ (MembershipError::StreamsGroupsUnsupported { .. } | MembershipError::BrokersTooOld { .. }),
        } => error.to_string(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn missing_streams_group_support_is_explained() {
    let old = Broker::start(|port, asked| match asked.key {
        API_VERSIONS => Some(api_versions(&[(API_VERSIONS, 4), (FIND_COORDINATOR, 6)], None)),
        _ => Some(coordinator(port, 0)),
    });
    let text = fatal(old.address());
    assert!(text.contains("API key 88") && text.contains("4.2 or newer"), "{text}");
}

#[test]
fn brokers_with_streams_groups_switched_off_are_named_with_the_remedy() {
    let off = Broker::start(|port, asked| match asked.key {
        API_VERSIONS => Some(api_versions(ALL_KEYS, None)),
        _ => Some(coordinator(port, 0)),
    });
    let text = fatal(off.address());
    assert!(
        text.contains("streams.version is at level 0") && text.contains("--feature streams.version=1"),
        "{text}"
    );
}

#[test]
fn offsets_of_a_group_are_read_from_brokers_without_streams_groups_too() {
    const OFFSET_FETCH: i16 = 9;
    let old = Broker::start(|port, asked| match asked.key {
        API_VERSIONS => Some(api_versions(
            &[(API_VERSIONS, 4), (FIND_COORDINATOR, 6), (OFFSET_FETCH, 9)],
            None,
        )),
        FIND_COORDINATOR => Some(coordinator(port, 0)),
        OFFSET_FETCH => Some(b"\0\0\0\0\x02\x04app\x01\0\0\0\0".to_vec()), // the group, without topics
        other => panic!("request {other}"),
    });
    let found = committed_offsets(&GroupTarget::new(old.address(), "app"), None).unwrap();
    assert_eq!(found, CommittedOffsets::default());
}

#[test]
fn an_old_broker_is_asked_for_its_versions_in_the_old_form() {
    let old = Broker::start(|_, asked| {
        assert_eq!(asked.key, API_VERSIONS);
        let mut out = Writer::new();
        out.i16(if asked.version == 3 { 35 } else { 0 });
        out.i32(1);
        out.i16(API_VERSIONS);
        out.i16(0);
        out.i16(2);
        Some(out.into_bytes())
    });
    assert!(fatal(old.address()).contains("FindCoordinator"));
}

#[test]
fn a_member_joins_acknowledges_and_leaves() {
    let broker = Broker::start(friendly);
    // The first server in the list is unreachable; the second responds.
    let nobody = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let (events, commands) = StreamsMembership::start(config(format!("{nobody},{}", broker.address()))).unwrap();
    let assignment = match events.recv_timeout(LIMIT).unwrap() {
        MembershipEvent::Assigned {
            assignment,
            member,
            active,
            ..
        } => {
            assert_eq!((member.epoch, active.len()), (3, 1));
            assignment
        }
        other => panic!("{other:?}"),
    };
    assert_eq!(broker.heartbeats.recv_timeout(LIMIT).unwrap().unwrap().member_epoch, 0);
    commands.owned(
        assignment,
        vec![TaskId {
            subtopology: 0,
            partition: 0,
        }],
        vec![],
    );
    let acknowledged = |asked: Option<HeartbeatRequest>| asked.unwrap().tasks == Some(one_task());
    assert!(
        std::iter::repeat_with(|| broker.heartbeats.recv_timeout(LIMIT).unwrap())
            .take(3)
            .any(acknowledged)
    );
    assert!(commands.leave(true, LIMIT));
    let last = std::iter::repeat_with(|| broker.heartbeats.recv_timeout(LIMIT).unwrap().unwrap());
    let leave = last.into_iter().find(|request| request.member_epoch == -1).unwrap();
    assert!(leave.shutdown_application);
    assert!(matches!(events.recv_timeout(LIMIT).unwrap(), MembershipEvent::Left));
    assert!(
        events.recv().is_err(),
        "the channel is closed when the membership is over"
    );
}

#[test]
fn a_dropped_sender_ends_the_thread_without_a_leave() {
    let broker = Broker::start(friendly);
    let (events, commands) = StreamsMembership::start(config(broker.address())).unwrap();
    assert!(matches!(
        events.recv_timeout(LIMIT).unwrap(),
        MembershipEvent::Assigned { .. }
    ));
    drop(commands);
    let requests: Vec<HeartbeatRequest> =
        std::iter::from_fn(|| broker.heartbeats.recv_timeout(LIMIT).unwrap()).collect();
    assert!(
        requests.iter().all(|request| request.member_epoch != -1),
        "{requests:?}"
    );
    assert!(events.recv().is_err());
}

/// The broker's SASL sessions last 60 ms. It gets no other request in that time, because heartbeats are a minute apart.
#[test]
fn a_login_is_renewed_on_its_connection_before_the_session_ends() {
    let (sender, logins) = channel();
    let broker = Broker::start(move |port, asked| match asked.key {
        SASL_HANDSHAKE => Some(vec![0, 0, 0, 0, 0, 0]),
        SASL_AUTHENTICATE => {
            let _gone = sender.send(asked.body.clone());
            let session = 60_i64.to_be_bytes();
            Some([&[0, 0, 0, 1][..], &session, &[0]].concat())
        }
        _ => friendly(port, asked),
    });
    let mut config = config(broker.address());
    let login = [
        ("security.protocol", "SASL_PLAINTEXT"),
        ("sasl.mechanism", "PLAIN"),
        ("sasl.username", "ann"),
        ("sasl.password", "hunter2"),
    ];
    let login = login.map(|(name, value)| (name.to_owned(), value.to_owned()));
    config.target.security = Security::from_properties(&login, None).unwrap();
    let (events, commands) = StreamsMembership::start(config).unwrap();
    assert!(matches!(
        events.recv_timeout(LIMIT).unwrap(),
        MembershipEvent::Assigned { .. }
    ));
    for _ in 0..4 {
        assert_eq!(logins.recv_timeout(LIMIT).unwrap(), b"\x0d\0ann\0hunter2\0");
    }
    assert!(commands.leave(false, LIMIT));
    let requests: Vec<Option<HeartbeatRequest>> = broker.heartbeats.try_iter().collect();
    let ends = requests.iter().position(Option::is_none).unwrap_or(requests.len());
    assert!(
        requests[..ends]
            .iter()
            .flatten()
            .any(|request| request.member_epoch == -1),
        "one connection from the join to the leave: {requests:?}"
    );
}

#[test]
fn a_coordinator_that_is_not_there_yet_is_asked_again() {
    let asked_before = std::sync::atomic::AtomicBool::new(false);
    let broker = Broker::start(move |port, asked| {
        let first = asked.key == FIND_COORDINATOR && !asked_before.swap(true, std::sync::atomic::Ordering::SeqCst);
        if first {
            Some(coordinator(-1, 15))
        } else {
            friendly(port, asked)
        }
    });
    let (events, _commands) = StreamsMembership::start(config(broker.address())).unwrap();
    assert!(matches!(
        events.recv_timeout(LIMIT).unwrap(),
        MembershipEvent::Assigned { .. }
    ));
}

#[test]
fn a_leave_is_bounded_when_the_broker_is_silent() {
    let broker = Broker::start(|_, _| None);
    let mut config = config(broker.address());
    config.target.request_timeout_ms = 50;
    let (events, commands) = StreamsMembership::start(config).unwrap();
    assert!(commands.leave(false, LIMIT));
    assert!(matches!(events.recv_timeout(LIMIT).unwrap(), MembershipEvent::Left));
}

#[test]
fn single_requests_end_with_an_explained_time_out() {
    let broker = Broker::start(|_, _| None);
    let target = GroupTarget {
        request_timeout_ms: 50,
        ..GroupTarget::new(broker.address(), "app")
    };
    let described = describe_group(&target).unwrap_err().to_string();
    let left = leave_surplus(&target, "m1").unwrap_err().to_string();
    for text in [described, left] {
        assert!(text.contains(&broker.address()) && text.contains("`app`"), "{text}");
    }
}

#[test]
fn settings_that_cannot_work_are_refused_at_once() {
    let text = StreamsMembership::start(config(" ,".into())).unwrap_err().to_string();
    assert!(text.contains("bootstrap.servers"), "{text}");
}

/// The metadata of a broker that leads the only partition of `out`.
fn one_partition(port: i32) -> Vec<u8> {
    let mut out = Writer::new();
    out.i32(0);
    out.list(&[Node {
        id: 0,
        host: "127.0.0.1".into(),
        port,
        rack: None,
    }]);
    out.opt_string(None);
    out.i32(0);
    out.list(&[TopicMetadata {
        name: "out".into(),
        partitions: vec![PartitionMetadata::default()],
        ..TopicMetadata::default()
    }]);
    out.i32(0);
    out.no_tags();
    out.into_bytes()
}

/// A fetch response for that partition, with a batch of format 9. A length is written as one more than it is.
fn unparsable_batch() -> Vec<u8> {
    let mut out = Writer::new();
    // The throttle time, the error code and the session.
    out.raw(&[0; 10]);
    out.uvarint(2);
    out.string("out");
    out.uvarint(2);
    // The partition, its error code and three offsets.
    out.raw(&[0; 30]);
    out.uvarint(1);
    out.i32(0);
    out.uvarint(18);
    out.i64(0);
    out.i32(5);
    out.i32(0);
    out.i8(9);
    for _ in 0..3 {
        out.no_tags();
    }
    out.into_bytes()
}

#[test]
fn an_unparsable_batch_is_refused() {
    const FETCH: i16 = 1;
    const METADATA: i16 = 3;
    let broker = Broker::start(|port, asked| match asked.key {
        API_VERSIONS => Some(api_versions(&[(API_VERSIONS, 4), (METADATA, 9), (FETCH, 12)], None)),
        METADATA => Some(one_partition(port)),
        _ => Some(unparsable_batch()),
    });
    let mut client = transaction_client::TransactionClient::new(GroupTarget::new(broker.address(), "app"));
    let at = crate::TopicPartition::new("out", 0);
    let answers = client.fetch(&std::collections::BTreeMap::from([(at.clone(), 0)]), Reach::All);
    assert!(
        matches!(&answers[&at], Err(Missing::Refused(cause)) if cause.contains("cannot parse a record batch")),
        "{answers:?}"
    );
}
