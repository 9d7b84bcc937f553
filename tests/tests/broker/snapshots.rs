//! A new host restores from a snapshot and the changelog's tail. It reads the entire changelog if the snapshot is of
//! another topic or the snapshot store is unavailable.

#[path = "snapshots/s3.rs"]
mod s3;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, mpsc};
use std::time::Duration;

use streams_core::snapshots::{LoadedSnapshot, SavedSnapshot, SnapshotStore, SnapshotWanted, TaskSnapshot, Transfer};
use streams_dsl::{BoxError, KafkaStreams, State, StreamsBuilder, StreamsConfig};
use streams_snapshots::ObjectSnapshots;
use streams_testkit::{NewRecord, Record, wait_until};
use streams_tests::{broker, topic, unique};
use tempfile::TempDir;

const LIMIT: Duration = Duration::from_secs(120);
const KEYS: u32 = 2_000;

struct Application {
    id: String,
    input: String,
    output: String,
}

impl Application {
    fn new(name: &str) -> Self {
        Application {
            id: unique(name),
            input: topic(&format!("{name}-in"), 2),
            output: topic(&format!("{name}-out"), 2),
        }
    }

    /// Starts an instance without local state, as on a new host.
    fn start(&self, snapshots: Option<impl SnapshotStore + 'static>) -> (KafkaStreams, TempDir) {
        self.start_without("", snapshots)
    }

    /// As `start`, accepting the loss of these stores.
    fn start_without(
        &self,
        lost_stores: &str,
        snapshots: Option<impl SnapshotStore + 'static>,
    ) -> (KafkaStreams, TempDir) {
        let builder = StreamsBuilder::new();
        let counts = builder
            .stream::<String, String>(&self.input)
            .group_by_key()
            .count("counts");
        counts.to_stream().to(&self.output);
        let state = TempDir::new().unwrap();
        let config = StreamsConfig::from_properties([
            ("application.id", self.id.as_str()),
            ("bootstrap.servers", broker().bootstrap()),
            ("state.dir", state.path().to_str().unwrap()),
            ("processing.guarantee", "exactly_once_v2"),
            ("snapshot.interval.ms", "200"),
            ("allow.lost.stores", lost_stores),
        ]);
        let streams = KafkaStreams::new(builder.build().unwrap(), config.unwrap()).unwrap();
        if let Some(snapshots) = snapshots {
            streams.set_snapshot_store(snapshots).unwrap();
        }
        streams.start().unwrap();
        (streams, state)
    }

    fn produce(&self, count: u32) {
        let records = (0..count).map(|number| NewRecord::new(format!("k{}", number % KEYS), "v"));
        broker().produce(&self.input, records).unwrap();
    }

    fn wait_committed(&self) {
        let topics = broker().topics();
        let end = topics.end_offsets(&self.input).unwrap();
        wait_until("the whole input to be committed", LIMIT, || {
            Ok(topics.committed_offsets(&self.id, &self.input)? == end)
        })
        .unwrap();
    }

    /// Waits until both tasks have a snapshot of all that is committed now.
    fn wait_saved(&self, root: &Path) {
        let changelog = format!("{}-counts-changelog", self.id);
        let ends = broker().topics().end_offsets(&changelog).unwrap();
        wait_until("snapshots of both tasks", LIMIT, || {
            let saved = (0..2).all(|partition| {
                // The last entry may be the marker of the transaction.
                let end = ends[&partition] - 1;
                newest(&root.join(format!("{}/0_{partition}/snapshots", self.id))) >= end
            });
            Ok(saved)
        })
        .unwrap();
    }

    fn assert_counts(&self, each: i64) {
        let records = broker().collect(&self.output).unwrap();
        let count = |record: &Record| i64::from_be_bytes(record.value.as_deref().unwrap().try_into().unwrap());
        let counts: BTreeMap<String, i64> = records
            .iter()
            .map(|record| (record.key_text(), count(record)))
            .collect();
        assert_eq!(counts.len(), KEYS as usize);
        assert_eq!(counts.iter().find(|(_, count)| **count != each), None);
    }
}

/// Returns the position of the newest snapshot in a directory, from its name, or -1 if there is none.
pub(crate) fn newest(folder: &Path) -> i64 {
    let mut newest = -1;
    for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
        let path = entry.path();
        let name = entry.file_name().into_string().unwrap();
        let found = match path.is_dir() {
            true => self::newest(&path),
            false => name
                .split('-')
                .next()
                .and_then(|number| number.parse().ok())
                .unwrap_or(-1),
        };
        newest = newest.max(found);
    }
    newest
}

fn restored(streams: &KafkaStreams) -> u64 {
    let status = streams.threads().into_iter().filter_map(|thread| thread.status);
    status.map(|status| status.totals.restored_records).sum()
}

fn wait_running(streams: &KafkaStreams) {
    let runs = streams.wait_for(LIMIT, |state| state == State::Running);
    assert!(runs, "{:?}", streams.error());
}

/// One host counts, saves a snapshot and stops. A second continues without snapshots. A third starts from the first
/// one's snapshot and reads the second one's changes.
fn moves_by_snapshot(name: &str, snapshots: impl Fn() -> ObjectSnapshots, root: &Path) {
    let app = Application::new(name);
    let changelog = format!("{}-counts-changelog", app.id);
    let logged = || broker().collect(&changelog).unwrap().len() as u64;
    let (first, _state) = app.start(Some(snapshots()));
    wait_running(&first);
    app.produce(KEYS * 5);
    app.wait_committed();
    app.wait_saved(root);
    assert!(first.close(LIMIT));
    let saved = logged();
    let (second, _state) = app.start(None::<ObjectSnapshots>);
    wait_running(&second);
    assert_eq!(restored(&second), saved);
    app.produce(KEYS);
    app.wait_committed();
    assert!(second.close(LIMIT));
    let end = logged();
    assert!(end > saved);
    let (third, _state) = app.start(Some(snapshots()));
    wait_running(&third);
    assert_eq!(
        restored(&third),
        end - saved,
        "what came since the snapshot, of {end} records"
    );
    app.produce(KEYS);
    app.wait_committed();
    assert!(third.close(LIMIT));
    app.assert_counts(7);
}

#[test]
fn new_host_loads_a_directory_snapshot_and_replays_the_tail() {
    let root = TempDir::new().unwrap();
    moves_by_snapshot(
        "snapshot-folder",
        || ObjectSnapshots::in_folder(root.path()).unwrap(),
        root.path(),
    );
}

#[test]
fn the_example_shows_what_a_snapshot_saves() {
    let restored = new_machine::run(broker(), &unique("new-machine"), 2_000).unwrap();
    assert_eq!(restored.with_snapshot, 0);
    assert!(restored.without >= 500, "{restored:?}");
}

/// A snapshot store that never responds and ignores cancellation.
struct Away(mpsc::Sender<()>, Mutex<mpsc::Receiver<()>>);

impl Away {
    fn wait(&self) -> BoxError {
        let _ = self.0.send(());
        let _ = self.1.lock().unwrap().recv_timeout(LIMIT);
        "it was away".into()
    }
}

impl SnapshotStore for Away {
    fn save(&self, _: TaskSnapshot<'_>, _: Transfer<'_>) -> Result<SavedSnapshot, BoxError> {
        Err(self.wait())
    }

    fn load(&self, _: &SnapshotWanted, _: &Path, _: Transfer<'_>) -> Result<Option<LoadedSnapshot>, BoxError> {
        Err("there is no way to it".into())
    }
}

#[test]
fn records_are_processed_and_committed_while_a_snapshot_can_not_be_saved() {
    let app = Application::new("snapshot-away");
    let (called, calls) = mpsc::channel();
    let (end, ended) = mpsc::channel();
    let (streams, _state) = app.start(Some(Away(called, Mutex::new(ended))));
    wait_running(&streams);
    app.produce(KEYS);
    calls.recv_timeout(LIMIT).unwrap();
    app.produce(KEYS);
    app.wait_committed();
    assert_eq!(streams.snapshots_until_ms(), None);
    drop(end);
    assert!(streams.close(LIMIT));
    app.assert_counts(2);
}

#[test]
fn snapshot_of_a_recreated_changelog_is_ignored() {
    let root = TempDir::new().unwrap();
    let snapshots = || ObjectSnapshots::in_folder(root.path()).unwrap();
    let app = Application::new("snapshot-other");
    let (first, _state) = app.start(Some(snapshots()));
    wait_running(&first);
    app.produce(KEYS);
    app.wait_committed();
    app.wait_saved(root.path());
    assert!(first.close(LIMIT));
    // The changelog and its counts are lost, and a new topic with the same name replaces it.
    let changelog = format!("{}-counts-changelog", app.id);
    broker().topics().delete(&changelog).unwrap();
    wait_until("the changelog to be gone", LIMIT, || {
        Ok(broker()
            .create_topic(&changelog, 2, &[("cleanup.policy", "compact")])
            .is_ok())
    })
    .unwrap();
    let (second, _state) = app.start_without("counts", Some(snapshots()));
    wait_running(&second);
    app.produce(KEYS);
    app.wait_committed();
    assert!(second.close(LIMIT));
    app.assert_counts(1);
}
