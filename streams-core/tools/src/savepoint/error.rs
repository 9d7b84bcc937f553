//! The errors of savepoints.

use crate::BoxError;
use crate::codec::CodecError;
use crate::runtime::commit_check::Missing;

/// The reason why a savepoint cannot be created, read or restored.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SavepointError {
    /// A request to the storage has failed.
    #[error("cannot use the storage of the savepoints: {0}")]
    Storage(BoxError),
    /// A request to the brokers has failed.
    #[error(transparent)]
    Cluster(BoxError),
    /// The storage has no such savepoint.
    #[error("found no savepoint {0}; check the location and the application id with `streams savepoint list`")]
    NotFound(String),
    /// The savepoint is incomplete, or differs from its checksums.
    #[error("the savepoint {name} cannot be used: {reason}. Choose another with `streams savepoint list`")]
    #[non_exhaustive]
    Damaged {
        /// The savepoint.
        name: String,
        /// What is wrong with it.
        reason: String,
    },
    /// Something must be resolved first. Nothing was changed.
    #[error("{0}")]
    Refused(String),
    /// The application or its logs have changed during each attempt.
    #[error("found no consistent point to save: {0}. Try again, or stop all instances first")]
    NoCut(String),
    /// The restore has stopped partway.
    #[error("the restore did not finish; run it again before starting any instance. Cause: {0}")]
    Unfinished(Box<SavepointError>),
}

impl SavepointError {
    pub(crate) fn cluster(cause: impl Into<BoxError>) -> Self {
        SavepointError::Cluster(cause.into())
    }

    pub(super) fn damaged(name: &str, reason: impl ToString) -> Self {
        SavepointError::Damaged {
            name: name.to_owned(),
            reason: reason.to_string(),
        }
    }

    pub(super) fn unreadable(cause: CodecError) -> Self {
        SavepointError::Refused(cause.to_string())
    }

    pub(super) fn missing(cause: Missing) -> Self {
        match cause {
            Missing::Refused(_) | Missing::Unsupported(_) => SavepointError::cluster(cause),
            Missing::Deleted | Missing::Unavailable(_) => SavepointError::NoCut(format!("cannot read a log: {cause}")),
        }
    }
}
