//! An overview of an instance, built from data that its threads have already published. It waits for neither stream
//! threads nor brokers, so it works when they are unresponsive.

use crate::kafka::shell::failures::ThreadFailure;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::inner::{Inner, ThreadHandle};
use super::streams::{Health, ThreadMetadata};
use crate::TaskId;
use crate::config::ProcessingGuarantee;
use crate::error::Error;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::conditions::{Condition, ConditionKind};
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::metrics::activity::WINDOW_MS;
use crate::metrics::{DroppedRecords, RecordFailure, TaskActivity};
use crate::operations::{HandOver, OperationsStatus, WarmUp};
use crate::topology::Topology;

/// The time without any response after which the brokers count as unreachable.
const UNREACHABLE_AFTER: Duration = Duration::from_secs(10);

/// A point-in-time view of an instance; see [`Health::overview`].
#[derive(Clone)]
#[non_exhaustive]
pub struct Overview {
    /// The time of this overview, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// `application.id`.
    pub application_id: String,
    /// `processing.guarantee`.
    pub guarantee: ProcessingGuarantee,
    /// The topology.
    pub topology: Arc<Topology>,
    /// The instance's state.
    pub state: State,
    /// The error that stopped the instance, if any.
    pub error: Option<Arc<Error>>,
    /// The current problems that do not stop the instance, such as unreachable brokers.
    pub conditions: Vec<Condition>,
    /// The current values of the settings that operators can change.
    pub operations: OperationsStatus,
    /// The standby tasks that have not caught up.
    pub warm_ups: Vec<WarmUp>,
    /// The active tasks that a classic group will move here.
    pub incoming_tasks: Vec<TaskId>,
    /// The progress of the [handover](crate::kafka::KafkaStreams::set_hand_over), if one is requested.
    pub hand_over: Option<HandOver>,
    /// The live stream threads.
    pub threads: Vec<ThreadOverview>,
    /// The records dropped since the instance started, by reason. Includes global tables, and tasks and threads that it
    /// no longer has. A record that is processed again after an abort counts again.
    pub dropped: Vec<DroppedRecords>,
    /// The topic to which tasks write the records that they drop.
    pub dropped_records_topic: Option<Arc<str>>,
    /// The last 50 records that failed on stream threads, newest first.
    pub record_failures: Vec<RecordFailure>,
    /// The last 50 errors that ended a thread, newest first.
    pub thread_failures: Vec<ThreadFailure>,
    /// The resident memory of the process; `None` if the OS does not report it.
    pub memory_bytes: Option<u64>,
    /// The cgroup memory limit, or else the host's memory; `None` if the OS reports neither.
    pub memory_limit_bytes: Option<u64>,
}

/// A stream thread in an [`Overview`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ThreadOverview {
    /// The thread's number in the instance, starting at 1.
    pub number: usize,
    /// The thread's state.
    pub state: State,
    /// The value of the metric with this name.
    pub last_poll_seconds_ago: f64,
    /// Its tasks, totals and restores.
    pub metadata: ThreadMetadata,
    /// The activity of each running task. Rates are 0 once the thread has been blocked for five seconds.
    pub activity: BTreeMap<TaskId, TaskActivity>,
}

impl Health {
    /// Returns the instance's threads, tasks, rates, lags and latest failures, or `None` if it was dropped. The status
    /// page of `streams-http` shows this. Java has parts of it in `metadataForLocalThreads` and `metrics`.
    ///
    /// ```
    /// use streams_core::kafka::Health;
    /// fn records_per_second(health: &Health) -> Option<f64> {
    ///     let threads = health.overview()?.threads;
    ///     let tasks = threads.iter().flat_map(|thread| thread.activity.values());
    ///     Some(tasks.map(|task| task.records_per_second).sum())
    /// }
    /// ```
    #[must_use]
    pub fn overview(&self) -> Option<Overview> {
        let inner = self.0.upgrade()?;
        // One statement for each lock, so that none is held while another is taken.
        let running = lock(&inner.running);
        let live = running.threads.iter().filter(|(_, thread)| !thread.ended);
        let threads = live.map(|(number, thread)| thread.overview(*number)).collect();
        drop(running);
        let state = *inner.state.borrow();
        let error = lock(&inner.error).clone();
        let recent = &inner.uncaught.recent;
        let thread_failures = lock(&recent.threads).0.iter().rev().cloned().collect();
        let mut record_failures: Vec<_> = lock(&recent.records).0.iter().rev().cloned().collect();
        record_failures.sort_by_key(|failure| std::cmp::Reverse(failure.at_ms));
        let dropped = lock(&recent.dropped).clone();
        // The supervisor does not run until the start has finished.
        inner.check_brokers();
        let at_ms = Clock::new().now_ms();
        let dead_letter_topic = lock(&inner.handlers).dead_letter_topic.clone();
        Some(Overview {
            dropped,
            dropped_records_topic: dead_letter_topic,
            at_ms,
            conditions: recent.conditions.current(at_ms),
            application_id: inner.config.application_id.clone(),
            guarantee: inner.config.processing_guarantee,
            topology: Arc::clone(&inner.topology),
            state,
            error,
            operations: inner.operations_status(),
            warm_ups: inner.moves.warm_ups(),
            incoming_tasks: inner.moves.incoming(),
            hand_over: inner.hand_over(),
            threads,
            record_failures,
            thread_failures,
            memory_bytes: streams_state::process_memory(),
            memory_limit_bytes: streams_state::memory_limit(),
        })
    }
}

impl Inner {
    /// Updates the condition that no broker is reachable, and returns the time since one last responded.
    pub(super) fn check_brokers(&self) -> Duration {
        let (kind, subject) = (ConditionKind::BrokersUnreachable, &self.config.application_id);
        let is_open = self.is_open();
        let silence = self.clients().silence().filter(|_| is_open).unwrap_or_default();
        if silence >= UNREACHABLE_AFTER {
            let message = format!(
                "no broker has responded for {} s (bootstrap.servers={}); processing waits until one does",
                silence.as_secs(),
                self.config.bootstrap_servers
            );
            self.uncaught
                .recent
                .conditions
                .raise(kind, subject, &message, Clock::new().now_ms());
        } else if self.uncaught.recent.conditions.clear(kind, subject) && is_open {
            tracing::info!("a broker is responding again");
        }
        silence
    }
}

impl ThreadHandle {
    fn overview(&self, number: usize) -> ThreadOverview {
        let (sampled_ns, mut activity) = lock(&self.shared.activity).clone();
        if Clock::now_ns().saturating_sub(sampled_ns) / 1_000_000 > WINDOW_MS.unsigned_abs() {
            // A stuck thread cannot report that, and would keep showing its last rates.
            for task in activity.values_mut() {
                task.records_per_second = 0.0;
                task.nodes.values_mut().for_each(|node| node.records_per_second = 0.0);
            }
        }
        ThreadOverview {
            number,
            state: self.state,
            last_poll_seconds_ago: self.shared.silent_seconds(),
            metadata: self.metadata(),
            activity,
        }
    }

    pub(crate) fn metadata(&self) -> ThreadMetadata {
        ThreadMetadata {
            name: self.name.clone(),
            status: self.shared.status(),
            restores: self.shared.restores(),
            stores: self.shared.stores(),
            is_stuck: !self.ended && self.shared.is_stuck(),
        }
    }
}
