//! Reads the records at given offsets, and seeks over the gaps between them.

use std::collections::BTreeMap;

use streams_core::config;
use streams_core::config::ClientIds;
use streams_core::fetch::{FetchErrorKind, Fetched, FetchedRecord, PartitionId};
use streams_core::kafka::consumer::{AssignedPartition, BatchConsumer, MAX_BATCH_RECORDS};
use streams_core::kafka::properties::ClientProperties;
use streams_dsl::{BoxError, StreamsConfig};

use crate::service::{Service, now};

/// The assumed size of a record. A gap that fits in one fetch is read instead of skipped.
const RECORD_BYTES: usize = 256;
const MIN_FETCH_BYTES: usize = 16 << 10;
const MAX_FETCH_BYTES: usize = 1 << 20;
/// The fetches grow by this much for each wanted record, because many records would otherwise take too many round trips.
const FETCH_BYTES_PER_RECORD: usize = 4;
const POLL_MS: u64 = 500;
const STALLED_MS: i64 = 90_000;

/// Passes the committed records at these ascending offsets, by partition, to `visit`. Missing records are left out.
pub(super) fn read_at(
    service: &Service<'_>,
    topic: &str,
    mut offsets: BTreeMap<i32, Vec<i64>>,
    mut visit: impl FnMut(i32, FetchedRecord<'_>),
) -> Result<(), BoxError> {
    let mut existing = BTreeMap::new();
    let keep_existing = |partition: i32, all: std::ops::Range<i64>| {
        let mut wanted = offsets.remove(&partition).unwrap_or_default();
        wanted.retain(|offset| all.contains(offset));
        existing.insert(partition, wanted);
        0..0
    };
    service.inspector.scan(topic, keep_existing, |_, _| {})?;
    let count: usize = existing.values().map(Vec::len).sum();
    if count == 0 {
        return Ok(());
    }
    let fetch_bytes = (count * FETCH_BYTES_PER_RECORD).clamp(MIN_FETCH_BYTES, MAX_FETCH_BYTES);
    let max_gap = i64::try_from(fetch_bytes / RECORD_BYTES)?;
    let mut consumer = consumer(service.config, fetch_bytes)?;
    consumer.know([topic]);
    let mut incarnation = 0;
    for (partition, wanted) in existing {
        // The offset that the consumer returns next.
        let mut position: Option<i64> = None;
        for &offset in &wanted {
            if position.is_none_or(|next| offset - next > max_gap) {
                incarnation += 1;
                consumer.assign(&[AssignedPartition {
                    topic: topic.to_owned(),
                    partition,
                    start_offset: offset,
                    id: PartitionId(0),
                    incarnation,
                }])?;
                position = Some(offset);
            }
            while position <= Some(offset) {
                let next = fetch(&mut consumer, |record| {
                    if wanted.binary_search(&record.offset).is_ok() {
                        visit(partition, record);
                    }
                });
                position = Some(next.map_err(|error| format!("cannot read {topic}-{partition}@{offset}: {error}"))?);
            }
        }
    }
    Ok(())
}

/// Returns a consumer that is at most one fetch ahead of its reader.
fn consumer(config: &StreamsConfig, fetch_bytes: usize) -> Result<BatchConsumer, BoxError> {
    let mut properties = config::main_consumer_properties(config, &ClientIds::new(config, "explain"), 1);
    let fetch_bytes = fetch_bytes.to_string();
    let own = [
        ("isolation.level", "read_committed"),
        ("fetch.message.max.bytes", fetch_bytes.as_str()),
        ("fetch.min.bytes", "1"),
        ("fetch.wait.max.ms", "10"),
        ("queued.min.messages", "1"),
    ];
    properties.extend(own.map(|(name, value)| (name.to_owned(), value.to_owned())));
    let properties = ClientProperties::new(properties, config.oauthbearer_token_callback());
    Ok(BatchConsumer::new(properties)?)
}

/// Waits for records or the end of the partition, and returns the next offset.
fn fetch(consumer: &mut BatchConsumer, mut visit: impl FnMut(FetchedRecord<'_>)) -> Result<i64, BoxError> {
    let deadline_ms = now().0 + STALLED_MS;
    while now().0 < deadline_ms {
        let (mut items, mut next) = (Vec::new(), None);
        consumer.fetch(MAX_BATCH_RECORDS, POLL_MS, &mut items)?;
        for item in items {
            match item {
                Fetched::Records(batch) => {
                    for record in batch.iter() {
                        next = Some(record.offset + 1);
                        visit(record);
                    }
                }
                Fetched::Eof { offset, .. } => next = Some(offset),
                Fetched::Error(error) if error.kind == FetchErrorKind::Transport => {}
                Fetched::Error(error) => return Err(error.to_string().into()),
            }
        }
        if let Some(next) = next {
            return Ok(next);
        }
    }
    Err(format!("no record arrived for {STALLED_MS} ms; check the brokers, and repeat this command").into())
}
