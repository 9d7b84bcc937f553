//! An application that counts orders, on one cluster and then on another.

use std::path::Path;
use std::time::Duration;

use anyhow::Result;
use streams_dsl::prelude::*;
use streams_dsl::savepoint::{Restore, Save, Savepoints};
use streams_testkit::{Kafka, KafkaOptions, Mirror, NewRecord, wait_until};

/// How long one step may take.
const LIMIT: Duration = Duration::from_secs(240);

fn topology() -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let orders = builder.stream::<String, String>("orders");
    orders.group_by(|_order, customer| customer.clone()).count("counts");
    builder.build()
}

fn config(kafka: &Kafka, disk: &Path) -> StreamsConfig {
    StreamsConfig::new("shop", kafka.bootstrap()).state_dir(disk)
}

/// Runs the example, and returns the count on the new cluster.
///
/// # Errors
/// Fails if a broker, the mirror or the application fails.
pub fn run() -> Result<i64> {
    println!("starting two Kafka brokers, and MirrorMaker 2 between them");
    let options = || KafkaOptions::own_broker().for_busy_host();
    let (old, new) = (Kafka::start(options())?, Kafka::start(options())?);
    old.create_topic("orders", 2, &[])?;
    let mut mirror = Mirror::start(&old, &new, &["orders"])?;
    let (old_disk, new_disk, backups) = (tempfile::tempdir()?, tempfile::tempdir()?, tempfile::tempdir()?);
    let storage = streams_snapshots::savepoint_storage(&backups.path().to_string_lossy())?;
    let savepoints = Savepoints::new(storage, "shop");

    let streams = KafkaStreams::new(topology()?, config(&old, old_disk.path()))?;
    streams.start()?;
    println!("old cluster: {} orders", order(&old, &streams, 0..1_000)?);
    let saved = Save::new(&savepoints, &topology()?, &config(&old, old_disk.path())).run(|_| {})?;
    println!("saved {} while the application keeps running", saved.name);
    println!("old cluster: {} orders", order(&old, &streams, 1_000..1_500)?);
    mirror.catch_up(&old, &new, LIMIT)?;

    streams.close(LIMIT);
    drop((streams, mirror, old, old_disk));
    println!("the old cluster and the application's disk are gone");

    let restore = Restore::new(&savepoints, &saved.name, &topology()?, &config(&new, new_disk.path()));
    // The mirror has caught up and stopped, so no older record can still arrive.
    for found in restore.copy_complete().apply(|_| {})?.offsets {
        println!(
            "restored; continuing at offset {} of the mirror's {}-{}",
            found.to, found.topic, found.partition
        );
    }
    let streams = KafkaStreams::new(topology()?, config(&new, new_disk.path()))?;
    streams.start()?;
    let count = order(&new, &streams, 1_500..1_501)?;
    println!("new cluster, after one more order: {count} orders");
    streams.close(LIMIT);
    Ok(count)
}

/// Sends the orders with these numbers. Returns the customer's count once the application has processed all input.
fn order(kafka: &Kafka, streams: &KafkaStreams, numbers: std::ops::Range<i64>) -> Result<i64> {
    kafka.produce(
        "orders",
        numbers
            .clone()
            .map(|number| NewRecord::new(format!("order-{number}"), "acme")),
    )?;
    let (counts, topics, mut count) = (streams.store::<String, i64>("counts")?, kafka.topics(), 0);
    wait_until("every order to be counted", LIMIT, || {
        for topic in ["orders", "shop-counts-repartition"] {
            // The requests fail until the application has created its topics.
            let (Ok(committed), Ok(ends)) = (topics.committed_offsets("shop", topic), topics.end_offsets(topic)) else {
                return Ok(false);
            };
            if committed.values().sum::<i64>() < ends.values().sum() {
                return Ok(false);
            }
        }
        let row = counts.get(&"acme".to_owned()).ok().and_then(|answer| answer.result);
        count = row.map_or(0, |row| row.value);
        Ok(count >= numbers.end)
    })?;
    Ok(count)
}
