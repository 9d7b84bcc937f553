//! The protocol-independent state that a member and its stream thread track about each other.

use std::collections::VecDeque;

use super::member::cadence::Cadence;
use super::{LostReason, MembershipError, MembershipEvent};

/// A member's ordered events for its stream thread, and the numbers with which the thread acknowledges them.
#[derive(Debug)]
pub(super) struct Notices {
    group_id: String,
    bootstrap: String,
    /// The number of the latest event that needs an acknowledgement, or of the latest `Lost`.
    assignment: u64,
    waiting: VecDeque<MembershipEvent>,
}

impl Notices {
    pub(super) fn new(group_id: &str, bootstrap: &str) -> Self {
        Self {
            group_id: group_id.to_owned(),
            bootstrap: bootstrap.to_owned(),
            assignment: 0,
            waiting: VecDeque::new(),
        }
    }

    pub(super) fn pop(&mut self) -> Option<MembershipEvent> {
        self.waiting.pop_front()
    }

    pub(super) fn notify(&mut self, event: MembershipEvent) {
        self.waiting.push_back(event);
    }

    pub(super) fn assignment(&self) -> u64 {
        self.assignment
    }

    /// Returns the number for the next event.
    pub(super) fn number(&mut self) -> u64 {
        self.assignment += 1;
        self.assignment
    }

    /// Continues numbering after the member that this one replaces, so that an acknowledgement of its assignment cannot
    /// be mistaken for one of this member's.
    pub(super) fn resume_after(&mut self, assignment: u64) {
        self.assignment = self.assignment.max(assignment);
    }

    pub(super) fn lost(&mut self, reason: LostReason) {
        let assignment = self.number();
        self.notify(MembershipEvent::Lost { assignment, reason });
    }

    /// Reports periodically that no coordinator responds.
    pub(super) fn failing(&mut self, cadence: &mut Cadence, cause: &str, now_ms: i64) {
        if let Some(failing_ms) = cadence.failing_to_report(now_ms) {
            let error = MembershipError::Unreachable {
                group: self.group_id.clone(),
                bootstrap: self.bootstrap.clone(),
                failing_ms,
                cause: cause.to_owned(),
            };
            self.notify(MembershipEvent::Refused { error });
        }
    }

    /// Returns the fatal event for an invalid response from the coordinator.
    pub(super) fn misunderstood(&self, reason: &str) -> MembershipEvent {
        let error = MembershipError::Protocol {
            group: self.group_id.clone(),
            reason: reason.to_owned(),
        };
        MembershipEvent::Fatal { error }
    }
}

/// The liveness of a stream thread.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pulse {
    alive_at_ms: i64,
    /// `max.poll.interval.ms`.
    max_ms: i64,
}

impl Pulse {
    pub(super) fn new(max_ms: i64, now_ms: i64) -> Self {
        Self {
            alive_at_ms: now_ms,
            max_ms,
        }
    }

    pub(super) fn beat(&mut self, at_ms: i64) {
        self.alive_at_ms = self.alive_at_ms.max(at_ms);
    }

    /// Returns the time at which a silent thread loses its tasks.
    pub(super) fn deadline_ms(&self) -> i64 {
        self.alive_at_ms.saturating_add(self.max_ms)
    }
}
