//! The serdes for typed queries of a store.

use std::any::Any;
use std::sync::Arc;

use super::{QueryError, QueryRow};
use crate::serde::{DefaultSerde, Format, SerdeError, SharedSerde};
use crate::stores::{ValueAndTimestamp, VersionedValue, WindowEnds};
use crate::{Window, Windowed};

/// A store's type-erased serdes, as provided by its [factory](crate::stores::StoreFactory).
#[derive(Clone)]
pub struct StoreSerdes {
    typed: Arc<dyn Erased>,
    /// How the end of a window follows from its start, in a window store.
    pub windows: Option<WindowEnds>,
}

struct Typed<K, V>(SharedSerde<K>, SharedSerde<V>);

/// Type-erased operations on values.
trait Erased: Send + Sync {
    fn serdes(&self) -> [&dyn Any; 2];
    fn formats(&self) -> [Format; 2];
    fn is_current(&self, value: &[u8]) -> bool;
    fn rewritten(&self, topic: &str, value: &[u8]) -> Result<Option<Vec<u8>>, SerdeError>;
}

impl<K: 'static, V: 'static> Erased for Typed<K, V> {
    fn serdes(&self) -> [&dyn Any; 2] {
        [&self.0, &self.1]
    }

    fn formats(&self) -> [Format; 2] {
        [Format::of(&*self.0), Format::of(&*self.1)]
    }

    fn is_current(&self, value: &[u8]) -> bool {
        self.1.is_current(value)
    }

    fn rewritten(&self, topic: &str, value: &[u8]) -> Result<Option<Vec<u8>>, SerdeError> {
        let (read, mut bytes) = (self.1.deserialize(topic, Some(value))?, Vec::new());
        Ok(self.1.serialize(topic, &read, &mut bytes)?.then_some(bytes))
    }
}

impl StoreSerdes {
    /// Wraps a key serde and a value serde. For window and session stores, the key excludes the window.
    #[must_use]
    pub fn of<K: 'static, V: 'static>(key: &SharedSerde<K>, value: &SharedSerde<V>) -> Self {
        StoreSerdes {
            typed: Arc::new(Typed(Arc::clone(key), Arc::clone(value))),
            windows: None,
        }
    }

    /// Sets how the ends of a window store's windows are computed.
    #[must_use]
    pub fn in_windows(mut self, ends: WindowEnds) -> Self {
        self.windows = Some(ends);
        self
    }

    /// Applies [`Serde::is_current`](crate::Serde::is_current) to a value.
    #[must_use]
    pub fn is_current(&self, value: &[u8]) -> bool {
        self.typed.is_current(value)
    }

    /// Deserializes and reserializes a value of the changelog `topic`. Returns `None` if the result is null.
    ///
    /// # Errors
    /// Returns the serde's errors.
    pub fn rewritten(&self, topic: &str, value: &[u8]) -> Result<Option<Vec<u8>>, SerdeError> {
        self.typed.rewritten(topic, value)
    }

    /// Returns the serdes if their types are `K` and `V`.
    pub(crate) fn typed<K: 'static, V: 'static>(&self) -> Option<(SharedSerde<K>, SharedSerde<V>)> {
        self.key().zip(self.value())
    }

    /// Returns the key serde if its type is `K`.
    pub(crate) fn key<K: 'static>(&self) -> Option<SharedSerde<K>> {
        let [key, _] = self.typed.serdes();
        key.downcast_ref().cloned()
    }

    /// Returns the value serde if its type is `V`.
    pub(crate) fn value<V: 'static>(&self) -> Option<SharedSerde<V>> {
        let [_, value] = self.typed.serdes();
        value.downcast_ref().cloned()
    }

    /// Returns the formats of the keys and the values.
    pub(crate) fn formats(&self) -> [Format; 2] {
        self.typed.formats()
    }
}

impl std::fmt::Debug for StoreSerdes {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StoreSerdes").finish_non_exhaustive()
    }
}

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
