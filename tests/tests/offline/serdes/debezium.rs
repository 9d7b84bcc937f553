//! Debezium's envelope, in JSON and in Avro.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use streams_dsl::SerdeError;
use streams_dsl::prelude::*;
use streams_serdes::BigDecimal;
use streams_serdes::debezium::{
    Base64Decimal, Column, ConnectJson, ConnectJsonWithSchema, Envelope, Operation, Unread,
};
use streams_serdes::registry::{Schema, SchemaType};
use streams_tests::registry::TestRegistry;

use super::{bad, framed, from_hex, read, record, unavailable, without_retries, written};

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
fn changes_decode_as_table_updates_with_or_without_schema() {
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
fn json_that_only_resembles_an_envelope_is_not_unwrapped() {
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
    let registry = without_retries(&TestRegistry::start(None).url);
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
    assert!(unavailable(serde.serialize("t", &change, &mut Vec::new())).contains("cannot write"));
}

/// Reads a captured event of Debezium 3.2.2 on PostgreSQL 15, as JSON with a schema (`on`), without one (`off`), or as
/// `avro`. Events 0 and 1 are inserts, and 2 is an update that leaves the large column `big` unchanged.
fn captured<T: Serialize + serde::de::DeserializeOwned + 'static>(
    index: usize,
    encoding: &str,
) -> Result<T, SerdeError> {
    let line = include_str!("data/debezium.jsonl").lines().nth(index).unwrap();
    let event: Value = serde_json::from_str(line).unwrap();
    let text = |key: &str| event[key].as_str().unwrap();
    let envelope: Envelope<T> = if encoding == "avro" {
        let registry = without_retries(&TestRegistry::start(None).url);
        let id = registry
            .id("t-value", &Schema::new(SchemaType::Avro, text("avsc")))
            .unwrap();
        read(&registry.avro_as_written(), &framed(id, &from_hex(text("avro"))))?
    } else {
        read(&ConnectJson, text(encoding).as_bytes())?
    };
    Ok(envelope.after.unwrap())
}

#[test]
fn decimals_arrive_with_their_scale() {
    #[derive(Debug, Serialize, Deserialize)]
    struct Row<Credit, Any = Unread> {
        credit: Credit,
        anynum: Option<Any>,
        ratio: Option<f64>,
    }
    for encoding in ["on", "avro"] {
        for (index, credit) in ["1234.50", "-0.01"].into_iter().enumerate() {
            assert_eq!(
                captured::<Row<BigDecimal>>(index, encoding).unwrap().credit.to_string(),
                credit
            );
            assert_eq!(captured::<Row<String>>(index, encoding).unwrap().credit, credit);
            assert_eq!(captured::<Value>(index, encoding).unwrap()["credit"], credit);
        }
        assert!(bad(captured::<Row<f64>>(0, encoding)).contains("BigDecimal"));
        let row = captured::<Row<String, BigDecimal>>(0, encoding).unwrap();
        assert_eq!(row.anynum.unwrap().to_string(), "3.14");
    }
    for encoding in ["on", "off", "avro"] {
        let row = captured::<Row<Base64Decimal<2>>>(1, encoding).unwrap();
        assert_eq!(written(&Json::new(), &row.credit), br#""-0.01""#);
        assert!(row.ratio.unwrap().is_nan());
        assert_eq!(
            captured::<Row<Value, Scaled>>(0, encoding)
                .unwrap()
                .anynum
                .unwrap()
                .scale,
            2
        );
    }
    bad(captured::<Row<BigDecimal>>(0, "off"));
}

#[test]
fn the_serde_that_requires_a_schema_never_passes_a_decimal_as_text() {
    let event: Value = serde_json::from_str(include_str!("data/debezium.jsonl").lines().next().unwrap()).unwrap();
    let (on, off) = (event["on"].as_str().unwrap(), event["off"].as_str().unwrap());
    let read = |json: &[u8]| read::<Envelope<Value>>(&ConnectJsonWithSchema, json);
    let change = read(on.as_bytes()).unwrap();
    assert_eq!(change.after.as_ref().unwrap()["credit"], "1234.50");
    assert_eq!(read(&written(&ConnectJsonWithSchema, &change)).unwrap(), change);
    for json in [off, &format!(r#"{{"schema":null,"payload":{off}}}"#)] {
        assert!(bad(read(json.as_bytes())).contains("schemas.enable=true"));
    }
    assert!(!bad(read(b"{")).contains("schemas.enable"));
}

#[derive(Debug, Serialize, Deserialize)]
struct Scaled {
    scale: i32,
}

#[test]
fn the_placeholder_for_an_unchanged_column_is_never_data() {
    #[derive(Debug, Serialize, Deserialize)]
    struct Row<Big> {
        big: Big,
    }
    for encoding in ["on", "off", "avro"] {
        for error in [
            bad(captured::<Row<String>>(2, encoding)),
            bad(captured::<Value>(2, encoding)),
        ] {
            assert!(error.contains("`big`") && error.contains("debezium::Column"), "{error}");
        }
        assert_eq!(captured::<Customer>(2, encoding).unwrap().name, "Ann Müller");
        let big = |index| captured::<Row<Column<Option<String>>>>(index, encoding).unwrap().big;
        assert_eq!(big(0), Column::Value(Some("x".repeat(3_000))));
        assert_eq!((big(1), big(2)), (Column::Value(None), Column::Unchanged));
        bad(Json::new().serialize("t", &big(2), &mut Vec::new()));
    }
    let text = "__debezium_unavailable_value";
    let (binary, uuid) = (
        "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==",
        "b68a35a7-17ad-35b3-af2a-ae46edb4545a",
    );
    for big in [
        json!([text]),
        json!({ text: text }),
        json!(text.as_bytes()),
        json!(binary),
        json!([uuid]),
        json!(json!({ text: text }).to_string()),
        json!(String::from_iter(text.bytes().map(|byte| format!("{byte:02x}")))),
    ] {
        let event = change("u", Value::Null, json!({ "big": big })).to_string();
        assert!(bad(read::<Envelope<Value>>(&ConnectJson, event.as_bytes())).contains("`big`"));
        let event: Envelope<Row<Column<Value>>> = read(&ConnectJson, event.as_bytes()).unwrap();
        assert_eq!(event.after.unwrap().big, Column::Unchanged);
    }
}
