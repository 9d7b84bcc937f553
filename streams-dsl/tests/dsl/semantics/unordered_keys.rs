//! A key whose bytes vary stops the application at its first record, however many good keys came before it.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::{BuildHasherDefault, DefaultHasher};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use serde::{Deserialize, Serialize};
use streams_dsl::prelude::*;
use streams_dsl::serdes::Utf8;
use streams_dsl::{DefaultSerde, ErrorHandlers, LogAndContinue, TimerStore};

use super::{Calls, in_event_time, send};

#[derive(Clone, Serialize, Deserialize, DefaultSerde)]
struct Key {
    customer: String,
    labels: HashMap<String, String>,
}

// Both have the same length, and the same number of letters.
const ONE_LABEL: &str = r#"{"customer":"ann------xx","labels":{"a":"1"}}"#;
const TWO_LABELS: &str = r#"{"customer":"ann","labels":{"a":"1","b":"2"}}"#;

/// Returns options with several partitions, and handlers that skip whatever they may.
fn options() -> DriverOptions {
    let handlers = ErrorHandlers {
        processing: Arc::new(LogAndContinue),
        production: Arc::new(LogAndContinue),
        ..ErrorHandlers::default()
    };
    DriverOptions {
        handlers: Arc::new(handlers),
        partitions: [("in".to_owned(), 2)].into(),
        ..DriverOptions::default()
    }
}

#[track_caller]
fn assert_stops(good: &str, bad: &str, build: impl FnOnce(&StreamsBuilder)) -> TopologyTestDriver {
    let mut driver = in_event_time(build, options());
    let records = std::iter::repeat_n((Some(good.as_bytes()), Some(&b"good"[..]), 1), 20);
    driver.pipe_all("in", records).unwrap();
    // The same partition, and so the same task, must receive both keys. JSON ignores the spaces.
    let partition = |key: &str| streams_dsl::partition_for_key(key.as_bytes(), 2);
    let mut bad = bad.to_owned();
    while partition(&bad) != partition(good) {
        bad.push(' ');
    }
    let error = send(&mut driver, "in", &bad, "bad").unwrap_err();
    assert!(error.contains("`BTreeMap`"), "{error}");
    driver
}

#[track_caller]
fn assert_step_stops<R>(step: impl FnOnce(KStream<Key, String>) -> R) -> TopologyTestDriver {
    assert_stops(ONE_LABEL, TWO_LABELS, |b| drop(step(b.stream("in"))))
}

fn count_by<K: Clone + 'static>(key: impl Serde<K> + Clone) -> impl FnOnce(&StreamsBuilder) {
    move |b| {
        let stream = b.stream_with::<K, String>("in", Consumed::with(key.clone(), Utf8));
        stream.group_by_key_with(Grouped::with(key, Utf8)).count("counts");
    }
}

/// A serde that the library cannot look into. It counts the keys that it reads for stores.
#[derive(Clone, Default)]
struct Custom(Arc<AtomicUsize>);

impl<T: Serialize + serde::de::DeserializeOwned> Serde<T> for Custom {
    fn serialize(&self, _: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        serde_json::to_writer(out, value).unwrap();
        Ok(true)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        self.0.fetch_add(usize::from(topic != "in"), Ordering::Relaxed);
        Ok(serde_json::from_slice(bytes.unwrap()).unwrap())
    }
}

#[test]
fn two_labels_stop_every_run() {
    for _ in 0..20 {
        assert_step_stops(|stream| stream.group_by_key().count("counts"));
    }
}

#[test]
fn operators_stop() {
    assert_step_stops(|stream| {
        stream
            .group_by_key()
            .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
            .count("rows")
    });
    assert_step_stops(|stream| {
        stream
            .group_by_key()
            .windowed_by(SessionWindows::of(HOUR).grace(Duration::ZERO))
            .count("rows")
    });
    assert_step_stops(|stream| {
        stream
            .group_by_key()
            .windowed_by(SlidingWindows::of(HOUR).grace(Duration::ZERO))
            .count("rows")
    });
    assert_step_stops(|stream| {
        stream.join(
            &stream.filter(|_, _| false),
            |_, _, _| 1,
            JoinWindows::of(HOUR).grace(Duration::ZERO),
        )
    });
    assert_step_stops(|stream| stream.drop_duplicates(HOUR, "rows"));
}

#[test]
fn tables_stop() {
    for stored in [Materialized::named("rows"), Materialized::named("rows").versioned(HOUR)] {
        assert_stops(ONE_LABEL, TWO_LABELS, |b| {
            drop(b.table_with::<Key, String>("in", Consumed::default(), stored))
        });
    }
    assert_stops(ONE_LABEL, TWO_LABELS, |b| {
        b.global_table::<Key, String>("in");
        b.stream::<String, String>("other").to("out");
    });
}

#[test]
fn stores_of_processors_stop() {
    assert_stops(ONE_LABEL, TWO_LABELS, |b| {
        let put = || {
            Calls::<Key>(|cx, key| {
                cx.ttl_store::<Key, i64>("rows")?
                    .put(cx, key, Some(&1), Record::new(&(), &(), 1))?;
                Ok(String::new())
            })
        };
        b.add_state_store(Stores::ttl::<Key, i64>("rows", HOUR));
        b.stream::<Key, String>("in")
            .process_with(put, Connect::stores(["rows"]));
    });
    assert_stops(ONE_LABEL, TWO_LABELS, |b| {
        let set = || {
            Calls::<Key>(|cx, key| {
                cx.store::<TimerStore<Key>>("rows")?
                    .set(cx, key, Timer::event_time(1 << 50))?;
                Ok(String::new())
            })
        };
        b.add_state_store(Stores::timers::<Key>("rows"));
        b.stream::<Key, String>("in")
            .process_with(set, Connect::stores(["rows"]));
    });
}

#[test]
fn no_such_key_reaches_a_repartition_topic() {
    let driver = assert_step_stops(|stream| stream.group_by(|key, _| key.clone()).count("counts"));
    let written = driver.read_all("app-counts-repartition");
    let values = Vec::from_iter(written.into_iter().flat_map(|record| record.value.unwrap()));
    let values = String::from_utf8_lossy(&values);
    assert!(values.contains("good") && !values.contains("bad"), "{values}");
}

#[test]
fn nested_and_flattened_collections_stop() {
    #[derive(Clone, Serialize, Deserialize)]
    struct Flattened {
        #[serde(skip_serializing_if = "Option::is_none")]
        z: Option<u8>,
        #[serde(flatten)]
        labels: HashMap<String, u8>,
    }
    type Nested = (Vec<u8>, Vec<Option<HashSet<u8>>>);
    assert_stops(
        r#"{"z":1,"a":1}"#,
        r#"{"b":1,"a":1}"#,
        count_by(Json::<Flattened>::new()),
    );
    assert_stops("[[1,2],[[3]]]", "[[1],[[2,3]]]", count_by(Json::<Nested>::new()));
    assert_stops("[[1,2],[[3]]]", "[[1],[[2,3]]]", count_by::<Nested>(Custom::default()));
    assert_stops(ONE_LABEL, TWO_LABELS, count_by::<Key>(Custom::default()));
}

type Fixed = BuildHasherDefault<DefaultHasher>;

#[test]
fn a_fixed_hasher_stops() {
    assert_stops("[1]", "[1,2]", count_by(Json::<HashSet<u8, Fixed>>::new()));
    let maps = Json::<Vec<HashMap<String, u8, Fixed>>>::new();
    assert_stops(r#"[{"a":1},{"b":2}]"#, r#"[{"a":1,"b":2},{}]"#, count_by(maps));
}

#[test]
fn a_hash_map_that_is_written_sorted_has_one_row() {
    #[derive(Clone, Serialize, Deserialize)]
    struct Labels(#[serde(serialize_with = "sorted")] HashMap<String, u8, Fixed>);
    fn sorted<S: serde::Serializer>(map: &HashMap<String, u8, Fixed>, out: S) -> Result<S::Ok, S::Error> {
        out.collect_map(BTreeMap::from_iter(map))
    }
    let mut driver = in_event_time(count_by(Json::<Labels>::new()), DriverOptions::default());
    for key in [r#"{"a":1,"b":2}"#, r#"{"b":2,"a":1}"#] {
        send(&mut driver, "in", key, "event").unwrap();
    }
    let last = driver.read_all("app-counts-changelog").pop().unwrap();
    assert_eq!(last.value.unwrap(), 2_i64.to_be_bytes());
}

#[test]
fn a_fixed_hasher_can_keep_its_bytes() {
    type Map = HashMap<String, u8, Fixed>;
    #[derive(Clone, Serialize, Deserialize)]
    struct Labels(#[serde(serialize_with = "as_stored")] Map);
    fn as_stored<S: serde::Serializer>(map: &Map, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(Vec::from_iter(map))
    }
    let rewrite = |key: &str| serde_json::to_string(&serde_json::from_str::<Map>(key).unwrap()).unwrap();
    // Colliding entries can swap places when they are read back, which the round-trip check has always rejected.
    let keys = ('b'..='z').map(|label| rewrite(&format!(r#"{{"a":1,"{label}":2}}"#)));
    let keys = Vec::from_iter(keys.filter(|key| rewrite(key) == *key));
    assert!(!keys.is_empty());
    let mut driver = in_event_time(count_by(Json::<Labels>::new()), DriverOptions::default());
    for count in [1_i64, 2] {
        for key in &keys {
            send(&mut driver, "in", key, "event").unwrap();
            let last = driver.read_all("app-counts-changelog").pop().unwrap();
            assert_eq!(last.key.unwrap(), key.as_bytes());
            assert_eq!(last.value.unwrap(), count.to_be_bytes());
        }
        driver.restart().unwrap();
    }
}

#[test]
fn stateless_programs_keep_working() {
    let build = |b: &StreamsBuilder| drop(b.stream::<Key, String>("in").repartition().to("out"));
    let mut driver = in_event_time(build, options());
    send(&mut driver, "in", TWO_LABELS, "event").unwrap();
    assert_eq!(driver.read_all("out").len(), 1);
}

#[test]
fn ordinary_keys_are_rarely_read_back() {
    #[derive(Clone, Serialize, Deserialize)]
    struct Sorted(u32, BTreeMap<String, u8>);
    let serde = Custom::default();
    let mut driver = in_event_time(count_by::<Sorted>(serde.clone()), DriverOptions::default());
    let keys = Vec::from_iter((1_000..3_000).map(|id| format!(r#"[{id},{{"a":1,"b":2}}]"#)));
    driver
        .pipe_all(
            "in",
            keys.iter().map(|key| (Some(key.as_bytes()), Some(&b"event"[..]), 1)),
        )
        .unwrap();
    assert_eq!(driver.read_all("app-counts-changelog").len(), 2_000);
    assert!(serde.0.load(Ordering::Relaxed) < 100, "{:?}", serde.0);
}
