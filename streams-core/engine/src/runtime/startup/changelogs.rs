//! Compares a task's state with its inputs and changelogs: it is current, needs a replay, or is unusable.

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_state::{ChangelogFacts, StateError, StoreSpec, TaskState, disagreeing_inputs};

use super::validate_store::{Use, assess_store};
use super::{BRING_MS, RETRY_MS};
use crate::error::{Error, INPUTS, ProcessResult, bug};
use crate::processor::Schedules;
use crate::record::GLOBAL_TASK;
use crate::restore::{BufferedRows, SourceRows};
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::{ChangelogRestore, RestoreJob};
use crate::runtime::slot::Slot;
use crate::task::{Lifetimes, TaskInput, committed_stream_time};
use crate::topology::{ChangelogPlan, NodeKind, SubtopologyPlan, find_store, nodes_of};
use crate::{TaskId, TopicPartition};

impl StreamThreadCore {
    /// Returns a task's changelogs. A task that was added for a partition of an input that bypasses the stores has none.
    pub(super) fn changelogs_of(&self, id: TaskId) -> impl Iterator<Item = &ChangelogPlan> {
        let plan = self.plan.subtopology(id.subtopology).into_iter();
        plan.flat_map(|plan| &plan.changelogs).filter(move |log| {
            let count = self.topics.partitions(&log.topic.name);
            log.source_topic || count.is_none_or(|count| id.partition < count)
        })
    }

    pub(super) fn changelogs_of_starting(&self) -> ProcessResult<Vec<TopicPartition>> {
        let mut partitions = Vec::new();
        for (id, slot) in &self.tasks {
            if matches!(slot, Slot::Starting { .. }) {
                for changelog in self.changelogs_of(*id) {
                    partitions.push(TopicPartition::new(&*changelog.topic.name, id.partition));
                }
            }
        }
        Ok(partitions)
    }

    pub(super) fn changelogs_known(
        &mut self,
        facts: &BTreeMap<TopicPartition, ChangelogFacts>,
        now_ms: i64,
    ) -> ProcessResult {
        let starting: Vec<TaskId> = self
            .tasks
            .iter()
            .filter(|(_, slot)| matches!(slot, Slot::Starting { .. }))
            .map(|(id, _)| *id)
            .collect();
        let mut to_open = Vec::new();
        for (id, slot) in &self.tasks {
            let Slot::Starting { state, inputs, .. } = slot else {
                continue;
            };
            self.check_marks(*id, inputs, facts)?;
            if state.is_none() && !self.is_being_fetched(*id, facts, now_ms)? {
                to_open.push((*id, self.specs(self.subtopology(*id)?)));
            }
        }
        // Accept all of them before any error returns, because that logs the state that was moved aside.
        let opened = self.start_ups.opener.open_all(to_open).into_iter();
        let mut opened = BTreeMap::from_iter(opened.map(|(id, result)| (id, self.accept_opened(id, result))));
        for id in starting {
            let Some(Slot::Starting {
                state,
                schedules,
                inputs,
            }) = self.tasks.get_mut(&id)
            else {
                continue;
            };
            let (state, schedules, inputs) = (state.take(), std::mem::take(schedules), std::mem::take(inputs));
            let in_hand = state.is_some();
            let (state, retry_ms) = match opened.remove(&id) {
                Some(result) => (result?, RETRY_MS),
                None => (state, BRING_MS),
            };
            let slot = match state {
                Some(state) => self.prepare(id, (state, in_hand), schedules, inputs, facts, now_ms)?,
                None => {
                    self.start_ups.after_ms = now_ms + retry_ms;
                    Slot::Waiting { state: None, schedules }
                }
            };
            self.tasks.insert(id, slot);
        }
        Ok(())
    }

    /// Compares a task's state with the inputs and the changelogs. `in_hand` is whether this thread already held the
    /// state when their offsets were listed.
    fn prepare(
        &mut self,
        id: TaskId,
        (mut state, in_hand): (TaskState, bool),
        schedules: Schedules,
        inputs: Vec<TaskInput>,
        facts: &BTreeMap<TopicPartition, ChangelogFacts>,
        now_ms: i64,
    ) -> ProcessResult<Slot> {
        if self.is_at_least_once() {
            // Records after the commit may be read again, and the rows that they wrote are replayed before that.
            state.count_histories_from(committed_stream_time(&inputs));
        }
        // Such state is wrong whatever the offsets are, and the comparison with the changelogs reports that.
        let is_left_over = self.is_left_over(id, &state, &inputs, facts);
        let checked = match is_left_over {
            true => Ok(()),
            false => check_inputs(id, &state, &inputs, || self.start_ups.guards.start_over(&self.plan)),
        };
        let compared = checked.and_then(|()| self.compare_changelogs(id, &mut state, &inputs, facts, now_ms));
        let changelogs = match compared {
            Ok(changelogs) => changelogs,
            Err(error) if state.was_brought() && matches!(*error, Error::TaskCorrupted { .. }) => {
                tracing::warn!(task_id = %id, %error, "the snapshot does not match; restoring the task from its changelogs");
                let closed = state.close().and_then(|()| self.start_ups.opener.refuse_brought(id));
                closed.map_err(|error| Error::state(id, error))?;
                self.start_ups.after_ms = now_ms + RETRY_MS;
                return Ok(Slot::Waiting { state: None, schedules });
            }
            // Another thread of this process held the state until now, and may have made progress after the committed
            // and end offsets were listed. Fetch them again while holding the state before trusting them.
            Err(error) if !in_hand && matches!(*error, Error::TaskCorrupted { .. }) => {
                tracing::info!(task_id = %id, %error, "the local state does not match the brokers' offsets; fetching them again");
                self.start_ups.after_ms = now_ms + RETRY_MS;
                return Ok(Slot::Waiting {
                    state: Some(state),
                    schedules,
                });
            }
            Err(error) => {
                self.start_ups.stops_application = !is_left_over && matches!(*error, Error::TaskCorrupted { .. });
                return Err(error);
            }
        };
        state.trust().map_err(|error| Error::state(id, error))?;
        if changelogs.is_empty() {
            return Ok(Slot::Restored {
                state: Some(state),
                schedules,
                inputs,
            });
        }
        self.leave_out_expired(id, &mut state, &inputs, &changelogs)?;

        let job = RestoreJob {
            task: id,
            incarnation: self.partitions.new_incarnation(),
            state,
            changelogs,
            standby: false,
            inputs: Vec::new(),
        };
        Ok(Slot::Restorable {
            job: Some(job),
            schedules,
            inputs,
        })
    }

    /// Excludes the rows of expired windows from a full restore. A partial restore is applied unfiltered, so it needs
    /// no lookup.
    fn leave_out_expired(
        &self,
        id: TaskId,
        state: &mut TaskState,
        inputs: &[TaskInput],
        changelogs: &[ChangelogRestore],
    ) -> ProcessResult {
        if !changelogs.iter().any(|changelog| changelog.from_zero) {
            return Ok(());
        }
        let lifetimes = Lifetimes {
            id,
            topology: &self.topology,
            plan: self.subtopology(id)?,
            inputs,
            handlers: Arc::clone(&self.handlers),
            topics: Arc::clone(&self.topics),
            globals: Arc::clone(&self.start_ups.globals),
            repeats: self.is_at_least_once(),
        };
        let needed = lifetimes.needed_from(state)?;
        for changelog in changelogs {
            // A resumed restore may already have rows of windows that were open then, which would be stale without
            // their updates.
            let from_ms = needed.get(&*changelog.name).filter(|_| !changelog.resumed);
            let from_ms = from_ms.copied().unwrap_or(0);
            let told = state.restore_from(changelog.store, from_ms);
            told.map_err(|error| Error::state(id, error))?;
        }
        Ok(())
    }

    /// Returns the broker's information about a task's changelog, together with the kind of its store.
    pub(super) fn facts_of(
        &self,
        id: TaskId,
        changelog: &ChangelogPlan,
        facts: &BTreeMap<TopicPartition, ChangelogFacts>,
    ) -> Option<ChangelogFacts> {
        let facts = facts.get(&TopicPartition::new(&*changelog.topic.name, id.partition))?;
        let store = find_store(&self.topology, &changelog.store)?.spec.kind;
        Some(ChangelogFacts { store, ..*facts })
    }

    /// Returns the range to replay for each changelog.
    fn compare_changelogs(
        &self,
        id: TaskId,
        state: &mut TaskState,
        inputs: &[TaskInput],
        facts: &BTreeMap<TopicPartition, ChangelogFacts>,
        now_ms: i64,
    ) -> ProcessResult<Vec<ChangelogRestore>> {
        let mut changelogs = Vec::new();
        for changelog in self.changelogs_of(id) {
            let topic_partition = TopicPartition::new(&*changelog.topic.name, id.partition);
            let mut facts = self
                .facts_of(id, changelog, facts)
                .ok_or_else(|| bug(format!("the response has no entry for {topic_partition}")))?;
            let source = inputs.iter().find(|input| input.topic_partition == topic_partition);
            facts.source_topic_committed =
                source.map(|input| input.committed.as_ref().map_or(facts.log_start, |(offset, _)| *offset));
            let found = self.compare_changelog(id, state, changelog, &facts, now_ms, Use::Active)?;
            changelogs.extend(found);
        }
        Ok(changelogs)
    }

    /// Returns the range to replay for one changelog, or `None` if there is nothing to replay.
    pub(super) fn compare_changelog(
        &self,
        id: TaskId,
        state: &mut TaskState,
        changelog: &ChangelogPlan,
        facts: &ChangelogFacts,
        now_ms: i64,
        wanted_for: Use,
    ) -> ProcessResult<Option<ChangelogRestore>> {
        let store = &changelog.store;
        let topic_partition = TopicPartition::new(&*changelog.topic.name, id.partition);
        let store_id = state
            .store_id(store)
            .ok_or_else(|| bug(format!("store {store} is not in the state of task {id}")))?;
        let factory = find_store(&self.topology, store).map(|store| &store.factory);
        let timestamped = factory.is_none_or(|factory| factory.is_timestamped());
        let buffers = factory.is_some_and(|factory| factory.is_suppress_buffer());
        let judged = assess_store(id, state, (store_id, store), topic_partition, facts, now_ms, wanted_for)?;
        Ok(judged.map(|restore| {
            let whole = (restore.from_zero && !restore.resumed) || restore.from <= facts.log_start;
            let source = facts.source_topic_committed.is_some();
            let rows = source.then(|| self.source_rows(id, &restore.topic_partition.topic, whole));
            ChangelogRestore {
                timestamped,
                rows: rows.flatten(),
                buffered: buffers.then(|| BufferedRows::new(id)),
                ..restore
            }
        }))
    }

    /// Returns the reader with which a topic's source node decodes its records.
    pub(super) fn source_rows(&self, id: TaskId, topic: &str, whole: bool) -> Option<SourceRows> {
        let node = self.plan.subtopology(id.subtopology)?.source_topics.get(topic)?;
        let node = nodes_of(&self.topology).get(*node)?;
        let NodeKind::Source { factory, .. } = &node.kind else {
            return None;
        };
        let reader = factory.rows(&node.name)?;
        let mut rows = SourceRows::new(id, reader, Arc::clone(&self.handlers), whole);
        if id != GLOBAL_TASK {
            rows.max_time_ahead_ms = self.topology.time.max_time_ahead_ms;
        }
        Some(rows)
    }

    /// Returns whether the state of a task with no local state is being fetched from elsewhere.
    pub(super) fn is_being_fetched(
        &self,
        id: TaskId,
        facts: &BTreeMap<TopicPartition, ChangelogFacts>,
        now_ms: i64,
    ) -> ProcessResult<bool> {
        let plan = self.subtopology(id)?;
        let known = plan
            .changelogs
            .iter()
            .filter_map(|changelog| Some((changelog.store.to_string(), self.facts_of(id, changelog, facts)?)));
        let changelogs: Vec<_> = known.collect();
        Ok(!changelogs.is_empty() && self.start_ups.opener.bring(id, &self.specs(plan), &changelogs, now_ms))
    }

    fn specs(&self, plan: &SubtopologyPlan) -> Vec<StoreSpec> {
        let stores = plan.stores.iter().filter_map(|name| find_store(&self.topology, name));
        let mut specs = Vec::new();
        for store in stores {
            let changelog = store.changelog.as_ref();
            specs.push(StoreSpec {
                has_own_changelog: changelog.is_some_and(|changelog| changelog.source_topic.is_none()),
                ..store.spec.clone()
            });
        }
        specs
    }

    /// Opens a task's state. Returns `None` if another thread of this process still holds it; retry later.
    pub(super) fn open_state(&mut self, id: TaskId) -> ProcessResult<Option<TaskState>> {
        let specs = self.specs(self.subtopology(id)?);
        let opened = self.start_ups.opener.open(id, specs);
        self.accept_opened(id, opened)
    }

    fn accept_opened(&mut self, id: TaskId, opened: Result<TaskState, StateError>) -> ProcessResult<Option<TaskState>> {
        match opened {
            Ok(mut state) => {
                self.totals.states_opened += 1;
                self.standbys.kept.give(id, &mut state);
                if let Some(path) = state.was_set_aside() {
                    tracing::warn!(task_id = %id, path = %path.display(), "moved aside local state that could not be opened; restoring the task from its changelogs");
                }
                Ok(Some(state))
            }
            Err(StateError::TaskBusy { .. }) => Ok(None),
            Err(error) => Err(Error::state(id, error)),
        }
    }
}

/// Fails if inputs would be read again over state that already contains them.
fn check_inputs(id: TaskId, state: &TaskState, inputs: &[TaskInput], start_over: impl Fn() -> String) -> ProcessResult {
    let committed = inputs.iter().map(|input| {
        let key = (input.topic_partition.topic.to_string(), input.topic_partition.partition);
        (key, input.committed.as_ref().map(|(offset, _)| *offset))
    });
    let found = disagreeing_inputs(state.input_offsets(), &committed.collect());
    if found.is_empty() {
        return Ok(());
    }
    let list: Vec<String> = found.iter().map(ToString::to_string).collect();
    let reason = format!(
        "the group's offsets expired or were reset, so input would be counted twice ({}). To continue, stop all instances and set the group's offsets back to where the application was. {}",
        list.join("; "),
        start_over()
    );
    Err(Box::new(Error::TaskCorrupted {
        task: id,
        store: INPUTS.to_owned(),
        reason,
    }))
}
