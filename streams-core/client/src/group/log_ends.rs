//! Lists the ends of partitions with one request per leader, over connections that stay open.
//!
//! Each request also asks for the partition after a topic's last one. A broker returns `UNKNOWN_TOPIC_OR_PARTITION` only if that
//! partition is not in its metadata (`ReplicaManager.getPartitionOrError`), so the response also confirms the partition counts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_core_group::__private::HighWatermarksRequest;

use super::GroupTarget;
use super::broker::{Session, metadata_of};
use super::coordinator::address;
use super::oneshot::Failed;
use crate::TopicPartition;
use crate::ffi::error::name;
use crate::membership::MembershipError;
use crate::membership::codec::Request;
use crate::membership::codec::list_offsets::{LogEnd, LogEndsRequest, VERSIONS};
use crate::membership::codec::metadata::{self, Metadata, MetadataRequest};
use crate::membership::codec::structs::TopicOf;

const UNKNOWN_TOPIC_OR_PARTITION: i16 = 3;
/// The error codes of a partition whose leader is moving or recovering.
const LEADER_CHANGES: [i16; 9] = [3, 5, 6, 7, 9, 56, 74, 75, 78];

type Ends = BTreeMap<TopicPartition, i64>;

/// The reason why log end offsets are unknown.
#[derive(Clone, Debug, thiserror::Error)]
#[error("listing the end offsets: {cause}")]
#[doc(hidden)]
pub struct LogEndsError {
    /// Whether the brokers do not support or allow the request.
    pub is_refused: bool,
    cause: String,
}

/// A reader of log end offsets. Unlike high watermarks, they include the records that wait for replication.
#[doc(hidden)]
pub struct LogEnds(EndsReader);

impl LogEnds {
    /// Creates a reader that connects on first use.
    pub fn new(target: GroupTarget) -> Self {
        LogEnds(EndsReader::new(target))
    }

    /// Raises each of `ends` to its partition's log end offset. Each request may take `request.timeout.ms`.
    ///
    /// # Errors
    /// Fails if a second attempt, with the current leaders, fails too.
    pub fn raise(&mut self, ends: &mut BTreeMap<TopicPartition, i64>) -> Result<(), LogEndsError> {
        for (at, listed) in self.0.log_ends(&Vec::from_iter(ends.keys().cloned()))? {
            ends.entry(at).and_modify(|end| *end = listed.max(*end));
        }
        Ok(())
    }
}

/// A reader of end offsets and partition counts. A listing fails if a second attempt, with the current leaders, fails too.
pub struct EndsReader {
    target: GroupTarget,
    /// The address of each partition's leader.
    leaders: BTreeMap<TopicPartition, String>,
    counts: BTreeMap<Arc<str>, i32>,
    sessions: BTreeMap<String, Session>,
}

impl EndsReader {
    /// Creates a reader that connects on first use.
    pub fn new(target: GroupTarget) -> Self {
        EndsReader {
            target,
            leaders: BTreeMap::new(),
            counts: BTreeMap::new(),
            sessions: BTreeMap::new(),
        }
    }

    /// Returns the high watermarks.
    pub fn high_watermarks(&mut self, partitions: &[TopicPartition]) -> Result<Ends, LogEndsError> {
        self.list(partitions, HighWatermarksRequest)
    }

    /// Returns the log end offsets.
    pub fn log_ends(&mut self, partitions: &[TopicPartition]) -> Result<Ends, LogEndsError> {
        self.list(partitions, |request| request)
    }

    /// Returns the partition count of a topic of the last listing, as the leaders knew it then.
    pub fn partitions(&self, topic: &str) -> Option<i32> {
        self.counts.get(topic).copied()
    }

    fn list<R: Request<Response = Vec<TopicOf<LogEnd>>>>(
        &mut self,
        partitions: &[TopicPartition],
        request: fn(LogEndsRequest) -> R,
    ) -> Result<Ends, LogEndsError> {
        let mut attempt = || {
            let ends = self.attempt(partitions, request);
            // Responses may still be pending on the connections.
            ends.inspect_err(|_| *self = Self::new(self.target.clone()))
        };
        attempt().or_else(|_| attempt()).map_err(|failed| {
            let (is_refused, cause) = match failed {
                Failed::Retry(cause) => (false, cause),
                Failed::Fatal(error) => (true, error.to_string()),
            };
            LogEndsError { is_refused, cause }
        })
    }

    fn attempt<R: Request<Response = Vec<TopicOf<LogEnd>>>>(
        &mut self,
        partitions: &[TopicPartition],
        request: fn(LogEndsRequest) -> R,
    ) -> Result<Ends, Failed> {
        let topics = BTreeSet::from_iter(partitions.iter().map(|at| &*at.topic));
        if !partitions.iter().all(|at| self.leaders.contains_key(at)) {
            self.learn(&metadata_of(&self.target, &Vec::from_iter(topics.clone()), false)?);
        }
        // The first partition that does not exist, by topic.
        let next = BTreeMap::from_iter(topics.iter().map(|topic| (*topic, self.partitions(topic).unwrap_or(0))));
        let mut by_leader = BTreeMap::<String, Vec<&TopicPartition>>::new();
        for at in partitions {
            let leader = self.leaders.get(at);
            let leader = leader.ok_or_else(|| Failed::Retry(format!("{at} currently has no leader")))?;
            by_leader.entry(leader.clone()).or_default().push(at);
        }
        // All requests are sent first, so that they take one round trip together.
        let mut pending = Vec::new();
        for (leader, led) in by_leader {
            // Drop the connection if its SASL session is about to expire.
            let usable =
                (self.sessions.remove(&leader)).filter(|session| session.connection.renewal_due_ms() != Some(0));
            let mut session = usable.map_or_else(|| Session::to(&leader, &self.target), Ok)?;
            let version = session.send(&request(request_for(&led, &next)), VERSIONS)?;
            pending.push((leader, led, session, version));
        }
        let mut ends = Ends::new();
        for (leader, led, mut session, version) in pending {
            let (response, mut listed) = (session.receive::<R>(version)?, BTreeMap::new());
            for topic in &response {
                listed.extend(topic.partitions.iter().map(|end| ((&*topic.name, end.partition), end)));
            }
            for at in led {
                ends.insert(
                    at.clone(),
                    self.offset_of(at, listed.get(&(&*at.topic, at.partition)).copied())?,
                );
            }
            let is_absent = |(topic, partition): (&&str, &i32)| {
                let end = listed.get(&(*topic, *partition));
                end.is_some_and(|end| end.error_code == UNKNOWN_TOPIC_OR_PARTITION)
            };
            if !next.iter().all(is_absent) {
                let request = MetadataRequest {
                    topics: topics.iter().map(|topic| (*topic).to_owned()).collect(),
                    operations: false,
                };
                self.learn(&session.request_in(&request, metadata::VERSIONS)?);
            }
            self.sessions.insert(leader, session);
        }
        Ok(ends)
    }

    fn offset_of(&self, at: &TopicPartition, end: Option<&LogEnd>) -> Result<i64, Failed> {
        let end = end.ok_or_else(|| Failed::Retry(format!("the response does not include {at}")))?;
        let cause = || format!("{at}: {}", name(end.error_code.into()));
        match end.error_code {
            0 if end.offset >= 0 => Ok(end.offset),
            0 => Err(Failed::Retry(format!("the response has no offset of {at}"))),
            code if LEADER_CHANGES.contains(&code) => Err(Failed::Retry(cause())),
            code => Err(Failed::Fatal(MembershipError::Unexpected {
                group: self.target.group_id.clone(),
                code,
                broker_message: cause(),
            })),
        }
    }

    fn learn(&mut self, metadata: &Metadata) {
        for topic in &metadata.topics {
            let name = Arc::<str>::from(&*topic.name);
            // Another broker may already know more partitions.
            let count = self.counts.entry(Arc::clone(&name)).or_default();
            for partition in &topic.partitions {
                *count = partition.partition.saturating_add(1).max(*count);
                let leader = metadata.brokers.iter().find(|broker| broker.id == partition.leader);
                let at = TopicPartition::new(Arc::clone(&name), partition.partition);
                (self.leaders).extend(leader.map(|broker| (at, address(&broker.host, broker.port))));
            }
        }
    }
}

/// Returns the request for a leader's partitions, and for the partition `next` of every topic.
fn request_for(partitions: &[&TopicPartition], next: &BTreeMap<&str, i32>) -> LogEndsRequest {
    let topics = next.iter().map(|(topic, next)| {
        let of_topic = partitions.iter().filter(|at| *at.topic == **topic);
        TopicOf {
            name: (*topic).to_owned(),
            partitions: of_topic.map(|at| at.partition).chain([*next]).collect(),
        }
    });
    LogEndsRequest {
        topics: topics.collect(),
    }
}
