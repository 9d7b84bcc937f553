//! Tables derived row by row from another table: `filter` and `map_values`.

use std::cell::RefCell;
use std::marker::PhantomData;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, operator,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::{StoredBytes, TableStore, Update};
use streams_core::{BoxError, Change, ProcessResult, Record};

use super::source::TableFlags;
use super::view::{TableView, View};
use super::{KTable, RequestOld};
use crate::config::Materialized;
use crate::graph::{Lookups, Processor, Timing};
use crate::names::NameKind;
use crate::node::ForwardChanges;
use crate::stores::{KeyValueShape, StateStore};
use streams_core::error::catch_user;

/// The behaviour of a derived table, apart from its row function.
#[derive(Clone, Copy)]
pub(super) struct Rules {
    pub(super) step: NameKind,
    /// If old values are known, skips the tombstone for a row that did not exist (`KTableFilter`). A versioned table
    /// still sends it, because it is a version with its own timestamp.
    pub(super) skip_absent: bool,
}

impl<K: 'static, V: 'static> KTable<K, V> {
    /// Derives a table by applying `compute` to each row; `None` means no row. The result is stored only if
    /// `materialized` has a name or a TTL.
    pub(super) fn derive<V2, F>(
        &self,
        rules: Rules,
        value: SharedSerde<V2>,
        materialized: &Materialized<K, V2>,
        compute: F,
    ) -> KTable<K, V2>
    where
        V2: Clone + 'static,
        F: Fn(&K, &V) -> Option<V2> + Send + Sync + 'static,
    {
        let (compute, flags) = (Arc::new(compute), Arc::new(TableFlags::default()));
        let key = materialized.key.clone().unwrap_or_else(|| Arc::clone(&self.key));
        let stored = materialized.requested_store(&self.builder, rules.step);
        let versioned = self.builder.with(|graph| graph.is_versioned(&self.view.stored_by));
        let asked = rules.skip_absent && self.builder.with(|graph| (self.request_old)(graph, false));
        if asked {
            flags.send_old();
        }
        let rules = Rules {
            skip_absent: rules.skip_absent && !versioned,
            ..rules
        };
        let factory = factory(
            stored.as_deref().map(Arc::from),
            rules,
            Arc::clone(&flags),
            Arc::clone(&compute),
        );
        let node = self.builder.with(|graph| {
            if stored.is_none() && materialized.explicit {
                graph.names.burn();
            }
            let name = graph.names.node(rules.step, None);
            let kind = match &stored {
                None => Processor::stateless(factory),
                Some(store) => {
                    let store =
                        StateStore::of(store, Arc::clone(&key), Arc::clone(&value), KeyValueShape, materialized);
                    Processor::with_store(factory, store.definition(), Timing::immediate(Lookups::None))
                }
            };
            let node = graph.add(name, &[self.node], kind);
            graph.declare_row_function(node);
            node
        });
        let (is_stored, parent) = (stored.is_some(), Arc::clone(&self.request_old));
        let request_old: RequestOld = Arc::new(move |graph, force| {
            let sends = is_stored || parent(graph, force);
            if sends {
                flags.send_old();
            }
            sends
        });
        let view = match stored {
            Some(store) => View::of_store(node, &store),
            None => self.derived_view(compute, matches!(rules.step, NameKind::TableFilter)),
        };
        KTable {
            builder: self.builder.clone(),
            node,
            key,
            value,
            sources: self.sources.clone(),
            view,
            request_old,
            closing: self.closing,
        }
    }

    /// Returns a view that recomputes a row on each lookup.
    fn derived_view<V2: 'static, F>(&self, compute: Arc<F>, keeps_values: bool) -> View<K, V2>
    where
        F: Fn(&K, &V) -> Option<V2> + Send + Sync + 'static,
    {
        let parent = self.view.clone();
        let (stored_by, stores) = (parent.stored_by.clone(), parent.stores.clone());
        let open = move |builder: &mut NodeBuilder<'_>| {
            let view: Rc<dyn TableView<K, V2>> = Rc::new(DerivedView {
                name: builder.name(),
                parent: (parent.open)(builder)?,
                compute: Arc::clone(&compute),
                keeps_values,
                value: PhantomData,
            });
            Ok(view)
        };
        View {
            stored_by,
            stores,
            lookups: self.view.lookups,
            is_latest: self.view.is_latest,
            open: Arc::new(open),
        }
    }
}

struct DerivedView<K, V, V2, F> {
    name: Arc<str>,
    parent: Rc<dyn TableView<K, V>>,
    compute: Arc<F>,
    /// Whether the parent's values pass through unchanged.
    keeps_values: bool,
    value: PhantomData<fn() -> V2>,
}

impl<K, V, V2, F: Fn(&K, &V) -> Option<V2>> TableView<K, V2> for DerivedView<K, V, V2, F> {
    fn read(&self, cx: &mut TaskContext, key: &K, read: &mut dyn FnMut(Option<(&V2, i64)>)) -> ProcessResult {
        let computed = RefCell::new(None);
        self.parent.read(cx, key, &mut |row| {
            *computed.borrow_mut() = row.map(|(value, time)| (catch_user(|| (self.compute)(key, value)), time));
        })?;
        self.hand_on(cx, computed.into_inner(), read)
    }

    fn read_as_of(
        &self,
        cx: &mut TaskContext,
        key: &K,
        as_of_ms: i64,
        read: &mut dyn FnMut(Option<(&V2, i64)>),
    ) -> ProcessResult {
        let computed = RefCell::new(None);
        self.parent.read_as_of(cx, key, as_of_ms, &mut |row| {
            *computed.borrow_mut() = row.map(|(value, time)| (catch_user(|| (self.compute)(key, value)), time));
        })?;
        self.hand_on(cx, computed.into_inner(), read)
    }

    fn stored_bytes(&self, cx: &mut TaskContext, key: &K) -> ProcessResult<StoredBytes> {
        match self.keeps_values {
            true => self.parent.stored_bytes(cx, key),
            false => Ok(StoredBytes::Absent),
        }
    }

    fn is_pending(&self, cx: &TaskContext, key: &K) -> ProcessResult<bool> {
        self.parent.is_pending(cx, key)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &K) {
        self.parent.read_ahead(rows, key);
    }
}

/// The result of the user's function for a row, and the row's event time.
type Computed<V2> = (Result<Option<V2>, BoxError>, i64);

impl<K, V, V2, F> DerivedView<K, V, V2, F> {
    fn hand_on(
        &self,
        cx: &mut TaskContext,
        computed: Option<Computed<V2>>,
        read: &mut dyn FnMut(Option<(&V2, i64)>),
    ) -> ProcessResult {
        match computed {
            None => read(None),
            Some((result, time)) => {
                if let Some(value) = operator::try_user(cx, &self.name, || result)? {
                    read(value.as_ref().map(|value| (value, time)));
                }
            }
        }
        Ok(())
    }
}

fn factory<K: 'static, V: 'static, V2: Clone + 'static, F>(
    store: Option<Arc<str>>,
    rules: Rules,
    flags: Arc<TableFlags>,
    compute: Arc<F>,
) -> Arc<dyn NodeFactory>
where
    F: Fn(&K, &V) -> Option<V2> + Send + Sync + 'static,
{
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let children = Rc::new(builder.children::<K, Change<V2>>()?);
        let store = store
            .as_ref()
            .map(|name| builder.table_store::<K, V2>(name))
            .transpose()?;
        if let Some(store) = &store {
            store.set_listener(Rc::new(ForwardChanges(Rc::clone(&children))), flags.sends_old());
        }
        let (compute, name) = (Arc::clone(&compute), builder.name());
        let sends_old = flags.sends_old();
        Ok(AnyNode::new::<K, Change<V>>(Rc::new(Derived {
            name,
            children,
            compute,
            store,
            rules,
            sends_old,
        })))
    })
}

struct Derived<K: 'static, V2, F> {
    name: Arc<str>,
    children: Rc<Children<K, Change<V2>>>,
    compute: Arc<F>,
    store: Option<TableStore<K, V2>>,
    rules: Rules,
    sends_old: bool,
}

impl<K: 'static, V, V2: Clone + 'static, F: Fn(&K, &V) -> Option<V2>> Downstream<K, Change<V>> for Derived<K, V2, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Change<V>>) -> ProcessResult {
        let change = record.value;
        let row = |value: &Option<V>| value.as_ref().and_then(|value| (self.compute)(record.key, value));
        // A stored table reads its old row from the store. Recomputing it would cost a call and repeat any earlier
        // failure.
        let with_old = self.sends_old && self.store.is_none();
        let rows = operator::call_user(cx, &self.name, || {
            let old = if with_old { row(&change.old) } else { None };
            Change {
                new: row(&change.new),
                old,
                is_latest: change.is_latest,
            }
        })?;
        let Some(rows) = rows else { return Ok(()) };
        if self.rules.skip_absent && self.sends_old && rows.new.is_none() {
            // A stored table reads its old row from the store; the change carries one only if there is no store.
            let absent = match &self.store {
                Some(store) => store.read(cx, record.key, |row| row.is_none())?,
                None => rows.old.is_none(),
            };
            if absent {
                return Ok(());
            }
        }
        let Some(store) = &self.store else {
            return self.children.forward(cx, record.with_value(&rows));
        };
        match store.put(cx, record.key, rows.new, record)? {
            Update::NullKey | Update::Skipped | Update::Deferred => Ok(()),
            Update::Changed(change, time) => self
                .children
                .forward(cx, record.with_value(&*change).with_timestamp(time)),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, Change<V>>) {
        crate::node::read_update_ahead(rows, self.store.as_ref(), &self.children, record);
    }
}
