//! `streams read`: shows a topic's records with their transaction status.

use serde_json::{Value, json};
use streams_core::kafka::inspect::{BlockingProducer, PartitionPart, ReadFrom, ReadPart, ReadRecord, RecordState};
use streams_core::text::Printable;

use crate::application::{Application, Target};
use crate::decode::{Column, Columns};
use crate::format::Format;
use crate::report::{Failure, Report};
use crate::table::table;
use crate::time::{moment, time_ms};

/// Shows a topic's records, including those of aborted and open transactions
///
/// For each partition, reports the log end offset, the last stable offset and the producer that holds it back. Each
/// record is `committed`, `aborted` or `open`, or `unknown` if its transaction ends beyond the inspected range.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams read usage --bootstrap localhost:9092
  streams read usage --bootstrap localhost:9092 --partition 0 --offset 1234 --limit 1 --value json
  streams read counts --bootstrap localhost:9092 --isolation committed --from 2026-12-24T16:00:00Z --value i64")]
pub(crate) struct Args {
    /// The topic to read
    topic: String,
    /// Which records to show
    #[arg(long, value_enum, default_value_t)]
    isolation: Which,
    /// A partition to read; may be repeated [default: all]
    #[arg(long, value_name = "NUMBER")]
    partition: Vec<i32>,
    /// Start this many offsets before the log end
    #[arg(long, value_name = "OFFSETS", default_value_t = 10, conflicts_with_all = ["offset", "from", "beginning"])]
    last: i64,
    /// Start at this offset
    #[arg(long, value_name = "OFFSET", conflicts_with_all = ["from", "beginning"])]
    offset: Option<i64>,
    /// Start at this event time: 2026-12-24T16:00:00Z, or milliseconds since 1970
    #[arg(long, value_name = "TIME", value_parser = time_ms, conflicts_with = "beginning")]
    from: Option<i64>,
    /// Start at the first record
    #[arg(long)]
    beginning: bool,
    /// Maximum number of records per partition
    #[arg(long, value_name = "NUMBER", default_value_t = 100)]
    limit: usize,
    /// Format of the keys [default: the application's serde in its own binary, otherwise auto]
    #[arg(long, value_enum, value_name = "FORMAT", visible_alias = "key-format")]
    key: Option<Format>,
    /// Format of the values [default: as for the keys]
    #[arg(long, value_enum, value_name = "FORMAT", visible_alias = "value-format")]
    value: Option<Format>,
    /// Show headers too
    #[arg(long)]
    headers: bool,
}

/// Which records to show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
enum Which {
    /// All records, each with its transaction status
    #[default]
    Both,
    /// Only the records that an application receives
    Committed,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let from = match (args.offset, args.from, args.beginning) {
        (Some(offset), _, _) => ReadFrom::Offset(offset),
        (None, Some(time_ms), _) => ReadFrom::Since(time_ms),
        (None, None, true) => ReadFrom::Beginning,
        (None, None, false) => ReadFrom::Last(args.last),
    };
    let part = ReadPart {
        topic: args.topic.clone(),
        partitions: args.partition.clone(),
        from,
        limit: args.limit,
        uncommitted: args.isolation == Which::Both,
    };
    let parts = target.topic_inspector(application)?.read(&part).map_err(Failure::of)?;
    let known = match application {
        Some(_) => Columns::of_topic(application, &target.config(application)?, &args.topic),
        None => Columns::default(),
    };
    let columns = Columns {
        key: args.key.map_or(known.key, Column::from),
        value: args.value.map_or(known.value, Column::from),
    };
    let text: Vec<String> = parts.iter().map(|part| args.text(part, &columns)).collect();
    let partitions: Vec<Value> = parts.iter().map(|part| args.json(part, &columns)).collect();
    Ok(Report {
        text: text.join("\n\n"),
        json: json!({ "topic": args.topic, "partitions": partitions }),
        is_fine: true,
    })
}

impl Args {
    fn text(&self, part: &PartitionPart, columns: &Columns) -> String {
        let ends = part.ends;
        let mut text = format!(
            "{}-{}: offsets {} to {}",
            self.topic, part.partition, ends.start, ends.high_watermark
        );
        if ends.last_stable_offset < ends.high_watermark {
            text.push_str(&format!(", last stable offset {}", ends.last_stable_offset));
        }
        if let Some(holder) = part.held_by.first() {
            text.push_str(&format!(", held back by {}", who(holder)));
        }
        if part.records.is_empty() {
            return text;
        }
        let row = |record: &ReadRecord| {
            let mut value = columns.value.text(record.value.as_deref());
            if self.headers {
                for (name, content) in &record.headers {
                    value.push_str(&format!("  {name}={}", Format::Auto.text(content.as_deref())));
                }
            }
            [
                record.offset.to_string(),
                moment(record.timestamp_ms),
                word(record.state).to_owned(),
                columns.key.text(record.key.as_deref()),
                value,
            ]
        };
        let rows: Vec<_> = part.records.iter().map(row).collect();
        format!("{text}\n{}", table(["OFFSET", "TIME", "STATE", "KEY", "VALUE"], &rows))
    }

    fn json(&self, part: &PartitionPart, columns: &Columns) -> Value {
        let record = |record: &ReadRecord| {
            let headers = record.headers.iter();
            let headers = headers.map(|(name, value)| json!([name, Format::Auto.json(value.as_deref())]));
            json!({
                "offset": record.offset,
                "timestamp_ms": record.timestamp_ms,
                "state": record.state,
                "producer_id": record.producer_id,
                "key": columns.key.json(record.key.as_deref()),
                "value": columns.value.json(record.value.as_deref()),
                "headers": headers.collect::<Vec<_>>(),
            })
        };
        json!({
            "partition": part.partition,
            "start": part.ends.start,
            "last_stable_offset": part.ends.last_stable_offset,
            "high_watermark": part.ends.high_watermark,
            "held_by": part.held_by,
            "records": part.records.iter().map(record).collect::<Vec<_>>(),
        })
    }
}

fn who(holder: &BlockingProducer) -> String {
    match &holder.transactional_id {
        Some(id) => format!("{} (producer {})", Printable(id), holder.producer_id),
        None => format!(
            "producer {}, whose transaction is hanging (unknown to every coordinator)",
            holder.producer_id
        ),
    }
}

fn word(state: RecordState) -> &'static str {
    match state {
        RecordState::Committed => "committed",
        RecordState::Aborted => "aborted",
        RecordState::Open => "open",
        RecordState::Unknown => "unknown",
    }
}
