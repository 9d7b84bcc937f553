//! The error paths of the bindings to librdkafka. `cargo xtask nightly valgrind` runs them under valgrind.

use streams_core::kafka::admin::{AdminClient, Isolation, OffsetSpec, TopicSpec};
use streams_core::kafka::producer::Reports;

use super::*;

/// Sends one batch of keys and timestamps in a transaction, which the broker rejects.
fn rejected_batch(producer: &mut TransactionalProducer, topic: &str, records: &[(Option<&[u8]>, i64)]) -> Reports {
    let epoch = producer.begin().unwrap();
    let mut outbox = OutputBuffer::default();
    let index = outbox.topic(topic);
    for (key, time) in records {
        let headers = [("trace", Some(&b"7f"[..])), ("null", None)];
        outbox.push(index, 0, *time, *key, Some(b"v"), headers, 0).unwrap();
    }
    producer.send_all(&outbox).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    let reports = producer.reports(epoch);
    assert!(producer.commit(LIMIT_MS).is_err());
    producer.abort(LIMIT_MS).unwrap();
    reports
}

/// librdkafka frees the broker's message on its own thread, so a delivery report must not read it.
#[test]
fn a_rejected_record_is_described_by_its_error_code() {
    const FUTURE: i64 = 32_000_000_000_000;
    let configs = [("cleanup.policy", "compact"), ("message.timestamp.after.max.ms", "0")];
    let topic = topic("edge-rejected", 1, &configs);
    let settings = [("transactional.id", &*topic), ("linger.ms", "10000")];
    let mut producer = TransactionalProducer::new(config(&settings)).unwrap();
    producer.init_transactions(LIMIT_MS).unwrap();
    let (good, future, keyless) = ((Some(&b"k"[..]), 1), (Some(&b"k"[..]), FUTURE), (None, 1));
    for (batch, description) in [
        (&[future][..], "Broker: Invalid timestamp"),
        (&[good, future, good], "Broker: Invalid timestamp"),
        (&[keyless], "Broker: Broker failed to validate record"),
        (&[future, good, keyless], "Broker: Broker failed to validate record"),
    ] {
        let reports = rejected_batch(&mut producer, &topic, batch);
        let message = &reports.failed[0].message;
        assert!(message.starts_with(description), "{message:?}");
    }
}

#[test]
fn rejected_admin_requests_carry_the_brokers_reason() {
    let admin = AdminClient::new(config(&[])).unwrap();
    let missing = unique("edge-missing");
    let spec = |name: &str, replication_factor, policy: &str| TopicSpec {
        name: name.to_owned(),
        partitions: 1,
        replication_factor,
        configs: vec![("cleanup.policy".to_owned(), policy.to_owned())],
    };
    for (spec, reason) in [
        (spec("no spaces", 1, "delete"), "no spaces"),
        (spec(&missing, 99, "delete"), "99"),
        (spec(&missing, 1, "shred"), "shred"),
    ] {
        let created = admin.create_topics(&[spec], LIMIT_MS).unwrap();
        let error = created[0].1.as_ref().unwrap_err();
        assert!(error.message.contains(reason), "{error}");
    }
    let invalid = admin.create_topics(&[spec(&missing, -2, "delete")], LIMIT_MS);
    assert!(invalid.unwrap_err().message.contains("replication_factor"));
    assert!(admin.describe_topics(&[&missing, &missing], LIMIT_MS).is_err());
    assert!(admin.describe_topics(&[&missing], LIMIT_MS).unwrap()[0].1.is_err());
    assert!(admin.describe_configs(&missing, LIMIT_MS).is_err());
    assert!(admin.delete_topics(&[&missing], LIMIT_MS).unwrap()[0].1.is_err());
    let empty = partition(&topic("edge-empty", 1, &[]), 0);
    let beyond_the_end = admin.delete_records(&[(empty.clone(), 99)], LIMIT_MS);
    assert!(beyond_the_end.unwrap()[0].1.is_err());
    let twice = [empty.clone(), empty];
    let listed = admin.list_offsets(&twice, OffsetSpec::Latest, Isolation::ReadCommitted, LIMIT_MS);
    assert!(listed.unwrap_err().message.contains("duplicates"));
}

#[test]
fn a_client_that_cannot_be_created_names_the_property() {
    for (name, value) in [("no.such.property", "1"), ("linger.ms", "soon"), ("acks", "1")] {
        let error = TransactionalProducer::new(config(&[(name, value)])).unwrap_err();
        assert!(error.message.contains(name), "{error}");
    }
    // This one fails after librdkafka has copied the configuration into the new client.
    let tls = [("security.protocol", "ssl"), ("ssl.ca.pem", "no certificate")];
    let error = AdminClient::new(config(&tls)).unwrap_err();
    assert!(error.message.contains("ssl.ca.pem"), "{error}");
}

/// The response arrives after its request and queue were dropped.
#[test]
fn an_admin_request_that_timed_out_does_not_affect_the_next() {
    let topic = topic("edge-timeout", 2, &[]);
    let admin = AdminClient::new(config(&[])).unwrap();
    for timeout_ms in 0..3 {
        drop(admin.describe_configs(&topic, timeout_ms));
    }
    let described = admin.describe_topics(&[&topic], LIMIT_MS).unwrap();
    assert_eq!(described[0].1.as_ref().unwrap().partitions, 2);
}
