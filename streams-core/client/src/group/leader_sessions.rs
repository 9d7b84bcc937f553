//! Connections to partition leaders that stay open between requests.

use std::collections::{BTreeMap, BTreeSet};

use super::GroupTarget;
use super::broker::Session;
use super::leaders::Leaders;
use super::oneshot::Failed;
use crate::membership::codec::metadata::{self, MetadataRequest};

pub(super) struct LeaderSessions {
    pub(super) target: GroupTarget,
    pub(super) leaders: Leaders,
    /// The idle connections, by the broker's address.
    pub(super) sessions: BTreeMap<String, Session>,
}

impl LeaderSessions {
    pub(super) fn new(target: GroupTarget) -> Self {
        LeaderSessions {
            target,
            leaders: Leaders::default(),
            sessions: BTreeMap::new(),
        }
    }

    /// Takes the connection to a broker, or opens one if there is none or its SASL session is about to expire.
    pub(super) fn take(&mut self, broker: &str) -> Result<Session, Failed> {
        let usable = (self.sessions.remove(broker)).filter(|session| session.connection.renewal_due_ms() != Some(0));
        Ok(usable.map_or_else(|| Session::to(broker, &self.target), Ok)?)
    }

    pub(super) fn ask_for_leaders(&mut self, broker: String, topics: &BTreeSet<&str>) -> Result<(), Failed> {
        let request = MetadataRequest {
            topics: topics.iter().map(|topic| (*topic).to_owned()).collect(),
            operations: false,
        };
        let mut session = self.take(&broker)?;
        self.leaders.learn(&session.request_in(&request, metadata::VERSIONS)?);
        self.sessions.insert(broker, session);
        Ok(())
    }
}
