//! Writes the fixtures of a killed metering service. docs/compatibility.md describes each file.

use std::path::Path;
use std::process::Command;

use rdkafka::consumer::Consumer as _;
use streams_testkit::{ChildApp, Exit, Kafka, RunningApp, Transaction, wait_until};

use crate::service::{
    FIXTURE_ID, Input, LIMIT, MARCH, Outputs, PARTITIONS, REPARTITION_TOPICS, Service, broker_options, time_ms,
};

pub(crate) const CUSTOMERS: i64 = 6;

/// A service that is killed in March.
pub(crate) struct Fixture {
    /// The start of the files' names.
    pub(crate) name: &'static str,
    pub(crate) program: ChildApp,
    pub(crate) input: Vec<Input>,
    /// Runs when the input is in its topics, before the program starts.
    pub(crate) prepare: fn(&Service<'_>),
    /// An additional condition for the kill.
    pub(crate) is_ready: fn(&Service<'_>) -> streams_testkit::Result<bool>,
    /// Runs the restarted program to the end of its output.
    pub(crate) finish: fn(&Service<'_>, &mut RunningApp) -> Outputs,
}

impl Fixture {
    /// Writes the broker's data and the state after the kill, and the output of the release when it continues from them.
    pub(crate) fn write(self, directory: &Path) {
        let (work, name) = (tempfile::tempdir().unwrap(), self.name);
        let state_dir = work.path().join("state");
        let mut kafka = Kafka::start(broker_options().data_dir(work.path().join("broker"))).unwrap();
        kill_in_march(&kafka, &self, &state_dir);

        let file = directory.join(format!("{name}.tar.gz"));
        archive(&mut kafka, work.path(), &["state", "broker/data"], &file);

        let service = Service {
            kafka: &kafka,
            id: FIXTURE_ID,
        };
        let outputs = (self.finish)(&service, &mut service.start(self.program, &state_dir));
        write_outputs(&outputs, &directory.join(format!("{name}-outputs.txt")));
    }
}

/// Packs these entries of the directory `work` into `file`. The broker is stopped during that.
pub(crate) fn archive(kafka: &mut Kafka, work: &Path, entries: &[&str], file: &Path) {
    kafka.stop().unwrap();
    std::fs::create_dir_all(file.parent().unwrap()).unwrap();
    let mut tar = Command::new("tar");
    // RocksDB's logs, and the partitions of deleted topics.
    tar.args(["--exclude=LOG*", "--exclude=*-delete"]);
    tar.args(["--owner=0", "--group=0", "--sparse", "-czf"]);
    tar.arg(file).arg("-C").arg(work).args(entries);
    assert!(tar.status().unwrap().success());
    kafka.restart().unwrap();
}

pub(crate) fn write_outputs(outputs: &Outputs, file: &Path) {
    let lines = outputs
        .iter()
        .flat_map(|(key, values)| values.iter().map(move |value| format!("{key} = {value}\n")));
    std::fs::write(file, lines.collect::<String>()).unwrap();
}

/// Returns whether the service can read a record before it is killed. Each input stops at another time, so records wait in
/// both repartition topics. The earliest is in February's grace period.
pub(crate) fn is_before_kill(input: &Input) -> bool {
    let end_ms = match (input.topic, input.partition) {
        ("accounts", 0) => time_ms(MARCH, 31),
        ("accounts", _) => time_ms(MARCH + 1, 0),
        (_, 0) => time_ms(MARCH + 6, 0),
        _ => time_ms(MARCH + 3, 0),
    };
    input.time_ms < end_ms
}

pub(crate) fn kill_in_march(kafka: &Kafka, fixture: &Fixture, state_dir: &Path) {
    let (service, input) = (Service { kafka, id: FIXTURE_ID }, &fixture.input);
    service.create_topics();
    // A partition with an open transaction is not idle, so it holds the watermark back.
    let rest = Transaction::begin(kafka.bootstrap(), "later-input").unwrap();
    let mut readable = Vec::new();
    for name in ["usage", "accounts"] {
        let (before, after): (Vec<_>, Vec<_>) = input
            .iter()
            .filter(|input| input.topic == name)
            .partition(|input| is_before_kill(input));
        let topic = service.topic(name);
        kafka.produce(&topic, before.into_iter().map(Input::record)).unwrap();
        readable.push((kafka.topics().end_offsets(&topic).unwrap(), topic.clone()));
        rest.send(&topic, after.into_iter().map(Input::record)).unwrap();
    }

    (fixture.prepare)(&service);
    let mut app = service.start(fixture.program.clone(), state_dir);
    service.wait(&mut app, || {
        for (ends, topic) in &readable {
            if kafka.topics().committed_offsets(service.id, topic)? != *ends {
                return Ok(false);
            }
        }
        let statements = kafka.collect(&service.topic("statements"))?;
        let is_of_february = |id: &&str| id.contains("/2025-02-01") && id.contains("draft");
        let ids: Vec<String> = statements.iter().map(|record| record.value_text()).collect();
        Ok(ids.iter().map(String::as_str).filter(is_of_february).count() == 4 && (fixture.is_ready)(&service)?)
    });
    assert_eq!(app.kill().unwrap(), Exit::Signal(9));
    rest.commit().unwrap();

    for name in REPARTITION_TOPICS {
        assert!(service.backlog(&[name]).unwrap() > 0, "{name} is drained");
        let has_cursor = service
            .committed(name)
            .iter()
            .any(|(_, metadata)| metadata.is_processed_ahead());
        assert!(has_cursor, "{name} has no processed record above its offsets");
    }
    // Otherwise every test would wait for the killed member's session to expire.
    wait_for_empty_group(&service);
}

pub(crate) fn wait_for_empty_group(service: &Service<'_>) {
    let consumer = service.consumer();
    let is_empty = || {
        let groups = consumer.fetch_group_list(Some(service.id), LIMIT).unwrap();
        Ok(groups.groups().iter().all(|group| group.members().is_empty()))
    };
    wait_until("the group to be empty", LIMIT, is_empty).unwrap();
}

/// Runs a command of the program, which must succeed, and returns its output.
#[allow(dead_code, reason = "the fixture of 0.1.1 needs no command")]
pub(crate) fn run_command(service: &Service<'_>, program: &ChildApp, state_dir: &Path, words: &str) -> String {
    let mut command = service.start(program.clone().args(words.split(' ')), state_dir);
    assert!(
        command.wait(LIMIT).unwrap().is_success(),
        "{words}: {:#?}",
        command.lines()
    );
    command.lines().join("\n")
}

/// Replaces a topic by an empty one, as if it had been lost.
#[allow(dead_code, reason = "the fixture of 0.1.1 loses no topic")]
pub(crate) fn recreate_topic(service: &Service<'_>, name: &str) {
    let topic = service.topic(name);
    service.kafka.topics().delete(&topic).unwrap();
    service.kafka.create_topic(&topic, PARTITIONS, &[]).unwrap();
}
