//! Queries of uncommitted state, which a stream thread serves between loop iterations.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::SyncSender;
use std::sync::{Mutex, OnceLock};

use streams_state::StorePage;

use crate::TaskId;
use crate::kafka::consumer::WakeHandle;
use crate::kafka::shell::sync::lock;
use crate::query::{QueryError, StoreRequest};
use crate::runtime::StreamThreadCore;

/// The maximum number of queries queued for one stream thread.
const MAX_WAITING: usize = 1_000;

pub(crate) type QueryOutcome = Option<Result<StorePage, QueryError>>;

/// A query of uncommitted state.
pub(crate) struct QueuedQuery {
    pub(crate) task: TaskId,
    pub(crate) request: StoreRequest,
    /// Receives `None` if the thread does not own the task.
    pub(crate) answer: SyncSender<QueryOutcome>,
}

/// The queries queued for one stream thread. While there are none, the thread only checks a flag once per iteration.
#[derive(Default)]
pub(crate) struct QueryQueue {
    any: AtomicBool,
    waiting: Mutex<Vec<QueuedQuery>>,
    wake: OnceLock<WakeHandle>,
}

impl QueryQueue {
    /// Sets the handle that wakes the thread while it waits for records.
    pub(crate) fn wake_by(&self, handle: WakeHandle) {
        let _ = self.wake.set(handle);
    }

    pub(crate) fn push(&self, query: QueuedQuery) {
        let mut waiting = lock(&self.waiting);
        if waiting.len() < MAX_WAITING {
            // A query that is not queued is dropped, which its caller notices immediately.
            waiting.push(query);
        }
        drop(waiting);
        self.any.store(true, Ordering::Release);
        if let Some(wake) = self.wake.get() {
            wake.wake();
        }
    }

    /// Serves the queued queries. The stream thread calls this between iterations.
    pub(crate) fn serve(&self, core: &mut StreamThreadCore) {
        if !self.any.load(Ordering::Relaxed) || !self.any.swap(false, Ordering::Acquire) {
            return;
        }
        let waiting = std::mem::take(&mut *lock(&self.waiting));
        for query in waiting {
            // The caller may have stopped waiting.
            let _ = query.answer.try_send(core.query(query.task, &query.request));
        }
    }
}
