//! The node of an aggregation in sliding windows. Java counterpart: `KStreamSlidingWindowAggregate`.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::dead_letters::null_reason;
use streams_core::processor::{Downstream, Loss, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, operator};
use streams_core::stores::{KeyWindows, PendingWindows, ValueAndTimestamp, WindowLayout, index_windows};
use streams_core::{Headers, ProcessResult, Record, Window};

use super::adder::{Adder, TryAdd};
use super::emission::EmitsClosed;
use super::sliding_plan::{Base, Plan, WindowWrite};
use super::store::Seed;
use super::window_node::{NewRow, Parts, WindowNode};
use crate::node::ForwardChanges;
use crate::windows::SlidingWindows;

pub(super) fn factory<K: Clone + 'static, V: 'static, A: 'static, F>(
    windows: SlidingWindows,
    seed: Seed,
    parts: Parts<K, V, F>,
) -> Arc<dyn NodeFactory>
where
    F: Adder<K, V, A>,
{
    let parts = Arc::new(parts);
    // A record that is not late reads windows that start up to twice the difference before it.
    let span_ms = windows.difference_ms().saturating_mul(3).saturating_add(1);
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let node = WindowNode::open(builder, &seed, &parts, windows.closing(), span_ms, ForwardChanges)?;
        index_windows(&node.store);
        let pending = node.track_pending(builder);
        Ok(node.finish(
            builder,
            crate::windows::latest_before_overflow(windows.difference_ms()) - 1,
            |node| SlidingAggregate::<K, V, A, F> { node, windows, pending },
        ))
    })
}

type Step<A> = WindowWrite<ValueAndTimestamp<A>>;

struct SlidingAggregate<K: 'static, V, A, F> {
    node: WindowNode<K, V, A, F, WindowLayout<K>>,
    windows: SlidingWindows,
    pending: Rc<PendingWindows<WindowLayout<K>, A>>,
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> Downstream<K, V> for SlidingAggregate<K, V, A, F>
where
    F: Adder<K, V, A>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if self.node.parts.key.is_null(record.key) || self.node.parts.value.is_null(record.value) {
            let reason = null_reason(self.node.parts.key.is_null(record.key));
            return self.node.lose(cx, Loss::new(&self.node.name, reason), record);
        }
        // The record is redriven as late, and its other windows have it.
        if let Some([missed, _]) = operator::owed_windows(cx) {
            return self.node.miss(cx, &[missed], record);
        }
        let observed = self.node.clocks.observe(cx, record.timestamp_ms);
        let last_end = record.timestamp_ms.saturating_add(self.windows.difference_ms());
        if self.node.clocks.is_closed(last_end, observed) {
            // Report the window that would have ended with this record.
            let start = record.timestamp_ms.saturating_sub(self.windows.difference_ms()).max(0);
            return self.node.miss(cx, &[self.window(start)], record);
        }
        let (time, difference) = (record.timestamp_ms, self.windows.difference_ms());
        let (from, to) = (
            time.saturating_sub(difference.saturating_mul(2)),
            time.saturating_add(1),
        );
        let mut windows = KeyWindows::of(&self.node.store, cx, record.key)?;
        let starts = windows.starts(cx, from, to)?;
        let plan = Plan::steps(time, difference, &starts, &mut |start_ms| {
            windows.timestamp_ms(cx, start_ms)
        })?;
        let mut steps = Vec::with_capacity(plan.len());
        for step in plan {
            steps.push(step.with_row(|start_ms| windows.copy(cx, start_ms))?);
        }
        self.node.add_item(cx, self.window(time), record)?;
        match self.node.parts.row.borrowing() {
            Some(add) => self.apply_all_or_none(cx, steps, record, add)?,
            None => self.apply(cx, steps, record)?,
        }
        self.node.clocks.emit_closed(cx, self, record.headers)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        let time_ms = record.timestamp_ms();
        let from_ms = time_ms.saturating_sub(self.windows.difference_ms().saturating_mul(2));
        self.node
            .store
            .read_key_ahead(rows, record.key(), from_ms..=time_ms.saturating_add(1));
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> SlidingAggregate<K, V, A, F>
where
    F: Adder<K, V, A>,
{
    fn window(&self, start_ms: i64) -> Window {
        Window::of_size(start_ms, self.windows.difference_ms())
    }

    fn is_closed(&self, cx: &TaskContext, window: Window) -> bool {
        let observed = operator::observed(cx, self.node.clocks.observed);
        self.node.clocks.is_closed(window.end_ms, observed)
    }

    fn apply(&self, cx: &mut TaskContext, steps: Vec<Step<A>>, record: Record<'_, K, V>) -> ProcessResult {
        let (mut closed, mut is_counted) = (Vec::new(), false);
        for step in steps {
            let window = self.window(step.start_ms);
            if self.is_closed(cx, window) {
                closed.push(window);
            } else {
                let is_added = matches!(step.base, Base::Stored);
                let next = |cx: &mut TaskContext, stored| {
                    let row = self.next_row(cx, step.base, record, stored)?;
                    is_counted |= row.is_some();
                    Ok(row)
                };
                let update = || self.node.update(cx, window, record, Some(&self.pending), next);
                if is_added {
                    self.node.adding(record.value, update)?;
                } else {
                    update()?;
                }
            }
        }
        // This applies only to the failures above. The loss in `miss` comes later, and can be redriven to its window.
        if is_counted || !closed.is_empty() {
            operator::forbid_redrive(cx);
        }
        self.miss(cx, &closed, record)
    }

    /// Drops a record for the closed windows. A route cannot list several, because their distances vary.
    fn miss(&self, cx: &mut TaskContext, closed: &[Window], record: Record<'_, K, V>) -> ProcessResult {
        self.node.miss(cx, closed, record)?;
        if closed.iter().any(|window| Some(window) != closed.first()) {
            operator::forbid_redrive(cx);
        }
        Ok(())
    }

    /// Applies the steps, unless `add` fails for one of them.
    fn apply_all_or_none(
        &self,
        cx: &mut TaskContext,
        steps: Vec<Step<A>>,
        record: Record<'_, K, V>,
        add: &TryAdd<K, V, A>,
    ) -> ProcessResult {
        let (mut closed, mut rows) = (Vec::new(), Vec::with_capacity(steps.len()));
        for step in steps {
            let window = self.window(step.start_ms);
            if self.is_closed(cx, window) {
                closed.push(window);
                continue;
            }
            let row = match step.base {
                Base::Stored => self.node.try_next_row(cx, window, record, add)?,
                Base::New(_) | Base::CopyOf(_) => self.next_row(cx, step.base, record, None)?,
            };
            let Some(row) = row else { return Ok(()) };
            rows.push((window, row));
        }
        self.miss(cx, &closed, record)?;
        for (window, row) in rows {
            self.node.replace(cx, window, record, Some(&self.pending), row)?;
        }
        Ok(())
    }

    fn next_row(
        &self,
        cx: &mut TaskContext,
        base: Base<ValueAndTimestamp<A>>,
        record: Record<'_, K, V>,
        stored: Option<ValueAndTimestamp<A>>,
    ) -> ProcessResult<Option<NewRow<A>>> {
        let before = match base {
            Base::Stored => stored,
            Base::New(other) => other,
            Base::CopyOf(ValueAndTimestamp { value, timestamp_ms }) => {
                return Ok(Some(NewRow {
                    value: Some(value),
                    timestamp_ms,
                }));
            }
        };
        self.node.next_row(cx, record, before)
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> EmitsClosed for SlidingAggregate<K, V, A, F> {
    fn first_end_ms(&self, _: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok(self.pending.first_end_ms())
    }

    fn late_before_ms(&self, stream_time_ms: i64) -> i64 {
        let closed_ms = self.windows.closing().last_closed_end_ms(stream_time_ms);
        closed_ms.saturating_sub(self.windows.difference_ms())
    }

    fn emit(&self, cx: &mut TaskContext, _: i64, last_end_ms: i64, headers: &Headers) -> ProcessResult {
        self.node.emit_pending(cx, &self.pending, last_end_ms, headers)
    }
}
