//! An application in the test's own process: its topics, state, lifecycle and output.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use streams_dsl::{KafkaStreams, State, StreamsBuilder, StreamsConfig};
use streams_testkit::{Isolation, Kafka, NewRecord, Record, wait_until};
use tempfile::TempDir;

use crate::{broker, unique};

/// The timeout for every wait, long enough for a busy host.
pub const LIMIT: Duration = Duration::from_secs(90);

/// A record as a case writes it: key, value (`None` = null), event time in milliseconds.
pub type Row<'a> = (&'a str, Option<&'a str>, i64);

type Configure = Box<dyn Fn(StreamsConfig) -> StreamsConfig + Send + Sync>;
type Topology = Box<dyn Fn(&StreamsBuilder, &Names) + Send + Sync>;

/// The topics of an application, by the short names that a case uses.
#[derive(Clone, Debug, Default)]
pub struct Names(BTreeMap<String, String>);

impl Names {
    /// The topic's name on the broker.
    ///
    /// # Panics
    /// When the case has no such topic.
    #[must_use]
    pub fn of(&self, short: &str) -> &str {
        self.0
            .get(short)
            .unwrap_or_else(|| panic!("the case has no topic {short}"))
    }
}

/// An application with its topics on a broker. Its settings are the cases' defaults: exactly-once, commits every 100 ms,
/// no cache.
pub struct Local {
    kafka: &'static Kafka,
    /// `application.id`.
    pub id: String,
    names: Names,
    properties: BTreeMap<String, String>,
    topology: Topology,
    configure: Configure,
    /// The first instance's state directory. Each further instance has a separate one.
    pub state: TempDir,
}

impl Local {
    /// An application on the shared broker, with topics (short name, partitions).
    ///
    /// # Panics
    /// If a topic cannot be created.
    #[must_use]
    pub fn new(
        case: &str,
        topics: &[(&str, i32)],
        topology: impl Fn(&StreamsBuilder, &Names) + Send + Sync + 'static,
    ) -> Self {
        let local = Self::without_topics(case, topology);
        topics.iter().fold(local, |mut local, (short, partitions)| {
            local.topic(short, *partitions, &[]);
            local
        })
    }

    /// Like [`new`](Self::new), for topics that are created later or have configs.
    ///
    /// # Panics
    /// If the state directory cannot be created.
    #[must_use]
    pub fn without_topics(case: &str, topology: impl Fn(&StreamsBuilder, &Names) + Send + Sync + 'static) -> Self {
        Self::on(broker(), case, topology)
    }

    /// As [`without_topics`](Self::without_topics), on another broker than the shared one.
    ///
    /// # Panics
    /// As there.
    #[must_use]
    pub fn on(
        kafka: &'static Kafka,
        case: &str,
        topology: impl Fn(&StreamsBuilder, &Names) + Send + Sync + 'static,
    ) -> Self {
        let settings = [
            ("processing.guarantee", "exactly_once_v2"),
            ("auto.offset.reset", "earliest"),
            ("commit.interval.ms", "100"),
            ("statestore.cache.max.bytes", "0"),
        ];
        Local {
            kafka,
            id: unique(case),
            names: Names::default(),
            properties: settings.map(|(key, value)| (key.to_owned(), value.to_owned())).into(),
            topology: Box::new(topology),
            configure: Box::new(|config| config),
            state: TempDir::new().unwrap_or_else(|error| panic!("{error}")),
        }
    }

    /// Creates a uniquely named topic and registers it under a short name.
    ///
    /// # Panics
    /// If it cannot be created.
    pub fn topic(&mut self, short: &str, partitions: i32, configs: &[(&str, &str)]) {
        let name = self.name_topic(short);
        ok(self.kafka.create_topic(&name, partitions, configs));
    }

    /// Gives a topic its name without making it.
    pub fn name_topic(&mut self, short: &str) -> String {
        let name = format!("{}.{short}", self.id);
        self.names.0.insert(short.to_owned(), name.clone());
        name
    }

    /// Another setting.
    #[must_use]
    pub fn with(mut self, key: &str, value: &str) -> Self {
        self.properties.insert(key.to_owned(), value.to_owned());
        self
    }

    /// Sets `processing.guarantee`. At-most-once also gets arrival order, which it requires.
    #[must_use]
    pub fn with_guarantee(self, guarantee: &str) -> Self {
        let local = self.with("processing.guarantee", guarantee);
        match guarantee {
            "at_most_once" => local.with("processing.order", "arrival"),
            _ => local,
        }
    }

    /// Sets `group.protocol`. `consumer` also gets arrival order, which it requires.
    #[must_use]
    pub fn with_protocol(self, protocol: &str) -> Self {
        let local = self.with("group.protocol", protocol);
        match protocol {
            "consumer" => local.with("processing.order", "arrival"),
            _ => local,
        }
    }

    /// Applies settings in code.
    #[must_use]
    pub fn configured(mut self, configure: impl Fn(StreamsConfig) -> StreamsConfig + Send + Sync + 'static) -> Self {
        self.configure = Box::new(configure);
        self
    }

    /// The broker.
    #[must_use]
    pub fn kafka(&self) -> &'static Kafka {
        self.kafka
    }

    /// The topic's name on the broker.
    #[must_use]
    pub fn name(&self, short: &str) -> &str {
        self.names.of(short)
    }

    /// The changelog topic of a store.
    #[must_use]
    pub fn changelog(&self, store: &str) -> String {
        format!("{}-{store}-changelog", self.id)
    }

    /// An instance that is not started.
    ///
    /// # Panics
    /// If the topology or the settings are rejected.
    #[must_use]
    pub fn instance_at(&self, state: &Path) -> KafkaStreams {
        self.instance_with(state, self.properties.clone())
    }

    fn instance_with(&self, state: &Path, mut properties: BTreeMap<String, String>) -> KafkaStreams {
        let builder = StreamsBuilder::new();
        (self.topology)(&builder, &self.names);
        properties.insert("application.id".to_owned(), self.id.clone());
        let bootstrap = properties.entry("bootstrap.servers".to_owned());
        bootstrap.or_insert_with(|| self.kafka.bootstrap().to_owned());
        properties.insert("state.dir".to_owned(), state.display().to_string());
        let config = (self.configure)(ok(StreamsConfig::from_properties(properties)));
        ok(KafkaStreams::new(ok(builder.build()), config))
    }

    /// Starts an instance on the first state directory.
    ///
    /// # Panics
    /// When it does not start.
    #[must_use]
    pub fn start(&self) -> KafkaStreams {
        let streams = self.instance_at(self.state.path());
        ok(streams.start());
        streams
    }

    /// Starts an instance and waits until its tasks run.
    ///
    /// # Panics
    /// When it does not.
    #[must_use]
    pub fn start_running(&self) -> KafkaStreams {
        let streams = self.start();
        wait_running(&streams);
        streams
    }

    /// As [`start_running`](Self::start_running), with another setting this time.
    ///
    /// # Panics
    /// As there.
    #[must_use]
    pub fn start_running_with(&self, key: &str, value: &str) -> KafkaStreams {
        let mut properties = self.properties.clone();
        properties.insert(key.to_owned(), value.to_owned());
        let streams = self.instance_with(self.state.path(), properties);
        ok(streams.start());
        wait_running(&streams);
        streams
    }

    /// Forgets the local state.
    ///
    /// # Panics
    /// If it cannot be removed.
    pub fn wipe(&self) {
        ok(std::fs::remove_dir_all(self.state.path().join(&self.id)));
    }

    /// Writes rows to partition 0 of a topic.
    ///
    /// # Panics
    /// If the broker rejects the request.
    pub fn produce(&self, short: &str, rows: &[Row<'_>]) {
        self.produce_to(short, 0, rows);
    }

    /// Writes rows to a partition of a topic.
    ///
    /// # Panics
    /// If the broker rejects the request.
    pub fn produce_to(&self, short: &str, partition: i32, rows: &[Row<'_>]) {
        let records = rows.iter().map(|row| record(row).partition(partition));
        ok(self.kafka.produce(self.name(short), records));
    }

    /// Waits until the group has committed this offset of partition 0 of a topic.
    ///
    /// # Panics
    /// On a timeout, or if the instance fails.
    pub fn wait_committed(&self, streams: &KafkaStreams, short: &str, offset: i64) {
        self.wait_committed_of(streams, short, 0, offset);
    }

    /// As [`wait_committed`](Self::wait_committed), for any partition.
    ///
    /// # Panics
    /// As there.
    pub fn wait_committed_of(&self, streams: &KafkaStreams, short: &str, partition: i32, offset: i64) {
        self.wait_committed_within(LIMIT, streams, short, partition, offset);
    }

    /// As [`wait_committed_of`](Self::wait_committed_of), with another limit.
    ///
    /// # Panics
    /// As there.
    pub fn wait_committed_within(
        &self,
        limit: Duration,
        streams: &KafkaStreams,
        short: &str,
        partition: i32,
        offset: i64,
    ) {
        let topic = self.name(short);
        // A broker that has just restarted may refuse connections or lead no partitions yet.
        let mut refused = None;
        let waited = wait_until(&format!("offset {offset} of {short}-{partition}"), limit, || {
            assert!(
                !streams.state().is_final(),
                "{}: {:?}",
                streams.state(),
                streams.error()
            );
            match self.kafka.topics().committed_offsets(&self.id, topic) {
                Ok(committed) => Ok(committed.get(&partition).is_some_and(|committed| *committed >= offset)),
                Err(error) => {
                    refused = Some(error);
                    Ok(false)
                }
            }
        });
        assert!(waited.is_ok(), "{waited:?}; refused on the way: {refused:?}");
    }

    /// Waits until everything in a topic is committed, markers at its end included.
    ///
    /// # Panics
    /// As [`wait_committed`](Self::wait_committed).
    pub fn wait_lag_0(&self, streams: &KafkaStreams, short: &str) {
        for (partition, end) in ok(self.kafka.topics().end_offsets(self.name(short))) {
            if end > 0 {
                self.wait_committed_of(streams, short, partition, end);
            }
        }
    }

    /// All committed records of a topic.
    ///
    /// # Panics
    /// If it cannot be read.
    #[must_use]
    pub fn records(&self, short: &str) -> Vec<Record> {
        ok(self.kafka.collect(self.name(short)))
    }

    /// All records of a topic, also those of open and aborted transactions.
    ///
    /// # Panics
    /// If it cannot be read.
    #[must_use]
    pub fn uncommitted(&self, short: &str) -> Vec<Record> {
        let collector = self.kafka.collector().isolation(Isolation::ReadUncommitted);
        ok(collector.collect(self.name(short)))
    }

    /// The committed rows of a topic whose values are texts: key, value, time.
    ///
    /// # Panics
    /// If it cannot be read.
    #[must_use]
    pub fn rows(&self, short: &str) -> Vec<(String, String, i64)> {
        let row = |record: &Record| (record.key_text(), record.value_text(), record.timestamp);
        self.records(short).iter().map(row).collect()
    }

    /// The committed rows of a topic whose values are counts (i64): key, count as text, time.
    ///
    /// # Panics
    /// If it cannot be read, or a value is not a count.
    #[must_use]
    pub fn counts(&self, short: &str) -> Vec<(String, String, i64)> {
        let row = |record: &Record| (record.key_text(), count_text(record.value.as_deref()), record.timestamp);
        self.records(short).iter().map(row).collect()
    }

    /// The live rows of a store of counts, by its changelog.
    ///
    /// # Panics
    /// If it cannot be read, or a value is not a count.
    #[must_use]
    pub fn stored_counts(&self, store: &str) -> BTreeMap<String, String> {
        let mut live = BTreeMap::new();
        for record in ok(self.kafka.collect(&self.changelog(store))) {
            match &record.value {
                Some(value) => live.insert(record.key_text(), count_text(Some(value))),
                None => live.remove(&record.key_text()),
            };
        }
        live
    }
}

/// A row as a record.
#[must_use]
pub fn record((key, value, time): &Row<'_>) -> NewRecord {
    let record = match value {
        Some(value) => NewRecord::new(*key, *value),
        None => NewRecord::tombstone(*key),
    };
    record.at(*time)
}

/// A count (i64, big-endian) as text; `null` for null.
///
/// # Panics
/// If the value is not a count.
#[must_use]
pub fn count_text(value: Option<&[u8]>) -> String {
    value.map_or_else(
        || "null".to_owned(),
        |value| {
            let bytes = <[u8; 8]>::try_from(value).unwrap_or_else(|_| panic!("{value:?} is no count"));
            i64::from_be_bytes(bytes).to_string()
        },
    )
}

/// Expected rows, in the shape of [`Local::rows`].
#[must_use]
pub fn expected(rows: &[(&str, &str, i64)]) -> Vec<(String, String, i64)> {
    let owned = |row: &(&str, &str, i64)| (row.0.to_owned(), row.1.to_owned(), row.2);
    rows.iter().map(owned).collect()
}

/// Waits until an instance runs all its tasks.
///
/// # Panics
/// When it does not in time.
pub fn wait_running(streams: &KafkaStreams) {
    let came = streams.wait_for(LIMIT, |state| state == State::Running || state.is_final());
    assert!(
        came && streams.state() == State::Running,
        "{}: {:?}",
        streams.state(),
        streams.error()
    );
}

/// Closes an instance in an orderly way.
///
/// # Panics
/// When it does not close in time, or ends in error.
pub fn stop(streams: &KafkaStreams) {
    assert!(streams.close(LIMIT), "not closed in time");
    assert_eq!(streams.state(), State::NotRunning, "{:?}", streams.error());
}

/// Waits for an instance to fail and returns the error message.
///
/// # Panics
/// If it keeps running.
#[must_use]
pub fn wait_error(streams: &KafkaStreams) -> String {
    assert!(
        streams.wait_for(LIMIT, |state| state == State::Error),
        "it is {}",
        streams.state()
    );
    streams.error().map(|error| error.to_string()).unwrap_or_default()
}

/// The changelog records that an instance has applied so far.
#[must_use]
pub fn restored(streams: &KafkaStreams) -> u64 {
    let statuses = streams.threads().into_iter().filter_map(|thread| thread.status);
    statuses.map(|status| status.totals.restored_records).sum()
}

fn ok<T, E: std::fmt::Display>(result: Result<T, E>) -> T {
    result.unwrap_or_else(|error| panic!("{error}"))
}
