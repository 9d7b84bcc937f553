//! Reports that tasks commit for tools, in the named entries of the offset metadata: drops, problems and lateness cutoffs.
//!
//! Except for the counts of problems, these entries only grow. Their keys contain a slash, which no store name can.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::CommitMetadata;
use super::keys::MetadataKey;
use crate::TaskId;

/// `<task>/<reason>` follows. The value is the number of records that the task has dropped.
const DROPPED: &str = MetadataKey::Dropped.text();
/// `<task>/<reason>` follows. The value is the wall clock of the last drop.
const DROPPED_AT: &str = MetadataKey::DroppedAt.text();
/// `<task>/<name>` follows. The value is the number of cases of an application's problem.
const PROBLEM: &str = MetadataKey::Problem.text();
/// `<task>/<name>` follows. The value is the wall clock of the last case. A watched problem has no such entry.
const PROBLEM_AT: &str = MetadataKey::ProblemAt.text();
/// A store's name follows. Records with an event time below the value are late for its operator. Without a name, the entry
/// indicates that the task commits its cutoffs.
pub const LATE_BEFORE: &str = MetadataKey::LateBefore.text();
/// Like [`LATE_BEFORE`], for an operator that also discards duplicates.
pub const DEDUPLICATES_FROM: &str = MetadataKey::DeduplicatesFrom.text();

/// Returns the keys of a task's drop count and of its last drop's time.
pub fn drop_keys(task: TaskId, reason: &str) -> [String; 2] {
    [DROPPED, DROPPED_AT].map(|prefix| format!("{prefix}{task}/{reason}"))
}

/// Returns whether a key is one of the [`drop_keys`] of this task.
pub fn is_drop_key(task: TaskId, key: &str) -> bool {
    drop_keys(task, "").iter().any(|prefix| key.starts_with(prefix))
}

/// Returns the keys of a task's count of a problem and of its last case's time.
pub fn problem_keys(task: TaskId, name: &str) -> [String; 2] {
    [PROBLEM, PROBLEM_AT].map(|prefix| format!("{prefix}{task}/{name}"))
}

impl CommitMetadata {
    /// Returns the metadata without the counts of drops and problems, which belong to the task that committed them.
    pub fn without_drop_counts(mut self) -> Self {
        let prefixes = [DROPPED, DROPPED_AT, PROBLEM, PROBLEM_AT];
        self.entries
            .retain(|key, _| !prefixes.iter().any(|prefix| key.starts_with(prefix)));
        self
    }

    /// Returns the name, the count and the wall-clock time of the last case for each count of a problem.
    pub fn problem_counts(&self) -> impl Iterator<Item = (&str, i64, Option<i64>)> {
        self.entries.iter().filter_map(|(key, count)| {
            let name = key.strip_prefix(PROBLEM)?;
            let last_ms = self.entries.get(&*format!("{PROBLEM_AT}{name}")).copied();
            Some((name.split_once('/')?.1, *count, last_ms))
        })
    }

    /// Returns the reason, the count and the wall-clock time of the last drop for each drop count.
    pub fn drop_counts(&self) -> impl Iterator<Item = (&str, u64, i64)> {
        self.entries.iter().filter_map(|(key, records)| {
            let name = key.strip_prefix(DROPPED)?;
            let last_ms = self.entries.get(&*format!("{DROPPED_AT}{name}")).copied().unwrap_or(0);
            Some((name.rsplit('/').next()?, u64::try_from(*records).unwrap_or(0), last_ms))
        })
    }

    /// Returns the time from which a standby must keep the windows of a store. Without one, it must keep them all.
    pub fn kept_from_ms(&self, store: &str) -> Option<i64> {
        let own = self.entries.get(&*MetadataKey::KeptFrom.with(store));
        own.or_else(|| self.entries.get(MetadataKey::KeptFrom.text())).copied()
    }

    /// Runs `add` on the metadata without the entries for tools, then restores those that fit. Processing does not need them.
    pub fn before_reports(&mut self, add: impl FnOnce(&mut Self)) {
        let groups: [&[&str]; 6] = [
            &MetadataKey::FOR_DEPLOYS.map(MetadataKey::text),
            &[DROPPED, DROPPED_AT],
            &[LATE_BEFORE, DEDUPLICATES_FROM],
            &[PROBLEM, PROBLEM_AT],
            &[MetadataKey::LookedUp, MetadataKey::Missed, MetadataKey::RowsHaveTimers].map(MetadataKey::text),
            &[MetadataKey::KeptFrom.text()],
        ];
        let mut reports = groups.map(|_| BTreeMap::new());
        self.entries.retain(|key, value| {
            let is_own = |prefixes: &&[&str]| prefixes.iter().any(|prefix| key.starts_with(prefix));
            let Some(group) = groups.iter().position(is_own).and_then(|at| reports.get_mut(at)) else {
                return true;
            };
            group.insert(Arc::clone(key), *value);
            false
        });
        add(self);
        for group in reports.into_iter().filter(|group| !group.is_empty()) {
            let keys = self.entries.keys().chain(group.keys());
            if Self::encoded_length(keys.map(|key| &**key)) <= Self::MAX_CHARACTERS {
                self.entries.extend(group);
            }
        }
        let names_store = |key: &Arc<str>| MetadataKey::KeptFrom.suffix_of(key).is_some_and(|it| !it.is_empty());
        if self.entries.keys().any(names_store) {
            self.entries.remove(MetadataKey::KeptFrom.text());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_for_tools_never_make_the_metadata_too_long_or_displace_others() {
        let mut kept = Vec::new();
        for length in [10, 2_940, 3_040] {
            let (mut metadata, needed) = (CommitMetadata::default(), "x".repeat(length));
            for key in drop_keys(TaskId::new(0, 1), "late") {
                metadata.raise(&key, 3);
            }
            metadata.raise(&format!("{LATE_BEFORE}{}", "y".repeat(100)), 5);
            metadata.before_reports(|metadata| metadata.raise(&needed, 1));
            assert!(metadata.encode().is_ok() && metadata.entries.contains_key(&*needed));
            kept.push((metadata.entries.len(), metadata.drop_counts().count()));
        }
        assert_eq!(kept, [(4, 1), (3, 1), (1, 0)]);
    }
}
