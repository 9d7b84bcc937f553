//! Lets an instance that is ready but outside the group forward queries to the version that is processing.

use super::Rollout;
use crate::kafka::group::describe_classic_group;
use crate::kafka::shell::instance::inner::Inner;
use crate::kafka::shell::target::group_target;
use crate::membership::codec::consumer_protocol::{AssignedData, Assignment};
use crate::query::HostMap;

impl Rollout {
    /// Updates the hosts of all tasks, with `deploy.switch.at.half`. The instance must have no stream threads, which do
    /// that themselves. The previous hosts remain during a rebalance, or if the request fails.
    pub(super) fn refresh_hosts(&self, inner: &Inner) {
        if !self.config.deploy_switch_at_half || self.config.application_server.is_none() {
            return;
        }
        // It lists source partitions, so the other version may number its tasks differently.
        let Some(AssignedData { endpoints, .. }) = self.any_assignment() else {
            return;
        };
        let topics = endpoints.iter().flat_map(|row| row.active.iter().chain(&row.standby));
        let plan = inner.inputs.plan_for(topics.map(|of| &*of.topic));
        inner.queries.know_hosts(HostMap::of(&plan, &endpoints));
    }

    fn any_assignment(&self) -> Option<AssignedData> {
        let target = group_target(&self.config, &self.ids, 1).ok()?;
        let group = describe_classic_group(&target).ok()?;
        Assignment::read(&group.members.first()?.assignment).ok()?.data
    }
}
