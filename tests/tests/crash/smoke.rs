//! Kafka's own smoke test (`SmokeTestDriver` of its 4.3.1 test jar) against our client, with SIGKILLs.
//!
//! Its verdict does not prove exactly-once, because it compares `echo` as sets and so accepts duplicates. The driver
//! around it counts `echo`; this test also compares it record by record, and counts may not repeat.
//! `STREAMS_CRASH_SMOKE_SECONDS` (6) and `STREAMS_CRASH_SMOKE_KILLS` (1) extend the run. With
//! `STREAMS_CRASH_SMOKE_SECOND=java` the second instance is Java's.

use std::collections::BTreeMap;

use streams_testkit::{Kafka, Record, is_child_of_test};
use streams_tests::peers;

use crate::system::{Second, SystemTest, setting};

const APP: &str = "smoke::client";
/// The newest version whose own client starts: the test jar of 4.4.0 is not published.
const JAVAS_CLIENT: &str = "4.3.1";

#[test]
#[ignore = "run by cargo xtask nightly kafka-smoke"]
fn kafkas_own_smoke_test_passes_with_two_instances_and_kills() {
    // Java's client has a byte-identical topology, so one streams group accepts both.
    let (second, version) = match std::env::var("STREAMS_CRASH_SMOKE_SECOND").as_deref() {
        Ok("java") => (Second::Java, JAVAS_CLIENT),
        Ok(other) => panic!("STREAMS_CRASH_SMOKE_SECOND={other}: there is `java`"),
        Err(_) => (Second::Rust, peers::CURRENT),
    };
    let seconds = setting("STREAMS_CRASH_SMOKE_SECONDS", 6);
    let keys = 10;
    // The driver sends at most one record in 2 ms.
    let records = (seconds * 400 / keys).min(1_000);
    let test = SystemTest {
        name: "smoke",
        client: APP,
        version,
        seconds,
        kills: setting("STREAMS_CRASH_SMOKE_KILLS", 1),
        second,
        options: vec![("--keys", keys), ("--records", records), ("--progress", 50)],
    };
    let kafka = test.assert_passes();
    assert_echo_is_data(&kafka);
    assert_counts_go_up(&kafka, (keys, records));
}

/// Partition by partition and in order: nothing lost, repeated, or out of order.
pub(crate) fn assert_echo_is_data(kafka: &Kafka) {
    let sequences = |topic: &str| {
        let mut partitions: BTreeMap<i32, Vec<_>> = BTreeMap::new();
        for record in kafka.collect(topic).unwrap() {
            if record.key.as_deref() != Some(b"flush") {
                partitions
                    .entry(record.partition)
                    .or_default()
                    .push((record.key, record.value, record.timestamp));
            }
        }
        partitions
    };
    let (data, echo) = (sequences("data"), sequences("echo"));
    assert_eq!(data.keys().collect::<Vec<_>>(), echo.keys().collect::<Vec<_>>());
    for (partition, sent) in &data {
        let differs = sent.iter().zip(&echo[partition]).position(|(sent, came)| sent != came);
        assert_eq!(differs, None, "partition {partition} of echo");
        assert_eq!(sent.len(), echo[partition].len(), "partition {partition} of echo");
    }
}

/// With a cache not every count is emitted, but none may be emitted twice. The input has a fixed number of keys and of
/// records per key.
pub(crate) fn assert_counts_go_up(kafka: &Kafka, (keys, records): (u64, u64)) {
    let mut last: BTreeMap<Option<Vec<u8>>, i64> = BTreeMap::new();
    for record in kafka.collect("cnt").unwrap() {
        let count = count_of(&record);
        let before = last.insert(record.key.clone(), count).unwrap_or(0);
        assert!(count > before, "{} went from {before} to {count}", record.key_text());
    }
    assert_eq!(last.len() as u64, keys);
    assert!(last.values().all(|count| *count as u64 == records), "{last:?}");
}

fn count_of(record: &Record) -> i64 {
    i64::from_be_bytes(record.value.as_deref().unwrap().try_into().unwrap())
}

#[test]
#[ignore = "run by kafkas_own_smoke_test_passes_with_two_instances_and_kills"]
fn client() {
    if is_child_of_test(APP) {
        streams_tests::apache::smoke::client().unwrap();
    }
}
