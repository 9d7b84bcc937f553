//! Handles changelogs that change during a restore or standby update. The job ends without judging the state, and
//! start-up validates the state against the log again.

use super::{ChangelogReader, Part, Running};
use crate::restore::job::{CallFailure, ChangelogRestore, FailureClass};
use crate::restore::{LogCheck, LogStatus, LogsNow};

/// How long a restore that has read everything waits for confirmation that its topics are unchanged, in milliseconds.
const CONFIRM_LIMIT_MS: i64 = 5_000;

/// Whether everything that a restore has read is confirmed to be from the topics it started with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Confirmation {
    /// Not requested yet.
    Open,
    /// Requested at this time, with no response yet.
    Unanswered { since_ms: i64 },
    /// Confirmed, or the topics have no ids to compare.
    Given,
}

impl Confirmation {
    pub(super) fn of(changelogs: &[ChangelogRestore]) -> Self {
        let has_id = |changelog: &ChangelogRestore| changelog.metadata.changelog_topic_id.is_some();
        match changelogs.iter().any(has_id) {
            true => Confirmation::Open,
            false => Confirmation::Given,
        }
    }
}

impl ChangelogReader {
    /// Returns the changelogs to check with the brokers now: all of them every few seconds, those of a standby that may
    /// have caught up, and those of a restore that has fetched everything, which waits for the response before it ends.
    /// Call it between [`take`](Self::take) and [`round`](Self::round).
    pub fn logs_wanted(&mut self, now_ms: i64) -> Vec<LogCheck> {
        let is_due = self.looks.take_due(now_ms);
        let mut checks = Vec::new();
        for running in &mut self.running {
            if running.takes_attempt(now_ms) || is_due || running.waits_for_confirmation() {
                let parts = running.parts.iter().zip(&running.job.changelogs);
                checks.extend(parts.map(|(part, changelog)| LogCheck {
                    topic_partition: changelog.topic_partition.clone(),
                    with_end: running.job.standby
                        || (part.following.at_end && part.buffered_to < part.following.target),
                }));
            }
        }
        checks
    }

    /// Handles the responses to [`logs_wanted`](Self::logs_wanted); no data may be buffered in between. Jobs whose logs
    /// have changed end in the next round. Returns whether a topic was recreated, in which case the consumer's cached
    /// state for it is stale too.
    pub fn logs_known(&mut self, logs: &LogsNow, now_ms: i64) -> bool {
        let mut is_any_remade = false;
        for running in &mut self.running {
            for (part, changelog) in running.parts.iter().zip(&running.job.changelogs) {
                let at = &changelog.topic_partition;
                let known_id = changelog.metadata.changelog_topic_id;
                let target = part.following.target;
                let message = match logs.get(at) {
                    Some(LogStatus::Refused { message }) => message.clone(),
                    Some(LogStatus::There { topic_id, .. }) if known_id.is_some_and(|known| known != *topic_id) => {
                        is_any_remade = true;
                        format!("the topic {} was deleted and recreated", at.topic)
                    }
                    Some(LogStatus::There { end: Some(end), .. }) if *end < target => {
                        format!("{at} was truncated: its end offset went from {target} to {end}")
                    }
                    Some(LogStatus::There { .. }) | None => continue,
                };
                tracing::warn!(
                    task_id = %running.job.task, store = changelog.name, reason = message,
                    "the changelog changed during the restore; validating the local state against it again"
                );
                running
                    .failure
                    .get_or_insert(again("CHANGELOG_CHANGED", message).into());
            }
            running.confirm(logs, now_ms);
            running.ends_known(logs, self.acceptable_lag, now_ms);
        }
        is_any_remade
    }
}

impl Running {
    fn waits_for_confirmation(&self) -> bool {
        let is_fetched = |part: &Part| part.buffered_to >= part.following.target;
        !self.job.standby && self.confirmation != Confirmation::Given && self.parts.iter().all(is_fetched)
    }

    fn confirm(&mut self, logs: &LogsNow, now_ms: i64) {
        if !self.waits_for_confirmation() {
            return;
        }
        let mut changelogs = self.job.changelogs.iter();
        let unanswered = changelogs.find(|changelog| !logs.contains_key(&changelog.topic_partition));
        match (unanswered, self.confirmation) {
            (None, _) => self.confirmation = Confirmation::Given,
            // Start-up makes the same request, limited by `task.timeout.ms`. The progress is kept.
            (Some(changelog), Confirmation::Unanswered { since_ms }) if now_ms - since_ms >= CONFIRM_LIMIT_MS => {
                let message = format!(
                    "no broker returned metadata for topic {}",
                    changelog.topic_partition.topic
                );
                self.failure
                    .get_or_insert(again("CHANGELOG_UNCONFIRMED", message).into());
            }
            (Some(_), Confirmation::Open) => self.confirmation = Confirmation::Unanswered { since_ms: now_ms },
            (Some(_), _) => {}
        }
    }
}

fn again(code: &str, message: String) -> CallFailure {
    CallFailure {
        class: FailureClass::Retriable,
        code: code.to_owned(),
        message,
    }
}

#[cfg(test)]
mod tests;
