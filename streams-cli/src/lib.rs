//! The command line of Kafka Streams for Rust, available as the `streams` binary or embedded in an application.
//!
//! Embedding takes one call, and gives the commands access to the application's settings and topology:
//!
//! ```no_run
//! use std::process::ExitCode;
//! use streams_dsl::prelude::*;
//!
//! fn topology() -> Result<Topology, TopologyError> {
//!     let builder = StreamsBuilder::new();
//!     builder.stream::<String, i64>("clicks").group_by_key().count("clicks-by-user");
//!     builder.build()
//! }
//!
//! fn main() -> ExitCode {
//!     let config = StreamsConfig::new("clicks", "localhost:9092");
//!     let topology = topology().expect("it is built by a test");
//!     // `clicks streams lag`
//!     if let Some(exit) = streams_cli::commands(&config, &topology) {
//!         return exit;
//!     }
//!     // … the application
//!     # ExitCode::SUCCESS
//! }
//! ```
//!
//! Exit codes: 0 = success; 1 = a finding needs attention; 2 = invalid usage, or the command failed. `--output json`
//! prints one JSON document. The guide has a chapter about the commands.
#![forbid(unsafe_code)]

mod application;
mod commands;
mod decode;
mod format;
pub mod internal;
mod report;
mod stored;
mod table;
mod time;

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser as _;
use streams_dsl::{StreamsConfig, Topology};

use application::Application;
use commands::Cli;
use report::{Console, FAILED};

pub use report::Printed;

/// The argument that introduces a command in an application's own binary.
const WORD: &str = "streams";

/// Runs the `streams` command with this process's arguments.
pub fn main() -> ExitCode {
    internal::main_with(std::env::args_os())
}

/// Runs the command that follows `streams` in this process's arguments, for this application. Returns `None` if there
/// is no such argument, in which case the application should start normally.
#[must_use]
pub fn commands(config: &StreamsConfig, topology: &Topology) -> Option<ExitCode> {
    internal::commands_with(std::env::args_os().skip(1), config, topology)
}

/// Runs a command and returns its output, for tests and for applications that display it elsewhere. The arguments omit
/// the binary's name. `application` is the application that embeds the command, if any.
///
/// ```
/// let printed = streams_cli::ask(["lag", "--bootstrap", "localhost:9092"], None);
/// assert_eq!(printed.exit_code, 2);
/// assert!(printed.err.contains("--application-id is missing"), "{}", printed.err);
/// ```
#[must_use]
pub fn ask<'a>(
    arguments: impl IntoIterator<Item = &'a str>,
    application: Option<(&StreamsConfig, &Topology)>,
) -> Printed {
    let arguments = [WORD].into_iter().chain(arguments).map(OsString::from).collect();
    let application = application.map(|(config, topology)| Application::new(config.clone(), topology.clone()));
    let mut console = Console::Kept(Printed::default());
    let exit_code = run(arguments, application, &mut console);
    match console {
        Console::Kept(printed) => Printed { exit_code, ..printed },
        Console::Process => Printed::default(),
    }
}

fn run(arguments: Vec<OsString>, application: Option<Application>, console: &mut Console) -> u8 {
    match Cli::try_parse_from(arguments) {
        Ok(cli) => cli.run(application.as_ref(), console),
        // Help and version output are not errors; clap knows which stream each belongs on.
        Err(error) => {
            let text = error.render().to_string();
            match error.use_stderr() {
                true => console.err(text.trim_end()),
                false => console.out(text.trim_end()),
            }
            u8::try_from(error.exit_code()).unwrap_or(FAILED)
        }
    }
}
