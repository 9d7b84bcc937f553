//! Tests of versioned and expiring stores on disk.
#![allow(clippy::unwrap_used, missing_docs)]

use std::sync::Arc;

use super::tests::{Families, directory};
use crate::conformance::{HISTORY_MS, versioned_store};
use crate::{
    EpochMetadata, Overlay, StateError, StoreMetadata, StoreSpec, TaskState, VersionLayout, VersionPut, Versioned,
};

fn specs() -> Vec<StoreSpec> {
    vec![
        StoreSpec::versioned("versions", 10_000),
        StoreSpec::expiring("dying", 1_000),
    ]
}

fn position(position: i64) -> StoreMetadata {
    StoreMetadata {
        changelog_topic_id: None,
        position,
        own_commit: false,
        applied_at_ms: 0,
    }
}

fn open(root: &std::path::Path) -> TaskState {
    TaskState::open(&directory(root), "0_0", specs()).unwrap()
}

#[test]
fn rocksdb_versions_match_the_model() {
    let families = Families::new();
    let layout = VersionLayout {
        history_retention_ms: HISTORY_MS,
        segment_interval_ms: 7,
    };
    versioned_store(96, || Versioned::new(Overlay::new(families.emptied()), layout)).unwrap();
}

#[test]
fn versions_expiry_times_and_observed_time_survive_reopening() {
    let root = tempfile::tempdir().unwrap();
    let mut state = open(root.path());
    let (versions, dying) = (state.store_id("versions").unwrap(), state.store_id("dying").unwrap());
    for (time, value) in [(1_000, Some(&b"a"[..])), (30_000, Some(b"b")), (25_000, None)] {
        state.version_put(versions, b"k", time, value).unwrap();
    }
    state.expiring(dying).unwrap().put(b"d", Some(b"x"), 500).unwrap();
    state.freeze().unwrap();
    state.apply(&EpochMetadata::default()).unwrap();
    state
        .version_put(versions, b"k", 90_000, Some(b"never committed"))
        .unwrap();
    state.close().unwrap();

    let mut state = open(root.path());
    assert_eq!(
        state.version_put(versions, b"k", 19_999, Some(b"late")).unwrap(),
        VersionPut::Expired
    );
    assert_eq!(
        state.version_put(versions, b"k", 20_000, Some(b"c")).unwrap(),
        VersionPut::Before(25_000)
    );
    let as_of = |state: &mut TaskState, time| {
        let found = state.version_as_of(versions, b"k", time).unwrap();
        found.map(|version| version.value.into_vec())
    };
    assert_eq!(as_of(&mut state, 24_999), Some(b"c".to_vec()));
    assert_eq!(as_of(&mut state, 29_999), None);
    assert_eq!(as_of(&mut state, 30_000), Some(b"b".to_vec()));
    let dead: Vec<_> = state
        .expiring(dying)
        .unwrap()
        .dead(500)
        .unwrap()
        .map(Result::unwrap)
        .collect();
    assert_eq!(dead, [Box::from(&b"d"[..])]);
}

#[test]
fn interrupted_full_restore_resumes_with_its_versions() {
    let root = tempfile::tempdir().unwrap();
    let mut state = open(root.path());
    let versions = state.store_id("versions").unwrap();
    let first: [(&[u8], i64, Option<&[u8]>); 2] = [(b"k", 1_000, Some(b"a")), (b"k", 2_000, Some(b"b"))];
    state.begin_full_restore(versions).unwrap();
    state.restore_versions(versions, first, position(2)).unwrap();
    state.close().unwrap();

    let mut state = open(root.path());
    assert!(state.is_restoring_from_zero(versions).unwrap());
    assert_eq!(state.store_metadata(versions).unwrap().position, 2);
    state
        .restore_versions(versions, [(&b"k"[..], 1_500, None)], position(3))
        .unwrap();
    state.finish_full_restore(versions, position(3)).unwrap();
    state.close().unwrap();

    let mut state = open(root.path());
    assert!(!state.is_restoring_from_zero(versions).unwrap());
    let mut from = |time| {
        state
            .version_as_of(versions, b"k", time)
            .unwrap()
            .map(|version| version.from_ms)
    };
    assert_eq!(
        (from(1_499), from(1_500), from(2_000)),
        (Some(1_000), None, Some(2_000))
    );
}

#[test]
fn reopening_an_unversioned_store_as_versioned_is_rejected() {
    let root = tempfile::tempdir().unwrap();
    let plain = vec![StoreSpec::key_value("versions")];
    TaskState::open(&directory(root.path()), "0_0", plain)
        .unwrap()
        .close()
        .unwrap();
    let directory: Arc<_> = directory(root.path());
    let refused = TaskState::open(&directory, "0_0", specs()).err();
    assert!(matches!(refused, Some(StateError::WrongKind { .. })), "{refused:?}");
}

proptest::proptest! {
    #![proptest_config(proptest::test_runner::Config::with_cases(24))]

    /// The restore stops at random points, also while it builds the index, and the changelog grows meanwhile.
    #[test]
    fn a_full_restore_of_expiring_rows_leaves_one_index_entry_per_row(
        parts in proptest::collection::vec((
            proptest::collection::vec((0..60_u8, proptest::option::weighted(0.8, 0..9_u8), -2..50_i64), 0..120),
            0..4_usize,
            proptest::bool::ANY,
        ), 1..5),
    ) {
        let root = tempfile::tempdir().unwrap();
        let reopen = || {
            let mut state = open(root.path());
            state.set_bulk_bytes(600);
            state
        };
        let mut state = reopen();
        let id = state.store_id("dying").unwrap();
        state.begin_full_restore(id).unwrap();
        let (mut log, mut model) = (Vec::new(), std::collections::BTreeMap::new());
        let catch_up = |state: &mut TaskState, log: &[([u8; 1], Option<[u8; 1]>, i64)]| {
            if !state.is_restoring_from_zero(id).unwrap() {
                state.begin_full_restore(id).unwrap();
            }
            let mut at = state.store_metadata(id).map_or(0, |metadata| metadata.position);
            for batch in log[usize::try_from(at).unwrap()..].chunks(7) {
                at += i64::try_from(batch.len()).unwrap();
                let rows = batch.iter().map(|(key, value, end)| (&key[..], value.as_ref().map(|value| &value[..]), *end));
                state.restore_expiring(id, rows, position(at)).unwrap();
            }
            position(at)
        };
        for (records, steps, is_killed) in parts {
            for (key, value, end) in records {
                let end = if end > 45 { i64::MAX } else { end };
                log.push(([key], value.map(|value| [value]), end));
                match value {
                    Some(value) => model.insert(key, (value, end.max(0))),
                    None => model.remove(&key),
                };
            }
            catch_up(&mut state, &log);
            for _ in 0..steps {
                state.settle_full_restore(id).unwrap();
                state.keep_full_restore(id).unwrap();
            }
            if is_killed {
                drop(state);
                state = reopen();
            }
        }
        let end = catch_up(&mut state, &log);
        state.finish_full_restore(id, end).unwrap();
        drop(state);

        let mut state = reopen();
        let mut store = state.expiring(id).unwrap();
        let rows = store.range(None, None, crate::Direction::Forward).unwrap().map(Result::unwrap);
        let rows: Vec<_> = rows.map(|(key, value, end)| (key[0], (value[0], end))).collect();
        proptest::prop_assert_eq!(rows, Vec::from_iter(model.clone()));
        let mut expected: Vec<_> = model.iter().map(|(key, (_, end))| (*end, *key)).collect();
        expected.retain(|(end, _)| *end != i64::MAX);
        expected.sort_unstable();
        let (mut keys, mut index) = (store.dead(i64::MAX).unwrap(), Vec::new());
        while let Some(key) = keys.next() {
            index.push((keys.reached_ms(), key.unwrap()[0]));
        }
        proptest::prop_assert_eq!(index, expected);
    }
}

#[test]
fn compaction_frees_the_disk_space_of_expired_rows() {
    const ROWS: i64 = 40_000;
    const LIVE_ROWS: i64 = 4_000;
    const VALUE_BYTES: usize = 500;
    let root = tempfile::tempdir().unwrap();
    let config = crate::StateDirectoryConfig {
        // The memtables are smaller than the live rows, so every row reaches an SST file.
        memory: crate::MemoryBudget::of(32 << 20),
        ..crate::StateDirectoryConfig::new(root.path(), "app")
    };
    let directory = crate::StateDirectory::open(config).unwrap();
    let mut state = TaskState::open(&directory, "0_0", vec![StoreSpec::expiring("ids", LIVE_ROWS)]).unwrap();
    let id = state.store_id("ids").unwrap();
    let mut random = fastrand::Rng::with_seed(1);
    for start in (0..ROWS).step_by(1_000) {
        let mut store = state.expiring(id).unwrap();
        for key in store.dead(start).unwrap() {
            store.put(&key.unwrap(), None, 0).unwrap();
        }
        for now in start..start + 1_000 {
            let mut value = [0; VALUE_BYTES];
            random.fill(&mut value);
            store
                .put(&random.u64(..).to_be_bytes(), Some(&value), now + LIVE_ROWS)
                .unwrap();
        }
        state.freeze().unwrap();
        state.apply(&EpochMetadata::default()).unwrap();
    }
    let database = state.database().unwrap().db();
    database
        .wait_for_compact(&rocksdb::WaitForCompactOptions::default())
        .unwrap();
    let rows_on_disk = state.property(id, "live-sst-files-size").unwrap() / VALUE_BYTES as u64;
    let rows_on_disk = i64::try_from(rows_on_disk).unwrap();
    assert!((LIVE_ROWS / 2..ROWS / 2).contains(&rows_on_disk), "{rows_on_disk} rows");
}
