//! The metrics of a stream thread.

use std::collections::{BTreeMap, BTreeSet};

use ::metrics::{Counter, Gauge, Histogram};

use super::clients::RequestMetrics;
use super::standbys::StandbyMetrics;
use super::start_up::{Phase, StartUp};
use super::stores::PropertyPass;
use super::task::TaskMetrics;
use super::{ClientReport, Labels, TaskSight, Total, float, float_of, millis};
use crate::metrics::meters::TaskMeters;
use crate::metrics::{Metric, RecordingLevel, table};
use crate::processor::TaskCounters;
use crate::restore::StorePosition;
use crate::runtime::{AbortReason, CommitSample, CoreStatus, RestoreProgress, TaskPhase};
use crate::{TaskId, TopicPartition};

/// A thread's counters, each with the accessor for its total.
const TOTALS: [(Metric, fn(&CoreStatus) -> u64); 14] = [
    (table::COMMIT_TOTAL, |status| status.totals.commits),
    (table::REBALANCE_TOTAL, |status| status.totals.rebalances),
    (table::FAILED_REBALANCE_TOTAL, |status| status.totals.memberships_lost),
    (table::TASK_CREATED_TOTAL, |status| status.totals.tasks_created),
    (table::TASK_CLOSED_TOTAL, |status| status.totals.tasks_closed),
    (table::REFUSED_RECORDS_TOTAL, |status| status.totals.dropped_at_send),
    (table::OUTDATED_RECORDS_TOTAL, |status| status.totals.outdated_records),
    (table::TRANSACTION_TIMEOUT_TOTAL, |status| {
        status.totals.transaction_timeouts
    }),
    (table::STREAM_TIME_LAG_TOTAL, |status| status.totals.lagging_tasks),
    (table::STANDBYS_PROMOTED_TOTAL, |status| status.totals.standbys_promoted),
    (table::STATES_OPENED_TOTAL, |status| status.totals.states_opened),
    (table::RESTORE_RECORDS_TOTAL, |status| status.totals.restored_records),
    (table::PROCESS_TOTAL, |status| status.counters.processed_records),
    (table::PUNCTUATE_TOTAL, |status| status.counters.punctuations),
];

/// Steps of a transaction, as they are labelled: names of effects.
const TRANSACTION_STEPS: [&str; 8] = [
    "init-transactions",
    "begin",
    "send",
    "flush",
    "send-offsets",
    "commit",
    "apply",
    "abort",
];

/// Nanoseconds as milliseconds.
pub(super) const MS: f64 = 1e-6;

/// How a thread spent its time since the last publication, in nanoseconds.
#[derive(Clone, Copy, Debug, Default)]
struct LoopTimes {
    polling_ns: u64,
    processing_ns: u64,
    effects_ns: u64,
}

/// When the thread's tasks were last changed.
struct Rebalanced {
    ago: Gauge,
    seen: u64,
    ago_ns: Option<u64>,
}

impl Rebalanced {
    fn publish(&mut self, status: &CoreStatus, elapsed_ns: u64) {
        let all = status.totals.rebalances + status.totals.memberships_lost;
        if std::mem::replace(&mut self.seen, all) != all {
            self.ago_ns = Some(0);
        } else if let Some(ago_ns) = &mut self.ago_ns {
            *ago_ns += elapsed_ns;
        }
        self.ago.set(self.ago_ns.map_or(-1.0, |ago_ns| float(ago_ns) * 1e-9));
    }
}

/// The metrics of one stream thread.
pub struct ThreadMetrics {
    labels: Labels,
    tasks: BTreeMap<TaskId, TaskMetrics>,
    totals: Vec<(Total, fn(&CoreStatus) -> u64)>,
    aborts: Vec<(Total, AbortReason)>,
    producers: [Total; 2],
    polls: Counter,
    poll_latency: Histogram,
    poll_records: Histogram,
    process_latency: Histogram,
    process_records: Histogram,
    punctuate_latency: Histogram,
    commit_latency: Histogram,
    transaction_latency: Histogram,
    transaction_records: Histogram,
    transaction_bytes: Histogram,
    transaction_partitions: Histogram,
    lag_max: Gauge,
    buffer_used: Gauge,
    /// The instance writes it; held here so that the series lives as long as the thread.
    _last_poll: Gauge,
    steps: Vec<(&'static str, Histogram)>,
    ratios: [Gauge; 4],
    blocked: Counter,
    restoring: Gauge,
    hanging: Gauge,
    open_age: Gauge,
    rebalanced: Rebalanced,
    /// The main consumer and the producer.
    requests: [RequestMetrics; 2],
    standbys: StandbyMetrics,
    state: (Gauge, u8),
    started: (Gauge, f64),
    times: LoopTimes,
    start_up: StartUp,
    /// The drops that were already reported.
    pub reported_drops: crate::metrics::drops::ReportedDrops,
}

impl ThreadMetrics {
    /// Creates the metrics. `now_ms` is the wall clock (ms since the Unix epoch), and `now_ns` the clock for latencies.
    pub fn new(level: RecordingLevel, thread_id: &str, now_ms: i64, now_ns: u64) -> Self {
        let labels = Labels::new(level, &[("thread_id", thread_id)]);
        let started = labels.gauge(&table::THREAD_START_TIME);
        let labelled = |name: &'static str, value: &str, metric| Total::new(&labels.and(name, value), metric);
        let abort = |reason: AbortReason| {
            let total = labelled("reason", reason.name(), &table::TRANSACTION_ABORT_TOTAL);
            (total, reason)
        };
        let replaced = |reason| labelled("reason", reason, &table::PRODUCER_REPLACED_TOTAL);
        let step = |step| {
            let histogram = labels.and("step", step).histogram(&table::TRANSACTION_STEP_LATENCY);
            (step, histogram)
        };
        let ratios = [
            table::POLL_RATIO,
            table::PROCESS_RATIO,
            table::COMMIT_RATIO,
            table::PUNCTUATE_RATIO,
        ];
        ThreadMetrics {
            reported_drops: crate::metrics::drops::ReportedDrops::default(),
            tasks: BTreeMap::new(),
            totals: TOTALS
                .iter()
                .map(|(metric, of)| (Total::new(&labels, metric), *of))
                .collect(),
            aborts: AbortReason::ALL.map(abort).into(),
            producers: ["fenced", "failed"].map(replaced),
            polls: labels.counter(&table::POLL_TOTAL),
            poll_latency: labels.histogram(&table::POLL_LATENCY),
            poll_records: labels.histogram(&table::POLL_RECORDS),
            process_latency: labels.histogram(&table::PROCESS_LATENCY),
            process_records: labels.histogram(&table::PROCESS_RECORDS),
            punctuate_latency: labels.histogram(&table::PUNCTUATE_LATENCY),
            commit_latency: labels.histogram(&table::COMMIT_LATENCY),
            transaction_latency: labels.histogram(&table::TRANSACTION_LATENCY),
            transaction_records: labels.histogram(&table::TRANSACTION_RECORDS),
            transaction_bytes: labels.histogram(&table::TRANSACTION_BYTES),
            transaction_partitions: labels.histogram(&table::TRANSACTION_PARTITIONS),
            lag_max: labels.gauge(&table::RECORDS_LAG_MAX),
            buffer_used: labels.gauge(&table::BUFFER_USED_BYTES),
            _last_poll: labels.gauge(&table::LAST_POLL_SECONDS_AGO),
            steps: TRANSACTION_STEPS.map(step).into(),
            ratios: ratios.map(|metric| labels.gauge(&metric)),
            blocked: labels.counter(&table::BLOCKED_TIME_TOTAL),
            restoring: labels.gauge(&table::ACTIVE_RESTORING_TASKS),
            standbys: StandbyMetrics::new(&labels),
            hanging: labels.gauge(&table::HANGING_TRANSACTIONS),
            open_age: labels.gauge(&table::TRANSACTION_OPEN_AGE),
            rebalanced: Rebalanced {
                ago: labels.gauge(&table::LAST_REBALANCE_SECONDS_AGO),
                seen: 0,
                ago_ns: None,
            },
            requests: ["consumer", "producer"].map(|client| RequestMetrics::new(&labels, client)),
            state: (labels.gauge(&table::THREAD_STATE), 0),
            times: LoopTimes::default(),
            start_up: StartUp::new(&labels, now_ns),
            started: (started, float(u64::try_from(now_ms).unwrap_or(0))),
            labels,
        }
    }

    /// Records a poll that took `took_ns` and returned `records` records.
    pub fn polled(&mut self, took_ns: u64, records: usize) {
        self.times.polling_ns += took_ns;
        self.polls.increment(1);
        self.poll_latency.record(float(took_ns) * MS);
        if records > 0 {
            self.poll_records.record(float_of(records));
        }
    }

    /// Records a chunk: the records processed between two clock reads.
    pub fn chunk(&mut self, took_ns: u64, records: usize) {
        if records > 0 {
            self.process_latency.record(float(took_ns) * MS / float_of(records));
        }
    }

    /// Records a round of processing, including all its chunks.
    pub fn processed(&mut self, took_ns: u64, records: usize) {
        self.times.processing_ns += took_ns;
        if records > 0 {
            self.process_records.record(float_of(records));
        }
    }

    /// Records an effect by name. Only those of a transaction are measured.
    pub fn step(&mut self, step: &str, took_ns: u64) {
        if let Some((_, histogram)) = self.steps.iter().find(|(name, _)| *name == step) {
            histogram.record(float(took_ns) * MS);
        }
        if step == "init-transactions" {
            self.start_up.initialized(took_ns);
        }
    }

    /// Records a round of effects: commits, start-up calls and sends.
    pub fn effects(&mut self, took_ns: u64) {
        self.times.effects_ns += took_ns;
    }

    /// Ends a phase of the thread's start-up, unless it has already ended.
    pub fn start_up(&mut self, phase: Phase, now_ns: u64) {
        self.start_up.ended(phase, now_ns);
    }

    /// Publishes the activity of the last `elapsed_ns`. `gone` returns the counters of a task that is no longer in
    /// `status`.
    pub fn publish(
        &mut self,
        status: &CoreStatus,
        commits: impl Iterator<Item = CommitSample>,
        restores: &BTreeMap<TaskId, RestoreProgress>,
        gone: impl Fn(TaskId) -> TaskCounters,
        elapsed_ns: u64,
    ) {
        for (total, of) in &mut self.totals {
            total.reach(of(status));
        }
        for (total, reason) in &mut self.aborts {
            total.reach(status.totals.aborts_by(*reason));
        }
        // A producer counts as fenced before its replacement is created.
        let fenced = status.totals.producers_fenced;
        for (total, count) in self
            .producers
            .iter_mut()
            .zip([fenced, status.totals.producers.saturating_sub(fenced)])
        {
            total.reach(count);
        }
        for commit in commits {
            self.commit_latency.record(millis(commit.took_ms));
            self.transaction_latency.record(millis(commit.open_ms));
            self.transaction_records.record(float(commit.records));
            self.transaction_bytes.record(float(commit.bytes));
            self.transaction_partitions.record(float_of(commit.partitions));
        }
        self.publish_times(elapsed_ns);
        self.rebalanced.publish(status, elapsed_ns);
        let restoring = |task: &&crate::runtime::TaskStatus| task.phase == TaskPhase::Restoring;
        self.restoring
            .set(float_of(status.tasks.iter().filter(restoring).count()));
        let held = restores.values().filter(|progress| progress.hanging).count();
        self.hanging.set(float_of(status.hanging.len() + held));
        let assigned: BTreeSet<_> = status.tasks.iter().map(|task| task.id).collect();
        for (id, metrics) in &mut self.tasks {
            if !assigned.contains(id) {
                metrics.leave(&gone(*id));
            }
        }
        for task in &status.tasks {
            let labels = &self.labels;
            let metrics = self
                .tasks
                .entry(task.id)
                .or_insert_with(|| TaskMetrics::new(labels, task.id));
            metrics.publish(task, restores.get(&task.id).copied().unwrap_or_default());
        }
    }

    /// Publishes the age of the open transaction. Call it after [`publish`](Self::publish).
    pub fn publish_transaction(&self, status: &CoreStatus, now_ms: i64) {
        let open_ms = status.transaction_began_ms.map_or(0, |began_ms| now_ms - began_ms);
        self.open_age.set(millis(open_ms));
    }

    /// Publishes the main consumer's statistics, with the tasks' positions at that time.
    pub fn publish_consumer<'a>(
        &mut self,
        report: &ClientReport,
        positions: impl Iterator<Item = (TaskId, &'a TopicPartition, i64)>,
    ) {
        let [consumer, _] = &mut self.requests;
        consumer.publish(report);
        let mut lag_max = 0;
        for (task, at, position) in positions {
            if let (Some(task), Some(ends)) = (self.tasks.get_mut(&task), report.ends.get(at)) {
                task.input(&at.topic, position, *ends);
                lag_max = lag_max.max(ends.lags(position).0);
            }
        }
        self.lag_max.set(float(lag_max));
    }

    /// Publishes the producer's statistics.
    pub fn publish_producer(&mut self, report: &ClientReport) {
        let [_, producer] = &mut self.requests;
        producer.publish(report);
        self.buffer_used.set(float(report.buffered_bytes));
    }

    /// Publishes the standbys' progress. Call it after [`publish`](Self::publish).
    pub fn publish_standbys(&mut self, status: &CoreStatus, stores: &BTreeMap<TaskId, Vec<StorePosition>>) {
        self.standbys.publish(status, stores);
    }

    fn publish_times(&mut self, elapsed_ns: u64) {
        let times = std::mem::take(&mut self.times);
        let share = |part_ns: u64| match elapsed_ns {
            0 => 0.0,
            _ => (float(part_ns) / float(elapsed_ns)).min(1.0),
        };
        let parts = [times.polling_ns, times.processing_ns, times.effects_ns];
        for (gauge, part) in self.ratios.iter().zip(parts) {
            gauge.set(share(part));
        }
        self.blocked.increment(times.polling_ns + times.effects_ns);
        self.polls.increment(0);
        self.state.0.set(f64::from(self.state.1));
        for (gauge, value) in self.start_up.told.iter().chain([&self.started]) {
            gauge.set(*value);
        }
    }

    /// Publishes the tasks' meters. Call it after [`publish`](Self::publish). `deep` includes the metrics that require
    /// a storage query.
    pub fn publish_meters<'a>(
        &mut self,
        meters: impl Iterator<Item = (TaskId, &'a TaskMeters, Option<TaskSight<'a>>)>,
        elapsed_ns: u64,
        deep: bool,
    ) {
        let meters: Vec<_> = meters.collect();
        let busy_before: u64 = self.tasks.values().map(|task| task.busy_reported()).sum();
        let busy: u64 = meters.iter().map(|(_, meters, _)| meters.busy_ns.get()).sum();
        let busy_ns = busy.saturating_sub(busy_before);
        let (mut punctuating_ns, pass) = (0, deep.then(PropertyPass::default));
        for (id, meters, sight) in &meters {
            let Some(task) = self.tasks.get_mut(id) else { continue };
            punctuating_ns += task.punctuating(meters, &self.punctuate_latency);
            task.publish_meters(meters, sight.as_ref(), busy_ns, pass.as_ref());
        }
        self.tasks.values_mut().for_each(TaskMetrics::release_if_removed);
        if let ([.., gauge], true) = (&self.ratios, elapsed_ns > 0) {
            gauge.set((float(punctuating_ns) / float(elapsed_ns)).min(1.0));
        }
    }

    /// The thread's state, as its number.
    pub fn state(&mut self, number: u8) {
        self.state.1 = number;
        self.state.0.set(f64::from(number));
    }
}
