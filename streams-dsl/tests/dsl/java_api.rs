//! Tests the claims of `docs/java-operators.md` that no other test covers: each config takes effect, each kind of store
//! works with each backend, and processors have the same access as in Java.

mod configs;
mod findings;
mod processors;
mod stores;

use streams_dsl::prelude::*;

use crate::common::{driver, driver_with, pipe};

/// Returns the numbers emitted since the last call, with their keys.
fn out(driver: &mut TopologyTestDriver, topic: &str) -> Vec<(String, i64)> {
    let output = TestOutput::<String, i64>::of(topic);
    let records = output.read_records_to_list(driver).unwrap();
    records.into_iter().map(|record| (record.key, record.value)).collect()
}

fn row(key: &str, value: i64) -> (String, i64) {
    (key.to_owned(), value)
}
