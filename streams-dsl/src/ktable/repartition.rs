//! `repartition`: a table whose rows are moved to the partitions of their keys.

use std::sync::Arc;

use streams_core::serde::{DefaultSerde, OptionSerde};

use super::KTable;
use crate::config::Materialized;
use crate::kstream::RepartitionParts;
use crate::names::NameKind;

impl<K: DefaultSerde, V: Clone + 'static> KTable<K, V> {
    /// Repartitions the table so that each row is in the murmur2 partition of its key.
    ///
    /// Use this to join a table whose topic has a different partition count, partitioner or key format. `materialized`
    /// names both the new store and the topic, `<application.id>-NAME-repartition`.
    ///
    /// The table is loaded first: a task holds each record of its other inputs until every row that reached Kafka
    /// before that record has arrived (except under at-most-once). This adds up to 50 ms and one commit to their
    /// latency. In arrival order, newer rows may have arrived too. To join a backlog with the rows of its
    /// own time, use [`Materialized::versioned`] or the default, event-time order.
    ///
    /// In event-time order, a repartitioned table is ordered like any other. In arrival order under at-most-once, a
    /// stream record can still overtake a row whose offset is committed but which is not yet written.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let prices = b.table::<String, i64>("prices").repartition("prices-by-key");
    ///     b.stream::<String, i64>("orders").join_table(&prices, |_item, count, price| count * price).to("turnover")
    /// })
    /// .pipe("prices", [("tea", 3, at(0))])
    /// .pipe("orders", [("tea", 2, at(1))])
    /// .gives("turnover", [("tea", 6, at(1))]);
    /// ```
    ///
    /// Not in Java.
    pub fn repartition(&self, materialized: impl Into<Materialized<K, V>>) -> KTable<K, V> {
        let mut materialized = materialized.into();
        let key = materialized.key.clone().unwrap_or_else(|| Arc::clone(&self.key));
        let value = materialized.value.resolve(Some(&self.value));
        let parts = RepartitionParts {
            key: Arc::clone(&key),
            value: Arc::new(OptionSerde(Arc::clone(&value))),
            partitions: None,
            partitioner: None,
            optimizable: false,
        };
        materialized.value = crate::serdes::Chosen::Given(value);
        let (updates, update) = (self.to_stream(), Arc::clone(&parts.value));
        let node = self.builder.with(|graph| {
            let prefix = graph
                .names
                .node_unless_given(NameKind::Repartition, materialized.name.as_deref());
            let names = graph.names.repartition(&prefix);
            graph.loaded_first.push(names.topic.clone());
            parts.add(graph, names, updates.node)
        });
        KTable {
            closing: self.closing,
            ..updates.behind(node, key, update).to_table(materialized)
        }
    }
}
