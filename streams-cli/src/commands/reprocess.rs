//! `streams reprocess`: processes old input again while the application keeps running.

mod compare;
mod differences;
mod doubts;
mod live;
mod outputs;
mod spool;
mod temporary;

use std::time::Duration;

use serde_json::{Map, Value, json};
use streams_core::dead_letters::is_note;
use streams_core::inspect::Lineage;
use streams_core::kafka::inspect::Inspector;
use streams_core::topology::{cumulative_inputs, required_history};
use streams_dsl::savepoint::Savepoints;
use streams_dsl::{
    BoxError, DropReason, KafkaStreams, Reprocess, ReprocessPreview, ReprocessWarning, RunReport, RunUntil, State,
    StreamsConfig, TopicPartition, Topology,
};

use crate::application::{Application, Target, own};
use crate::report::{Console, Failure, Output, Report};
use crate::time::{moment, time_ms};

/// Computes past results again, and compares them with the live ones or writes them to other topics
///
/// The running application is not affected, but its closures run again. Only available in the application's own binary.
///
/// With --compare, a temporary application reads all input that the results from --from to --until depend on, and is then
/// deleted. Exits with 1 if a result differs, or if the comparison is incomplete.
///
/// Otherwise, it is a dry run unless --apply is given. If interrupted, run the command again to resume. Several processes,
/// each with its own state.dir, can share the work unless the command warns against it. Exits with 1 if records were dropped
/// as late, or if an input lacks history that the results depend on.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples, using the application's own binary:
  billing streams reprocess --compare --from 2026-12-01T00:00:00Z --until 2027-01-01T00:00:00Z
  billing streams reprocess --as billing-december --from 2026-12-01T00:00:00Z --until 2027-01-03T00:00:00Z --output-suffix -december")]
pub(crate) struct Args {
    /// Print how the recomputed results differ from those in the live outputs, and leave nothing behind
    #[arg(long, conflicts_with_all = ["output_topic", "output_suffix"])]
    compare: bool,
    /// How --compare prints the differences
    #[arg(long, value_enum, default_value_t, requires = "compare")]
    format: Layout,
    /// Maximum number of differences in the table [default: 100]
    #[arg(long, value_name = "NUMBER", requires = "compare")]
    limit: Option<usize>,
    /// The application.id of this run: its group, state and internal topics are named after it. With --compare, the start of
    /// that id [default there: the live application's]
    #[arg(long = "as", value_name = "ID", required_unless_present = "compare")]
    id: Option<String>,
    /// Start at this record timestamp, such as 2026-12-01T00:00:00Z, or milliseconds since 1970. Inputs that feed a table are
    /// read from their start. With --compare, the event time of the first results [default: the oldest record]
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    from: Option<i64>,
    /// Start with the state and the offsets of this savepoint
    #[arg(long, value_name = "NAME", requires = "location")]
    savepoint: Option<String>,
    /// Where the savepoints are: a directory, or a URL such as s3://bucket/prefix
    #[arg(long, value_name = "PLACE", env = "SAVEPOINT_LOCATION", hide_env_values = true)]
    location: Option<String>,
    /// Run although an input lacks records that the results depend on
    #[arg(long)]
    accept_missing_history: bool,
    /// Stop before this record timestamp. With --compare, the event time at which the results end [default: the current log end]
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    until: Option<i64>,
    /// Write to topic NEW instead of OLD; may be repeated
    #[arg(long, value_name = "OLD=NEW", value_parser = old_and_new)]
    output_topic: Vec<(String, String)>,
    /// Append this suffix to the names of all other output topics and the dead-letter topic
    #[arg(long, value_name = "SUFFIX", allow_hyphen_values = true)]
    output_suffix: Option<String>,
    /// Start reprocessing; --compare does not need it
    #[arg(long)]
    apply: bool,
}

/// How differences are printed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
enum Layout {
    /// A table of the first ones
    #[default]
    Table,
    /// All verified ones, one JSON object per line; the summary goes to standard error
    Jsonl,
}

impl Args {
    fn savepoint(&self, config: &StreamsConfig) -> Result<Option<(Savepoints, &str)>, Failure> {
        let (Some(name), Some(location)) = (&self.savepoint, &self.location) else {
            return Ok(None);
        };
        let storage = streams_snapshots::savepoint_storage(location).map_err(Failure::of)?;
        Ok(Some((
            Savepoints::new(storage, &config.application_id),
            name.trim_end_matches('/'),
        )))
    }
}

pub(super) fn old_and_new(text: &str) -> Result<(String, String), String> {
    let parts = text.split_once('=').map(|(old, new)| (old.to_owned(), new.to_owned()));
    parts.ok_or_else(|| "expected OLD=NEW".to_owned())
}

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    output: Output,
    console: &mut Console,
) -> Result<Report, Failure> {
    let known = own(application, "reprocess")?;
    if args.from.zip(args.until).is_some_and(|(from, until)| until <= from) {
        return Err(Failure::of(
            "the time range is empty: --from must be earlier than --until",
        ));
    }
    if args.format == Layout::Jsonl && output == Output::Json {
        return Err(Failure::of(
            "--output json prints one document, and --format jsonl several; pass only one of them",
        ));
    }
    match &args.id {
        Some(id) if !args.compare => write(args, id, target, known, console),
        _ => compare::run(args, target, known, console),
    }
}

/// Previews or runs the reprocessing into other topics.
fn write(
    args: &Args,
    id: &str,
    target: &Target,
    application: &Application,
    console: &Console,
) -> Result<Report, Failure> {
    let (topology, config) = (application.topology(), target.config(Some(application))?);
    let mut until = args.until.map_or_else(RunUntil::now, RunUntil::time_ms);
    if let Some(from) = args.from {
        if args.savepoint.is_some() {
            return Err(Failure::of(
                "--savepoint determines where the run starts; remove --from",
            ));
        }
        if let Some(topic) = required_history(topology).next() {
            return Err(Failure::of(format!(
                "--from would skip history of `{topic}` that the results depend on; run `{}`, and select the results that \
                 you need from the output",
                without_from(args, id)
            )));
        }
        until = until.from_time_ms(from);
    }
    let mut run = Reprocess::new(topology, &config, id, until);
    if let Some((savepoints, name)) = args.savepoint(&config)? {
        run = run.from_savepoint(&savepoints, name);
    }
    if let Some(suffix) = &args.output_suffix {
        run = run.output_suffix(suffix);
    }
    let outputs = args.output_topic.iter();
    let run = outputs.fold(run, |run, (old, new)| run.output(old, new));
    let planned = run.preview().map_err(Failure::of)?;
    refuse_lost_history(args, topology, &planned)?;
    if !args.apply {
        return Ok(preview(&planned));
    }
    let inspector = target.inspector(Some(application))?;
    let topology = inspector.with_matched_topics(topology).map_err(Failure::of)?;
    let own = Inspector::new(&config.application_id(id)).map_err(Failure::of)?;
    run.restore(super::savepoint::progress_bars(console))
        .map_err(Failure::of)?;
    let streams = run.start().map_err(Failure::of)?;
    let done = wait_for(&streams, &own, &planned, console, || Ok(())).map_err(Failure::of)?;
    let mut report = finished(done.records, &done.dropped);
    add_outputs(&mut report, &planned, &inspector);
    let tables = Lineage::of(&topology).table_inputs();
    for warning in &planned.warnings {
        let loses_rows =
            matches!(warning, ReprocessWarning::InputGone { partition, .. } if tables.contains(&partition.topic));
        if loses_rows || loses_history(&topology, warning) {
            report.text += &format!("\nThe results depend on history that may be lost: {warning}.");
            report.is_fine &= args.accept_missing_history;
        }
    }
    Ok(report)
}

/// Shows how much of the input is committed until the run has ended, or until `check` fails.
fn wait_for(
    streams: &KafkaStreams,
    own: &Inspector,
    planned: &ReprocessPreview,
    console: &Console,
    check: impl Fn() -> Result<(), BoxError>,
) -> Result<RunReport, BoxError> {
    let total: i64 = planned.inputs.values().map(|part| part.end - part.begin).sum();
    let mut progress = console.progress("reprocessing");
    progress(0, total.unsigned_abs());
    while !streams.wait_for(Duration::from_secs(1), State::is_final) {
        check()?;
        let mut done = 0;
        for partition in own.lag().map(|lag| lag.partitions).unwrap_or_default() {
            let part = planned
                .inputs
                .get(&TopicPartition::new(&*partition.topic, partition.partition));
            if let (Some(part), Some(committed)) = (part, partition.committed) {
                done += (committed.min(part.end) - part.begin).max(0);
            }
        }
        progress(done.unsigned_abs(), total.unsigned_abs());
    }
    let report = streams.run_report()?;
    progress(1, 1);
    Ok(report)
}

fn refuse_lost_history(args: &Args, topology: &Topology, planned: &ReprocessPreview) -> Result<(), Failure> {
    if let Some(warning) = planned.warnings.iter().find(|warning| loses_history(topology, warning))
        && !args.accept_missing_history
        && cumulative_inputs(topology).next().is_some()
    {
        return Err(Failure::of(format!(
            "the results depend on all records of the inputs, but {warning}. Nothing was changed. Start from a savepoint with \
             --savepoint NAME, or add --accept-missing-history to use only the remaining records"
        )));
    }
    Ok(())
}

/// Returns whether a warning is about an input whose every record the results depend on.
fn loses_history(topology: &Topology, warning: &ReprocessWarning) -> bool {
    let topic = match warning {
        ReprocessWarning::InputGone { partition, .. } | ReprocessWarning::InputReplaced { partition } => {
            &*partition.topic
        }
        ReprocessWarning::InputCompacted { topic } => topic,
        _ => return false,
    };
    cumulative_inputs(topology)
        .chain(required_history(topology))
        .any(|needed| needed == topic)
}

/// Returns the command for the same run from the oldest records.
fn without_from(args: &Args, id: &str) -> String {
    let mut words = vec![format!("streams reprocess --as {id}")];
    words.extend(args.until.map(|until| format!("--until {}", moment(until))));
    words.extend(
        args.output_topic
            .iter()
            .map(|(old, new)| format!("--output-topic {old}={new}")),
    );
    words.extend(
        args.output_suffix
            .iter()
            .map(|suffix| format!("--output-suffix {suffix}")),
    );
    words.extend(args.apply.then(|| "--apply".to_owned()));
    words.join(" ")
}

/// Adds the number of records in each output, because a topology may write its rejects to one. It covers all processes.
fn add_outputs(report: &mut Report, planned: &ReprocessPreview, inspector: &Inspector) {
    let mut counts = Map::new();
    for topic in &planned.outputs {
        let shared = ReprocessWarning::OutputShared { topic: topic.clone() };
        let count = match planned.warnings.contains(&shared) {
            true => Err("the live application writes to it too".to_owned()),
            false => {
                let mut records = 0_u64;
                let read = inspector.scan(
                    topic,
                    |_, all| all,
                    |_, record| records += u64::from(!is_note(&record.to_headers())),
                );
                read.map(|()| records).map_err(|error| error.to_string())
            }
        };
        report.text += &match &count {
            Ok(records) => format!("\n  records in {topic}: {records}"),
            Err(cause) => format!("\n  records in {topic}: not counted ({cause})"),
        };
        counts.insert(topic.clone(), json!(count.ok()));
    }
    if let Some(json) = report.json.as_object_mut() {
        json.insert("outputs".to_owned(), counts.into());
    }
}

/// Late records are unintentionally missing from the results, so a calling script must be able to detect them.
fn finished(records: u64, dropped: &[(DropReason, u64)]) -> Report {
    let mut text = format!("Done: this process handled {records} records.");
    for (reason, records) in dropped {
        text += &format!("\n  dropped as {reason}: {records}");
    }
    let is_fine = !dropped
        .iter()
        .any(|(reason, _)| matches!(reason, DropReason::Late | DropReason::Expired));
    if !is_fine {
        text += "\nLate records are missing from the results. Check whether they were also late in the input; see \"Late \
             records\" in the guide's chapter on reprocessing.";
    }
    let by_reason: Map<String, Value> = dropped
        .iter()
        .map(|(reason, records)| (reason.to_string(), json!(records)))
        .collect();
    Report {
        text,
        json: json!({ "applied": true, "records": records, "dropped": by_reason }),
        is_fine,
    }
}

fn preview(preview: &ReprocessPreview) -> Report {
    let inputs = preview.inputs.iter().map(|(partition, part)| {
        json!({ "partition": partition.to_string(), "oldest": part.oldest, "begin": part.begin, "end": part.end })
    });
    Report {
        json: json!({
            "applied": false,
            "application_id": preview.application_id,
            "inputs": inputs.collect::<Vec<Value>>(),
            "outputs": preview.outputs,
            "warnings": preview.warnings.iter().map(ToString::to_string).collect::<Vec<_>>(),
        }),
        text: format!("{preview}Nothing was changed. Run again with --apply to start reprocessing."),
        is_fine: true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dropped_records_are_told_and_late_ones_fail_the_command() {
        assert!(finished(9, &[]).is_fine);
        let decided = finished(9, &[(DropReason::Unreadable, 2)]);
        assert!(decided.is_fine && decided.text.contains("dropped as unreadable: 2"));
        let late = finished(9, &[(DropReason::Late, 7)]);
        assert!(!late.is_fine && late.text.contains("dropped as late: 7"));
        assert_eq!(late.json.pointer("/dropped/late"), Some(&json!(7)));
    }
}
