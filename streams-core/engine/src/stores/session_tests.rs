//! The reads and writes that session lookups cause after a restart, when the index does not have the stored sessions.
#![allow(clippy::unwrap_used)]

use streams_state::{EpochMetadata, StateDirectory, StateDirectoryConfig, StoreSpec, TaskState};

use super::shortcut_tests::{STEP_MS, sessions};
use super::tests::context_with;
use super::{ManagedStore, SessionStore};
use crate::processor::TaskContext;
use crate::{Record, Window, Windowed};

type Store = SessionStore<i64, i64>;

/// Replaces the key's only session with one that ends at `end_ms`, as an aggregation does.
fn extend(store: &Store, cx: &mut TaskContext, key: i64, end_ms: i64) {
    let record = Record::new(&(), &(), end_ms);
    let mut count = 1;
    for (window, before) in store.find(cx, &key, 0, end_ms).unwrap() {
        store.put(cx, &Windowed::new(key, window), None, record).unwrap();
        count += before;
    }
    let session = Windowed::new(key, Window::new(0, end_ms));
    store.put(cx, &session, Some(count), record).unwrap();
}

fn commit(store: &Store, cx: &mut TaskContext) {
    store.flush(cx).unwrap();
    cx.state.freeze().unwrap();
    cx.state.apply(&EpochMetadata::default()).unwrap();
}

/// Runs `test` on a reopened store, in which each of ten keys has a session.
fn after_restart(test: impl Fn(&Store, &mut TaskContext)) {
    for is_immediate in [false, true] {
        let root = tempfile::tempdir().unwrap();
        let directory = StateDirectory::open(StateDirectoryConfig::new(root.path(), "app")).unwrap();
        let spec = StoreSpec::session("s", STEP_MS);
        let mut cx = context_with(TaskState::open(&directory, "0_0", vec![spec]).unwrap());
        let store = sessions(&mut cx, 1 << 20, is_immediate);
        for key in 0..10 {
            extend(&store, &mut cx, key, 0);
        }
        commit(&store, &mut cx);
        test(&sessions(&mut cx, 1 << 20, is_immediate), &mut cx);
    }
}

#[test]
fn a_busy_key_is_read_once() {
    after_restart(|store, cx| {
        let reads = |cx: &TaskContext| cx.state.read_counts(store.base.id).unwrap().reads;
        let before = reads(cx);
        for end_ms in 1..=20 {
            extend(store, cx, 1, end_ms);
            commit(store, cx);
        }
        assert_eq!(reads(cx) - before, 1);
        assert_eq!(store.find(cx, &1, 0, 30).unwrap(), [(Window::new(0, 20), 21)]);
    });
}

#[test]
fn a_scan_writes_no_session_of_another_key() {
    after_restart(|store, cx| {
        let before = cx.state.write_count(store.base.id);
        for key in 0..10 {
            extend(store, cx, key, 5);
        }
        assert_eq!(cx.state.write_count(store.base.id), before);
    });
}
