//! `streams audit`: checks that every input event reached the output exactly once.

use streams_core::kafka::inspect::{AuditReport, AuditedTopics, IdCount, IdField};

use crate::application::{Application, Target};
use crate::report::{Failure, Report};
use crate::table;
use crate::time::time_ms;

/// Compares input and output topics by event id
///
/// Counts committed records. Each id must appear in the output as often as in the input. Exits with 1 if an id is
/// missing from the output, appears too often or was never in the input, or if a record has no id. With
/// --application-id, records that the application has not processed yet are not expected in the output, so it can keep
/// running. All ids are held in memory; use --from and --to to audit a smaller range.
///
/// An id is read from the `key`, the `value`, a `header:NAME`, or a field of a JSON value: `id`, `order.id`, or
/// `items.id` for the id of every item.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams audit --bootstrap localhost:9092 --application-id billing --in usage --out invoices --id event
  streams audit --bootstrap localhost:9092 --in orders --out shipped --out refused --id key --from 2026-12-24T00:00:00Z")]
pub(crate) struct Args {
    /// An input topic; may be repeated
    #[arg(long = "in", value_name = "TOPIC", required = true)]
    inputs: Vec<String>,
    /// An output topic; may be repeated
    #[arg(long = "out", value_name = "TOPIC", required = true)]
    outputs: Vec<String>,
    /// Where to read the event id from
    #[arg(long, value_name = "FIELD")]
    id: IdField,
    /// Where to read the event id from in the output [default: same as in the input]
    #[arg(long, value_name = "FIELD")]
    out_id: Option<IdField>,
    /// Expect each id once in the output, however often it appears in the input
    #[arg(long)]
    once: bool,
    /// Only events at or after this time: 2026-12-24T16:00:00Z, or milliseconds since 1970
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    from: Option<i64>,
    /// Only events before this time
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    to: Option<i64>,
    /// Show at most this many ids of each kind
    #[arg(long, value_name = "NUMBER", default_value_t = 10)]
    show: usize,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let topics = AuditedTopics {
        inputs: args.inputs.clone(),
        outputs: args.outputs.clone(),
        input_id: args.id.clone(),
        output_id: args.out_id.clone().unwrap_or_else(|| args.id.clone()),
        from_ms: args.from,
        to_ms: args.to,
        once: args.once,
    };
    let audit = target
        .topic_inspector(application)?
        .audit(&topics)
        .map_err(Failure::of)?;
    let report = audit.report(args.show);
    Report::of(&report, text(&report), report.is_fine())
}

fn text(report: &AuditReport) -> String {
    let mut lines = vec![
        format!("in   {} events, {} ids", report.inputs, report.input_ids),
        format!("out  {} events, {} ids", report.outputs, report.output_ids),
    ];
    let mut tell = |count: u64, what: &str| {
        if count > 0 {
            lines.push(format!("{what}: {count}"));
        }
    };
    tell(report.repeated_inputs, "duplicate ids in the input");
    tell(report.waiting, "events not processed yet");
    tell(report.inputs_without_id, "input records without an id");
    tell(report.outputs_without_id, "output records without an id");
    let found = [
        (report.missing_ids, "MISSING", &report.missing),
        (report.too_many_ids, "TOO MANY", &report.too_many),
        (report.unknown_ids, "NOT IN INPUT", &report.unknown),
    ];
    for (count, what, some) in found.into_iter().filter(|(count, _, _)| *count > 0) {
        let id = |of: &IdCount| format!("  {} (in {}, out {})", of.id, of.inputs, of.outputs);
        lines.push(format!("{what}: {count}"));
        lines.extend(some.iter().map(id));
        let more = count.saturating_sub(u64::try_from(some.len()).unwrap_or(u64::MAX));
        if more > 0 {
            lines.push(format!("  and {more} more; use --show to list them"));
        }
    }
    if report.is_fine() {
        lines.push("Every processed event is in the output, and none appears too often.".to_owned());
    }
    table::lines(&lines)
}
