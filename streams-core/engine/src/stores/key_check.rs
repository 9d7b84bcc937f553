//! Checks that equal keys have equal bytes. Rows are looked up by key bytes, so a task with unstable keys would miss its
//! rows and restart each total from zero. Such a task is stopped before it writes the key.

mod shapes;

use std::any::type_name;
use std::cell::{Cell, RefCell};

use streams_state::StateError;

use super::layout::Layout;
use super::managed::StoreBuilder;
use super::typed::TypedStore;
use crate::error::{Error, FailurePlace, ProcessResult};
use crate::processor::{GuardedSerde, TaskContext};
use crate::serde::round_trip::{reorder_hash_maps, trace_collections};
use crate::serde::{SerdeError, SharedSerde};
use shapes::{Shapes, may_have_hash_map};

/// How many stored keys are checked when a task starts, and how many of its first updates.
pub(super) const SAMPLE: usize = 16;
/// After the first updates, one in this many is checked.
const EVERY: usize = 4_096;
/// How often a key is serialized to see whether its bytes vary. Two elements of a `HashSet` keep their order little more
/// than every second time, so about one check in 10^10 misses them.
const TRIES: usize = 40;

const VARIES: &str = "equal keys are serialized to different bytes, so their rows would not be found; replace a `HashMap` or \
                      `HashSet` in the key with a `BTreeMap` or `BTreeSet`";

/// The check of the keys that one store or sink writes.
pub(crate) struct KeyCheck {
    type_name: &'static str,
    writes: Cell<usize>,
    /// The trace of the key that was serialized last.
    collections: Cell<u64>,
    /// `None` if the key's type cannot contain a hash map.
    shapes: Option<Box<RefCell<Shapes>>>,
}

impl KeyCheck {
    pub(crate) fn of<K>() -> Self {
        // A hash map owns memory, so a struct of numbers has none.
        let is_checked = std::mem::needs_drop::<K>() && may_have_hash_map(type_name::<K>());
        KeyCheck {
            type_name: type_name::<K>(),
            writes: Cell::new(0),
            collections: Cell::new(0),
            shapes: is_checked.then(Box::default),
        }
    }

    /// Calls `serialize`, which serializes a key.
    #[inline]
    pub(crate) fn observe<R>(&self, serialize: impl FnOnce() -> R) -> R {
        if self.shapes.is_none() {
            return serialize();
        }
        let (result, collections) = trace_collections(serialize);
        self.collections.set(collections);
        result
    }

    /// Fails if the bytes of the last observed key vary. `key` is its bytes without a window.
    #[inline]
    pub(crate) fn verify(&self, key: &[u8], rewrite: impl Fn() -> Option<Vec<u8>>) -> Result<(), SerdeError> {
        self.writes.set(self.writes.get().wrapping_add(1));
        let Some(shapes) = &self.shapes else { return Ok(()) };
        let is_new = shapes.borrow_mut().insert(key, self.collections.get());
        if (is_new || self.writes.get().is_multiple_of(EVERY)) && varies(&rewrite) {
            // A processor may ignore the error and write the key again.
            shapes.take();
            return Err(SerdeError::Convert {
                type_name: self.type_name,
                message: VARIES.to_owned(),
            });
        }
        Ok(())
    }

    /// Returns whether the last verified key is in the sample that must also survive a round trip.
    #[inline]
    pub(super) fn is_sampled(&self) -> bool {
        self.writes.get() <= SAMPLE || self.writes.get().is_multiple_of(EVERY)
    }
}

#[cold]
fn varies(rewrite: &dyn Fn() -> Option<Vec<u8>>) -> bool {
    let Some(first) = rewrite() else { return false };
    reorder_hash_maps(rewrite).is_some_and(|other| other != first)
        || (0..TRIES).map_while(|_| rewrite()).any(|other| other != first)
}

/// Reads a key and serializes it again; `None` if the serde fails, which is reported where the key is needed.
fn rewrite<K>(
    key: Result<K, SerdeError>,
    write: impl FnOnce(&K, &mut Vec<u8>) -> Result<bool, SerdeError>,
) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    write(&key.ok()?, &mut bytes).ok()?.then_some(bytes)
}

/// Like [`rewrite`], for a key that consists only of the bytes written by `serde`.
pub(crate) fn rewrite_with<K: 'static>(serde: &SharedSerde<K>, topic: &str, key: &[u8]) -> Option<Vec<u8>> {
    let key = serde.deserialize_guarded(topic, Some(key));
    rewrite(key, |key, out| serde.serialize_guarded(topic, key, out))
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Checks the identity that was encoded last, before its row is written.
    #[inline]
    pub(super) fn check_key(&self, cx: &TaskContext, identity: &[u8]) -> ProcessResult {
        let window_bytes = match self.layout.bucket_time_ms(identity) {
            Some(_) if self.layout.has_sessions() => 16,
            Some(_) => 8,
            None => 0,
        };
        let (key, _) = identity.split_at(identity.len().saturating_sub(window_bytes));
        if let Err(source) = self.keys.verify(key, || self.rewrite_key(identity)) {
            return Err(self.base.unwritable(cx, "key", source));
        }
        if !self.keys.is_sampled() {
            return Ok(());
        }
        self.base
            .check_keys::<L::Key>(cx, || Some(cx.place()), [identity], |key| self.rewrite_key(key))
    }

    pub(super) fn rewrite_key(&self, key: &[u8]) -> Option<Vec<u8>> {
        let topic = &self.base.topic;
        rewrite(self.layout.decode(topic, key), |key, out| {
            self.layout.encode(topic, key, out)
        })
    }
}

impl StoreBuilder {
    /// Serializes and checks the key of a row that is about to be written. Returns `None` for a null key.
    pub(super) fn encode_checked_key<K: 'static>(
        &self,
        cx: &TaskContext,
        check: &KeyCheck,
        serde: &SharedSerde<K>,
        key: &K,
    ) -> ProcessResult<Option<Vec<u8>>> {
        let Some(bytes) = check.observe(|| self.encode_key(cx, serde, key))? else {
            return Ok(None);
        };
        match check.verify(&bytes, || rewrite_with(serde, &self.topic, &bytes)) {
            Ok(()) => Ok(Some(bytes)),
            Err(source) => Err(self.unwritable(cx, "key", source)),
        }
    }

    /// Checks stored `keys` that consist only of the bytes written by `serde`.
    pub(super) fn check_plain_keys<K: 'static>(
        &self,
        cx: &TaskContext,
        serde: &SharedSerde<K>,
        keys: Result<Vec<Vec<u8>>, StateError>,
    ) -> ProcessResult {
        let keys = keys.map_err(|source| Error::state(cx.task(), source))?;
        self.check_keys::<K>(cx, || None, keys, |key| rewrite_with(serde, &self.topic, key))
    }

    /// Fails if `rewrite` returns different bytes for one of `keys`. `place` is the current record, if there is one.
    pub(super) fn check_keys<K>(
        &self,
        cx: &TaskContext,
        place: impl FnOnce() -> Option<FailurePlace>,
        keys: impl IntoIterator<Item = impl AsRef<[u8]>>,
        rewrite: impl Fn(&[u8]) -> Option<Vec<u8>>,
    ) -> ProcessResult {
        for key in keys {
            let key = key.as_ref();
            // A serde that fails may be waiting for a registry: do not wait again for each key.
            let Some(again) = rewrite(key) else { break };
            let message = if again == key {
                continue;
            } else if varies(&|| rewrite(key)) {
                VARIES
            } else if rewrite(&again).as_ref() == Some(&again) {
                "a key of the store has different bytes when it is read and serialized again, so its row would not be found; \
                 use a key type and serde that write the stored bytes"
            } else {
                // A one-way serde, such as one that hashes the key.
                break;
            };
            let error = Error::Serialize {
                what: "key",
                node: self.name.to_string(),
                task: cx.task(),
                topic: self.topic.to_string(),
                place: place(),
                source: SerdeError::Convert {
                    type_name: type_name::<K>(),
                    message: message.to_owned(),
                },
            };
            return Err(error.noted());
        }
        Ok(())
    }
}
