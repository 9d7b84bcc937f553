//! Requests about an entire group that need no membership: its members, its offsets and its deletion. Brokers without
//! streams groups support them too.

use super::GroupTarget;
use super::oneshot::{Failed, refusal, repeat};
use super::session::{Session, SessionError, SessionProtocol};
use crate::GroupOffset;
use crate::TopicPartition;
use crate::ffi::error::name;
use crate::membership::MembershipError;
use crate::membership::codec::delete_groups::{self, DeleteGroupsRequest};
use crate::membership::codec::describe_classic::{self, ClassicGroup, DescribeClassicRequest};
use crate::membership::codec::describe_consumer::{self, ConsumerGroupState, DescribeConsumerRequest};
use crate::membership::codec::offset_commit::{self, CommitPartition, CommitTopic, OffsetCommitRequest};
use crate::membership::codec::offset_fetch::{self, FetchTopic, FetchedPartition, OffsetFetchRequest};

/// The member epoch and member id of a non-member.
const NO_MEMBER: (i32, &str) = (-1, "");

const UNKNOWN_TOPIC: i16 = 3;
const TOPIC_AUTHORIZATION_FAILED: i16 = 29;
const UNSTABLE_OFFSET_COMMIT: i16 = 88;

/// The committed offsets of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CommittedOffsets {
    /// The offsets; partitions without one are left out.
    pub offsets: Vec<GroupOffset>,
    /// Partitions whose offset is being committed by a transaction that is still open.
    pub undecided: Vec<TopicPartition>,
}

/// The outcome of a request that only succeeds for an empty group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EmptyGroupOutcome {
    /// The request succeeded.
    Done,
    /// The group has members.
    HasMembers,
}

/// Describes the group as a classic group. Its state is `Dead` if it does not exist.
///
/// # Errors
/// [`MembershipError::Unreachable`] if no broker responds in time, or the coordinator's error.
pub fn describe_classic_group(target: &GroupTarget) -> Result<ClassicGroup, MembershipError> {
    let request = DescribeClassicRequest {
        group_id: target.group_id.clone(),
    };
    repeat(target, || {
        let groups = Session::open(target, SessionProtocol::OfGroups)?.request(&request, describe_classic::VERSION)?;
        let group = groups.into_iter().next().ok_or_else(|| no_response("DescribeGroups"))?;
        match group.error_code {
            0 => Ok(group),
            code => Err(refusal(target, code, None)),
        }
    })
}

/// Describes the group as a consumer group (KIP-848). Returns `None` if there is no such group or the brokers do not
/// support the protocol.
///
/// # Errors
/// [`MembershipError::Unreachable`] if no broker responds in time, or the coordinator's error.
pub fn describe_consumer_group(target: &GroupTarget) -> Result<Option<ConsumerGroupState>, MembershipError> {
    let request = DescribeConsumerRequest {
        group_id: target.group_id.clone(),
    };
    repeat(target, || {
        let mut session = Session::open(target, SessionProtocol::OfGroups)?;
        if !session.offers::<DescribeConsumerRequest>(describe_consumer::VERSION) {
            return Ok(None);
        }
        let groups = session.request(&request, describe_consumer::VERSION)?;
        let group = groups
            .into_iter()
            .next()
            .ok_or_else(|| no_response("ConsumerGroupDescribe"))?;
        match group.error_code {
            0 => Ok(Some(group)),
            // The group does not exist or has another type, or the protocol is disabled on the brokers.
            69 | 35 => Ok(None),
            code => Err(refusal(target, code, group.error_message)),
        }
    })
}

/// Returns the group's committed offsets and their metadata, for the given partitions or for all topics that this
/// client may describe.
///
/// # Errors
/// [`MembershipError::Unreachable`] if no broker responds in time, or the coordinator's error.
pub fn committed_offsets(
    target: &GroupTarget,
    partitions: Option<&[TopicPartition]>,
) -> Result<CommittedOffsets, MembershipError> {
    let topics = partitions.map(|partitions| {
        let topics = by_topic(partitions, |partition| (&*partition.topic, partition.partition));
        let topics = topics
            .into_iter()
            .map(|(name, partitions)| FetchTopic { name, partitions });
        topics.collect()
    });
    let request = OffsetFetchRequest {
        group_id: target.group_id.clone(),
        topics,
        require_stable: true,
    };
    fetch_offsets(target, &request)
}

/// Returns all offsets of a group that may be running. Where a transaction is open, returns the offset before it. Use
/// the result only for display, never to resume processing.
pub fn offsets_so_far(target: &GroupTarget) -> Result<Vec<GroupOffset>, MembershipError> {
    let request = OffsetFetchRequest {
        group_id: target.group_id.clone(),
        topics: None,
        require_stable: false,
    };
    Ok(fetch_offsets(target, &request)?.offsets)
}

fn fetch_offsets(target: &GroupTarget, request: &OffsetFetchRequest) -> Result<CommittedOffsets, MembershipError> {
    repeat(target, || {
        let groups = Session::open(target, SessionProtocol::OfGroups)?.request_in(request, offset_fetch::VERSIONS)?;
        let group = groups.into_iter().next().ok_or_else(|| no_response("OffsetFetch"))?;
        if group.error_code != 0 {
            return Err(refusal(target, group.error_code, None));
        }
        let mut found = CommittedOffsets::default();
        for topic in group.topics {
            for partition in topic.partitions {
                found.take(target, &topic.name, partition)?;
            }
        }
        Ok(found)
    })
}

impl CommittedOffsets {
    fn take(&mut self, target: &GroupTarget, topic: &str, fetched: FetchedPartition) -> Result<(), Failed> {
        match fetched.error_code {
            0 if fetched.offset < 0 => {}
            0 => self.offsets.push(GroupOffset {
                topic: topic.to_owned(),
                partition: fetched.partition,
                offset: fetched.offset,
                leader_epoch: fetched.leader_epoch,
                metadata: fetched.metadata.unwrap_or_default(),
            }),
            UNSTABLE_OFFSET_COMMIT => self.undecided.push(TopicPartition::new(topic, fetched.partition)),
            code => return Err(refused_topic(target, topic, code)),
        }
        Ok(())
    }
}

/// Deletes the group and its offsets. Succeeds if the group does not exist.
///
/// # Errors
/// [`MembershipError::Unreachable`] if no broker responds in time, or the coordinator's error.
pub fn delete_group(target: &GroupTarget) -> Result<EmptyGroupOutcome, MembershipError> {
    let request = DeleteGroupsRequest {
        group_id: target.group_id.clone(),
    };
    repeat(target, || {
        let groups = Session::open(target, SessionProtocol::OfGroups)?.request(&request, delete_groups::VERSION)?;
        let group = groups.into_iter().next().ok_or_else(|| no_response("DeleteGroups"))?;
        match group.error_code {
            // Deleted, or no such group.
            0 | 69 => Ok(EmptyGroupOutcome::Done),
            68 => Ok(EmptyGroupOutcome::HasMembers),
            30 => Err(Failed::Fatal(MembershipError::GroupDeletion {
                group: target.group_id.clone(),
            })),
            code => Err(refusal(target, code, None)),
        }
    })
}

/// Commits offsets for an empty group. Creates a classic group if none exists.
///
/// # Errors
/// [`MembershipError::Unreachable`] if no broker responds in time, or the coordinator's error. Some offsets may have
/// been committed.
pub fn set_offsets(target: &GroupTarget, offsets: &[GroupOffset]) -> Result<EmptyGroupOutcome, MembershipError> {
    let topics = by_topic(offsets, |offset| {
        let commit = CommitPartition {
            partition: offset.partition,
            offset: offset.offset,
            leader_epoch: offset.leader_epoch,
            metadata: Some(offset.metadata.clone()),
        };
        (&offset.topic, commit)
    });
    let topics = topics
        .into_iter()
        .map(|(name, partitions)| CommitTopic { name, partitions });
    let request = OffsetCommitRequest {
        group_id: target.group_id.clone(),
        member_epoch: NO_MEMBER.0,
        member_id: NO_MEMBER.1.to_owned(),
        instance_id: None,
        topics: topics.collect(),
    };
    repeat(target, || {
        let topics = Session::open(target, SessionProtocol::OfGroups)?
            .request_in(&request, (offset_commit::CLASSIC_VERSION, offset_commit::VERSION))?;
        for topic in topics {
            for partition in topic.partitions {
                match partition.error_code {
                    0 => {}
                    // Only members may commit now.
                    22 | 25 | 113 => return Ok(EmptyGroupOutcome::HasMembers),
                    code => return Err(refused_topic(target, &topic.name, code)),
                }
            }
        }
        Ok(EmptyGroupOutcome::Done)
    })
}

pub(super) fn by_topic<'a, T, P>(items: &'a [T], split: impl Fn(&'a T) -> (&'a str, P)) -> Vec<(String, Vec<P>)> {
    let mut topics: std::collections::BTreeMap<&str, Vec<P>> = std::collections::BTreeMap::new();
    for (topic, partition) in items.iter().map(split) {
        topics.entry(topic).or_default().push(partition);
    }
    let owned = topics
        .into_iter()
        .map(|(topic, partitions)| (topic.to_owned(), partitions));
    owned.collect()
}

pub(super) fn refused_topic(target: &GroupTarget, topic: &str, code: i16) -> Failed {
    if code == TOPIC_AUTHORIZATION_FAILED {
        return Failed::Fatal(MembershipError::TopicAuthorization {
            group: target.group_id.clone(),
            broker_message: format!("access to topic {topic} was denied"),
        });
    }
    let said = format!("{} ({code}) for topic {topic}", name(code.into()));
    match code {
        // The topic was just created, and this broker does not know it yet.
        UNKNOWN_TOPIC => Failed::Retry(said),
        code => refusal(target, code, Some(said)),
    }
}

fn no_response(request: &str) -> SessionError {
    SessionError::Retry(format!("the {request} response does not include the group"))
}
