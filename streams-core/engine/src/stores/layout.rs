//! The encoding of typed keys in the task's state and in the changelog, for each kind of store.

use crate::processor::GuardedSerde;
use std::ops::Bound;

use streams_state::{Direction, StateError, StoreId, TaskState};

use crate::codec::SessionKey;
use crate::serde::{SerdeError, SharedSerde};
use crate::stores::{InWindows, WindowEnds};
use crate::windowed::{Window, Windowed};

/// The byte layout of a kind of store. A key's *identity* is the encoded form that identifies its row.
pub trait Layout: 'static {
    /// The typed key.
    type Key: 'static;

    /// Appends the key's identity. Returns `false` if the key is null.
    ///
    /// # Errors
    /// Fails if the key cannot be serialized.
    fn encode(&self, topic: &str, key: &Self::Key, out: &mut Vec<u8>) -> Result<bool, SerdeError>;

    /// Decodes a key from its identity.
    ///
    /// # Errors
    /// Fails if the bytes are not a key.
    fn decode(&self, topic: &str, bytes: &[u8]) -> Result<Self::Key, SerdeError>;

    /// Passes the stored value of a key to `read`.
    ///
    /// # Errors
    /// Fails if the storage cannot be read.
    fn read(
        &self,
        state: &TaskState,
        id: StoreId,
        key: &[u8],
        read: &mut dyn FnMut(Option<&[u8]>),
    ) -> Result<(), StateError>;

    /// Writes the value of a key. `None` deletes it.
    ///
    /// # Errors
    /// Fails if the storage cannot be written.
    fn write(&self, state: &mut TaskState, id: StoreId, key: &[u8], value: Option<&[u8]>) -> Result<(), StateError>;

    /// Returns the identities of up to `count` stored rows.
    ///
    /// # Errors
    /// Fails if the storage cannot be read.
    fn first_keys(&self, _state: &mut TaskState, _id: StoreId, _count: usize) -> Result<Vec<Vec<u8>>, StateError> {
        Ok(Vec::new())
    }

    /// Returns the event time (ms) that determines a row's time bucket, if the layout has buckets.
    fn bucket_time_ms(&self, _key: &[u8]) -> Option<i64> {
        None
    }

    /// Returns whether identities are session keys.
    fn has_sessions(&self) -> bool {
        false
    }

    /// Returns a row's serialized key, and the window under which the cache's index lists it. That index is ordered by
    /// end, so a window of a window store is listed as its first millisecond.
    fn index_entry<'b>(&self, _identity: &'b [u8]) -> Option<(&'b [u8], Window)> {
        None
    }

    /// Returns the window in a key, if the store has windows or sessions.
    fn window_of(&self, _key: &Self::Key) -> Option<Window> {
        None
    }

    /// Returns the bytes that follow the identity in the changelog key.
    fn changelog_suffix(&self) -> &'static [u8] {
        &[]
    }
}

/// The layout of key-value stores: the identity is the serialized key.
pub struct KeyValueLayout<K> {
    serde: SharedSerde<K>,
}

impl<K> KeyValueLayout<K> {
    /// Creates a layout with this key serde.
    pub fn new(serde: SharedSerde<K>) -> Self {
        KeyValueLayout { serde }
    }

    /// Returns the key serde.
    #[must_use]
    pub fn key_serde(&self) -> &SharedSerde<K> {
        &self.serde
    }
}

impl<K: 'static> Layout for KeyValueLayout<K> {
    type Key = K;

    fn encode(&self, topic: &str, key: &K, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        self.serde.serialize_guarded(topic, key, out)
    }

    fn decode(&self, topic: &str, bytes: &[u8]) -> Result<K, SerdeError> {
        self.serde.deserialize_guarded(topic, Some(bytes))
    }

    fn read(
        &self,
        state: &TaskState,
        id: StoreId,
        key: &[u8],
        read: &mut dyn FnMut(Option<&[u8]>),
    ) -> Result<(), StateError> {
        state.get(id, key, read)
    }

    fn write(&self, state: &mut TaskState, id: StoreId, key: &[u8], value: Option<&[u8]>) -> Result<(), StateError> {
        state.put(id, key, value)
    }

    fn first_keys(&self, state: &mut TaskState, id: StoreId, count: usize) -> Result<Vec<Vec<u8>>, StateError> {
        let rows = state.range(id, Bound::Unbounded, Bound::Unbounded, Direction::Forward)?;
        rows.take(count).map(|row| Ok(row?.0.to_vec())).collect()
    }
}

/// The layout of window stores: the identity is `key ++ start8`. The changelog key appends a sequence number of 0
/// (`WindowKeySchema`).
pub struct WindowLayout<K> {
    serde: SharedSerde<K>,
    pub(super) ends: WindowEnds,
}

impl<K: 'static> WindowLayout<K> {
    /// Creates a layout for windows of `size_ms`. Decoding uses the size to compute a window's end.
    pub fn new(serde: SharedSerde<K>, size_ms: i64) -> Self {
        Self::with_ends(serde, WindowEnds::Size(size_ms))
    }

    /// Creates a layout that computes window ends with `ends` when decoding.
    pub fn with_ends(serde: SharedSerde<K>, ends: WindowEnds) -> Self {
        WindowLayout { serde, ends }
    }

    /// Returns the key serde.
    pub(super) fn key_serde(&self) -> &SharedSerde<K> {
        &self.serde
    }

    /// Returns the maximum window length, in ms.
    pub(super) fn longest_ms(&self) -> i64 {
        self.ends.longest_ms()
    }

    /// Returns the window that starts at `start_ms` (ms since the Unix epoch).
    pub(super) fn window(&self, key: &[u8], start_ms: i64) -> Window {
        self.ends.window_of_key(key, start_ms)
    }

    /// Appends the identity of a key in the window that starts at `start_ms`; false = the key is null.
    pub(super) fn encode_parts(
        &self,
        topic: &str,
        key: &K,
        start_ms: i64,
        out: &mut Vec<u8>,
    ) -> Result<bool, SerdeError> {
        let present = self.serde.serialize_guarded(topic, key, out)?;
        out.extend_from_slice(&start_ms.to_be_bytes());
        Ok(present)
    }
}

fn split(bytes: &[u8]) -> Result<(&[u8], i64), SerdeError> {
    let parts = bytes
        .split_last_chunk::<8>()
        .map(|(key, start)| (key, i64::from_be_bytes(*start)));
    parts.ok_or(SerdeError::Length {
        type_name: "a window key",
        expected: 8,
        actual: bytes.len(),
    })
}

/// Returns what `identity` makes of the key and window start of up to `count` rows of a window store.
pub(super) fn first_window_keys(
    state: &mut TaskState,
    id: StoreId,
    count: usize,
    identity: impl Fn(&[u8], i64) -> Vec<u8>,
) -> Result<Vec<Vec<u8>>, StateError> {
    let mut rows = state.window_fetch_all(id, 0, i64::MAX - 1, Direction::Forward)?;
    let mut keys = Vec::new();
    while keys.len() < count
        && let Some((row, _)) = rows.next_row()?
    {
        keys.push(identity(row.key, row.start_ms));
    }
    Ok(keys)
}

pub(super) fn state_split(bytes: &[u8]) -> (&[u8], i64) {
    // The identity was created by `encode`, so it includes the start.
    split(bytes).unwrap_or((bytes, 0))
}

impl<K: 'static> Layout for WindowLayout<K> {
    type Key = Windowed<K>;

    fn window_of(&self, key: &Windowed<K>) -> Option<Window> {
        Some(key.window)
    }

    fn encode(&self, topic: &str, key: &Windowed<K>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        self.encode_parts(topic, &key.key, key.window.start_ms, out)
    }

    fn decode(&self, topic: &str, bytes: &[u8]) -> Result<Windowed<K>, SerdeError> {
        let (key, start_ms) = split(bytes)?;
        Ok(Windowed {
            key: self.serde.deserialize_guarded(topic, Some(key))?,
            window: self.window(key, start_ms),
        })
    }

    fn read(
        &self,
        state: &TaskState,
        id: StoreId,
        key: &[u8],
        read: &mut dyn FnMut(Option<&[u8]>),
    ) -> Result<(), StateError> {
        let (key, start_ms) = state_split(key);
        state.window_fetch(id, key, start_ms, read)
    }

    fn write(&self, state: &mut TaskState, id: StoreId, key: &[u8], value: Option<&[u8]>) -> Result<(), StateError> {
        let (key, start_ms) = state_split(key);
        state.window_put(id, key, start_ms, value).map(|_| ())
    }

    fn first_keys(&self, state: &mut TaskState, id: StoreId, count: usize) -> Result<Vec<Vec<u8>>, StateError> {
        first_window_keys(state, id, count, |key, start_ms| {
            self.identity(key, self.window(key, start_ms))
        })
    }

    fn bucket_time_ms(&self, key: &[u8]) -> Option<i64> {
        Some(state_split(key).1)
    }

    fn index_entry<'b>(&self, identity: &'b [u8]) -> Option<(&'b [u8], Window)> {
        let (key, start_ms) = state_split(identity);
        Some((key, Window::new(start_ms, start_ms)))
    }

    fn changelog_suffix(&self) -> &'static [u8] {
        &[0; 4]
    }
}

/// The layout of session stores: identity and changelog key are `key ++ end8 ++ start8` (`SessionKeySchema`).
pub struct SessionLayout<K> {
    serde: SharedSerde<K>,
}

impl<K: 'static> SessionLayout<K> {
    /// Creates a layout with this key serde.
    pub fn new(serde: SharedSerde<K>) -> Self {
        SessionLayout { serde }
    }

    /// Returns the key serde.
    pub(super) fn key_serde(&self) -> &SharedSerde<K> {
        &self.serde
    }
}

impl<K: 'static> Layout for SessionLayout<K> {
    type Key = Windowed<K>;

    fn window_of(&self, key: &Windowed<K>) -> Option<Window> {
        Some(key.window)
    }

    fn encode(&self, topic: &str, key: &Windowed<K>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let present = self.serde.serialize_guarded(topic, &key.key, out)?;
        append_session(out, key.window);
        Ok(present)
    }

    fn decode(&self, topic: &str, bytes: &[u8]) -> Result<Windowed<K>, SerdeError> {
        let parts = SessionKey::from_changelog_key(bytes).ok_or(SerdeError::Length {
            type_name: "a session key",
            expected: 16,
            actual: bytes.len(),
        })?;
        Ok(Windowed {
            key: self.serde.deserialize_guarded(topic, Some(parts.key))?,
            window: Window {
                start_ms: parts.start_ms,
                end_ms: parts.end_ms,
            },
        })
    }

    fn read(
        &self,
        state: &TaskState,
        id: StoreId,
        key: &[u8],
        read: &mut dyn FnMut(Option<&[u8]>),
    ) -> Result<(), StateError> {
        let parts = session_of(key);
        state.session_fetch(id, parts.key, parts.start_ms, parts.end_ms, read)
    }

    fn write(&self, state: &mut TaskState, id: StoreId, key: &[u8], value: Option<&[u8]>) -> Result<(), StateError> {
        let parts = session_of(key);
        state.session_put(id, parts.key, parts.start_ms, parts.end_ms, value)
    }

    fn first_keys(&self, state: &mut TaskState, id: StoreId, count: usize) -> Result<Vec<Vec<u8>>, StateError> {
        let (mut rows, mut keys) = (state.session_ended(id, 0, i64::MAX)?, Vec::new());
        while keys.len() < count
            && let Some((row, _)) = rows.next_row()?
        {
            keys.push(self.identity(row.key, Window::new(row.start_ms, row.end_ms)));
        }
        Ok(keys)
    }

    fn bucket_time_ms(&self, key: &[u8]) -> Option<i64> {
        Some(session_of(key).end_ms)
    }

    fn index_entry<'b>(&self, identity: &'b [u8]) -> Option<(&'b [u8], Window)> {
        let session = session_of(identity);
        Some((session.key, Window::new(session.start_ms, session.end_ms)))
    }

    fn has_sessions(&self) -> bool {
        true
    }
}

/// Turns a serialized key into the identity of its session in `window`.
pub(super) fn append_session(key: &mut Vec<u8>, window: Window) {
    key.extend_from_slice(&window.end_ms.to_be_bytes());
    key.extend_from_slice(&window.start_ms.to_be_bytes());
}

pub(super) fn session_of(bytes: &[u8]) -> SessionKey<'_> {
    // The identity was created by `encode`, so it includes the times.
    SessionKey::from_changelog_key(bytes).unwrap_or(SessionKey {
        key: bytes,
        start_ms: 0,
        end_ms: 0,
    })
}
