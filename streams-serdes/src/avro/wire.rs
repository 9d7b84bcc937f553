//! Avro's binary encoding. The decoder never allocates for a length that the data only claims.

use super::datum::{Datum, Result, Value, deeper};
use super::schema::{Kind, Schema, Type};
use crate::zigzag;

/// The maximum number of zero-length array items, such as nulls, and record fields in one datum.
const MAX_EMPTY_ITEMS: usize = 4_096;

/// The size at which a streamed block ends. Stored keys depend on it.
const BLOCK_BYTES: usize = 1_024;

const SHORT: &str = "the bytes end too early";

pub(super) fn decode<'a>(schema: &'a Schema, bytes: &'a [u8]) -> Result<Datum<'a>> {
    let mut decoder = Decoder {
        schema,
        rest: bytes,
        empty_items: 0,
    };
    let datum = decoder.datum(schema.root(), 0)?;
    Ok(decoder
        .rest
        .is_empty()
        .then_some(datum)
        .ok_or("bytes follow the value")?)
}

struct Decoder<'a> {
    schema: &'a Schema,
    rest: &'a [u8],
    empty_items: usize,
}

impl<'a> Decoder<'a> {
    fn datum(&mut self, of: &'a Type, depth: usize) -> Result<Datum<'a>> {
        let schema = self.schema;
        let value = match &of.kind {
            Kind::Array(id) => Value::Array(self.blocks(|this| this.datum(schema.get(*id), deeper(depth)?))?),
            Kind::Map(id) => {
                Value::Map(self.blocks(|this| Ok((this.text()?.into(), this.datum(schema.get(*id), deeper(depth)?)?)))?)
            }
            Kind::Union(ids) => {
                let index = self.length()?;
                let branch = schema.get(*ids.get(index).ok_or("the union has no such branch")?);
                Value::Union(index, self.datum(branch, depth)?.into())
            }
            Kind::Record(fields) => {
                let (before, depth) = (self.rest.len(), deeper(depth)?);
                let mut values = Vec::with_capacity(fields.len());
                for field in fields {
                    let value = self.datum(schema.get(field.of), depth);
                    values.push(value.map_err(|error| error.in_field(&field.name))?);
                }
                // Nested records of nulls multiply with each level of the schema.
                self.count_if_empty(before, fields.len())?;
                Value::Record(values)
            }
            kind => self.scalar(kind)?,
        };
        Ok(Datum { of, value })
    }

    fn scalar(&mut self, kind: &'a Kind) -> Result<Value<'a>> {
        Ok(match kind {
            Kind::Boolean => match self.array()? {
                [byte @ (0 | 1)] => Value::Boolean(byte == 1),
                _ => return Err("a boolean is neither 0 nor 1".into()),
            },
            Kind::Int => Value::Integer(
                i32::try_from(self.long()?)
                    .map_err(|_| "an int is out of range")?
                    .into(),
            ),
            Kind::Long => Value::Integer(self.long()?),
            Kind::Float => Value::Float(f32::from_le_bytes(self.array()?)),
            Kind::Double => Value::Double(f64::from_le_bytes(self.array()?)),
            Kind::Bytes => Value::Bytes(self.bytes()?.into()),
            Kind::Fixed(size) => Value::Bytes(self.take(*size)?.into()),
            Kind::String => Value::Text(self.text()?.into()),
            Kind::Enum { symbols, .. } => {
                Value::Text(symbols.get(self.length()?).ok_or("the enum has no such symbol")?.into())
            }
            _ => Value::Null,
        })
    }

    fn blocks<T>(&mut self, item: impl Fn(&mut Self) -> Result<T>) -> Result<Vec<T>> {
        let mut items = Vec::new();
        loop {
            let count = self.long()?;
            if count == 0 {
                return Ok(items);
            }
            if count < 0 {
                // The block's size in bytes follows.
                self.long()?;
            }
            for _ in 0..count.unsigned_abs() {
                let before = self.rest.len();
                items.push(item(self)?);
                self.count_if_empty(before, 1)?;
            }
        }
    }

    /// Counts `items` as empty if they consumed no bytes since `before`.
    fn count_if_empty(&mut self, before: usize, items: usize) -> Result {
        if self.rest.len() == before {
            self.empty_items += items;
        }
        if self.empty_items > MAX_EMPTY_ITEMS {
            return Err("the value has too many zero-length items".into());
        }
        Ok(())
    }

    fn long(&mut self) -> Result<i64> {
        Ok(zigzag::read(&mut self.rest).ok_or(SHORT)?)
    }

    fn length(&mut self) -> Result<usize> {
        Ok(usize::try_from(self.long()?).map_err(|_| "a length is negative")?)
    }

    fn text(&mut self) -> Result<&'a str> {
        Ok(str::from_utf8(self.bytes()?).map_err(|_| "a string is not UTF-8")?)
    }

    fn bytes(&mut self) -> Result<&'a [u8]> {
        let length = self.length()?;
        self.take(length)
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N]> {
        Ok(*self.take(N)?.first_chunk().ok_or(SHORT)?)
    }

    fn take(&mut self, length: usize) -> Result<&'a [u8]> {
        Ok(self.rest.split_off(..length).ok_or(SHORT)?)
    }
}

pub(super) fn encode(datum: &Datum<'_>, out: &mut Vec<u8>) -> Result {
    let (value, is_streamed) = match &datum.value {
        Value::Streamed(value) => (&**value, true),
        value => (value, false),
    };
    match (value, &datum.of.kind) {
        (Value::Null | Value::Streamed(_), _) => {}
        (Value::Boolean(value), _) => out.push(u8::from(*value)),
        (Value::Integer(value), _) => zigzag::write(*value, out),
        (Value::Float(value), _) => out.extend(value.to_le_bytes()),
        (Value::Double(value), _) => out.extend(value.to_le_bytes()),
        (Value::Bytes(bytes), Kind::Fixed(size)) if bytes.len() != *size => {
            return Err(format!("`{}` must have {size} bytes", datum.of.label()).into());
        }
        (Value::Bytes(bytes), Kind::Fixed(_)) => out.extend_from_slice(bytes),
        (Value::Bytes(bytes), _) => encode_bytes(bytes, out),
        (Value::Text(text), Kind::Enum { symbols, .. }) => {
            let index = symbols.iter().position(|symbol| symbol == text);
            encode_length(index.ok_or("the enum has no such symbol")?, out);
        }
        (Value::Text(text), _) => encode_bytes(text.as_bytes(), out),
        (Value::Array(items), _) => encode_blocks(items, is_streamed, out, encode)?,
        (Value::Map(entries), _) => encode_blocks(entries, is_streamed, out, |(key, value), out| {
            encode_bytes(key.as_bytes(), out);
            encode(value, out)
        })?,
        (Value::Union(index, value), _) => {
            encode_length(*index, out);
            encode(value, out)?;
        }
        (Value::Record(values), _) => values.iter().try_for_each(|value| encode(value, out))?,
    }
    Ok(())
}

fn encode_blocks<T>(
    items: &[T],
    is_streamed: bool,
    out: &mut Vec<u8>,
    item: impl Fn(&T, &mut Vec<u8>) -> Result,
) -> Result {
    if is_streamed {
        let (mut block, mut count) = (Vec::new(), 0);
        for (index, value) in items.iter().enumerate() {
            item(value, &mut block)?;
            count += 1;
            if block.len() >= BLOCK_BYTES || index + 1 == items.len() {
                zigzag::write(-std::mem::take::<i64>(&mut count), out);
                encode_bytes(&std::mem::take(&mut block), out);
            }
        }
    } else if !items.is_empty() {
        encode_length(items.len(), out);
        items.iter().try_for_each(|value| item(value, out))?;
    }
    out.push(0);
    Ok(())
}

pub(super) fn encode_bytes(bytes: &[u8], out: &mut Vec<u8>) {
    encode_length(bytes.len(), out);
    out.extend_from_slice(bytes);
}

pub(super) fn encode_length(length: usize, out: &mut Vec<u8>) {
    zigzag::write(length as i64, out);
}
