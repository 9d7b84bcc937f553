//! Named points at which a test can pause, fail or kill the process. Requires the feature `test-hooks`.
//!
//! Set `STREAMS_TEST_HOOKS=point=action[@n][,…]` to trigger on the n-th hit (default 1). `action` is `abort` (exits
//! immediately, like SIGKILL), `pause` (until the file named by `STREAMS_TEST_HOOKS_GO_ON` exists, or else
//! indefinitely) or `fail` (the step fails permanently). `STREAMS_TEST_CLOCK_MS` is added to the wall clock.

use super::clock::Clock;

/// The hook points, in the order of a commit and a task's lifecycle.
#[cfg(feature = "test-hooks")]
pub(crate) const POINTS: [&str; 13] = [
    "after-flush-before-offsets",
    "after-offsets-sent-before-commit",
    "after-commit-before-apply",
    "after-apply",
    "during-restore",
    "during-revoke",
    "after-send",
    "before-acknowledge",
    // Around the OffsetCommit request of the non-transactional guarantees.
    "before-offsets",
    "during-offsets",
    "after-offsets",
    // Each time a snapshot store checks for cancellation, which is at least between files.
    "during-snapshot-save",
    "during-snapshot-load",
];

/// What a hook does.
#[cfg(feature = "test-hooks")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    Abort,
    Pause,
    Fail,
}

/// Triggers a hook point. Returns whether the step must fail.
#[cfg(feature = "test-hooks")]
pub(crate) fn reach(point: &str) -> bool {
    match armed::take(point) {
        None => false,
        Some(Action::Fail) => true,
        Some(Action::Abort) => std::process::abort(),
        Some(Action::Pause) => {
            tracing::info!(point, "paused at a test hook");
            let go_on = std::env::var_os("STREAMS_TEST_HOOKS_GO_ON").map(std::path::PathBuf::from);
            while !go_on.as_ref().is_some_and(|file| file.exists()) {
                std::thread::park_timeout(std::time::Duration::from_millis(20));
            }
            false
        }
    }
}

/// Returns the wall clock for decisions that must not depend on this host's clock being right.
pub(crate) fn wall_clock() -> Clock {
    let shift = cfg!(feature = "test-hooks").then(|| std::env::var("STREAMS_TEST_CLOCK_MS").ok()?.parse().ok());
    Clock::new().shifted(shift.flatten().unwrap_or(0))
}

/// Does nothing without the feature `test-hooks`.
#[cfg(not(feature = "test-hooks"))]
#[inline(always)]
pub(crate) fn reach(_point: &str) -> bool {
    false
}

#[cfg(feature = "test-hooks")]
mod armed {
    use std::sync::{Mutex, OnceLock, PoisonError};

    use super::Action;

    struct Armed {
        point: String,
        action: Action,
        left: u32,
    }

    fn parse(text: &str) -> Option<Armed> {
        let (point, rest) = text.split_once('=')?;
        if !super::POINTS.contains(&point) {
            tracing::error!(point, points = ?super::POINTS, "unknown test hook");
            return None;
        }
        let (action, count) = rest.split_once('@').unwrap_or((rest, "1"));
        let action = match action {
            "abort" => Action::Abort,
            "pause" => Action::Pause,
            "fail" => Action::Fail,
            _ => return None,
        };
        Some(Armed {
            point: point.to_owned(),
            action,
            left: count.parse().ok()?,
        })
    }

    pub(super) fn take(point: &str) -> Option<Action> {
        static ARMED: OnceLock<Mutex<Vec<Armed>>> = OnceLock::new();
        let armed = ARMED.get_or_init(|| {
            let text = std::env::var("STREAMS_TEST_HOOKS").unwrap_or_default();
            Mutex::new(text.split(',').filter_map(parse).collect())
        });
        let mut armed = armed.lock().unwrap_or_else(PoisonError::into_inner);
        let hook = armed.iter_mut().find(|hook| hook.point == point && hook.left > 0)?;
        hook.left -= 1;
        (hook.left == 0).then_some(hook.action)
    }
}
