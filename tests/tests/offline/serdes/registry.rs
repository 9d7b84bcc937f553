//! Frames, subjects and the client, against a registry on the loopback.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use streams_serdes::Avro;
use streams_serdes::registry::{
    HttpRegistry, Reference, Registered, RegistryClient, Schema, SchemaRegistry, SchemaType, SubjectNameStrategy,
};
use streams_tests::certificates::Authority;
use streams_tests::registry::{Fault, TestRegistry};

use super::{bad, read, record, unavailable, without_retries, written};

fn longs(registry: &SchemaRegistry) -> Registered<i64> {
    registry.avro(Avro::schema(r#""long""#).unwrap())
}

#[test]
fn a_schema_is_registered_once_fetched_once_and_known_during_an_outage() {
    let server = TestRegistry::start(None);
    let serde = longs(&without_retries(&server.url));
    for serde in [serde.clone(), serde] {
        assert_eq!(written(&serde, &7), [0, 0, 0, 0, 1, 14]);
        assert_eq!(read(&serde, &[0, 0, 0, 0, 1, 14]).unwrap(), 7);
        server.contents().fault = Some(Fault::HangUp);
    }
    let asked = [
        "POST /subjects/t-value",
        "POST /subjects/t-value/versions",
        "GET /schemas/ids/1?subject=t-value",
    ];
    assert_eq!(server.contents().requests, asked);
}

#[test]
fn only_protobuf_has_message_indexes_after_the_schema_id() {
    let registry = without_retries(&TestRegistry::start(None).url);
    for (indexes, bytes) in [(&[0][..], &[0][..]), (&[1], &[2, 2]), (&[64, 0], &[4, 0x80, 1, 0])] {
        let serde = registry.protobuf(Schema::new(SchemaType::Protobuf, "message M { int64 n = 1; }"), indexes);
        let framed = [&[0, 0, 0, 0, 1], bytes, &[8, 7]].concat();
        assert_eq!(written(&serde, &7_i64), framed);
        assert_eq!(read(&serde, &framed).unwrap(), 7);
    }
    assert_eq!(
        written(&registry.json(Schema::new(SchemaType::Json, "{}")), &7),
        b"\0\0\0\0\x027"
    );
}

/// Inside a runtime, as a query over HTTP is.
#[tokio::test]
async fn subjects_are_named_by_the_strategy() {
    use SubjectNameStrategy::{RecordName, TopicKey, TopicRecordName, TopicValue};
    let server = TestRegistry::start(None);
    let serde = longs(&without_retries(&server.url));
    for strategy in [
        TopicValue,
        TopicKey,
        RecordName("a/B".into()),
        TopicRecordName("a.B".into()),
    ] {
        assert_eq!(serde.clone().subject(strategy).id_for("t").unwrap(), 1);
    }
    let subjects = HttpRegistry::new(&server.url).unwrap().subjects().await.unwrap();
    assert_eq!(subjects, ["a/B", "t-a.B", "t-key", "t-value"]);
}

#[test]
fn old_records_are_resolved_with_defaults_aliases_promotions_and_references() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Price {
        cents: i64,
        currency: String,
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Order {
        price: Option<Price>,
    }
    let registry = without_retries(&TestRegistry::start(None).url);
    let price = record(
        "shop.Price",
        r#"{"name":"gone","type":"string"},{"name":"amount","type":"int"}"#,
    );
    registry.id("price", &Schema::new(SchemaType::Avro, price)).unwrap();
    let order = |price: &str| record("shop.Order", &format!(r#"{{"name":"price","type":["null",{price}]}}"#));
    let mut old = Schema::new(SchemaType::Avro, order(r#""shop.Price""#));
    old.references.push(Reference {
        name: "shop.Price".into(),
        subject: "price".into(),
        version: 1,
    });
    assert_eq!(registry.id("t-value", &old).unwrap(), 2);
    let reader = |fields: &str| registry.avro::<Order>(Avro::schema(&order(&record("Price", fields))).unwrap());
    let new = r#"{"name":"cents","aliases":["amount"],"type":"long","default":0},{"name":"currency","type":"string","default":"EUR"}"#;
    let price = Some(Price {
        cents: 7,
        currency: "EUR".into(),
    });
    assert_eq!(
        read(&reader(new), b"\0\0\0\0\x02\x02\x02x\x0e").unwrap(),
        Order { price }
    );
    bad(read(
        &reader(&new.replace(r#","default":"EUR""#, "")),
        b"\0\0\0\0\x02\x02\x02x\x0e",
    ));

    old.references[0].version = 2;
    assert_eq!(registry.id("t-value", &old).unwrap(), 3);
    assert!(unavailable(read(&reader(new), b"\0\0\0\0\x03\0")).contains("version 2 of `price` does not exist"));
}

/// Reads a datum of one schema by another.
fn resolved<T: Serialize + serde::de::DeserializeOwned + 'static>(
    old: &str,
    new: &str,
    datum: &[u8],
) -> Result<T, streams_dsl::SerdeError> {
    let registry = without_retries(&TestRegistry::start(None).url);
    registry.id("old", &Schema::new(SchemaType::Avro, old)).unwrap();
    read(
        &registry.avro(Avro::schema(new).unwrap()),
        &[&[0, 0, 0, 0, 1], datum].concat(),
    )
}

#[test]
fn union_branches_with_equal_fields_are_resolved_by_name() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Event {
        Charge { cents: i64 },
        Refund { cents: i64 },
    }
    let union = |names: [&str; 2]| {
        format!(
            "[{}]",
            names
                .map(|name| record(name, r#"{"name":"cents","type":"long"}"#))
                .join(",")
        )
    };
    let (own, refund) = (union(["Charge", "Refund"]), Event::Refund { cents: 7 });
    assert_eq!(written(&Avro::schema(&own).unwrap(), &refund), [2, 14]);
    assert_eq!(resolved::<Event>(&own, &own, &[2, 14]).unwrap(), refund);
    let other = union(["Refund", "Fee"]);
    assert_eq!(resolved::<Event>(&other, &own, &[0, 14]).unwrap(), refund);
    assert!(bad(resolved::<Event>(&other, &own, &[2, 14])).contains("lacks the writer's branch"));
}

#[test]
fn numbers_are_widened_but_never_narrowed_or_rescaled() {
    assert_eq!(
        resolved::<Option<i64>>(r#""int""#, r#"["null","long"]"#, &[14]).unwrap(),
        Some(7)
    );
    bad(resolved::<i32>(r#""long""#, r#""int""#, b"\x80\x80\x80\x80\x40"));
    bad(resolved::<f32>(r#""double""#, r#""float""#, &[1; 8]));
    let decimal = |scale| format!(r#"{{"type":"bytes","logicalType":"decimal","precision":9,"scale":{scale}}}"#);
    assert!(bad(resolved::<()>(&decimal(2), &decimal(3), &[2, 7])).contains("scales"));
}

#[test]
fn a_schema_that_is_incompatible_or_may_not_be_registered_is_explained() {
    let registry = without_retries(&TestRegistry::start(None).url);
    let id = |registry: &SchemaRegistry, fields| {
        registry
            .avro::<()>(Avro::schema(&record("R", fields)).unwrap())
            .id_for("t")
    };
    let reserved = registry.clone().auto_register_schemas(false);
    assert!(unavailable(id(&reserved, "")).contains("`t-value` does not have this schema"));
    assert_eq!((id(&registry, "").unwrap(), id(&reserved, "").unwrap()), (1, 1));
    let error = unavailable(id(&registry, r#"{"name":"vat","type":"int"}"#));
    for part in ["`t-value`", "\"vat\"", "BACKWARD", "give each new field a default"] {
        assert!(error.contains(part), "{error}");
    }
}

#[test]
fn registry_failures_never_mark_a_record_as_bad() {
    let server = TestRegistry::start(None);
    let registry = without_retries(&server.url);
    let serde = longs(&registry);
    let good = written(&serde, &7);
    for fault in [
        Fault::HangUp,
        Fault::Answer(200, "<html>"),
        Fault::Answer(200, "{}"),
        Fault::Answer(302, ""),
        Fault::Answer(401, ""),
        Fault::Answer(404, "no such backend"),
        Fault::Answer(404, r#"{"error_code":404,"message":"no such path"}"#),
        Fault::Answer(429, ""),
        Fault::Answer(500, r#"{"error_code":40403}"#),
        Fault::Answer(200, r#"{"schema":"of a later Avro"}"#),
    ] {
        server.contents().fault = Some(fault);
        unavailable(read(&serde, &good));
    }
    unavailable(read(&longs(&without_retries("http://127.0.0.1:1")), &good));
    server.contents().fault = None;
    server
        .contents()
        .faults
        .push_back(Fault::Answer(404, r#"{"error_code":40403}"#));
    assert_eq!(read(&serde, &good).unwrap(), 7, "a node that had not heard of it yet");

    assert_eq!(bad(read(&serde, &[0, 0, 0, 0, 2, 14])), "the registry has no schema 2");
    registry.id("other", &Schema::new(SchemaType::Json, "{}")).unwrap();
    assert_eq!(bad(read(&serde, &[0, 0, 0, 0, 2, 14])), "schema 2 is Json, not Avro");
    for bytes in [&[][..], &[0, 0, 0, 1], &[1, 0, 0, 0, 1, 14], &[0, 0x80, 0, 0, 1, 14]] {
        assert!(bad(read(&serde, bytes)).contains("do not start"));
    }
}

#[test]
fn unknown_id_is_bad_only_if_the_subject_is_readable() {
    // Karapace responds like this to a user without the permission, and so does an empty registry.
    let (server, record) = (TestRegistry::start(None), [0, 0, 0, 0, 1, 14]);
    let error = unavailable(read(&longs(&without_retries(&server.url)), &record));
    assert!(error.contains("`t-value`") && error.contains("permission"), "{error}");
    let trusting = SchemaRegistry::new(HttpRegistry::new(&server.url).unwrap().trust_not_found(true)).unwrap();
    assert_eq!(bad(read(&longs(&trusting), &record)), "the registry has no schema 1");
}

#[test]
fn an_id_is_looked_up_for_each_topic_because_contexts_reuse_ids() {
    let server = TestRegistry::start(None);
    let serde = without_retries(&server.url).avro_as_written::<serde_json::Value>();
    for (topic, schema, value) in [
        ("here", r#"{"schema":"\"long\""}"#, serde_json::json!(0)),
        ("linked", r#"{"schema":"\"string\""}"#, serde_json::json!("")),
    ] {
        server.contents().faults.push_back(Fault::Answer(200, schema));
        let read = streams_dsl::Serde::deserialize(&serde, topic, Some(&[0, 0, 0, 0, 1, 0]));
        assert_eq!(read.unwrap(), value);
    }
    let staging = longs(&without_retries(&server.url).context(".staging"));
    assert_eq!(read(&staging, &written(&staging, &7)).unwrap(), 7);
    let expected = [
        "GET /schemas/ids/1?subject=here-value",
        "GET /schemas/ids/1?subject=linked-value",
        "POST /subjects/%3A.staging%3At-value",
        "POST /subjects/%3A.staging%3At-value/versions",
        "GET /schemas/ids/1?subject=%3A.staging%3At-value",
    ];
    assert_eq!(server.contents().requests, expected);
}

#[test]
fn a_schema_is_registered_with_references_and_extra_headers() {
    let server = TestRegistry::start(None);
    let client = HttpRegistry::new(&server.url).unwrap();
    let registry = SchemaRegistry::new(client.header("target-sr-cluster", "lsrc-1").unwrap()).unwrap();
    let money = record("shop.Money", r#"{"name":"cents","type":"long"}"#);
    registry.id("money", &Schema::new(SchemaType::Avro, &money)).unwrap();
    let avro = Avro::schema_with(r#"["null","shop.Money"]"#, &[&money]).unwrap();
    let (name, subject) = ("shop.Money".into(), "money".into());
    let serde = registry.avro_with_references(
        avro,
        vec![Reference {
            name,
            subject,
            version: 1,
        }],
    );
    assert_eq!(written(&serde, &Some((7,))), [0, 0, 0, 0, 2, 2, 14]);
    assert_eq!(read(&serde, &[0, 0, 0, 0, 2, 2, 14]).unwrap(), Some((7,)));
    assert!(
        server
            .contents()
            .headers
            .contains(&"target-sr-cluster: lsrc-1".to_owned())
    );
}

#[test]
fn short_outage_retries_each_address_and_long_outage_fails_fast() {
    let (dead, alive) = (TestRegistry::start(None), TestRegistry::start(None));
    dead.contents().fault = Some(Fault::HangUp);
    alive.contents().faults.push_back(Fault::Answer(503, ""));
    let both = without_retries(&format!("{}, {}/", dead.url, alive.url)).retry_for(Duration::from_secs(90));
    assert_eq!(longs(&both).id_for("t").unwrap(), 1);
    assert_eq!(dead.contents().requests.len(), 2);
    let one = without_retries(&dead.url).retry_for(Duration::from_millis(100));
    for _ in 0..500 {
        assert!(unavailable(longs(&one).id_for("t")).contains(&dead.url));
    }
    assert!(dead.contents().requests.len() < 500, "each has waited anew");
    dead.contents().fault = None;
    streams_testkit::wait_until("an answer", Duration::from_secs(90), || {
        Ok(longs(&one).id_for("t").is_ok())
    })
    .unwrap();
}

#[test]
fn the_client_checks_the_certificate_and_logs_in() {
    let (authority, file) = (Authority::new("registries"), tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&file, authority.pem()).unwrap();
    let server = TestRegistry::start(Some(&authority.issue("registry", &["localhost"])));
    let id = |client| longs(&SchemaRegistry::new(client).unwrap().retry_for(Duration::ZERO)).id_for("t");
    let client = || HttpRegistry::new(&server.url).unwrap();
    let trusting = || client().ssl_ca_location(&file).unwrap();
    assert!(unavailable(id(client())).contains("certificate"));
    server.contents().login = Some("Basic YW5uOnB3");
    assert!(unavailable(id(trusting())).contains("check the credentials"));
    assert_eq!(id(trusting().basic_auth("ann", "pw")).unwrap(), 1);
    server.contents().login = Some("Bearer abc");
    assert_eq!(id(trusting().bearer_token("abc")).unwrap(), 1);
    for url in ["", "localhost:8081", "http://ann:pw@localhost"] {
        assert!(HttpRegistry::new(url).is_err(), "{url}");
    }
}
