//! Temporarily retains the in-memory stores of revoked standby tasks. A streams group's coordinator may revoke a
//! standby in one heartbeat and assign its task to any thread of the process in a later one.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use streams_state::{MemoryStores, TaskState};

use crate::TaskId;

/// How long they are retained, in milliseconds. A task moves within a few heartbeats, which are 5 s apart by default.
pub(in crate::runtime) const KEPT_MS: i64 = 30_000;

/// The stores of former standbys, shared by the stream threads of a process. They hold no lease, so they block no
/// thread. The task's next owner compares them with the changelogs, like state on disk.
///
/// ```
/// # use std::sync::Arc;
/// # use streams_core::runtime::RetainedStores;
/// // One for the `CoreParts` of all threads of a process.
/// let kept = Arc::new(RetainedStores::default());
/// # drop(kept);
/// ```
#[derive(Debug, Default)]
pub struct RetainedStores {
    by_task: Mutex<BTreeMap<TaskId, Kept>>,
    /// Whether anything may be retained. Written under the lock and read without it, because every thread checks in
    /// every round and there is usually nothing.
    has_any: AtomicBool,
}

#[derive(Debug)]
struct Kept {
    stores: MemoryStores,
    /// The time of the first expiry check that saw these stores, in milliseconds since the Unix epoch.
    since_ms: Option<i64>,
}

impl RetainedStores {
    /// Retains a task's in-memory stores. Call it before closing the state, so that a thread waiting for the lease
    /// finds them.
    pub(in crate::runtime) fn keep(&self, task: TaskId, state: &TaskState) {
        if let Some(stores) = state.memory_stores() {
            let mut kept = self.lock();
            kept.insert(task, Kept { stores, since_ms: None });
            self.has_any.store(true, Ordering::Relaxed);
        }
    }

    /// Moves the task's retained stores into a newly opened state.
    pub(in crate::runtime) fn give(&self, task: TaskId, state: &mut TaskState) {
        let kept = self.lock().remove(&task);
        if let Some(kept) = kept {
            tracing::info!(task_id = %task, "reusing the in-memory stores of the revoked standby task");
            state.go_on_with(kept.stores);
        }
    }

    /// Drops the stores that no thread has taken in time.
    pub(in crate::runtime) fn expire(&self, now_ms: i64) {
        if !self.has_any.load(Ordering::Relaxed) {
            return;
        }
        let mut kept = self.lock();
        let is_over = |kept: &mut Kept| now_ms - *kept.since_ms.get_or_insert(now_ms) >= KEPT_MS;
        let over = kept
            .iter_mut()
            .filter_map(|(task, kept)| is_over(kept).then_some(*task));
        let over: Vec<TaskId> = over.collect();
        let gone: Vec<Kept> = over.iter().filter_map(|task| kept.remove(task)).collect();
        self.has_any.store(!kept.is_empty(), Ordering::Relaxed);
        // Freeing a large store is slow, and the other threads check here in every round.
        drop(kept);
        drop(gone);
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<TaskId, Kept>> {
        self.by_task.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
