//! `usage-billing`: bills departures on a broker or in memory.

#[cfg(feature = "kafka")]
mod on_broker;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use usage_billing::data::DataDir;
use usage_billing::{offline, sample_dir};

/// Bills airlines for departures, exactly once. Uses the broker in KAFKA_BOOTSTRAP, or starts one. A build without the
/// feature `kafka` runs in memory.
#[derive(Parser, Debug)]
#[command(version)]
struct Args {
    /// Directory with flights.csv, planes.csv and airlines.csv (also .gz, .zip) [default: the January sample]
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Run in memory, and simulate a crash in the middle of a transaction
    #[arg(long)]
    crash: bool,
    #[cfg(feature = "kafka")]
    #[command(flatten)]
    broker: on_broker::Args,
}

fn main() -> ExitCode {
    streams_app::exit_code(run(streams_app::parse()))
}

fn run(args: Args) -> anyhow::Result<()> {
    streams_app::init_logging("error")?;
    let data = DataDir::new(args.data.unwrap_or_else(sample_dir));
    #[cfg(feature = "kafka")]
    if !args.crash && on_broker::try_to_bill(&args.broker, &data)? {
        return Ok(());
    }
    offline::bill(&data, args.crash)
}
