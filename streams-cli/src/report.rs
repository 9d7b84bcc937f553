//! A command's result: human-readable text, a JSON document and an exit code.

use std::fmt::Display;
use std::io::{self, Write};

use serde::Serialize;
use serde_json::{Value, json};
use streams_core::progress_bar::ProgressBar;
use streams_core::text::{Printable, is_printable_ascii};

/// The output format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Output {
    /// Human-readable text and tables
    #[default]
    Text,
    /// A single JSON document
    Json,
}

/// The result of a command.
pub(crate) struct Report {
    pub(crate) text: String,
    pub(crate) json: Value,
    /// `false` if a finding needs attention.
    pub(crate) is_fine: bool,
}

impl Report {
    /// Creates a report whose JSON output is the value itself.
    pub(crate) fn of(report: &impl Serialize, text: String, is_fine: bool) -> Result<Self, Failure> {
        let json = serde_json::to_value(report).map_err(Failure::of)?;
        Ok(Report { text, json, is_fine })
    }
}

/// The reason a command failed.
#[derive(Debug)]
pub(crate) struct Failure {
    message: String,
}

impl From<Failure> for streams_dsl::BoxError {
    fn from(failure: Failure) -> Self {
        failure.message.into()
    }
}

impl Failure {
    /// Creates a failure from an error whose message includes the remedy.
    pub(crate) fn of(error: impl Display) -> Self {
        let message = error.to_string();
        Self { message }
    }
}

/// Where a command prints.
pub(crate) enum Console {
    /// This process's standard output and standard error.
    Process,
    /// Captured for the caller.
    Kept(Printed),
}

/// The captured output of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Printed {
    /// 0 = success, 1 = a finding needs attention, 2 = invalid usage, or the command failed.
    pub exit_code: u8,
    /// Standard output.
    pub out: String,
    /// Standard error.
    pub err: String,
}

impl Console {
    pub(crate) fn out(&mut self, text: impl Display) {
        // The reader may have closed the pipe, as in `streams lag … | head`.
        drop(self.try_out(text));
    }

    fn try_out(&mut self, text: impl Display) -> io::Result<()> {
        let text = printable_lines(text);
        match self {
            Console::Process => return writeln!(io::stdout().lock(), "{text}"),
            Console::Kept(printed) => printed.out.extend([&*text, "\n"]),
        }
        Ok(())
    }

    /// Returns a writer for a long output. It must end with a line feed, and be flushed.
    pub(crate) fn lines(&mut self) -> Lines<'_> {
        Lines {
            console: self,
            pending: Vec::new(),
        }
    }

    pub(crate) fn err(&mut self, text: impl Display) {
        let text = printable_lines(text);
        match self {
            Console::Process => drop(writeln!(io::stderr().lock(), "{text}")),
            Console::Kept(printed) => printed.err.push_str(&format!("{text}\n")),
        }
    }

    /// Returns a function that shows how many of a step's items are done, on this process's standard error.
    pub(crate) fn progress(&self, step: &str) -> impl FnMut(u64, u64) + use<> {
        let mut bar = matches!(self, Console::Process).then(|| ProgressBar::new(step));
        move |done, total| {
            if let Some(bar) = &mut bar {
                bar.set(done, total);
            }
        }
    }

    /// Prints a result and returns the exit code.
    pub(crate) fn print_result(&mut self, answer: Result<Report, Failure>, output: Output) -> u8 {
        match (answer, output) {
            (Ok(report), _) => {
                match output {
                    // The command has printed its result already.
                    Output::Text if report.text.is_empty() => {}
                    Output::Json if report.json.is_null() => {}
                    Output::Text => self.out(report.text.trim_end()),
                    Output::Json => self.out(format_args!("{:#}", report.json)),
                }
                u8::from(!report.is_fine)
            }
            (Err(failure), Output::Text) => {
                self.err(failure.message);
                FAILED
            }
            (Err(failure), Output::Json) => {
                self.out(format_args!("{:#}", json!({ "error": failure.message })));
                FAILED
            }
        }
    }
}

/// Prints to standard output in blocks of whole lines.
pub(crate) struct Lines<'a> {
    console: &'a mut Console,
    pending: Vec<u8>,
}

impl Write for Lines<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        const BLOCK_BYTES: usize = 64 << 10;
        self.pending.extend_from_slice(bytes);
        if self.pending.len() >= BLOCK_BYTES {
            self.flush()?;
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        if let Some(lines) = self.pending.strip_suffix(b"\n") {
            self.console.try_out(str::from_utf8(lines).map_err(io::Error::other)?)?;
            self.pending.clear();
        }
        Ok(())
    }
}

/// Escapes all control characters except line feeds and tabs. JSON keeps its meaning.
fn printable_lines(text: impl Display) -> String {
    let text = text.to_string();
    let mut escaped = String::with_capacity(text.len());
    for line in text.split('\n') {
        if is_printable_ascii(line) {
            escaped.push_str(line);
        } else {
            let cells = Vec::from_iter(line.split('\t').map(|cell| Printable(cell).to_string()));
            escaped.push_str(&cells.join("\t"));
        }
        escaped.push('\n');
    }
    escaped.pop();
    escaped
}

/// The exit code of a failed command.
pub(crate) const FAILED: u8 = 2;
