//! Holds back tasks that the group has assigned before they may run, and limits what is reported about them.

use super::{Status, StatusCode};
use crate::TaskId;

/// How long a member without tasks waits for changes before it counts as running, in milliseconds. It cannot know
/// whether its tasks are still being created or are held by other members.
const WITHOUT_TASKS_MS: i64 = 5_000;
/// How long source topics may be missing before that is an error, in milliseconds. This is two default heartbeat
/// intervals, as in Java (`StreamThread.handleMissingSourceTopicsWithTimeout`).
const MISSING_MS: i64 = 10_000;

/// The tasks that are assigned to a member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GivenTasks {
    /// The active tasks.
    pub active: Vec<TaskId>,
    /// The standby and warm-up tasks.
    pub standby: Vec<TaskId>,
}

impl GivenTasks {
    fn is_empty(&self) -> bool {
        self.active.is_empty() && self.standby.is_empty()
    }
}

/// A gate that holds tasks back while the group is not ready (topics are missing), and decides whether a member counts
/// as running. Times are milliseconds of one clock.
///
/// ```
/// use streams_core::{TaskId, membership::{GivenTasks, TaskGate}};
/// let mut gate = TaskGate::default();
/// let given = || GivenTasks { active: vec![TaskId::new(0, 0)], standby: vec![TaskId::new(0, 1)] };
/// assert_eq!(gate.assigned(given(), false, &[], 100), GivenTasks::default());
/// assert!(!gate.is_open(100));
/// assert_eq!(gate.changed(true, &[], 200), Some(given()));
/// assert!(gate.is_open(200));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TaskGate {
    withheld: Option<GivenTasks>,
    has_tasks: bool,
    /// The time since which the assigned tasks may run.
    final_since_ms: Option<i64>,
    /// The time since which source topics are missing, and the coordinator's message about them.
    missing: Option<(i64, String)>,
}

impl TaskGate {
    /// Handles an assignment. Returns the tasks that may run now.
    pub fn assigned(&mut self, given: GivenTasks, ready: bool, status: &[Status], now_ms: i64) -> GivenTasks {
        self.has_tasks = !given.active.is_empty();
        self.note(ready, status, now_ms);
        self.note_missing(status, now_ms);
        if ready {
            self.withheld = None;
            return given;
        }
        self.withheld = Some(given);
        GivenTasks::default()
    }

    /// Handles a change of the group's statuses. Returns the tasks that may run from now on, if any were released.
    pub fn changed(&mut self, ready: bool, status: &[Status], now_ms: i64) -> Option<GivenTasks> {
        self.note_missing(status, now_ms);
        if !ready {
            // Running tasks continue. A missing topic affects them only when they access it.
            return None;
        }
        self.note(ready, status, now_ms);
        self.withheld.take().filter(|tasks| !tasks.is_empty())
    }

    fn note(&mut self, ready: bool, status: &[Status], now_ms: i64) {
        let is_final = ready && (self.has_tasks || !is_delayed(status));
        self.final_since_ms = is_final.then_some(now_ms);
    }

    fn note_missing(&mut self, status: &[Status], now_ms: i64) {
        let missing = |status: &&Status| status.code == StatusCode::MissingSourceTopics;
        self.missing = status.iter().find(missing).map(|status| {
            let since_ms = self.missing.as_ref().map_or(now_ms, |(since_ms, _)| *since_ms);
            (since_ms, status.detail.clone())
        });
    }

    /// Returns the coordinator's message about source topics that have been missing for two heartbeat intervals (10 s).
    /// By then, they are unlikely to be about to be created.
    ///
    /// ```
    /// use streams_core::membership::{Status, StatusCode, TaskGate};
    /// let mut gate = TaskGate::default();
    /// let status = [Status { code: StatusCode::MissingSourceTopics, detail: "Source topics a are missing.".to_owned() }];
    /// gate.changed(false, &status, 1_000);
    /// assert_eq!(gate.missing_source_topics(10_999), None);
    /// assert_eq!(gate.missing_source_topics(11_000), Some("Source topics a are missing."));
    /// ```
    ///
    /// Java: `MissingSourceTopicException`.
    #[must_use]
    pub fn missing_source_topics(&self, now_ms: i64) -> Option<&str> {
        let (since_ms, detail) = self.missing.as_ref()?;
        (now_ms - since_ms >= MISSING_MS).then_some(detail)
    }

    /// Records that every task is lost.
    pub fn lost(&mut self) {
        *self = TaskGate::default();
    }

    /// Returns whether the assignment is complete for now: the member has its tasks, or has waited long enough for
    /// some.
    #[must_use]
    pub fn is_open(&self, now_ms: i64) -> bool {
        let since_ms = self.final_since_ms;
        since_ms.is_some_and(|since_ms| self.has_tasks || now_ms - since_ms >= WITHOUT_TASKS_MS)
    }
}

fn is_delayed(status: &[Status]) -> bool {
    status.iter().any(|status| status.code == StatusCode::AssignmentDelayed)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tasks() -> GivenTasks {
        GivenTasks {
            active: vec![TaskId::new(0, 0)],
            standby: vec![TaskId::new(0, 1)],
        }
    }

    fn delayed() -> Vec<Status> {
        vec![Status {
            code: StatusCode::AssignmentDelayed,
            detail: String::new(),
        }]
    }

    #[test]
    fn a_first_answer_without_tasks_is_not_the_end_of_a_rebalance() {
        let mut gate = TaskGate::default();
        assert!(!gate.is_open(0));
        gate.assigned(GivenTasks::default(), false, &[], 0);
        assert!(!gate.is_open(60_000));
        // The topics now exist, and the tasks arrive with the next response.
        assert_eq!(gate.changed(true, &[], 100), None);
        assert!(!gate.is_open(600));
        gate.assigned(GivenTasks::default(), true, &delayed(), 700);
        assert!(!gate.is_open(60_000));
        assert_eq!(gate.assigned(tasks(), true, &[], 800), tasks());
        assert!(gate.is_open(800));
    }

    #[test]
    fn a_member_that_shall_have_no_task_runs_after_a_while() {
        let mut gate = TaskGate::default();
        gate.assigned(GivenTasks::default(), true, &delayed(), 0);
        assert_eq!(gate.changed(true, &[], 1_000), None);
        assert!(!gate.is_open(5_999));
        assert!(gate.is_open(6_000));
    }

    #[test]
    fn tasks_given_before_their_topics_exist_are_taken_up_once_these_do() {
        let mut gate = TaskGate::default();
        assert_eq!(gate.assigned(tasks(), false, &[], 0), GivenTasks::default());
        assert_eq!(gate.changed(false, &[], 0), None);
        assert_eq!(gate.changed(true, &[], 0), Some(tasks()));
        assert_eq!(gate.changed(true, &[], 0), None);
    }

    #[test]
    fn topics_that_come_in_time_were_never_missing() {
        let missing = [Status {
            code: StatusCode::MissingSourceTopics,
            detail: "Source topics in are missing.".to_owned(),
        }];
        let mut gate = TaskGate::default();
        gate.assigned(GivenTasks::default(), false, &missing, 0);
        // A repeated status does not restart the timer.
        gate.changed(false, &missing, 9_000);
        assert_eq!(gate.missing_source_topics(9_999), None);
        assert!(gate.missing_source_topics(10_000).is_some());
        gate.changed(true, &[], 10_000);
        assert_eq!(gate.missing_source_topics(60_000), None);
        gate.changed(false, &missing, 70_000);
        assert_eq!(gate.missing_source_topics(79_999), None);
    }

    #[test]
    fn a_member_that_only_keeps_copies_gets_them_once_their_topics_exist() {
        let copies = || GivenTasks {
            active: Vec::new(),
            ..tasks()
        };
        let mut gate = TaskGate::default();
        gate.assigned(copies(), false, &[], 0);
        assert_eq!(gate.changed(true, &[], 0), Some(copies()));
    }

    #[test]
    fn lost_tasks_are_not_taken_up_later() {
        let mut gate = TaskGate::default();
        gate.assigned(tasks(), false, &[], 0);
        gate.lost();
        assert_eq!(gate.changed(true, &delayed(), 0), None);
        assert!(!gate.is_open(60_000));
    }
}
