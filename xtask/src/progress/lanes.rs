//! Runs stages of tests side by side, and ends with one line of totals.

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::process::{ExitCode, ExitStatus};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use super::totals::Totals;
use super::{Outcome, RocksDb, Stage, run_stage, shown, summary, watched, with_ticks};
use crate::cargo::{Invocation, Priority};

/// How often the first lane's output is passed on.
const FOLLOW: Duration = Duration::from_millis(100);

/// Stages that run one after the other.
pub(crate) struct Lane {
    pub(crate) stages: Vec<Stage>,
    pub(crate) priority: Priority,
}

/// Runs the lanes concurrently. After a failure, no further stage starts. Cargo locks the target directory while it compiles, so
/// the tests should be compiled before.
pub(crate) fn run(title: &str, lanes: &[Lane], target_dir: &Path, start: Instant) -> Result<ExitCode> {
    fs::create_dir_all(target_dir).with_context(|| format!("cannot create {}", target_dir.display()))?;
    let run = &Run {
        title,
        target_dir,
        has_failed: AtomicBool::new(false),
        totals: Mutex::default(),
    };
    let mut outcomes = Vec::new();
    thread::scope(|scope| {
        let mut threads = Vec::new();
        for (number, lane) in lanes.iter().enumerate() {
            threads.push(scope.spawn(move || run.lane(number, lane)));
        }
        for thread in threads {
            outcomes.extend(thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        }
    });
    eprint!("{}", summary(title, &outcomes, start.elapsed()));
    let has_failed = run.has_failed.load(Ordering::Relaxed);
    eprintln!(
        "{title}: {} in {}: {}; {} of {} stages passed",
        if has_failed { "FAILED" } else { "passed" },
        shown(start.elapsed()),
        run.totals.lock().unwrap_or_else(PoisonError::into_inner),
        outcomes
            .iter()
            .filter(|(_, outcome)| matches!(outcome, Outcome::Passed(_)))
            .count(),
        outcomes.len()
    );
    Ok(ExitCode::from(u8::from(has_failed)))
}

struct Run<'a> {
    title: &'a str,
    target_dir: &'a Path,
    has_failed: AtomicBool,
    totals: Mutex<Totals>,
}

impl Run<'_> {
    fn lane<'l>(&self, number: usize, lane: &'l Lane) -> Vec<(&'l str, Outcome)> {
        let mut outcomes = Vec::new();
        for stage in &lane.stages {
            let outcome = if self.has_failed.load(Ordering::Relaxed) {
                Outcome::NotRun
            } else {
                run_stage(self.title, stage, &|call| self.call(call, number, lane.priority))
            };
            self.has_failed
                .fetch_or(matches!(outcome, Outcome::Failed(..)), Ordering::Relaxed);
            outcomes.push((stage.name.as_str(), outcome));
        }
        outcomes
    }

    /// Runs one call. The first lane prints its output as it appears, and the others when the call exits.
    ///
    /// Long logs are often cut to their end, which should show why a test failed. So a call that passes after another has
    /// failed prints nothing, and the error of a call that fails has the tests' messages.
    fn call(&self, call: &Invocation, lane: usize, priority: Priority) -> Result<()> {
        let log = self.target_dir.join(format!("lane-{}-{lane}.log", std::process::id()));
        let work = || call.status_logged(&log, priority);
        let status = if lane == 0 {
            watched(call, self.target_dir, || following(&log, work))?
        } else {
            with_ticks(&call.shown(), &RocksDb::new(self.target_dir), work)?
        };
        let output = fs::read(&log).with_context(|| format!("cannot read {}", log.display()))?;
        let output = String::from_utf8_lossy(&output);
        fs::remove_file(&log).with_context(|| format!("cannot remove {}", log.display()))?;
        self.totals
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .add_output(&output);
        if lane > 0 && !(status.success() && self.has_failed.load(Ordering::Relaxed)) {
            eprint!("\n    {}\n{output}", call.shown());
        }
        let failures = &output[output.find("\nfailures:\n").unwrap_or(output.len())..];
        ensure!(status.success(), "`{}` ended with {status}{failures}", call.shown());
        Ok(())
    }
}

/// Prints everything that `work` writes to the file `log`, while it runs.
fn following(log: &Path, work: impl FnOnce() -> Result<ExitStatus> + Send) -> Result<ExitStatus> {
    File::create(log).with_context(|| format!("cannot create {}", log.display()))?;
    let mut file = File::open(log)?;
    thread::scope(|scope| {
        let worker = scope.spawn(work);
        let mut is_finished = false;
        while !is_finished {
            thread::sleep(FOLLOW);
            is_finished = worker.is_finished();
            io::copy(&mut file, &mut io::stdout())?;
        }
        worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_in_any_lane_fails_the_run() -> Result<()> {
        let target = std::env::temp_dir().join(format!("xtask-lanes-{}", std::process::id()));
        for (arguments, code) in [
            (["--version", "--version"], ExitCode::SUCCESS),
            (["--version", "--no-such-option"], ExitCode::FAILURE),
            (["--no-such-option", "--version"], ExitCode::FAILURE),
        ] {
            let lanes = arguments.map(|argument| Lane {
                stages: vec![Stage::cargo("cargo", Invocation::new([argument]))],
                priority: Priority::Low,
            });
            assert_eq!(run("t", &lanes, &target, Instant::now())?, code);
        }
        Ok(fs::remove_dir_all(target)?)
    }
}
