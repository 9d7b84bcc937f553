//! Compares this library with Kafka Streams, Flink and itself on a dedicated broker. Run it with `cargo xtask bench`.
//! `docs/performance.md` has the method and the results.
#![allow(clippy::disallowed_methods, reason = "a benchmark measures time")]
#![allow(clippy::cast_precision_loss, reason = "counts of records and bytes")]

mod alerts;
mod allowance;
mod bench;
mod digest;
mod handover;
mod input;
mod latency;
mod ledger;
mod network;
mod process;
mod report;
mod restore;
mod rounds;
mod run;
mod suites;

use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::{Parser, ValueEnum};

use crate::bench::Bench;

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Suite {
    /// Each operator and the metering pipeline against Kafka Streams, with defaults and tuned
    Java,
    /// Nexmark and the metering pipeline against Flink, and the recovery from SIGKILL
    Flink,
    /// 500 partitions against 50
    Partitions,
    /// Ten times the keys, with state larger than memory.max.bytes
    Growth,
    /// Two stream threads against one
    Threads,
    /// Exactly-once against at-least-once
    Guarantees,
    /// Event-time order against arrival order
    Order,
    /// Log-time order against event-time order
    LogTime,
    /// From a usage event to its quota alert in log-time order, for several values of max.input.delay.ms
    Alerts,
    /// The CPU time and the alerts' latency of metering at 1,000 events per second
    Live,
    /// The latency of the billing API's allowance under ingestion
    Allowance,
    /// Exactly-once with the copy of the offsets against without it
    OffsetCopy,
    /// Metering with ids that expire against ids that do not
    Expiry,
    /// Metering with 5 and 50 million ids in the deduplication store
    Ids,
    /// Metering with many lines, a million customers, and a backdated command for 10 million events
    Ledger,
    /// A restore of 10 million keys into an empty directory
    Restore,
    /// Latency at 5,000 records per second
    Latency,
    /// Bounded runs, with and without ordering
    Backfill,
    /// Backlog rate, latency and requests with a round trip of 2 and 20 ms, against Kafka Streams
    Network,
    /// The longest wait for an alert while instances join or restart
    Handover,
}

/// Runs benchmarks on a dedicated broker. Nothing else should run on the machine.
#[derive(Parser)]
#[command(name = "cargo xtask bench")]
struct Options {
    #[arg(value_enum, default_values = ["java", "flink"])]
    suites: Vec<Suite>,
    /// Measured rounds
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// Size of the input or duration, in percent of the standard
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u64).range(1..))]
    scale: u64,
    /// Only these rows, separated by commas
    #[arg(long, value_delimiter = ',')]
    only: Vec<String>,
    /// Adds another build of the `peer` program to the java, partitions, growth, live, network and handover suites
    #[arg(long, value_name = "PROGRAM")]
    baseline: Option<PathBuf>,
    /// Keeps the CPUs from sleeping during the latency suite
    #[arg(long)]
    awake: bool,
}

impl Options {
    fn scaled(&self, standard: u64) -> u64 {
        (standard * self.scale / 100).max(1)
    }

    fn includes(&self, row: &str) -> bool {
        self.only.is_empty() || self.only.iter().any(|only| only == row)
    }
}

fn main() -> Result<()> {
    let bench = Bench::start(Options::parse())?;
    let mut failures = 0;
    for suite in &bench.options.suites {
        let rows = match suite {
            Suite::Java => suites::java(&bench),
            Suite::Flink => suites::flink(&bench),
            Suite::Partitions => suites::partitions(&bench),
            Suite::Growth => suites::growth(&bench),
            Suite::Threads => suites::threads(&bench),
            Suite::Guarantees => suites::guarantees(&bench),
            Suite::Order => suites::order(&bench),
            Suite::LogTime => suites::log_time(&bench),
            Suite::Alerts => alerts::measure(&bench).map(|()| Vec::new())?,
            Suite::Allowance => allowance::measure(&bench).map(|()| Vec::new())?,
            Suite::Live => alerts::live(&bench).map(|()| Vec::new())?,
            Suite::OffsetCopy => suites::offset_copy(&bench),
            Suite::Expiry => suites::expiry(&bench),
            Suite::Ids => restore::ids(&bench).map(|()| Vec::new())?,
            Suite::Ledger => ledger::measure(&bench).map(|()| Vec::new())?,
            Suite::Restore => restore::sums(&bench).map(|()| Vec::new())?,
            Suite::Latency => latency::measure(&bench).map(|()| Vec::new())?,
            Suite::Backfill => run::backfill(&bench).map(|()| Vec::new())?,
            Suite::Network => network::measure(&bench).map(|()| Vec::new())?,
            Suite::Handover => handover::measure(&bench).map(|()| Vec::new())?,
        };
        let mut results = Vec::new();
        for row in rows.iter().filter(|row| bench.options.includes(&row.name)) {
            match rounds::measure(&bench, row) {
                Ok(result) => results.push(result),
                Err(error) => {
                    eprintln!("{}: FAILED: {error:#}", row.name);
                    failures += 1;
                }
            }
        }
        if !results.is_empty() {
            let name = format!("{suite:?}").to_lowercase();
            report::write(&bench.work.join(name), &results)?;
        }
    }
    ensure!(failures == 0, "{failures} rows failed");
    Ok(())
}
