//! An instance whose host has a wrong clock, or whose input is recreated while it is paused.

use std::time::Duration;

use streams_dsl::prelude::*;
use streams_dsl::{KafkaStreams, State};
use streams_testkit::{ChildApp, NewRecord, RunningApp, is_child_of_test, wait_until};
use streams_tests::{broker, topic};
use tempfile::TempDir;

use crate::application::LIMIT;

const APP: &str = "surroundings::app";
const STOPPED: &str = "the instance stopped:";

/// Copies or counts its input, with `App`'s order and group protocol.
#[test]
#[ignore = "run by a_recreated_input_is_read_from_its_start"]
fn app() {
    if !is_child_of_test(APP) {
        return;
    }
    tracing_subscriber::fmt().with_ansi(false).init();
    let [input, output, bootstrap, state, work] =
        ["INPUT", "OUTPUT", "KAFKA_BOOTSTRAP", "STATE", "WORK"].map(|name| std::env::var(name).unwrap());
    let builder = StreamsBuilder::new();
    let stream = builder.stream::<String, String>(&input);
    match &*work {
        "copy" => stream.to(&output),
        _ => stream.group_by_key().count("c").to_stream().to(&output),
    };
    let config = StreamsConfig::new(format!("app-{input}"), bootstrap).state_dir(state);
    let config = config.processing_order(ProcessingOrder::EventTime);
    let config = config.property("group.protocol", "classic").unwrap();
    let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
    streams.start().unwrap();
    streams.wait_for(Duration::MAX, State::is_final);
    panic!("{STOPPED} {:?}", streams.error());
}

struct Service {
    input: String,
    output: String,
    running: RunningApp,
    _state: TempDir,
}

impl Service {
    /// Starts an instance whose clock is `ahead_ms` fast, if the test hooks are enabled.
    fn start(work: &str, ahead_ms: i64) -> Self {
        let (input, output, state) = (topic("in", 1), topic("out", 1), TempDir::new().unwrap());
        let child = ChildApp::this_test(APP).unwrap().env("WORK", work);
        let child = child.env("INPUT", &input).env("OUTPUT", &output);
        let child = child.env("KAFKA_BOOTSTRAP", broker().bootstrap());
        let child = child.env("STREAMS_TEST_CLOCK_MS", ahead_ms.to_string());
        Service {
            running: child.env("STATE", state.path()).start().unwrap(),
            input,
            output,
            _state: state,
        }
    }

    fn send(&self, records: i64) {
        let records = (0..records).map(|number| NewRecord::new(format!("k{number}"), "v"));
        broker().produce(&self.input, records).unwrap();
    }

    /// Waits until the input is committed up to `offset` or the instance has exited.
    fn wait_committed(&mut self, offset: i64) {
        let (topics, group) = (broker().topics(), format!("app-{}", self.input));
        let has_ended = || {
            let committed = topics.committed_offsets(&group, &self.input)?;
            Ok(committed.get(&0) == Some(&offset) || self.running.exit()?.is_some())
        };
        wait_until("the commit", LIMIT, has_ended).unwrap();
    }

    fn outputs(&self) -> usize {
        broker().collector().collect(&self.output).unwrap().len()
    }

    fn wait_for_log(&mut self, texts: &[&str]) {
        let has_all = |line: &str| texts.iter().all(|text| line.contains(text));
        self.running.wait_for_line(LIMIT, has_all).unwrap();
    }

    /// Lets the instance process 5 records, and replaces its input by a new topic with 8 between two of its fetches.
    fn recreate_input(&mut self) {
        self.send(5);
        self.wait_committed(5);
        self.running.pause().unwrap();
        broker().topics().delete(&self.input).unwrap();
        broker().create_topic(&self.input, 1, &[]).unwrap();
        self.send(8);
        self.running.resume().unwrap();
        self.wait_committed(8);
    }
}

#[test]
fn a_recreated_input_is_read_from_its_start() {
    let mut service = Service::start("copy", 0);
    service.recreate_input();
    assert_eq!(service.outputs(), 5 + 8, "{:#?}", service.running.lines());
}

#[test]
fn a_recreated_input_stops_a_count() {
    let mut service = Service::start("count", 0);
    service.recreate_input();
    assert_eq!(service.outputs(), 5, "{:#?}", service.running.lines());
    let cause = format!("the input {} was deleted and created again", service.input);
    service.wait_for_log(&[STOPPED, &cause]);
}

#[test]
#[cfg(feature = "test-hooks")]
fn a_slow_host_clock_drops_no_record() {
    let mut service = Service::start("count", -600_000);
    service.send(3);
    service.wait_committed(3);
    assert_eq!(service.outputs(), 3, "{:#?}", service.running.lines());
    service.wait_for_log(&["WARN", "s behind the brokers' clock"]);
}
