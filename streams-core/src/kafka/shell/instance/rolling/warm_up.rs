//! Warms up an instance of a new topology while the old version keeps processing.
//!
//! The instance follows the changelogs of the tasks that it will get at the switch: all of them, or its [`Share`]. It
//! does that outside the group: as its leader, it could not assign the old version's tasks.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use streams_core_client::deadline::Deadline;

use super::Rollout;
use super::share::Share;
use crate::error::{Error, ProcessResult, bug};
use crate::kafka::group::{GroupTarget, InternalTopicManager, describe_classic_group, offsets_so_far};
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::{Cluster, REQUEST_TIMEOUT_MS, failure_of};
use crate::kafka::shell::handover::{MoveReporter, Moves};
use crate::kafka::shell::instance::cleaner::Cleaner;
use crate::kafka::shell::instance::launch::Launcher;
use crate::kafka::shell::restore::restorer::Restorer;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::group_target;
use crate::kafka::shell::thread::committed::offsets_of;
use crate::kafka::upgrade::Admission;
use crate::membership::classic::TopicsReport;
use crate::runtime::{CallFailure, Effect, FailureClass, GroupIdentity, Outcome, StreamThreadCore};
use crate::{TaskId, TopicPartition};

/// The pause between two rounds.
const ROUND: Duration = Duration::from_millis(50);
/// The interval between checks that the old version still runs, in milliseconds.
const CHECK_MS: u64 = 1_000;
/// How long the group must be empty to end a warm-up, in milliseconds. The last old instance may only be restarting.
const EMPTY_MS: i64 = 10_000;

/// What the supervisor provides for a warm-up on its thread.
pub(in super::super) struct WarmUp<'a> {
    pub(in super::super) cluster: Cluster,
    /// Does the supervisor's other work. It is called after every round.
    pub(in super::super) supervise: &'a mut dyn FnMut(),
}

impl Rollout {
    /// Returns whether another version is running, which this one replaces.
    pub(in super::super) fn needs_warm_up(&self) -> ProcessResult<bool> {
        Ok(self.replaces && !is_empty(&group_target(&self.config, &self.ids, 1)?))
    }

    /// Follows the changelogs until they are caught up, and then calls `then` while it still follows them. It stops waiting
    /// if the other version has stopped, or if the instance is closed or fails. With a share, it also waits for the others.
    pub(super) fn after_warm_up<T>(
        &self,
        launcher: &Launcher,
        WarmUp { mut cluster, supervise }: WarmUp<'_>,
        threads: usize,
        then: impl FnOnce() -> ProcessResult<T>,
    ) -> ProcessResult<T> {
        let (cluster, target) = (&mut cluster, group_target(&self.config, &self.ids, 1)?);
        let (stateful, moves) = (self.stateful_tasks(launcher, &target)?, &*launcher.inner.moves);
        let mut share = Share::claim(self, &target, &stateful, moves)?;
        let mut lanes = if let Some(Share { plan, .. }) = &share {
            tracing::info!(
                shares = plan.shares,
                tasks = plan.tasks.len(),
                "warming up a share of the state; the deployed version keeps processing"
            );
            Self::lanes(launcher, cluster, &plan.tasks, threads)?
        } else {
            tracing::info!("warming up the state of all tasks; the deployed version processes until that is done");
            Self::lanes(launcher, cluster, &stateful, threads)?
        };
        let mut cleaner = Cleaner::new(self.config.state_cleanup_delay_ms);
        let (mut next_check, mut empty, clock) = (Deadline::after_ms(CHECK_MS), EmptyTimer::default(), Clock::new());
        let mut history_end = None;
        while launcher.inner.is_open() {
            let mut is_warm = true;
            for lane in &mut lanes {
                is_warm &= lane.round(cluster, &target)?;
            }
            supervise();
            if is_warm && share.is_none() {
                tracing::info!("all tasks are warm");
                break;
            }
            if next_check.has_passed() {
                self.refresh_hosts(&launcher.inner);
                if let Some(share) = &mut share {
                    if share.poll(is_warm, moves) {
                        break;
                    }
                    cleaner.clean_if_due(&launcher.inner);
                }
                if empty.has_expired(is_empty(&target), clock.now_ms()) || !self.still_replaces(&mut history_end) {
                    break;
                }
                next_check = Deadline::after_ms(CHECK_MS);
            }
            std::thread::park_timeout(ROUND);
        }
        let result = then();
        lanes
            .into_iter()
            .try_for_each(|lane| lane.close(cluster, &target, moves))?;
        let peers = share.map(|share| share.finish(threads, moves));
        *lock(&self.peers) = peers;
        result
    }

    /// Returns `false` once another instance has recorded a topology that leaves nothing to replace.
    fn still_replaces(&self, seen_end: &mut Option<i64>) -> bool {
        let end = self.deploy.history_end(REQUEST_TIMEOUT_MS);
        if end == *seen_end {
            return true;
        }
        let admission = self.deploy.admission(self.last_run.as_deref());
        *seen_end = end.filter(|_| admission.is_ok());
        matches!(admission, Ok(Admission::Replaces(_)) | Err(_))
    }

    fn stateful_tasks(&self, launcher: &Launcher, target: &GroupTarget) -> ProcessResult<BTreeSet<TaskId>> {
        let checked = launcher.history.restores.check_once(target)?;
        checked.map_err(|failure| unknown(failure.message))?;
        match self.topics.look(REQUEST_TIMEOUT_MS) {
            TopicsReport::Ready(layout) => Ok(layout.stateful_ids().collect()),
            TopicsReport::NotReady(all) => Err(unknown(all.into_iter().map(|status| status.detail).collect())),
            TopicsReport::Unknown(cause) => Err(unknown(cause)),
        }
    }

    /// Divides the tasks among as many restore threads as the instance will have.
    fn lanes(
        launcher: &Launcher,
        cluster: &mut Cluster,
        tasks: &BTreeSet<TaskId>,
        threads: usize,
    ) -> ProcessResult<Vec<Lane>> {
        let inner = &launcher.inner;
        let topics = cluster.wait_for_checked_topics(&inner.topology, &inner.inputs.current().plan)?;
        let topics = Arc::new(topics.map_err(|error| unknown(error.to_string()))?);
        let lane = |number: usize| {
            let mut parts = inner.parts(&launcher.directory, &launcher.globals);
            // The stream threads get the in-memory stores. Nothing here answers queries.
            (parts.kept, parts.queries) = (Arc::clone(&launcher.kept), Arc::default());
            parts.topics = Arc::clone(&topics);
            let mut core = StreamThreadCore::new(parts, Clock::new().now_ms());
            let tasks = tasks.iter().copied().skip(number - 1).step_by(threads);
            core.on_assigned_with(GroupIdentity::default(), [], tasks);
            Lane {
                core,
                // No active task could starve, and the changelogs of all instances may grow faster than the limit.
                restorer: launcher.restorer(number, Arc::default(), 0),
                reporter: launcher.move_reporter(number).0,
                jobs: 0,
            }
        };
        Ok((1..=threads).map(lane).collect())
    }
}

fn unknown(cause: String) -> Box<Error> {
    let message = format!("failed to describe the topics to warm up; the deployed version is unaffected: {cause}");
    Box::new(Error::Topics { message })
}

fn is_empty(target: &GroupTarget) -> bool {
    describe_classic_group(target).is_ok_and(|group| group.members.is_empty())
}

/// Measures how long the group has been seen empty. A slow request before that does not count.
#[derive(Default)]
struct EmptyTimer {
    since_ms: Option<i64>,
}

impl EmptyTimer {
    fn has_expired(&mut self, is_empty: bool, now_ms: i64) -> bool {
        self.since_ms = is_empty.then_some(self.since_ms.unwrap_or(now_ms));
        self.since_ms.is_some_and(|since_ms| now_ms - since_ms >= EMPTY_MS)
    }
}

/// A core with only standby tasks, and its restore thread.
struct Lane {
    core: StreamThreadCore,
    restorer: Restorer,
    reporter: MoveReporter,
    /// The jobs whose state the restorer has.
    jobs: usize,
}

impl Lane {
    /// Executes what is due, and returns whether all standbys have caught up.
    fn round(&mut self, cluster: &mut Cluster, target: &GroupTarget) -> ProcessResult<bool> {
        let now_ms = || Clock::new().now_ms();
        while let Some(restored) = self.restorer.try_result() {
            self.jobs -= 1;
            self.core.on_restored(restored, now_ms())?;
        }
        for standby in self.core.take_suspended_standbys() {
            self.restorer.notify(&standby);
        }
        while let Some(effect) = self.core.next_effect(now_ms())? {
            let outcome = match effect {
                Effect::Restore(job) => {
                    self.jobs += 1;
                    self.restorer.submit(job);
                    continue;
                }
                Effect::ListChangelogs { partitions } => (cluster.changelogs(&partitions))
                    .map_or_else(|error| Outcome::Failed(failure_of(&error)), Outcome::Changelogs),
                Effect::FetchCommitted { partitions } => committed(target, &partitions),
                // It has neither a producer nor a membership, and needs none.
                Effect::InitTransactions | Effect::OpenProducer | Effect::Acknowledge { .. } => Outcome::Done,
                effect => return Err(bug(format!("a warm-up cannot execute `{}`", effect.name()))),
            };
            self.core.on_outcome(outcome, now_ms())?;
        }
        let core = &self.core;
        self.restorer.keep(|task, lease| core.waits_for_restore(task, lease));
        Ok(self.reporter.report(core, &self.restorer.replays(), now_ms()))
    }

    /// Closes the state, so that the stream threads can open it.
    fn close(mut self, cluster: &mut Cluster, target: &GroupTarget, moves: &Moves) -> ProcessResult {
        let replays = self.restorer.replays();
        self.core.on_assigned(GroupIdentity::default(), []);
        self.round(cluster, target)?;
        while self.jobs > 0 && self.restorer.is_running() {
            std::thread::park_timeout(ROUND / 10);
            self.round(cluster, target)?;
        }
        // In-memory stores are retained for the stream threads, so the leader must count them too.
        drop(self);
        for (task, replay) in replays {
            if replay.positions.all > replay.positions.on_disk {
                moves.inventory.set_closed(task, replay.positions.all);
            }
        }
        Ok(())
    }
}

/// Returns how far the old version has processed source topics that serve as changelogs.
fn committed(target: &GroupTarget, partitions: &[TopicPartition]) -> Outcome {
    match offsets_so_far(target) {
        Ok(offsets) => Outcome::Committed(offsets_of(partitions, &offsets)),
        Err(error) => Outcome::Failed(CallFailure {
            class: FailureClass::Retriable,
            code: "OFFSET_FETCH".to_owned(),
            message: error.to_string(),
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_group_that_stays_empty_ends_a_warm_up() {
        let mut timer = EmptyTimer::default();
        // The first checks are slow, and the last old instance restarts twice.
        assert!(!timer.has_expired(false, 30_000));
        assert!(!timer.has_expired(true, 60_000));
        assert!(!timer.has_expired(false, 90_000));
        assert!(!timer.has_expired(true, 91_000));
        assert!(!timer.has_expired(true, 100_999));
        assert!(timer.has_expired(true, 101_000));
    }
}
