//! One application with the generated state, from its loading to the check of its results.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::time::Instant;

use anyhow::{Result, ensure};

use super::disk::Volume;
use super::state::{State, Workload};
use super::traffic::{Access, FIRST_EVENTS, Traffic};
use crate::bench::{Bench, Program, remove_directory};
use crate::files;
use crate::restore::{RESTORE_LIMIT, restore};
use crate::run::{Entry, Run};

/// The cost of one backlog.
pub(super) struct Round {
    /// Elapsed time per record, until the commit.
    pub(super) elapsed_us: f64,
    /// CPU time per record, until the application is idle.
    pub(super) cpu_us: f64,
    pub(super) peak_mib: f64,
    pub(super) disk_mib: u64,
    /// The size of the files from before the round that compactions have replaced.
    pub(super) compacted_mib: u64,
}

/// One backlog on a slow disk. The model of the disk takes CPU time, so that is not measured.
pub(super) struct DiskRound {
    pub(super) records_per_s: f64,
    pub(super) reads_per_record: f64,
    pub(super) peak_mib: f64,
}

/// The records of the first backlog on a slow disk. Its rate gives the size of the next.
const FIRST_DISK_RECORDS: u64 = 1_000;
/// A backlog on a slow disk should take this long. Half as long counts.
const DISK_ROUND_S: f64 = 16.0;

pub(super) struct Loaded<'a> {
    pub(super) run: Run<'a>,
    traffic: Traffic,
    workload: Workload,
    /// The records of a round.
    records: u64,
}

impl<'a> Loaded<'a> {
    /// Loads the state, and then starts and warms up a new process, whose peak memory excludes the loading.
    pub(super) fn new(bench: &'a Bench, entry: &'a Entry, state: State, records: u64) -> Result<Self> {
        let (mut run, mut traffic) = (Run::new(bench, entry)?, Traffic::new(state));
        run.progress(&format!("generating {} rows", state.rows));
        if matches!(entry.program, Program::Flink) {
            load_file(&mut run, state)?;
        } else {
            traffic.write_first(&mut run)?;
            load_changelog(&mut run, state)?;
        }
        run.progress("restarting");
        let running = run
            .start()?
            .wait_for_line(RESTORE_LIMIT, |line| line.starts_with("STATE RUNNING"))?;
        run.process()?.wait_until_running()?;
        run.progress(&format!("{running}; warming up"));
        if state.workload == Workload::Final {
            traffic.fill_previous_window(&mut run, records)?;
        }
        traffic.write(&mut run, Access::Uniform, records / 2)?;
        run.wait_until_drained(records)?;
        run.process()?.wait_until_idle(RESTORE_LIMIT)?;
        Ok(Loaded {
            run,
            traffic,
            workload: state.workload,
            records,
        })
    }

    /// Returns the lengths of RocksDB's data files, without the copies in Flink's checkpoints.
    fn files(&self) -> BTreeMap<PathBuf, u64> {
        if !matches!(self.run.entry.program, Program::Flink) {
            return files::lengths(&self.run.state, "sst");
        }
        // During a checkpoint, each file has a second link in a directory `chk-N`.
        let mut local = files::lengths(&self.run.state.join("local"), "sst");
        local.retain(|path, _| !path.to_string_lossy().contains("/chk-"));
        local
    }

    pub(super) fn disk_bytes(&self) -> u64 {
        self.files().values().sum()
    }

    fn cpu_s(&mut self) -> Result<f64> {
        let usage = self.run.process()?.usage()?;
        Ok(usage.total_s - usage.compiling_s)
    }

    pub(super) fn measure(&mut self, access: Access) -> Result<Round> {
        let mut replaced = self.files();
        // The system may have evicted the files while the other programs ran.
        for path in replaced.keys() {
            if let Ok(mut file) = fs::File::open(path) {
                std::io::copy(&mut file, &mut std::io::sink())?;
            }
        }
        self.traffic.write(&mut self.run, access, self.records)?;
        let before_s = self.cpu_s()?;
        let committed = self.run.measure_backlog(self.records)?;
        self.run.process()?.wait_until_idle(RESTORE_LIMIT)?;
        replaced.retain(|path, _| !path.exists());
        Ok(Round {
            elapsed_us: 1e6 / committed.rate()?,
            cpu_us: (self.cpu_s()? - before_s) * 1e6 / self.records as f64,
            peak_mib: self.run.process()?.peak_mib()?,
            disk_mib: self.disk_bytes() >> 20,
            compacted_mib: replaced.values().sum::<u64>() >> 20,
        })
    }

    /// Measures uniform access with a backlog that suits the program's speed.
    pub(super) fn measure_on(&mut self, volume: &Volume) -> Result<DiskRound> {
        let mut records = FIRST_DISK_RECORDS;
        loop {
            let reads_before = volume.reads()?;
            self.traffic.write(&mut self.run, Access::Uniform, records)?;
            let records_per_s = self.run.measure_backlog(records)?.rate()?;
            let reads = volume.reads()? - reads_before;
            if records > FIRST_DISK_RECORDS && records as f64 / records_per_s >= DISK_ROUND_S / 2.0 {
                self.wait_until_disk_is_idle(volume)?;
                return Ok(DiskRound {
                    records_per_s,
                    reads_per_record: reads as f64 / records as f64,
                    peak_mib: self.run.process()?.peak_mib()?,
                });
            }
            records = ((records_per_s * DISK_ROUND_S) as u64).max(FIRST_DISK_RECORDS + 1);
        }
    }

    /// A program that waits for a slow disk uses little CPU time, so its reads must end too.
    fn wait_until_disk_is_idle(&mut self, volume: &Volume) -> Result<()> {
        let started = Instant::now();
        loop {
            let reads = volume.reads()?;
            self.run.process()?.wait_until_idle(RESTORE_LIMIT)?;
            if volume.reads()? == reads {
                return Ok(());
            }
            ensure!(started.elapsed() < RESTORE_LIMIT, "the program keeps reading its disk");
        }
    }

    /// Completes and checks the output. Returns the CPU µs per result of closing a window, if the workload has any.
    pub(super) fn finish(mut self, volume: &Volume) -> Result<Option<f64>> {
        self.run.progress("completing the output");
        let before_s = self.cpu_s()?;
        // Java's totals are complete already, and the next day would only make it scan its ids.
        if self.workload != Workload::Metering || matches!(self.run.entry.program, Program::Rust(_)) {
            self.traffic.write_last(&mut self.run)?;
        }
        self.run.wait_until_drained(FIRST_EVENTS)?;
        self.wait_until_disk_is_idle(volume)?;
        let closing_us = (self.cpu_s()? - before_s) * 1e6 / self.records as f64;
        let peak_mib = self.run.process()?.peak_mib()?;
        let results = self.traffic.check(&self.run)?;
        self.run.progress(&format!(
            "{results} correct results; {peak_mib:.0} MiB including closing"
        ));
        Ok((self.workload == Workload::Final).then_some(closing_us))
    }
}

fn load_changelog(run: &mut Run<'_>, state: State) -> Result<()> {
    // A first run creates the topics and commits offsets, without which the start-up guards would reject the rows.
    run.start()?.wait_until_running()?;
    run.wait_until_drained(FIRST_EVENTS)?;
    run.stop()?;
    state.write_changelog(run)?;
    run.progress("restoring");
    restore(run)?;
    run.progress("waiting for compactions");
    run.process()?.wait_until_idle(RESTORE_LIMIT)?;
    run.stop()
}

/// Flink has no changelog. Its job puts the rows of a file into its state, and the restart resumes from a checkpoint.
fn load_file(run: &mut Run<'_>, state: State) -> Result<()> {
    let file = run.state.with_extension("sums");
    state.write_sums(&file)?;
    run.progress("loading");
    let mut process = run.start_in(&run.state, &[("SUMS_FILE", &*file.to_string_lossy())])?;
    process.wait_for_line(RESTORE_LIMIT, |line| line == "LOADED")?;
    run.progress("waiting for compactions");
    process.wait_until_idle(RESTORE_LIMIT)?;
    drop(process);
    fs::remove_file(file)?;
    remove_directory(&run.state.join("local"))
}
