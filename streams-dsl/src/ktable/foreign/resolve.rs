//! The left side's handling of responses: it joins each with its row, unless the row has changed since.
//!
//! Java counterpart: `ResponseJoinProcessorSupplier`.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::Instruction;
use streams_core::murmur3::hash128;
use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, lose,
    operator,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::StoredBytes;
use streams_core::{BoxError, Headers, ProcessResult, Record};

use super::Topics;
use super::freshness::{Origin, is_probe};
use super::send::Extract;
use super::subscriber::{Awaited, Subscriber};
use super::wire::{Answer, Message, UNSUBSCRIBED};
use crate::ktable::view::{TableView, View};
use streams_core::error::catch_user;

/// Combines a left row with its foreign row, if any. `None` means no result.
pub(super) type Combine<K, V, VO, V2> = dyn Fn(&K, &V, Option<&VO>) -> Option<V2> + Send + Sync;

/// The parameters of the node.
pub(super) struct Resolve<K, V, KO, VO, V2> {
    pub(super) key: SharedSerde<K>,
    pub(super) value: SharedSerde<V>,
    pub(super) foreign_key: SharedSerde<KO>,
    pub(super) result: SharedSerde<V2>,
    pub(super) left: View<K, V>,
    /// Whether the left rows keep the event time of their last update; those of session stores do not.
    pub(super) has_times: bool,
    pub(super) extract: Arc<Extract<K, V, KO>>,
    pub(super) combine: Arc<Combine<K, V, VO, V2>>,
    pub(super) left_join: bool,
    /// The registration topic.
    pub(super) topic: Arc<str>,
}

impl<K: 'static, V: Clone + 'static, KO: 'static, VO: 'static, V2: 'static> NodeFactory for Resolve<K, V, KO, VO, V2> {
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, streams_core::topology::TopologyError> {
        let topics = Topics::of(builder, &self.topic);
        Ok(AnyNode::new::<K, Answer<VO>>(Rc::new(Resolver {
            name: builder.name(),
            children: builder.children::<K, Option<V2>>()?,
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            foreign_key: Arc::clone(&self.foreign_key),
            result: Arc::clone(&self.result),
            left: (self.left.open)(builder)?,
            has_times: self.has_times,
            extract: Arc::clone(&self.extract),
            combine: Arc::clone(&self.combine),
            left_join: self.left_join,
            subscriber: builder.shared(&self.topic),
            topics,
            buffer: RefCell::default(),
        })))
    }
}

struct Resolver<K, V, KO, VO, V2> {
    name: Arc<str>,
    children: Children<K, Option<V2>>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    foreign_key: SharedSerde<KO>,
    result: SharedSerde<V2>,
    left: Rc<dyn TableView<K, V>>,
    has_times: bool,
    extract: Arc<Extract<K, V, KO>>,
    combine: Arc<Combine<K, V, VO, V2>>,
    left_join: bool,
    subscriber: Rc<Subscriber<KO>>,
    topics: Topics,
    buffer: RefCell<Vec<u8>>,
}

/// A request for a response in case the left row's foreign row is missing.
struct Probe<KO> {
    foreign_key: Option<KO>,
    foreign_key_hash: Option<[u8; 16]>,
    message: Message,
    time_ms: i64,
}

/// The outcome of a response.
enum Outcome<V, V2> {
    /// The left row has changed.
    Stale,
    /// The left row, with its event time, serializes to another hash than the response has. It may still be the same row.
    OtherHash(V, i64, [u8; 16]),
    Result(Option<V2>),
}

impl<K: 'static, V: Clone + 'static, KO: 'static, VO: 'static, V2: 'static> Resolver<K, V, KO, VO, V2> {
    fn resolve(&self, key: &K, row: Option<(&V, i64)>, answer: &Answer<VO>) -> Result<Outcome<V, V2>, BoxError> {
        let is_same = self.hash(row.map(|(left, _)| left))? == answer.hash;
        Ok(match (is_same, row, answer.hash) {
            (true, Some((left, _)), _) => self.join(key, left, answer)?,
            (true, None, _) => Outcome::Result(None),
            (false, Some((left, time_ms)), Some(hash)) => Outcome::OtherHash(left.clone(), time_ms, hash),
            (false, ..) => Outcome::Stale,
        })
    }

    fn join(&self, key: &K, left: &V, answer: &Answer<VO>) -> Result<Outcome<V, V2>, BoxError> {
        let result = catch_user(|| (self.combine)(key, left, answer.foreign_value.as_ref()))?;
        Ok(Outcome::Result(result.filter(|result| !self.result.is_null(result))))
    }

    fn hash(&self, left: Option<&V>) -> Result<Option<[u8; 16]>, BoxError> {
        let Some(left) = left else { return Ok(None) };
        let mut bytes = self.buffer.borrow_mut();
        bytes.clear();
        let present = self.value.serialize(&self.topics.value_hash, left, &mut bytes)?;
        Ok(present.then(|| hash128(&bytes)))
    }

    /// Returns whether a response must be joined with the left row even though its hash matches no form of that row.
    ///
    /// Responses for one foreign key arrive in order, so joining one with a row that still has that foreign key is always
    /// correct. The response is dropped only if a later subscription is known to exist.
    fn applies(&self, key: &K, (left, time_ms): (&V, i64), hash: [u8; 16], origin: &Origin) -> Result<bool, BoxError> {
        let is_latest = self.subscriber.recent.is_latest(&self.primary_key(key)?, hash);
        if !is_latest.unwrap_or(!self.has_times || time_ms <= origin.subscribed_ms) {
            return Ok(false);
        }
        let foreign_key = (self.extract)(key, left);
        Ok(self.topics.foreign_key_hash(&self.foreign_key, foreign_key.as_ref())? == origin.foreign_key)
    }

    fn primary_key(&self, key: &K) -> Result<Vec<u8>, BoxError> {
        let mut bytes = Vec::new();
        self.key.serialize(&self.topics.primary_key, key, &mut bytes)?;
        Ok(bytes)
    }

    /// Compares a response with the left row. Returns `None` if user code failed and the handler skipped the response.
    fn outcome(
        &self,
        cx: &mut TaskContext,
        key: &K,
        answer: &Answer<VO>,
        origin: Option<&Origin>,
    ) -> ProcessResult<Option<Outcome<V, V2>>> {
        let mut outcome = Ok(Outcome::Stale);
        self.left
            .read(cx, key, &mut |row| outcome = self.resolve(key, row, answer))?;
        let outcome = operator::try_user(cx, &self.name, || outcome)?;
        let Some(Outcome::OtherHash(left, time_ms, hash)) = &outcome else {
            return Ok(outcome);
        };
        let stored = self.left.stored_bytes(cx, key)?;
        operator::try_user(cx, &self.name, || {
            let applies = match (stored, origin) {
                (StoredBytes::Hash(stored), _) if stored == *hash => true,
                (_, None) => false,
                (_, Some(origin)) => self.applies(key, (left, *time_ms), *hash, origin)?,
            };
            if applies {
                self.join(key, left, answer)
            } else {
                Ok(Outcome::Stale)
            }
        })
    }

    /// Returns the probe of the left row, or `None` if the row is absent or has no foreign key.
    fn probe_of(&self, cx: &mut TaskContext, record: Record<'_, K, Answer<VO>>) -> ProcessResult<Option<Probe<KO>>> {
        let (key, partition, mut row) = (record.key, cx.task().partition, None);
        self.left.read(cx, key, &mut |found| {
            row = found.map(|(left, time_ms)| (left.clone(), time_ms));
        })?;
        let Some((left, time_ms)) = row else { return Ok(None) };
        let probe = operator::try_user(cx, &self.name, || {
            let foreign_key = (self.extract)(key, &left);
            Ok(Probe {
                foreign_key_hash: self.topics.foreign_key_hash(&self.foreign_key, foreign_key.as_ref())?,
                foreign_key,
                message: Message {
                    hash: self.hash(Some(&left))?,
                    instruction: Instruction::PropagateNullIfNoForeignValue,
                    primary_key: self.primary_key(key)?,
                    primary_partition: Some(partition),
                },
                time_ms: if self.has_times { time_ms } else { record.timestamp_ms },
            })
        })?;
        Ok(probe.filter(|probe| probe.foreign_key_hash.is_some()))
    }

    fn send(&self, cx: &mut TaskContext, probe: &Probe<KO>, headers: &Headers) -> ProcessResult {
        let record = Record::new(&probe.foreign_key, &probe.message, probe.time_ms);
        self.subscriber.probe(cx, record.with_headers(headers))
    }
}

impl<K: 'static, V: Clone + 'static, KO: 'static, VO: 'static, V2: 'static> Downstream<K, Answer<VO>>
    for Resolver<K, V, KO, VO, V2>
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Answer<VO>>) -> ProcessResult {
        let (key, answer) = (record.key, record.value);
        let (origin, headers) = Origin::split_from(record.headers);
        let (answers_probe, record) = (is_probe(record.headers), record.with_headers(&headers));
        let is_origin = |probe: &Probe<KO>| {
            origin
                .as_ref()
                .is_some_and(|it| it.foreign_key == probe.foreign_key_hash)
        };
        let awaited = operator::try_user(cx, &self.name, || match self.subscriber.is_idle() {
            true => Ok(Awaited::Unknown),
            false => Ok(self.subscriber.received(&self.primary_key(key)?, answer.hash)),
        })?;
        let Some(awaited) = awaited else { return Ok(()) };
        // No subscription has been sent for a pending row, and none will be if the cache merges it with its deletion.
        let is_pending = self.left.is_pending(cx, key)?;

        if answer.hash == Some(UNSUBSCRIBED) {
            return match awaited {
                Awaited::Later => Ok(()),
                _ if !is_pending => match self.probe_of(cx, record)?.filter(is_origin) {
                    Some(probe) => self.send(cx, &probe, &headers),
                    None => Ok(()),
                },
                _ => operator::try_user(cx, &self.name, || self.primary_key(key))
                    .map(|key| key.iter().for_each(|key| self.subscriber.request_response(key))),
            };
        }
        if !is_pending {
            match self.outcome(cx, key, answer, origin.as_ref())? {
                Some(Outcome::Result(result)) => return self.children.forward(cx, record.with_value(&result)),
                Some(Outcome::Stale | Outcome::OtherHash(..)) => {}
                None => return Ok(()),
            }
        }
        // The response is outdated. If it deletes the result, something else must replace or delete it.
        let deletes = match self.left_join {
            true => answer.hash.is_none() && is_pending,
            false => answer.foreign_value.is_none(),
        };
        let is_replaced = !deletes
            || match awaited {
                Awaited::Later => true,
                Awaited::This => false,
                Awaited::Unknown if is_pending => false,
                // The responses of one foreign key arrive in order, so one from the row's current key is right.
                Awaited::Unknown => match self.probe_of(cx, record)?.filter(|probe| !is_origin(probe)) {
                    // Java's responses have no origin, so a row with unstable bytes would send probes forever.
                    Some(_) if answers_probe => true,
                    Some(probe) => self.send(cx, &probe, &headers).map(|()| true)?,
                    None => false,
                },
            };
        if is_replaced {
            return lose(cx, Loss::new(&self.name, DropReason::Outdated));
        }
        self.children.forward(cx, record.with_value(&None))
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, Answer<VO>>) {
        self.left.read_ahead(rows, record.key());
    }
}
