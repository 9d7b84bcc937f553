//! Finds the branch that each enum variant of a Rust type is stored as, without any data.
//!
//! For each union in the schema, it reads a datum that leads there. The read fails at the union, after that was matched.

use std::collections::{BTreeMap, VecDeque};

use serde::de::DeserializeOwned;
use streams_core::serde::Format;

use super::datum::{Datum, Value};
use super::de;
use super::mapping::{Layout, Mapping, Matches};
use super::schema::{Field, Kind, Schema, Type};
use super::variants::{Rules, fields_of};

/// The number of places in which one named type is examined. Their number can grow exponentially with the schema.
const MAX_PLACES: usize = 16;
/// The number of nested records that a made-up value has.
const SAMPLE_DEPTH: usize = 3;

/// A type, and the index of the field or branch by which a path leaves it.
#[derive(Clone, Copy)]
struct Step<'s> {
    of: &'s Type,
    index: usize,
}

/// Returns an entry such as `event.Refund => shop.Refund` for each variant that stands for a union branch.
pub(super) fn stored_variants<T: DeserializeOwned>(schema: &Schema, rules: Rules) -> Vec<String> {
    let (mut entries, mut places) = (Vec::new(), BTreeMap::new());
    let mut pending = VecDeque::from([(Vec::<Step<'_>>::new(), schema.root())]);
    while let Some((path, of)) = pending.pop_front() {
        let seen = places.entry(std::ptr::from_ref(of)).or_insert(0);
        *seen += 1;
        if *seen > MAX_PLACES || path.iter().any(|step| std::ptr::eq(step.of, of)) {
            continue;
        }
        let parts = match &of.kind {
            Kind::Record(fields) => fields.iter().map(|field| field.of).collect(),
            Kind::Array(id) | Kind::Map(id) => vec![*id],
            Kind::Union(ids) => {
                entries.extend(variants_at::<T>(schema, rules, &path, of));
                ids.clone()
            }
            _ => continue,
        };
        for (index, id) in parts.into_iter().enumerate() {
            pending.push_back(([path.as_slice(), &[Step { of, index }]].concat(), schema.get(id)));
        }
    }
    entries
}

fn variants_at<T: DeserializeOwned>(schema: &Schema, rules: Rules, path: &[Step<'_>], union: &Type) -> Vec<String> {
    let Some((index, branch)) = schema.branches(union).enumerate().find(|(_, branch)| !branch.is_null()) else {
        return Vec::new();
    };
    // No Rust type can be read from this value, so no code of the application receives it.
    let unreadable = Datum {
        of: branch,
        value: Value::Streamed(Value::Null.into()),
    };
    let mut datum = around(schema, Step { of: union, index }, unreadable);
    for step in path.iter().rev() {
        datum = around(schema, *step, datum);
    }
    let (mut place, mut fields) = (String::new(), Vec::<&Field>::new());
    for step in path {
        if let Some(field) = fields_of(step.of).get(step.index) {
            fields.push(field);
            place.push_str(&format!("{}.", as_step(&field.name)));
        } else if let Some(branch) = schema.branches(step.of).nth(step.index) {
            place.push_str(&format!("{}.", as_step(branch.label())));
        }
    }
    let matches = Matches::default();
    let mapping = Mapping {
        first_fields: &fields,
        ..Mapping::new(schema, &matches, Layout::Known(rules))
    };
    drop(de::from_datum::<T>(&datum, mapping));
    let mut entries = Vec::new();
    for (branch, variant) in mapping.matched_variants(union) {
        let name = if branch.is_named() {
            &branch.name
        } else {
            branch.label()
        };
        entries.push(format!("{place}{}{}{name}", as_step(variant), Format::STORED_AS));
    }
    entries
}

/// Removes the separators of a lockfile's lists and paths.
fn as_step(name: &str) -> String {
    name.replace(['.', ','], "_")
}

/// Returns the datum of `step` that contains `inner`.
fn around<'s>(schema: &'s Schema, Step { of, index }: Step<'s>, inner: Datum<'s>) -> Datum<'s> {
    let value = match &of.kind {
        Kind::Record(fields) => {
            // A struct skips the earlier fields, but a tuple needs them.
            let earlier = fields.iter().take(index);
            let earlier = earlier.map(|field| sample(schema, schema.get(field.of), SAMPLE_DEPTH));
            Value::Record(earlier.chain([inner]).collect())
        }
        Kind::Array(_) => Value::Array(vec![inner]),
        Kind::Map(_) => Value::Map(vec![("1".into(), inner)]),
        _ => Value::Union(index, inner.into()),
    };
    Datum { of, value }
}

/// Makes up a value.
fn sample<'s>(schema: &'s Schema, of: &'s Type, depth: usize) -> Datum<'s> {
    let value = match &of.kind {
        Kind::Null => Value::Null,
        Kind::Boolean => Value::Boolean(false),
        Kind::Int | Kind::Long => Value::Integer(1),
        Kind::Float => Value::Float(1.0),
        Kind::Double => Value::Double(1.0),
        Kind::Bytes => Value::Bytes(vec![1].into()),
        Kind::Fixed(size) => Value::Bytes(vec![0; *size].into()),
        Kind::String => Value::Text("1".into()),
        Kind::Enum { symbols, .. } => Value::Text(symbols.first().map_or("", String::as_str).into()),
        Kind::Array(_) => Value::Array(Vec::new()),
        Kind::Map(_) => Value::Map(Vec::new()),
        Kind::Union(_) => {
            let mut branches = schema.branches(of).enumerate();
            let null = branches.clone().find(|(_, branch)| branch.is_null());
            match null.or_else(|| branches.next()) {
                Some((index, branch)) => Value::Union(index, sample(schema, branch, depth).into()),
                None => Value::Null,
            }
        }
        Kind::Record(_) if depth == 0 => Value::Record(Vec::new()),
        Kind::Record(fields) => {
            let values = fields
                .iter()
                .map(|field| sample(schema, schema.get(field.of), depth - 1));
            Value::Record(values.collect())
        }
    };
    Datum { of, value }
}
