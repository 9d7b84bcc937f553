//! Deletes and recreates topics under the same name.
//!
//! The controller responds before the brokers learn of a change. Until then, a broker acknowledges records for the
//! deleted topic and discards them with it. Neither librdkafka's creation response nor a produce request includes the
//! topic id, so each change waits until every broker reflects the previous one.

use std::collections::BTreeMap;

use super::{Clients, UpgradeError, WRITE_LIMIT_MS};
use crate::config;
use crate::kafka::admin::{TopicConfig, TopicSpec, actual_setting, own_settings};
use crate::kafka::deadline::Deadline;
use crate::kafka::errors::ClientErrorKind;
use crate::kafka::group::known_by_each_broker;
use crate::topology::requirements::lifted_time_limits;
use crate::topology::{InternalTopicDefaults, Topology, plan_of, raised_compaction_lag, versioned_changelogs};

/// The pause between checks of the brokers.
const PAUSE: std::time::Duration = std::time::Duration::from_millis(50);

/// The topics of a cluster whose brokers may have stale metadata.
pub(in crate::kafka) trait Topics {
    /// Creates a topic. Returns `false` if the controller already has one with that name.
    fn create(&self, spec: &TopicSpec) -> Result<bool, UpgradeError>;
    /// Deletes a topic. A missing topic is not an error.
    fn delete(&self, topic: &str) -> Result<(), UpgradeError>;
    /// Returns each broker's id and whether it has the topic.
    fn known(&self, topic: &str) -> Result<Vec<(i32, bool)>, UpgradeError>;

    /// Like [`create`](Self::create), but waits until every broker has the topic.
    fn create_everywhere(&self, spec: &TopicSpec) -> Result<bool, UpgradeError> {
        let is_new = self.create(spec)?;
        wait_for_brokers(self, &spec.name, Some(true)).map(|_| is_new)
    }

    /// Deletes a topic and waits until no broker has it.
    fn delete_everywhere(&self, topic: &str) -> Result<(), UpgradeError> {
        self.delete(topic)?;
        wait_for_brokers(self, topic, Some(false)).map(drop)
    }

    /// Recreates a topic. Waits until every broker has the new topic and none has an earlier one with its name.
    fn recreate_topic(&self, spec: &TopicSpec) -> Result<(), UpgradeError> {
        // A killed run may have left a change in flight. A broker that has not seen a creation looks like one that has
        // seen the deletion after it, so the brokers must agree first. If none has seen the creation, a second round is
        // needed.
        for _ in 0..2 {
            if wait_for_brokers(self, &spec.name, None)? {
                self.delete_everywhere(&spec.name)?;
            }
            if self.create_everywhere(spec)? {
                return Ok(());
            }
        }
        Err(UpgradeError::Unsettled {
            topic: spec.name.clone(),
            reason: "another client recreates it each time it is deleted".to_owned(),
        })
    }
}

/// Waits until all brokers agree with each other and with `expected`. Returns whether they have the topic.
#[allow(clippy::disallowed_methods, reason = "a pause between looks at other machines")]
fn wait_for_brokers(
    topics: &(impl Topics + ?Sized),
    topic: &str,
    expected: Option<bool>,
) -> Result<bool, UpgradeError> {
    let deadline = Deadline::after_ms(WRITE_LIMIT_MS);
    loop {
        let known = topics.known(topic)?;
        let there = expected.unwrap_or_else(|| known.iter().any(|(_, has_it)| *has_it));
        let Some((broker, _)) = known.iter().find(|(_, has_it)| *has_it != there) else {
            return Ok(there);
        };
        if deadline.has_passed() {
            let says = if there { "lacks" } else { "has" };
            return Err(UpgradeError::Unsettled {
                topic: topic.to_owned(),
                reason: format!("broker {broker} still {says} it after {WRITE_LIMIT_MS} ms"),
            });
        }
        std::thread::sleep(PAUSE);
    }
}

impl Topics for Clients {
    fn create(&self, spec: &TopicSpec) -> Result<bool, UpgradeError> {
        let made = self.admin.create_topics(std::slice::from_ref(spec), self.timeout_ms)?;
        match made.into_iter().try_for_each(|(_, made)| made) {
            Err(error) if error.kind != ClientErrorKind::TopicExists => Err(error.into()),
            made => Ok(made.is_ok()),
        }
    }

    fn delete(&self, topic: &str) -> Result<(), UpgradeError> {
        let deleted = self.admin.delete_topics(&[topic], self.timeout_ms)?;
        match deleted.into_iter().try_for_each(|(_, deleted)| deleted) {
            Err(error) if error.kind != ClientErrorKind::UnknownTopic => Err(error.into()),
            _ => Ok(()),
        }
    }

    fn known(&self, topic: &str) -> Result<Vec<(i32, bool)>, UpgradeError> {
        Ok(known_by_each_broker(&self.target, topic)?)
    }
}

impl Clients {
    /// Makes the changelogs that these clients create for `topology` keep all versions. An invalid topology has none.
    pub(in crate::kafka) fn for_topology(mut self, topology: &Topology) -> Self {
        if let Ok(plan) = plan_of(topology, &self.config.application_id, &InternalTopicDefaults::default()) {
            self.versioned_changelogs = versioned_changelogs(topology, &plan);
        }
        self
    }

    /// Recreates `to` with the settings of `from`, including any that were changed manually.
    pub(in crate::kafka) fn make_like(&self, from: &str, to: &str, partitions: i32) -> Result<(), UpgradeError> {
        self.recreate_topic(&self.spec_like(from, to, partitions)?)
    }

    /// Returns the topic that [`make_like`](Self::make_like) creates.
    pub(in crate::kafka) fn spec_like(&self, from: &str, to: &str, partitions: i32) -> Result<TopicSpec, UpgradeError> {
        let configs = self.admin.describe_configs(from, self.timeout_ms)?;
        let needed = self.settings_for_old_records(to, &configs);
        Ok(TopicSpec {
            name: to.to_owned(),
            partitions,
            replication_factor: self.replication_factor,
            configs: Vec::from_iter(BTreeMap::from_iter(own_settings(configs).chain(needed))),
        })
    }

    /// Returns the settings that `topic`, with these `configs`, needs before records with old event times are copied into it.
    pub(in crate::kafka) fn settings_for_old_records(
        &self,
        topic: &str,
        configs: &BTreeMap<String, TopicConfig>,
    ) -> Vec<(String, String)> {
        let mut settings = self.lifted_time_limits(configs);
        if self.versioned_changelogs.contains(topic) {
            settings.extend(raised_compaction_lag(|name| configs.get(name)?.value.as_deref()));
        }
        settings
    }

    /// Returns the settings with which a topic accepts copies of records that have aged beyond the brokers' limit.
    pub(in crate::kafka) fn lifted_time_limits(
        &self,
        configs: &BTreeMap<String, TopicConfig>,
    ) -> Vec<(String, String)> {
        lifted_time_limits(config::effective_max_time_ahead_ms(&self.config), |setting| {
            actual_setting(configs, setting)
        })
    }
}

#[cfg(test)]
mod tests {
    use std::cell::{Cell, RefCell};

    use super::*;

    /// A cluster with lagging brokers. Changes alternately create and delete the topic, so it exists after an odd
    /// number.
    struct Lagging {
        /// The number of checks after which each change was made.
        changes: RefCell<Vec<i32>>,
        looks: Cell<i32>,
        /// The number of checks by which each broker lags.
        lags: [i32; 2],
    }

    impl Lagging {
        fn change_to(&self, there: bool) -> bool {
            let mut changes = self.changes.borrow_mut();
            let differs = (changes.len() % 2 == 1) != there;
            changes.extend(differs.then_some(self.looks.get()));
            differs
        }

        fn heard(&self) -> [usize; 2] {
            let changes = self.changes.borrow();
            self.lags
                .map(|lag| changes.partition_point(|at| at + lag < self.looks.get()))
        }
    }

    impl Topics for Lagging {
        fn create(&self, _: &TopicSpec) -> Result<bool, UpgradeError> {
            Ok(self.change_to(true))
        }

        fn delete(&self, _: &str) -> Result<(), UpgradeError> {
            self.change_to(false);
            Ok(())
        }

        fn known(&self, _: &str) -> Result<Vec<(i32, bool)>, UpgradeError> {
            self.looks.set(self.looks.get() + 1);
            Ok((1..).zip(self.heard().map(|changes| changes % 2 == 1)).collect())
        }
    }

    #[test]
    fn recreated_topic_reaches_every_lagging_broker_after_any_interruption() {
        const LONG_AGO: i32 = -100;
        let spec = TopicSpec {
            name: "changelog".to_owned(),
            partitions: 1,
            replication_factor: 1,
            configs: std::iter::empty::<(String, String)>().collect(),
        };
        for before in [&[][..], &[LONG_AGO], &[0], &[LONG_AGO, 0]] {
            for lags in [[0, 0], [0, 1], [2, 0], [0, 4], [3, 3]] {
                let cluster = Lagging {
                    changes: RefCell::new(before.to_vec()),
                    looks: Cell::new(0),
                    lags,
                };
                cluster.recreate_topic(&spec).unwrap();
                let changes = cluster.changes.borrow().len();
                assert!(changes > before.len() && changes % 2 == 1, "{before:?} {lags:?}");
                assert_eq!(cluster.heard(), [changes; 2], "{before:?} {lags:?}");
            }
        }
    }
}
