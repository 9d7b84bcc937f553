//! Checks once a minute for under-replicated topics of the application. Missing replicas can block writes, and the
//! first symptom is aborted transactions.
//!
//! In between, it sends a request whenever the brokers have been quiet, so that an idle instance can detect an outage.
//! The same thread publishes the age of the newest savepoint, whether an input can lose history that the topology requires, and
//! the number of missing safeguards.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::Duration;

use crate::config::{ClientIds, StreamsConfig};
use crate::inspect::doctor::InputNeeds;
use crate::kafka::admin::{AdminClient, PartitionReplicas};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::newest_savepoint::NewestSavepoint;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::REQUEST_TIMEOUT_MS;
use crate::kafka::shell::conditions::Conditions;
use crate::kafka::shell::safeguards::Safeguard;
use crate::publish::SavepointMetrics;
use streams_core_client::deadline::Deadline;
use streams_core_engine::publish::{ReplicaMetrics, TopicReplicas};

/// The delay before the first check, in milliseconds. By then the internal topics exist, and startup is not slowed down.
const FIRST_CHECK_MS: u64 = 5_000;
/// The interval between checks, in milliseconds.
const CHECK_INTERVAL_MS: u64 = 60_000;
/// The time without a response after which a request is sent, and that request's timeout, in milliseconds.
const PROBE_MS: u64 = 2_000;
/// How long to wait for the monitor thread to exit. A request in flight is bounded by its own timeout.
pub(crate) const END_WAIT: Duration = Duration::from_secs(1);

/// A handle that stops the monitor when dropped.
pub(super) struct ReplicaWatch {
    alive: Sender<()>,
    ended: Receiver<()>,
}

impl ReplicaWatch {
    /// Starts monitoring these topics on a dedicated thread, because requests may take seconds.
    pub(crate) fn start(
        name: String,
        admin: AdminClient,
        topics: Vec<String>,
        histories: Vec<InputNeeds>,
        conditions: Arc<Conditions>,
        metrics: ReplicaMetrics,
        mut savepoint: SavepointAge,
    ) -> Self {
        let (alive, gone) = channel::<()>();
        let (ending, ended) = channel::<()>();
        let look = move || {
            let mut next_check = Deadline::after_ms(FIRST_CHECK_MS);
            while gone.recv_timeout(Duration::from_secs(1)) == Err(RecvTimeoutError::Timeout) {
                if admin.silence() >= Some(Duration::from_millis(PROBE_MS)) {
                    // Only the arrival of a response matters.
                    let _ = match topics.first() {
                        Some(topic) => admin.describe_topics(&[topic], PROBE_MS).is_ok(),
                        None => admin.list_topics(PROBE_MS).is_ok(),
                    };
                }
                metrics.missing_safeguards(conditions.missing_safeguards());
                if !next_check.has_passed() {
                    continue;
                }
                next_check = Deadline::after_ms(CHECK_INTERVAL_MS);
                if let Err(error) = look(&admin, &topics, &histories, &conditions, &metrics) {
                    tracing::debug!(%error, "failed to check for under-replicated topics; retrying in one minute");
                }
                savepoint.publish(&admin);
            }
            drop((admin, savepoint, ending));
        };
        if let Err(error) = std::thread::Builder::new().name(name).spawn(look) {
            tracing::warn!(
                %error,
                "failed to start the replica monitor thread; under-replicated topics will not be reported"
            );
        }
        ReplicaWatch { alive, ended }
    }

    /// Stops the monitor and waits for its client to close. The process may exit next, and the native libraries must
    /// not be in use then.
    pub(crate) fn end(self) {
        drop(self.alive);
        let _ = self.ended.recv_timeout(END_WAIT);
    }
}

/// The age of the application's newest savepoint.
pub(super) struct SavepointAge {
    config: StreamsConfig,
    newest: NewestSavepoint,
    metrics: SavepointMetrics,
}

impl SavepointAge {
    pub(super) fn new(config: &StreamsConfig, ids: &ClientIds) -> Self {
        SavepointAge {
            config: config.clone(),
            newest: NewestSavepoint::default(),
            metrics: SavepointMetrics::new(config.metrics_recording_level, ids.client_id(), &config.application_id),
        }
    }

    fn publish(&mut self, admin: &AdminClient) {
        if let Err(error) = self.newest.refresh(admin, &self.config, PROBE_MS) {
            tracing::debug!(%error, "failed to read the time of the newest savepoint; retrying in one minute");
        }
        if let Some(time_ms) = self.newest.time_ms {
            self.metrics.publish(Clock::new().now_ms() - time_ms);
        }
    }
}

fn look(
    admin: &AdminClient,
    topics: &[String],
    histories: &[InputNeeds],
    conditions: &Conditions,
    metrics: &ReplicaMetrics,
) -> Result<(), ClientError> {
    let names: Vec<&str> = topics.iter().map(String::as_str).collect();
    let described = admin.describe_topics(&names, REQUEST_TIMEOUT_MS)?;
    let configs = admin.describe_configs_of(&names, REQUEST_TIMEOUT_MS)?;
    let config = |topic: &str, key: &str| {
        let (_, configs) = configs.iter().find(|(name, _)| name == topic)?;
        configs.as_ref().ok()?.get(key)?.value.as_deref()
    };
    let is_at_risk = |input: &&InputNeeds| input.history_at_risk(|key| config(&input.topic, key)).is_some();
    metrics.inputs_at_risk(histories.iter().filter(is_at_risk).count());
    for (topic, configs) in &configs {
        if !histories
            .iter()
            .any(|input| input.topic == *topic && input.needs_history())
        {
            continue;
        }
        match configs {
            Err(error) if matches!(error.kind, ClientErrorKind::Denied(_)) => {
                conditions.safeguard_fails(Safeguard::InputRetention, topic, error);
            }
            Err(_) => {}
            Ok(_) => conditions.safeguard_works(Safeguard::InputRetention, topic),
        }
    }
    for (topic, description) in described {
        // The topic may not exist yet, or this client may not describe it.
        let Ok(description) = description else { continue };
        let least = config(&topic, "min.insync.replicas").and_then(|least| least.parse().ok());
        metrics.publish(&topic, assess(&description.replicas, least));
    }
    Ok(())
}

/// Assesses a topic's replicas. `least` is `min.insync.replicas`.
fn assess(partitions: &[PartitionReplicas], least: Option<usize>) -> TopicReplicas {
    let count = |is: &dyn Fn(&PartitionReplicas) -> bool| partitions.iter().filter(|partition| is(partition)).count();
    TopicReplicas {
        under_replicated: count(&|partition| partition.in_sync < partition.assigned),
        under_min_isr: least.map(|least| count(&|partition| partition.in_sync < least)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_partition_may_lack_replicas_and_still_take_records() {
        let partitions = [(3, 3), (3, 2), (3, 1)].map(|(assigned, in_sync)| PartitionReplicas { assigned, in_sync });
        let told = |least| {
            let replicas = assess(&partitions, least);
            (replicas.under_replicated, replicas.under_min_isr)
        };
        assert_eq!(told(Some(2)), (2, Some(1)));
        assert_eq!(told(None), (2, None));
    }
}
