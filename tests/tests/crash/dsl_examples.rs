//! The examples `fraud`, `clickstream` and `delays-and-weather` under SIGKILLs, each against its batch computation.

use std::collections::BTreeMap;
use std::time::UNIX_EPOCH;

use serde::de::DeserializeOwned;
use serde_json::Value;
use streams_dsl::{KafkaStreams, State, StreamsConfig};
use streams_testkit::{ChildApp, Exit, Isolation, NewRecord, is_child_of_test, wait_until};
use streams_tests::{broker, project_file, unique};

use crate::application::LIMIT;

const APP: &str = "dsl_examples::example";
/// Each process is killed at the first output that this kind of consumer sees: just after a commit, or before one.
const KILLS: [Isolation; 4] = [
    Isolation::ReadCommitted,
    Isolation::ReadUncommitted,
    Isolation::ReadCommitted,
    Isolation::ReadUncommitted,
];

#[test]
#[ignore = "run by cargo xtask nightly examples-dsl"]
fn fraud_decides_once_about_each_payment() {
    let sent = fraud::sample::records(3_000, start_ms(25));
    let written = under_kills("fraud", &["payments", "logins"], "decisions", &sent);
    let mut decisions: Vec<fraud::Decision> = written.into_iter().map(|(_, decision)| decision).collect();
    decisions.sort();
    assert_eq!(decisions, fraud::sample::batch(&sent).unwrap());
}

#[test]
#[ignore = "run by cargo xtask nightly examples-dsl"]
fn clickstream_writes_each_visit_once() {
    let sent = clickstream::sample::records(3_000, start_ms(86));
    let mut visits: Vec<(String, clickstream::Visit)> = under_kills("clickstream", &["clicks"], "visits", &sent);
    visits.sort();
    assert_eq!(visits, clickstream::sample::batch(&sent).unwrap());
}

#[test]
#[ignore = "run by cargo xtask nightly examples-dsl"]
fn delays_and_weather_counts_each_flight_of_january_once() {
    let root = project_file("tests/usage-billing").join("../..");
    let sent = delays_and_weather::sample::records(&root, 1..=31).unwrap();
    let written = under_kills("delays", &["departures", "weather"], "reports", &sent);
    let mut reports: BTreeMap<String, delays_and_weather::Report> = BTreeMap::new();
    reports.extend(written);
    let delays = reports.values().flat_map(|report| report.0.values());
    assert_eq!(delays.map(|delays| delays.flights).sum::<u64>(), 27_004);
    assert_eq!(reports, delays_and_weather::sample::batch(&sent).unwrap());
}

/// Brokers reject records with future timestamps.
fn start_ms(hours_ago: i64) -> i64 {
    i64::try_from(UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap() - hours_ago * 3_600_000
}

/// Gives each process a part of the input, and returns the committed output.
fn under_kills<V: DeserializeOwned>(
    example: &str,
    inputs: &[&str],
    output: &str,
    sent: &[(&str, String, Value)],
) -> Vec<(String, V)> {
    let (kafka, id, state) = (broker(), unique(example), tempfile::tempdir().unwrap());
    let topic = |short: &str| format!("{id}.{short}");
    for short in inputs.iter().chain([&output]) {
        kafka.create_topic(&topic(short), 2, &[("retention.ms", "-1")]).unwrap();
    }
    let app = ChildApp::this_test(APP)
        .unwrap()
        .env("EXAMPLE_ID", &id)
        .env("EXAMPLE_STATE", state.path())
        .env("KAFKA_BOOTSTRAP", kafka.bootstrap());
    let mut parts = sent.chunks(sent.len().div_ceil(KILLS.len() + 1));
    // While nothing runs: one input would be hours ahead of the other else.
    let mut feed = || {
        let part = parts.next().unwrap();
        for input in inputs {
            let records = part.iter().filter(|(short, ..)| short == input);
            let records = records.map(|(_, key, value)| NewRecord::new(key.as_str(), value.to_string()));
            kafka.produce(&topic(input), records).unwrap();
        }
    };
    for isolation in KILLS {
        feed();
        let mut written = kafka.collector().isolation(isolation).follow(&topic(output)).unwrap();
        let mut running = app.start().unwrap();
        assert!(written.next(LIMIT).unwrap().is_some(), "{:#?}", running.lines());
        assert_eq!(running.kill().unwrap(), Exit::Signal(9));
    }
    feed();
    let mut running = app.start().unwrap();
    for input in inputs.iter().map(|input| topic(input)) {
        let ends = kafka.topics().end_offsets(&input).unwrap();
        let done = wait_until("all input to be committed", LIMIT, || {
            assert_eq!(running.exit()?, None, "{:#?}", running.lines());
            let committed = kafka.topics().committed_offsets(&id, &input)?;
            Ok(ends
                .iter()
                .all(|(partition, end)| committed.get(partition).unwrap_or(&0) == end))
        });
        done.unwrap();
    }
    let written = kafka.collect(&topic(output)).unwrap();
    let all = kafka
        .collector()
        .isolation(Isolation::ReadUncommitted)
        .collect(&topic(output));
    println!(
        "{example}: {} records committed of {}",
        written.len(),
        all.unwrap().len()
    );
    written
        .iter()
        .map(|record| (record.key_text(), record.value_json().unwrap()))
        .collect()
}

#[test]
#[ignore = "run by fraud_decides_once_about_each_payment"]
fn example() {
    if !is_child_of_test(APP) {
        return;
    }
    let [id, state, bootstrap] =
        ["EXAMPLE_ID", "EXAMPLE_STATE", "KAFKA_BOOTSTRAP"].map(|name| std::env::var(name).unwrap());
    let topology = match id.split('-').next() {
        Some("fraud") => fraud::topology(&id),
        Some("clickstream") => clickstream::topology(&id),
        _ => delays_and_weather::topology(&id),
    };
    // The samples are older than changelogs of windows keep records.
    let config = StreamsConfig::new(id, bootstrap)
        .state_dir(state)
        .property("windowstore.changelog.additional.retention.ms", "604800000");
    let streams = KafkaStreams::new(topology.unwrap(), config.unwrap()).unwrap();
    streams.start().unwrap();
    streams.wait_for(3 * LIMIT, State::is_final);
    panic!("nobody has killed it: {:?}", streams.error());
}
