//! The part that aggregations in time, sliding and session windows share: store, clocks, late records and final results.

use std::cell::OnceCell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::metrics::meters::NodeMeter;
use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, EventTimer, Loss, NodeBuilder, OperatorTime, ReadAhead, TaskContext,
    Upcoming, forward_released, operator, upcoming_key,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::{
    FlushListener, InWindows, PendingWindows, Redo, TypedStore, Update, ValueAndTimestamp, WindowLayout, cache_values,
    row_bytes, window_end_ms, without_backup,
};
use streams_core::topology::TopologyError;
use streams_core::{Change, Headers, ProcessResult, Record, Window, Windowed};

use super::adder::{Adder, TryAdd};
use super::aggregate::before_and_time;
use super::emission::{EmitsClosed, OpenClocks, WallClock, schedule_closing};
use super::handover::{AfterHandover, Handover, emitted_earlier};
use super::revisions::{Revisable, Revisions};
use super::store::Seed;
use super::suppress_link;
use crate::graph::{Kind, Processor, Timing};
use crate::node;
use crate::windows::Closing;
use crate::windows::finals::{AwaitsFinals, StoredWindows};
use crate::windows::readers::Readers;
use streams_core::dead_letters::null_reason;
use streams_core::error::catch_user;

/// The settings of a windowed aggregation. `F` computes its rows.
pub(super) struct Parts<K, V, F> {
    pub(super) key: SharedSerde<K>,
    pub(super) value: SharedSerde<V>,
    pub(super) retention_ms: i64,
    pub(super) row: F,
    pub(super) wall: Option<WallClock>,
    pub(super) items: Option<Arc<dyn WindowItems<K, V>>>,
}

/// Stores a record's item in a window, and returns whether the record counts there.
pub(super) type AddItem<K, V> = Box<dyn Fn(&mut TaskContext, Window, Record<'_, K, V>) -> ProcessResult<bool>>;
/// Returns the earliest window start that a store must keep.
pub(super) type KeepFrom = Box<dyn Fn(&TaskContext) -> Option<i64>>;

/// The second store of `count_distinct` or `collect`, which has a row for each item of a window.
pub(super) trait WindowItems<K, V>: Send + Sync {
    /// Opens the store. `counts` is the name of the aggregation's own store.
    fn open(
        &self,
        builder: &mut NodeBuilder<'_>,
        counts: &str,
        keep_from: KeepFrom,
    ) -> Result<AddItem<K, V>, TopologyError>;

    /// Returns whether a record with a null value has an item.
    fn takes_nulls(&self) -> bool;
}

/// A windowed aggregation in one task, without the logic of its window type. `L` is the layout of its store.
pub(super) struct WindowNode<K: 'static, V, A, F, L: InWindows<K>> {
    pub(super) name: Arc<str>,
    pub(super) meter: Rc<NodeMeter>,
    pub(super) children: Rc<Children<Windowed<K>, Change<A>>>,
    late: Children<Missed<K>, V>,
    pub(super) store: Rc<TypedStore<L, A>>,
    /// The topic in the ids of final results.
    changelog: Arc<str>,
    pub(super) clocks: Rc<OpenClocks>,
    pub(super) parts: Arc<Parts<K, V, F>>,
    add_item: Option<AddItem<K, V>>,
    redo: OnceCell<Redo<V>>,
    /// Whether the store defers its updates for a `suppress`.
    pub(super) is_deferring: bool,
    pub(super) revisions: Option<Revisions<K, A>>,
}

impl<K: Clone + 'static, V: 'static, A: 'static, F, L: InWindows<K>> WindowNode<K, V, A, F, L> {
    /// Opens the store and the clocks. Rows are needed up to `span_ms` before the end of an open window. `listener` creates
    /// the receiver of the cache's flushes.
    pub(super) fn open<T: FlushListener<Windowed<K>, A> + 'static>(
        builder: &mut NodeBuilder<'_>,
        seed: &Seed,
        parts: &Arc<Parts<K, V, F>>,
        closing: Closing,
        span_ms: i64,
        listener: fn(Rc<Children<Windowed<K>, Change<A>>>) -> T,
    ) -> Result<Self, TopologyError> {
        let (children, late) = builder.children_of_two::<Windowed<K>, Change<A>, Missed<K>, V>()?;
        let children = Rc::new(children);
        let store = builder.store::<TypedStore<L, A>>(&seed.store)?;
        let mut clocks = seed.clocks.open(builder, closing);
        let revisions = Revisions::open(builder, &seed.store, &clocks);
        let revisable = revisions.as_ref().map(|revisions| revisions.windows);
        clocks.revisions = revisions.as_ref().map(Revisions::timer);
        let clocks = Rc::new(clocks);
        let mut is_deferring = false;
        if clocks.emits_on_close() {
            // No flush forwards anything, so the cache changes no result in any order.
            cache_values(&store);
            clocks.finals.set_window_end(|key: &Windowed<K>| key.window.end_ms);
        } else {
            store.set_listener(Rc::new(listener(Rc::clone(&children))), seed.flags.sends_old());
            is_deferring = suppress_link::connect(builder, &store, Some(window_end_ms::<K, L>));
        }
        let (observed, retention_ms) = (clocks.observed, parts.retention_ms);
        // A shorter grace period closes windows at the start, and they have yet to be emitted.
        let closed_ms = closing.last_closed_end_ms(operator::observed(builder.context(), observed));
        let overdue = clocks.emits_on_close().then(|| Rc::clone(&clocks));
        let keep_from = move |cx: &TaskContext| {
            let time_ms = operator::observed(cx, observed);
            let mut from_ms = live_from_ms(closing, span_ms, retention_ms, time_ms);
            if let Some(end_ms) = overdue.as_ref().map(|clocks| clocks.first_open_end_ms(cx))
                && end_ms <= closed_ms
            {
                from_ms = from_ms.min(end_ms.saturating_sub(span_ms));
            }
            if let Some(revisable) = revisable {
                from_ms = from_ms.min(revisable.first_end_ms(time_ms).saturating_sub(span_ms));
            }
            // An input of a cogroup that has had no record still accepts every window, so it too sets a limit.
            Some(from_ms)
        };
        store.keep_from(keep_from.clone());
        serve_joins(builder, &store, observed, span_ms);
        let items = parts.items.as_ref();
        let add_item = items
            .map(|items| items.open(builder, &seed.store, Box::new(keep_from)))
            .transpose()?;
        Ok(WindowNode {
            name: builder.name(),
            meter: builder.meter(),
            children,
            late,
            store,
            changelog: operator::topics(builder.context())
                .internal(&format!("{}-changelog", seed.store))
                .into(),
            clocks,
            parts: Arc::clone(parts),
            add_item,
            redo: OnceCell::new(),
            is_deferring,
            revisions,
        })
    }

    /// Returns the closed windows that still accept records, if the aggregation has revisions.
    pub(super) fn revisable(&self) -> Option<Revisable> {
        self.revisions.as_ref().map(|revisions| revisions.windows)
    }

    /// Prepares for windows whose ends depend on the records (sessions and sliding windows): declares their late cutoff and
    /// returns the index of the windows that await emission.
    pub(super) fn track_pending(&self, builder: &mut NodeBuilder<'_>) -> Rc<PendingWindows<L, A>> {
        let (clocks, revisable) = (Rc::clone(&self.clocks), self.revisable());
        let cutoff = move |time_ms| match revisable {
            Some(revisable) => revisable.first_end_ms(time_ms),
            None => clocks.last_closed_end_ms(time_ms).saturating_add(1),
        };
        operator::add_late_cutoff(builder.context(), self.clocks.observed, cutoff);
        let pending = Rc::new(PendingWindows::new(Rc::clone(&self.store)));
        if self.clocks.emits_on_close() {
            let (pending, clocks) = (Rc::clone(&pending), Rc::clone(&self.clocks));
            builder.on_init(move |cx| pending.load(cx, clocks.first_open_end_ms(cx)));
        }
        pending
    }

    /// Wraps `self` in the node of a window type, and schedules closing by the watermark and by the wall clock.
    /// Records after `latest_ms` are dropped.
    pub(super) fn finish<N>(
        self,
        builder: &mut NodeBuilder<'_>,
        latest_ms: i64,
        wrap: impl FnOnce(Self) -> N,
    ) -> AnyNode
    where
        N: Downstream<K, V> + EmitsClosed + 'static,
    {
        let (wall, clocks) = (self.parts.wall, Rc::clone(&self.clocks));
        let handover = self.handover(builder);
        let node = Rc::new(wrap(self));
        schedule_closing(builder, node.clone(), clocks, wall, handover.clone());
        match handover {
            Some(handover) => node::without_overflow(builder, latest_ms, Rc::new(AfterHandover { handover, node })),
            None => node::without_overflow(builder, latest_ms, node),
        }
    }

    /// Returns the handover, if this node emits updates and an earlier deploy has left windows without a result.
    fn handover(&self, builder: &mut NodeBuilder<'_>) -> Option<Rc<dyn EventTimer>> {
        if self.clocks.emits_on_close() {
            return None;
        }
        Some(Rc::new(Handover {
            emitted: emitted_earlier(builder, self.store.name())?,
            store: Rc::clone(&self.store),
            changelog: Arc::clone(&self.changelog),
            children: Rc::clone(&self.children),
            closing: self.clocks.closing,
            open_from_ms: self.clocks.open_from_ms,
        }))
    }

    /// Drops a record whose key is null, or whose value must not be. Returns whether it did.
    pub(super) fn drops_null(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult<bool> {
        let Parts { key, value, items, .. } = &*self.parts;
        let is_null_key = key.is_null(record.key);
        if is_null_key || matches!(items, Some(items) if !items.takes_nulls() && value.is_null(record.value)) {
            self.lose(cx, Loss::new(&self.name, null_reason(is_null_key)), record)?;
            return Ok(true);
        }
        Ok(false)
    }

    #[cold]
    pub(super) fn lose(&self, cx: &mut TaskContext, loss: Loss<'_>, record: Record<'_, K, V>) -> ProcessResult {
        node::lose_record(cx, loss, &*self.parts.key, &*self.parts.value, record)
    }

    /// Stores the record's item, if the operator has items, and returns whether the record counts in `window`.
    pub(super) fn add_item(
        &self,
        cx: &mut TaskContext,
        window: Window,
        record: Record<'_, K, V>,
    ) -> ProcessResult<bool> {
        match &self.add_item {
            Some(add_item) => add_item(cx, window, record),
            None => Ok(true),
        }
    }

    /// Drops a record that is late for `windows`, if there are any. The `late` streams receive it once for each.
    #[inline]
    pub(super) fn miss(&self, cx: &mut TaskContext, windows: &[Window], record: Record<'_, K, V>) -> ProcessResult {
        if windows.is_empty() {
            return Ok(());
        }
        let loss = Loss::new(&self.name, DropReason::Late).in_windows(windows);
        self.lose(cx, loss.unless_kept(self.late.are_read()), record)?;
        for window in windows {
            let key = Missed(Windowed::new(record.key.clone(), *window));
            self.late.forward(cx, record.with_key(&key))?;
        }
        Ok(())
    }

    /// Forwards the rows that `next` yields as final results, and returns their number.
    pub(super) fn forward_finals(
        &self,
        cx: &mut TaskContext,
        headers: &Headers,
        mut next: impl FnMut(&mut TaskContext) -> ProcessResult<Option<(Windowed<K>, ValueAndTimestamp<A>)>>,
    ) -> ProcessResult<u64> {
        let mut emitted = 0;
        while let Some((key, row)) = next(cx)? {
            let change = Change::new(Some(row.value), None);
            let record = Record::new(&key, &change, row.timestamp_ms).with_headers(headers);
            let identity = || row_bytes(&self.store, &key, None)?.key;
            let forward = |cx: &mut TaskContext| {
                operator::for_released(cx, &self.changelog, identity, |cx| self.children.forward(cx, record))
            };
            let bytes = |_: &mut TaskContext| row_bytes(&self.store, &key, change.new.as_ref());
            forward_released(cx, self.store.name(), forward, bytes)?;
            self.clocks.finals.note(cx, &key, key.window.end_ms)?;
            emitted += 1;
        }
        Ok(emitted)
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> WindowNode<K, V, A, F, WindowLayout<K>> {
    /// Requests the row that a record will update in a window, and those that its change will read downstream.
    pub(super) fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>, window: Window) {
        self.store.read_window_ahead(rows, record.key(), window.start_ms);
        if !self.clocks.emits_on_close() && !self.store.is_cached() {
            let key = Windowed::new(record.key().clone(), window);
            self.children
                .read_ahead(rows, upcoming_key(&key, record.timestamp_ms()));
        }
    }

    /// Emits the final results of the pending windows that end at or before `last_end_ms`.
    pub(super) fn emit_pending(
        &self,
        cx: &mut TaskContext,
        pending: &PendingWindows<WindowLayout<K>, A>,
        last_end_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        let next = |cx: &mut TaskContext| pending.take_first(cx, last_end_ms);
        self.meter.emit_finals(|| self.forward_finals(cx, headers, next))
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> WindowNode<K, V, A, F, WindowLayout<K>>
where
    F: Adder<K, V, A>,
{
    /// Adds a record to an open window and forwards the change, unless results are emitted on close.
    pub(super) fn add_to(
        &self,
        cx: &mut TaskContext,
        window: Window,
        record: Record<'_, K, V>,
        pending: Option<&PendingWindows<WindowLayout<K>, A>>,
    ) -> ProcessResult {
        if !self.add_item(cx, window, record)? {
            return Ok(());
        }
        if let Some(add) = self.parts.row.borrowing()
            && self.store.is_cached()
        {
            return match self.try_next_row(cx, window, record, add)? {
                Some(row) => self.replace(cx, window, record, pending, row),
                None => Ok(()),
            };
        }
        self.adding(record.value, || {
            self.update(cx, window, record, pending, |cx, before| {
                self.next_row(cx, record, before)
            })
        })
    }

    /// Runs an update that adds `value` to the stored row of a window.
    #[inline]
    pub(super) fn adding(&self, value: &V, update: impl FnOnce() -> ProcessResult) -> ProcessResult {
        if !self.parts.row.is_replayed() {
            return update();
        }
        let redo = self.redo.get_or_init(|| {
            let parts = Arc::clone(&self.parts);
            Redo::new(
                &self.store,
                Arc::clone(&self.parts.value),
                move |key: &Windowed<K>, value, row| parts.row.add(&key.key, value, Some(row)),
            )
        });
        redo.update(&self.store, value, update)
    }

    /// Like [`update`](Self::update), for a row that is already computed.
    pub(super) fn replace(
        &self,
        cx: &mut TaskContext,
        window: Window,
        record: Record<'_, K, V>,
        pending: Option<&PendingWindows<WindowLayout<K>, A>>,
        row: NewRow<A>,
    ) -> ProcessResult {
        without_backup(&self.store, || {
            self.update(cx, window, record, pending, |_, _| Ok(Some(row)))
        })
    }

    /// Adds a record to a row. Returns `None` if that failed and the handler skipped the record.
    pub(super) fn next_row(
        &self,
        cx: &mut TaskContext,
        record: Record<'_, K, V>,
        before: Option<ValueAndTimestamp<A>>,
    ) -> ProcessResult<Option<NewRow<A>>> {
        let (before, timestamp_ms) = before_and_time(before, record.timestamp_ms);
        let value = operator::try_user(cx, &self.name, || self.parts.row.add(record.key, record.value, before))?;
        Ok(value.map(|value| NewRow { value, timestamp_ms }))
    }

    /// Like [`next_row`](Self::next_row) for the stored row of a window, which stays as it is.
    pub(super) fn try_next_row(
        &self,
        cx: &mut TaskContext,
        window: Window,
        record: Record<'_, K, V>,
        add: &TryAdd<K, V, A>,
    ) -> ProcessResult<Option<NewRow<A>>> {
        let key = Windowed::new(record.key.clone(), window);
        let mut timestamp_ms = record.timestamp_ms;
        let result = self.store.read(cx, &key, |row| {
            let (before, before_ms) = row.unzip();
            timestamp_ms = timestamp_ms.max(before_ms.unwrap_or(-1));
            catch_user(|| add(record.key, record.value, before))
        })?;
        let value = operator::try_user(cx, &self.name, || result?)?;
        Ok(value.map(|value| NewRow { value, timestamp_ms }))
    }

    /// Replaces a window's row with the result of `next`, and forwards the change unless results are emitted on close.
    pub(super) fn update(
        &self,
        cx: &mut TaskContext,
        window: Window,
        record: Record<'_, K, V>,
        pending: Option<&PendingWindows<WindowLayout<K>, A>>,
        next: impl FnOnce(&mut TaskContext, Option<ValueAndTimestamp<A>>) -> ProcessResult<Option<NewRow<A>>>,
    ) -> ProcessResult {
        let (mut time_ms, mut existed, mut exists) = (record.timestamp_ms, false, false);
        let update = self.store.update_window(cx, record.key, window, record, |cx, before| {
            existed = before.is_some();
            let Some(NewRow { value, timestamp_ms }) = next(cx, before)? else {
                return Ok(None);
            };
            (time_ms, exists) = (timestamp_ms, value.is_some());
            Ok(Some(value.map(|value| ValueAndTimestamp { value, timestamp_ms })))
        })?;
        let key = || Windowed::new(record.key.clone(), window);
        match (update, pending) {
            (Update::Changed(change, _), _) if !self.clocks.emits_on_close() => self
                .children
                .forward(cx, record.with_key(&key()).with_value(&*change).with_timestamp(time_ms)),
            (Update::Changed(..) | Update::Deferred, Some(pending))
                if self.clocks.emits_on_close() && exists != existed =>
            {
                pending.note(cx, &key(), exists)
            }
            _ => Ok(()),
        }
    }
}

/// The result of adding a record to a window.
pub(super) struct NewRow<A> {
    /// `None` deletes the row.
    pub(super) value: Option<A>,
    pub(super) timestamp_ms: i64,
}

/// Keeps the rows that joins can still look up, and lets a join of final results find its windows after a restart.
fn serve_joins<K: Clone + 'static, A: 'static, L: InWindows<K>>(
    builder: &mut NodeBuilder<'_>,
    store: &Rc<TypedStore<L, A>>,
    clock: OperatorTime,
    span_ms: i64,
) {
    let readers = builder.shared::<Readers>(store.name());
    store.keep_from(move |cx| {
        let time_ms = operator::observed(cx, clock);
        let from_ms = readers.first_end_ms(cx, time_ms).saturating_sub(span_ms);
        // Without a reader that is behind, the aggregation alone decides.
        (from_ms < time_ms).then_some(from_ms)
    });
    let windows = PendingWindows::new(Rc::clone(store));
    let note_windows = move |cx: &mut TaskContext, first_end_ms, join: &dyn AwaitsFinals| {
        windows.load(cx, first_end_ms)?;
        while let Some((key, _)) = windows.take_first(cx, i64::MAX)? {
            join.note(cx, &key, key.window.end_ms)?;
        }
        Ok(())
    };
    let stored = builder.shared::<StoredWindows>(store.name());
    stored.0.get_or_init(|| Box::new(note_windows));
}

/// Returns the first window start whose row is still needed: rows are kept within retention, and in any case while their
/// window is open. A closed window was emitted with the record that closed it.
fn live_from_ms(closing: Closing, span_ms: i64, retention_ms: i64, stream_time_ms: i64) -> i64 {
    let open = closing.close_time_ms(stream_time_ms).saturating_sub(span_ms);
    open.min(stream_time_ms.saturating_sub(retention_ms))
}

/// The key of a late record and the window that it missed. The separate type distinguishes the children that receive late
/// records from those that receive results.
struct Missed<K>(Windowed<K>);

/// Returns the child of a windowed aggregation that receives its late records.
pub(super) fn missed_windows<K: 'static, V: 'static>() -> Kind {
    let factory = node::factory::<Missed<K>, V, Windowed<K>, V, _>(Late);
    Processor::using(factory, Vec::new(), Timing::of_dropped_records())
}

struct Late<K, V>(node::Parts<Windowed<K>, V>);

impl<K, V> Downstream<Missed<K>, V> for Late<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Missed<K>, V>) -> ProcessResult {
        self.0.children.forward(cx, record.with_key(&record.key.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{HOUR, MINUTE, TimeWindows};

    #[test]
    fn open_window_rows_outlast_retention() {
        let (windows, time) = (TimeWindows::of(HOUR).grace(5 * MINUTE), 100 * 3_600_000);
        let live_from = |retention_ms| live_from_ms(windows.closing(), windows.size_ms(), retention_ms, time);
        assert_eq!(live_from(65 * 60_000), time - 65 * 60_000);
        assert_eq!(live_from(1), time - 65 * 60_000);
        assert_eq!(live_from(48 * 3_600_000), time - 48 * 3_600_000);
    }
}
