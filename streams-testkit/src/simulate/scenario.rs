//! The subject of a simulation: a topology, its inputs, and how outputs are compared.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_core::config::{ProcessingGuarantee, ProcessingOrder};
use streams_core::dead_letters::dropped_records_topic;
use streams_core::membership::classic::TaskLayout;
use streams_core::processor::ErrorHandlers;
use streams_core::topics::Topics;
use streams_core::topology::{InternalTopicDefaults, Topology, TopologyPlan, plan_of, store_spec};
use streams_core::{Error, Headers, TaskId};
use streams_state::{Cleanup, StoreKind};

use super::paced::Pace;

/// One record of the input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputRecord {
    /// The topic.
    pub topic: String,
    /// The key; `None` is null.
    pub key: Option<Vec<u8>>,
    /// The value; `None` is null.
    pub value: Option<Vec<u8>>,
    /// Event time or, in log-time order, when the record is written. In milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// The headers.
    pub headers: Headers,
}

impl InputRecord {
    /// Creates a record with a key and a value.
    pub fn new(topic: &str, key: impl Into<Vec<u8>>, value: impl Into<Vec<u8>>, timestamp_ms: i64) -> Self {
        InputRecord {
            topic: topic.to_owned(),
            key: Some(key.into()),
            value: Some(value.into()),
            timestamp_ms,
            headers: Headers::default(),
        }
    }

    /// Creates a tombstone, which deletes its key's row.
    pub fn delete(topic: &str, key: impl Into<Vec<u8>>, timestamp_ms: i64) -> Self {
        InputRecord {
            value: None,
            ..InputRecord::new(topic, key, Vec::new(), timestamp_ms)
        }
    }

    /// Adds a header to the record.
    #[must_use]
    pub fn with_header(mut self, key: &str, value: &[u8]) -> Self {
        self.headers.add(key, Some(value));
        self
    }
}

/// The input records, in phases. A phase starts once the previous one is fully processed and committed.
///
/// Within a phase, a topology may process records of different partitions in any order, as in production. If results
/// depend on that order, for example because a table must be loaded before it is joined, put the inputs in separate
/// phases.
pub type Phases = Vec<Vec<InputRecord>>;

/// How an output topic is compared with that of the run without faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Compare {
    /// The records of each key, in order, with their times.
    Exact,
    /// The same records with their times, in any order: for outputs whose records of one key come from several partitions.
    AnyOrder,
    /// The values of each key in order: for results whose times depend on the order of partitions.
    Values,
    /// The last value of each key: for results that a record cache may skip steps of.
    Latest,
    /// No comparison, for results that include the wall clock or offsets. Use
    /// [`Simulation::check`](super::Simulation::check) to state invariants instead. If this is the mode for all topics,
    /// changelogs are not compared with the fault-free run either. Stores must still equal their changelogs.
    ByLaw,
}

/// The subject of a simulation.
pub(super) struct Scenario {
    pub(super) topology: Arc<Topology>,
    pub(super) plan: Arc<TopologyPlan>,
    pub(super) topics: Arc<Topics>,
    pub(super) tasks: BTreeSet<TaskId>,
    pub(super) layout: TaskLayout,
    /// Topics that are read by tasks.
    pub(super) sources: BTreeSet<Arc<str>>,
    /// Topics that the application writes. Only a paced simulation includes those that it also reads.
    pub(super) outputs: BTreeSet<Arc<str>>,
    /// Changelogs of our own.
    pub(super) changelogs: Vec<ChangelogTopic>,
    /// Inputs that tasks read and that have no other use.
    pub(super) trimmable: BTreeSet<Arc<str>>,
    pub(super) handlers: Arc<ErrorHandlers>,
    pub(super) guarantee: ProcessingGuarantee,
    /// The group is a classic one.
    pub(super) is_classic: bool,
    /// The bound of the liveness oracle, if it is on.
    pub(super) live_within_ms: Option<i64>,
    /// Set if the input is a backlog that is processed slowly.
    pub(super) pace: Option<Pace>,
    /// The wall clock at the start.
    pub(super) start_ms: i64,
    /// How long nothing may change before a phase counts as done, in ms. Longer than any wall-clock punctuation
    /// interval.
    pub(super) settle_ms: i64,
}

/// A changelog topic.
pub(super) struct ChangelogTopic {
    pub(super) topic: String,
    pub(super) store: String,
    pub(super) subtopology: u32,
    pub(super) cleanup: Cleanup,
    /// How long windows are kept, ms of event time, where the topic is trimmed by that.
    pub(super) keep_ms: i64,
    pub(super) has_sessions: bool,
    /// Whether it keeps the versions of each key for longer than a run takes (`min.compaction.lag.ms`).
    pub(super) keeps_versions: bool,
}

pub(super) const APPLICATION_ID: &str = "app";

impl Scenario {
    /// # Errors
    /// Fails if the topology cannot be planned.
    pub(super) fn new(
        topology: &Topology,
        partitions: &BTreeMap<String, i32>,
        settle_ms: i64,
        mut handlers: ErrorHandlers,
        guarantee: ProcessingGuarantee,
    ) -> Result<Self, Box<Error>> {
        let plan = plan_of(topology, APPLICATION_ID, &InternalTopicDefaults::default()).map_err(Error::from)?;
        let mut topics = Topics::new(APPLICATION_ID);
        let external = plan
            .subtopologies
            .iter()
            .flat_map(|sub| sub.external_sources().chain(&sub.sink_topics));
        for topic in external.chain(plan.global.iter().map(|global| &global.topic)) {
            topics.set_partitions(topic, partitions.get(&**topic).copied().unwrap_or(2));
        }
        let resolved = plan.resolve(|topic| topics.partitions(topic)).map_err(Error::from)?;
        for (topic, count) in resolved.internal() {
            topics.set_partitions(topic, count);
        }
        let mut chosen = add_chosen(&mut topics, partitions);
        let own_topic = || dropped_records_topic(APPLICATION_ID).into();
        let dropped_records = Arc::clone(handlers.dead_letter_topic.get_or_insert_with(own_topic));
        if topics.partitions(&dropped_records).is_none() {
            topics.set_partitions(&dropped_records, 1);
            chosen.push(dropped_records);
        }
        let sources: BTreeSet<Arc<str>> = plan
            .subtopologies
            .iter()
            .flat_map(|sub| sub.source_topics.keys().cloned())
            .collect();
        let written = plan
            .subtopologies
            .iter()
            .flat_map(|sub| sub.sink_topics.iter().cloned());
        let outputs = written.filter(|topic| !sources.contains(topic)).chain(chosen).collect();
        let as_changelogs: BTreeSet<&str> = plan
            .subtopologies
            .iter()
            .flat_map(|sub| &sub.changelogs)
            .map(|changelog| &*changelog.topic.name)
            .collect();
        let trimmable = plan.subtopologies.iter().flat_map(|sub| sub.external_sources());
        let trimmable = trimmable
            .filter(|topic| !as_changelogs.contains(&***topic))
            .cloned()
            .collect();
        Ok(Scenario {
            topology: Arc::new(topology.clone()),
            tasks: resolved.task_ids().collect(),
            layout: TaskLayout::new(&plan, &resolved, |topic| Some((topics.partitions(topic)?, [0; 16]))),
            changelogs: changelogs_of(topology, &plan),
            plan: Arc::new(plan),
            topics: Arc::new(topics),
            sources,
            outputs,
            trimmable,
            handlers: Arc::new(handlers),
            guarantee,
            is_classic: false,
            live_within_ms: None,
            pace: None,
            start_ms: super::START_MS,
            settle_ms,
        })
    }

    /// Returns whether records are claimed before they are processed.
    pub(super) fn claims(&self) -> bool {
        self.guarantee == ProcessingGuarantee::AtMostOnce
    }

    /// Returns whether the input is written as the clock advances, and stamped by the brokers. A paced backlog is history.
    pub(super) fn is_log_time(&self) -> bool {
        self.topology.time.order == ProcessingOrder::LogTime && self.pace.is_none()
    }

    /// Returns whether the application reads a topic that only others write.
    pub(super) fn is_input(&self, topic: &str) -> bool {
        let mut subtopologies = self.plan.subtopologies.iter();
        let is_written = subtopologies.any(|sub| sub.sink_topics.contains(topic) || sub.reads_repartition(topic));
        !is_written && (self.sources.contains(topic) || self.plan.global.iter().any(|global| &*global.topic == topic))
    }

    pub(super) fn is_transactional(&self) -> bool {
        self.guarantee == ProcessingGuarantee::ExactlyOnceV2
    }
}

/// Adds and returns the topics that the test lists but the topology does not, because they are chosen per record.
fn add_chosen(topics: &mut Topics, partitions: &BTreeMap<String, i32>) -> Vec<Arc<str>> {
    let mut chosen = Vec::new();
    for (topic, count) in partitions {
        if topics.partitions(topic).is_none() {
            topics.set_partitions(topic, *count);
            chosen.push(topic.as_str().into());
        }
    }
    chosen
}

fn changelogs_of(topology: &Topology, plan: &TopologyPlan) -> Vec<ChangelogTopic> {
    let each = plan.subtopologies.iter().flat_map(|sub| {
        let own = sub.changelogs.iter().filter(|changelog| !changelog.source_topic);
        own.map(|changelog| {
            let config = |key: &str| changelog.topic.configs.get(key).map(String::as_str);
            let retention_ms: i64 = config("retention.ms").and_then(|ms| ms.parse().ok()).unwrap_or(0);
            let spec = store_spec(topology, &changelog.store);
            ChangelogTopic {
                topic: changelog.topic.name.to_string(),
                store: changelog.store.to_string(),
                subtopology: sub.id,
                cleanup: match config("cleanup.policy") {
                    Some("delete") => Cleanup::Delete,
                    Some("compact,delete") => Cleanup::CompactDelete,
                    _ => Cleanup::Compact,
                },
                has_sessions: spec.is_some_and(|spec| matches!(spec.kind, StoreKind::Session { .. })),
                keeps_versions: config("min.compaction.lag.ms").is_some_and(|ms| ms != "0"),
                keep_ms: match retention_ms {
                    ..0 => i64::MAX / 2,
                    _ => retention_ms - InternalTopicDefaults::default().window_store_additional_retention_ms,
                },
            }
        })
    });
    each.collect()
}
