//! A task's durable storage: RocksDB, or an uninhabited type without the feature `rocksdb`.

#[cfg(feature = "rocksdb")]
pub(crate) use crate::rocks::{Batch, Database, DatabaseSnapshot};

#[cfg(not(feature = "rocksdb"))]
pub(crate) use absent::{Batch, Database, DatabaseSnapshot};

#[cfg(not(feature = "rocksdb"))]
mod absent {
    use std::path::{Path, PathBuf};
    use std::sync::Arc;

    use crate::codec::metadata::MetadataRow;
    use crate::error::StateError;
    use crate::metadata::StateMark;
    use crate::overlay::Change;
    use crate::range::{Cursor, Direction, KeyRange};

    #[derive(Debug)]
    enum Never {}

    /// A placeholder for the database in builds that keep state only in memory.
    #[derive(Debug)]
    pub(crate) struct Database(Never);

    /// A placeholder for a write batch.
    #[derive(Debug)]
    pub(crate) struct Batch(Never);

    /// A placeholder for a database snapshot.
    #[derive(Debug)]
    pub(crate) struct DatabaseSnapshot(Never);

    impl Database {
        pub(crate) fn writes(&self) -> u64 {
            match self.0 {}
        }

        pub(crate) fn batch(&self) -> Batch {
            match self.0 {}
        }

        pub(crate) fn add(&self, _: &mut Batch, _: usize, _: Change<'_>) {
            match self.0 {}
        }

        pub(crate) fn add_row(&self, _: &mut Batch, _: &MetadataRow<'_>) {
            match self.0 {}
        }

        pub(crate) fn remove_row(&self, _: &mut Batch, _: &MetadataRow<'_>) {
            match self.0 {}
        }

        pub(crate) fn clear(&self, _: &mut Batch, _: usize) -> Result<Option<Vec<u8>>, StateError> {
            match self.0 {}
        }

        pub(crate) fn write(&self, _: Batch) -> Result<(), StateError> {
            match self.0 {}
        }

        pub(crate) fn reclaim(self: &Arc<Self>, _: usize, _: &[u8]) {
            match self.0 {}
        }

        pub(crate) fn make_file(
            &self,
            _: usize,
            _: u64,
            _: &crate::bulk_rows::BulkRows,
        ) -> Result<PathBuf, StateError> {
            match self.0 {}
        }

        pub(crate) fn ingest(&self, _: usize, _: &Path) -> Result<(), StateError> {
            match self.0 {}
        }

        pub(crate) fn checkpoint(&self, _: &Path, _: &[&str]) -> Result<Option<Vec<StateMark>>, StateError> {
            match self.0 {}
        }

        pub(crate) fn expire_packed_rows(&self, _: usize, _: i64) {
            match self.0 {}
        }

        pub(crate) fn postpone_compactions(&self, _: usize, _: usize) {
            match self.0 {}
        }

        pub(crate) fn resume_compactions(&self, _: usize) {
            match self.0 {}
        }

        pub(crate) fn snapshot(self: &Arc<Self>) -> DatabaseSnapshot {
            match self.0 {}
        }

        pub(crate) fn statistics(&self) -> Vec<(&'static str, crate::Statistic)> {
            Vec::new()
        }

        pub(crate) fn read_counts(&self, _: usize) -> Option<crate::ReadCounts> {
            match self.0 {}
        }

        pub(crate) fn file_read_ns(&self) -> u64 {
            match self.0 {}
        }

        pub(crate) fn property(&self, _: usize, _: &str) -> Option<u64> {
            match self.0 {}
        }
    }

    impl DatabaseSnapshot {
        pub(crate) fn get(&self, _: usize, _: &[u8], _: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
            match self.0 {}
        }

        pub(crate) fn cursor(
            self: &Arc<Self>,
            _: usize,
            _: &KeyRange,
            _: Direction,
        ) -> Result<Box<dyn Cursor>, StateError> {
            match self.0 {}
        }
    }
}
