//! `peer interfaces [TOPIC]`: times the test driver, and local queries of a table of the strings in `TOPIC`.
#![allow(clippy::disallowed_methods, reason = "a benchmark measures time")]

use std::hint::black_box;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use streams_dsl::prelude::*;
use streams_dsl::{KafkaStreams, State};

const PATIENCE: Duration = Duration::from_secs(120);

pub(super) fn measure(topic: Option<&String>) -> Result<()> {
    for records in [500, 5_000] {
        driver(records)?;
    }
    topic.map_or(Ok(()), |topic| queries(topic))
}

fn micros_each(started: Instant, calls: u32) -> f64 {
    started.elapsed().as_secs_f64() * 1e6 / f64::from(calls)
}

fn driver(records: u32) -> Result<()> {
    let builder = StreamsBuilder::new();
    let counts = builder.stream::<String, i64>("in").group_by_key().count("counts");
    counts.values().to("out");
    let mut driver = TopologyTestDriver::new(&builder.build()?, DriverOptions::default())?;
    let (input, output) = (TestInput::<String, i64>::of("in"), TestOutput::<String, i64>::of("out"));
    let started = Instant::now();
    for number in 0..records {
        input.pipe(&mut driver, format!("key-{}", number % 100), 1, number.into())?;
    }
    let (pipe_us, started) = (micros_each(started, records), Instant::now());
    while !output.is_empty(&driver) {
        black_box(output.read_value(&mut driver)?);
    }
    let read_us = micros_each(started, records);
    println!("Test driver, {records} records: {pipe_us:.1} µs per pipe, {read_us:.2} per is_empty and read");
    Ok(())
}

fn queries(topic: &str) -> Result<()> {
    const CALLS: u32 = 2_000;
    let builder = StreamsBuilder::new();
    let _ = builder.table_with::<String, String>(topic, Consumed::default(), Materialized::named("rows"));
    let config = super::config(&format!("interfaces-{}", std::process::id()), "1")?;
    let streams = KafkaStreams::new(builder.build()?, config)?;
    streams.start()?;
    let is_running = streams.wait_for(PATIENCE, |state| state == State::Running);
    ensure!(is_running, "the application has not started");
    let (store, mut keys) = (streams.store::<String, String>("rows")?, Vec::new());
    // The table is complete when it stops growing.
    loop {
        std::thread::sleep(Duration::from_secs(2));
        let before = keys.len();
        keys = store.all()?.map(|row| Ok(row?.0)).collect::<Result<_>>()?;
        if keys.len() == before {
            break;
        }
    }
    ensure!(!keys.is_empty(), "{topic} has no rows");
    let sample = || keys.iter().cycle().step_by(7).take(CALLS as usize);
    let started = Instant::now();
    for key in sample() {
        black_box(store.get(key)?);
    }
    let (get_us, started) = (micros_each(started, CALLS), Instant::now());
    for key in sample() {
        black_box(store.range(Some(key), None, Direction::Forward)?.take(10).count());
    }
    let range_us = micros_each(started, CALLS);
    println!(
        "Queries, {} rows: {get_us:.1} µs per get, {range_us:.1} per range of 10",
        keys.len()
    );
    ensure!(streams.close(PATIENCE), "the application has not closed");
    Ok(())
}
