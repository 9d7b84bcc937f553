//! Problems that do not stop an instance. Each is shown on the status page while it lasts, and logged once a minute.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::Mutex;

use super::clock::Clock;
use super::safeguards::Safeguard;
use super::sync::lock;
use crate::metrics::DroppedRecords;

/// The minimum interval between two log lines about one condition, in milliseconds.
const LOG_INTERVAL_MS: i64 = 60_000;
/// The number of topics with expired output that are reported. A sink may choose any number of topics.
const MAX_EXPIRED_TOPICS: usize = 50;

/// A problem that does not stop the instance; see [`Overview::conditions`](crate::kafka::Overview::conditions).
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Condition {
    /// The kind of problem.
    pub kind: ConditionKind,
    /// The application, thread or topic that has it.
    pub subject: String,
    /// Its description, as it is logged.
    pub message: String,
    /// When it was last observed, in milliseconds since the Unix epoch.
    pub last_ms: i64,
}

/// The kind of a [`Condition`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum ConditionKind {
    /// No broker has responded for at least 10 s.
    BrokersUnreachable,
    /// A stream thread has been unable to read its inputs' offsets for at least 5 s, so its results wait.
    ProgressPollFailing,
    /// A record that was older than its topic's retention was written within the last 24 hours.
    ExpiredOutput,
    /// A standby task has not gained on its changelogs for a minute, so its active task cannot move to it.
    WarmUpStalled,
    /// The instance's clock differs from the brokers' clock by more than a second.
    WrongClock,
    /// The application cannot read a topic that it writes, so a torn commit there goes unnoticed.
    TopicUnchecked,
    /// A commit has been waiting for its check for a minute.
    CommitChecksStalled,
    /// The instance cannot apply a safeguard against a loss of data, usually for lack of a permission.
    SafeguardMissing,
}

impl ConditionKind {
    /// Returns the kind's name in `/status.json`.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            ConditionKind::BrokersUnreachable => "brokers-unreachable",
            ConditionKind::ProgressPollFailing => "progress-poll-failing",
            ConditionKind::ExpiredOutput => "expired-output",
            ConditionKind::WarmUpStalled => "warm-up-stalled",
            ConditionKind::WrongClock => "wrong-clock",
            ConditionKind::TopicUnchecked => "topic-unchecked",
            ConditionKind::CommitChecksStalled => "commit-checks-stalled",
            ConditionKind::SafeguardMissing => "safeguard-missing",
        }
    }
}

impl Condition {
    /// Returns whether it still counts. A thread that has lost its tasks no longer polls, and so never clears its condition.
    fn is_recent(&self, now_ms: i64) -> bool {
        let lifetime_ms = match self.kind {
            ConditionKind::ExpiredOutput => DroppedRecords::RECENT_MS,
            // Most safeguards are tried only when tasks start.
            ConditionKind::SafeguardMissing => i64::MAX,
            _ => LOG_INTERVAL_MS,
        };
        now_ms - self.last_ms < lifetime_ms
    }
}

/// The conditions of an instance, each with the time when it was last logged.
#[derive(Debug, Default)]
pub(crate) struct Conditions(Mutex<BTreeMap<(ConditionKind, String), (Condition, i64)>>);

impl Conditions {
    /// Records that a condition holds at `now_ms`. Returns whether it was logged.
    pub(crate) fn raise(&self, kind: ConditionKind, subject: &str, message: &str, now_ms: i64) -> bool {
        let mut all = lock(&self.0);
        all.retain(|_, (condition, _)| condition.is_recent(now_ms));
        let key = (kind, subject.to_owned());
        let logged_ms = all.get(&key).map(|(_, logged_ms)| *logged_ms);
        if logged_ms.is_none() && kind == ConditionKind::ExpiredOutput && all.len() >= MAX_EXPIRED_TOPICS {
            return false;
        }
        // A permission may be withheld on purpose.
        let is_logged_once = matches!(kind, ConditionKind::TopicUnchecked | ConditionKind::SafeguardMissing);
        let logged_ms = logged_ms.filter(|logged_ms| is_logged_once || now_ms - logged_ms < LOG_INTERVAL_MS);
        let condition = Condition {
            kind,
            subject: subject.to_owned(),
            message: message.to_owned(),
            last_ms: now_ms,
        };
        all.insert(key, (condition, logged_ms.unwrap_or(now_ms)));
        drop(all);
        if logged_ms.is_none() {
            tracing::warn!("{message}");
        }
        logged_ms.is_none()
    }

    /// Removes a condition, and returns whether it held.
    pub(crate) fn clear(&self, kind: ConditionKind, subject: &str) -> bool {
        lock(&self.0).remove(&(kind, subject.to_owned())).is_some()
    }

    /// Records that a safeguard cannot be applied, until [`safeguard_works`](Self::safeguard_works). That raises an alert. Stopping
    /// instead would protect no record.
    pub(crate) fn safeguard_fails(&self, safeguard: Safeguard, subject: &str, cause: impl Display) {
        let message = format!("{}: {cause}", safeguard.failure(subject));
        let (kind, subject) = (ConditionKind::SafeguardMissing, safeguard.key(subject));
        self.raise(kind, &subject, &message, Clock::new().now_ms());
    }

    pub(crate) fn safeguard_works(&self, safeguard: Safeguard, subject: &str) {
        self.clear(ConditionKind::SafeguardMissing, &safeguard.key(subject));
    }

    pub(crate) fn missing_safeguards(&self) -> usize {
        let all = lock(&self.0);
        all.keys()
            .filter(|(kind, _)| *kind == ConditionKind::SafeguardMissing)
            .count()
    }

    pub(crate) fn current(&self, now_ms: i64) -> Vec<Condition> {
        let all = lock(&self.0);
        let conditions = all.values().map(|(condition, _)| condition);
        conditions
            .filter(|condition| condition.is_recent(now_ms))
            .cloned()
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lasting_condition_is_logged_once_a_minute_and_then_expires() {
        let conditions = Conditions::default();
        let raise = |second: &i64| conditions.raise(ConditionKind::ProgressPollFailing, "1", "failing", second * 1_000);
        assert_eq!(Vec::from_iter((0..=130).filter(raise)), [0, 60, 120]);
        assert_eq!(
            [189_999, 190_000].map(|now_ms| conditions.current(now_ms).len()),
            [1, 0]
        );
    }
}
