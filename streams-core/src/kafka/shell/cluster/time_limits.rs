//! Removes the timestamp limits that internal topics inherit from the brokers. With such a limit, one old record would
//! stop the application at every start, because a changelog or repartition record carries its event time.
//!
//! The limits cannot be lifted in the plan: a streams group rejects a member whose topic configs differ from its own, and
//! the settings' names depend on the brokers' version.

use std::collections::BTreeSet;
use std::time::Duration;

use super::topic_limits::Described;
use super::{Cluster, REQUEST_TIMEOUT_MS, topics_of};
use crate::kafka::admin::{AdminClient, actual_setting};
use crate::kafka::errors::ClientError;
use crate::kafka::shell::sync::lock;
use crate::topology::TopologyPlan;
use crate::topology::requirements::{lift_command, lifted_time_limits};
use streams_core_client::deadline::Deadline;

/// The pause between checks whether a change has reached the brokers.
const PAUSE: Duration = Duration::from_millis(50);

type Settings = Vec<(String, String)>;

/// Returns the topics that need a change, each with its new settings.
fn changes(described: Described, max_ahead_ms: i64) -> impl Iterator<Item = (String, Settings)> {
    described.into_iter().filter_map(move |(topic, configs)| {
        let configs = configs.ok()?;
        let lifted = lifted_time_limits(max_ahead_ms, |setting| actual_setting(&configs, setting));
        (!lifted.is_empty()).then_some((topic, lifted))
    })
}

/// Returns the settings with which to create an internal topic, which needs no AlterConfigs permission. The brokers'
/// defaults are taken from the application's existing topics, because reading them needs a permission on the cluster.
pub(super) fn of_brokers(admin: &AdminClient, plan: &TopologyPlan, max_ahead_ms: i64, deadline: Deadline) -> Settings {
    let described = admin.describe_configs_of(&topics_of(plan), deadline.remaining_ms() / 2 + 1);
    let lifted = changes(described.unwrap_or_default(), max_ahead_ms).flat_map(|(_, lifted)| lifted);
    Vec::from_iter(BTreeSet::from_iter(lifted))
}

impl Cluster {
    /// Lifts the limits of existing internal topics. A change that the brokers deny is logged with its command. The error
    /// is a request to repeat.
    pub(super) fn lift_time_limits(&self, described: Described, max_ahead_ms: i64) -> Result<(), ClientError> {
        let (mut changed, mut denied) = (Vec::new(), lock(&self.keeps_time_limits));
        for (topic, lifted) in changes(described, max_ahead_ms) {
            if denied.contains(&topic) {
                continue;
            }
            match self.admin.set_configs(&topic, &lifted, REQUEST_TIMEOUT_MS) {
                Ok(()) => {
                    tracing::info!(
                        topic,
                        ?lifted,
                        "removed the brokers' timestamp limit from an internal topic"
                    );
                    changed.push(topic);
                }
                Err(error) if error.kind.is_transient() => return Err(error),
                Err(error) => {
                    let remedy = lift_command(&topic, &lifted);
                    tracing::warn!(
                        %error, remedy,
                        "failed to remove the brokers' timestamp limit from an internal topic; a record with an event time \
                         outside it will stop the application"
                    );
                    denied.insert(topic);
                }
            }
        }
        // Tasks check their records against the cached limits, which this refreshes.
        let changed: Vec<&str> = changed.iter().map(String::as_str).collect();
        let deadline = Deadline::after_ms(REQUEST_TIMEOUT_MS);
        while changes(self.limits.describe(&changed, REQUEST_TIMEOUT_MS)?, max_ahead_ms).count() > 0
            && !deadline.has_passed()
        {
            std::thread::park_timeout(PAUSE);
        }
        Ok(())
    }
}
