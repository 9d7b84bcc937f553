//! Copies one changelog's records from the old partitions to the new ones.

use super::{ReshardError, ReshardedStore};
use crate::fetch::FetchedRecord;
use crate::kafka::admin::OffsetSpec;
use crate::kafka::upgrade::{Clients, Copier};
use crate::reshard::{Move, Moved};
use crate::{Headers, TopicPartition};

/// The number of records between progress reports.
const PROGRESS_INTERVAL: u64 = 1_000_000;

/// A record that is buffered until the other partitions have been read.
struct Held {
    order_ms: i64,
    partition: i32,
    timestamp_ms: i64,
    key: Option<Vec<u8>>,
    value: Option<Vec<u8>>,
    headers: Headers,
}

/// Checks that every record can be placed, without writing any.
pub(super) fn check(clients: &Clients, moving: &Move) -> Result<ReshardedStore, ReshardError> {
    each_record(clients, moving, &mut |_| {}, |_, _| Ok(()))
}

/// Fills the new changelog, which must be empty.
pub(super) fn write(
    clients: &Clients,
    moving: &Move,
    tell: &mut impl FnMut(&ReshardedStore),
) -> Result<ReshardedStore, ReshardError> {
    let partitions: Vec<_> = (0..moving.counts.new)
        .map(|at| TopicPartition::new(&*moving.to, at))
        .collect();
    // Waits until the new topic has its leaders.
    clients.offsets(&partitions, OffsetSpec::Latest)?;
    let (mut copier, mut held) = (Copier::new(clients, &moving.from, &moving.to)?, Vec::new());
    let store = each_record(clients, moving, tell, |record, moved| {
        let (timestamp_ms, value) = (record.timestamp_ms, moved.value.as_deref());
        for &partition in &moved.partitions {
            match moved.order_ms {
                None => copier.push(partition, timestamp_ms, record.key, value, record.headers.clone())?,
                Some(order_ms) => held.push(Held {
                    order_ms,
                    partition,
                    timestamp_ms,
                    key: record.key.map(Vec::from),
                    value: value.map(Vec::from),
                    headers: record.headers.clone().collect(),
                }),
            }
        }
        Ok(())
    })?;
    held.sort_by_key(|one| one.order_ms);
    for one in held {
        let (key, value) = (one.key.as_deref(), one.value.as_deref());
        let headers = one.headers.iter().map(|header| (&*header.key, header.value.as_deref()));
        copier.push(one.partition, one.timestamp_ms, key, value, headers)?;
    }
    let written = copier.finish()?;
    let ends = clients.offsets(&partitions, OffsetSpec::Latest)?;
    if ends.iter().map(|(_, end)| end.unsigned_abs()).sum::<u64>() != written {
        return Err(ReshardError::Disturbed(moving.to.clone()));
    }
    tell(&store);
    Ok(store)
}

fn each_record(
    clients: &Clients,
    moving: &Move,
    tell: &mut impl FnMut(&ReshardedStore),
    mut take: impl FnMut(&FetchedRecord<'_>, Moved<'_>) -> Result<(), ReshardError>,
) -> Result<ReshardedStore, ReshardError> {
    let mut store = ReshardedStore {
        store: moving.store.spec.name.clone(),
        partitions: moving.counts,
        records: 0,
    };
    let partitions: Vec<_> = (0..moving.counts.old)
        .map(|at| TopicPartition::new(&*moving.from, at))
        .collect();
    let from = clients.offsets(&partitions, OffsetSpec::Earliest)?;
    let (mut rows, mut result) = (moving.rows(), Ok(()));
    let mut copy = |at: &TopicPartition, record: &FetchedRecord<'_>| {
        let moved = rows.next(at, record);
        take(record, moved.map_err(|found| ReshardError::Obstacles(vec![found]))?)?;
        store.records += 1;
        if store.records.is_multiple_of(PROGRESS_INTERVAL) {
            tell(&store);
        }
        Ok(())
    };
    let can_pack = matches!(moving.store.spec.kind, streams_state::StoreKind::Expiring { .. });
    clients.read_while(&from, |at, record| {
        if result.is_ok() {
            // The rows of a pack go to different partitions.
            result = match can_pack.then(|| crate::codec::row_pack::as_records(&record)).flatten() {
                Some(packed) => packed.iter().try_for_each(|row| copy(at, &row)),
                None => copy(at, &record),
            };
        }
        Ok(result.is_ok())
    })?;
    result.map(|()| store)
}
