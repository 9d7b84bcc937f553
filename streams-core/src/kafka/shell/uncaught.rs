//! Calls the application's uncaught exception handler on the failing stream thread, as in Java.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

use super::failures::RecentFailures;
use crate::error::Error;
use crate::runtime::{FailureLog, StreamThreadCore, StreamThreadExceptionResponse, ThreadFailureAction};
use crate::text::Abridged;

/// The delay before a thread is replaced whose processor could not be initialized during an outage, in milliseconds.
const OUTAGE_BACKOFF_MS: i64 = 5_000;

/// A handler for errors that end a stream thread, run on it. Java: `StreamsUncaughtExceptionHandler` (KIP-671).
pub type UncaughtExceptionHandler = Box<dyn Fn(&Error) -> StreamThreadExceptionResponse + Send + Sync>;

/// The handler and this client's failure history.
#[derive(Default)]
pub(super) struct Uncaught {
    handler: Mutex<Option<UncaughtExceptionHandler>>,
    log: Mutex<FailureLog>,
    pub(super) recent: RecentFailures,
    replacements: AtomicU64,
}

impl Uncaught {
    pub(super) fn set(&self, handler: UncaughtExceptionHandler) {
        *self.handler.lock().unwrap_or_else(PoisonError::into_inner) = Some(handler);
    }

    /// Returns the number of threads that failed and were due to be replaced.
    pub(super) fn replacements(&self) -> u64 {
        self.replacements.load(Ordering::Relaxed)
    }

    /// Resets the failure counts of punctuators that have succeeded in a thread's tasks.
    pub(super) fn note_punctuations(&self, core: &StreamThreadCore) {
        // Nothing is counted before the first replacement, so a healthy client never takes the lock.
        if self.replacements() > 0 {
            let mut log = self.log.lock().unwrap_or_else(PoisonError::into_inner);
            log.note_punctuations(core);
        }
    }

    /// Returns the action for a failure of the global thread. Without a handler, the client stops.
    pub(super) fn react(&self, thread: usize, error: Box<Error>, now_ms: i64) -> ThreadFailureAction {
        self.react_to(thread, None, error, now_ms)
    }

    /// Like [`react`](Self::react), for a stream thread with its core.
    pub(super) fn react_to(
        &self,
        thread: usize,
        core: Option<&StreamThreadCore>,
        error: Box<Error>,
        now_ms: i64,
    ) -> ThreadFailureAction {
        self.recent.thread_ended(thread, &error, now_ms);
        if crate::external::take_outage().is_some() {
            let after_ms = OUTAGE_BACKOFF_MS;
            self.replacements.fetch_add(1, Ordering::Relaxed);
            tracing::warn!(error = %Abridged(&error), after_ms, "an external system failed while a task started; replacing the stream thread");
            return ThreadFailureAction::Replace { after_ms, error };
        }
        let answer = {
            let handler = self.handler.lock().unwrap_or_else(PoisonError::into_inner);
            let ask = || handler.as_ref().map(|handler| handler(&error)).unwrap_or_default();
            catch_unwind(AssertUnwindSafe(ask)).unwrap_or_else(|panic| {
                let message = crate::error::panic_message(&*panic);
                tracing::error!(
                    message,
                    "the uncaught exception handler panicked; shutting down the client"
                );
                StreamThreadExceptionResponse::ShutdownClient
            })
        };
        let mut log = self.log.lock().unwrap_or_else(PoisonError::into_inner);
        let reaction = log.react_to(thread, core, error, answer, now_ms);
        match &reaction {
            ThreadFailureAction::Replace { after_ms, error } => {
                self.replacements.fetch_add(1, Ordering::Relaxed);
                tracing::error!(error = %Abridged(&error), after_ms, "the stream thread failed; replacing it");
            }
            ThreadFailureAction::ShutdownClient(error) => {
                tracing::error!(error = %Abridged(&error), ?answer, "the stream thread failed; shutting down the client");
            }
            ThreadFailureAction::ShutdownApplication(error) => {
                tracing::error!(error = %Abridged(&error), "the stream thread failed; requesting a shutdown of all instances");
            }
        }
        reaction
    }
}
