//! Lists the ends of partitions with one request per leader, over connections that stay open.
//!
//! Each request also asks for the partition after a topic's last one. A broker returns `UNKNOWN_TOPIC_OR_PARTITION` only if that
//! partition is not in its metadata (`ReplicaManager.getPartitionOrError`), so the response also confirms the partition counts.
//!
//! A leader that has lost the controller keeps answering with its old ends after it was replaced. Its partitions would look
//! idle, so the reader also asks the brokers in turn for the leaders.

use std::collections::{BTreeMap, BTreeSet};

use super::GroupTarget;
use super::broker::metadata_of;
use super::leader_sessions::LeaderSessions;
use super::oneshot::Failed;
use crate::TopicPartition;
use crate::deadline::Deadline;
use crate::ffi::error::name;
use crate::membership::MembershipError;
use crate::membership::codec::Request;
use crate::membership::codec::list_offsets::{HighWatermarksRequest, LogEnd, LogEndsRequest, VERSIONS};
use crate::membership::codec::structs::TopicOf;

/// The interval between two requests for the leaders, in milliseconds.
const LEADER_CHECK_MS: u64 = 1_000;
const UNKNOWN_TOPIC_OR_PARTITION: i16 = 3;
/// The error codes of a partition whose leader is moving or recovering.
const LEADER_CHANGES: [i16; 9] = [3, 5, 6, 7, 9, 56, 74, 75, 78];

type Ends = BTreeMap<TopicPartition, i64>;

/// The reason why log end offsets are unknown.
#[derive(Clone, Debug, thiserror::Error)]
#[error("listing the end offsets: {cause}")]
pub struct LogEndsError {
    /// Whether the brokers do not support or allow the request.
    pub is_refused: bool,
    cause: String,
}

/// A reader of log end offsets. Unlike high watermarks, they include the records that wait for replication.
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
    brokers: LeaderSessions,
    leader_check: Deadline,
}

impl EndsReader {
    /// Creates a reader that connects on first use.
    pub fn new(target: GroupTarget) -> Self {
        EndsReader {
            brokers: LeaderSessions::new(target),
            leader_check: Deadline::after_ms(LEADER_CHECK_MS),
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
        self.brokers.leaders.partitions(topic)
    }

    fn list<R: Request<Response = Vec<TopicOf<LogEnd>>>>(
        &mut self,
        partitions: &[TopicPartition],
        request: fn(LogEndsRequest) -> R,
    ) -> Result<Ends, LogEndsError> {
        let mut attempt = || {
            let ends = self.attempt(partitions, request);
            // Responses may still be pending on the connections.
            ends.inspect_err(|_| *self = Self::new(self.brokers.target.clone()))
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
        if partitions.iter().any(|at| self.brokers.leaders.of(at).is_none()) {
            (self.brokers.leaders).learn(&metadata_of(
                &self.brokers.target,
                &Vec::from_iter(topics.clone()),
                false,
            )?);
        } else if self.leader_check.has_passed()
            && let Some(broker) = self
                .brokers
                .leaders
                .next_to_ask(|broker| self.brokers.sessions.contains_key(broker))
        {
            self.brokers.ask_for_leaders(broker, &topics)?;
            self.leader_check = Deadline::after_ms(LEADER_CHECK_MS);
        }
        // The first partition that does not exist, by topic.
        let next = BTreeMap::from_iter(topics.iter().map(|topic| (*topic, self.partitions(topic).unwrap_or(0))));
        let mut by_leader = BTreeMap::<String, Vec<&TopicPartition>>::new();
        for at in partitions {
            let leader = self.brokers.leaders.of(at);
            let leader = leader.ok_or_else(|| Failed::Retry(format!("{at} currently has no leader")))?;
            by_leader.entry(leader.clone()).or_default().push(at);
        }
        // All requests are sent first, so that they take one round trip together.
        let mut pending = Vec::new();
        for (leader, led) in by_leader {
            let mut session = self.brokers.take(&leader)?;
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
            self.brokers.sessions.insert(leader.clone(), session);
            if !next.iter().all(is_absent) {
                self.brokers.ask_for_leaders(leader, &topics)?;
            }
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
                group: self.brokers.target.group_id.clone(),
                code,
                broker_message: cause(),
            })),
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
