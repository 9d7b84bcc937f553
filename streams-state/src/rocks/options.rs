//! RocksDB tuning for point lookups, overwrites of small values, bounded memory and fast opening.
//!
//! The example `write_path` measures the alternatives, and `docs/benchmarks.md` has the results.

use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, Cache, DBCompressionType, DataBlockIndexType, LogLevel, LruCacheOptions,
    Options, SliceTransform, WriteBufferManager, WriteOptions,
};

use crate::buckets::filter_prefix;
use crate::budget::MemoryBudget;
use crate::spec::{StoreKind, StoreSpec};

/// Bounds the write-ahead log that opening must replay, because the least written column family pins a shared log. The
/// size is divided among the tasks of a process, but each task gets at least `SMALLEST_LOG`.
const LOG_BYTES: u64 = 32 << 20;
const SMALLEST_LOG: u64 = 4 << 20;
/// The maximum memtable size of one column family, within the shared limit.
const MAX_MEMTABLE: u64 = 32 << 20;
const SMALLEST_MEMTABLE: u64 = 1 << 20;
/// RocksDB's default is up to a megabyte.
const ARENA_BLOCK_BYTES: usize = 64 << 10;
/// The write-ahead log's buffer never shrinks, and by default grows to a megabyte.
const FILE_BUFFER_BYTES: u64 = 128 << 10;
/// The size at which the manifest is rolled over. Every flush appends to it, and opening reads all of it.
const MANIFEST_BYTES: usize = 4 << 20;
/// The number of flushed memtables that RocksDB compacts together (`level0_file_num_compaction_trigger`).
pub(super) const LEVEL_0_FILES: u64 = 4;
/// RocksDB's default.
const LEVEL_BASE_BYTES: u64 = 256 << 20;
/// RocksDB's default.
const MAX_FILE_BYTES: u64 = 64 << 20;
/// Memtables are charged to random shards in pieces of 256 KiB, which would fill some shards of RocksDB's default size.
const MIN_SHARD_BYTES: u64 = 8 << 20;
/// RocksDB's default.
const MAX_SHARDS: u64 = 64;

/// The layout of a store's SST files. RocksDB reads files of any layout.
#[derive(Clone, Copy, Debug, Default)]
pub(super) enum TableLayout {
    /// For lookups by key: small data blocks with a hash index.
    #[default]
    Default,
    /// For very many small rows, such as deduplication ids. Data blocks are larger and have no hash index, which saves disk space.
    Compact,
    /// Like `Default`, with filters that also serve the scans of one key in a time bucket.
    Buckets,
    /// Like `Buckets`, with filters of half the size that serve only those scans. Sessions are found by scanning.
    Sessions,
    /// Like `Default`, but without a memtable filter: for the metadata and for stores that the topology no longer has.
    Metadata,
}

impl TableLayout {
    pub(super) fn of(store: &StoreSpec) -> Self {
        match store.kind {
            StoreKind::Expiring { .. } => Self::Compact,
            StoreKind::Window { .. } => Self::Buckets,
            StoreKind::Session { .. } => Self::Sessions,
            _ => Self::Default,
        }
    }
}

/// The block cache and memtables of all tasks, under one limit.
pub(crate) struct SharedMemory {
    cache: Cache,
    memtables: WriteBufferManager,
    memtable_bytes: u64,
    storage_bytes: u64,
    /// Whether databases keep statistics.
    pub(super) statistics: bool,
}

impl std::fmt::Debug for SharedMemory {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SharedMemory").field("in_use", &self.in_use()).finish()
    }
}

impl SharedMemory {
    pub(crate) fn new(budget: &MemoryBudget, statistics: bool) -> Self {
        let bytes = |number: u64| usize::try_from(number).unwrap_or(usize::MAX);
        // The LRU cache evicts data blocks before filters and indexes. In the clock cache, random reads displace those too.
        let mut options = LruCacheOptions::default();
        options.set_capacity(bytes(budget.storage()));
        options.set_num_shard_bits(shard_bits(budget.storage()));
        let cache = Cache::new_lru_cache_opts(&options);
        // Memtables are charged to the cache. Reaching the shared limit starts a flush and stalls nothing. RocksDB still
        // delays the writes of a store that has three full memtables or 20 files in level 0.
        let memtables =
            WriteBufferManager::new_write_buffer_manager_with_cache(bytes(budget.storage() / 2), false, cache.clone());
        let memtable_bytes = (budget.storage() / 8).clamp(SMALLEST_MEMTABLE, MAX_MEMTABLE);
        Self {
            cache,
            memtables,
            memtable_bytes,
            storage_bytes: budget.storage(),
            statistics,
        }
    }

    pub(crate) fn in_use(&self) -> Vec<(&'static str, u64)> {
        vec![
            // Memtables are charged to the cache.
            ("storage", self.cache.get_usage() as u64),
            ("block-cache-pinned-usage", self.cache.get_pinned_usage() as u64),
            ("memtable-usage", self.memtables.get_usage() as u64),
        ]
    }

    /// Returns the database options for a process with `tasks` open tasks, including this one.
    pub(super) fn database_options(&self, tasks: usize) -> Options {
        // Preallocating the log and the manifest would take at least 8 MiB per task, however little it stores.
        let options = Options::default().get_options_from_string("allow_fallocate=false");
        let mut options = options.unwrap_or_default();
        options.create_if_missing(true);
        options.create_missing_column_families(true);
        options.set_write_buffer_manager(&self.memtables);
        options.set_max_total_wal_size(log_bytes(tasks));
        // One writer per database.
        options.set_allow_concurrent_memtable_write(false);
        options.set_skip_stats_update_on_db_open(true);
        // By default, every open starts 15 threads per column family.
        options.set_max_file_opening_threads(1);
        options.set_max_background_jobs(background_jobs(
            std::thread::available_parallelism().map_or(1, usize::from),
        ));
        // Column families are flushed separately, so a missing log could leave a position ahead of its rows.
        options.set_track_and_verify_wals_in_manifest(true);
        options.set_bytes_per_sync(1 << 20);
        options.set_writable_file_max_buffer_size(FILE_BUFFER_BYTES);
        options.set_max_manifest_file_size(MANIFEST_BYTES);
        options.set_log_level(LogLevel::Warn);
        options.set_keep_log_file_num(2);
        options.set_max_log_file_size(1 << 20);
        options
    }

    /// Returns the fraction of a memtable used for its Bloom filter. The filter is allocated up front, even for an
    /// empty column family, so all filters together must not dominate memory use.
    #[allow(clippy::cast_precision_loss, reason = "a ratio")]
    fn filter_ratio(&self, tasks: usize) -> f64 {
        /// The assumed number of stores per task.
        const STORES: f64 = 4.0;
        /// The number of tasks that get a full filter. Later ones get less, so that any number of them together take
        /// no more than these.
        const TASKS: f64 = 16.0;
        let full = self.storage_bytes as f64 / 8.0 / (STORES * TASKS) / self.memtable_bytes as f64;
        full.min(0.05) * (TASKS / TASKS.max(tasks as f64)).powi(2)
    }

    /// Returns the size of the level below level 0. Each compaction of level 0 rewrites that level, so it must not be much
    /// larger. RocksDB's default assumes flushes of 64 MiB.
    pub(super) fn level_base_bytes(&self, tasks: usize, layout: TableLayout) -> u64 {
        match layout {
            TableLayout::Compact | TableLayout::Metadata => LEVEL_BASE_BYTES,
            _ => LEVEL_0_FILES * self.memtable_bytes.min(log_bytes(tasks)),
        }
    }

    /// Returns the column family options for a process with `tasks` open tasks, including this one.
    pub(super) fn family_options(&self, tasks: usize, layout: TableLayout) -> Options {
        let mut table = BlockBasedOptions::default();
        table.set_block_cache(&self.cache);
        table.set_bloom_filter(10.0, false);
        table.set_whole_key_filtering(!matches!(layout, TableLayout::Sessions));
        table.set_optimize_filters_for_memory(true);
        // Charge index and filter blocks to the shared memory limit. Those of level 0 are pinned.
        table.set_cache_index_and_filter_blocks(true);
        table.set_pin_l0_filter_and_index_blocks_in_cache(true);
        if matches!(layout, TableLayout::Compact) {
            table.set_block_size(16 << 10);
        } else {
            table.set_data_block_index_type(DataBlockIndexType::BinaryAndHash);
            table.set_data_block_hash_ratio(0.75);
        }
        // A cache miss then reads 4 KiB instead of a whole file's filter or index.
        table.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
        table.set_partition_filters(true);
        table.set_format_version(5);
        // An epoch's rows are written in order, so the search for each one's place starts from the one before.
        let options = Options::default().get_options_from_string("memtable_insert_with_hint_prefix_extractor=capped:0");
        let mut options = options.unwrap_or_default();
        if matches!(layout, TableLayout::Buckets | TableLayout::Sessions) {
            // The files record this name, and RocksDB ignores their prefix filters under another.
            options.set_prefix_extractor(SliceTransform::create(
                "bucket-and-key-1",
                |key| filter_prefix(key).unwrap_or(key),
                Some(|key| filter_prefix(key).is_some()),
            ));
        }
        options.set_block_based_table_factory(&table);
        options.set_write_buffer_size(usize::try_from(self.memtable_bytes).unwrap_or(usize::MAX));
        options.set_max_write_buffer_number(3);
        options.set_compression_type(DBCompressionType::Lz4);
        options.set_level_compaction_dynamic_level_bytes(true);
        let level_base_bytes = self.level_base_bytes(tasks, layout);
        options.set_max_bytes_for_level_base(level_base_bytes);
        options.set_target_file_size_base((4 * level_base_bytes).min(MAX_FILE_BYTES));
        // Lets a lookup skip the memtable search for a key that is not in it.
        if !matches!(layout, TableLayout::Metadata) {
            options.set_memtable_prefix_bloom_ratio(self.filter_ratio(tasks));
        }
        // This is the minimum memory of a column family with a few rows, and there may be hundreds of those.
        options.set_arena_block_size(ARENA_BLOCK_BYTES);
        options.set_memtable_whole_key_filtering(true);
        options
    }
}

/// Returns the limit of a task's write-ahead log. Reaching it flushes the memtables.
fn log_bytes(tasks: usize) -> u64 {
    (LOG_BYTES / tasks.max(1) as u64).max(SMALLEST_LOG)
}

/// Returns the base-2 logarithm of the block cache's number of shards, each of which has its own lock and capacity.
fn shard_bits(cache_bytes: u64) -> i32 {
    (cache_bytes / MIN_SHARD_BYTES)
        .clamp(1, MAX_SHARDS)
        .ilog2()
        .cast_signed()
}

/// Returns the number of background threads for a host with this many CPUs. All databases of the process share them: a
/// quarter flush, and the others compact.
fn background_jobs(cpus: usize) -> i32 {
    i32::try_from(cpus).unwrap_or(i32::MAX).clamp(4, 32)
}

/// Returns options that write to the write-ahead log without fsync.
pub(super) fn write_options() -> WriteOptions {
    let mut options = WriteOptions::default();
    options.set_sync(false);
    options
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use std::os::unix::fs::MetadataExt;
    use std::path::Path;

    use crate::{EpochMetadata, MemoryBudget, StateDirectory, StateDirectoryConfig, StoreSpec, TaskState};

    /// Returns the size of the largest write-ahead log. RocksDB may remove old logs concurrently.
    fn longest_log(folder: &Path) -> u64 {
        let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
        let lengths = paths.map(|path| match path.metadata() {
            Ok(file) if file.is_dir() => longest_log(&path),
            Ok(file) if path.extension().is_some_and(|end| end == "log") => file.len(),
            _ => 0,
        });
        lengths.max().unwrap_or(0)
    }

    #[test]
    fn a_task_with_one_row_takes_little_disk_space() {
        let root = tempfile::tempdir().unwrap();
        let directory = StateDirectory::open(StateDirectoryConfig::new(root.path(), "app")).unwrap();
        let mut state = TaskState::open(&directory, "0_0", vec![StoreSpec::key_value("s")]).unwrap();
        state.put(state.store_id("s").unwrap(), b"key", Some(b"value")).unwrap();
        state.freeze().unwrap();
        state.apply(&EpochMetadata::default()).unwrap();
        let files = std::fs::read_dir(directory.folder().join("0_0")).unwrap();
        let bytes: u64 = files.map(|file| file.unwrap().metadata().unwrap().blocks() * 512).sum();
        assert!((1..256 << 10).contains(&bytes), "{bytes} bytes");
    }

    #[test]
    fn memtable_filters_at_most_double_from_16_to_500_tasks() {
        let shared = super::SharedMemory::new(&MemoryBudget::of(6 << 30), false);
        let total = |tasks| (1..=tasks).map(|open| shared.filter_ratio(open)).sum::<f64>();
        assert!(total(500) <= 2.0 * total(16), "{} and {}", total(500), total(16));
    }

    #[test]
    fn background_threads_follow_the_cpus() {
        assert_eq!([1, 4, 16, 192].map(super::background_jobs), [4, 4, 16, 32]);
    }

    #[test]
    fn rule_2_8_write_ahead_log_is_limited_per_task() {
        const EPOCH_BYTES: u64 = 64 << 10;
        for (tasks, share) in [(4, 8_u64 << 20), (16, 4 << 20)] {
            let root = tempfile::tempdir().unwrap();
            let config = StateDirectoryConfig {
                // Large enough that no full memtable rolls the log over.
                memory: MemoryBudget::of(1 << 30),
                ..StateDirectoryConfig::new(root.path(), "app")
            };
            let directory = StateDirectory::open(config).unwrap();
            let _others: Vec<_> = (1..tasks)
                .map(|n| directory.lease(&format!("0_{n}")).unwrap())
                .collect();
            let mut state = TaskState::open(&directory, "0_0", vec![StoreSpec::key_value("s")]).unwrap();
            let id = state.store_id("s").unwrap();
            let value = vec![7; usize::try_from(EPOCH_BYTES).unwrap()];
            let mut longest = 0;
            for epoch in 0..share / EPOCH_BYTES + 16 {
                state.put(id, &epoch.to_be_bytes(), Some(&value)).unwrap();
                state.freeze().unwrap();
                state.apply(&EpochMetadata::default()).unwrap();
                longest = longest.max(longest_log(root.path()));
            }
            assert!(
                longest.abs_diff(share) < 2 * EPOCH_BYTES,
                "{tasks} tasks: {longest} bytes"
            );
        }
    }
}
