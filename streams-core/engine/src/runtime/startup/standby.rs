//! Starts standby tasks: opens their state and validates it against the changelogs, as a restore does. Every changelog
//! is then followed, even if its store is current.

use std::collections::BTreeMap;

use streams_state::{ChangelogFacts, StoreKind, StoreMetadata, TaskState};

use super::validate_store::Use;
use crate::error::{Error, ProcessResult, bug};
use crate::restore::BufferedRows;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::{ChangelogRestore, Effect, Outcome, RestoreJob};
use crate::runtime::step::Step;
use crate::topology::{ChangelogPlan, find_store};
use crate::{TaskId, TopicPartition};

impl StreamThreadCore {
    fn standby_changelogs(&self, tasks: &[TaskId], wanted: impl Fn(&ChangelogPlan) -> bool) -> Vec<TopicPartition> {
        let of_task = |id: &TaskId| {
            let changelogs = self.changelogs_of(*id);
            let at = |changelog: &ChangelogPlan| TopicPartition::new(&*changelog.topic.name, id.partition);
            changelogs
                .filter(|changelog| wanted(changelog))
                .map(at)
                .collect::<Vec<_>>()
        };
        tasks.iter().flat_map(of_task).collect()
    }

    /// Returns the source topics that serve as these tasks' changelogs. They may be applied only up to the committed
    /// offset.
    pub(in crate::runtime) fn standby_sources(&self, tasks: &[TaskId]) -> Vec<TopicPartition> {
        self.standby_changelogs(tasks, |changelog| changelog.source_topic)
    }

    pub(in crate::runtime) fn standby_effect(&mut self, step: &Step, now_ms: i64) -> Option<Effect> {
        let due = self.standbys.due(now_ms);
        match step {
            Step::Follow(task) => self.follow_effect(*task),
            Step::StandbyOffsets => {
                let partitions = self.standby_sources(&due);
                (!partitions.is_empty()).then_some(Effect::FetchCommitted { partitions })
            }
            _ => {
                let partitions = self.standby_changelogs(&due, |_| true);
                (!due.is_empty()).then_some(Effect::ListChangelogs { partitions })
            }
        }
    }

    pub(in crate::runtime) fn standby_step_done(
        &mut self,
        step: &Step,
        outcome: Outcome,
        now_ms: i64,
    ) -> ProcessResult {
        match (step, outcome) {
            (Step::StandbyOffsets, Outcome::Committed(offsets)) => {
                let offsets = offsets.into_iter();
                let committed = offsets.map(|(at, committed)| (at, committed.map(|(offset, _)| offset)));
                self.standbys.committed = committed.collect();
            }
            (Step::StandbyChangelogs, Outcome::Changelogs(facts)) => {
                let facts = facts.into_iter().collect();
                for id in self.standbys.due(now_ms) {
                    self.standby_known(id, &facts, now_ms);
                }
                self.standbys.committed.clear();
            }
            (step, outcome) => return Err(bug(format!("unexpected outcome {outcome:?} for step {step:?}"))),
        }
        Ok(())
    }

    /// Handles the broker's information about a standby's changelogs. Any failure is retried later.
    fn standby_known(&mut self, id: TaskId, facts: &BTreeMap<TopicPartition, ChangelogFacts>, now_ms: i64) {
        let at = self.standby_changelogs(&[id], |_| true);
        let sources = self.standby_sources(&[id]);
        let has_offsets = sources.iter().all(|at| self.standbys.committed.contains_key(at));
        if !has_offsets || !at.iter().all(|at| facts.contains_key(at)) {
            return; // It was assigned while the request was in flight.
        }
        let Some(state) = self.standbys.take_state(id) else {
            return;
        };
        let opened = match state {
            Some(state) => Ok(Some(state)),
            None => match self.is_being_fetched(id, facts, now_ms) {
                Ok(true) => return self.standbys.wait_for_copy(id, now_ms),
                Ok(false) => self.open_state(id),
                Err(error) => Err(error),
            },
        };
        let followed = match opened {
            Ok(Some(mut state)) => match self.followed(id, &mut state, facts, now_ms) {
                Err(error) if matches!(*error, Error::TaskCorrupted { .. }) => {
                    tracing::error!(task_id = %id, %error, "pausing the standby and keeping its rows; an active task would stop with this error");
                    // Closing it would lose its in-memory stores, and with them all information about the old log.
                    return self.standbys.rest(id, Some(state), now_ms);
                }
                followed => followed.and_then(|changelogs| {
                    state.trust().map_err(|error| Error::state(id, error))?;
                    Ok(Some((state, changelogs)))
                }),
            },
            Ok(None) => Ok(None),
            Err(error) => Err(error),
        };
        match followed {
            Ok(Some((state, changelogs))) => {
                let inputs = self.inputs_if_windowed(id);
                self.standbys.ready_with(RestoreJob {
                    task: id,
                    incarnation: self.partitions.new_incarnation(),
                    state,
                    changelogs,
                    standby: true,
                    inputs,
                });
            }
            Ok(None) => self.standbys.again(id, None, now_ms),
            Err(error) => {
                tracing::error!(task_id = %id, %error, "failed to start the standby task; will retry after a delay");
                self.standbys.rest(id, None, now_ms);
            }
        }
    }

    /// Returns how each changelog is followed.
    fn followed(
        &self,
        id: TaskId,
        state: &mut TaskState,
        facts: &BTreeMap<TopicPartition, ChangelogFacts>,
        now_ms: i64,
    ) -> ProcessResult<Vec<ChangelogRestore>> {
        let mut changelogs = Vec::new();
        for changelog in self.changelogs_of(id) {
            let at = TopicPartition::new(&*changelog.topic.name, id.partition);
            let mut facts = self
                .facts_of(id, changelog, facts)
                .ok_or_else(|| bug(format!("the response has no entry for {at}")))?;
            if changelog.source_topic {
                let committed = self.standbys.committed.get(&at).copied().flatten();
                facts.source_topic_committed = Some(committed.unwrap_or(facts.log_start));
            }
            let judged = self.compare_changelog(id, state, changelog, &facts, now_ms, Use::Standby)?;
            changelogs.push(match judged {
                Some(restore) => restore,
                None => self.follow_on(id, state, changelog, &facts, at, now_ms)?,
            });
        }
        Ok(changelogs)
    }

    /// Follows an up-to-date store from its current position.
    fn follow_on(
        &self,
        id: TaskId,
        state: &TaskState,
        changelog: &ChangelogPlan,
        facts: &ChangelogFacts,
        at: TopicPartition,
        now_ms: i64,
    ) -> ProcessResult<ChangelogRestore> {
        let store = &*changelog.store;
        let store_id = state
            .store_id(store)
            .ok_or_else(|| bug(format!("store {store} is not in the state of task {id}")))?;
        let known = state.store_metadata(store_id).copied();
        let position = known.map_or(facts.log_start, |known| known.position);
        let factory = find_store(&self.topology, store).map(|store| &store.factory);
        let source = facts.source_topic_committed.is_some();
        let rows = source.then(|| self.source_rows(id, &at.topic, position <= facts.log_start));
        let metadata = StoreMetadata {
            changelog_topic_id: facts.topic_id,
            position,
            own_commit: false,
            applied_at_ms: now_ms,
        };
        Ok(ChangelogRestore {
            store: store_id,
            name: store.to_owned(),
            topic_partition: at,
            from: position,
            to: position,
            exact_end: source,
            from_zero: false,
            resumed: false,
            timestamped: factory.is_none_or(|factory| factory.is_timestamped()),
            rows: rows.flatten(),
            buffered: factory
                .is_some_and(|factory| factory.is_suppress_buffer())
                .then(|| BufferedRows::new(id)),
            metadata,
            meanwhile_ms: now_ms,
            oldest_state_ms: facts.oldest_state_ms(),
        })
    }

    fn inputs_if_windowed(&self, id: TaskId) -> Vec<TopicPartition> {
        for changelog in self.changelogs_of(id) {
            if let Some(store) = find_store(&self.topology, &changelog.store)
                && let StoreKind::Window { .. } | StoreKind::Session { .. } = store.spec.kind
            {
                return self.input_partitions(id).unwrap_or_default();
            }
        }
        Vec::new()
    }
}
