//! Configs of internal topics: the library's defaults, overridden by the application's, then by the store's.
//!
//! Source: `InternalTopicConfig` and its subclasses. The coordinator of a streams group compares these configs with the
//! ones it stored, so they are part of the contract with other versions and with Java members.

use std::collections::BTreeMap;

use super::{ChangelogDefinition, ChangelogKind};

const CLEANUP_POLICY: &str = "cleanup.policy";
const MESSAGE_TIMESTAMP_TYPE: &str = "message.timestamp.type";
const MIN_COMPACTION_LAG: &str = "min.compaction.lag.ms";
const RETENTION: &str = "retention.ms";
const SEGMENT_BYTES: &str = "segment.bytes";

/// The extra time that versioned stores keep beyond their history: one day. The setting for windows does not apply.
pub(super) const VERSIONED_ADDITIONAL_LAG_MS: i64 = 86_400_000;

/// The configuration that applies to all internal topics of an application.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InternalTopicDefaults {
    /// The replication factor; -1 uses the brokers' default. Java: `replication.factor`.
    pub replication_factor: i16,
    /// Configs for every internal topic. Java: the `topic.` settings, without that prefix. An empty value leaves a
    /// config to the brokers, except for `cleanup.policy`.
    pub topic_configs: BTreeMap<String, String>,
    /// The extra retention of window changelogs beyond that of their store, in milliseconds. Java:
    /// `windowstore.changelog.additional.retention.ms`.
    pub window_store_additional_retention_ms: i64,
}

impl Default for InternalTopicDefaults {
    /// Returns Java's defaults: the brokers' replication factor, no overrides, and one day of extra retention.
    fn default() -> Self {
        InternalTopicDefaults {
            replication_factor: -1,
            topic_configs: BTreeMap::new(),
            window_store_additional_retention_ms: 86_400_000,
        }
    }
}

impl InternalTopicDefaults {
    /// Returns the configs of a repartition topic.
    pub(crate) fn repartition(&self) -> BTreeMap<String, String> {
        // Retention is off, because the application purges committed records itself.
        without_empty(self.layered(&[
            (CLEANUP_POLICY, "delete"),
            (RETENTION, "-1"),
            (SEGMENT_BYTES, "52428800"),
        ]))
    }

    /// Returns the configs of a changelog topic.
    pub(crate) fn changelog(&self, changelog: &ChangelogDefinition) -> BTreeMap<String, String> {
        let policy = match changelog.kind {
            ChangelogKind::Windowed { .. } | ChangelogKind::JoinWindow { .. } => "compact,delete",
            ChangelogKind::KeyValue | ChangelogKind::Versioned { .. } => "compact",
        };
        let mut configs = self.layered(&[(CLEANUP_POLICY, policy)]);
        configs.extend(changelog.configs.clone());
        match changelog.kind {
            ChangelogKind::KeyValue => {}
            ChangelogKind::Windowed { retention_ms } => self.set_retention(&mut configs, changelog, retention_ms),
            ChangelogKind::JoinWindow { retention_ms } => {
                // Every key is unique (it has a sequence number), so compaction would keep them all and must not be
                // enabled.
                configs.insert(CLEANUP_POLICY.to_owned(), "delete".to_owned());
                self.set_retention(&mut configs, changelog, retention_ms);
            }
            ChangelogKind::Versioned { history_retention_ms } => {
                let lag_ms = history_retention_ms.saturating_add(VERSIONED_ADDITIONAL_LAG_MS);
                set_unless_given(&mut configs, changelog, MIN_COMPACTION_LAG, lag_ms);
            }
        }
        without_empty(configs)
    }

    fn set_retention(
        &self,
        configs: &mut BTreeMap<String, String>,
        changelog: &ChangelogDefinition,
        retention_ms: i64,
    ) {
        let retention_ms = retention_ms.saturating_add(self.window_store_additional_retention_ms);
        set_unless_given(configs, changelog, RETENTION, retention_ms);
    }

    fn layered(&self, library: &[(&str, &str)]) -> BTreeMap<String, String> {
        let library = library.iter().chain(&[(MESSAGE_TIMESTAMP_TYPE, "CreateTime")]);
        let mut configs: BTreeMap<String, String> = library
            .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()))
            .collect();
        configs.extend(self.topic_configs.clone());
        configs
    }
}

/// Removes the configs with an empty value, because some services reject topics that set them. The cleanup policy stays:
/// the brokers' default would delete a changelog's rows.
fn without_empty(mut configs: BTreeMap<String, String>) -> BTreeMap<String, String> {
    configs.retain(|key, value| !value.is_empty() || key == CLEANUP_POLICY);
    configs
}

/// Sets a time derived from the store. It overrides the configuration for all topics, but not the store's own configs.
fn set_unless_given(configs: &mut BTreeMap<String, String>, changelog: &ChangelogDefinition, key: &str, ms: i64) {
    if !changelog.configs.contains_key(key) {
        configs.insert(key.to_owned(), ms.to_string());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn map(entries: &[(&str, &str)]) -> BTreeMap<String, String> {
        entries
            .iter()
            .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()))
            .collect()
    }

    fn with_topic_configs(entries: &[(&str, &str)]) -> InternalTopicDefaults {
        InternalTopicDefaults {
            topic_configs: map(entries),
            ..InternalTopicDefaults::default()
        }
    }

    #[test]
    fn the_configuration_overrides_the_library_and_the_store_overrides_both() {
        let defaults = with_topic_configs(&[("cleanup.policy", "delete"), ("segment.ms", "1"), ("retention.ms", "5")]);
        let repartition = defaults.repartition();
        assert_eq!((&*repartition["retention.ms"], &*repartition["segment.ms"]), ("5", "1"));
        let changelog = ChangelogDefinition::new(ChangelogKind::KeyValue).with_configs(map(&[("segment.ms", "2")]));
        let expected = [
            ("cleanup.policy", "delete"),
            ("message.timestamp.type", "CreateTime"),
            ("retention.ms", "5"),
            ("segment.ms", "2"),
        ];
        assert_eq!(defaults.changelog(&changelog), map(&expected));
    }

    #[test]
    fn a_window_retention_yields_only_to_the_stores_own() {
        let defaults = with_topic_configs(&[("retention.ms", "5")]);
        let windowed = ChangelogDefinition::new(ChangelogKind::Windowed { retention_ms: 1000 });
        assert_eq!(defaults.changelog(&windowed)["retention.ms"], "86401000");
        let given = windowed.with_configs(map(&[("retention.ms", "7")]));
        assert_eq!(defaults.changelog(&given)["retention.ms"], "7");
        let endless = ChangelogDefinition::new(ChangelogKind::Windowed { retention_ms: i64::MAX });
        assert_eq!(defaults.changelog(&endless)["retention.ms"], i64::MAX.to_string());
    }

    #[test]
    fn join_windows_are_never_compacted() {
        let join = ChangelogDefinition::new(ChangelogKind::JoinWindow { retention_ms: 25_000 });
        let join = join.with_configs(map(&[("cleanup.policy", "compact")]));
        let configs = with_topic_configs(&[("cleanup.policy", "compact")]).changelog(&join);
        assert_eq!(
            (&*configs["cleanup.policy"], &*configs["retention.ms"]),
            ("delete", "86425000")
        );
    }

    #[test]
    fn versions_are_kept_from_compaction_for_their_history_and_a_day() {
        let versioned = ChangelogDefinition::new(ChangelogKind::Versioned {
            history_retention_ms: 60_000,
        });
        let defaults = InternalTopicDefaults {
            window_store_additional_retention_ms: 0,
            ..Default::default()
        };
        let configs = defaults.changelog(&versioned);
        assert_eq!(
            (&*configs["cleanup.policy"], &*configs["min.compaction.lag.ms"]),
            ("compact", "86460000")
        );
        let given = versioned.with_configs(map(&[("min.compaction.lag.ms", "3")]));
        assert_eq!(defaults.changelog(&given)["min.compaction.lag.ms"], "3");
    }
}
