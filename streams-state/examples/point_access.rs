//! Measures point access to a task's state, with 1 million keys of 8 bytes and values of 100 bytes.
//!
//! Run `cargo run -p streams-state --example point_access [-- KEYS]`. With `--no-default-features` it measures the
//! in-memory store. Prints nanoseconds per operation, using the calling thread's CPU time if the kernel reports it
//! (which other load barely affects) and wall-clock time otherwise.
//!
//! With `-- large [MILLIONS...]`, it instead measures random reads of 20 and 80 million counters with 280 MiB of memory.
//! The state goes into the temporary directory. Add `--config profile.dev.package.streams-state.opt-level=3`.

#![allow(clippy::disallowed_methods, reason = "a measurement reads the clock")]
#![allow(clippy::unwrap_used, reason = "an example may fail loudly")]

use std::ops::Bound;
use std::time::Instant;

use streams_state::{
    Direction, EpochMetadata, MemoryBudget, StateDirectory, StateDirectoryConfig, StateError, StoreId, StoreMetadata,
    StoreSpec, TaskState,
};

/// Rows per epoch.
const EPOCH: u32 = 10_000;

fn main() -> Result<(), StateError> {
    if std::env::args().nth(1).as_deref() == Some("large") {
        let mut millions: Vec<u32> = std::env::args().skip(2).map(|arg| arg.parse().unwrap()).collect();
        if millions.is_empty() {
            millions = vec![20, 80];
        }
        return millions.into_iter().try_for_each(measure_large);
    }
    let keys: u32 = std::env::args()
        .nth(1)
        .and_then(|arg| arg.parse().ok())
        .unwrap_or(1_000_000);
    let home = std::env::temp_dir().join(format!("streams-state-{}", std::process::id()));
    let config = StateDirectoryConfig {
        memory: MemoryBudget::of(1 << 30),
        ..StateDirectoryConfig::new(&home, "bench")
    };
    let directory = StateDirectory::open(config)?;
    let specs = || {
        vec![
            StoreSpec::key_value("rows"),
            StoreSpec::window("windows", 3_600_000, false),
        ]
    };
    let mut state = TaskState::open(&directory, "0_0", specs())?;
    let (rows, windows) = (state.store_id("rows").unwrap(), state.store_id("windows").unwrap());
    println!(
        "{keys} keys of 8 bytes, values of 100 bytes, on disk: {}",
        state.is_persistent(rows)
    );

    measure_fill(&mut state, rows, keys)?;
    measure_reads(&state, rows, keys, "get from the base")?;
    measure_misses(&state, rows, keys)?;
    measure_overlay(&mut state, rows)?;
    measure_ranges(&mut state, rows, keys)?;
    measure_windows(&mut state, windows)?;
    if state.is_persistent(rows) {
        state.close()?;
        let begin = Stopwatch::start();
        state = TaskState::open(&directory, "0_0", specs())?;
        println!("open again                {:>9.1} ms", begin.seconds() * 1e3);
        measure_reads(&state, rows, keys, "get after opening")?;
    }
    state.close()?;
    drop(directory);
    std::fs::remove_dir_all(&home).unwrap();
    Ok(())
}

/// Measures random reads of a store that is much larger than the block cache.
fn measure_large(millions: u32) -> Result<(), StateError> {
    const READS: u32 = 300_000;
    let (home, keys) = (tempfile::tempdir().unwrap(), u64::from(millions) * 1_000_000);
    let directory = StateDirectory::open(StateDirectoryConfig {
        memory: MemoryBudget::of(280 << 20),
        ..StateDirectoryConfig::new(home.path(), "bench")
    })?;
    let mut state = TaskState::open(&directory, "0_0", vec![StoreSpec::key_value("counters")])?;
    let id = state.store_id("counters").unwrap();
    restore_counters(&mut state, id, keys)?;
    let mut random = fastrand::Rng::with_seed(1);
    for cache in ["cold", "warm"] {
        let (before, begin) = (state.read_counts(id).unwrap_or_default(), Stopwatch::start());
        for _ in 0..READS {
            let row = Counter::new(random.u64(..keys));
            state.get(id, &row.key, &mut |value| assert_eq!(value, Some(&row.value[..])))?;
        }
        let after = state.read_counts(id).unwrap_or_default();
        println!(
            "{millions} million counters in {} MB, {cache} cache: {} bytes and {:.1} µs per read ({:.1} µs elapsed)",
            state.property(id, "live-sst-files-size").unwrap_or(0) / 1_000_000,
            (after.miss_bytes - before.miss_bytes) / u64::from(READS),
            begin.seconds() * 1e6 / f64::from(READS),
            begin.wall.elapsed().as_secs_f64() * 1e6 / f64::from(READS),
        );
    }
    state.close()
}

/// A customer's key, and its timestamp and count.
struct Counter {
    key: [u8; 16],
    value: [u8; 16],
}

impl Counter {
    fn new(n: u64) -> Self {
        let join = |high: u64, low: u64| ((u128::from(high) << 64) | u128::from(low)).to_be_bytes();
        let mut random = fastrand::Rng::with_seed(n);
        Self {
            key: join(u64::from_be_bytes(*b"customer"), n),
            value: join(1_700_000_000_000 + random.u64(..1 << 31), random.u64(..100_000)),
        }
    }
}

/// Restores the counters in key order, so that the files go straight to the last level and need no compaction.
fn restore_counters(state: &mut TaskState, id: StoreId, keys: u64) -> Result<(), StateError> {
    let metadata = StoreMetadata {
        changelog_topic_id: None,
        position: 1,
        own_commit: false,
        applied_at_ms: 0,
    };
    state.begin_full_restore(id)?;
    for from in (0..keys).step_by(EPOCH as usize) {
        let rows = Vec::from_iter((from..from + u64::from(EPOCH)).map(Counter::new));
        state.restore(
            id,
            rows.iter().map(|row| (&row.key[..], Some(&row.value[..]))),
            metadata,
        )?;
    }
    state.finish_full_restore(id, metadata)?;
    Ok(())
}

fn report(what: &str, begin: Stopwatch, operations: u32) {
    println!(
        "{what:<25} {:>9.0} ns",
        begin.seconds() * 1e9 / f64::from(operations.max(1))
    );
}

/// Measures this thread's CPU time, or else wall-clock time.
struct Stopwatch {
    wall: Instant,
    busy_ns: Option<u64>,
}

impl Stopwatch {
    fn start() -> Self {
        Self {
            wall: Instant::now(),
            busy_ns: busy_ns(),
        }
    }

    fn seconds(&self) -> f64 {
        match (self.busy_ns, busy_ns()) {
            (Some(begin), Some(end)) => (end - begin) as f64 / 1e9,
            _ => self.wall.elapsed().as_secs_f64(),
        }
    }
}

fn busy_ns() -> Option<u64> {
    std::fs::read_to_string("/proc/thread-self/schedstat")
        .ok()?
        .split_whitespace()
        .next()?
        .parse()
        .ok()
}

/// Returns an 8-byte key. Key order differs from insertion order.
fn key(n: u32) -> [u8; 8] {
    u64::from(n).wrapping_mul(0x9e37_79b9_7f4a_7c15).to_be_bytes()
}

fn commit(state: &mut TaskState) -> Result<(), StateError> {
    state.freeze()?;
    state.apply(&EpochMetadata::default())
}

fn measure_fill(state: &mut TaskState, rows: StoreId, keys: u32) -> Result<(), StateError> {
    let begin = Stopwatch::start();
    for n in 0..keys {
        state.put(rows, &key(n), Some(&[n as u8; 100]))?;
        if n % EPOCH == EPOCH - 1 {
            commit(state)?;
        }
    }
    commit(state)?;
    report("put and apply", begin, keys);
    Ok(())
}

fn measure_reads(state: &TaskState, rows: StoreId, keys: u32, what: &str) -> Result<(), StateError> {
    let (begin, mut bytes) = (Stopwatch::start(), 0);
    for n in 0..keys {
        let n = n.wrapping_mul(2_654_435_761) % keys;
        state.get(rows, &key(n), &mut |value| bytes += value.map_or(0, <[u8]>::len))?;
    }
    report(what, begin, keys);
    assert_eq!(bytes, keys as usize * 100, "every key was found");
    Ok(())
}

fn measure_misses(state: &TaskState, rows: StoreId, keys: u32) -> Result<(), StateError> {
    let (begin, mut found) = (Stopwatch::start(), 0);
    for n in keys..keys.saturating_mul(2) {
        state.get(rows, &key(n), &mut |value| found += u32::from(value.is_some()))?;
    }
    report("get of a missing key", begin, keys);
    assert_eq!(found, 0);
    Ok(())
}

fn measure_overlay(state: &mut TaskState, rows: StoreId) -> Result<(), StateError> {
    let times = 20;
    let begin = Stopwatch::start();
    for n in (0..EPOCH).cycle().take((EPOCH * times) as usize) {
        if n == 0 {
            state.drop_open();
        }
        state.put(rows, &key(n), Some(&[n as u8; 100]))?;
    }
    report("put, new in the overlay", begin, EPOCH * times);
    let begin = Stopwatch::start();
    for n in (0..EPOCH).cycle().take((EPOCH * times) as usize) {
        state.put(rows, &key(n), Some(&[n as u8; 100]))?;
    }
    report("put again", begin, EPOCH * times);
    let (begin, mut bytes) = (Stopwatch::start(), 0);
    for n in (0..EPOCH).cycle().take((EPOCH * times) as usize) {
        state.get(rows, &key(n), &mut |value| bytes += value.map_or(0, <[u8]>::len))?;
    }
    report("get from the overlay", begin, EPOCH * times);
    println!(
        "overlay                   {:>9} bytes a row of 108",
        state.overlay_bytes() / EPOCH as usize
    );
    state.freeze()?;
    let begin = Stopwatch::start();
    state.apply(&EpochMetadata::default())?;
    report("apply, a row", begin, EPOCH);
    Ok(())
}

fn measure_ranges(state: &mut TaskState, rows: StoreId, keys: u32) -> Result<(), StateError> {
    for n in 0..EPOCH {
        state.put(rows, &key(n), Some(&[n as u8; 100]))?;
    }
    let begin = Stopwatch::start();
    let mut all = state.range(rows, Bound::Unbounded, Bound::Unbounded, Direction::Forward)?;
    let mut seen = 0;
    while all.next_row()?.is_some() {
        seen += 1;
    }
    report("range over all, a row", begin, seen);
    assert_eq!(seen, keys);
    drop(all);
    let begin = Stopwatch::start();
    let times = 20_000;
    for n in 0..times {
        let mut one = state.range(rows, Bound::Included(&key(n)), Bound::Unbounded, Direction::Forward)?;
        assert!(one.next_row()?.is_some());
        state.put(rows, &key(n), Some(&[n as u8; 100]))?;
    }
    report("range of one, then a put", begin, times);
    state.drop_open();
    Ok(())
}

fn measure_windows(state: &mut TaskState, windows: StoreId) -> Result<(), StateError> {
    let (begin, times) = (Stopwatch::start(), 200_000);
    for n in 0..times {
        state.window_put(
            windows,
            &key(n % 1_000),
            i64::from(n / 1_000) * 60_000,
            Some(&[n as u8; 100]),
        )?;
        if n % EPOCH == EPOCH - 1 {
            commit(state)?;
        }
    }
    report("window put and apply", begin, times);
    let (begin, times) = (Stopwatch::start(), 20_000);
    for n in 0..times {
        let fetched = state.window_fetch_key(windows, &key(n % 1_000), 0, 10 * 60_000, Direction::Forward)?;
        assert_eq!(fetched.count(), 11);
    }
    report("window fetch of 11 rows", begin, times);
    let begin = Stopwatch::start();
    let buckets = state.expire_windows(windows, 100 * 60_000)?;
    commit(state)?;
    println!("expire {buckets} buckets          {:>9.1} ms", begin.seconds() * 1e3);
    Ok(())
}
