//! Carries in-memory stores over from a closing task state to the same task's next one.

use super::TaskState;
use crate::memory::MemoryStore;
use crate::metadata::StoreMetadata;
use crate::snapshot::Place;
use crate::spec::StoreSpec;

/// The committed rows and changelog positions of a task's in-memory stores, equivalent to what a disk would keep. It
/// holds neither files nor the task's lease.
///
/// ```
/// use streams_state::{StoreMetadata, StoreSpec, TaskState};
/// let specs = || vec![StoreSpec::key_value("counts").in_memory()];
/// let mut state = TaskState::in_memory("0_0", specs())?;
/// let counts = state.store_id("counts").unwrap();
/// let at = StoreMetadata { changelog_topic_id: None, position: 1, own_commit: false, applied_at_ms: 0 };
/// state.restore(counts, [(&b"k"[..], Some(&b"1"[..]))], at)?;
/// let stores = state.memory_stores().unwrap();
/// state.close()?;
///
/// let mut next = TaskState::in_memory("0_0", specs())?;
/// next.go_on_with(stores);
/// assert_eq!(next.get_vec(counts, b"k")?, Some(b"1".to_vec()));
/// assert_eq!(next.store_metadata(counts), Some(&at));
/// # Ok::<(), streams_state::StateError>(())
/// ```
#[derive(Debug)]
pub struct MemoryStores(Vec<(StoreSpec, MemoryStore, StoreMetadata)>);

impl TaskState {
    /// Returns the in-memory stores that a later state can resume from, or `None` if there are none. No row is copied.
    /// Omits stores without a position, such as those without a changelog, and stores in a full restore. See
    /// [`MemoryStores`] for an example.
    #[must_use]
    pub fn memory_stores(&self) -> Option<MemoryStores> {
        let whole = self.specs().filter_map(|(id, spec)| {
            let (_, Place::Memory(number)) = self.shape.store(id).ok()? else {
                return None;
            };
            let on_disk = self.disk.is_some() && spec.persistent;
            if on_disk || self.store(id).ok()?.from_zero {
                return None;
            }
            let rows = self.published.read(|committed| committed.stores.get(*number).cloned());
            Some((spec.clone(), rows?, *self.store_metadata(id)?))
        });
        Some(MemoryStores(whole.collect())).filter(|stores| !stores.0.is_empty())
    }

    /// Adopts the previous state's stores into a newly opened state. Validate them against their changelogs like
    /// on-disk stores. A store whose spec changed, or that already has a position, is left unchanged. See
    /// [`MemoryStores`] for an example.
    pub fn go_on_with(&mut self, stores: MemoryStores) {
        for (spec, rows, metadata) in stores.0 {
            let Some(id) = self
                .store_id(&spec.name)
                .filter(|id| self.store_metadata(*id).is_none())
            else {
                continue;
            };
            if let Ok((known, place @ Place::Memory(_))) = self.shape.store(id)
                && *known == spec
            {
                self.change_memory(*place, |store| *store = rows);
                self.metadata.set_store(id, Some(metadata));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use crate::{EpochMetadata, MemoryDisk, StoreMetadata, StoreSpec, TaskState};

    #[test]
    fn only_committed_rows_of_complete_logged_stores_carry_over() {
        let names = ["whole", "half", "unlogged"];
        let disk = MemoryDisk::default();
        let open = || {
            let specs = names.map(|name| StoreSpec::key_value(name).in_memory());
            TaskState::on_memory_disk(&disk, "0_0", specs.to_vec()).unwrap()
        };
        let mut state = open();
        assert!(state.memory_stores().is_none());
        let [whole, half, unlogged] = names.map(|name| state.store_id(name).unwrap());
        let at = StoreMetadata {
            changelog_topic_id: None,
            position: 1,
            own_commit: false,
            applied_at_ms: 0,
        };
        state.put(unlogged, b"k", Some(b"1")).unwrap();
        state.freeze().unwrap();
        state.apply(&EpochMetadata::default()).unwrap();
        state.begin_full_restore(half).unwrap();
        for id in [whole, half] {
            state.restore(id, [(&b"k"[..], Some(&b"1"[..]))], at).unwrap();
        }
        state.put(whole, b"k", Some(b"not committed")).unwrap();
        let stores = state.memory_stores().unwrap();
        state.close().unwrap();
        let mut next = open();
        next.go_on_with(stores);
        let found = [whole, half, unlogged].map(|id| (next.get_vec(id, b"k").unwrap(), next.store_metadata(id)));
        assert_eq!(found, [(Some(b"1".to_vec()), Some(&at)), (None, None), (None, None)]);
    }
}
