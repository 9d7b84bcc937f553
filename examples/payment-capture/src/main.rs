//! Runs the example on a broker. It may be killed at any moment.

use std::time::Duration;

use anyhow::{Result, bail};
use clap::Parser;
use payment_capture::StubProvider;
use streams_dsl::{KafkaStreams, State, StreamsConfig};
use streams_outbox::Database;

/// Captures the payments of topic `captures`, and writes how each ended to `captures.results`. Variables `STREAMS_…` change the settings.
#[derive(Parser, Debug)]
#[command(version)]
struct Args {
    /// The broker, host:port
    #[arg(long, env = "KAFKA_BOOTSTRAP", default_value = "localhost:9092")]
    bootstrap: String,
    /// PostgreSQL, as a connection string; the tables are made if they are missing
    #[arg(long, env = "DATABASE_URL", hide_env_values = true)]
    database: String,
}

fn main() -> Result<()> {
    let args = Args::parse();
    let filter = tracing_subscriber::EnvFilter::try_from_env("LOG").unwrap_or_else(|_| "warn".into());
    tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_writer(std::io::stderr)
        .init();
    let database = Database::new(&args.database)?;
    let capture = payment_capture::through(StubProvider::open(&database)?, database)?;
    let config = StreamsConfig::new("payment-capture", &args.bootstrap)
        .state_dir("payment-capture-state")
        .with_env(std::env::vars())?;
    let streams = KafkaStreams::new(
        payment_capture::topology("captures", "captures.results", capture)?,
        config,
    )?;
    streams.start()?;
    streams.wait_for(Duration::MAX, State::is_final);
    match streams.error() {
        Some(error) => bail!("{error}"),
        None => Ok(()),
    }
}
