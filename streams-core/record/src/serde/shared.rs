//! Implements `Serde` for shared serdes, so that they can be nested in others (`OptionSerde`, `TimeWindowed`).

use std::sync::Arc;

use super::{Serde, SerdeError};

impl<T: 'static, S: Serde<T> + ?Sized> Serde<T> for Arc<S> {
    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        (**self).serialize(topic, value, out)
    }

    fn serialize_output(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        (**self).serialize_output(topic, value, out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        (**self).deserialize(topic, bytes)
    }

    fn deserialize_into(&self, topic: &str, bytes: Option<&[u8]>, into: &mut T) -> Result<(), SerdeError> {
        (**self).deserialize_into(topic, bytes, into)
    }

    fn is_null(&self, value: &T) -> bool {
        (**self).is_null(value)
    }

    fn partition_bytes<'b>(&self, serialized: &'b [u8]) -> &'b [u8] {
        (**self).partition_bytes(serialized)
    }

    fn list_element_size(&self) -> Option<usize> {
        (**self).list_element_size()
    }

    fn sorts_by_bytes(&self) -> bool {
        (**self).sorts_by_bytes()
    }

    fn heap_bytes(&self, value: &T) -> Option<usize> {
        (**self).heap_bytes(value)
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        (**self).to_json(topic, bytes)
    }

    fn format(&self) -> String {
        (**self).format()
    }

    fn field_names(&self) -> Vec<String> {
        (**self).field_names()
    }

    fn older_formats(&self) -> Vec<String> {
        (**self).older_formats()
    }

    fn is_current(&self, bytes: &[u8]) -> bool {
        (**self).is_current(bytes)
    }
}
