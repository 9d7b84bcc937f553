//! Records which collections a value had when it was serialized, for the check of keys. The record is kept per thread, so
//! that it passes through serdes that wrap other serdes.

use std::cell::Cell;
use std::hash::{BuildHasher, Hash};

use rustc_hash::FxBuildHasher;

thread_local! {
    static TRACE: Cell<u64> = const { Cell::new(0) };
    static REORDERS: Cell<bool> = const { Cell::new(false) };
}

/// Calls `serialize`, and returns its result with a hash of the types of the collections that had several elements, and of
/// the names of flattened fields. The hash is 0 unless the serde is one of this workspace and built on the `serde` crate.
#[inline]
pub fn trace_collections<R>(serialize: impl FnOnce() -> R) -> (R, u64) {
    TRACE.set(0);
    (serialize(), TRACE.get())
}

/// Calls `serialize` without adding to the hash.
pub(super) fn untraced<R>(serialize: impl FnOnce() -> R) -> R {
    let before = TRACE.get();
    let result = serialize();
    TRACE.set(before);
    result
}

/// Calls `serialize`, during which each hash map and hash set writes its first entry last. An equal map can have another
/// order even with a fixed hasher, because the order depends on the map's capacity and insertions.
pub fn reorder_hash_maps<R>(serialize: impl FnOnce() -> R) -> R {
    struct Reset;
    impl Drop for Reset {
        fn drop(&mut self) {
            REORDERS.set(false);
        }
    }
    let _reset = Reset;
    REORDERS.set(true);
    serialize()
}

/// Returns the elements of a collection in the order in which to write them.
#[inline]
pub(super) fn in_write_order<I: Iterator>(mut elements: I) -> impl Iterator<Item = I::Item> {
    let reorders = REORDERS.get() && has_hash_order(std::any::type_name::<I>());
    let first = if reorders { elements.next() } else { None };
    elements.chain(first)
}

#[cold]
fn has_hash_order(iterator_name: &str) -> bool {
    let source = iterator_name.split('<').find(|path| !path.starts_with("core::iter::"));
    source.is_some_and(|path| path.starts_with("std::collections::hash") || path.starts_with("hashbrown::"))
}

/// Adds to the hash, which does not depend on the order of the calls.
#[inline]
pub(super) fn note(part: impl Hash) {
    TRACE.set(TRACE.get().wrapping_add(FxBuildHasher.hash_one(part)));
}

/// Notes a collection unless it has only one possible order. Returns its length, if that is known.
#[inline]
pub(super) fn note_collection<I: Iterator>(elements: &I) -> Option<usize> {
    let (least, most) = elements.size_hint();
    if most.is_none_or(|most| most > 1) {
        // Hashing the address is cheaper than hashing the name.
        note(std::ptr::from_ref(std::any::type_name::<I>()));
    }
    most.filter(|most| *most == least)
}
