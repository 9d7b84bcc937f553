//! Grouped streams: `count`, `reduce` and `aggregate`, with or without windows.

mod adder;
mod aggregate;
mod aggregate_opt;
mod cogroup;
mod collect;
mod count;
mod count_windows;
mod distinct;
mod emission;
mod handover;
mod late;
pub(crate) mod pair;
mod reduce;
mod revisions;
mod session;
mod session_aggregate;
mod sliding_aggregate;
mod sliding_plan;
mod spread;
mod store;
mod suppress_link;
mod table;
mod top;
mod try_aggregate;
mod try_reduce;
mod wall_clock;
mod window_node;
mod windowed;
mod windowed_aggregate;
mod zoned_aggregate;

use std::sync::{Arc, Mutex, PoisonError};

use streams_core::serde::SharedSerde;

use crate::graph::{Graph, NodeId};
use crate::kstream::{KStream, RepartitionParts};

pub use cogroup::{CogroupWindows, CogroupedKStream, SessionWindowedCogroupedKStream, TimeWindowedCogroupedKStream};
pub use collect::WindowValues;
pub use count_windows::CountWindowedKStream;
pub use emission::EmitStrategy;
pub use revisions::{Revised, Revision};
pub use session::SessionWindowedKStream;
pub use spread::SpreadKGroupedStream;
pub(crate) use suppress_link::SuppressLink;
pub use table::KGroupedTable;
pub use top::{Top, TopSerde};
pub use windowed::{TimeWindowedKStream, WindowsOf};

/// A stream grouped by key, ready to be counted, reduced or aggregated. Use
/// [`windowed_by`](KGroupedStream::windowed_by) to aggregate per window.
///
/// If keys may have changed, the records are repartitioned through `<application.id>-<name of the store>-repartition`.
/// With [`Grouped::named`](crate::Grouped::named), the topic has that name instead and is shared by all aggregations of
/// this stream. Records with a null key are [dropped](crate#dropped-records).
///
/// ```
/// use streams_dsl::{prelude::*, testing::*};
/// run(|b| {
///     let bytes = b.stream::<String, i64>("usage").group_by_key();
///     bytes.count("requests").to_stream().to("requests");
///     bytes.reduce(|_tenant, bytes, sum| sum + bytes, "bytes").to_stream().to("bytes")
/// })
/// .pipe("usage", [("a", 7, at(0)), ("a", 5, at(1))])
/// .gives("requests", [("a", 1, at(0)), ("a", 2, at(1))])
/// .gives("bytes", [("a", 7, at(0)), ("a", 12, at(1))]);
/// ```
///
/// Java counterpart: `KGroupedStream`.
pub struct KGroupedStream<K, V> {
    pub(crate) stream: KStream<K, V>,
    pub(crate) key: SharedSerde<K>,
    pub(crate) value: SharedSerde<V>,
    /// The user's name for the repartition, if any.
    pub(crate) name: Option<String>,
    /// The named repartition's node, which all aggregations share.
    pub(crate) repartition: Arc<Mutex<Option<NodeId>>>,
}

impl<K, V> Clone for KGroupedStream<K, V> {
    fn clone(&self) -> Self {
        KGroupedStream {
            stream: self.stream.clone(),
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            name: self.name.clone(),
            repartition: Arc::clone(&self.repartition),
        }
    }
}

impl<K: 'static, V: 'static> KGroupedStream<K, V> {
    /// Returns the node that an aggregation reads, a repartition if keys may have changed, and that node's sources.
    /// Must be called after the store and node names are allocated.
    fn input(&self, graph: &mut Graph, store: &str) -> (NodeId, Vec<NodeId>) {
        if !self.stream.key_changed {
            graph.aggregate_by_key(&self.key, store, &self.stream.sources);
            return (self.stream.node, self.stream.sources.clone());
        }
        let names = graph.names.repartition(self.name.as_deref().unwrap_or(store));
        let mut known = self.repartition.lock().unwrap_or_else(PoisonError::into_inner);
        let node = match (*known, &self.name) {
            (Some(node), Some(_)) => node,
            _ => {
                let (key, value) = (Arc::clone(&self.key), Arc::clone(&self.value));
                let parts = RepartitionParts {
                    key,
                    value,
                    partitions: None,
                    partitioner: None,
                    optimizable: true,
                };
                parts.add(graph, names, self.stream.node)
            }
        };
        *known = Some(node);
        (node, vec![node])
    }
}
