//! Runs the stages of a command, shows their progress and duration, and prints a summary.

// The progress display needs wall-clock time; nothing else in xtask reads a clock.
#![allow(clippy::disallowed_methods)]

pub(crate) mod bar;
mod rocksdb;

use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};

pub(crate) use self::rocksdb::RocksDb;
use crate::cargo::Invocation;

/// The interval between progress messages of a long step.
const TICK: Duration = Duration::from_secs(60);

/// One step of a command.
pub(crate) struct Stage {
    /// The short name shown in the summary.
    pub(crate) name: String,
    /// The work to run.
    pub(crate) work: Work,
}

/// The work of a stage.
pub(crate) enum Work {
    /// One or more calls of cargo, one after the other.
    Cargo(Vec<Invocation>),
    /// A check inside xtask.
    Check(fn() -> Result<()>),
    /// A stage that is skipped because a program or data set is missing; the message specifies which.
    Absent(String),
}

impl Stage {
    /// Creates a stage that calls cargo once.
    pub(crate) fn cargo(name: impl Into<String>, call: Invocation) -> Self {
        Self {
            name: name.into(),
            work: Work::Cargo(vec![call]),
        }
    }

    /// Creates a stage that calls cargo several times.
    pub(crate) fn cargo_each(name: impl Into<String>, calls: Vec<Invocation>) -> Self {
        Self {
            name: name.into(),
            work: Work::Cargo(calls),
        }
    }

    /// Creates a stage that runs a function of xtask.
    pub(crate) fn check(name: impl Into<String>, check: fn() -> Result<()>) -> Self {
        Self {
            name: name.into(),
            work: Work::Check(check),
        }
    }

    /// Creates a stage that cannot run on this host, for the given reason.
    pub(crate) fn absent(name: impl Into<String>, why: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            work: Work::Absent(why.into()),
        }
    }

    /// Returns the calls of cargo in this stage.
    pub(crate) fn calls(&self) -> &[Invocation] {
        match &self.work {
            Work::Cargo(calls) => calls,
            Work::Check(_) | Work::Absent(_) => &[],
        }
    }
}

enum Outcome {
    Passed(Duration),
    Failed(Duration, String),
    Absent(String),
    NotRun,
}

/// The effect of a failed stage on later stages.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OnFailure {
    /// Skip them, because they are more expensive and would add little information.
    Stop,
    /// Run them, because they are independent.
    GoOn,
}

/// Runs the stages in order, then prints the summary.
pub(crate) fn run(title: &str, stages: &[Stage], target_dir: &Path, on_failure: OnFailure) -> Result<ExitCode> {
    run_with_background(title, stages, &[], target_dir, on_failure)
}

/// Like [`run`], while the stages of `background` use the CPU time that the others leave. Cargo locks the target directory while it
/// compiles, so they should only run what is compiled.
pub(crate) fn run_with_background(
    title: &str,
    stages: &[Stage],
    background: &[Stage],
    target_dir: &Path,
    on_failure: OnFailure,
) -> Result<ExitCode> {
    let (start, failed) = (Instant::now(), AtomicBool::new(false));
    let in_order = |stages: &[Stage], run_call: &dyn Fn(&Invocation) -> Result<()>| {
        let one = |stage: &Stage| {
            if failed.load(Ordering::Relaxed) && on_failure == OnFailure::Stop {
                return Outcome::NotRun;
            }
            let outcome = run_stage(title, stage, run_call);
            failed.fetch_or(matches!(outcome, Outcome::Failed(..)), Ordering::Relaxed);
            outcome
        };
        stages.iter().map(one).collect::<Vec<_>>()
    };
    let (first, second) = thread::scope(|scope| {
        let second = scope.spawn(|| in_order(background, &|call| run_in_background(call, target_dir, &failed)));
        (in_order(stages, &|call| run_call(call, target_dir)), second.join())
    });
    let second = second.unwrap_or_else(|panic| std::panic::resume_unwind(panic));
    let beside: Vec<_> = background
        .iter()
        .map(|stage| format!("meanwhile: {}", stage.name))
        .collect();
    let names = stages.iter().map(|stage| &stage.name).chain(&beside);
    let outcomes: Vec<_> = names.map(String::as_str).zip(first.into_iter().chain(second)).collect();
    eprint!("{}", summary(title, &outcomes, start.elapsed()));
    Ok(ExitCode::from(u8::from(failed.into_inner())))
}

fn run_stage(title: &str, stage: &Stage, run_call: &dyn Fn(&Invocation) -> Result<()>) -> Outcome {
    eprintln!("\n==> {title}: {}", stage.name);
    let start = Instant::now();
    let result = match &stage.work {
        Work::Absent(why) => return Outcome::Absent(why.clone()),
        Work::Check(check) => check(),
        Work::Cargo(calls) => calls.iter().try_for_each(run_call),
    };
    let took = start.elapsed();
    match result {
        Ok(()) => {
            eprintln!("<== {title}: {} passed in {}", stage.name, shown(took));
            Outcome::Passed(took)
        }
        Err(error) => {
            eprintln!("<== {title}: {} FAILED after {}: {error:#}", stage.name, shown(took));
            Outcome::Failed(took, format!("{error:#}"))
        }
    }
}

/// Runs one call of cargo; its output passes through.
pub(crate) fn run_call(call: &Invocation, target_dir: &Path) -> Result<()> {
    eprintln!("    {}", call.shown());
    let watch = RocksDb::new(target_dir);
    if call.needs_cpp() && !watch.is_compiled() && crate::cargo::ROCKSDB_ENV.get().is_none() {
        eprintln!("    {}", RocksDb::ESTIMATE);
    }
    let status = with_ticks(&call.shown(), &watch, || call.status())?;
    if !status.success() {
        anyhow::bail!("`{}` ended with {status}", call.shown());
    }
    if let Err(error) = watch.keep(&crate::cargo::cache_dir()) {
        eprintln!("    cannot keep RocksDB for other projects, which will compile it again: {error}");
    }
    Ok(())
}

/// Runs one call of cargo at the lowest priority, and prints its output when it exits.
///
/// Long logs are often cut to their end, which should show why a test failed. So a call that passes after another has
/// failed prints nothing, and the error of a call that fails has the tests' messages.
fn run_in_background(call: &Invocation, target_dir: &Path, another_has_failed: &AtomicBool) -> Result<()> {
    std::fs::create_dir_all(target_dir).with_context(|| format!("cannot create {}", target_dir.display()))?;
    let log = target_dir.join(format!("background-{}.log", std::process::id()));
    let status = with_ticks(&call.shown(), &RocksDb::new(target_dir), || {
        call.status_in_background(&log)
    })?;
    let output = std::fs::read(&log).with_context(|| format!("cannot read {}", log.display()))?;
    let output = String::from_utf8_lossy(&output);
    if !status.success() || !another_has_failed.load(Ordering::Relaxed) {
        eprint!("\n    {}\n{output}", call.shown());
    }
    std::fs::remove_file(&log).with_context(|| format!("cannot remove {}", log.display()))?;
    let failures = &output[output.find("\nfailures:\n").unwrap_or(output.len())..];
    anyhow::ensure!(status.success(), "`{}` ended with {status}{failures}", call.shown());
    Ok(())
}

/// Runs `work` while another thread prints the elapsed time every minute.
fn with_ticks<T>(what: &str, watch: &RocksDb, work: impl FnOnce() -> T) -> T {
    thread::scope(|scope| {
        let (done, waiting) = mpsc::channel::<()>();
        scope.spawn(move || {
            let start = Instant::now();
            let mut objects = watch.objects();
            while waiting.recv_timeout(TICK) == Err(RecvTimeoutError::Timeout) {
                let before = std::mem::replace(&mut objects, watch.objects());
                let state = watch.shown(before, objects);
                eprintln!("    ... {} so far{state}: {what}", shown(start.elapsed()));
            }
        });
        let result = work();
        drop(done);
        result
    })
}

fn summary(title: &str, outcomes: &[(&str, Outcome)], total: Duration) -> String {
    let width = outcomes.iter().map(|(name, _)| name.chars().count()).max().unwrap_or(0);
    let mut text = format!("\n{title}\n");
    for (name, outcome) in outcomes {
        let (time, word) = match outcome {
            Outcome::Passed(took) => (Some(*took), "passed".to_owned()),
            Outcome::Failed(took, why) => (Some(*took), format!("FAILED   {why}")),
            Outcome::Absent(why) => (None, format!("absent   {why}")),
            Outcome::NotRun => (None, "not run".to_owned()),
        };
        text.push_str(&format!(
            "  {name:width$}  {:>9}  {word}\n",
            time.map(shown).unwrap_or_default()
        ));
    }
    text.push_str(&format!("  {:width$}  {:>9}\n", "total", shown(total)));
    text
}

/// Formats a duration: `0.4 s`, `12 s`, `3 min 20 s`.
pub(crate) fn shown(took: Duration) -> String {
    let seconds = took.as_secs();
    match seconds {
        0..10 => format!("{:.1} s", took.as_secs_f64()),
        10..60 => format!("{seconds} s"),
        _ => format!("{} min {} s", seconds / 60, seconds % 60),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_call_that_fails_in_the_background_fails_the_run() -> Result<()> {
        let target = std::env::temp_dir().join(format!("xtask-background-{}", std::process::id()));
        for (argument, code) in [
            ("--version", ExitCode::SUCCESS),
            ("--no-such-option", ExitCode::FAILURE),
        ] {
            let background = [Stage::cargo("cargo", Invocation::new([argument]))];
            let fine = [Stage::check("fine", || Ok(()))];
            assert_eq!(
                run_with_background("t", &fine, &background, &target, OnFailure::Stop)?,
                code
            );
        }
        Ok(std::fs::remove_dir_all(target)?)
    }

    #[test]
    fn durations_are_formatted_compactly() {
        assert_eq!(shown(Duration::from_millis(440)), "0.4 s");
        assert_eq!(shown(Duration::from_secs(59)), "59 s");
        assert_eq!(shown(Duration::from_secs(200)), "3 min 20 s");
    }

    #[test]
    fn the_summary_names_the_failure_and_what_did_not_run() {
        let outcomes = [
            ("first", Outcome::Passed(Duration::from_secs(1))),
            (
                "second",
                Outcome::Failed(Duration::from_secs(2), "`cargo test` ended with 101".to_owned()),
            ),
            ("third", Outcome::NotRun),
        ];
        let text = summary("test", &outcomes, Duration::from_secs(3));
        assert!(
            text.contains("second      2.0 s  FAILED   `cargo test` ended with 101"),
            "{text}"
        );
        assert!(text.contains("third              not run"), "{text}");
        assert!(text.contains("total       3.0 s"), "{text}");
    }

    #[test]
    fn a_failed_stage_stops_the_run() -> Result<()> {
        let fail = Stage::check("fails", || anyhow::bail!("on purpose"));
        let never = Stage::check("never", || std::process::exit(3));
        assert_eq!(
            run("title", &[fail, never], Path::new("target"), OnFailure::Stop)?,
            ExitCode::FAILURE
        );
        Ok(())
    }

    #[test]
    fn a_stage_that_passes_is_a_success() -> Result<()> {
        assert_eq!(
            run(
                "title",
                &[Stage::check("passes", || Ok(()))],
                Path::new("target"),
                OnFailure::Stop
            )?,
            ExitCode::SUCCESS
        );
        Ok(())
    }
}
