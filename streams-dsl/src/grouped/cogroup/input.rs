//! The inputs of a cogroup, each with its own value type and adder.

use std::sync::Arc;

use streams_core::processor::NodeFactory;
use streams_core::serde::SharedSerde;
use streams_core::{BoxError, Change, Windowed};

use crate::config::Materialized;
use crate::graph::{Graph, LateOutlet, NodeId};
use crate::grouped::adder::{Adder, Fallible};
use crate::grouped::store::{Seed, some_unless_null};
use crate::grouped::window_node::{Parts, missed_windows};
use crate::grouped::windowed::WindowKind;
use crate::grouped::{KGroupedStream, aggregate, session_aggregate, windowed_aggregate};
use crate::node::{PassThrough, factory};
use crate::stores::Shape;
use crate::windows::SessionWindows;

pub(super) type Merge<K, A> = dyn Fn(&K, A, A) -> Result<A, BoxError> + Send + Sync;

/// The kind of aggregation.
pub(super) enum Kind<K, A> {
    Plain,
    Windows(WindowKind<K>, i64),
    Sessions(SessionWindows, i64, Arc<Merge<K, A>>),
}

/// The settings that all inputs share.
pub(super) struct How<K, A> {
    init: Arc<dyn Fn() -> A + Send + Sync>,
    pub(super) nulls: SharedSerde<A>,
    pub(super) kind: Kind<K, A>,
}

impl<K: 'static, A: 'static> How<K, A> {
    pub(super) fn of(
        init: impl Fn() -> A + Send + Sync + 'static,
        materialized: &Materialized<K, A>,
        kind: Kind<K, A>,
    ) -> Self {
        How {
            init: Arc::new(init),
            nulls: materialized.value.resolve(None),
            kind,
        }
    }

    /// Creates the node that forwards the changes of all inputs.
    pub(super) fn merge(&self) -> Arc<dyn NodeFactory> {
        match self.kind {
            Kind::Plain => factory::<K, Change<A>, K, Change<A>, _>(PassThrough),
            Kind::Windows(..) | Kind::Sessions(..) => {
                factory::<Windowed<K>, Change<A>, Windowed<K>, Change<A>, _>(PassThrough)
            }
        }
    }
}

/// One input, with its value type erased.
pub(super) trait Input<K, A>: Send + Sync {
    fn builder(&self) -> crate::graph::Shared;
    fn key(&self) -> SharedSerde<K>;
    /// Returns the stream's sources before any repartition.
    fn read_from(&self) -> Vec<NodeId>;
    /// Returns the node that the aggregation reads, and that node's sources.
    fn parent(&self, graph: &mut Graph, store: &str) -> (NodeId, Vec<NodeId>);
    fn factory(&self, seed: Seed, how: &How<K, A>, key: &SharedSerde<K>) -> Arc<dyn NodeFactory>;
    /// Declares where this input's late records can be read: at its aggregating node, for the cogroup's merge node.
    fn offer_late(&self, graph: &mut Graph, nodes: (NodeId, NodeId), sources: &[NodeId], shape: Shape);
}

pub(super) fn owning<K: Clone + 'static, V: 'static, A: 'static>(
    grouped: &KGroupedStream<K, V>,
    add: impl Fn(&K, &V, A) -> A + Send + Sync + 'static,
) -> Arc<dyn Input<K, A>> {
    let (grouped, add) = (grouped.clone(), Arc::new(add));
    let adder = move |how: &How<K, A>| {
        let (add, init, nulls) = (Arc::clone(&add), Arc::clone(&how.init), Arc::clone(&how.nulls));
        move |key: &K, value: &V, row: Option<A>| {
            some_unless_null(&*nulls, add(key, value, row.unwrap_or_else(|| init())))
        }
    };
    Arc::new(TypedInput { grouped, adder })
}

pub(super) fn fallible<K: Clone + 'static, V: 'static, A: 'static>(
    grouped: &KGroupedStream<K, V>,
    add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
) -> Arc<dyn Input<K, A>> {
    let (grouped, add) = (grouped.clone(), Arc::new(add));
    let adder = move |how: &How<K, A>| {
        let (add, init) = (Arc::clone(&add), Arc::clone(&how.init));
        let add = move |key: &K, value: &V, row: &A| add(key, value, row);
        Fallible::new(move || init(), add, Arc::clone(&how.nulls))
    };
    Arc::new(TypedInput { grouped, adder })
}

struct TypedInput<K, V, F> {
    grouped: KGroupedStream<K, V>,
    /// Creates the adder, once the initial aggregate is known.
    adder: F,
}

impl<K: Clone + 'static, V: 'static, A: 'static, F, R> Input<K, A> for TypedInput<K, V, F>
where
    F: Fn(&How<K, A>) -> R + Send + Sync,
    R: Adder<K, V, A>,
{
    fn builder(&self) -> crate::graph::Shared {
        self.grouped.stream.builder.clone()
    }

    fn key(&self) -> SharedSerde<K> {
        Arc::clone(&self.grouped.key)
    }

    fn read_from(&self) -> Vec<NodeId> {
        self.grouped.stream.sources.clone()
    }

    fn parent(&self, graph: &mut Graph, store: &str) -> (NodeId, Vec<NodeId>) {
        self.grouped.input(graph, store)
    }

    fn offer_late(&self, graph: &mut Graph, (parent, result): (NodeId, NodeId), sources: &[NodeId], shape: Shape) {
        match shape {
            Shape::KeyValue => self.grouped.stream.offer_late(graph, (parent, result), sources),
            Shape::Window(_) | Shape::Session(_) => graph.late_outlets.push(LateOutlet {
                result,
                input: self.grouped.stream.node,
                parent,
                sources: sources.to_vec(),
                kind: missed_windows::<K, V>(),
            }),
        }
    }

    fn factory(&self, seed: Seed, how: &How<K, A>, key: &SharedSerde<K>) -> Arc<dyn NodeFactory> {
        let row = (self.adder)(how);
        let (key, value) = (Arc::clone(key), Arc::clone(&self.grouped.value));
        match &how.kind {
            Kind::Plain => aggregate::factory::<K, V, A, _>(seed, key, value, Arc::new(row)),
            Kind::Windows(windows, retention_ms) => {
                let parts = Parts {
                    key,
                    value,
                    retention_ms: *retention_ms,
                    row,
                    wall: None,
                    items: None,
                };
                windowed_aggregate::factory::<K, V, A, _>(*windows, seed, parts)
            }
            Kind::Sessions(windows, retention_ms, merge) => {
                let (merge, init, nulls) = (Arc::clone(merge), Arc::clone(&how.init), Arc::clone(&how.nulls));
                let merge = move |key: &K, one: Option<A>, other: A| {
                    merge(key, one.unwrap_or_else(|| init()), other).map(|merged| some_unless_null(&*nulls, merged))
                };
                let parts = Parts {
                    key,
                    value,
                    retention_ms: *retention_ms,
                    row: session_aggregate::Functions { add: row, merge },
                    wall: None,
                    items: None,
                };
                session_aggregate::factory::<K, V, A, _, _>(*windows, seed, parts)
            }
        }
    }
}
