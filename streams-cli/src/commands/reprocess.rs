//! `streams reprocess`: processes old input again while the application keeps running.

use serde_json::{Map, Value, json};
use streams_core::kafka::inspect::Inspector;
use streams_core::topology::{cumulative_inputs, required_history};
use streams_dsl::savepoint::Savepoints;
use streams_dsl::{DropReason, Reprocess, ReprocessPreview, ReprocessWarning, RunUntil, Topology};

use crate::application::{Application, Target, own};
use crate::report::{Console, Failure, Report};
use crate::time::{moment, time_ms};

/// Reprocesses old input with separate state, then exits. Dry run unless --apply is given
///
/// The running application is not affected. If interrupted, run the command again to resume. Several processes, each
/// with its own state.dir, can share the work unless the command warns against it. Exits with 1 if records were dropped
/// as late, or if an input lacks history that the topology requires. Only available in the application's own binary.
#[derive(Debug, clap::Args)]
#[command(after_help = "Example, using the application's own binary:
  billing streams reprocess --as billing-december --from 2026-12-01T00:00:00Z --until 2027-01-03T00:00:00Z --output-suffix -december")]
pub(crate) struct Args {
    /// The application.id of this run: its group, state and internal topics are named after it
    #[arg(long = "as", value_name = "ID")]
    id: String,
    /// Start at this record timestamp, such as 2026-12-01T00:00:00Z, or milliseconds since 1970 [default: the oldest record]
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    from: Option<i64>,
    /// Start with the state and the offsets of this savepoint
    #[arg(long, value_name = "NAME", conflicts_with = "from", requires = "location")]
    savepoint: Option<String>,
    /// Where the savepoints are: a directory, or a URL such as s3://bucket/prefix
    #[arg(long, value_name = "PLACE", env = "SAVEPOINT_LOCATION", hide_env_values = true)]
    location: Option<String>,
    /// Run although an input lacks records that the results depend on
    #[arg(long)]
    accept_missing_history: bool,
    /// Stop before this record timestamp [default: the current log end]
    #[arg(long, value_name = "TIME", value_parser = time_ms)]
    until: Option<i64>,
    /// Write to topic NEW instead of OLD; may be repeated
    #[arg(long, value_name = "OLD=NEW", value_parser = old_and_new)]
    output_topic: Vec<(String, String)>,
    /// Append this suffix to the names of all other output topics and the dead-letter topic
    #[arg(long, value_name = "SUFFIX", allow_hyphen_values = true)]
    output_suffix: Option<String>,
    /// Start reprocessing
    #[arg(long)]
    apply: bool,
}

pub(super) fn old_and_new(text: &str) -> Result<(String, String), String> {
    let parts = text.split_once('=').map(|(old, new)| (old.to_owned(), new.to_owned()));
    parts.ok_or_else(|| "expected OLD=NEW".to_owned())
}

pub(crate) fn run(
    args: &Args,
    target: &Target,
    application: Option<&Application>,
    console: &Console,
) -> Result<Report, Failure> {
    let topology = own(application, "reprocess")?.topology();
    let mut until = args.until.map_or_else(RunUntil::now, RunUntil::time_ms);
    if let Some(from) = args.from {
        if args.until.is_some_and(|until| until <= from) {
            return Err(Failure::of(
                "the time range is empty: --from must be earlier than --until",
            ));
        }
        if let Some(topic) = required_history(topology).next() {
            return Err(Failure::of(format!(
                "--from would skip history of `{topic}` that the results depend on; run `{}`, and select the results that \
                 you need from the output",
                without_from(args)
            )));
        }
        until = until.from_time_ms(from);
    }
    let config = target.config(application)?;
    let mut run = Reprocess::new(topology, &config, &args.id, until);
    if let (Some(name), Some(location)) = (&args.savepoint, &args.location) {
        let storage = streams_snapshots::savepoint_storage(location).map_err(Failure::of)?;
        run = run.from_savepoint(
            &Savepoints::new(storage, &config.application_id),
            name.trim_end_matches('/'),
        );
    }
    if let Some(suffix) = &args.output_suffix {
        run = run.output_suffix(suffix);
    }
    let outputs = args.output_topic.iter();
    let run = outputs.fold(run, |run, (old, new)| run.output(old, new));
    let planned = run.preview().map_err(Failure::of)?;
    let lost = Vec::from_iter(
        planned
            .warnings
            .iter()
            .filter(|warning| loses_history(topology, warning)),
    );
    if let Some(warning) = lost.first()
        && !args.accept_missing_history
        && cumulative_inputs(topology).next().is_some()
    {
        return Err(Failure::of(format!(
            "the results depend on all records of the inputs, but {warning}. Nothing was changed. Start from a savepoint with \
             --savepoint NAME, or add --accept-missing-history to use only the remaining records"
        )));
    }
    if !args.apply {
        return Ok(preview(&planned));
    }
    run.restore(super::savepoint::progress_bars(console))
        .map_err(Failure::of)?;
    let done = run.run().map_err(Failure::of)?;
    let mut report = finished(done.records, &done.dropped);
    add_outputs(&mut report, &planned, &target.inspector(application)?);
    for warning in lost {
        report.text += &format!("\nThe results depend on history that may be lost: {warning}.");
        report.is_fine &= args.accept_missing_history;
    }
    Ok(report)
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
fn without_from(args: &Args) -> String {
    let mut words = vec![format!("streams reprocess --as {}", args.id)];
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
            false => inspector.count_records(topic).map_err(|error| error.to_string()),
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
