//! Server and client errors.

use std::net::SocketAddr;

use streams_core::BoxError;
use streams_core::query::QueryDecision;

/// An error while starting a server.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ServerError {
    /// Binding the address failed.
    #[error("cannot listen on {address}: {source}; choose another port, or stop the process that uses it")]
    Listen {
        /// The address.
        address: SocketAddr,
        /// The I/O error.
        source: std::io::Error,
    },
    /// A certificate or key is unusable.
    #[error("cannot set up TLS with {what}: {source}")]
    Tls {
        /// The file.
        what: String,
        /// The cause.
        source: BoxError,
    },
    /// The process already has a metrics recorder.
    #[error("a metrics recorder is already installed in this process; install only one and share clones of it")]
    Recorder,
    /// Spawning the server thread failed.
    #[error("failed to start the server thread: {0}")]
    Thread(std::io::Error),
}

/// The error of a failed query.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{message}")]
#[non_exhaustive]
pub struct AskError {
    /// A description of the failure and its location.
    pub message: String,
    /// The recommended action. [`QueryDecision::Retry`] means that the client retried until it timed out.
    pub decision: QueryDecision,
}

impl AskError {
    pub(crate) fn retry(message: impl Into<String>) -> Self {
        AskError {
            message: message.into(),
            decision: QueryDecision::Retry,
        }
    }
}

impl From<streams_core::query::QueryError> for AskError {
    fn from(error: streams_core::query::QueryError) -> Self {
        AskError {
            message: error.to_string(),
            decision: error.decision(),
        }
    }
}
