//! Typed stores over in-memory state, cached and not.
#![allow(clippy::unwrap_used, clippy::indexing_slicing)]

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use streams_state::{Direction, StoreSpec, TaskState};

use super::{
    CacheBudget, Changelog, FlushListener, KeyValueLayout, KeyValueStore, ManagedStore, StoreBuilder, StoreOptions,
    TypedStore,
};
use crate::error::ProcessResult;
use crate::processor::{TaskContext, operator};
use crate::serde::DefaultSerde;
use crate::{Change, Headers, Record, TaskId};

fn store(cache_bytes: usize) -> (KeyValueStore<String, i64>, TaskContext) {
    logged_store(cache_bytes, None)
}

pub(super) fn context(spec: StoreSpec) -> TaskContext {
    context_with(TaskState::in_memory("0_0", vec![spec]).unwrap())
}

pub(super) fn context_with(state: TaskState) -> TaskContext {
    let task = TaskId::new(0, 0);
    TaskContext::new(task, Arc::default(), Arc::default(), Arc::default(), state, 0)
}

/// Returns the builder of the store "s".
pub(super) fn builder(cx: &TaskContext, cache_bytes: usize, changelog: Option<Changelog>) -> StoreBuilder {
    StoreBuilder {
        name: "s".into(),
        id: cx.state.store_id("s").unwrap(),
        persistent: false,
        headers_of_deletes: false,
        changelog,
        topic: "s".into(),
        budget: CacheBudget::new(cache_bytes),
        meter: cx.meters.store("s", "in-memory"),
    }
}

fn logged_store(cache_bytes: usize, changelog: Option<Changelog>) -> (KeyValueStore<String, i64>, TaskContext) {
    let cx = context(StoreSpec::key_value("s"));
    let builder = builder(&cx, cache_bytes, changelog);
    let options = StoreOptions {
        caching: true,
        timestamped: true,
    };
    let layout = KeyValueLayout::new(String::shared());
    (TypedStore::new(builder, layout, i64::shared(), options), cx)
}

fn put(store: &KeyValueStore<String, i64>, cx: &mut TaskContext, key: &str, value: Option<i64>) {
    let headers = Headers::default();
    let record = Record::new(&(), &(), 7).with_headers(&headers);
    store.put(cx, &key.to_owned(), value, record).unwrap();
}

fn keys(store: &KeyValueStore<String, i64>, cx: &mut TaskContext, direction: Direction) -> Vec<(String, i64)> {
    let rows = store.range(cx, None, None, direction).unwrap();
    rows.map(|row| row.map(|(key, row)| (key, row.value)).unwrap())
        .collect()
}

#[test]
fn rule_3_4_scan_sees_cached_rows_in_key_order() {
    for cache_bytes in [0, 1 << 20] {
        let (store, mut cx) = store(cache_bytes);
        for (key, value) in [("b", Some(2)), ("a", Some(1)), ("c", Some(3)), ("b", None)] {
            put(&store, &mut cx, key, value);
        }
        let expected = [("a".to_owned(), 1), ("c".to_owned(), 3)];
        assert_eq!(
            keys(&store, &mut cx, Direction::Forward),
            expected,
            "cache {cache_bytes}"
        );
        assert_eq!(keys(&store, &mut cx, Direction::Reverse).len(), 2);
        assert_eq!(
            store.is_dirty(),
            cache_bytes > 0,
            "a scan must not emit: the entries stay dirty"
        );
    }
}

#[test]
fn rule_3_5_scan_does_not_see_later_writes() {
    for cache_bytes in [0, 1 << 20] {
        let (store, mut cx) = store(cache_bytes);
        put(&store, &mut cx, "a", Some(1));
        put(&store, &mut cx, "b", Some(2));
        let mut seen = Vec::new();
        for row in store.range(&mut cx, None, None, Direction::Forward).unwrap() {
            let (key, _) = row.unwrap();
            put(&store, &mut cx, &format!("{key}{key}"), Some(9));
            put(&store, &mut cx, "b", None);
            seen.push(key);
        }
        assert_eq!(seen, ["a", "b"], "cache {cache_bytes}");
        assert_eq!(keys(&store, &mut cx, Direction::Forward).len(), 3, "a, aa, bb");
    }
}

#[test]
fn eviction_keeps_the_budget_and_loses_nothing() {
    let (store, mut cx) = store(1);
    let store = Rc::new(store);
    for n in 0..100 {
        put(&store, &mut cx, &format!("key-{n}"), Some(n));
        store.evict(&mut cx).unwrap();
        assert_eq!(store.cached_bytes(), 0);
    }
    assert_eq!(
        store
            .get(&mut cx, &"key-42".to_owned())
            .unwrap()
            .map(|row| (row.value, row.timestamp_ms)),
        Some((42, 7))
    );
}

#[test]
fn full_cache_flushes_only_when_evicting_a_dirty_entry() {
    let (store, mut cx) = store(20_000);
    let mut flushes = 0;
    for n in 0..1_000 {
        put(&store, &mut cx, &format!("key-{n}"), Some(n));
        store.evict(&mut cx).unwrap();
        flushes += usize::from(!store.is_dirty());
    }
    assert!((5..20).contains(&flushes), "{flushes}");
}

#[test]
fn a_delete_is_logged_although_a_scan_has_already_written_it() {
    let changelog = Changelog {
        topic: crate::processor::OutputTopic::numbered(0),
        partition: 0,
        slot: 1,
    };
    let (store, mut cx) = logged_store(1 << 20, Some(changelog));
    operator::output_topic(&mut cx, "app-s-changelog");
    put(&store, &mut cx, "k", Some(1));
    put(&store, &mut cx, "never-flushed", Some(2));
    put(&store, &mut cx, "never-flushed", None);
    store.flush(&mut cx).unwrap();
    assert_eq!(
        cx.outbox.len(),
        1,
        "a row that came and went within one flush is not logged"
    );
    put(&store, &mut cx, "k", None);
    assert_eq!(keys(&store, &mut cx, Direction::Forward), []);
    store.flush(&mut cx).unwrap();
    let logged: Vec<_> = cx.outbox.iter().map(|record| record.value.is_some()).collect();
    assert_eq!(logged, [true, false], "the value, then its tombstone");
}

#[test]
fn delete_removes_a_row_written_only_by_a_scan() {
    let (store, mut cx) = store(1 << 20);
    put(&store, &mut cx, "k", Some(1));
    assert_eq!(keys(&store, &mut cx, Direction::Forward).len(), 1);
    put(&store, &mut cx, "k", None);
    store.flush(&mut cx).unwrap();
    assert_eq!(keys(&store, &mut cx, Direction::Forward), []);
}

/// Uses the store for each flushed entry, and records the changes that it receives.
struct Downstream<F> {
    store: std::cell::OnceCell<std::rc::Weak<KeyValueStore<String, i64>>>,
    told: RefCell<Vec<(String, Option<i64>, Option<i64>, i64)>>,
    act: F,
}

impl<F: Fn(&KeyValueStore<String, i64>, &mut TaskContext, &str)> FlushListener<String, i64> for Downstream<F> {
    fn flushed(&self, cx: &mut TaskContext, record: Record<'_, String, Change<i64>>) -> ProcessResult {
        let told = (
            record.key.clone(),
            record.value.new,
            record.value.old,
            record.timestamp_ms,
        );
        self.told.borrow_mut().push(told);
        let store = self.store.get().and_then(std::rc::Weak::upgrade).unwrap();
        (self.act)(&store, cx, record.key);
        Ok(())
    }
}

type StoreAndContext = (Rc<KeyValueStore<String, i64>>, TaskContext);

fn listened<F>(act: F, send_old: bool) -> (StoreAndContext, Rc<Downstream<F>>)
where
    F: Fn(&KeyValueStore<String, i64>, &mut TaskContext, &str) + 'static,
{
    let (store, cx) = store(1 << 20);
    let store = Rc::new(store);
    let downstream = Rc::new(Downstream {
        store: std::cell::OnceCell::new(),
        told: RefCell::default(),
        act,
    });
    downstream.store.set(Rc::downgrade(&store)).ok().unwrap();
    store.set_listener(Rc::clone(&downstream) as Rc<dyn FlushListener<String, i64>>, send_old);
    ((store, cx), downstream)
}

fn value(store: &KeyValueStore<String, i64>, cx: &mut TaskContext, key: &str) -> Option<i64> {
    store.get(cx, &key.to_owned()).unwrap().map(|row| row.value)
}

#[test]
fn rule_3_3_node_downstream_of_flush_can_use_the_store() {
    let act = |store: &KeyValueStore<String, i64>, cx: &mut TaskContext, key: &str| {
        let found = value(store, cx, key);
        if key == "a" {
            // The entry that is being flushed, one that waits for its turn, and a new one.
            put(store, cx, "a", found.map(|value| value + 100));
            put(store, cx, "b", Some(200));
            put(store, cx, "c", Some(300));
        }
    };
    let ((store, mut cx), downstream) = listened(act, false);
    put(&store, &mut cx, "a", Some(1));
    put(&store, &mut cx, "b", Some(2));
    while store.is_dirty() {
        store.flush(&mut cx).unwrap();
        let changes = downstream.told.borrow().len();
        assert!(changes < 20, "it never ends");
        if changes > 2 {
            break;
        }
    }
    assert_eq!(value(&store, &mut cx, "b"), Some(200));
    assert_eq!(value(&store, &mut cx, "c"), Some(300));
    assert!(value(&store, &mut cx, "a") >= Some(101));
    let told = downstream.told.borrow();
    assert_eq!(
        told.iter().filter(|(key, ..)| key == "b").count(),
        1,
        "one change, the newest: {told:?}"
    );
}

#[test]
fn rule_3_4_scan_during_flush_sees_unflushed_entries() {
    let seen: Rc<RefCell<Vec<Vec<(String, i64)>>>> = Rc::default();
    let note = Rc::clone(&seen);
    let act = move |store: &KeyValueStore<String, i64>, cx: &mut TaskContext, _: &str| {
        note.borrow_mut().push(keys(store, cx, Direction::Forward));
    };
    let ((store, mut cx), downstream) = listened(act, false);
    for (key, value) in [("a", 1), ("b", 2), ("c", 3)] {
        put(&store, &mut cx, key, Some(value));
    }
    store.flush(&mut cx).unwrap();
    let all = vec![("a".to_owned(), 1), ("b".to_owned(), 2), ("c".to_owned(), 3)];
    assert_eq!(*seen.borrow(), [all.clone(), all.clone(), all]);
    assert_eq!(
        downstream.told.borrow().len(),
        3,
        "a scan emits nothing and swallows nothing"
    );
}

#[test]
fn rule_3_6_old_value_is_last_flushed_and_transients_emit_nothing() {
    let ((store, mut cx), downstream) = listened(|_, _, _| {}, true);
    for value in [Some(1), Some(2)] {
        put(&store, &mut cx, "a", value);
    }
    store.flush(&mut cx).unwrap();
    for value in [Some(3), None, Some(4)] {
        put(&store, &mut cx, "a", value);
        put(&store, &mut cx, "b", value);
    }
    put(&store, &mut cx, "b", None);
    store.flush(&mut cx).unwrap();
    put(&store, &mut cx, "a", None);
    store.flush(&mut cx).unwrap();
    let told: Vec<_> = downstream
        .told
        .borrow()
        .iter()
        .map(|(key, new, old, _)| (key.clone(), *new, *old))
        .collect();
    let a = || "a".to_owned();
    assert_eq!(
        told,
        [(a(), Some(2), None), (a(), Some(4), Some(2)), (a(), None, Some(4))]
    );
}

#[test]
fn rule_3_7_flushed_entry_has_its_last_update_context() {
    let ((store, mut cx), downstream) = listened(|_, _, _| {}, false);
    let headers = Headers::default();
    for (time_ms, value) in [(50, 1), (40, 2)] {
        let record = Record::new(&(), &(), time_ms).with_headers(&headers);
        store.put(&mut cx, &"a".to_owned(), Some(value), record).unwrap();
    }
    // A different record is current when the flush happens.
    cx.current = crate::processor::RecordContext::of_punctuation(9_999);
    store.flush(&mut cx).unwrap();
    assert_eq!(*downstream.told.borrow(), [("a".to_owned(), Some(2), None, 40)]);
    assert_eq!(
        cx.record_context().timestamp_ms,
        9_999,
        "the record in hand is the same again"
    );
}

#[test]
fn rule_3_8_and_9_cache_size_does_not_change_rows() {
    let rows = |cache_bytes: usize| {
        let (store, mut cx) = store(cache_bytes);
        let store = Rc::new(store);
        for n in 0..200_i64 {
            let key = format!("key-{}", n * 7 % 13);
            let sum = value(&store, &mut cx, &key).unwrap_or(0) + n;
            put(&store, &mut cx, &key, (n % 11 != 0).then_some(sum));
            store.evict(&mut cx).unwrap();
            assert!(store.cached_bytes() <= cache_bytes.max(1), "{cache_bytes}");
        }
        keys(&store, &mut cx, Direction::Forward)
    };
    let expected = rows(0);
    assert!(expected.len() > 5);
    for cache_bytes in [1, 200, 1_000, 1 << 20] {
        assert_eq!(rows(cache_bytes), expected, "cache {cache_bytes}");
    }
}

#[test]
fn rule_3_2_keys_are_compared_as_bytes() {
    for cache_bytes in [0, 1 << 20] {
        let (_, mut cx) = store(0);
        let builder = builder(&cx, cache_bytes, None);
        let options = StoreOptions {
            caching: true,
            timestamped: true,
        };
        let rows: KeyValueStore<f64, i64> =
            TypedStore::new(builder, KeyValueLayout::new(f64::shared()), i64::shared(), options);
        let headers = Headers::default();
        let record = || Record::new(&(), &(), 7).with_headers(&headers);
        // Equal as numbers, and not equal to itself: two rows, and one.
        for (key, value) in [(0.0, 1), (-0.0, 2), (f64::NAN, 3), (f64::NAN, 4)] {
            rows.put(&mut cx, &key, Some(value), record()).unwrap();
        }
        let found = rows.all(&mut cx).unwrap();
        let values: Vec<_> = found.map(|row| row.unwrap().1.value).collect();
        assert_eq!(values, [1, 4, 2], "cache {cache_bytes}");
    }
}

#[test]
fn a_cache_without_lookups_yields_its_memory() {
    let budget = CacheBudget::new(100_000);
    let [(busy, mut busy_cx), (idle, mut idle_cx)] = [(), ()].map(|()| {
        let cx = context(StoreSpec::key_value("s"));
        let (budget, options) = (
            Rc::clone(&budget),
            StoreOptions {
                caching: true,
                timestamped: true,
            },
        );
        let base = StoreBuilder {
            budget,
            ..builder(&cx, 0, None)
        };
        (
            TypedStore::new(base, KeyValueLayout::new(String::shared()), i64::shared(), options),
            cx,
        )
    });
    let read = |store: &KeyValueStore<String, i64>, cx: &mut TaskContext| {
        (0..1_000).for_each(|key| assert!(store.get(cx, &key.to_string()).unwrap().is_none()));
        budget.make_room([&busy, &idle].into_iter().map(|store| store as &dyn ManagedStore));
    };
    read(&idle, &mut idle_cx);
    (0..30).for_each(|_| read(&busy, &mut busy_cx));
    let bytes = [busy.cached_bytes(), idle.cached_bytes()];
    assert!(bytes[0] > 80_000 && bytes[0] + bytes[1] <= 87_500, "{bytes:?}");
}
