//! Checks for input topics whose settings keep a replay from reproducing the live run.

use std::sync::Mutex;

use crate::config::ProcessingOrder;
use crate::error::{Error, ProcessResult};
use crate::inspect::doctor::InputNeeds;
use crate::kafka::errors::ClientErrorKind;
use crate::kafka::shell::cluster::{Cluster, REQUEST_TIMEOUT_MS};
use crate::kafka::shell::sync::lock;
use crate::topology::{Topology, TopologyPlan};

/// Whether an application has run before.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Start {
    First,
    Later,
}

/// The inputs of an instance that have not been checked yet.
pub(crate) struct InputCheck(Mutex<Vec<InputNeeds>>);

impl InputCheck {
    pub(crate) fn new(topology: &Topology, plan: &TopologyPlan) -> Self {
        let is_log_time = topology.time.order == ProcessingOrder::LogTime;
        InputCheck(Mutex::new(InputNeeds::of(topology, plan, is_log_time)))
    }

    /// Refuses a first start if an input can lose history that the topology requires. Stopping a service that already runs would save
    /// no record, so that only logs a warning, and the gauge `inputs-at-risk` raises an alert.
    pub(crate) fn check_once(&self, cluster: &Cluster, start: Start) -> ProcessResult {
        // The other threads wait for the verdict, because a commit of theirs would make this a later start.
        let mut inputs = lock(&self.0);
        for input in inputs.iter() {
            let topic = &input.topic;
            let configs = match cluster.admin().describe_configs(topic, REQUEST_TIMEOUT_MS) {
                Ok(configs) => configs,
                Err(error)
                    if start == Start::First
                        && input.needs_history()
                        && matches!(error.kind, ClientErrorKind::Denied(_)) =>
                {
                    let message =
                        format!("cannot start to read {topic}, because its retention cannot be checked: {error}");
                    return Err(Box::new(Error::Topics { message }));
                }
                // The monitor of the replicas tries again once a minute for the inputs whose history is required.
                Err(error) => {
                    tracing::warn!(topic, %error, "failed to read an input's settings; its timestamps and retention are not checked");
                    continue;
                }
            };
            let config = |key: &str| configs.get(key)?.value.as_deref();
            if start == Start::First
                && let Some(finding) = input.history_at_risk(config)
            {
                let message = format!("cannot start to read {topic}: {}; {}", finding.reason, finding.remedy);
                return Err(Box::new(Error::Topics { message }));
            }
            for finding in input.findings(config) {
                tracing::warn!(topic, "{}; {}", finding.reason, finding.remedy);
            }
        }
        inputs.clear();
        Ok(())
    }
}
