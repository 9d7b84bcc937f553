//! Runs the example on a broker. It may be killed at any moment.

use std::time::Duration;

use anyhow::{Result, bail};
use clap::Parser;
use order_copy::producers::Import;
use streams_dsl::{State, StreamsConfig};

/// Copies topic `orders` to `orders.copy`, and what is not valid to `orders.rejected`. Variables `STREAMS_…` change the settings.
#[derive(Parser, Debug)]
#[command(version)]
struct Args {
    /// The broker, host:port
    #[arg(long, env = "KAFKA_BOOTSTRAP", default_value = "localhost:9092")]
    bootstrap: String,
    /// Instead, write the lines `KEY JSON` of standard input to `orders`: once, however often it is run under this name
    #[arg(long, value_name = "NAME")]
    import: Option<String>,
}

fn main() -> Result<()> {
    let args = Args::parse();
    let filter = tracing_subscriber::EnvFilter::try_from_env("LOG").unwrap_or_else(|_| "warn".into());
    tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_writer(std::io::stderr)
        .init();
    if let Some(name) = &args.import {
        return import(&args.bootstrap, name);
    }
    let config = StreamsConfig::new("order-copy", &args.bootstrap)
        .state_dir("order-copy-state")
        .with_env(std::env::vars())?;
    let streams = order_copy::copy("orders", "orders.copy", "orders.rejected")?.start(config)?;
    streams.wait_for(Duration::MAX, State::is_final);
    match streams.error() {
        Some(error) => bail!("{error}"),
        None => Ok(()),
    }
}

fn import(bootstrap: &str, name: &str) -> Result<()> {
    const LINES_PER_TRANSACTION: usize = 1_000;
    let input = std::io::read_to_string(std::io::stdin())?;
    let Some(records) = input
        .lines()
        .map(|line| line.split_once(' '))
        .collect::<Option<Vec<_>>>()
    else {
        bail!("each line has to be a key, a space and a value");
    };
    let mut import = Import::resume(bootstrap, name, "orders")?;
    let rest = records.get(import.position()..).unwrap_or_default();
    for batch in rest.chunks(LINES_PER_TRANSACTION) {
        import = import.stage(batch)?.commit()?;
    }
    println!("{} of {} lines were new", rest.len(), records.len());
    Ok(())
}
