#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing)]

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use streams_core::TaskId;
use streams_core::snapshots::{
    LoadedSnapshot, SavedSnapshot, SnapshotOwner, SnapshotStore, SnapshotWanted, TaskSnapshot, Transfer,
};
use streams_state::{BoxError, ChangelogFacts, Cleanup, StateMark, StoreMetadata};
use tempfile::TempDir;

use crate::ObjectSnapshots;

fn owner() -> SnapshotOwner {
    SnapshotOwner {
        application_id: "billing".to_owned(),
        task: TaskId::new(0, 3),
    }
}

fn mark(topic: u8, position: i64) -> StateMark {
    StateMark {
        store: "bills".to_owned(),
        metadata: StoreMetadata {
            changelog_topic_id: Some([topic; 16]),
            position,
            own_commit: true,
            applied_at_ms: 1_000,
        },
    }
}

/// A changelog from 0 to 100.
fn wanted(topic: u8) -> SnapshotWanted {
    let facts = ChangelogFacts {
        topic_id: Some([topic; 16]),
        log_start: 0,
        high_watermark: 100,
        cleanup: Cleanup::Compact,
        delete_retention_ms: 86_400_000,
        source_topic_committed: None,
        store: streams_state::StoreKind::KeyValue,
    };
    SnapshotWanted {
        owner: owner(),
        changelogs: vec![("bills".to_owned(), facts)],
        now_ms: 2_000,
    }
}

type Files<'a> = &'a [(&'a str, &'a str)];

fn folder(files: Files<'_>) -> TempDir {
    let folder = TempDir::new().unwrap();
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text).unwrap();
    }
    folder
}

fn save(snapshots: &ObjectSnapshots, files: Files<'_>, mark: StateMark) -> Result<SavedSnapshot, BoxError> {
    save_until(snapshots, files, mark, &|| true)
}

fn save_until(
    snapshots: &ObjectSnapshots,
    files: Files<'_>,
    mark: StateMark,
    goes_on: &(dyn Fn() -> bool + Sync),
) -> Result<SavedSnapshot, BoxError> {
    let folder = folder(files);
    let snapshot = TaskSnapshot {
        owner: &owner(),
        folder: folder.path(),
        stores: &[mark],
    };
    snapshots.save(snapshot, Transfer::new(goes_on, &|_| {}))
}

fn read(folder: &Path) -> BTreeMap<String, String> {
    let files = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap());
    let read = |entry: std::fs::DirEntry| {
        let name = entry.file_name().into_string().unwrap();
        (name, std::fs::read_to_string(entry.path()).unwrap())
    };
    files.map(read).collect()
}

fn load_until(
    snapshots: &ObjectSnapshots,
    wanted: &SnapshotWanted,
    into: &Path,
    goes_on: &(dyn Fn() -> bool + Sync),
) -> Result<Option<LoadedSnapshot>, BoxError> {
    snapshots.load(wanted, into, Transfer::new(goes_on, &|_| {}))
}

fn load(snapshots: &ObjectSnapshots, wanted: &SnapshotWanted) -> (Option<LoadedSnapshot>, BTreeMap<String, String>) {
    let into = TempDir::new().unwrap();
    let loaded = load_until(snapshots, wanted, into.path(), &|| true).unwrap();
    (loaded, read(into.path()))
}

fn map(files: Files<'_>) -> BTreeMap<String, String> {
    let owned = |(name, text): &(&str, &str)| ((*name).to_owned(), (*text).to_owned());
    files.iter().map(owned).collect()
}

/// All objects, by path.
fn objects(folder: &Path) -> Vec<String> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        match entry.is_dir() {
            true => found.extend(objects(&entry)),
            false => found.push(entry.to_str().unwrap().to_owned()),
        }
    }
    found.sort();
    found
}

const FIRST: Files<'static> = &[("1.sst", "one"), ("2.sst", "two"), ("CURRENT", "MANIFEST-1")];
const SECOND: Files<'static> = &[("2.sst", "two"), ("3.sst", "three"), ("CURRENT", "MANIFEST-2")];

#[test]
fn snapshot_round_trips_and_uploads_each_file_once() {
    let root = TempDir::new().unwrap();
    let snapshots = ObjectSnapshots::in_folder(root.path()).unwrap();
    assert_eq!(load(&snapshots, &wanted(1)).0, None);
    assert_eq!(save(&snapshots, FIRST, mark(1, 40)).unwrap().new_files, 3);
    assert_eq!(load(&snapshots, &wanted(1)).1, map(FIRST));
    let saved = save(&snapshots, SECOND, mark(1, 70)).unwrap();
    assert_eq!((saved.new_files, saved.bytes), (2, 18));
    let (loaded, files) = load(&snapshots, &wanted(1));
    assert_eq!(files, map(SECOND));
    assert_eq!(loaded.unwrap().stores, [mark(1, 70)]);
    let named = format!("billing/0_3/snapshots/{}/00000000000000000070-", "01".repeat(16));
    assert!(objects(root.path()).iter().any(|path| path.contains(&named)), "{named}");
}

#[test]
#[cfg(unix)]
fn other_users_cannot_read_snapshots_in_a_directory() {
    use std::os::unix::fs::PermissionsExt;

    let roots = [TempDir::new().unwrap(), TempDir::new().unwrap()];
    let stores = [
        ObjectSnapshots::in_folder(roots[0].path()),
        ObjectSnapshots::from_url(&format!("file://{}", roots[1].path().display()), []),
    ];
    for (root, snapshots) in roots.iter().zip(stores) {
        save(&snapshots.unwrap(), FIRST, mark(1, 40)).unwrap();
        let mode = root.path().join("billing").metadata().unwrap().permissions().mode();
        assert_eq!(mode & 0o007, 0, "{mode:o}");
    }
}

#[test]
fn load_skips_snapshots_that_do_not_match_the_changelog() {
    let root = TempDir::new().unwrap();
    let snapshots = ObjectSnapshots::in_folder(root.path()).unwrap();
    save(&snapshots, FIRST, mark(1, 40)).unwrap();
    save(&snapshots, SECOND, mark(1, 101)).unwrap();
    assert_eq!(
        load(&snapshots, &wanted(1)).1,
        map(FIRST),
        "the newest is beyond the end of the log"
    );
    assert_eq!(load(&snapshots, &wanted(2)).0, None, "the topic was made again");
    let mut trimmed = wanted(1);
    trimmed.changelogs[0].1.log_start = 50;
    assert_eq!(load(&snapshots, &trimmed).0, None, "the log begins behind it");
}

#[test]
fn corrupt_file_falls_back_to_older_snapshot_and_is_reuploaded() {
    let root = TempDir::new().unwrap();
    let snapshots = ObjectSnapshots::in_folder(root.path()).unwrap();
    save(&snapshots, FIRST, mark(1, 40)).unwrap();
    save(&snapshots, SECOND, mark(1, 70)).unwrap();
    let damage = |name: &str| {
        let found = objects(root.path())
            .into_iter()
            .find(|path| path.ends_with(name) && path.contains("/files/"));
        std::fs::write(found.unwrap(), "xxxxx").unwrap();
    };
    damage("-3.sst");
    assert_eq!(load(&snapshots, &wanted(1)).1, map(FIRST));
    damage("-2.sst");
    let into = TempDir::new().unwrap();
    let error = load_until(&snapshots, &wanted(1), into.path(), &|| true)
        .unwrap_err()
        .to_string();
    assert!(error.contains("is corrupt"), "{error}");
    assert_eq!(save(&snapshots, SECOND, mark(1, 80)).unwrap().new_files, 2);
    assert_eq!(load(&snapshots, &wanted(1)).1, map(SECOND));
}

#[test]
fn interrupted_upload_is_invisible_and_its_files_are_reused() {
    let root = TempDir::new().unwrap();
    let snapshots = ObjectSnapshots::in_folder(root.path()).unwrap();
    let names: Vec<String> = (0..40).map(|number| format!("{number:02}.sst")).collect();
    let files: Vec<(&str, &str)> = names.iter().map(|name| (name.as_str(), name.as_str())).collect();
    let asked = AtomicUsize::new(0);
    // Once before each file is looked at, and once before it goes up.
    let until = || asked.fetch_add(1, Ordering::Relaxed) < 60;
    assert!(save_until(&snapshots, &files, mark(1, 40), &until).is_err());
    assert_eq!(load(&snapshots, &wanted(1)).0, None);
    let saved = save(&snapshots, &files, mark(1, 40)).unwrap();
    assert!((1..40).contains(&saved.new_files), "{saved:?}");
    assert_eq!(load(&snapshots, &wanted(1)).1, map(&files));
}

#[test]
fn interrupted_download_reuses_the_files_already_fetched() {
    let root = TempDir::new().unwrap();
    let snapshots = ObjectSnapshots::in_folder(root.path()).unwrap();
    let names: Vec<String> = (0..40).map(|number| format!("{number:02}.sst")).collect();
    let files: Vec<(&str, &str)> = names.iter().map(|name| (name.as_str(), name.as_str())).collect();
    save(&snapshots, &files, mark(1, 40)).unwrap();
    let (into, asked) = (TempDir::new().unwrap(), AtomicUsize::new(0));
    let until = || asked.fetch_add(1, Ordering::Relaxed) < 20;
    assert!(load_until(&snapshots, &wanted(1), into.path(), &until).is_err());
    // What a process that was killed in a write leaves, and a file of another snapshot.
    std::fs::write(into.path().join("39.sst.part"), "3").unwrap();
    std::fs::write(into.path().join("other.sst"), "other").unwrap();
    let loaded = load_until(&snapshots, &wanted(1), into.path(), &|| true)
        .unwrap()
        .unwrap();
    assert!((1..loaded.bytes).contains(&loaded.fetched_bytes), "{loaded:?}");
    assert_eq!(read(into.path()), map(&files));
}

#[test]
fn cleanup_deletes_only_old_snapshots_and_unreferenced_files() {
    let root = TempDir::new().unwrap();
    let mut snapshots = ObjectSnapshots::in_folder(root.path()).unwrap();
    snapshots.age = Duration::ZERO;
    for position in 1..10_i64 {
        let (old, new) = (format!("{}.sst", position - 1), format!("{position}.sst"));
        save(&snapshots, &[(&old, &old), (&new, &new)], mark(1, position * 10)).unwrap();
    }
    let objects = objects(root.path());
    let below = |folder: &str| objects.iter().filter(|path| path.contains(folder)).count();
    assert_eq!((below("/snapshots/"), below("/unfinished/")), (2, 0), "{objects:#?}");
    // The last three files are named; one more may be as young as the last snapshot.
    assert!((3..=4).contains(&below("/files/")), "{objects:#?}");
    assert_eq!(
        load(&snapshots, &wanted(1)).1,
        map(&[("8.sst", "8.sst"), ("9.sst", "9.sst")])
    );
    let mut shorter = wanted(1);
    shorter.changelogs[0].1.high_watermark = 85;
    assert_eq!(
        load(&snapshots, &shorter).1,
        map(&[("7.sst", "7.sst"), ("8.sst", "8.sst")])
    );
}

#[test]
fn frequent_saves_keep_an_hour_of_snapshots() {
    let root = TempDir::new().unwrap();
    let snapshots = ObjectSnapshots::in_folder(root.path()).unwrap();
    for position in 1..30 {
        for path in objects(root.path()) {
            let file = std::fs::File::options().write(true).open(path).unwrap();
            let changed = file.metadata().unwrap().modified().unwrap();
            file.set_modified(changed - Duration::from_secs(601)).unwrap();
        }
        let new = format!("{position}.sst");
        save(&snapshots, &[("0.sst", "stays"), (&new, &new)], mark(1, position)).unwrap();
    }
    let objects = objects(root.path());
    let below = |folder: &str| objects.iter().filter(|path| path.contains(folder)).count();
    assert_eq!((below("/snapshots/"), below("/files/")), (7, 13), "{objects:#?}");
    assert_eq!(
        load(&snapshots, &wanted(1)).1,
        map(&[("0.sst", "stays"), ("29.sst", "29.sst")])
    );
}

#[test]
fn saving_an_older_snapshot_does_not_displace_a_newer_one() {
    let root = TempDir::new().unwrap();
    let mut snapshots = ObjectSnapshots::in_folder(root.path()).unwrap().retain(1);
    snapshots.age = Duration::ZERO;
    save(&snapshots, SECOND, mark(1, 70)).unwrap();
    for _ in 0..3 {
        save(&snapshots, FIRST, mark(1, 40)).unwrap();
        assert_eq!(load(&snapshots, &wanted(1)).0.unwrap().stores, [mark(1, 70)]);
    }
    // Of changelogs that were made again the furthest counts for nothing.
    save(&snapshots, FIRST, mark(2, 5)).unwrap();
    assert_eq!(load(&snapshots, &wanted(2)).1, map(FIRST));
    assert!(!objects(root.path()).iter().any(|path| path.contains("0000000070-")));
}

#[test]
fn identical_file_metadata_in_two_tasks_does_not_collide() {
    let root = TempDir::new().unwrap();
    let snapshots = ObjectSnapshots::in_folder(root.path()).unwrap();
    let time = std::time::SystemTime::UNIX_EPOCH + Duration::from_secs(1_000_000_000);
    for (partition, text) in [(1, "one"), (2, "two")] {
        let folder = folder(&[("7.sst", text)]);
        let file = std::fs::File::options()
            .write(true)
            .open(folder.path().join("7.sst"))
            .unwrap();
        file.set_modified(time).unwrap();
        let owner = SnapshotOwner {
            task: TaskId::new(0, partition),
            ..owner()
        };
        let snapshot = TaskSnapshot {
            owner: &owner,
            folder: folder.path(),
            stores: &[mark(1, 40)],
        };
        snapshots.save(snapshot, Transfer::new(&|| true, &|_| {})).unwrap();
        let wanted = SnapshotWanted { owner, ..wanted(1) };
        assert_eq!(load(&snapshots, &wanted).1, map(&[("7.sst", text)]));
    }
}

#[test]
fn two_instances_that_save_the_same_task_at_once_lose_nothing() {
    let root = TempDir::new().unwrap();
    std::thread::scope(|scope| {
        for instance in 0..2_i64 {
            let root = root.path();
            scope.spawn(move || {
                let snapshots = ObjectSnapshots::in_folder(root).unwrap();
                for round in 1..15_i64 {
                    let mine = format!("{instance}-{round}.sst");
                    let position = round * 2 + instance;
                    save(&snapshots, &[("1.sst", "shared"), (&mine, &mine)], mark(1, position)).unwrap();
                    let (loaded, files) = load(&snapshots, &wanted(1));
                    assert!(loaded.unwrap().stores[0].metadata.position > 0);
                    assert_eq!(files["1.sst"], "shared");
                }
            });
        }
    });
}

#[test]
fn debug_output_and_errors_omit_location_and_credentials() {
    let root = TempDir::new().unwrap();
    let snapshots = ObjectSnapshots::in_folder(root.path()).unwrap();
    assert!(!format!("{snapshots:?}").contains(root.path().to_str().unwrap()));
    let error = ObjectSnapshots::from_url("ftp://me:secret@host/x", [])
        .unwrap_err()
        .to_string();
    assert!(!error.contains("secret"), "{error}");
}

#[test]
fn only_the_stores_own_variables_are_options() {
    for name in ["ENDPOINT", "TOKEN", "REGION", "TIMEOUT", "Proxy_Url"] {
        assert!(!super::is_store_option(name, "x"), "{name}");
    }
    for name in ["AWS_ENDPOINT", "aws_region", "endpoint"] {
        assert!(super::is_store_option(name, "set in code"), "{name}");
    }
}
