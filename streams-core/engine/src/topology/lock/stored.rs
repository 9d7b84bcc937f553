//! A lock's store descriptions, for tools that read stored rows.

use super::compare::stores;
use super::{Facts, TopologyLock};
use crate::topology::topic_config::VERSIONED_ADDITIONAL_LAG_MS;

/// A store as recorded in a lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LockedStore {
    /// Its name.
    pub name: String,
    /// `key-value`, `window`, `join-window`, `session`, `versioned`, `expiring` or `other`.
    pub kind: String,
    /// The key format, from [`Serde::format`](crate::Serde::format); empty if unknown. Calendar windows add their rule.
    pub key: String,
    /// The value format.
    pub value: String,
    /// Whether each value has an eight-byte event-time prefix.
    pub has_time: bool,
    /// The changelog topic; `None` if logging is disabled.
    pub changelog: Option<String>,
    /// The external topics that feed the store.
    pub from: Vec<String>,
}

impl LockedStore {
    /// Returns the key format without the rule of calendar windows.
    #[must_use]
    pub fn key_format(&self) -> &str {
        match self.key.split_once(" by ") {
            Some((format, _rule)) if self.kind == "window" => format,
            _ => &self.key,
        }
    }
}

impl TopologyLock {
    /// Returns whether a store is versioned, and its changelog has the compaction lag that follows from its history.
    pub(crate) fn has_derived_lag(&self, store: &str) -> bool {
        let stores = stores(self);
        let Some((_, facts)) = stores.iter().find(|(name, _)| **name == store) else {
            return false;
        };
        let number = |fact: &str| facts.get(fact)?.parse::<i64>().ok();
        let derived_ms = number("history.ms").map(|ms| ms.saturating_add(VERSIONED_ADDITIONAL_LAG_MS));
        derived_ms.is_some() && derived_ms == number("changelog.min.compaction.lag.ms")
    }
}

/// Returns the stores, sorted by name, with the full changelog names for `application_id`.
///
/// ```
/// use streams_core::topology::TopologyLock;
/// let lock = TopologyLock::parse("version = 1\n[store counts]\nkind = key-value\nvalue = long\nchangelog = counts-changelog")?;
/// let counts = &streams_core::topology::locked_stores(&lock, "shop")[0];
/// assert_eq!((&*counts.value, counts.changelog.as_deref()), ("long", Some("shop-counts-changelog")));
/// # Ok::<(), streams_core::topology::LockError>(())
/// ```
#[must_use]
pub fn locked_stores(lock: &TopologyLock, application_id: &str) -> Vec<LockedStore> {
    let text = |facts: &Facts, fact: &str| facts.get(fact).cloned().unwrap_or_default();
    let store = |(name, facts): (&str, &Facts)| LockedStore {
        name: name.to_owned(),
        kind: text(facts, "kind"),
        key: text(facts, "key"),
        value: text(facts, "value"),
        has_time: facts.contains_key("value.time"),
        changelog: match &*text(facts, "changelog") {
            "" | "off" => None,
            log => Some(match log.strip_prefix("topic ") {
                Some(topic) => topic.to_owned(),
                None => format!("{application_id}-{log}"),
            }),
        },
        from: text(facts, "from")
            .split(", ")
            .filter(|topic| !topic.is_empty())
            .map(str::to_owned)
            .collect(),
    };
    stores(lock).into_iter().map(store).collect()
}
