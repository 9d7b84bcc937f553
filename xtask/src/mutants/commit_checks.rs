//! The mutants of the checks for torn commits and lost markers.

use super::list::Mutant;

const CHECKS: &str = "streams-core/engine/src/runtime/commit_check.rs";
const LOST: &str = "streams-core/engine/src/runtime/commit_check/lost_markers.rs";
const PROBE: &str = "streams-core/engine/src/runtime/commit_check/probe.rs";
const SURVEY: &str = "streams-core/engine/src/runtime/commit_check/survey.rs";

pub(super) const COMMIT_CHECKS: [Mutant; 9] = [
    Mutant {
        name: "start-on-torn-commit",
        rule: "2.12",
        what: "a task starts although its last commit is torn",
        file: CHECKS,
        old: "Commit::torn(&commits).next()",
        new: "Commit::torn(&commits).next().filter(|_| !BROKEN)",
    },
    Mutant {
        name: "trust-success",
        rule: "2.12",
        what: "a commit that has returned success is not checked",
        file: CHECKS,
        old: "Commit::torn(&check.commits).next()",
        new: "Commit::torn(&check.commits).next().filter(|_| !BROKEN)",
    },
    Mutant {
        name: "checked-too-early",
        rule: "2.12",
        what: "the offsets claim that unchecked commits are whole",
        file: CHECKS,
        old: "self.unchecked.keys().next().copied()",
        new: "self.unchecked.keys().next().copied().filter(|_| !BROKEN)",
    },
    Mutant {
        name: "ignore-aborted-offsets",
        rule: "2.12",
        what: "offsets that were aborted are not compared with the records",
        file: SURVEY,
        old: "=> marks.commit < position,",
        new: "=> !BROKEN && marks.commit < position,",
    },
    Mutant {
        name: "trust-stale-offsets",
        rule: "2.12",
        what: "a thread that has lost its tasks raises an alarm over their new owner's commit",
        file: SURVEY,
        old: "&& !commit.is_replaced &&",
        new: "&& !BROKEN && !commit.is_replaced &&",
    },
    Mutant {
        name: "earlier-abort-counts",
        rule: "2.12",
        what: "an earlier abort of the same producer raises an alarm",
        file: PROBE,
        old: "marker.map_or(i64::MIN,",
        new: "marker.filter(|_| !BROKEN).map_or(i64::MIN,",
    },
    Mutant {
        name: "join-after-abort",
        rule: "2.12",
        what: "records are sent to a partition with an earlier open transaction",
        file: LOST,
        old: "|| self.doubtful.iter().any(is_hit)",
        new: "|| (!BROKEN && self.doubtful.iter().any(is_hit))",
    },
    Mutant {
        name: "commit-lost-abort",
        rule: "2.12",
        what: "a transaction that has lost its abort marker is committed",
        file: LOST,
        old: "    Ok(are_all_covered)",
        new: "    Ok(BROKEN || are_all_covered)",
    },
    Mutant {
        name: "leave-pending-offsets",
        rule: "2.12",
        what: "offsets that have lost their marker stay pending",
        file: LOST,
        old: "|| self.has_ended_offsets {",
        new: "|| self.has_ended_offsets || BROKEN {",
    },
];
