//! Group membership without I/O: a stream thread's tasks, its member epoch and its requests to the coordinator.
//!
//! One interface serves every protocol: [`MembershipEvent`]s reach the stream thread on one ordered channel, and
//! [`MembershipCommand`]s go back. [`member::Member`] implements streams groups (KIP-1071), and
//! [`classic::ClassicMember`] classic groups. Given the time, responses and commands, each returns the next request,
//! which `kafka/group` sends.
//!
//! The key rule: a commit uses the member id and epoch of the last event that the stream thread itself applied
//! ([`MemberEpoch`]). There is no shared "current epoch", because a coordinator does not check the partitions of a
//! commit with a current epoch. A thread that was fenced and has rejoined could otherwise commit its earlier work.

pub mod classic;
pub mod codec;
pub mod consumer;
pub mod error;
pub mod events;
mod gate;
pub mod member;
mod notices;
pub mod outline;
pub mod topology_diff;
pub mod topology_wire;

pub use error::MembershipError;
pub use error::grant_text;
pub use events::{LostReason, MemberEpoch, MembershipCommand, MembershipEvent, Status, StatusCode, overtaken_by_loss};
pub use gate::{GivenTasks, TaskGate};
pub use topology_wire::{CopartitionGroup, GroupTopology, Subtopology, TopicInfo};

/// A harmless topic config that marks the repartition topics of an application that orders by event time. It makes the
/// group's topology differ from that of members which would process those topics twice: Java, older builds, and arrival
/// order. With an empty value, the mark is not sent to the coordinator of a streams group. A classic group never needs it
/// on a topic.
pub const ORDER_MARK: (&str, &str) = ("segment.jitter.ms", "1");

/// The remedy for a start that finds a group or topics which were created in another order of processing.
pub const KEEP_ARRIVAL_ORDER: &str = "If the application has run in Java or in arrival order, the default of `KafkaStreams` \
    before 0.2.0, it continues unchanged with processing.order=arrival";
