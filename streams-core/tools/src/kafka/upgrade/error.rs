//! Upgrade errors and their remedies.

use std::path::PathBuf;

use crate::codec::{MOVED, MetadataKind, UNFINISHED_RESTORE};
use crate::kafka::errors::{ClientError, TxnError};
use crate::membership::MembershipError;
use crate::runtime::retired_reason;
use crate::upgrade::{Disagreement, Plan, SavedError};

/// An upgrade error. In every case, the committed offsets are in the group or in the file, and a rerun resumes from
/// there.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum UpgradeError {
    /// The group is in use.
    #[error(
        "group `{group}` still has members: {}. Stop all instances and run this command again. A killed instance \
         remains a member until its session times out", .members.join(", ")
    )]
    Live {
        /// The group.
        group: String,
        /// Client id, member id and host of each.
        members: Vec<String>,
    },
    /// A transaction of a departed member is still open.
    #[error(
        "transactions that commit offsets of {} are still open after {waited_ms} ms. Wait until the brokers abort them \
         at the transaction timeout, then run this command again", .partitions.join(", ")
    )]
    Undecided {
        /// The partitions.
        partitions: Vec<String>,
        /// The time waited, in milliseconds.
        waited_ms: u64,
    },
    /// The restore of a savepoint has not finished.
    #[error("{}", retired_reason(.group, UNFINISHED_RESTORE))]
    #[non_exhaustive]
    UnfinishedRestore {
        /// The group.
        group: String,
    },
    /// `streams savepoint create --retire` has retired the application on this cluster.
    #[error("{}. To start over here instead, delete the group, and then run `streams reset`", retired_reason(.group, MOVED))]
    #[non_exhaustive]
    Moved {
        /// The group.
        group: String,
    },
    /// The metadata of a committed offset cannot be decoded.
    #[error(
        "the committed offset of {topic}-{partition} has damaged metadata, so records could be counted twice. Run \
         `streams restore-offsets --apply`, then run this command again"
    )]
    #[non_exhaustive]
    DamagedMetadata {
        /// The topic.
        topic: String,
        /// The partition.
        partition: i32,
    },
    /// Kafka has applied only a part of a commit.
    #[error(
        "{transaction}. Continuing would lose or repeat its records; run `streams txn repair --apply` first{advice}"
    )]
    #[non_exhaustive]
    TornCommit {
        /// How the transaction has ended in each partition.
        transaction: String,
        /// Further advice, or nothing.
        advice: &'static str,
    },
    /// Blockers must be resolved first.
    #[error(
        "cannot upgrade:\n{}",
        .plan.obstacles.iter().map(|obstacle| format!("- {obstacle}")).collect::<Vec<_>>().join("\n")
    )]
    Obstacles {
        /// The plan, including its blockers.
        plan: Box<Plan>,
    },
    /// An instance ran without its offsets between the deletion of the group and now.
    #[error(
        "the group's offsets differ from those saved in {} before the group was deleted: {source}. An instance ran \
         without the saved offsets and has reprocessed or skipped records. To restore the saved offsets, delete the \
         group (bin/kafka-groups.sh, bin/kafka-streams-groups.sh) and run this command again; to keep the group's \
         offsets, move the file elsewhere", .path.display()
    )]
    Disagreement {
        /// The file.
        path: PathBuf,
        /// The partitions.
        source: Disagreement,
    },
    /// The file cannot be read or written.
    #[error("cannot use the offsets file {}: {source}. Nothing is deleted without this file", .path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// The underlying error.
        source: std::io::Error,
    },
    /// The file is not from an upgrade of this application.
    #[error("{}: {source}", .path.display())]
    SavedFile {
        /// The file.
        path: PathBuf,
        /// The problem with the file.
        source: SavedError,
    },
    /// The group coordinator rejected a request.
    #[error(transparent)]
    Group(#[from] MembershipError),
    /// A request about topics failed.
    #[error(transparent)]
    Topics(#[from] ClientError),
    /// A changelog cannot be copied.
    #[error("failed to copy {from} to {to}: {reason}. The old topic is unchanged; run this command again")]
    Copy {
        /// The topic that is read.
        from: String,
        /// The topic that is written.
        to: String,
        /// The cause.
        reason: String,
    },
    /// A topic does not accept a record's timestamp.
    #[error(
        "topic {topic} rejected a record because its timestamp is too far from the broker's clock (INVALID_TIMESTAMP). This \
         host's clock reads {now:.0}; correct it or the broker's if one is wrong. Otherwise raise the topic's \
         message.timestamp.after.max.ms or message.timestamp.before.max.ms"
    )]
    Timestamp {
        /// The topic that is written.
        topic: String,
        /// The time on this host.
        now: jiff::Timestamp,
    },
    /// The brokers do not reflect a topic's creation or deletion.
    #[error(
        "topic {topic}: {reason}. Make sure that no client uses it and that all brokers are in sync with the \
         controller, then run this command again"
    )]
    Unsettled {
        /// The topic.
        topic: String,
        /// The state that the brokers report.
        reason: String,
    },
    /// A topic cannot be read to its end.
    #[error("failed to read {topic} to its end offset: {reason}")]
    Read {
        /// The topic.
        topic: String,
        /// The cause.
        reason: String,
    },
    /// A setting of the application is wrong.
    #[error("{0}")]
    Config(String),
    /// The group keeps changing between checks.
    #[error("group `{group}` keeps changing; make sure that no instance is started while this command runs")]
    Restless {
        /// The group.
        group: String,
    },
}

impl UpgradeError {
    pub(super) fn copying(from: &str, to: &str, reason: impl ToString) -> Self {
        Self::Copy {
            from: from.to_owned(),
            to: to.to_owned(),
            reason: reason.to_string(),
        }
    }
}

impl From<TxnError> for UpgradeError {
    fn from(error: TxnError) -> Self {
        Self::Config(error.to_string())
    }
}

impl UpgradeError {
    /// Fails if an offset has damaged metadata. A tool that rewrote it, or deleted its copy, would make the loss permanent.
    pub(crate) fn check_metadata(offsets: &[crate::upgrade::GroupOffset]) -> Result<(), Self> {
        for offset in offsets {
            if MetadataKind::of(&offset.metadata) == MetadataKind::Damaged {
                return Err(UpgradeError::DamagedMetadata {
                    topic: offset.topic.clone(),
                    partition: offset.partition,
                });
            }
        }
        Ok(())
    }
}
