//! One attempt, from its start to its result, panic or timeout.

use std::any::Any;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use super::{Call, CallRunner, CallTimedOut, millis};
use crate::BoxError;
use crate::error::catch_user;

/// How long to wait for a runner's call beyond its timeout. The runner enforces the timeout, because the core's clock
/// dates from the turn in which the call started, but blocking user code would keep the runner's timers from firing.
const OVERDUE_LIMIT_MS: i64 = 30_000;

pub(crate) struct Running {
    call: Call,
    timeout: Duration,
    pub(crate) began_ms: i64,
    pub(crate) deadline_ms: i64,
}

impl Running {
    pub(crate) fn start(
        make: impl FnOnce() -> Call,
        timeout: Duration,
        runner: Option<&dyn CallRunner>,
        now_ms: i64,
    ) -> Self {
        let call = catch_user(|| match runner {
            Some(runner) => runner.start(Box::new(make), timeout),
            None => make(),
        });
        let overdue_ms = runner.map_or(0, |_| OVERDUE_LIMIT_MS);
        Running {
            call: call.unwrap_or_else(failed),
            timeout,
            began_ms: now_ms,
            deadline_ms: now_ms.saturating_add(millis(timeout)).saturating_add(overdue_ms),
        }
    }

    /// Returns the call's outcome, or `None` if it is still running. An available result counts, however late it is
    /// polled.
    pub(crate) fn ended(
        &mut self,
        runner: Option<&dyn CallRunner>,
        now_ms: i64,
    ) -> Option<Result<Box<dyn Any + Send>, BoxError>> {
        let mut context = Context::from_waker(runner.map_or(Waker::noop(), |runner| runner.waker()));
        match catch_user(|| self.call.as_mut().poll(&mut context)) {
            Ok(Poll::Ready(ended)) => Some(ended),
            Ok(Poll::Pending) if now_ms < self.deadline_ms => None,
            Ok(Poll::Pending) => Some(Err(CallTimedOut { timeout: self.timeout }.into())),
            Err(panic) => Some(Err(panic)),
        }
    }
}

/// Creates a call that failed to start.
pub(crate) fn failed(error: BoxError) -> Call {
    Box::pin(std::future::ready(Err(error)))
}
