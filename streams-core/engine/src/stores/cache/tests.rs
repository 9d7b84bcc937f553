//! Tests of eviction and of the dirty list.

#![allow(clippy::unwrap_used, clippy::indexing_slicing)]
use super::*;

fn keys_by_age(cache: &mut Cache<i64>) -> Vec<u8> {
    let mut keys = Vec::new();
    while let Some(at) = cache.oldest_clean() {
        keys.push(cache.slot(at).unwrap().key[0]);
        cache.remove(at);
    }
    keys
}

#[test]
fn evicts_least_recently_used_first() {
    let mut cache = Cache::default();
    for key in b"abc" {
        cache.insert(&[*key], Held::Value(1, 0), 8);
    }
    cache.find(b"a").unwrap();
    assert_eq!(keys_by_age(&mut cache), b"bca");
    assert_eq!(cache.charged(), 0);
}

#[test]
fn forget_removes_only_clean_entries_and_frees_their_slots() {
    let mut cache = Cache::default();
    let slots = [b"a", b"b", b"c"].map(|key| cache.insert(key, Held::Value(1, 0), 8));
    cache.mark_dirty(slots[0], &RecordContext::of_punctuation(5), 5, Headers::empty());
    cache.forget(|key| key < b"c".as_slice());
    cache.forget(|key| key < b"c".as_slice());
    assert!(cache.find(b"a").is_some() && cache.find(b"b").is_none() && cache.find(b"c").is_some());
    assert_eq!(cache.insert(b"d", Held::Absent, 0), slots[1]);
    assert_eq!(cache.insert(b"e", Held::Absent, 0), 3);
}

#[test]
fn slots_are_reused_and_dirty_entries_are_not_evicted() {
    let mut cache = Cache::default();
    let first = cache.insert(b"a", Held::Value(1, 0), 8);
    let second = cache.insert(b"b", Held::Value(2, 0), 8);
    cache.mark_dirty(first, &RecordContext::of_punctuation(5), 5, Headers::empty());
    assert_eq!(cache.oldest_clean(), Some(second));
    cache.remove(second);
    assert_eq!(cache.oldest_clean(), None);
    assert_eq!(cache.insert(b"c", Held::Absent, 0), second);
    cache.begin_flush();
    assert_eq!((cache.next_to_flush(), cache.next_to_flush()), (Some(first), None));
    assert!(cache.find(b"b").is_none());
}
