//! Measures the entries of a row in alternating rounds and compares their outputs.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use benches::machine::Ticks;

use crate::bench::Bench;
use crate::digest::{Digest, Output};
use crate::report::median_cpu_us;
use crate::run::{Entry, Measurement, Run, Volume};
use crate::topics;

/// A row of a results table. Its first entry is compared with each of the others. Entries with one name are
/// alternatives, and the table shows the one that takes the least CPU time.
pub(crate) struct Row {
    pub(crate) name: String,
    pub(crate) entries: Vec<Entry>,
    pub(crate) output: Output,
    /// Input records per round.
    pub(crate) records: u64,
    /// Input records before the first round.
    pub(crate) warm_up: u64,
    /// Whether the output is complete only after time has advanced past the input.
    pub(crate) needs_closing: bool,
    pub(crate) extra: Option<Extra>,
}

impl Row {
    /// Returns the name of an entry, with its mode if it has an alternative.
    fn name_of(&self, entry: &Entry) -> String {
        match self.entries.iter().filter(|other| other.name == entry.name).count() {
            1 => entry.name.to_owned(),
            _ => format!("{} ({})", entry.name, entry.mode),
        }
    }
}

/// A measurement after the rounds.
#[derive(Clone, Copy)]
pub(crate) enum Extra {
    /// The time from SIGKILL to the next committed output.
    Recovery,
    /// Open files, idle CPU and the time to restart.
    Footprint,
    /// The packs left in the changelog of metering's deduplication store.
    Ids,
    /// The records and bytes written to all changelogs.
    Changelogs,
    /// The bytes per record that the broker stores in internal topics.
    Topics,
}

pub(crate) struct RowResult {
    pub(crate) name: String,
    pub(crate) entries: Vec<EntryResult>,
}

pub(crate) struct EntryResult {
    pub(crate) name: &'static str,
    pub(crate) rounds: Vec<Measurement>,
    pub(crate) peak_mib: f64,
}

pub(crate) fn measure(bench: &Bench, row: &Row) -> Result<RowResult> {
    let (records, ticks) = (bench.options.scaled(row.records), Ticks::now());
    let mut runs = Vec::new();
    for entry in &row.entries {
        let mut run = Run::new(bench, entry)?;
        let warm_up = bench.options.scaled(row.warm_up);
        run.write(warm_up)?;
        run.start()?.wait_until_running()?;
        run.wait_until_drained(records)?;
        if row.entries.iter().any(|entry| !entry.copies_offsets) {
            run.check_offset_copy()?;
        }
        runs.push((run, Vec::new()));
    }
    for round in 1..=bench.options.rounds {
        let measurements = measure_round(bench, &mut runs, records)?;
        for ((run, rounds), it) in runs.iter_mut().zip(measurements) {
            let rate = it.records_per_s.map(|rate| format!("{rate:.0} records/s; "));
            println!(
                "{}, {}, round {round}: {}CPU µs per record: {:.2}, JIT {:.2}, broker {:.2}",
                row.name,
                row.name_of(run.entry),
                rate.unwrap_or_default(),
                it.cpu_us,
                it.compiler_us,
                it.broker_us
            );
            rounds.push(it);
        }
        runs.rotate_left(1);
    }
    let rotated = bench.options.rounds as usize % runs.len().max(1);
    runs.rotate_right(rotated);

    let (mut entries, mut digests) = (Vec::new(), Vec::<(&Entry, Digest)>::new());
    for (mut run, rounds) in runs {
        let (entry, peak_mib) = (run.entry, run.process()?.peak_mib()?);
        let label = format!("{}, {}", row.name, row.name_of(entry));
        println!(
            "{label}: {peak_mib:.0} MiB of memory, {} MiB of disk",
            run.disk_bytes() >> 20
        );
        if let Some(extra) = row.extra {
            println!("{label}: {}", measure_extra(bench, &mut run, extra, records)?);
        }
        if row.needs_closing {
            let before_s = run.process()?.usage()?.total_s;
            run.close_windows(records)?;
            let closing_us = (run.process()?.usage()?.total_s - before_s) * 1e6 / entry.shape.keys.max(1) as f64;
            println!("{label}: closing all windows and periods took {closing_us:.0} CPU µs per key");
        }
        let digest = run.digest(row.output)?;
        ensure!(digest.items > 0, "{} wrote no output", entry.name);
        if let Some((other, expected)) = digests.first() {
            let names = format!("{} and {}", row.name_of(other), row.name_of(entry));
            ensure!(
                digest == *expected,
                "the outputs of {names} differ: {expected:?}, {digest:?}"
            );
            println!("{}: {names} wrote the same {} results", row.name, digest.items);
        }
        digests.push((entry, digest));
        entries.push(EntryResult {
            name: entry.name,
            rounds,
            peak_mib,
        });
    }
    println!("{}: machine {}", row.name, Ticks::now().since(ticks));
    Ok(RowResult {
        name: row.name.clone(),
        entries: fastest_of_each_name(entries),
    })
}

/// Gives each run a backlog: in turn, or all at once with `--together`.
fn measure_round(bench: &Bench, runs: &mut [(Run<'_>, Vec<Measurement>)], records: u64) -> Result<Vec<Measurement>> {
    if !bench.options.together {
        return runs.iter_mut().map(|(run, _)| run.measure(records)).collect();
    }
    for (run, _) in runs.iter_mut() {
        run.writer
            .write_uncommitted(|writer| run.generator.next(writer, records))?;
    }
    let mut firsts = Vec::new();
    for (run, _) in runs.iter_mut() {
        firsts.push(run.sample_now()?);
        run.writer.commit()?;
    }
    for (run, _) in runs.iter_mut() {
        run.wait_until_drained(records)?;
    }
    let mut measurements = Vec::new();
    for ((run, _), first) in runs.iter_mut().zip(firsts) {
        measurements.push(Measurement {
            records_per_s: None,
            ..Measurement::between(&first, &run.sample_now()?, records)
        });
    }
    Ok(measurements)
}

fn fastest_of_each_name(entries: Vec<EntryResult>) -> Vec<EntryResult> {
    let mut fastest = Vec::<EntryResult>::new();
    for entry in entries {
        match fastest.iter_mut().find(|other| other.name == entry.name) {
            Some(other) if median_cpu_us(&entry) < median_cpu_us(other) => *other = entry,
            Some(_) => {}
            None => fastest.push(entry),
        }
    }
    fastest
}

fn measure_extra(bench: &Bench, run: &mut Run<'_>, extra: Extra, records: u64) -> Result<String> {
    Ok(match extra {
        Extra::Recovery => format!("committed output {:.1?} after SIGKILL", run.recover(records)?),
        Extra::Footprint => {
            let process = run.process()?;
            // Longer than the interval at which storage statistics are read.
            let (idle, files) = (process.load(Duration::from_secs(10))?, process.open_files()?);
            run.stop()?;
            let started = Instant::now();
            run.start()?.wait_until_running()?;
            let (idle, restart, mib) = (idle * 100.0, started.elapsed(), run.process()?.peak_mib()?);
            format!("{files} open files, {idle:.1} % of a core when idle, {restart:.1?} and {mib:.0} MiB to restart")
        }
        Extra::Changelogs => {
            let Volume { records, bytes } = run.changelog_volume()?;
            format!("{records} changelog records with {:.1} MB", bytes as f64 / 1e6)
        }
        Extra::Topics => topics::bytes_per_record(bench, run, records)?,
        Extra::Ids => {
            let ids = Digest::read(&format!("{}-metering-ids-changelog", run.id), Output::Table)?;
            format!("{} packs of ids in the changelog", ids.items)
        }
    })
}
