//! The metrics of a task: its own, its nodes', topics', stores'.

use super::TaskSight;
use super::order::OrderMetrics;
use std::collections::BTreeMap;

use ::metrics::{Gauge, Histogram, NoopRecorder};

use super::clients::InputMetrics;
use super::database::DatabaseMetrics;
use super::stores::{PropertyPass, StoreMetrics};
use super::thread::MS;
use super::{Labels, LogEnds, Total, float, float_of, hand_over};
use crate::TaskId;
use crate::dead_letters::{DROP_REASONS, ERROR_STAGES};
use crate::metrics::meters::{Direction, NodeMeter, StoreMeter, TaskMeters, TopicMeter};
use crate::metrics::{Metric, table};
use crate::processor::TaskCounters;
use crate::runtime::{RestoreProgress, TaskStatus};

/// A task's counters, each with the accessor for its total.
const TOTALS: [(Metric, fn(&TaskCounters) -> u64); 12] = [
    (table::TASK_PROCESS_TOTAL, |counters| counters.processed_records),
    (table::TASK_PUNCTUATE_TOTAL, |counters| counters.punctuations),
    (table::ENFORCED_PROCESSING_TOTAL, |counters| {
        counters.enforced_processing
    }),
    (table::UNPARTITIONED_RECORDS_TOTAL, |counters| {
        counters.unpartitioned_records
    }),
    (table::RECORDS_PRODUCED_TOTAL, |counters| counters.produced_records),
    (table::CHANGELOG_RECORDS_TOTAL, |counters| counters.changelog_records),
    (table::RETRIED_RECORDS_TOTAL, |counters| counters.retried_records),
    (table::CALLS_TOTAL, |counters| counters.calls),
    (table::FAILED_CALLS_TOTAL, |counters| counters.failed_calls),
    (table::PAUSED_CALLS_TOTAL, |counters| counters.paused_calls),
    (table::LOOKUP_HITS_TOTAL, |counters| counters.lookup_hits),
    (table::DEAD_LETTERS_TOTAL, |counters| counters.dead_letters),
];

pub(super) struct TaskMetrics {
    labels: Labels,
    /// The task has left this thread.
    away: bool,
    /// The task has left, its final counts are published, and it holds no series.
    released: bool,
    totals: Vec<(Total, fn(&TaskCounters) -> u64)>,
    errors: [Total; ERROR_STAGES.len()],
    dropped: [Total; DROP_REASONS.len()],
    inputs: BTreeMap<String, InputMetrics>,
    restored: Total,
    skipped_input: Total,
    order: Option<OrderMetrics>,
    problems: BTreeMap<String, Gauge>,
    remaining: Gauge,
    remaining_seconds: Gauge,
    buffered: Gauge,
    cache_bytes: Gauge,
    busy: Gauge,
    process_latency: Histogram,
    punctuate_latency: Histogram,
    lateness: Histogram,
    busy_reported_ns: u64,
    punctuating_reported_ns: u64,
    nodes: Vec<NodeMetrics>,
    topics: Vec<TopicMetrics>,
    stores: Vec<StoreMetrics>,
    database: DatabaseMetrics,
}

impl TaskMetrics {
    pub(super) fn new(thread: &Labels, id: TaskId) -> Self {
        let labels = thread.and("task_id", &id.to_string());
        TaskMetrics {
            away: false,
            released: false,
            totals: TOTALS
                .iter()
                .map(|(metric, of)| (Total::new(&labels, metric), *of))
                .collect(),
            errors: error_totals(&labels),
            dropped: dropped_totals(&labels),
            inputs: BTreeMap::new(),
            skipped_input: Total::new(&labels, &table::SKIPPED_OFFSETS_TOTAL),
            order: None,
            problems: BTreeMap::new(),
            restored: Total::new(&labels, &table::RESTORE_TOTAL),
            remaining: labels.gauge(&table::RESTORE_REMAINING_RECORDS_TOTAL),
            remaining_seconds: labels.gauge(&table::RESTORE_REMAINING_SECONDS),
            buffered: labels.gauge(&table::ACTIVE_BUFFER_COUNT),
            cache_bytes: labels.gauge(&table::CACHE_SIZE_BYTES_TOTAL),
            busy: labels.gauge(&table::ACTIVE_PROCESS_RATIO),
            process_latency: labels.histogram(&table::TASK_PROCESS_LATENCY),
            punctuate_latency: labels.histogram(&table::TASK_PUNCTUATE_LATENCY),
            lateness: labels.histogram(&table::RECORD_LATENESS),
            busy_reported_ns: 0,
            punctuating_reported_ns: 0,
            nodes: Vec::new(),
            topics: Vec::new(),
            stores: Vec::new(),
            database: DatabaseMetrics::default(),
            labels,
        }
    }

    pub(super) fn publish(&mut self, task: &TaskStatus, restore: RestoreProgress) {
        if std::mem::take(&mut self.away) {
            self.released = false;
            self.again();
        }
        self.count(&task.counters, restore.restored);
        self.remaining.set(float(restore.remaining));
        self.remaining_seconds.set(match (restore.remaining, restore.left_ms) {
            (0, _) => 0.0,
            (_, None) => -1.0,
            (_, Some(left_ms)) => float(left_ms) / 1_000.0,
        });
        self.buffered.set(float_of(task.buffered));
    }

    fn count(&mut self, counters: &TaskCounters, restoring: u64) {
        for (total, of) in &mut self.totals {
            total.reach(of(counters));
        }
        for (total, errors) in self.errors.iter_mut().zip(counters.record_errors) {
            total.reach(errors);
        }
        for (total, dropped) in self.dropped.iter_mut().zip(counters.dropped_by) {
            total.reach(dropped);
        }
        self.restored.reach(counters.restored_records + restoring);
    }

    /// Publishes the task's position in an input relative to that input's end offsets.
    pub(super) fn input(&mut self, topic: &str, position: i64, ends: LogEnds) {
        if !self.inputs.contains_key(topic) {
            let metrics = InputMetrics::new(&self.labels, topic);
            self.inputs.insert(topic.to_owned(), metrics);
        }
        if let Some(input) = self.inputs.get(topic) {
            input.publish(position, ends);
        }
    }

    /// Publishes the final counts of a task that has left and clears its gauges. The series are not updated afterwards.
    pub(super) fn leave(&mut self, counters: &TaskCounters) {
        if std::mem::replace(&mut self.away, true) {
            return;
        }
        self.count(counters, 0);
        self.database.leave();
        for gauge in [
            &self.remaining,
            &self.remaining_seconds,
            &self.buffered,
            &self.cache_bytes,
            &self.busy,
        ] {
            gauge.set(0.0);
        }
        // A task that returns requests its handles from the recorder again.
        std::mem::take(&mut self.inputs).values().for_each(InputMetrics::leave);
        std::mem::take(&mut self.problems)
            .values()
            .for_each(|gauge| gauge.set(0.0));
        self.stores.iter_mut().for_each(StoreMetrics::leave);
    }

    /// Releases the series of a task that has left by replacing each handle with a no-op. The published totals are
    /// kept, so that nothing is counted twice if the task returns.
    pub(super) fn release_if_removed(&mut self) {
        if self.away && !std::mem::replace(&mut self.released, true) {
            ::metrics::with_local_recorder(&NoopRecorder, || self.again());
        }
    }

    /// Replaces every handle with a new one from the current recorder.
    fn again(&mut self) {
        let labels = &self.labels;
        self.totals.iter_mut().for_each(|(total, _)| total.again(labels));
        for (total, stage) in self.errors.iter_mut().zip(ERROR_STAGES) {
            total.again(&labels.and("stage", stage.name()));
        }
        for (total, reason) in self.dropped.iter_mut().zip(DROP_REASONS) {
            total.again(&labels.and("reason", reason.name()));
        }
        self.restored.again(labels);
        self.skipped_input.again(labels);
        self.order.iter_mut().for_each(|order| order.again(labels));
        let fresh = [
            (&mut self.remaining, table::RESTORE_REMAINING_RECORDS_TOTAL),
            (&mut self.remaining_seconds, table::RESTORE_REMAINING_SECONDS),
            (&mut self.buffered, table::ACTIVE_BUFFER_COUNT),
            (&mut self.cache_bytes, table::CACHE_SIZE_BYTES_TOTAL),
            (&mut self.busy, table::ACTIVE_PROCESS_RATIO),
        ];
        for (gauge, metric) in fresh {
            *gauge = labels.gauge(&metric);
        }
        self.process_latency = labels.histogram(&table::TASK_PROCESS_LATENCY);
        self.punctuate_latency = labels.histogram(&table::TASK_PUNCTUATE_LATENCY);
        self.lateness = labels.histogram(&table::RECORD_LATENESS);
        for node in &mut self.nodes {
            node.latency = node.labels.histogram(&table::RECORD_E2E_LATENCY);
            node.finals_latency = None;
            let totals = [
                &mut node.records,
                &mut node.suppressed,
                &mut node.join_misses,
                &mut node.finals,
            ];
            for total in totals.into_iter().flatten() {
                total.again(&node.labels);
            }
        }
        for topic in &mut self.topics {
            topic.records.again(&topic.labels);
            topic.bytes.again(&topic.labels);
        }
        self.stores.iter_mut().for_each(StoreMetrics::again);
    }

    pub(super) fn busy_reported(&self) -> u64 {
        self.busy_reported_ns
    }

    /// Publishes punctuation latencies, also to the thread's histogram. Returns their total since the last call, in ns.
    pub(super) fn punctuating(&mut self, meters: &TaskMeters, of_thread: &Histogram) -> u64 {
        let task = &self.punctuate_latency;
        meters.punctuations_ns.take(|took_ns| {
            task.record(float(took_ns));
            of_thread.record(float(took_ns) * MS);
        });
        let all_ns = meters.punctuating_ns.get();
        all_ns - std::mem::replace(&mut self.punctuating_reported_ns, all_ns).min(all_ns)
    }

    /// Publishes the task's meters. `busy_ns` is how long the thread was busy with all its tasks since the last call.
    pub(super) fn publish_meters(
        &mut self,
        meters: &TaskMeters,
        sight: Option<&TaskSight<'_>>,
        busy_ns: u64,
        deep: Option<&PropertyPass>,
    ) {
        let own_ns = meters.busy_ns.get();
        let spent_ns = own_ns.saturating_sub(std::mem::replace(&mut self.busy_reported_ns, own_ns));
        if self.released {
            return;
        }
        if !self.away || meters.skipped_input.get() > self.skipped_input.told {
            self.skipped_input.reach(meters.skipped_input.get());
        }
        if let Some(watermark) = meters.order.watermark.get() {
            let order = self.order.get_or_insert_with(|| {
                let topics = meters.topics();
                let inputs = topics
                    .iter()
                    .filter(|topic| topic.direction == crate::metrics::meters::Direction::Consumed);
                OrderMetrics::new(&self.labels, inputs.map(|topic| topic.topic.clone()))
            });
            order.publish(&self.labels, &meters.order, watermark);
        }
        hand_over(&meters.records_ns, &self.process_latency, 1.0);
        hand_over(&meters.lateness_ms, &self.lateness, 1.0);
        let labels = &self.labels;
        let make = |meter: &NodeMeter| NodeMetrics::new(labels, meter);
        for (meter, metrics) in paired(&meters.nodes(), &mut self.nodes, make) {
            metrics.publish(meter, self.away);
        }
        let make = |meter: &TopicMeter| TopicMetrics::new(labels, meter);
        for (meter, metrics) in paired(&meters.topics(), &mut self.topics, make) {
            if !self.away || meter.records.get() > metrics.records.told {
                metrics.records.reach(meter.records.get());
                metrics.bytes.reach(meter.bytes.get());
            }
        }
        let make = |meter: &StoreMeter| StoreMetrics::new(labels, meter);
        for (meter, metrics) in paired(&meters.stores(), &mut self.stores, make) {
            metrics.publish(meter, sight.map(|sight| sight.state), deep);
        }
        if self.away {
            return;
        }
        for problem in &*meters.problems.borrow() {
            let gauge = self.problems.entry(problem.name.clone());
            let gauge = gauge.or_insert_with(|| labels.and("problem", &problem.name).gauge(&table::PROBLEMS));
            gauge.set(float(problem.count));
        }
        if let Some(sight) = sight.filter(|_| deep.is_some()) {
            self.database.publish(labels, sight.state.statistics());
        }
        if busy_ns > 0 {
            self.busy.set((float(spent_ns) / float(busy_ns)).min(1.0));
        } else {
            self.busy.set(0.0);
        }
        self.cache_bytes
            .set(float_of(sight.map_or(0, |sight| sight.cache_bytes)));
    }
}

pub(super) fn dropped_totals(task: &Labels) -> [Total; DROP_REASONS.len()] {
    DROP_REASONS.map(|reason| Total::new(&task.and("reason", reason.name()), &table::DROPPED_RECORDS_TOTAL))
}

fn error_totals(task: &Labels) -> [Total; ERROR_STAGES.len()] {
    ERROR_STAGES.map(|stage| Total::new(&task.and("stage", stage.name()), &table::RECORD_ERRORS_TOTAL))
}

/// Pairs each meter with its publisher. Both lists are append-only.
fn paired<'a, M, T>(
    meters: &'a [std::rc::Rc<M>],
    list: &'a mut Vec<T>,
    make: impl Fn(&M) -> T,
) -> impl Iterator<Item = (&'a M, &'a mut T)> {
    let known = list.len();
    list.extend(meters.iter().skip(known).map(|meter| make(meter)));
    meters.iter().map(|meter| &**meter).zip(list.iter_mut())
}

struct NodeMetrics {
    labels: Labels,
    /// Only sources count records (Java counts calls of source nodes alone).
    records: Option<Total>,
    latency: Histogram,
    suppressed: Option<Total>,
    join_misses: Option<Total>,
    finals: Option<Total>,
    finals_latency: Option<Histogram>,
}

impl NodeMetrics {
    fn new(task: &Labels, meter: &NodeMeter) -> Self {
        let labels = task.and("processor_node_id", &meter.node);
        NodeMetrics {
            records: None,
            latency: labels.histogram(&table::RECORD_E2E_LATENCY),
            suppressed: None,
            join_misses: None,
            finals: None,
            finals_latency: None,
            labels,
        }
    }

    fn publish(&mut self, meter: &NodeMeter, away: bool) {
        hand_over(&meter.e2e_ms, &self.latency, 1.0);
        let labels = &self.labels;
        let reach = |known: &mut Option<Total>, metric: &Metric, now: u64| {
            let told = known.as_ref().map_or(0, |total| total.told);
            if now > told || (now > 0 && !away) {
                known.get_or_insert_with(|| Total::new(labels, metric)).reach(now);
            }
        };
        reach(&mut self.records, &table::NODE_PROCESS_TOTAL, meter.records.get());
        reach(
            &mut self.suppressed,
            &table::SUPPRESSION_EMIT_TOTAL,
            meter.suppressed.get(),
        );
        reach(
            &mut self.join_misses,
            &table::JOIN_MISSES_TOTAL,
            meter.join_misses.get(),
        );
        reach(&mut self.finals, &table::FINAL_EMIT_TOTAL, meter.finals.get());
        if meter.finals_ns.count() > 0 {
            let latency = || labels.histogram(&table::FINAL_EMIT_LATENCY);
            hand_over(&meter.finals_ns, self.finals_latency.get_or_insert_with(latency), MS);
        }
    }
}

struct TopicMetrics {
    labels: Labels,
    records: Total,
    bytes: Total,
}

impl TopicMetrics {
    fn new(task: &Labels, meter: &TopicMeter) -> Self {
        let labels = task.and("processor_node_id", &meter.node).and("topic", &meter.topic);
        let (records, bytes) = match meter.direction {
            Direction::Consumed => (table::RECORDS_CONSUMED_TOTAL, table::BYTES_CONSUMED_TOTAL),
            Direction::Produced => (table::TOPIC_RECORDS_PRODUCED_TOTAL, table::BYTES_PRODUCED_TOTAL),
        };
        TopicMetrics {
            records: Total::new(&labels, &records),
            bytes: Total::new(&labels, &bytes),
            labels,
        }
    }
}
