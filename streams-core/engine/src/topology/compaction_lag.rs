//! Protects the versions in the changelog of a versioned store from compaction.
//!
//! The planned `min.compaction.lag.ms` is the store's history and a day. But brokers compare it with their own clock, while
//! the records carry event times. They therefore compact old versions that the store still needs, such as those of an import.
//! The plan cannot change, because a streams group rejects other configs. So the lag is raised on the topic itself.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::topology::{ChangelogKind, Topology, TopologyLock, TopologyPlan, find_store, locked_stores};

const LOWER_LAG_CONFIG: &str = "min.compaction.lag.ms";
const UPPER_LAG_CONFIG: &str = "max.compaction.lag.ms";

/// Returns the changelogs that must not be compacted: those of versioned stores whose own configs set no lag.
#[must_use]
pub fn versioned_changelogs(topology: &Topology, plan: &TopologyPlan) -> BTreeSet<Arc<str>> {
    let mut topics = BTreeSet::new();
    for planned in plan.subtopologies.iter().flat_map(|sub| &sub.changelogs) {
        if let Some(store) = find_store(topology, &planned.store)
            && let Some(changelog) = &store.changelog
            && matches!(changelog.kind, ChangelogKind::Versioned { .. })
            && !changelog.configs.contains_key(LOWER_LAG_CONFIG)
            && !planned.source_topic
        {
            topics.insert(Arc::clone(&planned.topic.name));
        }
    }
    topics
}

/// Like [`versioned_changelogs`], for a tool that has only the lockfile.
#[must_use]
pub fn locked_versioned_changelogs(lock: &TopologyLock, application_id: &str) -> BTreeSet<Arc<str>> {
    let mut topics = BTreeSet::new();
    for store in locked_stores(lock, application_id) {
        if lock.has_derived_lag(&store.name) {
            topics.extend(store.changelog.map(Arc::from));
        }
    }
    topics
}

/// Returns the setting that raises the lag of one of the [`versioned_changelogs`], or `None` if it is at its maximum.
/// `setting` returns the topic's current values. Brokers reject a lag above `max.compaction.lag.ms`.
pub fn raised_compaction_lag<'c>(setting: impl Fn(&str) -> Option<&'c str>) -> Option<(String, String)> {
    let number = |name| setting(name)?.trim().parse::<i64>().ok();
    let longest_ms = number(UPPER_LAG_CONFIG).filter(|ms| *ms >= 0).unwrap_or(i64::MAX);
    let is_shorter = number(LOWER_LAG_CONFIG).is_some_and(|lag_ms| lag_ms < longest_ms);
    is_shorter.then(|| (LOWER_LAG_CONFIG.to_owned(), longest_ms.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn raised(min: Option<&str>, max: Option<&str>) -> Option<String> {
        raised_compaction_lag(|name| if name == LOWER_LAG_CONFIG { min } else { max }).map(|(_, value)| value)
    }

    #[test]
    fn a_lockfile_shows_whether_a_store_sets_its_own_lag() {
        let store = |name: &str, lag_ms: i64| {
            format!(
                "[store {name}]\nkind = versioned\nhistory.ms = 1000\nchangelog = {name}-changelog\n\
                 changelog.min.compaction.lag.ms = {lag_ms}\n"
            )
        };
        let text = format!("version = 1\n{}{}", store("derived", 86_401_000), store("own", 5_000));
        let found = locked_versioned_changelogs(&TopologyLock::parse(&text).unwrap(), "app");
        assert_eq!(found, BTreeSet::from(["app-derived-changelog".into()]));
    }

    #[test]
    fn the_lag_is_raised_as_far_as_the_brokers_allow() {
        let longest = i64::MAX.to_string();
        assert_eq!(raised(Some("90000000"), None), Some(longest.clone()));
        assert_eq!(raised(Some("90000000"), Some(&longest)), Some(longest.clone()));
        assert_eq!(raised(Some("90000000"), Some("99000000")).as_deref(), Some("99000000"));
        assert_eq!(raised(Some("90000000"), Some("-1")), Some(longest.clone()));
        assert_eq!(raised(Some(&longest), Some(&longest)), None);
        assert_eq!(raised(None, None), None, "the service has no such setting");
    }
}
