//! The report and errors of a migration.

use std::fmt;

use crate::kafka::upgrade::UpgradeError;
use crate::topology::TopologyError;
use crate::{SerdeError, TopicPartition};

/// The result of a migration. It covers only stores whose serdes read older formats.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct MigrateReport {
    /// Whether the rows were written, or only counted.
    pub applied: bool,
    /// The stores that can be migrated.
    pub stores: Vec<MigratedStore>,
    /// The stores that cannot be migrated and still need their upcasters.
    pub left: Vec<LeftStore>,
}

/// A store whose changelog was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MigratedStore {
    /// Its name.
    pub store: String,
    /// The number of rows in an older format.
    pub old_rows: u64,
}

/// A store that is not migrated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeftStore {
    /// Its name.
    pub store: String,
    /// The reason.
    pub reason: &'static str,
}

impl MigrateReport {
    /// Returns `true` if it is known that no store has rows in an older format.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.left.is_empty() && (self.applied || self.stores.iter().all(|store| store.old_rows == 0))
    }
}

impl fmt::Display for MigrateReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rows = if self.applied {
            "rows rewritten"
        } else {
            "rows in an older format"
        };
        for MigratedStore { store, old_rows } in &self.stores {
            writeln!(f, "{store}: {rows}: {old_rows}")?;
        }
        for LeftStore { store, reason } in &self.left {
            writeln!(f, "{store}: skipped: {reason}")?;
        }
        f.write_str(match (self.is_complete(), self.stores.is_empty()) {
            (true, true) => "No store in this topology reads an older format.",
            (true, false) => "No rows in an older format remain.",
            (false, _) => "The upcasters are still needed.",
        })
    }
}

/// A migration error. Every row still has its value, in the old or the new format, and a rerun resumes from there.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum MigrateError {
    /// A row cannot be deserialized, or cannot be serialized in the new format.
    #[error(
        "cannot convert the row at offset {offset} of {changelog}: {source}. Fix the upcaster and run this command \
         again"
    )]
    Row {
        /// The row's changelog partition.
        changelog: TopicPartition,
        /// Its offset.
        offset: i64,
        /// The serde's error.
        source: SerdeError,
    },
    /// Another producer wrote to the changelog.
    #[error(
        "another producer wrote to {0} during the migration; its records were not overwritten. Stop all instances and \
         run this command again"
    )]
    Disturbed(TopicPartition),
    /// A changelog does not exist.
    #[error("topic {0} does not exist; check the application id, or start the application once if the store is new")]
    MissingTopic(String),
    /// The rows could not be written.
    #[error("failed to write the rows: {0}. Run this command again")]
    Sending(String),
    /// The group has members, or a broker request failed.
    #[error(transparent)]
    Brokers(#[from] UpgradeError),
    /// The topology cannot be planned.
    #[error(transparent)]
    Topology(#[from] TopologyError),
}
