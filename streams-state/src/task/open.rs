//! Opening a task's state on disk.

#[cfg(feature = "rocksdb")]
use std::collections::BTreeMap;
use std::sync::Arc;

#[cfg(feature = "rocksdb")]
use super::Store;
#[cfg(feature = "rocksdb")]
use super::restore::NO_METADATA;
use super::{TaskState, check_specs};
use crate::codec::metadata::StoredLayout;
use crate::directory::StateDirectory;
use crate::error::StateError;
use crate::spec::{StoreKind, StoreSpec};

#[cfg(feature = "rocksdb")]
use crate::{
    codec::metadata::MetadataRow,
    durable::Database,
    family::{Family, Published},
    metadata::{StoreMetadata, TaskMetadata},
    rocks::RocksFamily,
    snapshot::Place,
    spec::StoreId,
};

impl TaskState {
    /// Opens a task's state: on disk if a store is persistent and the feature `rocksdb` is enabled, otherwise in
    /// memory. Stores that the task no longer has stay on disk untouched.
    ///
    /// A database that cannot be opened is set aside and the task starts empty; see [`TaskState::was_set_aside`]. A
    /// store with an interrupted full restore is cleared, unless some of its rows are already in files. The restore can
    /// then resume after them ([`TaskState::is_restoring_from_zero`]).
    ///
    /// # Errors
    /// Fails if the task is open in this process, a store's settings are invalid, a store changed its kind, the disk is
    /// full, access is denied, or the database fails in another way.
    pub fn open(directory: &Arc<StateDirectory>, task: &str, specs: Vec<StoreSpec>) -> Result<Self, StateError> {
        check_specs(task, &specs)?;
        let lease = directory.lease(task)?;
        #[cfg(feature = "rocksdb")]
        if specs.iter().any(|spec| spec.persistent) {
            return Self::open_database(lease, task, specs);
        }
        if specs.iter().any(|spec| spec.persistent) {
            tracing::warn!(
                task,
                "the `rocksdb` feature is disabled; persistent stores will be kept in memory"
            );
        }
        let mut state = Self::in_memory(task, specs)?;
        state.lease = Some(lease);
        Ok(state)
    }

    #[cfg(feature = "rocksdb")]
    fn open_database(
        lease: Arc<crate::directory::TaskLease>,
        task: &str,
        specs: Vec<StoreSpec>,
    ) -> Result<Self, StateError> {
        let durable: Vec<_> = specs.iter().filter(|spec| spec.persistent).collect();
        let opened = crate::rocks::open(&lease, task, &durable)?;
        let known = Known::read(task, &opened.database)?;
        let published = Published::default();
        let (mut stores, mut places) = (Vec::new(), Vec::new());
        for spec in specs {
            let (family, place) = if spec.persistent {
                let number = places
                    .iter()
                    .filter(|(_, place)| matches!(place, Place::Durable(_)))
                    .count();
                (
                    Family::Rocks(RocksFamily::new(Arc::clone(&opened.database), number)),
                    Place::Durable(number),
                )
            } else {
                let family = published.add_store();
                let place = Place::Memory(family.number);
                (Family::Memory(family), place)
            };
            stores.push(Store::new(family));
            places.push((spec, place));
        }
        let resumable: Vec<String> = known.resumable().map(str::to_owned).collect();
        let metadata = known.settle(task, &opened.database, &mut places)?;
        for (store, (spec, _)) in stores.iter_mut().zip(&places) {
            if resumable.contains(&spec.name) {
                store.from_zero = true;
                store.bulk.has_files = true;
            }
        }
        let mut state = Self::assemble(task, stores, places, published, Some(opened.database), metadata);
        state.set_aside = opened.set_aside;
        state.brought = state
            .database
            .as_ref()
            .is_some_and(|database| crate::directory::is_from_copy(database.path()));
        state.read_ahead.pool = Some(Arc::clone(lease.directory().readers()));
        state.sst_writers = Arc::clone(lease.directory().sst_writers());
        state.lease = Some(lease);
        Ok(state)
    }
}

/// The contents of the metadata column family.
#[cfg(feature = "rocksdb")]
#[derive(Debug, Default)]
struct Known {
    positions: BTreeMap<String, StoreMetadata>,
    layouts: BTreeMap<String, StoredLayout>,
    from_zero: BTreeMap<String, Option<StoreMetadata>>,
    input_offsets: BTreeMap<(String, i32), i64>,
    operator_times: BTreeMap<String, i64>,
    applied_at_ms: i64,
}

#[cfg(feature = "rocksdb")]
impl Known {
    fn read(task: &str, database: &Database) -> Result<Self, StateError> {
        let mut known = Self::default();
        database.metadata_rows(&mut |key, value| {
            match MetadataRow::decode(key, value) {
                Some(MetadataRow::Store(store, metadata)) => drop(known.positions.insert(store.to_owned(), metadata)),
                Some(MetadataRow::FromZero(store, progress)) => {
                    known.from_zero.insert(store.to_owned(), progress);
                }
                Some(MetadataRow::Layout(store, layout)) => drop(known.layouts.insert(store.to_owned(), layout)),
                Some(MetadataRow::Input(topic, partition, offset)) => {
                    known.input_offsets.insert((topic.to_owned(), partition), offset);
                }
                Some(MetadataRow::OperatorTime(operator, time_ms)) => {
                    known.operator_times.insert(operator.to_owned(), time_ms);
                }
                Some(MetadataRow::AppliedAt(time_ms)) => known.applied_at_ms = time_ms,
                Some(MetadataRow::ManifestExtent(_) | MetadataRow::Write(_)) => {}
                None => {
                    let what = format!("metadata row {:?}", String::from_utf8_lossy(key));
                    return Err(StateError::Unreadable {
                        task: task.to_owned(),
                        what,
                        path: database.path().to_owned(),
                    });
                }
            }
            Ok(())
        })?;
        Ok(known)
    }

    /// Returns the stores whose full restore can resume.
    fn resumable(&self) -> impl Iterator<Item = &str> {
        let begun = self.from_zero.iter();
        begun.filter_map(|(store, progress)| progress.is_some().then_some(store.as_str()))
    }

    /// Reconciles the specs with the disk: adopts or records layouts, and clears stores with an interrupted full
    /// restore.
    fn settle(
        mut self,
        task: &str,
        database: &Arc<Database>,
        places: &mut [(StoreSpec, Place)],
    ) -> Result<TaskMetadata, StateError> {
        let mut metadata = TaskMetadata::empty(places.len());
        let mut batch = database.batch();
        let mut emptied = Vec::new();
        for ((spec, place), id) in places.iter_mut().zip(0_u32..) {
            let Place::Durable(family) = *place else { continue };
            if self.gains_history_or_ttl(spec) {
                tracing::info!(
                    task,
                    store = spec.name,
                    "the store is now versioned or has a TTL; restoring it from its changelog"
                );
                database.remove_row(&mut batch, &MetadataRow::Store(&spec.name, NO_METADATA));
                self.from_zero.insert(spec.name.clone(), None);
            }
            let begins_empty = matches!(self.from_zero.get(&spec.name), Some(None));
            match self.layouts.get(&spec.name) {
                // The store is about to get compact rows, so a release that would misread them must not open it again.
                Some(StoredLayout::Expiring) if matches!(spec.kind, StoreKind::Expiring { .. }) => {
                    database.add_row(
                        &mut batch,
                        &MetadataRow::Layout(&spec.name, StoredLayout::CompactExpiring),
                    );
                }
                Some(stored) if !begins_empty => adopt_layout(task, spec, *stored)?,
                _ => database.add_row(
                    &mut batch,
                    &MetadataRow::Layout(&spec.name, StoredLayout::of(spec.kind)),
                ),
            }
            let position = self.positions.remove(&spec.name);
            if let Some(Some(progress)) = self.from_zero.get(&spec.name) {
                // Not `with_task_time`: no epoch has been applied to this store since.
                metadata.set_store(StoreId(id), Some(*progress));
                continue;
            }
            if self.from_zero.contains_key(&spec.name) {
                emptied.extend(database.clear(&mut batch, family)?.map(|last| (family, last)));
                database.remove_row(&mut batch, &MetadataRow::FromZero(&spec.name, None));
                continue;
            }
            metadata.set_store(StoreId(id), position.map(|position| self.with_task_time(position)));
        }
        // These stores belong to another version of the topology. Their changelogs are no longer applied, so their rows
        // go stale and later tombstones may be removed from the log. If they return, they need a full restore.
        let is_ours = |name: &str| {
            let mut on_disk = places.iter().filter(|(_, place)| matches!(place, Place::Durable(_)));
            on_disk.any(|(spec, _)| spec.name == name)
        };
        for store in self.layouts.keys().filter(|name| !is_ours(name)) {
            database.add_row(&mut batch, &MetadataRow::FromZero(store, None));
            database.remove_row(&mut batch, &MetadataRow::Store(store, NO_METADATA));
        }
        database.write(batch)?;
        for (family, last) in emptied {
            database.reclaim(family, &last);
        }
        metadata.input_offsets = self.input_offsets;
        metadata.operator_times = self.operator_times;
        Ok(metadata)
    }

    /// Returns whether a plain store on disk is now versioned or expiring, and can get its rows from the changelog, whose format
    /// is the same.
    fn gains_history_or_ttl(&self, spec: &StoreSpec) -> bool {
        matches!(spec.kind, StoreKind::Versioned { .. } | StoreKind::Expiring { .. })
            && matches!(self.layouts.get(&spec.name), Some(StoredLayout::KeyValue))
            && spec.has_own_changelog
            // Only a store with a changelog has a position.
            && self.positions.contains_key(&spec.name)
    }

    /// Applies the time of the task's last apply to a store's position, because it counts for all stores.
    fn with_task_time(&self, position: StoreMetadata) -> StoreMetadata {
        StoreMetadata {
            applied_at_ms: position.applied_at_ms.max(self.applied_at_ms),
            ..position
        }
    }
}

/// Adopts the bucket width that an on-disk store was created with. Its kind must be unchanged.
pub(super) fn adopt_layout(task: &str, spec: &mut StoreSpec, stored: StoredLayout) -> Result<(), StateError> {
    match (&mut spec.kind, stored) {
        (StoreKind::KeyValue, StoredLayout::KeyValue)
        | (StoreKind::Expiring { .. }, StoredLayout::Expiring | StoredLayout::CompactExpiring) => Ok(()),
        (
            StoreKind::Window {
                segment_interval_ms, ..
            },
            StoredLayout::Window {
                segment_interval_ms: created,
            },
        ) => {
            *segment_interval_ms = created;
            Ok(())
        }
        (
            StoreKind::Session {
                segment_interval_ms, ..
            },
            StoredLayout::Session {
                segment_interval_ms: created,
            },
        ) => {
            *segment_interval_ms = created;
            Ok(())
        }
        (
            StoreKind::Versioned {
                segment_interval_ms, ..
            },
            StoredLayout::Versioned {
                segment_interval_ms: created,
            },
        ) => {
            *segment_interval_ms = created;
            Ok(())
        }
        (wanted, found) => Err(StateError::WrongKind {
            task: task.to_owned(),
            store: spec.name.clone(),
            found: found.label(),
            wanted: wanted.label(),
        }),
    }
}
