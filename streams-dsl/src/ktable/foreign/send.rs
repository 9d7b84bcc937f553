//! The left side's handling of changed rows: it subscribes to foreign keys and unsubscribes from them.
//!
//! Java counterpart: `SubscriptionSendProcessorSupplier`.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::Instruction;
use streams_core::murmur3::hash128;
use streams_core::processor::{
    AnyNode, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, TaskContext, lose, operator,
};
use streams_core::serde::SharedSerde;
use streams_core::{BoxError, Change, ProcessResult, Record};

use super::Topics;
use super::subscriber::{Messages, Subscriber};
use super::wire::Message;

/// Extracts a row's foreign key, if it has one.
pub(super) type Extract<K, V, KO> = dyn Fn(&K, &V) -> Option<KO> + Send + Sync;

/// The parameters of the node.
pub(super) struct SendFactory<K, V, KO> {
    pub(super) key: SharedSerde<K>,
    pub(super) value: SharedSerde<V>,
    pub(super) foreign_key: SharedSerde<KO>,
    pub(super) extract: Arc<Extract<K, V, KO>>,
    pub(super) left_join: bool,
    /// The registration topic.
    pub(super) topic: Arc<str>,
}

impl<K: 'static, V: 'static, KO: 'static> NodeFactory for SendFactory<K, V, KO> {
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, streams_core::topology::TopologyError> {
        let topics = Topics::of(builder, &self.topic);
        let (subscriber, sink) = (
            builder.shared::<Subscriber<KO>>(&self.topic),
            builder.children::<Option<KO>, Message>()?,
        );
        subscriber.sink.get_or_init(|| sink);
        Ok(AnyNode::new::<K, Change<V>>(Rc::new(Sender {
            name: builder.name(),
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            foreign_key: Arc::clone(&self.foreign_key),
            extract: Arc::clone(&self.extract),
            left_join: self.left_join,
            subscriber,
            topics,
        })))
    }
}

struct Sender<K, V, KO> {
    name: Arc<str>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    foreign_key: SharedSerde<KO>,
    extract: Arc<Extract<K, V, KO>>,
    left_join: bool,
    subscriber: Rc<Subscriber<KO>>,
    topics: Topics,
}

impl<K: 'static, V: 'static, KO: 'static> Sender<K, V, KO> {
    fn foreign_key(&self, key: &K, row: Option<&V>) -> Option<KO> {
        (self.extract)(key, row?).filter(|foreign_key| !self.foreign_key.is_null(foreign_key))
    }

    /// Compares foreign keys by their serialized bytes, as stores do.
    fn differ(&self, old: &KO, new: Option<&KO>) -> Result<bool, BoxError> {
        let Some(new) = new else { return Ok(true) };
        let (mut first, mut second) = (Vec::new(), Vec::new());
        self.foreign_key.serialize(&self.topics.foreign_key, old, &mut first)?;
        self.foreign_key.serialize(&self.topics.foreign_key, new, &mut second)?;
        Ok(first != second)
    }

    /// Returns a left join's messages. Every change gets a response, even without a foreign key, so that it has a
    /// result.
    fn left_join(&self, key: &K, change: &Change<V>) -> Result<Messages<KO>, BoxError> {
        let old = self.foreign_key(key, change.old.as_ref());
        let new = self.foreign_key(key, change.new.as_ref());
        let end = match old {
            Some(old) if self.differ(&old, new.as_ref())? => Some((Some(old), Instruction::DeleteKeyNoPropagate)),
            _ => None,
        };
        Ok([end, Some((new, Instruction::PropagateNullIfNoForeignValue))])
    }

    /// Returns an inner join's messages. They request a response only to produce or delete a result.
    fn inner_join(&self, key: &K, change: &Change<V>) -> Result<Messages<KO>, BoxError> {
        let old = self.foreign_key(key, change.old.as_ref());
        let new = self.foreign_key(key, change.new.as_ref());
        Ok(match (old, new) {
            (None, None) => [None, None],
            (Some(old), None) => [Some((Some(old), Instruction::DeleteKeyAndPropagate)), None],
            (None, Some(new)) => [Some((Some(new), Instruction::PropagateOnlyIfForeignValue)), None],
            (Some(old), Some(new)) if self.differ(&old, Some(&new))? => [
                Some((Some(old), Instruction::DeleteKeyNoPropagate)),
                Some((Some(new), Instruction::PropagateNullIfNoForeignValue)),
            ],
            (Some(_), Some(new)) => [Some((Some(new), Instruction::PropagateOnlyIfForeignValue)), None],
        })
    }

    /// Returns the messages, the row's serialized key and the hash of its new value.
    #[allow(clippy::type_complexity, reason = "one private answer")]
    fn messages(
        &self,
        record: Record<'_, K, Change<V>>,
    ) -> Result<(Messages<KO>, Vec<u8>, Option<[u8; 16]>), BoxError> {
        let messages = match self.left_join {
            true => self.left_join(record.key, record.value)?,
            false => self.inner_join(record.key, record.value)?,
        };
        let mut primary_key = Vec::new();
        self.key
            .serialize(&self.topics.primary_key, record.key, &mut primary_key)?;
        let mut value = Vec::new();
        let present = match &record.value.new {
            Some(new) => self.value.serialize(&self.topics.value_hash, new, &mut value)?,
            None => false,
        };
        Ok((messages, primary_key, present.then(|| hash128(&value))))
    }
}

impl<K: 'static, V: 'static, KO: 'static> Downstream<K, Change<V>> for Sender<K, V, KO> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Change<V>>) -> ProcessResult {
        let change = record.value;
        if !change.is_latest {
            // An out-of-order update of a versioned table (KIP-914).
            return lose(cx, Loss::new(&self.name, DropReason::Outdated));
        }
        if change.new.is_none() && change.old.is_none() {
            return Ok(());
        }
        let Some((messages, primary_key, hash)) = operator::try_user(cx, &self.name, || self.messages(record))? else {
            return Ok(());
        };
        let subscribes = messages
            .iter()
            .flatten()
            .any(|(_, instruction)| *instruction != Instruction::DeleteKeyAndPropagate);
        if !self.left_join && change.new.is_some() && !subscribes {
            lose(
                cx,
                Loss::new(&self.name, DropReason::NullKey).because("it has no foreign key"),
            )?;
        }
        self.subscriber.recent.sent(&primary_key, hash, change.old.is_none());
        let may_delete = !self.left_join || hash.is_none();
        let record = record.with_key(&primary_key).with_value(&hash);
        self.subscriber.send(cx, record, messages, may_delete)
    }
}
