//! `streams reprocess --compare`: recomputes results in a temporary application, and prints how the live ones differ.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use streams_core::inspect::{Lineage, ResultKind};
use streams_core::kafka::inspect::Inspector;
use streams_dsl::{BoxError, ReprocessPreview, ReprocessWarning, RunUntil, StreamsConfig};

use super::differences::{Counts, Difference, Selection};
use super::doubts::{Doubt, Doubts};
use super::outputs::{Output, Reader, Timestamps, offsets_of};
use super::temporary::Temporary;
use super::{Args, Layout, live, refuse_lost_history, wait_for};
use crate::application::{Application, Target};
use crate::commands::savepoint::progress_bars;
use crate::decode::{Columns, text_of};
use crate::report::{Console, Failure, Report};
use crate::table::table;
use crate::time::moment;

const DEFAULT_ROWS: usize = 100;

/// The findings of a comparison.
#[derive(Default)]
struct Findings {
    /// The first differences, each with its topic.
    listed: Vec<(String, Difference)>,
    /// The same for those that are not verified.
    unverified: Vec<(String, Difference)>,
    /// The number of unverified differences for each reason.
    doubts: BTreeMap<Doubt, u64>,
    counts: Vec<(String, Counts)>,
    warnings: Vec<String>,
    /// Whether a result may be wrong without being listed.
    is_incomplete: bool,
}

pub(super) fn run(
    args: &Args,
    target: &Target,
    application: &Application,
    console: &mut Console,
) -> Result<Report, Failure> {
    let config = target.config(Some(application))?;
    let inspector = target.inspector_for(&config)?;
    let prefix = args.id.as_deref().unwrap_or(&config.application_id);
    let mut temporary = Temporary::new(prefix, &config, application.topology()).map_err(Failure::of)?;
    let found = compare(args, &config, application, &inspector, &mut temporary, console);
    let removed = temporary.remove();
    let mut found = found.map_err(|error| match &removed {
        Ok(()) => Failure::of(format!("{error}\nThe temporary application was deleted.")),
        Err(left) => Failure::of(format!("{error}\n{left}")),
    })?;
    found.is_incomplete |= removed.is_err();
    found.warnings.extend(removed.err());
    let mut report = found.report(args);
    if args.format == Layout::Jsonl {
        console.err(std::mem::take(&mut report.text));
    }
    Ok(report)
}

fn compare(
    args: &Args,
    config: &StreamsConfig,
    application: &Application,
    inspector: &Inspector,
    temporary: &mut Temporary,
    console: &mut Console,
) -> Result<Findings, BoxError> {
    let topology = inspector.with_matched_topics(application.topology())?;
    let lineage = Lineage::of(&topology);
    let outputs = Output::all(&lineage, config);
    if outputs.is_empty() {
        return Err("the topology writes to no output topic, so there is nothing to compare".into());
    }
    // These are listed before the ends of the inputs, so all of their records result from input that is recomputed.
    let mut before = BTreeMap::new();
    for topic in temporary.outputs.keys() {
        before.insert(topic.clone(), offsets_of(inspector, topic)?);
    }
    // The run reads to the end, because only later input closes a window and brings its late records.
    let (mut until, savepoint, mut saved_ms) = (RunUntil::now(), args.savepoint(config)?, None);
    if savepoint.is_none() {
        let inputs = inspector.replay_inputs(&lineage, args.from)?.into_iter();
        until = until.from_offsets(inputs.filter(|input| !input.is_global).flat_map(|input| input.begins));
    }
    let mut run = temporary.reprocess(until);
    if let Some((savepoints, name)) = &savepoint {
        run = run.from_savepoint(savepoints, name);
        saved_ms = savepoints
            .list()?
            .iter()
            .find(|info| info.name == *name)
            .map(|info| info.time_ms);
    }
    let planned = run.preview()?;
    refuse_lost_history(args, application.topology(), &planned)?;
    let mut found = Findings::default();
    let has_other_input = found.add_warnings(args, &planned);
    let offsets: i64 = planned.inputs.values().map(|part| part.end - part.begin).sum();
    console.err(format_args!(
        "Recomputing {offsets} offsets as the temporary application {}.",
        temporary.id
    ));
    temporary.create_outputs()?;
    run.restore(progress_bars(console))?;
    temporary.check_signals()?;
    temporary.start(&run)?;
    let own = Inspector::new(&temporary.own_config())?;
    let done = wait_for(temporary.streams()?, &own, &planned, console, || {
        temporary.check_signals()
    })?;
    for (reason, records) in &done.dropped {
        found
            .warnings
            .push(format!("The run dropped records as {reason}: {records}."));
    }

    let reader = Reader {
        application,
        config,
        inspector,
        temporary,
        before: &before,
    };
    let mut ends = done.ends;
    ends.retain(|partition, _| planned.inputs.contains_key(partition));
    let has_caught_up = live::catches_up(&reader, &ends).unwrap_or_else(|error| {
        found
            .warnings
            .push(format!("The live application's progress is unknown: {error}."));
        false
    });
    temporary.check_signals()?;
    let doubts = Doubts {
        has_other_input,
        is_lagging: !has_caught_up,
        dropped_ms: live::dropped_ms(&reader, &outputs)?,
        ..Doubts::default()
    };
    for output in &outputs {
        let selection = Selection {
            kind: output.results.kind,
            times: args.from.or(saved_ms).unwrap_or(i64::MIN)..args.until.unwrap_or(i64::MAX),
            saved_ms,
            doubts,
        };
        found.add_output(args, &reader, output, selection, console)?;
    }
    Ok(found)
}

impl Findings {
    /// Returns whether the run reads other input than the live application did.
    fn add_warnings(&mut self, args: &Args, planned: &ReprocessPreview) -> bool {
        let mut has_other_input = false;
        for warning in &planned.warnings {
            let is_lost = matches!(
                warning,
                ReprocessWarning::InputGone { .. } | ReprocessWarning::InputReplaced { .. }
            );
            has_other_input |= is_lost && !args.accept_missing_history;
            has_other_input |= matches!(
                warning,
                ReprocessWarning::InputRedriven { .. } | ReprocessWarning::RedriveUndone { .. }
            );
            if *warning != ReprocessWarning::OneProcess {
                self.warnings.push(format!("Warning: {warning}."));
            }
        }
        self.is_incomplete |= has_other_input;
        has_other_input
    }

    fn add_output(
        &mut self,
        args: &Args,
        reader: &Reader<'_>,
        output: &Output,
        mut selection: Selection,
        console: &mut Console,
    ) -> Result<(), BoxError> {
        let topic = &output.topic;
        let timestamps = match reader.temporary.setting(topic, "message.timestamp.type") {
            Some("LogAppendTime") => Timestamps::LogTime,
            _ => Timestamps::EventTime,
        };
        let has_windows = Columns::of_topic(Some(reader.application), reader.config, topic)
            .key
            .is_windowed();
        if timestamps == Timestamps::LogTime && !has_windows && selection.times != (i64::MIN..i64::MAX) {
            self.is_incomplete = true;
            self.warnings.push(format!(
                "{topic} was not compared: it has LogAppendTime, so its records have no event time. Compare without --from and --until."
            ));
            return Ok(());
        }
        let spool = output.read(
            reader,
            &selection,
            timestamps,
            console.progress(&format!("comparing {topic}")),
        )?;
        // This follows the reading, during which retention can have removed more.
        let is_updated = selection.kind == ResultKind::Updates;
        let has_key_per_result = has_windows || (is_updated && output.results.windows.is_none());
        selection.doubts.is_replaceable = is_updated || output.revisions.is_some();
        selection.doubts.removed_ms = live::removed_ms(reader, topic, has_key_per_result)?;
        if let Some(revisions) = &output.revisions {
            selection.doubts.revisions_removed_ms = live::removed_ms(reader, revisions, has_key_per_result)?;
        }
        let mut counts = Counts::default();
        for slots in spool.parts() {
            reader.temporary.check_signals()?;
            for difference in slots?.compare(&selection, &mut counts) {
                if let Some(line) = self.add_difference(args, topic, difference) {
                    console.out(line);
                }
            }
        }
        self.counts.push((output.name(), counts));
        Ok(())
    }

    /// Returns the JSON line to print. Scripts book those, so an unverified difference has none.
    fn add_difference(&mut self, args: &Args, topic: &str, difference: Difference) -> Option<Value> {
        let list = match difference.doubt {
            Some(doubt) => {
                self.is_incomplete = true;
                *self.doubts.entry(doubt).or_default() += 1;
                &mut self.unverified
            }
            None if args.format == Layout::Jsonl => return Some(json_of(topic, &difference)),
            None => &mut self.listed,
        };
        if list.len() < args.limit.unwrap_or(DEFAULT_ROWS) {
            list.push((topic.to_owned(), difference));
        }
        None
    }

    fn report(mut self, args: &Args) -> Report {
        let different: u64 = self.counts.iter().map(|(_, counts)| counts.different()).sum();
        if different == 0 && self.doubts.is_empty() && self.counts.iter().all(|(_, counts)| counts.equal == 0) {
            self.is_incomplete = true;
            let remedy = "Check --from and --until. A window has no final result until later input has closed it";
            self.warnings.push(format!("No results were compared. {remedy}."));
        }
        let mut lines = Vec::new();
        let unlisted = different - self.listed.len() as u64;
        if unlisted > 0 && args.format == Layout::Table {
            lines.push(format!(
                "… and {unlisted} more; raise --limit, or list all with --format jsonl"
            ));
        }
        for (name, counts) in &self.counts {
            let Counts {
                equal,
                changed,
                only_live,
                only_recomputed,
                unverified,
            } = counts;
            lines.push(format!(
                "{name}: {equal} equal, {changed} changed, {only_live} only live, {only_recomputed} only recomputed"
            ));
            if *unverified > 0 {
                lines.push(format!("  {unverified} unverified"));
            }
        }
        for (doubt, count) in &self.doubts {
            self.warnings.push(format!(
                "Incomplete: {count} unverified, because {}.",
                doubt.explanation()
            ));
        }
        lines.extend(self.warnings.iter().cloned());
        let mut text = crate::table::lines(&lines);
        if !self.listed.is_empty() {
            text = format!("{}\n{text}", table_of(&self.listed));
        }
        if !self.unverified.is_empty() {
            text += &format!(
                "\nThe first unverified results, which are not corrections:\n{}",
                table_of(&self.unverified)
            );
        }
        let differences = Vec::from_iter(self.listed.iter().map(|(topic, difference)| json_of(topic, difference)));
        let unverified = Vec::from_iter(
            self.unverified
                .iter()
                .map(|(topic, difference)| json_of(topic, difference)),
        );
        Report {
            text,
            json: json!({
                "differences": differences,
                "unverified": unverified,
                "more": unlisted > 0,
                "outputs": BTreeMap::from_iter(self.counts),
                "warnings": self.warnings,
                "complete": !self.is_incomplete,
            }),
            is_fine: different == 0 && !self.is_incomplete,
        }
    }
}

fn parsed(json: &str) -> Value {
    serde_json::from_str(json).unwrap_or_else(|_| json.into())
}

fn table_of(differences: &[(String, Difference)]) -> String {
    let rows = Vec::from_iter(differences.iter().map(|(topic, difference)| row_of(topic, difference)));
    table(["TOPIC", "KEY", "WINDOW OR TIME", "LIVE", "RECOMPUTED"], &rows)
}

fn row_of(topic: &str, difference: &Difference) -> [String; 5] {
    let Difference {
        slot,
        time_ms,
        live,
        recomputed,
        ..
    } = difference;
    let cell = |json: &Option<String>| {
        json.as_deref()
            .map_or_else(|| "-".to_owned(), |json| text_of(&parsed(json)))
    };
    let time = moment(slot.window.map_or(*time_ms, |window| window.start_ms));
    [
        topic.to_owned(),
        text_of(&parsed(&slot.key)),
        time,
        cell(live),
        cell(recomputed),
    ]
}

fn json_of(topic: &str, difference: &Difference) -> Value {
    let Difference {
        slot,
        time_ms,
        live,
        recomputed,
        doubt,
    } = difference;
    json!({
        "topic": topic,
        "key": parsed(&slot.key),
        "window": slot.window.map(|window| json!({ "start": moment(window.start_ms), "end": window.end_ms.map(moment) })),
        "timestamp": moment(*time_ms),
        "difference": match (live, recomputed) {
            _ if doubt.is_some() => "unverified",
            (Some(_), Some(_)) => "changed",
            (Some(_), None) => "only_live",
            (None, _) => "only_recomputed",
        },
        "live": live.as_deref().map(parsed),
        "recomputed": recomputed.as_deref().map(parsed),
    })
}

#[cfg(test)]
mod tests;
