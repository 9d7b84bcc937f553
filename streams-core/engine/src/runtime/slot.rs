//! The phases of a task in a stream thread.

use streams_state::TaskState;

use crate::processor::Schedules;
use crate::task::{Task, TaskInput};

/// A task's lifecycle state.
pub(super) enum Slot {
    /// Assigned, but start-up has not begun. After a rebuild, holds the state and the punctuation schedules to resume
    /// with.
    Waiting {
        state: Option<TaskState>,
        schedules: Schedules,
    },
    /// The task was a standby, and the restorer is about to return its state.
    Recalled { lease: u64, schedules: Schedules },
    /// Committed offsets are known; the changelogs are not.
    Starting {
        state: Option<TaskState>,
        schedules: Schedules,
        inputs: Vec<TaskInput>,
    },
    /// The state is ready to be handed to the restorer.
    Restorable {
        job: Option<super::RestoreJob>,
        schedules: Schedules,
        inputs: Vec<TaskInput>,
    },
    /// The restorer has the state.
    Restoring {
        lease: u64,
        /// The committed offsets were read before the producer's transaction was resolved, and must be fetched again.
        offsets_are_old: bool,
        schedules: Schedules,
        inputs: Vec<TaskInput>,
    },
    /// Restored; its partitions are not fetched yet.
    Restored {
        state: Option<TaskState>,
        schedules: Schedules,
        inputs: Vec<TaskInput>,
    },
    /// At work.
    Running(Box<Task>),
}

impl Slot {
    /// Returns the state, unless it is closed or the restorer has it.
    pub(super) fn state(&self) -> Option<&TaskState> {
        match self {
            Slot::Waiting { state, .. } | Slot::Starting { state, .. } | Slot::Restored { state, .. } => state.as_ref(),
            Slot::Restorable { job, .. } => job.as_ref().map(|job| &job.state),
            Slot::Running(task) => Some(task.state()),
            Slot::Recalled { .. } | Slot::Restoring { .. } => None,
        }
    }
}
