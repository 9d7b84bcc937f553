//! Assembles an aggregation's store, node and table.

use std::any::TypeId;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{NodeBuilder, NodeFactory, ReadAhead, TaskContext};
use streams_core::serde::{Serde, SessionWindowed, SharedSerde, with_window_ends};
use streams_core::stores::{Layout, SessionLayout, StoredBytes, TypedStore, WindowEnds, WindowLayout};
use streams_core::topology::StoreRole;
use streams_core::{ProcessResult, Windowed};

use super::KGroupedStream;
use super::emission::{Clocks, EmitStrategy, Windowing};
use crate::config::Materialized;
use crate::graph::{Graph, Lookups, NodeId, Processor, Shared, Timing};
use crate::ktable::{KTable, RequestOld, StoreView, TableFlags, TableView, View};
use crate::names::NameKind;
use crate::stores::{StateStore, StoreShape};
use crate::windows::Closing;

/// An aggregation's names and the name indexes that it allocates.
#[derive(Clone, Copy)]
pub(super) struct Names {
    pub(super) step: NameKind,
    /// `count` with an unnamed `Materialized` allocates one more name index.
    pub(super) burns_if_unnamed: bool,
}

/// The node, the store's name and the sources of an aggregation that was added to a graph.
pub(super) struct Added {
    pub(super) node: NodeId,
    pub(super) sources: Vec<NodeId>,
    pub(super) flags: Arc<TableFlags>,
    pub(super) store: String,
}

/// The inputs to an aggregation's factory, once its store has a name.
pub(super) struct Seed {
    pub(super) store: Arc<str>,
    pub(super) flags: Arc<TableFlags>,
    pub(super) clocks: Clocks,
}

impl<K: 'static, A: 'static> Materialized<K, A> {
    /// Returns a second store of the operator, without a cache, that is kept and logged like the result's.
    pub(super) fn companion<K2: 'static, V2: 'static>(
        &self,
        name: &str,
        key: SharedSerde<K2>,
        value: SharedSerde<V2>,
        shape: impl StoreShape,
    ) -> StateStore<K2, V2> {
        let mut rows = Materialized::none(Arc::clone(&key), Arc::clone(&value));
        rows.store = self.store.clone();
        let store = StateStore::of(name, key, value, shape, &rows.caching(false));
        // Generated names change together, which the lockfile notices anyway.
        match &self.name {
            Some(owner) => store.in_role(StoreRole::ItemsOf(owner.as_str().into())),
            None => store,
        }
    }

    /// Reports a versioned result, which could drop an update that the operator's other store has taken.
    pub(super) fn reject_versioned(&self, builder: &Shared, operator: &str) {
        if self.history.is_some() {
            builder.with(|graph| {
                graph.found(format!(
                    "the result of `{operator}` cannot be versioned; remove `versioned`"
                ))
            });
        }
    }
}

impl<K: 'static, V: 'static> KGroupedStream<K, V> {
    /// Adds an aggregation: store, node and, if need be, repartition; numbers in Java's order
    /// (`KGroupedStreamImpl`, `GroupedStreamAggregateBuilder`).
    pub(super) fn add<A: 'static>(
        &self,
        names: Names,
        materialized: &Materialized<K, A>,
        value: SharedSerde<A>,
        shape: impl StoreShape,
        windowing: Option<Windowing>,
        factory: impl FnOnce(Seed) -> Arc<dyn NodeFactory>,
    ) -> Added {
        let flags = Arc::new(TableFlags::default());
        let key = self.store_key(materialized);
        let emits_on_close = windowing.is_some_and(|windowing| windowing.emit == EmitStrategy::OnWindowClose);
        self.stream.builder.with(|graph: &mut Graph| {
            if names.burns_if_unnamed && materialized.explicit && materialized.name.is_none() {
                graph.names.burn();
            }
            let store = graph.names.store(names.step.prefix(), materialized.name.as_deref());
            if materialized.history.is_some() && windowing.is_some() {
                graph.found(format!(
                    "windowed stores cannot be versioned; remove `versioned` from the materialization of `{store}`"
                ));
            }
            let name = graph.names.node(names.step, None);
            let (parent, sources) = self.input(graph, &store);
            let clocks = Clocks::of(&store, emits_on_close);
            let timing = match windowing {
                Some(windowing) => windowing.timing(&clocks),
                None => Timing::immediate(Lookups::None),
            };
            let seed = Seed {
                store: store.as_str().into(),
                flags: Arc::clone(&flags),
                clocks,
            };
            let definition = StateStore::of(&store, key, value, shape, materialized).definition();
            let node = graph.add(
                name,
                &[parent],
                Processor::with_store(factory(seed), definition, timing),
            );
            if let (Some(added), Some(windowing)) = (graph.node_mut(node), windowing) {
                added.flags.hands_late_on = Some(TypeId::of::<(K, V)>());
                added.flags.windows = Some(windowing.sizes);
            }
            if materialized.history.is_some() {
                self.stream.offer_late(graph, (node, node), &sources);
            }
            Added {
                node,
                sources,
                flags,
                store,
            }
        })
    }

    pub(super) fn store_key<A>(&self, materialized: &Materialized<K, A>) -> SharedSerde<K> {
        materialized.key.clone().unwrap_or_else(|| Arc::clone(&self.key))
    }

    /// Creates the table of a non-windowed aggregation.
    pub(super) fn table<A: 'static>(
        &self,
        added: Added,
        materialized: &Materialized<K, A>,
        value: SharedSerde<A>,
    ) -> KTable<K, A> {
        let view = View::of_store(added.node, &added.store);
        made(
            self.stream.builder.clone(),
            added,
            self.store_key(materialized),
            value,
            view,
        )
    }

    /// Creates the table of a windowed aggregation, whose key serde knows the windows' ends.
    pub(super) fn windowed_table<A: 'static>(
        &self,
        added: Added,
        materialized: &Materialized<K, A>,
        value: SharedSerde<A>,
        ends: WindowEnds,
        closing: Closing,
    ) -> KTable<Windowed<K>, A> {
        let key: SharedSerde<Windowed<K>> = Arc::new(with_window_ends(self.store_key(materialized), ends));
        let view = typed_view::<WindowLayout<K>, A>(&added, Lookups::Windows);
        let table = made(self.stream.builder.clone(), added, key, value, view);
        KTable {
            closing: Some(closing),
            ..table
        }
    }

    /// Creates the table of a session aggregation.
    pub(super) fn session_table<A: 'static>(
        &self,
        added: Added,
        materialized: &Materialized<K, A>,
        value: SharedSerde<A>,
        closing: Closing,
    ) -> KTable<Windowed<K>, A> {
        let key: SharedSerde<Windowed<K>> = Arc::new(SessionWindowed(self.store_key(materialized)));
        let view = session_view::<K, A>(&added);
        let table = made(self.stream.builder.clone(), added, key, value, view);
        KTable {
            closing: Some(closing),
            ..table
        }
    }
}

/// Creates the table that a node produces.
pub(super) fn made<KO, A>(
    builder: Shared,
    added: Added,
    key: SharedSerde<KO>,
    value: SharedSerde<A>,
    view: View<KO, A>,
) -> KTable<KO, A> {
    let Added {
        node, sources, flags, ..
    } = added;
    let request_old: RequestOld = Arc::new(move |_, _| {
        flags.send_old();
        true
    });
    KTable {
        builder,
        node,
        key,
        value,
        sources,
        view,
        request_old,
        closing: None,
    }
}

/// Returns a view of the rows of a store with this layout.
pub(super) fn typed_view<L: Layout, A: 'static>(added: &Added, lookups: Lookups) -> View<L::Key, A> {
    let store: Arc<str> = added.store.as_str().into();
    let name = Arc::clone(&store);
    let open = move |builder: &mut NodeBuilder<'_>| {
        let view: Rc<dyn TableView<L::Key, A>> = Rc::new(StoreView(builder.store::<TypedStore<L, A>>(&name)?));
        Ok(view)
    };
    View {
        stored_by: vec![added.node],
        stores: vec![store],
        lookups,
        is_latest: false,
        open: Arc::new(open),
    }
}

/// Returns a view of a session store.
pub(super) fn session_view<K: 'static, A: 'static>(added: &Added) -> View<Windowed<K>, A> {
    typed_view::<SessionLayout<K>, A>(added, Lookups::Tables).wrapped(|_, rows| Rc::new(SessionRows(rows)))
}

/// A session store has no timestamps. As in Java, a row has the time of its session's end.
struct SessionRows<K, A>(Rc<dyn TableView<Windowed<K>, A>>);

impl<K, A> TableView<Windowed<K>, A> for SessionRows<K, A> {
    fn read(&self, cx: &mut TaskContext, key: &Windowed<K>, read: &mut dyn FnMut(Option<(&A, i64)>)) -> ProcessResult {
        let mut read = |row: Option<(&A, i64)>| read(row.map(|(value, _)| (value, key.window.end_ms)));
        self.0.read(cx, key, &mut read)
    }

    fn is_pending(&self, cx: &TaskContext, key: &Windowed<K>) -> ProcessResult<bool> {
        self.0.is_pending(cx, key)
    }

    fn stored_bytes(&self, cx: &mut TaskContext, key: &Windowed<K>) -> ProcessResult<StoredBytes> {
        self.0.stored_bytes(cx, key)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &Windowed<K>) {
        self.0.read_ahead(rows, key);
    }
}

/// Returns `None` if the value is null, which deletes its row.
pub(super) fn some_unless_null<A: 'static>(serde: &dyn Serde<A>, value: A) -> Option<A> {
    (!serde.is_null(&value)).then_some(value)
}
