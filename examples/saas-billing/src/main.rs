//! The command line of the example.

use std::cell::RefCell;
use std::io::Write as _;
use std::path::Path;
use std::rc::Rc;
use std::time::UNIX_EPOCH;

use anyhow::Context as _;
use saas_billing::offline::Report;
use saas_billing::{Input, file, sample};
use streams_app::Event;
use streams_app::prelude::*;
use streams_metering::Time;

/// Bills LLM usage: two months of sample data, a file (--events), or the topics `usage` and `accounts` (--bootstrap).
///
/// The file has CloudEvents in JSON Lines, or is CSV with a header. The exit code is 1 if one of its records is not billed.
#[derive(clap::Parser)]
#[command(version)]
struct Args {
    /// A PostgreSQL connection string; the service copies its statements there
    #[cfg(feature = "kafka")]
    #[arg(long, env = "DATABASE_URL", hide_env_values = true)]
    database: Option<String>,
    #[command(flatten)]
    app: streams_app::AppArgs,
}

fn main() -> ExitCode {
    let args: Args = streams_app::parse();
    let app = App::new("saas-billing", saas_billing::topology(""));
    let app = in_memory(
        app.defaults(|config| config.processing_order(ProcessingOrder::LogTime)),
        &args,
    );
    #[cfg(feature = "kafka")]
    let app = saas_billing::service::on_brokers(app, args.database);
    app.args(args.app).run()
}

fn in_memory(app: App, args: &Args) -> App {
    let is_sample = !args.app.selects_input();
    let app = app.sample(|| Ok(events(sample::records(2, 60))));
    let origins = Rc::new(RefCell::new(Vec::new()));
    let collected = Rc::clone(&origins);
    let app = app.read_events(move |path| {
        let file = read(path)?;
        collected.borrow_mut().extend(file.origins);
        Ok(events(file.inputs))
    });
    app.report(move |driver| {
        let report = Report {
            origins: origins.take(),
            ..Report::read(driver)?
        };
        write!(std::io::stdout(), "{report}")?;
        match report.rejects.len() + report.conflicts.len() {
            unbilled @ 1.. if !is_sample => Err(format!("{unbilled} record(s) were not billed").into()),
            _ => Ok(()),
        }
    })
}

fn read(path: &Path) -> Result<file::UsageFile, BoxError> {
    let now = Time(UNIX_EPOCH.elapsed()?.as_millis().try_into()?);
    let name = path.display().to_string();
    let read = || file::parse(&name, &examples_input::read(path)?, now);
    Ok(read().with_context(|| format!("cannot read {name}"))?)
}

fn events(inputs: Vec<Input>) -> Vec<Event> {
    let event = |input: Input| Event::new(input.topic, input.key, input.json).at(input.timestamp_ms);
    inputs.into_iter().map(event).collect()
}
