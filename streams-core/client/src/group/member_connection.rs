//! A member's connection, for any protocol: opened on demand and dropped when it becomes unusable.

use super::session::{Session, SessionError, SessionProtocol};
use super::{GroupTarget, OffsetCommitFailure};
use crate::membership::codec::offset_commit::{CommittedTopic, OffsetCommitRequest};

/// A member's session.
#[derive(Debug)]
pub(super) struct MemberConnection {
    target: GroupTarget,
    speaks: SessionProtocol,
    session: Option<Session>,
}

impl MemberConnection {
    pub(super) fn new(target: GroupTarget, speaks: SessionProtocol) -> Self {
        Self {
            target,
            speaks,
            session: None,
        }
    }

    /// Returns a connection to the same group for another protocol.
    pub(super) fn speaking(self, speaks: SessionProtocol) -> Self {
        Self::new(self.target, speaks)
    }

    pub(super) fn session(&mut self) -> Result<&mut Session, SessionError> {
        match &mut self.session {
            Some(session) => Ok(session),
            none => Ok(none.insert(Session::open(&self.target, self.speaks)?)),
        }
    }

    /// Closes the connection. The next request rediscovers the coordinator.
    pub(super) fn hang_up(&mut self) {
        self.session = None;
    }

    /// Commits offsets with the identity in the request. A failure does not affect the membership.
    pub(super) fn commit_offsets(
        &mut self,
        request: &OffsetCommitRequest,
    ) -> Result<Vec<CommittedTopic>, OffsetCommitFailure> {
        let session = self.session();
        let session = session.map_err(|error| OffsetCommitFailure::NotSent(error.to_string()))?;
        let result = session.commit_offsets(request);
        if is_lost(&result) {
            self.hang_up();
        }
        result
    }

    /// Returns the milliseconds until [`renew`](Self::renew) is due, or `None` if it never is.
    pub(super) fn renewal_due_ms(&self) -> Option<u64> {
        self.session.as_ref().and_then(Session::renewal_due_ms)
    }

    /// Reauthenticates before the SASL session expires.
    pub(super) fn renew(&mut self) -> Result<(), SessionError> {
        self.session.as_mut().map_or(Ok(()), Session::renew)
    }
}

/// Returns whether an offset commit showed that the connection is unusable or the coordinator has moved.
fn is_lost(result: &Result<Vec<CommittedTopic>, OffsetCommitFailure>) -> bool {
    match result {
        Ok(topics) => {
            let mut partitions = topics.iter().flat_map(|topic| &topic.partitions);
            partitions.any(|partition| matches!(partition.error_code, 15 | 16))
        }
        Err(_) => true,
    }
}
