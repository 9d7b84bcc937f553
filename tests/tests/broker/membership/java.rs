//! Decodes and re-encodes the messages between Java's client and a coordinator, byte for byte.
//!
//! Kafka Streams 4.4 uses version 1 of the heartbeat, and 4.2 version 0. With `MEMBERSHIP_FRAMES` set, the frames are
//! printed; this generates `javas-frames.txt` for the codec's tests.

use std::fmt::Write as _;

use streams_core::membership::codec::heartbeat::{HeartbeatRequest, HeartbeatResponse};
use streams_core::membership::codec::wire::{Reader, Writer};
use streams_testkit::ChildApp;
use streams_tests::peers;

use super::proxy::STREAMS_GROUP_HEARTBEAT;
use super::*;

/// Starts Java's application with a repartition topic, waits until it is running, and stops it gracefully. Returns the
/// recorded heartbeats.
fn heartbeats_of(version: &str) -> Vec<proxy::Frame> {
    let libs = peers::jars(version);
    let (app, input, output) = (unique("java-frames"), topic("in", 2), topic("out", 2));
    let state = tempfile::tempdir().unwrap();
    let proxy = proxy::Proxy::start(broker().bootstrap());
    let mut java = ChildApp::new("java")
        .args(["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"])
        .args(["-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp"])
        .arg(format!("{}:{}/*", peers::streams_peer(&libs).display(), libs.display()))
        .arg("StreamsPeer")
        .args(["run", "rsum", &app, &input, &output, "1"])
        .env("KAFKA_BOOTSTRAP", proxy.address())
        .env("PROTO", "streams")
        .env(
            "EXTRA",
            "client.tag.zone=a,client.rack=r1,application.server=127.0.0.1:7070",
        )
        .env("STATE_DIR", state.path())
        .start()
        .unwrap();
    java.wait_for_line(JAVA_LIMIT, |line| line.starts_with("STATE RUNNING"))
        .unwrap();
    streams_testkit_wait("a stable group", || {
        describe_group(&target(&app)).is_ok_and(|group| group.state == "Stable")
    });
    java.terminate(JAVA_LIMIT).unwrap();
    let frames = proxy.frames();
    frames
        .into_iter()
        .filter(|frame| frame.key == STREAMS_GROUP_HEARTBEAT)
        .collect()
}

/// Long enough for a JVM that compiles its source on a busy host.
const JAVA_LIMIT: Duration = Duration::from_secs(120);

/// Decodes and re-encodes a request or response frame.
fn again(frame: &proxy::Frame) -> (Option<HeartbeatRequest>, Option<HeartbeatResponse>) {
    let mut bytes = Reader::new(&frame.bytes);
    if frame.is_request {
        let head = (bytes.i16().unwrap(), bytes.i16().unwrap(), bytes.i32().unwrap());
        let client_id = bytes.short_string().unwrap().unwrap();
        bytes.skip_tags().unwrap();
        let request = HeartbeatRequest::read(&mut bytes).unwrap();
        bytes.end().unwrap();
        let written = encode_request(&request, head.1, head.2, &client_id);
        assert_eq!(written[4..], frame.bytes, "{request:?}");
        (Some(request), None)
    } else {
        let correlation_id = bytes.i32().unwrap();
        let answer = decode_response::<HeartbeatRequest>(frame.version, correlation_id, &frame.bytes).unwrap();
        let mut written = Writer::new();
        written.i32(correlation_id);
        written.no_tags();
        answer.write(frame.version, &mut written);
        assert_eq!(written.into_bytes(), frame.bytes, "{answer:?}");
        (None, Some(answer))
    }
}

fn check(java: &str, version: i16) {
    let frames = heartbeats_of(java);
    let mut requests = Vec::new();
    let mut answers = Vec::new();
    let mut shown = String::new();
    for frame in &frames {
        assert_eq!(frame.version, version, "the broker and this Java agree on it");
        let (request, answer) = again(frame);
        requests.extend(request);
        answers.extend(answer);
        let direction = if frame.is_request { "request" } else { "answer" };
        let hex: String = frame.bytes.iter().map(|byte| format!("{byte:02x}")).collect();
        writeln!(shown, "{direction} {version} {hex}").unwrap();
    }
    if std::env::var_os("MEMBERSHIP_FRAMES").is_some() {
        println!("# Kafka Streams {java}\n{shown}");
    }
    let join = requests.iter().find(|request| request.member_epoch == 0).unwrap();
    let topology = join.topology.as_ref().unwrap();
    assert_eq!(topology.subtopologies.len(), 2);
    assert!(join.endpoint.is_some() && join.client_tags.as_ref().is_some_and(|tags| tags.len() == 1));
    // Java 4.2 does not send its rack.
    assert_eq!(join.rack_id.is_some(), version == 1);
    assert!(
        requests
            .iter()
            .any(|request| request.member_epoch > 0 && request.tasks.is_some()),
        "an acknowledgement"
    );
    assert!(requests.iter().any(|request| request.member_epoch == -1), "a leave");
    assert!(
        answers
            .iter()
            .any(|answer| answer.tasks.as_ref().is_some_and(|tasks| tasks.active.len() == 2))
    );
}

#[test]
fn heartbeats_of_java_4_4_round_trip_exactly() {
    check(peers::CURRENT, 1);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn heartbeats_of_java_4_2_round_trip_exactly() {
    check("4.2.0", 0);
}
