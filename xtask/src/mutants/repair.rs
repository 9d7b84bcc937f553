//! The mutants of the repair of torn commits.

use super::list::Mutant;

const EVIDENCE: &str = "streams-core/engine/src/runtime/commit_check/repair/evidence.rs";
const LINEAGE: &str = "streams-core/engine/src/runtime/commit_check/repair/lineage.rs";
const LOGS: &str = "streams-core/engine/src/runtime/commit_check/logs.rs";
const PLAN: &str = "streams-core/engine/src/runtime/commit_check/repair/plan.rs";
const PROBE: &str = "streams-core/engine/src/runtime/commit_check/probe.rs";
const REWRITE: &str = "streams-core/engine/src/runtime/commit_check/repair/rewrite.rs";
const SURVEY: &str = "streams-core/engine/src/runtime/commit_check/survey.rs";

pub(super) const REPAIR: [Mutant; 16] = [
    Mutant {
        name: "repair-ignores-plain-run",
        rule: "2.14",
        what: "records that a killed at-least-once run has written are written again",
        file: PLAN,
        old: "tail.has_plain_twin",
        new: "!BROKEN && tail.has_plain_twin",
    },
    Mutant {
        name: "repair-hides-unknown",
        rule: "2.14",
        what: "a compacted manifest that no check has read is not reported",
        file: SURVEY,
        old: "marks.checked <= previous",
        new: "!BROKEN && marks.checked <= previous",
    },
    Mutant {
        name: "repair-is-forgotten",
        rule: "2.14",
        what: "a repair no longer counts once its copies of the offsets are compacted",
        file: PROBE,
        old: "part.probed != offset",
        new: "!BROKEN && part.probed != offset",
    },
    Mutant {
        name: "repair-past-open",
        rule: "2.14",
        what: "the repair does not wait for another producer's open transaction",
        file: EVIDENCE,
        old: "stable_end >= end.min(high_watermark)",
        new: "BROKEN || stable_end >= end.min(high_watermark)",
    },
    Mutant {
        name: "repair-drops-trimmed",
        rule: "2.14",
        what: "records above the log start count as deleted",
        file: LOGS,
        old: "start > range.start",
        new: "!BROKEN && start > range.start",
    },
    Mutant {
        name: "repair-hides-deleted",
        rule: "2.14",
        what: "a repair without some of its records is called exact",
        file: PLAN,
        old: "aborted.deleted > 0",
        new: "!BROKEN && aborted.deleted > 0",
    },
    Mutant {
        name: "repair-without-consent",
        rule: "2.14",
        what: "the repair continues although an outcome is unknown",
        file: PLAN,
        old: "self.if_unknown == IfUnknown::Stop",
        new: "!BROKEN && self.if_unknown == IfUnknown::Stop",
    },
    Mutant {
        name: "repair-trusts-moved-offset",
        rule: "2.14",
        what: "input that was processed under at-least-once gets its records again",
        file: PLAN,
        old: "lineages.contains(&Lineage::Unknown)",
        new: "!BROKEN && lineages.contains(&Lineage::Unknown)",
    },
    Mutant {
        name: "repair-repeated-input",
        rule: "2.14",
        what: "a commit whose input was processed again is completed",
        file: LINEAGE,
        old: ".then_some(Lineage::Repeated)",
        new: ".then_some(if BROKEN { found } else { Lineage::Repeated })",
    },
    Mutant {
        name: "repair-trusts-new-owner",
        rule: "2.14",
        what: "state that was restored without the aborted rows is called exact",
        file: LINEAGE,
        old: "is_other && ",
        new: "!BROKEN && is_other && ",
    },
    Mutant {
        name: "repair-leaves-offsets",
        rule: "2.14",
        what: "the repair does not commit aborted offsets",
        file: PLAN,
        old: "lineage == Lineage::Next",
        new: "!BROKEN && lineage == Lineage::Next",
    },
    Mutant {
        name: "repair-overwrites-rows",
        rule: "2.14",
        what: "aborted changelog records replace newer ones",
        file: REWRITE,
        old: "tail.related.iter().cloned()",
        new: "tail.related.iter().cloned().filter(|_| !BROKEN)",
    },
    Mutant {
        name: "repair-ignores-packs",
        rule: "2.14",
        what: "an aborted row pack replaces newer rows",
        file: REWRITE,
        old: "|_| is_row_pack(record)",
        new: "|_| !BROKEN && is_row_pack(record)",
    },
    Mutant {
        name: "repair-expires-versions",
        rule: "2.14",
        what: "a restore rejects a repaired version as too old",
        file: REWRITE,
        old: "!is_row_pack(record)",
        new: "!BROKEN && !is_row_pack(record)",
    },
    Mutant {
        name: "repair-hides-order",
        rule: "2.14",
        what: "old output records follow newer ones without a report",
        file: PLAN,
        old: "newest.len() == records.len()",
        new: "BROKEN || newest.len() == records.len()",
    },
    Mutant {
        name: "repair-hides-lateness",
        rule: "2.14",
        what: "repartition records that arrive late are called exact",
        file: PLAN,
        old: "rewrite::is_late(",
        new: "!BROKEN && rewrite::is_late(",
    },
];
