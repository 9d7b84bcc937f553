//! Sends old input through a repartition topic in event-time order.
//!
//! In a backlog, tasks take turns of thousands of records, which may span days. Downstream of a repartition topic, the
//! fastest task closes the windows and makes the others' records late. So in a bounded run, tasks that feed windows
//! advance together: one takes a record only if no other has an older one and their output has reached the producer.
//!
//! A live application does not do this: one leaderless partition or future record would block the others indefinitely.

use std::collections::BTreeSet;

use crate::error::ProcessResult;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::runtime::uncaught::guarded;
use crate::task::Horizon;
use crate::topology::TopologyPlan;

/// Returns the sub-topologies whose records reach an operator with its own clock (windows, `suppress`, stream-stream
/// joins) through repartition topics.
pub fn feeding_windows(plan: &TopologyPlan) -> BTreeSet<u32> {
    plan.feeding(|sub| !sub.operator_clocks.is_empty())
}

impl StreamThreadCore {
    /// Sets how far each order-preserving task may advance in this round.
    pub(super) fn set_horizons(&mut self, now_ms: i64) -> ProcessResult {
        let waits_for_send = self.has_ordered_output();
        for subtopology in self.processing.in_time_order.clone() {
            // Track the two oldest records, because a task's horizon is the oldest record among the other tasks.
            let (mut oldest, mut second) = ((i64::MAX, None), i64::MAX);
            let ids = self.tasks.keys().filter(|id| id.subtopology == subtopology);
            let ids: Vec<_> = ids.copied().filter(|id| !self.is_task_paused(*id)).collect();
            for id in &ids {
                let next_ms = match self.tasks.get_mut(id) {
                    Some(Slot::Running(task)) => guarded(task, |task| task.next_time_ms(now_ms))?,
                    _ => None,
                };
                // An unknown next record could be older than any other.
                let next_ms = next_ms.unwrap_or(i64::MIN);
                second = second.min(next_ms.max(oldest.0));
                if next_ms < oldest.0 {
                    oldest = (next_ms, Some(*id));
                }
            }
            for id in ids {
                if let Some(Slot::Running(task)) = self.tasks.get_mut(&id) {
                    task.horizon = match if oldest.1 == Some(id) { second } else { oldest.0 } {
                        i64::MIN => Horizon::Unknown,
                        _ if waits_for_send => Horizon::Unsent,
                        time_ms => Horizon::UpTo(time_ms),
                    };
                }
            }
        }
        Ok(())
    }

    /// Returns whether there is output that must reach the producer before the next task's turn, because output buffers
    /// are sent task by task.
    pub(in crate::runtime) fn has_ordered_output(&self) -> bool {
        let mut ordered = self
            .running()
            .filter(|task| self.processing.in_time_order.contains(&task.id().subtopology));
        !self.processing.in_time_order.is_empty() && ordered.any(|task| !task.outbox().is_empty())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::topology::InternalTopicDefaults;
    use crate::topology::plan_of;
    use crate::topology::test_support::topology;

    #[test]
    fn only_subtopologies_upstream_of_a_clock_keep_time_order() {
        let feeding = |clock: Option<&str>| {
            let mut topology = topology(&[
                "repartition a",
                "repartition b",
                "repartition c",
                "source s0: in",
                "sink k0: =a < s0",
                "source s1: =a",
                "sink k1: =b < s1",
                "source s2: =b",
                "sink k2: =c < s2",
                "source s3: =c",
                "sink k3: out < s3",
            ]);
            if let Some(node) = clock {
                topology.declare_operator_clock(node, "clock");
            }
            Vec::from_iter(feeding_windows(
                &plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap(),
            ))
        };
        assert_eq!(feeding(None), [0_u32; 0]);
        assert_eq!(feeding(Some("k0")), [0_u32; 0]);
        assert_eq!(feeding(Some("k2")), [0, 1]);
    }
}
