//! The world of one run: virtual time, a queue of events, the brokers, the machines. One seed, one run.

use std::collections::BTreeMap;

use streams_core::TopicPartition;
use streams_core::codec::offset_copy;
use streams_core::test_driver::{LogRecord, MemoryBroker};

use super::calls::Call;
use super::coordinator::Coordinator;
use super::fatal_faults::Damage;
use super::fault_profile::FaultProfile;
use super::foreign::{Foreign, ForeignEnd};
use super::group::{ClassicGroup, ClassicResponse, Group, MemberRequest};
use super::process::{Instance, Key, Thread};
use super::retention::Ages;
use super::scenario::{APPLICATION_ID, Phases, Scenario};
use super::trace::Trace;
use super::user_faults::UserFaults;
use crate::Seeded;

/// The virtual wall-clock time at the start, in milliseconds since the Unix epoch. A topology that rejects timestamps from
/// the future starts at the latest timestamp of its input instead, if that is later.
pub const START_MS: i64 = 1_000_000;
/// `transaction.timeout.ms`. Shorter than the default, so that more transactions expire.
pub(super) const TRANSACTION_TIMEOUT_MS: i64 = 10_000;
/// How long the application may take to finish after the faults have ended, in ms.
pub(super) const QUIET_MS: i64 = 20 * 60_000;
/// The same where user code is slow and stays so.
pub(super) const SLOW_QUIET_MS: i64 = 3 * 60 * 60_000;
/// A run of more events is stuck.
const MAX_EVENTS: u64 = 3_000_000;

pub(super) enum Event {
    Round(Key, u64),
    Execute(u64),
    Answer(u64),
    Deliver(Key),
    Beat(Key, u64),
    BeatArrives(Key, Box<MemberRequest>, bool),
    HeartbeatReply(Key, Box<HeartbeatReply>),
    Restore(Key),
    Global(usize, u32),
    Feed(usize, usize),
    Tick,
    Disrupt(super::disruption::Disruption),
    Undo(Undo),
    Start(usize),
    Replace(Key),
    LeaveOver(Key),
    Foreign(ForeignEnd),
    Replicate(TopicPartition, u64),
    Strike,
    /// Kills the process of this thread, unless it has restarted.
    Kill(Key),
    FaultSequence(u32),
    Watch,
    Save,
    Stray(streams_core::test_driver::ProducerSession, TopicPartition, LogRecord),
}

pub(super) enum HeartbeatReply {
    Heartbeat(streams_core::membership::codec::heartbeat::HeartbeatResponse),
    Described(streams_core::membership::codec::describe::DescribedGroup),
    Failed,
    /// To the request of this number.
    Classic(u64, ClassicResponse),
}

#[derive(Clone, Copy)]
pub(super) enum Undo {
    CoordinatorBack,
    DiskFreed(usize),
}

/// The world.
pub(super) struct World<'s> {
    pub(super) scenario: &'s Scenario,
    pub(super) phases: &'s Phases,
    pub(super) rng: Seeded,
    pub(super) readers: super::reads::Readers,
    pub(super) now_ms: i64,
    sequence: u64,
    queue: BTreeMap<(i64, u64), Event>,
    pub(super) broker: MemoryBroker,
    pub(super) group: Group,
    /// The largest pack, in the seeds whose threads pack every ordered topic.
    pub(super) pack_bytes: Option<usize>,
    pub(super) coordinator_down: bool,
    pub(super) instances: Vec<Instance>,
    pub(super) calls: BTreeMap<u64, Call>,
    pub(super) next_number: u64,
    pub(super) profile: FaultProfile,
    pub(super) trace: Trace,
    pub(super) healed: bool,
    pub(super) phase: usize,
    pub(super) fed: usize,
    pub(super) quiet_since_ms: i64,
    pub(super) settled_since_ms: i64,
    pub(super) seen_end: i64,
    pub(super) committed_seen: BTreeMap<TopicPartition, i64>,
    pub(super) liveness: super::liveness::Liveness,
    pub(super) moves: super::moves::Moves,
    pub(super) log_time: super::log_time::LogTime,
    pub(super) paced: super::paced::PacedRun,
    pub(super) foreign: Foreign,
    pub(super) markers: super::markers::MarkerFaults,
    pub(super) repairs: super::repair::Repairs,
    pub(super) backup: super::savepoint::Backup,
    /// After a restore: the rows that the first cluster had removed from each changelog.
    pub(super) trimmed_rows: BTreeMap<TopicPartition, Vec<LogRecord>>,
    /// Whether the senders come from another world, and have their records planned.
    is_continued: bool,
    events: u64,
    pub(super) ages: Ages,
    pub(super) harm: Option<Damage>,
    /// Inputs that arrive once the damage is undone.
    pub(super) held_back: Vec<(usize, usize)>,
    /// An input that is held by a transaction for longer than any broker would.
    pub(super) hung_input: Option<TopicPartition>,
    pub(super) user_faults: Option<UserFaults>,
    /// How often uncommitted work may have been discarded by a crash, a failure, a lost membership or an abort.
    pub(super) given_up: u64,
    pub(super) failure: Option<String>,
    pub(super) done: bool,
    #[cfg(test)]
    pub(super) mutation: Option<super::tests::Mutation>,
    #[cfg(test)]
    pub(super) fetched_to: BTreeMap<u32, i64>,
}

impl<'s> World<'s> {
    pub(super) fn new(
        scenario: &'s Scenario,
        phases: &'s Phases,
        seed: u64,
        mut profile: FaultProfile,
        traced: bool,
    ) -> Self {
        let start_ms = scenario.start_ms;
        profile.until_ms += start_ms;
        let mut broker = MemoryBroker::default();
        for (topic, count) in scenario.topics.iter() {
            broker.create_topic(topic, count);
        }
        broker.create_topic(&offset_copy::topic_name(APPLICATION_ID), 1);
        broker.delay_markers(profile.marker_pace > 0);
        let mut rng = Seeded::new(seed ^ 0x5EED);
        let mut group = Coordinator::new(std::sync::Arc::clone(&scenario.plan), scenario.tasks.clone());
        // A member that gets its tasks early must start them once the group is ready, however late that is.
        let ready_within_ms = if profile.assigns_early { 10_000 } else { 500 };
        group.ready_at_ms = start_ms + i64::try_from(rng.below(ready_within_ms)).unwrap_or(0);
        group.assigns_early = profile.assigns_early;
        // Not drawn from the generator, so that other seeds are unaffected. A fatal fault needs every copy of the state
        // untouched.
        group.standbys = profile.instances > 1 && profile.calamity.is_none() && seed % 3 == 2;
        group.assignment_interval_ms = i64::try_from(rng.below(2) * 500).unwrap_or(0);
        let group = if scenario.is_classic {
            Group::Classic(ClassicGroup::instead_of(&group, scenario))
        } else {
            Group::Streams(group)
        };
        World {
            scenario,
            phases,
            rng,
            readers: super::reads::Readers::new(seed),
            now_ms: start_ms,
            sequence: 0,
            queue: BTreeMap::new(),
            broker,
            group,
            pack_bytes: [64, 16 << 10].get((seed % 5) as usize).copied(),
            coordinator_down: false,
            instances: (0..profile.instances).map(Instance::new).collect(),
            calls: BTreeMap::new(),
            next_number: 0,
            profile,
            trace: Trace::new(traced),
            healed: false,
            phase: 0,
            fed: 0,
            quiet_since_ms: start_ms,
            settled_since_ms: start_ms,
            seen_end: -1,
            committed_seen: BTreeMap::new(),
            liveness: Default::default(),
            moves: Default::default(),
            log_time: Default::default(),
            paced: Default::default(),
            foreign: Foreign::default(),
            markers: Default::default(),
            repairs: Default::default(),
            backup: Default::default(),
            trimmed_rows: BTreeMap::new(),
            is_continued: false,
            events: 0,
            ages: Ages::default(),
            harm: None,
            held_back: Vec::new(),
            hung_input: None,
            user_faults: None,
            given_up: 0,
            failure: None,
            done: false,
            #[cfg(test)]
            mutation: None,
            #[cfg(test)]
            fetched_to: BTreeMap::new(),
        }
    }

    pub(super) fn at(&mut self, at_ms: i64, event: Event) {
        self.sequence += 1;
        self.queue.insert((at_ms.max(self.now_ms), self.sequence), event);
    }

    pub(super) fn after(&mut self, ms: i64, event: Event) {
        self.at(self.now_ms + ms, event);
    }

    /// Returns the number of events scheduled so far.
    pub(super) fn sequence_number(&self) -> u64 {
        self.sequence
    }

    pub(super) fn number(&mut self) -> u64 {
        self.next_number += 1;
        self.next_number
    }

    pub(super) fn random_ms(&mut self, below: u64) -> i64 {
        i64::try_from(self.rng.below(below)).unwrap_or(0)
    }

    pub(super) fn note(&mut self, line: impl FnOnce() -> String) {
        self.trace.note(self.now_ms - self.scenario.start_ms, line);
    }

    pub(super) fn fail(&mut self, what: String) {
        self.note(|| format!("FAILED: {what}"));
        self.failure.get_or_insert(what);
    }

    /// Runs to the end: everything processed, or a failure.
    pub(super) fn run(&mut self) {
        for instance in 0..self.instances.len() {
            let after_ms = self.random_ms(2_000);
            self.plan_start(instance, after_ms);
        }
        if !self.is_continued {
            self.feed_phase();
        }
        self.after(50, Event::Tick);
        self.after(500, Event::Watch);
        self.plan_disruption();
        self.plan_fatal_fault();
        self.plan_sequence();
        self.run_until(i64::MAX);
    }

    /// Handles the events up to a time, unless the run ends first.
    pub(super) fn run_until(&mut self, until_ms: i64) {
        while !self.done && self.failure.is_none() {
            let Some(next) = self.queue.first_entry() else {
                return self.fail("no events are left to simulate".to_owned());
            };
            let (at_ms, _) = *next.key();
            self.now_ms = at_ms.min(until_ms);
            if at_ms > until_ms {
                return;
            }
            let event = next.remove();
            self.handle(event);
            self.events += 1;
            if self.events > MAX_EVENTS {
                self.fail(format!("livelock: {MAX_EVENTS} events and not done. {}", self.show()));
            }
        }
    }

    /// Takes over the time, the senders and the report of a world whose cluster is lost.
    pub(super) fn continue_after(&mut self, old: &mut World<'_>) {
        (self.now_ms, self.quiet_since_ms, self.settled_since_ms) = (old.now_ms, old.now_ms, old.now_ms);
        (self.phase, self.fed, self.is_continued) = (old.phase, old.fed, true);
        for ((at_ms, _), event) in std::mem::take(&mut old.queue) {
            if let Event::Feed(..) = event {
                self.at(at_ms, event);
            }
        }
        self.failure = old.failure.take();
        self.user_faults = old.user_faults.take();
        self.log_time.take_clocks(&old.log_time);
        std::mem::swap(&mut self.profile.counts, &mut old.profile.counts);
        std::mem::swap(&mut self.trace, &mut old.trace);
    }

    pub(super) fn plan_disruption(&mut self) {
        if let Some((at_ms, disruption)) = self.profile.next_disruption(&mut self.rng, self.now_ms) {
            self.at(at_ms, Event::Disrupt(disruption));
        }
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Round(key, token) => self.round(key, token),
            Event::Execute(call) => self.execute(call),
            Event::Answer(call) => self.deliver_response(call),
            Event::Deliver(key) => self.deliver(key),
            Event::Beat(key, token) => self.beat(key, token),
            Event::BeatArrives(key, asked, answered) => self.beat_arrives(key, &asked, answered),
            Event::HeartbeatReply(key, answer) => self.on_heartbeat_response(key, *answer),
            Event::Restore(key) => self.restore(key),
            Event::Global(instance, life) => self.global(instance, life),
            Event::Feed(phase, number) => self.feed(phase, number),
            Event::Tick => self.tick(),
            Event::Disrupt(disruption) => {
                self.disrupt(disruption);
                self.plan_disruption();
            }
            Event::Undo(undo) => self.undo(undo),
            Event::Start(instance) => self.start(instance),
            Event::Replace(key) => self.replace(key),
            Event::LeaveOver(key) => self.leave_over(key),
            Event::Foreign(end) => self.foreign_ends(end),
            Event::Replicate(at, number) => self.replicate(&at, number),
            Event::Strike => self.strike(),
            Event::Kill(key) => self.disrupt(super::disruption::Disruption::CrashOf(key)),
            Event::FaultSequence(step) => self.play(step),
            Event::Watch => self.watch(),
            Event::Save => self.save(),
            Event::Stray(session, topic_partition, record) => {
                let taken = self.broker.send_late(&session, &topic_partition, record);
                self.note(|| format!("a late record for {topic_partition}: {taken:?}"));
            }
        }
    }

    /// Returns when a paused process wakes up, at which point its event is delivered again.
    pub(super) fn paused_until(&self, key: Key) -> Option<i64> {
        let instance = self.instances.get(key.instance)?;
        (instance.paused_until_ms > self.now_ms).then_some(instance.paused_until_ms)
    }

    /// Like `paused_until`, for the stream threads, which may be scheduled later than the heartbeats after a pause.
    pub(super) fn stalled_until(&self, key: Key) -> Option<i64> {
        let instance = self.instances.get(key.instance)?;
        let until_ms = instance.paused_until_ms.max(instance.threads_stalled_until_ms);
        (until_ms > self.now_ms).then_some(until_ms)
    }

    pub(super) fn clock_ms(&self, instance: usize) -> i64 {
        self.now_ms
            + self
                .instances
                .get(instance)
                .map_or(0, |instance| instance.clock_offset_ms)
    }

    /// Takes a live thread out of the world in order to drive it.
    pub(super) fn take(&mut self, key: Key) -> Option<Box<Thread>> {
        let instance = self.instances.get_mut(key.instance)?;
        if !instance.up || instance.life != key.life {
            return None;
        }
        let slot = instance.threads.get_mut(key.thread)?;
        if slot.as_ref().is_some_and(|thread| thread.key != key) {
            return None;
        }
        slot.take()
    }

    pub(super) fn put_back(&mut self, thread: Box<Thread>) {
        let key = thread.key;
        if let Some(instance) = self.instances.get_mut(key.instance)
            && instance.life == key.life
            && let Some(slot) = instance.threads.get_mut(key.thread)
        {
            *slot = Some(thread);
        }
    }

    pub(super) fn arm_user_faults(&mut self) {
        let (seed, of_10_000) = (self.rng.next_u64(), self.profile.user_faults);
        if let Some(faults) = &self.user_faults {
            faults.arm(seed, of_10_000);
        }
    }

    pub(super) fn end_user_faults(&mut self) {
        let failed = self.user_faults.as_ref().map_or(0, UserFaults::disarm);
        if failed > 0 {
            *self.profile.counts.entry("user code failed").or_default() += failed;
        }
    }

    /// Runs the brokers' background work.
    fn tick(&mut self) {
        let after_ms = 20 + self.random_ms(80);
        self.after(after_ms, Event::Tick);
        for id in self.broker.end_overdue(self.now_ms, TRANSACTION_TIMEOUT_MS) {
            self.note(|| format!("the transaction of {id} timed out"));
        }
        if !self.coordinator_down {
            for member in self.group.expire(self.now_ms) {
                self.profile.count("member expired");
                self.note(|| format!("member {member} expired"));
            }
            self.send_held_back();
        }
        if self.rng.below(100) < self.profile.marker_pace {
            for _ in 0..=self.rng.below(self.broker.waiting_markers() as u64 + 1) {
                let which = usize::try_from(self.rng.below(64)).unwrap_or(0);
                self.send_marker(which);
            }
        }
        self.watch_markers();
        self.note_ages();
        self.check_offsets();
        self.kill_if_due();
    }
}
