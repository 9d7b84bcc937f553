//! `streams explain`: shows how a store's row got its value.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use streams_core::StoredRow;
use streams_core::kafka::inspect::{
    ApplicationSummary, Explainer, InputRecord, ReadFrom, ReadPart, ReadRecord, in_task_order,
};

use crate::application::{Application, Target};
use crate::format::Format;
use crate::report::{Failure, Report};
use crate::stored::{Rows, formatted};
use crate::table;
use crate::time::{moment, time_ms};

/// Shows the input records that produced a store's row. Only available in an application's own binary
///
/// Replays the application's inputs through its topology locally, without writing to the brokers, and shows each record
/// that changed the key, with the resulting row and output. Closures run as they do in the application, including those
/// that call external systems. Only records that are still in the topics can be shown.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:\n  billing streams explain --store hourly-bill --key web --from 2026-12-24T16:00:00Z")]
pub(crate) struct Args {
    /// The store name
    #[arg(long, value_name = "STORE")]
    store: String,
    /// The key, without its window
    #[arg(long, value_name = "KEY")]
    key: String,
    /// Only records at or after this event time: 2026-12-24T16:00:00Z, or milliseconds since 1970 [default: all]
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    from: Option<i64>,
    /// Maximum number of records per partition
    #[arg(long, value_name = "NUMBER", default_value_t = 10_000)]
    limit: usize,
    #[command(flatten)]
    rows: Rows,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let own = || {
        Failure::of(
            "`explain` needs the topology: run it with the application's own binary, as in `billing streams explain \
             …`; see `streams help`",
        )
    };
    let known = application.ok_or_else(own)?;
    let mut config = target.config(application)?;
    let reading = args.rows.of(&args.store, &config, application)?.in_changelog();
    let key = reading.key(&args.key)?;
    let kind = reading
        .store
        .as_ref()
        .map_or("key-value", |store| &store.kind)
        .to_owned();

    let inspector = target.inspector(application)?;
    if config.processing_order == streams_dsl::ProcessingOrder::LogTime && config.log_time_cutover.is_none() {
        config.log_time_cutover = inspector.stored_cutover().map_err(Failure::of)?;
    }
    let (mut counts, mut partitions) = (BTreeMap::new(), Vec::new());
    let card = ApplicationSummary::of(known.topology(), &config).map_err(Failure::of)?;
    for topic in card.inputs {
        let part = ReadPart {
            topic: topic.clone(),
            partitions: Vec::new(),
            from: args.from.map_or(ReadFrom::Beginning, ReadFrom::Since),
            limit: args.limit,
            uncommitted: false,
        };
        let parts = inspector.read(&part).map_err(Failure::of)?;
        counts.insert(topic.clone(), i32::try_from(parts.len()).unwrap_or(i32::MAX));
        for part in parts {
            let records = part
                .records
                .into_iter()
                .map(|record| input(&topic, part.partition, record));
            partitions.push(records.collect());
        }
    }
    let mut explainer = Explainer::new(known.topology(), &config, &args.store, counts).map_err(Failure::of)?;
    let (mut lines, mut documents, mut read) = (Vec::new(), Vec::new(), 0_u64);
    for record in in_task_order(partitions) {
        read += 1;
        let is_wanted = |row: &_| row_of(&kind, row).key == key;
        let Some(effect) = explainer.feed(record, is_wanted).map_err(Failure::of)? else {
            continue;
        };
        let cause = &effect.cause;
        let place = format!("{}-{}@{}", cause.topic, cause.partition, cause.offset);
        let text = |bytes: &Option<Vec<u8>>| Format::Auto.text(bytes.as_deref());
        lines.push(format!(
            "{} {place} {} {}",
            moment(cause.timestamp_ms),
            text(&cause.key),
            text(&cause.value)
        ));
        let mut rows: Vec<Value> = Vec::new();
        for row in &effect.rows {
            let shown = reading.show(&row_of(&kind, row));
            lines.push(format!(
                "  {} {} = {}",
                args.store,
                [shown.key, shown.window].join(" ").trim_end(),
                shown.value
            ));
            rows.push(shown.json);
        }
        for (topic, record) in &effect.outputs {
            let output = card.outputs.iter().find(|output| output.topic == *topic);
            let [key, value] = output.map_or(["", ""], |output| [&output.key, &output.value]);
            let (key, value) = (
                formatted(key, record.key.as_deref()),
                formatted(value, record.value.as_deref()),
            );
            lines.push(format!("  → {topic} {key} {value}"));
        }
        let auto = |bytes: &Option<Vec<u8>>| Format::Auto.json(bytes.as_deref());
        let outputs = effect.outputs.iter();
        let outputs = outputs
            .map(|(topic, record)| json!({ "topic": topic, "key": auto(&record.key), "value": auto(&record.value) }));
        documents.push(json!({
            "topic": cause.topic, "partition": cause.partition, "offset": cause.offset, "timestamp_ms": cause.timestamp_ms,
            "key": auto(&cause.key), "value": auto(&cause.value), "rows": rows, "outputs": outputs.collect::<Vec<_>>(),
        }));
    }
    lines.push(format!("{} of {read} records changed this key.", documents.len()));
    Ok(Report {
        text: table::lines(&lines),
        json: json!({ "store": args.store, "key": args.key, "read": read, "changes": documents }),
        is_fine: true,
    })
}

fn input(topic: &str, partition: i32, record: ReadRecord) -> InputRecord {
    InputRecord {
        topic: topic.to_owned(),
        partition,
        offset: record.offset,
        timestamp_ms: record.timestamp_ms,
        key: record.key,
        value: record.value,
        headers: record.headers,
    }
}

fn row_of<'a>(kind: &str, row: &'a streams_core::kafka::inspect::LogRecord) -> StoredRow<'a> {
    StoredRow::of_changelog(kind, row.key.as_deref().unwrap_or_default(), row.value.as_deref())
}
