//! Tests the operators' semantics, rule by rule, where examples and other tests do not. `tests/SEMANTICS.md` lists all
//! rules.

mod aggregations;
mod changed_bytes;
mod queries;
mod streams;
mod tables;

use streams_dsl::prelude::*;
use streams_dsl::testing::{Run, at, run, session, window};
use streams_dsl::{DriverOptions, TestOutput, TopologyTestDriver};

use crate::common::{driver, ms};

type Text = Option<String>;
/// An empty list of records, whose key and value types must be explicit.
const NOTHING: [(&str, i64, streams_dsl::testing::At); 0] = [];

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
