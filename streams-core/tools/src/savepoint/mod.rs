//! Savepoints: an application's state and offsets at one consistent point, stored outside Kafka.
//!
//! [`Savepoints`] lists, checks and removes them. `Save` and `Restore` in `kafka::savepoint` work on a cluster.

mod anchor;
mod catalog;
mod chunks;
mod cluster;
mod error;
mod expiry;
mod globals;
mod index;
mod layout;
mod restore;
mod risk;
mod save;
mod storage;
mod table;
#[cfg(test)]
mod tests;

pub use catalog::prune::prunable;
pub use catalog::{Keep, SavepointInfo, SavepointKind, Savepoints};
pub use cluster::{ClusterGroup, ClusterTopic, Edge, RecordVisitor, RestoreCluster, SaveCluster};
pub use error::SavepointError;
pub use expiry::expired;
pub use index::{TopicSettings, rewrite_index};
pub use layout::Layout;
pub use restore::{InputStart, OutputOffset, RestoreOptions, RestorePlan, RestoreReport};
pub use risk::{Risk, RiskKind, STOPPING_RISKS};
pub use save::{Purpose, save};
pub use storage::{MemoryStorage, SavepointStorage};

/// How far a step of a long operation has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Progress {
    /// What is being done, such as `saving`.
    pub step: &'static str,
    /// The work that is done, in the unit of `total`.
    pub done: u64,
    /// All the work of this step.
    pub total: u64,
}

type Result<T> = std::result::Result<T, SavepointError>;
type OnProgress<'p> = &'p mut dyn FnMut(&Progress);
