//! Runs the shipped [`ThreadLoop`] on simulated clients. Where a real client would block, the thread is suspended after the step.

use streams_core::TaskId;
use streams_core::error::ProcessResult;
use streams_core::fetch::{Fetched, PartitionId};
use streams_core::membership::{MembershipEvent, TaskGate};
use streams_core::runtime::{
    Effect, Restored, StreamThreadCore, SuspendReason, SuspendedStandby, ThreadIo, ThreadLoop,
};

use super::paced::Idle;
use super::process::{Key, Thread};
use super::world::{Event, World};

/// The most records of one chunk. Fewer are drawn at random, so that commits fall between any two records.
const CHUNK_RECORDS: u64 = 20;
/// A thread that runs this many rounds without a record, an effect or a sleep is busy-looping.
const SPIN_ROUNDS: u32 = 20;

/// Why a thread is suspended.
#[derive(Clone, Copy)]
pub(super) enum Next {
    /// A request is under way.
    Blocked,
    /// The thread continues after this many ms.
    Wait(i64),
    /// Its process has died.
    Crash,
    /// The thread has released all its tasks and leaves the group.
    Leave,
}

impl World<'_> {
    pub(super) fn round(&mut self, key: Key, token: u64) {
        if let Some(until_ms) = self.stalled_until(key) {
            return self.at(until_ms, Event::Round(key, token));
        }
        let Some(thread) = self.take(key) else { return };
        if thread.round_token != token || thread.blocked || thread.leaving || thread.dying.is_some() {
            return self.put_back(thread);
        }
        self.run_until_wait(thread);
    }

    /// Drives a thread until it waits for something.
    pub(super) fn run_until_wait(&mut self, mut thread: Box<Thread>) {
        match self.drive(&mut thread) {
            Ok(Next::Blocked) => {
                thread.blocked = true;
                self.put_back(thread);
            }
            Ok(Next::Wait(ms)) => {
                let token = self.number();
                thread.round_token = token;
                thread.wakes_at_ms = self.now_ms + ms;
                let key = thread.key;
                self.put_back(thread);
                self.after(ms, Event::Round(key, token));
            }
            Ok(Next::Crash) => {
                let instance = thread.key.instance;
                self.put_back(thread);
                self.crash(instance);
            }
            Ok(Next::Leave) => self.leave(thread),
            Err(error) => self.thread_failed(thread, error),
        }
    }

    fn drive(&mut self, thread: &mut Thread) -> ProcessResult<Next> {
        let mut thread_loop = std::mem::replace(&mut thread.thread_loop, ThreadLoop::new(0));
        let mut io = SimulatedIo {
            world: self,
            thread,
            suspended: None,
        };
        let next = loop {
            if !thread_loop.step(&mut io)? {
                break Next::Leave;
            }
            if let Some(next) = io.suspended {
                break next;
            }
        };
        thread.thread_loop = thread_loop;
        Ok(next)
    }
}

struct SimulatedIo<'a, 's> {
    world: &'a mut World<'s>,
    thread: &'a mut Thread,
    suspended: Option<Next>,
}

impl ThreadIo for SimulatedIo<'_, '_> {
    fn core(&mut self) -> &mut StreamThreadCore {
        &mut self.thread.core
    }

    fn now_ms(&self) -> i64 {
        self.world.clock_ms(self.thread.key.instance)
    }

    fn stop_request(&self) -> Option<i64> {
        self.thread.closing.then_some(i64::MAX)
    }

    fn alive(&mut self) {
        self.thread.alive_at_ms = self.now_ms();
    }

    fn next_event(&mut self) -> Option<MembershipEvent> {
        #[cfg(test)]
        if self.world.hears_late(self.thread) {
            return None;
        }
        self.thread.events.pop_front()
    }

    fn inspect_event(&mut self, event: &MembershipEvent) -> ProcessResult {
        self.world.given_up += u64::from(matches!(event, MembershipEvent::Lost { .. }));
        self.world.note(|| format!("{} receives {event:?}", self.thread.key));
        self.world.inspect_handover(self.thread, event);
        Ok(())
    }

    fn refresh_topics(&mut self, _: &[TaskId]) -> ProcessResult<bool> {
        let are_known = !self
            .world
            .profile
            .topics_unknown(&mut self.world.rng, self.world.now_ms);
        if are_known {
            self.thread.core.set_topics(self.world.scenario.topics.clone());
        }
        Ok(are_known)
    }

    fn check_group(&mut self, _: &TaskGate) -> ProcessResult {
        let now_ms = self.now_ms();
        self.world.poll_checks(self.thread, now_ms)
    }

    fn next_restored(&mut self) -> Option<Restored> {
        self.thread.restorer.try_result()
    }

    fn cancel_unwanted_restores(&mut self) {
        let core = &self.thread.core;
        self.thread
            .restorer
            .keep(|task, lease| core.waits_for_restore(task, lease));
    }

    fn standby_suspended(&mut self, standby: &SuspendedStandby) {
        let (key, task, reason) = (self.thread.key, standby.task, standby.reason);
        self.world
            .note(|| format!("{key} ends the standby of {task}: {reason:?}"));
        if reason == SuspendReason::Promoted {
            self.world.profile.count("standby promoted");
        }
    }

    fn execute(&mut self, effect: Effect, assignment: u64) -> ProcessResult {
        (self.thread.assignment, self.thread.vain_rounds) = (assignment, 0);
        self.suspended = self.world.perform(self.thread, effect)?;
        Ok(())
    }

    fn poll_commit(&mut self, timeout_ms: u64) -> ProcessResult<bool> {
        // Marker notifications arrive at any time and may be wrong; nothing may depend on them.
        if self.world.rng.below(3) == 0 {
            let now_ms = self.now_ms();
            self.thread.core.on_markers(self.world.rng.below(4) > 0, now_ms);
        }
        if let Some(number) = self.thread.answered.take() {
            return self.world.hear(self.thread, number).map(|()| true);
        }
        if timeout_ms > 0 {
            self.thread.vain_rounds = 0;
            self.suspended = Some(Next::Wait(1 + self.world.random_ms(timeout_ms.max(5))));
        }
        Ok(false)
    }

    fn set_paused(&mut self, pause: &[PartitionId], resume: &[PartitionId]) {
        self.thread.consumer.set_paused(pause, true);
        self.thread.consumer.set_paused(resume, false);
    }

    fn fetch(&mut self, max_records: usize, wait_ms: u64, fetched: &mut Vec<Fetched>) -> ProcessResult {
        let SimulatedIo { world, thread, .. } = self;
        *fetched = thread
            .consumer
            .fetch(&world.broker, world.profile.fetch_records.min(max_records));
        for item in fetched.iter_mut() {
            if let Fetched::Records(batch) = item {
                batch.has_broker_times = world.scenario.is_log_time();
            }
        }
        #[cfg(test)]
        world.mutate_fetched(fetched, thread);
        thread.vain_rounds = if wait_ms == 0 { thread.vain_rounds + 1 } else { 0 };
        if thread.vain_rounds == SPIN_ROUNDS {
            world.fail(format!(
                "{} is neither working nor sleeping: {:?}",
                thread.key,
                thread.core.status()
            ));
        }
        // A fetch that does not wait takes time too.
        self.suspended = Some(Next::Wait(match wait_ms == 0 || !fetched.is_empty() {
            true => 1 + world.random_ms(5),
            false if world.scenario.pace.is_some() => thread.idle.next_ms().max(wait_ms.cast_signed()),
            false => wait_ms.cast_signed(),
        }));
        Ok(())
    }

    fn poll_progress(&mut self) -> ProcessResult {
        let (now_ms, core) = (self.now_ms(), &mut self.thread.core);
        if let Some(request) = core.progress_request(now_ms) {
            core.on_progress(Some(self.world.broker.progress(&request)), now_ms)?;
        }
        Ok(())
    }

    fn process(
        &mut self,
        now_ms: i64,
        budget: usize,
        mut continues: impl FnMut(&dyn Fn() -> i64, bool) -> bool,
    ) -> ProcessResult<usize> {
        let SimulatedIo { world, thread, .. } = self;
        let drawn = usize::try_from(1 + world.rng.below(CHUNK_RECORDS)).unwrap_or(1);
        let (record_ms, must_stop, mut took_ms) = (world.profile.record_ms(world.now_ms), thread.closing, 0);
        let done = thread.core.process_while(now_ms, budget.min(drawn), &mut || {
            took_ms += record_ms;
            if let Some(instance) = world.instances.get(thread.key.instance) {
                world.readers.advance(&instance.disk, &mut world.profile);
            }
            continues(&|| now_ms + took_ms, must_stop)
        })?;
        if done > 0 {
            thread.vain_rounds = 0;
            thread.idle = Idle::default();
            world.paced.note_processed(thread.key.instance, done);
            world.note(|| format!("{} processed {done}", thread.key));
        }
        let took_ms = record_ms.saturating_mul(i64::try_from(done).unwrap_or(0));
        if took_ms > 0 {
            world.profile.count("slow user code");
            thread.busy_until_ms = world.now_ms + took_ms;
            self.suspended = Some(Next::Wait(took_ms));
        }
        Ok(done)
    }

    fn end_round(&mut self, _: bool) {
        if self.world.scenario.is_classic {
            self.thread.report_copies(self.now_ms());
        }
    }

    fn processed(&mut self, _: usize) {
        if let Some(ms) = self.world.profile.stalls_here(&mut self.world.rng, self.world.now_ms) {
            self.world
                .note(|| format!("{} stalls for {ms} ms after processing", self.thread.key));
            self.suspended = Some(Next::Wait(ms));
        }
    }
}
