//! Log-time order: brokers that stamp the input, with clocks that differ and followers that fall behind, and the replay that a
//! run must equal.

mod oracle;

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_core::TopicPartition;
use streams_core::test_driver::LogRecord;

use super::disruption::Disruption;
use super::fatal_faults::FatalFault;
use super::fault_profile::FaultProfile;
use super::oracle::Written;
use super::world::{Event, World};

/// How long after a run its replay starts, in ms. Most times that were in the future have passed by then.
const REPLAY_AFTER_MS: i64 = 2 * 3_600_000;
/// How far an instance's clock can be from the brokers', in ms.
const MAX_CLOCK_OFFSET_MS: i64 = 20_000;

/// The state of a run in log-time order.
#[derive(Default)]
pub(super) struct LogTime {
    /// The percentage of input records at which a partition's replication stalls.
    stalls: u64,
    has_wrong_clocks: bool,
    /// The clock of each input partition's leader, relative to that of the broker with the copy of the offsets.
    leader_offsets_ms: BTreeMap<TopicPartition, i64>,
    /// The records that only a partition's leader has. They are kept from readers as a transaction with this number.
    unreplicated: BTreeMap<TopicPartition, (u64, Vec<LogRecord>)>,
    /// In a replay: the end offsets of the inputs.
    pub(super) ends: Option<Arc<BTreeMap<TopicPartition, i64>>>,
    /// The log time up to which the run is complete. A replay knows it from the start.
    pub(super) end_ms: Option<i64>,
    calm: oracle::Calm,
}

impl LogTime {
    /// Gives a new cluster the clocks of the lost one.
    pub(super) fn take_clocks(&mut self, old: &LogTime) {
        self.has_wrong_clocks = old.has_wrong_clocks;
        self.leader_offsets_ms.clone_from(&old.leader_offsets_ms);
    }
}

impl World<'_> {
    /// Chooses the faults that concern log time.
    pub(super) fn draw_log_time_faults(&mut self) {
        self.log_time.stalls = 4 * self.rng.below(3);
        self.log_time.has_wrong_clocks = self.rng.below(3) > 0;
        // Code that is slower than a punctuation interval would never catch up.
        self.profile.stays_slow = false;
        // Polling for a quarter of an hour would take most of the time, and shorter hangs remain.
        self.profile.calamity.take_if(|calamity| *calamity == FatalFault::Hangs);
        if !self.scenario.is_transactional() {
            // Only the copy of the offsets measures the brokers' clock.
            self.log_time.has_wrong_clocks = false;
            self.profile.leave_out(&[Disruption::ClockJump]);
        }
    }

    /// Gives a host that starts for the first time a clock that may be wrong.
    pub(super) fn set_clock(&mut self, instance: usize) {
        if !self.log_time.has_wrong_clocks {
            return;
        }
        let offset_ms = self.random_ms(2 * MAX_CLOCK_OFFSET_MS.unsigned_abs()) - MAX_CLOCK_OFFSET_MS;
        if let Some(machine) = self.instances.get_mut(instance).filter(|machine| machine.life == 0) {
            machine.clock_offset_ms = offset_ms;
            self.profile.count("instance with a wrong clock");
        }
    }

    /// Returns a leader's clock offset. It is behind by at most `max.input.delay.ms`, as the guarantee requires.
    fn draw_leader_offset_ms(&mut self) -> i64 {
        let delay_ms = self.scenario.topology.time.max_input_delay_ms.clamp(0, 5_000);
        match self.rng.below(3) {
            _ if !self.log_time.has_wrong_clocks => 0,
            0 => -delay_ms,
            _ => self.random_ms(2 * delay_ms.unsigned_abs() + 1) - delay_ms,
        }
    }

    /// Appends an input record with the time of its partition's leader, and returns its offset.
    pub(super) fn append_with_log_time(&mut self, at: &TopicPartition, mut record: LogRecord) -> Option<i64> {
        if record.timestamp_ms <= self.scenario.start_ms {
            return Some(self.broker.log_mut(at)?.append(record, None));
        }
        let known_ms = self.log_time.leader_offsets_ms.get(at).copied();
        let offset_ms = known_ms.unwrap_or_else(|| self.draw_leader_offset_ms());
        self.log_time.leader_offsets_ms.insert(at.clone(), offset_ms);
        record.timestamp_ms = self.now_ms + offset_ms;
        if !self.healed && self.rng.below(100) < self.log_time.stalls && !self.log_time.unreplicated.contains_key(at) {
            let (number, ms) = (u64::MAX / 2 + self.number(), 1 + self.random_ms(12_000));
            self.log_time.unreplicated.insert(at.clone(), (number, Vec::new()));
            self.after(ms, Event::Replicate(at.clone(), number));
        }
        let Some((number, records)) = self.log_time.unreplicated.get_mut(at) else {
            return self.append_input(at, record);
        };
        records.push(record.clone());
        self.profile.count("input waits for replication");
        Some(self.broker.log_mut(at)?.append(record, Some(*number)))
    }

    /// Ends a stall: the follower catches up, or it becomes the leader and the senders retry.
    pub(super) fn replicate(&mut self, at: &TopicPartition, number: u64) {
        if self
            .log_time
            .unreplicated
            .get(at)
            .is_none_or(|(open, _)| *open != number)
        {
            return;
        }
        let (_, records) = self.log_time.unreplicated.remove(at).unwrap_or_default();
        let is_lost = self.rng.below(3) == 0;
        if let Some(log) = self.broker.log_mut(at) {
            log.end(number, !is_lost);
        }
        if is_lost {
            self.note(|| format!("{at} has a new leader"));
            self.profile.count("leader of an input changed");
            self.log_time.leader_offsets_ms.remove(at);
            for record in records {
                let timestamp_ms = i64::MAX;
                self.append_with_log_time(at, LogRecord { timestamp_ms, ..record });
            }
        }
    }

    /// Lets all followers catch up.
    pub(super) fn replicate_all(&mut self) {
        for (at, (number, _)) in std::mem::take(&mut self.log_time.unreplicated) {
            if let Some(log) = self.broker.log_mut(&at) {
                log.end(number, true);
            }
        }
    }

    /// Returns what a bounded run without faults writes for the inputs of this finished run.
    pub(super) fn replay(&self) -> Result<Written, String> {
        let (scenario, phases) = (self.scenario, Vec::new());
        let mut replay = World::new(scenario, &phases, 0, FaultProfile::calm(), false);
        replay.now_ms = self.now_ms + REPLAY_AFTER_MS;
        let mut ends = BTreeMap::new();
        for (topic, count) in scenario.topics.iter().filter(|(topic, _)| scenario.is_input(topic)) {
            for at in (0..count).map(|partition| TopicPartition::new(topic, partition)) {
                if let Some((log, copy)) = self.broker.log(&at).zip(replay.broker.log_mut(&at)) {
                    *copy = log.with_history();
                    ends.insert(at, log.high_watermark());
                }
            }
        }
        (replay.log_time.ends, replay.log_time.end_ms) = (Some(Arc::new(ends)), self.log_time.end_ms);
        replay.run();
        match replay.failure.take() {
            Some(what) => Err(format!("the replay fails: {what}")),
            None => Ok(Written::of(&replay)),
        }
    }
}
