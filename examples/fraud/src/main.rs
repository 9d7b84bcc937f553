//! Runs the topology on a broker, or on the sample without one.

use std::time::Duration;

use clap::Parser;
use fraud::{Decision, sample, topology};
use streams_dsl::prelude::*;

const NAME: &str = "fraud";

/// Joins payments with logins and decides once about each, under an id that every replay repeats.
#[derive(Parser)]
struct Args {
    /// The broker, host:port; without one the sample goes through the test driver
    #[arg(long)]
    bootstrap: Option<String>,
}

fn main() -> Result<(), BoxError> {
    Args::parse().bootstrap.map_or_else(show_sample, serve)
}

fn serve(bootstrap: String) -> Result<(), BoxError> {
    tracing_subscriber::fmt().init();
    let config = StreamsConfig::new(NAME, bootstrap).state_dir("fraud-state");
    let streams = KafkaStreams::new(topology(NAME)?, config.with_env(std::env::vars())?)?;
    streams.start()?;
    streams.wait_for(Duration::MAX, State::is_final);
    streams.error().map_or(Ok(()), |error| Err(error.to_string().into()))
}

fn show_sample() -> Result<(), BoxError> {
    let mut driver = TopologyTestDriver::new(&topology(NAME)?, DriverOptions::default())?;
    for (topic, key, value) in sample::records(40, 0) {
        TestInput::<String, String>::of(&format!("{NAME}.{topic}")).pipe(&mut driver, key, value.to_string(), 0)?;
    }
    for (account, decision) in
        TestOutput::<String, Decision>::of(&format!("{NAME}.decisions")).read_key_values_to_list(&mut driver)?
    {
        println!("{account}: hold {} cents ({})", decision.cents, decision.id);
    }
    Ok(())
}
