//! How Avro types map to Rust types.

use std::collections::BTreeMap;
use std::fmt::Debug;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use streams_dsl::{Serde, SerdeError};
use streams_serdes::registry::{Reference, Schema, SchemaRegistry, SchemaType};
use streams_serdes::{Avro, BigDecimal};
use streams_tests::registry::TestRegistry;

use super::{bad, framed, from_hex, read, record, without_retries, written};

#[derive(Debug, Serialize, Deserialize)]
struct R<T> {
    f: T,
}

#[derive(Debug, Serialize, Deserialize)]
struct Raw(#[serde(with = "apache_avro::serde::bytes")] Vec<u8>);

#[derive(Debug, Serialize, Deserialize)]
#[allow(clippy::upper_case_acronyms)]
enum Color {
    RED,
    GREEN,
    UNKNOWN,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Charge {
    cents: i64,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Refund {
    cents: i64,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Event {
    Charge(Charge),
    Refund(Refund),
}

#[derive(Debug, Serialize, Deserialize)]
enum NullableEvent {
    Null,
    Charge(Charge),
    Refund(Refund),
}

#[derive(Debug, Serialize, Deserialize)]
struct Node {
    v: i64,
    next: Option<Box<Node>>,
}

/// A line of `data/avro.jsonl`: bytes from Confluent's Python client or the specification, and the result of reading them.
#[derive(Deserialize)]
struct Case {
    case: String,
    writer: Value,
    reader: Option<Value>,
    #[serde(default)]
    references: Vec<String>,
    r#type: String,
    hex: String,
    value: Option<String>,
    error: Option<String>,
}

fn register(registry: &SchemaRegistry, subject: &str, text: &str, references: &[impl AsRef<str>]) -> u32 {
    let mut schema = Schema::new(SchemaType::Avro, text);
    schema.references.extend(references.iter().map(|name| Reference {
        name: format!("shop.{}", name.as_ref()),
        subject: name.as_ref().to_owned(),
        version: 1,
    }));
    registry.id(subject, &schema).unwrap()
}

fn run<T: Debug + Serialize + DeserializeOwned + 'static>(
    registry: &SchemaRegistry,
    case: &Case,
) -> Result<String, SerdeError> {
    let id = register(
        registry,
        &streams_tests::unique("case"),
        &case.writer.to_string(),
        &case.references,
    );
    let bytes = framed(id, &from_hex(&case.hex));
    let Some(reader) = &case.reader else {
        return read(&registry.avro_as_written::<T>(), &bytes).map(|value| format!("{value:?}"));
    };
    let serde = registry.avro(Avro::<T>::schema(&reader.to_string()).unwrap());
    let (value, mut again) = (read(&serde, &bytes)?, Vec::new());
    serde.serialize(&streams_tests::unique("topic"), &value, &mut again)?;
    assert!(
        *reader != case.writer || again == bytes,
        "{}: wrote {again:02x?}",
        case.case
    );
    Ok(format!("{value:?}"))
}

#[test]
fn the_bytes_of_other_writers_are_read_and_written_back() {
    let registry = without_retries(&TestRegistry::start(None).url);
    register(
        &registry,
        "Money",
        &record("shop.Money", r#"{"name":"cents","type":"long"}"#),
        &[""; 0],
    );
    for name in ["Net", "Tax"] {
        let schema = record(&format!("shop.{name}"), r#"{"name":"m","type":"shop.Money"}"#);
        register(&registry, name, &schema, &["Money"]);
    }
    let mut failures = Vec::new();
    for line in include_str!("data/avro.jsonl").lines() {
        let case: Case = serde_json::from_str(line).unwrap();
        let run = match &*case.r#type {
            "i32" => run::<R<i32>>,
            "i64" => run::<R<i64>>,
            "i128" => run::<R<i128>>,
            "f64" => run::<R<f64>>,
            "string" => run::<R<String>>,
            "opti64" => run::<R<Option<i64>>>,
            "optstring" => run::<R<Option<String>>>,
            "map" => run::<R<BTreeMap<String, i64>>>,
            "list" => run::<R<Vec<String>>>,
            "vecu8" => run::<R<Vec<u8>>>,
            "raw" => run::<R<Raw>>,
            "optraw" => run::<R<Option<Raw>>>,
            "topraw" => run::<Raw>,
            "decimal" => run::<R<apache_avro::Decimal>>,
            "uuid" => run::<R<uuid::Uuid>>,
            "color" => run::<R<Color>>,
            "event" => run::<R<Event>>,
            "nevent" => run::<R<NullableEvent>>,
            "topevent" => run::<Event>,
            "node" => run::<Node>,
            "value" => run::<Value>,
            other => panic!("unknown type {other}"),
        };
        match (run(&registry, &case), &case.value, &case.error) {
            (Ok(value), Some(expected), _) if value == *expected => {}
            (Err(SerdeError::Convert { message, .. }), _, Some(part)) if message.contains(part) => {}
            (result, ..) => failures.push(format!("{} as {}: {result:?}", case.case, case.r#type)),
        }
    }
    assert_eq!(failures, [""; 0]);
}

/// Returns a union of records with the same fields, and of null.
fn union(names: &[&str]) -> String {
    let branch = |name: &&str| match *name {
        "null" => r#""null""#.to_owned(),
        name => record(name, r#"{"name":"cents","type":"long"}"#),
    };
    format!("[{}]", names.iter().map(branch).collect::<Vec<_>>().join(","))
}

fn as_written<T: DeserializeOwned + 'static>(schema: &str, bytes: &[u8]) -> Result<T, SerdeError> {
    let registry = without_retries(&TestRegistry::start(None).url);
    let id = register(&registry, "t-value", schema, &[""; 0]);
    read(&registry.avro_as_written(), &framed(id, bytes))
}

#[track_caller]
fn assert_bytes<T: Debug + PartialEq + Serialize + DeserializeOwned + 'static>(schema: &str, value: T, bytes: &[u8]) {
    let avro = Avro::schema(schema).unwrap();
    assert_eq!(written(&avro, &value), bytes);
    assert_eq!(read(&avro, bytes).unwrap(), value);
}

fn write_error<T: Serialize + DeserializeOwned + 'static>(schema: &str, value: T) -> String {
    bad(Avro::schema(schema).unwrap().serialize("t", &value, &mut Vec::new()))
}

#[test]
fn variants_and_branches_are_matched_by_name_in_both_directions() {
    let (charge, refund) = (
        || Event::Charge(Charge { cents: 5 }),
        || Event::Refund(Refund { cents: 5 }),
    );
    assert_bytes(&union(&["shop.Refund", "shop.Charge"]), charge(), &[2, 10]);
    assert_bytes(&union(&["refund", "charge"]), refund(), &[0, 10]);
    assert_bytes(&union(&["null", "Charge", "Refund"]), Some(charge()), &[2, 10]);
    assert_bytes(&union(&["Refund", "null", "Charge"]), None::<Event>, &[2]);
    assert_bytes(&union(&["null", "Refund"]), Some(refund()), &[2, 10]);
    // A topic whose records have different schemas.
    let one_record = record("Refund", r#"{"name":"cents","type":"long"}"#);
    assert_eq!(as_written::<Event>(&one_record, &[10]).unwrap(), refund());
}

#[test]
fn a_branch_without_a_variant_is_not_taken_for_another() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Renamed {
        Charged(Charge),
        Refunded(Refund),
    }
    assert!(bad(as_written::<Event>(&union(&["Charge", "Fee"]), &[2, 10])).contains("`Fee`"));
    assert!(bad(as_written::<Event>(&union(&["null", "Charge"]), &[0])).contains("`null`"));
    assert!(
        bad(as_written::<Option<Charge>>(
            &union(&["null", "Charge", "Refund"]),
            &[4, 10]
        ))
        .contains("`Refund`")
    );
    let by_struct = as_written::<Renamed>(&union(&["Refund", "Charge"]), &[0, 10]);
    assert_eq!(by_struct.unwrap(), Renamed::Refunded(Refund { cents: 5 }));
    assert_bytes(
        &union(&["Refund", "Charge"]),
        Renamed::Charged(Charge { cents: 5 }),
        &[2, 10],
    );
    let charge = Some(Event::Charge(Charge { cents: 5 }));
    assert!(write_error(&union(&["null", "Refund"]), charge).contains("`Charge`"));
    assert!(write_error(&union(&["Refund", "Fee"]), Event::Charge(Charge { cents: 5 })).contains("`Charge`"));
    assert_bytes(
        &union(&["Charge", "Refund"]),
        Renamed::Refunded(Refund { cents: 5 }),
        &[2, 10],
    );
    let right_order = as_written::<Renamed>(&union(&["Charge", "Refund"]), &[2, 10]);
    assert_eq!(right_order.unwrap(), Renamed::Refunded(Refund { cents: 5 }));
}

#[test]
fn variants_that_are_not_named_after_branches_keep_their_positions() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Cell {
        Empty,
        Int(i64),
        Small(i32),
        Text(String),
    }
    let schema = r#"["null","long","int","string"]"#;
    assert_bytes(schema, Cell::Empty, &[0]);
    assert_bytes(schema, Cell::Int(1), &[2, 2]);
    assert_bytes(schema, Cell::Small(1), &[4, 2]);
    assert_bytes(schema, Cell::Text("a".into()), &[6, 2, b'a']);
}

#[test]
fn decimals_keep_their_scale_and_are_never_rounded() {
    let number = |text: &str| text.parse::<BigDecimal>().unwrap();
    let bytes = r#"{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}"#;
    let fixed = bytes.replace(r#""bytes""#, r#""fixed","name":"D","size":3"#);
    assert_bytes(bytes, number("1234.5"), &[6, 0x01, 0xe2, 0x3a]);
    assert_bytes(&fixed, number("-0.01"), &[0xff; 3]);
    assert_bytes(&format!(r#"["null",{bytes}]"#), Some(number("0")), &[2, 2, 0]);
    assert_bytes(
        r#"{"type":"bytes","logicalType":"big-decimal"}"#,
        number("0.7"),
        &[6, 2, 7, 2],
    );
    assert_bytes(&bytes.replace(":2", ":0"), 300_i64, &[4, 1, 44]);
    assert_eq!(
        as_written::<BigDecimal>(&fixed, &[1, 0xe2, 0x3a]).unwrap().to_string(),
        "1234.50"
    );
    assert!(write_error(bytes, number("0.001")).contains("round it"));
    assert!(write_error(bytes, number("12345")).contains("6 digits"));
    assert!(write_error(bytes, number("1e999999999")).contains("too many digits"));
}

#[test]
fn a_number_is_written_as_any_type_that_holds_it_exactly() {
    use serde_json::json;
    assert_bytes(r#""int""#, json!(22), &[44]);
    assert_bytes(r#"["null","int"]"#, json!(-1), &[2, 1]);
    assert_bytes(r#""int""#, 22_i64, &[44]);
    assert_bytes(r#""bytes""#, json!([7]), &[2, 7]);
    assert_bytes(r#""float""#, json!(0.5), &0.5_f32.to_le_bytes());
    assert_bytes(r#""double""#, 0.5_f32, &0.5_f64.to_le_bytes());
    assert_bytes(r#""double""#, json!("-Infinity"), &f64::NEG_INFINITY.to_le_bytes());
    assert_eq!(
        written(&Avro::schema(r#""double""#).unwrap(), &json!(22)),
        22_f64.to_le_bytes()
    );
    assert!(write_error(r#""int""#, json!(1_i64 << 31)).contains("out of the range of the Avro type `int`"));
    assert!(write_error(r#""float""#, json!(0.1)).contains("would round"));
    assert!(write_error(r#""double""#, json!(i64::MAX)).contains("does not fit"));
    // A key of this type keeps its bytes.
    assert_bytes(r#"["int",{"type":"array","items":"long"}]"#, [5_i64], &[2, 2, 10, 0]);
}

#[test]
fn symbols_match_variants_in_any_case() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum State {
        Start,
        InUse,
        Gone,
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Twice {
        Start,
        #[serde(rename = "START")]
        Loud,
    }
    let schema = r#"{"type":"enum","name":"State","symbols":["IN_USE","START","STOP"]}"#;
    assert_bytes(schema, State::Start, &[2]);
    assert_bytes(&format!(r#"["null",{schema}]"#), Some(State::InUse), &[2, 0]);
    assert_eq!(as_written::<State>(schema, &[0]).unwrap(), State::InUse);
    assert_bytes(schema, Twice::Loud, &[2]);
    assert!(write_error(schema, Twice::Start).contains("no symbol of its own for the variant `Start`"));
    assert!(write_error(schema, State::Gone).contains("the Avro enum `State` has no symbol"));
    assert!(write_error(r#""long""#, State::Gone).contains("does not fit the Avro type `long`"));
    let error = bad(as_written::<State>(schema, &[4]));
    assert!(
        error.contains("no variant of that name; expected one of `Start`, `InUse`, `Gone`"),
        "{error}"
    );
}

#[test]
fn annotations_and_defaults_follow_the_specification() {
    #[derive(Debug, Serialize, Deserialize)]
    struct Nothing {}
    let uuid = record(
        "R",
        r#"{"name":"f","type":{"type":"string","logicalType":"uuid"},"default":""}"#,
    );
    as_written::<Nothing>(&uuid, &[0]).unwrap();
    assert_eq!(as_written::<R<String>>(&uuid, &[0]).unwrap().f, "");
    let default = record("R", r#"{"name":"f","type":"bytes","default":"\u00ff"}"#);
    assert_eq!(written(&Avro::schema(&default).unwrap(), &Nothing {}), [2, 0xff]);
    let error = bad(as_written::<R<R<bool>>>(
        &record("O", &format!(r#"{{"name":"f","type":{uuid}}}"#)),
        &[0],
    ));
    assert!(error.ends_with("expected a boolean (field `f.f`)"), "{error}");
}

#[test]
fn recursion_is_limited_by_the_levels_of_the_value() {
    #[derive(Debug, Serialize, Deserialize)]
    struct Endless(Option<Box<Endless>>);
    let schema = record(
        "Node",
        r#"{"name":"v","type":"long"},{"name":"next","type":["null","Node"]}"#,
    );
    let list = |levels| {
        (1..levels).fold(Node { v: 0, next: None }, |next, v| Node {
            v,
            next: Some(next.into()),
        })
    };
    let serde = without_retries(&TestRegistry::start(None).url).avro(Avro::schema(&schema).unwrap());
    assert_eq!(read(&serde, &written(&serde, &list(128))).unwrap().v, 127);
    assert!(write_error(&schema, list(129)).contains("nested deeper"));
    assert!(bad(as_written::<Endless>(r#""long""#, &[0])).contains("nested deeper"));
}

#[test]
fn the_schema_bytes_has_a_length_only_in_legacy_topics() {
    let registry = without_retries(&TestRegistry::start(None).url);
    let serde = registry.avro(Avro::<Vec<u8>>::schema(r#""bytes""#).unwrap().legacy_internal_layout());
    for (topic, datum) in [("raw", &b"ab"[..]), ("app-raw-changelog", b"\x04ab")] {
        let mut bytes = Vec::new();
        serde.serialize(topic, &b"ab".to_vec(), &mut bytes).unwrap();
        assert_eq!(&bytes[5..], datum, "{topic}");
        assert_eq!(serde.deserialize(topic, Some(&bytes)).unwrap(), b"ab", "{topic}");
    }
}

#[test]
fn layouts_of_the_release_keep_their_meaning() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Tier {
        Free,
        Pro,
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Plan {
        Free,
        Paid(Tier),
    }
    let plan = r#"["null",{"type":"enum","name":"Tier","symbols":["Free","Pro"]}]"#;
    assert_bytes(plan, Plan::Free, &[0]);
    assert_bytes(plan, Plan::Paid(Tier::Free), &[2, 0]);

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Crossed {
        Charge(Refund),
        Other(Charge),
    }
    assert_bytes(
        &union(&["Refund", "Charge"]),
        Crossed::Other(Charge { cents: 5 }),
        &[2, 10],
    );

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Cents(i64);
    assert_bytes(&record("Cents", r#"{"name":"v","type":"long"}"#), Cents(5), &[10]);

    #[derive(Debug, Serialize, Deserialize)]
    struct Flat {
        #[serde(flatten)]
        inner: R<Raw>,
    }
    let decimal = r#"{"name":"f","type":{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}}"#;
    let flat: Flat = read(&Avro::schema(&record("Flat", decimal)).unwrap(), &[2, 0x31]).unwrap();
    assert_eq!(flat.inner.f.0, [0x31]);
}

#[test]
fn a_value_that_could_be_misread_is_an_error() {
    let registry = without_retries(&TestRegistry::start(None).url);
    let decimal = r#"{"name":"f","type":{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}}"#;
    let id = register(&registry, "t-value", &record("R", decimal), &[""; 0]);
    let text = Avro::<R<String>>::schema(&record("R", r#"{"name":"f","type":"string"}"#)).unwrap();
    assert!(bad(read(&registry.avro(text), &framed(id, &[2, 0x31]))).contains("does not resolve"));
}
