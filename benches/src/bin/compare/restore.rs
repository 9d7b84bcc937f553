//! Restores of large stores into an empty state directory.

use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use benches::raw::Input;
use fastrand::Rng;
use streams_core::codec::row_pack::{self, PackedRow, RowPack};
use streams_core::murmur2::partition_for_key;

use crate::bench::{Bench, Program, remove_directory};
use crate::digest::Output;
use crate::input::{METERING_START_MS, METERING_STEP_MS, Shape};
use crate::process::finish;
use crate::run::Run;
use crate::suites::{METERING, PARTITIONS, USAGE, rust};

const RESTORE_LIMIT: Duration = Duration::from_secs(3_600);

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
fn restore(run: &mut Run<'_>) -> Result<()> {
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
    let entry = rust(bench, "metering", METERING).in_event_time();
    let entry = entry.setting("memory.max.bytes", 512 << 20);
    let events = bench.options.scaled(400_000);
    for ids in [5_000_000, 50_000_000].map(|ids| bench.options.scaled(ids)) {
        // A short first run creates the topics and a row to copy.
        let mut run = Run::new(bench, &entry)?;
        run.start()?.wait_until_running()?;
        run.measure(1_000)?;
        run.stop()?;
        add_ids(&mut run, ids)?;
        let started = Instant::now();
        restore(&mut run)?;
        while run.process()?.load(Duration::from_secs(3))? >= 0.1 {
            ensure!(started.elapsed() < RESTORE_LIMIT, "the compactions do not end");
        }
        println!("{ids} ids: compacted {:.0?} after the start", started.elapsed());
        let billed = run.measure(events)?;
        println!(
            "{ids} ids: {:.0} events/s, {:.0} CPU µs per event, {:.0} MiB, {:.1} bytes of disk per id",
            billed.records_per_s,
            billed.cpu_us,
            run.process()?.peak_mib()?,
            run.disk_bytes() as f64 / (ids + events) as f64
        );
    }
    Ok(())
}

/// Appends ids to the changelog that are older than all events; 50 million cover 29 days. Each is a copy of a real row
/// with a new key and new hashes: the 8 bytes after the version, and the 4 bytes after the state.
fn add_ids(run: &mut Run<'_>, ids: u64) -> Result<()> {
    const IDS_PER_PACK: i64 = 250;
    let (changelog, mut value) = (format!("{}-metering-ids-changelog", run.id), Vec::new());
    Input::open(&changelog, "ids")?.read_to_end(|batch| {
        if let Some(row) = batch
            .iter()
            .find_map(|record| row_pack::rows(record.value?).ok()?.pop())
        {
            value = row.value.to_vec();
        }
    })?;
    let (mut random, mut key) = (Rng::with_seed(ids), [0; 12]);
    let mut packs = [(); PARTITIONS as usize].map(|()| RowPack::default());
    run.writer.transaction(|writer| {
        for age in (1..=ids.cast_signed()).rev() {
            random.fill(&mut key);
            for hash in [1..9, 10..14] {
                random.fill(value.get_mut(hash).context("the id store has no row to copy")?);
            }
            let timestamp_ms = METERING_START_MS - age * METERING_STEP_MS;
            let pack = packs.get_mut(partition_for_key(&key, PARTITIONS) as usize);
            pack.context("no such partition")?.push(PackedRow {
                key: &key,
                value: &value,
                timestamp_ms,
                expires_ms: timestamp_ms + 35 * 86_400_000,
            });
            if (age - 1) % (IDS_PER_PACK * i64::from(PARTITIONS)) == 0 {
                for (partition, pack) in (0..).zip(std::mem::take(&mut packs)) {
                    writer.row_pack((&changelog, partition), &pack)?;
                }
            }
        }
        Ok(())
    })
}
