//! The current code continues the DSL applications that commit 4ab159bd was running when they were killed. Whatever rules they
//! ran under, each unit must end in one result or in the dropped records.

use std::collections::BTreeMap;
use std::path::Path;

use clap::Parser as _;
use serde_json::json;
use streams_app::AppArgs;
use streams_testkit::{ChildApp, Exit, Kafka, RunningApp, is_child_of_test};

use super::billing::{Start, assert_has_entries, start_stored_broker};
use super::drops_program::{
    self as program, COUNTS, IN_ARRIVAL_ORDER, StoreNames, WITH_EDITION, WITH_UNUSABLE_NAMES, WITHOUT_EDITION,
};
use super::metering::released_outputs;
use super::service::{LIMIT, Outputs, Service};
use super::unpack_file;

const CHILD: &str = "compatibility::drops::current_application";
/// The units of each customer's late record that arrives after the kill.
const LATE_UNITS: i64 = -11;

#[test]
#[ignore = "run by continue_from_fixture"]
fn current_application() {
    if !is_child_of_test(CHILD) {
        return;
    }
    let [id, words] = ["STREAMS_APPLICATION_ID", "WORDS"].map(|name| std::env::var(name).unwrap_or_default());
    if id == IN_ARRIVAL_ORDER {
        program::run_embedded(&id);
    }
    let names = match std::env::var_os("IS_RENAMED") {
        Some(_) => StoreNames::Short,
        None => StoreNames::Unusable,
    };
    let args = AppArgs::parse_from(["app"].into_iter().chain(words.split_whitespace()));
    if let Err(error) = program::app(&id, names).args(args).try_run() {
        eprintln!("{error}");
        std::process::exit(error.exit() as i32);
    }
}

fn current() -> ChildApp {
    ChildApp::this_test(CHILD).unwrap()
}

fn released(id: &str) -> Outputs {
    released_outputs(&format!("4ab159bd/drops-{id}-outputs.txt"))
}

/// Returns the release's output, with the two corrections that an application without the edition is owed after `before`.
fn owed_without_the_edition(id: &str, before: &Outputs) -> Outputs {
    let mut owed = released(id);
    for (key, values) in &mut owed {
        // Each side of the join emitted a window. Now it is emitted once, when both have closed it.
        if key.starts_with("joined") {
            let earlier = before.get(key).cloned().unwrap_or_default();
            let last = values.pop().filter(|_| earlier.len() <= values.len());
            *values = earlier.into_iter().chain(last).collect();
        }
    }
    // A late record was only counted.
    for (key, values) in released(WITH_EDITION) {
        if key.starts_with("dropped") && values.contains(&json!(LATE_UNITS)) {
            owed.insert(key, vec![json!(LATE_UNITS)]);
        }
    }
    owed
}

fn assert_stops(mut app: RunningApp, texts: &[&str]) {
    let exit = app.wait(LIMIT).unwrap();
    let output = app.lines().join("\n");
    assert!(matches!(exit, Exit::Code(1 | 2)), "{exit:?}: {output}");
    for text in texts {
        assert!(output.contains(text), "no `{text}` in: {output}");
    }
}

/// Returns the end offsets of an application's topics that have records, and its committed offsets.
fn positions(service: &Service<'_>) -> BTreeMap<String, [BTreeMap<i32, i64>; 2]> {
    let admin = service.kafka.topics();
    let mut positions = BTreeMap::new();
    for topic in admin.list().unwrap() {
        let ends = admin.end_offsets(&topic).unwrap();
        if topic.starts_with(&service.topic("")) && ends.values().any(|end| *end > 0) {
            let committed = admin.committed_offsets(service.id, &topic).unwrap();
            positions.insert(topic, [ends, committed]);
        }
    }
    positions
}

fn continue_with_the_edition(kafka: &Kafka, state_dir: &Path) {
    let service = Service {
        kafka,
        id: WITH_EDITION,
    };
    assert_has_entries(&service, "usage", &["closed~sums", "closed~counts"]);
    let before = program::outputs(&service);
    assert!(before.keys().any(|key| key.starts_with("dropped")), "dropped records");
    let outputs = program::finish(&service, &mut service.start(current(), state_dir));
    assert_eq!(outputs, released(WITH_EDITION));
}

fn continue_without_the_edition(kafka: &Kafka, state_dir: &Path) {
    let service = Service {
        kafka,
        id: WITHOUT_EDITION,
    };
    let owed = owed_without_the_edition(service.id, &program::outputs(&service));
    assert_eq!(
        program::finish(&service, &mut service.start(current(), state_dir)),
        owed
    );
}

fn continue_in_arrival_order(kafka: &Kafka, state_dir: &Path) {
    let service = Service {
        kafka,
        id: IN_ARRIVAL_ORDER,
    };
    let before = positions(&service);
    assert_stops(service.start(current(), state_dir), &["processing.order=arrival"]);
    assert_eq!(positions(&service), before, "the refused start changed something");

    let owed = owed_without_the_edition(service.id, &program::outputs(&service));
    let as_before = current().env("STREAMS_PROCESSING_ORDER", "arrival");
    assert_eq!(
        program::finish(&service, &mut service.start(as_before, state_dir)),
        owed
    );
}

fn continue_with_renamed_stores(kafka: &Kafka, state_dir: &Path) {
    let service = Service {
        kafka,
        id: WITH_UNUSABLE_NAMES,
    };
    let before = positions(&service);
    assert_stops(
        service.start(current(), state_dir),
        &["`standing`", "shorter names", "`streams upgrade --apply`"],
    );
    assert_eq!(positions(&service), before, "the refused start changed something");

    let renamed = current().env("IS_RENAMED", "true");
    let upgrade = renamed.clone().current_dir(state_dir.parent().unwrap());
    let mut upgrade = service.start(upgrade.env("WORDS", "streams upgrade --apply"), state_dir);
    assert!(upgrade.wait(LIMIT).unwrap().is_success(), "{:#?}", upgrade.lines());

    let mut outputs = program::finish(&service, &mut service.start(renamed, state_dir));
    let all = outputs.len();
    outputs.retain(|key, _| !key.starts_with("dropped"));
    assert_eq!(all - outputs.len(), COUNTS * program::CUSTOMERS, "dropped records");
    assert_eq!(outputs, released(WITH_UNUSABLE_NAMES));
}

fn continue_from_fixture(start: Start) {
    let stored = unpack_file("4ab159bd/drops.tar.gz");
    let (kafka, state_dir) = (&start_stored_broker(&stored), &start.state_dir(&stored));
    std::thread::scope(|scope| {
        scope.spawn(|| continue_with_the_edition(kafka, state_dir));
        scope.spawn(|| continue_without_the_edition(kafka, state_dir));
        scope.spawn(|| continue_in_arrival_order(kafka, state_dir));
        scope.spawn(|| continue_with_renamed_stores(kafka, state_dir));
    });
}

#[test]
fn continues_with_the_disk() {
    continue_from_fixture(Start::Disk);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn continues_without_the_disk() {
    continue_from_fixture(Start::Changelogs);
}
