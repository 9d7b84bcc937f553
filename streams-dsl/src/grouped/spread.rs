//! `spread_over`: two-phase aggregation, which lets several tasks share the work for one key.

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_core::processor::{Downstream, DropReason, Loss, TaskContext};
use streams_core::serde::{Part, PartOfKey, PartOfValue, Parts, PartsList, SharedSerde};
use streams_core::{ProcessResult, Record};

use super::KGroupedStream;
use super::adder::{Adder, NextRow};
use super::aggregate::AGGREGATE;
use super::store::some_unless_null;
use crate::config::{Grouped, Materialized};
use crate::kstream::{KStream, Keys};
use crate::ktable::KTable;
use crate::names::NameKind;
use crate::node;
use crate::serdes::Chosen;

/// A grouped stream whose keys are aggregated in parts by several tasks and then merged.
pub struct SpreadKGroupedStream<K, V> {
    grouped: KGroupedStream<K, V>,
    parts: u32,
}

impl<K, V> Clone for SpreadKGroupedStream<K, V> {
    fn clone(&self) -> Self {
        SpreadKGroupedStream {
            grouped: self.grouped.clone(),
            parts: self.parts,
        }
    }
}

impl<K: Clone + 'static, V: 'static> KGroupedStream<K, V> {
    /// Spreads each key's records over `parts` partial aggregates, for streams in which a few hot keys have most of the
    /// records.
    ///
    /// The parts are distributed over the partitions of a repartition topic, aggregated separately and then merged.
    /// With caching, each part emits at most one update per key and commit, so the merging task processes `parts`
    /// updates instead of every record. In event-time and log-time order, that holds only if the result goes to a topic without
    /// passing another store, processor or repartition; otherwise the start logs a warning.
    ///
    /// A record's part is its offset modulo `parts`, which is even and stable across replays. Order is preserved only
    /// within a part, so the aggregate must not depend on it.
    ///
    /// This costs an extra repartition, so use it only for hot keys. For a store `NAME`, it creates:
    /// - topic `NAME-parts-repartition`: the key's bytes and the part number (4 bytes) as key; unchanged values.
    /// - store `NAME-parts` and its changelog: the same keys, each with one aggregate.
    /// - topic `NAME-repartition`: unchanged keys; as value, the part number (4 bytes), then 1 and the aggregate's
    ///   bytes, or 0.
    /// - store `NAME` and its changelog: unchanged keys; as value, all parts, each as number (4 bytes), length (4
    ///   bytes) and bytes. A row is as large as all its parts together.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let clicks = b.stream::<String, i64>("clicks").group_by_key();
    ///     clicks.spread_over(8).count("clicks-by-page").to_stream().to("counts")
    /// })
    /// .pipe("clicks", [("home", 1, at(0)), ("home", 1, at(5)), ("home", 1, at(3))])
    /// .gives("counts", [("home", 1, at(0)), ("home", 2, at(5)), ("home", 3, at(5))]);
    /// ```
    ///
    /// Not in Java, where this requires salting the key manually.
    #[must_use]
    pub fn spread_over(&self, parts: u32) -> SpreadKGroupedStream<K, V> {
        if parts < 1 {
            self.stream
                .builder
                .with(|graph| graph.found("`spread_over` requires at least 1 part"));
        }
        SpreadKGroupedStream {
            grouped: self.clone(),
            parts: parts.max(1),
        }
    }
}

impl<K: Clone + 'static, V: 'static> SpreadKGroupedStream<K, V> {
    /// Counts the records of each key. Records with a null key or value are dropped and reported in the drop metrics.
    pub fn count(&self, materialized: impl Into<Materialized<K, i64>>) -> KTable<K, i64> {
        let add = |_: &K, _: &V, count: Option<i64>| Some(count.unwrap_or(0) + 1);
        self.aggregate_rows(add, |_, one, other| one + other, materialized.into())
    }

    /// Combines the values of each key. `combine` takes the key, a value and the current result. It also merges the
    /// parts, so it must be associative and commutative. Records with a null key or value are
    /// [dropped](crate#dropped-records).
    pub fn reduce(
        &self,
        combine: impl Fn(&K, &V, V) -> V + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KTable<K, V>
    where
        V: Clone,
    {
        let materialized = materialized.into().or_value_serde(&self.grouped.value);
        let combine = Arc::new(combine);
        let merge = Arc::clone(&combine);
        let add = move |key: &K, value: &V, sum: Option<V>| {
            Some(match sum {
                Some(sum) => combine(key, value, sum),
                None => value.clone(),
            })
        };
        self.aggregate_rows(add, move |key, one, other| merge(key, &other, one), materialized)
    }

    /// Aggregates the records of each key. Each part starts from `init`, `add` adds a value to a part, and `merge`
    /// combines two parts.
    ///
    /// The result must not depend on the order of the records or on how they are divided. A null aggregate (`None` of
    /// an `Option`) removes its part. Records with a null key or value are [dropped](crate#dropped-records). A row has
    /// the highest event time of its parts.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let bids = b.stream::<String, i64>("bids").group_by_key().spread_over(2);
    ///     let best = bids.aggregate(|| i64::MIN, |_item, bid, best| best.max(*bid), |_item, one, other| one.max(other), "best-bids");
    ///     best.to_stream().to("best")
    /// })
    /// .pipe("bids", [("cup", 5, at(0)), ("cup", 3, at(1)), ("cup", 9, at(2))])
    /// .gives("best", [("cup", 5, at(0)), ("cup", 5, at(1)), ("cup", 9, at(2))]);
    /// ```
    pub fn aggregate<A: Clone + 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, A) -> A + Send + Sync + 'static,
        merge: impl Fn(&K, A, A) -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<K, A> {
        let materialized = materialized.into();
        let nulls = materialized.value.resolve(None);
        let add = move |key: &K, value: &V, part: Option<A>| {
            some_unless_null(&*nulls, add(key, value, part.unwrap_or_else(&init)))
        };
        self.aggregate_rows(add, merge, materialized)
    }

    pub(super) fn aggregate_rows<A: Clone + 'static>(
        &self,
        add: impl Adder<K, V, A>,
        merge: impl Fn(&K, A, A) -> A + Send + Sync + 'static,
        materialized: Materialized<K, A>,
    ) -> KTable<K, A> {
        let key = self.grouped.store_key(&materialized);
        let value = materialized.value.resolve(None);
        let builder = &self.grouped.stream.builder;
        let name = builder.with(|graph| {
            graph
                .names
                .store(NameKind::Aggregate.prefix(), materialized.name.as_deref())
        });
        let part_name = format!("{name}-parts");
        builder.with(|graph| graph.partial_results.push(format!("{name}-repartition")));

        let part_key: SharedSerde<Part<K>> = Arc::new(PartOfKey(Arc::clone(&key)));
        let grouped = Grouped::with(Arc::clone(&part_key), Arc::clone(&self.grouped.value)).with_name(&part_name);
        let store = stored_as(part_name, part_key, Arc::clone(&value), &materialized);
        let parts = self
            .salted(&key)
            .group_by_key_with(grouped)
            .aggregate_rows(AGGREGATE, store, ToPart(add));

        let updates = parts.to_stream().map(|part: &Part<K>, value: &Option<A>| {
            let update = Part {
                of: value.clone(),
                number: part.number,
            };
            (part.of.clone(), update)
        });
        let grouped = Grouped::with(Arc::clone(&key), PartOfValue(Arc::clone(&value))).with_name(&name);
        let list: SharedSerde<Parts<A>> = Arc::new(PartsList(Arc::clone(&value)));
        let store = stored_as(name, Arc::clone(&key), list, &materialized);
        let rows = updates.group_by_key_with(grouped).aggregate_opt(with_part, store);
        let total = move |key: &K, parts: &Parts<A>| {
            let parts = parts.0.values().cloned();
            parts.reduce(|one, other| merge(key, one, other))
        };
        rows.filter_map_values_with(total, value)
    }

    /// Adds the part number to each key. Null keys are dropped here, before they are salted.
    fn salted(&self, key: &SharedSerde<K>) -> KStream<Part<K>, V> {
        let (parts, key) = (i64::from(self.parts), Arc::clone(key));
        let value = Arc::clone(&self.grouped.value);
        let factory = node::factory::<K, V, Part<K>, V, _>(move |node| Salt {
            node,
            value: Arc::clone(&value),
            key: Arc::clone(&key),
            parts,
        });
        let stream = &self.grouped.stream;
        stream.step(
            NameKind::SelectKey,
            factory,
            Keys::Changed,
            Some(Arc::clone(&self.grouped.value)),
        )
    }
}

/// Adds a value to one part of its key.
struct ToPart<F>(F);

impl<K, V, A, F: Adder<K, V, A>> Adder<Part<K>, V, A> for ToPart<F> {
    fn add(&self, part: &Part<K>, value: &V, row: Option<A>) -> NextRow<A> {
        self.0.add(&part.of, value, row)
    }
}

/// Returns the store settings of `like` with another name and other serdes.
fn stored_as<K, A, K2, A2>(
    name: String,
    key: SharedSerde<K2>,
    value: SharedSerde<A2>,
    like: &Materialized<K, A>,
) -> Materialized<K2, A2> {
    Materialized {
        name: Some(name),
        key: Some(key),
        value: Chosen::Given(value),
        explicit: true,
        store: like.store.clone(),
        retention: None,
        history: None,
    }
}

/// Applies an update to one part. Returns `None` if no part is left.
fn with_part<K, A: Clone>(_: &K, update: &Part<Option<A>>, parts: Option<Parts<A>>) -> Option<Parts<A>> {
    let mut parts = parts.map_or_else(BTreeMap::new, |parts| parts.0);
    match &update.of {
        Some(value) => parts.insert(update.number, value.clone()),
        None => parts.remove(&update.number),
    };
    (!parts.is_empty()).then_some(Parts(parts))
}

struct Salt<K, V> {
    node: node::Parts<Part<K>, V>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    parts: i64,
}

impl<K: Clone + 'static, V: 'static> Downstream<K, V> for Salt<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if self.key.is_null(record.key) {
            let loss = Loss::new(&self.node.name, DropReason::NullKey);
            return node::lose_record(cx, loss, &*self.key, &*self.value, record);
        }
        // A record from a punctuation has offset -1.
        let number = cx.record_context().offset.rem_euclid(self.parts);
        let key = Part {
            of: record.key.clone(),
            number: u32::try_from(number).unwrap_or(0),
        };
        self.node.children.forward(cx, record.with_key(&key))
    }
}
