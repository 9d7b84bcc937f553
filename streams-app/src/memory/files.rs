//! The records of input files, which can be examined and sorted before they are used.

use std::collections::BTreeMap;

use streams_core::test_driver::{LogRecord, any_partition};
use streams_dsl::{BoxError, TopicPartition};

use super::Event;
use super::sort::sorted;
use super::spool::{Spool, Stored};

/// The stored timestamp of an event without one.
pub(super) const NO_TIMESTAMP: i64 = i64::MIN;

type OnUnreadable = Box<dyn Fn(&str, &str) + Send + Sync>;

/// Events in their partitions. Large input is kept in a temporary file.
#[derive(Default)]
pub struct Files {
    pub(super) spool: Spool,
    /// A topic has one partition unless `--topic` says otherwise.
    pub(super) partitions: BTreeMap<String, i32>,
    /// The timestamp that an event without one gets.
    pub now_ms: i64,
    /// Whether the timestamps are log times, so that the order of the events is settled.
    pub is_log_time: bool,
    /// Gets the origin and the error of each line that cannot be read. Without it, the first such line ends the reading.
    pub on_unreadable: Option<OnUnreadable>,
    pub(super) latest_ms: Option<i64>,
    /// The likely cause of a failure, if a file is one line with a JSON array. Its topic may also hold arrays.
    pub(super) array_advice: Option<String>,
}

fn event(topic: &str, (record, origin): Stored) -> Event {
    Event {
        topic: topic.to_owned(),
        key: record.key,
        value: record.value,
        timestamp_ms: Some(record.timestamp_ms).filter(|time_ms| *time_ms != NO_TIMESTAMP),
        headers: record.headers,
        origin,
    }
}

pub(super) fn record(event: Event) -> Stored {
    let record = LogRecord {
        offset: 0,
        timestamp_ms: event.timestamp_ms.unwrap_or(NO_TIMESTAMP),
        key: event.key,
        value: event.value,
        headers: event.headers,
    };
    (record, event.origin)
}

impl Files {
    /// Creates an empty input at the current time.
    #[must_use]
    pub fn now() -> Self {
        Files {
            now_ms: jiff::Timestamp::now().as_millisecond(),
            ..Files::default()
        }
    }

    pub(super) fn push(&mut self, event: Event) -> Result<(), BoxError> {
        if self.is_log_time && event.timestamp_ms.is_none() {
            let origin = event.origin.as_deref().unwrap_or("an event");
            return Err(
                format!("{origin}: --log-time needs a timestamp; add \"timestamp\" or pass --time-field").into(),
            );
        }
        let count = *self.partitions.entry(event.topic.clone()).or_insert(1);
        let at = TopicPartition::new(&*event.topic, any_partition(event.key.as_deref(), Some(count)));
        self.latest_ms = self.latest_ms.max(event.timestamp_ms);
        let (record, origin) = record(event);
        self.spool.push(at, &record, origin.as_deref())
    }

    fn partitions_of(&self, topic: &str) -> Vec<TopicPartition> {
        let all = self.spool.partitions().map(|(at, _)| at);
        all.filter(|at| *at.topic == *topic).cloned().collect()
    }

    /// Returns each partition with its number of events.
    pub fn sizes(&self) -> impl Iterator<Item = (&TopicPartition, i64)> {
        self.spool.partitions()
    }

    /// Passes a topic's events to `visit` with their partitions, one partition after another.
    ///
    /// # Errors
    /// Fails if `visit` does, or if the temporary file cannot be read.
    pub fn visit(
        &self,
        topic: &str,
        mut visit: impl FnMut(i32, Event) -> Result<(), BoxError>,
    ) -> Result<(), BoxError> {
        for at in self.partitions_of(topic) {
            self.spool
                .records(at.clone())
                .try_for_each(|record| visit(at.partition, event(topic, record?)))?;
        }
        Ok(())
    }

    /// Sorts each partition of a topic, keeping the order of equal keys. `key` gets the events as [`visit`](Self::visit) passes
    /// them, and can change them.
    ///
    /// # Errors
    /// Fails if `key` does, or if the temporary file cannot be used.
    pub fn sort(
        &mut self,
        topic: &str,
        mut key: impl FnMut(&mut Event) -> Result<i64, BoxError>,
    ) -> Result<(), BoxError> {
        self.filter_and_sort(topic, |event| key(event).map(Some))
    }

    /// Like [`sort`](Self::sort), but removes the events without a key.
    ///
    /// # Errors
    /// Fails if `key` does, or if the temporary file cannot be used.
    pub fn filter_and_sort(
        &mut self,
        topic: &str,
        mut key: impl FnMut(&mut Event) -> Result<Option<i64>, BoxError>,
    ) -> Result<(), BoxError> {
        for at in self.partitions_of(topic) {
            let keyed = self.spool.records(at.clone()).map(|stored| {
                let mut event = event(topic, stored?);
                Ok(key(&mut event)?.map(|key| (key, record(event))))
            });
            let runs = sorted(keyed.filter_map(Result::transpose))?;
            self.spool.clear(&at);
            runs.merge(|(record, origin)| self.spool.push(at.clone(), &record, origin.as_deref()))?;
        }
        Ok(())
    }
}
