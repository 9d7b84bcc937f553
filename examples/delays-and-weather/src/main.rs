//! Runs the topology on a broker, or on the sample without one.

use std::path::Path;
use std::time::Duration;

use clap::Parser;
use delays_and_weather::{Delays, Report, sample, topology};
use streams_dsl::prelude::*;

const NAME: &str = "delays-and-weather";

/// Joins real departures with the weather at their scheduled time, and sums up their delays.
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
    let config = StreamsConfig::new(NAME, bootstrap).state_dir("delays-and-weather-state");
    let streams = KafkaStreams::new(topology(NAME)?, config.with_env(std::env::vars())?)?;
    streams.start()?;
    streams.wait_for(Duration::MAX, State::is_final);
    streams.error().map_or(Ok(()), |error| Err(error.to_string().into()))
}

fn show_sample() -> Result<(), BoxError> {
    let mut driver = TopologyTestDriver::new(&topology(NAME)?, DriverOptions::default())?;
    for (topic, key, value) in sample::records(Path::new("examples"), 1..=31)? {
        TestInput::<String, String>::of(&format!("{NAME}.{topic}")).pipe(&mut driver, key, value.to_string(), 0)?;
    }
    for (airport, report) in
        TestOutput::<String, Report>::of(&format!("{NAME}.reports")).read_key_values_to_map(&mut driver)?
    {
        for (
            sky,
            Delays {
                flights,
                cancelled,
                minutes,
            },
        ) in report.0
        {
            let (sky, mean) = (format!("{sky:?}"), minutes as f64 / (flights - cancelled).max(1) as f64);
            println!("{airport} {sky:<8} {flights:>5} flights {cancelled:>4} cancelled {mean:>5.1} min late");
        }
    }
    Ok(())
}
