//! The contents of a lock, for tools that migrate data between versions.

use std::collections::{BTreeMap, BTreeSet};

use super::compare::{renames, repartitions, stores, subtopologies};
use super::facts::definition_fact;
use super::moves::pair_stores;
use super::pairs::{Pairs, pair};
use super::{Facts, Section, TopologyLock};

/// The outcome for a store or repartition topic in the next version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It keeps its name.
    Kept,
    /// Only its name changes.
    Renamed(String),
    /// The new version does not use it.
    Dropped,
    /// Its name is generated, and it is ambiguous whether it or the one named here was removed or added.
    Unsure(String),
}

/// Returns a machine-readable label: `kept`, `renamed`, `dropped` or `unsure`.
#[must_use]
pub fn fate_word(fate: &Fate) -> &'static str {
    match fate {
        Fate::Kept => "kept",
        Fate::Renamed(_) => "renamed",
        Fate::Dropped => "dropped",
        Fate::Unsure(_) => "unsure",
    }
}

/// A store's own changelog.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LockedChangelog {
    /// The store.
    pub store: String,
    /// The topic, without the application id and its dash.
    pub topic: String,
    /// The inputs of the store's sub-topology. Their largest partition count is its number of tasks.
    pub reads: Vec<LockedTopic>,
}

/// A repartition topic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LockedRepartition {
    /// The topic, without the application id and its dash.
    pub topic: String,
    /// Its explicit partition count; `None` means the largest count in `fed_by`.
    pub partitions: Option<i32>,
    /// The topics that its writers read.
    pub fed_by: Vec<LockedTopic>,
    /// Its settings.
    pub configs: Vec<(String, String)>,
}

/// A topic that is read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LockedTopic {
    /// An internal topic, without the application id.
    Own(String),
    /// An external topic.
    Source(String),
}

impl LockedTopic {
    /// Returns the topic's name on the brokers.
    #[must_use]
    pub fn name(&self, application_id: &str) -> String {
        match self {
            Self::Own(topic) => format!("{application_id}-{topic}"),
            Self::Source(topic) => topic.clone(),
        }
    }
}

impl TopologyLock {
    /// Returns the topics that a store's sub-topology reads.
    fn subtopology_inputs(&self, store: &str) -> Vec<LockedTopic> {
        let subtopologies = self.sections.iter().filter_map(|(section, facts)| match section {
            Section::Subtopology(_) => Some(facts),
            _ => None,
        });
        let mut holding = subtopologies.filter(|facts| names(text(facts, "stores")).any(|name| name == store));
        self.topics(holding.next().map_or("", |facts| text(facts, "reads")))
    }

    fn topics(&self, list: &str) -> Vec<LockedTopic> {
        let own = repartitions(self);
        let topic = |name: &str| match own.contains_key(name) {
            true => LockedTopic::Own(name.to_owned()),
            false => LockedTopic::Source(name.to_owned()),
        };
        names(list).map(topic).collect()
    }
}

/// Returns the stores' dedicated changelogs, excluding source topics that serve as changelogs.
#[must_use]
pub fn locked_changelogs(lock: &TopologyLock) -> Vec<LockedChangelog> {
    let logged = stores(lock).into_iter().filter_map(|(store, facts)| {
        let topic = facts.get("changelog")?;
        let own = topic != "off" && !topic.starts_with("topic ");
        own.then(|| LockedChangelog {
            store: store.to_owned(),
            topic: topic.clone(),
            reads: lock.subtopology_inputs(store),
        })
    });
    logged.collect()
}

/// Returns whether a store has a definition with this name.
#[must_use]
pub fn has_definition(lock: &TopologyLock, store: &str, name: &str) -> bool {
    let facts = lock.sections.get(&Section::Store(store.to_owned()));
    facts.is_some_and(|facts| facts.contains_key(&definition_fact(name)))
}

/// Returns the repartition topics.
#[must_use]
pub fn locked_repartitions(lock: &TopologyLock) -> Vec<LockedRepartition> {
    let topics = repartitions(lock).into_iter().map(|(topic, facts)| {
        let partitions = facts.get("partitions").map_or("", String::as_str);
        let fed_by = partitions.strip_prefix("as many as the largest of ");
        LockedRepartition {
            topic: topic.to_owned(),
            partitions: partitions.parse().ok(),
            fed_by: lock.topics(fed_by.unwrap_or_default()),
            configs: settings(facts, "config.").collect(),
        }
    });
    topics.collect()
}

/// Returns the outcome for each store of the `old` version, by name.
#[must_use]
pub fn fates_of_stores(lock: &TopologyLock, old: &TopologyLock) -> Vec<(String, Fate)> {
    fates(&pair_stores(lock, old))
}

/// Returns the outcome for each repartition topic of the `old` version, by name without the application id.
#[must_use]
pub fn fates_of_repartitions(lock: &TopologyLock, old: &TopologyLock) -> Vec<(String, Fate)> {
    fates(&pair(&repartitions(old), &repartitions(lock)))
}

/// Returns `true` if `lock`'s repartition topic `is` can take over the records in `old`'s topic `was`,
/// because their writers and readers differ only in names. Both names omit the application id.
#[must_use]
pub fn takes_over(lock: &TopologyLock, is: &str, old: &TopologyLock, was: &str) -> bool {
    let topics = pair(&repartitions(old), &repartitions(lock));
    let names = renames(&pair_stores(lock, old), &topics);
    let around = |subtopologies: BTreeMap<u32, BTreeMap<&str, String>>| -> BTreeSet<Vec<(String, String)>> {
        let touches = |facts: &BTreeMap<&str, String>| {
            let lists = ["reads", "repartitions"].map(|list| facts.get(list).map_or("", String::as_str));
            lists.into_iter().flat_map(self::names).any(|name| name == is)
        };
        let facts = subtopologies.into_values().filter(touches);
        let owned = facts.map(|facts| {
            facts
                .into_iter()
                .map(|(fact, value)| (fact.to_owned(), value))
                .collect()
        });
        owned.collect()
    };
    names.get(was) == Some(&is) && around(subtopologies(old, &names)) == around(subtopologies(lock, &BTreeMap::new()))
}

/// Returns the topology that a streams group stores for this version, in the form of `upgrade::outline`. Deployment
/// settings, such as `topic.` configs, are omitted.
#[must_use]
pub fn outline_of(lock: &TopologyLock, application_id: &str) -> Vec<String> {
    let own = |topic: &str| format!("{application_id}-{topic}");
    let (stores, repartitions) = (stores(lock), repartitions(lock));
    let mut lines = BTreeSet::new();
    for (section, facts) in &lock.sections {
        let Section::Subtopology(id) = section else { continue };
        for topic in lock.topics(text(facts, "reads")) {
            let name = topic.name(application_id);
            lines.insert(match &topic {
                LockedTopic::Source(_) => format!("{id} reads {name}"),
                LockedTopic::Own(topic) => {
                    let configs = repartitions.get(&**topic).map(|facts| configs(facts, "config."));
                    format!("{id} repartition {name}{}", configs.unwrap_or_default())
                }
            });
        }
        let written = names(text(facts, "repartitions"));
        lines.extend(written.map(|topic| format!("{id} writes {}", own(topic))));
        for facts in names(text(facts, "stores")).filter_map(|store| stores.get(store)) {
            match text(facts, "changelog") {
                "" | "off" => {}
                log => {
                    let name = log.strip_prefix("topic ").map_or_else(|| own(log), str::to_owned);
                    lines.insert(format!("{id} changelog {name}{}", configs(facts, "changelog.")));
                }
            }
        }
    }
    lines.into_iter().collect()
}

fn text<'a>(facts: &'a Facts, fact: &str) -> &'a str {
    facts.get(fact).map_or("", String::as_str)
}

fn names(list: &str) -> impl Iterator<Item = &str> {
    list.split(", ").filter(|name| !name.is_empty())
}

/// Returns the configs of a topic.
fn settings<'a>(facts: &'a Facts, prefix: &'a str) -> impl Iterator<Item = (String, String)> + 'a {
    let setting = move |(key, value): (&String, &String)| Some((key.strip_prefix(prefix)?.to_owned(), value.clone()));
    facts.iter().filter_map(setting)
}

/// Formats the configs of a topic, each as ` key=value`.
fn configs(facts: &Facts, prefix: &str) -> String {
    let configs = settings(facts, prefix);
    configs.map(|(key, value)| format!(" {key}={value}")).collect()
}

fn fates(pairs: &Pairs<'_>) -> Vec<(String, Fate)> {
    // A new member resembles an old one of its family, so the old one may have moved there.
    let kept = pairs.same.iter().map(|name| {
        let like = pairs.unsure.iter().find(|(_, like)| like == name);
        let fate = like.map_or(Fate::Kept, |(new, _)| Fate::Unsure((*new).to_owned()));
        (*name, fate)
    });
    let renamed = pairs
        .renamed
        .iter()
        .map(|(was, is)| (*was, Fate::Renamed((*is).to_owned())));
    let gone = pairs.removed.iter().map(|name| (*name, Fate::Dropped));
    let ambiguous_removals = pairs
        .ambiguous_removals
        .iter()
        .map(|(name, like)| (*name, Fate::Unsure((*like).to_owned())));
    let all = kept.chain(renamed).chain(gone).chain(ambiguous_removals);
    let mut all: Vec<(String, Fate)> = all.map(|(name, fate)| (name.to_owned(), fate)).collect();
    all.sort_by(|a, b| a.0.cmp(&b.0));
    all
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::super::super::InternalTopicDefaults;
    use super::super::super::test_support::topology;
    use super::*;
    use crate::topology::plan_of;

    fn lock(text: &str) -> TopologyLock {
        TopologyLock::parse(&format!("version = 1\n{text}")).unwrap()
    }

    const OLD: &str = "
[sub-topology 0]
reads = orders
repartitions = by-name-repartition

[sub-topology 1]
reads = by-name-repartition, names
stores = counts, sums

[store counts]
changelog = counts-changelog
kind = key-value

[store sums]
changelog = topic names
kind = window

[repartition by-name-repartition]
partitions = as many as the largest of orders
";

    #[test]
    fn internal_topics_list_the_inputs_that_determine_their_partition_count() {
        let lock = lock(OLD);
        let changelogs = locked_changelogs(&lock);
        assert_eq!(changelogs.len(), 1, "a source topic is no changelog of its own");
        assert_eq!(changelogs.first().unwrap().topic, "counts-changelog");
        let reads: Vec<String> = changelogs
            .iter()
            .flat_map(|log| &log.reads)
            .map(|topic| topic.name("app"))
            .collect();
        assert_eq!(reads, ["app-by-name-repartition", "names"]);
        let repartition = LockedRepartition {
            topic: "by-name-repartition".to_owned(),
            partitions: None,
            fed_by: vec![LockedTopic::Source("orders".to_owned())],
            configs: Vec::new(),
        };
        assert_eq!(locked_repartitions(&lock), [repartition]);
    }

    #[test]
    fn lockfile_outline_matches_the_group_topology_outline() {
        let topology = topology(&[
            "repartition r",
            "repartition n 4",
            "source s: kin",
            "sink k: =r < s",
            "source s2: =r",
            "source t: kin2",
            "source n: =n",
            "proc j < s2 t n [st]",
            "sink l: =n < j",
        ]);
        let plan = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap();
        let lock = TopologyLock::of(&topology).unwrap();
        let outline = outline_of(&lock, "app");
        assert!(outline.len() >= 7, "{outline:?}");
        assert_eq!(outline, crate::membership::outline::outline(&plan.group_topology()));
    }

    #[test]
    fn renamed_repartition_topic_inherits_records_if_its_neighbors_match() {
        let (was, is) = ("by-name-repartition", "by-person-repartition");
        let renamed = OLD.replace("by-name", "by-person").replace("counts", "totals");
        assert!(takes_over(&lock(&renamed), is, &lock(OLD), was));
        assert!(!takes_over(&lock(OLD), was, &lock(OLD), was), "it is no other");
        let other_reader = renamed.replace("stores = totals, sums", "stores = totals, sums, more");
        assert!(!takes_over(&lock(&other_reader), is, &lock(OLD), was));
        let other_writer = renamed.replace("reads = orders", "reads = orders, returns");
        assert!(!takes_over(&lock(&other_writer), is, &lock(OLD), was));
    }

    #[test]
    fn a_store_is_kept_renamed_or_dropped() {
        let new = lock(
            &OLD.replace("counts", "totals")
                .replace("[store sums]", "[store means]")
                .replace("= window", "= session"),
        );
        let fates = fates_of_stores(&new, &lock(OLD));
        assert_eq!(
            fates,
            [
                ("counts".to_owned(), Fate::Renamed("totals".to_owned())),
                ("sums".to_owned(), Fate::Dropped)
            ]
        );
        assert_eq!(
            fates_of_repartitions(&new, &lock(OLD)),
            [("by-name-repartition".to_owned(), Fate::Kept)]
        );
    }
}
