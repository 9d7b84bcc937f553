//! Values that compare as serialized keys do.

use std::cmp::Reverse;
use std::fmt::{self, Formatter};

use jiff::SignedDuration;
use serde::de::{Deserialize, Deserializer, IgnoredAny, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::Order;
use crate::serde::defaults::tuples::take_field;

/// The place of a key among those of its format. As with floats, a key that contains NaN has none.
#[derive(Clone, Debug, PartialEq, PartialOrd)]
pub struct Rank(Value);

#[derive(Clone, Debug, PartialEq, PartialOrd)]
enum Value {
    Null,
    Integer(i128),
    Float(f64),
    Negative(Reverse<Magnitude>),
    Zero,
    Positive(Magnitude),
    Bytes(Vec<u8>),
    List(Vec<Value>),
}

/// The number `0.DIGITS * 10^exponent`. Neither the first nor the last digit is 0.
#[derive(Clone, Debug, PartialEq, PartialOrd)]
struct Magnitude {
    exponent: i64,
    digits: String,
}

impl Order {
    pub(super) fn rank(&self, key: &[u8]) -> Option<Rank> {
        self.value(key).map(Rank)
    }

    fn value(&self, mut key: &[u8]) -> Option<Value> {
        let text = |key| std::str::from_utf8(key).ok();
        Some(match self {
            Order::Unsigned(size) | Order::Signed(size) if key.len() != *size => return None,
            Order::Bytes | Order::Unsigned(_) => Value::Bytes(key.to_vec()),
            Order::Signed(_) => {
                let (first, rest) = key.split_first()?;
                let high = i128::from(first.cast_signed());
                Value::Integer(rest.iter().fold(high, |high, low| (high << 8) | i128::from(*low)))
            }
            Order::Float(4) => Value::Float(f32::from_be_bytes(key.try_into().ok()?).into()),
            Order::Float(_) => Value::Float(f64::from_be_bytes(key.try_into().ok()?)),
            Order::Decimal => number(text(key)?)?,
            Order::Date => {
                let (year, rest) = text(key)?.split_at_checked(1 + text(key)?.get(1..)?.find('-')?)?;
                Value::List(vec![Value::Integer(year.parse().ok()?), Value::Bytes(rest.into())])
            }
            Order::Duration => Value::Integer(text(key)?.parse::<SignedDuration>().ok()?.as_nanos()),
            Order::Json => {
                // This rejects the nesting that would overflow the stack below.
                serde_json::from_slice::<serde_json::Value>(key).ok()?;
                json(text(key)?.trim())?
            }
            Order::Tuple(fields) => {
                let mut values = Vec::new();
                for field in fields {
                    values.push(match take_field::<()>(&mut key).ok()? {
                        Some(bytes) => field.value(bytes)?,
                        None => Value::Null,
                    });
                }
                key.is_empty().then_some(Value::List(values))?
            }
            Order::Opaque | Order::Custom => return None,
        })
    }
}

/// Parses a decimal of any length, which may have an exponent.
fn number(text: &str) -> Option<Value> {
    let unsigned = text.strip_prefix('-').unwrap_or(text);
    let (mantissa, exponent) = unsigned.split_once(['e', 'E']).unwrap_or((unsigned, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let all = [whole, fraction].concat();
    if all.is_empty() || !all.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let significant = all.trim_start_matches('0');
    let shift = i64::try_from(significant.len()).ok()? - i64::try_from(fraction.len()).ok()?;
    let magnitude = Magnitude {
        exponent: exponent.parse::<i64>().ok()?.checked_add(shift)?,
        digits: significant.trim_end_matches('0').to_owned(),
    };
    Some(match (significant.is_empty(), text.starts_with('-')) {
        (true, _) => Value::Zero,
        (false, true) => Value::Negative(Reverse(magnitude)),
        (false, false) => Value::Positive(magnitude),
    })
}

/// Arrays compare by element, and objects by the values of their fields, in the order in which a struct writes them.
fn json(text: &str) -> Option<Value> {
    let parts = match text.chars().next()? {
        'n' => return Some(Value::Null),
        't' | 'f' => return Some(Value::Integer(i128::from(text == "true"))),
        '"' => return Some(Value::Bytes(serde_json::from_str::<String>(text).ok()?.into_bytes())),
        '[' => serde_json::from_str::<Vec<&RawValue>>(text).ok()?,
        '{' => serde_json::from_str::<FieldValues<'_>>(text).ok()?.0,
        _ => return number(text),
    };
    let values: Option<_> = parts.into_iter().map(|part| json(part.get())).collect();
    values.map(Value::List)
}

/// The values of an object's fields, as written. A map would sort them by name.
#[derive(Default)]
struct FieldValues<'a>(Vec<&'a RawValue>);

impl<'a> Deserialize<'a> for FieldValues<'a> {
    fn deserialize<D: Deserializer<'a>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(FieldValues::default())
    }
}

impl<'a> Visitor<'a> for FieldValues<'a> {
    type Value = Self;

    fn expecting(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'a>>(mut self, mut fields: A) -> Result<Self, A::Error> {
        while let Some((IgnoredAny, value)) = fields.next_entry()? {
            self.0.push(value);
        }
        Ok(self)
    }
}
