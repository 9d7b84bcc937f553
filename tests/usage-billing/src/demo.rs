//! `--demo`: bills real departures on a broker, with one SIGKILL in the middle, and checks every cent.

use std::io::{IsTerminal as _, Write as _};
use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use streams_testkit::{ChildApp, Error, Exit, Kafka};

use crate::data::DataDir;
use crate::feed::Feed;
use crate::plain;
use crate::report::{Results, verdict};
use crate::statistics::field;
use crate::topics::Names;

/// How long one of the two processes may run.
const CHILD_LIMIT: Duration = Duration::from_secs(600);
const SLICE: Duration = Duration::from_millis(100);
/// The number of invoices that fit on a screen of 24 lines, with the rest of the summary.
const SHOWN_INVOICES: usize = 16;

/// Runs the demo and prints its summary.
///
/// # Errors
/// Fails if a step fails, or any total or dead letter is wrong.
#[allow(clippy::disallowed_methods, reason = "the summary reports how long the demo took")]
pub fn run(kafka: &Kafka, prefix: &str, data: &DataDir) -> Result<()> {
    let (started, bar) = (Instant::now(), Bar::start("writing the departures to Kafka"));
    let names = Names::with_prefix(prefix);
    let (feed, expected) = (Feed::read(data, |_| true)?, plain::compute(data, |_| true)?);
    names.create(kafka)?;
    feed.write_tables(kafka, &names)?;
    feed.write_departures(kafka, &names)?;
    drop(bar);

    let state = tempfile::tempdir()?;
    let billing = Billing {
        bootstrap: kafka.bootstrap().to_owned(),
        prefix: prefix.to_owned(),
        state_dir: state.path().join("state"),
        total: feed.departures.len(),
    };
    let half = billing.total / 2;
    billing.run("billing", &["--kill-after", &half.to_string()], 0, Exit::Signal(9))?;
    let lines = billing.run("resuming after SIGKILL", &[], half, Exit::Code(0))?;
    let done = lines.iter().find(|line| line.starts_with("DONE"));
    let done = done.context("the restarted process printed no statistics")?;
    let results = Results::read(kafka, &names)?;

    let number = |name| field(done, name).unwrap_or_default();
    let (departures, seconds) = (number("departures"), number("seconds"));
    println!("{}", shortened(&results.invoice_table()));
    println!(
        "SIGKILL after {half} departures; resumed in {:.1} s with {} changelog records read,\n\
         then billed {departures} in {seconds:.1} s ({:.0} per second). {:.0} s in all, {} cancelled.",
        number("first_after"),
        number("restored"),
        departures / seconds.max(0.001),
        started.elapsed().as_secs_f64(),
        results.cancelled,
    );
    verdict(&results, &expected, &feed)?;
    println!("Next: \"Start a project\" in README.md");
    Ok(())
}

/// Returns the table with its header, at most `SHOWN_INVOICES` rows and its total.
fn shortened(table: &str) -> String {
    let mut lines: Vec<String> = table.lines().map(str::to_owned).collect();
    let total = lines.len().saturating_sub(1);
    if total > SHOWN_INVOICES + 1 {
        lines.splice(SHOWN_INVOICES..total, [format!("({} more)", total - SHOWN_INVOICES)]);
    }
    lines.join("\n")
}

/// A progress bar on standard error, erased when it is dropped. Without a terminal, it is one line per step.
#[derive(Debug)]
pub struct Bar {
    step: &'static str,
    is_terminal: bool,
}

impl Bar {
    /// Shows an empty bar for `step`.
    #[must_use]
    pub fn start(step: &'static str) -> Self {
        let is_terminal = std::io::stderr().is_terminal();
        if !is_terminal {
            let _ = writeln!(std::io::stderr(), "{step}");
        }
        let bar = Bar { step, is_terminal };
        bar.show(0, 1);
        bar
    }

    fn show(&self, done: usize, total: usize) {
        let filled = "#".repeat(30 * done.min(total) / total.max(1));
        self.replace_line(&format!("[{filled:<30}] {}", self.step));
    }

    fn replace_line(&self, text: &str) {
        if self.is_terminal {
            let _ = write!(std::io::stderr(), "\r{text}\x1b[K");
        }
    }
}

impl Drop for Bar {
    fn drop(&mut self) {
        self.replace_line("");
    }
}

struct Billing {
    bootstrap: String,
    prefix: String,
    state_dir: PathBuf,
    /// The number of departures in the input.
    total: usize,
}

impl Billing {
    /// Runs this program as a child process that must end with `expected`, and returns its output. The progress bar
    /// starts at `before` departures.
    fn run(&self, step: &'static str, args: &[&str], before: usize, expected: Exit) -> Result<Vec<String>> {
        let app = ChildApp::new(std::env::current_exe()?)
            .args(["--fed", "--prefix", self.prefix.as_str(), "--state-dir"])
            .arg(self.state_dir.as_os_str())
            .args(args.iter().copied())
            .env("KAFKA_BOOTSTRAP", &self.bootstrap);
        let (mut running, bar) = (app.start()?, Bar::start(step));
        let taken = |line: &String| line.strip_prefix("PROGRESS ")?.split(' ').next()?.parse::<usize>().ok();
        for _ in 0..CHILD_LIMIT.as_millis() / SLICE.as_millis() {
            let taken = running.lines().iter().rev().find_map(taken);
            bar.show(before + taken.unwrap_or(0), self.total);
            match running.wait(SLICE) {
                Ok(exit) if exit == expected => return Ok(running.lines()),
                Ok(exit) => {
                    let last = running.lines().pop().unwrap_or_default();
                    bail!("the billing process ended with {exit} instead of {expected}: {last}")
                }
                Err(Error::Timeout { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        bail!("the billing process did not end within {} s", CHILD_LIMIT.as_secs())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shortened_table_keeps_header_and_total_and_counts_omissions() {
        let table = |rows: usize| format!("header\n{}all", "row\n".repeat(rows));
        assert_eq!(shortened(&table(16)), table(16));
        assert_eq!(shortened(&table(17)), table(15).replace("all", "(2 more)\nall"));
    }
}
