//! Every key of Kafka Streams (Java) 4.4 and of this library, and how each is handled.
//!
//! `docs/configuration.md` is generated from this table. Tests compare the names and Java's defaults with the output of
//! Java's `StreamsConfig.configDef()` (`tests/golden/golden-formats.json`).

use super::table::Class::{Honoured, Limited, NotApplicable, Translated};
use super::table::Type::{Boolean, Class as Clazz, Int, List, Long, Text};

/// The type of a key's value, as Java names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Type {
    /// A string.
    Text,
    /// A comma-separated list.
    List,
    /// 32-bit integer.
    Int,
    /// 64-bit integer.
    Long,
    /// `true` or `false`.
    Boolean,
    /// A Java class.
    Class,
}

/// How a key is handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// The key has the same meaning as in Java, except as noted.
    Honoured,
    /// The key is passed to the clients under librdkafka's name.
    Translated,
    /// The key has no effect. A non-default value causes a warning with this reason.
    NotApplicable(&'static str),
    /// Only these values are accepted. Any other causes an error with this remedy.
    Limited(&'static [&'static str], &'static str),
}

/// One key.
#[derive(Clone, Copy, Debug)]
pub struct Key {
    /// The name.
    pub name: &'static str,
    /// The type.
    pub value_type: Type,
    /// Java's default, which may be empty or `null`. `None` if Java does not have the key.
    pub java_default: Option<&'static str>,
    /// This library's default, if it differs.
    pub default: Option<&'static str>,
    /// How the key is handled.
    pub class: Class,
    /// Additional remarks.
    pub note: &'static str,
}

const fn key(name: &'static str, value_type: Type, java_default: &'static str, class: Class) -> Key {
    Key {
        name,
        value_type,
        java_default: Some(java_default),
        default: None,
        class,
        note: "",
    }
}

const fn ours(name: &'static str, value_type: Type, default: &'static str, note: &'static str) -> Key {
    Key {
        name,
        value_type,
        java_default: None,
        default: Some(default),
        class: Honoured,
        note,
    }
}

impl Key {
    const fn default(mut self, default: &'static str) -> Key {
        self.default = Some(default);
        self
    }

    const fn note(mut self, note: &'static str) -> Key {
        self.note = note;
        self
    }
}

const IN_TYPES: Class =
    NotApplicable("serdes are chosen by type: implement `DefaultSerde`, or pass a serde to a `…_with` method");
const BY_BROKER: Class =
    NotApplicable("tasks are assigned by the broker (streams groups) or by the built-in assignor (classic groups)");
const BY_RECORDER: Class = NotApplicable("metrics go to the recorder that the application installs");
const JAVA_CLASS: &str = "Java classes cannot be loaded; remove this setting";

/// The table, in the order of the documentation.
pub static TABLE: &[Key] = &[
    key("application.id", Text, "<required>", Honoured).note("Also used as the group id and as the prefix of internal topics."),
    key("bootstrap.servers", List, "<required>", Honoured),
    key("num.stream.threads", Int, "1", Honoured),
    key("processing.guarantee", Text, "at_least_once", Honoured)
        .default("exactly_once_v2")
        .note("`exactly_once_v2`, `at_least_once` (Java's default) or `at_most_once` (not in Java)."),
    key("group.protocol", Text, "classic", Honoured).default("auto").note(
        "`streams` (KIP-1071, brokers 4.2 and later), `classic` (brokers 2.8 and later), `consumer` (KIP-848, brokers 4.0 and later) or `auto`. `auto` uses `streams` if the brokers support it, otherwise `classic`. With rolling deploys, which `App` enables, `auto` means `classic`. `consumer` must be set explicitly: it has no standby tasks, and its group never becomes a streams group.",
    ),
    key("commit.interval.ms", Long, "30000", Honoured)
        .default("100")
        .note("Defaults to 100 under exactly-once (as in Java) and with `processing.order=event_time` or `log_time`, otherwise to 30000. Under exactly-once it must be less than `transaction.timeout.ms` (30000). `at_most_once` commits before it processes, so there this is the maximum delay before state changes are applied."),
    key("state.dir", Text, "${java.io.tmpdir}/kafka-streams", Honoured)
        .default("/tmp/kafka-streams")
        .note("A path under `/tmp` or `/var/tmp` causes a warning. The directory cannot be shared with a Java application. `App` defaults to `NAME-state`."),
    key("statestore.cache.max.bytes", Long, "10485760", Honoured)
        .default("a part of memory.max.bytes")
        .note("Shared by all threads; 0 emits every update."),
    key("cache.max.bytes.buffering", Long, "10485760", Honoured)
        .default("")
        .note("Deprecated alias of `statestore.cache.max.bytes`, which takes precedence."),
    key("max.task.idle.ms", Long, "0", Honoured).note("Applies to arrival order. −1 never waits; 0 waits only for data known to be on the broker."),
    key("buffered.records.per.partition", Int, "1000", Honoured),
    key("task.timeout.ms", Long, "300000", Honoured),
    key("poll.ms", Long, "100", Honoured).note("The maximum time to wait for records when the thread is idle."),
    key("replication.factor", Int, "-1", Honoured)
        .note("−1 gives one replica per broker, up to 3, and no fewer than the brokers' default."),
    key("repartition.purge.interval.ms", Long, "30000", Honoured),
    key("state.cleanup.delay.ms", Long, "600000", Honoured),
    key("windowstore.changelog.additional.retention.ms", Long, "86400000", Honoured),
    key("client.id", Text, "", Honoured).note("If empty, `<application.id>-<process id>` is used."),
    key("errors.dead.letter.queue.topic.name", Text, "null", Honoured)
        .note("Without it, failed and dropped records go to `<application.id>-dropped-records`."),
    key("deserialization.exception.handler", Clazz, "LogAndFailExceptionHandler", Honoured)
        .note("`LogAndFail…` or `LogAndContinue…`. Set a custom handler in code."),
    key("default.deserialization.exception.handler", Clazz, "LogAndFailExceptionHandler", Honoured)
        .default("")
        .note("Deprecated alias of `deserialization.exception.handler`, which takes precedence."),
    key("processing.exception.handler", Clazz, "LogAndFailProcessingExceptionHandler", Honoured)
        .note("`LogAndFail…` or `LogAndContinue…`. Set a custom handler in code."),
    key("production.exception.handler", Clazz, "DefaultProductionExceptionHandler", Honoured)
        .note("`LogAndContinueExceptionHandler` is also accepted. Set a custom handler in code."),
    key("default.production.exception.handler", Clazz, "DefaultProductionExceptionHandler", Honoured)
        .default("")
        .note("Deprecated alias of `production.exception.handler`, which takes precedence."),
    ours("processing.order", Text, "event_time", "`event_time` makes results independent of backlog, speed and the number of instances. `log_time` also makes them independent of the senders' clocks and delays. `arrival` is Java's behaviour. See [Time and order](guide/src/event-time.md)."),
    ours("log.time.cutover", Text, "null", "Under `log_time`, records that were written before this instant, such as `2026-03-01T00:00:00Z`, are ordered by event time. Set it to import history, or to switch a running application. It is stored with the committed offsets."),
    ours("max.input.delay.ms", Long, "1000", "Under `event_time` and `log_time`, how long to wait for an input partition that has no new records. 9223372036854775807 waits indefinitely."),
    ours("pattern.refresh.interval.ms", Long, "500", "How often an instance with a pattern source lists the cluster's topics. Under `event_time` and `log_time`, records wait for the next listing."),
    ours("max.time.ahead.ms", Long, "300000; unlimited under arrival", "How far an input record's event time may be ahead of its Kafka timestamp or, except under `log_time`, of the wall clock. A record beyond this limit counts as dropped and goes to the bad-record stream, or else to the topic of dropped records."),
    ours("repartition.packing", Boolean, "true", "Under `event_time` and `log_time`, sends many records of a repartition topic in one Kafka record, which saves CPU time. See [Packing](guide/src/event-time.md#packing)."),
    ours("commit.adaptive", Boolean, "true", "Commits as soon as all received records are processed, without waiting for the commit interval, at most 100 times per second. Between commits, the thread waits until the transaction coordinator reports that the previous commit's markers are written. Without `commit.pipelined`, it waits four times the duration of a commit instead."),
    ours("allow.input.replay", List, "null", "Accepts one replay of each of these topics: after its offsets were rewound upstream of a store, or after an application without stores has lost its offsets or a repartition topic. The error prints the value. See [Accepting a loss](guide/src/changes.md#accepting-a-loss)."),
    ours("allow.lost.input", List, "null", "Accepts that unread records were deleted. Each entry is `TOPIC:PARTITION:OFFSET`, with the offset at which the log now starts. The error prints the value."),
    ours("allow.lost.stores", List, "null", "Accepts one loss of each of these stores' rows, after its changelog was deleted or truncated, or the store was renamed. The error prints the value."),
    ours("commit.pipelined", Boolean, "true", "Continues processing while the previous commit is in flight."),
    ours(
        "memory.max.bytes",
        Long,
        "60 % of the cgroup's limit, else 25 % of the machine",
        "The combined limit for RocksDB, caches, uncommitted state, buffered output and the clients' queues.",
    ),
    ours("process.id", Text, "random, kept in state.dir", "Set it where there is no persistent volume, for example to the pod name."),
    ours(
        "streams.heartbeat.max.ms",
        Long,
        "the broker's interval",
        "The maximum time between heartbeats in a streams group. It limits how long a member takes to learn that a task was revoked.",
    ),
    key("acceptable.recovery.lag", Long, "10000", Honoured)
        .note("In a classic group, a task moves to a standby that is within this many changelog offsets, and also within about a second of restoring."),
    key("max.warmup.replicas", Int, "2", Honoured)
        .note("How many copies a classic group warms up at a time, beyond its standby replicas. The leader's value applies, and at least 1."),
    ours(
        "standby.update.max.bytes.per.second",
        Long,
        "33554432",
        "Limits the average rate at which a stream thread's standby tasks and warm-ups apply changelog data. 0 is unlimited.",
    ),
    ours(
        "snapshot.interval.ms",
        Long,
        "600000",
        "How often a snapshot of each running task is saved, if the application has set a snapshot store.",
    ),
    ours("stop.on.expired.output", Boolean, "true", "Stops the application instead of writing a record that is already older than its topic's `retention.ms`, which the broker could delete at once. It resumes from its last commit once the topic is fixed. With `false`, the record is written with a warning."),
    ours("deploy.switch.at.half", Boolean, "false", "In a rolling deploy that changes the topology, each new instance warms up a share of the state and then reports ready. The new version takes over when half of the instances have it. Otherwise, and with fewer than four instances, the first new instance takes all tasks."),
    ours("log.record.content", Boolean, "false", "Includes the keys and values of failing records in logs."),
    key("security.protocol", Text, "PLAINTEXT", Translated),
    key("connections.max.idle.ms", Long, "540000", Translated).default("0").note("With 0, the client never closes idle connections."),
    key("enable.metrics.push", Boolean, "true", Translated),
    key("metadata.max.age.ms", Long, "300000", Translated).note("`topic.metadata.refresh.interval.ms`"),
    key("metadata.recovery.strategy", Text, "rebootstrap", Translated),
    key("metadata.recovery.rebootstrap.trigger.ms", Long, "300000", Translated),
    key("receive.buffer.bytes", Int, "32768", Translated)
        .default("0")
        .note("`socket.receive.buffer.bytes`. Both 0 and Java's −1 select the operating system's default."),
    key("send.buffer.bytes", Int, "131072", Translated)
        .default("0")
        .note("`socket.send.buffer.bytes`. Both 0 and Java's −1 select the operating system's default."),
    key("reconnect.backoff.ms", Long, "50", Translated).default("100"),
    key("reconnect.backoff.max.ms", Long, "1000", Translated).default("10000"),
    key("request.timeout.ms", Int, "40000", Translated).default("60000").note(
        "`socket.timeout.ms`. For a transactional producer it defaults to 9900, or to `transaction.timeout.ms` - 100 if that is less.",
    ),
    key("retry.backoff.ms", Long, "100", Translated),
    key("num.standby.replicas", Int, "0", Honoured).note("Applies to classic groups. For a streams group, set the group config on the broker: `kafka-configs.sh --bootstrap-server HOST:PORT --alter --entity-type groups --entity-name <application.id> --add-config streams.num.standby.replicas=1`."),
    key(
        "topology.optimization",
        Text,
        "none",
        Honoured,
    )
    .note("`none`, `all`, or a comma-separated list of `reuse.ktable.source.topics`, `merge.repartition.topics` and `single.store.self.join`. Build the topology with `build_with(&TopologyConfig::of(&config))` to apply it; otherwise the application fails to start."),
    key(
        "ensure.explicit.internal.resource.naming",
        Boolean,
        "false",
        Honoured,
    )
    .note("Makes a generated store or repartition topic name an error, which lists the operators to name. Requires `build_with`, like `topology.optimization`."),
    key(
        "processing.exception.handler.global.enabled",
        Boolean,
        "false",
        Limited(&["false"], "the error handlers always apply to global stores; leave it at false"),
    ),
    key(
        "upgrade.from",
        Text,
        "null",
        Limited(
            &["null", "3.5", "3.6", "3.7", "3.8", "3.9", "4.0", "4.1", "4.2", "4.3"],
            "versions 3.5 and later need no compatibility mode, and older members cannot join a streams group; first upgrade the Java application to 3.5 or later, using its own `upgrade.from`",
        ),
    ),
    key("application.server", Text, "", Honoured)
        .note("The `host:port` at which other instances can query this instance's stores. It is advertised to the group, where tools and all members, including Java ones, can see it."),
    key(
        "default.timestamp.extractor",
        Clazz,
        "FailOnInvalidTimestamp",
        Limited(&["FailOnInvalidTimestamp"], "set the timestamp extractor in code, with `Consumed`"),
    ),
    key(
        "default.dsl.store",
        Text,
        "rocksDB",
        Honoured,
    )
    .default("")
    .note("`rocksDB` or `in_memory`. Deprecated alias of `dsl.store.suppliers.class`, which takes precedence."),
    key(
        "dsl.store.suppliers.class",
        Clazz,
        "BuiltInDslStoreSuppliers$RocksDBDslStoreSuppliers",
        Honoured,
    )
    .note("The class name, `rocksDB` or `in_memory`. A store type set on `Materialized` takes precedence. Requires `build_with`, like `topology.optimization`."),
    key(
        "dsl.store.format",
        Text,
        "DEFAULT",
        Honoured,
    )
    .note("`DEFAULT` or `HEADERS` (KIP-1271). With `HEADERS`, a changelog tombstone carries the headers of the record that deleted the row. As in Java, DSL operators store no headers with values. Requires `build_with`, like `topology.optimization`."),
    key(
        "processor.wrapper.class",
        Clazz,
        "NoOpProcessorWrapper",
        Limited(&["NoOpProcessorWrapper"], JAVA_CLASS),
    ),
    key(
        "default.client.supplier",
        Clazz,
        "DefaultKafkaClientSupplier",
        Limited(&["DefaultKafkaClientSupplier"], JAVA_CLASS),
    ),
    key(
        "config.providers",
        List,
        "[]",
        Limited(&["[]", ""], "config providers are not supported; resolve secrets first and pass them in, for example as `STREAMS_…` environment variables"),
    ),
    key(
        "state.cleanup.dir.max.age.ms",
        Long,
        "-1",
        Limited(&["-1"], "local state is never deleted by age; leave it at -1"),
    ),
    key("default.key.serde", Clazz, "null", IN_TYPES),
    key("default.value.serde", Clazz, "null", IN_TYPES),
    key("default.list.key.serde.inner", Clazz, "null", IN_TYPES),
    key("default.list.key.serde.type", Clazz, "null", IN_TYPES),
    key("default.list.value.serde.inner", Clazz, "null", IN_TYPES),
    key("default.list.value.serde.type", Clazz, "null", IN_TYPES),
    key("windowed.inner.class.serde", Text, "null", IN_TYPES),
    key("window.size.ms", Long, "null", IN_TYPES),
    key("probing.rebalance.interval.ms", Long, "600000", NotApplicable("a task moves as soon as its warm-up has caught up")),
    key("rack.aware.assignment.non_overlap_cost", Int, "null", BY_BROKER),
    key("rack.aware.assignment.strategy", Text, "none", BY_BROKER),
    key("rack.aware.assignment.tags", List, "[]", BY_BROKER),
    key("rack.aware.assignment.traffic_cost", Int, "null", BY_BROKER),
    key("task.assignor.class", Text, "null", BY_BROKER),
    key("built.in.metrics.version", Text, "latest", BY_RECORDER),
    key("metric.reporters", List, "[org.apache.kafka.common.metrics.JmxReporter]", BY_RECORDER),
    key("metrics.num.samples", Int, "2", BY_RECORDER),
    key("metrics.recording.level", Text, "INFO", Honoured)
        .note("`INFO`, `DEBUG` or `TRACE`. `docs/metrics.md` lists the metrics of each level."),
    key("metrics.sample.window.ms", Long, "30000", BY_RECORDER),
    key("log.summary.interval.ms", Long, "120000", NotApplicable("progress is reported through metrics and spans")),
    key("allow.os.group.write.access", Boolean, "false", NotApplicable("file permissions follow the process's umask")),
    key(
        "default.interactive.query.isolation.level",
        Text,
        "READ_UNCOMMITTED",
        NotApplicable("each query sets its isolation level in code"),
    ),
    key(
        "enable.transactional.statestores",
        Boolean,
        "false",
        NotApplicable("stores are always transactional: they never run ahead of the log"),
    ),
    key("statestore.uncommitted.max.bytes", Long, "67108864", NotApplicable("uncommitted state is limited by `memory.max.bytes`")),
    key("rocksdb.config.setter", Clazz, "null", NotApplicable("RocksDB is sized from `memory.max.bytes`")),
    key(
        "metadata.cluster.check.enable",
        Boolean,
        "true",
        NotApplicable("topic ids are stored with the state and checked at every start"),
    ),
    key(
        "topology.description.push.enabled",
        Boolean,
        "true",
        NotApplicable("the topology's description is not pushed to the broker"),
    ),
];

/// Java's internal keys, which some applications set. They have no effect.
pub(super) static PRIVATE: &[(&str, &str)] = &[
    (
        "internal.task.assignor.class",
        "under the streams protocol the broker assigns the tasks",
    ),
    (
        "__emit.interval.ms.kstreams.outer.join.spurious.results.fix__",
        "results are emitted as soon as stream time allows",
    ),
    (
        "__emit.interval.ms.kstreams.windowed.aggregation__",
        "results are emitted as soon as stream time allows",
    ),
    (
        "__iq.consistency.offset.vector.enabled__",
        "positions are not written to changelogs",
    ),
    (
        "__internal.override.topic.prefix__",
        "internal topics are always prefixed with the application id",
    ),
    (
        "__processing.threads.enabled__",
        "there are no separate processing threads",
    ),
];

/// Returns the key with this name.
#[must_use]
pub fn find(name: &str) -> Option<&'static Key> {
    TABLE.iter().find(|key| key.name == name)
}
