//! The JSON in which commands show the bytes of each serde.

use std::collections::{BTreeMap, HashSet};

use serde::{Deserialize, Serialize};
use streams_dsl::Top;
use streams_dsl::prelude::*;
use streams_dsl::serdes::{OptionSerde, Utf8};
use streams_serdes::registry::{OneOf, Schema, SchemaType};
use streams_serdes::{Avro, Cbor, MessagePack, Postcard, Protobuf, Versioned};
use streams_tests::registry::TestRegistry;

use super::{without_retries, written};

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Charge {
    cents: i64,
}

impl DefaultSerde for Charge {
    type Serde = Cbor<Self>;
}

const CHARGE: Charge = Charge { cents: 7 };
const SCHEMA: &str = r#"{"type":"record","name":"Charge","fields":[{"name":"cents","type":"long"}]}"#;
const SHOWN: &str = r#"{"cents":7}"#;

fn shown<T>(serde: &impl Serde<T>, value: &T) -> String {
    serde.to_json("t", &written(serde, value)).unwrap()
}

fn by_default<T: DefaultSerde>(value: T) -> String {
    shown(&T::shared(), &value)
}

#[test]
fn binary_formats_are_shown_as_json() {
    assert_eq!(shown(&Avro::schema(SCHEMA).unwrap(), &CHARGE), SHOWN);
    assert_eq!(shown(&MessagePack::new(), &CHARGE), SHOWN);
    assert_eq!(shown(&OptionSerde(Postcard::new()), &Some(CHARGE)), SHOWN);
    assert_eq!(Charge::shared().to_json("t", b"\xff"), None);
}

#[test]
fn protobuf_fields_are_shown_by_their_numbers() {
    // For prost, each of these is a message with one field.
    assert_eq!(shown(&Protobuf::new(), &-7_i64), r#"{"1":-7}"#);
    assert_eq!(shown(&Protobuf::new(), &1.5_f64), r#"{"1":1.5}"#);
    assert_eq!(shown(&Protobuf::new(), &vec![0xff_u8]), r#"{"1":{"bytes":[255]}}"#);
    let nested = b"\x0a\x03ann\x10\x07\x10\x08\x10\x09".to_vec();
    assert_eq!(shown(&Protobuf::new(), &nested), r#"{"1":{"1":"ann","2":[7,8,9]}}"#);

    let server = TestRegistry::start(None);
    let schema = Schema::new(SchemaType::Protobuf, "message Name { string value = 1; }");
    let names = without_retries(&server.url).protobuf::<String>(schema, &[0]);
    assert_eq!(shown(&names, &"ann".to_owned()), r#"{"1":"ann"}"#);
}

#[test]
fn records_of_a_registry_are_shown_without_registering_a_schema() {
    let server = TestRegistry::start(None);
    let charges = |url| without_retries(url).avro::<Charge>(Avro::schema(SCHEMA).unwrap());
    let bytes = written(&charges(&server.url), &CHARGE);
    server.contents().requests.clear();
    let as_written = without_retries(&server.url).avro_as_written::<Charge>();
    let one_of = OneOf::new().variant(charges(&server.url), |charge| charge, |charge| Some(charge));
    let serdes: [&dyn Serde<Charge>; 3] = [&charges(&server.url), &as_written, &one_of];
    for serde in serdes {
        assert_eq!(serde.to_json("other", &bytes).as_deref(), Some(SHOWN));
    }
    assert!(
        server
            .contents()
            .requests
            .iter()
            .all(|request| request.starts_with("GET"))
    );
}

#[test]
fn an_older_version_is_shown_as_the_current_one() {
    let old = Versioned::unmarked(Json::<i64>::new());
    let new = old.clone().then(Charge::shared(), |cents| Charge { cents });
    assert_eq!(new.to_json("t", &written(&old, &7)).as_deref(), Some(SHOWN));
    assert_eq!(shown(&new, &CHARGE), SHOWN);
}

#[test]
fn containers_show_their_elements_with_their_own_serdes() {
    let ann = || "ann".to_owned();
    assert_eq!(by_default(Top(vec![(ann(), 9_i64)])), r#"[["ann",9]]"#);
    assert_eq!(
        by_default(Top(vec![(None::<i32>, vec![CHARGE])])),
        format!("[[null,[{SHOWN}]]]")
    );
    assert_eq!(
        by_default(BTreeMap::from([(ann(), CHARGE)])),
        format!(r#"[["ann",{SHOWN}]]"#)
    );
    assert_eq!(by_default(BTreeMap::from([(ann(), 1.5)])), r#"{"ann":1.5}"#);
    assert_eq!(by_default(HashSet::from([7_u64])), "[7]");
    assert_eq!(
        by_default(Zoned::new(CHARGE, "UTC".parse().unwrap())),
        format!(r#"{{"key":{SHOWN},"zone":"UTC"}}"#)
    );
    let (key, expected) = (
        Windowed::new(ann(), Window::new(5, 8)),
        r#"{"key":"ann","start_ms":5,"end_ms":8}"#,
    );
    assert_eq!(shown(&TimeWindowed::of_size(Utf8, 3), &key), expected);
    assert_eq!(shown(&SessionWindowed(Utf8), &key), expected);
}
