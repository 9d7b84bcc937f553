//! `top_n`: the values with the highest scores, of a grouped stream, of its windows, or of a grouped table.

mod leaders;

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use streams_core::error::catch_user;
use streams_core::processor::{FixedKeyContext, FixedKeyProcessor, FixedKeyRecord, operator};
use streams_core::serde::{DefaultSerde, List, Part, PartOfValue, Serde, SerdeError, SharedSerde};
use streams_core::stores::prefix_scan_from;
use streams_core::{BoxError, Change, Windowed};

use self::leaders::{Leader, RecentGroups};
use super::pair::PairSerde;
use super::{KGroupedStream, KGroupedTable, TimeWindowedKStream};
use crate::Connect;
use crate::config::Materialized;
use crate::graph::Shared;
use crate::kstream::KStream;
use crate::ktable::KTable;
use crate::names::NameKind;
use crate::stores::KeyValueShape;

/// The result of `top_n`: values by descending score. Its default serde is Java's list format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Top<V>(pub Vec<V>);

impl<V> Deref for Top<V> {
    type Target = [V];

    fn deref(&self) -> &[V] {
        &self.0
    }
}

/// The serde of [`Top`], given the serde of one value.
#[derive(Clone, Copy, Debug, Default)]
pub struct TopSerde<S>(pub List<S>);

impl<V: DefaultSerde + Clone> DefaultSerde for Top<V> {
    type Serde = TopSerde<V::Serde>;
}

impl<V, S: Serde<V>> Serde<Top<V>> for TopSerde<S> {
    fn serialize(&self, topic: &str, top: &Top<V>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        self.0.serialize(topic, &top.0, out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Top<V>, SerdeError> {
        self.0.deserialize(topic, bytes).map(Top)
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        Serde::<Vec<V>>::to_json(&self.0, topic, bytes)
    }

    fn format(&self) -> String {
        Serde::<Vec<V>>::format(&self.0)
    }

    fn field_names(&self) -> Vec<String> {
        Serde::<Vec<V>>::field_names(&self.0)
    }

    fn older_formats(&self) -> Vec<String> {
        Serde::<Vec<V>>::older_formats(&self.0)
    }
}

/// The largest `n`. The whole result is one record.
const MAX_N: usize = 10_000;

fn check(builder: &Shared, n: usize) {
    if !(1..=MAX_N).contains(&n) {
        builder.with(|graph| graph.found(format!("`top_n` requires n between 1 and {MAX_N}, got {n}")));
    }
}

/// Returns the aggregator for streams. Of equal scores, the earlier record ranks higher.
fn keep_top<K, V: Clone, S: Ord>(n: usize, score: impl Fn(&V) -> S) -> impl Fn(&K, &V, Top<V>) -> Top<V> {
    move |_, value, Top(mut values)| {
        let new = score(value);
        let rank = values.partition_point(|other| score(other) >= new);
        if rank < n {
            values.insert(rank, value.clone());
        }
        values.truncate(n);
        Top(values)
    }
}

impl<K: 'static, V: Clone + 'static> KGroupedStream<K, V> {
    /// Keeps the `n` values of each key that have the highest scores; `n` is 1 to 10,000. Of equal scores, the earlier
    /// record ranks higher. To rank totals that change, use [`KGroupedTable::top_n`].
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let largest = b.stream::<String, i64>("uploads").group_by_key().top_n(2, |bytes| *bytes, "largest");
    ///     largest.to_stream().map_values(|_, top| format!("{:?}", top.as_deref().unwrap_or_default())).to("largest")
    /// })
    /// .pipe("uploads", [("t", 5, at(0)), ("t", 9, at(1)), ("t", 7, at(2))])
    /// .gives("largest", [("t", "[5]", at(0)), ("t", "[9, 5]", at(1)), ("t", "[9, 7]", at(2))]);
    /// ```
    ///
    /// Not in Java.
    pub fn top_n<S: Ord + 'static>(
        &self,
        n: usize,
        score: impl Fn(&V) -> S + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, Top<V>>>,
    ) -> KTable<K, Top<V>> {
        check(&self.stream.builder, n);
        self.aggregate(|| Top(Vec::new()), keep_top(n, score), materialized)
    }
}

impl<K: Clone + 'static, V: Clone + 'static> TimeWindowedKStream<K, V> {
    /// Keeps the `n` values of each key and window that have the highest scores, like [`KGroupedStream::top_n`].
    pub fn top_n<S: Ord + 'static>(
        &self,
        n: usize,
        score: impl Fn(&V) -> S + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, Top<V>>>,
    ) -> KTable<Windowed<K>, Top<V>> {
        check(&self.grouped.stream.builder, n);
        self.aggregate(|| Top(Vec::new()), keep_top(n, score), materialized)
    }
}

impl<K: DefaultSerde + Clone, V: Clone + 'static> KGroupedTable<K, V> {
    /// Keeps the `n` rows of each group that have the highest scores; `n` is 1 to 10,000. When a row's score falls or the
    /// row is deleted, the next one takes its place. An empty group is deleted. The result cannot be versioned, and has the
    /// timestamp of the change that caused it.
    ///
    /// `rank` returns a row's score and its id, such as the customer. Equal scores are ordered by the bytes of their ids,
    /// and rows with the same score and id count as copies of each other. `rank` must always give the same result for a value.
    ///
    /// The store `<name>-ranks` holds all rows in order, so an update reads at most `n` of them however large the group is.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let totals = b.table::<String, i64>("totals");
    ///     let top = totals.group_by(|_customer, total| ("all".to_owned(), *total)).top_n(1, |total| (*total, ()), "top");
    ///     top.to_stream().map_values(|_, top| format!("{:?}", top.as_deref().unwrap_or_default())).to("top")
    /// })
    /// .pipe("totals", [("a", 9, at(0)), ("b", 5, at(1)), ("a", 2, at(2))])
    /// .gives("top", [("all", "[9]", at(0)), ("all", "[5]", at(2))]);
    /// ```
    ///
    /// Not in Java.
    pub fn top_n<I: DefaultSerde>(
        &self,
        n: usize,
        rank: impl Fn(&V) -> (i64, I) + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, Top<V>>>,
    ) -> KTable<K, Top<V>> {
        check(&self.builder, n);
        let materialized = materialized.into();
        materialized.reject_versioned(&self.builder, "top_n");
        let name = materialized.name.as_ref().map(|name| format!("{name}-ranks"));
        let (store, source) = self.builder.with(|graph| {
            let store = graph.names.store(NameKind::TableAggregate.prefix(), name.as_deref());
            let (sink, source) = (
                graph.names.node(NameKind::Sink, None),
                graph.names.node(NameKind::Source, None),
            );
            let (source, _) = self.input(graph, &store, sink, source);
            (store, source)
        });
        let ranked: SharedSerde<(i64, I)> = Arc::new(PairSerde(i64::shared(), I::shared()));
        let pair = || PairSerde(Arc::clone(&self.key), Arc::clone(&ranked));
        let copies: SharedSerde<Copies<V>> = Arc::new(PartOfValue(Arc::clone(&self.value)));
        let ranks = materialized.companion(&store, Arc::new(pair()), copies, KeyValueShape);
        let ranks = ranks.placed(pair().placement()).definition();
        self.builder.with(|graph| graph.stores.push(ranks));
        let changes: KStream<K, Change<V>> = KStream {
            builder: self.builder.clone(),
            node: source,
            key: Some(Arc::clone(&self.key)),
            value: None,
            sources: vec![source],
            key_changed: false,
        };
        let connect = Connect::named(&store).store(&store).with_max_delay(Duration::ZERO);
        let ranking = Arc::new(Ranking {
            n,
            store,
            keys: pair(),
            value: Arc::clone(&self.value),
            rank: Box::new(rank),
        });
        let rank = move || Rank {
            ranking: Arc::clone(&ranking),
            topic: None,
            recent: RecentGroups::default(),
        };
        let tops = changes.process_values_with(rank, connect);
        tops.to_table(materialized)
    }
}

/// A value and the number of table rows that have its rank.
type Copies<V> = Part<Option<V>>;
type RankOf<V, I> = Box<dyn Fn(&V) -> (i64, I) + Send + Sync>;

struct Ranking<K, V, I> {
    n: usize,
    /// Maps a group, an inverted score and an id to [`Copies`].
    store: String,
    keys: PairSerde<K, (i64, I)>,
    value: SharedSerde<V>,
    rank: RankOf<V, I>,
}

struct Rank<K, V, I> {
    ranking: Arc<Ranking<K, V, I>>,
    /// The changelog of the ranks, from the first record on.
    topic: Option<String>,
    recent: RecentGroups<V>,
}

/// Maps scores to numbers whose big-endian bytes are in descending order of the scores, and back.
fn invert(score: i64) -> i64 {
    score ^ i64::MAX
}

impl<K: Clone + 'static, V: Clone + 'static, I: 'static> FixedKeyProcessor<K, Change<V>, Option<Top<V>>>
    for Rank<K, V, I>
{
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, K, Option<Top<V>>>,
        record: FixedKeyRecord<'_, K, Change<V>>,
    ) -> Result<(), BoxError> {
        let (ranking, change) = (&*self.ranking, record.value());
        let ranks = cx.key_value_store::<(K, (i64, I)), Copies<V>>(&ranking.store)?;
        // Both ranks come first, so that a panic in the user's function leaves the store unchanged.
        let steps = [(&change.old, -1), (&change.new, 1)].map(|(value, step)| {
            let value = value.as_ref()?;
            Some(((ranking.rank)(value), value, step))
        });
        let changelog = || operator::topics(cx).internal(&format!("{}-changelog", ranking.store));
        let topic: &str = self.topic.get_or_insert_with(changelog);
        let mut prefix = Vec::new();
        if !ranking.keys.prefix(topic, record.key(), &mut prefix)? {
            return Ok(());
        }
        let (mut leaders, mut highest_changed) = (self.recent.take(&prefix), i64::MIN);
        for ((score, id), value, step) in steps.into_iter().flatten() {
            let key = (record.key().clone(), (invert(score), id));
            let bytes = ranking.key_bytes(topic, &key)?;
            let before = match leaders.copies(&bytes) {
                Some(copies) => u32::try_from(copies)?,
                None => ranks.read(cx, &key, |row| row.map_or(0, |(row, _)| row.number))?,
            };
            let number = before.saturating_add_signed(step);
            let row = (number > 0).then(|| Part {
                number,
                of: Some(value.clone()),
            });
            ranks.put(cx, &key, row, record.as_record())?;
            leaders.note(Leader::new(bytes, score, usize::try_from(number)?));
            highest_changed = highest_changed.max(score);
        }
        let mut scanned = BTreeMap::new();
        let values = &mut scanned;
        let nth_score = leaders.nth_score(ranking.n, |from| {
            // Moved in, so that the iterator can keep it.
            let values = { values };
            Ok(prefix_scan_from(&ranks, cx, &prefix, from)?.map(move |row| {
                let (key, row) = row?;
                let ((_, (inverted, _)), bytes) = (&key, ranking.key_bytes(topic, &key)?);
                values.insert(bytes.clone(), row.value.of);
                Ok(Leader::new(
                    bytes,
                    invert(*inverted),
                    usize::try_from(row.value.number)?,
                ))
            }))
        })?;
        if nth_score.is_some_and(|score| highest_changed < score) {
            self.recent.put_back(prefix, leaders);
            return Ok(());
        }
        let read = |bytes: &[u8]| {
            if let Some(value) = scanned.remove(bytes) {
                return Ok(value);
            }
            let key = ranking.keys.deserialize(topic, Some(bytes))?;
            Ok(ranks.get(cx, &key)?.and_then(|row| row.value.of))
        };
        let top = leaders.top(ranking.n, read, |value| ranking.heap_bytes(topic, value))?;
        self.recent.put_back(prefix, leaders);
        Ok(cx.forward(record.with_value(&(!top.is_empty()).then_some(Top(top))))?)
    }
}

impl<K: 'static, V: 'static, I: 'static> Ranking<K, V, I> {
    fn key_bytes(&self, topic: &str, key: &(K, (i64, I))) -> Result<Vec<u8>, SerdeError> {
        // Most keys then need a single allocation.
        let mut bytes = Vec::with_capacity(128);
        self.keys.serialize(topic, key, &mut bytes)?;
        Ok(bytes)
    }

    /// Estimates the memory of a value as the caches do. A value for which that fails is too large to keep.
    fn heap_bytes(&self, topic: &str, value: &V) -> usize {
        let estimate = catch_user(|| {
            if let Some(bytes) = self.value.heap_bytes(value) {
                return Some(bytes);
            }
            let mut bytes = Vec::new();
            self.value.serialize(topic, value, &mut bytes).ok()?;
            Some(4 * bytes.len())
        });
        estimate.ok().flatten().unwrap_or(usize::MAX)
    }
}
