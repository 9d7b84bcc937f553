//! The metering service that `cargo xtask` builds against commit cc7ad39a (docs/compatibility.md).
//!
//! - `release-metering write-fixtures DIRECTORY` writes the files that the compatibility tests read.
//! - With any other arguments, it runs as an `App`.
//!
//! It must use only the API of that commit.
#![allow(clippy::unwrap_used, clippy::panic)]

mod fixtures;
mod service;

use std::path::Path;
use std::process::ExitCode;

use streams_testkit::ChildApp;

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    match &args[..] {
        [command, directory] if command == "write-fixtures" => {
            let fixture = fixtures::Fixture {
                name: "metering",
                program: ChildApp::new(std::env::current_exe().unwrap()),
                input: service::input(fixtures::CUSTOMERS),
                prepare: |_| {},
                is_ready: |_| Ok(true),
                finish: |service, app| service.finish(app),
            };
            fixture.write(Path::new(directory));
        }
        _ => return service::app(std::convert::identity).run(),
    }
    ExitCode::SUCCESS
}
