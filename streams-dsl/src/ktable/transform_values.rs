//! `transform_values` for tables: maps rows with access to stores and the record context.

use std::cell::RefCell;
use std::ops::{Deref, DerefMut};
use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, kept_context, operator,
};
use streams_core::serde::DefaultSerde;
use streams_core::stores::{KeyValueStore, TableStore, TaskStores, Update};
use streams_core::topology::TopologyError;
use streams_core::{BoxError, Change, Headers, ProcessResult, Record};

use super::source::TableFlags;
use super::view::{TableView, View};
use super::{KTable, RequestOld};
use crate::config::{Connect, Materialized};
use crate::graph::{Lookups, Processor, Timing};
use crate::names::NameKind;
use crate::node::ForwardChanges;
use crate::stores::{KeyValueShape, StateStore};

/// A transformer of table values. Each task has its own instance, which is recreated after an aborted transaction.
///
/// Java counterpart: `ValueTransformerWithKey`.
pub trait ValueTransformer<K, V, V2>: 'static {
    /// Initializes the transformer. Called once, after the stores are restored and before the first row.
    ///
    /// # Errors
    /// An error or a panic stops the thread.
    fn init(&mut self, _cx: &mut ValueTransformerContext<'_>) -> Result<(), BoxError> {
        Ok(())
    }

    /// Returns a row's new value, or `None` for no row.
    ///
    /// Deletions are passed as `None`. If the result is not stored, this is called again for old values and lookups, so
    /// it should depend only on the key and value.
    ///
    /// # Errors
    /// An error or a panic goes to the processing handler.
    fn transform(
        &mut self,
        cx: &mut ValueTransformerContext<'_>,
        key: &K,
        value: Option<&V>,
    ) -> Result<Option<V2>, BoxError>;

    /// Closes the transformer. Called when the task is revoked, closed, or recreated after an abort.
    fn close(&mut self) {}
}

/// The context of a [`ValueTransformer`]: its stores, the record context and the task's times. It cannot forward
/// records.
pub struct ValueTransformerContext<'a> {
    cx: &'a mut TaskContext,
    name: &'a str,
    names: &'a [Arc<str>],
    stores: &'a TaskStores,
}

impl Deref for ValueTransformerContext<'_> {
    type Target = TaskContext;
    fn deref(&self) -> &TaskContext {
        self.cx
    }
}

impl DerefMut for ValueTransformerContext<'_> {
    fn deref_mut(&mut self) -> &mut TaskContext {
        self.cx
    }
}

impl ValueTransformerContext<'_> {
    /// Returns the store named `name`, as the type it was defined with.
    ///
    /// # Errors
    /// Fails if the transformer is not connected to the store or the store has another type.
    pub fn store<S: 'static>(&self, name: &str) -> Result<Rc<S>, TopologyError> {
        let node = self.name.to_owned();
        let store = name.to_owned();
        if !self.names.iter().any(|connected| &**connected == name) {
            return Err(TopologyError::StoreNotConnected { node, store });
        }
        let wanted = std::any::type_name::<S>();
        self.stores
            .get(name)
            .ok_or(TopologyError::StoreType { node, store, wanted })
    }

    /// Returns a key-value store whose values carry the event time of their last update.
    ///
    /// # Errors
    /// See [`store`](Self::store).
    pub fn key_value_store<K: 'static, V: 'static>(
        &self,
        name: &str,
    ) -> Result<Rc<KeyValueStore<K, V>>, TopologyError> {
        self.store(name)
    }
}

impl<K: 'static, V: Clone + 'static> KTable<K, V> {
    /// Maps each row's value with a transformer, which also receives deletions.
    ///
    /// `supplier` creates one transformer per task. Prefer [`map_values`](Self::map_values) unless you need stores or
    /// the context.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// /// Keeps the offset that a row came from.
    /// struct Origin;
    /// impl ValueTransformer<String, i64, String> for Origin {
    ///     fn transform(&mut self, cx: &mut ValueTransformerContext<'_>, _: &String, value: Option<&i64>) -> Result<Option<String>, BoxError> {
    ///         Ok(Some(format!("{value:?} at {}", cx.record_context().offset)))
    ///     }
    /// }
    /// run(|b| b.table::<String, i64>("in").transform_values(|| Origin).to_stream().to("out"))
    ///     .pipe("in", [("a", Some(7), at(0)), ("a", None, at(1))])
    ///     .gives("out", [("a", Some("Some(7) at 0"), at(0)), ("a", Some("None at 1"), at(1))]);
    /// ```
    ///
    /// Java counterpart: `KTable.transformValues`.
    pub fn transform_values<T, V2>(&self, supplier: impl Fn() -> T + Send + Sync + 'static) -> KTable<K, V2>
    where
        T: ValueTransformer<K, V, V2>,
        V2: DefaultSerde + Clone,
    {
        self.transform_values_with(supplier, Connect::default(), Materialized::unnamed())
    }

    /// Maps values like [`transform_values`](Self::transform_values), with access to the stores in `connect`, which
    /// must be added to the builder. Stores the result if `materialized` has a name.
    pub fn transform_values_with<T, V2>(
        &self,
        supplier: impl Fn() -> T + Send + Sync + 'static,
        connect: Connect,
        materialized: impl Into<Materialized<K, V2>>,
    ) -> KTable<K, V2>
    where
        T: ValueTransformer<K, V, V2>,
        V2: Clone + 'static,
    {
        let materialized = materialized.into();
        let supplier: Arc<Supplier<T>> = Arc::new(supplier);
        let key = materialized.key.clone().unwrap_or_else(|| Arc::clone(&self.key));
        let value = materialized.value.resolve(None);
        let flags = Arc::new(TableFlags::default());
        let stored = materialized.requested_store(&self.builder, NameKind::TransformValues);
        let uses: Vec<Arc<str>> = connect.stores.iter().map(|store| store.as_str().into()).collect();
        let factory = factory::<K, V, V2, T>(
            stored.as_deref().map(Arc::from),
            Arc::clone(&flags),
            Arc::clone(&supplier),
        );
        let node = self.builder.with(|graph| {
            let name = graph.names.node(NameKind::TransformValues, connect.name.as_deref());
            let timing = Timing::immediate(Lookups::Unknown);
            let kind = match &stored {
                None => Processor::using(factory, uses.clone(), timing),
                Some(store) => {
                    let store = StateStore::of(
                        store,
                        Arc::clone(&key),
                        Arc::clone(&value),
                        KeyValueShape,
                        &materialized,
                    );
                    Processor::with_store(factory, store.definition(), timing).using_too(uses.clone())
                }
            };
            graph.add(name, &[self.node], kind)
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
            None => transformed_view(&self.view, uses, supplier),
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
}

type Supplier<T> = dyn Fn() -> T + Send + Sync;

/// A transformer and its connected stores.
struct Transformer<T> {
    name: Arc<str>,
    names: Vec<Arc<str>>,
    stores: TaskStores,
    code: RefCell<T>,
}

impl<T: 'static> Transformer<T> {
    /// Creates the transformer, which lives as long as the task's nodes.
    fn make<K, V, V2>(builder: &mut NodeBuilder<'_>, supplier: &Supplier<T>) -> Rc<Self>
    where
        T: ValueTransformer<K, V, V2>,
    {
        let transformer = Rc::new(Transformer {
            name: builder.name(),
            names: builder.store_names().to_vec(),
            stores: builder.stores(),
            code: RefCell::new(supplier()),
        });
        let (init, close) = (Rc::clone(&transformer), Rc::clone(&transformer));
        builder.on_init(move |cx| {
            operator::init_user(cx, &init.name, |cx| init.code.borrow_mut().init(&mut init.context(cx)))
        });
        builder.on_close(move |_| close.code.borrow_mut().close());
        transformer
    }

    /// Calls the transformer. Returns `None` if the handler skipped a failure.
    fn call<R>(
        &self,
        cx: &mut TaskContext,
        call: impl FnOnce(&mut T, &mut ValueTransformerContext<'_>) -> Result<R, BoxError>,
    ) -> ProcessResult<Option<R>> {
        operator::try_user_with_stores(cx, &self.name, |cx| {
            call(&mut self.code.borrow_mut(), &mut self.context(cx))
        })
    }

    fn context<'a>(&'a self, cx: &'a mut TaskContext) -> ValueTransformerContext<'a> {
        ValueTransformerContext {
            cx,
            name: &self.name,
            names: &self.names,
            stores: &self.stores,
        }
    }
}

fn factory<K: 'static, V: 'static, V2: Clone + 'static, T: ValueTransformer<K, V, V2>>(
    store: Option<Arc<str>>,
    flags: Arc<TableFlags>,
    supplier: Arc<Supplier<T>>,
) -> Arc<dyn NodeFactory> {
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let children = Rc::new(builder.children::<K, Change<V2>>()?);
        let store = store
            .as_ref()
            .map(|name| builder.table_store::<K, V2>(name))
            .transpose()?;
        if let Some(store) = &store {
            store.set_listener(Rc::new(ForwardChanges(Rc::clone(&children))), flags.sends_old());
        }
        let node = Transform {
            children,
            transformer: Transformer::make::<K, V, V2>(builder, &*supplier),
            store,
            sends_old: flags.sends_old(),
        };
        Ok(AnyNode::new::<K, Change<V>>(Rc::new(node)))
    })
}

/// Java: `KTableTransformValues`.
struct Transform<K: 'static, V2, T> {
    children: Rc<Children<K, Change<V2>>>,
    transformer: Rc<Transformer<T>>,
    store: Option<TableStore<K, V2>>,
    sends_old: bool,
}

impl<K: 'static, V: 'static, V2: Clone + 'static, T: ValueTransformer<K, V, V2>> Downstream<K, Change<V>>
    for Transform<K, V2, T>
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Change<V>>) -> ProcessResult {
        let change = record.value;
        let with_old = self.sends_old && self.store.is_none();
        let rows = self.transformer.call(cx, |code, context| {
            let new = code.transform(context, record.key, change.new.as_ref())?;
            let old = match with_old {
                true => code.transform(context, record.key, change.old.as_ref())?,
                false => None,
            };
            let is_latest = change.is_latest;
            Ok(Change { new, old, is_latest })
        })?;
        let Some(rows) = rows else { return Ok(()) };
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

/// Returns a view that transforms a row on each lookup.
fn transformed_view<K: 'static, V: Clone + 'static, V2: 'static, T: ValueTransformer<K, V, V2>>(
    parent: &View<K, V>,
    uses: Vec<Arc<str>>,
    supplier: Arc<Supplier<T>>,
) -> View<K, V2> {
    let parent = parent.clone();
    let stored_by = parent.stored_by.clone();
    let mut stores = parent.stores.clone();
    stores.extend(uses);
    let open = move |builder: &mut NodeBuilder<'_>| {
        let view: Rc<dyn TableView<K, V2>> = Rc::new(TransformedView {
            parent: (parent.open)(builder)?,
            transformer: Transformer::make::<K, V, V2>(builder, &*supplier),
        });
        Ok(view)
    };
    View {
        stored_by,
        stores,
        lookups: Lookups::Unknown,
        is_latest: false,
        open: Arc::new(open),
    }
}

struct TransformedView<K, V, T> {
    parent: Rc<dyn TableView<K, V>>,
    transformer: Rc<Transformer<T>>,
}

impl<K: 'static, V: Clone + 'static, T: 'static> TransformedView<K, V, T> {
    /// Transforms a row in a context that has only the row's timestamp, as in Java.
    fn hand_on<V2>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        row: Option<(V, i64)>,
        read: &mut dyn FnMut(Option<(&V2, i64)>),
    ) -> ProcessResult
    where
        T: ValueTransformer<K, V, V2>,
    {
        let (value, time_ms) = row.map_or((None, -1), |(value, time_ms)| (Some(value), time_ms));
        let place = kept_context(Arc::from(""), -1, -1, time_ms, Headers::default());
        let outer = operator::exchange_record_context(cx, place);
        let made = self
            .transformer
            .call(cx, |code, context| code.transform(context, key, value.as_ref()));
        operator::exchange_record_context(cx, outer);
        if let Some(made) = made? {
            read(made.as_ref().map(|made| (made, time_ms)));
        }
        Ok(())
    }
}

impl<K: 'static, V: Clone + 'static, V2, T: ValueTransformer<K, V, V2>> TableView<K, V2> for TransformedView<K, V, T> {
    fn read(&self, cx: &mut TaskContext, key: &K, read: &mut dyn FnMut(Option<(&V2, i64)>)) -> ProcessResult {
        // Clone the row first: the transformer may use the same store.
        let row = RefCell::new(None);
        self.parent.read(cx, key, &mut |found| {
            *row.borrow_mut() = found.map(|(value, time)| (value.clone(), time));
        })?;
        self.hand_on(cx, key, row.into_inner(), read)
    }

    fn read_as_of(
        &self,
        cx: &mut TaskContext,
        key: &K,
        as_of_ms: i64,
        read: &mut dyn FnMut(Option<(&V2, i64)>),
    ) -> ProcessResult {
        let row = RefCell::new(None);
        self.parent.read_as_of(cx, key, as_of_ms, &mut |found| {
            *row.borrow_mut() = found.map(|(value, time)| (value.clone(), time));
        })?;
        self.hand_on(cx, key, row.into_inner(), read)
    }

    fn is_pending(&self, cx: &TaskContext, key: &K) -> ProcessResult<bool> {
        self.parent.is_pending(cx, key)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &K) {
        self.parent.read_ahead(rows, key);
    }
}
