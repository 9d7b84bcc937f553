//! Reads a symbol or a union branch as an enum variant.

use serde::de::value::StrDeserializer;
use serde::de::{DeserializeSeed, Deserializer, EnumAccess, VariantAccess, Visitor};

use super::Reader;
use crate::avro::Name;
use crate::avro::datum::{Datum, Error, Result, Value};
use crate::avro::schema::{Kind, NULL};
use crate::avro::variants::named_variant;

static NOTHING: Datum<'static> = Datum {
    of: &NULL,
    value: Value::Null,
};

/// The name of a variant, and its content.
pub(super) struct Variant<'r, 'a>(&'r str, Reader<'r, 'a>);

impl<'r, 'a> Reader<'r, 'a> {
    pub(super) fn variant(self, name: Name, variants: &'static [Name]) -> Result<Variant<'r, 'a>> {
        let (of, value) = (self.datum.of, &self.datum.value);
        let label = of.label().escape_debug();
        let content = Reader { union: None, ..self }.unwrapped()?;
        let symbol = |text: &'r str| {
            let variant = match of.kind {
                Kind::Enum { .. } => self.mapping.variant_of_symbol(of, text, name, variants)?,
                _ => text,
            };
            Ok(Variant(variant, Reader::new(&NOTHING, self.mapping)))
        };
        if let Some(union) = self.union.filter(|union| union.is_choice(self.mapping.schema)) {
            return match (self.mapping.variant(union, of, name, variants)?, value) {
                (Some(variant), _) => Ok(Variant(variant, content)),
                (None, Value::Text(text))
                    if matches!(of.kind, Kind::Enum { .. }) && of.name_distance(name).is_some() =>
                {
                    symbol(text)
                }
                _ => Err(format!(
                    "the enum has no variant for the union branch `{label}`; add one, or use `#[serde(rename)]`"
                )
                .into()),
            };
        }
        match (value, named_variant(of, variants).filter(|_| of.is_named())) {
            (Value::Text(text), named) if named.is_none() || variants.contains(&&**text) => symbol(text),
            (_, Some(named)) => Ok(Variant(named, content)),
            (Value::Record(values), None) => match (self.fields().fields, values.first().map(|first| &first.value)) {
                // The layout of `apache_avro::to_value`: the variant's name, then its content.
                ([first, ..], Some(Value::Text(name))) if first.name == "type" => Ok(Variant(
                    name,
                    Reader::new(values.get(1).unwrap_or(&NOTHING), self.mapping),
                )),
                _ => Err(format!("the enum has no variant for the record `{label}`").into()),
            },
            _ => Err(format!("expected an enum, found `{label}`").into()),
        }
    }
}

impl<'de> EnumAccess<'de> for Variant<'_, '_> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self)> {
        Ok((seed.deserialize(StrDeserializer::<Error>::new(self.0))?, self))
    }
}

impl<'de> VariantAccess<'de> for Variant<'_, '_> {
    type Error = Error;

    fn unit_variant(self) -> Result {
        serde::Deserialize::deserialize(self.1)
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value> {
        let Variant(name, content) = self;
        match (content.datum.of.wrapped(name), content.fields().values) {
            (Some(_), [only]) => seed.deserialize(Reader::new(only, content.mapping)),
            _ => seed.deserialize(content),
        }
    }

    fn tuple_variant<V: Visitor<'de>>(self, _length: usize, visitor: V) -> Result<V::Value> {
        self.1.deserialize_seq(visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, fields: &'static [Name], visitor: V) -> Result<V::Value> {
        self.1.deserialize_struct("variant", fields, visitor)
    }
}
