//! Runs a stream thread's restores concurrently, so that one that waits for another producer's transaction does not
//! block the others. It has no client, so the simulator runs the production code.

pub(crate) mod catch_up;
mod changed;
mod events;
mod follow;

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use tracing::Span;

use super::{CheckTimer, StallDetector, StallEvent};
use crate::TaskId;
use crate::error::bug;
use crate::fetch::{FetchError, FetchErrorKind, Fetched, PartitionBatch, PartitionId};
use crate::membership::grant_text;
use crate::restore::job::{
    Assignment, CallFailure, ChangelogRestore, FailureClass, RestoreFailure, RestoreJob, RestoreProgress, Restored,
};

use crate::query::{QueryRegistry, ServedTask, StandbyFreshness};
use catch_up::{AcceptableLag, CatchUp};
use changed::Confirmation;
pub use events::RestoreEvent;
use events::Speed;
use follow::{Following, Pace};
pub use follow::{StandbyEvent, StorePosition};

/// The progress of one changelog in a job.
struct Part {
    id: PartitionId,
    position: i64,
    buffered: Vec<PartitionBatch>,
    buffered_to: i64,
    records: u64,
    /// Everything that was read is in the store, including rows written by other threads.
    settled: bool,
    span: Span,
    /// State that only a standby's changelog has.
    following: Following,
}

/// A restore in progress.
struct Running {
    job: RestoreJob,
    span: Span,
    parts: Vec<Part>,
    standstill: StallDetector,
    /// Whether, in the last round, one of its changelogs had no more readable records below its target.
    is_held: bool,
    speed: Speed,
    confirmation: Confirmation,
    catch_up: CatchUp,
    /// A fetch error, which ends the restore in the next round.
    failure: Option<RestoreFailure>,
    /// Set once a standby's stores are complete and can be queried.
    served: Option<(ServedTask, StandbyFreshness)>,
}

/// A restore that has ended, successfully or not.
pub struct EndedRestore {
    /// The result, for [`StreamThreadCore::on_restored`](crate::runtime::StreamThreadCore::on_restored).
    pub restored: Restored,
    /// The replayed changelogs, with the position reached in each.
    pub changelogs: Vec<(ChangelogRestore, i64)>,
    /// The partitions that the consumer no longer needs to fetch.
    pub partitions: Vec<PartitionId>,
    /// The stores' positions; empty for a standby.
    at: Vec<StorePosition>,
    /// The span of the task.
    pub span: Span,
}

impl EndedRestore {
    fn events(&self) -> impl Iterator<Item = (TaskId, RestoreEvent)> {
        let well = self.restored.failure.is_none();
        self.at.iter().cloned().map(move |at| {
            let event = match well {
                true => RestoreEvent::End { at },
                false => RestoreEvent::Suspended { at },
            };
            (self.restored.task, event)
        })
    }
}

/// Runs restores concurrently. It receives the records that a consumer has fetched and returns the restores that have
/// ended.
///
/// Times are milliseconds of one clock. Java counterpart: `StoreChangelogReader`.
#[derive(Default)]
pub struct ChangelogReader {
    running: Vec<Running>,
    next_id: u32,
    pace: Pace,
    acceptable_lag: AcceptableLag,
    /// Partitions of standbys that are not fetched now.
    paused: BTreeSet<PartitionId>,
    limits_due_ms: i64,
    looks: CheckTimer,
    /// When the last round was.
    round_ms: i64,
    events: Vec<StandbyEvent>,
    restore_events: Vec<(TaskId, RestoreEvent)>,
    /// Whether restore events have a consumer.
    reports_restores: bool,
    /// The registry that exposes standbys to queries.
    queries: Option<Arc<QueryRegistry>>,
}

impl ChangelogReader {
    /// Returns whether no restore is running.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.running.is_empty()
    }

    /// Returns the ids of the partitions that are being fetched.
    pub fn partitions(&self) -> impl Iterator<Item = PartitionId> {
        self.running
            .iter()
            .flat_map(|running| running.parts.iter().map(|part| part.id))
    }

    /// Starts a restore and returns the partitions to fetch for it. The current span becomes its task's span.
    ///
    /// # Errors
    /// Returns the ended restore if a store cannot be written.
    pub fn start(&mut self, job: RestoreJob, now_ms: i64) -> Result<Vec<Assignment>, Box<EndedRestore>> {
        let parts = job.changelogs.iter().map(|changelog| {
            self.next_id = self.next_id.wrapping_add(1);
            Part {
                id: PartitionId(self.next_id),
                position: changelog.from,
                buffered: Vec::new(),
                buffered_to: changelog.from,
                records: 0,
                settled: false,
                following: Following::new(&job.state, changelog, now_ms),
                span: tracing::info_span!(
                    "restore",
                    store = changelog.name,
                    topic = &*changelog.topic_partition.topic,
                    partition = changelog.topic_partition.partition
                ),
            }
        });
        let mut running = Running {
            parts: parts.collect(),
            confirmation: Confirmation::of(&job.changelogs),
            catch_up: CatchUp::default(),
            job,
            span: Span::current(),
            standstill: StallDetector::since(now_ms),
            is_held: false,
            speed: Speed::since(now_ms),
            failure: None,
            served: None,
        };
        match running.begin() {
            Ok(assignments) => {
                self.events.extend(running.update_starts());
                self.restore_events.extend(running.restore_starts());
                self.running.push(running);
                Ok(assignments)
            }
            Err(failure) => Err(Box::new(running.end(Some(failure)))),
        }
    }

    /// Buffers fetched data, which is applied in the next round.
    pub fn take(&mut self, item: Fetched) {
        match item {
            Fetched::Records(batch) => {
                self.spend(&batch);
                let last = batch.len().checked_sub(1).map(|last| batch.offset(last));
                if let (Some((_, part)), Some(last)) = (self.part(batch.partition), last) {
                    part.buffered_to = last + 1;
                    part.buffered.push(batch);
                    part.following.more(last + 1);
                }
            }
            Fetched::Eof { partition, offset, .. } => {
                if let Some((_, part)) = self.part(partition) {
                    part.buffered_to = part.buffered_to.max(offset);
                    part.following.ends_at(offset);
                }
            }
            Fetched::Error(error) => self.fetch_failed(&error),
        }
    }

    fn fetch_failed(&mut self, error: &FetchError) {
        let fatal = matches!(
            error.kind,
            FetchErrorKind::TopicAuthorization | FetchErrorKind::Fatal | FetchErrorKind::Unreadable { .. }
        );
        let topic = error.partition.and_then(|(partition, _)| self.topic_of(partition));
        let failure = || RestoreFailure::from(failure_of(error, fatal, topic.as_deref()));
        match error.partition {
            Some((partition, _)) => {
                if let Some((failed, _)) = self.part(partition) {
                    *failed = Some(failure());
                }
            }
            None if fatal => {
                for running in &mut self.running {
                    running.failure = Some(failure());
                }
            }
            None => tracing::debug!(%error, "the restore consumer reported an error; it will retry automatically"),
        }
    }

    fn topic_of(&self, id: PartitionId) -> Option<Arc<str>> {
        self.running.iter().find_map(|running| {
            let mut parts = running.parts.iter().zip(&running.job.changelogs);
            let (_, changelog) = parts.find(|(part, _)| part.id == id)?;
            Some(Arc::clone(&changelog.topic_partition.topic))
        })
    }

    /// Returns the failure slot of a partition's restore, and the partition's state.
    fn part(&mut self, id: PartitionId) -> Option<(&mut Option<RestoreFailure>, &mut Part)> {
        self.running.iter_mut().find_map(|running| {
            let part = running.parts.iter_mut().find(|part| part.id == id)?;
            Some((&mut running.failure, part))
        })
    }

    /// Applies the buffered records and returns the restores that have ended. A restore also ends if `is_wanted` does
    /// not confirm its lease, so that the task's next owner finds the directory unlocked. `moved` is called after each
    /// write.
    pub fn round(
        &mut self,
        now_ms: i64,
        is_wanted: impl Fn(TaskId, u64) -> bool,
        mut moved: impl FnMut(),
    ) -> Vec<EndedRestore> {
        let mut ended = Vec::new();
        self.listen(now_ms);
        for number in (0..self.running.len()).rev() {
            let Some(running) = self.running.get_mut(number) else {
                continue;
            };
            let failure = match running.failure.take() {
                Some(failure) => Some(failure),
                None if !is_wanted(running.job.task, running.job.incarnation) => Some(not_wanted().into()),
                // A panic must reach the stream thread, or it would wait indefinitely.
                None => match catch_unwind(AssertUnwindSafe(|| match running.job.standby {
                    true => running.follow(now_ms, &mut self.events, &mut moved),
                    false => running.apply(now_ms, &mut self.restore_events, &mut moved),
                })) {
                    Ok(applied) => applied.err(),
                    Err(panic) => Some(bug(crate::error::panic_message(&*panic)).into()),
                },
            };
            running.check_ends(&self.paused, now_ms);
            if failure.is_none()
                && let Some(queries) = &self.queries
            {
                running.show(queries, &self.paused, now_ms);
            }
            if failure.is_some() || (running.is_done() && running.confirmation == Confirmation::Given) {
                let last = self.running.swap_remove(number).end(failure);
                self.restore_events.extend(last.events());
                ended.push(last);
            }
        }
        if !self.reports_restores {
            self.restore_events.clear();
        }
        ended
    }

    /// Fails one restore because its changelogs cannot be fetched.
    pub fn fail(&mut self, task: TaskId, incarnation: u64, failure: &CallFailure) -> Option<EndedRestore> {
        let is_it = |running: &Running| (running.job.task, running.job.incarnation) == (task, incarnation);
        let number = self.running.iter().position(is_it)?;
        let ended = self.running.swap_remove(number).end(Some(failure.clone().into()));
        self.restore_events.extend(ended.events());
        Some(ended)
    }

    /// Fails all restores, because the consumer is unusable or the thread is closing.
    pub fn fail_all(&mut self, failure: &CallFailure) -> Vec<EndedRestore> {
        let running = std::mem::take(&mut self.running).into_iter();
        let ended: Vec<_> = running
            .map(|running| running.end(Some(failure.clone().into())))
            .collect();
        self.restore_events.extend(ended.iter().flat_map(EndedRestore::events));
        ended
    }

    /// Returns the progress of each restore. Excludes [`standbys`](Self::standbys), which never end.
    pub fn progress(&self) -> impl Iterator<Item = (TaskId, RestoreProgress)> {
        let restores = self.running.iter().filter(|running| !running.job.standby);
        restores.map(|running| (running.job.task, running.progress()))
    }
}

impl Running {
    fn begin(&mut self) -> Result<Vec<Assignment>, RestoreFailure> {
        let mut assignments = Vec::new();
        let RestoreJob {
            state,
            changelogs,
            incarnation,
            ..
        } = &mut self.job;
        for (part, changelog) in self.parts.iter().zip(&*changelogs) {
            super::begin(state, changelog)?;
            assignments.push(Assignment {
                topic_partition: changelog.topic_partition.clone(),
                start_offset: changelog.from,
                id: part.id,
                incarnation: *incarnation,
            });
        }
        Ok(assignments)
    }

    /// Returns whether the restore is complete. Only positions count: an end-of-partition mark arrives at the last
    /// stable offset, which may be below the target. A standby is never complete.
    fn is_done(&self) -> bool {
        let mut parts = self.parts.iter().zip(&self.job.changelogs);
        !self.job.standby && parts.all(|(part, changelog)| part.position >= changelog.to && part.settled)
    }

    /// Applies the buffered records.
    fn apply(
        &mut self,
        now_ms: i64,
        events: &mut Vec<(TaskId, RestoreEvent)>,
        moved: &mut impl FnMut(),
    ) -> Result<(), RestoreFailure> {
        let _task = self.span.clone().entered();
        for (part, changelog) in self.parts.iter_mut().zip(&self.job.changelogs) {
            if part.position >= changelog.to {
                // This partition is done. Any further records of a source topic are not part of the restore.
                part.buffered.clear();
            } else if part.buffered_to > part.position {
                let _restore = part.span.enter();
                let to = part.buffered_to;
                let records = super::apply(&mut self.job.state, changelog, &part.buffered, to)?;
                part.records += records;
                part.buffered.clear();
                part.position = to;
                if records > 0 {
                    let at = part.store_position(changelog);
                    events.push((self.job.task, RestoreEvent::Batch { at, records }));
                }
                self.standstill.moved(now_ms);
                moved();
            }
            if part.position >= changelog.to && !part.settled {
                // The last files of all stores are written concurrently, while others are still read.
                let settled = self.job.state.settle_full_restore(changelog.store);
                part.settled = settled.map_err(|error| super::failed(&self.job.state, error))?;
                self.standstill.moved(now_ms);
            }
        }
        self.measure(now_ms);
        self.check_stall(now_ms);
        Ok(())
    }

    /// Detects a restore that is blocked by another producer's open or hanging transaction: the high watermark is known
    /// but the last stable offset does not advance. The consumer signals this with an end-of-partition mark below the
    /// target. A stall without that mark means that the broker is not responding.
    fn check_stall(&mut self, now_ms: i64) {
        let mut parts = self.parts.iter().zip(&self.job.changelogs);
        let is_held = parts.any(|(part, changelog)| part.position < changelog.to && part.following.at_end);
        if std::mem::replace(&mut self.is_held, is_held) != is_held {
            // Report the next wait as a new one.
            self.standstill.moved(now_ms);
        }
        let Some(news) = self.standstill.look(now_ms) else {
            return;
        };
        let waited_ms = self.standstill.waited_ms(now_ms);
        for (part, changelog) in self.parts.iter().zip(&self.job.changelogs) {
            if part.position >= changelog.to {
                continue;
            }
            let (task, changelog_name, at) = (self.job.task, &changelog.name, &changelog.topic_partition);
            let (offset, target) = (part.position, changelog.to);
            if !part.following.at_end {
                tracing::warn!(
                    task_id = %task, store = changelog_name, topic = &*at.topic, partition = at.partition, offset, target, waited_ms,
                    "no response from the changelog's leader; the broker is unreachable, or a quota throttles the restore"
                );
            } else if news == StallEvent::Hangs {
                tracing::error!(
                    task_id = %task, store = changelog_name, topic = &*at.topic, partition = at.partition, offset, target, waited_ms,
                    "the restore is blocked by another producer's hanging transaction; find the producer with \
                     `streams txn list --topic`. `streams txn abort` loses its records, even if its other partitions are \
                     committed, so read them first"
                );
            } else {
                tracing::warn!(
                    task_id = %task, store = changelog_name, topic = &*at.topic, partition = at.partition, offset, target,
                    "the restore is waiting for another producer's open transaction, which the broker aborts when it \
                     times out; if the wait continues, find the producer with `streams txn list --topic`"
                );
            }
        }
    }

    fn progress(&self) -> RestoreProgress {
        let parts = self.parts.iter().zip(&self.job.changelogs);
        let remaining = parts.map(|(part, changelog)| changelog.to.saturating_sub(part.position));
        let remaining: u64 = remaining.map(|offsets| u64::try_from(offsets).unwrap_or(0)).sum();
        let (per_second, stands) = (self.speed.per_second(), self.standstill.is_waiting());
        RestoreProgress {
            restored: self.parts.iter().map(|part| part.records).sum(),
            remaining,
            per_second,
            left_ms: (!stands)
                .then(|| remaining.saturating_mul(1_000).checked_div(per_second))
                .flatten(),
            waiting: stands && self.is_held,
            hanging: self.is_held && self.standstill.is_hanging(),
        }
    }

    /// Saves the progress of a restore that ends early, so that its records need not be read again.
    fn keep(&mut self) {
        for changelog in &self.job.changelogs {
            if let Err(error) = super::keep(&mut self.job.state, changelog) {
                tracing::warn!(task_id = %self.job.task, store = changelog.name, %error, "failed to save restore progress; the records will be read again");
            }
        }
    }

    /// Completes the restore of the stores.
    fn finish(&mut self) -> Result<(), RestoreFailure> {
        for (part, changelog) in self.parts.iter().zip(&self.job.changelogs) {
            let _restore = part.span.enter();
            super::finish(&mut self.job.state, changelog, part.position)?;
            tracing::info!(
                task_id = %self.job.task, store = changelog.name, restored = part.records, to = part.position,
                "store restored"
            );
        }
        Ok(())
    }

    /// Returns the state together with the result.
    fn end(mut self, failure: Option<RestoreFailure>) -> EndedRestore {
        drop(self.served.take());
        let task_span = self.span.clone().entered();
        let failure = failure.or_else(|| self.finish().err());
        let standby = self.job.standby;
        let at = match standby {
            true => Vec::new(),
            false => self.positions().collect(),
        };
        let mut stores = Vec::new();
        if standby {
            self.suspend();
            stores = self.positions().collect();
        } else if failure.is_some() {
            self.keep();
        }
        let RestoreJob {
            task,
            incarnation,
            state,
            changelogs,
            ..
        } = self.job;
        let records = changelogs.iter().zip(&self.parts);
        let records = records.map(|(changelog, part)| (changelog.name.clone(), part.records));
        let restored = Restored {
            task,
            incarnation,
            state,
            records: records.collect(),
            stores,
            failure,
        };
        drop(task_span);
        EndedRestore {
            at,
            restored,
            partitions: self.parts.iter().map(|part| part.id).collect(),
            changelogs: changelogs
                .into_iter()
                .zip(self.parts.iter().map(|part| part.position))
                .collect(),
            span: self.span,
        }
    }
}

fn failure_of(error: &FetchError, fatal: bool, topic: Option<&str>) -> CallFailure {
    let (code, remedy) = match (error.kind, topic) {
        (FetchErrorKind::TopicAuthorization, Some(topic)) => {
            let permission = format!("Read on topic {topic}");
            let remedy = grant_text(&permission, &["Read"], &format!("--topic {topic}"));
            ("TOPIC_AUTHORIZATION_FAILED", remedy)
        }
        (FetchErrorKind::Unreadable { offset }, Some(topic)) => (
            "UNREADABLE",
            format!(" ({topic} at offset {offset}); if another replica is intact, make it the leader"),
        ),
        _ => ("FETCH", String::new()),
    };
    CallFailure {
        class: if fatal {
            FailureClass::Stop
        } else {
            FailureClass::Retriable
        },
        code: code.to_owned(),
        message: format!("{error}{remedy}"),
    }
}

fn not_wanted() -> CallFailure {
    CallFailure {
        class: FailureClass::Retriable,
        code: "NOT_WANTED".to_owned(),
        message: "the task was revoked or lost".to_owned(),
    }
}

#[cfg(test)]
mod tests;
