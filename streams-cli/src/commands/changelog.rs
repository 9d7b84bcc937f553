//! `streams changelog`: shows a store's rows as recorded in its changelog.

use serde_json::json;
use streams_core::StoredRow;
use streams_core::kafka::inspect::{ReadFrom, ReadPart, ReadRecord};

use crate::application::{Application, Target};
use crate::report::{Failure, Output, Report};
use crate::stored::Rows;
use crate::table::table;
use crate::time::moment;

/// Shows the writes to a store, read from its changelog
///
/// Each line is a row's value after a commit, or `null` if the row was deleted. Compaction removes older values of a
/// key.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams changelog hourly-bill --bootstrap localhost:9092 --application-id billing --lock topology.lock
  streams changelog hourly-bill --bootstrap localhost:9092 --application-id billing --lock topology.lock --key web")]
pub(crate) struct Args {
    /// The store name
    store: String,
    /// Only rows with this key; scans the key's entire partition
    #[arg(long, value_name = "KEY")]
    key: Option<String>,
    /// Start this many offsets before the log end [default: 20, or all with --key]
    #[arg(long, value_name = "OFFSETS")]
    last: Option<i64>,
    /// Maximum number of rows per partition
    #[arg(long, value_name = "NUMBER", default_value_t = 100)]
    limit: usize,
    #[command(flatten)]
    rows: Rows,
}

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    output: Output,
) -> Result<Report, Failure> {
    let config = target.config(application)?;
    let reading = args.rows.of(&args.store, &config, application)?.in_changelog();
    let store = reading.store.as_ref();
    let topic = match store {
        None => format!("{}-{}-changelog", config.application_id, args.store),
        Some(store) => {
            let unlogged = || Failure::of(format!("store {} has no changelog", args.store));
            store.changelog.clone().ok_or_else(unlogged)?
        }
    };
    let kind = store.map_or("key-value", |store| &store.kind).to_owned();
    let key = args.key.as_deref().map(|key| reading.key(key)).transpose()?;
    let default = if key.is_some() {
        ReadFrom::Beginning
    } else {
        ReadFrom::Last(20)
    };
    let part = ReadPart {
        topic: topic.clone(),
        partitions: Vec::new(),
        from: args.last.map_or(default, ReadFrom::Last),
        limit: args.limit,
        uncommitted: false,
    };
    let is_wanted = |record: &ReadRecord| {
        let row = row_of(&kind, record);
        key.as_ref().is_none_or(|key| key.is(row.key))
    };
    let inspector = target.inspector(application)?;
    let parts = inspector.read_where(&part, is_wanted).map_err(Failure::of)?;
    let (mut rows, mut documents) = (Vec::new(), Vec::new());
    for part in parts {
        for record in part.records {
            let row = row_of(&kind, &record);
            if output == Output::Json {
                documents
                    .push(json!({ "partition": part.partition, "offset": record.offset, "row": reading.json(&row) }));
                continue;
            }
            let shown = reading.show(&row);
            rows.push([
                part.partition.to_string(),
                record.offset.to_string(),
                moment(record.timestamp_ms),
                shown.key,
                shown.window,
                shown.value,
            ]);
        }
    }
    let text = match rows.is_empty() {
        true => format!("{topic}: no matching rows"),
        false => table(["PARTITION", "OFFSET", "TIME", "KEY", "WINDOW", "VALUE"], &rows),
    };
    Ok(Report {
        text,
        json: json!({ "topic": topic, "rows": documents }),
        is_fine: true,
    })
}

/// Decodes a changelog record into a row.
fn row_of<'a>(kind: &str, record: &'a ReadRecord) -> StoredRow<'a> {
    StoredRow::of_changelog(kind, record.key.as_deref().unwrap_or_default(), record.value.as_deref())
}
