//! The mutants of saving and restoring.

use super::list::{Mutant, Tests};

const CUT: &str = "streams-core/tools/src/savepoint/save/cut.rs";
const TAILS: &str = "streams-core/tools/src/savepoint/save/cut/tails.rs";
const WRITE: &str = "streams-core/tools/src/savepoint/restore/write.rs";

/// Returns a quick topology that has what the mutant breaks.
pub(super) fn topology_of(mutant: &Mutant) -> &'static str {
    match mutant.name {
        "save-after-cleaner" => "count",
        "restore-old-cursor" => "ordered-backlog",
        _ => "chain",
    }
}

pub(super) const SAVEPOINTS: [Mutant; 9] = [
    Mutant {
        name: "save-torn-commit",
        rule: "savepoints",
        what: "a cut includes a torn commit",
        file: CUT,
        old: "health::repair_needed(&survey, recent.end)",
        new: "health::repair_needed(&survey, recent.end).filter(|_| !BROKEN)",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "save-without-base",
        rule: "savepoints",
        what: "the logs are not read up to the base",
        file: CUT,
        old: "follower.catch_up(cluster, &before, &mut |_| {})?;",
        new: "if !BROKEN { follower.catch_up(cluster, &before, &mut |_| {})?; }",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "save-later-offsets",
        rule: "savepoints",
        what: "a cut has the offsets of a commit whose manifest lies above it",
        file: CUT,
        old: "Ok(manifests.into_values()",
        new: "for (key, value) in waiting.values().filter(|_| BROKEN) { let _ = copies.read(key.as_bytes(), value); }\nOk(manifests.into_values()",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "save-later-records",
        rule: "savepoints",
        what: "a cut has the records in flight of a commit above it",
        file: TAILS,
        old: "offset >= self.processed_to => Ok(false)",
        new: "offset >= self.processed_to => Ok(BROKEN)",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "save-after-cleaner",
        rule: "savepoints",
        what: "rows that compaction has removed from a tail go unnoticed",
        file: TAILS,
        old: "!tail.owed.is_empty()",
        new: "!BROKEN && !tail.owed.is_empty()",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "save-after-retention",
        rule: "savepoints",
        what: "the first record that retention has left counts as the one after the cut",
        file: "streams-core/tools/src/savepoint/anchor.rs",
        old: "(log.start <= offset)",
        new: "(BROKEN || log.start <= offset)",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "restore-old-cursor",
        rule: "savepoints",
        what: "the cursor of a reorder buffer keeps its old offsets",
        file: WRITE,
        old: "Counts::renumbered_cursor)",
        new: "Counts::renumbered_cursor).filter(|_| !BROKEN)",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "restore-processed-records",
        rule: "savepoints",
        what: "records that were processed before the cut are in flight again",
        file: WRITE,
        old: "record.offset >= offset",
        new: "BROKEN || record.offset >= offset",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "restore-unmarked",
        rule: "savepoints",
        what: "an instance can start on half a restore",
        file: WRITE,
        old: "metadata.retire(UNFINISHED_RESTORE);",
        new: "if !BROKEN { metadata.retire(UNFINISHED_RESTORE); }",
        tests: &[Tests::OwnCrate],
    },
];
