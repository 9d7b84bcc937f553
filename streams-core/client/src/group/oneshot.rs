//! Single requests about a group, without a membership.

use std::time::Duration;

use super::GroupTarget;
use super::clock::Clock;
use super::session::{Session, SessionError, SessionProtocol};
use crate::ffi::error::name;
use crate::membership::MembershipError;
use crate::membership::codec::classic::{LEAVE_VERSIONS, LeaveGroupRequest};
use crate::membership::codec::consumer_heartbeat::ConsumerHeartbeatRequest;
use crate::membership::codec::describe::{DescribeRequest, DescribedGroup};
use crate::membership::codec::heartbeat::{HeartbeatRequest, LEAVE_EPOCH};

/// The pause between attempts.
const PAUSE: Duration = Duration::from_millis(200);

/// The failure of one attempt.
pub(super) enum Failed {
    Retry(String),
    Fatal(MembershipError),
}

impl From<SessionError> for Failed {
    fn from(error: SessionError) -> Self {
        match error {
            SessionError::Retry(cause) => Self::Retry(cause),
            SessionError::Fatal(error) => Self::Fatal(error),
        }
    }
}

/// Requests the group's description from the coordinator, taking at most `request_timeout_ms` in total.
///
/// # Errors
/// [`MembershipError::Unreachable`] if no broker responds in time, or the coordinator's error.
pub fn describe_group(target: &GroupTarget) -> Result<DescribedGroup, MembershipError> {
    let request = DescribeRequest {
        group_id: target.group_id.clone(),
    };
    repeat(target, || {
        let group = Session::open(target, SessionProtocol::Streams)?.describe(&request)?;
        match group.error_code {
            0 => Ok(group),
            code => Err(refusal(target, code, group.error_message)),
        }
    })
}

/// Removes a stale member, whose stream thread no longer exists in the process. Otherwise its tasks are not reassigned
/// until its session times out. Succeeds if the member or group does not exist.
///
/// # Errors
/// [`MembershipError::Unreachable`] if no broker responds in time, or the coordinator's error.
pub fn leave_surplus(target: &GroupTarget, member_id: &str) -> Result<(), MembershipError> {
    let request = HeartbeatRequest {
        group_id: target.group_id.clone(),
        member_id: member_id.to_owned(),
        member_epoch: LEAVE_EPOCH,
        endpoint_epoch: -1,
        rebalance_timeout_ms: -1,
        ..HeartbeatRequest::default()
    };
    repeat(target, || {
        let response = Session::open(target, SessionProtocol::Streams)?.heartbeat(&request)?;
        match response.error_code {
            // Left; unknown member; no such group.
            0 | 25 | 69 => Ok(()),
            code => Err(refusal(target, code, response.error_message)),
        }
    })
}

/// Like [`leave_surplus`], for a member of a KIP-848 consumer group.
///
/// # Errors
/// The same as for `leave_surplus`.
pub fn leave_consumer(target: &GroupTarget, member_id: &str) -> Result<(), MembershipError> {
    target.check()?;
    let request = ConsumerHeartbeatRequest {
        group_id: target.group_id.clone(),
        member_id: member_id.to_owned(),
        member_epoch: LEAVE_EPOCH,
        rebalance_timeout_ms: -1,
        ..ConsumerHeartbeatRequest::default()
    };
    repeat(target, || {
        let response = Session::open(target, SessionProtocol::Consumer)?.consumer_heartbeat(&request)?;
        match response.error_code {
            0 | 25 | 69 => Ok(()),
            code => Err(refusal(target, code, response.error_message)),
        }
    })
}

/// Like [`leave_surplus`], for a member of a classic group, identified by its instance id.
///
/// # Errors
/// The same as for `leave_surplus`.
pub fn leave_classic(target: &GroupTarget, instance_id: &str) -> Result<(), MembershipError> {
    target.check()?;
    let request = LeaveGroupRequest {
        group_id: target.group_id.clone(),
        instance_id: Some(instance_id.to_owned()),
        reason: "the process no longer has this stream thread".to_owned(),
        ..LeaveGroupRequest::default()
    };
    repeat(target, || {
        let response = Session::open(target, SessionProtocol::Classic)?.request_in(&request, LEAVE_VERSIONS)?;
        match response.error_code {
            // Left; unknown member; no such group.
            0 | 25 | 69 => Ok(()),
            code => Err(refusal(target, code, None)),
        }
    })
}

pub(super) fn refusal(target: &GroupTarget, code: i16, message: Option<String>) -> Failed {
    let broker_message = message.unwrap_or_else(|| format!("{} ({code})", name(code.into())));
    let group = target.group_id.clone();
    match code {
        // The coordinator is loading, is unavailable or has moved. These errors are transient.
        14..=16 => Failed::Retry(broker_message),
        30 => Failed::Fatal(MembershipError::GroupAuthorization { group, broker_message }),
        69 => Failed::Fatal(MembershipError::NotAStreamsGroup { group, broker_message }),
        code => Failed::Fatal(MembershipError::Unexpected {
            group,
            code,
            broker_message,
        }),
    }
}

/// Retries until success, a fatal error or the timeout.
#[allow(
    clippy::disallowed_methods,
    reason = "a pause between tries at another machine: no condition to wait for"
)]
pub(super) fn repeat<T>(
    target: &GroupTarget,
    mut attempt: impl FnMut() -> Result<T, Failed>,
) -> Result<T, MembershipError> {
    target.check()?;
    let clock = Clock::start();
    loop {
        let cause = match attempt() {
            Ok(done) => return Ok(done),
            Err(Failed::Fatal(error)) => return Err(error),
            Err(Failed::Retry(cause)) => cause,
        };
        let failing_ms = clock.now_ms();
        if failing_ms.unsigned_abs() >= target.request_timeout_ms {
            let (group, bootstrap) = (target.group_id.clone(), target.bootstrap.clone());
            return Err(MembershipError::Unreachable {
                group,
                bootstrap,
                failing_ms,
                cause,
            });
        }
        std::thread::sleep(PAUSE);
    }
}
