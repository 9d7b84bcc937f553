//! Replays changelogs on a dedicated thread while ready tasks keep running. A stream thread's restores run
//! concurrently, so one that waits for another producer's transaction does not block the others.

mod work;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;

use tracing::Span;

use crate::TaskId;
use crate::kafka::consumer::WakeHandle;
use crate::kafka::properties::ClientProperties;
use crate::kafka::shell::sync::lock;
use crate::query::QueryRegistry;
use crate::restore::{Replay, RestoreListeners, StorePosition, tell_suspended};
use crate::runtime::{CallFailure, FailureClass, RestoreJob, RestoreProgress, Restored, SuspendedStandby};
use work::Worker;

/// The restore thread of one stream thread; started with the first job.
pub(crate) struct Restorer {
    config: ClientProperties,
    name: String,
    /// The stream thread's name in metrics.
    thread_id: String,
    jobs: Option<Sender<Ordered>>,
    results: Receiver<Restored>,
    results_in: Sender<Restored>,
    stop: Arc<AtomicBool>,
    board: Arc<Board>,
    wanted: Arc<Wanted>,
    waker: Arc<Wake>,
    limits: StandbyLimits,
    listeners: RestoreListeners,
    queries: Arc<QueryRegistry>,
    thread: Option<JoinHandle<()>>,
}

/// The settings of standby tasks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StandbyLimits {
    /// `standby.update.max.bytes.per.second`.
    pub(crate) bytes_per_second: u64,
    /// `acceptable.recovery.lag`.
    pub(crate) acceptable_lag: i64,
}

/// Wakes the worker while it waits for records. Empty until the worker has created its consumer.
#[derive(Default)]
struct Wake(Mutex<Option<WakeHandle>>);

impl Wake {
    fn set(&self, handle: Option<WakeHandle>) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = handle;
    }

    fn wake(&self) {
        if let Some(handle) = &*self.0.lock().unwrap_or_else(PoisonError::into_inner) {
            handle.wake();
        }
    }
}

/// The restores whose results are still needed, by task and lease. Any other restore ends immediately, so that the
/// task's next owner finds the directory free.
#[derive(Default)]
struct Wanted(Mutex<BTreeSet<(TaskId, u64)>>);

impl Wanted {
    fn set(&self) -> MutexGuard<'_, BTreeSet<(TaskId, u64)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn has(&self, task: TaskId, lease: u64) -> bool {
        self.set().contains(&(task, lease))
    }
}

/// A job, and the span of its task.
type Ordered = (RestoreJob, Span);

/// The status that the worker publishes. An entry is removed when its result is sent.
#[derive(Default)]
struct Board {
    progress: ProgressBoard,
    /// The store positions of standby and restoring tasks, as of the last iteration.
    stores: Mutex<BTreeMap<TaskId, Vec<StorePosition>>>,
    replays: Mutex<BTreeMap<TaskId, Replay>>,
}

impl Board {
    fn set_stores(&self, stores: BTreeMap<TaskId, Vec<StorePosition>>) {
        *self.stores.lock().unwrap_or_else(PoisonError::into_inner) = stores;
    }

    fn stores(&self) -> BTreeMap<TaskId, Vec<StorePosition>> {
        self.stores.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// The progress of restores, by task.
#[derive(Default)]
struct ProgressBoard(Mutex<BTreeMap<TaskId, RestoreProgress>>);

impl ProgressBoard {
    fn set(&self, task: TaskId, progress: RestoreProgress) {
        self.0
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(task, progress);
    }

    fn all(&self) -> BTreeMap<TaskId, RestoreProgress> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn done(&self, task: TaskId) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).remove(&task);
    }
}

fn offsets(from: i64, to: i64) -> u64 {
    u64::try_from(to.saturating_sub(from)).unwrap_or(0)
}

impl Restorer {
    pub(crate) fn new(
        config: ClientProperties,
        name: String,
        thread_id: String,
        limits: StandbyLimits,
        listeners: RestoreListeners,
        queries: Arc<QueryRegistry>,
    ) -> Self {
        let (results_in, results) = channel();
        Restorer {
            config,
            name,
            thread_id,
            jobs: None,
            results,
            results_in,
            stop: Arc::default(),
            board: Arc::default(),
            wanted: Arc::default(),
            waker: Arc::default(),
            limits,
            listeners,
            queries,
            thread: None,
        }
    }

    /// Submits a job. A job that cannot be started is returned as failed.
    pub(crate) fn submit(&mut self, job: RestoreJob) {
        if !job.standby {
            let changelogs = job.changelogs.iter();
            let remaining = changelogs.map(|changelog| offsets(changelog.from, changelog.to)).sum();
            self.board.progress.set(
                job.task,
                RestoreProgress {
                    remaining,
                    ..RestoreProgress::default()
                },
            );
        }
        self.wanted.set().insert((job.task, job.incarnation));
        let task = tracing::info_span!("task", task_id = %job.task);
        if self.jobs.is_none() {
            let (jobs, queue) = channel();
            let worker = Worker::new(
                self.config.clone(),
                self.thread_id.clone(),
                self.results_in.clone(),
                Arc::clone(&self.stop),
                (
                    Arc::clone(&self.board),
                    Arc::clone(&self.wanted),
                    Arc::clone(&self.waker),
                ),
                (self.limits, self.listeners.clone()),
                Arc::clone(&self.queries),
            );
            let thread = std::thread::Builder::new().name(self.name.clone());
            self.thread = thread.spawn(move || worker.run(&queue)).ok();
            self.jobs = Some(jobs);
        }
        let unsent = match &self.jobs {
            // The span is a child of the stream thread's, although another thread enters it.
            Some(jobs) => jobs.send((job, task)).map_err(|error| error.0.0).err(),
            None => Some(job),
        };
        self.waker.wake();
        if let Some(job) = unsent {
            let failure = failed(
                FailureClass::Stop,
                "RESTORE_THREAD",
                "failed to start the restore thread",
            );
            // A closed channel means that the stream thread has exited, so the job is no longer needed.
            let _ = self.results_in.send(Restored {
                task: job.task,
                incarnation: job.incarnation,
                state: job.state,
                records: BTreeMap::new(),
                stores: Vec::new(),
                failure: Some(failure.into()),
            });
        }
    }

    /// Notifies the application's listener that a standby task has stopped.
    pub(crate) fn notify(&self, ended: &SuspendedStandby) {
        if let Some(listener) = &self.listeners.standbys {
            tell_suspended(&**listener, ended);
        }
    }

    /// Returns a finished job, if there is one.
    pub(crate) fn try_result(&self) -> Option<Restored> {
        let restored = self.results.try_recv().ok()?;
        self.wanted.set().remove(&(restored.task, restored.incarnation));
        self.board.progress.done(restored.task);
        lock(&self.board.replays).remove(&restored.task);
        Some(restored)
    }

    /// Cancels the restores for which `waited_for` returns `false`. Each still returns its state.
    pub(crate) fn keep(&self, waited_for: impl Fn(TaskId, u64) -> bool) {
        if self.jobs.is_none() {
            return;
        }
        let mut wanted = self.wanted.set();
        let before = wanted.len();
        wanted.retain(|(task, lease)| waited_for(*task, *lease));
        let recalled = wanted.len() < before;
        drop(wanted);
        if recalled {
            self.waker.wake();
        }
    }

    /// Returns the progress of running and queued restores, by task.
    pub(crate) fn progress(&self) -> BTreeMap<TaskId, RestoreProgress> {
        self.board.progress.all()
    }

    /// Returns the store positions of standby and restoring tasks, by task.
    pub(crate) fn stores(&self) -> BTreeMap<TaskId, Vec<StorePosition>> {
        self.board.stores()
    }

    /// Returns how far standby and restoring tasks are from the ends of their changelogs.
    pub(crate) fn replays(&self) -> BTreeMap<TaskId, Replay> {
        lock(&self.board.replays).clone()
    }

    /// Returns whether the restore thread can still return a job.
    pub(crate) fn is_running(&self) -> bool {
        self.thread.as_ref().is_some_and(|thread| !thread.is_finished())
    }
}

impl Drop for Restorer {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        self.jobs = None;
        self.waker.wake();
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

fn failed(class: FailureClass, code: &str, message: &str) -> CallFailure {
    CallFailure {
        class,
        code: code.to_owned(),
        message: message.to_owned(),
    }
}
