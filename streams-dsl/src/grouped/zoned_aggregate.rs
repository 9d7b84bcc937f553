//! The node that aggregates in [`ZonedWindows`]. Windows of different zones do not end in the order of their starts,
//! so it keeps the open ones sorted by end, as sessions do.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{Downstream, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming};
use streams_core::stores::{PendingWindows, WindowLayout};
use streams_core::{Headers, ProcessResult, Record};

use super::adder::Adder;
use super::emission::EmitsClosed;
use super::store::Seed;
use super::window_node::{Parts, WindowNode};
use crate::node::ForwardChanges;
use crate::windows::{Zone, ZonedWindows};

pub(super) fn factory<K: Clone + 'static, V: 'static, A: 'static, F>(
    windows: ZonedWindows,
    zone_of: fn(&K) -> &Zone,
    seed: Seed,
    parts: Parts<K, V, F>,
) -> Arc<dyn NodeFactory>
where
    F: Adder<K, V, A>,
{
    let (parts, span_ms) = (Arc::new(parts), windows.ends().longest_ms());
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let node = WindowNode::open(builder, &seed, &parts, windows.closing(), span_ms, ForwardChanges)?;
        let pending = node.track_pending(builder);
        Ok(
            node.finish(builder, ZonedWindows::LATEST_MS, |node| ZonedAggregate::<K, V, A, F> {
                node,
                windows,
                zone_of,
                pending,
            }),
        )
    })
}

struct ZonedAggregate<K: 'static, V, A, F> {
    node: WindowNode<K, V, A, F, WindowLayout<K>>,
    windows: ZonedWindows,
    zone_of: fn(&K) -> &Zone,
    pending: Rc<PendingWindows<WindowLayout<K>, A>>,
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> Downstream<K, V> for ZonedAggregate<K, V, A, F>
where
    F: Adder<K, V, A>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if self.node.drops_null(cx, record)? {
            return Ok(());
        }
        let observed = self.node.clocks.observe(cx, record.timestamp_ms);
        let window = self.windows.window_of((self.zone_of)(record.key), record.timestamp_ms);
        if !self.node.clocks.is_closed(window.end_ms, observed) {
            self.node.add_to(cx, window, record, Some(&self.pending))?;
        } else if self.node.can_revise(window, observed) {
            self.node.revise(cx, window, record)?;
        } else {
            self.node.miss(cx, &[window], record)?;
        }
        self.node.clocks.emit_closed(cx, self, record.headers)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        let window = self
            .windows
            .window_of((self.zone_of)(record.key()), record.timestamp_ms());
        self.node.read_ahead(rows, record, window);
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> EmitsClosed for ZonedAggregate<K, V, A, F> {
    fn first_end_ms(&self, _: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok(self.pending.first_end_ms())
    }

    fn late_before_ms(&self, stream_time_ms: i64) -> i64 {
        let closed_ms = self.windows.closing().last_closed_end_ms(stream_time_ms);
        closed_ms.saturating_sub(self.windows.ends().longest_ms())
    }

    fn emit(&self, cx: &mut TaskContext, _: i64, last_end_ms: i64, headers: &Headers) -> ProcessResult {
        self.node.emit_pending(cx, &self.pending, last_end_ms, headers)
    }
}
