//! Exit codes, and the one-line errors that accompany them.

use std::fmt;
use std::io::Write as _;
use std::process::ExitCode;

use streams_core::text::{Abridged, Printable};
use streams_dsl::BoxError;

/// The reason for a non-zero exit code. An application that stops gracefully or finishes its input exits with 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Exit {
    /// 1: processing failed, or `--events` dropped a record.
    Failed = 1,
    /// 2: a flag, a setting, an input file or the topology is invalid. A restart will not help.
    Invalid = 2,
    /// 3: the brokers, the state directory or the HTTP port were unavailable at start-up.
    Unavailable = 3,
    /// 4: the graceful stop was cut short. Uncommitted work is repeated after the next start.
    Interrupted = 4,
}

/// The error that ended an application.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppError {
    exit: Exit,
    message: String,
}

impl AppError {
    /// Creates an error whose message is `error` and its causes, on one line.
    pub fn new(exit: Exit, error: impl Into<BoxError>) -> Self {
        let error = error.into();
        let mut message = error.to_string();
        for cause in std::iter::successors(error.source(), |cause| cause.source()) {
            let cause = cause.to_string();
            if !message.contains(&cause) {
                message = format!("{message}: {cause}");
            }
        }
        let message = one_line(&message);
        AppError { exit, message }
    }

    /// Returns the exit code.
    #[must_use]
    pub fn exit(&self) -> Exit {
        self.exit
    }

    /// Like [`new`](Self::new), but an `AppError` keeps its exit code.
    pub(crate) fn or_new(exit: Exit, error: BoxError) -> Self {
        error.downcast().map_or_else(|error| Self::new(exit, error), |own| *own)
    }

    pub(crate) fn invalid(error: impl Into<BoxError>) -> Self {
        Self::new(Exit::Invalid, error)
    }

    pub(crate) fn failed(error: impl Into<BoxError>) -> Self {
        Self::new(Exit::Failed, error)
    }

    /// Writes the error to standard error, whatever the log filter is.
    pub(crate) fn print(&self, as_json: bool) {
        let line = match as_json {
            true => serde_json::json!({
                "timestamp": jiff::Timestamp::now().to_string(),
                "level": "ERROR",
                "message": Abridged(self).to_string(),
                "exit_code": self.exit as u8,
            })
            .to_string(),
            false => format!("error: {}", Abridged(self)),
        };
        let _ = writeln!(std::io::stderr(), "{line}");
    }
}

impl fmt::Display for AppError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for AppError {}

/// Converts the result of a program to its exit code, and prints an error as one line. An [`AppError`] keeps its code;
/// other errors give 1. Use it for the modes of a program that do not run an [`App`](crate::App).
pub fn exit_code(result: Result<(), impl Into<BoxError>>) -> ExitCode {
    let Err(error) = result else { return ExitCode::SUCCESS };
    let error = AppError::or_new(Exit::Failed, error.into());
    error.print(false);
    ExitCode::from(error.exit as u8)
}

/// Joins the lines of `text` and escapes its control characters, which may come from records.
pub(crate) fn one_line(text: &str) -> String {
    let mut joined = String::new();
    for line in text.lines().map(str::trim).filter(|line| !line.is_empty()) {
        if !joined.is_empty() {
            joined.push_str(if joined.ends_with([':', '?', '.']) { " " } else { "; " });
        }
        joined.push_str(&Printable(line).to_string());
    }
    joined
}
