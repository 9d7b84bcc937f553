//! The cost of a read when the filters are larger than the block cache, in new files and in old ones.
#![allow(clippy::unwrap_used)]

use std::ops::Bound::Unbounded;
use std::path::Path;
use std::time::Duration;

use rocksdb::{BlockBasedOptions, Options, SstFileWriter};

use super::super::tests::flush;
use super::{CONVERTING, has_whole_filter};
use crate::overlay::Change;
use crate::{Direction, MemoryBudget, StateDirectory, StateDirectoryConfig, StoreMetadata, StoreSpec, TaskState};

const MAX_READ_BYTES: u64 = 16_000;
/// Each file has 125 KB of filters.
const FILE_ROWS: u64 = 100_000;
const FILES: u64 = 8;
/// With this much memory, 0.1.3 wrote whole filters.
const LARGE_MEMORY: u64 = 1 << 30;
/// Its block cache holds less than half of the filters.
const SMALL_MEMORY: u64 = 2 << 20;
/// Its block cache holds the filters and indexes twice, but only a small part of the data.
const MEDIUM_MEMORY: u64 = 10 << 20;

fn open_store(root: &Path, memory: u64, spec: StoreSpec) -> TaskState {
    let config = StateDirectoryConfig {
        memory: MemoryBudget::of(memory),
        ..StateDirectoryConfig::new(root, "app")
    };
    TaskState::open(&StateDirectory::open(config).unwrap(), "0_0", vec![spec]).unwrap()
}

fn open(root: &Path, memory: u64) -> TaskState {
    open_store(root, memory, StoreSpec::key_value("s"))
}

/// Returns the keys of one file. Each row's value is its key.
fn keys(file: u64) -> Vec<[u8; 8]> {
    (file * FILE_ROWS..(file + 1) * FILE_ROWS)
        .map(u64::to_be_bytes)
        .collect()
}

fn write_new_files(root: &Path) {
    let mut state = open(root, LARGE_MEMORY);
    let id = state.store_id("s").unwrap();
    let metadata = StoreMetadata {
        changelog_topic_id: None,
        position: 1,
        own_commit: false,
        applied_at_ms: 0,
    };
    state.set_bulk_bytes(1 << 20);
    state.begin_full_restore(id).unwrap();
    for file in 0..FILES {
        let keys = keys(file);
        let rows = keys.iter().map(|key| (&key[..], Some(&key[..])));
        state.restore(id, rows, metadata).unwrap();
    }
    state.finish_full_restore(id, metadata).unwrap();
    state.close().unwrap();
}

/// Puts files with whole filters into the last level, where no ordinary compaction selects them.
fn write_old_files(root: &Path) {
    let state = open(root, LARGE_MEMORY);
    let mut table = BlockBasedOptions::default();
    table.set_bloom_filter(10.0, false);
    table.set_format_version(5);
    let mut options = Options::default();
    options.set_block_based_table_factory(&table);
    for file in 0..FILES {
        let path = root.join(format!("{file}.sst"));
        let mut writer = SstFileWriter::create(&options);
        writer.open(&path).unwrap();
        for key in keys(file) {
            writer.put(key, key).unwrap();
        }
        writer.finish().unwrap();
        state.database().unwrap().ingest(0, &path).unwrap();
    }
    state.close().unwrap();
}

/// Reopens the store with the small cache, and returns the mean bytes that a random lookup reads from files.
fn bytes_per_read(root: &Path) -> u64 {
    const READS: u64 = 1_000;
    // This also shows that a close does not wait for a queued conversion.
    let _no_conversion = CONVERTING.lock();
    let state = open(root, SMALL_MEMORY);
    let id = state.store_id("s").unwrap();
    let mut random = fastrand::Rng::with_seed(1);
    for _ in 0..READS {
        let key = random.u64(..FILES * FILE_ROWS).to_be_bytes();
        assert_eq!(state.get_vec(id, &key).unwrap(), Some(key.to_vec()));
    }
    let counts = state.read_counts(id).unwrap();
    assert_eq!(counts.reads, READS);
    assert!(counts.misses > READS / 2, "{counts:?}");
    state.close().unwrap();
    counts.miss_bytes / READS
}

/// Returns whether the newest options file turns on periodic compaction.
fn compacts_periodically(state: &TaskState) -> bool {
    let folder = state.database().unwrap().path();
    let names = std::fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().file_name());
    let newest = names
        .filter(|name| name.to_string_lossy().starts_with("OPTIONS-"))
        .max();
    let text = std::fs::read_to_string(folder.join(newest.unwrap())).unwrap();
    text.lines()
        .any(|line| line.contains("periodic_compaction_seconds=") && !line.ends_with("=0"))
}

fn wait_for_conversion(state: &TaskState) {
    let conversion = state.database().unwrap().conversion.as_ref().unwrap();
    let thread = conversion.thread.0.as_ref().unwrap();
    for _ in 0..6_000 {
        if thread.is_finished() {
            break;
        }
        std::thread::park_timeout(Duration::from_millis(20));
    }
    assert!(thread.is_finished(), "the conversion did not finish");
}

#[test]
fn a_read_takes_at_most_16_kb() {
    let (old, new) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    write_old_files(old.path());
    write_new_files(new.path());
    let (whole, partitioned) = (bytes_per_read(old.path()), bytes_per_read(new.path()));
    assert!(whole > MAX_READ_BYTES, "{whole} bytes");
    assert!(partitioned <= MAX_READ_BYTES, "{partitioned} bytes");
}

#[test]
fn random_reads_do_not_evict_filters() {
    const READS: u64 = 20_000;
    const LOOKUPS: u64 = 400;
    let root = tempfile::tempdir().unwrap();
    write_new_files(root.path());
    let state = open(root.path(), MEDIUM_MEMORY);
    let id = state.store_id("s").unwrap();
    let mut random = fastrand::Rng::with_seed(1);
    for _ in 0..READS {
        let key = random.u64(..FILES * FILE_ROWS).to_be_bytes();
        assert!(state.get_vec(id, &key).unwrap().is_some());
    }
    let before = state.read_counts(id).unwrap();
    for _ in 0..LOOKUPS {
        let absent = [&random.u64(..FILES * FILE_ROWS).to_be_bytes()[..], b"x"].concat();
        assert_eq!(state.get_vec(id, &absent).unwrap(), None);
    }
    let misses = state.read_counts(id).unwrap().misses - before.misses;
    // Absent keys need only the filters, apart from false positives. With RocksDB's clock cache, a fifth of them miss.
    assert!(misses <= LOOKUPS / 10, "{misses} misses");
}

#[test]
fn old_files_are_converted_without_writes() {
    let root = tempfile::tempdir().unwrap();
    write_old_files(root.path());
    // Interrupt the first attempt.
    open(root.path(), LARGE_MEMORY).close().unwrap();

    let state = open(root.path(), LARGE_MEMORY);
    wait_for_conversion(&state);
    assert!(!compacts_periodically(&state));
    state.close().unwrap();

    let mut state = open(root.path(), LARGE_MEMORY);
    assert!(state.database().unwrap().conversion.is_none());
    let id = state.store_id("s").unwrap();
    let mut rows = state.range(id, Unbounded, Unbounded, Direction::Forward).unwrap();
    for key in (0..FILES).flat_map(keys) {
        assert_eq!(rows.next_row().unwrap(), Some((&key[..], &key[..])));
    }
    assert_eq!(rows.next_row().unwrap(), None);
    drop(rows);
    state.close().unwrap();
    let bytes = bytes_per_read(root.path());
    assert!(bytes <= MAX_READ_BYTES, "{bytes} bytes");
}

#[test]
fn no_store_flushes_whole_filters() {
    for spec in [
        StoreSpec::key_value("s"),
        StoreSpec::window("s", 60_000, false),
        StoreSpec::session("s", 60_000),
        StoreSpec::versioned("s", 60_000),
        StoreSpec::expiring("s", 60_000),
    ] {
        let (root, kind) = (tempfile::tempdir().unwrap(), spec.kind);
        let state = open_store(root.path(), LARGE_MEMORY, spec);
        let database = state.database().unwrap();
        let mut batch = database.batch();
        database.add(&mut batch, 0, Change::Put(b"key", b"value"));
        database.write(batch).unwrap();
        flush(&state);
        let file = database.db().live_files().unwrap().pop().unwrap();
        let path = database.path().join(file.name.trim_start_matches('/'));
        assert!(!has_whole_filter(&path).unwrap(), "{kind:?}");
    }
}
