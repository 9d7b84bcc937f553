//! Publishes a stream thread's state, status, restores and metrics.

use std::collections::BTreeMap;

use super::{StreamThread, ThreadEvent};
use crate::TaskId;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::membership::MembershipCommand;
use crate::restore::StorePosition;
use crate::runtime::CoreStatus;
use streams_core_engine::publish::Phase;

/// The shortest and longest interval at which the thread's status is published, in milliseconds.
const PUBLISH_MS: (i64, i64) = (100, 1_000);
/// Publishing visits every task, so the interval grows with their number.
const PUBLISH_MS_PER_TASK: i64 = 2;
/// How often the storage statistics are read for metrics, in milliseconds.
const DEEP_MS: i64 = 10_000;

impl StreamThread {
    pub(super) fn publish(&mut self, assignment_is_final: bool) {
        let now_ms = self.clock.now_ms();
        let settled = self.core.status_settled() && !self.moves.expects_tasks();
        if now_ms < self.next_publish_ms && (settled == (self.state == State::Running)) {
            return;
        }
        self.publish_at(now_ms);
        self.update_share();
        let running = settled && assignment_is_final;
        if running {
            self.metrics.start_up(Phase::Restore, Clock::now_ns());
        }
        self.notify(if running { State::Running } else { State::Rebalancing });
    }

    /// Updates the thread's share of the memory after threads were added or removed.
    fn update_share(&mut self) {
        let share = self.shares.of(&self.memory);
        if share != self.share {
            tracing::info!(
                cache_bytes = share.cache_bytes,
                uncommitted_bytes = share.uncommitted_bytes,
                "resized this thread's memory quota because the number of stream threads changed, or queries have a cache"
            );
            self.core.set_memory(share.cache_bytes, share.uncommitted_bytes);
            self.share = share;
        }
    }

    pub(super) fn publish_at(&mut self, now_ms: i64) {
        let (status, restores) = (self.core.status(), self.clients.restorer.progress());
        let now_ns = Clock::now_ns();
        let elapsed_ns = now_ns - std::mem::replace(&mut self.published_ns, now_ns);
        let commits: Vec<_> = self.core.take_commits().collect();
        let core = &self.core;
        let gone = |task| core.counters_of_gone(task);
        self.metrics
            .publish(&status, commits.into_iter(), &restores, gone, elapsed_ns);
        let deep = now_ms - self.deep_ms >= DEEP_MS;
        if deep {
            self.deep_ms = now_ms;
        }
        self.metrics.publish_meters(core.meters(), elapsed_ns, deep);
        self.metrics.publish_transaction(&status, now_ms);
        let (reported, refused) = (&mut self.metrics.reported_drops, status.totals.dropped_at_send);
        self.uncaught
            .recent
            .count_dropped(reported, &status.counters, refused, now_ms);
        self.publish_clients();
        self.report_clock_skew();
        if let Some(checks) = &mut self.clients.checks {
            checks.publish(&self.uncaught.recent.conditions, now_ms);
        }
        self.publish_activity(now_ms);
        let stores = self.clients.restorer.stores();
        self.metrics.publish_standbys(&status, &stores);
        self.report_offsets(&status, &stores);
        self.report_moves(now_ms);
        self.shared.set_stores(stores);
        let tasks = i64::try_from(status.tasks.len()).unwrap_or_default();
        self.next_publish_ms = now_ms + (tasks * PUBLISH_MS_PER_TASK).clamp(PUBLISH_MS.0, PUBLISH_MS.1);
        self.shared.set_status(status);
        self.shared.set_restores(restores);
    }

    pub(super) fn report_moves(&mut self, now_ms: i64) {
        self.moves.report(&self.core, &self.clients.restorer.replays(), now_ms);
    }

    fn publish_activity(&mut self, now_ms: i64) {
        for (_, meters) in self.core.task_meters() {
            self.uncaught.recent.take_from(meters);
        }
        if let Some(tasks) = self.activity.sample(self.core.meters(), now_ms) {
            *lock(&self.shared.activity) = (Clock::now_ns(), tasks);
        }
    }

    /// Publishes the statistics that librdkafka emits every few seconds.
    fn publish_clients(&mut self) {
        if let Some(report) = self.clients.consumer.take_report() {
            self.metrics.publish_consumer(&report, self.core.positions());
            self.activity.note_ends(&report.ends, self.core.positions());
        }
        self.clients.buffer_metrics.idle();
        // If the committer has the producer, publish its statistics next time.
        let producer = self.clients.producer.as_ref();
        if let Some(report) = producer.and_then(|producer| producer.take_report()) {
            self.metrics.publish_producer(&report);
        }
    }

    /// Reports the tasks' changelog offsets to the group, with the heartbeats.
    fn report_offsets(&self, status: &CoreStatus, stores: &BTreeMap<TaskId, Vec<StorePosition>>) {
        let of = |task: &TaskId| {
            let stores = stores.get(task)?;
            let sum = |of: fn(&StorePosition) -> i64| stores.iter().map(of).sum::<i64>();
            Some((*task, sum(|store| store.position), sum(|store| store.end)))
        };
        let offsets: Vec<_> = status.standbys.iter().filter_map(of).collect();
        if !offsets.is_empty() {
            let told = MembershipCommand::TaskOffsets { offsets };
            self.clients.membership.send(told);
        }
    }

    pub(super) fn notify(&mut self, state: State) {
        if self.state != state {
            self.state = state;
            self.metrics.state(state.number());
            let _ = self.report.send(ThreadEvent::State {
                thread: self.number,
                state,
            });
        }
    }
}
