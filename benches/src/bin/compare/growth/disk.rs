//! Makes a program's state directory behave like a network volume, through `benches/slow_disk.c`.

use std::fs::{self, File};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use crate::options::Disk;
use crate::process::finish;
use crate::run::Entry;

const MILLISECOND_NS: i64 = 1_000_000;
/// The default limit of a general-purpose volume of several providers.
const CAPPED_READS_PER_S: i64 = 3_000;
/// The offset of the number of reads in the control file.
const READS_AT: u64 = 16;

/// The volume of all programs of a row. Only one of them works at a time.
pub(super) struct Volume {
    library: PathBuf,
    control_path: PathBuf,
    control: File,
}

impl Volume {
    pub(super) fn build(work: &Path) -> Result<Self> {
        let (library, control_path) = (work.join("slow_disk.so"), work.join("slow_disk.control"));
        let mut compiler = Command::new("cc");
        finish(
            compiler
                .args(["-std=gnu23", "-O2", "-shared", "-fPIC", "benches/slow_disk.c", "-o"])
                .arg(&library),
        )?;
        fs::write(&control_path, [0; 24])?;
        let control = File::options().read(true).write(true).open(&control_path)?;
        Ok(Volume {
            library,
            control_path,
            control,
        })
    }

    pub(super) fn mount(&self, entry: Entry) -> Entry {
        entry
            .variable("LD_PRELOAD", self.library.display())
            .variable("SLOW_DISK_CONTROL", self.control_path.display())
    }

    pub(super) fn set(&self, disk: Disk) -> Result<()> {
        let (latency_ns, spacing_ns) = match disk {
            Disk::PageCache => (0, 0),
            Disk::Network => (MILLISECOND_NS, 0),
            Disk::Capped => (MILLISECOND_NS, 1_000 * MILLISECOND_NS / CAPPED_READS_PER_S),
            Disk::Slow => (10 * MILLISECOND_NS, 0),
        };
        let settings = [latency_ns.to_ne_bytes(), spacing_ns.to_ne_bytes()];
        Ok(self.control.write_all_at(settings.as_flattened(), 0)?)
    }

    /// Returns the number of reads that have waited so far.
    pub(super) fn reads(&self) -> Result<u64> {
        let mut bytes = [0; 8];
        self.control.read_exact_at(&mut bytes, READS_AT)?;
        Ok(u64::from_ne_bytes(bytes))
    }
}
