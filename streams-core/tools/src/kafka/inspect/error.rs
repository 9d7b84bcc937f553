//! Inspection errors.

use crate::kafka::errors::{ClientError, TxnError};
use crate::kafka::upgrade::UpgradeError;
use crate::membership::MembershipError;

/// An error in inspecting an application or its topics. Nothing was changed.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum InspectError {
    /// The group does not exist or has not read anything.
    #[error(
        "group `{0}` does not exist or has no committed offsets; check the application.id and the bootstrap servers"
    )]
    NoGroup(String),
    /// There is no such topic.
    #[error("topic {0} does not exist")]
    NoTopic(String),
    /// No coordinator has a transaction of this id.
    #[error("unknown transactional id {0}; run `streams txn list --all` to list the known ids")]
    NoTransaction(String),
    /// No open transaction blocks the partition.
    #[error("{0} has no open transaction to abort")]
    NothingOpen(String),
    /// The producer could not be fenced.
    #[error("failed to abort the transaction of {transactional_id}: {source}")]
    Fencing {
        /// The transactional id.
        transactional_id: String,
        /// The underlying error.
        source: TxnError,
    },
    /// The application's topology cannot be used.
    #[error("invalid topology: {0}")]
    Topology(String),
    /// The group coordinator or another broker rejected a request.
    #[error(transparent)]
    Group(#[from] MembershipError),
    /// A request about topics failed.
    #[error(transparent)]
    Topics(#[from] ClientError),
    /// The settings are wrong, or a topic cannot be read.
    #[error(transparent)]
    Reading(#[from] UpgradeError),
}
