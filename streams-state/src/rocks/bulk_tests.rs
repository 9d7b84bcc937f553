//! Tests full restores through SST files against a map, killing and resuming them at any point.
#![allow(clippy::unwrap_used, clippy::panic, missing_docs)]

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::tests::directory;
use crate::{Direction, StoreId, StoreMetadata, StoreSpec, TaskState};

type Record = (u8, Option<Vec<u8>>);

fn at(position: usize) -> StoreMetadata {
    StoreMetadata {
        changelog_topic_id: Some([3; 16]),
        position: i64::try_from(position).unwrap(),
        own_commit: false,
        applied_at_ms: 1_000,
    }
}

fn open(root: &std::path::Path, bulk_bytes: usize) -> (TaskState, StoreId) {
    let mut state = TaskState::open(&directory(root), "0_0", vec![StoreSpec::key_value("counts")]).unwrap();
    state.set_bulk_bytes(bulk_bytes);
    let id = state.store_id("counts").unwrap();
    (state, id)
}

fn key(number: u8) -> Vec<u8> {
    format!("key-{number:03}").into_bytes()
}

fn rows(state: &mut TaskState, id: StoreId) -> BTreeMap<Vec<u8>, Vec<u8>> {
    let rows = state.prefix(id, b"", Direction::Forward).unwrap();
    rows.map(|row| row.unwrap())
        .map(|(key, value)| (key.to_vec(), value.to_vec()))
        .collect()
}

/// Returns where a restore resumes after opening: after the rows in files, or else from an empty store.
fn go_on(state: &mut TaskState, id: StoreId) -> usize {
    if state.is_restoring_from_zero(id).unwrap() {
        return usize::try_from(state.store_metadata(id).unwrap().position).unwrap();
    }
    state.begin_full_restore(id).unwrap();
    0
}

fn feed(state: &mut TaskState, id: StoreId, log: &[Record], from: usize, to: usize) {
    let keys: Vec<_> = log[from..to].iter().map(|(number, _)| key(*number)).collect();
    let values = log[from..to].iter().map(|(_, value)| value.as_deref());
    state
        .restore(id, keys.iter().map(Vec::as_slice).zip(values), at(to))
        .unwrap();
}

/// A restore can continue with a state whose file could not be written, without reading those records again.
#[test]
fn rule_2_9_rows_of_a_failed_file_go_into_the_next() {
    let root = tempfile::tempdir().unwrap();
    let (mut state, id) = open(root.path(), 100);
    let log: Vec<Record> = (0..20).map(|number| (number, Some(vec![number; 30]))).collect();
    state.begin_full_restore(id).unwrap();
    feed(&mut state, id, &log, 0, 1);
    let path = state.database().unwrap().path().join("ingest");
    // Put a file where the ingest directory should be.
    std::fs::remove_dir_all(&path).ok();
    std::fs::write(&path, b"").unwrap();
    let keys: Vec<_> = (1..10).map(key).collect();
    let records = keys.iter().map(|key| (key.as_slice(), Some(&[1_u8; 30][..])));
    // The file is written in the background, so the error is reported later.
    let told = state
        .restore(id, records, at(10))
        .and_then(|()| state.keep_full_restore(id));
    assert!(told.is_err());
    std::fs::remove_file(&path).unwrap();
    feed(&mut state, id, &log, 10, 20);
    state.finish_full_restore(id, at(20)).unwrap();
    assert_eq!(rows(&mut state, id).len(), 20);
}

#[test]
fn a_restore_collects_many_files_without_stalling_writers() {
    const FILES: u8 = 50;
    let is_stalled = |state: &TaskState| {
        let property = |name| state.database().unwrap().db().property_int_value(name).unwrap();
        property("rocksdb.is-write-stopped") != Some(0) || property("rocksdb.actual-delayed-write-rate") != Some(0)
    };
    let root = tempfile::tempdir().unwrap();
    let (mut state, id) = open(root.path(), 100);
    // Each pair fills a file, which overlaps all others.
    let pairs = (0..FILES).flat_map(|number| [number, 200 - number]);
    let log = Vec::from_iter(pairs.map(|number| (number, Some(vec![number; 100]))));
    state.begin_full_restore(id).unwrap();
    for from in (0..log.len()).step_by(2) {
        feed(&mut state, id, &log, from, from + 2);
    }
    state.keep_full_restore(id).unwrap();
    // The first file goes to the last level.
    assert_eq!(state.database().unwrap().files_in_level_0(0), u64::from(FILES) - 1);
    assert!(!is_stalled(&state));

    drop(state);
    let (mut state, id) = open(root.path(), 100);
    assert!(!is_stalled(&state));
    state.finish_full_restore(id, at(log.len())).unwrap();
    assert!(!is_stalled(&state));
    assert_eq!(rows(&mut state, id).len(), log.len());
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, ..ProptestConfig::default() })]

    #[test]
    fn rule_2_9_killed_bulk_restore_ends_with_the_latest_values(
        log in prop::collection::vec((0..40_u8, prop::option::weighted(0.8, prop::collection::vec(any::<u8>(), 0..60))), 1..400),
        batch in 1..60_usize,
        kills in prop::collection::vec(0..12_usize, 0..4),
        old in prop::collection::vec(0..40_u8, 0..10),
    ) {
        let root = tempfile::tempdir().unwrap();
        let (mut state, id) = open(root.path(), 2_000);
        // Rows from an earlier incarnation, which must be deleted.
        for number in &old {
            state.put(id, &key(*number), Some(b"old")).unwrap();
        }
        state.freeze().unwrap();
        state.apply(&crate::EpochMetadata { stores: vec![(id, at(1))], ..Default::default() }).unwrap();
        state.begin_full_restore(id).unwrap();
        let mut position = 0;
        for batches in kills {
            for _ in 0..batches {
                let to = (position + batch).min(log.len());
                feed(&mut state, id, &log, position, to);
                position = to;
            }
            drop(state);
            (state, _) = open(root.path(), 2_000);
            let resumed = go_on(&mut state, id);
            prop_assert!(resumed <= position, "{resumed} > {position}");
            position = resumed;
        }
        while position < log.len() {
            let to = (position + batch).min(log.len());
            feed(&mut state, id, &log, position, to);
            position = to;
        }
        state.finish_full_restore(id, at(log.len())).unwrap();
        let mut expected = BTreeMap::new();
        for (number, value) in &log {
            match value {
                Some(value) => expected.insert(key(*number), value.clone()),
                None => expected.remove(&key(*number)),
            };
        }
        prop_assert_eq!(rows(&mut state, id), expected.clone());
        drop(state);
        let (mut state, _) = open(root.path(), 2_000);
        prop_assert!(!state.is_restoring_from_zero(id).unwrap());
        prop_assert_eq!(state.store_metadata(id), Some(&at(log.len())));
        prop_assert_eq!(rows(&mut state, id), expected);
    }
}

#[test]
fn rule_2_9_restore_resumes_after_its_last_file() {
    let root = tempfile::tempdir().unwrap();
    let (mut state, id) = open(root.path(), 10_000);
    state.begin_full_restore(id).unwrap();
    let log: Vec<Record> = (0..200_usize)
        .map(|n| (u8::try_from(n).unwrap(), Some(vec![7; 100])))
        .collect();
    for from in (0..200).step_by(10) {
        feed(&mut state, id, &log, from, from + 10);
    }
    assert_eq!(state.store_metadata(id), Some(&at(200)));
    drop(state);
    let (state, _) = open(root.path(), 10_000);
    assert!(state.is_restoring_from_zero(id).unwrap());
    let resumed = state.store_metadata(id).unwrap().position;
    assert!((60..200).contains(&resumed), "{resumed}");
}

/// Writes too few rows for a file, then deletes one.
#[test]
fn rule_2_9_cleanly_stopped_restore_keeps_its_progress() {
    let root = tempfile::tempdir().unwrap();
    let (mut state, id) = open(root.path(), 1 << 20);
    state.keep_full_restore(id).unwrap();
    assert_eq!(state.store_metadata(id), None, "there is no restore to keep");
    state.begin_full_restore(id).unwrap();
    let log: Vec<Record> = vec![(1, Some(vec![1])), (2, Some(vec![2])), (1, None), (3, Some(vec![3]))];
    feed(&mut state, id, &log, 0, 2);
    state.keep_full_restore(id).unwrap();
    drop(state);
    let (mut state, _) = open(root.path(), 1 << 20);
    assert_eq!(go_on(&mut state, id), 2);
    feed(&mut state, id, &log, 2, 4);
    state.finish_full_restore(id, at(4)).unwrap();
    let expected = BTreeMap::from([(key(2), vec![2]), (key(3), vec![3])]);
    assert_eq!(rows(&mut state, id), expected);
}

#[test]
fn rule_2_9_restarted_full_restore_discards_earlier_files() {
    let root = tempfile::tempdir().unwrap();
    let (mut state, id) = open(root.path(), 1_000);
    state.begin_full_restore(id).unwrap();
    let log: Vec<Record> = (0..100).map(|number| (number, Some(vec![7; 100]))).collect();
    feed(&mut state, id, &log, 0, 100);
    drop(state);
    let (mut state, _) = open(root.path(), 1_000);
    state.begin_full_restore(id).unwrap();
    assert_eq!(state.store_metadata(id), None);
    feed(&mut state, id, &[(1, Some(vec![1]))], 0, 1);
    state.finish_full_restore(id, at(1)).unwrap();
    assert_eq!(rows(&mut state, id), BTreeMap::from([(key(1), vec![1])]));
}

/// Files that are written concurrently in the background are ingested in order.
#[test]
fn rule_2_9_concurrently_written_files_keep_the_latest_values() {
    let root = tempfile::tempdir().unwrap();
    // Small enough that a few batches fill a file, but large enough that files are used.
    let (mut state, id) = open(root.path(), 20_000);
    state.begin_full_restore(id).unwrap();
    let value = |position: usize| Some(vec![u8::try_from(position % 251).unwrap(); 100]);
    let log: Vec<Record> = (0..10_000_usize)
        .map(|position| (u8::try_from(position % 200).unwrap(), value(position)))
        .collect();
    for from in (0..log.len()).step_by(50) {
        feed(&mut state, id, &log, from, from + 50);
    }
    // The last file is written in the background while other stores could still be read.
    while !state.settle_full_restore(id).unwrap() {
        std::thread::yield_now();
    }
    state.finish_full_restore(id, at(log.len())).unwrap();
    let expected: BTreeMap<_, _> = (9_800..10_000)
        .map(|position| (key(u8::try_from(position % 200).unwrap()), value(position).unwrap()))
        .collect();
    assert_eq!(rows(&mut state, id), expected);
    state.close().unwrap();
}

#[test]
fn rule_2_9_expired_windows_are_not_restored() {
    let spec = StoreSpec::window("w", 60_000, false).with_buckets_of(1_000);
    let root = tempfile::tempdir().unwrap();
    let mut state = TaskState::open(&directory(root.path()), "0_0", vec![spec]).unwrap();
    let id = state.store_id("w").unwrap();
    let keys: Vec<_> = (0..10_i64)
        .map(|second| {
            let key = crate::codec::window_key::WindowKey {
                key: b"k",
                start_ms: second * 1_000 + 500,
                sequence: 0,
            };
            key.to_changelog_key()
        })
        .collect();
    let starts = |state: &mut TaskState| {
        let mut found = state.window_fetch_all(id, 0, i64::MAX, Direction::Forward).unwrap();
        let mut starts = Vec::new();
        while let Some((row, _)) = found.next_row().unwrap() {
            starts.push(row.start_ms);
        }
        starts
    };
    state.begin_full_restore(id).unwrap();
    // The bucket that contains the time is kept entirely, as with expiry.
    state.restore_from(id, 6_900).unwrap();
    let records = keys.iter().map(|key| (key.as_slice(), Some(&b"v"[..])));
    state.restore(id, records, at(10)).unwrap();
    state.finish_full_restore(id, at(10)).unwrap();
    assert_eq!(starts(&mut state), [6_500, 7_500, 8_500, 9_500]);
    // If the store already has rows, a deletion applies however old its window is. Otherwise its row would stay
    // indefinitely.
    state.restore_from(id, 9_900).unwrap();
    state.restore(id, [(keys[7].as_slice(), None)], at(11)).unwrap();
    assert_eq!(starts(&mut state), [6_500, 8_500, 9_500]);
}

/// A file that is being compacted survives when the others are dropped. Here one survives because it extends beyond
/// every range.
#[test]
fn rule_2_9_dropping_files_of_cleared_store_revives_no_row() {
    let (large, far) = (vec![7; 5_000], [0xff; 65]);
    for has_a_row in [true, false] {
        let root = tempfile::tempdir().unwrap();
        let here = super::tests::directory(root.path());
        let mut state = TaskState::open(&here, "0_0", vec![StoreSpec::key_value("s")]).unwrap();
        let (id, database) = (state.store_id("s").unwrap(), state.database().unwrap());
        // Small enough that the deletions get a separate level above the rows.
        let levels = [
            ("disable_auto_compactions", "true"),
            ("max_bytes_for_level_base", "1024"),
        ];
        database
            .db()
            .set_options_cf(database.family(0).unwrap(), &levels)
            .unwrap();
        let rows: &[(&[u8], Option<&[u8]>)] = &[(b"a", Some(&large)), (b"z", Some(b"old")), (&far, Some(b"old"))];
        for (name, rows) in [("rows.sst", rows), ("deletions.sst", &[(b"z", None)])] {
            let (file, options) = (root.path().join(name), rocksdb::Options::default());
            let mut writer = rocksdb::SstFileWriter::create(&options);
            writer.open(&file).unwrap();
            for (key, value) in rows {
                match value {
                    Some(value) => writer.put(key, value).unwrap(),
                    None => writer.delete(key).unwrap(),
                }
            }
            writer.finish().unwrap();
            database.ingest(0, &file).unwrap();
        }
        state.put(id, &far, None).unwrap();
        state.put(id, b"a", has_a_row.then_some(b"1")).unwrap();
        state.freeze().unwrap();
        state.apply(&crate::EpochMetadata::default()).unwrap();
        state.begin_full_restore(id).unwrap();
        assert_eq!([b"a", b"z"].map(|key| state.get_vec(id, key).unwrap()), [None, None]);
    }
}
