//! Routes fetched records to their tasks and reports input errors.

use crate::TaskId;
use crate::error::{Error, ProcessResult};
use crate::fetch::{FetchErrorKind, Fetched, PartitionId};
use crate::membership::grant_text;
use crate::runtime::Effect;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::runtime::status::meter::AbortReason;
use crate::runtime::step::Step;
use crate::task::Task;
use crate::topology::matching::matches_pattern;

impl StreamThreadCore {
    /// Accepts fetched records. Those of an older incarnation were fetched before a rewind and are discarded.
    ///
    /// # Errors
    /// Fails if a partition can no longer be read.
    pub fn accept(&mut self, fetched: &mut Vec<Fetched>) -> ProcessResult {
        self.processing.fetched_records = fetched.iter().map(Fetched::records).sum();
        let max_buffer_bytes = self.reorder_share_bytes().min(self.topology.time.max_buffer_bytes);
        for item in fetched.drain(..) {
            match item {
                Fetched::Records(batch) => match self.owner(batch.partition, batch.incarnation) {
                    Some(task) => task.accept(batch, max_buffer_bytes)?,
                    None => self.totals.outdated_records += batch.len() as u64,
                },
                Fetched::Eof {
                    partition,
                    incarnation,
                    offset,
                } => {
                    if let Some(task) = self.owner(partition, incarnation) {
                        task.accept_eof(partition, offset)?;
                    }
                }
                Fetched::Error(error) => self.fetch_failed(&error)?,
            }
        }
        Ok(())
    }

    /// Returns the partitions to pause because their queues are full, and those to resume. A shell that fetches while a
    /// commit is in flight must call this before each fetch, because no effects are returned then and the commit may
    /// take a long time.
    pub fn backpressure(&mut self) -> (Vec<PartitionId>, Vec<PartitionId>) {
        // A thousand records may be a gigabyte. An empty queue is never full, so every partition makes progress.
        let max_bytes = self.partition_share_bytes();
        let full: Vec<_> = self
            .running()
            .flat_map(|task| task.full_partitions(max_bytes))
            .collect();
        self.partitions.pause_only(&full)
    }

    /// Pauses partitions whose queues could not be drained, resumes the ones that were.
    pub(in crate::runtime) fn plan_backpressure(&mut self) {
        let (pause, resume) = self.backpressure();
        if !pause.is_empty() {
            self.steps.push_back(Step::Pause(pause));
        }
        if !resume.is_empty() {
            self.steps.push_back(Step::Resume(resume));
        }
    }

    fn partition_share_bytes(&self) -> usize {
        self.settings.max_uncommitted_bytes / self.partitions.len().max(1)
    }

    /// Writers pause at half of this until a commit and a poll have passed, so small buffers cost throughput.
    fn reorder_share_bytes(&self) -> usize {
        let buffers: usize = self
            .order
            .as_ref()
            .map_or(0, |_| self.running().map(Task::reorder_buffers).sum());
        self.settings.max_uncommitted_bytes.saturating_mul(2) / buffers.max(1)
    }

    /// Returns the step that rewinds a partition whose reorder buffer has forgotten records.
    pub(in crate::runtime) fn next_rewind_step(&self) -> Option<Step> {
        self.order.as_ref()?;
        let task = self.running().find(|task| task.partition_to_rewind().is_some())?;
        Some(Step::Rewind(task.id()))
    }

    /// Releases the partition at the first call. The second call, after it is unassigned, assigns it again.
    pub(in crate::runtime) fn rewind_effect(&mut self, id: TaskId) -> Option<Effect> {
        let Some(Slot::Running(task)) = self.tasks.get_mut(&id) else {
            return None;
        };
        let old = task.partition_to_rewind()?;
        if self.partitions.release_one(old) {
            return None;
        }
        let input = task.rewind(old, self.partitions.new_id())?;
        let partitions = vec![self.partitions.assign(id, &input)];
        Some(Effect::Assign { partitions })
    }

    fn owner(&mut self, partition: PartitionId, incarnation: u64) -> Option<&mut Task> {
        let owned = self.partitions.current(partition, incarnation)?;
        match self.tasks.get_mut(&owned.task) {
            Some(Slot::Running(task)) => Some(task),
            _ => None,
        }
    }

    fn fetch_failed(&mut self, error: &crate::fetch::FetchError) -> ProcessResult {
        let Some((partition, incarnation)) = error.partition else {
            // The client logs these errors at a limited rate.
            return Ok(());
        };
        let Some(owned) = self.partitions.current(partition, incarnation) else {
            return Ok(());
        };
        let topic_partition = owned.topic_partition.clone();
        match error.kind {
            FetchErrorKind::OutOfRange { offset }
                if self.stops_at_gaps() || self.reset_to(&topic_partition.topic).is_some() =>
            {
                tracing::warn!(%topic_partition, offset, "offset out of range; looking up where the input can continue");
                self.abort_and_rebuild(AbortReason::OutOfRange);
                self.start_ups.reset(topic_partition, offset);
                Ok(())
            }
            FetchErrorKind::OutOfRange { .. } => Err(Box::new(Error::Topics {
                message: format!(
                    "the position in {topic_partition} is outside the log ({}): records were deleted before they were read; set \
                     auto.offset.reset to continue without them",
                    error.message
                ),
            })),
            // `on_logins` bounds logins that keep failing.
            FetchErrorKind::Transport | FetchErrorKind::Authentication | FetchErrorKind::Other(_) => {
                tracing::debug!(%topic_partition, error = %error, "fetch failed; the client will retry automatically");
                Ok(())
            }
            FetchErrorKind::UnknownTopic
                if matches_pattern(&self.topology, &topic_partition.topic)
                    && !self.plan.reads_repartition(&topic_partition.topic) =>
            {
                tracing::debug!(%topic_partition, "a matching topic was deleted; the next assignment removes it");
                Ok(())
            }
            FetchErrorKind::Unreadable { offset } => Err(Box::new(Error::Topics {
                message: format!(
                    "cannot read {topic_partition} at offset {offset}: {}; no later record will be processed. If \
                     another replica is intact, make it the leader; otherwise move the group's offset past these \
                     records to skip them",
                    error.message
                ),
            })),
            kind => Err(Box::new(Error::Topics {
                message: format!(
                    "cannot read {topic_partition}: {}{}",
                    error.message,
                    remedy(kind, &topic_partition.topic)
                ),
            })),
        }
    }
}

/// Returns the remedy for an input that cannot be read.
fn remedy(kind: FetchErrorKind, topic: &str) -> String {
    let text = match kind {
        FetchErrorKind::TopicAuthorization => {
            let permission = "Read and Describe on the topic";
            return grant_text(permission, &["Read", "Describe"], &format!("--topic {topic}"));
        }
        FetchErrorKind::GroupAuthorization => {
            let permission = "Read on the consumer group (the application id)";
            return grant_text(permission, &["Read"], "--group APPLICATION_ID");
        }
        FetchErrorKind::UnknownTopic => {
            "; the topic was deleted: recreate it, or remove it from the topology (a recreated topic's offsets start \
             over, so reset the application)"
        }
        _ => "",
    };
    text.to_owned()
}
