//! The logic of a stream thread: tasks, start-up, commits and recovery. It has no thread, clock or client. The shell
//! (or the test driver, or a simulator) reports events to it and executes the effects that it requests.

mod audit;
pub(crate) mod commit;
pub mod commit_check;
mod core;
mod effect;
mod end_offsets;
mod global;
pub(crate) mod guards;
mod logins;
mod membership;
mod packing;
mod partitions;
mod planning;
mod processing;
mod producer;
mod query;
mod settings;
mod slot;
mod standby;
pub(crate) mod startup;
mod status;
mod step;
mod thread_loop;
mod uncaught;

#[cfg(test)]
mod tests;

pub use self::core::StreamThreadCore;
pub use crate::record::CommittedOffset;
pub use crate::restore::job::{RestoreProgress, SuspendReason, SuspendedStandby};
pub use audit::{Audit, Evidence, Finding, GroupOffsets, Logs, Ranges, TopicFacts};
pub use clock_skew::{clock_skew_ms, on_system_clock};
pub use commit::adaptive::WATCHED_MARKERS_MS;
pub use commit::is_last_flush;
pub use commit::non_transactional::class_of_offset_commit;
pub use copy_tracker::CopyTracker;
pub use effect::{
    Assignment, CallFailure, ChangelogRestore, Effect, FailureClass, GroupIdentity, Outcome, Reports, ResetTo,
    RestoreFailure, RestoreJob, Restored, StartAt, Undelivered,
};
pub use end_offsets::{EndingInputs, offsets_left};
pub use global::{GlobalCore, GlobalState};
pub use guards::{GuardSettings, mirror_error, retired_reason};
pub use logins::LoginWatch;
pub(crate) use membership::outdated;
pub use outdated::set_plan;
pub(crate) use processing::clock_skew;
pub use processing::control::Controls;
pub use processing::in_time_order::feeding_windows;
pub use processing::progress::{ProgressRequest, ProgressResponse};
pub use processing::watermarks::timers_due_by;
pub use recreated::{blame_recreated_input, restart_for_recreated_input};
pub use settings::{CoreParts, RuntimeSettings, StateOpener};
pub(crate) use standby::copy_tracker;
pub use standby::retained_stores::RetainedStores;
pub use startup::gaps::{InputGap, gaps_reason};
pub(crate) use startup::recreated;
pub use startup::set_known_restores;
pub use status::hanging::HangingTransaction;
pub use status::meter::{AbortReason, CommitSample};
pub use status::{CoreStatus, CoreTotals, TaskPhase, TaskStatus};
pub use thread_loop::{ThreadIo, ThreadLoop};
pub use uncaught::{FailureLog, StreamThreadExceptionResponse, ThreadFailureAction};
