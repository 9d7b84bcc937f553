//! Remembers the brokers of a cluster, so that it can be reached after its bootstrap servers are gone.
//!
//! The list is shared by all connections of the process that have the same `bootstrap.servers`.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::GroupTarget;
use super::connection::Connection;
use super::coordinator::{address, connect, servers, version_of};
use super::session::SessionError;
use crate::deadline::Deadline;
use crate::membership::codec::api_versions::ApiVersionsResponse;
use crate::membership::codec::metadata::{self, Metadata, MetadataRequest};

/// How long a list is used before a connection to a bootstrap server renews it, in milliseconds.
const RENEW_MS: u64 = 10_000;

#[derive(Clone)]
struct Cluster {
    id: Option<String>,
    brokers: Vec<String>,
    /// The server that responded last.
    working: String,
    renew_at: Deadline,
}

fn clusters() -> MutexGuard<'static, BTreeMap<String, Cluster>> {
    static CLUSTERS: Mutex<BTreeMap<String, Cluster>> = Mutex::new(BTreeMap::new());
    CLUSTERS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Calls `work` with a connection to one broker after another, until it succeeds or fails permanently. Tries the server
/// that responded last, then the bootstrap servers, then the other known brokers.
pub(super) fn with_any_broker<T>(
    target: &GroupTarget,
    mut work: impl FnMut(Connection, ApiVersionsResponse) -> Result<T, SessionError>,
) -> Result<T, SessionError> {
    let bootstrap = servers(&target.bootstrap);
    let known = clusters().get(&target.bootstrap).cloned();
    let mut candidates = bootstrap.clone();
    if let Some(known) = &known {
        candidates.extend(
            known
                .brokers
                .iter()
                .filter(|broker| !bootstrap.contains(broker))
                .cloned(),
        );
        candidates.sort_by_key(|server| *server != known.working);
    }
    let mut cause = "bootstrap.servers is empty".to_owned();
    for server in candidates {
        let is_bootstrap = bootstrap.contains(&server);
        let opened = open(&server, is_bootstrap, known.as_ref(), target);
        match opened {
            // The address of a former broker may now belong to anything.
            Err(error) if !is_bootstrap => tracing::debug!(
                server, %error,
                "failed to connect to a previously known broker"
            ),
            opened => match opened.and_then(|(connection, offers)| work(connection, offers)) {
                Err(SessionError::Retry(failure)) => cause = failure,
                done => return done,
            },
        }
    }
    Err(SessionError::Retry(cause))
}

/// Connects, and renews the list of brokers if that is due.
fn open(
    server: &str,
    is_bootstrap: bool,
    known: Option<&Cluster>,
    target: &GroupTarget,
) -> Result<(Connection, ApiVersionsResponse), SessionError> {
    let (mut connection, offers) = connect(server, target)?;
    let is_current = known.is_some_and(|known| known.working == server && !known.renew_at.has_passed());
    let version = version_of::<MetadataRequest>(&offers, metadata::VERSIONS, target);
    if is_bootstrap && (is_current || version.is_err()) {
        return Ok((connection, offers));
    }
    let response = connection.call(&MetadataRequest::default(), version?);
    let Metadata {
        brokers, cluster_id, ..
    } = response.map_err(|error| SessionError::of_first(error, connection.endpoint(), target))?;
    if !is_bootstrap && (cluster_id.is_none() || known.is_none_or(|known| known.id != cluster_id)) {
        return Err(SessionError::Retry(format!("{server} belongs to another cluster")));
    }
    if !brokers.is_empty() {
        let cluster = Cluster {
            id: cluster_id,
            brokers: brokers
                .iter()
                .map(|broker| address(&broker.host, broker.port))
                .collect(),
            working: server.to_owned(),
            renew_at: Deadline::after_ms(RENEW_MS),
        };
        clusters().insert(target.bootstrap.clone(), cluster);
    }
    Ok((connection, offers))
}
