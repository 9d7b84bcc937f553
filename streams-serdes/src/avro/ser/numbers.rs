//! Writes a number as the Avro type that matches its Rust type, or else as one that holds it exactly.

use super::Writer;
use crate::avro::datum::{Datum, Result, Value};
use crate::avro::schema::{Kind, Type};

/// Every integer up to this size is an exact `f64`.
const LAST_EXACT_INTEGER: u64 = 1 << f64::MANTISSA_DIGITS;

impl<'a> Writer<'_, 'a> {
    pub(super) fn long(self, value: i64) -> Result<Datum<'a>> {
        if let Some(target) = self.targets().find(|target| matches!(target.of.kind, Kind::Long)) {
            return Ok(target.datum(Value::Integer(value)));
        }
        if !self.converts_numbers || self.targets().any(|target| target.of.is_decimal()) {
            return self.decimal("the integer", &value.to_string());
        }
        let int = self.targets().find(|target| matches!(target.of.kind, Kind::Int));
        match int {
            Some(target) if i32::try_from(value).is_ok() => Ok(target.datum(Value::Integer(value))),
            _ if value.unsigned_abs() <= LAST_EXACT_INTEGER && self.has_float() => self.double(value as f64),
            Some(_) => Err("the integer is out of the range of the Avro type `int`; use a `long`".into()),
            None => Err(format!("the integer does not fit the Avro type `{}`", self.of.label()).into()),
        }
    }

    pub(super) fn float(self, value: f32) -> Result<Datum<'a>> {
        match self.find("an `f32`", |of| matches!(of.kind, Kind::Float)) {
            Ok(target) => Ok(target.datum(Value::Float(value))),
            Err(_) if self.converts_numbers && self.has_float() => self.double(value.into()),
            Err(error) => Err(error),
        }
    }

    pub(super) fn double(self, value: f64) -> Result<Datum<'a>> {
        if let Some(target) = self.targets().find(|target| matches!(target.of.kind, Kind::Double)) {
            return Ok(target.datum(Value::Double(value)));
        }
        let is_float = |of: &Type| self.converts_numbers && matches!(of.kind, Kind::Float);
        let (target, narrow) = (self.find("an `f64`", is_float)?, value as f32);
        if f64::from(narrow).to_bits() != value.to_bits() && !value.is_nan() {
            return Err("the Avro type `float` would round the number; use a `double`, or an `f32`".into());
        }
        Ok(target.datum(Value::Float(narrow)))
    }

    /// Writes the string that stands for NaN or an infinity in a `serde_json::Value`, if `text` is one.
    pub(super) fn non_finite(self, text: &str) -> Option<Result<Datum<'a>>> {
        let value = match text {
            "NaN" => f64::NAN,
            "Infinity" => f64::INFINITY,
            "-Infinity" => f64::NEG_INFINITY,
            _ => return None,
        };
        (self.converts_numbers && self.has_float()).then(|| self.double(value))
    }

    fn has_float(self) -> bool {
        self.targets()
            .any(|target| matches!(target.of.kind, Kind::Float | Kind::Double))
    }
}
