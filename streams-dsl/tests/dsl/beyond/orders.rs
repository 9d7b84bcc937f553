//! Runs a topology in each processing order, with a record cache as on a broker.

use std::sync::Arc;

use streams_dsl::prelude::*;
use streams_dsl::{ErrorHandlers, LogAndContinue};

pub(super) const ORDERS: [ProcessingOrder; 3] = [
    ProcessingOrder::EventTime,
    ProcessingOrder::LogTime,
    ProcessingOrder::Arrival,
];
/// The wall clock at the start: a midnight in UTC.
pub(super) const T: i64 = 20_834 * 86_400_000;

pub(super) fn options() -> DriverOptions {
    DriverOptions {
        now_ms: T,
        ..crate::common::cached()
    }
}

/// Returns options with a handler that sends failed records to "dead".
pub(super) fn skipping(cache_bytes: usize) -> DriverOptions {
    let mut options = options();
    options.settings.cache_bytes = cache_bytes;
    options.handlers = Arc::new(ErrorHandlers {
        processing: Arc::new(LogAndContinue),
        dead_letter_topic: Some("dead".into()),
        ..ErrorHandlers::default()
    });
    options
}

pub(super) fn start(
    order: ProcessingOrder,
    options: DriverOptions,
    build: impl FnOnce(&StreamsBuilder),
) -> TopologyTestDriver {
    let config = StreamsConfig::new("app", "").processing_order(order);
    TopologyTestDriver::new(&crate::common::built(build).with_time_settings(&config), options).unwrap()
}

/// Writes records to "in" as one backlog. Their times count from `T`, and the wall clock moves to the latest.
pub(super) fn send(driver: &mut TopologyTestDriver, records: &[(&str, i64, i64)]) {
    let latest_ms = T + records.iter().map(|(_, _, time_ms)| *time_ms).max().unwrap();
    let records = records.iter().map(|(key, value, time_ms)| (*key, *value, T + time_ms));
    let write = |driver: &mut TopologyTestDriver| {
        driver.advance_wall_clock_ms((latest_ms - driver.now_ms()).max(0))?;
        TestInput::<String, i64>::of("in").pipe_all(driver, records)
    };
    driver.with_backlog(write).unwrap();
}

/// Returns the values of a topic, without tombstones.
pub(super) fn numbers(driver: &TopologyTestDriver, topic: &str) -> Vec<i64> {
    let records = crate::common::longs(driver, topic).into_iter();
    records.filter_map(|(_, value, _)| value).collect()
}

/// Returns records of three keys with the values 1, 2, 3, … They are up to 30 ms out of order, and many have equal times.
pub(super) fn scattered(count: i64) -> Vec<(&'static str, i64, i64)> {
    let record = |n: i64| {
        let key = ["a", "ab", "c"][usize::try_from(n * n % 11 % 3).unwrap()];
        (key, n, 1_000 + n / 4 * 10 + n / 25 * 90 - n * n % 7 % 4 * 10)
    };
    (1..=count).map(record).collect()
}
