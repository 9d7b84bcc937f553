//! Sequences, ordered sets and ordered maps, in Java's list format. A map is a list of pairs.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::as_json::json_by_format;
use super::tuples::{Fields, combinations, heap_bytes, put_field};
use crate::serde::format::each_inside;
use crate::serde::list::{list_json, read_list, write_list};
use crate::serde::primitives::convert_error;
use crate::serde::{DefaultSerde, Format, Serde, SerdeError};

/// The serde of a collection, made of the serde of its elements.
#[derive(Clone, Copy, Debug, Default)]
pub struct Elements<S>(pub(super) S);

/// Estimates the entries that a B-tree has allocated: its nodes have room for 11, and are about half full.
fn tree_capacity(len: usize) -> usize {
    (2 * len).next_multiple_of(11)
}

fn read_array<T, const N: usize>(
    serde: &impl Serde<T>,
    topic: &str,
    bytes: Option<&[u8]>,
) -> Result<[T; N], SerdeError> {
    let elements: Vec<T> = read_list(serde, topic, bytes)?;
    let count = elements.len();
    elements
        .try_into()
        .map_err(|_| convert_error::<[T; N]>(format!("the list has {count} elements")))
}

macro_rules! collections {
    ($([$($generics:tt)*] $type:ty, $format:literal, $read:ident, $capacity:expr;)*) => {$(
        impl<S: Serde<T>, $($generics)*> Serde<$type> for Elements<S> {
            fn serialize(&self, topic: &str, value: &$type, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
                write_list(value, self.0.list_element_size(), out, |element, out| self.0.serialize(topic, element, out))
            }

            fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<$type, SerdeError> {
                $read(&self.0, topic, bytes)
            }

            fn heap_bytes(&self, value: &$type) -> Option<usize> {
                let capacity: fn(&$type) -> usize = $capacity;
                let owned: Option<usize> = value.iter().map(|element| heap_bytes(&self.0, element)).sum();
                Some(owned? + capacity(value) * size_of::<T>())
            }

            fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
                list_json(&self.0, topic, bytes)
            }

            fn format(&self) -> String {
                format!("{}({})", $format, self.0.format())
            }

            fn field_names(&self) -> Vec<String> {
                self.0.field_names()
            }

            fn older_formats(&self) -> Vec<String> {
                each_inside($format, &self.0.older_formats())
            }
        }
    )*};
}

collections! {
    [T] Vec<T>, "sequence", read_list, Vec::capacity;
    [T] VecDeque<T>, "sequence", read_list, VecDeque::capacity;
    [T, const N: usize] [T; N], "sequence", read_array, |_| 0;
    [T: Ord] BTreeSet<T>, "set", read_list, |set| tree_capacity(set.len());
}

impl<K: Ord, V, SK: Serde<K>, SV: Serde<V>> Serde<BTreeMap<K, V>> for Elements<Fields<(SK, SV)>> {
    fn serialize(&self, topic: &str, map: &BTreeMap<K, V>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let Fields((keys, values)) = &self.0;
        write_list(map, None, out, |(key, value), out| {
            put_field(out, |out| keys.serialize(topic, key, out))?;
            put_field(out, |out| values.serialize(topic, value, out))?;
            Ok(true)
        })
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<BTreeMap<K, V>, SerdeError> {
        read_list::<(K, V), _>(&self.0, topic, bytes)
    }

    fn heap_bytes(&self, map: &BTreeMap<K, V>) -> Option<usize> {
        let Fields((keys, values)) = &self.0;
        let mut bytes = tree_capacity(map.len()) * size_of::<(K, V)>();
        for (key, value) in map {
            bytes += heap_bytes(keys, key)? + heap_bytes(values, value)?;
        }
        Some(bytes)
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        let as_object = json_by_format(&Serde::<BTreeMap<K, V>>::format(self), bytes);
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

impl<T: DefaultSerde> DefaultSerde for VecDeque<T> {
    type Serde = Elements<T::Serde>;
}

impl<T: DefaultSerde, const N: usize> DefaultSerde for [T; N] {
    type Serde = Elements<T::Serde>;
}

impl<T: DefaultSerde + Ord> DefaultSerde for BTreeSet<T> {
    type Serde = Elements<T::Serde>;
}

impl<K: DefaultSerde + Ord, V: DefaultSerde> DefaultSerde for BTreeMap<K, V> {
    type Serde = Elements<Fields<(K::Serde, V::Serde)>>;
}
