//! Reads a test's committed output.

use std::collections::BTreeMap;
use std::time::Duration;

use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rdkafka::error::KafkaError;
use rdkafka::message::{BorrowedMessage, Headers as _, Message as _};
use rdkafka::{ClientConfig, Offset, TopicPartitionList};

use crate::error::{Error, Result};
use crate::topics::{Topics, ends, partitions_of};
use crate::wait::{Deadline, wait_until};

/// The timeout for reading a topic to its end.
const COLLECT_LIMIT: Duration = Duration::from_secs(120);
/// How long to wait for open transactions.
const SETTLE_LIMIT: Duration = Duration::from_secs(3);
/// The timeout of one poll.
const POLL_SLICE: Duration = Duration::from_millis(100);
/// The number of records read between checks of a condition.
const BATCH: usize = 1_000;
/// The number of records included in a timeout error.
const SHOWN: usize = 5;

/// A consumer's isolation level.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Isolation {
    /// Reads only committed records, up to the last stable offset.
    #[default]
    ReadCommitted,
    /// Reads all records, including aborted and pending ones, up to the high watermark.
    ReadUncommitted,
}

impl Isolation {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::ReadCommitted => "read_committed",
            Self::ReadUncommitted => "read_uncommitted",
        }
    }
}

/// A record read from a topic.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// The partition.
    pub partition: i32,
    /// The offset.
    pub offset: i64,
    /// The timestamp in milliseconds since the Unix epoch, or −1 if there is none.
    pub timestamp: i64,
    /// The key's bytes; `None` for null.
    pub key: Option<Vec<u8>>,
    /// The value's bytes; `None` for null (a tombstone).
    pub value: Option<Vec<u8>>,
    /// The headers, in order.
    pub headers: Vec<(String, Option<Vec<u8>>)>,
}

impl Record {
    fn read(message: &BorrowedMessage<'_>) -> Self {
        let headers = message.headers().map_or_else(Vec::new, |headers| {
            headers
                .iter()
                .map(|header| (header.key.to_owned(), header.value.map(<[u8]>::to_vec)))
                .collect()
        });
        Self {
            partition: message.partition(),
            offset: message.offset(),
            timestamp: message.timestamp().to_millis().unwrap_or(-1),
            key: message.key().map(<[u8]>::to_vec),
            value: message.payload().map(<[u8]>::to_vec),
            headers,
        }
    }

    /// Returns the key as a string. Null becomes `null`, and invalid UTF-8 is replaced.
    pub fn key_text(&self) -> String {
        text(self.key.as_deref())
    }

    /// Returns the value as a string. Null becomes `null`, and invalid UTF-8 is replaced.
    pub fn value_text(&self) -> String {
        text(self.value.as_deref())
    }

    /// Parses the value as JSON. `T` determines how nulls and missing fields are handled.
    ///
    /// # Errors
    /// [`Error::Usage`] with the record's position and text if the value does not parse as `T`.
    pub fn value_json<T: serde::de::DeserializeOwned>(&self) -> Result<T> {
        let bytes = self.value.as_deref().unwrap_or(b"null");
        serde_json::from_slice(bytes)
            .map_err(|error| Error::Usage(format!("cannot deserialize the value of {self}: {error}")))
    }

    /// Returns the value of the first header with this name, or `None` if it is missing or null.
    pub fn header(&self, name: &str) -> Option<&[u8]> {
        let (_, value) = self.headers.iter().find(|(key, _)| key == name)?;
        value.as_deref()
    }
}

fn text(bytes: Option<&[u8]>) -> String {
    bytes.map_or_else(
        || "null".to_owned(),
        |bytes| String::from_utf8_lossy(bytes).into_owned(),
    )
}

impl std::fmt::Display for Record {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self {
            partition,
            offset,
            timestamp,
            ..
        } = self;
        write!(
            f,
            "[{partition}@{offset} t={timestamp}] {} = {}",
            self.key_text(),
            self.value_text()
        )
    }
}

/// Returns the latest value of each key as strings, like a table: tombstones delete.
///
/// All records of a key must be in one partition, as with any key-based partitioner.
pub fn latest_by_key(records: &[Record]) -> BTreeMap<String, String> {
    let mut latest = BTreeMap::new();
    for record in records {
        match record.value {
            Some(_) => latest.insert(record.key_text(), record.value_text()),
            None => latest.remove(&record.key_text()),
        };
    }
    latest
}

/// A reader of entire topics, read-committed by default. Every call reads from the beginning, without joining a group.
#[derive(Debug, Clone)]
pub struct Collector {
    bootstrap: String,
    isolation: Isolation,
}

impl Collector {
    /// Creates a reader for the broker at `bootstrap` (`host:port`).
    pub fn new(bootstrap: impl Into<String>) -> Self {
        Self {
            bootstrap: bootstrap.into(),
            isolation: Isolation::ReadCommitted,
        }
    }

    /// Sets the isolation level.
    #[must_use]
    pub fn isolation(mut self, isolation: Isolation) -> Self {
        self.isolation = isolation;
        self
    }

    /// Returns a topic's records up to the current last stable offset (the high watermark if read-uncommitted), sorted
    /// by partition and offset.
    ///
    /// Waits up to 3 s for open transactions, because a broker acknowledges a commit before its records are readable.
    ///
    /// # Errors
    /// [`Error::Client`] if the topic does not exist; [`Error::Timeout`] if the end is not reached within 120 s.
    pub fn collect(&self, topic: &str) -> Result<Vec<Record>> {
        let mut reading = Reading::open(self, topic, Start::Beginning)?;
        if self.isolation == Isolation::ReadCommitted {
            reading.settle(&self.bootstrap)?;
        }
        reading.read_to_end(Deadline::after(COLLECT_LIMIT))?;
        Ok(reading.sorted())
    }

    /// Reads until `predicate` accepts the records read, and returns them sorted by partition and offset.
    ///
    /// The predicate receives them in arrival order, which is the topic's order only within a partition.
    ///
    /// # Errors
    /// [`Error::Timeout`] after `timeout`, with the number of records seen and the last ones; [`Error::Client`].
    pub fn wait_until(
        &self,
        topic: &str,
        timeout: Duration,
        mut predicate: impl FnMut(&[Record]) -> bool,
    ) -> Result<Vec<Record>> {
        let deadline = Deadline::after(timeout);
        let mut reading = Reading::open(self, topic, Start::Beginning)?;
        while !predicate(&reading.records) {
            if deadline.expired() {
                return Err(Error::Timeout {
                    waiting_for: format!("a condition on the records of {topic}"),
                    waited: timeout,
                    seen: seen(&reading.records),
                });
            }
            reading.some(deadline)?;
        }
        Ok(reading.sorted())
    }

    /// Waits like [`wait_until`](Self::wait_until) for at least `count` records.
    ///
    /// # Errors
    /// See `wait_until`.
    pub fn wait_for_count(&self, topic: &str, count: usize, timeout: Duration) -> Result<Vec<Record>> {
        self.wait_until(topic, timeout, |records| records.len() >= count)
    }

    /// Follows a topic from its current end, for tools that display new records.
    ///
    /// # Errors
    /// [`Error::Client`] if the topic does not exist.
    pub fn follow(&self, topic: &str) -> Result<Following> {
        Reading::open(self, topic, Start::End).map(Following)
    }
}

/// A reader of a topic's new records, returned by [`Collector::follow`].
pub struct Following(Reading);

impl Following {
    /// Returns the next record, or `None` if none arrives within `timeout`.
    ///
    /// # Errors
    /// [`Error::Client`] if the topic can no longer be read.
    pub fn next(&mut self, timeout: Duration) -> Result<Option<Record>> {
        let deadline = Deadline::after(timeout);
        while !deadline.expired() {
            if self.0.next(deadline)? {
                return Ok(self.0.records.pop());
            }
        }
        Ok(None)
    }
}

/// The position at which reading starts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Start {
    Beginning,
    /// After the currently committed records.
    End,
}

/// One pass over a topic.
struct Reading {
    topic: String,
    consumer: BaseConsumer,
    /// The end offset of each unfinished partition, for [`read_to_end`](Self::read_to_end).
    open: BTreeMap<i32, i64>,
    records: Vec<Record>,
}

impl Reading {
    fn open(collector: &Collector, topic: &str, start: Start) -> Result<Self> {
        let what = || format!("read topic {topic}");
        let consumer: BaseConsumer = ClientConfig::new()
            .set("bootstrap.servers", &collector.bootstrap)
            // librdkafka requires a group id. Without commits, the group is never created on the broker.
            .set("group.id", "streams-testkit-collector")
            .set("enable.auto.commit", "false")
            .set("enable.partition.eof", "true")
            .set("isolation.level", collector.isolation.name())
            .set("fetch.wait.max.ms", "50")
            .create()
            .map_err(Error::client(what()))?;
        let open = ends(&consumer, topic)?;
        let mut assignment = TopicPartitionList::new();
        for partition in 0..partitions_of(&consumer, topic)? {
            let end = open.get(&partition).filter(|_| start == Start::End);
            assignment
                .add_partition_offset(
                    topic,
                    partition,
                    end.map_or(Offset::Beginning, |end| Offset::Offset(*end)),
                )
                .map_err(Error::client(what()))?;
        }
        consumer.assign(&assignment).map_err(Error::client(what()))?;
        Ok(Self {
            topic: topic.to_owned(),
            consumer,
            open,
            records: Vec::new(),
        })
    }

    /// Waits until all transactions below the high watermark have ended, so that a just-committed one is read.
    fn settle(&mut self, bootstrap: &str) -> Result<()> {
        let high_watermarks = Topics::new(bootstrap).end_offsets(&self.topic)?;
        let settled = wait_until("all transactions to complete", SETTLE_LIMIT, || {
            self.open = ends(&self.consumer, &self.topic)?;
            let is_below = |(partition, end): (&i32, &i64)| self.open.get(partition).is_some_and(|open| open < end);
            Ok(!high_watermarks.iter().any(is_below))
        });
        match settled {
            Err(Error::Timeout { .. }) => Ok(()), // a transaction is intentionally open
            other => other,
        }
    }

    /// Reads each partition to its initial end offset. If it ends in markers or aborted records, the client's
    /// end-of-partition event signals the end.
    fn read_to_end(&mut self, deadline: Deadline) -> Result<()> {
        let ends = self.open.clone();
        while !self.open.is_empty() {
            if deadline.expired() {
                return Err(Error::Timeout {
                    waiting_for: format!("the end offsets of topic {}", self.topic),
                    waited: COLLECT_LIMIT,
                    seen: format!(
                        "partitions {:?} were not read to their end offsets; {}",
                        self.open.keys(),
                        seen(&self.records)
                    ),
                });
            }
            self.next(deadline)?;
        }
        let before_end = |record: &Record| ends.get(&record.partition).is_some_and(|end| record.offset < *end);
        self.records.retain(before_end);
        Ok(())
    }

    /// Reads up to one batch, or waits briefly if nothing is available.
    fn some(&mut self, deadline: Deadline) -> Result<()> {
        for _ in 0..BATCH {
            if !self.next(deadline)? {
                break;
            }
        }
        Ok(())
    }

    /// Handles the next record or event. Returns `false` if none arrived.
    fn next(&mut self, deadline: Deadline) -> Result<bool> {
        match self.consumer.poll(deadline.slice(POLL_SLICE)) {
            None => Ok(false),
            Some(Ok(message)) => {
                let record = Record::read(&message);
                let is_last = |end: &i64| record.offset + 1 >= *end;
                if self.open.get(&record.partition).is_some_and(is_last) {
                    self.open.remove(&record.partition);
                }
                self.records.push(record);
                Ok(true)
            }
            Some(Err(KafkaError::PartitionEOF(partition))) => {
                self.open.remove(&partition);
                Ok(false)
            }
            // The client reconnects by itself; the deadline bounds it.
            Some(Err(KafkaError::MessageConsumption(code))) if is_transport(code) => Ok(false),
            Some(Err(error)) => Err(Error::client(format!("read topic {}", self.topic))(error)),
        }
    }

    fn sorted(mut self) -> Vec<Record> {
        self.records.sort_by_key(|record| (record.partition, record.offset));
        self.records
    }
}

/// Summarizes the records seen, for a timeout error.
fn seen(records: &[Record]) -> String {
    if records.is_empty() {
        return "saw no records".to_owned();
    }
    let newest = records.iter().rev().take(SHOWN);
    let shown: String = newest.map(|record| format!("\n  {record}")).collect();
    format!("saw {} records, the newest first:{shown}", records.len())
}

fn is_transport(code: rdkafka::types::RDKafkaErrorCode) -> bool {
    use rdkafka::types::RDKafkaErrorCode as Code;
    matches!(
        code,
        Code::BrokerTransportFailure | Code::AllBrokersDown | Code::Resolve | Code::OperationTimedOut
    )
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests {
    use super::*;

    fn record(offset: i64, key: &str, value: Option<&str>) -> Record {
        Record {
            partition: 0,
            offset,
            timestamp: 5,
            key: Some(key.into()),
            value: value.map(Into::into),
            headers: vec![("h".to_owned(), None), ("h".to_owned(), Some(vec![1]))],
        }
    }

    #[test]
    fn a_tombstone_removes_its_key_from_the_latest_values() {
        let records = [
            record(0, "a", Some("1")),
            record(1, "b", Some("2")),
            record(2, "a", Some("3")),
            record(3, "b", None),
        ];
        let latest = latest_by_key(&records);
        assert_eq!(
            latest.into_iter().collect::<Vec<_>>(),
            [("a".to_owned(), "3".to_owned())]
        );
    }

    #[test]
    fn a_value_that_is_no_json_is_named_by_its_position() {
        assert_eq!(record(0, "k", Some("[1,2]")).value_json::<Vec<i32>>().unwrap(), [1, 2]);
        assert_eq!(record(0, "k", None).value_json::<Option<i32>>().unwrap(), None);
        let error = record(7, "k", Some("{")).value_json::<Vec<i32>>().unwrap_err();
        assert!(error.to_string().contains("[0@7 t=5] k = {"), "{error}");
    }

    #[test]
    fn a_timeout_shows_the_newest_records() {
        assert_eq!(seen(&[]), "saw no records");
        let records: Vec<_> = (0..7).map(|i| record(i, "k", Some("v"))).collect();
        let text = seen(&records);
        assert!(
            text.starts_with("saw 7 records, the newest first:\n  [0@6 t=5] k = v\n"),
            "{text}"
        );
        assert_eq!(text.lines().count(), 1 + SHOWN);
    }
}
