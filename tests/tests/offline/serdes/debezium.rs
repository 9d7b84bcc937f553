//! Debezium's envelope, in JSON and in Avro.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_serdes::debezium::{ConnectJson, Envelope, Operation};
use streams_serdes::registry::{Schema, SchemaType};
use streams_tests::registry::TestRegistry;

use super::{asking_once, bad, read, record, unavailable, written};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Customer {
    name: String,
}

fn change(op: &str, before: Value, after: Value) -> Value {
    let source =
        json!({ "connector": "postgresql", "name": "shop", "ts_ms": 5, "db": "shop", "schema": null, "lsn": 9 });
    json!({ "op": op, "before": before, "after": after, "source": source, "ts_ms": 6, "ts_us": 6_000, "transaction": null })
}

#[test]
fn changes_are_updates_of_a_table_with_a_schema_around_them_or_without() {
    let (row, ann) = (json!({ "id": 1, "name": "Ann" }), Customer { name: "Ann".into() });
    for (change, update) in [
        (change("r", Value::Null, row.clone()), Some(Some(&ann))),
        (change("c", Value::Null, row.clone()), Some(Some(&ann))),
        (change("u", json!({ "name": "An" }), row), Some(Some(&ann))),
        // The key alone, which is no customer.
        (change("d", json!({ "id": 1, "name": null }), Value::Null), Some(None)),
        (change("t", Value::Null, Value::Null), None),
    ] {
        for json in [json!({ "schema": { "type": "struct" }, "payload": change }), change] {
            let envelope: Envelope<Customer> = read(&ConnectJson, json.to_string().as_bytes()).unwrap();
            assert_eq!(envelope.row(), update, "{json}");
            assert_eq!(envelope, read(&ConnectJson, &written(&ConnectJson, &envelope)).unwrap());
        }
    }
    let unknown = change("x", Value::Null, Value::Null).to_string();
    bad(read::<Envelope<Customer>>(&ConnectJson, unknown.as_bytes()));
}

#[test]
fn what_only_resembles_a_payload_is_read_whole() {
    for json in [
        json!({ "payload": 1 }),
        json!({ "schema": 1, "payload": 2, "id": 3 }),
        json!([1, 2]),
    ] {
        assert_eq!(read::<Value>(&ConnectJson, json.to_string().as_bytes()).unwrap(), json);
    }
}

#[test]
fn an_envelope_in_avro_is_read_by_the_connectors_schema() {
    let row = record(
        "Value",
        r#"{"name":"id","type":"int"},{"name":"name","type":"string"},
        {"name":"credit","type":{"type":"bytes","logicalType":"decimal","precision":2,"scale":0}}"#,
    );
    let source = record(
        "io.debezium.Source",
        r#"{"name":"connector","type":"string"},{"name":"name","type":"string"},
        {"name":"ts_ms","type":"long"},{"name":"db","type":"string"},{"name":"table","type":["null","string"]}"#,
    );
    let fields = format!(
        r#"{{"name":"before","type":["null",{row}]}},{{"name":"after","type":["null","Value"]}},
        {{"name":"source","type":{source}}},{{"name":"op","type":"string"}},{{"name":"ts_ms","type":["null","long"]}}"#
    );
    let registry = asking_once(&TestRegistry::start(None).url);
    registry
        .id(
            "t-value",
            &Schema::new(SchemaType::Avro, record("shop.Envelope", &fields)),
        )
        .unwrap();
    let serde = registry.avro_as_written::<Envelope<Customer>>();
    let parts: [&[u8]; 5] = [
        b"\0\0\0\0\x01",
        b"\x02\x02\x04An\x02\x07",
        b"\x02\x02\x06Ann\x02\x07",
        b"\x02p\x02s\x0a\x02x\x02\x02y",
        b"\x02u\0",
    ];
    let change = read(&serde, &parts.concat()).unwrap();
    assert_eq!(
        (change.op, &*change.after.as_ref().unwrap().name),
        (Operation::Update, "Ann")
    );
    assert_eq!(
        (change.source.db.as_deref(), change.source.table.as_deref()),
        (Some("x"), Some("y"))
    );
    assert!(unavailable(serde.serialize("t", &change, &mut Vec::new())).contains("can't write"));
}
