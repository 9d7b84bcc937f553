//! A progress bar on standard error.

use std::io::{IsTerminal as _, Write as _};

/// Shows how far a step has come, and erases itself when it is dropped. Without a terminal, it writes a line for each tenth.
pub struct ProgressBar {
    step: String,
    is_terminal: bool,
    percent: Option<u64>,
}

impl ProgressBar {
    /// Creates a bar that is not shown until it is [set](Self::set).
    #[must_use]
    pub fn new(step: &str) -> Self {
        ProgressBar {
            step: crate::text::Printable(step).to_string(),
            is_terminal: std::io::stderr().is_terminal(),
            percent: None,
        }
    }

    /// Shows that `done` of `total` are done.
    pub fn set(&mut self, done: u64, total: u64) {
        let percent = done.min(total).saturating_mul(100) / total.max(1);
        let percent = if self.is_terminal { percent } else { percent / 10 * 10 };
        if self.percent.replace(percent) != Some(percent) {
            let (filled, step) = ("#".repeat(percent as usize * 30 / 100), &self.step);
            let (start, end) = if self.is_terminal { ("\r", "\x1b[K") } else { ("", "\n") };
            let _ = write!(std::io::stderr(), "{start}[{filled:<30}] {percent:>3} % {step}{end}");
        }
    }
}

impl Drop for ProgressBar {
    fn drop(&mut self) {
        if self.is_terminal && self.percent.is_some() {
            let _ = write!(std::io::stderr(), "\r\x1b[K");
        }
    }
}

/// Returns a function that shows one bar for each step.
pub fn progress_bars() -> impl FnMut(&crate::savepoint::Progress) {
    let (mut step, mut bar) = ("", ProgressBar::new(""));
    move |progress| {
        if step != progress.step {
            (step, bar) = (progress.step, ProgressBar::new(progress.step));
        }
        if progress.total > 0 {
            bar.set(progress.done, progress.total);
        }
    }
}
