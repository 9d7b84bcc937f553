//! Cuts and removes each file of a state directory. The state must then be whole at the position that it claims, or discarded.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, missing_docs)]

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use super::tests::directory;
use crate::{Direction, EpochMetadata, StoreId, StoreMetadata, StoreSpec, TaskState};

const STORES: [StoreId; 2] = [StoreId(0), StoreId(1)];
const TASK: &str = "app/rust-v1/0_0";

/// The content of each file, by its path below the state directory.
type Files = BTreeMap<PathBuf, Vec<u8>>;

fn open(home: &Path) -> TaskState {
    TaskState::open(&directory(home), "0_0", ["a", "b"].map(StoreSpec::key_value).into()).unwrap()
}

fn at(position: i64) -> StoreMetadata {
    StoreMetadata {
        changelog_topic_id: None,
        position,
        own_commit: true,
        applied_at_ms: 0,
    }
}

/// A running task. Each offset of a changelog adds one row, so a store at position `n` has exactly the keys 0 to `n`.
struct Run {
    home: tempfile::TempDir,
    state: TaskState,
    position: i64,
}

impl Run {
    fn new() -> Self {
        let home = tempfile::tempdir().unwrap();
        let state = open(home.path());
        Run {
            home,
            state,
            position: -1,
        }
    }

    fn commit(&mut self) {
        self.position += 1;
        for id in STORES {
            self.state.put(id, &self.position.to_be_bytes(), Some(b"7")).unwrap();
        }
        self.state.freeze().unwrap();
        let epoch = EpochMetadata {
            stores: STORES.map(|id| (id, at(self.position))).into(),
            ..EpochMetadata::default()
        };
        self.state.apply(&epoch).unwrap();
    }

    /// Flushes the stores with these numbers. Any other number is the metadata.
    fn flush(&self, families: &[usize]) {
        let database = self.state.database().unwrap();
        for family in families {
            let family = database.family(*family).unwrap_or(database.metadata());
            database.db().flush_cf(family).unwrap();
        }
    }

    /// Clears a store and restores it through SST files.
    fn restore(&mut self, id: StoreId) {
        self.state.set_bulk_bytes(1);
        self.state.begin_full_restore(id).unwrap();
        let keys = Vec::from_iter((0..=self.position).map(i64::to_be_bytes));
        let rows = keys.iter().map(|key| (&key[..], Some(&b"7"[..])));
        self.state.restore(id, rows, at(self.position)).unwrap();
        self.state.finish_full_restore(id, at(self.position)).unwrap();
    }

    fn restart(self) -> Self {
        self.state.close().unwrap();
        let state = open(self.home.path());
        assert!(state.was_set_aside().is_none());
        Run { state, ..self }
    }

    fn close(self) -> Files {
        self.state.close().unwrap();
        let mut files = Files::new();
        for folder in ["app/rust-v1", TASK] {
            for entry in fs::read_dir(self.home.path().join(folder)).unwrap() {
                let entry = entry.unwrap();
                if entry.path().is_file() {
                    files.insert(
                        Path::new(folder).join(entry.file_name()),
                        fs::read(entry.path()).unwrap(),
                    );
                }
            }
        }
        files
    }
}

/// Opens a directory with these files, and checks that each store has the rows of its position. Returns the positions.
fn check(files: &Files, case: &str) -> [Option<i64>; 2] {
    // A memory file system saves the syncs of several hundred opens.
    let home = tempfile::tempdir_in("/dev/shm")
        .or_else(|_| tempfile::tempdir())
        .unwrap();
    fs::create_dir_all(home.path().join(TASK)).unwrap();
    for (name, bytes) in files {
        fs::write(home.path().join(name), bytes).unwrap();
    }
    let mut state = open(home.path());
    STORES.map(|id| {
        let position = state.store_metadata(id).map(|metadata| metadata.position);
        let rows = state.prefix(id, b"", Direction::Forward).unwrap();
        let keys = Vec::from_iter(rows.map(|row| i64::from_be_bytes(row.unwrap().0[..].try_into().unwrap())));
        assert_eq!(keys, Vec::from_iter(0..=position.unwrap_or(-1)), "{case}, {id:?}");
        position
    })
}

/// Returns the offsets at which the records of a MANIFEST or log start. A file that is cut there looks complete.
fn record_starts(bytes: &[u8]) -> Vec<usize> {
    const HEADER_BYTES: usize = 7;
    let (mut starts, mut start) = (Vec::new(), 0);
    while start + HEADER_BYTES <= bytes.len() {
        starts.push(start);
        start += HEADER_BYTES + usize::from(u16::from_le_bytes([bytes[start + 4], bytes[start + 5]]));
    }
    starts
}

fn cut_and_remove_each_file(run: Run, random: &mut fastrand::Rng, case: &str) {
    let positions = STORES.map(|id| run.state.store_metadata(id).map(|metadata| metadata.position));
    let files = run.close();
    assert_eq!(check(&files, case), positions);
    for (name, bytes) in &files {
        let mut damaged = files.clone();
        damaged.remove(name);
        check(&damaged, &format!("{case}, without {name:?}"));
        let is_log = name.extension().is_some_and(|end| end == "log") || name.to_string_lossy().contains("MANIFEST");
        let mut lengths = if is_log { record_starts(bytes) } else { vec![0] };
        lengths.push(random.usize(..bytes.len().max(1)));
        for length in lengths {
            damaged.insert(name.clone(), bytes[..length].to_vec());
            check(
                &damaged,
                &format!("{case}, {name:?} cut to {length} of {}", bytes.len()),
            );
        }
    }
}

#[test]
fn a_cut_after_flushes_leaves_the_state_whole_or_discarded() {
    for has_restarted in [false, true] {
        let mut run = Run::new();
        if has_restarted {
            run.commit();
            run = run.restart();
        }
        run.commit();
        run.flush(&[0, 1, 2]);
        run.commit();
        cut_and_remove_each_file(run, &mut fastrand::Rng::with_seed(1), "flushed");
    }
}

#[test]
fn a_cut_after_a_restore_leaves_the_state_whole_or_discarded() {
    let mut run = Run::new();
    run.commit();
    run = run.restart();
    run.commit();
    run.restore(STORES[0]);
    run.commit();
    cut_and_remove_each_file(run, &mut fastrand::Rng::with_seed(1), "restored");
}

/// These change SST files while the mark of the restore is only in the newest log.
#[test]
fn a_cut_after_a_first_restore_or_a_clearing_leaves_the_state_whole_or_discarded() {
    for is_cleared in [false, true] {
        let mut run = Run::new();
        run.position = 2;
        STORES.into_iter().for_each(|id| run.restore(id));
        if is_cleared {
            run = run.restart();
            run.state.begin_full_restore(STORES[0]).unwrap();
        }
        cut_and_remove_each_file(run, &mut fastrand::Rng::with_seed(1), "first restore");
    }
}

#[test]
fn a_cut_after_any_history_leaves_the_state_whole_or_discarded() {
    for seed in 0..4 {
        let (mut run, mut random) = (Run::new(), fastrand::Rng::with_seed(seed));
        run.commit();
        for _ in 0..6 {
            match random.usize(..5) {
                family @ 0..3 => run.flush(&[family]),
                3 => run.restore(STORES[random.usize(..2)]),
                _ => run = run.restart(),
            }
            (0..random.usize(..3)).for_each(|_| run.commit());
        }
        cut_and_remove_each_file(run, &mut random, &format!("seed {seed}"));
    }
}

#[test]
fn a_failed_read_is_noted_although_its_error_is_ignored() {
    let mut run = Run::new();
    run.commit();
    run.flush(&[0]);
    let tables = fs::read_dir(run.home.path().join(TASK))
        .unwrap()
        .map(|entry| entry.unwrap().path());
    for table in tables.filter(|file| file.extension().is_some_and(|end| end == "sst")) {
        let file = fs::OpenOptions::new().write(true).open(table).unwrap();
        std::io::Write::write_all(&mut &file, b"rust").unwrap();
    }
    let ((), failure) = crate::watch_failures(|| drop(run.state.get_vec(STORES[0], &0_i64.to_be_bytes())));
    assert!(failure.unwrap().to_string().contains("is corrupt"));
    let ((), failure) = crate::watch_failures(|| drop(run.state.prefix(STORES[0], b"", Direction::Forward)));
    assert!(failure.unwrap().to_string().contains("is corrupt"));
}
