//! The rows of a table's topic, as hashes.

use std::collections::HashMap;

use super::anchor::hash;

/// The hash of each key's value, by the hash of the key.
#[derive(Default, PartialEq, Eq)]
pub(super) struct Table(HashMap<u64, u64>);

impl Table {
    /// Applies a record. Returns `false` if it has no key, or repeats its row's value.
    pub(super) fn update(&mut self, key: Option<&[u8]>, value: Option<&[u8]>) -> bool {
        match value {
            _ if key.is_none() => false,
            Some(_) => self.0.insert(hash(key), hash(value)) != Some(hash(value)),
            None => {
                self.0.remove(&hash(key));
                true
            }
        }
    }

    /// Returns a hash of all rows. Savepoints store it.
    pub(super) fn digest(&self) -> u64 {
        let mut sum = 0_u64;
        for (key, value) in &self.0 {
            sum = sum.wrapping_add(hash(Some([key.to_be_bytes(), value.to_be_bytes()].as_flattened())));
        }
        sum
    }
}
