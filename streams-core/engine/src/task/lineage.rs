//! The facts about an input's past that a task repeats in every commit.

use std::collections::BTreeMap;

use super::TaskInput;
use crate::TopicPartition;
use crate::codec::{HistoryMark, RestoreMarks};
use crate::processor::TaskContext;
use crate::topology::Topology;
use crate::topology::old_records::inputs_of_state;

/// The restore marks of inputs, from sources other than the group's offsets.
pub(crate) type KnownRestores = BTreeMap<TopicPartition, RestoreMarks>;

/// The past of one input partition.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Lineage {
    pub(super) restore: Option<RestoreMarks>,
    pub(super) history: Option<HistoryMark>,
}

impl Lineage {
    pub(super) fn of(input: &TaskInput, topology: &Topology, known: &KnownRestores) -> Self {
        let metadata = input.metadata().unwrap_or_default();
        let is_needed = inputs_of_state(topology).contains(&*input.topic_partition.topic);
        Lineage {
            restore: RestoreMarks::of(&metadata).or(known.get(&input.topic_partition).copied()),
            history: is_needed.then_some(HistoryMark::of(&metadata).unwrap_or(HistoryMark::ThisTopic)),
        }
    }

    #[inline]
    pub(super) fn generation(&self) -> i64 {
        self.restore.map_or(0, |marks| marks.generation)
    }
}

/// Returns the last restore of the task's state. Its generation is the greatest of the task's inputs.
#[must_use]
pub fn restore_marks(cx: &TaskContext) -> Option<RestoreMarks> {
    cx.restore
}
