//! Avro's standard and legacy layouts in stores and repartition topics.

use std::collections::BTreeMap;
use std::fmt::Debug;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use streams_core::topology::{LockVerdict, TopologyLock, only_adds_facts};
use streams_dsl::prelude::*;
use streams_dsl::serdes::Utf8;
use streams_serdes::{Avro, Versioned};
use streams_tests::registry::TestRegistry;

use super::{record, without_retries};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Amount {
    cents: i64,
}

const AMOUNT: Amount = Amount { cents: 5 };

/// Its variants are in the order of the branches.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum InOrder {
    Charge(Amount),
    Refund(Amount),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum Crossed {
    Refund(Amount),
    Charge(Amount),
}

fn union_of(names: &[&str]) -> String {
    let branches = names
        .iter()
        .map(|name| record(name, r#"{"name":"cents","type":"long"}"#));
    format!("[{}]", Vec::from_iter(branches).join(","))
}

fn avro<T>() -> Avro<T> {
    Avro::schema(&union_of(&["Charge", "Refund"])).unwrap()
}

/// A serde that tells the engine nothing about its layout, like those of 0.1.5.
#[derive(Clone)]
struct Opaque<S>(S);

impl<T, S: Serde<T>> Serde<T> for Opaque<S> {
    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        self.0.serialize(topic, value, out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        self.0.deserialize(topic, bytes)
    }

    fn format(&self) -> String {
        self.0.format()
    }
}

fn released<T>() -> Opaque<Avro<T>> {
    Opaque(avro().legacy_internal_layout())
}

trait Value: Clone + Debug + PartialEq + Serialize + DeserializeOwned + 'static {}
impl<T: Clone + Debug + PartialEq + Serialize + DeserializeOwned + 'static> Value for T {}

fn table<T: Value>(stored: Materialized<String, T>) -> Topology {
    let builder = StreamsBuilder::new();
    builder.table_with("in", Consumed::with(Utf8, Json::new()), stored.with_name("rows"));
    builder.build().unwrap()
}

fn store<T: Value>(serde: impl Serde<T>) -> Topology {
    table(Materialized::with(Utf8, serde))
}

fn repartition<T: Value>(serde: impl Serde<T>) -> Topology {
    let builder = StreamsBuilder::new();
    builder
        .stream_with::<String, T>("in", Consumed::with(Utf8, Json::new()))
        .repartition_with(Repartitioned::with(Utf8, serde))
        .to_with("out", Produced::with(Utf8, Json::new()));
    builder.build().unwrap()
}

fn run<T: Value>(topology: &Topology, value: T) -> TopologyTestDriver {
    let config = StreamsConfig::new("app", "unused:9092");
    let mut driver = TopologyTestDriver::new(topology, DriverOptions::of(&config)).unwrap();
    let input = TestInput::<String, T>::with("in", Utf8, Json::new());
    input.pipe(&mut driver, "ann", value, 0).unwrap();
    driver
}

fn row<T: Value>(driver: &mut TopologyTestDriver) -> T {
    driver.key_values::<String, T>("rows").unwrap().remove(0).1.value
}

/// Returns the end of the first changelog record, after any timestamp.
fn logged(driver: &TopologyTestDriver, length: usize) -> Vec<u8> {
    let value = driver.read_all("app-rows-changelog").remove(0).value.unwrap();
    value[value.len() - length..].to_vec()
}

fn lock(topology: &Topology) -> TopologyLock {
    TopologyLock::of(topology).unwrap()
}

fn verdict(old: &Topology, new: &Topology) -> Option<LockVerdict> {
    lock(new).compare(&lock(old)).verdict()
}

#[test]
fn a_new_store_has_the_standard_layout_and_survives_reordered_variants() {
    let mut driver = run(&store(avro::<Crossed>()), Crossed::Refund(AMOUNT));
    assert_eq!(logged(&driver, 2), [2, 10]);
    driver.restart().unwrap();
    assert_eq!(row::<Crossed>(&mut driver), Crossed::Refund(AMOUNT));
    driver.restart_with(store(avro::<InOrder>())).unwrap();
    assert_eq!(row::<InOrder>(&mut driver), InOrder::Refund(AMOUNT));

    let mut driver = run(&store(avro::<InOrder>()), InOrder::Refund(AMOUNT));
    driver.restart_with(store(avro::<Crossed>())).unwrap();
    assert_eq!(row::<Crossed>(&mut driver), Crossed::Refund(AMOUNT));
    let (old, new) = (store(avro::<InOrder>()), store(avro::<Crossed>()));
    assert_eq!(verdict(&old, &new), Some(LockVerdict::Compatible));

    let unlogged = table(Materialized::with(Utf8, avro::<Crossed>()).without_logging());
    assert_eq!(
        row::<Crossed>(&mut run(&unlogged, Crossed::Refund(AMOUNT))),
        Crossed::Refund(AMOUNT)
    );
}

#[test]
fn a_new_repartition_topic_has_the_standard_layout() {
    let mut driver = run(&repartition(avro::<Crossed>()), Crossed::Refund(AMOUNT));
    driver.restart().unwrap();
    let output = TestOutput::<String, Crossed>::with("out", Utf8, Json::new());
    assert_eq!(output.read_value(&mut driver).unwrap(), Some(Crossed::Refund(AMOUNT)));
}

#[test]
fn legacy_rows_stop_the_start_until_their_layout_is_stated() {
    let old = || run(&store(released::<Crossed>()), Crossed::Refund(AMOUNT));
    assert_eq!(logged(&old(), 2), [0, 10]);
    let mut driver = old();
    let error = driver.restart_with(store(avro::<Crossed>())).unwrap_err().to_string();
    assert!(
        error.contains("`rows`") && error.contains("legacy_internal_layout"),
        "{error}"
    );
    driver
        .restart_with(store(avro::<Crossed>().legacy_internal_layout()))
        .unwrap();
    assert_eq!(row::<Crossed>(&mut driver), Crossed::Refund(AMOUNT));

    // A later commit does not make the call unnecessary.
    let input = TestInput::<String, Crossed>::with("in", Utf8, Json::new());
    input.pipe(&mut driver, "bob", Crossed::Charge(AMOUNT), 1).unwrap();
    assert!(driver.restart_with(store(avro::<Crossed>())).is_err());

    let as_old_version = Versioned::unmarked(avro::<Crossed>()).then(Json::<Crossed>::new(), |old| old);
    assert!(old().restart_with(store(as_old_version)).is_err());

    let mut driver = run(&repartition(released::<Crossed>()), Crossed::Refund(AMOUNT));
    let error = driver
        .restart_with(repartition(avro::<Crossed>()))
        .unwrap_err()
        .to_string();
    assert!(error.contains("repartition topic"), "{error}");
}

#[test]
fn old_rows_that_are_equal_in_both_layouts_need_no_edit() {
    let (old, new) = (store(released::<InOrder>()), store(avro::<InOrder>()));
    assert!(only_adds_facts(&lock(&new), &lock(&old)));
    let mut driver = run(&old, InOrder::Refund(AMOUNT));
    driver.restart_with(new).unwrap();
    assert_eq!(row::<InOrder>(&mut driver), InOrder::Refund(AMOUNT));
}

#[test]
fn a_serde_that_hides_its_layout_does_not_guess_it() {
    let mut driver = run(&store(released::<Crossed>()), Crossed::Refund(AMOUNT));
    driver.restart_with(store(Opaque(avro::<Crossed>()))).unwrap();
    let error = driver.key_values::<String, Crossed>("rows").unwrap_err().to_string();
    assert!(error.contains("legacy_internal_layout"), "{error}");
}

#[test]
fn registered_bytes_have_a_length_only_in_old_stores() {
    let registry = without_retries(&TestRegistry::start(None).url);
    let bytes = || Avro::<Vec<u8>>::schema(r#""bytes""#).unwrap();
    let value = b"\x02a".to_vec();
    let mut driver = run(&store(registry.avro(bytes())), value.clone());
    driver.restart().unwrap();
    assert_eq!(logged(&driver, 3), b"\x01\x02a");
    assert_eq!(row::<Vec<u8>>(&mut driver), value);

    let legacy = || registry.avro(bytes().legacy_internal_layout());
    let mut driver = run(&store(Opaque(legacy())), value.clone());
    assert_eq!(logged(&driver, 3), b"\x04\x02a");
    assert!(driver.restart_with(store(registry.avro(bytes()))).is_err());
    driver.restart_with(store(legacy())).unwrap();
    assert_eq!(row::<Vec<u8>>(&mut driver), value);
    let standard = store(registry.avro(bytes().legacy_layout(false)));
    assert_eq!(verdict(&store(legacy()), &standard), Some(LockVerdict::NeedsReset));
}

#[test]
fn an_older_lockfile_is_completed_only_if_the_layout_stays() {
    for topology in [store::<Crossed> as fn(SharedSerde) -> Topology, repartition] {
        let old = lock(&topology(std::sync::Arc::new(released())));
        let new = |serde: Avro<Crossed>| lock(&topology(std::sync::Arc::new(serde)));
        assert!(!only_adds_facts(&new(avro()), &old));
        let report = new(avro()).compare(&old);
        assert_eq!(report.verdict(), Some(LockVerdict::NeedsReset));
        assert!(report.to_string().contains("legacy_internal_layout"), "{report}");
        assert!(only_adds_facts(&new(avro().legacy_layout(false)), &old));
        let kept = new(avro().legacy_internal_layout());
        assert!(only_adds_facts(&kept, &old));
        let text = kept.to_text();
        assert!(text.contains("\nvalue.layout = avro:legacy\n"), "{text}");
        assert!(
            text.contains("\nvalue.variants = Refund => Charge, Charge => Refund\n"),
            "{text}"
        );
    }
    // The older release stored no Avro.
    let versions = Versioned::unmarked(Json::<Crossed>::new()).then(avro::<Crossed>(), |old| old);
    let old = store(Json::<Crossed>::new());
    assert_eq!(verdict(&old, &store(versions)), Some(LockVerdict::Compatible));
}

type SharedSerde = streams_dsl::SharedSerde<Crossed>;

#[test]
fn an_edit_that_changes_the_meaning_of_stored_variants_is_refused() {
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    enum Unnamed {
        In(Amount),
        Out(Amount),
    }
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    enum Swapped {
        Out(Amount),
        In(Amount),
    }
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    enum Renamed {
        Paid(Amount),
        Out(Amount),
    }
    let (reset, compatible) = (Some(LockVerdict::NeedsReset), Some(LockVerdict::Compatible));
    let in_order = store(avro::<InOrder>().legacy_internal_layout());
    let crossed = store(avro::<Crossed>().legacy_internal_layout());
    assert_eq!(verdict(&in_order, &crossed), reset);
    assert_eq!(verdict(&crossed, &in_order), reset);
    assert_eq!(verdict(&crossed, &store(avro::<Crossed>())), reset);
    assert_eq!(verdict(&in_order, &store(avro::<InOrder>())), None);
    // Variants that are not named after branches are stored by position in both layouts.
    assert_eq!(verdict(&store(avro::<Unnamed>()), &store(avro::<Swapped>())), reset);
    assert_eq!(
        verdict(&store(avro::<Unnamed>()), &store(avro::<Renamed>())),
        compatible
    );

    let legacy = avro::<Crossed>().legacy_internal_layout();
    let converted = Versioned::unmarked(legacy).then(avro::<Crossed>().legacy_layout(false), |old| old);
    assert_eq!(verdict(&crossed, &store(converted)), compatible);

    let registry = without_retries(&TestRegistry::start(None).url);
    let registered = |names| store(registry.avro(Avro::<Unnamed>::schema(&union_of(names)).unwrap()));
    let old = registered(&["Charge", "Refund"]);
    assert_eq!(verdict(&old, &registered(&["Refund", "Charge"])), reset);
    assert_eq!(verdict(&old, &registered(&["Charge", "Reversal"])), compatible);
}

#[test]
fn enums_are_found_wherever_a_value_has_them() {
    #[derive(Serialize, Deserialize)]
    struct Account {
        id: uuid::Uuid,
        history: Vec<Crossed>,
        by_card: BTreeMap<String, Option<Pair>>,
        parent: Option<Box<Account>>,
    }
    #[derive(Serialize, Deserialize)]
    struct Pair(String, Crossed);
    let pair = record(
        "Pair",
        r#"{"name":"a","type":"string"},{"name":"b","type":["Charge","Refund"]}"#,
    );
    let fields = format!(
        r#"{{"name":"id","type":{{"type":"string","logicalType":"uuid"}}}},
        {{"name":"history","type":{{"type":"array","items":{}}}}},
        {{"name":"by_card","type":{{"type":"map","values":["null",{pair}]}}}},{{"name":"parent","type":["null","Account"]}}"#,
        union_of(&["Charge", "Refund"])
    );
    let serde = Avro::<Account>::schema(&record("Account", &fields)).unwrap();
    let expected = [
        "avro:newly-standard",
        "history.Charge => Charge",
        "history.Refund => Refund",
        "by_card.Pair.b.Charge => Charge",
        "by_card.Pair.b.Refund => Refund",
    ];
    assert_eq!(serde.field_names(), expected);
}
