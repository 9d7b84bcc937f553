//! Emits the open windows once, after a deploy that has replaced `OnWindowClose` by updates.
//!
//! A window that gets no further record would otherwise never have a result. The earlier deploy's entry stays in the offset
//! metadata until then, so this happens exactly once, also after a crash.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::MetadataKey;
use streams_core::processor::{
    Children, Downstream, EventTimer, NodeBuilder, OperatorTime, ReadAhead, TaskContext, Upcoming, forward_released,
    operator,
};
use streams_core::stores::{InWindows, PendingWindows, TypedStore, row_bytes};
use streams_core::{Change, ProcessResult, Record, Windowed};

use crate::windows::Closing;

pub(super) struct Handover<K: 'static, A, L: InWindows<K>> {
    pub(super) store: Rc<TypedStore<L, A>>,
    pub(super) changelog: Arc<str>,
    pub(super) children: Rc<Children<Windowed<K>, Change<A>>>,
    pub(super) closing: Closing,
    /// Windows that end earlier are closed. They matter if `emitted` is an old copy, after the offsets were set by hand.
    pub(super) open_from_ms: i64,
    /// The close time up to which the earlier deploy has emitted.
    pub(super) emitted: OperatorTime,
}

/// Returns the close time up to which a store's final results were emitted, if an earlier deploy has committed one.
pub(super) fn emitted_earlier(builder: &mut NodeBuilder<'_>, store: &str) -> Option<OperatorTime> {
    let emitted = operator::operator_time(builder.context(), &MetadataKey::Emitted.with(store));
    (operator::observed(builder.context(), emitted) >= 0).then_some(emitted)
}

impl<K: Clone + 'static, A: 'static, L: InWindows<K>> EventTimer for Handover<K, A, L> {
    fn due_ms(&self, cx: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok((operator::observed(cx, self.emitted) >= 0).then_some(0))
    }

    fn fire(&self, cx: &mut TaskContext) -> ProcessResult {
        let emitted_ms = operator::observed(cx, self.emitted);
        if emitted_ms < 0 {
            return Ok(());
        }
        operator::clear_clock(cx, self.emitted);
        let windows = PendingWindows::new(Rc::clone(&self.store));
        let first_end_ms = self.closing.last_closed_end_at(emitted_ms).saturating_add(1);
        windows.load(cx, first_end_ms.max(self.open_from_ms))?;
        while let Some((key, row)) = windows.take_first(cx, i64::MAX)? {
            let change = Change::new(Some(row.value), None);
            let record = Record::new(&key, &change, row.timestamp_ms);
            let identity = || row_bytes(&self.store, &key, None)?.key;
            let forward = |cx: &mut TaskContext| {
                operator::for_released(cx, &self.changelog, identity, |cx| self.children.forward(cx, record))
            };
            let bytes = |_: &mut TaskContext| row_bytes(&self.store, &key, change.new.as_ref());
            forward_released(cx, self.store.name(), forward, bytes)?;
        }
        Ok(())
    }
}

/// Runs the handover before a node's first record, because no timer fires in arrival order.
pub(super) struct AfterHandover<K, V> {
    pub(super) handover: Rc<dyn EventTimer>,
    pub(super) node: Rc<dyn Downstream<K, V>>,
}

impl<K, V> Downstream<K, V> for AfterHandover<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        self.handover.fire(cx)?;
        self.node.process(cx, record)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.node.read_ahead(rows, record);
    }
}
