//! A real Prometheus watches processes that exit, with the unchanged durations of the alerts.

use std::collections::BTreeSet;
use std::net::TcpListener;
use std::time::Duration;

use clap::Parser as _;
use streams_app::AppArgs;
use streams_app::prelude::*;
use streams_testkit::{ChildApp, Exit, NewRecord, RunningApp, is_child_of_test, wait_until};
use streams_tests::prometheus::Prometheus;
use streams_tests::{broker, topic, unique};
use tempfile::TempDir;

use super::LIMIT;

const APP: &str = "ops::exits::app";

#[test]
#[ignore = "run by slow_a_process_that_exits_pages_and_a_scale_in_does_not"]
fn app() {
    if !is_child_of_test(APP) {
        return;
    }
    let builder = StreamsBuilder::new();
    let input = builder.stream::<String, i64>(&std::env::var("INPUT").unwrap());
    input.group_by_key().count("counts");
    let args = AppArgs::parse_from(std::env::var("WORDS").unwrap().split(' '));
    if let Err(error) = App::new("exits", builder.build()).args(args).try_run() {
        eprintln!("{error}");
        std::process::exit(error.exit() as i32);
    }
}

struct Instance {
    job: &'static str,
    address: String,
    input: String,
    program: ChildApp,
    running: RunningApp,
    _state: TempDir,
}

impl Instance {
    fn start(job: &'static str) -> Self {
        let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let (input, state) = (topic(job, 1), TempDir::new().unwrap());
        let words = format!(
            "app --bootstrap {} --application-id {} --state-dir {} --http {address}",
            broker().bootstrap(),
            unique(job),
            state.path().display()
        );
        let program = ChildApp::this_test(APP).unwrap();
        let program = program.env("INPUT", &input).env("WORDS", words);
        Instance {
            job,
            address: address.to_string(),
            input,
            running: program.start().unwrap(),
            program,
            _state: state,
        }
    }

    fn send_an_unreadable_record(&mut self) {
        let record = NewRecord::new("key", "not a number");
        broker().produce(&self.input, [record]).unwrap();
        self.wait_for_failure();
    }

    fn wait_for_failure(&mut self) {
        let exit = self.running.wait(LIMIT).unwrap();
        assert_eq!(exit, Exit::Code(1), "{:#?}", self.running.lines());
    }
}

/// Returns the job and the name of each critical alert in one of the `states`.
fn pages(prometheus: &Prometheus, states: &str) -> BTreeSet<String> {
    let alerts = format!("ALERTS{{severity='critical', alertstate=~'{states}'}}");
    let mut pages = BTreeSet::new();
    for alert in prometheus.query(&alerts).unwrap() {
        let label = |name: &str| alert["metric"][name].as_str().unwrap();
        pages.insert(format!("{} {}", label("job"), label("alertname")));
    }
    pages
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_process_that_exits_pages_and_a_scale_in_does_not() {
    let mut instances = ["scaled", "exited", "looping", "removed", "scaled"].map(Instance::start);
    let targets = instances.each_ref().map(|it| (it.job, it.address.clone()));
    let prometheus = Prometheus::start(&[]);
    prometheus.discover(&targets);
    let all_run = || Ok(prometheus.query("kafka_streams_client_state == 2").unwrap().len() == targets.len());
    wait_until("all instances to run", LIMIT, all_run).unwrap();

    let [_, exited, looping, removed, scaled_in] = &mut instances;
    assert!(scaled_in.running.terminate(LIMIT).unwrap().is_success());
    for instance in [exited, removed, &mut *looping] {
        instance.send_an_unreadable_record();
    }
    prometheus.discover(&targets[..3]);
    let restarts = wait_until("the crash loop to page", 2 * LIMIT, || {
        looping.running = looping.program.start()?;
        looping.wait_for_failure();
        Ok(pages(&prometheus, "firing").contains("looping KafkaStreamsCrashLoop"))
    });
    restarts.unwrap();

    let expected = [
        "exited KafkaStreamsInstanceDown",
        "exited KafkaStreamsNotRunning",
        "removed KafkaStreamsNotRunning",
    ];
    let has_all = || Ok(expected.iter().all(|page| pages(&prometheus, "firing").contains(*page)));
    let waited = wait_until("the pages", Duration::from_secs(180) + LIMIT, has_all);
    let all = pages(&prometheus, "pending|firing");
    assert!(waited.is_ok(), "{all:#?}");
    assert!(!all.iter().any(|page| page.starts_with("scaled")), "{all:#?}");
}
