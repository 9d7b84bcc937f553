//! Metadata without brokers, which the last broker returns while it is fenced.

use std::time::Duration;

use streams_core::kafka::admin::AdminClient;
use streams_testkit::{NewRecord, wait_until};

use super::*;
use crate::membership::proxy::{METADATA, Proxy};

const LIMIT: Duration = Duration::from_millis(LIMIT_MS);
/// librdkafka usually recovers by itself, depending on a race between two of its threads.
const CLIENTS: usize = 8;

/// Replaces the only broker with the given number of brokers at the same address.
fn name_brokers(answer: &mut Vec<u8>, count: u8) {
    // Behind correlation id, tags and throttle time: a list of one, with id, host, port, no rack and no tags.
    let end = 14 + usize::from(answer[14]) + 6;
    let address = answer[14..end].to_vec();
    let brokers = (1..=count).flat_map(|id| [&[0, 0, 0, id], &address[..]].concat());
    answer.splice(9..end, [count + 1].into_iter().chain(brokers));
}

/// Calls `ask` until a response has listed no brokers.
fn fence(proxy: &Proxy, ask: impl Fn() -> bool) {
    wait_until("a first answer", LIMIT, || Ok(ask())).unwrap();
    // With more brokers to let go of, the race is lost more often.
    for count in [10, 0] {
        proxy.misreport(METADATA, move |answer| name_brokers(answer, count));
    }
    let answered = wait_until("the answer without brokers", LIMIT, || {
        ask();
        Ok(!proxy.is_armed())
    });
    answered.unwrap();
}

/// Runs many clients concurrently, each with its own proxy, on a topic with one record.
fn many(client: fn(&Proxy, &str)) {
    let topic = topic("fenced", 1, &[]);
    kafka().produce(&topic, [NewRecord::keyless("")]).unwrap();
    std::thread::scope(|scope| {
        for _ in 0..CLIENTS {
            scope.spawn(|| client(&Proxy::start(kafka().bootstrap()), &topic));
        }
    });
}

#[test]
fn a_consumer_that_had_no_partitions_then_reads_afterwards() {
    many(|proxy, topic| {
        let mut consumer =
            BatchConsumer::new(config(&[("bootstrap.servers", &proxy.address()), ("group.id", topic)])).unwrap();
        fence(proxy, || consumer.metadata(&[topic], 2_000).is_ok());
        consumer.assign(&[assigned(topic, 0, 0, 0, 0)]).unwrap();
        let mut fetched = Vec::new();
        wait_until("the record", LIMIT, || {
            Ok(consumer.fetch(1, 500, &mut fetched).unwrap() == 1)
        })
        .unwrap();
        assert!(
            fetched
                .iter()
                .any(|one| matches!(one, Fetched::Records(run) if run.offset(0) == 0))
        );
    });
}

#[test]
fn an_admin_client_is_answered_again() {
    many(|proxy, topic| {
        let admin = AdminClient::new(config(&[("bootstrap.servers", &proxy.address())])).unwrap();
        let ask = || admin.describe_topics(&[topic], 2_000).ok()?.pop()?.1.ok();
        fence(proxy, || ask().is_some());
        let mut described = None;
        let answered = wait_until("an answer", LIMIT, || {
            described = ask();
            Ok(described.is_some())
        });
        assert_eq!(described.map(|topic| topic.partitions), Some(1), "{answered:?}");
    });
}
