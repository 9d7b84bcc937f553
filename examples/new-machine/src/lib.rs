//! One application on three machines, one after the other.

use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use streams_dsl::prelude::*;
use streams_snapshots::ObjectSnapshots;
use streams_testkit::{Kafka, NewRecord, wait_until};

/// How long one step may take.
const LIMIT: Duration = Duration::from_secs(120);
/// Orders of each customer.
const EACH: u32 = 4;

/// How many records a machine read from the changelog before it went on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Restored {
    /// The one that began with a snapshot.
    pub with_snapshot: u64,
    /// The one that had none.
    pub without: u64,
}

/// Counts the orders of each customer.
fn topology(name: &str) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let orders = builder.stream::<String, String>(name);
    orders.group_by_key().count("orders-of-customer");
    builder.build()
}

/// A machine: `disk` is all that it has, `snapshots` is where every machine reaches.
fn start(kafka: &Kafka, name: &str, disk: &Path, snapshots: Option<&Path>) -> Result<KafkaStreams> {
    let config = StreamsConfig::new(name, kafka.bootstrap())
        .state_dir(disk)
        .snapshot_interval_ms(500);
    let streams = KafkaStreams::new(topology(name)?, config)?;
    if let Some(folder) = snapshots {
        streams.set_snapshot_store(ObjectSnapshots::in_folder(folder)?)?;
    }
    streams.start()?;
    let runs = streams.wait_for(LIMIT, |state| state == State::Running);
    ensure!(runs, "the application did not start: {:?}", streams.error());
    Ok(streams)
}

/// Runs the application on the three hosts in turn, and prints the result of each.
///
/// # Errors
/// Fails if a broker request or the application fails.
pub fn run(kafka: &Kafka, name: &str, orders: u32) -> Result<Restored> {
    kafka.create_topic(name, 1, &[])?;
    let customers = orders / EACH;
    kafka.produce(
        name,
        (0..orders).map(|order| NewRecord::new(format!("customer-{}", order % customers), "an order")),
    )?;
    let folder = tempfile::tempdir()?;

    let disk = tempfile::tempdir()?;
    let first = start(kafka, name, disk.path(), Some(folder.path()))?;
    let (counts, last) = (
        first.store::<String, i64>("orders-of-customer")?,
        format!("customer-{}", customers - 1),
    );
    wait_until("every order to be counted", LIMIT, || {
        // The query fails until the store is ready.
        let count = counts.get(&last).ok().and_then(|answer| answer.result);
        Ok(count.is_some_and(|row| row.value == i64::from(EACH)))
    })?;
    let counted_ms = now_ms();
    wait_until("a snapshot of the counts", LIMIT, || {
        Ok(first.snapshots_until_ms().is_some_and(|until_ms| until_ms > counted_ms))
    })?;
    println!("first host: counted {orders} orders from {customers} customers; removing it and its disk");
    first.close(LIMIT);
    drop((first, disk));

    let with_snapshot = restored(kafka, name, Some(folder.path()))?;
    println!("second host, with a snapshot: {with_snapshot} records read from the changelog");
    let without = restored(kafka, name, None)?;
    println!("third host, without one: {without} records read from the changelog");
    Ok(Restored { with_snapshot, without })
}

/// Returns the number of changelog records that a host with an empty disk restores.
fn restored(kafka: &Kafka, name: &str, snapshots: Option<&Path>) -> Result<u64> {
    let disk = tempfile::tempdir()?;
    let streams = start(kafka, name, disk.path(), snapshots)?;
    let threads = streams.threads().into_iter();
    let restored = threads.filter_map(|thread| thread.status.map(|status| status.totals.restored_records));
    let restored = restored.sum();
    streams.close(LIMIT);
    Ok(restored)
}

#[allow(clippy::disallowed_methods, reason = "an application may read the clock")]
fn now_ms() -> i64 {
    let now = std::time::SystemTime::now()
        .duration_since(std::time::UNIX_EPOCH)
        .unwrap_or_default();
    i64::try_from(now.as_millis()).unwrap_or(i64::MAX)
}
