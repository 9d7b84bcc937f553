//! Lists the leaders' log end offsets, over connections that stay open.

use std::collections::{BTreeMap, BTreeSet};

use super::GroupTarget;
use super::broker::{Session, metadata_of};
use super::coordinator::address;
use super::oneshot::Failed;
use crate::TopicPartition;
use crate::ffi::error::name;
use crate::membership::codec::list_offsets::{LogEndsRequest, VERSIONS};
use crate::membership::codec::structs::TopicOf;

/// The error codes of a partition whose leader is moving or recovering.
const LEADER_CHANGES: [i16; 9] = [3, 5, 6, 7, 9, 56, 74, 75, 78];

/// The reason why log end offsets are unknown.
#[derive(Clone, Debug, thiserror::Error)]
#[error("listing the log end offsets: {cause}")]
#[doc(hidden)]
pub struct LogEndsError {
    /// Whether the brokers do not support or allow the request.
    pub is_refused: bool,
    cause: String,
}

/// A reader of log end offsets. Unlike high watermarks, they include the records that wait for replication.
#[doc(hidden)]
pub struct LogEnds {
    target: GroupTarget,
    /// The address of each partition's leader.
    leaders: BTreeMap<TopicPartition, String>,
    sessions: BTreeMap<String, Session>,
}

impl LogEnds {
    /// Creates a reader that connects on first use.
    pub fn new(target: GroupTarget) -> Self {
        LogEnds {
            target,
            leaders: BTreeMap::new(),
            sessions: BTreeMap::new(),
        }
    }

    /// Raises each of `ends` to its partition's log end offset. Each request may take `request.timeout.ms`.
    ///
    /// # Errors
    /// Fails if a second attempt, with the current leaders, fails too.
    pub fn raise(&mut self, ends: &mut BTreeMap<TopicPartition, i64>) -> Result<(), LogEndsError> {
        let mut attempt = || self.request_ends(ends).inspect_err(|_| self.leaders.clear());
        attempt().or_else(|_| attempt()).map_err(|failed| {
            let (is_refused, cause) = match failed {
                Failed::Retry(cause) => (false, cause),
                Failed::Fatal(error) => (true, error.to_string()),
            };
            LogEndsError { is_refused, cause }
        })
    }

    fn request_ends(&mut self, ends: &mut BTreeMap<TopicPartition, i64>) -> Result<(), Failed> {
        if !ends.keys().all(|at| self.leaders.contains_key(at)) {
            self.find_leaders(ends.keys().map(|at| &*at.topic).collect())?;
        }
        let mut by_leader = BTreeMap::<String, Vec<TopicPartition>>::new();
        for at in ends.keys() {
            let leader = self.leaders.get(at);
            let leader = leader.ok_or_else(|| Failed::Retry(format!("{at} currently has no leader")))?;
            by_leader.entry(leader.clone()).or_default().push(at.clone());
        }
        for (leader, partitions) in by_leader {
            // Drop the connection if its SASL session is about to expire.
            let usable =
                (self.sessions.remove(&leader)).filter(|session| session.connection.renewal_due_ms() != Some(0));
            let mut session = usable.map_or_else(|| Session::to(&leader, &self.target), Ok)?;
            let topics = session.request_in(&request_for(&partitions), VERSIONS)?;
            self.sessions.insert(leader, session);
            for (at, end) in ends.iter_mut().filter(|(at, _)| partitions.binary_search(at).is_ok()) {
                let topic = topics.iter().find(|topic| *topic.name == *at.topic);
                let found = topic.and_then(|topic| topic.partitions.iter().find(|end| end.partition == at.partition));
                let found = found.ok_or_else(|| Failed::Retry(format!("the response does not include {at}")))?;
                let cause = || format!("{at}: {}", name(found.error_code.into()));
                match found.error_code {
                    0 => *end = found.offset.max(*end),
                    code if LEADER_CHANGES.contains(&code) => return Err(Failed::Retry(cause())),
                    code => {
                        return Err(Failed::Fatal(crate::membership::MembershipError::Unexpected {
                            group: self.target.group_id.clone(),
                            code,
                            broker_message: cause(),
                        }));
                    }
                }
            }
        }
        Ok(())
    }

    fn find_leaders(&mut self, topics: BTreeSet<&str>) -> Result<(), Failed> {
        let metadata = metadata_of(&self.target, &Vec::from_iter(topics), false)?;
        for topic in &metadata.topics {
            for partition in &topic.partitions {
                let leader = metadata.brokers.iter().find(|broker| broker.id == partition.leader);
                let at = TopicPartition::new(&*topic.name, partition.partition);
                (self.leaders).extend(leader.map(|broker| (at, address(&broker.host, broker.port))));
            }
        }
        let leaders = BTreeSet::from_iter(self.leaders.values());
        self.sessions.retain(|server, _| leaders.contains(server));
        Ok(())
    }
}

/// Returns the request for sorted partitions.
fn request_for(partitions: &[TopicPartition]) -> LogEndsRequest {
    let topics = partitions.chunk_by(|a, b| a.topic == b.topic).filter_map(|of_topic| {
        Some(TopicOf {
            name: of_topic.first()?.topic.to_string(),
            partitions: of_topic.iter().map(|at| at.partition).collect(),
        })
    });
    LogEndsRequest {
        topics: topics.collect(),
    }
}
