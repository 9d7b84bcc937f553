//! Detects the placeholder that Debezium sends for a large column that an update did not change.

use std::cell::{Cell, RefCell};
use std::fmt;

use serde::de::{DeserializeSeed, EnumAccess, Error, MapAccess, SeqAccess, Unexpected, VariantAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The default of `unavailable.value.placeholder`. Arrays of numbers carry its bytes as items.
const PLACEHOLDER: &str = "__debezium_unavailable_value";
/// The placeholder in a binary column of a JSON event.
const AS_BASE64: &str = "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==";
/// The placeholder in a binary column with `binary.handling.mode=hex`.
const AS_HEX: &str = "5f5f646562657a69756d5f756e617661696c61626c655f76616c7565";
/// The placeholder in an `hstore` column with `hstore.handling.mode=json`.
const AS_HSTORE: &str = r#"{"__debezium_unavailable_value":"__debezium_unavailable_value"}"#;
/// The placeholder in an array of UUIDs: Java's `UUID.nameUUIDFromBytes`.
const AS_UUID: (&str, u128) = (
    "b68a35a7-17ad-35b3-af2a-ae46edb4545a",
    0xb68a35a7_17ad_35b3_af2a_ae46edb4545a,
);
/// The forms in which a string has the placeholder.
const AS_TEXT: [&str; 5] = [PLACEHOLDER, AS_BASE64, AS_HEX, AS_HSTORE, AS_UUID.0];
/// The newtype name by which a [`Column`] takes over the detection.
const COLUMN: &str = "$streams_serdes::debezium::Column";

/// A column that an update may leave out.
///
/// PostgreSQL stores values above about 2 KB separately (TOAST) and omits them from the log if they did not change.
/// Debezium then sends a placeholder, unless the table has `REPLICA IDENTITY FULL`.
///
/// `Column::Unchanged` cannot be serialized, so it never reaches a store.
///
/// Reading the placeholder into a field of another type is an error. The check covers `Envelope::after` and the default
/// `unavailable.value.placeholder`. For rows that `ExtractNewRecordState` has flattened, only a `Column` detects it.
///
/// ```
/// use streams_serdes::debezium::Column;
/// let bio: Column<String> = serde_json::from_str(r#""__debezium_unavailable_value""#)?;
/// assert_eq!(bio.value().unwrap_or("the previous text".to_owned()), "the previous text");
/// # Ok::<(), serde_json::Error>(())
/// ```
///
/// This table keeps the previous value:
///
/// ```
/// use serde::{Deserialize, Serialize};
/// use streams_dsl::prelude::*;
/// use streams_dsl::serdes::OptionSerde;
/// use streams_serdes::debezium::{Column, ConnectJsonWithSchema, Envelope, Operation};
///
/// #[derive(Clone, Serialize, Deserialize)]
/// struct Article { title: String, body: Column<String> }
/// impl DefaultSerde for Article { type Serde = Json<Self>; }
///
/// let builder = StreamsBuilder::new();
/// let changes = Consumed::with(String::shared(), OptionSerde(ConnectJsonWithSchema));
/// let articles: KTable<String, Article> = builder
///     .stream_with::<String, Option<Envelope<Article>>>("shop.public.articles", changes)
///     .flat_map_values(|_key, change| change.clone())
///     .group_by_key()
///     .aggregate_opt(
///         |_key, change, old: Option<Article>| match (change.after.clone(), old) {
///             (Some(new), Some(old)) if new.body == Column::Unchanged => Some(Article { body: old.body, ..new }),
///             (None, old) if change.op != Operation::Delete => old,
///             (new, _) => new,
///         },
///         "articles",
///     );
/// # builder.build()?;
/// # Ok::<(), BoxError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Column<T> {
    /// The column's value, which is serialized as a plain `T`.
    Value(T),
    /// The column keeps its previous value. Serializing this fails, so that it cannot reach a store.
    Unchanged,
}

impl<T> Column<T> {
    /// Returns the value, or `None` if the column keeps its previous one.
    pub fn value(self) -> Option<T> {
        match self {
            Column::Value(value) => Some(value),
            Column::Unchanged => None,
        }
    }
}

impl<T: Serialize> Serialize for Column<T> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Column::Value(value) => to.serialize_newtype_struct(COLUMN, value),
            Column::Unchanged => Err(serde::ser::Error::custom(
                "`Column::Unchanged` cannot be written; replace it with the column's previous value",
            )),
        }
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Column<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Content<T>(std::marker::PhantomData<T>);
        impl<'de, T: Deserialize<'de>> Visitor<'de> for Content<T> {
            type Value = Column<T>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a column")
            }

            fn visit_newtype_struct<D: Deserializer<'de>>(self, from: D) -> Result<Column<T>, D::Error> {
                let search = Search::default();
                let value = T::deserialize(Watched(from, &search));
                if search.found.get() {
                    Ok(Column::Unchanged)
                } else {
                    value.map(Column::Value)
                }
            }
        }
        from.deserialize_newtype_struct(COLUMN, Content(std::marker::PhantomData))
    }
}

/// Deserializes a row, and fails if it reads a placeholder outside a [`Column`].
pub(super) fn without_placeholders<'de, T: Deserialize<'de>, D: Deserializer<'de>>(from: D) -> Result<T, D::Error> {
    let search = Search::default();
    let row = T::deserialize(Watched(from, &search));
    if !search.found.get() {
        return row;
    }
    // The serdes pass on only the "expected" part of an error.
    let expected = format!(
        "a value in the column `{}`, found Debezium's placeholder for an unchanged value; declare the field as a \
         `debezium::Column`, or give the table `REPLICA IDENTITY FULL`",
        search.column.borrow().escape_debug()
    );
    Err(D::Error::invalid_value(Unexpected::Other("a placeholder"), &&*expected))
}

#[derive(Default)]
struct Search {
    found: Cell<bool>,
    /// How many of the placeholder's bytes the latest integers equal.
    matched: Cell<usize>,
    /// The column that is being read, or in which the placeholder was found.
    column: RefCell<String>,
    /// The number of enclosing items and map values. Only a key outside all of them is a column name; deeper ones are data.
    depth: Cell<usize>,
}

impl Search {
    fn text(&self, text: &str) {
        if self.depth.get() == 0 && !self.found.get() {
            text.clone_into(&mut self.column.borrow_mut());
        }
        self.note(AS_TEXT.contains(&text));
    }

    fn bytes(&self, bytes: &[u8]) {
        self.note(AS_TEXT.iter().any(|text| text.as_bytes() == bytes) || bytes == AS_UUID.1.to_be_bytes());
    }

    fn integer(&self, value: impl TryInto<u8>) {
        let is_next = value
            .try_into()
            .is_ok_and(|byte| PLACEHOLDER.as_bytes().get(self.matched.get()) == Some(&byte));
        self.matched.set(if is_next { self.matched.get() + 1 } else { 0 });
        self.note(self.matched.get() == PLACEHOLDER.len());
    }

    fn note(&self, found: bool) {
        self.found.set(self.found.get() || found);
    }
}

/// A wrapper for any participant in a deserialization, which also wraps the others that it encounters.
struct Watched<'s, X>(X, &'s Search);

macro_rules! watch {
    ($($method:ident($($argument:ident: $type:ty),*))*) => {$(
        fn $method<V: Visitor<'de>>(self, $($argument: $type,)* visitor: V) -> Result<V::Value, Self::Error> {
            self.0.$method($($argument,)* Watched(visitor, self.1))
        }
    )*};
}

type Name = &'static str;

impl<'de, X: Deserializer<'de>> Deserializer<'de> for Watched<'_, X> {
    type Error = X::Error;

    watch! {
        deserialize_any() deserialize_identifier() deserialize_bool() deserialize_char() deserialize_f32()
        deserialize_f64() deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i64() deserialize_i128()
        deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u64() deserialize_u128() deserialize_str()
        deserialize_string() deserialize_bytes() deserialize_byte_buf() deserialize_option() deserialize_unit()
        deserialize_seq() deserialize_map() deserialize_tuple(length: usize) deserialize_unit_struct(name: Name)
        deserialize_tuple_struct(name: Name, length: usize) deserialize_struct(name: Name, fields: &'static [Name])
        deserialize_enum(name: Name, variants: &'static [Name])
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, name: Name, visitor: V) -> Result<V::Value, X::Error> {
        match name {
            COLUMN => self.0.deserialize_newtype_struct(name, visitor),
            _ => self.0.deserialize_newtype_struct(name, Watched(visitor, self.1)),
        }
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, X::Error> {
        self.0.deserialize_ignored_any(visitor)
    }

    fn is_human_readable(&self) -> bool {
        self.0.is_human_readable()
    }
}

macro_rules! leaves {
    ($($method:ident($($value:ident: $type:ty $(=> $check:ident($argument:expr))?)?))*) => {$(
        fn $method<E: Error>(self $(, $value: $type)?) -> Result<X::Value, E> {
            $($(self.1.$check($argument);)?)?
            self.0.$method($($value)?)
        }
    )*};
}

macro_rules! branches {
    ($($method:ident($access:ident))*) => {$(
        fn $method<A: $access<'de>>(self, inner: A) -> Result<X::Value, A::Error> {
            self.1.matched.set(0);
            self.0.$method(Watched(inner, self.1))
        }
    )*};
}

impl<'de, X: Visitor<'de>> Visitor<'de> for Watched<'_, X> {
    type Value = X::Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.expecting(f)
    }

    leaves! {
        visit_none() visit_unit() visit_bool(v: bool) visit_char(v: char) visit_f32(v: f32) visit_f64(v: f64)
        visit_i8(v: i8) visit_i16(v: i16) visit_u16(v: u16) visit_u32(v: u32) visit_i128(v: i128) visit_u128(v: u128)
        visit_u8(v: u8 => integer(v)) visit_i32(v: i32 => integer(v)) visit_i64(v: i64 => integer(v))
        visit_u64(v: u64 => integer(v)) visit_str(v: &str => text(v)) visit_borrowed_str(v: &'de str => text(v))
        visit_string(v: String => text(&v)) visit_bytes(v: &[u8] => bytes(v))
        visit_borrowed_bytes(v: &'de [u8] => bytes(v)) visit_byte_buf(v: Vec<u8> => bytes(&v))
    }

    branches! { visit_newtype_struct(Deserializer) visit_seq(SeqAccess) visit_map(MapAccess) visit_enum(EnumAccess) }

    // This does not reset the match, because the items of an array may be optional.
    fn visit_some<D: Deserializer<'de>>(self, from: D) -> Result<X::Value, D::Error> {
        self.0.visit_some(Watched(from, self.1))
    }
}

impl<'de, X: DeserializeSeed<'de>> DeserializeSeed<'de> for Watched<'_, X> {
    type Value = X::Value;

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<X::Value, D::Error> {
        self.0.deserialize(Watched(from, self.1))
    }
}

impl<'de, X: SeqAccess<'de>> SeqAccess<'de> for Watched<'_, X> {
    type Error = X::Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, X::Error> {
        self.1.depth.update(|depth| depth + 1);
        let value = self.0.next_element_seed(Watched(seed, self.1));
        self.1.depth.update(|depth| depth - 1);
        value
    }
}

impl<'de, X: MapAccess<'de>> MapAccess<'de> for Watched<'_, X> {
    type Error = X::Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, X::Error> {
        self.0.next_key_seed(Watched(seed, self.1))
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, X::Error> {
        self.1.depth.update(|depth| depth + 1);
        let value = self.0.next_value_seed(Watched(seed, self.1));
        self.1.depth.update(|depth| depth - 1);
        value
    }
}

impl<'s, 'de, X: EnumAccess<'de>> EnumAccess<'de> for Watched<'s, X> {
    type Error = X::Error;
    type Variant = Watched<'s, X::Variant>;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self::Variant), X::Error> {
        let (name, variant) = self.0.variant_seed(Watched(seed, self.1))?;
        Ok((name, Watched(variant, self.1)))
    }
}

impl<'de, X: VariantAccess<'de>> VariantAccess<'de> for Watched<'_, X> {
    type Error = X::Error;

    fn unit_variant(self) -> Result<(), X::Error> {
        self.0.unit_variant()
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, X::Error> {
        self.0.newtype_variant_seed(Watched(seed, self.1))
    }

    watch! { tuple_variant(length: usize) struct_variant(fields: &'static [Name]) }
}
