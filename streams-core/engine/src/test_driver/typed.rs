//! Typed input and output topics for the test driver.

use std::collections::BTreeMap;

use super::driver::TopologyTestDriver;
use super::{LogRecord, broker_of};
use crate::error::{Error, ProcessResult};
use crate::serde::{DefaultSerde, Serde, SerdeError, SharedSerde};
use crate::{Headers, TaskId, TopicPartition};

/// A typed record that a test pipes or reads. Java: `TestRecord`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TestRecord<K, V> {
    /// The key; a nullable one is an `Option`.
    pub key: K,
    /// The value; a nullable one is an `Option`.
    pub value: V,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// The headers.
    pub headers: Headers,
}

impl<K, V> TestRecord<K, V> {
    /// Creates a record without headers. `timestamp_ms` is event time, in milliseconds since the Unix epoch.
    pub fn new(key: impl Into<K>, value: V, timestamp_ms: i64) -> Self {
        TestRecord {
            key: key.into(),
            value,
            timestamp_ms,
            headers: Headers::default(),
        }
    }
}

/// A typed input topic. Keys are converted with `Into`, so `"acme"` works for a `String`. Write nulls with `Option`:
/// `None` for a value, `None::<String>` for a key.
///
/// Java counterpart: `TestInputTopic`.
pub struct TestInput<K, V> {
    topic: String,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
}

impl<K: 'static, V: 'static> TestInput<K, V> {
    /// Creates an input topic that uses the types' default serdes.
    #[must_use]
    pub fn of(topic: &str) -> Self
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        Self::with(topic, K::shared(), V::shared())
    }

    /// Creates an input topic that uses these serdes.
    pub fn with(topic: &str, key: impl Serde<K>, value: impl Serde<V>) -> Self {
        TestInput {
            topic: topic.to_owned(),
            key: std::sync::Arc::new(key),
            value: std::sync::Arc::new(value),
        }
    }

    /// Pipes one record and processes everything that results from it. `timestamp_ms` is event time, in milliseconds
    /// since the Unix epoch. Java: `pipeInput`.
    ///
    /// # Errors
    /// Fails if there is no such topic, the record cannot be written, or the topology fails.
    pub fn pipe(
        &self,
        driver: &mut TopologyTestDriver,
        key: impl Into<K>,
        value: V,
        timestamp_ms: i64,
    ) -> ProcessResult {
        self.pipe_record(driver, &TestRecord::new(key, value, timestamp_ms))
    }

    /// Pipes one record in, with its headers.
    ///
    /// # Errors
    /// As [`pipe`](Self::pipe).
    pub fn pipe_record(&self, driver: &mut TopologyTestDriver, record: &TestRecord<K, V>) -> ProcessResult {
        let (key, value) = (self.key_bytes(&record.key)?, self.value_bytes(&record.value)?);
        driver.pipe(
            &self.topic,
            key.as_deref(),
            value.as_deref(),
            record.timestamp_ms,
            &record.headers,
        )
    }

    /// Pipes a batch of keys, values and event times (ms since the Unix epoch). As in [`TopologyTestDriver::pipe_all`],
    /// all are appended before the first is processed.
    ///
    /// # Errors
    /// As [`pipe`](Self::pipe).
    pub fn pipe_all<IK: Into<K>>(
        &self,
        driver: &mut TopologyTestDriver,
        records: impl IntoIterator<Item = (IK, V, i64)>,
    ) -> ProcessResult {
        let mut written = Vec::new();
        for (key, value, timestamp_ms) in records {
            written.push((self.key_bytes(&key.into())?, self.value_bytes(&value)?, timestamp_ms));
        }
        let records = written
            .iter()
            .map(|(key, value, timestamp_ms)| (key.as_deref(), value.as_deref(), *timestamp_ms));
        driver.pipe_all(&self.topic, records)
    }

    fn key_bytes(&self, key: &K) -> ProcessResult<Option<Vec<u8>>> {
        self.written("key", |topic, out| self.key.serialize(topic, key, out))
    }

    fn value_bytes(&self, value: &V) -> ProcessResult<Option<Vec<u8>>> {
        self.written("value", |topic, out| self.value.serialize(topic, value, out))
    }

    fn written(
        &self,
        what: &'static str,
        write: impl FnOnce(&str, &mut Vec<u8>) -> Result<bool, SerdeError>,
    ) -> ProcessResult<Option<Vec<u8>>> {
        let mut bytes = Vec::new();
        let present = write(&self.topic, &mut bytes).map_err(|source| Error::Serialize {
            what,
            node: "the test input".to_owned(),
            task: TaskId::new(0, 0),
            topic: self.topic.clone(),
            place: None,
            source,
        })?;
        Ok(present.then_some(bytes))
    }
}

/// A typed output topic. It reads each committed record once, partition by partition. The driver holds the position, so
/// two outputs for one topic share it. Read values that may be tombstones as `Option<V>`.
///
/// It can also read repartition topics and changelogs, by their full names (`app-counts-changelog`).
///
/// Java counterpart: `TestOutputTopic`, which throws on an empty topic where this returns `None`.
pub struct TestOutput<K, V> {
    topic: String,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
}

impl<K: 'static, V: 'static> TestOutput<K, V> {
    /// Creates an output topic that uses the types' default serdes. These read windowed keys without their end; to get
    /// it, pass a `TimeWindowed::of_size` to [`with`](Self::with).
    #[must_use]
    pub fn of(topic: &str) -> Self
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        Self::with(topic, K::shared(), V::shared())
    }

    /// Creates an output topic that uses these serdes.
    pub fn with(topic: &str, key: impl Serde<K>, value: impl Serde<V>) -> Self {
        TestOutput {
            topic: topic.to_owned(),
            key: std::sync::Arc::new(key),
            value: std::sync::Arc::new(value),
        }
    }

    /// Returns the next unread record, or `None` if there is none. Java: `readRecord`.
    ///
    /// # Errors
    /// Fails if the topic does not exist or the record fails to deserialize. That record still counts as read.
    pub fn read_record(&self, driver: &mut TopologyTestDriver) -> ProcessResult<Option<TestRecord<K, V>>> {
        if broker_of(driver).partitions(&self.topic).is_none() {
            return Err(driver.no_topic(&self.topic));
        }
        let next = driver.read_next(&self.topic);
        next.map(|(partition, record)| self.typed(partition, record))
            .transpose()
    }

    /// Returns the key and value of the next record. Java: `readKeyValue`.
    ///
    /// # Errors
    /// As [`read_record`](Self::read_record).
    pub fn read_key_value(&self, driver: &mut TopologyTestDriver) -> ProcessResult<Option<(K, V)>> {
        Ok(self.read_record(driver)?.map(|record| (record.key, record.value)))
    }

    /// Returns the value of the next record. Java: `readValue`.
    ///
    /// # Errors
    /// As [`read_record`](Self::read_record).
    pub fn read_value(&self, driver: &mut TopologyTestDriver) -> ProcessResult<Option<V>> {
        Ok(self.read_record(driver)?.map(|record| record.value))
    }

    /// Returns all unread records. Java: `readRecordsToList`.
    ///
    /// # Errors
    /// As [`read_record`](Self::read_record).
    pub fn read_records_to_list(&self, driver: &mut TopologyTestDriver) -> ProcessResult<Vec<TestRecord<K, V>>> {
        let mut all = Vec::new();
        while let Some(record) = self.read_record(driver)? {
            all.push(record);
        }
        Ok(all)
    }

    /// Returns the keys and values of all unread records. Java: `readKeyValuesToList`.
    ///
    /// # Errors
    /// As [`read_record`](Self::read_record).
    pub fn read_key_values_to_list(&self, driver: &mut TopologyTestDriver) -> ProcessResult<Vec<(K, V)>> {
        let records = self.read_records_to_list(driver)?.into_iter();
        Ok(records.map(|record| (record.key, record.value)).collect())
    }

    /// Returns the last value of each key among the unread records. A tombstone is kept as a `None` value. Java:
    /// `readKeyValuesToMap`.
    ///
    /// # Errors
    /// As [`read_record`](Self::read_record).
    pub fn read_key_values_to_map(&self, driver: &mut TopologyTestDriver) -> ProcessResult<BTreeMap<K, V>>
    where
        K: Ord,
    {
        Ok(self.read_key_values_to_list(driver)?.into_iter().collect())
    }

    /// Returns the values of all unread records. Java: `readValuesToList`.
    ///
    /// # Errors
    /// As [`read_record`](Self::read_record).
    pub fn read_values_to_list(&self, driver: &mut TopologyTestDriver) -> ProcessResult<Vec<V>> {
        let records = self.read_records_to_list(driver)?.into_iter();
        Ok(records.map(|record| record.value).collect())
    }

    /// Returns the number of unread records. Java: `getQueueSize`.
    #[must_use]
    pub fn queue_size(&self, driver: &TopologyTestDriver) -> usize {
        driver.unread(&self.topic).count()
    }

    /// Returns `true` if there are no unread records.
    #[must_use]
    pub fn is_empty(&self, driver: &TopologyTestDriver) -> bool {
        driver.unread(&self.topic).next().is_none()
    }

    fn typed(&self, partition: i32, record: LogRecord) -> ProcessResult<TestRecord<K, V>> {
        let unreadable = |what: &'static str, source: SerdeError| Error::Deserialize {
            what,
            topic_partition: TopicPartition::new(&*self.topic, partition),
            offset: record.offset,
            source,
        };
        let key = self.key.deserialize(&self.topic, record.key.as_deref());
        let value = self.value.deserialize(&self.topic, record.value.as_deref());
        Ok(TestRecord {
            key: key.map_err(|source| unreadable("key", source))?,
            value: value.map_err(|source| unreadable("value", source))?,
            timestamp_ms: record.timestamp_ms,
            headers: record.headers,
        })
    }
}
