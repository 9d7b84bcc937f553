//! `bad_records`: a stream of the records that fail to deserialize or process.

use std::sync::Arc;

use streams_core::processor::{AnyNode, Downstream, NodeBuilder, TaskContext, operator};
use streams_core::{ProcessResult, Record};

use super::KStream;
use crate::graph::{Graph, Kind, NodeId, Processor, Timing};
use crate::names::NameKind;

/// A topic name as stored in the graph.
#[derive(Clone)]
enum Topic {
    External(Arc<str>),
    /// The full name has the application id as a prefix.
    Internal(Arc<str>),
}

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Returns a stream of the records from this stream's topics that fail to deserialize, or on which a step fails
    /// (with an error or a panic) before they reach another topic.
    ///
    /// Each record has the key bytes, value bytes, event time and headers of the source record. The dead-letter headers
    /// of KIP-1034 describe the failure: `__streams.errors.exception`, `.message`, `.stacktrace` (the location),
    /// `.topic`, `.partition` and `.offset`. Written to a topic, the records match Java's dead-letter queue. A
    /// further header has the route by which `streams dlq redrive` sends them back.
    ///
    /// These records bypass the deserialization and processing handlers. The failing step drops them, they count in
    /// `dropped-records-total`, and they are emitted here after the current record, in the same transaction. Effects
    /// from before the failure remain. A record is emitted once per failing step. A failure during a cache flush has
    /// the row's key and value. Failures in a punctuation, downstream of the
    /// returned stream or while producing still go to the handlers. If the returned stream reaches no topic, store,
    /// processor or `for_each`, its records are dead letters.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let amounts = b.stream::<String, i64>("amounts");
    ///     amounts.map_values(|_account, amount| 100 / amount).to("shares");
    ///     amounts.bad_records().map_values_record(|bad| {
    ///         let message = bad.headers.last("__streams.errors.message").and_then(|header| header.value.clone());
    ///         String::from_utf8_lossy(&message.unwrap_or_default()).into_owned()
    ///     }).to("bad")
    /// })
    /// .pipe("amounts", [("a", 5, at(0)), ("b", 0, at(1))])
    /// .pipe("amounts", [("c", "five", at(2))])
    /// .gives("shares", [("a", 20, at(0))])
    /// .gives("bad", [("b", "panicked: attempt to divide by zero", at(1)), ("c", "i64 requires 8 bytes, got 4", at(2))]);
    /// ```
    ///
    /// Not in Java, which can send such records to one topic (`errors.dead.letter.queue.topic.name`) but not process
    /// them.
    #[must_use]
    pub fn bad_records(&self) -> KStream<Option<Vec<u8>>, Option<Vec<u8>>> {
        let node = self.builder.with(|graph| {
            let topics: Vec<Topic> = self.sources.iter().flat_map(|id| topics_of(graph, *id)).collect();
            let factory = move |builder: &mut NodeBuilder<'_>| {
                let children = builder.children()?;
                let cx = builder.context();
                let full = topics.iter().map(|topic| match topic {
                    Topic::External(name) => Arc::clone(name),
                    Topic::Internal(name) => operator::topics(cx).internal(name).into(),
                });
                let full: Vec<Arc<str>> = full.collect();
                operator::take_bad_records(cx, full, children);
                Ok(AnyNode::new::<K, V>(std::rc::Rc::new(GoodRecords)))
            };
            let name = graph.names.node(NameKind::BadRecords, None);
            let kind = Processor::using(Arc::new(factory), Vec::new(), Timing::of_dropped_records());
            let node = graph.add(name, &[self.node], kind);
            if let Some(added) = graph.node_mut(node) {
                // This node creates new keys and values, so a downstream repartition must not move above it.
                added.flags.key_changing = true;
            }
            node
        });
        KStream {
            builder: self.builder.clone(),
            node,
            key: None,
            value: None,
            sources: self.sources.clone(),
            // The topic may not be partitioned by these bytes.
            key_changed: true,
        }
    }
}

/// Returns the topics that a stream source reads. Table topics are excluded: a restore also reads them and runs no
/// steps.
fn topics_of(graph: &Graph, id: NodeId) -> Vec<Topic> {
    match graph.node(id).map(|node| &node.kind) {
        Some(Kind::Source(source)) => source.topics.iter().cloned().map(Topic::External).collect(),
        Some(Kind::Repartition(repartition)) => vec![Topic::Internal(Arc::clone(&repartition.topic))],
        Some(Kind::RetryTier(tier)) => vec![Topic::Internal(Arc::clone(&tier.topic))],
        _ => Vec::new(),
    }
}

/// Attaches the node to its stream so that both run in the same task. It ignores the stream's records.
struct GoodRecords;

impl<K, V> Downstream<K, V> for GoodRecords {
    fn process(&self, _: &mut TaskContext, _: Record<'_, K, V>) -> ProcessResult {
        Ok(())
    }
}
