//! Decides whether a standby has caught up, so that its task can move to it.
//!
//! Offsets alone do not tell: one packed record can hold thousands of rows. So the standby lists the ends of its changelogs,
//! and has caught up if it was within `acceptable.recovery.lag` of them and then reaches them within a second.

use std::collections::{BTreeMap, BTreeSet};

use streams_state::TaskState;

use super::{ChangelogReader, Part, Running};
use crate::TaskId;
use crate::fetch::PartitionId;
use crate::membership::classic::Positions;
use crate::restore::{LogStatus, LogsNow};

/// How soon a standby must reach the listed ends, in milliseconds. It is also the interval between two attempts.
const REACH_MS: i64 = 1_000;
/// How long a standby counts as caught up, in milliseconds. The regular check of its logs renews that every five seconds.
const CAUGHT_UP_MS: i64 = 8_000;
/// The age of that result at which the standby lists the ends itself, in milliseconds.
const RENEW_MS: i64 = 6_000;

/// `acceptable.recovery.lag`.
#[derive(Clone, Copy, Debug)]
pub(super) struct AcceptableLag(i64);

impl Default for AcceptableLag {
    fn default() -> Self {
        AcceptableLag(10_000)
    }
}

/// The progress of a restore or a standby.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Replay {
    /// The positions of all the task's stores.
    pub positions: Positions,
    /// The offsets up to the last known ends of the changelogs.
    pub lag: i64,
    /// Whether it is a standby that has caught up.
    pub is_caught_up: bool,
}

/// A standby's attempts to reach the ends of its changelogs.
#[derive(Debug, Default)]
pub(super) struct CatchUp {
    /// The last listed ends, in the order of the changelogs.
    ends: Vec<i64>,
    listed_ms: Option<i64>,
    /// The time by which they must be reached. `None` if they were too far ahead.
    deadline_ms: Option<i64>,
    reached_ms: Option<i64>,
}

impl CatchUp {
    fn has_reached_within(&self, within_ms: i64, now_ms: i64) -> bool {
        self.reached_ms.is_some_and(|at_ms| now_ms - at_ms <= within_ms)
    }
}

impl Running {
    fn is_settled(&self) -> bool {
        self.job.standby && self.parts.iter().all(|part| part.following.settled)
    }

    /// Returns whether a standby wants its ends listed now, and if so counts that as an attempt.
    pub(super) fn takes_attempt(&mut self, now_ms: i64) -> bool {
        let is_due = self.is_settled()
            && !self.catch_up.has_reached_within(RENEW_MS, now_ms)
            && self.catch_up.listed_ms.is_none_or(|at_ms| now_ms - at_ms >= REACH_MS);
        if is_due {
            self.catch_up.listed_ms = Some(now_ms);
        }
        is_due
    }

    /// Records the ends of a standby's changelogs, if all were listed. A source topic ends at its committed offset.
    pub(super) fn ends_known(&mut self, logs: &LogsNow, acceptable: AcceptableLag, now_ms: i64) {
        let ends = self
            .job
            .changelogs
            .iter()
            .map(|changelog| match logs.get(&changelog.topic_partition)? {
                LogStatus::There { .. } if changelog.exact_end => Some(changelog.to),
                LogStatus::There { end, .. } => *end,
                LogStatus::Refused { .. } => None,
            });
        let Some(ends) = ends.collect::<Option<Vec<i64>>>().filter(|_| self.job.standby) else {
            return;
        };
        let unread = self.parts.iter().zip(&ends);
        let unread: i64 = unread.map(|(part, end)| (end - part.buffered_to).max(0)).sum();
        self.catch_up.deadline_ms = (unread <= acceptable.0).then_some(now_ms + REACH_MS);
        (self.catch_up.ends, self.catch_up.listed_ms) = (ends, Some(now_ms));
    }

    /// Checks whether a standby has reached the listed ends in time. Records of an open transaction cannot be read yet, so
    /// the end of the readable ones counts too.
    pub(super) fn check_ends(&mut self, paused: &BTreeSet<PartitionId>, now_ms: i64) {
        let has_reached = |(part, end): (&Part, &i64)| {
            let has_read_all = part.following.at_end && part.position >= part.buffered_to;
            part.position >= *end || (has_read_all && !paused.contains(&part.id))
        };
        if self
            .catch_up
            .deadline_ms
            .is_some_and(|deadline_ms| now_ms <= deadline_ms)
            && self.is_settled()
            && self.parts.iter().zip(&self.catch_up.ends).all(has_reached)
        {
            (self.catch_up.deadline_ms, self.catch_up.reached_ms) = (None, Some(now_ms));
        }
    }

    fn replay(&self, now_ms: i64) -> Replay {
        let parts = || self.parts.iter().zip(&self.job.changelogs);
        let listed = self.catch_up.ends.iter().copied().chain(std::iter::repeat(0));
        let lag = parts().zip(listed);
        let lag = lag.map(|((part, changelog), listed)| (changelog.to.max(listed) - part.position).max(0));
        let replayed = |store| {
            let (part, _) = parts().find(|(_, changelog)| changelog.store == store)?;
            Some(part.position)
        };
        // An input can have more partitions than the changelogs.
        let has_nothing_to_read = self.job.standby && self.parts.is_empty();
        Replay {
            positions: sum_positions(&self.job.state, replayed),
            lag: lag.sum(),
            is_caught_up: self.catch_up.has_reached_within(CAUGHT_UP_MS, now_ms) || has_nothing_to_read,
        }
    }
}

/// Sets `acceptable.recovery.lag`.
pub fn set_acceptable_lag(reader: &mut ChangelogReader, offsets: i64) {
    reader.acceptable_lag = AcceptableLag(offsets.max(0));
}

/// Returns the progress of all restores and standbys, as of the last round.
#[must_use]
pub fn replays(reader: &ChangelogReader) -> BTreeMap<TaskId, Replay> {
    let of = |running: &Running| (running.job.task, running.replay(reader.round_ms));
    reader.running.iter().map(of).collect()
}

/// Returns the stored positions of a task's stores.
#[must_use]
pub fn positions_of(state: &TaskState) -> Positions {
    sum_positions(state, |_| None)
}

fn sum_positions(state: &TaskState, replayed: impl Fn(streams_state::StoreId) -> Option<i64>) -> Positions {
    let mut sum = Positions::default();
    for (store, spec) in state.specs() {
        let stored = || {
            state
                .store_metadata(store)
                .map(streams_state::StoreMetadata::next_offset)
        };
        let position = replayed(store).or_else(stored).unwrap_or(0);
        sum.all += position;
        sum.on_disk += if spec.persistent { position } else { 0 };
    }
    sum
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing)]

    use super::*;
    use crate::restore::changelog_reader::tests::{eof, job, rows};
    use crate::restore::job::RestoreJob;

    /// A standby whose changelog ended at 10 when it started.
    struct Standby(ChangelogReader, PartitionId);

    impl Standby {
        fn new(acceptable_lag: i64) -> Self {
            let mut reader = ChangelogReader::default();
            set_acceptable_lag(&mut reader, acceptable_lag);
            let job = RestoreJob {
                standby: true,
                ..job(0, 10)
            };
            let id = reader.start(job, 0).ok().unwrap()[0].id;
            let mut standby = Standby(reader, id);
            assert!(!standby.round(0, 10, 10));
            standby
        }

        /// Reads up to `to` while the log ends at `end`. Returns whether the standby has then caught up.
        fn round(&mut self, now_ms: i64, to: i64, end: i64) -> bool {
            let Standby(reader, id) = self;
            reader.take(rows(*id, self::replay(reader).positions.all..to));
            let answer = |asked: crate::restore::LogCheck| {
                let (topic_id, end) = ([0; 16], asked.with_end.then_some(end));
                (asked.topic_partition, LogStatus::There { topic_id, end })
            };
            let logs = reader.logs_wanted(now_ms).into_iter().map(answer).collect();
            reader.logs_known(&logs, now_ms);
            assert!(reader.round(now_ms, |_, _| true, || {}).is_empty());
            replay(reader).is_caught_up
        }
    }

    fn replay(reader: &ChangelogReader) -> Replay {
        replays(reader)[&TaskId::new(0, 0)]
    }

    #[test]
    fn reaching_the_initial_end_is_not_catching_up() {
        let mut standby = Standby::new(10_000);
        assert!(!standby.round(100, 10, 500));
        assert_eq!(replay(&standby.0).lag, 490);
        assert!(standby.round(900, 500, 520));
    }

    #[test]
    fn a_standby_without_changelog_partitions_has_caught_up() {
        let mut reader = ChangelogReader::default();
        let job = RestoreJob {
            standby: true,
            changelogs: Vec::new(),
            ..job(0, 10)
        };
        assert!(reader.start(job, 0).is_ok());
        assert!(replay(&reader).is_caught_up);
    }

    #[test]
    fn few_offsets_that_restore_slowly_are_not_caught_up() {
        let mut standby = Standby::new(10_000);
        assert!(!(1..30).any(|second| standby.round(second * 1_000, 10 + second, 13 + second)));
    }

    #[test]
    fn a_fast_standby_must_be_within_the_acceptable_lag() {
        for (acceptable_lag, expected) in [(89, false), (90, true)] {
            let mut standby = Standby::new(acceptable_lag);
            standby.round(100, 10, 100);
            assert_eq!(standby.round(200, 100, 100), expected);
        }
    }

    #[test]
    fn an_open_transaction_does_not_keep_a_standby_cold() {
        let mut standby = Standby::new(10_000);
        assert!(!standby.round(100, 10, 15));
        standby.0.take(eof(standby.1, 10));
        assert!(standby.round(200, 10, 15));
    }

    #[test]
    fn a_standby_that_falls_behind_turns_cold() {
        let mut standby = Standby::new(10_000);
        assert!((1..30).all(|second| standby.round(second * 1_000, 10, 10)));
        let warm = (30..60).filter(|second| standby.round(second * 1_000, 10, 500));
        assert!((1..=8).contains(&warm.count()));
    }
}
