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
        Ok(AnyNode::new::<KO, Change<VO>>(Rc::new(notifier)))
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
}

impl<K: 'static, KO: 'static, VO: Clone + 'static> Downstream<KO, Change<VO>> for Notifier<K, KO, VO> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, KO, Change<VO>>) -> ProcessResult {
        let change = record.value;
        if self.foreign_key.is_null(record.key) || !change.is_latest {
            return lose(
                cx,
                Loss::new(&self.name, null_or_outdated(self.foreign_key.is_null(record.key))),
            );
        }
        if change.new.is_none() && change.old.is_none() {
            // No subscriber has seen a row, so none needs a tombstone. (Java repeats its tombstones here.)
            return Ok(());
        }
        let Some((prefix, origin)) = operator::try_user(cx, &self.name, || self.prefix(record.key))? else {
            return Ok(());
        };
        let headers = origin.added_to(record.headers);
        let record = record.with_headers(&headers);
        let subscribers = self.store.prefix_scan(cx, &prefix)?;
        for subscriber in subscribers {
            let (key, row) = subscriber?;
            let told = operator::try_user(cx, &self.name, || {
                self.response_for(&key, &row.value, change.new.as_ref())
            })?;
            if let Some((key, answer)) = told {
                self.children.forward(cx, record.with_key(&key).with_value(&answer))?;
            }
        }
        Ok(())
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, KO, Change<VO>>) {
        if let Ok(Ok((prefix, _))) = streams_core::error::catch_user(|| self.prefix(record.key())) {
            self.store.read_prefix_ahead(rows, &prefix);
        }
    }
}
