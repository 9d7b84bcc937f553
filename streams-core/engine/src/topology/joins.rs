//! Declarations of the operations that need records with equal keys to be in the same partition.

use std::any::Any;
use std::sync::Arc;

use super::{Editor, NodeKind, SinkTopic, SourceTopic, Topology, TopologyPlan};
use crate::Windowed;
use crate::serde::SharedSerde;

/// Serializes a key for the named topic and returns the bytes that choose its partition. Returns `None` for a key of another type.
type KeyWriter = dyn Fn(&str, &dyn Any) -> Option<Vec<u8>> + Send + Sync;

/// A join or cogroup whose inputs must agree on the partition of every key. See [`Editor::join_by_key`].
#[derive(Clone)]
pub struct KeyedJoin {
    /// A store that holds the keys.
    pub(crate) store: Arc<str>,
    pub(crate) key_format: String,
    pub(crate) write_key: Arc<KeyWriter>,
    /// Whether the inputs are expected to have keys in common.
    pub(crate) needs_matches: bool,
}

impl KeyedJoin {
    /// Creates a join that compares keys as `key` serializes them for `store`.
    #[must_use]
    pub fn new<K: 'static>(key: &SharedSerde<K>, store: &str) -> Self {
        let serde = Arc::clone(key);
        let write_key = move |topic: &str, key: &dyn Any| {
            let of_window = || Some(&key.downcast_ref::<Windowed<K>>()?.key);
            let (key, mut bytes) = (key.downcast_ref::<K>().or_else(of_window)?, Vec::new());
            serde.serialize(topic, key, &mut bytes).ok()?;
            Some(serde.partition_bytes(&bytes).to_vec())
        };
        KeyedJoin {
            store: store.into(),
            key_format: key.format(),
            write_key: Arc::new(write_key),
            needs_matches: true,
        }
    }

    /// Makes this an aggregation of merged inputs. They may use different partitioners as long as they share no key.
    #[must_use]
    pub fn merged(mut self) -> Self {
        self.needs_matches = false;
        self
    }
}

/// The join declarations of a topology.
#[derive(Clone, Default)]
pub(crate) struct Joins {
    /// Each join with its name and the topics of each of its operands.
    pub(crate) keyed: Vec<(Arc<str>, KeyedJoin, Vec<Vec<SourceTopic>>)>,
    /// Each aggregation by the key of its sources, with their topics.
    pub(crate) grouped: Vec<(KeyedJoin, Vec<SourceTopic>)>,
    pub(crate) unchecked: Vec<Arc<str>>,
    /// Repartition topics, without the application id.
    pub(crate) loaded_first: Vec<Arc<str>>,
}

impl Topology {
    /// Turns off the checks of how `topic` is partitioned. In a join, records whose match is in another partition then miss
    /// it. In an aggregation, a key has one result for each partition that it is in. Name a repartition topic without the
    /// application id.
    ///
    /// A table that has the same rows in every partition needs this only if it is empty at start-up.
    pub fn assume_copartitioned(&mut self, topic: &str) -> &mut Self {
        self.joins.unchecked.push(topic.into());
        self
    }

    /// Returns whether `topic`, a full name, is [loaded first](Editor::load_first).
    pub(crate) fn is_loaded_first(&self, application_id: &str, topic: &str) -> bool {
        let name = topic
            .strip_prefix(application_id)
            .and_then(|name| name.strip_prefix('-'));
        self.joins.loaded_first.iter().any(|first| Some(&**first) == name)
    }

    /// Returns the topics in which a record for `topic` may be waiting: the sources upstream of its sinks, and the tables
    /// that their tasks load first.
    pub(crate) fn feeders_of<'p>(&self, plan: &'p TopologyPlan, topic: &str) -> Vec<&'p str> {
        let is_topic = |written: &SourceTopic| *written.full_name(&plan.application_id) == *topic;
        let mut feeders = Vec::new();
        for writer in plan.subtopologies.iter().filter(|sub| sub.sink_topics.contains(topic)) {
            // Parents come before their children, so one pass from the end finds all ancestors.
            let mut ancestors = Vec::new();
            for node in writer.nodes.iter().rev().filter_map(|at| self.nodes.get(*at)) {
                let is_sink = matches!(&node.kind, NodeKind::Sink { topic: SinkTopic::Static(to), .. } if is_topic(to));
                if is_sink || ancestors.contains(&&node.name) {
                    ancestors.extend(&node.parents);
                }
            }
            let is_ancestor = |at: usize| self.nodes.get(at).is_some_and(|node| ancestors.contains(&&node.name));
            let sources = writer.source_topics.iter();
            let feeding =
                sources.filter(|(source, at)| is_ancestor(**at) || self.is_loaded_first(&plan.application_id, source));
            feeders.extend(feeding.map(|(source, _)| &**source));
        }
        feeders
    }
}

impl Editor<'_> {
    /// Declares an operation that matches the records of several operands by key. `name` identifies it in errors, and
    /// `operands` lists the topics of each operand. The application stops when it finds that two operands put a key in
    /// different partitions. The DSL declares its own joins.
    pub fn join_by_key(&mut self, name: &str, join: KeyedJoin, operands: Vec<Vec<SourceTopic>>) -> &mut Self {
        self.0.joins.keyed.push((name.into(), join, operands));
        self
    }

    /// Declares that the store of `aggregation` has one row for each key of `topics`. The application stops when it finds
    /// that an input has the same keys in several partitions. The DSL declares its own aggregations.
    pub fn group_by_key(&mut self, aggregation: KeyedJoin, topics: Vec<SourceTopic>) -> &mut Self {
        self.0.joins.grouped.push((aggregation, topics));
        self
    }

    /// Makes the tasks that read the repartition topic `topic` hold each record of their other inputs until everything that
    /// was written upstream of `topic` before that record has arrived and been processed.
    pub fn load_first(&mut self, topic: &str) -> &mut Self {
        self.0.joins.loaded_first.push(topic.into());
        self
    }
}
