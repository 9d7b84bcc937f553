//! An application whose transactions have offsets, their copy, a changelog, a repartition topic and an output.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use streams_core::kafka::admin::{AdminClient, TopicSpec};
use streams_core::kafka::group::{GroupTarget, describe_transactions, list_transactions};
use streams_core::membership::codec::encode_request;
use streams_core::membership::codec::fetch::{self, FetchRequest};
use streams_core::membership::codec::structs::TopicOf;
use streams_core::membership::codec::transactions::{DescribedTransaction, MARKERS_VERSION, WriteTxnMarkersRequest};
use streams_dsl::prelude::*;
use streams_dsl::{KafkaStreams, State};
use streams_http::{PrometheusOptions, PrometheusRecorder, StateServer};
use streams_testkit::{ChildApp, Exit, Kafka, NewRecord, RunningApp, is_child_of_test, wait_until};
use streams_tests::local::count_text;
use streams_tests::{acls, commands, prometheus, unique};
use tempfile::TempDir;

use crate::application::LIMIT;

const APP: &str = "torn::service::app";
const STREAMS: &str = "torn::service::streams";
pub(super) const BATCH: usize = 10;
const METRIC: &str = "kafka_streams_torn_commit{";
const UNCHECKED_METRIC: &str = "kafka_streams_thread_unchecked_topics{";
const PAUSE: &str = "after-offsets-sent-before-commit=pause";

/// Counts its input directly, and again after a repartition.
#[test]
#[ignore = "run by start"]
fn app() {
    if !is_child_of_test(APP) {
        return;
    }
    tracing_subscriber::fmt().with_ansi(false).init();
    let [id, bootstrap, state] = ["ID", "KAFKA_BOOTSTRAP", "STATE"].map(|name| std::env::var(name).unwrap());
    let recorder = PrometheusRecorder::new(PrometheusOptions::default()).install().unwrap();
    let builder = StreamsBuilder::new();
    let input = builder.stream::<String, String>(&format!("{id}.data-in"));
    (input.group_by_key().count("first").to_stream()).to(&format!("{id}.data-direct"));
    let all = input.select_key(|_, _| "all".to_owned()).group_by_key();
    all.count("second").to_stream().to(&format!("{id}.data-total"));
    let config = StreamsConfig::new(id, bootstrap).state_dir(state);
    let extra = std::env::var("SETTING").unwrap();
    let settings = [
        ("processing.order", "event_time"),
        ("group.protocol", "classic"),
        ("statestore.cache.max.bytes", "0"),
        ("max.input.delay.ms", "200"),
    ];
    let config = (settings
        .into_iter()
        .chain(extra.split(' ').filter_map(|setting| setting.split_once('='))))
    .fold(config, |config, (key, value)| config.property(key, value).unwrap());
    let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    streams.start().unwrap();
    let stops = PathBuf::from(std::env::var("STOP").unwrap());
    let findings = || {
        let (_, status) = prometheus::get(&server.address().to_string(), "/status.json");
        serde_json::from_str::<serde_json::Value>(&status).unwrap()["findings"].to_string()
    };
    let mut unchecked = "0".to_owned();
    while !streams.wait_for(Duration::from_millis(100), State::is_final) && !stops.exists() {
        let metrics = recorder.render();
        let line = metrics.lines().find(|line| line.starts_with(UNCHECKED_METRIC));
        let count = line.and_then(|line| line.rsplit(' ').next()).unwrap_or("0");
        if count != unchecked {
            count.clone_into(&mut unchecked);
            match findings() {
                shown if shown.contains("Unchecked commits") => println!("unchecked: {count} {shown}"),
                _ => println!("unchecked: {count}"),
            }
        }
    }
    println!("status page: {}", findings());
    assert!(streams.close(LIMIT));
    (recorder.render().lines().filter(|line| line.starts_with(METRIC))).for_each(|line| println!("{line}"));
    println!(
        "stopped: {}",
        streams.error().map(|error| error.to_string()).unwrap_or_default()
    );
}

#[test]
#[ignore = "run by command"]
fn streams() {
    // The test harness would turn any failure into its own code.
    let exit = commands::run(STREAMS);
    if let Some(code) = (1..=u8::MAX).find(|code| ExitCode::from(*code) == exit) {
        std::process::exit(code.into());
    }
}

pub(super) struct Service {
    kafka: &'static Kafka,
    id: String,
    folder: TempDir,
    /// The settings that replace the application's, as `key=value`, separated by spaces.
    pub(super) setting: &'static str,
}

impl Service {
    /// Creates the topics. The direct output has this many replicas; -1 is the brokers' default.
    pub(super) fn new(kafka: &'static Kafka, replication_factor: i32) -> Self {
        let (id, folder) = (unique("torn"), TempDir::new().unwrap());
        let service = Service {
            kafka,
            id,
            folder,
            setting: "",
        };
        for topic in ["in", "total"] {
            kafka.create_topic(&service.topic(topic), 1, &[]).unwrap();
        }
        let direct = TopicSpec {
            name: service.topic("direct"),
            partitions: 1,
            replication_factor,
            configs: vec![("min.insync.replicas".to_owned(), "1".to_owned())],
        };
        let admin = AdminClient::new(vec![("bootstrap.servers".to_owned(), kafka.bootstrap().to_owned())]).unwrap();
        admin.create_topics(&[direct], 30_000).unwrap().remove(0).1.unwrap();
        service
    }

    pub(super) fn with_one_batch(kafka: &'static Kafka, setting: &'static str) -> Self {
        let mut service = Service::new(kafka, -1);
        service.setting = setting;
        service.run_next_batch(0);
        service
    }

    pub(super) fn topic(&self, name: &str) -> String {
        format!("{}.data-{name}", self.id)
    }

    pub(super) fn target(&self) -> GroupTarget {
        GroupTarget::new(self.kafka.bootstrap(), &*self.id)
    }

    pub(super) fn send_batch(&self) {
        let records = (0..BATCH).map(|_| NewRecord::new("key", "value"));
        self.kafka.produce(&self.topic("in"), records).unwrap();
    }

    pub(super) fn start(&self, hooks: &str) -> RunningApp {
        let [state, stop, go_on] = ["state", "stop", "go-on"].map(|name| self.folder.path().join(name));
        [&stop, &go_on]
            .into_iter()
            .for_each(|file| drop(std::fs::remove_file(file)));
        let child = ChildApp::this_test(APP)
            .unwrap()
            .env("ID", &self.id)
            .env("SETTING", self.setting);
        let child = child.env("KAFKA_BOOTSTRAP", self.kafka.bootstrap());
        let child = child.env("STATE", state).env("STOP", stop);
        let child = child.env("STREAMS_TEST_HOOKS_GO_ON", go_on);
        child.env("STREAMS_TEST_HOOKS", hooks).start().unwrap()
    }

    pub(super) fn resume(&self) {
        std::fs::write(self.folder.path().join("go-on"), "").unwrap();
    }

    /// Waits until both outputs have this many batches, and stops the instance.
    pub(super) fn stop_after(&self, batches: usize, running: &mut RunningApp) {
        let is_done = || {
            let has_all = |topic| self.counts(topic).len() >= batches * BATCH;
            Ok(running.exit()?.is_some() || ["direct", "total"].into_iter().all(has_all))
        };
        let waited = wait_until("the results", LIMIT, is_done);
        self.stop(running);
        assert!(waited.is_ok(), "{:#?}", running.lines());
    }

    /// Stops the instance, which must not have failed.
    pub(super) fn stop(&self, running: &mut RunningApp) {
        std::fs::write(self.folder.path().join("stop"), "").unwrap();
        let last = running.wait_for_line(LIMIT, |line| line.starts_with("stopped:"));
        assert!(
            last.is_ok_and(|line| line.trim() == "stopped:"),
            "{:#?}",
            running.lines()
        );
        running.wait(LIMIT).unwrap();
    }

    /// Processes one more batch after `batches`.
    pub(super) fn run_next_batch(&self, batches: usize) {
        self.send_batch();
        self.stop_after(batches + 1, &mut self.start(""));
    }

    /// Lets the state catch up with its changelogs, and then restores it from them alone to process one more batch.
    pub(super) fn finish_on_an_empty_disk(&self, batches: usize) {
        self.stop_after(batches, &mut self.start(""));
        std::fs::remove_dir_all(self.state_dir()).unwrap();
        self.run_next_batch(batches);
    }

    pub(super) fn state_dir(&self) -> PathBuf {
        self.folder.path().join("state")
    }

    /// Sends a batch, and pauses an instance before the commit of a transaction that has these parts.
    pub(super) fn pause_in_next_batch(&self, parts: &[&str]) -> RunningApp {
        self.send_batch();
        let mut running = self.start(PAUSE);
        (running.wait_for_line(LIMIT, |line| line.contains("paused at a test hook"))).unwrap();
        let topics = self.transaction().topics;
        let has = |part: &&str| topics.iter().any(|topic| topic.topic.ends_with(part));
        assert!(parts.iter().all(has), "{topics:?}");
        running
    }

    /// Returns the state of the application's transactional id.
    pub(super) fn transaction(&self) -> DescribedTransaction {
        let mut all = list_transactions(&self.target(), &[]).unwrap().into_iter();
        let is_own = |id: &str| id.starts_with(&format!("{}-", self.id));
        let (broker, listed) = all.find(|(_, listed)| is_own(&listed.transactional_id)).unwrap();
        let described = describe_transactions(&self.target(), &broker, vec![listed.transactional_id]);
        described.unwrap().remove(0)
    }

    /// Returns whether `txn repair` has an open transaction.
    pub(super) fn is_repairing(&self) -> bool {
        let open = list_transactions(&self.target(), &["Ongoing"]).unwrap();
        let id = format!("{}-txn-repair", self.id);
        open.iter().any(|(_, listed)| listed.transactional_id == id)
    }

    /// Ends the open transaction in the partitions of the topics whose names end like this.
    pub(super) fn write_marker(&self, part: &str, commits: bool) {
        let transaction = self.transaction();
        for topic in transaction.topics.iter().filter(|topic| topic.topic.ends_with(part)) {
            let request = WriteTxnMarkersRequest {
                producer_id: transaction.producer_id,
                producer_epoch: transaction.producer_epoch,
                coordinator_epoch: 0,
                topic: TopicOf {
                    name: topic.topic.clone(),
                    partitions: topic.partitions.clone(),
                },
            };
            let mut frame = encode_request(&request, MARKERS_VERSION, 1, "");
            // The length and the header have 15 bytes, and the count, the producer id and its epoch 11.
            frame[26] = commits.into();
            let response = acls::try_exchange(self.kafka.bootstrap(), &frame[4..]).unwrap();
            // The partition's error code, then the tagged fields of four levels.
            assert!(response.ends_with(&[0; 6]), "{response:?}");
        }
    }

    /// Checks that an output and a changelog contain the magic number of a zstd frame.
    pub(super) fn assert_zstd_batches(&self) {
        for topic in [self.topic("direct"), format!("{}-first-changelog", self.id)] {
            let request = FetchRequest {
                topic,
                max_bytes: 1 << 20,
                ..FetchRequest::default()
            };
            let frame = encode_request(&request, fetch::VERSION, 1, "");
            let response = acls::try_exchange(self.kafka.bootstrap(), &frame[4..]).unwrap();
            let has_frame = response.windows(4).any(|bytes| bytes == [0x28, 0xb5, 0x2f, 0xfd]);
            assert!(has_frame, "{}: {response:?}", request.topic);
        }
    }

    /// Waits until the instance has stopped for a torn commit, and returns its error.
    pub(super) fn wait_for_alarm(&self, running: &mut RunningApp) -> String {
        let error = running.wait_for_line(Duration::from_secs(60), |line| line.starts_with("stopped:"));
        let (error, repair) = (error.unwrap(), format!("--application-id {} --apply", self.id));
        assert!(
            error.contains("torn commit") && error.contains(&repair),
            "{:#?}",
            running.lines()
        );
        running.wait(LIMIT).unwrap();
        let is_alert = |line: &String| line.starts_with(METRIC) && line.contains("aborted in") && line.ends_with(" 1");
        assert!(running.lines().iter().any(is_alert), "{:#?}", running.lines());
        let shown = ["status page:", "critical", "aborted in", "Torn commit", &repair];
        let is_shown = |line: &String| shown.iter().all(|text| line.contains(text));
        assert!(running.lines().iter().any(is_shown), "{:#?}", running.lines());
        error
    }

    /// Starts a `streams` command.
    pub(super) fn start_command(&self, words: &str) -> RunningApp {
        let words = format!(
            "streams {words} --bootstrap {} --application-id {}",
            self.kafka.bootstrap(),
            self.id
        );
        let child = ChildApp::this_test(STREAMS).unwrap();
        child
            .env("STREAMS_ARGUMENTS", words.replace(' ', "\n"))
            .start()
            .unwrap()
    }

    /// Runs a `streams` command, which must exit with `code` and print `text`. Returns its output.
    pub(super) fn command(&self, words: &str, code: i32, text: &str) -> String {
        let mut running = self.start_command(words);
        let (exit, output) = (running.wait(LIMIT).unwrap(), running.lines().join("\n"));
        assert!(
            exit == Exit::Code(code) && output.contains(text),
            "{words}: {exit:?}\n{output}"
        );
        output
    }

    /// Returns the counts in an output, in its order.
    pub(super) fn counts(&self, topic: &str) -> Vec<usize> {
        let records = self.kafka.collect(&self.topic(topic)).unwrap();
        let count = |value: Option<&[u8]>| count_text(value).parse().unwrap();
        records.iter().map(|record| count(record.value.as_deref())).collect()
    }
}
