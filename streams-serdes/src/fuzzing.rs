//! Decoders of untrusted input, for the fuzz targets in `fuzz/` and the test that runs them without a fuzzer. Requires
//! the `fuzzing` feature and is not public API.

mod registry;

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use serde::{Deserialize, Serialize};
use streams_core::BoxError;
use streams_core::fuzzing::{Target, serde_is_stable, serde_seeds, valid};
use streams_core::serde::{Json, Serde, SharedSerde};

use crate::debezium::{ConnectJson, Envelope};
use crate::registry::{Schema, SchemaType};
use crate::{Avro, Cbor, MessagePack, Postcard, Protobuf, Versioned};

/// Defines the target for a serde, which is created once. Its seeds are a value and bytes that it reads but would not
/// write.
macro_rules! serde_target {
    ($name:literal, $type:ty, $serde:expr, $value:expr $(, $bytes:expr)* $(,)?) => {{
        static SERDE: LazyLock<Result<SharedSerde<$type>, BoxError>> = LazyLock::new(|| Ok(Arc::new($serde)));
        Target {
            name: $name,
            check: |bytes| serde_is_stable::<$type>(SERDE.as_ref().map_err(ToString::to_string)?, [$value], bytes),
            seeds: || SERDE.as_ref().map(|serde| seeds::<$type>(serde, $value, &[$($bytes),*])).unwrap_or_default(),
        }
    }};
}

/// The decoders of this crate.
pub const TARGETS: &[Target] = &[
    serde_target!("serde_avro", Order, Avro::<Order>::schema(ORDER)?, order()),
    serde_target!("serde_messagepack", Order, MessagePack::<Order>::new(), order()),
    serde_target!("serde_cbor", Order, Cbor::<Order>::new(), order()),
    serde_target!("serde_postcard", Order, Postcard::<Order>::new(), order()),
    serde_target!(
        "serde_protobuf",
        String,
        Protobuf::<String>::new(),
        "ann".to_owned(),
        UNKNOWN_FIELDS
    ),
    serde_target!(
        "serde_connect_json",
        Option<Envelope<BTreeMap<String, i64>>>,
        ConnectJson,
        None,
        CHANGE,
        CHANGE_WITH_SCHEMA
    ),
    serde_target!(
        "serde_versioned",
        Vec<u16>,
        versions(),
        vec![1, 300],
        b"250",
        b"\xc1\xffv\x01\x18\xfa"
    ),
    serde_target!(
        "registry_avro",
        Order,
        registry::fixed(SchemaType::Avro)?.avro(Avro::<Order>::schema(ORDER)?),
        order(),
        registry::OLD_RECORD
    ),
    serde_target!(
        "registry_protobuf",
        String,
        registry::fixed(SchemaType::Protobuf)?
            .protobuf::<String>(Schema::new(SchemaType::Protobuf, registry::NAMES), &[1, 2]),
        "ann".to_owned(),
        b"\0\0\0\0\x02\x04\0\0\x0a\x01a"
    ),
    serde_target!(
        "registry_json",
        Vec<i64>,
        registry::fixed(SchemaType::Json)?.json::<Vec<i64>>(Schema::new(SchemaType::Json, "{}")),
        vec![1, -300]
    ),
    registry::RESPONSE,
    registry::AVRO_SCHEMA,
    registry::PROTOBUF_SCHEMA,
];

/// A string, and one field of each other Protobuf wire type: varint, 8 bytes, bytes, group and 4 bytes.
const UNKNOWN_FIELDS: &[u8] = b"\x0a\x01a\x10\xac\x02\x19abcdefgh\x22\x02hi\x2b\x08\x01\x2c\x35abcd";
const CHANGE: &[u8] = br#"{"op":"u","before":{"id":1},"after":{"id":2},"ts_ms":6,
"source":{"connector":"mysql","name":"shop","ts_ms":5,"db":"shop","schema":null,"pos":9},
"transaction":{"id":"t","total_order":1,"data_collection_order":1}}"#;
const CHANGE_WITH_SCHEMA: &[u8] =
    br#"{"schema":{"type":"struct"},"payload":{"op":"d","source":{"connector":"c","name":"n","ts_ms":5}}}"#;

/// A recursive type with the common kinds of fields.
#[derive(Serialize, Deserialize)]
struct Order {
    note: Option<String>,
    kind: Kind,
    paid: bool,
    weight: f64,
    counts: BTreeMap<String, i64>,
    parts: Vec<Order>,
}

#[derive(Serialize, Deserialize)]
enum Kind {
    Plain,
    Gift,
}

const ORDER: &str = r#"{"type":"record","name":"Order","fields":[
{"name":"note","aliases":["text"],"type":["null","string"]},
{"name":"kind","type":{"type":"enum","name":"Kind","symbols":["Plain","Gift"]},"default":"Plain"},
{"name":"paid","type":"boolean","default":false},{"name":"weight","type":"double"},
{"name":"counts","type":{"type":"map","values":"long"}},
{"name":"parts","type":{"type":"array","items":"Order"},"default":[]}]}"#;

fn order() -> Order {
    let of = |note, kind, parts| Order {
        note,
        kind,
        paid: true,
        weight: 0.5,
        counts: [("a".to_owned(), 1), ("b".to_owned(), i64::MIN)].into(),
        parts,
    };
    let part = of(None, Kind::Plain, Vec::new());
    of(Some("héllo".to_owned()), Kind::Gift, vec![part])
}

fn versions() -> Versioned<Vec<u16>> {
    Versioned::unmarked(Json::<u64>::new())
        .try_then(Cbor::<u16>::new(), |number| Ok(u16::try_from(number)?))
        .then(Postcard::new(), |number| vec![number])
}

fn seeds<T>(serde: &impl Serde<T>, value: T, by_hand: &[&[u8]]) -> Vec<Vec<u8>> {
    let mut seeds = serde_seeds(serde, [value]);
    seeds.extend(by_hand.iter().map(|bytes| bytes.to_vec()));
    valid(&seeds, |seed| serde.deserialize("topic", Some(seed)).is_ok())
}
