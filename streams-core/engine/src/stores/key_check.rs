//! Checks a sample of keys for stable serialization. Rows are looked up by key bytes, so a task with unstable keys
//! would miss its rows and restart each total from zero. Such a task is stopped.

use crate::processor::GuardedSerde;
use std::cell::Cell;

use streams_state::StateError;

use super::managed::StoreBuilder;
use crate::error::{Error, FailurePlace, ProcessResult};
use crate::processor::TaskContext;
use crate::serde::{SerdeError, SharedSerde};

/// How many stored keys are checked when a task starts, and how many of its first updates.
pub(super) const SAMPLE: usize = 16;
/// After the first updates, one in this many is checked.
const EVERY: usize = 4_096;
/// How often a key is serialized to see whether its bytes vary. Two elements of a `HashSet` keep their order every second time.
const TRIES: usize = 40;

/// Chooses the updates whose keys are checked.
#[derive(Default)]
pub(super) struct Sampler(Cell<usize>);

impl Sampler {
    #[inline]
    pub(super) fn is_due(&self) -> bool {
        let updates = self.0.replace(self.0.get().wrapping_add(1));
        updates < SAMPLE || updates.is_multiple_of(EVERY)
    }
}

/// Reads a key and serializes it again; `None` if the serde fails, which is reported where the key is needed.
pub(super) fn rewrite<K>(
    key: Result<K, SerdeError>,
    write: impl FnOnce(&K, &mut Vec<u8>) -> Result<bool, SerdeError>,
) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    write(&key.ok()?, &mut bytes).ok()?.then_some(bytes)
}

impl StoreBuilder {
    /// Checks stored `keys` that consist only of the bytes written by `serde`.
    pub(super) fn check_plain_keys<K: 'static>(
        &self,
        cx: &TaskContext,
        serde: &SharedSerde<K>,
        keys: Result<Vec<Vec<u8>>, StateError>,
    ) -> ProcessResult {
        let keys = keys.map_err(|source| Error::state(cx.task(), source))?;
        self.check_keys::<K>(
            cx,
            || None,
            keys,
            |key| {
                let key = serde.deserialize_guarded(&self.topic, Some(key));
                rewrite(key, |key, out| serde.serialize_guarded(&self.topic, key, out))
            },
        )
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
            } else if (0..TRIES).any(|_| rewrite(key).is_some_and(|other| other != again)) {
                "equal keys are serialized to different bytes, so their rows would not be found; replace a `HashMap` or \
                 `HashSet` in the key with a `BTreeMap` or `BTreeSet`"
            } else if rewrite(&again).as_ref() == Some(&again) {
                "a key of the store has different bytes when it is read and serialized again, so its row would not be found; \
                 use a key type and serde that write the stored bytes"
            } else {
                // A one-way serde, such as one that hashes the key.
                break;
            };
            return Err(Box::new(Error::Serialize {
                what: "key",
                node: self.name.to_string(),
                task: cx.task(),
                topic: self.topic.to_string(),
                place: place(),
                source: SerdeError::Convert {
                    type_name: std::any::type_name::<K>(),
                    message: message.to_owned(),
                },
            }));
        }
        Ok(())
    }
}
