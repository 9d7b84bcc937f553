//! The changelog of the sums of many customers, as an application would have left it: what a restore is measured with.

use std::env;

use anyhow::{Context, Result, ensure};
use streams_core::kafka::admin::{AdminClient, TopicSpec};
use streams_core::kafka::producer::{GroupIdentity, OffsetCommit, TransactionalProducer};
use streams_core::murmur2::partition_for_key;
use streams_core::output::OutputBuffer;

const LIMIT_MS: u64 = 600_000;
const BATCH: usize = 4_096;
const PARTITIONS: i32 = 4;
/// Steps through all customers in an order that is none; a prime, so that each comes once.
const STEP: u64 = 7_368_787;

fn client(own: &[(&str, &str)]) -> Vec<(String, String)> {
    let bootstrap = env::var("KAFKA_BOOTSTRAP").unwrap_or_else(|_| "127.0.0.1:9092".to_owned());
    let owned = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
    [("bootstrap.servers".to_owned(), bootstrap)]
        .into_iter()
        .chain(own.iter().map(owned))
        .collect()
}

/// Writes the changelog of the mode `sum` of an application that has read nothing of `input` yet, and has `keys` customers.
///
/// # Errors
/// When the broker refuses something.
pub(super) fn write(app: &str, input: &str, keys: u64) -> Result<()> {
    let name = format!("{app}-sums-changelog");
    let admin = AdminClient::new(client(&[]))?;
    let compact = [("cleanup.policy".to_owned(), "compact".to_owned())];
    let topic = TopicSpec {
        name: name.clone(),
        partitions: PARTITIONS,
        replication_factor: 1,
        configs: compact.to_vec(),
    };
    for (_, made) in admin.create_topics(&[topic], LIMIT_MS)? {
        made?;
    }
    fill(&name, keys)?;
    commit_the_start(app, input)
}

#[allow(clippy::disallowed_methods, reason = "records of today, which no broker deletes")]
fn fill(topic: &str, keys: u64) -> Result<()> {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH)?;
    let now_ms = i64::try_from(now.as_millis())?;
    let mut producer = TransactionalProducer::new(client(&[]))?;
    let epoch = producer.begin()?;
    let mut outbox = OutputBuffer::default();
    let to = outbox.topic(topic);
    for number in 0..keys {
        let customer = number * STEP % keys;
        let (key, sum) = (format!("customer-{customer}"), i64::try_from(customer % 1_000)?);
        // As Java's: by the hash of the key.
        let partition = partition_for_key(key.as_bytes(), PARTITIONS);
        outbox.push(
            to,
            partition,
            now_ms,
            Some(key.as_bytes()),
            Some(&sum.to_be_bytes()),
            [],
            0,
        )?;
        if outbox.len() == BATCH || number + 1 == keys {
            producer.send_all(&outbox)?;
            outbox.clear();
        }
    }
    producer.flush(LIMIT_MS)?;
    ensure!(
        producer.reports(epoch).acked == keys,
        "not all records were acknowledged"
    );
    println!("changelog {topic} records={keys}");
    Ok(())
}

/// An application that has rows has offsets.
fn commit_the_start(app: &str, input: &str) -> Result<()> {
    let id = format!("{app}-start");
    let producer = TransactionalProducer::new(client(&[("transactional.id", &id)]))?;
    producer.init_transactions(LIMIT_MS)?;
    producer.begin()?;
    let offset = |partition| OffsetCommit {
        topic: input.to_owned(),
        partition,
        offset: 0,
        leader_epoch: -1,
        metadata: String::new(),
    };
    let nobody = GroupIdentity {
        group_id: app.to_owned(),
        member_id: String::new(),
        member_epoch: -1,
        instance_id: None,
    };
    let offsets: Vec<_> = (0..PARTITIONS).map(offset).collect();
    producer.send_offsets(&offsets, &nobody, LIMIT_MS)?;
    producer.commit(LIMIT_MS).context("committing the start of the input")
}
