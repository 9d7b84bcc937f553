//! Tells the program when its resident memory nears the limit, so that it can adjust its allocator.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// A backlog can add 100 MiB within a second.
const INTERVAL: Duration = Duration::from_millis(50);
const HIGH_PERCENT: u64 = 90;
/// Reader threads make an allocator keep more, and a slow disk leaves CPU time to spare.
const SLOW_DISK_HIGH_PERCENT: u64 = 70;
/// The pressure is normal again this far below the threshold.
const MARGIN_PERCENT: u64 = 5;
/// The disk counts as slow for this many samples after a reader thread's last job.
const SLOW_DISK_SAMPLES: u32 = 100;

/// The sum of the limits of the process's running instances, in KiB, so that it cannot overflow.
static LIMIT_KIB: AtomicU64 = AtomicU64::new(0);

/// How close the process is to `memory.max.bytes`. See [`on_memory_pressure`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MemoryPressure {
    /// Resident memory is well below the limit again.
    Normal,
    /// Resident memory is near the limit.
    High,
}

/// Calls `handler` whenever the memory pressure changes, on a thread that lasts as long as the process.
///
/// An allocator keeps freed memory for reuse. That saves CPU time, but counts towards `memory.max.bytes`. The handler
/// can make it return such memory only while memory is short. Services from `streams new` do so for `mimalloc`.
///
/// With a limit of 1,000 MiB, the pressure becomes high at 900 MiB, and normal again below 850 MiB. While threads read
/// state ahead from a slow disk, those figures are 700 and 650 MiB. The limits of several running instances add up.
///
/// Only Linux reports resident memory, so elsewhere the handler is never called.
///
/// # Example
/// ```
/// use streams_core::kafka::{MemoryPressure, on_memory_pressure};
///
/// on_memory_pressure(|pressure| {
///     if pressure == MemoryPressure::High {
///         eprintln!("the process is near memory.max.bytes");
///     }
/// });
/// ```
pub fn on_memory_pressure(handler: impl FnMut(MemoryPressure) + Send + 'static) {
    if !cfg!(target_os = "linux") {
        return;
    }
    let thread = std::thread::Builder::new().name("memory-pressure".to_owned());
    if let Err(error) = thread.spawn(move || watch(std::iter::repeat_with(next_sample), handler)) {
        tracing::warn!(%error, "cannot start the thread that watches memory; raise the process's limit on threads");
    }
}

/// Counts an instance's limit until it is dropped.
pub(super) struct InstanceLimit {
    kib: u64,
}

impl InstanceLimit {
    pub(super) fn add(bytes: u64) -> Self {
        let kib = bytes.div_ceil(1024);
        LIMIT_KIB.fetch_add(kib, Ordering::Relaxed);
        Self { kib }
    }
}

impl Drop for InstanceLimit {
    fn drop(&mut self) {
        LIMIT_KIB.fetch_sub(self.kib, Ordering::Relaxed);
    }
}

struct Sample {
    resident_kib: u64,
    /// Zero while no instance runs.
    limit_kib: u64,
    reader_jobs: usize,
}

/// `None` if the resident memory cannot be read now, as when the process has no file descriptor left.
#[allow(
    clippy::disallowed_methods,
    reason = "the OS does not signal a change of resident memory"
)]
fn next_sample() -> Option<Sample> {
    std::thread::sleep(INTERVAL);
    Some(Sample {
        resident_kib: streams_state::process_memory()? / 1024,
        limit_kib: LIMIT_KIB.load(Ordering::Relaxed),
        reader_jobs: streams_state::reader_jobs(),
    })
}

fn watch(samples: impl Iterator<Item = Option<Sample>>, mut handler: impl FnMut(MemoryPressure)) {
    let mut pressure = MemoryPressure::Normal;
    let mut reader_jobs = 0;
    let mut slow_samples_left: u32 = 0;
    for sample in samples.flatten() {
        if sample.reader_jobs == reader_jobs {
            slow_samples_left = slow_samples_left.saturating_sub(1);
        } else {
            reader_jobs = sample.reader_jobs;
            slow_samples_left = SLOW_DISK_SAMPLES;
        }
        let threshold = if slow_samples_left > 0 {
            SLOW_DISK_HIGH_PERCENT
        } else {
            HIGH_PERCENT
        };
        let percent = (100 * sample.resident_kib).checked_div(sample.limit_kib).unwrap_or(0);
        pressure = match pressure {
            MemoryPressure::Normal if percent >= threshold => MemoryPressure::High,
            MemoryPressure::High if percent < threshold - MARGIN_PERCENT => MemoryPressure::Normal,
            _ => continue,
        };
        handler(pressure);
    }
}

#[cfg(test)]
mod tests {
    use super::MemoryPressure::{High, Normal};
    use super::*;

    fn changes(limit_kib: u64, reader_jobs: usize, resident: &[u64]) -> Vec<MemoryPressure> {
        let samples = resident.iter().map(|&resident_kib| Sample {
            resident_kib,
            limit_kib,
            reader_jobs,
        });
        let mut changes = Vec::new();
        watch(samples.map(Some), |pressure| changes.push(pressure));
        changes
    }

    #[test]
    fn a_failed_sample_does_not_end_the_watch() {
        let sample = |resident_kib| Sample {
            resident_kib,
            limit_kib: 1_000,
            reader_jobs: 0,
        };
        let samples = [None, Some(sample(950)), None, Some(sample(100))];
        let mut changes = Vec::new();
        watch(samples.into_iter(), |pressure| changes.push(pressure));
        assert_eq!(changes, [High, Normal]);
    }

    #[test]
    fn only_a_crossed_threshold_is_reported() {
        assert_eq!(changes(1_000, 0, &[100, 899, 100]), []);
        assert_eq!(changes(1_000, 0, &[900, 2_000, 850, 950]), [High]);
        assert_eq!(changes(1_000, 0, &[950, 849, 899, 900]), [High, Normal, High]);
        assert_eq!(changes(0, 0, &[950]), []);
    }

    #[test]
    fn busy_readers_lower_the_threshold() {
        assert_eq!(changes(1_000, 1, &[699]), []);
        assert_eq!(changes(1_000, 1, &[700, 650]), [High]);
        assert_eq!(changes(1_000, 1, &[700, 649]), [High, Normal]);
        // The readers take no further job.
        assert_eq!(changes(1_000, 1, &[800; 100]), [High]);
        assert_eq!(changes(1_000, 1, &[800; 101]), [High, Normal]);
    }
}
