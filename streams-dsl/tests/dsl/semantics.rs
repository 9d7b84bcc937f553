//! Tests the operators' semantics, rule by rule, where examples and other tests do not. `tests/SEMANTICS.md` lists all
//! rules.

mod aggregations;
mod changed_bytes;
mod cogroup;
mod default_serdes;
mod fallible;
mod global_serdes;
mod queries;
mod ranges;
mod store_methods;
mod streams;
mod tables;
mod unordered_keys;

use streams_dsl::prelude::*;
use streams_dsl::testing::{Run, at, run, session};
use streams_dsl::{DriverOptions, TestOutput, TopologyTestDriver};

use crate::common::{built, driver, ms};

type Text = Option<String>;
/// An empty list of records, whose key and value types must be explicit.
const NOTHING: [(&str, i64, streams_dsl::testing::At); 0] = [];

/// Starts a topology in event-time order, `App`'s default.
fn in_event_time(build: impl FnOnce(&StreamsBuilder), options: DriverOptions) -> TopologyTestDriver {
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::EventTime);
    TopologyTestDriver::new(&built(build).with_time_settings(&config), options).unwrap()
}

type Context<'a> = ProcessorContext<'a, String, String>;

/// A processor that forwards what a function returns for each key.
struct Calls<K>(fn(&mut Context<'_>, &K) -> Result<String, BoxError>);

impl<K: 'static> Processor<K, String, String, String> for Calls<K> {
    fn process(&mut self, cx: &mut Context<'_>, record: Record<'_, K, String>) -> Result<(), BoxError> {
        let result = self.0(cx, record.key)?;
        Ok(cx.forward(record.with_key(record.value).with_value(&result))?)
    }
}

/// Pipes a record, and lets enough time pass for it to cross a repartition topic.
fn send(driver: &mut TopologyTestDriver, topic: &str, key: &str, value: &str) -> Result<(), String> {
    let piped = driver.pipe(topic, Some(key.as_bytes()), Some(value.as_bytes()), 1, Headers::empty());
    let waited = piped.and_then(|()| (0..3).try_for_each(|_| driver.advance_wall_clock_ms(2_000)));
    waited.map_err(|error| error.to_string())
}

fn texts(driver: &mut TopologyTestDriver, topic: &str) -> Vec<String> {
    TestOutput::<String, String>::of(topic)
        .read_values_to_list(driver)
        .unwrap()
}

fn pipe_with(driver: &mut TopologyTestDriver, topic: &str, value: &[u8], time: i64, header: &str) {
    let mut headers = Headers::default();
    headers.add(header, Some(b"1"));
    driver.pipe(topic, Some(b"k"), Some(value), time, &headers).unwrap();
}

/// Returns the event times and header names of a topic's records.
fn marks(driver: &mut TopologyTestDriver, topic: &str) -> Vec<(i64, String)> {
    let mut marks = Vec::new();
    while let Some(record) = driver.read_record(topic) {
        let names: Vec<&str> = record.headers.iter().map(|header| &*header.key).collect();
        marks.push((record.timestamp_ms, names.concat()));
    }
    marks
}
