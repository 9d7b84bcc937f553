//! The node of an aggregation in sliding windows. Java counterpart: `KStreamSlidingWindowAggregate`, read from newest to
//! oldest; windows are updated and forwarded in its order.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{Downstream, DropReason, NodeBuilder, NodeFactory, TaskContext};
use streams_core::stores::{Direction, PendingWindows, StoredWindow, Update, ValueAndTimestamp, WindowLayout};
use streams_core::{Headers, ProcessResult, Record, Window, Windowed};

use super::aggregate::before_and_time;
use super::emission::EmitsClosed;
use super::store::Seed;
use super::window_node::{Parts, WindowNode};
use crate::node::ForwardChanges;
use crate::windows::SlidingWindows;

pub(super) fn factory<K: Clone + 'static, V: 'static, A: 'static, F>(
    windows: SlidingWindows,
    seed: Seed,
    parts: Parts<K, V, F>,
) -> Arc<dyn NodeFactory>
where
    F: Fn(&K, &V, Option<A>) -> Option<A> + Send + Sync + 'static,
{
    let parts = Arc::new(parts);
    // A record that is not late reads windows that start up to twice the difference before it.
    let span_ms = windows.difference_ms().saturating_mul(3).saturating_add(1);
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let node = WindowNode::open(builder, &seed, &parts, windows.closing(), span_ms, ForwardChanges)?;
        let pending = node.track_pending(builder);
        Ok(node.finish(
            builder,
            crate::windows::latest_before_overflow(windows.difference_ms()) - 1,
            |node| SlidingAggregate::<K, V, A, F> { node, windows, pending },
        ))
    })
}

struct SlidingAggregate<K: 'static, V, A, F> {
    node: WindowNode<K, V, A, F, WindowLayout<K>>,
    windows: SlidingWindows,
    pending: Rc<PendingWindows<WindowLayout<K>, A>>,
}

/// The window that a record is added to.
enum Base<'w> {
    /// The window's row.
    Stored,
    /// A new window, which starts from another window's value, if any, and ignores its own stored row. A record may
    /// create the same window in two roles but must be counted in it once. (It is then forwarded twice, as in Java.)
    New(Option<&'w StoredWindow>),
}

/// A summary of the stored windows around a record.
#[derive(Default)]
struct Around {
    /// The start times of the windows that were found.
    starts: Vec<i64>,
    /// The window that ends last before the record.
    before: Option<StoredWindow>,
    /// The first window found that contains the record's time and extends past it.
    after: Option<StoredWindow>,
    /// Whether the record's own left window is already stored.
    own_left: bool,
    /// Whether the record's own right window is already stored.
    own_right: bool,
    /// The time of the record before.
    previous_ms: Option<i64>,
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> Downstream<K, V> for SlidingAggregate<K, V, A, F>
where
    F: Fn(&K, &V, Option<A>) -> Option<A>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if self.node.parts.key.is_null(record.key) || self.node.parts.value.is_null(record.value) {
            cx.drop_record(DropReason::null(self.node.parts.key.is_null(record.key)));
            return Ok(());
        }
        let observed = self.node.clocks.observe(cx, record.timestamp_ms);
        let last_end = record.timestamp_ms.saturating_add(self.windows.difference_ms());
        if self.windows.closing().is_closed(last_end, observed) {
            // Report the window that would have ended with this record.
            let start = record.timestamp_ms.saturating_sub(self.windows.difference_ms()).max(0);
            return self.node.miss(cx, self.window(start), record);
        }
        if record.timestamp_ms < self.windows.difference_ms() {
            self.process_early(cx, record)?;
        } else {
            self.process_ordinary(cx, record)?;
        }
        self.node.clocks.emit_closed(cx, self, record.headers)
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> SlidingAggregate<K, V, A, F>
where
    F: Fn(&K, &V, Option<A>) -> Option<A>,
{
    fn window(&self, start_ms: i64) -> Window {
        Window::of_size(start_ms, self.windows.difference_ms())
    }

    /// Processes a record whose left window does not start before the epoch.
    fn process_ordinary(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let (time, difference) = (record.timestamp_ms, self.windows.difference_ms());
        let from = time.saturating_sub(difference.saturating_mul(2)).max(0);
        let to = time.saturating_add(1);
        let rows = self
            .node
            .store
            .fetch_key(cx, record.key, from, to, Direction::Reverse)?;
        let mut around = Around::default();
        for row in rows {
            let end = row.start_ms.saturating_add(difference);
            around.starts.push(row.start_ms);
            if row.start_ms == to {
                around.own_right = true;
            } else if end > time {
                self.update(cx, row.start_ms, record, Base::Stored)?;
                around.after.get_or_insert(row);
            } else if end == time {
                around.own_left = true;
                self.update(cx, row.start_ms, record, Base::Stored)?;
                if row.timestamp_ms >= time {
                    // An earlier record had the same time, so all its windows exist.
                    return Ok(());
                }
                around.previous_ms = Some(row.timestamp_ms);
            } else {
                around.previous_ms = Some(row.timestamp_ms);
                around.before = Some(row);
                break;
            }
        }
        self.make_windows(cx, record, &around)
    }

    /// Creates the windows that a record adds: the previous record's right window, and its own left and right windows.
    fn make_windows(&self, cx: &mut TaskContext, record: Record<'_, K, V>, around: &Around) -> ProcessResult {
        let (time, difference) = (record.timestamp_ms, self.windows.difference_ms());
        if let Some(previous) = around.previous_ms {
            let start = previous.saturating_add(1);
            if !around.starts.contains(&start) && start.saturating_add(difference) >= time {
                self.update(cx, start, record, Base::New(None))?;
            }
        }
        if !around.own_left {
            let start = time.saturating_sub(difference);
            let reaches = around.previous_ms.is_some_and(|previous| previous >= start);
            let seed = around.before.as_ref().filter(|_| reaches);
            self.update(cx, start, record, Base::New(seed))?;
        }
        self.make_own_right(cx, record, around)
    }

    fn make_own_right(&self, cx: &mut TaskContext, record: Record<'_, K, V>, around: &Around) -> ProcessResult {
        match &around.after {
            Some(after) if !around.own_right && after.timestamp_ms > record.timestamp_ms => {
                self.copy(cx, record.timestamp_ms.saturating_add(1), record, after)
            }
            _ => Ok(()),
        }
    }

    /// Processes a record whose left window would start before the epoch. All such records share the window that starts
    /// at 0.
    fn process_early(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let time = record.timestamp_ms;
        let rows = self
            .node
            .store
            .fetch_key(cx, record.key, 0, time.saturating_add(1), Direction::Forward)?;
        let mut around = Around::default();
        let mut combined = None;
        for row in rows {
            around.starts.push(row.start_ms);
            if row.start_ms == 0 {
                around.previous_ms = (row.timestamp_ms < time).then_some(row.timestamp_ms);
                combined = Some(row);
            } else if row.start_ms <= time {
                self.update(cx, row.start_ms, record, Base::Stored)?;
                around.after = Some(row);
            } else {
                around.own_right = true;
            }
        }
        let is_new = combined.is_none();
        // With no window in between, all records of the shared window are after this one.
        if around.after.is_none() {
            around.after = combined.filter(|row| row.timestamp_ms > time);
        }
        self.make_own_right(cx, record, &around)?;
        if let Some(previous) = around.previous_ms {
            let start = previous.saturating_add(1);
            if !around.starts.contains(&start) {
                self.update(cx, start, record, Base::New(None))?;
            }
        }
        let shared = if is_new { Base::New(None) } else { Base::Stored };
        self.update(cx, 0, record, shared)
    }

    /// Adds the record to a window, unless the window is closed.
    fn update(&self, cx: &mut TaskContext, start_ms: i64, record: Record<'_, K, V>, base: Base<'_>) -> ProcessResult {
        let window = self.window(start_ms);
        if self
            .windows
            .closing()
            .is_closed(window.end_ms, cx.observed(self.node.clocks.observed))
        {
            return self.node.miss(cx, window, record);
        }
        let seed = match base {
            Base::Stored => None,
            Base::New(seed) => Some(seed.map(|seed| self.node.store.decode(cx, seed)).transpose()?),
        };
        let mut time = record.timestamp_ms;
        let update = self
            .node
            .store
            .update_window(cx, record.key, window, record, |cx, before| {
                let before = match seed {
                    Some(seed) => seed.map(|seed| seed.value),
                    None => {
                        let (before, timestamp_ms) = before_and_time(before, time);
                        time = timestamp_ms;
                        before
                    }
                };
                let row = cx.call_user(&self.node.name, || {
                    (self.node.parts.row)(record.key, record.value, before)
                })?;
                let timestamp_ms = time;
                Ok(row.map(|row| row.map(|value| ValueAndTimestamp { value, timestamp_ms })))
            })?;
        self.updated(cx, window, update, record, time)
    }

    /// Creates a window from the records of another window that are after the current record.
    fn copy(
        &self,
        cx: &mut TaskContext,
        start_ms: i64,
        record: Record<'_, K, V>,
        from: &StoredWindow,
    ) -> ProcessResult {
        let window = self.window(start_ms);
        let row = self.node.store.decode(cx, from)?;
        let time = row.timestamp_ms;
        let update = self
            .node
            .store
            .update_window(cx, record.key, window, record, |_, _| Ok(Some(Some(row))))?;
        self.updated(cx, window, update, record, time)
    }

    fn updated(
        &self,
        cx: &mut TaskContext,
        window: Window,
        update: Update<A>,
        record: Record<'_, K, V>,
        time: i64,
    ) -> ProcessResult {
        let Update::Changed(change, _) = update else {
            return Ok(());
        };
        let key = Windowed::new(record.key.clone(), window);
        if self.node.clocks.emits_on_close() {
            return self.pending.note(cx, &key, change.new.is_some());
        }
        self.node
            .children
            .forward(cx, record.with_key(&key).with_value(&change).with_timestamp(time))
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> EmitsClosed for SlidingAggregate<K, V, A, F> {
    fn first_end_ms(&self, _: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok(self.pending.first_end_ms())
    }

    fn emit(&self, cx: &mut TaskContext, _: i64, last_end_ms: i64, headers: &Headers) -> ProcessResult {
        self.node.emit_pending(cx, &self.pending, last_end_ms, headers)
    }
}
