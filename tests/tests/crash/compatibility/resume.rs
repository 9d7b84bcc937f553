//! The current code resumes from the release's changelogs, offsets and state directory, and must produce the results
//! that the release produced from there.

use std::collections::BTreeMap;
use std::path::Path;

use streams_core::StoredTask;
use streams_core::topology::store_spec;
use streams_dsl::lock::TopologyLock;
use streams_dsl::upgrade::{Outcome, Upgrade};
use streams_dsl::{ProcessingOrder, StreamsConfig};
use streams_state::{EpochMetadata, StateDirectory, StateDirectoryConfig, StoreMetadata, TaskState};
use streams_testkit::{Kafka, NewRecord};

use super::application::{
    Application, FIXTURE_ID, LATER_EVENTS, StoredRecord, StoredTopic, config, start_broker, topology,
};
use super::{fixture_text, unpack};

type Topics = BTreeMap<String, StoredTopic>;

#[test]
fn the_current_code_resumes_from_released_data_with_and_without_local_state() {
    let (kafka, stored) = (start_broker(), unpack());
    let topics: Topics = serde_json::from_slice(&std::fs::read(stored.path().join("topics.json")).unwrap()).unwrap();
    let (state, empty) = (stored.path().join("state"), stored.path().join("empty"));
    let on_disk = forget_topic_ids(&state);
    let (with_state, without_state) = std::thread::scope(|scope| {
        scope.spawn(|| resume_in_event_time_order_and_back(&kafka, &topics));
        let without_state = scope.spawn(|| resume(&kafka, "without-state", &topics, &empty));
        (
            resume(&kafka, FIXTURE_ID, &topics, &state),
            without_state.join().unwrap(),
        )
    });

    let changelog_records = |store: &String| {
        let changelog = topics.get(&format!("{FIXTURE_ID}-{store}-changelog"));
        changelog.map_or(0, |topic| topic.end_offset.unsigned_abs())
    };
    let saved: u64 = on_disk.iter().map(changelog_records).sum();
    assert!(saved > 0);
    assert_eq!(without_state - with_state, saved, "stores on disk were restored again");
}

/// Recreates the release's topics and offsets for the application.
fn recreate_all(app: &Application<'_>, topics: &Topics, config: &StreamsConfig, state_dir: &Path) {
    let Application { kafka, id } = *app;
    let renamed = |text: &str| text.replace(FIXTURE_ID, id);
    kafka.create_topic(&app.topic("results"), 1, &[]).unwrap();
    for (name, topic) in topics {
        recreate(kafka, &renamed(name), topic);
    }

    // The release stopped this upgrade after deleting the group. Finishing it commits the offsets and their metadata.
    let saved = state_dir.with_extension("json");
    std::fs::write(&saved, renamed(&fixture_text("upgrade.json"))).unwrap();
    let old = TopologyLock::parse(&renamed(&fixture_text("topology.lock"))).unwrap();
    let new = TopologyLock::of(&topology(id)).unwrap();
    let upgrade = Upgrade::new(config.clone()).from(old).to(new).saved_in(saved);
    assert_eq!(upgrade.apply(|_| {}).unwrap(), Outcome::Restored);
}

/// Processes half of the later events in event-time order, and the rest in arrival order again.
fn resume_in_event_time_order_and_back(kafka: &Kafka, topics: &Topics) {
    let (id, stored) = ("reordered", unpack());
    let (app, state_dir) = (Application { kafka, id }, stored.path().join("state"));
    forget_topic_ids(&state_dir);
    std::fs::rename(state_dir.join(FIXTURE_ID), state_dir.join(id)).unwrap();
    let arrival = config(id, kafka.bootstrap(), &state_dir, "streams").processing_order(ProcessingOrder::Arrival);
    let ordered = arrival.clone().processing_order(ProcessingOrder::EventTime);
    recreate_all(&app, topics, &ordered, &state_dir);
    for (name, topic) in topics.iter().filter(|(name, _)| name.ends_with("-changelog")) {
        if let Some(policy) = topic
            .configs
            .get("cleanup.policy")
            .or(Some(&"delete".to_owned()))
            .filter(|policy| policy.contains("delete"))
        {
            let forever = [("cleanup.policy", policy.as_str()), ("retention.ms", "-1")];
            kafka
                .topics()
                .replace_configs(&name.replace(FIXTURE_ID, id), &forever)
                .unwrap();
        }
    }
    let half = LATER_EVENTS.start.midpoint(LATER_EVENTS.end);
    app.produce(LATER_EVENTS.start..half);
    app.run_until_idle(ordered);
    let upgrade = Upgrade::new(arrival.clone())
        .anyway()
        .saved_in(stored.path().join("back.json"));
    assert_eq!(upgrade.apply(|_| {}).unwrap(), Outcome::Restored);
    app.produce(half..LATER_EVENTS.end);
    app.run_until_idle(arrival);
    assert_results(&app);
}

/// Processes the later events on top of the release's data and compares the results. Returns the number of restored changelog
/// records.
fn resume(kafka: &Kafka, id: &str, topics: &Topics, state_dir: &Path) -> u64 {
    let (app, config) = (
        Application { kafka, id },
        config(id, kafka.bootstrap(), state_dir, "streams").processing_order(ProcessingOrder::Arrival),
    );
    recreate_all(&app, topics, &config, state_dir);
    app.produce(LATER_EVENTS);
    let lag = [
        "lag",
        "--max",
        "0",
        "--application-id",
        id,
        "--bootstrap",
        kafka.bootstrap(),
    ];
    let printed = streams_cli::ask(lag, None);
    assert_eq!(printed.exit_code, 1, "a finding has exit code 1: {printed:?}");
    let restored = app.run_until_idle(config);
    assert_results(&app);
    restored
}

fn assert_results(app: &Application<'_>) {
    let (id, results) = (app.id, app.results(0));
    // Customer c0 has the events 0, 7, …, 84.
    assert_eq!(
        results["total c0"].last().unwrap(),
        "Some(Total { events: 13, cents: 546 })"
    );
    let lines = results
        .iter()
        .map(|(key, values)| format!("{key} = {}", values.join("; ")));
    let (lines, expected) = (lines.collect::<Vec<_>>(), fixture_text("results.txt"));
    for (line, expected) in lines.iter().zip(expected.lines()) {
        assert_eq!(line, expected, "{id}");
    }
    assert_eq!(lines.len(), expected.lines().count(), "{id}");
}

/// Creates a topic with the released settings, and every record at its offset. An offset that held a transaction marker
/// gets a copy of a neighbouring record, which a changelog ignores and a source has already committed.
fn recreate(kafka: &Kafka, name: &str, topic: &StoredTopic) {
    let configs: Vec<_> = topic.configs.iter().map(|(key, value)| (&**key, &**value)).collect();
    kafka.create_topic(name, 1, &configs).unwrap();
    let at = |offset| {
        let before = topic.records.iter().rfind(|record| record.offset <= offset);
        new_record(before.unwrap_or(&topic.records[0]))
    };
    kafka.produce(name, (0..topic.end_offset).map(at)).unwrap();
}

fn new_record(stored: &StoredRecord) -> NewRecord {
    let record = match &stored.value {
        Some(value) => NewRecord::new(&*stored.key, &**value),
        None => NewRecord::tombstone(&*stored.key),
    };
    let with_header = |record: NewRecord, (name, value): &(String, Option<Vec<u8>>)| match value {
        Some(value) => record.header(name, &**value),
        None => record.null_header(name),
    };
    stored.headers.iter().fold(record.at(stored.timestamp), with_header)
}

/// Removes the changelogs' topic ids from the state, because a recreated topic cannot have its old id. Rows and positions
/// are unchanged. Returns the names of the stores.
fn forget_topic_ids(state_dir: &Path) -> Vec<String> {
    let topology = topology(FIXTURE_ID);
    let directory = StateDirectory::open(StateDirectoryConfig::new(state_dir, FIXTURE_ID)).unwrap();
    let mut names = Vec::new();
    for path in StoredTask::folders(state_dir, FIXTURE_ID).unwrap() {
        let stored = StoredTask::open(&path).unwrap();
        let stores = stored.stores().iter();
        let specs = stores.map(|store| store_spec(&topology, &store.name).unwrap().clone());
        let mut state = TaskState::open(&directory, stored.name(), specs.collect()).unwrap();
        assert_eq!(state.was_set_aside(), None);
        let mut epoch = EpochMetadata::default();
        for (id, spec) in state.specs() {
            let released = *state.store_metadata(id).unwrap();
            assert!(released.changelog_topic_id.is_some(), "{}", spec.name);
            let without_id = StoreMetadata {
                changelog_topic_id: None,
                ..released
            };
            epoch.stores.push((id, without_id));
            names.push(spec.name.clone());
        }
        // The fixture's age must not make the state look older than the changelogs' tombstones.
        epoch.now_ms = now_ms();
        state.freeze().unwrap();
        state.apply(&epoch).unwrap();
        state.close().unwrap();
    }
    names
}

#[allow(
    clippy::disallowed_methods,
    reason = "the instance compares this time with its clock"
)]
fn now_ms() -> i64 {
    let elapsed = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    elapsed.unwrap().as_millis().try_into().unwrap()
}
