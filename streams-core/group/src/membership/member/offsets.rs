//! Reports a member's replica positions (KIP-1071: `TaskOffsets`, `TaskEndOffsets`; brokers 4.4 and later).

use std::collections::{BTreeMap, BTreeSet};

use crate::membership::codec::structs::TaskOffset;
use crate::record::TaskId;

/// How often offsets are reported if the coordinator specifies no interval, in milliseconds. This is the broker's
/// default.
const INTERVAL_MS: i64 = 60_000;

/// The offsets of standby and warm-up tasks, and when they were last sent.
#[derive(Debug, Default)]
pub(super) struct Offsets {
    of: BTreeMap<TaskId, (i64, i64)>,
    reported_at_ms: Option<i64>,
    interval_ms: Option<i64>,
}

impl Offsets {
    /// Stores the positions that the stream thread reports.
    pub(super) fn set_offsets(&mut self, offsets: Vec<(TaskId, i64, i64)>) {
        self.of = offsets.into_iter().map(|(task, at, end)| (task, (at, end))).collect();
    }

    /// Sets the interval that the coordinator requests.
    pub(super) fn set_interval(&mut self, interval_ms: i32) {
        self.interval_ms = (interval_ms > 0).then_some(i64::from(interval_ms));
    }

    /// Returns the offset lists of the held tasks if they are due: with the task lists, and once per interval.
    pub(super) fn due(
        &mut self,
        held: &BTreeSet<TaskId>,
        with_tasks: bool,
        now_ms: i64,
    ) -> Option<(Vec<TaskOffset>, Vec<TaskOffset>)> {
        let interval_ms = self.interval_ms.unwrap_or(INTERVAL_MS);
        let is_time = self
            .reported_at_ms
            .is_none_or(|said_ms| now_ms - said_ms >= interval_ms);
        if !(with_tasks || is_time) {
            return None;
        }
        let known = self.of.iter().filter(|(task, _)| held.contains(task));
        let one = |task: &TaskId, offset: i64| TaskOffset {
            subtopology_id: task.subtopology.to_string(),
            partition: task.partition,
            offset,
        };
        let lists: (Vec<_>, Vec<_>) = known.map(|(task, (at, end))| (one(task, *at), one(task, *end))).unzip();
        if lists.0.is_empty() {
            return None;
        }
        self.reported_at_ms = Some(now_ms);
        Some(lists)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn standby_offsets_are_sent_with_task_lists_and_periodically() {
        let (held, given_away) = (TaskId::new(0, 0), TaskId::new(1, 3));
        let tasks = BTreeSet::from([held]);
        let mut offsets = Offsets::default();
        assert_eq!(offsets.due(&tasks, true, 0), None, "nothing is known");
        offsets.set_offsets(vec![(held, 5, 9), (given_away, 1, 1)]);
        offsets.set_interval(10_000);
        let said = |offset| TaskOffset {
            subtopology_id: "0".to_owned(),
            partition: 0,
            offset,
        };
        assert_eq!(offsets.due(&tasks, false, 1), Some((vec![said(5)], vec![said(9)])));
        assert_eq!(offsets.due(&tasks, false, 9_999), None);
        offsets.set_offsets(vec![(held, 7, 9)]);
        assert_eq!(offsets.due(&tasks, false, 10_001), Some((vec![said(7)], vec![said(9)])));
        assert_eq!(offsets.due(&tasks, true, 10_002), Some((vec![said(7)], vec![said(9)])));
        assert_eq!(offsets.due(&BTreeSet::new(), true, 90_000), None);
    }
}
