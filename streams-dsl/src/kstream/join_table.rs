//! Stream-table joins.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

use streams_core::metrics::meters::NodeMeter;
use streams_core::processor::{
    AnyNode, Children, Counter, Downstream, DropReason, Loss, NodeBuilder, ReadAhead, TaskContext, Upcoming, operator,
    without_value,
};
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::stores::LookupTimes;
use streams_core::topology::TopologyError;
use streams_core::{BoxError, ProcessResult, Record};

use super::join_grace::{self, Grace};
use super::table_key::TableKey;
use super::{KStream, Keys};
use crate::config::Joined;
use crate::graph::{LateLimit, Lookups, Processor, TableLookup, Timing};
use crate::ktable::{KTable, TableView};
use crate::names::NameKind;
use crate::node::lose_record;
use crate::windows::millis;
use streams_core::config::ProcessingOrder;
use streams_core::dead_letters::null_reason;
use streams_core::error::catch_user;

/// Combines a record with its matching row, if any. A `None` result emits nothing.
pub(super) type Joiner<K, V, VT, V2> = dyn Fn(&K, &V, Option<&VT>) -> Result<Option<V2>, BoxError> + Send + Sync;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Joins each record with the table's current row for its key or, for a versioned table, the row as of the record's
    /// event time.
    ///
    /// Records without a matching row produce no output, and neither do table updates. Records with a null key or value
    /// are [dropped](crate#dropped-records). A result has the event time and headers of the stream record.
    ///
    /// Both sides must have the same partition count. If the stream's keys may have changed, it is repartitioned first.
    ///
    /// A [`Windowed`](crate::Windowed) key matches the row of its inner key, so the result of a windowed aggregation
    /// can be joined directly. Java requires a new key and a repartition for that.
    ///
    /// In arrival order, the task picks records by event time only while both topics have some available, and
    /// `max.task.idle.ms` sets how long it waits for an empty one.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let prices = b.table::<String, i64>("prices");
    ///     b.stream::<String, i64>("orders").join_table(&prices, |_item, count, price| count * price).to("turnover")
    /// })
    /// .pipe("prices", [("tea", 3, at(0))])
    /// .pipe("orders", [("tea", 2, at(1)), ("ink", 9, at(2))])
    /// .gives("turnover", [("tea", 6, at(1))]);
    /// ```
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let prices = b.table::<String, i64>("prices");
    ///     b.stream::<String, i64>("usage")
    ///         .group_by_key()
    ///         .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
    ///         .reduce(|_customer, units, sum| sum + units, "hourly-usage")
    ///         .to_stream()
    ///         .join_table(&prices, |_hour, units, price| units.unwrap_or_default() * price)
    ///         .to("bills")
    /// })
    /// .pipe("prices", [("ann", 3, at(0))])
    /// .pipe("usage", [("ann", 2, at(1))])
    /// .gives("bills", [(window("ann", 0), 6, at(1))]);
    /// ```
    ///
    /// Java counterpart: `KStream.join(KTable, …)`.
    #[must_use]
    pub fn join_table<KT: 'static, VT: 'static, V2: 'static>(
        &self,
        table: &KTable<KT, VT>,
        join: impl Fn(&K, &V, &VT) -> V2 + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde + TableKey<KT>,
        V: DefaultSerde,
    {
        self.join_table_with(table, join, Joined::default())
    }

    /// Joins like [`join_table`](Self::join_table), with the settings in `joined`.
    #[must_use]
    pub fn join_table_with<KT: 'static, VT: 'static, V2: 'static>(
        &self,
        table: &KTable<KT, VT>,
        join: impl Fn(&K, &V, &VT) -> V2 + Send + Sync + 'static,
        joined: Joined<K, V>,
    ) -> KStream<K, V2>
    where
        K: TableKey<KT>,
    {
        let joiner = move |key: &K, value: &V, row: Option<&VT>| Ok(row.map(|row| join(key, value, row)));
        self.add_table_join(table, NameKind::Join, Arc::new(joiner), joined)
    }

    /// Joins like [`join_table`](Self::join_table), but passes `None` if no row matches or the key is null. Records
    /// with a null value are [dropped](crate#dropped-records).
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let planes = b.table::<String, i64>("planes");
    ///     b.stream::<String, i64>("departures")
    ///         .left_join_table(&planes, |_tail, miles, seats| miles * seats.copied().unwrap_or(100))
    ///         .to("seat-miles")
    /// })
    /// .pipe("planes", [("N1", 55, at(0))])
    /// .pipe("departures", [("N1", 10, at(1)), ("N2", 10, at(2))])
    /// .gives("seat-miles", [("N1", 550, at(1)), ("N2", 1000, at(2))]);
    /// ```
    ///
    /// Java counterpart: `KStream.leftJoin(KTable, …)`.
    #[must_use]
    pub fn left_join_table<KT: 'static, VT: 'static, V2: 'static>(
        &self,
        table: &KTable<KT, VT>,
        join: impl Fn(&K, &V, Option<&VT>) -> V2 + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde + TableKey<KT>,
        V: DefaultSerde,
    {
        self.left_join_table_with(table, join, Joined::default())
    }

    /// Joins like [`left_join_table`](Self::left_join_table), with the settings in `joined`.
    #[must_use]
    pub fn left_join_table_with<KT: 'static, VT: 'static, V2: 'static>(
        &self,
        table: &KTable<KT, VT>,
        join: impl Fn(&K, &V, Option<&VT>) -> V2 + Send + Sync + 'static,
        joined: Joined<K, V>,
    ) -> KStream<K, V2>
    where
        K: TableKey<KT>,
    {
        let joiner = move |key: &K, value: &V, row: Option<&VT>| Ok(Some(join(key, value, row)));
        self.add_table_join(table, NameKind::LeftJoin, Arc::new(joiner), joined)
    }

    pub(super) fn add_table_join<KT: 'static, VT: 'static, V2: 'static>(
        &self,
        table: &KTable<KT, VT>,
        step: NameKind,
        joiner: Arc<Joiner<K, V, VT, V2>>,
        joined: Joined<K, V>,
    ) -> KStream<K, V2>
    where
        K: TableKey<KT>,
    {
        let key = joined.key.resolve(self.key.as_ref());
        let value = joined.value.resolve(self.value.as_ref());
        let stream = self.for_join(joined.name.as_deref(), Arc::clone(&key), Arc::clone(&value));
        let (view, is_left) = (table.view.clone(), step == NameKind::LeftJoin);
        let (stores, stored_by, lookups) = (view.stores.clone(), view.stored_by.clone(), view.lookups);
        let (key_serde, same_builder) = (Arc::clone(&key), self.builder.same_as(&table.builder));
        let history_ms = self.builder.with(|graph| graph.history_ms(&stored_by));
        let is_versioned = history_ms.is_some();
        let is_latest = view.is_latest;
        let history = stores.first().filter(|_| is_versioned && !is_latest).cloned();
        let shares_input = table.sources.iter().any(|source| stream.sources.contains(source));
        let grace = joined.grace.map(|grace| Grace {
            grace_ms: millis(grace),
            key: Arc::clone(&key),
            value: Arc::clone(&value),
        });
        let factory = move |builder: &mut NodeBuilder<'_>, buffer: Option<&str>| -> Result<AnyNode, TopologyError> {
            let join = TableJoin {
                name: builder.name(),
                children: builder.children::<K, V2>()?,
                late: builder.late_children::<K, V>()?,
                history: history.clone(),
                lookups: history
                    .as_ref()
                    .map(|store| LookupTimes::open(builder.context(), store)),
                shares_input,
                rows: (view.open)(builder)?,
                key: Arc::clone(&key),
                value: Arc::clone(&value),
                joiner: Arc::clone(&joiner),
                meter: builder.meter(),
                is_left,
                is_latest,
            };
            match (&grace, buffer) {
                (Some(grace), Some(buffer)) => grace.before(builder, buffer, join),
                _ => Ok(AnyNode::new::<K, V>(Rc::new(join))),
            }
        };
        let (with_grace, grace_ms) = (joined.grace.is_some(), joined.grace.map_or(0, millis));
        let mut sources = stream.sources.clone();
        sources.extend(table.sources.iter().filter(|source| !stream.sources.contains(source)));
        let node = self.builder.with(|graph| {
            if !same_builder {
                graph.found("cannot join a stream with a table from a different builder");
            }
            let name = graph.names.node(step, joined.name.as_deref());
            for node in stored_by {
                graph.materialize(node);
            }
            if with_grace && !is_versioned {
                graph.found(format!(
                    "join `{name}` has a grace period, so its table must be versioned: use `Materialized::versioned`"
                ));
            }
            if let Some(history_ms) = history_ms.filter(|history_ms| *history_ms < grace_ms) {
                graph.found(format!(
                    "join `{name}` has a grace period of {grace_ms} ms, but its table's history retention is only \
                     {history_ms} ms; pass at least the grace period to `Materialized::versioned`"
                ));
            }
            if same_builder && !is_latest {
                graph.refuse_rows_of_another_time(&TableLookup {
                    join: &name,
                    stream: stream.node,
                    table: table.node,
                    history_ms,
                });
            }
            graph.copartitions.push(sources.clone());
            let kind = if with_grace {
                let buffer = join_grace::buffer_name(&name);
                let (store, clock) = (join_grace::buffer(&buffer, &key_serde), join_grace::clock(&buffer));
                let factory = move |builder: &mut NodeBuilder<'_>| factory(builder, Some(&buffer));
                let timing = Timing::buffering(clock, grace_ms, 1, lookups);
                Processor::with_store(Arc::new(factory), store, timing).using_too(stores)
            } else {
                let factory = move |builder: &mut NodeBuilder<'_>| factory(builder, None);
                Processor::using(Arc::new(factory), stores, Timing::immediate(lookups))
            };
            let node = graph.add(name, &[stream.node], kind);
            if let Some(added) = graph.node_mut(node) {
                added.flags.takes_null_keys = is_left;
            }
            if !is_latest && lookups == Lookups::Tables {
                graph.set_late_limit(node, LateLimit::History(history_ms));
            }
            if is_versioned {
                self.offer_late(graph, (node, node), &stream.sources);
            }
            graph.join_by_key(
                node,
                table.stored_key(),
                vec![stream.sources.clone(), table.sources.clone()],
            );
            node
        });
        KStream {
            sources,
            ..stream.at(node, Keys::Kept(Some(key_serde)), None)
        }
    }
}

struct TableJoin<K, V, KT, VT, V2> {
    name: Arc<str>,
    children: Children<K, V2>,
    late: Children<K, V>,
    /// The table's store, if it is versioned.
    history: Option<Arc<str>>,
    lookups: Option<LookupTimes>,
    /// Whether the stream's records may also update the table.
    shares_input: bool,
    rows: Rc<dyn TableView<KT, VT>>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    joiner: Arc<Joiner<K, V, VT, V2>>,
    meter: Rc<NodeMeter>,
    is_left: bool,
    /// Whether a versioned table is read as of the task's stream time instead of the record's.
    is_latest: bool,
}

impl<K: TableKey<KT> + 'static, V: 'static, KT, VT, V2: 'static> Downstream<K, V> for TableJoin<K, V, KT, VT, V2> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let null_key = self.key.is_null(record.key);
        if self.value.is_null(record.value) || (null_key && !self.is_left) {
            let loss = Loss::new(&self.name, null_reason(null_key));
            return lose_record(cx, loss, &*self.key, &*self.value, record);
        }
        let is_miss = Cell::new(false);
        let join = |row: Option<&VT>| {
            is_miss.set(row.is_none() && !null_key);
            catch_user(|| (self.joiner)(record.key, record.value, row))?
        };
        let joined = if null_key {
            join(None)
        } else {
            let mut time_ms = record.timestamp_ms;
            if self.is_latest {
                time_ms = time_ms.max(cx.stream_time_ms());
            }
            join_row(cx, &*self.rows, (TableKey::<KT>::table_key(record.key), time_ms), &join)?
        };
        self.meter.joined(!is_miss.get());
        if let Some(lookups) = self.lookups.filter(|_| !null_key) {
            // A record that looks up its key and then replaces the row is not late for itself.
            let time_ms = record.timestamp_ms.saturating_sub(i64::from(self.shares_input));
            lookups.note(cx, time_ms, !is_miss.get());
        }
        if let (Some(store), true) = (&self.history, is_miss.get())
            && operator::is_before_history(cx, store, record.timestamp_ms)?
        {
            let loss = Loss::new(&self.name, DropReason::Late).unless_kept(self.late.are_read());
            lose_record(cx, loss.counted(Counter::ByReason), &*self.key, &*self.value, record)?;
            self.late.forward(cx, record)?;
            // The record may have had a row, so a left join's result could be wrong. Java emits it.
            if cx.processing_order() != ProcessingOrder::Arrival {
                return Ok(());
            }
        } else if is_miss.get() && !self.is_left {
            cx.counters.unmatched_records += 1;
        }
        match operator::try_user(cx, &self.name, || joined)? {
            Some(Some(value)) => self.children.forward_value(cx, record, value),
            Some(None) | None => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.rows.read_ahead(rows, TableKey::<KT>::table_key(record.key()));
        self.children.read_ahead(rows, without_value(record));
    }
}

/// Looks up a row and calls `join` while it is borrowed. A versioned table is read as of `time_ms` (ms since the Unix
/// epoch).
pub(super) fn join_row<K, VT, R>(
    cx: &mut TaskContext,
    rows: &dyn TableView<K, VT>,
    (key, time_ms): (&K, i64),
    join: &dyn Fn(Option<&VT>) -> Result<Option<R>, BoxError>,
) -> ProcessResult<Result<Option<R>, BoxError>> {
    let joined = RefCell::new(Ok(None));
    rows.read_as_of(cx, key, time_ms, &mut |row| {
        *joined.borrow_mut() = join(row.map(|(value, _)| value))
    })?;
    Ok(joined.into_inner())
}
