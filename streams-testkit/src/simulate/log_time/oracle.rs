//! Checks that a run in log-time order is punctual, commits nothing while it is idle and has no record out of order. Ends it at
//! a log time that a replay can stop at too.

use streams_core::TopicPartition;
use streams_core::codec::CommitMetadata;

use crate::simulate::liveness::unprocessed;
use crate::simulate::world::{TRANSACTION_TIMEOUT_MS, World};

/// How long after the last fault its effects can last, in ms.
const RECOVERY_MS: i64 = TRANSACTION_TIMEOUT_MS + 2_000;
/// How long after its last work an application may still commit, in ms.
const WIND_DOWN_MS: i64 = 2_000;
/// The longest commit interval with which punctuality is checked. Each repartition topic can add one interval.
const MAX_COMMIT_INTERVAL_MS: i64 = 100;

/// What the application has done while it was healthy.
#[derive(Default)]
pub(super) struct Calm {
    since_ms: Option<i64>,
    /// The size of the logs and each task's source time, and since when they have had these values.
    work: (i64, Vec<i64>),
    worked_ms: i64,
    commits: Vec<(i64, CommitMetadata)>,
    idle_commits: usize,
}

impl World<'_> {
    fn committed_metadata(&self, at: &TopicPartition) -> (i64, CommitMetadata) {
        let (offset, text) = self.broker.committed(at).cloned().unwrap_or_default();
        (offset, CommitMetadata::decode(&text).unwrap_or_default())
    }

    /// Returns the earliest log time at which a timer or an unprocessed record is due, with a description.
    fn next_due(&self) -> Option<(i64, String)> {
        let of_partition = |at: TopicPartition| {
            let (offset, metadata) = self.committed_metadata(&at);
            let records = self.broker.log(&at)?.read_committed(offset, usize::MAX).0;
            let record_ms = match self.scenario.plan.reads_repartition(&at.topic) {
                true => unprocessed(&records, metadata.processed(offset))
                    .map(|(time_ms, _)| time_ms)
                    .min(),
                false => records
                    .first()
                    .map(|record| record.timestamp_ms.max(metadata.partition_time_ms.unwrap_or(-1))),
            };
            let timer = metadata.progress().map(|progress| (progress.timer_ms, "timer"));
            let (time_ms, what) = record_ms
                .map(|time_ms| (time_ms, "record"))
                .into_iter()
                .chain(timer)
                .min()?;
            Some((time_ms.max(metadata.cutover_ms().unwrap_or(0)), what, at))
        };
        let (time_ms, what, at) = self.source_partitions().into_iter().filter_map(of_partition).min()?;
        Some((time_ms, format!("a {what} of the task that reads {at}")))
    }

    /// Checks the application while it is healthy, and ends the run once `settle_ms` have passed without input or faults.
    pub(in crate::simulate) fn watch_log_time(&mut self, is_healthy: bool) {
        let (scenario, now_ms) = (self.scenario, self.now_ms);
        let calm = &mut self.log_time.calm;
        calm.since_ms = calm.since_ms.or(Some(now_ms)).filter(|_| is_healthy);
        let Some(since_ms) = calm.since_ms else { return };
        let commits = Vec::from_iter(self.source_partitions().iter().map(|at| self.committed_metadata(at)));
        let progress = commits.iter().filter_map(|(_, metadata)| metadata.progress());
        let (times_ms, out_of_order): (Vec<_>, Vec<_>) = progress.map(|it| (it.time_ms, it.out_of_order)).unzip();
        if scenario.is_transactional() && out_of_order.iter().any(|count| *count > 0) {
            return self.fail("a record was processed out of order".to_owned());
        }
        let (reached_ms, due) = (times_ms.iter().copied().fold(-1, i64::max), self.next_due());
        let is_complete = |end_ms: i64| due.as_ref().is_none_or(|(due_ms, _)| *due_ms > end_ms);
        if let Some(end_ms) = self.log_time.end_ms {
            self.done = is_complete(end_ms) && now_ms - since_ms >= 1_000 && self.is_at_rest();
            return;
        }
        let elapsed_ms = now_ms.saturating_sub(scenario.topology.time.max_input_delay_ms);
        let is_recovered = now_ms - since_ms >= RECOVERY_MS;
        if let Some((bound_ms, (due_ms, what))) = scenario.live_within_ms.zip(due.as_ref())
            && is_recovered
            && self.profile.commit_interval_ms <= MAX_COMMIT_INTERVAL_MS
            && elapsed_ms.saturating_sub(*due_ms) > bound_ms
        {
            let late_ms = elapsed_ms - due_ms;
            return self.fail(format!(
                "{what} is {late_ms} ms later than max.input.delay.ms allows. {}",
                self.show()
            ));
        }
        self.check_idleness(is_recovered, times_ms, commits);
        let end_ms = reached_ms.max(elapsed_ms.saturating_sub(scenario.live_within_ms.unwrap_or(0)));
        let is_settled = now_ms - since_ms.max(self.newest_ms().unwrap_or(0)) >= scenario.settle_ms;
        if is_settled && is_complete(end_ms) && self.is_at_rest() {
            (self.log_time.end_ms, self.done) = (Some(end_ms), true);
        }
    }

    /// Returns whether all input is written and processed, and nothing waits for a commit.
    fn is_at_rest(&self) -> bool {
        let mut threads = self.instances.iter().flat_map(|machine| &machine.threads).flatten();
        self.is_all_fed() && self.is_consumed() && !threads.any(|thread| thread.core.has_uncommitted())
    }

    pub(in crate::simulate) fn is_all_fed(&self) -> bool {
        self.fed >= self.phases.iter().map(Vec::len).sum()
    }

    /// Fails if the application keeps committing without any work. Each thread may do so once in a pause, to measure the brokers'
    /// clock.
    fn check_idleness(&mut self, is_recovered: bool, times_ms: Vec<i64>, commits: Vec<(i64, CommitMetadata)>) {
        let (calm, work) = (&mut self.log_time.calm, (self.seen_end, times_ms));
        if calm.work != work || !is_recovered || self.scenario.live_within_ms.is_none() {
            (calm.work, calm.worked_ms, calm.idle_commits) = (work, self.now_ms, 0);
        }
        calm.idle_commits += usize::from(calm.commits != commits && self.now_ms - calm.worked_ms > WIND_DOWN_MS);
        calm.commits = commits;
        if calm.idle_commits > self.instances.len() * self.profile.threads {
            self.fail(format!("the application commits while it is idle. {}", self.show()));
        }
    }
}
