//! The results and errors of a repair.

use serde::Serialize;

use super::super::commit::Commit;
use super::super::logs::Missing;
use crate::codec::CodecError;
use crate::{BoxError, TopicPartition};

/// What a repair has done, or would do.
#[derive(Debug, Serialize)]
pub struct RepairReport {
    /// The transactions that were still open in some partition. A dry run finds no torn commit while there is one.
    pub open: Vec<String>,
    /// The torn commits.
    pub torn: Vec<RepairedCommit>,
    /// The topics that cannot be read.
    pub unchecked: Vec<String>,
    /// The other outcomes that are unknown, each with the reason.
    pub unknown: Vec<String>,
}

/// The repair of one commit.
#[derive(Debug, Serialize)]
pub struct RepairedCommit {
    /// The number that identifies the transaction.
    pub position: i64,
    /// How it has ended in each partition.
    pub transaction: String,
    /// What is written or committed, one line each.
    pub steps: Vec<String>,
    /// The reasons why the results may still be wrong. It is empty if the repair is exact.
    pub problems: Vec<String>,
    /// The input that the transaction has processed, one line per partition.
    pub input: Vec<String>,
    /// The output partitions in which its records now follow newer records with the same keys.
    pub reordered: Vec<String>,
}

impl RepairReport {
    /// Returns whether the repair of each torn commit is exact.
    #[must_use]
    pub fn is_exact(&self) -> bool {
        self.torn.iter().all(|commit| commit.problems.is_empty())
    }
}

impl RepairedCommit {
    pub(super) fn new(commit: &Commit) -> Self {
        let mut lines = Vec::new();
        for input in commit.manifest.inputs.iter().filter(|input| input.from < input.to) {
            lines.push(format!("{} from offset {} to {}", input.at, input.from, input.to - 1));
        }
        RepairedCommit {
            position: commit.manifest.position,
            transaction: commit.to_string(),
            steps: Vec::new(),
            problems: Vec::new(),
            input: lines,
            reordered: Vec::new(),
        }
    }
}

/// The reason why torn commits cannot be repaired.
#[derive(Debug, thiserror::Error)]
pub enum RepairError {
    /// The application has no copy of its offsets.
    #[error(
        "found no topic {0}-committed-offsets, which records the application's transactions under exactly_once_v2. Check \
         application.id and this client's permissions"
    )]
    NoManifests(String),
    /// A partition cannot be read.
    #[error("cannot read the transactions: {0}. Nothing was repaired; run this command again when the cause is gone")]
    Unread(#[from] Missing),
    /// The copy has a record that this version cannot read.
    #[error("cannot read the copy of the offsets: {0}. Use the version of `streams` that belongs to the application")]
    Unreadable(#[from] CodecError),
    /// A transaction stays open.
    #[error("cannot end an open transaction: {0}. Run this command again when every partition has a leader")]
    Open(String),
    /// A marker is lost, and its outcome is unknown.
    #[error("{0}")]
    LostMarker(String),
    /// A marker is lost, and its producer no longer exists.
    #[error(
        "{transaction}. Its transactional id has expired, so no commit can reach it. Run {abort}. Then repeat this \
         command, which writes the aborted part again"
    )]
    Expired {
        /// How the transaction has ended in each partition.
        transaction: String,
        /// The command that aborts an open part.
        abort: String,
    },
    /// Another transaction hides records that the repair must read.
    #[error(
        "an open transaction of {owner} blocks {at} at offset {offset}. Nothing was repaired; run this command again when that \
         transaction has ended. `streams txn list --topic {}` shows it", .at.topic
    )]
    Blocked {
        /// Its transactional id or its producer.
        owner: String,
        /// The partition.
        at: TopicPartition,
        /// Its first offset there.
        offset: i64,
    },
    /// The evidence does not show which repair is right.
    #[error(
        "{transaction}. Nothing was repaired: {reason}. The repair needs Read and DescribeConfigs on every written topic. If it \
         has them, compare the output with the input, and decide: `--if-unknown write` writes the aborted records again, which \
         can duplicate results, and `--if-unknown skip` leaves them aborted, which can lose results"
    )]
    Unknown {
        /// How the transaction has ended in each partition.
        transaction: String,
        /// What is unknown.
        reason: String,
    },
    /// Neither the group nor the copy has the offsets of a torn commit.
    #[error("no offset of {0} is left. Restore a savepoint, or process all input again with `streams reset`")]
    NoOffsets(String),
    /// The repair's own transaction failed.
    #[error("the repair failed: {0}. Run this command again")]
    Write(BoxError),
}
