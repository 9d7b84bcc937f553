//! Rows are found by the bytes of their keys, so a key whose bytes change must stop the application.

use std::collections::{BTreeSet, HashSet};

use streams_dsl::prelude::*;
use streams_dsl::serdes::{Long, Utf8};
use streams_dsl::{Serde, SessionWindows, TimeWindows, TopologyTestDriver};

use super::Releases;
use crate::common::driver;

fn count_by<K: Clone + 'static>(key: impl Serde<K> + Clone, store: &str) -> TopologyTestDriver {
    driver(|builder| {
        let grouped = builder.stream_with("in", Consumed::with(key.clone(), Utf8));
        let grouped: KGroupedStream<K, String> = grouped.group_by_key_with(Grouped::with(key.clone(), Utf8));
        let stored = Materialized::with(key, Long).with_name(store);
        match store {
            "windows" => drop(
                grouped
                    .windowed_by(TimeWindows::of(MINUTE).grace(Duration::ZERO))
                    .count(stored),
            ),
            "sessions" => drop(
                grouped
                    .windowed_by(SessionWindows::of(MINUTE).grace(Duration::ZERO))
                    .count(stored),
            ),
            _ => drop(grouped.count(stored)),
        }
    })
}

fn send(driver: &mut TopologyTestDriver, key: &str) -> Result<(), String> {
    let sent = driver.pipe("in", Some(key.as_bytes()), Some(b"event"), 1, Headers::empty());
    sent.map_err(|error| error.to_string())
}

fn last_count(driver: &TopologyTestDriver, store: &str) -> i64 {
    let logged = driver.read_all(&format!("app-{store}-changelog")).pop().unwrap();
    i64::from_be_bytes(logged.value.unwrap().try_into().unwrap())
}

#[test]
fn a_release_that_changes_the_bytes_of_stored_keys_does_not_start() {
    for store in ["counts", "windows", "sessions"] {
        let key = Releases::default();
        let mut driver = count_by(key.clone(), store);
        send(&mut driver, "secret").unwrap();
        key.deploy(1);
        let error = driver.restart().unwrap_err().to_string();
        assert!(
            error.contains(store) && error.contains("that write the stored bytes"),
            "{error}"
        );
        assert!(!error.contains("secret"), "{error}");
        key.deploy(0);
        driver.restart().unwrap();
        send(&mut driver, "secret").unwrap();
        assert_eq!(last_count(&driver, store), 2);
    }
}

#[test]
fn hash_set_keys_are_rejected_and_sorted_set_keys_work() {
    let key = "[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]";
    let mut unordered = count_by(Json::<HashSet<u8>>::new(), "counts");
    let error = send(&mut unordered, key).unwrap_err();
    assert!(error.contains("counts") && error.contains("`BTreeSet`"), "{error}");
    assert!(unordered.read_all("app-counts-changelog").is_empty());

    let mut sorted = count_by(Json::<BTreeSet<u8>>::new(), "counts");
    send(&mut sorted, key).unwrap();
    sorted.restart().unwrap();
    send(&mut sorted, &key.replace(' ', "")).unwrap();
    assert_eq!(last_count(&sorted, "counts"), 2);
}

#[test]
fn the_keys_in_the_buffer_of_a_windowed_join_are_checked_too() {
    let key = Releases::default();
    let mut driver = driver(|builder| {
        let [left, right] = ["in", "other"].map(|topic| builder.stream_with(topic, Consumed::with(key.clone(), Utf8)));
        let pair = |_: &String, left: &String, right: &String| format!("{left}{right}");
        left.join(&right, pair, JoinWindows::of(MINUTE).grace(Duration::ZERO))
            .to("out");
    });
    send(&mut driver, "k").unwrap();
    key.deploy(1);
    let error = driver.restart().unwrap_err().to_string();
    assert!(error.contains("that write the stored bytes"), "{error}");
}

#[test]
fn a_windowed_join_rejects_keys_with_a_hash_set() {
    let mut driver = driver(|builder| {
        let read = |topic| builder.stream_with(topic, Consumed::with(Json::<HashSet<u8>>::new(), Utf8));
        let joined = StreamJoined::with(Json::<HashSet<u8>>::new(), Utf8, Utf8);
        let pair = |_: &HashSet<u8>, left: &String, right: &String| format!("{left}{right}");
        let _ = read("in").join_with(
            &read("other"),
            pair,
            JoinWindows::of(MINUTE).grace(Duration::ZERO),
            joined,
        );
    });
    let error = send(&mut driver, "[1,2,3,4,5,6,7,8,9,10]").unwrap_err();
    assert!(error.contains("`BTreeSet`"), "{error}");
}

#[test]
fn the_keys_of_lru_and_time_to_live_stores_are_checked_too() {
    /// A key that has gained a field since it was stored.
    #[derive(serde::Serialize, serde::Deserialize)]
    struct Key<const IS_OMITTED: bool> {
        id: u8,
        #[serde(skip_serializing_if = "is_omitted::<IS_OMITTED>")]
        region: Option<String>,
    }
    fn is_omitted<const IS_OMITTED: bool>(region: &Option<String>) -> bool {
        IS_OMITTED && region.is_none()
    }
    impl<const IS_OMITTED: bool> DefaultSerde for Key<IS_OMITTED> {
        type Serde = Json<Self>;
    }
    struct Idle;
    impl Processor<String, String, String, String> for Idle {
        fn process(
            &mut self,
            _: &mut ProcessorContext<'_, String, String>,
            _: Record<'_, String, String>,
        ) -> Result<(), BoxError> {
            Ok(())
        }
    }
    fn starts<K: DefaultSerde>() -> [bool; 2] {
        [Stores::lru::<K, i64>("rows", 9), Stores::ttl("rows", HOUR)].map(|store| {
            let mut driver = driver(|builder| {
                builder.add_state_store(store);
                let stream = builder.stream::<String, String>("in");
                stream.process_with(|| Idle, Connect::stores(["rows"])).to("out");
            });
            send(&mut driver, "k").unwrap();
            let (key, value) = (br#"{"id":1}"#, [0; 8]);
            driver
                .pipe("app-rows-changelog", Some(key), Some(&value), 1, Headers::empty())
                .unwrap();
            driver
                .restart()
                .inspect_err(|error| assert!(error.to_string().contains("stored bytes")))
                .is_ok()
        })
    }
    assert_eq!(starts::<Key<false>>(), [false; 2]);
    assert_eq!(starts::<Key<true>>(), [true; 2]);
}
