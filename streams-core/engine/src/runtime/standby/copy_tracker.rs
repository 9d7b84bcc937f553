//! Follows the state of a thread's tasks, for the group's leader and for operators.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use crate::TaskId;
use crate::membership::classic::{Inventory, OpenCopy};
use crate::operations::WarmUp;
use crate::restore::catch_up::{Replay, positions_of};
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;

/// How long a copy stays warm after its task has stopped running on it, or was promoted on it, in milliseconds. A task that
/// restarts or replays its last records must not move because of that.
const TRANSITION_MS: i64 = 10_000;
/// The period over which a warm-up's speed is measured, in milliseconds. It is stalled if it gains nothing in that time.
const TREND_MS: i64 = 60_000;
/// The interval between the samples of that period, in milliseconds.
const SAMPLE_MS: i64 = 1_000;

/// Keeps a thread's [`Inventory`] current. When it is dropped, the state counts as closed.
#[derive(Debug)]
pub struct CopyTracker {
    inventory: Arc<Inventory>,
    tasks: BTreeMap<TaskId, Tracked>,
}

#[derive(Debug, Default)]
struct Tracked {
    copy: OpenCopy,
    is_active: bool,
    warm_until_ms: Option<i64>,
    /// Set for a standby that is not warm.
    trend: Option<Trend>,
}

/// The recent lags of a warm-up.
#[derive(Debug, Default)]
struct Trend {
    first_position: Option<i64>,
    /// Times with their lags, oldest first. The lag is unknown until the changelogs are being read.
    lags: VecDeque<(i64, Option<i64>)>,
}

impl CopyTracker {
    /// Creates the tracker of a thread without tasks.
    #[must_use]
    pub fn new(inventory: Arc<Inventory>) -> Self {
        let tasks = BTreeMap::new();
        CopyTracker { inventory, tasks }
    }

    /// Returns the inventory that it updates.
    #[must_use]
    pub fn inventory(&self) -> &Inventory {
        &self.inventory
    }

    /// Returns the number of active and standby tasks at the last update, unless the core has an assignment to apply.
    #[must_use]
    pub fn settled_tasks(&self, core: &StreamThreadCore) -> Option<usize> {
        (!core.changes_tasks()).then_some(self.tasks.len())
    }

    /// Updates the inventory from a core and its restorer. Returns the standbys that have not caught up.
    pub fn update(&mut self, core: &StreamThreadCore, replays: &BTreeMap<TaskId, Replay>, now_ms: i64) -> Vec<WarmUp> {
        let active = core.tasks.iter().map(|(id, slot)| (*id, Some(slot), slot.state()));
        let standbys = core.standbys.tasks().map(|id| (id, None, core.standbys.state(id)));
        let (mut before, mut warm_ups) = (std::mem::take(&mut self.tasks), Vec::new());
        let is_settled = core.status_settled();
        for (id, slot, state) in active.chain(standbys) {
            let mut task = before.remove(&id).unwrap_or_default();
            let replay = replays.get(&id).filter(|_| state.is_none());
            let positions = state.map(positions_of).or(replay.map(|replay| replay.positions));
            let is_promoted = slot.is_some() && !task.is_active && task.copy.is_warm;
            if is_promoted || matches!(slot, Some(Slot::Running(_))) {
                task.warm_until_ms = Some(now_ms + TRANSITION_MS);
            }
            task.is_active = slot.is_some();
            task.copy = OpenCopy {
                positions: positions.or(task.copy.positions),
                is_warm: task.warm_until_ms.is_some_and(|until_ms| now_ms < until_ms)
                    || replay.is_some_and(|replay| replay.is_caught_up),
                is_stalled: false,
            };
            if task.is_active || task.copy.is_warm {
                task.trend = None;
            } else {
                let trend = task.trend.get_or_insert_default();
                // Standbys wait for the active tasks, and a download has its own timeout.
                if !is_settled || core.standbys.is_downloading(id) {
                    trend.lags.clear();
                }
                let warm_up = trend.measure(id, replay, now_ms);
                task.copy.is_stalled = warm_up.is_stalled;
                warm_ups.push(warm_up);
            }
            self.tasks.insert(id, task);
        }
        let copies = self.tasks.iter().map(|(id, task)| (*id, task.copy));
        self.inventory.update(copies.collect());
        warm_ups
    }
}

impl Drop for CopyTracker {
    fn drop(&mut self) {
        self.inventory.update(BTreeMap::new());
    }
}

impl Trend {
    fn measure(&mut self, task: TaskId, replay: Option<&Replay>, now_ms: i64) -> WarmUp {
        let (position, lag) = replay.map(|replay| (replay.positions.all, replay.lag)).unzip();
        self.first_position = self.first_position.into_iter().chain(position).min();
        if self.lags.back().is_none_or(|(at_ms, _)| now_ms - at_ms >= SAMPLE_MS) {
            self.lags.push_back((now_ms, lag));
        }
        while self.lags.get(1).is_some_and(|(at_ms, _)| now_ms - at_ms >= TREND_MS) {
            self.lags.pop_front();
        }
        let is_old = self.lags.front().is_some_and(|(at_ms, _)| now_ms - at_ms >= TREND_MS);
        let oldest = self.lags.iter().find_map(|(at_ms, lag)| Some((*at_ms, (*lag)?)));
        // The changelogs grow meanwhile, so only the decrease of the lag counts.
        let left_ms = oldest.zip(lag).and_then(|((at_ms, before), lag)| {
            let gained = u128::try_from(before - lag).ok()?;
            let left_ms = (u128::try_from(lag).ok()? * u128::try_from(now_ms - at_ms).ok()?).checked_div(gained)?;
            u64::try_from(left_ms).ok()
        });
        let offsets = |offsets: i64| offsets.max(0).unsigned_abs();
        WarmUp {
            task,
            restored: position
                .zip(self.first_position)
                .map_or(0, |(now, first)| offsets(now - first)),
            remaining: lag.map(offsets),
            left_ms,
            is_stalled: is_old && left_ms.is_none(),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::membership::classic::Positions;

    use super::*;

    /// Returns the status after `seconds` of a warm-up that starts 10,000 offsets behind and reads 100 a second.
    fn after(seconds: i64, written_per_second: i64) -> Option<WarmUp> {
        let mut trend = Trend::default();
        let measure = |second: i64| {
            let all = 500 + 100 * second;
            let replay = Replay {
                positions: Positions { all, on_disk: all },
                lag: 10_000 + (written_per_second - 100) * second,
                is_caught_up: false,
            };
            trend.measure(TaskId::new(0, 0), Some(&replay), second * 1_000)
        };
        (0..=seconds).map(measure).fold(None, |_, last| Some(last))
    }

    #[test]
    fn the_remaining_time_allows_for_new_records() {
        let status = after(100, 50).map(|at| (at.restored, at.remaining, at.left_ms, at.is_stalled));
        assert_eq!(status, Some((10_000, Some(5_000), Some(100_000), false)));
    }

    #[test]
    fn a_warm_up_that_gains_nothing_for_a_minute_is_stalled() {
        for written_per_second in [100, 150] {
            let stalled = [59, 60].map(|seconds| after(seconds, written_per_second).map(|at| at.is_stalled));
            assert_eq!(stalled, [Some(false), Some(true)]);
        }
    }

    #[test]
    fn a_warm_up_that_cannot_start_is_stalled() {
        let mut trend = Trend::default();
        let stalled = [0, 59_000, 60_000].map(|now_ms| trend.measure(TaskId::new(0, 0), None, now_ms).is_stalled);
        assert_eq!(stalled, [false, false, true]);
    }
}
