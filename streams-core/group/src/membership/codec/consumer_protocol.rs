//! The payloads that classic group members exchange through the coordinator, in a form that Kafka's tools can read.
//!
//! The outer format is Kafka's `ConsumerProtocol` (subscription and assignment version 3): the topics and partitions
//! that `kafka-consumer-groups.sh --describe --members --verbose` shows. Its user data field holds the task data in
//! this library's extensible format: [`MemberData`] and [`AssignedData`].
//!
//! Source: `ConsumerProtocolSubscription.json`, `ConsumerProtocolAssignment.json`, KIP-429, KIP-792, KIP-881.

use super::structs::{Endpoint, EndpointPartitions, TaskIds, TopicPartitions, WireStatus};
use super::warm_up::{Advice, Report};
use super::wire::{Reader, Wire, WireError, Writer};

/// The version of Kafka's part. Older readers ignore the fields that they do not know.
const VERSION: i16 = 3;
/// The version of this library's part. Readers accept any version up to this one. New data goes into tagged fields.
const DATA_VERSION: i16 = 1;
/// The tag of a subscription's [`Report`] and of an assignment's [`Advice`].
const WARM_UP_TAG: u32 = 0;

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
        write_subscription(self, None)
    }

    /// Decodes a subscription of this or an older version.
    ///
    /// # Errors
    /// [`WireError`] if the bytes are not a subscription.
    pub fn read(bytes: &[u8]) -> Result<Self, WireError> {
        Ok(read_subscription(bytes)?.0)
    }
}

impl Assignment {
    /// Encodes the assignment.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        write_assignment(self, None)
    }

    /// Decodes an assignment. Empty input is an empty assignment, which means that the leader did not know the member.
    ///
    /// # Errors
    /// [`WireError`] if the bytes are not an assignment.
    pub fn read(bytes: &[u8]) -> Result<Self, WireError> {
        Ok(read_assignment(bytes)?.0)
    }
}

/// Encodes a subscription with its report.
#[must_use]
pub fn write_subscription(subscription: &Subscription, report: Option<&Report>) -> Vec<u8> {
    let mut out = Writer::new();
    out.i16(VERSION);
    old_list(&subscription.topics, &mut out, |topic, out| out.short_string(topic));
    old_data(subscription.data.as_ref(), report, &mut out);
    // No owned partitions. Members own tasks, which are in the user data.
    out.i32(0);
    out.i32(subscription.generation);
    // No rack.
    out.i16(-1);
    out.into_bytes()
}

/// Decodes a subscription with its report.
///
/// # Errors
/// Fails if the bytes are malformed.
pub fn read_subscription(bytes: &[u8]) -> Result<(Subscription, Option<Report>), WireError> {
    let mut bytes = Reader::new(bytes);
    let version = bytes.i16()?;
    let topics = read_list(&mut bytes, |bytes| Ok(bytes.short_string()?.unwrap_or_default()))?;
    let (data, report) = read_data(&mut bytes)?;
    let mut generation = -1;
    if version >= 1 {
        read_list(&mut bytes, read_partitions)?;
    }
    if version >= 2 {
        generation = bytes.i32()?;
    }
    let subscription = Subscription {
        topics,
        data,
        generation,
    };
    Ok((subscription, report))
}

/// Encodes an assignment with its advice.
#[must_use]
pub fn write_assignment(assignment: &Assignment, advice: Option<&Advice>) -> Vec<u8> {
    let mut out = Writer::new();
    out.i16(VERSION);
    old_list(&assignment.partitions, &mut out, |of, out| {
        out.short_string(&of.topic);
        old_list(&of.partitions, out, |partition, out| out.i32(*partition));
    });
    old_data(assignment.data.as_ref(), advice, &mut out);
    out.into_bytes()
}

/// Decodes an assignment with its advice.
///
/// # Errors
/// Fails if the bytes are malformed.
pub fn read_assignment(bytes: &[u8]) -> Result<(Assignment, Option<Advice>), WireError> {
    if bytes.is_empty() {
        return Ok(Default::default());
    }
    let mut bytes = Reader::new(bytes);
    let _version = bytes.i16()?;
    let partitions = read_list(&mut bytes, read_partitions)?;
    let (data, advice) = read_data(&mut bytes)?;
    Ok((Assignment { partitions, data }, advice))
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
fn old_data<T: Fields, U: Wire>(data: Option<&T>, tagged: Option<&U>, out: &mut Writer) {
    let Some(data) = data else {
        return out.i32(-1);
    };
    let mut inner = Writer::new();
    inner.i16(DATA_VERSION);
    data.write_fields(&mut inner);
    inner.uvarint(tagged.is_some().into());
    if let Some(tagged) = tagged {
        let mut field = Writer::new();
        tagged.write(&mut field);
        let field = field.into_bytes();
        inner.uvarint(WARM_UP_TAG);
        inner.uvarint(u32::try_from(field.len()).unwrap_or(u32::MAX));
        inner.raw(&field);
    }
    let inner = inner.into_bytes();
    out.i32(i32::try_from(inner.len()).unwrap_or(i32::MAX));
    out.raw(&inner);
}

fn read_data<T: Fields, U: Wire>(bytes: &mut Reader<'_>) -> Result<(Option<T>, Option<U>), WireError> {
    let Ok(len) = usize::try_from(bytes.i32()?) else {
        return Ok((None, None));
    };
    let mut inner = Reader::new(bytes.take(len)?);
    if inner.i16()? != DATA_VERSION {
        return Ok((None, None));
    }
    let data = T::read_fields(&mut inner)?;
    let field = inner.tags()?.into_iter().find(|(tag, _)| *tag == WARM_UP_TAG);
    let tagged = field.map(|(_, field)| U::read(&mut Reader::new(field))).transpose()?;
    inner.end()?;
    Ok((Some(data), tagged))
}

/// The part of a struct before its tagged fields.
trait Fields: Sized {
    fn write_fields(&self, out: &mut Writer);
    fn read_fields(bytes: &mut Reader<'_>) -> Result<Self, WireError>;
}

impl Fields for MemberData {
    fn write_fields(&self, out: &mut Writer) {
        out.string(&self.process_id);
        out.i64(self.topology);
        out.list(&self.active);
        out.list(&self.standby);
        out.opt_struct(self.endpoint.as_ref());
        out.bool(self.shutdown_application);
    }

    fn read_fields(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        Ok(Self {
            process_id: bytes.string()?,
            topology: bytes.i64()?,
            active: bytes.list()?,
            standby: bytes.list()?,
            endpoint: bytes.opt_struct()?,
            shutdown_application: bytes.bool()?,
        })
    }
}

impl Fields for AssignedData {
    fn write_fields(&self, out: &mut Writer) {
        out.i64(self.topology);
        out.list(&self.active);
        out.list(&self.standby);
        out.bool(self.join_again);
        out.list(&self.status);
        out.list(&self.endpoints);
    }

    fn read_fields(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        Ok(Self {
            topology: bytes.i64()?,
            active: bytes.list()?,
            standby: bytes.list()?,
            join_again: bytes.bool()?,
            status: bytes.list()?,
            endpoints: bytes.list()?,
        })
    }
}

/// Implements `Wire` without tagged fields.
macro_rules! untagged {
    ($($name:ident),+) => {$(
        impl Wire for $name {
            fn write(&self, out: &mut Writer) {
                self.write_fields(out);
                out.no_tags();
            }

            fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
                let data = Self::read_fields(bytes)?;
                bytes.skip_tags()?;
                Ok(data)
            }
        }
    )+};
}
untagged!(MemberData, AssignedData);
