//! Reports restore events to a listener, and measures restore speed.

use super::{ChangelogReader, Running, StorePosition};
use crate::TaskId;

/// The approximate window over which the restore rate is measured, in milliseconds.
const WINDOW_MS: i64 = 2_000;
/// How often restore progress is logged, in milliseconds.
const LOG_INTERVAL_MS: i64 = 10_000;

/// The events of a store's restore, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RestoreEvent {
    /// The restore starts at the store's position.
    Start {
        /// The store and its starting position.
        at: StorePosition,
    },
    /// Records were applied.
    Batch {
        /// The store and its current position.
        at: StorePosition,
        /// How many.
        records: u64,
    },
    /// The store is restored.
    End {
        /// The store and its position.
        at: StorePosition,
    },
    /// The restore ended early: the task was revoked, or the restore failed and will resume from its saved progress.
    Suspended {
        /// The store and its position.
        at: StorePosition,
    },
}

/// How fast a restore gets on.
#[derive(Debug)]
pub(super) struct Speed {
    since_ms: i64,
    offsets: u64,
    per_second: u64,
    logged_ms: i64,
}

impl Speed {
    pub(super) fn since(now_ms: i64) -> Self {
        Speed {
            since_ms: now_ms,
            offsets: 0,
            per_second: 0,
            logged_ms: now_ms,
        }
    }

    /// Records the total number of offsets passed.
    pub(super) fn moved(&mut self, now_ms: i64, offsets: u64) {
        let passed_ms = u64::try_from(now_ms - self.since_ms).unwrap_or(0);
        if passed_ms == 0 {
            return;
        }
        let speed = offsets.saturating_sub(self.offsets).saturating_mul(1_000) / passed_ms;
        if now_ms - self.since_ms >= WINDOW_MS {
            (self.since_ms, self.offsets, self.per_second) = (now_ms, offsets, speed);
        } else if self.offsets == 0 {
            // The first window is not over yet.
            self.per_second = speed;
        }
    }

    /// Offsets in a second.
    pub(super) fn per_second(&self) -> u64 {
        self.per_second
    }

    fn is_log_due(&mut self, now_ms: i64) -> bool {
        let due = now_ms - self.logged_ms >= LOG_INTERVAL_MS;
        if due {
            self.logged_ms = now_ms;
        }
        due
    }
}

impl Running {
    /// The number of offsets read, over all changelogs.
    fn passed(&self) -> u64 {
        let parts = self.parts.iter().zip(&self.job.changelogs);
        let passed = parts.map(|(part, changelog)| part.position.saturating_sub(changelog.from));
        passed.map(|offsets| u64::try_from(offsets).unwrap_or(0)).sum()
    }

    pub(super) fn restore_starts(&self) -> Vec<(TaskId, RestoreEvent)> {
        if self.job.standby {
            return Vec::new();
        }
        let start = |at| (self.job.task, RestoreEvent::Start { at });
        self.positions().map(start).collect()
    }

    pub(super) fn measure(&mut self, now_ms: i64) {
        let passed = self.passed();
        self.speed.moved(now_ms, passed);
        if self.speed.is_log_due(now_ms) {
            let progress = self.progress();
            tracing::info!(
                task_id = %self.job.task, restored = progress.restored, remaining = progress.remaining,
                per_second = progress.per_second, left_ms = progress.left_ms, waiting = progress.waiting,
                "restoring task"
            );
        }
    }
}

impl ChangelogReader {
    /// Enables the collection of restore events.
    pub fn tell_restores(&mut self) {
        self.reports_restores = true;
    }

    /// Returns the restore events since the last call, in order. Excludes standbys.
    pub fn take_restore_events(&mut self) -> Vec<(TaskId, RestoreEvent)> {
        std::mem::take(&mut self.restore_events)
    }
}

#[cfg(test)]
mod tests {
    use super::Speed;

    #[test]
    fn the_speed_is_that_of_the_last_seconds() {
        let mut speed = Speed::since(0);
        speed.moved(0, 5);
        assert_eq!(speed.per_second(), 0);
        speed.moved(500, 500);
        assert_eq!(speed.per_second(), 1_000);
        speed.moved(2_000, 2_000);
        speed.moved(4_000, 12_000);
        assert_eq!(speed.per_second(), 5_000);
        speed.moved(5_000, 12_000);
        assert_eq!(speed.per_second(), 5_000, "a window is not over");
        speed.moved(14_000, 12_000);
        assert_eq!(speed.per_second(), 0);
    }
}
