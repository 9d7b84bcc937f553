//! Opens a task's database. One that cannot be opened is set aside, never deleted.

mod version;

use std::path::Path;
use std::sync::atomic::AtomicUsize;
use std::sync::{Arc, Mutex};

use rocksdb::{ColumnFamilyDescriptor, DB, DEFAULT_COLUMN_FAMILY_NAME, ReadOptions};

use super::bulk::remove_left_over;
use super::conversion::Conversion;
use super::error::{CORRUPT, OpenError, Scope};
use super::expiry::Expiry;
use super::integrity::manifest_extent;
use super::options::TableLayout;
use super::reads::ReadCounters;
use super::skipping::CommittedGaps;
use super::{Database, Families, OpenDb, Opened};
use crate::directory::TaskLease;
use crate::error::StateError;
use crate::spec::{StoreKind, StoreSpec};

/// Opens a task's database with one column family per store, creating any that are missing.
pub(crate) fn open(lease: &Arc<TaskLease>, task: &str, stores: &[&StoreSpec]) -> Result<Opened, StateError> {
    let path = lease.directory().folder().join(task);
    version::check().map_err(|problem| StateError::Io {
        action: "open",
        path: path.clone(),
        source: problem.into(),
    })?;
    let scope = Scope {
        task: task.to_owned(),
        path,
    };
    match try_open(lease, &scope, stores) {
        Ok(database) => Ok(Opened {
            database,
            set_aside: None,
        }),
        Err(OpenError::Refused(error)) => Err(error),
        Err(OpenError::Broken(reason)) => {
            let aside = crate::directory::set_aside(&scope.path)?;
            lease.directory().count_set_aside();
            tracing::error!(task, path = %scope.path.display(), aside = %aside.display(), reason,
                "cannot open the local state; moved it aside and restoring it from the changelogs");
            match try_open(lease, &scope, stores) {
                Ok(database) => Ok(Opened {
                    database,
                    set_aside: Some(aside),
                }),
                Err(OpenError::Refused(error)) => Err(error),
                Err(OpenError::Broken(reason)) => Err(StateError::Storage {
                    task: task.to_owned(),
                    action: "create an empty database",
                    source: reason.into(),
                }),
            }
        }
    }
}

fn try_open(lease: &Arc<TaskLease>, scope: &Scope, stores: &[&StoreSpec]) -> Result<Arc<Database>, OpenError> {
    let shared = lease.directory().shared();
    let tasks = lease.directory().open_task_count();
    let mut options = shared.database_options(tasks);
    if shared.statistics {
        options.enable_statistics();
    }
    let mut families: Vec<String> = match state_of(&scope.path)? {
        Folder::Database => {
            remove_left_over(&scope.path).map_err(OpenError::Refused)?;
            DB::list_cf(&options, &scope.path).map_err(|error| scope.open_error(error))?
        }
        Folder::Empty => vec![DEFAULT_COLUMN_FAMILY_NAME.to_owned()],
    };
    // The column families of stores that the topology no longer has are left unchanged.
    for family in stores.iter().map(|store| family_name(&store.name)) {
        if !families.contains(&family) {
            families.push(family);
        }
    }
    let expiries = Vec::from_iter(stores.iter().map(|_| Expiry::new()));
    let descriptors = families.iter().map(|name| {
        let store = stores
            .iter()
            .zip(&expiries)
            .find(|(store, _)| family_name(&store.name) == *name);
        let layout = store.map_or(TableLayout::Metadata, |(store, _)| TableLayout::of(store));
        let mut options = shared.family_options(tasks, layout);
        if let Some((_, expiry)) = store.filter(|(store, _)| matches!(store.kind, StoreKind::Expiring { .. })) {
            expiry.install(&mut options);
        }
        ColumnFamilyDescriptor::new(name, options)
    });
    let found_extent = manifest_extent(&scope.path).map_err(OpenError::Refused)?;
    let db = DB::open_cf_descriptors(&options, &scope.path, descriptors).map_err(|error| scope.open_error(error))?;
    let db = OpenDb::try_new(db, |db| {
        let handle = |name: &str| {
            let missing = || OpenError::Broken(format!("column family {name} is missing after opening"));
            db.cf_handle(name).ok_or_else(missing)
        };
        let metadata = handle(DEFAULT_COLUMN_FAMILY_NAME)?;
        let stores = stores
            .iter()
            .map(|store| handle(&family_name(&store.name)))
            .collect::<Result<_, _>>()?;
        Ok(Families { metadata, stores })
    })?;
    let db = Arc::new(db);
    let database = Database {
        conversion: Conversion::start(&db, &scope.task, stores),
        db,
        scope: scope.clone(),
        layouts: stores.iter().map(|store| TableLayout::of(store)).collect(),
        open_tasks: tasks,
        expiries,
        read_options: ReadOptions::default(),
        gaps: CommittedGaps::new(stores.len()),
        read_counters: stores.iter().map(|_| ReadCounters::default()).collect(),
        statistics: shared.statistics.then_some(options),
        file_read_ns: std::sync::atomic::AtomicU64::new(0),
        snapshots: AtomicUsize::new(0),
        chain: Mutex::default(),
        lease: Arc::clone(lease),
    };
    if let Some(missing) = database.find_missing_part(found_extent).map_err(OpenError::Refused)? {
        return Err(OpenError::Broken(missing.to_owned()));
    }
    database.record_manifest().map_err(OpenError::Refused)?;
    database.tolerate_restored_files();
    Ok(Arc::new(database))
}

/// Returns a store's column family name. It never collides with the default family, which holds the metadata.
pub(super) fn family_name(store: &str) -> String {
    format!("store-{store}")
}

enum Folder {
    Database,
    Empty,
}

/// Classifies the directory. If `CURRENT` is lost, RocksDB itself would create a new database and delete the remaining
/// files.
fn state_of(path: &Path) -> Result<Folder, OpenError> {
    let entries = match std::fs::read_dir(path) {
        Ok(entries) => entries,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(Folder::Empty),
        Err(error) => return Err(OpenError::Refused(StateError::io("read", path, error))),
    };
    let mut names = Vec::new();
    for entry in entries {
        let entry = entry.map_err(|error| OpenError::Refused(StateError::io("read", path, error)))?;
        names.push(entry.file_name().to_string_lossy().into_owned());
    }
    let has = |wanted: fn(&str) -> bool| names.iter().any(|name| wanted(name));
    if has(|name| name == CORRUPT) {
        return Err(OpenError::Broken("an earlier read detected corruption".to_owned()));
    }
    if has(|name| name == "CURRENT") {
        // RocksDB tracks only closed logs. A database that was fully opened once has an options file and a live log.
        if has(|name| name.starts_with("OPTIONS-")) && !has(|name| name.ends_with(".log")) {
            return Err(OpenError::Broken(
                "its write-ahead log (*.log) is missing; exclude state.dir from log cleaners, and include these files in backups".to_owned(),
            ));
        }
        return Ok(Folder::Database);
    }
    if has(|name| name.ends_with(".sst") || name.ends_with(".log") || name.starts_with("MANIFEST-")) {
        return Err(OpenError::Broken(
            "it has data files but no CURRENT file, so it was partly deleted".to_owned(),
        ));
    }
    Ok(Folder::Empty)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use std::path::PathBuf;

    use super::super::tests::directory;
    use super::*;
    use crate::overlay::Change;

    /// Writes a database whose metadata is flushed and whose row is only in the older of two logs. Removes the logs that
    /// `choose` returns, and returns whether the next open sets the database aside.
    fn is_set_aside_without(choose: fn(Vec<PathBuf>) -> Vec<PathBuf>) -> bool {
        let home = tempfile::tempdir().unwrap();
        let directory = directory(home.path());
        let lease = directory.lease("0_0").unwrap();
        let store = StoreSpec::key_value("store");
        let database = open(&lease, "0_0", &[&store]).unwrap().database;
        let mut batch = database.batch();
        database.add(&mut batch, 0, Change::Put(b"key", b"value"));
        batch.0.put_cf(database.metadata(), b"position", b"1");
        database.write(batch).unwrap();
        database.db().flush_cf(database.metadata()).unwrap();
        let files = std::fs::read_dir(database.path())
            .unwrap()
            .map(|entry| entry.unwrap().path());
        let mut logs: Vec<_> = files.filter(|file| file.extension() == Some("log".as_ref())).collect();
        drop(database);
        logs.sort();
        assert_eq!(logs.len(), 2);
        choose(logs).iter().for_each(|log| std::fs::remove_file(log).unwrap());
        open(&lease, "0_0", &[&store]).unwrap().set_aside.is_some()
    }

    #[test]
    fn a_database_that_lacks_a_log_is_set_aside() {
        assert!(!is_set_aside_without(|_| Vec::new()));
        assert!(is_set_aside_without(|all| all));
        assert!(is_set_aside_without(|mut lost| {
            let files = std::fs::read_dir(lost.first().unwrap().parent().unwrap()).unwrap();
            let files = files.map(|entry| entry.unwrap().path());
            lost.extend(files.filter(|file| file.to_string_lossy().contains("OPTIONS-")));
            lost
        }));
        assert!(is_set_aside_without(|all| all.into_iter().take(1).collect()));
    }
}
