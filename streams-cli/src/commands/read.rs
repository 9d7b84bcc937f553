//! `streams read`: shows a topic's records with their transaction status.

use std::io::{self, Write};

use serde::ser::{Error as _, SerializeSeq as _};
use serde::{Serialize, Serializer};
use serde_json::Value;
use streams_core::kafka::inspect::{
    BlockingProducer, InspectError, Inspector, PartitionPart, ReadFrom, ReadPart, ReadRecord, RecordState,
};
use streams_core::text::Printable;

use crate::application::{Application, Target};
use crate::decode::{Column, Columns};
use crate::format::Format;
use crate::report::{Console, Failure, Output, Report};
use crate::table::Table;
use crate::time::{moment, time_ms};

/// The records that are read from all partitions together. The others are streamed, one partition after the other.
const FIRST_RECORDS: usize = 10_000;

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

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    output: Output,
    console: &mut Console,
) -> Result<Report, Failure> {
    let from = match (args.offset, args.from, args.beginning) {
        (Some(offset), _, _) => ReadFrom::Offset(offset),
        (None, Some(time_ms), _) => ReadFrom::Since(time_ms),
        (None, None, true) => ReadFrom::Beginning,
        (None, None, false) => ReadFrom::Last(args.last),
    };
    let inspector = target.topic_inspector(application)?;
    let partitions = inspector.partitions(&args.topic).map_err(Failure::of)?;
    let share = FIRST_RECORDS / usize::try_from(partitions).unwrap_or(0).max(1);
    let first = ReadPart {
        topic: args.topic.clone(),
        partitions: args.partition.clone(),
        from,
        limit: args.limit.min(share.max(100)),
        uncommitted: args.isolation == Which::Both,
    };
    let parts = inspector.read(&first).map_err(Failure::of)?;
    let known = match application {
        Some(_) => Columns::of_topic(application, &target.config(application)?, &args.topic),
        None => Columns::default(),
    };
    let columns = Columns {
        key: args.key.map_or(known.key, Column::from),
        value: args.value.map_or(known.value, Column::from),
    };
    let listing = Listing {
        args,
        columns,
        inspector,
        first,
    };
    let mut out = console.lines();
    let written = match output {
        Output::Text => listing.write_text(&parts, &mut out),
        Output::Json => listing.write_json(&parts, &mut out),
    };
    match written.and_then(|()| out.flush()) {
        // The reader may have closed the pipe, as in `streams read … | head`.
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(Failure::of(error)),
        _ => Report::of(&Value::Null, String::new(), true),
    }
}

struct Listing<'a> {
    args: &'a Args,
    columns: Columns,
    inspector: Inspector,
    /// The request for the first records of each partition.
    first: ReadPart,
}

impl Listing<'_> {
    /// Passes all records of a partition to `visit`, page by page, until it fails.
    fn pages<E>(
        &self,
        part: &PartitionPart,
        mut visit: impl FnMut(&[ReadRecord]) -> Result<(), E>,
        unreadable: fn(InspectError) -> E,
    ) -> Result<(), E> {
        let mut visited = if part.records.is_empty() {
            Ok(())
        } else {
            visit(&part.records)
        };
        if visited.is_ok() && part.records.len() == self.first.limit {
            let limit = self.args.limit - self.first.limit;
            let read = self.inspector.read_after(&self.first, part, limit, |records| {
                visited = visit(records);
                visited.is_ok()
            });
            read.map_err(unreadable)?;
        }
        visited
    }

    fn write_text(&self, parts: &[PartitionPart], out: &mut impl Write) -> io::Result<()> {
        for (index, part) in parts.iter().enumerate() {
            let gap = if index == 0 { "" } else { "\n" };
            writeln!(out, "{gap}{}", self.heading(part))?;
            let mut table = Table::new(["OFFSET", "TIME", "STATE", "KEY", "VALUE"]);
            let write = |records: &[ReadRecord]| {
                let rows = Vec::from_iter(records.iter().map(|record| self.row(record)));
                out.write_all(table.lines(&rows).as_bytes())
            };
            self.pages(part, write, |error| io::Error::other(error.to_string()))?;
        }
        Ok(())
    }

    fn heading(&self, part: &PartitionPart) -> String {
        let ends = part.ends;
        let mut text = format!(
            "{}-{}: offsets {} to {}",
            self.args.topic, part.partition, ends.start, ends.high_watermark
        );
        if ends.last_stable_offset < ends.high_watermark {
            text.push_str(&format!(", last stable offset {}", ends.last_stable_offset));
        }
        if let Some(holder) = part.held_by.first() {
            text.push_str(&format!(", held back by {}", who(holder)));
        }
        text
    }

    fn row(&self, record: &ReadRecord) -> [String; 5] {
        let mut value = self.columns.value.text(record.value.as_deref());
        if self.args.headers {
            for (name, content) in &record.headers {
                value.push_str(&format!("  {name}={}", Format::Auto.text(content.as_deref())));
            }
        }
        [
            record.offset.to_string(),
            moment(record.timestamp_ms),
            word(record.state).to_owned(),
            self.columns.key.text(record.key.as_deref()),
            value,
        ]
    }

    fn write_json(&self, parts: &[PartitionPart], out: &mut impl Write) -> io::Result<()> {
        let mut partitions = Vec::new();
        for part in parts {
            partitions.push(PartitionJson {
                held_by: serde_json::to_value(&part.held_by)?,
                high_watermark: part.ends.high_watermark,
                last_stable_offset: part.ends.last_stable_offset,
                partition: part.partition,
                records: Records { listing: self, part },
                start: part.ends.start,
            });
        }
        let topic = &self.args.topic;
        serde_json::to_writer_pretty(&mut *out, &TopicJson { partitions, topic })?;
        writeln!(out)
    }
}

// The fields of these types are in alphabetical order, as in the output of every command.
#[derive(Serialize)]
struct TopicJson<'a> {
    partitions: Vec<PartitionJson<'a>>,
    topic: &'a str,
}

#[derive(Serialize)]
struct PartitionJson<'a> {
    held_by: Value,
    high_watermark: i64,
    last_stable_offset: i64,
    partition: i32,
    records: Records<'a>,
    start: i64,
}

#[derive(Serialize)]
struct RecordJson<'a> {
    headers: Vec<(&'a str, Value)>,
    key: Value,
    offset: i64,
    producer_id: Option<i64>,
    state: RecordState,
    timestamp_ms: i64,
    value: Value,
}

/// The records of a partition, which are fetched while they are serialized.
struct Records<'a> {
    listing: &'a Listing<'a>,
    part: &'a PartitionPart,
}

impl Serialize for Records<'_> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let (mut list, columns) = (to.serialize_seq(None)?, &self.listing.columns);
        let write = |records: &[ReadRecord]| {
            for record in records {
                let headers = record.headers.iter();
                let headers = headers.map(|(name, value)| (&**name, Format::Auto.json(value.as_deref())));
                list.serialize_element(&RecordJson {
                    headers: headers.collect(),
                    key: columns.key.json(record.key.as_deref()),
                    offset: record.offset,
                    producer_id: record.producer_id,
                    state: record.state,
                    timestamp_ms: record.timestamp_ms,
                    value: columns.value.json(record.value.as_deref()),
                })?;
            }
            Ok(())
        };
        self.listing.pages(self.part, write, S::Error::custom)?;
        list.end()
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
