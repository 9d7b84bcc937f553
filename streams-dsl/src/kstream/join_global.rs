//! Joins of a stream with a global table.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::metrics::meters::NodeMeter;
use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, ReadAhead, TaskContext, Upcoming, lose, operator,
    without_value,
};
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::{ProcessResult, Record};

use super::join_table::{Joiner, join_row};
use super::{KStream, Keys};
use crate::config::Joined;
use crate::graph::{Lookups, Processor, Timing};
use crate::ktable::{GlobalKTable, TableView};
use crate::names::NameKind;
use streams_core::error::catch_user;

type Selector<K, V, KG> = dyn Fn(&K, &V) -> KG + Send + Sync;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Joins each record with the global table's row for the key that `select` returns.
    ///
    /// Records without a matching row produce no output. The result keeps the record's key, so no repartition is
    /// needed. Records with a null selected key or a null value are [dropped](crate#dropped-records).
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let airlines = b.global_table::<String, String>("airlines");
    ///     b.stream::<i64, String>("flights")
    ///         .join_global(&airlines, |_id, carrier| carrier.clone(), |_id, _carrier, name| name.clone())
    ///         .to("flights-by-name")
    /// })
    /// .pipe("airlines", [("UA", "United", at(0))])
    /// .pipe("flights", [(1, "UA", at(1)), (2, "XX", at(2))])
    /// .gives("flights-by-name", [(1, "United", at(1))]);
    /// ```
    ///
    /// Java counterpart: `KStream.join(GlobalKTable, …)`.
    #[must_use]
    pub fn join_global<KG: 'static, VG: 'static, V2: 'static>(
        &self,
        table: &GlobalKTable<KG, VG>,
        select: impl Fn(&K, &V) -> KG + Send + Sync + 'static,
        join: impl Fn(&K, &V, &VG) -> V2 + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.join_global_with(table, select, join, Joined::default())
    }

    /// Joins like [`join_global`](Self::join_global), with the settings in `joined`.
    #[must_use]
    pub fn join_global_with<KG: 'static, VG: 'static, V2: 'static>(
        &self,
        table: &GlobalKTable<KG, VG>,
        select: impl Fn(&K, &V) -> KG + Send + Sync + 'static,
        join: impl Fn(&K, &V, &VG) -> V2 + Send + Sync + 'static,
        joined: Joined<K, V>,
    ) -> KStream<K, V2> {
        let joiner = move |key: &K, value: &V, row: Option<&VG>| Ok(row.map(|row| join(key, value, row)));
        self.add_global_join(table, Arc::new(select), Arc::new(joiner), false, joined)
    }

    /// Joins like [`join_global`](Self::join_global), but passes `None` if no row matches or the selected key is null.
    /// Records with a null value are [dropped](crate#dropped-records).
    ///
    /// Java counterpart: `KStream.leftJoin(GlobalKTable, …)`.
    #[must_use]
    pub fn left_join_global<KG: 'static, VG: 'static, V2: 'static>(
        &self,
        table: &GlobalKTable<KG, VG>,
        select: impl Fn(&K, &V) -> KG + Send + Sync + 'static,
        join: impl Fn(&K, &V, Option<&VG>) -> V2 + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.left_join_global_with(table, select, join, Joined::default())
    }

    /// Joins like [`left_join_global`](Self::left_join_global), with the settings in `joined`.
    #[must_use]
    pub fn left_join_global_with<KG: 'static, VG: 'static, V2: 'static>(
        &self,
        table: &GlobalKTable<KG, VG>,
        select: impl Fn(&K, &V) -> KG + Send + Sync + 'static,
        join: impl Fn(&K, &V, Option<&VG>) -> V2 + Send + Sync + 'static,
        joined: Joined<K, V>,
    ) -> KStream<K, V2> {
        let joiner = move |key: &K, value: &V, row: Option<&VG>| Ok(Some(join(key, value, row)));
        self.add_global_join(table, Arc::new(select), Arc::new(joiner), true, joined)
    }

    pub(super) fn add_global_join<KG: 'static, VG: 'static, V2: 'static>(
        &self,
        table: &GlobalKTable<KG, VG>,
        select: Arc<Selector<K, V, KG>>,
        joiner: Arc<Joiner<K, V, VG, V2>>,
        is_left: bool,
        joined: Joined<K, V>,
    ) -> KStream<K, V2> {
        let value = joined.value.resolve(self.value.as_ref());
        let (selected, rows) = (Arc::clone(&table.key), table.clone());
        let same_builder = self.builder.same_as(&table.builder);
        let uses = vec![Arc::clone(&table.store)];
        let factory = Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let join = GlobalJoin {
                name: builder.name(),
                children: builder.children::<K, V2>()?,
                rows: rows.open(builder)?,
                selected: Arc::clone(&selected),
                value: Arc::clone(&value),
                select: Arc::clone(&select),
                joiner: Arc::clone(&joiner),
                meter: builder.meter(),
                is_left,
            };
            Ok(AnyNode::new::<K, V>(Rc::new(join)))
        });
        let node = self.builder.with(|graph| {
            if !same_builder {
                graph.found("cannot join a stream with a global table from a different builder");
            }
            // Java uses this name for the inner join too.
            let name = graph.names.node(NameKind::LeftJoin, joined.name.as_deref());
            let node = graph.add(
                name,
                &[self.node],
                Processor::using(factory, uses, Timing::immediate(Lookups::Tables)),
            );
            if let Some(added) = graph.node_mut(node) {
                (added.flags.value_changing, added.flags.takes_null_keys) = (true, is_left);
            }
            node
        });
        self.at(node, Keys::Kept(self.key.clone()), None)
    }
}

struct GlobalJoin<K, V, KG, VG, V2> {
    name: Arc<str>,
    children: Children<K, V2>,
    rows: Rc<dyn TableView<KG, VG>>,
    selected: SharedSerde<KG>,
    value: SharedSerde<V>,
    select: Arc<Selector<K, V, KG>>,
    joiner: Arc<Joiner<K, V, VG, V2>>,
    meter: Rc<NodeMeter>,
    is_left: bool,
}

impl<K, V: 'static, KG: 'static, VG, V2: 'static> Downstream<K, V> for GlobalJoin<K, V, KG, VG, V2> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if self.value.is_null(record.value) {
            return lose(cx, Loss::new(&self.name, DropReason::NullValue));
        }
        let selected = operator::call_user(cx, &self.name, || (self.select)(record.key, record.value))?;
        let Some(selected) = selected else { return Ok(()) };
        let null_key = self.selected.is_null(&selected);
        if null_key && !self.is_left {
            let loss = Loss::new(&self.name, DropReason::NullKey);
            return lose(cx, loss.because("the key to look up is null"));
        }
        let is_miss = Cell::new(false);
        let join = |row: Option<&VG>| {
            is_miss.set(row.is_none() && !null_key);
            catch_user(|| (self.joiner)(record.key, record.value, row))?
        };
        let joined = if null_key {
            join(None)
        } else {
            join_row(cx, &*self.rows, (&selected, record.timestamp_ms), &join)?
        };
        self.meter.joined(!is_miss.get());
        if is_miss.get() && !self.is_left {
            cx.counters.unmatched_records += 1;
        }
        match operator::try_user(cx, &self.name, || joined)? {
            Some(Some(value)) => self.children.forward_value(cx, record, value),
            Some(None) | None => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.children.read_ahead(rows, without_value(record));
    }
}
