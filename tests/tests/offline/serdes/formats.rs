//! The bytes of each format, and what its decoder does with hostile ones.

use std::collections::BTreeMap;
use std::fmt::Debug;

use serde::{Deserialize, Serialize};
use streams_dsl::{Json, Serde, SerdeError};
use streams_serdes::debezium::ConnectJson;
use streams_serdes::registry::{Schema, SchemaType};
use streams_serdes::{Avro, Cbor, MessagePack, Postcard, Protobuf, Versioned};
use streams_testkit::Seeded;
use streams_tests::registry::TestRegistry;

use super::{bad, read, record, without_retries, written};

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Pair {
    a: i64,
    b: String,
}

const PAIR: &str = r#"{"name":"a","type":"long"},{"name":"b","type":"string"}"#;

#[test]
fn each_format_matches_its_specification_and_rejects_wrong_lengths() {
    fn assert_form<T: Debug + PartialEq>(serde: impl Serde<T>, value: &T, bytes: &[u8]) {
        assert_eq!(written(&serde, value), bytes, "{}", serde.format());
        assert_eq!(&read(&serde, bytes).unwrap(), value);
        assert!(matches!(serde.deserialize("t", None), Err(SerdeError::Null { .. })));
        bad(read(&serde, &[bytes, &[0]].concat()));
        for length in 1..bytes.len() {
            bad(read(&serde, &bytes[..length]));
        }
    }
    let pair = Pair {
        a: 300,
        b: "hi".to_owned(),
    };
    assert_form(Avro::schema(&record("p", PAIR)).unwrap(), &pair, b"\xd8\x04\x04hi");
    assert_form(MessagePack::new(), &pair, b"\x82\xa1a\xcd\x01\x2c\xa1b\xa2hi");
    assert_form(Cbor::new(), &pair, b"\xa2\x61a\x19\x01\x2c\x61b\x62hi");
    assert_form(Postcard::new(), &pair, b"\xd8\x04\x02hi");
    assert_form(Protobuf::new(), &300_i64, b"\x08\xac\x02");
}

#[test]
fn schema_mismatch_writes_nothing_and_schemas_determine_the_format() {
    let avro = |fields: &str| Avro::<Pair>::schema(&record("p", fields)).unwrap();
    let (other, mut out) = (avro(&PAIR.replace("string", "int")), vec![7]);
    let error = bad(other.serialize(
        "t",
        &Pair {
            a: 1,
            b: "secret".to_owned(),
        },
        &mut out,
    ));
    assert_eq!(
        (&*error, out),
        ("the string does not fit the Avro type `int` (field `b`)", vec![7])
    );
    assert_ne!(other.format(), avro(PAIR).format());
    assert_eq!(avro(&PAIR.replace(',', ", ")).format(), avro(PAIR).format());
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Kind {
    Plain,
    Gift,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Order {
    note: String,
    kind: Kind,
    paid: bool,
    weight: f64,
    items: Vec<i64>,
    tags: BTreeMap<String, String>,
    next: Option<Box<Order>>,
}

const ORDER: &str = r#"{"name":"note","type":"string"},{"name":"kind","type":{"type":"enum","name":"Kind","symbols":["Plain","Gift"]}},
    {"name":"paid","type":"boolean"},{"name":"weight","type":"double"},
    {"name":"items","type":{"type":"array","items":{"type":"long","logicalType":"timestamp-millis"}}},
    {"name":"tags","type":{"type":"map","values":"string"}},{"name":"next","type":["null","Order"]}"#;

fn order(kind: Kind, next: Option<Order>) -> Order {
    Order {
        note: "secret".to_owned(),
        kind,
        paid: true,
        weight: 0.5,
        items: vec![1, i64::MIN],
        tags: [("secret".to_owned(), "secret".to_owned())].into(),
        next: next.map(Box::new),
    }
}

/// Huge lengths of texts, lists and maps, as each format writes them.
const CLAIMS: [&[u8]; 9] = [
    b"\x80\x80\x80\x40",
    b"\x80\x80\x80\x01",
    b"\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01",
    b"\xdb\x7f\xff\xff\xff",
    b"\xdd\x7f\xff\xff\xff",
    b"\xdf\x7f\xff\xff\xff",
    b"\x7a\x7f\xff\xff\xff",
    b"\x9a\x7f\xff\xff\xff",
    b"\xba\x7f\xff\xff\xff",
];

/// Damages the bytes of a value from `from` on: each claim at each place, and seeded changes.
fn assert_withstands<T: Debug + PartialEq>(serde: impl Serde<T>, value: &T, from: usize) {
    let (good, format) = (written(&serde, value), serde.format());
    assert_eq!(&read(&serde, &good).unwrap(), value, "{format}");
    let places = from..good.len();
    let claims = places.flat_map(|at| CLAIMS.map(|claim| [&good[..at], claim, &good[at + 1..]].concat()));
    let mut seeded = Seeded::new(7);
    let changes = (0..2_000).map(|round| {
        let mut bytes = good.clone();
        for _ in 0..=round % 3 {
            let at = from + seeded.below((bytes.len() - from) as u64) as usize;
            match seeded.below(3) {
                0 => bytes[at] = seeded.next_u64() as u8,
                1 => bytes.insert(at, seeded.next_u64() as u8),
                _ => drop(bytes.remove(at)),
            }
        }
        bytes
    });
    let mut refused = 0;
    for bytes in claims.chain(changes) {
        let used = allocation_counter::measure(|| {
            if let error @ Err(_) = read(&serde, &bytes) {
                let text = bad(error);
                assert!(!text.contains("secret"), "{format} quotes data: {text}");
                refused += 1;
            }
        });
        assert!(
            used.bytes_max < 2 << 20,
            "{format}: {} bytes for {bytes:02x?}",
            used.bytes_max
        );
    }
    assert!(refused > 500, "{format} refused {refused}");
}

#[test]
fn hostile_bytes_make_no_decoder_panic_quote_data_or_take_much_memory() {
    let order = order(Kind::Gift, Some(order(Kind::Plain, None)));
    let (avro, text) = (
        Avro::schema(&record("shop.Order", ORDER)).unwrap(),
        "secret secret".to_owned(),
    );
    assert_withstands(avro.clone(), &order, 0);
    assert_withstands(MessagePack::new(), &order, 0);
    assert_withstands(Cbor::new(), &order, 0);
    assert_withstands(Postcard::new(), &order, 0);
    assert_withstands(Protobuf::new(), &text, 0);
    assert_withstands(ConnectJson, &order, 0);
    // Behind version and id: what other ones mean has tests of its own.
    assert_withstands(Versioned::since(1, Json::new()), &order, 4);
    let registry = without_retries(&TestRegistry::start(None).url);
    assert_withstands(registry.avro(avro), &order, 5);
    assert_withstands(
        registry.protobuf(Schema::new(SchemaType::Protobuf, ""), &[1, 2]),
        &text,
        0,
    );
}

#[test]
fn excessive_nesting_and_excessive_empty_items_are_bad_records() {
    #[derive(Debug, Serialize, Deserialize)]
    enum Tree {
        N(Box<Tree>),
    }
    #[derive(Debug, Serialize, Deserialize)]
    struct Link {
        next: Option<Box<Link>>,
    }
    let links = Avro::<Link>::schema(&record("Link", r#"{"name":"next","type":["null","Link"]}"#)).unwrap();
    for error in [
        bad(read(&Postcard::<Tree>::new(), &[0].repeat(200_000))),
        bad(read(&Postcard::<Link>::new(), &[1].repeat(200_000))),
        bad(read(&MessagePack::<Tree>::new(), &b"\x81\xa1N".repeat(200_000))),
        bad(read(&MessagePack::<Pair>::new(), &b"\x81\xa1x".repeat(200_000))),
        bad(read(&Cbor::<Tree>::new(), &b"\xa1\x61N".repeat(200_000))),
        bad(read(&Cbor::<Pair>::new(), &b"\xa1\x61x".repeat(200_000))),
        bad(read(&links, &[2].repeat(200_000))),
    ] {
        assert!(error.contains("nested deeper"), "{error}");
    }
    assert!(bad(read(&Protobuf::<i64>::new(), &[0x13].repeat(200_000))).contains("recursion"));
    let nulls = Avro::<Vec<()>>::schema(r#"{"type":"array","items":"null"}"#).unwrap();
    assert_eq!(read(&nulls, b"\x03\0\0").unwrap().len(), 2, "a block with its size");
    assert!(bad(read(&nulls, b"\x80\x80\x80\x01\0")).contains("too many"));
    // Each level has ten of the one below: 10^12 records in no bytes.
    let tower = (0..12).fold(record("r0", ""), |below, level| {
        let more = (1..10).map(|field| format!(r#",{{"name":"f{field}","type":"r{level}"}}"#));
        let fields = format!(r#"{{"name":"f0","type":{below}}}{}"#, more.collect::<String>());
        record(&format!("r{}", level + 1), &fields)
    });
    assert!(bad(read(&Avro::<()>::schema(&tower).unwrap(), b"")).contains("too many"));
}
