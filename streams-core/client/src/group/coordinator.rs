//! Finds a group's coordinator and its API versions through any broker.

use std::time::Duration;

use super::GroupTarget;
use super::addresses::first_working;
use super::connection::Connection;
use super::known_brokers::with_any_broker;
use super::session::SessionError;
use crate::membership::MembershipError;
use crate::membership::codec::Request;
use crate::membership::codec::api_versions::{ApiVersionsRequest, ApiVersionsResponse};
use crate::membership::codec::coordinator::{self, Coordinator, FindCoordinatorRequest};
use crate::membership::codec::sasl::{AUTHENTICATE_VERSIONS, SaslAuthenticateRequest};
use crate::security::Endpoint;

const API_VERSIONS: i16 = 3;
const UNSUPPORTED_VERSION: i16 = 35;
const GROUP_AUTHORIZATION_FAILED: i16 = 30;

/// Finds the coordinator through the first broker that responds. Returns a connection to it and its API versions.
pub(super) fn coordinator_of(target: &GroupTarget) -> Result<(Connection, ApiVersionsResponse), SessionError> {
    with_any_broker(target, |connection, offers| through(connection, offers, target))
}

fn through(
    mut connection: Connection,
    offers: ApiVersionsResponse,
    target: &GroupTarget,
) -> Result<(Connection, ApiVersionsResponse), SessionError> {
    let version = version_of::<FindCoordinatorRequest>(&offers, coordinator::VERSIONS, target)?;
    let request = FindCoordinatorRequest {
        group_id: target.group_id.clone(),
    };
    let found = connection.call(&request, version);
    let found = found.map_err(|error| SessionError::of_first(error, connection.endpoint(), target))?;
    let coordinator = usable(found, target)?;
    let coordinator = address(&coordinator.host, coordinator.port);
    // In a small cluster, the bootstrap server is often the coordinator itself.
    if coordinator == connection.server() {
        return Ok((connection, offers));
    }
    connect(&coordinator, target)
}

/// Returns the highest version of a request, within the given range, that the broker supports.
pub(super) fn version_of<R: Request>(
    offers: &ApiVersionsResponse,
    (lowest, highest): (i16, i16),
    target: &GroupTarget,
) -> Result<i16, SessionError> {
    let version = offers.highest(R::API_KEY, highest).filter(|version| *version >= lowest);
    version.ok_or_else(|| {
        SessionError::Fatal(MembershipError::BrokersTooOld {
            group: target.group_id.clone(),
            reason: format!(
                "they do not support {} at version {lowest}",
                crate::membership::codec::requirements::request_name(R::API_KEY)
            ),
        })
    })
}

/// Splits a bootstrap list into servers and strips listener prefixes, as Java does.
pub(super) fn servers(bootstrap: &str) -> Vec<String> {
    let servers = bootstrap
        .split(',')
        .map(|server| server.trim().rsplit("://").next().unwrap_or_default());
    servers.filter(|server| !server.is_empty()).map(str::to_owned).collect()
}

pub(super) fn address(host: &str, port: i32) -> String {
    if host.contains(':') {
        format!("[{host}]:{port}")
    } else {
        format!("{host}:{port}")
    }
}

/// Connects, requests the API versions and authenticates. A broker that does not support our `ApiVersions` version
/// returns error 35.
pub(super) fn connect(server: &str, target: &GroupTarget) -> Result<(Connection, ApiVersionsResponse), SessionError> {
    first_working(server, target.request_timeout(), |server, timeout| {
        connect_to(server, timeout, target)
    })
}

fn connect_to(
    server: &Endpoint,
    timeout: Duration,
    target: &GroupTarget,
) -> Result<(Connection, ApiVersionsResponse), SessionError> {
    let greet = || {
        let mut connection = Connection::open(server, &target.client_id, timeout, &target.security)?;
        let mut offers = connection.call(&ApiVersionsRequest, API_VERSIONS)?;
        if offers.error_code == UNSUPPORTED_VERSION {
            offers = connection.call(&ApiVersionsRequest, 0)?;
        }
        Ok((connection, offers))
    };
    let (mut connection, offers) = greet().map_err(|error| SessionError::of_first(error, server, target))?;
    match offers.error_code {
        0 => {
            connection.set_timeout(target.request_timeout());
            // Without an offer, the response to the handshake explains the problem.
            if let Ok(version) = version_of::<SaslAuthenticateRequest>(&offers, AUTHENTICATE_VERSIONS, target) {
                connection.set_authenticate_version(version);
            }
            let logged_in = connection.log_in();
            logged_in.map_err(|error| SessionError::of(error, target))?;
            Ok((connection, offers))
        }
        code => Err(SessionError::Retry(format!(
            "{} returned error {code} for ApiVersions",
            server.name
        ))),
    }
}

fn usable(found: Vec<Coordinator>, target: &GroupTarget) -> Result<Coordinator, SessionError> {
    // A version 3 response concerns the one requested group and has no key.
    let ours = |coordinator: &Coordinator| coordinator.key.is_empty() || coordinator.key == target.group_id;
    let coordinator = found.into_iter().find(ours);
    let Some(coordinator) = coordinator else {
        return Err(SessionError::Retry(
            "the FindCoordinator response does not include the group".to_owned(),
        ));
    };
    let broker_message = coordinator.error_message.clone().unwrap_or_default();
    match coordinator.error_code {
        0 => Ok(coordinator),
        GROUP_AUTHORIZATION_FAILED => {
            let group = target.group_id.clone();
            Err(SessionError::Fatal(MembershipError::GroupAuthorization {
                group,
                broker_message,
            }))
        }
        // A new cluster returns error 15 while its offsets topic is being created.
        code => Err(SessionError::Retry(format!(
            "no coordinator is available (error {code}) {broker_message}"
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bootstrap_lists_are_read_like_javas() {
        assert_eq!(servers(" a:1, SASL_SSL://b:2 ,,[::1]:3"), ["a:1", "b:2", "[::1]:3"]);
        assert!(servers(" , ").is_empty());
        assert_eq!(
            (address("::1", 3), address("h", 4)),
            ("[::1]:3".to_owned(), "h:4".to_owned())
        );
    }
}
