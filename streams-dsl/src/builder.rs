//! The builder for DSL topologies.

mod dead_letters;
mod global_store;
mod tables;

use std::any::TypeId;
use std::sync::Arc;

use streams_core::serde::DefaultSerde;
use streams_core::topology::{TopicPattern, Topology, TopologyError};

use crate::config::{Consumed, Materialized};
use crate::graph::{Kind, Shared, Source};
use crate::internal::attach;
use crate::kstream::KStream;
use crate::ktable::KTable;
use crate::names::NameKind;
use crate::stores::StateStore;

use streams_core::topology::TopologyConfig;

/// Builds topologies of streams and tables.
///
/// Handles are cheap and reusable. Each call adds a step and returns a new handle.
///
/// ```
/// use streams_dsl::StreamsBuilder;
/// let builder = StreamsBuilder::new();
/// builder
///     .stream::<String, String>("lines")
///     .flat_map_values(|_key, line| line.split(' ').map(str::to_owned).collect::<Vec<_>>())
///     .group_by(|_key, word| word.clone())
///     .count("counts")
///     .to_stream()
///     .to("counts-by-word");
/// let topology = builder.build()?;
/// assert!(topology.describe().contains("Sub-topology: 1"));
/// # Ok::<(), streams_dsl::TopologyError>(())
/// ```
///
/// Java counterpart: `org.apache.kafka.streams.StreamsBuilder`.
#[derive(Clone, Default)]
pub struct StreamsBuilder {
    pub(crate) shared: Shared,
}

impl StreamsBuilder {
    /// Creates an empty builder.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Reads a topic with the types' default serdes. A null key or value of a non-optional type goes to the
    /// deserialization handler; use `Option<V>` if nulls are meaningful. Event times are the records' timestamps, in
    /// milliseconds since the Unix epoch.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<Option<String>, i64>("in").map(|key, value| (key.is_some().to_string(), *value)).to("out"))
    ///     .pipe("in", [(Some("a"), 1, at(5)), (None, 2, at(6))])
    ///     .gives("out", [("true", 1, at(5)), ("false", 2, at(6))]);
    /// ```
    ///
    /// Java counterpart: `StreamsBuilder.stream`.
    #[must_use]
    pub fn stream<K: DefaultSerde, V: DefaultSerde>(&self, topic: &str) -> KStream<K, V> {
        self.stream_with(topic, Consumed::default())
    }

    /// Reads a topic with explicit options. Java: `stream(topic, Consumed)`.
    #[must_use]
    pub fn stream_with<K: 'static, V: 'static>(&self, topic: &str, consumed: Consumed<K, V>) -> KStream<K, V> {
        self.stream_of([topic], consumed)
    }

    /// Reads one or more topics of the same types as a single stream. There is no order between the topics.
    ///
    /// Java counterpart: `stream(Collection)`.
    #[must_use]
    pub fn stream_of<'a, K: 'static, V: 'static>(
        &self,
        topics: impl IntoIterator<Item = &'a str>,
        consumed: Consumed<K, V>,
    ) -> KStream<K, V> {
        let topics: Vec<Arc<str>> = topics.into_iter().map(Arc::from).collect();
        if topics.is_empty() {
            self.shared
                .with(|graph| graph.found("a stream must read at least one topic"));
        }
        self.stream_from(topics, None, consumed)
    }

    /// Reads all topics whose entire names match a pattern, as [`stream_of`](Self::stream_of) reads topics by name.
    ///
    /// The application runs in a classic group, and also reads matching topics that are created later. It skips the topics
    /// that it writes itself, except those of `to_dynamic`. `KafkaStreams` rejects `group.protocol=streams` and `consumer`
    /// unless [`Topology::with_topics`] fixes the topics. The test driver reads the matching topics of
    /// [`DriverOptions::partitions`](crate::DriverOptions::partitions).
    ///
    /// ```
    /// use streams_dsl::prelude::*;
    /// let builder = StreamsBuilder::new();
    /// builder.stream_pattern::<String, i64>("usage-.*", Consumed::default()).to("usage");
    /// let partitions = [("usage-eu".to_owned(), 1), ("usage-us".to_owned(), 1)].into();
    /// let options = DriverOptions { partitions, ..DriverOptions::default() };
    /// let mut driver = TopologyTestDriver::new(&builder.build()?, options)?;
    /// TestInput::<String, i64>::of("usage-eu").pipe(&mut driver, "web", 7, 1_000)?;
    /// let usage = TestOutput::<String, i64>::of("usage");
    /// assert_eq!(usage.read_key_value(&mut driver)?, Some(("web".to_owned(), 7)));
    /// # Ok::<(), BoxError>(())
    /// ```
    ///
    /// Java counterpart: `stream(Pattern)`.
    ///
    /// # When the topics change
    ///
    /// - A matching topic is created. Each instance lists the topics every `pattern.refresh.interval.ms`, by default
    ///   twice a second. After a rebalance, the topic is read from its beginning, even with `auto.offset.reset=latest`.
    /// - It existed before the instance started. It starts by `auto.offset.reset`. Keep `earliest` if topics can appear
    ///   while the application is stopped.
    /// - It has another partition count. Before a repartition topic, any count works: a topic with 6 partitions raises
    ///   4 reading tasks to 6, and the stores keep their 4 partitions. If the records reach a store directly, the
    ///   application stops before it reads the topic.
    /// - A matching topic is deleted. A warning is logged, and the other topics continue. A task that waits for a quiet
    ///   partition can pause for 15 s. Wait for that warning and the rebalance before you create the same name again.
    /// - No topic matches. A warning is logged. No task runs until a topic is created, and the instance is not ready.
    /// - The application writes a matching topic. Its outputs, dead-letter topic and internal topics are skipped, as
    ///   are names that start with `__`. Topics chosen by `to_dynamic` and those of other applications are read.
    /// - Two patterns match one topic. The application stops.
    /// - A bounded run starts. It reads the topics that match at that time.
    ///
    /// Let the application read a new topic before you delete the last old one. Otherwise no offset of the pattern
    /// remains, and after a restart the start-up guards report lost offsets. The lockfile records the pattern, so a new
    /// topic is not a topology change.
    ///
    /// # Order and latency
    ///
    /// In event-time and log-time order, a topic that does not exist yet counts as a quiet partition. A record
    /// therefore waits for a listing that is 1 s newer than it, or `max.input.delay.ms` newer if that is less. A record
    /// of 11:59:59 waits for the first listing after 12:00:00. That adds 1 to 1.5 s of latency by default.
    ///
    /// If a topic is created at 12:00:00, its records from 11:59:59 on are thus processed in order. Older ones can be
    /// out of order, and dropped as `late`.
    ///
    /// A listing returns all topics that the application may describe. On a large cluster, raise
    /// `pattern.refresh.interval.ms`. In those two orders, the latency grows by up to the same amount. Rebalances and
    /// the group leader's periodic check also list the topics.
    #[must_use]
    pub fn stream_pattern<K: 'static, V: 'static>(&self, pattern: &str, consumed: Consumed<K, V>) -> KStream<K, V> {
        let pattern = TopicPattern::new(pattern);
        let pattern = pattern.map_err(|error| self.shared.with(|graph| graph.findings.push(error)));
        self.stream_from(Vec::new(), pattern.ok(), consumed)
    }

    fn stream_from<K: 'static, V: 'static>(
        &self,
        topics: Vec<Arc<str>>,
        pattern: Option<TopicPattern>,
        consumed: Consumed<K, V>,
    ) -> KStream<K, V> {
        let source = Source {
            topics,
            pattern,
            reset: consumed.reset,
            factory: consumed.source(),
            types: (TypeId::of::<(K, V)>(), std::any::type_name::<(K, V)>()),
        };
        let node = self.shared.with(|graph| {
            let name = graph.names.node(NameKind::Source, consumed.name.as_deref());
            graph.add(name, &[], Kind::Source(source))
        });
        KStream {
            builder: self.shared.clone(),
            node,
            key: Some(consumed.key),
            value: Some(consumed.value),
            sources: vec![node],
            key_changed: false,
        }
    }

    /// Reads a topic as a table: the last value of each key. A null value deletes the row. A record with a null key is
    /// [dropped](crate#dropped-records).
    ///
    /// Rows are stored only if a later step, such as a join, looks them up, or if the store is named with
    /// [`table_with`](Self::table_with).
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let prices = b.table::<String, i64>("prices");
    ///     b.stream::<String, i64>("orders").join_table(&prices, |_item, count, cents| count * cents).to("sums")
    /// })
    /// .pipe("prices", [("tea", Some(450), at(0))])
    /// .pipe("orders", [("tea", 2, at(1)), ("pot", 1, at(2))])
    /// .gives("sums", [("tea", 900, at(1))]);
    /// ```
    ///
    /// Java counterpart: `StreamsBuilder.table`.
    #[must_use]
    pub fn table<K: DefaultSerde, V: DefaultSerde + Clone>(&self, topic: &str) -> KTable<K, V> {
        self.table_with(topic, Consumed::default(), Materialized::unnamed())
    }

    /// Adds a store by name, for processors that connect to it. Java: `addStateStore`.
    pub fn add_state_store<K: 'static, V: 'static>(&self, store: StateStore<K, V>) -> &Self {
        let definition = store.definition();
        self.shared.with(|graph| {
            graph.stores.push(definition);
        });
        self
    }

    /// Declares that a replay needs every record that was ever written to an input topic, as it does for commands that change
    /// an account. Start-up and `streams doctor` then report finite retention and compaction, and `streams reprocess` does not
    /// skip the topic's beginning. Not in Java.
    ///
    /// ```
    /// use streams_dsl::prelude::*;
    /// let builder = StreamsBuilder::new();
    /// builder.require_history("commands").stream::<String, String>("commands").to("applied");
    /// builder.build()?;
    /// # Ok::<(), TopologyError>(())
    /// ```
    pub fn require_history(&self, topic: &str) -> &Self {
        self.shared.with(|graph| graph.required_history.push(topic.to_owned()));
        self
    }

    /// Declares a [`Problem`](crate::Problem) that processors report, so that the status page and `streams doctor` can describe
    /// it. Not in Java.
    ///
    /// ```
    /// use streams_dsl::{Problem, prelude::*};
    /// const REFUNDS: Problem = Problem::new("refunds", "Negative charges", "ask the sender why it refunds");
    /// struct Check;
    /// impl Processor<String, i64, String, i64> for Check {
    ///     fn process(&mut self, cx: &mut ProcessorContext<'_, String, i64>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
    ///         if *record.value < 0 {
    ///             cx.count_problem(&REFUNDS, 1);
    ///         }
    ///         Ok(cx.forward(record)?)
    ///     }
    /// }
    /// let builder = StreamsBuilder::new();
    /// builder.add_problem(REFUNDS).stream::<String, i64>("charges").process(|| Check).to("checked");
    /// builder.build()?;
    /// # Ok::<(), TopologyError>(())
    /// ```
    pub fn add_problem(&self, problem: crate::Problem) -> &Self {
        attach(self, std::sync::Arc::new(problem));
        self
    }

    /// Builds the topology without optimizations. It can be called again, and then includes any steps added since.
    ///
    /// Use [`build_with`](Self::build_with) to apply settings that affect the build, such as `topology.optimization`.
    ///
    /// # Errors
    /// Reports all problems together: invalid names and stores, topics read twice, and mismatched types.
    pub fn build(&self) -> Result<Topology, TopologyError> {
        self.build_with(&TopologyConfig::default())
    }

    /// Builds the topology with explicit options.
    ///
    /// ```
    /// use streams_dsl::{Optimization, StreamsBuilder, TopologyConfig};
    /// let builder = StreamsBuilder::new();
    /// builder.table::<String, i64>("prices").to_stream().to("out");
    /// let optimization = Optimization::ALL;
    /// let topology = builder.build_with(&TopologyConfig { optimization, ..TopologyConfig::default() })?;
    /// # let _ = topology;
    /// # Ok::<(), streams_dsl::TopologyError>(())
    /// ```
    ///
    /// [`TopologyConfig::of`] takes the options from the application's settings. An application fails to start if its
    /// settings request an option that its topology was built without; Java does not detect this.
    ///
    /// # Errors
    /// As [`build`](Self::build).
    pub fn build_with(&self, config: &TopologyConfig) -> Result<Topology, TopologyError> {
        self.shared.with(|graph| graph.build(*config))
    }
}
