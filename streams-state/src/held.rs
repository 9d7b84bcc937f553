//! Snapshots held across several queries. A closing task revokes them, so that a forgotten snapshot cannot pin the
//! files of a migrating task.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use crate::error::StateError;
use crate::query::{PageOf, StorePage, StoreQuery};
use crate::snapshot::StateSnapshot;

/// The first commit after a snapshot has been held this long revokes it, because it keeps deleted data on disk.
const MAX_HOLD_MS: i64 = 60_000;
/// The maximum number of held snapshots per task. Holding another revokes the oldest.
const MAX_SNAPSHOTS: usize = 1_000;

type Slot = Mutex<Option<StateSnapshot>>;

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The snapshots of a task that are held.
#[derive(Debug, Default)]
pub(crate) struct HeldSnapshots(Mutex<List>);

#[derive(Debug, Default)]
struct List {
    closed: bool,
    /// Each snapshot, with the time of the first commit after it was taken.
    held: Vec<(Weak<Slot>, Option<i64>)>,
}

impl HeldSnapshots {
    pub(crate) fn hold(&self, task: &str, snapshot: StateSnapshot) -> Result<HeldSnapshot, StateError> {
        let mut list = lock(&self.0);
        if list.closed {
            return Err(StateError::Closed { task: task.to_owned() });
        }
        let input_offsets = snapshot.input_offsets_shared();
        let slot = Arc::new(Mutex::new(Some(snapshot)));
        list.held.retain(|(slot, _)| slot.strong_count() > 0);
        if list.held.len() >= MAX_SNAPSHOTS {
            take_back(&list.held.remove(0).0);
        }
        list.held.push((Arc::downgrade(&slot), None));
        Ok(HeldSnapshot {
            task: task.to_owned(),
            slot,
            input_offsets,
        })
    }

    /// Records a commit at `now_ms` and revokes the snapshots that have been held too long.
    pub(crate) fn committed(&self, now_ms: i64) {
        let mut list = lock(&self.0);
        list.held.retain_mut(|(slot, since_ms)| {
            let since_ms = *since_ms.get_or_insert(now_ms);
            let keep = slot.strong_count() > 0 && now_ms.saturating_sub(since_ms) < MAX_HOLD_MS;
            if !keep {
                take_back(slot);
            }
            keep
        });
    }
}

fn take_back(slot: &Weak<Slot>) {
    if let Some(slot) = slot.upgrade() {
        // Drop the snapshot outside the lock, so that a reader waits only for a pointer swap.
        let snapshot = lock(&slot).take();
        drop(snapshot);
    }
}

/// The task's handle, which revokes all held snapshots when the task closes.
#[derive(Debug, Default)]
pub(crate) struct HeldOwner(pub(crate) Arc<HeldSnapshots>);

impl Drop for HeldOwner {
    fn drop(&mut self) {
        let mut list = lock(&self.0.0);
        list.closed = true;
        list.held.drain(..).for_each(|(slot, _)| take_back(&slot));
    }
}

/// A snapshot of the committed state of all of a task's stores, for any number of queries. It is revoked when its task
/// closes or moves, or after a minute. Queries then fail with [`StateError::Closed`].
#[derive(Debug, Clone)]
pub struct HeldSnapshot {
    task: String,
    slot: Arc<Slot>,
    input_offsets: Arc<BTreeMap<(String, i32), i64>>,
}

impl HeldSnapshot {
    /// Returns the snapshot's position: the next offset of each input, by topic and partition.
    #[must_use]
    pub fn input_offsets(&self) -> &BTreeMap<(String, i32), i64> {
        &self.input_offsets
    }

    /// Returns one page of a query's result.
    ///
    /// # Errors
    /// [`StateError::Closed`] if the snapshot was revoked; also if the store is unknown or of the wrong kind, or the
    /// storage cannot be read.
    pub fn query(&self, store: &str, query: &StoreQuery, of: &PageOf) -> Result<StorePage, StateError> {
        // Clone the pointers, so that the task need not wait for the query.
        let snapshot = lock(&self.slot).clone();
        let snapshot = snapshot.ok_or_else(|| StateError::Closed {
            task: self.task.clone(),
        })?;
        snapshot.query(store, query, of)
    }
}
