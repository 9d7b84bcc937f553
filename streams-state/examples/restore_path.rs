//! Measures the write speed of a full restore without Kafka, which isolates the cost of `streams-state`.
//!
//! ```text
//! cargo run -p streams-state --example restore_path --config profile.dev.package.streams-state.opt-level=3 [ROWS [BATCH]]
//! ```
//! The rows are per-customer sums, as in `cargo xtask bench restore`: keys `customer-N` in scrambled order,
//! and 8-byte values with a timestamp prefix. Prints rows per second, CPU time, bytes written and peak memory.
#![allow(clippy::disallowed_methods, reason = "a benchmark measures time")]

use std::io::Write;
use std::time::Instant;

use streams_state::{
    BoxError, MemoryBudget, RestoredRow, StateDirectory, StateDirectoryConfig, StoreMetadata, StoreSpec, TaskState,
};

/// The stride that scrambles the customers. It is prime, so each is visited once.
const STEP: u64 = 7_368_787;

fn main() -> Result<(), BoxError> {
    let mut args = std::env::args().skip(1);
    let rows: u64 = args.next().map_or(Ok(2_500_000), |text| text.parse())?;
    let batch: u64 = args.next().map_or(Ok(4_096), |text| text.parse())?;
    let root = tempfile::tempdir()?;
    let mut config = StateDirectoryConfig::new(root.path(), "restore-path");
    config.memory = MemoryBudget::detect();
    let directory = StateDirectory::open(config)?;
    let mut state = TaskState::open(&directory, "0_0", vec![StoreSpec::key_value("sums")])?;
    let id = state.store_id("sums").ok_or("no store")?;
    let at = |position: u64| StoreMetadata {
        changelog_topic_id: Some([1; 16]),
        position: i64::try_from(position).unwrap_or(i64::MAX),
        own_commit: false,
        applied_at_ms: 0,
    };
    let (started, before) = (Instant::now(), used()?);
    state.begin_full_restore(id)?;
    let (mut keys, mut ends, mut made_s) = (Vec::new(), Vec::new(), 0.0);
    for from in (0..rows).step_by(usize::try_from(batch)?) {
        let making = Instant::now();
        let to = (from + batch).min(rows);
        keys.clear();
        ends.clear();
        for number in from..to {
            write!(keys, "customer-{}", number * STEP % rows)?;
            ends.push(keys.len());
        }
        made_s += making.elapsed().as_secs_f64();
        let mut start = 0;
        let records = ends.iter().map(|end| {
            let key = keys.get(start..*end).unwrap_or_default();
            start = *end;
            RestoredRow {
                key,
                time_ms: Some(1_700_000_000_000),
                value: Some(&[0, 0, 0, 0, 0, 0, 3, 7]),
            }
        });
        state.restore_rows(id, records, at(to))?;
    }
    let read_s = started.elapsed().as_secs_f64() - made_s;
    state.finish_full_restore(id, at(rows))?;
    let took_s = started.elapsed().as_secs_f64() - made_s;
    let after = used()?;
    println!(
        "{rows} rows in {took_s:.2} s ({read_s:.2} s until all were taken): {:.0}/s, {:.0} ns of processor time a row, {} MB written, peak {} MB",
        as_float(rows) / took_s,
        (after.cpu_s - before.cpu_s - made_s) / as_float(rows) * 1e9,
        (after.written - before.written) / 1_000_000,
        after.peak_kb / 1_024,
    );
    state.close()?;
    Ok(())
}

#[allow(clippy::cast_precision_loss, reason = "a count of rows")]
fn as_float(rows: u64) -> f64 {
    rows as f64
}

struct Used {
    cpu_s: f64,
    written: u64,
    peak_kb: u64,
}

/// Returns this process's resource usage, as reported by Linux.
fn used() -> Result<Used, BoxError> {
    let number = |file: &str, name: &str| -> Result<u64, BoxError> {
        let text = std::fs::read_to_string(file)?;
        let line = text
            .lines()
            .find_map(|line| line.strip_prefix(name))
            .ok_or("no such line")?;
        Ok(line.trim().trim_end_matches(" kB").parse()?)
    };
    let stat = std::fs::read_to_string("/proc/self/stat")?;
    let fields = stat.rsplit(')').next().unwrap_or_default().split_whitespace();
    let ticks: f64 = fields
        .skip(11)
        .take(2)
        .filter_map(|text| text.parse::<f64>().ok())
        .sum();
    Ok(Used {
        cpu_s: ticks / 100.0,
        written: number("/proc/self/io", "wchar:")?,
        peak_kb: number("/proc/self/status", "VmHWM:")?,
    })
}
