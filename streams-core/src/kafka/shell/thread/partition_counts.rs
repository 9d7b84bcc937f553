//! Tracks partition counts between assignments. The group does not report growth of an output, or of an input whose
//! tasks already exist, and does not know the topics of dynamic sinks.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use crate::error::{Error, ProcessResult};
use crate::kafka::admin::AdminClient;
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::group::EndsReader;
use crate::kafka::producer::DEFAULT_SEND_WAIT_MS;
use crate::kafka::properties::ClientProperties;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::{Cluster, topics_of};
use crate::kafka::shell::sync::lock;
use crate::runtime::{ProgressRequest, ProgressResponse, StreamThreadCore};
use crate::topics::{PartitionSource, Topics};
use crate::topology::TopologyPlan;

/// The default of `metadata.max.age.ms`.
const MAX_AGE_MS: i64 = 300_000;
/// How long a thread that already has counts waits for newer ones, in milliseconds.
const REFRESH_TIMEOUT_MS: u64 = 1_000;
/// How soon after writing a dropped record a thread checks that the brokers have not created its topic anew, in milliseconds.
const DROPS_CHECK_MS: i64 = 10_000;

/// The schedule on which a stream thread refreshes partition counts.
pub(crate) struct Counts {
    max_age_ms: i64,
    next_ms: i64,
    /// When the counts were last requested.
    requested_ms: i64,
}

impl Counts {
    /// Creates a schedule that matches the producer's metadata refresh, or never fires if that is disabled.
    pub(crate) fn new(producer: &ClientProperties) -> Self {
        let given = producer.get("topic.metadata.refresh.interval.ms");
        let given_ms = given.and_then(|text| text.parse().ok()).unwrap_or(MAX_AGE_MS);
        Counts {
            max_age_ms: if given_ms > 0 { given_ms } else { i64::MAX },
            next_ms: i64::MAX,
            requested_ms: 0,
        }
    }

    /// Returns the source of counts for topics that are not in the plan.
    pub(crate) fn source(&self, cluster: &Cluster) -> Arc<dyn PartitionSource> {
        Arc::new(OtherTopics {
            admin: cluster.admin().clone(),
            clock: Clock::new(),
            max_age_ms: self.max_age_ms,
            known: Mutex::default(),
        })
    }

    /// Records that the counts were just requested.
    pub(crate) fn mark_requested(&mut self, now_ms: i64) {
        self.requested_ms = now_ms;
        self.next_ms = now_ms.saturating_add(self.max_age_ms);
    }

    /// Brings the next check forward, because dropped records were written.
    pub(super) fn note_drops(&mut self) {
        self.next_ms = self.next_ms.min(self.requested_ms + DROPS_CHECK_MS);
    }

    /// Marks the counts as stale after a new group epoch, which may mean that an input gained partitions.
    pub(super) fn doubt(&mut self) {
        self.next_ms = i64::MIN;
    }

    /// Refreshes the core's counts if that is due. Without a response, the known counts are kept.
    pub(crate) fn look(&mut self, cluster: &Cluster, plan: &TopologyPlan, core: &mut StreamThreadCore, now_ms: i64) {
        if now_ms < self.next_ms {
            return;
        }
        self.mark_requested(now_ms);
        update(core, cluster.partitions_of(&topics_of(plan), REFRESH_TIMEOUT_MS));
        // A write to a deleted topic fails, and no offset is committed past it.
        if let Err(error) = cluster.prepare_dropped_records(REFRESH_TIMEOUT_MS) {
            tracing::warn!(%error, "the next dropped record will stop the application");
        }
    }
}

fn update(core: &mut StreamThreadCore, counts: BTreeMap<String, i32>) {
    let mut topics = Topics::clone(core.topics());
    for (topic, count) in counts {
        // Partitions are never removed, so a broker that reports fewer has stale metadata.
        topics.set_partitions(&topic, count.max(topics.partitions(&topic).unwrap_or(0)));
    }
    core.set_topics(Arc::new(topics));
}

/// The partition counts of the polled topics, read with the end offsets of a progress poll. A poll that missed a new partition
/// would let time pass that partition's records.
#[derive(Debug, Default)]
pub(super) struct PolledCounts(BTreeMap<String, i32>);

impl PolledCounts {
    /// Returns the counts that `reader` has just confirmed.
    pub(super) fn of(reader: &EndsReader, request: &ProgressRequest) -> Self {
        let mut names: Vec<&str> = request.ends.iter().map(|at| &*at.topic).collect();
        names.dedup();
        let count = |name: &str| Some((name.to_owned(), reader.partitions(name)?));
        PolledCounts(names.into_iter().filter_map(count).collect())
    }

    /// Returns the response to pass to the core. If a topic has grown, the tasks are rebuilt and the response is empty.
    pub(super) fn confirm(self, core: &mut StreamThreadCore, response: ProgressResponse) -> ProgressResponse {
        let is_known = |(topic, count): (&String, &i32)| core.topics().partitions(topic) >= Some(*count);
        if self.0.iter().all(is_known) {
            return response;
        }
        update(core, self.0);
        ProgressResponse::default()
    }
}

/// Looks up a topic's partition count when a record first needs it, like Java's `KafkaProducer.partitionsFor`.
#[derive(Debug)]
struct OtherTopics {
    admin: AdminClient,
    clock: Clock,
    max_age_ms: i64,
    /// The counts and when they were requested.
    known: Mutex<BTreeMap<String, (i32, i64)>>,
}

impl OtherTopics {
    fn fetch_count(&self, topic: &str, timeout_ms: u64) -> Result<Option<i32>, ClientError> {
        match self.admin.describe_topics(&[topic], timeout_ms)?.pop() {
            Some((_, Ok(described))) => Ok(Some(described.partitions)),
            Some((_, Err(error))) if error.kind != ClientErrorKind::UnknownTopic => Err(error.of_output()),
            _ => Ok(None),
        }
    }
}

impl PartitionSource for OtherTopics {
    fn partitions(&self, topic: &str) -> ProcessResult<Option<i32>> {
        let (known, now_ms) = (lock(&self.known).get(topic).copied(), self.clock.now_ms());
        let count = match known {
            Some((count, asked_ms)) if now_ms - asked_ms < self.max_age_ms => return Ok(Some(count)),
            Some((count, _)) => self
                .fetch_count(topic, REFRESH_TIMEOUT_MS)
                .ok()
                .flatten()
                .or(Some(count)),
            None => self
                .fetch_count(topic, DEFAULT_SEND_WAIT_MS)
                .map_err(|error| Error::Kafka {
                    what: format!("fetching the partition count of topic {topic}"),
                    code: error.name.clone(),
                    message: error.to_string(),
                })?,
        };
        if let Some(count) = count {
            lock(&self.known).insert(topic.to_owned(), (count, self.clock.now_ms()));
        }
        Ok(count)
    }
}
