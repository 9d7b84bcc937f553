//! The state of a release does not start until the code says when the new rules begin.

use std::process::ExitCode;

use streams_app::AppArgs;
use streams_metering::Metering;
use streams_testkit::{ChildApp, Exit, is_child_of_test};

use super::billing::start_stored_broker;
use super::service::{self, FIXTURE_ID, LIMIT, Service};
use super::{log_time, unpack_file};

const CHILD: &str = "compatibility::rules_date::current_service";

fn with_date(metering: Metering) -> Metering {
    match std::env::var("DATE").unwrap().as_str() {
        "" => metering,
        date => metering.new_rules_from(date.parse().unwrap()),
    }
}

#[test]
#[ignore = "run by assert_stops"]
fn current_service() {
    if is_child_of_test(CHILD) {
        let app = match std::env::var("PROGRAM").unwrap().as_str() {
            "billing" => log_time::app(with_date),
            _ => service::app(with_date),
        };
        let exit = app.args(AppArgs::default()).run();
        std::process::exit((0..=u8::MAX).find(|code| ExitCode::from(*code) == exit).unwrap().into());
    }
}

/// Starts the current code on a release's fixture, with each date. It must stop with the text, and emit nothing.
fn assert_stops(commit: &str, program: &str, exit_code: i32, dates: &[(&str, &str)]) {
    let stored = unpack_file(&format!("{commit}/{program}.tar.gz"));
    let kafka = &start_stored_broker(&stored);
    let service = Service { kafka, id: FIXTURE_ID };
    let before = service.outputs();
    for (date, text) in dates {
        let child = ChildApp::this_test(CHILD).unwrap().env("PROGRAM", program);
        let mut app = service.start(child.env("DATE", date), &stored.path().join("state"));
        let (exit, log) = (app.wait(LIMIT).unwrap(), app.lines().join("\n"));
        assert!(
            exit == Exit::Code(exit_code) && log.contains(text),
            "{commit} {date}: {exit:?}\n{log}"
        );
    }
    assert_eq!(service.outputs(), before);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_released_service_needs_a_date_after_its_records() {
    let dates = [
        ("", "add `.new_rules_from(\"20"),
        ("1970-01-01T00:00:00Z", "cannot begin at 1970"),
        ("2025-02-20T00:00:00Z", "cannot begin at 2025"),
    ];
    for commit in ["c7a3ad34", "4ab159bd"] {
        assert_stops(commit, "billing", 2, &dates);
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_released_pipeline_without_billing_needs_a_date() {
    let dates = [
        ("", "add `.new_rules_from(TIME)`"),
        ("2000-01-01T00:00:00Z", "cannot begin at 2000"),
    ];
    assert_stops("cc7ad39a", "metering", 1, &dates);
}
