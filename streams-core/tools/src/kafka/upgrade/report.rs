//! The human-readable preview and progress of an upgrade.

use std::fmt;
use std::path::PathBuf;

use crate::upgrade::{ChangelogCopy, GroupOffset, GroupType, Plan, Step};

/// A preview of an upgrade.
#[derive(Clone, Debug)]
pub struct Preview {
    /// The group's type.
    pub group: GroupType,
    /// Its committed offsets.
    pub offsets: Vec<GroupOffset>,
    /// The plan for the application's topics; empty if the group was already changed.
    pub plan: Plan,
    /// The next step.
    pub next: Step,
    /// The file that holds the offsets during the upgrade.
    pub file: PathBuf,
}

/// A completed step of an upgrade.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Event {
    /// The offsets are in the file.
    Saved {
        /// The file.
        file: PathBuf,
        /// The number of partitions.
        partitions: usize,
    },
    /// The changelog of a renamed store was copied.
    Copied {
        /// The old and new changelog.
        carry: ChangelogCopy,
        /// The number of records.
        records: u64,
    },
    /// The old version's unprocessed repartition records were copied to the new version's topic.
    HandedOn {
        /// The old and new repartition topic.
        carry: ChangelogCopy,
        /// The number of records.
        records: u64,
    },
    /// The records of a removed store that still owed a result were written to the dropped records.
    Dropped {
        /// The store.
        store: String,
        /// The number of records.
        records: u64,
    },
    /// The group was deleted.
    Deleted,
    /// Offsets are committed again.
    Committed {
        /// The number of partitions.
        partitions: usize,
    },
    /// The offsets file was archived.
    Finished {
        /// Its new path.
        file: PathBuf,
    },
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Saved { file, partitions } => {
                write!(f, "saved the offsets of {partitions} partitions to {}", file.display())
            }
            Self::Copied { carry, records } => {
                write!(f, "copied {records} records from {} to {}", carry.from, carry.to)
            }
            Self::HandedOn { carry, records } => {
                write!(
                    f,
                    "forwarded {records} unprocessed records from {} to {}",
                    carry.from, carry.to
                )
            }
            Self::Dropped { store, records } => write!(f, "moved {records} records of {store} to the dropped records"),
            Self::Deleted => f.write_str("deleted the group"),
            Self::Committed { partitions } => write!(f, "restored the committed offsets of {partitions} partitions"),
            Self::Finished { file } => write!(f, "kept the saved offsets as {}", file.display()),
        }
    }
}

impl fmt::Display for Preview {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.plan)?;
        let (offsets, file) = (self.offsets.len(), self.file.display());
        match &self.next {
            Step::Save => write!(
                f,
                "Would save the offsets of {offsets} partitions to {file}, delete the group, and commit the offsets \
                 again."
            ),
            Step::Delete => write!(
                f,
                "The offsets of {offsets} partitions are saved in {file}. Would delete the group and commit them again."
            ),
            Step::Commit(missing) => write!(
                f,
                "The group has been deleted. Would commit the offsets of {} partitions from {file}. Do not start any \
                 instance until then.",
                missing.len()
            ),
            Step::Done(outcome) => write!(f, "{outcome}"),
        }
    }
}
