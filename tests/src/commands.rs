//! Provides the `streams` command in a test's shell, as a script that runs the test binary.

use std::process::ExitCode;

use streams_testkit::is_child_of_test;

/// The text of a script that is `streams`. `child` is the name of a test of this binary that returns [`run`].
///
/// # Panics
/// If the test binary cannot be found.
#[must_use]
pub fn script(child: &str) -> String {
    let tests = std::env::current_exe().unwrap_or_else(|error| panic!("{error}"));
    format!(
        "#!/bin/sh\nSTREAMS_ARGUMENTS=$(printf '%s\\n' streams \"$@\") STREAMS_TESTKIT_CHILD={child} \\\n\
         exec '{}' --exact {child} --include-ignored --nocapture\n",
        tests.display()
    )
}

/// Runs the command that the script was called with. As an ordinary test it does nothing.
///
/// # Panics
/// When the script did not call it.
pub fn run(child: &str) -> ExitCode {
    if !is_child_of_test(child) {
        return ExitCode::SUCCESS;
    }
    let arguments = std::env::var("STREAMS_ARGUMENTS").unwrap_or_else(|error| panic!("{error}"));
    streams_cli::internal::main_with(arguments.lines().map(Into::into))
}
