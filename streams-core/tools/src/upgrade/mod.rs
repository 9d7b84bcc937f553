//! Plans the topology change of a streams group: what is kept, what blocks it, and the next step after an interrupted
//! attempt.
//!
//! A streams group (KIP-1071) stores the topology of its first member and rejects any other, even when it is empty. So
//! an upgrade saves the committed offsets, deletes the group, and commits the offsets to a group without members. That
//! group has no topology, and the first member of the new version turns it into a streams group.
//!
//! This module only decides: [`Plan`] describes the data that the new version inherits, and [`next_step`] returns the
//! next action. `kafka::upgrade` executes them.

mod plan;
mod saved;
mod step;

#[doc(inline)]
pub use crate::membership::outline::{outline, topics};
pub use plan::{
    ChangelogCopy, ClusterFacts, NewRepartitionTopic, Pending, Plan, TopicAction, UpgradeBlocker, Versions,
};
#[cfg(feature = "kafka")]
pub(crate) use plan::{repartitions_of, stores::marked_changelogs};
pub use saved::{SavedError, SavedGroup};
pub use step::{Disagreement, GroupNow, GroupType, Outcome, Step, next_step};
pub use streams_core_record::GroupOffset;
