//! Query errors, classified by what the caller should do next.

use streams_state::StateError;

use super::HostInfo;
use crate::serde::SerdeError;

/// A failed query. [`decision`](Self::decision) returns what to do next. A missing row is never an error, and an error
/// never looks like a missing row.
///
/// Java counterpart: `InvalidStateStoreException` with its subclasses, and `FailureReason` (KIP-796).
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum QueryError {
    /// The topology has no such store.
    #[error("unknown store `{store}`; available stores: {}", known.join(", "))]
    NoSuchStore {
        /// The requested name.
        store: String,
        /// The names of all stores.
        known: Vec<String>,
    },
    /// The store has other types.
    #[error("store `{store}` is a {has}, but was queried as a {asked}")]
    OtherTypes {
        /// The store.
        store: String,
        /// Its actual kind and types.
        has: String,
        /// The requested kind and types.
        asked: String,
    },
    /// No instance can serve the query.
    #[error("invalid query for store `{store}`: {reason}")]
    Invalid {
        /// The store.
        store: String,
        /// Why the query is invalid.
        reason: String,
    },
    /// The partition is about to be hosted here, or is moving between instances. Retry shortly.
    #[error("store `{store}`, {} is unavailable: {reason}; retry shortly", partition_text(*partition))]
    Moving {
        /// The store.
        store: String,
        /// The partition; `None` if unspecified.
        partition: Option<i32>,
        /// Why it is unavailable.
        reason: String,
    },
    /// Another instance hosts the partition.
    #[error("store `{store}`, {} is not hosted by this instance; {}", partition_text(*partition), owner_text(owner.as_ref()))]
    NotHere {
        /// The store.
        store: String,
        /// The partition; `None` = all.
        partition: Option<i32>,
        /// The owner. `None` if it has no `application.server`, or if the group protocol does not report hosts.
        owner: Option<HostInfo>,
    },
    /// The local state has not reached the requested position, or may be staler than allowed.
    #[error("store `{store}`, partition {partition} is too stale on this instance: {reason}")]
    Behind {
        /// The store.
        store: String,
        /// The partition.
        partition: i32,
        /// The host with the newest state, if known.
        owner: Option<HostInfo>,
        /// How far behind the state is.
        reason: String,
    },
    /// A snapshot or row iterator was revoked because its task closed or moved, or it was held for a minute.
    #[error(
        "the snapshot of store `{store}` was revoked, because its task closed or it was held for too long; retry the \
         query"
    )]
    TakenBack {
        /// The store.
        store: String,
    },
    /// The instance is not running.
    #[error("this instance is {state}: {advice}")]
    NotRunning {
        /// Its state.
        state: String,
        /// The remedy.
        advice: &'static str,
    },
    /// The stream thread did not respond in time.
    #[error(
        "the stream thread did not respond within {waited_ms} ms and may be blocked in user code; retry, or query \
         committed state"
    )]
    Timeout {
        /// The time waited, in milliseconds.
        waited_ms: i64,
    },
    /// A key failed to serialize, or a row failed to deserialize.
    #[error("store `{store}`: {source}")]
    Unconvertible {
        /// The store.
        store: String,
        /// The serde's error.
        source: SerdeError,
    },
    /// The storage failed.
    #[error("cannot read store `{store}`: {source}")]
    State {
        /// The store.
        store: String,
        /// The underlying error.
        source: StateError,
    },
    /// The key is not in this instance, and the store's rows are not placed so that the other instances can be ruled out.
    #[error(
        "store `{store}` has no row for the key on this instance, but partitions {remote:?} on other instances may \
         have one, because the store is not known to be partitioned by its key. Query it with \
         `streams_http::StoresClient`, which searches all partitions, or specify the partition with `in_partition`. \
         For a processor's store, declare the partitioning with `partitioned_by` or `partitioned_by_key`"
    )]
    Unplaced {
        /// The store.
        store: String,
        /// The partitions that were not searched.
        remote: Vec<i32>,
    },
    /// One row was requested, and several partitions have one for the key.
    #[error(
        "store `{store}` has a row for the key in each of the partitions {partitions:?}; choose one with `in_partition`"
    )]
    Ambiguous {
        /// The store.
        store: String,
        /// The partitions with a row.
        partitions: Vec<i32>,
    },
    /// A request to another instance failed or returned an invalid response.
    #[error("request to {host} failed: {reason}")]
    Remote {
        /// The remote host.
        host: String,
        /// The cause.
        reason: String,
    },
}

/// What to do about a [`QueryError`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QueryDecision {
    /// Retry on this instance shortly.
    Retry,
    /// Query that instance.
    Ask(HostInfo),
    /// Retrying will not help. Fix the query or the application.
    GiveUp,
}

impl QueryError {
    /// Returns what the caller should do next.
    ///
    /// ```
    /// use streams_core::query::{QueryDecision, HostInfo, QueryError};
    /// let owner = HostInfo::new("node-2", 8080);
    /// let error = QueryError::NotHere { store: "bills".to_owned(), partition: Some(3), owner: Some(owner.clone()) };
    /// assert_eq!(error.decision(), QueryDecision::Ask(owner));
    /// ```
    #[must_use]
    pub fn decision(&self) -> QueryDecision {
        match self {
            Self::NotHere { owner: Some(owner), .. } | Self::Behind { owner: Some(owner), .. } => {
                QueryDecision::Ask(owner.clone())
            }
            // Without an assignment map, the task may still be assigned here.
            Self::NotHere { .. }
            | Self::Behind { .. }
            | Self::Moving { .. }
            | Self::TakenBack { .. }
            | Self::Remote { .. }
            | Self::Timeout { .. } => QueryDecision::Retry,
            Self::NoSuchStore { .. }
            | Self::OtherTypes { .. }
            | Self::Invalid { .. }
            | Self::Unplaced { .. }
            | Self::Ambiguous { .. }
            | Self::NotRunning { .. }
            | Self::Unconvertible { .. }
            | Self::State { .. } => QueryDecision::GiveUp,
        }
    }
}

fn partition_text(partition: Option<i32>) -> String {
    partition.map_or_else(
        || "a partition".to_owned(),
        |partition| format!("partition {partition}"),
    )
}

fn owner_text(owner: Option<&HostInfo>) -> String {
    match owner {
        Some(owner) => format!("query {owner}"),
        None => {
            "its owner is unknown. If that lasts after the group has assigned its tasks, set `application.server` on \
             every instance, and do not use the group protocol `consumer`"
                .to_owned()
        }
    }
}
