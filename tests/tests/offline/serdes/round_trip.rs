//! The property that every serde must have: it either rejects a value or reads back what it wrote.

mod values;

use std::collections::BTreeMap;
use std::fmt::Debug;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use streams_core::serde::{
    Boolean, Bytes, ChangeSerde, Double, Float, Integer, List, Long, OptionSerde, Part, PartOfKey, PartOfValue, Parts,
    PartsList, SessionWindowed, Short, TimeWindowed, Utf8, UuidText, Void,
};
use streams_core::{Change, EventId, EventIdText, Window, Windowed};
use streams_dsl::{Json, Serde};
use streams_serdes::debezium::ConnectJson;
use streams_serdes::registry::{Schema, SchemaType};
use streams_serdes::{Avro, Cbor, MessagePack, Postcard, Protobuf, Versioned};
use streams_testkit::Seeded;
use streams_tests::registry::TestRegistry;

use super::{read, record, without_retries};
use values::{Chain, Node, ROW, Row, double, float, maybe, text};

/// Returns whether the serde accepted `value`. Values are compared by `Debug`, which tells all floats apart and equates NaNs.
#[track_caller]
fn round_trips<T: Debug>(serde: &impl Serde<T>, value: &T) -> bool {
    let mut bytes = Vec::new();
    let Ok(present) = serde.serialize("t", value, &mut bytes) else {
        return false;
    };
    let back = serde.deserialize("t", present.then_some(&bytes[..]));
    let (back, expected) = (format!("{back:?}"), format!("Ok({value:?})"));
    assert!(
        back == expected,
        "{}: wrote {expected:.600}, read {back:.600}",
        serde.format()
    );
    true
}

/// Checks 200 seeded values, of which the serde must accept at least `percent`.
#[track_caller]
fn check<T: Debug>(serde: impl Serde<T>, percent: usize, generate: impl Fn(&mut Seeded) -> T) {
    let mut random = Seeded::new(22);
    let accepted = (0..200).filter(|_| round_trips(&serde, &generate(&mut random))).count();
    assert!(accepted >= 2 * percent, "{} accepted {accepted}", serde.format());
}

fn check_any_shape(serde: impl Serde<Node> + Clone) {
    check(serde.clone(), 100, |random| Node::ordinary(random, 3));
    check(serde.clone(), 30, |random| Node::awkward(random, 2));
    for wrapper in 0..Node::WRAPPERS {
        let depths = (1..=8).chain(28..=33).chain(40..=44).chain(60..=66).chain(120..=130);
        for depth in depths.chain([1_000]) {
            let accepted = round_trips(&serde, &Node::nested(wrapper, depth));
            assert!(accepted || depth > 30, "{}: {depth} levels", serde.format());
        }
    }
    assert!(round_trips(&serde, &Node::large()));
}

#[test]
fn json_reads_back_what_it_writes() {
    check_any_shape(Json::new());
    check(Json::new(), 100, |random| (double(random), float(random)));
    check(Json::new(), 100, |random| maybe(random, double));
}

#[test]
fn serdes_around_json_read_back_what_they_write() {
    check_any_shape(ConnectJson);
    check_any_shape(Versioned::since(1, Json::new()));
    let registry = TestRegistry::start(None);
    check_any_shape(without_retries(&registry.url).json(Schema::new(SchemaType::Json, "{}")));

    #[derive(Debug, Serialize, Deserialize)]
    struct LikeAnEnvelope {
        schema: String,
        payload: i64,
    }
    check(ConnectJson, 100, |random| LikeAnEnvelope {
        schema: text(random),
        payload: random.next_u64() as i64,
    });
    check(Versioned::unmarked(Bytes), 40, |random| {
        [&b"\xc1\xffv"[..random.below(4) as usize], text(random).as_bytes()].concat()
    });
}

#[test]
fn messagepack_reads_back_what_it_writes() {
    check_any_shape(MessagePack::new());
}

#[test]
fn cbor_reads_back_what_it_writes() {
    check_any_shape(Cbor::new());
}

#[test]
fn postcard_reads_back_what_it_writes() {
    check_any_shape(Postcard::new());
}

#[test]
fn avro_reads_back_what_it_writes() {
    fn avro<T: Serialize + DeserializeOwned>(schema: &str) -> Avro<T> {
        Avro::schema(schema).unwrap()
    }
    let rows = avro::<Row>(&record("Row", ROW));
    let registry = TestRegistry::start(None);
    let framed = without_retries(&registry.url).avro(rows.clone());
    for (percent, most_levels) in [(100, 8), (10, 40)] {
        check(rows.clone(), percent, |random| Row::any(random, most_levels));
        check(framed.clone(), percent, |random| Row::any(random, most_levels));
    }
    assert!(round_trips(&rows, &Row::large()));
    check(avro(r#"{"type":"array","items":"null"}"#), 30, |random| {
        vec![(); random.below(8_000) as usize]
    });
    check(avro(r#"["null","float"]"#), 0, |random| maybe(random, double));
    check(avro(r#"["null","long"]"#), 0, |random| {
        maybe(random, |random| maybe(random, |_| 7_i64))
    });
    check(avro(r#""long""#), 0, |random| random.next_u64() >> random.below(2));
    check(avro(r#""long""#), 0, |random| i128::from(random.next_u64()) << 40);
}

#[test]
fn protobuf_reads_back_what_it_writes() {
    let registry = TestRegistry::start(None);
    let schema = Schema::new(SchemaType::Protobuf, "");
    let framed = without_retries(&registry.url).protobuf(schema, &[1, 2]);
    for (percent, most_levels) in [(100, 100), (30, 200)] {
        check(Protobuf::new(), percent, |random| Chain::of(random.below(most_levels)));
        check(framed.clone(), percent, |random| Chain::of(random.below(most_levels)));
    }
    check(Protobuf::new(), 100, text);
    // The wrapper messages omit a value that equals zero, and -0.0 does.
    check(Protobuf::new(), 90, |random| double(random) + 0.0);
    assert!(round_trips(&Protobuf::new(), &"x".repeat(2 << 20)));
}

#[test]
fn primitives_read_back_what_they_write() {
    check(Boolean, 100, |random| random.below(2) == 0);
    check(Short, 100, |random| random.next_u64() as i16);
    check(Integer, 100, |random| random.next_u64() as i32);
    check(Long, 100, |random| random.next_u64() as i64);
    check(Float, 100, float);
    check(Double, 100, double);
    check(Utf8, 100, text);
    check(Bytes, 100, |random| text(random).into_bytes());
    check(Void, 100, |_| ());
    check(UuidText, 100, |random| {
        let digits = format!(
            "{:08x}-0000-4000-8000-{:012x}",
            random.below(1 << 32),
            random.below(1 << 48)
        );
        read(&UuidText, digits.as_bytes()).unwrap()
    });
    check(EventIdText, 30, |random| {
        let partition = random.below(5) as i32 - 1;
        EventId::of(text(random), partition, random.below(9) as i64 - 1).part(random.below(3) as u32)
    });
}

#[test]
fn serdes_of_other_serdes_read_back_what_they_write() {
    let texts = |random: &mut Seeded| (0..random.below(5)).map(|_| maybe(random, text)).collect::<Vec<_>>();
    check(OptionSerde(Json::new()), 100, |random| maybe(random, double));
    check(List(OptionSerde(Utf8)), 100, texts);
    check(List(List(OptionSerde(Utf8))), 100, |random| {
        vec![texts(random), texts(random)]
    });
    check(List(OptionSerde(Double)), 100, |random| {
        (0..random.below(300))
            .map(|_| maybe(random, double))
            .collect::<Vec<_>>()
    });
    check(List(Json::new()), 30, |random| vec![Node::awkward(random, 1)]);
    check(ChangeSerde(Utf8), 30, |random| Change {
        is_latest: random.below(8) > 0,
        ..Change::new(maybe(random, text), maybe(random, text))
    });
    let windowed = |random: &mut Seeded| {
        let start_ms = random.below(1 << 50) as i64;
        Windowed::new(text(random), Window::new(start_ms, start_ms + 1_000))
    };
    check(TimeWindowed::of_size(Utf8, 1_000), 100, windowed);
    check(SessionWindowed(Utf8), 100, windowed);
    check(PartOfKey(Utf8), 100, |random| Part {
        of: text(random),
        number: random.next_u64() as u32,
    });
    check(PartOfValue(Utf8), 100, |random| Part {
        of: maybe(random, text),
        number: random.next_u64() as u32,
    });
    check(PartsList(OptionSerde(Utf8)), 20, |random| {
        Parts((0..).zip(texts(random)).collect::<BTreeMap<u32, _>>())
    });
}
