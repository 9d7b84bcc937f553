//! Finds out what an enum variant contains, by starting to deserialize it.

use std::cell::Cell;

use serde::de::value::StrDeserializer;
use serde::de::{DeserializeSeed, Deserializer, EnumAccess, VariantAccess, Visitor};

use super::Name;
use super::datum::{Error, Result};

/// The content of a variant.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Content {
    Unit,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    Text,
    Sequence,
    Map,
    Enum(Name),
    Struct(Name, &'static [Name]),
    /// A type that accepts several Avro types.
    Any,
    /// Anything else, such as a tuple or a struct variant.
    #[default]
    Other,
}

/// A deserializer that selects a variant, records its content and then fails.
#[derive(Clone, Copy)]
pub(super) struct Probe<'p> {
    pub(super) variant: Name,
    pub(super) found: &'p Cell<Content>,
}

impl Probe<'_> {
    fn stop<T>(self, content: Content) -> Result<T> {
        self.found.set(content);
        Err(String::new().into())
    }
}

impl<'de> EnumAccess<'de> for Probe<'_> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self)> {
        Ok((seed.deserialize(StrDeserializer::<Error>::new(self.variant))?, self))
    }
}

macro_rules! contents {
    ($($($method:ident($($argument:ident: $type:ty),*))* => $content:expr;)*) => {$($(
        fn $method<V: Visitor<'de>>(self, $($argument: $type,)* _: V) -> Result<V::Value> {
            self.stop($content)
        }
    )*)*};
}

impl<'de> VariantAccess<'de> for Probe<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result {
        self.stop(Content::Unit)
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value> {
        seed.deserialize(self)
    }

    contents! { tuple_variant(_length: usize) struct_variant(_fields: &'static [Name]) => Content::Other; }
}

impl<'de> Deserializer<'de> for Probe<'_> {
    type Error = Error;

    contents! {
        deserialize_unit() => Content::Unit;
        deserialize_bool() => Content::Boolean;
        deserialize_i8() deserialize_i16() deserialize_i32() deserialize_u8() deserialize_u16() => Content::Int;
        deserialize_i64() deserialize_u32() => Content::Long;
        deserialize_f32() => Content::Float;
        deserialize_f64() => Content::Double;
        deserialize_bytes() deserialize_byte_buf() deserialize_u64() deserialize_i128() deserialize_u128()
            => Content::Bytes;
        deserialize_char() deserialize_str() deserialize_string() deserialize_identifier() => Content::Text;
        deserialize_seq() => Content::Sequence;
        deserialize_map() => Content::Map;
        deserialize_enum(name: Name, _variants: &'static [Name]) => Content::Enum(name);
        deserialize_struct(name: Name, fields: &'static [Name]) => Content::Struct(name, fields);
        deserialize_any() deserialize_ignored_any() => Content::Any;
        deserialize_option() deserialize_unit_struct(_name: Name) deserialize_newtype_struct(_name: Name)
            deserialize_tuple(_length: usize) deserialize_tuple_struct(_name: Name, _length: usize) => Content::Other;
    }

    fn is_human_readable(&self) -> bool {
        super::is_human_readable()
    }
}
