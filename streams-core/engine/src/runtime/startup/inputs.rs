//! Where a task's inputs start: committed offsets, or the reset policy.

use std::collections::BTreeMap;

use super::gaps::InputGap;
use super::{LatestStart, UNRESOLVED};
use crate::codec::MetadataKind;
use crate::error::{Error, INPUTS, ProcessResult, bug};
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::{Effect, ResetTo};
use crate::runtime::slot::Slot;
use crate::task::TaskInput;
use crate::topology::{AutoOffsetReset, NodeKind, nodes_of};
use crate::{TaskId, TopicPartition};

impl StreamThreadCore {
    /// Returns a task's input partitions: its partition of every source topic that has enough partitions.
    pub(super) fn input_partitions(&self, task: TaskId) -> ProcessResult<Vec<TopicPartition>> {
        let mut partitions = Vec::new();
        for topic in self.subtopology(task)?.source_topics.keys() {
            let count = self.topics.partitions(topic).ok_or_else(|| {
                Box::new(Error::Topics {
                    message: format!("source topic {topic} of task {task} does not exist: create it"),
                })
            })?;
            if task.partition < count {
                partitions.push(TopicPartition::new(&**topic, task.partition));
            }
        }
        Ok(partitions)
    }

    pub(super) fn committed_known(&mut self, offsets: Vec<(TopicPartition, Option<(i64, String)>)>) -> ProcessResult {
        let offsets: BTreeMap<_, _> = offsets.into_iter().collect();
        let waiting: Vec<TaskId> = self
            .tasks
            .iter()
            .filter(|(_, slot)| matches!(slot, Slot::Waiting { .. }))
            .map(|(id, _)| *id)
            .collect();
        for id in waiting {
            self.resolve_undecided(id, &offsets);
            let mut inputs = Vec::new();
            for topic_partition in self.input_partitions(id)? {
                let committed = offsets
                    .get(&topic_partition)
                    .ok_or_else(|| bug(format!("the response has no entry for {topic_partition}")))?
                    .clone();
                if let Some((_, metadata)) = &committed
                    && MetadataKind::of(metadata) == MetadataKind::Damaged
                {
                    return Err(Box::new(Error::TaskCorrupted {
                        task: id,
                        store: INPUTS.to_owned(),
                        reason: self.guards().damaged_metadata(&self.plan, &topic_partition),
                    }));
                }
                // If another owner has since committed beyond the rejected offset, resume from there.
                let refused = self.start_ups.reset_next.remove(&topic_partition);
                let reset = refused.is_some_and(|refused| {
                    let beyond = |(offset, _): &(i64, String)| refused >= 0 && *offset > refused;
                    !committed.as_ref().is_some_and(beyond)
                });
                let offset = committed.as_ref().map(|(offset, _)| *offset);
                if reset && offset.is_some() && self.stops_at_gaps() {
                    self.start_ups.may_have_gaps.insert(topic_partition.clone());
                } else {
                    self.start_ups.may_have_gaps.remove(&topic_partition);
                }
                let start_offset = self.start_of(&topic_partition, offset, reset);
                inputs.push(TaskInput {
                    topic_partition,
                    id: self.partitions.new_id(),
                    start_offset,
                    committed,
                });
            }
            if let Some(slot) = self.tasks.get_mut(&id) {
                if let Slot::Waiting { state, schedules } = slot {
                    *slot = Slot::Starting {
                        state: state.take(),
                        schedules: std::mem::take(schedules),
                        inputs,
                    };
                }
            }
        }
        Ok(())
    }

    /// Returns where an input starts, if that can be determined without querying its log.
    fn start_of(&mut self, input: &TopicPartition, committed: Option<i64>, reset: bool) -> i64 {
        if let Some(start) = self
            .start_ups
            .latest_starts
            .get(input)
            .filter(|start| !reset && start.committed == committed)
        {
            return start.offset;
        }
        self.start_ups.latest_starts.remove(input);
        committed.filter(|_| !reset).unwrap_or(UNRESOLVED)
    }

    pub(in crate::runtime) fn forget_committed_starts(&mut self) {
        self.start_ups
            .latest_starts
            .retain(|_, start| match self.tasks.get(&start.task) {
                Some(Slot::Running(task)) => task.has_uncommitted_start(),
                _ => true,
            });
    }

    /// Resolves an epoch that was abandoned with an unknown outcome. If the group has its offsets, it was committed:
    /// its punctuations are done, and their schedules remain valid.
    fn resolve_undecided(&mut self, id: TaskId, committed: &BTreeMap<TopicPartition, Option<(i64, String)>>) {
        let Some(epoch) = self.commit.take_undecided(id).filter(|epoch| epoch.moved) else {
            return;
        };
        let is_there = epoch.offsets.iter().all(|sent| {
            let found = committed.get(&sent.topic_partition).and_then(Option::as_ref);
            found.is_some_and(|(offset, metadata)| *offset == sent.offset && *metadata == sent.metadata)
        });
        if let (true, Some(Slot::Waiting { schedules, .. })) = (is_there, self.tasks.get_mut(&id)) {
            *schedules = epoch.schedules;
        }
    }

    pub(super) fn resolve_effect(&self, now_ms: i64) -> ProcessResult<Effect> {
        let mut partitions = Vec::new();
        for slot in self.tasks.values() {
            let Slot::Starting { inputs, .. } = slot else { continue };
            for input in inputs.iter().filter(|input| input.start_offset == UNRESOLVED) {
                let at = &input.topic_partition;
                let reset = if self.start_ups.may_have_gaps.contains(at) {
                    ResetTo::Earliest
                } else {
                    self.reset_to(&at.topic).ok_or_else(|| without_policy(input))?
                };
                partitions.push((at.clone(), reset.start_at(now_ms)));
            }
        }
        Ok(Effect::ResolveReset { partitions })
    }

    /// Returns where a partition of the topic starts without a usable offset. `None` means that the thread stops.
    pub(in crate::runtime) fn reset_to(&self, topic: &str) -> Option<ResetTo> {
        // Repartition topics always start at the beginning, because this application wrote their records.
        if self.plan.reads_repartition(topic) {
            return Some(ResetTo::Earliest);
        }
        match self.reset_of(topic) {
            AutoOffsetReset::Configured => self.settings.reset,
            AutoOffsetReset::Earliest => Some(ResetTo::Earliest),
            AutoOffsetReset::Latest => Some(ResetTo::Latest),
            AutoOffsetReset::ByDuration(duration) => Some(ResetTo::ByDuration(duration)),
            AutoOffsetReset::None => None,
        }
    }

    fn reset_of(&self, topic: &str) -> AutoOffsetReset {
        let node = self
            .plan
            .subtopologies
            .iter()
            .find_map(|subtopology| subtopology.source_topics.get(topic));
        match node
            .and_then(|node| nodes_of(&self.topology).get(*node))
            .map(|node| &node.kind)
        {
            Some(NodeKind::Source { reset, .. }) => *reset,
            _ => AutoOffsetReset::Configured,
        }
    }

    /// Handles the offsets that resets resolved to.
    ///
    /// # Errors
    /// Fails if an input of an application with state has lost unread records. Also fails if an input of a stateful task, or of a
    /// task upstream of state, would be read again although the state already contains it: its log ends below the committed
    /// offset, so it was truncated or recreated.
    pub(super) fn starts_known(&mut self, offsets: &[(TopicPartition, i64)]) -> ProcessResult {
        // At-most-once processes nothing before it is committed.
        let remembers = !self.claims();
        let policies: Vec<_> = offsets.iter().map(|(at, _)| self.reset_to(&at.topic)).collect();
        let reaching_stores = self.plan.reaching_stores();
        for (id, slot) in &mut self.tasks {
            let Slot::Starting { inputs, .. } = slot else { continue };
            let stateful = reaching_stores.contains(&id.subtopology);
            for input in inputs.iter_mut().filter(|input| input.start_offset == UNRESOLVED) {
                let mut known = offsets.iter().zip(&policies);
                let Some(((at, offset), policy)) = known.find(|((tp, _), _)| *tp == input.topic_partition) else {
                    continue;
                };
                let committed = input.committed.as_ref().map(|(offset, _)| *offset);
                let first_skipped = committed.filter(|committed| committed < offset);
                let is_log_start = self.start_ups.may_have_gaps.remove(at);
                if is_log_start && let Some(committed) = first_skipped {
                    let gap = InputGap {
                        at: at.clone(),
                        committed,
                        log_start: *offset,
                    };
                    self.start_ups.check_gap(*id, gap)?;
                } else if is_log_start && *policy != Some(ResetTo::Earliest) {
                    // No unread record was deleted, so the next request applies the policy.
                    continue;
                }
                input.start_offset = *offset;
                tracing::info!(task_id = %id, topic_partition = %at, offset, "starting the input at the offset that was looked up");
                let can_move = *policy != Some(ResetTo::Earliest) || (is_log_start && first_skipped.is_some());
                if remembers && can_move && committed != Some(*offset) {
                    let (task, offset) = (*id, *offset);
                    self.start_ups.latest_starts.insert(
                        at.clone(),
                        LatestStart {
                            task,
                            offset,
                            committed,
                        },
                    );
                }
                if let Some(first) = first_skipped {
                    let last = offset - 1;
                    tracing::warn!(task_id = %id, topic_partition = %at, first, last, "input is skipped: offsets {first} to {last} were not processed, and the task continues at offset {offset}");
                }
                let Some((committed, _)) = input.committed.as_ref().filter(|(committed, _)| offset < committed) else {
                    continue;
                };
                if *policy != Some(ResetTo::Latest) && stateful {
                    return Err(read_again(
                        *id,
                        at,
                        *committed,
                        &self.start_ups.guards.reset(&self.plan),
                    ));
                }
                tracing::warn!(task_id = %id, topic_partition = %at, committed, offset, "the input was truncated or recreated; resuming before the committed offset");
            }
        }
        Ok(())
    }
}

fn without_policy(input: &TaskInput) -> Box<Error> {
    let at = &input.topic_partition;
    let found = match &input.committed {
        Some((offset, _)) => format!("{at} no longer has the committed offset {offset}"),
        None => format!("{at} has no committed offset"),
    };
    Box::new(Error::Topics {
        message: format!(
            "{found} and auto.offset.reset is none: set it to earliest, latest or by_duration, or set the group's offset"
        ),
    })
}

fn read_again(task: TaskId, at: &TopicPartition, committed: i64, reset: &str) -> Box<Error> {
    let reason = format!(
        "{at} ends before the committed offset {committed}: it was truncated or recreated, and \
         auto.offset.reset=earliest or by_duration would count its records twice. If it was truncated, continue at \
         its end with auto.offset.reset=latest. If it was recreated, {reset}"
    );
    Box::new(Error::TaskCorrupted {
        task,
        store: INPUTS.to_owned(),
        reason,
    })
}
