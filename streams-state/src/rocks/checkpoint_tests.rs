//! Tests checkpoints of a state that is being written, and their import on another host.
#![allow(clippy::unwrap_used, clippy::panic, missing_docs)]

use std::sync::atomic::{AtomicBool, Ordering};

use super::tests::directory;
use crate::{EpochMetadata, StoreMetadata, StoreSpec, TaskState};

fn specs() -> Vec<StoreSpec> {
    vec![StoreSpec::key_value("one"), StoreSpec::key_value("two")]
}

fn at(position: i64) -> StoreMetadata {
    StoreMetadata {
        changelog_topic_id: Some([3; 16]),
        position,
        own_commit: true,
        applied_at_ms: 1_000,
    }
}

/// Commits a number to both stores.
fn commit(state: &mut TaskState, number: i64) {
    let ids = ["one", "two"].map(|name| state.store_id(name).unwrap());
    for id in ids {
        state.put(id, b"number", Some(&number.to_be_bytes())).unwrap();
        state.put(id, &number.to_be_bytes(), Some(&[7; 200])).unwrap();
    }
    state.freeze().unwrap();
    let epoch = EpochMetadata {
        stores: ids.map(|id| (id, at(number))).to_vec(),
        now_ms: 1_000,
        ..EpochMetadata::default()
    };
    state.apply(&epoch).unwrap();
}

#[test]
fn checkpoint_during_applies_has_all_stores_at_one_epoch() {
    let (root, other) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let here = directory(root.path());
    let mut state = TaskState::open(&here, "0_0", specs()).unwrap();
    commit(&mut state, 0);
    let (reader, stop) = (state.reader(), AtomicBool::new(false));
    std::thread::scope(|scope| {
        scope.spawn(|| {
            let mut number = 1;
            while !stop.load(Ordering::Relaxed) {
                commit(&mut state, number);
                number += 1;
            }
        });
        for round in 0..8 {
            let folder = here.place_for_copy("0_0").unwrap();
            let marks = reader.copy_files(&folder).unwrap().unwrap();
            let position = marks[0].metadata.position;
            assert_eq!(
                marks.iter().map(|mark| mark.metadata.position).collect::<Vec<_>>(),
                [position; 2]
            );
            // Import the copy as another host would.
            let there = directory(&other.path().join(round.to_string()));
            let incoming = there.incoming("0_0").unwrap().unwrap();
            for file in std::fs::read_dir(&folder).unwrap().map(|file| file.unwrap()) {
                std::fs::copy(file.path(), incoming.folder().join(file.file_name())).unwrap();
            }
            incoming.accept().unwrap();
            let mut copy = TaskState::open(&there, "0_0", specs()).unwrap();
            for (id, _) in copy
                .specs()
                .map(|(id, spec)| (id, spec.name.clone()))
                .collect::<Vec<_>>()
            {
                assert_eq!(copy.get_vec(id, b"number").unwrap().unwrap(), position.to_be_bytes());
                assert_eq!(copy.store_metadata(id).unwrap().position, position);
            }
            assert!(copy.was_brought());
            copy.trust().unwrap();
            copy.close().unwrap();
            assert!(!TaskState::open(&there, "0_0", specs()).unwrap().was_brought());
        }
        stop.store(true, Ordering::Relaxed);
    });
}

#[test]
fn state_is_not_checkpointed_during_a_full_restore() {
    let root = tempfile::tempdir().unwrap();
    let here = directory(root.path());
    let mut state = TaskState::open(&here, "0_0", specs()).unwrap();
    commit(&mut state, 1);
    let two = state.store_id("two").unwrap();
    state.begin_full_restore(two).unwrap();
    let folder = here.place_for_copy("0_0").unwrap();
    assert_eq!(state.reader().copy_files(&folder).unwrap(), None);
    assert!(!folder.exists());
    state.finish_full_restore(two, at(1)).unwrap();
    assert_eq!(state.reader().copy_files(&folder).unwrap().unwrap().len(), 2);
    let reader = state.reader();
    state.close().unwrap();
    let closed = reader.copy_files(&here.place_for_copy("0_0").unwrap());
    assert!(matches!(closed, Err(crate::StateError::Closed { .. })), "{closed:?}");
}

#[test]
fn checkpoint_omits_stores_that_are_no_longer_persistent() {
    let one = || StoreSpec::key_value("one");
    for now in [vec![one()], vec![one(), StoreSpec::key_value("two").in_memory()]] {
        let root = tempfile::tempdir().unwrap();
        let here = directory(root.path());
        let mut state = TaskState::open(&here, "0_0", specs()).unwrap();
        commit(&mut state, 1);
        state.close().unwrap();
        let state = TaskState::open(&here, "0_0", now).unwrap();
        let marks = state.reader().copy_files(&here.place_for_copy("0_0").unwrap());
        let marks = marks.unwrap().unwrap();
        assert_eq!(marks.iter().map(|mark| &*mark.store).collect::<Vec<_>>(), ["one"]);
    }
}

#[test]
fn snapshot_is_imported_only_without_local_state() {
    let root = tempfile::tempdir().unwrap();
    let here = directory(root.path());
    // An interrupted attempt leaves its files for the next one, and the task without state.
    let incoming = here.incoming("0_0").unwrap().unwrap();
    std::fs::write(incoming.folder().join("1.sst"), b"half").unwrap();
    assert!(matches!(here.incoming("0_0"), Err(crate::StateError::TaskBusy { .. })));
    drop(incoming);
    let incoming = here.incoming("0_0").unwrap().unwrap();
    assert!(incoming.folder().join("1.sst").exists());
    incoming.discard().unwrap();
    // An import blocks nothing: a task that was opened in the meantime keeps its own state.
    let (late, later) = (here.incoming("0_0").unwrap().unwrap(), |late: crate::IncomingState| {
        let folder = late.folder().to_path_buf();
        assert!(matches!(late.accept(), Err(crate::StateError::TaskBusy { .. })));
        assert!(!folder.exists());
    });
    let mut state = TaskState::open(&here, "0_0", specs()).unwrap();
    assert_eq!(here.clean_up(i64::MAX, 0).unwrap(), [] as [std::path::PathBuf; 0]);
    later(late);
    commit(&mut state, 1);
    state.close().unwrap();
    assert!(here.incoming("0_0").unwrap().is_none());
}
