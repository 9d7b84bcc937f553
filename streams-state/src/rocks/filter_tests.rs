//! Scans of one key over many files, whose prefix filters must hide none of its rows.
#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::sync::Arc;

use rocksdb::{DB, IteratorMode};

use super::open::family_name;
use super::options::TableLayout;
use super::tests::{directory, flush};
use crate::{Direction, EpochMetadata, StateDirectory, StoreSpec, TaskState};

const BUCKET_MS: i64 = 60_000;
/// The longer ones continue with bytes that look like times, so their rows lie between those of the shorter ones.
const KEYS: [&[u8]; 9] = [
    b"",
    b"\0",
    b"\0\0\0\0\0\0\0\x07",
    b"a",
    b"a\0",
    b"a\0\0\0\0\0\0\x80",
    b"a\0\0\0\0\0\x01\x10\0b",
    b"ab",
    b"b",
];

/// Writes a file for each of 12 epochs, and returns the rows by key and time.
fn fill(state: &mut TaskState, put: impl Fn(&mut TaskState, &[u8], i64)) -> BTreeSet<(&'static [u8], i64)> {
    let mut rows = BTreeSet::new();
    for epoch in 0..12_i64 {
        for (_, key) in (0..).zip(KEYS).filter(|(n, _)| (n * 5 + epoch * epoch) % 4 < 2) {
            let time_ms = (epoch * 37_003 + 1_009 * i64::try_from(key.len()).unwrap()) % (3 * BUCKET_MS);
            put(state, key, time_ms);
            rows.insert((key, time_ms));
        }
        state.freeze().unwrap();
        state.apply(&EpochMetadata::default()).unwrap();
        flush(state);
    }
    rows
}

fn put_session(state: &mut TaskState, key: &[u8], end_ms: i64) {
    let id = state.store_id("s").unwrap();
    state.session_put(id, key, 0, end_ms, Some(b"v")).unwrap();
}

fn open_sessions(directory: &Arc<StateDirectory>) -> TaskState {
    TaskState::open(directory, "0_0", vec![StoreSpec::session("s", 2 * BUCKET_MS)]).unwrap()
}

fn check(
    spec: StoreSpec,
    put: impl Fn(&mut TaskState, &[u8], i64),
    scan: impl Fn(&mut TaskState, &[u8], i64, i64) -> Vec<i64>,
) {
    let root = tempfile::tempdir().unwrap();
    let mut state = TaskState::open(&directory(root.path()), "0_0", vec![spec]).unwrap();
    let rows = fill(&mut state, put);
    for key in KEYS {
        for (from_ms, to_ms) in [
            (0, 3 * BUCKET_MS),
            (30_000, 70_000),
            (BUCKET_MS, 2 * BUCKET_MS),
            (5, i64::MAX),
        ] {
            let expected = rows.range((key, from_ms)..=(key, to_ms)).map(|(_, time_ms)| *time_ms);
            let found = scan(&mut state, key, from_ms, to_ms);
            assert_eq!(found, Vec::from_iter(expected), "{key:?} from {from_ms}");
        }
    }
}

#[test]
fn a_window_scan_finds_all_rows() {
    for direction in [Direction::Forward, Direction::Reverse] {
        check(
            StoreSpec::window("s", 2 * BUCKET_MS, false),
            |state, key, time_ms| {
                let id = state.store_id("s").unwrap();
                state.window_put(id, key, time_ms, Some(b"v")).unwrap();
            },
            |state, key, from_ms, to_ms| {
                let rows = state.window_fetch_key(state.store_id("s").unwrap(), key, from_ms, to_ms, direction);
                let mut times = Vec::from_iter(rows.unwrap().map(|row| row.unwrap().start_ms));
                if direction == Direction::Reverse {
                    times.reverse();
                }
                times
            },
        );
    }
}

#[test]
fn a_session_scan_finds_all_rows() {
    check(
        StoreSpec::session("s", 2 * BUCKET_MS),
        put_session,
        |state, key, from_ms, to_ms| {
            let rows = state.session_find_ending(state.store_id("s").unwrap(), key, from_ms..=to_ms, 0);
            rows.unwrap().map(|row| row.unwrap().end_ms).collect()
        },
    );
}

#[test]
fn a_session_lookup_passes_the_prefix_filters() {
    let root = tempfile::tempdir().unwrap();
    let mut state = open_sessions(&directory(root.path()));
    let id = state.store_id("s").unwrap();
    for (key, end_ms) in fill(&mut state, put_session) {
        for (start_ms, expected) in [(0, true), (1, false)] {
            let mut is_found = false;
            let mut read = |value: Option<&[u8]>| is_found = value.is_some();
            state.session_fetch(id, key, start_ms, end_ms, &mut read).unwrap();
            assert_eq!(is_found, expected, "{key:?} from {start_ms} to {end_ms}");
        }
    }
}

/// Releases up to 0.1.3 open a session store with the layout of a window store.
#[test]
fn a_reader_that_expects_whole_keys_finds_all_sessions() {
    let root = tempfile::tempdir().unwrap();
    let directory = directory(root.path());
    let mut state = open_sessions(&directory);
    let rows = fill(&mut state, put_session);
    let (name, options) = (
        family_name("s"),
        directory.shared().family_options(1, TableLayout::Buckets),
    );
    let path = state.database().unwrap().path().to_owned();
    state.close().unwrap();
    let old = DB::open_cf_with_opts(&directory.shared().database_options(1), path, [(&name, options)]).unwrap();
    let family = old.cf_handle(&name).unwrap();
    let mut found = 0;
    for row in old.full_iterator_cf(family, IteratorMode::Start) {
        found += usize::from(old.get_cf(family, row.unwrap().0).unwrap().is_some());
    }
    assert_eq!(found, rows.len());
}
