//! Changelogs that are trimmed, or deleted and recreated, during a restore.

use streams_core::TopicPartition;
use streams_core::kafka::admin::AdminClient;
use streams_core::kafka::producer::TransactionalProducer;
use streams_core::output::OutputBuffer;
use streams_dsl::KafkaStreams;
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, expected, stop, wait_error, wait_running};
use streams_tests::{broker, unique};

use crate::cases::counting;

fn client(more: &[(&str, &str)]) -> Vec<(String, String)> {
    let servers = [("bootstrap.servers", broker().bootstrap())];
    let owned = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
    servers.iter().chain(more).map(owned).collect()
}

/// An application that counts, with a changelog that can be trimmed.
fn with_changelog(case: &str) -> Local {
    let app = counting(case, 1);
    broker()
        .create_topic(&app.changelog("c"), 1, &[("cleanup.policy", "compact,delete")])
        .unwrap();
    app
}

/// Returns an instance whose restore is blocked before the last row of its changelog, and the producer whose
/// transaction blocks it.
fn held(app: &Local) -> (KafkaStreams, TransactionalProducer) {
    let changelog = app.changelog("c");
    let id = unique("holds-the-changelog");
    let config = client(&[("transactional.id", &id), ("transaction.timeout.ms", "600000")]);
    let mut producer = TransactionalProducer::new(&config).unwrap();
    producer.init_transactions(30_000).unwrap();
    producer.begin().unwrap();
    let mut outbox = OutputBuffer::default();
    let (to, count) = (outbox.topic(&changelog), 7_i64.to_be_bytes());
    outbox.push(to, 0, 1, Some(b"a"), Some(&count), [], 1).unwrap();
    producer.send_all(&outbox).unwrap();
    producer.flush(30_000).unwrap();
    let streams = app.start();
    wait_until("the restore to stand", LIMIT, || {
        let mut restores = streams.threads().into_iter().flat_map(|thread| thread.restores);
        Ok(restores.any(|(_, progress)| progress.waiting))
    })
    .unwrap();
    (streams, producer)
}

fn remake(changelog: &str) {
    let admin = AdminClient::new(client(&[])).unwrap();
    for (_, deleted) in admin.delete_topics(&[changelog], 30_000).unwrap() {
        deleted.unwrap();
    }
    // The group's coordinator may be quicker.
    let _ = broker().create_topic(changelog, 1, &[("cleanup.policy", "compact")]);
}

fn counts_from_nothing(app: &Local, streams: &KafkaStreams) {
    wait_running(streams);
    app.produce("in", &[("a", Some("x"), 1)]);
    app.wait_committed(streams, "in", 1);
    stop(streams);
    assert_eq!(app.counts("out"), expected(&[("a", "1", 1)]));
}

#[test]
fn rule_2_4c_restore_of_recreated_changelog_does_not_await_old_end() {
    let app = with_changelog("remade-in-restore");
    let (streams, _producer) = held(&app);
    remake(&app.changelog("c"));
    counts_from_nothing(&app, &streams);
}

#[test]
fn rule_2_4c_partial_restore_does_not_continue_on_recreated_changelog() {
    let app = with_changelog("remade-behind-rows");
    let first = app.start_running();
    app.produce("in", &[("a", Some("x"), 1)]);
    app.wait_committed(&first, "in", 1);
    stop(&first);
    app.wipe();
    let (streams, _producer) = held(&app);
    remake(&app.changelog("c"));
    let error = wait_error(&streams);
    assert!(error.contains("deleted and recreated"), "{error}");
}

#[test]
fn rule_2_4a_restore_resumes_at_start_of_trimmed_changelog() {
    let app = with_changelog("trimmed-in-restore");
    let (streams, producer) = held(&app);
    let admin = AdminClient::new(client(&[])).unwrap();
    let before = [(TopicPartition::new(app.changelog("c"), 0), 1)];
    for (_, deleted) in admin.delete_records(&before, 30_000).unwrap() {
        deleted.unwrap();
    }
    wait_running(&streams);
    producer.abort(30_000).unwrap();
    counts_from_nothing(&app, &streams);
}
