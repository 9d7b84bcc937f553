//! The requests that the brokers refuse, or whose responses cannot be parsed. What they would show stays unknown.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::logs::{Missing, Reach, TransactionLogs, fetch_one};
use crate::TopicPartition;

/// A request of the checks.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Request {
    /// The batches of a topic.
    Fetch(Arc<str>),
    /// The manifests in this topic.
    Manifests(Arc<str>),
    /// The open transactions of a topic.
    Producers(Arc<str>),
    /// The state of this transactional id.
    Describe(String),
}

/// Each refused request, with the reason.
#[derive(Clone, Debug, Default)]
pub(super) struct Refusals(BTreeMap<Request, Missing>);

impl Refusals {
    /// Records a failed request if it was refused.
    pub(super) fn note(&mut self, request: Request, missing: &Missing) {
        if matches!(missing, Missing::Refused(_) | Missing::Unsupported(_)) {
            self.0.insert(request, missing.clone());
        }
    }

    pub(super) fn contains(&self, request: &Request) -> bool {
        self.0.contains_key(request)
    }

    pub(super) fn remove(&mut self, request: &Request) {
        self.0.remove(request);
    }

    pub(super) fn extend(&mut self, other: &Refusals) {
        self.0.extend(other.0.clone());
    }

    /// Repeats each request. Removes and returns those that are no longer refused.
    pub(super) fn retry(&mut self, logs: &mut dyn TransactionLogs) -> Vec<Request> {
        let first_partition = |topic: &Arc<str>| TopicPartition::new(Arc::clone(topic), 0);
        let mut lifted = Vec::new();
        for request in self.0.keys() {
            let failure = match request {
                Request::Fetch(topic) | Request::Manifests(topic) => {
                    let at = first_partition(topic);
                    let end = logs.end_of(&at);
                    end.and_then(|end| fetch_one(logs, &at, end, Reach::All)).err()
                }
                Request::Producers(topic) => {
                    let mut answers = logs.producers(&[first_partition(topic)]).into_values();
                    answers.find_map(Result::err)
                }
                Request::Describe(transactional_id) => logs.describe(transactional_id).err(),
            };
            if matches!(failure, None | Some(Missing::Deleted)) {
                lifted.push(request.clone());
            }
        }
        self.0.retain(|request, _| !lifted.contains(request));
        lifted
    }

    /// Returns the affected topics, each with the reason. An unsupported request is left out, because no operator can fix it.
    pub(super) fn by_topic(&self) -> BTreeMap<String, String> {
        let mut topics = BTreeMap::new();
        for (request, missing) in &self.0 {
            let Missing::Refused(cause) = missing else { continue };
            let topic = match request {
                Request::Fetch(topic) | Request::Manifests(topic) | Request::Producers(topic) => &**topic,
                Request::Describe(_) => "lost markers in all topics",
            };
            topics.insert(topic.to_owned(), cause.clone());
        }
        topics
    }
}
