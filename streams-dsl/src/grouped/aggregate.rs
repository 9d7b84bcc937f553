//! Non-windowed `aggregate`, and the node that it shares with `count` and `reduce`.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming,
    operator,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::{
    KeyValueStore, Redo, TableStore, Update, ValueAndTimestamp, take_expired_updates, without_backup,
};
use streams_core::{Change, ProcessResult, Record};

use super::KGroupedStream;
use super::adder::{Adder, TryAdd};
use super::store::{Names, Seed, some_unless_null};
use crate::config::Materialized;
use crate::ktable::KTable;
use crate::names::NameKind;
use crate::node::ForwardChanges;
use crate::stores::KeyValueShape;
use streams_core::error::catch_user;

pub(super) const AGGREGATE: Names = Names {
    step: NameKind::Aggregate,
    burns_if_unnamed: false,
};

impl<K: 'static, V: 'static> KGroupedStream<K, V> {
    /// Aggregates the records of each key into a table.
    ///
    /// `init` creates the initial aggregate. `add` takes the key, the value and the current aggregate (by value) and
    /// returns the new aggregate. A null aggregate (`None` of an `Option`) deletes the row.
    ///
    /// Records with a null key or value are [dropped](crate#dropped-records). A row has the highest event time of its
    /// records. With caching (the default), each commit emits the latest aggregate of each changed key; without it,
    /// every update is emitted.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, i64>("payments")
    ///         .group_by_key()
    ///         .aggregate(|| 0, |_account, cents, sum: i64| sum + cents, "balance")
    ///         .to_stream()
    ///         .to("balances")
    /// })
    /// .pipe("payments", [("a", 5, at(10)), ("a", 7, at(3))])
    /// .gives("balances", [("a", 5, at(10)), ("a", 12, at(10))]);
    /// ```
    ///
    /// Java counterpart: `KGroupedStream.aggregate`.
    pub fn aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, A) -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<K, A> {
        let materialized = materialized.into();
        let serde = materialized.value.resolve(None);
        self.aggregate_rows(AGGREGATE, materialized, move |key: &K, value: &V, row: Option<A>| {
            some_unless_null(&*serde, add(key, value, row.unwrap_or_else(&init)))
        })
    }

    /// Aggregates like [`aggregate`](Self::aggregate), with an optional aggregate: `add` receives `None` if the key has
    /// no row, and returns `None` to delete the row.
    pub fn aggregate_opt<A: 'static>(
        &self,
        add: impl Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<K, A> {
        self.aggregate_rows(AGGREGATE, materialized.into(), add)
    }

    pub(super) fn aggregate_rows<A: 'static, F>(
        &self,
        names: Names,
        materialized: Materialized<K, A>,
        row: F,
    ) -> KTable<K, A>
    where
        F: Adder<K, V, A>,
    {
        let serde = materialized.value.resolve(None);
        let value = Arc::clone(&self.value);
        let added = self.add(names, &materialized, Arc::clone(&serde), KeyValueShape, None, |seed| {
            factory(seed, Arc::clone(&self.key), value, Arc::new(row))
        });
        self.table(added, &materialized, serde)
    }
}

pub(super) fn factory<K: 'static, V: 'static, A: 'static, F>(
    seed: Seed,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    row: Arc<F>,
) -> Arc<dyn NodeFactory>
where
    F: Adder<K, V, A>,
{
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let children = Rc::new(builder.children::<K, Change<A>>()?);
        let store = builder.table_store::<K, A>(&seed.store)?;
        store.set_listener(Rc::new(ForwardChanges(Rc::clone(&children))), seed.flags.sends_old());
        super::suppress_link::connect_table(builder, &store);
        let adder = Arc::clone(&row);
        let redo = store.redo(Arc::clone(&value), move |key, value, row| {
            adder.add(key, value, Some(row))
        });
        let node = Aggregate {
            redo: redo.filter(|_| row.is_replayed()),
            name: builder.name(),
            children,
            late: builder.late_children::<K, V>()?,
            store,
            key: Arc::clone(&key),
            value: Arc::clone(&value),
            row: Arc::clone(&row),
        };
        if let TableStore::Versioned(store) = &node.store
            && node.late.are_read()
        {
            take_expired_updates(store);
        }
        Ok(AnyNode::new::<K, V>(Rc::new(node)))
    })
}

struct Aggregate<K: 'static, V, A, F> {
    name: Arc<str>,
    children: Rc<Children<K, Change<A>>>,
    late: Children<K, V>,
    store: TableStore<K, A>,
    redo: Option<Redo<V>>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    row: Arc<F>,
}

impl<K: 'static, V: 'static, A: 'static, F> Downstream<K, V> for Aggregate<K, V, A, F>
where
    F: Adder<K, V, A>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if self.value.is_null(record.value) {
            return crate::node::lose_record(
                cx,
                Loss::new(&self.name, DropReason::NullValue),
                &*self.key,
                &*self.value,
                record,
            );
        }
        if let Some(add) = self.row.borrowing()
            && let TableStore::Plain(store) = &self.store
            && store.is_cached()
            && self.try_add_to_row(cx, store, record, add)?
        {
            return Ok(());
        }
        // Tracked separately, because the store keeps no timestamp for a deleted row.
        let mut time = record.timestamp_ms;
        let expired = cx.counters.dropped_for(DropReason::Expired);
        let update = self.store.add(cx, self.redo.as_ref(), record, |cx, before| {
            let (before, timestamp_ms) = before_and_time(before, record.timestamp_ms);
            time = timestamp_ms;
            let row = operator::try_user(cx, &self.name, || self.row.add(record.key, record.value, before))?;
            Ok(row.map(|row| row.map(|value| ValueAndTimestamp { value, timestamp_ms })))
        })?;
        match update {
            Update::NullKey => crate::node::lose_record(
                cx,
                Loss::new(&self.name, DropReason::NullKey),
                &*self.key,
                &*self.value,
                record,
            ),
            Update::Skipped if cx.counters.dropped_for(DropReason::Expired) > expired => self.late.forward(cx, record),
            Update::Skipped | Update::Deferred => Ok(()),
            Update::Changed(change, _) => self
                .children
                .forward(cx, record.with_value(&*change).with_timestamp(time)),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        crate::node::read_update_ahead(rows, Some(&self.store), &self.children, record);
    }
}

impl<K: 'static, V, A: 'static, F> Aggregate<K, V, A, F> {
    /// Adds a record to a row that stays in the cache until `add` has succeeded. Returns `false` if the key has no row.
    fn try_add_to_row(
        &self,
        cx: &mut TaskContext,
        store: &KeyValueStore<K, A>,
        record: Record<'_, K, V>,
        add: &TryAdd<K, V, A>,
    ) -> ProcessResult<bool> {
        let found = store.read(cx, record.key, |row| {
            let (before, before_ms) = row?;
            Some((catch_user(|| add(record.key, record.value, Some(before))), before_ms))
        })?;
        let Some((result, before_ms)) = found else {
            return Ok(false);
        };
        if let Some(next) = operator::try_user(cx, &self.name, || result?)? {
            let timestamp_ms = before_ms.max(record.timestamp_ms);
            let row = next.map(|value| ValueAndTimestamp { value, timestamp_ms });
            without_backup(store, || store.update(cx, record.key, record, |_, _| Ok(Some(row))))?;
        }
        Ok(true)
    }
}

/// Returns a row's value and the event time of its update, which never decreases.
pub(super) fn before_and_time<A>(before: Option<ValueAndTimestamp<A>>, timestamp_ms: i64) -> (Option<A>, i64) {
    match before {
        Some(before) => (Some(before.value), before.timestamp_ms.max(timestamp_ms)),
        None => (None, timestamp_ms),
    }
}
