//! Watches RocksDB's build, during which cargo is silent, and keeps its result for other projects.

use std::path::{Path, PathBuf};

use crate::cargo::CPP_PACKAGES;
use crate::prebuilt::{self, ARCHIVE, Prebuilt};

/// The number of source files in RocksDB's build.
const SOURCES: usize = 343;

/// Inspects the directories of RocksDB's build.
pub(crate) struct RocksDb {
    build: PathBuf,
}

impl RocksDb {
    /// The notice printed before the build.
    pub(crate) const ESTIMATE: &str = "RocksDB is compiled once, in about 10 CPU-minutes (25 if CXX is set).";

    /// Watches the builds in a target directory.
    pub(crate) fn new(target_dir: &Path) -> Self {
        let build = target_dir.join("debug").join("build").join(CPP_PACKAGES[0]);
        Self { build }
    }

    /// Returns whether a build has finished. The archive is written last.
    pub(crate) fn is_compiled(&self) -> bool {
        self.folders().iter().any(|folder| is_finished(folder))
    }

    /// Copies the newest finished archive to `cache`, unless one is there, and offers it to other projects.
    pub(crate) fn keep(&self, cache: &Path) -> std::io::Result<()> {
        let kept = prebuilt::directory(cache).join(ARCHIVE);
        let archives = self
            .folders()
            .into_iter()
            .map(|folder| folder.join("out").join(ARCHIVE));
        let dated = archives.filter_map(|path| Some((path.metadata().ok()?.modified().ok()?, path)));
        if let Some((_, archive)) = dated.max().filter(|_| !kept.exists()) {
            prebuilt::replace(&kept, &std::fs::read(archive)?)?;
        }
        Prebuilt::find(cache).map_or(Ok(()), |found| found.offer(cache))
    }

    /// Returns the number of compiled source files, and of all.
    pub(crate) fn position(&self) -> (usize, usize) {
        (if self.is_compiled() { SOURCES } else { self.objects() }, SOURCES)
    }

    /// Counts the object files of builds that have not finished.
    pub(super) fn objects(&self) -> usize {
        let folders = self.folders();
        let unfinished = folders.iter().filter(|folder| !is_finished(folder));
        unfinished.map(|folder| count_objects(&folder.join("out"))).sum()
    }

    /// Describes a build whose count is growing. A constant count belongs to an interrupted build.
    pub(super) fn shown(&self, before: usize, now: usize) -> String {
        if now <= before {
            return String::new();
        }
        format!(" (RocksDB: {now} of about {SOURCES} files)")
    }

    fn folders(&self) -> Vec<PathBuf> {
        let entries = std::fs::read_dir(&self.build).into_iter().flatten().flatten();
        entries.map(|entry| entry.path()).collect()
    }
}

fn is_finished(folder: &Path) -> bool {
    folder.join("out").join(ARCHIVE).is_file()
}

fn count_objects(folder: &Path) -> usize {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let count = |path: PathBuf| {
        if path.is_dir() {
            count_objects(&path)
        } else {
            usize::from(path.extension().is_some_and(|ext| ext == "o"))
        }
    };
    entries.map(|entry| count(entry.path())).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_build_is_counted_until_its_archive_is_there_and_then_kept() -> std::io::Result<()> {
        let target = std::env::temp_dir().join(format!("xtask-rocksdb-{}", std::process::id()));
        let out = target.join("debug/build/librocksdb-sys/0123/out");
        std::fs::create_dir_all(out.join("db"))?;
        let watch = RocksDb::new(&target);
        std::fs::write(out.join("db/a.o"), "")?;
        std::fs::write(out.join("b.o"), "")?;
        assert_eq!((watch.objects(), watch.is_compiled()), (2, false));
        assert!(watch.shown(1, 2).contains("2 of about"));
        assert_eq!(watch.shown(2, 2), "");
        watch.keep(&target)?;
        assert!(!prebuilt::directory(&target).exists());
        std::fs::write(out.join(ARCHIVE), "objects")?;
        watch.keep(&target)?;
        assert_eq!(std::fs::read(prebuilt::directory(&target).join(ARCHIVE))?, b"objects");
        assert_eq!((watch.objects(), watch.is_compiled()), (0, true));
        std::fs::remove_dir_all(target)
    }
}
