//! Seeded Rust types with their Avro schemas, and values of them.

use serde_json::{Value, json};
use streams_testkit::Seeded;

use super::dynamic::{Data, FIELDS, Name, Shape};

/// Few names, so that those of variants, structs and records often coincide.
const RECORDS: [Name; 4] = ["Charge", "Refund", "Fee", "Order"];
const OTHERS: [Name; 7] = ["Null", "Int", "Long", "String", "Array", "First", "Second"];

pub(super) struct Generator {
    pub(super) random: Seeded,
    namespaces: usize,
    /// Whether a variant, or else its struct, is named after a branch at another position.
    pub(super) is_crossed: bool,
}

fn leak<T>(value: T) -> &'static T {
    Box::leak(value.into())
}

fn label(schema: &Value) -> &str {
    let label = schema.get("name").or(schema.get("type")).unwrap_or(schema);
    label.as_str().unwrap_or("union")
}

impl Generator {
    pub(super) fn new(seed: u64) -> Self {
        Generator {
            random: Seeded::new(seed),
            namespaces: 0,
            is_crossed: false,
        }
    }

    fn below(&mut self, end: usize) -> usize {
        self.random.below(end as u64) as usize
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())].clone()
    }

    fn named(&mut self, name: Name, mut schema: Value) -> Value {
        self.namespaces += 1;
        schema["name"] = name.into();
        schema["namespace"] = format!("n{}", self.namespaces).into();
        schema
    }

    fn record(&mut self, name: Name, types: Vec<Value>) -> Value {
        let fields = FIELDS
            .iter()
            .zip(types)
            .map(|(name, of)| json!({"name": name, "type": of}));
        let mut fields: Vec<Value> = fields.collect();
        if name == "Order" {
            fields.reverse();
        }
        self.named(name, json!({"type": "record", "fields": fields}))
    }

    fn parts(&mut self, count: usize, depth: usize) -> (&'static [Shape], Vec<Value>) {
        let (shapes, types): (Vec<_>, _) = (0..count).map(|_| self.any(depth)).unzip();
        (shapes.leak(), types)
    }

    pub(super) fn any(&mut self, depth: usize) -> (Shape, Value) {
        match self.below(if depth == 0 { 1 } else { 8 }) {
            0..3 => self.branch(depth),
            3 => match self.branch(depth - 1) {
                (Shape::Unit, null) => (Shape::Unit, null),
                (shape, of) => (
                    Shape::Option(leak(shape)),
                    self.pick(&[json!(["null", of]), json!([of, "null"])]),
                ),
            },
            4 => {
                let (shape, of) = self.branch(0);
                (Shape::Tuple(leak([shape])), of)
            }
            _ => self.union(depth - 1),
        }
    }

    /// Returns any type but a union.
    fn branch(&mut self, depth: usize) -> (Shape, Value) {
        let (name, is_declared) = (self.pick(&RECORDS), self.below(2) == 0);
        match self.below(if depth == 0 { 13 } else { 22 }) {
            0 => (Shape::Unit, json!("null")),
            1 => (Shape::Bool, json!("boolean")),
            2 => (
                Shape::I32,
                self.pick(&[json!("int"), json!({"type": "int", "logicalType": "date"})]),
            ),
            3 => (Shape::I64, json!("long")),
            4 => (Shape::F64, json!("double")),
            5 => (Shape::Text, json!("string")),
            6 => (Shape::Bytes, json!("bytes")),
            7 => {
                let schema = self.named(name, json!({"type": "enum", "symbols": ["Second", "First"]}));
                (Shape::Enum(name, &["First", "Second"], &[Shape::Unit; 2]), schema)
            }
            8..13 => {
                let (own, schema) = (self.pick(&RECORDS), self.record(name, vec![json!("long")]));
                (Shape::Struct(self.pick(&[name, own]), &[Shape::I64]), schema)
            }
            13 | 14 => {
                let (shape, of) = self.any(depth - 1);
                (
                    Shape::List(leak(shape), is_declared),
                    json!({"type": "array", "items": of}),
                )
            }
            15 => {
                let (shape, of) = self.any(depth - 1);
                (
                    Shape::Map(leak(shape), is_declared),
                    json!({"type": "map", "values": of}),
                )
            }
            16 => {
                let (shape, of) = self.any(depth - 1);
                (Shape::Newtype(name, leak(shape)), self.record(name, vec![of]))
            }
            17 => {
                let (shapes, types) = self.parts(2, depth - 1);
                (Shape::Tuple(shapes), self.record("Pair", types))
            }
            _ => {
                let count = 1 + self.below(3);
                let (shapes, types) = self.parts(count, depth - 1);
                (Shape::Struct(name, shapes), self.record(name, types))
            }
        }
    }

    fn union(&mut self, depth: usize) -> (Shape, Value) {
        let (mut names, mut shapes, mut branches) = (Vec::new(), Vec::new(), Vec::<Value>::new());
        for _ in 0..2 + self.below(4) {
            let (mut shape, mut branch) = self.branch(depth);
            let own = RECORDS.into_iter().find(|name| *name == label(&branch));
            let choices = [self.pick(&RECORDS), self.pick(&OTHERS), self.pick(&OTHERS)];
            let name = own
                .filter(|_| self.below(2) == 0)
                .unwrap_or_else(|| self.pick(&choices));
            match (shape, self.below(6)) {
                (Shape::Struct(_, fields), 0) if own == Some(name) => shape = Shape::Struct("", fields),
                (Shape::I64 | Shape::List(..), 0) if RECORDS.contains(&name) => {
                    branch = self.record(name, vec![branch]);
                    branch["org.apache.avro.rust.union_of_records"] = true.into();
                }
                (Shape::I64, 1) if self.namespaces == 0 => {
                    shape = Shape::U64;
                    branch = json!({"type": "fixed", "name": "u64", "namespace": "org.apache.avro.rust", "size": 8});
                    self.namespaces += 1;
                }
                _ => {}
            }
            if !names.contains(&name) && branches.iter().all(|other| label(other) != label(&branch)) {
                names.push(name);
                shapes.push(shape);
                branches.push(branch);
            }
        }
        for (at, branch) in branches.iter().enumerate().filter(|(_, of)| of.get("name").is_some()) {
            let holds = |shape: &Shape| matches!(shape, Shape::Struct(name, _) | Shape::Enum(name, ..) if *name == label(branch));
            self.is_crossed |= match names.iter().position(|name| *name == label(branch)) {
                Some(named) => named != at,
                None => !holds(&shapes[at]) && shapes.iter().any(holds),
            };
        }
        (Shape::Enum("Event", names.leak(), shapes.leak()), branches.into())
    }

    pub(super) fn value(&mut self, shape: Shape) -> Data {
        match shape {
            Shape::Tuple(shapes) | Shape::Struct(_, shapes) => {
                Data::Items(shapes.iter().map(|shape| self.value(*shape)).collect())
            }
            Shape::Unit => Data::Unit,
            Shape::Bool => Data::Number(self.pick(&[0, 1])),
            Shape::I32 | Shape::F64 => Data::Number(self.pick(&[0, -1, 64, i32::MAX.into()])),
            Shape::I64 | Shape::U64 => Data::Number(self.pick(&[0, 5, -65, i64::MIN])),
            // The long text ends a block.
            Shape::Text | Shape::Bytes => Data::Text("é".repeat(self.pick(&[0, 1, 8, 511]))),
            Shape::Option(item) | Shape::List(item, _) | Shape::Map(item, _) => {
                let count = self.below(if matches!(shape, Shape::Option(_)) { 2 } else { 4 });
                Data::Items((0..count).map(|_| self.value(*item)).collect())
            }
            Shape::Newtype(_, shape) => self.value(*shape),
            Shape::Enum(_, _, shapes) => {
                let at = self.below(shapes.len());
                Data::Variant(at, self.value(shapes[at]).into())
            }
        }
    }
}
