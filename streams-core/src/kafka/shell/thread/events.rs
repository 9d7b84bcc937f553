//! The messages between a stream thread and its instance.

use crate::kafka::shell::sync::lock;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::Sender;

use super::query_queue::QueryQueue;
use crate::TaskId;
use crate::error::ProcessResult;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::state::State;
use crate::metrics::TaskActivity;
use crate::restore::StorePosition;
use crate::runtime::{CoreStatus, RestoreProgress, ThreadFailureAction};

/// An event for the instance's supervisor.
#[derive(Debug)]
pub(crate) enum ThreadEvent {
    /// The thread's externally visible state has changed.
    State { thread: usize, state: State },
    /// The thread has exited, either normally or with an error that needs an action.
    Ended {
        thread: usize,
        reaction: Option<ThreadFailureAction>,
    },
    /// The group wants every instance to stop.
    ShutdownApplication { detail: String },
    /// The application requests another thread. The reply is its name, or `None` if the instance is not running.
    Add {
        answer: Sender<ProcessResult<Option<String>>>,
    },
    /// The application requests that a thread be removed. `caller` is the name of the requesting thread.
    Remove {
        caller: Option<String>,
        answer: Sender<Removal>,
    },
    /// The threads were told to stop. Check whether all have exited.
    Stopping,
}

/// The progress of a thread's removal.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Removal {
    /// There is no thread to remove.
    NoThread,
    /// This thread was told to stop.
    Told(String),
    /// The thread has exited.
    Gone,
}

/// The state that a thread shares with the instance.
#[derive(Default)]
pub(crate) struct Shared {
    pub(crate) stop: AtomicBool,
    /// How long the caller waits for the thread to stop, in milliseconds; 0 if unspecified.
    stop_within_ms: AtomicU64,
    /// When the thread last polled, in nanoseconds of its clock; 0 before it starts.
    polled_ns: AtomicU64,
    /// When the group evicts the thread unless it reports that it is alive, in nanoseconds of its clock; 0 before it
    /// starts.
    lost_at_ns: AtomicU64,
    /// Queries of uncommitted state.
    pub(crate) query_queue: QueryQueue,
    /// When the running tasks were last sampled, in nanoseconds of the clock, and their activity.
    pub(crate) activity: Mutex<(u64, BTreeMap<TaskId, TaskActivity>)>,
    status: Mutex<Option<CoreStatus>>,
    restores: Mutex<BTreeMap<TaskId, RestoreProgress>>,
    stores: Mutex<BTreeMap<TaskId, Vec<StorePosition>>>,
}

impl Shared {
    /// Tells the thread to stop within `within_ms` milliseconds.
    pub(crate) fn stop_within(&self, within_ms: u64) {
        self.stop_within_ms.store(within_ms, Ordering::Relaxed);
        self.stop.store(true, Ordering::Relaxed);
    }

    /// Returns the shutdown timeout in milliseconds, if one was specified.
    pub(super) fn within_ms(&self) -> Option<i64> {
        let within_ms = self.stop_within_ms.load(Ordering::Relaxed);
        (within_ms > 0).then(|| i64::try_from(within_ms).unwrap_or(i64::MAX))
    }

    /// Records a poll.
    pub(super) fn polled(&self, now_ns: u64) {
        self.polled_ns.store(now_ns.max(1), Ordering::Relaxed);
    }

    /// Returns the seconds since the last poll.
    pub(crate) fn silent_seconds(&self) -> f64 {
        match self.polled_ns.load(Ordering::Relaxed) {
            0 => 0.0,
            polled_ns => std::time::Duration::from_nanos(Clock::now_ns().saturating_sub(polled_ns)).as_secs_f64(),
        }
    }

    /// Records that the thread is alive and must report again within `most_ms` milliseconds.
    pub(super) fn alive_for(&self, most_ms: i64) {
        let most_ns = u64::try_from(most_ms).unwrap_or(0).saturating_mul(1_000_000);
        self.lost_at_ns
            .store(Clock::now_ns().saturating_add(most_ns), Ordering::Relaxed);
    }

    /// Returns whether that report is overdue. A stuck thread cannot report this itself, and its last status looks
    /// healthy.
    pub(crate) fn is_stuck(&self) -> bool {
        (1..=Clock::now_ns()).contains(&self.lost_at_ns.load(Ordering::Relaxed))
    }

    pub(crate) fn restores(&self) -> BTreeMap<TaskId, RestoreProgress> {
        lock(&self.restores).clone()
    }

    pub(crate) fn stores(&self) -> BTreeMap<TaskId, Vec<StorePosition>> {
        lock(&self.stores).clone()
    }

    pub(super) fn set_stores(&self, stores: BTreeMap<TaskId, Vec<StorePosition>>) {
        *lock(&self.stores) = stores;
    }

    pub(super) fn set_status(&self, status: CoreStatus) {
        *lock(&self.status) = Some(status);
    }

    pub(super) fn set_restores(&self, restores: BTreeMap<TaskId, RestoreProgress>) {
        *lock(&self.restores) = restores;
    }

    pub(crate) fn status(&self) -> Option<CoreStatus> {
        lock(&self.status).clone()
    }
}
