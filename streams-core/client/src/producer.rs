//! The producer: sends output buffers, counts delivery reports, commits and aborts.
//!
//! A dedicated thread serves librdkafka's events continuously. Without it, a commit would wait in slices of 100 ms and
//! an abort would hang while delivery reports are pending.

pub(crate) mod coordinator_wait;
pub(crate) mod late_requests;
mod transactions;
mod types;

use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use super::deadline::{Deadline, native_ms};
use super::defaults;
use super::errors::TxnError;
use super::ffi::client::{Client, Kind};
use super::ffi::error::{NativeError, code, name};
use super::ffi::produce::{EventQueue, Topic};
use super::properties::ClientProperties;
use crate::client_set::ClientSet;
use crate::clock::Clock;
use crate::delivery_tracker::{DeliveryTracker, pack};
use crate::output::{OutRecord, OutputBuffer};
use streams_core_engine::publish::{BufferMetrics, ClientReport};
use transactions::TransactionState;

pub use types::{GroupIdentity, OffsetCommit, SendError};

pub use crate::delivery_tracker::{DeliveryFailure, MAX_FAILURES_KEPT, MAX_SLOT, Reports};

/// How long the event thread waits for an event before it checks whether to stop.
const EVENT_WAIT_MS: i32 = 100;

/// The longest single wait inside librdkafka; between slices a deadline or a failure can be noticed.
const SLICE_MS: i32 = 1_000;

/// The pause before retrying a call that failed immediately with a retriable error.
const RETRY_PAUSE_MS: u64 = 10;

/// How long the brokers' metadata must lack a partition before a record for it fails.
const METADATA_LAG_MS: u64 = 5_000;

/// The pause between the metadata requests in that time.
const METADATA_PAUSE_MS: u64 = 250;

/// The default time that a send may wait for space in librdkafka's queue.
pub const DEFAULT_SEND_WAIT_MS: u64 = 60_000;

/// A transactional or idempotent producer, with the thread that serves its events.
///
/// With `transactional.id` set, call [`init_transactions`](Self::init_transactions) once, then repeat
/// [`begin`](Self::begin), [`send_all`](Self::send_all), [`flush`](Self::flush), [`send_offsets`](Self::send_offsets)
/// and [`commit`](Self::commit). Without it, `begin` only starts a new epoch of delivery reports, and there is nothing
/// to commit or abort.
///
/// Java counterpart: `org.apache.kafka.streams.processor.internals.StreamsProducer`.
#[derive(Debug)]
pub struct TransactionalProducer {
    topics: HashMap<Arc<str>, Topic>,
    shared: Arc<Shared>,
    thread: Option<JoinHandle<()>>,
    events: Arc<EventQueue>,
    epoch: AtomicU32,
    /// The number of records that librdkafka has accepted in this epoch.
    taken: AtomicU64,
    transactional: bool,
    standing: TransactionState,
    send_wait_ms: u64,
    buffer_metrics: BufferMetrics,
    client: Arc<Client>,
}

#[derive(Debug, Default)]
struct Shared {
    tally: Mutex<DeliveryTracker>,
    progress: Condvar,
    stop: AtomicBool,
    /// Whether a thread is waiting in `commit_transaction`.
    is_committing: AtomicBool,
}

impl Shared {
    fn tally(&self) -> MutexGuard<'_, DeliveryTracker> {
        self.tally.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits up to `timeout_ms` for delivery reports.
    fn wait_progress(&self, timeout_ms: u64) {
        let guard = self
            .progress
            .wait_timeout(self.tally(), Duration::from_millis(timeout_ms));
        drop(guard.unwrap_or_else(PoisonError::into_inner));
    }
}

impl TransactionalProducer {
    /// Creates a producer and its event thread from librdkafka properties; see [`defaults`] for the others.
    ///
    /// # Errors
    /// Fails if librdkafka rejects a property or the thread cannot be started.
    pub fn new(config: impl Into<ClientProperties>) -> Result<Self, TxnError> {
        let config = config.into();
        const MAKING: &str = "creating a producer";
        let failed = |error| TxnError::new(MAKING, error, None);
        let merged = defaults::merge(defaults::PRODUCER, &config, defaults::PRODUCER_MANDATORY);
        let client = Arc::new(Client::new(Kind::Producer, &config.with(merged.clone())).map_err(failed)?);
        let events = Arc::new(EventQueue::of_producer(&client).map_err(failed)?);
        let shared = Arc::new(Shared::default());
        let for_thread = (Arc::clone(&client), Arc::clone(&events), Arc::clone(&shared));
        let thread = thread::Builder::new().name("kafka-events".to_owned());
        let thread = thread.spawn(move || serve(&for_thread.0, &for_thread.1, &for_thread.2));
        let thread = thread.map_err(|error| failed(NativeError::new(code::FAIL, error.to_string())))?;
        Ok(TransactionalProducer {
            topics: HashMap::new(),
            shared,
            thread: Some(thread),
            events,
            epoch: AtomicU32::new(0),
            taken: AtomicU64::new(0),
            transactional: config.iter().any(|(name, _)| name == "transactional.id"),
            standing: TransactionState::new(&merged),
            send_wait_ms: DEFAULT_SEND_WAIT_MS,
            buffer_metrics: BufferMetrics::default(),
            client,
        })
    }

    /// Makes a new idempotent producer ask for its id. librdkafka does so after a metadata response, and otherwise only after 500 ms.
    pub fn request_id(&self) {
        const TIMEOUT_MS: i32 = 500;
        // The first response is from a bootstrap connection, which is then closed.
        for _ in 0..2 {
            if let Err(error) = self.client.list_topics(TIMEOUT_MS) {
                return tracing::debug!(?error, "no metadata yet; the first send waits for it");
            }
        }
    }

    /// Sets how long a send may wait for space in librdkafka's queue before it fails, in milliseconds.
    #[must_use]
    pub fn with_send_wait_ms(mut self, send_wait_ms: u64) -> Self {
        self.send_wait_ms = send_wait_ms;
        self
    }

    /// Sets the metrics that record waits for queue space.
    pub fn with_buffer_metrics(mut self, metrics: &BufferMetrics) -> Self {
        self.buffer_metrics = metrics.clone();
        self
    }

    /// Returns the current report epoch, or 0 before the first [`begin`](Self::begin).
    #[must_use]
    pub fn epoch(&self) -> u32 {
        self.epoch.load(Ordering::Relaxed)
    }

    /// Enqueues copies of all records in `outbox` and returns their number. If librdkafka's queue is full, waits up to
    /// the send wait. A timestamp of 0 is sent as 1, because librdkafka reads 0 as "now".
    ///
    /// # Errors
    /// Returns the first record that was not enqueued. Those before it were.
    pub fn send_all(&mut self, outbox: &OutputBuffer) -> Result<usize, SendError> {
        self.send_from(outbox, 0)
    }

    /// Like [`send_all`](Self::send_all), but starts at index `first`. Use it to continue after skipping a rejected
    /// record.
    ///
    /// # Errors
    /// Returns the first record that was not enqueued.
    pub fn send_from(&mut self, outbox: &OutputBuffer, first: usize) -> Result<usize, SendError> {
        self.open_topics(outbox)?;
        let names = outbox.topic_names();
        let topics: Vec<Option<&Topic>> = names.iter().map(|name| self.topics.get(name)).collect();
        let epoch = self.epoch();
        let mut sent = 0;
        let all = outbox.iter_from(first).try_for_each(|record| {
            let index = record.topic as usize;
            let taken = match topics.get(index).copied().flatten() {
                Some(topic) => self.produce(topic, &record, epoch),
                None => Err(NativeError::new(
                    code::UNKNOWN_TOPIC,
                    "the output buffer has no topic with this index",
                )),
            };
            taken.map_err(|error| {
                let topic = names.get(index).map(ToString::to_string).unwrap_or_default();
                self.send_error(first + sent, topic, record.partition, error)
            })?;
            sent += 1;
            Ok(())
        });
        self.taken.fetch_add(sent as u64, Ordering::Relaxed);
        all.map(|()| sent)
    }

    /// Waits until every record is acknowledged or has failed, and its report is counted.
    ///
    /// # Errors
    /// `Retriable` on timeout. Failed deliveries do not fail this call; see [`reports`](Self::reports).
    pub fn flush(&self, timeout_ms: u64) -> Result<(), TxnError> {
        self.in_slices("flush", timeout_ms, |slice_ms| {
            let flushed = self.client.flush(slice_ms);
            flushed.map_err(|error| NativeError {
                retriable: error.code == code::TIMED_OUT,
                ..error
            })
        })
    }

    /// Returns an epoch's delivery results, which are complete after [`flush`](Self::flush) and empty after an abort.
    #[must_use]
    pub fn reports(&self, epoch: u32) -> Reports {
        self.shared.tally().get(epoch)
    }

    /// Returns the number of the current epoch's enqueued records that `reports` does not cover. It is 0 after
    /// [`flush`](Self::flush), unless the client has discarded some itself.
    #[must_use]
    pub fn unreported(&self, reports: &Reports) -> u64 {
        let heard = reports.acked + reports.failed_total;
        self.taken.load(Ordering::Relaxed).saturating_sub(heard)
    }

    /// Returns the error that made this producer unusable, if any.
    #[must_use]
    pub fn fatal_error(&self) -> Option<TxnError> {
        let fatal = self.client.fatal_error()?;
        let error = NativeError {
            fatal: true,
            ..NativeError::new(fatal.0, fatal.1.clone())
        };
        Some(TxnError::new("producing", error, Some(fatal)))
    }

    /// Returns the number of records and requests in flight.
    #[must_use]
    pub fn outstanding(&self) -> usize {
        self.client.outstanding()
    }

    /// Takes the latest statistics as JSON, if `statistics.interval.ms` is set.
    #[must_use]
    pub fn take_statistics(&self) -> Option<String> {
        self.client.take_statistics()
    }

    /// Takes the metric values from the latest [statistics](Self::take_statistics).
    pub fn take_report(&self) -> Option<ClientReport> {
        crate::metrics::statistics::read(&self.take_statistics()?)
    }

    /// Returns the client's failed logins.
    #[must_use]
    pub fn logins(&self) -> &crate::logins::Logins {
        self.client.logins()
    }

    fn open_topics(&mut self, outbox: &OutputBuffer) -> Result<(), SendError> {
        for name in outbox.topic_names() {
            if !self.topics.contains_key(name) {
                let topic = Topic::new(&self.client, name);
                let topic = topic.map_err(|error| self.send_error(0, name.to_string(), -1, error))?;
                self.topics.insert(Arc::clone(name), topic);
            }
        }
        Ok(())
    }

    fn produce(&self, topic: &Topic, record: &OutRecord<'_>, epoch: u32) -> Result<(), NativeError> {
        if record.slot > MAX_SLOT {
            return Err(NativeError::new(
                code::INVALID_ARG,
                format!("slot {} exceeds the maximum of {MAX_SLOT}", record.slot),
            ));
        }
        let opaque = pack(epoch, record.slot);
        match self.enqueue(topic, record, opaque) {
            Err(error) if error.code == code::UNKNOWN_PARTITION => self.produce_when_known(topic, record, opaque),
            taken => taken,
        }
    }

    /// Retries a record for a partition that librdkafka does not know. It refreshes its metadata on its own schedule,
    /// so the caller can learn of a new partition minutes earlier.
    fn produce_when_known(&self, topic: &Topic, record: &OutRecord<'_>, opaque: u64) -> Result<(), NativeError> {
        let (deadline, mut has_response) = (Deadline::after_ms(METADATA_LAG_MS), false);
        loop {
            has_response |= topic.refresh_metadata(native_ms(deadline.remaining_ms())).is_ok();
            match self.enqueue(topic, record, opaque) {
                Err(error) if error.code == code::UNKNOWN_PARTITION && deadline.has_passed() => {
                    let retriable = !has_response;
                    return Err(NativeError { retriable, ..error });
                }
                Err(error) if error.code == code::UNKNOWN_PARTITION => self.shared.wait_progress(METADATA_PAUSE_MS),
                taken => return taken,
            }
        }
    }

    fn enqueue(&self, topic: &Topic, record: &OutRecord<'_>, opaque: u64) -> Result<(), NativeError> {
        match topic.produce(record, opaque) {
            Err(error) if error.code == code::QUEUE_FULL => {
                self.buffer_metrics.waiting.set(1.0);
                let taken = self.produce_when_room(topic, record, opaque);
                self.buffer_metrics.idle();
                taken
            }
            taken => taken,
        }
    }

    /// Retries a record as the event thread frees queue space, up to the send wait.
    fn produce_when_room(&self, topic: &Topic, record: &OutRecord<'_>, opaque: u64) -> Result<(), NativeError> {
        let deadline = Deadline::after_ms(self.send_wait_ms);
        loop {
            let began_ns = Clock::now_ns();
            self.shared.wait_progress(RETRY_PAUSE_MS.min(deadline.remaining_ms()));
            self.buffer_metrics.waited_ns.increment(Clock::now_ns() - began_ns);
            match topic.produce(record, opaque) {
                Err(error) if error.code == code::QUEUE_FULL && !deadline.has_passed() => {}
                Err(error) if error.code == code::QUEUE_FULL => {
                    let waited_ms = self.send_wait_ms;
                    let message = format!(
                        "the producer's queue stayed full for {waited_ms} ms; check that the brokers are \
                             reachable"
                    );
                    return Err(NativeError {
                        retriable: true,
                        ..NativeError::new(code::QUEUE_FULL, message)
                    });
                }
                taken => return taken,
            }
        }
    }

    fn send_error(&self, index: usize, topic: String, partition: i32, error: NativeError) -> SendError {
        let TxnError {
            code, message, class, ..
        } = self.failed("produce", error);
        SendError {
            index,
            topic,
            partition,
            code,
            name: name(code),
            message,
            class,
        }
    }

    fn in_slices(
        &self,
        call: &'static str,
        timeout_ms: u64,
        once: impl Fn(i32) -> Result<(), NativeError>,
    ) -> Result<(), TxnError> {
        let deadline = Deadline::after_ms(timeout_ms);
        self.until(call, deadline, || once(deadline.slice_ms(SLICE_MS)))
    }

    /// Retries a call, giving each attempt all the remaining time instead of a slice, because a call that times out
    /// leaves its request pending.
    fn whole(
        &self,
        call: &'static str,
        timeout_ms: u64,
        once: impl Fn(i32) -> Result<(), NativeError>,
    ) -> Result<(), TxnError> {
        let deadline = Deadline::after_ms(timeout_ms);
        self.until(call, deadline, || once(native_ms(deadline.remaining_ms())))
    }

    /// Retries a call while its error is retriable and time remains.
    fn until(
        &self,
        call: &'static str,
        deadline: Deadline,
        once: impl Fn() -> Result<(), NativeError>,
    ) -> Result<(), TxnError> {
        loop {
            match once() {
                Ok(()) => return Ok(()),
                Err(error) if error.retriable && !error.abortable && !error.fatal && !deadline.has_passed() => {
                    if error.code != code::TIMED_OUT {
                        self.shared.wait_progress(RETRY_PAUSE_MS);
                    }
                }
                Err(error) => return Err(self.failed(call, error)),
            }
        }
    }

    fn failed(&self, call: &'static str, error: NativeError) -> TxnError {
        TxnError::new(call, error, self.client.fatal_error())
    }
}

impl Drop for TransactionalProducer {
    /// Discards unsent records, stops the event thread and destroys the client, in bounded time.
    fn drop(&mut self) {
        if let Err(error) = self.client.purge() {
            tracing::debug!(code = error.code, "failed to purge the producer while closing it");
        }
        self.shared.stop.store(true, Ordering::Release);
        self.events.interrupt();
        if let Some(thread) = self.thread.take() {
            // The thread exits within one event wait. The panic hook has already reported any panic.
            let _ = thread.join();
        }
        self.topics.clear();
    }
}

/// Runs the event thread, which counts delivery reports and serves callbacks.
fn serve(client: &Client, queue: &EventQueue, shared: &Shared) {
    while !shared.stop.load(Ordering::Acquire) {
        client.keep_a_broker();
        client.coordinator_wait().wake_if_stuck();
        let is_waiting = || shared.is_committing.load(Ordering::Relaxed) || client.coordinator_wait().is_waiting();
        // The stream thread has abandoned this call. librdkafka cannot cancel it, so its thread destroys the client later.
        if client.set().is_some_and(ClientSet::is_closing) && is_waiting() {
            client.detach();
        }
        let Some(mut event) = queue.poll(EVENT_WAIT_MS) else {
            continue;
        };
        let mut tally = shared.tally();
        event.for_each(|delivery| tally.count(delivery));
        drop(tally);
        drop(event); // only now librdkafka takes these records for done
        shared.progress.notify_all();
    }
}
