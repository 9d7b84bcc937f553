//! `late`: a stream of the records that an aggregation dropped as late.

use std::any::TypeId;
use std::sync::Arc;

use streams_core::Windowed;

use super::KGroupedStream;
use super::cogroup::{SessionWindowedCogroupedKStream, TimeWindowedCogroupedKStream};
use super::session::SessionWindowedKStream;
use super::window_node::missed_windows;
use super::windowed::TimeWindowedKStream;
use crate::kstream::{KStream, add_late};
use crate::ktable::KTable;

impl<K: 'static, V: 'static> TimeWindowedKStream<K, V> {
    /// Returns a stream of the records that the aggregation `table` drops as late.
    ///
    /// A record is emitted once per missed window, with that window in its key and its own value, event time and
    /// headers. With hopping or sliding windows, it can therefore be late for some windows and count in others. If no
    /// sliding window of a record can still be open, it is emitted once, with the window that it would have ended.
    ///
    /// Late records are emitted in the transaction that drops them and still count in `dropped-records-total`.
    /// Records dropped for other reasons, such as a null key, are not included. If the returned stream reaches no topic,
    /// store, processor or `for_each`, its records are dropped records as before.
    ///
    /// `table` must be the direct result of an aggregation of this stream. To add late records to their windows instead, call
    /// [`KTable::revisions`].
    ///
    /// This adds no state. Count windows and `suppress` never drop records as late.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let hourly = b.stream::<String, i64>("usage").group_by_key().windowed_by(TimeWindows::of(HOUR).grace(5 * MINUTE));
    ///     let bytes = hourly.reduce(|_project, bytes, sum| sum + bytes, "hourly-bytes");
    ///     bytes.to_stream().to("bills");
    ///     hourly.late(&bytes).to("corrections")
    /// })
    /// .pipe("usage", [("a", 1, at(0)), ("a", 2, at(3_900_000)), ("a", 3, at(3_599_999))])
    /// .gives("bills", [(window("a", 0), 1, at(0)), (window("a", 3_600_000), 2, at(3_900_000))])
    /// .gives("corrections", [(window("a", 0), 3, at(3_599_999))])
    /// .dropped(1);
    /// ```
    ///
    /// Not in Java, which only counts late records.
    #[must_use]
    pub fn late<A: 'static>(&self, table: &KTable<Windowed<K>, A>) -> KStream<Windowed<K>, V> {
        late_of(&self.grouped, table)
    }
}

impl<K: 'static, V: 'static> SessionWindowedKStream<K, V> {
    /// Returns a stream of the records that the aggregation `table` drops as late, keyed by the session that each would
    /// have formed. See [`TimeWindowedKStream::late`].
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let visits = b.stream::<String, i64>("clicks").group_by_key().windowed_by(SessionWindows::of(10 * MILLISECOND).grace(Duration::ZERO));
    ///     let clicks = visits.count("clicks-by-visit");
    ///     visits.late(&clicks).to("late-clicks")
    /// })
    /// .pipe("clicks", [("a", 1, at(100)), ("a", 2, at(89))])
    /// .gives("late-clicks", [(session("a", 89, 89), 2, at(89))]);
    /// ```
    #[must_use]
    pub fn late<A: 'static>(&self, table: &KTable<Windowed<K>, A>) -> KStream<Windowed<K>, V> {
        late_of(&self.grouped, table)
    }
}

impl<K: 'static, A: 'static> TimeWindowedCogroupedKStream<K, A> {
    /// Returns the records of `input` that the aggregation `table` drops as late, as [`TimeWindowedKStream::late`] does. `input`
    /// must be one of the cogrouped streams.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (bought, sold) = (b.stream::<String, i64>("bought").group_by_key(), b.stream::<String, i64>("sold").group_by_key());
    ///     let both = bought.cogroup(|_, n, sum: i64| sum + n).cogroup(&sold, |_, n, sum| sum - n);
    ///     let hourly = both.windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
    ///     hourly.late(&hourly.aggregate(|| 0, "hourly-stock"), &sold).to("late-sales")
    /// })
    /// .pipe("sold", [("tea", 2, at(3_600_000)), ("tea", 5, at(0))])
    /// .gives("late-sales", [(window("tea", 0), 5, at(0))]);
    /// ```
    #[must_use]
    pub fn late<V: 'static>(
        &self,
        table: &KTable<Windowed<K>, A>,
        input: &KGroupedStream<K, V>,
    ) -> KStream<Windowed<K>, V> {
        input.late_in(
            table,
            "`late` requires the result table of a windowed cogroup and one of the cogrouped streams",
        )
    }
}

impl<K: 'static, A: 'static> SessionWindowedCogroupedKStream<K, A> {
    /// Returns the records of `input` that the aggregation `table` drops as late; see [`TimeWindowedCogroupedKStream::late`].
    #[must_use]
    pub fn late<V: 'static>(
        &self,
        table: &KTable<Windowed<K>, A>,
        input: &KGroupedStream<K, V>,
    ) -> KStream<Windowed<K>, V> {
        input.late_in(
            table,
            "`late` requires the result table of a windowed cogroup and one of the cogrouped streams",
        )
    }
}

impl<K: 'static, V: 'static> KGroupedStream<K, V> {
    /// Returns the records that the aggregation or cogroup `table` drops because its versioned store rejects the update as older
    /// than its history. See [`KStream::late`].
    #[must_use]
    pub fn late<A: 'static>(&self, table: &KTable<K, A>) -> KStream<K, V> {
        self.late_in(
            table,
            "`late` requires the versioned result table of an aggregation of this grouped stream",
        )
    }

    fn late_in<KT, A>(&self, table: &KTable<KT, A>, problem: &str) -> KStream<KT, V> {
        let serdes = (Some(Arc::clone(&table.key)), Some(Arc::clone(&self.value)));
        self.stream.late_for((&table.builder, table.node), serdes, problem)
    }
}

fn late_of<K: 'static, V: 'static, A: 'static>(
    grouped: &KGroupedStream<K, V>,
    table: &KTable<Windowed<K>, A>,
) -> KStream<Windowed<K>, V> {
    let same_builder = grouped.stream.builder.same_as(&table.builder);
    let node = table.builder.with(|graph| {
        let flags = graph.node(table.node).map(|node| node.flags).unwrap_or_default();
        if !same_builder || flags.hands_late_on != Some(TypeId::of::<(K, V)>()) {
            graph.found("`late` requires the result table of an aggregation of this windowed stream, not a table derived from it");
        }
        add_late(graph, table.node, missed_windows::<K, V>())
    });
    KStream {
        builder: table.builder.clone(),
        node,
        key: Some(Arc::clone(&table.key)),
        value: Some(Arc::clone(&grouped.value)),
        sources: table.sources.clone(),
        key_changed: false,
    }
}
