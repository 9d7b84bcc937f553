//! The interface between a stream thread's loop and its clients.

use crate::TaskId;
use crate::error::ProcessResult;
use crate::fetch::{Fetched, PartitionId};
use crate::membership::{MembershipEvent, TaskGate};
use crate::runtime::{Effect, Restored, StreamThreadCore, SuspendedStandby};

/// The clock and the clients of a stream thread. The methods with a default body only observe.
#[allow(clippy::missing_errors_doc, reason = "every error ends the thread")]
pub trait ThreadIo {
    /// Returns the core that the loop drives.
    fn core(&mut self) -> &mut StreamThreadCore;
    /// Returns the wall clock in milliseconds since the Unix epoch. It never goes back.
    fn now_ms(&self) -> i64;
    /// Returns the milliseconds that the shutdown may take, once the thread must stop.
    fn stop_request(&self) -> Option<i64>;
    /// Notifies the membership that the thread is not stuck.
    fn alive(&mut self);

    /// Returns the next event of the group without waiting.
    fn next_event(&mut self) -> Option<MembershipEvent>;
    /// Inspects an event before the loop applies it. This happens again if an assignment has to wait.
    fn inspect_event(&mut self, event: &MembershipEvent) -> ProcessResult;
    /// Passes the partition counts to the core before it gets these tasks. Returns `false` if they are not known yet.
    fn refresh_topics(&mut self, tasks: &[TaskId]) -> ProcessResult<bool>;
    /// Returns an error if the membership has ended or topics stay missing. Called when no event is left, unless stopping.
    fn check_group(&mut self, _gate: &TaskGate) -> ProcessResult {
        Ok(())
    }

    /// Returns the next finished restore without waiting.
    fn next_restored(&mut self) -> Option<Restored>;
    /// Ends the restores that the core no longer waits for.
    fn cancel_unwanted_restores(&mut self);
    /// Reports that a standby task has ended.
    fn standby_suspended(&mut self, standby: &SuspendedStandby);

    /// Executes an effect and passes its outcome to the core, or starts it if it is a call of a commit. `assignment` is the
    /// number that an acknowledgement carries.
    fn execute(&mut self, effect: Effect, assignment: u64) -> ProcessResult;
    /// Waits up to `timeout_ms` for a call of a commit and passes its outcome to the core. Returns whether a call has ended.
    fn poll_commit(&mut self, timeout_ms: u64) -> ProcessResult<bool>;

    /// Pauses and resumes input partitions.
    fn set_paused(&mut self, pause: &[PartitionId], resume: &[PartitionId]);
    /// Fetches up to `max_records`, waiting up to `wait_ms` for the first.
    fn fetch(&mut self, max_records: usize, wait_ms: u64, fetched: &mut Vec<Fetched>) -> ProcessResult;
    /// Passes a finished progress poll to the core, and starts the next one if it is due.
    fn poll_progress(&mut self) -> ProcessResult;
    /// Calls [`StreamThreadCore::process_while`]. After each record, `continues` gets the clock and whether the thread must stop.
    fn process(
        &mut self,
        now_ms: i64,
        budget: usize,
        continues: impl FnMut(&dyn Fn() -> i64, bool) -> bool,
    ) -> ProcessResult<usize>;

    /// Called when a round starts.
    fn start_round(&mut self, _now_ms: i64) {}
    /// Called when the core has received an assignment with this number of active tasks.
    fn assigned(&mut self, _tasks: usize) {}
    /// Called when the round has processed its records.
    fn processed(&mut self, _records: usize) {}
    /// Called when a round ends. `is_final` is whether the group has assigned all the tasks that it will.
    fn end_round(&mut self, _is_final: bool) {}
}
