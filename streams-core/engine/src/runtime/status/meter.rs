//! A core's other measurements: its recent commits, the counters of rebuilt tasks, and stream times that lag the wall
//! clock. The shell reads them; they affect no decision.

use std::collections::VecDeque;
use std::rc::Rc;

use crate::TaskId;
use crate::TopicPartition;
use crate::metrics::meters::{TaskMeters, TaskSight};
use crate::processor::TaskCounters;
use crate::runtime::core::StreamThreadCore;
use crate::topology::ChangelogPlan;

/// The number of commits kept until the next collection. The oldest are evicted first.
const KEPT_COMMITS: usize = 256;

/// One committed transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommitSample {
    /// From closing the epoch until it was applied, milliseconds.
    pub took_ms: i64,
    /// The time from the beginning of the transaction to its commit, in milliseconds.
    pub open_ms: i64,
    /// Records in the transaction: outputs, changelogs and dead letters.
    pub records: u64,
    /// Bytes of their keys and values.
    pub bytes: u64,
    /// How many partitions they went to.
    pub partitions: usize,
}

/// Why a transaction was aborted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum AbortReason {
    /// A transactional call failed, and the transaction can only be aborted.
    #[default]
    Refused,
    /// The group no longer knows this member or its epoch.
    StaleMember,
    /// The group took every task.
    TasksLost,
    /// A record could not be delivered.
    Undelivered,
    /// A position was outside its log.
    OutOfRange,
}

impl AbortReason {
    /// All of them.
    pub const ALL: [AbortReason; 5] = [
        AbortReason::Refused,
        AbortReason::StaleMember,
        AbortReason::TasksLost,
        AbortReason::Undelivered,
        AbortReason::OutOfRange,
    ];

    /// Its label in metrics.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            AbortReason::Refused => "refused",
            AbortReason::StaleMember => "stale-member",
            AbortReason::TasksLost => "tasks-lost",
            AbortReason::Undelivered => "undelivered",
            AbortReason::OutOfRange => "out-of-range",
        }
    }
}

impl crate::runtime::CoreTotals {
    /// Transactions aborted for this reason.
    #[must_use]
    pub fn aborts_by(&self, reason: AbortReason) -> u64 {
        self.aborts_by.get(reason as usize).copied().unwrap_or(0)
    }

    pub(in crate::runtime) fn count_abort(&mut self, reason: AbortReason) {
        self.aborts += 1;
        if let Some(count) = self.aborts_by.get_mut(reason as usize) {
            *count += 1;
        }
    }
}

/// The most recent commits, kept until they are collected.
#[derive(Debug, Default)]
pub(in crate::runtime) struct CommitLog(VecDeque<CommitSample>);

impl CommitLog {
    pub(in crate::runtime) fn note(&mut self, sample: CommitSample) {
        if self.0.len() == KEPT_COMMITS {
            self.0.pop_front();
        }
        self.0.push_back(sample);
    }
}

impl StreamThreadCore {
    /// Returns the commits since the last call, oldest first; at most the last 256.
    pub fn take_commits(&mut self) -> impl Iterator<Item = CommitSample> + '_ {
        self.reports.commits.0.drain(..)
    }

    /// Returns the running tasks' input positions.
    pub fn positions(&self) -> impl Iterator<Item = (TaskId, &TopicPartition, i64)> {
        self.running()
            .flat_map(|task| task.positions().map(|(at, position)| (task.id(), at, position)))
    }

    /// Saves the counters of a task that ends or is rebuilt from its factories.
    pub(in crate::runtime) fn retire(&mut self, task: TaskId, counters: TaskCounters) {
        self.reports.retired.entry(task).or_default().add(counters);
    }

    /// Returns a task's meters, which outlive the task.
    pub(in crate::runtime) fn meters_of(&mut self, task: TaskId) -> Rc<TaskMeters> {
        let recording = self.settings.recording;
        Rc::clone(
            self.reports
                .meters
                .entry(task)
                .or_insert_with(|| TaskMeters::new(recording)),
        )
    }

    /// Returns the measurements of every task that has run on this thread.
    pub fn task_meters(&self) -> impl Iterator<Item = (TaskId, &TaskMeters)> {
        self.reports.meters.iter().map(|(id, meters)| (*id, &**meters))
    }

    /// Returns the meters of every task that has run on this thread, with the state and cached bytes of those still
    /// running.
    pub fn meters(&self) -> impl Iterator<Item = (TaskId, &TaskMeters, Option<TaskSight<'_>>)> {
        self.reports.meters.iter().map(|(id, meters)| {
            let running = match self.tasks.get(id) {
                Some(crate::runtime::slot::Slot::Running(task)) => Some(TaskSight {
                    state: task.state(),
                    cache_bytes: task.cached_bytes(),
                }),
                _ => None,
            };
            (*id, &**meters, running)
        })
    }

    /// Returns a task's counters from its ended incarnations on this thread.
    pub fn counters_of_gone(&self, task: TaskId) -> TaskCounters {
        self.counters_of(task, TaskCounters::default())
    }

    /// Returns a task's counters on this thread, including earlier incarnations.
    pub(super) fn counters_of(&self, task: TaskId, now: TaskCounters) -> TaskCounters {
        let mut counters = self.reports.retired.get(&task).copied().unwrap_or_default();
        counters.add(now);
        counters
    }

    /// Returns the combined counters of all tasks on this thread.
    pub(super) fn all_counters(&self) -> TaskCounters {
        let mut all = TaskCounters::default();
        for counters in self
            .reports
            .retired
            .values()
            .copied()
            .chain(self.running().map(crate::task::Task::counters))
        {
            all.add(counters);
        }
        all
    }

    /// Warns, once per task, if its stream time lags the wall clock by more than the retention of one of its
    /// changelogs. The broker deletes by record timestamp, so such a changelog is empty when a restore needs it. This
    /// happens with old input, which only gets older while it waits.
    pub(in crate::runtime) fn check_lag(&mut self, now_ms: i64) {
        let late = self
            .running()
            .filter(|task| task.stream_time_ms() >= 0 && !self.reports.lagging.contains(&task.id()));
        let late = late.map(|task| (task.id(), now_ms.saturating_sub(task.stream_time_ms())));
        let found: Vec<_> = late
            .filter_map(|(id, lag_ms)| {
                self.outlived(id, lag_ms)
                    .map(|changelog| (id, lag_ms, changelog.clone()))
            })
            .collect();
        for (id, lag_ms, changelog) in found {
            self.reports.lagging.insert(id);
            self.totals.lagging_tasks += 1;
            let retention_ms = retention_ms(&changelog).unwrap_or(-1);
            tracing::warn!(
                task_id = %id, store = &*changelog.store, changelog = &*changelog.topic.name, lag_ms, retention_ms,
                "the records are older than their changelog's retention, so the broker may delete them from the \
                 changelog and a lost store could not be restored; to process historical input, set the topic config \
                 retention.ms=-1 on the store"
            );
        }
    }

    /// Returns a task's first changelog whose retention is less than `lag_ms`.
    fn outlived(&self, task: TaskId, lag_ms: i64) -> Option<&ChangelogPlan> {
        let changelogs = &self.plan.subtopology(task.subtopology)?.changelogs;
        changelogs.iter().find(|changelog| {
            !changelog.source_topic && retention_ms(changelog).is_some_and(|kept_ms| lag_ms > kept_ms)
        })
    }
}

/// Returns a changelog's time-based retention, or `None` if it is unlimited.
fn retention_ms(changelog: &ChangelogPlan) -> Option<i64> {
    let configs = &changelog.topic.configs;
    let deletes = configs
        .get("cleanup.policy")
        .is_some_and(|policy| policy.contains("delete"));
    let kept: i64 = configs.get("retention.ms")?.parse().ok()?;
    (deletes && kept >= 0).then_some(kept)
}
