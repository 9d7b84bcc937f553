//! An application in log-time order whose output reveals the order of its input.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use streams_core::kafka::inspect::Inspector;
use streams_dsl::prelude::*;
use streams_dsl::{Reprocess, RunUntil};
use streams_testkit::{Kafka, NewRecord};

/// The size of a window, and its grace period, in milliseconds.
pub const WINDOW_MS: i64 = 2_000;
/// The topic config of an input.
pub const APPEND_TIME: (&str, &str) = ("message.timestamp.type", "LogAppendTime");

/// The values of each key, in order.
pub type Outputs = BTreeMap<String, Vec<String>>;

/// Returns the wall clock in milliseconds since the Unix epoch.
#[must_use]
#[allow(clippy::disallowed_methods, reason = "log time is the present")]
pub fn now_ms() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since.as_millis()).unwrap_or(0)
}

/// Returns a record of `<id>.usage`.
#[must_use]
pub fn event(project: &str, name: &str, event_ms: i64) -> NewRecord {
    NewRecord::new(name, format!("{event_ms} {project}"))
}

/// Returns the topology. It appends the project's current price to each event's name, and lists the events of each window when
/// that closes.
///
/// # Errors
/// When the DSL rejects it.
pub fn topology(id: &str) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let word = |value: &str, at| value.split(' ').nth(at).unwrap_or_default().to_owned();
    let by_value =
        Consumed::<String, String>::default().timestamps_by(move |_, value, _| word(value, 0).parse().unwrap_or(0));
    let usage = builder.stream_with(&format!("{id}.usage"), by_value);
    let prices = builder.table::<String, String>(&format!("{id}.prices"));
    let window = Duration::from_millis(WINDOW_MS.unsigned_abs());
    usage
        .map(move |name, value| (word(value, 1), name.clone()))
        .left_join_table(&prices, |_, name, price| {
            format!("{name}{}", price.map_or("", |price| price))
        })
        .group_by_key()
        .windowed_by(TimeWindows::of(window).grace(window))
        .emit_strategy(EmitStrategy::OnWindowClose)
        .aggregate(String::new, |_, name, names| format!("{names}{name},"), "windows")
        .to_stream()
        .select_key(|window, _| window.key.clone())
        .to(&format!("{id}.out"));
    builder.build()
}

/// Returns the settings of an instance.
#[must_use]
pub fn config(id: &str, bootstrap: &str, state_dir: &Path) -> StreamsConfig {
    let config = StreamsConfig::new(id, bootstrap).state_dir(state_dir);
    config.processing_order(ProcessingOrder::LogTime)
}

/// The topics and the state directory of one application.
pub struct Windows<'k> {
    /// The brokers.
    pub kafka: &'k Kafka,
    /// The application id, which is also the prefix of the topics.
    pub id: String,
    /// A directory for the state of its instances.
    pub state: tempfile::TempDir,
}

impl<'k> Windows<'k> {
    /// Creates the topics. The inputs get `configs`.
    ///
    /// # Errors
    /// When the brokers reject a request.
    pub fn new(kafka: &'k Kafka, partitions: i32, configs: &[(&str, &str)]) -> Result<Self, BoxError> {
        let (id, state) = (crate::unique("log-time"), tempfile::tempdir()?);
        for (name, configs) in [("usage", configs), ("prices", configs), ("out", &[])] {
            kafka.create_topic(&format!("{id}.{name}"), partitions, configs)?;
        }
        Ok(Windows { kafka, id, state })
    }

    /// Returns the full name of a topic.
    #[must_use]
    pub fn topic(&self, name: &str) -> String {
        format!("{}.{name}", self.id)
    }

    /// Returns the settings of an instance.
    #[must_use]
    pub fn config(&self) -> StreamsConfig {
        config(&self.id, self.kafka.bootstrap(), self.state.path())
    }

    /// Returns the committed records of a topic.
    ///
    /// # Errors
    /// When it cannot be read.
    pub fn read(&self, name: &str) -> streams_testkit::Result<Outputs> {
        let mut outputs = Outputs::new();
        for record in self.kafka.collect(&self.topic(name))? {
            outputs.entry(record.key_text()).or_default().push(record.value_text());
        }
        Ok(outputs)
    }

    /// Processes all input again, and returns the output.
    ///
    /// # Errors
    /// When the run fails.
    pub fn replay(&self) -> Result<Outputs, BoxError> {
        let replay = Reprocess::new(
            &topology(&self.id)?,
            &self.config(),
            &self.topic("replay"),
            RunUntil::now(),
        );
        replay.output_suffix("-replay").run()?;
        Ok(self.read("out-replay")?)
    }

    /// Returns whether the application has committed all its input, and the highest out-of-order count of a task.
    ///
    /// # Errors
    /// When its offsets cannot be read.
    pub fn progress(&self) -> Result<(bool, i64), BoxError> {
        let inputs = Inspector::new(&self.config())?.watermarks()?;
        let out_of_order = inputs.iter().map(|input| input.out_of_order_records).max();
        let is_drained = !inputs.is_empty() && inputs.iter().all(|input| input.lag == 0);
        Ok((is_drained, out_of_order.unwrap_or(0)))
    }
}
