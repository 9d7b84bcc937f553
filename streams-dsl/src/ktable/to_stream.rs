//! `to_stream` and `values`: a table's changes as a stream.

use std::sync::Arc;

use streams_core::processor::{Downstream, ReadAhead, TaskContext, Upcoming, without_value};
use streams_core::serde::OptionSerde;
use streams_core::{Change, ProcessResult, Record};

use super::KTable;
use crate::graph::{NodeId, Processor};
use crate::kstream::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KTable<K, V> {
    /// Returns a stream of the table's changes: `Some` with the new value, or `None` for a deletion, so that callers
    /// must handle deletions. The stream inherits the table's serdes, including those for windowed keys.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.table::<String, i64>("balances").to_stream().to("changes"))
    ///     .pipe("balances", [("a", Some(5), at(0)), ("a", None, at(1))])
    ///     .gives("changes", [("a", Some(5), at(0)), ("a", None, at(1))]);
    /// ```
    ///
    /// Java counterpart: `KTable.toStream`.
    #[must_use]
    pub fn to_stream(&self) -> KStream<K, Option<V>> {
        let factory = factory::<K, Change<V>, K, Option<V>, _>(ToStream);
        let node = self.builder.with(|graph| {
            let name = graph.names.node(NameKind::ToStream, None);
            let node = graph.add(name, &[self.node], Processor::stateless(factory));
            if let Some(added) = graph.node_mut(node) {
                added.flags.streams_table = true;
            }
            node
        });
        self.updates_at(node)
    }

    /// Returns a stream of the table's new values, without `Option`. The stream inherits the table's serdes.
    ///
    /// Deletions are left out, so use [`to_stream`](Self::to_stream) if a reader must learn of them. For example, a session
    /// that has been emitted is deleted when it grows.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.table::<String, i64>("cents").values().map_values(|_account, cents| cents / 100).to("euros"))
    ///     .pipe("cents", [("a", Some(500), at(0)), ("a", None, at(1))])
    ///     .gives("euros", [("a", 5, at(0))]);
    /// ```
    #[must_use]
    pub fn values(&self) -> KStream<K, V> {
        let factory = factory::<K, Option<V>, K, V, _>(Values);
        let (key, value) = (Arc::clone(&self.key), Arc::clone(&self.value));
        // The nodes have the names of `to_stream().flat_map_values(…)`, so replacing that renames nothing.
        self.to_stream()
            .step(NameKind::FlatMapValues, factory, Keys::Kept(Some(key)), Some(value))
    }

    /// Returns the stream of `node`, which emits updates of this table.
    pub(crate) fn updates_at(&self, node: NodeId) -> KStream<K, Option<V>> {
        KStream {
            builder: self.builder.clone(),
            node,
            key: Some(Arc::clone(&self.key)),
            value: Some(Arc::new(OptionSerde(Arc::clone(&self.value)))),
            sources: self.sources.clone(),
            key_changed: false,
        }
    }
}

struct ToStream<K, V>(Parts<K, Option<V>>);

impl<K, V> Downstream<K, Change<V>> for ToStream<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Change<V>>) -> ProcessResult {
        self.0.children.forward(cx, record.with_value(&record.value.new))
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, Change<V>>) {
        self.0.children.read_ahead(rows, without_value(record));
    }
}

struct Values<K, V>(Parts<K, V>);

impl<K, V> Downstream<K, Option<V>> for Values<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Option<V>>) -> ProcessResult {
        match record.value {
            Some(value) => self.0.children.forward(cx, record.with_value(value)),
            None => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, Option<V>>) {
        self.0.children.read_ahead(rows, without_value(record));
    }
}
