//! Writes the usual values straight to their bytes, which are those of the datum that [`Writer`] would build.
//!
//! It accepts no value whose Avro type depends on its content, and none that the decoder limits. So whether a value can be read
//! back follows from its shape.

use serde::ser::{Impossible, SerializeMap, SerializeSeq, SerializeStruct, SerializeStructVariant};
use serde::{Serialize, Serializer};

use super::{Target, Writer};
use crate::avro::Name;
use crate::avro::datum::{Datum, Error, Value};
use crate::avro::mapping::Mapping;
use crate::avro::schema::{Field, Kind, STRING, Type};
use crate::avro::wire::{encode, encode_bytes, encode_length};
use crate::zigzag;

/// Appends `value` to `out`, or a part of it if this fails.
pub(in crate::avro) fn write_directly(value: &impl Serialize, mapping: &Mapping<'_>, out: &mut Vec<u8>) -> Result {
    let writer = Writer::new(mapping.schema.root(), mapping);
    value.serialize(Direct { writer, out })
}

/// The value needs a datum, or is invalid.
#[derive(Debug, thiserror::Error)]
#[error("the value cannot be written directly")]
pub(in crate::avro) struct Unusual;

type Result<T = ()> = std::result::Result<T, Unusual>;

impl serde::ser::Error for Unusual {
    fn custom<T>(_: T) -> Self {
        Unusual
    }
}

impl From<Error> for Unusual {
    fn from(_: Error) -> Self {
        Unusual
    }
}

struct Direct<'w, 'a> {
    writer: Writer<'w, 'a>,
    out: &'w mut Vec<u8>,
}

impl<'w, 'a> Direct<'w, 'a> {
    /// Writes the index of a union's branch, and returns the target's type.
    #[inline]
    fn enter(&mut self, target: Target<'a>) -> &'a Type {
        if let Some((_, index)) = target.union {
            encode_length(index, self.out);
        }
        target.of
    }

    /// Enters the first target that `fits`.
    #[inline]
    fn select(&mut self, fits: impl Fn(&Kind) -> bool) -> Result<&'a Type> {
        if fits(&self.writer.of.kind) {
            return Ok(self.writer.of);
        }
        let target = self.writer.targets().find(|target| fits(&target.of.kind));
        Ok(self.enter(target.ok_or(Unusual)?))
    }

    #[inline]
    fn part<T: Serialize + ?Sized>(&mut self, of: &'a Type, value: &T) -> Result {
        let writer = Writer::new(of, self.writer.mapping);
        value.serialize(Direct { writer, out: self.out })
    }

    fn record(mut self, target: Target<'a>) -> Result<Record<'w, 'a>> {
        let Kind::Record(rest) = &self.enter(target).kind else {
            return Err(Unusual);
        };
        Ok(Record {
            start: self.out.len(),
            direct: self,
            rest,
        })
    }

    /// Starts the only block of an array or a map.
    fn block(mut self, length: Option<usize>, fits: impl Fn(&Kind) -> bool) -> Result<Block<'w, 'a>> {
        let (Kind::Array(id) | Kind::Map(id), Some(left)) = (&self.select(fits)?.kind, length) else {
            return Err(Unusual);
        };
        if left > 0 {
            encode_length(left, self.out);
        }
        Ok(Block {
            of: self.writer.mapping.schema.get(*id),
            direct: self,
            left,
        })
    }
}

macro_rules! widened {
    ($($method:ident($type:ty) => $target:ident;)*) => {$(
        #[inline]
        fn $method(self, value: $type) -> Result {
            self.$target(value.into())
        }
    )*};
}

macro_rules! unusual {
    ($($method:ident($($argument:ty),*) -> $result:ty;)*) => {$(
        fn $method(self, $(_: $argument),*) -> Result<$result> {
            Err(Unusual)
        }
    )*};
}

type Never = Impossible<(), Unusual>;

impl<'w, 'a> Serializer for Direct<'w, 'a> {
    type Ok = ();
    type Error = Unusual;
    type SerializeSeq = Block<'w, 'a>;
    type SerializeTuple = Never;
    type SerializeTupleStruct = Never;
    type SerializeTupleVariant = Never;
    type SerializeMap = Block<'w, 'a>;
    type SerializeStruct = Record<'w, 'a>;
    type SerializeStructVariant = Record<'w, 'a>;

    widened! {
        serialize_i8(i8) => serialize_i32; serialize_i16(i16) => serialize_i32; serialize_u8(u8) => serialize_i32;
        serialize_u16(u16) => serialize_i32; serialize_u32(u32) => serialize_i64;
    }

    unusual! {
        serialize_i128(i128) -> (); serialize_u128(u128) -> (); serialize_char(char) -> ();
        serialize_unit_struct(Name) -> (); serialize_tuple(usize) -> Never; serialize_tuple_struct(Name, usize) -> Never;
        serialize_tuple_variant(Name, u32, Name, usize) -> Never;
    }

    fn serialize_bool(mut self, value: bool) -> Result {
        self.select(|kind| matches!(kind, Kind::Boolean))?;
        self.out.push(value.into());
        Ok(())
    }

    fn serialize_i32(mut self, value: i32) -> Result {
        if self.select(|kind| matches!(kind, Kind::Int)).is_err() {
            return self.serialize_i64(value.into());
        }
        zigzag::write(value.into(), self.out);
        Ok(())
    }

    fn serialize_i64(mut self, value: i64) -> Result {
        if self.select(|kind| matches!(kind, Kind::Long)).is_err() {
            if i32::try_from(value).is_err() || self.writer.targets().any(|target| target.of.is_decimal()) {
                return Err(Unusual);
            }
            self.select(|kind| matches!(kind, Kind::Int))?;
        }
        zigzag::write(value, self.out);
        Ok(())
    }

    fn serialize_u64(self, value: u64) -> Result {
        let mut targets = self.writer.targets();
        match i64::try_from(value) {
            Ok(value) if !targets.any(|target| target.of.is_named()) => self.serialize_i64(value),
            _ => Err(Unusual),
        }
    }

    fn serialize_f32(mut self, value: f32) -> Result {
        self.select(|kind| matches!(kind, Kind::Float))?;
        self.out.extend(value.to_le_bytes());
        Ok(())
    }

    fn serialize_f64(mut self, value: f64) -> Result {
        self.select(|kind| matches!(kind, Kind::Double))?;
        self.out.extend(value.to_le_bytes());
        Ok(())
    }

    fn serialize_str(mut self, text: &str) -> Result {
        self.select(|kind| matches!(kind, Kind::String))?;
        encode_bytes(text.as_bytes(), self.out);
        Ok(())
    }

    fn serialize_bytes(self, bytes: &[u8]) -> Result {
        Ok(encode(&self.writer.serialize_bytes(bytes)?, self.out)?)
    }

    fn serialize_none(self) -> Result {
        self.serialize_unit()
    }

    fn serialize_some<T: Serialize + ?Sized>(mut self, value: &T) -> Result {
        self.writer.in_option = true;
        value.serialize(self)
    }

    fn serialize_unit(mut self) -> Result {
        self.select(|kind| matches!(kind, Kind::Null)).map(drop)
    }

    fn serialize_unit_variant(self, name: Name, index: u32, variant: Name) -> Result {
        Ok(encode(&self.writer.unit_variant(name, index, variant)?, self.out)?)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: Name, value: &T) -> Result {
        let mut targets = self.writer.targets();
        if targets.any(|target| target.of.is_named() && target.of.label() == name) {
            return Err(Unusual);
        }
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        mut self,
        name: Name,
        index: u32,
        variant: Name,
        value: &T,
    ) -> Result {
        let of = self.enter(self.writer.variant(name, index, variant, Ok)?);
        let Some(id) = of.wrapped(variant) else {
            return self.part(of, value);
        };
        let (of, start) = (self.writer.mapping.schema.get(id), self.out.len());
        self.part(of, value)?;
        // The decoder limits the number of records without bytes.
        (self.out.len() > start).then_some(()).ok_or(Unusual)
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<Block<'w, 'a>> {
        self.block(length, |kind| matches!(kind, Kind::Array(_)))
    }

    fn serialize_map(self, length: Option<usize>) -> Result<Block<'w, 'a>> {
        self.block(length, |kind| matches!(kind, Kind::Map(_)))
    }

    fn serialize_struct(self, name: Name, _: usize) -> Result<Record<'w, 'a>> {
        let target = self.writer.record(name)?;
        self.record(target)
    }

    fn serialize_struct_variant(self, name: Name, index: u32, variant: Name, _: usize) -> Result<Record<'w, 'a>> {
        let target = self.writer.variant(name, index, variant, Ok)?;
        self.record(target)
    }

    fn is_human_readable(&self) -> bool {
        self.writer.is_human_readable()
    }
}

/// A struct whose fields are in the schema's order.
struct Record<'w, 'a> {
    direct: Direct<'w, 'a>,
    rest: &'a [Field],
    start: usize,
}

impl<'a> Record<'_, 'a> {
    fn write_default(&mut self, field: &'a Field) -> Result {
        let datum = Datum::default_of(field, self.direct.writer.mapping.schema, 0)?;
        if may_have_empty_parts(&datum) {
            return Err(Unusual);
        }
        Ok(encode(&datum, self.direct.out)?)
    }
}

fn may_have_empty_parts(datum: &Datum<'_>) -> bool {
    match &datum.value {
        Value::Union(_, branch) => may_have_empty_parts(branch),
        Value::Array(parts) | Value::Record(parts) => !parts.is_empty(),
        Value::Map(entries) => !entries.is_empty(),
        _ => false,
    }
}

macro_rules! records {
    ($($compound:ident)*) => {$(
        impl $compound for Record<'_, '_> {
            type Ok = ();
            type Error = Unusual;

            fn serialize_field<T: Serialize + ?Sized>(&mut self, name: Name, value: &T) -> Result {
                while let Some(field) = self.rest.split_off_first() {
                    if field.name == name {
                        return self.direct.part(self.direct.writer.mapping.schema.get(field.of), value);
                    }
                    self.write_default(field)?;
                }
                Err(Unusual)
            }

            fn end(mut self) -> Result {
                while let Some(field) = self.rest.split_off_first() {
                    self.write_default(field)?;
                }
                // The decoder limits the number of records and items without bytes.
                (self.direct.out.len() > self.start).then_some(()).ok_or(Unusual)
            }
        }
    )*};
}

records! { SerializeStruct SerializeStructVariant }

/// An array or a map of a declared length.
struct Block<'w, 'a> {
    direct: Direct<'w, 'a>,
    /// The type of the items or values.
    of: &'a Type,
    left: usize,
}

impl SerializeSeq for Block<'_, '_> {
    type Ok = ();
    type Error = Unusual;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result {
        let start = self.direct.out.len();
        self.left = self.left.checked_sub(1).ok_or(Unusual)?;
        self.direct.part(self.of, value)?;
        (self.direct.out.len() > start).then_some(()).ok_or(Unusual)
    }

    fn end(self) -> Result {
        self.direct.out.push(0);
        (self.left == 0).then_some(()).ok_or(Unusual)
    }
}

impl SerializeMap for Block<'_, '_> {
    type Ok = ();
    type Error = Unusual;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result {
        self.direct.part(&STRING, key)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result {
        self.serialize_element(value)
    }

    fn end(self) -> Result {
        SerializeSeq::end(self)
    }
}
