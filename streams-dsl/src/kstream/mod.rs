//! Streams of records: one operation per file.

mod bad_records;
mod drop_duplicates;
mod event_id;
mod filter;
mod flat_map;
mod flat_map_values;
mod for_each;
mod group_by;
mod join;
mod join_as_of;
mod join_global;
mod join_grace;
mod join_misses;
mod join_node;
mod join_table;
mod late;
mod lookup_join;
mod map;
mod map_async;
mod map_values;
mod merge;
mod optional_keys;
mod peek;
mod process;
mod process_values;
mod records;
mod repartition;
mod retries;
mod select_key;
mod self_join;
pub(crate) mod side_output;
mod split;
mod table_key;
mod to;
mod to_table;
mod try_join;
mod ungrouped;

use std::sync::Arc;

use streams_core::processor::NodeFactory;
use streams_core::serde::SharedSerde;

use crate::graph::{Forwards, Kind, NodeId, Processor, Shared};
use crate::names::NameKind;

pub use drop_duplicates::DuplicatesWithin;
pub use join_as_of::AsOf;
pub(crate) use late::add_late;
pub use records::{NewRecord, RecordMeta};
pub(crate) use repartition::RepartitionParts;
pub use split::{Branched, BranchedKStream};
pub use table_key::TableKey;

/// A stream of independent records with keys `K` and values `V`.
///
/// A stream is a handle: using it twice attaches two steps to the same stream. Closures receive the key and then the
/// value, both by reference. A panic or an error in a closure fails its step and goes to the processing handler. Nulls
/// are represented by `Option`: a stream of `String` and `Option<i64>` has values that may be null.
///
/// After a step that changes the key (`map`, `flat_map`, `select_key`, `group_by`), the next grouping or join sends the
/// records through a repartition topic. Steps such as `map_values` do not cause this.
///
/// ```
/// use streams_dsl::{prelude::*, testing::*};
/// run(|b| {
///     let usage = b.stream::<String, i64>("usage");
///     usage.filter(|_tenant, bytes| *bytes > 100).to("large");
///     usage.map_values(|_tenant, bytes| bytes * 2).to("doubled")
/// })
/// .pipe("usage", [("a", 7, at(0)), ("b", 500, at(1))])
/// .gives("large", [("b", 500, at(1))])
/// .gives("doubled", [("a", 14, at(0)), ("b", 1_000, at(1))]);
/// ```
///
/// Java counterpart: `KStream`.
pub struct KStream<K, V> {
    pub(crate) builder: Shared,
    pub(crate) node: NodeId,
    /// The serdes that the records were read with, if they still apply.
    pub(crate) key: Option<SharedSerde<K>>,
    pub(crate) value: Option<SharedSerde<V>>,
    /// The sources whose partitions these records are in.
    pub(crate) sources: Vec<NodeId>,
    /// Keys may have changed since the records were partitioned (Java: `repartitionRequired`).
    pub(crate) key_changed: bool,
}

impl<K, V> Clone for KStream<K, V> {
    fn clone(&self) -> Self {
        KStream {
            builder: self.builder.clone(),
            node: self.node,
            key: self.key.clone(),
            value: self.value.clone(),
            sources: self.sources.clone(),
            key_changed: self.key_changed,
        }
    }
}

/// A step's effect on the stream's keys.
pub(crate) enum Keys<K> {
    /// The keys may have changed: their serdes are unknown, and a repartition is needed before grouping or joining.
    Changed,
    /// They are the same.
    Kept(Option<SharedSerde<K>>),
}

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Names the node of the step that produced this stream. The step still consumes its name index, so other generated
    /// names do not change. Java: `Named.as`.
    ///
    /// ```
    /// use streams_dsl::StreamsBuilder;
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, i64>("in").filter(|_key, value| *value > 0).named("billable").to("out");
    /// assert!(builder.build()?.describe().contains("Processor: billable"));
    /// # Ok::<(), streams_dsl::TopologyError>(())
    /// ```
    #[must_use]
    pub fn named(self, name: &str) -> Self {
        self.builder.with(|graph| graph.rename(self.node, name));
        self
    }

    /// Adds a stateless step downstream of this one.
    pub(crate) fn step<K2: 'static, V2: 'static>(
        &self,
        step: NameKind,
        factory: Arc<dyn NodeFactory>,
        keys: Keys<K2>,
        value: Option<SharedSerde<V2>>,
    ) -> KStream<K2, V2> {
        let node = self.builder.with(|graph| {
            let name = graph.names.node(step, None);
            let forwards = match step {
                NameKind::MapValues | NameKind::Peek => Forwards::All,
                NameKind::Filter | NameKind::Branch => Forwards::Selected,
                _ => Forwards::Anything,
            };
            let node = graph.add(name, &[self.node], Processor::forwarding(factory, forwards));
            let changes_key = matches!(step, NameKind::Map | NameKind::FlatMap | NameKind::SelectKey);
            graph.key_changes.extend(changes_key.then_some(node));
            if let Some(added) = graph.node_mut(node) {
                added.flags.key_changing = changes_key;
                added.flags.value_changing = matches!(step, NameKind::MapValues | NameKind::FlatMapValues);
            }
            node
        });
        self.at(node, keys, value)
    }

    /// Returns the stream that a child node produces.
    pub(crate) fn at<K2, V2>(&self, node: NodeId, keys: Keys<K2>, value: Option<SharedSerde<V2>>) -> KStream<K2, V2> {
        let (key, changed) = match keys {
            Keys::Changed => (None, true),
            Keys::Kept(key) => (key, false),
        };
        KStream {
            builder: self.builder.clone(),
            node,
            key,
            value,
            sources: self.sources.clone(),
            key_changed: self.key_changed || changed,
        }
    }

    /// Adds a terminal node, which produces no stream.
    pub(crate) fn terminal(&self, step: NameKind, name: Option<&str>, kind: Kind) -> crate::Step {
        let node = self.builder.with(|graph| {
            let name = graph.names.node(step, name);
            graph.add(name, &[self.node], kind)
        });
        crate::Step {
            builder: self.builder.clone(),
            node,
        }
    }
}
