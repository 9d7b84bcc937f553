//! A cleaner of old files may delete any part of a state directory, and users may put their own files into it.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use streams_state::{StateDirectory, StateDirectoryConfig, StateError, StoreMetadata, StoreSpec, TaskState};
use tempfile::TempDir;

const FOREIGN: [&str; 7] = [
    "notes.txt",
    "notes.copy",
    "backup/data",
    "backup.copy/data",
    "old.removed-1/data",
    "0_0.bak/data",
    "0_0.copy-of-monday/data",
];

fn open(home: &TempDir) -> Result<Arc<StateDirectory>, StateError> {
    StateDirectory::open(StateDirectoryConfig::new(home.path(), "app"))
}

fn open_task(directory: &Arc<StateDirectory>) -> Result<TaskState, StateError> {
    TaskState::open(directory, "0_0", vec![StoreSpec::key_value("rows")])
}

fn write(file: &Path, content: impl AsRef<[u8]>) {
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(file, content).unwrap();
}

/// Restores the store from its position up to `end`. The changelog has a new key at each offset.
fn restore(state: &mut TaskState, end: i64) {
    let store = state.store_id("rows").unwrap();
    for offset in state.store_metadata(store).map_or(0, |known| known.position)..end {
        let metadata = StoreMetadata {
            changelog_topic_id: None,
            position: offset + 1,
            own_commit: false,
            applied_at_ms: 0,
        };
        let key = offset.to_be_bytes();
        state.restore(store, [(&key[..], Some(&b"row"[..]))], metadata).unwrap();
    }
}

/// Calls `check` for each subset of the files in `folder`, after it has recreated the folder with only those.
fn for_each_subset(folder: &Path, check: impl Fn(&[&PathBuf])) {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        files.push((fs::read(&path).unwrap(), path));
    }
    for subset in 0..1_u32 << files.len() {
        fs::remove_dir_all(folder).unwrap();
        let mut kept = Vec::new();
        for (bit, (content, path)) in files.iter().enumerate() {
            if subset & (1 << bit) != 0 {
                write(path, content);
                kept.push(path);
            }
        }
        check(&kept);
    }
}

#[test]
fn any_subset_of_the_directory_opens() {
    let home = TempDir::new().unwrap();
    let folder = open(&home).unwrap().folder().to_owned();
    for name in ["deployed-topology", "deployed-topology.tmp", "inputs.json.new"] {
        write(&folder.join(name), "text");
    }
    for_each_subset(&folder, |kept| {
        open(&home).unwrap_or_else(|error| panic!("{kept:?}: {error}"));
    });
}

#[test]
fn any_subset_of_a_store_is_restored() {
    let home = TempDir::new().unwrap();
    let directory = open(&home).unwrap();
    let mut state = open_task(&directory).unwrap();
    restore(&mut state, 1);
    // A copy flushes the first row into SST files. The second stays in the write-ahead log.
    state.reader().copy_files(&home.path().join("copy")).unwrap();
    restore(&mut state, 2);
    drop(state);
    let folder = directory.folder().join("0_0");
    // These hold no data, and each would double the number of subsets.
    for name in ["LOG", "LOCK"] {
        fs::remove_file(folder.join(name)).unwrap();
    }
    for_each_subset(&folder, |kept| {
        let mut state = open_task(&directory).unwrap_or_else(|error| panic!("{kept:?}: {error}"));
        restore(&mut state, 2);
        let store = state.store_id("rows").unwrap();
        for key in [0, 1].map(i64::to_be_bytes) {
            assert!(matches!(state.get_vec(store, &key), Ok(Some(_))), "{kept:?}");
        }
    });
}

#[test]
fn foreign_files_are_kept_and_block_nothing() {
    let mut harmed = Vec::new();
    for lost in ["lock", "format"] {
        for name in FOREIGN {
            let home = TempDir::new().unwrap();
            let folder = open(&home).unwrap().folder().to_owned();
            write(&folder.join(name), "foreign");
            write(&folder.join("0_1/CURRENT"), "unused");
            fs::remove_file(folder.join(lost)).unwrap();
            let removed = open(&home).and_then(|directory| directory.clean_up(i64::MAX, 0));
            if !matches!(removed.as_deref(), Ok([_])) || !folder.join(name).exists() {
                harmed.push(format!("{name} without {lost}: {removed:?}"));
            }
        }
    }
    assert!(harmed.is_empty(), "{harmed:#?}");
}
