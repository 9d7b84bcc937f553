//! Executes the state machine's steps on a dedicated thread.

use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use streams_core::BlockingRuntime;

use super::log::Log;
use super::settings::RelayConfig;
use super::source::{ClaimedEvent, OutboxSource};
use super::steps::{Effect, Outcome, RelayCore};
use crate::error::{OutboxError, needs_a_decision};
use streams_core::error::catch_user;

/// The interval for renewing the lease, deleting old rows and updating gauges. Renewal and deletion run at least three
/// times per lease.
const HOUSE: Duration = Duration::from_secs(5);

/// A relay that runs one step at a time on the caller's thread, for custom loops and for tests that kill the process
/// between steps. Most applications should use [`Relay`].
#[derive(Debug)]
pub struct RelayWorker {
    core: RelayCore,
    rows: Box<dyn OutboxSource>,
    log: Log,
    events: Vec<ClaimedEvent>,
    runtime: BlockingRuntime,
    outbox: String,
    began: Instant,
    measured_ms: Option<i64>,
}

impl RelayWorker {
    /// Creates a worker without connecting.
    ///
    /// # Errors
    /// Fails if the outbox name is not valid in a topic name or the runtime cannot be created.
    pub fn new(config: &RelayConfig) -> Result<Self, OutboxError> {
        let is_name = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
        if config.outbox.is_empty() || !config.outbox.chars().all(is_name) {
            let outbox = &config.outbox;
            let reason = format!(
                "invalid outbox name `{outbox}`: it is used in topic names, so it may contain only letters, digits, \
                 `.`, `_` and `-`"
            );
            return Err(OutboxError::Config(reason));
        }
        let runtime = BlockingRuntime::new();
        let runtime = runtime
            .map_err(|error| OutboxError::Config(format!("failed to start the relay's async runtime: {error}")))?;
        let house_ms = i64::try_from(HOUSE.min(config.lease / 3).as_millis()).unwrap_or(i64::MAX);
        Ok(RelayWorker {
            core: RelayCore::new(config.batch_rows, house_ms),
            rows: config.source(),
            log: Log::new(config.client(), &config.outbox, config.call_ms()),
            events: Vec::new(),
            runtime,
            outbox: config.outbox.clone(),
            began: now(),
            measured_ms: None,
        })
    }

    /// Executes the next step and returns it. For an [`Effect::Wait`], the caller must do the waiting.
    ///
    /// # Errors
    /// Returns only an error that [needs a decision](crate::internal::needs_a_decision). Later steps retry all others.
    pub fn step(&mut self) -> Result<Effect, OutboxError> {
        let now_ms = self.now_ms();
        let effect = self.core.next(now_ms);
        match guarded(|| self.execute(&effect)) {
            Ok(outcome) => self.core.on(self.now_ms(), outcome),
            Err(error) if needs_a_decision(&error) => return Err(error),
            Err(error) => {
                tracing::warn!(outbox = self.outbox, %error, "the outbox relay failed; restarting it");
                metrics::counter!("kafka_streams_outbox_failures_total", "outbox" => self.outbox.clone()).increment(1);
                // Drop a connection in an unknown state. Keep a healthy one, which shows other relays that this one is
                // alive.
                if !matches!(error, OutboxError::Kafka { .. }) {
                    self.rows.disconnect();
                }
                self.core.on(self.now_ms(), Outcome::Failed);
            }
        }
        self.measure();
        Ok(effect)
    }

    /// Requests a stop. The steps end with [`Effect::Stopped`] once the current batch is sent and marked.
    pub fn stop(&mut self) {
        self.core.stop();
    }

    fn execute(&mut self, effect: &Effect) -> Result<Outcome, OutboxError> {
        let (rows, log) = (&mut self.rows, &mut self.log);
        match effect {
            Effect::TakeSlot => self.runtime.block_on(rows.take_slot()),
            Effect::OpenProducer(slot) => log.open(*slot),
            Effect::ReadReceipt(slot) => log.receipt(*slot),
            Effect::Settle(slot, receipt) => self.runtime.block_on(rows.settle(*slot, *receipt)),
            Effect::Claim(slot, most) => {
                let (outcome, events) = self.runtime.block_on(rows.claim(*slot, *most))?;
                self.events = events;
                Ok(outcome)
            }
            Effect::Send(slot, batch) => log.send(*slot, *batch, &self.events),
            Effect::Commit(..) => log.commit(self.events.len()),
            Effect::MarkSent(slot, receipt) => {
                let sent = u64::try_from(self.events.len()).unwrap_or(u64::MAX);
                metrics::counter!("kafka_streams_outbox_sent_total", "outbox" => self.outbox.clone()).increment(sent);
                self.runtime.block_on(rows.mark_sent(*slot, *receipt))
            }
            Effect::Release(slot, batch, refusals) => self.runtime.block_on(rows.release(*slot, *batch, refusals)),
            Effect::KeepHouse(slot) => self.runtime.block_on(rows.keep_house(*slot)),
            Effect::Leave(slot) => {
                log.close();
                self.runtime.block_on(rows.leave(*slot))
            }
            Effect::Wait(_) | Effect::Stopped => Ok(Outcome::Done),
        }
    }

    /// Updates the gauges. This must continue during a Kafka outage, when they matter most.
    fn measure(&mut self) {
        let now_ms = self.now_ms();
        let house_ms = i64::try_from(HOUSE.as_millis()).unwrap_or(i64::MAX);
        if self
            .measured_ms
            .is_some_and(|measured_ms| now_ms < measured_ms + house_ms)
        {
            return;
        }
        self.measured_ms = Some(now_ms);
        match guarded(|| self.runtime.block_on(self.rows.measure())) {
            Ok(measures) => {
                let outbox = self.outbox.clone();
                metrics::gauge!("kafka_streams_outbox_oldest_unsent_age", "outbox" => outbox.clone())
                    .set(measures.oldest_unsent_s);
                #[allow(clippy::cast_precision_loss, reason = "a count for a graph")]
                metrics::gauge!("kafka_streams_outbox_stuck", "outbox" => outbox).set(measures.stuck as f64);
            }
            Err(error) => {
                tracing::debug!(outbox = self.outbox, %error, "failed to collect outbox metrics");
                self.rows.disconnect();
            }
        }
    }

    fn now_ms(&self) -> i64 {
        i64::try_from(now().duration_since(self.began).as_millis()).unwrap_or(i64::MAX)
    }
}

/// Converts a panic into an error, so that a custom source cannot silently end the relay.
fn guarded<T>(step: impl FnOnce() -> Result<T, OutboxError>) -> Result<T, OutboxError> {
    let doing = "relaying the outbox";
    catch_user(step).map_err(|source| OutboxError::Store { doing, source })?
}

#[allow(clippy::disallowed_methods, reason = "the shell tells the core the time")]
fn now() -> Instant {
    Instant::now()
}

/// A relay running on a dedicated thread.
///
/// Up to 16 relays can be active, in one process or several. Additional ones wait for a
/// free slot.
///
/// A relay runs until it is dropped or [stopped](Self::stop). It stops by itself only on an error that
/// no retry can resolve.
///
/// # Example
/// ```no_run
/// # async fn run() -> Result<(), streams_outbox::OutboxError> {
/// use std::time::Duration;
/// use streams_outbox::{Database, Relay, RelayConfig};
/// let database = Database::new("host=localhost user=shop dbname=shop")?;
/// database.migrate().await?;
/// let relay = Relay::start(&RelayConfig::new("shop", database, "localhost:9092"))?;
/// // ... until the application ends:
/// relay.stop(Duration::from_secs(30))?;
/// # Ok(()) }
/// ```
#[derive(Debug)]
pub struct Relay {
    stop: Option<Sender<()>>,
    thread: Option<JoinHandle<()>>,
    ended: Receiver<()>,
    error: Arc<Mutex<Option<OutboxError>>>,
}

impl Relay {
    /// Starts a relay. PostgreSQL and Kafka need not be reachable yet.
    ///
    /// # Errors
    /// See [`RelayWorker::new`].
    pub fn start(config: &RelayConfig) -> Result<Self, OutboxError> {
        let worker = RelayWorker::new(config)?;
        let (stop, stopped) = channel();
        let (ends, ended) = channel();
        let error = Arc::new(Mutex::new(None));
        let of_thread = Arc::clone(&error);
        let thread = std::thread::Builder::new()
            .name("outbox-relay".to_owned())
            .spawn(move || {
                if let Err(error) = run(worker, &stopped) {
                    tracing::error!(%error, "the outbox relay stopped with an error");
                    *of_thread.lock().unwrap_or_else(PoisonError::into_inner) = Some(error);
                }
                drop(ends);
            });
        let thread =
            thread.map_err(|error| OutboxError::Config(format!("failed to start the relay thread: {error}")))?;
        Ok(Relay {
            stop: Some(stop),
            thread: Some(thread),
            ended,
            error,
        })
    }

    /// Returns whether the relay is still running.
    #[must_use]
    pub fn is_running(&self) -> bool {
        matches!(self.ended.try_recv(), Err(std::sync::mpsc::TryRecvError::Empty))
    }

    /// Stops the relay after the current batch is sent and marked, and waits up to `timeout`. Another relay resolves
    /// anything left.
    ///
    /// # Errors
    /// Returns the error that had already stopped the relay, if any.
    pub fn stop(mut self, timeout: Duration) -> Result<(), OutboxError> {
        self.stop = None;
        if self.ended.recv_timeout(timeout) == Err(RecvTimeoutError::Timeout) {
            tracing::warn!("the outbox relay did not stop in time; leaving its thread running");
            self.thread = None;
        }
        let error = self.error.lock().unwrap_or_else(PoisonError::into_inner).take();
        error.map_or(Ok(()), Err)
    }
}

impl Drop for Relay {
    /// Every step has a timeout, so this cannot block indefinitely.
    fn drop(&mut self) {
        self.stop = None;
        if let Some(thread) = self.thread.take() {
            // The panic hook has already reported any panic.
            let _ = thread.join();
        }
    }
}

fn run(mut worker: RelayWorker, stopped: &Receiver<()>) -> Result<(), OutboxError> {
    let is_stopped = |worker: &mut RelayWorker, wait: Duration| {
        if stopped.recv_timeout(wait) == Err(RecvTimeoutError::Disconnected) {
            worker.stop();
        }
    };
    loop {
        match worker.step()? {
            Effect::Stopped => return Ok(()),
            Effect::Wait(ms) => is_stopped(&mut worker, Duration::from_millis(ms)),
            _ => is_stopped(&mut worker, Duration::ZERO),
        }
    }
}
