//! The current code continues a DSL application that commit b2e8039a was running when it was killed, and redrives its dead letters.
//! It must emit what that commit emits.

use serde_json::json;
use streams_testkit::{ChildApp, Record, is_child_of_test};

use super::billing::{Start, assert_has_entries, restore_savepoint, start_stored_broker};
use super::metering::{released_outputs, restored_records, run_and_count_restored};
use super::revisions_program::{self as program, CUSTOMERS, Code, ID, REJECTED_UNITS};
use super::service::{Outputs, Service};
use super::unpack_file;

const CHILD: &str = "compatibility::revisions::current_application";

#[test]
#[ignore = "run by continue_from_fixture"]
fn current_application() {
    if is_child_of_test(CHILD) {
        run_and_count_restored(program::app(Code::Fixed));
    }
}

/// Asserts that the stored broker has the formats that 0.2.0 added. Otherwise the tests could pass without reading them.
fn assert_has_formats_of_0_2_0(service: &Service<'_>) {
    let records = |name: &str| service.kafka.collect(&service.topic(name)).unwrap();
    for entries in [
        &["revisable~sums", "revisable~largest", "kept:sums-revisions-joined"][..],
        &["looked~prices", "ttl:active", "avro:"],
    ] {
        assert_has_entries(service, "usage", entries);
    }
    for store in [
        "sums-revisions",
        "sums-revisions-joined",
        "largest-revisions-collected",
        "active-expiry",
    ] {
        assert!(!records(&format!("{store}-changelog")).is_empty(), "{store}");
    }
    let has_expiry_time = |row: &Record| row.header("dies-at").is_some();
    assert!(
        records("notified-changelog").iter().any(has_expiry_time),
        "expiry times"
    );
    let mut letters = records("dead-letters");
    letters.retain(|letter| letter.header("__streams.errors.route").is_some());
    assert_eq!(letters.len(), CUSTOMERS, "dead letters with a route");
    let is_owed_revision = |result: &Record| result.value_text() == "1530 to 22550";
    assert!(!records("results").iter().any(is_owed_revision), "a waiting revision");
}

/// Checks the results that depend on the stored data against the input, so that a wrong fixture cannot pass.
fn assert_is_owed(outputs: &Outputs) {
    // The hour had 510 units at 3 cents. The late 4,000 units move it to 5 cents.
    assert_eq!(outputs["cents c0 1"], ["1530", "1530 to 22550"]);
    assert_eq!(outputs["cents c0 0"], ["450", "450 to 3450", "3450 to 9450"]);
    // The second row was written before the kill, and expires after it. The duplicate does not count.
    let rows = [
        &["Some(1)", "Some(2)", "None"][..],
        &["Some(1)", "Some(2)", "None"],
        &["Some(1)", "None"],
    ];
    assert_eq!(outputs["active c0"], rows.concat());
    assert_eq!(outputs["notices c0"], ["10", "160", "310"]);
    // 8,200 units were in time, with the redriven ones. 7,150 were late, and 100 prepaid.
    assert_eq!(outputs["balance c0"], ["Owed(Amount { units: 15250 })"]);
    assert_eq!(outputs["dead-letters c0"], [json!(REJECTED_UNITS)]);
}

/// Starts the stored broker and the current code. Returns the number of restored records.
fn continue_from_fixture(start: Start) -> u64 {
    let stored = unpack_file("b2e8039a/revisions.tar.gz");
    let kafka = &start_stored_broker(&stored);
    let service = Service { kafka, id: ID };
    assert_has_formats_of_0_2_0(&service);
    if start == Start::Savepoint {
        restore_savepoint(program::app(Code::Fixed), &service, &stored);
    }
    let mut app = service.start(ChildApp::this_test(CHILD).unwrap(), &start.state_dir(&stored));
    let outputs = program::finish(&service, &mut app);
    assert_is_owed(&outputs);
    assert_eq!(outputs, released_outputs("b2e8039a/revisions-outputs.txt"));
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
#[ignore = "run by cargo xtask nightly slow"]
fn continues_from_a_savepoint() {
    assert!(continue_from_fixture(Start::Savepoint) > 0);
}
