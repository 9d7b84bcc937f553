//! What an upgrade can know about stores without lockfiles, and what it records about them in the offsets.

use super::{CHANGELOG, ClusterFacts, Kind, Plan, TopicAction, UpgradeBlocker, Versions};
use crate::codec::{CommitMetadata, MetadataKey, MetadataKind};
use crate::topology::{Fate, LockFinding, LockVerdict, is_generated};
use crate::upgrade::GroupOffset;

impl Versions<'_> {
    /// Returns the changelogs of the new version.
    pub(crate) fn new_changelogs(&self) -> Vec<String> {
        let of_lock = |new| Kind::Changelog.of_lock(self.application_id, new).into_values();
        self.new.into_iter().flat_map(of_lock).collect()
    }
}

/// Returns the changelogs that the offsets have marks of.
pub(crate) fn marked_changelogs(application_id: &str, offsets: &[GroupOffset]) -> Vec<String> {
    let mut topics = Vec::new();
    for metadata in offsets.iter().filter_map(decoded) {
        let marks = metadata.changelog_marks();
        topics.extend(marks.map(|mark| format!("{application_id}-{}{CHANGELOG}", mark.store)));
    }
    topics
}

fn decoded(offset: &GroupOffset) -> Option<CommitMetadata> {
    CommitMetadata::decode(&offset.metadata)
        .ok()
        .filter(|_| MetadataKind::of(&offset.metadata) != MetadataKind::Absent)
}

impl Plan {
    /// Adds an obstacle where a missing lockfile hides whether a store was renamed. `filled` holds the changelogs of
    /// the new version that have records.
    pub(crate) fn require_lockfiles(&mut self, versions: Versions<'_>, facts: &ClusterFacts, filled: &[String]) {
        let topics = |wanted: &dyn Fn(&TopicAction) -> bool| -> Vec<String> {
            let changelogs = self.changelogs.iter().filter(|log| wanted(log));
            changelogs.map(|log| log.topic.clone()).collect()
        };
        if versions.new.is_none() {
            let prefix = format!("{}-", versions.application_id);
            let changelogs = topics(&|log| log.topic.strip_prefix(&prefix).is_some_and(is_generated));
            if !changelogs.is_empty() {
                self.obstacles.push(UpgradeBlocker::GeneratedNames { changelogs });
            } else if !self.changelogs.is_empty() {
                self.findings.push(LockFinding {
                    verdict: LockVerdict::Compatible,
                    what: "the new version is unknown".to_owned(),
                    advice: "a store keeps its rows only if it keeps its name; pass the lockfiles with --from and --to to check \
                             that"
                        .to_owned(),
                });
            }
        } else if versions.old.is_none() {
            let dropped = topics(&|log| log.fate == Fate::Dropped && !facts.given_up.contains(&log.topic));
            let mut added = versions.new_changelogs();
            added.retain(|topic| !filled.contains(topic));
            if !dropped.is_empty() && !added.is_empty() {
                self.obstacles.push(UpgradeBlocker::Unpaired { dropped, added });
            }
        }
    }

    /// Returns whether [`require_lockfiles`](Self::require_lockfiles) has added an obstacle.
    pub(crate) fn needs_lockfiles(&self) -> bool {
        let mut obstacles = self.obstacles.iter();
        obstacles.any(|found| {
            matches!(
                found,
                UpgradeBlocker::GeneratedNames { .. } | UpgradeBlocker::Unpaired { .. }
            )
        })
    }

    /// Returns the offsets without the marks of stores that this plan copies or knowingly drops. The new version would
    /// not start with those marks. The clocks of a copied store get its new name, so that its closed windows stay closed.
    pub(crate) fn offsets_for_new_version(
        &self,
        versions: Versions<'_>,
        is_given_up: impl Fn(&str) -> bool,
        offsets: &[GroupOffset],
    ) -> Vec<GroupOffset> {
        let is_settled =
            |log: &&TopicAction| log.fate != Fate::Kept && (versions.old.is_some() || is_given_up(&log.topic));
        let gone = self.changelogs.iter().filter(is_settled).map(|log| &log.topic);
        // A copy is a new topic, with another id.
        let gone: Vec<&String> = gone.chain(self.carried.iter().map(|carry| &carry.to)).collect();
        let is_gone = |store: &str| gone.contains(&&format!("{}-{store}{CHANGELOG}", versions.application_id));
        let mut all: Vec<Option<CommitMetadata>> = offsets.iter().map(decoded).collect();
        for metadata in all.iter_mut().flatten() {
            metadata.forget_changelogs(is_gone);
            for (key, value) in std::mem::take(&mut metadata.entries) {
                let renamed = self.renamed_entry(versions.application_id, &key);
                metadata.raise(renamed.as_deref().unwrap_or(&key), value);
            }
        }
        if !gone.is_empty() && !all.iter().flatten().any(CommitMetadata::accounts_for_stores) {
            all.iter_mut().flatten().for_each(CommitMetadata::account_for_stores);
        }
        let edited = |(offset, metadata): (&GroupOffset, Option<CommitMetadata>)| {
            let changed = metadata.filter(|metadata| Some(metadata) != decoded(offset).as_ref());
            let text = changed.and_then(|metadata| metadata.encode().ok());
            GroupOffset {
                metadata: text.unwrap_or_else(|| offset.metadata.clone()),
                ..offset.clone()
            }
        };
        offsets.iter().zip(all).map(edited).collect()
    }

    /// Returns the new key of an operator's entry in the offset metadata, if its store is copied.
    fn renamed_entry(&self, application_id: &str, key: &str) -> Option<String> {
        let changelog_of = |store: &str| format!("{application_id}-{store}{CHANGELOG}");
        let (prefix, name) = MetadataKey::split_store(key);
        let mut store = name;
        if !self.changelogs.iter().any(|log| log.topic == changelog_of(name)) {
            // Each input of a cogroup has a number after the store.
            store = name.trim_end_matches(|c: char| c.is_ascii_digit()).strip_suffix('-')?;
        }
        let copy = self.carried.iter().find(|copy| copy.from == changelog_of(store))?;
        let renamed = copy.to.get(application_id.len() + 1..)?.strip_suffix(CHANGELOG)?;
        Some([prefix, renamed, name.strip_prefix(store)?].concat())
    }

    /// Returns whether the offsets or the topics must change before the new version starts, even in a group that has
    /// its topology already. `edited` are the [offsets for the new version](Self::offsets_for_new_version).
    pub(crate) fn is_outstanding(&self, offsets: &[GroupOffset], edited: &[GroupOffset]) -> bool {
        // Once the new version has committed, its changelogs must not be replaced by copies again.
        let is_accounted_for = offsets
            .iter()
            .filter_map(decoded)
            .any(|found| found.accounts_for_stores());
        offsets != edited
            || (!self.carried.is_empty() && !is_accounted_for)
            || !self.pending.is_empty()
            || !self.given_up.is_empty()
            || self.begun.iter().any(|begin| begin.instead_of.is_some())
    }
}
