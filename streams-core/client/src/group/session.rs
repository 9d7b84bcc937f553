//! A connection to a group's coordinator, with the negotiated API versions.

use std::time::Duration;

use super::connection::{Connection, ConnectionError};
use super::coordinator::{coordinator_of, version_of};
use super::{GroupTarget, OffsetCommitFailure, security_mismatch};
use crate::membership::MembershipError;
use crate::membership::codec::Request;
use crate::membership::codec::api_versions::{ApiVersionsResponse, STREAMS_FEATURE};
use crate::membership::codec::classic::{
    ClassicHeartbeatRequest, HEARTBEAT_VERSION, JOIN_VERSIONS, JoinGroupRequest, LEAVE_VERSIONS, LeaveGroupRequest,
    SYNC_VERSIONS, SyncGroupRequest,
};
use crate::membership::codec::consumer_heartbeat::{self, ConsumerHeartbeatRequest, ConsumerHeartbeatResponse};
use crate::membership::codec::describe::{self, DescribeRequest, DescribedGroup};
use crate::membership::codec::heartbeat::{self, HeartbeatRequest, HeartbeatResponse};
use crate::membership::codec::offset_commit::{self, CommittedTopic, OffsetCommitRequest};
use crate::security::Endpoint;

/// The reason a session failed.
#[derive(Debug, thiserror::Error)]
pub(super) enum SessionError {
    /// Try again after a pause.
    #[error("{0}")]
    Retry(String),
    /// Retrying does not help.
    #[error("{0}")]
    Fatal(MembershipError),
}

impl SessionError {
    /// Classifies a connection error. A rejection by either side is fatal; all other errors are retriable.
    pub(super) fn of(error: ConnectionError, target: &GroupTarget) -> Self {
        match error {
            ConnectionError::Refused { server, reason } => {
                let group = target.group_id.clone();
                Self::Fatal(MembershipError::Security { group, server, reason })
            }
            passing => Self::Retry(passing.to_string()),
        }
    }

    /// Like [`of`](Self::of), for a new connection, where a disconnect may mean a security protocol mismatch.
    pub(super) fn of_first(error: ConnectionError, server: &Endpoint, target: &GroupTarget) -> Self {
        let other = error
            .suggests_protocol_mismatch()
            .then(|| security_mismatch::explain(server, target))
            .flatten();
        match other {
            Some(reason) => {
                let server = server.name.clone();
                Self::of(ConnectionError::Refused { server, reason }, target)
            }
            None => Self::of(error, target),
        }
    }
}

/// The protocol of a session, which the coordinator must support.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SessionProtocol {
    /// Streams groups (KIP-1071).
    Streams,
    /// Consumer groups (KIP-848).
    Consumer,
    /// Classic groups.
    Classic,
    /// Requests about an entire group, which every coordinator supports regardless of the members' protocol.
    OfGroups,
}

impl SessionProtocol {
    fn check(self, offers: &ApiVersionsResponse, target: &GroupTarget) -> Result<(), SessionError> {
        match self {
            Self::Streams
                if offers
                    .highest(HeartbeatRequest::API_KEY, heartbeat::HIGHEST_VERSION)
                    .is_none() =>
            {
                let (key, version) = (HeartbeatRequest::API_KEY, heartbeat::HIGHEST_VERSION);
                Err(unsupported(
                    target,
                    format!("they do not support API key {key} at version {version}"),
                ))
            }
            Self::Streams if offers.streams_version() == Some(0) => Err(unsupported(
                target,
                format!("their feature {STREAMS_FEATURE} is at level 0"),
            )),
            Self::Streams => Ok(()),
            Self::Consumer => offers
                .highest(ConsumerHeartbeatRequest::API_KEY, consumer_heartbeat::HIGHEST_VERSION)
                .map(drop)
                .ok_or_else(|| SessionError::Fatal(no_consumer_groups())),
            Self::Classic => {
                version_of::<SyncGroupRequest>(offers, SYNC_VERSIONS, target)?;
                version_of::<ClassicHeartbeatRequest>(offers, (HEARTBEAT_VERSION, HEARTBEAT_VERSION), target)?;
                version_of::<JoinGroupRequest>(offers, JOIN_VERSIONS, target)?;
                version_of::<LeaveGroupRequest>(offers, LEAVE_VERSIONS, target).map(drop)
            }
            Self::OfGroups => Ok(()),
        }
    }

    /// Returns the lowest `OffsetCommit` version that can identify a member of this protocol.
    fn commits_from(self) -> i16 {
        match self {
            Self::Streams | Self::Consumer => offset_commit::VERSION,
            Self::Classic | Self::OfGroups => offset_commit::CLASSIC_VERSION,
        }
    }
}

#[derive(Debug)]
pub(super) struct Session {
    connection: Connection,
    group: GroupTarget,
    offers: ApiVersionsResponse,
    speaks: SessionProtocol,
}

impl Session {
    /// Finds the coordinator and connects to it.
    pub(super) fn open(target: &GroupTarget, speaks: SessionProtocol) -> Result<Self, SessionError> {
        let (connection, offers) = coordinator_of(target)?;
        speaks.check(&offers, target)?;
        Ok(Self {
            connection,
            group: target.clone(),
            offers,
            speaks,
        })
    }

    /// Returns whether the coordinator supports this version of a request.
    pub(super) fn offers<R: Request>(&self, version: i16) -> bool {
        self.offers.highest(R::API_KEY, version) == Some(version)
    }

    /// Sends a request and reads its response. Fails if the coordinator does not support `version`.
    pub(super) fn request<R: Request>(&mut self, request: &R, version: i16) -> Result<R::Response, SessionError> {
        self.request_in(request, (version, version))
    }

    /// Like [`request`](Self::request), using the highest version in the given range that the coordinator supports.
    pub(super) fn request_in<R: Request>(
        &mut self,
        request: &R,
        versions: (i16, i16),
    ) -> Result<R::Response, SessionError> {
        let version = version_of::<R>(&self.offers, versions, &self.group)?;
        let answer = self.connection.call(request, version);
        answer.map_err(|error| SessionError::of(error, &self.group))
    }

    /// Like [`request_in`](Self::request_in), for a response that the coordinator delays
    /// ([`Connection::call_patiently`]).
    pub(super) fn request_delayed<R: Request>(
        &mut self,
        request: &R,
        versions: (i16, i16),
        patience: Duration,
        goes_on: impl FnMut() -> bool,
    ) -> Result<Option<R::Response>, SessionError> {
        let version = version_of::<R>(&self.offers, versions, &self.group)?;
        let answer = self.connection.call_patiently(request, version, patience, goes_on);
        answer.map_err(|error| SessionError::of(error, &self.group))
    }

    /// Sends a streams group heartbeat.
    pub(super) fn heartbeat(&mut self, request: &HeartbeatRequest) -> Result<HeartbeatResponse, SessionError> {
        let version = version_of::<HeartbeatRequest>(&self.offers, (0, heartbeat::HIGHEST_VERSION), &self.group)?;
        // Coordinators that support only version 0 reject task offsets (4.3: INVALID_REQUEST).
        let without = (version == 0 && request.task_offsets.is_some()).then(|| HeartbeatRequest {
            task_offsets: None,
            task_end_offsets: None,
            ..request.clone()
        });
        self.request(without.as_ref().unwrap_or(request), version)
    }

    /// Sends a consumer group heartbeat.
    pub(super) fn consumer_heartbeat(
        &mut self,
        request: &ConsumerHeartbeatRequest,
    ) -> Result<ConsumerHeartbeatResponse, SessionError> {
        self.request_in(request, (0, consumer_heartbeat::HIGHEST_VERSION))
    }

    pub(super) fn describe(&mut self, request: &DescribeRequest) -> Result<DescribedGroup, SessionError> {
        let version = self.offers.highest(DescribeRequest::API_KEY, describe::HIGHEST_VERSION);
        let version = version.ok_or_else(|| {
            SessionError::Retry(format!("{} cannot describe streams groups", self.connection.server()))
        })?;
        let groups = self.request(request, version)?;
        let group = groups.into_iter().find(|group| group.group_id == request.group_id);
        group.ok_or_else(|| {
            SessionError::Retry(format!(
                "{} returned the description of a different group",
                self.connection.server()
            ))
        })
    }

    /// Returns the milliseconds until [`renew`](Self::renew) is due, or `None` if it never is.
    pub(super) fn renewal_due_ms(&self) -> Option<u64> {
        self.connection.renewal_due_ms()
    }

    /// Reauthenticates before the SASL session expires.
    pub(super) fn renew(&mut self) -> Result<(), SessionError> {
        let renewed = self.connection.log_in();
        renewed.map_err(|error| SessionError::of(error, &self.group))
    }

    /// Commits offsets with the identity that the request carries.
    pub(super) fn commit_offsets(
        &mut self,
        request: &OffsetCommitRequest,
    ) -> Result<Vec<CommittedTopic>, OffsetCommitFailure> {
        let highest = self
            .offers
            .highest(OffsetCommitRequest::API_KEY, offset_commit::VERSION);
        let Some(version) = highest.filter(|version| *version >= self.speaks.commits_from()) else {
            return Err(OffsetCommitFailure::NotSent(format!(
                "{} does not support a compatible version of OffsetCommit",
                self.connection.server()
            )));
        };
        let answer = self.connection.call(request, version);
        answer.map_err(|error| OffsetCommitFailure::Unknown(error.to_string()))
    }
}

/// Returns the error for brokers on which KIP-848 consumer groups are unsupported or disabled.
pub(super) fn no_consumer_groups() -> MembershipError {
    MembershipError::Setting {
        key: "group.protocol",
        value: "consumer".to_owned(),
        reason:
            "the brokers do not support KIP-848 consumer groups, or have them disabled (feature group.version); use \
             Kafka 4.0 or later, or set group.protocol=auto"
                .to_owned(),
    }
}

fn unsupported(target: &GroupTarget, reason: String) -> SessionError {
    SessionError::Fatal(MembershipError::StreamsGroupsUnsupported {
        group: target.group_id.clone(),
        reason,
    })
}
