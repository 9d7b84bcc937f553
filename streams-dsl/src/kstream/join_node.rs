//! The nodes of a stream-stream join. For each side, one stores the records and one looks up their matches.
//!
//! Java counterpart: `KStreamJoinWindow`, `KStreamKStreamJoin` and its sides.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::JoinSide;
use streams_core::config::ProcessingOrder;
use streams_core::dead_letters::null_reason;
use streams_core::processor::{
    AnyNode, Children, Counter, Downstream, DropReason, EventTimer, Loss, NodeBuilder, NodeFactory, OperatorTime,
    ReadAhead, RecordParts, RowBytes, TaskContext, Upcoming, forward_released, keep_closed, lose, operator,
    without_value,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::{JoinWindowStore, Unmatched, UnmatchedStore, first_unmatched_ms};
use streams_core::{BoxError, Headers, ProcessResult, Record};

use super::join_misses::{Misses, Place};
use crate::node::lose_record;
use crate::windows::JoinWindows;

/// The type of a stream-stream join, which decides whose unmatched records are emitted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum JoinType {
    Inner,
    Left,
    Outer,
}

impl JoinType {
    pub(super) fn keeps_left(self) -> bool {
        self != JoinType::Inner
    }

    pub(super) fn keeps_right(self) -> bool {
        self == JoinType::Outer
    }
}

/// Combines two values. A `None` argument means no match on that side; a `None` result emits nothing.
pub(super) type Combine<K, V, VO, V2> =
    dyn Fn(&K, Option<&V>, Option<&VO>) -> Option<Result<V2, BoxError>> + Send + Sync;

/// Computes the result for an unmatched record from its side and serialized value.
pub(super) type CombineBytes<K, V2> = dyn Fn(&K, JoinSide, &[u8]) -> Result<Option<V2>, BoxError> + Send + Sync;

/// Whether a match of a side's current record had closed, and so may have been emitted as unmatched. The side's two nodes
/// share this under the key of the other side's clock.
#[derive(Default)]
struct MissedMatch(Cell<bool>);

/// The parameters of the node that stores one side's records.
pub(super) struct Storing<K, V> {
    pub(super) side: JoinSide,
    /// Whether both sides are the same stream. A record is then late for both or for neither.
    pub(super) is_self_join: bool,
    pub(super) windows: JoinWindows,
    pub(super) key: SharedSerde<K>,
    pub(super) value: SharedSerde<V>,
}

impl<K: 'static, V: 'static> Storing<K, V> {
    /// Returns the event time before which a record is late, given the other side's stream time.
    fn late_before_ms(&self, stream_time_ms: i64) -> i64 {
        let own_ms = self.windows.late_before_ms(self.side, stream_time_ms);
        if !self.is_self_join {
            return own_ms;
        }
        own_ms.max(self.windows.late_before_ms(opposite(self.side), stream_time_ms))
    }

    /// Creates the node. It forwards a record to the join before storing it, so that no record matches itself.
    pub(super) fn factory(self, store: &Arc<str>, clock: &Arc<str>, other_clock: &Arc<str>) -> Arc<dyn NodeFactory> {
        let [store, clock, other_clock] = [store, clock, other_clock].map(Arc::clone);
        let parts = Arc::new(self);
        Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let store = builder.store::<JoinWindowStore<K, V>>(&store)?;
            let cx = builder.context();
            store.start(cx, &clock);
            let other_time = operator::operator_time(cx, &other_clock);
            let (for_closed, for_cutoff) = (Arc::clone(&parts), Arc::clone(&parts));
            let open_from_ms = keep_closed(cx, other_time, move |time_ms| for_closed.late_before_ms(time_ms));
            let cutoff = move |time_ms| for_cutoff.late_before_ms(time_ms).max(open_from_ms);
            operator::add_late_cutoff(cx, other_time, cutoff);
            let node = Rc::new(StoreAfter {
                open_from_ms,
                name: builder.name(),
                missed_match: builder.shared(&other_clock),
                children: builder.children::<K, V>()?,
                late: builder.late_children::<K, V>()?,
                store,
                other_time,
                parts: Arc::clone(&parts),
            });
            let latest_ms = crate::windows::latest_before_overflow(parts.windows.size_ms());
            Ok(crate::node::without_overflow(builder, latest_ms, node))
        })
    }
}

struct StoreAfter<K, V> {
    name: Arc<str>,
    missed_match: Rc<MissedMatch>,
    children: Children<K, V>,
    late: Children<K, V>,
    store: Rc<JoinWindowStore<K, V>>,
    other_time: OperatorTime,
    /// Earlier records were late before the task started, possibly with a shorter grace period.
    open_from_ms: i64,
    parts: Arc<Storing<K, V>>,
}

impl<K: 'static, V: 'static> Downstream<K, V> for StoreAfter<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let time_ms = record.timestamp_ms;
        if self.parts.key.is_null(record.key) || self.parts.value.is_null(record.value) {
            return self.children.forward(cx, record);
        }
        if cx.processing_order() == ProcessingOrder::Arrival {
            return self.join_like_java(cx, record);
        }
        // A record that could miss a match gets no result, so that it is not both in results and dropped.
        self.store.observe(cx, time_ms);
        if self.is_late(cx, time_ms) {
            return self.drop_late(cx, record, Counter::Dropped);
        }
        self.children.forward(cx, record)?;
        if self.missed_match.0.take() {
            return self.drop_late(cx, record, Counter::Dropped);
        }
        self.store.put(cx, record)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.children.read_ahead(rows, record);
        // A new row is numbered after those of its key and time.
        self.store
            .read_ahead(rows, record.key(), record.timestamp_ms(), record.timestamp_ms());
    }
}

impl<K: 'static, V: 'static> StoreAfter<K, V> {
    /// Joins a record even if it is late, and then also reports it, because pairs can be missing.
    fn join_like_java(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        self.children.forward(cx, record)?;
        self.store.put(cx, record)?;
        if !self.missed_match.0.take() && !self.is_late(cx, record.timestamp_ms) {
            return Ok(());
        }
        // Java counts only a record that its store rejects.
        let is_rejected = self.store.is_too_late(cx, record.timestamp_ms);
        self.drop_late(
            cx,
            record,
            if is_rejected {
                Counter::Dropped
            } else {
                Counter::ByReason
            },
        )
    }

    /// Returns whether a record can miss matches: the other store has expired them, or this store hides the record from
    /// later ones.
    fn is_late(&self, cx: &TaskContext, time_ms: i64) -> bool {
        // Log time closes a window even while the other side is silent.
        let own_ms = cx.log_time_ms().map_or(-1, |_| self.store.observed_ms(cx));
        let reached_ms = operator::observed(cx, self.other_time).max(own_ms);
        time_ms < self.parts.late_before_ms(reached_ms).max(self.open_from_ms) || !self.store.sees(cx, time_ms)
    }

    #[cold]
    fn drop_late(&self, cx: &mut TaskContext, record: Record<'_, K, V>, counter: Counter) -> ProcessResult {
        let is_written_by_left =
            self.parts.is_self_join && self.parts.side == JoinSide::Right && self.is_late(cx, record.timestamp_ms);
        let loss = Loss::new(&self.name, DropReason::Late).unless_kept(is_written_by_left || self.late.are_read());
        lose_record(cx, loss.counted(counter), &*self.parts.key, &*self.parts.value, record)?;
        self.late.forward(cx, record)
    }
}

/// A side's access to the store of unmatched records.
pub(super) struct Waiting<K, V2> {
    pub(super) store: Arc<str>,
    /// The key of the clock that both sides share.
    pub(super) clock: Arc<str>,
    pub(super) emit: Arc<CombineBytes<K, V2>>,
}

impl<K, V2> Clone for Waiting<K, V2> {
    fn clone(&self) -> Self {
        Waiting {
            store: Arc::clone(&self.store),
            clock: Arc::clone(&self.clock),
            emit: Arc::clone(&self.emit),
        }
    }
}

/// The parameters of one side's join node. `V` is that side's value type.
pub(super) struct Side<K, V, VO, V2> {
    pub(super) side: JoinSide,
    pub(super) windows: JoinWindows,
    pub(super) key: SharedSerde<K>,
    pub(super) value: SharedSerde<V>,
    pub(super) other_store: Arc<str>,
    pub(super) other_clock: Arc<str>,
    /// A name that both sides have in common.
    pub(super) left_store: Arc<str>,
    /// Combines this side's value (first) with a matching value.
    pub(super) combine: Arc<Combine<K, V, VO, V2>>,
    /// Whether this side's unmatched records are emitted.
    pub(super) keeps: bool,
    /// Whether those of the other side are.
    pub(super) other_keeps: bool,
    pub(super) waiting: Option<Waiting<K, V2>>,
}

impl<K: 'static, V: 'static, VO: 'static, V2: 'static> Side<K, V, VO, V2> {
    pub(super) fn factory(self) -> Arc<dyn NodeFactory> {
        Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let other = builder.store::<JoinWindowStore<K, VO>>(&self.other_store)?;
            other.start(builder.context(), &self.other_clock);
            let waiting = match &self.waiting {
                None => None,
                Some(waiting) => {
                    let (clock, grace_ms) = (
                        operator::operator_time(builder.context(), &waiting.clock),
                        self.windows.grace_ms(),
                    );
                    let closed_ms = keep_closed(builder.context(), clock, move |time_ms| {
                        time_ms.saturating_sub(grace_ms)
                    });
                    Some(OpenWaiting {
                        store: builder.store::<UnmatchedStore<K>>(&waiting.store)?,
                        clock,
                        earlier_time_ms: if closed_ms > 0 {
                            closed_ms.saturating_add(grace_ms)
                        } else {
                            0
                        },
                        emit: Arc::clone(&waiting.emit),
                    })
                }
            };
            let node = Rc::new(JoinNode {
                missed_match: builder.shared(&self.other_clock),
                misses: (!self.keeps && !self.other_keeps).then(|| builder.shared(&self.left_store)),
                name: builder.name(),
                children: builder.children::<K, V2>()?,
                side: self.side,
                windows: self.windows,
                key: Arc::clone(&self.key),
                value: Arc::clone(&self.value),
                other,
                combine: Arc::clone(&self.combine),
                keeps: self.keeps,
                other_keeps: self.other_keeps,
                waiting,
            });
            if let Some(waiting) = &node.waiting {
                // Either side emits the unmatched records of both.
                operator::follow_watermark(builder.context(), &node.name, waiting.clock, Some(node.clone()));
            }
            Ok(AnyNode::new::<K, V>(node))
        })
    }
}

struct OpenWaiting<K, V2> {
    store: Rc<UnmatchedStore<K>>,
    clock: OperatorTime,
    /// The stream time at which this grace period would have closed what earlier runs have.
    earlier_time_ms: i64,
    emit: Arc<CombineBytes<K, V2>>,
}

struct JoinNode<K, V, VO, V2> {
    missed_match: Rc<MissedMatch>,
    /// Set for an inner join.
    misses: Option<Rc<Misses>>,
    name: Arc<str>,
    children: Children<K, V2>,
    side: JoinSide,
    windows: JoinWindows,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    other: Rc<JoinWindowStore<K, VO>>,
    combine: Arc<Combine<K, V, VO, V2>>,
    keeps: bool,
    other_keeps: bool,
    waiting: Option<OpenWaiting<K, V2>>,
}

impl<K: 'static, V: 'static, VO: 'static, V2: 'static> Downstream<K, V> for JoinNode<K, V, VO, V2> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        // Both streams share one stream time. Every record advances it, even one that cannot be joined.
        let stream_time = self
            .waiting
            .as_ref()
            .map(|waiting| operator::observe(cx, waiting.clock, record.timestamp_ms));
        let (null_key, null_value) = (self.key.is_null(record.key), self.value.is_null(record.value));
        if self.keeps && null_key && !null_value {
            return self.emit_unstored(cx, record);
        }
        if null_key || null_value {
            let loss = Loss::new(&self.name, null_reason(null_key));
            return lose_record(cx, loss, &*self.key, &*self.value, record);
        }
        if let (Some(waiting), Some(time)) = (&self.waiting, stream_time) {
            // Only a record that advances the clock closes windows. A hold keeps the clock behind such a record.
            if record.timestamp_ms >= time {
                self.emit_closed(cx, waiting, time, record.headers)?;
            }
        }
        let matched = self.join(cx, record)?;
        if self.drops_record(cx) {
            return Ok(());
        }
        if !matched && let Some((misses, place)) = self.miss_at(cx, self.side, record.key, record.timestamp_ms) {
            let open_ms = self.windows.size_ms().saturating_add(self.windows.grace_ms());
            let keep_from_ms = self.other.observed_ms(cx).saturating_sub(open_ms);
            misses.add(cx, place, keep_from_ms);
        }
        match (&self.waiting, stream_time) {
            (Some(waiting), Some(time)) if self.keeps && !matched => self.keep(cx, waiting, time, record),
            _ => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        let (from_ms, to_ms) = self.windows.match_range(self.side, record.timestamp_ms());
        self.other.read_ahead(rows, record.key(), from_ms, to_ms);
        self.children.read_ahead(rows, without_value(record));
    }
}

impl<K: 'static, V: 'static, VO: 'static, V2: 'static> EventTimer for JoinNode<K, V, VO, V2> {
    fn due_ms(&self, _: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok(self.waiting.as_ref().map(|waiting| {
            let (oldest, windows) = (waiting.store.oldest(), self.windows);
            let due_ms = |side, oldest_ms| {
                if oldest_ms == i64::MAX {
                    oldest_ms
                } else {
                    windows.due_ms(side, oldest_ms)
                }
            };
            due_ms(JoinSide::Left, oldest.left_ms).min(due_ms(JoinSide::Right, oldest.right_ms))
        }))
    }

    fn fire(&self, cx: &mut TaskContext) -> ProcessResult {
        let Some(waiting) = &self.waiting else { return Ok(()) };
        self.emit_closed(cx, waiting, operator::observed(cx, waiting.clock), Headers::empty())
    }

    fn first_held_ms(&self, cx: &mut TaskContext, bound_ms: i64) -> ProcessResult<Option<i64>> {
        match &self.waiting {
            Some(waiting) => first_unmatched_ms(&waiting.store, cx, bound_ms),
            None => Ok(None),
        }
    }
}

impl<K: 'static, V: 'static, VO: 'static, V2: 'static> JoinNode<K, V, VO, V2> {
    /// Joins a record with its matches in time order. Returns whether there were any.
    fn join(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult<bool> {
        let (from_ms, to_ms) = self.windows.match_range(self.side, record.timestamp_ms);
        let mut partners = self.other.fetch(cx, record.key, from_ms, to_ms)?;
        let (mut pairs, mut matched) = (RecordParts::default(), false);
        // The time of the last partners that were waiting for their first match.
        let mut waited_ms = None;
        while let Some((partner_ms, partner)) = partners.next(cx)? {
            if self.has_closed(cx, partner_ms) {
                self.missed_match.0.set(true);
                // The closed partners are the oldest, so no pair has been emitted.
                if self.drops_record(cx) {
                    break;
                }
                continue;
            }
            matched = true;
            if let Some((misses, place)) = self.miss_at(cx, opposite(self.side), record.key, partner_ms) {
                misses.remove(cx, &place);
            }
            if let Some(waiting) = &self.waiting
                && waiting.store.remove(cx, opposite(self.side), record.key, partner_ms)?
            {
                waited_ms = Some(partner_ms);
            }
            let emit = |cx: &mut TaskContext| {
                let combine = || (self.combine)(record.key, Some(record.value), Some(&partner));
                let joined = operator::call_user(cx, &self.name, combine)?.flatten();
                let record = record.with_timestamp(record.timestamp_ms.max(partner_ms));
                forward_joined(cx, &self.name, &self.children, record, joined)
            };
            if let Some(reason) = pairs.process(cx, emit, |_| None)?
                && waited_ms == Some(partner_ms)
            {
                self.drop_partner(cx, reason, record.key, &partner)?;
            }
        }
        pairs.finish(cx, &self.name)?;
        Ok(matched)
    }

    /// Returns where the misses of these records are counted, if they are.
    #[inline]
    fn miss_at(&self, cx: &TaskContext, side: JoinSide, key: &K, time_ms: i64) -> Option<(&Misses, Place)> {
        let misses = self.misses.as_deref().filter(|_| operator::counts_unmatched(cx))?;
        let mut bytes = Vec::new();
        // The store reports a key that cannot be serialized.
        self.key.serialize(&self.name, key, &mut bytes).ok()?;
        Some((
            misses,
            Place {
                time_ms,
                side,
                key: bytes,
            },
        ))
    }

    /// Returns whether the storing node is going to drop the current record as late.
    fn drops_record(&self, cx: &TaskContext) -> bool {
        self.missed_match.0.get() && cx.processing_order() != ProcessingOrder::Arrival
    }

    /// Writes a record that was owed a result, and whose only pair went missing.
    #[cold]
    fn drop_partner(&self, cx: &mut TaskContext, reason: DropReason, key: &K, partner: &VO) -> ProcessResult {
        let loss = Loss::new(&self.name, reason).because("its pair with another record was dropped");
        let drop = |cx: &mut TaskContext| lose(cx, loss.counted(Counter::ByReason));
        forward_released(cx, self.other.name(), drop, |_| self.other.row_bytes(key, partner))
    }

    /// Returns whether a partner of this time can already be in a result as unmatched.
    #[inline]
    fn has_closed(&self, cx: &TaskContext, partner_ms: i64) -> bool {
        let Some(waiting) = self.waiting.as_ref().filter(|_| self.other_keeps) else {
            return false;
        };
        self.windows.is_closed(
            opposite(self.side),
            partner_ms,
            operator::observed(cx, waiting.clock).max(waiting.earlier_time_ms),
        )
    }

    /// Emits an unmatched record if its window has closed, and buffers it otherwise.
    fn keep(
        &self,
        cx: &mut TaskContext,
        waiting: &OpenWaiting<K, V2>,
        stream_time_ms: i64,
        record: Record<'_, K, V>,
    ) -> ProcessResult {
        if self.windows.is_closed(self.side, record.timestamp_ms, stream_time_ms) {
            return self.emit_unstored(cx, record);
        }
        let mut value = Vec::with_capacity(256);
        let written = self.value.serialize(waiting.store.topic(), record.value, &mut value);
        match operator::try_user(cx, &self.name, || written.map_err(BoxError::from))? {
            Some(true) => waiting
                .store
                .add(cx, self.side, record.key, &value, record.timestamp_ms),
            Some(false) | None => Ok(()),
        }
    }

    fn emit_unstored(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let joined = operator::call_user(cx, &self.name, || (self.combine)(record.key, Some(record.value), None))?;
        forward_joined(cx, &self.name, &self.children, record, joined.flatten())
    }

    /// Emits both sides' unmatched records whose window has closed. As in Java, each keeps its key and time and gets
    /// the headers of the record that closed the window.
    fn emit_closed(
        &self,
        cx: &mut TaskContext,
        waiting: &OpenWaiting<K, V2>,
        stream_time_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        let close = self.windows.close_times(stream_time_ms);
        for unmatched in waiting.store.closed(cx, close)? {
            self.emit_unmatched(cx, waiting, &unmatched, headers)?;
            waiting.store.settle(cx, &unmatched)?;
        }
        Ok(())
    }

    fn emit_unmatched(
        &self,
        cx: &mut TaskContext,
        waiting: &OpenWaiting<K, V2>,
        unmatched: &Unmatched<K>,
        headers: &Headers,
    ) -> ProcessResult {
        for (index, value) in (0_u64..).zip(&unmatched.values) {
            let emit = |cx: &mut TaskContext| {
                let joined =
                    operator::try_user(cx, &self.name, || (waiting.emit)(&unmatched.key, unmatched.side, value))?;
                let Some(Some(joined)) = joined else { return Ok(()) };
                let record = Record::new(&unmatched.key, &joined, unmatched.timestamp_ms);
                self.children.forward(cx, record.with_headers(headers))
            };
            let bytes = |_: &mut TaskContext| {
                let mut row = RowBytes::of(waiting.store.topic(), &*self.key, &unmatched.key, &*self.value, None)?;
                row.value = Some(value.clone());
                Some(row)
            };
            let topic = waiting.store.topic();
            let identity = || {
                let mut identity = RowBytes::of(topic, &*self.key, &unmatched.key, &*self.value, None)?.key?;
                identity.push(u8::from(unmatched.side == JoinSide::Left));
                identity.extend(unmatched.timestamp_ms.to_be_bytes());
                identity.extend(index.to_be_bytes());
                Some(identity)
            };
            forward_released(
                cx,
                &self.name,
                |cx| operator::for_released(cx, topic, identity, emit),
                bytes,
            )?;
        }
        Ok(())
    }
}

/// Forwards the result of a [`Combine`] as the value of `record`. An error goes to the processing handler.
#[inline]
pub(super) fn forward_joined<K, V, V2: 'static>(
    cx: &mut TaskContext,
    node: &str,
    children: &Children<K, V2>,
    record: Record<'_, K, V>,
    joined: Option<Result<V2, BoxError>>,
) -> ProcessResult {
    match joined {
        Some(Ok(value)) => children.forward_value(cx, record, value),
        Some(Err(error)) => operator::user_code_failed(cx, node, error),
        None => Ok(()),
    }
}

fn opposite(side: JoinSide) -> JoinSide {
    match side {
        JoinSide::Left => JoinSide::Right,
        JoinSide::Right => JoinSide::Left,
    }
}
