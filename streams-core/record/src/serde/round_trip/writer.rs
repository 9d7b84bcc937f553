//! A serializer adapter that reports hazards and writes non-finite floats as JSON strings.

use std::cell::RefCell;
use std::fmt::Display;
use std::hash::BuildHasher;

use ::serde::ser::{
    Error, Serialize, SerializeMap, SerializeSeq, SerializeStruct, SerializeStructVariant, SerializeTuple,
    SerializeTupleStruct, SerializeTupleVariant, Serializer,
};
use rustc_hash::{FxBuildHasher, FxHashSet};

use super::hazards::{Check, Hazard, Observer, PathSegment, Position};
use super::shapes::{self, Survey, mix, name_id, width};
use super::{Encoding, MAX_WRITE_DEPTH, trace};
use crate::serde::json_value::non_finite_name;

/// From this depth on a value is read back; the JSON parser accepts 127 levels.
const DEEP: u16 = 120;

/// The same for a binary format, with wrappers counted as levels. A deeper value is recursive, and has too many paths to remember.
const DEEP_BINARY: u16 = 16;

/// A value that serializes like `T`, under observation.
pub struct Observed<'a, T: ?Sized> {
    value: &'a T,
    at: Position<'a>,
}

impl<'a, T: ?Sized> Observed<'a, T> {
    #[inline]
    pub(super) fn new(value: &'a T, observer: &'a Observer) -> Self {
        let at = Position {
            observer,
            parent: None,
            step: PathSegment::Root,
            variant: "",
            depth: 0,
            wrappers: 0,
            in_some: false,
            shape: observer.reader(),
        };
        Observed { value, at }
    }

    /// Reads this value back whatever its shape, because its bytes depend on more than that.
    pub fn require_read_back(&self) {
        self.at.observer.require_read_back();
    }
}

impl<T: Serialize + ?Sized> Serialize for Observed<'_, T> {
    #[inline]
    fn serialize<S: Serializer>(&self, inner: S) -> Result<S::Ok, S::Error> {
        if self.at.observer.check.get() == Check::Survey {
            shapes::note(Survey::declare::<T>);
        }
        self.value.serialize(Adapter { inner, at: &self.at })
    }
}

impl<'a> Position<'a> {
    /// Returns a part of the value. `id` distinguishes it from the other parts.
    #[inline]
    fn child<T: ?Sized>(&'a self, step: PathSegment<'a>, id: u64, value: &'a T) -> Observed<'a, T> {
        let at = Position {
            shape: mix(self.shape, id),
            parent: Some(self),
            step,
            variant: "",
            in_some: false,
            ..*self
        };
        Observed { value, at }
    }

    /// Returns this position one level further down, in a compound of this form.
    #[inline]
    fn deeper<E: Error>(mut self, form: u64) -> Result<Self, E> {
        self.note_form(form);
        self.shape = mix(self.shape, form);
        self.depth += 1;
        if self.depth == DEEP {
            self.report(Hazard::Deep);
        }
        self.limited()
    }

    /// Returns this position inside a `Some` or a newtype struct.
    #[inline]
    fn wrapped<E: Error>(mut self, name: Name) -> Result<Self, E> {
        self.shape = mix(self.shape, name_id(name));
        self.wrappers += 1;
        self.limited()
    }

    #[inline]
    fn limited<E: Error>(self) -> Result<Self, E> {
        if self.depth + self.wrappers >= DEEP_BINARY {
            self.observer.require_read_back();
        }
        if self.depth > MAX_WRITE_DEPTH || self.wrappers > 2 * MAX_WRITE_DEPTH {
            self.observer.too_deep.set(true);
            return Err(E::custom("nested too deeply"));
        }
        Ok(self)
    }

    #[inline]
    fn in_variant<E: Error>(self, variant: Name, form: u64) -> Result<Self, E> {
        Position { variant, ..self }.deeper::<E>(name_id(variant))?.deeper(form)
    }

    #[inline]
    fn null(&self, kind: Name) {
        self.note_form(name_id(kind));
        if self.in_some {
            self.report(Hazard::SomeNull);
        }
    }

    #[inline]
    fn data(&self, kind: Name, width: u64) {
        self.note_form(name_id(kind) ^ width << 56);
        if self.observer.check.get() == Check::Survey {
            shapes::note(Survey::write_scalar);
        }
    }

    /// A number or a boolean. JSON writes it as a string if it is a key.
    #[inline]
    fn scalar(&self, kind: Name, width: u64) {
        self.data(kind, width);
        if matches!(self.step, PathSegment::Key(_)) && self.observer.encoding == Encoding::Json {
            self.report(Hazard::NonStringKey);
        }
    }
}

struct Adapter<'a, S> {
    inner: S,
    at: &'a Position<'a>,
}

/// The parts of a sequence, tuple, struct or map.
struct Compound<'a, C> {
    inner: C,
    at: Position<'a>,
    next_index: usize,
}

impl<'a, C> Compound<'a, C> {
    #[inline]
    fn new(at: Position<'a>, inner: C) -> Self {
        Compound {
            inner,
            at,
            next_index: 0,
        }
    }
}

struct Map<'a, M> {
    inner: M,
    at: Position<'a>,
    /// The last key of a map of unknown length, which is how serde writes a struct with a flattened field.
    field_name: Option<RefCell<String>>,
    /// The hashes of the keys of such a map.
    seen: FxHashSet<u64>,
}

macro_rules! scalars {
    ($($method:ident($type:ty) $($hazard:ident)?;)*) => {$(
        #[inline]
        fn $method(self, value: $type) -> Result<S::Ok, S::Error> {
            self.at.scalar(stringify!($type), width(value < <$type>::default(), value as u128));
            $(self.at.report(Hazard::$hazard);)?
            self.inner.$method(value)
        }
    )*};
}

macro_rules! floats {
    ($($method:ident($type:ty);)*) => {$(
        #[inline]
        fn $method(self, value: $type) -> Result<S::Ok, S::Error> {
            self.at.scalar(stringify!($type), value.is_finite().into());
            if value.is_finite() || self.at.observer.encoding != Encoding::Json {
                return self.inner.$method(value);
            }
            self.at.report(Hazard::NonFinite);
            self.inner.serialize_str(non_finite_name(value.into()))
        }
    )*};
}

macro_rules! compounds {
    ($($method:ident($($argument:ident: $type:ty),*) -> $compound:ident, $enter:ident($($form:expr),*);)*) => {$(
        type $compound = Compound<'a, S::$compound>;

        #[inline]
        fn $method(self, $($argument: $type),*) -> Result<Self::$compound, S::Error> {
            let at = self.at.$enter::<S::Error>($($form),*)?;
            Ok(Compound::new(at, self.inner.$method($($argument),*)?))
        }
    )*};
}

type Name = &'static str;

impl<'a, S: Serializer> Serializer for Adapter<'a, S> {
    type Ok = S::Ok;
    type Error = S::Error;
    type SerializeMap = Map<'a, S::SerializeMap>;

    scalars! {
        serialize_i8(i8); serialize_i16(i16); serialize_i32(i32); serialize_i64(i64);
        serialize_u8(u8); serialize_u16(u16); serialize_u32(u32); serialize_u64(u64);
        serialize_i128(i128) WideInteger; serialize_u128(u128) WideInteger;
    }

    #[inline]
    fn serialize_bool(self, value: bool) -> Result<S::Ok, S::Error> {
        self.at.scalar("bool", 0);
        self.inner.serialize_bool(value)
    }

    floats! { serialize_f32(f32); serialize_f64(f64); }

    compounds! {
        serialize_seq(length: Option<usize>) -> SerializeSeq, deeper(name_id("seq"));
        serialize_tuple(length: usize) -> SerializeTuple, deeper(length as u64);
        serialize_tuple_struct(name: Name, length: usize) -> SerializeTupleStruct, deeper(mix(name_id(name), length as u64));
        serialize_struct(name: Name, length: usize) -> SerializeStruct, deeper(name_id(name));
        serialize_tuple_variant(name: Name, index: u32, variant: Name, length: usize)
            -> SerializeTupleVariant, in_variant(variant, length as u64);
        serialize_struct_variant(name: Name, index: u32, variant: Name, length: usize)
            -> SerializeStructVariant, in_variant(variant, name_id(name));
    }

    #[inline]
    fn serialize_map(self, length: Option<usize>) -> Result<Self::SerializeMap, S::Error> {
        // A struct with a flattened field does not report the fields that it omits.
        if length.is_none() {
            self.at.observer.require_read_back();
        }
        Ok(Map {
            at: self.at.deeper::<S::Error>(name_id("map"))?,
            inner: self.inner.serialize_map(length)?,
            field_name: length.is_none().then(RefCell::default),
            seen: FxHashSet::default(),
        })
    }

    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, elements: I) -> Result<S::Ok, S::Error> {
        let elements = elements.into_iter();
        let mut sequence = self.serialize_seq(trace::note_collection(&elements))?;
        trace::in_write_order(elements)
            .try_for_each(|element| SerializeSeq::serialize_element(&mut sequence, &element))?;
        SerializeSeq::end(sequence)
    }

    fn collect_map<K: Serialize, V: Serialize, I: IntoIterator<Item = (K, V)>>(
        self,
        all: I,
    ) -> Result<S::Ok, S::Error> {
        let entries = all.into_iter();
        let mut map = self.serialize_map(trace::note_collection(&entries))?;
        trace::in_write_order(entries).try_for_each(|(key, value)| map.serialize_entry(&key, &value))?;
        map.end()
    }

    #[inline]
    fn serialize_char(self, value: char) -> Result<S::Ok, S::Error> {
        self.at.data("char", 0);
        self.inner.serialize_char(value)
    }

    #[inline]
    fn serialize_str(self, value: &str) -> Result<S::Ok, S::Error> {
        if let PathSegment::Key(Some(field_name)) = self.at.step {
            value.clone_into(&mut field_name.borrow_mut());
        }
        self.at.data("str", 0);
        self.inner.serialize_str(value)
    }

    #[inline]
    fn collect_str<T: Display + ?Sized>(self, value: &T) -> Result<S::Ok, S::Error> {
        self.at.data("display", 0);
        self.inner.collect_str(value)
    }

    #[inline]
    fn serialize_bytes(self, value: &[u8]) -> Result<S::Ok, S::Error> {
        self.at.data("bytes", 0);
        self.inner.serialize_bytes(value)
    }

    #[inline]
    fn serialize_none(self) -> Result<S::Ok, S::Error> {
        self.at.null("none");
        self.inner.serialize_none()
    }

    #[inline]
    fn serialize_unit(self) -> Result<S::Ok, S::Error> {
        self.at.null("unit");
        self.inner.serialize_unit()
    }

    #[inline]
    fn serialize_unit_struct(self, name: Name) -> Result<S::Ok, S::Error> {
        self.at.null(name);
        self.inner.serialize_unit_struct(name)
    }

    #[inline]
    fn serialize_unit_variant(self, name: Name, index: u32, variant: Name) -> Result<S::Ok, S::Error> {
        self.at.note_form(name_id(variant) ^ u64::from(index) << 56);
        self.inner.serialize_unit_variant(name, index, variant)
    }

    #[inline]
    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<S::Ok, S::Error> {
        let mut at = self.at.wrapped::<S::Error>("some")?;
        at.in_some = true;
        self.inner.serialize_some(&Observed { value, at })
    }

    #[inline]
    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: Name, value: &T) -> Result<S::Ok, S::Error> {
        let at = self.at.wrapped::<S::Error>(name)?;
        self.inner.serialize_newtype_struct(name, &Observed { value, at })
    }

    #[inline]
    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: Name,
        index: u32,
        variant: Name,
        value: &T,
    ) -> Result<S::Ok, S::Error> {
        let at = self.at.deeper::<S::Error>(name_id(variant))?;
        let value = at.child(PathSegment::Field(variant), index.into(), value);
        self.inner.serialize_newtype_variant(name, index, variant, &value)
    }

    #[inline]
    fn is_human_readable(&self) -> bool {
        self.inner.is_human_readable()
    }
}

macro_rules! unnamed_parts {
    ($($compound:ident::$method:ident, $step:expr;)*) => {$(
        impl<C: $compound> $compound for Compound<'_, C> {
            type Ok = C::Ok;
            type Error = C::Error;

            #[inline]
            fn $method<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), C::Error> {
                let step: fn(usize) -> PathSegment<'static> = $step;
                let step = step(self.next_index);
                self.next_index += 1;
                let id = if matches!(step, PathSegment::Element) { 0 } else { self.next_index as u64 };
                self.inner.$method(&self.at.child(step, id, value))
            }

            #[inline]
            fn end(self) -> Result<C::Ok, C::Error> {
                self.inner.end()
            }
        }
    )*};
}

unnamed_parts! {
    SerializeSeq::serialize_element, |_| PathSegment::Element;
    SerializeTuple::serialize_element, PathSegment::Index;
    SerializeTupleStruct::serialize_field, PathSegment::Index;
    SerializeTupleVariant::serialize_field, PathSegment::Index;
}

macro_rules! named_parts {
    ($($compound:ident)*) => {$(
        impl<C: $compound> $compound for Compound<'_, C> {
            type Ok = C::Ok;
            type Error = C::Error;

            #[inline]
            fn serialize_field<T: Serialize + ?Sized>(&mut self, name: Name, value: &T) -> Result<(), C::Error> {
                self.inner.serialize_field(name, &self.at.child(PathSegment::Field(name), name_id(name), value))
            }

            #[inline]
            fn skip_field(&mut self, name: Name) -> Result<(), C::Error> {
                self.at.child(PathSegment::Field(name), name_id(name), &()).at.report(Hazard::Omitted);
                self.inner.skip_field(name)
            }

            #[inline]
            fn end(self) -> Result<C::Ok, C::Error> {
                self.inner.end()
            }
        }
    )*};
}

named_parts! { SerializeStruct SerializeStructVariant }

impl<M: SerializeMap> SerializeMap for Map<'_, M> {
    type Ok = M::Ok;
    type Error = M::Error;

    #[inline]
    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), M::Error> {
        // A key that is not a string leaves the name empty.
        self.field_name.iter_mut().for_each(|name| name.get_mut().clear());
        self.inner
            .serialize_key(&self.at.child(PathSegment::Key(self.field_name.as_ref()), 1, key))
    }

    #[inline]
    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), M::Error> {
        if let Some(name) = self.field_name.as_mut().map(RefCell::get_mut) {
            let hash = FxBuildHasher.hash_one(&name);
            trace::note(hash);
            if !name.is_empty() && !self.seen.insert(hash) {
                self.at.report(Hazard::DuplicateKey);
            }
        }
        let step = self
            .field_name
            .as_mut()
            .map_or(PathSegment::Element, |name| PathSegment::Field(name.get_mut()));
        self.inner.serialize_value(&self.at.child(step, 2, value))
    }

    #[inline]
    fn end(self) -> Result<M::Ok, M::Error> {
        self.inner.end()
    }
}
