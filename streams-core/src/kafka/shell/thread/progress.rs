//! Runs a stream thread's progress polls (see `runtime/processing/progress.rs`) in the background, because an
//! unreachable broker would otherwise block the thread.

use std::sync::mpsc::{self, Receiver, Sender, TryRecvError};

use crate::config::{ClientIds, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::consumer::{BatchConsumer, WakeHandle};
use crate::kafka::errors::ClientError;
use crate::kafka::properties::ClientProperties;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::target::with_tokens;
use crate::runtime::{ProgressRequest, ProgressResponse, StreamThreadCore};

/// The timeout of each request, in milliseconds.
const REQUEST_MS: u64 = 5_000;

/// The result of a poll and the wall-clock time when it ended.
type Polled = (Option<ProgressResponse>, i64);

pub(crate) struct ProgressPoller {
    thread_name: String,
    properties: ClientProperties,
    wake: WakeHandle,
    /// Started by the first poll: most topologies never need one.
    worker: Option<(Sender<ProgressRequest>, Receiver<Polled>)>,
}

impl ProgressPoller {
    pub(crate) fn new(config: &StreamsConfig, ids: &ClientIds, thread: usize, wake: WakeHandle) -> Self {
        let thread_name = format!("{}-progress", ids.stream_thread(thread));
        let mut properties = config.main_consumer_properties(ids, thread);
        // A busy task always has an open transaction, and `read_committed` would wait for it.
        properties.push(("isolation.level".to_owned(), "read_uncommitted".to_owned()));
        properties.push(("client.id".to_owned(), thread_name.clone()));
        // No one would read the statistics.
        properties.push(("statistics.interval.ms".to_owned(), "0".to_owned()));
        ProgressPoller {
            thread_name,
            properties: with_tokens(config, properties),
            wake,
            worker: None,
        }
    }

    /// Passes a finished poll to the core and starts the next one if it is due.
    pub(super) fn serve(&mut self, core: &mut StreamThreadCore, clock: Clock) -> ProcessResult {
        let stopped = || Error::bug("the thread that polls the input's progress has stopped");
        match self.worker.as_ref().map(|(_, results)| results.try_recv()) {
            Some(Ok((response, finished_ms))) => core.on_progress(response, finished_ms)?,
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
        let consumer = BatchConsumer::new(self.properties.clone()).map_err(|error| Error::Kafka {
            what: "creating the consumer that polls the input's progress".to_owned(),
            code: error.name.clone(),
            message: error.to_string(),
        })?;
        let ((requests, pending), (finished, results)) = (mpsc::channel(), mpsc::channel());
        let (span, wake) = (tracing::Span::current(), self.wake.clone());
        let work = move || {
            let _stream_thread = span.entered();
            let mut is_failing = false;
            for request in pending {
                let response = poll(&consumer, &request);
                if let (Err(error), false) = (&response, is_failing) {
                    tracing::warn!(%error, "failed to poll the input's progress; ordered tasks, windows that close by the wall clock and joins with repartitioned tables wait until the brokers respond");
                }
                is_failing = response.is_err();
                if finished.send((response.ok(), clock.now_ms())).is_err() {
                    return;
                }
                wake.wake();
            }
        };
        let thread = std::thread::Builder::new().name(self.thread_name.clone()).spawn(work);
        thread.map_err(|error| Error::bug(format!("failed to start thread {}: {error}", self.thread_name)))?;
        Ok((requests, results))
    }
}

fn poll(consumer: &BatchConsumer, request: &ProgressRequest) -> Result<ProgressResponse, ClientError> {
    let mut response = ProgressResponse::default();
    if !request.committed.is_empty() {
        let committed = consumer.committed(&request.committed, REQUEST_MS)?.into_iter();
        for (at, found) in committed.filter_map(|(at, found)| Some((at, found?))) {
            response.committed.insert(at.clone(), found.offset);
            response.metadata.insert(at, found.metadata);
        }
    }
    let ends = consumer.list_offsets(
        &request.ends,
        OffsetSpec::Latest,
        Isolation::ReadUncommitted,
        REQUEST_MS,
    )?;
    response.ends = ends.into_iter().map(|(at, listed)| (at, listed.offset)).collect();
    Ok(response)
}
