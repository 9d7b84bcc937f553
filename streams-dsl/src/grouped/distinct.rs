//! `count_distinct`, windowed and non-windowed. Each distinct item is a separate row in a second store.

mod expiring;

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{AnyNode, Children, Downstream, NodeBuilder, NodeFactory, TaskContext, operator};
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::stores::{KeyValueStore, Update, ValueAndTimestamp, WindowEnds, WindowStore, log_store_after};
use streams_core::topology::{StoreDefinition, TopologyError};
use streams_core::{ProcessResult, Record, Windowed};

use super::count::{COUNT, one_more};
use super::pair::PairSerde;
use super::window_node::{AddItem, KeepFrom, WindowItems};
use super::windowed::WindowKind;
use super::{KGroupedStream, TimeWindowedKStream};
use crate::config::Materialized;
use crate::graph::{Kind, Lookups, Processor, Timing};
use crate::kstream::KStream;
use crate::ktable::KTable;
use crate::names::NameKind;
use crate::stores::{KeyValueShape, StoreShape, WindowShape};

impl<K: Clone + 'static, V: 'static> KGroupedStream<K, V> {
    /// Counts exactly how many different items each key has had. `item` picks the item from a record; two items are
    /// equal if their bytes are. A repeated item produces no update. Records with a null key or value are
    /// [dropped](crate#dropped-records).
    ///
    /// The store `<name>-items` has one row per key and item, so an update costs the same however large the set is. With
    /// a [TTL](Materialized::ttl), an item counts until that long after its latest record, and a key without items is deleted. An
    /// item from before the TTL counts from its first record until it is seen again. The result cannot be versioned.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let logins = b.stream::<String, String>("logins").group_by_key();
    ///     logins.count_distinct(|_tenant, user| user.clone(), "seats").to_stream().to("seats")
    /// })
    /// .pipe("logins", [("t", "u1", at(0)), ("t", "u1", at(1)), ("t", "u2", at(2))])
    /// .gives("seats", [("t", 1, at(0)), ("t", 2, at(2))]);
    /// ```
    ///
    /// Not in Java.
    pub fn count_distinct<I: DefaultSerde>(
        &self,
        item: impl Fn(&K, &V) -> I + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, i64>>,
    ) -> KTable<K, i64> {
        let mut materialized = materialized.into();
        let (items, definition) = Items::new(self, item, &materialized, KeyValueShape);
        let (key, value) = (Arc::clone(&self.key), Arc::clone(&self.value));
        // The items have taken the TTL. A cache of the counts could hide a tombstone.
        if materialized.store.ttl_ms.take().is_some() {
            let steps = self.after_items(expiring::factory(items, key, value), definition, i64::shared());
            return steps.aggregate_rows(COUNT, materialized.caching(false), expiring::add_step::<K>);
        }
        let factory = Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let node = NewItems {
                name: builder.name(),
                children: builder.children::<K, V>()?,
                store: builder.store::<KeyValueStore<(K, I), bool>>(&items.store)?,
                serdes: (Arc::clone(&key), Arc::clone(&value)),
                item: Arc::clone(&items.item),
            };
            Ok(AnyNode::new::<K, V>(Rc::new(node)))
        });
        self.after_items(factory, definition, Arc::clone(&self.value))
            .count(materialized)
    }

    /// Adds the node that has the store of the items, and returns its output.
    fn after_items<V2: 'static>(
        &self,
        factory: Arc<dyn NodeFactory>,
        items: StoreDefinition,
        value: SharedSerde<V2>,
    ) -> KGroupedStream<K, V2> {
        let (node, sources) = self.stream.builder.with(|graph| {
            let name = graph.names.node(NameKind::Distinct, None);
            let (parent, sources) = self.input(graph, &items.spec.name);
            let kind = Processor::with_store(factory, items, Timing::immediate(Lookups::None));
            (graph.add(name, &[parent], kind), sources)
        });
        let stream = KStream {
            builder: self.stream.builder.clone(),
            node,
            key: self.stream.key.clone(),
            value: Some(Arc::clone(&value)),
            sources,
            key_changed: false,
        };
        KGroupedStream {
            stream,
            key: Arc::clone(&self.key),
            value,
            name: self.name.clone(),
            repartition: Arc::clone(&self.repartition),
        }
    }
}

impl<K: Clone + 'static, V: 'static> TimeWindowedKStream<K, V> {
    /// Counts exactly how many different items each key has in each window, like [`KGroupedStream::count_distinct`]. The
    /// items expire with their window. As in [`count`](Self::count), null values are included. Sliding windows are not
    /// supported; `build()` reports them.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let days = b.stream::<String, String>("logins").group_by_key().windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO));
    ///     days.count_distinct(|_tenant, user| user.clone(), "active").to_stream().to("active")
    /// })
    /// .pipe("logins", [("t", "u1", at(0)), ("t", "u1", at(1)), ("t", "u1", at(86_400_000))])
    /// .gives("active", [(window("t", 0), 1, at(0)), (window("t", 86_400_000), 1, at(86_400_000))]);
    /// ```
    ///
    /// Not in Java.
    pub fn count_distinct<I: DefaultSerde>(
        &self,
        item: impl Fn(&K, &V) -> I + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, i64>>,
    ) -> KTable<Windowed<K>, i64> {
        let materialized = materialized.into();
        let (counts, ends, _) = self.sizes(materialized.retention);
        let shape = WindowShape {
            ends: WindowEnds::Size(ends.longest_ms()),
            retention_ms: counts.retention_ms,
            bucket_ms: None,
        };
        let (items, definition) = Items::new(&self.grouped, item, &materialized, shape);
        let store = Arc::clone(&items.store);
        let table = self.aggregate_items(COUNT, materialized, Some(Arc::new(items)), one_more::<K, V>);
        table.builder.with(|graph| {
            if matches!(self.windows, WindowKind::Sliding(_)) {
                graph.found("`count_distinct` does not support sliding windows; use hopping windows");
            }
            graph.stores.push(definition);
            if let Some(Kind::Processor(processor)) = graph.node_mut(table.node).map(|node| &mut node.kind) {
                processor.uses.push(store);
            }
        });
        table
    }
}

type ItemOf<K, V, I> = Arc<dyn Fn(&K, &V) -> I + Send + Sync>;

/// The store of the items and the function that picks them.
struct Items<K, V, I> {
    store: Arc<str>,
    item: ItemOf<K, V, I>,
}

impl<K: 'static, V: 'static, I: DefaultSerde> Items<K, V, I> {
    fn new(
        grouped: &KGroupedStream<K, V>,
        item: impl Fn(&K, &V) -> I + Send + Sync + 'static,
        counts: &Materialized<K, i64>,
        shape: impl StoreShape,
    ) -> (Self, StoreDefinition) {
        counts.reject_versioned(&grouped.stream.builder, "count_distinct");
        let name = counts.name.as_ref().map(|name| format!("{name}-items"));
        let prefix = NameKind::Distinct.prefix();
        let store = grouped
            .stream
            .builder
            .with(|graph| graph.names.store(prefix, name.as_deref()));
        let pair = PairSerde(grouped.store_key(counts), I::shared());
        let placement = pair.placement();
        let key: SharedSerde<(K, I)> = Arc::new(pair);
        let definition = counts.companion(&store, key, bool::shared(), shape);
        let (store, item) = (store.into(), Arc::new(item));
        (Items { store, item }, definition.placed(placement).definition())
    }
}

impl<K: Clone + 'static, V: 'static, I: 'static> WindowItems<K, V> for Items<K, V, I> {
    fn takes_nulls(&self) -> bool {
        true
    }

    fn open(
        &self,
        builder: &mut NodeBuilder<'_>,
        counts: &str,
        keep_from: KeepFrom,
    ) -> Result<AddItem<K, V>, TopologyError> {
        let store = builder.store::<WindowStore<(K, I), bool>>(&self.store)?;
        log_store_after(builder.context(), &self.store, counts);
        store.keep_from(keep_from);
        let (name, item) = (builder.name(), Arc::clone(&self.item));
        Ok(Box::new(move |cx, window, record| {
            let Some(item) = operator::call_user(cx, &name, || item(record.key, record.value))? else {
                return Ok(false);
            };
            let key = (record.key.clone(), item);
            let update =
                store.update_window(cx, &key, window, record, |_, row| Ok(if_new(row, record.timestamp_ms)))?;
            Ok(matches!(update, Update::Changed(..)))
        }))
    }
}

type Row = Option<ValueAndTimestamp<bool>>;

/// Returns the row to write, or `None` to leave an existing one.
fn if_new(row: Row, timestamp_ms: i64) -> Option<Row> {
    let value = true;
    row.is_none().then_some(Some(ValueAndTimestamp { value, timestamp_ms }))
}

/// Forwards the first record of each key and item.
struct NewItems<K: 'static, V, I: 'static> {
    name: Arc<str>,
    children: Children<K, V>,
    store: Rc<KeyValueStore<(K, I), bool>>,
    serdes: (SharedSerde<K>, SharedSerde<V>),
    item: ItemOf<K, V, I>,
}

impl<K: Clone + 'static, V: 'static, I: 'static> Downstream<K, V> for NewItems<K, V, I> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        // The count drops and reports these.
        if self.serdes.0.is_null(record.key) || self.serdes.1.is_null(record.value) {
            return self.children.forward(cx, record);
        }
        let Some(item) = operator::call_user(cx, &self.name, || (self.item)(record.key, record.value))? else {
            return Ok(());
        };
        let key = (record.key.clone(), item);
        match self
            .store
            .update(cx, &key, record, |_, row| Ok(if_new(row, record.timestamp_ms)))?
        {
            Update::Changed(..) => self.children.forward(cx, record),
            Update::NullKey | Update::Skipped | Update::Deferred => Ok(()),
        }
    }
}
