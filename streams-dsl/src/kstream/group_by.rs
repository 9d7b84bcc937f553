//! `group_by_key` and `group_by`.

use std::sync::Arc;

use streams_core::serde::DefaultSerde;

use super::select_key::select_key_factory;
use super::{KStream, Keys};
use crate::config::Grouped;
use crate::grouped::KGroupedStream;
use crate::names::NameKind;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Groups the records by key for counting, reducing or aggregating. If keys may have changed, the aggregation
    /// repartitions the stream first. Otherwise each key must be in one partition of the input, and the application stops
    /// once it has proof that keys are split.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("in").group_by_key().count("counts").to_stream().to("out"))
    ///     .pipe("in", [("a", 7, at(0)), ("a", 8, at(1))])
    ///     .gives("out", [("a", 1, at(0)), ("a", 2, at(1))]);
    /// ```
    ///
    /// Java counterpart: `KStream.groupByKey`.
    #[must_use]
    pub fn group_by_key(&self) -> KGroupedStream<K, V>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.group_by_key_with(Grouped::default())
    }

    /// Groups like [`group_by_key`](Self::group_by_key), with the settings in `grouped`.
    #[must_use]
    pub fn group_by_key_with(&self, grouped: Grouped<K, V>) -> KGroupedStream<K, V> {
        self.builder.with(|graph| graph.refuse_grouped_updates(self.node));
        KGroupedStream {
            key: grouped.key.resolve(self.key.as_ref()),
            value: grouped.value.resolve(self.value.as_ref()),
            stream: self.clone(),
            name: grouped.name,
            repartition: Arc::default(),
        }
    }

    /// Groups the records by the key that `select` returns. The aggregation repartitions the stream first.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("visits").group_by(|_user, page| *page).count("visits-by-page").to_stream().to("out"))
    ///     .pipe("visits", [("ann", 3, at(0)), ("bob", 3, at(1))])
    ///     .gives("out", [(3, 1, at(0)), (3, 2, at(1))]);
    /// ```
    ///
    /// Java counterpart: `KStream.groupBy`.
    #[must_use]
    pub fn group_by<K2: DefaultSerde>(
        &self,
        select: impl Fn(&K, &V) -> K2 + Send + Sync + 'static,
    ) -> KGroupedStream<K2, V>
    where
        V: DefaultSerde,
    {
        self.group_by_with(select, Grouped::default())
    }

    /// Groups like [`group_by`](Self::group_by), with the settings in `grouped`. Its name also names the key-selecting
    /// node.
    #[must_use]
    pub fn group_by_with<K2: 'static>(
        &self,
        select: impl Fn(&K, &V) -> K2 + Send + Sync + 'static,
        grouped: Grouped<K2, V>,
    ) -> KGroupedStream<K2, V> {
        let selected = self.step(
            NameKind::SelectKey,
            select_key_factory(select),
            Keys::Changed,
            self.value.clone(),
        );
        let selected = match &grouped.name {
            Some(name) => selected.named(name),
            None => selected,
        };
        selected.group_by_key_with(grouped)
    }

    /// Declares that each record of this stream counts in an aggregation, even if it updates an earlier one.
    ///
    /// The start otherwise refuses to group the updates of a windowed table, because their sum would count a window once per
    /// update. Use this for an aggregate that repeated updates do not change, such as a maximum. It adds no step.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let hours = b.stream::<String, i64>("usage").group_by_key().windowed_by(TimeWindows::of(HOUR).grace(MINUTE));
    ///     let calls = hours.count("hourly-calls").values().as_events();
    ///     calls.group_by(|hour, _| hour.key.clone()).reduce(|_, calls, most| most.max(*calls), "peaks").values().to("peak-calls")
    /// })
    /// .pipe("usage", [("ann", 7, at(0)), ("ann", 7, at(1))])
    /// .gives("peak-calls", [("ann", 1, at(0)), ("ann", 2, at(1))]);
    /// ```
    ///
    /// Not in Java, which accepts any stream.
    #[must_use]
    pub fn as_events(&self) -> Self {
        self.builder.with(|graph| {
            if let Some(node) = graph.node_mut(self.node) {
                node.flags.counts_as_events = true;
            }
        });
        self.clone()
    }
}
