//! The mutants that keep a row which was read ahead after it has become stale.

use super::list::{Mutant, Tests};

const BASE: &str = "streams-state/src/read_ahead.rs";

/// The simulator detects these.
pub(super) const READ_AHEAD: [Mutant; 1] = [Mutant {
    name: "stale-row",
    rule: "read ahead",
    what: "an apply leaves a row that was read ahead",
    file: BASE,
    old: "                self.rows.remove(key);\n                if let",
    new: "                if !BROKEN { self.rows.remove(key); }\n                if let",
    tests: &[Tests::OwnCrate],
}];

/// The engine frees or outlives these rows in other ways too, so only the tests of the stores detect these.
pub(super) const OF_STORES: [Mutant; 4] = [
    Mutant {
        name: "stale-range",
        rule: "read ahead",
        what: "an apply leaves a range that was read ahead",
        file: BASE,
        old: "self.ranges.remove(&first);",
        new: "if !BROKEN { self.ranges.remove(&first); }",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "stale-after-expiry",
        rule: "read ahead",
        what: "a dropped time bucket leaves its rows that were read ahead",
        file: BASE,
        old: "self.rows.retain(|key, _| **key >= *bound);",
        new: "self.rows.retain(|key, _| BROKEN || **key >= *bound);",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "stale-after-restore",
        rule: "read ahead",
        what: "a restore leaves the rows that were read ahead",
        file: "streams-state/src/task/restore.rs",
        old: "self.store_mut(id)?.overlay.base_mut().clear();",
        new: "if !BROKEN { self.store_mut(id)?.overlay.base_mut().clear(); }",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "kept-after-abort",
        rule: "read ahead",
        what: "an abort or a revocation leaves the rows that were read ahead",
        file: "streams-state/src/task/epoch.rs",
        old: "self.clear_read_ahead();",
        new: "if !BROKEN { self.clear_read_ahead(); }",
        tests: &[Tests::OwnCrate],
    },
];
