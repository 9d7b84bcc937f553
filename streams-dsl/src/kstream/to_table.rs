//! `to_table`: interprets a stream as the updates of a table.

use std::sync::Arc;

use streams_core::serde::{DefaultSerde, OptionSerde};

use super::{KStream, RepartitionParts};
use crate::config::Materialized;
use crate::graph::{Lookups, Processor, Timing};
use crate::ktable::{KTable, TableFlags, View, request_old_if_stored, source_factory};
use crate::names::NameKind;
use crate::stores::{KeyValueShape, StateStore};

impl<K: 'static, N: 'static> KStream<K, N> {
    /// Converts the stream to a table: `Some` replaces the row for its key and `None` deletes it.
    ///
    /// The values must be `Option`s, or no row could ever be deleted. Records with a null key are
    /// [dropped](crate#dropped-records). If keys may have changed, the stream is repartitioned first.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, Option<i64>>("prices").to_table("latest-prices").to_stream().to("changes"))
    ///     .pipe("prices", [("tea", Some(3), at(0)), ("tea", None, at(1))])
    ///     .gives("changes", [("tea", Some(3), at(0)), ("tea", None, at(1))]);
    /// ```
    ///
    /// To make values optional, use `map_values(|_key, value| Some(value.clone()))`.
    ///
    /// Java counterpart: `KStream.toTable`.
    pub fn to_table<V>(&self, materialized: impl Into<Materialized<K, V>>) -> KTable<K, V>
    where
        K: DefaultSerde,
        Self: UpdatesOf<K, V>,
    {
        self.make_table(materialized.into())
    }
}

/// A stream that can be converted to a table because its values are `Option`s.
#[diagnostic::on_unimplemented(
    message = "cannot convert `{Self}` to a table: its values cannot be null, so no row could ever be deleted",
    label = "expected a stream of `Option` values",
    note = "wrap the values first: `.map_values(|_key, value| Some(value.clone()))`"
)]
pub trait UpdatesOf<K, V> {
    /// Converts the stream to a table.
    fn make_table(&self, materialized: Materialized<K, V>) -> KTable<K, V>
    where
        K: DefaultSerde;
}

impl<K: 'static, V: Clone + 'static> UpdatesOf<K, V> for KStream<K, Option<V>> {
    fn make_table(&self, materialized: Materialized<K, V>) -> KTable<K, V>
    where
        K: DefaultSerde,
    {
        let given = materialized.key.clone();
        let key = given.or_else(|| self.key.clone()).unwrap_or_else(K::shared);
        let value = materialized.value.resolve(None);
        let flags = Arc::new(TableFlags::default());
        let (node, store_name, source) = self.builder.with(|graph| {
            let name = graph.names.node(NameKind::ToTable, None);
            let store_name = graph
                .names
                .store(NameKind::ToTable.prefix(), materialized.name.as_deref());
            let mut parent = self.node;
            if self.key_changed {
                let parts = RepartitionParts {
                    key: Arc::clone(&key),
                    value: Arc::new(OptionSerde(Arc::clone(&value))),
                    partitions: None,
                    partitioner: None,
                    optimizable: true,
                };
                let names = graph.names.repartition(&name);
                parent = parts.add(graph, names, parent);
            }
            let factory = source_factory::<K, V>(store_name.as_str().into(), Arc::clone(&key), Arc::clone(&flags));
            let store = StateStore::of(
                &store_name,
                Arc::clone(&key),
                Arc::clone(&value),
                KeyValueShape,
                &materialized,
            )
            .definition();
            let mut processor = Processor::with_store(factory, store, Timing::immediate(Lookups::None));
            if let crate::graph::Kind::Processor(processor) = &mut processor {
                processor.materialized = materialized.name.is_some();
            }
            (graph.add(name, &[parent], processor), store_name, parent)
        });
        let request_old = request_old_if_stored(node, flags);
        let sources = if self.key_changed {
            vec![source]
        } else {
            self.sources.clone()
        };
        let view = View::of_store(node, &store_name);
        KTable {
            builder: self.builder.clone(),
            node,
            key,
            value,
            sources,
            view,
            request_old,
            closing: None,
        }
    }
}
