//! The audit state that the stream threads of an instance share.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use streams_state::{InputHistory, StateDirectory};

use super::InputCheck;
use crate::TopicPartition;
use crate::kafka::shell::sync::lock;
use crate::runtime::TopicFacts;

/// The input history of an instance. The file is written when a partition has its first offset, and when a thread ends.
pub(crate) struct SharedHistory {
    directory: Arc<StateDirectory>,
    history: Mutex<Option<InputHistory>>,
    stops_application: AtomicBool,
    /// The topics whose transactions are not checked, as far as that was logged.
    unchecked: Mutex<BTreeSet<String>>,
    pub(crate) inputs: InputCheck,
}

impl SharedHistory {
    pub(crate) fn new(directory: Arc<StateDirectory>, inputs: InputCheck) -> Self {
        SharedHistory {
            history: Mutex::new(directory.input_history()),
            directory,
            stops_application: AtomicBool::new(false),
            unchecked: Mutex::default(),
            inputs,
        }
    }

    pub(super) fn get(&self) -> Option<InputHistory> {
        lock(&self.history).clone()
    }

    /// Records committed offsets of the given topics.
    pub(super) fn record(&self, topics: &BTreeMap<String, TopicFacts>, offsets: &[(TopicPartition, i64)]) {
        let mut history = lock(&self.history);
        let mut is_new = history.is_none();
        let history = history.get_or_insert_default();
        for (at, offset) in offsets {
            if let Some(topic) = topics.get(&*at.topic) {
                is_new |= history.record(&at.topic, topic.id, at.partition, *offset);
            }
        }
        if is_new {
            self.store(history);
        }
    }

    pub(super) fn flush(&self) {
        if let Some(history) = &*lock(&self.history) {
            self.store(history);
        }
    }

    fn store(&self, history: &InputHistory) {
        if let Err(error) = self.directory.store_input_history(history) {
            tracing::warn!(%error, "failed to store the input history; a later loss of the group's offsets may go unnoticed");
        }
    }

    /// Warns once of each topic whose transactions cannot be checked.
    pub(crate) fn warn_of_unchecked<'t>(&self, topics: impl Iterator<Item = &'t String>) {
        let new = Vec::from_iter(
            topics
                .filter(|topic| lock(&self.unchecked).insert((*topic).clone()))
                .cloned(),
        );
        if !new.is_empty() {
            tracing::warn!(
                unchecked = new.join(", "),
                "a torn commit or a lost marker can go unnoticed; the checks need Read on every written topic, and Kafka 3.0"
            );
        }
    }

    /// Records that a guard of this instance stops all instances.
    pub(crate) fn stop_application(&self) {
        self.stops_application.store(true, Ordering::Relaxed);
    }

    pub(crate) fn stops_application(&self) -> bool {
        self.stops_application.load(Ordering::Relaxed)
    }
}
