//! Estimates the heap memory of a value from the calls that its `Serialize` implementation makes.
//!
//! The length of its serialized form says little: a map with one small entry takes fifty times that.

use std::fmt::{Display, Error};

use ::serde::ser::{self, Serialize, Serializer};

/// Deeper values cannot be stored.
const MAX_DEPTH: usize = 256;
/// The size of a `String`, a `Vec` or a `BTreeMap`.
const HANDLE_BYTES: usize = 24;
/// The entries of a `BTreeMap`'s node.
const NODE_ENTRIES: usize = 11;

/// Returns an estimate that is usually within a factor of two, or `None` if the value cannot be serialized.
pub fn heap_size<T: Serialize + ?Sized>(value: &T) -> Option<usize> {
    let mut size = Size::default();
    size.add(value).ok().map(|()| size.heap)
}

/// Returns what an allocator takes for a block.
fn allocated(bytes: usize) -> usize {
    if bytes == 0 {
        0
    } else {
        (bytes + 8).next_multiple_of(16)
    }
}

#[derive(Default)]
struct Size {
    /// The bytes that the values take within their container.
    inline: usize,
    heap: usize,
    depth: usize,
}

impl Size {
    fn add<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(Error);
        }
        value.serialize(&mut *self)?;
        self.depth -= 1;
        Ok(())
    }

    fn grow(&mut self, inline: usize, heap: usize) -> &mut Self {
        (self.inline, self.heap) = (self.inline + inline, self.heap + allocated(heap));
        self
    }

    fn collection(&mut self, capacity: fn(usize) -> usize) -> Collection<'_> {
        Collection {
            outer: std::mem::take(&mut self.inline),
            size: self,
            len: 0,
            capacity,
        }
    }
}

struct Collection<'a> {
    size: &'a mut Size,
    /// The inline bytes before it.
    outer: usize,
    len: usize,
    /// Returns the usual capacity for a length.
    capacity: fn(usize) -> usize,
}

impl Collection<'_> {
    fn finish(self) {
        let inline = std::mem::replace(&mut self.size.inline, self.outer);
        let element = inline.div_ceil(self.len.max(1));
        self.size.grow(HANDLE_BYTES, element * (self.capacity)(self.len));
    }
}

macro_rules! leaves {
    ($($method:ident($($name:tt: $type:ty),*) => $inline:expr, $heap:expr;)*) => {$(
        fn $method(self, $($name: $type),*) -> Result<(), Error> {
            self.grow($inline, $heap);
            Ok(())
        }
    )*};
}

type Name = &'static str;

impl<'a> Serializer for &'a mut Size {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Collection<'a>;
    type SerializeMap = Collection<'a>;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    leaves! {
        serialize_bool(_: bool) => 1, 0;
        serialize_i8(_: i8) => 1, 0;
        serialize_u8(_: u8) => 1, 0;
        serialize_i16(_: i16) => 2, 0;
        serialize_u16(_: u16) => 2, 0;
        serialize_i32(_: i32) => 4, 0;
        serialize_u32(_: u32) => 4, 0;
        serialize_f32(_: f32) => 4, 0;
        serialize_char(_: char) => 4, 0;
        serialize_i64(_: i64) => 8, 0;
        serialize_u64(_: u64) => 8, 0;
        serialize_f64(_: f64) => 8, 0;
        serialize_i128(_: i128) => 16, 0;
        serialize_u128(_: u128) => 16, 0;
        serialize_str(text: &str) => HANDLE_BYTES, text.len();
        serialize_bytes(bytes: &[u8]) => HANDLE_BYTES, bytes.len();
        serialize_none() => HANDLE_BYTES, 0;
        serialize_unit() => 1, 0;
        serialize_unit_struct(_: Name) => 0, 0;
        serialize_unit_variant(_: Name, _: u32, _: Name) => 8, 0;
    }

    fn collect_str<T: Display + ?Sized>(self, _: &T) -> Result<(), Error> {
        self.serialize_bytes(&[0; 16])
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Error> {
        self.add(value)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: Name, value: &T) -> Result<(), Error> {
        self.add(value)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: Name,
        _: u32,
        _: Name,
        value: &T,
    ) -> Result<(), Error> {
        self.grow(8, 0).add(value)
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Collection<'a>, Error> {
        Ok(self.collection(|len| (len + len / 2).max(4)))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Collection<'a>, Error> {
        Ok(self.collection(|len| (2 * len).max(NODE_ENTRIES)))
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple_struct(self, _: Name, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_tuple_variant(self, _: Name, _: u32, _: Name, _: usize) -> Result<Self, Error> {
        Ok(self.grow(8, 0))
    }

    fn serialize_struct(self, _: Name, _: usize) -> Result<Self, Error> {
        Ok(self)
    }

    fn serialize_struct_variant(self, _: Name, _: u32, _: Name, _: usize) -> Result<Self, Error> {
        Ok(self.grow(8, 0))
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

macro_rules! fields {
    ($($kind:ident::$method:ident($($name:ty)?),)*) => {$(
        impl ser::$kind for &mut Size {
            type Ok = ();
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $(_: $name,)? value: &T) -> Result<(), Error> {
                self.add(value)
            }

            fn end(self) -> Result<(), Error> {
                Ok(())
            }
        }
    )*};
}

fields! {
    SerializeTuple::serialize_element(),
    SerializeTupleStruct::serialize_field(),
    SerializeTupleVariant::serialize_field(),
    SerializeStruct::serialize_field(Name),
    SerializeStructVariant::serialize_field(Name),
}

impl ser::SerializeSeq for Collection<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.len += 1;
        self.size.add(value)
    }

    fn end(self) -> Result<(), Error> {
        self.finish();
        Ok(())
    }
}

impl ser::SerializeMap for Collection<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        self.len += 1;
        self.size.add(key)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.size.add(value)
    }

    fn end(self) -> Result<(), Error> {
        self.finish();
        Ok(())
    }
}
