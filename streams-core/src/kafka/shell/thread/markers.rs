//! A thread that detects when a commit's markers are written, so that the next transaction begins neither too early nor
//! too late; see `runtime/commit/adaptive.rs`. On any failure here, the core falls back to an estimate.

use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;
use std::time::Duration;

use crate::kafka::consumer::WakeHandle;
use crate::kafka::group::TransactionWatch;
use crate::runtime::WATCHED_MARKERS_MS;
use streams_core_client::deadline::Deadline;

/// The pause before the first request. Markers take longer than this, and each request costs the broker work.
const FIRST_PAUSE: Duration = Duration::from_micros(700);
/// The pause after a failed request, in milliseconds.
const REST_MS: u64 = 10_000;

/// The stream thread's handle to the watcher.
pub(crate) struct MarkersWatch {
    questions: Sender<()>,
    /// Whether the markers are written, or the reason that this is unknown.
    answers: Receiver<Result<bool, String>>,
    is_requested: bool,
    rest: Deadline,
}

impl MarkersWatch {
    /// Starts the thread, if possible. It exits when this handle is dropped and any request in flight has returned.
    pub(crate) fn start(name: &str, mut watch: TransactionWatch, wake: WakeHandle) -> Option<Self> {
        Self::with_check(name, move || watch.is_committing(), move || wake.wake())
    }

    /// Calls `wake` with each result.
    fn with_check(
        name: &str,
        mut is_committing: impl FnMut() -> Result<bool, String> + Send + 'static,
        wake: impl Fn() + Send + 'static,
    ) -> Option<Self> {
        let ((questions, asked), (answered, answers)) = (mpsc::channel(), mpsc::channel());
        let work = move || {
            while asked.recv().is_ok() && answered.send(are_written(&mut is_committing)).is_ok() {
                wake();
            }
        };
        thread::Builder::new()
            .name(format!("{name}-markers"))
            .spawn(work)
            .ok()?;
        Some(MarkersWatch {
            questions,
            answers,
            is_requested: false,
            rest: Deadline::after_ms(0),
        })
    }

    /// Requests a check and returns whether a result will follow. None does while the previous one is outstanding, so a
    /// hanging coordinator is waited for only once.
    pub(crate) fn request_check(&mut self) -> bool {
        let asks = !self.is_requested && self.rest.has_passed() && self.questions.send(()).is_ok();
        self.is_requested |= asks;
        asks
    }

    /// Returns the result if it has arrived: whether the markers are known to be written.
    pub(crate) fn take_result(&mut self) -> Option<bool> {
        let answer = self.answers.try_recv().ok()?;
        self.is_requested = false;
        Some(answer.unwrap_or_else(|reason| {
            tracing::debug!(
                reason,
                "failed to query the transaction state; temporarily estimating when commit markers are written"
            );
            self.rest = Deadline::after_ms(REST_MS);
            false
        }))
    }
}

#[allow(
    clippy::disallowed_methods,
    reason = "a pause between questions to another machine: no condition to wait for"
)]
fn are_written(is_committing: &mut impl FnMut() -> Result<bool, String>) -> Result<bool, String> {
    let (end, mut pause) = (Deadline::after_ms(WATCHED_MARKERS_MS.unsigned_abs()), FIRST_PAUSE);
    loop {
        thread::sleep(pause);
        let are_written = !is_committing()?;
        if are_written || end.has_passed() {
            return Ok(are_written);
        }
        pause += pause / 4;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: Duration = Duration::from_secs(60);

    /// Returns a watcher, a channel for its coordinator's responses, and a channel of its wake-ups.
    fn watch() -> (MarkersWatch, Sender<Result<bool, String>>, Receiver<()>) {
        let ((coordinator, said), (wake, woken)) = (mpsc::channel(), mpsc::channel());
        let is_committing = move || said.recv().unwrap_or(Ok(true));
        let watch = MarkersWatch::with_check("test", is_committing, move || wake.send(()).unwrap());
        (watch.unwrap(), coordinator, woken)
    }

    #[test]
    fn no_answer_is_promised_while_the_last_is_missing() {
        let (mut watch, coordinator, woken) = watch();
        assert!(watch.request_check());
        assert_eq!((watch.take_result(), watch.request_check()), (None, false));
        coordinator.send(Ok(false)).unwrap();
        woken.recv_timeout(LIMIT).unwrap();
        assert_eq!((watch.take_result(), watch.take_result()), (Some(true), None));
        assert!(watch.request_check());
    }

    #[test]
    fn a_coordinator_that_can_not_be_asked_is_left_alone() {
        let (mut watch, coordinator, woken) = watch();
        coordinator.send(Err("too old".to_owned())).unwrap();
        assert!(watch.request_check());
        woken.recv_timeout(LIMIT).unwrap();
        assert_eq!((watch.take_result(), watch.request_check()), (Some(false), false));
    }

    #[test]
    fn markers_that_are_never_written_cost_few_questions() {
        let mut questions = 0;
        let mut is_committing = || {
            questions += 1;
            Ok(true)
        };
        assert_eq!(are_written(&mut is_committing), Ok(false));
        assert!((1..=14).contains(&questions), "{questions}");
    }
}
