//! `explain`: the events on a statement's lines. It reads the customer's rows of the ledger, and the ids from the usage topic.

mod format;
mod ids;
mod instance;
mod seek;
mod source;
mod statements;

use std::fmt::Display;
use std::io::Write;

use streams_core::text::Printable;
use streams_dsl::BoxError;
use streams_metering::inspect::{self, AccountReader, ExplainedUsage, Issued, RunMode, split_id};
use streams_metering::{Line, Statement, Time};

use self::format::Format;
use self::source::Source;
use self::statements::Found;
use crate::committed::Committed;
use crate::issued::{approvals, scan_statements};
use crate::replay::{Replay, StartArgs, Watermarks, cutover};
use crate::service::Service;

/// The last part of the id with which a period that is not final is explained.
const OPEN: &str = "open";
const ID_HINT: &str =
    "an id looks like acme/2026-01-01T00:00:00.000Z/final, and ends with /open while its period is not final";

/// List the events that a statement has counted, and how they make its amounts
///
/// It asks a running instance, or else scans the changelogs. Exits with 1 if the events do not give a line's quantity.
#[derive(Clone, clap::Args)]
pub(crate) struct Args {
    /// The statement's id, such as acme/2026-01-01T00:00:00.000Z/final; end it with /open for a period that is not final
    #[arg(value_name = "STATEMENT-ID")]
    id: String,
    /// Only the lines of this meter
    #[arg(long)]
    meter: Option<String>,
    /// Only the lines with this value in their group; can be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair)]
    group: Vec<(String, String)>,
    /// The instance to ask, which gets $INSTANCE_TOKEN_READ or $INSTANCE_TOKEN [default: one that the group advertises]
    #[arg(long, value_name = "URL", value_parser = url)]
    instance: Option<String>,
    /// Recompute the events of an expired period from the input topics, as a temporary application like `verify`
    #[arg(long)]
    replay: bool,
    #[command(flatten)]
    start: StartArgs,
    /// The output format
    #[arg(long, value_enum, default_value_t)]
    format: Format,
}

fn pair(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    Ok((name.to_owned(), value.to_owned()))
}

fn url(text: &str) -> Result<String, &'static str> {
    if !text.starts_with("http://") && !text.starts_with("https://") {
        return Err("expected a URL such as https://billing-1:8080");
    }
    Ok(text.trim_end_matches('/').to_owned())
}

impl Args {
    fn replays(&self) -> bool {
        self.replay && split_id(&self.id).1 != OPEN
    }

    fn is_wanted(&self, line: &Line) -> bool {
        let has = |(name, value): &(String, String)| line.group.get(name) == Some(value);
        self.meter.as_ref().is_none_or(|meter| *meter == line.meter) && self.group.iter().all(has)
    }
}

type Explained = (Statement, Vec<ExplainedUsage>);

/// Tells the operator that the command is about to read other customers' data, which can take long.
fn announce_scan(what: &str, reason: impl Display) {
    let line = Printable(format!("Scanning {what}, because {reason}."));
    let _ = writeln!(std::io::stderr(), "{line}");
}

fn customer_of(period: &str) -> Option<&str> {
    // Both the customer and the subscription can contain slashes.
    let is_start = |rest: &str| {
        rest.split('@')
            .next()
            .is_some_and(|start| start.parse::<Time>().is_ok())
    };
    let mut splits = period
        .rmatch_indices('/')
        .filter_map(|(index, _)| period.split_at_checked(index));
    splits.find_map(|(customer, rest)| is_start(rest.get(1..)?).then_some(customer))
}

fn explain_stored(args: &Args, service: &Service<'_>) -> Result<Explained, BoxError> {
    let (period, name) = split_id(&args.id);
    let customer = customer_of(period).ok_or_else(|| format!("the id has no period; {ID_HINT}"))?;
    let tasks = Committed::read(service.config)?.tasks(&service.inspector)?;
    let mut source = Source::new(service, &service.config.application_id, customer);
    let mut rows = source.read(args)?;
    let mut reader = source.reader(&mut rows)?;
    if name == OPEN {
        return inspect::explain_open(&mut reader, period, &|line| args.is_wanted(line));
    }
    // Until a task has caught up with the topic, its statements may not be those that were issued.
    let reason = match statements::in_ledger(&mut reader, &args.id)? {
        Some(found) if tasks.is_current(customer) => return explain_issued(args, &source, &mut reader, found),
        Some(_) => "the ledger has not caught up with them since a restore or a reset",
        None if name == "draft" => {
            "the ledger keeps no drafts; until the period is final, /open gives its current bill"
        }
        None => "the ledger does not keep this one, or one that it corrects",
    };
    announce_scan("the statements", reason);
    let (found, _) = statements::in_topic(service, &args.id)?;
    explain_issued(args, &source, &mut reader, found)
}

/// Plans a replay that ends soon after the statement was `issued`.
fn plan_replay(args: &Args, service: &Service<'_>, issued: Time) -> Result<Replay, BoxError> {
    let until = Watermarks::read(service)?.highest().min(Time(issued.0 + 60_000));
    let mut replay = Replay::up_to(service, cutover(service)?, until)?;
    args.start.choose(service, &mut replay, Some(issued))?;
    replay.pipeline.run_as(RunMode::Explanation);
    // The replay must number the statements of a reconciled period as the service has.
    if let Some(approval) = approvals(&service.inspector, service.pipeline)?.remove(split_id(&args.id).0) {
        let mut approved = Issued::new(&replay.config.application_id, until, [approval.clone()]);
        scan_statements(service, &service.statements, |raw| {
            if approval.covers(&raw.id) {
                approved.add(raw.parse()?, raw.time);
            }
            Ok(())
        })?;
        replay.pipeline.compare_with(approved);
    }
    Ok(replay)
}

fn explain_replayed(args: &Args, service: &Service<'_>) -> Result<Explained, BoxError> {
    let (found, issued) = statements::in_topic(service, &args.id)?;
    let customer = found.statement.customer.clone();
    let replay = plan_replay(args, service, issued)?;
    replay.run(|_| {
        let mut source = Source::new(service, &replay.config.application_id, &customer);
        let mut rows = source.read(args)?;
        let mut reader = source.reader(&mut rows)?;
        explain_issued(args, &source, &mut reader, found)
    })
}

fn explain_issued(
    args: &Args,
    source: &Source<'_>,
    reader: &mut AccountReader<'_>,
    mut found: Found,
) -> Result<Explained, BoxError> {
    for statement in found.earlier.iter_mut().chain([&mut found.statement]) {
        if statement.detail_pages > 0 {
            statement.lines = source.lines(statement)?;
        }
    }
    let usage = reader.explain(&found.statement, &found.earlier, &|line| args.is_wanted(line))?;
    Ok((found.statement, usage))
}

/// Returns whether the events of all lines give their quantities.
pub(crate) fn run(args: &Args, service: &Service<'_>, out: &mut dyn Write) -> Result<bool, BoxError> {
    let (statement, mut usage) = if args.replays() {
        explain_replayed(args, service)?
    } else {
        explain_stored(args, service)?
    };
    let is_wanted = |line: &Line| args.is_wanted(line);
    if !statement.lines.is_empty() && !statement.lines.iter().any(is_wanted) {
        return Err("the statement has no line with this meter and group; leave out --meter and --group".into());
    }
    ids::identify(service, &mut usage)?;

    let fixed = Vec::from_iter(
        statement
            .lines
            .iter()
            .filter(|line| line.meter.is_empty() && is_wanted(line)),
    );
    args.format.write(out, &statement, &fixed, &usage)?;
    let mut err = std::io::stderr();
    let unknown = usage
        .iter()
        .flat_map(|it| &it.events)
        .filter(|event| event.id.is_none())
        .count();
    if unknown > 0 {
        writeln!(
            err,
            "{unknown} event(s) have no id, because their records are no longer in the usage topic"
        )?;
    }
    for line in usage
        .iter()
        .filter(|it| !it.is_consistent)
        .flat_map(|it| it.lines.first())
    {
        let name = format::name(line);
        writeln!(
            err,
            "error: the events of {name} do not give its quantity; run `verify`"
        )?;
    }
    Ok(usage.iter().all(|it| it.is_consistent))
}
