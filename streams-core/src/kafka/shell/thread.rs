//! A stream thread: one OS thread with its own core, clients and membership.

pub(super) mod client_queues;
mod clock_skew;
pub(super) mod committed;
pub(super) mod committer;
pub(super) mod effects;
mod events;
mod external;
mod group;
mod inputs;
mod io;
pub(super) mod joined_tables;
pub(super) mod markers;
pub(super) mod offsets;
pub(super) mod partition_counts;
pub(super) mod progress;
mod publish;
pub(super) mod purger;
pub(super) mod query_queue;
pub(super) mod rejections;
pub(super) mod size_limits;

use crate::runtime::ThreadLoop;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender};
use std::time::Duration;

use streams_state::MemoryBudget;

use super::clock::Clock;
use super::cluster::inputs::InputTopics;
use super::controls::{Controlled, Seen};
use super::handover::MoveReporter;
use super::memory_quota::{MemoryQuotas, Share};
use super::state::State;
use super::uncaught::Uncaught;
use effects::Clients;
pub(super) use events::{Removal, Shared, ThreadEvent};
use external::{Outages, ThreadCluster};
use joined_tables::JoinedTables;
use partition_counts::Counts;
use progress::ProgressPoller;

use crate::error::{ProcessResult, bug};
use crate::membership::MembershipEvent;
use crate::metrics::activity::ActivitySampler;
use crate::runtime::{StreamThreadCore, ThreadFailureAction};
use crate::topology::TopologyPlan;
use streams_core_engine::publish::ThreadMetrics;

/// The timeout for leaving the group.
const LEAVE_WAIT: Duration = Duration::from_secs(2);

/// A stream thread's state and clients.
pub(super) struct StreamThread {
    pub(super) number: usize,
    pub(super) core: StreamThreadCore,
    pub(super) clients: Clients,
    pub(super) events: Receiver<MembershipEvent>,
    pub(super) plan: Arc<TopologyPlan>,
    pub(super) inputs: Arc<InputTopics>,
    pub(super) shared: Arc<Shared>,
    pub(super) report: Sender<ThreadEvent>,
    pub(super) clock: Clock,
    pub(super) poll_ms: i64,
    pub(super) state: State,
    pub(super) max_poll_interval_ms: i64,
    pub(super) polled_ns: u64,
    pub(super) membership_has_ended: bool,
    pub(super) next_publish_ms: i64,
    pub(super) published_ns: u64,
    /// When the storage statistics were last read.
    pub(super) deep_ms: i64,
    /// When the cluster stopped responding.
    pub(super) unresponsive_since_ms: Option<i64>,
    pub(super) counts: Counts,
    pub(super) progress: ProgressPoller,
    pub(super) joined_tables: Arc<JoinedTables>,
    pub(super) task_timeout_ms: i64,
    pub(super) metrics: ThreadMetrics,
    pub(super) activity: ActivitySampler,
    pub(super) uncaught: Arc<Uncaught>,
    /// This thread's share of the memory, as last passed to the core.
    pub(super) share: Share,
    pub(super) shares: Arc<MemoryQuotas>,
    pub(super) memory: MemoryBudget,
    pub(super) controlled: Arc<Controlled>,
    /// The version of the controls that this thread has applied.
    pub(super) controls_seen: Seen,
    pub(super) moves: MoveReporter,
}

impl StreamThread {
    /// Runs until told to stop or until it fails. In both cases, closes what it can.
    pub(super) fn run(mut self) {
        let span = tracing::info_span!(
            "stream_thread",
            application_id = self.clients.group_id,
            thread = self.number,
            transactional_id = self.clients.producer_config.get("transactional.id")
        );
        let _entered = span.enter();
        crate::external::attach(std::rc::Rc::new(ThreadCluster {
            admin: self.clients.cluster.admin().clone(),
            group: self.clients.committed.target().clone(),
        }));
        let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| self.work()));
        let error = match result {
            Ok(Ok(())) => None,
            Ok(Err(error)) => Some(error),
            Err(panic) => Some(bug(crate::error::panic_message(&*panic))),
        };
        let reaction = error.map(|error| {
            // Abort any uncommitted work.
            self.abort();
            let now_ms = self.clock.now_ms();
            self.uncaught.react_to(self.number, Some(&self.core), error, now_ms)
        });
        crate::external::detach();
        let history = &self.clients.auditor.history;
        if self.core.stops_application() {
            history.stop_application();
        }
        let for_all = matches!(reaction, Some(ThreadFailureAction::ShutdownApplication(_)))
            || (reaction.is_some() && history.stops_application());
        if !self.clients.membership.leave(for_all, LEAVE_WAIT) {
            tracing::warn!(
                shutdown_application = for_all,
                "the request to leave the group timed out; the coordinator removes the member after the session timeout"
            );
        }
        let (number, report) = (self.number, self.report.clone());
        // Close the stores, the producer and the consumer before notifying the instance.
        drop(self);
        let _ = report.send(ThreadEvent::Ended {
            thread: number,
            reaction,
        });
    }

    fn work(&mut self) -> ProcessResult {
        let (mut thread_loop, mut continues) = (ThreadLoop::new(self.poll_ms), true);
        let mut outages = Outages::default();
        while continues {
            let effects_ns = thread_loop.is_at_effects().then(Clock::now_ns);
            let stepped = thread_loop.step(self);
            let stepped =
                stepped.map_err(|error| self.clients.auditor.explain(error, &self.clients.cluster, &self.core));
            continues = outages.after_step(stepped, &mut self.core, self.clock)?;
            if let Some(started_ns) = effects_ns {
                self.metrics.effects(Clock::now_ns() - started_ns);
            }
        }
        self.publish_at(self.clock.now_ms());
        Ok(())
    }

    /// Aborts an open transaction so that readers need not wait for its timeout. Best effort, with a timeout.
    fn abort(&mut self) {
        const ABORT_MS: u64 = 5_000;
        if let Some(producer) = self.clients.committer.take_back() {
            self.clients.producer = Some(producer);
        }
        if let Some(producer) = &self.clients.producer {
            if let Err(error) = producer.abort(ABORT_MS) {
                tracing::debug!(
                    %error,
                    "failed to abort the transaction on shutdown; the broker aborts it after the transaction timeout"
                );
            }
        }
    }
}
