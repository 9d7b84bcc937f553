//! The payloads that classic group members exchange through the coordinator, in a form that Kafka's tools can read.
//!
//! The outer format is Kafka's `ConsumerProtocol` (subscription and assignment version 3): the topics and partitions
//! that `kafka-consumer-groups.sh --describe --members --verbose` shows. Its user data field holds the task data in
//! this library's extensible format: [`MemberData`] and [`AssignedData`].
//!
//! Source: `ConsumerProtocolSubscription.json`, `ConsumerProtocolAssignment.json`, KIP-429, KIP-792, KIP-881.

use super::structs::{Endpoint, EndpointPartitions, TaskIds, TopicPartitions, WireStatus};
use super::wire::{Reader, Wire, WireError, Writer};

/// The version of Kafka's part. Older readers ignore the fields that they do not know.
const VERSION: i16 = 3;
/// The version of this library's part. Readers accept any version up to this one. New data goes into tagged fields.
const DATA_VERSION: i16 = 1;

/// The metadata that a member sends when it joins.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Subscription {
    /// The source topics. The coordinator keeps their offsets for as long as the group exists.
    pub topics: Vec<String>,
    /// This library's part; `None` if it is missing or has another format.
    pub data: Option<MemberData>,
    /// The generation of the claims in `data`; -1 if the member has none.
    pub generation: i32,
}

/// This library's part of a subscription.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemberData {
    /// The process, shared by its stream threads.
    pub process_id: String,
    /// The topology's fingerprint. Tasks of different topologies are not interchangeable.
    pub topology: i64,
    /// Active tasks that the member may still be processing.
    pub active: Vec<TaskIds>,
    /// Standby tasks that it has.
    pub standby: Vec<TaskIds>,
    /// Its endpoint for queries.
    pub endpoint: Option<Endpoint>,
    /// Whether it asks all members to stop.
    pub shutdown_application: bool,
}

/// A member's assignment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assignment {
    /// Source partitions of its active tasks, for Kafka's tools.
    pub partitions: Vec<TopicPartitions>,
    /// This library's part; `None` if it is missing or has another format.
    pub data: Option<AssignedData>,
}

/// This library's part of an assignment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AssignedData {
    /// Fingerprint of the leader's topology.
    pub topology: i64,
    /// Active tasks.
    pub active: Vec<TaskIds>,
    /// Standby tasks.
    pub standby: Vec<TaskIds>,
    /// Whether the member must rejoin as soon as it has released its revoked tasks, which other members are waiting
    /// for.
    pub join_again: bool,
    /// The group's statuses.
    pub status: Vec<WireStatus>,
    /// Which source partitions the members with an endpoint have.
    pub endpoints: Vec<EndpointPartitions>,
}

impl Subscription {
    /// Encodes the subscription.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = Writer::new();
        out.i16(VERSION);
        old_list(&self.topics, &mut out, |topic, out| out.short_string(topic));
        old_data(self.data.as_ref(), &mut out);
        // No owned partitions. Members own tasks, which are in the user data.
        out.i32(0);
        out.i32(self.generation);
        // No rack.
        out.i16(-1);
        out.into_bytes()
    }

    /// Decodes a subscription of this or an older version.
    ///
    /// # Errors
    /// [`WireError`] if the bytes are not a subscription.
    pub fn read(bytes: &[u8]) -> Result<Self, WireError> {
        let mut bytes = Reader::new(bytes);
        let version = bytes.i16()?;
        let topics = read_list(&mut bytes, |bytes| Ok(bytes.short_string()?.unwrap_or_default()))?;
        let data = read_data(&mut bytes)?;
        let mut generation = -1;
        if version >= 1 {
            read_list(&mut bytes, read_partitions)?;
        }
        if version >= 2 {
            generation = bytes.i32()?;
        }
        Ok(Self {
            topics,
            data,
            generation,
        })
    }
}

impl Assignment {
    /// Encodes the assignment.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = Writer::new();
        out.i16(VERSION);
        old_list(&self.partitions, &mut out, |of, out| {
            out.short_string(&of.topic);
            old_list(&of.partitions, out, |partition, out| out.i32(*partition));
        });
        old_data(self.data.as_ref(), &mut out);
        out.into_bytes()
    }

    /// Decodes an assignment. Empty input is an empty assignment, which means that the leader did not know the member.
    ///
    /// # Errors
    /// [`WireError`] if the bytes are not an assignment.
    pub fn read(bytes: &[u8]) -> Result<Self, WireError> {
        if bytes.is_empty() {
            return Ok(Self::default());
        }
        let mut bytes = Reader::new(bytes);
        let _version = bytes.i16()?;
        Ok(Self {
            partitions: read_list(&mut bytes, read_partitions)?,
            data: read_data(&mut bytes)?,
        })
    }
}

/// Writes a non-compact array, which has an int32 count.
fn old_list<T>(items: &[T], out: &mut Writer, write: impl Fn(&T, &mut Writer)) {
    out.i32(i32::try_from(items.len()).unwrap_or(i32::MAX));
    for item in items {
        write(item, out);
    }
}

/// Reads a non-compact array. The vector grows as elements are read, so a large count alone allocates nothing.
fn read_list<'a, T>(
    bytes: &mut Reader<'a>,
    read: impl Fn(&mut Reader<'a>) -> Result<T, WireError>,
) -> Result<Vec<T>, WireError> {
    let mut items = Vec::new();
    for _ in 0..bytes.i32()?.max(0) {
        items.push(read(bytes)?);
    }
    Ok(items)
}

fn read_partitions(bytes: &mut Reader<'_>) -> Result<TopicPartitions, WireError> {
    Ok(TopicPartitions {
        topic: bytes.short_string()?.unwrap_or_default(),
        partitions: read_list(bytes, Reader::i32)?,
    })
}

/// Writes non-compact bytes, which have an int32 length; -1 is null.
fn old_data<T: Wire>(data: Option<&T>, out: &mut Writer) {
    let Some(data) = data else {
        return out.i32(-1);
    };
    let mut inner = Writer::new();
    inner.i16(DATA_VERSION);
    data.write(&mut inner);
    let inner = inner.into_bytes();
    out.i32(i32::try_from(inner.len()).unwrap_or(i32::MAX));
    out.raw(&inner);
}

fn read_data<T: Wire>(bytes: &mut Reader<'_>) -> Result<Option<T>, WireError> {
    let Ok(len) = usize::try_from(bytes.i32()?) else {
        return Ok(None);
    };
    let mut inner = Reader::new(bytes.take(len)?);
    if inner.i16()? != DATA_VERSION {
        return Ok(None);
    }
    let data = T::read(&mut inner)?;
    inner.end()?;
    Ok(Some(data))
}

impl Wire for MemberData {
    fn write(&self, out: &mut Writer) {
        out.string(&self.process_id);
        out.i64(self.topology);
        out.list(&self.active);
        out.list(&self.standby);
        out.opt_struct(self.endpoint.as_ref());
        out.bool(self.shutdown_application);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let data = Self {
            process_id: bytes.string()?,
            topology: bytes.i64()?,
            active: bytes.list()?,
            standby: bytes.list()?,
            endpoint: bytes.opt_struct()?,
            shutdown_application: bytes.bool()?,
        };
        bytes.skip_tags()?;
        Ok(data)
    }
}

impl Wire for AssignedData {
    fn write(&self, out: &mut Writer) {
        out.i64(self.topology);
        out.list(&self.active);
        out.list(&self.standby);
        out.bool(self.join_again);
        out.list(&self.status);
        out.list(&self.endpoints);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let data = Self {
            topology: bytes.i64()?,
            active: bytes.list()?,
            standby: bytes.list()?,
            join_again: bytes.bool()?,
            status: bytes.list()?,
            endpoints: bytes.list()?,
        };
        bytes.skip_tags()?;
        Ok(data)
    }
}
