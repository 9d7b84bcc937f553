//! State of several times `memory.max.bytes`, with uniform and skewed access, against Kafka Streams and Flink.

mod disk;
mod loaded;
mod state;
mod traffic;

use std::fmt::Write as _;
use std::fs;

use anyhow::{Context, Result, ensure};
use clap::ValueEnum as _;

use self::disk::Volume;
use self::loaded::{Loaded, Round};
use self::state::{GRACE_MS, State, WINDOW_MS, Workload};
use self::traffic::Access;
use crate::bench::{Bench, Program};
use crate::input::Source;
use crate::options::Disk;
use crate::run::Entry;
use crate::suites::{baseline, rust, shape};

const DEFAULT_MEMORY_BYTES: u64 = 256 << 20;
const METERING_CUSTOMERS: u64 = 100_000;
/// Final windows are charged for closing one result per this many records.
const RECORDS_PER_RESULT: f64 = 4.0;
const HEADER: &str = "| Workload | Access | Program | 1,000 records/s | CPU µs per record | Against the first | Peak MiB \
                      | Disk MiB | Compacted MiB |\n|---|---|---|---|---|---|---|---|---|\n";
const DISK_HEADER: &str = "| Workload | Disk | Program | Records/s | Against the first | Disk reads per record | Peak MiB |\n|---|---|---|---|---|---|---|\n";

/// The results in the page cache, and those on other disks.
struct Tables {
    cached: String,
    disks: String,
}

struct Row {
    name: &'static str,
    workload: Workload,
    /// Generated rows for the default memory. They grow in proportion to it.
    stored: u64,
    /// Input records per round.
    records: u64,
}

const fn row(name: &'static str, workload: Workload, stored: u64, records: u64) -> Row {
    Row {
        name,
        workload,
        stored,
        records,
    }
}

const ROWS: [Row; 5] = [
    row("sum", Workload::Sum, 20_000_000, 700_000),
    row("final", Workload::Final, 18_000_000, 500_000),
    row("session", Workload::Session, 17_000_000, 300_000),
    row("stream-table-join", Workload::Join, 11_000_000, 300_000),
    row("metering", Workload::Metering, 26_000_000, 300_000),
];

/// The rounds of one entry with one access pattern.
struct Series {
    entry: &'static str,
    rounds: Vec<Round>,
}

impl Series {
    /// Compactions fall into some rounds only, so a median would leave them out.
    fn mean(&self, figure: fn(&Round) -> f64) -> f64 {
        self.rounds.iter().map(figure).sum::<f64>() / self.rounds.len() as f64
    }
}

pub(crate) fn measure(bench: &Bench) -> Result<()> {
    ensure!(
        !bench.options.together,
        "growth runs its programs in turn; omit --together"
    );
    let memory = benches::env("MEMORY", &DEFAULT_MEMORY_BYTES.to_string());
    let memory_bytes: u64 = memory.parse().context("MEMORY must be a number of bytes")?;
    let (volume, mut failures) = (Volume::build(&bench.work)?, 0);
    let mut tables = Tables {
        cached: HEADER.to_owned(),
        disks: DISK_HEADER.to_owned(),
    };
    for row in ROWS.iter().filter(|row| bench.options.includes(row.name)) {
        match measure_row(bench, row, memory_bytes, &volume) {
            Ok(lines) => {
                tables.cached.push_str(&lines.cached);
                tables.disks.push_str(&lines.disks);
            }
            Err(error) => {
                eprintln!("{}: FAILED: {error:#}", row.name);
                failures += 1;
            }
        }
        fs::write(
            bench.work.join("growth.md"),
            format!("{}\n{}", tables.cached, tables.disks),
        )?;
    }
    println!("\n{}\n{}", tables.cached, tables.disks);
    ensure!(failures == 0, "{failures} rows failed");
    Ok(())
}

fn entries(bench: &Bench, workload: Workload, memory_bytes: u64) -> Result<Vec<Entry>> {
    // Without keys, the shape fills no table.
    let entry = |mode, source| rust(bench, mode, shape(source, 0)).like_a_service();
    let ours = match workload {
        Workload::Sum => entry("sum", Source::Usage),
        Workload::Final => entry("final", Source::Usage).variable("GRACE_MS", GRACE_MS),
        Workload::Session => entry("session", Source::Usage).variable("GRACE_MS", 0),
        Workload::Join => entry("join", Source::UsageAndPlans),
        Workload::Metering => entry("metering", Source::Metering),
    };
    // A short session timeout shortens the restarts.
    let ours = ours
        .variable("WINDOW_MS", WINDOW_MS)
        .variable("GAP_MS", WINDOW_MS)
        .setting("memory.max.bytes", memory_bytes)
        .setting("session.timeout.ms", 8_000);
    // Java closes a window, or scans its ids, in one transaction.
    let java = ours
        .on("Java", Program::Java(&[]))
        .setting("session.timeout.ms", 8_000)
        .setting("heartbeat.interval.ms", 1_000)
        .setting("producer.transaction.timeout.ms", 120_000);
    let mut entries = vec![ours.clone(), java];
    if workload == Workload::Sum {
        entries.push(ours.on("Flink", Program::Flink));
    }
    if let Some(mut baseline) = baseline(bench, &ours) {
        if workload == Workload::Final {
            // Without arguments, a peer lists its modes.
            let usage = bench.command(&baseline.program, baseline.mode)?.output()?.stderr;
            if !String::from_utf8_lossy(&usage).contains(" final ") {
                println!("final: the baseline lacks this mode, and runs suppress with an empty buffer instead");
                baseline.mode = "suppress";
            }
        }
        entries.push(baseline);
    }
    bench.chosen(entries)
}

/// Returns the row's lines of the tables.
fn measure_row(bench: &Bench, row: &Row, memory_bytes: u64, volume: &Volume) -> Result<Tables> {
    volume.set(Disk::PageCache)?;
    let rows = bench.options.scaled(row.stored * memory_bytes / DEFAULT_MEMORY_BYTES);
    let state = State {
        workload: row.workload,
        rows,
        customers: match row.workload {
            Workload::Metering => bench.options.scaled(METERING_CUSTOMERS),
            _ => rows,
        },
        window_ms: bench.start_ms / WINDOW_MS * WINDOW_MS,
    };
    let entries = entries(bench, row.workload, memory_bytes)?;
    let entries = Vec::from_iter(entries.into_iter().map(|entry| volume.mount(entry)));
    let mut applications = Vec::new();
    for entry in &entries {
        let loaded = Loaded::new(bench, entry, state, bench.options.scaled(row.records)).context(entry.name)?;
        let multiple = loaded.disk_bytes() as f64 / memory_bytes as f64;
        let warning = if multiple < 3.0 {
            ", which is TOO SMALL for a result"
        } else {
            ""
        };
        println!(
            "{}, {}: the state is {multiple:.1} times memory.max.bytes{warning}",
            row.name, entry.name
        );
        applications.push(loaded);
    }
    let mut cached = Vec::new();
    if bench.options.disks.contains(&Disk::PageCache) {
        for (name, access) in [("uniform", Access::Uniform), ("skewed", Access::Skewed)] {
            cached.push((name, measure_rounds(bench, &mut applications, access)?));
        }
    }
    let mut tables = Tables {
        cached: String::new(),
        disks: String::new(),
    };
    for disk in bench.options.disks.iter().filter(|disk| **disk != Disk::PageCache) {
        tables.disks += &measure_disk(row, &mut applications, volume, *disk)?;
    }
    for (index, loaded) in applications.into_iter().enumerate() {
        let entry = loaded.run.entry.name;
        if let Some(closing_us) = loaded.finish(volume).context(entry)? {
            println!("{}, {entry}: closing takes {closing_us:.1} CPU µs per result", row.name);
            let own = cached.iter_mut().filter_map(|(_, all)| all.get_mut(index));
            for round in own.flat_map(|series| &mut series.rounds) {
                round.cpu_us += closing_us / RECORDS_PER_RESULT;
            }
        }
    }
    for (access, all) in &cached {
        tables.cached += &lines(row.name, access, all)?;
    }
    Ok(tables)
}

/// Returns the lines for one disk. The last of these disks stays in place for closing the windows and periods.
fn measure_disk(row: &Row, applications: &mut [Loaded<'_>], volume: &Volume, disk: Disk) -> Result<String> {
    volume.set(disk)?;
    let name = disk.to_possible_value().context("a disk has no name")?;
    let (mut lines, mut first_rate) = (String::new(), None);
    for loaded in applications {
        let entry = loaded.run.entry.name;
        let round = loaded.measure_on(volume).context(entry)?;
        let line = format!(
            "| {} | {} | {entry} | {:.0} | {:.3} | {:.2} | {:.0} |",
            row.name,
            name.get_name(),
            round.records_per_s,
            round.records_per_s / *first_rate.get_or_insert(round.records_per_s),
            round.reads_per_record,
            round.peak_mib
        );
        loaded.run.progress(&line);
        writeln!(lines, "{line}")?;
    }
    Ok(lines)
}

fn measure_rounds(bench: &Bench, applications: &mut [Loaded<'_>], access: Access) -> Result<Vec<Series>> {
    let mut all = Vec::from_iter(applications.iter().map(|loaded| Series {
        entry: loaded.run.entry.name,
        rounds: Vec::new(),
    }));
    let mut turns = Vec::from_iter(applications.iter_mut().zip(&mut all));
    for number in 1..=bench.options.rounds {
        for (loaded, series) in &mut turns {
            let round = loaded.measure(access).context(series.entry)?;
            loaded.run.progress(&format!(
                "{access:?} round {number}: {:.1} CPU µs per record, {:.0} MiB of memory, {} MiB compacted",
                round.cpu_us, round.peak_mib, round.compacted_mib
            ));
            series.rounds.push(round);
        }
        turns.rotate_left(1);
    }
    Ok(all)
}

fn lines(row: &str, access: &str, all: &[Series]) -> Result<String> {
    let first_us = all.first().context("no entries")?.mean(|round| round.cpu_us);
    let mut lines = String::new();
    for series in all {
        let last = series.rounds.last().context("no rounds")?;
        let cpu_us = series.mean(|round| round.cpu_us);
        let each = Vec::from_iter(series.rounds.iter().map(|round| format!("{:.1}", round.cpu_us)));
        writeln!(
            lines,
            "| {row} | {access} | {} | {:.0} | {cpu_us:.1} ({}) | {:.2} | {:.0} | {} | {} |",
            series.entry,
            1e3 / series.mean(|round| round.elapsed_us),
            each.join(", "),
            cpu_us / first_us,
            last.peak_mib,
            last.disk_mib,
            series.rounds.iter().map(|round| round.compacted_mib).sum::<u64>()
        )?;
    }
    Ok(lines)
}
