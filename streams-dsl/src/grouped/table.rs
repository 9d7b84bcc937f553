//! Grouped tables: `count`, `reduce` and `aggregate` with an adder and a subtractor.

use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use streams_core::processor::{
    AnyNode, Children, Downstream, NodeBuilder, NodeFactory, ReadAhead, SinkTarget, TaskContext, Timestamps, TypedSink,
    TypedSource, Upcoming, operator,
};
use streams_core::serde::{ChangeSerde, SharedSerde};
use streams_core::stores::{Redo, TableStore, Update, ValueAndTimestamp};
use streams_core::topology::SourceTopic;
use streams_core::{BoxError, Change, ProcessResult, Record};

use super::adder::Adder;
use super::aggregate::before_and_time;
use super::count::one_more;
use super::store::some_unless_null;
use crate::config::Materialized;
use crate::graph::{Companion, Graph, Kind, Lookups, NodeId, Processor, Repartition, Shared, Timing};
use crate::ktable::{KTable, RequestOld, TableFlags, View};
use crate::names::NameKind;
use crate::node::ForwardChanges;
use crate::stores::{KeyValueShape, StateStore};

/// A table regrouped by a new key, returned by [`KTable::group_by`].
///
/// An update removes the row's old value from its old group and adds the new value to its new group, so aggregations
/// take an adder and a subtractor.
///
/// ```
/// use streams_dsl::{prelude::*, testing::*};
/// run(|b| {
///     let seats = b.table::<String, String>("person-in-town");
///     seats.group_by(|person, town| (town.clone(), person.clone())).count("people").to_stream().to("people-in-town")
/// })
/// .pipe("person-in-town", [("ann", "graz", at(0)), ("bob", "graz", at(1)), ("ann", "linz", at(2))])
/// .gives("people-in-town", [("graz", 1, at(0)), ("graz", 2, at(1)), ("graz", 1, at(2)), ("linz", 1, at(2))]);
/// ```
///
/// Java counterpart: `KGroupedTable`.
pub struct KGroupedTable<K, V> {
    pub(crate) builder: Shared,
    pub(crate) node: NodeId,
    pub(crate) key: SharedSerde<K>,
    pub(crate) value: SharedSerde<V>,
    /// The user's name for the repartition, if any.
    pub(crate) name: Option<String>,
    /// The named repartition's node, which all aggregations share.
    pub(crate) repartition: Arc<Mutex<Option<NodeId>>>,
    pub(crate) drops_unchanged: Arc<AtomicBool>,
}

struct Functions<K, V, A> {
    add: Box<dyn Adder<K, V, A>>,
    subtract: Box<dyn Adder<K, V, A>>,
}

impl<K: 'static, V: 'static> KGroupedTable<K, V> {
    /// Drops the updates that leave a row's group and value as they were, before they are repartitioned. All aggregations of
    /// this grouping then emit fewer updates. Their values are the same, if the subtractor undoes the adder.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let tiers = b.table::<String, i64>("spent").group_by(|_account, cents| ("gold".to_owned(), *cents / 100));
    ///     tiers.drop_unchanged().reduce(|_, new, sum| sum + new, |_, old, sum| sum - old, "points").to_stream().to("points")
    /// })
    /// .pipe("spent", [("a", 100, at(0)), ("a", 150, at(1)), ("a", 200, at(2))])
    /// .gives("points", [("gold", 1, at(0)), ("gold", 2, at(2))]);
    /// ```
    ///
    /// Not in Java.
    #[must_use]
    pub fn drop_unchanged(self) -> Self {
        self.drops_unchanged.store(true, Ordering::Relaxed);
        self
    }

    /// Counts the rows of each group. As in Java, a group that becomes empty has a count of 0.
    ///
    /// Java counterpart: `KGroupedTable.count`. See [`KTable::group_by`] for an example.
    pub fn count(&self, materialized: impl Into<Materialized<K, i64>>) -> KTable<K, i64> {
        let functions = Functions {
            add: Box::new(one_more::<K, V>),
            subtract: Box::new(|_: &K, _: &V, count: Option<i64>| count.map(|count| count - 1)),
        };
        self.add_aggregation(NameKind::TableAggregate, materialized.into(), functions)
    }

    /// Combines the values of each group.
    ///
    /// The first value is stored unchanged. After that, `add` takes the key, a value that enters the group and the
    /// current result; `subtract` takes a value that leaves it. A null result (`None` of an `Option`) deletes the row.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let cents = b.table::<String, i64>("cents").group_by(|account, cents| (account[..1].to_owned(), *cents));
    ///     cents.reduce(|_bank, cents, sum| sum + cents, |_bank, cents, sum| sum - cents, "sums").to_stream().to("sums")
    /// })
    /// .pipe("cents", [("a1", Some(5), at(0)), ("a2", Some(7), at(1)), ("a1", Some(6), at(2)), ("a2", None, at(3))])
    /// .gives("sums", [("a", 5, at(0)), ("a", 12, at(1)), ("a", 13, at(2)), ("a", 6, at(3))]);
    /// ```
    ///
    /// Java counterpart: `KGroupedTable.reduce`.
    pub fn reduce(
        &self,
        add: impl Fn(&K, &V, V) -> V + Send + Sync + 'static,
        subtract: impl Fn(&K, &V, V) -> V + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KTable<K, V>
    where
        V: Clone,
    {
        let materialized = materialized.into().or_value_serde(&self.value);
        let nulls = materialized.value.resolve(None);
        let unless_null = Arc::clone(&nulls);
        let functions = Functions {
            add: Box::new(move |key: &K, value: &V, result: Option<V>| {
                let result = match result {
                    Some(result) => add(key, value, result),
                    None => value.clone(),
                };
                some_unless_null(&*nulls, result)
            }),
            subtract: Box::new(move |key: &K, value: &V, result: Option<V>| {
                some_unless_null(&*unless_null, subtract(key, value, result?))
            }),
        };
        self.add_aggregation(NameKind::TableReduce, materialized, functions)
    }

    /// Aggregates the rows of each group, starting from `init`.
    ///
    /// `add` takes the key, a value that enters the group and the current aggregate (by value); `subtract` takes a
    /// value that leaves it. A null aggregate (`None` of an `Option`) deletes the row.
    ///
    /// An update within a group subtracts the old value and then adds the new one, in one step. A row has the highest
    /// event time of its updates.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let cents = b.table::<String, i64>("cents").group_by(|account, cents| (account[..1].to_owned(), *cents));
    ///     cents
    ///         .aggregate(|| 0, |_bank, cents, sum: i64| sum + cents, |_bank, cents, sum| sum - cents, "sums")
    ///         .to_stream()
    ///         .to("sums")
    /// })
    /// .pipe("cents", [("a1", 5, at(0)), ("a1", 6, at(2))])
    /// .gives("sums", [("a", 5, at(0)), ("a", 6, at(2))]);
    /// ```
    ///
    /// Java counterpart: `KGroupedTable.aggregate`.
    pub fn aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, A) -> A + Send + Sync + 'static,
        subtract: impl Fn(&K, &V, A) -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<K, A> {
        let materialized = materialized.into();
        let nulls = materialized.value.resolve(None);
        let unless_null = Arc::clone(&nulls);
        let functions = Functions {
            add: Box::new(move |key: &K, value: &V, aggregate: Option<A>| {
                some_unless_null(&*nulls, add(key, value, aggregate.unwrap_or_else(&init)))
            }),
            subtract: Box::new(move |key: &K, value: &V, aggregate: Option<A>| {
                some_unless_null(&*unless_null, subtract(key, value, aggregate?))
            }),
        };
        self.add_aggregation(NameKind::TableAggregate, materialized, functions)
    }

    pub(super) fn aggregate_rows<A: 'static>(
        &self,
        materialized: Materialized<K, A>,
        add: impl Adder<K, V, A>,
        subtract: impl Adder<K, V, A>,
    ) -> KTable<K, A> {
        let functions = Functions {
            add: Box::new(add),
            subtract: Box::new(subtract),
        };
        self.add_aggregation(NameKind::TableAggregate, materialized, functions)
    }

    /// Adds the repartition, node and store, numbered in Java's order (`KGroupedTableImpl.doAggregate`).
    fn add_aggregation<A: 'static>(
        &self,
        step: NameKind,
        materialized: Materialized<K, A>,
        functions: Functions<K, V, A>,
    ) -> KTable<K, A> {
        let flags = Arc::new(TableFlags::default());
        let key = materialized.key.clone().unwrap_or_else(|| Arc::clone(&self.key));
        let value = materialized.value.resolve(None);
        let functions = Arc::new(functions);
        let (node, source, store_name) = self.builder.with(|graph| {
            let store_name = graph
                .names
                .store(NameKind::TableAggregate.prefix(), materialized.name.as_deref());
            let sink = graph.names.node(NameKind::Sink, None);
            let source = graph.names.node(NameKind::Source, None);
            let name = graph.names.node(step, None);
            let (source, is_new) = self.input(graph, &store_name, sink, source);
            let factory = factory(
                store_name.as_str().into(),
                Arc::clone(&flags),
                Arc::clone(&self.value),
                functions,
            );
            let store = StateStore::of(
                &store_name,
                Arc::clone(&key),
                Arc::clone(&value),
                KeyValueShape,
                &materialized,
            );
            let node = graph.add(
                name,
                &[source],
                Processor::with_store(factory, store.definition(), Timing::immediate(Lookups::None)),
            );
            if let (true, Some(added)) = (is_new, graph.node_mut(node)) {
                added.companions = vec![
                    (Companion::Sink(source), "-sink".to_owned()),
                    (Companion::Node(source), "-source".to_owned()),
                ];
            }
            (node, source, store_name)
        });
        let view = View::of_store(node, &store_name);
        let request_old: RequestOld = Arc::new(move |_, _| {
            flags.send_old();
            true
        });
        KTable {
            builder: self.builder.clone(),
            node,
            key,
            value,
            sources: vec![source],
            view,
            request_old,
            closing: None,
        }
    }

    /// Returns the repartition that an aggregation reads, and whether this call created it.
    pub(super) fn input(&self, graph: &mut Graph, store: &str, sink: String, source: String) -> (NodeId, bool) {
        let mut known = self.repartition.lock().unwrap_or_else(PoisonError::into_inner);
        if let (Some(node), Some(_)) = (*known, &self.name) {
            return (node, false);
        }
        let topic: Arc<str> = format!("{}-repartition", self.name.as_deref().unwrap_or(store)).into();
        let value: SharedSerde<Change<V>> = Arc::new(ChangeSerde(Arc::clone(&self.value)));
        let typed_sink = TypedSink {
            target: SinkTarget::Fixed(SourceTopic {
                name: Arc::clone(&topic),
                internal: true,
            }),
            key: Arc::clone(&self.key),
            value: Arc::clone(&value),
            partitioner: None,
        };
        let typed_source = TypedSource {
            key: Arc::clone(&self.key),
            value,
            timestamps: Timestamps::FailOnInvalid,
        };
        let repartition = Repartition {
            topic,
            sink_name: sink.into(),
            filter: None,
            partitions: None,
            optimizable: false,
            sink: Arc::new(typed_sink),
            source: Arc::new(typed_source),
        };
        let node = graph.add(source, &[self.node], Kind::Repartition(Box::new(repartition)));
        if let Some(added) = graph.node_mut(node) {
            added.flags.regroups_table = true;
        }
        *known = Some(node);
        (node, true)
    }
}

fn factory<K: 'static, V: 'static, A: 'static>(
    store: Arc<str>,
    flags: Arc<TableFlags>,
    value: SharedSerde<V>,
    functions: Arc<Functions<K, V, A>>,
) -> Arc<dyn NodeFactory> {
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let children = Rc::new(builder.children::<K, Change<A>>()?);
        let store = builder.table_store::<K, A>(&store)?;
        store.set_listener(Rc::new(ForwardChanges(Rc::clone(&children))), flags.sends_old());
        super::suppress_link::connect_table(builder, &store);
        let again = Arc::clone(&functions);
        let changes: SharedSerde<Change<V>> = Arc::new(ChangeSerde(Arc::clone(&value)));
        let redo = store.redo(changes, move |key, change, row| again.apply(key, change, Some(row)));
        let node = TableAggregate {
            redo: redo.filter(|_| functions.add.is_replayed()),
            name: builder.name(),
            children,
            store,
            functions: Arc::clone(&functions),
        };
        Ok(AnyNode::new::<K, Change<V>>(Rc::new(node)))
    })
}

/// Java: `KTableAggregate`, `KTableReduce`.
struct TableAggregate<K: 'static, V, A> {
    name: Arc<str>,
    children: Rc<Children<K, Change<A>>>,
    store: TableStore<K, A>,
    redo: Option<Redo<Change<V>>>,
    functions: Arc<Functions<K, V, A>>,
}

impl<K: 'static, V: 'static, A: 'static> Functions<K, V, A> {
    /// Subtracts the old value, then adds the new one.
    fn apply(&self, key: &K, change: &Change<V>, mut row: Option<A>) -> Result<Option<A>, BoxError> {
        if let (Some(old), true) = (&change.old, row.is_some()) {
            row = self.subtract.add(key, old, row)?;
        }
        match &change.new {
            Some(new) => self.add.add(key, new, row),
            None => Ok(row),
        }
    }
}

impl<K: 'static, V: 'static, A: 'static> Downstream<K, Change<V>> for TableAggregate<K, V, A> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Change<V>>) -> ProcessResult {
        // Tracked separately, because the store keeps no timestamp for a deleted row.
        let mut time = record.timestamp_ms;
        let change = record.value;
        let update = self.store.add(cx, self.redo.as_ref(), record, |cx, before| {
            let (row, combined_ms) = before_and_time(before, record.timestamp_ms);
            // The row's previous timestamp counts only if a value is subtracted or added.
            if change.old.is_some() || change.new.is_some() {
                time = combined_ms;
            }
            let timestamp_ms = time;
            let row = operator::try_user(cx, &self.name, || self.functions.apply(record.key, change, row))?;
            Ok(row.map(|row| row.map(|value| ValueAndTimestamp { value, timestamp_ms })))
        })?;
        match update {
            Update::NullKey => {
                let error: BoxError = "cannot aggregate a change with a null key".into();
                operator::user_code_failed(cx, &self.name, error)
            }
            Update::Skipped | Update::Deferred => Ok(()),
            Update::Changed(change, _) => self
                .children
                .forward(cx, record.with_value(&*change).with_timestamp(time)),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, Change<V>>) {
        crate::node::read_update_ahead(rows, Some(&self.store), &self.children, record);
    }
}
