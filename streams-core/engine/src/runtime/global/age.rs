//! Decides whether a global store's local contents can be reused. They cannot if unread tombstones may have been
//! compacted away or if the topic was recreated.

use streams_state::{ChangelogFacts, Cleanup, EpochMetadata, StateError, StoreId, StoreMetadata};

use super::GlobalState;
use crate::TopicPartition;
use crate::error::{Error, ProcessResult};
use crate::record::GLOBAL_TASK;
use crate::topology::TopologyPlan;

impl GlobalState {
    /// Compares the stores with their topics, whose partitions `facts` describes. A store is cleared and reloaded if
    /// its topic is compacted and it is both behind and older than half of `delete.retention.ms`, because rows deleted
    /// in the meantime would otherwise stay indefinitely. `now_ms` is the wall clock, in milliseconds since the Unix
    /// epoch.
    ///
    /// # Errors
    /// Fails if a topic was recreated after its store was loaded, or if the state cannot be written.
    pub fn compare(
        &mut self,
        plan: &TopologyPlan,
        facts: &[(TopicPartition, ChangelogFacts)],
        now_ms: i64,
    ) -> ProcessResult {
        for global in &plan.global {
            let of_topic = facts.iter().filter(|(at, _)| at.topic == global.topic);
            let facts: Vec<_> = of_topic.cloned().collect();
            if let Some(id) = self.state.store_id(&global.store) {
                self.compare_store(id, &global.store, &facts, now_ms)?;
            }
        }
        Ok(())
    }

    fn compare_store(
        &mut self,
        id: StoreId,
        name: &str,
        facts: &[(TopicPartition, ChangelogFacts)],
        now_ms: i64,
    ) -> ProcessResult {
        let Some((at, first)) = facts.first() else {
            return Ok(());
        };
        let known = self.state.store_metadata(id).copied();
        if let (Some(known), Some(found)) = (known.and_then(|known| known.changelog_topic_id), first.topic_id)
            && known != found
        {
            return Err(remade(name, &at.topic));
        }
        let position = |at: &TopicPartition| {
            let key = (at.topic.to_string(), at.partition);
            self.state.input_offsets().get(&key).copied()
        };
        let filled = facts.iter().any(|(at, _)| position(at).is_some());
        let behind = facts
            .iter()
            .any(|(at, facts)| position(at).is_some_and(|position| position < facts.high_watermark));
        let compacted_away = facts.iter().any(|(at, facts)| {
            facts.cleanup != Cleanup::Delete && position(at).is_some_and(|position| position < facts.log_start)
        });
        let age_ms = known.map_or(i64::MAX, |known| now_ms.saturating_sub(known.applied_at_ms));
        let old = behind && first.oldest_state_ms().is_some_and(|oldest_ms| age_ms > oldest_ms);
        let metadata = |applied_at_ms| StoreMetadata {
            changelog_topic_id: first.topic_id.or(known.and_then(|known| known.changelog_topic_id)),
            position: 0,
            own_commit: false,
            applied_at_ms,
        };
        let failed = |source: StateError| Error::state(GLOBAL_TASK, source);
        if !(filled && (old || compacted_away)) {
            let since_ms = known.map_or(now_ms, |known| known.applied_at_ms);
            return self.state.restore(id, [], metadata(since_ms)).map_err(failed);
        }
        tracing::warn!(
            store = name,
            topic = &*at.topic,
            "compaction may have removed tombstones that the global store has not read; rebuilding the store"
        );
        // First rewind the positions without marking the store as fresh, so that it is also reloaded after a crash from
        // here on.
        let starts = facts
            .iter()
            .map(|(at, facts)| ((at.topic.to_string(), at.partition), facts.log_start));
        let epoch = EpochMetadata {
            input_offsets: starts.collect(),
            now_ms: known.map_or(i64::MIN, |known| known.applied_at_ms),
            ..EpochMetadata::default()
        };
        self.state.freeze().map_err(failed)?;
        self.state.apply(&epoch).map_err(failed)?;
        self.state.begin_full_restore(id).map_err(failed)?;
        self.state.finish_full_restore(id, metadata(now_ms)).map_err(failed)
    }
}

pub(super) fn remade(store: &str, topic: &str) -> Box<Error> {
    Box::new(Error::TaskCorrupted {
        task: GLOBAL_TASK,
        store: store.to_owned(),
        reason: format!(
            "the topic {topic} was deleted and recreated since this state was written; delete the local state of the \
             global stores to rebuild them"
        ),
    })
}
