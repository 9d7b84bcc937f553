//! After a deploy that shortens a delay, the clocks downstream still wait for the results that were delayed for longer.
//!
//! Each task commits the delays upstream of its clocks, and compares them with the topology when it starts.

use std::collections::BTreeMap;

use super::SourceClock;
use crate::codec::MetadataKey;
use crate::order::Timeline;
use crate::processor::{OperatorTime, TaskContext, operator};

/// Covers a rolling deploy.
const MARGIN_MS: i64 = 3_600_000;

/// Keeps a clock further behind source time than the topology needs.
pub(super) struct ExtraHold {
    clock: OperatorTime,
    timeline: Timeline,
    extra_ms: i64,
    /// The source time at which it ends.
    until_ms: i64,
    /// The hold from then on.
    hold_ms: i64,
    /// The entries that commit `extra_ms` and `until_ms`.
    entries: [OperatorTime; 2],
}

impl SourceClock {
    /// Returns the source time at which a timer of `clock` is due, if it would be due at `due_ms` without an extra hold.
    #[inline]
    pub(super) fn with_extra_hold_ms(&self, clock: OperatorTime, due_ms: i64) -> i64 {
        match self.extra_holds.iter().find(|hold| hold.clock == clock) {
            Some(hold) => due_ms.saturating_add(hold.extra_ms).min(hold.until_ms.max(due_ms)),
            None => due_ms,
        }
    }
}

impl TaskContext {
    /// Starts or continues the extra holds of these clocks. Returns whether the delays differ from the committed ones.
    pub(crate) fn start_extra_holds<'k>(&mut self, keys: impl Iterator<Item = &'k str>) -> bool {
        let Some(plan) = self.source.plan.clone() else {
            return false;
        };
        let mut delays = BTreeMap::new();
        for key in keys {
            let Some(clock) = self.open_clock(key) else { continue };
            let (hold_ms, true) = plan.clock_hold(key) else {
                continue;
            };
            let mut shortened_ms = 0_i64;
            for (entry, delay_ms) in plan.clock_delays.get(key).into_iter().flatten() {
                let committed_ms = self.committed_entry(entry, "").unwrap_or(0);
                shortened_ms = shortened_ms.saturating_add(committed_ms.saturating_sub(*delay_ms).max(0));
                delays.insert(entry, *delay_ms);
            }
            if let Some(store) = MetadataKey::Clock.suffix_of(key) {
                self.start_extra_hold(store, clock, plan.timelines.of_clock(key), hold_ms, shortened_ms);
            }
        }
        let mut have_changed = false;
        for (key, delay_ms) in delays {
            let committed_ms = self.committed_entry(key, "");
            have_changed |= committed_ms.unwrap_or(0) != delay_ms;
            // The next start would take a missing entry from the copy on disk.
            if delay_ms > 0 || committed_ms.is_some() {
                let entry = operator::operator_time(self, key);
                self.set_clock(entry, delay_ms);
            }
        }
        have_changed
    }

    fn start_extra_hold(
        &mut self,
        store: &str,
        clock: OperatorTime,
        timeline: Timeline,
        hold_ms: i64,
        shortened_ms: i64,
    ) {
        let (keys, time_ms) = (
            [MetadataKey::ExtraHold, MetadataKey::EarlierHold],
            self.source.time_of(timeline),
        );
        let (earlier_ms, mut until_ms) = match keys.map(|key| self.committed_entry(key.text(), store)) {
            [Some(extra_ms), Some(until_ms)] if until_ms > time_ms => (extra_ms, until_ms),
            _ => (0, 0),
        };
        let mut extra_ms = earlier_ms.saturating_add(shortened_ms);
        // Releases before 0.1.5 committed no delays, and a removed operator has none. A clock that follows source time shows them.
        if operator::observed(self, clock) >= 0 && self.source.followers.iter().any(|follower| follower.clock == clock)
        {
            extra_ms = extra_ms.max((time_ms - operator::observed(self, clock)).saturating_sub(hold_ms));
        }
        if extra_ms <= 0 {
            return;
        }
        if extra_ms > earlier_ms {
            // Adding the hold makes each operator wait for those upstream, which catch up when their own wait ends.
            until_ms = time_ms
                .max(self.now_ms)
                .saturating_add(MARGIN_MS)
                .saturating_add(hold_ms);
        }
        let entries @ [extra, until] = keys.map(|key| operator::operator_time(self, &key.with(store)));
        self.set_clock(extra, extra_ms);
        self.set_clock(until, until_ms);
        self.set_hold(clock, hold_ms.saturating_add(extra_ms));
        self.source.extra_holds.push(ExtraHold {
            clock,
            timeline,
            extra_ms,
            until_ms,
            hold_ms,
            entries,
        });
    }

    /// Removes the extra holds whose time has come.
    #[cold]
    pub(super) fn end_extra_holds(&mut self) {
        let mut holds = std::mem::take(&mut self.source.extra_holds);
        holds.retain(|hold| {
            if self.source.time_of(hold.timeline) < hold.until_ms {
                return true;
            }
            self.set_hold(hold.clock, hold.hold_ms);
            for entry in hold.entries {
                self.set_clock(entry, -1);
            }
            false
        });
        self.source.extra_holds = holds;
    }
}
