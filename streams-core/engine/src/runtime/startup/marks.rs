//! Compares a task's changelogs with the marks in its committed offsets. This needs no local state, so every instance reaches
//! the same verdict.

use std::collections::BTreeMap;

use streams_state::{ChangelogFacts, TaskState};

use crate::codec::{AcceptedMarks, CommitMetadata};
use crate::error::{Error, ProcessResult};
use crate::runtime::core::StreamThreadCore;
use crate::runtime::guards::recreated;
use crate::task::TaskInput;
use crate::topology::ChangelogPlan;
use crate::{TaskId, TopicPartition};

fn committed_metadata(inputs: &[TaskInput]) -> impl Iterator<Item = CommitMetadata> {
    inputs.iter().filter_map(TaskInput::metadata)
}

impl StreamThreadCore {
    fn own_changelogs(&self, id: TaskId) -> impl Iterator<Item = &ChangelogPlan> {
        let plan = self.plan.subtopology(id.subtopology).into_iter();
        plan.flat_map(|plan| &plan.changelogs).filter(|log| !log.source_topic)
    }

    /// Fails if a changelog was recreated or truncated after the task's last commit.
    pub(super) fn check_marks(
        &self,
        id: TaskId,
        inputs: &[TaskInput],
        facts: &BTreeMap<TopicPartition, ChangelogFacts>,
    ) -> ProcessResult {
        for metadata in committed_metadata(inputs) {
            let (guards, accepted) = (&self.start_ups.guards, AcceptedMarks::of(&metadata));
            for mark in metadata.changelog_marks() {
                let used = accepted.of_store(mark.store);
                let changelog = self.own_changelogs(id).find(|log| *log.store == *mark.store);
                let Some(changelog) = changelog.filter(|_| !guards.accepted.stores.accepts(mark.store, used)) else {
                    continue;
                };
                let topic = &changelog.topic.name;
                let how = match self.facts_of(id, changelog, facts) {
                    Some(log) if mark.is_of_another_topic(log.topic_id) => recreated(topic),
                    Some(log) if log.high_watermark < mark.end => format!(
                        "the changelog {topic}-{} ends at offset {}, but it reached offset {} at the last commit",
                        id.partition, log.high_watermark, mark.end
                    ),
                    _ => continue,
                };
                return Err(Box::new(Error::TaskCorrupted {
                    task: id,
                    store: mark.store.to_owned(),
                    reason: guards.changelog_lost(&self.plan, mark.store, used, &how),
                }));
            }
        }
        Ok(())
    }

    /// Returns whether the local state belongs to changelogs that the group has deliberately abandoned, as after a
    /// reset.
    pub(super) fn is_left_over(
        &self,
        id: TaskId,
        state: &TaskState,
        inputs: &[TaskInput],
        facts: &BTreeMap<TopicPartition, ChangelogFacts>,
    ) -> bool {
        let is_of_another_topic = |changelog: &ChangelogPlan| {
            let store = state.store_id(&changelog.store);
            let known = store.and_then(|store| state.store_metadata(store)?.changelog_topic_id);
            let found = self.facts_of(id, changelog, facts).and_then(|log| log.topic_id);
            known.zip(found).is_some_and(|(known, found)| known != found)
        };
        committed_metadata(inputs).any(|metadata| metadata.accounts_for_stores())
            && self.own_changelogs(id).any(is_of_another_topic)
    }
}
