//! The facts about an input's past that a task repeats in every commit.

use std::collections::BTreeMap;

use super::{Task, TaskInput};
use crate::TopicPartition;
use crate::codec::{AcceptedMarks, HistoryMark, RestoreMarks};
use crate::config::AcceptedLosses;
use crate::processor::TaskContext;
use crate::topology::Topology;
use crate::topology::old_records::inputs_of_state;

/// The restore marks of inputs, from sources other than the group's offsets.
pub(crate) type KnownRestores = BTreeMap<TopicPartition, RestoreMarks>;

/// The past of one input partition.
#[derive(Clone, Debug, Default)]
pub(super) struct Lineage {
    pub(super) restore: Option<RestoreMarks>,
    pub(super) history: Option<HistoryMark>,
    pub(super) accepted: AcceptedMarks,
}

impl Lineage {
    pub(super) fn of(input: &TaskInput, topology: &Topology, known: &KnownRestores) -> Self {
        let metadata = input.metadata().unwrap_or_default();
        let is_needed = inputs_of_state(topology).contains(&*input.topic_partition.topic);
        Lineage {
            restore: RestoreMarks::of(&metadata).or(known.get(&input.topic_partition).copied()),
            history: is_needed.then_some(HistoryMark::of(&metadata).unwrap_or(HistoryMark::ThisTopic)),
            accepted: AcceptedMarks::of(&metadata),
        }
    }

    #[inline]
    pub(super) fn generation(&self) -> i64 {
        self.restore.map_or(0, |marks| marks.generation)
    }
}

impl Task {
    /// Adds the numbered overrides to the task's commits. Returns whether its offsets lack any of them.
    pub(crate) fn note_accepted(&mut self, losses: &AcceptedLosses) -> bool {
        let mut is_new = false;
        for queue in &mut self.queues {
            let marks = &mut queue.lineage.accepted;
            let replay = losses.replays.number_of(&queue.topic_partition.topic);
            if replay > marks.replay {
                marks.replay = replay;
                is_new = true;
            }
            for (store, number) in &losses.stores.0 {
                if *number > marks.of_store(store) {
                    marks.stores.insert(store.clone(), *number);
                    is_new = true;
                }
            }
        }
        is_new
    }
}

/// Returns the last restore of the task's state. Its generation is the greatest of the task's inputs.
#[must_use]
pub fn restore_marks(cx: &TaskContext) -> Option<RestoreMarks> {
    cx.restore
}
