//! Three instances serve their stores under continuous queries while each in turn is killed, stopped and restarted.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering};
use std::time::{Duration, Instant};

use streams_dsl::queries::HostInfo;
use streams_http::{Security, StoresClient};
use streams_testkit::wait_until;

use crate::application::LIMIT;
use crate::instances::{Group, Work, stop, wait_running};
use crate::standbys::standby_broker;

const KEYS: usize = 60;
const NAMES: [&str; 3] = ["A", "B", "C"];

/// Returns three free ports below the ephemeral range. A client that repeatedly connects to an unused ephemeral port
/// may be assigned that port itself.
fn ports() -> [u16; 3] {
    let begin = 12_000 + u16::try_from(std::process::id() % 1_000).unwrap() * 4;
    let free = |port: &u16| std::net::TcpListener::bind(("127.0.0.1", *port)).is_ok();
    let ports: Vec<u16> = (begin..17_000).filter(free).take(3).collect();
    ports.try_into().unwrap()
}

/// A reader's observations.
#[derive(Default)]
struct Seen {
    answers: usize,
    errors: usize,
    /// Responses that took more than a second, each for a key whose partition moved or whose owner was killed.
    slow: Vec<Duration>,
}

/// Lets the readers run until the restarts are over and each has more than `KEYS` answers.
#[derive(Default)]
struct Reading {
    has_restarted: AtomicBool,
    is_cancelled: AtomicBool,
}

impl Reading {
    fn continues(&self, seen: &Seen) -> bool {
        let is_complete = self.has_restarted.load(Ordering::Relaxed) && seen.answers > KEYS;
        !is_complete && !self.is_cancelled.load(Ordering::Relaxed)
    }
}

/// Queries every key in turn through the client. There must always be a result, never older than the previous one and
/// never above the input.
#[allow(clippy::disallowed_methods, reason = "how long an answer took is printed")]
fn read_by_client(ports: [u16; 3], fed: &AtomicI64, reading: &Reading) -> Seen {
    let hosts = ports.map(|port| HostInfo::new("localhost", port));
    let client = StoresClient::new(hosts, &Security::default()).unwrap().timeout(LIMIT);
    let counts = client.store::<String, i64>("counts");
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .unwrap();
    let (mut last, mut seen) = (BTreeMap::new(), Seen::default());
    while reading.continues(&seen) {
        for number in 0..KEYS {
            let (key, begun) = (format!("k{number:03}"), Instant::now());
            let answer = runtime.block_on(counts.get(&key)).unwrap();
            let count = answer
                .result
                .unwrap_or_else(|| panic!("{key} has gone: {:?}", answer.source))
                .value;
            assert!(
                count <= fed.load(Ordering::SeqCst),
                "{key}: {count} was never committed"
            );
            let before = last.insert(key.clone(), count).unwrap_or(0);
            assert!(
                count >= before,
                "{key} went back from {before} to {count}: {:?}",
                answer.source
            );
            seen.slow
                .extend(Some(begun.elapsed()).filter(|took| *took > Duration::from_secs(1)));
            seen.answers += 1;
        }
    }
    seen
}

/// Queries each instance in turn without retries. A response must have the row or be an error.
fn read_plainly(ports: [u16; 3], staleness: &str, reading: &Reading) -> Seen {
    let mut seen = Seen::default();
    for number in (0..KEYS).cycle() {
        if !reading.continues(&seen) {
            break;
        }
        let Ok(mut stream) = TcpStream::connect(("127.0.0.1", ports[number % 3])) else {
            seen.errors += 1;
            std::thread::park_timeout(Duration::from_millis(1));
            continue;
        };
        let path = format!("/stores/counts?key=k{number:03}{staleness}");
        let request = format!("GET {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        let mut text = String::new();
        let exchange = stream
            .write_all(request.as_bytes())
            .and_then(|()| stream.read_to_string(&mut text));
        let Some((head, body)) = text.split_once("\r\n\r\n").filter(|_| exchange.is_ok()) else {
            seen.errors += 1; // killed while it answered
            continue;
        };
        let answer: serde_json::Value = serde_json::from_str(body).unwrap_or_else(|_| panic!("{text}"));
        if head.starts_with("HTTP/1.1 200") {
            let rows = answer["rows"].as_array().unwrap();
            assert!(
                rows.len() == 1 && rows[0]["value"].as_i64() >= Some(1),
                "{path}: {answer}"
            );
            seen.answers += 1;
        } else {
            assert_ne!(answer["decision"], "give_up", "{path}: {answer}");
            seen.errors += 1;
        }
    }
    seen
}

#[test]
fn results_stay_committed_atomic_and_monotonic_across_restarts() {
    let group = Group::on(standby_broker(), Work::Count, 6).with("producer.transaction.timeout.ms", "3000");
    let ports = ports();
    let start = |at: usize| group.start_serving(NAMES[at], ports[at]);
    let mut running = [start(0), start(1), start(2)];
    let (fed, reading) = (AtomicI64::new(0), Reading::default());
    let feed = || {
        fed.fetch_add(1, Ordering::SeqCst);
        group.feed(KEYS);
    };
    feed();
    group.wait_committed(LIMIT, &running.each_ref());
    group.wait_shared(&[2, 2, 2], feed);
    let (fed, reading) = (&fed, &reading);
    let (patient, plain, stale) = std::thread::scope(|scope| {
        let patient = scope.spawn(move || read_by_client(ports, fed, reading));
        let plain = scope.spawn(move || read_plainly(ports, "", reading));
        let stale = scope.spawn(move || read_plainly(ports, "&max_staleness_ms=60000", reading));
        // Whatever fails here, the readers end.
        let disturbed = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| {
            running[1].kill().unwrap();
            group.wait_shared(&[3, 3], feed);
            running[1] = start(1);
            group.wait_shared(&[2, 2, 2], feed);
            stop(&mut running[0]);
            group.wait_shared(&[3, 3], feed);
            running[0] = start(0);
            wait_running(&mut running[0], LIMIT);
            group.wait_shared(&[2, 2, 2], feed);
            reading.has_restarted.store(true, Ordering::Relaxed);
            let have_finished = || Ok(patient.is_finished() && plain.is_finished() && stale.is_finished());
            wait_until("enough answers for every reader", LIMIT, have_finished).unwrap();
        }));
        reading.is_cancelled.store(true, Ordering::Relaxed);
        let readers = (patient.join(), plain.join(), stale.join());
        disturbed.unwrap();
        (readers.0.unwrap(), readers.1.unwrap(), readers.2.unwrap())
    });
    println!(
        "{} answers by the client, the slow ones after {:?}; {} plain ones and {} errors; {} with copies and {} errors",
        patient.answers, patient.slow, plain.answers, plain.errors, stale.answers, stale.errors
    );
    assert!(patient.answers > KEYS && plain.answers > KEYS && stale.answers > KEYS);
    group.wait_committed(LIMIT, &running.each_ref());
    for running in &mut running {
        stop(running);
    }
    group.assert_exact();
}
