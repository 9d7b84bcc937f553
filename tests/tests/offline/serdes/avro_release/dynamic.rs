//! A Rust type that is chosen at run time. It calls serde as the derived implementations do.

use std::cell::Cell;
use std::fmt;

use serde::de::{DeserializeSeed, EnumAccess, Error, IgnoredAny, MapAccess, SeqAccess, VariantAccess, Visitor};
use serde::ser::{SerializeMap, SerializeSeq, SerializeStruct, SerializeStructVariant, SerializeTuple};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

pub(super) type Name = &'static str;
pub(super) const FIELDS: [Name; 3] = ["a", "b", "c"];

#[derive(Clone, Copy, Debug)]
pub(super) enum Shape {
    Unit,
    Bool,
    I32,
    I64,
    U64,
    F64,
    Text,
    Bytes,
    Option(&'static Shape),
    /// The items, and whether the length is declared.
    List(&'static Shape, bool),
    Map(&'static Shape, bool),
    Tuple(&'static [Shape]),
    Newtype(Name, &'static Shape),
    Struct(Name, &'static [Shape]),
    /// A variant with the content `Unit` is a unit variant, and one with a nameless `Struct` is a struct variant.
    Enum(Name, &'static [Name], &'static [Shape]),
}

#[derive(Debug, PartialEq)]
pub(super) enum Data {
    Unit,
    Number(i64),
    Text(String),
    /// The parts of a collection, tuple or struct; at most one for an `Option`.
    Items(Vec<Data>),
    Variant(usize, Box<Data>),
}

thread_local! {
    pub(super) static SHAPE: Cell<Shape> = const { Cell::new(Shape::Unit) };
}

/// A value of the type [`SHAPE`].
#[derive(Debug, PartialEq)]
pub(super) struct Dynamic(pub(super) Data);

impl Serialize for Dynamic {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        Typed(SHAPE.get(), &self.0).serialize(to)
    }
}

impl<'de> Deserialize<'de> for Dynamic {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        SHAPE.get().deserialize(from).map(Dynamic)
    }
}

struct Typed<'d>(Shape, &'d Data);

fn typed<'d>(shapes: &'static [Shape], items: &'d [Data]) -> impl Iterator<Item = (Name, Typed<'d>)> {
    let items = shapes.iter().zip(items).map(|(shape, item)| Typed(*shape, item));
    FIELDS.into_iter().zip(items)
}

impl Serialize for Typed<'_> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match (self.0, self.1) {
            (Shape::Unit, _) => to.serialize_unit(),
            (Shape::Bool, Data::Number(number)) => to.serialize_bool(*number == 1),
            (Shape::I32, Data::Number(number)) => to.serialize_i32(*number as i32),
            (Shape::I64, Data::Number(number)) => to.serialize_i64(*number),
            (Shape::U64, Data::Number(number)) => to.serialize_u64(*number as u64),
            (Shape::F64, Data::Number(number)) => to.serialize_f64(*number as f64),
            (Shape::Text, Data::Text(text)) => to.serialize_str(text),
            (Shape::Bytes, Data::Text(text)) => to.serialize_bytes(text.as_bytes()),
            (Shape::Option(shape), Data::Items(items)) => items.first().map(|item| Typed(*shape, item)).serialize(to),
            (Shape::List(shape, is_declared), Data::Items(items)) => {
                let mut list = to.serialize_seq(is_declared.then_some(items.len()))?;
                items
                    .iter()
                    .try_for_each(|item| list.serialize_element(&Typed(*shape, item)))?;
                list.end()
            }
            (Shape::Map(shape, is_declared), Data::Items(items)) => {
                let mut map = to.serialize_map(is_declared.then_some(items.len()))?;
                for (key, item) in FIELDS.iter().zip(items) {
                    map.serialize_entry(key, &Typed(*shape, item))?;
                }
                map.end()
            }
            (Shape::Tuple(shapes), Data::Items(items)) => {
                let mut tuple = to.serialize_tuple(shapes.len())?;
                typed(shapes, items).try_for_each(|(_, item)| tuple.serialize_element(&item))?;
                tuple.end()
            }
            (Shape::Newtype(name, shape), data) => to.serialize_newtype_struct(name, &Typed(*shape, data)),
            (Shape::Struct(name, shapes), Data::Items(items)) => {
                let mut record = to.serialize_struct(name, shapes.len())?;
                typed(shapes, items).try_for_each(|(field, item)| record.serialize_field(field, &item))?;
                record.end()
            }
            (Shape::Enum(name, names, shapes), Data::Variant(at, content)) => match (shapes[*at], &**content) {
                (Shape::Unit, _) => to.serialize_unit_variant(name, *at as u32, names[*at]),
                (Shape::Struct("", shapes), Data::Items(items)) => {
                    let mut record = to.serialize_struct_variant(name, *at as u32, names[*at], shapes.len())?;
                    typed(shapes, items).try_for_each(|(field, item)| record.serialize_field(field, &item))?;
                    record.end()
                }
                (shape, data) => to.serialize_newtype_variant(name, *at as u32, names[*at], &Typed(shape, data)),
            },
            other => panic!("{other:?}"),
        }
    }
}

impl<'de> DeserializeSeed<'de> for Shape {
    type Value = Data;

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<Data, D::Error> {
        match self {
            Shape::Unit => <()>::deserialize(from).map(|()| Data::Unit),
            Shape::Bool => bool::deserialize(from).map(|value| Data::Number(value.into())),
            Shape::I32 => i32::deserialize(from).map(|value| Data::Number(value.into())),
            Shape::I64 => i64::deserialize(from).map(Data::Number),
            Shape::U64 => u64::deserialize(from).map(|value| Data::Number(value as i64)),
            Shape::F64 => f64::deserialize(from).map(|value| Data::Number(value as i64)),
            Shape::Text => String::deserialize(from).map(Data::Text),
            Shape::Bytes => from.deserialize_bytes(self),
            Shape::Option(_) => from.deserialize_option(self),
            Shape::List(..) => from.deserialize_seq(self),
            Shape::Map(..) => from.deserialize_map(self),
            Shape::Tuple(shapes) => from.deserialize_tuple(shapes.len(), self),
            Shape::Newtype(name, _) => from.deserialize_newtype_struct(name, self),
            Shape::Struct(name, shapes) => from.deserialize_struct(name, &FIELDS[..shapes.len()], self),
            Shape::Enum(name, names, _) => from.deserialize_enum(name, names, self),
        }
    }
}

impl<'de> Visitor<'de> for Shape {
    type Value = Data;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self:?}")
    }

    fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<Data, E> {
        Ok(Data::Text(String::from_utf8_lossy(bytes).into()))
    }

    fn visit_none<E: Error>(self) -> Result<Data, E> {
        Ok(Data::Items(Vec::new()))
    }

    fn visit_some<D: Deserializer<'de>>(self, from: D) -> Result<Data, D::Error> {
        Ok(Data::Items(vec![self.visit_newtype_struct(from)?]))
    }

    fn visit_newtype_struct<D: Deserializer<'de>>(self, from: D) -> Result<Data, D::Error> {
        let (Shape::Option(shape) | Shape::Newtype(_, shape)) = self else {
            panic!()
        };
        shape.deserialize(from)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Data, A::Error> {
        let items: Result<_, _> = match self {
            Shape::List(shape, _) => std::iter::from_fn(|| items.next_element_seed(*shape).transpose()).collect(),
            Shape::Tuple(shapes) => {
                let next = |shape: &Shape| items.next_element_seed(*shape)?.ok_or_else(|| Error::custom("short"));
                shapes.iter().map(next).collect()
            }
            _ => Err(Error::custom("not a sequence")),
        };
        items.map(Data::Items)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Data, A::Error> {
        let mut items = std::collections::BTreeMap::new();
        while let Some(key) = entries.next_key::<String>()? {
            let shape = match self {
                Shape::Map(shape, _) => Some(shape),
                Shape::Struct(_, shapes) => FIELDS
                    .iter()
                    .position(|name| *name == key)
                    .and_then(|at| shapes.get(at)),
                _ => return Err(Error::custom("not a map")),
            };
            match shape {
                Some(shape) => drop(items.insert(key, entries.next_value_seed(*shape)?)),
                None => drop(entries.next_value::<IgnoredAny>()?),
            }
        }
        match self {
            Shape::Struct(_, shapes) if shapes.len() != items.len() => Err(Error::missing_field("any")),
            _ => Ok(Data::Items(items.into_values().collect())),
        }
    }

    fn visit_enum<A: EnumAccess<'de>>(self, access: A) -> Result<Data, A::Error> {
        let Shape::Enum(_, names, shapes) = self else { panic!() };
        let (name, content) = access.variant::<String>()?;
        let at = names.iter().position(|known| *known == name);
        let at = at.ok_or_else(|| Error::unknown_variant(&name, names))?;
        let content = match shapes[at] {
            Shape::Unit => content.unit_variant().map(|()| Data::Unit),
            shape @ Shape::Struct("", shapes) => content.struct_variant(&FIELDS[..shapes.len()], shape),
            shape => content.newtype_variant_seed(shape),
        };
        Ok(Data::Variant(at, content?.into()))
    }
}
