//! Read-only access to a task's state on disk. Nothing is locked, written or set aside, so the application may be
//! running.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use rocksdb::{DB, DEFAULT_COLUMN_FAMILY_NAME, Options};

use super::open::family_name;
use crate::codec::metadata::{MetadataRow, StoredLayout};
use crate::codec::session_key::SessionKey;
use crate::codec::window_key::WindowKey;
use crate::directory::DIRECTORY;
use crate::error::StateError;
use crate::metadata::StoreMetadata;

/// A task's on-disk state, as of the moment it was opened.
///
/// ```no_run
/// use streams_state::StoredTask;
/// # fn main() -> Result<(), streams_state::StateError> {
/// for path in StoredTask::folders("/var/lib/streams".as_ref(), "billing")? {
///     let task = StoredTask::open(&path)?;
///     for store in task.stores() {
///         println!("{} {}: {} rows", task.name(), store.name, store.estimated_rows);
///     }
/// }
/// # Ok(()) }
/// ```
pub struct StoredTask {
    name: String,
    path: PathBuf,
    /// Declared before the log directory, so that it closes before that is removed.
    db: DB,
    stores: Vec<StoredStore>,
    input_offsets: BTreeMap<(String, i32), i64>,
    _log: LogDirectory,
}

impl std::fmt::Debug for StoredTask {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StoredTask")
            .field("path", &self.path)
            .finish_non_exhaustive()
    }
}

/// A store on disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredStore {
    /// Its name.
    pub name: String,
    /// `key-value`, `window`, `session`, `versioned` or `expiring`.
    pub kind: &'static str,
    /// The estimated row count. Overwritten and deleted keys may count until files are compacted.
    pub estimated_rows: u64,
    /// Its changelog position, if it has one.
    pub metadata: Option<StoreMetadata>,
    /// Whether a full restore is in progress, so that its rows are incomplete.
    pub is_restoring: bool,
}

/// A row of a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoredRow<'a> {
    /// The key, without its window.
    pub key: &'a [u8],
    /// The start of its window, session or version, in milliseconds of event time.
    pub from_ms: Option<i64>,
    /// The end of its session or version, or its expiry time; `None` if there is none or it is not stored.
    pub to_ms: Option<i64>,
    /// The value; `None` for a tombstone.
    pub value: Option<&'a [u8]>,
}

impl StoredTask {
    /// Returns an application's task directories under `state_dir`. Empty if it has no state.
    ///
    /// # Errors
    /// Fails if the directory cannot be read.
    pub fn folders(state_dir: &Path, application_id: &str) -> Result<Vec<PathBuf>, StateError> {
        let folder = state_dir.join(application_id).join(DIRECTORY);
        let entries = match std::fs::read_dir(&folder) {
            Ok(entries) => entries,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(Vec::new()),
            Err(error) => return Err(StateError::io("read", &folder, error)),
        };
        let mut folders = Vec::new();
        for entry in entries {
            let path = entry.map_err(|error| StateError::io("read", &folder, error))?.path();
            if path.join("CURRENT").exists() {
                folders.push(path);
            }
        }
        folders.sort();
        Ok(folders)
    }

    /// Opens the state in a task's directory.
    ///
    /// # Errors
    /// Fails if the state is missing or unreadable. A running application may delete files concurrently, so retry.
    pub fn open(path: &Path) -> Result<Self, StateError> {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let failed = |action: &'static str| {
            let task = name.clone();
            move |source: rocksdb::Error| StateError::Storage {
                task,
                action,
                source: source.into(),
            }
        };
        let log = LogDirectory::new();
        let options = read_only_options(&log);
        let families = DB::list_cf(&options, path).map_err(failed("list its stores"))?;
        let db = DB::open_cf_for_read_only(&options, path, &families, false).map_err(failed("open it for reading"))?;
        let mut task = StoredTask {
            path: path.to_owned(),
            db,
            stores: Vec::new(),
            input_offsets: BTreeMap::new(),
            _log: log,
            name,
        };
        task.read_metadata()?;
        Ok(task)
    }

    /// Returns the task's name, such as `0_3`.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the stores, sorted by name.
    #[must_use]
    pub fn stores(&self) -> &[StoredStore] {
        &self.stores
    }

    /// Returns the next offset of each input that the state includes, by topic and partition.
    #[must_use]
    pub fn input_offsets(&self) -> &BTreeMap<(String, i32), i64> {
        &self.input_offsets
    }

    fn read_metadata(&mut self) -> Result<(), StateError> {
        let mut stores: BTreeMap<String, StoredStore> = BTreeMap::new();
        let mut rows = self.db.raw_iterator_cf(self.family(DEFAULT_COLUMN_FAMILY_NAME)?);
        rows.seek_to_first();
        while let Some((key, value)) = rows.item() {
            match MetadataRow::decode(key, value) {
                Some(MetadataRow::Store(name, metadata)) => store(&mut stores, name).metadata = Some(metadata),
                Some(MetadataRow::FromZero(name, _)) => store(&mut stores, name).is_restoring = true,
                Some(MetadataRow::Layout(name, layout)) => store(&mut stores, name).kind = layout.label(),
                Some(MetadataRow::Input(topic, partition, offset)) => {
                    self.input_offsets.insert((topic.to_owned(), partition), offset);
                }
                _ => {}
            }
            rows.next();
        }
        rows.status().map_err(|error| self.unreadable(error))?;
        drop(rows);
        // An in-memory store has no column family.
        stores.retain(|name, store| {
            let family = self.db.cf_handle(&family_name(name));
            let count = family.and_then(|family| {
                let count = self.db.property_int_value_cf(family, "rocksdb.estimate-num-keys");
                count.ok().flatten()
            });
            store.estimated_rows = count.unwrap_or(0);
            family.is_some()
        });
        self.stores = stores.into_values().collect();
        Ok(())
    }

    /// Visits a store's rows in storage order, until `visit` returns `false`.
    ///
    /// # Errors
    /// Fails if the store does not exist or the storage cannot be read.
    pub fn rows(&self, store: &str, visit: &mut dyn FnMut(StoredRow<'_>) -> bool) -> Result<(), StateError> {
        let known = self.stores.iter().find(|known| known.name == store);
        let kind = known.ok_or_else(|| self.unknown(store))?.kind;
        let mut rows = self.db.raw_iterator_cf(self.family(&family_name(store))?);
        rows.seek_to_first();
        while let Some((key, value)) = rows.item() {
            let plain = (kind == "expiring").then(|| crate::expiring::to_plain(value).into_owned());
            if let Some(row) = row_of(kind, key, plain.as_deref().unwrap_or(value))
                && !visit(row)
            {
                return Ok(());
            }
            rows.next();
        }
        rows.status().map_err(|error| self.unreadable(error))
    }

    fn family(&self, name: &str) -> Result<&rocksdb::ColumnFamily, StateError> {
        self.db.cf_handle(name).ok_or_else(|| self.unknown(name))
    }

    fn unknown(&self, store: &str) -> StateError {
        StateError::UnknownStore {
            task: self.name.clone(),
            store: store.to_owned(),
        }
    }

    fn unreadable(&self, error: rocksdb::Error) -> StateError {
        StateError::Storage {
            task: self.name.clone(),
            action: "read",
            source: error.into(),
        }
    }
}

fn store<'a>(stores: &'a mut BTreeMap<String, StoredStore>, name: &str) -> &'a mut StoredStore {
    let empty = || StoredStore {
        name: name.to_owned(),
        kind: StoredLayout::KeyValue.label(),
        estimated_rows: 0,
        metadata: None,
        is_restoring: false,
    };
    stores.entry(name.to_owned()).or_insert_with(empty)
}

impl<'a> StoredRow<'a> {
    /// Parses a changelog record, whose key has no bucket prefix. `kind` is its store's kind, including `join-window`.
    ///
    /// ```
    /// use streams_state::StoredRow;
    /// let row = StoredRow::of_changelog("window", b"web\0\0\0\0\0\0\x27\x10\0\0\0\0", Some(b"7"));
    /// assert_eq!((row.key, row.from_ms), (&b"web"[..], Some(10_000)));
    /// ```
    #[must_use]
    pub fn of_changelog(kind: &str, key: &'a [u8], value: Option<&'a [u8]>) -> Self {
        let plain = (key, None, None);
        let (key, from_ms, to_ms) = match kind {
            "window" | "join-window" => {
                WindowKey::from_changelog_key(key).map_or(plain, |parts| (parts.key, Some(parts.start_ms), None))
            }
            "session" => SessionKey::from_changelog_key(key)
                .map_or(plain, |parts| (parts.key, Some(parts.start_ms), Some(parts.end_ms))),
            _ => plain,
        };
        StoredRow {
            key,
            from_ms,
            to_ms,
            value,
        }
    }
}

/// Parses a stored row. Returns `None` for an index entry.
fn row_of<'a>(kind: &str, key: &'a [u8], value: &'a [u8]) -> Option<StoredRow<'a>> {
    let row = |key: &'a [u8], from_ms, to_ms| StoredRow {
        key,
        from_ms,
        to_ms,
        value: Some(value),
    };
    match kind {
        "window" => {
            let (_, parts) = WindowKey::from_local_key(key)?;
            Some(row(parts.key, Some(parts.start_ms), None))
        }
        "session" => {
            let (_, parts) = SessionKey::from_local_key(key)?;
            Some(row(parts.key, Some(parts.start_ms), Some(parts.end_ms)))
        }
        "versioned" => crate::versioned::stored_version(key, value),
        "expiring" => crate::expiring::stored_row(key, value),
        _ => Some(row(key, None, None)),
    }
}

/// Returns the options for opening a task's database without writing to it.
pub(super) fn read_only_options(log: &LogDirectory) -> Options {
    let mut options = Options::default();
    // RocksDB starts a new info log even in read-only mode. Keep it out of the application's directory.
    options.set_db_log_dir(&log.0);
    // Without this, RocksDB 11.8 tries to clear the logs that the manifest lists, and dereferences a null pointer.
    options.set_track_and_verify_wals_in_manifest(true);
    options
}

/// A temporary directory for RocksDB's info log, removed on drop.
pub(super) struct LogDirectory(PathBuf);

impl LogDirectory {
    pub(super) fn new() -> Self {
        static NEXT: std::sync::atomic::AtomicU32 = std::sync::atomic::AtomicU32::new(0);
        let number = NEXT.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        let name = format!("streams-state-{}-{number}", std::process::id());
        Self(std::env::temp_dir().join(name))
    }
}

impl Drop for LogDirectory {
    fn drop(&mut self) {
        // It may never have been created.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, missing_docs)]
    use super::*;
    use crate::rocks::tests::directory;
    use crate::{EpochMetadata, StoreSpec, TaskState};

    type Row = (String, Option<i64>, Option<i64>, Option<String>);

    fn rows(task: &StoredTask, store: &str) -> Vec<Row> {
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let mut rows = Vec::new();
        let visit = &mut |row: StoredRow<'_>| {
            rows.push((text(row.key), row.from_ms, row.to_ms, row.value.map(text)));
            true
        };
        task.rows(store, visit).unwrap();
        rows
    }

    #[test]
    fn state_with_a_partly_flushed_log_is_read() {
        let root = tempfile::tempdir().unwrap();
        let directory = directory(root.path());
        let specs = ["flushed", "logged"].map(StoreSpec::key_value);
        TaskState::open(&directory, "0_0", specs.into())
            .unwrap()
            .close()
            .unwrap();
        // The second store keeps the closed log alive, so the manifest lists it.
        let (path, families) = (directory.folder().join("0_0"), ["flushed", "logged"].map(family_name));
        let db = DB::open_cf(&directory.shared().database_options(1), &path, &families).unwrap();
        for family in &families {
            db.put_cf(db.cf_handle(family).as_ref().unwrap(), b"key", b"value")
                .unwrap();
        }
        db.flush_cf(db.cf_handle(&families[0]).as_ref().unwrap()).unwrap();
        drop(db);

        crate::stored_positions(&path).unwrap();
        let task = StoredTask::open(&path).unwrap();
        assert_eq!(["flushed", "logged"].map(|store| rows(&task, store).len()), [1, 1]);
    }

    #[test]
    fn state_of_a_running_application_is_read_without_modification() {
        let root = tempfile::tempdir().unwrap();
        let specs = vec![
            StoreSpec::key_value("counts"),
            StoreSpec::window("hours", 3_600_000, false),
            StoreSpec::session("visits", 3_600_000),
            StoreSpec::versioned("prices", 3_600_000),
            StoreSpec::key_value("seen").in_memory(),
        ];
        let mut state = TaskState::open(&directory(root.path()), "0_3", specs).unwrap();
        let id = |state: &TaskState, name: &str| state.store_id(name).unwrap();
        let (counts, hours) = (id(&state, "counts"), id(&state, "hours"));
        let (visits, prices) = (id(&state, "visits"), id(&state, "prices"));
        state.put(counts, b"a", Some(b"1")).unwrap();
        state.window_put(hours, b"a", 3_600_000, Some(b"2")).unwrap();
        state.session_put(visits, b"a", 5, 7, Some(b"3")).unwrap();
        state.version_put(prices, b"a", 10, Some(b"4")).unwrap();
        state.version_put(prices, b"a", 20, Some(b"5")).unwrap();
        state.freeze().unwrap();
        let epoch = EpochMetadata {
            input_offsets: vec![(("in".to_owned(), 3), 41)],
            ..EpochMetadata::default()
        };
        state.apply(&epoch).unwrap();

        let folders = StoredTask::folders(root.path(), "app").unwrap();
        let files = || std::fs::read_dir(&folders[0]).unwrap().count();
        let before = files();
        let task = StoredTask::open(&folders[0]).unwrap();
        assert_eq!((folders.len(), task.name()), (1, "0_3"));
        let row = |from_ms, to_ms, value: &str| ("a".to_owned(), from_ms, to_ms, Some(value.to_owned()));
        assert_eq!(rows(&task, "counts"), [row(None, None, "1")]);
        assert_eq!(rows(&task, "hours"), [row(Some(3_600_000), None, "2")]);
        assert_eq!(rows(&task, "visits"), [row(Some(5), Some(7), "3")]);
        assert_eq!(
            rows(&task, "prices"),
            [row(Some(10), Some(20), "4"), row(Some(20), None, "5")]
        );
        assert_eq!(task.input_offsets().get(&("in".to_owned(), 3)), Some(&41));
        let kinds: Vec<&str> = task.stores().iter().map(|store| store.kind).collect();
        assert_eq!(kinds, ["key-value", "window", "versioned", "session"]);
        assert!(task.rows("seen", &mut |_| true).is_err());
        assert_eq!(files(), before, "nothing was written");
        state.put(counts, b"b", Some(b"1")).unwrap();
        state.freeze().unwrap();
        state.apply(&EpochMetadata::default()).unwrap();
    }

    #[test]
    fn application_without_state_has_no_task_directories() {
        let root = tempfile::tempdir().unwrap();
        assert!(StoredTask::folders(root.path(), "app").unwrap().is_empty());
        assert!(StoredTask::open(&root.path().join("0_0")).is_err());
    }
}
