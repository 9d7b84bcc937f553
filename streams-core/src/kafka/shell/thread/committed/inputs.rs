//! Warns of input topics whose settings keep a replay from reproducing the live run.

use std::sync::Mutex;

use crate::config::ProcessingOrder;
use crate::inspect::doctor::InputNeeds;
use crate::kafka::shell::cluster::{Cluster, REQUEST_TIMEOUT_MS};
use crate::kafka::shell::sync::lock;
use crate::topology::{Topology, TopologyPlan};

/// The inputs of an instance that have not been checked yet.
pub(crate) struct InputCheck(Mutex<Vec<InputNeeds>>);

impl InputCheck {
    pub(crate) fn new(topology: &Topology, plan: &TopologyPlan) -> Self {
        let is_log_time = topology.time.order == ProcessingOrder::LogTime;
        InputCheck(Mutex::new(InputNeeds::of(topology, plan, is_log_time)))
    }

    pub(crate) fn warn_once(&self, cluster: &Cluster) {
        let inputs = std::mem::take(&mut *lock(&self.0));
        for input in inputs {
            let topic = &input.topic;
            match cluster.admin().describe_configs(topic, REQUEST_TIMEOUT_MS) {
                Ok(configs) => {
                    for finding in input.findings(|key| configs.get(key)?.value.as_deref()) {
                        tracing::warn!(topic, "{}; {}", finding.reason, finding.remedy);
                    }
                }
                Err(error) => {
                    tracing::warn!(topic, %error, "failed to read an input's settings; its timestamps and retention are not checked");
                }
            }
        }
    }
}
