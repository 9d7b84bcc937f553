//! The application with the DSL's formats of 0.2.0, which `cargo xtask` builds against commit b2e8039a (docs/compatibility.md).
//!
//! - `release-revisions write-fixtures DIRECTORY` writes the files that the compatibility tests read.
//! - With any other arguments, it runs as an `App`.
//!
//! It must use only the API of that commit.
#![allow(clippy::unwrap_used, clippy::panic)]

#[allow(dead_code, reason = "only its helpers are used, not the metering service")]
#[path = "../release-metering/fixtures.rs"]
mod fixtures;
mod program;
#[allow(dead_code, reason = "only its helpers are used, not the metering service")]
#[path = "../release-metering/service.rs"]
mod service;

use std::ops::RangeInclusive;
use std::path::Path;
use std::process::ExitCode;

use streams_testkit::{ChildApp, Kafka};

use fixtures::{archive, run_command, wait_for_empty_group, write_outputs};
use program::{Code, ID, send};
use service::{PARTITIONS, Service, broker_options};

const IS_FIXED: &str = "IS_FIXED";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    match &args[..] {
        [command, directory] if command == "write-fixtures" => write_fixtures(Path::new(directory)),
        _ if std::env::var_os(IS_FIXED).is_some() => return program::app(Code::Fixed).run(),
        _ => return program::app(Code::Faulty).run(),
    }
    ExitCode::SUCCESS
}

/// Kills the application while it owes revisions and has rows that will expire. Then writes its data, a savepoint, and the output
/// of the release when it continues from them.
fn write_fixtures(directory: &Path) {
    let work = tempfile::tempdir().unwrap();
    let state_dir = work.path().join("state");
    let mut kafka = Kafka::start(broker_options().data_dir(work.path().join("broker"))).unwrap();
    let program = ChildApp::new(std::env::current_exe().unwrap());
    let program = program.env("SAVEPOINT_LOCATION", work.path().join("savepoints"));
    let service = Service { kafka: &kafka, id: ID };
    for name in ["usage", "prices", "results", "dead-letters"] {
        kafka.create_topic(&service.topic(name), PARTITIONS, &[]).unwrap();
    }

    send(&service, "prices", [(0, 3), (115, 5)]);
    send_in_time(&service, 0..=100);
    send(&service, "usage", [(30, 1_000)]);
    send_in_time(&service, 110..=200);
    // No later record makes these revisions due. The second moves its hour to the new price.
    send(&service, "usage", [(20, 2_000), (118, 4_000)]);
    let mut app = service.start(program.clone(), &state_dir);
    program::wait_for_input(&service, &mut app);
    app.kill().unwrap();
    wait_for_empty_group(&service);
    run_command(&service, &program, &state_dir, "streams savepoint create");

    send_in_time(&service, 210..=300);
    // A duplicate of a login, which is late for its hour.
    send(&service, "usage", [(150, 150)]);
    send_in_time(&service, 310..=400);
    let contents = ["state", "savepoints", "broker/data"];
    archive(&mut kafka, work.path(), &contents, &directory.join("revisions.tar.gz"));

    let service = Service { kafka: &kafka, id: ID };
    let mut app = service.start(program.env(IS_FIXED, "true"), &state_dir);
    let outputs = program::finish(&service, &mut app);
    write_outputs(&outputs, &directory.join("revisions-outputs.txt"));
}

/// Sends a record every ten minutes. Its units are its minute.
fn send_in_time(service: &Service<'_>, minutes: RangeInclusive<i64>) {
    send(service, "usage", minutes.step_by(10).map(|minute| (minute, minute)));
}
