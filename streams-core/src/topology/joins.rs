//! Declarations of the operations that need records with equal keys to be in the same partition.

use std::any::Any;
use std::sync::Arc;

use super::{SourceTopic, Topology};
use crate::Windowed;
use crate::serde::SharedSerde;

/// Serializes a key for the named topic and returns the bytes that choose its partition. Returns `None` for a key of another type.
type KeyWriter = dyn Fn(&str, &dyn Any) -> Option<Vec<u8>> + Send + Sync;

/// A join or cogroup whose inputs must agree on the partition of every key. See [`Topology::join_by_key`].
#[derive(Clone)]
pub struct KeyedJoin {
    /// A store that holds the keys.
    pub(crate) store: Arc<str>,
    pub(crate) key_format: String,
    pub(crate) write_key: Arc<KeyWriter>,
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
        }
    }
}

/// What a topology declares about its joins.
#[derive(Clone, Default)]
pub(crate) struct Joins {
    /// Each join with its node's name and the topics of each of its operands.
    pub(crate) keyed: Vec<(Arc<str>, KeyedJoin, Vec<Vec<SourceTopic>>)>,
    pub(crate) unchecked: Vec<Arc<str>>,
    /// Repartition topics, without the application id.
    pub(crate) loaded_first: Vec<Arc<str>>,
}

impl Topology {
    /// Declares that node `name` matches the records of several operands by key; `operands` lists the topics of each. The
    /// application stops as soon as it finds that two operands put a key in different partitions. The DSL declares its joins.
    pub fn join_by_key(&mut self, name: &str, join: KeyedJoin, operands: Vec<Vec<SourceTopic>>) -> &mut Self {
        self.joins.keyed.push((name.into(), join, operands));
        self
    }

    /// Turns off the check that `topic` is partitioned like the topics it is joined with. Records whose match is in another
    /// partition then miss it. Name a repartition topic without the application id.
    pub fn assume_copartitioned(&mut self, topic: &str) -> &mut Self {
        self.joins.unchecked.push(topic.into());
        self
    }

    /// Makes the tasks that read the repartition topic `topic` hold each record of their other inputs until everything that
    /// was written upstream of `topic` before that record has arrived and been processed.
    pub fn load_first(&mut self, topic: &str) -> &mut Self {
        self.joins.loaded_first.push(topic.into());
        self
    }
}
