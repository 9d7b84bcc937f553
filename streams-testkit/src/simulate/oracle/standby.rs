//! A standby is a prefix of its changelog, at every moment.

use std::collections::BTreeMap;

use streams_core::TopicPartition;
use streams_core::error::ProcessResult;
use streams_core::restore::StorePosition;
use streams_core::test_driver::Log;
use streams_state::TaskState;

use super::super::world::World;
use super::stores::{RawRows, bucket_of, dead_buckets, of_store, raw_rows, replayed, rows, rows_over, shown_rows};

/// The last comparison that each standby store of a thread has passed. Most find the same store and the same log again.
pub(in crate::simulate) type Passed = BTreeMap<TopicPartition, Compared>;

#[derive(PartialEq, Eq)]
pub(in crate::simulate) struct Compared {
    position: i64,
    log_end: i64,
    rows: RawRows,
}

/// Compares a standby's store with its changelog below its position. If records have since been removed from the log, a
/// row that a later record replaces may already be missing there.
pub(in crate::simulate) fn standby_differs(
    state: &mut TaskState,
    at: &StorePosition,
    passed: &mut Passed,
    world: &World<'_>,
) -> Option<String> {
    let log = world.broker.log(&at.topic_partition)?;
    if at.position > log.last_stable_offset() {
        // A task that was active until now is at the position of its own commits, whose markers may not be written yet.
        let applied = at.records > 0;
        return applied.then(|| format!("it is ahead of the last stable offset {}", log.last_stable_offset()));
    }
    let source = world.scenario.sources.contains(&*at.topic_partition.topic);
    let committed = world
        .broker
        .committed(&at.topic_partition)
        .map_or(0, |(offset, _)| *offset);
    if source && at.position > committed.max(log.log_start()) {
        return Some(format!("it is ahead of the committed offset {committed}"));
    }
    compare_if_changed(state, at, log, passed, world).unwrap_or_else(|error| Some(error.to_string()))
}

fn compare_if_changed(
    state: &mut TaskState,
    at: &StorePosition,
    log: &Log,
    passed: &mut Passed,
    world: &World<'_>,
) -> ProcessResult<Option<String>> {
    let Some(store) = state.store_id(&at.store) else {
        return Ok(Some("there is no such store".to_owned()));
    };
    if state.is_restoring_from_zero(store).map_err(of_store)? {
        return Ok(None); // its rows are on their way to a file
    }
    let compared = Compared {
        position: at.position,
        log_end: log.high_watermark(),
        rows: raw_rows(state, &at.store)?,
    };
    if passed.get(&at.topic_partition) == Some(&compared) {
        return Ok(None);
    }
    let difference = compare(state, &compared.rows, at, log, world)?;
    if difference.is_none() {
        passed.insert(at.topic_partition.clone(), compared);
    }
    Ok(difference)
}

fn compare(
    state: &TaskState,
    found: &RawRows,
    at: &StorePosition,
    log: &Log,
    world: &World<'_>,
) -> ProcessResult<Option<String>> {
    let mut below = log.with_history();
    below.truncate(at.position);
    let expected = raw_rows(
        &mut replayed(state, &at.store, &at.topic_partition, &below, world)?,
        &at.store,
    )?;
    if *found == expected {
        return Ok(None);
    }
    let (found, expected) = (shown_rows(found), shown_rows(&expected));
    let whole_log = log.with_history();
    let whole = rows(
        &mut replayed(state, &at.store, &at.topic_partition, &whole_log, world)?,
        &at.store,
    )?;
    let complete = log.is_whole();
    let dead = dead_buckets(state, &at.store, at.topic_partition.partition, world);
    let lives = |key: &str| bucket_of(key).is_none_or(|bucket| bucket >= dead);
    let is_over = rows_over(state, &at.store, log, world);
    let differs = |key: &&String| {
        let (found, expected) = (found.get(*key), expected.get(*key));
        let later = !complete && whole.get(*key) != expected;
        // A tombstone may be removed from the log before a lagging standby reads it, and so may the last rows of
        // expired windows.
        let counts = if complete {
            found.is_some() || lives(key)
        } else {
            found.is_some() && expected.is_some() && !is_over(key)
        };
        found != expected && !later && counts
    };
    let keys: BTreeMap<&String, ()> = found.keys().chain(expected.keys()).map(|key| (key, ())).collect();
    let wrong = keys.into_keys().find(|key| differs(key));
    Ok(wrong.map(|key| {
        format!(
            "row {key} has {:?}, but the changelog has {:?} at that offset",
            found.get(key),
            expected.get(key)
        )
    }))
}
