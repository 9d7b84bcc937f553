//! The stores that answer from memory instead of reading or writing the task's state, compared with plain maps.
#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use streams_state::StoreSpec;

use super::tests::{builder, context};
use super::{Changelog, ManagedStore, SessionLayout, SessionStore, StoreBuilder, StoreOptions, SuppressBuffer};
use crate::processor::TaskContext;
use crate::serde::DefaultSerde;
use crate::{Change, Record, Window, Windowed};

/// A quarter of the sessions' time buckets.
const STEP_MS: i64 = 15_000;

fn logged(cx: &mut TaskContext, cache_bytes: usize) -> StoreBuilder {
    let changelog = Changelog {
        topic: cx.output_topic("app-s-changelog"),
        partition: 0,
        slot: 0,
    };
    builder(cx, cache_bytes, Some(changelog))
}

fn sessions(cx: &mut TaskContext, cache_bytes: usize) -> SessionStore<i64, i64> {
    let options = StoreOptions {
        caching: true,
        timestamped: false,
    };
    let layout = SessionLayout::new(i64::shared());
    let store = SessionStore::new(logged(cx, cache_bytes), layout, i64::shared(), options);
    store.open(cx);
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
    fn sessions_are_found_across_evictions_expiry_and_restarts(cache_bytes in cache_sizes(), steps in steps()) {
        let mut cx = context(StoreSpec::session("s", STEP_MS));
        let (mut store, mut model) = (sessions(&mut cx, cache_bytes), BTreeMap::new());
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
                    prop_assert_eq!(store.find(&mut cx, &key, start_ms, end_ms).unwrap(), Vec::from_iter(expected));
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
                19 => store = sessions(&mut cx, cache_bytes),
                _ => {}
            }
            store.evict(&mut cx).unwrap();
            prop_assert_eq!(store.base.budget.used_bytes(), store.cached_bytes());
            prop_assert!(store.cached_bytes() <= cache_bytes);
        }
    }

    #[test]
    fn a_suppress_buffer_its_state_and_its_changelog_agree(cache_bytes in cache_sizes(), steps in steps()) {
        let mut cx = context(StoreSpec::key_value("s"));
        let open = |cx: &mut TaskContext| {
            let buffer = SuppressBuffer::new(logged(cx, cache_bytes), i64::shared(), i64::shared());
            buffer.load(cx).unwrap();
            buffer
        };
        // By key: the buffer time, the newest value and the value before the first update.
        let (mut buffer, mut model) = (open(&mut cx), BTreeMap::<i64, (i64, i64, i64)>::new());
        for (value, (operation, key, time_ms, _)) in (0..).zip(steps) {
            match operation {
                0..9 => {
                    let change = Change::new(Some(value), Some(-value));
                    buffer.put(&mut cx, time_ms, Record::new(&key, &change, time_ms)).unwrap();
                    model.entry(key).or_insert((time_ms, value, -value)).1 = value;
                }
                9..16 => {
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
                    for key in 0..3_i64 {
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
