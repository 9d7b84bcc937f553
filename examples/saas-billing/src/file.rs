//! Reads usage from JSON Lines or CSV, and commands from JSON Lines.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, bail, ensure};
use examples_input::{canonical, check_quotes, decode, line_of, without_thousands_separators};
use serde_json::{Map, Value, json};
use streams_dsl::Headers;
use streams_metering::{CloudEvent, Message, Schedule, Time, Unit, UsageEvent};

use crate::{Input, sample};

/// The names that a CSV column may have, without case, spaces and underscores. They include those of FOCUS cost exports.
const COLUMNS: [(&str, &[&str]); 7] = [
    ("time", &["time", "timestamp", "chargeperiodstart"]),
    ("id", &["id", "eventid", "requestid"]),
    ("customer", &["customer", "subject", "subaccountid"]),
    ("model", &["model"]),
    ("input_tokens", &["inputtokens", "contexttokens", "prompttokens"]),
    (
        "output_tokens",
        &["outputtokens", "generatedtokens", "completiontokens"],
    ),
    ("cost", &["cost", "billedcost"]),
];

/// Parses the file called `name`. Returns its events with their lines, after a pay-as-you-go subscription for each customer.
/// Events after `now` will be rejected.
///
/// # Errors
/// Fails if the file is not text or is too large, has no events, is CSV without the required columns, or spells a
/// customer in two ways.
pub fn parse(name: &str, bytes: &[u8], now: Time) -> Result<Vec<(Input, Option<usize>)>> {
    let text = decode(bytes)?;
    ensure!(
        !text.trim_start().starts_with('['),
        "the file is a JSON array; write one event per line"
    );
    let events: Vec<(usize, String)> = match text.trim_start().starts_with('{') {
        true => lines(&text).collect(),
        false => from_csv(name, &text)?,
    };
    ensure!(!events.is_empty(), "the file has no events");

    let (mut customers, mut times, mut usage) = (BTreeSet::new(), BTreeSet::new(), Vec::new());
    let mut spellings = BTreeMap::new();
    for (line, json) in events {
        let (customer, time) = match CloudEvent(json.clone().into_bytes()).to_message(Headers::empty(), now) {
            Ok(Message::Usage(event)) => (Some(event.customer), event.time),
            Ok(Message::Correction { replacement, time, .. }) => {
                times.extend(
                    replacement
                        .iter()
                        .map(|event| event.time)
                        .filter(|time| (Time(0)..=now).contains(time)),
                );
                (replacement.map(|event| event.customer), time)
            }
            Err(_) => (None, Time(-1)),
        };
        if let Some(customer) = &customer {
            let (first, first_line) = spellings
                .entry(canonical(customer))
                .or_insert_with(|| (customer.clone(), line));
            ensure!(
                first == customer,
                "line {line}: the customer \"{}\" looks like \"{}\" in line {first_line}, but would be billed separately; \
                 use one spelling",
                customer.escape_default(),
                first.escape_default()
            );
        }
        if (Time(0)..=now).contains(&time) {
            customers.extend(customer.filter(|customer| !customer.is_empty()));
            times.insert(time);
        }
        usage.push((input("usage", json, now), Some(line)));
    }
    let Some(first) = times.first() else {
        return Ok(usage);
    };
    let months = Schedule::new("2025-01-01", "UTC", 1, Unit::Month)?;
    let start = months.period_of(*first).start;
    let plan = sample::pay_as_you_go();
    let subscribe = |customer: &String| sample::subscribe(customer, start, "UTC", &plan).to_string();
    let subscriptions = customers
        .iter()
        .map(|customer| (input("accounts", subscribe(customer), start), None));
    Ok(subscriptions.chain(usage).collect())
}

/// Parses a file with one command on each line, and returns them with their lines.
///
/// # Errors
/// Fails if the file is not text, or is empty.
pub fn parse_commands(bytes: &[u8], now: Time) -> Result<Vec<(Input, Option<usize>)>> {
    let text = decode(bytes)?;
    let commands = Vec::from_iter(lines(&text).map(|(line, json)| (input("accounts", json, now), Some(line))));
    ensure!(!commands.is_empty(), "the file has no commands");
    Ok(commands)
}

fn lines(text: &str) -> impl Iterator<Item = (usize, String)> {
    let lines = (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty());
    lines.map(|(number, line)| (number, line.to_owned()))
}

fn input(topic: &'static str, json: String, written: Time) -> Input {
    Input {
        topic,
        key: String::new(),
        json,
        timestamp_ms: written.0,
    }
}

/// Returns the end of a path, short enough for an event id.
fn file_id(path: &str) -> String {
    let escaped = path.escape_default().to_string();
    escaped
        .get(escaped.len().saturating_sub(100)..)
        .unwrap_or_default()
        .to_owned()
}

fn plain(name: &str) -> String {
    canonical(name).to_lowercase().replace([' ', '_', '-', '"'], "")
}

/// Converts rows to `CloudEvents`, each with its line. Without the respective column, the id is the file and line, and the
/// customer is `default`.
fn from_csv(file: &str, text: &str) -> Result<Vec<(usize, String)>> {
    // Exports often have a title, or a line such as `sep=;`, above the header.
    let is_title = |line: &&str| {
        !line
            .split([',', ';', '\t'])
            .any(|name| COLUMNS[0].1.contains(&&*plain(name)))
    };
    let titles: Vec<&str> = text.split_inclusive('\n').take_while(is_title).collect();
    let text = text.get(titles.concat().len()..).unwrap_or_default();
    let header = text.lines().next().unwrap_or_default();
    let delimiter = b"\t;,"
        .iter()
        .max_by_key(|delimiter| header.matches(char::from(**delimiter)).count());
    let delimiter = *delimiter.unwrap_or(&b',');
    let mut reader = csv::ReaderBuilder::new()
        .delimiter(delimiter)
        .trim(csv::Trim::All)
        .flexible(true)
        .from_reader(text.as_bytes());
    let names: Vec<String> = reader.headers()?.iter().map(plain).collect();
    let position = |aliases: &[&str]| names.iter().position(|name| aliases.contains(&name.as_str()));
    let columns = COLUMNS
        .iter()
        .filter_map(|(name, aliases)| Some((*name, position(aliases)?)));
    let columns: Vec<(&str, usize)> = columns.collect();
    let has = |wanted: &str| columns.iter().any(|(name, _)| *name == wanted);
    let kind = match (has("time"), has("input_tokens") && has("output_tokens"), has("cost")) {
        (true, true, _) => "completion",
        (true, false, true) => "cloud_cost",
        _ => bail!("a header line must name the column `time`, and `input_tokens` and `output_tokens` or `cost`"),
    };
    let mut events = Vec::new();
    for row in reader.records() {
        let row = row?;
        if row.iter().all(str::is_empty) {
            continue;
        }
        let (line, expected) = (titles.len() + line_of(&row, text), names.len());
        check_quotes(&row, expected, delimiter).with_context(|| format!("line {line}"))?;
        ensure!(
            row.len() == expected,
            "line {line} has {} fields instead of {expected}; check its delimiters and quotes",
            row.len()
        );
        // A cell with a control character is left as it is, so that its event is rejected.
        let clean = |cell: &str| {
            if cell.contains(char::is_control) {
                cell.to_owned()
            } else {
                canonical(cell)
            }
        };
        let cells = columns
            .iter()
            .map(|(name, at)| ((*name).to_owned(), json!(row.get(*at).map(clean))));
        let mut data: Map<String, Value> = cells.collect();
        for (name, cell) in data.iter_mut().filter(|(name, _)| name.ends_with("tokens")) {
            *cell = json!(cell.as_str().map(|cell| without_thousands_separators(cell, delimiter)));
            let fraction = cell.as_str().and_then(|cell| cell.split_once('.'));
            ensure!(
                fraction.is_none_or(|(_, digits)| digits.len() != 3),
                "line {line}: {name} is {cell}, which is ambiguous; write it without a thousands separator"
            );
        }
        let id = data
            .remove("id")
            .unwrap_or_else(|| json!(format!("{}:{line}", file_id(file))));
        let customer = data.remove("customer").unwrap_or_else(|| json!("default"));
        let time = data.remove("time").unwrap_or_default();
        // A time without an offset is in UTC.
        let time = time
            .as_str()
            .and_then(|text| format!("{text}Z").parse::<Time>().ok())
            .map_or(time.clone(), |utc| json!(utc));
        let event = json!({"specversion": "1.0", "source": "file", "id": id, "type": kind, "subject": customer,
            "time": time, "data": data});
        events.push((line, event.to_string()));
    }
    Ok(events)
}
