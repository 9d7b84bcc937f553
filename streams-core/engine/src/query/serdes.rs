//! The serdes for typed queries of a store.

use std::sync::Arc;

use super::{QueryError, QueryRow};
use crate::serde::{DefaultSerde, SerdeError, SharedSerde};
use crate::stores::key_range::{KeyBounds, RangePlan, check_prefix};
use crate::stores::{ValueAndTimestamp, VersionedValue};
use crate::{Window, Windowed};

/// The serdes that serialize query keys and deserialize result rows.
pub struct RowSerdes<K, V> {
    store: Arc<str>,
    /// The topic name that is passed to serdes: the changelog's.
    topic: Arc<str>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
}

impl<K, V> Clone for RowSerdes<K, V> {
    fn clone(&self) -> Self {
        RowSerdes {
            store: Arc::clone(&self.store),
            topic: Arc::clone(&self.topic),
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
        }
    }
}

impl<K: 'static, V: 'static> RowSerdes<K, V> {
    /// Creates the serdes for a store. `topic`, the store's changelog, is passed to the serdes.
    #[must_use]
    pub fn new(store: &str, topic: &str, key: SharedSerde<K>, value: SharedSerde<V>) -> Self {
        RowSerdes {
            store: store.into(),
            topic: topic.into(),
            key,
            value,
        }
    }

    /// Creates the serdes for a store from its types' default serdes, which must ignore the topic.
    #[must_use]
    pub fn of(store: &str) -> Self
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        Self::new(store, store, K::shared(), V::shared())
    }

    /// Returns the store's name.
    #[must_use]
    pub fn store(&self) -> &str {
        &self.store
    }

    /// Returns the names of the key and value formats; see [`Serde::format`](crate::Serde::format).
    #[must_use]
    pub fn formats(&self) -> (String, String) {
        (self.key.format(), self.value.format())
    }

    fn unusable(&self, source: SerdeError) -> QueryError {
        QueryError::Unconvertible {
            store: self.store.to_string(),
            source,
        }
    }

    /// Serializes a key.
    ///
    /// # Errors
    /// [`QueryError::Unconvertible`] if the key cannot be serialized or is null.
    pub fn key_bytes(&self, key: &K) -> Result<Vec<u8>, QueryError> {
        let mut bytes = Vec::new();
        let written = self.key.serialize(&self.topic, key, &mut bytes);
        if written.map_err(|source| self.unusable(source))? {
            return Ok(bytes);
        }
        let type_name = std::any::type_name::<K>();
        Err(self.unusable(SerdeError::Null { what: "key", type_name }))
    }

    pub(super) fn plan(&self, bounds: &KeyBounds<'_, K>) -> Result<RangePlan, QueryError> {
        bounds
            .plan(&self.key, &self.topic)
            .map_err(|source| self.unusable(source))
    }

    pub(super) fn check_prefix(&self, prefix: &[u8]) -> Result<(), QueryError> {
        check_prefix(&self.key, prefix).map_err(|source| self.unusable(source))
    }

    fn key(&self, row: &QueryRow) -> Result<K, QueryError> {
        let key = self.key.deserialize(&self.topic, Some(&row.key));
        key.map_err(|source| self.unusable(source))
    }

    fn value(&self, row: &QueryRow) -> Result<V, QueryError> {
        let value = crate::serde::store_read::scope(|| self.value.deserialize(&self.topic, Some(&row.value)));
        value.map_err(|source| self.unusable(source))
    }

    /// Deserializes a row's value, with its event time (ms since the Unix epoch; -1 if the store keeps none).
    ///
    /// # Errors
    /// Returns [`QueryError::Unconvertible`] if the bytes are of a different type.
    pub fn value_and_timestamp(&self, row: &QueryRow) -> Result<ValueAndTimestamp<V>, QueryError> {
        Ok(ValueAndTimestamp {
            value: self.value(row)?,
            timestamp_ms: row.timestamp_ms.unwrap_or(-1),
        })
    }

    /// Deserializes a row of a key-value store.
    ///
    /// # Errors
    /// As [`value_and_timestamp`](Self::value_and_timestamp).
    pub fn key_value(&self, row: &QueryRow) -> Result<(K, ValueAndTimestamp<V>), QueryError> {
        Ok((self.key(row)?, self.value_and_timestamp(row)?))
    }

    /// Deserializes a row of a window store.
    ///
    /// # Errors
    /// As [`value_and_timestamp`](Self::value_and_timestamp).
    pub fn windowed(&self, row: &QueryRow) -> Result<(Windowed<K>, ValueAndTimestamp<V>), QueryError> {
        let windowed = Windowed::new(self.key(row)?, window_of(row));
        Ok((windowed, self.value_and_timestamp(row)?))
    }

    /// Deserializes a row of a session store.
    ///
    /// # Errors
    /// As [`value_and_timestamp`](Self::value_and_timestamp).
    pub fn session(&self, row: &QueryRow) -> Result<(Windowed<K>, V), QueryError> {
        let windowed = Windowed::new(self.key(row)?, window_of(row));
        Ok((windowed, self.value(row)?))
    }

    /// Deserializes a row of a versioned store.
    ///
    /// # Errors
    /// As [`value_and_timestamp`](Self::value_and_timestamp).
    pub fn version(&self, row: &QueryRow) -> Result<VersionedValue<V>, QueryError> {
        Ok(VersionedValue {
            value: self.value(row)?,
            from_ms: row.start_ms.unwrap_or(0),
            to_ms: row.end_ms,
        })
    }
}

fn window_of(row: &QueryRow) -> Window {
    Window::new(row.start_ms.unwrap_or(0), row.end_ms.unwrap_or(i64::MAX))
}
