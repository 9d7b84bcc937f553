//! A process's memory limit and its division into parts.

mod cgroup;

use std::path::Path;

use cgroup::group_limit;

/// The source of the memory limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemorySource {
    /// Configured with `memory.max.bytes`.
    Given,
    /// 60 % of the cgroup limit.
    ControlGroup,
    /// 25 % of host memory.
    Machine,
    /// A fixed default, because neither is known.
    Fallback,
}

/// The division of a process's memory, in bytes. Each part is a limit; none is preallocated. The parts leave room for
/// the application and its allocator, so the total approximates the memory that the OS counts for the process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MemoryBudget {
    total: u64,
    storage: u64,
    caches: u64,
    overlays: u64,
    outbox: u64,
    client_queues: u64,
    source: MemorySource,
}

/// The budget if neither a cgroup limit nor the host's memory is known.
const FALLBACK_BYTES: u64 = 1 << 30;

/// The fixed overhead of a process: code, stacks, clients and open databases. Capped at a quarter of the total.
const PROGRAM_BYTES: u64 = 64 << 20;

/// The allocator's fragmentation, which is free but still resident. Measured with glibc's allocator after an hour at
/// full load.
const ALLOCATOR_PERCENT: u64 = 25;

/// Enough for about a hundred tasks to keep all readers busy.
#[cfg(feature = "rocksdb")]
const MAX_READ_AHEAD_BYTES: usize = 64 << 20;

/// The number of copies of an overlay's bytes that can exist while it is applied: overlay, write batch and memtable.
pub const OVERLAY_COPIES: u64 = 3;

impl MemoryBudget {
    /// Returns the default budget: 60 % of the cgroup limit, or else 25 % of host memory.
    #[must_use]
    pub fn detect() -> Self {
        Self::detect_in(Path::new("/"))
    }

    /// Like [`MemoryBudget::detect`], but reads `proc` and `sys` under `root`.
    #[must_use]
    pub fn detect_in(root: &Path) -> Self {
        let machine = machine_memory(root);
        // A limit above the host's memory is no limit. Cgroup v1 reports "unlimited" as a huge number.
        let limit = group_limit(root).filter(|limit| machine.is_none_or(|machine| *limit < machine));
        match (limit, machine) {
            (Some(limit), _) => Self::divide(limit / 10 * 6, MemorySource::ControlGroup),
            (None, Some(machine)) => Self::divide(machine / 4, MemorySource::Machine),
            (None, None) => Self::divide(FALLBACK_BYTES, MemorySource::Fallback),
        }
    }

    /// Creates a budget of `total` bytes (`memory.max.bytes`).
    #[must_use]
    pub fn of(total: u64) -> Self {
        Self::divide(total, MemorySource::Given)
    }

    /// Sets the share of the typed caches (`statestore.cache.max.bytes`). The other parts divide the rest in their
    /// previous proportions, and together get at least a quarter of the previous sum of all parts.
    #[must_use]
    pub fn with_caches(self, caches: u64) -> Self {
        let divided = to_divide(self.total);
        let rest = divided.saturating_sub(caches).max(divided / 4);
        let others = divided.saturating_sub(self.caches).max(1);
        let scaled = |part: u64| (u128::from(part) * u128::from(rest) / u128::from(others)) as u64;
        Self {
            caches,
            storage: scaled(self.storage),
            overlays: scaled(self.overlays),
            outbox: scaled(self.outbox),
            client_queues: scaled(self.client_queues),
            ..self
        }
    }

    fn divide(total: u64, source: MemorySource) -> Self {
        let percent = |share: u64| to_divide(total) / 100 * share;
        Self {
            total,
            storage: percent(45),
            caches: percent(20),
            overlays: percent(15),
            outbox: percent(5),
            client_queues: percent(15),
            source,
        }
    }

    /// Returns the total budget.
    #[must_use]
    pub fn total(&self) -> u64 {
        self.total
    }

    /// Returns the share of the block cache and the memtables of all tasks.
    #[must_use]
    pub fn storage(&self) -> u64 {
        self.storage
    }

    /// Returns the limit on the rows that are read ahead. Like the input queues, they fit into the allocator's share.
    #[cfg(feature = "rocksdb")]
    pub(crate) fn read_ahead(&self) -> usize {
        usize::try_from(self.total / 50).map_or(MAX_READ_AHEAD_BYTES, |bytes| bytes.min(MAX_READ_AHEAD_BYTES))
    }

    /// Returns the share of the typed caches of all stores.
    #[must_use]
    pub fn caches(&self) -> u64 {
        self.caches
    }

    /// Returns the share of all tasks' overlays, including the copies made during an apply.
    #[must_use]
    pub fn overlays(&self) -> u64 {
        self.overlays
    }

    /// Returns the limit on [`crate::TaskState::overlay_bytes`] over all tasks. Exceeding it closes the epoch early.
    #[must_use]
    pub fn overlay_limit(&self) -> u64 {
        self.overlays / OVERLAY_COPIES
    }

    /// Returns the share of the records waiting to be sent.
    #[must_use]
    pub fn outbox(&self) -> u64 {
        self.outbox
    }

    /// Returns the share of the Kafka clients' fetch and send queues and the tasks' input queues.
    #[must_use]
    pub fn client_queues(&self) -> u64 {
        self.client_queues
    }

    /// Returns the source of the limit.
    #[must_use]
    pub fn source(&self) -> MemorySource {
        self.source
    }

    /// Returns the parts by name, for metrics.
    #[must_use]
    pub fn parts(&self) -> [(&'static str, u64); 5] {
        [
            ("storage", self.storage),
            ("caches", self.caches),
            ("overlays", self.overlays),
            ("outbox", self.outbox),
            ("client-queues", self.client_queues),
        ]
    }
}

fn to_divide(total: u64) -> u64 {
    total - PROGRAM_BYTES.min(total / 4) - total / 100 * ALLOCATOR_PERCENT
}

impl Default for MemoryBudget {
    fn default() -> Self {
        Self::detect()
    }
}

/// Returns this process's resident memory in bytes, or `None` if the OS does not report it (Linux does).
///
/// # Example
/// ```
/// if let (Some(used), Some(limit)) = (streams_state::process_memory(), streams_state::memory_limit()) {
///     assert!(used < limit);
/// }
/// ```
#[must_use]
pub fn process_memory() -> Option<u64> {
    kibibytes(&std::fs::read_to_string("/proc/self/status").ok()?, "VmRSS:")
}

/// Returns the resident memory at which the OS kills this process: the cgroup limit, or else host memory. `None` as for
/// [`process_memory`].
#[must_use]
pub fn memory_limit() -> Option<u64> {
    let root = Path::new("/");
    group_limit(root).into_iter().chain(machine_memory(root)).min()
}

fn kibibytes(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    let kibibytes: u64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    Some(kibibytes * 1024)
}

fn machine_memory(root: &Path) -> Option<u64> {
    kibibytes(&std::fs::read_to_string(root.join("proc/meminfo")).ok()?, "MemTotal:")
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, missing_docs)]
    use super::*;

    fn root(files: &[(&str, &str)]) -> tempfile::TempDir {
        let root = tempfile::tempdir().unwrap();
        for (path, text) in files {
            let path = root.path().join(path);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text).unwrap();
        }
        root
    }

    const MEMINFO: (&str, &str) = ("proc/meminfo", "MemTotal:       16000000 kB\nMemFree: 1 kB\n");

    #[test]
    fn a_version_2_limit_of_a_parent_counts() {
        let root = root(&[
            MEMINFO,
            ("proc/self/cgroup", "0::/pod/container\n"),
            ("sys/fs/cgroup/pod/memory.max", "1000000000\n"),
            ("sys/fs/cgroup/pod/container/memory.max", "max\n"),
        ]);
        let budget = MemoryBudget::detect_in(root.path());
        assert_eq!(
            (budget.total(), budget.source()),
            (600_000_000, MemorySource::ControlGroup)
        );
    }

    #[test]
    fn a_version_1_limit_is_found_in_a_container() {
        let root = root(&[
            MEMINFO,
            ("proc/self/cgroup", "5:memory:/docker/abc\n0::/\n"),
            ("sys/fs/cgroup/memory/memory.limit_in_bytes", "2000000000\n"),
        ]);
        assert_eq!(MemoryBudget::detect_in(root.path()).total(), 1_200_000_000);
    }

    #[test]
    fn a_version_1_limit_of_a_hidden_parent_counts() {
        let root = root(&[
            MEMINFO,
            ("proc/self/cgroup", "5:memory:/ecs/task/container\n"),
            ("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n"),
            (
                "sys/fs/cgroup/memory/memory.stat",
                "cache 4096\nhierarchical_memsw_limit 7\nhierarchical_memory_limit 1000000000\n",
            ),
        ]);
        assert_eq!(MemoryBudget::detect_in(root.path()).total(), 600_000_000);
    }

    #[test]
    fn a_group_is_found_below_the_root_of_its_mount() {
        let mounts = [
            ("0::/pod/app\n", "cgroup2 cgroup2 rw", "app/memory.max"),
            (
                "4:cpu,memory:/pod/app\n",
                "cgroup cgroup rw,cpu,memory",
                "app/memory.limit_in_bytes",
            ),
        ];
        for (groups, kind, file) in mounts {
            let root = root(&[
                MEMINFO,
                ("proc/self/cgroup", groups),
                (
                    "proc/self/mountinfo",
                    &format!("20 1 8:1 / / rw - ext4 /dev/sda rw\n30 20 0:26 /pod /cgroup/all rw shared:9 - {kind}\n"),
                ),
                (&format!("cgroup/all/{file}"), "1000000000\n"),
            ]);
            assert_eq!(MemoryBudget::detect_in(root.path()).total(), 600_000_000, "{kind}");
        }
    }

    #[test]
    fn an_unlimited_group_means_a_quarter_of_the_machine() {
        let root = root(&[
            MEMINFO,
            ("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n"),
        ]);
        let budget = MemoryBudget::detect_in(root.path());
        assert_eq!(
            (budget.total(), budget.source()),
            (4_096_000_000, MemorySource::Machine)
        );
    }

    #[test]
    fn without_any_file_there_is_a_fixed_number() {
        assert_eq!(
            MemoryBudget::detect_in(root(&[]).path()).source(),
            MemorySource::Fallback
        );
    }

    #[test]
    fn rule_2_8_overlays_may_fill_a_third_of_their_part() {
        let budget = MemoryBudget::of(1_000_000);
        assert_eq!((budget.overlays(), budget.overlay_limit()), (75_000, 25_000));
        let budget = budget.with_caches(0);
        assert_eq!((budget.overlays(), budget.overlay_limit()), (93_750, 31_250));
    }

    #[test]
    fn the_parts_never_exceed_the_whole() {
        for budget in [
            MemoryBudget::of(1_000_003),
            MemoryBudget::of(1_000_000).with_caches(300_000),
        ] {
            assert!(budget.parts().iter().map(|(_, bytes)| bytes).sum::<u64>() <= budget.total());
        }
        let budget = MemoryBudget::of(1_000_000).with_caches(0);
        assert_eq!((budget.caches(), budget.storage()), (0, 281_250));
    }
}
