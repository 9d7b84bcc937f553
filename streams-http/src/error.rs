//! What goes wrong between instances, and with the server itself.

use std::net::SocketAddr;

use streams_core::BoxError;
use streams_core::query::QueryDecision;

/// Why a server does not run.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ServerError {
    /// The address can't be had.
    #[error("the server can't listen on {address}: {source}; choose another port, or end who has it")]
    Listen {
        /// The address.
        address: SocketAddr,
        /// What the system said.
        source: std::io::Error,
    },
    /// Certificates or keys can't be used.
    #[error("TLS can't be set up with {what}: {source}")]
    Tls {
        /// Which file.
        what: String,
        /// What is wrong with it.
        source: BoxError,
    },
    /// A process has one recorder of metrics.
    #[error("this process has a metrics recorder already: install one only, and give clones of it to whoever needs it")]
    Recorder,
    /// No thread for it.
    #[error("the server's thread can't be started: {0}")]
    Thread(std::io::Error),
}

/// Why the client has no answer.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{message}")]
#[non_exhaustive]
pub struct AskError {
    /// What happened, and where.
    pub message: String,
    /// What to do. [`QueryDecision::Retry`]: the client did so until its time was over.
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
