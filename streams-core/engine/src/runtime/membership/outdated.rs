//! Handles partitions and input topics that are added while tasks run. A task's inputs and output partition counts are fixed
//! when it starts, so the tasks commit and restart.

use std::sync::Arc;

use crate::error::ProcessResult;
use crate::runtime::commit::non_transactional::Offsets;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::step::Step;
use crate::topics::Topics;
use crate::topology::{Topology, TopologyPlan};

/// Replaces the plan with one that differs only in the topics of its patterns. Their partition counts must follow, with
/// [`StreamThreadCore::set_topics`].
pub fn set_plan(core: &mut StreamThreadCore, topology: &Arc<Topology>, plan: &Arc<TopologyPlan>) {
    if !Arc::ptr_eq(&core.plan, plan) {
        (core.topology, core.plan) = (Arc::clone(topology), Arc::clone(plan));
        core.order = topology.order_plan(plan).map(Arc::new);
        core.mark_outdated();
    }
}

impl StreamThreadCore {
    /// Updates the topics' partition counts and record size limits. If the counts changed, the tasks are committed and
    /// rebuilt on their existing state. If only the size limits changed, they continue with their current values.
    pub fn set_topics(&mut self, topics: Arc<Topics>) {
        let mut changed = false;
        for (topic, partitions) in topics.iter() {
            let before = self.topics.partitions(topic);
            if before != Some(partitions) && !self.tasks.is_empty() {
                tracing::info!(
                    topic,
                    before,
                    partitions,
                    "a topic's partition count changed; restarting the tasks"
                );
                changed = true;
            }
        }
        self.queries.know_topics(&self.plan, &topics);
        self.topics = topics;
        if changed {
            self.mark_outdated();
        }
    }

    fn mark_outdated(&mut self) {
        self.refetch_offsets();
        self.membership.outdated = self.running().count() > 0;
    }

    /// Returns `max.time.ahead.ms`.
    pub fn max_time_ahead_ms(&self) -> i64 {
        self.topology.time.max_time_ahead_ms
    }

    /// Returns whether running tasks are about to end, because some are revoked or all are rebuilt.
    pub(in crate::runtime) fn changes_tasks(&self) -> bool {
        self.membership.wanted.is_some() || self.membership.outdated
    }

    /// Plans the next step towards rebuilding the tasks with the new counts: claimed records are processed, and
    /// processed records are committed.
    pub(in crate::runtime) fn plan_fresh_tasks(&mut self, now_ms: i64) -> ProcessResult {
        if self.has_claimed() || self.membership.holds_commits(now_ms) {
            return Ok(());
        }
        if self.has_uncommitted() {
            return self.plan_commit(now_ms, Offsets::Named);
        }
        self.drop_uncommitted();
        self.steps.push_back(Step::Unassign);
        Ok(())
    }
}
