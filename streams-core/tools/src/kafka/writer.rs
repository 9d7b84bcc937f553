//! Writes the records of many callers to one topic, outside transactions.

use std::sync::mpsc::{Receiver, Sender, channel};

use super::producer::TransactionalProducer;
use super::properties::ClientProperties;
use super::target::with_tokens;
use crate::config::{ClientIds, ProcessingGuarantee, StreamsConfig};
use crate::output::{ANY_PARTITION, OutputBuffer};
use crate::{BoxError, Headers};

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

type Reply = Box<dyn FnOnce(Result<Option<i64>, &str>) + Send>;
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
        let mut properties = config.producer_properties(&ClientIds::new(&config, "writer"), 1);
        properties.retain(|(name, _)| !["delivery.timeout.ms", "message.timeout.ms", "linger.ms"].contains(&&**name));
        properties.push(("message.timeout.ms".to_owned(), DELIVERY_MS.to_string()));
        let (properties, topic, (sender, jobs)) = (with_tokens(&config, properties), topic.to_owned(), channel());
        let thread = std::thread::Builder::new().name("writer".to_owned());
        thread.spawn(move || serve(&properties, &topic, &jobs))?;
        Ok(Writer(sender))
    }

    /// Calls `reply` when the brokers have acknowledged all the records, with the highest offset if they have reported one. After an
    /// error, any of the records may be in the topic.
    pub fn write(&self, records: Vec<NewRecord>, reply: impl FnOnce(Result<Option<i64>, &str>) + Send + 'static) {
        if let Err(unsent) = self.0.send((records, Box::new(reply))) {
            (unsent.0.1)(Err("the writer has stopped"));
        }
    }
}

fn serve(properties: &ClientProperties, topic: &str, jobs: &Receiver<Job>) {
    let mut kept = None;
    while let Ok(first) = jobs.recv() {
        let (batches, replies): (Vec<_>, Vec<_>) = std::iter::once(first).chain(jobs.try_iter()).unzip();
        // A producer that has failed is dropped, with the records that it still has.
        let write = || -> Result<_, BoxError> {
            let new = || TransactionalProducer::new(properties.clone()).map(|it| it.with_send_wait_ms(DELIVERY_MS));
            let mut producer = kept.take().map_or_else(new, Ok)?;
            let offsets = send(&mut producer, topic, &batches)?;
            kept = Some(producer);
            Ok(offsets)
        };
        match { write }() {
            Ok(offsets) => replies
                .into_iter()
                .zip(offsets)
                .for_each(|(reply, offset)| reply(Ok(offset))),
            Err(error) => {
                let error = error.to_string();
                tracing::warn!(
                    topic,
                    requests = replies.len(),
                    error,
                    "failed to write the records of HTTP requests"
                );
                replies.into_iter().for_each(|reply| reply(Err(&error)));
            }
        }
    }
}

/// Returns the highest offset of each batch.
fn send(
    producer: &mut TransactionalProducer,
    topic: &str,
    batches: &[Vec<NewRecord>],
) -> Result<Vec<Option<i64>>, BoxError> {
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
            buffer.push(
                topic,
                ANY_PARTITION,
                *timestamp_ms,
                Some(key.as_bytes()),
                Some(value),
                headers,
                slot,
            )?;
        }
    }
    let epoch = producer.begin()?;
    producer.send_all(&buffer).map_err(|error| error.to_string())?;
    producer.flush(DELIVERY_MS + 2_000)?;
    let reports = producer.reports(epoch);
    match reports.cause() {
        Some(failure) => Err(failure.to_string().into()),
        None if reports.acked < buffer.len() as u64 => Err("the client has discarded records".into()),
        None => Ok((1..).zip(batches).map(|(slot, _)| reports.highest(slot)).collect()),
    }
}
