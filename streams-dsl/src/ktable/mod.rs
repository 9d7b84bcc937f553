//! Tables: the latest value of each key, and its changes.

mod derived;
mod filter;
mod final_join;
mod foreign;
mod global;
mod group_by;
mod join;
mod join_node;
mod map_values;
mod merge;
mod repartition;
mod source;
mod suppress;
mod to_stream;
mod transform_values;
mod ttl;
mod view;

use std::sync::Arc;

use streams_core::serde::SharedSerde;

use crate::graph::{Graph, NodeId, Shared};
use crate::windows::Closing;

pub use global::GlobalKTable;
pub(crate) use source::{TableFlags, source_factory};
pub use transform_values::{ValueTransformer, ValueTransformerContext};
pub(crate) use view::{StoreView, TableView, View};

/// Requests that a table send old values with its changes; `true` materializes it if necessary. Returns whether it
/// sends them.
pub(crate) type RequestOld = Arc<dyn Fn(&mut Graph, bool) -> bool + Send + Sync>;

/// Returns the `RequestOld` of a table that has old values only if it is materialized.
pub(crate) fn request_old_if_stored(node: NodeId, flags: Arc<TableFlags>) -> RequestOld {
    Arc::new(move |graph, force| {
        let sends = force || graph.is_materialized(node);
        if sends {
            graph.materialize(node);
            flags.send_old();
        }
        sends
    })
}

/// A table with the latest value of each key. An update replaces the value, and a null value deletes the row.
///
/// A `KTable` is a handle: using it twice attaches two steps to the same table. Its values are never null, so closures
/// take `V`. Its updates can be null, so [`to_stream`](KTable::to_stream) yields `Option<V>`, where `None` is a
/// deletion.
///
/// ```
/// use streams_dsl::{prelude::*, testing::*};
/// run(|b| {
///     let prices = b.table::<String, i64>("prices");
///     prices.filter(|_item, cents| *cents >= 100).to_stream().to("not-cheap")
/// })
/// .pipe("prices", [("tea", Some(450), at(0)), ("tea", Some(50), at(1)), ("pot", Some(900), at(2)), ("pot", None, at(3))])
/// .gives("not-cheap", [("tea", Some(450), at(0)), ("tea", None, at(1)), ("pot", Some(900), at(2)), ("pot", None, at(3))]);
/// ```
///
/// Java counterpart: `KTable`.
pub struct KTable<K, V> {
    pub(crate) builder: Shared,
    pub(crate) node: NodeId,
    pub(crate) key: SharedSerde<K>,
    pub(crate) value: SharedSerde<V>,
    pub(crate) sources: Vec<NodeId>,
    pub(crate) view: View<K, V>,
    pub(crate) request_old: RequestOld,
    /// The rule for closing windows, if the table is windowed.
    pub(crate) closing: Option<Closing>,
}

impl<K, V> Clone for KTable<K, V> {
    fn clone(&self) -> Self {
        KTable {
            builder: self.builder.clone(),
            node: self.node,
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            sources: self.sources.clone(),
            view: self.view.clone(),
            request_old: Arc::clone(&self.request_old),
            closing: self.closing,
        }
    }
}

impl<K: 'static, V: 'static> KTable<K, V> {
    /// Names the node that produces this table. For a table read from a topic, the source node becomes `NAME-source`.
    /// Java: `Named.as`.
    #[must_use]
    pub fn named(self, name: &str) -> Self {
        self.builder.with(|graph| graph.rename(self.node, name));
        self
    }

    /// Returns this table for a stream-table join that looks up the current row, whatever the time of the stream's record.
    ///
    /// The start otherwise refuses to join final results with a table whose history does not cover their window, because an hour
    /// would get the price of the time at which it closes. The current row is right for a table of names, for example. It adds no
    /// step, and keeps the table's rows.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let names = b.table::<String, String>("names");
    ///     let hours = b.stream::<String, i64>("usage").group_by_key().windowed_by(TimeWindows::of(HOUR).grace(MINUTE));
    ///     let calls = hours.emit_strategy(EmitStrategy::OnWindowClose).count("calls").values();
    ///     calls.join_table(&names.latest(), |_, calls, name| format!("{name}: {calls}")).to("report")
    /// })
    /// .pipe("usage", [("c1", 7, at(0))])
    /// .pipe("names", [("c1", "Acme", at(1_000))])
    /// .pipe("usage", [("c1", 7, at(7_200_000))])
    /// .gives("report", [(window("c1", 0), "Acme: 1", at(0))]);
    /// ```
    ///
    /// Not in Java, where an unversioned table always gives its current row.
    #[must_use]
    pub fn latest(&self) -> Self {
        let mut table = self.clone();
        table.view.is_latest = true;
        table
    }

    /// Returns the key serde and a store in which rows are looked up.
    pub(crate) fn stored_key(&self) -> (&SharedSerde<K>, Option<&str>) {
        (&self.key, self.view.stores.first().map(|store| &**store))
    }
}
