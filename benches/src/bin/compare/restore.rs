//! Restores of large stores into an empty state directory.

use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use crate::bench::{Bench, Program, remove_directory};
use crate::digest::Output;
use crate::input::Shape;
use crate::process::finish;
use crate::run::Run;
use crate::suites::{METERING, USAGE, rust};

pub(crate) const RESTORE_LIMIT: Duration = Duration::from_secs(3_600);

/// Restores the sums of 10 million customers with this library and with Kafka Streams, and checks that both continue
/// with the same results.
pub(crate) fn sums(bench: &Bench) -> Result<()> {
    let keys = bench.options.scaled(10_000_000);
    let ours = rust(bench, "sum", Shape { keys, ..USAGE });
    // Kafka Streams stays in its group after a stop, until the session times out.
    let java = ours
        .on("Java", Program::Java(&[]))
        .setting("session.timeout.ms", 6_000)
        .setting("heartbeat.interval.ms", 1_000);
    let mut runs = [Run::new(bench, &ours)?, Run::new(bench, &java)?];
    for run in &runs {
        let mut peer = Command::new(bench.program("peer"));
        finish(peer.args(["changelog", &run.id, &run.generator.input, &keys.to_string()]))?;
    }
    for _ in 0..bench.options.rounds {
        let [first, _] = &runs;
        let changelog = format!("{}-sums-changelog", first.id);
        finish(Command::new(bench.program("rawloop")).args(["read", &changelog]))?;
        for run in &mut runs {
            restore(run)?;
            run.measure(1_000)?;
            run.stop()?;
        }
        runs.reverse();
    }
    let [first, second] = runs.each_ref().map(|run| run.digest(Output::Table));
    ensure!(first? == second?, "the outputs differ after the restores");
    Ok(())
}

/// Starts the application without its state, and prints the cost of the restore.
pub(crate) fn restore(run: &mut Run<'_>) -> Result<()> {
    remove_directory(&run.state)?;
    let (name, process) = (run.entry.name, run.start()?);
    let is_restored = |line: &str| line.starts_with("STATE RUNNING") && !line.contains("restored=0");
    let line = process.wait_for_line(RESTORE_LIMIT, is_restored)?;
    let (cpu_s, peak) = (process.usage()?.total_s, process.peak_mib()?);
    println!("{name}: {line}; {cpu_s:.1} CPU seconds, {peak:.0} MiB");
    Ok(())
}

/// Restores metering's deduplication store within 512 MiB, waits for its compactions, and bills 400,000 events.
pub(crate) fn ids(bench: &Bench) -> Result<()> {
    let entry = rust(bench, "metering", METERING);
    let entry = entry.setting("memory.max.bytes", 512 << 20);
    let events = bench.options.scaled(400_000);
    for ids in [5_000_000, 50_000_000].map(|ids| bench.options.scaled(ids)) {
        // A short first run creates the topics and commits offsets.
        let mut run = Run::new(bench, &entry)?;
        run.start()?.wait_until_running()?;
        run.measure(1_000)?;
        run.stop()?;
        crate::ids::generate(&mut run, ids)?;
        let started = Instant::now();
        restore(&mut run)?;
        run.process()?.wait_until_idle(RESTORE_LIMIT)?;
        println!("{ids} ids: compacted {:.0?} after the start", started.elapsed());
        let bytes_per_id = run.disk_bytes() as f64 / ids as f64;
        let billed = run.measure(events)?;
        println!(
            "{ids} ids: {:.0} events/s, {:.0} CPU µs per event, {:.0} MiB, {bytes_per_id:.1} bytes of disk per id",
            billed.rate()?,
            billed.cpu_us,
            run.process()?.peak_mib()?,
        );
    }
    Ok(())
}
