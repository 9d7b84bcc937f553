//! The current code continues a billing service in log-time order that a release was running when it was killed. It must
//! emit what that release emits.

use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{Args as _, CommandFactory as _, FromArgMatches as _};
use streams_app::{App, AppArgs, Extension as _};
use streams_billing::Billing;
use streams_core::TopicPartition;
use streams_core::codec::offset_copy::CopyReader;
use streams_testkit::{ChildApp, Kafka, Record, is_child_of_test, wait_until};
use streams_tests::prometheus::get;
use tempfile::TempDir;

use super::log_time::{self, CUTOVER_MS};
use super::metering::{
    assert_extends, kill_after_first_statement, produce, released_outputs, restored_records, run_and_count_restored,
};
use super::rules::with_new_rules;
use super::service::{FIXTURE_ID, LIMIT, REPARTITION_TOPICS, Service, broker_options};
use super::unpack_file;

const CHILD: &str = "compatibility::billing::current_service";
const COMMAND_CHILD: &str = "compatibility::billing::current_command";
const ADDRESS_VARIABLE: &str = "BILLING_ADDRESS";
/// Set for a service that first ran on 0.2.0, and so has no date for the new rules.
const WITHOUT_DATE_VARIABLE: &str = "BILLING_WITHOUT_DATE";

/// The released routes that need no id, with every parameter of 0.1.2 except `after`.
const REQUESTS: [&str; 9] = [
    "/billing",
    "/billing/openapi.json",
    "/billing/customers/c0/allowance?limit=quota&prepaid=true",
    "/billing/customers/c0/usage?by=hour&from=2025-03-01&to=2025-03-02&zone=UTC&meter=tokens&limit=5",
    "/billing/customers/c0/bill",
    "/billing/customers/c0/statements?limit=5",
    "/billing/customers/c0/rejects",
    "/billing/customers/c0/subscriptions",
    "/billing/customers?prefix=c",
];

/// A release that has written a fixture of the service.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(super) enum Release {
    V0_1_2,
    V0_1_3,
    V0_1_4,
    V0_1_5,
    /// Its facts are plain.
    V0_1_5WithoutEdition,
    V0_2_0,
}

impl Release {
    fn file(self, name: &str) -> String {
        match self {
            Release::V0_1_2 => format!("c7a3ad34/{name}"),
            Release::V0_1_3 => format!("92ef3085/{name}"),
            Release::V0_1_4 => format!("bd0ac24a/{name}"),
            Release::V0_1_5 => format!("4ab159bd/{name}"),
            Release::V0_1_5WithoutEdition => format!("4ab159bd/plain-{name}"),
            Release::V0_2_0 => format!("b2e8039a/{name}"),
        }
    }

    /// Returns the current code for a service that first ran on this release, and its HTTP address.
    fn successor(self) -> (ChildApp, String) {
        let (program, address) = current_program();
        if self >= Release::V0_2_0 {
            return (program.env(WITHOUT_DATE_VARIABLE, "true"), address);
        }
        (program, address)
    }
}

#[test]
#[ignore = "run by continues_with_the_disk"]
fn current_service() {
    if is_child_of_test(CHILD) {
        let address: SocketAddr = std::env::var(ADDRESS_VARIABLE).unwrap().parse().unwrap();
        let app = match std::env::var_os(WITHOUT_DATE_VARIABLE) {
            Some(_) => log_time::app(|metering| metering.limit("quota")),
            None => log_time::app(with_new_rules),
        };
        run_and_count_restored(app.listen(address));
    }
}

/// Returns the current code without a cut-over in its settings, and its HTTP address.
pub(super) fn current_program() -> (ChildApp, String) {
    let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let program = ChildApp::this_test(CHILD).unwrap();
    (program.env(ADDRESS_VARIABLE, address.to_string()), address.to_string())
}

#[test]
#[ignore = "run by run_command"]
fn current_command() {
    if is_child_of_test(COMMAND_CHILD) {
        let words = std::env::var("WORDS").unwrap();
        let matches = Billing::augment_args(AppArgs::command()).get_matches_from(words.split(' '));
        let app = Billing::from_arg_matches(&matches)
            .unwrap()
            .apply(log_time::app(with_new_rules));
        let expected: u8 = std::env::var("EXIT_CODE").unwrap().parse().unwrap();
        assert_eq!(
            app.args(AppArgs::default()).try_run().unwrap(),
            ExitCode::from(expected)
        );
    }
}

/// Runs a command of the current code in a directory, checks its exit code, and returns its output.
pub(super) fn run_command(service: &Service<'_>, words: &str, directory: &Path, exit_code: u8) -> String {
    let program = ChildApp::this_test(COMMAND_CHILD).unwrap().current_dir(directory);
    let mut command = service.start(
        program
            .env("WORDS", format!("billing {words}"))
            .env("EXIT_CODE", exit_code.to_string()),
        &directory.join("state"),
    );
    assert!(command.wait(LIMIT).unwrap().is_success(), "{:#?}", command.lines());
    command.lines().join("\n")
}

/// Starts a broker on an unpacked fixture, and waits until its partitions can be read.
pub(super) fn start_stored_broker(stored: &TempDir) -> Kafka {
    let kafka = Kafka::start(broker_options().data_dir(stored.path().join("broker"))).unwrap();
    let has_leaders = || {
        let topics = kafka.topics();
        Ok(topics.list()?.iter().all(|topic| topics.end_offsets(topic).is_ok()))
    };
    wait_until("the stored partitions", LIMIT, has_leaders).unwrap();
    kafka
}

fn assert_has_cutover(service: &Service<'_>) {
    for (_, metadata) in service.committed("usage") {
        assert_eq!(metadata.cutover_ms(), Some(CUTOVER_MS));
    }
}

/// Asserts that the stored broker has the formats that 0.1.2 added. Otherwise the tests could pass without reading it.
fn assert_has_formats_of_0_1_2(service: &Service<'_>) {
    let records = |name: &str| service.kafka.collect(&service.topic(name)).unwrap();
    let accounts = records("metering-accounts-changelog");
    // Version 3 has the same fields.
    let has_format_2 = |account: &Record| account.value.as_ref().is_some_and(|row| matches!(row[0], 2 | 3));
    assert!(!accounts.is_empty() && accounts.iter().all(has_format_2), "format 2");
    assert!(!records("metering-ledger-changelog").is_empty(), "the ledger");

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

fn assert_has_formats_of_0_1_3(service: &Service<'_>) {
    let has_record = |topic: &str, key: &[u8], value: &[u8]| {
        let records = service.kafka.collect(&service.topic(topic)).unwrap();
        let mut pairs = records.iter().filter_map(|it| it.key.as_ref().zip(it.value.as_ref()));
        pairs.any(|pair| pair.0.starts_with(key) && pair.1.starts_with(value))
    };
    assert!(has_record("committed-offsets", b"manifest ", &[1, 1]), "manifests");
    assert!(has_record("metering-ledger-changelog", b"c0\0e", &[]), "outcomes");
    for (_, metadata) in service.committed("usage") {
        for mark in ["commit:", "checked:", "topic:"] {
            assert!(metadata.entries.keys().any(|name| name.starts_with(mark)), "{mark}");
        }
    }
}

fn assert_has_formats_of_0_1_4(service: &Service<'_>) {
    let records = |name: &str| service.kafka.collect(&service.topic(name)).unwrap();
    let has_value = |name: &str, start: &[u8]| {
        records(name)
            .into_iter()
            .filter_map(|it| it.value)
            .any(|it| it.starts_with(start))
    };
    assert!(
        has_value("metering-accounts-changelog", &[3]),
        "account rows of version 3"
    );
    assert!(has_value("metering-ledger-changelog", &[0, 127]), "compact pages");
    let has_topic_ids = |record: &Record| record.header("topics").is_some_and(|ids| ids[0] == 1);
    assert!(records("committed-offsets").iter().any(has_topic_ids), "topic ids");
    assert!(!records("savepoints").is_empty(), "the newest savepoint");
    assert_has_entries(service, "accounts", &["history:"]);
    let of_ledger = [
        "purge:",
        "purge-time:",
        "purge-time:@",
        "~compared",
        "~set-horizon",
        "~set-grace",
        "~set-rule",
    ];
    assert_has_entries(service, "metering-by-customer-repartition", &of_ledger);
}

fn assert_has_formats_of_0_2_0(service: &Service<'_>) {
    let ledger = service.kafka.collect(&service.topic("metering-ledger-changelog"));
    let keys = Vec::from_iter(ledger.unwrap().into_iter().filter_map(|row| row.key));
    for table in ["g", "v"] {
        let start = format!("c0\0{table}");
        assert!(
            keys.iter().any(|key| key.starts_with(start.as_bytes())),
            "table {table}"
        );
    }
}

/// Asserts that the metadata of each of a topic's committed offsets has these entries.
#[track_caller]
pub(super) fn assert_has_entries(service: &Service<'_>, topic: &str, names: &[&str]) {
    for (_, metadata) in service.committed(topic) {
        for name in names {
            assert!(
                metadata.entries.contains_key(*name),
                "{topic} lacks {name}: {metadata:?}"
            );
        }
    }
}

/// Replaces an application's state by the newest savepoint of an unpacked fixture, with the current code.
pub(super) fn restore_savepoint(app: App, service: &Service<'_>, stored: &TempDir) {
    let app = app.args(AppArgs::default());
    let mut config = app.config().unwrap();
    service.kafka.bootstrap().clone_into(&mut config.bootstrap_servers);
    let location = stored.path().join("savepoints").display().to_string();
    let arguments = ["savepoint", "--location", &location, "restore", "--replace", "--apply"];
    let printed = streams_cli::ask(arguments, Some((&config, app.topology().unwrap())));
    assert_eq!(printed.exit_code, 0, "{printed:?}");
}

/// The source of the state with which the current code starts.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Start {
    Disk,
    Changelogs,
    Savepoint,
}

impl Start {
    pub(super) fn state_dir(self, stored: &TempDir) -> PathBuf {
        stored
            .path()
            .join(if self == Start::Changelogs { "empty" } else { "state" })
    }
}

/// Starts the stored broker and the current code. Returns the number of restored records.
fn continue_from_fixture(release: Release, start: Start) -> u64 {
    let stored = unpack_file(&release.file("billing.tar.gz"));
    let kafka = start_stored_broker(&stored);
    let service = Service {
        kafka: &kafka,
        id: FIXTURE_ID,
    };
    assert_has_formats_of_0_1_2(&service);
    if release < Release::V0_1_4 {
        assert!(log_time::has_waiting_packs(&service).unwrap(), "packs");
    }
    if release >= Release::V0_1_3 {
        assert_has_formats_of_0_1_3(&service);
    }

    if release == Release::V0_1_4 {
        assert_has_formats_of_0_1_4(&service);
    }
    if release == Release::V0_2_0 {
        assert_has_formats_of_0_2_0(&service);
    }
    let has_drops_topic = kafka
        .topics()
        .list()
        .unwrap()
        .contains(&service.topic("dropped-records"));
    assert_eq!(has_drops_topic, matches!(release, Release::V0_1_5 | Release::V0_2_0));

    let (program, address) = release.successor();
    if start == Start::Savepoint {
        restore_savepoint(log_time::app(with_new_rules), &service, &stored);
    }
    let mut app = service.start(program, &start.state_dir(&stored));
    log_time::wait_for_timers(&service, &mut app);
    for request in REQUESTS {
        let (head, body) = get(&address, request);
        assert!(head.contains(" 200 "), "{request}: {head}\n{body}");
    }
    if release >= Release::V0_1_3 {
        // The release has processed this grant.
        let (_, body) = get(&address, "/billing/customers/c0/commands?id=trial");
        assert!(body.contains(r#""outcome":"applied""#), "{body}");
    }
    let expected = released_outputs(&release.file("billing-outputs.txt"));
    assert_extends(&service.finish(&mut app), &expected);
    assert_has_cutover(&service);
    restored_records(&mut app)
}

#[test]
fn continues_with_the_disk() {
    assert_eq!(
        continue_from_fixture(Release::V0_1_2, Start::Disk),
        0,
        "restored records"
    );
}

#[test]
fn continues_without_the_disk() {
    assert!(continue_from_fixture(Release::V0_1_2, Start::Changelogs) > 0);
}

#[test]
fn continues_manifests_and_outcomes_with_the_disk() {
    assert_eq!(
        continue_from_fixture(Release::V0_1_3, Start::Disk),
        0,
        "restored records"
    );
}

#[test]
fn continues_manifests_and_outcomes_without_the_disk() {
    assert!(continue_from_fixture(Release::V0_1_3, Start::Changelogs) > 0);
}

#[test]
fn continues_compact_rows_with_the_disk() {
    assert_eq!(
        continue_from_fixture(Release::V0_1_4, Start::Disk),
        0,
        "restored records"
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn continues_compact_rows_without_the_disk() {
    assert!(continue_from_fixture(Release::V0_1_4, Start::Changelogs) > 0);
}

#[test]
fn continues_compact_rows_from_a_savepoint() {
    assert!(continue_from_fixture(Release::V0_1_4, Start::Savepoint) > 0);
}

#[test]
fn continues_0_1_5_with_the_disk() {
    assert_eq!(
        continue_from_fixture(Release::V0_1_5, Start::Disk),
        0,
        "restored records"
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn continues_0_1_5_in_the_other_ways() {
    assert!(continue_from_fixture(Release::V0_1_5, Start::Changelogs) > 0);
    assert_eq!(continue_from_fixture(Release::V0_1_5WithoutEdition, Start::Disk), 0);
    assert!(continue_from_fixture(Release::V0_1_5WithoutEdition, Start::Changelogs) > 0);
}

#[test]
fn continues_0_2_0_with_the_disk() {
    assert_eq!(
        continue_from_fixture(Release::V0_2_0, Start::Disk),
        0,
        "restored records"
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn continues_0_2_0_without_the_disk() {
    assert!(continue_from_fixture(Release::V0_2_0, Start::Changelogs) > 0);
}

/// Without the approval, the service would stop at a statement that lacks a lost event.
#[test]
fn continues_a_reconciled_restore() {
    let stored = unpack_file("bd0ac24a/reconciled.tar.gz");
    let kafka = &start_stored_broker(&stored);
    let service = Service { kafka, id: FIXTURE_ID };
    assert_has_entries(&service, "usage", &["restored:", "restored-from:", "generation:"]);
    let commands = kafka.collect(&service.topic("accounts")).unwrap();
    assert!(
        commands.iter().any(|it| it.header("metering-reconciled").is_some()),
        "an approval"
    );

    let mut app = service.start(current_program().0, &stored.path().join("state"));
    let expected = released_outputs("bd0ac24a/reconciled-outputs.txt");
    assert_extends(&log_time::finish(&service, &mut app), &expected);
    assert!(
        restored_records(&mut app) > 0,
        "the state from before the restore was used"
    );
}

/// Kills the release while it works through a backlog, and compares the current code's output with an uninterrupted run.
pub(super) fn upgrade_under_load(from: Release, program: &Path) {
    let (kafka, input) = (&Kafka::start(broker_options()).unwrap(), log_time::input(60));
    let start = |id, state: &TempDir| {
        let service = Service { kafka, id };
        service.create_topics();
        produce(&service, &input);
        if from >= Release::V0_2_0 {
            log_time::stamp_later_input(&service);
        }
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
        let (program, _) = from.successor();
        let mut app = service.start(program, if keeps_state { &old_state } else { &empty_state }.path());
        assert_extends(&log_time::finish(&service, &mut app), &expected);
    }
}
