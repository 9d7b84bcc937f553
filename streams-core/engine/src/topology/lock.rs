//! The topology lockfile: a description of persistent data, for comparison with the application's next version.
//!
//! It contains the sub-topologies; the names, layouts and formats of stores; and the names, configs and partition
//! counts of internal topics, as far as the topology determines them. It omits deployment settings (`application.id`,
//! replication, `topic.` settings), so one file fits all deployments.

pub(super) mod additions;
mod compare;
pub(crate) mod contents;
mod facts;
mod families;
mod file;
mod layouts;
mod moves;
pub(super) mod owed;
mod pairs;
mod report;
pub(super) mod rolling;
mod rules;
pub(crate) mod stored;

use std::collections::BTreeMap;

use super::{Topology, TopologyError};

pub use contents::{Fate, LockedChangelog, LockedRepartition, LockedTopic};
pub use file::LockError;
pub use report::{LockFinding, LockReport, LockVerdict};
pub use stored::LockedStore;

/// The subject of a section of the file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Section {
    Subtopology(u32),
    Store(String),
    Repartition(String),
}

/// The facts of a section, by name.
pub(super) type Facts = BTreeMap<String, String>;

/// A description of the parts of a topology that persist: stores, changelogs, repartition topics and task ids.
///
/// Keep it in a file with the application and compare it with the next version to check whether that version can use
/// the existing data. Applications call `streams_dsl::lock::check` in a test.
///
/// ```
/// use streams_core::topology::TopologyLock;
/// let lock = TopologyLock::default();
/// assert_eq!(TopologyLock::parse(&lock.to_text())?, lock);
/// assert_eq!(lock.compare(&lock).verdict(), None);
/// # Ok::<(), streams_core::BoxError>(())
/// ```
///
/// Not in Java, which detects a changed topology only at run time.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct TopologyLock {
    pub(super) sections: BTreeMap<Section, Facts>,
}

impl TopologyLock {
    /// Creates the lock of a topology.
    ///
    /// # Errors
    /// Returns all problems that [`Topology::validate`] finds.
    pub fn of(topology: &Topology) -> Result<Self, TopologyError> {
        facts::of(topology)
    }

    /// Returns the lockfile's text: sections and facts in a fixed order, one fact per line.
    #[must_use]
    pub fn to_text(&self) -> String {
        file::write(self)
    }

    /// Parses the text of a lockfile.
    ///
    /// # Errors
    /// Fails on a malformed line or an unsupported format version.
    pub fn parse(text: &str) -> Result<Self, LockError> {
        file::parse(text)
    }

    /// Returns the effects of deploying this topology where `old` ran. The report has no findings if nothing persistent
    /// differs.
    #[must_use]
    pub fn compare(&self, old: &TopologyLock) -> LockReport {
        compare::compare(old, self)
    }
}
