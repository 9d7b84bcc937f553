//! Writes the SST files of a full restore on separate threads: while one file is sorted, compressed and ingested, the
//! rows of the next are collected.

use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;

use crate::bulk_rows::BulkRows;
use crate::codec::metadata::MetadataRow;
use crate::durable::Database;
use crate::error::StateError;
use crate::metadata::StoreMetadata;
use crate::overlay::Change;
use crate::sst_writers::Gathering;

/// Below this size a file costs more than it saves, so the rows go through the write-ahead log.
pub(super) const FEW: usize = 1 << 20;

impl Gathering {
    /// Writes a file in the background, to be ingested after `before`. If all threads are busy, the caller writes it.
    pub(super) fn write(&self, file: File, before: Option<Writing>) -> Result<Option<Writing>, Box<Unwritten>> {
        let Some(place) = self.reserve() else {
            return file.write(before).map(|()| None);
        };
        // Keep a reference here too, in case the thread fails to start.
        let order = Arc::new(Mutex::new(Some((file, before))));
        let theirs = Arc::clone(&order);
        let thread = std::thread::Builder::new().name("restore-file".to_owned());
        let started = thread.spawn(move || {
            let _place = place;
            execute(&theirs)
        });
        match started {
            Ok(thread) => Ok(Some(Writing(Some(thread)))),
            Err(_) => execute(&order).map(|()| None),
        }
    }
}

/// Writes the file, unless another thread has taken it.
fn execute(order: &Mutex<Option<(File, Option<Writing>)>>) -> Result<(), Box<Unwritten>> {
    let order = order.lock().unwrap_or_else(PoisonError::into_inner).take();
    order.map_or(Ok(()), |(file, before)| file.write(before))
}

/// A file that is being written. Dropping this waits for the write, because the thread holds the database.
#[derive(Debug)]
pub(super) struct Writing(Option<JoinHandle<Result<(), Box<Unwritten>>>>);

impl Writing {
    /// Returns whether [`wait`](Self::wait) would return immediately.
    pub(super) fn is_done(&self) -> bool {
        self.0.as_ref().is_none_or(JoinHandle::is_finished)
    }

    /// Waits until the file is written, without a timeout.
    pub(super) fn wait(mut self) -> Result<(), Box<Unwritten>> {
        self.join()
    }

    fn join(&mut self) -> Result<(), Box<Unwritten>> {
        let Some(thread) = self.0.take() else { return Ok(()) };
        thread.join().unwrap_or_else(|_| {
            Err(Box::new(Unwritten {
                rows: None,
                error: None,
            }))
        })
    }
}

impl Drop for Writing {
    fn drop(&mut self) {
        // A caller that needs the result calls `wait` first.
        let _ = self.join();
    }
}

/// Rows that could not be written, in their original order.
#[derive(Debug)]
pub(super) struct Unwritten {
    /// `None` if the rows are lost and the restore must start over.
    pub(super) rows: Option<BulkRows>,
    /// `None` if the writer thread panicked.
    pub(super) error: Option<StateError>,
}

/// Rows to be written to a store, and their changelog position.
#[derive(Debug)]
pub(super) struct File {
    pub(super) database: Arc<Database>,
    pub(super) family: usize,
    pub(super) store: String,
    /// The file's number within the restore, starting at 1.
    pub(super) number: u64,
    pub(super) rows: BulkRows,
    /// Below this size, the rows go through the write-ahead log.
    pub(super) few_bytes: usize,
    /// Written after the rows, so that a crash in between only causes some to be read again.
    pub(super) progress: StoreMetadata,
}

impl File {
    fn write(mut self, before: Option<Writing>) -> Result<(), Box<Unwritten>> {
        self.rows.sort();
        let made = if self.rows.row_bytes() < self.few_bytes {
            Ok(None)
        } else {
            self.database.make_file(self.family, self.number, &self.rows).map(Some)
        };
        // Wait for the previous file, because a file that is ingested later overrides earlier ones.
        let before = before.map_or(Ok(()), Writing::wait);
        let written = match (before, made) {
            (Ok(()), made) => made.and_then(|file| self.take_over(file.as_deref())),
            (Err(mut unwritten), made) => {
                if let Ok(Some(file)) = made {
                    // The rows are returned to the caller.
                    let _ = std::fs::remove_file(file);
                }
                if let Some(mut earlier) = unwritten.rows.take() {
                    earlier.append(&self.rows);
                    unwritten.rows = Some(earlier);
                }
                return Err(unwritten);
            }
        };
        written.map_err(|error| {
            Box::new(Unwritten {
                rows: Some(self.rows),
                error: Some(error),
            })
        })
    }

    fn take_over(&self, file: Option<&std::path::Path>) -> Result<(), StateError> {
        // The first file can be smaller than the others, and is often the only one.
        if self.number == 2 {
            self.database.postpone_compactions(self.family, self.rows.bytes());
        }
        let mut batch = self.database.batch();
        match file {
            Some(file) => self.database.ingest(self.family, file)?,
            None => {
                for (key, value) in self.rows.iter() {
                    let change = value.map_or(Change::Delete(key), |value| Change::Put(key, value));
                    self.database.add(&mut batch, self.family, change);
                }
            }
        }
        self.database
            .add_row(&mut batch, &MetadataRow::FromZero(&self.store, Some(self.progress)));
        self.database.write(batch)
    }
}
