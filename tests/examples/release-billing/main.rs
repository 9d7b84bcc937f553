//! The billing service that `cargo xtask` builds against c7a3ad34 and the later releases (docs/compatibility.md).
//!
//! - `release-billing write-fixtures DIRECTORY` writes the files that the compatibility tests read. It times out if the
//!   tasks happen to leave no pack unprocessed; run it again then.
//! - `release-billing write-import DIRECTORY` writes the fixture of an import.
//! - `release-billing write-recovery DIRECTORY` writes the first fixture with compact rows and a savepoint, and then the
//!   fixture of a reconciled restore.
//! - `release-billing write-edition DIRECTORY` writes the first fixture with and without the edition of 0.1.5.
//! - `release-billing write-stamped DIRECTORY` writes the first fixture on topics with `LogAppendTime`, as 0.2.0 requires.
//! - With any other arguments, it runs as an `App`.
//!
//! It must use only the API of c7a3ad34.
#![allow(clippy::unwrap_used, clippy::panic)]

#[path = "../release-metering/fixtures.rs"]
mod fixtures;
mod imported;
mod log_time;
mod recovery;
#[path = "../release-metering/service.rs"]
mod service;

use std::path::Path;
use std::process::ExitCode;

use streams_testkit::ChildApp;

use service::{FEBRUARY, time_ms};

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    match &args[..] {
        [command, directory] if command == "write-fixtures" => fixture().write(Path::new(directory)),
        [command, directory] if command == "write-recovery" => recovery::write(fixture(), Path::new(directory)),
        [command, directory] if command == "write-edition" => write_with_and_without_edition(Path::new(directory)),
        [command, directory] if command == "write-stamped" => write_stamped(Path::new(directory)),
        [command, directory] if command == "write-import" => {
            imported::write(ChildApp::new(std::env::current_exe().unwrap()), Path::new(directory));
        }
        _ => return log_time::app(std::convert::identity).run(),
    }
    ExitCode::SUCCESS
}

fn write_with_and_without_edition(directory: &Path) {
    for (name, edition) in [("billing", "2027"), ("plain-billing", "")] {
        let mut fixture = fixture();
        fixture.name = name;
        fixture.program = fixture.program.env("STREAMS_EDITION", edition);
        fixture.is_ready = log_time::has_waiting_correction;
        fixture.write(directory);
    }
}

fn write_stamped(directory: &Path) {
    let mut fixture = fixture();
    // From 0.2.0, the ledger lists duplicates. The others arrive after the kill.
    let sent_ms = time_ms(FEBRUARY + 10, 0);
    for again_ms in [0, 1_000] {
        fixture
            .input
            .push(log_time::usage("retried", sent_ms, sent_ms + again_ms, 2));
    }
    fixture.input.sort_by_key(|input| input.time_ms);
    fixture.prepare = log_time::stamp_later_input;
    fixture.is_ready = log_time::has_waiting_correction;
    fixture.write(directory);
}

fn fixture() -> fixtures::Fixture {
    fixtures::Fixture {
        name: "billing",
        program: log_time::with_cutover(ChildApp::new(std::env::current_exe().unwrap())),
        input: log_time::input(fixtures::CUSTOMERS),
        prepare: |_| {},
        is_ready: |service| Ok(log_time::has_waiting_correction(service)? && log_time::has_waiting_packs(service)?),
        finish: log_time::finish,
    }
}
