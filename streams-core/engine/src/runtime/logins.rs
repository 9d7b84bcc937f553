//! Bounds how long a client's logins may keep failing. One failed login means little, because a broker that stops closes
//! its connections at any point, and the client reconnects.

use super::core::StreamThreadCore;
use crate::error::{Error, ProcessResult};

/// The time since which logins keep failing, in milliseconds since the Unix epoch.
#[derive(Debug, Default)]
pub struct LoginWatch(Option<i64>);

impl LoginWatch {
    /// Records whether logins keep failing now, and why.
    ///
    /// # Errors
    /// Fails once they have been failing for `timeout_ms`.
    pub fn observe(&mut self, failure: Option<&str>, now_ms: i64, timeout_ms: i64) -> ProcessResult {
        let Some(failure) = failure else {
            if self.0.take().is_some() {
                tracing::info!("authentication is succeeding again");
            }
            return Ok(());
        };
        if self.0.is_none() {
            tracing::warn!(
                failure,
                "authentication keeps failing; the thread will stop after task.timeout.ms"
            );
        }
        let waited_ms = now_ms - *self.0.get_or_insert(now_ms);
        if waited_ms < timeout_ms {
            return Ok(());
        }
        Err(Box::new(Error::Timeout {
            what: format!("authentication ({failure}; check this client's credentials)"),
            waited_ms,
            setting: "task.timeout.ms",
        }))
    }

    pub(super) fn is_failing(&self) -> bool {
        self.0.is_some()
    }
}

impl StreamThreadCore {
    /// Reports whether the logins of the thread's clients keep failing, and why. The thread is not ready while they do.
    ///
    /// # Errors
    /// Fails once they have been failing for `task.timeout.ms`.
    pub fn on_logins(&mut self, failure: Option<&str>, now_ms: i64) -> ProcessResult {
        self.logins.observe(failure, now_ms, self.settings.task_timeout_ms)
    }
}
