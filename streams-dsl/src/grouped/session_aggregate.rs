//! The node of an aggregation in sessions. Java counterpart: `KStreamSessionWindowAggregate`.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    Children, Downstream, NodeBuilder, NodeFactory, ReadAhead, TaskContext, Upcoming, operator,
};
use streams_core::stores::{FlushListener, PendingWindows, SessionLayout, Update, take_only_session};
use streams_core::{Change, Headers, ProcessResult, Record, Window, Windowed};

use super::adder::{Adder, NextRow};
use super::emission::EmitsClosed;
use super::store::Seed;
use super::window_node::{Parts, WindowNode};
use crate::windows::SessionWindows;

/// The functions that add a value to an aggregate and merge two aggregates.
pub(super) struct Functions<F, M> {
    pub(super) add: F,
    pub(super) merge: M,
}

pub(super) fn factory<K: Clone + 'static, V: 'static, A: 'static, F, M>(
    windows: SessionWindows,
    seed: Seed,
    parts: Parts<K, V, Functions<F, M>>,
) -> Arc<dyn NodeFactory>
where
    F: Adder<K, V, A>,
    M: Fn(&K, Option<A>, A) -> NextRow<A> + Send + Sync + 'static,
{
    let parts = Arc::new(parts);
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let node = WindowNode::open(builder, &seed, &parts, windows.closing(), 0, ForwardSessions)?;
        let pending = node.track_pending(builder);
        Ok(node.finish(
            builder,
            crate::windows::latest_before_overflow(windows.gap_ms()),
            |node| SessionAggregate::<K, V, A, F, M> { node, windows, pending },
        ))
    })
}

/// Forwards the changes of a flushed store, timestamped with their session's end.
struct ForwardSessions<K, A>(Rc<Children<Windowed<K>, Change<A>>>);

impl<K, A> FlushListener<Windowed<K>, A> for ForwardSessions<K, A> {
    fn flushed(&self, cx: &mut TaskContext, record: Record<'_, Windowed<K>, Change<A>>) -> ProcessResult {
        self.0.forward(cx, record.with_timestamp(record.key.window.end_ms))
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, Windowed<K>, Change<A>>) {
        self.0.read_ahead(rows, record);
    }
}

struct SessionAggregate<K: 'static, V, A, F, M> {
    node: WindowNode<K, V, A, Functions<F, M>, SessionLayout<K>>,
    windows: SessionWindows,
    pending: Rc<PendingWindows<SessionLayout<K>, A>>,
}

impl<K: Clone + 'static, V: 'static, A: 'static, F, M> Downstream<K, V> for SessionAggregate<K, V, A, F, M>
where
    F: Adder<K, V, A>,
    M: Fn(&K, Option<A>, A) -> NextRow<A>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        if self.node.drops_null(cx, record)? {
            return Ok(());
        }
        let observed = self.node.clocks.observe(cx, record.timestamp_ms);
        let (time, gap) = (record.timestamp_ms, self.windows.gap_ms());
        // A closed session is final: it accepts no more records, even within its gap.
        let first_open_end = self.node.clocks.last_closed_end_ms(observed).saturating_add(1);
        let from_end = time.saturating_sub(gap).max(first_open_end);
        let to_start = time.saturating_add(gap);
        // Updates that bypass the cache have no headers, and a deferred one must equal them.
        let update = if self.node.is_deferring {
            record.with_headers(Headers::empty())
        } else {
            record
        };
        let (found, stored) = match take_only_session(&self.node.store, cx, update, from_end, to_start)? {
            Some((window, aggregate)) => {
                if self.node.clocks.emits_on_close() {
                    self.pending
                        .note(cx, &Windowed::new(record.key.clone(), window), false)?;
                }
                (vec![(window, aggregate)], Vec::new())
            }
            None => {
                let found = self.node.store.find(cx, record.key, from_end, to_start)?;
                let stored = Vec::from_iter(found.iter().map(|(window, _)| *window));
                (found, stored)
            }
        };
        let session = found
            .iter()
            .fold(Window::new(time, time), |session, (window, _)| Window {
                start_ms: session.start_ms.min(window.start_ms),
                end_ms: session.end_ms.max(window.end_ms),
            });
        if self.node.clocks.is_closed(session.end_ms, observed) {
            self.node.miss(cx, &[session], record)?;
        } else {
            self.merge(cx, session, found, &stored, update)?;
        }
        self.node.clocks.emit_closed(cx, self, record.headers)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        let from_end_ms = record.timestamp_ms().saturating_sub(self.windows.gap_ms());
        self.node.store.read_key_ahead(rows, record.key(), from_end_ms);
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F, M> SessionAggregate<K, V, A, F, M> {
    /// Merges the record and the sessions it touches into one session. `stored` are those that are still in the store.
    fn merge(
        &self,
        cx: &mut TaskContext,
        session: Window,
        found: Vec<(Window, A)>,
        stored: &[Window],
        record: Record<'_, K, V>,
    ) -> ProcessResult
    where
        F: Adder<K, V, A>,
        M: Fn(&K, Option<A>, A) -> NextRow<A>,
    {
        let is_taken = found.len() > stored.len();
        let aggregate = operator::try_user(cx, &self.node.name, || {
            let mut merged = None;
            for (_, other) in found {
                merged = (self.node.parts.row.merge)(record.key, merged, other)?;
            }
            self.node.parts.row.add.add(record.key, record.value, merged)
        })?;
        let Some(aggregate) = aggregate else {
            if is_taken {
                let error = "a handler skipped a record although its `may_resume` is false, which would lose a session";
                return Err(operator::failed_for_good(cx, &self.node.name, &error));
            }
            return Ok(());
        };
        // Merged sessions are deleted, even one that the record does not extend. A session is left in place only if it
        // consists of the record's single timestamp (`KStreamSessionWindowAggregate`).
        if session != Window::new(record.timestamp_ms, record.timestamp_ms) {
            for window in stored {
                self.put(cx, *window, None, record)?;
            }
        }
        self.put(cx, session, aggregate, record)?;
        self.node.add_item(cx, session, record).map(drop)
    }

    fn put(
        &self,
        cx: &mut TaskContext,
        window: Window,
        aggregate: Option<A>,
        record: Record<'_, K, V>,
    ) -> ProcessResult {
        let key = Windowed::new(record.key.clone(), window);
        let exists = aggregate.is_some();
        let update = self.node.store.put(cx, &key, aggregate, record)?;
        if self.node.clocks.emits_on_close() {
            return self.pending.note(cx, &key, exists);
        }
        let Update::Changed(change, _) = update else {
            return Ok(());
        };
        let session = Record::new(&key, &*change, window.end_ms);
        self.node.children.forward(cx, session.with_headers(Headers::empty()))
    }
}

impl<K: Clone + 'static, V: 'static, A: 'static, F, M> EmitsClosed for SessionAggregate<K, V, A, F, M> {
    fn first_end_ms(&self, _: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok(self.pending.first_end_ms())
    }

    fn late_before_ms(&self, stream_time_ms: i64) -> i64 {
        let closed_ms = self.windows.closing().last_closed_end_ms(stream_time_ms);
        closed_ms.saturating_sub(self.windows.gap_ms())
    }

    fn emit(&self, cx: &mut TaskContext, _: i64, last_end_ms: i64, headers: &Headers) -> ProcessResult {
        let next = |cx: &mut TaskContext| {
            let mut first = self.pending.take_first(cx, last_end_ms)?;
            if let Some((key, row)) = &mut first {
                row.timestamp_ms = key.window.end_ms;
            }
            Ok(first)
        };
        self.node
            .meter
            .emit_finals(|| self.node.forward_finals(cx, headers, next))
    }
}
