//! `aggregate` in windows, and the node that `count` and `reduce` use too.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    Counter, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, operator,
    upcoming_key,
};
use streams_core::stores::{ClosedWindows, SharedScans, WindowLayout, expect_final_results, first_window_end_ms};
use streams_core::{Headers, ProcessResult, Record, Window, Windowed};

use super::adder::{Adder, TryAdd};
use super::aggregate::AGGREGATE;
use super::emission::{EmitsClosed, Windowing};
use super::revisions::Offer;
use super::store::{Names, Seed, some_unless_null};
use super::window_node::{Parts, WindowItems, WindowNode};
use super::windowed::{TimeWindowedKStream, WindowKind};
use super::{sliding_aggregate, zoned_aggregate};
use crate::config::Materialized;
use crate::graph::Role;
use crate::ktable::KTable;
use crate::node::ForwardChanges;
use crate::windows::{Enumerable, FixedWindows, ZonedWindows};

impl<K: Clone + 'static, V: 'static> TimeWindowedKStream<K, V> {
    /// Keeps an aggregate for each key and window, as `KGroupedStream::aggregate` does for each key.
    ///
    /// Records with a null key are [dropped](crate#dropped-records). Null values are passed to `add`, except in sliding
    /// windows, which drop them too. A record is late for a window if the window's end plus grace is not after the
    /// operator's stream time: the highest event time it has seen, including this record. That window is not updated,
    /// which counts as one dropped record. Stream time survives restarts and task migrations.
    ///
    /// Java counterpart: `TimeWindowedKStream.aggregate`.
    pub fn aggregate<A: 'static>(
        &self,
        init: impl Fn() -> A + Send + Sync + 'static,
        add: impl Fn(&K, &V, A) -> A + Send + Sync + 'static,
        materialized: impl Into<Materialized<K, A>>,
    ) -> KTable<Windowed<K>, A> {
        let materialized = materialized.into();
        let serde = materialized.value.resolve(None);
        self.aggregate_rows(AGGREGATE, materialized, move |key: &K, value: &V, row: Option<A>| {
            some_unless_null(&*serde, add(key, value, row.unwrap_or_else(&init)))
        })
    }

    pub(super) fn aggregate_rows<A: 'static, F>(
        &self,
        names: Names,
        materialized: Materialized<K, A>,
        row: F,
    ) -> KTable<Windowed<K>, A>
    where
        F: Adder<K, V, A>,
    {
        self.aggregate_items(names, materialized, None, row)
    }

    /// With `items`, also stores each record's item, and adds only the records that count.
    pub(super) fn aggregate_items<A: 'static>(
        &self,
        names: Names,
        materialized: Materialized<K, A>,
        items: Option<Arc<dyn WindowItems<K, V>>>,
        row: impl Adder<K, V, A>,
    ) -> KTable<Windowed<K>, A> {
        let serde = materialized.value.resolve(None);
        let (shape, ends, closing) = self.sizes(materialized.retention);
        let key = self.grouped.store_key(&materialized);
        if let (WindowKind::Zoned(..), Some(problem)) = (self.windows, ZonedWindows::problem_with(&*key)) {
            self.grouped.stream.builder.with(|graph| graph.found(problem));
        }
        let parts = Parts {
            key,
            value: Arc::clone(&self.grouped.value),
            retention_ms: shape.retention_ms,
            row,
            wall: self.wall,
            items,
        };
        let windowing = Windowing {
            sizes: self.windows.sizes(ends),
            closing,
            emit: self.emit,
            wall: self.wall,
        };
        let make = |seed: Seed| factory::<K, V, A, _>(self.windows, seed, parts);
        let added = self
            .grouped
            .add(names, &materialized, Arc::clone(&serde), shape, Some(windowing), make);
        if !matches!(self.windows, WindowKind::Sliding(_) | WindowKind::Unlimited(_)) {
            let offer = Arc::new(Offer {
                store: added.store.as_str().into(),
                key: self.grouped.store_key(&materialized),
                shape,
                settings: materialized.store.clone(),
                windowing,
            });
            let builder = &self.grouped.stream.builder;
            builder.with(|graph| graph.revisable.insert(added.node, offer));
        }
        self.grouped.windowed_table(added, &materialized, serde, ends, closing)
    }
}

/// Returns the node factory for a kind of window.
pub(super) fn factory<K: Clone + 'static, V: 'static, A: 'static, F>(
    windows: WindowKind<K>,
    seed: Seed,
    parts: Parts<K, V, F>,
) -> Arc<dyn NodeFactory>
where
    F: Adder<K, V, A>,
{
    match windows {
        WindowKind::Time(windows) => time_factory::<K, V, A, F>(FixedWindows::Time(windows), seed, parts),
        WindowKind::Calendar(windows) => time_factory::<K, V, A, F>(FixedWindows::Calendar(windows), seed, parts),
        WindowKind::Unlimited(windows) => time_factory::<K, V, A, F>(FixedWindows::Unlimited(windows), seed, parts),
        WindowKind::Zoned(windows, zone_of) => zoned_aggregate::factory::<K, V, A, F>(windows, zone_of, seed, parts),
        WindowKind::Sliding(windows) => sliding_aggregate::factory::<K, V, A, F>(windows, seed, parts),
    }
}

fn time_factory<K: Clone + 'static, V: 'static, A: 'static, F>(
    windows: FixedWindows,
    seed: Seed,
    parts: Parts<K, V, F>,
) -> Arc<dyn NodeFactory>
where
    F: Adder<K, V, A>,
{
    let parts = Arc::new(parts);
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let node = WindowNode::open(
            builder,
            &seed,
            &parts,
            windows.closing(),
            windows.size_ms(),
            ForwardChanges,
        )?;
        // A join or a processor can still read an expired window until its time bucket is dropped.
        if node.is_deferring || (node.clocks.emits_on_close() && Role::of(builder).has_private_store) {
            expect_final_results(&node.store);
        }
        // The stream time at which these windows would have closed what earlier runs have.
        let earlier_ms = windows.closing().due_ms(node.clocks.open_from_ms - 1);
        let revisable = node.revisable();
        let cutoff = move |time_ms: i64| match revisable {
            Some(revisable) => {
                last_closed_end_ms(windows, windows.closing().due_ms(revisable.first_end_ms(time_ms) - 1))
            }
            None => last_closed_end_ms(windows, time_ms.max(earlier_ms)),
        };
        operator::add_late_cutoff(builder.context(), node.clocks.observed, cutoff);
        let scans = builder.shared::<SharedScans>(&seed.store);
        Ok(
            node.finish(builder, windows.latest_ms(), |node| WindowedAggregate::<K, V, A, F> {
                node,
                windows,
                first_end_ms: Cell::new(None),
                scans,
            }),
        )
    })
}

/// Returns the event time before which a record misses a window at this stream time.
fn last_closed_end_ms(windows: impl Enumerable, stream_time_ms: i64) -> i64 {
    // The windows that contain the close time are the earliest open ones.
    let (close_ms, mut open) = (windows.closing().close_time_ms(stream_time_ms).max(0), Vec::new());
    let _ = windows.try_each(close_ms, |window| {
        open.push(window);
        if open.len() < 2 { Ok(()) } else { Err(()) }
    });
    match open.as_slice() {
        [only] if close_ms > 0 => only.start_ms,
        [first, _] if first.start_ms > 0 => first.end_ms.saturating_sub(windows.advance_ms()),
        _ => 0,
    }
}

struct WindowedAggregate<K: 'static, V, A, F> {
    node: WindowNode<K, V, A, F, WindowLayout<K>>,
    windows: FixedWindows,
    /// The earliest end of an open window, or `i64::MAX` if there is none. `None` until the store has been read.
    first_end_ms: Cell<Option<i64>>,
    /// The scans with which a `collect` reads the values of the results. They arrive in key order.
    scans: Rc<SharedScans>,
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> Downstream<K, V> for WindowedAggregate<K, V, A, F>
where
    F: Adder<K, V, A>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if self.node.drops_null(cx, record)? {
            return Ok(());
        }
        // Stream time moves first: a record can close windows that it does not belong to.
        let observed = self.node.clocks.observe(cx, record.timestamp_ms);
        if let Some(add) = self.node.parts.row.borrowing()
            && self.windows.advance_ms() < self.windows.size_ms()
        {
            self.add_to_all_or_none(cx, record, observed, add)?;
            return self.node.clocks.emit_closed(cx, self, record.headers);
        }
        let (mut has_window, mut closed) = (false, Vec::new());
        self.windows.try_each(record.timestamp_ms, |window| {
            has_window = true;
            if !operator::is_owed(cx, window) {
                return Ok(());
            }
            if self.node.is_closed(cx, window, observed) {
                if self.node.can_revise(window, observed) {
                    self.node.revise(cx, window, record)?;
                    operator::name_lost_window(cx, window);
                    return Ok(());
                }
                closed.push(window);
                return Ok(());
            }
            self.note_open(window);
            self.node.add_to(cx, window, record, None)?;
            operator::name_lost_window(cx, window);
            ProcessResult::Ok(())
        })?;
        self.node.miss(cx, &closed, record)?;
        if !has_window {
            self.drop_early(cx, record)?;
        }
        self.node.clocks.emit_closed(cx, self, record.headers)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        let _ = self.windows.try_each(record.timestamp_ms(), |window| {
            self.node.read_ahead(rows, record, window);
            Ok::<(), ()>(())
        });
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F: Adder<K, V, A>> WindowedAggregate<K, V, A, F> {
    fn note_open(&self, window: Window) {
        if self.first_end_ms.get() > Some(window.end_ms) {
            self.first_end_ms.set(Some(window.end_ms));
        }
    }

    /// Drops a record that is before the start of an unlimited window.
    fn drop_early(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let loss = Loss::new(&self.node.name, DropReason::InvalidTimestamp);
        self.node.lose(cx, loss.counted(Counter::ByReason), record)
    }

    /// Adds a record to its overlapping windows, unless `add` fails for one of them.
    fn add_to_all_or_none(
        &self,
        cx: &mut TaskContext,
        record: Record<'_, K, V>,
        stream_time_ms: i64,
        add: &TryAdd<K, V, A>,
    ) -> ProcessResult {
        let (mut closed, mut revisable, mut open) = (Vec::new(), Vec::new(), Vec::new());
        self.windows.try_each(record.timestamp_ms, |window| -> ProcessResult {
            match self.node.is_closed(cx, window, stream_time_ms) {
                _ if !operator::is_owed(cx, window) => {}
                true if self.node.can_revise(window, stream_time_ms) => revisable.push(window),
                true => closed.push(window),
                false => open.push(window),
            }
            Ok(())
        })?;
        if closed.is_empty() && revisable.is_empty() && open.is_empty() {
            self.drop_early(cx, record)?;
        }
        let mut rows = Vec::with_capacity(open.len());
        for window in &open {
            let Some(row) = self.node.try_next_row(cx, *window, record, add)? else {
                return Ok(());
            };
            rows.push(row);
        }
        let mut revised_rows = Vec::new();
        for window in &revisable {
            let Some(row) = self.node.next_revised_row(cx, *window, record)? else {
                return Ok(());
            };
            revised_rows.push(row);
        }
        self.node.miss(cx, &closed, record)?;
        for (window, row) in revisable.into_iter().zip(revised_rows) {
            self.node.replace_revised(cx, window, record, row)?;
        }
        for (window, row) in open.into_iter().zip(rows) {
            self.note_open(window);
            self.node.replace(cx, window, record, None, row)?;
        }
        Ok(())
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F> EmitsClosed for WindowedAggregate<K, V, A, F> {
    fn first_end_ms(&self, cx: &mut TaskContext) -> ProcessResult<Option<i64>> {
        let open_ms = self.node.clocks.first_open_end_ms(cx);
        if let Some(end_ms) = self.first_end_ms.get().filter(|end_ms| *end_ms >= open_ms) {
            return Ok(Some(end_ms));
        }
        let from_ms = open_ms.saturating_sub(self.windows.size_ms());
        let end_ms = first_window_end_ms(&self.node.store, cx, from_ms, open_ms)?.unwrap_or(i64::MAX);
        self.first_end_ms.set(Some(end_ms));
        Ok(Some(end_ms))
    }

    fn late_before_ms(&self, stream_time_ms: i64) -> i64 {
        // The first window that contains the close time is the earliest open one.
        let close_ms = self.windows.closing().close_time_ms(stream_time_ms).max(0);
        self.windows
            .try_each(close_ms, Err)
            .err()
            .map_or(0, |first| first.start_ms)
    }

    fn emit(&self, cx: &mut TaskContext, first_end_ms: i64, last_end_ms: i64, headers: &Headers) -> ProcessResult {
        // Usually no window ends there, and nothing has to be read.
        let Some((from_ms, to_ms)) = self.windows.starts_of(first_end_ms, last_end_ms) else {
            return Ok(());
        };
        let node = &self.node;
        node.meter.emit_finals(|| {
            let mut rows = ClosedWindows::take(&node.store, cx, from_ms, to_ms)?;
            let next = |cx: &mut TaskContext| {
                rows.read_ahead(&node.store, cx, &|ahead, key| {
                    node.children.read_ahead(ahead, upcoming_key(key, key.window.start_ms));
                })?;
                rows.next_row(&node.store, cx)
            };
            self.scans.during(|| node.forward_finals(cx, headers, next))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::TimeWindows;

    #[test]
    fn cutoff_separates_exactly_the_records_that_miss_a_window() {
        let of = |size_ms: u32, advance_ms: u32| {
            TimeWindows::of(size_ms * crate::MILLISECOND)
                .advance_by(advance_ms * crate::MILLISECOND)
                .grace(std::time::Duration::ZERO)
        };
        for windows in [of(10, 10), of(10, 5), of(10, 3).grace(4 * crate::MILLISECOND)] {
            for (stream_time_ms, time_ms) in (0..50).flat_map(|now| (0..=now).map(move |time| (now, time))) {
                let is_closed = |window: Window| windows.closing().is_closed(window.end_ms, stream_time_ms);
                let missed = windows.try_each(time_ms, |window| if is_closed(window) { Err(()) } else { Ok(()) });
                let is_before = time_ms < last_closed_end_ms(windows, stream_time_ms);
                assert_eq!(missed.is_err(), is_before, "{windows:?} {stream_time_ms} {time_ms}");
            }
        }
    }
}
