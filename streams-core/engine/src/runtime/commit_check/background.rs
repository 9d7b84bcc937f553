//! The periodic check, which runs beside the stream thread.

use super::refusals::{Refusals, Request};
use super::{Commit, CommitChecks, LogCopy, Missing, TopicIds, TransactionLogs, offsets, probe};

/// The interval between two checks, in milliseconds.
pub(super) const CHECK_MS: i64 = 1_000;
/// The same while there is no commit to check.
const IDLE_MS: i64 = 10_000;
/// The interval at which refused requests are repeated and the topics' ids are read again, in milliseconds.
pub(super) const REFRESH_MS: i64 = 30_000;

/// A check that can run on another thread.
#[derive(Debug)]
pub struct Check {
    /// `None` on a thread that has never had a task. Such a thread only repeats refused requests.
    copy: Option<LogCopy>,
    commits: Vec<Commit>,
    refusals: Refusals,
    /// Whether to repeat the refused requests, and the topics whose ids are read then.
    refresh: Option<Vec<String>>,
    lifted: Vec<Request>,
    topic_ids: Option<TopicIds>,
    copy_end: Option<i64>,
    failure: Option<Missing>,
}

impl Check {
    /// Sends the requests. Those that fail are repeated in the next check.
    pub fn run(&mut self, logs: &mut dyn TransactionLogs) {
        if let Some(topics) = &self.refresh {
            self.lifted = self.refusals.retry(logs);
            self.topic_ids = logs.topic_ids(&Vec::from_iter(topics.iter().map(String::as_str))).ok();
        }
        let Some(copy) = &self.copy else { return };
        self.failure = probe::probe(&mut self.commits, &copy.at, &mut self.refusals, logs).err();
        offsets::confirm(&mut self.commits, copy, logs);
        self.copy_end = logs.end_of(&copy.at).ok();
    }
}

impl CommitChecks {
    pub(super) fn next_check(&mut self, now_ms: i64) -> Option<Check> {
        let interval_ms = if self.unchecked.is_empty() { IDLE_MS } else { CHECK_MS };
        if self.is_checking || now_ms - self.checked_ms < interval_ms {
            return None;
        }
        let copy = self.unchecked.copy().cloned();
        if copy.is_none() && self.refusals.by_topic().is_empty() {
            return None;
        }
        (self.is_checking, self.checked_ms) = (true, now_ms);
        let mut refresh = None;
        if now_ms - self.refreshed_ms >= REFRESH_MS {
            self.refreshed_ms = now_ms;
            refresh = Some(self.lost.topics().map(str::to_owned).collect());
        }
        Some(Check {
            copy,
            commits: self.unchecked.ready(now_ms),
            refusals: self.refusals.clone(),
            refresh,
            lifted: Vec::new(),
            topic_ids: None,
            copy_end: None,
            failure: None,
        })
    }

    /// Takes the results of a check. The error is a torn commit.
    pub(super) fn finish(&mut self, check: Check, now_ms: i64) -> Result<(), Box<Commit>> {
        self.is_checking = false;
        if self.unchecked.copy() != check.copy.as_ref() {
            return Ok(());
        }
        if let Some(torn) = Commit::torn(&check.commits).next() {
            return Err(Box::new(torn.clone()));
        }
        for request in &check.lifted {
            self.refusals.remove(request);
            // A marker may have been lost while the request was refused.
            self.lost.doubt_again();
        }
        self.refusals.extend(&check.refusals);
        if let Some(ids) = check.topic_ids {
            self.topic_ids = ids;
        }
        self.failure = check.failure;
        self.unchecked.update(check.commits, check.copy_end, now_ms);
        Ok(())
    }
}
