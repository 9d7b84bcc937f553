//! `streams trial`, beside the application whose settings it uses.

use std::collections::BTreeSet;

use serde_json::Value;
use streams_core::kafka::group::{GroupTarget, committed_offsets};
use streams_dsl::prelude::*;
use streams_testkit::{Exit, RunningApp, Service};
use streams_tests::broker;

use super::LIMIT;
use super::services::site_on;
use super::site::{Site, Version};

/// Returns the exit code, and a line for each step.
fn trial(site: &Site<'_>) -> (u8, String) {
    let printed = site.ask("trial --output json");
    let steps: Vec<Value> = serde_json::from_str(&printed.out).unwrap_or_else(|_| panic!("{printed:?}"));
    let line = |step: &Value| format!("{}: {} {}\n", step["step"], step["result"], step["details"]).replace('"', "");
    // A broker can list a deleted topic for a moment longer.
    let removed = super::wait_until("the trial's topics to be gone", LIMIT, || {
        Ok(trial_topics(site).is_empty())
    });
    removed.unwrap_or_else(|error| panic!("{error}: {printed:?}"));
    (printed.exit_code, steps.iter().map(line).collect())
}

fn trial_topics(site: &Site<'_>) -> BTreeSet<String> {
    let topics = site.kafka.topics().list().unwrap().into_iter();
    topics
        .filter(|topic| topic.starts_with(&format!("{}-trial-", site.spec.id)))
        .collect()
}

#[test]
fn a_trial_passes_beside_the_running_application() {
    let mut site = Site::new(broker(), Version::Good);
    site.spec.set("process.id", "11111111-2222-3333-4444-555555555555");
    site.spec.set("group.instance.id", "host-1");
    site.send();
    let mut instance = site.program("a").start().unwrap();
    site.assert_exact(&mut instance);
    let logged = instance.lines().len();

    let (exit_code, steps) = trial(&site);
    assert_eq!((exit_code, steps.matches(": works []").count()), (0, 9), "{steps}");
    site.send();
    site.assert_exact(&mut instance);
    let lines = instance.lines();
    let is_disturbed = |line: &&String| line.contains("WARN") || line.contains("REBALANCING");
    assert_eq!(lines[logged..].iter().find(is_disturbed), None);
}

#[test]
fn a_trial_names_what_a_service_lacks() {
    let (exit_code, steps) = trial(&site_on(Service::WarpStream, Version::Good));
    assert!(
        exit_code == 0 && steps.starts_with("requests: degrades [no DeleteRecords"),
        "{steps}"
    );
    assert!(
        steps.contains("no DescribeProducers") && steps.contains("savepoint: works"),
        "{steps}"
    );

    let (exit_code, steps) = trial(&site_on(Service::MskServerless2022, Version::Good));
    assert!(
        exit_code == 1 && steps.contains("AddPartitionsToTxn version 0"),
        "{steps}"
    );
    assert!(steps.contains("fencing: untested"), "{steps}");

    let mut site = site_on(Service::MskServerless, Version::Good);
    site.spec.set("topic.segment.bytes", "52428800");
    let (exit_code, steps) = trial(&site);
    assert!(exit_code == 1 && steps.contains("processing: fails"), "{steps}");
    assert!(steps.contains("topic.segment.bytes"), "{steps}");
}

#[test]
fn a_trial_works_without_transactions() {
    let (exit_code, steps) = trial(&site_on(Service::MskServerless2022, Version::AtLeastOnce));
    assert!(exit_code == 0 && steps.contains("fencing: untested"), "{steps}");
    assert!(
        steps.contains("restore: works") && steps.contains("savepoint: works"),
        "{steps}"
    );
}

/// Starts a trial, and waits until its application has committed. Returns its id too.
fn running_trial(site: &Site<'_>) -> (RunningApp, String) {
    let running = site.program("a").env("JOB", "trial").start().unwrap();
    let mut id = String::new();
    let has_committed = || {
        let topics = trial_topics(site);
        let Some(found) = topics.iter().find_map(|topic| topic.strip_suffix("-input")) else {
            return Ok(false);
        };
        found.clone_into(&mut id);
        Ok(!broker()
            .topics()
            .committed_offsets(&id, &format!("{id}-input"))?
            .is_empty())
    };
    super::wait_until("the trial's first commit", LIMIT, has_committed).unwrap();
    (running, id)
}

#[test]
fn an_interrupted_trial_is_removed() {
    let site = Site::new(broker(), Version::Good);
    let assert_removed = |id: &str| {
        assert_eq!(trial_topics(&site), BTreeSet::new());
        assert!(!std::env::temp_dir().join(id).exists());
        let group = committed_offsets(&GroupTarget::new(broker().bootstrap(), id), None);
        assert!(group.unwrap().offsets.is_empty());
    };
    let (mut terminated, id) = running_trial(&site);
    assert_eq!(terminated.terminate(LIMIT).unwrap(), Exit::Code(1));
    assert_removed(&id);

    let (mut killed, id) = running_trial(&site);
    killed.kill().unwrap();
    assert_eq!(trial(&site).0, 0);
    assert_removed(&id);
}

#[test]
fn a_trial_removes_only_those_that_have_ended() {
    let site = Site::new(broker(), Version::Good);
    let of_another_host = |age_s: i64| {
        let start_s = streams_tests::log_time::now_ms() / 1_000 - age_s;
        let topic = format!("{}-trial-{start_s:08x}0123abcd-input", site.spec.id);
        site.kafka.topics().create(&topic, 1, &[]).unwrap();
        topic
    };
    let (mut paused, id) = running_trial(&site);
    paused.pause().unwrap();
    let (recent, abandoned) = (of_another_host(60), of_another_host(3_600));

    assert_eq!(site.ask("trial").exit_code, 0);
    let left = trial_topics(&site);
    assert!(left.contains(&format!("{id}-input")), "{left:?}");
    assert!(left.contains(&recent) && !left.contains(&abandoned), "{left:?}");
    paused.kill().unwrap();
    std::fs::remove_dir_all(std::env::temp_dir().join(id)).unwrap();
}

#[test]
fn a_trial_refuses_names_that_the_application_would_read() {
    let builder = StreamsBuilder::new();
    builder
        .stream_pattern::<String, String>("billing-.*", Consumed::default())
        .to("out");
    let (topology, config) = (
        builder.build().unwrap(),
        StreamsConfig::new("billing", broker().bootstrap()),
    );
    let printed = streams_cli::ask(["trial"], Some((&config, &topology)));
    assert!(
        printed.exit_code == 2 && printed.err.contains("pass a --prefix"),
        "{printed:?}"
    );
}
