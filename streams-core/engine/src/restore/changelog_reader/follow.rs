//! Unbounded jobs that follow the changelogs of standby tasks (`docs/internals.md`, standby tasks).
//!
//! Java counterpart: `StoreChangelogReader` in its state `STANDBY_UPDATING`; the listener of KIP-988.

use std::collections::BTreeSet;
use std::sync::Arc;

use streams_state::TaskState;

use super::{ChangelogReader, Part, Running};
use crate::codec::CommitMetadata;
use crate::fetch::{PartitionBatch, PartitionId};
use crate::query::{QueryRegistry, StandbyFreshness};
use crate::restore::job::{CallFailure, ChangelogRestore, FailureClass, RestoreFailure};
use crate::restore::{apply_from, failed, finish, mid_replay};
use crate::{TaskId, TopicPartition};

/// The uncommitted source topic data that a standby buffers before it stops fetching, in bytes per partition.
const HELD_BYTES: usize = 4 << 20;
/// How often the committed offsets of source topics are requested, in milliseconds.
const LIMITS_EVERY_MS: i64 = 500;
/// How old a standby's stored metadata may become while nothing changes, in milliseconds.
const STAMP_MS: i64 = 600_000;
/// The interval at which expired windows are dropped, in milliseconds.
const EXPIRE_EVERY_MS: i64 = 60_000;
/// A gap this long between rounds means that the process was paused, in milliseconds.
const GAP_MS: i64 = 10_000;
/// A partition that returns nothing after being fetched for this long has no new records, in milliseconds.
const LISTENED_MS: i64 = 30_000;

/// The changelog position of a standby or restoring store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StorePosition {
    /// The store's name.
    pub store: String,
    /// The kind of store, as metrics name it: `rocksdb`, `in-memory-window` ….
    pub scope: &'static str,
    /// Its changelog partition.
    pub topic_partition: TopicPartition,
    /// The next offset to be applied.
    pub position: i64,
    /// The known end offset of the changelog.
    pub end: i64,
    /// The number of records applied since the standby task started.
    pub records: u64,
}

impl StorePosition {
    /// Returns the number of offsets not yet applied, including transaction markers.
    #[must_use]
    pub fn lag(&self) -> i64 {
        self.end.saturating_sub(self.position).max(0)
    }
}

/// The events of a standby, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StandbyEvent {
    /// A store is followed from its position on.
    Start {
        /// The task.
        task: TaskId,
        /// The store and its starting position.
        at: StorePosition,
    },
    /// Records were applied.
    Batch {
        /// The task.
        task: TaskId,
        /// The store and its current position.
        at: StorePosition,
        /// How many.
        records: u64,
        /// The offset of the last of them.
        last_offset: i64,
    },
}

/// State that only a standby's changelog has.
#[derive(Debug)]
pub(super) struct Following {
    /// The target offset of the initial restore.
    pub(super) target: i64,
    /// Whether the initial restore is done. After that, each batch is written separately.
    pub(super) settled: bool,
    /// The last known log end offset.
    end: i64,
    /// Nothing was fetched after the last partition EOF.
    pub(super) at_end: bool,
    /// A partition EOF arrived since the last round.
    at_end_now: bool,
    /// The start of the current period of uninterrupted fetching. `None` if the partition is not being fetched.
    since_ms: Option<i64>,
    /// It has reached the end of the log.
    was_current: bool,
    /// When the offsets were last requested that say which windows have expired.
    asked_ms: i64,
    /// The result of that request, until the earlier windows are dropped.
    kept_from_ms: Option<i64>,
    stamped_ms: i64,
    /// When the store was last fully caught up.
    current_ms: i64,
    scope: &'static str,
}

impl Following {
    pub(super) fn new(state: &TaskState, changelog: &ChangelogRestore, now_ms: i64) -> Self {
        Following {
            scope: crate::task::scope_of(state, changelog.store),
            target: changelog.to,
            settled: false,
            end: changelog.to,
            at_end: false,
            at_end_now: false,
            since_ms: Some(now_ms),
            was_current: false,
            asked_ms: now_ms,
            kept_from_ms: None,
            stamped_ms: now_ms,
            current_ms: i64::MIN,
        }
    }

    pub(super) fn more(&mut self, to: i64) {
        self.end = self.end.max(to);
        (self.at_end, self.at_end_now) = (false, false);
    }

    pub(super) fn ends_at(&mut self, offset: i64) {
        self.end = self.end.max(offset);
        (self.at_end, self.at_end_now) = (true, true);
    }

    /// Returns whether the log is known to have no more records. A partition EOF is sent only once, so it is no longer
    /// valid if fetching has stopped since, because the partition or the process was paused.
    fn is_at_end(&self, now_ms: i64) -> bool {
        self.at_end && (self.at_end_now || self.is_fetched(now_ms))
    }

    /// Returns whether any existing records would have arrived by now.
    fn is_fetched(&self, now_ms: i64) -> bool {
        self.since_ms.is_some_and(|since_ms| now_ms - since_ms >= LISTENED_MS)
    }
}

/// Limits the average rate of standby updates. A batch is never split.
#[derive(Debug, Default)]
pub(super) struct Pace {
    /// 0 = no bound.
    bytes_per_second: u64,
    /// The number of bytes that may be consumed now. While it is negative, standbys must wait.
    credit: i64,
    at_ms: i64,
}

impl Pace {
    fn refill(&mut self, now_ms: i64) {
        let rate = i64::try_from(self.bytes_per_second).unwrap_or(i64::MAX);
        let passed_ms = now_ms.saturating_sub(self.at_ms).max(0);
        let earned = rate.saturating_mul(passed_ms) / 1_000;
        if earned > 0 {
            self.at_ms = now_ms;
            self.credit = self.credit.saturating_add(earned).min(rate);
        }
    }

    fn may(&mut self, now_ms: i64) -> bool {
        self.refill(now_ms);
        self.bytes_per_second == 0 || self.credit > 0
    }

    fn spend(&mut self, bytes: usize) {
        if self.bytes_per_second > 0 {
            self.credit = self.credit.saturating_sub(i64::try_from(bytes).unwrap_or(i64::MAX));
        }
    }
}

impl ChangelogReader {
    /// Exposes standbys to queries once their stores are complete.
    pub fn show_standbys(&mut self, queries: Arc<QueryRegistry>) {
        self.queries = Some(queries);
    }

    /// Sets the average number of changelog bytes per second that standbys may consume. 0 is unlimited.
    pub fn set_standby_rate(&mut self, bytes_per_second: u64) {
        self.pace.bytes_per_second = bytes_per_second;
    }

    /// Returns the standby partitions to pause and those to resume. They are paused while a task restores, while the
    /// rate limit is exhausted, and while too much of a source topic is waiting for its commit.
    pub fn pauses(&mut self, now_ms: i64) -> (Vec<PartitionId>, Vec<PartitionId>) {
        let may = self.pace.may(now_ms) && self.running.iter().all(|running| running.job.standby);
        let held = |part: &Part| part.buffered.iter().map(PartitionBatch::heap_bytes).sum::<usize>();
        let standbys = self.running.iter().filter(|running| running.job.standby);
        let parts = standbys.flat_map(|running| &running.parts);
        let stopped = parts.filter(|part| !may || held(part) > HELD_BYTES).map(|part| part.id);
        let stopped = stopped.collect();
        let before = std::mem::replace(&mut self.paused, stopped);
        let resumed: Vec<PartitionId> = before.difference(&self.paused).copied().collect();
        for part in self.running.iter_mut().flat_map(|running| &mut running.parts) {
            if self.paused.contains(&part.id) {
                part.following.since_ms = None;
            } else if resumed.contains(&part.id) {
                part.following.since_ms = Some(now_ms);
            }
        }
        (self.paused.difference(&before).copied().collect(), resumed)
    }

    /// Starts a round. After a long gap between rounds, nothing was fetched either.
    pub(super) fn listen(&mut self, now_ms: i64) {
        let last_ms = std::mem::replace(&mut self.round_ms, now_ms);
        if now_ms - last_ms > GAP_MS {
            for part in self.running.iter_mut().flat_map(|running| &mut running.parts) {
                part.following.since_ms = part.following.since_ms.map(|_| now_ms);
            }
        }
    }

    /// Returns the standby partitions that are paused, as of the last call to [`pauses`](Self::pauses).
    pub fn paused(&self) -> impl Iterator<Item = PartitionId> {
        self.paused.iter().copied()
    }

    /// Returns the input partitions whose committed offsets should be requested now. Standbys apply nothing of a source
    /// topic beyond its offset, and drop the windows that the offsets' metadata reports as expired.
    pub fn limits_wanted(&mut self, now_ms: i64) -> Vec<TopicPartition> {
        if now_ms < self.limits_due_ms {
            return Vec::new();
        }
        self.limits_due_ms = now_ms + LIMITS_EVERY_MS;
        // The request can block, and must not delay a restore for the sake of disk space.
        let (may_expire, mut wanted) = (self.only_follows(), BTreeSet::new());
        for running in self.running.iter_mut().filter(|running| running.job.standby) {
            for (part, changelog) in running.parts.iter_mut().zip(&running.job.changelogs) {
                if changelog.exact_end {
                    wanted.insert(changelog.topic_partition.clone());
                }
                if may_expire && now_ms - part.following.asked_ms >= EXPIRE_EVERY_MS {
                    part.following.asked_ms = now_ms;
                    wanted.extend(running.job.inputs.iter().cloned());
                }
            }
        }
        Vec::from_iter(wanted)
    }

    /// Takes a committed offset and its metadata.
    pub fn limit_known(&mut self, at: &TopicPartition, offset: i64, metadata: &str) {
        for running in self.running.iter_mut().filter(|running| running.job.standby) {
            let metadata = match running.job.inputs.contains(at) {
                true => CommitMetadata::decode(metadata).unwrap_or_default(),
                false => CommitMetadata::default(),
            };
            for (part, changelog) in running.parts.iter_mut().zip(&mut running.job.changelogs) {
                if changelog.exact_end && changelog.topic_partition == *at {
                    changelog.to = changelog.to.max(offset);
                }
                if let Some(from_ms) = metadata.kept_from_ms(&changelog.name) {
                    part.following.kept_from_ms = Some(from_ms);
                }
            }
        }
    }

    /// Returns the standbys' positions, by task.
    pub fn standbys(&self) -> impl Iterator<Item = (TaskId, Vec<StorePosition>)> {
        let standbys = self.running.iter().filter(|running| running.job.standby);
        standbys.map(|running| (running.job.task, running.positions().collect()))
    }

    /// Returns the store positions of all jobs, by task.
    pub fn stores(&self) -> impl Iterator<Item = (TaskId, Vec<StorePosition>)> {
        let running = self.running.iter();
        running.map(|running| (running.job.task, running.positions().collect()))
    }

    /// Returns the current standbys with their state, for verification.
    pub fn standby_states(&mut self) -> impl Iterator<Item = (TaskId, &mut TaskState, Vec<StorePosition>)> {
        let standbys = self.running.iter_mut().filter(|running| running.job.standby);
        standbys.map(|running| {
            let positions = running.positions().collect();
            (running.job.task, &mut running.job.state, positions)
        })
    }

    /// Returns whether every job is a standby, so that nothing is waiting for one to end.
    #[must_use]
    pub fn only_follows(&self) -> bool {
        self.running.iter().all(|running| running.job.standby)
    }

    /// Returns the standby events since the last call, in order.
    pub fn take_events(&mut self) -> Vec<StandbyEvent> {
        std::mem::take(&mut self.events)
    }

    /// Charges a batch to the rate limit when it is fetched. Otherwise a source topic that is far ahead would be
    /// fetched at full speed.
    pub(super) fn spend(&mut self, batch: &PartitionBatch) {
        let standbys = self.running.iter().filter(|running| running.job.standby);
        if standbys
            .flat_map(|running| &running.parts)
            .any(|part| part.id == batch.partition)
        {
            self.pace.spend(batch.heap_bytes());
        }
    }
}

impl Running {
    pub(super) fn update_starts(&self) -> Vec<StandbyEvent> {
        if !self.job.standby {
            return Vec::new();
        }
        let task = self.job.task;
        self.positions().map(|at| StandbyEvent::Start { task, at }).collect()
    }

    pub(super) fn positions(&self) -> impl Iterator<Item = StorePosition> {
        let parts = self.parts.iter().zip(&self.job.changelogs);
        parts.map(|(part, changelog)| part.store_position(changelog))
    }

    /// Applies the buffered records; for a source topic, only up to the committed offset.
    pub(super) fn follow(
        &mut self,
        now_ms: i64,
        events: &mut Vec<StandbyEvent>,
        moved: &mut impl FnMut(),
    ) -> Result<(), RestoreFailure> {
        let _task = self.span.clone().entered();
        let (task, state) = (self.job.task, &mut self.job.state);
        for (part, changelog) in self.parts.iter_mut().zip(&mut self.job.changelogs) {
            let _restore = part.span.clone().entered();
            // First, so that the commit which reported this time is no older than any row.
            if let Some(from_ms) = part.following.kept_from_ms.take()
                && part.following.settled
            {
                let expired = state.expire_copied(changelog.store, from_ms, mid_replay(changelog, part.position));
                expired.map_err(|error| failed(state, error))?;
            }
            let limit = if changelog.exact_end { changelog.to } else { i64::MAX };
            let to = part.buffered_to.min(limit);
            if to > part.position {
                if part.may_have_missed_deletions(changelog, now_ms) {
                    return Err(too_old().into());
                }
                if part.following.is_at_end(now_ms) && to == part.buffered_to {
                    part.current(changelog, now_ms);
                }
                let records = apply_from(state, changelog, &part.buffered, (part.position, to))?;
                let last_offset = part.last_below(to);
                part.advance(to, records, now_ms);
                moved();
                if records > 0 {
                    let at = part.store_position(changelog);
                    events.push(StandbyEvent::Batch {
                        task,
                        at,
                        records,
                        last_offset,
                    });
                }
            }
            if !part.following.settled && part.position >= part.following.target {
                finish(state, changelog, part.position)?;
                part.settled(changelog);
                tracing::info!(task_id = %task, store = changelog.name, position = part.position, "standby store caught up");
            }
            let at_limit = part.position == limit && part.following.is_fetched(now_ms);
            let current = part.following.is_at_end(now_ms) || at_limit;
            part.following.at_end_now = false;
            if part.following.settled && current && part.position >= to {
                part.current(changelog, now_ms);
                if now_ms - part.following.stamped_ms >= STAMP_MS {
                    apply_from(state, changelog, &[], (part.position, part.position))?;
                    part.following.stamped_ms = now_ms;
                }
            }
        }
        Ok(())
    }

    /// Exposes a standby and its freshness to queries. While it is paused, there may be newer records that it does not
    /// know of.
    pub(super) fn show(&mut self, queries: &Arc<QueryRegistry>, paused: &BTreeSet<PartitionId>, now_ms: i64) {
        if !self.job.standby || !self.parts.iter().all(|part| part.following.settled) {
            return;
        }
        for (part, changelog) in self.parts.iter_mut().zip(&self.job.changelogs) {
            let at_end = part.following.at_end && part.position >= part.buffered_to;
            let at_limit = changelog.exact_end && part.position >= changelog.to;
            if (at_end || at_limit) && !paused.contains(&part.id) {
                part.following.current_ms = now_ms;
            }
        }
        let lag = self.positions().map(|store| store.lag()).sum();
        let current_ms = self.parts.iter().map(|part| part.following.current_ms).min();
        // A task without changelogs has nothing to copy.
        let Some(current_ms) = current_ms else { return };
        match &self.served {
            Some((_, age)) => age.set(lag, current_ms),
            None => {
                let age = StandbyFreshness::new(lag, current_ms);
                let served = queries.serve_copy(self.job.task, self.job.state.reader(), age.clone());
                self.served = Some((served, age));
            }
        }
    }

    /// Ends the standby, and saves its position and freshness for the next owner of the state.
    pub(super) fn suspend(&mut self) {
        let state = &mut self.job.state;
        for (part, changelog) in self.parts.iter().zip(&self.job.changelogs) {
            let kept = match part.following.settled {
                true => apply_from(state, changelog, &[], (part.position, part.position)).map(drop),
                false => crate::restore::keep(state, changelog),
            };
            if let Err(error) = kept {
                tracing::warn!(task_id = %self.job.task, store = changelog.name, %error, "failed to save the standby's position; it will resume from the last saved position");
            }
        }
    }
}

impl Part {
    pub(super) fn store_position(&self, changelog: &ChangelogRestore) -> StorePosition {
        StorePosition {
            store: changelog.name.clone(),
            scope: self.following.scope,
            topic_partition: changelog.topic_partition.clone(),
            position: self.position,
            end: self.following.end.max(self.position),
            records: self.records,
        }
    }

    /// Returns the last fetched offset below `to`.
    fn last_below(&self, to: i64) -> i64 {
        let offsets = |batch: &PartitionBatch| {
            let offsets = (0..batch.len()).rev().map(|index| batch.offset(index));
            offsets.into_iter().find(|offset| *offset < to)
        };
        self.buffered.iter().rev().find_map(offsets).unwrap_or(to - 1)
    }

    /// Records that the store has caught up with its changelog, so that its age counts from `now_ms`.
    fn current(&mut self, changelog: &mut ChangelogRestore, now_ms: i64) {
        if self.following.settled {
            self.following.was_current = true;
            changelog.meanwhile_ms = now_ms;
        }
    }

    /// Returns whether the store caught up once and has since lagged long enough for compaction to remove unread
    /// tombstones. A store that never caught up continues, because it would otherwise restart indefinitely.
    fn may_have_missed_deletions(&self, changelog: &ChangelogRestore, now_ms: i64) -> bool {
        let age_ms = now_ms.saturating_sub(changelog.meanwhile_ms);
        self.following.was_current && changelog.oldest_state_ms.is_some_and(|oldest_ms| age_ms > oldest_ms)
    }

    fn advance(&mut self, to: i64, records: u64, now_ms: i64) {
        self.records += records;
        self.position = to;
        self.following.stamped_ms = now_ms;
        let waits = |batch: &PartitionBatch| batch.len().checked_sub(1).is_some_and(|last| batch.offset(last) >= to);
        self.buffered.retain(waits);
    }

    fn settled(&mut self, changelog: &mut ChangelogRestore) {
        self.following.settled = true;
        (changelog.from_zero, changelog.resumed) = (false, false);
        changelog.meanwhile_ms = changelog.metadata.applied_at_ms;
    }
}

fn too_old() -> CallFailure {
    CallFailure {
        class: FailureClass::Retriable,
        code: "DELETIONS_MAY_BE_GONE".to_owned(),
        message: "the standby is so far behind that compaction may have removed tombstones from its changelog"
            .to_owned(),
    }
}

#[cfg(test)]
mod tests;
