//! The cache of one typed store: indexed by key bytes, in LRU order, with a list of dirty entries.
//!
//! As in Java, a row is identified by its serialized key, never by the typed key's `Eq`.

use std::hash::BuildHasher;
use std::rc::Rc;

use hashbrown::HashTable;
use rustc_hash::FxBuildHasher;

use super::changelog::Tombstones;
use super::journal::Journal;
use super::layout::Layout;
use super::recent_rows::RecentRows;
use crate::processor::RecordContext;
use crate::{Change, Headers, Window};

const NONE: u32 = u32::MAX;
/// An entry's memory cost in addition to its slot, key and value: its index entry and the allocator's overhead.
const ENTRY_OVERHEAD_BYTES: usize = 48;

/// The contents of a slot.
#[derive(Debug)]
pub(crate) enum Held<V> {
    /// The value is borrowed; the task's byte store is authoritative.
    Out,
    /// The row does not exist.
    Absent,
    /// The value and its event time.
    Value(V, i64),
    /// The stored bytes, in a store that forwards immediately. The event time is known only while the entry is dirty.
    Bytes(Box<[u8]>, i64),
    /// The last change of a large row in such a store, and its event time. A node may still be forwarding it.
    Shared(Rc<Change<V>>, i64),
}

impl<V> Held<V> {
    pub(crate) fn take(&mut self) -> Held<V> {
        std::mem::replace(self, Held::Out)
    }

    /// Returns the deserialized value and its event time.
    #[inline]
    pub(super) fn value(&self) -> Option<(&V, i64)> {
        match self {
            Held::Value(value, time_ms) => Some((value, *time_ms)),
            Held::Shared(change, time_ms) => Some((change.new.as_ref()?, *time_ms)),
            Held::Out | Held::Absent | Held::Bytes(..) => None,
        }
    }

    /// Takes the value back from a change that has been forwarded.
    pub(super) fn unshare(&mut self) {
        if let Held::Shared(change, time_ms) = self
            && let Some(value) = Rc::get_mut(change).and_then(|change| change.new.take())
        {
            *self = Held::Value(value, *time_ms);
        }
    }
}

pub(crate) struct Slot<V> {
    pub(crate) key: Box<[u8]>,
    pub(crate) held: Held<V>,
    /// The stored bytes before the first update since the last flush, if old values are required.
    pub(crate) old: Option<Vec<u8>>,
    /// The context of the last update, while the entry is dirty.
    pub(crate) context: Option<RecordContext>,
    /// Whether the row existed before the first update since the last flush: the deletion of a row that never existed
    /// is neither logged nor forwarded.
    pub(crate) existed: bool,
    /// Not yet in the task's byte store.
    pub(crate) unserialized: bool,
    /// Whether a scan has written the entry to the task's byte store since the last flush.
    pub(crate) written_for_scan: bool,
    /// What a `suppress` has of the row, in a store that [defers](super::deferred) its updates.
    pub(super) suppressed: Suppressed,
    pub(super) journal: Option<Box<Journal>>,
    /// The number of updates since the last flush.
    updates: u32,
    charged: usize,
    newer: u32,
    older: u32,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Suppressed {
    /// The last update has been forwarded, so a flush only writes it.
    pub(super) is_forwarded: bool,
    /// The key waits in the buffer for its time limit.
    pub(super) is_buffered: bool,
}

/// What is known about the size of a value, which need not be measured again when it moves to another entry.
#[derive(Clone, Copy)]
pub(super) struct Measure {
    pub(super) bytes: usize,
    updates: u32,
}

impl<V> Slot<V> {
    /// Returns whether the row has an update that the listener has not received.
    pub(super) fn awaits_forwarding(&self) -> bool {
        self.context.is_some() && !self.suppressed.is_forwarded
    }

    pub(super) fn measure(&self) -> Measure {
        Measure {
            bytes: self.charged.saturating_sub(self.fixed_bytes()),
            updates: if self.context.is_some() { self.updates } else { 0 },
        }
    }

    fn fixed_bytes(&self) -> usize {
        ENTRY_OVERHEAD_BYTES + self.key.len() + size_of::<Self>()
    }
}

pub(crate) struct Cache<V> {
    index: HashTable<u32>,
    slots: Vec<Slot<V>>,
    free: Vec<u32>,
    newest: u32,
    oldest: u32,
    dirty: Vec<u32>,
    /// Entries that a flush has taken and not written yet, last first.
    flushing: Vec<u32>,
    /// Entries that are not yet in the task's byte store, and some that are.
    to_serialize: Vec<u32>,
    charged: usize,
    /// The number of recent lookups.
    pub(super) lookups: usize,
    /// Empty except in the stores of sessions and sliding windows.
    pub(super) sessions: RecentRows<Window>,
    pub(super) tombstones: Tombstones,
}

impl<V> Default for Cache<V> {
    fn default() -> Self {
        Cache {
            index: HashTable::new(),
            slots: Vec::new(),
            free: Vec::new(),
            newest: NONE,
            oldest: NONE,
            dirty: Vec::new(),
            flushing: Vec::new(),
            to_serialize: Vec::new(),
            sessions: RecentRows::default(),
            tombstones: Tombstones::default(),
            lookups: 0,
            charged: 0,
        }
    }
}

fn hash(key: &[u8]) -> u64 {
    FxBuildHasher.hash_one(key)
}

impl<V> Cache<V> {
    /// Finds a key's entry and marks it as the most recently used.
    pub(crate) fn find(&mut self, key: &[u8]) -> Option<u32> {
        let at = self.position(key)?;
        self.touch(at);
        Some(at)
    }

    /// Returns a key's entry. The order of eviction stays as it is.
    pub(super) fn peek(&self, key: &[u8]) -> Option<&Slot<V>> {
        self.slot(self.position(key)?)
    }

    #[inline]
    fn position(&self, key: &[u8]) -> Option<u32> {
        let is_it = |at: &u32| self.slots.get(*at as usize).is_some_and(|slot| *slot.key == *key);
        self.index.find(hash(key), is_it).copied()
    }

    /// Adds an entry for a key that has none.
    pub(crate) fn insert(&mut self, key: &[u8], held: Held<V>, value_bytes: usize) -> u32 {
        let slot = Slot {
            key: key.into(),
            held,
            old: None,
            context: None,
            existed: false,
            unserialized: false,
            written_for_scan: false,
            suppressed: Suppressed::default(),
            journal: None,
            updates: 0,
            charged: 0,
            newer: NONE,
            older: NONE,
        };
        let at = match self.free.pop() {
            Some(at) => {
                if let Some(place) = self.slots.get_mut(at as usize) {
                    *place = slot;
                }
                at
            }
            None => {
                self.slots.push(slot);
                u32::try_from(self.slots.len() - 1).unwrap_or(NONE)
            }
        };
        let slots = &self.slots;
        self.index.insert_unique(hash(key), at, |at| {
            slots.get(*at as usize).map_or(0, |slot| hash(&slot.key))
        });
        self.link_newest(at);
        self.recharge(at, value_bytes);
        at
    }

    pub(crate) fn slot(&self, at: u32) -> Option<&Slot<V>> {
        self.slots.get(at as usize)
    }

    pub(crate) fn slot_mut(&mut self, at: u32) -> Option<&mut Slot<V>> {
        self.slots.get_mut(at as usize)
    }

    /// Notes an update; the entry joins the dirty list at its first one since the last flush. Returns the number of those updates.
    pub(crate) fn mark_dirty(&mut self, at: u32, origin: &RecordContext, timestamp_ms: i64, headers: &Headers) -> u32 {
        let Some(slot) = self.slots.get_mut(at as usize) else {
            return 0;
        };
        if !std::mem::replace(&mut slot.unserialized, true) {
            self.to_serialize.push(at);
        }
        match &mut slot.context {
            Some(context) => context.move_to(origin, timestamp_ms, headers),
            None => {
                let mut context = origin.without_raw();
                context.move_to(origin, timestamp_ms, headers);
                slot.context = Some(context);
                slot.updates = 0;
                self.dirty.push(at);
            }
        }
        slot.suppressed.is_forwarded = false;
        slot.updates = slot.updates.wrapping_add(1);
        slot.updates
    }

    /// Charges an updated entry for a value that has moved to it. Returns the number of that value's updates.
    pub(super) fn adopt(&mut self, at: u32, moved: Measure) -> u32 {
        let updates = moved.updates.wrapping_add(1);
        if let Some(slot) = self.slot_mut(at) {
            slot.updates = updates;
        }
        self.recharge(at, moved.bytes);
        updates
    }

    /// Replaces an entry's journal, and returns the old one.
    pub(super) fn replace_journal(&mut self, at: u32, journal: Option<Box<Journal>>) -> Option<Box<Journal>> {
        let slot = self.slots.get_mut(at as usize)?;
        self.charged += journal.as_deref().map_or(0, Journal::bytes);
        let old = std::mem::replace(&mut slot.journal, journal)?;
        self.charged -= old.bytes();
        Some(old)
    }

    /// Updates the index of windows after a write to this slot.
    pub(super) fn update_index(&mut self, at: u32, layout: &impl Layout, is_null: impl FnOnce(&V) -> bool) {
        let Some(slot) = self.slots.get(at as usize) else {
            return;
        };
        let Some((key, window)) = layout.index_entry(&slot.key) else {
            return;
        };
        if matches!(slot.held, Held::Absent) || slot.held.value().is_some_and(|(value, _)| is_null(value)) {
            self.sessions.remove(key, &window);
        } else {
            self.sessions.insert(key, window);
        }
    }

    /// Starts a flush of the currently dirty entries, in the order they became dirty. Entries dirtied during the flush
    /// wait for the next one.
    pub(crate) fn begin_flush(&mut self) {
        if self.flushing.is_empty() {
            std::mem::swap(&mut self.dirty, &mut self.flushing);
            self.flushing.reverse();
        }
    }

    /// Returns the next entry to flush.
    pub(crate) fn next_to_flush(&mut self) -> Option<u32> {
        self.flushing.pop()
    }

    /// Returns the number of entries that the flush has left.
    pub(super) fn flushing(&self) -> usize {
        self.flushing.len()
    }

    /// Returns the entry that the flush will take after `skipped` others.
    pub(super) fn flushing_slot(&self, skipped: usize) -> Option<&Slot<V>> {
        self.slot(*self.flushing.iter().nth_back(skipped)?)
    }

    /// Takes the list of entries that a scan must check.
    pub(crate) fn take_unserialized(&mut self) -> Vec<u32> {
        std::mem::take(&mut self.to_serialize)
    }

    /// Forgets the entries of that list that a flush has written.
    pub(crate) fn forget_serialized(&mut self) {
        let Cache {
            slots, to_serialize, ..
        } = self;
        to_serialize.retain(|at| slots.get(*at as usize).is_some_and(|slot| slot.unserialized));
    }

    pub(crate) fn is_dirty(&self) -> bool {
        !(self.dirty.is_empty() && self.flushing.is_empty() && self.tombstones.is_empty())
    }

    /// Evicts an entry; the task's byte store is authoritative.
    pub(crate) fn remove(&mut self, at: u32) {
        self.replace_journal(at, None);
        let Some(slot) = self.slots.get_mut(at as usize) else {
            return;
        };
        let key = std::mem::take(&mut slot.key);
        self.charged -= slot.charged;
        slot.charged = 0;
        slot.held = Held::Out;
        if slot.context.take().is_some() {
            self.dirty.retain(|dirty| *dirty != at);
        }
        slot.unserialized = false;
        slot.old = None;
        if let Ok(entry) = self.index.find_entry(hash(&key), |found| *found == at) {
            entry.remove();
        }
        self.unlink(at);
        self.free.push(at);
    }

    /// Evicts the clean entries whose key is `dead`; the task's byte store is authoritative.
    pub(crate) fn forget(&mut self, dead: impl Fn(&[u8]) -> bool) {
        for at in 0..u32::try_from(self.slots.len()).unwrap_or(NONE) {
            let goes = |slot: &Slot<V>| slot.charged > 0 && slot.context.is_none() && dead(&slot.key);
            if self.slot(at).is_some_and(goes) {
                self.remove(at);
            }
        }
    }

    /// Returns the least recently used entry, unless it is dirty.
    pub(crate) fn oldest_if_clean(&self) -> Option<u32> {
        self.slot(self.oldest)?.context.is_none().then_some(self.oldest)
    }

    /// Returns the least recently used clean entry.
    pub(crate) fn oldest_clean(&self) -> Option<u32> {
        let mut at = self.oldest;
        while let Some(slot) = self.slots.get(at as usize) {
            if slot.context.is_none() {
                return Some(at);
            }
            at = slot.newer;
        }
        None
    }

    /// Updates an entry's memory charge, given the heap memory of its value.
    pub(crate) fn recharge(&mut self, at: u32, value_bytes: usize) {
        self.change_charge(at, value_bytes, |_, new| new);
    }

    /// Like [`recharge`](Self::recharge), but never lowers the charge.
    pub(crate) fn raise_charge(&mut self, at: u32, value_bytes: usize) {
        self.change_charge(at, value_bytes, usize::max);
    }

    fn change_charge(&mut self, at: u32, value_bytes: usize, choose: impl Fn(usize, usize) -> usize) {
        if let Some(slot) = self.slots.get_mut(at as usize) {
            let charge = choose(slot.charged, slot.fixed_bytes() + value_bytes);
            self.charged = self.charged + charge - slot.charged;
            slot.charged = charge;
        }
    }

    pub(crate) fn charged(&self) -> usize {
        self.charged + self.sessions.bytes()
    }

    fn touch(&mut self, at: u32) {
        if self.newest != at {
            self.unlink(at);
            self.link_newest(at);
        }
    }

    fn link_newest(&mut self, at: u32) {
        let before = self.newest;
        if let Some(slot) = self.slots.get_mut(at as usize) {
            slot.older = before;
            slot.newer = NONE;
        }
        match self.slots.get_mut(before as usize) {
            Some(slot) => slot.newer = at,
            None => self.oldest = at,
        }
        self.newest = at;
    }

    fn unlink(&mut self, at: u32) {
        let Some(slot) = self.slots.get(at as usize) else {
            return;
        };
        let (newer, older) = (slot.newer, slot.older);
        match self.slots.get_mut(newer as usize) {
            Some(slot) => slot.older = older,
            None => self.newest = older,
        }
        match self.slots.get_mut(older as usize) {
            Some(slot) => slot.newer = newer,
            None => self.oldest = newer,
        }
    }
}

#[cfg(test)]
mod tests;
