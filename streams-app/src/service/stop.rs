//! Turns SIGTERM and Ctrl-C into a graceful stop with a deadline.

use std::sync::{Arc, Condvar, Mutex, MutexGuard, Once, OnceLock, PoisonError, Weak};
use std::time::{Duration, Instant};

use streams_core::kafka::{StopSignal, StopSignals, exit_now};
use streams_dsl::KafkaStreams;

use crate::error::{AppError, Exit};

/// How long after the deadline the main thread may still report the timeout itself.
const MARGIN: Duration = Duration::from_secs(2);

/// Handles signals until it is dropped.
pub(crate) struct Stop {
    shared: Arc<Shared>,
    _signals: StopSignals,
}

struct Shared {
    state: Mutex<State>,
    changed: Condvar,
    timeout: Duration,
    began: OnceLock<Instant>,
    logs_json: bool,
    drained: Once,
}

#[derive(Default)]
struct State {
    is_requested: bool,
    is_finished: bool,
    instance: Weak<KafkaStreams>,
}

impl Stop {
    pub(super) fn on_signals(timeout: Duration, logs_json: bool) -> Result<Self, AppError> {
        let failed = |error| AppError::new(Exit::Unavailable, format!("cannot handle signals: {error}"));
        let shared = Arc::new(Shared {
            state: Mutex::default(),
            changed: Condvar::new(),
            timeout,
            began: OnceLock::new(),
            logs_json,
            drained: Once::new(),
        });
        let (for_signals, for_deadline) = (Arc::clone(&shared), Arc::clone(&shared));
        let stop = Stop {
            shared,
            _signals: StopSignals::listen(move |signal| for_signals.on_signal(signal)).map_err(failed)?,
        };
        let thread = std::thread::Builder::new().name("stop".to_owned());
        thread.spawn(move || for_deadline.enforce()).map_err(failed)?;
        Ok(stop)
    }

    pub(crate) fn is_requested(&self) -> bool {
        self.shared.lock().is_requested
    }

    /// Waits up to `timeout` for a signal, and returns whether one has arrived.
    pub(crate) fn wait(&self, timeout: Duration) -> bool {
        self.shared.wait(timeout, |state| state.is_requested).is_requested
    }

    /// Makes a signal close `streams`, even while its start blocks. Fails if a signal has already arrived.
    pub(super) fn closes(&self, streams: &Arc<KafkaStreams>) -> Result<(), AppError> {
        let mut state = self.shared.lock();
        state.instance = Arc::downgrade(streams);
        match state.is_requested {
            true => Err(AppError::failed("stopped by a signal during start-up")),
            false => Ok(()),
        }
    }

    /// Closes `streams`, and returns whether that completed in time.
    pub(super) fn close(&self, streams: &KafkaStreams) -> bool {
        self.shared.close(streams)
    }

    /// Returns the time that remains for stopping. The first call or signal starts the clock.
    pub(super) fn time_left(&self) -> Duration {
        self.shared.time_left()
    }

    pub(super) fn timed_out(&self) -> AppError {
        self.shared.timed_out()
    }

    /// Cancels the deadline.
    pub(super) fn finish(&self) {
        self.shared.lock().is_finished = true;
        self.shared.changed.notify_all();
    }
}

impl Drop for Stop {
    fn drop(&mut self) {
        self.finish();
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn wait(&self, timeout: Duration, until: impl Fn(&State) -> bool) -> MutexGuard<'_, State> {
        let waited = self.changed.wait_timeout_while(self.lock(), timeout, |it| !until(it));
        waited.unwrap_or_else(PoisonError::into_inner).0
    }

    #[allow(clippy::disallowed_methods, reason = "the deadline of the process")]
    fn time_left(&self) -> Duration {
        let began = self.began.get_or_init(Instant::now);
        self.timeout.saturating_sub(began.elapsed())
    }

    /// The signal's thread and the main thread both call this. Neither closes the instance while the other drains it.
    fn close(&self, streams: &KafkaStreams) -> bool {
        self.drained
            .call_once(|| streams.drain_for_rollback(self.time_left() / 2));
        streams.close(self.time_left())
    }

    fn timed_out(&self) -> AppError {
        let seconds = self.timeout.as_secs();
        let message = format!(
            "the application did not stop within {seconds} s (--stop-timeout); it will repeat uncommitted work after the next start"
        );
        AppError::new(Exit::Interrupted, message)
    }

    fn on_signal(&self, signal: StopSignal) {
        let was_requested = std::mem::replace(&mut self.lock().is_requested, true);
        self.changed.notify_all();
        // Supervisors can send SIGTERM twice: to the process and to its group.
        if was_requested && signal == StopSignal::Interrupt {
            self.exit(&AppError::new(Exit::Interrupted, "interrupted by a second Ctrl-C"));
        }
    }

    /// Closes the instance after a signal, and ends the process if the main thread does not finish in time.
    fn enforce(&self) {
        let state = self.wait(Duration::MAX, |state| state.is_requested || state.is_finished);
        if state.is_finished {
            return;
        }
        let instance = state.instance.upgrade();
        drop(state);
        tracing::info!("received a stop signal; committing and leaving the group");
        if let Some(streams) = instance {
            self.close(&streams);
        }
        let is_finished = self.wait(self.time_left() + MARGIN, |it| it.is_finished).is_finished;
        if !is_finished {
            self.exit(&self.timed_out());
        }
    }

    fn exit(&self, error: &AppError) {
        error.print(self.logs_json);
        exit_if_interrupted(error);
    }
}

/// Ends the process without running RocksDB's static destructors, which could crash the threads that are still working.
pub(crate) fn exit_if_interrupted(error: &AppError) {
    if error.exit() == Exit::Interrupted {
        exit_now(Exit::Interrupted as i32);
    }
}
