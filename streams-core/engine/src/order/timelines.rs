//! The source times of a task.
//!
//! A *timeline* is a part of the topology that keeps a source time of its own in each task. It consists of operators with
//! clocks, everything upstream of them, and the nodes downstream that depend on when their results come.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::codec::{CommitMetadata, TaskProgress, task_progress};

/// Selects one of a task's source times.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timeline {
    /// Every input of the task advances it.
    #[default]
    Task,
    /// Only some inputs advance it. The number is the same in all tasks.
    Own(usize),
}

impl Timeline {
    /// Returns whether the records of an input with the timeline `input` advance this one.
    pub(crate) fn includes(self, input: Timeline) -> bool {
        self == Timeline::Task || self == input
    }
}

/// How far a table's updates may run ahead of each timeline whose pending results will look it up, in milliseconds.
pub(crate) type MaxLeads = BTreeMap<Timeline, i64>;

/// A topology's timelines. Whatever is not listed here has [`Timeline::Task`].
#[derive(Debug, Default)]
pub(crate) struct Timelines {
    pub(crate) topics: BTreeMap<Arc<str>, Timeline>,
    pub(crate) nodes: BTreeMap<Arc<str>, Timeline>,
    pub(crate) clocks: BTreeMap<Arc<str>, Timeline>,
    /// The ordered topics that a timeline's timers write to.
    pub(crate) result_topics: BTreeSet<Arc<str>>,
    /// By input topic.
    pub(crate) max_leads: BTreeMap<Arc<str>, MaxLeads>,
}

impl Timelines {
    pub(crate) fn of_topic(&self, topic: &str) -> Timeline {
        self.topics.get(topic).copied().unwrap_or_default()
    }

    /// Returns the timeline of a node's watermark and timers.
    pub(crate) fn of_node(&self, node: &str) -> Timeline {
        self.nodes.get(node).copied().unwrap_or_default()
    }

    pub(crate) fn of_clock(&self, key: &str) -> Timeline {
        self.clocks.get(key).copied().unwrap_or_default()
    }

    /// Reads a timeline's progress from what another task has committed for a topic. That task may have a timeline that this
    /// instance lacks the setting for. Its progress then stands for the task's, so that no pending result is passed.
    pub(crate) fn polled_progress(
        &self,
        timeline: Timeline,
        topic: &str,
        metadata: &CommitMetadata,
    ) -> Option<TaskProgress> {
        if timeline == self.of_topic(topic) {
            metadata.progress()
        } else {
            task_progress(metadata)
        }
    }

    /// Returns the timelines other than the task's.
    pub(crate) fn own(&self) -> BTreeSet<Timeline> {
        self.topics.values().copied().collect()
    }
}
