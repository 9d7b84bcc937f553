//! `streams txn repair`: rolls torn commits forward.

use serde_json::json;
use streams_core::config::StreamsConfig;
use streams_core::kafka::repair::repair_cluster;
use streams_core::runtime::commit_check::repair::{IfUnknown, RepairOptions, RepairReport, RepairedCommit};
use streams_core::text::Printable;

use crate::report::{Failure, Report};

/// The values of `--if-unknown`.
#[derive(Clone, Copy, Debug, Default, clap::ValueEnum)]
pub(super) enum Action {
    /// Repair nothing, and print the reason
    #[default]
    Stop,
    /// Write them again, which can duplicate results
    Write,
    /// Leave them aborted, which can lose results
    Skip,
}

pub(super) fn run(config: &StreamsConfig, apply: bool, action: Action) -> Result<Report, Failure> {
    let if_unknown = match action {
        Action::Stop => IfUnknown::Stop,
        Action::Write => IfUnknown::Write,
        Action::Skip => IfUnknown::Skip,
    };
    let options = RepairOptions {
        applies: apply,
        if_unknown,
    };
    Ok(summarize(&repair_cluster(config, options).map_err(Failure::of)?, apply))
}

fn summarize(report: &RepairReport, apply: bool) -> Report {
    let is_proven = report.is_exact() && report.unchecked.is_empty() && report.unknown.is_empty();
    // A dry run cannot know how the open transactions will end.
    let is_exact = is_proven && (apply || report.open.is_empty());
    let mut lines = Vec::new();
    let verb = if apply { "Ended" } else { "Would end" };
    lines.extend((report.open.iter()).map(|open| format!("{verb} what was open: {open}.")));
    report.torn.iter().for_each(|commit| describe(commit, &mut lines));
    if !report.unchecked.is_empty() {
        lines.push(format!("Not checked (needs Read): {}.", report.unchecked.join(", ")));
    }
    lines.extend(
        report
            .unknown
            .iter()
            .map(|outcome| format!("Outcome unknown: {outcome}.")),
    );
    let is_whole = report.torn.is_empty() && report.open.is_empty();
    let last = if is_whole && is_exact {
        "No commit is torn. There is nothing to repair."
    } else if is_whole {
        "No commit is torn, as far as the outcomes are known. There is nothing to repair."
    } else if !apply {
        "Nothing was changed. Run again with --apply to repair."
    } else if !report.is_exact() {
        "Done, but the results may be wrong. Start the application, and reprocess that input."
    } else if !is_exact {
        "Done, but a commit with an unknown outcome may still be torn. Start the application, and reprocess that period."
    } else if report.torn.iter().any(|commit| !commit.reordered.is_empty()) {
        "Done. Every record is there exactly once, but some are out of order. Start the application."
    } else {
        "Done. The repair is exact. Start the application."
    };
    let lines = lines.iter().map(|line| format!("{}\n", Printable(line)));
    Report {
        text: lines.collect::<String>() + last,
        json: json!({ "applied": apply, "exact": is_exact, "repair": report }),
        // Missing evidence alone is no finding about a healthy application.
        is_fine: is_whole || is_proven,
    }
}

fn describe(commit: &RepairedCommit, lines: &mut Vec<String>) {
    lines.push(format!("Torn: {}.", commit.transaction));
    lines.extend(commit.steps.iter().map(|step| format!("  {step}")));
    lines.extend(commit.problems.iter().map(|problem| format!("  not exact: {problem}")));
    for at in &commit.reordered {
        lines.push(format!(
            "  in {at} they follow newer records with the same keys, so such a key's last value is outdated until its next update"
        ));
    }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repair_that_leaves_an_unknown_outcome_needs_attention() {
        let report = |open, unchecked, unknown| {
            let [open, unchecked, unknown] = [open, unchecked, unknown].map(|count| vec!["x".to_owned(); count]);
            summarize(
                &RepairReport {
                    open,
                    torn: Vec::new(),
                    unchecked,
                    unknown,
                },
                true,
            )
        };
        for doubtful in [report(1, 1, 0), report(1, 0, 1)] {
            assert!(!doubtful.is_fine && doubtful.text.contains("may still be torn"));
        }
        assert!(report(1, 0, 0).is_fine && report(0, 1, 1).is_fine);
    }
}
