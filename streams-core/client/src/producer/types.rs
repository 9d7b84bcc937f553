//! The producer's argument types and its error for a rejected record.

use crate::errors::TxnErrorClass;

/// The member that commits offsets, as of the last membership event that the committing thread applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupIdentity {
    /// The group.
    pub group_id: String,
    /// The member's id. Empty together with epoch -1 commits without any fencing.
    pub member_id: String,
    /// The member's epoch (streams and KIP-848 groups) or generation (classic groups).
    pub member_epoch: i32,
    /// The static member's instance id, if it has one.
    pub instance_id: Option<String>,
}

/// An offset to commit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OffsetCommit {
    /// The topic.
    pub topic: String,
    /// The partition number.
    pub partition: i32,
    /// The next offset to read.
    pub offset: i64,
    /// The leader epoch of the record before it; -1 = unknown.
    pub leader_epoch: i32,
    /// The commit metadata; may be empty. Brokers limit it to 4096 bytes by default.
    pub metadata: String,
}

/// A record that librdkafka did not accept.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "cannot send record {index} of the output buffer to {}: {message} ({name})",
    crate::error::destination(topic, *partition)
)]
pub struct SendError {
    /// The record's index in its output buffer. Only the records before it were enqueued.
    pub index: usize,
    /// The topic.
    pub topic: String,
    /// The requested partition; -1 means any.
    pub partition: i32,
    /// librdkafka's error code.
    pub code: i32,
    /// The code's name, such as `MSG_SIZE_TOO_LARGE`.
    pub name: String,
    /// The problem and its remedy.
    pub message: String,
    /// The consequence for the producer and its transaction.
    pub class: TxnErrorClass,
}
