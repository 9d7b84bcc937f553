//! `lost-cluster`: loses a Kafka cluster, and recovers on another one from a savepoint.

use std::process::ExitCode;

fn main() -> ExitCode {
    streams_app::exit_code(run())
}

fn run() -> anyhow::Result<()> {
    streams_app::init_logging("error")?;
    lost_cluster::run().map(drop)
}
