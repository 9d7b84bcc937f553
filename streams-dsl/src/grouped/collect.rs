//! `collect`: passes all values of a closed window to a closure. It is a count that emits on close, a second store with one row
//! per value, and a node that reads those rows for each final count.

mod rows;
mod sessions;

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, NodeBuilder, RowBytes, TaskContext, forward_released, operator,
};
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::topology::{StoreDefinition, TopologyError};
use streams_core::{BoxError, Change, ProcessResult, Record, Windowed};

use self::rows::{Arrangement, ReadValues, RowKey, ValueStore, Values};
use super::count::{COUNT, one_more};
use super::pair::PairSerde;
use super::revisions::{AddRecomputation, Collected, Recomputed, Revision, needed_for_revisions};
use super::window_node::missed_windows;
use super::{EmitStrategy, KGroupedStream, SessionWindowedKStream, TimeWindowedKStream};
use crate::config::Materialized;
use crate::graph::{Kind, LateOutlet, Lookups, Processor, Timing};
use crate::kstream::KStream;
use crate::ktable::KTable;
use crate::names::NameKind;
use crate::serdes::Chosen;
use crate::stores::KeyValueShape;
use streams_core::error::catch_user;

/// The values of a closed window, ordered by event time and then by arrival. They are read from the store one by one.
///
/// If a value cannot be read, the iteration ends, the closure's result is discarded and the stream thread fails.
pub struct WindowValues<'a, V> {
    rows: Values<V>,
    outcome: &'a mut ProcessResult,
}

impl<V> Iterator for WindowValues<'_, V> {
    type Item = V;

    fn next(&mut self) -> Option<V> {
        if self.outcome.is_ok() {
            match self.rows.next()? {
                Ok(value) => return Some(value),
                Err(error) => *self.outcome = Err(error),
            }
        }
        None
    }
}

impl<K: Clone + 'static, V: Clone + 'static> TimeWindowedKStream<K, V> {
    /// Keeps the values of each key and window, and passes them to `finish` when the window closes. Returns a stream with one
    /// result per window, which has the highest event time of its values. The emit strategy does not apply.
    ///
    /// Each value is one row in the store `<name>-values`, so a record costs the same however many values its window
    /// has. The store `<name>` has their number. Late records, and those with a null key or value, are
    /// [dropped](crate#dropped-records). To add late records to their windows, call [`KStream::with_revisions`].
    ///
    /// The iterator reads one row at a time. A result that you write to a topic must still fit into one Kafka record,
    /// about 1 MB.
    ///
    /// Prefer this to a list in an `aggregate`. That list is a single row with the same limit. If a handler or
    /// `bad_records` can skip failures, it is also serialized before every update, so that it survives a panic.
    /// `try_aggregate` avoids that copy in tumbling, hopping and calendar windows.
    ///
    /// This works with all windows that close by time. Sliding windows cost more, because a record updates every one
    /// that it is in.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let hours = b.stream::<String, i64>("latencies").group_by_key().windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
    ///     let medians = hours.collect(
    ///         |_hour, values| {
    ///             let mut sorted: Vec<i64> = values.collect();
    ///             sorted.sort_unstable();
    ///             sorted[sorted.len() / 2]
    ///         },
    ///         "latencies-by-hour",
    ///     );
    ///     medians.to("medians")
    /// })
    /// .pipe("latencies", [("a", 90, at(0)), ("a", 10, at(1)), ("a", 20, at(1)), ("a", 5, at(3_600_000))])
    /// .gives("medians", [(window("a", 0), 20, at(1))]);
    /// ```
    ///
    /// Not in Java.
    #[must_use]
    pub fn collect<R: 'static>(
        &self,
        finish: impl Fn(&Windowed<K>, WindowValues<'_, V>) -> R + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KStream<Windowed<K>, R> {
        self.try_collect(move |window, values| Ok(finish(window, values)), materialized)
    }

    /// Collects like [`collect`](Self::collect), with a closure that can fail. An error goes to the processing handler. If that
    /// skips it, the window has no result.
    #[must_use]
    pub fn try_collect<R: 'static>(
        &self,
        finish: impl Fn(&Windowed<K>, WindowValues<'_, V>) -> Result<R, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KStream<Windowed<K>, R> {
        let (values, counts) = Collection::new(&self.grouped, materialized.into(), Arrangement::of(self.windows));
        let finals = self.clone().emit_strategy(EmitStrategy::OnWindowClose);
        let counts = finals.aggregate_items(COUNT, counts, Some(Arc::new(values.store.clone())), one_more::<K, V>);
        values.read_after(&self.grouped, &counts, finish)
    }

    /// Returns the records that [`collect`](Self::collect) drops as late, like [`late`](Self::late). `collected` must be its
    /// direct result.
    #[must_use]
    pub fn late_of<R>(&self, collected: &KStream<Windowed<K>, R>) -> KStream<Windowed<K>, V> {
        late_of(&self.grouped, collected)
    }
}

impl<K: Clone + 'static, V: Clone + 'static> SessionWindowedKStream<K, V> {
    /// Passes the values of each session to `finish` when it closes; see [`TimeWindowedKStream::collect`].
    ///
    /// Merging sessions moves no value. Once its result is committed, a session's values are deleted when the next session
    /// closes, with one tombstone each.
    ///
    /// The commit that deletes them holds those tombstones in memory.
    #[must_use]
    pub fn collect<R: 'static>(
        &self,
        finish: impl Fn(&Windowed<K>, WindowValues<'_, V>) -> R + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KStream<Windowed<K>, R> {
        self.try_collect(move |window, values| Ok(finish(window, values)), materialized)
    }

    /// Collects like [`collect`](Self::collect), with a closure that can fail. An error goes to the processing handler. If that
    /// skips it, the window has no result.
    #[must_use]
    pub fn try_collect<R: 'static>(
        &self,
        finish: impl Fn(&Windowed<K>, WindowValues<'_, V>) -> Result<R, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KStream<Windowed<K>, R> {
        let (values, counts) = Collection::new(&self.grouped, materialized.into(), Arrangement::Sessions);
        let finals = self.clone().emit_strategy(EmitStrategy::OnWindowClose);
        let counts = finals.count_items(counts, Some(Arc::new(values.store.clone())));
        values.read_after(&self.grouped, &counts, finish)
    }

    /// Returns the records that [`collect`](Self::collect) drops as late, like [`late`](Self::late). `collected` must be its
    /// direct result.
    #[must_use]
    pub fn late_of<R>(&self, collected: &KStream<Windowed<K>, R>) -> KStream<Windowed<K>, V> {
        late_of(&self.grouped, collected)
    }
}

fn late_of<K: 'static, V: 'static, R>(
    grouped: &KGroupedStream<K, V>,
    collected: &KStream<Windowed<K>, R>,
) -> KStream<Windowed<K>, V> {
    let serdes = (collected.key.clone(), Some(Arc::clone(&grouped.value)));
    let problem =
        "`late_of` requires the direct result of `collect` on this windowed stream, not a stream derived from it";
    grouped
        .stream
        .late_for((&collected.builder, collected.node), serdes, problem)
}

/// The store of the values, before it is added to the graph.
struct Collection<V> {
    store: ValueStore,
    definition: StoreDefinition,
    value: SharedSerde<V>,
}

impl<V: 'static> Collection<V> {
    /// Also returns the settings for the store of the counts.
    fn new<K: 'static>(
        grouped: &KGroupedStream<K, V>,
        materialized: Materialized<K, V>,
        arrangement: Arrangement,
    ) -> (Self, Materialized<K, i64>) {
        let name = materialized.name.as_ref().map(|name| format!("{name}-values"));
        let builder = &grouped.stream.builder;
        let name = builder.with(|graph| graph.names.store(NameKind::Aggregate.prefix(), name.as_deref()));
        let position: SharedSerde<(i64, i64)> = Arc::new(PairSerde(i64::shared(), i64::shared()));
        let pair = PairSerde(grouped.store_key(&materialized), position);
        let placement = pair.placement();
        let key: SharedSerde<RowKey<K>> = Arc::new(pair);
        let value = materialized.value.resolve(Some(&grouped.value));
        let rows = match arrangement.window_shape() {
            Some(shape) => materialized.companion(&name, key, Arc::clone(&value), shape),
            None => materialized.companion(&name, key, Arc::clone(&value), KeyValueShape),
        };
        let collection = Collection {
            store: ValueStore {
                name: name.into(),
                arrangement,
            },
            definition: rows.placed(placement).definition(),
            value,
        };
        let counts = Materialized {
            name: materialized.name,
            key: materialized.key,
            value: Chosen::Given(i64::shared()),
            explicit: materialized.explicit,
            store: materialized.store,
            retention: materialized.retention,
            history: materialized.history,
        };
        (collection, counts)
    }

    /// Adds the store, and the node that calls `finish` for each final count.
    fn read_after<K: Clone + 'static, R: 'static>(
        self,
        grouped: &KGroupedStream<K, V>,
        counts: &KTable<Windowed<K>, i64>,
        finish: impl Fn(&Windowed<K>, WindowValues<'_, V>) -> Result<R, BoxError> + Send + Sync + 'static,
    ) -> KStream<Windowed<K>, R> {
        let Collection {
            store,
            definition,
            value,
        } = self;
        let (store_name, finish): (_, Arc<Finish<K, V, R>>) = (Arc::clone(&store.name), Arc::new(finish));
        let reading = Arc::new(Reading {
            store,
            counts: counts.view.stores.first().cloned().unwrap_or_default(),
            key: Arc::clone(&counts.key),
            value,
        });
        let collected = Collected {
            counts: counts.node,
            recompute: recomputation(Arc::clone(&reading), Arc::clone(&finish)),
        };
        let factory = Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let node = reading.open(builder, Arc::clone(&finish))?;
            Ok(AnyNode::new::<Windowed<K>, Change<i64>>(Rc::new(node)))
        });
        let node = counts.builder.with(|graph| {
            graph.stores.push(definition);
            if let Some(Kind::Processor(count)) = graph.node_mut(counts.node).map(|node| &mut node.kind) {
                count.uses.push(Arc::clone(&store_name));
            }
            let name = graph.names.node(NameKind::ToStream, None);
            let mut uses = counts.view.stores.clone();
            uses.push(store_name);
            let node = graph.add(
                name,
                &[counts.node],
                Processor::using(factory, uses, Timing::immediate(Lookups::None)),
            );
            if let Some(added) = graph.node_mut(node) {
                added.flags.streams_table = true;
            }
            graph.revisable.insert(node, Arc::new(collected));
            graph.late_outlets.push(LateOutlet {
                result: node,
                input: grouped.stream.node,
                parent: counts.node,
                sources: counts.sources.clone(),
                kind: missed_windows::<K, V>(),
            });
            node
        });
        KStream {
            builder: counts.builder.clone(),
            node,
            key: Some(Arc::clone(&counts.key)),
            value: None,
            sources: counts.sources.clone(),
            key_changed: false,
        }
    }
}

/// The settings of the nodes that read the values.
struct Reading<K, V> {
    store: ValueStore,
    /// The name of the aggregation's own store.
    counts: Arc<str>,
    key: SharedSerde<Windowed<K>>,
    value: SharedSerde<V>,
}

/// The closure of `try_collect`.
type Finish<K, V, R> = dyn Fn(&Windowed<K>, WindowValues<'_, V>) -> Result<R, BoxError> + Send + Sync;

impl<K: Clone + 'static, V: 'static> Reading<K, V> {
    fn open<R: 'static>(
        &self,
        builder: &mut NodeBuilder<'_>,
        finish: Arc<Finish<K, V, R>>,
    ) -> Result<Collect<K, V, R>, TopologyError> {
        Ok(Collect {
            name: builder.name(),
            children: builder.children::<Windowed<K>, R>()?,
            read: self.store.reader::<K, V>(builder, &self.counts)?,
            finish,
            store: Arc::clone(&self.store.name),
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
        })
    }
}

/// Returns the function that adds the node which calls `finish` again for each revised count.
fn recomputation<K: Clone + 'static, V: 'static, R: 'static>(
    reading: Arc<Reading<K, V>>,
    finish: Arc<Finish<K, V, R>>,
) -> Box<AddRecomputation> {
    let finish: Arc<Finish<K, V, Recomputed<R>>> = Arc::new(move |window, values| {
        let new = Some(finish(window, values)?);
        // If the closure failed when the window closed, the window has no result yet.
        Ok(Recomputed { had_result: false, new })
    });
    Box::new(move |graph, name, counts, revisions| {
        let (reading, finish) = (Arc::clone(&reading), Arc::clone(&finish));
        let uses = vec![Arc::clone(&reading.store.name)];
        let factory = move |builder: &mut NodeBuilder<'_>| {
            let needed = needed_for_revisions(builder, &revisions);
            reading.store.keep_from::<K, V>(builder, needed)?;
            let node = reading.open(builder, Arc::clone(&finish))?;
            Ok(AnyNode::new::<Windowed<K>, Revision<i64>>(Rc::new(node)))
        };
        let kind = Processor::using(Arc::new(factory), uses, Timing::immediate(Lookups::None));
        graph.add(name, &[counts], kind)
    })
}

struct Collect<K: 'static, V, R> {
    name: Arc<str>,
    children: Children<Windowed<K>, R>,
    read: ReadValues<K, V>,
    finish: Arc<Finish<K, V, R>>,
    store: Arc<str>,
    key: SharedSerde<Windowed<K>>,
    value: SharedSerde<V>,
}

/// It receives the final or the revised count of a window, and needs only the window.
impl<K: Clone + 'static, V: 'static, R, Count> Downstream<Windowed<K>, Count> for Collect<K, V, R> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Windowed<K>, Count>) -> ProcessResult {
        let values = |cx: &mut TaskContext| self.serialize_values(cx, record.key).unwrap_or_default();
        forward_released(cx, &self.store, |cx| self.finish(cx, record.with_value(&())), values)
    }
}

impl<K: Clone + 'static, V: 'static, R> Collect<K, V, R> {
    /// Returns each value of a window, because its result need not have a serde.
    fn serialize_values(&self, cx: &mut TaskContext, key: &Windowed<K>) -> Option<Vec<RowBytes>> {
        let (topic, mut rows) = (
            operator::topics(cx).internal(&format!("{}-changelog", self.store)),
            Vec::new(),
        );
        for value in (self.read)(cx, key).ok()? {
            let mut row = RowBytes::of(&topic, &*self.key, key, &*self.value, Some(&value.ok()?))?;
            row.window = Some(key.window);
            rows.push(row);
        }
        Some(rows)
    }

    fn finish(&self, cx: &mut TaskContext, record: Record<'_, Windowed<K>, ()>) -> ProcessResult {
        let mut outcome = Ok(());
        let values = WindowValues {
            rows: (self.read)(cx, record.key)?,
            outcome: &mut outcome,
        };
        let result = catch_user(|| (self.finish)(record.key, values));
        outcome?;
        match operator::try_user(cx, &self.name, || result?)? {
            Some(result) => self.children.forward(cx, record.with_value(&result)),
            None => Ok(()),
        }
    }
}
