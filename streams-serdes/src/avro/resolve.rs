//! Avro schema resolution: converts a datum from the writer's schema to the reader's.

use std::borrow::Cow;
use std::mem::discriminant;

use super::datum::{Datum, Error, Result, Value};
use super::schema::{Field, Kind, Logical, Schema, Type, unqualified};
use crate::registry::Likeness;

/// Converts `datum` to the type `wanted` of the `reader` schema.
pub(super) fn resolve<'a>(datum: Datum<'a>, wanted: &'a Type, reader: &'a Schema) -> Result<Datum<'a>> {
    let written = datum.of;
    let value = match (datum.value, &written.kind, &wanted.kind) {
        (Value::Union(_, branch), ..) if likeness(branch.of, wanted) == Likeness::Other => {
            let (written, wanted) = (branch.of.label().escape_debug(), wanted.label());
            return Err(
                format!("the writer's branch `{written}` is another record than the reader's `{wanted}`").into(),
            );
        }
        (Value::Union(_, branch), ..) => return resolve(*branch, wanted, reader),
        (value, _, Kind::Union(_)) => {
            let branches = reader.branches(wanted).enumerate();
            let (_, index, branch) = branches
                .filter_map(|(index, branch)| Some((distance(written, branch)?, index, branch)))
                .min_by_key(|(distance, ..)| *distance)
                .ok_or_else(|| format!("the reader's union lacks the writer's branch `{}`", written.label()))?;
            Value::Union(index, resolve(Datum { of: written, value }, branch, reader)?.into())
        }
        (Value::Record(values), Kind::Record(written), Kind::Record(wanted)) => {
            record(values, written, wanted, reader)?
        }
        (Value::Array(items), _, Kind::Array(id)) => {
            let items = items.into_iter().map(|item| resolve(item, reader.get(*id), reader));
            Value::Array(items.collect::<Result<_>>()?)
        }
        (Value::Map(entries), _, Kind::Map(id)) => {
            let entry = |(key, value)| Ok((key, resolve(value, reader.get(*id), reader)?));
            Value::Map(entries.into_iter().map(entry).collect::<Result<_>>()?)
        }
        (value, ..) => convert_logical(promote(value, written, wanted)?, written, wanted)?,
    };
    Ok(Datum { of: wanted, value })
}

fn record<'a>(values: Vec<Datum<'a>>, written: &[Field], wanted: &'a [Field], reader: &'a Schema) -> Result<Value<'a>> {
    let mut values: Vec<Option<Datum<'a>>> = values.into_iter().map(Some).collect();
    let mut resolved = Vec::with_capacity(wanted.len());
    for field in wanted {
        let mut names = std::iter::once(&field.name).chain(&field.aliases);
        let index = names.find_map(|name| written.iter().position(|old| old.name == *name));
        let value = match index.and_then(|index| values.get_mut(index)?.take()) {
            Some(value) => resolve(value, reader.get(field.of), reader),
            None => Datum::default_of(field, reader, 0),
        };
        resolved.push(value.map_err(|error| error.in_field(&field.name))?);
    }
    Ok(Value::Record(resolved))
}

/// Converts a scalar by its underlying type.
fn promote<'a>(value: Value<'a>, written: &Type, wanted: &'a Type) -> Result<Value<'a>> {
    Ok(match (value, &wanted.kind) {
        (value @ Value::Null, Kind::Null)
        | (value @ Value::Boolean(_), Kind::Boolean)
        | (value @ Value::Integer(_), Kind::Long)
        | (value @ Value::Float(_), Kind::Float)
        | (value @ Value::Double(_), Kind::Double)
        | (value @ Value::Bytes(_), Kind::Bytes)
        | (value @ Value::Text(_), Kind::String) => value,
        (value @ Value::Integer(_), Kind::Int) if matches!(written.kind, Kind::Int) => value,
        (Value::Integer(value), Kind::Float) => Value::Float(value as f32),
        (Value::Integer(value), Kind::Double) => Value::Double(value as f64),
        (Value::Float(value), Kind::Double) => Value::Double(value.into()),
        (Value::Bytes(bytes), Kind::Fixed(size)) if bytes.len() == *size => Value::Bytes(bytes),
        (Value::Bytes(bytes), Kind::String) if !written.is_decimal() => {
            let text = String::from_utf8(bytes.into_owned());
            Value::Text(text.map_err(|_| "the bytes are not UTF-8")?.into())
        }
        (Value::Text(text), Kind::Bytes) => Value::Bytes(text.into_owned().into_bytes().into()),
        (Value::Text(text), Kind::Enum { symbols, default }) => {
            let symbol = symbols.iter().find(|symbol| **symbol == text).or(default.as_ref());
            Value::Text(Cow::from(
                symbol.ok_or("the reader's enum lacks the symbol and has no default")?,
            ))
        }
        _ => {
            let (written, wanted) = (written.label(), wanted.label());
            return Err(format!("the writer's `{written}` does not resolve to the reader's `{wanted}`").into());
        }
    })
}

/// Keeps the meaning of a value if both sides have a logical type. If only one has, the underlying value is kept.
fn convert_logical<'a>(value: Value<'a>, written: &Type, wanted: &Type) -> Result<Value<'a>> {
    use Logical::{Decimal, Time, Timestamp};
    match (value, written.logical, wanted.logical) {
        (value, Logical::None, _) | (value, _, Logical::None) => Ok(value),
        (value, old, new) if old == new => Ok(value),
        (value, Decimal { scale: old, .. }, Decimal { scale: new, .. }) => match old == new {
            true => Ok(value),
            false => Err(format!("the decimals have different scales: {old} and {new}").into()),
        },
        (Value::Integer(value), Time { per_second: old }, Time { per_second: new })
        | (Value::Integer(value), Timestamp { per_second: old }, Timestamp { per_second: new }) => {
            let (scaled, old) = (i128::from(value) * i128::from(new), i128::from(old));
            let exact = i64::try_from(scaled / old).ok().filter(|_| scaled % old == 0);
            Ok(Value::Integer(
                exact.ok_or("the time has no exact value in the reader's unit")?,
            ))
        }
        _ => Err(Error::from("the writer and the reader have incompatible logical types")),
    }
}

/// Returns how closely a branch of the reader's union matches the writer's type (lower is better), if at all.
fn distance(written: &Type, wanted: &Type) -> Option<u8> {
    use Kind::{Bytes, Double, Float, Int, Long, String};
    if discriminant(&written.kind) != discriminant(&wanted.kind) {
        let promotes = matches!(
            (&written.kind, &wanted.kind),
            (Int, Long) | (Int | Long, Float | Double) | (Float, Double) | (String, Bytes) | (Bytes, String)
        );
        return promotes.then_some(2);
    }
    if written.name == wanted.name {
        return Some(u8::from(written.logical != wanted.logical));
    }
    has_name_of(wanted, written).then_some(1)
}

/// Compares the names of two records.
pub(super) fn likeness(written: &Type, wanted: &Type) -> Likeness {
    match (&written.kind, &wanted.kind) {
        (Kind::Record(_), Kind::Record(_)) if written.name == wanted.name => Likeness::Same,
        (Kind::Record(_), Kind::Record(_)) if has_name_of(wanted, written) => Likeness::Similar,
        (Kind::Record(_), Kind::Record(_)) => Likeness::Other,
        _ => Likeness::Unknown,
    }
}

/// Returns whether the name or an alias of `wanted` matches. The specification ignores namespaces here.
fn has_name_of(wanted: &Type, written: &Type) -> bool {
    let mut names = std::iter::once(&wanted.name).chain(&wanted.aliases);
    names.any(|name| unqualified(name) == written.label())
}
