//! Drains the repartition topics that a rollback removes, because only the deployed version can process their records.
//!
//! The instance that rolls back appends a request to the topology history, and the deployed instances hold back their
//! input. Once the topics are drained, a second request makes them leave the group. Only then is the result final: if a
//! record remains, they resume. A request expires, so a rollback that dies stops nothing for long.
//!
//! A deploy that removes a buffer stops the instances in the same way, and then checks that the buffer is empty.

use std::time::Duration;

use super::topology_history::History;
use super::{Clients, UpgradeError};
use crate::TopicPartition;
use crate::codec::drain_request::Request;
use crate::codec::{CommitMetadata, task_progress};
use crate::kafka::admin::OffsetSpec;
use crate::kafka::clock::Clock;
use crate::kafka::deadline::Deadline;
use crate::kafka::group::{describe_classic_group, offsets_so_far};
use crate::upgrade::GroupOffset;

/// How long a rollback waits for the drain, and how long a request lasts, in milliseconds.
pub(super) const DRAIN_MS: u32 = 60_000;
/// How long a request must still last when the rollback relies on it, in milliseconds.
pub(super) const MARGIN_MS: i64 = 10_000;
/// How long the topics must have been drained before the instances are stopped, in milliseconds. They check the history
/// once a second.
const QUIET_MS: u64 = 1_500;
const PAUSE: Duration = Duration::from_millis(200);

/// Returns whether a request is still valid in `ms` milliseconds.
pub(super) fn lasts(request: &Request, ms: i64) -> bool {
    Clock::new().now_ms() + ms < request.until_ms
}

/// Detects that topics are fully processed and get no more records.
pub struct DrainWatch<'a> {
    clients: &'a Clients,
    topics: &'a [String],
    quiet_ms: u64,
    /// The end offsets at the last check, and when they will have been unchanged for `quiet_ms`.
    last: Option<(Vec<(TopicPartition, i64)>, Deadline)>,
}

impl<'a> DrainWatch<'a> {
    pub(super) fn new(clients: &'a Clients, topics: &'a [String], quiet_ms: u64) -> Self {
        DrainWatch {
            clients,
            topics,
            quiet_ms,
            last: None,
        }
    }

    /// Checks the offsets, and returns whether the topics are drained.
    pub fn is_drained(&mut self) -> Result<bool, UpgradeError> {
        let topics = Vec::from_iter(self.topics.iter().map(String::as_str));
        let read = self.clients.behind(&topics, &offsets_so_far(&self.clients.target)?)?;
        let partitions = Vec::from_iter(read.iter().map(|(at, _)| at.clone()));
        let ends = self.clients.offsets(&partitions, OffsetSpec::Latest)?;
        let is_read = read.iter().zip(&ends).all(|((_, next), (_, end))| next >= end);
        self.last.take_if(|(last, _)| *last != ends);
        let (_, quiet) = self.last.get_or_insert((ends, Deadline::after_ms(self.quiet_ms)));
        Ok(is_read && quiet.has_passed())
    }
}

/// Returns the first source time that no task has committed. If all tasks hold back the records from that time on, their
/// watermarks release every record that they have written.
pub(super) fn hold_ms(offsets: &[GroupOffset]) -> i64 {
    let time_ms = |offset: &GroupOffset| Some(task_progress(&CommitMetadata::decode(&offset.metadata).ok()?)?.time_ms);
    offsets.iter().filter_map(time_ms).max().unwrap_or(-1).saturating_add(1)
}

impl Clients {
    /// Has the instances of the last version in `history` drain `topics` and leave the group. Returns `true` once they
    /// have, or if another instance has changed the version, and `false` if the time is up.
    pub(super) fn drain(&self, history: &History, topics: &[String]) -> Result<bool, UpgradeError> {
        let (deadline, names) = (
            Deadline::after_ms(DRAIN_MS.into()),
            Vec::from_iter(topics.iter().map(String::as_str)),
        );
        let (mut latest, mut watch) = (self.history()?, DrainWatch::new(self, topics, QUIET_MS));
        while latest.versions == history.versions {
            if deadline.has_passed() {
                return self.append_request(history, None).map(|()| false);
            }
            let request = latest.request.as_ref().filter(|request| lasts(request, MARGIN_MS));
            let is_empty = describe_classic_group(&self.target)?.members.is_empty();
            let is_processed =
                || Ok::<_, UpgradeError>(self.unread(&names, &offsets_so_far(&self.target)?)?.is_empty());
            let stops = match request.map(|request| request.stops) {
                None => Some(false),
                Some(false) => (watch.is_drained()? || (is_empty && is_processed()?)).then_some(true),
                Some(true) if !is_empty => None,
                Some(true) if !is_processed()? => Some(false),
                // Another instance that rolls back may have made them resume.
                Some(true) if self.history_end(self.timeout_ms)? != Some(latest.end) => None,
                Some(true) => break,
            };
            if let Some(stops) = stops {
                let (until_ms, topics) = (Clock::new().now_ms() + i64::from(DRAIN_MS), topics.to_vec());
                self.append_request(
                    history,
                    Some(&Request {
                        stops,
                        until_ms,
                        topics,
                    }),
                )?;
            }
            std::thread::park_timeout(PAUSE);
            if self.history_end(self.timeout_ms)? != Some(latest.end) {
                latest = self.history()?;
            }
        }
        Ok(true)
    }
}
