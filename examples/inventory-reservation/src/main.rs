//! Runs the example on a broker. It may be killed at any moment.

use std::time::Duration;

use anyhow::{Result, bail};
use clap::Parser;
use streams_dsl::{KafkaStreams, State, StreamsConfig};

/// Carries out topic `stock.commands`, and writes what happened to `stock.events`. Variables `STREAMS_…` change the settings.
#[derive(Parser, Debug)]
#[command(version)]
struct Args {
    /// The broker, host:port
    #[arg(long, env = "KAFKA_BOOTSTRAP", default_value = "localhost:9092")]
    bootstrap: String,
}

fn main() -> Result<()> {
    let args = Args::parse();
    let filter = tracing_subscriber::EnvFilter::try_from_env("LOG").unwrap_or_else(|_| "warn".into());
    tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_writer(std::io::stderr)
        .init();
    let config = StreamsConfig::new("inventory-reservation", &args.bootstrap)
        .state_dir("inventory-reservation-state")
        .with_env(std::env::vars())?;
    let streams = KafkaStreams::new(
        inventory_reservation::topology("stock.commands", "stock.events")?,
        config,
    )?;
    streams.start()?;
    streams.wait_for(Duration::MAX, State::is_final);
    match streams.error() {
        Some(error) => bail!("{error}"),
        None => Ok(()),
    }
}
