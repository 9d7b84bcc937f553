//! The stores that answer from memory instead of reading or writing the task's state, compared with plain maps.
#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::sync::Arc;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use streams_state::{Direction, StoreSpec};

use super::session::take_only_session;
use super::tests::{builder, context};
use super::{
    Changelog, JoinWindowOptions, JoinWindowStore, KeyValueLayout, KeyValueStore, ManagedStore, SessionLayout,
    SessionStore, StoreBuilder, StoreOptions, SuppressBuffer, ValueAndTimestamp,
};
use crate::processor::{TaskContext, operator};
use crate::serde::{DefaultSerde, Serde, SerdeError};
use crate::{Change, Record, Window, Windowed};

/// A quarter of the sessions' time buckets.
pub(super) const STEP_MS: i64 = 15_000;

pub(super) fn logged(cx: &mut TaskContext, cache_bytes: usize) -> StoreBuilder {
    let changelog = Changelog {
        topic: operator::output_topic(cx, "app-s-changelog"),
        partition: 0,
        slot: 0,
    };
    builder(cx, cache_bytes, Some(changelog))
}

pub(super) fn sessions(cx: &mut TaskContext, cache_bytes: usize, is_immediate: bool) -> SessionStore<i64, i64> {
    let options = StoreOptions {
        caching: true,
        timestamped: false,
    };
    let layout = SessionLayout::new(i64::shared());
    let store = SessionStore::new(logged(cx, cache_bytes), layout, i64::shared(), options);
    let store = if is_immediate {
        store.forwarding_immediately()
    } else {
        store
    };
    store.open(cx);
    store
}

/// Changes values on every round trip, writes multiples of seven as null, and cannot write 11 or read 13.
struct Lossy;

const REFUSED: SerdeError = SerdeError::Null {
    what: "value",
    type_name: "Lossy",
};

impl Serde<i64> for Lossy {
    fn serialize(&self, topic: &str, value: &i64, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        if *value == 11 {
            return Err(REFUSED);
        }
        Ok(value % 7 != 0 && i64::shared().serialize(topic, value, out)?)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<i64, SerdeError> {
        match i64::shared().deserialize(topic, bytes)? {
            13 => Err(REFUSED),
            value => Ok(value + 1),
        }
    }
}

fn sums(cx: &mut TaskContext, cache_bytes: usize, timestamped: bool) -> KeyValueStore<i64, i64> {
    let options = StoreOptions {
        caching: true,
        timestamped,
    };
    let layout = KeyValueLayout::new(i64::shared());
    let store = KeyValueStore::new(logged(cx, cache_bytes), layout, Arc::new(Lossy), options);
    store.enable_send_old();
    store.forwarding_immediately()
}

/// Returns the changelog after compaction: each key's value and timestamp.
fn compacted(cx: &TaskContext) -> BTreeMap<Vec<u8>, (Vec<u8>, i64)> {
    let rows = cx.outbox.iter().map(|record| {
        let value = record.value.map(|value| (value.to_vec(), record.timestamp_ms));
        (record.key.unwrap().to_vec(), value)
    });
    let last = BTreeMap::from_iter(rows).into_iter();
    last.filter_map(|(key, value)| Some((key, value?))).collect()
}

pub(super) fn join_side(cx: &mut TaskContext, cache_bytes: usize) -> JoinWindowStore<i64, i64> {
    let options = JoinWindowOptions {
        retention_ms: 4 * STEP_MS,
        exact: false,
    };
    let store = JoinWindowStore::new(logged(cx, cache_bytes), i64::shared(), i64::shared(), options);
    store.open(cx);
    store.start(cx, "clock");
    store
}

fn cache_sizes() -> impl Strategy<Value = usize> {
    prop::sample::select(vec![0, 1, 700, 3_000, 1 << 20])
}

/// Each step is an operation, a key and two small numbers.
fn steps() -> impl Strategy<Value = Vec<(u8, i64, i64, i64)>> {
    prop::collection::vec((0..20_u8, 0..3_i64, 0..6_i64, 0..3_i64), 0..150)
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn sessions_are_found_across_evictions_expiry_and_restarts(cache_bytes in cache_sizes(), is_immediate: bool, steps in steps()) {
        let mut cx = context(StoreSpec::session("s", STEP_MS));
        let (mut store, mut model) = (sessions(&mut cx, cache_bytes, is_immediate), BTreeMap::new());
        let mut live_from_ms = 0;
        for (value, (operation, key, ahead, length)) in (0..).zip(steps) {
            let start_ms = live_from_ms + ahead * STEP_MS;
            let end_ms = start_ms + length * STEP_MS;
            let session = Windowed::new(key, Window::new(start_ms, end_ms));
            match operation {
                0..10 => {
                    let value = (operation < 7).then_some(value);
                    store.put(&mut cx, &session, value, Record::new(&(), &(), end_ms)).unwrap();
                    model.insert((key, end_ms, start_ms), value);
                }
                10..14 => {
                    let matches = model.iter().filter(|((of, end, start), _)| *of == key && *end >= start_ms && *start <= end_ms);
                    let expected = matches.filter_map(|((_, end, start), value)| Some((Window::new(*start, *end), (*value)?)));
                    let (expected, record) = (Vec::from_iter(expected), Record::new(&key, &(), end_ms));
                    if operation == 13 && let Some((window, value)) = take_only_session(&store, &mut cx, record, start_ms, end_ms).unwrap() {
                        prop_assert_eq!(expected, [(window, value)]);
                        model.remove(&(key, window.end_ms, window.start_ms));
                    } else {
                        prop_assert_eq!(store.find(&mut cx, &key, start_ms, end_ms).unwrap(), expected);
                    }
                }
                14..17 => {
                    let found = store.get(&mut cx, &session).unwrap().map(|row| row.value);
                    prop_assert_eq!(found, model.get(&(key, end_ms, start_ms)).copied().flatten());
                }
                _ => store.flush(&mut cx).unwrap(),
            }
            match operation {
                18 => {
                    live_from_ms += STEP_MS;
                    store.expire(&mut cx, live_from_ms).unwrap();
                }
                19 => store = sessions(&mut cx, cache_bytes, is_immediate),
                _ => {}
            }
            store.evict(&mut cx).unwrap();
            prop_assert_eq!(store.base.budget.used_bytes(), store.cached_bytes());
            prop_assert!(store.cached_bytes() <= cache_bytes);
            prop_assert!(store.own_writes.are_all(&cx));
        }
    }

    #[test]
    fn a_cache_that_forwards_immediately_changes_no_result(cache_bytes in cache_sizes(), timestamped: bool, steps in steps()) {
        let run = |cache_bytes| {
            let mut cx = context(StoreSpec::key_value("s"));
            let (mut store, mut seen) = (sums(&mut cx, cache_bytes, timestamped), Vec::new());
            for (time_ms, &(operation, key, amount, _)) in (1..).zip(&steps) {
                cx.current.timestamp_ms = time_ms;
                match operation {
                    0..11 => {
                        let update = store.update(&mut cx, &key, Record::new(&(), &(), time_ms), |_, before| {
                            seen.push(format!("{before:?}"));
                            let value = before.map_or(0, |before| before.value) + amount;
                            let row = (operation < 8).then_some(ValueAndTimestamp { value, timestamp_ms: time_ms + 1 });
                            Ok((operation < 10).then_some(row))
                        });
                        seen.push(format!("{update:?}"));
                    }
                    11..14 => seen.push(format!("{:?}", store.get(&mut cx, &key))),
                    14 | 15 => seen.push(format!("{:?}", store.stored_bytes(&mut cx, &key).unwrap())),
                    16 => {
                        let rows = store.range(&mut cx, None, None, Direction::Forward).unwrap();
                        seen.extend(rows.map(|row| format!("{row:?}")));
                    }
                    _ => {
                        store.flush(&mut cx).unwrap();
                        seen.push(format!("{:?}", compacted(&cx)));
                    }
                }
                if operation == 19 {
                    store = sums(&mut cx, cache_bytes, timestamped);
                }
                store.evict(&mut cx).unwrap();
            }
            seen
        };
        prop_assert_eq!(run(cache_bytes), run(0));
    }

    #[test]
    fn a_join_store_gives_the_same_matches_and_changelog_from_memory(cache_bytes in cache_sizes(), steps in steps()) {
        let run = |cache_bytes| {
            let mut cx = context(StoreSpec::window("s", 4 * STEP_MS, true));
            let (mut store, mut matches, mut now_ms) = (join_side(&mut cx, cache_bytes), Vec::new(), 0);
            for (value, &(operation, key, behind, length)) in (0..).zip(&steps) {
                let time_ms = (now_ms - behind * STEP_MS).max(0);
                match operation {
                    0..9 => store.put(&mut cx, Record::new(&key, &value, time_ms)).unwrap(),
                    9..14 => {
                        let mut rows = store.fetch(&mut cx, &key, time_ms, time_ms + length * STEP_MS).unwrap();
                        matches.push(Vec::from_iter(std::iter::from_fn(|| rows.next(&cx).unwrap())));
                    }
                    14..17 => now_ms += STEP_MS,
                    17 | 18 => store.flush(&mut cx).unwrap(),
                    _ => store = join_side(&mut cx, cache_bytes),
                }
                if store.cached_bytes() > cache_bytes {
                    store.evict(&mut cx).unwrap();
                }
            }
            (matches, compacted(&cx))
        };
        prop_assert_eq!(run(cache_bytes), run(0));
    }

    #[test]
    fn point_lookups_find_the_sequence_number_of_a_scan(rows in 0..70_u32) {
        let mut cx = context(StoreSpec::window("s", 4 * STEP_MS, true));
        let id = cx.state.store_id("s").unwrap();
        for _ in 0..=rows {
            let next = cx.state.next_window_sequence(id, b"key", 5).unwrap();
            prop_assert_eq!(cx.state.window_put(id, b"key", 5, Some(b"value")).unwrap(), Some(next));
        }
    }

    #[test]
    fn a_suppress_buffer_its_state_and_its_changelog_agree(
        cache_bytes in cache_sizes(),
        key_bytes in prop::sample::select(vec![0, 400, 800, usize::MAX]),
        steps in steps(),
    ) {
        let mut cx = context(StoreSpec::key_value("s"));
        let open = |cx: &mut TaskContext| {
            let base = logged(cx, cache_bytes);
            base.budget.limit_listed_keys(key_bytes);
            let buffer = SuppressBuffer::new(base, i64::shared(), i64::shared());
            buffer.load(cx).unwrap();
            buffer
        };
        // By key: the buffer time, the newest value and the value before the first update.
        let (mut buffer, mut model) = (open(&mut cx), BTreeMap::<i64, (i64, i64, i64)>::new());
        for (value, (operation, key, time_ms, more)) in (0..).zip(steps) {
            let (key, time_ms) = (3 * key + more, time_ms / 2);
            match operation {
                0..12 => {
                    let change = Change::new(Some(value), Some(-value));
                    buffer.put(&mut cx, time_ms, Record::new(&key, &change, time_ms)).unwrap();
                    model.entry(key).or_insert((time_ms, value, -value)).1 = value;
                }
                12..16 => {
                    let first = model.iter().map(|(key, (time_ms, ..))| (*time_ms, *key)).min();
                    let expected = first.and_then(|(_, key)| model.remove_entry(&key));
                    let released = buffer.release_first(&mut cx).unwrap().map(|it| (it.key, it.change.new, it.change.old));
                    prop_assert_eq!(released, expected.map(|(key, (_, new, prior))| (key, Some(new), Some(prior))));
                }
                16 => buffer.evict(&mut cx).unwrap(),
                _ => {
                    buffer.flush(&mut cx).unwrap();
                    let log = cx.outbox.iter().map(|record| (record.key.unwrap().to_vec(), record.value.map(<[u8]>::to_vec)));
                    let (log, id) = (BTreeMap::from_iter(log), cx.state.store_id("s").unwrap());
                    for key in 0..9_i64 {
                        let logged = log.get(&key.to_be_bytes()[..]).cloned().flatten();
                        prop_assert_eq!(logged.is_some(), model.contains_key(&key));
                        prop_assert_eq!(logged, cx.state.get_vec(id, &key.to_be_bytes()).unwrap());
                    }
                    if operation == 19 {
                        buffer = open(&mut cx);
                    }
                }
            }
            prop_assert_eq!(buffer.prior(&cx, &key).unwrap(), model.get(&key).map(|(.., prior)| Some(*prior)));
            prop_assert_eq!((buffer.len(), buffer.first_time_ms()), (model.len(), model.values().map(|it| it.0).min()));
            prop_assert_eq!(buffer.bytes() == 0, model.is_empty());
        }
    }
}

#[test]
fn an_update_that_is_released_before_the_flush_is_not_logged() {
    let mut cx = context(StoreSpec::key_value("s"));
    let buffer = SuppressBuffer::new(logged(&mut cx, 1 << 20), i64::shared(), i64::shared());
    let change = Change::new(Some(1), None);
    buffer.put(&mut cx, 5, Record::new(&1, &change, 5)).unwrap();
    assert!(buffer.release_first(&mut cx).unwrap().is_some());
    buffer.flush(&mut cx).unwrap();
    assert!(cx.outbox.is_empty() && !cx.state.is_dirty());
}

#[test]
fn a_cache_that_forwards_immediately_logs_a_row_once_per_flush() {
    let mut cx = context(StoreSpec::key_value("s"));
    let store = sums(&mut cx, 1 << 20, true);
    for value in [2, 4, 6] {
        store.put(&mut cx, &1, Some(value), Record::new(&(), &(), 5)).unwrap();
    }
    store.flush(&mut cx).unwrap();
    assert_eq!(cx.outbox.iter().count(), 1);
}

#[test]
fn a_join_store_returns_its_memory_to_the_budget() {
    let mut cx = context(StoreSpec::window("s", 4 * STEP_MS, true));
    let base = logged(&mut cx, 1 << 20);
    let (budget, retention_ms, exact) = (base.budget.clone(), STEP_MS, false);
    let options = JoinWindowOptions { retention_ms, exact };
    let store = JoinWindowStore::new(base, i64::shared(), i64::shared(), options);
    store.open(&mut cx);
    store.start(&mut cx, "clock");
    store.put(&mut cx, Record::new(&1, &1, 0)).unwrap();
    let one_row = budget.used_bytes();
    store.put(&mut cx, Record::new(&2, &2, 100 * STEP_MS)).unwrap();
    assert!(one_row > 0 && budget.used_bytes() == 2 * one_row);
    store.flush(&mut cx).unwrap();
    assert_eq!(budget.used_bytes(), one_row);
    drop(store);
    assert_eq!(budget.used_bytes(), 0);
}
