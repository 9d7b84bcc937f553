//! The settings of internal topics that correct results depend on.
//!
//! A topic is compared with the configuration that the application declares for it. A declared value always passes, and so
//! does any difference that loses nothing. Java counterpart: `InternalTopicManager.validate`.

use crate::membership::KEEP_ARRIVAL_ORDER;
use crate::topics::alter_command;
use crate::topology::InternalTopic;

const TIMESTAMP_TYPE: &str = "message.timestamp.type";
const CLEANUP_POLICY: &str = "cleanup.policy";
const RETENTION_MS: &str = "retention.ms";
const RETENTION_BYTES: &str = "retention.bytes";
const COMPACTION_LAG: &str = "min.compaction.lag.ms";

/// A retention of 50 years or more counts as unlimited. Older Java versions declare `Long.MAX_VALUE`, and a reprocessing run
/// without a start time declares the time since 1970.
const FOREVER_MS: i64 = 50 * 365 * 86_400_000;
/// Changelogs keep a day more than their store needs. Up to half of it may be missing, so that an existing topic still
/// passes after a window or a grace period has grown.
const TOLERANCE_MS: i64 = 43_200_000;
/// How far a broker's clock may be behind an instance's.
const CLOCK_SKEW_MS: i64 = 60_000;

/// The value of a setting on the broker.
#[derive(Clone, Copy, Debug)]
pub struct Actual<'c> {
    /// The value, as text.
    pub value: &'c str,
    /// Whether it comes from the brokers' defaults.
    pub inherited: bool,
}

/// A setting that can lose or change records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnsafeSetting {
    pub(crate) setting: &'static str,
    pub(crate) actual: String,
    pub(crate) required: String,
    pub(crate) consequence: &'static str,
    /// A remedy that leaves the topic unchanged.
    pub(crate) alternative: Option<&'static str>,
    /// Whether the topic only inherits it from the brokers, so that the application may correct it itself.
    pub is_inherited: bool,
}

impl UnsafeSetting {
    /// Returns the finding for a topic that replaces the timestamps of its records.
    pub fn log_append_time() -> Self {
        UnsafeSetting {
            setting: TIMESTAMP_TYPE,
            actual: "LogAppendTime".to_owned(),
            required: "CreateTime".to_owned(),
            consequence: "the broker replaces each record's event time",
            alternative: None,
            is_inherited: false,
        }
    }

    /// Returns the name and the value that correct the setting.
    pub fn correction(&self) -> (String, String) {
        (self.setting.to_owned(), self.required.clone())
    }
}

/// Returns whether the application relies on the topic to keep timestamps.
pub fn needs_create_time(topic: &InternalTopic) -> bool {
    topic
        .configs
        .get(TIMESTAMP_TYPE)
        .is_none_or(|declared| declared != "LogAppendTime")
}

/// Compares an internal topic's settings with its declared ones.
pub fn unsafe_settings<'c>(
    topic: &InternalTopic,
    is_repartition: bool,
    actual: impl Fn(&str) -> Option<Actual<'c>>,
) -> Vec<UnsafeSetting> {
    let declared = |setting: &str| topic.configs.get(setting).map(String::as_str);
    let value = |setting: &str| actual(setting).map(|actual| actual.value);
    let finding = |setting, required: &str, consequence| UnsafeSetting {
        setting,
        actual: value(setting).unwrap_or_default().to_owned(),
        required: required.to_owned(),
        consequence,
        alternative: None,
        is_inherited: false,
    };
    let mut found = Vec::new();
    if needs_create_time(topic) && value(TIMESTAMP_TYPE) == Some("LogAppendTime") {
        found.push(UnsafeSetting::log_append_time());
    }
    let declared_policy = declared(CLEANUP_POLICY).unwrap_or_default();
    let policy = value(CLEANUP_POLICY).unwrap_or(declared_policy);
    let wrongly_compacts = is_repartition && policy.contains("compact") && !declared_policy.contains("compact");
    if wrongly_compacts {
        let consequence = "compaction removes records before they are read";
        found.push(finding(CLEANUP_POLICY, declared_policy, consequence));
    }
    let (kept_ms, kept_bytes) = (time_limit(value(RETENTION_MS)), limit(value(RETENTION_BYTES)));
    // After the remedy for compaction the topic deletes, so its retention must be right too.
    let deletes = policy.contains("delete") || wrongly_compacts;
    let wrongly_deletes = deletes && !declared_policy.contains("delete") && kept_ms.min(kept_bytes) < i64::MAX;
    if wrongly_deletes {
        let consequence = "retention deletes rows that the store still has";
        found.push(finding(CLEANUP_POLICY, declared_policy, consequence));
    }
    if deletes && declared_policy.contains("delete") {
        let consequence = "retention deletes records that are still needed";
        if let Some(required) = declared(RETENTION_MS).filter(|ms| is_too_short(kept_ms, time_limit(Some(ms)))) {
            let mut too_short = finding(RETENTION_MS, required, consequence);
            // Only arrival order lets the brokers expire a changelog, so this one was probably created in that order.
            if !is_repartition && required == "-1" {
                too_short.alternative = Some(KEEP_ARRIVAL_ORDER);
            }
            found.push(too_short);
        }
        if kept_bytes < limit(declared(RETENTION_BYTES)) {
            found.push(UnsafeSetting {
                is_inherited: declared(RETENTION_BYTES).is_none()
                    && actual(RETENTION_BYTES).is_some_and(|set| set.inherited),
                ..finding(RETENTION_BYTES, declared(RETENTION_BYTES).unwrap_or("-1"), consequence)
            });
        }
    }
    let compacts = policy.contains("compact") || wrongly_deletes;
    let lag = declared(COMPACTION_LAG).filter(|_| compacts && !is_repartition);
    if let Some(required) = lag.filter(|ms| is_too_short(time_limit(value(COMPACTION_LAG)), time_limit(Some(ms)))) {
        let consequence = "compaction removes versions that are still needed";
        found.push(finding(COMPACTION_LAG, required, consequence));
    }
    found
}

/// Returns the settings that remove the timestamp limits which an internal topic inherits from the brokers. Its records
/// carry event times, which can be of any age and up to `max_ahead_ms` in the future.
///
/// A limit that is set on the topic stays. So does the limit on future timestamps if `max_ahead_ms` is unlimited, because
/// nothing else then keeps such a record from closing all windows.
pub fn lifted_time_limits<'c>(max_ahead_ms: i64, actual: impl Fn(&str) -> Option<Actual<'c>>) -> Vec<(String, String)> {
    let needed = [
        ("message.timestamp.before.max.ms", Some(i64::MAX)),
        // Brokers before 3.6 have only this one.
        ("message.timestamp.difference.max.ms", Some(i64::MAX)),
        (
            "message.timestamp.after.max.ms",
            max_ahead_ms.checked_add(CLOCK_SKEW_MS),
        ),
    ];
    let is_too_tight = |(setting, needed_ms): &(&str, Option<i64>)| {
        actual(setting).is_some_and(|actual| actual.inherited && Some(limit(Some(actual.value))) < *needed_ms)
    };
    let lifted = needed.into_iter().filter(is_too_tight);
    lifted
        .map(|(setting, _)| (setting.to_owned(), i64::MAX.to_string()))
        .collect()
}

/// Returns the command that applies [`lifted_time_limits`].
pub fn lift_command(topic: &str, lifted: &[(String, String)]) -> String {
    alter_command(
        topic,
        &Vec::from_iter(lifted.iter().map(|(name, value)| (&**name, &**value))),
    )
}

/// Describes the findings of one topic, with the command that corrects them.
pub fn describe(topic: &str, findings: &[UnsafeSetting]) -> String {
    let each = findings.iter().map(|found| {
        format!(
            "{}={} instead of {}, so {}",
            found.setting, found.actual, found.required, found.consequence
        )
    });
    let required: Vec<_> = findings.iter().map(|found| (found.setting, &*found.required)).collect();
    let description = format!(
        "internal topic {topic} has {}; correct it with {}",
        each.collect::<Vec<_>>().join(", and "),
        alter_command(topic, &required)
    );
    match findings.iter().find_map(|found| found.alternative) {
        Some(alternative) => format!("{description}. {alternative}"),
        None => description,
    }
}

/// Parses a limit. A negative, missing or unreadable one is `i64::MAX`.
fn limit(value: Option<&str>) -> i64 {
    let number = value.and_then(|value| value.trim().parse().ok());
    number.filter(|number| *number >= 0).unwrap_or(i64::MAX)
}

fn time_limit(value: Option<&str>) -> i64 {
    Some(limit(value)).filter(|ms| *ms < FOREVER_MS).unwrap_or(i64::MAX)
}

fn is_too_short(actual_ms: i64, declared_ms: i64) -> bool {
    actual_ms < declared_ms - TOLERANCE_MS.min(declared_ms / 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    const REPARTITION: &str = "cleanup.policy=delete retention.ms=-1";
    const TABLE: &str = "cleanup.policy=compact";
    const WINDOWS: &str = "cleanup.policy=compact,delete retention.ms=90000000";
    const VERSIONS: &str = "cleanup.policy=compact min.compaction.lag.ms=90000000";
    const DEFAULTS: &str = "cleanup.policy=delete retention.ms=604800000 retention.bytes=-1 min.compaction.lag.ms=0";

    fn pairs(text: &str) -> impl DoubleEndedIterator<Item = (&str, &str)> {
        text.split(' ').filter_map(|pair| pair.split_once('='))
    }

    fn check(declared: &str, set: &str, defaults: &str) -> Vec<UnsafeSetting> {
        let topic = InternalTopic {
            name: "t".into(),
            partitions: None,
            replication_factor: -1,
            configs: pairs(declared).map(|(key, value)| (key.into(), value.into())).collect(),
        };
        unsafe_settings(&topic, declared.starts_with(REPARTITION), |key| {
            [(set, false), (defaults, true)]
                .into_iter()
                .find_map(|(text, inherited)| {
                    let (_, value) = pairs(text).rfind(|(name, _)| *name == key)?;
                    Some(Actual { value, inherited })
                })
        })
    }

    #[test]
    fn a_topic_with_its_declared_settings_passes_under_any_broker_defaults() {
        let own = [
            format!("{REPARTITION} message.timestamp.type=LogAppendTime retention.ms=5 retention.bytes=5"),
            format!("{REPARTITION} cleanup.policy=compact"),
            format!("{TABLE} cleanup.policy=compact,delete"),
        ];
        let library = [REPARTITION, TABLE, WINDOWS, VERSIONS];
        for declared in library.into_iter().chain(own.iter().map(String::as_str)) {
            assert_eq!(check(declared, declared, DEFAULTS), []);
            let tight = check(declared, declared, "retention.ms=1 retention.bytes=1");
            assert!(tight.iter().all(|found| found.is_inherited), "{declared}: {tight:?}");
        }
        assert_eq!(
            check(REPARTITION, REPARTITION, "retention.bytes=1").len(),
            1,
            "it is corrected"
        );
    }

    #[test]
    fn inherited_time_limits_are_lifted_if_valid_records_exceed_them() {
        let lifted = |direction: &str, value, inherited, max_ahead_ms| {
            let name = format!("message.timestamp.{direction}.max.ms");
            let actual = |setting: &str| (setting == name).then_some(Actual { value, inherited });
            lifted_time_limits(max_ahead_ms, actual) == [(name.clone(), i64::MAX.to_string())]
        };
        assert!(lifted("before", "3600000", true, i64::MAX) && lifted("difference", "3600000", true, 0));
        assert!(!lifted("before", "3600000", false, 0) && !lifted("before", "9223372036854775807", true, 0));
        assert!(lifted("after", "3600000", true, 3_600_000) && lifted("after", "1000", true, 300_000));
        assert!(!lifted("after", "3600000", true, 300_000) && !lifted("after", "3600000", true, i64::MAX));
    }

    #[test]
    fn differences_that_lose_nothing_pass() {
        for (declared, set) in [
            (REPARTITION, "retention.ms=9223372036854775807"),
            (TABLE, "retention.ms=-1"),
            (TABLE, "cleanup.policy=compact retention.ms=1 retention.bytes=1"),
            (WINDOWS, "cleanup.policy=compact retention.ms=1"),
            (WINDOWS, "retention.ms=86460000"),
            (VERSIONS, "retention.ms=-1"),
        ] {
            assert_eq!(check(declared, set, DEFAULTS), [], "{declared} with {set}");
        }
    }

    #[test]
    fn each_unsafe_setting_stops_and_the_required_values_pass() {
        for (declared, set, setting) in [
            (
                TABLE,
                "cleanup.policy=compact message.timestamp.type=LogAppendTime",
                TIMESTAMP_TYPE,
            ),
            (REPARTITION, "", RETENTION_MS),
            (REPARTITION, "retention.ms=-1 retention.bytes=1000", RETENTION_BYTES),
            (REPARTITION, "cleanup.policy=compact", CLEANUP_POLICY),
            (TABLE, "", CLEANUP_POLICY),
            (
                TABLE,
                "cleanup.policy=compact,delete retention.ms=-1 retention.bytes=9",
                CLEANUP_POLICY,
            ),
            (WINDOWS, "retention.ms=3600000", RETENTION_MS),
            (VERSIONS, "cleanup.policy=compact", COMPACTION_LAG),
            (VERSIONS, "", CLEANUP_POLICY),
        ] {
            let found = check(declared, set, DEFAULTS);
            assert_eq!(
                found.first().map(|found| (found.setting, found.is_inherited)),
                Some((setting, false))
            );
            let remedy = found
                .iter()
                .map(|found| format!(" {}={}", found.setting, found.required));
            let corrected = format!("{set}{}", remedy.collect::<String>());
            assert_eq!(check(declared, &corrected, DEFAULTS), [], "{declared} with {corrected}");
        }
    }
}
