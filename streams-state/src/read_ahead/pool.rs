//! The memory and the reader threads that the tasks of a process share.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};

use super::job::{Job, Read};

/// Readers mostly wait, so there are many more of them than CPUs.
#[cfg(feature = "rocksdb")]
const READERS_PER_CPU: usize = 32;
const MIN_READERS: usize = 4;
#[cfg(feature = "rocksdb")]
const MAX_READERS: usize = 128;
/// An allocator keeps about 4 MiB for each thread, so a process gets one reader for this much of its memory limit.
#[cfg(feature = "rocksdb")]
const MEMORY_PER_READER: u64 = 32 << 20;
/// The first readers gain the most, so a process gets each of these for less memory.
#[cfg(feature = "rocksdb")]
const FIRST_READERS: u64 = 21;
#[cfg(feature = "rocksdb")]
const MEMORY_PER_FIRST_READER: u64 = 12 << 20;
/// The most reads of a job on a slow disk. A record waits for its whole job.
const SLOW_JOB_READS: usize = 8;
/// RocksDB divides a larger lookup into batches of this size.
const FAST_JOB_READS: usize = 32;
/// How many records are read ahead on a slow disk. It keeps all readers busy.
const SLOW_DEPTH: usize = 1_024;
/// The same in the page cache, where a larger sorted batch shares more index blocks.
const FAST_DEPTH: usize = 4_096;
/// The memory that the depth assumes for a record's reads.
const RECORD_BYTES: usize = 512;
/// The disk counts as slow from half of this score on. A busy CPU delays some reads too, so it takes a run of slow ones.
const TOP_SCORE: usize = 32;
#[cfg(feature = "rocksdb")]
const VERY_SLOW_SCORE: usize = 4;

static READER_JOBS: AtomicUsize = AtomicUsize::new(0);

/// Returns how many jobs the reader threads of this process have taken. It grows only while a disk is slow.
pub fn reader_jobs() -> usize {
    READER_JOBS.load(Ordering::Relaxed)
}

#[derive(Debug)]
pub(crate) struct ReaderPool {
    max_bytes: usize,
    threads: usize,
    bytes: AtomicUsize,
    /// The number of stores that have jobs.
    users: AtomicUsize,
    /// Rises with each slow read from a file, and falls with each fast one.
    score: AtomicUsize,
    readers: Readers,
}

#[derive(Debug)]
enum Readers {
    /// They start with the first slow job, and end with the pool.
    #[cfg_attr(not(feature = "rocksdb"), allow(dead_code))]
    Threads(OnceLock<Sender<Weak<Job>>>),
    /// A simulator takes these jobs, and decides when each runs or fails.
    Simulated(Mutex<Vec<Weak<Job>>>),
    /// A test's disk, on which each job runs when it starts. Its results are then as old as they can be.
    Immediate,
}

/// How long a read from files has taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(not(feature = "rocksdb"), allow(dead_code))]
pub(crate) enum Speed {
    /// As long as the page cache needs.
    Fast,
    /// Longer, which a busy CPU can explain too.
    Slow,
    /// So long that the stream thread must not make many more such reads itself.
    VerySlow,
}

/// A store that has jobs.
#[derive(Debug)]
pub(crate) struct PoolUser(Arc<ReaderPool>);

impl Drop for PoolUser {
    fn drop(&mut self) {
        self.0.users.fetch_sub(1, Ordering::Relaxed);
    }
}

impl ReaderPool {
    #[cfg(feature = "rocksdb")]
    pub(crate) fn new(budget: &crate::MemoryBudget) -> Self {
        let cpus = std::thread::available_parallelism().map_or(1, usize::from);
        ReaderPool {
            threads: reader_count(budget.total(), cpus),
            ..Self::with(budget.read_ahead(), Readers::Threads(OnceLock::new()))
        }
    }

    pub(crate) fn simulated(max_bytes: usize) -> Self {
        Self::with(max_bytes, Readers::Simulated(Mutex::default()))
    }

    pub(crate) fn immediate(max_bytes: usize) -> Self {
        Self::with(max_bytes, Readers::Immediate)
    }

    fn with(max_bytes: usize, readers: Readers) -> Self {
        ReaderPool {
            max_bytes,
            threads: MIN_READERS,
            bytes: AtomicUsize::new(0),
            users: AtomicUsize::new(0),
            score: AtomicUsize::new(0),
            readers,
        }
    }

    pub(crate) fn is_slow(&self) -> bool {
        !matches!(self.readers, Readers::Threads(_)) || self.score.load(Ordering::Relaxed) >= TOP_SCORE / 2
    }

    #[cfg(feature = "rocksdb")]
    pub(crate) fn note_speed(&self, speed: Speed) {
        // A concurrent update that is lost only delays a change of the score.
        let score = match (speed, self.score.load(Ordering::Relaxed)) {
            (Speed::Fast, score) => score.saturating_sub(1),
            (Speed::Slow, score) => TOP_SCORE.min(score + 1),
            (Speed::VerySlow, score) => TOP_SCORE.min(score + VERY_SLOW_SCORE),
        };
        self.score.store(score, Ordering::Relaxed);
    }

    /// Returns how many records a task may read ahead. It leaves each store that is doing so an equal share of the
    /// memory.
    pub(crate) fn depth(&self) -> usize {
        let most = if self.is_slow() { SLOW_DEPTH } else { FAST_DEPTH };
        most.min(self.max_bytes / RECORD_BYTES / (self.users.load(Ordering::Relaxed) + 1))
    }

    pub(super) fn add_user(self: &Arc<Self>) -> PoolUser {
        self.users.fetch_add(1, Ordering::Relaxed);
        PoolUser(Arc::clone(self))
    }

    #[cfg(test)]
    pub(crate) fn bytes(&self) -> usize {
        self.bytes.load(Ordering::Relaxed)
    }

    pub(super) fn reserve(&self, bytes: usize) -> bool {
        let add = |used: usize| Some(used + bytes).filter(|sum| *sum <= self.max_bytes);
        self.bytes.try_update(Ordering::Relaxed, Ordering::Relaxed, add).is_ok()
    }

    pub(super) fn free(&self, bytes: usize) {
        self.bytes.fetch_sub(bytes, Ordering::Relaxed);
    }

    /// Puts a batch into the order of its jobs, and returns their size. On a slow disk, the first record's rows come
    /// first.
    pub(super) fn arrange(&self, reads: &mut [Read]) -> usize {
        if self.is_slow() {
            return reads.len().div_ceil(self.threads).clamp(1, SLOW_JOB_READS);
        }
        reads.sort_unstable_by(|a, b| a.key.cmp(&b.key));
        FAST_JOB_READS
    }

    /// Passes a job to the readers. While the files are in the page cache, this thread runs it.
    pub(super) fn start(&self, job: &Arc<Job>) {
        match &self.readers {
            Readers::Threads(_) if !self.is_slow() => drop(job.run()),
            Readers::Immediate => drop(job.run()),
            // Without a reader, the stream thread runs the job when it needs a result.
            Readers::Threads(queue) => drop(
                queue
                    .get_or_init(|| start_readers(self.threads))
                    .send(Arc::downgrade(job)),
            ),
            Readers::Simulated(jobs) => jobs
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .push(Arc::downgrade(job)),
        }
    }

    /// Removes and returns the simulated jobs that have been started.
    pub(crate) fn take_jobs(&self) -> Vec<Weak<Job>> {
        match &self.readers {
            Readers::Threads(_) | Readers::Immediate => Vec::new(),
            Readers::Simulated(jobs) => std::mem::take(&mut jobs.lock().unwrap_or_else(PoisonError::into_inner)),
        }
    }
}

#[cfg(feature = "rocksdb")]
fn reader_count(memory_bytes: u64, cpus: usize) -> usize {
    let first = FIRST_READERS.min(memory_bytes / MEMORY_PER_FIRST_READER);
    let affordable = usize::try_from(first.max(memory_bytes / MEMORY_PER_READER)).unwrap_or(usize::MAX);
    affordable.min(READERS_PER_CPU * cpus).clamp(MIN_READERS, MAX_READERS)
}

fn start_readers(threads: usize) -> Sender<Weak<Job>> {
    let (sender, receiver) = channel();
    let receiver = Arc::new(Mutex::new(receiver));
    for _ in 0..threads {
        let (jobs, thread) = (Arc::clone(&receiver), std::thread::Builder::new());
        if let Err(error) = thread.name("state-reader".into()).spawn(move || run_jobs(&jobs)) {
            tracing::warn!(%error, "cannot start another thread that reads state ahead; raise the process's limit on threads");
            break;
        }
    }
    sender
}

fn run_jobs(jobs: &Mutex<Receiver<Weak<Job>>>) {
    loop {
        let next = jobs.lock().unwrap_or_else(PoisonError::into_inner).recv();
        let Ok(job) = next else { return };
        READER_JOBS.fetch_add(1, Ordering::Relaxed);
        if let Some(job) = job.upgrade() {
            job.run();
        }
    }
}

#[cfg(all(test, feature = "rocksdb"))]
mod tests {
    use super::*;

    #[test]
    fn readers_are_limited_by_memory_and_cpus() {
        let counts = [16, 128, 256, 512, 1_024, 16_384].map(|mib: u64| reader_count(mib << 20, 2));
        assert_eq!(counts, [4, 10, 21, 21, 32, 64]);
    }
}
