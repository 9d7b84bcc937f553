//! Runs `streams` with given arguments, for `streams-app` and for tests.
//!
//! **This module is internal, and may change in any release.**

use std::ffi::OsString;
use std::process::ExitCode;

use streams_dsl::{StreamsConfig, Topology};

use crate::application::Application;
use crate::report::Console;
use crate::{WORD, run};

/// Runs the `streams` command with these arguments, the first of which is the binary's name.
pub fn main_with(arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    run(arguments.into_iter().collect(), None, &mut Console::Process).into()
}

/// Like [`commands`](crate::commands), but with these arguments instead of the process's. Omit the binary's name.
#[must_use]
pub fn commands_with(
    arguments: impl IntoIterator<Item = OsString>,
    config: &StreamsConfig,
    topology: &Topology,
) -> Option<ExitCode> {
    let arguments: Vec<OsString> = arguments.into_iter().collect();
    let is_meant = arguments.first().is_some_and(|first| first == WORD);
    is_meant.then(|| {
        let application = Application::new(config.clone(), topology.clone());
        run(arguments, Some(application), &mut Console::Process).into()
    })
}
