//! A timestamped event log, on standard output and in a file.

use std::fmt::Display;
use std::fs::File;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Condvar, Mutex, PoisonError};
use std::time::{Duration, Instant};

/// The clock of a round.
pub(crate) struct Timeline {
    started: Instant,
    folder: PathBuf,
    file: Mutex<File>,
    over: AtomicBool,
    ended: Condvar,
}

#[allow(clippy::disallowed_methods, reason = "the times of what real processes do")]
fn now() -> Instant {
    Instant::now()
}

impl Timeline {
    /// Starts the timeline, and creates `timeline.log` in `folder`.
    pub(crate) fn begin(folder: &Path) -> Self {
        Timeline {
            started: now(),
            folder: folder.to_owned(),
            file: Mutex::new(File::create(folder.join("timeline.log")).unwrap()),
            over: AtomicBool::new(false),
            ended: Condvar::new(),
        }
    }

    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    pub(crate) fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    /// Logs an event with its time.
    pub(crate) fn log(&self, what: impl Display) {
        let line = format!("{:7.1} s  {what}", self.elapsed().as_secs_f64());
        println!("{line}");
        // Ignore a write error, because the line was printed.
        let _ = writeln!(self.file.lock().unwrap_or_else(PoisonError::into_inner), "{line}");
    }

    /// Lets time pass; `false` = the faults are over, because something failed.
    pub(crate) fn pass(&self, time: Duration) -> bool {
        let guard = self.file.lock().unwrap_or_else(PoisonError::into_inner);
        let goes_on = |_: &mut File| !self.over.load(Ordering::Relaxed);
        drop(self.ended.wait_timeout_while(guard, time, goes_on));
        !self.is_over()
    }

    /// Ends every wait.
    pub(crate) fn end(&self) {
        self.over.store(true, Ordering::Relaxed);
        let _guard = self.file.lock().unwrap_or_else(PoisonError::into_inner);
        self.ended.notify_all();
    }

    pub(crate) fn is_over(&self) -> bool {
        self.over.load(Ordering::Relaxed)
    }
}
