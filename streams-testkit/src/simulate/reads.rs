//! The readers of a slow disk. They finish the reads that tasks request ahead late, in any order, or never.

use streams_state::{MemoryDisk, PendingRead};

use super::fault_profile::FaultProfile;
use crate::Seeded;

/// A memory limit that few batches reach, and one that most do.
const MEMORY_BYTES: [usize; 2] = [1 << 20, 8 << 10];

pub(super) struct Readers {
    /// It is separate from the world's, because reading ahead must change nothing else in a run.
    rng: Seeded,
    /// `None` in the seeds whose disks are fast.
    max_bytes: Option<usize>,
    pending: Vec<PendingRead>,
}

impl Readers {
    pub(super) fn new(seed: u64) -> Self {
        let mut rng = Seeded::new(seed ^ 0xD15C);
        Readers {
            max_bytes: MEMORY_BYTES.get(rng.below(3) as usize).copied(),
            rng,
            pending: Vec::new(),
        }
    }

    /// Call it when a process starts on the disk.
    pub(super) fn attach(&self, disk: &MemoryDisk) {
        if let Some(max_bytes) = self.max_bytes {
            disk.read_ahead_within(max_bytes);
        }
    }

    /// Takes the disk's new requests, and ends some of all requests.
    pub(super) fn advance(&mut self, disk: &MemoryDisk, profile: &mut FaultProfile) {
        self.pending.extend(disk.take_reads());
        for _ in 0..self.rng.below(self.pending.len() as u64 + 1) {
            let index = self.rng.below(self.pending.len() as u64) as usize;
            let read = self.pending.swap_remove(index);
            if self.rng.below(10) == 0 {
                profile.count("read ahead fails");
                read.fail();
            } else {
                profile.count("read ahead finishes late");
                read.finish();
            }
        }
    }
}
