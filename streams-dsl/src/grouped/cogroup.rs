//! Aggregation of several grouped streams into one table. Java counterpart: `CogroupedKStream` (KIP-150) and
//! `CogroupedStreamAggregateBuilder`.

mod input;

use std::sync::Arc;

use streams_core::codec::MetadataKey;
use streams_core::serde::{SharedSerde, with_window_ends};
use streams_core::stores::WindowLayout;
use streams_core::{BoxError, Windowed};

use self::input::{How, Input, Kind, Merge};
use super::KGroupedStream;
use super::emission::{Clocks, EmitStrategy, Windowing};
use super::revisions::Offer;
use super::store::{Added, Seed, session_view, typed_view};
use super::windowed::{WindowKind, sizes};
use crate::config::Materialized;
use crate::graph::{CogroupInputs, Companion, Graph, Lookups, NodeId, Processor, Timing, WindowSizes};
use crate::ktable::{KTable, TableFlags, View};
use crate::names::NameKind;
use crate::stores::{KeyValueShape, Shape, StateStore, StoreShape};
use crate::windows::{CalendarWindows, SessionWindows, SlidingWindows, TimeWindows};

/// Grouped streams that update one shared aggregate per key, each with its own adder.
pub struct CogroupedKStream<K, A> {
    first: Arc<dyn Input<K, A>>,
    others: Vec<Arc<dyn Input<K, A>>>,
}

impl<K, A> Clone for CogroupedKStream<K, A> {
    fn clone(&self) -> Self {
        CogroupedKStream {
            first: Arc::clone(&self.first),
            others: self.others.clone(),
        }
    }
}

impl<K: Clone + 'static, V: 'static> KGroupedStream<K, V> {
    /// Starts an aggregation of several streams, with `add` as this stream's adder.
    ///
    /// Each input is repartitioned separately if its keys may have changed. The inputs' source topics must have the
    /// same partition count. Records with a null key or value are [dropped](crate#dropped-records), as in other
    /// non-windowed aggregations.
    ///
    /// Each input whose keys may have changed has its own repartition topic. Unless `Grouped::named` names it, the
    /// first is `<store>-repartition`. The others are `<store>-<position>-repartition`, where the cogroup's first input
    /// has position 0.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let bought = b.stream::<String, i64>("bought").group_by_key();
    ///     let sold = b.stream::<String, i64>("sold").group_by_key();
    ///     bought
    ///         .cogroup(|_item, count, stock: i64| stock + count)
    ///         .cogroup(&sold, |_item, count, stock| stock - count)
    ///         .aggregate(|| 0, "stock")
    ///         .to_stream()
    ///         .to("stock")
    /// })
    /// .pipe("bought", [("tea", 5, at(0))])
    /// .pipe("sold", [("tea", 2, at(1))])
    /// .gives("stock", [("tea", 5, at(0)), ("tea", 3, at(1))]);
    /// ```
    ///
    /// Java counterpart: `KGroupedStream.cogroup`.
    #[must_use]
    pub fn cogroup<A: 'static>(&self, add: impl Fn(&K, &V, A) -> A + Send + Sync + 'static) -> CogroupedKStream<K, A> {
        CogroupedKStream {
            first: input::owning(self, add),
            others: Vec::new(),
        }
    }

    /// Starts an aggregation like [`cogroup`](Self::cogroup), with an adder that can fail as in
    /// [`try_aggregate`](Self::try_aggregate).
    #[must_use]
    pub fn try_cogroup<A: 'static>(
        &self,
        add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
    ) -> CogroupedKStream<K, A> {
        CogroupedKStream {
            first: input::fallible(self, add),
            others: Vec::new(),
        }
    }
}

impl<K: Clone + 'static, A: 'static> CogroupedKStream<K, A> {
    /// Adds another stream and its adder.
    ///
    /// Java counterpart: `CogroupedKStream.cogroup`.
    #[must_use]
    pub fn cogroup<V: 'static>(
        mut self,
        grouped: &KGroupedStream<K, V>,
        add: impl Fn(&K, &V, A) -> A + Send + Sync + 'static,
    ) -> Self {
        self.others.push(input::owning(grouped, add));
        self
    }

    /// Adds another stream, with an adder that can fail as in [`KGroupedStream::try_aggregate`].
    #[must_use]
    pub fn try_cogroup<V: 'static>(
        mut self,
        grouped: &KGroupedStream<K, V>,
        add: impl Fn(&K, &V, &A) -> Result<A, BoxError> + Send + Sync + 'static,
    ) -> Self {
        self.others.push(input::fallible(grouped, add));
        self
    }

    /// Aggregates each key, starting from `init`. A null aggregate (`None` of an `Option`) deletes the row.
    ///
    /// Java counterpart: `CogroupedKStream.aggregate`.
    pub fn aggregate(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<K, A> {
        let materialized = materialized.into();
        let how = How::of(init, &materialized, Kind::Plain);
        let (added, key) = self.add(&materialized, KeyValueShape, &how);
        let view = View::of_store(added.node, &added.store);
        self.table(added, key, how.nulls, view)
    }

    /// Windows the aggregation by [`TimeWindows`], [`CalendarWindows`], [`SlidingWindows`] or [`SessionWindows`].
    ///
    /// As in Java, each input has its own stream time, which decides whether its records are late. Results are emitted
    /// on every update.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (bought, sold) = (b.stream::<String, i64>("bought"), b.stream::<String, i64>("sold"));
    ///     let both = bought.group_by_key().cogroup(|_, n, sum: i64| sum + n).cogroup(&sold.group_by_key(), |_, n, sum| sum - n);
    ///     both.windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO)).aggregate(|| 0, "hourly-stock").to_stream().to("hourly");
    ///     both.windowed_by(SessionWindows::of(MINUTE).grace(Duration::ZERO)).aggregate(|| 0, |_, a, b| a + b, "sessions").to_stream().to("sessions")
    /// })
    /// .pipe("bought", [("tea", 5, at(0))])
    /// .pipe("sold", [("tea", 2, at(1))])
    /// .gives("hourly", [(window("tea", 0), 5, at(0)), (window("tea", 0), 3, at(1))]);
    /// ```
    ///
    /// Java counterpart: `CogroupedKStream.windowedBy`.
    #[must_use]
    pub fn windowed_by<W: CogroupWindows<K, A>>(&self, windows: W) -> W::Windowed {
        windows.window(self)
    }

    /// Adds the store, the repartitions, one node per input and the merge node, numbered in Java's order.
    fn add(
        &self,
        materialized: &Materialized<K, A>,
        shape: impl StoreShape,
        how: &How<K, A>,
    ) -> (Added, SharedSerde<K>) {
        let key = match &materialized.key {
            Some(key) => Arc::clone(key),
            None => self.first.key(),
        };
        let inputs: Vec<_> = std::iter::once(&self.first).chain(&self.others).collect();
        let builder = self.first.builder();
        let flags = Arc::new(TableFlags::default());
        let added = builder.with(|graph: &mut Graph| {
            if inputs.iter().any(|input| !input.builder().same_as(&builder)) {
                graph.found("cannot cogroup streams from different builders");
            }
            let step = NameKind::CogroupAggregate;
            let store = graph.names.store(step.prefix(), materialized.name.as_deref());
            let definition =
                StateStore::of(&store, Arc::clone(&key), Arc::clone(&how.nulls), shape, materialized).definition();
            let (mut definition, shape) = (Some(definition), shape.shape());
            let parents: Vec<(NodeId, Vec<NodeId>)> = inputs.iter().map(|input| input.parent(graph, &store)).collect();
            graph.cogroups.push(CogroupInputs {
                store: store.clone(),
                nodes: parents.iter().map(|(parent, _)| *parent).collect(),
            });
            let mut nodes = Vec::new();
            for (at, (input, (parent, _))) in inputs.iter().zip(&parents).enumerate() {
                let clocks = Clocks {
                    observed: MetadataKey::Clock.with(&format!("{store}-{at}")).into(),
                    emitted: None,
                };
                // Each input also reads the rows that the others write.
                let timing = match shape {
                    Shape::KeyValue => Timing::immediate(Lookups::Tables),
                    Shape::Window(_) => Timing::clocked(clocks.keys(), Lookups::Windows),
                    Shape::Session(_) => Timing::clocked(clocks.keys(), Lookups::Tables),
                };
                let seed = Seed {
                    store: store.as_str().into(),
                    flags: Arc::clone(&flags),
                    clocks,
                };
                let factory = input.factory(seed, how, &key);
                let kind = match definition.take() {
                    Some(definition) => Processor::with_store(factory, definition, timing),
                    None => Processor::using(factory, vec![store.as_str().into()], timing),
                };
                let name = graph.names.node(step, None);
                let node = graph.add(name, &[*parent], kind);
                if let Some(added) = graph.node_mut(node) {
                    added.flags.is_cogroup_input = true;
                }
                nodes.push(node);
            }
            graph
                .copartitions
                .push(inputs.iter().flat_map(|input| input.read_from()).collect());
            let name = graph.names.node(NameKind::CogroupMerge, None);
            let node = graph.add(name, &nodes, Processor::stateless(how.merge()));
            if let Some(added) = graph.node_mut(node) {
                if let Kind::Windows(windows, _) = how.kind
                    && let Shape::Window(shape) = shape
                {
                    added.flags.windows = Some(windows.sizes(shape.ends));
                } else if matches!(shape, Shape::Session(_)) {
                    added.flags.windows = Some(WindowSizes::SESSIONS);
                }
                added.own_suffix = "-cogroup-merge";
                let named = nodes.iter().enumerate();
                added.companions = named
                    .map(|(at, node)| (Companion::Node(*node), format!("-cogroup-agg-{at}")))
                    .collect();
            }
            if materialized.history.is_some() || !matches!(shape, Shape::KeyValue) {
                for ((input, parent), (_, sources)) in inputs.iter().zip(&nodes).zip(&parents) {
                    input.offer_late(graph, (*parent, node), sources, shape);
                }
            }
            let operands = parents.iter().map(|(_, sources)| sources.clone());
            graph.join_by_key(node, (&key, Some(&store)), operands.collect());
            let mut sources: Vec<NodeId> = Vec::new();
            for source in parents.into_iter().flat_map(|(_, sources)| sources) {
                if !sources.contains(&source) {
                    sources.push(source);
                }
            }
            Added {
                node,
                sources,
                flags,
                store,
            }
        });
        (added, key)
    }

    fn table<KO>(&self, added: Added, key: SharedSerde<KO>, value: SharedSerde<A>, view: View<KO, A>) -> KTable<KO, A> {
        super::store::made(self.first.builder(), added, key, value, view)
    }
}

/// The window types that cogrouped streams support.
pub trait CogroupWindows<K, A>: sealed::Sealed {
    /// The resulting windowed stream type.
    type Windowed;

    /// Applies the windows. Call `windowed_by` instead.
    fn window(self, cogrouped: &CogroupedKStream<K, A>) -> Self::Windowed;
}

mod sealed {
    pub trait Sealed {}
    impl Sealed for super::TimeWindows {}
    impl Sealed for super::CalendarWindows {}
    impl Sealed for super::SlidingWindows {}
    impl Sealed for super::SessionWindows {}
}

impl<K, A> CogroupWindows<K, A> for TimeWindows {
    type Windowed = TimeWindowedCogroupedKStream<K, A>;

    fn window(self, cogrouped: &CogroupedKStream<K, A>) -> Self::Windowed {
        cogrouped
            .first
            .builder()
            .with(|graph| graph.refuse_missing_grace("TimeWindows", self.lacks_grace()));
        TimeWindowedCogroupedKStream {
            cogrouped: cogrouped.clone(),
            windows: WindowKind::Time(self),
            problem: self.problem(),
        }
    }
}

impl<K, A> CogroupWindows<K, A> for CalendarWindows {
    type Windowed = TimeWindowedCogroupedKStream<K, A>;

    fn window(self, cogrouped: &CogroupedKStream<K, A>) -> Self::Windowed {
        cogrouped
            .first
            .builder()
            .with(|graph| graph.refuse_missing_grace("CalendarWindows", self.lacks_grace()));
        TimeWindowedCogroupedKStream {
            cogrouped: cogrouped.clone(),
            windows: WindowKind::Calendar(self),
            problem: self.problem(),
        }
    }
}

impl<K, A> CogroupWindows<K, A> for SlidingWindows {
    type Windowed = TimeWindowedCogroupedKStream<K, A>;

    fn window(self, cogrouped: &CogroupedKStream<K, A>) -> Self::Windowed {
        cogrouped
            .first
            .builder()
            .with(|graph| graph.refuse_missing_grace("SlidingWindows", self.lacks_grace()));
        TimeWindowedCogroupedKStream {
            cogrouped: cogrouped.clone(),
            windows: WindowKind::Sliding(self),
            problem: None,
        }
    }
}

impl<K, A> CogroupWindows<K, A> for SessionWindows {
    type Windowed = SessionWindowedCogroupedKStream<K, A>;

    fn window(self, cogrouped: &CogroupedKStream<K, A>) -> Self::Windowed {
        cogrouped
            .first
            .builder()
            .with(|graph| graph.refuse_missing_grace("SessionWindows", self.lacks_grace()));
        SessionWindowedCogroupedKStream {
            cogrouped: cogrouped.clone(),
            windows: self,
        }
    }
}

/// Cogrouped streams in time or sliding windows. Java counterpart: `TimeWindowedCogroupedKStream`.
pub struct TimeWindowedCogroupedKStream<K, A> {
    cogrouped: CogroupedKStream<K, A>,
    windows: WindowKind<K>,
    problem: Option<String>,
}

impl<K: Clone + 'static, A: 'static> TimeWindowedCogroupedKStream<K, A> {
    /// Aggregates each key and window, starting from `init`.
    ///
    /// Java counterpart: `TimeWindowedCogroupedKStream.aggregate`.
    pub fn aggregate(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<Windowed<K>, A> {
        let materialized = materialized.into();
        let (shape, ends, closing, too_short) = sizes(self.windows, false, materialized.retention);
        let how = How::of(init, &materialized, Kind::Windows(self.windows, shape.retention_ms));
        let (added, key) = self.cogrouped.add(&materialized, shape, &how);
        if !matches!(self.windows, WindowKind::Sliding(_)) {
            let offer = Arc::new(Offer {
                store: added.store.as_str().into(),
                key: Arc::clone(&key),
                shape,
                settings: materialized.store.clone(),
                windowing: Windowing {
                    sizes: self.windows.sizes(ends),
                    closing,
                    emit: EmitStrategy::OnWindowUpdate,
                    wall: None,
                },
            });
            let builder = self.cogrouped.first.builder();
            builder.with(|graph| graph.revisable.insert(added.node, offer));
        }
        let view = typed_view::<WindowLayout<K>, A>(&added, Lookups::Windows);
        let key: SharedSerde<Windowed<K>> = Arc::new(with_window_ends(key, ends));
        let table = self.cogrouped.table(added, key, how.nulls, view);
        for problem in self.problem.iter().chain(&too_short) {
            table.builder.with(|graph| graph.found(problem.as_str()));
        }
        KTable {
            closing: Some(closing),
            ..table
        }
    }
}

/// Cogrouped streams in session windows. Java counterpart: `SessionWindowedCogroupedKStream`.
pub struct SessionWindowedCogroupedKStream<K, A> {
    cogrouped: CogroupedKStream<K, A>,
    windows: SessionWindows,
}

impl<K: Clone + 'static, A: 'static> SessionWindowedCogroupedKStream<K, A> {
    /// Aggregates each session, starting from `init`. When two sessions merge, `merge` combines their aggregates, with
    /// the later session as the last argument.
    ///
    /// Java counterpart: `SessionWindowedCogroupedKStream.aggregate`.
    pub fn aggregate(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        merge: impl Fn(&K, A, A) -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<Windowed<K>, A> {
        let merge = move |key: &K, one: A, other: A| Ok(merge(key, one, other));
        self.aggregate_rows(init, Arc::new(merge), &materialized.into())
    }

    /// Aggregates like [`aggregate`](Self::aggregate), with a `merge` that can fail as in
    /// [`SessionWindowedKStream::try_aggregate`](crate::SessionWindowedKStream::try_aggregate).
    pub fn try_aggregate(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        merge: impl Fn(&K, &A, &A) -> Result<A, BoxError> + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<Windowed<K>, A> {
        let merge = move |key: &K, one: A, other: A| merge(key, &one, &other);
        self.aggregate_rows(init, Arc::new(merge), &materialized.into())
    }

    fn aggregate_rows(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        merge: Arc<Merge<K, A>>,
        materialized: &Materialized<K, A>,
    ) -> KTable<Windowed<K>, A> {
        let (shape, too_short) = super::session::shape(self.windows, materialized.retention);
        let kind = Kind::Sessions(self.windows, shape.retention_ms, merge);
        let how = How::of(init, materialized, kind);
        let (added, key) = self.cogrouped.add(materialized, shape, &how);
        let view = session_view::<K, A>(&added);
        let key: SharedSerde<Windowed<K>> = Arc::new(streams_core::serde::SessionWindowed(key));
        let table = self.cogrouped.table(added, key, how.nulls, view);
        for problem in self.windows.problem().iter().chain(&too_short) {
            table.builder.with(|graph| graph.found(problem.as_str()));
        }
        KTable {
            closing: Some(self.windows.closing()),
            ..table
        }
    }
}
