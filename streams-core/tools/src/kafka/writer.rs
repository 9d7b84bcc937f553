//! Writes the records of many callers to one topic, outside transactions.

use std::sync::mpsc::{Receiver, Sender, channel};

use super::producer::TransactionalProducer;
use super::properties::ClientProperties;
use super::target::with_tokens;
use crate::config::{ClientIds, ProcessingGuarantee, StreamsConfig};
use crate::output::{ANY_PARTITION, OutputBuffer};
use crate::processor::TOO_LARGE;
use crate::{BoxError, Headers, config};

/// How long the brokers have to acknowledge a record, in milliseconds.
const DELIVERY_MS: u64 = 10_000;

/// A record for a [`Writer`].
pub struct NewRecord {
    /// Selects its partition.
    pub key: String,
    /// Its value.
    pub value: Vec<u8>,
    /// Its headers.
    pub headers: Headers,
    /// In milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
}

/// Why a write has failed. Any of its records may be in the topic.
#[derive(Clone, Debug, thiserror::Error)]
pub enum WriteError {
    /// It exceeds the topic's `max.message.bytes`.
    #[error("{0}")]
    TooLarge(String),
    /// It may succeed later.
    #[error("{0}")]
    Unconfirmed(String),
}

/// The partition and the offset of the record with the highest offset, if the brokers have reported one.
pub type Written = Result<Option<(i32, i64)>, WriteError>;
type Reply = Box<dyn FnOnce(Written) + Send>;
type Job = (Vec<NewRecord>, Reply);

/// An idempotent producer on a thread of its own, which ends with the last clone. What arrives during a write makes up the next one.
/// The callers must limit how much is waiting.
#[derive(Clone)]
pub struct Writer(Sender<Job>);

impl Writer {
    /// Starts the thread. It connects for the first write.
    ///
    /// # Errors
    /// Fails if the thread cannot be started.
    pub fn new(config: &StreamsConfig, topic: &str) -> Result<Self, BoxError> {
        let config = config.clone().processing_guarantee(ProcessingGuarantee::AtLeastOnce);
        let mut properties = config::producer_properties(&config, &ClientIds::new(&config, "writer"), 1);
        properties.retain(|(name, _)| !["delivery.timeout.ms", "message.timeout.ms", "linger.ms"].contains(&&**name));
        properties.push(("message.timeout.ms".to_owned(), DELIVERY_MS.to_string()));
        let (properties, topic, (sender, jobs)) = (with_tokens(&config, properties), topic.to_owned(), channel());
        let thread = std::thread::Builder::new().name("writer".to_owned());
        thread.spawn(move || serve(&properties, &topic, &jobs))?;
        Ok(Writer(sender))
    }

    /// Calls `reply` when the brokers have acknowledged all the records, or the write has failed.
    pub fn write(&self, records: Vec<NewRecord>, reply: impl FnOnce(Written) + Send + 'static) {
        if let Err(unsent) = self.0.send((records, Box::new(reply))) {
            (unsent.0.1)(Err(unconfirmed("the writer has stopped")));
        }
    }
}

fn serve(properties: &ClientProperties, topic: &str, jobs: &Receiver<Job>) {
    let mut kept = None;
    // A producer that has failed is dropped, with the records that it still has.
    let mut write = |batches: &[Vec<NewRecord>]| {
        let new = || TransactionalProducer::new(properties.clone()).map(|it| it.with_send_wait_ms(DELIVERY_MS));
        let mut producer = kept.take().map_or_else(new, Ok).map_err(unconfirmed)?;
        let written = send(&mut producer, topic, batches);
        kept = (!matches!(written, Err(WriteError::Unconfirmed(_)))).then_some(producer);
        written
    };
    while let Ok(first) = jobs.recv() {
        let (batches, replies): (Vec<_>, Vec<_>) = std::iter::once(first).chain(jobs.try_iter()).unzip();
        let mut together = write(&batches);
        if let Err(error) = &together {
            tracing::warn!(topic, requests = replies.len(), %error, "failed to write the records of HTTP requests");
        }
        let is_shared = batches.len() > 1;
        for ((index, batch), reply) in batches.iter().enumerate().zip(replies) {
            reply(match &together {
                Ok(positions) => Ok(positions.get(index).copied().flatten()),
                // The cause may be another caller's record.
                Err(WriteError::TooLarge(_)) if is_shared => {
                    let alone = write(std::slice::from_ref(batch));
                    if let Err(error @ WriteError::Unconfirmed(_)) = &alone {
                        together = Err(error.clone());
                    }
                    alone.map(|positions| positions.first().copied().flatten())
                }
                Err(error) => Err(error.clone()),
            });
        }
    }
}

fn unconfirmed(cause: impl ToString) -> WriteError {
    WriteError::Unconfirmed(cause.to_string())
}

/// Returns the position of each batch.
fn send(
    producer: &mut TransactionalProducer,
    topic: &str,
    batches: &[Vec<NewRecord>],
) -> Result<Vec<Option<(i32, i64)>>, WriteError> {
    let mut buffer = OutputBuffer::default();
    let topic = buffer.topic(topic);
    for (slot, records) in (1..).zip(batches) {
        for NewRecord {
            key,
            value,
            headers,
            timestamp_ms,
        } in records
        {
            let headers = headers.iter().map(|header| (&*header.key, header.value.as_deref()));
            buffer
                .push(
                    topic,
                    ANY_PARTITION,
                    *timestamp_ms,
                    Some(key.as_bytes()),
                    Some(value),
                    headers,
                    slot,
                )
                .map_err(unconfirmed)?;
        }
    }
    let epoch = producer.begin().map_err(unconfirmed)?;
    producer.send_all(&buffer).map_err(unconfirmed)?;
    producer.flush(DELIVERY_MS + 2_000).map_err(unconfirmed)?;
    let reports = producer.reports(epoch);
    match reports.cause() {
        Some(failure) if reports.rejected.iter().any(|it| it.code == TOO_LARGE) => {
            Err(WriteError::TooLarge(failure.to_string()))
        }
        Some(failure) => Err(unconfirmed(failure)),
        None if reports.acked < buffer.len() as u64 => Err(unconfirmed("the client has discarded records")),
        None => Ok((1..).zip(batches).map(|(slot, _)| reports.position(slot)).collect()),
    }
}
