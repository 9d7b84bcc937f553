//! Topologies: named nodes, stores and topics. A topology is pure data from which tasks are created.
//!
//! A topology is built (`build`), validated (`validate`), split into sub-topologies (`groups`), displayed (`describe`,
//! `render`), recorded for the next version (`lock`), planned for an application (`plan`, with `topic_config` and
//! `copartition`), and given partition counts once the cluster is known (`resolve`, `growth`).

mod attachments;
mod build;
mod clock_size;
pub(crate) mod collisions;
mod copartition;
mod describe;
mod described;
mod error;
pub(crate) mod future_rows;
mod groups;
mod growth;
mod joins;
mod lock;
pub(crate) mod matching;
mod model;
pub(crate) mod old_records;
mod options;
pub(crate) mod order;
mod outputs;
mod pattern;
mod placement;
mod plan;
mod render;
mod resolve;
pub(crate) mod start_checks;
pub(crate) mod timing;
mod topic_config;
mod validate;
mod wire;

#[cfg(test)]
pub(crate) mod test_support;

#[cfg(test)]
mod golden_tests;

#[doc(hidden)]
pub use attachments::Attachment;
pub(crate) use clock_size::STANDING;
pub use error::TopologyError;
pub use joins::KeyedJoin;
pub use lock::{Fate, LockedChangelog, LockedRepartition, LockedStore, LockedTopic};
pub use lock::{LockError, LockFinding, LockReport, LockVerdict, TopologyLock};
pub use model::{
    AutoOffsetReset, ChangelogDefinition, ChangelogKind, GlobalStoreDefinition, NodeDefinition, NodeKind, SinkTopic,
    SourceTopic, StoreDefinition, Topology,
};
pub use options::{DslStore, DslStoreFormat, Optimization, TopologyConfig};
#[doc(hidden)]
pub use order::TimeSettings;
pub(crate) use order::timelines::{MaxLeads, Timeline};
pub(crate) use order::{OrderPlan, UNBOUNDED};
pub use pattern::TopicPattern;
pub use placement::{KeyPart, Placement};
pub use plan::{ChangelogPlan, GlobalPlan, InternalTopic, SubtopologyPlan, TopologyPlan};
pub use resolve::ResolvedTopics;
pub use topic_config::InternalTopicDefaults;
#[doc(hidden)]
pub use validate::{check_name, is_generated, is_repartition_name};
