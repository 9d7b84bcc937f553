//! Checks that each store equals its changelog.

use std::collections::BTreeMap;
use std::ops::Bound;

use streams_core::codec::CommitMetadata;
use streams_core::error::ProcessResult;
use streams_core::fetch::PartitionId;
use streams_core::restore::{BufferedRows, replay_all};
use streams_core::runtime::ChangelogRestore;
use streams_core::test_driver::{Log, batch_of};
use streams_core::topology::{StoreRole, find_store};
use streams_core::{Error, TaskId, TopicPartition};
use streams_state::{
    Cleanup, Direction, KeyValueStore as _, StateError, StoreKind, StoreMetadata, StoreSpec, TaskState,
};

use super::super::world::World;
use super::{changelogs, first_difference, text};

/// Compares the stores of every running task with a replay of their changelogs.
pub(in crate::simulate) fn stores_differ(world: &mut World<'_>) -> Option<String> {
    let logged: Vec<(u32, String, String)> = changelogs(world.scenario).collect();
    let mut machines = std::mem::take(&mut world.instances);
    let mut difference = None;
    for thread in machines
        .iter_mut()
        .flat_map(|machine| machine.threads.iter_mut().flatten())
    {
        let tasks: Vec<TaskId> = thread.core.status().tasks.iter().map(|task| task.id).collect();
        for task in tasks {
            let Some((_, cx)) = thread.core.task_parts(task) else {
                continue;
            };
            for (_, store, topic) in logged.iter().filter(|(sub, _, _)| *sub == task.subtopology) {
                let topic_partition = TopicPartition::new(topic.as_str(), task.partition);
                let found = store_differs(cx.state(), store, &topic_partition, world);
                difference = difference.or(found.map(|what| format!("store {store} of task {task}: {what}")));
            }
        }
    }
    world.instances = machines;
    difference
}

/// Compares a store with its changelog. If retention trimmed the changelog by time, the store may still have rows of
/// expired windows, with the values it last saw.
fn store_differs(
    state: &mut TaskState,
    store: &str,
    topic_partition: &TopicPartition,
    world: &World<'_>,
) -> Option<String> {
    let log = world.broker.log(topic_partition)?;
    compare_store(state, store, topic_partition, log, world).unwrap_or_else(|error| Some(error.to_string()))
}

fn compare_store(
    state: &mut TaskState,
    store: &str,
    topic_partition: &TopicPartition,
    log: &Log,
    world: &World<'_>,
) -> ProcessResult<Option<String>> {
    let found = rows(state, store)?;
    let mut expected = rows(&mut replayed(state, store, topic_partition, log, world)?, store)?;
    let dead = dead_buckets(state, store, topic_partition.partition, world);
    expected.retain(|key, _| found.contains_key(key) || bucket_of(key).is_none_or(|bucket| bucket >= dead));
    let changelogs = &world.scenario.changelogs;
    let changelog = changelogs
        .iter()
        .find(|changelog| *changelog.topic == *topic_partition.topic);
    if log.log_start() == 0 || changelog.is_some_and(|changelog| changelog.cleanup == Cleanup::Compact) {
        return Ok(first_difference(&found, &expected));
    }
    let whole = rows(
        &mut replayed(state, store, topic_partition, &log.with_history(), world)?,
        store,
    )?;
    let is_over = rows_over(state, store, log, world);
    expected.retain(|key, _| !is_over(key));
    let mut known = found;
    known.retain(|key, _| !is_over(key) && (expected.contains_key(key) || !whole.contains_key(key)));
    Ok(first_difference(&known, &expected))
}

/// Returns a predicate for the rows of windows and sessions that have expired according to their changelog's event
/// times. If retention deleted such a row's last record, a store may have an earlier value or a deleted row.
pub(super) fn rows_over(state: &TaskState, store: &str, log: &Log, world: &World<'_>) -> impl Fn(&str) -> bool + use<> {
    let spec = state.specs().find(|(_, spec)| spec.name == store);
    // After the key, a window has its start and a 4-byte number, and a session its end and its start.
    let (retention_ms, time_and_more) = match spec.map(|(_, spec)| spec.kind) {
        Some(StoreKind::Window { retention_ms, .. }) => (retention_ms, 24),
        Some(StoreKind::Session { retention_ms, .. }) => (retention_ms, 32),
        _ => (i64::MAX, 0),
    };
    let records = log.with_history().read_committed(0, usize::MAX).0;
    let mut newest_ms = records.iter().map(|record| record.timestamp_ms).max().unwrap_or(0);
    // Only late records reach this store, but all input advances the clock by which it expires.
    if find_store(&world.scenario.topology, store).is_some_and(|store| matches!(store.role, StoreRole::RevisionsOf(_)))
    {
        newest_ms = newest_ms.max(world.newest_ms().unwrap_or(0));
    }
    move |key| {
        let at = key.len().saturating_sub(time_and_more);
        let time_ms = key.get(at..at + 16).and_then(|time| i64::from_str_radix(time, 16).ok());
        time_ms.is_some_and(|time_ms| time_ms.saturating_add(retention_ms) < newest_ms)
    }
}

/// Returns the first bucket that a window or session store must still have, or 0 if it must have all. Rows expire by
/// event time, which the changelog does not record.
pub(super) fn dead_buckets(state: &TaskState, store: &str, partition: i32, world: &World<'_>) -> u64 {
    let spec = state.specs().find(|(_, spec)| spec.name == store);
    let Some(
        StoreKind::Window {
            retention_ms,
            segment_interval_ms,
            ..
        }
        | StoreKind::Session {
            retention_ms,
            segment_interval_ms,
        },
    ) = spec.map(|(_, spec)| spec.kind)
    else {
        return 0;
    };
    // A restore uses the committed time, which the state only has after its own commit.
    let stored_ms = state.operator_times().get(&clock_name(store)).copied();
    let newest_ms = newest_time_ms(store, partition, world).max(stored_ms.unwrap_or(0));
    let live_from_ms = newest_ms.saturating_sub(retention_ms).max(0);
    u64::try_from(live_from_ms / segment_interval_ms.max(1)).unwrap_or(0)
}

/// Returns the time of the newest input, or the committed time of the store's operator if the wall clock has advanced that further.
pub(super) fn newest_time_ms(store: &str, partition: i32, world: &World<'_>) -> i64 {
    let name = clock_name(store);
    let committed_ms = world.scenario.sources.iter().filter_map(|topic| {
        let (_, metadata) = world.broker.committed(&TopicPartition::new(&**topic, partition))?;
        CommitMetadata::decode(metadata).ok()?.entries.get(&*name).copied()
    });
    committed_ms.fold(world.newest_ms().unwrap_or(0), i64::max)
}

/// Returns the name of the operator time by which a store's rows expire.
fn clock_name(store: &str) -> String {
    format!("~{store}")
}

/// Parses the bucket prefix of a formatted row key.
pub(super) fn bucket_of(key: &str) -> Option<u64> {
    u64::from_str_radix(key.get(..16)?, 16).ok()
}

/// Returns a new store with the entire changelog replayed into it.
pub(super) fn replayed(
    state: &TaskState,
    store: &str,
    topic_partition: &TopicPartition,
    log: &Log,
    world: &World<'_>,
) -> ProcessResult<TaskState> {
    let own = state.specs().filter(|(_, spec)| spec.name == store);
    let specs: Vec<StoreSpec> = own.map(|(_, spec)| spec.clone()).collect();
    let factory = find_store(&world.scenario.topology, store).map(|store| &store.factory);
    let timestamped = factory.is_none_or(|factory| factory.is_timestamped());
    let buffers = factory.is_some_and(|factory| factory.is_suppress_buffer());
    let mut fresh = TaskState::in_memory("replayed", specs).map_err(of_store)?;
    let Some(id) = fresh.store_id(store) else {
        return Ok(fresh);
    };
    let changelog = ChangelogRestore {
        store: id,
        name: store.to_owned(),
        topic_partition: topic_partition.clone(),
        from: log.log_start(),
        to: log.high_watermark(),
        exact_end: false,
        from_zero: true,
        resumed: false,
        timestamped,
        rows: None,
        buffered: buffers.then(|| BufferedRows::new(TaskId::new(0, topic_partition.partition))),
        metadata: StoreMetadata {
            changelog_topic_id: None,
            position: 0,
            own_commit: false,
            applied_at_ms: 0,
        },
        meanwhile_ms: 0,
        oldest_state_ms: None,
    };
    replay_all(&mut fresh, &changelog, |from| {
        let (records, next) = log.read_committed(from, 1_000);
        (batch_of(PartitionId(0), 0, &records), next)
    })?;
    Ok(fresh)
}

pub(super) fn of_store(source: StateError) -> Box<Error> {
    Box::new(Error::State {
        task: "replayed".to_owned(),
        source,
    })
}

/// A store's keys and values. A later row replaces an earlier one with the same key.
pub(super) type RawRows = Vec<(Vec<u8>, Vec<u8>)>;

pub(super) fn rows(state: &mut TaskState, store: &str) -> ProcessResult<BTreeMap<String, String>> {
    Ok(shown_rows(&raw_rows(state, store)?))
}

pub(super) fn shown_rows(rows: &RawRows) -> BTreeMap<String, String> {
    let shown = rows.iter().map(|(key, value)| (text(Some(key)), text(Some(value))));
    shown.collect()
}

pub(super) fn raw_rows(state: &mut TaskState, store: &str) -> ProcessResult<RawRows> {
    let mut rows = Vec::new();
    let Some(id) = state.store_id(store) else {
        return Ok(rows);
    };
    let mut view = state.view(id).map_err(of_store)?;
    let all = view.range(Bound::Unbounded, Bound::Unbounded, Direction::Forward);
    let mut all = all.map_err(of_store)?;
    while let Some((key, value)) = all.next().transpose().map_err(of_store)? {
        rows.push((key.to_vec(), value.to_vec()));
    }
    // An expiring row has two formats, so compare its content. Its stored key starts with the byte 1.
    if let Ok(mut expiring) = state.expiring(id) {
        for row in expiring.range(None, None, Direction::Forward).map_err(of_store)? {
            let (key, value, expiry_ms) = row.map_err(of_store)?;
            let stored_key = [[1_u8].as_slice(), &*key].concat();
            rows.push((stored_key, [expiry_ms.to_be_bytes().as_slice(), &*value].concat()));
        }
    }
    Ok(rows)
}
