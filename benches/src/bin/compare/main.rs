//! Compares this library with Kafka Streams, Flink and itself on a dedicated broker. Run it with `cargo xtask bench`.
//! `docs/benchmarks.md` has the method and the results.
#![allow(clippy::disallowed_methods, reason = "a benchmark measures time")]
#![allow(clippy::cast_precision_loss, reason = "counts of records and bytes")]

mod alerts;
mod allowance;
mod bench;
mod digest;
mod files;
mod growth;
mod handover;
mod ids;
mod ingest;
mod input;
mod latency;
mod ledger;
mod network;
mod operators;
mod options;
mod process;
mod report;
mod restore;
mod rounds;
mod run;
mod savepoint;
mod suites;
mod topics;
mod verify;

use anyhow::{Result, ensure};
use clap::Parser as _;

use crate::bench::Bench;
use crate::options::{Options, Suite};

fn main() -> Result<()> {
    let bench = Bench::start(Options::parse())?;
    let mut failures = 0;
    for suite in &bench.options.suites {
        let rows = match suite {
            Suite::Java => suites::java(&bench),
            Suite::Flink => suites::flink(&bench),
            Suite::Operators => {
                failures += operators::measure(&bench)?;
                Vec::new()
            }
            Suite::Partitions => suites::partitions(&bench),
            Suite::Growth => growth::measure(&bench).map(|()| Vec::new())?,
            Suite::Threads => suites::threads(&bench),
            Suite::Guarantees => suites::guarantees(&bench),
            Suite::Order => suites::order(&bench),
            Suite::LogTime => suites::log_time(&bench),
            Suite::Revisions => suites::revisions(&bench),
            Suite::Tables => suites::tables(&bench),
            Suite::Alerts => alerts::measure(&bench).map(|()| Vec::new())?,
            Suite::Allowance => allowance::measure(&bench).map(|()| Vec::new())?,
            Suite::Ingest => ingest::measure(&bench).map(|()| Vec::new())?,
            Suite::Live => alerts::live(&bench).map(|()| Vec::new())?,
            Suite::OffsetCopy => suites::offset_copy(&bench),
            Suite::Metering => suites::metering_alone(&bench),
            Suite::Compression => suites::compression(&bench),
            Suite::Expiry => suites::expiry(&bench),
            Suite::Ids => restore::ids(&bench).map(|()| Vec::new())?,
            Suite::Ledger => ledger::measure(&bench).map(|()| Vec::new())?,
            Suite::Restore => restore::sums(&bench).map(|()| Vec::new())?,
            Suite::Savepoint => savepoint::measure(&bench).map(|()| Vec::new())?,
            Suite::Verify => verify::measure(&bench).map(|()| Vec::new())?,
            Suite::Latency => latency::measure(&bench).map(|()| Vec::new())?,
            Suite::Backfill => run::backfill(&bench).map(|()| Vec::new())?,
            Suite::Network => network::measure(&bench).map(|()| Vec::new())?,
            Suite::Handover => handover::measure(&bench).map(|()| Vec::new())?,
        };
        let mut results = Vec::new();
        for mut row in rows.into_iter().filter(|row| bench.options.includes(&row.name)) {
            row.entries = bench.chosen(row.entries)?;
            match rounds::measure(&bench, &row) {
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
