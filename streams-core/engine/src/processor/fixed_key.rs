//! User processors that cannot change the key, so they cause no repartition downstream. Java: KIP-820.

use std::ops::{Deref, DerefMut};
use std::rc::Rc;
use std::time::Duration;

use super::api::{ForwardFailed, NO_TIMER_METHOD, Processor, ProcessorContext, SideOutput};
use super::{PunctuationType, PunctuatorId, ReadAhead, TaskContext, Upcoming};
use crate::error::{BoxError, TopologyError};
use crate::stores::{
    GlobalStore, KeyValueStore, SessionStore, Timer, TimerStore, TtlStore, VersionedStore, WindowStore,
};
use crate::{DefaultSerde, Headers, Record, TaskId};

/// A record with a fixed key. Its value, event time and headers can be replaced.
///
/// Only the runtime creates these, so a [`FixedKeyProcessor`] can only forward the key that it received. Java
/// counterpart: `org.apache.kafka.streams.processor.api.FixedKeyRecord`.
#[derive(Debug)]
pub struct FixedKeyRecord<'a, K: ?Sized, V: ?Sized>(Record<'a, K, V>);

impl<K: ?Sized, V: ?Sized> Clone for FixedKeyRecord<'_, K, V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<K: ?Sized, V: ?Sized> Copy for FixedKeyRecord<'_, K, V> {}

impl<'a, K: ?Sized, V: ?Sized> FixedKeyRecord<'a, K, V> {
    /// Returns the key.
    #[must_use]
    pub fn key(&self) -> &'a K {
        self.0.key
    }

    /// Returns the value.
    #[must_use]
    pub fn value(&self) -> &'a V {
        self.0.value
    }

    /// Returns the event time, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn timestamp_ms(&self) -> i64 {
        self.0.timestamp_ms
    }

    /// Returns the headers.
    #[must_use]
    pub fn headers(&self) -> &'a Headers {
        self.0.headers
    }

    /// Returns this as a `Record`, from which stores take the time and headers of an update.
    #[must_use]
    pub fn as_record(&self) -> Record<'a, K, V> {
        self.0
    }

    /// Returns the record with a different value.
    #[must_use]
    pub fn with_value<'b, V2: ?Sized>(self, value: &'b V2) -> FixedKeyRecord<'b, K, V2>
    where
        'a: 'b,
    {
        FixedKeyRecord(self.0.with_value(value))
    }

    /// Returns the record with a different event time (ms since the Unix epoch).
    #[must_use]
    pub fn with_timestamp(self, timestamp_ms: i64) -> Self {
        FixedKeyRecord(self.0.with_timestamp(timestamp_ms))
    }

    /// Returns the record with different headers.
    #[must_use]
    pub fn with_headers<'b>(self, headers: &'b Headers) -> FixedKeyRecord<'b, K, V>
    where
        'a: 'b,
    {
        FixedKeyRecord(self.0.with_headers(headers))
    }
}

/// User code that processes one record at a time and cannot change its key.
///
/// Like a [`Processor`], it may use state stores and schedule punctuations. Each task has its own instance, which is
/// recreated after an aborted transaction. As in Java, a punctuation has no record to forward; use a [`Processor`] to
/// forward on a schedule. Java counterpart: `org.apache.kafka.streams.processor.api.FixedKeyProcessor`.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a fixed-key processor of keys `{K}` and values `{V}`",
    label = "this processor does not accept the stream's key and value types",
    note = "implement `FixedKeyProcessor<{K}, {V}, VOut>`: the stream's key and value types, followed by the output value type"
)]
pub trait FixedKeyProcessor<K, V, VOut>: 'static {
    /// Runs once before the first record, after the stores are restored. Look up stores and schedule punctuations here.
    ///
    /// # Errors
    /// An error or a panic stops the thread.
    fn init(&mut self, _cx: &mut FixedKeyContext<'_, K, VOut>) -> Result<(), BoxError> {
        Ok(())
    }

    /// Processes one record.
    ///
    /// # Errors
    /// An error or a panic goes to the processing handler.
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, K, VOut>,
        record: FixedKeyRecord<'_, K, V>,
    ) -> Result<(), BoxError>;

    /// Runs when one of this processor's schedules is due. `timestamp_ms` is stream time or wall-clock time.
    ///
    /// # Errors
    /// An error or a panic goes to the processing handler.
    fn punctuate(
        &mut self,
        _cx: &mut FixedKeyContext<'_, K, VOut>,
        _id: PunctuatorId,
        _timestamp_ms: i64,
    ) -> Result<(), BoxError> {
        Ok(())
    }

    /// Runs when a timer is due, like [`Processor::on_timer`]. The record can be forwarded with another value.
    ///
    /// # Errors
    /// An error or a panic goes to the processing handler. The default implementation always fails.
    fn on_timer(
        &mut self,
        _cx: &mut FixedKeyContext<'_, K, VOut>,
        _timer: FixedKeyRecord<'_, K, Timer>,
    ) -> Result<(), BoxError> {
        Err(NO_TIMER_METHOD.into())
    }

    /// Requests the rows that a queued record or a timer will read; see [`Processor::read_ahead`].
    fn read_ahead(&self, _rows: &mut ReadAhead<'_>, _record: Upcoming<'_, K, V>) {}

    /// Runs when the task is revoked, closed or rebuilt after an abort. The processor can no longer write.
    fn close(&mut self) {}
}

/// A [`FixedKeyProcessor`]'s access to its children, its stores, and its task's clocks and output.
pub struct FixedKeyContext<'a, K, VOut>(ProcessorContext<'a, K, VOut>);

impl<K, VOut> Deref for FixedKeyContext<'_, K, VOut> {
    type Target = TaskContext;
    fn deref(&self) -> &TaskContext {
        &self.0
    }
}

impl<K, VOut> DerefMut for FixedKeyContext<'_, K, VOut> {
    fn deref_mut(&mut self) -> &mut TaskContext {
        &mut self.0
    }
}

impl<K, VOut> FixedKeyContext<'_, K, VOut> {
    /// Like [`TaskContext::drop_record`], and names this processor in the dropped record.
    pub fn drop_record(&mut self, reason: super::DropReason) {
        self.0.drop_record(reason);
    }

    /// Forwards a record to all children and returns when they are done.
    ///
    /// # Errors
    /// Fails if a child fails fatally. Propagate the error with `?`.
    pub fn forward(&mut self, record: FixedKeyRecord<'_, K, VOut>) -> Result<(), ForwardFailed> {
        self.0.forward(record.0)
    }

    /// Forwards a record to the named child only and returns when it is done.
    ///
    /// # Errors
    /// Fails if the child does not exist or fails fatally. Propagate the error with `?`.
    pub fn forward_to(&mut self, child: &str, record: FixedKeyRecord<'_, K, VOut>) -> Result<(), BoxError> {
        self.0.forward_to(child, record.0)
    }

    /// Returns the named store as the type it was defined with.
    ///
    /// # Errors
    /// Fails if the store is not connected to the processor or has a different type.
    pub fn store<S: 'static>(&self, name: &str) -> Result<Rc<S>, TopologyError> {
        self.0.store(name)
    }

    /// Returns a key-value store. Each value carries the event time of its last update.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn key_value_store<KS: 'static, VS: 'static>(
        &self,
        name: &str,
    ) -> Result<Rc<KeyValueStore<KS, VS>>, TopologyError> {
        self.store(name)
    }

    /// Returns a store whose rows expire.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn ttl_store<KS: 'static, VS: 'static>(&self, name: &str) -> Result<Rc<TtlStore<KS, VS>>, TopologyError> {
        self.store(name)
    }

    /// Returns a versioned store.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn versioned_store<KS: 'static, VS: 'static>(
        &self,
        name: &str,
    ) -> Result<Rc<VersionedStore<KS, VS>>, TopologyError> {
        self.store(name)
    }

    /// Returns a window store.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn window_store<KS: 'static, VS: 'static>(&self, name: &str) -> Result<Rc<WindowStore<KS, VS>>, TopologyError> {
        self.store(name)
    }

    /// Returns a session store.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn session_store<KS: 'static, VS: 'static>(
        &self,
        name: &str,
    ) -> Result<Rc<SessionStore<KS, VS>>, TopologyError> {
        self.store(name)
    }

    /// Returns a global table or store with its own serdes. It need not be connected to the processor.
    ///
    /// # Errors
    /// As [`ProcessorContext::global_table`].
    pub fn global_table<KS: 'static, VS: 'static>(&self, name: &str) -> Result<GlobalStore<KS, VS>, TopologyError> {
        self.0.global_table(name)
    }

    /// Like [`global_table`](Self::global_table), but a type that differs from the store's is read with its default serde.
    ///
    /// # Errors
    /// As [`ProcessorContext::global_store`].
    pub fn global_store<KS: DefaultSerde, VS: DefaultSerde>(
        &self,
        name: &str,
    ) -> Result<GlobalStore<KS, VS>, TopologyError> {
        self.0.global_store(name)
    }

    /// Like [`schedule_every`](Self::schedule_every), but aligned to `start_ms` (Unix epoch milliseconds on that clock)
    /// plus multiples of `interval`.
    pub fn schedule_from(&mut self, start_ms: i64, interval: Duration, kind: PunctuationType) -> PunctuatorId {
        self.0.schedule_from(start_ms, interval, kind)
    }

    /// Runs [`FixedKeyProcessor::punctuate`] every `interval`. Schedules are not persisted, so create them in `init`.
    pub fn schedule_every(&mut self, interval: Duration, kind: PunctuationType) -> PunctuatorId {
        self.0.schedule_every(interval, kind)
    }

    /// Returns a timer store.
    ///
    /// # Errors
    /// As [`store`](Self::store).
    pub fn timers(&self, name: &str) -> Result<Rc<TimerStore<K>>, TopologyError>
    where
        K: 'static,
    {
        self.store(name)
    }

    /// Forwards a record to the readers of a side output.
    ///
    /// # Errors
    /// As [`ProcessorContext::forward_side`].
    pub fn forward_side<KS: 'static, VS: 'static>(
        &mut self,
        output: &SideOutput<KS, VS>,
        record: Record<'_, KS, VS>,
    ) -> Result<(), BoxError> {
        self.0.forward_side(output, record)
    }

    /// Returns the watermark; see [`ProcessorContext::watermark_ms`].
    #[must_use]
    pub fn watermark_ms(&self) -> Option<i64> {
        self.0.watermark_ms()
    }

    /// Returns the task id. Java: `taskId`.
    #[must_use]
    pub fn task_id(&self) -> TaskId {
        self.0.task_id()
    }
}

/// An adapter that runs a [`FixedKeyProcessor`] as a [`Processor`] with the same input and output key type.
pub struct FixedKey<P>(pub P);

impl<P, K: 'static, V: 'static, VOut: 'static> Processor<K, V, K, VOut> for FixedKey<P>
where
    P: FixedKeyProcessor<K, V, VOut>,
{
    fn init(&mut self, cx: &mut ProcessorContext<'_, K, VOut>) -> Result<(), BoxError> {
        self.0.init(&mut FixedKeyContext(cx.reborrow()))
    }

    fn process(&mut self, cx: &mut ProcessorContext<'_, K, VOut>, record: Record<'_, K, V>) -> Result<(), BoxError> {
        self.0
            .process(&mut FixedKeyContext(cx.reborrow()), FixedKeyRecord(record))
    }

    fn punctuate(
        &mut self,
        cx: &mut ProcessorContext<'_, K, VOut>,
        id: PunctuatorId,
        timestamp_ms: i64,
    ) -> Result<(), BoxError> {
        self.0.punctuate(&mut FixedKeyContext(cx.reborrow()), id, timestamp_ms)
    }

    fn on_timer(
        &mut self,
        cx: &mut ProcessorContext<'_, K, VOut>,
        timer: Record<'_, K, Timer>,
    ) -> Result<(), BoxError> {
        self.0
            .on_timer(&mut FixedKeyContext(cx.reborrow()), FixedKeyRecord(timer))
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.0.read_ahead(rows, record);
    }

    fn close(&mut self) {
        self.0.close();
    }
}
