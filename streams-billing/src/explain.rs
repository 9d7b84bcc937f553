//! `explain`: the events on a statement's lines. It reads the statements, the ledger's changelogs and the usage topic.

mod format;

use std::collections::BTreeMap;
use std::io::Write;

use streams_dsl::inspect::ReadRecord;
use streams_dsl::{BoxError, Headers, partition_for_key};
use streams_metering::inspect::{CopiedRows, ExplainedUsage, LEDGER_STORE, split_id};
use streams_metering::{ACCOUNTS_STORE, LINES_STORE, Line, LinePage, Statement, StatementKind, Time};

use self::format::Format;
use crate::service::Service;

/// List the events that a statement has counted, and how they make its amounts
///
/// The service need not be running. Exits with 1 if the events do not give a line's quantity.
#[derive(Clone, clap::Args)]
pub(crate) struct Args {
    /// The statement's id, such as acme/2026-01-01T00:00:00.000Z/final
    #[arg(value_name = "STATEMENT-ID")]
    id: String,
    /// Only the lines of this meter
    #[arg(long)]
    meter: Option<String>,
    /// Only the lines with this value in their group; can be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair)]
    group: Vec<(String, String)>,
    /// The output format
    #[arg(long, value_enum, default_value_t)]
    format: Format,
}

fn pair(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    Ok((name.to_owned(), value.to_owned()))
}

/// Returns whether the events of all lines give their quantities.
pub(crate) fn run(args: &Args, service: &Service<'_>, out: &mut dyn Write) -> Result<bool, BoxError> {
    let (mut statement, mut earlier) = find(service, &args.id)?;
    let customer = statement.customer.clone();
    for statement in earlier.iter_mut().chain([&mut statement]) {
        add_details(service, statement)?;
    }
    let is_wanted = |line: &Line| {
        args.meter.as_ref().is_none_or(|meter| *meter == line.meter)
            && args
                .group
                .iter()
                .all(|(name, value)| line.group.get(name) == Some(value))
    };
    if !statement.lines.is_empty() && !statement.lines.iter().any(is_wanted) {
        return Err("the statement has no line with this meter and group; leave out --meter and --group".into());
    }
    // The account's row is read first, because its newest facts move to the ledger.
    let account = rows(service, ACCOUNTS_STORE, &customer, |key| key == customer.as_bytes())?;
    let account = account.into_values().next().ok_or_else(|| {
        let id = &service.config.application_id;
        format!("the application {id} has no account of {customer:?}; check --application-id")
    })?;
    let prefix = [customer.as_bytes(), &[0]].concat();
    let mut ledger = CopiedRows(rows(service, LEDGER_STORE, &customer, |key| key.starts_with(&prefix))?);
    let mut reader = service.pipeline.read_copy(&customer, &account, &mut ledger)?;
    let mut usage = reader.explain(&statement, &earlier, &is_wanted)?;
    identify(service, &mut usage)?;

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

/// Returns a statement and those that it corrects.
fn find(service: &Service<'_>, id: &str) -> Result<(Statement, Vec<Statement>), BoxError> {
    let (period, mut found) = (split_id(id).0, BTreeMap::new());
    let visit = |_, record: ReadRecord| {
        let is_own = record.key.is_none_or(|key| id.as_bytes().starts_with(&key));
        let statement = record
            .value
            .filter(|_| is_own)
            .map(|json| serde_json::from_slice::<Statement>(&json));
        if let Some(Ok(statement)) = statement
            && split_id(&statement.id).0 == period
        {
            found.insert(statement.id.clone(), statement);
        }
    };
    service.inspector.scan(&service.statements, |_, all| all, visit)?;
    let Some(statement) = found.remove(id) else {
        let hint = match Vec::from_iter(found.keys().take(10)) {
            others if others.is_empty() => "an id looks like acme/2026-01-01T00:00:00.000Z/final".to_owned(),
            others => format!("its period has {others:?}"),
        };
        return Err(format!("the topic {} has no statement {id:?}; {hint}", service.statements).into());
    };
    let number = |statement: &Statement| match statement.kind {
        StatementKind::Final => Some(0),
        StatementKind::Correction => split_id(&statement.id)
            .1
            .strip_prefix("correction-")?
            .parse::<usize>()
            .ok(),
        _ => None,
    };
    let count = number(&statement).unwrap_or(0);
    let numbered = found
        .into_values()
        .filter_map(|other| Some((number(&other).filter(|it| *it < count)?, other)));
    let earlier = Vec::from_iter(BTreeMap::from_iter(numbered).into_values());
    if earlier.len() < count {
        let topic = &service.statements;
        return Err(
            format!("the topic {topic} has lost statements that {id:?} corrects; set its retention.ms=-1").into(),
        );
    }
    Ok((statement, earlier))
}

/// Returns the committed rows of a store whose keys are wanted, from the changelog partition of a customer.
fn rows(
    service: &Service<'_>,
    store: &str,
    customer: &str,
    is_wanted: impl Fn(&[u8]) -> bool,
) -> Result<BTreeMap<Vec<u8>, Vec<u8>>, BoxError> {
    let (topic, mut rows) = (service.topic(&format!("{store}-changelog")), BTreeMap::new());
    let own = partition_for_key(customer.as_bytes(), service.inspector.partitions(&topic)?);
    let range = |partition, all| if partition == own { all } else { 0..0 };
    service.inspector.scan(&topic, range, |_, record| {
        match (record.key.filter(|key| is_wanted(key)), record.value) {
            (Some(key), Some(value)) => drop(rows.insert(key, value)),
            (Some(key), None) => drop(rows.remove(&key)),
            (None, _) => {}
        }
    })?;
    Ok(rows)
}

/// Replaces the summary in a large statement by its lines.
fn add_details(service: &Service<'_>, statement: &mut Statement) -> Result<(), BoxError> {
    if statement.detail_pages > 0 {
        let prefix = format!("{}/", statement.id);
        let pages = rows(service, LINES_STORE, &statement.customer, |key| {
            key.starts_with(prefix.as_bytes())
        })?;
        if pages.len() != statement.detail_pages {
            return Err(format!(
                "the lines of {:?} have expired; they are kept for two horizons",
                statement.id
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

/// Reads the ids that the ledger has not stored from the usage topic.
fn identify(service: &Service<'_>, usage: &mut [ExplainedUsage]) -> Result<(), BoxError> {
    let mut wanted = BTreeMap::<_, Vec<_>>::new();
    for event in usage
        .iter_mut()
        .flat_map(|it| &mut it.events)
        .filter(|event| event.id.is_none())
    {
        wanted.entry((event.partition, event.offset)).or_default().push(event);
    }
    let mut ranges = BTreeMap::new();
    for (partition, offset) in wanted.keys() {
        ranges.entry(*partition).or_insert(*offset..0).end = offset + 1;
    }
    let ([topic, _], range) = (service.pipeline.topics(), |partition, _| {
        ranges.remove(&partition).unwrap_or(0..0)
    });
    Ok(service.inspector.scan(topic, range, |partition, record| {
        for event in wanted.remove(&(partition, record.offset)).unwrap_or_default() {
            let headers: Headers = record
                .headers
                .iter()
                .map(|(name, value)| (&**name, value.as_deref()))
                .collect();
            service
                .pipeline
                .identify(event, record.value.as_deref(), &headers, Time(record.timestamp_ms));
        }
    })?)
}
