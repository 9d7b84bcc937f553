//! Topics read as tables, by partition and in full.

use std::sync::Arc;

use streams_core::processor::{ExtractingSource, RecordTimes, Timestamps, TryExtractor, TypedSource};
use streams_core::serde::{DefaultSerde, OptionSerde};

use super::StreamsBuilder;
use crate::config::{Consumed, Materialized};
use crate::graph::{GlobalTable, Kind, TableSource};
use crate::ktable::{GlobalKTable, KTable, TableFlags, View, request_old_if_stored, source_factory};
use crate::names::NameKind;
use crate::stores::{KeyValueShape, StateStore};

impl StreamsBuilder {
    /// Reads a topic as a table with explicit options. A named store is always created. As in Java, an update that is
    /// older than the stored row is still applied: the last offset wins. Event times come from the records.
    pub fn table_with<K: 'static, V: Clone + 'static>(
        &self,
        topic: &str,
        consumed: Consumed<K, V>,
        materialized: impl Into<Materialized<K, V>>,
    ) -> KTable<K, V> {
        self.table_from(topic, consumed, materialized.into(), false)
    }

    /// Reads a topic of rows that can take effect in the future, such as next month's prices, as a versioned table. `consumed`
    /// extracts the time at which a row takes effect, and `materialized` must be [versioned](Materialized::versioned).
    ///
    /// A row that takes effect after its Kafka timestamp is processed at that timestamp. It therefore advances no
    /// clock, holds back no other record, and is not rejected by `max.time.ahead.ms`.
    /// [`join_table`](crate::KStream::join_table) finds it from its effective time on. Other operators, such as
    /// `to_stream`, `repartition` and joins of tables, see it immediately. The changelog is never compacted, because
    /// that would remove a current row in favor of a future one.
    ///
    /// An ordinary versioned table accepts a row from the future too, with two exceptions:
    ///
    /// - The table also feeds a topic or another store, as in a table-table join, which would apply the row today. The row
    ///   then counts as unreadable, which by default stops the application.
    /// - The topic also feeds another store, such as a window. The record is then dropped like any other event from the
    ///   future.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let from = |_: &String, price: &String, _| price.split_once(" from ").map_or("", |(_, ms)| ms).parse::<i64>();
    ///     let stored = Materialized::named("prices").versioned(SECOND);
    ///     let prices = b.scheduled_table("prices", Consumed::default().try_timestamps_by(from), stored);
    ///     b.stream::<String, String>("usage").join_table(&prices, |_, _, price| price.clone()).to("priced")
    /// })
    /// .pipe("prices", [("gb", "5 from 0", at(0)), ("gb", "7 from 9000000", at(1)), ("cpu", "2 from 2", at(2))])
    /// .pipe("usage", [("gb", "", at(3)), ("cpu", "", at(4)), ("gb", "", at(9_000_000))])
    /// .gives("priced", [("gb", "5 from 0", at(3)), ("cpu", "2 from 2", at(4)), ("gb", "7 from 9000000", at(9_000_000))]);
    /// ```
    pub fn scheduled_table<K: 'static, V: Clone + 'static>(
        &self,
        topic: &str,
        consumed: Consumed<K, V>,
        mut materialized: Materialized<K, V>,
    ) -> KTable<K, V> {
        if materialized.history.is_none() || !matches!(consumed.timestamps, Timestamps::Extracted(_)) {
            let problem =
                format!("the scheduled table `{topic}` needs `Materialized::versioned` and `Consumed::timestamps_by`");
            self.shared.with(|graph| graph.found(problem));
        }
        if let Some(configs) = &mut materialized.store.logging {
            configs
                .entry("min.compaction.lag.ms".to_owned())
                .or_insert_with(|| i64::MAX.to_string());
        }
        self.table_from(topic, consumed, materialized, true)
    }

    fn table_from<K: 'static, V: Clone + 'static>(
        &self,
        topic: &str,
        consumed: Consumed<K, V>,
        materialized: Materialized<K, V>,
        is_scheduled: bool,
    ) -> KTable<K, V> {
        let key = materialized.key.clone().unwrap_or_else(|| Arc::clone(&consumed.key));
        let value = match &materialized.value {
            crate::serdes::Chosen::Given(given) => Arc::clone(given),
            crate::serdes::Chosen::Default(_) => Arc::clone(&consumed.value),
        };
        let flags = Arc::new(TableFlags::default());
        let (node, store_name) = self.shared.with(|graph| {
            let store_name = graph.names.store(&format!("{topic}-"), materialized.name.as_deref());
            let source_name = graph.names.node(
                NameKind::Source,
                consumed.name.as_ref().map(|name| format!("{name}-source")).as_deref(),
            );
            let name = graph.names.node(NameKind::TableSource, consumed.name.as_deref());
            let store = StateStore::of(
                &store_name,
                Arc::clone(&key),
                Arc::clone(&value),
                KeyValueShape,
                &materialized,
            )
            .definition();
            let table = TableSource {
                source_name: source_name.into(),
                topic: topic.into(),
                reset: consumed.reset,
                source: nullable_source(&consumed, is_scheduled),
                factory: source_factory::<K, V>(store_name.as_str().into(), Arc::clone(&key), Arc::clone(&flags)),
                store,
                is_scheduled,
                materialized: materialized.name.is_some(),
            };
            (graph.add(name, &[], Kind::TableSource(Box::new(table))), store_name)
        });
        let request_old = request_old_if_stored(node, flags);
        let view = View::of_store(node, &store_name);
        KTable {
            builder: self.shared.clone(),
            node,
            key,
            value,
            sources: vec![node],
            view,
            request_old,
            closing: None,
        }
    }

    /// Reads a topic as a global table: every instance loads all its partitions before anything is processed. Java:
    /// `globalTable`.
    pub fn global_table<K: DefaultSerde, V: DefaultSerde + Clone>(&self, topic: &str) -> GlobalKTable<K, V> {
        self.global_table_with(topic, Consumed::default(), Materialized::unnamed())
    }

    /// Reads a topic as a global table with explicit options. The topic serves as the store's changelog.
    pub fn global_table_with<K: 'static, V: Clone + 'static>(
        &self,
        topic: &str,
        consumed: Consumed<K, V>,
        materialized: impl Into<Materialized<K, V>>,
    ) -> GlobalKTable<K, V> {
        let materialized = materialized.into().without_logging().caching(false);
        let (key, value) = (Arc::clone(&consumed.key), Arc::clone(&consumed.value));
        let flags = Arc::new(TableFlags::default());
        let store_name = self.shared.with(|graph| {
            if materialized.history.is_some() {
                graph.found(format!("global table `{topic}` cannot be versioned"));
            }
            let store_name = graph.names.store(&format!("{topic}-"), materialized.name.as_deref());
            let source_name = graph.names.node(
                NameKind::Source,
                consumed.name.as_ref().map(|name| format!("{name}-source")).as_deref(),
            );
            let name = graph.names.node(NameKind::TableSource, consumed.name.as_deref());
            let store = StateStore::of(
                &store_name,
                Arc::clone(&key),
                Arc::clone(&value),
                KeyValueShape,
                &materialized,
            )
            .definition();
            let table = GlobalTable {
                source_name: source_name.into(),
                topic: topic.into(),
                source: nullable_source(&consumed, false),
                factory: source_factory::<K, V>(store_name.as_str().into(), Arc::clone(&key), Arc::clone(&flags)),
                store,
            };
            graph.add(name, &[], Kind::GlobalTable(Box::new(table)));
            store_name
        });
        GlobalKTable {
            builder: self.shared.clone(),
            key,
            store: store_name.into(),
            value,
        }
    }
}

/// Adapts a source so that it reads nulls as deletes. A delete has no value to extract an event time from, so it uses
/// the record's timestamp.
fn nullable_source<K: 'static, V: 'static>(
    consumed: &Consumed<K, V>,
    is_effective: bool,
) -> Arc<ExtractingSource<K, Option<V>>> {
    let timestamps = match &consumed.timestamps {
        Timestamps::FailOnInvalid => Timestamps::FailOnInvalid,
        Timestamps::SkipInvalid => Timestamps::SkipInvalid,
        Timestamps::PartitionTimeOnInvalid => Timestamps::PartitionTimeOnInvalid,
        Timestamps::WallClock => Timestamps::WallClock,
        Timestamps::Extracted(extract) => {
            let extract = Arc::clone(extract);
            Timestamps::Extracted(Arc::new(
                move |key: &K, value: &Option<V>, times: RecordTimes| match value {
                    Some(value) => extract(key, value, times),
                    None => times.record_ms,
                },
            ))
        }
    };
    let value = Arc::new(OptionSerde(Arc::clone(&consumed.value)));
    let try_extractor = consumed
        .try_extractor
        .clone()
        .map(|extract| -> TryExtractor<K, Option<V>> {
            Arc::new(move |key, value, headers, times| {
                value
                    .as_ref()
                    .map_or(Ok(times.record_ms), |value| extract(key, value, headers, times))
            })
        });
    let source = TypedSource {
        key: Arc::clone(&consumed.key),
        value,
        timestamps,
    };
    Arc::new(ExtractingSource {
        source,
        try_extractor,
        is_effective,
    })
}
