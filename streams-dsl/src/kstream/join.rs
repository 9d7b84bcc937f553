//! Stream-stream joins: inner, left and outer.

use std::any::Any;
use std::collections::BTreeSet;
use std::sync::Arc;

use streams_core::codec::{JoinSide, MetadataKey};
use streams_core::serde::{DefaultSerde, SharedSerde};

use super::join_node::{Combine, CombineBytes, JoinType, Side, Storing, Waiting};
use super::self_join::SelfJoin;
use super::{KStream, Keys};
use crate::config::StreamJoined;
use crate::graph::{Graph, LateLimit, Lookups, NodeId, OneStoreJoin, Processor, Timing};
use crate::names::NameKind;
use crate::node::{PassThrough, factory};
use crate::stores::{join_window_store, unmatched_store};
use crate::windows::JoinWindows;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Joins each record with the records of `other` that have the same key and fall within `windows`, whichever
    /// arrives first.
    ///
    /// Records with a null key or value are [dropped](crate#dropped-records). So are late records, which could miss a
    /// match; [`late`](Self::late) returns them. A result has the later of the two event times and
    /// the headers of the record that arrived last.
    ///
    /// Each side retains its records in a window store for `before + after + grace` of that store's stream time. Both
    /// sides must have the same partition count. A side whose keys may have changed is repartitioned first.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (orders, payments) = (b.stream::<String, i64>("orders"), b.stream::<String, i64>("payments"));
    ///     orders.join(&payments, |_order, price, paid| price - paid, JoinWindows::of(5 * MINUTE).grace(Duration::ZERO)).to("open")
    /// })
    /// .pipe("orders", [("o1", 50, at(0))])
    /// .pipe("payments", [("o1", 20, at(60_000)), ("o2", 9, at(61_000)), ("o1", 30, at(300_001))])
    /// .gives("open", [("o1", 30, at(60_000))]);
    /// ```
    ///
    /// Unlike in Java, a stored record stays visible one millisecond longer, for as long as an on-time match can
    /// arrive.
    ///
    /// Java counterpart: `KStream.join(KStream, …)`.
    #[must_use]
    pub fn join<VO: DefaultSerde, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static,
        windows: JoinWindows,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.join_with(other, join, windows, StreamJoined::default())
    }

    /// Joins like [`join`](Self::join), with the serdes, names and stores in `joined`.
    #[must_use]
    pub fn join_with<VO: 'static, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, &V, &VO) -> V2 + Send + Sync + 'static,
        windows: JoinWindows,
        joined: StreamJoined<K, V, VO>,
    ) -> KStream<K, V2> {
        let join = move |key: &K, left: Option<&V>, right: Option<&VO>| Some(Ok(join(key, left?, right?)));
        self.add_join(other, JoinType::Inner, Arc::new(join), windows, joined)
    }

    /// Joins like [`join`](Self::join), and also joins each unmatched record of this stream with `None`, once, when its
    /// window closes.
    ///
    /// A window closes when the highest event time of both streams is more than `after + grace` past the record. In
    /// arrival order, the result is emitted when the next record arrives that is not itself late. A record with
    /// a null key or an already closed window is emitted immediately.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (orders, payments) = (b.stream::<String, i64>("orders"), b.stream::<String, i64>("payments"));
    ///     let open = |_order: &String, price: &i64, paid: Option<&i64>| price - paid.unwrap_or(&0);
    ///     orders.left_join(&payments, open, JoinWindows::of(5 * MINUTE).grace(Duration::ZERO)).to("open")
    /// })
    /// .pipe("orders", [("o1", 50, at(0)), ("o2", 10, at(1))])
    /// .pipe("payments", [("o1", 20, at(60_000))])
    /// .pipe("orders", [("o3", 7, at(400_000))])
    /// .gives("open", [("o1", 30, at(60_000)), ("o2", 10, at(1))]);
    /// ```
    ///
    /// As in Java, an unmatched result has its own record's event time and the headers of the record that closed the
    /// window; in event-time order it has no headers. Unlike in Java:
    ///
    /// - An out-of-order record also waits for its grace period, so a match never follows an unmatched result.
    /// - Results are emitted as soon as a window closes, not once per second.
    /// - Stream time survives restarts.
    ///
    /// Java counterpart: `KStream.leftJoin(KStream, …)`.
    #[must_use]
    pub fn left_join<VO: DefaultSerde, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static,
        windows: JoinWindows,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.left_join_with(other, join, windows, StreamJoined::default())
    }

    /// Joins like [`left_join`](Self::left_join), with the settings in `joined`.
    #[must_use]
    pub fn left_join_with<VO: 'static, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, &V, Option<&VO>) -> V2 + Send + Sync + 'static,
        windows: JoinWindows,
        joined: StreamJoined<K, V, VO>,
    ) -> KStream<K, V2> {
        let join = move |key: &K, left: Option<&V>, right: Option<&VO>| Some(Ok(join(key, left?, right)));
        self.add_join(other, JoinType::Left, Arc::new(join), windows, joined)
    }

    /// Joins like [`left_join`](Self::left_join), but emits the unmatched records of both streams. At least one of the
    /// two values is `Some`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (out, back) = (b.stream::<String, i64>("out"), b.stream::<String, i64>("back"));
    ///     let sum = |_tail: &String, out: Option<&i64>, back: Option<&i64>| out.unwrap_or(&0) + back.unwrap_or(&0);
    ///     out.outer_join(&back, sum, JoinWindows::of(5 * SECOND).grace(Duration::ZERO)).to("trips")
    /// })
    /// .pipe("out", [("n1", 1, at(10_000))])
    /// .pipe("back", [("n2", 2, at(9_000)), ("n1", 4, at(15_000)), ("n3", 8, at(20_001))])
    /// .gives("trips", [("n2", 2, at(9_000)), ("n1", 5, at(15_000))]);
    /// ```
    ///
    /// Java counterpart: `KStream.outerJoin`.
    #[must_use]
    pub fn outer_join<VO: DefaultSerde, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static,
        windows: JoinWindows,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.outer_join_with(other, join, windows, StreamJoined::default())
    }

    /// Joins like [`outer_join`](Self::outer_join), with the settings in `joined`.
    #[must_use]
    pub fn outer_join_with<VO: 'static, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, Option<&V>, Option<&VO>) -> V2 + Send + Sync + 'static,
        windows: JoinWindows,
        joined: StreamJoined<K, V, VO>,
    ) -> KStream<K, V2> {
        let join = move |key: &K, left: Option<&V>, right: Option<&VO>| Some(Ok(join(key, left, right)));
        self.add_join(other, JoinType::Outer, Arc::new(join), windows, joined)
    }

    /// Adds the repartition, window, join and merge nodes, numbered in Java's order (`KStreamImpl.doJoin`,
    /// `KStreamImplJoin`).
    pub(super) fn add_join<VO: 'static, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join_type: JoinType,
        combine: Arc<Combine<K, V, VO, V2>>,
        windows: JoinWindows,
        joined: StreamJoined<K, V, VO>,
    ) -> KStream<K, V2> {
        let same_builder = self.builder.same_as(&other.builder);
        if !same_builder {
            self.builder
                .with(|graph| graph.found("cannot join streams from different builders"));
        }
        self.builder
            .with(|graph| graph.refuse_missing_grace("JoinWindows", windows.lacks_grace()));
        if let Some(problem) = windows.problem() {
            self.builder.with(|graph| graph.found(problem));
        }
        let key = joined.key.resolve(self.key.as_ref());
        let value = joined.value.resolve(self.value.as_ref());
        let other_value = joined.other.resolve(other.value.as_ref());
        let suffixed = |side: &str| joined.name.as_ref().map(|name| format!("{name}-{side}"));
        let left = self.for_join(suffixed("left").as_deref(), Arc::clone(&key), Arc::clone(&value));
        let right = match same_builder {
            true => other.for_join(suffixed("right").as_deref(), Arc::clone(&key), Arc::clone(&other_value)),
            false => other.clone(),
        };
        let mut sources = left.sources.clone();
        sources.extend(right.sources.iter().filter(|source| !left.sources.contains(source)));
        let parts = Parts {
            join_type,
            combine,
            windows,
            key: Arc::clone(&key),
            value,
            other_value,
        };
        // A node id from another builder is invalid here; the build fails anyway.
        let right_node = if same_builder { right.node } else { left.node };
        let node = self.builder.with(|graph| {
            let [stores_left, stores_right, node] = parts.add(graph, (left.node, right_node), &joined);
            self.offer_late(graph, (stores_left, node), &left.sources);
            other.offer_late(graph, (stores_right, node), &right.sources);
            for side in [stores_left, stores_right] {
                graph.set_late_limit(side, LateLimit::Grace(windows.grace_ms()));
            }
            let store = graph.store_of(stores_left);
            graph.join_by_key(
                node,
                (&key, store.as_deref()),
                vec![left.sources.clone(), right.sources.clone()],
            );
            graph.copartitions.push(sources.clone());
            node
        });
        KStream {
            sources,
            ..left.at(node, Keys::Kept(Some(key)), None)
        }
    }
}

/// The names of a join's nodes and stores.
struct JoinNames {
    this_windowed: String,
    other_windowed: String,
    this: String,
    other: String,
    merge: String,
    this_store: String,
    other_store: String,
    shared_store: String,
}

impl JoinNames {
    fn draw(graph: &mut Graph, join_type: JoinType, name: Option<&str>, store: Option<&str>) -> Self {
        let (this_step, this_suffix) = match join_type.keeps_right() {
            true => (NameKind::OuterThis, "-outer-this-join"),
            false => (NameKind::JoinThis, "-this-join"),
        };
        let (other_step, other_suffix) = match join_type.keeps_left() {
            true => (NameKind::OuterOther, "-outer-other-join"),
            false => (NameKind::JoinOther, "-other-join"),
        };
        let mut draw = |step, suffix: &str| {
            let generated = graph.names.node(step, None);
            let given = name.map(|name| format!("{name}{suffix}"));
            (given.unwrap_or_else(|| generated.clone()), generated)
        };
        let this_windowed = draw(NameKind::Windowed, "-this-windowed").0;
        let other_windowed = draw(NameKind::Windowed, "-other-windowed").0;
        let (this, this_generated) = draw(this_step, this_suffix);
        let (other, other_generated) = draw(other_step, other_suffix);
        let merge = draw(NameKind::Merge, "-merge").0;
        let of_store = |suffix: &str, generated: &str| match store {
            Some(store) => format!("{store}{suffix}-store"),
            None => format!("{generated}-store"),
        };
        let number = this_generated.get(this_step.prefix().len()..).unwrap_or_default();
        let shared_suffix = if join_type.keeps_right() {
            "-outer-shared-join"
        } else {
            "-left-shared-join"
        };
        JoinNames {
            this_store: of_store(this_suffix, &this_generated),
            other_store: of_store(other_suffix, &other_generated),
            shared_store: of_store(shared_suffix, &format!("KSTREAM-OUTERSHARED-{number}")),
            this_windowed,
            other_windowed,
            this,
            other,
            merge,
        }
    }
}

/// Returns whether a node or its ancestors buffer records, and all of them for a known time.
fn has_bounded_delay(graph: &Graph, id: NodeId) -> bool {
    let (mut seen, mut pending, mut longest_ms) = (BTreeSet::new(), vec![id], 0);
    while let Some(node) = pending.pop().and_then(|id| graph.node(id)) {
        longest_ms = node.delay().max_ms().max(longest_ms);
        pending.extend(node.parents.iter().filter(|parent| seen.insert(**parent)));
    }
    (1..i64::MAX).contains(&longest_ms)
}

/// The parameters of the join's nodes.
struct Parts<K, V, VO, V2> {
    join_type: JoinType,
    combine: Arc<Combine<K, V, VO, V2>>,
    windows: JoinWindows,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    other_value: SharedSerde<VO>,
}

impl<K: 'static, V: 'static, VO: 'static, V2: 'static> Parts<K, V, VO, V2> {
    /// Adds the nodes. Returns the two storing nodes and the merge node.
    fn add(self, graph: &mut Graph, (left, right): (NodeId, NodeId), joined: &StreamJoined<K, V, VO>) -> [NodeId; 3] {
        let names = JoinNames::draw(graph, self.join_type, joined.name.as_deref(), joined.store.as_deref());
        let [this_store, other_store, shared] =
            [&names.this_store, &names.other_store, &names.shared_store].map(|name| Arc::<str>::from(name.as_str()));
        let clock = |store: &str| -> Arc<str> { MetadataKey::Clock.with(store).into() };
        let (this_clock, other_clock, shared_clock) = (clock(&this_store), clock(&other_store), clock(&shared));
        let settings = (joined.logging.clone(), joined.in_memory);
        let retention_ms = self.windows.retention_ms();
        let this_definition = join_window_store(&this_store, &self.key, &self.value, retention_ms, &settings);
        let other_definition = join_window_store(&other_store, &self.key, &self.other_value, retention_ms, &settings);
        let this_windowed = graph.add(
            names.this_windowed,
            &[left],
            Processor::with_store(
                self.storing(JoinSide::Left, &self.value, left == right).factory(
                    &this_store,
                    &this_clock,
                    &other_clock,
                ),
                this_definition,
                Timing::clocked(vec![Arc::clone(&this_clock)], Lookups::None),
            ),
        );
        let other_windowed = graph.add(
            names.other_windowed,
            &[right],
            Processor::with_store(
                self.storing(JoinSide::Right, &self.other_value, left == right).factory(
                    &other_store,
                    &other_clock,
                    &this_clock,
                ),
                other_definition,
                Timing::clocked(vec![Arc::clone(&other_clock)], Lookups::None),
            ),
        );
        let mut uses = (vec![Arc::clone(&other_store)], vec![Arc::clone(&this_store)]);
        let waiting = self.join_type.keeps_left().then(|| {
            uses.0.push(Arc::clone(&shared));
            uses.1.push(Arc::clone(&shared));
            graph.stores.push(unmatched_store(&shared, &self.key, &settings));
            Waiting {
                store: Arc::clone(&shared),
                clock: Arc::clone(&shared_clock),
                emit: self.emitter(&shared),
            }
        });
        let timing_of = |input: NodeId, searched_clock: &Arc<str>| {
            let mut timing = match &waiting {
                Some(waiting) => {
                    let due_ms = |side| self.windows.due_ms(side, 0);
                    let delay_ms = due_ms(JoinSide::Left).max(due_ms(JoinSide::Right));
                    Timing::buffering(Arc::clone(&waiting.clock), delay_ms, 1, Lookups::Partner)
                }
                None => Timing::immediate(Lookups::Partner),
            };
            // A clock stays behind the delays upstream of each node that declares it. So a store keeps its rows for the
            // results that are still buffered on the other side.
            if has_bounded_delay(graph, input) {
                timing.clocks.push(Arc::clone(searched_clock));
            }
            timing
        };
        let (left_timing, right_timing) = (timing_of(left, &other_clock), timing_of(right, &this_clock));
        let this_side = Side {
            side: JoinSide::Left,
            windows: self.windows,
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            other_store,
            other_clock,
            left_store: Arc::clone(&this_store),
            combine: Arc::clone(&self.combine),
            keeps: self.join_type.keeps_left(),
            other_keeps: self.join_type.keeps_right(),
            waiting: waiting.clone(),
        };
        let turned = Arc::clone(&self.combine);
        let other_side = Side {
            side: JoinSide::Right,
            windows: self.windows,
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.other_value),
            other_store: Arc::clone(&this_store),
            other_clock: Arc::clone(&this_clock),
            left_store: Arc::clone(&this_store),
            combine: Arc::new(move |key: &K, right: Option<&VO>, left: Option<&V>| turned(key, left, right)),
            keeps: self.join_type.keeps_right(),
            other_keeps: self.join_type.keeps_left(),
            waiting: waiting.clone(),
        };
        let this = graph.add(
            names.this,
            &[this_windowed],
            Processor::using(this_side.factory(), uses.0, left_timing),
        );
        let other = graph.add(
            names.other,
            &[other_windowed],
            Processor::using(other_side.factory(), uses.1, right_timing),
        );
        let merge = factory::<K, V2, K, V2, _>(PassThrough);
        let merge = graph.add(names.merge, &[this, other], Processor::stateless(merge));
        let one_store = self.on_one_store(&this_store, &this_clock).map(|factory| OneStoreJoin {
            windowed: [this_windowed, other_windowed],
            joins: [this, other],
            storing: self
                .storing(JoinSide::Left, &self.value, true)
                .factory(&this_store, &this_clock, &this_clock),
            store: this_store,
            shared: waiting.map(|waiting| waiting.store),
            factory,
        });
        if let Some(added) = graph.node_mut(merge) {
            // As in Java, null keys pass the repartitions of both sides. A side that cannot use them drops them.
            added.flags.takes_null_keys = self.join_type.keeps_left();
            added.one_store_join = one_store.map(Arc::new);
        }
        [this_windowed, other_windowed, merge]
    }

    fn storing<T>(&self, side: JoinSide, value: &SharedSerde<T>, is_self_join: bool) -> Storing<K, T> {
        Storing {
            side,
            is_self_join,
            windows: self.windows,
            key: Arc::clone(&self.key),
            value: Arc::clone(value),
        }
    }

    /// Returns a function that joins a buffered, serialized record with `None`.
    fn emitter(&self, shared: &str) -> Arc<CombineBytes<K, V2>> {
        let (left, right) = (Arc::clone(&self.value), Arc::clone(&self.other_value));
        let (combine, topic) = (Arc::clone(&self.combine), shared.to_owned());
        Arc::new(move |key, side, bytes| {
            let joined = match side {
                JoinSide::Left => combine(key, Some(&left.deserialize(&topic, Some(bytes))?), None),
                JoinSide::Right => combine(key, None, Some(&right.deserialize(&topic, Some(bytes))?)),
            };
            joined.transpose()
        })
    }

    /// Returns the single-store self-join node. Returns `None` if the value types differ, or if a record could be
    /// emitted as unmatched because it does not match itself.
    fn on_one_store(
        &self,
        store: &Arc<str>,
        clock: &Arc<str>,
    ) -> Option<Arc<dyn streams_core::processor::NodeFactory>> {
        let may_be_alone = self.join_type != JoinType::Inner && !self.windows.hold_equal_times();
        if may_be_alone || std::any::TypeId::of::<V>() != std::any::TypeId::of::<VO>() {
            return None;
        }
        let combine = Arc::clone(&self.combine);
        let combine: Arc<Combine<K, V, V, V2>> = Arc::new(move |key: &K, left: Option<&V>, right: Option<&V>| {
            let right = right.and_then(|right| (right as &dyn Any).downcast_ref::<VO>());
            combine(key, left, right)
        });
        let join = SelfJoin {
            windows: self.windows,
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            store: Arc::clone(store),
            clock: Arc::clone(clock),
            join_type: self.join_type,
            combine,
        };
        Some(join.factory())
    }
}
