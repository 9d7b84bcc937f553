//! The command line of the example.

use std::io::Write as _;
use std::path::Path;
use std::time::UNIX_EPOCH;

use anyhow::Context as _;
use streams_app::prelude::*;
use streams_app::{Event, Extension as _};
use streams_billing::Billing;
use streams_metering::Time;

use crate::offline::Report;
use crate::{Input, file, sample};

/// Bills LLM usage: two months of sample data, a file (--events), or the topics `usage` and `accounts` (--bootstrap).
///
/// --events FILE reads CloudEvents in JSON Lines, or CSV with a header, and bills each customer on a pay-as-you-go plan. For your
/// own plans, pass --events accounts=FILE --events usage=FILE. The exit code is 1 if a record is rejected.
#[derive(clap::Parser)]
#[command(version)]
#[cfg_attr(feature = "kafka", command(mut_arg("database", |flag| flag.env("DATABASE_URL"))))]
struct Args {
    /// The start of all topic names
    #[arg(long, default_value = "", conflicts_with = "events")]
    prefix: String,
    #[cfg(feature = "demo")]
    #[command(flatten)]
    demo: crate::demo::Args,
    #[command(flatten)]
    app: streams_app::AppArgs,
    #[command(flatten)]
    billing: Billing,
}

/// Runs the program.
#[must_use]
pub fn main() -> ExitCode {
    let args: Args = streams_app::parse();
    #[cfg(feature = "demo")]
    if args.demo.is_chosen {
        return streams_app::exit_code(args.demo.run());
    }
    let app = App::new("saas-billing", crate::topology(&args.prefix));
    let app = app.defaults(|config| config.processing_order(ProcessingOrder::LogTime));
    #[cfg(feature = "kafka")]
    let app = app.listen(([127, 0, 0, 1], 8080));
    let is_sample = !args.app.selects_input();
    let names_topic = |argument: &str| argument.trim_start_matches("--events=").starts_with("usage=");
    let names_topics = std::env::args_os().any(|argument| names_topic(&argument.to_string_lossy()));
    let (app, billing) = match is_sample || names_topics {
        true => (app, args.billing),
        false => (app.read_events(read), args.billing.closing()),
    };
    billing.apply(in_memory(app, is_sample)).args(args.app).run()
}

fn in_memory(app: App, is_sample: bool) -> App {
    let app = app.sample(|| Ok(sample::records(2, 60).into_iter().map(event).collect()));
    app.report(move |driver| {
        let report = Report::read(driver)?;
        write!(std::io::stdout(), "{report}")?;
        match report.rejects.len() + report.conflicts.len() {
            unbilled @ 1.. if !is_sample => Err(format!("{unbilled} record(s) were not billed").into()),
            _ => Ok(()),
        }
    })
}

pub(crate) fn now() -> anyhow::Result<Time> {
    Ok(Time(UNIX_EPOCH.elapsed()?.as_millis().try_into()?))
}

fn read(path: &Path) -> Result<Vec<Event>, BoxError> {
    let now = now()?;
    let name = path.display().to_string();
    let read = || file::parse(&name, &examples_input::read(path)?, now);
    let events = read().with_context(|| format!("cannot read {name}"))?.into_iter();
    let with_origin = |(input, line): (Input, Option<usize>)| {
        let mut event = event(input);
        event.origin = line.map(|line| format!("{name}, line {line}"));
        event
    };
    Ok(events.map(with_origin).collect())
}

fn event(input: Input) -> Event {
    Event::new(input.topic, input.key, input.json).at(input.timestamp_ms)
}
