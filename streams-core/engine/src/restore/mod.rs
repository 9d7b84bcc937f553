//! Replays a changelog into a store, one batch at a time. The shell fetches the batches.
//!
//! Java counterpart: `StoreChangelogReader` with `RecordConverters`.

mod buffered;
mod changelog_reader;
pub(crate) mod job;
mod listener;
mod log_check;
mod rows;
mod stall;

use streams_state::{ExpiringChange, RestoredRow, RestoredVersion, StateError, StoreMetadata, TaskState};

use crate::codec::CodecError;
use crate::codec::row_pack::{self, PackedRow};
use crate::error::{Error, ProcessResult};
use crate::fetch::{FetchedRecord, PartitionBatch};
use crate::restore::job::ChangelogRestore;
use crate::stores::versioned::REPAIRED_HEADER;

pub use crate::task::lineage::restore_marks;
pub use crate::task::scope_of;
pub use buffered::BufferedRows;
pub use catch_up::{Replay, positions_of, replays, set_acceptable_lag};
pub(crate) use changelog_reader::catch_up;
pub use changelog_reader::{ChangelogReader, EndedRestore, RestoreEvent, StandbyEvent, StorePosition};
pub use listener::{
    RestoreListeners, StandbyUpdateListener, StateRestoreListener, tell_restore_event, tell_standby_event,
    tell_suspended,
};
pub(crate) use log_check::CheckTimer;
pub use log_check::{LogCheck, LogStatus, LogsNow};
pub use rows::SourceRows;
pub use stall::{StallDetector, StallEvent};

/// Starts a replay. A full restore first marks and clears the store, unless it resumes an interrupted one.
///
/// # Errors
/// Fails if the store cannot be written.
pub fn begin(state: &mut TaskState, changelog: &ChangelogRestore) -> ProcessResult {
    if changelog.from_zero && !changelog.resumed {
        let begun = state.begin_full_restore(changelog.store);
        return begun.map_err(|error| failed(state, error));
    }
    Ok(())
}

/// Applies fetched changelog batches in offset order, and the position after them. Returns the number of rows.
///
/// # Errors
/// Fails if the store cannot be written, or if a row cannot be read and its handler returns `Fail`.
pub fn apply(
    state: &mut TaskState,
    changelog: &ChangelogRestore,
    batches: &[PartitionBatch],
    position: i64,
) -> ProcessResult<u64> {
    apply_from(state, changelog, batches, (i64::MIN, position))
}

/// Like [`apply`], but skips the already applied records below an offset.
fn apply_from(
    state: &mut TaskState,
    changelog: &ChangelogRestore,
    batches: &[PartitionBatch],
    (from, position): (i64, i64),
) -> ProcessResult<u64> {
    let position = stand(changelog, position);
    let records = batches
        .iter()
        .flat_map(PartitionBatch::iter)
        .filter(|record| (from..position).contains(&record.offset) && record.key.is_some());
    if is_plain(state, changelog) {
        return apply_as_they_are(state, changelog, records, position);
    }
    if state.is_versioned(changelog.store) {
        return apply_versions(state, changelog, records, position);
    }
    if let Some(ttl_ms) = state.default_ttl_ms(changelog.store) {
        return apply_expiring(state, changelog, records, (position, ttl_ms));
    }
    let mut rows: Vec<(&[u8], Option<Vec<u8>>)> = Vec::new();
    for record in records {
        let time_ms = match &changelog.rows {
            Some(rows) => rows.event_time(changelog, &record)?,
            None => Some(record.timestamp_ms),
        };
        if let (Some(time_ms), Some(key)) = (time_ms, record.key) {
            let stored = match &changelog.buffered {
                Some(buffered) => buffered.row(state, changelog, key, &record)?,
                None => stored_value(changelog.timestamped, time_ms, record.value),
            };
            rows.push((key, stored));
        }
    }
    let metadata = mid_replay(changelog, position);
    let changes = rows.iter().map(|(key, value)| (*key, value.as_deref()));
    let applied = state.restore(changelog.store, changes, metadata);
    applied.map_err(|error| failed(state, error))?;
    if let Some(buffered) = &changelog.buffered {
        buffered.applied(state, changelog);
    }
    Ok(rows.len() as u64)
}

/// Returns whether each changelog record maps directly to a row: key, timestamp and value, regardless of headers.
pub fn is_plain(state: &TaskState, changelog: &ChangelogRestore) -> bool {
    let is_timed = state.is_versioned(changelog.store) || state.default_ttl_ms(changelog.store).is_some();
    !is_timed && changelog.rows.is_none() && changelog.buffered.is_none()
}

/// Applies the records of an internal changelog. Each is a row, and is copied only into the store.
fn apply_as_they_are<'r>(
    state: &mut TaskState,
    changelog: &ChangelogRestore,
    records: impl Iterator<Item = FetchedRecord<'r>>,
    position: i64,
) -> ProcessResult<u64> {
    let mut count = 0;
    let rows = records.filter_map(|record| {
        count += 1;
        Some(RestoredRow {
            key: record.key?,
            time_ms: changelog.timestamped.then_some(record.timestamp_ms),
            value: record.value,
        })
    });
    let applied = state.restore_rows(changelog.store, rows, mid_replay(changelog, position));
    applied.map_err(|error| failed(state, error))?;
    Ok(count)
}

/// Returns the store's metadata at a position during an unfinished replay.
fn mid_replay(changelog: &ChangelogRestore, position: i64) -> StoreMetadata {
    StoreMetadata {
        position,
        applied_at_ms: changelog.meanwhile_ms,
        ..changelog.metadata
    }
}

/// Applies the records of a versioned store. Each is a version: the key, its start time, and a value or tombstone.
fn apply_versions<'r>(
    state: &mut TaskState,
    changelog: &ChangelogRestore,
    records: impl Iterator<Item = FetchedRecord<'r>>,
    position: i64,
) -> ProcessResult<u64> {
    let mut versions = Vec::new();
    for record in records {
        let time_ms = match &changelog.rows {
            Some(rows) => rows.event_time(changelog, &record)?,
            None => Some(record.timestamp_ms),
        };
        if let (Some(time_ms), Some(key)) = (time_ms, record.key) {
            let from_ms = crate::stores::valid_from(&record).filter(|_| changelog.rows.is_none());
            versions.push(RestoredVersion {
                key,
                known_ms: time_ms,
                from_ms: from_ms.unwrap_or(time_ms),
                value: record.value,
                is_repaired: record.headers.clone().any(|(name, _)| name == REPAIRED_HEADER),
            });
        }
    }
    let metadata = mid_replay(changelog, position);
    let rows = versions.len() as u64;
    let applied = state.restore_version_records(changelog.store, versions, metadata);
    applied.map_err(|error| failed(state, error))?;
    Ok(rows)
}

/// Applies the records of expiring rows. The expiry time is in a header, or else derived from the record's timestamp.
fn apply_expiring<'r>(
    state: &mut TaskState,
    changelog: &ChangelogRestore,
    records: impl Iterator<Item = FetchedRecord<'r>>,
    (position, ttl_ms): (i64, i64),
) -> ProcessResult<u64> {
    let is_pack = |record: &FetchedRecord<'_>| row_pack::is_pack(record.headers.clone());
    let with_row = |record: FetchedRecord<'r>| {
        let value = record.value.filter(|_| !is_pack(&record));
        (stored_value(true, record.timestamp_ms, value), record)
    };
    let (records, mut changes, mut count) = (Vec::from_iter(records.map(with_row)), Vec::new(), 0);
    for (stored, record) in &records {
        let key = record.key.unwrap_or_default();
        changes.push(match record.value {
            _ if !is_pack(record) => {
                let dies_at_ms = crate::stores::dies_at(record).unwrap_or(record.timestamp_ms.saturating_add(ttl_ms));
                count += 1;
                ExpiringChange::Row(key, stored.as_deref(), dies_at_ms)
            }
            None => ExpiringChange::PackExpired(key),
            Some(value) => {
                let rows =
                    row_pack::rows(value).map_err(|error| unreadable_pack(state, changelog, record.offset, &error))?;
                let stored = |row: PackedRow<'r>| {
                    (
                        row.key,
                        [&row.timestamp_ms.to_be_bytes(), row.value].concat(),
                        row.expires_ms,
                    )
                };
                count += rows.len() as u64;
                ExpiringChange::Pack(key, rows.into_iter().map(stored).collect())
            }
        });
    }
    let applied = state.restore_expiring_changes(changelog.store, &changes, mid_replay(changelog, position));
    applied.map_err(|error| failed(state, error))?;
    Ok(count)
}

#[cold]
fn unreadable_pack(state: &TaskState, changelog: &ChangelogRestore, offset: i64, error: &CodecError) -> Box<Error> {
    let (store, at) = (changelog.name.clone(), &changelog.topic_partition);
    let reason = format!("cannot read offset {offset} of {at}: {error}; check that this is the right topic");
    failed(state, StateError::InvalidSpec { store, reason })
}

/// Ends a replay at the position reached, which is at the target or, because of markers, after it.
///
/// # Errors
/// Fails if the store cannot be written.
pub fn finish(state: &mut TaskState, changelog: &ChangelogRestore, position: i64) -> ProcessResult {
    let metadata = StoreMetadata {
        position: stand(changelog, position),
        ..changelog.metadata
    };
    let ended = if changelog.from_zero {
        state.finish_full_restore(changelog.store, metadata)
    } else {
        state.restore(changelog.store, [], metadata)
    };
    // Later writes are not part of a restore: a standby keeps windows for longer.
    let ended = ended.and_then(|()| state.restore_from(changelog.store, 0));
    ended.map_err(|error| failed(state, error))
}

/// Ends a replay early and saves its progress, so that the next one resumes from there.
///
/// # Errors
/// Fails if the store cannot be written.
pub fn keep(state: &mut TaskState, changelog: &ChangelogRestore) -> ProcessResult {
    let kept = state.keep_full_restore(changelog.store);
    kept.map_err(|error| failed(state, error))
}

/// The result of a replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Replayed {
    /// Rows applied.
    pub rows: u64,
    /// Whether it reached its target. If not, an open transaction blocks the log: the progress is saved, and the replay
    /// should be retried from the stored position.
    pub ended: bool,
}

/// Runs a complete replay. `fetch` returns the committed records from a position onward and the position after them.
/// The replay ends only at or beyond the target, never at an end-of-partition mark, which may be below the target.
///
/// # Errors
/// As [`apply`].
pub fn replay_all(
    state: &mut TaskState,
    changelog: &ChangelogRestore,
    mut fetch: impl FnMut(i64) -> (PartitionBatch, i64),
) -> ProcessResult<Replayed> {
    begin(state, changelog)?;
    let (mut position, mut rows) = (changelog.from, 0);
    while position < changelog.to {
        let (batch, next) = fetch(position);
        if next <= position {
            return Ok(Replayed { rows, ended: false });
        }
        rows += apply(state, changelog, &[batch], next)?;
        position = next;
    }
    finish(state, changelog, position)?;
    Ok(Replayed { rows, ended: true })
}

/// Returns a replay's position, capped at an exact end even if more was fetched.
fn stand(changelog: &ChangelogRestore, position: i64) -> i64 {
    if changelog.exact_end {
        position.min(changelog.to.max(changelog.from))
    } else {
        position
    }
}

/// Returns the stored form of a changelog value. A timestamped store prefixes it with the record's timestamp
/// (`RecordConverters.rawValueToTimestampedValue`).
fn stored_value(timestamped: bool, time_ms: i64, value: Option<&[u8]>) -> Option<Vec<u8>> {
    let value = value?;
    let mut stored = Vec::with_capacity(value.len() + 8);
    if timestamped {
        stored.extend_from_slice(&time_ms.to_be_bytes());
    }
    stored.extend_from_slice(value);
    Some(stored)
}

#[cold]
fn failed(state: &TaskState, source: StateError) -> Box<Error> {
    Box::new(Error::State {
        task: format!("task {}", state.task()),
        source,
    })
}
