//! Connects the engine's [thread loop](crate::runtime::ThreadLoop) to the Kafka clients, and measures it.

use std::sync::atomic::Ordering;
use std::sync::mpsc::TryRecvError;
use std::time::Duration;

use streams_core_engine::publish::Phase;

use super::StreamThread;
use crate::TaskId;
use crate::error::{Error, ProcessResult};
use crate::fetch::{Fetched, PartitionId};
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::state::State;
use crate::membership::{MembershipEvent, TaskGate};
use crate::runtime::{Effect, Restored, StreamThreadCore, SuspendedStandby, ThreadIo};

/// The effects that the committer executes and measures.
const HANDED_OVER: [&str; 4] = ["flush", "send-offsets", "commit", "commit-offsets"];

impl ThreadIo for StreamThread {
    fn core(&mut self) -> &mut StreamThreadCore {
        &mut self.core
    }

    fn now_ms(&self) -> i64 {
        self.clock.now_ms()
    }

    fn stop_request(&self) -> Option<i64> {
        let must_stop = self.shared.stop.load(Ordering::Relaxed);
        must_stop.then(|| self.shared.within_ms().unwrap_or(i64::MAX))
    }

    fn alive(&mut self) {
        self.shared.alive_for(self.max_poll_interval_ms);
        self.clients.membership.alive();
    }

    fn next_event(&mut self) -> Option<MembershipEvent> {
        let event = self.events.try_recv();
        self.membership_has_ended = matches!(event, Err(TryRecvError::Disconnected));
        event.ok()
    }

    fn inspect_event(&mut self, event: &MembershipEvent) -> ProcessResult {
        self.on_event(event)
    }

    fn refresh_topics(&mut self, tasks: &[TaskId]) -> ProcessResult<bool> {
        self.learn_topics(tasks)
    }

    fn check_group(&mut self, gate: &TaskGate) -> ProcessResult {
        if self.membership_has_ended {
            let message = "the group membership thread has exited; restart the instance".to_owned();
            return Err(Box::new(Error::Membership { message }));
        }
        let of_consumer = self.clients.consumer.logins().lasting_failure();
        let failure = of_consumer.or_else(|| self.clients.producer_logins.lasting_failure());
        self.core.on_logins(failure.as_deref(), self.clock.now_ms())?;
        self.clients.run_checks(&mut self.core, self.clock.now_ms())?;
        self.check_missing_topics(gate)
    }

    fn next_restored(&mut self) -> Option<Restored> {
        self.clients.restorer.try_result()
    }

    fn cancel_unwanted_restores(&mut self) {
        let core = &self.core;
        self.clients
            .restorer
            .keep(|task, lease| core.waits_for_restore(task, lease));
    }

    fn standby_suspended(&mut self, standby: &SuspendedStandby) {
        self.clients.restorer.notify(standby);
    }

    fn execute(&mut self, mut effect: Effect, assignment: u64) -> ProcessResult {
        if let Effect::SendOffsets { offsets, .. } | Effect::CommitOffsets { offsets, .. } = &mut effect {
            self.omit_deleted_topics(offsets);
            crate::external::add_sink_marks(offsets);
            self.clients.auditor.mark_topics(offsets);
            // Anyone who sees these offsets committed must find their records counted.
            self.shared.set_status(self.core.status());
        }
        if matches!(effect, Effect::Acknowledge { .. }) {
            // A join may follow at once.
            self.report_moves(self.clock.now_ms());
        }
        let (step, started_ns) = (effect.name(), Clock::now_ns());
        self.clients.assignment = assignment;
        self.clients.perform(effect, &mut self.core, self.clock)?;
        if !HANDED_OVER.contains(&step) {
            self.metrics.step(step, Clock::now_ns() - started_ns);
        }
        Ok(())
    }

    fn poll_commit(&mut self, timeout_ms: u64) -> ProcessResult<bool> {
        let (clock, waiting_ns) = (self.clock, (timeout_ms > 0).then(Clock::now_ns));
        let has_ended = self.clients.await_commit(&mut self.core, timeout_ms, || clock.now_ms());
        for (step, took_ns) in self.clients.took_ns.drain(..) {
            self.metrics.step(step, took_ns);
        }
        if let Some(waiting_ns) = waiting_ns {
            // Without a call in flight, nothing has waited yet.
            if matches!(has_ended, Ok(false)) && !self.clients.committer.is_busy() {
                std::thread::park_timeout(Duration::from_millis(1));
            }
            self.metrics.effects(Clock::now_ns() - waiting_ns);
        }
        has_ended
    }

    fn set_paused(&mut self, pause: &[PartitionId], resume: &[PartitionId]) {
        self.clients.consumer.pause(pause);
        self.clients.consumer.resume(resume);
    }

    fn fetch(&mut self, max_records: usize, wait_ms: u64, fetched: &mut Vec<Fetched>) -> ProcessResult {
        let started_ns = Clock::now_ns();
        let result = self.clients.consumer.fetch(max_records, wait_ms, fetched);
        result.map_err(|error| Error::Kafka {
            what: "fetching".to_owned(),
            code: error.name.clone(),
            message: error.to_string(),
        })?;
        let responses = (!fetched.is_empty()).then(|| self.clients.consumer.metadata_responses());
        (self.clients.auditor).watch_inputs(self.clients.cluster.admin(), responses, &mut self.core);
        self.polled_ns = Clock::now_ns();
        self.shared.polled(self.polled_ns);
        let records = fetched.iter().map(Fetched::records).sum();
        self.metrics.polled(self.polled_ns - started_ns, records);
        Ok(())
    }

    fn poll_progress(&mut self) -> ProcessResult {
        self.progress.serve(&mut self.core, self.clock)
    }

    fn process(
        &mut self,
        now_ms: i64,
        budget: usize,
        mut continues: impl FnMut(&dyn Fn() -> i64, bool) -> bool,
    ) -> ProcessResult<usize> {
        if let Some(producer) = &self.clients.producer {
            self.core.on_unacknowledged(producer.outstanding(), now_ms);
        }
        // A task may have started in this round.
        self.hold_tasks();
        let (clock, stop, started_ns) = (self.clock, &self.shared.stop, Clock::now_ns());
        let mut after_record = || {
            crate::external::forget_outage();
            continues(&|| clock.now_ms(), stop.load(Ordering::Relaxed))
        };
        let records = self.core.process_while(now_ms, budget, &mut after_record)?;
        if records > 0 {
            let now_ns = Clock::now_ns();
            self.metrics.chunk(now_ns - started_ns, records);
            self.metrics.start_up(Phase::FirstRecord, now_ns);
        }
        Ok(records)
    }

    fn start_round(&mut self, now_ms: i64) {
        if std::mem::take(&mut self.clients.has_written_drops) {
            self.counts.note_drops();
        }
        self.counts
            .look(&self.clients.cluster, &self.plan, &mut self.core, now_ms);
        self.shared.query_queue.serve(&mut self.core);
        self.compare_clocks();
        self.clients.purger.send_pending(self.clients.cluster.admin());
        self.hold_tasks();
        if let Some((controls, handlers)) = self.controlled.news(&self.shares, &mut self.controls_seen) {
            self.core.control(controls);
            if let Some(handlers) = handlers {
                self.core.set_handlers(&handlers);
            }
        }
    }

    fn assigned(&mut self, tasks: usize) {
        if tasks > 0 {
            self.metrics.start_up(Phase::Join, Clock::now_ns());
        }
        self.moves.reassigned();
        self.notify(State::Rebalancing);
    }

    fn processed(&mut self, records: usize) {
        self.uncaught.note_punctuations(&self.core);
        self.metrics.processed(Clock::now_ns() - self.polled_ns, records);
    }

    fn end_round(&mut self, is_final: bool) {
        self.publish(is_final);
    }
}
