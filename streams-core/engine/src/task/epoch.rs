//! A task's part of a commit or claim: close the epoch, report the offsets, then apply or discard.

use streams_state::{EpochMetadata, StoreMetadata, TaskState};

use super::Task;
use super::order::Reported;
use super::purge::WindowTimes;
use super::queue::PartitionQueue;
use crate::TopicPartition;
use crate::codec::{CodecError, CommitMetadata, MetadataKey};
use crate::error::{Error, ProcessResult, bug};
use crate::fetch::PartitionId;
use crate::processor::{Schedules, operator};
use crate::record::CommittedOffset;
use crate::stores::postponed::Batches;
use crate::topology::STANDING;

/// The status of the input offsets when an epoch is applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Applied {
    /// They are committed, in one transaction with the changelog (exactly once).
    Committed,
    /// The offsets are not committed yet (at-least-once). The changelog is visible first, so the state may be ahead of
    /// them.
    Ahead,
    /// They were committed before anything was processed (at most once).
    Claimed,
}

/// The metadata entry that is unique to a claim. Java keeps entries that it does not know.
const CLAIM: &str = MetadataKey::Claim.text();

/// A task's contribution to a commit.
#[derive(Clone, Debug, Default)]
pub(crate) struct TaskEpoch {
    pub(crate) offsets: Vec<CommittedOffset>,
    operator_times: Vec<(String, i64)>,
    stream_time_ms: i64,
    progress: Option<Reported>,
    windows: WindowTimes,
    pub(crate) schedules: Schedules,
    pub(crate) postponed: Batches,
    /// Whether its offsets differ from the committed ones. If so, they reveal whether the epoch was committed.
    pub(crate) moved: bool,
}

impl Task {
    /// Flushes the caches (which may run downstream processors), freezes the overlay and collects the offsets to
    /// commit. These include every input whose position or metadata changed, and at least one input if the task did any
    /// work, because the group does not fence a transaction without offsets. With `outcome_counts` (exactly-once), the
    /// offsets must distinguish this epoch from the previous one, whatever work it did.
    pub(crate) fn close_epoch(&mut self, outcome_counts: bool) -> ProcessResult<TaskEpoch> {
        let span = self.span.clone();
        let _task = span.enter();
        self.stores.flush(&mut self.cx)?;
        while self.cx.has_bad_records() {
            self.cx.forward_bad_records()?;
            self.cx.without_bad_records(|cx| self.stores.flush(cx))?;
        }
        self.cx.unlogged()?;
        self.advance_drained_time()?;
        self.cx.note_held_times()?;
        for queue in &self.queues {
            if queue.first_end.is_some_and(|end| queue.position() >= end) {
                self.cx.note_caught_up(&queue.topic_partition.topic);
            }
        }
        if let Some(order) = &mut self.order {
            order.refresh_timer(&mut self.cx)?;
            order.note_positions(&self.queues, self.cx.now_ms);
        }
        self.cx.state.freeze().map_err(|source| Error::state(self.id, source))?;
        let mut moved = self
            .queues
            .iter()
            .any(|queue| queue.committed != Some(queue.position()));
        if !moved && outcome_counts {
            let standing = operator::operator_time(&mut self.cx, STANDING);
            let epochs = operator::observed(&self.cx, standing) + 1;
            operator::advance_clock(&mut self.cx, standing, epochs);
            moved = true;
        }
        let operator_times: Vec<(String, i64)> = self
            .cx
            .operator_times()
            .map(|(key, time)| (key.to_owned(), time))
            .collect();
        let needed_from_ms = self.stores.needed_from(&mut self.cx);
        self.purge.set_needed_from(&self.cx, needed_from_ms);
        let mut offsets = Vec::new();
        for queue in &self.queues {
            // Other tasks read the progress of an ordered task from all its offsets.
            if self.is_touched()
                || self.order.is_some()
                || queue.start_is_uncommitted
                || queue.committed != Some(queue.position())
            {
                let metadata = self.metadata_of(queue, queue.position(), None);
                offsets.push((self.encode_offset(queue, queue.position(), &metadata)?, metadata));
            }
        }
        self.write_copies(&offsets)?;
        // Records processed from now on belong to the next epoch, even while this one is being committed.
        self.touched = false;
        self.cx.commit_requested = false;
        self.cx.source.has_results = false;
        Ok(TaskEpoch {
            offsets: offsets.into_iter().map(|(offset, _)| offset).collect(),
            operator_times,
            stream_time_ms: self.cx.stream_time_ms,
            progress: self.order.as_ref().map(|order| order.report(&self.cx, &self.queues)),
            windows: self.window_times()?,
            schedules: self.cx.punctuations.next_times(),
            postponed: self.cx.postponed.take_batches(),
            moved,
        })
    }

    /// Returns an offset to commit, with the current clocks.
    fn offset_of(&self, queue: &PartitionQueue, offset: i64, claim: Option<i64>) -> ProcessResult<CommittedOffset> {
        self.encode_offset(queue, offset, &self.metadata_of(queue, offset, claim))
    }

    fn metadata_of(&self, queue: &PartitionQueue, offset: i64, claim: Option<i64>) -> CommitMetadata {
        let clocks = self.cx.operator_times().chain(claim.map(|number| (CLAIM, number)));
        let mut metadata = CommitMetadata {
            partition_time_ms: (queue.partition_time_ms >= 0).then_some(queue.partition_time_ms),
            entries: clocks.map(|(key, time)| (key.into(), time)).collect(),
        };
        self.purge.report_to_standbys(&mut metadata);
        metadata.before_reports(|metadata| {
            // The start has checked that these entries fit.
            for (key, time) in self.cx.operator_times() {
                if MetadataKey::is_for_deploys(key) {
                    metadata.raise(key, time);
                }
            }
            if let Some(marks) = queue.lineage.restore {
                marks.add_to(metadata);
            }
            if let Some(order) = &self.order {
                order.add_progress(&self.cx, &self.queues, queue, metadata);
            }
            if let Some(cutover_ms) = self.cx.source.cutover_ms {
                metadata.set_cutover_ms(cutover_ms);
            }
            if let Some(reorder) = &queue.reorder {
                metadata.set_processed(reorder.cursor(), offset);
                metadata.set_buffered_bytes(reorder.bytes());
            }
            queue.lineage.accepted.add_to(metadata);
            self.cx.save_repeats(&queue.topic_partition, metadata);
            // The marks of many changelogs would leave no room for it.
            self.purge.report_minimum(metadata);
            self.mark_changelogs(metadata, &|_| None);
            if let Some(order) = self.order.as_ref().filter(|_| claim.is_none()) {
                order.describe_input(&self.queues, queue, metadata);
            }
            self.purge.save(metadata);
            if let Some(copy) = &self.offset_copy {
                metadata.mark_copied(copy.topic.id);
            }
            self.kept_records
                .save(&queue.topic_partition, offset, self.cx.now_ms, metadata);
            if let Some(mark) = queue.lineage.history {
                mark.add_to(metadata);
            }
            self.cx.save_routing(&queue.topic_partition.topic, metadata);
        });
        metadata
    }

    fn encode_offset(
        &self,
        queue: &PartitionQueue,
        offset: i64,
        metadata: &CommitMetadata,
    ) -> ProcessResult<CommittedOffset> {
        Ok(CommittedOffset {
            topic_partition: queue.topic_partition.clone(),
            offset,
            leader_epoch: queue.leader_epoch(),
            metadata: metadata.encode().map_err(|error| self.bad_metadata(&error))?,
        })
    }

    fn bad_metadata(&self, error: &CodecError) -> Box<Error> {
        bug(format!("offset-commit metadata of task {}: {error}", self.id))
    }

    /// Records the topic id and the end of each changelog, so that an instance without local state notices their loss.
    fn mark_changelogs(&self, metadata: &mut CommitMetadata, acked: &dyn Fn(u32) -> Option<i64>) {
        let state = &self.cx.state;
        for (store, spec) in state.specs() {
            let logged = self.changelogs.iter().find(|(logged, _)| *logged == store);
            if let (Some((_, slot)), Some(known)) = (logged, state.store_metadata(store))
                && let Some(topic_id) = known.changelog_topic_id
            {
                let end = acked(*slot).map_or(known.position, |offset| offset + 1);
                metadata.mark_changelog(&spec.name, topic_id, end);
            }
        }
    }

    /// Advances the marks in the offsets of `epoch` past its own changelog records. `acked` is as in [`apply`](Self::apply).
    pub(crate) fn mark_flushed(&self, epoch: &mut TaskEpoch, acked: &dyn Fn(u32) -> Option<i64>) -> ProcessResult {
        let has_id = |store| {
            self.cx
                .state
                .store_metadata(store)
                .is_some_and(|known| known.changelog_topic_id.is_some())
        };
        if !self
            .changelogs
            .iter()
            .any(|(store, slot)| acked(*slot).is_some() && has_id(*store))
        {
            return Ok(());
        }
        for offset in &mut epoch.offsets {
            let mut metadata = CommitMetadata::decode(&offset.metadata).map_err(|error| self.bad_metadata(&error))?;
            self.mark_changelogs(&mut metadata, acked);
            offset.metadata = metadata.encode().map_err(|error| self.bad_metadata(&error))?;
        }
        Ok(())
    }

    /// Returns whether a claim of up to `most` records per input would be non-empty. Records that wait for a call are
    /// not claimed.
    pub(crate) fn can_claim(&self, most: usize) -> bool {
        !self.waits_for_result() && self.queues.iter().any(|queue| queue.claimable(most).is_some())
    }

    /// Returns the offsets to commit to claim up to `most` buffered records of each input. `number` is unique to the
    /// claim.
    pub(crate) fn claimable(&self, most: usize, number: i64) -> ProcessResult<Vec<(PartitionId, CommittedOffset)>> {
        let mut offsets = Vec::new();
        if self.waits_for_result() {
            return Ok(offsets);
        }
        for queue in &self.queues {
            if let Some(offset) = queue.claimable(most) {
                offsets.push((queue.id, self.offset_of(queue, offset, Some(number))?));
            }
        }
        Ok(offsets)
    }

    /// Records a successful claim, whose records may now be processed.
    pub(crate) fn claim(&mut self, partition: PartitionId, offset: i64) -> ProcessResult {
        self.queue_mut(partition)?.claim(offset);
        self.cx.clocks_claimed();
        Ok(())
    }

    /// Returns whether a restart from the committed offsets would have a clock behind the processed records
    /// (at-most-once).
    pub(crate) fn has_moved_clocks(&self) -> bool {
        self.cx.has_moved_clocks()
    }

    /// Returns the offsets for a commit of the clocks, which are the already committed ones. `number` must be unique
    /// among claims.
    pub(crate) fn clocks(&self, number: i64) -> ProcessResult<Vec<(PartitionId, CommittedOffset)>> {
        let mut offsets = Vec::new();
        for queue in &self.queues {
            if let Some(offset) = queue.committed {
                offsets.push((queue.id, self.offset_of(queue, offset, Some(number))?));
            }
        }
        Ok(offsets)
    }

    /// Records that the offsets of an applied epoch are now committed too.
    pub(crate) fn offsets_committed(&mut self, epoch: &TaskEpoch) {
        self.ahead = false;
        self.order
            .iter_mut()
            .for_each(|order| order.committed(epoch.progress.clone(), &self.queues, &epoch.offsets));
        self.cx.clocks_committed(&epoch.operator_times, epoch.stream_time_ms);
        for offset in &epoch.offsets {
            if let Some(queue) = self.queue_of(&offset.topic_partition) {
                queue.committed = Some(offset.offset);
                queue.start_is_uncommitted = false;
            }
        }
    }

    /// Includes this input's start offset in the next commit, even if no records arrive.
    pub(crate) fn commit_start_of(&mut self, input: &TopicPartition) {
        if let Some(queue) = self.queue_of(input) {
            queue.start_is_uncommitted = true;
        }
    }

    /// Includes the offsets that are already committed in the next commit.
    pub(crate) fn commit_offsets_again(&mut self) {
        for queue in &mut self.queues {
            queue.start_is_uncommitted |= queue.committed.is_some();
        }
    }

    /// Returns whether such a start offset is still uncommitted.
    pub(crate) fn has_uncommitted_start(&self) -> bool {
        self.queues.iter().any(|queue| queue.start_is_uncommitted)
    }

    fn queue_of(&mut self, topic_partition: &TopicPartition) -> Option<&mut PartitionQueue> {
        self.queues
            .iter_mut()
            .find(|queue| queue.topic_partition == *topic_partition)
    }

    /// Writes the frozen overlay and the metadata to the store in one batch. Call it once every changelog record of the
    /// epoch is acknowledged and, under exactly-once, the transaction is committed. `acked` returns a slot's highest
    /// acknowledged changelog offset in this epoch. The state never claims to include input that the group does not
    /// know to be processed.
    pub(crate) fn apply(
        &mut self,
        epoch: &TaskEpoch,
        now_ms: i64,
        acked: &dyn Fn(u32) -> Option<i64>,
        applied: Applied,
    ) -> ProcessResult {
        let span = self.span.clone();
        let _task = span.enter();
        let inputs = self.contained_inputs(epoch, applied);
        let state = &mut self.cx.state;
        let stores = self.changelogs.iter().filter_map(|(store, slot)| {
            let changelog_topic_id = state
                .store_metadata(*store)
                .and_then(|before| before.changelog_topic_id);
            let position = acked(*slot)? + 1;
            Some((
                *store,
                StoreMetadata {
                    changelog_topic_id,
                    position,
                    // Only a transaction writes its own marker after the last record.
                    own_commit: applied == Applied::Committed,
                    applied_at_ms: now_ms,
                },
            ))
        });
        let from_inputs = self.source_changelogs.iter().filter_map(|(store, topic)| {
            let changelog_topic_id = state
                .store_metadata(*store)
                .and_then(|before| before.changelog_topic_id);
            let (_, offset) = inputs.iter().find(|(input, _)| input.topic == *topic)?;
            let metadata = StoreMetadata {
                changelog_topic_id,
                position: *offset,
                own_commit: false,
                applied_at_ms: now_ms,
            };
            Some((*store, metadata))
        });
        let metadata = EpochMetadata {
            stores: stores.chain(from_inputs).collect(),
            input_offsets: inputs
                .iter()
                .map(|(input, offset)| ((input.topic.to_string(), input.partition), *offset))
                .collect(),
            // The stored operator times must correspond to the stored offsets.
            operator_times: match applied {
                Applied::Ahead => Vec::new(),
                Applied::Committed | Applied::Claimed => epoch.operator_times.clone(),
            },
            now_ms,
        };
        state.apply(&metadata).map_err(|source| Error::state(self.id, source))?;
        self.note_expired(&epoch.windows);
        match applied {
            Applied::Committed => {
                self.offsets_committed(epoch);
                for offset in &epoch.offsets {
                    self.kept_records.add(&offset.topic_partition, offset.offset, now_ms);
                }
            }
            Applied::Ahead => self.ahead = true,
            Applied::Claimed => {}
        }
        self.committed_schedules.clone_from(&epoch.schedules);
        Ok(())
    }

    /// Returns the input offsets that the state contains, as far as the group knows them. The next owner reads
    /// everything beyond the committed offsets again.
    fn contained_inputs(&self, epoch: &TaskEpoch, applied: Applied) -> Vec<(TopicPartition, i64)> {
        let contained = |offset: &CommittedOffset| {
            let queue = self
                .queues
                .iter()
                .find(|queue| queue.topic_partition == offset.topic_partition);
            let known = queue.and_then(|queue| queue.committed);
            let up_to = match applied {
                Applied::Committed => Some(offset.offset),
                Applied::Ahead | Applied::Claimed => known.map(|known| known.min(offset.offset)),
            };
            up_to.map(|up_to| (offset.topic_partition.clone(), up_to))
        };
        epoch.offsets.iter().filter_map(contained).collect()
    }

    /// Discards all uncommitted work and returns the task's state. The nodes, caches, clocks and queues are dropped,
    /// and the caller recreates them from their factories.
    pub(crate) fn into_committed(mut self) -> (TaskState, Schedules) {
        drop(self.served.take());
        self.close_nodes();
        self.cx.log_dropped(true);
        let Task {
            mut cx,
            committed_schedules,
            ..
        } = self;
        cx.state.drop_all();
        (cx.state, committed_schedules)
    }

    /// Closes a task that has nothing uncommitted and returns its state.
    pub(crate) fn close(self) -> ProcessResult<TaskState> {
        if self.cx.state.is_dirty() || self.cx.state.has_frozen() {
            return Err(bug(format!("task {} was closed with uncommitted work", self.id)));
        }
        Ok(self.into_committed().0)
    }

    fn close_nodes(&mut self) {
        for hook in std::mem::take(&mut self.close_hooks) {
            // A panic in a user's close must not keep the others from closing.
            if let Err(panic) = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| hook(&mut self.cx))) {
                let message = crate::error::panic_message(&*panic);
                tracing::warn!(task_id = %self.id, message, "a processor panicked in `close`");
            }
        }
    }
}
