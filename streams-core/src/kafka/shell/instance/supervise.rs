//! Supervises the stream threads. The instance is running when all of them are, and stops when all have stopped. A
//! failed thread is replaced if the application requests it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::time::Duration;

use super::cleaner::Cleaner;
use super::inner::{Inner, ThreadHandle};
use super::launch::Launcher;
use super::replicas::END_WAIT;
use super::rolling::WarmUp;
use crate::error::Error;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::Cluster;
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::thread::{Removal, ThreadEvent};
use crate::runtime::{CoreStatus, ThreadFailureAction};
use streams_core_engine::publish::ClientMetrics;

/// The maximum interval at which the instance's metrics are published.
const PUBLISH_EVERY: Duration = Duration::from_secs(1);
/// The longest wait while a replacement is pending, because the instance may be closed during it.
const REPLACEMENT_POLL: Duration = Duration::from_millis(50);

/// How long the final state is delayed for clients that are still closing. `close` waits for them beyond that.
const CLIENTS_WAIT: Duration = Duration::from_secs(30);

/// The supervisor of an instance.
pub(super) struct Supervisor {
    pub(super) inner: Arc<Inner>,
    pub(super) launcher: Arc<Launcher>,
    metrics: ClientMetrics,
    clock: Clock,
    failed: u64,
    /// Whether a thread has been running, and so has opened its stores.
    has_run: bool,
    /// The time at which each thread is to be replaced, by thread number, in milliseconds since the Unix epoch.
    pub(crate) replacements: BTreeMap<usize, i64>,
    /// The callers that are waiting for threads to stop, by thread number.
    pub(super) removals: BTreeMap<usize, Sender<Removal>>,
}

impl Supervisor {
    pub(crate) fn new(launcher: Launcher, metrics: ClientMetrics) -> Self {
        Supervisor {
            inner: Arc::clone(&launcher.inner),
            launcher: Arc::new(launcher),
            metrics,
            clock: Clock::new(),
            failed: 0,
            has_run: false,
            replacements: BTreeMap::new(),
            removals: BTreeMap::new(),
        }
    }

    /// Runs until the last thread has exited and no replacement is pending. An instance whose threads were all removed
    /// keeps running until it is closed. With a cluster to warm up from, it does that first, and then starts the threads.
    pub(crate) fn run(mut self, warm_up: Option<Cluster>, reports: &Receiver<ThreadEvent>) {
        if let Some(cluster) = warm_up {
            let launcher = Arc::clone(&self.launcher);
            let supervise = &mut || self.supervise_warm_up(reports);
            if let Err(error) = launcher.start_all(Some(WarmUp { cluster, supervise })) {
                self.inner.fail(*error);
            }
        }
        let mut cleaner = Cleaner::new(self.inner.config.state_cleanup_delay_ms);
        loop {
            self.inner.publish(&mut self.metrics, self.failed);
            self.replace();
            if self.inner.is_over() {
                break;
            }
            let wait = if self.replacements.is_empty() {
                PUBLISH_EVERY
            } else {
                REPLACEMENT_POLL
            };
            match reports.recv_timeout(wait) {
                Ok(event) => self.take(event),
                Err(RecvTimeoutError::Timeout) => cleaner.clean(&self.inner),
                Err(RecvTimeoutError::Disconnected) => break,
            }
        }
        self.end();
    }

    fn supervise_warm_up(&mut self, reports: &Receiver<ThreadEvent>) {
        self.inner.publish(&mut self.metrics, self.failed);
        for event in reports.try_iter() {
            match event {
                ThreadEvent::Add { answer } => {
                    tracing::warn!("cannot add a stream thread while the instance warms up for a deploy");
                    let _ = answer.send(Ok(None));
                }
                event => self.take(event),
            }
        }
    }

    /// Handles an event from a thread or the application.
    fn take(&mut self, event: ThreadEvent) {
        match event {
            ThreadEvent::State { thread, state } => {
                if state == State::Running && !std::mem::replace(&mut self.has_run, true) {
                    self.inner.clients().guard_exit();
                }
                self.inner.thread_state(thread, state);
            }
            ThreadEvent::ShutdownApplication { detail } => self.inner.fail(Error::Membership {
                message: format!("a group member requested an application shutdown: {detail}"),
            }),
            ThreadEvent::Ended { thread, reaction } => self.ended(thread, reaction),
            ThreadEvent::Add { answer } => {
                let added = self.add();
                let _ = answer.send(added);
            }
            ThreadEvent::Remove { caller, answer } => self.remove(caller.as_deref(), answer),
            ThreadEvent::Stopping => {}
        }
    }

    fn ended(&mut self, thread: usize, reaction: Option<ThreadFailureAction>) {
        let leaving = self.inner.is_leaving(thread);
        match reaction {
            None => {}
            // The thread was being removed anyway. The next owners of its tasks will encounter any failing record too.
            Some(ThreadFailureAction::Replace { error, .. } | ThreadFailureAction::ShutdownClient(error))
                if leaving =>
            {
                tracing::warn!(
                    thread, error = %crate::text::Abridged(&error),
                    "a stream thread failed while being removed; the remaining threads take over its tasks"
                );
                self.failed += 1;
            }
            Some(ThreadFailureAction::Replace { after_ms, .. }) if thread > 0 && self.inner.is_open() => {
                self.failed += 1;
                self.replacements.insert(thread, self.clock.now_ms() + after_ms);
            }
            // The global thread is not replaced, as in Java.
            Some(
                ThreadFailureAction::Replace { error, .. }
                | ThreadFailureAction::ShutdownClient(error)
                | ThreadFailureAction::ShutdownApplication(error),
            ) => {
                self.failed += u64::from(thread > 0);
                self.inner.fail(*error);
            }
        }
        if leaving {
            self.removed(thread);
        } else {
            self.inner.thread_ended(thread, self.replacements.contains_key(&thread));
        }
    }

    /// Starts the replacement threads that are due, unless the instance is stopping.
    fn replace(&mut self) {
        if self.replacements.is_empty() {
            return;
        }
        if !self.inner.is_open() {
            for thread in std::mem::take(&mut self.replacements).into_keys() {
                self.inner.thread_ended(thread, false);
            }
            return;
        }
        let now_ms = self.clock.now_ms();
        let due: Vec<usize> = self
            .replacements
            .iter()
            .filter(|(_, at_ms)| **at_ms <= now_ms)
            .map(|(thread, _)| *thread)
            .collect();
        for thread in due {
            self.replacements.remove(&thread);
            match self.launcher.start(thread) {
                Ok(handle) => {
                    tracing::info!(thread, "replaced the failed stream thread");
                    lock(&self.inner.running).threads.insert(thread, handle);
                    if !self.inner.is_open() {
                        // The instance was closed concurrently, before this thread existed to receive the stop signal.
                        self.inner.stop_threads();
                    }
                }
                Err(error) => {
                    self.inner.fail(*error);
                    self.inner.thread_ended(thread, false);
                }
            }
        }
    }

    fn end(self) {
        let Supervisor {
            inner,
            launcher,
            mut metrics,
            failed,
            ..
        } = self;
        drop(launcher);
        inner.end();
        inner.publish(&mut metrics, failed);
    }
}

impl Inner {
    /// Cleans up after a failed start, when there is no supervisor to do so.
    pub(super) fn undo_start(&self) {
        self.become_state(State::PendingError);
        self.stop_threads();
        let numbers: Vec<usize> = lock(&self.running).threads.keys().copied().collect();
        for number in numbers {
            self.thread_ended(number, false);
        }
        self.end();
    }

    /// Stops the auxiliary threads and only then enters the final state, because the process may exit next.
    fn end(&self) {
        let mut running = lock(&self.running);
        let (global, directory) = (running.global.take(), running.directory.take());
        let snapshots = running.snapshots.take();
        let (replicas, end_watch) = (running.replicas.take(), running.end_watch.take());
        let deploys = running.deploys.take();
        running.orders = None;
        drop(running);
        drop((global, directory));
        self.inputs.stop_watching();
        self.clients().close();
        if let Some(replicas) = replicas {
            replicas.end();
        }
        if let Some(deploys) = deploys {
            deploys.end();
        }
        if let Some(ended) = end_watch {
            let _ = ended.recv_timeout(END_WAIT);
        }
        if let Some((threads, end)) = snapshots {
            drop(threads);
            end.end();
        }
        if !self.clients().wait_destroyed(CLIENTS_WAIT) {
            tracing::warn!("a Kafka client has not finished closing; its threads are still running");
        }
        if !self.become_state(State::NotRunning) {
            self.become_state(State::Error);
        }
    }

    /// Returns whether the instance is neither stopping nor stopped.
    pub(crate) fn is_open(&self) -> bool {
        matches!(*self.state.borrow(), State::Rebalancing | State::Running)
    }

    fn publish(&self, metrics: &mut ClientMetrics, failed: u64) {
        let running = lock(&self.running);
        let alive = running.threads.values().filter(|thread| !thread.ended).count();
        let directory = running.directory.clone();
        for thread in running.threads.values() {
            // A thread that has exited is not expected to poll.
            let seconds = if thread.ended {
                0.0
            } else {
                thread.shared.silent_seconds()
            };
            metrics.silence(&thread.name, seconds);
        }
        let statuses: Vec<_> = running
            .threads
            .values()
            .filter(|thread| !thread.ended)
            .filter_map(|thread| thread.shared.status())
            .collect();
        drop(running);
        if let Some(directory) = &directory {
            let of_threads = |of: fn(&CoreStatus) -> usize| statuses.iter().map(of).sum::<usize>() as u64;
            let mut in_use = directory.memory_in_use();
            in_use.extend([
                ("caches", of_threads(|status| status.cache_bytes)),
                ("overlays", of_threads(|status| status.overlay_bytes)),
                ("outbox", of_threads(|status| status.outbox_bytes)),
                ("input-queues", of_threads(|status| status.queue_bytes)),
            ]);
            in_use.extend(streams_state::process_memory().map(|bytes| ("process", bytes)));
            let mut limits = directory.memory().parts().to_vec();
            limits.push(("total", directory.memory().total()));
            limits.extend(streams_state::memory_limit().map(|bytes| ("process", bytes)));
            metrics.memory(&in_use, &limits);
        }
        metrics.broker_silence(self.check_brokers().as_secs_f64());
        let set_aside = directory.map_or(0, |directory| directory.set_aside_total());
        metrics.publish(self.state.borrow().number(), alive, failed, set_aside);
        if let Some(Error::TornCommit { transaction, .. }) = lock(&self.error).as_deref() {
            metrics.torn_commit(transaction);
        }
        let totals = &self.snapshot_totals;
        let read = |total: &AtomicU64| total.load(Ordering::Relaxed);
        metrics.snapshots(
            totals
                .until_ms()
                .map(|until_ms| Clock::new().now_ms().saturating_sub(until_ms)),
            [read(&totals.saved_bytes), read(&totals.loaded_bytes)],
            [read(&totals.save_failures), read(&totals.load_failures)],
        );
    }

    fn thread_state(&self, number: usize, state: State) {
        if let Some(thread) = lock(&self.running).threads.get_mut(&number) {
            thread.state = state;
        }
        self.check_threads();
    }

    /// Updates the instance's state. It is running when every remaining thread is.
    pub(super) fn check_threads(&self) {
        let runs = |thread: &ThreadHandle| thread.leaving || thread.ended || thread.state == State::Running;
        let running = lock(&self.running);
        let all_run = running.threads.values().all(|thread| runs(thread) && !thread.replacing);
        (self.moves.has_run).fetch_or(all_run && !running.threads.is_empty(), Ordering::Relaxed);
        drop(running);
        self.become_state(if all_run { State::Running } else { State::Rebalancing });
    }

    fn is_leaving(&self, number: usize) -> bool {
        lock(&self.running)
            .threads
            .get(&number)
            .is_some_and(|thread| thread.leaving)
    }

    /// Returns whether every thread has exited and no replacement is pending. An open instance without threads waits
    /// for one to be added.
    fn is_over(&self) -> bool {
        let running = lock(&self.running);
        let ended = running.threads.values().all(|thread| thread.ended && !thread.replacing);
        ended && !(running.threads.is_empty() && self.is_open())
    }

    pub(crate) fn fail(&self, error: Error) {
        lock(&self.error).get_or_insert(Arc::new(error));
        self.become_state(State::PendingError);
        self.stop_threads();
    }

    /// Records that a thread has exited.
    fn thread_ended(&self, number: usize, replacing: bool) {
        let mut handle = None;
        if let Some(thread) = lock(&self.running).threads.get_mut(&number) {
            thread.ended = true;
            thread.replacing = replacing;
            handle = thread.thread.take();
        }
        if let Some(handle) = handle {
            let _ = handle.join();
        }
        if replacing {
            self.become_state(State::Rebalancing);
        }
    }

    pub(super) fn stop_threads(&self) {
        self.stop_threads_within(0);
    }

    /// Like [`stop_threads`](Self::stop_threads), for a caller that waits `within_ms` milliseconds (0 if it does not
    /// wait).
    pub(super) fn stop_threads_within(&self, within_ms: u64) {
        // The caller may exit without waiting.
        self.clients().guard_exit();
        let running = lock(&self.running);
        for thread in running.threads.values() {
            thread.shared.stop_within(within_ms);
        }
        // Notify the supervisor directly, because there may be no thread whose exit would do so.
        if let Some(orders) = &running.orders {
            let _ = orders.send(ThreadEvent::Stopping);
        }
    }
}
