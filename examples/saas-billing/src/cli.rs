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
/// own plans, add --events accounts=FILE, with one command on each line. The exit code is 1 if a record is not billed.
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
pub fn main() -> ExitCode {
    let args: Args = streams_app::parse();
    #[cfg(feature = "demo")]
    if args.demo.is_chosen {
        return streams_app::exit_code(args.demo.run());
    }
    if std::env::args_os().len() == 1 && !args.app.selects_input() {
        let story = now().and_then(crate::story::describe);
        return streams_app::exit_code(story.and_then(|story| Ok(write!(std::io::stdout(), "{story}")?)));
    }
    let app = App::new("saas-billing", crate::topology(&args.prefix));
    #[cfg(feature = "kafka")]
    let app = app.listen(([127, 0, 0, 1], 8080));
    let is_sample = !args.app.selects_input();
    let files =
        Vec::from_iter(std::env::args_os().map(|it| it.to_string_lossy().trim_start_matches("--events=").to_owned()));
    let is_csv = |name: &str| [".csv", ".tsv"].iter().any(|end| name.to_lowercase().ends_with(end));
    // The reader of `App` needs little memory, but does not know CSV.
    let has_json_usage = files
        .iter()
        .any(|file| file.starts_with(&format!("{}usage=", args.prefix)) && !is_csv(file));
    let has_plans = files.iter().any(|file| file.starts_with("accounts="));
    let (app, billing) = match is_sample || has_json_usage {
        true => (app, args.billing),
        false => (
            app.read_events(move |path| read(path, has_plans)),
            args.billing.closing(),
        ),
    };
    billing.apply(in_memory(app)).args(args.app).run()
}

fn in_memory(app: App) -> App {
    let app = app.sample(|| Ok(sample::records(2, 60).into_iter().map(event).collect()));
    app.report(|driver| Ok(write!(std::io::stdout(), "{}", Report::read(driver)?)?))
}

pub(crate) fn now() -> anyhow::Result<Time> {
    Ok(Time(UNIX_EPOCH.elapsed()?.as_millis().try_into()?))
}

/// Reads `accounts=FILE`, `usage=FILE` or a `FILE` of usage. Without the user's plans, each customer pays as they go.
fn read(argument: &Path, has_plans: bool) -> Result<Vec<Event>, BoxError> {
    let named = |prefix: &str| argument.to_str()?.strip_prefix(prefix).filter(|_| !argument.exists());
    let path = named("accounts=").or(named("usage=")).map_or(argument, Path::new);
    let (now, name) = (now()?, path.display().to_string());
    let read = || match named("accounts=") {
        Some(_) => file::parse_commands(&examples_input::read(path)?, now),
        None => {
            let mut inputs = file::parse(&name, &examples_input::read(path)?, now)?;
            inputs.retain(|(input, _)| !has_plans || input.topic == "usage");
            Ok(inputs)
        }
    };
    let events = read().with_context(|| format!("cannot read {name}"))?.into_iter();
    let with_origin = |(input, line): (Input, Option<usize>)| {
        let mut event = event(input);
        // The records of a file have no timestamps.
        event.timestamp_ms = event.timestamp_ms.filter(|_| line.is_none());
        event.origin = line.map(|line| format!("{name}, line {line}"));
        event
    };
    Ok(events.map(with_origin).collect())
}

fn event(input: Input) -> Event {
    Event::new(input.topic, input.key, input.json).at(input.timestamp_ms)
}
