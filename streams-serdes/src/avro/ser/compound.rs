//! Collects the parts of an array, map, record or byte string.

use std::borrow::Cow;

use serde::ser::{
    SerializeMap, SerializeSeq, SerializeStruct, SerializeStructVariant, SerializeTuple, SerializeTupleStruct,
    SerializeTupleVariant,
};
use serde::{Serialize, Serializer as _};

use super::{Target, Writer};
use crate::avro::datum::{Datum, Error, Result, Value};
use crate::avro::mapping::Mapping;
use crate::avro::schema::{Field, INT, Kind, STRING, Type};
use crate::avro::variants::fields_of;

pub(super) struct Compound<'w, 'a> {
    target: Target<'a>,
    mapping: &'w Mapping<'a>,
    /// The items of an array, or the values of a map.
    items: Vec<Datum<'a>>,
    keys: Vec<Cow<'a, str>>,
    bytes: Vec<u8>,
    /// The fields of a record, in the schema's order.
    fields: Vec<Option<Datum<'a>>>,
    is_streamed: bool,
}

impl<'w, 'a> Compound<'w, 'a> {
    pub(super) fn new(target: Target<'a>, mapping: &'w Mapping<'a>) -> Self {
        Compound {
            target,
            mapping,
            items: Vec::new(),
            keys: Vec::new(),
            bytes: Vec::new(),
            fields: fields_of(target.of).iter().map(|_| None).collect(),
            is_streamed: false,
        }
    }

    /// Sets the length that the array or map declared.
    pub(super) fn with_length(self, length: Option<usize>) -> Self {
        let is_streamed = length.is_none() && matches!(self.target.of.kind, Kind::Array(_) | Kind::Map(_));
        Compound { is_streamed, ..self }
    }

    fn write<T: Serialize + ?Sized>(&self, of: &'a Type, value: &T) -> Result<Datum<'a>> {
        value.serialize(Writer::new(of, self.mapping))
    }

    pub(super) fn push<T: Serialize + ?Sized>(&mut self, value: &T) -> Result {
        match &self.target.of.kind {
            Kind::Array(id) => self.items.push(self.write(self.mapping.schema.get(*id), value)?),
            Kind::Record(fields) => {
                let mut unset = fields.iter().zip(&self.fields).filter(|(_, value)| value.is_none());
                let (field, _) = unset
                    .next()
                    .ok_or("the tuple has more items than the record has fields")?;
                self.set(&field.name, value)?;
            }
            _ => {
                let byte = match self.write(&INT, value) {
                    Ok(Datum {
                        value: Value::Integer(number),
                        ..
                    }) => u8::try_from(number).ok(),
                    _ => None,
                };
                self.bytes.push(byte.ok_or("the items of the sequence are not bytes")?);
            }
        }
        Ok(())
    }

    fn set<T: Serialize + ?Sized>(&mut self, name: &str, value: &T) -> Result {
        let fields = fields_of(self.target.of).iter().enumerate();
        let by_alias = || fields.clone().find(|(_, field)| field.is_called(name));
        let found = fields.clone().find(|(_, field)| field.name == name).or_else(by_alias);
        let (index, field) =
            found.ok_or_else(|| format!("the Avro type `{}` lacks a field", self.target.of.label()))?;
        let datum = self.write(self.mapping.schema.get(field.of), value);
        let datum = datum.map_err(|error| error.in_field(&field.name))?;
        match self.fields.get_mut(index).and_then(|slot| slot.replace(datum)) {
            Some(_) => Err(Error::from("the field is written twice").in_field(&field.name)),
            None => Ok(()),
        }
    }

    /// Sets a field whose name comes from the Rust type, so that it can appear in an error.
    fn set_declared<T: Serialize + ?Sized>(&mut self, name: &'static str, value: &T) -> Result {
        let mut fields = fields_of(self.target.of).iter();
        match fields.any(|field| field.is_called(name)) {
            true => self.set(name, value),
            false => Err(format!("the Avro type `{}` lacks the field `{name}`", self.target.of.label()).into()),
        }
    }

    pub(super) fn finish(self) -> Result<Datum<'a>> {
        let value = match &self.target.of.kind {
            Kind::Array(_) => Value::Array(self.items),
            Kind::Map(_) => Value::Map(self.keys.into_iter().zip(self.items).collect()),
            Kind::Bytes | Kind::Fixed(_) => Value::Bytes(self.bytes.into()),
            Kind::Record(fields) => {
                let default = |field: &'a Field| {
                    Datum::default_of(field, self.mapping.schema, 0).map_err(|error| error.in_field(&field.name))
                };
                let values = fields.iter().zip(self.fields);
                let values = values.map(|(field, value)| value.map_or_else(|| default(field), Ok));
                Value::Record(values.collect::<Result<_>>()?)
            }
            _ => return Err(format!("the variant does not fit the Avro type `{}`", self.target.of.label()).into()),
        };
        Ok(self.target.datum(match self.is_streamed {
            true => Value::Streamed(value.into()),
            false => value,
        }))
    }
}

/// A tuple or a Rust array.
pub(super) enum Tuple<'w, 'a> {
    Items(Compound<'w, 'a>),
    /// One item is expected. It stands for the tuple if it fits the type.
    Single(Writer<'w, 'a>),
    Complete(Datum<'a>),
}

impl<'a> SerializeTuple for Tuple<'_, 'a> {
    type Ok = Datum<'a>;
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result {
        match self {
            Tuple::Items(items) => items.push(value),
            Tuple::Single(writer) => {
                // Stored bytes have the item in an array or a record if that fits better than a converted number.
                let unconverted = Writer {
                    converts_numbers: false,
                    ..*writer
                };
                let datum = value.serialize(unconverted).or_else(|error| {
                    let mut items = writer.serialize_tuple_struct("", 1).map_err(|_| error)?;
                    items.push(value)?;
                    items.finish()
                });
                datum.map(|datum| *self = Tuple::Complete(datum))
            }
            Tuple::Complete(_) => Err("the tuple has more items than it declared".into()),
        }
    }

    fn end(self) -> Result<Datum<'a>> {
        match self {
            Tuple::Items(items) => items.finish(),
            Tuple::Single(_) => Err("the tuple has fewer items than it declared".into()),
            Tuple::Complete(datum) => Ok(datum),
        }
    }
}

macro_rules! compounds {
    ($($compound:ident::$method:ident($($name:ident)?) => $target:ident;)*) => {$(
        impl<'a> $compound for Compound<'_, 'a> {
            type Ok = Datum<'a>;
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $($name: &'static str,)? value: &T) -> Result {
                self.$target($($name,)? value)
            }

            fn end(self) -> Result<Datum<'a>> {
                self.finish()
            }
        }
    )*};
}

compounds! {
    SerializeSeq::serialize_element() => push;
    SerializeTupleStruct::serialize_field() => push;
    SerializeTupleVariant::serialize_field() => push;
    SerializeStruct::serialize_field(name) => set_declared;
    SerializeStructVariant::serialize_field(name) => set_declared;
}

impl<'a> SerializeMap for Compound<'_, 'a> {
    type Ok = Datum<'a>;
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result {
        let Ok(Datum {
            value: Value::Text(key),
            ..
        }) = self.write(&STRING, key)
        else {
            return Err("the keys of a map must be strings".into());
        };
        self.keys.push(key);
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result {
        if let Kind::Map(id) = self.target.of.kind {
            self.items.push(self.write(self.mapping.schema.get(id), value)?);
            return Ok(());
        }
        let name = self.keys.pop().unwrap_or_default();
        self.set(&name, value)
    }

    fn end(self) -> Result<Datum<'a>> {
        self.finish()
    }
}
