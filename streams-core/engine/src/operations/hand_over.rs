//! The progress of tasks that move between instances.

use crate::TaskId;
use crate::membership::codec::warm_up::Advice;

/// A standby task that has not caught up with its changelogs. Its active task cannot move to it before it has.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct WarmUp {
    /// The task.
    pub task: TaskId,
    /// The changelog offsets that it has read.
    pub restored: u64,
    /// The offsets that remain. `None` until it reads its changelogs, for example while a snapshot is downloaded.
    pub remaining: Option<u64>,
    /// The remaining time in milliseconds, by how much it has gained in the last minute. `None` if it has gained nothing.
    pub left_ms: Option<u64>,
    /// Whether it has gained nothing for a whole minute.
    pub is_stalled: bool,
}

/// The progress of an instance that hands its tasks over to the others.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct HandOver {
    /// The active and standby tasks that it still has.
    pub tasks_left: usize,
    /// Whether it has no tasks and will get none, so that stopping it pauses nothing.
    pub can_stop: bool,
    /// Why no task can move at the moment, if that is so.
    pub obstacle: Option<&'static str>,
}

/// Returns the progress of a requested handover, from each thread's number of tasks and the advice that came with them.
pub fn hand_over_of<'a>(threads: impl Iterator<Item = (usize, Option<&'a Advice>)>) -> HandOver {
    let mut status = HandOver {
        tasks_left: 0,
        can_stop: true,
        obstacle: None,
    };
    for (tasks, advice) in threads {
        status.tasks_left += tasks;
        status.can_stop &= tasks == 0 && advice.is_some_and(|advice| advice.is_leaving);
        let obstacle = match advice {
            None => Some("the instance is joining its group, or the group's leader runs an earlier release"),
            Some(advice) => (advice.has_no_heir && tasks > 0).then_some("no other instance can take the tasks"),
        };
        status.obstacle = status.obstacle.or(obstacle);
    }
    status
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_instance_can_stop_only_after_the_leader_has_taken_all_tasks() {
        let [staying, leaving] = [false, true].map(|is_leaving| Advice {
            is_leaving,
            ..Advice::default()
        });
        let can_stop = |other| hand_over_of([(0, Some(&leaving)), other].into_iter()).can_stop;
        let others = [(0, Some(&leaving)), (1, Some(&leaving)), (0, Some(&staying)), (0, None)];
        assert_eq!(others.map(can_stop), [true, false, false, false]);
    }
}
