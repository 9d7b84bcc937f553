//! A broker outage that is longer than the transaction timeout: the application waits and then resumes.

use std::panic::{catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::mpsc::channel;
use std::time::Duration;

use streams_core::TopicPartition;
use streams_core::kafka::admin::{AdminClient, Isolation, OffsetSpec};
use streams_dsl::{KafkaStreams, State};
use streams_testkit::{Kafka, KafkaOptions, NewRecord, freeze, thaw, wait_until};
use streams_tests::local::{LIMIT, Local, expected, stop, wait_running};

use crate::membership::proxy::{ADD_OFFSETS_TO_TXN, END_TXN, FIND_COORDINATOR, PRODUCE, Proxy};

/// Brokers that a test may try.
const BROKERS: usize = 8;
/// Longer than the transaction timeout and the controller's broker timeout (3 s). When the broker resumes, it leads and
/// coordinates nothing until the controller has unfenced it.
const AWAY: Duration = Duration::from_secs(7);

/// More than are processed before the broker is frozen.
const RECORDS: i64 = 200_000;

/// Runs a test on a dedicated broker. If the broker itself breaks a transaction, the run proves nothing and is repeated
/// on another.
fn on_own_broker(test: fn(&'static Kafka)) {
    for _ in 0..BROKERS {
        let kafka: &'static Kafka = Box::leak(Box::new(Kafka::start(KafkaOptions::own_broker()).unwrap()));
        let Err(panic) = catch_unwind(|| test(kafka)) else {
            // The broker lives as long as the binary, and would take CPU time from the tests that follow.
            freeze(kafka.pid().unwrap()).unwrap();
            return;
        };
        if kafka.forgotten_markers() == 0 {
            resume_unwind(panic);
        }
        println!("the broker forgot the markers of a transaction: once more");
    }
    panic!("{BROKERS} brokers forgot the markers of transactions, one after the other");
}

/// Fails early on a broker that has broken a transaction, because nothing can commit there.
fn wait_committed(app: &Local, streams: &KafkaStreams, offset: i64) {
    let (kafka, input) = (app.kafka(), app.name("in"));
    let came = wait_until("the commit", LIMIT, || {
        assert_eq!(kafka.forgotten_markers(), 0);
        assert!(!streams.state().is_final(), "{:?}", streams.error());
        let committed = kafka.topics().committed_offsets(&app.id, input);
        Ok(committed.is_ok_and(|committed| committed.get(&0) >= Some(&offset)))
    });
    came.unwrap();
}

/// Counts on a dedicated broker, with a transaction timeout of 3 s.
fn counting(kafka: &'static Kafka, case: &str) -> Local {
    let mut app = Local::on(kafka, case, |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("c").to_stream().to(names.of("out"));
    })
    .with("producer.transaction.timeout.ms", "3000");
    app.topic("in", 1, &[]);
    app.topic("out", 1, &[]);
    app
}

/// The counts of `a` at these times.
fn assert_counted(app: &Local, at: &[i64]) {
    let texts: Vec<String> = (1..=at.len()).map(|count| count.to_string()).collect();
    let rows: Vec<(&str, &str, i64)> = texts
        .iter()
        .zip(at)
        .map(|(text, at)| ("a", text.as_str(), *at))
        .collect();
    assert_eq!(app.counts("out"), expected(&rows));
}

fn commits(streams: &KafkaStreams) -> u64 {
    let statuses = streams.threads().into_iter().filter_map(|thread| thread.status);
    statuses.map(|status| status.totals.commits).sum()
}

/// Heavy load has the same effect on a broker, which can then return NOT_COORDINATOR for 30 s.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn survives_broker_stall_beyond_transaction_timeout() {
    on_own_broker(|kafka| {
        let app = counting(kafka, "standing-still");
        let streams = app.start_running();
        let admin = AdminClient::new(vec![("bootstrap.servers".to_owned(), kafka.bootstrap().to_owned())]).unwrap();
        let input = [TopicPartition::new(app.name("in"), 0)];
        let end = |limit_ms| admin.list_offsets(&input, OffsetSpec::Latest, Isolation::ReadUncommitted, limit_ms);
        let mut rows = Vec::new();
        for round in 1..=2_i64 {
            let before = commits(&streams);
            let (at, next) = (round * 10, round * 10 + 1);
            app.produce("in", &[("a", Some("x"), at)]);
            // Freeze it while processing is under way.
            wait_until("work", LIMIT, || {
                Ok(commits(&streams) > before || streams.state().is_final())
            })
            .unwrap();
            app.produce("in", &[("a", Some("x"), next)]);
            // After the first time the partition has another leader epoch, which the client has to learn of.
            let is_told = || Ok(end(30_000).is_ok_and(|listed| listed[0].1.offset > 0));
            wait_until("the end of the input", LIMIT, is_told).unwrap();
            freeze(kafka.pid().unwrap()).unwrap();
            // The client queries the partition's known leader. A missing response must not count as an empty log, or a
            // store without local state would be considered restored.
            let unanswered = end(1_000);
            assert!(unanswered.is_err(), "{unanswered:?}");
            std::thread::sleep(AWAY);
            thaw(kafka.pid().unwrap()).unwrap();
            wait_committed(&app, &streams, round * 2);
            wait_running(&streams);
            rows.extend([at, next]);
        }
        assert_eq!(streams.state(), State::Running, "{:?}", streams.error());
        stop(&streams);
        assert_counted(&app, &rows);
    });
}

/// The broker freezes just as it is about to end a transaction. Retrying an unanswered commit at the wrong moment makes
/// librdkafka abort the process.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn rule_1_7_survives_broker_stall_during_commit() {
    on_own_broker(|kafka| {
        let proxy = Proxy::start(kafka.bootstrap());
        let app = counting(kafka, "in-a-commit").with("bootstrap.servers", &proxy.address());
        let streams = app.start_running();
        // A task's first commit needs no input. It must not freeze the broker before the input is written.
        wait_committed(&app, &streams, 0);
        let mut rows = Vec::new();
        // Durations around the commit timeout, and beyond the controller's broker timeout.
        for (round, away_ms) in (1..).zip([2_000, 3_000, 3_300, 7_000]) {
            let (stopped, stops) = channel();
            proxy.before_request(END_TXN, move || {
                freeze(kafka.pid().unwrap()).unwrap();
                stopped.send(()).unwrap();
            });
            rows.extend([round * 10, round * 10 + 1]);
            app.produce("in", &[("a", Some("x"), round * 10), ("a", Some("x"), round * 10 + 1)]);
            stops.recv_timeout(LIMIT).unwrap();
            std::thread::sleep(Duration::from_millis(away_ms));
            thaw(kafka.pid().unwrap()).unwrap();
            wait_committed(&app, &streams, round * 2);
            wait_running(&streams);
        }
        stop(&streams);
        assert_counted(&app, &rows);
    });
}

/// The broker commits immediately but responds late: just before the client times out, just after, and long after.
#[test]
fn rule_1_7_survives_late_commit_response() {
    let proxy = Proxy::start(streams_tests::broker().bootstrap());
    let app = counting(streams_tests::broker(), "late-answers").with("bootstrap.servers", &proxy.address());
    let streams = app.start_running();
    let mut rows = Vec::new();
    for (round, late_ms) in (1..).zip([1_900, 2_000, 2_100, 2_900, 2_990, 3_000, 3_010, 4_000]) {
        proxy.before_response(END_TXN, move || std::thread::sleep(Duration::from_millis(late_ms)));
        rows.push(round);
        app.produce("in", &[("a", Some("x"), round)]);
        app.wait_committed(&streams, "in", round);
    }
    wait_running(&streams);
    stop(&streams);
    assert_counted(&app, &rows);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn close_finishes_in_time_while_the_broker_is_frozen() {
    on_own_broker(|kafka| {
        let app = counting(kafka, "closed-alone");
        let streams = app.start_running();
        app.produce("in", &[("a", Some("x"), 1)]);
        app.wait_committed(&streams, "in", 1);
        freeze(kafka.pid().unwrap()).unwrap();
        // One whose tasks run, and one that has not begun.
        let other = tempfile::tempdir().unwrap();
        let starting = app.instance_at(other.path());
        let begun = starting.start();
        for streams in [&streams, &starting] {
            assert!(streams.close(Duration::from_secs(45)), "{}: {begun:?}", streams.state());
        }
        thaw(kafka.pid().unwrap()).unwrap();
        let streams = app.start_running();
        app.produce("in", &[("a", Some("x"), 2)]);
        app.wait_committed(&streams, "in", 2);
        stop(&streams);
        assert_counted(&app, &[1, 2]);
    });
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn close_under_load_finishes_in_time_despite_a_frozen_broker() {
    on_own_broker(|kafka| {
        let mut app = Local::on(kafka, "close-without-broker", |builder, names| {
            let stream = builder.stream::<String, String>(names.of("in"));
            stream.group_by_key().count("c").to_stream().to(names.of("out"));
        });
        app.topic("in", 1, &[]);
        app.topic("out", 1, &[]);
        let streams = app.start_running();
        let records = (0..RECORDS).map(|at| NewRecord::new(format!("k{at}"), "v"));
        kafka.produce(app.name("in"), records).unwrap();
        wait_until("work", LIMIT, || Ok(commits(&streams) > 1)).unwrap();
        freeze(kafka.pid().unwrap()).unwrap();
        let ended = streams.close(Duration::from_secs(40));
        let state = streams.state();
        thaw(kafka.pid().unwrap()).unwrap();
        assert!(ended, "{state}: {:?}", streams.error());
        // Uncommitted records are reprocessed, and none is lost.
        let streams = app.start_running();
        app.wait_committed(&streams, "in", RECORDS);
        stop(&streams);
        assert_eq!(app.rows("out").len(), usize::try_from(RECORDS).unwrap());
    });
}

/// Closes an application in its first commit, once the network drops the requests with the key `blocked`.
fn close_during_commit(blocked: i16, pipelined: &str) {
    let proxy = Arc::new(Proxy::start(streams_tests::broker().bootstrap()));
    let app = crate::refusals::counting(&proxy, "close-in-a-commit").with("commit.pipelined", pipelined);
    let streams = app.start_running();
    // The producer looks up the group's coordinator after this response.
    let network = Arc::clone(&proxy);
    proxy.before_response(ADD_OFFSETS_TO_TXN, move || network.block(blocked));
    app.produce("in", &[("a", Some("x"), 1)]);
    wait_until("the commit", LIMIT, || Ok(!proxy.is_armed())).unwrap();
    assert!(streams.close(Duration::from_secs(20)), "{}", streams.state());

    let streams = app.start_running_with("bootstrap.servers", streams_tests::broker().bootstrap());
    app.wait_committed(&streams, "in", 1);
    stop(&streams);
    assert_counted(&app, &[1]);
}

/// librdkafka has no timeout for this wait.
#[test]
fn close_does_not_wait_for_the_group_coordinator() {
    close_during_commit(FIND_COORDINATOR, "true");
}

/// The commit would be retried until the transaction's timeout.
#[test]
fn close_does_not_wait_for_the_transaction_coordinator() {
    close_during_commit(END_TXN, "true");
}

#[test]
fn close_does_not_wait_for_an_unpipelined_commit() {
    close_during_commit(END_TXN, "false");
}

/// Otherwise a transaction that is too large for its timeout would be retried at the same size.
#[test]
fn expired_records_halve_the_next_transaction() {
    let proxy = Proxy::start(streams_tests::broker().bootstrap());
    let app = crate::refusals::counting(&proxy, "expired-records").with("transaction.timeout.ms", "3000");
    let streams = app.start_running();
    // A task's first commit needs no input, so it must not be the one that times out.
    app.produce("in", &[("b", Some("x"), 1)]);
    app.wait_committed(&streams, "in", 1);
    proxy.block(PRODUCE);
    app.produce("in", &[("a", Some("x"), 1); 100]);
    let limit = || streams.threads().remove(0).status.unwrap().most_records;
    wait_until("the timeout", LIMIT, || Ok(limit().is_some())).unwrap();
    assert!((2..=50).contains(&limit().unwrap()), "{:?}", limit());
    assert!(streams.close(Duration::from_secs(20)), "{}", streams.state());

    let streams = app.start_running_with("bootstrap.servers", streams_tests::broker().bootstrap());
    app.wait_committed(&streams, "in", 101);
    stop(&streams);
    assert_eq!(app.counts("out").pop(), expected(&[("a", "100", 1)]).pop());
}
