//! `serde_json::Value`.

use std::borrow::Cow;

use ::serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Number, Value};

use crate::serde::json::to_json;
use crate::serde::{DefaultSerde, Json, Serde, SerdeError, heap_size};

/// JSON in which equal values have equal bytes. Fields are sorted by name, even if some crate enables the feature
/// `preserve_order` of `serde_json`, and -0.0 is written as 0.0.
#[derive(Clone, Copy, Debug, Default)]
pub struct SortedJson;

impl Serde<Value> for SortedJson {
    fn serialize(&self, _topic: &str, value: &Value, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        to_json(&SortedValue::of(value), out).map(|()| true)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Value, SerdeError> {
        Json::new().deserialize(topic, bytes)
    }

    fn heap_bytes(&self, value: &Value) -> Option<usize> {
        heap_size(value)
    }

    fn format(&self) -> String {
        "json".to_owned()
    }
}

impl DefaultSerde for Value {
    type Serde = SortedJson;
}

/// Owned only if the round-trip check has read it back.
struct SortedValue<'a>(Cow<'a, Value>);

impl<'a> SortedValue<'a> {
    fn of(value: &'a Value) -> Self {
        SortedValue(Cow::Borrowed(value))
    }
}

impl Serialize for SortedValue<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &*self.0 {
            Value::Array(elements) => serializer.collect_seq(elements.iter().map(SortedValue::of)),
            Value::Object(fields) => {
                let mut fields = Vec::from_iter(fields.iter().map(|(name, value)| (name, SortedValue::of(value))));
                fields.sort_unstable_by_key(|(name, _)| *name);
                serializer.collect_map(fields)
            }
            Value::Number(number) if Number::from_f64(0.0).as_ref() == Some(number) => serializer.serialize_f64(0.0),
            other => other.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for SortedValue<'_> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Cow::deserialize(deserializer).map(SortedValue)
    }
}
