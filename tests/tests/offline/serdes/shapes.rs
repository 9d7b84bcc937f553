//! A binary serde reads back each shape once, and still rejects an unreadable value after many harmless ones.

use std::cell::Cell;
use std::collections::BTreeMap;

use serde::de::{DeserializeOwned, Error as _, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use streams_dsl::Serde;
use streams_serdes::{Avro, Cbor, MessagePack, Postcard, Protobuf};

thread_local! {
    static READS: Cell<usize> = const { Cell::new(0) };
}

fn count_read() {
    READS.set(READS.get() + 1);
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Usage {
    id: uuid::Uuid,
    customer: String,
    amount: u64,
    unit: Unit,
    note: Option<String>,
    rates: Vec<f64>,
    labels: BTreeMap<String, i32>,
    #[serde(skip, default = "count_read")]
    counter: (),
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Unit {
    Bytes,
    Calls,
}

const USAGE: &str = r#"{"name":"id","type":{"type":"string","logicalType":"uuid"}},{"name":"customer","type":"string"},
    {"name":"amount","type":"long"},{"name":"unit","type":{"type":"enum","name":"Unit","symbols":["Bytes","Calls"]}},
    {"name":"region","type":"string","default":"eu"},{"name":"note","type":["null","string"]},
    {"name":"rates","type":{"type":"array","items":"double"}},{"name":"labels","type":{"type":"map","values":"int"}}"#;

fn usage(n: u16) -> Usage {
    Usage {
        id: uuid::Uuid::from_u128(n.into()),
        customer: format!("customer-{n}"),
        amount: u64::from(n).pow(3),
        unit: if n.is_multiple_of(2) { Unit::Bytes } else { Unit::Calls },
        note: n.is_multiple_of(3).then(|| n.to_string()),
        rates: vec![n.into(); usize::from(n % 5)],
        labels: (0..n % 4).map(|at| (at.to_string(), -i32::from(at))).collect(),
        counter: (),
    }
}

fn avro<T>(fields: &str) -> Avro<T> {
    Avro::schema(&format!(r#"{{"type":"record","name":"Row","fields":[{fields}]}}"#)).unwrap()
}

fn write<T: 'static>(serde: &dyn Serde<T>, value: &T) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    serde.serialize("t", value, &mut bytes).ok().map(|_| bytes)
}

fn all_formats<T: Serialize + DeserializeOwned + 'static>(fields: &str) -> [Box<dyn Serde<T>>; 4] {
    [
        Box::new(avro(fields)),
        Box::new(MessagePack::new()),
        Box::new(Cbor::new()),
        Box::new(Postcard::new()),
    ]
}

#[track_caller]
fn assert_rejects_later<T: 'static>(serdes: &[Box<dyn Serde<T>>], harmless: impl Fn(u8) -> T, unreadable: &T) {
    for serde in serdes {
        assert!(
            (0..50).all(|n| write(&**serde, &harmless(n)).is_some()),
            "{}",
            serde.format()
        );
        for _ in 0..2 {
            assert!(write(&**serde, unreadable).is_none(), "{}", serde.format());
        }
    }
}

#[derive(Serialize, Deserialize)]
struct Row<T> {
    value: T,
}

fn row<T>(value: T) -> Row<T> {
    Row { value }
}

#[test]
fn a_thousand_values_are_read_back_a_few_times() {
    for serde in all_formats(USAGE) {
        READS.set(0);
        let written = Vec::from_iter((0..1_000).map(|n| write(&*serde, &usage(n)).unwrap()));
        assert!((1..20).contains(&READS.get()), "{}: {}", serde.format(), READS.get());
        for (n, bytes) in (0..).zip(written) {
            assert_eq!(serde.deserialize("t", Some(&bytes)).unwrap(), usage(n));
        }
    }
}

#[test]
fn avro_writes_a_struct_without_a_tree_but_with_the_same_bytes() {
    // A map of unknown length takes the general way.
    #[derive(Serialize, Deserialize)]
    struct Flattened {
        #[serde(flatten)]
        usage: Plain,
    }
    #[derive(Clone, Serialize, Deserialize)]
    struct Plain {
        customer: String,
        amount: u32,
        note: Option<i64>,
        rates: Vec<f64>,
        labels: BTreeMap<String, bool>,
    }
    let fields = r#"{"name":"customer","type":"string"},{"name":"region","type":"string","default":"eu"},
        {"name":"amount","type":"int"},{"name":"note","type":["long","null"]},
        {"name":"rates","type":{"type":"array","items":"double"}},{"name":"labels","type":{"type":"map","values":"boolean"}}"#;
    let (direct, general) = (avro::<Plain>(fields), avro::<Flattened>(fields));
    for n in 0..20_u16 {
        let usage = Plain {
            customer: n.to_string(),
            amount: u32::from(n).pow(5),
            note: n.is_multiple_of(2).then_some(-i64::from(n)),
            rates: vec![0.5; usize::from(n % 3)],
            labels: (0..n % 4).map(|at| (at.to_string(), at == 1)).collect(),
        };
        let (expected, mut again) = (write(&direct, &usage).unwrap(), Vec::with_capacity(200));
        let allocations = allocation_counter::measure(|| assert!(direct.serialize("t", &usage, &mut again).unwrap()));
        assert_eq!((allocations.count_total, &again), (0, &expected));
        assert_eq!(write(&general, &Flattened { usage }), Some(expected));
    }
}

#[test]
fn a_new_variant_is_checked() {
    #[derive(Serialize, Deserialize)]
    enum State {
        Open,
        #[serde(skip_deserializing)]
        Closed,
    }
    let serdes = all_formats(r#"{"name":"value","type":{"type":"enum","name":"State","symbols":["Open","Closed"]}}"#);
    assert_rejects_later(&serdes, |_| row(State::Open), &row(State::Closed));
}

#[test]
fn an_omitted_field_is_checked() {
    #[derive(Serialize, Deserialize)]
    struct Sparse {
        #[serde(skip_serializing_if = "is_zero")]
        count: u8,
        rest: Vec<u8>,
    }
    fn is_zero(count: &u8) -> bool {
        *count == 0
    }
    let sparse = |count, rest: [u8; 2]| Sparse {
        count,
        rest: rest.into(),
    };
    let serdes = all_formats(r#"{"name":"count","type":"int"},{"name":"rest","type":"bytes"}"#);
    // Postcard takes the length of `rest` for the count, and happens to succeed.
    assert!(write(&*serdes[3], &sparse(0, [1, 7])).is_some());
    assert_rejects_later(&serdes, |n| sparse(n + 1, [n, n]), &sparse(0, [5, 7]));
}

#[test]
fn a_nested_null_is_checked() {
    let serdes = all_formats(r#"{"name":"value","type":["null","int"]}"#);
    let harmless = |n: u8| row((n > 9).then_some(Some(n)));
    assert_rejects_later(&serdes[..3], harmless, &row(Some(None)));
}

#[test]
fn depth_is_checked() {
    #[derive(Serialize, Deserialize)]
    struct Chain {
        value: Option<Box<Chain>>,
    }
    let chain = |depth: u8| {
        (0..depth).fold(Chain { value: None }, |inner, _| Chain {
            value: Some(inner.into()),
        })
    };
    let serdes = all_formats(r#"{"name":"value","type":["null","Row"]}"#);
    assert_rejects_later(&serdes, chain, &chain(140));
}

#[test]
fn a_number_that_is_too_wide_is_checked() {
    #[derive(Deserialize)]
    struct Narrow {
        low: u16,
        #[serde(skip)]
        high: u16,
    }
    impl Serialize for Narrow {
        fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
            let mut fields = to.serialize_struct("Narrow", 1)?;
            serde::ser::SerializeStruct::serialize_field(
                &mut fields,
                "low",
                &(u32::from(self.high) << 16 | u32::from(self.low)),
            )?;
            serde::ser::SerializeStruct::end(fields)
        }
    }
    let harmless = |n: u8| Narrow {
        low: u16::from(n) << 10,
        high: 0,
    };
    let serdes = all_formats(r#"{"name":"low","type":"long"}"#);
    assert_rejects_later(&serdes, harmless, &Narrow { low: 0, high: 1 });
}

#[test]
fn every_value_of_a_type_that_validates_is_checked() {
    #[derive(Serialize, Deserialize)]
    #[serde(try_from = "u8")]
    struct Percent(u8);
    impl TryFrom<u8> for Percent {
        type Error = &'static str;
        fn try_from(value: u8) -> Result<Self, Self::Error> {
            (value <= 100).then_some(Percent(value)).ok_or("too much")
        }
    }
    #[derive(Serialize, Deserialize)]
    struct Share {
        #[serde(deserialize_with = "percent")]
        value: u8,
    }
    fn percent<'de, D: Deserializer<'de>>(from: D) -> Result<u8, D::Error> {
        Percent::deserialize(from).map(|percent| percent.0)
    }
    const FIELD: &str = r#"{"name":"value","type":["null","int"]}"#;
    assert_rejects_later(&all_formats(FIELD), |n| row(Some(Percent(n))), &row(Some(Percent(101))));
    assert_rejects_later(&all_formats(FIELD), |value| Share { value }, &Share { value: 101 });
}

#[test]
fn every_value_of_a_newtype_or_with_a_handwritten_check_is_checked() {
    #[derive(Serialize, Deserialize)]
    struct Percent(#[serde(deserialize_with = "at_most_100")] u8);
    fn at_most_100<'de, D: Deserializer<'de>>(from: D) -> Result<u8, D::Error> {
        let value = u8::deserialize(from)?;
        (value <= 100)
            .then_some(value)
            .ok_or_else(|| D::Error::custom("too much"))
    }
    const FIELD: &str = r#"{"name":"value","type":"int"}"#;
    assert_rejects_later(&all_formats(FIELD), |n| row(Percent(n)), &row(Percent(101)));

    #[derive(Serialize, Deserialize)]
    #[serde(remote = "Self")]
    struct Share {
        value: u8,
    }
    impl Serialize for Share {
        fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
            Share::serialize(self, to)
        }
    }
    impl<'de> Deserialize<'de> for Share {
        fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
            let share = Share::deserialize(from)?;
            (share.value <= 100)
                .then_some(share)
                .ok_or_else(|| D::Error::custom("too much"))
        }
    }
    assert_rejects_later(&all_formats(FIELD), |value| Share { value }, &Share { value: 101 });

    #[derive(Serialize)]
    struct Span(u8, u8);
    struct Ordered;
    impl<'de> Visitor<'de> for Ordered {
        type Value = Span;
        fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            f.write_str("a span")
        }
        fn visit_seq<A: SeqAccess<'de>>(self, mut ends: A) -> Result<Span, A::Error> {
            match (ends.next_element::<u8>()?, ends.next_element::<u8>()?) {
                (Some(from), Some(to)) if from <= to => Ok(Span(from, to)),
                _ => Err(A::Error::custom("reversed")),
            }
        }
    }
    impl<'de> Deserialize<'de> for Span {
        fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
            from.deserialize_tuple_struct("Span", 2, Ordered)
        }
    }
    let serdes = all_formats(r#"{"name":"value","type":{"type":"array","items":"int"}}"#);
    assert_rejects_later(&serdes, |n| row(Span(n, 100)), &row(Span(101, 100)));
}

#[test]
fn many_avro_wrappers_or_defaults_without_bytes_are_checked() {
    #[derive(Clone, Serialize, Deserialize)]
    enum Signal {
        Ping(()),
    }
    let signals: Box<dyn Serde<_>> = Box::new(avro(
        r#"{"name":"value","type":{"type":"array","items":[{"type":"record","name":"Ping",
        "org.apache.avro.rust.union_of_records":true,"fields":[{"name":"content","type":"null"}]}]}}"#,
    ));
    let pings = |count: usize| row(vec![Signal::Ping(()); count]);
    assert_rejects_later(&[signals], |n| pings(n.into()), &pings(4_097));

    let items: Box<dyn Serde<_>> = Box::new(avro(
        r#"{"name":"value","type":{"type":"array","items":{"type":"record","name":"Item","fields":[{"name":"value","type":"int"},
        {"name":"extra","default":{"none":null},"type":{"type":"record","name":"Extra","fields":[{"name":"none","type":"null"}]}}]}}}"#,
    ));
    let ones = |count: usize| row(Vec::from_iter((0..count).map(|_| row(1_i32))));
    assert_rejects_later(&[items], |n| ones(n.into()), &ones(4_097));
}

#[test]
fn an_avro_value_that_needs_a_conversion_or_has_no_bytes_is_checked() {
    let numbers: Box<dyn Serde<_>> = Box::new(avro(r#"{"name":"value","type":["int","double"]}"#));
    assert_rejects_later(&[numbers], |n| row(i64::from(n)), &row(1 << 40));
    let nulls: Box<dyn Serde<_>> = Box::new(avro(r#"{"name":"value","type":{"type":"array","items":"null"}}"#));
    assert_rejects_later(&[nulls], |n| row(vec![(); n.into()]), &row(vec![(); 5_000]));
}

#[test]
fn protobuf_does_not_decode_a_long_flat_message() {
    let (text, mut out) = ("a long text. ".repeat(100), Vec::with_capacity(2_000));
    let allocations = allocation_counter::measure(|| assert!(Protobuf::new().serialize("t", &text, &mut out).unwrap()));
    assert_eq!(allocations.count_total, 0);
}
