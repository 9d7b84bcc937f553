//! The current code recognizes and bills the history that commit 92ef3085 has imported.

use clap::{Args as _, CommandFactory as _, FromArgMatches as _};
use streams_app::{AppArgs, Extension as _};
use streams_billing::Billing;
use streams_testkit::{ChildApp, is_child_of_test};

use super::billing::{current_program, start_stored_broker};
use super::metering::{assert_extends, released_outputs};
use super::service::{FIXTURE_ID, LIMIT, Service};
use super::{log_time, unpack_file};

const CHILD: &str = "compatibility::import::current_import";

#[test]
#[ignore = "run by a_released_import_is_recognized_and_billed"]
fn current_import() {
    if is_child_of_test(CHILD) {
        let matches =
            Billing::augment_args(AppArgs::command()).get_matches_from(["billing", "import", "history.jsonl"]);
        let app = Billing::from_arg_matches(&matches).unwrap().apply(log_time::app());
        app.args(AppArgs::default()).try_run().unwrap();
    }
}

#[test]
fn a_released_import_is_recognized_and_billed() {
    let stored = unpack_file("92ef3085/import.tar.gz");
    let (kafka, state_dir) = (start_stored_broker(&stored), stored.path().join("state"));
    let service = Service {
        kafka: &kafka,
        id: FIXTURE_ID,
    };
    let read = |name| std::fs::read_to_string(stored.path().join(name)).unwrap();
    let input = || ["usage", "accounts"].map(|name| kafka.collect(&service.topic(name)).unwrap());
    let lines = read("history.jsonl").lines().count();
    assert_eq!(input().concat().len(), lines);
    let [usage, commands] = input();
    assert!(
        usage
            .iter()
            .chain(&commands)
            .all(|it| it.header("metering-import").is_some())
    );
    assert!(commands.iter().any(|it| it.header("metering-written").is_some()));

    let import = ChildApp::this_test(CHILD).unwrap().current_dir(stored.path());
    let mut import = service.start(import, &state_dir);
    assert!(import.wait(LIMIT).unwrap().is_success(), "{:#?}", import.lines());
    let reports = import.lines().join("\n");
    assert_eq!(reports.matches("wrote 0 record(s)").count(), 2, "{reports}");
    assert!(reports.contains(&read("cutover")), "{reports}");

    let (program, _) = current_program();
    let mut app = service.start(program, &state_dir);
    let expected = released_outputs("92ef3085/import-outputs.txt");
    assert_extends(&log_time::finish(&service, &mut app), &expected);
    assert_eq!(input().concat().len(), lines);
}
