//! Holds back an instance's input, so that it drains the repartition topics that a rollback removes.

use std::time::Duration;

use super::{Rollout, failed};
use crate::config::is_ordered;
use crate::error::ProcessResult;
use crate::kafka::shell::controls::Hold;
use crate::kafka::shell::instance::inner::Inner;
use crate::kafka::shell::instance::streams::KafkaStreams;
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::topology::TopologyPlan;
use streams_core_client::deadline::Deadline;

/// The pause between checks of a drain.
pub(super) const CHECK_EVERY: Duration = Duration::from_millis(200);

impl KafkaStreams {
    /// Prepares a [rolling deploy](Self::enable_rolling_deploys) for a rollback. Call it just before
    /// [`close`](Self::close), because the instance processes no further input afterwards.
    ///
    /// If this is the last running instance, and its topology has a repartition topic that the previous one lacks, it
    /// processes that topic's remaining records, for up to `timeout`. Otherwise it returns immediately.
    ///
    /// Not in Java.
    pub fn drain_for_rollback(&self, timeout: Duration) {
        let deadline = Deadline::after_ms(u64::try_from(timeout.as_millis()).unwrap_or(u64::MAX));
        let inner = &self.inner;
        let rollout = lock(&inner.running)
            .deploys
            .as_ref()
            .and_then(|watch| watch.rollout.upgrade());
        let is_working = matches!(self.state(), State::Running | State::Rebalancing) && inner.live_threads() > 0;
        let Some(rollout) = rollout.filter(|_| is_working && !inner.is_paused()) else {
            return;
        };
        let Some(topics) = rollout.deploy.closing_drain(inner.live_threads()) else {
            return;
        };
        let mut watch = rollout.deploy.watch_drain(&topics);
        while inner.is_open() && !deadline.has_passed() {
            let is_drained = rollout
                .hold(inner, &topics)
                .and_then(|()| watch.is_drained().map_err(failed));
            match is_drained {
                Ok(true) => return tracing::info!(?topics, "drained the topics that the previous topology lacks"),
                Ok(false) => std::thread::park_timeout(CHECK_EVERY),
                Err(_) => break,
            }
        }
        tracing::warn!(
            ?topics,
            "failed to drain the topics that the previous topology lacks; to roll back, start this version again first"
        );
    }
}

impl Rollout {
    /// Holds back the input that feeds `topics`. Repeat it: a task may have passed the hold's time before it was set.
    pub(super) fn hold(&self, inner: &Inner, topics: &[String]) -> ProcessResult {
        let mut hold = Hold::default();
        match is_ordered(self.config.processing_order) {
            true => hold.from_ms = Some(self.deploy.hold_ms().map_err(failed)?),
            false => hold.subtopologies = writers(&inner.plan, topics).collect(),
        }
        inner.controlled.change(|wanted| wanted.hold = hold);
        Ok(())
    }
}

/// Returns the sub-topologies that write one of the topics and read none.
fn writers<'a>(plan: &'a TopologyPlan, topics: &'a [String]) -> impl Iterator<Item = u32> + 'a {
    let writers = plan.subtopologies.iter().filter(|sub| {
        topics.iter().any(|topic| sub.repartition_sinks.contains(&**topic))
            && !topics.iter().any(|topic| sub.reads_repartition(topic))
    });
    writers.map(|sub| sub.id)
}
