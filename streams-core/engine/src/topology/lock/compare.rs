//! The comparison of two locks.

use std::collections::{BTreeMap, BTreeSet};

use super::additions::is_unknown;
use super::families::generated;
use super::moves::{moved_stores, pair_stores};
use super::owed::holds_results;
use super::pairs::{Members, Pairs, pair};
use super::report::{LockFinding, LockReport};
use super::rules::{self, Rule};
use super::{Facts, LockVerdict, Section, TopologyLock};

pub(super) fn compare(old: &TopologyLock, new: &TopologyLock) -> LockReport {
    let mut found = Found::default();
    let (old_stores, new_stores) = (stores(old), stores(new));
    let stores = pair_stores(new, old);
    found.stores(&stores, &old_stores, &new_stores);
    let (old_topics, new_topics) = (repartitions(old), repartitions(new));
    let topics = pair(&old_topics, &new_topics);
    found.repartitions(&topics, &old_topics, &new_topics);
    let names = renames(&stores, &topics);
    found.subtopologies(&subtopologies(old, &names), &subtopologies(new, &BTreeMap::new()));
    for store in moved_stores(new, old) {
        if store.has_windows && (store.reads_repartition || store.has_offsets) {
            found.add(
                LockVerdict::NeedsReset,
                format!("the store `{}` now reads only other topics than before: {}", store.name, store.reads),
                "its clock is committed with its former inputs, so closed windows would open again; keep the repartition before \
                 it as it was, or rename the store",
            );
        }
    }
    let mut findings = found.0;
    if findings.is_empty() && old != new {
        findings.push(LockFinding {
            verdict: LockVerdict::Compatible,
            what: "the lockfile differs".to_owned(),
            advice: "no existing data depends on it".to_owned(),
        });
    }
    // Sort the most severe findings first, and otherwise keep their order.
    findings.sort_by_key(|finding| std::cmp::Reverse(finding.verdict));
    LockReport {
        findings,
        group_refuses: group_sees(old) != group_sees(new),
    }
}

/// Returns a map from old names to new names.
pub(super) fn renames<'a>(stores: &Pairs<'a>, topics: &Pairs<'a>) -> BTreeMap<&'a str, &'a str> {
    stores.renamed.iter().chain(&topics.renamed).copied().collect()
}

pub(super) fn stores(lock: &TopologyLock) -> Members<'_> {
    let stores = lock.sections.iter().filter_map(|(section, facts)| match section {
        Section::Store(name) => Some((name.as_str(), facts)),
        _ => None,
    });
    stores.collect()
}

pub(super) fn repartitions(lock: &TopologyLock) -> Members<'_> {
    let topics = lock.sections.iter().filter_map(|(section, facts)| match section {
        Section::Repartition(name) => Some((name.as_str(), facts)),
        _ => None,
    });
    topics.collect()
}

/// Returns the sub-topologies by number, with renames applied.
pub(super) fn subtopologies<'a>(
    lock: &'a TopologyLock,
    names: &BTreeMap<&str, &str>,
) -> BTreeMap<u32, BTreeMap<&'a str, String>> {
    let new_name = |text: &str| {
        let renamed = text.split(", ").map(|name| names.get(name).copied().unwrap_or(name));
        let sorted: BTreeSet<&str> = renamed.collect();
        sorted.into_iter().collect::<Vec<_>>().join(", ")
    };
    let facts = |facts: &'a Facts| {
        facts
            .iter()
            .map(|(key, value)| (key.as_str(), new_name(value)))
            .collect()
    };
    let subtopologies = lock.sections.iter().filter_map(|(section, of)| match section {
        Section::Subtopology(id) => Some((*id, facts(of))),
        _ => None,
    });
    subtopologies.collect()
}

/// Returns the part of a lock that a streams group stores.
fn group_sees(lock: &TopologyLock) -> Vec<(&Section, Vec<(&String, &String)>)> {
    let seen = |section: &Section, fact: &str| match section {
        Section::Subtopology(_) => fact != "stores",
        Section::Store(_) => fact.starts_with("changelog"),
        Section::Repartition(_) => fact == "partitions" || fact.starts_with("config."),
    };
    let sections = lock.sections.iter().map(|(section, facts)| {
        let facts = facts.iter().filter(|(fact, _)| seen(section, fact));
        (section, facts.collect())
    });
    // Global stores and stores without a changelog are not part of the group's topology.
    let logged = |(section, facts): &(&Section, Vec<(&String, &String)>)| {
        !matches!(section, Section::Store(_)) || facts.iter().any(|(fact, _)| fact.starts_with("changelog."))
    };
    sections.filter(logged).collect()
}

#[derive(Default)]
struct Found(Vec<LockFinding>);

impl Found {
    fn add(&mut self, verdict: LockVerdict, what: String, advice: impl Into<String>) {
        let advice = advice.into();
        self.0.push(LockFinding { verdict, what, advice });
    }

    fn stores(&mut self, pairs: &Pairs<'_>, old: &Members<'_>, new: &Members<'_>) {
        for (was, is) in &pairs.renamed {
            let what = format!("the store `{was}` was renamed to `{is}`");
            self.add(LockVerdict::Rename, what, store_renamed(was, is, old));
        }
        let kept = pairs.same.iter().map(|name| (*name, *name));
        for (was, is) in kept.chain(pairs.renamed.iter().copied()) {
            let Some((old, new)) = old.get(was).zip(new.get(is)) else {
                continue;
            };
            // The changelog is named after the store. A change reported for a changelog is not reported again for its
            // configs.
            let renamed = was != is;
            let other_log = !renamed && old.get("changelog") != new.get("changelog");
            self.facts(&format!("store `{is}`"), old, new, |fact, values| {
                let told = (renamed && fact == "changelog") || (other_log && fact.starts_with("changelog."));
                if fact == "emits" {
                    return Some(rules::of_emission(old, new));
                }
                (!told)
                    .then(|| rules::of_added_history(fact, old, new).unwrap_or_else(|| rules::of_store(fact, values)))
            });
        }
        for (names, members, verb) in [(&pairs.added, new, "new"), (&pairs.removed, old, "removed")] {
            for name in names {
                let owner = members.get(name).and_then(|facts| facts.get("items.of"));
                if let Some(owner) = owner.filter(|owner| pairs.same.contains(&owner.as_str())) {
                    self.add(
                        LockVerdict::NeedsReset,
                        format!(
                            "the store `{owner}` belongs to another kind of aggregation, because `{name}` is {verb}"
                        ),
                        "its rows would not match their items; give the new aggregation another name",
                    );
                }
            }
        }
        for name in &pairs.removed {
            // One store has the revised windows. Each further one has the results of a step, and is named by its position.
            if let Some(revised) = old.get(name).and_then(|facts| facts.get("revises"))
                && new.values().filter(|it| it.get("revises") == Some(revised)).count() > 1
            {
                self.add(
                    LockVerdict::NeedsReset,
                    format!("the revisions of `{revised}` pass fewer joins, because `{name}` is removed"),
                    "their old results would not be the ones that were emitted; keep the join, and let it ignore its table",
                );
            }
            let changelog = old.get(name).and_then(|facts| facts.get("changelog"));
            let topic = changelog.map_or("off", String::as_str);
            let check = if old.get(name).is_some_and(|facts| holds_results(facts)) {
                "a rolling deploy and `streams upgrade` refuse this while its records owe results. Then "
            } else {
                ""
            };
            self.add(
                LockVerdict::Compatible,
                format!("the store `{name}` was removed"),
                format!(
                    "{check}its rows are no longer used, but a future store with this name would restore them; delete its \
                     changelog ({topic}) once no older version is running"
                ),
            );
        }
        for (name, like) in &pairs.ambiguous_removals {
            self.add(
                LockVerdict::Rename,
                format!("the store `{name}` was removed, and differs from `{like}` only in its generated number"),
                format!(
                    "if the removed store was defined first, `{like}` now has its rows; give the remaining stores \
                     their previous names"
                ),
            );
        }
        for (name, like) in &pairs.unsure {
            self.add(
                LockVerdict::Rename,
                format!("the store `{name}` is new, and differs from `{like}` only in its generated number"),
                format!(
                    "if it is defined before `{like}`, each store now has another store's rows; name the new store, \
                     and give any renumbered stores their previous names"
                ),
            );
        }
        for name in &pairs.added {
            let advice = "it starts empty and does not reflect input that was already processed".to_owned();
            self.add(LockVerdict::Compatible, format!("the store `{name}` is new"), advice);
        }
    }

    fn repartitions(&mut self, pairs: &Pairs<'_>, old: &Members<'_>, new: &Members<'_>) {
        for (was, is) in &pairs.renamed {
            let given = was.strip_suffix("-repartition").unwrap_or(was);
            self.add(
                LockVerdict::Rename,
                format!("the repartition topic `{was}` was renamed to `{is}`"),
                format!(
                    "unread records in the old topic would be lost; name the operation `{given}` (`Grouped::named`, \
                     `Joined::named`, `Repartitioned::named`), or let the old version drain the topic first"
                ),
            );
        }
        let kept = pairs.same.iter().map(|name| (*name, *name));
        for (was, is) in kept.chain(pairs.renamed.iter().copied()) {
            if let Some((old, new)) = old.get(was).zip(new.get(is)) {
                let place = format!("repartition topic `{is}`");
                self.facts(&place, old, new, |fact, values| {
                    Some(rules::of_repartition(fact, values))
                });
            }
        }
        for name in &pairs.removed {
            self.add(
                LockVerdict::Compatible,
                format!("the repartition topic `{name}` was removed"),
                "let the old version drain it first, then delete it",
            );
        }
        for (name, like) in &pairs.ambiguous_removals {
            self.add(
                LockVerdict::Rename,
                format!(
                    "the repartition topic `{name}` was removed, and differs from `{like}` only in its generated number"
                ),
                "unread records in these topics may be read by the wrong operation; give the remaining topics their \
                 previous names, or let the old version drain them first",
            );
        }
        for (name, like) in &pairs.unsure {
            self.add(
                LockVerdict::Rename,
                format!(
                    "the repartition topic `{name}` is new, and differs from `{like}` only in its generated number"
                ),
                "unread records in these topics may be read by the wrong operation; name the new topic, and give any \
                 renumbered topics their previous names",
            );
        }
        for name in &pairs.added {
            let what = format!("the repartition topic `{name}` is new");
            self.add(LockVerdict::Compatible, what, "it will be created at startup");
        }
    }

    /// Compares the facts and reports those that differ.
    fn facts(
        &mut self,
        place: &str,
        old: &Facts,
        new: &Facts,
        rule: impl Fn(&str, (Option<&str>, Option<&str>)) -> Option<Rule>,
    ) {
        let facts: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
        for fact in facts {
            let values = (old.get(fact).map(String::as_str), new.get(fact).map(String::as_str));
            if values.0 == values.1 || is_unknown(fact, old, new) {
                continue;
            }
            let Some((verdict, advice)) = rules::of_versions(fact, old, new).or_else(|| rule(fact, values)) else {
                continue;
            };
            let (was, is) = (values.0.unwrap_or("not set"), values.1.unwrap_or("not set"));
            self.add(
                verdict,
                format!("{place}: {fact} changed from `{was}` to `{is}`"),
                advice,
            );
        }
    }

    fn subtopologies(
        &mut self,
        old: &BTreeMap<u32, BTreeMap<&str, String>>,
        new: &BTreeMap<u32, BTreeMap<&str, String>>,
    ) {
        let reads = |facts: &BTreeMap<&str, String>| facts.get("reads").cloned().unwrap_or_default();
        let find = |all: &BTreeMap<u32, BTreeMap<&str, String>>, wanted: &str| {
            all.iter().find(|(_, facts)| reads(facts) == wanted).map(|(id, _)| *id)
        };
        for (id, facts) in old {
            let topics = reads(facts);
            match find(new, &topics) {
                Some(now) if now == *id => {}
                Some(now) => self.add(
                    LockVerdict::Compatible,
                    format!("the sub-topology that reads {topics} was renumbered from {id} to {now}"),
                    "its task ids change, so their state will be restored from the changelogs once",
                ),
                None => match new.get(id).map(reads).filter(|now| find(old, now).is_none()) {
                    Some(now) => self.add(
                        LockVerdict::Compatible,
                        format!("sub-topology {id} now reads {now} instead of {topics}"),
                        "a newly added topic starts at the offset chosen by auto.offset.reset; if it is joined, it \
                         must have the same partition count as the other topics",
                    ),
                    None => self.add(
                        LockVerdict::Compatible,
                        format!("sub-topology {id}, which read {topics}, was removed or merged into another"),
                        "topics that are still read keep their committed offsets",
                    ),
                },
            }
        }
        for (id, facts) in new {
            let topics = reads(facts);
            if find(old, &topics).is_none() && !old.contains_key(id) {
                self.add(
                    LockVerdict::Compatible,
                    format!("sub-topology {id}, which reads {topics}, is new"),
                    "a topic that was not read before starts at the offset chosen by auto.offset.reset",
                );
            }
        }
    }
}

/// Returns the remedy for a renamed store.
fn store_renamed(was: &str, is: &str, old: &Members<'_>) -> String {
    let mut advice = String::new();
    if old.contains_key(is) {
        advice.push_str(&format!(
            "the existing rows under `{is}` belong to another operator, and this store would read them as its own; "
        ));
    } else {
        advice.push_str("its rows stay under the old name, so it starts empty; ");
    }
    if generated(is).is_some() {
        advice.push_str(&format!(
            "its generated name changed with the operators before it. To keep the rows, now and after later edits, \
             name it `{was}` (`Materialized::named`, `StreamJoined::store_named`, `Suppressed::with_name`)"
        ));
    } else {
        advice.push_str(&format!("rename it back to `{was}` to keep its rows"));
    }
    advice
}
