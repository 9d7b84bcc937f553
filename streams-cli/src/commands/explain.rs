//! `streams explain`: shows how a store's row got its value.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use streams_core::StoredRow;
use streams_core::inspect::{Effect, Explainer, InputPartition, Lineage};
use streams_core::kafka::inspect::{InspectError, Inspector, LogRecord, ReadPart, ReadRecord, ReplayInput};
use streams_core::kafka::redrive::with_live_redrives;
use streams_dsl::{BoxError, ProcessingOrder, StreamsConfig, TopicPartition};

use crate::application::{Application, Target, own};
use crate::decode::{Columns, WantedKey};
use crate::report::{Console, Failure, Report};
use crate::stored::{Reading, Rows, Shown};
use crate::table;
use crate::time::{moment, time_ms};

/// A shorter replay shows no progress.
const PROGRESS_RECORDS: usize = 1_000;

/// Shows the input records that produced a store's row. Only available in an application's own binary
///
/// Replays the application's inputs through its topology in memory, without writing to the brokers, and shows each record
/// that changed the key, with the resulting row and output. Closures run as they do in the application, including those
/// that call external systems. Reports deleted input, and rows that differ in the live store. Exits with 1 if it stops at
/// the limit.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:\n  billing streams explain --store hourly-bill --key web --from 2026-12-24T16:00:00Z")]
pub(crate) struct Args {
    /// The store name
    #[arg(long, value_name = "STORE")]
    store: String,
    /// The key, without its window
    #[arg(long, value_name = "KEY")]
    key: String,
    /// Show only changes from this event time on: 2026-12-24T16:00:00Z, or milliseconds since 1970. Earlier records that they
    /// depend on are still replayed [default: all]
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    from: Option<i64>,
    /// Maximum number of records to replay per partition; tables that are looked up are read completely
    #[arg(long, value_name = "NUMBER", default_value_t = 100_000)]
    limit: usize,
    #[command(flatten)]
    rows: Rows,
}

/// The changes of the key, as they are found.
struct Explanation<'a> {
    args: &'a Args,
    application: &'a Application,
    config: &'a StreamsConfig,
    reading: Reading,
    key: WantedKey,
    columns: BTreeMap<String, Columns>,
    lines: Vec<String>,
    changes: Vec<Value>,
    /// The last value of each row, by its key in the changelog.
    rows: BTreeMap<Option<Vec<u8>>, LogRecord>,
}

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    console: &Console,
) -> Result<Report, Failure> {
    let known = own(application, "explain")?;
    let (mut config, inspector) = (target.config(application)?, target.inspector(application)?);
    let reading = args.rows.of(&args.store, &config, application)?.in_changelog();
    let key = reading.key(&args.key)?;
    if config.processing_order == ProcessingOrder::LogTime && config.log_time_cutover.is_none() {
        config.log_time_cutover = inspector.stored_cutover().map_err(Failure::of)?;
    }
    let topology = inspector.with_matched_topics(known.topology()).map_err(Failure::of)?;
    let topology = with_live_redrives(topology, &config);
    let lineage = Lineage::of(&topology);
    let inputs = inspector.replay_inputs(&lineage, args.from).map_err(Failure::of)?;
    let counts = inputs
        .iter()
        .map(|input| (input.topic.clone(), input.begins.len() as i32));
    let mut explainer = Explainer::new(&topology, &config, &args.store, counts.collect()).map_err(Failure::of)?;
    let merged = explainer.merge(read(args, &inspector, &lineage, &inputs).map_err(Failure::of)?);
    let mut found = Explanation {
        args,
        application: known,
        config: &config,
        reading,
        key,
        columns: BTreeMap::new(),
        lines: Vec::new(),
        changes: Vec::new(),
        rows: BTreeMap::new(),
    };
    let (read, last_ms) = (
        merged.records.len(),
        merged.records.last().map(|last| last.event_time_ms),
    );
    let mut progress = console.progress("replaying");
    for (done, record) in merged.records.into_iter().enumerate() {
        let is_shown = args.from.is_none_or(|from_ms| record.event_time_ms >= from_ms);
        let effect = explainer.feed(record, |row| is_shown && found.is_wanted(row));
        if let Some(effect) = effect.map_err(Failure::of)? {
            found.add(effect);
        }
        if done % PROGRESS_RECORDS == PROGRESS_RECORDS - 1 {
            progress(done as u64, read as u64);
        }
    }
    drop(progress);
    let mut warnings = Vec::new();
    for (at, oldest) in inputs.iter().flat_map(|input| &input.deleted) {
        warnings.push(format!(
            "{at} now starts at offset {oldest}, so the values above can lack the records before it."
        ));
    }
    match &merged.cut_by {
        Some(at) => warnings.push(format!(
            "The replay is incomplete: it stopped{} at the limit of {} records of {at}, so the last value is not the final one. \
             Raise --limit, or pass a later --from.",
            last_ms.map(|last_ms| format!(" after {}", moment(last_ms))).unwrap_or_default(),
            args.limit
        )),
        None => warnings.extend(found.differences_from_live(&inspector).map_err(Failure::of)?),
    }
    let Explanation { mut lines, changes, .. } = found;
    lines.push(format!("{} of {read} records changed this key.", changes.len()));
    lines.extend(warnings.iter().cloned());
    let is_complete = merged.cut_by.is_none();
    Ok(Report {
        text: table::lines(&lines),
        json: json!({
            "store": args.store, "key": args.key, "read": read, "changes": changes, "complete": is_complete, "warnings": warnings,
        }),
        is_fine: is_complete,
    })
}

fn read(
    args: &Args,
    inspector: &Inspector,
    lineage: &Lineage<'_>,
    inputs: &[ReplayInput],
) -> Result<Vec<InputPartition>, BoxError> {
    let (tables, own_inputs) = (lineage.table_inputs(), lineage.inputs_of_store(&args.store));
    let mut partitions = Vec::new();
    for input in inputs {
        let is_table = (input.is_global || tables.contains(&*input.topic)) && !own_inputs.contains(&*input.topic);
        let limit = if is_table { usize::MAX } else { args.limit };
        let part = ReadPart {
            topic: input.topic.clone(),
            partitions: Vec::new(),
            from: input.from,
            // One more shows whether the limit cuts the partition.
            limit: limit.saturating_add(1),
            uncommitted: false,
        };
        for part in inspector.read(&part)? {
            partitions.push(InputPartition {
                at: TopicPartition::new(&*input.topic, part.partition),
                is_table,
                is_cut: part.records.len() > limit,
                records: part.records.into_iter().take(limit).map(log_record).collect(),
            });
        }
    }
    Ok(partitions)
}

fn log_record(record: ReadRecord) -> LogRecord {
    LogRecord {
        offset: record.offset,
        timestamp_ms: record.timestamp_ms,
        headers: record.to_headers(),
        key: record.key,
        value: record.value,
    }
}

impl Explanation<'_> {
    fn kind(&self) -> &str {
        self.reading.store.as_ref().map_or("key-value", |store| &store.kind)
    }

    fn row_of<'r>(&self, row: &'r LogRecord) -> StoredRow<'r> {
        StoredRow::of_changelog(
            self.kind(),
            row.key.as_deref().unwrap_or_default(),
            row.value.as_deref(),
        )
    }

    /// A row from before `--from` can belong to a window that the replay has only a part of.
    fn is_wanted(&self, row: &LogRecord) -> bool {
        self.args.from.is_none_or(|from_ms| row.timestamp_ms >= from_ms) && self.key.is(self.row_of(row).key)
    }

    fn show(&self, row: &LogRecord) -> Shown {
        self.reading.show(&self.row_of(row))
    }

    fn name_of(&self, row: &Shown) -> String {
        format!("{} {} {}", self.args.store, row.key, row.window)
            .trim_end()
            .to_owned()
    }

    /// Returns a record as text, and as JSON.
    fn decode(&mut self, topic: &str, record: &LogRecord) -> (String, Value) {
        let columns = self.columns.entry(topic.to_owned());
        let columns = columns.or_insert_with(|| Columns::of_topic(Some(self.application), self.config, topic));
        let (key, value) = (record.key.as_deref(), record.value.as_deref());
        (
            format!("{} {}", columns.key.text(key), columns.value.text(value)),
            json!({ "topic": topic, "key": columns.key.json(key), "value": columns.value.json(value) }),
        )
    }

    fn add(&mut self, effect: Effect) {
        let (at, offset, time_ms) = (&effect.cause.at, effect.cause.record.offset, effect.cause.event_time_ms);
        let (text, cause) = self.decode(&at.topic, &effect.cause.record);
        self.lines.push(format!("{} {at}@{offset} {text}", moment(time_ms)));
        let (mut rows, mut outputs) = (Vec::new(), Vec::new());
        for row in effect.rows {
            let shown = self.show(&row);
            self.lines.push(format!("  {} = {}", self.name_of(&shown), shown.value));
            rows.push(self.reading.json(&self.row_of(&row)));
            self.rows.insert(row.key.clone(), row);
        }
        for (topic, record) in &effect.outputs {
            let (text, json) = self.decode(topic, record);
            self.lines.push(format!("  → {topic} {text}"));
            outputs.push(json);
        }
        self.changes.push(json!({
            "topic": &*at.topic, "partition": at.partition, "offset": offset, "timestamp_ms": time_ms,
            "key": cause.get("key"), "value": cause.get("value"), "rows": rows, "outputs": outputs,
        }));
    }

    /// Describes the key's rows that have another value in the live changelog. A replay cannot know the code and the order of
    /// arrival that the application had.
    fn differences_from_live(&self, inspector: &Inspector) -> Result<Vec<String>, BoxError> {
        let changelog = self.reading.store.as_ref().and_then(|store| store.changelog.as_deref());
        // The keys of other stores contain sequence numbers.
        let Some(changelog) = changelog.filter(|_| !matches!(self.kind(), "join-window" | "other")) else {
            return Ok(Vec::new());
        };
        let mut live = BTreeMap::new();
        let keep = |_, record| {
            let row = log_record(record);
            if self.key.is(self.row_of(&row).key) {
                live.insert(row.key.clone(), row);
            }
        };
        match inspector.scan(changelog, |_, all| all, keep) {
            // The store is new.
            Ok(()) | Err(InspectError::NoTopic(_)) => {}
            Err(error) => return Err(error.into()),
        }
        let mut differences = Vec::new();
        for (key, row) in live
            .iter()
            .filter(|(_, row)| row.value.is_some() && self.is_wanted(row))
        {
            let (live, replayed) = (self.show(row), self.rows.get(key).map(|row| self.show(row).value));
            if replayed.as_ref() != Some(&live.value) {
                differences.push(format!(
                    "The live store differs: it has {} = {}, and the replay ends with {}.",
                    self.name_of(&live),
                    live.value,
                    replayed.as_deref().unwrap_or("no row")
                ));
            }
        }
        Ok(differences)
    }
}
