//! `suppress`: buffers a table's updates. Java counterpart: `KTableSuppressProcessorSupplier`.

use std::rc::{Rc, Weak};
use std::sync::Arc;

use streams_core::codec::MetadataKey;
use streams_core::metrics::meters::NodeMeter;
use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, NodeBuilder, OperatorTime, TaskContext, operator,
};
use streams_core::processor::{EventTimer, Loss, RowBytes, forward_released, lose};
use streams_core::serde::SharedSerde;
use streams_core::stores::{Released, StoredBytes, SuppressBuffer, Suppressor, first_suppressed_key};
use streams_core::topology::timing::ClosingRule;
use streams_core::{Change, ProcessResult, Record, Window};

use super::view::{TableView, View};
use super::{KTable, RequestOld};
use crate::config::{Suppressed, Until, WhenFull};
use crate::graph::{Graph, Lookups, Processor, Suppression, Timing};
use crate::grouped::SuppressLink;
use crate::names::NameKind;
use crate::stores::suppress_buffer;
use crate::windows::finals::{Finals, WindowClock};
use crate::windows::silent_inputs::awaits_inputs;
use crate::windows::{Closing, millis};

impl<K: 'static, V: 'static> KTable<K, V> {
    /// Buffers updates until their window closes, to emit one final result per window, or for a time limit, to emit
    /// only a key's latest update.
    ///
    /// A key's latest update replaces the buffered one, keeps its position, and is emitted with its own event time and
    /// headers. In arrival order, updates are released only while another update of the table is processed.
    /// Stream time here is the highest event time of the table's updates and survives restarts. A downstream lookup,
    /// such as a join, sees the last emitted row. A window of a join or cogroup is
    /// emitted once all inputs have closed it.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, i64>("usage")
    ///         .group_by_key()
    ///         .windowed_by(TimeWindows::of(10 * MILLISECOND).grace(5 * MILLISECOND))
    ///         .count("by-window")
    ///         .suppress(Suppressed::until_window_closes())
    ///         .to_stream()
    ///         .to("final")
    /// })
    /// .pipe("usage", [("a", 1, at(0)), ("a", 1, at(5)), ("a", 1, at(2)), ("b", 1, at(14)), ("b", 1, at(15))])
    /// .gives("final", [(window("a", 0), 3, at(5))]);
    /// ```
    ///
    /// Unlike in Java, sliding windows and sessions, whose end is inclusive, close one millisecond later. Also, the old
    /// value that a downstream `group_by` receives is the previously emitted one.
    ///
    /// Java counterpart: `KTable.suppress`.
    #[must_use]
    pub fn suppress(&self, suppressed: Suppressed<K>) -> KTable<K, V> {
        let mut parts = Parts {
            inputs: Vec::new(),
            key: Arc::clone(&self.key),
            hold: Hold::of(&suppressed, self.closing),
            max_records: suppressed.max_records,
            max_bytes: suppressed.max_bytes,
            full: suppressed.full.unwrap_or(match suppressed.until {
                Until::WindowCloses(_) => WhenFull::ShutDown,
                Until::TimeLimit(_) => WhenFull::EmitEarly,
            }),
        };
        let (node, store) = self.builder.with(|graph| {
            (self.request_old)(graph, true);
            self.check(graph, &suppressed);
            let (name, store) = match &suppressed.name {
                Some(name) => (name.clone(), format!("{name}-store")),
                None => {
                    let name = graph.names.node(NameKind::Suppress, None);
                    (name, graph.names.store(NameKind::Suppress.prefix(), None))
                }
            };
            let store: Arc<str> = store.into();
            let clock: Arc<str> = MetadataKey::Clock.with(&store).into();
            let definition = suppress_buffer(&store, &self.key, &self.value, suppressed.logging.clone());
            let (delay_ms, step_ms) = match parts.hold {
                Hold::Window(_, closing) => (
                    closing.delay_ms(graph.window_span_ms(self.node)),
                    graph.window_step_ms(self.node),
                ),
                Hold::Limit(limit_ms) => (limit_ms, 1),
            };
            if matches!(parts.hold, Hold::Window(..)) {
                parts.inputs = graph.window_clocks(self.node);
            }
            let factory = parts.factory(Arc::clone(&store), Arc::clone(&clock), Arc::clone(&self.value));
            let timing = Timing {
                closing: ClosingRule::Never,
                ..Timing::buffering(clock, delay_ms, step_ms, Lookups::None)
            };
            let node = graph.add(name, &[self.node], Processor::with_store(factory, definition, timing));
            if let Some(added) = graph.node_mut(node) {
                added.flags.is_suppress = true;
                added.flags.suppression = match suppressed.until {
                    Until::WindowCloses(_) => Some(Suppression::WindowClose),
                    // With `max_bytes`, the size of each update decides what is emitted early.
                    Until::TimeLimit(_) => (suppressed.max_bytes == usize::MAX).then_some(Suppression::TimeLimit),
                };
            }
            (node, store)
        });
        let request_old: RequestOld = Arc::new(|_, _| true);
        KTable {
            node,
            view: self.view_past(store),
            request_old,
            ..self.clone()
        }
    }

    fn check(&self, graph: &mut Graph, suppressed: &Suppressed<K>) {
        if graph.is_versioned(&self.view.stored_by) {
            graph.found("cannot suppress a versioned table; call `suppress` before materializing it as versioned");
        }
        if !matches!(suppressed.until, Until::WindowCloses(_)) {
            return;
        }
        if self.closing.is_none() {
            graph.found("`until_window_closes` requires the result table of a windowed aggregation");
        }
        if suppressed.full == Some(WhenFull::EmitEarly) {
            graph.found("final results cannot be emitted early; bound the buffer with `shut_down_when_full`");
        }
    }

    /// Returns a view of this table that shows the last emitted row for each buffered key.
    fn view_past(&self, store: Arc<str>) -> View<K, V> {
        let parent = self.view.clone();
        let (stored_by, mut stores) = (parent.stored_by.clone(), parent.stores.clone());
        stores.push(Arc::clone(&store));
        let open = move |builder: &mut NodeBuilder<'_>| {
            let view: Rc<dyn TableView<K, V>> = Rc::new(EmittedRows {
                parent: (parent.open)(builder)?,
                buffer: builder.store::<SuppressBuffer<K, V>>(&store)?,
            });
            Ok(view)
        };
        View {
            stored_by,
            stores,
            lookups: self.view.lookups,
            is_latest: self.view.is_latest,
            open: Arc::new(open),
        }
    }
}

/// How long updates are buffered.
enum Hold<K> {
    /// Until the window in the key closes. Tombstones are not emitted.
    Window(fn(&K) -> Window, Closing),
    /// For this many milliseconds.
    Limit(i64),
}

impl<K> Clone for Hold<K> {
    fn clone(&self) -> Self {
        match self {
            Hold::Window(end, closing) => Hold::Window(*end, *closing),
            Hold::Limit(limit_ms) => Hold::Limit(*limit_ms),
        }
    }
}

impl<K> Hold<K> {
    fn of(suppressed: &Suppressed<K>, closing: Option<Closing>) -> Self {
        match suppressed.until {
            Until::WindowCloses(end) => Hold::Window(
                end,
                // Without windows the build fails.
                closing.unwrap_or(Closing {
                    lag_ms: 0,
                    end_is_inside: false,
                    calendar: None,
                }),
            ),
            Until::TimeLimit(limit) => Hold::Limit(millis(limit)),
        }
    }

    fn time_ms(&self, key: &K, timestamp_ms: i64) -> i64 {
        match self {
            Hold::Window(window_of, _) => window_of(key).end_ms,
            Hold::Limit(_) => timestamp_ms,
        }
    }

    /// The updates that are buffered at or before the returned time are due at a stream time.
    fn last_due_ms(&self, stream_time_ms: i64) -> i64 {
        match self {
            Hold::Window(_, closing) => closing.last_closed_end_ms(stream_time_ms),
            Hold::Limit(limit_ms) => stream_time_ms.saturating_sub(*limit_ms),
        }
    }
}

struct Parts<K> {
    /// The clocks of the operators whose windows it buffers.
    inputs: Vec<Arc<str>>,
    key: SharedSerde<K>,
    hold: Hold<K>,
    max_records: usize,
    max_bytes: usize,
    full: WhenFull,
}

impl<K: 'static> Parts<K> {
    fn factory<V: 'static>(
        self,
        store: Arc<str>,
        clock: Arc<str>,
        value: SharedSerde<V>,
    ) -> Arc<dyn streams_core::processor::NodeFactory> {
        Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let buffer = builder.store::<SuppressBuffer<K, V>>(&store)?;
            let finals = builder.shared::<Finals>(&clock);
            if let Hold::Window(window_of, closing) = self.hold {
                let time = operator::operator_time(builder.context(), &clock);
                finals.clock.get_or_init(|| WindowClock { time, closing });
                // Until the buffer is loaded, any window can be overdue.
                finals.set_overdue(Some(0));
                if finals.has_joins() {
                    finals.set_window_end(move |key| window_of(key).end_ms);
                }
            }
            let emitted = finals.has_joins().then(|| MetadataKey::Closed.with(&store));
            let name = builder.name();
            let mut inputs = Vec::new();
            if awaits_inputs(builder.context()) {
                inputs.extend(self.inputs.iter().map(|clock| builder.shared::<Finals>(clock)));
            }
            let node = Suppress {
                inputs,
                link: builder.shared(&name),
                finals,
                emitted: emitted.map(|key| operator::operator_time(builder.context(), &key)),
                name,
                meter: builder.meter(),
                children: builder.children::<K, Change<V>>()?,
                buffer,
                store: Arc::clone(&store),
                key: Arc::clone(&self.key),
                value: Arc::clone(&value),
                clock: operator::operator_time(builder.context(), &clock),
                hold: self.hold.clone(),
                max_records: self.max_records,
                max_bytes: self.max_bytes,
                full: self.full,
            };
            let node = Rc::new(node);
            let loaded = Rc::clone(&node);
            builder.on_init(move |cx| loaded.load(cx));
            node.link.set_suppressor(&node);
            let timer = Rc::downgrade(&node) as Weak<dyn EventTimer>;
            for input in &node.inputs {
                input.add_suppressor(Weak::clone(&timer));
            }
            node.finals.timer.get_or_init(|| timer);
            operator::follow_watermark(builder.context(), &node.name, node.clock, Some(node.clone()));
            Ok(AnyNode::new::<K, Change<V>>(node))
        })
    }
}

struct Suppress<K, V> {
    name: Arc<str>,
    link: Rc<SuppressLink<K>>,
    finals: Rc<Finals>,
    /// The operators that must complete a window first. It is empty if the clock alone decides.
    inputs: Vec<Rc<Finals>>,
    /// For a join downstream: one more than the last window end that has been emitted.
    emitted: Option<OperatorTime>,
    meter: Rc<NodeMeter>,
    children: Children<K, Change<V>>,
    buffer: Rc<SuppressBuffer<K, V>>,
    store: Arc<str>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    clock: OperatorTime,
    hold: Hold<K>,
    max_records: usize,
    max_bytes: usize,
    full: WhenFull,
}

impl<K: 'static, V: 'static> Downstream<K, Change<V>> for Suppress<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Change<V>>) -> ProcessResult {
        if self.key.is_null(record.key) {
            return lose(cx, Loss::new(&self.name, DropReason::NullKey));
        }
        // A store that defers its updates calls `observe` and `release` itself, at each update.
        let is_deferred = self.link.rows().is_some();
        if !is_deferred {
            self.observe(cx, record.timestamp_ms);
        }
        // In log-time order, a time limit counts from when the update was written.
        let observed_ms = operator::observed(cx, self.clock);
        let since_ms = cx.log_time_ms().map_or(record.timestamp_ms, |_| observed_ms);
        let time = self.hold.time_ms(record.key, since_ms);
        self.buffer.put(cx, time, record)?;
        match self.hold {
            _ if !is_deferred => self.release(cx),
            Hold::Window(..) => self.check_room(cx),
            Hold::Limit(_) => Ok(()),
        }
    }
}

impl<K: 'static, V: 'static> Suppressor for Suppress<K, V> {
    fn observe(&self, cx: &mut TaskContext, timestamp_ms: i64) {
        if self.inputs.is_empty() {
            operator::observe(cx, self.clock, timestamp_ms);
        }
    }

    fn release(&self, cx: &mut TaskContext) -> ProcessResult {
        self.fire(cx)?;
        self.check_room(cx)?;
        while self.is_over_full() {
            self.emit_first(cx)?;
        }
        Ok(())
    }
}

impl<K: 'static, V: 'static> EventTimer for Suppress<K, V> {
    fn due_ms(&self, _: &mut TaskContext) -> ProcessResult<Option<i64>> {
        let deferred_ms = self.link.rows().and_then(|rows| rows.first_end_ms());
        let first_ms = match (self.buffer.first_time_ms(), deferred_ms) {
            (Some(one), Some(other)) => Some(one.min(other)),
            (one, other) => one.or(other),
        };
        Ok(self.finals.first_end_ms(first_ms).map(|time_ms| match self.hold {
            Hold::Window(_, closing) => closing.due_ms(time_ms),
            Hold::Limit(limit_ms) => time_ms.saturating_add(limit_ms),
        }))
    }

    fn fire(&self, cx: &mut TaskContext) -> ProcessResult {
        while self.fire_some(cx)? {}
        Ok(())
    }

    fn fire_some(&self, cx: &mut TaskContext) -> ProcessResult<bool> {
        const KEYS_PER_STEP: usize = 16;
        let last_ms = self.last_due_ms(cx);
        if let (Hold::Window(..), Some(rows)) = (&self.hold, self.link.rows()) {
            rows.forward_until(cx, last_ms)?;
        }
        let is_due = || self.buffer.first_time_ms().is_some_and(|time_ms| time_ms <= last_ms);
        for _ in 0..KEYS_PER_STEP {
            if !is_due() {
                break;
            }
            self.emit_first(cx)?;
        }
        if is_due() {
            return Ok(true);
        }
        if let Some(emitted) = self.emitted {
            operator::advance_clock(cx, emitted, last_ms.saturating_add(1));
        }
        self.finals.advance(cx, last_ms)?;
        if let Some(time_ms) = self.inputs.iter().map(|input| input.time_ms(cx)).min() {
            operator::advance_clock(cx, self.clock, time_ms);
            // An input's clock can be ahead of its results, so the stores must not go by this clock alone.
            self.finals.set_overdue(Some(last_ms.max(0)));
        }
        Ok(false)
    }
}

impl<K: 'static, V: 'static> Suppress<K, V> {
    /// The updates that are buffered at or before this time are due.
    fn last_due_ms(&self, cx: &TaskContext) -> i64 {
        let complete_ms = self.inputs.iter().map(|input| input.complete_end_ms(cx)).min();
        complete_ms.unwrap_or_else(|| self.hold.last_due_ms(operator::observed(cx, self.clock)))
    }

    fn load(&self, cx: &mut TaskContext) -> ProcessResult {
        self.buffer.load(cx)?;
        let is_overdue = |time_ms: &i64| *time_ms <= self.hold.last_due_ms(operator::observed(cx, self.clock));
        if self.inputs.is_empty() {
            self.finals.set_overdue(self.buffer.first_time_ms().filter(is_overdue));
        }
        if let (Hold::Window(_, closing), Some(emitted)) = (&self.hold, self.emitted) {
            let mut open_from_ms = operator::observed(cx, emitted);
            // The entry is missing before the first commit, and in the state of earlier releases.
            if open_from_ms < 0 {
                let closed_ms = closing.last_closed_end_ms(operator::observed(cx, self.clock));
                open_from_ms = closed_ms
                    .saturating_add(1)
                    .min(self.buffer.first_time_ms().unwrap_or(i64::MAX));
            }
            // The next start must not infer the entry again: the clock can pass a window that the join has yet to emit.
            operator::advance_clock(cx, emitted, open_from_ms.max(0));
            self.finals.resume(open_from_ms.max(0) - 1);
        }
        Ok(())
    }

    fn is_over_full(&self) -> bool {
        self.buffer.len() > self.max_records || self.buffer.bytes() > self.max_bytes
    }

    /// Fails if the buffer exceeds its limit and must not emit early.
    fn check_room(&self, cx: &mut TaskContext) -> ProcessResult {
        if self.full == WhenFull::EmitEarly || !self.is_over_full() {
            return Ok(());
        }
        let error = format!(
            "the suppression buffer is full ({} keys, {} bytes); raise its limit, or allow it to emit early",
            self.buffer.len(),
            self.buffer.bytes()
        );
        Err(operator::failed_for_good(cx, &self.name, &error))
    }

    fn emit_first(&self, cx: &mut TaskContext) -> ProcessResult {
        if matches!(self.hold, Hold::Limit(_))
            && let Some(rows) = self.link.rows()
            && let Some(key) = first_suppressed_key(&self.buffer, cx)?
        {
            rows.forward_key(cx, &key)?;
        }
        let Some(Released { key, change, context }) = self.buffer.release_first(cx)? else {
            return Ok(());
        };
        // The window has emitted no result, so there is nothing to delete.
        if change.new.is_none() && matches!(self.hold, Hold::Window(..)) {
            return Ok(());
        }
        let (time, headers) = (context.timestamp_ms, context.headers.clone());
        self.meter.let_go();
        let record = Record::new(&key, &change, time).with_headers(&headers);
        let forward = |cx: &mut TaskContext| operator::at_place(cx, context, |cx| self.children.forward(cx, record));
        forward_released(cx, &self.store, forward, |cx| {
            self.row_bytes(cx, &key, change.new.as_ref())
        })?;
        self.finals.note(cx, &key, self.hold.time_ms(&key, time))
    }

    fn row_bytes(&self, cx: &TaskContext, key: &K, value: Option<&V>) -> Option<RowBytes> {
        let topic = operator::topics(cx).internal(&format!("{}-changelog", self.store));
        let mut row = RowBytes::of(&topic, &*self.key, key, &*self.value, value)?;
        if let Hold::Window(window_of, _) = self.hold {
            row.window = Some(window_of(key));
        }
        Some(row)
    }
}

/// A view of the rows as last emitted.
struct EmittedRows<K, V> {
    parent: Rc<dyn TableView<K, V>>,
    buffer: Rc<SuppressBuffer<K, V>>,
}

impl<K: 'static, V: 'static> TableView<K, V> for EmittedRows<K, V> {
    fn read(&self, cx: &mut TaskContext, key: &K, read: &mut dyn FnMut(Option<(&V, i64)>)) -> ProcessResult {
        /// As in Java, the emitted row's timestamp is not stored.
        const UNKNOWN_MS: i64 = -1;
        match self.buffer.prior(cx, key)? {
            Some(prior) => {
                read(prior.as_ref().map(|value| (value, UNKNOWN_MS)));
                Ok(())
            }
            None => self.parent.read(cx, key, read),
        }
    }

    fn is_pending(&self, cx: &TaskContext, key: &K) -> ProcessResult<bool> {
        Ok(self.parent.is_pending(cx, key)? && self.buffer.prior(cx, key)?.is_none())
    }

    fn stored_bytes(&self, cx: &mut TaskContext, key: &K) -> ProcessResult<StoredBytes> {
        match self.buffer.prior(cx, key)? {
            Some(_) => Ok(StoredBytes::Absent),
            None => self.parent.stored_bytes(cx, key),
        }
    }
}
