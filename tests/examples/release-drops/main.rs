//! The applications with the formats of 0.1.5, which `cargo xtask` builds against commit 4ab159bd (docs/compatibility.md).
//!
//! - `release-drops write-fixtures DIRECTORY` writes the files that the compatibility tests read.
//! - With any other arguments, it runs the application that `STREAMS_APPLICATION_ID` names.
//!
//! It must use only the API of that commit.
#![allow(clippy::unwrap_used, clippy::panic)]

#[allow(dead_code, reason = "only its helpers are used, not the metering service")]
#[path = "../release-metering/fixtures.rs"]
mod fixtures;
#[allow(dead_code, reason = "only the tests rename the stores")]
mod program;
#[allow(dead_code, reason = "only its helpers are used, not the metering service")]
#[path = "../release-metering/service.rs"]
mod service;

use std::path::Path;
use std::process::ExitCode;

use streams_core::murmur2::partition_for_key;
use streams_testkit::{ChildApp, Kafka, NewRecord, RunningApp};

use fixtures::{archive, wait_for_empty_group, write_outputs};
use program::{CUSTOMERS, IN_ARRIVAL_ORDER, StoreNames, WITH_EDITION, WITH_UNUSABLE_NAMES, WITHOUT_EDITION};
use service::{PARTITIONS, Service, broker_options, time_ms};

const IDS: [&str; 4] = [WITH_EDITION, WITHOUT_EDITION, IN_ARRIVAL_ORDER, WITH_UNUSABLE_NAMES];

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    if let [command, directory] = &args[..]
        && command == "write-fixtures"
    {
        write_fixtures(Path::new(directory));
        return ExitCode::SUCCESS;
    }
    let id = std::env::var("STREAMS_APPLICATION_ID").unwrap();
    if id == IN_ARRIVAL_ORDER {
        program::run_embedded(&id);
    }
    program::app(&id, StoreNames::Unusable).run()
}

/// Kills each application with open windows and waiting input. Then writes their data, and the output of the release when it
/// continues from them.
fn write_fixtures(directory: &Path) {
    let work = tempfile::tempdir().unwrap();
    let state_dir = work.path().join("state");
    let mut kafka = Kafka::start(broker_options().data_dir(work.path().join("broker"))).unwrap();
    for id in IDS {
        let service = Service { kafka: &kafka, id };
        for name in ["usage", "prices", "results"] {
            kafka.create_topic(&service.topic(name), PARTITIONS, &[]).unwrap();
        }
        // The second price is from the future. In arrival order, the usage must not overtake either.
        send(&service, "prices", [(0, 3), (0, 505)]);
        let mut app = start(&service, &state_dir);
        program::wait_for_input(&service, &mut app);
        send(&service, "usage", (0..=200).step_by(10).map(|minute| (minute, minute)));
        send(&service, "usage", [(5, -7)]);
        program::wait_for_input(&service, &mut app);
        app.kill().unwrap();
        wait_for_empty_group(&service);

        // A late record for a window that has closed, and a duplicate.
        send(&service, "usage", [(6, -11), (205, 190)]);
        send(
            &service,
            "usage",
            (210..=400).step_by(10).map(|minute| (minute, minute)),
        );
        // In arrival order, only a record that reaches the stream join closes its windows.
        send(&service, "usage", [(1_020, 1_020)]);
    }

    let file = directory.join("drops.tar.gz");
    archive(&mut kafka, work.path(), &["state", "broker/data"], &file);
    for id in IDS {
        let service = Service { kafka: &kafka, id };
        let outputs = program::finish(&service, &mut start(&service, &state_dir));
        write_outputs(&outputs, &directory.join(format!("drops-{id}-outputs.txt")));
    }
}

fn start(service: &Service<'_>, state_dir: &Path) -> RunningApp {
    let edition = if service.id == WITH_EDITION { "2027" } else { "" };
    let program = ChildApp::new(std::env::current_exe().unwrap());
    service.start(program.env("STREAMS_EDITION", edition), state_dir)
}

/// Sends each minute and value for every customer.
fn send(service: &Service<'_>, name: &str, values: impl IntoIterator<Item = (i64, i64)>) {
    let mut records = Vec::new();
    for (minute, value) in values {
        for number in 0..CUSTOMERS {
            let customer = format!("c{number}");
            let partition = partition_for_key(customer.as_bytes(), PARTITIONS);
            let record = NewRecord::new(customer, value.to_be_bytes());
            records.push(record.at(time_ms(0, minute)).partition(partition));
        }
    }
    service.kafka.produce(&service.topic(name), records).unwrap();
}
