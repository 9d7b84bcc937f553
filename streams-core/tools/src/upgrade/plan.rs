//! The data that a new version inherits from the old one, and the problems that block the upgrade.

mod obstacle;
#[cfg(feature = "kafka")]
mod order;
#[cfg(any(feature = "kafka", test))]
#[cfg_attr(not(feature = "kafka"), allow(dead_code))]
pub(super) mod stores;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::Outcome;
use crate::topology::{
    Fate, LockFinding, LockVerdict, LockedTopic, OwingStore, TopologyLock, fates_of_repartitions, fates_of_stores,
    locked_changelogs, locked_repartitions, takes_over,
};

pub use obstacle::UpgradeBlocker;

/// Two versions of an application, as far as they are known.
#[derive(Clone, Copy, Debug)]
pub struct Versions<'a> {
    /// `application.id`.
    pub application_id: &'a str,
    /// The old version's lockfile. Without one, as for a Java application, only its topics are used.
    pub old: Option<&'a TopologyLock>,
    /// The new version's lockfile, if it has one.
    pub new: Option<&'a TopologyLock>,
}

/// The brokers' state.
#[derive(Clone, Debug, Default)]
pub struct ClusterFacts {
    /// The partition counts of the existing topics.
    pub partitions: BTreeMap<String, i32>,
    /// The topics of the group's topology, if known. Otherwise topics are attributed by name, which may wrongly include
    /// those of an application whose id has the same prefix.
    pub of_group: Option<BTreeSet<String>>,
    /// Topics of which the group has committed offsets.
    pub committed: BTreeSet<String>,
    /// Records of repartition topics that the group has not processed.
    pub unread: BTreeMap<String, u64>,
    /// The new version's changelogs that already hold records.
    pub filled: BTreeSet<String>,
    /// Repartition topics whose records the operator has abandoned.
    pub given_up: BTreeSet<String>,
}

/// An internal topic and its outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopicAction {
    /// The topic.
    pub topic: String,
    /// The outcome. A new name in it is a topic name.
    pub fate: Fate,
}

/// The changelog of a renamed store. Its records are copied, and the store is restored from the copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangelogCopy {
    /// The old changelog.
    pub from: String,
    /// The new one.
    pub to: String,
}

/// A repartition topic that only the new version has. It is created, and the new version starts at its end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewRepartitionTopic {
    /// The topic.
    pub topic: String,
    /// Its partitions.
    pub partitions: i32,
    /// Its settings.
    pub configs: Vec<(String, String)>,
    /// The old version's topic that it replaces, and whose operator clocks it inherits.
    pub instead_of: Option<String>,
}

/// Unprocessed repartition records of the old version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pending {
    /// The repartition topic.
    pub topic: String,
    /// The number of records.
    pub records: u64,
    /// The new version's topic that takes them over; `None` if the operator has abandoned them.
    pub to: Option<String>,
}

/// The actions of an upgrade, and the problems that must be resolved first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    /// Changelogs, by name.
    pub changelogs: Vec<TopicAction>,
    /// Repartition topics, by name.
    pub repartitions: Vec<TopicAction>,
    /// The changelogs to copy.
    pub carried: Vec<ChangelogCopy>,
    /// The repartition topics to create.
    pub begun: Vec<NewRepartitionTopic>,
    /// The unprocessed repartition records.
    pub pending: Vec<Pending>,
    /// The removed stores whose records become dropped records.
    pub given_up: Vec<OwingStore>,
    /// Other differences between the two lockfiles.
    pub findings: Vec<LockFinding>,
    /// The problems that block the upgrade.
    pub obstacles: Vec<UpgradeBlocker>,
}

/// The suffixes of an application's internal topics. Those of foreign-key joins end with `-topic`.
const CHANGELOG: &str = "-changelog";
const REPARTITIONS: [&str; 2] = ["-repartition", "-topic"];

/// Selects an application's repartition topics by name.
pub(crate) fn repartitions_of<'t>(application_id: &str, topics: impl Iterator<Item = &'t String>) -> Vec<&'t str> {
    let own = own_topics(application_id, topics);
    own.filter(|topic| REPARTITIONS.iter().any(|end| topic.ends_with(end)))
        .collect()
}

fn own_topics<'t>(application_id: &str, topics: impl Iterator<Item = &'t String>) -> impl Iterator<Item = &'t str> {
    let prefix = format!("{application_id}-");
    topics
        .map(String::as_str)
        .filter(move |topic| topic.starts_with(&prefix))
}

impl Plan {
    /// Compares the two versions and creates the plan.
    #[must_use]
    pub fn of(versions: Versions<'_>, facts: &ClusterFacts) -> Self {
        let mut plan = Plan::default();
        if let (Some(old), Some(new)) = (versions.old, versions.new) {
            for finding in new.compare(old).findings {
                match finding.verdict {
                    LockVerdict::NeedsReset => plan.obstacles.push(UpgradeBlocker::Unusable(finding)),
                    // Renamed stores and topics are carried over, and are handled below.
                    LockVerdict::Rename => {}
                    LockVerdict::Compatible => plan.findings.push(finding),
                }
            }
        }
        plan.changelogs = plan.fates(versions, facts, Kind::Changelog);
        plan.repartitions = plan.fates(versions, facts, Kind::Repartition);
        plan.carry(facts);
        if let Some(new) = versions.new {
            plan.partitions(versions.application_id, new, facts);
            plan.begin(versions.application_id, new, facts);
        }
        plan.unread(versions, facts);
        plan
    }

    /// Returns `true` if the new version can start without an upgrade, given that the group accepts it (`outcome`).
    #[must_use]
    pub fn allows(&self, outcome: Outcome) -> bool {
        match outcome {
            // The topics match the new version, but a group knows nothing about the format of their rows.
            Outcome::SameTopology => !self
                .obstacles
                .iter()
                .any(|obstacle| matches!(obstacle, UpgradeBlocker::Unusable(_) | UpgradeBlocker::Owed(_))),
            _ => {
                self.obstacles.is_empty() && self.carried.is_empty() && self.begun.is_empty() && self.pending.is_empty()
            }
        }
    }

    /// Determines the outcome of each existing topic, by topic name.
    fn fates(&mut self, versions: Versions<'_>, facts: &ClusterFacts, kind: Kind) -> Vec<TopicAction> {
        let app = versions.application_id;
        let Some(new) = versions.new else {
            // The new version uses any topic that is named after one of its stores.
            let topics = kind.of_cluster(app, facts).into_iter();
            return topics
                .map(|topic| TopicAction {
                    topic,
                    fate: Fate::Kept,
                })
                .collect();
        };
        let Some(old) = versions.old else {
            let names: BTreeSet<String> = kind.of_lock(app, new).into_values().collect();
            let fate = |topic: String| {
                let fate = if names.contains(&topic) {
                    Fate::Kept
                } else {
                    Fate::Dropped
                };
                TopicAction { topic, fate }
            };
            return kind.of_cluster(app, facts).into_iter().map(fate).collect();
        };
        let (was, is) = (kind.of_lock(app, old), kind.of_lock(app, new));
        let fates = match kind {
            Kind::Changelog => fates_of_stores(new, old),
            Kind::Repartition => fates_of_repartitions(new, old),
        };
        let mut found = Vec::new();
        for (name, fate) in fates {
            let Some(topic) = was.get(&name).filter(|topic| facts.partitions.contains_key(*topic)) else {
                continue;
            };
            let fate = match fate {
                Fate::Renamed(name) => is.get(&name).cloned().map_or(Fate::Dropped, Fate::Renamed),
                Fate::Unsure(like) => {
                    self.obstacles.push(UpgradeBlocker::Unsure {
                        name,
                        like: like.clone(),
                    });
                    Fate::Unsure(like)
                }
                fate => fate,
            };
            found.push(TopicAction {
                topic: topic.clone(),
                fate,
            });
        }
        found
    }

    fn carry(&mut self, facts: &ClusterFacts) {
        for changelog in &self.changelogs {
            let Fate::Renamed(to) = &changelog.fate else { continue };
            let from = changelog.topic.clone();
            // If the numbers in generated names have shifted by one, each copy would overwrite the next changelog.
            let of_old = self.changelogs.iter().any(|old| old.topic == *to);
            if of_old || facts.filled.contains(to) {
                self.obstacles.push(UpgradeBlocker::Taken { from, to: to.clone() });
            } else {
                self.carried.push(ChangelogCopy { from, to: to.clone() });
            }
        }
    }

    /// Handles unprocessed records in repartition topics that the new version does not read. Those of a renamed topic
    /// are copied to it. Only the old version can process the others.
    fn unread(&mut self, versions: Versions<'_>, facts: &ClusterFacts) {
        let known = versions.new.is_some();
        for repartition in &self.repartitions {
            let topic = repartition.topic.clone();
            let records = facts.unread.get(&topic).copied().unwrap_or(0);
            if records == 0 || (known && repartition.fate == Fate::Kept) {
                continue;
            }
            let to = self.taker(&topic, versions, facts);
            if to.is_some() || facts.given_up.contains(&topic) {
                self.pending.push(Pending { topic, records, to });
            } else {
                self.obstacles.push(UpgradeBlocker::Unread { topic, records, known });
            }
        }
    }

    /// Returns the new topic that the same steps read in place of this one, with the same partition count.
    fn taker(&self, topic: &str, versions: Versions<'_>, facts: &ClusterFacts) -> Option<String> {
        let (old, new) = (versions.old?, versions.new?);
        let begin = self
            .begun
            .iter()
            .find(|begin| begin.instead_of.as_deref() == Some(topic))?;
        let prefix = format!("{}-", versions.application_id);
        let (was, is) = (topic.strip_prefix(&prefix)?, begin.topic.strip_prefix(&prefix)?);
        let fits = facts.partitions.get(topic) == Some(&begin.partitions) && takes_over(new, is, old, was);
        fits.then(|| begin.topic.clone())
    }

    /// Plans the repartition topics that the group has not read.
    fn begin(&mut self, app: &str, new: &TopologyLock, facts: &ClusterFacts) {
        let mut sizes = facts.partitions.clone();
        let repartitions = locked_repartitions(new);
        // One topic may feed the next, so repeat for the longest possible chain.
        for _ in &repartitions {
            for repartition in &repartitions {
                let fed_by = repartition
                    .fed_by
                    .iter()
                    .map(|topic| sizes.get(&topic.name(app)).copied());
                let largest = fed_by
                    .collect::<Option<Vec<i32>>>()
                    .and_then(|counts| counts.into_iter().max());
                if let Some(count) = repartition.partitions.or(largest) {
                    sizes.entry(format!("{app}-{}", repartition.topic)).or_insert(count);
                }
            }
        }
        for repartition in repartitions {
            let topic = format!("{app}-{}", repartition.topic);
            // A topic that the old version also writes may hold records before any offset is committed for it.
            let is_kept = |old: &TopicAction| old.topic == topic && old.fate == Fate::Kept;
            let is_new = !facts.committed.contains(&topic) && !self.repartitions.iter().any(is_kept);
            let Some(partitions) = sizes.get(&topic).copied().filter(|_| is_new) else {
                continue;
            };
            let is_it = |old: &&TopicAction| old.fate == Fate::Renamed(topic.clone());
            let instead_of = self.repartitions.iter().find(is_it).map(|old| old.topic.clone());
            // The stores downstream have the count of the old topic, even if an input has grown since.
            let kept = instead_of.iter().find_map(|old| facts.partitions.get(old).copied());
            let kept = kept.filter(|_| facts.of_group.is_none() && repartition.partitions.is_none());
            let partitions = kept.map_or(partitions, |kept| kept.min(partitions));
            self.begun.push(NewRepartitionTopic {
                topic,
                partitions,
                configs: repartition.configs,
                instead_of,
            });
        }
    }

    /// Finds existing topics whose partition count differs from the new version's task count.
    fn partitions(&mut self, app: &str, new: &TopologyLock, facts: &ClusterFacts) {
        let largest = |topics: &[LockedTopic]| {
            let counts: Option<Vec<i32>> = topics
                .iter()
                .map(|topic| facts.partitions.get(&topic.name(app)).copied())
                .collect();
            counts?.into_iter().max()
        };
        // Outside a streams group, topics downstream of a repartition keep their counts when an input grows. The start-up
        // check, which knows the topology's nodes, decides whether that is safe.
        let count = |topic: &str| facts.partitions.get(&format!("{app}-{topic}")).copied();
        let kept = |topic: &str, wanted: Option<i32>| count(topic).filter(|_| facts.of_group.is_none()).min(wanted);
        let changelogs = locked_changelogs(new).into_iter().map(|log| {
            let is_kept =
                |read: &LockedTopic| matches!(read, LockedTopic::Own(read) if count(read) == count(&log.topic));
            let wanted = largest(&log.reads);
            let kept = kept(&log.topic, wanted).filter(|_| log.reads.iter().any(is_kept));
            (log.topic, kept.or(wanted))
        });
        let repartitions = locked_repartitions(new).into_iter().map(|topic| {
            let derived = largest(&topic.fed_by);
            let wanted = topic.partitions.or(kept(&topic.topic, derived)).or(derived);
            (topic.topic, wanted)
        });
        for (topic, wanted) in repartitions.chain(changelogs) {
            let topic = format!("{app}-{topic}");
            let there = facts.partitions.get(&topic).copied();
            if let (Some(wanted), Some(there)) = (wanted, there)
                && wanted != there
            {
                self.obstacles.push(UpgradeBlocker::Partitions { topic, there, wanted });
            }
        }
    }
}

#[derive(Clone, Copy)]
enum Kind {
    Changelog,
    Repartition,
}

impl Kind {
    /// Returns a lockfile's topics, by store or repartition name.
    fn of_lock(self, app: &str, lock: &TopologyLock) -> BTreeMap<String, String> {
        let named = |name: String, topic: &str| (name, format!("{app}-{topic}"));
        match self {
            Kind::Changelog => {
                let logs = locked_changelogs(lock).into_iter();
                logs.map(|log| named(log.store, &log.topic)).collect()
            }
            Kind::Repartition => {
                let topics = locked_repartitions(lock).into_iter();
                topics.map(|topic| named(topic.topic.clone(), &topic.topic)).collect()
            }
        }
    }

    /// Returns the application's existing topics.
    fn of_cluster(self, app: &str, facts: &ClusterFacts) -> Vec<String> {
        let topics = facts.partitions.keys();
        let found: Vec<&str> = match self {
            Kind::Changelog => own_topics(app, topics)
                .filter(|topic| topic.ends_with(CHANGELOG))
                .collect(),
            Kind::Repartition => repartitions_of(app, topics),
        };
        let of_group = |topic: &&str| facts.of_group.as_ref().is_none_or(|topics| topics.contains(*topic));
        found.into_iter().filter(of_group).map(str::to_owned).collect()
    }
}

impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (kind, topics) in [
            ("changelog", &self.changelogs),
            ("repartition topic", &self.repartitions),
        ] {
            for TopicAction { topic, fate } in topics {
                match fate {
                    Fate::Kept => writeln!(f, "kept      {kind} {topic}")?,
                    Fate::Renamed(to) if self.carried.iter().any(|carry| carry.from == *topic) => {
                        writeln!(f, "copied    {kind} {topic} to {to}, from which the store is restored")?;
                    }
                    Fate::Renamed(to) => writeln!(f, "renamed   {kind} {topic}, now {to}")?,
                    Fate::Dropped => writeln!(f, "dropped   {kind} {topic}: not used by the new version")?,
                    Fate::Unsure(_) => writeln!(f, "ambiguous {kind} {topic}")?,
                }
            }
        }
        for begin in &self.begun {
            writeln!(
                f,
                "created   repartition topic {} ({} partitions)",
                begin.topic, begin.partitions
            )?;
        }
        for Pending { topic, records, to } in &self.pending {
            match to {
                Some(to) => writeln!(f, "forwarded {records} unprocessed records from {topic} to {to}")?,
                None => writeln!(f, "DISCARDED {records} unprocessed records in {topic}, as requested")?,
            }
        }
        for OwingStore { store, records, .. } in &self.given_up {
            writeln!(
                f,
                "MOVED     {} records of {store} to the dropped records, as requested",
                records.len()
            )?;
        }
        for finding in &self.findings {
            writeln!(f, "note      {}: {}", finding.what, finding.advice)?;
        }
        for obstacle in &self.obstacles {
            writeln!(f, "BLOCKER   {obstacle}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
