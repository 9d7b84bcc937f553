//! The right side's handling of changed foreign rows: it notifies every subscriber.
//!
//! Java counterpart: `ForeignTableJoinProcessorSupplier`.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::{combined_key_prefix, split_combined_key};
use streams_core::dead_letters::null_or_outdated;
use streams_core::murmur3::hash128;
use streams_core::processor::{
    AnyNode, Children, Downstream, Loss, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, lose, operator,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::Rows;
use streams_core::{BoxError, Change, ProcessResult, Record};

use super::freshness::Origin;
use super::wire::{Answer, Message};
use super::{Subscriptions, Topics};

/// Returns the node's factory.
pub(super) fn notifier<K: 'static, KO: 'static, VO: Clone + 'static>(
    store: &str,
    topic: &Arc<str>,
    key: &SharedSerde<K>,
    foreign_key: &SharedSerde<KO>,
) -> Arc<dyn NodeFactory> {
    let (store, topic) = (store.to_owned(), Arc::clone(topic));
    let (key, foreign_key) = (Arc::clone(key), Arc::clone(foreign_key));
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let notifier = Notifier {
            name: builder.name(),
            children: builder.children::<K, Answer<VO>>()?,
            store: builder.store::<Subscriptions>(&store)?,
            key: Arc::clone(&key),
            foreign_key: Arc::clone(&foreign_key),
            topics: Topics::of(builder, &topic),
        };
        Ok(AnyNode::new::<KO, Change<VO>>(Rc::new(Node(Rc::new(notifier)))))
    })
}

struct Notifier<K, KO, VO> {
    name: Arc<str>,
    children: Children<K, Answer<VO>>,
    store: Rc<Subscriptions>,
    key: SharedSerde<K>,
    foreign_key: SharedSerde<KO>,
    topics: Topics,
}

impl<K: 'static, KO: 'static, VO: Clone> Notifier<K, KO, VO> {
    /// Returns the prefix of the subscriptions to a foreign key, and the origin of the responses to them.
    fn prefix(&self, foreign_key: &KO) -> Result<(Vec<u8>, Origin), BoxError> {
        let mut bytes = Vec::new();
        self.foreign_key
            .serialize(&self.topics.foreign_key, foreign_key, &mut bytes)?;
        let origin = Origin {
            subscribed_ms: i64::MAX,
            foreign_key: Some(hash128(&bytes)),
        };
        Ok((combined_key_prefix(&bytes)?, origin))
    }

    /// Returns a subscriber's key and its response.
    fn response_for(&self, key: &[u8], row: &[u8], value: Option<&VO>) -> Result<(K, Answer<VO>), BoxError> {
        let (_, primary_key) = split_combined_key(key)?;
        let key = self.key.deserialize(&self.topics.primary_key, Some(primary_key))?;
        let message = Message::decode(row)?;
        let answer = Answer {
            hash: message.hash,
            foreign_value: value.cloned(),
            primary_partition: message.primary_partition,
        };
        Ok((key, answer))
    }

    /// Sends a row to its subscribers while the output buffer has room. Returns whether more may remain.
    fn notify(
        &self,
        cx: &mut TaskContext,
        subscribers: &mut Subscribers,
        row: Record<'_, (), Option<VO>>,
    ) -> ProcessResult<bool> {
        while operator::has_output_room(cx) {
            // Many rows can wait for their turn, so none opens its iterator earlier.
            let rows = match &mut subscribers.rows {
                Some(rows) => rows,
                unopened => unopened.insert(self.store.prefix_scan(cx, &subscribers.prefix)?),
            };
            let Some((key, subscription)) = rows.next().transpose()? else {
                return Ok(false);
            };
            let response = || self.response_for(&key, &subscription.value, row.value.as_ref());
            if let Some((key, answer)) = operator::try_user(cx, &self.name, response)? {
                self.children.forward(cx, row.with_key(&key).with_value(&answer))?;
            }
        }
        Ok(true)
    }
}

/// The subscribers of one foreign row that have not been notified yet.
struct Subscribers {
    prefix: Vec<u8>,
    rows: Option<Rows<Vec<u8>, Vec<u8>>>,
}

struct Node<K, KO, VO>(Rc<Notifier<K, KO, VO>>);

impl<K: 'static, KO: 'static, VO: Clone + 'static> Downstream<KO, Change<VO>> for Node<K, KO, VO> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, KO, Change<VO>>) -> ProcessResult {
        let (Node(notifier), change) = (self, record.value);
        let is_null_key = notifier.foreign_key.is_null(record.key);
        if is_null_key || !change.is_latest {
            return lose(cx, Loss::new(&notifier.name, null_or_outdated(is_null_key)));
        }
        if change.new.is_none() && change.old.is_none() {
            // No subscriber has seen a row, so none needs a tombstone. (Java repeats its tombstones here.)
            return Ok(());
        }
        let Some((prefix, origin)) = operator::try_user(cx, &notifier.name, || notifier.prefix(record.key))? else {
            return Ok(());
        };
        let (headers, time_ms) = (origin.added_to(record.headers), record.timestamp_ms);
        let mut subscribers = Subscribers { prefix, rows: None };
        let row = Record::new(&(), &change.new, time_ms).with_headers(&headers);
        if notifier.notify(cx, &mut subscribers, row)? {
            let (notifier, value) = (Rc::clone(notifier), change.new.clone());
            operator::forward_later(cx, move |cx| {
                let row = Record::new(&(), &value, time_ms).with_headers(&headers);
                notifier.notify(cx, &mut subscribers, row)
            });
        }
        Ok(())
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, KO, Change<VO>>) {
        if let Ok(Ok((prefix, _))) = streams_core::error::catch_user(|| self.0.prefix(record.key())) {
            self.0.store.read_prefix_ahead(rows, &prefix);
        }
    }
}
