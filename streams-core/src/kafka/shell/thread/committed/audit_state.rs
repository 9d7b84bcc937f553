//! The audit state that the stream threads of an instance share.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use streams_state::{InputHistory, StateDirectory};

use super::InputCheck;
use crate::TopicPartition;
use crate::config::NumberedLosses;
use crate::kafka::shell::conditions::Conditions;
use crate::kafka::shell::instance::restores::Restores;
use crate::kafka::shell::safeguards::Safeguard;
use crate::kafka::shell::sync::lock;
use crate::runtime::TopicFacts;

/// The input history of an instance. The file is written when a partition has its first offset, and when a thread ends.
pub(crate) struct SharedHistory {
    directory: Arc<StateDirectory>,
    /// It is read on first use, because [`Restores`] can replace the file until then.
    history: OnceLock<Mutex<Option<InputHistory>>>,
    pub(crate) restores: Arc<Restores>,
    stops_application: AtomicBool,
    pub(crate) inputs: InputCheck,
    conditions: Arc<Conditions>,
}

impl SharedHistory {
    pub(crate) fn new(
        directory: Arc<StateDirectory>,
        inputs: InputCheck,
        restores: Arc<Restores>,
        conditions: Arc<Conditions>,
    ) -> Self {
        SharedHistory {
            history: OnceLock::new(),
            restores,
            directory,
            stops_application: AtomicBool::new(false),
            inputs,
            conditions,
        }
    }

    fn history(&self) -> MutexGuard<'_, Option<InputHistory>> {
        lock(self.history.get_or_init(|| Mutex::new(self.directory.input_history())))
    }

    pub(super) fn get(&self) -> Option<InputHistory> {
        self.history().clone()
    }

    /// Records committed offsets of the given topics.
    pub(super) fn record(&self, topics: &BTreeMap<String, TopicFacts>, offsets: &[(TopicPartition, i64)]) {
        let mut history = self.history();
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

    /// Records the replays that the instance was started with. Their evidence must not stop the next start.
    pub(super) fn accept(&self, replays: &NumberedLosses) {
        let mut history = self.history();
        for (topic, number) in &replays.0 {
            let history = history.get_or_insert_default();
            if history.accept_replay(topic, *number) {
                self.store(history);
            }
        }
    }

    pub(super) fn flush(&self) {
        if let Some(history) = self.history.get()
            && let Some(history) = &*lock(history)
        {
            self.store(history);
        }
    }

    fn store(&self, history: &InputHistory) {
        let folder = self.directory.folder().display().to_string();
        match self.directory.store_input_history(history) {
            Ok(()) => self.conditions.safeguard_works(Safeguard::InputHistory, &folder),
            Err(error) => self.conditions.safeguard_fails(Safeguard::InputHistory, &folder, error),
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
