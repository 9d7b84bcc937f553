//! Every unit is in one result or in the dropped records, on the test driver.

mod changed_grace;
mod defaults;
mod drops;
mod duplicates;
mod edits;
mod end_of_input;
mod expiring_rows;
mod formats;
mod future_rows;
mod grouped_tables;
mod joins;
mod late_versions;
mod parts;
mod processors;
mod redrives;
mod released_rows;
mod retry_steps;
mod revisions;
mod slow_inputs;
mod traps;
mod unread;
mod window_joins;

use streams_dsl::prelude::*;
use streams_dsl::{DropReason, OnError};

use crate::common::built;

/// A midnight in UTC. The times of the tests count from it.
const T: i64 = 20_834 * 86_400_000;
const MINUTE_MS: i64 = 60_000;

type Stream = KStream<String, i64>;
type Sums = KTable<Windowed<String>, i64>;

fn defaults() -> StreamsConfig {
    StreamsConfig::new("app", "")
}

fn arrival() -> StreamsConfig {
    defaults().processing_order(ProcessingOrder::Arrival)
}

fn log_time() -> StreamsConfig {
    defaults().processing_order(ProcessingOrder::LogTime)
}

fn wait_until(driver: &mut TopologyTestDriver, time_ms: i64) {
    driver.advance_wall_clock_ms(time_ms - driver.now_ms()).unwrap();
}

/// Adds what `App::dead_letters` sets.
fn with_dead_letters(config: StreamsConfig) -> StreamsConfig {
    config
        .errors_dead_letter_queue_topic_name("dead")
        .deserialization_exception_handler(OnError::Continue)
        .processing_exception_handler(OnError::Continue)
}

/// Returns the time of day `hour:minute`. Hours from 24 on are on the following days.
fn time(hour: i64, minute: i64) -> i64 {
    T + (hour * 60 + minute) * MINUTE_MS
}

/// Starts a topology with a record cache, three days after `T`. Each of `in`, `other` and `prices` has `partitions`.
fn try_start(
    config: &StreamsConfig,
    partitions: i32,
    build: impl FnOnce(&StreamsBuilder),
) -> Result<TopologyTestDriver, BoxError> {
    let mut options = DriverOptions::of(config);
    options.now_ms = time(72, 0);
    options.settings.cache_bytes = 1 << 20;
    for topic in ["in", "other", "prices"] {
        options.partitions.insert(topic.to_owned(), partitions);
    }
    Ok(TopologyTestDriver::new(&built(build), options)?)
}

fn start(config: &StreamsConfig, build: impl FnOnce(&StreamsBuilder)) -> TopologyTestDriver {
    try_start(config, 1, build).unwrap()
}

/// Returns a key for each of two partitions.
fn keys_of_two_partitions() -> [&'static str; 2] {
    let is_in = |key: &str, partition| streams_core::murmur2::partition_for_key(key.as_bytes(), 2) == partition;
    let keys = ["acme", "zeta", "ann", "bob", "cy", "di"];
    [0, 1].map(|partition| keys.into_iter().find(|key| is_in(key, partition)).unwrap())
}

fn hours(stream: &Stream, grace_hours: u32) -> TimeWindowedKStream<String, i64> {
    let windows = TimeWindows::of(HOUR).grace(grace_hours * HOUR);
    stream.group_by_key().windowed_by(windows)
}

fn final_sums(windows: TimeWindowedKStream<String, i64>, name: &str) -> Sums {
    let windows = windows.emit_strategy(EmitStrategy::OnWindowClose);
    windows.reduce(|_, units, sum| sum + units, name)
}

/// Returns the results under their plain keys.
fn units(sums: &Sums) -> Stream {
    let results = sums.to_stream().flat_map_values(|_, sum| *sum);
    results.select_key(|window, _| window.key.clone())
}

/// Returns the values of `out` other than 0, which only advance time.
fn results(driver: &TopologyTestDriver) -> Vec<i64> {
    let records = crate::common::longs(driver, "out").into_iter();
    records
        .filter_map(|(_, value, _)| value)
        .filter(|sum| *sum != 0)
        .collect()
}

/// Returns the records of the dead-letter topic, or else of the application's own.
fn dropped(driver: &TopologyTestDriver) -> Vec<FailedRecord> {
    let mut records = driver.read_all("dead");
    records.extend(driver.read_all("app-dropped-records"));
    let parse = |record: streams_core::test_driver::LogRecord| {
        FailedRecord::of(record.key, record.value, record.timestamp_ms, &record.headers).unwrap()
    };
    records.into_iter().map(parse).collect()
}

/// Returns the reason and the units of each dropped record.
fn dropped_units(driver: &TopologyTestDriver) -> Vec<(DropReason, i64)> {
    let mut units = Vec::new();
    for record in dropped(driver) {
        let reason = record.details().unwrap().reason.unwrap();
        units.push((reason, i64::from_be_bytes(record.value.unwrap().try_into().unwrap())));
    }
    units
}
