//! An application with `App`'s order and group protocol, and the commands of its own binary.

use std::ops::Deref;

use streams_core::codec::CommitMetadata;
use streams_dsl::{OnError, StreamsBuilder, StreamsConfig, Topology};
use streams_testkit::{Kafka, NewRecord};
use streams_tests::local::Local;
use streams_tests::{broker, unique};
use tempfile::TempDir;

use super::{offsets_of, run, set_with_metadata};

/// Builds a topology on the topics `<id>.in`, `<id>.side` and `<id>.out`.
pub(super) type Build = fn(&StreamsBuilder, &str);

const SETTINGS: [(&str, &str); 2] = [("processing.order", "event_time"), ("group.protocol", "classic")];

pub(super) fn count(builder: &StreamsBuilder, id: &str) {
    let grouped = builder
        .stream::<String, String>(&format!("{id}.in"))
        .group_by(|_, value| value.clone());
    grouped.count("c").to_stream().to(&format!("{id}.out"));
}

pub(super) struct Service {
    app: Local,
    build: Build,
    savepoints: TempDir,
    dead_letters: Option<String>,
}

impl Deref for Service {
    type Target = Local;

    fn deref(&self) -> &Local {
        &self.app
    }
}

impl Service {
    pub(super) fn new(build: Build) -> Self {
        Self::on(broker(), &unique("recovered"), build)
    }

    pub(super) fn on(kafka: &'static Kafka, id: &str, build: Build) -> Self {
        let own_id = id.to_owned();
        let mut app = Local::on(kafka, id, move |builder, _| build(builder, &own_id));
        id.clone_into(&mut app.id);
        app.topic("in", 1, &[("retention.ms", "-1")]);
        app.topic("out", 1, &[("retention.ms", "-1")]);
        app.name_topic("side");
        let app = SETTINGS.iter().fold(app, |app, (key, value)| app.with(key, value));
        Service {
            app,
            build,
            savepoints: TempDir::new().unwrap(),
            dead_letters: None,
        }
    }

    pub(super) fn with(mut self, key: &str, value: &str) -> Self {
        self.app = self.app.with(key, value);
        self
    }

    pub(super) fn with_side_topic(mut self) -> Self {
        self.app.topic("side", 1, &[("retention.ms", "-1")]);
        self
    }

    /// Sends the records that fail to `side`.
    pub(super) fn with_dead_letters(mut self) -> Self {
        let letters = self.name("side").to_owned();
        self.dead_letters = Some(letters.clone());
        self.with_side_topic()
            .with("errors.dead.letter.queue.topic.name", &letters)
            .with(
                "processing.exception.handler",
                "LogAndContinueProcessingExceptionHandler",
            )
    }

    pub(super) fn config(&self) -> StreamsConfig {
        let mut config = StreamsConfig::new(&self.id, self.kafka().bootstrap()).state_dir(self.state.path());
        if let Some(letters) = &self.dead_letters {
            config = config
                .errors_dead_letter_queue_topic_name(letters)
                .processing_exception_handler(OnError::Continue);
        }
        SETTINGS
            .iter()
            .fold(config, |config, (key, value)| config.property(key, value).unwrap())
    }

    pub(super) fn topology(&self) -> Topology {
        let builder = StreamsBuilder::new();
        (self.build)(&builder, &self.id);
        builder.build().unwrap()
    }

    /// Runs a command of the application's binary, and returns its exit code and output.
    pub(super) fn own(&self, line: &str) -> (u8, String) {
        let printed = streams_cli::ask(line.split(' '), Some((&self.config(), &self.topology())));
        (printed.exit_code, printed.out + &printed.err)
    }

    /// Runs a command of the `streams` binary.
    pub(super) fn plain(&self, line: &str) -> (u8, String) {
        run(&format!(
            "streams {line} --bootstrap {} --application-id {}",
            self.kafka().bootstrap(),
            self.id
        ))
    }

    pub(super) fn location(&self) -> &str {
        self.savepoints.path().to_str().unwrap()
    }

    /// Returns a command with the location of the savepoints.
    pub(super) fn located(&self, line: &str) -> String {
        format!("{line} --location {}", self.location())
    }

    /// Runs `streams savepoint …`, which must succeed, and returns its output.
    pub(super) fn savepoint(&self, line: &str) -> String {
        let line = line.trim_start_matches("streams savepoint ");
        let (exit_code, output) = self.own(&self.located(&format!("savepoint {line}")));
        assert_eq!(exit_code, 0, "{output}");
        output
    }

    /// Returns the severities of the doctor's findings under a rule.
    pub(super) fn findings(&self, rule: &str) -> Vec<String> {
        let (_, output) = self.own("doctor --sample 0 --output json");
        let all: Vec<serde_json::Value> = serde_json::from_str(&output).unwrap_or_else(|_| panic!("{output}"));
        let found = all.iter().filter(|finding| finding["rule"] == rule);
        found
            .map(|finding| finding["severity"].as_str().unwrap().to_lowercase())
            .collect()
    }

    /// Changes the committed metadata of each topic.
    pub(super) fn edit_metadata(&self, edit: impl Fn(&str, &mut CommitMetadata)) {
        let mut offsets = offsets_of(self);
        for offset in &mut offsets {
            let mut metadata = CommitMetadata::decode(&offset.metadata).unwrap();
            edit(&offset.topic, &mut metadata);
            offset.metadata = metadata.encode().unwrap();
        }
        set_with_metadata(self, &offsets, str::to_owned);
    }

    /// Copies a topic from another cluster as a mirror does: without its transactions.
    pub(super) fn mirror(&self, from: &Kafka, topic: &str) {
        if topic != self.name("in") {
            let policy = &from.topics().configs(topic).unwrap()["cleanup.policy"];
            self.kafka()
                .create_topic(topic, 1, &[("cleanup.policy", policy), ("retention.ms", "-1")])
                .unwrap();
        }
        let copies = from.collect(topic).unwrap().into_iter().map(|record| {
            let copy =
                NewRecord::new(record.key.unwrap_or_default(), record.value.unwrap_or_default()).at(record.timestamp);
            record
                .headers
                .into_iter()
                .fold(copy, |copy, (name, value)| copy.header(name, value.unwrap_or_default()))
        });
        self.kafka().produce(topic, copies).unwrap();
    }
}

/// Asserts that a command has refused to run, with this cause.
#[track_caller]
pub(super) fn assert_fails(result: (u8, String), cause: &str) {
    assert_exits(result, 2, cause);
}

#[track_caller]
pub(super) fn assert_exits((exit_code, output): (u8, String), expected: u8, text: &str) {
    assert!(exit_code == expected && output.contains(text), "{exit_code}: {output}");
}

#[track_caller]
pub(super) fn assert_succeeds((exit_code, output): (u8, String)) {
    assert_eq!(exit_code, 0, "{output}");
}
