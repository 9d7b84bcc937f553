//! Configuration under Java's key names, with this library's defaults, translated for librdkafka. Does no I/O.

mod client_keys;
mod clients;
mod docs;
mod ids;
mod librdkafka;
mod losses;
mod nearest;
mod oauthbearer;
mod oidc;
mod parse;
mod properties;
mod security;
mod settings;
pub mod table;
#[cfg(test)]
mod tests;
mod topology;
mod translate;
mod validate;

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

pub use clients::{
    allows_short_session, application_endpoint, client_rack, global_consumer_properties, group_instance_id,
    heartbeat_interval_ms, main_consumer_properties, max_poll_interval_ms, offset_reset, producer_properties,
    restore_consumer_properties, session_timeout_ms, transaction_timeout_ms,
};
pub use docs::render_documentation;
pub use ids::ClientIds;
pub use losses::{AcceptedLosses, NumberedLosses};
pub use oauthbearer::{OAuthBearerToken, OAuthBearerTokenCallback};
pub use properties::{Properties, env_properties};
pub use settings::{GroupProtocol, OffsetReset, OnError, ProcessingGuarantee, ProcessingOrder, is_ordered};
pub use topology::{DslStore, DslStoreFormat, Optimization, TopologyConfig, parse_optimization};
pub use validate::{ConfigError, ConfigProblem, ConfigWarning};

use crate::dead_letters::details::dropped_records_topic;
use crate::metrics::RecordingLevel;
use crate::trace::{Tracer, Tracing};
use clients::Scope;
use settings::Setting;

/// The client crate's record of an instance's clients. It is not a setting, so comparisons ignore it.
#[derive(Clone)]
struct ClientSetHandle(Option<Arc<dyn Any + Send + Sync>>);

impl PartialEq for ClientSetHandle {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// A key that is a field of [`StreamsConfig`].
struct Field {
    key: &'static str,
    get: fn(&StreamsConfig) -> String,
    set: fn(&mut StreamsConfig, &str) -> Result<(), String>,
}

/// Generates the struct, its setters and its key list from one declaration, so that they stay in sync.
macro_rules! settings {
    ($($(#[$doc:meta])* $key:literal $name:ident: $type:ty = $default:expr, ($($input:tt)*) => $value:expr;)*) => {
        /// An application's settings. Only `application.id` and `bootstrap.servers` are required. Times are in ms.
        ///
        /// `docs/configuration.md` describes how each key of Java's `StreamsConfig` is handled. Nothing is checked
        /// until [`validate`](Self::validate), which reports all problems together.
        ///
        /// ```
        /// use streams_core::config::StreamsConfig;
        /// let config = StreamsConfig::new("billing", "localhost:9092").num_stream_threads(2)
        ///     .state_dir("/var/lib/billing");
        /// assert_eq!(config.effective_commit_interval_ms(), 100);
        /// assert!(config.validate().is_ok_and(|warnings| warnings.is_empty()));
        /// ```
        ///
        /// Java counterpart: `org.apache.kafka.streams.StreamsConfig`.
        #[derive(Clone, PartialEq)]
        #[non_exhaustive]
        pub struct StreamsConfig {
            $($(#[$doc])* #[doc = ""] #[doc = concat!("Java key: `", $key, "`.")] pub $name: $type,)*
            clients: BTreeMap<(Scope, String), String>,
            notes: Vec<ConfigWarning>,
            topic_configs: BTreeMap<String, String>,
            client_tags: BTreeMap<String, String>,
            oauthbearer: Option<OAuthBearerTokenCallback>,
            tracing: Option<Tracing>,
            client_set: ClientSetHandle,
        }

        impl StreamsConfig {
            /// Creates a default configuration with `application.id` and `bootstrap.servers` (a comma-separated list of
            /// `host:port`).
            pub fn new(application_id: impl Into<String>, bootstrap_servers: impl Into<String>) -> Self {
                let mut config = StreamsConfig {
                    $($name: $default,)*
                    clients: BTreeMap::new(),
                    notes: Vec::new(),
                    topic_configs: BTreeMap::new(),
                    client_tags: BTreeMap::new(),
                    oauthbearer: None,
                    tracing: None,
                    client_set: ClientSetHandle(None),
                };
                config.application_id = application_id.into();
                config.bootstrap_servers = bootstrap_servers.into();
                config
            }

            $(#[doc = concat!("Sets `", $key, "`; see the field.")]
            #[must_use]
            pub fn $name(mut self, $($input)*) -> Self {
                self.$name = $value;
                self
            })*
        }

        static FIELDS: &[Field] = &[$(Field {
            key: $key,
            get: |config| config.$name.to_text(),
            set: |config, text| {
                config.$name = <$type as Setting>::from_text(text)?;
                Ok(())
            },
        },)*];
    };
}

settings! {
    /// The application's name, used as the group id and as the prefix of internal topics and client ids. Required.
    "application.id" application_id: String = String::new(), (value: impl Into<String>) => value.into();
    /// The bootstrap brokers, as a comma-separated list of `host:port`. Required.
    "bootstrap.servers" bootstrap_servers: String = String::new(), (value: impl Into<String>) => value.into();
    /// The number of stream threads. Default 1.
    "num.stream.threads" num_stream_threads: i32 = 1, (value: i32) => value;
    /// The processing guarantee. Default exactly-once; Java's is at-least-once.
    "processing.guarantee" processing_guarantee: ProcessingGuarantee = ProcessingGuarantee::ExactlyOnceV2,
        (value: ProcessingGuarantee) => value;
    /// The order in which tasks process records. Default `event_time`. Not in Java, whose order is `arrival`.
    "processing.order" processing_order: ProcessingOrder = ProcessingOrder::EventTime, (value: ProcessingOrder) => value;
    /// Under `log_time`, records that were written before this instant are ordered by their event time. Default: the instant that
    /// the application has stored, if any. Not in Java.
    "log.time.cutover" log_time_cutover: Option<settings::PointInTime> = None, (value: settings::PointInTime) => Some(value);
    /// Under `event_time` and `log_time`, how long a quiet input partition is waited for, in milliseconds. Default 1,000. Not in Java.
    "max.input.delay.ms" max_input_delay_ms: i64 = 1_000, (value: i64) => value;
    /// The pause between listings of the cluster's topics for a pattern, in milliseconds. Default 500. Not in Java.
    "pattern.refresh.interval.ms" pattern_refresh_interval_ms: i64 = 500, (value: i64) => value;
    /// How far an event time may be in the future, in milliseconds. Default: unlimited under `arrival`, otherwise 5 minutes.
    /// Not in Java.
    "max.time.ahead.ms" max_time_ahead_ms: Option<i64> = None, (value: i64) => Some(value);
    /// Under `event_time` and `log_time`, whether a Kafka record of a repartition topic holds many records. Default true.
    /// Not in Java.
    "repartition.packing" repartition_packing: bool = true, (value: bool) => value;
    /// The group protocol that assigns tasks. Default `auto`; Java's is `classic`.
    "group.protocol" group_protocol: GroupProtocol = GroupProtocol::Auto, (value: GroupProtocol) => value;
    /// The longest time between commits, ms. Default 30,000 in arrival order without exactly-once, else 100.
    "commit.interval.ms" commit_interval_ms: Option<i64> = None, (value: i64) => Some(value);
    /// Whether to commit as soon as the input is drained. Default true. Not in Java.
    "commit.adaptive" commit_adaptive: bool = true, (value: bool) => value;
    /// Whether processing continues while a commit is in flight. Default true. Not in Java.
    "commit.pipelined" commit_pipelined: bool = true, (value: bool) => value;
    /// The topics whose records may be processed again, as the error of a start-up guard prints them. Each entry works once.
    /// Default: none. Not in Java, where all may.
    "allow.input.replay" allow_input_replay: Option<String> = None, (value: impl Into<String>) => Some(value.into());
    /// The partitions that may continue at the start of their log although unread records were deleted, as
    /// `TOPIC:PARTITION:OFFSET`, separated by commas. Default: none. Not in Java, where `auto.offset.reset` decides.
    "allow.lost.input" allow_lost_input: Option<String> = None, (value: impl Into<String>) => Some(value.into());
    /// The stores that may start without their rows, as the error of a start-up guard prints them. Each entry works once.
    /// Default: none. Not in Java, where all may.
    "allow.lost.stores" allow_lost_stores: Option<String> = None, (value: impl Into<String>) => Some(value.into());
    /// The directory for local state. Default `/tmp/kafka-streams`, which causes a warning.
    "state.dir" state_dir: PathBuf = PathBuf::from("/tmp/kafka-streams"), (value: impl Into<PathBuf>) => value.into();
    /// The limit on all memory that the library manages, in bytes. Default 60 % of the cgroup limit, or else 25 % of
    /// host memory. Not in Java.
    "memory.max.bytes" memory_max_bytes: Option<i64> = None, (value: i64) => Some(value);
    /// The total cache size of all threads, in bytes; 0 emits every update. Default: derived from `memory.max.bytes`.
    "statestore.cache.max.bytes" statestore_cache_max_bytes: Option<i64> = None, (value: i64) => Some(value);
    /// How long a task waits for a partition without buffered records before it processes the others, in ms. −1 never
    /// waits; 0 (default) waits only for data known to be on the broker.
    "max.task.idle.ms" max_task_idle_ms: i64 = 0, (value: i64) => value;
    /// The number of buffered records at which a partition is paused. Default 1,000.
    "buffered.records.per.partition" buffered_records_per_partition: i32 = 1000, (value: i32) => value;
    /// How long cluster errors may stall a task before it fails, in ms. Default 300,000.
    "task.timeout.ms" task_timeout_ms: i64 = 300_000, (value: i64) => value;
    /// The longest wait for records when idle, in ms. Default 100.
    "poll.ms" poll_ms: i64 = 100, (value: i64) => value;
    /// The replication factor of internal topics; −1 (default) gives one replica per broker, up to 3, and no fewer
    /// than the brokers' default.
    "replication.factor" replication_factor: i32 = -1, (value: i32) => value;
    /// How often processed records are purged from repartition topics, in ms. Default 30,000.
    "repartition.purge.interval.ms" repartition_purge_interval_ms: i64 = 30_000, (value: i64) => value;
    /// How long the local state of a migrated task is kept, in ms. Default 600,000.
    "state.cleanup.delay.ms" state_cleanup_delay_ms: i64 = 600_000, (value: i64) => value;
    /// The extra retention of a windowed changelog beyond that of its store, in ms. Default one day.
    "windowstore.changelog.additional.retention.ms" windowstore_changelog_additional_retention_ms: i64 = 86_400_000,
        (value: i64) => value;
    /// The prefix of client ids. Default `<application.id>-<process id>`.
    "client.id" client_id: Option<String> = None, (value: impl Into<String>) => Some(value.into());
    /// The process id. Default: random, stored in the state directory. Not in Java.
    "process.id" process_id: Option<String> = None, (value: impl Into<String>) => Some(value.into());
    /// The longest time between heartbeats, in ms. Default: the broker's interval. Not in Java.
    "streams.heartbeat.max.ms" streams_heartbeat_max_ms: Option<i64> = None, (value: i64) => Some(value);
    /// The number of standby replicas per stateful task in a classic group. Default 0. A streams group uses its group
    /// config instead.
    "num.standby.replicas" num_standby_replicas: i32 = 0, (value: i32) => value;
    /// The number of changelog offsets by which a standby may lag when its task moves to it. It must also be within about
    /// a second of restoring. Default 10,000.
    "acceptable.recovery.lag" acceptable_recovery_lag: i64 = 10_000, (value: i64) => value;
    /// How many copies a classic group warms up at a time, beyond its standby replicas. Default 2; at least 1 is used.
    "max.warmup.replicas" max_warmup_replicas: i32 = 2, (value: i32) => value;
    /// The average number of changelog bytes per second that a stream thread's standby tasks may apply; 0 is unlimited.
    /// Default 33,554,432. Not in Java.
    "standby.update.max.bytes.per.second" standby_update_max_bytes_per_second: i64 = 33_554_432, (value: i64) => value;
    /// How often each running task is saved to the snapshot store, if one is set, in ms. Default 600,000. Not in Java.
    "snapshot.interval.ms" snapshot_interval_ms: i64 = 600_000, (value: i64) => value;
    /// The `host:port` at which this instance serves queries, advertised to group members and tools. Default: none.
    "application.server" application_server: Option<String> = None, (value: impl Into<String>) => Some(value.into());
    /// The topic for records that failed or were dropped. Default `<application.id>-dropped-records`.
    "errors.dead.letter.queue.topic.name" errors_dead_letter_queue_topic_name: Option<String> = None,
        (value: impl Into<String>) => Some(value.into());
    /// What to do with a record that fails to deserialize. Default: fail.
    "deserialization.exception.handler" deserialization_exception_handler: OnError = OnError::Fail,
        (value: OnError) => value;
    /// What to do with a record whose processing fails. Default: fail.
    "processing.exception.handler" processing_exception_handler: OnError = OnError::Fail, (value: OnError) => value;
    /// What to do with a record that cannot be written. Default: fail.
    "production.exception.handler" production_exception_handler: OnError = OnError::Fail, (value: OnError) => value;
    /// The level of detail of metrics. Default `INFO`, which reads no clock per record.
    "metrics.recording.level" metrics_recording_level: RecordingLevel = RecordingLevel::Info,
        (value: RecordingLevel) => value;
    /// The optimizations that the builder may apply; see [`TopologyConfig::of`]. Default: none.
    "topology.optimization" topology_optimization: Optimization = Optimization::default(),
        (value: Optimization) => value;
    /// Whether generated names of stores and repartition topics are an error; see [`TopologyConfig::of`]. Default false.
    "ensure.explicit.internal.resource.naming" ensure_explicit_internal_resource_naming: bool = false,
        (value: bool) => value;
    /// The storage backend of DSL stores; see [`TopologyConfig::of`]. Default RocksDB.
    "dsl.store.suppliers.class" dsl_store: DslStore = DslStore::RocksDb, (value: DslStore) => value;
    /// The data that DSL stores keep with each value; see [`TopologyConfig::of`]. Default: the event time.
    "dsl.store.format" dsl_store_format: DslStoreFormat = DslStoreFormat::Default, (value: DslStoreFormat) => value;
    /// Whether to stop instead of writing a record that is already older than its topic's `retention.ms`. Default true.
    /// Otherwise the record is written with a warning. Not in Java.
    "stop.on.expired.output" stop_on_expired_output: bool = true, (value: bool) => value;
    /// Whether a changed topology takes over when half of the instances have it, instead of at the first one. Default false.
    /// Not in Java.
    "deploy.switch.at.half" deploy_switch_at_half: bool = false, (value: bool) => value;
    /// Whether logs may include the keys and values of failing records. Default false. Not in Java.
    "log.record.content" log_record_content: bool = false, (value: bool) => value;
}

impl StreamsConfig {
    /// Returns `commit.interval.ms`, or its default: 30,000 in arrival order without exactly-once, otherwise 100.
    #[must_use]
    pub fn effective_commit_interval_ms(&self) -> i64 {
        self.commit_interval_ms.unwrap_or(match self.processing_guarantee {
            ProcessingGuarantee::ExactlyOnceV2 => 100,
            // Tasks downstream wait for commits.
            _ if is_ordered(self.processing_order) => 100,
            ProcessingGuarantee::AtLeastOnce | ProcessingGuarantee::AtMostOnce => 30_000,
        })
    }

    /// Returns the topic of failed and dropped records: `errors.dead.letter.queue.topic.name`, or else
    /// `<application.id>-dropped-records`.
    #[must_use]
    pub fn effective_dead_letter_topic(&self) -> String {
        let configured = self.errors_dead_letter_queue_topic_name.clone();
        configured.unwrap_or_else(|| dropped_records_topic(&self.application_id))
    }

    /// Sets the tracer, which creates spans for polling, processing, sending and committing, linked by the
    /// `traceparent` header. By default there is none, and no header is read or changed. [`Tracer`] has an example.
    #[must_use]
    pub fn tracer(mut self, tracer: impl Tracer + 'static) -> Self {
        self.tracing = Some(Tracing {
            tracer: Arc::new(tracer),
            group: Arc::default(),
        });
        self
    }
}

/// Returns `max.time.ahead.ms`, or its default for the processing order.
#[must_use]
pub fn effective_max_time_ahead_ms(config: &StreamsConfig) -> i64 {
    config.max_time_ahead_ms.unwrap_or(match config.processing_order {
        ProcessingOrder::Arrival => i64::MAX,
        ProcessingOrder::EventTime | ProcessingOrder::LogTime => 300_000,
    })
}

/// Returns `log.time.cutover` in milliseconds since the Unix epoch.
#[must_use]
pub fn log_time_cutover_ms(config: &StreamsConfig) -> Option<i64> {
    let since = config.log_time_cutover?.duration_since(std::time::UNIX_EPOCH);
    Some(i64::try_from(since.unwrap_or_default().as_millis()).unwrap_or(i64::MAX))
}

/// Returns the configs that apply to all internal topics, without their `topic.` prefix.
#[must_use]
pub fn topic_configs(config: &StreamsConfig) -> &BTreeMap<String, String> {
    &config.topic_configs
}

/// Returns the client's tags, without their `client.tag.` prefix.
#[must_use]
pub fn client_tags(config: &StreamsConfig) -> &BTreeMap<String, String> {
    &config.client_tags
}

/// Returns the set that all clients of this configuration join.
pub fn client_set_of(config: &StreamsConfig) -> Option<Arc<dyn Any + Send + Sync>> {
    config.client_set.0.clone()
}

/// Sets the set that all clients of this configuration join.
pub fn set_client_set(config: &mut StreamsConfig, set: Arc<dyn Any + Send + Sync>) {
    config.client_set.0 = Some(set);
}

/// Returns the tracer, bound to the current application id.
pub fn tracing_of(config: &StreamsConfig) -> Option<Tracing> {
    let group = config.application_id.as_str().into();
    config.tracing.clone().map(|tracing| Tracing { group, ..tracing })
}

/// Secrets are not shown.
impl fmt::Debug for StreamsConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut map = f.debug_map();
        map.entries(FIELDS.iter().map(|field| (field.key, (field.get)(self))));
        map.entries(self.clients.iter().map(|((scope, key), value)| {
            (
                format!("{}{key}", scope.prefix()),
                if clients::is_secret(key) { "<hidden>" } else { value },
            )
        }));
        map.entries(
            self.topic_configs
                .iter()
                .map(|(key, value)| (format!("topic.{key}"), value)),
        );
        map.entries(
            self.client_tags
                .iter()
                .map(|(key, value)| (format!("client.tag.{key}"), value)),
        );
        map.finish()
    }
}
