//! The current code continues a DSL application that commit bd0ac24a had restored from a savepoint, and was running when it was
//! killed. It must emit what that commit emits.

use streams_testkit::{ChildApp, is_child_of_test};

use super::billing::{Start, assert_has_entries, restore_savepoint, start_stored_broker};
use super::metering::{assert_extends, released_outputs, restored_records, run_and_count_restored};
use super::operators::{self, ID, REPARTITION_TOPIC};
use super::service::Service;
use super::unpack_file;

const CHILD: &str = "compatibility::restored::current_application";

#[test]
#[ignore = "run by continue_from_fixture"]
fn current_application() {
    if is_child_of_test(CHILD) {
        run_and_count_restored(operators::app());
    }
}

/// Asserts that the stored broker has the formats that 0.1.4 added. Otherwise the tests could pass without reading them.
fn assert_has_formats_of_0_1_4(service: &Service<'_>) {
    let records = |name: &str| service.kafka.collect(&service.topic(name)).unwrap();
    for entries in [
        &["@@time", "@@next", "@@due", "@@top"][..],
        &["restored:", "restored-from:", "generation:"],
        &["held~suppressed-store", "deleted~visits", "history:"],
    ] {
        assert_has_entries(service, "events", entries);
    }
    assert_has_entries(service, REPARTITION_TOPIC, &["purge:", "purge-time:", "purge-time:@"]);
    for store in ["values-values", "visits-values", "summaries", "previous"] {
        assert!(!records(&format!("{store}-changelog")).is_empty(), "{store}");
    }
    let letters = records("dead-letters");
    for header in ["__streams.errors.generation", "__streams.errors.restore"] {
        assert!(letters.iter().any(|it| it.header(header).is_some()), "{header}");
    }
    let mut buffered = records("suppressed-store-changelog")
        .into_iter()
        .filter_map(|it| it.value);
    let has_generation = |row: Vec<u8>| String::from_utf8_lossy(&row).contains("operators-events@");
    assert!(buffered.any(has_generation), "a buffered record's generation");
}

/// Starts the stored broker and the current code. Returns the number of restored records.
fn continue_from_fixture(start: Start) -> u64 {
    let stored = unpack_file("bd0ac24a/operators.tar.gz");
    let kafka = &start_stored_broker(&stored);
    let service = Service { kafka, id: ID };
    assert_has_formats_of_0_1_4(&service);
    if start == Start::Savepoint {
        restore_savepoint(operators::app(), &service, &stored);
    }
    let mut app = service.start(ChildApp::this_test(CHILD).unwrap(), &start.state_dir(&stored));
    let expected = released_outputs("bd0ac24a/operators-outputs.txt");
    assert_extends(&operators::finish(&service, &mut app), &expected);
    restored_records(&mut app)
}

#[test]
fn continues_with_the_disk() {
    assert_eq!(continue_from_fixture(Start::Disk), 0, "restored records");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn continues_without_the_disk() {
    assert!(continue_from_fixture(Start::Changelogs) > 0);
}

#[test]
fn continues_from_a_savepoint() {
    assert!(continue_from_fixture(Start::Savepoint) > 0);
}
