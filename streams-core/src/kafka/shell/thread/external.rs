//! The stream thread's side of the [link to database clients](crate::external): it waits out their outages, and reads
//! the facts that sinks check.

use std::collections::BTreeMap;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread::JoinHandle;
use std::time::Duration;

use crate::TopicPartition;
use crate::error::{Error, FailurePlace, ProcessResult, bug};
use crate::external::{self, Outage, SinkCluster};
use crate::kafka::admin::{AdminClient, Isolation, OffsetSpec};
use crate::kafka::group::{GroupTarget, offsets_so_far};
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::REQUEST_TIMEOUT_MS;
use crate::record::GroupOffset;
use crate::runtime::StreamThreadCore;
use crate::text::Abridged;

/// The delay before the first probe. It doubles for each further probe or outage.
const FIRST_BACKOFF: Duration = Duration::from_millis(200);
const MAX_BACKOFF_MS: u64 = 5_000;
/// The interval of warnings during an outage, and the time without one that resets the backoff, in milliseconds.
const WARNING_INTERVAL_MS: i64 = 60_000;

/// The sub-topologies of a stream thread that wait for an external system.
#[derive(Default)]
pub(super) struct Outages {
    /// Each has a probing thread, which ends when the system is available or the sender is dropped.
    waiting: BTreeMap<u32, (JoinHandle<()>, Sender<()>)>,
    /// When the last outage began, and its first backoff.
    last: Option<(i64, Duration)>,
}

impl Outages {
    /// Applies the reports made during a step of the thread's loop to its result, and resumes sub-topologies whose
    /// outage has ended.
    pub(super) fn after_step(
        &mut self,
        result: ProcessResult<bool>,
        core: &mut StreamThreadCore,
        clock: Clock,
    ) -> ProcessResult<bool> {
        if let Some(fatal) = external::take_fatal() {
            external::forget_outage();
            // User code may have replaced the message or ignored the error.
            return Err(Box::new(match result.map_err(|error| *error) {
                Err(Error::Processing { node, task, place, .. }) => Error::Processing {
                    node,
                    task,
                    place,
                    message: fatal,
                },
                _ => Error::Topics { message: fatal },
            }));
        }
        if let Err(error) = &result {
            let subtopology = match &**error {
                // A task that failed in `init` has lost its state, so the thread is replaced instead.
                Error::Processing {
                    place: FailurePlace::Init,
                    ..
                } => return result,
                Error::Processing { task, .. } => Some(task.subtopology),
                _ => None,
            };
            let Some((outage, subtopology)) = external::take_outage().zip(subtopology) else {
                return result;
            };
            self.start_probing(subtopology, outage, clock)?;
            core.roll_back_and_suspend(subtopology);
            return Ok(true);
        }
        external::forget_outage();
        self.waiting.retain(|subtopology, (prober, _)| {
            let is_over = prober.is_finished();
            if is_over {
                core.resume(*subtopology);
            }
            !is_over
        });
        result
    }

    fn start_probing(&mut self, subtopology: u32, outage: Outage, clock: Clock) -> ProcessResult {
        tracing::warn!(
            subtopology,
            reason = %Abridged(&outage.reason),
            "an external system failed; waiting for it, then reprocessing the uncommitted records"
        );
        let now_ms = clock.now_ms();
        let recent = self.last.filter(|(last_ms, _)| now_ms - last_ms < WARNING_INTERVAL_MS);
        let backoff = recent.map_or(FIRST_BACKOFF, |(_, backoff)| doubled(backoff));
        self.last = Some((now_ms, backoff));
        let ((keep, cancelled), span) = (channel(), tracing::Span::current());
        let prober = std::thread::Builder::new()
            .name("outage-probe".to_owned())
            .spawn(move || span.in_scope(|| probe(outage, backoff, &cancelled, clock)))
            .map_err(|error| {
                bug(format!(
                    "failed to start a thread that waits for an outage to end: {error}"
                ))
            })?;
        self.waiting.insert(subtopology, (prober, keep));
        Ok(())
    }
}

fn doubled(backoff: Duration) -> Duration {
    (backoff * 2).min(Duration::from_millis(MAX_BACKOFF_MS))
}

fn probe(mut outage: Outage, mut backoff: Duration, cancelled: &Receiver<()>, clock: Clock) {
    let began_ms = clock.now_ms();
    let mut warned_ms = began_ms;
    while cancelled.recv_timeout(backoff) == Err(RecvTimeoutError::Timeout) {
        let (result, now_ms) = ((outage.probe)(), clock.now_ms());
        let waited_ms = now_ms - began_ms;
        let Err(reason) = result else {
            tracing::info!(waited_ms, "resuming after the failure of an external system");
            return;
        };
        if now_ms - warned_ms >= WARNING_INTERVAL_MS {
            warned_ms = now_ms;
            tracing::warn!(waited_ms, reason = %Abridged(&reason), "still waiting for an external system");
        }
        backoff = doubled(backoff);
    }
}

/// The cluster and group of a stream thread.
pub(super) struct ThreadCluster {
    pub(super) admin: AdminClient,
    pub(super) group: GroupTarget,
}

impl SinkCluster for ThreadCluster {
    fn group_arguments(&self) -> String {
        format!(
            "--bootstrap-server {} --group {}",
            self.group.bootstrap, self.group.group_id
        )
    }

    fn describe(&self, topic: &str) -> Result<(Option<[u8; 16]>, i32), String> {
        let described = self.admin.describe_topics(&[topic], REQUEST_TIMEOUT_MS);
        let described = described.map_err(|error| error.to_string())?.into_iter().next();
        let (_, topic) = described.ok_or("the response has no topic")?;
        let topic = topic.map_err(|error| error.to_string())?;
        // Brokers without topic ids report zero.
        Ok((Some(topic.topic_id).filter(|id| *id != [0; 16]), topic.partitions))
    }

    fn end_offsets(&self, partitions: &[TopicPartition]) -> Result<BTreeMap<TopicPartition, i64>, String> {
        let listed = self.admin.list_offsets(
            partitions,
            OffsetSpec::Latest,
            Isolation::ReadUncommitted,
            REQUEST_TIMEOUT_MS,
        );
        let listed = listed.map_err(|error| error.to_string())?;
        Ok(listed.into_iter().map(|(at, end)| (at, end.offset)).collect())
    }

    fn committed_offsets(&self) -> Result<Vec<GroupOffset>, String> {
        offsets_so_far(&self.group).map_err(|error| error.to_string())
    }
}
