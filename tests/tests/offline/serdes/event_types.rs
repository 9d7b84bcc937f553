//! A record of another type than the serde's, and topics with several types.

use serde::{Deserialize, Serialize};
use streams_dsl::prelude::*;
use streams_dsl::serdes::Utf8;
use streams_serdes::Avro;
use streams_serdes::registry::{OneOf, Reference, Registered, Schema, SchemaRegistry, SchemaType, SubjectNameStrategy};
use streams_tests::registry::{Fault, TestRegistry};

use super::{bad, framed, read, record, unavailable, without_retries, written};

const FILE: &str =
    "syntax = \"proto3\"; package shop; message Charge { int64 cents = 1; } message Refund { int64 cents = 1; }";
const CENTS: &str = r#"{"name":"cents","type":"long"}"#;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Charge {
    cents: i64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Refund {
    cents: i64,
}

fn new_registry() -> SchemaRegistry {
    without_retries(&TestRegistry::start(None).url)
}

/// For prost, an `i64` is a message with that number as field 1.
fn message(registry: &SchemaRegistry, file: &str, indexes: &[u16]) -> Registered<i64> {
    registry.protobuf(Schema::new(SchemaType::Protobuf, file), indexes)
}

fn avro<T: Serialize + serde::de::DeserializeOwned + 'static>(registry: &SchemaRegistry, name: &str) -> Registered<T> {
    let serde = registry.avro(Avro::schema(&record(name, CENTS)).unwrap());
    serde.subject(SubjectNameStrategy::TopicRecordName(name.to_owned()))
}

fn json<T: Serialize + serde::de::DeserializeOwned + 'static>(registry: &SchemaRegistry, title: &str) -> Registered<T> {
    registry.json(Schema::new(SchemaType::Json, format!(r#"{{"title":"{title}"}}"#)))
}

#[test]
fn a_protobuf_refund_among_charges_is_a_dead_letter() {
    let registry = new_registry();
    let builder = StreamsBuilder::new();
    builder
        .stream_with::<String, i64>("t", Consumed::with(Utf8, message(&registry, FILE, &[0])))
        .group_by_key()
        .aggregate(|| 0_i64, |_, cents, total| total + cents, "totals");
    let config = StreamsConfig::new("app", "unused:9092")
        .property("deserialization.exception.handler", "LogAndContinueExceptionHandler")
        .and_then(|config| config.property("errors.dead.letter.queue.topic.name", "dead"))
        .unwrap();
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::of(&config)).unwrap();
    for (index, cents) in [(0, 100), (1, 40)] {
        let input = TestInput::<String, i64>::with("t", Utf8, message(&registry, FILE, &[index]));
        input.pipe(&mut driver, "ann", cents, 0).unwrap();
    }
    assert_eq!(driver.key_values::<String, i64>("totals").unwrap()[0].1.value, 100);
    assert_eq!(driver.read_all("dead").len(), 1);
}

#[test]
fn protobuf_messages_are_compared_by_name_wherever_the_writers_file_has_them() {
    let registry = new_registry();
    let charges = message(&registry, FILE, &[0]);
    let read_from = |file: &str, indexes: &[u16]| read(&charges, &written(&message(&registry, file, indexes), &7));
    let reordered = r#"// message Fee {}
        package shop; /* message Fee { */ option (note) = { message Fee { text: "}" } };
        enum Kind { message = 0; }
        message Refund { string note = 2 [default = "\"}"]; oneof message { int64 cents = 1; } message Charge {} }
        export message Charge { int64 cents = 1; }"#;
    assert_eq!(read_from(reordered, &[1]).unwrap(), 7);
    assert!(bad(read_from(reordered, &[0])).contains("`shop.Refund`"));
    assert!(bad(read_from(reordered, &[0, 0])).contains("`shop.Refund.Charge`"));
    assert!(bad(read_from(reordered, &[2])).contains("no message"));
    assert_eq!(read_from("message Charge {}", &[0]).unwrap(), 7);
    assert!(bad(read_from("package card.v1; message Charge {}", &[0])).contains("`card.v1.Charge`"));
    // The descriptor of `package shop; message Refund {} message Charge {}`.
    let descriptor = "EgRzaG9wIggKBlJlZnVuZCIICgZDaGFyZ2U=";
    assert_eq!(read_from(descriptor, &[1]).unwrap(), 7);
    assert!(bad(read_from(descriptor, &[0])).contains("`shop.Refund`"));

    registry
        .id("shop.proto", &Schema::new(SchemaType::Protobuf, FILE))
        .unwrap();
    let mut wrapper = Schema::new(SchemaType::Protobuf, r#"import public "shop.proto";"#);
    let (name, subject) = ("shop.proto".into(), "shop.proto".into());
    wrapper.references.push(Reference {
        name,
        subject,
        version: 1,
    });
    let id = registry.id("wrapper", &wrapper).unwrap();
    assert_eq!(read(&charges, &framed(id, &[0, 8, 7])).unwrap(), 7);
    bad(read(&charges, &framed(id, &[2, 2, 8, 7])));
}

#[test]
fn an_outage_does_not_make_a_protobuf_record_unreadable() {
    let server = TestRegistry::start(None);
    let charges = message(&without_retries(&server.url), FILE, &[0]);
    let bytes = written(&charges, &7);
    server.contents().fault = Some(Fault::HangUp);
    unavailable(read(&charges, &bytes));
}

#[test]
fn an_avro_record_of_another_name_is_unreadable_without_an_alias() {
    let registry = new_registry();
    let (charges, charge) = (avro::<Charge>(&registry, "shop.Charge"), Charge { cents: 7 });
    let from = |name| written(&avro(&registry, name), &charge);
    assert_eq!(read(&charges, &from("old.Charge")).unwrap(), charge);
    assert!(bad(read(&charges, &from("shop.Refund"))).contains("`shop.Refund`"));
    let aliased = record("Charge", CENTS).replace(r#""fields""#, r#""aliases":["Payment"],"fields""#);
    let aliased = registry.avro::<Charge>(Avro::schema(&aliased).unwrap());
    assert_eq!(read(&aliased, &from("Payment")).unwrap(), charge);

    let union = format!("[{},{}]", record("Refund", CENTS), record("Charge", CENTS));
    let id = registry.id("union", &Schema::new(SchemaType::Avro, &union)).unwrap();
    assert_eq!(read(&charges, &framed(id, &[2, 14])).unwrap(), charge);
    assert!(bad(read(&charges, &framed(id, &[0, 14]))).contains("`Refund`"));

    let around = |of: &str| record("Event", &format!(r#"{{"name":"of","type":{of}}}"#));
    let id = registry
        .id("event", &Schema::new(SchemaType::Avro, around(&union)))
        .unwrap();
    let events = registry.avro::<serde_json::Value>(Avro::schema(&around(&record("Charge", CENTS))).unwrap());
    assert_eq!(read(&events, &framed(id, &[2, 14])).unwrap()["of"]["cents"], 7);
    assert!(bad(read(&events, &framed(id, &[0, 14]))).contains("`Refund`"));
}

#[test]
fn a_struct_without_a_schema_rejects_the_siblings_of_its_record() {
    for subjects in [
        ["t-value", "t-value"],
        ["t-shop.Charge", "t-shop.Refund"],
        ["shop.Charge", "shop.Refund"],
    ] {
        let registry = new_registry();
        let register = |subject, name| {
            let id = registry.id(subject, &Schema::new(SchemaType::Avro, record(name, CENTS)));
            framed(id.unwrap(), &[14])
        };
        let (charge, refund) = (
            register(subjects[0], "shop.Charge"),
            register(subjects[1], "shop.Refund"),
        );
        let charges = registry.avro_as_written::<Charge>();
        assert!(bad(read(&charges, &refund)).contains("`shop.Refund`"), "{subjects:?}");
        assert_eq!(read(&charges, &charge).unwrap().cents, 7);
    }
    // The only record of a topic may have any name.
    let registry = new_registry();
    let id = registry.id("t-value", &Schema::new(SchemaType::Avro, record("Value", CENTS)));
    let row = read(&registry.avro_as_written::<Charge>(), &framed(id.unwrap(), &[14]));
    assert_eq!(row.unwrap().cents, 7);
}

#[test]
fn json_with_another_title_is_unreadable() {
    let (registry, charge) = (new_registry(), Charge { cents: 7 });
    let charges = json::<Charge>(&registry, "CardCharge");
    let from = |title| written(&json(&registry, title), &charge);
    assert_eq!(read(&charges, &from("Card Charge")).unwrap(), charge);
    assert!(bad(read(&charges, &from("Refund"))).contains("`Refund`"));
    let untitled = registry.json::<Charge>(Schema::new(SchemaType::Json, "{}"));
    assert_eq!(read(&charges, &written(&untitled, &charge)).unwrap(), charge);
    assert_eq!(read(&untitled, &from("Refund")).unwrap(), charge);
}

#[test]
fn stored_rows_stay_readable_after_their_type_is_renamed() {
    fn check<T: Clone + std::fmt::Debug + PartialEq + 'static>(serde: impl Fn(&str) -> Registered<T>, value: T) {
        let topology = |name| {
            let builder = StreamsBuilder::new();
            let stored = Materialized::with(Utf8, serde(name)).with_name("rows");
            builder.table_with::<String, T>("t", Consumed::with(Utf8, serde(name)), stored);
            builder.build().unwrap()
        };
        let mut driver = TopologyTestDriver::new(&topology("Payment"), DriverOptions::default()).unwrap();
        let input = TestInput::<String, T>::with("t", Utf8, serde("Payment"));
        input.pipe(&mut driver, "ann", value.clone(), 0).unwrap();
        driver.restart_with(topology("Charge")).unwrap();
        assert_eq!(driver.key_values::<String, T>("rows").unwrap()[0].1.value, value);
    }
    let registry = new_registry();
    check(|name| avro(&registry, name), Charge { cents: 7 });
    check(|name| json(&registry, name), Charge { cents: 7 });
    check(|name| message(&registry, &format!("message {name} {{}}"), &[0]), 7);
}

#[derive(Clone, Debug, PartialEq)]
enum Event<C, R> {
    Charge(C),
    Refund(R),
    Unknown,
}

fn events<C: 'static, R: 'static>(charges: Registered<C>, refunds: Registered<R>) -> OneOf<Event<C, R>> {
    OneOf::new()
        .variant(charges, Event::Charge, |event| match event {
            Event::Charge(charge) => Some(charge),
            _ => None,
        })
        .variant(refunds, Event::Refund, |event| match event {
            Event::Refund(refund) => Some(refund),
            _ => None,
        })
}

#[test]
fn several_protobuf_messages_pass_a_repartition_as_one_enum() {
    let registry = new_registry();
    let serde = events(message(&registry, FILE, &[0]), message(&registry, FILE, &[1]));
    let builder = StreamsBuilder::new();
    let signed = |event: &Event<i64, i64>| match event {
        Event::Charge(cents) => *cents,
        Event::Refund(cents) => -cents,
        Event::Unknown => 0,
    };
    builder
        .stream_with::<String, Event<i64, i64>>("t", Consumed::with(Utf8, serde.clone()))
        .group_by_with(|_, _| "all".to_owned(), Grouped::with(Utf8, serde.clone()))
        .aggregate(|| 0_i64, move |_, event, total| total + signed(event), "balance");
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
    let theirs = "package shop; message Refund {} message Fee {} message Charge {}";
    for (index, cents) in [(2, 100), (0, 40)] {
        let input = TestInput::<String, i64>::with("t", Utf8, message(&registry, theirs, &[index]));
        input.pipe(&mut driver, "ann", cents, 0).unwrap();
    }
    assert_eq!(driver.key_values::<String, i64>("balance").unwrap()[0].1.value, 60);
    assert!(bad(read(&serde, &written(&message(&registry, theirs, &[1]), &1))).contains("`shop.Fee`"));
    assert!(bad(serde.serialize("t", &Event::Unknown, &mut Vec::new())).contains("no serde"));
}

#[test]
fn several_avro_or_json_types_are_read_as_one_enum() {
    let registry = new_registry();
    let (charge, refund) = (Charge { cents: 100 }, Refund { cents: 40 });
    for (charges, refunds) in [
        (avro(&registry, "shop.Charge"), avro(&registry, "shop.Refund")),
        (avro(&registry, "charges.Event"), avro(&registry, "refunds.Event")),
        (json(&registry, "Charge"), json(&registry, "Refund")),
    ] {
        let bytes = [written(&charges, &charge), written(&refunds, &refund)];
        let serde = events(charges, refunds);
        for (bytes, event) in bytes
            .iter()
            .zip([Event::Charge(charge.clone()), Event::Refund(refund.clone())])
        {
            assert_eq!(read(&serde, bytes).unwrap(), event);
            assert_eq!(written(&serde, &event), *bytes);
        }
    }
    let serde = events::<Charge, Refund>(avro(&registry, "shop.Charge"), avro(&registry, "shop.Refund"));
    assert!(bad(read(&serde, &written(&avro(&registry, "shop.Fee"), &charge))).contains("`shop.Fee`"));
    let moved = read(&serde, &written(&avro(&registry, "old.Refund"), &refund));
    assert_eq!(moved.unwrap(), Event::Refund(refund));
}
