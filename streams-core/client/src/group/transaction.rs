//! Polls one transactional id over a connection to its coordinator.

use super::GroupTarget;
use super::broker::Session;
use super::coordinator::address;
use super::oneshot::Failed;
use crate::membership::codec::coordinator::{self, FindTransactionCoordinatorRequest};
use crate::membership::codec::transactions::{self, DescribeTransactionsRequest, DescribedTransaction};

/// A watcher of one transactional id. It needs only the producer's permission, because Write implies Describe.
pub struct TransactionWatch {
    target: GroupTarget,
    transactional_id: String,
    session: Option<Session>,
}

impl TransactionWatch {
    /// Creates a watcher that connects on first use.
    pub fn new(target: GroupTarget, transactional_id: String) -> Self {
        TransactionWatch {
            target,
            transactional_id,
            session: None,
        }
    }

    /// Returns whether the coordinator is still writing a commit's markers. Each request may take `request.timeout.ms`.
    ///
    /// # Errors
    /// Fails if the state is unknown. Brokers before Kafka 3.0 do not support the request. The next call rediscovers
    /// the coordinator.
    pub fn is_committing(&mut self) -> Result<bool, String> {
        let described = self.request_description().map_err(|failed| match failed {
            Failed::Retry(cause) => cause,
            Failed::Fatal(error) => error.to_string(),
        });
        Ok(described?.state == "PrepareCommit")
    }

    /// Returns when the open transaction began by the coordinator's clock, in milliseconds since the Unix epoch, if that is known.
    pub fn start_time_ms(&mut self) -> Option<i64> {
        let open = self
            .request_description()
            .ok()
            .filter(|described| described.state == "Ongoing");
        open.map(|described| described.start_time_ms)
    }

    fn request_description(&mut self) -> Result<DescribedTransaction, Failed> {
        // Drop the connection if its SASL session is about to expire.
        let usable = self
            .session
            .take()
            .filter(|session| session.connection.renewal_due_ms() != Some(0));
        let mut session = usable.map_or_else(|| coordinator_of(&self.target, &self.transactional_id), Ok)?;
        match describe(&mut session, &self.transactional_id)? {
            Some(told) if told.error_code == 0 => {
                self.session = Some(session);
                Ok(told)
            }
            told => Err(Failed::Retry(format!(
                "unexpected response from the transaction coordinator: {told:?}"
            ))),
        }
    }
}

/// Returns what its coordinator knows about a transactional id.
pub(super) fn describe(coordinator: &mut Session, id: &str) -> Result<Option<DescribedTransaction>, Failed> {
    let transactional_ids = vec![id.to_owned()];
    let request = DescribeTransactionsRequest { transactional_ids };
    Ok(coordinator.request(&request, transactions::VERSION)?.pop())
}

/// Connects to the coordinator of a transactional id.
pub(super) fn coordinator_of(target: &GroupTarget, transactional_id: &str) -> Result<Session, Failed> {
    let request = FindTransactionCoordinatorRequest {
        transactional_id: transactional_id.to_owned(),
    };
    match Session::any(target)?
        .request_in(&request, coordinator::VERSIONS)?
        .first()
    {
        Some(found) if found.error_code == 0 => Ok(Session::to(&address(&found.host, found.port), target)?),
        found => Err(Failed::Retry(format!(
            "no transaction coordinator is available: {found:?}"
        ))),
    }
}
