//! The current code continues a billing service in log-time order that commit c7a3ad34 was running when it was killed. It must
//! emit what that commit emits.

use std::net::{SocketAddr, TcpListener};
use std::path::Path;

use streams_core::TopicPartition;
use streams_core::codec::offset_copy::CopyReader;
use streams_testkit::{ChildApp, Kafka, Record, RunningApp, is_child_of_test, wait_until};
use streams_tests::prometheus::get;
use tempfile::TempDir;

use super::log_time::{self, CUTOVER_MS};
use super::metering::{
    assert_extends, kill_after_first_statement, produce, released_outputs, restored_records, run_and_count_restored,
};
use super::service::{FIXTURE_ID, LIMIT, REPARTITION_TOPICS, Service, broker_options};
use super::unpack_file;

const CHILD: &str = "compatibility::billing::current_service";
const ADDRESS_VARIABLE: &str = "BILLING_ADDRESS";

/// Every released route, with every parameter except `after`.
const REQUESTS: [&str; 7] = [
    "/billing",
    "/billing/openapi.json",
    "/billing/customers/c0/allowance?limit=quota&prepaid=true",
    "/billing/customers/c0/usage?by=hour&from=2025-03-01&to=2025-03-02&zone=UTC&meter=tokens&limit=5",
    "/billing/customers/c0/bill",
    "/billing/customers/c0/statements?limit=5",
    "/billing/customers/c0/rejects",
];

#[test]
#[ignore = "run by continues_with_the_disk"]
fn current_service() {
    if is_child_of_test(CHILD) {
        let address: SocketAddr = std::env::var(ADDRESS_VARIABLE).unwrap().parse().unwrap();
        run_and_count_restored(log_time::app().listen(address));
    }
}

/// Starts the current code without a cut-over in its settings. Returns it with its HTTP address.
fn start_current(service: &Service<'_>, state_dir: &Path) -> (RunningApp, String) {
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let program = ChildApp::this_test(CHILD).unwrap();
    let app = service.start(program.env(ADDRESS_VARIABLE, address.to_string()), state_dir);
    (app, address.to_string())
}

fn assert_has_cutover(service: &Service<'_>) {
    for (_, metadata) in service.committed("usage") {
        assert_eq!(metadata.cutover_ms(), Some(CUTOVER_MS));
    }
}

/// Asserts that the stored broker has each format that the release added. Otherwise the tests could pass without reading it.
fn assert_has_every_format(service: &Service<'_>) {
    let records = |name: &str| service.kafka.collect(&service.topic(name)).unwrap();
    let accounts = records("metering-accounts-changelog");
    let has_format_2 = |account: &Record| account.value.as_ref().is_some_and(|row| row[0] == 2);
    assert!(!accounts.is_empty() && accounts.iter().all(has_format_2), "format 2");
    assert!(!records("metering-ledger-changelog").is_empty(), "the ledger");
    assert!(log_time::has_waiting_packs(service).unwrap(), "packs");

    let has_packed_ids = |record: &Record| record.header("__streams.rows") == Some(&[1]) && record.value.is_some();
    assert!(
        records("metering-ids-changelog").iter().any(has_packed_ids),
        "packed ids"
    );

    let mut reader = CopyReader::default();
    for record in records("committed-offsets") {
        reader.read(&record.key.unwrap(), &record.value.unwrap()).unwrap();
    }
    let copies = reader.finish().unwrap();
    for name in ["usage", "accounts"].into_iter().chain(REPARTITION_TOPICS) {
        for (partition, (offset, _)) in (0..).zip(service.committed(name)) {
            let at = TopicPartition::new(service.topic(name), partition);
            assert_eq!(copies[&at].offset, offset, "the copy of {at:?}");
        }
    }

    assert_has_cutover(service);
    assert!(log_time::has_waiting_correction(service).unwrap(), "the correction");
}

/// Starts the stored broker and the current code with this state directory. Returns the number of restored records.
fn continue_from_fixture(state_dir: &str) -> u64 {
    let stored = unpack_file("c7a3ad34/billing.tar.gz");
    let kafka = Kafka::start(broker_options().data_dir(stored.path().join("broker"))).unwrap();
    let service = Service {
        kafka: &kafka,
        id: FIXTURE_ID,
    };
    let topics = kafka.topics();
    let has_leaders = || Ok(topics.list()?.iter().all(|topic| topics.end_offsets(topic).is_ok()));
    wait_until("the stored partitions", LIMIT, has_leaders).unwrap();
    assert_has_every_format(&service);

    let (mut app, address) = start_current(&service, &stored.path().join(state_dir));
    log_time::wait_for_timers(&service, &mut app);
    for request in REQUESTS {
        let (head, body) = get(&address, request);
        assert!(head.contains(" 200 "), "{request}: {head}\n{body}");
    }
    let expected = released_outputs("c7a3ad34/billing-outputs.txt");
    assert_extends(&service.finish(&mut app), &expected);
    assert_has_cutover(&service);
    restored_records(&mut app)
}

#[test]
fn continues_with_the_disk() {
    assert_eq!(continue_from_fixture("state"), 0, "the state directory was not used");
}

#[test]
fn continues_without_the_disk() {
    assert!(continue_from_fixture("empty") > 0);
}

/// Kills the release while it works through a backlog, and compares the current code's output with an uninterrupted run.
pub(super) fn upgrade_under_load(program: &Path) {
    let (kafka, input) = (&Kafka::start(broker_options()).unwrap(), log_time::input(60));
    let start = |id, state: &TempDir| {
        let service = Service { kafka, id };
        service.create_topics();
        produce(&service, &input);
        let release = service.start(log_time::with_cutover(ChildApp::new(program)), state.path());
        (service, release)
    };
    let state = TempDir::new().unwrap();
    let (reference, mut release) = start("reference", &state);
    let expected = log_time::finish(&reference, &mut release);

    for (id, keeps_state) in [("kept", true), ("lost", false)] {
        let (old_state, empty_state) = (TempDir::new().unwrap(), TempDir::new().unwrap());
        let (service, mut release) = start(id, &old_state);
        kill_after_first_statement(&service, &mut release);
        let (mut app, _) = start_current(&service, if keeps_state { &old_state } else { &empty_state }.path());
        assert_extends(&log_time::finish(&service, &mut app), &expected);
    }
}
