//! Compares one store with its changelog to determine the range to replay, or the reason why the store is unusable.

use streams_state::{ChangelogFacts, StopReason, StoreId, StoreMetadata, TaskState, Verdict, assess};

use crate::error::{Error, ProcessResult};
use crate::runtime::effect::ChangelogRestore;
use crate::{TaskId, TopicPartition};

/// The purpose for which a state is validated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Use {
    /// For an active task: a mismatch with the changelog stops the thread.
    Active,
    /// For a standby, where a mismatch stops nothing.
    Standby,
}

impl Use {
    /// Returns whether the local rows are automatically discarded in favour of the changelog's.
    ///
    /// They are kept if the log was recreated: they may be the last copy, and the task's next owner must not start
    /// empty. A truncated log, however, grows past the position again, and the standby would resume after records that
    /// it never read.
    fn discards_rows(self, state: &TaskState, reason: StopReason) -> bool {
        self == Use::Standby && (reason != StopReason::TopicRecreated || state.was_brought())
    }
}

/// Compares one store with its changelog. Returns `None` if it is up to date.
pub(super) fn assess_store(
    id: TaskId,
    state: &mut TaskState,
    (store, name): (StoreId, &str),
    topic_partition: TopicPartition,
    facts: &ChangelogFacts,
    now_ms: i64,
    wanted_for: Use,
) -> ProcessResult<Option<ChangelogRestore>> {
    let in_the_middle = state
        .is_restoring_from_zero(store)
        .map_err(|source| Error::state(id, source))?;
    let known = state.store_metadata(store).copied();
    let verdict = match assess(known.as_ref(), facts, now_ms) {
        Verdict::Stop { reason } if wanted_for.discards_rows(state, reason) => {
            tracing::warn!(task_id = %id, store = name, %topic_partition, %reason, "the standby does not match its changelog; clearing and restoring it");
            assess(None, facts, now_ms)
        }
        verdict => verdict,
    };
    let (mut from_zero, mut resumed) = (in_the_middle, in_the_middle);
    let (from, to) = match verdict {
        Verdict::Current => match known.filter(|_| in_the_middle) {
            Some(known) => (known.position, known.position),
            None => return Ok(None),
        },
        Verdict::Tail { from, to } | Verdict::KeepRowsFrom { from, to } => (from, to),
        Verdict::FullRestore { reason, from, to } => {
            if from < to {
                tracing::info!(task_id = %id, store = name, from, to, %reason, "starting a full restore of the store");
            }
            (from_zero, resumed) = (true, false);
            (from, to)
        }
        Verdict::Stop { reason } => {
            let reason = format!(
                "{reason} ({topic_partition}); if the changelog is correct, delete the local state of task {id} and \
                 of its standbys to rebuild it"
            );
            return Err(Box::new(Error::TaskCorrupted {
                task: id,
                store: name.to_owned(),
                reason,
            }));
        }
    };
    // A resumed restore is as old as its first record, because tombstones written since may eventually be removed from
    // the log.
    let begun_ms = known.filter(|_| resumed).map_or(now_ms, |known| known.applied_at_ms);
    let metadata = |position| StoreMetadata {
        changelog_topic_id: facts.topic_id,
        position,
        own_commit: false,
        applied_at_ms: begun_ms,
    };
    if from >= to {
        // Nothing to replay; only record the position.
        let failed = |source| Error::state(id, source);
        if from_zero {
            if !resumed {
                state.begin_full_restore(store).map_err(failed)?;
            }
            state.finish_full_restore(store, metadata(to)).map_err(failed)?;
        } else {
            state.restore(store, [], metadata(to)).map_err(failed)?;
        }
        return Ok(None);
    }
    Ok(Some(ChangelogRestore {
        exact_end: facts.source_topic_committed.is_some(),
        store,
        name: name.to_owned(),
        topic_partition,
        from,
        to,
        from_zero,
        resumed,
        timestamped: true,
        rows: None,
        buffered: None,
        metadata: metadata(to),
        meanwhile_ms: known
            .filter(|_| !from_zero)
            .map_or(begun_ms, |known| known.applied_at_ms),
        oldest_state_ms: facts.oldest_state_ms(),
    }))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use streams_state::{Cleanup, StoreSpec};

    use super::*;

    const BEGUN_MS: i64 = 1_000_000;

    fn facts(topic_id: u8) -> ChangelogFacts {
        ChangelogFacts {
            topic_id: Some([topic_id; 16]),
            log_start: 0,
            high_watermark: 100,
            cleanup: Cleanup::Compact,
            delete_retention_ms: 10_000,
            source_topic_committed: None,
            store: streams_state::StoreKind::KeyValue,
        }
    }

    /// Creates a store whose full restore stopped at offset 40.
    fn interrupted() -> (TaskState, StoreId) {
        let mut state = TaskState::in_memory("0_0", vec![StoreSpec::key_value("counts")]).unwrap();
        let id = state.store_id("counts").unwrap();
        state.begin_full_restore(id).unwrap();
        let metadata = StoreMetadata {
            changelog_topic_id: Some([1; 16]),
            position: 40,
            own_commit: false,
            applied_at_ms: BEGUN_MS,
        };
        state.restore(id, [(&b"k"[..], Some(&b"v"[..]))], metadata).unwrap();
        (state, id)
    }

    fn judged(state: &mut TaskState, id: StoreId, facts: &ChangelogFacts, now_ms: i64) -> Option<ChangelogRestore> {
        judged_for(Use::Active, state, id, facts, now_ms).unwrap()
    }

    fn judged_for(
        wanted_for: Use,
        state: &mut TaskState,
        id: StoreId,
        facts: &ChangelogFacts,
        now_ms: i64,
    ) -> ProcessResult<Option<ChangelogRestore>> {
        let at = TopicPartition::new("app-counts-changelog", 0);
        assess_store(TaskId::new(0, 0), state, (id, "counts"), at, facts, now_ms, wanted_for)
    }

    #[test]
    fn rule_2_9_interrupted_restore_resumes_and_keeps_its_age() {
        let (mut state, id) = interrupted();
        let restore = judged(&mut state, id, &facts(1), BEGUN_MS + 4_000).unwrap();
        assert_eq!((restore.from, restore.to), (40, 100));
        assert!(restore.from_zero && restore.resumed);
        assert_eq!(restore.metadata.applied_at_ms, BEGUN_MS);
        crate::restore::begin(&mut state, &restore).unwrap();
        assert_eq!(state.get_vec(id, b"k").unwrap(), Some(b"v".to_vec()));
    }

    #[test]
    fn rule_2_9_stale_interrupted_restore_restarts_from_the_beginning() {
        // Tombstones for the rows it has read may have been removed from the log.
        let (mut state, id) = interrupted();
        let restore = judged(&mut state, id, &facts(1), BEGUN_MS + 5_001).unwrap();
        assert!(restore.from_zero && !restore.resumed);
        assert_eq!(restore.from, 0);
        crate::restore::begin(&mut state, &restore).unwrap();
        assert_eq!(state.get_vec(id, b"k").unwrap(), None);
    }

    #[test]
    fn rule_2_9_restore_interrupted_after_last_record_completes() {
        let (mut state, id) = interrupted();
        let at_its_end = ChangelogFacts {
            high_watermark: 40,
            ..facts(1)
        };
        assert_eq!(judged(&mut state, id, &at_its_end, BEGUN_MS), None);
        assert!(!state.is_restoring_from_zero(id).unwrap());
        assert_eq!(state.store_metadata(id).unwrap().position, 40);
        assert_eq!(state.get_vec(id, b"k").unwrap(), Some(b"v".to_vec()));
    }

    /// Creates a store at offset 40, last known to be current at `BEGUN_MS`.
    fn behind() -> (TaskState, StoreId) {
        let mut state = TaskState::in_memory("0_0", vec![StoreSpec::key_value("counts")]).unwrap();
        let id = state.store_id("counts").unwrap();
        let metadata = StoreMetadata {
            changelog_topic_id: Some([1; 16]),
            position: 40,
            own_commit: true,
            applied_at_ms: BEGUN_MS,
        };
        state.restore(id, [], metadata).unwrap();
        (state, id)
    }

    #[test]
    fn rule_2_4b_interrupted_replays_do_not_refresh_store_age() {
        // Tombstones that it has not reached keep ageing, and may have been removed from the log.
        let (mut state, id) = behind();
        let tail = judged(&mut state, id, &facts(1), BEGUN_MS + 4_000).unwrap();
        assert!(!tail.from_zero);
        crate::restore::begin(&mut state, &tail).unwrap();
        crate::restore::apply(&mut state, &tail, &[], 60).unwrap();
        let next = judged(&mut state, id, &facts(1), BEGUN_MS + 5_001).unwrap();
        assert!(next.from_zero && !next.resumed, "a deletion may be missed");
        assert_eq!(next.from, 0);
    }

    #[test]
    fn rule_2_4b_finished_replay_is_dated_from_its_start() {
        let (mut state, id) = behind();
        let tail = judged(&mut state, id, &facts(1), BEGUN_MS + 4_000).unwrap();
        crate::restore::apply(&mut state, &tail, &[], 100).unwrap();
        crate::restore::finish(&mut state, &tail, 100).unwrap();
        assert_eq!(state.store_metadata(id).unwrap().applied_at_ms, BEGUN_MS + 4_000);
        let longer = ChangelogFacts {
            high_watermark: 120,
            ..facts(1)
        };
        assert!(!judged(&mut state, id, &longer, BEGUN_MS + 8_000).unwrap().from_zero);
    }

    fn truncated() -> ChangelogFacts {
        ChangelogFacts {
            high_watermark: 30,
            ..facts(1)
        }
    }

    /// This also applies during a restore: the rows already read prove that the log has lost records.
    #[test]
    fn rule_2_4c_and_d_recreated_or_truncated_changelog_stops_the_task() {
        let refused = [
            (facts(2), Use::Active),
            (truncated(), Use::Active),
            (facts(2), Use::Standby),
        ];
        for (facts, wanted_for) in refused {
            for (mut state, id) in [behind(), interrupted()] {
                let judged = judged_for(wanted_for, &mut state, id, &facts, BEGUN_MS);
                let text = judged.unwrap_err().to_string();
                assert!(
                    text.contains("app-counts-changelog-0") && text.contains("counts"),
                    "{text}"
                );
                assert!(text.contains("delete the local state of task 0_0"), "{text}");
                // Nothing was deleted automatically.
                assert_eq!(state.store_metadata(id).unwrap().position, 40);
            }
        }
    }

    #[test]
    fn rule_2_4d_standby_of_truncated_changelog_is_fully_restored() {
        for (mut state, id) in [behind(), interrupted()] {
            let judged = judged_for(Use::Standby, &mut state, id, &truncated(), BEGUN_MS);
            let restore = judged.unwrap().unwrap();
            assert!(restore.from_zero && !restore.resumed);
        }
    }
}
