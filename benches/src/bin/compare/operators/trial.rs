//! One program's run of a row.

use std::fs;
use std::process::Stdio;
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};

use super::rows::{JAVA_WARM_UP, ROWS, Row};
use crate::bench::{Bench, Program};
use crate::digest::{Digest, Output};
use crate::process::{PATIENCE, Process};
use crate::run::{Entry, Run};

/// The event time after which windows close as fast as they open.
const STEADY_MS: u64 = 15_000;
/// A peer gets 10 N records only if its cost at N predicts at most this CPU time for them.
const AFFORDABLE_S: f64 = 6.0;

/// The CPU time per record.
#[derive(Clone, Copy)]
pub(super) struct Cost {
    pub(super) at_n_us: f64,
    pub(super) at_ten_n_us: Option<f64>,
}

impl Cost {
    pub(super) fn growth(self) -> Option<f64> {
        Some(self.at_ten_n_us? / self.at_n_us)
    }

    pub(super) fn last_us(self) -> f64 {
        self.at_ten_n_us.unwrap_or(self.at_n_us)
    }
}

/// The last backlog of a trial.
#[derive(Clone, Copy)]
pub(super) enum Extent {
    N,
    TenN,
    WhileAffordable,
}

/// An application that has processed its input and closed its windows, and still runs.
pub(super) struct Trial<'a> {
    run: Run<'a>,
    output: Output,
    digest: Digest,
    pub(super) cost: Cost,
    /// Whether the warm-up reached the steady state, which it does not with a small `--scale`.
    pub(super) is_steady: bool,
}

impl<'a> Trial<'a> {
    /// Returns `None` if the program lacks the row, as an older baseline may.
    pub(super) fn run(
        bench: &'a Bench,
        row: &Row,
        entry: &'a Entry,
        extent: Extent,
        jvm: &mut Jvm,
    ) -> Result<Option<Self>> {
        let java = match entry.program {
            Program::Java(_) => Some(jvm.warm_process(bench)?),
            _ => None,
        };
        let (records, steady) = (
            bench.options.scaled(row.records),
            STEADY_MS / row.shape.step_ms.unsigned_abs(),
        );
        let warm_up = steady.clamp(records, 10 * records);
        let mut run = Run::new(bench, entry)?;
        let dead_letters = format!("{}.dead", run.id);
        bench.create_topic(&dead_letters, 1, &[])?;
        run.write(warm_up)?;
        match java {
            Some(process) => start_in_jvm(&mut run, process)?,
            None if start_rust(&mut run)? => {}
            None => return Ok(None),
        }
        run.settle()?;
        let at_n_us = run.cpu_us_of(records)?;
        let continues = match extent {
            Extent::N => false,
            Extent::TenN => true,
            Extent::WhileAffordable => at_n_us * 10.0 * records as f64 <= AFFORDABLE_S * 1e6,
        };
        let at_ten_n_us = continues.then(|| run.cpu_us_of(10 * records)).transpose()?;
        run.writer.transaction(|writer| run.generator.close(writer))?;
        run.settle()?;
        ensure!(run.is_empty(&dead_letters)?, "{} has dropped records", entry.name);
        let digest = run.digest(row.output)?;
        ensure!(digest.items > 0, "{} wrote no output", entry.name);
        Ok(Some(Trial {
            run,
            output: row.output,
            digest,
            cost: Cost { at_n_us, at_ten_n_us },
            is_steady: warm_up >= steady,
        }))
    }

    pub(super) fn entry(&self) -> &'a Entry {
        self.run.entry
    }

    /// Fails unless the outputs are equal. A program may only have paused, so they are read again before that.
    pub(super) fn compare(&mut self, other: &mut Trial<'_>) -> Result<()> {
        for _ in 0..2 {
            if self.digest != other.digest {
                thread::sleep(Duration::from_secs(1));
                self.digest = self.run.digest(self.output)?;
                other.digest = other.run.digest(other.output)?;
            }
        }
        let names = format!("{} and {}", self.entry().name, other.entry().name);
        ensure!(
            self.digest == other.digest,
            "the outputs of {names} differ: {:?}, {:?}",
            self.digest,
            other.digest
        );
        Ok(())
    }

    /// Stops the application, and deletes its topics. A JVM is kept for the next row.
    pub(super) fn end(mut self, jvm: &mut Jvm) -> Result<()> {
        if matches!(self.entry().program, Program::Java(_)) {
            let mut process = self.run.take_process().context("the JVM is not running")?;
            process.send_line(&format!("stop {}", self.run.id))?;
            process.wait_for_line(PATIENCE, |line| line.strip_prefix("STOPPED ") == Some(&self.run.id))?;
            jvm.idle = Some(process);
        }
        Ok(())
    }
}

/// Returns `false` if the program lacks the row.
fn start_rust(run: &mut Run<'_>) -> Result<bool> {
    let process = run.start()?;
    match process.wait_until_running() {
        Ok(()) => Ok(true),
        Err(_) if fs::read_to_string(&process.log)?.contains("has no row") => Ok(false),
        Err(error) => Err(error),
    }
}

fn start_in_jvm(run: &mut Run<'_>, mut process: Process) -> Result<()> {
    let (id, topics, state) = (&run.id, &run.generator, run.state.display());
    process.send_line(&format!(
        "start {} {id} {} {} {} {state}",
        run.entry.mode, topics.input, run.output, topics.second
    ))?;
    process.wait_for_line(PATIENCE, |line| line.strip_prefix("RUNNING ") == Some(id))?;
    run.use_process(process);
    Ok(())
}

/// The JVM that runs all Java rows. A trial that fails kills it, and the next row starts another.
#[derive(Default)]
pub(super) struct Jvm {
    idle: Option<Process>,
    starts: u32,
}

impl Jvm {
    fn warm_process(&mut self, bench: &Bench) -> Result<Process> {
        if self.idle.is_none() {
            self.starts += 1;
            let mut command = bench.command(&Program::Java(&[]), "operators")?;
            let log = bench.work.join(format!("state/operators-java-{}.log", self.starts));
            self.idle
                .insert(Process::start(command.stdin(Stdio::piped()), &log)?)
                .wait_until_running()?;
            for row in ROWS.iter().filter(|row| JAVA_WARM_UP.contains(&row.name)) {
                let entry = super::ours(bench, row).on("Java", Program::Java(&[]));
                let Some(trial) = Trial::run(bench, row, &entry, Extent::TenN, self)? else {
                    bail!("Java has no row {}", row.name);
                };
                trial.end(self)?;
            }
        }
        self.idle.take().context("the JVM is not running")
    }
}
