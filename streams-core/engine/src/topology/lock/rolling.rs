//! Changes that keep the stored data usable, but that a rolling deploy cannot apply.

use std::collections::BTreeMap;

use super::compare::{stores, subtopologies};
use super::moves::{list, moved_stores};
use super::{Facts, TopologyLock};

/// Returns the compatible changes from `old` that are unsafe while tasks move between instances and repartition
/// topics hold unprocessed records.
#[must_use]
pub fn rolling_hazards(new: &TopologyLock, old: &TopologyLock) -> Vec<String> {
    let mut hazards = Vec::new();
    let is_logged = |facts: &Facts| facts.get("changelog").is_some_and(|topic| topic != "off");
    let old_stores = stores(old);
    for (name, facts) in stores(new) {
        if !is_logged(facts) && old_stores.get(name).is_some_and(|facts| is_logged(facts)) {
            hazards.push(format!(
                "the store `{name}` no longer has a changelog, so it would lose its rows when its tasks move"
            ));
        }
    }
    for store in moved_stores(new, old).into_iter().filter(|store| !store.has_offsets) {
        hazards.push(format!(
            "the store `{}` now reads only {}, which has no committed offsets, so the start would take its rows for those of a \
             deleted group",
            store.name, store.reads
        ));
    }
    // Records in event-time order identify their writer by its sub-topology's number.
    let (before, after) = (
        subtopologies(old, &BTreeMap::new()),
        subtopologies(new, &BTreeMap::new()),
    );
    for (id, now) in &after {
        let Some(was) = before.get(id) else { continue };
        if list(was, "reads").is_disjoint(&list(now, "reads")) {
            let (written, writes) = (list(was, "repartitions"), list(now, "repartitions"));
            hazards.extend(written.intersection(&writes).map(|topic| {
                format!(
                    "sub-topology {id} writes to `{topic}` from other inputs than before, so unprocessed records \
                     could be taken out of order; add new sources after the existing ones"
                )
            }));
        }
    }
    hazards
}
