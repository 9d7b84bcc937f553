//! The right side's handling of subscriptions: it stores them and responds with the current foreign row.
//!
//! Java counterpart: `SubscriptionReceiveProcessorSupplier`, `SubscriptionJoinProcessorSupplier`.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::{Instruction, combined_key};
use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, lose,
    operator,
};
use streams_core::serde::SharedSerde;
use streams_core::{BoxError, ProcessResult, Record};

use super::freshness::{Origin, is_probe};
use super::wire::{Answer, Message, UNSUBSCRIBED};
use super::{Subscriptions, Topics};
use crate::ktable::view::{TableView, View};

/// Returns the factory of the node that stores subscriptions.
pub(super) fn receive<KO: 'static>(
    store: &str,
    topic: &Arc<str>,
    foreign_key: &SharedSerde<KO>,
) -> Arc<dyn NodeFactory> {
    let (store, topic, foreign_key) = (store.to_owned(), Arc::clone(topic), Arc::clone(foreign_key));
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let receive = Receive {
            name: builder.name(),
            children: builder.children::<Option<KO>, Message>()?,
            store: builder.store::<Subscriptions>(&store)?,
            foreign_key: Arc::clone(&foreign_key),
            topics: Topics::of(builder, &topic),
        };
        Ok(AnyNode::new::<Option<KO>, Message>(Rc::new(receive)))
    })
}

struct Receive<KO> {
    name: Arc<str>,
    children: Children<Option<KO>, Message>,
    store: Rc<Subscriptions>,
    foreign_key: SharedSerde<KO>,
    topics: Topics,
}

impl<KO: 'static> Receive<KO> {
    fn store_key(&self, foreign_key: &KO, message: &Message) -> Result<Vec<u8>, BoxError> {
        let mut bytes = Vec::new();
        self.foreign_key
            .serialize(&self.topics.foreign_key, foreign_key, &mut bytes)?;
        Ok(combined_key(&bytes, &message.primary_key)?)
    }
}

impl<KO: 'static> Downstream<Option<KO>, Message> for Receive<KO> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Option<KO>, Message>) -> ProcessResult {
        let message = record.value;
        let Some(foreign_key) = record.key.as_ref().filter(|key| !self.foreign_key.is_null(key)) else {
            if message.instruction == Instruction::PropagateNullIfNoForeignValue {
                // In a left join, a row without a foreign key gets a response but is not stored.
                return self.children.forward(cx, record);
            }
            return lose(
                cx,
                Loss::new(&self.name, DropReason::NullKey).because("it has no foreign key"),
            );
        };
        if is_probe(record.headers) {
            return self.children.forward(cx, record);
        }
        let Some(key) = operator::try_user(cx, &self.name, || self.store_key(foreign_key, message))? else {
            return Ok(());
        };
        let ends = matches!(
            message.instruction,
            Instruction::DeleteKeyAndPropagate | Instruction::DeleteKeyNoPropagate
        );
        let row = (!ends).then(|| {
            let mut bytes = Vec::new();
            message.encode(&mut bytes);
            bytes
        });
        self.store.put(cx, &key, row, record)?;
        self.children.forward(cx, record)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, Option<KO>, Message>) {
        if let (Some(foreign_key), Some(message)) = (record.key(), record.value())
            && let Ok(Ok(key)) = streams_core::error::catch_user(|| self.store_key(foreign_key, message))
        {
            self.store.read_ahead(rows, &key);
        }
        self.children.read_ahead(rows, record);
    }
}

/// Returns the factory of the node that responds to subscriptions.
pub(super) fn responder<K: 'static, KO: 'static, VO: Clone + 'static>(
    topic: &Arc<str>,
    key: &SharedSerde<K>,
    foreign_key: &SharedSerde<KO>,
    foreign: &View<KO, VO>,
    left_join: bool,
) -> Arc<dyn NodeFactory> {
    let (topic, key, foreign) = (Arc::clone(topic), Arc::clone(key), foreign.clone());
    let foreign_key = Arc::clone(foreign_key);
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let join = Join {
            name: builder.name(),
            children: builder.children::<K, Answer<VO>>()?,
            key: Arc::clone(&key),
            foreign_key: Arc::clone(&foreign_key),
            foreign: (foreign.open)(builder)?,
            left_join,
            topics: Topics::of(builder, &topic),
        };
        Ok(AnyNode::new::<Option<KO>, Message>(Rc::new(join)))
    })
}

struct Join<K, KO, VO> {
    name: Arc<str>,
    children: Children<K, Answer<VO>>,
    key: SharedSerde<K>,
    foreign_key: SharedSerde<KO>,
    foreign: Rc<dyn TableView<KO, VO>>,
    left_join: bool,
    topics: Topics,
}

impl<K: 'static, KO: 'static, VO: Clone + 'static> Downstream<Option<KO>, Message> for Join<K, KO, VO> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Option<KO>, Message>) -> ProcessResult {
        let message = record.value;
        // An inner join's row can return to this foreign key with the same value, and then accept an earlier response. If the
        // foreign row has been deleted in between, no other response would correct that.
        let moves = message.instruction == Instruction::DeleteKeyNoPropagate;
        if moves && self.left_join {
            return Ok(());
        }
        let row = RefCell::new(None);
        if let Some(foreign_key) = record.key {
            self.foreign.read(cx, foreign_key, &mut |found| {
                *row.borrow_mut() = found.map(|(value, time)| (value.clone(), time));
            })?;
        }
        let row = row.into_inner();
        let is_silent = match row {
            Some(_) => is_probe(record.headers),
            None => moves || message.instruction == Instruction::PropagateOnlyIfForeignValue,
        };
        if is_silent {
            return Ok(());
        }
        let time_ms = row
            .as_ref()
            .map_or(record.timestamp_ms, |(_, time)| record.timestamp_ms.max(*time));
        let ends = message.instruction == Instruction::DeleteKeyAndPropagate;
        let answer = Answer {
            hash: if moves { Some(UNSUBSCRIBED) } else { message.hash },
            foreign_value: row.map(|(value, _)| value).filter(|_| !ends && !moves),
            primary_partition: message.primary_partition,
        };
        let addressed = operator::try_user(cx, &self.name, || {
            let key = self
                .key
                .deserialize(&self.topics.primary_key, Some(&message.primary_key))?;
            // An unsubscribe that requests a response comes from a row that no longer has a foreign key.
            let foreign_key = self
                .topics
                .foreign_key_hash(&self.foreign_key, record.key.as_ref().filter(|_| !ends))?;
            Ok((key, foreign_key))
        })?;
        let Some((key, foreign_key)) = addressed else {
            return Ok(());
        };
        let origin = Origin {
            subscribed_ms: record.timestamp_ms,
            foreign_key,
        };
        let headers = origin.added_to(record.headers);
        self.children
            .forward(cx, Record::new(&key, &answer, time_ms).with_headers(&headers))
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, Option<KO>, Message>) {
        if let Some(foreign_key) = record.key() {
            self.foreign.read_ahead(rows, foreign_key);
        }
    }
}
