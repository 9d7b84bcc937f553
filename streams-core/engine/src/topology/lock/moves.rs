//! Finds the stores that keep their names, but whose tasks read none of their former topics. Their clocks and their progress are
//! committed with the offsets of those topics.

use std::collections::{BTreeMap, BTreeSet};

use super::TopologyLock;
use super::compare::{renames, repartitions, stores, subtopologies};
use super::pairs::pair;

/// A logged store whose inputs are all replaced.
pub(super) struct MovedStore {
    pub(super) name: String,
    /// Whether it has windows, which its clock keeps closed.
    pub(super) has_windows: bool,
    /// Whether one of its new inputs is a repartition topic.
    pub(super) reads_repartition: bool,
    /// Whether the old version has read one of its new inputs, which therefore has offsets.
    pub(super) has_offsets: bool,
    pub(super) reads: String,
}

pub(super) fn moved_stores(new: &TopologyLock, old: &TopologyLock) -> Vec<MovedStore> {
    let (new_stores, new_topics) = (stores(new), repartitions(new));
    let names = renames(&pair(&stores(old), &new_stores), &pair(&repartitions(old), &new_topics));
    let (before, mut moved) = (subtopologies(old, &names), Vec::new());
    for now in subtopologies(new, &BTreeMap::new()).values() {
        let reads = list(now, "reads");
        for name in list(now, "stores") {
            let Some(facts) = new_stores.get(name) else { continue };
            let is_logged = facts
                .get("changelog")
                .is_some_and(|log| log != "off" && !log.starts_with("topic "));
            let was = before.values().find(|was| list(was, "stores").contains(name));
            if is_logged && was.is_some_and(|was| list(was, "reads").is_disjoint(&reads)) {
                moved.push(MovedStore {
                    name: name.to_owned(),
                    has_windows: facts
                        .get("kind")
                        .is_some_and(|kind| kind.ends_with("window") || kind == "session"),
                    reads_repartition: reads.iter().any(|topic| new_topics.contains_key(topic)),
                    has_offsets: before.values().any(|was| !list(was, "reads").is_disjoint(&reads)),
                    reads: Vec::from_iter(reads.iter().copied()).join(", "),
                });
            }
        }
    }
    moved
}

pub(super) fn list<'a>(facts: &'a BTreeMap<&str, String>, fact: &str) -> BTreeSet<&'a str> {
    facts.get(fact).into_iter().flat_map(|list| list.split(", ")).collect()
}
