//! `drop_duplicates`: keeps the first record of each key or id.

mod node;

use std::sync::Arc;
use std::time::Duration;

use streams_core::BoxError;
use streams_core::codec::MetadataKey;
use streams_core::murmur2::partition_for_key;
use streams_core::processor::Partitions;
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::stores::WindowEnds;
use streams_core::topology::Placement;

use self::node::Ids;
use super::repartition::RepartitionParts;
use super::{KStream, Keys};
use crate::config::Materialized;
use crate::graph::{LateLimit, Lookups, Processor, Timing};
use crate::grouped::pair::PairSerde;
use crate::names::NameKind;
use crate::stores::{StateStore, WindowShape};
use crate::windows::millis;

/// The deduplication interval: records less than `within` apart in event time, in either direction, are duplicates. A
/// `Duration` converts into this type.
///
/// ```
/// use streams_dsl::{DuplicatesWithin, HOUR, MINUTE};
/// let retries = DuplicatesWithin::of(MINUTE).grace(HOUR);
/// assert_eq!(retries, DuplicatesWithin::from(MINUTE).grace(HOUR));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DuplicatesWithin {
    within_ms: i64,
    grace_ms: i64,
    scope: Option<IdScope>,
}

/// Among which records `drop_duplicates_by` compares ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum IdScope {
    PerKey,
    AcrossKeys,
    PerPartition,
}

impl DuplicatesWithin {
    /// Creates an interval of `within`, in whole milliseconds, with an equal grace period.
    #[must_use]
    pub fn of(within: Duration) -> Self {
        DuplicatesWithin {
            within_ms: millis(within),
            grace_ms: millis(within),
            scope: None,
        }
    }

    /// Sets how late, in event time, a record may arrive. Defaults to `within`.
    ///
    /// Ids are retained for `within` plus `grace`. A later record could be a duplicate, so it is
    /// [dropped](crate#dropped-records).
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace_ms = millis(grace);
        self
    }

    /// Makes [`drop_duplicates_by`](KStream::drop_duplicates_by) compare only the ids of records with the same key. Two
    /// customers can then both use the id `1`. Records with a null key are [dropped](crate#dropped-records).
    #[must_use]
    pub fn per_key(mut self) -> Self {
        self.scope = Some(IdScope::PerKey);
        self
    }

    /// Makes [`drop_duplicates_by`](KStream::drop_duplicates_by) compare the ids of all records, whatever their keys. It
    /// repartitions the stream by id, and a later grouping or join repartitions it by key again.
    #[must_use]
    pub fn across_keys(mut self) -> Self {
        self.scope = Some(IdScope::AcrossKeys);
        self
    }

    /// Makes [`drop_duplicates_by`](KStream::drop_duplicates_by) compare ids within a partition.
    /// Use it if equal ids always have equal keys, or to keep an existing store. Otherwise, results depend on the partition count.
    #[must_use]
    pub fn per_partition(mut self) -> Self {
        self.scope = Some(IdScope::PerPartition);
        self
    }

    /// Returns how long an id is retained.
    fn retention_ms(self) -> i64 {
        self.within_ms.saturating_add(self.grace_ms)
    }

    /// Returns the inclusive range of event times (ms) in which a record makes one at `timestamp_ms` a duplicate.
    fn around(self, timestamp_ms: i64) -> (i64, i64) {
        let reach = self.within_ms.saturating_sub(1);
        (timestamp_ms.saturating_sub(reach), timestamp_ms.saturating_add(reach))
    }
}

impl From<Duration> for DuplicatesWithin {
    fn from(within: Duration) -> Self {
        DuplicatesWithin::of(within)
    }
}

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Keeps the first record of each key and drops those less than `within` before or after a kept record in event
    /// time.
    ///
    /// Records may arrive out of order. A record more than the grace period behind the operator's stream time (the
    /// highest event time it has seen) is [dropped](crate#dropped-records), because its duplicates may have expired.
    /// The output therefore never contains a duplicate. [`late`](Self::late) returns the late records.
    ///
    /// Duplicates do not count as dropped. Records with a null key are [dropped](crate#dropped-records). If keys may
    /// have changed, the stream is repartitioned first.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("clicks").drop_duplicates(MINUTE, "seen").to("visits"))
    ///     .pipe("clicks", [("a", 1, at(0)), ("a", 2, at(59_999)), ("b", 3, at(7)), ("a", 4, at(60_000))])
    ///     .gives("visits", [("a", 1, at(0)), ("b", 3, at(7)), ("a", 4, at(60_000))]);
    /// ```
    ///
    /// The store is a window store in Java's format. A changelog key is the key's bytes, the event time (8 bytes) and
    /// four zero bytes; the value is the single byte 1. Rows are retained for `within` plus the grace period.
    ///
    /// Use this with exactly-once processing. Under at-least-once, a crash loses no record, but those since the last
    /// commit can pass again.
    ///
    /// Not in Java (KIP-655 proposes `distinct`).
    #[must_use]
    pub fn drop_duplicates(
        &self,
        within: impl Into<DuplicatesWithin>,
        materialized: impl Into<Materialized<K, bool>>,
    ) -> KStream<K, V>
    where
        K: DefaultSerde + Clone,
        V: DefaultSerde,
    {
        let materialized = materialized.into();
        let serde = materialized
            .key
            .clone()
            .or_else(|| self.key.clone())
            .unwrap_or_else(K::shared);
        let placement = Placement::by_key(&serde);
        let within = within.into().per_key();
        self.first_of_each(
            within,
            |_, key: &K, _| Ok(Some(key.clone())),
            materialized,
            serde,
            placement,
        )
    }

    /// Deduplicates like [`drop_duplicates`](Self::drop_duplicates), by the id that `id` returns.
    ///
    /// Choose among which records ids are compared: [`per_key`](DuplicatesWithin::per_key),
    /// [`across_keys`](DuplicatesWithin::across_keys) or [`per_partition`](DuplicatesWithin::per_partition).
    /// Without a choice, the application does not start. Records with a null id are dropped.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let payments = b.stream::<String, String>("payments");
    ///     let within = DuplicatesWithin::of(HOUR).per_key();
    ///     payments.drop_duplicates_by(within, |_account, payment| payment[..2].to_owned(), "payments-seen").to("once")
    /// })
    /// .pipe("payments", [("a", "p1 5 EUR", at(0)), ("a", "p2 5 EUR", at(1)), ("a", "p1 5 EUR again", at(2))])
    /// .gives("once", [("a", "p1 5 EUR", at(0)), ("a", "p2 5 EUR", at(1))]);
    /// ```
    #[must_use]
    pub fn drop_duplicates_by<I: DefaultSerde>(
        &self,
        within: impl Into<DuplicatesWithin>,
        id: impl Fn(&K, &V) -> I + Send + Sync + 'static,
        materialized: impl Into<Materialized<I, bool>>,
    ) -> KStream<K, V>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        let (within, materialized) = (within.into(), materialized.into());
        let serde = materialized.key.clone().unwrap_or_else(I::shared);
        match within.scope {
            Some(IdScope::PerKey) => {
                let key = self.key.clone().unwrap_or_else(K::shared);
                let placement = PairSerde(Arc::clone(&key), Arc::clone(&serde)).placement();
                let pairs = Arc::new(PairSerde(Vec::<u8>::shared(), Arc::clone(&serde)));
                let pair = move |topic: &str, record_key: &K, value: &V| {
                    let (id, mut bytes) = (id(record_key, value), Vec::new());
                    let has_key = key.serialize(topic, record_key, &mut bytes)?;
                    Ok((has_key && !serde.is_null(&id)).then_some((bytes, id)))
                };
                self.first_of_each(within, pair, materialized.without_key_serde(), pairs, placement)
            }
            Some(IdScope::AcrossKeys) => {
                let id = Arc::new(id);
                let by_id = self.repartition_by_id(materialized.name.as_deref(), &serde, Arc::clone(&id));
                let placement = Placement::by_key(&serde);
                let mut kept = by_id.first_of_each(
                    within,
                    move |_, key, value| Ok(Some(id(key, value))),
                    materialized,
                    serde,
                    placement,
                );
                self.builder.with(|graph| {
                    // `late` names the stream that the caller passed.
                    if let Some(outlet) = graph.late_outlets.last_mut() {
                        outlet.input = self.node;
                    }
                });
                kept.key_changed = true;
                kept
            }
            Some(IdScope::PerPartition) | None => self.first_of_each(
                within,
                move |_, key, value| Ok(Some(id(key, value))),
                materialized,
                serde,
                Placement::Everywhere,
            ),
        }
    }

    /// Returns this stream, with equal ids in one partition. It keeps records with a null key.
    fn repartition_by_id<I: 'static>(
        &self,
        store: Option<&str>,
        serde: &SharedSerde<I>,
        id: Arc<impl Fn(&K, &V) -> I + Send + Sync + 'static>,
    ) -> KStream<K, V>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        let serde = Arc::clone(serde);
        let partition = move |topic: &str, key: &K, value: &V, count: i32| {
            let mut bytes = Vec::new();
            // The store reports an id that cannot be serialized, in any partition.
            let _ = serde.serialize(&format!("{topic}-id"), &id(key, value), &mut bytes);
            Partitions::One(partition_for_key(serde.partition_bytes(&bytes), count))
        };
        let key = self.key.clone().unwrap_or_else(K::shared);
        let value = self.value.clone().unwrap_or_else(V::shared);
        let parts = RepartitionParts {
            key: Arc::clone(&key),
            value: Arc::clone(&value),
            partitions: None,
            partitioner: Some(Arc::new(partition)),
            optimizable: false,
        };
        let node = self.builder.with(|graph| {
            let prefix = format!("{}-ids", store.unwrap_or(&graph.name(self.node)));
            let names = graph.names.repartition(&prefix);
            parts.add(graph, names, self.node)
        });
        self.behind(node, key, value)
    }

    /// `id` is passed a topic name for serdes, and returns `None` for a null id.
    fn first_of_each<I: 'static>(
        &self,
        within: DuplicatesWithin,
        id: impl Fn(&str, &K, &V) -> Result<Option<I>, BoxError> + Send + Sync + 'static,
        materialized: Materialized<I, bool>,
        serde: SharedSerde<I>,
        placement: Placement,
    ) -> KStream<K, V>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        let store = self.builder.with(|graph| {
            if within.within_ms < 1 {
                graph.found("the deduplication interval must be at least 1 ms");
            }
            let prefix = NameKind::DropDuplicates.prefix();
            graph.names.store(prefix, materialized.name.as_deref())
        });
        let key = self.key.clone().unwrap_or_else(K::shared);
        let value = self.value.clone().unwrap_or_else(V::shared);
        let stream = self.for_join(Some(&store), Arc::clone(&key), Arc::clone(&value));
        let parts = Ids {
            store: store.as_str().into(),
            clock: MetadataKey::Clock.with(&store).into(),
            serde,
            within,
            id: Arc::new(id),
        };
        let shape = WindowShape {
            ends: WindowEnds::Size(within.within_ms),
            retention_ms: within.retention_ms(),
            bucket_ms: None,
        };
        // Every record runs a range query, which would force a cache flush.
        let materialized = materialized.caching(false);
        let times = (Arc::clone(&parts.serde), materialized.value.resolve(None));
        let definition = StateStore::of(&store, times.0, times.1, shape, &materialized)
            .placed(placement)
            .definition();
        let clock = Arc::clone(&parts.clock);
        let node = self.builder.with(|graph| {
            let name = graph.names.node(NameKind::DropDuplicates, None);
            let kind = Processor::with_store(
                parts.factory(key, value),
                definition,
                Timing::clocked(vec![clock], Lookups::None),
            );
            let node = graph.add(name, &[stream.node], kind);
            self.offer_late(graph, (node, node), &stream.sources);
            graph.set_late_limit(node, LateLimit::Grace(within.grace_ms));
            if let Some(added) = graph.node_mut(node) {
                added.flags.takes_null_keys = within.scope == Some(IdScope::AcrossKeys);
                added.flags.open_choice = within.scope.is_none().then_some(
                    "compares ids within a partition, so its results can depend on the partition count. Choose the scope of \
                     the ids with `DuplicatesWithin::of(..).per_key()` or `.across_keys()`, or keep an existing store with \
                     `.per_partition()`",
                );
            }
            node
        });
        stream.at(node, Keys::Kept(stream.key.clone()), stream.value.clone())
    }
}
