//! Converts the formats of this module to and from JSON by their names, for tools that do not know the types.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::str::FromStr;

use serde_json::Value;
use serde_json::value::RawValue;

use super::times::{Iso, UtcDateTime};
use super::tuples::{put_field, take_field};
use crate::codec::{ListEncoding, decode_list, encode_list};
use crate::serde::list::encoding;
use crate::serde::{Bytes, DefaultSerde, OptionSerde, Serde};

/// The JSON form of a format. Tuples, sequences and sets are arrays. A map is an object if its keys are strings, and
/// otherwise an array of pairs.
#[derive(Clone, Debug)]
pub struct JsonForm(Form);

impl JsonForm {
    /// Returns the form of a tuple, a collection, a decimal, a date or time, or an integer that Java lacks. Returns `None`
    /// for other formats, and if an element has a format without a JSON form.
    #[must_use]
    pub fn of(format: &str) -> Option<Self> {
        let is_covered = format.ends_with(')')
            || format.starts_with("uint")
            || matches!(format, "int8" | "int128" | "decimal")
            || matches!(format, "instant" | "date-time" | "date" | "time" | "duration");
        if !is_covered {
            return None;
        }
        let mut rest = format;
        Form::parse(&mut rest).filter(|_| rest.is_empty()).map(JsonForm)
    }

    /// Returns the JSON text of `bytes`, or `None` if they do not have the format.
    #[must_use]
    pub fn to_json(&self, bytes: &[u8]) -> Option<String> {
        self.0.to_json(Some(bytes))
    }

    /// Returns the bytes of a JSON text, or `None` if it does not have the form.
    #[must_use]
    pub fn to_bytes(&self, json: &str) -> Option<Vec<u8>> {
        self.0.to_bytes(json.trim())
    }
}

/// Converts bytes to JSON text if their format is known, which includes Java's primitive ones.
pub(crate) fn json_by_format(mut format: &str, bytes: &[u8]) -> Option<String> {
    Form::parse(&mut format)
        .filter(|_| format.is_empty())?
        .to_json(Some(bytes))
}

/// Like [`Serde::to_json`], but converts Kafka's null to `null`.
pub fn nullable_json<T>(serde: &(impl Serde<T> + ?Sized), topic: &str, bytes: Option<&[u8]>) -> Option<String> {
    match bytes {
        Some(bytes) => serde.to_json(topic, bytes),
        None => Some("null".to_owned()),
    }
}

#[derive(Clone, Debug)]
enum Form {
    Text,
    Decimal,
    Json,
    Scalar {
        size: Option<usize>,
        to_json: fn(&[u8]) -> Option<String>,
        to_bytes: fn(&str) -> Option<Vec<u8>>,
    },
    Tuple(Vec<Form>),
    List(Box<Form>),
    /// A map with strings as keys, and the form of its values.
    Object(Box<Form>),
}

impl Form {
    /// Removes one format name from the start of `rest`.
    fn parse(rest: &mut &str) -> Option<Form> {
        let name;
        (name, *rest) = rest.split_at(rest.find(['(', '+', ')']).unwrap_or(rest.len()));
        let mut inner = Vec::new();
        while let Some(after) = rest.strip_prefix(if inner.is_empty() { '(' } else { '+' }) {
            *rest = after;
            inner.push(Form::parse(rest)?);
        }
        if !inner.is_empty() {
            *rest = rest.strip_prefix(')')?;
        }
        Some(match (name, inner.as_slice()) {
            ("tuple", [_, ..]) => Form::Tuple(inner),
            ("list" | "sequence" | "set", [element]) => Form::List(Box::new(element.clone())),
            ("map", [Form::Text, value]) => Form::Object(Box::new(value.clone())),
            ("map", [_, _]) => Form::List(Box::new(Form::Tuple(inner))),
            ("string", []) => Form::Text,
            ("decimal", []) => Form::Decimal,
            ("json" | "connect-json", []) => Form::Json,
            ("uuid", []) => Form::scalar::<uuid::Uuid>(),
            ("boolean", []) => Form::scalar::<bool>(),
            ("float", []) => Form::scalar::<f32>(),
            ("double", []) => Form::scalar::<f64>(),
            ("int8", []) => Form::scalar::<i8>(),
            ("short", []) => Form::scalar::<i16>(),
            ("integer", []) => Form::scalar::<i32>(),
            ("long", []) => Form::scalar::<i64>(),
            ("int128", []) => Form::scalar::<i128>(),
            ("uint16", []) => Form::scalar::<u16>(),
            ("uint32", []) => Form::scalar::<u32>(),
            ("uint64", []) => Form::scalar::<u64>(),
            ("uint128", []) => Form::scalar::<u128>(),
            ("instant", []) => Form::iso::<UtcDateTime>(),
            ("date-time", []) => Form::iso::<jiff::civil::DateTime>(),
            ("date", []) => Form::iso::<jiff::civil::Date>(),
            ("time", []) => Form::iso::<jiff::civil::Time>(),
            ("duration", []) => Form::iso::<jiff::SignedDuration>(),
            _ => return None,
        })
    }

    fn scalar<T: DefaultSerde + Debug + FromStr>() -> Form {
        Form::Scalar {
            size: T::Serde::default().list_element_size(),
            to_json: |bytes| {
                let text = format!("{:?}", T::Serde::default().deserialize("", Some(bytes)).ok()?);
                // UUIDs, NaN and the infinities need quotes.
                Some(if is_json(&text) {
                    text
                } else {
                    Value::from(text).to_string()
                })
            },
            to_bytes: |json| {
                let (value, mut bytes) = (json.trim_matches('"').parse::<T>().ok()?, Vec::new());
                T::Serde::default().serialize("", &value, &mut bytes).ok()?;
                Some(bytes)
            },
        }
    }

    /// Returns the form of a date or time. It accepts any spelling, such as one without fractional digits.
    fn iso<T: Iso>() -> Form {
        Form::Scalar {
            size: None,
            to_json: |bytes| Form::Text.to_json(Some(bytes)),
            to_bytes: |json| Some(format!("{:.9}", json.trim_matches('"').parse::<T>().ok()?).into_bytes()),
        }
    }

    fn list_encoding(&self) -> ListEncoding {
        match self {
            Form::Scalar { size, .. } => encoding(*size),
            _ => ListEncoding::Variable,
        }
    }

    fn to_json(&self, bytes: Option<&[u8]>) -> Option<String> {
        let Some(bytes) = bytes else {
            return Some("null".to_owned());
        };
        match self {
            Form::Text | Form::Decimal => Some(Value::from(std::str::from_utf8(bytes).ok()?).to_string()),
            Form::Json => {
                let text = std::str::from_utf8(bytes).ok()?;
                is_json(text).then(|| text.replace(['\n', '\r', '\t'], " "))
            }
            Form::Scalar { to_json, .. } => to_json(bytes),
            Form::Tuple(fields) => Some(format!("[{}]", fields_to_json(fields, bytes)?.join(","))),
            Form::List(form) => {
                let mut elements = Vec::new();
                for element in decode_list(form.list_encoding(), bytes).ok()? {
                    elements.push(form.to_json(element)?);
                }
                Some(format!("[{}]", elements.join(",")))
            }
            Form::Object(form) => {
                let mut entries = Vec::new();
                for entry in decode_list(ListEncoding::Variable, bytes).ok()? {
                    entries.push(fields_to_json([&Form::Text, &**form], entry?)?.join(":"));
                }
                // A null key has no JSON form.
                let has_names = entries.iter().all(|entry| entry.starts_with('"'));
                has_names.then(|| format!("{{{}}}", entries.join(",")))
            }
        }
    }

    fn to_bytes(&self, json: &str) -> Option<Vec<u8>> {
        let mut out = Vec::new();
        match self {
            Form::Text => out = serde_json::from_str::<String>(json).ok()?.into_bytes(),
            Form::Decimal => out = json.trim_matches('"').into(),
            Form::Json => out = json.into(),
            Form::Scalar { to_bytes, .. } => out = to_bytes(json)?,
            Form::Tuple(forms) => {
                let fields: Vec<&RawValue> = serde_json::from_str(json).ok()?;
                if fields.len() != forms.len() {
                    return None;
                }
                for (form, field) in forms.iter().zip(fields) {
                    append_field(&mut out, form.to_nullable(field)?)?;
                }
            }
            Form::List(form) => {
                let mut elements = Vec::new();
                for element in serde_json::from_str::<Vec<&RawValue>>(json).ok()? {
                    elements.push(form.to_nullable(element)?);
                }
                encode_list(form.list_encoding(), elements.iter().map(Option::as_deref), &mut out).ok()?;
            }
            Form::Object(form) => {
                let mut entries = Vec::new();
                for (name, value) in serde_json::from_str::<BTreeMap<String, &RawValue>>(json).ok()? {
                    let mut entry = Vec::new();
                    append_field(&mut entry, Some(name.into_bytes()))?;
                    append_field(&mut entry, form.to_nullable(value)?)?;
                    entries.push(Some(entry));
                }
                encode_list(ListEncoding::Variable, entries.iter().map(Option::as_deref), &mut out).ok()?;
            }
        }
        Some(out)
    }

    /// Like `to_bytes`, but returns `Some(None)` for `null`.
    fn to_nullable(&self, json: &RawValue) -> Option<Option<Vec<u8>>> {
        match json.get() {
            "null" => Some(None),
            text => self.to_bytes(text).map(Some),
        }
    }
}

fn is_json(text: &str) -> bool {
    serde_json::from_str::<&RawValue>(text).is_ok()
}

fn fields_to_json<'a>(forms: impl IntoIterator<Item = &'a Form>, mut rest: &[u8]) -> Option<Vec<String>> {
    let mut fields = Vec::new();
    for form in forms {
        fields.push(form.to_json(take_field::<()>(&mut rest).ok()?)?);
    }
    rest.is_empty().then_some(fields)
}

fn append_field(out: &mut Vec<u8>, field: Option<Vec<u8>>) -> Option<()> {
    put_field(out, |out| OptionSerde(Bytes).serialize("", &field, out)).ok()
}
