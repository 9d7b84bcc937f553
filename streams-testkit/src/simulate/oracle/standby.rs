//! A standby is a prefix of its changelog, at every moment.

use std::collections::BTreeMap;

use streams_core::error::ProcessResult;
use streams_core::restore::StorePosition;
use streams_core::test_driver::Log;
use streams_state::TaskState;

use super::super::world::World;
use super::stores::{bucket_of, dead_buckets, of_store, replayed, rows, rows_over};

/// Compares a standby's store with its changelog below its position. If records have since been removed from the log, a
/// row that a later record replaces may already be missing there.
pub(in crate::simulate) fn standby_differs(
    state: &mut TaskState,
    at: &StorePosition,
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
    compare(state, at, log, world).unwrap_or_else(|error| Some(error.to_string()))
}

fn compare(state: &mut TaskState, at: &StorePosition, log: &Log, world: &World<'_>) -> ProcessResult<Option<String>> {
    let Some(store) = state.store_id(&at.store) else {
        return Ok(Some("there is no such store".to_owned()));
    };
    if state.is_restoring_from_zero(store).map_err(of_store)? {
        return Ok(None); // its rows are on their way to a file
    }
    let found = rows(state, &at.store)?;
    let mut below = log.with_history();
    below.truncate(at.position);
    let expected = rows(
        &mut replayed(state, &at.store, &at.topic_partition, &below, world)?,
        &at.store,
    )?;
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
