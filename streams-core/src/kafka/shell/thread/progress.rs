//! Runs a stream thread's progress polls (see `runtime/processing/progress.rs`) in the background, because an
//! unreachable broker would otherwise block the thread.

mod ends;

use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender, TryRecvError};
use std::time::Duration;

use super::partition_counts::PolledCounts;
use crate::config;
use crate::config::{ClientIds, ProcessingOrder, StreamsConfig};
use crate::error::{Error, ProcessResult, bug};
use crate::kafka::consumer::{BatchConsumer, WakeHandle};
use crate::kafka::group::GroupTarget;
use crate::kafka::properties::ClientProperties;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::conditions::{ConditionKind, Conditions};
use crate::kafka::shell::target::with_tokens;
use crate::runtime::{ProgressRequest, ProgressResponse, StreamThreadCore};
use ends::Ends;

/// The timeout of the request for committed offsets, in milliseconds.
const REQUEST_MS: u64 = 5_000;
/// Polls that have been failing for this many milliseconds are reported. An election causes only a few failures.
const FAILING_MS: i64 = 5_000;
/// The pause between polls that keep failing. Each of them refreshes the cluster's metadata.
const BACKOFF: Duration = Duration::from_secs(1);

/// The result of a poll and the wall-clock time when it ended.
type Polled = (Option<(ProgressResponse, PolledCounts)>, i64);

pub(crate) struct ProgressPoller {
    thread_name: String,
    properties: ClientProperties,
    wake: WakeHandle,
    conditions: Arc<Conditions>,
    target: GroupTarget,
    is_log_time: bool,
    /// Started by the first poll: most topologies never need one.
    worker: Option<(Sender<ProgressRequest>, Receiver<Polled>)>,
}

impl ProgressPoller {
    pub(crate) fn new(
        config: &StreamsConfig,
        ids: &ClientIds,
        thread: usize,
        target: GroupTarget,
        wake: WakeHandle,
        conditions: Arc<Conditions>,
    ) -> Self {
        let thread_name = format!("{}-progress", ids.stream_thread(thread));
        let mut properties = config::main_consumer_properties(config, ids, thread);
        // A busy task always has an open transaction, and `read_committed` would wait for it.
        properties.push(("isolation.level".to_owned(), "read_uncommitted".to_owned()));
        properties.push(("client.id".to_owned(), thread_name.clone()));
        // No one would read the statistics.
        properties.push(("statistics.interval.ms".to_owned(), "0".to_owned()));
        ProgressPoller {
            thread_name,
            properties: with_tokens(config, properties),
            wake,
            conditions,
            target,
            is_log_time: config.processing_order == ProcessingOrder::LogTime,
            worker: None,
        }
    }

    /// Passes a finished poll to the core and starts the next one if it is due.
    pub(super) fn serve(&mut self, core: &mut StreamThreadCore, clock: Clock) -> ProcessResult {
        let stopped = || bug("the thread that polls the input's progress has stopped");
        match self.worker.as_ref().map(|(_, results)| results.try_recv()) {
            Some(Ok((response, finished_ms))) => {
                let response = response.map(|(response, counts)| counts.confirm(core, response));
                core.on_progress(response, finished_ms)?;
            }
            Some(Err(TryRecvError::Disconnected)) => return Err(stopped()),
            Some(Err(TryRecvError::Empty)) | None => {}
        }
        let Some(request) = core.progress_request(clock.now_ms()) else {
            return Ok(());
        };
        let worker = self.worker.take().map_or_else(|| self.start(clock), Ok)?;
        self.worker.insert(worker).0.send(request).map_err(|_| stopped())
    }

    /// Starts the worker, which exits when the poller is dropped.
    fn start(&self, clock: Clock) -> ProcessResult<(Sender<ProgressRequest>, Receiver<Polled>)> {
        let mut consumer = BatchConsumer::new(self.properties.clone()).map_err(|error| Error::Kafka {
            what: "creating the consumer that polls the input's progress".to_owned(),
            code: error.name.clone(),
            message: error.to_string(),
        })?;
        let ((requests, pending), (finished, results)) = (mpsc::channel(), mpsc::channel());
        let (span, wake) = (tracing::Span::current(), self.wake.clone());
        let (kind, name, conditions) = (
            ConditionKind::ProgressPollFailing,
            self.thread_name.clone(),
            Arc::clone(&self.conditions),
        );
        let mut ends = Ends::new(self.target.clone(), self.is_log_time);
        let work = move || {
            let _stream_thread = span.entered();
            let mut failing_since_ms = None;
            for request in &pending {
                let started_ms = clock.now_ms();
                let response = poll(&consumer, &mut ends, &request, started_ms);
                let finished_ms = clock.now_ms();
                // Nothing is assigned. This serves the client's events, which would otherwise pile up.
                let _ = consumer.fetch(0, 0, &mut Vec::new());
                match (&response, failing_since_ms) {
                    (Ok(_), _) => {
                        failing_since_ms = None;
                        if conditions.clear(kind, &name) {
                            tracing::info!("polling the input's progress succeeds again");
                        }
                    }
                    (Err(_), None) => failing_since_ms = Some(started_ms),
                    // No request arrives before the result is sent.
                    (Err(_), Some(_)) if pending.recv_timeout(BACKOFF) != Err(RecvTimeoutError::Timeout) => break,
                    (Err(error), Some(since_ms)) if finished_ms - since_ms >= FAILING_MS => {
                        conditions.raise(kind, &name, &describe(error, finished_ms - since_ms), finished_ms);
                    }
                    (Err(_), Some(_)) => {}
                }
                if finished.send((response.ok(), finished_ms)).is_err() {
                    break;
                }
                wake.wake();
            }
            conditions.clear(kind, &name);
        };
        let thread = std::thread::Builder::new().name(self.thread_name.clone()).spawn(work);
        thread.map_err(|error| bug(format!("failed to start thread {}: {error}", self.thread_name)))?;
        Ok((requests, results))
    }
}

fn describe(cause: &str, failing_ms: i64) -> String {
    format!(
        "failed to poll the input's progress for {} s, so ordered tasks, windows that close by the wall clock and joins \
         with repartitioned tables are waiting: {cause}",
        failing_ms / 1_000,
    )
}

/// Reads the committed offsets and then the end offsets.
fn poll(
    consumer: &BatchConsumer,
    ends: &mut Ends,
    request: &ProgressRequest,
    now_ms: i64,
) -> Result<(ProgressResponse, PolledCounts), String> {
    let mut response = ProgressResponse::default();
    if !request.committed.is_empty() {
        let committed = consumer.committed(&request.committed, REQUEST_MS);
        let committed =
            committed.map_err(|error| format!("{} {}: {}", error.operation, error.subject, error.message))?;
        for (at, found) in committed.into_iter().filter_map(|(at, found)| Some((at, found?))) {
            response.committed.insert(at.clone(), found.offset);
            response.metadata.insert(at, found.metadata);
        }
    }
    response.ends = ends.list(&request.ends, now_ms).map_err(|error| error.to_string())?;
    Ok((response, PolledCounts::of(&ends.reader, request)))
}
