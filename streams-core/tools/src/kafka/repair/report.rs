//! The results and errors of a repair.

use serde::Serialize;
use streams_core_engine::__private::Missing;

use crate::BoxError;
use crate::codec::CodecError;
use crate::kafka::upgrade::UpgradeError;

/// What a repair has done, or would do.
#[derive(Debug, Serialize)]
pub struct RepairReport {
    /// The transactions that were still open in some partition. A dry run finds no torn commit while there is one.
    pub open: Vec<String>,
    /// The torn commits.
    pub torn: Vec<RepairedCommit>,
    /// The topics that may not be read.
    pub unchecked: Vec<String>,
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
}

/// The reason why torn commits cannot be repaired.
#[derive(Debug, thiserror::Error)]
pub enum RepairError {
    /// A broker request failed, or instances are running.
    #[error(transparent)]
    Brokers(#[from] UpgradeError),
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
    /// Neither the group nor the copy has the offsets of a torn commit.
    #[error("no offset of {0} is left. Process all input again with `streams reset`")]
    NoOffsets(String),
    /// The repair's own transaction failed.
    #[error("the repair failed: {0}. Run this command again")]
    Write(BoxError),
}
