//! User processors: typed in and out, with stores, punctuation and forwarding. Java: the Processor API (KIP-478).

mod global;
mod side_output;
mod timers;

use std::cell::{Cell, RefCell};
use std::ops::{Deref, DerefMut};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use streams_state::watch_failures;

use super::dropped::loss::Loss;
use super::dropped::parts::RecordParts;
use super::dropped::released::{Origin, RowBytes};
use super::node::{AnyNode, Children, Downstream, NodeBuilder};
use super::user::store_failed;
use super::{PunctuationType, PunctuatorId, ReadAhead, TaskContext, Upcoming, is_timer, operator, upcoming_key};
use crate::dead_letters::DropReason;
use crate::error::{BoxError, Error, ProcessResult, TopologyError, catch_user};
use crate::stores::{KeyValueStore, SessionStore, TaskStores, Timer, TtlStore, VersionedStore, WindowStore};
use crate::{Record, TaskId};

pub use side_output::SideOutput;
pub(super) use timers::NO_TIMER_METHOD;

/// User code that processes one record at a time, and may use state stores and schedule punctuations.
///
/// Each task has its own instance. It is recreated after an aborted transaction, so its fields never keep the effects
/// of aborted work. Java counterpart: `org.apache.kafka.streams.processor.api.Processor`.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a processor of keys `{KIn}` and values `{VIn}`",
    label = "this processor does not accept the stream's key and value types",
    note = "implement `Processor<{KIn}, {VIn}, KOut, VOut>`: the stream's key and value types, followed by the output types"
)]
pub trait Processor<KIn, VIn, KOut, VOut>: 'static {
    /// Runs once before the first record, after the stores are restored. Look up stores and schedule punctuations here.
    ///
    /// # Errors
    /// An error or a panic stops the thread.
    fn init(&mut self, _cx: &mut ProcessorContext<'_, KOut, VOut>) -> Result<(), BoxError> {
        Ok(())
    }

    /// Processes one record.
    ///
    /// # Errors
    /// An error or a panic goes to the processing handler. A store error propagated with `?` stops the thread.
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, KOut, VOut>,
        record: Record<'_, KIn, VIn>,
    ) -> Result<(), BoxError>;

    /// Runs when one of this processor's schedules is due. `timestamp_ms` is stream time or wall-clock time.
    ///
    /// # Errors
    /// An error or a panic goes to the processing handler.
    fn punctuate(
        &mut self,
        _cx: &mut ProcessorContext<'_, KOut, VOut>,
        _id: PunctuatorId,
        _timestamp_ms: i64,
    ) -> Result<(), BoxError> {
        Ok(())
    }

    /// Runs when a timer of a connected [`TimerStore`](crate::stores::TimerStore) is due. The record has the timer's key and time.
    ///
    /// # Errors
    /// An error or a panic goes to the processing handler. The default implementation always fails.
    fn on_timer(
        &mut self,
        _cx: &mut ProcessorContext<'_, KOut, VOut>,
        _timer: Record<'_, KIn, Timer>,
    ) -> Result<(), BoxError> {
        Err(NO_TIMER_METHOD.into())
    }

    /// Requests the rows that a queued record or a timer will read. While the state is too large for memory, the task
    /// calls this about a thousand records early, and other threads wait for the disk in the meantime.
    ///
    /// It only affects speed. It can be called for a record that never arrives, twice, or not at all. A panic is
    /// ignored.
    ///
    /// ```
    /// use std::rc::Rc;
    /// use streams_core::processor::{Processor, ProcessorContext, ReadAhead, Upcoming};
    /// use streams_core::{BoxError, Record, stores::KeyValueStore};
    ///
    /// struct AddPlan(Option<Rc<KeyValueStore<String, String>>>);
    ///
    /// impl Processor<String, u64, String, String> for AddPlan {
    ///     fn init(&mut self, cx: &mut ProcessorContext<'_, String, String>) -> Result<(), BoxError> {
    ///         self.0 = Some(cx.key_value_store("plans")?);
    ///         Ok(())
    ///     }
    ///
    ///     fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, String, u64>) {
    ///         if let Some(plans) = &self.0 {
    ///             plans.read_ahead(rows, record.key());
    ///         }
    ///     }
    ///
    ///     fn process(
    ///         &mut self,
    ///         cx: &mut ProcessorContext<'_, String, String>,
    ///         record: Record<'_, String, u64>,
    ///     ) -> Result<(), BoxError> {
    ///         if let Some(plan) = self.0.as_ref().ok_or("not initialized")?.get(cx, record.key)? {
    ///             cx.forward(record.with_value(&plan.value))?;
    ///         }
    ///         Ok(())
    ///     }
    /// }
    /// ```
    fn read_ahead(&self, _rows: &mut ReadAhead<'_>, _record: Upcoming<'_, KIn, VIn>) {}

    /// Runs when the task is revoked, closed or rebuilt after an abort. The processor can no longer write.
    fn close(&mut self) {}
}

/// A factory that creates one processor per task. Implemented by every `Fn() -> P`.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a processor supplier",
    label = "expected a supplier that creates one processor per task",
    note = "pass a closure `|| …` or a function that returns the processor"
)]
pub trait ProcessorSupplier<P>: Send + Sync + 'static {
    /// Creates a processor.
    fn get(&self) -> P;
}

impl<P, F: Fn() -> P + Send + Sync + 'static> ProcessorSupplier<P> for F {
    fn get(&self) -> P {
        self()
    }
}

/// A processor's access to its children, its stores, and its task's clocks and output.
pub struct ProcessorContext<'a, KOut, VOut> {
    cx: &'a mut TaskContext,
    children: &'a Children<KOut, VOut>,
    node: &'a NodeParts,
    me: &'a std::rc::Weak<dyn Punctuated>,
    /// The error of a failed child. It is stored outside the processor's call, so that a panic cannot lose it.
    failure: &'a mut Option<Box<Error>>,
    /// Set if the processor can buffer records. Any other record that it forwards may then stem from its stores.
    input: Option<RecordIdentity>,
}

/// Tells whether a forwarded record has the very value that the processor was passed.
#[derive(Clone, Copy, PartialEq)]
struct RecordIdentity {
    value_address: usize,
    timestamp_ms: i64,
}

impl RecordIdentity {
    fn of<K, V>(record: Record<'_, K, V>) -> Self {
        RecordIdentity {
            value_address: std::ptr::from_ref(record.value).addr(),
            timestamp_ms: record.timestamp_ms,
        }
    }
}

struct NodeParts {
    name: Arc<str>,
    children: Vec<Arc<str>>,
    side_children: Vec<(&'static str, AnyNode)>,
    store_names: Vec<Arc<str>>,
    stores: TaskStores,
    may_buffer: bool,
    /// How many records the current call has forwarded.
    results: Cell<usize>,
}

/// A fatal failure of a child node. The thread stops even if the processor ignores this error.
#[derive(Debug, thiserror::Error)]
#[error("a downstream node failed; the thread is stopping")]
pub struct ForwardFailed;

impl<KOut, VOut> Deref for ProcessorContext<'_, KOut, VOut> {
    type Target = TaskContext;
    fn deref(&self) -> &TaskContext {
        self.cx
    }
}

impl<KOut, VOut> DerefMut for ProcessorContext<'_, KOut, VOut> {
    fn deref_mut(&mut self) -> &mut TaskContext {
        self.cx
    }
}

impl<KOut, VOut> ProcessorContext<'_, KOut, VOut> {
    /// Reborrows the context with a shorter lifetime.
    pub(super) fn reborrow(&mut self) -> ProcessorContext<'_, KOut, VOut> {
        ProcessorContext {
            cx: self.cx,
            children: self.children,
            node: self.node,
            me: self.me,
            failure: self.failure,
            input: self.input,
        }
    }

    #[inline]
    fn send<K, V>(
        &mut self,
        record: Record<'_, K, V>,
        serialize: fn(&TaskContext, Record<'_, K, V>) -> Option<RowBytes>,
        forward: impl FnOnce(&mut TaskContext) -> ProcessResult,
    ) -> ProcessResult {
        self.node.results.set(self.node.results.get() + 1);
        if self.cx.has_bytes() && self.input.is_none_or(|input| input == RecordIdentity::of(record)) {
            return forward(self.cx);
        }
        // The record stems from a timer or a store, so only a serde can supply its bytes.
        self.cx.with_origin(Origin::Unknown, |cx| {
            let mut parts = RecordParts::default();
            parts.process(cx, forward, |cx| serialize(cx, record))?;
            parts.finish(cx, &self.node.name)
        })
    }

    /// Like [`TaskContext::drop_record`], and names this processor in the dropped record.
    pub fn drop_record(&mut self, reason: DropReason) {
        self.cx.lose_or_stop(Loss::new(&self.node.name, reason));
    }

    /// Forwards a record to all children and returns when they are done.
    ///
    /// # Errors
    /// Fails if a child fails fatally. Propagate the error with `?`.
    pub fn forward(&mut self, record: Record<'_, KOut, VOut>) -> Result<(), ForwardFailed> {
        let children = self.children;
        let forwarded = self.send(record, children.serialize, |cx| children.forward(cx, record));
        forwarded.map_err(|error| {
            self.failure.get_or_insert(error);
            ForwardFailed
        })
    }

    /// Forwards a record to the named child only and returns when it is done. Java: `forward(record, childName)`.
    ///
    /// # Errors
    /// Fails if the child does not exist or fails fatally. Propagate the error with `?`.
    pub fn forward_to(&mut self, child: &str, record: Record<'_, KOut, VOut>) -> Result<(), BoxError> {
        let Some(index) = self.node.children.iter().position(|name| &**name == child) else {
            return Err(Box::new(TopologyError::Unknown {
                node: self.node.name.to_string(),
                what: "child",
                name: child.to_owned(),
            }));
        };
        let children = self.children;
        let forwarded = self.send(record, children.serialize, |cx| children.forward_to(index, cx, record));
        Ok(forwarded.map_err(|error| {
            self.failure.get_or_insert(error);
            ForwardFailed
        })?)
    }

    /// Returns the named store as the type it was defined with.
    ///
    /// # Errors
    /// Fails if the store is not connected to the processor or has a different type.
    pub fn store<S: 'static>(&self, name: &str) -> Result<Rc<S>, TopologyError> {
        let node = self.node.name.to_string();
        if !self.node.store_names.iter().any(|connected| &**connected == name) {
            return Err(TopologyError::StoreNotConnected {
                node,
                store: name.to_owned(),
            });
        }
        let wanted = std::any::type_name::<S>();
        self.node.stores.get(name).ok_or(TopologyError::StoreType {
            node,
            store: name.to_owned(),
            wanted,
        })
    }

    /// Returns a key-value store. Each value carries the event time of its last update.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn key_value_store<K: 'static, V: 'static>(
        &self,
        name: &str,
    ) -> Result<Rc<KeyValueStore<K, V>>, TopologyError> {
        self.store(name)
    }

    /// Returns a store whose rows expire.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn ttl_store<K: 'static, V: 'static>(&self, name: &str) -> Result<Rc<TtlStore<K, V>>, TopologyError> {
        self.store(name)
    }

    /// Returns a versioned store.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn versioned_store<K: 'static, V: 'static>(
        &self,
        name: &str,
    ) -> Result<Rc<VersionedStore<K, V>>, TopologyError> {
        self.store(name)
    }

    /// Returns a window store.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn window_store<K: 'static, V: 'static>(&self, name: &str) -> Result<Rc<WindowStore<K, V>>, TopologyError> {
        self.store(name)
    }

    /// Returns a session store.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn session_store<K: 'static, V: 'static>(&self, name: &str) -> Result<Rc<SessionStore<K, V>>, TopologyError> {
        self.store(name)
    }

    /// Runs [`Processor::punctuate`] every `interval`. Schedules are not persisted, so create them in `init`.
    pub fn schedule_every(&mut self, interval: Duration, kind: PunctuationType) -> PunctuatorId {
        self.add_schedule(None, interval, kind)
    }

    /// Like [`schedule_every`](Self::schedule_every), but aligned to `start_ms` (Unix epoch milliseconds on that clock)
    /// plus multiples of `interval`, for example on the hour. Java: `schedule` with a start time (KIP-1146).
    pub fn schedule_from(&mut self, start_ms: i64, interval: Duration, kind: PunctuationType) -> PunctuatorId {
        self.add_schedule(Some(start_ms), interval, kind)
    }

    fn add_schedule(&mut self, start_ms: Option<i64>, interval: Duration, kind: PunctuationType) -> PunctuatorId {
        let me = self.me.clone();
        let interval_ms = i64::try_from(interval.as_millis()).unwrap_or(i64::MAX);
        let callback = move |cx: &mut TaskContext, id, timestamp_ms| match me.upgrade() {
            Some(node) => node.punctuate(cx, id, timestamp_ms),
            None => Ok(()),
        };
        let timeline = self.cx.source.timeline_of(&self.node.name);
        self.cx
            .schedule_on(timeline, kind, start_ms, interval_ms, Rc::new(callback))
    }

    /// Returns the task id. Java: `taskId`.
    #[must_use]
    pub fn task_id(&self) -> TaskId {
        self.cx.task()
    }

    /// Returns the event time (ms since the Unix epoch) up to which this processor's input is complete: later records are older
    /// only if they were out of order in their own source partition, or reached it after `max.input.delay.ms`. In log-time order,
    /// it is the log time up to which the input has been processed.
    ///
    /// Returns `None` in arrival order, before the task's first record, and downstream of a processor or a stream of late
    /// records, which can forward any timestamp.
    #[must_use]
    pub fn watermark_ms(&self) -> Option<i64> {
        self.cx.watermark_of(&self.node.name)
    }
}

trait Punctuated {
    fn punctuate(&self, cx: &mut TaskContext, id: PunctuatorId, timestamp_ms: i64) -> ProcessResult;
}

/// The node that wraps a user processor.
pub struct ProcessorNode<P, KOut, VOut> {
    processor: RefCell<P>,
    children: Children<KOut, VOut>,
    parts: NodeParts,
    me: std::rc::Weak<dyn Punctuated>,
}

impl<P, KOut: 'static, VOut: 'static> ProcessorNode<P, KOut, VOut> {
    /// Builds the node for a processor from `KIn, VIn` to `KOut, VOut`, connected to the node's stores.
    ///
    /// # Errors
    /// Fails if the children expect different types.
    pub fn build<KIn: 'static, VIn: 'static>(
        builder: &mut NodeBuilder<'_>,
        processor: P,
    ) -> Result<AnyNode, TopologyError>
    where
        P: Processor<KIn, VIn, KOut, VOut>,
    {
        let children = builder.children::<KOut, VOut>()?;
        let name = builder.name();
        let parts = NodeParts {
            may_buffer: builder.context().drops.rules.buffering.contains(&name),
            name,
            children: builder.child_names(),
            side_children: builder.side_children(),
            store_names: builder.store_names().to_vec(),
            stores: builder.stores(),
            results: Cell::new(0),
        };
        let node = Rc::new_cyclic(
            |me: &std::rc::Weak<TypedProcessor<P, KIn, VIn, KOut, VOut>>| TypedProcessor {
                node: ProcessorNode {
                    processor: RefCell::new(processor),
                    children,
                    parts,
                    me: me.clone(),
                },
                types: std::marker::PhantomData,
            },
        );
        let (init, close) = (Rc::clone(&node), Rc::clone(&node));
        builder.on_init(move |cx| init.attach_timers(cx).and_then(|()| init.init(cx)));
        builder.on_close(move |_| close.node.processor.borrow_mut().close());
        Ok(AnyNode::new::<KIn, VIn>(node))
    }

    fn context<'a>(
        &'a self,
        cx: &'a mut TaskContext,
        failure: &'a mut Option<Box<Error>>,
    ) -> ProcessorContext<'a, KOut, VOut> {
        ProcessorContext {
            cx,
            children: &self.children,
            node: &self.parts,
            me: &self.me,
            failure,
            input: None,
        }
    }

    /// Calls the processor with a context. A failed child's error takes precedence over the processor's own result.
    fn call(
        &self,
        cx: &mut TaskContext,
        code: impl FnOnce(&mut P, &mut ProcessorContext<'_, KOut, VOut>) -> Result<(), BoxError>,
    ) -> ProcessResult {
        let mut failure = None;
        self.parts.results.set(0);
        let (called, store_failure) = watch_failures(|| {
            catch_user(|| code(&mut self.processor.borrow_mut(), &mut self.context(cx, &mut failure)))
        });
        if let Some(failure) = failure {
            return Err(failure);
        }
        if let Some(failure) = store_failure {
            return Err(store_failed(cx, &self.parts.name, &failure));
        }
        if let Ok(Err(error)) | Err(error) = called {
            operator::user_code_failed(cx, &self.parts.name, error)?;
        }
        if cx.is_routing() {
            cx.drops.routing.note_results(self.parts.results.get());
        }
        Ok(())
    }
}

struct TypedProcessor<P, KIn, VIn, KOut, VOut> {
    node: ProcessorNode<P, KOut, VOut>,
    types: std::marker::PhantomData<fn(KIn, VIn)>,
}

impl<P, KIn: 'static, VIn: 'static, KOut: 'static, VOut: 'static> TypedProcessor<P, KIn, VIn, KOut, VOut>
where
    P: Processor<KIn, VIn, KOut, VOut>,
{
    fn init(&self, cx: &mut TaskContext) -> ProcessResult {
        let (node, mut failure) = (&self.node, None);
        let begun = operator::init_user(cx, &node.parts.name, |cx| {
            node.processor.borrow_mut().init(&mut node.context(cx, &mut failure))
        });
        failure.map_or(begun, Err)
    }
}

impl<P, KIn: 'static, VIn: 'static, KOut: 'static, VOut: 'static> Downstream<KIn, VIn>
    for TypedProcessor<P, KIn, VIn, KOut, VOut>
where
    P: Processor<KIn, VIn, KOut, VOut>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, KIn, VIn>) -> ProcessResult {
        self.node.call(cx, |processor, context| {
            if self.node.parts.may_buffer {
                context.input = Some(RecordIdentity::of(record));
            }
            processor.process(context, record)
        })
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, KIn, VIn>) {
        // It is borrowed while it forwards.
        if let Ok(processor) = self.node.processor.try_borrow() {
            let _ = catch_user(|| processor.read_ahead(rows, record));
        }
        // Only a processor that keeps the key has stores below it, unless the topology was built by hand.
        if let Some(key) = (record.key() as &dyn std::any::Any)
            .downcast_ref()
            .filter(|_| !is_timer(&record))
        {
            self.node
                .children
                .read_ahead(rows, upcoming_key(key, record.timestamp_ms()));
        }
    }
}

impl<P, KIn: 'static, VIn: 'static, KOut: 'static, VOut: 'static> Punctuated for TypedProcessor<P, KIn, VIn, KOut, VOut>
where
    P: Processor<KIn, VIn, KOut, VOut>,
{
    fn punctuate(&self, cx: &mut TaskContext, id: PunctuatorId, timestamp_ms: i64) -> ProcessResult {
        cx.punctuations.runs_in(&self.node.parts.name);
        self.node
            .call(cx, |processor, context| processor.punctuate(context, id, timestamp_ms))
    }
}
