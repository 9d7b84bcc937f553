//! Compares offsets that are missing, or were set manually, with their [copy](crate::codec::offset_copy).

use super::{Audit, CallFailure, Evidence, Finding, GroupOffsets, Logs, Ranges, Verdict, changelog_of};
use crate::TopicPartition;
use crate::codec::offset_copy::{SavedOffset, SavedOffsets};

impl Audit<'_> {
    /// Returns the ranges of the inputs that have had records, but whose offsets the application has not committed itself.
    fn doubtful(&self, logs: &mut dyn Logs) -> Result<Ranges, CallFailure> {
        let inputs = self.inputs().into_iter().filter(|at| !self.offsets.is_live(at));
        let mut ranges = logs.ranges(&Vec::from_iter(inputs))?;
        ranges.retain(|_, range| range.end > 0);
        Ok(ranges)
    }

    /// Returns the copies of those inputs. Copies that refer to deleted topics are left over from before a reset.
    fn copies(&self, doubtful: &Ranges, logs: &mut dyn Logs) -> Result<SavedOffsets, CallFailure> {
        if doubtful.is_empty() {
            return Ok(SavedOffsets::new());
        }
        let mut copies = logs.saved_offsets()?;
        let has_lost_changelog = |(at, saved): (&TopicPartition, &SavedOffset)| {
            let metadata = saved.metadata();
            let mut marks = metadata.changelog_marks();
            self.reader_of(&at.topic).is_some()
                && marks.any(|mark| {
                    let topic = self.topics.get(&changelog_of(self.plan, mark.store));
                    mark.is_of_another_topic(topic.map(|topic| topic.id))
                })
        };
        if copies.iter().any(has_lost_changelog) {
            return Ok(SavedOffsets::new());
        }
        let is_recreated = |at: &TopicPartition, saved: &SavedOffset| {
            self.topics
                .get(&*at.topic)
                .is_some_and(|topic| saved.is_of_another_topic(topic.id))
        };
        copies.retain(|at, saved| {
            !is_recreated(at, saved) && doubtful.get(at).is_some_and(|range| saved.offset <= range.end)
        });
        Ok(copies)
    }

    /// Returns the copies of the offsets that were set manually to where the application was. Their metadata is still valid.
    pub fn recovered_offsets(&self, logs: &mut dyn Logs) -> Result<SavedOffsets, CallFailure> {
        Ok(self.recover(logs)?.0)
    }

    /// Returns those copies, and whether every doubtful input has one.
    fn recover(&self, logs: &mut dyn Logs) -> Result<(SavedOffsets, bool), CallFailure> {
        if self.offsets.0.values().all(|committed| committed.metadata.is_some()) {
            return Ok((SavedOffsets::new(), false));
        }
        let doubtful = self.doubtful(logs)?;
        let mut copies = self.copies(&doubtful, logs)?;
        copies.retain(|at, saved| {
            self.offsets
                .0
                .get(at)
                .is_some_and(|committed| committed.offset == saved.offset)
        });
        let is_complete = doubtful.keys().eq(copies.keys());
        Ok((copies, is_complete))
    }

    /// Returns the offsets with their recovered metadata, if the copy confirms every offset that was set manually.
    pub(super) fn completed_by_copy(&self, logs: &mut dyn Logs) -> Result<Option<GroupOffsets>, CallFailure> {
        let (recovered, is_complete) = self.recover(logs)?;
        if recovered.is_empty() || !is_complete {
            return Ok(None);
        }
        let mut offsets = self.offsets.0.clone();
        for (at, committed) in &mut offsets {
            committed.metadata = recovered
                .get(at)
                .map(SavedOffset::metadata)
                .or(committed.metadata.take());
        }
        Ok(Some(GroupOffsets(offsets)))
    }

    /// Finds an input whose records would be processed again.
    pub(super) fn contradicted_by_copy(&self, logs: &mut dyn Logs) -> Verdict {
        if self.may_replay() {
            return Ok(None);
        }
        let doubtful = self.doubtful(logs)?;
        let copies = self.copies(&doubtful, logs)?;
        // After a reset with Kafka's tools, the tasks replace the old copies one by one. From the first commit on, nothing
        // shows that the rest is left over.
        let is_before_first_commit = self.offsets.metadata().next().is_none();
        let reaching_stores = self.plan.reaching_stores();
        let mut without_cursor = Ranges::new();
        for (at, range) in doubtful {
            let is_internal = self.plan.reads_repartition(&at.topic);
            let copy = copies.get(&at).filter(|_| is_before_first_commit || is_internal);
            let offset = self.offsets.0.get(&at).map(|committed| committed.offset);
            let evidence = |to| format!("the copy of the offsets shows that {at} was processed up to offset {to}");
            match (offset, copy) {
                (None, Some(saved)) if is_before_first_commit && saved.processed_to() > 0 => {
                    let evidence = evidence(saved.processed_to());
                    return Ok(Some(self.lost(Evidence::Records, self.task_of(&at), &evidence)));
                }
                (None, _) => {}
                (Some(_), _) if self.allows_replay() => {}
                (Some(offset), Some(saved)) if offset == saved.offset => {}
                (Some(offset), Some(saved)) if offset < saved.processed_to() => {
                    let repeated = Ranges::from([(at.clone(), offset.max(range.start)..saved.processed_to())]);
                    let reader = self.reader_of(&at.topic);
                    let has_state =
                        reader.is_some_and(|sub| reaching_stores.contains(&sub.id)) && self.has_rows(logs)?;
                    if (has_state && logs.with_record(&repeated)?.is_some())
                        || logs.with_ordered_record(&repeated)?.is_some()
                    {
                        return Ok(Some(self.moved_back(
                            Evidence::Records,
                            &at,
                            &evidence(saved.processed_to()),
                        )));
                    }
                }
                (Some(offset), _) if is_internal && is_before_first_commit => {
                    without_cursor.insert(at, offset.max(range.start)..range.end);
                }
                (Some(_), _) => {}
            }
        }
        let found = logs.with_ordered_record(&without_cursor)?;
        Ok(found.map(|at| self.unknown_cursor(&at)))
    }

    fn unknown_cursor(&self, at: &TopicPartition) -> Finding {
        let reason = format!(
            "the offset of {at} was set manually, without the metadata that identifies the processed records above it, so \
             they could be counted twice. To continue, {}. That needs a copy of the offsets. {}",
            self.restore_offsets(),
            self.settings.start_over(self.plan)
        );
        Finding::new(Evidence::Records, self.task_of(at), reason).or_replay("If none of those records was processed")
    }
}
