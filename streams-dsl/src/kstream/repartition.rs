//! `repartition`, and the repartitions that grouping and joining need.

use std::sync::Arc;

use streams_core::processor::{
    Counter, Downstream, DropReason, Loss, NodeFactory, SinkPartitioner, SinkTarget, TaskContext, Timestamps,
    TypedSink, TypedSource,
};
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::topology::SourceTopic;
use streams_core::{ProcessResult, Record};

use super::KStream;
use crate::config::Repartitioned;
use crate::graph::{FilterFactory, Graph, Kind, NodeId, Repartition};
use crate::names::{NameKind, RepartitionNames};
use crate::node::{Parts, factory, lose_record};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Repartitions the stream by key through an internal topic. Records with a null key are dropped.
    ///
    /// Grouping and joining repartition automatically if keys may have changed. The topic name contains a generated
    /// number; use [`repartition_with`](Self::repartition_with) to name it.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("in").repartition().to("out"))
    ///     .pipe("in", [("a", 1, at(0))])
    ///     .gives("out", [("a", 1, at(0))]);
    /// ```
    ///
    /// Java counterpart: `KStream.repartition`.
    #[must_use]
    pub fn repartition(&self) -> KStream<K, V>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.repartition_with(Repartitioned::default())
    }

    /// Repartitions like [`repartition`](Self::repartition), with a custom name, partition count or partitioner.
    #[must_use]
    pub fn repartition_with(&self, repartitioned: Repartitioned<K, V>) -> KStream<K, V> {
        let key = repartitioned.key.resolve(self.key.as_ref());
        let value = repartitioned.value.resolve(self.value.as_ref());
        let parts = RepartitionParts {
            key: Arc::clone(&key),
            value: Arc::clone(&value),
            partitions: repartitioned.partitions,
            partitioner: repartitioned.partitioner,
            optimizable: false,
        };
        let node = self.builder.with(|graph| {
            let prefix = graph
                .names
                .node_unless_given(NameKind::Repartition, repartitioned.name.as_deref());
            let names = graph.names.repartition(&prefix);
            parts.add(graph, names, self.node)
        });
        self.behind(node, key, value)
    }

    /// Returns the stream downstream of a repartition node.
    pub(crate) fn behind(&self, node: NodeId, key: SharedSerde<K>, value: SharedSerde<V>) -> KStream<K, V> {
        KStream {
            builder: self.builder.clone(),
            node,
            key: Some(key),
            value: Some(value),
            sources: vec![node],
            key_changed: false,
        }
    }

    /// Returns this stream, repartitioned for a join if keys may have changed. `name` is the join's name, if any.
    pub(crate) fn for_join(&self, name: Option<&str>, key: SharedSerde<K>, value: SharedSerde<V>) -> KStream<K, V> {
        if !self.key_changed {
            return self.clone();
        }
        let (key_serde, value_serde) = (Arc::clone(&key), Arc::clone(&value));
        let parts = RepartitionParts {
            key: key_serde,
            value: value_serde,
            partitions: None,
            partitioner: None,
            optimizable: true,
        };
        let node = self.builder.with(|graph| {
            let prefix = name.map_or_else(|| graph.name(self.node).to_string(), str::to_owned);
            // Name indexes are allocated even if an existing repartition is reused.
            let names = graph.names.repartition(&prefix);
            if name.is_none()
                && let Some(known) = graph.join_repartitions.get(&self.node)
            {
                return *known;
            }
            let node = parts.add(graph, names, self.node);
            if name.is_none() {
                graph.join_repartitions.insert(self.node, node);
            }
            node
        });
        self.behind(node, key, value)
    }
}

/// The parameters of a repartition.
pub(crate) struct RepartitionParts<K, V> {
    pub(crate) key: SharedSerde<K>,
    pub(crate) value: SharedSerde<V>,
    pub(crate) partitions: Option<i32>,
    pub(crate) partitioner: Option<SinkPartitioner<K, V>>,
    pub(crate) optimizable: bool,
}

impl<K: 'static, V: 'static> RepartitionParts<K, V> {
    pub(crate) fn add(self, graph: &mut Graph, names: RepartitionNames, parent: NodeId) -> NodeId {
        let topic: Arc<str> = names.topic.into();
        let sink = TypedSink {
            target: SinkTarget::Fixed(SourceTopic {
                name: Arc::clone(&topic),
                internal: true,
            }),
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            partitioner: self.partitioner,
        };
        let (key, value) = (Arc::clone(&self.key), Arc::clone(&self.value));
        let source = TypedSource {
            key,
            value,
            timestamps: Timestamps::FailOnInvalid,
        };
        let repartition = Repartition {
            topic,
            sink_name: names.sink.into(),
            partitions: self.partitions,
            optimizable: self.optimizable,
            filter: Some((names.filter.into(), filter::<K, V>(self.key, self.value))),
            sink: Arc::new(sink),
            source: Arc::new(source),
        };
        graph.add(names.source, &[parent], Kind::Repartition(Box::new(repartition)))
    }
}

fn filter<K: 'static, V: 'static>(key: SharedSerde<K>, value: SharedSerde<V>) -> FilterFactory {
    Arc::new(move |nulls_pass| -> Arc<dyn NodeFactory> {
        let (key, value) = (Arc::clone(&key), Arc::clone(&value));
        factory::<K, V, K, V, _>(move |parts| NullKeyFilter {
            parts,
            key: Arc::clone(&key),
            value: Arc::clone(&value),
            nulls_pass,
        })
    })
}

/// The null-key filter before a repartition topic. It has a separate counter, because Java does not count these records
/// in `dropped-records-total`.
struct NullKeyFilter<K, V> {
    parts: Parts<K, V>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    nulls_pass: bool,
}

impl<K: 'static, V: 'static> Downstream<K, V> for NullKeyFilter<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if !self.nulls_pass && self.key.is_null(record.key) {
            let loss = Loss::new(&self.parts.name, DropReason::NullKey);
            return lose_record(
                cx,
                loss.counted(Counter::Unpartitioned),
                &*self.key,
                &*self.value,
                record,
            );
        }
        self.parts.children.forward(cx, record)
    }
}
