//! The left side's handling of responses: it joins each with its row, unless the row has changed since.
//!
//! Java counterpart: `ResponseJoinProcessorSupplier`.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::murmur3::hash128;
use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, NodeBuilder, NodeFactory, TaskContext, catch_user,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::StoredBytes;
use streams_core::{BoxError, ProcessResult, Record};

use super::Topics;
use super::freshness::{Origin, RecentUpdates};
use super::send::Extract;
use super::wire::Answer;
use crate::ktable::view::{TableView, View};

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
            recent: builder.shared(&self.topic),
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
    recent: Rc<RecentUpdates>,
    topics: Topics,
    buffer: RefCell<Vec<u8>>,
}

/// The outcome of a response.
enum Outcome<V, V2> {
    /// The left row has changed, and a newer response is in flight.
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
        let mut primary_key = Vec::new();
        self.key.serialize(&self.topics.primary_key, key, &mut primary_key)?;
        let is_latest = self.recent.is_latest(&primary_key, hash);
        if !is_latest.unwrap_or(!self.has_times || time_ms <= origin.subscribed_ms) {
            return Ok(false);
        }
        let foreign_key = (self.extract)(key, left);
        Ok(self.topics.foreign_key_hash(&self.foreign_key, foreign_key.as_ref())? == origin.foreign_key)
    }
}

impl<K: 'static, V: Clone + 'static, KO: 'static, VO: 'static, V2: 'static> Downstream<K, Answer<VO>>
    for Resolver<K, V, KO, VO, V2>
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Answer<VO>>) -> ProcessResult {
        let (key, answer) = (record.key, record.value);
        let (origin, headers) = Origin::split_from(record.headers);
        let mut outcome = Ok(Outcome::Stale);
        self.left
            .read(cx, key, &mut |row| outcome = self.resolve(key, row, answer))?;
        let mut outcome = cx.try_user(&self.name, || outcome)?;
        if let Some(Outcome::OtherHash(left, time_ms, hash)) = &outcome {
            let stored = self.left.stored_bytes(cx, key)?;
            outcome = cx.try_user(&self.name, || {
                let applies = match (stored, &origin) {
                    (StoredBytes::Hash(stored), _) if stored == *hash => true,
                    (StoredBytes::Pending, _) | (_, None) => false,
                    (_, Some(origin)) => self.applies(key, (left, *time_ms), *hash, origin)?,
                };
                if applies {
                    self.join(key, left, answer)
                } else {
                    Ok(Outcome::Stale)
                }
            })?;
        }
        match outcome {
            Some(Outcome::Result(result)) => self
                .children
                .forward(cx, record.with_value(&result).with_headers(&headers)),
            Some(Outcome::Stale | Outcome::OtherHash(..)) => {
                cx.drop_record(DropReason::Outdated);
                Ok(())
            }
            None => Ok(()),
        }
    }
}
