//! Hash sets and hash maps, in the formats of the ordered ones. Entries are sorted by their keys' bytes, so that equal collections
//! have equal bytes.

use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher, Hash};

use super::as_json::json_by_format;
use super::collections::Elements;
use super::tuples::{Fields, combinations, heap_bytes, put_field};
use crate::serde::format::each_inside;
use crate::serde::list::{list_json, read_list, write_list};
use crate::serde::{Bytes, DefaultSerde, Format, OptionSerde, Serde, SerdeError};

/// Returns the bytes of `key`, or `None` for a null.
fn key_bytes<K>(serde: &impl Serde<K>, topic: &str, key: &K) -> Result<Option<Vec<u8>>, SerdeError> {
    let mut bytes = Vec::new();
    Ok(serde.serialize(topic, key, &mut bytes)?.then_some(bytes))
}

impl<T: Eq + Hash, H: BuildHasher + Default, S: Serde<T>> Serde<HashSet<T, H>> for Elements<S> {
    fn serialize(&self, topic: &str, set: &HashSet<T, H>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let mut elements = Vec::with_capacity(set.len());
        for element in set {
            elements.push(key_bytes(&self.0, topic, element)?);
        }
        elements.sort_unstable();
        write_list(&elements, self.0.list_element_size(), out, |element, out| {
            OptionSerde(Bytes).serialize(topic, element, out)
        })
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<HashSet<T, H>, SerdeError> {
        read_list(&self.0, topic, bytes)
    }

    fn heap_bytes(&self, set: &HashSet<T, H>) -> Option<usize> {
        let owned: Option<usize> = set.iter().map(|element| heap_bytes(&self.0, element)).sum();
        Some(owned? + set.capacity() * size_of::<T>())
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        list_json(&self.0, topic, bytes)
    }

    fn format(&self) -> String {
        format!("set({})", self.0.format())
    }

    fn field_names(&self) -> Vec<String> {
        self.0.field_names()
    }

    fn older_formats(&self) -> Vec<String> {
        each_inside("set", &self.0.older_formats())
    }
}

impl<K: Eq + Hash, V, H: BuildHasher + Default, SK: Serde<K>, SV: Serde<V>> Serde<HashMap<K, V, H>>
    for Elements<Fields<(SK, SV)>>
{
    fn serialize(&self, topic: &str, map: &HashMap<K, V, H>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let Fields((keys, values)) = &self.0;
        let mut entries = Vec::with_capacity(map.len());
        for (key, value) in map {
            entries.push((key_bytes(keys, topic, key)?, value));
        }
        entries.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
        write_list(entries, None, out, |(key, value), out| {
            put_field(out, |out| OptionSerde(Bytes).serialize(topic, &key, out))?;
            put_field(out, |out| values.serialize(topic, value, out))?;
            Ok(true)
        })
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<HashMap<K, V, H>, SerdeError> {
        read_list::<(K, V), _>(&self.0, topic, bytes)
    }

    fn heap_bytes(&self, map: &HashMap<K, V, H>) -> Option<usize> {
        let Fields((keys, values)) = &self.0;
        let mut bytes = map.capacity() * size_of::<(K, V)>();
        for (key, value) in map {
            bytes += heap_bytes(keys, key)? + heap_bytes(values, value)?;
        }
        Some(bytes)
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        let as_object = json_by_format(&Serde::<HashMap<K, V, H>>::format(self), bytes);
        as_object.or_else(|| list_json::<(K, V)>(&self.0, topic, bytes))
    }

    fn format(&self) -> String {
        let Fields((keys, values)) = &self.0;
        format!("map({}+{})", keys.format(), values.format())
    }

    fn field_names(&self) -> Vec<String> {
        let Fields((keys, values)) = &self.0;
        [
            crate::serde::fields_inside("key", &keys.field_names()),
            values.field_names(),
        ]
        .concat()
    }

    fn older_formats(&self) -> Vec<String> {
        let Fields((keys, values)) = &self.0;
        combinations("map", &[Format::of(keys), Format::of(values)]).split_off(1)
    }
}

impl<T: DefaultSerde + Eq + Hash, H: BuildHasher + Default + 'static> DefaultSerde for HashSet<T, H> {
    type Serde = Elements<T::Serde>;
}

impl<K: DefaultSerde + Eq + Hash, V: DefaultSerde, H: BuildHasher + Default + 'static> DefaultSerde
    for HashMap<K, V, H>
{
    type Serde = Elements<Fields<(K::Serde, V::Serde)>>;
}
