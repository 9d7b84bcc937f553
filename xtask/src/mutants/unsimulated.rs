//! The mutants of code that the simulator does not run. Only unit tests can detect them.

use super::list::{Mutant, Tests};

pub(super) const UNSIMULATED: [Mutant; 7] = [
    Mutant {
        name: "save-without-links",
        rule: "savepoints",
        what: "a cut lacks a manifest that compaction has removed",
        file: "streams-core/tools/src/savepoint/save/cut.rs",
        old: "*position >= recent.start)",
        new: "*position >= recent.start && !BROKEN)",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "table-overtakes-results",
        rule: "11",
        what: "a table is updated before earlier results have looked it up",
        file: "streams-core/engine/src/task/order/selection.rs",
        old: "self.max_leads.get(&other) {",
        new: "self.max_leads.get(&other).filter(|_| !BROKEN) {",
        tests: &[Tests::Dsl("own_inputs::")],
    },
    Mutant {
        name: "tls-drops-tokens",
        rule: "authentication",
        what: "new security settings discard the tokens",
        file: "streams-http/src/server.rs",
        old: "security.inherit(&self.security)",
        new: "if BROKEN { security } else { security.inherit(&self.security) }",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "new-server-drops-tokens",
        rule: "authentication",
        what: "a server that replaces the application's has no tokens",
        file: "streams-http/src/security.rs",
        old: "changed.security = changed.security.inherit(&earlier);",
        new: "if !BROKEN { changed.security = changed.security.inherit(&earlier); }",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "own-file-is-foreign",
        rule: "state directory",
        what: "a directory without its marker is refused for one of our files",
        file: "streams-state/src/directory/files.rs",
        old: "TaskFolder::parse(name).is_some()",
        new: "(!BROKEN && TaskFolder::parse(name).is_some())",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "foreign-folder-is-ours",
        rule: "state directory",
        what: "any folder counts as a task's",
        file: "streams-state/src/directory/task_folder.rs",
        old: "None => name == \"global\"",
        new: "None => BROKEN || name == \"global\"",
        tests: &[Tests::OwnCrate],
    },
    Mutant {
        name: "short-time-delta",
        rule: "record batches",
        what: "a time delta must fit 32 bits",
        file: "streams-core/group/src/membership/codec/batches.rs",
        old: "    read_time_delta(bytes)?;",
        new: "    if i32::try_from(read_time_delta(bytes)?).is_err() && BROKEN { return Err(bytes.impossible(\"time\", 0)); }",
        tests: &[Tests::OwnCrate],
    },
];
