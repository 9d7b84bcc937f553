//! Applies the topics that match the patterns. A thread's plan changes only with an assignment, so no task is left without inputs.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::StreamThread;
use crate::error::{Error, ProcessResult};
use crate::kafka::errors::ClientError;
use crate::kafka::group::known_by_each_broker;
use crate::kafka::shell::cluster::REQUEST_TIMEOUT_MS;
use crate::kafka::shell::cluster::inputs::Inputs;
use crate::membership::codec::structs::EndpointPartitions;
use crate::query::HostMap;
use crate::runtime::{CommittedOffset, set_plan};
use crate::topics::Topics;

impl StreamThread {
    /// Returns the current inputs and their partition counts. The inner error is a failed request.
    pub(super) fn describe_inputs(&self) -> ProcessResult<Result<(Arc<Inputs>, Topics), ClientError>> {
        let cluster = &self.clients.cluster;
        let listed = self.inputs.refresh(cluster.admin(), REQUEST_TIMEOUT_MS);
        let inputs = match listed.map_err(|message| Error::Topics { message })? {
            Ok(inputs) => inputs,
            Err(error) => return Ok(Err(error)),
        };
        let topics = cluster.checked_topics(&inputs.topology, &inputs.plan)?;
        Ok(topics.map(|topics| (inputs, topics)))
    }

    /// Restarts the tasks if the inputs have changed.
    pub(super) fn use_inputs(&mut self, inputs: &Inputs) {
        self.plan = Arc::clone(&inputs.plan);
        self.clients.auditor.set_inputs(inputs);
        set_plan(&mut self.core, &inputs.topology, &inputs.plan);
    }

    /// Holds back the records that a rollback or a new topic must precede.
    pub(super) fn hold_tasks(&mut self) {
        let holds = [self.controlled.hold_ms(), self.inputs.hold_ms(&self.plan)];
        self.core.hold_from(holds.into_iter().flatten().min());
    }

    /// Removes the offsets of matching topics that were deleted, because the coordinator would reject the commit indefinitely. Every
    /// broker must confirm that: without its offsets, a topic that still exists would be processed twice.
    pub(super) fn omit_deleted_topics(&self, offsets: &mut Vec<CommittedOffset>) {
        let current = self.inputs.current();
        if current.matched.version == 0 {
            return;
        }
        let is_read =
            |topic: &str| (current.plan.subtopologies.iter()).any(|sub| sub.source_topics.contains_key(topic));
        let topics = offsets.iter().map(|offset| &offset.topic_partition.topic);
        for topic in BTreeSet::from_iter(topics.filter(|topic| !is_read(topic)).cloned()) {
            let brokers = known_by_each_broker(self.clients.committed.target(), &topic);
            if brokers.is_ok_and(|brokers| brokers.iter().all(|(_, is_known)| !is_known)) {
                offsets.retain(|offset| offset.topic_partition.topic != topic);
            }
        }
    }

    pub(super) fn hosts_of(&self, endpoints: &[EndpointPartitions]) -> HostMap {
        let topics = endpoints.iter().flat_map(|row| row.active.iter().chain(&row.standby));
        HostMap::of(&self.inputs.plan_for(topics.map(|of| &*of.topic)), endpoints)
    }
}
