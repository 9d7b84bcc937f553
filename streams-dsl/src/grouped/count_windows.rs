//! `count_windowed`: windows with a fixed number of records per key.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, ReadAhead, RowBytes, TaskContext,
    Upcoming, forward_released, operator,
};
use streams_core::serde::{Part, PartOfValue, SharedSerde};
use streams_core::stores::{KeyValueStore, Update, ValueAndTimestamp};
use streams_core::topology::{Holds, StoreRole};
use streams_core::{BoxError, ProcessResult, Record};

use super::KGroupedStream;
use super::store::{Names, Seed, some_unless_null};
use crate::config::Materialized;
use crate::kstream::KStream;
use crate::names::NameKind;
use crate::serdes::Chosen;
use crate::stores::KeyValueShape;

const COUNT_WINDOW: Names = Names {
    step: NameKind::CountWindow,
    burns_if_unnamed: false,
};

/// A stream grouped by key into windows with a fixed number of records.
pub struct CountWindowedKStream<K, V> {
    pub(super) grouped: KGroupedStream<K, V>,
    size: u32,
}

impl<K, V> Clone for CountWindowedKStream<K, V> {
    fn clone(&self) -> Self {
        CountWindowedKStream {
            grouped: self.grouped.clone(),
            size: self.size,
        }
    }
}

impl<K: 'static, V: 'static> KGroupedStream<K, V> {
    /// Groups each key's records into windows of `records` records, in processing order and regardless of event time.
    ///
    /// A window emits one result when it is full, and the next window starts. An incomplete window emits nothing.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let samples = b.stream::<String, i64>("samples").group_by_key();
    ///     samples.count_windowed(3).reduce(|_meter, value, sum| sum + value, "sums-of-three").to("sums")
    /// })
    /// .pipe("samples", [("a", 1, at(0)), ("a", 2, at(9)), ("b", 5, at(1)), ("a", 3, at(4)), ("a", 7, at(5))])
    /// .gives("sums", [("a", 6, at(9))]);
    /// ```
    ///
    /// Not in Java.
    #[must_use]
    pub fn count_windowed(&self, records: u32) -> CountWindowedKStream<K, V> {
        if records < 1 {
            let sentence = "a count window must hold at least 1 record";
            self.stream.builder.with(|graph| graph.found(sentence));
        }
        CountWindowedKStream {
            grouped: self.clone(),
            size: records.max(1),
        }
    }
}

impl<K: 'static, V: 'static> CountWindowedKStream<K, V> {
    /// Combines the values of each window like [`KGroupedStream::reduce`]. Records with a null key or value are
    /// [dropped](crate#dropped-records), and do not fill the window.
    #[must_use]
    pub fn reduce(
        &self,
        combine: impl Fn(&K, &V, V) -> V + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KStream<K, V>
    where
        V: Clone,
    {
        let add = move |key: &K, value: &V, sum: Option<V>| match sum {
            Some(sum) => Ok(combine(key, value, sum)),
            None => Ok(value.clone()),
        };
        self.aggregate_rows(add, materialized.into().or_value_serde(&self.grouped.value))
    }

    /// Aggregates each window, starting from `init`. `add` takes the key, the value and the current aggregate.
    ///
    /// Returns a stream with one record per full window, which has the highest event time of the window's records and
    /// the headers of the last one. Records with a null key or value are [dropped](crate#dropped-records), and do not
    /// fill the window.
    ///
    /// The store holds each key's open window. A changelog value is the record count (4 bytes, big-endian), then 1 and
    /// the aggregate's bytes, or 0 for a null aggregate. A full window writes a tombstone.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let words = b.stream::<String, String>("words").group_by_key();
    ///     let pairs = words.count_windowed(2).aggregate(String::new, |_, word, line| line + word, "pairs");
    ///     pairs.to("lines")
    /// })
    /// .pipe("words", [("k", "a", at(0)), ("k", "b", at(1)), ("k", "c", at(2)), ("k", "d", at(3))])
    /// .gives("lines", [("k", "ab", at(1)), ("k", "cd", at(3))]);
    /// ```
    #[must_use]
    pub fn aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, A) -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KStream<K, A> {
        let add = move |key: &K, value: &V, row: Option<A>| Ok(add(key, value, row.unwrap_or_else(&init)));
        self.aggregate_rows(add, materialized.into())
    }

    pub(super) fn aggregate_rows<A: 'static>(
        &self,
        add: impl Fn(&K, &V, Option<A>) -> Result<A, BoxError> + Send + Sync + 'static,
        materialized: Materialized<K, A>,
    ) -> KStream<K, A> {
        let value = materialized.value.resolve(None);
        let row: SharedSerde<Part<Option<A>>> = Arc::new(PartOfValue(Arc::clone(&value)));
        let rows = Materialized {
            name: materialized.name,
            key: materialized.key,
            value: Chosen::Given(Arc::clone(&row)),
            explicit: materialized.explicit,
            store: materialized.store,
            retention: None,
            history: None,
        };
        let (size, input, nulls) = (self.size, Arc::clone(&self.grouped.value), Arc::clone(&value));
        let made = |seed: Seed| {
            Fill {
                size,
                input,
                nulls,
                add: Arc::new(add),
            }
            .factory(seed, self.grouped.store_key(&rows))
        };
        let added = self.grouped.add(COUNT_WINDOW, &rows, row, KeyValueShape, None, made);
        let role = StoreRole::Buffer(Holds::IncompleteWindows);
        self.grouped
            .stream
            .builder
            .with(|graph| graph.set_store_role(added.node, role));
        KStream {
            builder: self.grouped.stream.builder.clone(),
            node: added.node,
            key: Some(self.grouped.store_key(&rows)),
            value: Some(value),
            sources: added.sources,
            key_changed: false,
        }
    }
}

/// The parameters of the node.
struct Fill<V, A, F> {
    size: u32,
    input: SharedSerde<V>,
    nulls: SharedSerde<A>,
    add: Arc<F>,
}

impl<V: 'static, A: 'static, F> Fill<V, A, F> {
    fn factory<K: 'static>(self, seed: Seed, key: SharedSerde<K>) -> Arc<dyn NodeFactory>
    where
        F: Fn(&K, &V, Option<A>) -> Result<A, BoxError> + Send + Sync + 'static,
    {
        Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let node = CountWindow {
                name: builder.name(),
                key: Arc::clone(&key),
                children: builder.children::<K, A>()?,
                store: builder.store::<KeyValueStore<K, Part<Option<A>>>>(&seed.store)?,
                size: self.size,
                input: Arc::clone(&self.input),
                nulls: Arc::clone(&self.nulls),
                add: Arc::clone(&self.add),
            };
            Ok(AnyNode::new::<K, V>(Rc::new(node)))
        })
    }
}

struct CountWindow<K: 'static, V, A: 'static, F> {
    name: Arc<str>,
    key: SharedSerde<K>,
    children: Children<K, A>,
    /// The record count and aggregate of each key's open window.
    store: Rc<KeyValueStore<K, Part<Option<A>>>>,
    size: u32,
    input: SharedSerde<V>,
    nulls: SharedSerde<A>,
    add: Arc<F>,
}

impl<K: 'static, V: 'static, A: 'static, F> Downstream<K, V> for CountWindow<K, V, A, F>
where
    F: Fn(&K, &V, Option<A>) -> Result<A, BoxError>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if self.input.is_null(record.value) {
            return crate::node::lose_record(
                cx,
                Loss::new(&self.name, DropReason::NullValue),
                &*self.key,
                &*self.input,
                record,
            );
        }
        let mut full = None;
        let update = self.store.update(cx, record.key, record, |cx, before| {
            let (count, aggregate, before_ms) = match before {
                Some(row) => (row.value.number, row.value.of, row.timestamp_ms),
                None => (0, None, -1),
            };
            let timestamp_ms = before_ms.max(record.timestamp_ms);
            let added = operator::try_user(cx, &self.name, || (self.add)(record.key, record.value, aggregate))?;
            let Some(added) = added else { return Ok(None) };
            let number = count.saturating_add(1);
            if number >= self.size {
                full = Some((added, timestamp_ms));
                return Ok(Some(None));
            }
            let of = some_unless_null(&*self.nulls, added);
            let value = Part { of, number };
            Ok(Some(Some(ValueAndTimestamp { value, timestamp_ms })))
        })?;
        match (update, full) {
            (Update::NullKey, _) => crate::node::lose_record(
                cx,
                Loss::new(&self.name, DropReason::NullKey),
                &*self.key,
                &*self.input,
                record,
            ),
            // Emit the result now, even if the cache defers the write.
            (Update::Changed(..) | Update::Deferred, Some((aggregate, time_ms))) => {
                self.emit(cx, record.with_value(&aggregate).with_timestamp(time_ms))
            }
            (Update::Changed(..) | Update::Deferred | Update::Skipped, _) => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.store.read_ahead(rows, record.key());
    }
}

impl<K: 'static, V, A: 'static, F> CountWindow<K, V, A, F> {
    fn emit(&self, cx: &mut TaskContext, result: Record<'_, K, A>) -> ProcessResult {
        let bytes =
            |_: &mut TaskContext| RowBytes::of(&self.name, &*self.key, result.key, &*self.nulls, Some(result.value));
        forward_released(cx, self.store.name(), |cx| self.children.forward(cx, result), bytes)
    }
}
