//! The application with the DSL's formats of 0.1.4, which `cargo xtask` builds against commit bd0ac24a (docs/compatibility.md).
//!
//! - `release-operators write-fixtures DIRECTORY` writes the files that the compatibility tests read.
//! - `release-operators hours` runs the application that the crash tests upgrade.
//! - With any other arguments, it runs as an `App`.
//!
//! It must use only the API of that commit.
#![allow(clippy::unwrap_used, clippy::panic)]

#[allow(dead_code, reason = "only its helpers are used, not the metering service")]
#[path = "../release-metering/fixtures.rs"]
mod fixtures;
mod hours;
mod program;
#[allow(dead_code, reason = "only its helpers are used, not the metering service")]
#[path = "../release-metering/service.rs"]
mod service;

use std::ops::Range;
use std::path::Path;
use std::process::ExitCode;

use streams_core::murmur2::partition_for_key;
use streams_testkit::{ChildApp, Kafka, NewRecord};

use fixtures::{archive, recreate_topic, run_command, wait_for_empty_group, write_outputs};
use program::ID;
use service::{PARTITIONS, Service, broker_options, time_ms};

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    match &args[..] {
        [command, directory] if command == "write-fixtures" => write_fixtures(Path::new(directory)),
        [command] if command == "hours" => return hours::app().run(),
        _ => return program::app().run(),
    }
    ExitCode::SUCCESS
}

/// Restores a savepoint on a new input topic and runs until it is killed, so that the stored data has generations. Then writes that data, a
/// second savepoint, and the output of the release when it continues from them.
fn write_fixtures(directory: &Path) {
    let work = tempfile::tempdir().unwrap();
    let state_dir = work.path().join("state");
    let mut kafka = Kafka::start(broker_options().data_dir(work.path().join("broker"))).unwrap();
    let program = ChildApp::new(std::env::current_exe().unwrap());
    let program = program.env("SAVEPOINT_LOCATION", work.path().join("savepoints"));
    let program = program.env("STREAMS_WINDOWS_FOLLOW_OWN_INPUTS", "true");
    let program = program.env("STREAMS_STATE_COMPACT_ROWS", "true");
    let run = |service: &Service<'_>| {
        let mut app = service.start(program.clone(), &state_dir);
        program::wait_for_input(service, &mut app);
        app.kill().unwrap();
        wait_for_empty_group(service);
    };

    let service = Service { kafka: &kafka, id: ID };
    let savepoint = |words: &str| run_command(&service, &program, &state_dir, &format!("streams savepoint {words}"));
    for name in ["events", "prices", "results", "dead-letters"] {
        kafka.create_topic(&service.topic(name), PARTITIONS, &[]).unwrap();
    }
    send(&service, "prices", 0..1, |_| 3);
    send_events(&service, 1..100);
    run(&service);
    savepoint("create");
    recreate_topic(&service, "events");
    savepoint("restore --replace --new-input operators-events --copy-complete --apply");
    send_events(&service, 100..200);
    run(&service);
    savepoint("create");
    send(&service, "prices", 250..251, |_| 5);
    send_events(&service, 200..300);
    // These events, two days later, close the first day's windows.
    send_events(&service, 2_880..2_882);
    send_events(&service, 3_060..3_062);

    let contents = ["state", "savepoints", "broker/data"];
    archive(&mut kafka, work.path(), &contents, &directory.join("operators.tar.gz"));
    let service = Service { kafka: &kafka, id: ID };
    let outputs = program::finish(&service, &mut service.start(program, &state_dir));
    write_outputs(&outputs, &directory.join("operators-outputs.txt"));
}

/// Sends each minute's number, except in the last ten of every 45 minutes, which end the sessions.
fn send_events(service: &Service<'_>, minutes: Range<i64>) {
    send(service, "events", minutes.filter(|minute| minute % 45 < 35), |minute| {
        minute
    });
}

/// Sends one record per customer and minute.
fn send(service: &Service<'_>, name: &str, minutes: impl Iterator<Item = i64>, value: fn(i64) -> i64) {
    let records = minutes.flat_map(|minute| {
        (0..4).map(move |number| {
            let customer = format!("c{number}");
            let partition = partition_for_key(customer.as_bytes(), PARTITIONS);
            let record = NewRecord::new(customer, (value(minute) + number).to_be_bytes());
            record.at(time_ms(0, minute)).partition(partition)
        })
    });
    service.kafka.produce(&service.topic(name), records).unwrap();
}
