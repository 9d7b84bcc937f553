//! Final results together with their revisions, and the steps that compute both.

use std::sync::Arc;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use streams_core::Windowed;
use streams_core::serde::DefaultSerde;

use super::remembered::{self, Recomputed};
use super::{Offer, Origin, Revision};
use crate::graph::{Graph, NodeId};
use crate::kstream::{KStream, TableKey};
use crate::ktable::KTable;
use crate::windows::millis;

/// The final results of windows, and their revisions; see [`KTable::with_revisions`].
pub struct Revised<K, A> {
    /// One result for each window that had records when it closed.
    pub results: KStream<Windowed<K>, A>,
    /// The changes that late records cause. The old result of each is the one that these two streams emitted last for its window.
    pub revisions: KStream<Windowed<K>, Revision<A>>,
    /// `None` if the build fails anyway.
    origin: Option<Arc<Origin<K>>>,
    /// The name of the last store on the way, after which the next is named.
    store: String,
}

impl<K: Clone + 'static, A: Clone + 'static> KTable<Windowed<K>, A> {
    /// Returns this table's final results together with their [`revisions`](Self::revisions), so that both can be
    /// [joined](Revised::left_join_table) with a table of prices.
    ///
    /// The table must emit on close, or be a `suppress` that waits until its windows close.
    ///
    /// Not in Java.
    #[must_use]
    pub fn with_revisions(&self, within: Duration) -> Revised<K, A> {
        self.builder.with(|graph| {
            if graph.final_clocks(self.node).is_none() {
                graph.found(
                    "`with_revisions` requires final results: use `EmitStrategy::OnWindowClose`, or call \
                     `.suppress(Suppressed::until_window_closes())` on the table",
                );
            }
        });
        let results = self.values();
        let (revisions, origin) = self.revised(within);
        Revised {
            results,
            revisions,
            store: origin.as_ref().map(|it| it.revisions.to_string()).unwrap_or_default(),
            origin: origin.map(Arc::new),
        }
    }
}

/// Adds the node that computes the result of each revised window. It takes that node's name, the node of the revised counts, and
/// the name of their store.
pub(in crate::grouped) type AddRecomputation = dyn Fn(&mut Graph, String, NodeId, Arc<str>) -> NodeId + Send + Sync;

/// What `with_revisions` must know about a `collect`.
pub(in crate::grouped) struct Collected {
    /// The aggregation that counts its values.
    pub(in crate::grouped) counts: NodeId,
    pub(in crate::grouped) recompute: Box<AddRecomputation>,
}

impl<K: Clone + 'static, R: Clone + DefaultSerde + 'static> KStream<Windowed<K>, R> {
    /// Returns the results of [`collect`](crate::TimeWindowedKStream::collect) together with their revisions, as
    /// [`KTable::revisions`] describes them. This stream must be its direct result.
    ///
    /// The values are kept for `within` after their window has closed. For each revision, the closure gets all values of the window
    /// again. The results that were emitted are kept in the store `<name>-revisions-collected`.
    ///
    /// Not in Java.
    #[must_use]
    pub fn with_revisions(&self, within: Duration) -> Revised<K, R> {
        let added = self.builder.with(|graph| {
            let collected = graph.revisable.remove(&self.node);
            let Some(collected) = collected.and_then(|collected| collected.downcast::<Collected>().ok()) else {
                graph.found(
                    "`with_revisions` on a stream requires the direct result of `collect`, and can be called once for it. For \
                     another aggregation, call it on the table",
                );
                return None;
            };
            let (offer, within_ms) = (Offer::<K>::take(graph, collected.counts)?, millis(within));
            let step_ms = offer.step_of_collected_ms(within_ms);
            let (counts, origin) = offer.add(graph, collected.counts, i64::shared(), within_ms, step_ms);
            let name = format!("{}-collect", origin.revisions);
            let node = (collected.recompute)(graph, name, counts, Arc::clone(&origin.revisions));
            Some((node, Arc::new(origin)))
        });
        let (node, origin) = added.unzip();
        let store = origin.as_ref().map(|origin| format!("{}-collected", origin.revisions));
        Revised::remembered(
            self.clone(),
            node.unwrap_or(self.node),
            origin,
            store.unwrap_or_default(),
        )
    }
}

impl<K: Clone + 'static, R: Clone + DefaultSerde + 'static> Revised<K, R> {
    /// Turns the new results of the node `recomputed` into revisions, with the help of a store.
    fn remembered(
        results: KStream<Windowed<K>, R>,
        recomputed: NodeId,
        origin: Option<Arc<Origin<K>>>,
        store: String,
    ) -> Self {
        let node = match &origin {
            Some(origin) => {
                let add = |graph: &mut Graph| remembered::add::<K, R>(graph, origin, &store, results.node, recomputed);
                results.builder.with(add)
            }
            None => recomputed,
        };
        let revisions = KStream {
            builder: results.builder.clone(),
            node,
            key: results.key.clone(),
            value: None,
            sources: results.sources.clone(),
            key_changed: false,
        };
        Revised {
            results,
            revisions,
            origin,
            store,
        }
    }
}

impl<K: Clone + 'static, A: DefaultSerde + Serialize + DeserializeOwned + 'static> Revised<K, A> {
    /// Joins each result, and the new result of each revision, like [`KStream::left_join_table`].
    ///
    /// The joined results are kept in the store `<name>-revisions-joined`. So the old result of a revision is the amount that was
    /// billed, even if the table has changed since. Here, 7 units at 3 are billed as 21, and 107 units at 5 cost 514 more:
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let prices = b.table_with::<String, i64>("prices", Consumed::default(), Materialized::named("prices").versioned(30 * DAY));
    ///     let hours = b.stream::<String, i64>("usage").group_by_key().windowed_by(TimeWindows::of(HOUR).grace(MINUTE));
    ///     let sums = hours.emit_strategy(EmitStrategy::OnWindowClose).reduce(|_, units, sum| sum + units, "hourly");
    ///     let billed = sums.with_revisions(7 * DAY).left_join_table(&prices, |_hour, units, price| units * price.unwrap_or(&0));
    ///     billed.results.to("invoices");
    ///     billed.revisions.map_values(|_hour, revision| revision.difference(|cents| *cents)).to("corrections")
    /// })
    /// .pipe("prices", [("a", 3, at(0)), ("a", 5, at(2_000))])
    /// .pipe("usage", [("a", 7, at(1_000)), ("b", 1, at(3_660_000)), ("a", 100, at(3_000)), ("b", 1, at(3_720_000))])
    /// .gives("invoices", [(window("a", 0), 21, at(1_000))])
    /// .gives("corrections", [(window("a", 0), 514, at(3_000))]);
    /// ```
    ///
    /// For a second table, call this on the returned value. The returned revisions must reach a topic, a store or a processor.
    ///
    /// If a window had a result that was never joined here, what it was billed is unknown, so its revisions are
    /// [dropped](crate#dropped-records) as late. That happens if the join failed for it, or if a deploy has added this join to
    /// revisions that were already running.
    ///
    /// Not in Java.
    #[must_use]
    pub fn left_join_table<KT: 'static, VT: 'static, R: Clone + DefaultSerde + 'static>(
        self,
        table: &KTable<KT, VT>,
        join: impl Fn(&Windowed<K>, &A, Option<&VT>) -> R + Send + Sync + 'static,
    ) -> Revised<K, R>
    where
        Windowed<K>: DefaultSerde + TableKey<KT>,
    {
        let join = Arc::new(join);
        let join_new = Arc::clone(&join);
        let results = (self.results).left_join_table(table, move |window, result, row| join(window, result, row));
        let recomputed = self
            .revisions
            .left_join_table(table, move |window, revision, row| Recomputed {
                had_result: revision.old.is_some(),
                new: revision.new.as_ref().map(|new| join_new(window, &new.value, row)),
            });
        Revised::remembered(results, recomputed.node, self.origin, format!("{}-joined", self.store))
    }
}
