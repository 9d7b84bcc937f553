//! Faults that an application must not ignore: expired or reset offsets, truncated or recreated changelogs, and inputs
//! deleted before they were read. The application must stop, report the cause and change nothing, and resume normally
//! once the fault is repaired.
//!
//! All instances are killed, the damage is injected, and the first instance restarts. It must stop with the right
//! error, and nothing affected may be committed in the meantime. The damage is then undone, and the run must reach its
//! exact result.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::config::is_ordered;
use streams_core::runtime::{ResetTo, TaskPhase};
use streams_core::test_driver::Log;
use streams_core::{Error, TaskId, TopicPartition};

use super::inject::other_record;
use super::markers::OPERATOR_MS;
use super::world::{Event, Undo, World};
use crate::Seeded;

/// The number of stops required before the damage is undone.
const STOPS: u32 = 2;
/// How often two processes with the same identity may fence each other before they stop, including any that start in
/// the meantime.
const DUELS: u32 = 40;
/// How long the application may take to detect the damage, in ms.
const FOUND_WITHIN_MS: i64 = 240_000;
/// How long user code may keep failing during that time, in ms. Start-up checks twice before it reports the damage, and
/// code that fails as soon as another task runs would end every process between the checks.
const CODE_FAILS_MS: i64 = FOUND_WITHIN_MS / 2;
/// How long a transaction hangs in an input, in ms. This exceeds the time after which it must be reported.
const HANGS_MS: i64 = 1_100_000;

/// Something that must be explained.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FatalFault {
    OffsetsExpired,
    OffsetsLower,
    ChangelogRemade,
    ChangelogTruncated,
    InputTrimmed,
    GlobalTruncated,
    /// The second host runs with the identity of the first.
    IdentityCopied,
    /// A transaction in an input stays open for longer than any broker's transaction timeout.
    Hangs,
}

impl FatalFault {
    const ALL: [FatalFault; 8] = [
        FatalFault::OffsetsExpired,
        FatalFault::OffsetsLower,
        FatalFault::ChangelogRemade,
        FatalFault::ChangelogTruncated,
        FatalFault::InputTrimmed,
        FatalFault::GlobalTruncated,
        FatalFault::IdentityCopied,
        FatalFault::Hangs,
    ];

    /// Picks a fatal fault for one run in four.
    pub(super) fn draw(rng: &mut Seeded) -> Option<FatalFault> {
        let chosen = usize::try_from(rng.below(4 * FatalFault::ALL.len() as u64)).unwrap_or(0);
        FatalFault::ALL.get(chosen).copied()
    }

    fn name(self) -> &'static str {
        match self {
            FatalFault::OffsetsExpired => "explained: offsets expired",
            FatalFault::OffsetsLower => "explained: offsets reset to lower ones",
            FatalFault::ChangelogRemade => "explained: changelog deleted and made again",
            FatalFault::ChangelogTruncated => "explained: changelog truncated",
            FatalFault::InputTrimmed => "explained: input deleted before it was read",
            FatalFault::GlobalTruncated => "explained: global topic truncated",
            FatalFault::IdentityCopied => "explained: identity copied",
            FatalFault::Hangs => "explained: hanging transaction",
        }
    }
}

/// The harm that was done and how to undo it.
#[derive(Debug)]
pub(super) struct Damage {
    pub(super) calamity: FatalFault,
    since_ms: i64,
    until_ms: i64,
    stops: u32,
    /// How often a producer has been fenced since.
    fences: u32,
    /// Which must not run.
    pub(super) tasks: BTreeSet<TaskId>,
    /// As they were.
    pub(super) offsets: BTreeMap<TopicPartition, (i64, String)>,
    /// As they were.
    pub(super) logs: BTreeMap<TopicPartition, Log>,
    /// The transactions whose markers were truncated, each with whether it was committed. A task waits for such a commit.
    pub(super) reopened: Vec<(TopicPartition, u64, bool)>,
    /// Committed offsets that must not move.
    pub(super) fixed: BTreeMap<TopicPartition, Option<i64>>,
}

impl World<'_> {
    /// Returns whether damage was injected and not yet undone.
    pub(super) fn is_struck(&self) -> bool {
        self.harm.is_some()
    }

    /// Returns whether inputs are held back until the damage is undone. Two processes with the same identity only
    /// conflict when there is work.
    pub(super) fn holds_inputs_back(&self) -> bool {
        let harm = self.harm.as_ref();
        harm.is_some_and(|harm| harm.calamity != FatalFault::IdentityCopied)
    }

    pub(super) fn reset(&self) -> Option<ResetTo> {
        let trimmed = self.harm.as_ref().map(|harm| harm.calamity) == Some(FatalFault::InputTrimmed);
        // An application with state must stop under the default policy too.
        let has_state = !self.scenario.changelogs.is_empty();
        (has_state || !trimmed).then_some(ResetTo::Earliest)
    }

    /// Returns whether the changelog partition was recreated.
    pub(super) fn is_remade(&self, topic_partition: &TopicPartition) -> bool {
        self.harm
            .as_ref()
            .is_some_and(|harm| harm.calamity == FatalFault::ChangelogRemade && harm.logs.contains_key(topic_partition))
    }

    /// Returns whether this is the expected error.
    pub(super) fn expects(&self, error: &Error) -> bool {
        let Some(harm) = &self.harm else { return false };
        match (harm.calamity, error) {
            (FatalFault::OffsetsExpired | FatalFault::OffsetsLower, Error::TaskCorrupted { task, store, .. }) => {
                harm.tasks.contains(task) && store == "(inputs)"
            }
            (
                FatalFault::ChangelogRemade | FatalFault::ChangelogTruncated | FatalFault::GlobalTruncated,
                Error::TaskCorrupted { task, .. },
            ) => harm.tasks.contains(task),
            // The truncation has removed a marker together with some of its records.
            (FatalFault::ChangelogTruncated, Error::Topics { message }) => {
                !harm.reopened.is_empty() && message.contains("truncated")
            }
            (FatalFault::IdentityCopied, Error::TaskMigrated { .. }) => true,
            (FatalFault::InputTrimmed, Error::Topics { message }) => message.contains("outside the log"),
            (FatalFault::InputTrimmed, Error::TaskCorrupted { reason, .. }) => reason.contains("allow.lost.input="),
            _ => false,
        }
    }

    /// Returns whether a process may stop with this error although it is not the expected one. Of two processes with
    /// the same identity, one may detect what the other has done since it fetched the committed offsets.
    pub(super) fn tolerates(&self, error: &Error) -> bool {
        let calamity = self.harm.as_ref().map(|harm| harm.calamity);
        calamity == Some(FatalFault::IdentityCopied) && matches!(error, Error::TaskCorrupted { .. })
    }

    /// Records a reported error, which may be the expected one.
    pub(super) fn heed(&mut self, error: &Error) {
        if self.expects(error)
            && let Some(harm) = &mut self.harm
        {
            harm.stops += 1;
        }
    }

    /// Records that a producer was fenced.
    pub(super) fn note_fence(&mut self) {
        if let Some(harm) = &mut self.harm {
            harm.fences += 1;
        }
    }

    pub(super) fn plan_fatal_fault(&mut self) {
        if self.profile.calamity.is_some() {
            let span_ms = self.profile.until_ms - self.scenario.start_ms;
            let ms = span_ms / 4 + self.random_ms(u64::try_from(span_ms / 2).unwrap_or(0) + 1);
            self.after(ms, Event::Strike);
        }
    }

    /// Injects the fatal fault.
    pub(super) fn strike(&mut self) {
        let Some(calamity) = self.profile.calamity.take().filter(|_| !self.healed) else {
            return;
        };
        if calamity == FatalFault::Hangs {
            return self.strike_hanging();
        }
        self.note(|| format!("fatal fault: {calamity:?}"));
        for instance in 0..self.instances.len() {
            self.crash(instance);
            self.hold_start(instance, i64::MAX / 4);
        }
        // Nothing is in flight any more, so the currently committed state is the baseline.
        self.calls.clear();
        self.end_foreign();
        self.broker.end_overdue(self.now_ms, 0);
        while self.broker.write_marker(0) {}
        self.check_offsets();
        self.undo(Undo::CoordinatorBack);
        self.undo(Undo::DiskFreed(0));
        self.group.forget_members();
        let mut harm = Damage {
            calamity,
            since_ms: self.now_ms,
            until_ms: self.profile.until_ms,
            stops: 0,
            fences: 0,
            tasks: BTreeSet::new(),
            offsets: BTreeMap::new(),
            logs: BTreeMap::new(),
            reopened: Vec::new(),
            fixed: BTreeMap::new(),
        };
        self.inject_damage(&mut harm);
        let copied = self.instances.iter().any(|machine| machine.borrowed.is_some());
        let done = copied || !harm.offsets.is_empty() || !harm.logs.is_empty();
        self.harm = Some(harm);
        if !done {
            self.note(|| "the fault has no target".to_owned());
            return self.undo_damage();
        }
        self.profile.until_ms = self.now_ms;
        for instance in 0..=usize::from(copied) {
            self.hold_start(instance, 0);
            let after_ms = 100 + self.random_ms(2_000);
            self.plan_start(instance, after_ms);
        }
    }

    /// Checks whether the damage was detected, and that nothing was committed despite it.
    pub(super) fn watch_damage(&mut self) {
        let overdue = self
            .harm
            .as_mut()
            .filter(|harm| self.now_ms - harm.since_ms > OPERATOR_MS);
        for (at, number, commits) in overdue.into_iter().flat_map(|harm| harm.reopened.drain(..)) {
            if let Some(log) = self.broker.log_mut(&at) {
                log.end(number, commits);
            }
        }
        let Some(harm) = &self.harm else {
            return self.watch_hanging();
        };
        let moved = harm.fixed.iter().find(|(topic_partition, offset)| {
            let committed = self.broker.committed(topic_partition).map(|(offset, _)| *offset);
            committed != **offset
        });
        if let Some((topic_partition, _)) = moved {
            let what = format!(
                "{:?}: the offset of {topic_partition} was committed despite the fault",
                harm.calamity
            );
            return self.fail(what);
        }
        let runs = |task: &TaskId| {
            let threads = self
                .instances
                .iter()
                .flat_map(|machine| machine.threads.iter().flatten());
            threads.into_iter().any(|thread| {
                let status = thread.core.status();
                status
                    .tasks
                    .iter()
                    .any(|found| found.id == *task && found.phase == TaskPhase::Running)
            })
        };
        if let Some(task) = harm.tasks.iter().find(|task| runs(task)) {
            let what = format!("{:?}: task {task} is running despite the fault", harm.calamity);
            return self.fail(what);
        }
        if harm.calamity == FatalFault::IdentityCopied && harm.fences > DUELS {
            return self.fail(format!(
                "two processes with the same id fence each other indefinitely. {}",
                self.show()
            ));
        }
        if harm.stops >= STOPS {
            let name = harm.calamity.name();
            self.profile.count(name);
            return self.undo_damage();
        }
        let waited_ms = self.now_ms - harm.since_ms;
        if waited_ms > CODE_FAILS_MS {
            self.hold_user_faults(true);
        }
        if waited_ms > FOUND_WITHIN_MS {
            if harm.calamity == FatalFault::IdentityCopied && self.is_consumed() {
                // Both had nothing to do.
                return self.undo_damage();
            }
            let what = format!(
                "{:?} was not reported by a matching error. {}",
                harm.calamity,
                self.show()
            );
            self.fail(what);
        }
    }

    /// Undoes the damage and restarts all instances.
    fn undo_damage(&mut self) {
        let Some(harm) = self.harm.take() else { return };
        self.note(|| "the fault is repaired".to_owned());
        self.hold_user_faults(false);
        for instance in 0..self.instances.len() {
            self.crash(instance);
        }
        self.calls.clear();
        self.end_foreign();
        self.broker.end_overdue(self.now_ms, 0);
        while self.broker.write_marker(0) {}
        self.group.forget_members();
        for (topic_partition, committed) in harm.offsets {
            self.broker.set_committed(&topic_partition, Some(committed));
        }
        for (topic_partition, log) in harm.logs {
            if let Some(found) = self.broker.log_mut(&topic_partition) {
                *found = log;
            }
        }
        self.profile.until_ms = (harm.until_ms + self.now_ms - harm.since_ms).max(self.now_ms + 1);
        for instance in 0..self.instances.len() {
            if let Some(machine) = self.instances.get_mut(instance) {
                machine.borrowed = None;
            }
            self.hold_start(instance, 0);
            let after_ms = self.random_ms(3_000);
            self.plan_start(instance, after_ms);
        }
        for (phase, number) in std::mem::take(&mut self.held_back) {
            self.feed(phase, number);
        }
        self.plan_disruption();
    }

    fn hold_user_faults(&self, held: bool) {
        if let Some(faults) = &self.user_faults {
            faults.hold(held);
        }
    }

    fn strike_hanging(&mut self) {
        let topics: Vec<_> = self.scenario.trimmable.iter().cloned().collect();
        let chosen = usize::try_from(self.rng.below(topics.len() as u64)).unwrap_or(0);
        let Some(topic) = topics.get(chosen) else { return };
        let count = u64::try_from(self.broker.partitions(topic).unwrap_or(1)).unwrap_or(1);
        let partition = i32::try_from(self.rng.below(count)).unwrap_or(0);
        let topic_partition = TopicPartition::new(&**topic, partition);
        self.hung_input = Some(topic_partition.clone());
        self.hang(&topic_partition, other_record());
    }

    /// Checks that the thread reading the input reports the hanging transaction, which is then aborted.
    fn watch_hanging(&mut self) {
        // Slow user code that started during the faults may finish minutes after them.
        let threads = self
            .instances
            .iter()
            .flat_map(|machine| machine.threads.iter().flatten());
        let since_ms = threads
            .map(|thread| thread.busy_until_ms)
            .fold(self.profile.until_ms, i64::max);
        if !self.healed || self.now_ms - since_ms < HANGS_MS {
            return;
        }
        let Some(topic_partition) = self.hung_input.take() else {
            return;
        };
        let mut reported = Vec::new();
        for thread in self
            .instances
            .iter()
            .flat_map(|machine| machine.threads.iter().flatten())
        {
            reported.extend(
                thread
                    .core
                    .status()
                    .hanging
                    .into_iter()
                    .map(|found| found.topic_partition),
            );
        }
        // Before it gets to the transaction, the reader may wait for another input that hangs too, or that never counts as idle.
        let committed = self.broker.committed(&topic_partition).map_or(0, |(offset, _)| *offset);
        let log = self.broker.log(&topic_partition);
        let time = self.scenario.topology.time;
        let may_wait = time.max_input_delay_ms == i64::MAX || (is_ordered(time.order) && !reported.is_empty());
        let waits_earlier = may_wait && log.is_some_and(|log| committed < log.last_stable_offset());
        if !reported.contains(&topic_partition) && !waits_earlier {
            let what = format!(
                "the hanging transaction in {topic_partition} was not reported. {}",
                self.show()
            );
            return self.fail(what);
        }
        self.profile.count(FatalFault::Hangs.name());
        self.note(|| "the hanging transaction is aborted".to_owned());
        self.end_foreign();
        self.profile.until_ms = self.now_ms;
    }
}
