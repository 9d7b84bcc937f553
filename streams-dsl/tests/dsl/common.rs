//! Helpers that several test modules use.

use std::time::Duration;

use streams_core::runtime::RuntimeSettings;
use streams_dsl::prelude::*;

/// Returns the topology that `build` defines.
pub(crate) fn built(build: impl FnOnce(&StreamsBuilder)) -> Topology {
    let builder = StreamsBuilder::new();
    build(&builder);
    builder.build().unwrap()
}

/// Starts the topology that `build` defines, with the default options.
pub(crate) fn driver(build: impl FnOnce(&StreamsBuilder)) -> TopologyTestDriver {
    driver_with(build, DriverOptions::default())
}

pub(crate) fn driver_with(build: impl FnOnce(&StreamsBuilder), options: DriverOptions) -> TopologyTestDriver {
    TopologyTestDriver::new(&built(build), options).unwrap()
}

/// Starts the topology of `builder` with the default options.
pub(crate) fn start(builder: &StreamsBuilder) -> TopologyTestDriver {
    start_with(builder, DriverOptions::default())
}

pub(crate) fn start_with(builder: &StreamsBuilder, options: DriverOptions) -> TopologyTestDriver {
    TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap()
}

/// Returns options with a record cache and a commit every minute.
pub(crate) fn cached() -> DriverOptions {
    let settings = RuntimeSettings {
        cache_bytes: 1 << 20,
        commit_adaptive: false,
        commit_interval_ms: 60_000,
        ..RuntimeSettings::default()
    };
    DriverOptions {
        settings,
        commit_each: false,
        ..DriverOptions::default()
    }
}

pub(crate) fn in_arrival_order() -> DriverOptions {
    DriverOptions::of(&StreamsConfig::new("app", "").processing_order(ProcessingOrder::Arrival))
}

/// Pipes a record with a string key and a number or null as its value.
pub(crate) fn pipe(driver: &mut TopologyTestDriver, topic: &str, key: &str, value: impl Into<Option<i64>>, time: i64) {
    let input = TestInput::<String, Option<i64>>::of(topic);
    input.pipe(driver, key, value.into(), time).unwrap();
}

/// Returns the key, value and timestamp of every record in `topic`.
pub(crate) fn longs(driver: &TopologyTestDriver, topic: &str) -> Vec<(String, Option<i64>, i64)> {
    let long = |bytes: Vec<u8>| i64::from_be_bytes(bytes.try_into().unwrap());
    let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
    let records = driver.read_all(topic).into_iter();
    records
        .map(|record| (text(record.key.unwrap()), record.value.map(long), record.timestamp_ms))
        .collect()
}

pub(crate) fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}
