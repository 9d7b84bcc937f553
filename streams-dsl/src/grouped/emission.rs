//! When a windowed aggregation emits: its strategy, its stream time, and closing by the wall clock.

use std::rc::{Rc, Weak};
use std::sync::Arc;
use std::time::Duration;

use streams_core::codec::MetadataKey;
use streams_core::processor::{
    EventTimer, NodeBuilder, OperatorTime, PunctuationType, TaskContext, clock_lead_ms, keep_closed, operator,
};
use streams_core::topology::timing::{Buffer, ClosingRule, Upstream};
use streams_core::{Headers, ProcessResult};

use crate::graph::{Delay, Graph, Lookups, Timing, WindowSizes};
use crate::windows::finals::{Finals, WindowClock};
use crate::windows::{Closing, millis};

/// When a windowed aggregation emits its results. Java counterpart: `EmitStrategy` (KIP-825).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EmitStrategy {
    /// At each update of a window; with the cache on, at each commit.
    #[default]
    OnWindowUpdate,
    /// Emits each window's final result once, when a record arrives and the window is closed, ordered by window and
    /// key. Progress is committed with the offsets, so no result is duplicated or lost after a restart. With the cache on,
    /// the changelog gets one record per row and commit. A tumbling, hopping or calendar window that opens, closes and
    /// expires within one commit may be neither stored nor logged. To read closed windows from the store, set
    /// [`Materialized::retention`](crate::Materialized::retention).
    ///
    /// Unlike in Java, a window is emitted as soon as it closes rather than once a second, and even if stream time
    /// jumps far beyond its retention.
    OnWindowClose,
}

/// The windows of an aggregation, and when it emits them.
#[derive(Clone, Copy)]
pub(super) struct Windowing {
    pub(super) sizes: WindowSizes,
    pub(super) closing: Closing,
    pub(super) emit: EmitStrategy,
    pub(super) wall: Option<WallClock>,
}

impl Windowing {
    pub(super) fn timing(&self, clocks: &Clocks) -> Timing {
        let mut timing = Timing::clocked(clocks.keys(), Lookups::None);
        if self.emit == EmitStrategy::OnWindowClose {
            timing.delay = Delay::UpTo(self.closing.delay_ms(self.sizes.span_ms));
            timing.buffer = Buffer::Timed {
                clock: Arc::clone(&clocks.observed),
                step_ms: self.sizes.step_ms,
            };
        }
        if let Some(WallClock { lag_ms, .. }) = self.wall {
            timing.closing = ClosingRule::WallClock { lag_ms };
        }
        timing
    }
}

/// The times of a windowed aggregation in the offset-commit metadata.
#[derive(Clone)]
pub(super) struct Clocks {
    /// The key of the operator's stream time. The mark keeps it apart from Java's own entries.
    pub(super) observed: Arc<str>,
    /// The key of the last emitted close time, as Java writes it: the store's name.
    pub(super) emitted: Option<Arc<str>>,
}

impl Clocks {
    pub(super) fn of(store: &str, emits_on_close: bool) -> Self {
        Clocks {
            observed: MetadataKey::Clock.with(store).into(),
            emitted: emits_on_close.then(|| MetadataKey::Emitted.with(store).into()),
        }
    }

    pub(super) fn keys(&self) -> Vec<Arc<str>> {
        std::iter::once(&self.observed).chain(&self.emitted).cloned().collect()
    }

    pub(super) fn open(&self, builder: &mut NodeBuilder<'_>, closing: Closing) -> OpenClocks {
        let (finals, cx) = (builder.shared::<Finals>(&self.observed), builder.context());
        let observed = operator::operator_time(cx, &self.observed);
        finals.clock.get_or_init(|| WindowClock {
            time: observed,
            closing,
        });
        let open_from = move |time_ms| closing.last_closed_end_ms(time_ms).saturating_add(1);
        let mut clocks = OpenClocks {
            observed,
            emitted: self.emitted.as_deref().map(|key| operator::operator_time(cx, key)),
            closing,
            open_from_ms: keep_closed(cx, observed, open_from),
            finals,
            revisions: None,
        };
        // An earlier deploy emitted updates, or had a `suppress`. Either way, its closed windows have their results.
        if let Some(emitted) = clocks.emitted
            && operator::observed(cx, emitted) < 0
            && operator::observed(cx, observed) >= 0
        {
            let close_ms = clocks.open_from_ms - 1 + i64::from(closing.end_is_inside);
            operator::advance_clock(cx, emitted, close_ms.max(0));
        }
        // Releases before 0.1.5 committed only what they had emitted.
        clocks.open_from_ms = clocks.open_from_ms.max(clocks.first_open_end_ms(cx));
        clocks.finals.resume(clocks.first_open_end_ms(cx) - 1);
        clocks
    }
}

/// The times of a windowed aggregation in one task.
pub(super) struct OpenClocks {
    pub(super) observed: OperatorTime,
    emitted: Option<OperatorTime>,
    pub(super) closing: Closing,
    /// Windows that end earlier were closed before the task started, possibly with a shorter grace period.
    pub(super) open_from_ms: i64,
    pub(super) finals: Rc<Finals>,
    /// Emits the revisions that are due.
    pub(super) revisions: Option<Weak<dyn EventTimer>>,
}

/// An operator that emits windows when they close.
pub(super) trait EmitsClosed {
    /// Emits each window that ends in `first_end_ms..=last_end_ms` once, with `headers`.
    fn emit(&self, cx: &mut TaskContext, first_end_ms: i64, last_end_ms: i64, headers: &Headers) -> ProcessResult;

    /// Returns the earliest end of a window that has not been emitted, or a lower bound for it.
    fn first_end_ms(&self, cx: &mut TaskContext) -> ProcessResult<Option<i64>>;

    /// Returns the event time before which all windows of a record are closed at this stream time.
    fn late_before_ms(&self, stream_time_ms: i64) -> i64;
}

/// Emits the windows of `node` when the watermark closes them.
struct CloseTimer {
    node: Rc<dyn EmitsClosed>,
    clocks: Rc<OpenClocks>,
}

impl EventTimer for CloseTimer {
    fn due_ms(&self, cx: &mut TaskContext) -> ProcessResult<Option<i64>> {
        let (end_ms, clocks) = (self.node.first_end_ms(cx)?, &self.clocks);
        let end_ms = clocks.finals.first_end_ms(end_ms);
        Ok(end_ms.map(|end_ms| clocks.closing.due_ms(end_ms.max(clocks.first_open_end_ms(cx)))))
    }

    fn fire(&self, cx: &mut TaskContext) -> ProcessResult {
        self.clocks.emit_closed(cx, &*self.node, Headers::empty())
    }
}

/// The timers of an aggregation that has revisions too.
struct BothTimers([Rc<dyn EventTimer>; 2]);

impl EventTimer for BothTimers {
    fn due_ms(&self, cx: &mut TaskContext) -> ProcessResult<Option<i64>> {
        let [results, revisions] = &self.0;
        Ok(results.due_ms(cx)?.into_iter().chain(revisions.due_ms(cx)?).min())
    }

    fn fire(&self, cx: &mut TaskContext) -> ProcessResult {
        self.0.iter().try_for_each(|timer| timer.fire(cx))
    }
}

/// Schedules the closing of a node's windows by the watermark, and by the wall clock if there is one. A node that emits
/// updates has no such timer, but can have that of a [handover](super::handover).
pub(super) fn schedule_closing(
    builder: &mut NodeBuilder<'_>,
    node: Rc<dyn EmitsClosed>,
    clocks: Rc<OpenClocks>,
    wall: Option<WallClock>,
    handover: Option<Rc<dyn EventTimer>>,
) {
    let timer = clocks.emits_on_close().then(|| {
        let (node, clocks) = (Rc::clone(&node), Rc::clone(&clocks));
        Rc::new(CloseTimer { node, clocks }) as Rc<dyn EventTimer>
    });
    if let Some(timer) = &timer {
        clocks.finals.timer.get_or_init(|| Rc::downgrade(timer));
        let (node, clocks) = (Rc::clone(&node), Rc::clone(&clocks));
        // Until the windows are loaded, any of them can be overdue.
        clocks.finals.set_overdue(Some(0));
        builder.on_init(move |cx| {
            let closed_ms = clocks
                .closing
                .last_closed_end_ms(operator::observed(cx, clocks.observed));
            clocks
                .finals
                .set_overdue(node.first_end_ms(cx)?.filter(|end_ms| *end_ms <= closed_ms));
            Ok(())
        });
    }
    let timer = match (timer.or(handover), clocks.revisions.as_ref().and_then(Weak::upgrade)) {
        (Some(results), Some(revisions)) => Some(Rc::new(BothTimers([results, revisions])) as Rc<dyn EventTimer>),
        (results, revisions) => results.or(revisions),
    };
    let name = builder.name();
    operator::follow_watermark(builder.context(), &name, clocks.observed, timer);
    if let Some(wall) = wall {
        wall.watch(builder, node, clocks);
    }
}

impl OpenClocks {
    pub(super) fn emits_on_close(&self) -> bool {
        self.emitted.is_some()
    }

    /// Windows that end at or before this time are closed at a stream time.
    #[inline]
    pub(super) fn last_closed_end_ms(&self, stream_time_ms: i64) -> i64 {
        self.closing
            .last_closed_end_ms(stream_time_ms)
            .max(self.open_from_ms - 1)
    }

    #[inline]
    pub(super) fn is_closed(&self, window_end_ms: i64, stream_time_ms: i64) -> bool {
        window_end_ms < self.open_from_ms || self.closing.is_closed(window_end_ms, stream_time_ms)
    }

    /// Notes the arrival of a record and returns the operator's stream time, which includes that record.
    pub(super) fn observe(&self, cx: &mut TaskContext, timestamp_ms: i64) -> i64 {
        self.finals.last_record_ms.set(cx.now_ms());
        operator::observe(cx, self.observed, timestamp_ms)
    }

    /// Emits the windows that have closed since the last call, and then the revisions that are due.
    pub(super) fn emit_closed(
        &self,
        cx: &mut TaskContext,
        node: &(impl EmitsClosed + ?Sized),
        headers: &Headers,
    ) -> ProcessResult {
        self.emit_results(cx, node, headers)?;
        match self.revisions.as_ref().and_then(Weak::upgrade) {
            Some(revisions) => revisions.fire(cx),
            None => Ok(()),
        }
    }

    /// Emits the final results of the closed windows, or lets a `suppress` downstream do so.
    fn emit_results(
        &self,
        cx: &mut TaskContext,
        node: &(impl EmitsClosed + ?Sized),
        headers: &Headers,
    ) -> ProcessResult {
        let Some(emitted) = self.emitted else {
            return self.finals.release_suppressed(cx);
        };
        let (before, now) = (
            operator::observed(cx, emitted),
            self.closing.close_time_ms(operator::observed(cx, self.observed)),
        );
        if now <= before || now < 0 {
            return Ok(());
        }
        let (first, last) = (self.first_open_end_ms(cx), self.closing.last_closed_end_at(now));
        operator::advance_clock(cx, emitted, now);
        if first <= last {
            self.finals.start(last);
            node.emit(cx, first, last, headers)?;
        }
        self.finals.advance(cx, last)
    }

    /// Returns the earliest end of a window that has not been emitted.
    pub(super) fn first_open_end_ms(&self, cx: &TaskContext) -> i64 {
        match self.emitted.map_or(-1, |emitted| operator::observed(cx, emitted)) {
            ..0 => 0,
            emitted => self.closing.last_closed_end_at(emitted).saturating_add(1),
        }
    }
}

/// The limit on how far an operator's stream time may lag behind the wall clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct WallClock {
    lag_ms: i64,
    /// The limit applies only if no record has arrived for `lag_ms`.
    when_idle: bool,
    /// How far the stream time can be ahead of a record that still joins all its windows.
    grace_ms: i64,
}

impl WallClock {
    pub(super) fn of(lag: Duration, when_idle: bool, grace_ms: i64) -> Self {
        WallClock {
            lag_ms: millis(lag),
            when_idle,
            grace_ms,
        }
    }

    /// Reports a topology error if windows close by the wall clock but are not emitted on close.
    pub(super) fn check(wall: Option<WallClock>, emit: EmitStrategy, graph: &mut Graph) {
        if wall.is_some() && emit != EmitStrategy::OnWindowClose {
            graph.found(
                "windows that close by the wall clock must be emitted on close: use `EmitStrategy::OnWindowClose`",
            );
        }
    }

    /// Schedules the punctuation that closes the windows of `node`.
    fn watch(self, builder: &mut NodeBuilder<'_>, node: Rc<dyn EmitsClosed>, clocks: Rc<OpenClocks>) {
        let upstream = Upstream::watch(builder, &builder.name());
        builder.on_init(move |cx| {
            // The arrival time of the last record does not survive a restart, so the idle period starts again.
            clocks.finals.last_record_ms.set(cx.now_ms());
            let interval_ms = (self.lag_ms / 4).clamp(100, 10_000);
            operator::track_input_progress(cx, interval_ms.min(1_000));
            cx.schedule(PunctuationType::WallClockTime, interval_ms, move |cx, _, _| {
                self.close(cx, &*node, &clocks, &upstream)
            });
            Ok(())
        });
    }

    /// Advances the operator's time and emits the windows that this closes. Both are committed together: the time is in the
    /// offset metadata, which every commit epoch with a punctuation writes.
    fn close(
        self,
        cx: &mut TaskContext,
        node: &dyn EmitsClosed,
        clocks: &OpenClocks,
        upstream: &Upstream,
    ) -> ProcessResult {
        let Some(drained_ms) = operator::input_drained_at_ms(cx) else {
            return Ok(());
        };
        // Before the first record there is nothing to close, and no time to be late for.
        let observed = operator::observed(cx, clocks.observed);
        let is_busy = self.when_idle && drained_ms.saturating_sub(self.lag_ms) < clocks.finals.last_record_ms.get();
        let wall_ms = drained_ms.saturating_sub(clock_lead_ms(cx));
        let time_ms = self.stream_time_ms(cx, wall_ms, upstream, node.late_before_ms(observed));
        if observed < 0 || time_ms <= observed || is_busy {
            return Ok(());
        }
        operator::advance_clock(cx, clocks.observed, time_ms);
        clocks.emit_closed(cx, node, Headers::empty())
    }

    /// Returns the stream time for a wall-clock time. It makes no record late that the operators upstream hold, or still accept.
    fn stream_time_ms(self, cx: &TaskContext, wall_ms: i64, upstream: &Upstream, late_before_ms: i64) -> i64 {
        let complete_ms = upstream.complete_ms(cx, wall_ms, self.lag_ms, late_before_ms);
        wall_ms
            .saturating_sub(self.lag_ms)
            .min(complete_ms.saturating_add(self.grace_ms))
    }
}
