//! A stream thread's cache of topic limits: the topics' settings, and the records that brokers have rejected.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, OnceLock};

use super::REQUEST_TIMEOUT_MS;
use crate::kafka::admin::{AdminClient, TopicConfig};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::conditions::{ConditionKind, Conditions};
use crate::kafka::shell::sync::lock;
use crate::topics::limits::{INVALID_TIMESTAMP, LimitSource, ProducerLimits, TopicLimits, TopicSettings};
use crate::topics::retention::{RECHECK_MS, Retention};
use streams_core_client::{MAX_REJECTED_RECORDS, RejectedRecord};

/// Settings of this age are requested again before a record is rejected because of them, in milliseconds.
const FRESH_MS: i64 = 1_000;
/// The timeout of that request, in milliseconds. It delays an open transaction.
const REFRESH_TIMEOUT_MS: u64 = 1_000;
/// How long rejected records are remembered after the topic's last rejection, in milliseconds.
const KEPT_REJECTIONS_MS: i64 = 60_000;
/// How many rejected records of a topic are remembered. Continuous rejections would otherwise never expire.
const MAX_REMEMBERED_RECORDS: usize = 200_000;
/// After this many rejections of a changelog's timestamps, all input records outside its limits are rejected. A cache
/// hides all but the highest timestamp of a key, so each further one would cost another abort.
const EXACT_ROW_REJECTIONS: u32 = 3;

/// The configuration of each topic, or the error for that topic.
pub(super) type Described = Vec<(String, Result<BTreeMap<String, TopicConfig>, ClientError>)>;

/// The limits of the topics that a stream thread writes to. Its tasks read them through [`LimitSource`].
#[derive(Debug)]
pub(crate) struct LimitCache {
    admin: AdminClient,
    clock: Clock,
    topics: Mutex<BTreeMap<String, Entry>>,
    producer: Mutex<ProducerLimits>,
    /// Changelogs and timestamps that tasks have noted since the last rejection.
    invalid_rows: Mutex<BTreeSet<(String, i64)>>,
    /// Whether each input is known not to be compacted. Inputs are not in `topics`, which limits the size of batches.
    uncompacted: Mutex<BTreeMap<String, bool>>,
    /// `stop.on.expired.output`, for a stream thread.
    stops_on_expired: OnceLock<bool>,
    pub(super) conditions: Arc<Conditions>,
}

#[derive(Debug, Default)]
struct Entry {
    limits: Arc<TopicLimits>,
    /// When the settings were last requested, in milliseconds since the Unix epoch.
    requested_ms: i64,
    /// Whether the client lacks the permission DescribeConfigs.
    denied: bool,
    /// Whether the settings have been read.
    described: bool,
    row_rejections: u32,
}

impl LimitCache {
    pub(crate) fn new(admin: AdminClient, conditions: Arc<Conditions>) -> Self {
        LimitCache {
            admin,
            clock: Clock::new(),
            topics: Mutex::default(),
            producer: Mutex::default(),
            invalid_rows: Mutex::default(),
            uncompacted: Mutex::default(),
            stops_on_expired: OnceLock::new(),
            conditions,
        }
    }

    /// Sets whether expired output stops the thread. Otherwise it is reported.
    pub(crate) fn on_expired_output(&self, stops: bool) {
        let _ = self.stops_on_expired.set(stops);
    }

    pub(crate) fn set_producer(&self, limits: ProducerLimits) {
        *lock(&self.producer) = limits;
    }

    /// Requests the configurations of topics, caches their limits, and returns them.
    pub(crate) fn describe(&self, topics: &[&str], timeout_ms: u64) -> Result<Described, ClientError> {
        let described = self.admin.describe_configs_of(topics, timeout_ms)?;
        let mut cached = lock(&self.topics);
        for (topic, configs) in &described {
            match configs {
                Ok(configs) => {
                    let entry = cached.entry(topic.clone()).or_default();
                    let settings = TopicSettings::of(|key| configs.get(key)?.value.as_deref());
                    if entry.limits.settings != settings {
                        // Earlier rejections were decided under other settings.
                        let rejected = Default::default();
                        entry.limits = Arc::new(TopicLimits { settings, rejected });
                    }
                    (entry.denied, entry.described) = (false, true);
                }
                Err(error) if matches!(error.kind, ClientErrorKind::Denied(_)) => {
                    if !std::mem::replace(&mut cached.entry(topic.clone()).or_default().denied, true) {
                        tracing::warn!(
                            %error,
                            "not authorized to read a topic's limits; each record that exceeds them will abort a \
                             transaction, and its retention is assumed to be 7 days"
                        );
                    }
                }
                // It does not exist yet, for example.
                Err(error) => tracing::debug!(%error, "failed to fetch a topic's limits; will retry"),
            }
        }
        Ok(described)
    }

    /// Requests the limits of topics. Without a response the cached ones stay.
    pub(crate) fn refresh(&self, topics: &[&str], timeout_ms: u64) {
        if let Err(error) = self.describe(topics, timeout_ms) {
            tracing::debug!(%error, "failed to fetch topic limits; will retry");
        }
    }

    /// Requests the limits of those topics that have none in the cache.
    pub(crate) fn load(&self, topics: &[String]) {
        let unknown = topics.iter().filter(|topic| !lock(&self.topics).contains_key(*topic));
        self.refresh(&unknown.map(String::as_str).collect::<Vec<_>>(), REQUEST_TIMEOUT_MS);
    }

    /// Returns whether the client may not read the topic's configuration.
    pub(crate) fn is_denied(&self, topic: &str) -> bool {
        lock(&self.topics).get(topic).is_some_and(|entry| entry.denied)
    }

    /// Returns the known size limits of all topics, in bytes.
    pub(crate) fn sizes(&self) -> Vec<usize> {
        let topics = lock(&self.topics);
        topics
            .values()
            .filter_map(|entry| entry.limits.settings.max_bytes)
            .collect()
    }

    /// Returns and clears the changelog records that tasks expect to be rejected.
    pub(crate) fn take_invalid_rows(&self) -> Vec<RejectedRecord> {
        let rows = std::mem::take(&mut *lock(&self.invalid_rows)).into_iter();
        let record = |(topic, timestamp_ms)| RejectedRecord {
            topic,
            code: INVALID_TIMESTAMP,
            fingerprint: 0,
            timestamp_ms,
            is_changelog: true,
            is_invalid: false,
        };
        rows.map(record).collect()
    }

    /// Remembers those of a topic's rejected records that are known to be invalid. Returns whether tasks can now
    /// recognize a record that they could not before.
    pub(crate) fn remember<'r>(&self, topic: &str, records: impl Iterator<Item = &'r RejectedRecord>) -> bool {
        let now_ms = self.clock.now_ms();
        let mut topics = lock(&self.topics);
        let entry = topics.entry(topic.to_owned()).or_default();
        let limits = Arc::make_mut(&mut entry.limits);
        let remembered = limits.rejected.records.len() + limits.rejected.row_times.len();
        if !limits.has_rejected(now_ms) || remembered >= MAX_REMEMBERED_RECORDS {
            (limits.rejected, entry.row_rejections) = Default::default();
        }
        let (mut is_new, mut has_rows) = (false, false);
        for record in records {
            let by_time = record.code == INVALID_TIMESTAMP;
            let is_outside = by_time && limits.settings.exceeded(record.timestamp_ms, now_ms).is_some();
            if !record.is_invalid && !is_outside {
                continue;
            }
            limits.rejected.until_ms = now_ms + KEPT_REJECTIONS_MS;
            if by_time && record.is_changelog {
                has_rows = true;
                is_new |= limits.rejected.row_times.insert(record.timestamp_ms);
            } else {
                let key = (record.fingerprint, by_time.then_some(record.timestamp_ms));
                is_new |= limits.rejected.records.insert(key, record.code).is_none();
            }
        }
        entry.row_rejections += u32::from(has_rows);
        if has_rows && (!is_new || entry.row_rejections >= EXACT_ROW_REJECTIONS) {
            is_new |= !std::mem::replace(&mut limits.rejected.all_row_times, true);
        }
        is_new
    }
}

impl LimitSource for LimitCache {
    fn cached(&self, topic: &str) -> Arc<TopicLimits> {
        let topics = lock(&self.topics);
        topics
            .get(topic)
            .map(|entry| Arc::clone(&entry.limits))
            .unwrap_or_default()
    }

    fn current(&self, topic: &str) -> Arc<TopicLimits> {
        let is_stale = |entry: &Entry| self.clock.now_ms() - entry.requested_ms >= FRESH_MS;
        if lock(&self.topics).get(topic).is_some_and(is_stale) {
            self.refresh(&[topic], REFRESH_TIMEOUT_MS);
            if let Some(entry) = lock(&self.topics).get_mut(topic) {
                entry.requested_ms = self.clock.now_ms();
            }
        }
        self.cached(topic)
    }

    fn note_invalid_row(&self, topic: &str, timestamp_ms: i64) {
        let mut rows = lock(&self.invalid_rows);
        if rows.len() < MAX_REJECTED_RECORDS {
            rows.insert((topic.to_owned(), timestamp_ms));
        }
    }

    fn producer(&self) -> ProducerLimits {
        *lock(&self.producer)
    }

    fn retention(&self, topic: &str, age_ms: i64) -> Retention {
        let cached = || match lock(&self.topics).get(topic) {
            Some(entry) if entry.described => {
                (Retention::Known(entry.limits.settings.retention_ms), entry.requested_ms)
            }
            Some(entry) if entry.denied => (Retention::Denied, entry.requested_ms),
            _ => (Retention::Unknown, 0),
        };
        let (retention, requested_ms) = cached();
        // An operator may just have raised it.
        let would_stop = age_ms > retention.max_age_ms() && self.stops_on_expired.get() == Some(&true);
        if self.clock.now_ms() - requested_ms < if would_stop { FRESH_MS } else { RECHECK_MS } {
            return retention;
        }
        let timeout_ms = if retention == Retention::Unknown {
            REQUEST_TIMEOUT_MS
        } else {
            REFRESH_TIMEOUT_MS
        };
        self.refresh(&[topic], timeout_ms);
        if let Some(entry) = lock(&self.topics).get_mut(topic) {
            entry.requested_ms = self.clock.now_ms();
        }
        cached().0
    }

    fn is_uncompacted(&self, topic: &str) -> bool {
        if let Some(known) = lock(&self.uncompacted).get(topic) {
            return *known;
        }
        let mut is_uncompacted = false;
        match self.admin.describe_configs_of(&[topic], REQUEST_TIMEOUT_MS) {
            Ok(described) => {
                for configs in described.into_iter().filter_map(|(_, configs)| configs.ok()) {
                    let policy = configs.get("cleanup.policy").and_then(|it| it.value.as_deref());
                    is_uncompacted = policy.is_some_and(|policy| !policy.contains("compact"));
                }
            }
            Err(error) => {
                tracing::debug!(%error, topic, "failed to fetch a topic's cleanup policy; assuming compaction");
            }
        }
        *lock(&self.uncompacted)
            .entry(topic.to_owned())
            .or_insert(is_uncompacted)
    }

    fn allows_expired(&self, topic: &str, description: &str) -> bool {
        let Some(stops) = self.stops_on_expired.get() else {
            return true;
        };
        if !stops {
            let message = format!("{description}. To stop instead of writing them, set stop.on.expired.output=true");
            self.conditions
                .raise(ConditionKind::ExpiredOutput, topic, &message, self.clock.now_ms());
        }
        !stops
    }
}
