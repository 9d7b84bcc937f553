//! Fits the producer to the limits of the topics. The core compares each record with its topic's own limit; here
//! batches are kept below the smallest one, because librdkafka has one batch size for all topics and does not split a
//! rejected batch.

use std::sync::Arc;

use super::rejections::Rejections;
use crate::error::{Error, ProcessResult};
use crate::kafka::defaults;
use crate::kafka::producer::Reports;
use crate::kafka::shell::cluster::Cluster;
use crate::output::OutRecord;
use crate::processor::{Bound, TOO_LARGE, TooLarge, cause_of};
use crate::topics::Topics;
use crate::topics::limits::{INVALID_RECORD, INVALID_TIMESTAMP, LimitSource, ProducerLimits};
use crate::topology::TopologyPlan;
use crate::topology::requirements::{self, UnsafeSetting};
use crate::{TopicPartition, codec};

const QUEUE_KBYTES: &str = "queue.buffering.max.kbytes";
const MESSAGE_MAX_BYTES: &str = "message.max.bytes";
/// The number of flushes in a row that prove that a topic replaces timestamps. One is not enough, because the broker
/// also reports an append time for a batch that was sent twice.
const RESTAMPED_FLUSHES: u32 = 3;

/// The limits of a stream thread's producer.
pub(crate) struct Sizes {
    /// The output topics that are known in advance.
    written: Vec<String>,
    /// The internal topics that must keep the timestamps of their records.
    create_time: Vec<Arc<str>>,
    restamped_flushes: u32,
    /// Whether batches are compressed, in which case only the broker knows their size.
    compressed: bool,
    /// `batch.size` as it is configured, or less after a topic with an unknown limit has rejected a batch.
    max_batch_bytes: usize,
    /// The current producer's `batch.size`.
    batch_bytes: usize,
    /// `message.max.bytes` as it is configured.
    request_bytes: usize,
    /// The largest record that the current producer accepts: `message.max.bytes`, and no more than its queue.
    client_bytes: usize,
    pub(super) rejections: Rejections,
}

/// Returns the value of the last of these properties.
fn property<'c>(config: &'c [(String, String)], keys: &[&str]) -> Option<&'c str> {
    let found = config.iter().rev().find(|(name, _)| keys.contains(&name.as_str()));
    found.map(|(_, value)| value.as_str())
}

/// Returns a numeric property of a producer, or its default.
fn number(config: &[(String, String)], key: &str) -> usize {
    let merged = defaults::merge(defaults::PRODUCER, config, &[]);
    property(&merged, &[key])
        .and_then(|value| value.parse().ok())
        .unwrap_or(usize::MAX)
}

impl Sizes {
    /// Creates the limits for a producer with this configuration.
    pub(crate) fn new(plan: &TopologyPlan, dead_letters: Option<&str>, producer: &[(String, String)]) -> Self {
        let subs = || plan.subtopologies.iter();
        let sinks = subs().flat_map(|sub| &sub.sink_topics).map(|topic| &**topic);
        let internal = plan.internal_topics();
        let create_time = internal.iter().filter(|topic| requirements::needs_create_time(topic));
        let internal = internal.iter().map(|topic| &*topic.name);
        let mut written: Vec<String> = sinks.chain(internal).chain(dead_letters).map(str::to_owned).collect();
        written.sort_unstable();
        written.dedup();
        let codec = property(producer, &["compression.codec", "compression.type"]);
        let (configured, request_bytes) = (number(producer, "batch.size"), number(producer, MESSAGE_MAX_BYTES));
        Sizes {
            written,
            create_time: create_time.map(|topic| Arc::clone(&topic.name)).collect(),
            restamped_flushes: 0,
            compressed: codec.is_some_and(|codec| codec != "none"),
            max_batch_bytes: configured,
            batch_bytes: configured,
            request_bytes,
            client_bytes: request_bytes,
            rejections: Rejections::default(),
        }
    }

    /// Returns the configuration of the next producer: every topic accepts its batches, and its queue has room for the
    /// largest record that a topic accepts.
    pub(crate) fn producer(&mut self, cluster: &mut Cluster, config: &[(String, String)]) -> Vec<(String, String)> {
        cluster.limits().load(&self.written);
        self.batch_bytes = self.smallest(cluster);
        let mut config = config.to_vec();
        let configured = number(&config, "batch.size");
        if self.batch_bytes < configured {
            tracing::info!(
                batch_bytes = self.batch_bytes,
                configured,
                "limiting batches to less than batch.size to fit the smallest max.message.bytes of the topics"
            );
            config.push(("batch.size".to_owned(), self.batch_bytes.to_string()));
        }
        let largest = match property(&config, &[MESSAGE_MAX_BYTES]) {
            Some(_) => self.request_bytes,
            None => self.largest(cluster),
        };
        let queue_kbytes = number(&config, QUEUE_KBYTES);
        let needed_kbytes = largest.div_ceil(1024);
        if queue_kbytes < needed_kbytes {
            config.push((QUEUE_KBYTES.to_owned(), needed_kbytes.to_string()));
        }
        self.client_bytes = self
            .request_bytes
            .min(queue_kbytes.max(needed_kbytes).saturating_mul(1024));
        cluster.limits().set_producer(ProducerLimits {
            max_bytes: self.client_bytes,
            compressed: self.compressed,
        });
        defaults::merge(&[], &config, self.rejections.producer_settings())
    }

    /// Returns the topics that are written to.
    pub(crate) fn written(&self) -> Vec<&str> {
        self.written.iter().map(String::as_str).collect()
    }

    fn smallest(&self, cluster: &Cluster) -> usize {
        let sizes = cluster.limits().sizes().into_iter();
        sizes.fold(self.max_batch_bytes, usize::min).max(1)
    }

    fn largest(&self, cluster: &Cluster) -> usize {
        let sizes = cluster.limits().sizes().into_iter();
        sizes.fold(0, usize::max).min(self.request_bytes)
    }

    /// Requests the limits that are not known yet, and gives the core access to all of them.
    pub(super) fn learn(&self, cluster: &mut Cluster, topics: &mut Topics) {
        let exists = |topic: &&String| topics.partitions(topic).is_some();
        let written: Vec<String> = self.written.iter().filter(exists).cloned().collect();
        cluster.limits().load(&written);
        topics.set_limit_source(Arc::clone(cluster.limits()) as _);
    }

    /// Returns whether the producer must be replaced: its batches are too large for a topic, or its queue is too small.
    pub(super) fn are_batches_too_large(&self, cluster: &Cluster) -> bool {
        self.smallest(cluster) < self.batch_bytes || self.largest(cluster) > self.client_bytes
    }

    /// Lowers the batch size if a topic whose limit is unknown has rejected a batch of several records as too large.
    pub(super) fn shrink_batches(&mut self, cluster: &Cluster, reports: &Reports) {
        let mut batched = reports
            .rejected
            .iter()
            .filter(|record| record.code == TOO_LARGE && !record.is_invalid);
        if batched.any(|record| cluster.limits().cached(&record.topic).settings.max_bytes.is_none()) {
            self.max_batch_bytes = self.batch_bytes / 4;
        }
    }

    /// Checks the delivery reports of internal topics whose settings may not be read. Returns whether one of them seems
    /// to replace timestamps, so that the commit epoch must not be committed, and fails once that is certain.
    pub(super) fn is_restamped(&mut self, cluster: &Cluster, reports: &Reports) -> ProcessResult<bool> {
        let unchecked = self
            .create_time
            .iter()
            .filter(|topic| cluster.limits().is_denied(topic));
        let written = unchecked.filter_map(|topic| Some((topic, *reports.restamped.get(&**topic)?)));
        match written.max_by_key(|(_, restamped)| *restamped) {
            None => return Ok(false),
            Some((_, false)) => self.restamped_flushes = 0,
            Some((_, true)) if self.restamped_flushes + 1 < RESTAMPED_FLUSHES => self.restamped_flushes += 1,
            Some((topic, true)) => {
                let message = requirements::describe(topic, &[UnsafeSetting::log_append_time()]);
                return Err(Box::new(Error::Topics { message }));
            }
        }
        Ok(self.restamped_flushes > 0)
    }

    /// Returns the explanation to append to a rejection with this code.
    pub(super) fn explain(&self, cluster: &Cluster, topic: &str, code: &str) -> String {
        if [INVALID_TIMESTAMP, INVALID_RECORD].contains(&code) {
            let permission = match cluster.limits().is_denied(topic) {
                true => "; grant DescribeConfigs on the topic to detect such records before they are sent",
                false => "",
            };
            return format!("; {}{permission}", cause_of(code));
        }
        if code != TOO_LARGE {
            return String::new();
        }
        let takes = match cluster.limits().cached(topic).settings.max_bytes {
            Some(bytes) => format!("the topic accepts batches of up to {bytes} bytes (max.message.bytes)"),
            None => "the topic's size limit is unknown (grant DescribeConfigs on it)".to_owned(),
        };
        let compressed = if self.compressed {
            "; the size of compressed batches is not checked before sending"
        } else {
            ""
        };
        format!(
            "; {takes}, and this producer sends batches of up to {} bytes, or more for a single large \
             record{compressed}",
            self.batch_bytes
        )
    }

    /// Creates the error for a record that exceeds the client's own limit.
    pub(super) fn above_the_clients(&self, at: TopicPartition, record: Option<&OutRecord<'_>>) -> String {
        let refused = TooLarge {
            topic_partition: at,
            bytes: record.map(codec::record_size::batch_bytes),
            max_bytes: self.client_bytes,
            bound: Bound::Client,
            key: TooLarge::digest(record.and_then(|record| record.key)),
        };
        refused.to_string()
    }
}
