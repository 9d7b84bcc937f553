//! `explain`: the events on a statement's lines. It reads the statements, the ledger's changelogs and the usage topic.

mod format;
mod ids;

use std::collections::BTreeMap;
use std::io::Write;

use streams_dsl::inspect::ReadRecord;
use streams_dsl::{BoxError, partition_for_key};
use streams_metering::__private::{self as metering, Issued, number_of};
use streams_metering::inspect::{CopiedRows, ExplainedUsage, LEDGER_STORE, split_id};
use streams_metering::{ACCOUNTS_STORE, LINES_STORE, Line, LinePage, Statement, Time};

use self::format::Format;
use crate::issued::{approvals, scan_statements};
use crate::replay::{Replay, StartArgs, Watermarks};
use crate::service::Service;

/// The last part of the id with which a period that is not final is explained.
const OPEN: &str = "open";

/// List the events that a statement has counted, and how they make its amounts
///
/// The service need not be running. Exits with 1 if the events do not give a line's quantity.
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
    /// Recompute the events of an expired period from the input topics, as a temporary application like `verify`
    #[arg(id = "builtin-replay", long = "replay")]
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

impl Args {
    fn is_wanted(&self, line: &Line) -> bool {
        let has = |(name, value): &(String, String)| line.group.get(name) == Some(value);
        self.meter.as_ref().is_none_or(|meter| *meter == line.meter) && self.group.iter().all(has)
    }
}

/// The changelogs of one customer in the service or in its replay.
struct Changelogs<'a> {
    service: &'a Service<'a>,
    application_id: &'a str,
    customer: &'a str,
}

type Explained = (Statement, Vec<ExplainedUsage>);

fn explain_open(args: &Args, service: &Service<'_>, period: &str) -> Result<Explained, BoxError> {
    // Both the customer and the subscription can contain slashes.
    let is_start = |rest: &str| {
        rest.split('@')
            .next()
            .is_some_and(|start| start.parse::<Time>().is_ok())
    };
    let mut splits = period
        .rmatch_indices('/')
        .filter_map(|(index, _)| period.split_at_checked(index));
    let customer = splits.find_map(|(customer, rest)| is_start(rest.get(1..)?).then_some(customer));
    let customer = customer.ok_or("the id has no period; one looks like acme/2026-01-01T00:00:00.000Z/open")?;
    let logs = Changelogs {
        service,
        application_id: &service.config.application_id,
        customer,
    };
    let (account, changed) = logs.account()?;
    // The service keeps writing, so later rows of the ledger would not match the account.
    let mut ledger = logs.ledger(changed)?;
    let mut reader = service.pipeline.read_copy(customer, &account, &mut ledger)?;
    metering::explain_open(&mut reader, period, &|line| args.is_wanted(line))
}

/// Plans a replay that ends soon after the statement was `issued`.
fn plan_replay(args: &Args, service: &Service<'_>, issued: Time) -> Result<Replay, BoxError> {
    let until = Watermarks::read(service)?.highest().min(Time(issued.0 + 60_000));
    let mut replay = Replay::up_to(service, until)?;
    args.start.choose(service, &mut replay, Some(issued))?;
    metering::keep_facts(&replay.pipeline);
    // The replay must number the statements of a reconciled period as the service has.
    if let Some(approval) = approvals(&service.inspector, service.pipeline)?.remove(split_id(&args.id).0) {
        let mut approved = Issued::new(&replay.config.application_id, until, [approval.clone()]);
        scan_statements(service, &service.statements, |raw| {
            if approval.covers(&raw.id) {
                approved.add(raw.parse()?, raw.time);
            }
            Ok(())
        })?;
        metering::compare_with(&replay.pipeline, approved);
    }
    Ok(replay)
}

fn explain_issued(args: &Args, service: &Service<'_>) -> Result<Explained, BoxError> {
    let ((mut statement, issued), mut earlier) = find(service, &args.id)?;
    let customer = statement.customer.clone();
    let mut read = |application_id: &str| {
        let logs = Changelogs {
            service,
            application_id,
            customer: &customer,
        };
        for statement in earlier.iter_mut().chain([&mut statement]) {
            logs.add_details(statement)?;
        }
        // The account's row is read first, because its newest facts move to the ledger.
        let (account, mut ledger) = (logs.account()?.0, logs.ledger(Time(i64::MAX))?);
        let mut reader = service.pipeline.read_copy(&customer, &account, &mut ledger)?;
        reader.explain(&statement, &earlier, &|line| args.is_wanted(line))
    };
    let usage = if args.replay {
        let replay = plan_replay(args, service, issued)?;
        replay.run(|_| read(&replay.config.application_id))?
    } else {
        read(&service.config.application_id)?
    };
    Ok((statement, usage))
}

/// Returns whether the events of all lines give their quantities.
pub(crate) fn run(args: &Args, service: &Service<'_>, out: &mut dyn Write) -> Result<bool, BoxError> {
    let (statement, mut usage) = match split_id(&args.id) {
        (period, OPEN) => explain_open(args, service, period)?,
        _ => explain_issued(args, service)?,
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

/// Returns a statement with its timestamp, and those that it corrects.
fn find(service: &Service<'_>, id: &str) -> Result<((Statement, Time), Vec<Statement>), BoxError> {
    let (period, mut found, mut issued) = (split_id(id).0, BTreeMap::new(), Time(0));
    let visit = |_, record: ReadRecord| {
        let is_own = record.key.is_none_or(|key| id.as_bytes().starts_with(&key));
        let statement = record
            .value
            .filter(|_| is_own)
            .map(|json| serde_json::from_slice::<Statement>(&json));
        if let Some(Ok(statement)) = statement
            && split_id(&statement.id).0 == period
        {
            if statement.id == id && !found.contains_key(id) {
                issued = Time(record.timestamp_ms);
            }
            found.entry(statement.id.clone()).or_insert(statement);
        }
    };
    service.inspector.scan(&service.statements, |_, all| all, visit)?;
    let Some(statement) = found.remove(id) else {
        let hint = match Vec::from_iter(found.keys().take(10)) {
            others if others.is_empty() => "an id looks like acme/2026-01-01T00:00:00.000Z/final, and ends with /open while its period is not final".to_owned(),
            others => format!("its period has {others:?}"),
        };
        return Err(format!("the topic {} has no statement {id:?}; {hint}", service.statements).into());
    };
    let number = |statement: &Statement| number_of(&statement.id);
    let count = number(&statement).unwrap_or(0);
    let numbered = found
        .into_values()
        .filter_map(|other| Some((number(&other).filter(|it| *it < count)?, other)));
    let earlier = Vec::from_iter(BTreeMap::from_iter(numbered).into_values());
    if earlier.len() < count as usize {
        let topic = &service.statements;
        return Err(
            format!("the topic {topic} has lost statements that {id:?} corrects; set its retention.ms=-1").into(),
        );
    }
    Ok(((statement, issued), earlier))
}

impl Changelogs<'_> {
    /// Returns the committed rows of a store that are wanted, by their keys and timestamps.
    fn rows(
        &self,
        store: &str,
        mut is_wanted: impl FnMut(&[u8], Time) -> bool,
    ) -> Result<BTreeMap<Vec<u8>, Vec<u8>>, BoxError> {
        let (topic, inspector) = (
            format!("{}-{store}-changelog", self.application_id),
            &self.service.inspector,
        );
        let (own, mut rows) = (
            partition_for_key(self.customer.as_bytes(), inspector.partitions(&topic)?),
            BTreeMap::new(),
        );
        let range = |partition, all| if partition == own { all } else { 0..0 };
        inspector.scan(&topic, range, |_, record| {
            match (
                record.key.filter(|key| is_wanted(key, Time(record.timestamp_ms))),
                record.value,
            ) {
                (Some(key), Some(value)) => drop(rows.insert(key, value)),
                (Some(key), None) => drop(rows.remove(&key)),
                (None, _) => {}
            }
        })?;
        Ok(rows)
    }

    /// Returns the account's row, and the time of its last change.
    fn account(&self) -> Result<(Vec<u8>, Time), BoxError> {
        let (
            Changelogs {
                application_id,
                customer,
                ..
            },
            mut changed,
        ) = (self, Time(0));
        let mut rows = self.rows(ACCOUNTS_STORE, |key, time| {
            let is_own = key == customer.as_bytes();
            changed = if is_own { time } else { changed };
            is_own
        })?;
        let unknown =
            || format!("the application {application_id} has no account of {customer:?}; check --application-id");
        Ok((rows.pop_first().ok_or_else(unknown)?.1, changed))
    }

    fn ledger(&self, until: Time) -> Result<CopiedRows, BoxError> {
        let prefix = [self.customer.as_bytes(), &[0]].concat();
        self.rows(LEDGER_STORE, |key, time| key.starts_with(&prefix) && time <= until)
            .map(CopiedRows)
    }

    /// Replaces the summary in a large statement by its lines.
    fn add_details(&self, statement: &mut Statement) -> Result<(), BoxError> {
        if statement.detail_pages > 0 {
            let prefix = format!("{}/", statement.id);
            let pages = self.rows(LINES_STORE, |key, _| key.starts_with(prefix.as_bytes()))?;
            if pages.len() != statement.detail_pages {
                let id = &statement.id;
                return Err(format!(
                    "the lines of {id:?} have expired after two horizons; repeat this command with --replay"
                )
                .into());
            }
            statement.lines.clear();
            for json in pages.values() {
                statement.lines.extend(serde_json::from_slice::<LinePage>(json)?.lines);
            }
        }
        Ok(())
    }
}
