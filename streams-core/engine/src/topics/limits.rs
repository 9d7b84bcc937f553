//! The rules by which a broker accepts or rejects a single record, so that a task can apply them before it sends.
//!
//! A rejection by the broker fails the valid records of the same batch and aborts the transaction. A record that is
//! stopped in its task can be skipped alone, while its input record is still known.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

use super::retention::{Retention, retention_ms};

/// librdkafka's name of the error for a timestamp outside the topic's limits.
pub const INVALID_TIMESTAMP: &str = "INVALID_TIMESTAMP";
/// librdkafka's name of the error for a record that fails any other validation.
pub const INVALID_RECORD: &str = "INVALID_RECORD";

/// The broker's clock may differ from the task's by this much. Timestamps this close to a limit are left to the broker.
const CLOCK_MARGIN_MS: i64 = 60_000;

/// Provides the limits of topics. The shell implements it.
pub trait LimitSource: std::fmt::Debug + Send + Sync {
    /// Returns the cached limits of a topic.
    fn cached(&self, topic: &str) -> Arc<TopicLimits>;

    /// Returns the limits of a topic, and may request them from a broker first. Called before a record is rejected,
    /// because an operator may have raised a limit.
    fn current(&self, topic: &str) -> Arc<TopicLimits>;

    /// Notes that a changelog record with a timestamp outside the limits is being sent. The abort may keep the broker's
    /// rejection of it from being reported.
    fn note_invalid_row(&self, topic: &str, timestamp_ms: i64);

    /// Returns the limits of the producer.
    fn producer(&self) -> ProducerLimits;

    /// Returns the retention of a topic, and may request it from a broker first. `age_ms` is that of the next record.
    fn retention(&self, topic: &str, _age_ms: i64) -> Retention {
        Retention::Known(self.cached(topic).settings.retention_ms)
    }

    /// Returns whether an input topic is known not to be compacted. The first call may wait for a broker, and later ones agree.
    fn is_uncompacted(&self, _topic: &str) -> bool {
        false
    }

    /// Reports a record that is older than its topic's retention, and returns whether it is written anyway.
    fn allows_expired(&self, _topic: &str, _description: &str) -> bool {
        true
    }
}

/// The producer's part of the size limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProducerLimits {
    /// The largest uncompressed record that it accepts, in bytes.
    pub max_bytes: usize,
    /// Whether it compresses batches. Only the broker can then compare a record with its topic's limit.
    pub compressed: bool,
}

impl Default for ProducerLimits {
    fn default() -> Self {
        ProducerLimits {
            max_bytes: usize::MAX,
            compressed: false,
        }
    }
}

/// The limits of one topic. The default has none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TopicLimits {
    /// The limits in the topic's configuration.
    pub settings: TopicSettings,
    /// The records that a broker has rejected.
    pub rejected: RejectedRecords,
}

/// The limits that follow from a topic's configuration.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TopicSettings {
    /// The largest batch, in bytes.
    pub max_bytes: Option<usize>,
    ahead: Option<TimeLimit>,
    behind: Option<TimeLimit>,
    needs_key: bool,
    /// See [`retention_ms`].
    pub retention_ms: Option<i64>,
}

/// The greatest distance between a timestamp and the broker's clock, in one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeLimit {
    /// The topic setting.
    pub(crate) setting: &'static str,
    pub(crate) ms: i64,
    /// Whether it limits timestamps in the future.
    pub(crate) ahead: bool,
}

/// Records that a broker has rejected. The transaction was aborted, and they are recognized when they are produced again.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RejectedRecords {
    /// Error names by [`fingerprint`] and, if the timestamp was the cause, timestamp.
    pub records: BTreeMap<(u64, Option<i64>), &'static str>,
    /// Rejected timestamps of changelog records. Input records with these event times are rejected before processing.
    pub row_times: BTreeSet<i64>,
    /// Whether that applies to every input record outside the changelog's limits.
    pub all_row_times: bool,
    /// When all of this expires, in milliseconds since the Unix epoch.
    pub until_ms: i64,
}

/// The reason why a topic does not accept a record, apart from a known size limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Violation {
    Time(TimeLimit),
    NullKey,
    /// A broker has rejected this record with this error.
    Rejected(&'static str),
}

impl TopicSettings {
    /// Reads the limits from a topic's configuration.
    pub fn of<'c>(config: impl Fn(&str) -> Option<&'c str>) -> Self {
        let bytes = ["max.message.bytes", "segment.bytes"].map(|key| config(key)?.parse::<usize>().ok());
        let time_limit = |setting: &'static str, ahead: bool| {
            // Brokers before 3.6 have only the second setting. Up to 3.9 it applies unless the first is set.
            [setting, "message.timestamp.difference.max.ms"]
                .into_iter()
                .filter(|_| config("message.timestamp.type") != Some("LogAppendTime"))
                .find_map(|setting| {
                    let ms = config(setting)?.parse().ok().filter(|ms| *ms < i64::MAX)?;
                    Some(TimeLimit { setting, ms, ahead })
                })
        };
        TopicSettings {
            max_bytes: bytes.into_iter().flatten().min(),
            ahead: time_limit("message.timestamp.after.max.ms", true),
            behind: time_limit("message.timestamp.before.max.ms", false),
            needs_key: config("cleanup.policy").is_some_and(|policy| policy.contains("compact")),
            retention_ms: retention_ms(&config),
        }
    }

    /// Returns the limit that a timestamp exceeds by more than the clocks may differ.
    #[inline]
    pub fn exceeded(&self, timestamp_ms: i64, now_ms: i64) -> Option<TimeLimit> {
        let distance_ms = timestamp_ms.saturating_sub(now_ms).saturating_abs();
        // Brokers do not validate -1, which stands for "no timestamp".
        self.towards(timestamp_ms, now_ms)
            .filter(|limit| distance_ms - CLOCK_MARGIN_MS > limit.ms && timestamp_ms != -1)
    }

    /// Returns the limit on the timestamp's side of the clock.
    #[inline]
    pub(crate) fn towards(&self, timestamp_ms: i64, now_ms: i64) -> Option<TimeLimit> {
        if timestamp_ms > now_ms { self.ahead } else { self.behind }
    }
}

impl TopicLimits {
    /// Returns the setting that an output record violates.
    #[inline]
    pub(crate) fn violated_setting(&self, timestamp_ms: i64, has_key: bool, now_ms: i64) -> Option<Violation> {
        if self.settings.needs_key && !has_key {
            return Some(Violation::NullKey);
        }
        self.settings.exceeded(timestamp_ms, now_ms).map(Violation::Time)
    }

    /// Returns whether records must be compared with rejected ones.
    #[inline]
    pub fn has_rejected(&self, now_ms: i64) -> bool {
        now_ms < self.rejected.until_ms
    }

    /// Returns the broker's earlier rejection of a record.
    pub(crate) fn earlier_rejection(&self, fingerprint: u64, timestamp_ms: i64, now_ms: i64) -> Option<Violation> {
        let records = &self.rejected.records;
        if records.contains_key(&(fingerprint, Some(timestamp_ms))) {
            return Some(self.rejected_time(timestamp_ms, now_ms));
        }
        records.get(&(fingerprint, None)).copied().map(Violation::Rejected)
    }

    /// Returns why an input record with this event time must not reach the store that has this changelog.
    pub(crate) fn rejected_row(&self, timestamp_ms: i64, now_ms: i64) -> Option<Violation> {
        let rejected = self.rejected.row_times.contains(&timestamp_ms)
            || self.rejected.all_row_times && self.settings.exceeded(timestamp_ms, now_ms).is_some();
        (rejected && self.has_rejected(now_ms)).then(|| self.rejected_time(timestamp_ms, now_ms))
    }

    fn rejected_time(&self, timestamp_ms: i64, now_ms: i64) -> Violation {
        let limit = self.settings.towards(timestamp_ms, now_ms);
        limit.map_or(Violation::Rejected(INVALID_TIMESTAMP), Violation::Time)
    }
}

/// Hashes a record without its timestamp. Of header values only the length counts, because a trace header changes when a
/// record is processed again.
pub fn fingerprint<'h>(
    key: Option<&[u8]>,
    value: Option<&[u8]>,
    header_values: impl Iterator<Item = Option<&'h [u8]>>,
) -> u64 {
    let mut hasher = DefaultHasher::new();
    (key, value).hash(&mut hasher);
    for value in header_values {
        value.map(<[u8]>::len).hash(&mut hasher);
    }
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW_MS: i64 = 1_800_000_000_000;
    const UNLIMITED: &str = "9223372036854775807";

    fn exceeded(configs: &[(&str, &str)], timestamp_ms: i64) -> Option<&'static str> {
        let settings = TopicSettings::of(|key| configs.iter().find(|(name, _)| *name == key).map(|(_, value)| *value));
        settings.exceeded(timestamp_ms, NOW_MS).map(|limit| limit.setting)
    }

    #[test]
    fn a_timestamp_near_its_limit_is_left_to_the_broker() {
        let (after, before) = ("message.timestamp.after.max.ms", "message.timestamp.before.max.ms");
        let configs = [(after, "1000"), (before, "5000")];
        assert_eq!(exceeded(&configs, NOW_MS + 61_000), None);
        assert_eq!(exceeded(&configs, NOW_MS + 61_001), Some(after));
        assert_eq!(exceeded(&configs, NOW_MS - 65_000), None);
        assert_eq!(exceeded(&configs, NOW_MS - 65_001), Some(before));
        assert_eq!(exceeded(&configs, i64::MAX), Some(after));
        assert_eq!(exceeded(&configs, -1), None);
    }

    #[test]
    fn legacy_timestamp_limit_is_symmetric_and_ignores_log_append_time() {
        let difference = "message.timestamp.difference.max.ms";
        let mut configs = vec![("message.timestamp.before.max.ms", UNLIMITED), (difference, "1000")];
        assert_eq!(exceeded(&configs, 1), Some(difference));
        assert_eq!(exceeded(&configs, i64::MAX), Some(difference));
        configs.push(("message.timestamp.type", "LogAppendTime"));
        assert_eq!(exceeded(&configs, 1), None);
    }
}
