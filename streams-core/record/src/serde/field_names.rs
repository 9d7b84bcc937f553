//! Finds the names of a type's fields by watching what its `Deserialize` asks for.
//!
//! Each attempt follows one path into the type, and fails at the next struct or enum. So it never has to make up a value that
//! the type might reject.

use std::any::type_name;
use std::cell::Cell;
use std::collections::{BTreeSet, VecDeque};

use serde::de::value::{Error, StrDeserializer};
use serde::de::{
    DeserializeOwned, DeserializeSeed, Deserializer, EnumAccess, Error as _, MapAccess, SeqAccess, VariantAccess,
    Visitor,
};
use serde::forward_to_deserialize_any;

/// Ends the descent into a type that contains itself without a struct or enum in between.
const DEEPEST: usize = 64;

type Names = &'static [&'static str];

/// Returns the paths of the named fields in `T`, such as `lines.amount`, in their order and including aliases. A struct that occurs in
/// several places is listed at the first. Fields behind `flatten`, `tag`, `untagged` or the first element of a tuple are not found.
#[must_use]
pub fn field_names<T: DeserializeOwned>() -> Vec<String> {
    let (mut paths, mut seen) = (Vec::new(), BTreeSet::new());
    let mut pending = VecDeque::from([Vec::new()]);
    while let Some(path) = pending.pop_front() {
        let found = Cell::new(None);
        let _ = T::deserialize(Probe {
            path: &path,
            found: &found,
            depth: 0,
        });
        let Some(found) = found.get().filter(|found| seen.insert(*found)) else {
            continue;
        };
        let (Found::Struct(_, names) | Found::Enum(_, names)) = found;
        for name in names {
            let longer = [path.as_slice(), &[*name]].concat();
            // A renamed variant fails to deserialize, so it loses nothing silently.
            if let Found::Struct(..) = found {
                let steps = Vec::from_iter(longer.iter().map(|step| step.replace(['.', ','], "_")));
                paths.push(steps.join("."));
            }
            pending.push_back(longer);
        }
    }
    paths
}

/// Puts the fields of one part of a value below that part's name.
#[must_use]
pub fn fields_inside(part: &str, fields: &[String]) -> Vec<String> {
    fields.iter().map(|field| format!("{part}.{field}")).collect()
}

/// A type's name, and its fields or variants.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Found {
    Struct(&'static str, Names),
    Enum(&'static str, Names),
}

#[derive(Clone, Copy)]
struct Probe<'a> {
    /// The fields and variants that are still to be entered.
    path: &'a [&'static str],
    found: &'a Cell<Option<Found>>,
    depth: usize,
}

fn stop() -> Error {
    Error::custom("the probe has no values")
}

impl<'a> Probe<'a> {
    fn deeper(self) -> Result<Self, Error> {
        if self.depth == DEEPEST {
            return Err(stop());
        }
        Ok(Probe {
            depth: self.depth + 1,
            ..self
        })
    }

    /// Takes the next step of the path. At its end, reports `here` instead.
    fn enter(self, here: Found) -> Result<Entry<'a>, Error> {
        let Some((name, path)) = self.path.split_first() else {
            self.found.set(Some(here));
            return Err(stop());
        };
        Ok(Entry {
            name: Some(name),
            inner: Probe { path, ..self.deeper()? },
        })
    }
}

impl<'de> Deserializer<'de> for Probe<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(stop())
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_some(self.deeper()?)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self.deeper()?)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(self.deeper()?)
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_map(Entry {
            name: None,
            inner: self.deeper()?,
        })
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: Names,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_map(self.enter(Found::Struct(type_name::<V::Value>(), fields))?)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        variants: Names,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_enum(self.enter(Found::Enum(type_name::<V::Value>(), variants))?)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit unit_struct tuple_struct
        identifier ignored_any
    }
}

impl<'de> SeqAccess<'de> for Probe<'_> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        seed.deserialize(*self)?;
        Err(stop())
    }
}

impl<'de> VariantAccess<'de> for Probe<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        Err(stop())
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_seq(visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, fields: Names, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_struct("", fields, visitor)
    }
}

/// A field, a variant, or an entry of a map.
struct Entry<'a> {
    /// `None` in a map.
    name: Option<&'static str>,
    inner: Probe<'a>,
}

impl Entry<'_> {
    fn key<'de, S: DeserializeSeed<'de>>(&self, seed: S) -> Result<S::Value, Error> {
        match self.name {
            Some(name) => seed.deserialize(StrDeserializer::new(name)),
            None => seed.deserialize(MapKey),
        }
    }
}

impl<'de> MapAccess<'de> for Entry<'_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        self.key(seed).map(Some)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self.inner)?;
        Err(stop())
    }
}

impl<'de, 'a> EnumAccess<'de> for Entry<'a> {
    type Error = Error;
    type Variant = Probe<'a>;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Probe<'a>), Error> {
        Ok((self.key(seed)?, self.inner))
    }
}

/// Any string or number, which a map needs before its value.
struct MapKey;

impl<'de> Deserializer<'de> for MapKey {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_u8(1)
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_str("a")
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char bytes byte_buf option unit unit_struct seq tuple tuple_struct
        map struct enum identifier ignored_any
    }
}

#[cfg(test)]
mod tests {
    #![allow(dead_code)]
    use std::collections::BTreeMap;

    use serde::Deserialize;

    use super::field_names;

    #[derive(Deserialize)]
    struct Invoice {
        #[serde(alias = "sum")]
        total: std::num::NonZeroU8,
        lines: Vec<Line>,
        taxes: BTreeMap<u32, Option<Tax>>,
        payment: Payment,
        replaces: Option<Box<Invoice>>,
        nested: Nested,
        net: Signed<Net>,
        gross: Signed<Gross>,
    }

    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Line {
        unit_price: i64,
    }

    #[derive(Deserialize)]
    struct Tax {
        rate: f64,
    }

    #[derive(Deserialize)]
    enum Payment {
        Cash,
        Card { digits: String },
    }

    #[derive(Deserialize)]
    struct Signed<T> {
        of: T,
    }

    #[derive(Deserialize)]
    struct Net {
        cents: i64,
    }

    #[derive(Deserialize)]
    struct Gross {
        euros: i64,
    }

    #[derive(Deserialize)]
    struct Nested(Vec<Nested>);

    #[test]
    fn fields_are_found_in_every_container_and_under_their_stored_names() {
        let expected = "sum total lines taxes payment replaces nested net gross lines.unitPrice taxes.rate net.of gross.of \
                        payment.Card.digits net.of.cents gross.of.euros";
        assert_eq!(field_names::<Invoice>().join(" "), expected);
        assert_eq!(field_names::<serde_json::Value>(), [""; 0]);
    }
}
