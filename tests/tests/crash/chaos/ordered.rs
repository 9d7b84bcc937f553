//! Feeds the application that runs under `processing.order=event_time`, and compares its results with a single reader of its input.

use std::collections::BTreeMap;
use std::time::Duration;

use streams_testkit::{Kafka, NewRecord, Record, wait_until};
use streams_tests::apache::ordered::{INPUT, OUTPUT, WINDOW_MS, chain, key_of};

use super::instances::Instances;
use super::timeline::Timeline;

const PARTITIONS: i32 = 3;
/// Event time starts in November 2023 and runs several hundred times as fast as the wall clock.
const START_MS: i64 = 1_700_000_000_000;
const APART_MS: i64 = 10_000;
const BATCH: i64 = 60;

pub(crate) fn create_topics(kafka: &Kafka) {
    for topic in [INPUT, OUTPUT] {
        kafka
            .create_topic(topic, PARTITIONS, &[("retention.ms", "-1")])
            .unwrap();
    }
}

/// Writes a batch every second until `end`. A failed write does not matter: the comparison reads what has arrived.
pub(crate) fn feed(kafka: &Kafka, timeline: &Timeline, end: Duration) {
    let record = |n: i64| {
        NewRecord::new("", n.to_be_bytes())
            .partition(i32::try_from(n).unwrap() % PARTITIONS)
            .at(START_MS + n * APART_MS)
    };
    for first in (0..).step_by(usize::try_from(BATCH).unwrap()) {
        if !timeline.pass(Duration::from_secs(1)) || timeline.elapsed() >= end {
            return;
        }
        if let Err(error) = kafka.produce(INPUT, (first..first + BATCH).map(record)) {
            timeline.log(format!("a batch of the ordered input failed: {error}"));
        }
    }
}

fn number(record: &Record) -> i64 {
    i64::from_be_bytes(record.value.as_deref().unwrap().try_into().unwrap())
}

/// Waits for every window that all input partitions have passed, and returns their number.
pub(crate) fn verify(kafka: &Kafka, instances: &mut Instances<'_>, limit: Duration) -> usize {
    let (mut input, mut times) = (Vec::new(), BTreeMap::new());
    for record in kafka.collect(INPUT).unwrap() {
        let time_ms = times.entry(record.partition).or_insert(0);
        *time_ms = record.timestamp.max(*time_ms);
        input.push((*time_ms, record));
    }
    input.sort_by_key(|(time_ms, _)| *time_ms);
    let (size_ms, watermark_ms) = (i64::from(WINDOW_MS), times.into_values().min().unwrap());
    let mut expected = BTreeMap::new();
    for (time_ms, record) in &input {
        let start_ms = record.timestamp - record.timestamp % size_ms;
        if (time_ms + 1..=watermark_ms).contains(&(start_ms + size_ms)) {
            let checksum = expected
                .entry(format!("{}@{start_ms}", key_of(number(record))))
                .or_insert(0);
            *checksum = chain(*checksum, number(record));
        }
    }
    let mut found = Vec::new();
    let waited = wait_until("the ordered results", limit, || {
        instances.look_after();
        found = kafka
            .collect(OUTPUT)
            .unwrap_or_default()
            .iter()
            .map(|record| (record.key_text(), number(record)))
            .collect();
        Ok(found.len() >= expected.len())
    });
    found.sort();
    assert!(!expected.is_empty());
    assert_eq!(found, Vec::from_iter(expected), "{waited:?}");
    found.len()
}
