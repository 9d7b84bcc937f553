//! A deserializer adapter that limits nesting, or reads non-finite floats from their JSON strings.
//!
//! Recursive types are read by recursion. postcard does not limit the depth, nor does rmp-serde for enums, so a few
//! kilobytes could overflow the stack. No handler can catch that, and it would recur after every restart.

use std::cell::Cell;
use std::fmt;

use ::serde::de::{
    Deserialize, DeserializeSeed, Deserializer, EnumAccess, Error, MapAccess, SeqAccess, Unexpected, VariantAccess,
    Visitor,
};

use super::shapes::{self, Survey};
use crate::serde::SerdeError;
use crate::serde::json_value::non_finite_name;
use crate::serde::primitives::convert_error;

/// Reads a value of at most `levels` levels.
///
/// # Errors
/// Fails if the value is deeper, or with what `explain` returns for an error of the format.
pub fn read_limited<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
    from: D,
    levels: usize,
    explain: impl FnOnce(D::Error) -> SerdeError,
) -> Result<T, SerdeError> {
    let exceeded = &Cell::new(false);
    T::deserialize(Limited(from, Room::new(levels, exceeded))).map_err(|error| match exceeded.get() {
        true => convert_error::<T>(format!("the value is nested deeper than {levels} levels")),
        false => explain(error),
    })
}

/// A value whose collections do not preallocate for the lengths that the bytes claim, which could take 1 MiB per level.
/// For ciborium, which tracks the depth itself and does not expose its deserializer.
pub struct Unreserved<T>(pub T);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Unreserved<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        T::deserialize(Limited(from, Room::new(usize::MAX, &Cell::new(false)))).map(Unreserved)
    }
}

/// A JSON value whose floats may be the strings `NaN`, `Infinity` and `-Infinity`.
pub(in crate::serde) struct NamedFloats<T>(pub(in crate::serde) T);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for NamedFloats<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let exceeded = &Cell::new(false);
        T::deserialize(Limited(from, Room::new(usize::MAX, exceeded).with_named_floats(true))).map(NamedFloats)
    }
}

#[derive(Clone, Copy)]
struct Room<'a> {
    levels: usize,
    /// Stored separately from the error, because postcard's errors carry no message.
    exceeded: &'a Cell<bool>,
    named_floats: bool,
    is_surveyed: bool,
}

impl<'a> Room<'a> {
    fn new(levels: usize, exceeded: &'a Cell<bool>) -> Self {
        Room {
            levels,
            exceeded,
            named_floats: false,
            is_surveyed: shapes::is_surveying(),
        }
    }

    fn with_named_floats(self, named_floats: bool) -> Self {
        Room { named_floats, ..self }
    }

    #[inline]
    fn note(self, update: fn(&mut Survey)) {
        if self.is_surveyed {
            shapes::note(update);
        }
    }

    /// Returns the room for the parts of the value that `V` visits.
    fn below<'de, V: Visitor<'de>, E: Error>(self) -> Result<Self, E> {
        self.note(Survey::visit::<V, V::Value>);
        let Some(levels) = self.levels.checked_sub(1) else {
            self.exceeded.set(true);
            return Err(E::custom("nested too deeply"));
        };
        Ok(Room { levels, ..self })
    }
}

/// A wrapper for any participant in a deserialization, which also wraps the others that it encounters.
struct Limited<'a, X>(X, Room<'a>);

macro_rules! one_level_down {
    ($($method:ident($($argument:ident: $type:ty),*))*) => {$(
        fn $method<V: Visitor<'de>>(self, $($argument: $type,)* visitor: V) -> Result<V::Value, Self::Error> {
            self.0.$method($($argument,)* Limited(visitor, self.1.below::<V, Self::Error>()?))
        }
    )*};
}

macro_rules! floats {
    ($($method:ident, $is_f32:literal;)*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Self::Error> {
            match self.1.named_floats {
                true => self.0.deserialize_any(FloatOrName { visitor, is_f32: $is_f32 }),
                false => self.0.$method(Limited(visitor, self.1.below::<V, Self::Error>()?)),
            }
        }
    )*};
}

type Names = &'static [&'static str];

impl<'de, X: Deserializer<'de>> Deserializer<'de> for Limited<'_, X> {
    type Error = X::Error;

    one_level_down! {
        deserialize_any() deserialize_ignored_any() deserialize_identifier() deserialize_bool() deserialize_char()
        deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i64() deserialize_i128()
        deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u64() deserialize_u128()
        deserialize_str() deserialize_string() deserialize_bytes() deserialize_byte_buf()
        deserialize_option() deserialize_unit() deserialize_seq() deserialize_map() deserialize_tuple(length: usize)
        deserialize_unit_struct(name: &'static str)
        deserialize_tuple_struct(name: &'static str, length: usize)
        deserialize_struct(name: &'static str, fields: Names) deserialize_enum(name: &'static str, variants: Names)
    }

    floats! { deserialize_f32, true; deserialize_f64, false; }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, name: &'static str, visitor: V) -> Result<V::Value, X::Error> {
        self.1.note(Survey::visit_newtype);
        let room = self.1.below::<V, X::Error>()?;
        self.0.deserialize_newtype_struct(name, Limited(visitor, room))
    }

    fn is_human_readable(&self) -> bool {
        self.0.is_human_readable()
    }
}

struct FloatOrName<V> {
    visitor: V,
    is_f32: bool,
}

impl<'de, V: Visitor<'de>> Visitor<'de> for FloatOrName<V> {
    type Value = V::Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.visitor.expecting(f)
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<V::Value, E> {
        self.visitor.visit_i64(value)
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<V::Value, E> {
        self.visitor.visit_u64(value)
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<V::Value, E> {
        // Convert through the decimal string, because a cast would round a second time.
        match self.is_f32.then(|| value.to_string().parse()) {
            Some(Ok(narrow)) => self.visitor.visit_f32(narrow),
            _ => self.visitor.visit_f64(value),
        }
    }

    fn visit_str<E: Error>(self, name: &str) -> Result<V::Value, E> {
        let mut values = [f64::NAN, f64::INFINITY, f64::NEG_INFINITY].into_iter();
        match values.find(|value| non_finite_name(*value) == name) {
            Some(value) => self.visitor.visit_f64(value),
            None => Err(E::invalid_type(Unexpected::Str(name), &self)),
        }
    }
}

macro_rules! leaves {
    ($($method:ident($($value:ident: $type:ty)?))*) => {$(
        fn $method<E: Error>(self $(, $value: $type)?) -> Result<X::Value, E> {
            $(let $value = self.noted($value);)?
            self.0.$method($($value)?)
        }
    )*};
}

macro_rules! branches {
    ($($method:ident($access:ident))*) => {$(
        fn $method<A: $access<'de>>(self, inner: A) -> Result<X::Value, A::Error> {
            self.0.$method(Limited(inner, self.1))
        }
    )*};
}

impl<'de, X: Visitor<'de>> Limited<'_, X> {
    fn noted<S>(&self, scalar: S) -> S {
        self.1.note(Survey::read_scalar::<X::Value>);
        scalar
    }
}

impl<'de, X: Visitor<'de>> Visitor<'de> for Limited<'_, X> {
    type Value = X::Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.expecting(f)
    }

    leaves! {
        visit_none() visit_unit() visit_bool(v: bool) visit_char(v: char) visit_f32(v: f32) visit_f64(v: f64)
        visit_i8(v: i8) visit_i16(v: i16) visit_i32(v: i32) visit_i64(v: i64) visit_i128(v: i128)
        visit_u8(v: u8) visit_u16(v: u16) visit_u32(v: u32) visit_u64(v: u64) visit_u128(v: u128)
        visit_str(v: &str) visit_borrowed_str(v: &'de str) visit_string(v: String)
        visit_bytes(v: &[u8]) visit_borrowed_bytes(v: &'de [u8]) visit_byte_buf(v: Vec<u8>)
    }

    branches! {
        visit_some(Deserializer) visit_newtype_struct(Deserializer) visit_seq(SeqAccess) visit_map(MapAccess)
        visit_enum(EnumAccess)
    }
}

impl<'de, X: DeserializeSeed<'de>> DeserializeSeed<'de> for Limited<'_, X> {
    type Value = X::Value;

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<X::Value, D::Error> {
        self.1.note(Survey::declare::<X::Value>);
        self.0.deserialize(Limited(from, self.1))
    }
}

// Neither this nor the map forwards its `size_hint`, because it is untrusted and collections would preallocate for it.
impl<'de, X: SeqAccess<'de>> SeqAccess<'de> for Limited<'_, X> {
    type Error = X::Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, X::Error> {
        self.0.next_element_seed(Limited(seed, self.1))
    }
}

impl<'de, X: MapAccess<'de>> MapAccess<'de> for Limited<'_, X> {
    type Error = X::Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, X::Error> {
        // JSON keys are strings even when they are finite numbers.
        self.0.next_key_seed(Limited(seed, self.1.with_named_floats(false)))
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, X::Error> {
        self.0.next_value_seed(Limited(seed, self.1))
    }
}

impl<'a, 'de, X: EnumAccess<'de>> EnumAccess<'de> for Limited<'a, X> {
    type Error = X::Error;
    type Variant = Limited<'a, X::Variant>;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self::Variant), X::Error> {
        let (name, variant) = self.0.variant_seed(Limited(seed, self.1))?;
        Ok((name, Limited(variant, self.1)))
    }
}

impl<'de, X: VariantAccess<'de>> VariantAccess<'de> for Limited<'_, X> {
    type Error = X::Error;

    fn unit_variant(self) -> Result<(), X::Error> {
        self.0.unit_variant()
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, X::Error> {
        self.0.newtype_variant_seed(Limited(seed, self.1))
    }

    one_level_down! { tuple_variant(length: usize) struct_variant(fields: Names) }
}
