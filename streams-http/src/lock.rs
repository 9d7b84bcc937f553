//! The lockfile of a running instance, for tools that have neither its source nor its binary.

use std::time::Duration;

use axum::http::Request;
use streams_core::topology::TopologyLock;

use crate::caller::Caller;
use crate::{AskError, Security};

/// Asks the instance at `url`, such as `https://billing-1:9404`, for the lockfile of its topology (`/topology.lock`): its stores,
/// their formats and its topics. Not in Java.
///
/// ```no_run
/// # async fn run() -> Result<(), streams_http::AskError> {
/// let (security, timeout) = (streams_http::Security::default(), std::time::Duration::from_secs(5));
/// let lock = streams_http::topology_lock("http://localhost:9404", &security, timeout).await?;
/// println!("{} stores", lock.stores_of("billing").len());
/// # Ok(()) }
/// ```
///
/// # Errors
/// When the instance refuses, does not answer within `timeout`, or answers with something else.
pub async fn topology_lock(url: &str, security: &Security, timeout: Duration) -> Result<TopologyLock, AskError> {
    let hopeless = |message| AskError {
        message,
        decision: streams_core::query::QueryDecision::GiveUp,
    };
    let caller = Caller::new(security).map_err(|error| hopeless(error.to_string()))?;
    let request = Request::get(format!("{}/topology.lock", url.trim_end_matches('/')));
    let text = caller
        .send(url, request, Vec::new(), timeout)
        .await
        .map_err(|problem| AskError {
            decision: problem.decision(),
            message: problem.error,
        })?;
    TopologyLock::parse(&String::from_utf8_lossy(&text)).map_err(|error| hopeless(format!("{url}: {error}")))
}
