//! Counts the failures of records, and keeps the latest for the status page.

use std::fmt::Display;
use std::sync::Arc;

use super::TaskContext;
use crate::TopicPartition;
use crate::dead_letters::ErrorStage;
use crate::metrics::RecordFailure;

/// The length at which a failed record's message is truncated.
const MAX_MESSAGE_CHARACTERS: usize = 500;

impl TaskContext {
    /// Counts and keeps a failure of the current record.
    pub(crate) fn note_failure(&mut self, stage: ErrorStage, node: Option<&str>, error: &dyn Display) {
        self.counters.count_error(stage);
        let place = &self.current;
        let partition = TopicPartition::new(Arc::clone(&place.topic), place.partition);
        let failure = RecordFailure {
            at_ms: self.now_ms,
            task: self.task(),
            stage,
            node: node.map(str::to_owned),
            record: (place.offset >= 0).then_some((partition, place.offset)),
            message: error.to_string().chars().take(MAX_MESSAGE_CHARACTERS).collect(),
            dead_letter_topic: None,
        };
        self.meters.failures.borrow_mut().push(failure);
    }

    /// Counts a dead letter for the most recently recorded failure.
    pub(crate) fn note_dead_letter(&mut self, topic: &Arc<str>) {
        self.counters.dead_letters += 1;
        if let Some(failure) = self.meters.failures.borrow_mut().0.back_mut() {
            failure.dead_letter_topic = Some(Arc::clone(topic));
        }
    }
}
