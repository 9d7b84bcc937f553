//! Rewrites the SST files that releases up to 0.1.3 wrote with unpartitioned filters and indexes.
//!
//! Those files are older than the partitioned ones, so RocksDB's periodic compaction can select them by age. It takes
//! one file at a time and yields to the store's other compactions. Unlike a manual compaction, it never makes a close
//! wait for a free compaction thread. No progress is stored: each open looks for the remaining files.

#[cfg(test)]
mod tests;

use std::fs::File;
use std::io::{Read, Seek, SeekFrom};
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, TryLockError};
use std::thread::JoinHandle;
use std::time::Duration;

use rocksdb::DB;

use super::OpenDb;
use super::open::family_name;
use crate::error::BoxError;
use crate::spec::{StoreKind, StoreSpec};

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// An SST file ends with the uncompressed names of its metadata blocks and a footer, which fit in this many bytes.
const TAIL_BYTES: u64 = 512;
/// The start of an unpartitioned filter block's name.
const WHOLE_FILTER: &[u8] = b"fullfilter.rocksdb.";

/// Lets one database convert at a time, because all share the disk and RocksDB's compaction threads.
static CONVERTING: Mutex<()> = Mutex::new(());

/// The thread that converts a database. Dropping this stops it.
pub(super) struct Conversion {
    stop: Sender<()>,
    thread: AssertUnwindSafe<Option<JoinHandle<()>>>,
}

/// The unpartitioned files of one store.
struct OldFiles {
    store: String,
    paths: Vec<PathBuf>,
}

impl Conversion {
    /// Starts a conversion if any store needs one. Failures are only logged, because the old files remain readable.
    pub(super) fn start(db: &Arc<OpenDb>, task: &str, stores: &[&StoreSpec]) -> Option<Self> {
        Self::try_start(db, task, stores).unwrap_or_else(|error| {
            log_failure(task, &error);
            None
        })
    }

    fn try_start(db: &Arc<OpenDb>, task: &str, stores: &[&StoreSpec]) -> Result<Option<Self>, BoxError> {
        let old = find_old_files(db.borrow_owner(), stores)?;
        if old.is_empty() {
            return Ok(None);
        }
        let (stop, stopped) = channel();
        let (db, task) = (Arc::clone(db), task.to_owned());
        let builder = std::thread::Builder::new().name("convert-files".to_owned());
        let thread = builder.spawn(move || {
            if let Err(error) = convert(db.borrow_owner(), &task, &old, &stopped) {
                log_failure(&task, &error);
            }
        })?;
        Ok(Some(Self {
            stop,
            thread: AssertUnwindSafe(Some(thread)),
        }))
    }
}

impl Drop for Conversion {
    fn drop(&mut self) {
        // The thread may have finished.
        let _ = self.stop.send(());
        if let Some(thread) = self.thread.0.take() {
            let _ = thread.join();
        }
    }
}

fn log_failure(task: &str, error: &BoxError) {
    tracing::warn!(task, %error, "cannot convert old state files, so reads may be slow; the next start tries again");
}

fn find_old_files(db: &DB, stores: &[&StoreSpec]) -> Result<Vec<OldFiles>, BoxError> {
    let files = db.live_files()?;
    let mut old = Vec::new();
    for store in stores {
        // These always have a periodic compaction, which must stay on.
        if matches!(store.kind, StoreKind::Expiring { .. }) {
            continue;
        }
        let family = family_name(&store.name);
        let mut paths = Vec::new();
        for file in files.iter().filter(|file| file.column_family_name == family) {
            let path = db.path().join(file.name.trim_start_matches('/'));
            match has_whole_filter(&path) {
                Ok(true) => paths.push(path),
                Err(error) if error.kind() != std::io::ErrorKind::NotFound => return Err(error.into()),
                // It is partitioned, or a compaction has just replaced it.
                _ => {}
            }
        }
        if !paths.is_empty() {
            let store = store.name.clone();
            old.push(OldFiles { store, paths });
        }
    }
    Ok(old)
}

/// Reads the end of an SST file, because the `rocksdb` crate does not expose the properties of single files.
fn has_whole_filter(path: &Path) -> std::io::Result<bool> {
    let mut file = File::open(path)?;
    let start = file.metadata()?.len().saturating_sub(TAIL_BYTES);
    file.seek(SeekFrom::Start(start))?;
    let mut tail = Vec::new();
    file.read_to_end(&mut tail)?;
    Ok(tail.windows(WHOLE_FILTER.len()).any(|name| name == WHOLE_FILTER))
}

/// Converts one store after another, until all are done or the database closes.
fn convert(db: &DB, task: &str, old: &[OldFiles], stopped: &Receiver<()>) -> Result<(), BoxError> {
    let wait_for_stop = || stopped.recv_timeout(POLL_INTERVAL) != Err(RecvTimeoutError::Timeout);
    let _guard = loop {
        match CONVERTING.try_lock() {
            Ok(guard) => break guard,
            Err(TryLockError::Poisoned(poisoned)) => break poisoned.into_inner(),
            Err(TryLockError::WouldBlock) => {}
        }
        if wait_for_stop() {
            return Ok(());
        }
    };
    for OldFiles { store, paths } in old {
        let family = db.cf_handle(&family_name(store)).ok_or("a column family is missing")?;
        // A period of 0 turns periodic compaction off.
        let set_period = |seconds: u64| {
            let seconds = seconds.to_string();
            db.set_options_cf(family, &[("periodic_compaction_seconds", seconds.as_str())])
        };
        tracing::info!(task, %store, files = paths.len(), "converting old state files in the background");
        while let Some(age) = paths.iter().filter_map(|path| file_age(path)).min() {
            // The period grows with the age, so that new files are not selected. The margin is for ingested files, which
            // RocksDB dates by their ingestion.
            if let Err(error) = set_period(age.as_secs() * 9 / 10) {
                // RocksDB applies an option even if it cannot save it.
                let _ = set_period(0);
                return Err(error.into());
            }
            if wait_for_stop() {
                return Ok(());
            }
        }
        set_period(0)?;
        tracing::info!(task, %store, "converted the old state files");
    }
    Ok(())
}

/// Returns the time since a file was written, or `None` once RocksDB has deleted it.
#[allow(clippy::disallowed_methods, reason = "RocksDB selects files by the system clock")]
fn file_age(path: &Path) -> Option<Duration> {
    let written = path.metadata().ok()?.modified().ok()?;
    Some(written.elapsed().unwrap_or_default())
}
