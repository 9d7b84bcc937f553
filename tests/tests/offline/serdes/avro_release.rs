//! Compares the Avro serde with the release, which converted values with `apache_avro`'s serde functions.

mod dynamic;
mod generate;

use std::collections::BTreeMap;
use std::fmt::Debug;

use apache_avro::reader::datum::GenericDatumReader;
use apache_avro::writer::datum::GenericDatumWriter;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use streams_dsl::SerdeError;
use streams_dsl::prelude::*;
use streams_serdes::Avro;
use streams_tests::registry::TestRegistry;

use super::{bad, framed, record, without_retries};
use dynamic::{Data, Dynamic, SHAPE, Shape};
use generate::Generator;

const CHANGELOG: &str = "app-events-changelog";

/// Returns the bytes that the release wrote, and whether it read them back.
fn release<T: PartialEq + Serialize + DeserializeOwned>(schema: &apache_avro::Schema, value: &T) -> (Vec<u8>, bool) {
    let (writer, mut bytes) = (GenericDatumWriter::builder(schema).build().unwrap(), Vec::new());
    writer.write_ser(&mut bytes, value).unwrap();
    let reader = GenericDatumReader::builder(schema).build().unwrap();
    let back = apache_avro::from_value::<T>(&reader.read_value(&mut &*bytes).unwrap());
    (bytes, back.is_ok_and(|back| back == *value))
}

fn write<T>(serde: &impl Serde<T>, topic: &str, value: &T) -> Result<Vec<u8>, SerdeError> {
    let mut bytes = Vec::new();
    serde.serialize(topic, value, &mut bytes).map(|_| bytes)
}

/// Returns how many values the release read back, how many of those had crossed names, and how many it only wrote.
fn compare(seeds: std::ops::Range<u64>) -> [usize; 3] {
    let mut counts = [0; 3];
    for seed in seeds {
        let mut generator = Generator::new(seed);
        let (shape, schema) = generator.any(1 + seed as usize % 3);
        SHAPE.set(shape);
        let parsed = apache_avro::Schema::parse(schema.clone()).unwrap();
        // Writing and reading each start without knowing the enums.
        let [writer, reader] = [(); 2].map(|()| {
            Avro::<Dynamic>::schema(&schema.to_string())
                .unwrap()
                .legacy_internal_layout()
        });
        let new = Avro::<Dynamic>::schema(&schema.to_string()).unwrap();
        let is_guarded = new.field_names()[0] == "avro:newly-standard";
        for _ in 0..4 {
            let value = Dynamic(generator.value(shape));
            let (bytes, was_read) = release(&parsed, &value);
            counts[if was_read { 0 } else { 2 }] += 1;
            counts[1] += usize::from(was_read && generator.is_crossed);
            // The default layout is the standard one, and differs from the earlier default only where the start checks it.
            let like = if is_guarded { "events" } else { CHANGELOG };
            let (new_bytes, expected) = (write(&new, CHANGELOG, &value).ok(), write(&writer, like, &value).ok());
            assert_eq!(new_bytes, expected, "seed {seed}: {shape:?}\n{schema}\n{value:?}");
            for topic in [CHANGELOG, "events"] {
                let context = || format!("seed {seed} in {topic}: {shape:?}\n{schema}\n{value:?}");
                let written = write(&writer, topic, &value).map_err(|error| error.to_string());
                // With crossed names, the release labelled a value as another record for all other readers.
                if !generator.is_crossed || was_read && topic == CHANGELOG {
                    assert_eq!(written.as_ref(), Ok(&bytes), "{}", context());
                }
                let Ok(written) = written else { continue };
                let back = reader
                    .deserialize(topic, Some(&written))
                    .map_err(|error| error.to_string());
                assert_eq!(back.as_ref(), Ok(&value), "{}", context());
                if let (Shape::Enum(_, names, shapes), Data::Variant(at, _), Some(branches), "events") =
                    (shape, &value.0, schema.as_array(), topic)
                    && matches!(shapes[*at], Shape::Struct(name, _) if name == names[*at])
                    && let Some(named) = branches.iter().position(|branch| branch["name"] == names[*at])
                {
                    assert_eq!(usize::from(written[0]), 2 * named, "{}", context());
                }
            }
        }
    }
    counts
}

#[test]
fn seeded_types_keep_the_bytes_and_values_of_the_release() {
    let counts = compare(0..800);
    assert!(counts.iter().all(|count| *count > 100), "{counts:?}");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_many_seeded_types_keep_the_bytes_and_values_of_the_release() {
    println!("read back, crossed, only written: {:?}", compare(800..20_000));
}

#[track_caller]
fn assert_as_released<T: Debug + PartialEq + Serialize + DeserializeOwned + 'static>(schema: &str, value: T) {
    let (bytes, _) = release(&apache_avro::Schema::parse_str(schema).unwrap(), &value);
    for topic in [CHANGELOG, "events"] {
        let avro = Avro::schema(schema).unwrap();
        assert_eq!(write(&avro, topic, &value).unwrap(), bytes);
        assert_eq!(avro.deserialize(topic, Some(&bytes)).unwrap(), value);
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Order {
    cents: i64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum Event {
    Charge(Order),
    Refund(Order),
}

const ORDER: Order = Order { cents: 5 };

fn union(names: [&str; 2]) -> String {
    let [first, second] = names.map(|name| record(name, r#"{"name":"cents","type":"long"}"#));
    format!("[{first},{second}]")
}

#[test]
fn derived_types_keep_the_bytes_and_values_of_the_release() {
    assert_as_released(&union(["Order", "Reversal"]), Event::Refund(ORDER));
    assert_as_released(&union(["Payment", "Order"]), Event::Charge(ORDER));
    assert_as_released(r#""long""#, (5_i64,));
    assert_as_released(r#""string""#, ["a".to_owned()]);
    assert_as_released(r#""null""#, [0_i64; 0]);
    assert_as_released(r#"{"type":"array","items":"long"}"#, (vec![5_i64],));
    assert_as_released(&record("Order", r#"{"name":"cents","type":"long"}"#), (ORDER,));

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Tier {
        Free,
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Plan {
        Free,
        Paid(Tier),
    }
    let plan = r#"["null",{"type":"enum","name":"Plan","symbols":["Free"]}]"#;
    assert_as_released(plan, Plan::Free);
    assert_as_released(plan, Plan::Paid(Tier::Free));

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(untagged)]
    enum Untagged {
        Number(i64),
        Order(Order),
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    #[serde(tag = "kind")]
    enum Tagged {
        Paid { cents: i64 },
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Flat {
        #[serde(flatten)]
        rest: BTreeMap<String, i64>,
    }
    let (cents, kind) = (
        r#"{"name":"cents","type":"long"}"#,
        r#"{"name":"kind","type":"string"}"#,
    );
    for value in [Untagged::Number(1), Untagged::Order(ORDER)] {
        assert_as_released(&format!(r#"[{},"long"]"#, record("Order", cents)), value);
    }
    assert_as_released(&record("R", &format!("{cents},{kind}")), Tagged::Paid { cents: 1 });
    for schema in [&record("R", cents), r#"{"type":"map","values":"long"}"#] {
        let rest = [("cents".to_owned(), 1)].into();
        assert_as_released(schema, Flat { rest });
    }
}

#[test]
fn crossed_variants_keep_their_positions_only_in_stored_data() {
    let avro = Avro::<Event>::schema(&union(["Refund", "Charge"])).unwrap();
    let avro = avro.legacy_internal_layout();
    let first = |avro: &Avro<Event>, topic| avro.deserialize(topic, Some(&[0, 10])).unwrap();
    assert_eq!(first(&avro, CHANGELOG), Event::Charge(ORDER));
    assert_eq!(first(&avro, "events"), Event::Refund(ORDER));
    assert_eq!(
        first(&avro.clone().legacy_layout(false), CHANGELOG),
        Event::Refund(ORDER)
    );
    assert_eq!(first(&avro.clone().legacy_layout(true), "events"), Event::Charge(ORDER));

    // A new schema version that only reorders the branches.
    let registry = without_retries(&TestRegistry::start(None).url);
    let old = registry.avro(Avro::schema(&union(["Charge", "Refund"])).unwrap());
    let stored = write(&old, CHANGELOG, &Event::Charge(ORDER)).unwrap();
    assert!(bad(registry.avro(avro).deserialize(CHANGELOG, Some(&stored))).contains("legacy_layout"));
}

/// Returns the row that a table has after a record with `datum`, if its source topic is its changelog.
fn row_of_source_table(avro: Avro<Vec<u8>>, datum: &[u8]) -> Result<Vec<u8>, String> {
    let serde = without_retries(&TestRegistry::start(None).url).avro(avro);
    let value = framed(serde.id_for("blobs").unwrap(), datum);
    let builder = StreamsBuilder::new();
    builder.table_with(
        "blobs",
        Consumed::with(String::shared(), serde),
        Materialized::named("rows"),
    );
    let config = StreamsConfig::new("app", "unused:9092")
        .property("topology.optimization", "all")
        .unwrap();
    let topology = builder.build_with(&TopologyConfig::of(&config)).unwrap();
    let mut driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap();
    let record = (Some(&b"key"[..]), Some(&value[..]), 0);
    driver.pipe_all("blobs", [record]).map_err(|error| error.to_string())?;
    let rows = driver.key_values::<String, Vec<u8>>("rows");
    Ok(rows.map_err(|error| error.to_string())?.remove(0).1.value)
}

#[test]
fn a_stored_row_that_may_have_a_length_is_never_guessed() {
    let bytes = || Avro::<Vec<u8>>::schema(r#""bytes""#).unwrap();
    assert_eq!(row_of_source_table(bytes(), b"\x04ab").unwrap(), b"\x04ab");
    let as_released = || bytes().legacy_internal_layout();
    assert_eq!(row_of_source_table(as_released(), b"hello").unwrap(), b"hello");
    let error = row_of_source_table(as_released(), b"\x04ab").unwrap_err();
    assert!(error.contains("legacy_layout"), "{error}");
    assert_eq!(
        row_of_source_table(bytes().legacy_layout(true), b"\x04ab").unwrap(),
        b"ab"
    );
    assert_eq!(
        row_of_source_table(bytes().legacy_layout(false), b"\x04ab").unwrap(),
        b"\x04ab"
    );
}
