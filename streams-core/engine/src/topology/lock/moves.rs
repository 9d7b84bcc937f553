//! Finds the stores that keep their names, but whose tasks read none of their former topics. Their clocks and their progress are
//! committed with the offsets of those topics.

use std::collections::{BTreeMap, BTreeSet};

use super::compare::{renames, repartitions, stores, subtopologies};
use super::families::generated;
use super::pairs::{Members, Pairs, pair};
use super::rules;
use super::{Facts, TopologyLock};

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

/// Pairs the old stores with the new ones. A store that has a new name and could not use the old rows is a new store, because
/// renaming is the way out of a change that needs a reset.
pub(super) fn pair_stores<'a>(new: &'a TopologyLock, old: &'a TopologyLock) -> Pairs<'a> {
    let (old_stores, new_stores) = (stores(old), stores(new));
    let mut pairs = pair(&old_stores, &new_stores);
    let topics = renames(&Pairs::default(), &pair(&repartitions(old), &repartitions(new)));
    let (before, after) = (subtopologies(old, &topics), subtopologies(new, &BTreeMap::new()));
    let has_items =
        |all: &Members<'_>, store: &str| all.values().any(|it| it.get("items.of").is_some_and(|of| of == store));
    for (was, is) in std::mem::take(&mut pairs.renamed) {
        let Some((old_facts, new_facts)) = old_stores.get(was).zip(new_stores.get(is)) else {
            continue;
        };
        let is_moved = has_windows(new_facts) && reads_of(&before, was).is_disjoint(&reads_of(&after, is));
        // Only a store that records how it emits comes from a release that also records its items.
        let is_other_kind = old_facts.contains_key("emits")
            && generated(was).is_none()
            && has_items(&old_stores, was) != has_items(&new_stores, is);
        // The timers of a TTL are rebuilt from their table.
        let is_new = is_moved || is_other_kind || new_facts.contains_key("expires");
        // Revised rows continue those of their aggregation, so they are new if it is. Its name is a prefix, so it came first.
        let revised = old_facts.get("revises").zip(new_facts.get("revises"));
        let is_orphan = revised.is_some_and(|(was, is)| !pairs.renamed.contains(&(was.as_str(), is.as_str())));
        if is_orphan || (generated(is).is_none() && (is_new || rules::added_facts_conflict(old_facts, new_facts))) {
            pairs.removed.push(was);
            pairs.added.push(is);
        } else {
            pairs.renamed.push((was, is));
        }
    }
    pairs
}

fn has_windows(facts: &Facts) -> bool {
    facts
        .get("kind")
        .is_some_and(|kind| kind.ends_with("window") || kind == "session")
}

fn reads_of<'a>(subtopologies: &'a BTreeMap<u32, BTreeMap<&str, String>>, store: &str) -> BTreeSet<&'a str> {
    let own = subtopologies
        .values()
        .find(|facts| list(facts, "stores").contains(store));
    own.map(|facts| list(facts, "reads")).unwrap_or_default()
}

pub(super) fn moved_stores(new: &TopologyLock, old: &TopologyLock) -> Vec<MovedStore> {
    let (new_stores, new_topics) = (stores(new), repartitions(new));
    let names = renames(&pair_stores(new, old), &pair(&repartitions(old), &new_topics));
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
                    has_windows: has_windows(facts),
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
