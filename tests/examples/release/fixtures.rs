//! Writes the fixtures. docs/compatibility.md describes each file.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;

use streams_core::StoredTask;
use streams_dsl::lock::TopologyLock;
use streams_dsl::upgrade::{Event, Upgrade};
use streams_dsl::{KafkaStreams, StreamsConfig};
use streams_outbox::{CallSettings, Calls, Database, Inbox, OffsetSink, OutboxEvent, Provider, ProviderError};
use streams_snapshots::ObjectSnapshots;
use streams_testkit::wait_until;

use crate::application::{
    Application, FIXTURE_ID, LATER_EVENTS, LIMIT, STORED_EVENTS, StoredRecord, StoredTopic, config, start_broker,
    topology,
};
use crate::interface;

pub(crate) fn write(directory: &Path) {
    fs::create_dir_all(directory).unwrap();
    write_database(directory);
    write_application(directory);
}

/// Writes the lists of commands, settings and metrics. They include the flags of the `App` at the path `app`.
pub(crate) fn write_interface(directory: &Path, app: &Path) {
    fs::create_dir_all(directory).unwrap();
    let app_flags = ("app-flags.txt", interface::app_flags(app));
    for (file, lines) in interface_lists().into_iter().chain([app_flags]) {
        write_lines(&directory.join(file), lines);
    }
}

fn interface_lists() -> [(&'static str, BTreeSet<String>); 4] {
    let settings = interface::settings();
    let page = streams_core::config::render_documentation();
    let first_column = page
        .lines()
        .filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let of_clients = first_column.filter(|name| !settings.contains(*name) && interface::accepts_client_setting(name));
    let of_clients: BTreeSet<String> = of_clients.map(str::to_owned).collect();
    [
        ("commands.txt", interface::commands()),
        ("settings.txt", settings),
        ("client-settings.txt", of_clients),
        ("metrics.txt", interface::metrics()),
    ]
}

fn write_application(directory: &Path) {
    let (kafka, work) = (start_broker(), tempfile::tempdir().unwrap());
    let app = Application {
        kafka: &kafka,
        id: FIXTURE_ID,
    };
    let state_dir = work.path().join("state");
    let config = config(app.id, kafka.bootstrap(), &state_dir, "streams");
    app.create_topics(1);
    app.produce(STORED_EVENTS);
    app.run_until_idle(config.clone());
    save_snapshots(config.clone(), &work.path().join("snapshots"));
    save_topics(&app, &work.path().join("topics.json"));
    let mut tar = Command::new("tar");
    tar.args(["--owner=0", "--group=0", "--exclude=LOG*", "-czf"]);
    tar.arg(directory.join("stored.tar.gz")).arg("-C").arg(work.path());
    output(tar.args(["state", "snapshots", "topics.json"]));

    let lock = TopologyLock::of(&topology(app.id)).unwrap();
    fs::write(directory.join("topology.lock"), lock.to_text()).unwrap();
    let saved = work.path().join("upgrade.json");
    let upgrade = Upgrade::new(config.clone()).from(lock.clone()).to(lock);
    let applied = upgrade.anyway().saved_in(&saved).apply(|event| {
        if matches!(event, Event::Deleted) {
            fs::copy(&saved, directory.join("upgrade.json")).unwrap();
        }
    });
    applied.unwrap();

    let earlier = kafka.collect(&app.topic("results")).unwrap().len();
    app.produce(LATER_EVENTS);
    app.run_until_idle(config);
    let line = |(key, values): (String, Vec<String>)| format!("{key} = {}", values.join("; "));
    write_lines(
        &directory.join("results.txt"),
        app.results(earlier).into_iter().map(line),
    );
}

/// Runs an instance without new input until every task with state on disk has a snapshot.
fn save_snapshots(config: StreamsConfig, directory: &Path) {
    let tasks = StoredTask::folders(&config.state_dir, FIXTURE_ID).unwrap();
    let tasks = tasks.iter().map(|task| task.file_name().unwrap());
    let places: Vec<_> = tasks
        .filter(|task| *task != "global")
        .map(|task| directory.join(FIXTURE_ID).join(task).join("snapshots"))
        .collect();
    let streams = KafkaStreams::new(topology(FIXTURE_ID), config).unwrap();
    let store = ObjectSnapshots::in_folder(directory).unwrap();
    streams.set_snapshot_store(store).unwrap();
    streams.start().unwrap();
    wait_until("snapshots", LIMIT, || Ok(places.iter().all(|place| place.exists()))).unwrap();
    streams_tests::local::stop(&streams);
}

fn save_topics(app: &Application<'_>, file: &Path) {
    let admin = app.kafka.topics();
    let defaults = admin.configs(&app.topic("results")).unwrap();
    let mut topics = BTreeMap::new();
    for name in app.topics().into_iter().filter(|name| *name != app.topic("results")) {
        let mut configs = admin.configs(&name).unwrap();
        configs.retain(|key, value| defaults.get(key) != Some(value));
        let records = app.kafka.collect(&name).unwrap().into_iter();
        let records = records.map(|record| StoredRecord {
            offset: record.offset,
            timestamp: record.timestamp,
            key: record.key.unwrap(),
            value: record.value,
            headers: record.headers,
        });
        let topic = StoredTopic {
            configs,
            end_offset: admin.end_offsets(&name).unwrap().into_values().sum(),
            records: records.collect(),
        };
        assert!(!topic.records.is_empty(), "{name} is empty");
        topics.insert(name, topic);
    }
    fs::write(file, serde_json::to_vec(&topics).unwrap()).unwrap();
}

struct Payments;

#[async_trait::async_trait]
impl Provider for Payments {
    type Request = i64;
    type Answer = String;

    async fn call(&self, _key: &str, cents: &i64) -> Result<String, ProviderError> {
        Ok(format!("charged {cents}"))
    }
}

fn write_database(directory: &Path) {
    let server = streams_tests::postgres::postgres();
    let connection = server.database("release");
    let database = Database::new(&connection).unwrap();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.unwrap().block_on(async {
        database.migrate().await.unwrap();
        let mut client = database.connect().await.unwrap();
        for n in 1..=2 {
            let event = OutboxEvent::new(format!("event-{n}"), "orders").aggregate("order-1");
            let event = event.value(format!("step {n}")).header("tenant", "north");
            event.timestamp_ms(1_700_000_000_000 + n).append(&client).await.unwrap();
        }
        let inbox = Inbox::new("invoices");
        let answer = inbox.answer_once(&mut client, "event-7", async |_| {
            Ok::<_, String>(b"invoice 12".to_vec())
        });
        answer.await.unwrap();
        let (sink, offsets) = (OffsetSink::new("ledger"), [40, 41]);
        let written = sink.write(
            &mut client,
            ("orders", 3),
            &offsets,
            |offset| *offset,
            async |_, _| Ok::<_, String>(()),
        );
        written.await.unwrap();
        let calls = Calls::new("payments", Payments, CallSettings::default());
        calls.call(&client, "charge-1", &250).await.unwrap();
    });
    let dump = output(Command::new("pg_dump").args(["--inserts", "--no-owner", &connection]));
    // Comments, session settings and psql commands differ between versions of PostgreSQL.
    let is_statement = |line: &&str| {
        let others = ["--", "\\", "SET ", "SELECT pg_catalog.set_config"];
        !line.is_empty() && !others.iter().any(|start| line.starts_with(start))
    };
    write_lines(
        &directory.join("database.sql"),
        dump.lines().filter(is_statement).map(str::to_owned),
    );
}

fn write_lines(file: &Path, lines: impl IntoIterator<Item = String>) {
    fs::write(file, lines.into_iter().map(|line| line + "\n").collect::<String>()).unwrap();
}

fn output(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}: {errors}");
    String::from_utf8(output.stdout).unwrap()
}
