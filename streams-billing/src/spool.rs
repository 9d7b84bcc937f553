//! Keeps records in a temporary file, so that a topic is read once and then used one customer at a time.

use std::fs::File;
use std::io::{BufWriter, Write as _};
use std::os::unix::fs::FileExt as _;

use streams_dsl::BoxError;

/// The position of a record in its spool.
#[derive(Clone, Copy)]
pub(crate) struct Slot {
    start: u64,
    len: usize,
}

pub(crate) struct Spool {
    file: BufWriter<File>,
    end: u64,
}

impl Spool {
    pub(crate) fn new() -> Result<Self, BoxError> {
        let file = BufWriter::new(tempfile::tempfile().map_err(failed)?);
        Ok(Spool { file, end: 0 })
    }

    pub(crate) fn push(&mut self, record: &[u8]) -> Result<Slot, BoxError> {
        let (start, len) = (self.end, record.len());
        self.file.write_all(record).map_err(failed)?;
        self.end += len as u64;
        Ok(Slot { start, len })
    }

    pub(crate) fn get(&mut self, slot: Slot) -> Result<Vec<u8>, BoxError> {
        let mut record = vec![0; slot.len];
        self.file.flush().map_err(failed)?;
        self.file
            .get_ref()
            .read_exact_at(&mut record, slot.start)
            .map_err(failed)?;
        Ok(record)
    }
}

fn failed(error: impl std::fmt::Display) -> String {
    format!("cannot use a temporary file: {error}; set TMPDIR to a directory with enough space")
}
