//! The node that keeps revised windows and emits their revisions. It runs on its aggregation's clock and timer. A cogroup has
//! those for each input.

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::{Rc, Weak};
use std::sync::Arc;

use streams_core::codec::MetadataKey;
use streams_core::processor::{
    AnyNode, Children, Downstream, EventTimer, NodeBuilder, NodeFactory, OperatorTime, TaskContext, forward_released,
    keep_revisable, operator,
};
use streams_core::stores::{PendingWindows, ValueAndTimestamp, WindowLayout, WindowStore, cache_values, row_bytes};
use streams_core::{Change, ProcessResult, Record, Windowed};

use super::Revision;
use super::row::{Row, Waiting};
use crate::grouped::emission::OpenClocks;
use crate::grouped::window_node::KeepFrom;
use crate::windows::Closing;

/// The node as its aggregation sees it. `closed` is the aggregation's store. The timer emits the revisions that are due.
pub(super) trait Revise<K: 'static, A>: EventTimer {
    /// Returns the rule for when a window can no longer be revised.
    fn expiry(&self) -> Closing;

    /// Adds the clock of the aggregation, or of one input of a cogroup.
    fn add_input(&self, input: Input);

    /// Returns whether any input can still add to the aggregation's own row of a window.
    fn is_open(&self, cx: &TaskContext, end_ms: i64) -> bool;

    /// Returns a copy of a closed window's result, with the late records so far.
    fn current(
        &self,
        cx: &mut TaskContext,
        closed: &WindowStore<K, A>,
        key: &Windowed<K>,
    ) -> ProcessResult<Option<ValueAndTimestamp<A>>>;

    /// Replaces that result, and schedules the window's revision.
    fn replace(
        &self,
        cx: &mut TaskContext,
        closed: &WindowStore<K, A>,
        record: Record<'_, Windowed<K>, ()>,
        value: Option<A>,
    ) -> ProcessResult;
}

/// The clock of a node that adds records to the windows.
pub(super) struct Input {
    clock: OperatorTime,
    /// The windows that end earlier were closed before the task started.
    open_from_ms: i64,
}

/// Returns the earliest start of a window that can still get a revision. The nodes share it under the name of the store.
type NeededFrom = OnceCell<KeepFrom>;

/// Returns the rule for the other stores that the revisions in `store` need.
pub(in crate::grouped) fn needed_for_revisions(builder: &mut NodeBuilder<'_>, store: &str) -> KeepFrom {
    let needed = builder.shared::<NeededFrom>(store);
    // Until the waiting revisions are loaded, any row can be needed.
    Box::new(move |cx| needed.get().map_or(Some(0), |from_ms| from_ms(cx)))
}

/// Passes the node to its aggregation, which is built later. They share it under the name of the aggregation's store.
type Link<K, A> = OnceCell<Rc<dyn Revise<K, A>>>;

/// Determines which closed windows can be revised.
#[derive(Clone, Copy)]
pub(in crate::grouped) struct Revisable {
    expiry: Closing,
    /// Earlier deploys may have deleted the rows of the windows that end before this time.
    from_ms: i64,
}

impl Revisable {
    /// Returns the earliest end of a window that accepts records at a stream time.
    pub(in crate::grouped) fn first_end_ms(self, stream_time_ms: i64) -> i64 {
        let expired_ms = self.expiry.last_closed_end_ms(stream_time_ms);
        expired_ms.saturating_add(1).max(self.from_ms)
    }
}

/// The revisions of an aggregation in one task.
pub(in crate::grouped) struct Revisions<K: 'static, A> {
    pub(super) node: Rc<dyn Revise<K, A>>,
    pub(in crate::grouped) windows: Revisable,
}

impl<K: 'static, A: 'static> Revisions<K, A> {
    /// Returns the revisions of the aggregation with this store, if they are read.
    pub(in crate::grouped) fn open(builder: &mut NodeBuilder<'_>, store: &str, clocks: &OpenClocks) -> Option<Self> {
        let node = Rc::clone(builder.shared::<Link<K, A>>(store).get()?);
        let (cx, expiry) = (builder.context(), node.expiry());
        let open_from_ms = match clocks.open_from_ms {
            // Releases before 0.1.5 did not commit which windows they had closed.
            ..=0 => clocks.last_closed_end_ms(operator::observed(cx, clocks.observed)) + 1,
            open_from_ms => open_from_ms,
        };
        let from_ms = keep_revisable(cx, clocks.observed, open_from_ms, move |time_ms| {
            expiry.last_closed_end_ms(time_ms).saturating_add(1)
        });
        node.add_input(Input {
            clock: clocks.observed,
            open_from_ms: clocks.open_from_ms,
        });
        let windows = Revisable { expiry, from_ms };
        Some(Revisions { node, windows })
    }

    pub(in crate::grouped) fn timer(&self) -> Weak<dyn EventTimer> {
        let node: Weak<dyn Revise<K, A>> = Rc::downgrade(&self.node);
        node
    }
}

/// The parameters of the node.
pub(super) struct Settings {
    /// The aggregation's store.
    pub(super) aggregation: Arc<str>,
    pub(super) store: Arc<str>,
    pub(super) closing: Closing,
    pub(super) expiry: Closing,
    /// The length of the longest window.
    pub(super) span_ms: i64,
    /// Revisions are due at the multiples of this.
    pub(super) step_ms: i64,
}

impl Settings {
    pub(super) fn factory<K: Clone + 'static, A: Clone + 'static>(self) -> Arc<dyn NodeFactory> {
        Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let store = builder.store::<WindowStore<K, Row<A>>>(&self.store)?;
            // No flush forwards anything, so the cache changes no result in any order.
            cache_values(&store);
            let children = builder.children()?;
            let cx = builder.context();
            let node = Rc::new(Reviser {
                children,
                changelog: operator::topics(cx)
                    .internal(&format!("{}-changelog", self.store))
                    .into(),
                inputs: RefCell::default(),
                closing: self.closing,
                expiry: self.expiry,
                step_ms: self.step_ms,
                waiting: PendingWindows::new(Rc::clone(&store)),
                due_ms: Cell::new(None),
                due_entry: operator::operator_time(cx, &due_key(&self.store)),
                store,
            });
            // If nothing reads the revisions, late records stay dropped records.
            if node.children.are_read() {
                let link = builder.shared::<Link<K, A>>(&self.aggregation);
                link.get_or_init(|| Rc::clone(&node) as Rc<dyn Revise<K, A>>);
                let (node, span_ms) = (Rc::clone(&node), self.span_ms);
                let needed = builder.shared::<NeededFrom>(&self.store);
                node.store.keep_from(needed_for_revisions(builder, &self.store));
                builder.on_init(move |cx| {
                    node.load(cx)?;
                    // Not earlier: a restore would leave out the expired windows, and with them their waiting revisions.
                    needed.get_or_init(|| node.needed_from(span_ms));
                    Ok(())
                });
            }
            Ok(AnyNode::new::<Windowed<K>, Change<A>>(node))
        })
    }
}

struct Reviser<K: 'static, A> {
    children: Children<Windowed<K>, Revision<A>>,
    store: Rc<WindowStore<K, Row<A>>>,
    /// The topic in the ids of revisions.
    changelog: Arc<str>,
    inputs: RefCell<Vec<Input>>,
    closing: Closing,
    expiry: Closing,
    step_ms: i64,
    /// The windows whose revisions have not been emitted. They are all due at `due_ms`.
    waiting: PendingWindows<WindowLayout<K>, Row<A>>,
    due_ms: Cell<Option<i64>>,
    /// Commits `i64::MAX` minus `due_ms`, or 0 if nothing waits. Merging by the maximum then keeps the earliest time.
    due_entry: OperatorTime,
}

/// Returns the key of the offset metadata's entry for the time at which the revisions in `store` are due.
pub(super) fn due_key(store: &str) -> String {
    MetadataKey::Held.with(&MetadataKey::Clock.with(store))
}

impl<K: Clone + 'static, A: Clone + 'static> Reviser<K, A> {
    /// Returns the highest time of any input, by which revisions are due.
    fn time_ms(&self, cx: &TaskContext) -> i64 {
        let inputs = self.inputs.borrow();
        let times = inputs.iter().map(|input| operator::observed(cx, input.clock));
        times.max().unwrap_or(-1)
    }

    /// Keeps each row while any input can revise its window, and until its last revision is emitted.
    fn needed_from(self: &Rc<Self>, span_ms: i64) -> KeepFrom {
        let node = Rc::downgrade(self);
        Box::new(move |cx| {
            let node = node.upgrade()?;
            let mut end_ms = node.waiting.first_end_ms().unwrap_or(i64::MAX);
            for input in node.inputs.borrow().iter() {
                end_ms = end_ms.min(node.expiry.last_closed_end_ms(operator::observed(cx, input.clock)));
            }
            Some(end_ms.saturating_sub(span_ms))
        })
    }

    fn load(&self, cx: &mut TaskContext) -> ProcessResult {
        let stored = PendingWindows::new(Rc::clone(&self.store));
        stored.load(cx, 0)?;
        // A copy of the store that has missed a purged part of the changelog can still have revisions that were emitted.
        let emitted_ms = match operator::observed(cx, self.due_entry) {
            ..0 => -1,
            entry => self.time_ms(cx).min(i64::MAX - entry - 1),
        };
        while let Some((key, row)) = stored.take_first(cx, i64::MAX)? {
            if let Some(Waiting { due_ms, .. }) = row.value.waiting
                && due_ms > emitted_ms
            {
                // Rows from several tasks can differ after resharding.
                self.set_due(cx, Some(due_ms.min(self.due_ms.get().unwrap_or(due_ms))));
                self.waiting.note(cx, &key, true)?;
            }
        }
        Ok(())
    }

    fn set_due(&self, cx: &mut TaskContext, due_ms: Option<i64>) {
        self.due_ms.set(due_ms);
        operator::clear_clock(cx, self.due_entry);
        operator::advance_clock(cx, self.due_entry, i64::MAX - due_ms.unwrap_or(i64::MAX).max(0));
    }

    fn next_due_ms(&self, cx: &TaskContext) -> i64 {
        let time_ms = self.time_ms(cx).max(0);
        (time_ms - time_ms % self.step_ms).saturating_add(self.step_ms)
    }

    fn emit(&self, cx: &mut TaskContext, key: &Windowed<K>, stored: ValueAndTimestamp<Row<A>>) -> ProcessResult {
        let row = &stored.value;
        let Some(waiting) = &row.waiting else { return Ok(()) };
        let revision = Revision {
            old: waiting.emitted.clone(),
            new: row.current.clone(),
        };
        let record = Record::new(key, &revision, stored.timestamp_ms);
        let settled = Row {
            current: row.current.clone(),
            waiting: None,
        };
        self.store.put(cx, key, Some(settled), record)?;
        if revision.old.is_none() && revision.new.is_none() {
            return Ok(());
        }
        // A window has at most one revision for each due time.
        let identity = || {
            let window = row_bytes(&self.store, key, None)?.key?;
            Some([&window[..], &waiting.due_ms.to_be_bytes()].concat())
        };
        let forward = |cx: &mut TaskContext| {
            operator::for_released(cx, &self.changelog, identity, |cx| self.children.forward(cx, record))
        };
        let bytes = |_: &mut TaskContext| row_bytes(&self.store, key, Some(row));
        forward_released(cx, self.store.name(), forward, bytes)
    }
}

impl<K: Clone + 'static, A: Clone + 'static> Revise<K, A> for Reviser<K, A> {
    fn expiry(&self) -> Closing {
        self.expiry
    }

    fn add_input(&self, input: Input) {
        self.inputs.borrow_mut().push(input);
    }

    fn is_open(&self, cx: &TaskContext, end_ms: i64) -> bool {
        self.inputs.borrow().iter().any(|input| {
            end_ms >= input.open_from_ms && !self.closing.is_closed(end_ms, operator::observed(cx, input.clock))
        })
    }

    fn current(
        &self,
        cx: &mut TaskContext,
        closed: &WindowStore<K, A>,
        key: &Windowed<K>,
    ) -> ProcessResult<Option<ValueAndTimestamp<A>>> {
        match self
            .store
            .read(cx, key, |row| row.map(|(row, _)| row.current.clone()))?
        {
            Some(revised) => Ok(revised),
            None => closed.get(cx, key),
        }
    }

    fn replace(
        &self,
        cx: &mut TaskContext,
        closed: &WindowStore<K, A>,
        record: Record<'_, Windowed<K>, ()>,
        value: Option<A>,
    ) -> ProcessResult {
        let due_ms = self.due_ms.get().unwrap_or_else(|| self.next_due_ms(cx));
        let (timestamp_ms, mut was_waiting) = (record.timestamp_ms, false);
        self.store.update(cx, record.key, record, |cx, before| {
            let emitted = match before.map(|before| before.value) {
                Some(Row {
                    waiting: Some(waiting), ..
                }) => {
                    was_waiting = true;
                    waiting.emitted
                }
                Some(Row { current, .. }) => current,
                None => closed.get(cx, record.key)?,
            };
            let value = Row {
                current: value.map(|value| ValueAndTimestamp { value, timestamp_ms }),
                waiting: Some(Waiting { due_ms, emitted }),
            };
            Ok(Some(Some(ValueAndTimestamp { value, timestamp_ms })))
        })?;
        if !was_waiting {
            self.set_due(cx, Some(due_ms));
            self.waiting.note(cx, record.key, true)?;
        }
        Ok(())
    }
}

impl<K: Clone + 'static, A: Clone + 'static> EventTimer for Reviser<K, A> {
    fn due_ms(&self, _: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok(self.due_ms.get())
    }

    fn fire(&self, cx: &mut TaskContext) -> ProcessResult {
        let time_ms = self.time_ms(cx);
        if self.due_ms.get().is_none_or(|due_ms| due_ms > time_ms) {
            return Ok(());
        }
        self.set_due(cx, None);
        while let Some((key, row)) = self.waiting.take_first(cx, i64::MAX)? {
            self.emit(cx, &key, row)?;
        }
        Ok(())
    }
}

/// The node is a child of its aggregation, whose results it does not need.
impl<K: 'static, A> Downstream<Windowed<K>, Change<A>> for Reviser<K, A> {
    fn process(&self, _: &mut TaskContext, _: Record<'_, Windowed<K>, Change<A>>) -> ProcessResult {
        Ok(())
    }
}
