//! `streams txn repair`: rolls torn commits forward.

use serde_json::json;
use streams_core::__private::{RepairedCommit, repair};
use streams_core::config::StreamsConfig;
use streams_core::text::Printable;

use crate::report::{Failure, Report};

pub(super) fn run(config: &StreamsConfig, apply: bool) -> Result<Report, Failure> {
    let report = repair(config, apply).map_err(Failure::of)?;
    let is_exact = report.torn.iter().all(|commit| commit.problems.is_empty());
    let mut lines = Vec::new();
    let verb = if apply { "Ended" } else { "Would end" };
    lines.extend((report.open.iter()).map(|open| format!("{verb} what was open: {open}.")));
    report.torn.iter().for_each(|commit| describe(commit, &mut lines));
    if !report.unchecked.is_empty() {
        lines.push(format!("Not checked (needs Read): {}.", report.unchecked.join(", ")));
    }
    let last = match (report.torn.is_empty() && report.open.is_empty(), apply, is_exact) {
        (true, ..) => "No commit is torn. There is nothing to repair.",
        (false, false, _) => "Nothing was changed. Run again with --apply to repair.",
        (false, true, true) => "Done. The repair is exact. Start the application.",
        (false, true, false) => "Done, but the results may be wrong. Start the application, and reprocess that input.",
    };
    let lines = lines.iter().map(|line| format!("{}\n", Printable(line)));
    Ok(Report {
        text: lines.collect::<String>() + last,
        json: json!({ "applied": apply, "exact": is_exact, "repair": report }),
        is_fine: is_exact,
    })
}

fn describe(commit: &RepairedCommit, lines: &mut Vec<String>) {
    lines.push(format!("Torn: {}.", commit.transaction));
    lines.extend(commit.steps.iter().map(|step| format!("  {step}")));
    lines.extend(commit.problems.iter().map(|problem| format!("  not exact: {problem}")));
    if !commit.problems.is_empty() {
        let input = match commit.input.is_empty() {
            true => "the period of its timers".to_owned(),
            false => commit.input.join(", "),
        };
        lines.push(format!(
            "  reprocess and compare: {input} (see reprocess.md in the guide)"
        ));
    }
}
