//! The tools that run against a cluster.

mod appender;
mod dropped_records;
pub mod inspect;
pub mod migrate;
mod mirrored;
mod newest_savepoint;
pub mod redrive;
mod repair;
pub mod reset;
pub mod reshard;
pub mod restore_offsets;
pub mod savepoint;
mod transaction_logs;
pub mod upgrade;
mod writer;

use streams_core_client::*;

/// Items that are public only for the other crates of this workspace. They may change in any release.
#[doc(hidden)]
pub mod __private {
    pub use super::appender::Appender;
    pub use super::dropped_records::repeated_drops_note;
    pub use super::inspect::new_topics::{NewTopics, create_topics};
    pub use super::inspect::recovery::examine_recovery;
    pub use super::mirrored::{Mirrored, TOPIC_MARK, copied_offsets, topic_mark_prefix};
    pub use super::newest_savepoint::NewestSavepoint;
    pub use super::redrive::replay::{redriven_after_reset, redriven_in};
    pub use super::repair::repair_cluster;
    pub use super::savepoint::inspect::expired_savepoints;
    pub use super::transaction_logs::ClusterTransactions;
    pub use super::upgrade::claims::ClaimLog;
    pub use super::writer::{NewRecord, WriteError, Writer, Written};
    use crate::inspect::doctor::{Facts, Finding};

    /// Adds a finding for each commit that needs a repair, and adds what cannot be checked to `skipped`.
    pub fn torn_commits(
        inspector: &super::inspect::Inspector,
        facts: &Facts,
        findings: &mut Vec<Finding>,
        skipped: &mut Vec<String>,
    ) {
        inspector.torn_commits(facts, findings, skipped);
    }
}
