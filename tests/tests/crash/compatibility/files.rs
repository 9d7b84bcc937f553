//! The files that the release wrote, read without a broker.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use streams_core::StoredTask;
use streams_core::codec::CommitMetadata;
use streams_core::snapshots::{SnapshotOwner, SnapshotStore as _, SnapshotWanted, Transfer};
use streams_core::topology::outline_of;
use streams_core::upgrade::SavedGroup;
use streams_dsl::TaskId;
use streams_dsl::lock::TopologyLock;
use streams_snapshots::ObjectSnapshots;
use streams_state::{ChangelogFacts, Cleanup, StoreKind};

use super::application::{FIXTURE_ID, STORED_EVENTS, topology};
use super::{fixture, fixture_text, unpack};

/// The timestamp of the last stored event.
const STREAM_TIME_MS: i64 = 1_700_000_084_000;

/// Key, start time, end time and value.
type Row = (Vec<u8>, Option<i64>, Option<i64>, Option<Vec<u8>>);

fn rows_by_store(task: &StoredTask) -> BTreeMap<String, Vec<Row>> {
    let mut stores = BTreeMap::new();
    for store in task.stores() {
        let mut rows = Vec::new();
        let visited = task.rows(&store.name, &mut |row| {
            rows.push((row.key.to_vec(), row.from_ms, row.to_ms, row.value.map(<[u8]>::to_vec)));
            true
        });
        visited.unwrap();
        stores.insert(store.name.clone(), rows);
    }
    stores
}

fn tasks(stored: &Path) -> Vec<StoredTask> {
    let folders = StoredTask::folders(&stored.join("state"), FIXTURE_ID).unwrap();
    folders.iter().map(|path| StoredTask::open(path).unwrap()).collect()
}

#[test]
fn the_released_lockfile_matches_the_topology_that_the_current_code_builds() {
    streams_dsl::lock::compare(&topology(FIXTURE_ID), fixture("topology.lock")).unwrap();
    // A streams group rejects a member whose topics or topic settings differ from the group's.
    let saved = SavedGroup::parse(&fixture_text("upgrade.json"), FIXTURE_ID).unwrap();
    let current = TopologyLock::of(&topology(FIXTURE_ID)).unwrap();
    let words = |line: &String| line.split(' ').map(str::to_owned).collect::<BTreeSet<_>>();
    let lines = |outline: &[String]| outline.iter().map(words).collect::<BTreeSet<_>>();
    assert_eq!(lines(&outline_of(&current, FIXTURE_ID)), lines(&saved.topology));
}

#[test]
fn the_released_upgrade_file_has_its_offsets_and_their_metadata() {
    let saved = SavedGroup::parse(&fixture_text("upgrade.json"), FIXTURE_ID).unwrap();
    let events = saved.offsets.iter().find(|offset| offset.topic.ends_with("-events"));
    let events = events.unwrap();
    assert_eq!((events.partition, events.offset), (0, STORED_EVENTS.end));
    let metadata = CommitMetadata::decode(&events.metadata).unwrap();
    assert_eq!(metadata.partition_time_ms, Some(STREAM_TIME_MS));
    assert_eq!(metadata.entries.len(), 12);
    assert_eq!(metadata.entries["half-minutes"], STREAM_TIME_MS);
    // The last event of this store is number 9.
    assert_eq!(metadata.entries["~early"], STREAM_TIME_MS - 35_000);
}

#[test]
fn the_released_state_directory_has_rows_in_every_kind_of_store() {
    let stored = unpack();
    let tasks = tasks(stored.path());
    let kinds: BTreeSet<_> = tasks
        .iter()
        .flat_map(StoredTask::stores)
        .map(|store| store.kind)
        .collect();
    assert_eq!(
        kinds,
        ["expiring", "key-value", "session", "versioned", "window"].into()
    );
    let rows: BTreeMap<_, _> = tasks.iter().flat_map(rows_by_store).collect();
    assert_eq!(rows.iter().find(|(_, rows)| rows.is_empty()), None);

    // Customer c0 has the events 0, 7, …, 42.
    let value = |store: &str| {
        rows[store]
            .iter()
            .find(|row| row.0 == b"c0")
            .unwrap()
            .3
            .clone()
            .unwrap()
    };
    assert!(value("totals").ends_with(br#"{"events":7,"cents":147}"#));
    for (store, number) in [("minutes", 7_i64), ("sessions", 7), ("expiring", 42), ("regions", 100)] {
        assert!(value(store).ends_with(&number.to_be_bytes()), "{store}");
    }
    let events = (format!("{FIXTURE_ID}-events"), 0);
    let offset = tasks.iter().find_map(|task| task.input_offsets().get(&events));
    assert_eq!(offset, Some(&STORED_EVENTS.end));
}

#[test]
fn released_snapshots_load_with_the_rows_of_the_state_directory() {
    let stored = unpack();
    let snapshots = ObjectSnapshots::in_folder(stored.path().join("snapshots")).unwrap();
    let mut compared = 0;
    for task in tasks(stored.path()) {
        let Some(id) = TaskId::parse(task.name()) else { continue };
        let marks = task.stores().iter().map(|store| (&store.name, store.metadata.unwrap()));
        let changelogs = marks.map(|(store, metadata)| {
            let facts = ChangelogFacts {
                topic_id: metadata.changelog_topic_id,
                log_start: 0,
                high_watermark: metadata.position,
                cleanup: Cleanup::Compact,
                delete_retention_ms: 86_400_000,
                source_topic_committed: None,
                store: StoreKind::KeyValue,
            };
            (store.clone(), facts)
        });
        let wanted = SnapshotWanted {
            owner: SnapshotOwner {
                application_id: FIXTURE_ID.to_owned(),
                task: id,
            },
            changelogs: changelogs.collect(),
            now_ms: 0,
        };
        let into = stored.path().join(task.name());
        std::fs::create_dir(&into).unwrap();
        let loaded = snapshots.load(&wanted, &into, Transfer::new(&|| true, &|_| {}));
        assert_eq!(loaded.unwrap().unwrap().stores.len(), task.stores().len());
        assert_eq!(rows_by_store(&StoredTask::open(&into).unwrap()), rows_by_store(&task));
        compared += 1;
    }
    assert_eq!(compared, 3);
}
