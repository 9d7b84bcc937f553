//! A task's clocks: each operator's stream time, and its last committed value.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::TaskContext;
use crate::codec::MetadataKey;
use crate::codec::reports::{LATE_BEFORE, is_drop_key, problem_keys};
use crate::order::Timeline;

/// A handle to an operator's own stream time within its task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OperatorTime(usize);

struct OperatorClock {
    key: Arc<str>,
    time_ms: i64,
    /// The time in the group's committed offset metadata.
    committed_ms: i64,
    /// How far it stays behind source time, because older results are still buffered upstream, and whether no result is older.
    hold: (i64, bool),
    timeline: Timeline,
}

/// The event time before which an operator drops records, as a function of its clock.
struct Cutoff {
    key: String,
    clock: OperatorTime,
    at: Box<dyn Fn(i64) -> i64>,
}

/// The clocks of a task's operators.
#[derive(Default)]
pub(super) struct Clocks {
    operators: Vec<OperatorClock>,
    /// For tools, which can tell from them whether a record would be late.
    cutoffs: Vec<Cutoff>,
    /// For the next deploy, which may have a longer grace period.
    closed: Vec<Cutoff>,
    /// The clocks that the group had committed when the task was created.
    known: BTreeMap<String, i64>,
    /// The task's stream time at the last commit.
    committed_stream_time_ms: i64,
    /// Whether records since the last commit may be reprocessed after their rows were written (at-least-once).
    repeats: bool,
    /// The clocks report their committed values.
    as_committed: bool,
}

impl Clocks {
    /// Returns the entries of the cutoffs whose clocks have seen a record.
    fn values_of<'a>(&'a self, cutoffs: &'a [Cutoff]) -> impl Iterator<Item = (&'a str, i64)> {
        cutoffs.iter().filter_map(|cutoff| {
            let clock = self.operators.get(cutoff.clock.0)?;
            (clock.time_ms >= 0).then(|| (&*cutoff.key, (cutoff.at)(clock.time_ms).max(0)))
        })
    }

    pub(super) fn stream_time_ms(&self, now_ms: i64) -> i64 {
        match self.as_committed {
            true => self.committed_stream_time_ms,
            false => now_ms,
        }
    }
}

/// Returns the value of a clock by which rows may be deleted. Under at-least-once, that is the committed one.
pub fn expiry_time_ms(cx: &mut TaskContext, time: OperatorTime) -> i64 {
    cx.outlived(|cx| observed(cx, time))
}

/// Keeps what the operator of `clock` has closed from opening again if its grace period is lengthened. `open_from` returns
/// the first window end or event time that is open at a value of the clock. Returns the first that earlier runs left open.
pub fn keep_closed(cx: &mut TaskContext, clock: OperatorTime, open_from: impl Fn(i64) -> i64 + 'static) -> i64 {
    let (key, earlier_ms) = (
        cx.entry_of(clock, MetadataKey::Closed.text()),
        cx.closed_before_ms(clock),
    );
    let at = Box::new(move |time_ms| open_from(time_ms).max(earlier_ms));
    cx.clocks.closed.push(Cutoff { key, clock, at });
    earlier_ms
}

/// Like [`keep_closed`] for the windows that can no longer be revised. Returns the first end that earlier runs left revisable,
/// or `open_from_ms` if the last one had no revisions.
pub fn keep_revisable(
    cx: &mut TaskContext,
    clock: OperatorTime,
    open_from_ms: i64,
    revisable_from: impl Fn(i64) -> i64 + 'static,
) -> i64 {
    let key = cx.entry_of(clock, MetadataKey::Revisable.text());
    let committed_ms = cx.clocks.known.get(&key).copied().unwrap_or(open_from_ms);
    // A tool may have reset the clock. An entry of 0 would not be committed, and no window ends there.
    let earlier_ms = committed_ms.min(observed(cx, clock).saturating_add(1)).max(1);
    let at = Box::new(move |time_ms| revisable_from(time_ms).max(earlier_ms));
    cx.clocks.closed.push(Cutoff { key, clock, at });
    earlier_ms
}

/// Returns whether a crash can keep some of the writes since the last commit, and repeat their input (at-least-once).
pub(crate) fn may_repeat(cx: &TaskContext) -> bool {
    cx.clocks.repeats
}

impl TaskContext {
    /// Returns a clock if a node has already asked for it.
    pub(super) fn open_clock(&self, key: &str) -> Option<OperatorTime> {
        let mut clocks = self.clocks.operators.iter();
        clocks.position(|clock| &*clock.key == key).map(OperatorTime)
    }

    /// Sets the clocks from the group's commit, before the nodes are created. `repeats` means that records processed
    /// since the last offset commit may be read again although their rows are written (at-least-once).
    pub(crate) fn set_committed_times(&mut self, times: BTreeMap<String, i64>, stream_time_ms: i64, repeats: bool) {
        self.stream_time_ms = stream_time_ms;
        // No node opens these when it is built, and a commit keeps only the entries that are open.
        let is_carried = |key: &&String| is_drop_key(self.task(), key) || self.is_history_key(key);
        let carried: Vec<String> = times.keys().filter(is_carried).cloned().collect();
        let [prefix, _] = problem_keys(self.task(), "");
        let problems = Vec::from_iter(
            times
                .keys()
                .filter_map(|key| Some(key.strip_prefix(&prefix)?.to_owned())),
        );
        self.clocks.known = times;
        for name in problems {
            self.open_problem(&name);
        }
        for key in carried {
            operator_time(self, &key);
        }
        self.clocks.committed_stream_time_ms = stream_time_ms;
        self.clocks.repeats = repeats;
    }

    /// Sets an entry that is not a time.
    pub(super) fn set_clock(&mut self, time: OperatorTime, value: i64) {
        if let Some(clock) = self.clocks.operators.get_mut(time.0) {
            clock.time_ms = value;
        }
    }

    pub(crate) fn add_cutoff(&mut self, prefix: &str, clock: OperatorTime, at: impl Fn(i64) -> i64 + 'static) {
        let (key, at) = (self.entry_of(clock, prefix), Box::new(at));
        self.clocks.cutoffs.push(Cutoff { key, clock, at });
    }

    /// Returns the key of an entry that belongs to the store of `clock`.
    pub(super) fn entry_of(&self, clock: OperatorTime, prefix: &str) -> String {
        let key = self.clocks.operators.get(clock.0).map_or("", |clock| &clock.key);
        format!("{prefix}{}", key.trim_start_matches(MetadataKey::Clock.text()))
    }

    /// Returns the first window end or event time that earlier runs left open; see [`keep_closed`].
    pub(crate) fn closed_before_ms(&self, clock: OperatorTime) -> i64 {
        let key = self.entry_of(clock, MetadataKey::Closed.text());
        let committed_ms = self.clocks.known.get(&key).copied().unwrap_or(0);
        // A tool may have reset the clock.
        committed_ms.min(observed(self, clock).saturating_add(1))
    }

    /// Returns the value that the entry `<prefix><store>` had when the task was created.
    pub(crate) fn committed_entry(&self, prefix: &str, store: &str) -> Option<i64> {
        let mut entries = self.clocks.known.iter();
        let entry = entries.find(|(key, _)| key.strip_prefix(prefix) == Some(store));
        entry.map(|(_, value)| *value)
    }

    /// Sets how far a clock stays behind source time.
    pub(super) fn set_hold(&mut self, time: OperatorTime, hold_ms: i64) {
        if let Some(clock) = self.clocks.operators.get_mut(time.0) {
            clock.hold.0 = hold_ms;
        }
    }

    /// Returns the entries of a commit: the operator clocks that have seen a record, and their cutoffs.
    pub(crate) fn operator_times(&self) -> impl Iterator<Item = (&str, i64)> {
        let clocks = self.clocks.operators.iter().filter(|clock| clock.time_ms >= 0);
        let has_cutoffs = self.dead_letter_topic().is_some()
            && clocks
                .clone()
                .any(|clock| clock.key.starts_with(MetadataKey::Clock.text()));
        let cutoffs = self.clocks.values_of(&self.clocks.cutoffs);
        let closed = self
            .clocks
            .values_of(&self.clocks.closed)
            .filter(|(_, time_ms)| *time_ms > 0);
        let cutoffs = has_cutoffs.then_some(cutoffs.chain([(LATE_BEFORE, 0)]));
        let clocks = clocks.map(|clock| (&*clock.key, clock.time_ms));
        clocks.chain(closed).chain(cutoffs.into_iter().flatten())
    }

    /// Returns whether an operator's clock is ahead of its committed value.
    pub(crate) fn has_moved_clocks(&self) -> bool {
        let mut clocks = self.clocks.operators.iter();
        clocks.any(|clock| clock.time_ms != clock.committed_ms)
    }

    /// Records that these operator clocks and this stream time are committed.
    pub(crate) fn clocks_committed(&mut self, times: &[(String, i64)], stream_time_ms: i64) {
        for clock in &mut self.clocks.operators {
            if let Some((_, time_ms)) = times.iter().find(|(key, _)| **key == *clock.key) {
                clock.committed_ms = *time_ms;
            }
        }
        self.clocks.committed_stream_time_ms = stream_time_ms;
        if self.clocks.repeats {
            self.state.count_histories_from(stream_time_ms);
        }
    }

    /// Like [`clocks_committed`](Self::clocks_committed), with the current values.
    pub(crate) fn clocks_claimed(&mut self) {
        for clock in &mut self.clocks.operators {
            clock.committed_ms = clock.time_ms;
        }
    }

    pub(crate) fn committed_stream_time_ms(&self) -> i64 {
        self.clocks.committed_stream_time_ms
    }

    /// Runs `ask`, which determines the rows that have expired. Under at-least-once it sees the committed clocks:
    /// records after the last commit may be read again and must find the same rows as before.
    pub(crate) fn outlived<R>(&mut self, ask: impl FnOnce(&Self) -> R) -> R {
        self.clocks.as_committed = self.clocks.repeats;
        let answer = ask(self);
        self.clocks.as_committed = false;
        answer
    }
}

/// Returns an operator's clock: the highest event time it has seen. It starts at the value committed under `key`,
/// so it migrates with the task and rolls back on abort. Keep `key` short: it is stored in the commit metadata.
pub fn operator_time(cx: &mut TaskContext, key: &str) -> OperatorTime {
    if let Some(clock) = cx.open_clock(key) {
        return clock;
    }
    let Clocks { operators, known, .. } = &mut cx.clocks;
    let time_ms = known.get(key).copied().unwrap_or(-1);
    operators.push(OperatorClock {
        key: key.into(),
        time_ms,
        committed_ms: time_ms,
        hold: (cx.source.plan.as_ref()).map_or((0, false), |plan| plan.clock_hold(key)),
        timeline: (cx.source.plan.as_ref()).map_or(Timeline::Task, |plan| plan.timelines.of_clock(key)),
    });
    OperatorTime(operators.len() - 1)
}

/// Advances an operator's clock to a record's timestamp, and returns the clock (ms since the Unix epoch). In event-time
/// order, a clock downstream of an operator that buffers records does not pass the watermark. In log-time order, no clock
/// does, and that of an operator with a watermark equals it.
pub fn observe(cx: &mut TaskContext, time: OperatorTime, timestamp_ms: i64) -> i64 {
    let Some(clock) = cx.clocks.operators.get(time.0) else {
        return timestamp_ms;
    };
    let (hold_ms, is_bounded) = clock.hold;
    let watermark_ms = cx.source.time_of(clock.timeline).saturating_sub(hold_ms);
    let time_ms = match (cx.log_time_ms().is_some(), is_bounded) {
        (true, true) => watermark_ms,
        (true, false) => timestamp_ms.min(watermark_ms),
        (false, true) if hold_ms > 0 => timestamp_ms.min(watermark_ms),
        (false, _) => timestamp_ms.min(cx.source.history_limit_ms()),
    };
    advance_clock(cx, time, time_ms)
}

/// Advances an operator's clock regardless of the watermark, and returns the clock (ms since the Unix epoch).
pub fn advance_clock(cx: &mut TaskContext, time: OperatorTime, timestamp_ms: i64) -> i64 {
    cx.clocks.operators.get_mut(time.0).map_or(timestamp_ms, |clock| {
        clock.time_ms = clock.time_ms.max(timestamp_ms);
        clock.time_ms
    })
}

/// Removes a clock from the next commit.
pub fn clear_clock(cx: &mut TaskContext, time: OperatorTime) {
    cx.set_clock(time, -1);
}

/// Reads an operator's clock; -1 before its first record.
#[must_use]
pub fn observed(cx: &TaskContext, time: OperatorTime) -> i64 {
    let clock = cx.clocks.operators.get(time.0);
    clock.map_or(-1, |clock| match cx.clocks.as_committed {
        true => clock.committed_ms,
        false => clock.time_ms,
    })
}

/// Declares that the operator of `clock` drops records older than `cutoff(its clock)`. An application with a dead-letter
/// topic commits that time, so that `streams dlq redrive` can tell which records would be late.
pub fn add_late_cutoff(cx: &mut TaskContext, clock: OperatorTime, cutoff: impl Fn(i64) -> i64 + 'static) {
    cx.add_cutoff(LATE_BEFORE, clock, cutoff);
}
