//! `revisions`: late records revise the results of closed windows.
//!
//! The aggregation's own rows never change after their window has closed, so final results, `suppress` and joins are as they
//! would be without revisions. A window that gets a late record continues in a second store.

mod adding;
mod node;
mod remembered;
mod revised;
mod revision;
mod row;

use std::sync::Arc;
use std::time::Duration;

use streams_core::Windowed;
use streams_core::codec::MetadataKey;
use streams_core::serde::SharedSerde;
use streams_core::topology::{StoreDefinition, StoreRole, WindowAdvance};

use self::node::{Settings, due_key};
use self::row::{Row, RowSerde};
use super::emission::{EmitStrategy, Windowing};
use crate::config::{Materialized, StoreSettings};
use crate::graph::{Delay, Graph, Lookups, NodeId, Processor, Timing};
use crate::kstream::KStream;
use crate::ktable::KTable;
use crate::stores::{StateStore, WindowShape};
use crate::windows::{Closing, millis};

pub(super) use node::{Revisable, Revisions, needed_for_revisions};
pub(super) use remembered::Recomputed;
pub use revised::Revised;
pub(super) use revised::{AddRecomputation, Collected};
pub use revision::Revision;

/// Late records are combined until stream time reaches a multiple of this, or of the window size if that is less.
const COMBINING_MS: i64 = 60_000;

impl<K: Clone + 'static, A: Clone + 'static> KTable<Windowed<K>, A> {
    /// Keeps each window for `within` after it has closed, and returns the revisions that late records cause in that time.
    ///
    /// A [`Revision`] has the result that was last emitted for its window, and the new one. Its key is the window, and its event time
    /// is that of the new result. If the aggregate does not depend on the order of its records, a window's last revision has the result
    /// of a run in which nothing was late. This table does not change: it still emits one final result per window, or the updates of
    /// open windows. A window that was empty when it closed has only revisions.
    ///
    /// The late records of a key and window are combined into one revision, until stream time reaches the next full minute. For
    /// windows that are shorter than a minute, it is the next multiple of their size. A record that revises a window is not late
    /// for it. After `within`, it is [late](crate::TimeWindowedKStream::late) as before.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// const HOUR_MS: i64 = 3_600_000;
    /// run(|b| {
    ///     let hours = b.stream::<String, i64>("usage").group_by_key().windowed_by(TimeWindows::of(HOUR).grace(MINUTE));
    ///     let sums = hours.emit_strategy(EmitStrategy::OnWindowClose).reduce(|_, units, sum| sum + units, "hourly");
    ///     sums.values().to("invoices");
    ///     sums.revisions(7 * DAY).map_values(|_hour, revision| revision.difference(|sum| *sum)).to("corrections")
    /// })
    /// .pipe("usage", [("a", 7, at(0)), ("b", 1, at(HOUR_MS + 60_000))])
    /// .pipe("usage", [("a", 60, at(2_000)), ("a", 40, at(1_000)), ("b", 1, at(HOUR_MS + 120_000))])
    /// .gives("invoices", [(window("a", 0), 7, at(0))])
    /// .gives("corrections", [(window("a", 0), 100, at(2_000))])
    /// .dropped(0);
    /// ```
    ///
    /// This table must be the result of an aggregation or a cogroup in tumbling, hopping, calendar or zoned windows, or of a `suppress`
    /// of that result. A cogroup's window is revised once all inputs have closed it, and accepts late records until then. Revised
    /// windows are kept in the store `<name>-revisions`.
    ///
    /// To price results and revisions by a table, call [`with_revisions`](Self::with_revisions) instead. `collect` has
    /// [that too](KStream::with_revisions).
    ///
    /// # Other steps
    ///
    /// The start is refused if another step would lose what this one accepts:
    ///
    /// | step | requirement |
    /// |---|---|
    /// | a table join, before the window or after `revisions` | the table's history covers the window, its grace period and `within`, or the join reads [`latest`](Self::latest) |
    /// | deduplication or a stream join before the window | its grace period covers that time, or its `late` stream is read |
    /// | another window before this one | its own revisions or `late` stream are read |
    ///
    /// A window downstream of the returned stream waits for the revisions, so it closes `within` later. In arrival order it does not
    /// wait, and needs a grace period of that length.
    ///
    /// # Deploys
    ///
    /// A deploy can add this call, or change `within`. A window that was closed before the call was added is never revised, nor
    /// one whose time had passed before `within` was raised, because its row may have been deleted. In arrival order, brokers expire
    /// the changelogs, so first raise `retention.ms` of the existing ones to the value in the lockfile.
    ///
    /// Not in Java. Flink: `allowedLateness`.
    #[must_use]
    pub fn revisions(&self, within: Duration) -> KStream<Windowed<K>, Revision<A>> {
        self.revised(within).0
    }

    fn revised(&self, within: Duration) -> (KStream<Windowed<K>, Revision<A>>, Option<Origin<K>>) {
        let added = self.builder.with(|graph| {
            let aggregation = graph.before_suppress(self.node);
            let offer = Offer::<K>::take(graph, aggregation)?;
            let step_ms = offer.step_ms();
            Some(offer.add(graph, aggregation, Arc::clone(&self.value), millis(within), step_ms))
        });
        let (node, origin) = added.unzip();
        let revisions = KStream {
            builder: self.builder.clone(),
            node: node.unwrap_or(self.node),
            key: Some(Arc::clone(&self.key)),
            value: None,
            sources: self.sources.clone(),
            key_changed: false,
        };
        (revisions, origin)
    }
}

/// What `revisions` must know about an aggregation whose windows can be revised.
pub(super) struct Offer<K> {
    pub(super) store: Arc<str>,
    pub(super) key: SharedSerde<K>,
    pub(super) shape: WindowShape,
    pub(super) settings: StoreSettings,
    pub(super) windowing: Windowing,
}

/// An aggregation whose revisions are read.
struct Origin<K> {
    offer: Arc<Offer<K>>,
    /// The name of the store of its revised windows.
    revisions: Arc<str>,
    /// How far behind a revision can be when it is emitted.
    age_ms: i64,
}

impl<K: Clone + 'static> Origin<K> {
    /// Defines a store that has a row for as long as its window can get a revision.
    fn store<A: 'static>(&self, name: &str, value: SharedSerde<A>) -> StoreDefinition {
        let (offer, rows): (_, SharedSerde<Row<A>>) = (&self.offer, Arc::new(RowSerde(value)));
        let mut materialized = Materialized::none(Arc::clone(&offer.key), Arc::clone(&rows));
        materialized.store = offer.settings.clone();
        let shape = WindowShape {
            ends: offer.shape.ends,
            retention_ms: self.age_ms,
            bucket_ms: None,
        };
        let store = StateStore::of(name, Arc::clone(&offer.key), rows, shape, &materialized);
        store
            .in_role(StoreRole::RevisionsOf(Arc::clone(&offer.store)))
            .definition()
    }
}

impl<K: Clone + 'static> Offer<K> {
    /// Returns the offer of an aggregation, or reports that it has none.
    fn take(graph: &mut Graph, aggregation: NodeId) -> Option<Arc<Self>> {
        let offer = graph.revisable.remove(&aggregation);
        let offer = offer.and_then(|offer| offer.downcast().ok());
        if offer.is_none() {
            graph.found(
                "`revisions` requires the result table of an aggregation in tumbling, hopping, calendar or zoned windows, and \
                 can be called once for it. Call it before `filter`, `map_values` or a join. For sessions and sliding windows, \
                 use `late`",
            );
        }
        offer
    }

    fn step_ms(&self) -> i64 {
        self.windowing.sizes.span_ms.clamp(1, COMBINING_MS)
    }

    /// Returns the step for `collect`. Overlapping windows share their values, so a revision must be emitted before its window
    /// expires. It would otherwise include a record that is late for it, but not for the next window.
    fn step_of_collected_ms(&self, within_ms: i64) -> i64 {
        let Windowing { sizes, closing, .. } = self.windowing;
        match sizes.advance {
            WindowAdvance::Every(advance_ms) if advance_ms < sizes.span_ms => {
                let lag_ms = closing.lag_ms.saturating_add(within_ms);
                common_divisor(common_divisor(COMBINING_MS, advance_ms), lag_ms)
            }
            _ => self.step_ms(),
        }
    }

    /// Adds the node and its store. Both are named after the aggregation's store, so that no generated name changes.
    fn add<A: Clone + 'static>(
        self: Arc<Self>,
        graph: &mut Graph,
        aggregation: NodeId,
        value: SharedSerde<A>,
        within_ms: i64,
        step_ms: i64,
    ) -> (NodeId, Origin<K>) {
        let Windowing { sizes, closing, .. } = self.windowing;
        let name = format!("{}-revisions", self.store);
        let record_age_ms = closing.delay_ms(sizes.span_ms).saturating_add(within_ms);
        let origin = Origin {
            offer: Arc::clone(&self),
            revisions: name.as_str().into(),
            age_ms: record_age_ms.saturating_add(step_ms),
        };
        let mut entries: Vec<Arc<str>> = Vec::new();
        for clock in graph.accept_late_records(aggregation, record_age_ms) {
            let (_, owner) = MetadataKey::split_store(&clock);
            entries.push(MetadataKey::Revisable.with(owner).into());
        }
        entries.push(due_key(&name).into());

        // Delays add up along a path, and an aggregation that emits on close has declared its own.
        let delay_ms = match self.windowing.emit {
            EmitStrategy::OnWindowClose => within_ms.saturating_add(step_ms),
            EmitStrategy::OnWindowUpdate => origin.age_ms,
        };
        let timing = Timing {
            delay: Delay::UpTo(delay_ms),
            ..Timing::clocked(entries, Lookups::None)
        };
        let settings = Settings {
            aggregation: Arc::clone(&self.store),
            store: Arc::clone(&origin.revisions),
            closing,
            expiry: Closing {
                lag_ms: closing.lag_ms.saturating_add(within_ms),
                ..closing
            },
            span_ms: sizes.span_ms,
            step_ms,
        };
        let kind = Processor::with_store(settings.factory::<K, A>(), origin.store(&name, value), timing);
        let node = graph.add(name, &[aggregation], kind);
        if let Some(added) = graph.node_mut(node) {
            added.flags.revision_age_ms = Some(origin.age_ms);
            // This node creates new keys and values, so a downstream repartition must not move above it.
            added.flags.key_changing = true;
        }
        (node, origin)
    }
}

fn common_divisor(one: i64, other: i64) -> i64 {
    match other {
        0 => one,
        _ => common_divisor(other, one % other),
    }
}
