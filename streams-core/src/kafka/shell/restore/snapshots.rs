//! Saves snapshots of running tasks periodically, and downloads them for tasks without local state. Both may take
//! minutes, so each uses dedicated threads.

mod saving;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use streams_state::{ChangelogFacts, IncomingState, LastRestore, StateDirectory, StateError, StoreSpec, TaskState};

use crate::TaskId;
use crate::error::catch_user;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::hooks;
use crate::kafka::shell::sync::lock;
use crate::runtime::StateOpener;
use crate::snapshots::{LoadedSnapshot, SnapshotOwner, SnapshotStore, SnapshotWanted, Transfer};

/// How long a download continues after a stream thread last asked for it, in nanoseconds. After that, the task has
/// presumably moved.
const FORGOTTEN_NS: u64 = 60_000_000_000;
/// How long a download may make no progress, in nanoseconds. After that, the task restores from its changelogs.
const MAX_STALL_NS: u64 = 30_000_000_000;
/// How long tasks skip snapshots after a download has stalled, in nanoseconds. The store is assumed to be unavailable.
const BACKOFF_NS: u64 = 60_000_000_000;
/// How long a closing instance waits for cancelled calls to the snapshot store.
const END_WAIT: Duration = Duration::from_secs(5);

/// An instance's snapshot totals, for its metrics.
#[derive(Debug, Default)]
pub(crate) struct SnapshotTotals {
    pub(crate) saved_bytes: AtomicU64,
    pub(crate) loaded_bytes: AtomicU64,
    pub(crate) save_failures: AtomicU64,
    pub(crate) load_failures: AtomicU64,
    /// The time of the oldest of the running tasks' latest snapshots, in milliseconds since the Unix epoch; 0 if a task
    /// has none.
    pub(crate) oldest_ms: AtomicI64,
}

impl SnapshotTotals {
    pub(crate) fn until_ms(&self) -> Option<i64> {
        Some(self.oldest_ms.load(Relaxed)).filter(|oldest_ms| *oldest_ms > 0)
    }
}

/// Saves and downloads the snapshots of an instance.
pub(crate) struct Snapshots {
    store: Arc<dyn SnapshotStore>,
    application_id: String,
    directory: Arc<StateDirectory>,
    stop: Arc<AtomicBool>,
    loading: Mutex<BTreeMap<TaskId, Loading>>,
    /// When a stalled download was last abandoned, in nanoseconds; 0 if never.
    abandoned_ns: AtomicU64,
    pub(crate) totals: Arc<SnapshotTotals>,
    /// Declared last, so that it is dropped after the other fields. Each thread holds the entire struct.
    _alive: Sender<()>,
}

/// The state of a task's snapshot download.
enum Loading {
    /// The download is in progress.
    UnderWay(Arc<TransferActivity>),
    /// The download succeeded or failed at this time (nanoseconds). The task opens whatever state is there.
    Over(u64),
}

/// When a snapshot was last asked for and when its download last made progress, in nanoseconds.
#[derive(Debug)]
struct TransferActivity {
    requested_ns: AtomicU64,
    moved_ns: AtomicU64,
}

impl TransferActivity {
    fn new(now_ns: u64) -> Self {
        TransferActivity {
            requested_ns: AtomicU64::new(now_ns),
            moved_ns: AtomicU64::new(now_ns),
        }
    }

    fn is_forgotten(&self) -> bool {
        Clock::now_ns().saturating_sub(self.requested_ns.load(Relaxed)) > FORGOTTEN_NS
    }

    fn is_silent(&self) -> bool {
        Clock::now_ns().saturating_sub(self.moved_ns.load(Relaxed)) > MAX_STALL_NS
    }
}

/// A handle that stops the snapshot threads.
pub(crate) struct SnapshotsEnd {
    snapshots: Arc<Snapshots>,
    gone: Receiver<()>,
}

impl SnapshotsEnd {
    /// Cancels the calls in progress and waits briefly for them to return.
    pub(crate) fn end(self) {
        self.snapshots.stop.store(true, Relaxed);
        drop(self.snapshots);
        if self.gone.recv_timeout(END_WAIT) == Err(std::sync::mpsc::RecvTimeoutError::Timeout) {
            tracing::warn!(
                "the snapshot store is not responding; the call continues in the background and keeps the state \
                 directory locked"
            );
        }
    }
}

impl Snapshots {
    pub(crate) fn new(
        store: Arc<dyn SnapshotStore>,
        application_id: String,
        directory: Arc<StateDirectory>,
        totals: Arc<SnapshotTotals>,
    ) -> (Arc<Self>, SnapshotsEnd) {
        let (alive, gone) = channel();
        let snapshots = Arc::new(Snapshots {
            store,
            application_id,
            directory,
            stop: Arc::default(),
            loading: Mutex::default(),
            abandoned_ns: AtomicU64::new(0),
            totals,
            _alive: alive,
        });
        let end = SnapshotsEnd {
            snapshots: Arc::clone(&snapshots),
            gone,
        };
        (snapshots, end)
    }

    fn owner(&self, task: TaskId) -> SnapshotOwner {
        SnapshotOwner {
            application_id: self.application_id.clone(),
            task,
        }
    }

    fn loading(&self) -> std::sync::MutexGuard<'_, BTreeMap<TaskId, Loading>> {
        lock(&self.loading)
    }

    /// Returns whether a task's state is being downloaded. Starts a download if there is no local state.
    fn bring(self: &Arc<Self>, task: TaskId, changelogs: &[(String, ChangelogFacts)], now_ms: i64) -> bool {
        let mut loading = self.loading();
        let now_ns = Clock::now_ns();
        match loading.get(&task) {
            Some(Loading::UnderWay(heard)) => {
                heard.requested_ns.store(now_ns, Relaxed);
                return !heard.is_silent();
            }
            Some(Loading::Over(since_ns)) if now_ns.saturating_sub(*since_ns) < FORGOTTEN_NS => return false,
            _ => {}
        }
        let abandoned_ns = self.abandoned_ns.load(Relaxed);
        if abandoned_ns > 0 && now_ns.saturating_sub(abandoned_ns) < BACKOFF_NS {
            return false;
        }
        // The directory is busy or broken. Opening the state will report that.
        let Ok(Some(incoming)) = self.directory.incoming(&task.to_string()) else {
            return false;
        };
        let wanted = SnapshotWanted {
            owner: self.owner(task),
            changelogs: changelogs.to_vec(),
            now_ms,
        };
        let heard = Arc::new(TransferActivity::new(now_ns));
        let (this, hears) = (Arc::clone(self), Arc::clone(&heard));
        let work = move || {
            this.load(&wanted, incoming, &hears);
            match hears.is_forgotten() {
                true => this.loading().remove(&wanted.owner.task),
                false => this.loading().insert(wanted.owner.task, Loading::Over(Clock::now_ns())),
            };
        };
        let thread = std::thread::Builder::new().name(format!("snapshot-{task}"));
        match thread.spawn(work) {
            Ok(_) => drop(loading.insert(task, Loading::UnderWay(heard))),
            Err(error) => {
                tracing::warn!(
                    task_id = %task, %error,
                    "failed to start the snapshot download thread; restoring from the changelogs"
                );
                return false;
            }
        }
        true
    }

    fn load(&self, wanted: &SnapshotWanted, incoming: IncomingState, heard: &TransferActivity) {
        let task = wanted.owner.task;
        let is_wanted = || !heard.is_forgotten() && !self.stop.load(Relaxed);
        let goes_on = || {
            hooks::reach("during-snapshot-load");
            is_wanted() && !heard.is_silent()
        };
        let moved = |bytes| {
            heard.moved_ns.store(Clock::now_ns(), Relaxed);
            self.totals.loaded_bytes.fetch_add(bytes, Relaxed);
        };
        let started_ns = Clock::now_ns();
        let loaded = guarded(|| {
            self.store
                .load(wanted, incoming.folder(), Transfer::new(&goes_on, &moved))
        });
        // The changelogs do not reveal a snapshot from before a restore if they are all source topics.
        let restored_ms = LastRestore::of(&self.directory).map(|last| last.restored_ms);
        let is_current =
            |loaded: &LoadedSnapshot| restored_ms <= loaded.stores.iter().map(|mark| mark.metadata.applied_at_ms).max();
        let kept = match loaded.map(|loaded| loaded.filter(is_current)) {
            Ok(Some(LoadedSnapshot {
                fetched_bytes,
                bytes,
                stores,
            })) => {
                let took_ms = (Clock::now_ns() - started_ns) / 1_000_000;
                let accepted = incoming.accept();
                if accepted.is_ok() {
                    let positions: Vec<_> = stores
                        .iter()
                        .map(|mark| (&mark.store, mark.metadata.position))
                        .collect();
                    tracing::info!(
                        task_id = %task, bytes, fetched_bytes, took_ms, ?positions,
                        "restoring the task from a snapshot"
                    );
                }
                accepted
            }
            Ok(None) => {
                tracing::info!(task_id = %task, "found no usable snapshot; restoring from the changelogs");
                incoming.discard()
            }
            // The downloaded files are kept for the next attempt.
            Err(error) if !is_wanted() => {
                tracing::debug!(task_id = %task, %error, "cancelled the snapshot download");
                Ok(())
            }
            Err(error) => {
                let silent = heard.is_silent();
                if silent {
                    self.abandoned_ns.store(Clock::now_ns(), Relaxed);
                }
                self.totals.load_failures.fetch_add(1, Relaxed);
                tracing::warn!(
                    task_id = %task, %error, silent,
                    "failed to download a snapshot; restoring from the changelogs"
                );
                incoming.discard()
            }
        };
        if let Err(error) = kept {
            tracing::warn!(
                task_id = %task, %error,
                "failed to use the downloaded snapshot; restoring from the changelogs"
            );
        }
    }
}

/// Catches panics, because the snapshot store may be application code.
fn guarded<T>(call: impl FnOnce() -> Result<T, streams_state::BoxError>) -> Result<T, streams_state::BoxError> {
    catch_user(call).unwrap_or_else(|panic| Err(format!("the snapshot store panicked: {panic}").into()))
}

/// Opens the task states of an instance.
pub(crate) struct Opener {
    pub(crate) directory: Arc<StateDirectory>,
    pub(crate) snapshots: Option<Arc<Snapshots>>,
}

impl StateOpener for Opener {
    fn open(&self, task: TaskId, specs: Vec<StoreSpec>) -> Result<TaskState, StateError> {
        if specs.is_empty() {
            return TaskState::in_memory(&task.to_string(), specs);
        }
        let state = TaskState::open(&self.directory, &task.to_string(), specs)?;
        if let Some(snapshots) = &self.snapshots {
            let mut loading = snapshots.loading();
            if matches!(loading.get(&task), Some(Loading::Over(_))) {
                loading.remove(&task);
            }
        }
        Ok(state)
    }

    fn open_all(&self, tasks: Vec<(TaskId, Vec<StoreSpec>)>) -> BTreeMap<TaskId, Result<TaskState, StateError>> {
        super::parallel::open_all(self, tasks)
    }

    fn bring(&self, task: TaskId, specs: &[StoreSpec], changelogs: &[(String, ChangelogFacts)], now_ms: i64) -> bool {
        let snapshots = self.snapshots.as_ref();
        let on_disk = specs.iter().any(|spec| spec.persistent);
        on_disk && snapshots.is_some_and(|snapshots| snapshots.bring(task, changelogs, now_ms))
    }

    fn refuse_brought(&self, task: TaskId) -> Result<(), StateError> {
        if let Some(snapshots) = &self.snapshots {
            snapshots.loading().insert(task, Loading::Over(Clock::now_ns()));
        }
        self.directory.remove_task(&task.to_string())
    }
}
