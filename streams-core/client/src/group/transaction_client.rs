//! The requests with which transactions are checked: to partition leaders, and to a transaction coordinator.

use std::collections::{BTreeMap, BTreeSet};

use super::GroupTarget;
use super::broker::{Session, metadata_of};
use super::group_admin::by_topic;
use super::leader_sessions::LeaderSessions;
use super::leaders::Leaders;
use super::oneshot::{Failed, repeat};
use super::transaction::{coordinator_of, describe};
use crate::TopicPartition;
use crate::ffi::error::name;
use crate::membership::MembershipError;
use crate::membership::codec::empty_transaction::{
    AddOffsets, AddPartitions, EndTransaction, VERSION as EMPTY_TRANSACTION_VERSION,
};
use crate::membership::codec::list_offsets::{self, HighWatermarksRequest, LogEndsRequest};
use crate::membership::codec::probe::{LogSlice, ProbeRequest};
use crate::membership::codec::structs::TopicOf;
use crate::membership::codec::transactions::{self, ActiveProducer, DescribeProducersRequest, DescribedTransaction};
use crate::membership::codec::wire::WireError;
use crate::membership::codec::{Request, fetch};
use crate::runtime::commit_check::{Missing, Reach};

/// The bytes that are fetched per partition for [`Reach::Stable`] and [`Reach::All`].
const PARTITION_BYTES: [i32; 2] = [2 << 10, 256 << 10];
const OFFSET_OUT_OF_RANGE: i16 = 1;
const UNKNOWN_TOPIC: i16 = 3;
/// The error codes of a missing permission or an unsupported request.
const REFUSALS: [i16; 6] = [29, 30, 31, 35, 42, 53];

type Answers<T> = BTreeMap<TopicPartition, Result<T, Missing>>;

/// A client whose connections to the leaders stay open. Each request may take `request.timeout.ms`.
pub struct TransactionClient {
    brokers: LeaderSessions,
    /// The error codes of topics in the last metadata.
    topic_errors: BTreeMap<String, i16>,
}

fn missing(failed: Failed) -> Missing {
    match failed {
        Failed::Retry(cause) => Missing::Unavailable(cause),
        Failed::Fatal(
            error @ MembershipError::RequestUnknown {
                request: DescribeProducersRequest::API_KEY | transactions::DescribeTransactionsRequest::API_KEY,
                ..
            },
        ) => Missing::Unsupported(error.to_string()),
        Failed::Fatal(error @ MembershipError::RequestUnknown { .. }) => Missing::Refused(error.to_string()),
        Failed::Fatal(error) => Missing::Unavailable(error.to_string()),
    }
}

fn result_of(code: i16, subject: &dyn std::fmt::Display) -> Result<(), Missing> {
    match code {
        0 => Ok(()),
        _ if REFUSALS.contains(&code) => Err(Missing::Refused(name(code.into()))),
        _ => Err(Missing::Unavailable(format!("{subject}: {}", name(code.into())))),
    }
}

fn topics_of<P>(partitions: &[&TopicPartition], entry: impl Fn(&TopicPartition) -> P) -> Vec<TopicOf<P>> {
    let topics = by_topic(partitions, |at| (&*at.topic, entry(at))).into_iter();
    topics.map(|(name, partitions)| TopicOf { name, partitions }).collect()
}

fn numbers(partitions: &[&TopicPartition]) -> Vec<TopicOf<i32>> {
    topics_of(partitions, |at| at.partition)
}

#[allow(clippy::missing_errors_doc, reason = "`Missing` describes them")]
impl TransactionClient {
    /// Creates a client that connects on first use.
    #[must_use]
    pub fn new(target: GroupTarget) -> Self {
        TransactionClient {
            brokers: LeaderSessions::new(target),
            topic_errors: BTreeMap::new(),
        }
    }

    /// Returns the batch headers of each partition from its offset on. A partition whose batches cannot be parsed is refused.
    pub fn fetch(&mut self, from: &BTreeMap<TopicPartition, i64>, reach: Reach) -> Answers<LogSlice> {
        let [stable_bytes, all_bytes] = PARTITION_BYTES;
        let request = |partitions: &[&TopicPartition]| ProbeRequest {
            topics: topics_of(partitions, |at| (at.partition, from.get(at).copied().unwrap_or(0))),
            is_committed: reach == Reach::Stable,
            partition_bytes: if reach == Reach::Stable {
                stable_bytes
            } else {
                all_bytes
            },
        };
        let read = |(partition, slice): (i32, Result<LogSlice, WireError>)| match slice {
            Ok(slice) => (partition, slice.log.error_code, Ok(slice)),
            Err(error) => (
                partition,
                0,
                Err(Missing::Refused(format!("cannot parse a record batch: {error}"))),
            ),
        };
        let mut answers = self.ask(from.keys(), (usize::MAX, fetch::VERSIONS), request, read);
        // A batch above the limit is returned only as the first of a response.
        let is_cut_off = |(at, offset): &(&TopicPartition, &i64)| match answers.get(at) {
            Some(Ok(Ok(LogSlice { log, .. }))) if log.batches.is_empty() => match reach {
                Reach::Stable => **offset < log.last_stable_offset,
                Reach::All => **offset < log.high_watermark,
            },
            _ => false,
        };
        let again = Vec::from_iter(from.iter().filter(is_cut_off).map(|(at, _)| at));
        answers.extend(self.ask(again, (1, fetch::VERSIONS), request, read));
        answers.into_iter().map(|(at, answer)| (at, answer.flatten())).collect()
    }

    /// Returns the high watermark of each partition.
    pub fn ends(&mut self, partitions: &[TopicPartition]) -> Answers<i64> {
        let request = |led: &[&TopicPartition]| HighWatermarksRequest(LogEndsRequest { topics: numbers(led) });
        let read = |end: list_offsets::LogEnd| (end.partition, end.error_code, end.offset);
        self.ask(partitions, (usize::MAX, list_offsets::VERSIONS), request, read)
    }

    /// Returns the producers that each partition knows.
    pub fn producers(&mut self, partitions: &[TopicPartition]) -> Answers<Vec<ActiveProducer>> {
        let request = |partitions: &[&TopicPartition]| DescribeProducersRequest {
            topics: numbers(partitions),
        };
        let read = |found: transactions::PartitionProducers| (found.partition, found.error_code, found.producers);
        let versions = (transactions::VERSION, transactions::VERSION);
        self.ask(partitions, (usize::MAX, versions), request, read)
    }

    /// Returns the partitions of those topics that exist and may be described.
    pub fn partitions(&mut self, topics: &[&str]) -> Result<Vec<TopicPartition>, Missing> {
        let mut partitions = Vec::new();
        if !topics.is_empty() {
            self.learn(topics)?;
        }
        for topic in topics {
            let code = self.topic_errors.get(*topic).copied();
            if let Err(error @ Missing::Unavailable(_)) = code.map_or(Ok(()), |code| topic_result(code, topic)) {
                return Err(error);
            }
            let count = self.brokers.leaders.partitions(topic).unwrap_or(0);
            partitions.extend((0..count).map(|partition| TopicPartition::new(*topic, partition)));
        }
        Ok(partitions)
    }

    /// Returns what the coordinator knows about a transactional id.
    pub fn describe(&mut self, transactional_id: &str) -> Result<DescribedTransaction, Missing> {
        const ID_NOT_FOUND: i16 = 105;
        let mut coordinator = coordinator_of(&self.brokers.target, transactional_id).map_err(missing)?;
        match describe(&mut coordinator, transactional_id).map_err(missing)? {
            Some(found) if found.error_code != ID_NOT_FOUND => {
                result_of(found.error_code, &transactional_id).map(|()| found)
            }
            _ => Err(Missing::Deleted),
        }
    }

    /// Runs a transaction without records as that producer, over these partitions or, if there are none, the group's offsets.
    pub fn write_markers(
        &mut self,
        producer: &DescribedTransaction,
        partitions: &[TopicPartition],
        commits: bool,
    ) -> Result<(), Missing> {
        let (target, version) = (&self.brokers.target, EMPTY_TRANSACTION_VERSION);
        let call = |request: &dyn Fn(&mut Session) -> Result<i16, Failed>| {
            let attempt = || match request(&mut coordinator_of(target, &producer.transactional_id)?)? {
                0 => Ok(()),
                code => Err(Failed::Retry(name(code.into()))),
            };
            repeat(target, attempt).map_err(|error| Missing::Unavailable(error.to_string()))
        };
        call(&|coordinator| match partitions {
            [] => Ok((coordinator.request(&AddOffsets(producer, &target.group_id), version)?).error_code),
            _ => {
                let topics =
                    coordinator.request(&AddPartitions(producer, numbers(&Vec::from_iter(partitions))), version)?;
                let mut codes = topics
                    .iter()
                    .flat_map(|topic| &topic.partitions)
                    .map(|added| added.error_code);
                Ok(codes.find(|code| *code != 0).unwrap_or(0))
            }
        })?;
        call(&|coordinator| Ok((coordinator.request(&EndTransaction(producer, commits), version)?).error_code))
    }

    fn learn(&mut self, topics: &[&str]) -> Result<(), Missing> {
        let metadata = metadata_of(&self.brokers.target, topics, false).map_err(missing)?;
        self.brokers.leaders.learn(&metadata);
        for topic in metadata.topics {
            match topic.error_code {
                0 => self.topic_errors.remove(&topic.name),
                code => self.topic_errors.insert(topic.name, code),
            };
        }
        Ok(())
    }

    fn leader_of(&self, at: &TopicPartition) -> Result<&String, Missing> {
        let code = self.topic_errors.get(&*at.topic);
        code.map_or(Ok(()), |code| topic_result(*code, &at.topic))?;
        let leaders = &self.brokers.leaders;
        match leaders.of(at) {
            Some(leader) => Ok(leader),
            None if leaders.partitions(&at.topic).is_some_and(|count| count <= at.partition) => Err(Missing::Deleted),
            None => Err(Missing::Unavailable(format!("{at} currently has no leader"))),
        }
    }

    /// Sends each leader requests for at most `per_request` of its partitions, all before the first response is read. `read` splits
    /// an entry of a response into the partition's number, its error code and the answer.
    fn ask<'p, R: Request<Response = Vec<TopicOf<P>>>, P, T>(
        &mut self,
        partitions: impl IntoIterator<Item = &'p TopicPartition>,
        (per_request, versions): (usize, (i16, i16)),
        request: impl Fn(&[&TopicPartition]) -> R,
        read: impl Fn(P) -> (i32, i16, T),
    ) -> Answers<T> {
        let partitions = Vec::from_iter(partitions);
        let unknown = partitions.iter().filter(|at| self.leader_of(at).is_err());
        let unknown = Vec::from_iter(BTreeSet::from_iter(unknown.map(|at| &*at.topic)));
        let learned = if unknown.is_empty() {
            Ok(())
        } else {
            self.learn(&unknown)
        };
        let (mut answers, mut by_leader) = (Answers::new(), BTreeMap::<String, Vec<_>>::new());
        for at in partitions {
            match learned.clone().and_then(|()| self.leader_of(at)) {
                Ok(leader) => by_leader.entry(leader.clone()).or_default().push(at),
                Err(missing) => drop(answers.insert(at.clone(), Err(missing))),
            }
        }
        let mut pending = Vec::new();
        for (leader, led) in by_leader {
            let sent = self.brokers.take(&leader).and_then(|mut session| {
                let sent = led
                    .chunks(per_request)
                    .map(|some| session.send(&request(some), versions));
                let versions = sent.collect::<Result<Vec<i16>, _>>()?;
                Ok((session, versions))
            });
            pending.push((leader, led, sent));
        }
        for (leader, led, sent) in pending {
            let received = sent.and_then(|(mut session, versions)| {
                for version in versions {
                    for topic in session.receive::<R>(version)? {
                        for (partition, code, answer) in topic.partitions.into_iter().map(&read) {
                            let at = TopicPartition::new(&*topic.name, partition);
                            let result = match code {
                                OFFSET_OUT_OF_RANGE => Err(Missing::Deleted),
                                code => result_of(code, &at),
                            };
                            answers.insert(at, result.map(|()| answer));
                        }
                    }
                }
                self.brokers.sessions.insert(leader.clone(), session);
                Ok(())
            });
            let throttled = || Missing::Unavailable(format!("{leader} throttles this client"));
            let cause = received.map_or_else(missing, |()| throttled());
            for at in led {
                answers.entry(at.clone()).or_insert_with(|| Err(cause.clone()));
            }
        }
        if (answers.values()).any(|answer| matches!(answer, Err(Missing::Unavailable(_)))) {
            self.brokers.leaders = Leaders::default();
        }
        answers
    }
}

fn topic_result(code: i16, topic: &str) -> Result<(), Missing> {
    const INVALID_TOPIC: i16 = 17;
    match code {
        UNKNOWN_TOPIC | INVALID_TOPIC => Err(Missing::Deleted),
        code => result_of(code, &topic),
    }
}
