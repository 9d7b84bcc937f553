//! Converts a datum to a Rust value.

mod enums;

use std::any::type_name;

use serde::de::value::{MapDeserializer, SeqDeserializer, StrDeserializer};
use serde::de::{DeserializeOwned, DeserializeSeed, Deserializer, IntoDeserializer, MapAccess, Visitor};
use streams_core::serde::round_trip::{Unreserved, float_value};

use super::Name;
use super::datum::{Datum, Error, Result, Value, deeper};
use super::mapping::{Mapping, Union};
use super::schema::{Field, Kind, Logical, Type};

pub(super) fn from_datum<T: DeserializeOwned>(datum: &Datum<'_>, mapping: Mapping<'_>) -> Result<T> {
    let replay = &|mapping: &Mapping<'_>| drop(T::deserialize(Reader::new(datum, mapping)));
    let mapping = &Mapping { replay, ..mapping };
    match mapping.written {
        // Through this adapter, the check of a write sees whether the type converts its values.
        Some(_) => serde::Deserialize::deserialize(Reader::new(datum, mapping)).map(|Unreserved(value)| value),
        None => T::deserialize(Reader::new(datum, mapping)),
    }
}

#[derive(Clone, Copy)]
struct Reader<'r, 'a> {
    /// The value, never a union.
    datum: &'r Datum<'a>,
    /// The union that it came from, until an enum has selected a variant for it.
    union: Option<Union<'a>>,
    mapping: &'r Mapping<'a>,
    /// The number of options and newtypes around it, which a recursive type could stack without end.
    wrappers: usize,
}

impl<'r, 'a> Reader<'r, 'a> {
    fn new(datum: &'r Datum<'a>, mapping: &'r Mapping<'a>) -> Self {
        let (of, in_option) = (datum.of, false);
        let (datum, union) = match &datum.value {
            Value::Union(_, inner) => (&**inner, Some(Union { of, in_option })),
            _ => (datum, None),
        };
        Reader {
            datum,
            union,
            mapping,
            wrappers: 0,
        }
    }

    fn unwrapped(self) -> Result<Self> {
        let wrappers = deeper(self.wrappers)?;
        Ok(Reader { wrappers, ..self })
    }

    fn is_null(self) -> bool {
        matches!(self.datum.value, Value::Null)
    }

    fn items<'de, V: Visitor<'de>>(self, items: &'r [Datum<'a>], visitor: V) -> Result<V::Value> {
        SeqDeserializer::new(items.iter().map(|item| Reader::new(item, self.mapping))).deserialize_any(visitor)
    }

    fn fields(self) -> Fields<'r, 'a> {
        let (fields, values) = match (&self.datum.of.kind, &self.datum.value) {
            (Kind::Record(fields), Value::Record(values)) => (&fields[..], &values[..]),
            _ => (&[][..], &[][..]),
        };
        let mut first_fields = self.mapping.first_fields.iter();
        let start = first_fields.find_map(|first| fields.iter().position(|field| std::ptr::eq(field, *first)));
        Fields {
            fields: fields.get(start.unwrap_or(0)..).unwrap_or_default(),
            values: values.get(start.unwrap_or(0)..).unwrap_or_default(),
            mapping: self.mapping,
        }
    }

    /// Reads an integer, which may be a decimal without decimal places.
    fn integer<'de, V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let Some(number) = self.datum.decimal()? else {
            return self.deserialize_any(visitor);
        };
        if number.fractional_digit_count() > 0 {
            return Err("a decimal with decimal places is not an integer; read it as a `BigDecimal`".into());
        }
        let number: i128 = number
            .to_plain_string()
            .parse()
            .map_err(|_| "the decimal is out of range")?;
        match (i64::try_from(number), u64::try_from(number)) {
            (Ok(number), _) => visitor.visit_i64(number),
            (_, Ok(number)) => visitor.visit_u64(number),
            _ => visitor.visit_i128(number),
        }
    }

    /// Fails if this branch of a union would be read as a struct that is named after another branch.
    fn check_struct(self, name: Name) -> Result {
        let of = self.datum.of;
        let mut branches = self
            .union
            .iter()
            .flat_map(|union| self.mapping.schema.branches(union.of));
        let is_meant = |other: &Type| other.is_named() && other.name_distance(name).is_some();
        if of.is_named() && !is_meant(of) && branches.any(is_meant) {
            let label = of.label().escape_debug();
            let remedy = "use an enum whose variants are named after the branches";
            return Err(format!("the union branch `{label}` would be read as `{name}`; {remedy}").into());
        }
        Ok(())
    }
}

macro_rules! forward {
    ($($method:ident($($argument:ty),*) => $target:ident;)*) => {$(
        fn $method<V: Visitor<'de>>(self, $(_: $argument,)* visitor: V) -> Result<V::Value> {
            self.$target(visitor)
        }
    )*};
}

/// The integers that are wider than a `long` are little-endian `fixed` values.
macro_rules! wide_integers {
    ($($method:ident => $visit:ident($type:ty);)*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
            match (&self.datum.value, &self.datum.of.kind, self.datum.of.logical) {
                (Value::Bytes(bytes), Kind::Fixed(_), Logical::None) => {
                    let bytes = (**bytes).try_into().map_err(|_| "the fixed type has another size than the integer")?;
                    visitor.$visit(<$type>::from_le_bytes(bytes))
                }
                _ => self.integer(visitor),
            }
        }
    )*};
}

impl<'de> Deserializer<'de> for Reader<'_, '_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        // For `flatten` and tagged enums, serde buffers the value before it knows the field's type. Stored fields of
        // bytes must not receive a decimal's text.
        if let (Value::Bytes(bytes), true) = (&self.datum.value, self.datum.of.is_decimal())
            && self.mapping.is_own_schema()
            && type_name::<V::Value>().contains("::content::Content")
        {
            return visitor.visit_bytes(bytes);
        }
        match (self.datum.decimal()?, self.datum.uuid()) {
            (Some(number), _) => return visitor.visit_string(number.to_plain_string()),
            (_, Some(uuid)) => return visitor.visit_string(uuid.to_string()),
            _ => {}
        }
        // `serde_json::Value` rejects bytes, and turns NaN and the infinities into null.
        let is_json = || type_name::<V::Value>() == type_name::<serde_json::Value>();
        let as_json = |value: f64, visitor: V| {
            float_value(value)
                .deserialize_any(visitor)
                .map_err(serde::de::Error::custom)
        };
        match &self.datum.value {
            Value::Null => visitor.visit_unit(),
            Value::Boolean(value) => visitor.visit_bool(*value),
            Value::Integer(value) if matches!(self.datum.of.kind, Kind::Int) => visitor.visit_i32(*value as i32),
            Value::Integer(value) => visitor.visit_i64(*value),
            Value::Float(value) if !value.is_finite() && is_json() => as_json((*value).into(), visitor),
            Value::Double(value) if !value.is_finite() && is_json() => as_json(*value, visitor),
            Value::Float(value) => visitor.visit_f32(*value),
            Value::Double(value) => visitor.visit_f64(*value),
            Value::Bytes(_) if is_json() => self.deserialize_seq(visitor),
            Value::Bytes(bytes) => visitor.visit_bytes(bytes),
            Value::Text(text) => visitor.visit_str(text),
            Value::Array(items) => self.items(items, visitor),
            Value::Map(entries) => {
                let entries = entries
                    .iter()
                    .map(|(key, value)| (&**key, Reader::new(value, self.mapping)));
                MapDeserializer::new(entries).deserialize_any(visitor)
            }
            Value::Record(_) => visitor.visit_map(self.fields()),
            Value::Union(..) | Value::Streamed(_) => Err("a union contains a union".into()),
        }
    }

    forward! {
        deserialize_bool() => deserialize_any;
        deserialize_i8() => integer; deserialize_i16() => integer; deserialize_i32() => integer;
        deserialize_i64() => integer; deserialize_u8() => integer; deserialize_u16() => integer;
        deserialize_u32() => integer; deserialize_f32() => deserialize_f64;
        deserialize_char() => deserialize_str; deserialize_string() => deserialize_str;
        deserialize_identifier() => deserialize_str; deserialize_byte_buf() => deserialize_bytes;
        deserialize_unit_struct(Name) => deserialize_unit; deserialize_tuple_struct(Name, usize) => deserialize_seq;
    }

    wide_integers! {
        deserialize_u64 => visit_u64(u64); deserialize_i128 => visit_i128(i128); deserialize_u128 => visit_u128(u128);
    }

    fn deserialize_f64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match self.datum.decimal()?.is_some() {
            true => Err("a float cannot hold a decimal exactly; read it as a `BigDecimal`".into()),
            false => self.deserialize_any(visitor),
        }
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match (&self.datum.value, self.datum.of.logical) {
            (Value::Bytes(bytes), Logical::None) => {
                visitor.visit_str(str::from_utf8(bytes).map_err(|_| "the bytes are not UTF-8")?)
            }
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_bytes<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match (self.datum.uuid(), &self.datum.value) {
            (Some(uuid), _) => visitor.visit_bytes(uuid.as_bytes()),
            (_, Value::Bytes(bytes)) => visitor.visit_bytes(bytes),
            (_, Value::Text(text)) => visitor.visit_bytes(text.as_bytes()),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let union = self.union.map(|union| Union {
            in_option: true,
            ..union
        });
        match self.is_null() {
            true => visitor.visit_none(),
            false => visitor.visit_some(Reader { union, ..self }.unwrapped()?),
        }
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match &self.datum.value {
            Value::Record(fields) if fields.is_empty() => visitor.visit_unit(),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, name: Name, visitor: V) -> Result<V::Value> {
        if let Value::Record(values) = &self.datum.value
            && let [only] = values.as_slice()
            && self.mapping.is_own_schema()
            && self.datum.of.label() == name
        {
            return visitor.visit_newtype_struct(Reader::new(only, self.mapping));
        }
        visitor.visit_newtype_struct(self.unwrapped()?)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match &self.datum.value {
            Value::Bytes(bytes) => SeqDeserializer::new(bytes.iter().copied()).deserialize_any(visitor),
            Value::Record(values) => self.items(values, visitor),
            Value::Null => self.items(&[], visitor),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value> {
        // A tuple of one item is just that item, unless the item cannot be this array, record or byte string.
        let wanted = type_name::<V::Value>();
        let is_sequence = match self.datum.value {
            Value::Array(_) => !wanted.starts_with('(') || !wanted.contains('<'),
            Value::Record(_) => !wanted.contains("::"),
            Value::Bytes(_) => wanted == "[u8; 1]",
            _ => false,
        };
        match length != 1 || is_sequence {
            true => self.deserialize_seq(visitor),
            false => SeqDeserializer::new(std::iter::once(self.unwrapped()?)).deserialize_any(visitor),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match self.datum.value {
            Value::Record(_) => visitor.visit_map(self.fields()),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_struct<V: Visitor<'de>>(self, name: Name, _: &'static [Name], visitor: V) -> Result<V::Value> {
        self.check_struct(name)?;
        match &self.datum.value {
            Value::Null | Value::Record(_) => visitor.visit_map(self.fields()),
            // A derived struct would take the items as its fields.
            Value::Array(_) => Err(format!("expected struct {name}, found an array").into()),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_enum<V: Visitor<'de>>(self, name: Name, variants: &'static [Name], visitor: V) -> Result<V::Value> {
        match self.union.and_then(|union| self.mapping.probe_of(union, variants)) {
            Some(probe) => visitor.visit_enum(probe),
            None => visitor.visit_enum(self.variant(name, variants)?),
        }
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_unit()
    }

    fn is_human_readable(&self) -> bool {
        super::is_human_readable()
    }
}

impl IntoDeserializer<'_, Error> for Reader<'_, '_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

/// The fields of a record that have not been read yet.
struct Fields<'r, 'a> {
    fields: &'a [Field],
    values: &'r [Datum<'a>],
    mapping: &'r Mapping<'a>,
}

impl<'de> MapAccess<'de> for Fields<'_, '_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>> {
        let name = self.fields.first().map(|field| StrDeserializer::new(&field.name));
        name.map(|name| seed.deserialize(name)).transpose()
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value> {
        let next = self.fields.split_off_first().zip(self.values.split_off_first());
        let (field, value) = next.ok_or("the record has no more fields")?;
        let value = seed.deserialize(Reader::new(value, self.mapping));
        value.map_err(|error| error.in_field(&field.name))
    }
}
