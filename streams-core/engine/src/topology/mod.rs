//! Topologies: named nodes, stores and topics. A topology is pure data from which tasks are created.
//!
//! A topology is built (`build`), validated (`validate`), split into sub-topologies (`groups`), displayed (`describe`,
//! `render`), recorded for the next version (`lock`), planned for an application (`plan`, with `topic_config` and
//! `copartition`), and given partition counts once the cluster is known (`resolve`, `growth`).

mod attachments;
mod build;
mod clock_size;
pub(crate) mod collisions;
mod compaction_lag;
mod copartition;
mod describe;
mod described;
mod future_rows;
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
pub mod requirements;
mod resolve;
pub(crate) mod start_checks;
mod store_role;
pub mod timing;
mod topic_config;
mod validate;
mod wire;

#[cfg(test)]
pub(crate) mod test_support;

#[cfg(test)]
mod golden_tests;

pub use crate::config::{DslStore, DslStoreFormat, Optimization, TopologyConfig};
pub use crate::error::TopologyError;
pub use crate::topics::SourceTopic;
pub use attachments::{Attachment, attach, attachments};
pub use build::{Editor, find_store, nodes_of, repartition_topic_names, store_names, store_spec, stores_of};
pub(crate) use clock_size::STANDING;
pub use collisions::ReservedKey;
pub use compaction_lag::{locked_versioned_changelogs, raised_compaction_lag, versioned_changelogs};
pub use growth::{resolve_existing, store_inputs};
pub use joins::KeyedJoin;
pub use lock::additions::only_adds_facts;
pub use lock::contents::{
    fate_word, fates_of_repartitions, fates_of_stores, has_definition, locked_changelogs, locked_repartitions,
    outline_of, takes_over,
};
pub use lock::owed::{OwedRecord, OwedRecords, OwingStore};
pub use lock::rolling::rolling_hazards;
pub use lock::stored::locked_stores;
pub use lock::{Fate, LockedChangelog, LockedRepartition, LockedStore, LockedTopic};
pub use lock::{LockError, LockFinding, LockReport, LockVerdict, TopologyLock};
pub use matching::{
    check_pattern_counts, is_reserved, matches_pattern, savepoints_topic, unmatched_patterns, with_cluster_topics,
};
pub use model::{
    AutoOffsetReset, ChangelogDefinition, ChangelogKind, GlobalStoreDefinition, NodeDefinition, NodeKind, SinkTopic,
    StoreDefinition, Topology, makes_table, written_topic,
};
pub use old_records::{
    cumulative_input, cumulative_inputs, inputs_feeding_stores, inputs_of_state, load_history_first, required_history,
};
pub use options::check_config;
pub use order::outputs::{declare_key_change, unordered_output_warning};
pub use order::stores::declare_partial_results;
pub use order::{TimeSettings, describe_order, order_warning};
pub use outputs::{ReplayOptions, dynamic_sinks, outputs_of, replay_options, with_outputs};
pub use pattern::{TopicPattern, check_for_streams_group, source_patterns};
pub use placement::{KeyPart, Placement};
pub use plan::{ChangelogPlan, GlobalPlan, InternalTopic, SubtopologyPlan, TopologyPlan, plan_of};
pub use render::json_graph;
pub use resolve::ResolvedTopics;
pub use start_checks::Refusal;
pub use store_role::{Emits, Holds, StoreRole, WindowAdvance};
pub use topic_config::InternalTopicDefaults;
pub use validate::{check_name, is_generated, is_repartition_name};
