//! Converts a Rust value to a datum.

mod compound;
mod direct;
mod enums;
mod numbers;

use serde::{Serialize, Serializer};
use uuid::Uuid;

use self::compound::{Compound, Tuple};
pub(super) use self::direct::write_directly;
use super::Name;
use super::datum::{Datum, Error, Result, Value};
use super::mapping::Mapping;
use super::schema::{Kind, Logical, Type};
use super::variants::fields_of;

pub(super) fn to_datum<'a>(value: &impl Serialize, mapping: &Mapping<'a>) -> Result<Datum<'a>> {
    value.serialize(Writer::new(mapping.schema.root(), mapping))
}

#[derive(Clone, Copy)]
struct Writer<'w, 'a> {
    of: &'a Type,
    mapping: &'w Mapping<'a>,
    /// Whether an `Option` stands for the null branch.
    in_option: bool,
    /// Whether a number may be written as another type than its own.
    converts_numbers: bool,
}

/// The type that a value is written as: the expected type itself, or one of its branches.
#[derive(Clone, Copy)]
struct Target<'a> {
    of: &'a Type,
    union: Option<(&'a Type, usize)>,
}

impl<'a> Target<'a> {
    fn datum(self, value: Value<'a>) -> Datum<'a> {
        self.wrap(Datum { of: self.of, value })
    }

    fn wrap(self, datum: Datum<'a>) -> Datum<'a> {
        match self.union {
            Some((of, index)) => Datum {
                of,
                value: Value::Union(index, datum.into()),
            },
            None => datum,
        }
    }
}

impl<'w, 'a> Writer<'w, 'a> {
    fn new(of: &'a Type, mapping: &'w Mapping<'a>) -> Self {
        Writer {
            of,
            mapping,
            in_option: false,
            converts_numbers: true,
        }
    }

    fn branch(self, (index, of): (usize, &'a Type)) -> Target<'a> {
        Target {
            of,
            union: Some((self.of, index)),
        }
    }

    fn targets(self) -> impl Iterator<Item = Target<'a>> {
        let itself = (!matches!(self.of.kind, Kind::Union(_))).then_some(Target {
            of: self.of,
            union: None,
        });
        let branches = self.mapping.schema.branches(self.of).enumerate();
        itself
            .into_iter()
            .chain(branches.map(move |branch| self.branch(branch)))
    }

    /// Returns the first target that `fits`.
    fn find(self, what: &str, fits: impl Fn(&Type) -> bool) -> Result<Target<'a>> {
        let found = self.targets().find(|target| fits(target.of));
        found.ok_or_else(|| format!("{what} does not fit the Avro type `{}`", self.of.label()).into())
    }

    fn decimal(self, what: &str, text: &str) -> Result<Datum<'a>> {
        let target = self.find(what, Type::is_decimal)?;
        Ok(target.datum(Value::Bytes(target.of.decimal_bytes(text)?.into())))
    }

    fn wide_integer(self, name: &str, bytes: &[u8], value: impl ToString + TryInto<i64> + Copy) -> Result<Datum<'a>> {
        let is_fixed = |of: &Type| of.name.strip_prefix("org.apache.avro.rust.") == Some(name);
        match (self.targets().find(|target| is_fixed(target.of)), value.try_into()) {
            (Some(target), _) => Ok(target.datum(Value::Bytes(bytes.to_vec().into()))),
            (None, Ok(value)) => self.serialize_i64(value),
            (None, Err(_)) => self.decimal("an integer beyond 64 bits", &value.to_string()),
        }
    }

    /// Returns the target that is named after a Rust type or variant.
    fn named(self, variant: &str) -> Option<Target<'a>> {
        let matching = self
            .targets()
            .filter_map(|target| Some((target.of.name_distance(variant)?, target)));
        matching.min_by_key(|(distance, _)| *distance).map(|(_, target)| target)
    }

    /// Returns the target of a struct: the record of that name, or the only record.
    fn record(self, name: &str) -> Result<Target<'a>> {
        let is_record = |target: &Target<'_>| matches!(target.of.kind, Kind::Record(_));
        let mut records = self.targets().filter(is_record);
        let only = records.next().filter(|_| records.next().is_none());
        let target = only.or_else(|| self.named(name).filter(is_record));
        target.ok_or_else(|| format!("the struct `{name}` does not fit the Avro type `{}`", self.of.label()).into())
    }
}

macro_rules! widened {
    ($($method:ident($type:ty) => $target:ident;)*) => {$(
        fn $method(self, value: $type) -> Result<Datum<'a>> {
            self.$target(value.into())
        }
    )*};
}

macro_rules! wide_integers {
    ($($method:ident($type:ty);)*) => {$(
        fn $method(self, value: $type) -> Result<Datum<'a>> {
            self.wide_integer(stringify!($type), &value.to_le_bytes(), value)
        }
    )*};
}

impl<'w, 'a> Serializer for Writer<'w, 'a> {
    type Ok = Datum<'a>;
    type Error = Error;
    type SerializeSeq = Compound<'w, 'a>;
    type SerializeTuple = Tuple<'w, 'a>;
    type SerializeTupleStruct = Compound<'w, 'a>;
    type SerializeTupleVariant = Compound<'w, 'a>;
    type SerializeMap = Compound<'w, 'a>;
    type SerializeStruct = Compound<'w, 'a>;
    type SerializeStructVariant = Compound<'w, 'a>;

    widened! {
        serialize_i8(i8) => serialize_i32; serialize_i16(i16) => serialize_i32; serialize_u8(u8) => serialize_i32;
        serialize_u16(u16) => serialize_i32; serialize_u32(u32) => serialize_i64;
    }

    wide_integers! { serialize_u64(u64); serialize_i128(i128); serialize_u128(u128); }

    fn serialize_bool(self, value: bool) -> Result<Datum<'a>> {
        let target = self.find("a boolean", |of| matches!(of.kind, Kind::Boolean))?;
        Ok(target.datum(Value::Boolean(value)))
    }

    fn serialize_i32(self, value: i32) -> Result<Datum<'a>> {
        match self.targets().find(|target| matches!(target.of.kind, Kind::Int)) {
            Some(target) => Ok(target.datum(Value::Integer(value.into()))),
            None => self.serialize_i64(value.into()),
        }
    }

    fn serialize_i64(self, value: i64) -> Result<Datum<'a>> {
        self.long(value)
    }

    fn serialize_f32(self, value: f32) -> Result<Datum<'a>> {
        self.float(value)
    }

    fn serialize_f64(self, value: f64) -> Result<Datum<'a>> {
        self.double(value)
    }

    fn serialize_char(self, value: char) -> Result<Datum<'a>> {
        self.serialize_str(value.encode_utf8(&mut [0; 4]))
    }

    fn serialize_str(self, text: &str) -> Result<Datum<'a>> {
        let has_symbol = |of: &Type| of.symbols().iter().any(|symbol| symbol == text);
        let first = |fits: &dyn Fn(&Type) -> bool| self.targets().find(|target| fits(target.of));
        if let Some(target) = first(&|of| matches!(of.kind, Kind::String)).or_else(|| first(&has_symbol)) {
            return Ok(target.datum(Value::Text(text.to_owned().into())));
        }
        match first(&|of| of.logical == Logical::Uuid).zip(Uuid::try_parse(text).ok()) {
            Some((target, uuid)) => Ok(target.datum(Value::Bytes(Vec::from(uuid).into()))),
            None => self
                .non_finite(text)
                .unwrap_or_else(|| self.decimal("the string", text)),
        }
    }

    fn serialize_bytes(self, bytes: &[u8]) -> Result<Datum<'a>> {
        let binary = self.find("the byte string", |of| match of.kind {
            Kind::Bytes => !(bytes.is_empty() && of.is_decimal()),
            Kind::Fixed(size) => size == bytes.len(),
            _ => false,
        });
        let is_uuid_text = |of: &Type| matches!(of.kind, Kind::String) && of.logical == Logical::Uuid;
        let target = binary.or_else(|_| self.find("the byte string", |of| is_uuid_text(of) && bytes.len() == 16))?;
        Ok(target.datum(match (&target.of.kind, Uuid::from_slice(bytes)) {
            (Kind::String, Ok(uuid)) => Value::Text(uuid.to_string().into()),
            _ => Value::Bytes(bytes.to_vec().into()),
        }))
    }

    fn serialize_none(self) -> Result<Datum<'a>> {
        self.serialize_unit()
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<Datum<'a>> {
        value.serialize(Writer {
            in_option: true,
            ..self
        })
    }

    fn serialize_unit(self) -> Result<Datum<'a>> {
        Ok(self.find("a null", Type::is_null)?.datum(Value::Null))
    }

    fn serialize_unit_struct(self, name: Name) -> Result<Datum<'a>> {
        match self.record(name) {
            Ok(target) => Compound::new(target, self.mapping).finish(),
            Err(_) => self.serialize_unit(),
        }
    }

    fn serialize_unit_variant(self, name: Name, index: u32, variant: Name) -> Result<Datum<'a>> {
        self.unit_variant(name, index, variant)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: Name, value: &T) -> Result<Datum<'a>> {
        let has_one_field = |of: &Type| matches!(&of.kind, Kind::Record(fields) if fields.len() == 1);
        let mut records = self.targets().filter(|target| has_one_field(target.of));
        let Some(target) = records.find(|target| target.of.label() == name) else {
            return value.serialize(self);
        };
        let mut record = Compound::new(target, self.mapping);
        record.push(value)?;
        record.finish()
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: Name,
        index: u32,
        variant: Name,
        value: &T,
    ) -> Result<Datum<'a>> {
        self.variant(name, index, variant, |target| match target.of.wrapped(variant) {
            Some(id) => {
                let content = value.serialize(Writer::new(self.mapping.schema.get(id), self.mapping))?;
                Ok(target.datum(Value::Record(vec![content])))
            }
            None => Ok(target.wrap(value.serialize(Writer::new(target.of, self.mapping))?)),
        })
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<Compound<'w, 'a>> {
        let array = self.targets().find(|target| matches!(target.of.kind, Kind::Array(_)));
        let bytes = || self.find("a sequence", |of| matches!(of.kind, Kind::Bytes | Kind::Fixed(_)));
        Ok(Compound::new(array.map_or_else(bytes, Ok)?, self.mapping).with_length(length))
    }

    fn serialize_tuple(self, length: usize) -> Result<Tuple<'w, 'a>> {
        match length {
            0 if self.targets().any(|target| target.of.is_null()) => self.serialize_unit().map(Tuple::Complete),
            1 => Ok(Tuple::Single(self)),
            _ => self.serialize_tuple_struct("", length).map(Tuple::Items),
        }
    }

    fn serialize_tuple_struct(self, name: Name, length: usize) -> Result<Compound<'w, 'a>> {
        let fits = |target: &Target<'_>| length > 0 && fields_of(target.of).len() == length;
        match self.named(name).filter(fits).or_else(|| self.targets().find(fits)) {
            Some(record) => Ok(Compound::new(record, self.mapping)),
            None => self.serialize_seq(Some(length)).or_else(|error| {
                let with_defaults = self.record(name).map_err(|_| error)?;
                Ok(Compound::new(with_defaults, self.mapping))
            }),
        }
    }

    fn serialize_tuple_variant(self, name: Name, index: u32, variant: Name, _: usize) -> Result<Compound<'w, 'a>> {
        self.variant(name, index, variant, |target| Ok(Compound::new(target, self.mapping)))
    }

    fn serialize_map(self, length: Option<usize>) -> Result<Compound<'w, 'a>> {
        // A struct with a flattened field is serialized as a map.
        let map = self.targets().find(|target| matches!(target.of.kind, Kind::Map(_)));
        Ok(Compound::new(map.map_or_else(|| self.record("map"), Ok)?, self.mapping).with_length(length))
    }

    fn serialize_struct(self, name: Name, _length: usize) -> Result<Compound<'w, 'a>> {
        Ok(Compound::new(self.record(name)?, self.mapping))
    }

    fn serialize_struct_variant(
        self,
        name: Name,
        index: u32,
        variant: Name,
        length: usize,
    ) -> Result<Compound<'w, 'a>> {
        self.serialize_tuple_variant(name, index, variant, length)
    }

    fn is_human_readable(&self) -> bool {
        super::is_human_readable()
    }
}
