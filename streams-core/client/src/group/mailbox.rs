//! Commands from the stream thread to the heartbeat thread. The mailbox has one slot per kind, so it is bounded.

use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use super::OffsetCommitFailure;
use super::clock::Clock;
use crate::membership::MembershipCommand;
use crate::membership::codec::offset_commit::{CommittedTopic, OffsetCommitRequest};
use crate::query::GroupContact;

#[derive(Debug)]
pub(super) struct Mailbox {
    clock: Clock,
    /// The time of the stream thread's last loop iteration. It is not part of a commit's identity, so it may be shared.
    alive_at_ms: AtomicI64,
    /// The time of the coordinator's last response.
    responded_at_ms: AtomicI64,
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct State {
    owned: Option<MembershipCommand>,
    /// Sent with the next heartbeat, without triggering one.
    offsets: Option<MembershipCommand>,
    heartbeat_now: Option<MembershipCommand>,
    leave: Option<MembershipCommand>,
    rejoin: Option<MembershipCommand>,
    /// A pending offset commit and its sequence number.
    commit: Option<(u64, OffsetCommitRequest)>,
    /// The result of the last offset commit.
    committed: Option<(u64, Result<Vec<CommittedTopic>, OffsetCommitFailure>)>,
    commits: u64,
    /// The stream thread has dropped its end.
    closed: bool,
    /// The heartbeat thread has ended.
    ended: bool,
}

/// The heartbeat status that queries can read.
#[derive(Debug)]
pub(super) struct Contact {
    pub(super) mailbox: Arc<Mailbox>,
    pub(super) session_timeout_ms: i64,
}

impl GroupContact for Contact {
    fn lost_for_ms(&self) -> Option<i64> {
        let silent_ms = self.mailbox.clock.now_ms() - self.mailbox.responded_at_ms.load(Ordering::Relaxed);
        (silent_ms > self.session_timeout_ms).then_some(silent_ms)
    }
}

impl State {
    fn calls(&self) -> bool {
        self.closed
            || self.owned.is_some()
            || self.heartbeat_now.is_some()
            || self.leave.is_some()
            || self.rejoin.is_some()
            || self.commit.is_some()
    }
}

impl Mailbox {
    pub(super) fn new(clock: Clock) -> Self {
        let alive_at_ms = AtomicI64::new(clock.now_ms());
        Self {
            clock,
            alive_at_ms,
            responded_at_ms: AtomicI64::new(clock.now_ms()),
            state: Mutex::default(),
            changed: Condvar::new(),
        }
    }

    pub(super) fn clock(&self) -> Clock {
        self.clock
    }

    pub(super) fn stamp_alive(&self) {
        self.alive_at_ms.store(self.clock.now_ms(), Ordering::Relaxed);
    }

    pub(super) fn record_response(&self) {
        self.responded_at_ms.store(self.clock.now_ms(), Ordering::Relaxed);
    }

    pub(super) fn put(&self, command: MembershipCommand) {
        let mut state = self.lock();
        match command {
            MembershipCommand::TaskOffsets { .. } => {
                state.offsets = Some(command);
                return;
            }
            MembershipCommand::Owned { .. } => state.owned = Some(command),
            MembershipCommand::HeartbeatNow => state.heartbeat_now = Some(command),
            MembershipCommand::Leave { .. } => state.leave = Some(command),
            MembershipCommand::Rejoin { .. } => state.rejoin = Some(command),
            MembershipCommand::Alive { .. } => {}
        }
        self.changed.notify_all();
    }

    pub(super) fn close(&self) {
        self.lock().closed = true;
        self.changed.notify_all();
    }

    pub(super) fn end(&self) {
        self.lock().ended = true;
        self.changed.notify_all();
    }

    /// Takes the pending commands, with `Alive` first. Returns `None` if the stream thread has dropped its end.
    pub(super) fn take(&self) -> Option<Vec<MembershipCommand>> {
        let at_ms = self.alive_at_ms.load(Ordering::Relaxed);
        let mut state = self.lock();
        // A requested leave is executed even if the sender has since been dropped.
        let leave = state.leave.take();
        if state.closed && leave.is_none() {
            return None;
        }
        let rest = [
            state.offsets.take(),
            state.owned.take(),
            state.heartbeat_now.take(),
            state.rejoin.take(),
            leave,
        ];
        Some(
            std::iter::once(MembershipCommand::Alive { at_ms })
                .chain(rest.into_iter().flatten())
                .collect(),
        )
    }

    /// Passes an offset commit to the heartbeat thread and waits up to `timeout` for the result.
    pub(super) fn commit(
        &self,
        request: OffsetCommitRequest,
        timeout: Duration,
    ) -> Result<Vec<CommittedTopic>, OffsetCommitFailure> {
        let mut state = self.lock();
        if state.ended || state.closed {
            return Err(OffsetCommitFailure::NotSent(
                "the member is no longer in the group".to_owned(),
            ));
        }
        state.commits += 1;
        let number = state.commits;
        state.commit = Some((number, request));
        state.committed = None;
        self.changed.notify_all();
        let waits = |state: &mut State| !state.ended && state.committed.is_none();
        let waited = self.changed.wait_timeout_while(state, timeout, waits);
        let mut state = waited.unwrap_or_else(PoisonError::into_inner).0;
        match (state.committed.take(), state.commit.take()) {
            (Some((of, result)), _) if of == number => result,
            (_, Some(_)) => Err(OffsetCommitFailure::NotSent(
                "the coordinator connection was busy for too long".to_owned(),
            )),
            _ => Err(OffsetCommitFailure::Unknown(
                "the coordinator did not respond in time".to_owned(),
            )),
        }
    }

    /// Takes the pending offset commit.
    pub(super) fn take_commit(&self) -> Option<(u64, OffsetCommitRequest)> {
        self.lock().commit.take()
    }

    /// Stores the result of an offset commit. If the caller has stopped waiting, the number keeps a newer commit from
    /// taking this result.
    pub(super) fn put_committed(&self, number: u64, result: Result<Vec<CommittedTopic>, OffsetCommitFailure>) {
        let mut state = self.lock();
        if state.commits == number {
            state.committed = Some((number, result));
        }
        self.changed.notify_all();
    }

    /// Waits until `until_ms` or until a command or commit is pending.
    pub(super) fn wait_call(&self, until_ms: i64) {
        let timeout = u64::try_from(until_ms - self.clock.now_ms()).unwrap_or(0);
        drop(
            self.changed
                .wait_timeout_while(self.lock(), Duration::from_millis(timeout), |state| !state.calls()),
        );
    }

    /// Waits up to `timeout` for the heartbeat thread to exit. Returns whether it has.
    pub(super) fn wait_ended(&self, timeout: Duration) -> bool {
        let waited = self
            .changed
            .wait_timeout_while(self.lock(), timeout, |state| !state.ended);
        waited.unwrap_or_else(PoisonError::into_inner).0.ended
    }

    /// Ignores poisoning: each change is a single assignment, so the state is consistent after a panic.
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
