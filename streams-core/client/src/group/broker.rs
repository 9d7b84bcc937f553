//! Requests to individual brokers that librdkafka lacks: transactions, producers and batch headers.

use super::GroupTarget;
use super::connection::Connection;
use super::coordinator::{address, connect};
use super::group_admin::refused_topic;
use super::known_brokers::with_any_broker;
use super::oneshot::{Failed, repeat};
use super::session::SessionError;
use crate::TopicPartition;
use crate::deadline::Deadline;
use crate::membership::MembershipError;
use crate::membership::codec::Request;
use crate::membership::codec::api_versions::ApiVersionsResponse;
use crate::membership::codec::classic::{ClassicHeartbeatRequest, HEARTBEAT_VERSION};
use crate::membership::codec::fetch::{self, BatchHead, FetchRequest};
use crate::membership::codec::metadata::{self, Broker, Metadata, MetadataRequest};
use crate::membership::codec::requirements::Requirement;
use crate::membership::codec::structs::TopicOf;
use crate::membership::codec::transactions::{
    self, ActiveProducer, DescribeProducersRequest, DescribeTransactionsRequest, DescribedTransaction,
    ListTransactionsRequest, ListedTransaction, WriteProbeRequest, WriteTxnMarkersRequest,
};

/// The number of bytes per fetch when reading batch headers.
const FETCH_BYTES: i32 = 4 << 20;

const UNKNOWN_TOPIC: i16 = 3;
const INVALID_TOPIC: i16 = 17;
const TOPIC_AUTHORIZATION_FAILED: i16 = 29;
const GROUP_AUTHORIZATION_FAILED: i16 = 30;
const CLUSTER_AUTHORIZATION_FAILED: i16 = 31;
const TRANSACTIONAL_ID_AUTHORIZATION_FAILED: i16 = 53;

/// A connection to one broker.
pub(super) struct Session {
    pub(super) connection: Connection,
    offers: ApiVersionsResponse,
    target: GroupTarget,
}

impl Session {
    /// Connects to the first broker that responds.
    pub(super) fn any(target: &GroupTarget) -> Result<Self, SessionError> {
        with_any_broker(target, |connection, offers| Ok(Self::new(connection, offers, target)))
    }

    pub(super) fn to(server: &str, target: &GroupTarget) -> Result<Self, SessionError> {
        connect(server, target).map(|(connection, offers)| Self::new(connection, offers, target))
    }

    fn new(connection: Connection, offers: ApiVersionsResponse, target: &GroupTarget) -> Self {
        let target = target.clone();
        Session {
            connection,
            offers,
            target,
        }
    }

    pub(super) fn request<R: Request>(&mut self, request: &R, version: i16) -> Result<R::Response, Failed> {
        self.request_in(request, (version, version))
    }

    /// Sends a request in the highest version of the range that the broker supports.
    pub(super) fn request_in<R: Request>(&mut self, request: &R, versions: (i16, i16)) -> Result<R::Response, Failed> {
        let version = self.send(request, versions)?;
        self.receive::<R>(version)
    }

    /// Like [`request_in`](Self::request_in), without waiting. Returns the version to pass to [`receive`](Self::receive).
    pub(super) fn send<R: Request>(&mut self, request: &R, (lowest, highest): (i16, i16)) -> Result<i16, Failed> {
        let Some(version) = self
            .offers
            .highest(R::API_KEY, highest)
            .filter(|version| *version >= lowest)
        else {
            return Err(Failed::Fatal(MembershipError::RequestUnknown {
                server: self.connection.server().to_owned(),
                request: R::API_KEY,
                version: lowest,
            }));
        };
        let sent = self.connection.send(request, version);
        sent.map_err(|error| SessionError::of(error, &self.target))?;
        Ok(version)
    }

    pub(super) fn receive<R: Request>(&mut self, version: i16) -> Result<R::Response, Failed> {
        let response = self.connection.receive::<R>(version);
        response.map_err(|error| SessionError::of(error, &self.target).into())
    }
}

/// Returns the brokers and the given topics. If `operations` is set, includes the operations that this client may
/// perform.
///
/// # Errors
/// [`MembershipError::Unreachable`] if no broker responds in time. A topic's error is reported in its entry.
pub fn cluster_metadata(target: &GroupTarget, topics: &[&str], operations: bool) -> Result<Metadata, MembershipError> {
    repeat(target, || metadata_of(target, topics, operations))
}

pub(super) fn metadata_of(target: &GroupTarget, topics: &[&str], operations: bool) -> Result<Metadata, Failed> {
    let request = MetadataRequest {
        topics: topics.iter().map(|topic| (*topic).to_owned()).collect(),
        operations,
    };
    Session::any(target)?.request_in(&request, metadata::VERSIONS)
}

/// Returns each broker's id and whether it knows the topic. Metadata reaches the brokers at different times.
pub fn known_by_each_broker(target: &GroupTarget, topic: &str) -> Result<Vec<(i32, bool)>, MembershipError> {
    let request = MetadataRequest {
        topics: vec![topic.to_owned()],
        operations: false,
    };
    let ask = |broker: &Broker| {
        let told =
            Session::to(&address(&broker.host, broker.port), target)?.request_in(&request, metadata::VERSIONS)?;
        match told.topics.first().map_or(UNKNOWN_TOPIC, |topic| topic.error_code) {
            0 => Ok((broker.id, true)),
            // An invalid name is reported by the attempt to create the topic.
            UNKNOWN_TOPIC | INVALID_TOPIC => Ok((broker.id, false)),
            code => Err(refused_topic(target, topic, code)),
        }
    };
    repeat(target, || match &metadata_of(target, &[], false)?.brokers[..] {
        [] => Err(Failed::Retry("the metadata response lists no brokers".to_owned())),
        brokers => brokers.iter().map(ask).collect(),
    })
}

/// Returns the API versions and features that a broker supports.
pub fn offers_of(target: &GroupTarget, broker: &Broker) -> Result<ApiVersionsResponse, MembershipError> {
    repeat(target, || {
        Ok(Session::to(&address(&broker.host, broker.port), target)?.offers)
    })
}

/// Returns those of `requirements` that a broker does not meet. It makes one attempt, and returns none if that fails.
pub fn unmet_requirements(target: &GroupTarget, requirements: &[Requirement]) -> Vec<String> {
    let Ok(session) = Session::any(target) else {
        return Vec::new();
    };
    let unmet = requirements.iter().filter(|it| !it.is_met_by(&session.offers));
    unmet.map(ToString::to_string).collect()
}

/// Returns whether this client has Read on the group. Listing ACLs needs a permission that applications lack, so this
/// sends a heartbeat for a nonexistent member. That changes nothing, and every broker checks the permission first.
pub fn may_read_group(target: &GroupTarget) -> Result<bool, MembershipError> {
    let request = ClassicHeartbeatRequest {
        group_id: target.group_id.clone(),
        generation: -1,
        ..ClassicHeartbeatRequest::default()
    };
    let answer = repeat(target, || Session::any(target)?.request(&request, HEARTBEAT_VERSION))?;
    Ok(answer.error_code != GROUP_AUTHORIZATION_FAILED)
}

/// Returns whether this client has Write on a transactional id. A producer that uses the id is unaffected.
pub fn may_write_transactions(target: &GroupTarget, transactional_id: &str) -> Result<bool, MembershipError> {
    let request = WriteProbeRequest {
        transactional_id: transactional_id.to_owned(),
        group_id: target.group_id.clone(),
    };
    let answer = repeat(target, || {
        Session::any(target)?.request_in(&request, transactions::PROBE_VERSIONS)
    })?;
    Ok(answer.error_code != TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
}

/// Lists the transactions of all coordinators, each with its broker. If any states are given, lists only transactions
/// in those states.
///
/// # Errors
/// [`MembershipError::Unreachable`] if a broker does not respond in time. Brokers before Kafka 3.0 do not support the
/// request.
pub fn list_transactions(
    target: &GroupTarget,
    states: &[&str],
) -> Result<Vec<(Broker, ListedTransaction)>, MembershipError> {
    let request = ListTransactionsRequest {
        states: states.iter().map(|state| (*state).to_owned()).collect(),
        producer_ids: Vec::new(),
    };
    let mut all = Vec::new();
    for broker in cluster_metadata(target, &[], false)?.brokers {
        let listed = repeat(target, || {
            let response =
                Session::to(&address(&broker.host, broker.port), target)?.request(&request, transactions::VERSION)?;
            match response.error_code {
                0 => Ok(response.transactions),
                code => Err(Failed::Retry(format!("broker {} returned error {code}", broker.id))),
            }
        })?;
        all.extend(listed.into_iter().map(|transaction| (broker.clone(), transaction)));
    }
    Ok(all)
}

/// Describes transactions that a coordinator listed. Omits those that no longer exist or that this client may not
/// describe.
///
/// # Errors
/// [`MembershipError::Unreachable`] if the coordinator does not respond in time.
pub fn describe_transactions(
    target: &GroupTarget,
    coordinator: &Broker,
    transactional_ids: Vec<String>,
) -> Result<Vec<DescribedTransaction>, MembershipError> {
    let request = DescribeTransactionsRequest { transactional_ids };
    let mut described = repeat(target, || {
        Session::to(&address(&coordinator.host, coordinator.port), target)?.request(&request, transactions::VERSION)
    })?;
    described.retain(|transaction| transaction.error_code == 0);
    Ok(described)
}

/// Returns the active producers of a partition.
///
/// # Errors
/// [`MembershipError::Unreachable`] if the leader does not respond in time. Also fails if the topic is missing or may
/// not be read.
pub fn producers_of(target: &GroupTarget, partition: &TopicPartition) -> Result<Vec<ActiveProducer>, MembershipError> {
    let request = DescribeProducersRequest {
        topics: vec![one(partition)],
    };
    on_leader(target, partition, |leader| {
        let topics = leader.request(&request, transactions::VERSION)?;
        let told = topics.into_iter().flat_map(|topic| topic.partitions).next();
        let told = told.ok_or_else(|| Failed::Retry(format!("the response does not include {partition}")))?;
        match told.error_code {
            0 => Ok(told.producers),
            code => Err(refused(target, partition, code)),
        }
    })
}

/// Aborts a producer's transaction in one partition by writing an abort marker, bypassing the coordinator.
///
/// # Errors
/// The same as for [`producers_of`]. Requires Alter on the cluster.
pub fn write_abort_marker(
    target: &GroupTarget,
    partition: &TopicPartition,
    producer_id: i64,
    producer_epoch: i16,
    coordinator_epoch: i32,
) -> Result<(), MembershipError> {
    let request = WriteTxnMarkersRequest {
        producer_id,
        producer_epoch,
        coordinator_epoch,
        topic: one(partition),
    };
    on_leader(target, partition, |leader| {
        let topics = leader.request(&request, transactions::MARKERS_VERSION)?;
        let told = topics.into_iter().flat_map(|topic| topic.partitions).next();
        match told.map_or(0, |told| told.error_code) {
            0 => Ok(()),
            code => Err(refused(target, partition, code)),
        }
    })
}

/// Passes a partition's batch headers to `take`, starting at an offset, until `take` stops, the log ends or the time is
/// up. Returns `false` if the time ran out.
///
/// # Errors
/// The same as for [`producers_of`].
pub fn batch_heads(
    target: &GroupTarget,
    partition: &TopicPartition,
    from: i64,
    limit_ms: u64,
    mut take: impl FnMut(&BatchHead) -> bool,
) -> Result<bool, MembershipError> {
    let deadline = Deadline::after_ms(limit_ms);
    // Most callers need only the first batch, which a broker returns whatever its size.
    let (mut next, mut max_bytes) = (from, FETCH_BYTES / 64);
    on_leader(target, partition, |leader| {
        loop {
            let request = FetchRequest {
                topic: partition.topic.to_string(),
                partition: partition.partition,
                offset: next,
                max_bytes,
            };
            let log = leader.request_in(&request, fetch::VERSIONS)?;
            max_bytes = FETCH_BYTES;
            if log.error_code != 0 {
                return Err(refused(target, partition, log.error_code));
            }
            let Some(last) = log.batches.last() else {
                return Ok(true);
            };
            let behind = last.last_offset + 1;
            for batch in log.batches.iter().filter(|batch| batch.last_offset >= next) {
                if !take(batch) {
                    return Ok(true);
                }
            }
            next = behind.max(next + 1);
            if next >= log.high_watermark {
                return Ok(true);
            }
            if deadline.has_passed() {
                return Ok(false);
            }
        }
    })
}

/// Sends a request to a partition's leader, following leader changes.
fn on_leader<T>(
    target: &GroupTarget,
    partition: &TopicPartition,
    mut ask: impl FnMut(&mut Session) -> Result<T, Failed>,
) -> Result<T, MembershipError> {
    repeat(target, || {
        let metadata = metadata_of(target, &[&partition.topic], false)?;
        let topic = metadata.topics.iter().find(|topic| *topic.name == *partition.topic);
        if let Some(code) = topic.map(|topic| topic.error_code).filter(|code| *code != 0) {
            return Err(refused(target, partition, code));
        }
        let found = topic.and_then(|topic| {
            topic
                .partitions
                .iter()
                .find(|found| found.partition == partition.partition)
        });
        let leader = found.and_then(|found| metadata.brokers.iter().find(|broker| broker.id == found.leader));
        let leader = leader.ok_or_else(|| Failed::Retry(format!("{partition} currently has no leader")))?;
        ask(&mut Session::to(&address(&leader.host, leader.port), target)?)
    })
}

fn refused(target: &GroupTarget, partition: &TopicPartition, code: i16) -> Failed {
    let group = target.group_id.clone();
    match code {
        TOPIC_AUTHORIZATION_FAILED => Failed::Fatal(MembershipError::TopicAuthorization {
            group,
            broker_message: format!("access to {partition} was denied"),
        }),
        CLUSTER_AUTHORIZATION_FAILED => Failed::Fatal(MembershipError::ClusterAuthorization),
        UNKNOWN_TOPIC => Failed::Fatal(MembershipError::Unexpected {
            group,
            code,
            broker_message: format!("{partition} does not exist"),
        }),
        // The leader has moved, is loading or is being elected. Retry until the timeout.
        code => Failed::Retry(format!("{partition}: error {code}")),
    }
}

fn one(partition: &TopicPartition) -> TopicOf<i32> {
    TopicOf {
        name: partition.topic.to_string(),
        partitions: vec![partition.partition],
    }
}
