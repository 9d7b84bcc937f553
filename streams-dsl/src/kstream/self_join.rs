//! A stream joined with itself on one store (optimization `single.store.self.join`).
//!
//! Java counterpart: `KStreamKStreamSelfJoin`.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::JoinSide;
use streams_core::dead_letters::null_reason;
use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, lose,
    operator, without_value,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::JoinWindowStore;
use streams_core::{ProcessResult, Record};

use super::join_node::{Combine, JoinType, forward_joined};
use crate::windows::JoinWindows;

/// The parameters of the node.
pub(super) struct SelfJoin<K, V, V2> {
    pub(super) windows: JoinWindows,
    pub(super) key: SharedSerde<K>,
    pub(super) value: SharedSerde<V>,
    pub(super) store: Arc<str>,
    pub(super) clock: Arc<str>,
    /// Decides the outcome of unmatched records. A record matches itself, so only those that are not stored are
    /// unmatched.
    pub(super) join_type: JoinType,
    pub(super) combine: Arc<Combine<K, V, V, V2>>,
}

impl<K: 'static, V: 'static, V2: 'static> SelfJoin<K, V, V2> {
    pub(super) fn factory(self) -> Arc<dyn NodeFactory> {
        Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let store = builder.store::<JoinWindowStore<K, V>>(&self.store)?;
            store.start(builder.context(), &self.clock);
            Ok(AnyNode::new::<K, V>(Rc::new(SelfJoinNode {
                name: builder.name(),
                children: builder.children::<K, V2>()?,
                windows: self.windows,
                key: Arc::clone(&self.key),
                value: Arc::clone(&self.value),
                store,
                join_type: self.join_type,
                combine: Arc::clone(&self.combine),
            })))
        })
    }
}

struct SelfJoinNode<K, V, V2> {
    name: Arc<str>,
    children: Children<K, V2>,
    windows: JoinWindows,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    store: Rc<JoinWindowStore<K, V>>,
    join_type: JoinType,
    combine: Arc<Combine<K, V, V, V2>>,
}

impl<K: 'static, V: 'static, V2: 'static> Downstream<K, V> for SelfJoinNode<K, V, V2> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let (null_key, null_value) = (self.key.is_null(record.key), self.value.is_null(record.value));
        if null_value || null_key && !self.join_type.keeps_left() {
            let loss = Loss::new(&self.name, null_reason(null_key));
            return crate::node::lose_record(cx, loss, &*self.key, &*self.value, record);
        }
        if null_key {
            self.emit_unstored(cx, record, JoinSide::Left)?;
            if self.join_type.keeps_right() {
                return self.emit_unstored(cx, record, JoinSide::Right);
            }
            // The right side of a left join drops it.
            return lose(cx, Loss::new(&self.name, DropReason::NullKey).unless_kept(true));
        }
        let meets_itself = self.windows.hold_equal_times() && self.store.sees(cx, record.timestamp_ms);
        let (from_ms, to_ms) = self.windows.match_range(JoinSide::Left, record.timestamp_ms);
        let mut partners = self.store.fetch(cx, record.key, from_ms, to_ms)?;
        let mut is_alone = !meets_itself;
        while let Some((time, partner)) = partners.next(cx)? {
            is_alone = false;
            self.emit(cx, record, time, Some(record.value), Some(&partner))?;
        }
        if is_alone && self.join_type.keeps_left() {
            self.emit_unstored(cx, record, JoinSide::Left)?;
        }
        // A second pass reproduces the output order of a two-store join: the record acts as the right side, and matches
        // itself at its position in time order.
        let (from_ms, to_ms) = self.windows.match_range(JoinSide::Right, record.timestamp_ms);
        let mut partners = self.store.fetch(cx, record.key, from_ms, to_ms)?;
        let (mut is_alone, mut to_itself) = (!meets_itself, meets_itself);
        while let Some((time, partner)) = partners.next(cx)? {
            if time > record.timestamp_ms && std::mem::take(&mut to_itself) {
                self.emit(cx, record, record.timestamp_ms, Some(record.value), Some(record.value))?;
            }
            is_alone = false;
            self.emit(cx, record, time, Some(&partner), Some(record.value))?;
        }
        if to_itself {
            self.emit(cx, record, record.timestamp_ms, Some(record.value), Some(record.value))?;
        }
        if is_alone && self.join_type.keeps_right() {
            self.emit_unstored(cx, record, JoinSide::Right)?;
        }
        Ok(())
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        let (from_ms, to_ms) = self.windows.match_range(JoinSide::Left, record.timestamp_ms());
        self.store.read_ahead(rows, record.key(), from_ms, to_ms);
        self.children.read_ahead(rows, without_value(record));
    }
}

impl<K: 'static, V: 'static, V2: 'static> SelfJoinNode<K, V, V2> {
    fn emit(
        &self,
        cx: &mut TaskContext,
        record: Record<'_, K, V>,
        partner_ms: i64,
        left: Option<&V>,
        right: Option<&V>,
    ) -> ProcessResult {
        let joined = operator::call_user(cx, &self.name, || (self.combine)(record.key, left, right))?;
        let record = record.with_timestamp(record.timestamp_ms.max(partner_ms));
        forward_joined(cx, &self.name, &self.children, record, joined.flatten())
    }

    /// Emits a record that is not stored because it has no key or is too late, as a two-store join would. Java drops it
    /// here.
    fn emit_unstored(&self, cx: &mut TaskContext, record: Record<'_, K, V>, side: JoinSide) -> ProcessResult {
        match side {
            JoinSide::Left => self.emit(cx, record, record.timestamp_ms, Some(record.value), None),
            JoinSide::Right => self.emit(cx, record, record.timestamp_ms, None, Some(record.value)),
        }
    }
}
