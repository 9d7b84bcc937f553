//! The restore thread: one consumer for all concurrent restores. [`ChangelogReader`] handles the fetched records.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::time::Duration;

use super::{Board, Ordered, StandbyLimits, Wake, Wanted, failed};
use crate::fetch::PartitionId;
use crate::kafka::consumer::{AssignedPartition, BatchConsumer};
use crate::kafka::errors::ClientError;
use crate::kafka::properties::ClientProperties;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::failure_of;
use crate::kafka::shell::hooks;
use crate::kafka::shell::restore::logs;
use crate::kafka::shell::sync::lock;
use crate::query::QueryRegistry;
use crate::restore::{
    ChangelogReader, EndedRestore, RestoreListeners, is_plain, replays, set_acceptable_lag, tell_restore_event,
    tell_standby_event,
};
use crate::runtime::{Assignment, CallFailure, FailureClass, Restored};
use crate::{TaskId, TopicPartition};
use streams_core_engine::publish::store_restored;

/// The maximum number of records fetched per iteration.
const BATCH_RECORDS: usize = 10_000;
/// The longest wait for a job before the thread checks whether to stop.
const IDLE: Duration = Duration::from_millis(100);
/// The longest wait for records while a task restores.
const WAIT_MS: u64 = 20;
/// The longest wait for records while there are only standby tasks. A new or cancelled job wakes the thread.
const FOLLOW_MS: u64 = 100;
/// The timeout for reading the committed offsets of source topics. Missing offsets are requested again.
const COMMITTED_MS: u64 = 200;

pub(super) struct Worker {
    config: ClientProperties,
    thread_id: String,
    results: Sender<Restored>,
    stop: Arc<AtomicBool>,
    board: Arc<Board>,
    wanted: Arc<Wanted>,
    waker: Arc<Wake>,
    listeners: RestoreListeners,
    consumer: Option<BatchConsumer>,
    restores: ChangelogReader,
    /// The start time of each restore, in nanoseconds.
    started_ns: BTreeMap<(TaskId, u64), u64>,
    clock: Clock,
}

impl Worker {
    pub(super) fn new(
        config: ClientProperties,
        thread_id: String,
        results: Sender<Restored>,
        stop: Arc<AtomicBool>,
        (board, wanted, waker): (Arc<Board>, Arc<Wanted>, Arc<Wake>),
        (limits, listeners): (StandbyLimits, RestoreListeners),
        queries: Arc<QueryRegistry>,
    ) -> Self {
        let mut restores = ChangelogReader::default();
        restores.show_standbys(queries);
        restores.set_standby_rate(limits.bytes_per_second);
        set_acceptable_lag(&mut restores, limits.acceptable_lag);
        if listeners.restores.is_some() {
            restores.tell_restores();
        }
        Worker {
            config,
            thread_id,
            results,
            stop,
            board,
            wanted,
            waker,
            listeners,
            consumer: None,
            restores,
            started_ns: BTreeMap::new(),
            clock: Clock::new(),
        }
    }

    /// Runs until told to stop or until the job channel closes.
    pub(super) fn run(mut self, jobs: &Receiver<Ordered>) {
        while !self.stop.load(Ordering::Relaxed) {
            if self.restores.is_empty() {
                match jobs.recv_timeout(IDLE) {
                    Ok(job) => self.start(job),
                    Err(RecvTimeoutError::Timeout) => continue,
                    Err(RecvTimeoutError::Disconnected) => break,
                }
            }
            while let Ok(job) = jobs.try_recv() {
                self.start(job);
            }
            self.round();
        }
        self.fail_all(&failed(FailureClass::Retriable, "STOPPED", "the instance is closing"));
    }

    fn start(&mut self, (job, task_span): Ordered) {
        let _task = task_span.entered();
        let lease = (job.task, job.incarnation);
        self.started_ns.insert(lease, Clock::now_ns());
        let special = job
            .changelogs
            .iter()
            .filter(|changelog| !is_plain(&job.state, changelog));
        let with_headers: Vec<_> = special.map(|changelog| changelog.topic_partition.clone()).collect();
        let assignments = match self.restores.start(job, self.clock.now_ms()) {
            Ok(assignments) => assignments,
            Err(ended) => return self.end(*ended),
        };
        if let Err(failure) = self.assign(assignments, &with_headers)
            && let Some(ended) = self.restores.fail(lease.0, lease.1, &failure)
        {
            self.end(ended);
        }
    }

    fn assign(&mut self, assignments: Vec<Assignment>, with_headers: &[TopicPartition]) -> Result<(), CallFailure> {
        let plain = assignments
            .iter()
            .filter(|one| !with_headers.contains(&one.topic_partition));
        let plain: Vec<PartitionId> = plain.map(|one| one.id).collect();
        let assigned = assignments.into_iter().map(|assignment| AssignedPartition {
            topic: assignment.topic_partition.topic.to_string(),
            partition: assignment.topic_partition.partition,
            start_offset: assignment.start_offset,
            id: assignment.id,
            incarnation: assignment.incarnation,
        });
        let assigned: Vec<AssignedPartition> = assigned.collect();
        let consumer = match &mut self.consumer {
            Some(consumer) => consumer,
            none => {
                let made = BatchConsumer::new(&self.config).map_err(|error| failure_of(&error))?;
                self.waker.set(Some(made.wake_handle()));
                none.insert(made)
            }
        };
        consumer.know(assigned.iter().map(|part| part.topic.as_str()));
        consumer
            .incremental_assign(&assigned)
            .map_err(|error| failure_of(&error))?;
        consumer.leave_out_headers(&plain);
        Ok(())
    }

    fn round(&mut self) {
        let Some(consumer) = &mut self.consumer else { return };
        let now_ms = self.clock.now_ms();
        let limited = self.restores.limits_wanted(now_ms);
        if !limited.is_empty() {
            match consumer.committed(&limited, COMMITTED_MS) {
                Ok(offsets) => {
                    for (at, known) in offsets {
                        if let Some(known) = known {
                            self.restores.limit_known(&at, known.offset, &known.metadata);
                        }
                    }
                }
                Err(error) => tracing::debug!(
                    %error,
                    "failed to fetch the committed offsets for standby tasks; will retry"
                ),
            }
        }
        let (pause, resume) = self.restores.pauses(now_ms);
        consumer.pause(&pause);
        consumer.resume(&resume);
        let wait_ms = if self.restores.only_follows() {
            FOLLOW_MS
        } else {
            WAIT_MS
        };
        let mut fetched = Vec::new();
        if let Err(error) = consumer.fetch(BATCH_RECORDS, wait_ms, &mut fetched) {
            return self.lose_consumer(&error);
        }
        if let Some(reason) = consumer.logins().lasting_failure() {
            return self.drop_consumer(&failed(FailureClass::Retriable, "_AUTHENTICATION", &reason));
        }
        for item in fetched {
            self.restores.take(item);
        }
        let questions = self.restores.logs_wanted(self.clock.now_ms());
        let logs = (!questions.is_empty()).then(|| logs::check_logs(consumer, &questions));
        let is_any_remade = logs.is_some_and(|logs| self.restores.logs_known(&logs, self.clock.now_ms()));
        let (now_ms, wanted) = (self.clock.now_ms(), Arc::clone(&self.wanted));
        let ended = self.restores.round(
            now_ms,
            |task, lease| wanted.has(task, lease),
            || {
                hooks::reach("during-restore");
            },
        );
        for (task, progress) in self.restores.progress() {
            self.board.progress.set(task, progress);
        }
        self.board.set_stores(self.restores.stores().collect());
        *lock(&self.board.replays) = replays(&self.restores);
        self.notify();
        for ended in ended {
            self.end(ended);
        }
        if is_any_remade {
            // librdkafka keeps the old topic's leader epochs, and would treat the new topic's as stale.
            let message = "a changelog was deleted and recreated; recreating the restore consumer";
            self.drop_consumer(&failed(FailureClass::Retriable, "CHANGELOG_CHANGED", message));
        }
    }

    fn notify(&mut self) {
        for event in self.restores.take_events() {
            if let Some(listener) = &self.listeners.standbys {
                tell_standby_event(&**listener, &event);
            }
        }
        for (_, event) in self.restores.take_restore_events() {
            if let Some(listener) = &self.listeners.restores {
                tell_restore_event(&**listener, &event);
            }
        }
    }

    /// Drops an unusable consumer; the next job creates a new one. Records already fetched are applied, and the
    /// restores resume after them.
    fn lose_consumer(&mut self, error: &ClientError) {
        self.drop_consumer(&failure_of(error));
    }

    fn drop_consumer(&mut self, failure: &CallFailure) {
        self.consumer = None;
        self.waker.set(None);
        self.fail_all(failure);
    }

    fn fail_all(&mut self, failure: &CallFailure) {
        let ended = self.restores.fail_all(failure);
        self.notify();
        for ended in ended {
            self.end(ended);
        }
    }

    /// Sends the state back with the result.
    fn end(&mut self, ended: EndedRestore) {
        let task_span = ended.span.clone();
        let _task = task_span.enter();
        self.publish(&ended);
        self.unassign(&ended.partitions);
        // A closed channel means that the stream thread has exited.
        let _ = self.results.send(ended.restored);
    }

    fn unassign(&mut self, partitions: &[PartitionId]) {
        let Some(consumer) = &mut self.consumer else { return };
        if let Err(error) = consumer.incremental_unassign(partitions) {
            tracing::debug!(%error, "recreating the restore consumer");
            self.lose_consumer(&error);
        }
    }

    /// Publishes a restore's duration for each of its stores. They are restored together, so it is measured from the
    /// start of the job.
    fn publish(&mut self, ended: &EndedRestore) {
        let restored = &ended.restored;
        let started_ns = self.started_ns.remove(&(restored.task, restored.incarnation));
        let (Some(started_ns), None) = (started_ns, &restored.failure) else {
            return;
        };
        let took_ns = Clock::now_ns() - started_ns;
        for (changelog, _) in &ended.changelogs {
            let scope = crate::restore::scope_of(&restored.state, changelog.store);
            store_restored(&self.thread_id, restored.task, scope, &changelog.name, took_ns);
        }
    }
}
