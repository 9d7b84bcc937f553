//! How far a task's input is confirmed to be processed, for operators that advance event time by the wall clock.

pub(crate) mod held;

use super::TaskContext;

#[derive(Default)]
pub(crate) struct InputProgress {
    /// How often the brokers are polled, in milliseconds; `None` if no operator of the task needs it.
    pub(crate) poll_interval_ms: Option<i64>,
    pub(crate) drained_at_ms: Option<i64>,
    pub(crate) holders: held::Holders,
}

/// Returns how many milliseconds the wall clock is ahead of the brokers' clock. Event time must not follow it that far.
pub fn clock_lead_ms(cx: &TaskContext) -> i64 {
    cx.source.clock_skew_ms.min(0).saturating_neg()
}

/// Makes the runtime update [`input_drained_at_ms`] every `interval_ms` milliseconds.
/// Each update costs the stream thread one `OffsetFetch` request and one `ListOffsets` request per broker.
pub fn track_input_progress(cx: &mut TaskContext, interval_ms: i64) {
    let current = cx.progress.poll_interval_ms.unwrap_or(i64::MAX);
    cx.progress.poll_interval_ms = Some(current.min(interval_ms));
}

/// Returns the latest wall-clock time (ms since the Unix epoch) for which the brokers have confirmed that no input is
/// waiting: every record that was then in this task's topics, or in any topic upstream of them, has been processed.
///
/// The time stops advancing during a backlog, while a broker is unreachable, and while an upstream task is blocked.
/// It is `None` until the first confirmation after [`track_input_progress`].
#[must_use]
pub fn input_drained_at_ms(cx: &TaskContext) -> Option<i64> {
    cx.progress.drained_at_ms
}
