//! Events that Kafka rejects without identifying a record.

use std::collections::BTreeMap;

use streams_outbox::Retry;
use streams_outbox::{Database, Outbox, OutboxEvent, Relay, RelayConfig};
use streams_testkit::wait_until;
use streams_tests::acls::{Operation, Resource, deny};
use streams_tests::local::LIMIT;
use streams_tests::postgres::postgres;
use streams_tests::unique;

use super::strict_broker;

#[test]
fn event_for_unauthorized_or_invalid_topic_blocks_no_other() {
    let (kafka, server, name) = (strict_broker(), postgres(), unique("shop"));
    let (open, closed) = (format!("{name}-open"), format!("{name}-closed"));
    deny(kafka.bootstrap(), Resource::Topic, &closed, Operation::Write);
    for topic in [&open, &closed] {
        kafka.create_topic(topic, 1, &[]).unwrap();
    }
    let connection = server.database("outbox");
    let database = || Database::new(&connection).unwrap();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .unwrap();
    runtime.block_on(async {
        database().migrate().await.unwrap();
        let client = database().connect().await.unwrap();
        for (id, topic) in [("a", &open), ("b", &closed), ("c", &"x".repeat(600)), ("d", &open)] {
            OutboxEvent::new(id, topic)
                .aggregate(id)
                .value(id)
                .append(&client)
                .await
                .unwrap();
        }
    });
    let retry = Retry {
        attempts: 1,
        first_ms: 10,
        longest_ms: 10,
    };
    let relay = Relay::start(&RelayConfig::new(&name, database(), kafka.bootstrap()).retry(retry)).unwrap();
    let status = || {
        runtime
            .block_on(async { Outbox::open(&database()).await?.status().await })
            .unwrap()
    };
    let expected = BTreeMap::from([("sent".to_owned(), 2), ("stuck".to_owned(), 2)]);
    let came = wait_until("the others to be sent", LIMIT, || Ok(status().events == expected));
    came.unwrap_or_else(|error| panic!("{error}: {:?}", status()));
    relay.stop(LIMIT).unwrap();
    let sent: Vec<_> = kafka
        .collect(&open)
        .unwrap()
        .iter()
        .map(streams_testkit::Record::value_text)
        .collect();
    assert_eq!(sent, ["a", "d"]);
}
