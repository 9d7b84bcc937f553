//! Produces test records, with or without transactions.

use std::sync::{Mutex, MutexGuard, PoisonError};

use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use rdkafka::message::{DeliveryResult, Header, Message as _, OwnedHeaders};
use rdkafka::producer::{BaseRecord, Producer as _, ProducerContext, ThreadedProducer};
use rdkafka::{ClientConfig, ClientContext};

use crate::error::{Error, Result};
use crate::topics::REQUEST_LIMIT;
use crate::wait::{Deadline, poll};

/// A record to write.
///
/// # Example
/// ```
/// use streams_testkit::NewRecord;
/// let record = NewRecord::new("tenant-1", "17").at(1_000).header("trace", "abc").partition(0);
/// let tombstone = NewRecord::tombstone("tenant-1");
/// # let _ = (record, tombstone);
/// ```
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NewRecord {
    key: Option<Vec<u8>>,
    value: Option<Vec<u8>>,
    timestamp: Option<i64>,
    partition: Option<i32>,
    headers: Vec<(String, Option<Vec<u8>>)>,
}

impl NewRecord {
    /// Creates a record with a key and a value. For nulls, see [`tombstone`](Self::tombstone) and
    /// [`keyless`](Self::keyless).
    pub fn new(key: impl Into<Vec<u8>>, value: impl Into<Vec<u8>>) -> Self {
        Self {
            key: Some(key.into()),
            value: Some(value.into()),
            ..Self::default()
        }
    }

    /// Creates a record with a null key.
    pub fn keyless(value: impl Into<Vec<u8>>) -> Self {
        Self {
            value: Some(value.into()),
            ..Self::default()
        }
    }

    /// Creates a record with a null value.
    pub fn tombstone(key: impl Into<Vec<u8>>) -> Self {
        Self {
            key: Some(key.into()),
            ..Self::default()
        }
    }

    /// Sets the timestamp, in milliseconds since the Unix epoch. Defaults to the send time.
    #[must_use]
    pub fn at(mut self, timestamp_ms: i64) -> Self {
        self.timestamp = Some(timestamp_ms);
        self
    }

    /// Sets the partition. By default the key determines it.
    #[must_use]
    pub fn partition(mut self, partition: i32) -> Self {
        self.partition = Some(partition);
        self
    }

    /// Appends a header; names may repeat.
    #[must_use]
    pub fn header(mut self, name: impl Into<String>, value: impl Into<Vec<u8>>) -> Self {
        self.headers.push((name.into(), Some(value.into())));
        self
    }

    /// Appends a header with a null value.
    #[must_use]
    pub fn null_header(mut self, name: impl Into<String>) -> Self {
        self.headers.push((name.into(), None));
        self
    }

    /// Creates a record whose key and value can both be null.
    #[cfg(feature = "simulate")]
    pub(crate) fn nullable(key: Option<Vec<u8>>, value: Option<Vec<u8>>) -> Self {
        Self {
            key,
            value,
            ..Self::default()
        }
    }

    /// Converts the record for the client. The delivery report returns `index`.
    fn to_send<'a>(&'a self, topic: &'a str, index: usize) -> BaseRecord<'a, Vec<u8>, Vec<u8>, usize> {
        let mut base = BaseRecord::with_opaque_to(topic, index);
        base.key = self.key.as_ref();
        base.payload = self.value.as_ref();
        base.timestamp = self.timestamp;
        base.partition = self.partition;
        if !self.headers.is_empty() {
            let headers = OwnedHeaders::new_with_capacity(self.headers.len());
            base.headers = Some(self.headers.iter().fold(headers, |all, (key, value)| {
                all.insert(Header {
                    key,
                    value: value.as_ref(),
                })
            }));
        }
        base
    }
}

/// A record's index, and its partition and offset.
type Report = (usize, Result<(i32, i64), KafkaError>);

/// Collects the delivery report of each record by its index.
#[derive(Default)]
struct Reports(Mutex<Vec<Report>>);

impl Reports {
    fn lock(&self) -> MutexGuard<'_, Vec<Report>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ClientContext for Reports {}

impl ProducerContext for Reports {
    type DeliveryOpaque = usize;

    fn delivery(&self, result: &DeliveryResult<'_>, index: usize) {
        let report = match result {
            Ok(message) => Ok((message.partition(), message.offset())),
            Err((error, _)) => Err(error.clone()),
        };
        self.lock().push((index, report));
    }
}

type TestProducer = ThreadedProducer<Reports>;

fn producer(bootstrap: &str, transactional_id: Option<&str>) -> Result<TestProducer> {
    let mut config = ClientConfig::new();
    config
        .set("bootstrap.servers", bootstrap)
        .set("enable.idempotence", "true")
        .set("linger.ms", "2")
        .set("message.timeout.ms", REQUEST_LIMIT.as_millis().to_string())
        // Java's partitioner, which this library also uses.
        .set("partitioner", "murmur2_random");
    if let Some(id) = transactional_id {
        config
            .set("transactional.id", id)
            .set("transaction.timeout.ms", "60000");
    }
    config
        .create_with_context(Reports::default())
        .map_err(Error::client("create a producer"))
}

pub(crate) fn produce(
    bootstrap: &str,
    topic: &str,
    records: impl IntoIterator<Item = NewRecord>,
) -> Result<Vec<(i32, i64)>> {
    Writer::connect(bootstrap)?.produce(topic, records)
}

/// A producer that stays connected between writes.
pub struct Writer {
    producer: TestProducer,
}

impl std::fmt::Debug for Writer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Writer").finish_non_exhaustive()
    }
}

impl Writer {
    /// Creates the producer.
    ///
    /// # Errors
    /// [`Error::Client`].
    pub fn connect(bootstrap: &str) -> Result<Self> {
        let producer = producer(bootstrap, None)?;
        Ok(Self { producer })
    }

    /// Writes records and waits for their delivery. Returns their partitions and offsets.
    ///
    /// # Errors
    /// [`Error::Client`] with the first record that was not written. Replace the writer then, because late delivery
    /// reports would count for the next call.
    pub fn produce(&self, topic: &str, records: impl IntoIterator<Item = NewRecord>) -> Result<Vec<(i32, i64)>> {
        send_all(&self.producer, topic, records)
    }
}

fn send_all(
    producer: &TestProducer,
    topic: &str,
    records: impl IntoIterator<Item = NewRecord>,
) -> Result<Vec<(i32, i64)>> {
    let what = |index: usize| format!("write record {index} (counted from 0) to topic {topic}");
    let mut sent = 0;
    for record in records {
        send(producer, topic, &record, sent).map_err(Error::client(what(sent)))?;
        sent += 1;
    }
    producer
        .flush(REQUEST_LIMIT)
        .map_err(Error::client(format!("write to topic {topic}")))?;
    let mut reports = std::mem::take(&mut *producer.context().lock());
    reports.sort_by_key(|(index, _)| *index);
    if reports.len() != sent {
        return Err(Error::Timeout {
            waiting_for: format!("the delivery reports of {sent} records to topic {topic}"),
            waited: REQUEST_LIMIT,
            seen: format!("only {} arrived", reports.len()),
        });
    }
    reports
        .into_iter()
        .map(|(index, report)| report.map_err(Error::client(what(index))))
        .collect()
}

/// Waits while the client's queue is full.
fn send(producer: &TestProducer, topic: &str, record: &NewRecord, index: usize) -> Result<(), KafkaError> {
    let full = || KafkaError::MessageProduction(RDKafkaErrorCode::QueueFull);
    let outcome = poll(Deadline::after(REQUEST_LIMIT), || {
        match producer.send(record.to_send(topic, index)) {
            Err((error, _)) if error == full() => Ok(None),
            Err((error, _)) => Ok(Some(Err(error))),
            Ok(()) => Ok(Some(Ok(()))),
        }
    });
    match outcome {
        Ok(Some(sent)) => sent,
        _ => Err(full()),
    }
}

/// An open transaction for writing aborted or pending records to a topology's input.
///
/// Dropping it leaves the transaction open on the broker until its 60 s timeout, as a crash would.
pub struct Transaction {
    producer: TestProducer,
}

impl std::fmt::Debug for Transaction {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Transaction").finish_non_exhaustive()
    }
}

impl Transaction {
    /// Begins a transaction. Fences any older producer with the same id and aborts its open transaction.
    ///
    /// # Errors
    /// [`Error::Client`].
    pub fn begin(bootstrap: &str, transactional_id: &str) -> Result<Self> {
        let what = || format!("begin a transaction as {transactional_id}");
        let producer = producer(bootstrap, Some(transactional_id))?;
        producer
            .init_transactions(REQUEST_LIMIT)
            .map_err(Error::client(what()))?;
        producer.begin_transaction().map_err(Error::client(what()))?;
        Ok(Self { producer })
    }

    /// Writes records in the transaction and waits for their delivery.
    ///
    /// # Errors
    /// [`Error::Client`] with the first record that was not written.
    pub fn send(&self, topic: &str, records: impl IntoIterator<Item = NewRecord>) -> Result<Vec<(i32, i64)>> {
        send_all(&self.producer, topic, records)
    }

    /// Commits the transaction, which makes its records visible to read-committed consumers.
    ///
    /// # Errors
    /// [`Error::Client`], for example if another producer with the same id has started.
    pub fn commit(self) -> Result<()> {
        self.producer
            .commit_transaction(REQUEST_LIMIT)
            .map_err(Error::client("commit the transaction"))
    }

    /// Aborts the transaction. Read-committed consumers never see its records.
    ///
    /// # Errors
    /// [`Error::Client`].
    pub fn abort(self) -> Result<()> {
        self.producer
            .abort_transaction(REQUEST_LIMIT)
            .map_err(Error::client("abort the transaction"))
    }
}
