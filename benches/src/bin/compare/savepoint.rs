//! Savepoints of 1 and 10 million keys: their cost against a restore from the changelog, and their effect on alerts.

use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use crate::alerts;
use crate::bench::{Bench, remove_directory};
use crate::input::Shape;
use crate::process::{Process, finish};
use crate::run::Run;
use crate::suites::{USAGE, rust};

const PATIENCE: Duration = Duration::from_secs(1_800);

pub(crate) struct Cost {
    seconds: f64,
    peak_mib: f64,
    /// The records and the size.
    pub(crate) size: String,
}

/// A command of the peer that saves or restores an application.
pub(crate) struct Job {
    command: Command,
    log: std::path::PathBuf,
}

impl Job {
    pub(crate) fn new(run: &Run<'_>, job: &str) -> Result<Self> {
        let mut command = run.command(&run.state)?;
        command
            .env("SAVEPOINT_JOB", job)
            .env("SAVEPOINT_LOCATION", run.state.with_extension("savepoints"));
        let log = run.state.with_extension("job");
        Ok(Job { command, log })
    }

    pub(crate) fn run(&mut self) -> Result<Cost> {
        let (started, mut process) = (Instant::now(), Process::start(&mut self.command, &self.log)?);
        let line = process.wait_for_line(PATIENCE, |line| line.starts_with("DONE "))?;
        Ok(Cost {
            seconds: started.elapsed().as_secs_f64(),
            peak_mib: process.peak_mib()?,
            size: line.replace("DONE ", ""),
        })
    }
}

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    alerts::warm_up(bench)?;
    for keys in [1_000_000, 10_000_000].map(|keys| bench.options.scaled(keys)) {
        let entry = rust(bench, "sum", Shape { keys, ..USAGE });
        let mut run = Run::new(bench, &entry)?;
        finish(Command::new(bench.program("peer")).args([
            "changelog",
            &run.id,
            &run.generator.input,
            &keys.to_string(),
        ]))?;
        for round in 0..bench.options.rounds {
            if round > 0 {
                run.stop()?;
            }
            let plain_s = restore_from_changelog(&mut run)?;
            run.measure(1_000)?;
            let saving = Job::new(&run, "save")?.run()?;
            let restoring = Job::new(&run, &format!("{}-copy{round}", run.id))?.run()?;
            ensure!(saving.size == restoring.size, "another savepoint was restored");
            print!("{keys} keys ({}): changelog {plain_s:.1} s", saving.size);
            for (name, Cost { seconds, peak_mib, .. }) in [("save", saving), ("restore", restoring)] {
                print!(
                    "; {name} {seconds:.1} s ({:.2} times), {peak_mib:.0} MiB",
                    seconds / plain_s
                );
            }
            println!();
        }
        compare_alerts(bench, &run)?;
        remove_directory(&run.state.with_extension("savepoints"))?;
    }
    Ok(())
}

/// Returns the seconds from a start with an empty disk until the tasks run.
fn restore_from_changelog(run: &mut Run<'_>) -> Result<f64> {
    remove_directory(&run.state)?;
    let started = Instant::now();
    run.start()?.wait_for_line(PATIENCE, |line| {
        line.starts_with("STATE RUNNING") && !line.contains("restored=0")
    })?;
    Ok(started.elapsed().as_secs_f64())
}

/// Measures a live metering service alone, and while it and the large application are saved in turns without a break.
fn compare_alerts(bench: &Bench, large: &Run<'_>) -> Result<()> {
    let entry = alerts::entry(bench);
    println!(
        "alerts alone: {}",
        alerts::one(bench, &entry, alerts::ALERTS, 30, || {})?
    );
    let mut live = Run::new(bench, &entry)?;
    alerts::subscribe(&mut live, alerts::ALERTS)?;
    live.start()?.wait_until_running()?;
    let (mut jobs, is_over) = (
        [Job::new(large, "save")?, Job::new(&live, "save")?],
        AtomicBool::new(false),
    );
    std::thread::scope(|scope| {
        let saver = scope.spawn(|| {
            while !is_over.load(Ordering::Relaxed) {
                for job in &mut jobs {
                    job.run()?;
                }
            }
            anyhow::Ok(())
        });
        let figures = alerts::under_load(&mut live, alerts::ALERTS, bench.options.scaled(30), || {});
        is_over.store(true, Ordering::Relaxed);
        saver.join().ok().context("saving panicked")??;
        println!("alerts while saving: {}", figures?);
        Ok(())
    })
}
