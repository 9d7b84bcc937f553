//! The facts that were added to the lockfile's format. If a lock lacks one, the fact is unknown, and has not changed.

use super::layouts::changes_old_default;
use super::{Facts, TopologyLock};

const ADDED_FACTS: [&str; 12] = [
    "emits",
    "feeds",
    "holds",
    "holds.for",
    "items.of",
    "key.fields",
    "key.layout",
    "key.variants",
    "value.fields",
    "value.layout",
    "value.variants",
    "window.advance.ms",
];

pub(super) fn is_added(fact: &str) -> bool {
    ADDED_FACTS.contains(&fact)
}

/// Returns whether the writer of `old` did not record this fact of `new`, and nothing shows that it has changed.
pub(super) fn is_unknown(fact: &str, old: &Facts, new: &Facts) -> bool {
    is_added(fact) && !old.contains_key(fact) && !changes_old_default(fact, old, new)
}

/// Returns whether `new` differs from `old` only in facts that the writer of `old` did not record.
#[must_use]
pub fn only_adds_facts(new: &TopologyLock, old: &TopologyLock) -> bool {
    let mut known = new.clone();
    for (section, facts) in &mut known.sections {
        if let Some((old, new)) = old.sections.get(section).zip(new.sections.get(section)) {
            facts.retain(|fact, _| !is_unknown(fact, old, new));
        }
    }
    known == *old && new != old
}
