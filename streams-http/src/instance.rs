//! The lockfile and the drop counts of a running instance, for tools that have neither its source nor its binary.

use std::time::Duration;

use axum::http::Request;
use serde::de::DeserializeOwned;
use streams_core::metrics::DroppedRecords;
use streams_core::topology::TopologyLock;

use crate::caller::Caller;
use crate::{AskError, Security};

/// A thread mostly waits for its disk from this share of its time on.
pub(crate) const SLOW_DISK_PERCENT: u64 = 50;

/// Fetches the topology lockfile (`/topology.lock`) from the instance at `url`, such as `https://billing-1:9404`. It
/// lists the stores, their formats and the topics. Not in Java.
///
/// ```no_run
/// # async fn run() -> Result<(), streams_http::AskError> {
/// let (security, timeout) = (streams_http::Security::default(), std::time::Duration::from_secs(5));
/// let lock = streams_http::internal::topology_lock("http://localhost:9404", &security, timeout).await?;
/// println!("{}", lock.to_text());
/// # Ok(()) }
/// ```
///
/// # Errors
/// Fails if the instance rejects the request, exceeds `timeout` or returns an invalid response.
pub async fn topology_lock(url: &str, security: &Security, timeout: Duration) -> Result<TopologyLock, AskError> {
    let text = get(url, "topology.lock", security, timeout).await?;
    TopologyLock::parse(&String::from_utf8_lossy(&text)).map_err(|error| hopeless(format!("{url}: {error}")))
}

/// Returns the number of records that the instance at `url` has dropped since it started, by reason (from
/// `/status.json`).
///
/// # Errors
/// See [`topology_lock`].
pub async fn dropped_records(
    url: &str,
    security: &Security,
    timeout: Duration,
) -> Result<Vec<DroppedRecords>, AskError> {
    #[derive(serde::Deserialize)]
    struct Status {
        dropped: Vec<DroppedRecords>,
    }
    let status: Result<Status, _> = serde_json::from_slice(&get(url, "status.json", security, timeout).await?);
    let status = status.map_err(|error| hopeless(format!("the status of {url} has no drop counts: {error}")))?;
    Ok(status.dropped)
}

/// Returns the topics to which the instance at `url` has recently written expired records, each with its warning.
///
/// # Errors
/// See [`topology_lock`].
pub async fn expired_outputs(
    url: &str,
    security: &Security,
    timeout: Duration,
) -> Result<Vec<(String, String)>, AskError> {
    #[derive(serde::Deserialize)]
    struct Status {
        /// Earlier versions have none.
        #[serde(default)]
        conditions: Vec<Condition>,
    }
    #[derive(serde::Deserialize)]
    struct Condition {
        kind: String,
        subject: String,
        message: String,
    }
    let status: Status = status(url, security, timeout).await?;
    let expired = status.conditions.into_iter().filter(|it| it.kind == "expired-output");
    Ok(expired.map(|it| (it.subject, it.message)).collect())
}

/// Returns the percentage of its time that each thread of the instance at `url` waits for its disk, by thread number.
/// It omits those that mostly do not.
///
/// # Errors
/// See [`topology_lock`].
pub async fn disk_waits(
    url: &str,
    security: &Security,
    timeout: Duration,
) -> Result<std::collections::BTreeMap<usize, u64>, AskError> {
    #[derive(serde::Deserialize)]
    struct Status {
        #[serde(default)]
        threads: Vec<Thread>,
    }
    #[derive(serde::Deserialize)]
    struct Thread {
        number: usize,
        /// Earlier versions have none.
        #[serde(default)]
        disk_wait_percent: u64,
    }
    let mut status: Status = status(url, security, timeout).await?;
    status
        .threads
        .retain(|thread| thread.disk_wait_percent >= SLOW_DISK_PERCENT);
    Ok(status
        .threads
        .iter()
        .map(|it| (it.number, it.disk_wait_percent))
        .collect())
}

/// A warm-up in an instance's status.
#[derive(Debug, serde::Deserialize, serde::Serialize)]
#[allow(missing_docs, reason = "the fields of `operations::WarmUp`")]
pub struct WarmUpStatus {
    pub id: String,
    pub restored: u64,
    pub remaining: Option<u64>,
    pub left_ms: Option<i64>,
    pub stalled: bool,
}

/// Returns the warm-ups of the instance at `url`.
///
/// # Errors
/// See [`topology_lock`].
pub async fn warm_ups(url: &str, security: &Security, timeout: Duration) -> Result<Vec<WarmUpStatus>, AskError> {
    #[derive(serde::Deserialize)]
    struct Status {
        /// Earlier versions have none.
        #[serde(default)]
        warm_ups: Vec<WarmUpStatus>,
    }
    Ok(status::<Status>(url, security, timeout).await?.warm_ups)
}

async fn status<T: DeserializeOwned>(url: &str, security: &Security, timeout: Duration) -> Result<T, AskError> {
    let status = serde_json::from_slice(&get(url, "status.json", security, timeout).await?);
    status.map_err(|error| hopeless(format!("the status of {url} is invalid: {error}")))
}

fn hopeless(message: String) -> AskError {
    AskError {
        message,
        decision: streams_core::query::QueryDecision::GiveUp,
    }
}

async fn get(url: &str, path: &str, security: &Security, timeout: Duration) -> Result<axum::body::Bytes, AskError> {
    let caller = Caller::new(security).map_err(|error| hopeless(error.to_string()))?;
    let request = Request::get(format!("{}/{path}", url.trim_end_matches('/')));
    let body = caller.send(url, request, Vec::new(), timeout).await;
    body.map_err(|problem| AskError {
        decision: problem.decision(),
        message: problem.error,
    })
}
