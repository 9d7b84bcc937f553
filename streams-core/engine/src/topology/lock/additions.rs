//! The facts that were added to the lockfile's format. If a lock lacks one, the fact is unknown, and has not changed.

use super::TopologyLock;

const ADDED_FACTS: [&str; 8] = [
    "emits",
    "feeds",
    "holds",
    "holds.for",
    "items.of",
    "key.fields",
    "value.fields",
    "window.advance.ms",
];

pub(super) fn is_added(fact: &str) -> bool {
    ADDED_FACTS.contains(&fact)
}

/// Returns whether `new` differs from `old` only in facts that the writer of `old` did not record.
#[must_use]
pub fn only_adds_facts(new: &TopologyLock, old: &TopologyLock) -> bool {
    let mut known = new.clone();
    for (section, facts) in &mut known.sections {
        let old_facts = old.sections.get(section);
        facts.retain(|fact, _| !is_added(fact) || old_facts.is_some_and(|old| old.contains_key(fact)));
    }
    known == *old && new != old
}
