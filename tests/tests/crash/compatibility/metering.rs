//! The current code continues a metering service that commit cc7ad39a was running when it was killed. It must emit what that
//! commit emits, apart from corrected results. The tests compare outputs only, so they hold for any later layout of the stores.

use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

use serde_json::{Value, json};
use streams_app::{App, AppArgs};
use streams_core::TopicPartition;
use streams_dsl::StateRestoreListener;
use streams_metering::Decimal;
use streams_testkit::{ChildApp, Exit, Kafka, RunningApp, is_child_of_test};
use tempfile::TempDir;

use super::rules::with_new_rules;
use super::service::{self, FIXTURE_ID, Input, Outputs, Service, broker_options, input};
use super::{fixture_text, unpack_file};

const CHILD: &str = "compatibility::metering::current_service";
const OUTPUTS: &str = "cc7ad39a/metering-outputs.txt";
const RESTORED_LINE: &str = "restored records: ";

static RESTORED: AtomicU64 = AtomicU64::new(0);

struct CountRestored;

impl StateRestoreListener for CountRestored {
    fn on_restore_start(&self, _: &TopicPartition, _: &str, _: i64, _: i64) {}

    fn on_batch_restored(&self, _: &TopicPartition, _: &str, _: i64, records: u64) {
        RESTORED.fetch_add(records, Ordering::Relaxed);
    }

    fn on_restore_end(&self, _: &TopicPartition, _: &str, _: u64) {}
}

#[test]
#[ignore = "run by continues_with_the_disk"]
fn current_service() {
    if is_child_of_test(CHILD) {
        run_and_count_restored(service::app(with_new_rules));
    }
}

pub(super) fn run_and_count_restored(app: App) {
    let app = app.args(AppArgs::default());
    let app = app.before_start(|streams| Ok(streams.set_global_state_restore_listener(CountRestored)?));
    let _ = app.try_run().unwrap();
    println!("{RESTORED_LINE}{}", RESTORED.load(Ordering::Relaxed));
}

/// Returns the count that [`run_and_count_restored`] prints when it has stopped.
pub(super) fn restored_records(app: &mut RunningApp) -> u64 {
    let line = app.wait_for_line(service::LIMIT, |line| line.contains(RESTORED_LINE));
    line.unwrap().rsplit(' ').next().unwrap().parse().unwrap()
}

/// Runs the current code to the end of the input. Returns all output and the number of restored changelog records.
fn finish(service: &Service<'_>, state_dir: &Path) -> (Outputs, u64) {
    let mut app = service.start(ChildApp::this_test(CHILD).unwrap(), state_dir);
    (service.finish(&mut app), restored_records(&mut app))
}

/// Returns whether `actual` is `expected`, apart from additional fields.
fn extends(actual: &Value, expected: &Value) -> bool {
    match (actual, expected) {
        (Value::Object(actual), Value::Object(expected)) => expected
            .iter()
            .all(|(name, expected)| actual.get(name).is_some_and(|actual| extends(actual, expected))),
        (Value::Array(actual), Value::Array(expected)) => {
            actual.len() == expected.len() && actual.iter().zip(expected).all(|(a, e)| extends(a, e))
        }
        _ => actual == expected || amount(actual).is_some_and(|actual| Some(actual) == amount(expected)),
    }
}

fn amount(value: &Value) -> Option<Decimal> {
    value.as_str()?.parse().ok()
}

/// The customers whose credits can be drawn in other periods than the release draws them. The sum that is due stays.
#[derive(Clone, Copy, PartialEq)]
enum Redrawn {
    /// The release drew March's minimum before February's usage.
    LateSubscribers,
    /// The release drew for a period's projected total, and January may still be open at the kill.
    All,
}

/// Removes what differs by intent.
fn comparable(outputs: &Outputs, redrawn: Redrawn) -> Outputs {
    let mut outputs = outputs.clone();
    for (key, values) in &mut outputs {
        let (topic, customer) = key.split_once(' ').unwrap();
        let is_late = || customer[1..].parse::<u32>().unwrap() % 6 == 4;
        if topic == "rejects" {
            // Pending usage is now rejected a day at a time, with other advice.
            values.sort_by_key(|reject| reject["origin"].to_string());
            values.iter_mut().for_each(|reject| reject["message"] = Value::Null);
        } else if topic == "statements" && (redrawn == Redrawn::All || is_late()) {
            let billed = values.iter().filter(|statement| statement["kind"] != "draft");
            let due = Vec::from_iter(billed.map(|statement| amount(&statement["due"]).unwrap()));
            let mut ids = std::collections::BTreeSet::new();
            for statement in values.iter_mut() {
                let id = statement["id"].as_str().unwrap().to_owned();
                if redrawn == Redrawn::All && is_late() {
                    // The release left out the offsets of usage that was voided while it was pending.
                    let lines = statement["lines"].as_array_mut().unwrap();
                    lines.iter_mut().for_each(|line| line["offsets"] = Value::Null);
                }
                if redrawn == Redrawn::All {
                    // A correction of credits alone also takes a number.
                    statement["id"] = id.trim_end_matches(|c: char| c.is_ascii_digit()).into();
                }
                assert!(ids.insert(id), "repeated: {statement}");
                (statement["credits"], statement["due"]) = (Value::Null, Value::Null);
            }
            values.retain(|statement| statement["lines"] != json!([]));
            values.push(due.iter().sum::<Decimal>().to_string().into());
        }
    }
    outputs
}

fn assert_same(actual: &Outputs, expected: &Outputs, redrawn: Redrawn) {
    let (actual, mut expected) = (&comparable(actual, redrawn), comparable(expected, redrawn));
    // Usage now waits for a horizon after its day's last arrival. For four events, that is after the end of the input.
    for (key, rejects) in expected.iter_mut().filter(|(key, _)| key.starts_with("rejects")) {
        let is_issued = |reject: &Value| actual[key].iter().any(|actual| actual["origin"] == reject["origin"]);
        let waiting = rejects.extract_if(.., |reject| reject["reason"] == "no_subscription" && !is_issued(reject));
        assert!(waiting.count() <= 4, "{key}");
    }
    assert_extends(actual, &expected);
}

/// Asserts that each key has the expected values in order, apart from additional fields.
pub(super) fn assert_extends(actual: &Outputs, expected: &Outputs) {
    assert_eq!(Vec::from_iter(actual.keys()), Vec::from_iter(expected.keys()));
    for ((key, expected), actual) in expected.iter().zip(actual.values()) {
        for (actual, expected) in actual.iter().zip(expected) {
            assert!(
                extends(actual, expected),
                "{key}:\n     got {actual}\nexpected {expected}"
            );
        }
        assert_eq!(actual.len(), expected.len(), "{key}");
    }
}

pub(super) fn released_outputs(file: &str) -> Outputs {
    let mut expected = Outputs::new();
    for line in fixture_text(file).lines() {
        let (key, value) = line.split_once(" = ").unwrap();
        expected.entry(key.to_owned()).or_default().push(value.parse().unwrap());
    }
    expected
}

/// Starts the stored broker and the current code with this state directory. Returns the number of restored records.
fn continue_from_fixture(state_dir: &str) -> u64 {
    let stored = unpack_file("cc7ad39a/metering.tar.gz");
    let kafka = Kafka::start(broker_options().data_dir(stored.path().join("broker"))).unwrap();
    let service = Service {
        kafka: &kafka,
        id: FIXTURE_ID,
    };
    let (outputs, restored) = finish(&service, &stored.path().join(state_dir));
    assert_same(&outputs, &released_outputs(OUTPUTS), Redrawn::LateSubscribers);
    restored
}

#[test]
fn continues_with_the_disk() {
    assert_eq!(continue_from_fixture("state"), 0, "the state directory was not used");
}

#[test]
fn continues_without_the_disk() {
    assert!(continue_from_fixture("empty") > 0);
}

/// The cut-over follows the stored input. The clock then closes April, which the release leaves open.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_switch_to_log_time_loses_and_doubles_nothing() {
    let stored = unpack_file("cc7ad39a/metering.tar.gz");
    let kafka = Kafka::start(broker_options().data_dir(stored.path().join("broker"))).unwrap();
    let service = Service {
        kafka: &kafka,
        id: FIXTURE_ID,
    };
    let program = ChildApp::this_test(CHILD)
        .unwrap()
        .env("STREAMS_PROCESSING_ORDER", "log_time");
    let program = program.env("STREAMS_LOG_TIME_CUTOVER", "2025-04-04T00:00:00Z");
    let mut app = service.start(program, &stored.path().join("state"));
    service.wait(&mut app, || {
        let statements = kafka.collect(&service.topic("statements"))?;
        Ok(statements
            .iter()
            .any(|it| it.value_text().contains("c0/2025-04-01T00:00:00.000Z/final")))
    });
    let (mut outputs, mut expected) = (service.finish(&mut app), released_outputs(OUTPUTS));
    let statements = outputs.iter().filter(|(key, _)| key.starts_with("statements"));
    let mut ids = std::collections::BTreeSet::new();
    for statement in statements.flat_map(|(_, values)| values) {
        assert!(ids.insert(statement["id"].to_string()), "repeated: {statement}");
    }
    outputs.retain(|key, _| expected.contains_key(key));
    for ((key, values), expected) in outputs.iter_mut().zip(expected.values_mut()) {
        if key.starts_with("rejects") {
            // The clock also rejects the usage that the release leaves pending.
            let origin = |reject: &Value| reject["origin"].to_string();
            values.retain(|reject| expected.iter().any(|known| origin(known) == origin(reject)));
            values.sort_by_key(origin);
            expected.sort_by_key(origin);
        } else {
            values.truncate(expected.len());
        }
    }
    assert_same(&outputs, &expected, Redrawn::LateSubscribers);
}

pub(super) fn produce(service: &Service<'_>, input: &[Input]) {
    for name in ["usage", "accounts"] {
        let records = input.iter().filter(|input| input.topic == name).map(Input::record);
        service.kafka.produce(&service.topic(name), records).unwrap();
    }
}

/// Returns the number of offsets that are left in the repartition topics.
pub(super) fn kill_after_first_statement(service: &Service<'_>, release: &mut RunningApp) -> i64 {
    let statements = service.topic("statements");
    service.wait(release, || Ok(!service.kafka.collect(&statements)?.is_empty()));
    assert_eq!(release.kill().unwrap(), Exit::Signal(9));
    let backlog = service.backlog(&service::REPARTITION_TOPICS).unwrap();
    assert!(backlog > 0, "the release finished before it was killed");
    backlog
}

/// Kills the release while it works through a backlog, and compares the current code's output with an uninterrupted run.
pub(super) fn upgrade_under_load(program: &Path) {
    let (kafka, input) = (&Kafka::start(broker_options()).unwrap(), input(60));
    let start = |id, state: &TempDir| -> (Service<'_>, RunningApp) {
        let service = Service { kafka, id };
        service.create_topics();
        produce(&service, &input);
        let release = service.start(ChildApp::new(program), state.path());
        (service, release)
    };
    let state = TempDir::new().unwrap();
    let (reference, mut release) = start("reference", &state);
    let expected = reference.finish(&mut release);

    for (id, keeps_state) in [("kept", true), ("lost", false)] {
        let (old_state, empty_state) = (TempDir::new().unwrap(), TempDir::new().unwrap());
        let (service, mut release) = start(id, &old_state);
        let backlog = kill_after_first_statement(&service, &mut release);
        let (outputs, restored) = finish(&service, if keeps_state { &old_state } else { &empty_state }.path());
        println!("metering-{id}: killed with {backlog} offsets to process, restored {restored} changelog records");
        assert_same(&outputs, &expected, Redrawn::All);
    }
}
