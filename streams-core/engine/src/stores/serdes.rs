//! The serdes of a store or a topic, for code that does not know its types.

use std::any::Any;
use std::sync::Arc;

use super::WindowEnds;
use crate::serde::{Format, SerdeError, SharedSerde};

/// The type-erased serdes of a store, a source or a sink, as provided by its factory.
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
    fn key_json(&self, topic: &str, key: &[u8]) -> Option<String>;
    fn value_json(&self, topic: &str, value: &[u8]) -> Option<String>;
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

    fn key_json(&self, topic: &str, key: &[u8]) -> Option<String> {
        self.0.to_json(topic, key)
    }

    fn value_json(&self, topic: &str, value: &[u8]) -> Option<String> {
        self.1.to_json(topic, value)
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

    /// Applies [`Serde::to_json`](crate::Serde::to_json) to a key.
    #[must_use]
    pub fn key_json(&self, topic: &str, key: &[u8]) -> Option<String> {
        self.typed.key_json(topic, key)
    }

    /// Applies [`Serde::to_json`](crate::Serde::to_json) to a value.
    #[must_use]
    pub fn value_json(&self, topic: &str, value: &[u8]) -> Option<String> {
        self.typed.value_json(topic, value)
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
    #[must_use]
    pub fn formats(&self) -> [Format; 2] {
        self.typed.formats()
    }
}

impl std::fmt::Debug for StoreSerdes {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StoreSerdes").finish_non_exhaustive()
    }
}
