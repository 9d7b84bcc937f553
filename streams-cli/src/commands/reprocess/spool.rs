//! Divides the records of a comparison among files, so that only one file's results need to be in memory.

use std::fs::File;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io::{self, BufReader, BufWriter, Write as _};
use std::path::{Path, PathBuf};

use super::differences::{Entry, Slots};

const RECORDS_PER_FILE: u64 = 200_000;
/// They are all open at the same time.
const MAX_FILES: u64 = 200;

pub(super) struct Spool {
    files: Vec<(PathBuf, BufWriter<File>)>,
}

impl Spool {
    /// Creates the files for about this number of records, replacing those of an earlier spool.
    pub(super) fn new(directory: &Path, records: u64) -> io::Result<Self> {
        let mut files = Vec::new();
        for number in 0..records.div_ceil(RECORDS_PER_FILE).clamp(1, MAX_FILES) {
            let path = directory.join(format!("results-{number}.jsonl"));
            let file = BufWriter::new(File::create(&path)?);
            files.push((path, file));
        }
        Ok(Spool { files })
    }

    pub(super) fn push(&mut self, entry: &Entry) -> io::Result<()> {
        let mut hasher = DefaultHasher::new();
        entry.slot.hash(&mut hasher);
        let number = hasher.finish() % self.files.len() as u64;
        let (_, file) = self.files.get_mut(number as usize).ok_or(io::ErrorKind::NotFound)?;
        serde_json::to_writer(&mut *file, entry)?;
        file.write_all(b"\n")
    }

    /// Loads one file after another. Each has all records of its slots, in the order in which they were pushed.
    pub(super) fn parts(self) -> impl Iterator<Item = io::Result<Slots>> {
        self.files.into_iter().map(|(path, mut file)| {
            file.flush()?;
            let mut slots = Slots::default();
            for entry in serde_json::Deserializer::from_reader(BufReader::new(File::open(path)?)).into_iter() {
                slots.add(entry?);
            }
            Ok(slots)
        })
    }
}

#[cfg(test)]
mod tests {
    use streams_core::inspect::ResultKind;

    use super::super::differences::{Counts, Origin, Selection, Slot};
    use super::super::doubts::Doubts;
    use super::*;

    #[test]
    fn the_records_of_a_key_meet_in_their_order_across_many_files() {
        let directory = std::env::temp_dir().join(uuid::Uuid::new_v4().to_string());
        std::fs::create_dir(&directory).unwrap();
        let mut spool = Spool::new(&directory, 7 * RECORDS_PER_FILE).unwrap();
        for (origin, value) in [(Origin::Live, 1), (Origin::Live, 2), (Origin::Recomputed, 2)] {
            for key in 0..100 {
                let slot = Slot {
                    window: None,
                    key: key.to_string(),
                    time_ms: None,
                };
                let value = Some(if key == 42 {
                    format!("{origin:?}")
                } else {
                    value.to_string()
                });
                spool
                    .push(&Entry {
                        slot,
                        origin,
                        time_ms: 0,
                        value,
                        is_update: true,
                    })
                    .unwrap();
            }
        }
        let selection = Selection {
            kind: ResultKind::Updates,
            times: 0..1,
            saved_ms: None,
            doubts: Doubts::default(),
        };
        let mut counts = Counts::default();
        let parts = Vec::from_iter(spool.parts().map(|part| part.unwrap().compare(&selection, &mut counts)));
        std::fs::remove_dir_all(directory).unwrap();
        assert_eq!((parts.len(), counts.equal, counts.different()), (7, 99, 1));
    }
}
