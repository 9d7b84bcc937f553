//! Removes dormant state.

use super::closed_state::task_of;
use super::inner::Inner;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;

/// Removes the state of tasks that have moved away, `state.cleanup.delay.ms` after its last use, while the instance
/// runs.
pub(super) struct Cleaner {
    clock: Clock,
    delay_ms: i64,
    next_ms: i64,
}

impl Cleaner {
    /// Creates a cleaner that first runs one delay after startup, because the previous run's tasks are likely to
    /// return.
    pub(crate) fn new(delay_ms: i64) -> Self {
        let clock = Clock::new();
        let delay_ms = delay_ms.max(1);
        Cleaner {
            clock,
            delay_ms,
            next_ms: clock.now_ms().saturating_add(delay_ms),
        }
    }

    pub(super) fn clean(&mut self, inner: &Inner) {
        if *inner.state.borrow() == State::Running {
            self.clean_if_due(inner);
        }
    }

    /// Like [`clean`](Self::clean), in any state. The caller must have the state open that it needs.
    pub(super) fn clean_if_due(&mut self, inner: &Inner) {
        let now_ms = self.clock.now_ms();
        if now_ms < self.next_ms {
            return;
        }
        self.next_ms = now_ms.saturating_add(self.delay_ms);
        let directory = lock(&inner.running).directory.clone();
        match directory.map_or(Ok(Vec::new()), |directory| directory.clean_up(now_ms, self.delay_ms)) {
            Ok(removed) => {
                for task in removed.iter().filter_map(|path| task_of(path)) {
                    inner.moves.inventory.set_closed(task, 0);
                }
            }
            Err(error) => {
                tracing::warn!(%error, "failed to delete the local state of tasks that are no longer assigned")
            }
        }
    }
}
