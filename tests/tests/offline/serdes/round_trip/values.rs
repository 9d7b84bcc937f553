//! Seeded values for the round-trip property.

use std::collections::BTreeMap;

use prost::DecodeError;
use prost::bytes::{Buf, BufMut};
use prost::encoding::{DecodeContext, WireType, message, skip_field};
use serde::{Deserialize, Serialize};
use streams_testkit::Seeded;

fn pick<T: Clone>(random: &mut Seeded, choices: &[T]) -> T {
    choices[random.below(choices.len() as u64) as usize].clone()
}

pub(super) fn maybe<T>(random: &mut Seeded, generate: impl Fn(&mut Seeded) -> T) -> Option<T> {
    (random.below(3) > 0).then(|| generate(random))
}

pub(super) fn double(random: &mut Seeded) -> f64 {
    let (any, price) = (f64::from_bits(random.next_u64()), random.below(9_999) as f64 * 0.01);
    let edges = [f64::NAN, f64::INFINITY, f64::NEG_INFINITY, -0.0, f64::MAX, 5e-324];
    let edge = pick(random, &edges);
    pick(random, &[any, price, edge])
}

pub(super) fn float(random: &mut Seeded) -> f32 {
    let any = f32::from_bits(random.next_u64() as u32);
    // Parsed as an `f64` and then narrowed, 7.038531e-26 is rounded twice and becomes its neighbour.
    let edges = [
        f32::NAN,
        f32::INFINITY,
        f32::NEG_INFINITY,
        f32::MAX,
        1e-45,
        7.038_531e-26,
    ];
    let edge = pick(random, &edges);
    pick(random, &[any, edge])
}

pub(super) fn text(random: &mut Seeded) -> String {
    let pieces = [
        "a", "NaN", "null", "\"", "\\", "\0", "\u{feff}", "é", "🦀", "-1", "@", "#",
    ];
    (0..random.below(4)).map(|_| pick(random, &pieces)).collect()
}

fn wide(random: &mut Seeded) -> u128 {
    (u128::from(random.next_u64()) << 64 | u128::from(random.next_u64())) >> random.below(128)
}

/// Every shape of serde's data model, and the attributes that change how a value is read.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Node {
    Unit,
    Integers(i64, u64, i128, u128),
    Floats(f32, f64, Option<f64>),
    Text(String, char),
    List(Vec<Node>),
    Boxed(Box<Node>),
    Named { inner: Option<Box<Node>> },
    ByText(BTreeMap<String, Node>),
    ByNumber(BTreeMap<i64, Node>),
    ByPair(BTreeMap<(u8, bool), u8>),
    NestedOptions(Option<Option<i8>>, Option<()>),
    Flattened(Flattened),
    Tagged(Tagged),
    Untagged(Untagged),
    Sparse(Sparse),
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Fields {
    double: f64,
    wide: Option<u128>,
    by_number: BTreeMap<u8, u8>,
    address: Option<std::net::Ipv4Addr>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Flattened {
    outer: Option<u128>,
    #[serde(flatten)]
    inner: Fields,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "type")]
pub(super) enum Tagged {
    Only(Fields),
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(untagged)]
pub(super) enum Untagged {
    Number(f64),
    Text(String),
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Sparse {
    #[serde(skip_serializing_if = "Option::is_none")]
    optional: Option<u8>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    without_default: Vec<u8>,
}

impl Node {
    /// The number of ways in which [`Node::nested`] nests.
    pub(super) const WRAPPERS: usize = 4;

    /// A value that every format must accept.
    pub(super) fn ordinary(random: &mut Seeded, levels: u32) -> Node {
        match random.below(if levels == 0 { 4 } else { 7 }) {
            0 => Node::Unit,
            1 => {
                let bits = random.next_u64();
                Node::Integers(bits as i64, bits, wide(random) as i128, wide(random))
            }
            2 => Node::Floats(float(random), double(random), maybe(random, double)),
            3 => Node::Text(text(random), pick(random, &['a', '\0', '🦀'])),
            4 => Node::List((0..3).map(|_| Node::ordinary(random, levels - 1)).collect()),
            5 => Node::ByText([(text(random), Node::ordinary(random, levels - 1))].into()),
            _ => Node::ByNumber([(random.next_u64() as i64, Node::ordinary(random, levels - 1))].into()),
        }
    }

    /// A value that some formats cannot represent.
    pub(super) fn awkward(random: &mut Seeded, levels: u32) -> Node {
        let fields = |random: &mut Seeded| Fields {
            double: double(random),
            wide: (random.below(3) == 0).then(|| wide(random)),
            by_number: (0..u8::from(random.below(3) == 0)).map(|key| (key, 1)).collect(),
            address: (random.below(3) == 0).then_some(std::net::Ipv4Addr::LOCALHOST),
        };
        match random.below(if levels == 0 { 9 } else { 10 }) {
            0 => Node::ByPair([((1, true), 2)].into()),
            1 => Node::NestedOptions(maybe(random, |random| maybe(random, |_| 1)), maybe(random, |_| ())),
            2 => Node::Flattened(Flattened {
                outer: (random.below(3) == 0).then_some(1),
                inner: fields(random),
            }),
            3 => Node::Tagged(Tagged::Only(fields(random))),
            4 => Node::Untagged(maybe(random, double).map_or_else(|| Untagged::Text(text(random)), Untagged::Number)),
            5 => Node::Sparse(Sparse {
                optional: maybe(random, |_| 1),
                without_default: vec![1; random.below(2) as usize],
            }),
            6..9 => Node::ordinary(random, levels),
            _ => Node::List((0..2).map(|_| Node::awkward(random, levels - 1)).collect()),
        }
    }

    pub(super) fn nested(wrapper: usize, depth: usize) -> Node {
        (0..depth).fold(Node::Unit, |inner, _| match wrapper {
            0 => Node::Boxed(Box::new(inner)),
            1 => Node::List(vec![inner]),
            2 => Node::ByText([(String::new(), inner)].into()),
            _ => Node::Named {
                inner: Some(Box::new(inner)),
            },
        })
    }

    /// More than 65,536 elements and more than a megabyte of text.
    pub(super) fn large() -> Node {
        let elements = (0..66_000).map(|_| Node::Unit);
        Node::List(elements.chain([Node::Text("x".repeat(1_100_000), 'x')]).collect())
    }
}

/// A record of the Avro schema [`ROW`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Row {
    long: i64,
    float: f32,
    double: Option<f64>,
    texts: Vec<String>,
    by_text: BTreeMap<String, i64>,
    next: Option<Box<Row>>,
}

pub(super) const ROW: &str = r#"{"name":"long","type":"long"},{"name":"float","type":"float"},
    {"name":"double","type":["null","double"]},{"name":"texts","type":{"type":"array","items":"string"}},
    {"name":"by_text","type":{"type":"map","values":"long"}},{"name":"next","type":["null","Row"]}"#;

impl Row {
    pub(super) fn any(random: &mut Seeded, most_levels: u64) -> Row {
        (0..random.below(most_levels)).fold(Row::default(), |next, _| Row {
            long: random.next_u64() as i64,
            float: float(random),
            double: maybe(random, double),
            texts: vec![text(random)],
            by_text: [(text(random), 1)].into(),
            next: Some(Box::new(next)),
        })
    }

    pub(super) fn large() -> Row {
        Row {
            texts: vec!["x".repeat(20); 66_000],
            ..Row::default()
        }
    }
}

/// The Protobuf message `message Chain { Chain next = 1; }`.
#[derive(Debug, Default)]
pub(super) struct Chain(Option<Box<Chain>>);

impl Chain {
    pub(super) fn of(levels: u64) -> Chain {
        (0..levels).fold(Chain(None), |next, _| Chain(Some(Box::new(next))))
    }
}

impl prost::Message for Chain {
    fn encode_raw(&self, out: &mut impl BufMut) {
        if let Some(next) = &self.0 {
            message::encode(1, next, out);
        }
    }

    fn merge_field(
        &mut self,
        tag: u32,
        wire_type: WireType,
        bytes: &mut impl Buf,
        context: DecodeContext,
    ) -> Result<(), DecodeError> {
        match tag {
            1 => message::merge(wire_type, self.0.get_or_insert_default(), bytes, context),
            _ => skip_field(wire_type, tag, bytes, context),
        }
    }

    fn encoded_len(&self) -> usize {
        self.0.as_ref().map_or(0, |next| message::encoded_len(1, next))
    }

    fn clear(&mut self) {
        self.0 = None;
    }
}
